/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* The contracts of the static functions of claims.c. */
#ifndef VOUCH_KERNEL_CONTRACTS_CLAIMS_H
#define VOUCH_KERNEL_CONTRACTS_CLAIMS_H

#include "kernel/proof/proof_void.h"

/*@
  requires Readable(evidence) && Record(evidence, g);
  assigns \nothing;
  ensures \result != 0 <==> OwnClaim(evidence, g);
*/
static int is_own_claim(const struct vouch_evidence *evidence, uint32_t g);

/*@
  requires Readable(evidence) && Record(evidence, g) && Record(evidence, h);
  assigns \nothing;
  ensures \result != 0 <==> SameClaim(evidence, g, h);
*/
static int is_same_claim(const struct vouch_evidence *evidence, uint32_t g,
			 uint32_t h);

/*@
  requires Readable(evidence) && Record(evidence, g);
  requires evidence->request.candidate < evidence->node_count;
  assigns \nothing;
  ensures \result != 0 ==> LeftNothing(evidence, g);
*/
static int has_left_nothing(const struct vouch_evidence *evidence, uint32_t g);

/*@
  requires Readable(evidence);
  requires evidence->request.candidate < evidence->node_count;
  assigns \nothing;
  ensures \result != 0 && !Managed(evidence) ==> FollowsRival(evidence);
*/
static int follows_rival(const struct vouch_evidence *evidence);

/*@
  requires Readable(evidence) && Record(evidence, g);
  assigns \nothing;
  ensures \result != 0 ==> Abandoned(evidence, g);
*/
static int is_abandoned(const struct vouch_evidence *evidence, uint32_t g);

/*@
  requires Readable(evidence) && Record(evidence, g);
  assigns \nothing;
  ensures \result != 0 ==> Unfinished(evidence, g);
*/
static int is_unfinished(const struct vouch_evidence *evidence, uint32_t g);

/*@
  requires Readable(evidence) && Record(evidence, g);
  assigns \nothing;
  ensures \result != 0 ==> VoidClaim(evidence, g);
*/
static int is_void(const struct vouch_evidence *evidence, uint32_t g);

/*@
  requires Readable(evidence) && Record(evidence, g);
  assigns \nothing;
  ensures \result != 0 ==> VoidClaim(evidence, g) &&
    \exists integer h; Record(evidence, h) && Rivals(evidence, g, h);
*/
static int is_omitted(const struct vouch_evidence *evidence, uint32_t g);

/*@
  requires Readable(evidence) && Record(evidence, g) && Record(evidence, h);
  assigns \nothing;
  ensures \result != 0 <==> Skips(evidence, g, h);
*/
static int skips(const struct vouch_evidence *evidence, uint32_t g, uint32_t h);

/*@
  requires Readable(evidence) && Record(evidence, g);
  assigns \nothing;
  ensures \result == evidence->grants[g].follows ||
    (0 < evidence->grants[g].follows < \result < evidence->grants[g].epoch &&
     Unfinished(evidence, g));
*/
static uint64_t predecessor(const struct vouch_evidence *evidence, uint32_t g);

/*@
  requires Readable(evidence) && Record(evidence, g);
  assigns \nothing;
*/
static int is_disputed(const struct vouch_evidence *evidence, uint32_t g);

/*@
  requires Readable(evidence) && Record(evidence, g);
  assigns \nothing;
  ensures \result != 0 ==> Unfinished(evidence, g);
*/
static int has_missed_rival(const struct vouch_evidence *evidence, uint32_t g);

#endif
