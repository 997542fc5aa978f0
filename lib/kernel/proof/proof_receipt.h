/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* Which claims need receipts, and what the receipts prove (P6-S1). */
#ifndef VOUCH_KERNEL_PROOF_PROOF_RECEIPT_H
#define VOUCH_KERNEL_PROOF_PROOF_RECEIPT_H

#include "kernel/facts/receipt.h"
#include "kernel/proof/proof_pair.h"

/*@
  // The node cannot remain uninterrupted without the claim, or no decision
  // relies on that node without a majority.
  predicate MayMiss{L}(struct vouch_evidence *e, integer i) =
    i == e->request.candidate ||
    (e->nodes[i].online == VOUCH_NO && e->nodes[i].unclean == VOUCH_NO) ||
    (\exists integer newest; Newest(e, newest) && Asserted(e, i, newest)) ||
    (e->witnesses.condition == VOUCH_PRESENT &&
     e->witnesses.nodes[i].earlier_release != VOUCH_YES &&
     !MayBeLastHolder(e, i) &&
     !Pair(e, VOUCH_CONFIGURED) && !Pair(e, VOUCH_LISTED));

  // A node loses its CIB's records only together with its running Pacemaker.
  predicate Received{L}(struct vouch_receipt *r) =
    r->in_cib == VOUCH_YES || r->asserted == VOUCH_YES ||
    (r->runs_pacemaker == VOUCH_NO && r->unclean == VOUCH_NO);

  predicate Retains{L}(struct vouch_receipt *r) =
    r->on_disk == VOUCH_YES || r->asserted == VOUCH_YES ||
    (r->reports_disk == VOUCH_NO && r->in_cib == VOUCH_YES);
*/

/* Returns true if a permitted claim needs no receipt from the node. */
/*@
  requires \valid_read(evidence) && Complete(evidence);
  requires node < evidence->node_count;
  assigns \nothing;
  ensures \result != 0 ==> MayMiss(evidence, node);
*/
int vouch__may_miss(const struct vouch_evidence *evidence, uint8_t node);

/* Returns true if the node is no uninterrupted witness without the record. */
/*@
  requires \valid_read(receipt);
  assigns \nothing;
  ensures \result != 0 <==> Received(receipt);
*/
int vouch__is_received(const struct vouch_receipt *receipt);

/* Returns true if the node does not return from a power failure without the
 * record. Without a state directory, that relies on Pacemaker's write. */
/*@
  requires \valid_read(receipt);
  assigns \nothing;
  ensures \result != 0 <==> Retains(receipt);
*/
int vouch__is_retained(const struct vouch_receipt *receipt);

/* Returns true if each majority of the members includes such a node. */
/*@
  requires \valid_read(receipts) && receipts->count <= VOUCH_NODES_MAX;
  assigns \nothing;
  ensures \result != 0 ==> \forall subset a;
    2 * Size(a, receipts->count) > receipts->count ==>
      \exists integer j; 0 <= j < receipts->count && In(a, j) &&
	Retains(&receipts->nodes[j]);
*/
int vouch__meets_every_majority(const struct vouch_receipts *receipts);

#endif
