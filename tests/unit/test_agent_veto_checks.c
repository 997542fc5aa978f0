/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A vetoed standby checks again by itself (P6-F3). The system log must show
 * what the agent does, and which parameter or change is the cause. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <stdio.h>
#include <string.h>

#include "resource/veto_checks.h"
#include "authority/promotion.h"
#include "tests/unit/engine_fixture.h"

static char said[1024], reason[VOUCH_TEXT_SIZE];

__typeof__(agent_log) __wrap_agent_log;
void __wrap_agent_log(const char *text)
{
	(void)snprintf(said, sizeof(said), "%s", text);
}

enum vouch_decision __wrap_vouch__check(struct vouch_context *,
					const struct vouch_attempt *,
					struct vouch_deadline,
					struct vouch_attempt_result *,
					struct vouch_error *);
enum vouch_decision __wrap_vouch__check(struct vouch_context *context,
					const struct vouch_attempt *attempt,
					struct vouch_deadline deadline,
					struct vouch_attempt_result *result,
					struct vouch_error *error)
{
	(void)context, (void)deadline, (void)result, (void)error;
	(void)snprintf(reason, sizeof(reason), "%s", attempt->reason);
	return VOUCH_PERMITTED;
}

/* --- failures that are over --- */

static struct vouch_cluster_node seen;
static char forgotten[VOUCH_NAME_SIZE];
static enum vouch_answer in_recovery;

static enum vouch_error_code nodes_observe(struct vouch_cluster *cluster,
					   struct vouch_deadline deadline,
					   struct vouch_cluster_node *nodes,
					   uint32_t *count,
					   struct vouch_error *error)
{
	(void)cluster, (void)deadline, (void)error;
	nodes[0] = seen;
	*count = 1;
	return VOUCH_OK;
}

static enum vouch_error_code refusal_forget(struct vouch_cluster *cluster,
					    struct vouch_deadline deadline,
					    const char *node,
					    struct vouch_error *error)
{
	(void)cluster, (void)deadline, (void)error;
	(void)snprintf(forgotten, sizeof(forgotten), "%s", node);
	return VOUCH_OK;
}

static enum vouch_error_code probe(const struct vouch_config *config,
				   const struct vouch_member *member,
				   struct vouch_deadline deadline,
				   struct vouch_probe *found,
				   struct vouch_error *error)
{
	(void)config, (void)member, (void)deadline;
	if (in_recovery == VOUCH_UNKNOWN)
		return vouch__error_set(error, VOUCH_E_ENGINE, "no answer");
	found->in_recovery = in_recovery;
	return VOUCH_OK;
}

/* What is forgotten of n2, whose newest operation and score these are; "":
 * nothing. */
static const char *forgotten_of(enum vouch_operation last, uint32_t result,
				int score)
{
	static const struct vouch_cluster_ops ops = {
		.nodes_observe = nodes_observe, .refusal_forget = refusal_forget
	};
	static const struct vouch_engine engine = { ENGINE_REAL_ENTRIES,
						    .probe = probe };
	static struct vouch_cluster *some = (struct vouch_cluster *)&ops;
	struct vouch_context context = { .cluster = some, .cluster_ops = &ops };
	static struct agent agent;

	agent.engine = &engine;
	agent.config.member_count = 1;
	(void)snprintf(agent.config.members[0].name, VOUCH_NAME_SIZE, "n2");
	(void)snprintf(seen.name, VOUCH_NAME_SIZE, "n2");
	seen.operations.last = last;
	seen.operations.last_result = result;
	seen.score = score;
	forgotten[0] = '\0';
	veto_past_forget(&context, &agent);
	return forgotten;
}

static void a_failure_is_forgotten_once_it_is_over(void **state)
{
	(void)state;
	seen.online = VOUCH_YES;
	seen.operations.condition = VOUCH_PRESENT;
	seen.operations.in_flight = VOUCH_NO;
	seen.promotion_failed = 1;
	in_recovery = VOUCH_YES;
	assert_string_equal(
		forgotten_of(VOUCH_OP_DEMOTE, VOUCH_RESULT_OK, 1005), "n2");
	/* It is refused still, or does not run. */
	assert_string_equal(
		forgotten_of(VOUCH_OP_START, VOUCH_RESULT_OK, -1000000), "");
	assert_string_equal(forgotten_of(VOUCH_OP_STOP, VOUCH_RESULT_OK, 0),
			    "");
	/* One veto stays one attempt, and one agent that was killed, too. */
	assert_string_equal(
		forgotten_of(VOUCH_OP_PROMOTE, VOUCH_RESULT_FAILED, 1000), "");
	in_recovery = VOUCH_UNKNOWN;
	assert_string_equal(
		forgotten_of(VOUCH_OP_PROMOTE, VOUCH_RESULT_FAILED, 1000), "");
	/* Authority had moved before the action failed. */
	in_recovery = VOUCH_NO;
	assert_string_equal(
		forgotten_of(VOUCH_OP_PROMOTE, VOUCH_RESULT_FAILED, 1000),
		"n2");
	seen.operations.in_flight = VOUCH_YES;
	assert_string_equal(
		forgotten_of(VOUCH_OP_PROMOTE, VOUCH_RESULT_FAILED, 1000), "");
	seen.operations.in_flight = VOUCH_NO;
	seen.promotion_failed = 0;
	assert_string_equal(
		forgotten_of(VOUCH_OP_DEMOTE, VOUCH_RESULT_OK, 1005), "");
}

/* --- the messages --------------------------------------------------------- */

static void the_request_says_who_asks_and_why(void **state)
{
	struct vouch_context context = { 0 };
	static struct agent agent;
	char better[VOUCH_NAME_SIZE];

	(void)state;
	assert_true(veto_reassess(&context, &agent, better));
	assert_null(strstr(reason, "after_veto"));
	assert_non_null(strstr(reason, "check by the agent whether this "
				       "standby can now be promoted"));
	assert_non_null(strstr(reason, "vetoed or failed"));
}

static void what_follows_is_said_with_its_cause(void **state)
{
	static struct agent agent;

	(void)state;
	agent.config.retry_after_veto = 1;
	agent_log(veto_again_text(&agent));
	assert_non_null(strstr(said, "would now be permitted"));
	assert_non_null(strstr(said, "The agent lets Pacemaker retry"));
	assert_non_null(strstr(said, "after_veto=retry"));
	agent.config.retry_after_veto = 0;
	agent_log(veto_again_text(&agent));
	assert_non_null(strstr(said, "The agent lets Pacemaker retry"));
	assert_null(strstr(said, "after_veto"));
	assert_non_null(strstr(said, "the cause of the veto was temporary"));
}

/* n1 was the primary and is off, n2 was refused, and n3 is the other standby.
 */
static void a_standby_that_is_away_is_awaited(void **state)
{
	static struct vouch_evidence evidence = {
		.request.candidate = 1,
		.node_count = 3,
		.grant_count = 2,
		.grants = { { .epoch = 4, .holder = 0 },
			    { .epoch = 3, .holder = 2 } },
	};

	(void)state;
	evidence.nodes[0].online = VOUCH_NO;
	evidence.nodes[0].probe.condition = VOUCH_ABSENT;
	evidence.nodes[2].probe.condition = VOUCH_PRESENT;
	assert_false(veto_awaits_member(&evidence));
	evidence.nodes[2].probe.condition = VOUCH_ABSENT;
	evidence.nodes[2].stopped.condition = VOUCH_PRESENT;
	assert_true(veto_awaits_member(&evidence));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_standby_that_is_away_is_awaited),
		cmocka_unit_test(a_failure_is_forgotten_once_it_is_over),
		cmocka_unit_test(the_request_says_who_asks_and_why),
		cmocka_unit_test(what_follows_is_said_with_its_cause),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
