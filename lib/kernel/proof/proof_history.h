/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* What rules 720 to 739 prove. */
#ifndef VOUCH_KERNEL_PROOF_PROOF_HISTORY_H
#define VOUCH_KERNEL_PROOF_PROOF_HISTORY_H

#include "kernel/contracts/judgement.h"

/* clang-format off */
/*@
  predicate HistoryForm{L}(struct vouch_evidence *e) =
    e->history.record_count <= VOUCH_HISTORY_RECORDS_MAX &&
    e->history.member_count <= VOUCH_NODES_MAX;

  // A record without an id is of the history around it.
  predicate OfPresent{L}(struct vouch_evidence *e, integer id) =
    id == 0 || id == e->history.present.id;

  predicate Replaced{L}(struct vouch_evidence *e, integer id, integer from) =
    \exists integer a; from <= a < VOUCH_ABANDONED_MAX &&
      e->history.present.abandoned[a] == id;

  // The present history, and its ancestors up to where it left them.
  predicate OnBranch{L}(struct vouch_evidence *e, integer r) =
    OfPresent(e, e->history.records[r].history) ||
    (Replaced(e, e->history.records[r].history, 0) &&
     e->history.records[r].epoch < e->history.present.first_epoch);

  // A confirmation covers the parent as it was then, and not its later grants.
  // An adoption covers all of it.
  predicate Abandoned{L}(struct vouch_evidence *e, integer id) =
    Replaced(e, id, e->history.present.first_epoch == 1 ? 0 : 1);

  // How many of the first n members have their journal in the present history.
  logic integer InPresent{L}(struct vouch_evidence *e, integer n) =
    n <= 0 ? 0 : InPresent(e, n - 1) +
      (e->history.members[n - 1].history == e->history.present.id ? 1 : 0);

  predicate Counted{L}(struct vouch_evidence *e) =
    e->history.present.id != 0 && e->history.member_count == e->node_count &&
    e->history.members[e->request.candidate].history == e->history.present.id;

  // A holder journals its grant before it is promoted, so a history that only
  // the CIB has is over. And a later history needs a quorum and a grant in the
  // CIB, so a minority's is over if the CIB was not replaced.
  predicate Outvoted{L}(struct vouch_evidence *e, integer r) =
    Counted(e) &&
    (e->history.records[r].source == VOUCH_SOURCE_CLUSTER
       ? InPresent(e, e->node_count) == e->node_count
       : e->history.cib_is_whole == VOUCH_YES &&
         2 * InPresent(e, e->node_count) > e->node_count);

  predicate GivenUp{L}(struct vouch_evidence *e, integer id) =
    (e->claim.kind == VOUCH_KIND_ACCEPTED_LOSS ||
     e->claim.kind == VOUCH_KIND_RESTORE) && e->history.given_up == id;

  // No grant is of a history that might have replaced the present one.
  predicate Settled{L}(struct vouch_evidence *e, integer r) =
    OnBranch(e, r) || Abandoned(e, e->history.records[r].history) ||
    GivenUp(e, e->history.records[r].history) || Outvoted(e, r);

  predicate NoneUnknown{L}(struct vouch_evidence *e) =
    \forall integer r; 0 <= r < e->history.record_count ==> Settled(e, r);

  // Rules 100 to 600 saw the grants of this branch, and no others.
  predicate Sifted{L}(struct vouch_evidence *e) =
    \forall integer r; 0 <= r < e->history.record_count ==>
      (OnBranch(e, r) ? e->history.records[r].used == VOUCH_YES
                      : e->history.records[r].used == VOUCH_NO);

  predicate WalInPresent{L}(struct vouch_evidence *e) =
    e->nodes[e->request.candidate].probe.epoch >=
      e->history.present.first_epoch &&
    (e->history.present.system_id == 0 ||
     e->history.present.system_id ==
       e->nodes[e->request.candidate].probe.system_id);

  predicate NoOtherPrimary{L}(struct vouch_evidence *e) =
    \forall integer n; 0 <= n < e->node_count && n != e->request.candidate ==>
      e->nodes[n].probe.condition == VOUCH_ABSENT ||
      e->nodes[n].probe.in_recovery == VOUCH_YES;

  // An adoption of this very data directory that was interrupted.
  predicate Interrupted{L}(struct vouch_evidence *e, integer g) =
    e->grants[g].epoch == 1 && e->grants[g].holder == e->request.candidate &&
    e->history.adoption.incarnation[0] != 0 &&
    Equal(&e->grants[g].incarnation[0],
          &e->history.adoption.incarnation[0]) &&
    (e->grants[g].source == VOUCH_SOURCE_LOG ==>
     e->history.adoption.has_marker == VOUCH_NO);

  // The operator's command abandons what only journals still have.
  predicate NeverGranted{L}(struct vouch_evidence *e) =
    (e->history.adoption.epoch == 0 ||
     (e->history.adoption.epoch == 1 && e->rows.condition == VOUCH_PRESENT)) &&
    (\forall integer g; 0 <= g < e->grant_count ==>
      e->grants[g].source == VOUCH_SOURCE_JOURNAL || Interrupted(e, g)) &&
    (\forall integer r; 0 <= r < e->history.record_count &&
      e->history.records[r].source == VOUCH_SOURCE_CLUSTER ==>
      e->history.records[r].used == VOUCH_YES);

  predicate AdoptsInQuorum{L}(struct vouch_evidence *e) =
    e->manager == VOUCH_MANAGER_NONE || e->after.quorate == VOUCH_YES;

  // The one running primary of a database that has no authority yet (P6-A3).
  predicate Adoptable{L}(struct vouch_evidence *e) =
    e->history.adoption.writable == VOUCH_YES && NoOtherPrimary(e) &&
    NeverGranted(e) && AdoptsInQuorum(e);

  predicate OfOneHistory{L}(struct vouch_evidence *e) =
    HistoryForm(e) &&
    (e->claim.kind == VOUCH_KIND_ADOPTION ? Adoptable(e)
                                          : NoneUnknown(e) && Sifted(e)) &&
    (e->claim.kind == VOUCH_KIND_PROMOTION ==> WalInPresent(e));
*/
/* clang-format on */

/*@
  RULES_OF(evidence, verdict);
  ensures \result != 0 ==> OfOneHistory(evidence);
*/
int vouch__history_rules(const struct vouch_evidence *evidence,
			 struct vouch_verdict *verdict);

#endif
