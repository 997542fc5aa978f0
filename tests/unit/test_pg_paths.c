/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A path that is too long is refused before anything is removed or copied. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <fcntl.h>
#include <ftw.h>
#include <limits.h>
#include <pwd.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "engines/postgresql/admin/upgrade.h"
#include "engines/postgresql/datadir/datadir.h"
#include "engines/postgresql/rejoin/rejoin.h"
#include "engines/postgresql/server/server.h"

static char top[] = "/tmp/vouch-paths-XXXXXX";
static struct vouch_config config;

static void directory_make(const char *path)
{
	(void)mkdir(path, 0700);
	assert_int_equal(chown(path, config.uid, config.gid), 0);
}

/* Creates a directory whose path has exactly that length. */
static void deep_make(char *path, size_t length)
{
	strcpy(path, top);
	for (size_t at = strlen(path); at < length; at++) {
		const int is_slash = at == strlen(top) || at % 250 == 0;

		if (is_slash)
			directory_make(path);
		path[at] = is_slash ? '/' : 'd';
		path[at + 1] = '\0';
	}
	directory_make(path);
}

static void file_make(const char *directory, char path[PATH_MAX])
{
	assert_true(snprintf(path, PATH_MAX, "%s/data", directory) < PATH_MAX);
	assert_int_equal(close(creat(path, 0644)), 0);
}

static int setup(void **state)
{
	const struct passwd *user =
		getuid() != 0 ? getpwuid(getuid()) : getpwnam("nobody");

	(void)state;
	if (!user || !mkdtemp(top))
		return -1;
	config.uid = user->pw_uid;
	config.gid = user->pw_gid;
	(void)snprintf(config.system_user, VOUCH_NAME_SIZE, "%s",
		       user->pw_name);
	return chown(top, config.uid, config.gid);
}

static int entry_remove(const char *path, const struct stat *seen, int kind,
			struct FTW *walk)
{
	(void)seen;
	(void)kind;
	(void)walk;
	return remove(path);
}

static int teardown(void **state)
{
	(void)state;
	return nftw(top, entry_remove, 16, FTW_DEPTH | FTW_PHYS);
}

static void a_long_data_directory_is_not_emptied(void **state)
{
	struct vouch_member primary = { .name = "n1", .port = 1 };
	const struct vouch_pg_clone clone = { .primary = &primary,
					      .in_place = 1 };
	struct vouch_error error = { 0 };
	const struct vouch_files files = { &config, vouch__deadline_in(10000),
					   &error };
	static struct vouch_pg_places places;
	char file[PATH_MAX];

	(void)state;
	strcpy(primary.host, top);
	deep_make(config.pgdata, VOUCH_PATH_SIZE - 10);
	file_make(config.pgdata, file);
	assert_int_equal(vouch__pg_copy_draft(&files, &clone, &places),
			 VOUCH_E_LIMIT);
	assert_int_equal(access(file, F_OK), 0);
}

/* The name of the draft was once truncated to 600 bytes, and then removed. */
static void an_upgrade_removes_no_other_directory(void **state)
{
	static struct vouch_upgrade_job job;
	struct vouch_error error = { 0 };
	char other[PATH_MAX], file[PATH_MAX];

	(void)state;
	deep_make(config.pgdata, VOUCH_PATH_SIZE - 10);
	(void)snprintf(other, sizeof(other), "%.600s" VOUCH_PG_UPGRADE_DRAFT,
		       config.pgdata);
	directory_make(other);
	file_make(other, file);
	job.from = job.to = config;
	job.deadline = vouch__deadline_in(10000);
	assert_int_equal(vouch__pg_upgrade_tidy(&job, &error), VOUCH_E_LIMIT);
	assert_int_equal(access(file, F_OK), 0);
}

/* The path of the link pg_wal was once truncated, and then given to rm. */
static void a_long_place_to_keep_is_refused(void **state)
{
	struct vouch_error error = { 0 };
	char kept[PATH_MAX];

	(void)state;
	deep_make(config.pgdata, 100);
	deep_make(kept, 2 * VOUCH_PATH_SIZE - 8);
	strcat(kept, "/new");
	assert_int_equal(vouch__pg_keep(&config, kept,
					vouch__deadline_in(10000), NULL,
					&error),
			 VOUCH_E_LIMIT);
	assert_int_equal(access(kept, F_OK), -1);
}

/* A path that PostgreSQL prints was once truncated to 255 bytes. */
static void a_printed_path_is_whole_or_an_error(void **state)
{
	char printed[2 * VOUCH_PATH_SIZE] = "", line[VOUCH_PATH_SIZE];
	const char *const argv[] = { "/bin/echo", printed, NULL };
	struct vouch_error error = { 0 };

	(void)state;
	memset(printed, 'p', VOUCH_PATH_SIZE - 1);
	assert_int_equal(vouch__pg_tool_ask(&config, argv,
					    vouch__deadline_in(10000), line,
					    &error),
			 VOUCH_OK);
	assert_string_equal(line, printed);
	strcat(printed, "p");
	assert_int_equal(vouch__pg_tool_ask(&config, argv,
					    vouch__deadline_in(10000), line,
					    &error),
			 VOUCH_E_LIMIT);
	assert_string_equal(line, "");
}

static void a_long_tablespace_is_refused_before_the_copy(void **state)
{
	static struct vouch_pg_places places = { .count = 1 };
	struct vouch_error error = { 0 };

	(void)state;
	deep_make(places.spaces[0].here, VOUCH_PATH_SIZE - 2);
	assert_int_equal(vouch__pg_places_check(&config, &places,
						vouch__deadline_in(10000),
						&error),
			 VOUCH_E_LIMIT);
	assert_non_null(strstr(error.text, "is too long"));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_long_data_directory_is_not_emptied),
		cmocka_unit_test(an_upgrade_removes_no_other_directory),
		cmocka_unit_test(a_long_place_to_keep_is_refused),
		cmocka_unit_test(a_long_tablespace_is_refused_before_the_copy),
		cmocka_unit_test(a_printed_path_is_whole_or_an_error),
	};

	return cmocka_run_group_tests(tests, setup, teardown);
}
