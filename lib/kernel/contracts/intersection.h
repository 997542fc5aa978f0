/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* What the functions of intersection.c promise each other; the prover holds them to it. */
#ifndef VOUCH_KERNEL_CONTRACTS_INTERSECTION_H
#define VOUCH_KERNEL_CONTRACTS_INTERSECTION_H

#include "kernel/intact.h"
#include "kernel/rules.h"

/*@
  requires \valid_read(scratch) && \valid_read(scratch->evidence);
  requires Form(scratch->evidence) && Derived(scratch) && Branches(scratch);
  requires i < scratch->evidence->node_count;
  assigns \nothing;
  ensures \result == VOUCH_R_NONE ==>
    Counts(scratch->evidence, i, Since(scratch));
  ensures \result == VOUCH_R_NONE ==>
    BranchEnd(Candidate(scratch->evidence), Server(scratch->evidence, i),
              scratch->branches[i].end);
*/
static enum vouch_reason member_reason(const struct vouch_scratch *scratch,
				       uint8_t i);

/*@
  requires \valid_read(stopped) && \valid_read(candidate);
  assigns \nothing;
  ensures \result != 0 ==> EndsWithin(stopped, candidate);
*/
static int ends_within(const struct vouch_stopped *stopped,
		       const struct vouch_probe *candidate);

/*@
  requires \valid_read(stopped) && \valid_read(candidate);
  assigns \nothing;
  ensures \result != 0 ==> EndsBefore(stopped, candidate);
*/
static int ends_before(const struct vouch_stopped *stopped,
		       const struct vouch_probe *candidate);

/*@
  requires \valid_read(scratch) && \valid_read(scratch->evidence);
  requires Form(scratch->evidence) && Derived(scratch);
  requires i < scratch->evidence->node_count;
  assigns \nothing;
  ensures \result != 0 ==> Stopped(scratch->evidence, i, Since(scratch));
*/
static int is_stopped(const struct vouch_scratch *scratch, uint8_t i);

/*@
  requires \valid_read(scratch) && \valid_read(scratch->evidence);
  requires Form(scratch->evidence) && Derived(scratch);
  requires i < scratch->evidence->node_count;
  assigns \nothing;
  ensures \result != 0 ==> StoppedWithin(scratch->evidence, i, Since(scratch));
*/
static int is_stopped_within(const struct vouch_scratch *scratch, uint8_t i);

/*@
  requires \valid_read(scratch) && \valid_read(scratch->evidence);
  requires Form(scratch->evidence) && Derived(scratch) && Branches(scratch);
  requires node < scratch->evidence->node_count;
  requires 0 <= found.counted < VOUCH_NODES_MAX;
  assigns \nothing;
  ensures \result.members == found.members &&
    \result.required == found.required && \result.proven == found.proven;
  ensures \result.missing == found.missing || \result.missing == node;
  ensures \result.ahead == found.ahead || \result.ahead == node;
  ensures \result.stopped == found.stopped || \result.stopped == node;
  ensures \result.counted == found.counted &&
      \result.missing != VOUCH_NO_NODE ||
    \result.counted == found.counted + 1 &&
      \result.missing == found.missing;
  ensures \result.ahead == VOUCH_NO_NODE ==> found.ahead == VOUCH_NO_NODE;
  ensures \result.ahead == VOUCH_NO_NODE &&
      \result.counted == found.counted + 1 ==>
    Within(scratch->evidence, node, Since(scratch));
*/
static struct vouch_intersection counted_in(const struct vouch_scratch *scratch,
					    uint8_t node,
					    struct vouch_intersection found);

/*@
  requires \valid_read(scratch) && \valid_read(scratch->evidence);
  requires Form(scratch->evidence) && Derived(scratch);
  requires holder < scratch->evidence->node_count;
  assigns \nothing;
*/
static int lacks_own_wal(const struct vouch_scratch *scratch, uint8_t holder);

#endif /* VOUCH_KERNEL_CONTRACTS_INTERSECTION_H */
