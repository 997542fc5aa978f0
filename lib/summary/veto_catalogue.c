/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "summary/veto_catalogue.h"

enum { WAIT = VOUCH_NEXT_WAIT, YIELD = VOUCH_NEXT_YIELD };

#define VOUCH_NEXT_RECHECK VOUCH_NEXT_LOOK
#define ADVICE(kind) .advice = VOUCH_ADVICE_##kind
#define ROW(reason, step, steps, ...)                                          \
	[VOUCH_R_##reason] = { VOUCH_NEXT_##step, steps, .cause = __VA_ARGS__ },
static const struct vouch_refused_reason rows[VOUCH_REASON_COUNT] = {
#include "summary/refused_reasons.h"
};
#undef ROW

/* A reason can veto if the kernel states what would unblock it. */
#define CAN_VETO(name, text, unblock) CAN_VETO_##name = sizeof(unblock) > 1,
enum { VOUCH_REASONS(CAN_VETO) };
#define ROW(reason, ...) +CAN_VETO_##reason /* NOLINT: a term of a sum */
_Static_assert(VOUCH_REASONS(ROW) ==
#include "summary/refused_reasons.h"
	       , "a veto reason has no row in refused_reasons.h");

const struct vouch_refused_reason *vouch__refused_row(uint16_t reason)
{
	return &rows[reason < VOUCH_REASON_COUNT && rows[reason].cause
			     ? reason
			     : VOUCH_R_NONE];
}

enum vouch_leads vouch__verdict_leads(const struct vouch_verdict *verdict,
				      enum vouch_next_step step)
{
	int there = 0, further = 0;

	VOUCH_EACH (finding, verdict->findings, verdict->finding_count) {
		const struct vouch_refused_reason *row =
			vouch__refused_row(finding->reason);

		if (finding->outcome != VOUCH_UNPROVEN)
			continue;
		there |= row->next == step;
		further |= row->next != step && !(row->beside & (int)step);
	}
	if (!there)
		return VOUCH_LEADS_ELSEWHERE;
	return further ? VOUCH_LEADS_FURTHER : VOUCH_LEADS_THERE;
}
