/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The record of unarchived WAL never calls a segment archived without a cause.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "engines/postgresql/archive/backlog.h"

enum { SEGMENTS = 5, PATTERNS = 1 << SEGMENTS };

static struct backlog backlog_of(unsigned int number)
{
	struct backlog backlog = { .next = number / PATTERNS };

	for (uint64_t i = 0; i < SEGMENTS; i++)
		if (number >> i & 1)
			vouch__backlog_set(&backlog, i, i + 1, SEGMENT_MISSING);
	return backlog;
}

static int is_archived(const struct backlog *backlog, uint64_t segment)
{
	return vouch__backlog_state(backlog, segment) == SEGMENT_ARCHIVED;
}

static void merge_check(struct backlog own, struct backlog other)
{
	for (uint64_t fork = 0; fork <= SEGMENTS; fork++) {
		struct backlog merged = own;

		vouch__backlog_merge(&merged, &other, fork);
		for (uint64_t i = 0; i <= SEGMENTS; i++)
			assert_int_equal(
				is_archived(&merged, i),
				is_archived(&own, i) ||
					(i < fork && is_archived(&other, i)));
	}
}

static void merge_is_the_union_up_to_the_fork(void **state)
{
	(void)state;
	for (unsigned int i = 0; i < (SEGMENTS + 1) * PATTERNS; i++)
		for (unsigned int j = 0; j < (SEGMENTS + 1) * PATTERNS; j++)
			merge_check(backlog_of(i), backlog_of(j));
}

static void full_record_forgets_nothing(void **state)
{
	struct backlog backlog = { .next = 8 * BACKLOG_RANGES };

	(void)state;
	for (uint64_t i = 0; i < backlog.next; i += 2)
		vouch__backlog_set(&backlog, i, i + 1, SEGMENT_QUEUED);
	for (uint64_t i = 0; i < backlog.next; i += 2)
		assert_false(is_archived(&backlog, i));
	assert_true(is_archived(&backlog, backlog.next - 1));
}

#define RECORD(rest)                                                           \
	"{\"system_id\":7,\"timeline\":2,\"assumed\":false,\"next\":9,"        \
	"\"history\":2,\"history_refused\":false,\"backup\":0,\"quiet_"        \
	"until\":0" rest "}"

static void damaged_record_is_rejected(void **state)
{
	struct backlog backlog;

	(void)state;
	assert_true(vouch__backlog_parse(
		RECORD(",\"ranges\":[{\"from\":3,\"to\":5,\"state\":4}]"),
		&backlog));
	assert_int_equal(vouch__backlog_count(&backlog, SEGMENT_MISSING), 2);
	assert_false(vouch__backlog_parse(
		RECORD(",\"ranges\":[{\"from\":3,\"to\":5,\"state\":9}]"),
		&backlog));
	assert_false(vouch__backlog_parse(RECORD(""), &backlog));
	assert_false(vouch__backlog_parse("", &backlog));
	assert_false(is_archived(&backlog, 1));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(merge_is_the_union_up_to_the_fork),
		cmocka_unit_test(full_record_forgets_nothing),
		cmocka_unit_test(damaged_record_is_rejected),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
