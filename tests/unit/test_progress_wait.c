/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A command waits while Pacemaker makes progress, and no longer. The tests move
 * the deadlines instead of waiting for them. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "commands/progress_wait.h"

enum { MINUTE_MS = 60000, LIMIT_MINUTES = 60 };

static struct pacemaker {
	enum vouch_error_code code;
	uint8_t is_pending;
	uint64_t done_s;
	int queries;
} pacemaker;

static enum vouch_error_code observe(struct vouch_cluster *cluster,
				     struct vouch_deadline deadline,
				     struct vouch_resource_state *state,
				     struct vouch_error *error)
{
	(void)cluster, (void)error;
	assert_true(vouch__deadline_left_ms(deadline) > 0);
	state->is_pending = pacemaker.is_pending;
	state->done_s = pacemaker.done_s;
	pacemaker.queries++;
	return pacemaker.code;
}

/* Returns how many minutes a wait lasts, if an operation succeeds in each of
 * the first `busy` minutes. A `timeout` of 0 means no --timeout. */
static int minutes_waited(struct pacemaker initial, int busy, int timeout)
{
	static const struct vouch_cluster_ops ops = { .resource_observe =
							      observe };
	static struct vouch_context context = {
		.cluster_ops = &ops,
		.cluster = (struct vouch_cluster *)&pacemaker,
	};
	static struct vouch_call call;
	struct vouch_progress_wait wait;
	int minutes = 0;

	pacemaker = initial;
	call.timeout_given = timeout != 0;
	call.timeout_ms = timeout * MINUTE_MS;
	wait = vouch__progress_wait_begin(&call, &context,
					  LIMIT_MINUTES * MINUTE_MS);
	while (vouch__progress_wait(&wait, 0)) {
		pacemaker.done_s += minutes++ < busy;
		wait.deadline.at_ms -= MINUTE_MS;
		wait.latest.at_ms -= MINUTE_MS;
		wait.next_check.at_ms -= MINUTE_MS;
	}
	return minutes;
}

static const struct pacemaker idle = { .code = VOUCH_OK, .done_s = 7 };
static const struct pacemaker running = { .code = VOUCH_OK, .is_pending = 1 };
static const struct pacemaker failing = { .code = VOUCH_E_TIMEOUT,
					  .is_pending = 1 };

static void an_idle_cluster_gets_the_limit(void **state)
{
	(void)state;
	assert_int_equal(minutes_waited(idle, 0, 0), LIMIT_MINUTES);
	assert_int_equal(pacemaker.queries, 4);
}

static void the_limit_counts_from_the_last_operation(void **state)
{
	(void)state;
	assert_int_equal(minutes_waited(idle, 150, 0), 150 + LIMIT_MINUTES);
}

static void endless_operations_end_the_wait(void **state)
{
	(void)state;
	assert_int_equal(minutes_waited(running, 0, 0), 10 * LIMIT_MINUTES);
	assert_int_equal(minutes_waited(idle, 9999, 0), 10 * LIMIT_MINUTES);
}

static void a_failed_query_is_no_progress(void **state)
{
	(void)state;
	assert_int_equal(minutes_waited(failing, 150, 0), LIMIT_MINUTES);
}

static void a_given_timeout_is_exact(void **state)
{
	(void)state;
	assert_int_equal(minutes_waited(running, 0, 20), 20);
	assert_int_equal(minutes_waited(idle, 30, 900), 900);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(an_idle_cluster_gets_the_limit),
		cmocka_unit_test(the_limit_counts_from_the_last_operation),
		cmocka_unit_test(endless_operations_end_the_wait),
		cmocka_unit_test(a_failed_query_is_no_progress),
		cmocka_unit_test(a_given_timeout_is_exact),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
