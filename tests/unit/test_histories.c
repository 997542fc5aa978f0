/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Which history is the present one, which grants count, and which data
 * directory starts (P6-A1, P6-S2). */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include <cmocka.h>

#include "kernel/proof/proof_void.h"
#include "records/history/histories.h"
#include "records/history/present_history.h"
#include "tests/unit/state_fixture.h"

static const struct vouch_history none;
static const struct vouch_history first = { .id = 11, .first_epoch = 1 };
static const struct vouch_history second = { .id = 22, .first_epoch = 1 };
static const struct vouch_history child = { .id = 33,
					    .first_epoch = 5,
					    .abandoned = { 11 } };

static struct vouch_cluster_grant grants[2][VOUCH_GRANTS_MAX];
static struct vouch_grant_list journal, cib;
static struct vouch_history present;

static int lists_empty(void **state)
{
	(void)state;
	journal = (struct vouch_grant_list){ grants[0], 0, 0 };
	cib = (struct vouch_grant_list){ grants[1], 0, 0 };
	return 0;
}

/* Grants of one epoch are the same if they have the same `branch`. */
static struct vouch_cluster_grant *add(struct vouch_grant_list *list,
				       const struct vouch_history *history,
				       char branch, uint64_t from, uint64_t to)
{
	struct vouch_cluster_grant *grant = NULL;

	for (uint64_t epoch = from; epoch <= to; epoch++) {
		grant = &grants[list == &cib][list->count++];
		*grant = (struct vouch_cluster_grant){ .epoch = epoch,
						       .request_id = { branch },
						       .outcome =
							       VOUCH_GRANT_DONE,
						       .history = *history };
	}
	vouch__history_find(&journal, &cib, &present);
	return grant;
}

static uint32_t counted(const struct vouch_grant_list *list)
{
	static struct vouch_cluster_grant kept[VOUCH_GRANTS_MAX];

	vouch__history_find(&journal, &cib, &present);
	return vouch__history_sift(&present, list, kept, NULL,
				   VOUCH_SOURCE_CLUSTER, 0);
}

#define STEP(...)                                                              \
	vouch__history_step(&present, &journal, &cib,                          \
			    &(struct vouch_history_sight){ __VA_ARGS__ })

static void test_the_running_primary_decides_between_set_ups(void **state)
{
	(void)state;
	add(&journal, &first, 'a', 1, 4);
	add(&cib, &second, 'b', 1, 2);
	assert_int_equal(counted(&cib), 0);
	assert_int_equal(STEP(0), VOUCH_HISTORY_STAY);
	assert_int_equal(STEP(.cib_is_whole = 1), VOUCH_HISTORY_WAIT);
	assert_int_equal(STEP(.cib_holder_writes = 1), VOUCH_HISTORY_SET_ASIDE);
	assert_int_equal(STEP(.journal_holder_writes = 1), VOUCH_HISTORY_STAY);
	assert_int_equal(
		STEP(.journal_holder_writes = 1, .is_journal_holder = 1),
		VOUCH_HISTORY_CLEAR_CIB);
	assert_int_equal(STEP(.journal_holder_writes = 1,
			      .is_journal_holder = 1, .cib_holder_writes = 1),
			 VOUCH_HISTORY_STAY);
	assert_true(vouch__history_is_left_over(&journal, &cib));
}

static void test_an_earlier_release_in_the_same_history(void **state)
{
	(void)state;
	add(&journal, &none, 'a', 1, 3);
	add(&cib, &first, 'a', 1, 2);
	add(&cib, &none, 'a', 3, 4);
	assert_int_equal(present.id, first.id);
	assert_int_equal(counted(&journal), 3);
	assert_int_equal(counted(&cib), 4);
	assert_false(vouch__history_is_left_over(&journal, &cib));
}

static void test_an_earlier_release_in_another_set_up(void **state)
{
	add(&cib, &second, 'b', 1, 2);
	add(&journal, &none, 'a', 2, 2);
	assert_int_equal(counted(&cib), 0);

	lists_empty(state);
	add(&journal, &second, 'b', 1, 2);
	add(&cib, &none, 'a', 3, 7);
	assert_int_equal(present.id, second.id);
	assert_int_equal(counted(&cib), 0);
}

static void test_grants_without_any_id_all_count(void **state)
{
	(void)state;
	add(&journal, &none, 'a', 7, 9);
	add(&cib, &none, 'b', 1, 2);
	assert_int_equal(counted(&journal) + counted(&cib), 5);
	assert_true(vouch__history_is_left_over(&journal, &cib));
}

static void test_a_child_begins_when_its_grant_has_happened(void **state)
{
	struct vouch_cluster_grant *begun;

	(void)state;
	add(&journal, &first, 'a', 1, 4);
	add(&cib, &first, 'a', 4, 4);
	begun = add(&cib, &child, 'c', 5, 5);
	begun->outcome = VOUCH_GRANT_OPEN;
	assert_int_equal(counted(&cib), 2);
	assert_int_equal(present.id, first.id);
	add(&journal, &child, 'c', 5, 5)->outcome = VOUCH_GRANT_OPEN;
	begun->outcome = VOUCH_GRANT_DISOWNED;
	assert_int_equal(counted(&journal), 5);
	assert_int_equal(present.id, child.id);
}

/* The CIB is from before the upgrade whose history the claim abandons. */
static void test_an_open_claim_belongs_to_its_parent(void **state)
{
	const struct vouch_history back = { .id = 44,
					    .first_epoch = 7,
					    .abandoned = { 33, 11 } };

	(void)state;
	add(&journal, &child, 'c', 5, 6);
	add(&cib, &first, 'a', 1, 2);
	add(&cib, &back, 'd', 7, 7)->outcome = VOUCH_GRANT_OPEN;
	assert_int_equal(counted(&cib), 3);
	assert_int_equal(present.id, child.id);
}

static void test_testimony_without_ids_from_a_former_set_up(void **state)
{
	add(&journal, &second, 'b', 1, 2);
	add(&cib, &none, 'a', 4, 4);
	assert_true(vouch__history_is_of_former_setup(&journal, &cib));

	/* An earlier release may still promote in a set-up that it has made. */
	lists_empty(state);
	add(&journal, &child, 'c', 5, 6);
	add(&cib, &none, 'c', 7, 7);
	assert_false(vouch__history_is_of_former_setup(&journal, &cib));

	lists_empty(state);
	add(&journal, &second, 'b', 1, 2);
	add(&cib, &none, 'b', 2, 3);
	assert_false(vouch__history_is_of_former_setup(&journal, &cib));
}

static void test_what_the_parent_did_later_needs_a_confirmation(void **state)
{
	struct vouch_history_facts facts = { .present = child };
	struct vouch_history next = { .id = 44, .first_epoch = 6 };

	(void)state;
	add(&journal, &first, 'a', 4, 7);
	add(&cib, &child, 'c', 5, 5);
	assert_int_equal(STEP(0), VOUCH_HISTORY_STAY);
	assert_int_equal(vouch__history_sift(&present, &journal, grants[0],
					     &facts, VOUCH_SOURCE_JOURNAL, 0),
			 1);
	facts.given_up = vouch__history_other(&facts);
	assert_int_equal(facts.given_up, first.id);
	vouch__history_abandon(&facts, &next);
	add(&cib, &next, 'd', 6, 6);
	assert_int_equal(STEP(0), VOUCH_HISTORY_SET_ASIDE);
}

static void test_any_number_of_children(void **state)
{
	struct vouch_history_facts facts = { .present = first };

	(void)state;
	add(&journal, &first, 'a', 1, 2);
	for (uint64_t epoch = 3; epoch < 30; epoch += 2) {
		struct vouch_history next = { .id = 100 + epoch,
					      .first_epoch = epoch };

		vouch__history_abandon(&facts, &next);
		facts.present = next;
		add(&journal, &next, 'a', epoch, epoch + 1);
	}
	assert_int_equal(counted(&journal), 30);
}

static void test_an_adoption_needs_no_primary(void **state)
{
	(void)state;
	add(&journal, &first, 'a', 1, 4);
	add(&cib, &second, 'b', 1, 1);
	assert_int_equal(STEP(0), VOUCH_HISTORY_STAY);
	assert_int_equal(STEP(.cib_is_whole = 1), VOUCH_HISTORY_SET_ASIDE);
}

static void test_a_row_from_before_the_adoption(void **state)
{
	static const struct vouch_history adopted = { .id = 22,
						      .first_epoch = 1,
						      .system_id = 7,
						      .timeline = 4,
						      .lsn = 900 };
	static struct vouch_probe probe = { .in_recovery = VOUCH_YES,
					    .system_id = 7,
					    .timeline = 4,
					    .epoch = 3,
					    .replayed_lsn = 900 };

	(void)state;
	assert_true(vouch__row_is_void(&adopted, &probe));
	probe.replayed_lsn++;
	assert_false(vouch__row_is_void(&adopted, &probe));
}

static void test_which_testimony_fills_a_gap(void **state)
{
	struct vouch_grant own[] = {
		{ .epoch = 2, .outcome = VOUCH_GRANT_DONE },
		{ .epoch = 5, .outcome = VOUCH_GRANT_OPEN },
	};

	(void)state;
	for (uint64_t epoch = 1; epoch <= 6; epoch++)
		assert_int_equal(vouch__history_fills_gap(own, 2, epoch),
				 epoch == 3 || epoch == 4);
	/* The claim of epoch 5 has seen that epoch 4 is void. */
	own[1].follows = 3;
	assert_true(vouch__history_fills_gap(own, 2, 3));
	assert_false(vouch__history_fills_gap(own, 2, 4));
	own[1].outcome = VOUCH_GRANT_DONE;
	assert_false(vouch__history_fills_gap(own, 2, 3));
}

#define JUDGE(...)                                                             \
	vouch__directory_judge(&(struct vouch_directory_choice){               \
		.system_id = 15, __VA_ARGS__ })

static void test_which_directory_starts(void **state)
{
	(void)state;
	assert_int_equal(JUDGE(.incarnation_system_id = 9),
			 VOUCH_DIRECTORY_START);
	assert_int_equal(JUDGE(.wanted_system_id = 17),
			 VOUCH_DIRECTORY_ABANDONED);
	/* An upgrade by an earlier release, and the way back. */
	assert_int_equal(JUDGE(.is_elsewhere = 1, .incarnation_system_id = 17),
			 VOUCH_DIRECTORY_SUPERSEDED);
	assert_int_equal(JUDGE(.is_elsewhere = 1, .incarnation_system_id = 17,
			       .wanted_system_id = 15),
			 VOUCH_DIRECTORY_START);
	/* A directory that was copied to another path, and the stale original.
	 */
	assert_int_equal(JUDGE(.is_elsewhere = 1, .incarnation_system_id = 15,
			       .reaches_mark = 1),
			 VOUCH_DIRECTORY_START);
	assert_int_equal(JUDGE(.is_elsewhere = 1, .incarnation_system_id = 15),
			 VOUCH_DIRECTORY_SUPERSEDED);
}

static void test_which_beginning_is_void(void **state)
{
	const struct vouch_history own = { .id = 33,
					   .first_epoch = 5,
					   .system_id = 17 };

	(void)state;
	assert_false(vouch__beginning_is_void(&own, 5, 5, 17));
	assert_false(vouch__beginning_is_void(&own, 5, 8, 15));
	assert_true(vouch__beginning_is_void(&own, 0, 3, 17));
	assert_true(vouch__beginning_is_void(&none, 5, 3, 17));
	assert_true(vouch__beginning_is_void(&own, 5, 5, 15));
}

static char removed[256];
static enum vouch_error_code cib_answer;

static enum vouch_error_code cib_read(struct vouch_cluster *cluster,
				      struct vouch_deadline deadline,
				      struct vouch_cluster_grant *found,
				      uint32_t *count,
				      struct vouch_error *error)
{
	(void)cluster, (void)deadline;
	*count = cib.count;
	memcpy(found, cib.grants, cib.count * sizeof(*found));
	return error->code = cib_answer;
}

static enum vouch_error_code seal_read(struct vouch_cluster *cluster,
				       struct vouch_deadline deadline,
				       struct vouch_cluster_seal *seal,
				       struct vouch_error *error)
{
	(void)cluster, (void)deadline, (void)error;
	*seal = (struct vouch_cluster_seal){ .history = first.id };
	return VOUCH_OK;
}

static enum vouch_error_code record_read(struct vouch_cluster *cluster,
					 struct vouch_deadline deadline,
					 const char *name,
					 char text[VOUCH_NAMED_SIZE],
					 struct vouch_error *error)
{
	(void)cluster, (void)deadline, (void)name, (void)error;
	text[0] = '\0';
	return VOUCH_OK;
}

static enum vouch_error_code record_remove(struct vouch_cluster *cluster,
					   struct vouch_deadline deadline,
					   const char *name, const char *text,
					   struct vouch_error *error)
{
	(void)cluster, (void)deadline, (void)error;
	assert_null(text);
	strcat(strcat(removed, " "), name);
	return VOUCH_OK;
}

static void test_a_claim_removes_only_the_void_grants(void **state)
{
	static const struct vouch_cluster_ops ops = {
		.grants_observe = cib_read,
		.seal_observe = seal_read,
		.named_observe = record_read,
		.named_set = record_remove,
	};
	const struct vouch_deadline deadline = vouch__deadline_in(10000);
	struct fixture *it = *state;
	struct vouch_context context = { .config = &it->config,
					 .cluster_ops = &ops,
					 .cluster = (void *)it };

	lists_empty(state);
	add(&cib, &first, 'a', 3, 6);
	assert_int_equal(
		vouch__journal_open(&it->config, 1, &context.journal, NULL),
		VOUCH_OK);
	for (int answers = 0; answers <= 1; answers++) {
		cib_answer = answers ? VOUCH_OK : VOUCH_E_CLUSTER;
		assert_int_equal(vouch__history_clear_cib(&context, &child,
							  deadline, &it->error),
				 cib_answer);
		assert_string_equal(removed,
				    answers ? " seal grant-5 grant-6" : "");
	}
	vouch__journal_close(context.journal);
}

#define TEST(name) cmocka_unit_test_setup(test_##name, lists_empty)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(the_running_primary_decides_between_set_ups),
		TEST(an_earlier_release_in_the_same_history),
		TEST(an_earlier_release_in_another_set_up),
		TEST(grants_without_any_id_all_count),
		TEST(a_child_begins_when_its_grant_has_happened),
		TEST(an_open_claim_belongs_to_its_parent),
		TEST(testimony_without_ids_from_a_former_set_up),
		TEST(what_the_parent_did_later_needs_a_confirmation),
		TEST(any_number_of_children),
		TEST(an_adoption_needs_no_primary),
		TEST(a_row_from_before_the_adoption),
		TEST(which_testimony_fills_a_gap),
		TEST(which_beginning_is_void),
		TEST(which_directory_starts),
		cmocka_unit_test_setup_teardown(
			test_a_claim_removes_only_the_void_grants,
			fixture_setup, fixture_teardown),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
