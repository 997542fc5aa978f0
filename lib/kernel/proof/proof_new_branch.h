/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* What rules 740 to 759 prove. */
#ifndef VOUCH_KERNEL_PROOF_PROOF_NEW_BRANCH_H
#define VOUCH_KERNEL_PROOF_PROOF_NEW_BRANCH_H

#include "kernel/contracts/judgement.h"

/* clang-format off */
/*@
  // Exclusion (P6-A1). Rules 100 to 370 and 710 exclude the other nodes.

  predicate CandidateStopped{L}(struct vouch_evidence *e) =
    e->branch.directory.runs == VOUCH_NO &&
    Candidate(e)->condition != VOUCH_PRESENT &&
    Candidate(e)->in_recovery != VOUCH_NO &&
    (e->claim.kind == VOUCH_KIND_UPGRADE ==> e->branch.source.runs == VOUCH_NO);

  // Lineage (P6-S2): the new branch leaves a known position of the right
  // database, on a timeline that no node is known to have used.

  predicate DirectoryKnown{L}(struct vouch_branch_directory *d) =
    d->system_id != 0 && d->timeline != 0 && d->end_lsn != 0 &&
    Named(&d->incarnation[0]);

  predicate TimelinesUpTo{L}(struct vouch_node *n, integer timeline) =
    n->probe.timeline <= timeline && n->stopped.timeline <= timeline &&
    n->noted.timeline <= timeline;

  predicate BranchLineage{L}(struct vouch_evidence *e) =
    DirectoryKnown(&e->branch.directory) &&
    (e->claim.kind == VOUCH_KIND_UPGRADE ==>
      e->branch.directory.system_id == e->branch.upgrade.new_system_id) &&
    (e->claim.kind == VOUCH_KIND_UPGRADE_BACK ==>
      e->branch.directory.system_id == e->branch.upgrade.old_system_id) &&
    e->branch.directory.timeline <= e->branch.old_timeline &&
    e->seal.timeline <= e->branch.old_timeline &&
    \forall integer i; 0 <= i < e->node_count ==>
      TimelinesUpTo(&e->nodes[i], e->branch.old_timeline);

  // Coverage (P6-S1), for an upgrade.

  // Nobody can have written under a later epoch.
  predicate LastEpoch{L}(struct vouch_evidence *e, integer epoch) =
    Granted(e, epoch) &&
    \forall integer g; 0 <= g < e->grant_count && e->grants[g].epoch > epoch ==>
      Void(e, e->grants[g].epoch);

  // Neither the node's server nor its agent reports WAL beyond this position.
  predicate NoWalBeyond{L}(struct vouch_node *n, integer timeline, integer lsn) =
    (n->probe.condition == VOUCH_PRESENT && n->probe.timeline == timeline ==>
      End(&n->probe) <= lsn) &&
    (n->stopped.condition == VOUCH_PRESENT && n->stopped.timeline == timeline ==>
      n->stopped.end_lsn <= lsn);

  predicate NeverSeenBeyond{L}(struct vouch_node *n, integer timeline, integer lsn) =
    NoWalBeyond(n, timeline, lsn) &&
    (n->noted.condition == VOUCH_PRESENT && n->noted.timeline == timeline ==>
      n->noted.lsn <= lsn);

  // The old data directory is the one that the epoch was granted to.
  predicate SourceGranted{L}(struct vouch_evidence *e) =
    DirectoryKnown(&e->branch.source) &&
    e->branch.source.system_id == e->branch.upgrade.old_system_id &&
    \exists integer g; 0 <= g < e->grant_count &&
      e->grants[g].epoch == e->branch.upgrade.epoch &&
      e->grants[g].holder == e->request.candidate &&
      Equal(&e->grants[g].incarnation[0], &e->branch.source.incarnation[0]);

  predicate SourceComplete{L}(struct vouch_evidence *e) =
    e->branch.upgrade.sealed_lsn < e->branch.source.end_lsn &&
    \forall integer i; 0 <= i < e->node_count ==>
      NeverSeenBeyond(&e->nodes[i], e->branch.source.timeline,
                      e->branch.source.end_lsn);

  predicate SourceIsLast{L}(struct vouch_evidence *e) =
    LastEpoch(e, e->branch.upgrade.epoch) && SourceGranted(e) &&
    SourceComplete(e);

  predicate UpgradeCovers{L}(struct vouch_evidence *e) =
    SourceIsLast(e) &&
    e->branch.source.end_lsn == e->branch.upgrade.converted_lsn;

  // A loss that an operator accepted for exactly this branch (P6-S1).

  predicate SameDirectory{L}(struct vouch_branch_directory *a,
                             struct vouch_branch_directory *b) =
    a->system_id == b->system_id && a->timeline == b->timeline &&
    a->end_lsn == b->end_lsn && Equal(&a->incarnation[0], &b->incarnation[0]);

  predicate NoneReturned{L}(struct vouch_evidence *e) =
    \forall integer i; 0 <= i < e->node_count && i != e->request.candidate &&
      e->nodes[i].online == VOUCH_YES ==>
      e->branch.nodes[i].was_online == VOUCH_YES;

  predicate LossAccepted{L}(struct vouch_evidence *e) =
    e->branch.confirmation.kind == e->claim.kind &&
    Named(&e->branch.confirmation.operator_name[0]) &&
    e->branch.confirmation.history == e->history.present.id &&
    e->branch.confirmation.other_history == e->history.given_up &&
    LastEpoch(e, e->branch.confirmation.epoch) &&
    SameDirectory(&e->branch.confirmation.directory, &e->branch.directory) &&
    NoneReturned(e);

  // No node that is in reach would lose less.
  predicate LeastLoss{L}(struct vouch_evidence *e) =
    \forall integer i; 0 <= i < e->node_count && i != e->request.candidate ==>
      NoWalBeyond(&e->nodes[i], e->branch.directory.timeline,
                  Max(e->branch.directory.end_lsn, End(Candidate(e))));

  // The way back from an upgrade.

  // It is the directory that was converted, or it has the sealed record.
  predicate HasOldCommits{L}(struct vouch_evidence *e) =
    \let d = &e->branch.directory; \let u = &e->branch.upgrade;
    (e->branch.nodes[e->request.candidate].was_upgraded == VOUCH_YES &&
     0 < u->converted_lsn <= d->end_lsn &&
     (u->sealed_timeline == 0 || d->timeline == u->sealed_timeline)) ||
    (d->timeline == u->sealed_timeline && 0 < u->sealed_lsn < d->end_lsn &&
     e->branch.sealed_record.condition == VOUCH_PRESENT &&
     e->branch.sealed_record.record_lsn == u->sealed_lsn &&
     e->branch.sealed_record.record_crc == u->sealed_crc);

  predicate KeepsNoMore{L}(struct vouch_branch_node *n,
                           struct vouch_branch_directory *d) =
    n->keeps == VOUCH_NO ||
    (n->keeps == VOUCH_YES &&
     (n->kept_timeline < d->timeline ||
      (n->kept_timeline == d->timeline && n->kept_lsn <= d->end_lsn)));

  predicate CoversKept{L}(struct vouch_evidence *e) =
    \forall integer i; 0 <= i < e->node_count && i != e->request.candidate &&
      e->nodes[i].online == VOUCH_YES ==>
      KeepsNoMore(&e->branch.nodes[i], &e->branch.directory);

  predicate NewVersionBegan{L}(struct vouch_evidence *e) =
    \let p = &e->history.present;
    p->first_epoch > e->branch.upgrade.epoch && p->system_id != 0 &&
    p->system_id == e->branch.upgrade.new_system_id &&
    (p->id != 0 || !Granted(e, p->first_epoch) || Done(e, p->first_epoch));

  predicate ReportsUpTo{L}(struct vouch_node *n, integer timeline) =
    (n->probe.condition == VOUCH_PRESENT &&
     0 < n->probe.timeline <= timeline) ||
    (n->stopped.condition == VOUCH_PRESENT &&
     0 < n->stopped.timeline <= timeline);

  predicate KeepsNoLaterTimeline{L}(struct vouch_evidence *e, integer i) =
    i == e->request.candidate ||
    ReportsUpTo(&e->nodes[i], e->branch.directory.timeline);

  predicate HadNoOtherStandby{L}(struct vouch_evidence *e, integer g) =
    \forall integer j; 0 <= j < e->grants[g].contract.member_count ==>
      KeepsNoLaterTimeline(e, e->grants[g].contract.members[j]);

  // The upgraded node claimed the grant for another data directory, and no
  // standby that the revert discards has followed that grant.
  predicate UpgradeClaim{L}(struct vouch_evidence *e, integer g) =
    HadNoOtherStandby(e, g) &&
    \exists integer o; 0 <= o < e->grant_count &&
      e->grants[o].epoch == e->branch.upgrade.epoch &&
      e->grants[o].holder == e->grants[g].holder &&
      !Equal(&e->grants[o].incarnation[0], &e->grants[g].incarnation[0]);

  predicate HadNoOtherPrimary{L}(struct vouch_evidence *e, integer g) =
    !Happened(&e->grants[g]) &&
    (e->grants[g].holder == e->request.candidate || UpgradeClaim(e, g) ||
     Void(e, e->grants[g].epoch));

  predicate NoLaterPrimary{L}(struct vouch_evidence *e) =
    \forall integer g; 0 <= g < e->grant_count &&
      e->grants[g].epoch > e->branch.upgrade.epoch ==> HadNoOtherPrimary(e, g);

  logic integer EpochOf{L}(struct vouch_node *n) =
    n->probe.condition == VOUCH_PRESENT ? n->probe.epoch :
    n->stopped.condition == VOUCH_PRESENT ? n->stopped.epoch : 0;

  predicate NoLaterWal{L}(struct vouch_evidence *e) =
    \forall integer i; 0 <= i < e->node_count ==>
      EpochOf(&e->nodes[i]) <= e->branch.upgrade.epoch;

  // The present history is the new version's. Or the upgrade was interrupted,
  // and the old version has had no primary since.
  predicate UpgradeStands{L}(struct vouch_evidence *e) =
    NewVersionBegan(e) ||
    (NoLaterPrimary(e) && NoLaterWal(e) &&
     (e->history.present.id == 0 ||
      e->history.present.first_epoch <= e->branch.upgrade.epoch));

  predicate BackCovers{L}(struct vouch_evidence *e) =
    UpgradeStands(e) &&
    (HasOldCommits(e) ||
     (CoversKept(e) && e->branch.confirmation.before_upgrade == VOUCH_YES));

  // The theorem.
  predicate MayBranch{L}(struct vouch_evidence *e) =
    VOUCH_KIND_ACCEPTED_LOSS <= e->claim.kind <= VOUCH_KIND_UPGRADE_BACK ==>
    CandidateStopped(e) && BranchLineage(e) &&
    (e->claim.kind == VOUCH_KIND_UPGRADE ? UpgradeCovers(e) : LossAccepted(e)) &&
    (e->claim.kind == VOUCH_KIND_ACCEPTED_LOSS ==> LeastLoss(e)) &&
    (e->claim.kind == VOUCH_KIND_UPGRADE_BACK ==> BackCovers(e));
*/

/*@
  RULES_OF(evidence, verdict);
  ensures \result != 0 ==> MayBranch(evidence);
*/
int vouch__new_branch_rules(const struct vouch_evidence *evidence,
			    struct vouch_verdict *verdict);

/* Returns true if the directory has every commit from before the upgrade. */
/*@
  requires \valid_read(evidence) && Bounds(evidence);
  assigns \nothing;
  ensures \result != 0 <==> HasOldCommits(evidence);
*/
int vouch__has_old_commits(const struct vouch_evidence *evidence);
/* clang-format on */

#endif
