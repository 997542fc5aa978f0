/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* The contracts of the static functions of policy.c. */
#ifndef VOUCH_KERNEL_CONTRACTS_POLICY_H
#define VOUCH_KERNEL_CONTRACTS_POLICY_H

#include "kernel/proof/proof_policy.h"

/*@
  requires \valid_read(evidence) && Complete(evidence);
  assigns \nothing;
  ensures \result.holds != 0 ==> PolicyChosen(evidence);
*/
static struct vouch_judgement
chosen(const struct vouch_evidence *evidence);

/*@
  requires \valid_read(evidence) && Complete(evidence);
  assigns \nothing;
  ensures \result.holds != 0 ==> Paired(evidence);
*/
static struct vouch_judgement
paired(const struct vouch_evidence *evidence);

/*@
  requires \valid_read(evidence) && Complete(evidence);
  assigns \nothing;
  ensures \result < evidence->node_count ==> OnlyWriter(evidence, \result);
*/
static uint8_t
only_writer(const struct vouch_evidence *evidence);

/*@
  requires \valid_read(evidence) && Complete(evidence);
  requires node < VOUCH_NODES_MAX;
  assigns \nothing;
  ensures \result != 0 ==> HasNewestGrant(evidence, node);
*/
static int
has_newest_grant(const struct vouch_evidence *evidence, uint8_t node);

/*@
  requires \valid_read(evidence) && Complete(evidence);
  assigns \nothing;
  ensures \result.holds != 0 ==> LedBy(evidence, writer);
*/
static struct vouch_judgement
led(const struct vouch_evidence *evidence, uint8_t writer);

/*@
  requires \valid_read(evidence) && Bounds(evidence);
  requires peer < VOUCH_NODES_MAX;
  assigns \nothing;
  ensures \result != 0 ==> CannotMiss(evidence, peer);
*/
static int
cannot_miss(const struct vouch_evidence *evidence, uint8_t peer);

/*@
  requires \valid_read(evidence) && Form(evidence);
  requires node < evidence->node_count;
  assigns \nothing;
  ensures \result != 0 ==> StaysWitness(evidence, node);
*/
static int
is_witness(const struct vouch_evidence *evidence, uint8_t node);

/*@
  requires \valid_read(evidence) && Form(evidence);
  requires writer < evidence->node_count;
  assigns \nothing;
  ensures \result.holds != 0 ==> MayLower(evidence, writer);
*/
static struct vouch_judgement
missing(const struct vouch_evidence *evidence, uint8_t writer);

/*@
  requires \valid_read(evidence) && Bounds(evidence);
  requires peer < VOUCH_NODES_MAX;
  assigns \nothing;
  ensures \result != 0 ==> CaughtUp(evidence, peer);
*/
static int
is_eligible(const struct vouch_evidence *evidence, uint8_t peer);

/*@
  requires \valid_read(evidence) && Bounds(evidence);
  requires peer < VOUCH_NODES_MAX;
  assigns \nothing;
  ensures \result != 0 ==> Near(evidence, peer);
*/
static int
is_near(const struct vouch_evidence *evidence, uint8_t peer);

/*@
  requires \valid_read(evidence) && Bounds(evidence);
  requires ContractForm(&evidence->offer.contract, evidence->node_count);
  requires \valid_read(before) && before->member_count <= VOUCH_NODES_MAX;
  assigns \nothing;
  ensures \result.holds != 0 ==> MayReplace(evidence, before);
*/
static struct vouch_judgement
replaces(const struct vouch_evidence *evidence,
	 const struct vouch_contract *before);

/*@
  requires \valid_read(evidence) && Complete(evidence);
  requires writer < VOUCH_NODES_MAX;
  assigns \nothing;
  ensures \result.holds != 0 ==> MayRegroup(evidence, writer);
*/
static struct vouch_judgement
regrouped(const struct vouch_evidence *evidence, uint8_t writer);

/*@
  requires \valid_read(evidence) && Bounds(evidence);
  requires ContractForm(&evidence->offer.contract, evidence->node_count);
  assigns \nothing;
  ensures \result.holds != 0 ==> MayRaise(evidence);
*/
static struct vouch_judgement
caught_up(const struct vouch_evidence *evidence);

/*@
  requires \valid_read(evidence) && Bounds(evidence);
  requires writer < VOUCH_NODES_MAX;
  assigns \nothing;
  ensures \result.holds != 0 ==> Discardable(evidence, writer);
*/
static struct vouch_judgement
discardable(const struct vouch_evidence *evidence, uint8_t writer);

/*@
  requires writer < evidence->node_count;
  RULES_OF(evidence, verdict);
  ensures \result != 0 ==> StepProven(evidence, writer);
*/
static int step_rule(const struct vouch_evidence *evidence,
		     struct vouch_verdict *verdict, uint8_t writer);

#endif
