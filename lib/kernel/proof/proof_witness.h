/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* What rules 700 to 715 prove. */
#ifndef VOUCH_KERNEL_PROOF_PROOF_WITNESS_H
#define VOUCH_KERNEL_PROOF_PROOF_WITNESS_H

#include "kernel/proof/proof_pair.h"

/*@
  // It is configured, but the last grant has not relied on it.
  predicate New{L}(struct vouch_evidence *e, integer i) =
    !Among(e, VOUCH_LISTED, i) && Among(e, VOUCH_LISTED, e->request.candidate);

  predicate IsWitness{L}(struct vouch_evidence *e, integer i) =
    (Testifies(e, i) && CibIntact(e, i)) || (New(e, i) && Concurs(e, i));

  predicate AreMissing{L}(struct vouch_evidence *e, integer members, subset a,
			  integer n) =
    \forall integer j; 0 <= j < n && In(a, j) ==>
      Among(e, members, j) && !IsWitness(e, j);

  // Each set of more than n of these members includes a witness.
  predicate AtMostMissing{L}(struct vouch_evidence *e, integer members,
			     integer n) =
    \forall subset a; AreMissing(e, members, a, e->node_count) ==>
      Size(a, e->node_count) <= n;

  predicate AnyUninterrupted{L}(struct vouch_evidence *e) =
    \exists integer i; 0 <= i < e->node_count && SawEveryClaim(e, i);

  // Whichever majority has stored a grant, a witness is in it. After a restart
  // of all nodes, the same holds for every half.
  predicate MeetsEveryMajority{L}(struct vouch_evidence *e, integer members) =
    \forall subset a; AreMissing(e, members, a, e->node_count) ==>
      2 * Size(a, e->node_count) < CountAmong(e, members, e->node_count) ||
      (2 * Size(a, e->node_count) == CountAmong(e, members, e->node_count) &&
       AnyUninterrupted(e));

  predicate Enough{L}(struct vouch_evidence *e, integer members) =
    (CountAmong(e, members, e->node_count) == 0 ==> AnyUninterrupted(e)) &&
    (CountAmong(e, members, e->node_count) != 0 && Pair(e, members) ==>
     PairWitnessed(e, members) || PairComplete(e, members)) &&
    (!Pair(e, members) ==> MeetsEveryMajority(e, members));

  predicate TakesItsPlace{L}(struct vouch_evidence *e, integer i) =
    Testifies(e, i) || (Concurs(e, i) && CibIntact(e, e->request.candidate));

  predicate EveryMember{L}(struct vouch_evidence *e) =
    \forall integer i; 0 <= i < e->node_count &&
      Among(e, VOUCH_CONFIGURED, i) ==> TakesItsPlace(e, i);

  predicate Announces{L}(struct vouch_evidence *e, integer i) =
    e->witnesses.nodes[i].announced != 0 &&
    !Superseded(e, e->witnesses.nodes[i].announced);

  predicate AnnouncersTestify{L}(struct vouch_evidence *e) =
    \forall integer i; 0 <= i < e->node_count && Announces(e, i) ==>
      Testifies(e, i);

  // An epoch that inherits a known contract needs k acknowledgements or more.
  predicate AsksAtLeast{L}(struct vouch_evidence *e, integer k) =
    (\forall integer g; 0 <= g < e->grant_count &&
      e->grants[g].outcome != VOUCH_GRANT_VOID ==>
      k <= e->grants[g].contract.k) &&
    (\forall integer r; 0 <= r < e->contract_count &&
      e->nodes[e->request.candidate].probe.epoch <= e->contracts[r].epoch ==>
      k <= e->contracts[r].contract.k);

  predicate Asynchronous{L}(struct vouch_evidence *e) =
    \forall integer g; 0 <= g < e->grant_count && MayBeLast(e, g) ==>
      e->grants[g].contract.k == 0;

  predicate LastHolderStayed{L}(struct vouch_evidence *e) =
    \forall integer i; 0 <= i < e->node_count && MayBeLastHolder(e, i) ==>
      SawEveryClaim(e, i);

  predicate EarlierReleasesTestify{L}(struct vouch_evidence *e) =
    \forall integer i; 0 <= i < e->node_count &&
      e->witnesses.nodes[i].earlier_release == VOUCH_YES ==> IsWitness(e, i);

  // No commit is hidden under a grant that release 0.4.0 gave to a minority.
  predicate MeetsEveryMinority{L}(struct vouch_evidence *e) =
    EarlierReleasesTestify(e) ||
    (\exists integer k; AsksAtLeast(e, k) &&
      AtMostMissing(e, VOUCH_CONFIGURED, k)) ||
    (AnyUninterrupted(e) && (Asynchronous(e) || LastHolderStayed(e)));

  predicate EveryMemberOnline{L}(struct vouch_evidence *e) =
    \forall integer i; 0 <= i < e->node_count &&
      Among(e, VOUCH_CONFIGURED, i) ==> e->nodes[i].online == VOUCH_YES;

  predicate HolderSuffices{L}(struct vouch_evidence *e) =
    LastHolderStayed(e) &&
    (Asynchronous(e) || EveryMemberOnline(e) ||
     (e->witnesses.ended_by_operator == VOUCH_YES && EndedInRing(e)));

  // No epoch that the evidence lacks has acknowledged a commit (P6-S1).
  predicate NoLaterCommit{L}(struct vouch_evidence *e) =
    (Pair(e, VOUCH_CONFIGURED) && PairComplete(e, VOUCH_CONFIGURED)) ||
    (!Pair(e, VOUCH_CONFIGURED) && EveryMember(e)) ||
    (Enough(e, VOUCH_CONFIGURED) && Enough(e, VOUCH_LISTED) &&
     (AnyUninterrupted(e) || AnnouncersTestify(e)) && MeetsEveryMinority(e)) ||
    (AnyUninterrupted(e) && HolderSuffices(e));

  predicate ChangesBranch{L}(struct vouch_evidence *e) =
    VOUCH_KIND_ACCEPTED_LOSS <= e->claim.kind <= VOUCH_KIND_UPGRADE_BACK ||
    e->claim.kind == VOUCH_KIND_SITE_CEDE ||
    VOUCH_KIND_SITE_TAKE <= e->claim.kind <= VOUCH_KIND_SITE_LOSS;

  predicate OperatorsClaim{L}(struct vouch_evidence *e) =
    e->claim.kind == VOUCH_KIND_ACCEPTED_LOSS ||
    e->claim.kind == VOUCH_KIND_RESTORE ||
    (e->claim.kind == VOUCH_KIND_PROMOTION &&
     e->witnesses.ended_by_operator == VOUCH_YES && EndedInRing(e));

  predicate CanConfirm{L}(struct vouch_evidence *e, integer i) =
    e->nodes[i].online == VOUCH_YES &&
    (e->witnesses.count == 0 || New(e, i) || OperatorsClaim(e) ||
     JournalIntact(e, i));

  predicate AreUnable{L}(struct vouch_evidence *e, integer members,
			 integer epoch, subset a, integer n) =
    \forall integer j; 0 <= j < n && In(a, j) ==>
      Among(e, members, j) && !Asserted(e, j, epoch) && !CanConfirm(e, j);

  predicate NoneSilent{L}(struct vouch_evidence *e, integer members,
			  integer epoch, integer n) =
    \forall integer j; 0 <= j < n && Among(e, members, j) ==>
      Asserted(e, j, epoch) || e->nodes[j].online == VOUCH_YES;

  // These members can make the grant durable (proof_majority.h).
  predicate CanStore{L}(struct vouch_evidence *e, integer members,
			integer epoch) =
    Pair(e, members) || NoneSilent(e, members, epoch, e->node_count) ||
    \forall subset a; AreUnable(e, members, epoch, a, e->node_count) ==>
      2 * Size(a, e->node_count) < CountAmong(e, members, e->node_count);

  predicate NoneUnclean{L}(struct vouch_evidence *e, integer epoch, integer n) =
    \forall integer j; 0 <= j < n ==>
      (e->nodes[j].unclean == VOUCH_NO || Asserted(e, j, epoch)) &&
      (VOUCH_KIND_ACCEPTED_LOSS <= e->claim.kind <= VOUCH_KIND_UPGRADE_BACK ==>
	e->nodes[j].unclean != VOUCH_YES);

  predicate Informs{L}(struct vouch_evidence *e) =
    \exists integer newest; Newest(e, newest) &&
      NoneUnclean(e, newest, e->node_count) &&
      CanStore(e, VOUCH_CONFIGURED, newest) &&
      CanStore(e, VOUCH_LISTED, newest);

  predicate LaterGrant{L}(struct vouch_evidence *e, integer g) =
    e->grants[g].outcome != VOUCH_GRANT_VOID &&
    e->grants[g].epoch > e->nodes[e->request.candidate].probe.epoch &&
    (e->grants[g].holder != e->request.candidate ||
     !Equal(&e->grants[g].incarnation[0],
	    &e->nodes[e->request.candidate].probe.incarnation[0]));

  // Its last WAL is of an unknown epoch, and rule 550 does not compare it.
  predicate Rowless{L}(struct vouch_evidence *e, integer i) =
    e->nodes[i].probe.condition == VOUCH_PRESENT &&
    e->nodes[i].probe.timeline != e->nodes[i].probe.epoch_timeline &&
    e->nodes[i].probe.epoch < e->nodes[e->request.candidate].probe.epoch;

  // No WAL that passes for older than the candidate's is of a later grant.
  predicate Attributed{L}(struct vouch_evidence *e) =
    (\forall integer g; 0 <= g < e->grant_count ==> !LaterGrant(e, g)) ||
    \forall integer i; 0 <= i < e->node_count ==> !Rowless(e, i);

  predicate WitnessedPromotion{L}(struct vouch_evidence *e) =
    NoLaterCommit(e) && Informs(e) && Attributed(e);

  // Without a cluster manager, rule 570 covers the unknown grants.
  predicate Witnessed{L}(struct vouch_evidence *e) =
    Managed(e) ==>
    (e->claim.kind == VOUCH_KIND_PROMOTION ==> WitnessedPromotion(e)) &&
    (e->claim.kind == VOUCH_KIND_UPGRADE ==> NoLaterCommit(e) && Informs(e)) &&
    (ChangesBranch(e) ==> Informs(e));
*/

/*@
  RULES_OF(evidence, verdict);
  ensures \result != 0 ==> Witnessed(evidence);
*/
int vouch__witness_rules(const struct vouch_evidence *evidence,
			 struct vouch_verdict *verdict);

/*@
  OF_EVIDENCE(evidence);
  ensures \result != 0 ==> OperatorsClaim(evidence);
*/
int vouch__is_operators_claim(const struct vouch_evidence *evidence);

#endif
