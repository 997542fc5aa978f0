/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* What the functions of coverage.c promise each other; the prover holds them to it. */
#ifndef VOUCH_KERNEL_CONTRACTS_COVERAGE_H
#define VOUCH_KERNEL_CONTRACTS_COVERAGE_H

#include "kernel/intact.h"
#include "kernel/rules.h"

/*@
  requires Memory(scratch) && Findings(scratch->verdict);
  requires 0 <= scratch->coverage_best < VOUCH_FINDINGS_MAX;
  assigns SAID(scratch), scratch->coverage_best;
  assigns \result \from scratch->verdict;
  ensures Findings(scratch->verdict);
  ensures SAYS_MORE(scratch);
  ensures 0 < scratch->verdict->finding_count;
  ensures
    \result == &scratch->verdict->findings[scratch->verdict->finding_count - 1];
  ensures 0 <= scratch->coverage_best < VOUCH_FINDINGS_MAX;
*/
static struct vouch_finding *closed(struct vouch_scratch *scratch,
				    enum vouch_reason reason, int node,
				    int telling);

/*@
  requires \valid_read(scratch) && \valid_read(scratch->evidence);
  requires SinceKnown(scratch);
  assigns \nothing;
  ensures \result == 0 ==>
    scratch->evidence->contract_count == 0 &&
      scratch->evidence->admission_count == 0 ||
    scratch->evidence->rows.condition == VOUCH_PRESENT &&
      scratch->evidence->rows.order != 0 &&
      Since(scratch) <= scratch->evidence->rows.order;
*/
static int rows_are_early(const struct vouch_scratch *scratch);

/*@
  requires \valid_read(scratch) && \valid_read(scratch->evidence);
  requires FirstHolder(scratch) && Bounds(scratch->evidence);
  assigns \nothing;
  ensures \result != 0 ==> SealOfLast(scratch->evidence);
*/
static int seal_is_of_last(const struct vouch_scratch *scratch);

/*@
  requires \valid_read(scratch) && \valid_read(scratch->evidence);
  requires Derived(scratch);
  requires scratch->evidence->request.candidate < VOUCH_NODES_MAX;
  assigns \nothing;
  ensures \result != 0 <==> SameRecord(scratch->evidence);
*/
static int has_sealed_record(const struct vouch_scratch *scratch);

/*@
  requires \valid(finding) && \valid_read(scratch) &&
    \valid_read(scratch->evidence);
  requires \valid_read(scratch->candidate);
  assigns finding->used_count, finding->used[0 .. VOUCH_USED_MAX - 1];
*/
static void cite_seal(struct vouch_finding *finding,
		      const struct vouch_scratch *scratch);

/*@
  requires Memory(scratch) && Findings(scratch->verdict);
  requires \valid_read(scratch->candidate);
  requires 0 <= scratch->coverage_best < VOUCH_FINDINGS_MAX;
  assigns SAID(scratch), scratch->coverage_best;
  ensures Findings(scratch->verdict);
  ensures SAYS_MORE(scratch);
  ensures 0 <= scratch->coverage_best < VOUCH_FINDINGS_MAX;
*/
static void say_not_last(struct vouch_scratch *scratch, int same);

/*@
  requires Memory(scratch) && Findings(scratch->verdict);
  requires 0 <= scratch->coverage_best < VOUCH_FINDINGS_MAX;
  assigns SAID(scratch), scratch->coverage_best;
  ensures Findings(scratch->verdict);
  ensures SAYS_MORE(scratch);
  ensures 0 <= scratch->coverage_best < VOUCH_FINDINGS_MAX;
*/
static void say_no_seal(struct vouch_scratch *scratch);

/*@
  requires Memory(scratch) && Findings(scratch->verdict);
  requires 0 <= scratch->coverage_best < VOUCH_FINDINGS_MAX;
  requires scratch->evidence->seal.node < VOUCH_NODES_MAX;
  assigns SAID(scratch), scratch->coverage_best;
  ensures Findings(scratch->verdict);
  ensures SAYS_MORE(scratch);
  ensures 0 <= scratch->coverage_best < VOUCH_FINDINGS_MAX;
*/
static void say_seal_contradicted(struct vouch_scratch *scratch);

/*@
  requires Memory(scratch) && Findings(scratch->verdict);
  requires \valid_read(scratch->candidate);
  requires 0 <= scratch->coverage_best < VOUCH_FINDINGS_MAX;
  assigns SAID(scratch), scratch->coverage_best;
  ensures Findings(scratch->verdict);
  ensures SAYS_MORE(scratch);
  ensures 0 <= scratch->coverage_best < VOUCH_FINDINGS_MAX;
*/
static void say_sealed(struct vouch_scratch *scratch);

/*@
  requires \valid(finding) && \valid_read(scratch) &&
    \valid_read(scratch->evidence);
  requires \separated(finding, scratch) &&
    \separated(finding, scratch->evidence);
  requires 0 <= node < VOUCH_NODES_MAX;
  assigns finding->used_count, finding->used[0 .. VOUCH_USED_MAX - 1];
*/
static void cite_set_back(struct vouch_finding *finding,
			  const struct vouch_scratch *scratch, int node);

/*@
  requires \valid_read(row);
  assigns \nothing;
  ensures \result != 0 <==> Pinned(row) && found.proven != 0 &&
    found.ahead == VOUCH_NO_NODE;
*/
static int contract_is_kept(const struct vouch_contract_row *row,
			    struct vouch_intersection found);

/*@
  requires Memory(scratch) && Findings(scratch->verdict);
  requires \valid_read(scratch->candidate);
  requires 0 <= scratch->coverage_best < VOUCH_FINDINGS_MAX;
  requires found.ahead == VOUCH_NO_NODE || 0 <= found.ahead < VOUCH_NODES_MAX;
  requires 0 <= found.missing < VOUCH_NODES_MAX;
  assigns SAID(scratch), scratch->coverage_best;
  ensures Findings(scratch->verdict);
  ensures SAYS_MORE(scratch);
  ensures 0 <= scratch->coverage_best < VOUCH_FINDINGS_MAX;
*/
static void say_short(struct vouch_scratch *scratch,
		      struct vouch_intersection found);

/*@
  requires Memory(scratch) && Findings(scratch->verdict);
  requires \valid_read(scratch->candidate);
  requires 0 <= scratch->coverage_best < VOUCH_FINDINGS_MAX;
  requires 0 <= found.ahead < VOUCH_NODES_MAX;
  assigns SAID(scratch), scratch->coverage_best;
  ensures Findings(scratch->verdict);
  ensures SAYS_MORE(scratch);
  ensures 0 <= scratch->coverage_best < VOUCH_FINDINGS_MAX;
*/
static void say_behind(struct vouch_scratch *scratch,
		       struct vouch_intersection found);

/*@
  requires Memory(scratch) && Findings(scratch->verdict);
  requires \valid_read(scratch->candidate);
  requires 0 <= scratch->coverage_best < VOUCH_FINDINGS_MAX;
  requires \valid_read(row) && \separated(row, scratch, scratch->verdict);
  assigns SAID(scratch), scratch->coverage_best;
  ensures Findings(scratch->verdict);
  ensures SAYS_MORE(scratch);
  ensures 0 <= scratch->coverage_best < VOUCH_FINDINGS_MAX;
*/
static void say_unpinned(struct vouch_scratch *scratch,
			 const struct vouch_contract_row *row);

/*@
  requires Memory(scratch) && Findings(scratch->verdict);
  requires \valid_read(scratch->candidate);
  requires 0 <= scratch->coverage_best < VOUCH_FINDINGS_MAX;
  requires 0 <= scratch->holders[0].grant < VOUCH_GRANTS_MAX;
  requires found.ahead == VOUCH_NO_NODE || 0 <= found.ahead < VOUCH_NODES_MAX;
  assigns SAID(scratch), scratch->coverage_best;
  ensures Findings(scratch->verdict);
  ensures SAYS_MORE(scratch);
  ensures 0 <= scratch->coverage_best < VOUCH_FINDINGS_MAX;
*/
static void say_asynchronous(struct vouch_scratch *scratch,
			     struct vouch_intersection found);

/*@
  requires Memory(scratch) && Findings(scratch->verdict);
  requires \valid_read(scratch->candidate);
  requires 0 <= scratch->coverage_best < VOUCH_FINDINGS_MAX;
  requires found.ahead == VOUCH_NO_NODE;
  requires found.stopped == VOUCH_NO_NODE ||
    0 <= found.stopped < VOUCH_NODES_MAX;
  assigns SAID(scratch), scratch->coverage_best;
  ensures Findings(scratch->verdict);
  ensures SAYS_MORE(scratch);
  ensures 0 <= scratch->coverage_best < VOUCH_FINDINGS_MAX;
*/
static void say_intersects(struct vouch_scratch *scratch,
			   struct vouch_intersection found);

/*@
  requires Memory(scratch) && Findings(scratch->verdict);
  requires \valid_read(scratch->candidate);
  requires 0 <= scratch->coverage_best < VOUCH_FINDINGS_MAX;
  requires \valid_read(row) && \separated(row, scratch, scratch->verdict);
  requires 0 <= scratch->holders[0].grant < VOUCH_GRANTS_MAX;
  requires found.ahead == VOUCH_NO_NODE || 0 <= found.ahead < VOUCH_NODES_MAX;
  requires found.stopped == VOUCH_NO_NODE ||
    0 <= found.stopped < VOUCH_NODES_MAX;
  requires found.proven == 0 && found.required != 0 ==>
    0 <= found.missing < VOUCH_NODES_MAX;
  assigns SAID(scratch), scratch->coverage_best;
  ensures Findings(scratch->verdict);
  ensures SAYS_MORE(scratch);
  ensures 0 <= scratch->coverage_best < VOUCH_FINDINGS_MAX;
*/
static void say_contract(struct vouch_scratch *scratch,
			 const struct vouch_contract_row *row,
			 struct vouch_intersection found);

/*@
  requires \valid_read(row) && \valid_read(force);
  assigns \nothing;
  ensures \result != 0 <==> BindsAfter(row, force);
*/
static int binds_after(const struct vouch_contract_row *row,
		       const struct vouch_contract_row *force);

/*@
  requires \valid_read(evidence) && evidence->node_count <= VOUCH_NODES_MAX;
  assigns \nothing;
  ensures \result == Witnesses(evidence, epoch, evidence->node_count);
*/
static uint32_t witnesses(const struct vouch_evidence *evidence, uint64_t epoch);

/*@
  requires \valid_read(scratch) && \valid_read(scratch->evidence);
  requires Form(scratch->evidence) && Derived(scratch) && FirstHolder(scratch);
  assigns \nothing;
  ensures \result == VOUCH_R_SAME_HOLDER || \result == VOUCH_R_HOLDER_ON_RECORD ==>
    SameHolder(scratch->evidence);
*/
static enum vouch_reason holder_reason(const struct vouch_scratch *scratch);

/*@
  requires Memory(scratch) && Findings(scratch->verdict);
  requires 0 <= scratch->coverage_best < VOUCH_FINDINGS_MAX;
  requires Form(scratch->evidence) && Derived(scratch);
  assigns SAID(scratch), scratch->coverage_best;
  ensures Findings(scratch->verdict);
  ensures SAYS_MORE(scratch);
  ensures 0 <= scratch->coverage_best < VOUCH_FINDINGS_MAX;
*/
static void say_not_same_holder(struct vouch_scratch *scratch,
				enum vouch_reason reason, uint64_t epoch);

/*@
  requires Memory(scratch) && Findings(scratch->verdict);
  requires \valid_read(scratch->candidate);
  requires 0 <= scratch->coverage_best < VOUCH_FINDINGS_MAX;
  assigns SAID(scratch), scratch->coverage_best;
  ensures Findings(scratch->verdict);
  ensures SAYS_MORE(scratch);
  ensures 0 <= scratch->coverage_best < VOUCH_FINDINGS_MAX;
*/
static void say_same_holder(struct vouch_scratch *scratch, enum vouch_reason reason,
			    uint64_t epoch);

/*@
  requires Memory(scratch) && Findings(scratch->verdict);
  requires \valid_read(scratch->candidate);
  assigns SAID(scratch);
  ensures Findings(scratch->verdict);
  ensures SAYS_MORE(scratch);
*/
static void say_covered(struct vouch_scratch *scratch);

/*@
  requires Memory(scratch) && Findings(scratch->verdict);
  requires 0 <= scratch->coverage_best < VOUCH_FINDINGS_MAX;
  assigns SAID(scratch);
  ensures Findings(scratch->verdict);
  ensures SAYS_MORE(scratch);
  ensures scratch->unproven != 0;
*/
static void say_nothing_covers(struct vouch_scratch *scratch);

/*@
  requires Memory(scratch) && Findings(scratch->verdict);
  requires \valid_read(scratch->candidate);
  requires 0 <= scratch->coverage_best < VOUCH_FINDINGS_MAX;
  assigns SAID(scratch), scratch->coverage_best;
  ensures Findings(scratch->verdict);
  ensures SAYS_MORE(scratch);
  ensures 0 <= scratch->coverage_best < VOUCH_FINDINGS_MAX;
*/
static void say_whole_epoch(struct vouch_scratch *scratch, int holder);

/*@
  requires \valid_read(scratch) && \valid_read(scratch->evidence);
  requires Bounds(scratch->evidence) && Derived(scratch);
  requires scratch->candidate->history_count <= VOUCH_HISTORY_MAX;
  assigns \nothing;
  ensures \result != 0 ==> BeginsAtSeal(scratch->evidence);
*/
static int begins_at_seal(const struct vouch_scratch *scratch);

/*@
  requires \valid_read(scratch) && \valid_read(scratch->evidence);
  requires Form(scratch->evidence) && Derived(scratch);
  assigns \nothing;
  ensures \result != 0 ==> Follower(scratch->evidence) ||
    scratch->candidate->timeline == scratch->candidate->epoch_timeline;
*/
static int timeline_is_known(const struct vouch_scratch *scratch);

/*@
  requires \valid_read(scratch) && \valid_read(scratch->evidence);
  requires Form(scratch->evidence) && Derived(scratch) && Branches(scratch);
  assigns \nothing;
  ensures \result != 0 ==> Contracts(scratch->evidence, Since(scratch));
*/
static int has_whole_epoch(const struct vouch_scratch *scratch);

/*@
  requires Ready(scratch) && Branches(scratch) && Holders(scratch);
  requires Routes(scratch);
  assigns SAID(scratch), scratch->coverage_best, scratch->covered;
  ensures Ready(scratch);
  ensures Routes(scratch);
  ensures SAYS_MORE(scratch);
  ensures 0 <= scratch->coverage_best < VOUCH_FINDINGS_MAX;
  ensures scratch->covered == \old(scratch->covered) ||
    \old(Contracts(scratch->evidence, Since(scratch)));
*/
static void contracts_try(struct vouch_scratch *scratch);

#endif /* VOUCH_KERNEL_CONTRACTS_COVERAGE_H */
