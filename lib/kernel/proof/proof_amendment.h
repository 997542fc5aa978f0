/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* What rules 860 to 879 prove of a live contract change (P6-S1). */
#ifndef VOUCH_KERNEL_PROOF_PROOF_AMENDMENT_H
#define VOUCH_KERNEL_PROOF_PROOF_AMENDMENT_H

#include "kernel/contracts/judgement.h"
#include "kernel/facts/barrier.h"
#include "kernel/proof/proof_members.h"

/* clang-format off */
/*@
  predicate HasMember{L}(struct vouch_contract *c, integer node) =
    \exists integer m; 0 <= m < c->member_count && c->members[m] == node;

  predicate Covers{L}(struct vouch_contract *t, struct vouch_contract *c) =
    t->k <= c->k &&
    \forall integer m; 0 <= m < c->member_count ==> HasMember(t, c->members[m]);

  // A process with the k of either contract counts the members of both, and
  // releases a commit that the set a of the n nodes has.
  predicate MixtureReleases{L}(struct vouch_contract *x, struct vouch_contract *y,
                               subset a, integer n) =
    (Size(a, n) >= x->k || Size(a, n) >= y->k) &&
    \forall integer j; 0 <= j < n && In(a, j) ==>
      HasMember(x, j) || HasMember(y, j);

  // Every such commit is on k members of t.
  predicate CoversMixtures{L}(struct vouch_contract *t, struct vouch_contract *x,
                              struct vouch_contract *y) =
    \forall subset a, integer n; MixtureReleases(x, y, a, n) ==>
      Size(a, n) >= t->k &&
      \forall integer j; 0 <= j < n && In(a, j) ==> HasMember(t, j);

  predicate CoversGrants{L}(struct vouch_evidence *e, struct vouch_contract *t,
                            integer count) =
    \forall integer g; 0 <= g < count ==>
      CoversMixtures(t, &e->grants[g].contract, &e->offer.contract);

  predicate CoversRows{L}(struct vouch_evidence *e, struct vouch_contract *t,
                          integer count) =
    \forall integer r; 0 <= r < count ==> e->contracts[r].pinned == VOUCH_YES &&
      CoversMixtures(t, &e->contracts[r].contract, &e->offer.contract);

  predicate PendingRow{L}(struct vouch_contract_row *row) =
    row->serial > VOUCH_AMENDMENT_SERIALS && row->serial % 2 == 1;

  predicate LastRow{L}(struct vouch_evidence *e, integer t) =
    0 <= t < e->contract_count &&
    \forall integer r; 0 <= r < e->contract_count ==>
      e->contracts[r].serial <= e->contracts[t].serial;

  predicate Transitional{L}(struct vouch_evidence *e) =
    \exists integer t; LastRow(e, t) && PendingRow(&e->contracts[t]) &&
      CoversGrants(e, &e->contracts[t].contract, e->grant_count) &&
      CoversRows(e, &e->contracts[t].contract, e->contract_count);

  predicate InStep{L}(struct vouch_evidence *e, integer j) =
    e->nodes[j].unclean == VOUCH_NO &&
    e->nodes[j].probe.epoch <= e->nodes[e->request.candidate].probe.epoch;

  predicate Amendable{L}(struct vouch_evidence *e) =
    e->manager == VOUCH_MANAGER_PACEMAKER && e->offer.pinned == VOUCH_YES &&
    \forall integer j; 0 <= j < e->node_count ==> InStep(e, j);

  predicate MayAmend{L}(struct vouch_evidence *e) =
    Amendable(e) && Transitional(e);

  // If the last barrier has a higher k than its grant, the new epoch keeps it.
  predicate KeepsBarrier{L}(struct vouch_evidence *e, struct vouch_contract_row *f) =
    f->contract.k <= e->offer.contract.k || Superseded(e, f->epoch) ||
    \forall integer g; 0 <= g < e->grant_count && e->grants[g].epoch == f->epoch ==>
      f->contract.k <= e->grants[g].contract.k;

  predicate KeepsRaise{L}(struct vouch_evidence *e) =
    \let epoch = e->nodes[e->request.candidate].probe.epoch;
    (\forall integer f; !InForce(e, f, epoch)) ||
    \exists integer f; InForce(e, f, epoch) && KeepsBarrier(e, &e->contracts[f]);
*/
/* clang-format on */

/*@
  requires \valid_read(contract) && contract->member_count <= VOUCH_NODES_MAX;
  assigns \nothing;
  ensures \result != 0 ==> HasMember(contract, node);
*/
int vouch__has_member(const struct vouch_contract *contract, uint8_t node);

/*@
  RULES_OF(evidence, verdict);
  ensures \result != 0 ==> MayAmend(evidence);
*/
int vouch__amendment_rules(const struct vouch_evidence *evidence,
			   struct vouch_verdict *verdict);

/* Applies rule 870 to a promotion. */
/*@
  RULES_OF(evidence, verdict);
  ensures \result != 0 ==> KeepsRaise(evidence);
*/
int vouch__raise_rule(const struct vouch_evidence *evidence,
		      struct vouch_verdict *verdict);

/* Returns true if no process of that run enforces an earlier contract. */
/*@
  requires \valid_read(facts);
  assigns \nothing;
  ensures \result != 0 ==> facts->serial != 0 && facts->stale_processes == 0 &&
    facts->reported_run == facts->run &&
    facts->reported_serial == facts->serial;
*/
int vouch__is_applied(const struct vouch_application *facts);

/* Returns true if k members have the WAL up to the position. Every set that
 * satisfies rule 520 then includes one of those members. */
/*@
  requires \valid_read(facts) && facts->count <= VOUCH_NODES_MAX;
  assigns \nothing;
  ensures \result != 0 ==> \forall subset a;
    Size(a, facts->count) + facts->k > facts->count ==>
      \exists integer j; 0 <= j < facts->count && In(a, j) &&
	facts->flushed[j] >= facts->lsn;
*/
int vouch__is_replicated(const struct vouch_replication *facts);

#endif
