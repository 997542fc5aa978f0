/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file decides which records gave no authority, before any rule reads them
 * (P6-A1). A claim is all records with one epoch and one holder. Two nodes that
 * do not see each other's claim use the same epoch, and their claims are
 * rivals. The rules know only epochs, so a void claim must not stand beside its
 * rival.
 */
#include "kernel/contracts/claims.h"

static int is_own_claim(const struct vouch_evidence *evidence, uint32_t g)
{
	return evidence->grants[g].source == VOUCH_SOURCE_JOURNAL &&
	       evidence->grants[g].holder == evidence->request.candidate;
}

static int is_same_claim(const struct vouch_evidence *evidence, uint32_t g,
			 uint32_t h)
{
	return evidence->grants[h].epoch == evidence->grants[g].epoch &&
	       evidence->grants[h].holder == evidence->grants[g].holder;
}

/* An incarnation never discards WAL, so a standby on another node's timeline
 * has begun no timeline of its own since. */
static int has_left_nothing(const struct vouch_evidence *evidence, uint32_t g)
{
	const struct vouch_grant *grant = &evidence->grants[g];
	const struct vouch_probe *own =
		&evidence->nodes[evidence->request.candidate].probe;

	if (grant->outcome == VOUCH_GRANT_DISOWNED)
		return 0;
	if (vouch__name_equal(grant->incarnation, own->incarnation))
		return grant->epoch < own->epoch ||
		       !vouch__grant_happened(grant);
	return grant->epoch <= own->epoch;
}

static int follows_rival(const struct vouch_evidence *evidence)
{
	const uint8_t self = evidence->request.candidate;
	const struct vouch_probe *own = &evidence->nodes[self].probe;
	int has_row = 0, has_claim = 0;

	/*@
	  loop invariant 0 <= i <= evidence->grant_count;
	  loop invariant has_row != 0 ==> \exists integer h;
	    Record(evidence, h) && OthersRow(evidence, h);
	  loop invariant has_claim != 0 ==> \exists integer h;
	    Record(evidence, h) && OwnClaim(evidence, h) &&
	    evidence->grants[h].epoch == Candidate(evidence)->epoch;
	  loop invariant \forall integer h; 0 <= h < i &&
	    OwnClaim(evidence, h) ==> LeftNothing(evidence, h);
	  loop assigns i, has_row, has_claim;
	  loop variant evidence->grant_count - i;
	*/
	for (uint32_t i = 0; i < evidence->grant_count; i++) {
		const struct vouch_grant *grant = &evidence->grants[i];

		if (is_own_claim(evidence, i) && !has_left_nothing(evidence, i))
			return 0;
		if (grant->epoch != own->epoch)
			continue;
		if (is_own_claim(evidence, i))
			has_claim = 1;
		if (grant->holder != self && grant->source == VOUCH_SOURCE_LOG)
			has_row = 1;
	}
	return has_row && has_claim && own->timeline == own->epoch_timeline &&
	       vouch__is_admitted(evidence, self, own->incarnation);
}

/* Without a cluster manager, nothing restarts the server of an interrupted
 * attempt, so its claim stays open. The candidate is judged like any other
 * standby of the promotion that it follows. */
static int is_abandoned(const struct vouch_evidence *evidence, uint32_t g)
{
	const uint8_t self = evidence->request.candidate;

	return !vouch__managed(evidence) && self < evidence->node_count &&
	       is_own_claim(evidence, g) &&
	       evidence->grants[g].epoch >= evidence->nodes[self].probe.epoch &&
	       follows_rival(evidence);
}

static int is_unfinished(const struct vouch_evidence *evidence, uint32_t g)
{
	/*@
	  loop invariant 0 <= i <= evidence->grant_count;
	  loop invariant \forall integer h; 0 <= h < i &&
	    SameClaim(evidence, g, h) && Happened(&evidence->grants[h]) ==>
	    Abandoned(evidence, h);
	  loop assigns i;
	  loop variant evidence->grant_count - i;
	*/
	for (uint32_t i = 0; i < evidence->grant_count; i++)
		if (is_same_claim(evidence, g, i) &&
		    vouch__grant_happened(&evidence->grants[i]) &&
		    !is_abandoned(evidence, i))
			return 0;
	return 1;
}

/* Only the incarnation that received a grant may declare it void. */
static int is_void(const struct vouch_evidence *evidence, uint32_t g)
{
	int is_declared = 0;

	/*@
	  loop invariant 0 <= i <= evidence->grant_count;
	  loop invariant is_declared != 0 ==> \exists integer h;
	    Record(evidence, h) && SameClaim(evidence, g, h) &&
	    (evidence->grants[h].outcome == VOUCH_GRANT_VOID ||
	     Abandoned(evidence, h));
	  loop invariant \forall integer h; 0 <= h < i &&
	    SameClaim(evidence, g, h) ==>
	    Equal(&evidence->grants[h].incarnation[0],
		  &evidence->grants[g].incarnation[0]);
	  loop assigns i, is_declared;
	  loop variant evidence->grant_count - i;
	*/
	for (uint32_t i = 0; i < evidence->grant_count; i++) {
		if (!is_same_claim(evidence, g, i))
			continue;
		if (!vouch__name_equal(evidence->grants[i].incarnation,
				       evidence->grants[g].incarnation))
			return 0;
		if (evidence->grants[i].outcome == VOUCH_GRANT_VOID ||
		    is_abandoned(evidence, i))
			is_declared = 1;
	}
	return is_declared && is_unfinished(evidence, g);
}

/* If all claims of an epoch are void, that of the first node stays. */
static int is_omitted(const struct vouch_evidence *evidence, uint32_t g)
{
	const struct vouch_grant *grant = &evidence->grants[g];

	if (!is_void(evidence, g))
		return 0;
	/*@
	  loop invariant 0 <= i <= evidence->grant_count;
	  loop assigns i;
	  loop variant evidence->grant_count - i;
	*/
	for (uint32_t i = 0; i < evidence->grant_count; i++) {
		const struct vouch_grant *other = &evidence->grants[i];

		if (other->epoch == grant->epoch &&
		    other->holder != grant->holder &&
		    (other->holder < grant->holder || !is_void(evidence, i))) {
			/*@ assert Record(evidence, i); */
			/*@ assert Rivals(evidence, g, i); */
			return 1;
		}
	}
	return 0;
}

static int skips(const struct vouch_evidence *evidence, uint32_t g, uint32_t h)
{
	const struct vouch_grant *grant = &evidence->grants[g];
	const struct vouch_grant *other = &evidence->grants[h];

	return other->holder != grant->holder && grant->follows != 0 &&
	       grant->follows < other->epoch && other->epoch < grant->epoch;
}

/* The `follows` of a claim speaks only of the claims that its holder knew. So
 * the claim follows the newest rival that it has skipped. A promotion that
 * happened, or was sealed, contradicts such a rival in rule 150. */
static uint64_t predecessor(const struct vouch_evidence *evidence, uint32_t g)
{
	uint64_t follows = evidence->grants[g].follows;

	if (evidence->seal.epoch == evidence->grants[g].epoch ||
	    !is_unfinished(evidence, g))
		return follows;
	/*@
	  loop invariant 0 <= i <= evidence->grant_count;
	  loop invariant follows == evidence->grants[g].follows ||
	    0 < evidence->grants[g].follows < follows <
	      evidence->grants[g].epoch;
	  loop assigns i, follows;
	  loop variant evidence->grant_count - i;
	*/
	for (uint32_t i = 0; i < evidence->grant_count; i++)
		if (skips(evidence, g, i) &&
		    evidence->grants[i].epoch > follows &&
		    !is_void(evidence, i))
			follows = evidence->grants[i].epoch;
	return follows;
}

/* Returns true if another claim was made without knowledge of this one. */
static int is_disputed(const struct vouch_evidence *evidence, uint32_t g)
{
	/*@
	  loop invariant 0 <= i <= evidence->grant_count;
	  loop assigns i;
	  loop variant evidence->grant_count - i;
	*/
	for (uint32_t i = 0; i < evidence->grant_count; i++)
		if (skips(evidence, i, g) ||
		    (evidence->grants[i].epoch == evidence->grants[g].epoch &&
		     !is_same_claim(evidence, g, i)))
			return 1;
	return 0;
}

/* The holder of the last grant needs no rule 560, because the permit of that
 * grant has covered every earlier epoch. That does not hold for an open claim
 * whose permit may have missed a rival (P6-S1). */
static int has_missed_rival(const struct vouch_evidence *evidence, uint32_t g)
{
	const struct vouch_grant *grant = &evidence->grants[g];

	if (grant->holder != evidence->request.candidate ||
	    grant->holder >= evidence->node_count ||
	    !is_unfinished(evidence, g) || is_void(evidence, g))
		return 0;
	/*@
	  loop invariant 0 <= i <= evidence->grant_count;
	  loop assigns i;
	  loop variant evidence->grant_count - i;
	*/
	for (uint32_t i = 0; i < evidence->grant_count; i++)
		if (evidence->grants[i].epoch < grant->epoch &&
		    evidence->grants[i].epoch >
			    evidence->nodes[grant->holder].probe.epoch &&
		    evidence->grants[i].holder != grant->holder &&
		    is_disputed(evidence, i) && !is_void(evidence, i))
			return 1;
	return 0;
}

struct vouch_claim_standing
vouch__claim_standing(const struct vouch_evidence *evidence, uint32_t g)
{
	const int omitted = is_omitted(evidence, g);
	const int missed = has_missed_rival(evidence, g);
	const int abandoned = is_abandoned(evidence, g);
	const uint64_t follows = predecessor(evidence, g);

	/*@ assert SameClaim(evidence, g, g); */
	return (struct vouch_claim_standing){
		omitted, missed,
		abandoned ? VOUCH_GRANT_VOID : evidence->grants[g].outcome,
		follows
	};
}

int vouch__row_is_void(const struct vouch_history *present,
		       const struct vouch_probe *probe)
{
	return probe->epoch != 0 && present->first_epoch == 1 &&
	       probe->in_recovery == VOUCH_YES &&
	       probe->system_id == present->system_id &&
	       probe->timeline <= present->timeline &&
	       probe->replayed_lsn != 0 && probe->replayed_lsn <= present->lsn;
}
