/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The state directory on a full file system. Another writer takes each block
 * that becomes free, between any two system calls of the storage layer. */
#include <sched.h>
#include <sys/mount.h>

#include "state_fixture.h"
#include "storage/journal.h"
#include "storage/reserve.h"

static int filler = -1;

static void space_take(void)
{
	static const char block[4096];
	const int before = errno;

	while (write(filler, block, sizeof(block)) > 0)
		continue;
	errno = before;
}

static ssize_t greedy_pwrite(int fd, const void *data, size_t length, off_t at)
{
	space_take();
	return pwrite(fd, data, length, at);
}

static int put(struct fixture *it, enum vouch_state_file file, const char *text)
{
	return vouch__state_note(&it->config, file, "key", text, &it->error) ==
		       VOUCH_OK &&
	       vouch__state_names(&it->config, file, LONG_MAX, "key", text);
}

static int append(struct fixture *it, size_t bytes)
{
	VOUCH_OWNED_TEXT(text) = calloc(bytes + 1, 1);
	VOUCH_OWNED_JSON(fields) = json_object_new_object();
	struct vouch_journal *journal;
	enum vouch_error_code code =
		vouch__journal_open(&it->config, 1, &journal, &it->error);

	json_object_object_add(
		fields, "text",
		json_object_new_string(memset(text, 'x', bytes)));
	if (code == VOUCH_OK)
		code = vouch__journal_append(journal, "test", fields, NULL,
					     &it->error);
	vouch__journal_close(journal);
	return code == VOUCH_OK;
}

static void disk_fill(struct fixture *it, int has_reserve)
{
	static struct vouch_syscalls greedy;

	if (unshare(CLONE_NEWNS) != 0) {
		print_message("this test needs root, to mount a file system\n");
		skip();
	}
	assert_int_equal(mount(NULL, "/", NULL, MS_REC | MS_PRIVATE, NULL), 0);
	assert_int_equal(mount("vouch-test", it->base, "tmpfs", 0, "size=8m"),
			 0);
	assert_int_equal(vouch__state_prepare(&it->config, NULL), VOUCH_OK);
	assert_true(append(it, 10) && put(it, VOUCH_FILE_LOST, "a"));
	if (has_reserve)
		assert_int_equal(vouch__reserve_fill(&it->config),
				 VOUCH_RESERVE_WHOLE);
	filler = open(it->base, O_WRONLY | O_TMPFILE, 0600);
	greedy = vouch__syscalls_real;
	greedy.pwrite = greedy_pwrite;
	vouch__syscalls = &greedy;
	space_take();
}

static int disk_remove(void **state)
{
	const struct fixture *it = *state;

	(void)close(filler);
	(void)umount2(it->base, MNT_DETACH);
	return fixture_teardown(state);
}

static void without_a_reserve_the_write_fails(void **state)
{
	struct fixture *it = *state;
	int lock;

	disk_fill(it, 0);
	assert_false(put(it, VOUCH_FILE_MARKER, "a"));
	assert_non_null(strstr(it->error.text, strerror(ENOSPC)));
	assert_false(append(it, 10000));
	assert_int_equal(vouch__lock_take(&it->config, "a", &lock, NULL),
			 VOUCH_E_IO);
	assert_int_equal(vouch__reserve_fill(&it->config), VOUCH_RESERVE_SPENT);
}

static void a_replacement_uses_nothing_up(void **state)
{
	struct fixture *it = *state;
	char text[VOUCH_NAME_SIZE];
	int lock;

	disk_fill(it, 1);
	assert_int_equal(vouch__reserve_fill(&it->config),
			 VOUCH_RESERVE_IN_USE);
	for (int i = 0; i < 100; i++) {
		VOUCH_PRINT(text, "%*d", i % 40, i);
		assert_true(put(it, VOUCH_FILE_MARKER + i % 3, text));
		assert_true(put(it, VOUCH_FILE_STUCK, text));
		assert_true(append(it, 10000));
	}
	assert_int_equal(vouch__lock_take(&it->config, "a", &lock, NULL), 0);
	vouch__lock_release(lock);
	assert_int_equal(vouch__reserve_fill(&it->config),
			 VOUCH_RESERVE_IN_USE);
}

static void a_spent_reserve_is_reported_before_a_write_fails(void **state)
{
	struct fixture *it = *state;

	disk_fill(it, 1);
	while (vouch__reserve_fill(&it->config) != VOUCH_RESERVE_SPENT) {
		assert_true(put(it, VOUCH_FILE_MARKER, "a"));
		assert_int_equal(vouch__state_remove(&it->config,
						     VOUCH_FILE_MARKER, NULL),
				 VOUCH_OK);
		space_take();
	}
	assert_true(put(it, VOUCH_FILE_MARKER, "b"));
	assert_int_equal(ftruncate(filler, 0), 0);
	assert_int_equal(vouch__reserve_fill(&it->config), VOUCH_RESERVE_WHOLE);
}

static void a_journal_that_cannot_be_rotated_grows(void **state)
{
	const struct vouch_journal_limits limits = vouch__journal_limits;
	struct fixture *it = *state;

	disk_fill(it, 1);
	vouch__journal_limits.rotate_at = 50000;
	vouch__journal_limits.summary_every = 10000;
	for (int i = 0; i < 20; i++)
		assert_true(append(it, 10000));
	vouch__journal_limits = limits;
}

static void a_torn_tail_keeps_the_reserve(void **state)
{
	struct fixture *it = *state;
	char path[PATH_MAX];
	int fd;

	disk_fill(it, 1);
	VOUCH_PRINT(path, "%s/%s", it->config.state_dir,
		    vouch__state_files[VOUCH_FILE_JOURNAL].name);
	fd = open(path, O_WRONLY | O_APPEND);
	assert_int_equal(dprintf(fd, "vouch1 %5000s", "torn"), 5007);
	assert_int_equal(close(fd), 0);
	/* The first records are shorter than the tail that they replace. */
	for (size_t bytes = 10; bytes <= 100000; bytes *= 10)
		assert_true(append(it, bytes));
	assert_int_equal(vouch__reserve_fill(&it->config),
			 VOUCH_RESERVE_IN_USE);
}

#define TEST(name)                                                             \
	cmocka_unit_test_setup_teardown(name, fixture_setup, disk_remove)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(without_a_reserve_the_write_fails),
		TEST(a_replacement_uses_nothing_up),
		TEST(a_spent_reserve_is_reported_before_a_write_fails),
		TEST(a_journal_that_cannot_be_rotated_grows),
		TEST(a_torn_tail_keeps_the_reserve),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
