/* SPDX-License-Identifier: GPL-2.0-or-later */
/* An accepted data loss stays on record, and the history shows it as one
 * (P6-O2). */
#include "records/authority/operator_records.h"
#include "summary/decision.h"
#include "tests/unit/state_fixture.h"

static struct vouch_losses list, in_cluster;
static struct vouch_context context;
static struct vouch_error error;

static enum vouch_error_code observe(struct vouch_cluster *cluster,
				     struct vouch_deadline deadline,
				     struct vouch_losses *losses,
				     struct vouch_error *unused)
{
	(void)cluster, (void)deadline, (void)unused;
	*losses = in_cluster;
	return VOUCH_OK;
}

static enum vouch_error_code record(struct vouch_cluster *cluster,
				    struct vouch_deadline deadline,
				    const struct vouch_loss *loss,
				    struct vouch_error *why)
{
	(void)cluster, (void)deadline;
	return vouch__losses_add(&in_cluster, loss, why);
}

static struct vouch_deadline begin(struct fixture *it)
{
	static const struct vouch_cluster_ops ops = { .losses_observe = observe,
						      .loss_record = record };

	context = (struct vouch_context){ .config = &it->config,
					  .cluster_ops = &ops,
					  .cluster = (void *)&in_cluster };
	in_cluster.count = 0;
	return vouch__deadline_in(60000);
}

static struct vouch_loss signed_loss(unsigned int number)
{
	struct vouch_loss loss = { .lost = "n1",
				   .node = "n2",
				   .epoch = 2,
				   .next_epoch = 3,
				   .signed_by = "root",
				   .signed_at = "2031-01-31T23:59:59Z",
				   .reason = "fire" };

	(void)snprintf(loss.id, sizeof(loss.id), "%x", number);
	return loss;
}

static void node_and_cluster_repair_each_other(void **state)
{
	const struct vouch_deadline soon = begin(*state);
	const struct vouch_loss loss = signed_loss(1);

	for (int i = 0; i < 2; i++)
		assert_int_equal(
			vouch__loss_record(&context, &loss, soon, &error),
			VOUCH_OK);
	assert_int_equal(in_cluster.count, 1);
	in_cluster.count = 0;
	assert_int_equal(vouch__losses_share(&context, soon, &error), VOUCH_OK);
	assert_int_equal(unlink(fixture_path(*state, "losses")), 0);
	assert_int_equal(vouch__losses_share(&context, soon, &error), VOUCH_OK);
	context.cluster = NULL;
	assert_int_equal(vouch__losses_read(&context, soon, &list, &error),
			 VOUCH_OK);
	assert_int_equal(list.count, 1);
	assert_string_equal(list.items[0].reason, "fire");
}

static void nothing_unsigned_is_recorded(void **state)
{
	const struct vouch_deadline soon = begin(*state);
	struct vouch_loss loss = signed_loss(1);

	loss.reason[0] = '\0';
	assert_int_equal(vouch__loss_record(&context, &loss, soon, &error),
			 VOUCH_E_MALFORMED);
	assert_int_equal(in_cluster.count, 0);
}

static void a_damaged_file_is_not_written_over(void **state)
{
	const struct vouch_deadline soon = begin(*state);
	const struct vouch_loss loss = signed_loss(1);

	fixture_write(*state, "losses", "damaged\n", 8);
	assert_int_equal(vouch__loss_record(&context, &loss, soon, &error),
			 VOUCH_E_CORRUPT);
	assert_int_equal(vouch__losses_read(&context, soon, &list, &error),
			 VOUCH_E_CORRUPT);
}

static void none_makes_room_for_another(void **state)
{
	const struct vouch_deadline soon = begin(*state);
	struct vouch_loss loss;

	for (unsigned int i = 0; i < VOUCH_LOSSES_MAX; i++) {
		loss = signed_loss(i);
		memset(loss.reason, '"', sizeof(loss.reason) - 1);
		assert_int_equal(record(NULL, soon, &loss, &error), VOUCH_OK);
	}
	assert_int_equal(vouch__losses_share(&context, soon, &error), VOUCH_OK);
	loss = signed_loss(VOUCH_LOSSES_MAX);
	assert_int_equal(vouch__loss_record(&context, &loss, soon, &error),
			 VOUCH_E_LIMIT);
}

static void the_history_has_a_loss_and_no_failover(void **state)
{
	static const struct vouch_happening grants[] = {
		{ .end = VOUCH_END_SUCCEEDED, .node = "n1", .epoch = 2 },
		{ .end = VOUCH_END_SUCCEEDED,
		  .node = "n2",
		  .epoch = 3,
		  .request = "anew-1" },
		{ .end = VOUCH_END_SUCCEEDED, .node = "n2", .epoch = 4 },
		{ .end = VOUCH_END_SUCCEEDED, .node = "n2", .epoch = 5 },
	};
	struct vouch_happenings history = { 0 };
	char text[VOUCH_DETAILS_SIZE];

	(void)state;
	for (size_t i = 0; i < 4; i++)
		vouch__happenings_add(&history, &grants[i]);
	list.count = 1;
	list.items[0] = signed_loss(1);
	vouch__happenings_add_losses(&history, &list);
	assert_int_equal(history.count, 3);
	assert_int_equal(history.items[2].epoch, 5);
	vouch__happening_title(&history.items[1], text);
	assert_string_equal(text, "n2 promoted with accepted data loss");
	vouch__happening_details(&history.items[1], NULL, text);
	assert_string_equal(text, "commits of n1 may be missing, to an "
				  "unknown extent; accepted by root: fire");
	vouch__happenings_release(&history);
}

int main(void)
{
#define TEST(name)                                                             \
	cmocka_unit_test_setup_teardown(name, fixture_setup, fixture_teardown)
	const struct CMUnitTest tests[] = {
		TEST(node_and_cluster_repair_each_other),
		TEST(nothing_unsigned_is_recorded),
		TEST(a_damaged_file_is_not_written_over),
		TEST(none_makes_room_for_another),
		TEST(the_history_has_a_loss_and_no_failover),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
