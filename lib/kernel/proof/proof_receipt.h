/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* Which claims need receipts, and what the receipts prove (P6-S1). */
#ifndef VOUCH_KERNEL_PROOF_PROOF_RECEIPT_H
#define VOUCH_KERNEL_PROOF_PROOF_RECEIPT_H

#include "kernel/facts/receipt.h"
#include "kernel/contracts/judgement.h"

/*@
  // The promotion of a later epoch took place.
  predicate Superseded{L}(struct vouch_evidence *e, integer epoch) =
    \exists integer g; 0 <= g < e->grant_count &&
      e->grants[g].epoch > epoch && Happened(&e->grants[g]);

  predicate EndedAs{L}(struct vouch_evidence *e, integer epoch,
		       integer outcome) =
    \exists integer g; 0 <= g < e->grant_count &&
      e->grants[g].epoch == epoch && e->grants[g].outcome == outcome;

  // The grant's holder may have been the last primary.
  predicate MayBeLast{L}(struct vouch_evidence *e, integer g) =
    !Superseded(e, e->grants[g].epoch) &&
    (Happened(&e->grants[g]) ||
     !EndedAs(e, e->grants[g].epoch, VOUCH_GRANT_VOID));

  predicate Disowned{L}(struct vouch_evidence *e, integer g) =
    EndedAs(e, e->grants[g].epoch, VOUCH_GRANT_DISOWNED);

  predicate HasSeal{L}(struct vouch_evidence *e, integer g) =
    e->seal.condition == VOUCH_PRESENT && e->seal.epoch == e->grants[g].epoch;

  predicate TakesPart{L}(struct vouch_evidence *e, integer g, integer i) =
    e->grants[g].holder == i ||
    \exists integer m; 0 <= m < e->grants[g].contract.member_count &&
      e->grants[g].contract.members[m] == i;

  predicate OfferedTakePart{L}(struct vouch_evidence *e, integer g, integer n) =
    \forall integer m; 0 <= m < n ==>
      TakesPart(e, g, e->offer.contract.members[m]);

  // Each commit under the offered contract is on more than k of the nodes that
  // take part in the grant, unless the grant has k = 0.
  predicate KeepsContract{L}(struct vouch_evidence *e, integer g) =
    e->grants[g].contract.k == 0 ||
    (e->grants[g].contract.k <= e->offer.contract.k &&
     TakesPart(e, g, e->request.candidate) &&
     OfferedTakePart(e, g, e->offer.contract.member_count));

  // Rule 700 allows for this claim, even if node i knows only grant g.
  predicate Foreseeable{L}(struct vouch_evidence *e, integer g, integer i) =
    e->grants[g].holder != i && !HasSeal(e, g) && !Disowned(e, g) &&
    KeepsContract(e, g);

  // The node cannot remain an uninterrupted witness without the claim, or
  // rule 700 does not rely on that node's CIB.
  predicate MayMiss{L}(struct vouch_evidence *e, integer i) =
    i == e->request.candidate ||
    (e->nodes[i].online == VOUCH_NO && e->nodes[i].unclean == VOUCH_NO) ||
    (\exists integer newest; Newest(e, newest) && Asserted(e, i, newest)) ||
    (e->claim.kind == VOUCH_KIND_PROMOTION &&
     \forall integer g; 0 <= g < e->grant_count && MayBeLast(e, g) ==>
       Foreseeable(e, g, i));

  // A node loses its CIB's records only together with its running Pacemaker.
  predicate Received{L}(struct vouch_receipt *r) =
    r->in_cib == VOUCH_YES || r->asserted == VOUCH_YES ||
    (r->runs_pacemaker == VOUCH_NO && r->unclean == VOUCH_NO);

  predicate Retains{L}(struct vouch_receipt *r) =
    r->on_disk == VOUCH_YES || r->asserted == VOUCH_YES ||
    (r->reports_disk == VOUCH_NO && r->in_cib == VOUCH_YES);
*/

/* The contract of a function that examines one grant. */
#define OF_GRANT(e, g)                                                         \
	requires \valid_read(e) && Complete(e) && g < e->grant_count;          \
	assigns \nothing

/*@
  requires \valid_read(evidence) && Complete(evidence);
  assigns \nothing;
  ensures \result != 0 <==> Superseded(evidence, epoch);
*/
int vouch__is_superseded(const struct vouch_evidence *evidence, uint64_t epoch);

/*@
  OF_GRANT(evidence, grant);
  ensures \result != 0 <==> MayBeLast(evidence, grant);
*/
int vouch__may_be_last(const struct vouch_evidence *evidence, uint32_t grant);

/*@
  OF_GRANT(evidence, grant);
  ensures \result != 0 <==> Disowned(evidence, grant);
*/
int vouch__is_disowned(const struct vouch_evidence *evidence, uint32_t grant);

/*@
  OF_GRANT(evidence, grant);
  ensures \result != 0 <==> HasSeal(evidence, grant);
*/
int vouch__has_seal(const struct vouch_evidence *evidence, uint32_t grant);

/*@
  OF_GRANT(evidence, grant);
  ensures \result != 0 <==> TakesPart(evidence, grant, node);
*/
int vouch__takes_part(const struct vouch_evidence *evidence, uint32_t grant,
		      uint8_t node);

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
 * record. For an earlier release, that relies on Pacemaker's own write. */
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
