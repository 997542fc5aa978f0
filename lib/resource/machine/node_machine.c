/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file chooses the next step from the table. It calls no other function of
 * vouch.
 */
#include "resource/machine/node_machine.h"

#include "records/events/cluster_history.h"

/* The table uses these short names. */
#define STATE_BIT(state, ...) state = 1 << AGENT_##state,
#define ACTION_BIT(action) action = 1 << AGENT_##action
#define FACT_NUMBER(fact) fact = AGENT_FACT_##fact,
enum { AGENT_STATES(STATE_BIT) };
enum { AGENT_FACTS(FACT_NUMBER, FACT_NUMBER) };
enum {
	UNOBSERVED = 0,
	NO_SERVER = STOPPED | CRASHED | HELD,
	STANDBYS = STANDBY | UNOPENED,
	IN_RECOVERY = STANDBYS | REPLAYING | DIVERGED,
	WRITABLE = PRIMARY | UNPROMOTED,
	ANY = NO_SERVER | IN_RECOVERY | WRITABLE | UNRESPONSIVE,
	ACTION_BIT(MONITOR),
	ACTION_BIT(PROBE),
	ACTION_BIT(CHECK),
	ACTION_BIT(START),
	ACTION_BIT(STOP),
	ACTION_BIT(DEMOTE),
	ACTION_BIT(PROMOTE),
	ACTION_BIT(RECHECK),
	ACTION_BIT(PASS_ON),
	ACTION_BIT(BEFORE_RETURN),
	ACTION_BIT(BEFORE_DEMOTION),
	ACTION_BIT(BEFORE_PROMOTION),
	ACTION_BIT(BEFORE_STOP),
	ACTION_BIT(AFTER_CHANGE),
	PROBES = PROBE | CHECK,
	MONITORS = MONITOR | PROBES,
	NEXT = 0,
	END = AGENT_ROW_END,
};

// clang-format off
#define IF(...) { __VA_ARGS__ }
#define ALWAYS { AGENT_NO_FACT }
#define THEN(number, then) ((then) != NEXT ? (then) : (number) + 1)
#define ROW(number, actions, states, facts, step, then) \
	{ number, actions, states, facts, THEN(number, then), .text = NULL },
#define LOG(number, actions, states, facts, step, then, to, ...) \
	{ number, actions, states, facts, THEN(number, then), .text = __VA_ARGS__ },
#define JOURNAL(kind) .recovery = VOUCH_RECOVERY_##kind
// clang-format on

const struct agent_row agent_rows[] = {
#include "resource/machine/rows.h"
};
const size_t agent_row_count = VOUCH_COUNT(agent_rows);

enum agent_state agent_state_of(enum vouch_run_state server, int is_unopened,
				int is_down, int is_promoted)
{
	switch (server) {
	case VOUCH_RUN_STOPPED:
		return is_down ? AGENT_HELD : AGENT_STOPPED;
	case VOUCH_RUN_CRASHED:
		return is_down ? AGENT_HELD : AGENT_CRASHED;
	case VOUCH_RUN_STARTING:
		return AGENT_REPLAYING;
	case VOUCH_RUN_STANDBY:
		return is_unopened ? AGENT_UNOPENED : AGENT_STANDBY;
	case VOUCH_RUN_CLOSED:
		return AGENT_DIVERGED;
	case VOUCH_RUN_WRITABLE:
		return is_promoted ? AGENT_PRIMARY : AGENT_UNPROMOTED;
	default:
		return is_down ? AGENT_HELD : AGENT_UNRESPONSIVE;
	}
}

/* AGENT_FINISH means that the row does not match. */
static struct agent_decision row_match(const struct agent_row *row,
				       const struct agent_observation *seen)
{
	const struct agent_decision no = { .next = AGENT_FINISH };

	if (row->number < seen->from || !(row->actions & 1U << seen->action) ||
	    (seen->has_failed && row->facts[0] != has_failed))
		return no;
	if (row->states != UNOBSERVED && seen->state == AGENT_UNOBSERVED)
		return (struct agent_decision){ .next = AGENT_OBSERVE_STATE };
	if (row->states != UNOBSERVED && !(row->states & 1U << seen->state))
		return no;
	for (int i = 0; i < AGENT_ROW_FACTS && row->facts[i] != 0; i++) {
		const int is_required = row->facts[i] > 0;
		const enum agent_fact fact = (enum agent_fact)(
			is_required ? row->facts[i] : -row->facts[i]);

		if (seen->facts[fact] == VOUCH_UNKNOWN)
			return (struct agent_decision){ AGENT_OBSERVE_FACT,
							fact, row };
		if ((seen->facts[fact] == VOUCH_YES) != is_required)
			return no;
	}
	return (struct agent_decision){ .next = AGENT_TAKE_STEP, .row = row };
}

struct agent_decision agent_decide(const struct agent_observation *seen)
{
	struct agent_decision decision = { .next = AGENT_FINISH };

	for (size_t i = 0; i < agent_row_count && decision.next == AGENT_FINISH;
	     i++)
		decision = row_match(&agent_rows[i], seen);
	return decision;
}

#define FORGET(fact) seen->facts[fact] = VOUCH_UNKNOWN;
#define KEEP(fact)

void agent_advance(struct agent_observation *seen, const struct agent_row *row)
{
	seen->from = row->then;
	AGENT_FACTS(FORGET, KEEP)
}
