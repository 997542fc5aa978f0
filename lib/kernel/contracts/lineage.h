/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* What the functions of lineage.c promise each other; the prover holds them to it. */
#ifndef VOUCH_KERNEL_CONTRACTS_LINEAGE_H
#define VOUCH_KERNEL_CONTRACTS_LINEAGE_H

#include "kernel/contracts/wal_comparison.h"
#include "kernel/rules.h"

/*@
  assigns \nothing;
  ensures \result == (a < b ? a : b);
*/
static uint64_t lesser(uint64_t a, uint64_t b);

/*@
  requires relation <= VOUCH_RELATION_UNRELATED;
  assigns \nothing;
  ensures \result.relation == relation && \result.end == end &&
    \result.parted == at;
*/
static struct vouch_branch parted(enum vouch_relation relation, uint64_t end,
				  uint64_t at);

/*@
  requires \valid_read(c) && c->history_count <= VOUCH_HISTORY_MAX;
  requires \valid_read(x) && x->history_count <= VOUCH_HISTORY_MAX;
  assigns \nothing;
  ensures \result.relation == VOUCH_RELATION_SAME ==> \result.end == End(x);
  ensures \result.relation != VOUCH_RELATION_SAME ==>
    \exists integer n; PartAt(c, x, n, \result.parted) &&
      \result.end == Min(End(x), \result.parted);
  ensures BranchEnd(c, x, \result.end);
  ensures \result.relation != VOUCH_RELATION_UNKNOWN;
  ensures \result.relation == VOUCH_RELATION_SAME <==> SameTimeline(c, x);
  ensures \result.relation == VOUCH_RELATION_UNRELATED <==>
    TimelineAt(c, 0) != TimelineAt(x, 0);
*/
static struct vouch_branch branch_of(const struct vouch_probe *c,
				     const struct vouch_probe *x);

/*@
  requires \valid_read(scratch) && \valid_read(scratch->evidence);
  requires Form(scratch->evidence) && Derived(scratch) && Branches(scratch);
  requires i < scratch->evidence->node_count;
  assigns \nothing;
  ensures \result == VOUCH_R_LINEAGE_OK ==> Related(scratch->evidence, i);
  ensures \result == VOUCH_R_LINEAGE_OK ==>
    scratch->branches[i].relation != VOUCH_RELATION_UNKNOWN;
  ensures \result == VOUCH_R_LINEAGE_OK &&
    SharesTimeline(scratch->evidence, i) ==>
    scratch->evidence->tail.condition != VOUCH_CONTRADICTORY;
*/
static enum vouch_reason history_reason(const struct vouch_scratch *scratch,
					uint8_t i);

/*@
  requires \valid_read(evidence) && Bounds(evidence);
  assigns \nothing;
*/
static int is_disowned(const struct vouch_evidence *evidence, uint64_t epoch);

/*@
  requires \valid_read(probe) && probe->history_count <= VOUCH_HISTORY_MAX;
  assigns \nothing;
  ensures \result != 0 ==> most != 0 && AfterRow(probe);
*/
static int has_forked_at_most(const struct vouch_probe *probe, uint32_t most);

/*@
  requires \valid_read(evidence) && Form(evidence);
  requires node < evidence->node_count;
  assigns \nothing;
  ensures \result != 0 ==> OnHistory(evidence, node);
*/
static int is_on_history(const struct vouch_evidence *evidence, uint32_t node);

#endif /* VOUCH_KERNEL_CONTRACTS_LINEAGE_H */
