/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * The cluster interface: what vouch needs of Pacemaker. The table keeps
 * Pacemaker's libraries out of a monitor, and lets tests replace the cluster.
 * Another cluster manager would also need rules of its own in the kernel.
 *
 * The implementation is a module that is loaded when it is first used: a monitor
 * never needs it and never pays for it. The daemons' sockets want root: each
 * function becomes root in a process of its own, and its caller never does. Every
 * one honours its deadline.
 */
#ifndef VOUCH_CLUSTER_CLUSTER_H
#define VOUCH_CLUSTER_CLUSTER_H

#include "common/config.h"
#include "common/operator_decisions.h"
#include "common/shape.h"
#include "kernel/facts/facts.h"
#include "kernel/facts/history.h"

/* More than the primary's promotion score is above any standby's. With it
 * Pacemaker moves no instance for a score (lib/resource/crash.h). */
enum { VOUCH_STICKINESS = 5000 };

/* A fencing operation's identity, to know it again in a later history of the same
 * node's fencer. The fencer gives none, and its times change when it restarts, so
 * it is a count: "n1 off succeeded node #2". Opaque to the caller. */
struct vouch_fencing_id {
	char text[VOUCH_TEXT_SIZE];
	/* The requesting program and its process ID, or empty. Every fencer
	 * reports the same text for one operation. */
	char client[VOUCH_NAME_SIZE];
};

/* A fence device that may report a success while the machine runs on, and why. */
enum vouch_fence_doubt_kind {
	VOUCH_FENCE_DOUBT_RUNNING = 0,	 /* its agent leaves the machine running */
	VOUCH_FENCE_DOUBT_PARAMETER = 1, /* a parameter of the device does */
	VOUCH_FENCE_DOUBT_AGENT = 2,	 /* its agent is not known to cut the power:
					  * an operator's word decides
					  * (power_fencing) */
};
/* What an agent is known to do whose word alone is no proof. */
enum vouch_fence_habit {
	VOUCH_FENCE_HABIT_UNKNOWN = 0,
	VOUCH_FENCE_HABIT_EARLY = 1, /* a success when its request is taken */
	VOUCH_FENCE_HABIT_MISSING = 2, /* "off", where no such machine is known */
};
struct vouch_fence_doubt {
	enum vouch_fence_doubt_kind kind;
	enum vouch_fence_habit habit;	 /* of kind AGENT */
	char device[VOUCH_NAME_SIZE];	 /* the resource */
	char agent[VOUCH_NAME_SIZE];	 /* "fence_scsi"; empty: it names none */
	char parameter[VOUCH_NAME_SIZE]; /* that makes it so, or empty */
};

/* What the devices prove that may be used, alone or in one fencing level, to fence a
 * node where the database may run. */
enum { VOUCH_FENCE_DOUBTS_MAX = 8 };
struct vouch_fence_devices {
	enum vouch_answer timer; /* one of them is a watchdog's timer */
	uint8_t more;		 /* 1: there are more doubts than fit */
	uint32_t doubt_count;
	struct vouch_fence_doubt doubts[VOUCH_FENCE_DOUBTS_MAX];
	char unpowered[VOUCH_TEXT_SIZE]; /* nodes unfenceable without power */
};

/* History as the fencer told it, with an identity per entry (same index). */
struct vouch_fencing_list {
	enum vouch_condition condition;
	/* A timer may stand for a machine, at present; unknown where a device may have
	 * left it running. */
	enum vouch_answer watchdog;
	struct vouch_fence_devices devices;
	/* The life of the fencer that told it. Within one life an entry keeps its
	 * time, and what is told no more was cleaned or trimmed. Empty: it began a
	 * moment ago, or nothing is known. */
	char fencer[VOUCH_NAME_SIZE];
	/* The same however young it is. It ends with Pacemaker on this node. */
	char life[VOUCH_NAME_SIZE];
	uint32_t count;
	struct vouch_fencing entries[VOUCH_FENCINGS_MAX];
	char targets[VOUCH_FENCINGS_MAX][VOUCH_NAME_SIZE];
	struct vouch_fencing_id ids[VOUCH_FENCINGS_MAX];
};

/* A recurring monitor's degraded result, unless another action has followed. */
struct vouch_degraded {
	int interval_ms; /* of that monitor, or 0 without such a result */
	int may_be_cancelled; /* nothing shows that the monitor still runs */
};

/* What the cluster manager says of one node. */
struct vouch_cluster_node {
	char name[VOUCH_NAME_SIZE];
	uint32_t cluster_id;
	enum vouch_node_class node_class;
	enum vouch_answer online;
	enum vouch_answer unclean;
	enum vouch_answer ever_seen;
	struct vouch_operations operations; /* of the configured resource */
	int score; /* its promotion score; 0 where there is none */
	/* A promote action that failed is on record there, whatever came after
	 * it. */
	int promotion_failed;
	struct vouch_degraded degraded;
	/* A node runs Pacemaker before it is online. */
	enum vouch_answer runs_pacemaker;
};

/* So the request begins of a grant to another site (records/sites/sites.h). */
#define VOUCH_CEDED "ceded-"

/* A live change replaces the contract of a grant, and describes that here
 * (records/authority/amendment.h). */
struct vouch_amendment {
	uint32_t number; /* 0: the grant is as it was claimed */
	/* The next promotion uses this k, and the grant's first members. */
	int next_k, next_count;
	int full_k; /* the k that a policy is to restore, or 0 */
	/* The members that a policy is to restore, separated by spaces. */
	char revoked[VOUCH_TEXT_SIZE];
};

/* See records/peers/member_lists.h. An earlier release writes neither list. */
enum { VOUCH_MEMBER_IDS_SIZE = 9 * VOUCH_NODES_MAX };
struct vouch_member_lists {
	char members[VOUCH_MEMBER_IDS_SIZE], former[VOUCH_MEMBER_IDS_SIZE];
};

/* An authority as the cluster's configuration holds it. */
struct vouch_cluster_grant {
	uint64_t epoch;
	char holder[VOUCH_NAME_SIZE];
	char incarnation[VOUCH_NAME_SIZE];
	char request_id[VOUCH_NAME_SIZE];
	enum vouch_grant_outcome outcome;
	uint64_t follows; /* as in the evidence; 0: nothing is passed over */
	enum vouch_method method;
	int k;
	uint32_t member_count;
	char members[VOUCH_NODES_MAX][VOUCH_NAME_SIZE];
	/* Since when the holder's server runs that claimed it, by the holder's clock;
	 * 0: not told. The journal of an earlier release does not have it. */
	uint64_t run;
	/* The promotion's timeline; 0: it is the one after the previous epoch's. */
	uint32_t timeline;
	struct vouch_history history; /* records/history/histories.h */
	struct vouch_amendment amendment;
	struct vouch_member_lists lists;
};

static inline int
vouch__amendment_is_pending(const struct vouch_cluster_grant *grant)
{
	return grant->amendment.number % 2 == 1;
}

/* Copies the contract of a later amendment of the same grant. Returns false if
 * `from` is no such amendment. */
int vouch__grant_amend(struct vouch_cluster_grant *grant,
		       const struct vouch_cluster_grant *from);

/* Its record says that the promotion happened, under its contract or not. */
static inline int
vouch__cluster_grant_happened(const struct vouch_cluster_grant *grant)
{
	return grant->outcome == VOUCH_GRANT_DONE ||
	       grant->outcome == VOUCH_GRANT_DISOWNED;
}

struct vouch_cluster_seal {
	char node[VOUCH_NAME_SIZE];
	uint64_t epoch;
	char incarnation[VOUCH_NAME_SIZE];
	uint32_t timeline;
	uint64_t record_lsn;
	uint32_t record_crc;
	enum vouch_answer unbroken;
	uint64_t history; /* its id */
};

/* What the cluster manager is told to do about failures; an empty text: nothing, so
 * that its own default counts. For people: no decision uses it. */
struct vouch_recovery {
	enum vouch_condition condition;
	char migration_threshold[VOUCH_NAME_SIZE];
	char promote_on_fail[VOUCH_NAME_SIZE];
	char default_on_fail[VOUCH_NAME_SIZE]; /* of operations without one */
};

/* How the cluster manager was told to run the resource, and what it fences with. For
 * people: no decision uses it. An empty text: nobody said. */
enum vouch_setup_action {
	VOUCH_SETUP_START,
	VOUCH_SETUP_STOP,
	VOUCH_SETUP_PROMOTE,
	VOUCH_SETUP_DEMOTE,
	VOUCH_SETUP_NOTIFY,
	VOUCH_SETUP_MONITOR_PROMOTED,
	VOUCH_SETUP_MONITOR_UNPROMOTED,
	VOUCH_SETUP_ACTIONS
};

/* Zero where none is configured, too: vouch_setup.configured tells that. */
enum vouch_monitor_state {
	VOUCH_MONITOR_RECURS = 0,
	VOUCH_MONITOR_DISABLED,
	VOUCH_MONITOR_ONCE, /* it has no interval */
	VOUCH_MONITOR_TWIN, /* another one has the same */
};

struct vouch_monitor {
	char id[VOUCH_NAME_SIZE];
	enum vouch_monitor_state state;
	uint64_t interval_ms;
	char on_fail[VOUCH_NAME_SIZE]; /* its own, or the default */
};

struct vouch_setup {
	enum vouch_condition condition; /* ABSENT: no such resource */
	char agent[VOUCH_TEXT_SIZE];	/* "ocf:vouch:postgresql" */
	char clone[VOUCH_NAME_SIZE];	/* what it stands in, or itself */
	char promotable[VOUCH_NAME_SIZE];
	char promoted_max[VOUCH_NAME_SIZE];
	char notify[VOUCH_NAME_SIZE];
	char no_quorum_policy[VOUCH_NAME_SIZE];
	uint8_t configured[VOUCH_SETUP_ACTIONS];     /* 1: the operation stands there */
	uint64_t timeout_ms[VOUCH_SETUP_ACTIONS];    /* 0: not given */
	struct vouch_monitor promoted_monitor, unpromoted_monitor;
	uint32_t fence_devices;
	/* Which nodes they say they can fence; some find out for themselves. */
	enum vouch_answer fence_hosts_told; /* NO: a device names none */
	uint32_t fence_host_count;
	char fence_hosts[VOUCH_NODES_MAX][VOUCH_NAME_SIZE];
	struct vouch_fence_devices devices;
	enum vouch_answer watchdog;	   /* fencing by a timer is possible */
	/* As this cluster spells them. */
	char fencing_enabled_name[VOUCH_NAME_SIZE];
	char watchdog_name[VOUCH_NAME_SIZE];
	enum vouch_answer startup_fencing; /* of nodes that were never seen */
	uint8_t alert; /* 1: vouch-alert is told, with this resource as recipient */
	/* The policies. A command's configuration file may differ. */
	uint8_t continues_alone, rejoins_itself, revokes_absent;
	/* How many actions Pacemaker runs at once on a node. */
	struct vouch_action_limit {
		int now;       /* node-action-limit, or this node's default */
		int needed;    /* for all databases; 0 for a single one */
		int is_chosen; /* an administrator has set the limit */
	} action_limit;
};

/* What an administrator set that is in the way of a failover. For people: no
 * decision uses it. The comments say what `name` and `place` are. The place of a
 * meta attribute is the resource that has it, or "" for the defaults. */
enum vouch_obstacle_kind {
	VOUCH_OBSTACLE_NONE = 0,
	/* Of the whole resource, by a meta attribute. */
	VOUCH_OBSTACLE_MAINTENANCE,
	VOUCH_OBSTACLE_UNMANAGED,
	VOUCH_OBSTACLE_STOPPED,
	/* On one node. */
	VOUCH_OBSTACLE_NODE_MAINTENANCE, /* -, the attribute's lifetime */
	VOUCH_OBSTACLE_BAN,		 /* the constraint */
	VOUCH_OBSTACLE_PROMOTION_BAN,	 /* the constraint */
	VOUCH_OBSTACLE_UNHEALTHY,	 /* the attribute, its colour */
	VOUCH_OBSTACLE_FAILURES,	 /* -, the resource */
	VOUCH_OBSTACLE_INSTANCES,	 /* clone-max, its place */
	/* To the fencing of one node. */
	VOUCH_OBSTACLE_DEVICE_STOPPED, /* the device, the place of its role */
	VOUCH_OBSTACLE_DEVICE_BANNED,  /* a constraint, the device */
	VOUCH_OBSTACLE_LEVEL,	       /* the level, the device */
};

struct vouch_obstacle {
	enum vouch_obstacle_kind kind;
	char name[3 * VOUCH_NAME_SIZE];
	char place[VOUCH_NAME_SIZE];
};

/* How the resource and its nodes are set, and what went wrong there last, as `crm_mon`
 * shows it on every node. For people: no decision uses it. An empty text: nobody said. */
struct vouch_node_state {
	char name[VOUCH_NAME_SIZE];
	enum vouch_answer standby; /* its standby mode is on: nothing runs there */
	uint8_t standby_ends;	   /* ... until the node starts again */
	enum vouch_answer maintenance;
	struct vouch_obstacle obstacle, unfenced;
	uint8_t is_unjoined; /* cluster/administration.h */
	/* It votes, and the cluster manager does not run there. */
	uint8_t only_votes;
	uint8_t gives_way; /* primary_ban is in force for it */
	char fence_device[VOUCH_NAME_SIZE]; /* the resource that names this node */
	uint64_t stopped_s; /* it was stopped there, and nothing was done since */
	/* The resource's newest operation there that failed, or was done with a
	 * warning, and was not cleaned up since. */
	char action[VOUCH_NAME_SIZE]; /* "promote" */
	uint8_t is_warning;
	uint8_t is_unlisted; /* the parameter `members` lacks this node */
	uint64_t when_s; /* by that node's clock; 0: not told */
	char reason[VOUCH_TEXT_SIZE]; /* the agent's words */
	/* An operation of another resource that a transition waits for. */
	char busy_action[VOUCH_NAME_SIZE], busy_resource[VOUCH_NAME_SIZE];
};

struct vouch_resource_state {
	enum vouch_condition condition; /* ABSENT: no such resource */
	enum vouch_answer maintenance;	/* of the whole cluster */
	/* The resource, or what it stands in, that has a value of its own. */
	char unmanaged_at[VOUCH_NAME_SIZE];
	char role[VOUCH_NAME_SIZE]; /* "stopped", "unpromoted": it is kept at that */
	char role_at[VOUCH_NAME_SIZE];
	struct vouch_obstacle obstacle;
	enum vouch_answer all_stopped; /* stop-all-resources */
	uint8_t is_waiting; /* for nodes to join: cluster/administration.h */
	/* These are its parameters. A command's configuration may differ. */
	uint8_t loads_module;
	uint8_t is_pending; /* one of its operations is under way somewhere */
	uint8_t needs_authorization; /* by its parameter, like loads_module */
	uint8_t accepts_text_order;  /* likewise */
	uint64_t done_s; /* newest successful or pending one that does not recur */
	uint32_t count;
	struct vouch_node_state nodes[VOUCH_NODES_MAX];
};

/* What the nodes noted of each other's servers (lib/records/peers/peer_positions.h), as each
 * told it; in a worker's hands, so of a fixed size. A text that was too long is
 * empty: it was told, and says nothing. */
enum { VOUCH_NOTES_SIZE = 8192 };
/* Pacemaker reads this promotion score as minus infinity too. A constraint of
 * the readers' address compares its text. */
#define VOUCH_SCORE_NO_READERS (-1000001)
#define VOUCH_SCORE_NO_READERS_TEXT "-1000001"
/* The kinds of report_set(): records/peers/ and standby/readiness.h. */
#define VOUCH_DISCONNECTED "disconnected"
#define VOUCH_POSITIONS "positions"
#define VOUCH_JOURNAL_REPORT "journal"
#define VOUCH_READINESS "readiness"
struct vouch_notes_told {
	uint32_t count;
	struct {
		char node[VOUCH_NAME_SIZE];
		char text[VOUCH_NOTES_SIZE];
	} by[VOUCH_NODES_MAX];
};

/* From which primary each standby has disconnected, as that node reports it
 * (records/peers/disconnection.h). */
struct vouch_disconnection_list {
	uint32_t count;
	struct {
		char node[VOUCH_NAME_SIZE];
		char text[2 * VOUCH_NAME_SIZE];
	} by[VOUCH_NODES_MAX];
};

/* Does the cluster's configuration have all that was ever recorded in it? An older
 * one that somebody pushed over it does not (P6-A1). */
enum { VOUCH_GENERATION_SIZE = 1024 };
struct vouch_generation {
	uint64_t now; /* the configuration's number; each claim raises it */
	/* 0: it has all. Else records up to this number may be missing, and only a
	 * member that saw them there knows whether they are. */
	uint64_t doubted;
	uint8_t absent; /* as it stands, nothing was ever recorded */
	/* For the implementation: the same of all databases, and which are settled. */
	uint64_t since;
	char settled[VOUCH_GENERATION_SIZE];
	/* What a person may write there who knows that nothing is missing. */
	char repair[VOUCH_GENERATION_SIZE];
};

/* Returns the least number to which a claim in that Corosync ring raises the
 * configuration. pacemaker_grant.c explains why. */
uint64_t vouch__generation_floor(uint64_t ring_seq);

enum { VOUCH_NAMED_SIZE = 8192 };
#define VOUCH_NAMED_NEW_HISTORY "anew"
#define VOUCH_NAMED_SITES "sites"
#define VOUCH_NAMED_SITE_REQUEST "site-move"

/* The grants by which a site takes over, and what they require of the CIB. */
struct vouch_takeover {
	struct vouch_cluster_grant *grants;
	uint32_t count;
	uint64_t newest; /* the CIB has no grant after this epoch */
	/* The text of the record VOUCH_NAMED_SITE_REQUEST; NULL: any text. */
	const char *prompt;
};

enum vouch_cib_change {
	VOUCH_CHANGE_GRANTS = 1,   /* of this database */
	VOUCH_CHANGE_DELETION = 2, /* of any resource, or of a part of it */
};

struct vouch_site; /* cluster/administration.h */
struct vouch_site_change;
struct vouch_connections; /* cluster/connections.h */
struct vouch_cluster; /* an open connection, the implementation's own */

struct vouch_cluster_ops {
	const char *name;

	enum vouch_error_code (*open)(const struct vouch_config *,
				      struct vouch_deadline,
				      struct vouch_cluster **,
				      struct vouch_error *);
	void (*close)(struct vouch_cluster *);

	/* Reads in one process what view_observe, nodes_observe, fencing_observe,
	 * grants_observe, notes_observe, seal_observe and words_observe tell: they
	 * tell of that moment until look_end, or until something is claimed or
	 * recorded. Where it fails each asks for itself. It is only begun: the first
	 * of them waits. Each of the four may be NULL. */
	void (*look)(struct vouch_cluster *, struct vouch_deadline);
	/* Begins the look that comes soon, for a caller that does something else
	 * first. What is observed until then tells of it, too. */
	void (*look_ahead)(struct vouch_cluster *, struct vouch_deadline);
	/* The same for what may change after a decision: ring_observe,
	 * grants_observe and seal_observe. */
	void (*look_again)(struct vouch_cluster *, struct vouch_deadline);
	void (*look_end)(struct vouch_cluster *);

	/* Ring, members and quorum alone, which is much less to read; the rest
	 * of the view is left as it is. NULL: view_observe tells them. */
	enum vouch_error_code (*ring_observe)(struct vouch_cluster *,
					      struct vouch_deadline,
					      struct vouch_view *,
					      struct vouch_error *);

	/* Ring, members, quorum, DC, CIB version, fencing enabled, two_node.
	 * view->order is left to the caller. */
	enum vouch_error_code (*view_observe)(struct vouch_cluster *,
					      struct vouch_deadline,
					      struct vouch_view *,
					      struct vouch_error *);
	/* Every node the cluster knows, with the resource's newest operation. */
	enum vouch_error_code (*nodes_observe)(struct vouch_cluster *,
					       struct vouch_deadline,
					       struct vouch_cluster_node *nodes,
					       uint32_t *count, /* in: room */
					       struct vouch_error *);
	enum vouch_error_code (*fencing_observe)(struct vouch_cluster *,
						 struct vouch_deadline,
						 struct vouch_fencing_list *,
						 struct vouch_error *);
	/* All grants on record, ascending by epoch. */
	enum vouch_error_code (*grants_observe)(struct vouch_cluster *,
						struct vouch_deadline,
						struct vouch_cluster_grant *,
						uint32_t *count, /* in: room */
						struct vouch_error *);
	/* Of the configuration that was read last by grants_observe; zeros before.
	 * May be NULL. Asks nobody. */
	void (*generation_seen)(const struct vouch_cluster *,
				struct vouch_generation *);
	/* Claims grant->epoch for grant->holder and reads it back, also that no
	 * copy of the configuration without it can take its place. Exactly one
	 * of several claimants of an epoch succeeds; the others get
	 * VOUCH_E_CONFLICT. Outcome is recorded as OPEN. The very same claim may
	 * be made again as long as it is open and the newest. Whoever claims with
	 * the outcome OPEN knows that no record is missing; with any other one a
	 * grant is put back, which says nothing of the rest (P6-A1). */
	enum vouch_error_code (*grant_claim)(struct vouch_cluster *,
					     struct vouch_deadline,
					     const struct vouch_cluster_grant *,
					     struct vouch_error *);
	/* These publish this node's report of that kind without a change of the
	 * CIB, and read the reports. A node without a report is not listed. */
	enum vouch_error_code (*report_set)(struct vouch_cluster *,
					    struct vouch_deadline,
					    const char *kind, const char *text,
					    struct vouch_error *);
	enum vouch_error_code (*reports_observe)(
		struct vouch_cluster *, struct vouch_deadline, const char *kind,
		struct vouch_notes_told *, struct vouch_error *);
	enum vouch_error_code (*disconnections_observe)(
		struct vouch_cluster *, struct vouch_deadline,
		struct vouch_disconnection_list *, struct vouch_error *);
	/* Waits until this node's CIB has changed since the previous call, and
	 * returns the bits of enum vouch_cib_change, or 0 at the deadline. A call that
	 * cannot know the earlier CIB returns all bits at once. */
	enum vouch_error_code (*change_await)(struct vouch_cluster *,
					      struct vouch_deadline,
					      unsigned int *changes,
					      struct vouch_error *);
	/* Succeeds if that node's own CIB has all that this node's CIB has now. */
	enum vouch_error_code (*copy_confirm)(struct vouch_cluster *,
					      struct vouch_deadline,
					      const char *node,
					      struct vouch_error *);
	/* Records these grants as they are, all or none, in one update that also
	 * checks their conditions: VOUCH_E_CONFLICT. */
	enum vouch_error_code (*grants_create)(struct vouch_cluster *,
					       struct vouch_deadline,
					       const struct vouch_takeover *,
					       struct vouch_error *);
	/* Reads the record VOUCH_NAMED_SITE_REQUEST, so that no pushed CIB can
	 * revive a prompt that the result lacks. `outdates`: no CIB saved so far
	 * can revive the present prompt either. */
	enum vouch_error_code (*site_request_settle)(
		struct vouch_cluster *, struct vouch_deadline, int outdates,
		char text[VOUCH_NAMED_SIZE], struct vouch_error *);
	/* Records how a grant of this node ended: DONE or VOID; or DISOWNED, also
	 * after DONE, which no end replaces. With DONE, grants older than
	 * `keep_from` may be removed; of those that are disowned, only what no
	 * kept grant follows (P6-S1). */
	enum vouch_error_code (*grant_close)(struct vouch_cluster *,
					     struct vouch_deadline,
					     uint64_t epoch,
					     enum vouch_grant_outcome,
					     uint64_t keep_from,
					     struct vouch_error *);
	/* Applies vouch__grant_amend() to the record of this node's grant, and
	 * keeps its outcome. A pending amendment has to stand as a claim of
	 * that ring has. The ring is 0 for an amendment that is put back. */
	enum vouch_error_code (*grant_amend)(struct vouch_cluster *,
					     struct vouch_deadline,
					     const struct vouch_cluster_grant *,
					     uint64_t ring_seq,
					     struct vouch_error *);
	/* The newest seal, VOUCH_E_NOT_FOUND when there is none. It survives
	 * the departure of the node that wrote it. */
	enum vouch_error_code (*seal_observe)(struct vouch_cluster *,
					      struct vouch_deadline,
					      struct vouch_cluster_seal *,
					      struct vouch_error *);
	/* Takes the place of any other. One that is broken has to stand as a
	 * claim has. */
	enum vouch_error_code (*seal_record)(struct vouch_cluster *,
					     struct vouch_deadline,
					     const struct vouch_cluster_seal *,
					     struct vouch_error *);
	/* The same in two steps, for a caller that has something else to do
	 * meanwhile. A look goes on to tell what was there before. The end: VOUCH_OK
	 * also where none was begun. Both may be NULL. */
	enum vouch_error_code (*seal_begin)(struct vouch_cluster *,
					    struct vouch_deadline,
					    const struct vouch_cluster_seal *,
					    struct vouch_error *);
	enum vouch_error_code (*seal_end)(struct vouch_cluster *,
					  struct vouch_error *);
	/* What operators said of members and did not revoke, malformed ones
	 * included; whether it still counts is not looked at. */
	enum vouch_error_code (*words_observe)(struct vouch_cluster *,
					       struct vouch_deadline,
					       struct vouch_word_list *,
					       struct vouch_error *);
	/* Returns only once the coordinator has it, or has it no more. Removing
	 * what is not there is success. */
	enum vouch_error_code (*word_record)(struct vouch_cluster *,
					     struct vouch_deadline,
					     const struct vouch_word *,
					     struct vouch_error *);
	enum vouch_error_code (*word_remove)(struct vouch_cluster *,
					     struct vouch_deadline,
					     enum vouch_word_kind,
					     const char *node,
					     struct vouch_error *);
	/* The losses that people signed; no decision uses them. Recording one
	 * a second time changes nothing. Both may be NULL. */
	enum vouch_error_code (*losses_observe)(struct vouch_cluster *,
						struct vouch_deadline,
						struct vouch_losses *,
						struct vouch_error *);
	enum vouch_error_code (*loss_record)(struct vouch_cluster *,
					     struct vouch_deadline,
					     const struct vouch_loss *,
					     struct vouch_error *);
	/* This node's promotion score for the resource; guides requests, and
	 * proves nothing. remove != 0: delete it. Returns only once the
	 * cluster's status shows it. */
	enum vouch_error_code (*score_set)(struct vouch_cluster *,
					   struct vouch_deadline, int score,
					   int remove, struct vouch_error *);
	/* This node's notes of the others, told for as long as it is in the
	 * cluster. Returns only once the cluster's status shows them. */
	enum vouch_error_code (*notes_tell)(struct vouch_cluster *,
					    struct vouch_deadline,
					    const char *text,
					    struct vouch_error *);
	enum vouch_error_code (*notes_observe)(struct vouch_cluster *,
					       struct vouch_deadline,
					       struct vouch_notes_told *,
					       struct vouch_error *);
	/* Is the resource managed by the cluster manager right now? */
	enum vouch_error_code (*managed_observe)(struct vouch_cluster *,
						 struct vouch_deadline,
						 enum vouch_answer *,
						 struct vouch_error *);
	/* How firmly each instance is held on its node; 0 where that is not
	 * known. */
	enum vouch_error_code (*stickiness_observe)(struct vouch_cluster *,
						    struct vouch_deadline,
						    int *stickiness,
						    struct vouch_error *);
	enum vouch_error_code (*recovery_observe)(struct vouch_cluster *,
						  struct vouch_deadline,
						  struct vouch_recovery *,
						  struct vouch_error *);
	enum vouch_error_code (*setup_observe)(struct vouch_cluster *,
					       struct vouch_deadline,
					       struct vouch_setup *,
					       struct vouch_error *);
	/* The first checks whether this node's CIB is on disk, which can take
	 * seconds, and publishes the result. The second makes the same check,
	 * and reads the other members' results. Both may be NULL. */
	enum vouch_error_code (*unwritten_publish)(struct vouch_cluster *,
						   struct vouch_deadline,
						   struct vouch_error *);
	enum vouch_error_code (*unwritten_observe)(
		struct vouch_cluster *, struct vouch_deadline,
		uint8_t is_unwritten[VOUCH_NODES_MAX], struct vouch_error *);
	/* For vouch setup and vouch join. */
	enum vouch_error_code (*site_observe)(struct vouch_cluster *,
					      struct vouch_deadline,
					      struct vouch_site *,
					      struct vouch_error *);
	enum vouch_error_code (*site_change)(struct vouch_cluster *,
					     struct vouch_deadline,
					     const struct vouch_site_change *,
					     struct vouch_error *);
	enum vouch_error_code (*connections_test)(struct vouch_cluster *,
						  struct vouch_deadline,
						  struct vouch_connections *,
						  struct vouch_error *);
	/* NULL: this cluster manager shows nothing of the kind. */
	enum vouch_error_code (*resource_observe)(struct vouch_cluster *,
						  struct vouch_deadline,
						  struct vouch_resource_state *,
						  struct vouch_error *);
	/* Asks for a node's instance to be stopped and started again, and a
	 * primary to be promoted where its score is still the best. Returns
	 * once it was asked; what comes of it is to be watched. */
	enum vouch_error_code (*restart)(struct vouch_cluster *,
					 struct vouch_deadline,
					 const char *node,
					 struct vouch_error *);
	/* Cleans up the failed promote action of a node, so that the cluster
	 * manager may ask again, there or elsewhere. Returns once it was asked. */
	enum vouch_error_code (*refusal_forget)(struct vouch_cluster *,
						struct vouch_deadline,
						const char *node,
						struct vouch_error *);
	/* Takes from the status what such a request left in it. */
	enum vouch_error_code (*restart_forget)(struct vouch_cluster *,
						struct vouch_deadline,
						const char *node,
						struct vouch_error *);
	/* Has the agent probe the database on the node. Returns once it was
	 * asked. */
	enum vouch_error_code (*probe_request)(struct vouch_cluster *,
					       struct vouch_deadline,
					       const char *node,
					       struct vouch_error *);
	/* Wishes for the node as the primary, in the place of any earlier wish; it
	 * ends by itself after `lasts_ms`. 0: takes the wish for that node back, also
	 * where there is none, and no other one. Returns once it was asked. */
	enum vouch_error_code (*primary_want)(struct vouch_cluster *,
					      struct vouch_deadline,
					      const char *node, long lasts_ms,
					      struct vouch_error *);
	/* Keeps that node's instance stopped for `lasts_ms`, in the place of an
	 * earlier such ban. 0 lifts the ban. Returns once it was asked. */
	enum vouch_error_code (*primary_ban)(struct vouch_cluster *,
					     struct vouch_deadline,
					     const char *node, long lasts_ms,
					     struct vouch_error *);
	/* Would the cluster manager promote that node if it were wished for, and all that
	 * runs go on running? Changes nothing. VOUCH_E_STATE: it would not, and the error
	 * names the cause, then "; nothing was changed; " and what to type. */
	enum vouch_error_code (*primary_simulate)(struct vouch_cluster *,
						  struct vouch_deadline,
						  const char *node,
						  struct vouch_error *);
	/* Takes the database out of the configuration (administration.h). */
	const struct vouch_removal_ops *removal;
	/* A record of this database by its name (records/context.h). An
	 * empty text: there is none. NULL removes it. */
	enum vouch_error_code (*named_observe)(struct vouch_cluster *,
					       struct vouch_deadline,
					       const char *name,
					       char text[VOUCH_NAMED_SIZE],
					       struct vouch_error *);
	enum vouch_error_code (*named_set)(struct vouch_cluster *,
					   struct vouch_deadline,
					   const char *name, const char *text,
					   struct vouch_error *);
	/* Disables or enables the resource. Returns once it was asked. */
	enum vouch_error_code (*run_set)(struct vouch_cluster *,
					 struct vouch_deadline, int runs,
					 struct vouch_error *);
	/* Cleans up the resource's failures on all nodes. */
	enum vouch_error_code (*failures_forget)(struct vouch_cluster *,
						 struct vouch_deadline,
						 struct vouch_error *);
	/* Adds the resource's parameters to an empty list. VOUCH_E_NOT_FOUND
	 * means that the resource has another agent, such as the guard. */
	enum vouch_error_code (*parameters_observe)(
		struct vouch_cluster *, struct vouch_deadline,
		struct vouch_parameter_list *, struct vouch_error *);
	/* Gives the resource another value of a parameter, on all nodes. */
	enum vouch_error_code (*parameter_set)(struct vouch_cluster *,
					       struct vouch_deadline,
					       const char *name,
					       const char *value,
					       struct vouch_error *);
	/* From now on the resource never runs on that node; or it may again, and what
	 * failed there is forgotten. Returns once it was asked. */
	enum vouch_error_code (*node_bar)(struct vouch_cluster *,
					  struct vouch_deadline,
					  const char *node, int bar,
					  struct vouch_error *);
	/* Confirms to the fencer that the node is off. That is irrevocable. */
	enum vouch_error_code (*fencing_confirm)(struct vouch_cluster *,
						 struct vouch_deadline,
						 const char *node,
						 struct vouch_error *);
	/* Unmanages that node's fence devices for `lasts_s`. 0 ends that. */
	enum vouch_error_code (*devices_unmanage)(struct vouch_cluster *,
						  struct vouch_deadline,
						  const char *node,
						  long lasts_s,
						  struct vouch_error *);
	/* The cluster's name of this node, whatever the machine calls itself. */
	enum vouch_error_code (*name_observe)(struct vouch_cluster *,
					      struct vouch_deadline,
					      char name[VOUCH_NAME_SIZE],
					      struct vouch_error *);
};

/* Has the cluster manager this instance on record as the primary, and is it not
 * changing that? Only then may `restart` be asked for a primary. */
int vouch__operations_show_primary(const struct vouch_operations *operations);

/* Loads on first use; NULL with `error` filled when the name is unknown or its
 * module cannot be loaded. "none" has no operations: NULL, VOUCH_E_STATE. */
const struct vouch_cluster_ops *vouch__cluster_find(const char *name,
						    struct vouch_error *error);

/* --- records as JSON ------------------------------------------------------ */

/* What a grant and a seal look like as JSON, in the cluster's configuration and
 * in the journal. */

/* Of struct vouch_cluster_grant: {"epoch", "holder", "incarnation", "request",
 * "outcome": open|done|void|disowned, "follows", "method": any|first, "k",
 * "members": [...]}. */
extern const struct vouch_shape vouch__grant_shape;
/* Converts a grant to its stored form, which is NULL without memory. An amended
 * grant has the "outcome" disowned, on which an earlier release vetoes. */
struct json_object *vouch__grant_write(const struct vouch_cluster_grant *grant);
VOUCH_MUST_CHECK enum vouch_error_code
vouch__grant_read(struct json_object *json, struct vouch_cluster_grant *grant,
		  struct vouch_error *error);
#define VOUCH_AMENDED_OUTCOME "amended_outcome" /* has the true outcome */
/* Of struct vouch_cluster_seal: {"node", "epoch", "incarnation", "timeline",
 * "lsn", "crc", "unbroken": yes|no|unknown}; and without the last one, which is
 * a boolean in the journal. */
extern const struct vouch_shape vouch__seal_shape;
extern const struct vouch_shape vouch__seal_end_shape;

/* --- the module ----------------------------------------------------------- */

/* What a cluster module exports: its operations, and the sizes of the
 * structures that pass between it and the library. Both come from one build; a
 * module of another build is refused, it would write over the wrong memory. */

#define VOUCH_CLUSTER_MODULE_SYMBOL "vouch__cluster_module"

struct vouch_cluster_module {
	uint32_t format;
	size_t sizes[11];
	const struct vouch_cluster_ops *ops;
};

#define VOUCH_CLUSTER_MODULE_SIZES                                             \
	{                                                                      \
		sizeof(struct vouch_cluster_ops), sizeof(struct vouch_config), \
			sizeof(struct vouch_view),                             \
			sizeof(struct vouch_cluster_node),                     \
			sizeof(struct vouch_fencing_list),                     \
			sizeof(struct vouch_cluster_grant),                    \
			sizeof(struct vouch_recovery),                         \
			sizeof(struct vouch_setup),                            \
			sizeof(struct vouch_word_list),                        \
			sizeof(struct vouch_notes_told),                       \
			sizeof(struct vouch_generation)                        \
	}

#endif
