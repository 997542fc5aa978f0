/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What a request leaves behind: its events and its journal lines, from the
 * beginning to the end, whichever way it went (P6-O1). */
#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "authority/promotion.h"
#include "common/json.h"
#include "explain/story.h"
#include "kernel/facts/transitions.h"
#include "records/authority/cluster_records.h"
#include "storage/syscalls.h"
#include "records/events/attempts.h"
#include "tests/crash/disk.h"
#include "tests/crash/operations.h"
#include "tests/crash/trial_check.h"

static struct trial trial;
static struct vouch_context context;
static struct vouch_error error;

/* n1 held epoch 1 and was fenced; n2, this node, is asked. */
static int begin(void **state)
{
	(void)state;
	memset(&trial, 0, sizeof(trial));
	memset(&error, 0, sizeof(error));
	if (!trial_prepare(&trial, operation_named("promotion, permitted")))
		return -1;
	world_context(&context, &trial.config);
	return vouch__journal_open(&trial.config, 1, &context.journal, &error);
}

static int end(void **state)
{
	(void)state;
	vouch__journal_close(context.journal);
	return 0;
}

static enum vouch_decision asked(void)
{
	static const struct vouch_attempt attempt = {
		.origin = VOUCH_ORIGIN_OPERATOR,
		.reason = "test",
		.authorized = VOUCH_YES,
	};
	struct vouch_attempt_result result = { 0 };
	enum vouch_decision decision;

	world_telling_count = 0;
	decision = vouch__promote(&context, &attempt, vouch__deadline_in(60000),
				  &result, &error);
	vouch__attempt_release(&result);
	return decision;
}

static const struct world_telling *event_find(const char *name)
{
	unsigned int i;

	for (i = 0; i < world_telling_count; i++) {
		if (strcmp(world_tellings[i].name, name) == 0)
			return &world_tellings[i];
	}
	fail_msg("the event %s was not told", name);
	return NULL;
}

/* --- who is the primary when it is asked
 * --------------------------------------- */

static void the_request_names_the_current_primary(void **state)
{
	(void)state;
	assert_int_equal(asked(), VOUCH_PERMITTED);
	assert_string_equal(world_tellings[0].name, "requested");
	assert_string_equal(event_find("requested")->current_primary, "n1");
}

/* A promotion that came to nothing made no primary. */
static void a_void_grant_names_no_primary(void **state)
{
	struct vouch_cluster_grant grant =
		world_grant(2, "n3", VOUCH_GRANT_VOID);

	(void)state;
	assert_int_equal(vouch__record_grant(context.journal, &grant, &error),
			 VOUCH_OK);
	(void)!asked();
	assert_string_equal(event_find("requested")->current_primary, "n1");
}

/* --- an attempt that an error ended
 * -------------------------------------------- */

enum { STEPS = 64 };

/* The journal's transitions of the newest request, newest first. */
struct steps {
	char request[VOUCH_NAME_SIZE];
	char from[STEPS][VOUCH_NAME_SIZE], to[STEPS][VOUCH_NAME_SIZE];
	unsigned int count;
};

static void text_read(struct json_object *record, const char *key, char *text)
{
	if (vouch__json_get_text(record, key, text, VOUCH_NAME_SIZE, NULL) !=
	    VOUCH_OK)
		text[0] = '\0';
}

static int step_read(void *to, uint64_t sequence, struct json_object *record)
{
	struct steps *steps = to;
	char request[VOUCH_NAME_SIZE];

	(void)sequence;
	text_read(record, "request", request);
	if (steps->count == 0)
		memcpy(steps->request, request, sizeof(request));
	if (strcmp(request, steps->request) != 0)
		return 0;
	if (steps->count == STEPS)
		return 1;
	text_read(record, "from", steps->from[steps->count]);
	text_read(record, "to", steps->to[steps->count++]);
	return 0;
}

static enum vouch_state state_named(const char *name)
{
	int state;

	for (state = 0; state < VOUCH_STATE_COUNT; state++) {
		if (strcmp(vouch__state_name((enum vouch_state)state), name) ==
		    0)
			return (enum vouch_state)state;
	}
	fail_msg("'%s' is no state", name);
	return VOUCH_STATE_COUNT;
}

/* From Steady to Steady, by listed transitions alone. The way back from an
 * approval is recovery's: it names no transition. */
static void only_listed_steps_are_journalled(void)
{
	static struct steps steps;
	unsigned int i;

	memset(&steps, 0, sizeof(steps));
	assert_int_equal(vouch__journal_visit(context.journal,
					      VOUCH_RECORD_TRANSITION,
					      step_read, &steps, &error),
			 VOUCH_OK);
	assert_true(steps.count >= 2);
	assert_string_equal(steps.to[0], "Steady");
	assert_string_equal(steps.from[steps.count - 1], "Steady");
	for (i = 0; i < steps.count; i++) {
		if (i == 0 && steps.from[i][0] == '\0')
			continue;
		if (!vouch__transition_is_legal(state_named(steps.from[i]),
						state_named(steps.to[i])))
			fail_msg("%s to %s is not listed", steps.from[i],
				 steps.to[i]);
		if (i > 0)
			assert_true(steps.from[i - 1][0] == '\0' ||
				    strcmp(steps.from[i - 1], steps.to[i]) ==
					    0);
	}
}

static void only_listed_events_are_reported(void)
{
	static const char *const listed[] = {
		"requested",	      "validation_started",
		"validation_failed",  "validation_succeeded",
		"transition_started", "transition_completed",
		"aborted_on_crash"
	};
	unsigned int i, j;

	for (i = 0; i < world_telling_count; i++) {
		for (j = 0; j < sizeof(listed) / sizeof(listed[0]); j++) {
			if (strcmp(world_tellings[i].name, listed[j]) == 0)
				break;
		}
		if (j == sizeof(listed) / sizeof(listed[0]))
			fail_msg("the event %s is not listed",
				 world_tellings[i].name);
	}
}

static void outcome_is(const char *outcome, const char *why)
{
	struct json_object *record = NULL;
	char text[VOUCH_TEXT_SIZE];

	assert_int_equal(vouch__journal_find(context.journal,
					     VOUCH_RECORD_OUTCOME, NULL, NULL,
					     &record, &error),
			 VOUCH_OK);
	assert_int_equal(vouch__json_get_text(record, "outcome", text,
					      sizeof(text), &error),
			 VOUCH_OK);
	assert_string_equal(text, outcome);
	assert_int_equal(
		vouch__json_get_text(record, "why", text, sizeof(text), &error),
		VOUCH_OK);
	if (!strstr(text, why))
		fail_msg("'%s' is not in: %s", why, text);
	json_object_put(record);
}

/* What the last event is, and which state it names. */
static void ends_with(const char *name, const char *state)
{
	const struct world_telling *last =
		&world_tellings[world_telling_count - 1];

	only_listed_events_are_reported();
	only_listed_steps_are_journalled();
	assert_string_equal(last->name, name);
	assert_string_equal(last->last_state, state);
	assert_string_not_equal(last->reason, "");
}

/* The cluster changed once more since the evidence, and no time is left. */
static void an_error_while_validating_denies(void **state)
{
	const struct vouch_attempt attempt = { .origin = VOUCH_ORIGIN_PACEMAKER,
					       .reason = "test",
					       .authorized = VOUCH_NO };
	struct vouch_attempt_result result = { 0 };

	(void)state;
	world_now.view_leaves = 1;
	assert_int_equal(vouch__promote(&context, &attempt,
					vouch__deadline_in(150), &result,
					&error),
			 VOUCH_UNDECIDED);
	assert_true(result.is_old);
	vouch__attempt_release(&result);
	outcome_is("failed", "no grant was requested");
	ends_with("validation_failed", "PromotionValidating");
	assert_string_equal(event_find("validation_failed")->invariant,
			    "P6-F1");
}

static void an_error_after_the_approval_is_an_attempt_cut_off(void **state)
{
	(void)state;
	world_now.view_moves = 1;
	assert_int_equal(asked(), VOUCH_UNDECIDED);
	outcome_is("failed", "could not record the grant");
	ends_with("aborted_on_crash", "PromotionApproved");
	assert_string_equal(event_find("aborted_on_crash")->invariant, "");
}

static void recovered(void)
{
	struct vouch_directory directory;

	world_telling_count = 0;
	world_directory(&directory);
	assert_int_equal(vouch__recover(&context, &directory, world_incarnation,
					vouch__deadline_in(1000), &error),
			 VOUCH_OK);
}

static void a_server_that_did_not_promote_is_an_attempt_cut_off(void **state)
{
	(void)state;
	world_now.no_promote = 1;
	assert_int_equal(asked(), VOUCH_UNDECIDED);
	outcome_is("failed", "the promotion did not complete");
	ends_with("aborted_on_crash", "AuthorityTransitioning");
	/* The next start has nothing to add. */
	recovered();
	assert_int_equal(world_telling_count, 0);
	outcome_is("failed", "the promotion did not complete");
}

/* The server was promoted, and what follows failed: only the next start knows.
 */
static void a_promotion_that_happened_all_the_same_is_reported(void **state)
{
	(void)state;
	world_now.no_row = 1;
	assert_int_equal(asked(), VOUCH_UNDECIDED);
	ends_with("aborted_on_crash", "AuthorityTransitioning");
	world_now.no_row = 0;
	recovered();
	ends_with("transition_completed", "AuthorityTransitioning");
	outcome_is("succeeded", "epoch 2 is done");
	recovered();
	assert_int_equal(world_telling_count, 0);
}

static void put(const char *type, const char *key_a, const char *text_a,
		const char *key_b, const char *text_b)
{
	struct json_object *json = json_object_new_object();

	assert_int_equal(
		vouch__json_put_text(json, "request", "0011223344556677"),
		VOUCH_OK);
	assert_int_equal(vouch__json_put_text(json, key_a, text_a), VOUCH_OK);
	assert_int_equal(vouch__json_put_text(json, key_b, text_b), VOUCH_OK);
	assert_int_equal(vouch__journal_append(context.journal, type, json,
					       NULL, &error),
			 VOUCH_OK);
	json_object_put(json);
}

/* --- a request that is rejected at once
 * ---------------------------------------- */

static struct vouch_syscalls busy_calls;
static const struct vouch_syscalls *real_calls;

/* Another program has the first file that is to be locked: that of the
 * attempts. */
static int flock_busy(int fd, int operation)
{
	(void)fd;
	(void)operation;
	vouch__syscalls = real_calls;
	errno = EWOULDBLOCK;
	return -1;
}

static void attempt_is_under_way(void)
{
	real_calls = vouch__syscalls;
	busy_calls = *real_calls;
	busy_calls.flock = flock_busy;
	vouch__syscalls = &busy_calls;
}

/* Its beginning and its end, as events and as journal lines. */
static void is_rejected(const char *why)
{
	assert_int_equal(world_telling_count, 2);
	assert_string_equal(world_tellings[0].name, "requested");
	assert_string_equal(world_tellings[0].current_primary, "n1");
	ends_with("validation_failed", "PromotionRequested");
	assert_non_null(strstr(world_tellings[1].reason, why));
	outcome_is("rejected", why);
}

static void a_request_beside_another_leaves_its_records(void **state)
{
	(void)state;
	attempt_is_under_way();
	assert_int_equal(asked(), VOUCH_UNDECIDED);
	assert_int_equal(error.code, VOUCH_E_BUSY);
	is_rejected("is in progress on this node");
}

static void a_refused_claim_leaves_its_records(void **state)
{
	(void)state;
	world_calls = 0;
	world_fail_nth = 1;
	assert_int_equal(asked(), VOUCH_UNDECIDED);
	is_rejected("no answer");
	/* Nothing is left to recover. */
	recovered();
	assert_int_equal(world_telling_count, 0);
}

/* The agent found, before it asked, that it cannot. */
static void a_request_that_cannot_be_made_leaves_its_records(void **state)
{
	const struct vouch_attempt attempt = { .reason = "test" };

	(void)state;
	world_telling_count = 0;
	(void)vouch__error_set(&error, VOUCH_E_CORRUPT, "no contract");
	vouch__request_reject(&context, &attempt, &error);
	assert_int_equal(error.code, VOUCH_E_CORRUPT);
	is_rejected("no contract");
}

/* --- what is explained of it
 * --------------------------------------------------- */

/* Oldest first. */
static int record_keep(void *to, uint64_t sequence, struct json_object *record)
{
	struct json_object **records = to, *all = json_object_new_array();
	size_t i, count = json_object_array_length(*records);

	(void)sequence;
	(void)json_object_array_add(all, json_object_get(record));
	for (i = 0; i < count; i++)
		(void)json_object_array_add(
			all, json_object_get(
				     json_object_array_get_idx(*records, i)));
	json_object_put(*records);
	*records = all;
	return 0;
}

static struct vouch_story *story_of(const struct vouch_attempt_result *result)
{
	static const char *const types[] = { VOUCH_RECORD_TRANSITION,
					     VOUCH_RECORD_OUTCOME, NULL };
	struct json_object *records = json_object_new_array();
	struct vouch_story *story = NULL;

	assert_int_equal(vouch__journal_visit_run(
				 context.journal, types, result->request_id,
				 record_keep, &records, &error),
			 VOUCH_OK);
	assert_int_equal(
		vouch__story_read(result->verdict, strlen(result->verdict),
				  result->evidence, strlen(result->evidence),
				  &story, &error),
		VOUCH_OK);
	vouch__story_attempt_read(story, records);
	json_object_put(records);
	return story;
}

static void says(const char *text, const char *const *words, size_t count)
{
	size_t i;

	for (i = 0; i < count; i++) {
		if (!strstr(text, words[i]))
			fail_msg("'%s' is not in: %s", words[i], text);
	}
}

/* The request's parameters, the steps and what came of it. */
static void a_success_is_explained_with_request_and_result(void **state)
{
	static const char *const json[] = {
		"\"decision\":\"permit\"",	 "\"attempt\":{",
		"\"origin\":\"operator\"",	 "\"authorized\":\"yes\"",
		"\"outcome\":\"succeeded\"",	 "\"epoch\":2,\"timeline\":2",
		"\"start_lsn\":\"0/5000000\"",	 "\"text\":\"requested\"",
		"\"text\":\"ended: succeeded\"",
	};
	static const char *const text[] = {
		"origin         operator",  "authorized     yes",
		"outcome        succeeded", "epoch          2",
		"timeline       2",	    "start_lsn      0/5000000",
		"decided: permit",	    "ended: succeeded",
	};
	const struct vouch_attempt attempt = { .origin = VOUCH_ORIGIN_OPERATOR,
					       .reason = "test",
					       .authorized = VOUCH_YES };
	struct vouch_attempt_result result = { 0 };
	struct vouch_story *story;
	char *event_find;

	(void)state;
	assert_int_equal(vouch__promote(&context, &attempt,
					vouch__deadline_in(60000), &result,
					&error),
			 VOUCH_PERMITTED);
	story = story_of(&result);
	assert_int_equal(vouch__story_attempt_text(story, &event_find, &error),
			 VOUCH_OK);
	says(event_find, text, sizeof(text) / sizeof(text[0]));
	free(event_find);
	assert_int_equal(vouch__story_json(story, &event_find, &error),
			 VOUCH_OK);
	says(event_find, json, sizeof(json) / sizeof(json[0]));
	free(event_find);
	vouch__story_free(story);
	vouch__attempt_release(&result);
}

/* --- who asked
 * ----------------------------------------------------------------- */

static void typed_by(const char *name, uint64_t uid)
{
	(void)snprintf(trial.config.operator_name, VOUCH_NAME_SIZE, "%s", name);
	trial.config.operator_uid = uid;
}

static void was_asked_by(const char *type, const char *name, uint64_t uid)
{
	struct json_object *record = NULL;
	char text[VOUCH_NAME_SIZE];
	uint64_t number;

	assert_int_equal(vouch__journal_find(context.journal, type, NULL, NULL,
					     &record, &error),
			 VOUCH_OK);
	text_read(record, "operator", text);
	assert_string_equal(text, name);
	assert_int_equal(vouch__json_get_u64(record, "uid", UINT32_MAX, &number,
					     NULL) == VOUCH_OK,
			 name[0] != '\0');
	if (name[0] != '\0')
		assert_int_equal(number, uid);
	json_object_put(record);
}

static void the_operator_who_asked_is_on_record(void **state)
{
	static const char *const words[] = { "operator       alice",
					     "uid            1000" };
	const struct vouch_attempt attempt = { .origin = VOUCH_ORIGIN_OPERATOR,
					       .reason = "test",
					       .authorized = VOUCH_YES };
	struct vouch_attempt_result result = { 0 };
	struct vouch_story *story;
	char *event_find;

	(void)state;
	typed_by("alice", 1000);
	assert_int_equal(vouch__promote(&context, &attempt,
					vouch__deadline_in(60000), &result,
					&error),
			 VOUCH_PERMITTED);
	was_asked_by(VOUCH_RECORD_REQUEST, "alice", 1000);
	was_asked_by(VOUCH_RECORD_OUTCOME, "alice", 1000);
	/* What the program found on its way was not asked for. */
	was_asked_by(VOUCH_RECORD_GRANT, "", 0);
	story = story_of(&result);
	assert_int_equal(vouch__story_attempt_text(story, &event_find, &error),
			 VOUCH_OK);
	says(event_find, words, 2);
	free(event_find);
	vouch__story_free(story);
	vouch__attempt_release(&result);
}

static void the_operator_who_adopted_is_on_record(void **state)
{
	struct vouch_cluster_grant first =
		world_grant(1, "n1", VOUCH_GRANT_DONE);

	(void)state;
	typed_by("alice", 0);
	assert_int_equal(vouch__record_grant(context.journal, &first, &error),
			 VOUCH_OK);
	was_asked_by(VOUCH_RECORD_GRANT, "alice", 0);
}

/* An operator whose command recovers did not ask for what was cut off. */
static void recovery_names_the_operator_who_asked(void **state)
{
	(void)state;
	typed_by("alice", 1000);
	put(VOUCH_RECORD_REQUEST, "candidate", "n2", "reason", "test");
	typed_by("bob", 1001);
	recovered();
	outcome_is("aborted_on_crash", "interrupted");
	was_asked_by(VOUCH_RECORD_OUTCOME, "alice", 1000);
}

/* --- what an earlier release wrote
 * --------------------------------------------- */

/* It reported replication.promotion.aborted, and stayed in the state of the
 * error. */
static void a_journal_of_an_aborted_attempt_goes_on(void **state)
{
	(void)state;
	put(VOUCH_RECORD_REQUEST, "candidate", "n2", "reason", "test");
	put(VOUCH_RECORD_TRANSITION, "from", "Steady", "to",
	    "PromotionRequested");
	put(VOUCH_RECORD_TRANSITION, "from", "PromotionRequested", "to",
	    "PromotionValidating");
	put(VOUCH_RECORD_TRANSITION, "from", "PromotionValidating", "to",
	    "PromotionApproved");
	put("event", "event", "replication.promotion.aborted", "reason",
	    "no grant was requested");
	put(VOUCH_RECORD_OUTCOME, "outcome", "failed", "why",
	    "no grant was requested");
	recovered();
	assert_int_equal(world_telling_count, 0);
	outcome_is("failed", "no grant was requested");
	only_listed_steps_are_journalled();
	assert_int_equal(asked(), VOUCH_PERMITTED);
	only_listed_steps_are_journalled();
}

/* The attempt that was under way is cut off later: the rejected request beside
 * it is not taken for its end. */
static void a_rejected_request_ends_no_other(void **state)
{
	struct vouch_attempt_counts tally;

	(void)state;
	put(VOUCH_RECORD_REQUEST, "candidate", "n2", "reason", "test");
	put(VOUCH_RECORD_TRANSITION, "from", "Steady", "to",
	    "PromotionRequested");
	attempt_is_under_way();
	assert_int_equal(asked(), VOUCH_UNDECIDED);
	assert_int_equal(
		vouch__attempt_counts_read(context.journal, &tally, &error),
		VOUCH_OK);
	assert_int_equal(tally.requests, 2);
	assert_int_equal(tally.rejected, 1);
	assert_int_equal(tally.failed, 0);
	assert_true(tally.in_progress);
	recovered();
	assert_int_equal(world_telling_count, 1);
	assert_string_equal(world_tellings[0].request_id, "0011223344556677");
	ends_with("aborted_on_crash", "PromotionRequested");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(
			the_request_names_the_current_primary, begin, end),
		cmocka_unit_test_setup_teardown(a_void_grant_names_no_primary,
						begin, end),
		cmocka_unit_test_setup_teardown(
			an_error_while_validating_denies, begin, end),
		cmocka_unit_test_setup_teardown(
			an_error_after_the_approval_is_an_attempt_cut_off,
			begin, end),
		cmocka_unit_test_setup_teardown(
			a_server_that_did_not_promote_is_an_attempt_cut_off,
			begin, end),
		cmocka_unit_test_setup_teardown(
			a_promotion_that_happened_all_the_same_is_reported,
			begin, end),
		cmocka_unit_test_setup_teardown(
			a_journal_of_an_aborted_attempt_goes_on, begin, end),
		cmocka_unit_test_setup_teardown(
			a_request_beside_another_leaves_its_records, begin,
			end),
		cmocka_unit_test_setup_teardown(
			a_refused_claim_leaves_its_records, begin, end),
		cmocka_unit_test_setup_teardown(
			a_request_that_cannot_be_made_leaves_its_records, begin,
			end),
		cmocka_unit_test_setup_teardown(
			a_rejected_request_ends_no_other, begin, end),
		cmocka_unit_test_setup_teardown(
			a_success_is_explained_with_request_and_result, begin,
			end),
		cmocka_unit_test_setup_teardown(
			the_operator_who_asked_is_on_record, begin, end),
		cmocka_unit_test_setup_teardown(
			the_operator_who_adopted_is_on_record, begin, end),
		cmocka_unit_test_setup_teardown(
			recovery_names_the_operator_who_asked, begin, end),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
