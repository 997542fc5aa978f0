/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file chooses the next row of the tables. It calls no other function of
 * vouch.
 */
#include "resource/machine/node_machine.h"

#include "records/events/cluster_history.h"

/* The tables use these short names. */
// clang-format off
#define NAME(name, ...) name = AGENT_##name,
#define FACT(name, ...) name = AGENT_FACT_##name,
enum { AGENT_STATES(NAME) AGENT_VETO_STATES(NAME) AGENT_STATE_SETS(NAME) SAME = 0 };
enum { AGENT_ACTIONS(NAME) NAME(MONITORS) PROBES = PROBE | CHECK };
enum { AGENT_FACTS(FACT, FACT, FACT) };
enum { NEXT, END };

#define IF(...) { __VA_ARGS__ }
#define ALWAYS { AGENT_NO_FACT }
#define ROW(number, actions, from, facts, step, to, then) \
	{ number, actions, from, facts, to, then, .text = NULL },
#define LOG(number, actions, from, facts, step, to, then, ...) \
	{ number, actions, from, facts, to, then, .text = __VA_ARGS__ },
#define RUN(actions, from, function) { 0, actions, from, .to = SAME },
#define JOURNAL(kind) .recovery = VOUCH_RECOVERY_##kind
// clang-format on

/* The two tables have no state in common, so only one of them can match. */
const struct agent_row agent_rows[] = {
#include "resource/machine/rows.h"
#include "resource/machine/veto_rows.h"
};
const size_t agent_row_count = VOUCH_COUNT(agent_rows);

unsigned int agent_state_of(enum vouch_run_state server, int is_warm,
			    int is_down, int is_promoted)
{
	switch (server) {
	case VOUCH_RUN_STOPPED:
		return is_down ? HELD : STOPPED;
	case VOUCH_RUN_CRASHED:
		return is_down ? HELD : CRASHED;
	case VOUCH_RUN_STARTING:
		return REPLAYING;
	case VOUCH_RUN_STANDBY:
		return is_warm ? WARM : STANDBY;
	case VOUCH_RUN_CLOSED:
		return DIVERGED;
	case VOUCH_RUN_WRITABLE:
		return is_promoted ? PRIMARY : UNPROMOTED;
	default:
		return is_down ? HELD : UNRESPONSIVE;
	}
}

const struct agent_row *agent_row_find(const struct agent_row *row,
				       enum agent_action action,
				       unsigned int state,
				       int (*holds)(void *, enum agent_fact),
				       void *data)
{
	uint8_t known[AGENT_FACT_COUNT] = { VOUCH_UNKNOWN };

	for (; row < agent_rows + agent_row_count; row++) {
		int matches = (row->actions & action) && !(state & ~row->from);

		VOUCH_EACH (term, row->facts, VOUCH_COUNT(row->facts)) {
			const int fact = *term > 0 ? *term : -*term;

			if (!matches || fact == AGENT_NO_FACT)
				break;
			if (known[fact] == VOUCH_UNKNOWN)
				known[fact] = holds(data, fact) ? VOUCH_YES
								: VOUCH_NO;
			matches = (known[fact] == VOUCH_YES) == (*term > 0);
		}
		if (matches)
			return row;
	}
	return NULL;
}
