/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * A collection fills the evidence from the cluster, the engine and the node's
 * own records, in an order that the evidence carries. It never judges: what
 * does not answer stays absent, and the kernel decides what that means.
 */
#ifndef VOUCH_EVIDENCE_COLLECT_H
#define VOUCH_EVIDENCE_COLLECT_H

#include <pthread.h>

#include "kernel/facts/evidence.h"
#include "records/context.h"
#include "records/history/major_upgrade.h"
#include "records/history/present_history.h"

/* `request->candidate` is set here: the configuration's own node. `assertions`
 * may be empty. On failure nothing may be decided (and nothing was changed). */
struct vouch_assertion_text {
	const char *node;
	const char *operator_name;
	const char *reason;
};
VOUCH_MUST_CHECK enum vouch_error_code
vouch__collect(struct vouch_context *context,
	       const struct vouch_request *request,
	       const struct vouch_assertion_text *assertions,
	       uint32_t assertion_count, struct vouch_deadline deadline,
	       struct vouch_evidence *evidence, struct vouch_error *error);

/* The same, and again, four times at most and only while there is time, where
 * the view changed while it was done. */
VOUCH_MUST_CHECK enum vouch_error_code vouch__collect_whole(
	struct vouch_context *context, const struct vouch_request *request,
	const struct vouch_assertion_text *assertions, uint32_t assertion_count,
	struct vouch_deadline deadline, struct vouch_evidence *evidence,
	struct vouch_error *error);

/* Returns true if the deadline leaves time for another collection, and for the
 * promotion that may follow it. `left_before_ms` is the time that was left when
 * the last collection began. */
int vouch__collect_fits(struct vouch_deadline deadline, int left_before_ms);

/* Collects only the grants of the CIB and of the journal, and queries no
 * server. */
VOUCH_MUST_CHECK enum vouch_error_code vouch__collect_records(
	struct vouch_context *context, const struct vouch_request *request,
	struct vouch_deadline deadline, struct vouch_evidence *evidence,
	struct vouch_error *error);

/* For a claim of a site: the members, and `with_view` also the view and the
 * seal. It asks no server. */
VOUCH_MUST_CHECK enum vouch_error_code vouch__collect_cluster(
	struct vouch_context *context, const struct vouch_request *request,
	int with_view, struct vouch_deadline deadline,
	struct vouch_evidence *evidence, struct vouch_error *error);

/* --- for a claim that begins a new branch --------------------------------- */

/* `upgrade` is NULL, or names the data directories of an upgrade or its way
 * back. The confirmation comes from `progress`. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__collect_branch(struct vouch_context *context, enum vouch_claim_kind kind,
		      const struct vouch_upgrade *upgrade,
		      const struct vouch_new_history_progress *progress,
		      struct vouch_deadline deadline,
		      struct vouch_evidence *evidence,
		      struct vouch_error *error);

/* Reads the data directory of `config`. What cannot be read stays zero. */
void vouch__collect_directory(const struct vouch_engine *engine,
			      const struct vouch_config *config,
			      struct vouch_branch_directory *facts);

/* --- probes --------------------------------------------------------------- */

/* Members are asked at once, each in a thread of its own. */

/* Probes members at once, those with wanted[i] = VOUCH_PROBE_FULLY for the
 * configured time. VOUCH_PROBE_BRIEFLY, one second, is for what the cluster has
 * lost, which is asked for a contradiction, and the failover waits for it;
 * VOUCH_PROBE_SHORTLY, 75 ms, for what a machine has fenced as well. Both are
 * the time for somebody to take the connection. A node that accepts it is
 * running, although it is reported as powered off. It may be busy, so its
 * response gets the full time (P6-A1). Results in the order of the
 * configuration. */
enum {
	VOUCH_PROBE_NOT = 0,
	VOUCH_PROBE_FULLY = 1,
	VOUCH_PROBE_BRIEFLY = 2,
	VOUCH_PROBE_SHORTLY = 3,
};
void vouch__probe_all(struct vouch_context *context, const uint8_t *wanted,
		      struct vouch_deadline deadline,
		      struct vouch_probe *probes);
/* Returns false, and leaves zeros, unless that member has responded. */
int vouch__probe_one(struct vouch_context *context, const char *name,
		     uint8_t patience, struct vouch_deadline deadline,
		     struct vouch_probe *probe);
/* Also reports why each probe has failed, in the order of the configuration. */
void vouch__probe_all_with_errors(struct vouch_context *context,
				  const uint8_t *wanted,
				  struct vouch_deadline deadline,
				  struct vouch_probe *probes,
				  struct vouch_error reasons[VOUCH_NODES_MAX]);

/* The same in two steps, so that something else can be done meanwhile, but for
 * starting a process: a thread may hold what the child would wait for. */
struct vouch_prober {
	struct vouch_context *context;
	struct vouch_pool *pool; /* the kept connections of its creator */
	const struct vouch_member *member;
	struct vouch_deadline deadline;
	struct vouch_deadline taken; /* until then somebody has to be there */
	struct vouch_probe *probe;
	struct vouch_error error;
	pthread_t thread;
	int is_brief;
	int started;
};
struct vouch_probing {
	struct vouch_context *context;
	struct vouch_prober probers[VOUCH_NODES_MAX];
	struct vouch_probe probes[VOUCH_NODES_MAX]; /* once it has ended */
};
/* Returns true if the member was queried and has responded, even with a
 * malformed response. */
int vouch__probing_answered(const struct vouch_probing *probing,
			    uint32_t member);

/* Begins to probe all members shortly before a collection. The collection then
 * finds open connections, and a fenced member's 75 ms have already begun. */
void vouch__collect_ahead(struct vouch_context *context,
			  struct vouch_deadline deadline);
void vouch__collect_ahead_end(struct vouch_context *context);

/* Turns the primary's evidence into the claim of a live change, which leads
 * from the pending amendment to the settled one (kernel/facts/amendment.h). */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__collect_change(const struct vouch_cluster_grant *pending,
		      const struct vouch_cluster_grant *settled,
		      struct vouch_evidence *evidence,
		      struct vouch_error *error);

#endif
