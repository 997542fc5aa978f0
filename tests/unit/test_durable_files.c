/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * P6-F2: the files that the simulator does not write are durable when their
 * writer returns. `tests/campaign syncs` checks that a test fails without each
 * of their syncs.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <sys/mman.h>
#include <ftw.h>
#include <pwd.h>

#include "commands/layout.h"
#include "commands/rejoin/rejoin_run.h"
#include "common/file_system.h"
#include "common/os/paths.h"
#include "common/privilege.h"
#include "engines/postgresql/archive/archive.h"
#include "engines/postgresql/archive/backlog.h"
#include "engines/postgresql/datadir/datadir.h"
#include "engines/postgresql/server/settings.h"
#include "storage/reserve.h"

#define REPLACE(type, name)                                                    \
	__typeof__(name) __wrap_##name;                                        \
	type __wrap_##name
#define SEGMENT "000000010000000000000001"

enum {
	FACT_SIZE = NAME_MAX + 64,
	SEGMENT_SIZE = 1 << 24,
	DURABLE_SIZE = 1 << 16
};

static char top[] = "/tmp/vouch-durable-XXXXXX";
static struct vouch_config config;
static struct vouch_error error;

/* --- what a power failure would leave ------------------------------------- */

/* It has one fact on each line, and is shared with the engine's children. */
static char *durable;

static struct stat status_of(const char *path)
{
	struct stat status;

	assert_int_equal(stat(path, &status), 0);
	return status;
}

static const char *contents_fact(const char *path, char fact[FACT_SIZE])
{
	const struct stat status = status_of(path);

	(void)snprintf(fact, FACT_SIZE, "%ju has %jd bytes",
		       (uintmax_t)status.st_ino, (intmax_t)status.st_size);
	return fact;
}

static const char *name_fact(const char *path, char fact[FACT_SIZE])
{
	const char *name = strrchr(path, '/') + 1;
	char directory[PATH_MAX];

	VOUCH_PRINT(directory, "%.*s", (int)(name - path), path);
	(void)snprintf(fact, FACT_SIZE, "%ju has %ju as %s",
		       (uintmax_t)status_of(directory).st_ino,
		       (uintmax_t)status_of(path).st_ino, name);
	return fact;
}

static int path_sync(const char *path, const struct stat *status, int type,
		     struct FTW *place)
{
	char fact[FACT_SIZE], entry_path[2 * PATH_MAX];

	(void)type;
	(void)place;
	vouch__append(durable, DURABLE_SIZE, "\n", "%s",
		      contents_fact(path, fact));
	if (!S_ISDIR(status->st_mode))
		return 0;
	VOUCH_EACH_ENTRY (entry, path) {
		VOUCH_PRINT(entry_path, "%s/%s", path, entry->d_name);
		vouch__append(durable, DURABLE_SIZE, "\n", "%s",
			      name_fact(entry_path, fact));
	}
	return 0;
}

REPLACE(int, fsync)(int fd)
{
	char path[64];
	struct stat status;

	VOUCH_PRINT(path, "/proc/self/fd/%d", fd);
	status = status_of(path);
	return path_sync(path, &status, 0, NULL);
}

REPLACE(int, syncfs)(int fd)
{
	(void)fd;
	return nftw(top, path_sync, 8, FTW_PHYS);
}

static void contents_assert(const char *path)
{
	char fact[FACT_SIZE];

	if (!vouch__list_has(durable, "\n", contents_fact(path, fact)))
		fail_msg("a power failure would lose the contents of %s", path);
}

/* Checks the contents, and each name from the state directory on. */
static void durability_assert(const char *directory, const char *name)
{
	char path[PATH_MAX], fact[FACT_SIZE];

	VOUCH_PRINT(path, "%s/%s", directory, name);
	contents_assert(path);
	for (; strcmp(path, config.state_dir) != 0; *strrchr(path, '/') = '\0')
		if (!vouch__list_has(durable, "\n", name_fact(path, fact)))
			fail_msg("a power failure would lose the name %s",
				 path);
}

/* --- the server ----------------------------------------------------------- */

static void file_create(const char *directory, const char *name)
{
	char path[PATH_MAX];
	FILE *file;

	VOUCH_PRINT(path, "%s/%s", directory, name);
	file = fopen(path, "we");
	assert_non_null(file);
	assert_true(fputs(name, file) >= 0);
	assert_int_equal(fclose(file), 0);
}

/* archive_mode is on. */
REPLACE(int, vouch__pg_own_value)
(const struct vouch_config *of, const char *name, char value[VOUCH_NAME_SIZE])
{
	(void)of;
	(void)name;
	return snprintf(value, VOUCH_NAME_SIZE, "on") > 0;
}

REPLACE(enum vouch_error_code, vouch__pg_control_read)
(const struct vouch_config *of, struct vouch_pg_control *control,
 struct vouch_error *why)
{
	(void)of;
	(void)why;
	*control = (struct vouch_pg_control){ .segment_size = SEGMENT_SIZE };
	return VOUCH_OK;
}

static enum vouch_error_code branch_keep(const struct vouch_config *of,
					 struct vouch_diverged *branch,
					 const char *folder,
					 struct vouch_deadline deadline,
					 struct vouch_error *why)
{
	(void)of;
	(void)branch;
	(void)deadline;
	(void)why;
	file_create(folder, "changes.csv");
	return VOUCH_OK;
}

/* --- the tests ------------------------------------------------------------ */

/* The invitation, its files and the site's notice are written in this way. */
static void a_whole_file_is_durable(void **state)
{
	char path[PATH_MAX];
	const struct vouch_whole_file file = { .path = path,
					       .text = "text",
					       .mode = 0600 };

	(void)state;
	VOUCH_PRINT(path, "%s/invitation", config.state_dir);
	assert_int_equal(vouch__whole_write(&file, &error), VOUCH_OK);
	durability_assert(config.state_dir, "invitation");
}

/* The parameters of a start are written in this way. */
static void a_replaced_text_is_never_torn(void **state)
{
	char path[PATH_MAX];

	(void)state;
	VOUCH_PRINT(path, "%s.started", config.state_dir);
	assert_int_equal(vouch__text_replace(path, "text", 0600), 0);
	contents_assert(path);
}

/* On a full disk, a state file is written in this way. The caller syncs its new
 * name. The spare's own name may still be a state file's on the disk. */
static void a_spare_is_durable_before_it_is_used(void **state)
{
	char path[PATH_MAX], name[FACT_SIZE];
	const int directory = open(config.state_dir, O_RDONLY | O_DIRECTORY);

	(void)state;
	VOUCH_PRINT(path, "%s/.spare-0", config.state_dir);
	assert_int_equal(close(creat(path, 0600)), 0);
	(void)name_fact(path, name);
	assert_true(vouch__reserve_replace(&config, directory, "marker", "text",
					   4));
	assert_int_equal(close(directory), 0);
	assert_true(vouch__list_has(durable, "\n", name));
	VOUCH_PRINT(path, "%s/marker", config.state_dir);
	contents_assert(path);
}

static void the_layout_is_durable(void **state)
{
	const struct vouch_inventory layout = { 0 };

	(void)state;
	assert_int_equal(layout_record(&config, &layout, &error), VOUCH_OK);
	durability_assert(config.state_dir, "layout");
}

static void saved_local_files_are_durable(void **state)
{
	struct vouch_inventory layout = { 0 };

	(void)state;
	file_create(config.pgdata, "server.key");
	assert_non_null(vouch__inventory_add(&layout, VOUCH_ITEM_FILE,
					     "server.key", "", ""));
	assert_int_equal(layout_save(&config, &layout, &error), VOUCH_OK);
	durability_assert(config.state_dir, "own-files/0");
	vouch__inventory_free(&layout);
}

static void unarchived_wal_is_durable(void **state)
{
	const struct vouch_files files = { &config, vouch__deadline_in(60000),
					   &error };
	uint64_t bytes;

	(void)state;
	file_create(config.pgdata, "pg_wal/" SEGMENT KEPT_SUFFIX);
	assert_int_equal(vouch__pg_last_copies(&files, NULL, 2 * SEGMENT_SIZE,
					       1, &bytes),
			 VOUCH_OK);
	durability_assert(config.state_dir,
			  "unarchived-wal/" SEGMENT KEPT_SUFFIX);
}

static void discarded_commits_are_durable(void **state)
{
	static const struct vouch_engine_admin admin = { .branch_keep =
								 branch_keep };
	static const struct vouch_rejoin_options options;
	VOUCH_LOCAL(struct rejoin_run, run);

	(void)state;
	run->config = &config;
	run->admin = &admin;
	run->options = &options;
	assert_int_equal(rejoin_report_keep(run), VOUCH_OK);
	durability_assert(run->report, "changes.csv");
	durability_assert(run->report, "report.txt");
}

static int directories_make(void **state)
{
	const struct passwd *user =
		getuid() != 0 ? getpwuid(getuid()) : getpwnam("nobody");
	char real[PATH_MAX], wal[PATH_MAX];

	(void)state;
	assert_non_null(user);
	config.uid = user->pw_uid;
	config.gid = user->pw_gid;
	VOUCH_PRINT(config.system_user, "%s", user->pw_name);
	if (vouch__privilege_lower(&config, &error) != VOUCH_OK ||
	    !mkdtemp(top) || !realpath(top, real))
		return -1;
	VOUCH_PRINT(config.state_dir, "%.200s/state", real);
	VOUCH_PRINT(config.pgdata, "%.200s/data", real);
	VOUCH_PRINT(wal, "%s/pg_wal", config.pgdata);
	return mkdir(config.state_dir, 0700) || mkdir(config.pgdata, 0700) ||
	       mkdir(wal, 0700);
}

static int directories_remove(void **state)
{
	const struct vouch_files files = { &config, vouch__deadline_in(60000),
					   &error };

	(void)state;
	return vouch__tree_remove(&files, top) != VOUCH_OK ||
	       (getuid() == 0 && vouch__privilege_raise(&error) != VOUCH_OK);
}

/* The file system may reuse an inode's number. */
static int syncs_forget(void **state)
{
	(void)state;
	durable = mmap(NULL, DURABLE_SIZE, PROT_READ | PROT_WRITE,
		       MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	return 0;
}

#define TEST(name) cmocka_unit_test_setup(name, syncs_forget)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(a_whole_file_is_durable),
		TEST(a_replaced_text_is_never_torn),
		TEST(a_spare_is_durable_before_it_is_used),
		TEST(the_layout_is_durable),
		TEST(saved_local_files_are_durable),
		TEST(unarchived_wal_is_durable),
		TEST(discarded_commits_are_durable),
	};

	return cmocka_run_group_tests(tests, directories_make,
				      directories_remove);
}
