/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The inspections of a node never run at the same time, and one that hangs does
 * not block the others for ever (P6-O2). */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <sys/mman.h>
#include <sys/wait.h>

#include "call/turn.h"

static struct vouch_call call;
static uint64_t skipped_ms;

uint64_t __real_vouch__clock_steady_ms(void);
uint64_t __wrap_vouch__clock_steady_ms(void);
uint64_t __wrap_vouch__clock_steady_ms(void)
{
	return __real_vouch__clock_steady_ms() + skipped_ms;
}

static int setup(void **state)
{
	(void)state;
	call = (struct vouch_call){ .timeout_ms = 100, .timeout_given = 1 };
	VOUCH_COPY(call.config.state_dir, "/tmp/vouch-turn-XXXXXX");
	return !mkdtemp(call.config.state_dir);
}

static int teardown(void **state)
{
	(void)state;
	return rmdir(call.config.state_dir);
}

static enum vouch_error_code turn_try(void)
{
	VOUCH_TURN(turn);

	return vouch__turn_take(&call, &turn, VOUCH_IGNORED);
}

static void a_turn_lasts_until_its_end(void **state)
{
	VOUCH_TURN(turn);

	(void)state;
	assert_int_equal(vouch__turn_take(&call, &turn, NULL), VOUCH_OK);
	assert_true(call.config.is_inspection);
	assert_int_equal(turn_try(), VOUCH_E_BUSY);
	vouch__turn_end(&turn);
	assert_int_equal(turn_try(), VOUCH_OK);
}

static void a_turn_that_hangs_expires(void **state)
{
	VOUCH_TURN(hung);
	VOUCH_TURN(next);

	(void)state;
	assert_int_equal(vouch__turn_take(&call, &hung, NULL), VOUCH_OK);
	skipped_ms += VOUCH_TURN_MS;
	assert_int_equal(vouch__turn_take(&call, &next, NULL), VOUCH_OK);
	assert_int_equal(turn_try(), VOUCH_E_BUSY);
}

static void a_missing_directory_blocks_nothing(void **state)
{
	struct vouch_call other = { .config.state_dir = "/nonexistent" };
	VOUCH_TURN(turn);

	(void)state;
	assert_int_equal(vouch__turn_take(&other, &turn, NULL), VOUCH_OK);
}

static int runs_alone(_Atomic int *running)
{
	VOUCH_TURN(turn);
	int is_alone;

	if (vouch__turn_take(&call, &turn, VOUCH_IGNORED) != VOUCH_OK)
		return 0;
	is_alone = ++*running == 1;
	vouch__pause(5);
	return --*running == 0 && is_alone;
}

static void many_processes_run_one_at_a_time(void **state)
{
	enum { PROCESSES = 30 };
	_Atomic int *running =
		mmap(NULL, sizeof(*running), PROT_READ | PROT_WRITE,
		     MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	int status;

	(void)state;
	call.timeout_given = 0;
	for (int i = 0; i < PROCESSES; i++)
		if (fork() == 0)
			_exit(!runs_alone(running));
	for (int i = 0; i < PROCESSES; i++) {
		assert_true(wait(&status) > 0);
		assert_int_equal(status, 0);
	}
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, setup, teardown)
	const struct CMUnitTest tests[] = {
		TEST(a_turn_lasts_until_its_end),
		TEST(a_turn_that_hangs_expires),
		TEST(a_missing_directory_blocks_nothing),
		TEST(many_processes_run_one_at_a_time),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
