/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Which node was granted authority last, where the journal and the cluster
 * record different outcomes of a grant, and where promotions came to nothing
 * (P6-A1). */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include <cmocka.h>

#include "records/authority/cluster_records.h"

static struct vouch_cluster_grant grants[8];
static uint32_t count;

static int begin(void **state)
{
	(void)state;
	count = 0;
	return 0;
}

static void granted(uint64_t epoch, const char *holder,
		    enum vouch_grant_outcome outcome)
{
	grants[count].epoch = epoch;
	grants[count].outcome = outcome;
	(void)snprintf(grants[count].holder, VOUCH_NAME_SIZE, "%s", holder);
	count++;
}

static void newest_are(uint64_t at_all, uint64_t standing, uint64_t happened)
{
	assert_int_equal(
		vouch__granted_epoch(grants, count, VOUCH_GRANTED_AT_ALL),
		at_all);
	assert_int_equal(
		vouch__granted_epoch(grants, count, VOUCH_GRANTED_STANDING),
		standing);
	assert_int_equal(
		vouch__granted_epoch(grants, count, VOUCH_GRANTED_HAPPENED),
		happened);
}

static void without_a_grant_there_is_none(void **state)
{
	(void)state;
	newest_are(0, 0, 0);
	assert_null(vouch__granted_last(grants, count, VOUCH_GRANTED_AT_ALL));
}

static void each_question_has_its_answer(void **state)
{
	(void)state;
	granted(4, "n1", VOUCH_GRANT_VOID);
	granted(3, "n2", VOUCH_GRANT_OPEN);
	granted(1, "n1", VOUCH_GRANT_DONE);
	granted(2, "n3", VOUCH_GRANT_DISOWNED);
	newest_are(4, 3, 2);
}

static void the_source_that_knows_the_end_is_believed(void **state)
{
	const enum vouch_grant_outcome ends[] = { VOUCH_GRANT_VOID,
						  VOUCH_GRANT_DONE,
						  VOUCH_GRANT_DISOWNED };
	uint32_t i, turned;

	(void)state;
	for (i = 0; i < 3; i++) {
		for (turned = 0; turned < 2; turned++) {
			count = 0;
			granted(1, "n1", VOUCH_GRANT_DONE);
			granted(2, "n2", turned ? ends[i] : VOUCH_GRANT_OPEN);
			granted(2, "n2", turned ? VOUCH_GRANT_OPEN : ends[i]);
			newest_are(2, i ? 2 : 1, i ? 2 : 1);
			assert_int_equal(
				vouch__granted_last(grants, count,
						    VOUCH_GRANTED_AT_ALL)
					->outcome,
				ends[i]);
		}
	}
}

/* Without a cluster manager two nodes may have taken one number; what became of
 * the one does not apply to the other. */
static void another_nodes_grant_is_another_one(void **state)
{
	(void)state;
	granted(2, "n1", VOUCH_GRANT_VOID);
	granted(2, "n2", VOUCH_GRANT_OPEN);
	newest_are(2, 2, 0);
	assert_string_equal(
		vouch__granted_last(grants, count, VOUCH_GRANTED_STANDING)
			->holder,
		"n2");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup(without_a_grant_there_is_none, begin),
		cmocka_unit_test_setup(each_question_has_its_answer, begin),
		cmocka_unit_test_setup(
			the_source_that_knows_the_end_is_believed, begin),
		cmocka_unit_test_setup(another_nodes_grant_is_another_one,
				       begin),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
