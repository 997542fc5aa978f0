/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* The contracts of the static functions of resume.c. */
#ifndef VOUCH_KERNEL_CONTRACTS_RESUME_H
#define VOUCH_KERNEL_CONTRACTS_RESUME_H

#include "kernel/proof/proof_resume.h"

#include "kernel/intact.h"

/*@
  requires \valid_read(evidence) && Bounds(evidence);
  assigns \nothing;
  ensures \result != 0 <==> Void(evidence, epoch);
*/
static int is_void(const struct vouch_evidence *evidence, uint64_t epoch);

/*@
  requires \valid_read(evidence) && Bounds(evidence);
  assigns \nothing;
  ensures \result <= evidence->grant_count;
  ensures \result < evidence->grant_count ==> LastWriter(evidence, \result);
  ensures \result == evidence->grant_count ==>
    \forall integer g; 0 <= g < evidence->grant_count ==>
      Void(evidence, evidence->grants[g].epoch);
*/
static uint32_t last_grant(const struct vouch_evidence *evidence);

/*@
  requires \valid_read(evidence) && Bounds(evidence);
  requires node < VOUCH_NODES_MAX;
  assigns \nothing;
  ensures \result != 0 ==> KeptDown(evidence, node);
*/
static int is_kept_down(const struct vouch_evidence *evidence, uint8_t node);

/*@
  requires \valid_read(evidence) && Bounds(evidence);
  requires node < VOUCH_NODES_MAX;
  assigns \nothing;
  ensures \result != 0 ==> HasEnded(evidence, node, epoch);
*/
static int has_ended(const struct vouch_evidence *evidence, uint8_t node,
		     uint64_t epoch);

/*@
  requires \valid_read(evidence) && Bounds(evidence);
  requires node < VOUCH_NODES_MAX;
  assigns \nothing;
  ensures \result != 0 ==> Detached(evidence, node, epoch, lenient);
*/
static int is_detached(const struct vouch_evidence *evidence, uint8_t node,
		       uint64_t epoch, int lenient);

/*@
  requires \valid_read(evidence) && Bounds(evidence);
  requires g < evidence->grant_count;
  requires ContractForm(&evidence->grants[g].contract, evidence->node_count);
  assigns \nothing;
  ensures \result.holds != 0 ==> Starved(evidence, g, lenient);
*/
static struct vouch_judgement starved(const struct vouch_evidence *evidence,
				      uint32_t g, int lenient);

/*@
  requires \valid_read(evidence) && Complete(evidence);
  requires g < evidence->grant_count;
  assigns \nothing;
  ensures \result.holds != 0 ==> CannotAcknowledge(evidence, g);
*/
static struct vouch_judgement
disconnected(const struct vouch_evidence *evidence, uint32_t g);

/*@
  requires \valid_read(evidence) && Complete(evidence);
  requires g < evidence->grant_count;
  assigns \nothing;
  ensures \result.holds != 0 ==> StaysAccompanied(evidence, g);
*/
static struct vouch_judgement
accompanied(const struct vouch_evidence *evidence, uint32_t g);

#endif
