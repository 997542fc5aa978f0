/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* Which records gave no authority. The predicates speak of the records as they
 * were read, and `g` is the place of a record among the grants. */
#ifndef VOUCH_KERNEL_PROOF_PROOF_VOID_H
#define VOUCH_KERNEL_PROOF_PROOF_VOID_H

#include "kernel/facts/history.h"
#include "kernel/rules.h"

/*@
  predicate Record{L}(struct vouch_evidence *e, integer g) =
    0 <= g < e->grant_count;

  predicate Readable{L}(struct vouch_evidence *e) =
    \valid_read(e) && e->grant_count <= VOUCH_GRANTS_MAX &&
    e->node_count <= VOUCH_NODES_MAX &&
    e->admission_count <= VOUCH_ADMISSIONS_MAX;

  predicate SameClaim{L}(struct vouch_evidence *e, integer g, integer h) =
    e->grants[h].epoch == e->grants[g].epoch &&
    e->grants[h].holder == e->grants[g].holder;

  predicate Rivals{L}(struct vouch_evidence *e, integer g, integer h) =
    e->grants[h].epoch == e->grants[g].epoch &&
    e->grants[h].holder != e->grants[g].holder;

  predicate OwnClaim{L}(struct vouch_evidence *e, integer g) =
    e->grants[g].source == VOUCH_SOURCE_JOURNAL &&
    e->grants[g].holder == e->request.candidate;

  predicate OfCandidate{L}(struct vouch_evidence *e, integer g) =
    Equal(&e->grants[g].incarnation[0], &Candidate(e)->incarnation[0]);

  // The candidate's data directory shows that no commit of this claim is left
  // in it: the claim began no timeline, or that directory has been replaced.
  predicate LeftNothing{L}(struct vouch_evidence *e, integer g) =
    e->grants[g].outcome != VOUCH_GRANT_DISOWNED &&
    (e->grants[g].epoch >= Candidate(e)->epoch && OfCandidate(e, g) ==>
      !Happened(&e->grants[g])) &&
    (e->grants[g].epoch > Candidate(e)->epoch ==> OfCandidate(e, g));

  predicate OthersRow{L}(struct vouch_evidence *e, integer g) =
    e->grants[g].source == VOUCH_SOURCE_LOG &&
    e->grants[g].epoch == Candidate(e)->epoch &&
    e->grants[g].holder != e->request.candidate;

  // Without a cluster manager, the candidate is an admitted standby of a
  // promotion that has used the epoch of one of its own claims.
  predicate FollowsRival{L}(struct vouch_evidence *e) =
    !Managed(e) && e->request.candidate < e->node_count &&
    Candidate(e)->timeline == Candidate(e)->epoch_timeline &&
    Admitted(e, e->request.candidate, &Candidate(e)->incarnation[0]) &&
    (\exists integer h; Record(e, h) && OthersRow(e, h)) &&
    (\exists integer h; Record(e, h) && OwnClaim(e, h) &&
      e->grants[h].epoch == Candidate(e)->epoch) &&
    (\forall integer h; Record(e, h) && OwnClaim(e, h) ==> LeftNothing(e, h));

  predicate Abandoned{L}(struct vouch_evidence *e, integer g) =
    FollowsRival(e) && OwnClaim(e, g) &&
    e->grants[g].epoch >= Candidate(e)->epoch;

  // No record says that this claim happened.
  predicate Unfinished{L}(struct vouch_evidence *e, integer g) =
    \forall integer h; Record(e, h) && SameClaim(e, g, h) &&
      Happened(&e->grants[h]) ==> Abandoned(e, h);

  // A record of this very claim says that it is void, and none contradicts.
  // The outcome of a rival claim does not count.
  predicate VoidClaim{L}(struct vouch_evidence *e, integer g) =
    Unfinished(e, g) &&
    (\exists integer h; Record(e, h) && SameClaim(e, g, h) &&
      (e->grants[h].outcome == VOUCH_GRANT_VOID || Abandoned(e, h))) &&
    (\forall integer h; Record(e, h) && SameClaim(e, g, h) ==>
      Equal(&e->grants[h].incarnation[0], &e->grants[g].incarnation[0]));

  // Grant g takes the epoch of another node's claim h for void.
  predicate Skips{L}(struct vouch_evidence *e, integer g, integer h) =
    e->grants[h].holder != e->grants[g].holder && e->grants[g].follows != 0 &&
    e->grants[g].follows < e->grants[h].epoch < e->grants[g].epoch;
*/

/* What the rules see of one record. */
struct vouch_claim_standing {
	int is_omitted; /* a rival claim stands for the epoch */
	/* The rules see no incarnation, so that route W3 stays closed. */
	int has_missed_rival;
	enum vouch_grant_outcome outcome;
	uint64_t follows;
};

/* Rule 100 comes later, so the evidence may be malformed. */
/*@
  requires Readable(evidence) && Record(evidence, g);
  assigns \nothing;
  // A claim that may have commits is kept, with its outcome.
  ensures omitted: \result.is_omitted != 0 ==> VoidClaim(evidence, g) &&
    \exists integer h; Record(evidence, h) && Rivals(evidence, g, h);
  ensures outcome: \result.outcome == evidence->grants[g].outcome ||
    (\result.outcome == VOUCH_GRANT_VOID && Abandoned(evidence, g));
  // No further epoch counts as void.
  ensures follows: \result.follows == evidence->grants[g].follows ||
    (0 < evidence->grants[g].follows < \result.follows &&
     \result.follows < evidence->grants[g].epoch && Unfinished(evidence, g));
  // Under a cluster manager, a grant that happened is kept unchanged.
  ensures happened: Managed(evidence) && Happened(&evidence->grants[g]) ==>
    \result.is_omitted == 0 && \result.has_missed_rival == 0 &&
    \result.outcome == evidence->grants[g].outcome &&
    \result.follows == evidence->grants[g].follows;
*/
struct vouch_claim_standing
vouch__claim_standing(const struct vouch_evidence *evidence, uint32_t g);

/* Returns true if the server has not replayed as far as the adoption. Its epoch
 * row is then of a former setup, whose schema `vouch leave` dropped later. */
/*@
  requires \valid_read(present) && \valid_read(probe);
  assigns \nothing;
  ensures \result != 0 <==> probe->epoch != 0 && present->first_epoch == 1 &&
    probe->in_recovery == VOUCH_YES && probe->system_id == present->system_id &&
    probe->timeline <= present->timeline &&
    0 < probe->replayed_lsn <= present->lsn;
*/
int vouch__row_is_void(const struct vouch_history *present,
		       const struct vouch_probe *probe);

#endif
