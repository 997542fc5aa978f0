/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "summary/veto_catalogue.h"

#include "explain/phrase.h"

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

const struct vouch_refused_reason *vouch__finding_row(struct json_object *json)
{
	const char *name = vouch__json_text(json, "reason");
	uint16_t reason = 0;

	while (reason < VOUCH_REASON_COUNT &&
	       strcmp(vouch__phrase_code(reason), name) != 0)
		reason++;
	return vouch__refused_row(reason);
}

/* The findings are combined as bits. One obstacle outweighs any number of
 * findings that lead to the step. */
enum { LEADS = 1, OBSTRUCTS = 2 };
static const enum vouch_leads results[] = { [LEADS] = VOUCH_LEADS_THERE,
					    [LEADS | OBSTRUCTS] =
						    VOUCH_LEADS_FURTHER };

static int effect_of(const struct vouch_refused_reason *row,
		     enum vouch_next_step step)
{
	if (row->next == step)
		return LEADS;
	return row->beside & (int)step ? 0 : OBSTRUCTS;
}

enum vouch_leads vouch__veto_leads(const char *verdict,
				   enum vouch_next_step step)
{
	VOUCH_OWNED_JSON(json) = NULL;
	struct json_object *findings =
		verdict ? vouch__json_find(verdict, "findings", &json) : NULL;
	int effects = 0;

	if (!json_object_is_type(findings, json_type_array))
		return VOUCH_LEADS_ELSEWHERE;
	VOUCH_EACH_ELEMENT (finding, findings) {
		const char *outcome = vouch__json_text(finding, "outcome");

		if (outcome[0] == '\0')
			effects |= OBSTRUCTS;
		else if (strcmp(outcome, "unproven") == 0)
			effects |= effect_of(vouch__finding_row(finding), step);
	}
	return results[effects];
}

enum vouch_leads vouch__verdict_leads(const struct vouch_verdict *verdict,
				      enum vouch_next_step step)
{
	int effects = 0;

	VOUCH_EACH (finding, verdict->findings, verdict->finding_count)
		if (finding->outcome == VOUCH_UNPROVEN)
			effects |= effect_of(
				vouch__refused_row(finding->reason), step);
	return results[effects];
}
