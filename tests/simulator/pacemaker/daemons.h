/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The state of the simulated Corosync and Pacemaker. A structure never changes
 * what its pointers refer to, so an assignment copies a CIB.
 */
#ifndef VOUCH_SIMULATOR_DAEMONS_H
#define VOUCH_SIMULATOR_DAEMONS_H

#include "cluster/cluster.h"
#include "model.h"

/* A set of nodes is an unsigned with one bit for each node. */
#define NODE(node) (1u << (node))
#define ALL_NODES (NODE(sim_node_count) - 1)
#define EACH_NODE(node, set)                                                   \
	for (int node = set_next(set, 0); node != SIM_NO_NODE;                 \
	     node = set_next(set, node + 1))

static inline int set_next(unsigned set, int from)
{
	return set >> from ? from + __builtin_ctz(set >> from) : SIM_NO_NODE;
}

/* --- operation history (history.c) ---------------------------------------- */

enum action {
	NO_ACTION,
	PROMOTE,
	DEMOTE,
	START,
	STOP,
	MONITOR, /* a probe, unless it has an interval */
	NOTIFY,
	RELOAD,
	REPORTED_FAILURE,
	ACTIONS
};

enum {
	RC_OK = 0,
	RC_ERROR = 1,
	RC_INVALID_PARAMETER = 2,
	RC_NOT_CONFIGURED = 6,
	RC_NOT_RUNNING = 7,
	RC_PROMOTED = 8,
	RC_FAILED_PROMOTED = 9,
	RC_DEGRADED = 190,
	RC_DEGRADED_PROMOTED = 191,
};

enum { PROMOTED_INTERVAL_MS = 10000, UNPROMOTED_INTERVAL_MS = 11000 };

struct operation {
	enum action action;
	int interval_ms, call, is_pending, rc;
	int64_t changed_ms;
	const char *reason;
};

/* A list of names and values, in which the first of a name counts. */
struct pair {
	const char *name, *value;
	const struct pair *next;
};

/* The three entries that Pacemaker keeps for a resource on a node. */
struct history {
	struct operation last, monitor, failure;
	int has_failed_start; /* the fail count is INFINITY */
	const struct pair *parameters;
};

enum role { UNPROBED, STOPPED, UNPROMOTED, PROMOTED };

/* What the scheduler concludes from a history. */
struct instance {
	enum role role;
	int has_failed, is_blocked, is_banned, needs_fencing;
	int monitor_ms; /* the interval of the monitor that seems to run */
};

extern const char *const action_names[ACTIONS];
int operation_is_expected(const struct operation *operation);
int operation_is_degraded(const struct operation *operation);
int operation_has_failed(const struct operation *operation);
struct instance history_instance(const struct history *history);
/* Fills in what lib/cluster/pacemaker/cib/cib_operations.c reads. */
void history_read(const struct history *history,
		  struct vouch_cluster_node *node);

/* --- the CIB (cib.c) ------------------------------------------------------ */

enum { LOSSES_MAX = 16, FENCINGS_MAX = 200 };

enum fence_device { DEVICE_POWER, DEVICE_UNKNOWN, DEVICE_STORAGE, DEVICE_SBD };

struct configuration {
	const struct vouch_cluster_grant *grants[VOUCH_GRANTS_MAX];
	uint32_t grant_count, loss_count;
	uint64_t run_epoch, run;
	const struct vouch_cluster_seal *seal;
	const struct vouch_word *overrides[SIM_NODES_MAX][VOUCH_WORD_KINDS];
	const struct vouch_loss *losses[LOSSES_MAX];
	const struct pair *records, *parameters;
	/* The record vouch-generation. */
	uint64_t raised_to, doubted_until;
	int is_settled;

	int is_stopped, is_in_maintenance, is_without_fencing;
	unsigned in_standby, in_maintenance, banned, preferred, unpromotable;
	int64_t preferred_until;
	unsigned gives_way; /* a ban that expires */
	int64_t gives_way_until;
	enum fence_device device;
};

struct attributes {
	int has_score, score, shuts_down;
	const char *testimony, *disconnection, *positions, *journal;
	const char *readiness, *command;
};

enum expectation { EXPECTS_NOTHING, EXPECTS_DOWN, EXPECTS_MEMBER };

struct node_state {
	int64_t written_ms; /* 0: the node was never seen */
	int is_in_ring, is_online;
	enum expectation expected;
	struct history history;
	struct attributes attributes;
};

/* A later state replaces an earlier one when two fencers join. */
enum fencing_state { UNHEARD, PENDING, ABANDONED, FAILED, SUCCEEDED };

/* The fencer's history is here too, because the same ring carries it. */
struct cib {
	uint64_t admin_epoch, epoch, updates;
	struct configuration configuration;
	int dc, has_quorum;
	unsigned site; /* the nodes that are configured in this cluster */
	struct node_state nodes[SIM_NODES_MAX];
	uint8_t fencings[FENCINGS_MAX];
};

/* --- transitions (scheduler.c, controller.c) ------------------------------ */

struct plan {
	unsigned on[ACTIONS]; /* MONITOR has the probes */
	unsigned fenced, active, cancelled, monitored, leaving;
	unsigned primaries; /* when the transition is complete */
};

struct transition {
	struct plan plan;
	int is_running, step;
	int is_outdated; /* the scheduler has to run again */
	unsigned unsent, awaited;
	int fencing_failures;
	int64_t not_before;
};

/* --- rings and nodes ------------------------------------------------------ */

struct ring {
	uint64_t sequence;
	unsigned members;
	/* Until the loss of a member is detected, messages reach at most the
	 * nodes that are connected to `token`, which may be SIM_NO_NODE. */
	int is_broken, token;
	int has_lowered_votes; /* by an operator, until a node joins or leaves
				*/
	struct cib cib; /* with every message that was sent in this ring */
	int64_t election_ends;
	struct transition transition;
};

struct daemons {
	struct ring *ring; /* NULL: Corosync does not run */
	unsigned ever_seen;
	int awaits_ring;

	int64_t started_ms; /* 0: Pacemaker does not run */
	int has_joined, awaits_write;
	struct cib cib;
	/* The originals of what the node publishes in the CIB. */
	struct history history;
	struct attributes attributes;
	int has_news, news_abort;
};

struct cluster_disk {
	uint64_t ring_sequence, admin_epoch, epoch;
	/* Corosync does not sync the ring number that it wrote at `ring_ms`. */
	uint64_t durable_ring_sequence;
	int64_t ring_ms;
	struct configuration configuration;
};

/* Each member is the set of nodes that have this fault. */
struct cluster_faults {
	unsigned lagging, unwritten, unresponsive, unnotified, without_attrd;
	unsigned unfenceable, fenced_late, only_paused, left_off;
	unsigned write_failed; /* `unwritten`, until Pacemaker is restarted */
	unsigned ring_unsynced;
};

extern struct daemons daemons[SIM_NODES_MAX];
extern struct cluster_disk cluster_disks[SIM_NODES_MAX];
extern struct cluster_faults cluster_faults;

/* corosync.c */
void corosync_start(int node);
void corosync_stop(int node);
/* Makes the ring number durable if Linux has had the time to write it back. */
void corosync_write_back(int node);
/* Call it whenever a node may have become reachable or unreachable. */
void corosync_review(void);
int corosync_has_quorum(int node);
/* Returns true if the node sends and receives its ring's messages now. */
int corosync_delivers(int node);
/* Returns the names with blanks between them, until the next call. */
const char *set_text(unsigned set);
int set_draw(unsigned set);

/* cib.c */
void *copy_of(const void *data, size_t size);
const char *pair_find(const struct pair *list, const char *name);
void pair_set(const struct pair **list, const char *name, const char *value);
void cib_load(int node);
void cib_merge(struct cib *into, const struct cib *from);
/* Returns true if the node can update the CIB, and has all updates. */
int cib_is_current(int node);
/* Returns the configuration, for a change that ends with cib_deliver(). */
struct configuration *cib_edit(int node);
/* Delivers all that can be delivered, and wakes who waits on `daemons`. */
void cib_deliver(void);
/* Publishes the node's history and attributes as soon as possible. */
void cib_publish(int node, int aborts);
int cib_manages(const struct cib *cib, int node);
int cib_is_unclean(const struct cib *cib, int node);
void cib_generation(const struct cib *cib, struct vouch_generation *generation);

/* scheduler.c */
struct plan scheduler_run(const struct cib *cib);

/* controller.c */
void pacemaker_start(int node);
void pacemaker_exit(int node);
void controllers_run_in(int64_t ms);

/* executor.c */
struct request {
	enum action action, notified;
	int is_post, interval_ms;
	struct plan plan;
};

extern const int action_timeouts_ms[ACTIONS];
/* Returns false if the node has too many requests. */
int executor_request(int node, struct request request);
/* Returns true until each request has its first result. */
int executor_is_busy(int node);
void executor_monitor_cancel(int node);
void executor_reset(int node);
/* These are crm_resource --refresh, --cleanup and --fail. NO_ACTION and an
 * interval of 0 match every failure. */
void executor_refresh(int node);
void executor_cleanup(int node, enum action action, int interval_ms);
void executor_fail(int node);

/* fencer.c */
void fencer_request(int origin, int target);
/* Call it when a node resumes. */
void fencer_resume_delay(int node);
/* This is stonith_admin --confirm. */
void fencer_confirm(int origin, int target);
/* Returns the targets of the pending fencing actions. */
unsigned fencer_targets(const struct cib *cib);
/* Gives up the actions of fencers that have left the DC's partition. */
void fencer_review(int dc);
void fencer_devices_read(const struct cib *cib,
			 struct vouch_fence_devices *devices);
void fencer_history_read(const struct daemons *node, int64_t at_ms,
			 struct vouch_fencing_list *list);

#endif
