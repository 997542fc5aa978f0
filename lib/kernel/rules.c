/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "kernel/contracts/judgement.h"

const struct vouch_rule vouch__rules[] = {
#define VOUCH_RULE_ROW(id, name, kind, text, invariant, requires)              \
	{ id, VOUCH_RULE_##kind, text, invariant, requires },
	VOUCH_RULES(VOUCH_RULE_ROW)
#undef VOUCH_RULE_ROW
};

const uint32_t vouch__rule_count = sizeof(vouch__rules) / sizeof(vouch__rules[0]);

const struct vouch_rule *vouch__rule_find(uint16_t id)
{
	uint32_t i;

	/*@
	  loop invariant 0 <= i <= vouch__rule_count;
	  loop assigns i;
	  loop variant vouch__rule_count - i;
	*/
	for (i = 0; i < vouch__rule_count; i++) {
		if (vouch__rules[i].id == id)
			return &vouch__rules[i];
	}
	return 0;
}

int vouch__rule_apply(struct vouch_verdict *verdict, enum vouch_rule_id rule,
		      struct vouch_judgement judgement)
{
	const int fits = verdict->finding_count < VOUCH_FINDINGS_MAX;
	const int holds = fits && judgement.holds;
	struct vouch_finding *finding;

	if (!holds && verdict->deciding_rule == 0)
		verdict->deciding_rule = (uint16_t)rule;
	if (!fits)
		return 0;
	finding = &verdict->findings[verdict->finding_count++];
	finding->rule = (uint16_t)rule;
	finding->reason = (uint16_t)judgement.reason;
	finding->outcome = holds ? VOUCH_HOLDS : VOUCH_UNPROVEN;
	finding->node = judgement.node;
	finding->node_b = judgement.node_b;
	finding->used_count = 0;
	finding->value[0] = (int64_t)judgement.a;
	finding->value[1] = (int64_t)judgement.b;
	finding->value[2] = 0;
	return holds;
}

struct vouch_judgement vouch__holds(enum vouch_reason reason, uint8_t node,
				    uint64_t a, uint64_t b)
{
	return (struct vouch_judgement){ 1, reason, node, VOUCH_NO_NODE, a, b };
}

struct vouch_judgement vouch__fails(enum vouch_reason reason, uint8_t node,
				    uint64_t a, uint64_t b)
{
	return (struct vouch_judgement){ 0, reason, node, VOUCH_NO_NODE, a, b };
}
