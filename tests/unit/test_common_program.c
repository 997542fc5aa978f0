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

/* --- descendants --- */

/* The scripts below write the id of each process that they leave. */
#define ESCAPES                                                                \
	"timeout 1h sh -c 'echo $$; exec sleep 60' & "                         \
	"(setsid sh -c 'trap \"\" TERM; echo $$; exec sleep 60' &); "          \
	"sh -c 'echo $$; kill -STOP $$' & "
enum { ESCAPED = 3 };

static pid_t script_start(struct vouch_program program, const char *script,
			  const char *argument)
{
	pid_t child;

	program.argv = VOUCH_LIST("/bin/sh", "-c", script, "sh", argument);
	return vouch__program_start(&program, &child) == 0 ? child : -1;
}

static void ids_read(int ends[2], pid_t *ids, int count)
{
	FILE *in = fdopen(ends[0], "r");

	(void)close(ends[1]);
	for (int i = 0; i < count; i++)
		assert_int_equal(fscanf(in, "%d", &ids[i]), 1);
	(void)fclose(in);
}

/* A zombie would count as a process. */
static void all_are_gone(const pid_t *ids, int count)
{
	for (int i = 0; i < count; i++)
		assert_int_not_equal(kill(ids[i], 0), 0);
}

static void nothing_survives_the_exit_or_the_deadline(void **state)
{
	(void)state;
	for (int is_late = 0; is_late < 2; is_late++) {
		pid_t child, ids[ESCAPED];
		int ends[2], input[2], status;

		assert_int_equal(pipe(ends), 0);
		assert_int_equal(pipe(input), 0);
		child = script_start(
			(struct vouch_program){ .input = input[0],
						.output = ends[1] },
			ESCAPES "read line; exit 3", NULL);
		ids_read(ends, ids, ESCAPED);
		if (!is_late)
			assert_int_equal(write(input[1], "\n", 1), 1);
		status = vouch__program_end(
			child, vouch__deadline_in(is_late ? 0 : 20000));
		assert_int_equal(status, is_late ? SIGKILL : W_EXITCODE(3, 0));
		all_are_gone(ids, ESCAPED);
		assert_int_equal(close(input[0]) || close(input[1]), 0);
	}
}

/* The program's caller is a fork of the command, as the engine's child is. */
static pid_t command_start(struct vouch_program program, const char *script,
			   const char *argument)
{
	const pid_t command = vouch__fork_lasting();

	if (command != 0)
		return command;
	(void)setpgid(0, 0);
	vouch__signals_reset();
	if (vouch__fork() == 0)
		(void)script_start(program, script, argument);
	for (;;)
		(void)pause();
}

static void next_command_begin(void)
{
	const struct vouch_deadline deadline = vouch__deadline_in(20000);

	while (vouch__reaper_find_abandoned())
		assert_true(vouch__wait(deadline, 10));
}

/* Pacemaker's executor kills the whole process group of an agent. */
static void nothing_survives_the_caller(void **state)
{
	static const int numbers[] = { SIGINT, SIGTERM, SIGHUP, SIGKILL,
				       -SIGKILL };

	(void)state;
	VOUCH_EACH (number, numbers, VOUCH_COUNT(numbers)) {
		pid_t command, ids[ESCAPED];
		int ends[2];

		assert_int_equal(pipe(ends), 0);
		command = command_start(
			(struct vouch_program){
				.output = ends[1],
				.dies_by = *number == SIGINT ? SIGTERM : 0 },
			ESCAPES "sleep 60", NULL);
		ids_read(ends, ids, ESCAPED);
		assert_int_equal(
			kill(*number < 0 ? -command : command, abs(*number)),
			0);
		assert_int_equal(vouch__program_await(command), abs(*number));
		next_command_begin();
		all_are_gone(ids, ESCAPED);
	}
}

static void a_program_without_a_reaper_dies_with_the_caller(void **state)
{
	const struct vouch_deadline deadline = vouch__deadline_in(20000);
	pid_t command, program;
	int ends[2];

	(void)state;
	assert_int_equal(pipe(ends), 0);
	command = command_start(
		(struct vouch_program){ .output = ends[1],
					.remains = VOUCH_NEVER_FORKS },
		"echo $$; exec sleep 60", NULL);
	ids_read(ends, &program, 1);
	assert_int_equal(kill(command, SIGKILL), 0);
	assert_int_equal(vouch__program_await(command), SIGKILL);
	while (!vouch__program_has_ended(program))
		assert_true(vouch__wait(deadline, 10));
}

/* An overloaded machine may not run the reaper until its patience has ended. */
static void a_delayed_reaper_still_kills(void **state)
{
	pid_t child, left;
	int ends[2];

	(void)state;
	assert_int_equal(pipe(ends), 0);
	child = script_start(
		(struct vouch_program){ .output = ends[1], .dies_by = SIGTERM },
		"trap 'kill -STOP $PPID; sleep 2.1; kill -CONT $PPID' TERM; "
		"echo $$; for i in 1 2 3; do sleep 20 & wait; done",
		NULL);
	ids_read(ends, &left, 1);
	assert_int_equal(kill(child, SIGTERM), 0);
	assert_int_equal(vouch__program_await(child), SIGKILL);
	all_are_gone(&left, 1);
}

/* A script named postgres stands for a server. It notes a fast shutdown. */
static void a_server_is_shut_down_or_stays(void **state)
{
	static const char script[] =
		"printf '#!/bin/bash\\ntrap \"kill \\$!; rm $0; exit\" INT\\n"
		"sleep 60 & echo $$; wait\\n' >$1; chmod +x $1; "
		"sleep 60 & echo $!; setsid -f $1; wait";
	char directory[] = "/tmp/vouch-test-XXXXXX", path[64];

	(void)state;
	assert_non_null(mkdtemp(directory));
	VOUCH_PRINT(path, "%s/postgres", directory);
	for (int remains = 0; remains <= VOUCH_LEAVES_DAEMONS; remains++) {
		pid_t child, ids[2];
		int ends[2];

		assert_int_equal(pipe(ends), 0);
		child = script_start(
			(struct vouch_program){
				.output = ends[1],
				.remains = (enum vouch_remains)remains },
			script, path);
		ids_read(ends, ids, 2);
		(void)vouch__program_end(child, vouch__deadline_in(0));
		all_are_gone(ids, 1);
		assert_int_equal(kill(-ids[1], SIGKILL) == 0,
				 remains != VOUCH_LEAVES_NOTHING);
		assert_int_equal(unlink(path) == 0,
				 remains != VOUCH_LEAVES_NOTHING);
	}
	assert_int_equal(rmdir(directory), 0);
}

static void a_resource_agent_may_leave_a_daemon(void **state)
{
	pid_t child, daemon;
	int ends[2];

	(void)state;
	assert_int_equal(pipe(ends), 0);
	child = script_start(
		(struct vouch_program){ .output = ends[1],
					.remains = VOUCH_LEAVES_DAEMONS },
		"sleep 60 & echo $!", NULL);
	ids_read(ends, &daemon, 1);
	assert_int_equal(vouch__program_await(child), 0);
	assert_false(vouch__program_has_ended(daemon));
	assert_int_equal(kill(daemon, SIGKILL), 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(nothing_of_the_callers_is_handed_on),
		cmocka_unit_test(a_caller_may_have_no_standard_streams),
		cmocka_unit_test(what_cannot_be_executed_is_reported),
		cmocka_unit_test(one_that_is_late_is_ended_with_its_group),
		cmocka_unit_test(nothing_survives_the_exit_or_the_deadline),
		cmocka_unit_test(nothing_survives_the_caller),
		cmocka_unit_test(
			a_program_without_a_reaper_dies_with_the_caller),
		cmocka_unit_test(a_delayed_reaper_still_kills),
		cmocka_unit_test(a_server_is_shut_down_or_stays),
		cmocka_unit_test(a_resource_agent_may_leave_a_daemon),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
