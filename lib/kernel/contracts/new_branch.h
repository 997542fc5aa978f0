/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* The contracts of the static functions of new_branch.c. */
#ifndef VOUCH_KERNEL_CONTRACTS_NEW_BRANCH_H
#define VOUCH_KERNEL_CONTRACTS_NEW_BRANCH_H

#include "kernel/proof/proof_new_branch.h"

/* clang-format off */
/*@
  assigns \nothing;
  ensures \result.holds == 0;
*/
static struct vouch_judgement outdone(enum vouch_reason reason, uint8_t self,
				      uint8_t other, uint64_t a, uint64_t b);

/*@
  requires \valid_read(evidence) && Bounds(evidence);
  assigns \nothing;
*/
static struct vouch_judgement standby(const struct vouch_evidence *evidence);

/*@
  requires \valid_read(node);
  assigns \nothing;
  ensures \result == 0 ==> NoWalBeyond(node, timeline, lsn);
*/
static int has_wal_beyond(const struct vouch_node *node, uint32_t timeline,
			  uint64_t lsn);

/*@
  requires \valid_read(node);
  assigns \nothing;
  ensures \result == EpochOf(node);
*/
static uint64_t epoch_of(const struct vouch_node *node);

/*@
  requires \valid_read(node) && \valid_read(own);
  requires node->probe.history_count <= VOUCH_HISTORY_MAX;
  requires own->probe.history_count <= VOUCH_HISTORY_MAX;
  assigns \nothing;
  ensures \result == 0 ==> NoWalBeyond(node, timeline, lsn);
*/
static int is_ahead(const struct vouch_node *node, const struct vouch_node *own,
		    uint32_t timeline, uint64_t lsn);

/*@
  requires \valid_read(evidence) && Form(evidence);
  assigns \nothing;
  ensures \result.holds != 0 ==> LeastLoss(evidence);
*/
static struct vouch_judgement furthest(const struct vouch_evidence *evidence);

/*@
  requires \valid_read(evidence) && Bounds(evidence);
  assigns \nothing;
  ensures \result != 0 ==> NewVersionBegan(evidence);
*/
static int new_version_began(const struct vouch_evidence *evidence);

/*@
  requires \valid_read(node);
  assigns \nothing;
  ensures \result != 0 ==> ReportsUpTo(node, timeline);
*/
static int reports_up_to(const struct vouch_node *node, uint32_t timeline);

/*@
  requires \valid_read(evidence) && Bounds(evidence) && Form(evidence);
  requires g < evidence->grant_count;
  assigns \nothing;
  ensures \result != 0 ==> HadNoOtherStandby(evidence, g);
*/
static int had_no_other_standby(const struct vouch_evidence *evidence,
				uint32_t g);

/*@
  requires \valid_read(evidence) && Bounds(evidence) && Form(evidence);
  requires g < evidence->grant_count;
  assigns \nothing;
  ensures \result != 0 ==> UpgradeClaim(evidence, g);
*/
static int is_upgrade_claim(const struct vouch_evidence *evidence, uint32_t g);

/*@
  requires \valid_read(evidence) && Bounds(evidence);
  assigns \nothing;
  ensures \result == 0 ==> NoLaterWal(evidence);
*/
static int has_later_wal(const struct vouch_evidence *evidence);

/*@
  requires \valid_read(evidence) && Bounds(evidence) && Form(evidence);
  assigns \nothing;
  ensures \result == 0 ==> NoLaterPrimary(evidence);
*/
static int has_later_primary(const struct vouch_evidence *evidence);

/*@
  requires \valid_read(evidence) && Bounds(evidence) && Form(evidence);
  assigns \nothing;
  ensures \result.holds != 0 ==> UpgradeStands(evidence);
*/
static struct vouch_judgement upgraded(const struct vouch_evidence *evidence);

/*@
  requires \valid_read(node);
  assigns \nothing;
  ensures \result != 0 <==>
    (node->kept_timeline > timeline ||
     (node->kept_timeline == timeline && node->kept_lsn > lsn));
*/
static int keeps_more(const struct vouch_branch_node *node, uint32_t timeline,
		      uint64_t lsn);

/*@
  requires \valid_read(evidence) && Bounds(evidence);
  requires i < evidence->node_count;
  assigns \nothing;
  ensures \result == 0 && i != evidence->request.candidate &&
    evidence->nodes[i].online == VOUCH_YES ==>
    has_all != 0 ||
    KeepsNoMore(&evidence->branch.nodes[i], &evidence->branch.directory);
*/
static int may_keep_better(const struct vouch_evidence *evidence, uint8_t i,
			   int has_all);

/*@
  requires \valid_read(evidence) && Bounds(evidence);
  assigns \nothing;
  ensures \result.holds != 0 ==> HasOldCommits(evidence) || CoversKept(evidence);
*/
static struct vouch_judgement kept(const struct vouch_evidence *evidence);

/*@
  requires \valid_read(evidence) && Bounds(evidence);
  assigns \nothing;
  ensures \result.holds != 0 ==> CandidateStopped(evidence);
*/
static struct vouch_judgement stopped(const struct vouch_evidence *evidence);

/*@
  requires \valid_read(evidence) && Bounds(evidence);
  assigns \nothing;
  ensures \result != 0 ==> LastEpoch(evidence, epoch);
*/
static int is_last_epoch(const struct vouch_evidence *evidence, uint64_t epoch);

/*@
  requires \valid_read(directory);
  assigns \nothing;
  ensures \result != 0 ==> DirectoryKnown(directory);
*/
static int is_known(const struct vouch_branch_directory *directory);

/*@
  requires \valid_read(evidence) && Bounds(evidence);
  assigns \nothing;
  ensures \result != 0 ==> SourceGranted(evidence);
*/
static int source_is_granted(const struct vouch_evidence *evidence);

/*@
  requires \valid_read(evidence) && Bounds(evidence);
  assigns \nothing;
  ensures \result != 0 ==> SourceComplete(evidence);
*/
static int source_is_complete(const struct vouch_evidence *evidence);

/*@
  requires \valid_read(evidence) && Bounds(evidence);
  assigns \nothing;
  ensures \result.holds != 0 ==> SourceIsLast(evidence);
*/
static struct vouch_judgement source(const struct vouch_evidence *evidence);

/*@
  requires \valid_read(evidence) && Bounds(evidence);
  assigns \nothing;
  ensures \result.holds != 0 ==> BranchLineage(evidence);
*/
static struct vouch_judgement lineage(const struct vouch_evidence *evidence);

/*@
  requires \valid_read(evidence) && Bounds(evidence);
  assigns \nothing;
  ensures \result.holds != 0 ==>
    evidence->branch.source.end_lsn == evidence->branch.upgrade.converted_lsn;
*/
static struct vouch_judgement converted(const struct vouch_evidence *evidence);

/*@
  requires \valid_read(a) && \valid_read(b);
  assigns \nothing;
  ensures \result != 0 ==> SameDirectory(a, b);
*/
static int is_same(const struct vouch_branch_directory *a,
		   const struct vouch_branch_directory *b);

/*@
  requires \valid_read(evidence) && Bounds(evidence);
  assigns \nothing;
  ensures \result == VOUCH_NO_NODE ==> NoneReturned(evidence);
*/
static uint8_t returned_node(const struct vouch_evidence *evidence);

/*@
  requires \valid_read(evidence) && Bounds(evidence);
  assigns \nothing;
  ensures \result.holds != 0 ==> LossAccepted(evidence);
*/
static struct vouch_judgement confirmed(const struct vouch_evidence *evidence);

/*@
  requires \valid_read(evidence) && Bounds(evidence);
  assigns \nothing;
  ensures \result.holds != 0 ==> HasOldCommits(evidence) ||
    evidence->branch.confirmation.before_upgrade == VOUCH_YES;
*/
static struct vouch_judgement before(const struct vouch_evidence *evidence);

/*@
  requires \valid(verdict);
  assigns *verdict;
  ensures \result != 0 ==> held != 0 && (is_needed == 0 || judgement.holds != 0);
*/
static int apply(int held, int is_needed, struct vouch_verdict *verdict,
		 enum vouch_rule_id rule, struct vouch_judgement judgement);
/* clang-format on */

#endif
