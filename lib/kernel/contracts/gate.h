/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* The contracts of the static functions of gate.c. */
#ifndef VOUCH_KERNEL_CONTRACTS_GATE_H
#define VOUCH_KERNEL_CONTRACTS_GATE_H

#include "kernel/decide.h"

/*@
  requires \valid_read(evidence) && \valid(verdict);
  requires \separated(evidence, verdict);
  assigns *verdict;
  ensures \result != 0 ==> Complete(evidence);
  ensures \result != 0 ==> ClusterRules(evidence);
*/
static int cluster_rules(const struct vouch_evidence *evidence,
			 struct vouch_verdict *verdict);

/*@
  requires \valid_read(evidence) && Complete(evidence);
  assigns \nothing;
  ensures \result.holds != 0 ==> Repeats(evidence);
*/
static struct vouch_judgement repetition(const struct vouch_evidence *evidence);

/*@
  RULES_OF(evidence, verdict);
  ensures \result != 0 ==> HasModule(evidence);
*/
static int module_rule(const struct vouch_evidence *evidence,
		       struct vouch_verdict *verdict);

/*@
  RULES_OF(evidence, verdict);
  ensures \result != 0 ==> HasData(evidence);
*/
static int data_rule(const struct vouch_evidence *evidence,
		     struct vouch_verdict *verdict);

/*@
  RULES_OF(evidence, verdict);
  ensures \result != 0 ==> GrantRules(evidence);
*/
static int grant_rules(const struct vouch_evidence *evidence,
		       struct vouch_verdict *verdict);

/*@
  RULES_OF(evidence, verdict);
  ensures \result != 0 ==> GateRules(evidence);
*/
static int gate_rules(const struct vouch_evidence *evidence,
		      struct vouch_verdict *verdict);

/*@
  requires \valid_read(evidence) && Complete(evidence);
  assigns \nothing;
*/
static uint64_t granted_epoch(const struct vouch_evidence *evidence);

/*@
  requires \valid_read(evidence) && \valid(verdict);
  requires \separated(evidence, verdict);
  assigns *verdict;
  ensures \result != 0 ==> Complete(evidence);
  ensures \result != 0 ==> ClusterRules(evidence);
  ensures \result != 0 && evidence->claim.kind != VOUCH_KIND_UNSTATED ==>
    GateRules(evidence);
*/
static int all_hold(const struct vouch_evidence *evidence,
		    struct vouch_verdict *verdict);

#endif
