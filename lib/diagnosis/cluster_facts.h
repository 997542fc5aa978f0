/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * The cluster's state as one node sees it: the evidence for a promotion, what
 * the cluster manager shows, and what the primary reports about its standbys.
 * These are facts only; findings/finding_rows.h has the sentences for them.
 */
#ifndef VOUCH_DIAGNOSIS_CLUSTER_FACTS_H
#define VOUCH_DIAGNOSIS_CLUSTER_FACTS_H

#include "cluster/cluster.h"
#include "engines/postgresql/client/credentials.h"
#include "explain/remedy.h"
#include "kernel/verdict.h"
#include "standby/commit_block.h"
#include "standby/readiness.h"
#include "storage/state_files.h"
#include "summary/summary.h"

enum { VOUCH_SINCE_SIZE = 32, VOUCH_NAMES_SIZE = 256 };

/* Whether that standby could take over if the primary were fenced now. */
struct vouch_successor {
	enum vouch_answer ready;       /* UNKNOWN: this node lacks the facts */
	char why[VOUCH_SENTENCE_SIZE]; /* of a NO: a sentence */
	/* The only missing fact is a snapshot of the fencing history. */
	uint8_t lacks_snapshot;
	/* A YES depends on something that no fresh report confirms. `why` says
	 * what that is. A NO may end with the loss of the primary. */
	uint8_t is_unconfirmed;
	uint8_t is_obstructed; /* a NO comes from a report */
};

enum vouch_report_state {
	VOUCH_REPORT_UNASKED = 0, /* no cluster manager runs this member */
	VOUCH_REPORT_MISSING,	  /* ... or the report is too old */
	VOUCH_REPORT_FRESH,
};

/* For which promotion a node has its snapshot of the fencing history. */
struct vouch_snapshot_subject {
	uint64_t epoch; /* 0: the node has published no snapshot */
	char holder[VOUCH_NAME_SIZE];
};

/* The standby with the most WAL, and the verdict if its promotion were
 * requested now. The pointers are valid as long as their working space is. */
struct vouch_candidate {
	uint8_t node; /* VOUCH_NO_NODE: no standby answers */
	const struct vouch_evidence *evidence;
	const struct vouch_verdict *verdict;
	const struct vouch_remedies *remedies;
};

struct vouch_facts {
	const struct vouch_evidence *evidence; /* of a good form */
	const struct vouch_verdict *verdict;   /* on this node, now */
	const struct vouch_resource_state *resource;
	uint8_t here; /* this node */
	/* The caller is not root, so the cluster manager was not queried. */
	uint8_t lacks_root;
	/* A damaged record, or one of a newer release, ended the collection. */
	uint8_t has_unreadable_record;
	uint8_t is_damaged[VOUCH_FILE_COUNT]; /* this node's state files */
	/* This node's server is down, and no cluster manager will start it. */
	uint8_t awaits_start;
	uint64_t now_s; /* by its clock */
	/* This node sees no primary: "01:36", and for how many seconds; "" and
	 * 0 where nobody noted it. */
	char gone_since[VOUCH_SINCE_SIZE];
	uint64_t gone_s;
	/* The database was stopped everywhere, "14:00"; "" where that is not
	 * known. */
	char stopped_since[VOUCH_SINCE_SIZE];
	/* "This node has 3000 MB of WAL left to replay, about 2 minutes."; "":
	 * its server replays none, or reports no progress. */
	char replay_left[VOUCH_NAMES_SIZE];
	/* Why this node's server rejects connections, unless its replay
	 * advances. */
	char rejection[VOUCH_TEXT_SIZE];
	/* The unfinished command that begins a new history on this node. */
	char unfinished[VOUCH_NAME_SIZE];
	uint8_t waits; /* a commit of this node's server waits longer than it
			  may */
	char waiting_since[VOUCH_SINCE_SIZE]; /* "02:10"; "": not known */
	/* A waiting commit here, if a lock also blocks vouch's queries. */
	char locker[VOUCH_TEXT_SIZE];
	enum vouch_block_cause block; /* of the primary's commits */
	uint8_t has_no_xids; /* the primary assigns no transaction IDs */
	/* What the primary would replay after a crash of its server. */
	uint64_t replay_due_mb;
	/* By the evidence's nodes: */
	enum vouch_answer heard[VOUCH_NODES_MAX]; /* the primary sends it WAL */
	/* ... by way of this standby, so that it confirms nothing; "":
	 * directly. */
	char relayed_by[VOUCH_NODES_MAX][VOUCH_NAME_SIZE];
	/* The standby has the WAL from this position on, for other standbys.
	 * UINT64_MAX: the query failed. 0: no standby needs older WAL. */
	uint64_t wal_retained[VOUCH_NODES_MAX];
	/* The standby has WAL to replay, but its position has not moved. */
	uint8_t replay_stands[VOUCH_NODES_MAX];
	int receipt_stands; /* this node is connected, but receives no WAL */
	uint8_t is_no_member[VOUCH_NODES_MAX]; /* it is to run no server */
	uint8_t parted[VOUCH_NODES_MAX];       /* the node has diverged */
	/* Why the node does not respond. `fix` has the command to run
	 * there. */
	char silence[VOUCH_NODES_MAX][VOUCH_TEXT_SIZE];
	/* Its server runs, and this is why it does not answer. */
	enum vouch_server_refusal refusals[VOUCH_NODES_MAX];
	/* vouch password would repair the cause in `silence`. */
	uint8_t rejects_role[VOUCH_NODES_MAX];
	/* The node's agent waits until the cause in `silence` is fixed. */
	uint8_t awaits_fix[VOUCH_NODES_MAX];
	/* The node's agent re-clones it, because a new history has begun. */
	uint8_t awaits_reclone[VOUCH_NODES_MAX];
	/* A command that begins a new history was interrupted on that node. */
	uint8_t is_unfinished[VOUCH_NODES_MAX];
	char command[VOUCH_NODES_MAX][VOUCH_NAME_SIZE]; /* that runs there */
	char copy[VOUCH_NODES_MAX][VOUCH_NAME_SIZE];	/* its progress */
	char fix[VOUCH_NODES_MAX][VOUCH_TEXT_SIZE];
	struct vouch_link links[VOUCH_NODES_MAX]; /* only during a block */
	struct vouch_snapshot_subject snapshots[VOUCH_NODES_MAX];
	struct vouch_readiness reports[VOUCH_NODES_MAX]; /* zero unless fresh */
	enum vouch_report_state reported[VOUCH_NODES_MAX];
	/* Indexes depend on a collation version that this standby lacks. */
	uint8_t has_other_collation[VOUCH_NODES_MAX];
	/* Why a standby may fail in a failover. Pacemaker waits for each
	 * standby, and may choose any, so this concerns every successor. */
	char doubt[VOUCH_SENTENCE_SIZE];
	/* A server that is silent here may respond in a failover. */
	uint8_t has_hidden_server;
	struct vouch_successor successors[VOUCH_NODES_MAX];
	struct vouch_candidate candidate;
};

/* A set of nodes, by the evidence's order. */
struct vouch_node_set {
	uint32_t count;
	uint8_t nodes[VOUCH_NODES_MAX];
};

const char *vouch__facts_name(const struct vouch_facts *facts, uint8_t node);
/* "n1", "n1 and n3", "n1, n2 and n3"; of many the first three, and how many
 * more. */
void vouch__facts_names(const struct vouch_facts *facts,
			const struct vouch_node_set *set, const char *last,
			char names[VOUCH_NAMES_SIZE]);

int vouch__facts_is_managed(const struct vouch_facts *facts);
int vouch__facts_is_writable(const struct vouch_facts *facts, uint8_t node);
int vouch__facts_is_standby(const struct vouch_facts *facts, uint8_t node);
void vouch__facts_writable(const struct vouch_facts *facts,
			   struct vouch_node_set *set);
/* Returns the node that was last promoted or adopted, or VOUCH_NO_NODE. */
uint8_t vouch__facts_last_primary(const struct vouch_facts *facts);
/* The same, without the claim of a promotion that is in progress. */
uint8_t vouch__facts_replaced_primary(const struct vouch_facts *facts);
/* Returns the node whose running command may have caused a finding about the
 * node `about`, or VOUCH_NO_NODE. The advice is then VOUCH_WAIT_FOR_COMMAND. */
uint8_t vouch__facts_busy_node(const struct vouch_facts *facts, uint8_t about);
#define VOUCH_WAIT_FOR_COMMAND                                                 \
	"Wait for '%s' on %s. If that command was interrupted, vouch status "  \
	"on %s shows what to do."
/* Returns true if the timeline of that primary has no epoch record. An open
 * grant excludes that answer, because vouch may yet write the record. */
int vouch__facts_is_promoted_manually(const struct vouch_facts *facts,
				      uint8_t node);
/* How many standbys have to confirm each commit, by the newest promotion. */
uint32_t vouch__facts_confirmations(const struct vouch_facts *facts);
/* What the cluster manager shows of that node; never NULL. */
const struct vouch_node_state *
vouch__facts_state(const struct vouch_facts *facts, uint8_t node);

/* The same by a node's name. */
const struct vouch_node_state *
vouch__resource_node(const struct vouch_resource_state *resource,
		     const char *name);
/* Returns the only node that accepts writes, or VOUCH_NO_NODE. */
uint8_t vouch__facts_primary(const struct vouch_facts *facts);
/* Never returns NULL. A ban on a node that is no member is no obstacle. */
const struct vouch_obstacle *
vouch__facts_obstacle(const struct vouch_facts *facts, uint8_t node);
/* Returns true if a start has failed on a node without data and records. */
int vouch__facts_is_reinstalled(const struct vouch_facts *facts, uint8_t node);
/* Returns true if Pacemaker must leave the resource or the primary alone. */
int vouch__facts_is_suspended(const struct vouch_facts *facts);
/* Returns true if there is a primary, but the CIB has no resource for it. */
int vouch__facts_lacks_resource(const struct vouch_facts *facts);
/* Returns true if a fencing of the primary would not be accepted as proof. */
int vouch__facts_doubts_fencing(const struct vouch_facts *facts);
/* Returns true if no standby would be promoted, whatever its state. */
int vouch__facts_blocks_failover(const struct vouch_facts *facts);

/* Returns true if that standby can take over now. `vouch status` reports this,
 * and a blocked primary gives way only to such a standby. */
int vouch__facts_can_take_over(const struct vouch_facts *facts, uint8_t node);
void vouch__facts_successors(const struct vouch_facts *facts,
			     struct vouch_node_set *set);
/* The same without the standbys that `vouch status` cannot promise. */
void vouch__facts_promised(const struct vouch_facts *facts,
			   struct vouch_node_set *set);

/* Fills facts->successors: the kernel is asked on the same evidence, supposed
 * that `lost` were fenced. `changed` and `verdict` are the caller's working
 * space. */
void vouch__successors_find(struct vouch_facts *facts, uint8_t lost,
			    struct vouch_evidence *changed,
			    struct vouch_verdict *verdict);

/* Fills facts->candidate, likewise; `spare` is working space for the search. */
void vouch__candidate_find(struct vouch_facts *facts,
			   struct vouch_evidence *changed,
			   struct vouch_evidence *spare,
			   struct vouch_verdict *verdict,
			   struct vouch_remedies *remedies);

#endif
