/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Another program gets what it is given and nothing else, and does not outlast
 * its deadline. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include "common/program.h"

enum { OPEN = 100, TEXT_SIZE = 1024 };

/* Returns the output of a shell command, which must succeed. */
static void says(const char *command, const char *const *changes,
		 char text[TEXT_SIZE])
{
	const char *const argv[] = { "/bin/sh", "-c", command, NULL };
	struct vouch_program program = { .argv = argv, .changes = changes };
	pid_t child;

	program.output = memfd_create("said", MFD_CLOEXEC);
	assert_true(program.output > 0);
	assert_int_equal(vouch__program_start(&program, &child), 0);
	assert_int_equal(vouch__program_await(child), 0);
	memset(text, 0, TEXT_SIZE);
	assert_true(pread(program.output, text, TEXT_SIZE - 1, 0) >= 0);
	assert_int_equal(close(program.output), 0);
}

static void nothing_of_the_callers_is_handed_on(void **state)
{
	static const char *const changes[] = { "VOUCH_OWN", "VOUCH_NEW=1",
					       NULL };
	char text[TEXT_SIZE];

	(void)state;
	assert_int_equal(dup2(1, OPEN), OPEN);
	assert_int_equal(setenv("VOUCH_OWN", "secret", 1), 0);
	assert_int_equal(setenv("VOUCH_KEPT", "2", 1), 0);
	says("echo \"$VOUCH_OWN$VOUCH_KEPT$LC_ALL\"; "
	     "[ ! -e /proc/$$/fd/100 ] && readlink /proc/$$/fd/0 /proc/$$/fd/2",
	     NULL, text);
	assert_string_equal(text, "C\n/dev/null\n/dev/null\n");
	says("echo \"$VOUCH_OWN,$VOUCH_KEPT,$VOUCH_NEW\"", changes, text);
	assert_string_equal(text, ",2,1\n");
	assert_int_equal(close(OPEN), 0);
}

static int start_without_streams(void)
{
	const char *const argv[] = { "/bin/sh", "-c", "echo heard", NULL };
	struct vouch_program program = { .argv = argv };
	char text[8] = "";
	int said = fcntl(memfd_create("said", MFD_CLOEXEC), F_DUPFD, OPEN);
	pid_t child;

	(void)close_range(0, OPEN - 1, 0);
	(void)!dup(said);
	program.output = dup(said); /* which is 1 */
	return vouch__program_start(&program, &child) == 0 &&
	       vouch__program_await(child) == 0 &&
	       pread(said, text, sizeof(text) - 1, 0) == 6 &&
	       strcmp(text, "heard\n") == 0;
}

static void a_caller_may_have_no_standard_streams(void **state)
{
	pid_t child = fork();

	(void)state;
	if (child == 0)
		_exit(start_without_streams() ? 0 : 1);
	assert_int_equal(vouch__program_await(child), 0);
}

static void what_cannot_be_executed_is_reported(void **state)
{
	const char *const argv[] = { "/nowhere/to/be/found", NULL };
	struct vouch_program program = { .argv = argv };
	pid_t child;
	int status;

	(void)state;
	assert_int_equal(vouch__program_start(&program, &child), ENOENT);
	assert_int_equal(child, -1);
	program.exit_unable = 5;
	assert_int_equal(vouch__program_start(&program, &child), 0);
	status = vouch__program_await(child);
	assert_true(WIFEXITED(status));
	assert_int_equal(WEXITSTATUS(status), 5);
}

/* P6-F1: what is not done in time is no success, and does not go on. */
static void one_that_is_late_is_ended_with_its_group(void **state)
{
	const char *const argv[] = { "/bin/sh", "-c", "sleep 60; true", NULL };
	const struct vouch_program program = { .argv = argv, .has_session = 1 };
	pid_t child;
	int status;

	(void)state;
	assert_int_equal(vouch__program_start(&program, &child), 0);
	status = vouch__program_end(child, vouch__deadline_in(100));
	assert_true(WIFSIGNALED(status));
	assert_int_equal(WTERMSIG(status), SIGKILL);
	for (int i = 0; i < 500 && kill(-child, 0) == 0; i++)
		(void)usleep(10000); /* until init has collected it */
	assert_int_not_equal(kill(-child, 0), 0);
	assert_int_equal(vouch__program_end(child, vouch__deadline_in(0)), -1);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(nothing_of_the_callers_is_handed_on),
		cmocka_unit_test(a_caller_may_have_no_standard_streams),
		cmocka_unit_test(what_cannot_be_executed_is_reported),
		cmocka_unit_test(one_that_is_late_is_ended_with_its_group),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
