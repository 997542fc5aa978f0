/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * What a standby does between two promotions. It keeps its records current,
 * compares its WAL position with those of the other members, and offers a
 * promotion score. All of that only guides Pacemaker's request, or supplies
 * evidence. The kernel decides.
 */
#ifndef VOUCH_STANDBY_STANDBY_H
#define VOUCH_STANDBY_STANDBY_H

#include "evidence/collect.h"
#include "explain/loss_bound.h"
#include "explain/remedy.h"

/* --- follow.c --- */

/* Updates the journal, follows the primary and offers a promotion score. Call
 * it after a start or a promotion. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__follow(struct vouch_context *context, struct vouch_deadline deadline,
	      struct vouch_error *error);
/* Copies the CIB's grants to other nodes into the journal of a stopped server.
 * This node's own grants are left to the recovery at its next start. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__follow_grants(struct vouch_context *context,
		     struct vouch_deadline deadline, struct vouch_error *error);
/* Records only the fencing history. Periodic calls keep that record recent, and
 * retry a primary that did not respond. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__follow_fencing(struct vouch_context *context,
		      struct vouch_deadline deadline,
		      struct vouch_error *error);
/* Records only the fencing history, if the last primary of `granted` writes. */
struct vouch_granted;
VOUCH_MUST_CHECK enum vouch_error_code
vouch__follow_holder(struct vouch_context *context,
		     const struct vouch_granted *granted,
		     struct vouch_deadline deadline, struct vouch_error *error);
/* Before any promotion: records whether a watchdog's timeout may count as
 * fencing. That record outlasts every repetition of the request (P6-A1). */
void vouch__follow_watchdog(struct vouch_context *context,
			    struct vouch_deadline deadline);
/* Returns true if the running, writable server is the one that this node's
 * marker names. */
int vouch__holds_authority(const struct vouch_config *config,
			   const struct vouch_local *local);

/* --- peer_queries.c --- */

/* Reads the nodes' states from the cluster, and returns their number. After an
 * error it returns 0, and calls `report` unless that is NULL. */
uint32_t vouch__peer_states(struct vouch_context *context,
			    struct vouch_deadline deadline,
			    struct vouch_cluster_node nodes[VOUCH_NODES_MAX],
			    vouch_tell *report);
/* Returns the state of one node. An unknown state consists of zeros. */
struct vouch_cluster_node vouch__peer_state(struct vouch_context *context,
					    const char *name,
					    struct vouch_deadline deadline,
					    vouch_tell *report);
/* Briefly probes each other member that is not known to be offline. */
void vouch__peers_probe(struct vouch_context *context,
			struct vouch_deadline deadline,
			struct vouch_probe *probes);
/* Sets `wanted` to VOUCH_PROBE_NOT for each member that is offline. */
void vouch__probe_not_lost(struct vouch_context *context,
			   struct vouch_deadline deadline, uint8_t *wanted);
/* Queries the WAL positions of all members, when no primary is left. */
void vouch__positions_ask(struct vouch_context *context,
			  struct vouch_deadline deadline,
			  struct vouch_probe probes[VOUCH_NODES_MAX]);

/* --- promotion_score.c --- */

/* The score of a standby that no other standby is ahead of. Only the last
 * primary has a higher score. */
enum { VOUCH_SCORE_FIRST = 1000 };
/* The score after a veto. Pacemaker reads it as minus infinity, which no
 * constraint outweighs. */
enum { VOUCH_SCORE_REFUSED = -1000000 };
/* Checks this node's data directory. It is complete if the result is VOUCH_OK,
 * and missing->place is empty. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__missing_find(const struct vouch_context *context,
		    enum vouch_data_check depth, struct vouch_deadline deadline,
		    struct vouch_missing *missing, struct vouch_error *error);
/* Returns true if an earlier check has found files missing. */
int vouch__is_incomplete(const struct vouch_context *context,
			 struct vouch_deadline deadline);

struct vouch_refusal;

/* Ranks this node among all that responded, so that Pacemaker asks the most
 * advanced one. */
void vouch__score_by_position(struct vouch_context *context,
			      const struct vouch_probe *probes,
			      struct vouch_deadline deadline);
/* Sets the score after a start. A node is not eligible after a veto, or while
 * no primary is recorded. */
void vouch__score_offer(struct vouch_context *context,
			struct vouch_deadline deadline);
/* Before a demotion: sets the score of a last primary. Returns true if the
 * cluster has that score. */
int vouch__score_resign(struct vouch_context *context,
			struct vouch_deadline deadline);
void vouch__score_withdraw(struct vouch_context *context,
			   struct vouch_deadline deadline);
/* Forbids the promotion of this node, whatever the constraints prefer. */
void vouch__score_bar(struct vouch_context *context,
		      struct vouch_deadline deadline);
/* The same for a server that is down, so that it gets no readers either. */
void vouch__score_bar_down(struct vouch_context *context,
			   struct vouch_deadline deadline);
/* Returns true if this node was granted the newest valid epoch. */
int vouch__is_last_holder(struct vouch_context *context,
			  struct vouch_deadline deadline,
			  const struct vouch_local *local);
/* Returns true if this node was vetoed, and no epoch was granted since. */
int vouch__is_refused(struct vouch_context *context,
		      struct vouch_deadline deadline);
/* After a veto (P6-F3): makes this node ineligible until an operator retries,
 * or a newer epoch is granted. It stores the present epoch in `refusal`. */
void vouch__refuse(struct vouch_context *context,
		   struct vouch_deadline deadline,
		   struct vouch_refusal *refusal);
/* After another node's veto: ranks this node above all others until a newer
 * epoch is granted (veto_records.h). Returns true if the cluster has that
 * score. */
int vouch__offer_instead(struct vouch_context *context,
			 struct vouch_deadline deadline);
/* If this node was the last primary, its next score exceeds that of a node that
 * offers itself instead. Only this node has the rows of unlogged tables. */
void vouch__last_primary_prefer(struct vouch_context *context,
				struct vouch_deadline deadline);
/* Returns true if another online node has raised its promotion score to take
 * over after a veto. */
int vouch__is_another_first(struct vouch_context *context,
			    struct vouch_deadline deadline);
/* Returns true if this node's server must stay down, because its promotion
 * failed and no newer epoch was granted (veto_records.h). */
int vouch__stays_down(struct vouch_context *context,
		      struct vouch_deadline deadline);
/* Makes this node eligible again after a cleanup, unless vouch itself ran that
 * cleanup to pass the request on. */
void vouch__offer_again(struct vouch_context *context,
			struct vouch_deadline deadline);
/* Returns true if this node is online and idle, runs a standby that its agent
 * started, and has no score. Pacemaker loses node attributes when one of its
 * daemons restarts, and never promotes a node without a score (P6-F3). */
int vouch__score_is_lost(struct vouch_context *context,
			 struct vouch_deadline deadline);

/* --- before_promotion.c --- */

/* Compares the standbys and sets the score while the lost `primary` is being
 * fenced. Returns false if that primary still responds, because it may still
 * write. */
int vouch__compare_early(struct vouch_context *context,
			 const struct vouch_member *primary,
			 struct vouch_deadline deadline);
/* Returns true if that comparison was made for this loss. `primary` is NULL if
 * Pacemaker's new plan no longer names the lost primary. */
int vouch__is_compared(const struct vouch_config *config,
		       const struct vouch_member *primary);
/* Records that no comparison is due after the stop of that primary. */
int vouch__comparison_note(struct vouch_context *context,
			   const struct vouch_member *primary);
/* Forgets the comparison after a promotion was requested, whatever its
 * outcome. */
void vouch__comparison_forget(const struct vouch_config *config);
/* These two make a fencing of the candidate count even if nobody saw it as the
 * primary (records/authority/fencing_snapshot.h). The first settles the record
 * of the previous candidate, if that node was granted an epoch. The second
 * records the next candidate. During vouch__context_snapshot() neither sends a
 * query of its own. */
void vouch__holder_settle(struct vouch_context *context,
			  struct vouch_deadline deadline);
void vouch__candidate_foresee(struct vouch_context *context,
			      const struct vouch_member *candidate,
			      struct vouch_deadline deadline);
/* Returns true if the cluster has an unbroken seal of the newest epoch, and
 * this node's WAL has the sealed record. No other standby can then be ahead.
 * After an error it returns false. */
int vouch__is_handed_over(struct vouch_context *context,
			  struct vouch_deadline deadline);

/* --- catch_up.c --- */

/* Both take the proof of this node's veto. The first returns true if this
 * node may fetch missing WAL from another standby. The second fetches that WAL,
 * and returns true if all of it has arrived. The standby then follows nobody.
 */
struct vouch_proof;
int vouch__has_wal_source(const struct vouch_proof *proof);
int vouch__catch_up(struct vouch_context *context,
		    const struct vouch_proof *proof,
		    struct vouch_deadline deadline);

/* --- known_primary.c --- */

/* Records whether the cluster may have a primary. */
void vouch__primary_note(struct vouch_context *context,
			 struct vouch_deadline deadline);
/* Reads that record. NO: the cluster has quorum, and no primary. UNKNOWN: there
 * is no recent record. */
enum vouch_answer vouch__primary_known(const struct vouch_config *config);

/* --- long_replay.c --- */

struct vouch_replay_left {
	uint64_t mb;
	uint64_t seconds; /* 0: unknown */
};

/* Returns true if a start has left this node's server in WAL replay. */
int vouch__is_replaying_long(const struct vouch_config *config);
/* Estimates the WAL that remains to be replayed. Returns false if that is
 * unknown. */
int vouch__replay_left(const struct vouch_config *config,
		       struct vouch_replay_left *left);
/* Describes the progress in one sentence without a full stop. */
void vouch__long_replay_text(const struct vouch_config *config,
			     char text[VOUCH_TEXT_SIZE]);

/* --- loss_watch.c --- */

/* Records the primary's WAL position and the members' clocks. Returns false if
 * no primary responded. */
int vouch__primary_sight(struct vouch_context *context,
			 struct vouch_deadline deadline);
/* Records the time, if this evidence is the first to prove that the last
 * primary no longer writes. */
void vouch__primary_end_note(struct vouch_context *context,
			     const struct vouch_evidence *evidence);
/* Adds the bound to a data loss, from evidence that was collected just now. */
void vouch__loss_measure(struct vouch_context *context,
			 const struct vouch_evidence *evidence,
			 const struct vouch_verdict *verdict,
			 struct vouch_loss *loss);

/* --- damaged_records.c --- */

/* Returns true if a record that can veto is damaged, or not yet rebuilt. */
int vouch__rebuild_is_due(const struct vouch_config *config);
/* Returns true if such a file is unreadable, and needs only a primary. */
int vouch__rebuild_is_urgent(const struct vouch_config *config);
/* Rebuilds what a verified primary allows, and publishes the result. */
void vouch__records_rebuild(struct vouch_context *context,
			    struct vouch_deadline deadline);

#endif
