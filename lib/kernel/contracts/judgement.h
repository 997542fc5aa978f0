/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* What the rules from 690 on are written with. */
#ifndef VOUCH_KERNEL_CONTRACTS_JUDGEMENT_H
#define VOUCH_KERNEL_CONTRACTS_JUDGEMENT_H

#include "kernel/rules.h"

/* What one rule found. The nodes and values fill the text of the reason. */
struct vouch_judgement {
	int holds;
	enum vouch_reason reason;
	uint8_t node, node_b; /* VOUCH_NO_NODE: none */
	uint64_t a, b;
};

/* The contract of a function that applies rules, but for what it proves. */
#define RULES_OF(e, v)                                                         \
	requires \valid_read(e) && \valid(v) && \separated(e, v);              \
	requires Complete(e);                                                  \
	assigns *v

/* Adds the rule's finding to the verdict. Returns true if the rule holds. */
/*@
  requires \valid(verdict);
  assigns *verdict;
  ensures \result != 0 ==> judgement.holds != 0;
*/
int vouch__rule_apply(struct vouch_verdict *verdict, enum vouch_rule_id rule,
		      struct vouch_judgement judgement);

/*@
  assigns \nothing;
  ensures \result.holds != 0 && \result.reason == reason;
*/
struct vouch_judgement vouch__holds(enum vouch_reason reason, uint8_t node,
				    uint64_t a, uint64_t b);

/*@
  assigns \nothing;
  ensures \result.holds == 0 && \result.reason == reason;
*/
struct vouch_judgement vouch__fails(enum vouch_reason reason, uint8_t node,
				    uint64_t a, uint64_t b);

#endif
