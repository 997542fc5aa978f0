/* SPDX-License-Identifier: GPL-2.0-or-later */
/* These tests walk the tables of transitions with random facts and failing
 * steps, for every action in every state (P6-A1, P6-A3, P6-F3). */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "resource/machine/node_machine.h"
#include "resource/machine/run.h"

#define ROW(number, actions, from, facts, step, ...) #step,
#define LOG ROW
#define RUN(actions, from, function) #function,
static const char *const steps[] = {
#include "resource/machine/rows.h"
#include "resource/machine/veto_rows.h"
};

enum { WALKS = 300, STATES = 11, ACTIONS = 14, ROWS_MAX = 120 };

struct walk {
	enum agent_action action;
	unsigned int state; /* that an observation finds */
	unsigned int *seed;
	char taken[4096]; /* " step step! step ", where one has failed */
	uint8_t was_true[AGENT_FACT_COUNT];
};

static int reached[VOUCH_COUNT(steps)];

static int holds(void *data, enum agent_fact fact)
{
	struct walk *walk = data;
	const int value =
		fact == AGENT_FACT_has_adopted
			? strstr(walk->taken, "contract_adopt") != NULL
			: rand_r(walk->seed) % 3 == 0;

	walk->was_true[fact] |= value != 0;
	return value;
}

/* Returns one random state of the set. */
static unsigned int state_draw(const struct walk *walk, unsigned int set)
{
	unsigned int state;

	do
		state = 1U << rand_r(walk->seed) % 32;
	while (!(state & set));
	return state;
}

static unsigned int state_after(const struct walk *walk,
				const struct agent_row *row, unsigned int state)
{
	const char *step = steps[row - agent_rows];

	if (strcmp(step, "veto_observe") == 0)
		return state_draw(walk, AGENT_NO_VETO | AGENT_VETOED);
	if (strcmp(step, "promotion_decide") == 0)
		return state_draw(walk, AGENT_PRIMARY | AGENT_FAILED);
	if (state == AGENT_ANY && strstr(step, "_observe"))
		return walk->state;
	if (state >= AGENT_UNCHECKED && row->to)
		return state_draw(walk, row->to);
	return row->to ? row->to : state;
}

static void rows_walk(struct walk *walk, enum agent_action action,
		      unsigned int state)
{
	const struct agent_row *row = agent_rows;

	for (; (row = agent_row_find(row, action, state, holds, walk)); row++) {
		const int fails = rand_r(walk->seed) % 50 == 0;

		reached[row - agent_rows] = 1;
		vouch__append(walk->taken, sizeof(walk->taken), "", "%s%s ",
			      steps[row - agent_rows], fails ? "!" : "");
		if (strcmp(steps[row - agent_rows], "veto_handle") == 0)
			rows_walk(walk, action, AGENT_UNCHECKED);
		state = fails ? AGENT_FAILED : state_after(walk, row, state);
		if (row->is_last)
			return;
	}
}

/* Some actions observe the node before their first row. */
static void walk_run(struct walk *walk)
{
	unsigned int state = AGENT_ANY;

	if (walk->action & (AGENT_DEMOTE | AGENT_PROMOTE | AGENT_BEFORE_STOP))
		state = walk->state;
	else if (walk->action == AGENT_RECHECK)
		state = AGENT_VETOED;
	else if (walk->action == AGENT_PASS_ON)
		state = AGENT_PASSED_ON;
	(void)strcpy(walk->taken, " ");
	rows_walk(walk, walk->action, state);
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
	const int is_monitor = (walk->action & AGENT_MONITORS) != 0;
	const int is_complete = !has(walk, "!") && !has(walk, "root_report");

	if (has(walk, "promotion_decide") && walk->action != AGENT_PROMOTE)
		return "only a promote action promotes";
	if (has(walk, "promotion_decide promotion_decide"))
		return "an action makes one attempt";
	if (!is_before(walk, " server_stop ", "shutdown_record") ||
	    !is_before(walk, " server_stop ", "stopped_publish") ||
	    !is_before(walk, " server_stop ", "stop_finish"))
		return "only a stopped server is sealed or published";
	if (!is_before(walk, "unenforced_disown ", " server_stop"))
		return "the contract is checked before a stop";
	if (walk->action == AGENT_START &&
	    !is_before(walk, "start_observe ", "server_start"))
		return "the final WAL position is withdrawn before a start";
	if (!is_before(walk, "veto_recheck ", "retry_offer") ||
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
	for (unsigned int i = 0; i < WALKS * ACTIONS * STATES; i++) {
		const enum agent_action action = 1U << i % ACTIONS;
		/* These two actions have the longest paths. */
		int more = action & (AGENT_MONITOR | AGENT_PROMOTE) ? 30 : 1;

		while (more-- > 0) {
			struct walk walk = { .action = action,
					     .state = 1U
						      << i / ACTIONS % STATES,
					     .seed = &seed };

			walk_run(&walk);
			if (violation_of(&walk))
				fail_msg("%s:%s", violation_of(&walk),
					 walk.taken);
		}
	}
	for (size_t i = 0; i < agent_row_count; i++)
		if (!reached[i])
			fail_msg("row %d is never taken", agent_rows[i].number);
}

static void rows_are_few_and_have_their_own_numbers(void **unused)
{
	int node_rows = 0;

	(void)unused;
	VOUCH_EACH (row, agent_rows, agent_row_count) {
		const int is_veto_row = row->from >= AGENT_UNCHECKED;

		node_rows += !is_veto_row;
		/* No row mixes the states of the two tables. */
		assert_false(
			(row->from | row->to) &
			(is_veto_row ? AGENT_ANY : ~(AGENT_UNCHECKED - 1U)));
		assert_true(!row->text || strstr(row->text, "(P6-"));
		VOUCH_EACH (other, agent_rows, row - agent_rows)
			assert_true(!row->number ||
				    other->number != row->number);
	}
	assert_in_range(node_rows, 1, ROWS_MAX);
}

static void an_unknown_server_is_not_stopped(void **unused)
{
	(void)unused;
	assert_int_equal(agent_state_of(VOUCH_RUN_UNKNOWN, 0, 0, 1),
			 AGENT_UNRESPONSIVE);
	assert_int_equal(agent_state_of(VOUCH_RUN_WRITABLE, 0, 1, 0),
			 AGENT_UNPROMOTED);
}

/* The error is that a possible suspension could not be recorded (P6-S1). */
static void a_restart_keeps_the_error_of_its_promotion(void **unused)
{
	static struct agent agent;
	static struct vouch_context context = { .config = &agent.config };
	static struct agent_run run = { .agent = &agent, .context = &context };

	(void)unused;
	(void)vouch__error_set(&run.error, VOUCH_E_IO, "unrecorded");
	step_candidate_restart(&run);
	assert_int_equal(run.error.code, VOUCH_E_IO);
	assert_string_equal(run.error.text, "unrecorded");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(every_walk_is_safe_and_every_row_is_reached),
		cmocka_unit_test(rows_are_few_and_have_their_own_numbers),
		cmocka_unit_test(an_unknown_server_is_not_stopped),
		cmocka_unit_test(a_restart_keeps_the_error_of_its_promotion),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
