/* SPDX-License-Identifier: GPL-2.0-or-later */
/* P6-S1: the final WAL position of a stopped server is published only while the
 * server is stopped. */
#include "state_fixture.h"

#include "cluster/cluster.h"
#include "records/context.h"
#include "records/peers/peer_positions.h"
#include "records/peers/server_states.h"

static struct cluster {
	char published[VOUCH_NOTES_SIZE];
	int deaf;
} cluster;

static enum vouch_error_code publish(struct vouch_cluster *of,
				     struct vouch_deadline deadline,
				     const char *text,
				     struct vouch_error *error)
{
	(void)of;
	(void)deadline;
	if (cluster.deaf)
		return vouch__error_set(error, VOUCH_E_TIMEOUT,
					"nobody listens");
	(void)snprintf(cluster.published, sizeof(cluster.published), "%s",
		       text);
	return VOUCH_OK;
}

static const struct vouch_cluster_ops ops = { .notes_tell = publish };

static const struct vouch_stop_record ended = {
	.end = { .condition = VOUCH_PRESENT,
		 .incarnation = "i1",
		 .epoch = 4,
		 .timeline = 3,
		 .end_lsn = 0x5000 },
	.epoch_holder = "n2",
	.epoch_incarnation = "i2",
};

static struct vouch_context context_of(struct fixture *it)
{
	struct vouch_context context = {
		.config = &it->config,
		.engine = vouch__engine_find("postgresql"),
		.cluster_ops = &ops,
		.cluster = (struct vouch_cluster *)(void *)&cluster,
	};

	memset(&cluster, 0, sizeof(cluster));
	return context;
}

static void stop(struct fixture *it)
{
	assert_int_equal(vouch__stopped_write(&it->config, &ended, &it->error),
			 VOUCH_OK);
}

static enum vouch_condition recorded(struct fixture *it)
{
	struct vouch_stop_record record;

	vouch__stopped_read(&it->config, &record);
	return record.end.condition;
}

static void what_is_recorded_is_read(void **state)
{
	struct fixture *it = *state;
	struct vouch_stop_record record;

	assert_int_equal(recorded(it), VOUCH_ABSENT);
	stop(it);
	vouch__stopped_read(&it->config, &record);
	assert_int_equal(record.end.condition, VOUCH_PRESENT);
	assert_string_equal(record.end.incarnation, "i1");
	assert_int_equal(record.end.epoch, 4);
	assert_int_equal(record.end.timeline, 3);
	assert_int_equal(record.end.end_lsn, 0x5000);
	assert_string_equal(record.epoch_holder, "n2");
	assert_string_equal(record.epoch_incarnation, "i2");
}

static void a_record_of_an_earlier_release_is_read(void **state)
{
	struct vouch_stop_record record;

	(void)state;
	vouch__stop_record_parse("{\"stopped\":{\"incarnation\":\"i1\","
				 "\"epoch\":4,\"timeline\":3,\"lsn\":9}}",
				 &record);
	assert_int_equal(record.end.condition, VOUCH_PRESENT);
	assert_int_equal(record.end.end_lsn, 9);
	assert_string_equal(record.epoch_incarnation, "");
}

static void what_lacks_something_says_nothing(void **state)
{
	static const char *const texts[] = {
		"{\"nodes\":{},\"stopped\":{}}",
		"{\"stopped\":{\"incarnation\":\"i1\",\"epoch\":4,\"timeline\":"
		"3}}",
		"{\"stopped\":{\"incarnation\":\"\",\"epoch\":4,\"timeline\":3,"
		"\"lsn\":9}}",
		"{\"stopped\":{\"incarnation\":\"i1\",\"epoch\":0,\"timeline\":"
		"3,\"lsn\":9}}",
		"{\"stopped\":{\"incarnation\":\"i1\",\"epoch\":4,\"timeline\":"
		"3,\"lsn\":9,"
		"\"format\":2}}",
		"{\"stopped\":7}",
	};
	struct vouch_stopped stopped;
	size_t i;

	(void)state;
	for (i = 0; i < sizeof(texts) / sizeof(texts[0]); i++) {
		vouch__stopped_told(texts[i], &stopped);
		assert_int_equal(stopped.condition, VOUCH_MALFORMED);
		assert_int_equal(stopped.end_lsn, 0);
	}
	vouch__stopped_told("{\"nodes\":{}}", &stopped);
	assert_int_equal(stopped.condition, VOUCH_ABSENT);
	vouch__stopped_told("no text", &stopped);
	assert_int_equal(stopped.condition, VOUCH_ABSENT);
}

/* The cluster hears first, and only then the record goes. */
static void a_start_takes_it_back(void **state)
{
	struct fixture *it = *state;
	struct vouch_context context = context_of(it);
	struct vouch_stopped stopped;

	stop(it);
	assert_int_equal(vouch__stopped_end(&context, vouch__deadline_in(1000),
					    &it->error),
			 VOUCH_OK);
	assert_int_equal(recorded(it), VOUCH_ABSENT);
	assert_string_not_equal(cluster.published, "");
	vouch__stopped_told(cluster.published, &stopped);
	assert_int_equal(stopped.condition, VOUCH_ABSENT);
	/* Nothing was published since, so the cluster is not contacted. */
	cluster.deaf = 1;
	assert_int_equal(vouch__stopped_end(&context, vouch__deadline_in(1000),
					    &it->error),
			 VOUCH_OK);
}

static void what_cannot_be_taken_back_keeps_the_server_down(void **state)
{
	struct fixture *it = *state;
	struct vouch_context context = context_of(it);

	stop(it);
	cluster.deaf = 1;
	assert_int_equal(vouch__stopped_end(&context, vouch__deadline_in(1000),
					    &it->error),
			 VOUCH_E_TIMEOUT);
	assert_int_equal(recorded(it), VOUCH_PRESENT);
	context.cluster = NULL;
	assert_int_equal(vouch__stopped_end(&context, vouch__deadline_in(1000),
					    &it->error),
			 VOUCH_E_CLUSTER);
	assert_int_equal(recorded(it), VOUCH_PRESENT);
	/* Without a cluster manager, nothing was published. */
	context.cluster_ops = NULL;
	assert_int_equal(vouch__stopped_end(&context, vouch__deadline_in(1000),
					    &it->error),
			 VOUCH_OK);
	assert_int_equal(recorded(it), VOUCH_ABSENT);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
#define TEST(name)                                                             \
	cmocka_unit_test_setup_teardown(name, fixture_setup, fixture_teardown)
		TEST(what_is_recorded_is_read),
		TEST(a_record_of_an_earlier_release_is_read),
		TEST(what_lacks_something_says_nothing),
		TEST(a_start_takes_it_back),
		TEST(what_cannot_be_taken_back_keeps_the_server_down),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
