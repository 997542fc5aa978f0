/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A vetoed request is not repeated by itself (P6-F3): the node that was refused
 * offers itself no more, until somebody asks again or a newer epoch was granted. */
#include "state_fixture.h"

#include "standby/standby.h"
#include "kernel/verdict.h"
#include "summary/veto_catalogue.h"
#include "storage/state_file.h"
#include "tests/unit/engine_fixture.h"

/* --- the cluster and the database, as far as scores need them ------------------------ */

static int score, score_removed, scores_set;
static uint64_t granted, seen;
static enum vouch_run_state run_state = VOUCH_RUN_STANDBY;

static enum vouch_error_code grants_observe(struct vouch_cluster *cluster,
					    struct vouch_deadline deadline,
					    struct vouch_cluster_grant *grants,
					    uint32_t *count,
					    struct vouch_error *error)
{
	(void)cluster;
	(void)deadline;
	(void)error;
	memset(&grants[0], 0, sizeof(grants[0]));
	grants[0].epoch = granted;
	grants[0].outcome = VOUCH_GRANT_DONE;
	(void)snprintf(grants[0].holder, VOUCH_NAME_SIZE, "n2");
	*count = granted ? 1 : 0;
	return VOUCH_OK;
}

static enum vouch_error_code score_set(struct vouch_cluster *cluster,
				       struct vouch_deadline deadline, int value,
				       int removed, struct vouch_error *error)
{
	(void)cluster;
	(void)deadline;
	(void)error;
	score = value;
	score_removed = removed;
	scores_set++;
	return VOUCH_OK;
}

static enum vouch_error_code local_observe(const struct vouch_config *config,
					   struct vouch_deadline deadline,
					   struct vouch_local *local,
					   struct vouch_error *error)
{
	(void)config;
	(void)deadline;
	(void)error;
	memset(local, 0, sizeof(*local));
	local->state = run_state;
	local->epoch = seen;
	return VOUCH_OK;
}

static const struct vouch_cluster_ops cluster_ops = {
	.grants_observe = grants_observe,
	.score_set = score_set,
};
static const struct vouch_engine engine = { ENGINE_REAL_ENTRIES, .local_observe = local_observe };

static struct vouch_context context_of(struct fixture *it)
{
	struct vouch_context context = {
		.config = &it->config,
		.engine = &engine,
		.cluster_ops = &cluster_ops,
		.cluster = (struct vouch_cluster *)it, /* only handed on */
	};

	score = scores_set = 0;
	granted = seen = 3;
	return context;
}

static void refuse(struct fixture *it, struct vouch_context *context,
		   const char *next)
{
	struct vouch_refusal refusal = { .request_id = "r1" };

	(void)it;
	(void)snprintf(refusal.next, VOUCH_NAME_SIZE, "%s", next);
	vouch__refuse(context, vouch__deadline_in(1000), &refusal);
}

static enum vouch_error_code refusal_of(struct fixture *it,
					struct vouch_refusal *refusal)
{
	return vouch__refusal_read(&it->config, refusal, &it->error);
}

/* --- the tests ----------------------------------------------------------------------- */

static void the_one_who_is_refused_is_not_eligible(void **state)
{
	struct fixture *it = *state;
	struct vouch_context context = context_of(it);
	struct vouch_refusal refusal;

	assert_int_equal(refusal_of(it, &refusal), VOUCH_E_NOT_FOUND);
	refuse(it, &context, "n2");
	assert_int_equal(refusal_of(it, &refusal), VOUCH_OK);
	assert_string_equal(refusal.request_id, "r1");
	assert_string_equal(refusal.next, "n2");
	assert_int_equal(refusal.epoch, 3);
	assert_int_equal(scores_set, 1);
	assert_true(score < 0);
	assert_int_equal(score_removed, 0);
}

static void the_first_cleanup_is_that_of_the_one_asked_next(void **state)
{
	struct fixture *it = *state;
	struct vouch_context context = context_of(it);
	struct vouch_refusal refusal;

	refuse(it, &context, "n2");
	scores_set = 0;
	vouch__offer_again(&context, vouch__deadline_in(1000));
	assert_int_equal(scores_set, 0);
	assert_int_equal(refusal_of(it, &refusal), VOUCH_OK);
	assert_string_equal(refusal.next, "");
	vouch__offer_again(&context, vouch__deadline_in(1000));
	assert_int_equal(refusal_of(it, &refusal), VOUCH_E_NOT_FOUND);
	assert_int_equal(scores_set, 1);
	assert_true(score > 0);
}

/* P6-F3: a server that ended over its promotion stays down until another node
 * had its turn, and no longer. */
static void a_failed_promotion_keeps_its_server_down(void **state)
{
	struct fixture *it = *state;
	struct vouch_context context = context_of(it);
	struct vouch_refusal refusal;

	assert_false(vouch__stays_down(&context, vouch__deadline_in(1000)));
	refuse(it, &context, "n2");
	assert_false(vouch__stays_down(&context, vouch__deadline_in(1000)));
	assert_int_equal(refusal_of(it, &refusal), VOUCH_OK);
	refusal.stays_down = 1;
	assert_int_equal(
		vouch__refusal_write(&it->config, &refusal, &it->error),
		VOUCH_OK);
	assert_true(vouch__stays_down(&context, vouch__deadline_in(1000)));
	granted = 4;
	assert_false(vouch__stays_down(&context, vouch__deadline_in(1000)));
}

/* P6-F3: a standby that can prove what the refused one could not is asked first,
 * until somebody is granted a newer epoch, or it is refused itself. */
static void one_that_can_prove_it_is_asked_instead(void **state)
{
	struct fixture *it = *state;
	struct vouch_context context = context_of(it);
	const struct vouch_deadline deadline = vouch__deadline_in(1000);
	int usual;

	vouch__score_offer(&context, deadline);
	usual = score;
	assert_true(vouch__offer_instead(&context, deadline));
	assert_true(score > usual + 10 * VOUCH_NODES_MAX && score < 2000);
	vouch__score_offer(&context, deadline);
	assert_true(score > usual);
	granted = 4;
	vouch__score_offer(&context, deadline);
	assert_int_equal(score, usual);
	granted = 3;
	refuse(it, &context, "");
	assert_true(score < 0);
	vouch__offer_again(&context, deadline);
	assert_int_equal(score, usual);
	/* Not again: two nodes would take turns for ever. */
	assert_false(vouch__offer_instead(&context, deadline));
	assert_int_equal(score, usual);
}

/* --- what follows a verdict --------------------------------------------------------- */

#define FINDING(why, result) { .reason = VOUCH_R_##why, .outcome = result }
#define OPEN(reason) FINDING(reason, VOUCH_UNPROVEN)
/* A finding with a rule ends the list. */
#define VERDICT(...) { __VA_ARGS__ __VA_OPT__(,) { .rule = 1 } }

struct leads_case {
	struct vouch_finding findings[6];
	enum vouch_leads leads;
};

static enum vouch_leads leads_of(const struct vouch_finding *findings,
				 enum vouch_next_step step)
{
	static struct vouch_verdict verdict;

	for (verdict.finding_count = 0; findings->rule == 0; findings++)
		verdict.findings[verdict.finding_count++] = *findings;
	return vouch__verdict_leads(&verdict, step);
}

static void check(const struct leads_case *cases, size_t count,
		  enum vouch_next_step step)
{
	for (size_t i = 0; i < count; i++) {
		if (leads_of(cases[i].findings, step) != cases[i].leads)
			fail_msg("case %zu", i);
	}
}
#define CHECK(cases, step) check(cases, sizeof(cases) / sizeof((cases)[0]), step)

/* P6-F3: nobody adds a reason, or a way to fail, without saying what the node does
 * then. */
static void each_reason_and_each_failure_has_a_row(void **state)
{
	static const struct vouch_finding reasons[][2] = {
#define REASON(name, text, unblock) VERDICT(OPEN(name)),
		VOUCH_REASONS(REASON)
	};
	size_t i;

	(void)state;
	for (i = 0; i < VOUCH_REASON_COUNT; i++) {
		int rows = 0;

		for (int step = VOUCH_NEXT_STAY; step <= VOUCH_NEXT_YIELD;
		     step *= 2)
			rows += leads_of(reasons[i], (enum vouch_next_step)step) ==
				VOUCH_LEADS_THERE;
		if (rows != 1)
			fail_msg("%d rows for reason %zu", rows, i);
	}
	for (i = 0; i < VOUCH_FAILURE_COUNT; i++)
		assert_int_not_equal(vouch__next_after_failure[i], 0);
}

/* Another attempt ends by itself: that alone is looked at again without a word. */
static void what_passes_is_known_by_its_verdict(void **state)
{
	static const struct leads_case cases[] = {
		{ VERDICT(OPEN(PROMOTING)), VOUCH_LEADS_THERE },
		{ VERDICT(FINDING(VIEW_SAME, VOUCH_HOLDS), OPEN(PROMOTING), FINDING(SEAL_ABSENT, VOUCH_NOT_USED)),
		  VOUCH_LEADS_THERE },
		{ VERDICT(), VOUCH_LEADS_ELSEWHERE },
		{ VERDICT(FINDING(PROMOTING, VOUCH_HOLDS)), VOUCH_LEADS_ELSEWHERE },
		{ VERDICT(OPEN(PROMOTING), OPEN(INTERSECT_SHORT)),
		  VOUCH_LEADS_FURTHER },
		{ VERDICT(OPEN(PROMOTING), { .reason = VOUCH_REASON_COUNT, .outcome = VOUCH_UNPROVEN }),
		  VOUCH_LEADS_FURTHER },
	};

	(void)state;
	CHECK(cases, VOUCH_NEXT_LOOK);
}

/* What it has not replayed yet it may lack for other rules about its log, too; who else
 * can write is another matter. */
static void a_replay_that_goes_on_is_known_by_its_verdict(void **state)
{
	static const struct leads_case cases[] = {
		{ VERDICT(OPEN(READY_BEHIND)), VOUCH_LEADS_THERE },
		{ VERDICT(FINDING(EXCLUDED, VOUCH_HOLDS), OPEN(INTERSECT_SHORT), OPEN(READY_UNREAD)),
		  VOUCH_LEADS_THERE },
		{ VERDICT(OPEN(LINEAGE_ROGUE), OPEN(OFFER_UNPINNED), OPEN(READY_BEHIND)),
		  VOUCH_LEADS_THERE },
		{ VERDICT(), VOUCH_LEADS_ELSEWHERE },
		{ VERDICT(OPEN(READY_PAUSED)), VOUCH_LEADS_ELSEWHERE },
		{ VERDICT(OPEN(INTERSECT_SHORT)), VOUCH_LEADS_ELSEWHERE },
		{ VERDICT(OPEN(ATTEST_ABSENT), OPEN(READY_BEHIND)),
		  VOUCH_LEADS_FURTHER },
	};

	(void)state;
	CHECK(cases, VOUCH_NEXT_WAIT);
}

/* P6-F3: a cluster that prefers a standby takes no primary down for one that could
 * not take over from it. */
static void what_stands_beside_a_primary_is_known_by_its_verdict(void **state)
{
#define PRIMARY                                                                \
	OPEN(WRITABLE), OPEN(ATTEST_ABSENT), OPEN(INTERSECT_SHORT)
	static const struct leads_case cases[] = {
		{ VERDICT(PRIMARY), VOUCH_LEADS_THERE },
		{ VERDICT(PRIMARY, OPEN(READY_BEHIND)), VOUCH_LEADS_THERE },
		{ VERDICT(OPEN(NOT_AUTHORIZED), PRIMARY),
		  VOUCH_LEADS_THERE },
		{ VERDICT(PRIMARY, OPEN(READY_PAUSED)),
		  VOUCH_LEADS_FURTHER },
		{ VERDICT(PRIMARY, OPEN(SYSTEM_OTHER)),
		  VOUCH_LEADS_FURTHER },
		{ VERDICT(FINDING(NONE_WRITABLE, VOUCH_HOLDS), OPEN(READY_PAUSED)),
		  VOUCH_LEADS_ELSEWHERE },
	};

	(void)state;
	CHECK(cases, VOUCH_NEXT_YIELD);
}

static void a_refusal_in_passing_is_kept(void **state)
{
	struct fixture *it = *state;
	struct vouch_refusal refusal = { .request_id = "r1", .in_passing = 1 };
	struct json_object *earlier = json_object_new_object();

	assert_int_equal(vouch__refusal_write(&it->config, &refusal, &it->error),
			 VOUCH_OK);
	assert_int_equal(refusal_of(it, &refusal), VOUCH_OK);
	assert_int_equal(refusal.in_passing, 1);
	/* As an earlier release wrote it. */
	assert_int_equal(vouch__json_put_text(earlier, "request", "r1"), VOUCH_OK);
	assert_int_equal(vouch__json_put_u64(earlier, "epoch", 3), VOUCH_OK);
	assert_int_equal(vouch__json_put_text(earlier, "next", ""), VOUCH_OK);
	assert_int_equal(vouch__state_write(&it->config, VOUCH_FILE_REFUSAL, earlier,
					    &it->error),
			 VOUCH_OK);
	json_object_put(earlier);
	assert_int_equal(refusal_of(it, &refusal), VOUCH_OK);
	assert_int_equal(refusal.in_passing, 0);
}

static void without_a_refusal_a_cleanup_changes_nothing(void **state)
{
	struct fixture *it = *state;
	struct vouch_context context = context_of(it);

	vouch__offer_again(&context, vouch__deadline_in(1000));
	assert_int_equal(scores_set, 0);
}

/* What a start ends with. */
static void offer(struct fixture *it, struct vouch_context *context)
{
	(void)it;
	scores_set = 0;
	vouch__score_offer(context, vouch__deadline_in(1000));
}

static void a_start_does_not_offer_the_one_who_was_refused(void **state)
{
	struct fixture *it = *state;
	struct vouch_context context = context_of(it);

	refuse(it, &context, "");
	offer(it, &context);
	assert_int_equal(scores_set, 1);
	assert_true(score < 0);
	/* No preference of the cluster outweighs minus infinity. */
	assert_int_equal(score, -1000000);
	/* Another node was granted a newer epoch. This one may still not be able to
	 * take over, which its monitor looks at before it offers it again. */
	granted = 4;
	offer(it, &context);
	assert_true(score < 0);
	assert_int_equal(vouch__refusal_remove(&it->config, &it->error), VOUCH_OK);
	offer(it, &context);
	assert_true(score > 0);
	/* And a primary never gives its place up for an old refusal. */
	granted = 3;
	refuse(it, &context, "");
	granted = seen = 4;
	run_state = VOUCH_RUN_WRITABLE;
	offer(it, &context);
	run_state = VOUCH_RUN_STANDBY;
	assert_true(score > 0);
}

/* P6-S3: what its server has is not known yet, so that there is nothing to
 * offer. */
static void who_replays_offers_nothing(void **state)
{
	struct fixture *it = *state;
	struct vouch_context context = context_of(it);

	run_state = VOUCH_RUN_STARTING;
	offer(it, &context);
	run_state = VOUCH_RUN_STANDBY;
	assert_int_equal(scores_set, 0);
	assert_false(vouch__is_replaying_long(&it->config));
	assert_int_equal(vouch__state_forget(&it->config, VOUCH_FILE_AWAITED,
					     &it->error),
			 VOUCH_OK);
	assert_int_equal(vouch__state_note_since(
				 &it->config, VOUCH_FILE_AWAITED, &it->error),
			 VOUCH_OK);
	assert_true(vouch__is_replaying_long(&it->config));
	assert_int_equal(vouch__state_forget(&it->config, VOUCH_FILE_AWAITED,
					     &it->error),
			 VOUCH_OK);
	assert_false(vouch__is_replaying_long(&it->config));
}

static void a_refusal_that_cannot_be_read_is_one(void **state)
{
	struct fixture *it = *state;
	struct vouch_context context = context_of(it);
	static const char *const bad[] = {
		"", "{}", "vouch1 refusal 00000000 2 {}",
		"{\"request\":1,\"epoch\":3,\"next\":\"\"}",
	};
	size_t i;

	for (i = 0; i < sizeof(bad) / sizeof(bad[0]); i++) {
		struct vouch_refusal refusal;

		fixture_write(it, "refusal", bad[i], strlen(bad[i]));
		assert_int_not_equal(refusal_of(it, &refusal), VOUCH_OK);
		assert_int_not_equal(refusal_of(it, &refusal),
				     VOUCH_E_NOT_FOUND);
		offer(it, &context);
		assert_true(score < 0);
	}
	/* A cleanup is a way out. */
	vouch__offer_again(&context, vouch__deadline_in(1000));
	assert_true(score > 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		fixture_test(the_one_who_is_refused_is_not_eligible),
		fixture_test(the_first_cleanup_is_that_of_the_one_asked_next),
		fixture_test(one_that_can_prove_it_is_asked_instead),
		fixture_test(each_reason_and_each_failure_has_a_row),
		fixture_test(what_passes_is_known_by_its_verdict),
		fixture_test(a_replay_that_goes_on_is_known_by_its_verdict),
		fixture_test(what_stands_beside_a_primary_is_known_by_its_verdict),
		fixture_test(a_refusal_in_passing_is_kept),
		fixture_test(without_a_refusal_a_cleanup_changes_nothing),
		fixture_test(a_start_does_not_offer_the_one_who_was_refused),
		fixture_test(a_failed_promotion_keeps_its_server_down),
		fixture_test(who_replays_offers_nothing),
		fixture_test(a_refusal_that_cannot_be_read_is_one),
	};

	if (getuid() != 0) {
		(void)printf("test_authority_refusal: skipped: needs root\n");
		return 77;
	}
	return cmocka_run_group_tests(tests, NULL, NULL);
}
