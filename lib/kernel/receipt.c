/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file decides which members must confirm a record before a commit may
 * depend on it, and whether their receipts suffice (P6-S1).
 *
 * An ordinary failover needs no receipt. It keeps the contract, so rule 700
 * finds its commits in the members' WAL. A member that missed any other claim
 * could rely on an outdated seal or contract.
 */
#include "kernel/contracts/receipt.h"

int vouch__is_superseded(const struct vouch_evidence *evidence, uint64_t epoch)
{
	/*@
	  loop invariant 0 <= i <= evidence->grant_count;
	  loop invariant \forall integer g; 0 <= g < i &&
	    evidence->grants[g].epoch > epoch ==>
	    !Happened(&evidence->grants[g]);
	  loop assigns i;
	  loop variant evidence->grant_count - i;
	*/
	for (uint32_t i = 0; i < evidence->grant_count; i++) {
		if (evidence->grants[i].epoch > epoch &&
		    vouch__grant_happened(&evidence->grants[i]))
			return 1;
	}
	return 0;
}

static int has_ended_as(const struct vouch_evidence *evidence, uint64_t epoch,
			enum vouch_grant_outcome outcome)
{
	/*@
	  loop invariant 0 <= i <= evidence->grant_count;
	  loop invariant \forall integer g; 0 <= g < i &&
	    evidence->grants[g].epoch == epoch ==>
	    evidence->grants[g].outcome != outcome;
	  loop assigns i;
	  loop variant evidence->grant_count - i;
	*/
	for (uint32_t i = 0; i < evidence->grant_count; i++) {
		if (evidence->grants[i].epoch == epoch &&
		    evidence->grants[i].outcome == outcome)
			return 1;
	}
	return 0;
}

int vouch__may_be_last(const struct vouch_evidence *evidence, uint32_t grant)
{
	const uint64_t epoch = evidence->grants[grant].epoch;

	return !vouch__is_superseded(evidence, epoch) &&
	       (vouch__grant_happened(&evidence->grants[grant]) ||
		!has_ended_as(evidence, epoch, VOUCH_GRANT_VOID));
}

int vouch__is_disowned(const struct vouch_evidence *evidence, uint32_t grant)
{
	return has_ended_as(evidence, evidence->grants[grant].epoch,
			    VOUCH_GRANT_DISOWNED);
}

/* A broken seal counts too, because a member may have missed that it broke. */
int vouch__has_seal(const struct vouch_evidence *evidence, uint32_t grant)
{
	return evidence->seal.condition == VOUCH_PRESENT &&
	       evidence->seal.epoch == evidence->grants[grant].epoch;
}

int vouch__takes_part(const struct vouch_evidence *evidence, uint32_t grant,
		      uint8_t node)
{
	const struct vouch_contract *contract =
		&evidence->grants[grant].contract;

	/*@
	  loop invariant 0 <= i <= contract->member_count;
	  loop invariant \forall integer m; 0 <= m < i ==>
	    contract->members[m] != node;
	  loop assigns i;
	  loop variant contract->member_count - i;
	*/
	for (uint32_t i = 0; i < contract->member_count; i++) {
		if (contract->members[i] == node)
			return 1;
	}
	return evidence->grants[grant].holder == node;
}

static int keeps_contract(const struct vouch_evidence *evidence, uint32_t grant)
{
	const struct vouch_contract *offered = &evidence->offer.contract;
	const uint32_t k = evidence->grants[grant].contract.k;

	if (k == 0)
		return 1;
	/*@
	  loop invariant 0 <= i <= offered->member_count;
	  loop invariant OfferedTakePart(evidence, grant, i);
	  loop assigns i;
	  loop variant offered->member_count - i;
	*/
	for (uint32_t i = 0; i < offered->member_count; i++) {
		if (!vouch__takes_part(evidence, grant, offered->members[i]))
			return 0;
	}
	return k <= offered->k &&
	       vouch__takes_part(evidence, grant, evidence->request.candidate);
}

static int is_foreseeable(const struct vouch_evidence *evidence, uint32_t grant,
			  uint8_t node)
{
	return evidence->grants[grant].holder != node &&
	       !vouch__has_seal(evidence, grant) &&
	       !vouch__is_disowned(evidence, grant) &&
	       keeps_contract(evidence, grant);
}

int vouch__may_miss(const struct vouch_evidence *evidence, uint8_t node)
{
	if (node == evidence->request.candidate ||
	    (evidence->nodes[node].online == VOUCH_NO &&
	     evidence->nodes[node].unclean == VOUCH_NO) ||
	    vouch__is_asserted(evidence, node, vouch__newest_epoch(evidence)))
		return 1;
	/*@
	  loop invariant 0 <= i <= evidence->grant_count;
	  loop invariant \forall integer g; 0 <= g < i &&
	    MayBeLast(evidence, g) ==> Foreseeable(evidence, g, node);
	  loop assigns i;
	  loop variant evidence->grant_count - i;
	*/
	for (uint32_t i = 0; i < evidence->grant_count; i++) {
		if (vouch__may_be_last(evidence, i) &&
		    !is_foreseeable(evidence, i, node))
			return 0;
	}
	return evidence->claim.kind == VOUCH_KIND_PROMOTION;
}

int vouch__is_received(const struct vouch_receipt *receipt)
{
	return receipt->in_cib == VOUCH_YES || receipt->asserted == VOUCH_YES ||
	       (receipt->runs_pacemaker == VOUCH_NO &&
		receipt->unclean == VOUCH_NO);
}

int vouch__is_retained(const struct vouch_receipt *receipt)
{
	return receipt->on_disk == VOUCH_YES ||
	       receipt->asserted == VOUCH_YES ||
	       (receipt->reports_disk == VOUCH_NO &&
		receipt->in_cib == VOUCH_YES);
}

int vouch__meets_every_majority(const struct vouch_receipts *receipts)
{
	uint32_t count = 0;

	/*@
	  loop invariant 0 <= count <= i <= receipts->count;
	  loop invariant \forall subset a;
	    (\forall integer j; 0 <= j < i && In(a, j) ==>
	      !Retains(&receipts->nodes[j])) ==> Size(a, i) + count <= i;
	  loop assigns i, count;
	  loop variant receipts->count - i;
	*/
	for (uint32_t i = 0; i < receipts->count; i++) {
		if (vouch__is_retained(&receipts->nodes[i]))
			count++;
	}
	return count > 0 && 2 * count >= receipts->count;
}
