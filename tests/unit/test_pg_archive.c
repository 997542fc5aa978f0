/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The archive is asked as a server's start would ask it (P6-S3), and nothing of
 * that stays in the data directory. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <pwd.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "engines/postgresql/wal/wal.h"

static struct vouch_config config = { .pgdata = "/tmp/vouch-archive-XXXXXX" };
static char log_path[VOUCH_PATH_SIZE + 8];

static int setup(void **state)
{
	const struct passwd *entry =
		getuid() != 0 ? getpwuid(getuid()) : getpwnam("nobody");

	(void)state;
	if (!entry || !mkdtemp(config.pgdata))
		return -1;
	(void)snprintf(config.system_user, VOUCH_NAME_SIZE, "%s",
		       entry->pw_name);
	config.uid = entry->pw_uid;
	config.gid = entry->pw_gid;
	(void)snprintf(log_path, sizeof(log_path), "%s/pg_wal", config.pgdata);
	return mkdir(log_path, 0700) ||
	       chown(log_path, config.uid, config.gid) ||
	       chown(config.pgdata, config.uid, config.gid);
}

static enum vouch_archive_state asked(const char *command, long ms)
{
	return vouch__pg_archive_ask(&config, command, "00000002.history",
				     vouch__deadline_in(ms));
}

static void each_answer_is_distinguished(void **state)
{
	(void)state;
	assert_int_equal(asked("cp /nowhere/%f %p", 60000),
			 VOUCH_ARCHIVE_NOTHING);
	assert_int_equal(asked("echo found", 60000), VOUCH_ARCHIVE_NOTHING);
	assert_int_equal(asked("touch %p; false", 60000),
			 VOUCH_ARCHIVE_NOTHING);
	assert_int_equal(
		asked("[ %f%%%x = '00000002.history%%%%x' ] && touch \"%p\"",
		      60000),
		VOUCH_ARCHIVE_STRAY);
	assert_int_equal(asked("/nowhere/fetch %f %p", 60000),
			 VOUCH_ARCHIVE_BROKEN);
	assert_int_equal(asked("sleep 600", 200), VOUCH_ARCHIVE_SILENT);
	assert_int_equal(rmdir(log_path), 0);
	assert_int_equal(rmdir(config.pgdata), 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(each_answer_is_distinguished),
	};

	return cmocka_run_group_tests(tests, setup, NULL);
}
