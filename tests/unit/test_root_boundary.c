/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Root acts on nothing that the database's user can write. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <fcntl.h>
#include <sys/prctl.h>
#include <sys/stat.h>

#include "common/file_system.h"
#include "common/privilege.h"
#include "common/program.h"
#include "engines/postgresql/files/ownership.h"
#include "engines/postgresql/inventory/inventory.h"
#include "engines/postgresql/server/process.h"
#include "engines/postgresql/server/server.h"
#include "tests/unit/root_fixture.h"

WRAPPED(vouch__program_start);
WRAPPED(vouch__short_of_process);
WRAPPED(vouch__pg_processes_observe);

enum { OTHER_GROUP = 12345 };

static int has_service;
static char command[256];

enum vouch_error_code
__wrap_vouch__pg_processes_observe(const struct vouch_config *of,
				   struct vouch_pg_processes *processes,
				   struct vouch_error *error)
{
	processes->postmaster = getpid();
	return has_service ? VOUCH_OK
			   : __real_vouch__pg_processes_observe(of, processes,
								error);
}

size_t __wrap_vouch__short_of_process(pid_t process, const char *name,
				      char *text, size_t size)
{
	if (has_service && strcmp(name, "cgroup") == 0)
		return (size_t)snprintf(text, size, "0::/--marker.service\n");
	return __real_vouch__short_of_process(process, name, text, size);
}

int __wrap_vouch__program_start(const struct vouch_program *program,
				pid_t *child)
{
	if (!has_service)
		return __real_vouch__program_start(program, child);
	for (size_t i = 0; program->argv[i]; i++)
		vouch__append(command, sizeof(command), " ", "%s",
			      program->argv[i]);
	return ENOENT;
}

static struct stat given(const char *ownership)
{
	struct vouch_error error;
	struct stat seen;

	assert_int_equal(close(creat("file", 0600)), 0);
	assert_int_equal(
		vouch__pg_ownership_set(&config, "file", ownership, &error),
		VOUCH_OK);
	assert_int_equal(stat("file", &seen) || unlink("file"), 0);
	return seen;
}

static void no_file_gets_a_third_owner(void)
{
	assert_int_equal(vouch__privilege_lower(&config, NULL), VOUCH_OK);
	assert_int_equal(given("root:root 0644").st_uid, 0);
	assert_int_equal(given("daemon:root 0644").st_uid, config.uid);
	assert_int_equal(given("nobody:daemon 0644").st_gid, config.gid);
	assert_int_equal(given("nobody:root 0644").st_gid, config.gid);
}

static void a_unit_is_no_option(void)
{
	struct vouch_inventory found = { 0 };

	has_service = 1;
	vouch__managers_find(&config, &found);
	assert_true(vouch__ends_with(command, " -- --marker.service"));
}

/* Looks for servers beside a "postgres" of the same user and another group. */
static enum vouch_answer runs_beside(const char *root)
{
	enum vouch_answer runs;
	int ends[2];
	pid_t other;
	char byte;

	assert_int_equal(vouch__privilege_raise(NULL), VOUCH_OK);
	assert_int_equal(pipe(ends), 0);
	if ((other = fork()) == 0) {
		if (chroot(root) == 0 && setgid(OTHER_GROUP) == 0 &&
		    setuid(config.uid) == 0 && prctl(PR_SET_DUMPABLE, 1) == 0 &&
		    prctl(PR_SET_PDEATHSIG, SIGKILL) == 0 &&
		    prctl(PR_SET_NAME, "postgres") == 0 &&
		    write(ends[1], "", 1) == 1)
			(void)pause();
		_exit(1);
	}
	(void)close(ends[1]);
	assert_int_equal(vouch__privilege_lower(&config, NULL), VOUCH_OK);
	assert_int_equal(read(ends[0], &byte, 1), 1);
	runs = vouch__pg_runs(&config);
	(void)vouch__program_end(other, vouch__deadline_in(0));
	return runs;
}

static void a_server_in_a_chroot_is_not_ours(void)
{
	assert_int_equal(runs_beside(config.pgdata), VOUCH_NO);
	assert_int_equal(runs_beside("/"), VOUCH_UNKNOWN);
}

static int hangs(const void *data, struct vouch_error *error)
{
	(void)data, (void)error;
	return pause();
}

static void each_wait_has_a_deadline(void)
{
	struct vouch_error error;

	assert_int_equal(vouch__program_check(hangs, NULL,
					      vouch__deadline_in(50), &error),
			 VOUCH_UNKNOWN);
	assert_int_equal(
		vouch__pg_tool_run(
			&config,
			VOUCH_LIST("/bin/sh", "-c", "exec sleep 1000 >&- 2>&-"),
			vouch__deadline_in(200), NULL, &error),
		VOUCH_E_TIMEOUT);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(no_file_gets_a_third_owner),
		TEST(a_unit_is_no_option),
		TEST(a_server_in_a_chroot_is_not_ours),
		TEST(each_wait_has_a_deadline),
	};

	return fixture_begin() ||
	       fixture_end(cmocka_run_group_tests(tests, NULL, NULL));
}
