/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * A snapshot is the cluster's state as this node sees it. `vouch status`,
 * `doctor`, `contract show`, `health` and `metrics` are views of one snapshot
 * (P6-O2): snapshot_take() makes each query once, under one deadline, and no
 * view makes a query of its own. What nobody answered is zero, which means
 * unknown and never healthy (P6-F1). No decision uses a snapshot. The structure
 * has megabytes, so declare it with VOUCH_LOCAL.
 */
#ifndef VOUCH_DIAGNOSIS_CLUSTER_SNAPSHOT_H
#define VOUCH_DIAGNOSIS_CLUSTER_SNAPSHOT_H

#include "authority/contract.h"
#include "authority/policy.h"
#include "diagnosis/cluster_facts.h"
#include "diagnosis/member_state.h"
#include "diagnosis/sites/site_view.h"
#include "engines/postgresql/archive/archive.h"
#include "engines/postgresql/checks/checks.h"
#include "engines/postgresql/checks/drift.h"
#include "engines/postgresql/checks/wraparound.h"
#include "engines/postgresql/health/readers.h"
#include "engines/postgresql/inventory/inventory.h"
#include "engines/postgresql/wal/wal.h"
#include "records/authority/marker.h"
#include "records/events/attempts.h"
#include "records/events/hook_results.h"
#include "records/peers/server_states.h"
#include "summary/loss_text.h"
#include "summary/loss_claim.h"

/* A caller names what it needs besides this node's server. */
enum snapshot_part {
	SNAPSHOT_LAG = 1, /* how far this node's standby is behind */
	SNAPSHOT_ATTEMPTS =
		2, /* what the journal counts; who answers at once */
	SNAPSHOT_CONTRACT = 4,	/* the CIB's records, the WAL's, the members */
	SNAPSHOT_SITUATION = 8, /* the same as evidence, and the first lines */
	SNAPSHOT_FITNESS = 16,	/* what the doctor examines */
	SNAPSHOT_WRITERS = 32,	/* writers that do not wait for a standby */
	SNAPSHOT_READERS = 64,	/* whether a standby is fit for readers */
};

enum { LOOK_DAYS = 14 }; /* warn so long before credentials expire */
/* Of this node's journal, the CIB and the WAL. */
enum { SNAPSHOT_GRANTS_MAX = 3 * VOUCH_GRANTS_MAX };

/* Whether the CIB still has every grant (P6-A1). */
enum records_state {
	RECORDS_UNASKED = 0, /* no cluster manager, or it did not answer */
	RECORDS_WHOLE,
	RECORDS_LACKING, /* a grant is missing that is known here */
	RECORDS_DOUBTED, /* some may be missing, and nothing is promoted */
	RECORDS_UNREAD,	 /* they are there, and cannot be read */
};

struct lost_records {
	enum records_state state;
	char text[512];		/* the problem; "" if there is none */
	char fix[1024];		/* the command that fixes it */
	int may_predate_leave;	/* no member saw the CIB that was replaced */
	int is_only_in_journal; /* this node has grants, and the CIB has none */
};

struct look {
	const struct vouch_config *config; /* with the contract in force */
	uint32_t here;			   /* this node, among its members */
	char when[VOUCH_CLOCK_SIZE];
	/* Root was refused the state directory, so little else is known. */
	struct vouch_error refusal;

	/* This node's server. */
	struct vouch_error unseen; /* why it is not known; else the next are */
	struct vouch_local local;
	int holds_authority;
	char server[VOUCH_TEXT_SIZE]; /* why it answers nobody, while it runs */
	char waiting[VOUCH_TEXT_SIZE]; /* "" when no commit waits too long */
	struct vouch_receiver receiver;
	int lacks_files;    /* a standby is not known to have all its files */
	int awaits_primary; /* a standby lacks nothing but a primary */

	/* The members, by the configuration. */
	struct vouch_delay delays[VOUCH_NODES_MAX];
	struct vouch_probe probes[VOUCH_NODES_MAX];
	struct vouch_error silences[VOUCH_NODES_MAX]; /* why one is silent */
	struct vouch_down down[VOUCH_NODES_MAX]; /* until the cause is fixed */
	struct vouch_stopped stopped[VOUCH_NODES_MAX]; /* cleanly */
	struct vouch_crashes crashes[VOUCH_NODES_MAX];
	struct vouch_pg_wraparound wraparound; /* of the primary */
	struct vouch_archive_gap archive_gap;

	/* Both sites; NULL: there is one, or the view does not need them. */
	const struct site_view *sites;
	struct vouch_error sites_unseen;
	struct site_view site_view; /* `sites` points here */

	/* The contract as the WAL records it. */
	struct vouch_error unread; /* why it is not known; else the next are */
	struct vouch_contract_state contract;
	char admitted[VOUCH_NODES_MAX][VOUCH_NAME_SIZE]; /* incarnations */
	/* The newest epoch, from the WAL's epoch on, that is recorded as having
	 * run without its contract (rule 565); 0: none. */
	uint64_t disowned;

	/* What the cluster and the journal have on record, of one moment. */
	struct vouch_view view;
	/* Whether the cluster fences a lost primary. YES without a cluster
	 * manager, where an operator override replaces fencing. */
	enum vouch_answer fences;
	char troubles[2][2 * VOUCH_TEXT_SIZE]; /* what could not be read */
	/* An epoch may occur several times. The grants of the CIB and the
	 * journal come first, then those of the WAL. */
	uint32_t grant_count, recorded_count;
	struct vouch_cluster_grant grants[SNAPSHOT_GRANTS_MAX];
	struct vouch_witness witness;
	struct vouch_standing standing; /* of this node's marker */
	struct vouch_word_list overrides;
	uint64_t overrides_epoch; /* the newest; overrides are checked against
				     it */
	struct lost_records records;
	struct vouch_attempt_counts attempts;
	struct vouch_policy_state policy;
	struct vouch_hook_results hooks; /* only the failures that last */
	int64_t loss_count;		 /* accepted losses; -1: unknown */
	struct vouch_loss last_loss;	 /* zeros: none */

	struct vouch_writers writers;
	struct vouch_loss_claim claim; /* of a failover now */

	/* The server module of each member. */
	struct vouch_module_state modules[VOUCH_NODES_MAX];

	/* What this node would decide, and the first lines. */
	int is_evidence_known; /* it was collected, and is good in form */
	struct vouch_error evidence_error; /* why not */
	struct vouch_evidence evidence;
	struct vouch_verdict verdict;
	struct vouch_resource_state resource;
	struct vouch_facts scene;
	struct vouch_summary summary;
	struct vouch_loss_offer offer; /* also while the advice is to wait */
	/* The candidate's, and working space. */
	struct vouch_evidence asked, spare;
	struct vouch_verdict answer;
	struct vouch_remedies remedies;

	/* What only the doctor examines. */
	/* The configuration file, and its keys that have no effect. */
	const char *config_path, *unused;
	const char *rejected; /* why this node's agent does not use a value */
	/* "" when the cluster manager reported the view, the resource, and all
	 * of the next six. */
	char cluster_error[VOUCH_TEXT_SIZE];
	uint32_t node_count;
	struct vouch_cluster_node nodes[VOUCH_NODES_MAX];
	struct vouch_recovery recovery;
	struct vouch_setup setup;
	enum vouch_answer managed;
	struct vouch_fencing_list fencing;
	/* 1: Pacemaker on that member has not written its CIB to disk. */
	uint8_t has_unwritten_cib[VOUCH_NODES_MAX];
	/* Whether vouch supports this node's PostgreSQL version. UNKNOWN
	 * without an error means that this node has no database. */
	enum vouch_answer version_known;
	char version_error[VOUCH_TEXT_SIZE];
	/* Problems with the members' host names, and with this node's
	 * credentials in the next LOOK_DAYS; "" if there are none. */
	struct vouch_error names, access;
	/* The obstacle to the next start of this node's server, or "", and the
	 * settings that vouch would raise for that start. */
	struct vouch_error start;
	char start_remark[VOUCH_TEXT_SIZE];
	/* "" when this node's server has room for all members' connections; and
	 * the max_wal_senders that gives it. */
	struct vouch_error room;
	uint32_t room_needed;
	/* VOUCH_OK when this machine is the one on record. */
	struct vouch_error identity;
	struct vouch_error records_error; /* "" when the next are read */
	uint64_t newest_epoch;		  /* 0: nothing was ever adopted */
	char holder[VOUCH_NAME_SIZE];
	uint64_t snapshot_epoch;
	/* 1: only the CIB reports it, because no agent ever ran here. */
	uint8_t is_hearsay;
	int k; /* of the contract on record, else the configuration's */
	/* Readiness to be the primary: this node's machine, each member's
	 * server, and the databases that a member's collation versions would
	 * damage. */
	struct vouch_machine machine;
	struct vouch_archive archive;
	struct vouch_error ignored_hook;
	int64_t clocks[3]; /* of vouch__clocks_read() */
	struct vouch_server servers[VOUCH_NODES_MAX];
	struct vouch_drift drift[VOUCH_NODES_MAX];
	struct vouch_databases sorted_otherwise[VOUCH_NODES_MAX];
	/* Why the cluster manager would not make that standby the primary;
	 * VOUCH_OK: it would, or it was not asked. */
	struct vouch_error kept_away[VOUCH_NODES_MAX];
	/* Other programs that manage this node's server. */
	struct vouch_inventory managers;
};

struct vouch_call;

/* Takes a snapshot into a zeroed `snapshot`. The configuration then has the
 * contract in force, and without SNAPSHOT_CONTRACT no cluster manager. An error
 * means that nothing could be queried. */
VOUCH_MUST_CHECK enum vouch_error_code snapshot_take(struct vouch_call *call,
						     unsigned int wanted,
						     struct look *snapshot,
						     struct vouch_error *error);

/* Frees what SNAPSHOT_WRITERS and SNAPSHOT_FITNESS have allocated. */
void vouch__cluster_snapshot_release(struct look *snapshot);

/* Reads only this node's server and its records again, for a command that waits
 * for a change. A server that is not running is an error. */
VOUCH_MUST_CHECK enum vouch_error_code
snapshot_local_read(struct vouch_context *context,
		    struct vouch_deadline deadline, struct look *snapshot,
		    struct vouch_error *error);

/* Returns a member's lag, also if the primary is at the other site. */
struct vouch_lag snapshot_lag(const struct look *snapshot, uint32_t member);

/* These are the parts of snapshot_take(). */
void snapshot_records_read(struct vouch_context *context,
			   struct vouch_deadline deadline, void *snapshot);
void snapshot_evidence_collect(struct vouch_context *context,
			       struct vouch_deadline deadline,
			       struct look *snapshot);
void snapshot_commits_check(const struct vouch_engine *engine,
			    struct vouch_deadline deadline,
			    struct look *snapshot);
void look_at_divergence(struct look *snapshot);
void snapshot_first_lines(const struct look *snapshot,
			  struct vouch_summary *summary);
void snapshot_situation_find(struct vouch_context *context,
			     struct vouch_deadline deadline,
			     struct look *snapshot);

#endif
