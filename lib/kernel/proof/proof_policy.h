/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* What rules 800 to 839 prove of a policy's step. */
#ifndef VOUCH_KERNEL_PROOF_PROOF_POLICY_H
#define VOUCH_KERNEL_PROOF_PROOF_POLICY_H

#include "kernel/contracts/judgement.h"
#include "kernel/proof/proof_amendment.h"

/* clang-format off */
/*@
  predicate ByPolicy{L}(struct vouch_evidence *e) =
    VOUCH_KIND_LOWER <= e->claim.kind <= VOUCH_KIND_REJOIN ||
    VOUCH_KIND_REVOKE <= e->claim.kind <= VOUCH_KIND_RETURN;

  predicate PolicyChosen{L}(struct vouch_evidence *e) =
    e->request.authorized == VOUCH_YES &&
    e->manager == VOUCH_MANAGER_PACEMAKER &&
    (e->claim.kind != VOUCH_KIND_RAISE && e->claim.kind != VOUCH_KIND_RETURN ==>
      e->site.condition == VOUCH_ABSENT) &&
    (e->claim.kind < VOUCH_KIND_REJOIN ==>
      e->request.authorization == VOUCH_AUTHORIZATION_PACEMAKER);

  // The primary alone is half of the members, so MeetsEveryHalf includes it.
  // No node boots into a quorum of its own, and fencing cuts the power.
  predicate Paired{L}(struct vouch_evidence *e) =
    e->node_count <= 2 &&
    (e->after.wait_for_all == VOUCH_YES || e->after.voters > 2) &&
    e->fencing.power == VOUCH_YES &&
    (e->fencing.timer == VOUCH_NO || (e->fencing.timer == VOUCH_YES &&
      e->request.watchdog_accepted == VOUCH_YES));

  predicate PolicyApplies{L}(struct vouch_evidence *e) =
    PolicyChosen(e) && (e->claim.kind == VOUCH_KIND_LOWER ==> Paired(e));

  predicate OnlyWriter{L}(struct vouch_evidence *e, integer w) =
    \forall integer j; 0 <= j < e->node_count ==>
      (e->nodes[j].probe.in_recovery == VOUCH_NO <==> j == w);

  predicate HasNewestGrant{L}(struct vouch_evidence *e, integer w) =
    e->nodes[w].probe.condition == VOUCH_PRESENT &&
    e->nodes[w].probe.timeline == e->nodes[w].probe.epoch_timeline &&
    Newest(e, e->nodes[w].probe.epoch) &&
    \exists integer g; 0 <= g < e->grant_count &&
      e->grants[g].epoch == e->nodes[w].probe.epoch &&
      e->grants[g].holder == w && e->grants[g].outcome == VOUCH_GRANT_DONE &&
      Equal(&e->grants[g].incarnation[0], &e->nodes[w].probe.incarnation[0]);

  predicate LedBy{L}(struct vouch_evidence *e, integer w) =
    0 <= w < e->node_count && HasNewestGrant(e, w) &&
    (e->claim.kind == VOUCH_KIND_REJOIN <==> w != e->request.candidate);

  // The peer receives the next grant, or its Pacemaker has been interrupted.
  predicate CannotMiss{L}(struct vouch_evidence *e, integer p) =
    e->nodes[p].unclean == VOUCH_NO &&
    (Seen(e, p) || (e->nodes[p].online == VOUCH_NO &&
      e->nodes[p].probe.condition == VOUCH_ABSENT));

  predicate StaysWitness{L}(struct vouch_evidence *e, integer w) =
    JournalIntact(e, w) &&
    e->witnesses.nodes[w].uninterrupted == VOUCH_YES;

  predicate MayLower{L}(struct vouch_evidence *e, integer w) =
    StaysWitness(e, w) &&
    \forall integer j; 0 <= j < e->node_count ==> CannotMiss(e, j);

  predicate Near{L}(struct vouch_evidence *e, integer p) =
    e->nodes[p].online == VOUCH_YES &&
    e->nodes[p].probe.condition == VOUCH_PRESENT &&
    e->nodes[p].probe.timeline ==
      e->nodes[e->request.candidate].probe.timeline &&
    End(&e->nodes[e->request.candidate].probe) <=
      End(&e->nodes[p].probe) + VOUCH_CAUGHT_UP_BYTES;

  predicate CaughtUp{L}(struct vouch_evidence *e, integer p) =
    Near(e, p) && Admitted(e, p, &e->nodes[p].probe.incarnation[0]);

  predicate StaysOrIsNear{L}(struct vouch_evidence *e, struct vouch_contract *c,
                             integer p) =
    HasMember(c, p) || Near(e, p);

  predicate MayReplace{L}(struct vouch_evidence *e, struct vouch_contract *c) =
    c->k <= e->offer.contract.k &&
    \forall integer m; 0 <= m < e->offer.contract.member_count ==>
      StaysOrIsNear(e, c, e->offer.contract.members[m]);

  // The new contract keeps the last barrier's k, and adds no lagging standby.
  predicate MayRegroup{L}(struct vouch_evidence *e, integer w) =
    \exists integer f; InForce(e, f, e->nodes[w].probe.epoch) &&
      MayReplace(e, &e->contracts[f].contract);

  predicate MayRaise{L}(struct vouch_evidence *e) =
    e->offer.contract.k > 0 &&
    \forall integer j; 0 <= j < e->offer.contract.k ==>
      CaughtUp(e, e->offer.contract.members[j]);

  predicate KeptContract{L}(struct vouch_grant *g, integer epoch) =
    (g->epoch == epoch ==> g->contract.k > 0) &&
    (g->epoch >= epoch ==> g->outcome != VOUCH_GRANT_DISOWNED);

  // An earlier, synchronous epoch of the primary's own history wrote the WAL.
  predicate Discardable{L}(struct vouch_evidence *e, integer w) =
    e->history.present.first_epoch <= e->claim.epoch < e->nodes[w].probe.epoch &&
    e->branch.directory.system_id == e->nodes[w].probe.system_id &&
    Granted(e, e->claim.epoch) &&
    \forall integer g; 0 <= g < e->grant_count ==>
      KeptContract(&e->grants[g], e->claim.epoch);

  predicate StepProven{L}(struct vouch_evidence *e, integer w) =
    (e->claim.kind == VOUCH_KIND_LOWER ==> MayLower(e, w)) &&
    (e->claim.kind == VOUCH_KIND_RAISE ==> MayRaise(e)) &&
    (e->claim.kind >= VOUCH_KIND_REVOKE ==> MayRegroup(e, w)) &&
    (e->claim.kind == VOUCH_KIND_REJOIN ==> Discardable(e, w));

  predicate PolicyStep{L}(struct vouch_evidence *e) =
    PolicyApplies(e) &&
    \exists integer w; OnlyWriter(e, w) && LedBy(e, w) && StepProven(e, w);

  predicate OnePrimary{L}(struct vouch_evidence *e) =
    \exists integer w; OnlyWriter(e, w) && LedBy(e, w);
*/
/* clang-format on */

/* Rules 800 and 805, which depend only on the cluster's configuration. */
/*@
  RULES_OF(evidence, verdict);
  ensures \result != 0 ==> PolicyApplies(evidence);
*/
int vouch__policy_applies(const struct vouch_evidence *evidence,
			  struct vouch_verdict *verdict);

/*@
  RULES_OF(evidence, verdict);
  ensures \result != 0 ==> PolicyStep(evidence);
*/
int vouch__policy_rules(const struct vouch_evidence *evidence,
			struct vouch_verdict *verdict);

/* Applies rule 810 alone. */
/*@
  RULES_OF(evidence, verdict);
  ensures \result != 0 ==> OnePrimary(evidence);
*/
int vouch__primary_rule(const struct vouch_evidence *evidence,
			struct vouch_verdict *verdict);

#endif
