/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* What the functions of fencing.c promise each other; the prover holds them to it. */
#ifndef VOUCH_KERNEL_CONTRACTS_FENCING_H
#define VOUCH_KERNEL_CONTRACTS_FENCING_H

#include "kernel/rules.h"

/* The history's best answer for a holder. */
struct fencing_answer {
	const struct vouch_fencing *entry; /* 0: none excludes it, ... */
	enum vouch_reason reason;	   /* ... because */
};

/*@
  requires \valid_read(entry);
  assigns \nothing;
  ensures \result != 0 <==> Fresh(entry, entry->node);
*/
static int is_fresh_success(const struct vouch_fencing *entry);

/*@
  requires \valid_read(a) && \valid_read(b);
  assigns \nothing;
  ensures \result != 0 ==> SurelyEarlier(a, b);
*/
static int is_surely_earlier(const struct vouch_fencing *a,
			     const struct vouch_fencing *b);

/*@
  requires \valid_read(a) && \valid_read(b);
  assigns \nothing;
  ensures \result != 0 ==> AskedElsewhere(a, b);
*/
static int is_asked_elsewhere(const struct vouch_fencing *a,
			      const struct vouch_fencing *b);

/*@
  requires \valid_read(history) && \valid_read(success);
  requires history->count <= VOUCH_FENCINGS_MAX;
  assigns \nothing;
  ensures \result == VOUCH_R_NONE ==> Unspoilt(history, success);
*/
static enum vouch_reason
success_is_spoilt(const struct vouch_fencing_history *history,
		  const struct vouch_fencing *success);

/*@
  requires \valid_read(evidence) && \valid_read(grant);
  requires evidence->grant_count <= VOUCH_GRANTS_MAX;
  assigns \nothing;
  ensures \result == VOUCH_R_NONE ==>
    Snapshot(evidence, grant->holder, grant->epoch);
*/
static enum vouch_reason snapshot_fits(const struct vouch_evidence *evidence,
				       const struct vouch_grant *grant);

/*@
  assigns \nothing;
  ensures \result != 0 <==> answer == VOUCH_YES || answer == VOUCH_NO;
*/
static int is_told(enum vouch_answer answer);

/*@
  requires \valid_read(evidence) && \valid_read(success);
  assigns \nothing;
  ensures \result == VOUCH_R_NONE ==> Machine(evidence, success);
*/
static enum vouch_reason
executor_reason(const struct vouch_evidence *evidence,
		const struct vouch_fencing *success);

/*@
  requires \valid_read(evidence) && \valid_read(entry);
  requires evidence->fencing.count <= VOUCH_FENCINGS_MAX;
  assigns \nothing;
  ensures \result == VOUCH_R_NONE ==> Fresh(entry, entry->node) &&
    Unspoilt(&evidence->fencing, entry) &&
    (human == 0 ? Machine(evidence, entry) :
     entry->executor == VOUCH_EXECUTOR_HUMAN);
*/
static enum vouch_reason entry_reason(const struct vouch_evidence *evidence,
				      const struct vouch_fencing *entry,
				      int human);

/*@
  requires \valid_read(evidence) && \valid_read(grant);
  requires evidence->fencing.count <= VOUCH_FENCINGS_MAX;
  requires evidence->grant_count <= VOUCH_GRANTS_MAX;
  assigns \nothing;
  ensures \result.entry == \null ==> \result.reason != VOUCH_R_NONE;
  ensures \result.entry != \null ==>
    Snapshot(evidence, grant->holder, grant->epoch);
  ensures \result.entry != \null ==> \exists integer j;
    0 <= j < evidence->fencing.count &&
    \result.entry == &evidence->fencing.entries[j] &&
    Fresh(&evidence->fencing.entries[j], grant->holder) &&
    Unspoilt(&evidence->fencing, &evidence->fencing.entries[j]) &&
    (human == 0 ? Machine(evidence, &evidence->fencing.entries[j]) :
     evidence->fencing.entries[j].executor == VOUCH_EXECUTOR_HUMAN);
*/
static struct fencing_answer fencing_find(const struct vouch_evidence *evidence,
					  const struct vouch_grant *grant,
					  int human);

/*@
  requires \valid_read(evidence) && node < VOUCH_NODES_MAX;
  requires evidence->before.member_count <= VOUCH_NODES_MAX;
  requires evidence->after.member_count <= VOUCH_NODES_MAX;
  assigns \nothing;
  ensures \result != 0 ==> CameBack(evidence, node);
*/
static int is_back_and_blank(const struct vouch_evidence *evidence, uint8_t node);

/*@
  requires \valid_read(evidence) && node < VOUCH_NODES_MAX;
  requires evidence->before.member_count <= VOUCH_NODES_MAX;
  requires evidence->after.member_count <= VOUCH_NODES_MAX;
  assigns \nothing;
  ensures \result == VOUCH_R_NONE ==>
    Gone(evidence, node) || CameBack(evidence, node);
*/
static enum vouch_reason fenced_is_gone(const struct vouch_evidence *evidence,
					uint8_t node);

/*@
  requires \valid(finding) && \valid_read(evidence);
  requires node < VOUCH_NODES_MAX;
  requires entry != \null ==> \valid_read(entry);
  assigns finding->used_count, finding->used[0 .. VOUCH_USED_MAX - 1];
*/
static void cite_fencer(struct vouch_finding *finding,
			const struct vouch_evidence *evidence, uint8_t node,
			const struct vouch_fencing *entry);

/*@
  requires Ready(scratch) && Held(scratch, place);
  requires 0 <= place < VOUCH_GRANTS_MAX;
  requires \valid_read(entry);
  requires Open(scratch->evidence, VOUCH_ROUTE_FENCED,
                HeldGrant(scratch, place));
  assigns SAID(scratch), scratch->exclusions[place].route;
  ensures Findings(scratch->verdict);
  ensures SAYS_MORE(scratch);
  ensures Held(scratch, place);
*/
static void say_fenced(struct vouch_scratch *scratch, int place,
		       const struct vouch_fencing *entry);

/*@
  requires Ready(scratch) && Held(scratch, place);
  requires 0 <= place < VOUCH_GRANTS_MAX;
  requires answer.entry != \null ==> \valid_read(answer.entry);
  assigns SAID(scratch), scratch->exclusions[place].told,
    scratch->exclusions[place].best_finding;
  ensures Findings(scratch->verdict);
  ensures SAYS_MORE(scratch);
  ensures Held(scratch, place);
*/
static void say_unfenced(struct vouch_scratch *scratch, int place,
			 struct fencing_answer answer);

/*@
  requires HeldGrant(scratch, place)->holder !=
    scratch->evidence->request.candidate;
  requires Managed(scratch->evidence);
  TRIES_ROUTE(scratch, place);
*/
static void fencer_try(struct vouch_scratch *scratch, int place);

#endif /* VOUCH_KERNEL_CONTRACTS_FENCING_H */
