/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* What the functions of disowned.c promise each other; the prover holds them to it. */
#ifndef VOUCH_KERNEL_CONTRACTS_DISOWNED_H
#define VOUCH_KERNEL_CONTRACTS_DISOWNED_H

#include "kernel/rules.h"

/*@
  requires \valid_read(grant);
  assigns \nothing;
  ensures \result != 0 <==> Enforces(grant);
*/
static int is_enforced(const struct vouch_grant *grant);

/*@
  requires \valid_read(scratch) && \valid_read(scratch->evidence);
  requires Form(scratch->evidence) && Derived(scratch);
  assigns \nothing;
  ensures -1 <= \result < (integer)scratch->evidence->grant_count;
  ensures \result == -1 ==>
    \forall integer g; 0 <= g < scratch->evidence->grant_count &&
    Candidate(scratch->evidence)->epoch <= scratch->evidence->grants[g].epoch ==>
    Enforces(&scratch->evidence->grants[g]) || Itself(scratch->evidence, g) ||
    (SealedEpoch(scratch->evidence) &&
     Candidate(scratch->evidence)->epoch == scratch->evidence->grants[g].epoch);
*/
static int disowned_since(const struct vouch_scratch *scratch);

/*@
  requires Memory(scratch) && Findings(scratch->verdict);
  requires \valid_read(scratch->candidate);
  requires \valid_read(grant) &&
    \separated(grant, scratch, scratch->verdict);
  assigns SAID(scratch);
  ensures Findings(scratch->verdict);
  ensures SAYS_MORE(scratch);
  ensures scratch->unproven != 0;
*/
static void say_disowned(struct vouch_scratch *scratch,
			 const struct vouch_grant *grant);

#endif /* VOUCH_KERNEL_CONTRACTS_DISOWNED_H */
