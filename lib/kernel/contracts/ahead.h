/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* What the functions of ahead.c promise each other; the prover holds them to it. */
#ifndef VOUCH_KERNEL_CONTRACTS_AHEAD_H
#define VOUCH_KERNEL_CONTRACTS_AHEAD_H

#include "kernel/rules.h"

/* One grant whose acknowledged writes may be missing, and what was found of it. */
struct lacking {
	const struct vouch_grant *grant;
	struct vouch_intersection found;
};

/*@
  requires \valid_read(scratch) && \valid_read(scratch->evidence);
  requires Derived(scratch) && FirstHolder(scratch);
  requires Bounds(scratch->evidence);
  assigns \nothing;
  ensures \result == 0 ==> NoneNewer(scratch);
*/
static int newer_grant_may_have_happened(const struct vouch_scratch *scratch);

/*@
  requires \valid_read(scratch) && \valid_read(scratch->evidence);
  requires Form(scratch->evidence) && Derived(scratch) && Branches(scratch);
  requires FirstHolder(scratch);
  requires i < scratch->evidence->node_count;
  assigns \nothing;
  ensures \result == VOUCH_R_NONE ==> NotAhead(scratch, i);
*/
static enum vouch_reason ahead_reason(const struct vouch_scratch *scratch,
				      uint8_t i);

/*@
  requires Memory(scratch) && Findings(scratch->verdict);
  requires \valid_read(scratch->candidate);
  requires i < VOUCH_NODES_MAX;
  requires 0 <= scratch->candidate_node < VOUCH_NODES_MAX;
  requires scratch->candidate ==
    &scratch->evidence->nodes[scratch->candidate_node].probe;
  assigns SAID(scratch);
  ensures Findings(scratch->verdict);
  ensures SAYS_MORE(scratch);
  ensures scratch->unproven != 0;
*/
static void say_ahead(struct vouch_scratch *scratch, uint8_t i,
		      enum vouch_reason reason);

/*@
  requires Memory(scratch) && Findings(scratch->verdict);
  requires i < VOUCH_NODES_MAX;
  requires 0 <= scratch->candidate_node < VOUCH_NODES_MAX;
  requires \valid_read(scratch->candidate);
  requires scratch->candidate ==
    &scratch->evidence->nodes[scratch->candidate_node].probe;
  assigns SAID(scratch);
  ensures Findings(scratch->verdict);
  ensures SAYS_MORE(scratch);
  ensures \old(scratch->unproven) != 0 || reason != VOUCH_R_NONE ==>
    scratch->unproven != 0;
*/
static void say_whether_ahead(struct vouch_scratch *scratch, uint8_t i,
			      enum vouch_reason reason);

/*@
  requires Memory(scratch) && Findings(scratch->verdict);
  requires \valid_read(scratch->candidate);
  requires \valid_read(lacking.grant) &&
    \separated(lacking.grant, scratch, scratch->verdict);
  requires lacking.found.ahead == VOUCH_NO_NODE ||
    0 <= lacking.found.ahead < VOUCH_NODES_MAX;
  assigns SAID(scratch);
  ensures Findings(scratch->verdict);
  ensures SAYS_MORE(scratch);
  ensures scratch->unproven != 0;
*/
static void say_lacking(struct vouch_scratch *scratch, struct lacking lacking);

/*@
  requires \valid_read(scratch) && \valid_read(scratch->evidence);
  requires Form(scratch->evidence) && Derived(scratch) && FirstHolder(scratch);
  requires i < scratch->evidence->node_count;
  assigns \nothing;
  ensures \result != 0 ==> Overtaken(scratch->evidence, i);
*/
static int is_overtaken(const struct vouch_scratch *scratch, uint8_t i);

#endif /* VOUCH_KERNEL_CONTRACTS_AHEAD_H */
