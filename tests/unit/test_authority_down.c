/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A server that is down until the cause is fixed
 * (records/peers/server_states.h). Its node publishes the cause, and that the
 * server does not write (P6-A1), only for as long as that is true. */
#include "state_fixture.h"

#include "evidence/collection.h"
#include "evidence/evidence_json.h"
#include "records/peers/server_states.h"
#include "records/peers/peer_positions.h"
#include "storage/state_file.h"

static char published[VOUCH_NOTES_SIZE];

static enum vouch_error_code publish(struct vouch_cluster *of,
				     struct vouch_deadline deadline,
				     const char *text,
				     struct vouch_error *error)
{
	(void)of;
	(void)deadline;
	(void)error;
	(void)snprintf(published, sizeof(published), "%s", text);
	return VOUCH_OK;
}

static const struct vouch_cluster_ops ops = { .notes_tell = publish };

static void leave_down(struct fixture *it)
{
	struct vouch_down down = { .condition = VOUCH_PRESENT,
				   .lack = { "/var/lib/fast", 1 },
				   .again_ms = 7 };

	(void)snprintf(down.why, sizeof(down.why), "a directory is missing");
	(void)snprintf(down.fix, sizeof(down.fix), "mount /var/lib");
	assert_int_equal(vouch__down_write(&it->config, &down, &it->error),
			 VOUCH_OK);
}

static void what_is_recorded_is_read(void **state)
{
	struct fixture *it = *state;
	struct vouch_down down;

	vouch__down_read(&it->config, &down);
	assert_int_equal(down.condition, VOUCH_ABSENT);
	leave_down(it);
	vouch__down_read(&it->config, &down);
	assert_int_equal(down.condition, VOUCH_PRESENT);
	assert_string_equal(down.why, "a directory is missing");
	assert_string_equal(down.fix, "mount /var/lib");
	assert_string_equal(down.lack.place, "/var/lib/fast");
	assert_int_equal(down.lack.is_new, 1);
	assert_int_equal(down.again_ms, 7);
}

static void a_start_takes_it_back(void **state)
{
	struct fixture *it = *state;
	struct vouch_context context = {
		.config = &it->config,
		.engine = vouch__engine_find("postgresql"),
		.cluster_ops = &ops,
		.cluster = (struct vouch_cluster *)(void *)published,
	};
	struct vouch_down down;

	leave_down(it);
	assert_int_equal(vouch__stopped_end(&context, vouch__deadline_in(1000),
					    &it->error),
			 VOUCH_OK);
	vouch__down_read(&it->config, &down);
	assert_int_equal(down.condition, VOUCH_ABSENT);
	vouch__down_parse(published, &down);
	assert_int_equal(down.condition, VOUCH_ABSENT);
}

static const struct vouch_config *starting;

/* A start withdraws the records just before this publication arrives. */
static enum vouch_error_code publish_late(struct vouch_cluster *of,
					  struct vouch_deadline deadline,
					  const char *text,
					  struct vouch_error *error)
{
	VOUCH_TRY(vouch__state_forget(starting, VOUCH_FILE_STOPPED, error));
	VOUCH_TRY(vouch__state_forget(starting, VOUCH_FILE_DOWN, error));
	return publish(of, deadline, text, error);
}

static void a_late_publication_is_corrected(void **state)
{
	static const struct vouch_cluster_ops late = { .notes_tell =
							       publish_late };
	static const struct vouch_stop_record record = {
		.end = { .condition = VOUCH_PRESENT,
			 .incarnation = "i1",
			 .epoch = 1,
			 .timeline = 1,
			 .end_lsn = 8192 }
	};
	struct fixture *it = *state;
	struct vouch_context context = {
		.config = &it->config,
		.engine = vouch__engine_find("postgresql"),
		.cluster_ops = &late,
		.cluster = (struct vouch_cluster *)(void *)published,
	};

	starting = &it->config;
	assert_int_equal(vouch__journal_open(&it->config, 1, &context.journal,
					     &it->error),
			 VOUCH_OK);
	assert_int_equal(vouch__stopped_write(&it->config, &record, &it->error),
			 VOUCH_OK);
	published[0] = '\0';
	vouch__peer_positions_tell(&context, vouch__deadline_in(1000));
	assert_non_null(strstr(published, "\"granted\""));
	assert_null(strstr(published, "\"stopped\""));
	leave_down(it);
	vouch__peer_positions_tell(&context, vouch__deadline_in(1000));
	assert_null(strstr(published, "\"down\""));
	vouch__journal_close(context.journal);
}

/* What the evidence has of n2's operations, where n2 published that it is down
 * or did not. */
static struct vouch_operations seen(struct fixture *it, const char *text,
				    enum vouch_operation last,
				    enum vouch_result result,
				    enum vouch_answer in_flight)
{
	static struct vouch_evidence evidence;
	static struct vouch_notes_told notes;
	struct vouch_collection collection = { .config = &it->config,
					       .evidence = &evidence };
	struct vouch_node *node;

	it->config.member_count = 2;
	(void)snprintf(it->config.members[1].name, VOUCH_NAME_SIZE, "n2");
	vouch__evidence_clear(&evidence);
	node = &evidence.nodes[vouch__collection_node(&evidence, "n2")];
	node->operations.condition = VOUCH_PRESENT;
	node->operations.last = last;
	node->operations.last_result = result;
	node->operations.in_flight = in_flight;
	notes.count = 1;
	(void)snprintf(notes.by[0].node, VOUCH_NAME_SIZE, "n2");
	(void)snprintf(notes.by[0].text, VOUCH_NOTES_SIZE, "%s", text);
	vouch__collect_down(&collection, &notes);
	return node->operations;
}

static const char DOWN[] = "{\"down\":{\"why\":\"a disk\",\"mend\":\"\"}}";

static void a_standby_that_is_down_is_no_running_one(void **state)
{
	static const enum vouch_operation operations[] = { VOUCH_OP_START,
							   VOUCH_OP_DEMOTE,
							   VOUCH_OP_MONITOR };
	size_t i;

	for (i = 0; i < sizeof(operations) / sizeof(operations[0]); i++) {
		struct vouch_operations found = seen(
			*state, DOWN, operations[i], VOUCH_RESULT_OK, VOUCH_NO);

		assert_int_equal(found.last, VOUCH_OP_MONITOR);
		assert_int_equal(found.last_result, VOUCH_RESULT_NOT_RUNNING);
		found = seen(*state, "{\"nodes\":{}}", operations[i],
			     VOUCH_RESULT_OK, VOUCH_NO);
		assert_int_equal(found.last, operations[i]);
		assert_int_equal(found.last_result, VOUCH_RESULT_OK);
	}
}

/* P6-A1: an earlier report does not apply to a server that was promoted
 * since. */
static void a_primary_is_never_taken_for_one(void **state)
{
	struct vouch_operations found =
		seen(*state, DOWN, VOUCH_OP_PROMOTE, VOUCH_RESULT_OK, VOUCH_NO);

	assert_int_equal(found.last, VOUCH_OP_PROMOTE);
	found = seen(*state, DOWN, VOUCH_OP_MONITOR, VOUCH_RESULT_PROMOTED,
		     VOUCH_NO);
	assert_int_equal(found.last_result, VOUCH_RESULT_PROMOTED);
	found = seen(*state, DOWN, VOUCH_OP_START, VOUCH_RESULT_OK, VOUCH_YES);
	assert_int_equal(found.last_result, VOUCH_RESULT_OK);
	found = seen(*state, DOWN, VOUCH_OP_START, VOUCH_RESULT_FAILED,
		     VOUCH_NO);
	assert_int_equal(found.last_result, VOUCH_RESULT_FAILED);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
#define TEST(name)                                                             \
	cmocka_unit_test_setup_teardown(name, fixture_setup, fixture_teardown)
		TEST(what_is_recorded_is_read),
		TEST(a_start_takes_it_back),
		TEST(a_late_publication_is_corrected),
		TEST(a_standby_that_is_down_is_no_running_one),
		TEST(a_primary_is_never_taken_for_one),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
