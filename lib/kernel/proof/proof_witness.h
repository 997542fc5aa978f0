/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* What rules 700 to 719 prove. */
#ifndef VOUCH_KERNEL_PROOF_PROOF_WITNESS_H
#define VOUCH_KERNEL_PROOF_PROOF_WITNESS_H

#include "kernel/proof/proof_receipt.h"

/*@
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

  predicate NotLater{L}(struct vouch_evidence *e, integer epoch,
			integer timeline) =
    0 < epoch <= e->nodes[e->request.candidate].probe.epoch &&
    timeline <= e->nodes[e->request.candidate].probe.timeline;

  // An admitted data directory, with no WAL of a later promotion.
  predicate LacksLaterWal{L}(struct vouch_evidence *e, integer i) =
    \let n = &e->nodes[i];
    ((Answers(&n->probe) && n->probe.log_exhausted == VOUCH_YES &&
      Admitted(e, i, &n->probe.incarnation[0]) && WalIntact(e, i) &&
      NotLater(e, n->probe.epoch, n->probe.timeline)) ||
     (n->probe.condition == VOUCH_ABSENT && SaysStopped(n) &&
      n->stopped.condition == VOUCH_PRESENT &&
      Admitted(e, i, &n->stopped.incarnation[0]) && WalIntact(e, i) &&
      NotLater(e, n->stopped.epoch, n->stopped.timeline)));

  predicate WalWitness{L}(struct vouch_evidence *e, integer i) =
    Concurs(e, i) && LacksLaterWal(e, i) &&
    (e->nodes[i].probe.condition == VOUCH_ABSENT ||
     i == e->request.candidate ||
     e->nodes[i].probe.timeline == e->nodes[i].probe.epoch_timeline);

  // It was not the holder of an unknown epoch: a holder records its grant
  // before it promotes.
  predicate Testifies{L}(struct vouch_evidence *e, integer i) =
    WalWitness(e, i) ||
    (Concurs(e, i) && JournalIntact(e, i) &&
     (i == e->request.candidate || CibIntact(e, i) ||
      Answers(&e->nodes[i].probe)));

  // A node that is reported as fenced has stopped; or none has left since the
  // candidate's server crashed.
  predicate NoneCutOff{L}(struct vouch_evidence *e) =
    e->fencing.timer != VOUCH_UNKNOWN ||
    (e->own.ended_ring != 0 && e->own.ended_ring == e->after.ring_seq &&
     e->own.ended_leader == e->after.ring_leader);

  // This node's CIB has each claim that needed its receipt.
  predicate SawEveryClaim{L}(struct vouch_evidence *e, integer i) =
    Concurs(e, i) && CibIntact(e, i) && NoneCutOff(e) &&
    e->witnesses.nodes[i].journal == VOUCH_YES &&
    e->witnesses.nodes[i].uninterrupted == VOUCH_YES;

  predicate AllTestify{L}(struct vouch_evidence *e) =
    \forall integer i; 0 <= i < e->node_count ==> Testifies(e, i);

  predicate OthersTestify{L}(struct vouch_evidence *e, integer except) =
    \forall integer i; 0 <= i < e->node_count && i != except ==>
      Testifies(e, i);

  predicate MayHaveLaterWal{L}(struct vouch_evidence *e, integer g, integer i) =
    TakesPart(e, g, i) && !LacksLaterWal(e, i);

  // No set of more than n nodes of the grant has WAL of a later promotion.
  predicate AtMostSilent{L}(struct vouch_evidence *e, integer g, integer n) =
    \forall subset a;
      (\forall integer j; 0 <= j < e->node_count && In(a, j) ==>
	MayHaveLaterWal(e, g, j)) ==> Size(a, e->node_count) <= n;

  predicate NoNewFencing{L}(struct vouch_evidence *e, integer i) =
    e->fencing.condition == VOUCH_PRESENT &&
    \forall integer f; 0 <= f < e->fencing.count &&
      e->fencing.entries[f].node == i ==>
      e->fencing.entries[f].in_snapshot == VOUCH_YES;

  logic integer OnlineOf{L}(struct vouch_evidence *e, integer n) =
    n <= 0 ? 0 :
    OnlineOf(e, n - 1) + (e->nodes[n - 1].online == VOUCH_YES ? 1 : 0);

  // No partition of the absent members can have fenced a node unnoticed.
  predicate KnowsFencing{L}(struct vouch_evidence *e) =
    e->node_count <= 2 || 2 * OnlineOf(e, e->node_count) > e->node_count ||
    (e->after.by_majority == VOUCH_YES && e->node_count <= e->after.voters);

  // No claim that is Foreseeable from grant g has acknowledged a commit.
  predicate NoMissedSuccessor{L}(struct vouch_evidence *e, integer g) =
    e->grants[g].contract.k == 0 || Disowned(e, g) ||
    (KnowsFencing(e) && SawEveryClaim(e, e->grants[g].holder)) ||
    (\exists integer n; n <= e->grants[g].contract.k &&
      AtMostSilent(e, g, n)) ||
    AllTestify(e) ||
    (HasSeal(e, g) && ((KnowsFencing(e) &&
			NoNewFencing(e, e->grants[g].holder)) ||
		       OthersTestify(e, e->grants[g].holder)));

  predicate NoMissedFailover{L}(struct vouch_evidence *e) =
    \forall integer g; 0 <= g < e->grant_count && MayBeLast(e, g) ==>
      NoMissedSuccessor(e, g);

  predicate Announces{L}(struct vouch_evidence *e, integer i) =
    e->witnesses.nodes[i].announced != 0 &&
    !Superseded(e, e->witnesses.nodes[i].announced);

  predicate AnnouncersTestify{L}(struct vouch_evidence *e) =
    \forall integer i; 0 <= i < e->node_count && Announces(e, i) ==>
      Testifies(e, i);

  // Whichever half of the members received a grant, a witness is among them.
  predicate MeetsEveryHalf{L}(struct vouch_evidence *e) =
    \forall subset a; 2 * Size(a, e->node_count) >= e->node_count ==>
      \exists integer j; 0 <= j < e->node_count && In(a, j) &&
	Testifies(e, j) && CibIntact(e, j);

  logic integer RemainingOf{L}(struct vouch_evidence *e, integer n) =
    n <= 0 ? 0 : RemainingOf(e, n - 1) +
      (e->witnesses.nodes[n - 1].removed == VOUCH_YES ? 0 : 1);

  predicate IsMissing{L}(struct vouch_evidence *e, integer i) =
    e->witnesses.nodes[i].removed != VOUCH_YES &&
    !(Testifies(e, i) && CibIntact(e, i));

  // The same holds among the nodes that no member has seen removed.
  predicate MeetsRemainingHalf{L}(struct vouch_evidence *e) =
    \forall subset a;
      (\forall integer j; 0 <= j < e->node_count && In(a, j) ==>
	IsMissing(e, j)) ==>
      2 * Size(a, e->node_count) < RemainingOf(e, e->node_count);

  // An epoch that inherits a known contract needs k acknowledgements or more.
  predicate AsksAtLeast{L}(struct vouch_evidence *e, integer k) =
    (\forall integer g; 0 <= g < e->grant_count &&
      e->grants[g].outcome != VOUCH_GRANT_VOID ==>
      k <= e->grants[g].contract.k) &&
    (\forall integer r; 0 <= r < e->contract_count &&
      e->nodes[e->request.candidate].probe.epoch <= e->contracts[r].epoch ==>
      k <= e->contracts[r].contract.k);

  // Whichever primary and k standbys had a commit, a witness is among them.
  predicate MeetsEveryCommit{L}(struct vouch_evidence *e, integer k) =
    \forall subset a; Size(a, e->node_count) > k ==>
      \exists integer j; 0 <= j < e->node_count && In(a, j) &&
	WalWitness(e, j);

  // Neither W1 nor W2 was open to another node, and W3 is the holder's.
  predicate NoSuccessor{L}(struct vouch_evidence *e) =
    e->witnesses.condition == VOUCH_PRESENT &&
    \forall integer g; 0 <= g < e->grant_count &&
      e->grants[g].outcome != VOUCH_GRANT_VOID ==>
      e->grants[g].holder == e->request.candidate &&
      e->grants[g].contract.k == 0 &&
      e->witnesses.sealed_epoch < e->grants[g].epoch &&
      (e->seal.condition == VOUCH_PRESENT ==>
       e->seal.epoch < e->grants[g].epoch);

  // No other member was ever a standby, and none knows of a later grant.
  predicate SoleMember{L}(struct vouch_evidence *e) =
    WalWitness(e, e->request.candidate) &&
    (\forall integer i; 0 <= i < e->node_count ==> Concurs(e, i)) &&
    \forall integer a; 0 <= a < e->admission_count ==>
      e->admissions[a].node == e->request.candidate;

  // No epoch that the evidence lacks has acknowledged a commit (P6-S1).
  predicate NoLaterCommit{L}(struct vouch_evidence *e) =
    (NoMissedFailover(e) &&
     \exists integer i; 0 <= i < e->node_count && SawEveryClaim(e, i)) ||
    AllTestify(e) || SoleMember(e) ||
    (MeetsEveryHalf(e) && MeetsRemainingHalf(e) && AnnouncersTestify(e) &&
     ((\exists integer k; AsksAtLeast(e, k) && MeetsEveryCommit(e, k)) ||
      (Testifies(e, e->request.candidate) && NoSuccessor(e))));

  predicate ChangesBranch{L}(struct vouch_evidence *e) =
    VOUCH_KIND_ACCEPTED_LOSS <= e->claim.kind <= VOUCH_KIND_UPGRADE_BACK ||
    e->claim.kind == VOUCH_KIND_SITE_CEDE ||
    VOUCH_KIND_SITE_TAKE <= e->claim.kind <= VOUCH_KIND_SITE_LOSS;

  // A later decision could not foresee this claim from what it knows.
  predicate Unforeseen{L}(struct vouch_evidence *e) =
    ChangesBranch(e) ||
    \exists integer g; 0 <= g < e->grant_count &&
      e->grants[g].outcome != VOUCH_GRANT_VOID &&
      e->offer.contract.k < e->grants[g].contract.k;

  predicate AllOnline{L}(struct vouch_evidence *e, struct vouch_contract *c) =
    c->k > 0 && \forall integer m; 0 <= m < c->member_count ==>
      e->nodes[c->members[m]].online == VOUCH_YES;

  predicate WholeSet{L}(struct vouch_evidence *e) =
    \exists integer f;
      InForce(e, f, e->nodes[e->request.candidate].probe.epoch) &&
      AllOnline(e, &e->contracts[f].contract);

  predicate NeedsEveryVoter{L}(struct vouch_evidence *e) =
    2 * OnlineOf(e, e->node_count) < e->node_count &&
    ((e->offer.contract.k > 0 &&
      OnlineOf(e, e->node_count) <= e->offer.contract.k && !WholeSet(e)) ||
     Unforeseen(e));

  // Each member receives the grant or has no Pacemaker running. Where a later
  // majority must know the grant, half of the members receive it, or all that
  // vote.
  predicate Informs{L}(struct vouch_evidence *e) =
    \forall integer i; 0 <= i < e->node_count ==>
      (\exists integer newest; Newest(e, newest) && Asserted(e, i, newest)) ||
      (e->nodes[i].unclean == VOUCH_NO &&
       (NeedsEveryVoter(e) ==> e->nodes[i].online != VOUCH_UNKNOWN));

  // SoleMember holds for no other node that has this WAL.
  predicate Expected{L}(struct vouch_evidence *e) =
    \forall integer a; 0 <= a < e->admission_count &&
      e->admissions[a].node != e->request.candidate ==>
      \exists integer b; 0 <= b < e->admission_count &&
	e->admissions[b].node != e->admissions[a].node;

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
    NoLaterCommit(e) && Informs(e) && Expected(e) && Attributed(e);

  // Without a cluster manager, rule 570 covers the unknown grants.
  predicate Witnessed{L}(struct vouch_evidence *e) =
    Managed(e) ==>
    (e->claim.kind == VOUCH_KIND_PROMOTION ==> WitnessedPromotion(e)) &&
    (e->claim.kind == VOUCH_KIND_UPGRADE ==> NoLaterCommit(e)) &&
    (ChangesBranch(e) ==> Informs(e));
*/

/*@
  RULES_OF(evidence, verdict);
  ensures \result != 0 ==> Witnessed(evidence);
*/
int vouch__witness_rules(const struct vouch_evidence *evidence,
			 struct vouch_verdict *verdict);

#endif
