/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A failed hook is reported until its failure is over, and no longer. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include "records/events/hook_results.h"

static struct vouch_hook_results results;
static struct vouch_hooks hooks = { .paths = { "/hooks/a\n", "/hooks/b" } };
static struct vouch_hook_result *const stop = &results.of[VOUCH_BEFORE_STOP];
static struct vouch_hook_result *const promote =
	&results.of[VOUCH_AFTER_PROMOTE];

/* Both hooks have failed in the switchover from epoch 5 to 6. */
static int reset(void **state)
{
	(void)state;
	memset(&results, 0, sizeof(results));
	stop->epoch = results.of[VOUCH_AFTER_STOP].epoch = 5;
	promote->previous_epoch = 5;
	promote->epoch = 6;
	hooks.count = 2;
	return !(vouch__hook_result_set(stop, &hooks) &&
		 vouch__hook_result_set(promote, &hooks));
}

static void assert_left(uint64_t epoch, uint64_t now_s, uint32_t stops,
			uint32_t promotions)
{
	vouch__hook_results_prune(&results, epoch, now_s);
	assert_int_equal(stop->count, stops);
	assert_int_equal(promote->count, promotions);
}

static void a_repetition_ends_only_its_own_report(void **state)
{
	(void)state;
	assert_false(vouch__hook_result_set(promote, &hooks));
	assert_left(6, 0, 2, 2);
	hooks.count = 1;
	assert_true(vouch__hook_result_set(promote, &hooks));
	assert_left(6, 0, 1, 1);
	assert_string_equal(stop->failed[0], "a?");
}

static void only_the_failure_of_a_stop_expires(void **state)
{
	(void)state;
	assert_left(6, 25 * 3600, 0, 2);
}

static void the_next_stop_and_promotion_end_the_reports(void **state)
{
	(void)state;
	results.of[VOUCH_AFTER_STOP].epoch = 6;
	assert_left(6, 0, 0, 2);
	assert_left(7, 0, 0, 0);
}

static void a_failover_ends_the_report_of_a_stop(void **state)
{
	(void)state;
	promote->previous_epoch = promote->epoch++;
	assert_left(7, 0, 0, 2);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup(a_repetition_ends_only_its_own_report,
				       reset),
		cmocka_unit_test_setup(only_the_failure_of_a_stop_expires,
				       reset),
		cmocka_unit_test_setup(
			the_next_stop_and_promotion_end_the_reports, reset),
		cmocka_unit_test_setup(a_failover_ends_the_report_of_a_stop,
				       reset),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
