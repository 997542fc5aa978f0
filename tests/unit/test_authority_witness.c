/* SPDX-License-Identifier: GPL-2.0-or-later */
/* When a node's agent makes it a witness, and when it no longer is (P6-S1). */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>
#include <json-c/json.h>

#include "kernel/decide.h"
#include "records/authority/amendment.h"
#include "records/authority/cluster_records.h"
#include "records/peers/testimony.h"
#include "standby/standby.h"
#include "storage/state_file.h"
#include "tests/crash/operations.h"
#include "tests/crash/trial_check.h"

static struct trial trial;
static struct vouch_context context;
static struct vouch_cluster_ops ops;
static struct vouch_notes_told notes;
static const char *run_id;

static enum vouch_error_code fencing_observe(struct vouch_cluster *cluster,
					     struct vouch_deadline deadline,
					     struct vouch_fencing_list *list,
					     struct vouch_error *error)
{
	(void)cluster;
	(void)deadline;
	(void)error;
	memset(list, 0, sizeof(*list));
	list->condition = VOUCH_PRESENT;
	list->watchdog = VOUCH_NO;
	strcpy(list->life, run_id);
	strcpy(list->fencer, run_id);
	return VOUCH_OK;
}

static enum vouch_error_code notes_observe(struct vouch_cluster *cluster,
					   struct vouch_deadline deadline,
					   struct vouch_notes_told *published,
					   struct vouch_error *error)
{
	(void)cluster;
	(void)deadline;
	(void)error;
	*published = notes;
	return VOUCH_OK;
}

static void generation_seen(const struct vouch_cluster *cluster,
			    struct vouch_generation *generation)
{
	(void)cluster;
	generation->now = 1;
}

/* This node is n2, and its journal has epoch 1 of n1. */
static int begin(void **state)
{
	struct vouch_error error = { 0 };

	(void)state;
	memset(&trial, 0, sizeof(trial));
	notes.count = 0;
	run_id = "first";
	if (!trial_prepare(&trial, operation_named("promotion, permitted")))
		return -1;
	world_context(&context, &trial.config);
	ops = *context.cluster_ops;
	ops.fencing_observe = fencing_observe;
	ops.notes_observe = notes_observe;
	ops.generation_seen = generation_seen;
	context.cluster_ops = &ops;
	return vouch__journal_open(&trial.config, 1, &context.journal,
				   &error) ||
	       vouch__state_forget(&trial.config, VOUCH_FILE_SEEN, &error);
}

static int end(void **state)
{
	(void)state;
	vouch__journal_close(context.journal);
	return 0;
}

static void agent_checks(int primary_writes)
{
	struct vouch_error error = { 0 };

	world_changes = 0;
	world_now.n1_writable = primary_writes;
	assert_int_equal(vouch__follow_fencing(
				 &context, vouch__deadline_in(60000), &error),
			 VOUCH_OK);
}

static void testimony_is(enum vouch_answer journal,
			 enum vouch_answer uninterrupted)
{
	struct vouch_testimony own;
	struct vouch_error error = { 0 };

	assert_int_equal(vouch__testimony_full(&context,
					       vouch__deadline_in(60000), &own,
					       &error),
			 VOUCH_OK);
	assert_int_equal(own.journal, journal);
	assert_int_equal(own.uninterrupted, uninterrupted);
}

static void seen_is(const char *text)
{
	struct vouch_error error = { 0 };

	assert_int_equal(vouch__state_keep(&trial.config, VOUCH_FILE_SEEN,
					   json_tokener_parse(text), VOUCH_OK,
					   &error),
			 VOUCH_OK);
}

static void primary_reports(const char *uninterrupted)
{
	notes.count = 1;
	strcpy(notes.by[0].node, "n1");
	VOUCH_PRINT(
		notes.by[0].text,
		"{\"granted\":{\"generation\":1,\"grants\":[],"
		"\"admits\":1,\"journal\":\"yes\",\"uninterrupted\":\"%s\"}}",
		uninterrupted);
}

static void an_interrupted_primary_alone_makes_no_witness(void **state)
{
	(void)state;
	agent_checks(1);
	testimony_is(VOUCH_NO, VOUCH_NO);
	primary_reports("no");
	agent_checks(1);
	testimony_is(VOUCH_NO, VOUCH_NO);
	primary_reports("unknown");
	agent_checks(1);
	testimony_is(VOUCH_NO, VOUCH_NO);
	strcpy(notes.by[0].text, "{\"granted\":{\"gener");
	agent_checks(1);
	testimony_is(VOUCH_NO, VOUCH_NO);
	primary_reports("yes");
	agent_checks(1);
	testimony_is(VOUCH_YES, VOUCH_YES);
}

static void the_cib_alone_makes_no_witness(void **state)
{
	(void)state;
	primary_reports("yes");
	agent_checks(0);
	agent_checks(0);
	testimony_is(VOUCH_NO, VOUCH_NO);
	agent_checks(1);
	testimony_is(VOUCH_YES, VOUCH_YES);
}

static void a_restart_of_pacemaker_interrupts(void **state)
{
	(void)state;
	primary_reports("yes");
	agent_checks(1);
	agent_checks(0);
	testimony_is(VOUCH_YES, VOUCH_YES);
	run_id = "second";
	agent_checks(0);
	testimony_is(VOUCH_YES, VOUCH_NO);
	agent_checks(1);
	testimony_is(VOUCH_YES, VOUCH_YES);
}

static void an_unknown_run_equals_none(void **state)
{
	(void)state;
	primary_reports("yes");
	run_id = "";
	agent_checks(1);
	testimony_is(VOUCH_YES, VOUCH_NO);
}

static void a_journal_that_lost_grants_is_no_witness(void **state)
{
	(void)state;
	vouch__testimony_claimed(&context, 1, vouch__deadline_in(60000));
	testimony_is(VOUCH_YES, VOUCH_YES);
	vouch__testimony_claimed(&context, 2, vouch__deadline_in(60000));
	agent_checks(0);
	testimony_is(VOUCH_NO, VOUCH_NO);
}

static enum vouch_error_code collect_beside(const char *node, const char *text,
					    struct vouch_error *error)
{
	static struct vouch_evidence evidence;
	const struct vouch_request request = { .id = "r1" };

	notes.count = 1;
	strcpy(notes.by[0].node, node);
	strcpy(notes.by[0].text, text);
	return vouch__collect(&context, &request, NULL, 0,
			      vouch__deadline_in(60000), &evidence, error);
}

static void only_a_release_before_0_4_0_is_refused(void **state)
{
	static const char *const older[] = {
		"{\"nodes\":{\"n1\":{\"incarnation\":\"i\",\"timeline\":1,"
		"\"lsn\":9}}}",
		"{\"nodes\":{},\"granted\":{\"generation\":1,\"grants\":[]}}",
		"{\"granted\":{\"generation\":1,\"grants\":[],\"amends\":1}}",
	};
	/* It has just booted, has withdrawn its stop, cannot open its journal,
	 * has no records yet, or has a damaged attribute. */
	static const char *const supported[] = {
		"",
		"{\"nodes\":{}}",
		"{\"nodes\":{},\"granted\":{}}",
		"{\"granted\":{\"generation\":0,\"grants\":[],\"admits\":1}}",
		"{\"nodes\":{},\"granted\":{\"gener",
	};
	struct vouch_error error = { 0 };

	(void)state;
	for (size_t i = 0; i < VOUCH_COUNT(older); i++) {
		assert_int_equal(collect_beside("n3", older[i], &error),
				 VOUCH_E_STATE);
		assert_non_null(strstr(
			error.text, "n3 runs a release of vouch before 0.4.0"));
		assert_int_equal(collect_beside("n2", older[i], &error),
				 VOUCH_OK);
		assert_int_equal(collect_beside("n9", older[i], &error),
				 VOUCH_OK);
	}
	for (size_t i = 0; i < VOUCH_COUNT(supported); i++)
		assert_int_equal(collect_beside("n3", supported[i], &error),
				 VOUCH_OK);
}

static void release_0_4_0_finds_its_marks(void **state)
{
	VOUCH_OWNED_JSON(attribute) = json_object_new_object();
	VOUCH_OWNED_JSON(seen) = NULL;
	struct vouch_testimony own;
	const char *text;

	(void)state;
	vouch__testimony_claimed(&context, 1, vouch__deadline_in(60000));
	assert_int_equal(vouch__state_read(&trial.config, VOUCH_FILE_SEEN,
					   &seen, VOUCH_IGNORED),
			 VOUCH_OK);
	assert_true(json_object_get_boolean(
		json_object_object_get(seen, "lists_releases")));
	assert_int_equal(vouch__testimony_own(&context, &own, VOUCH_IGNORED),
			 VOUCH_OK);
	assert_int_equal(vouch__testimony_put(attribute, &own), VOUCH_OK);
	text = json_object_to_json_string(attribute);
	assert_non_null(strstr(text, "\"amends\""));
	assert_non_null(strstr(text, "\"admits\""));
	assert_non_null(strstr(text, "\"announcement\""));
}

static void only_a_primary_rebuilds_a_damaged_file(void **state)
{
	VOUCH_OWNED_JSON(content) = NULL;

	(void)state;
	primary_reports("yes");
	agent_checks(1);
	notes.count = 0;
	seen_is("{\"generation\":\"rubbish\"}");
	agent_checks(0);
	vouch__testimony_settled(&context, 7);
	assert_int_equal(vouch__state_read(&trial.config, VOUCH_FILE_SEEN,
					   &content, VOUCH_IGNORED),
			 VOUCH_OK);
	assert_non_null(strstr(json_object_to_json_string(content), "rubbish"));
	testimony_is(VOUCH_NO, VOUCH_NO);
	/* Only the primary's testimony shows its amendments. */
	agent_checks(1);
	testimony_is(VOUCH_NO, VOUCH_NO);
	primary_reports("yes");
	agent_checks(1);
	testimony_is(VOUCH_YES, VOUCH_YES);
}

/* The journal has epoch 1 without a history id, and no primary is running. */
static uint64_t generation_after(uint32_t count, uint64_t history)
{
	struct vouch_cluster_grant grant =
		world_grant(1, "n1", VOUCH_GRANT_DONE);
	const struct vouch_sighted sighted = {
		.grants = &grant, .count = count, .life = run_id, .told = &notes
	};
	struct vouch_testimony own;

	grant.history.id = history;
	world_now.n1_writable = 0;
	vouch__testimony_note(&context, &sighted, vouch__deadline_in(60000));
	assert_int_equal(vouch__testimony_own(&context, &own, VOUCH_IGNORED),
			 VOUCH_OK);
	return own.generation;
}

static void the_cib_of_another_setup_is_not_witnessed(void **state)
{
	(void)state;
	assert_int_equal(generation_after(0, 0), 0);
	assert_int_equal(generation_after(1, 22), 0);
	assert_int_equal(generation_after(1, 0), 1);
}

static uint64_t announced_by_n1(const char *note_of_n3)
{
	static struct vouch_evidence evidence;
	const struct vouch_request request = { .id = "r1",
					       .origin =
						       VOUCH_ORIGIN_OPERATOR };

	notes.count = note_of_n3 != NULL;
	strcpy(notes.by[0].node, "n3");
	strcpy(notes.by[0].text, note_of_n3 ? note_of_n3 : "");
	assert_int_equal(vouch__collect(&context, &request, NULL, 0,
					vouch__deadline_in(60000), &evidence,
					NULL),
			 VOUCH_OK);
	return evidence.witnesses.nodes[0].announced;
}

static void a_published_announcement_is_read(void **state)
{
	const struct vouch_testimony sent = { .journal = VOUCH_YES,
					      .uninterrupted = VOUCH_NO,
					      .stores_announcements = 1,
					      .announcement = { 7, "n1" } };
	struct json_object *json = json_object_new_object();

	(void)state;
	assert_int_equal(vouch__testimony_put(json, &sent), VOUCH_OK);
	assert_int_equal(announced_by_n1(json_object_to_json_string(json)), 7);
	json_object_put(json);
}

/* --- live changes --------------------------------------------------------- */

static void amend(struct vouch_cluster_grant *grant, int k, int settles)
{
	const struct vouch_terms terms = {
		VOUCH_METHOD_ANY, k, 2, { "n2", "n3" }
	};

	vouch__amendment_begin(grant, &terms);
	if (settles)
		vouch__amendment_settle(grant, &terms);
}

static void publish(const char *node, const struct vouch_testimony *testimony)
{
	struct json_object *json = json_tokener_parse("{\"nodes\":{}}");

	assert_int_equal(vouch__testimony_put(json, testimony), VOUCH_OK);
	strcpy(notes.by[notes.count].node, node);
	strcpy(notes.by[notes.count++].text, json_object_to_json_string(json));
	json_object_put(json);
}

static struct vouch_evidence collected;

static int is_covered(void)
{
	static struct vouch_verdict verdict;
	const struct vouch_request request = { .id = "r1",
					       .origin =
						       VOUCH_ORIGIN_OPERATOR };
	int holds = 0;

	world_now.n1_writable = 0;
	strcpy(notes.by[notes.count].node, "n3");
	strcpy(notes.by[notes.count++].text, WORLD_TESTIMONY);
	assert_int_equal(vouch__collect(&context, &request, NULL, 0,
					vouch__deadline_in(60000), &collected,
					NULL),
			 VOUCH_OK);
	notes.count--;
	vouch__decide(&collected, &verdict);
	assert_int_not_equal(verdict.deciding_rule, VOUCH_RULE_GRANTS_AGREE);
	VOUCH_EACH (finding, verdict.findings, verdict.finding_count)
		holds |= finding->reason == VOUCH_R_COVERED;
	return holds;
}

static void the_newest_amendment_binds_a_candidate(void **state)
{
	struct vouch_cluster_grant *grant = &world_now.grants[0];

	(void)state;
	assert_true(is_covered());
	amend(grant, 0, 0);
	assert_false(is_covered());
	assert_int_equal(collected.grants[0].contract.k, 1);
	amend(grant, 0, 1);
	assert_false(is_covered());
	assert_int_equal(collected.grants[0].contract.k, 0);
	agent_checks(1);
	amend(grant, 1, 0);
	assert_false(is_covered());
	for (int i = 0; i < 500; i++)
		amend(grant, i % 2, 1);
	assert_true(is_covered());
}

static void a_testimony_has_what_the_cib_lost(void **state)
{
	struct vouch_testimony primary = { .count = 1,
					   .grants = { world_now.grants[0] } };

	(void)state;
	publish("n1", &primary);
	assert_true(is_covered());
	notes.count = 0;
	amend(primary.grants, 0, 0);
	publish("n1", &primary);
	assert_false(is_covered());
	agent_checks(1);
	notes.count = 0;
	assert_false(is_covered());
}

static struct vouch_cluster_grant claim_of(uint64_t epoch, const char *holder,
					   enum vouch_grant_outcome outcome)
{
	struct vouch_cluster_grant grant = world_now.grants[0];

	grant.epoch = epoch;
	grant.follows = epoch > 2;
	grant.outcome = outcome;
	strcpy(grant.holder, holder);
	return grant;
}

/* The CIB has a void claim of that epoch, or a later one that skips it. */
static void a_void_claim_hides_no_rival_in_a_testimony(void **state)
{
	const struct vouch_testimony member = {
		.count = 1, .grants = { claim_of(2, "n3", VOUCH_GRANT_OPEN) }
	};
	const struct vouch_testimony holder = {
		.count = 1, .grants = { claim_of(2, "n3", VOUCH_GRANT_VOID) }
	};

	(void)state;
	world_now.grant_count = 2;
	for (uint64_t epoch = 2; epoch <= 3; epoch++) {
		world_now.grants[1] = claim_of(epoch, "n1", VOUCH_GRANT_VOID);
		notes.count = 0;
		publish("n1", &member);
		(void)is_covered();
		assert_int_equal(vouch__last_epoch(&collected, epoch + 1), 2);
		assert_int_equal(vouch__grant_of(&collected, 2).holder, 2);
		publish("n3", &holder);
		(void)is_covered();
		assert_int_equal(vouch__last_epoch(&collected, epoch + 1), 1);
	}
}

static void a_primary_in_another_partition_makes_no_witness(void **state)
{
	const struct vouch_testimony primary = { .journal = VOUCH_YES,
						 .uninterrupted = VOUCH_YES };

	(void)state;
	trial.config.loads_module = 1;
	agent_checks(1);
	testimony_is(VOUCH_NO, VOUCH_NO);
	publish("n1", &primary);
	agent_checks(1);
	testimony_is(VOUCH_YES, VOUCH_YES);
}

static void release_0_4_0_needs_the_parameter_for_a_live_change(void **state)
{
	const struct vouch_testimony current = { .defaults_to_module = 1 };
	const struct vouch_testimony previous = { .journal = VOUCH_YES };

	(void)state;
	trial.config.loads_module = VOUCH_MODULE_BY_DEFAULT;
	publish("n1", &current);
	assert_null(vouch__unamendable_member(&trial.config, &notes));
	publish("n3", &previous);
	assert_string_equal(vouch__unamendable_member(&trial.config, &notes),
			    "n3");
	trial.config.loads_module = 1;
	assert_null(vouch__unamendable_member(&trial.config, &notes));
}

static void a_silent_member_has_its_last_release(void **state)
{
	const struct vouch_testimony current = { .defaults_to_module = 1 };
	const struct vouch_testimony earlier = { .journal = VOUCH_YES };
	struct vouch_node_witness members[3] = { 0 };

	(void)state;
	publish("n1", &current);
	publish("n3", &current);
	agent_checks(1);
	notes.count = 0;
	publish("n3", &earlier);
	agent_checks(1);
	notes.count = 0;
	vouch__earlier_releases_mark(&trial.config, &notes, members);
	assert_int_not_equal(members[0].earlier_release, VOUCH_YES);
	assert_int_not_equal(members[1].earlier_release, VOUCH_YES);
	assert_int_equal(members[2].earlier_release, VOUCH_YES);
}

static void an_earlier_release_reads_a_disowned_grant(void **state)
{
	struct vouch_cluster_grant grant = world_now.grants[0], read;
	struct json_object *json;

	(void)state;
	amend(&grant, 2, 0);
	json = vouch__grant_write(&grant);
	assert_true(vouch__grant_parse(json, &read));
	assert_int_equal(read.outcome, VOUCH_GRANT_DONE);
	assert_int_equal(read.k, 1);
	assert_int_equal(read.amendment.next_k, 2);
	json_object_object_del(json, VOUCH_AMENDED_OUTCOME);
	assert_false(vouch__grant_parse(json, &read));
	json_object_object_del(json, "amendment");
	assert_true(vouch__grant_parse(json, &read));
	assert_int_equal(read.outcome, VOUCH_GRANT_DISOWNED);
	json_object_put(json);
}

int main(void)
{
#define TEST(test) cmocka_unit_test_setup_teardown(test, begin, end)
	const struct CMUnitTest tests[] = {
		TEST(the_cib_alone_makes_no_witness),
		TEST(an_interrupted_primary_alone_makes_no_witness),
		TEST(a_restart_of_pacemaker_interrupts),
		TEST(an_unknown_run_equals_none),
		TEST(a_journal_that_lost_grants_is_no_witness),
		TEST(release_0_4_0_finds_its_marks),
		TEST(only_a_release_before_0_4_0_is_refused),
		TEST(only_a_primary_rebuilds_a_damaged_file),
		TEST(the_cib_of_another_setup_is_not_witnessed),
		TEST(a_published_announcement_is_read),
		TEST(the_newest_amendment_binds_a_candidate),
		TEST(a_testimony_has_what_the_cib_lost),
		TEST(a_void_claim_hides_no_rival_in_a_testimony),
		TEST(a_primary_in_another_partition_makes_no_witness),
		TEST(release_0_4_0_needs_the_parameter_for_a_live_change),
		TEST(a_silent_member_has_its_last_release),
		TEST(an_earlier_release_reads_a_disowned_grant),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
