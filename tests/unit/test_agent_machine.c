/* SPDX-License-Identifier: GPL-2.0-or-later */
/* These tests walk the table of transitions with random facts and failing
 * steps, for every action in every state (P6-A1, P6-A3, P6-F3). */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "resource/machine/node_machine.h"

#define ROW(number, actions, states, facts, step, ...) #step,
#define LOG ROW
static const char *const steps[] = {
#include "resource/machine/rows.h"
};

enum { WALKS = 600 };

struct walk {
	enum agent_action action;
	enum agent_state state;
	char taken[4096]; /* " step step! step ", where one has failed */
	uint8_t was_true[AGENT_FACT_COUNT];
};

static int reached[VOUCH_COUNT(steps)];

static void walk_run(struct walk *walk, unsigned int *seed)
{
	struct agent_observation seen = { .action = walk->action };
	struct agent_decision decision;

	(void)strcpy(walk->taken, " ");
	while ((decision = agent_decide(&seen)).next != AGENT_FINISH) {
		if (decision.next == AGENT_OBSERVE_STATE) {
			seen.state = walk->state;
		} else if (decision.next == AGENT_OBSERVE_FACT) {
			const int holds = decision.fact == AGENT_FACT_has_failed
						  ? seen.has_failed
						  : rand_r(seed) % 3 == 0;

			seen.facts[decision.fact] =
				holds ? VOUCH_YES : VOUCH_NO;
			walk->was_true[decision.fact] |= holds != 0;
		} else {
			const int fails = rand_r(seed) % 50 == 0;

			reached[decision.row - agent_rows] = 1;
			vouch__append(walk->taken, sizeof(walk->taken), "",
				      "%s%s ", steps[decision.row - agent_rows],
				      fails ? "!" : "");
			seen.has_failed |= fails;
			agent_advance(&seen, decision.row);
		}
	}
}

static int has(const struct walk *walk, const char *text)
{
	return strstr(walk->taken, text) != NULL;
}

static int is_before(const struct walk *walk, const char *first,
		     const char *then)
{
	const char *earlier = strstr(walk->taken, first),
		   *later = strstr(walk->taken, then);

	return !later || (earlier && earlier < later);
}

static int has_reason_to_fail(const struct walk *walk)
{
	static const enum agent_fact reasons[] = {
		AGENT_FACT_stays_halted,	  AGENT_FACT_was_replaced,
		AGENT_FACT_is_unverified,	  AGENT_FACT_could_restart,
		AGENT_FACT_has_other_incarnation,
	};

	VOUCH_EACH (reason, reasons, VOUCH_COUNT(reasons))
		if (walk->was_true[*reason])
			return 1;
	return 0;
}

/* Returns the rule that the walk breaks, or NULL. */
static const char *violation_of(const struct walk *walk)
{
	const int is_monitor = walk->action <= AGENT_CHECK;
	const int is_complete = !has(walk, "!") && !has(walk, "root_report");

	if (has(walk, "promotion_decide") && walk->action != AGENT_PROMOTE)
		return "only a promote action promotes";
	if (has(walk, "promotion_decide promotion_decide"))
		return "an action makes one attempt";
	if (!is_before(walk, " server_stop ", "authority_end") ||
	    !is_before(walk, " server_stop ", "stopped_publish"))
		return "only a stopped server is sealed or published";
	if (!is_before(walk, "unenforced_disown ", " server_stop"))
		return "the contract is checked before a stop";
	if (walk->action == AGENT_START &&
	    !is_before(walk, "stopped_withdraw ", "server_start"))
		return "the final WAL position is withdrawn before a start";
	if (!is_before(walk, "verdict_reassess ", "retry_offer") ||
	    !is_before(walk, "veto_record ", "pass_on_request") ||
	    !is_before(walk, "veto_record ", "recheck_request"))
		return "a veto is recorded and reassessed before a retry";
	if (has(walk, "contract_adopt") &&
	    !walk->was_true[AGENT_FACT_has_active_module])
		return "only the server module applies a contract live";
	if (has(walk, "contract_adopt") && has(walk, "settings_restart"))
		return "a standby with the module keeps running";
	if (has(walk, "early_lowering") &&
	    (walk->action != AGENT_BEFORE_STOP || walk->state != AGENT_PRIMARY))
		return "only a primary lowers the contract before a stop";
	if (walk->action == AGENT_STOP && is_complete && !has(walk, "_stop ") &&
	    !walk->was_true[AGENT_FACT_is_stopped_for_return])
		return "a stop stops the server";
	if (is_monitor && walk->state == AGENT_PRIMARY &&
	    (has(walk, "start") || has(walk, "_stop") || has(walk, "reads_") ||
	     (has(walk, "_fail") && !has_reason_to_fail(walk))))
		return "a monitor leaves a healthy primary running";
	if (is_monitor && walk->state == AGENT_UNPROMOTED && is_complete &&
	    !has(walk, "_fail") && !has(walk, "retry_report") &&
	    !walk->was_true[AGENT_FACT_is_unadopted] &&
	    !walk->was_true[AGENT_FACT_has_lost_records])
		return "a monitor fails a server that writes without a "
		       "promotion";
	return NULL;
}

static void every_walk_is_safe_and_every_row_is_reached(void **unused)
{
	unsigned int seed = 83;

	(void)unused;
	for (unsigned int i = 0;
	     i < WALKS * AGENT_ACTION_COUNT * (AGENT_STATE_COUNT - 1); i++) {
		/* These two actions have the longest paths. */
		const int is_long = i % AGENT_ACTION_COUNT == AGENT_MONITOR ||
				    i % AGENT_ACTION_COUNT == AGENT_PROMOTE;

		for (int more = is_long ? 30 : 1; more > 0; more--) {
			struct walk walk = {
				.action = i % AGENT_ACTION_COUNT,
				.state = 1 + i / AGENT_ACTION_COUNT %
						     (AGENT_STATE_COUNT - 1),
			};

			walk_run(&walk, &seed);
			if (violation_of(&walk))
				fail_msg("%s:%s", violation_of(&walk),
					 walk.taken);
		}
	}
	for (size_t i = 0; i < agent_row_count; i++)
		if (!reached[i])
			fail_msg("row %d is never taken", agent_rows[i].number);
}

static int exists(int number)
{
	VOUCH_EACH (row, agent_rows, agent_row_count)
		if (row->number == number)
			return 1;
	return number == AGENT_ROW_END;
}

static void rows_lead_forward_and_name_their_invariant(void **unused)
{
	(void)unused;
	VOUCH_EACH (row, agent_rows, agent_row_count) {
		assert_true(row == agent_rows || row[-1].number < row->number);
		assert_true(row->then > row->number);
		assert_true(row->then == row->number + 1 || exists(row->then));
		assert_true(!row->text || strstr(row->text, "(P6-"));
	}
}

static void an_unknown_server_is_not_stopped(void **unused)
{
	(void)unused;
	assert_int_equal(agent_state_of(VOUCH_RUN_UNKNOWN, 0, 0, 1),
			 AGENT_UNRESPONSIVE);
	assert_int_equal(agent_state_of(VOUCH_RUN_WRITABLE, 0, 1, 0),
			 AGENT_UNPROMOTED);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(every_walk_is_safe_and_every_row_is_reached),
		cmocka_unit_test(rows_lead_forward_and_name_their_invariant),
		cmocka_unit_test(an_unknown_server_is_not_stopped),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
