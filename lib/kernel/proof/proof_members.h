/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* The members of a majority, the last holders, and the witnesses (P6-S1). */
#ifndef VOUCH_KERNEL_PROOF_PROOF_MEMBERS_H
#define VOUCH_KERNEL_PROOF_PROOF_MEMBERS_H

#include "kernel/contracts/judgement.h"
#include "kernel/intact.h"

/* A grant needs a majority of both sets. */
enum vouch_members {
	VOUCH_CONFIGURED,
	VOUCH_LISTED, /* by the last grant; none if that list is unknown */
};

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

  predicate TakesPart{L}(struct vouch_evidence *e, integer g, integer i) =
    e->grants[g].holder == i ||
    \exists integer m; 0 <= m < e->grants[g].contract.member_count &&
      e->grants[g].contract.members[m] == i;

  predicate MayBeLastHolder{L}(struct vouch_evidence *e, integer i) =
    \exists integer g; 0 <= g < e->grant_count && e->grants[g].holder == i &&
      MayBeLast(e, g);

  predicate Among{L}(struct vouch_evidence *e, integer members, integer i) =
    (e->witnesses.count == 0 || i < e->witnesses.count) &&
    (members == VOUCH_CONFIGURED || e->witnesses.nodes[i].removed != VOUCH_YES);

  logic integer CountAmong{L}(struct vouch_evidence *e, integer members,
			      integer n) =
    n <= 0 ? 0 :
    CountAmong(e, members, n - 1) +
    ((e->witnesses.count == 0 || n - 1 < e->witnesses.count) &&
     (members == VOUCH_CONFIGURED ||
      e->witnesses.nodes[n - 1].removed != VOUCH_YES) ? 1 : 0);

  // The candidate's WAL shows that this other node has never had the data.
  predicate Unjoined{L}(struct vouch_evidence *e, integer i) =
    e->rows.condition == VOUCH_PRESENT && i != e->request.candidate &&
    \forall integer a; 0 <= a < e->admission_count ==>
      e->admissions[a].node != i;

  // It shares the CIB, and its journal has no grant that the evidence lacks.
  predicate Concurs{L}(struct vouch_evidence *e, integer i) =
    e->nodes[i].online == VOUCH_YES && Seen(e, i) &&
    (\exists integer newest; Newest(e, newest) &&
      e->witnesses.nodes[i].epoch <= newest) &&
    \forall integer g; 0 <= g < e->grant_count &&
      e->grants[g].epoch == e->witnesses.nodes[i].epoch ==>
      e->grants[g].holder == e->witnesses.nodes[i].holder;

  // No grant that reached its CIB was replaced by hand since.
  predicate CibIntact{L}(struct vouch_evidence *e, integer i) =
    e->witnesses.condition == VOUCH_PRESENT &&
    e->witnesses.doubted <= e->witnesses.nodes[i].generation;

  // It has confirmed no grant that the evidence lacks.
  predicate Testifies{L}(struct vouch_evidence *e, integer i) =
    JournalIntact(e, i) && Concurs(e, i) &&
    (i == e->request.candidate || CibIntact(e, i) ||
     Answers(&e->nodes[i].probe));

  predicate EndedInRing{L}(struct vouch_evidence *e) =
    e->own.ended_ring != 0 && e->own.ended_ring == e->after.ring_seq &&
    e->own.ended_leader == e->after.ring_leader;

  // This node's CIB has each claim that needed its receipt.
  predicate SawEveryClaim{L}(struct vouch_evidence *e, integer i) =
    e->witnesses.nodes[i].uninterrupted == VOUCH_YES &&
    Testifies(e, i) && CibIntact(e, i) &&
    (e->fencing.timer != VOUCH_UNKNOWN || EndedInRing(e));
*/

/* The contracts of functions that examine the evidence, a grant or a node. */
#define OF_EVIDENCE(e)                                                         \
	requires \valid_read(e) && Complete(e);                                \
	assigns \nothing
#define OF_GRANT(e, g)                                                         \
	requires \valid_read(e) && Complete(e) && g < e->grant_count;          \
	assigns \nothing
#define OF_MEMBER(e, i)                                                        \
	requires \valid_read(e) && Complete(e) && i < e->node_count;           \
	assigns \nothing

/*@
  OF_EVIDENCE(evidence);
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
  ensures \result != 0 <==> TakesPart(evidence, grant, node);
*/
int vouch__takes_part(const struct vouch_evidence *evidence, uint32_t grant,
		      uint8_t node);

/*@
  OF_EVIDENCE(evidence);
  ensures \result != 0 <==> MayBeLastHolder(evidence, node);
*/
int vouch__may_be_last_holder(const struct vouch_evidence *evidence,
			      uint8_t node);

/*@
  OF_MEMBER(evidence, node);
  ensures \result != 0 <==> Among(evidence, members, node);
*/
int vouch__is_among(const struct vouch_evidence *evidence,
		    enum vouch_members members, uint8_t node);

/*@
  OF_EVIDENCE(evidence);
  ensures \result == CountAmong(evidence, members, evidence->node_count);
  ensures \result <= evidence->node_count;
*/
uint32_t vouch__members_count(const struct vouch_evidence *evidence,
			      enum vouch_members members);

/*@
  OF_MEMBER(evidence, node);
  ensures \result != 0 ==> Unjoined(evidence, node);
*/
int vouch__is_unjoined(const struct vouch_evidence *evidence, uint8_t node);

/*@
  OF_MEMBER(evidence, node);
  ensures \result != 0 ==> Concurs(evidence, node);
*/
int vouch__concurs(const struct vouch_evidence *evidence, uint8_t node);

/*@
  OF_MEMBER(evidence, node);
  ensures \result != 0 ==> CibIntact(evidence, node);
*/
int vouch__cib_is_intact(const struct vouch_evidence *evidence, uint8_t node);

/*@
  OF_MEMBER(evidence, node);
  ensures \result != 0 ==> Testifies(evidence, node);
*/
int vouch__testifies(const struct vouch_evidence *evidence, uint8_t node);

/*@
  OF_EVIDENCE(evidence);
  ensures \result != 0 ==> EndedInRing(evidence);
*/
int vouch__has_ended_in_ring(const struct vouch_evidence *evidence);

/*@
  OF_MEMBER(evidence, node);
  ensures \result != 0 ==> SawEveryClaim(evidence, node);
*/
int vouch__saw_every_claim(const struct vouch_evidence *evidence, uint8_t node);

#endif
