/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A restarted candidate is not behind a standby that has only the same part of
 * an incomplete record (P6-F3). A candidate that may have lost a record is
 * vetoed (P6-S1). */
#include <inttypes.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "kernel/decide.h"
#include "records/authority/incarnation.h"
#include "storage/journal.h"
#include "tests/crash/operations.h"
#include "tests/crash/trial_check.h"

enum { PART = 8192 };

static struct trial trial;
static struct vouch_context context;
static struct vouch_engine engine;
static const struct vouch_engine *world_engine;
static uint64_t whole_end, other_replayed;
static enum vouch_answer part_answer;

/* n2 is the candidate, and has received nothing since its start. */
static enum vouch_error_code probe(const struct vouch_config *config,
				   const struct vouch_member *member,
				   struct vouch_deadline deadline,
				   struct vouch_probe *to,
				   struct vouch_error *error)
{
	VOUCH_TRY(world_engine->probe(config, member, deadline, to, error));
	if (strcmp(member->name, "n2") == 0) {
		to->received_lsn = 0;
	} else {
		to->received_lsn += PART;
		to->replayed_lsn = other_replayed;
	}
	return VOUCH_OK;
}

static enum vouch_answer has_part(const struct vouch_config *config,
				  uint32_t timeline, uint64_t end, uint64_t lsn)
{
	(void)config;
	assert_true(timeline == 1 && end == whole_end && lsn == end + PART);
	return part_answer;
}

static int begin(void **state)
{
	struct vouch_probe own;

	(void)state;
	memset(&trial, 0, sizeof(trial));
	if (!trial_prepare(&trial, operation_named("promotion, permitted")))
		return -1;
	world_context(&context, &trial.config);
	world_engine = context.engine;
	engine = *world_engine;
	engine.probe = probe;
	engine.has_part = has_part;
	context.engine = &engine;
	VOUCH_TRY(world_engine->probe(&trial.config, &trial.config.members[1],
				      vouch__deadline_in(5000), &own, NULL));
	whole_end = other_replayed = own.replayed_lsn;
	part_answer = VOUCH_YES;
	world_now.tail_readable = 1;
	world_now.tail = (struct vouch_tail){ .condition = VOUCH_PRESENT,
					      .timeline = 1,
					      .record_lsn = whole_end - 64,
					      .end_lsn = whole_end };
	return vouch__journal_open(&trial.config, 1, &context.journal, NULL);
}

static int end(void **state)
{
	(void)state;
	vouch__journal_close(context.journal);
	return 0;
}

static int is_permitted(void)
{
	static const struct vouch_request request = {
		.id = "r1", .origin = VOUCH_ORIGIN_OPERATOR
	};
	static struct vouch_evidence evidence;
	static struct vouch_verdict verdict;

	assert_int_equal(vouch__collect(&context, &request, NULL, 0,
					vouch__deadline_in(5000), &evidence,
					NULL),
			 VOUCH_OK);
	vouch__decide(&evidence, &verdict);
	return verdict.permitted == 1;
}

static void only_a_proven_part_counts(void **state)
{
	(void)state;
	assert_true(is_permitted());
	part_answer = VOUCH_NO;
	assert_false(is_permitted());
	part_answer = VOUCH_UNKNOWN;
	assert_false(is_permitted());
	part_answer = VOUCH_YES;
	world_now.tail_readable = 0;
	assert_false(is_permitted());
}

static void a_record_that_another_node_replayed_is_no_part(void **state)
{
	(void)state;
	other_replayed = whole_end + 64;
	assert_false(is_permitted());
}

static void a_part_hides_no_rollback(void **state)
{
	const struct vouch_mark mark = { .timeline = 1, .lsn = whole_end + 64 };

	(void)state;
	assert_int_equal(vouch__mark_raise(&trial.config, mark, NULL, 0, NULL),
			 VOUCH_OK);
	assert_false(is_permitted());
}

static char attribute[1024];

static enum vouch_error_code notes_observe(struct vouch_cluster *cluster,
					   struct vouch_deadline deadline,
					   struct vouch_notes_told *list,
					   struct vouch_error *error)
{
	(void)cluster;
	(void)deadline;
	(void)error;
	list->count = 1;
	VOUCH_COPY(list->by[0].node, "n3");
	VOUCH_COPY(list->by[0].text, attribute);
	return VOUCH_OK;
}

/* n3 publishes that it has seen the candidate at this position. */
static void position_publish(uint64_t lsn)
{
	struct vouch_probe own;

	assert_int_equal(probe(&trial.config, &trial.config.members[1],
			       vouch__deadline_in(5000), &own, NULL),
			 VOUCH_OK);
	(void)snprintf(attribute, sizeof(attribute),
		       "{\"nodes\":{\"n2\":{\"incarnation\":\"%s\","
		       "\"timeline\":1,\"lsn\":%" PRIu64 "}},%s",
		       own.incarnation, lsn,
		       strstr(WORLD_TESTIMONY, "\"granted\""));
}

static void a_part_hides_no_position_that_a_peer_has_recorded(void **state)
{
	struct vouch_cluster_ops ops = *context.cluster_ops;

	(void)state;
	ops.notes_observe = notes_observe;
	context.cluster_ops = &ops;
	position_publish(whole_end);
	assert_true(is_permitted());
	position_publish(whole_end + 64);
	assert_false(is_permitted());
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(only_a_proven_part_counts,
						begin, end),
		cmocka_unit_test_setup_teardown(
			a_record_that_another_node_replayed_is_no_part, begin,
			end),
		cmocka_unit_test_setup_teardown(a_part_hides_no_rollback, begin,
						end),
		cmocka_unit_test_setup_teardown(
			a_part_hides_no_position_that_a_peer_has_recorded,
			begin, end),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
