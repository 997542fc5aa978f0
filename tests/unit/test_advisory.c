/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The advisory record with concurrent writers, damage and earlier releases. */
#include <sys/file.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <time.h>

#include "state_fixture.h"

static int put(struct fixture *it, enum vouch_state_file entry,
	       const char *text)
{
	return vouch__state_note(&it->config, entry, "key", text, &it->error) ==
	       VOUCH_OK;
}

static int has(struct fixture *it, enum vouch_state_file entry,
	       const char *text)
{
	return vouch__state_names(&it->config, entry, LONG_MAX, "key", text);
}

static int is_missing(struct fixture *it, enum vouch_state_file entry)
{
	return vouch__state_is_there(&it->config, entry) == VOUCH_NO &&
	       vouch__state_written_s(&it->config, entry) == 0;
}

static void each_entry_has_its_own_time(void **state)
{
	struct fixture *it = *state;

	assert_true(is_missing(it, VOUCH_FILE_LOST));
	assert_true(put(it, VOUCH_FILE_LOST, "a"));
	fixture_entry_date(it, VOUCH_FILE_LOST, 1000);
	assert_true(put(it, VOUCH_FILE_STUCK, "b"));
	assert_false(vouch__state_is_older(&it->config, VOUCH_FILE_STUCK, 600));
	assert_int_equal(
		vouch__state_remove(&it->config, VOUCH_FILE_STUCK, NULL), 0);
	assert_true(is_missing(it, VOUCH_FILE_STUCK));
	assert_int_equal(vouch__state_written_s(&it->config, VOUCH_FILE_LOST),
			 1000);
	fixture_entry_date(it, VOUCH_FILE_LOST, time(NULL) + 1000);
	assert_false(has(it, VOUCH_FILE_LOST, "a"));
}

static int writer_run(struct fixture *it, enum vouch_state_file entry)
{
	char text[64];

	for (int i = 0; i < 500; i++) {
		VOUCH_PRINT(text, "%*d", i % 40, i);
		if (!put(it, entry, text) || !has(it, entry, text))
			return 1;
	}
	return !put(it, entry, "last");
}

static void concurrent_writers_lose_nothing(void **state)
{
	const unsigned int writers = 4;
	int status;

	for (enum vouch_state_file entry = 0; entry < writers; entry++)
		if (fork() == 0)
			_exit(writer_run(*state, entry));
	while (wait(&status) > 0)
		assert_int_equal(status, 0);
	for (enum vouch_state_file entry = 0; entry < writers; entry++)
		assert_true(has(*state, entry, "last"));
}

static void a_write_waits_for_no_fsync(void **state)
{
	struct fixture *it = *state;
	struct vouch_syscalls counting = vouch__syscalls_real;
	int lock;

	counting.fsync = failing_fsync;
	fixture_fail(0, 0);
	vouch__syscalls = &counting;
	assert_int_equal(vouch__state_lock(&it->config, &lock, NULL), 0);
	assert_true(put(it, VOUCH_FILE_LOST, "a"));
	assert_int_equal(
		vouch__state_remove(&it->config, VOUCH_FILE_LOST, NULL), 0);
	assert_int_equal(calls, 0);
	fixture_heal();
	(void)close(lock);
}

static void a_hung_writer_blocks_only_writers(void **state)
{
	int fd;

	assert_true(put(*state, VOUCH_FILE_LOST, "a"));
	fd = open(fixture_path(*state, "advisory"), O_RDONLY | O_CLOEXEC);
	assert_int_equal(flock(fd, LOCK_EX), 0);
	assert_false(put(*state, VOUCH_FILE_LOST, "b"));
	assert_true(has(*state, VOUCH_FILE_LOST, "a"));
	(void)close(fd);
}

static void damage_counts_as_missing(void **state)
{
	VOUCH_OWNED_TEXT(text) = NULL;
	size_t length;

	assert_true(put(*state, VOUCH_FILE_LOST, "a"));
	text = fixture_read(*state, "advisory", &length);
	for (size_t at = 0; at < length; at++) {
		fixture_write(*state, "advisory", text, at);
		assert_true(is_missing(*state, VOUCH_FILE_LOST));
		text[at] ^= 1;
		fixture_write(*state, "advisory", text,
			      at % 2 ? length : 100000);
		text[at] ^= 1;
		assert_true(is_missing(*state, VOUCH_FILE_LOST));
		assert_true(put(*state, VOUCH_FILE_STUCK, "b"));
		assert_true(has(*state, VOUCH_FILE_STUCK, "b"));
	}
	assert_int_equal(chmod(fixture_path(*state, "advisory"), 0666), 0);
	assert_true(put(*state, VOUCH_FILE_LOST, "c"));
	assert_true(has(*state, VOUCH_FILE_LOST, "c"));
	assert_true(is_missing(*state, VOUCH_FILE_STUCK));
}

static void a_failed_write_keeps_the_other_entries(void **state)
{
	static char large[70000];

	assert_true(put(*state, VOUCH_FILE_LOST, "a"));
	memset(large, 'x', sizeof(large) - 1);
	assert_false(put(*state, VOUCH_FILE_STUCK, large));
	for (int nth = 1; nth <= 3; nth++) {
		fixture_fail(nth, 0);
		assert_false(put(*state, VOUCH_FILE_STUCK, "b"));
		fixture_heal();
		assert_true(has(*state, VOUCH_FILE_LOST, "a"));
	}
}

static void earlier_files_are_taken_over(void **state)
{
	struct fixture *it = *state;
	const struct timeval then[2] = { { 1000, 0 }, { 1000, 0 } };
	VOUCH_OWNED_JSON(json) = json_tokener_parse("{\"key\":\"file\"}");
	VOUCH_OWNED_TEXT(line) = NULL;
	size_t length;

	assert_true(put(it, VOUCH_FILE_LOST, "before the downgrade"));
	assert_int_equal(vouch__line_encode("lost", json, &line, &length, NULL),
			 0);
	fixture_write(it, "lost", line, length);
	assert_int_equal(utimes(fixture_path(it, "lost"), then), 0);
	fixture_write(it, "asked", "", 0);
	fixture_write(it, "stuck", "torn", 4);
	assert_true(has(it, VOUCH_FILE_LOST, "file"));
	assert_true(put(it, VOUCH_FILE_ASKED, "a"));
	for (enum vouch_state_file entry = 0; vouch__state_is_advisory(entry);
	     entry++)
		assert_int_equal(
			access(fixture_path(it, vouch__state_files[entry].name),
			       F_OK),
			-1);
	assert_true(has(it, VOUCH_FILE_LOST, "file"));
	assert_int_equal(vouch__state_written_s(&it->config, VOUCH_FILE_LOST),
			 1000);
	assert_true(is_missing(it, VOUCH_FILE_STUCK));
	fixture_write(it, "lost", line, length);
	assert_int_equal(
		vouch__state_forget(&it->config, VOUCH_FILE_LOST, NULL), 0);
	assert_true(is_missing(it, VOUCH_FILE_LOST));
}

static void earlier_causes_become_one_entry(void **state)
{
	struct fixture *it = *state;
	VOUCH_OWNED_JSON(json) = NULL;
	static const char *const names[] = { "closed", "shown-amiss" };

	VOUCH_EACH (name, names, VOUCH_COUNT(names)) {
		assert_int_equal(vouch__state_file_of(*name),
				 VOUCH_FILE_DEGRADED);
		fixture_write(it, *name, "", 0);
		fixture_write(it, "asked", "", 0);
		assert_true(put(it, VOUCH_FILE_ASKED, "a"));
		assert_int_equal(access(fixture_path(it, *name), F_OK), -1);
	}
	assert_int_equal(vouch__state_read(&it->config, VOUCH_FILE_DEGRADED,
					   &json, NULL),
			 0);
	assert_int_equal(
		json_object_get_int(json_object_object_get(json, "causes")),
		VOUCH_DEGRADED_DIVERGED | VOUCH_DEGRADED_OTHER);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		fixture_test(each_entry_has_its_own_time),
		fixture_test(concurrent_writers_lose_nothing),
		fixture_test(a_write_waits_for_no_fsync),
		fixture_test(a_hung_writer_blocks_only_writers),
		fixture_test(damage_counts_as_missing),
		fixture_test(a_failed_write_keeps_the_other_entries),
		fixture_test(earlier_files_are_taken_over),
		fixture_test(earlier_causes_become_one_entry),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
