/* SPDX-License-Identifier: GPL-2.0-or-later */
/* These tests need root. The database's user is "nobody", the working directory
 * is the data directory, and each test has a process of its own. */
#ifndef VOUCH_TESTS_UNIT_ROOT_FIXTURE_H
#define VOUCH_TESTS_UNIT_ROOT_FIXTURE_H

#include <pwd.h>
#include <sys/wait.h>

#include "common/config.h"

#define WRAPPED(name) __typeof__(name) __real_##name, __wrap_##name

static struct vouch_config config = { .system_user = "nobody",
				      .pgdata = "/tmp/vouch-root-XXXXXX" };

static void run(void **state)
{
	int status;

	if (getuid() != 0)
		skip();
	if (fork() == 0) {
		(void)setenv("CMOCKA_TEST_ABORT", "1", 1);
		(void)alarm(120);
		(*(void (**)(void)) * state)();
		_exit(0);
	}
	assert_true(wait(&status) > 0);
	assert_int_equal(status, 0);
}

#define TEST(function)                                                         \
	{                                                                      \
		.name = #function, .test_func = run,                           \
		.initial_state = (void (*[])(void))                            \
		{                                                              \
			function                                               \
		}                                                              \
	}

static int fixture_begin(void)
{
	const struct passwd *user = getpwnam(config.system_user);

	if (!user || !mkdtemp(config.pgdata) || chdir(config.pgdata) != 0 ||
	    (getuid() == 0 && chown(".", user->pw_uid, user->pw_gid) != 0))
		return 1;
	config.uid = user->pw_uid;
	config.gid = user->pw_gid;
	return 0;
}

static int fixture_end(int failed)
{
	return rmdir(config.pgdata) != 0 || failed;
}

#endif
