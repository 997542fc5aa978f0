/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * P6-S1, P6-F2: whichever system call fails while a data directory is replaced,
 * the failure is reported, and either the old directory is intact or the swap
 * can be completed. No file is changed after a failed call, so
 * each failure also leaves what a kill at that call would leave.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <dirent.h>
#include <ftw.h>
#include <pwd.h>
#include <sys/statvfs.h>

#include "common/crc32c.h"
#include "common/file_system.h"
#include "common/privilege.h"
#include "engines/postgresql/admin/upgrade.h"
#include "engines/postgresql/files/draft.h"

static char top[] = "/dev/shm/vouch-draft-XXXXXX";
static struct vouch_config config;
static struct vouch_error error;
static struct vouch_files files = { .config = &config, .error = &error };
static struct vouch_pg_places places = { .major = 15, .count = 1 };

/* --- failures ------------------------------------------------------------- */

static int calls_left; /* until one fails; 0: none will */
static int unsynced;   /* changes since the last sync */
static int is_mounted; /* data/base behaves like a mount point in rename() */

static int fails(int changes)
{
	if (calls_left > 0 && --calls_left == 0) {
		errno = EIO;
		return 1;
	}
	unsynced += changes;
	return 0;
}

#define DECLARE(type, name, parameters)                                        \
	type __real_##name parameters;                                         \
	type __wrap_##name parameters;                                         \
	type __wrap_##name parameters
#define WRAP(type, name, changes, parameters, ...)                             \
	DECLARE(type, name, parameters)                                        \
	{                                                                      \
		return fails(changes) ? -1 : __real_##name(__VA_ARGS__);       \
	}

WRAP(int, statx, 0,
     (int at, const char *path, int flags, unsigned mask, struct statx *to), at,
     path, flags, mask, to)
WRAP(int, scandir, 0, (const char *path, void *to, void *filter, void *order),
     path, to, filter, order)
WRAP(int, open, 0, (const char *path, int flags, mode_t mode), path, flags,
     mode)
WRAP(ssize_t, readlink, 0, (const char *path, char *to, size_t size), path, to,
     size)
WRAP(int, mkdir, 1, (const char *path, mode_t mode), path, mode)
WRAP(int, chmod, 1, (const char *path, mode_t mode), path, mode)
WRAP(int, chown, 1, (const char *path, uid_t user, gid_t group), path, user,
     group)
WRAP(int, utimensat, 1, (int at, const char *path, void *times, int flags), at,
     path, times, flags)
WRAP(int, symlink, 1, (const char *target, const char *path), target, path)
WRAP(int, unlink, 1, (const char *path), path)
WRAP(int, rmdir, 1, (const char *path), path)
WRAP(ssize_t, copy_file_range, 1,
     (int in, void *from, int out, void *to, size_t size, unsigned flags), in,
     from, out, to, size, flags)

DECLARE(int, syncfs, (int fd))
{
	(void)fd;
	return fails(-unsynced) ? -1 : 0;
}

DECLARE(int, rename, (const char *from, const char *to))
{
	/* A power cut must not bring old files back after this rename. */
	if (vouch__ends_with(to, VOUCH_PG_INCOMING))
		assert_int_equal(unsynced, 0);
	if (fails(1))
		return -1;
	if (!is_mounted || !strstr(to, "data/base"))
		return __real_rename(from, to);
	(void)__real_mkdir("data/base", 0700);
	errno = vouch__ends_with(to, "data/base") ? EBUSY : EXDEV;
	return -1;
}

/* --- directories ---------------------------------------------------------- */

static void put(const char *directory, const char *name, const char *text)
{
	char path[PATH_MAX];

	assert_true(VOUCH_FITS(path, "%s/%s/%s", top, directory, name));
	assert_int_equal(
		vouch__whole_write(&(struct vouch_whole_file){ .path = path,
							       .text = text },
				   &error),
		VOUCH_OK);
}

static int entry_remove(const char *path, const struct stat *seen, int kind,
			struct FTW *walk)
{
	(void)seen;
	(void)kind;
	return walk->level > 0 ? remove(path) : 0;
}

static uint32_t sum;
static int skips_drafts;

static int entry_sum(const char *path, const struct stat *seen, int kind,
		     struct FTW *walk)
{
	char text[PATH_MAX] = "";

	if (skips_drafts && vouch__pg_is_draft_name(path + walk->base))
		return FTW_SKIP_SUBTREE;
	if (kind == FTW_SL)
		assert_true(readlink(path, text, sizeof(text) - 1) > 0);
	else if (kind == FTW_F)
		(void)vouch__short_read(path, text, sizeof(text));
	sum += vouch__crc32c(vouch__crc32c(seen->st_mode, path, strlen(path)),
			     text, strlen(text));
	return FTW_CONTINUE;
}

/* A checksum of all names, modes, contents and links. */
static uint32_t digest(int without_drafts)
{
	sum = 0;
	skips_drafts = without_drafts;
	assert_int_equal(nftw(".", entry_sum, 16, FTW_PHYS | FTW_ACTIONRETVAL),
			 0);
	return sum;
}

#define SEGMENT "000000010000000000000001"

static void database_put(const char *data, const char *wal, const char *space,
			 const char *age)
{
	char name[32];

	put(data, "global/pg_control", age);
	put(data, "PG_VERSION", "15");
	put(wal, SEGMENT, age);
	assert_true(VOUCH_FITS(name, "base/1/%s", age));
	put(data, name, age);
	assert_true(VOUCH_FITS(name, "PG_15_1/%s", age));
	put(space, name, age);
}

/* The data directory is a link. Each place has something that must stay. */
static void node_make(const char *age)
{
	assert_int_equal(nftw(top, entry_remove, 16, FTW_DEPTH | FTW_PHYS), 0);
	database_put("disk", "wal", "space", age);
	put("disk", "lost+found/#1", "stays");
	put("wal", "notes", "stays");
	put("space", "PG_14_1/table", "stays");
	assert_int_equal(symlink("disk", "data"), 0);
	assert_int_equal(mkdir("data/pg_tblspc", 0700), 0);
	assert_int_equal(symlink(places.log, "data/pg_wal"), 0);
	assert_int_equal(symlink(places.spaces[0].here, "data/pg_tblspc/7"), 0);
}

static void old_make(void)
{
	node_make("old");
	assert_int_equal(symlink("../wal", "data/elsewhere"), 0);
}

#define DRAFT "data/" VOUCH_PG_DRAFT

static struct vouch_config draft;

static const char *in_draft(char path[PATH_MAX], const char *name)
{
	assert_true(snprintf(path, PATH_MAX, DRAFT "%s%s", places.attempt,
			     name) > 0);
	return path;
}
#define IN_DRAFT(name) in_draft((char[PATH_MAX]){ 0 }, name)

static int in_place;

/* Like pg_rewind, this changes the copy through its links. */
static enum vouch_error_code draft_build(void)
{
	int left;

	VOUCH_TRY(vouch__pg_draft_begin(&files, &places, &draft));
	VOUCH_TRY(vouch__pg_draft_fill(&files, &places, in_place));
	left = calls_left;
	calls_left = 0;
	assert_true(vouch__whole_is(IN_DRAFT("/pg_wal/" SEGMENT), "old"));
	assert_int_equal(unlink(IN_DRAFT("/base/1/old")), 0);
	assert_int_equal(unlink(IN_DRAFT("/pg_tblspc/7/PG_15_1/old")), 0);
	database_put(IN_DRAFT(""), IN_DRAFT("/pg_wal"),
		     IN_DRAFT("/pg_tblspc/7"), "new");
	calls_left = left;
	return vouch__pg_draft_finish(&files, &places);
}

static void draft_make(void)
{
	old_make();
	assert_int_equal(draft_build(), VOUCH_OK);
	assert_int_equal(unsynced, 0);
}

/* Fails each call of `work` in turn. A second run must give the same result as
 * an undisturbed one, which is left for the caller to examine. */
static void each_call_fail(void (*prepare)(void),
			   enum vouch_error_code (*work)(void),
			   void (*check)(void))
{
	uint32_t wanted;
	int calls;

	prepare();
	calls_left = INT_MAX;
	assert_int_equal(work(), VOUCH_OK);
	calls = INT_MAX - calls_left;
	calls_left = 0;
	wanted = digest(0);
	assert_true(calls > 20);
	print_message("%d calls\n", calls);
	for (int call = 1; call <= calls; call++) {
		prepare();
		calls_left = call;
		assert_int_not_equal(work(), VOUCH_OK);
		assert_non_null(strstr(error.text, strerror(EIO)));
		if (check)
			check();
		assert_int_equal(work(), VOUCH_OK);
		assert_int_equal(digest(0), wanted);
	}
}

/* --- tests ---------------------------------------------------------------- */

static uint32_t old_digest, new_digest;

static void old_is_intact(void)
{
	assert_int_equal(digest(1), old_digest);
}

static void a_draft_never_changes_the_old_directory(void **state)
{
	(void)state;
	each_call_fail(old_make, draft_build, old_is_intact);
	old_is_intact();
}

static enum vouch_error_code draft_remove(void)
{
	return vouch__pg_draft_tidy(&files);
}

static void an_abandoned_draft_is_removed(void **state)
{
	(void)state;
	each_call_fail(draft_make, draft_remove, old_is_intact);
	assert_int_equal(digest(0), old_digest);
}

static enum vouch_error_code swap(void)
{
	VOUCH_TRY(vouch__pg_draft_swap(&files, &places));
	assert_int_equal(unsynced, 0);
	return VOUCH_OK;
}

static void no_mixture_can_start(void)
{
	if (access("data/global/pg_control", F_OK) == 0)
		assert_true(digest(1) == old_digest || digest(1) == new_digest);
}

static void a_swap_can_be_completed(void **state)
{
	(void)state;
	for (is_mounted = 0; is_mounted < 2; is_mounted++) {
		each_call_fail(draft_make, swap, no_mixture_can_start);
		assert_int_equal(swap(), VOUCH_OK);
		assert_int_equal(draft_remove(), VOUCH_OK);
		assert_int_equal(digest(0), new_digest);
	}
	is_mounted = 0;
}

static ino_t inode_of(const char *path)
{
	struct stat seen;

	assert_int_equal(stat(path, &seen), 0);
	return seen.st_ino;
}

static void a_draft_in_place_takes_the_old_files(void **state)
{
	enum vouch_error_code code = VOUCH_E_IO;
	ino_t table, segment;

	(void)state;
	in_place = 1;
	for (int call = 1; code != VOUCH_OK; call++) {
		old_make();
		calls_left = call;
		code = draft_build();
		calls_left = 0;
		no_mixture_can_start();
	}
	assert_int_equal(access("data/global/pg_control", F_OK), -1);
	assert_int_equal(swap(), VOUCH_OK);
	assert_int_equal(draft_remove(), VOUCH_OK);
	assert_int_equal(digest(0), new_digest);
	in_place = 0;

	old_make();
	table = inode_of("data/base/1/old");
	segment = inode_of("wal/" SEGMENT);
	assert_int_equal(vouch__pg_draft_begin(&files, &places, &draft),
			 VOUCH_OK);
	assert_int_equal(vouch__pg_draft_fill(&files, &places, 1), VOUCH_OK);
	assert_int_equal(inode_of(IN_DRAFT("/base/1/old")), table);
	assert_int_equal(inode_of(IN_DRAFT("/pg_wal/" SEGMENT)), segment);
	assert_int_equal(access("space/PG_15_1/old", F_OK), -1);
}

static void an_earlier_attempt_reaches_no_later_one(void **state)
{
	char path[PATH_MAX], space[PATH_MAX];
	VOUCH_OWNED_FD(directory) = -1;

	(void)state;
	old_make();
	assert_int_equal(vouch__pg_draft_begin(&files, &places, &draft),
			 VOUCH_OK);
	directory = open(in_draft(path, ""), O_RDONLY, 0);
	assert_true(VOUCH_FITS(space, "space/" VOUCH_PG_STAGING "%s",
			       places.attempt));
	assert_int_equal(draft_build(), VOUCH_OK);
	database_put(path, path, space, "stale");
	assert_int_equal(mkdirat(directory, "stale", 0700), -1);
	assert_int_equal(swap(), VOUCH_OK);
	assert_int_equal(draft_remove(), VOUCH_OK);
	assert_int_equal(digest(0), new_digest);
}

static void an_incomplete_draft_replaces_nothing(void **state)
{
	static const char *const parts[] = { DRAFT "/global",
					     "wal/" VOUCH_PG_STAGING,
					     "space/" VOUCH_PG_STAGING };

	(void)state;
	VOUCH_EACH (part, parts, VOUCH_COUNT(parts)) {
		draft_make();
		assert_int_equal(vouch__tree_remove(&files, *part), VOUCH_OK);
		assert_int_equal(swap(), VOUCH_E_STATE);
		old_is_intact();
	}
}

static void a_link_to_the_old_files_is_refused(void **state)
{
	(void)state;
	draft_make();
	assert_int_equal(vouch__pg_draft_check(&files, &places), VOUCH_E_STATE);
}

static void the_parent_need_not_be_writable(void **state)
{
	(void)state;
	old_make();
	assert_int_equal(chmod(top, 0500), 0);
	assert_int_equal(draft_build(), VOUCH_OK);
	assert_int_equal(swap(), VOUCH_OK);
	assert_int_equal(chmod(top, 0700), 0);
	assert_int_equal(digest(1), new_digest);
}

static enum vouch_error_code room_with_read_only(const char *directory)
{
	const struct vouch_draft_needs needs = { 0 };
	char lack[VOUCH_TEXT_SIZE];
	enum vouch_error_code code;

	assert_int_equal(chmod(directory, 0500), 0);
	code = vouch__pg_draft_room(&files, &places, &needs, lack);
	assert_int_equal(chmod(directory, 0700), 0);
	return code;
}

static void files_that_cannot_be_removed_are_found_first(void **state)
{
	(void)state;
	old_make();
	assert_int_equal(mkdir("data/certs", 0700), 0);
	assert_int_equal(room_with_read_only("data/certs"), VOUCH_OK);
	assert_int_equal(room_with_read_only("space/PG_14_1"), VOUCH_OK);
	put("disk", "certs/ca.crt", "old");
	assert_int_equal(room_with_read_only("data/certs"), VOUCH_E_STATE);
	assert_non_null(strstr(error.text, "data/certs: Permission denied"));
	assert_int_equal(room_with_read_only("wal"), VOUCH_E_STATE);
	assert_int_equal(room_with_read_only("space/PG_15_1"), VOUCH_E_STATE);
}

static enum vouch_error_code copy(void)
{
	return vouch__tree_copy(&files, "data", "kept", VOUCH_FOLLOW_TOP);
}

static void a_copy_is_complete_or_an_error(void **state)
{
	(void)state;
	each_call_fail(old_make, copy, NULL);
	assert_true(vouch__whole_is("kept/base/1/old", "old"));
	assert_true(vouch__path_is_same("kept/elsewhere", "wal"));
	assert_int_equal(
		vouch__tree_copy(&files, "missing", "kept", VOUCH_FOLLOW_TOP),
		VOUCH_E_IO);
}

static enum vouch_error_code cluster_remove(void)
{
	return vouch__pg_upgrade_cluster_remove(&config, 15, NULL,
						files.deadline, &error);
}

static void only_a_clusters_own_files_are_removed(void **state)
{
	(void)state;
	old_make();
	put("data", "base/1/1259", "");
	put("data", "pg_xact/0000", "");
	put("data", "global/notes", "stays");
	assert_int_equal(cluster_remove(), VOUCH_OK);
	assert_true(vouch__whole_is("data/global/notes", "stays"));
	assert_int_equal(access("data/global/pg_control", F_OK), -1);
	assert_int_equal(access("data/base/1/1259", F_OK), -1);
	assert_int_equal(access("data/pg_xact", F_OK), -1);
	each_call_fail(old_make, cluster_remove, NULL);
	assert_int_equal(access("data/global", F_OK), -1);
	assert_int_equal(access("wal/" SEGMENT, F_OK), -1);
	assert_int_equal(access("space/PG_15_1", F_OK), -1);
	assert_true(vouch__whole_is("data/elsewhere/notes", "stays"));
	assert_true(vouch__whole_is("space/PG_14_1/table", "stays"));
}

static void an_upgrade_carries_the_administrators_files(void **state)
{
	static struct vouch_upgrade_job job = { .needs = { .from_major = 15,
							   .to_major = 17 } };

	(void)state;
	old_make();
	job.from = job.to = config;
	job.deadline = files.deadline;
	assert_true(VOUCH_FITS(job.to.pgdata, "%s/17/main", top));
	assert_true(VOUCH_FITS(job.to.bindir, "%s/17/bin", top));
	put("17/bin", "postgres",
	    "#!/bin/sh\necho 'LOG:  unrecognized configuration parameter "
	    "\"old_snapshot_threshold\"'; exit 1\n");
	assert_int_equal(chmod("17/bin/postgres", 0755), 0);
	put("17/main", "PG_VERSION", "17");
	put("data", "log/old.log", "");
	put("data", "bin/same", "1");
	put("data", "bin/edited", "1");
	put("etc", "a.conf", "old_snapshot_threshold = 1\n");
	put("etc", "b.conf", "work_mem = 1MB\n");
	assert_int_equal(symlink("../etc/a.conf", "data/a.conf"), 0);
	assert_int_equal(symlink("../etc/b.conf", "data/b.conf"), 0);
	assert_int_equal(vouch__pg_upgrade_files_copy(&job, config.pgdata,
						      job.to.pgdata,
						      job.to.pgdata, &error),
			 VOUCH_OK);
	assert_true(vouch__whole_is("17/main/a.conf",
				    "#old_snapshot_threshold = 1\n"));
	assert_true(
		vouch__whole_is("etc/a.conf", "old_snapshot_threshold = 1\n"));
	assert_true(vouch__path_is_same("17/main/b.conf", "etc/b.conf"));
	assert_int_equal(access("17/main/log/old.log", F_OK), -1);
	assert_int_equal(access("17/main/base", F_OK), -1);

	put("17/main", "bin/edited", "2");
	assert_int_equal(
		vouch__pg_upgrade_cluster_remove(&job.to, 17, config.pgdata,
						 files.deadline, &error),
		VOUCH_OK);
	assert_int_equal(unlink("17/main/bin/edited"), 0);
	assert_int_equal(rmdir("17/main/bin"), 0);
	assert_int_equal(rmdir("17/main"), 0);
}

DECLARE(int, statvfs, (const char *path, struct statvfs *space))
{
	(void)path;
	*space = (struct statvfs){ .f_bavail = 1000, .f_frsize = 1 << 20 };
	return 0;
}

static int fits(struct vouch_draft_needs needs)
{
	char lack[VOUCH_TEXT_SIZE];

	assert_int_equal(vouch__pg_draft_room(&files, &places, &needs, lack),
			 VOUCH_OK);
	return lack[0] == '\0';
}

static void the_parts_on_one_file_system_add_up(void **state)
{
	(void)state;
	draft_make();
	assert_int_equal(truncate("data/base/1/old", 500 << 20), 0);
	assert_int_equal(truncate("wal/" SEGMENT, 500 << 20), 0);
	assert_int_equal(truncate("space/PG_14_1/table", 500 << 20), 0);
	assert_true(fits((struct vouch_draft_needs){ 0 }));
	assert_false(fits((struct vouch_draft_needs){ .has_old_wal = 1 }));
	assert_false(fits((struct vouch_draft_needs){ .keep = "kept" }));
	assert_false(fits(
		(struct vouch_draft_needs){ .primary_bytes = 1000 << 20 }));
	assert_int_equal(truncate("space/PG_15_1/old", 500 << 20), 0);
	assert_false(fits((struct vouch_draft_needs){ 0 }));
	assert_int_equal(truncate(DRAFT "/base/1/new", 500 << 20), 0);
	assert_true(fits((struct vouch_draft_needs){ 0 }));
}

static int setup(void **state)
{
	const struct passwd *user =
		getuid() != 0 ? getpwuid(getuid()) : getpwnam("nobody");

	(void)state;
	assert_non_null(user);
	config.uid = user->pw_uid;
	config.gid = user->pw_gid;
	VOUCH_PRINT(config.system_user, "%s", user->pw_name);
	assert_int_equal(vouch__privilege_lower(&config, &error), VOUCH_OK);
	assert_non_null(mkdtemp(top));
	assert_int_equal(chdir(top), 0);
	(void)umask(077);
	assert_true(VOUCH_FITS(config.pgdata, "%s/data", top));
	assert_true(VOUCH_FITS(places.log, "%s/wal", top));
	assert_true(VOUCH_FITS(places.spaces[0].here, "%s/space", top));
	VOUCH_COPY(places.spaces[0].oid, "7");
	files.deadline = vouch__deadline_in(3600000);
	node_make("new");
	new_digest = digest(0);
	old_make();
	old_digest = digest(0);
	return 0;
}

static int teardown(void **state)
{
	(void)state;
	return nftw(top, entry_remove, 16, FTW_DEPTH | FTW_PHYS) ||
	       rmdir(top) ||
	       (getuid() == 0 && vouch__privilege_raise(&error) != VOUCH_OK);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_draft_never_changes_the_old_directory),
		cmocka_unit_test(an_abandoned_draft_is_removed),
		cmocka_unit_test(a_swap_can_be_completed),
		cmocka_unit_test(a_draft_in_place_takes_the_old_files),
		cmocka_unit_test(an_earlier_attempt_reaches_no_later_one),
		cmocka_unit_test(an_incomplete_draft_replaces_nothing),
		cmocka_unit_test(a_link_to_the_old_files_is_refused),
		cmocka_unit_test(the_parent_need_not_be_writable),
		cmocka_unit_test(files_that_cannot_be_removed_are_found_first),
		cmocka_unit_test(a_copy_is_complete_or_an_error),
		cmocka_unit_test(only_a_clusters_own_files_are_removed),
		cmocka_unit_test(an_upgrade_carries_the_administrators_files),
		cmocka_unit_test(the_parts_on_one_file_system_add_up),
	};

	return cmocka_run_group_tests(tests, setup, teardown);
}
