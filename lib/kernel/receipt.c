/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file decides which members must confirm a claim from their CIB, and
 * whether their receipts suffice (P6-S1). These are the members that a later
 * decision may rely on without a majority.
 */
#include "kernel/proof/proof_receipt.h"

/* A last primary that misses its successor would still count as verified. A
 * member of release 0.4.0 relies on its own CIB. */
int vouch__may_miss(const struct vouch_evidence *evidence, uint8_t node)
{
	if (node == evidence->request.candidate ||
	    (evidence->nodes[node].online == VOUCH_NO &&
	     evidence->nodes[node].unclean == VOUCH_NO) ||
	    vouch__is_asserted(evidence, node, vouch__newest_epoch(evidence)))
		return 1;
	return evidence->witnesses.condition == VOUCH_PRESENT &&
	       evidence->witnesses.nodes[node].earlier_release != VOUCH_YES &&
	       !vouch__may_be_last_holder(evidence, node) &&
	       !vouch__pair_needs_receipt(evidence);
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
