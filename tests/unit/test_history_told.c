/* SPDX-License-Identifier: GPL-2.0-or-later */
/* P6-O2: what happened to one node is reported by all nodes, each thing once
 * and in its order, and what nobody recorded is left out. This node is n1. */
#include "state_fixture.h"

#include "authority/pause.h"
#include "common/json.h"
#include "records/authority/cluster_records.h"
#include "records/peers/peer_positions.h"
#include "records/events/cluster_history.h"
#include "summary/decision.h"

static struct vouch_happening promoted(const char *node, uint64_t epoch,
				       const char *at)
{
	struct vouch_happening one;

	vouch__happening_begin(&one);
	one.end = VOUCH_END_SUCCEEDED;
	one.epoch = epoch;
	(void)snprintf(one.node, sizeof(one.node), "%s", node);
	(void)snprintf(one.at, sizeof(one.at), "2031-01-31T%sZ", at);
	return one;
}

static struct vouch_happening refused(const char *node, uint64_t after,
				      const char *at)
{
	struct vouch_happening one = promoted(node, 0, at);

	one.end = VOUCH_END_DENIED;
	one.after = after;
	(void)snprintf(one.request, sizeof(one.request), "r-%s-%s", node, at);
	return one;
}

static void says(const struct vouch_happening *one, const char *title,
		 const char *details)
{
	char text[VOUCH_DETAILS_SIZE];

	vouch__happening_title(one, text);
	assert_string_equal(text, title);
	vouch__happening_details(one, NULL, text);
	assert_string_equal(text, details);
}

/* --- several sources ------------------------------------------------------ */

static void one_promotion_is_reported_once(void **state)
{
	struct vouch_happenings list = { 0 };
	struct vouch_happening grant = promoted("n2", 5, "09:00:00"),
			       row = promoted("n2", 5, "01:35:37"),
			       own = promoted("n2", 5, "01:35:37"),
			       asked = promoted("n2", 5, "01:35:39");

	(void)state;
	grant.is_heard = 1;
	strcpy(grant.request, "cc7b");
	strcpy(row.request, "cc7b");
	strcpy(own.request, "cc7b");
	strcpy(own.cause, "n1 was shut down cleanly");
	strcpy(own.cause_from, "rule 510 SEAL_REACHED");
	row.facts.empties_unlogged = VOUCH_NO;
	own.pause_ms = 1349;
	own.pause_least_ms = 1200;
	own.is_whole = VOUCH_YES;
	asked.is_heard = 1;
	asked.is_switchover = 1;
	strcpy(asked.asked_by, "root");
	vouch__happenings_add(&list, &grant);
	vouch__happenings_add(&list, &asked);
	vouch__happenings_add(&list, &own);
	vouch__happenings_add(&list, &row);
	vouch__happenings_settle(&list);
	assert_int_equal(list.count, 1);
	assert_string_equal(list.items[0].at, "2031-01-31T01:35:37Z");
	says(&list.items[0], "n2 promoted",
	     "switchover, requested by root; 1.4 s without writes");
	vouch__happenings_release(&list);
}

static void no_pause_is_reported_for_a_new_history(void **state)
{
	static const struct vouch_losses none;
	struct vouch_happenings list = { 0 };

	(void)state;
	for (uint64_t epoch = 5; epoch <= 7; epoch++) {
		struct vouch_happening one = promoted("n1", epoch, "02:10:00");

		strcpy(one.request, epoch == 5 ? "anew-cc7b" : "");
		one.pause_ms = 1500;
		vouch__happenings_add(&list, &one);
	}
	vouch__happenings_add_losses(&list, &none);
	assert_true(list.items[1].pause_ms == VOUCH_PAUSE_UNKNOWN);
	assert_true(list.items[2].pause_ms == 1500);
	vouch__happenings_release(&list);
}

/* n3's clock is ten seconds late, and n1 does not report after which promotion
 * it was. */
static void clocks_do_not_order_promotions(void **state)
{
	struct vouch_happenings list = { 0 };
	struct vouch_happening all[] = {
		refused("n1", 0, "01:50:00"),  promoted("n1", 6, "02:10:00"),
		refused("n3", 5, "01:35:30"),  promoted("n2", 5, "01:35:37"),
		promoted("n3", 7, "02:09:55"),
	};
	static const char *const order[] = { "n2", "n3", "n1", "n1", "n3" };
	size_t i;

	(void)state;
	for (i = 0; i < 5; i++)
		vouch__happenings_add(&list, &all[i]);
	vouch__happenings_settle(&list);
	assert_int_equal(list.count, 5);
	for (i = 0; i < 5; i++)
		assert_string_equal(list.items[i].node, order[i]);
	vouch__happenings_release(&list);
}

/* It failed as far as its agent knew, and the next start found it promoted. */
static void the_later_end_counts(void **state)
{
	struct vouch_happenings list = { 0 };
	struct vouch_happening failed = refused("n2", 4, "01:35:37"), then;

	(void)state;
	failed.end = VOUCH_END_FAILED;
	strcpy(failed.cause, "the server did not answer");
	then = promoted("n2", 5, "01:36:00");
	strcpy(then.request, failed.request);
	vouch__happenings_add(&list, &failed);
	vouch__happenings_add(&list, &then);
	vouch__happenings_settle(&list);
	assert_int_equal(list.count, 1);
	says(&list.items[0], "n2 promoted", "");
	vouch__happenings_release(&list);
}

/* --- from node to node ---------------------------------------------------- */

static void publish(const char *node, struct json_object *notes,
		    struct vouch_notes_told *published)
{
	published->count = 1;
	(void)snprintf(published->by[0].node, VOUCH_NAME_SIZE, "%s", node);
	(void)snprintf(
		published->by[0].text, VOUCH_NOTES_SIZE, "%s",
		json_object_to_json_string_ext(notes, JSON_C_TO_STRING_PLAIN));
}

static uint32_t known(struct fixture *it, struct vouch_happenings *list)
{
	static const struct vouch_recall all = { .limit = 100, .standing = 1 };
	struct vouch_journal *journal = NULL;

	assert_int_equal(vouch__journal_open(&it->config, 0, &journal, NULL),
			 VOUCH_OK);
	assert_int_equal(
		vouch__happenings_recall(journal, "n1", &all, list, NULL),
		VOUCH_OK);
	vouch__journal_close(journal);
	vouch__happenings_settle(list);
	return list->count;
}

static void hear(struct fixture *it, const struct vouch_notes_told *published)
{
	struct vouch_journal *journal = NULL;

	assert_int_equal(vouch__journal_open(&it->config, 1, &journal, NULL),
			 VOUCH_OK);
	assert_int_equal(
		vouch__shared_history_keep(journal, "n1", published, NULL),
		VOUCH_OK);
	vouch__journal_close(journal);
}

static long long journal_size(struct fixture *it)
{
	char path[VOUCH_PATH_SIZE + 16];
	struct stat status;

	(void)snprintf(path, sizeof(path), "%s/journal", it->config.state_dir);
	assert_int_equal(stat(path, &status), 0);
	return (long long)status.st_size;
}

static void what_is_heard_is_kept_once(void **state)
{
	static struct vouch_notes_told published;
	struct fixture *it = *state;
	struct vouch_happenings list = { 0 };
	struct vouch_happening one = refused("n3", 5, "01:36:16");
	struct json_object *notes = json_object_new_object(),
			   *all = json_object_new_array();
	long long size;

	strcpy(one.cause, "only n2 has every acknowledged commit");
	one.rule = 540;
	json_object_array_add(all, vouch__happening_write(&one));
	json_object_array_add(all,
			      json_object_new_string("of a newer release"));
	json_object_object_add(notes, "happened", all);
	publish("n3", notes, &published);
	json_object_put(notes);
	hear(it, &published);
	size = journal_size(it);
	hear(it, &published);
	assert_int_equal(journal_size(it), size);
	assert_int_equal(known(it, &list), 1);
	assert_int_equal(list.items[0].rule, 540);
	says(&list.items[0], "n3 not promoted",
	     "only n2 has every acknowledged commit");
	vouch__happenings_release(&list);
}

static struct json_object *notes_make(struct fixture *it, size_t size)
{
	struct json_object *notes = json_object_new_object();
	struct vouch_journal *journal = NULL;

	json_object_object_add(notes, "nodes", json_object_new_object());
	assert_int_equal(vouch__journal_open(&it->config, 0, &journal, NULL),
			 VOUCH_OK);
	vouch__shared_history_put(notes, journal, "n1", size);
	vouch__journal_close(journal);
	return notes;
}

static size_t published_count(struct json_object *notes)
{
	struct json_object *all;

	return json_object_object_get_ex(notes, "happened", &all)
		       ? json_object_array_length(all)
		       : 0;
}

/* As much as there is room for, and an earlier release reads its own part as
 * before. */
static void notes_stay_within_their_size(void **state)
{
	enum { SIZE = 1500 };
	struct fixture *it = *state;
	struct vouch_noted noted[VOUCH_NODES_MAX];
	struct vouch_happening one;
	struct json_object *notes;
	const char *text;
	uint64_t i;

	for (i = 1; i <= 12; i++) {
		one = promoted("n2", i, "01:35:37");
		one.is_switchover = 1;
		memset(one.cause, 'x', sizeof(one.cause) - 1);
		assert_int_equal(
			vouch__shared_history_add(&it->config, &one, NULL),
			VOUCH_OK);
	}
	notes = notes_make(it, VOUCH_NOTES_SIZE);
	assert_int_equal(published_count(notes), VOUCH_SHARED_HISTORY_MAX);
	json_object_put(notes);
	notes = notes_make(it, SIZE);
	assert_in_range(published_count(notes), 1,
			VOUCH_SHARED_HISTORY_MAX - 1);
	text = json_object_to_json_string_ext(notes, JSON_C_TO_STRING_PLAIN);
	assert_true(strlen(text) < SIZE);
	assert_int_equal(
		vouch__peer_positions_told(&it->config, text, noted, NULL),
		VOUCH_OK);
	json_object_put(notes);
}

static void end_record(struct fixture *it, const char *outcome,
		       const char *request, const char *key, uint64_t epoch)
{
	struct json_object *json = json_object_new_object();
	struct vouch_journal *journal = NULL;

	json_object_object_add(json, "outcome",
			       json_object_new_string(outcome));
	json_object_object_add(json, "request",
			       json_object_new_string(request));
	json_object_object_add(json, key,
			       json_object_new_int64((int64_t)epoch));
	assert_int_equal(vouch__journal_open(&it->config, 1, &journal, NULL),
			 VOUCH_OK);
	assert_int_equal(vouch__journal_append(journal, VOUCH_RECORD_OUTCOME,
					       json, NULL, NULL),
			 VOUCH_OK);
	vouch__journal_close(journal);
	json_object_put(json);
}

/* Another node may be about to be promoted in its place. */
static void a_refusal_is_reported_afterwards(void **state)
{
	struct json_object *notes;

	end_record(*state, "denied", "cc7b", "after", 5);
	notes = notes_make(*state, VOUCH_NOTES_SIZE);
	assert_int_equal(published_count(notes), 0);
	json_object_put(notes);
	end_record(*state, "succeeded", "cc7c", "epoch", 6);
	notes = notes_make(*state, VOUCH_NOTES_SIZE);
	assert_int_equal(published_count(notes), 2);
	json_object_put(notes);
}

/* --- how long ------------------------------------------------------------- */

enum { END_MS = 100000000 };

static int64_t ago(int seconds)
{
	return seconds ? END_MS - seconds * 1000 : 0;
}

static void a_pause_is_known_or_left_out(void **state)
{
	/* The times are seconds before the end, or 0 if they are unknown. */
	static const struct {
		int committed, written, noticed, is_sealed;
		const char *text;
	} cases[] = {
		/* The loss was noticed at once, late, or never. */
		{ 3, 3, 3, 0, "3.0 s" },
		{ 31, 31, 2, 0, "at most 31.0 s" },
		{ 150, 150, 0, 0, "at most 2 min 30 s" },
		/* The database was idle. */
		{ 9000, 8000, 2, 0, "between 2.0 s and 2 h 30 min" },
		{ 0, 8000, 2, 0, "at least 2.0 s" },
		{ 0, 8000, 0, 0, NULL },
		/* The shutdown checkpoint was short, or long. */
		{ 2, 2, 3, 1, "2.0 s" },
		{ 45, 2, 46, 1, "at most 45.0 s" },
		/* The former primary's clock is ahead. */
		{ -60, 31, 2, 0, "at most 31.0 s" },
		{ -60, 2, 46, 1, "at least 2.0 s" },
		/* This node's clock was set back. */
		{ -60, -60, 0, 1, NULL },
		{ 0, 0, 2, 1, NULL },
	};

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		const struct vouch_pause pause = { { ago(cases[i].committed),
						     ago(cases[i].written) },
						   ago(cases[i].noticed) };
		const int is_sealed = cases[i].is_sealed;
		char details[VOUCH_DETAILS_SIZE], wanted[64] = "";
		struct vouch_happening one;

		vouch__happening_begin(&one);
		one.end = VOUCH_END_SUCCEEDED;
		one.pause_ms = vouch__pause_least_ms(&pause, is_sealed, END_MS);
		vouch__pause_close(&one,
				   vouch__pause_earliest_ms(&pause, is_sealed),
				   END_MS);
		vouch__happening_details(&one, NULL, details);
		if (cases[i].text)
			(void)snprintf(wanted, sizeof(wanted),
				       "%s without writes", cases[i].text);
		assert_string_equal(details, wanted);
	}
}

/* --- words ---------------------------------------------------------------- */

enum { N1, N2, N3 };
#define FINDING(number, why, about)                                            \
	{ .rule = number,                                                      \
	  .reason = VOUCH_R_##why,                                             \
	  .outcome = VOUCH_HOLDS,                                              \
	  .node = about },
#define PERMIT(findings)                                                       \
	{                                                                      \
		findings FINDING(310, HOLDERS_KNOWN, N1)                       \
			FINDING(540, COVERED, VOUCH_NO_NODE)                   \
	}

static void permit_apply(const struct vouch_finding findings[4],
			 struct vouch_happening *one)
{
	static struct vouch_proof proof = {
		.evidence = { .node_count = 3,
			      .nodes = { { .name = "n1" },
					 { .name = "n2" },
					 { .name = "n3" } } },
		.verdict = { .permitted = 1, .finding_count = 4 },
	};

	memcpy(proof.verdict.findings, findings, 4 * sizeof(*findings));
	vouch__happening_permitted(&proof, one);
	one->facts = (struct vouch_loss_facts){ VOUCH_MODULE_ACTIVE, VOUCH_NO,
						VOUCH_NO, VOUCH_NO, VOUCH_YES };
}

static void the_permit_says_why(void **state)
{
	static const struct {
		struct vouch_finding findings[4];
		const char *details;
	} cases[] = {
		{ PERMIT(FINDING(330, FENCED, N1)),
		  "n1 was fenced; 6.3 s without writes; no data loss" },
		/* Of another node than the last primary. */
		{ PERMIT(FINDING(330, FENCED, N3)),
		  "6.3 s without writes; no data loss" },
		{ PERMIT(FINDING(350, ASSERTED, N1)),
		  "an operator asserted that n1 was down; 6.3 s without "
		  "writes; no data loss" },
		{ PERMIT(FINDING(340, ATTESTED, N1) FINDING(320, SEALED, N1)),
		  "n1 was shut down cleanly; 6.3 s without writes; no data "
		  "loss" },
		{ PERMIT(FINDING(340, ATTESTED, N1)
				 FINDING(510, SEAL_REACHED, N2)),
		  "n1 was shut down cleanly; 6.3 s without writes; no data "
		  "loss" },
		{ { { .rule = 0 } }, "6.3 s without writes" },
	};
	struct vouch_happening one;
	size_t i;

	(void)state;
	for (i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		one = promoted("n2", 5, "01:35:37");
		one.pause_ms = one.pause_least_ms = 6300;
		permit_apply(cases[i].findings, &one);
		says(&one, "n2 promoted", cases[i].details);
	}
}

static void the_last_primary_may_be_the_next(void **state)
{
	struct vouch_happening one = promoted("n1", 5, "01:35:37");

	(void)state;
	permit_apply(
		(struct vouch_finding[4])PERMIT(FINDING(340, IS_CANDIDATE, N1)),
		&one);
	says(&one, "n1 promoted again",
	     "PostgreSQL had crashed or was stopped; no data loss");
}

/* Of all combinations of the facts, only the positive ones make the claim. */
static void no_data_loss_needs_every_fact(void **state)
{
	(void)state;
	for (int i = 0; i < 4 * 3 * 3 * 3 * 2; i++) {
		const struct vouch_loss_claim claim = {
			.facts = { i % 4, i / 4 % 3, i / 12 % 3, i / 36 % 3,
				   VOUCH_UNKNOWN },
			.has_all_wal = i / 108,
		};
		const struct vouch_loss_facts *facts = &claim.facts;
		const int is_shown =
			facts->empties_unlogged == VOUCH_NO &&
			(claim.has_all_wal ||
			 (facts->module == VOUCH_MODULE_ACTIVE &&
			  facts->is_guarded != VOUCH_YES &&
			  facts->has_asynchronous_commits == VOUCH_NO));
		struct vouch_summary summary = { .count = 0 };
		const char *text = summary.sentences[0].text;

		vouch__summary_say(&summary, "", "n2 can " VOUCH_TAKES_OVER);
		assert_true(vouch__loss_claim_make(&claim, &summary));
		assert_int_equal(!!strstr(text, "without data loss"), is_shown);
		assert_int_equal(!!strstr(text, ", but "), !is_shown);
	}
}

#define SO_ROWS ", so rows that a client has seen may be lost"

static void the_line_names_each_exception(void **state)
{
	static const struct {
		struct vouch_loss_facts facts;
		const char *details;
	} cases[] = {
		{ { VOUCH_MODULE_OFF, VOUCH_NO, VOUCH_UNKNOWN, VOUCH_NO,
		    VOUCH_NO },
		  "the server module was off" SO_ROWS },
		{ { VOUCH_MODULE_DEGRADED, VOUCH_NO, VOUCH_UNKNOWN, VOUCH_NO,
		    VOUCH_NO },
		  "the server module was not active" SO_ROWS },
		{ { VOUCH_MODULE_OFF, VOUCH_YES, VOUCH_UNKNOWN, VOUCH_NO,
		    VOUCH_NO },
		  "the guard ran" SO_ROWS },
		{ { VOUCH_MODULE_ACTIVE, VOUCH_NO, VOUCH_YES, VOUCH_YES,
		    VOUCH_NO },
		  "an asynchronous writer ran, so its commits may be lost, and "
		  "unlogged tables were emptied" },
		{ { VOUCH_MODULE_ACTIVE, VOUCH_NO, VOUCH_NO, VOUCH_NO,
		    VOUCH_NO },
		  "no data loss, unless an asynchronous writer began during "
		  "the failure" },
		/* This is an earlier release's record. */
		{ { VOUCH_MODULE_UNKNOWN },
		  "the server module may have been off" SO_ROWS
		  ", and any unlogged tables may have been emptied" },
	};

	(void)state;
	VOUCH_EACH (wanted, cases, VOUCH_COUNT(cases)) {
		struct vouch_happening one = promoted("n2", 5, "01:35:37");
		struct vouch_happening heard = one, read;
		VOUCH_OWNED_JSON(json) = NULL;

		one.is_whole = VOUCH_YES;
		heard.facts = wanted->facts;
		json = vouch__happening_write(&heard);
		assert_true(vouch__happening_read(json, "", &read));
		(void)vouch__happening_learn(&one, &read);
		says(&one, "n2 promoted", wanted->details);
	}
}

static void a_switchover_reports_emptied_tables(void **state)
{
	struct vouch_happening one = promoted("n2", 5, "01:35:37");

	(void)state;
	one.is_switchover = 1;
	one.facts.empties_unlogged = VOUCH_YES;
	says(&one, "n2 promoted", "switchover; unlogged tables were emptied");
}

/* What an earlier release recorded has the rule's text. */
static void old_records_are_read(void **state)
{
	struct json_object *json = json_object_new_object();
	struct vouch_happening one;

	(void)state;
	json_object_object_add(json, "time",
			       json_object_new_string("2031-01-31T01:36:16Z"));
	json_object_object_add(json, "outcome",
			       json_object_new_string("denied"));
	json_object_object_add(json, "request", json_object_new_string("cc7b"));
	json_object_object_add(
		json, "why",
		json_object_new_string("rule 360 exclusion (P6-A1): "
				       "n1 does not answer"));
	assert_true(vouch__happening_read(json, "n2", &one));
	json_object_put(json);
	assert_string_equal(one.at, "2031-01-31T01:36:16Z");
	says(&one, "n2 not promoted", "n1 does not answer");
}

static void an_unproven_past_is_called_so(void **state)
{
	struct vouch_happening adopted = promoted("n1", 1, "01:00:00"),
			       disowned = promoted("n2", 5, "01:35:37"),
			       heard = promoted("n2", 5, "01:35:37");

	(void)state;
	strcpy(adopted.request, "adoption");
	strcpy(adopted.asked_by, "root");
	says(&adopted, "n1 adopted as the primary",
	     "requested by root; earlier events are unknown");
	disowned.is_disowned = 1;
	disowned.is_whole = VOUCH_YES;
	says(&disowned, "n2 promoted",
	     "commits of this primary may be missing on all standbys");
	heard.is_heard = 1;
	says(&heard, "n2 promoted",
	     "the time is when this node learned of the promotion");
}

static char logged[VOUCH_TEXT_SIZE];

static void log_keep(const char *text)
{
	VOUCH_PRINT(logged, "%s", text);
}

static void a_step_is_journalled_with_its_trigger(void **state)
{
	static const struct vouch_recall all = { .limit = 10 };
	const struct vouch_happening before = promoted("n1", 5, "09:00:00");
	struct fixture *it = *state;
	struct vouch_happenings list = { 0 };
	struct vouch_syscalls broken = vouch__syscalls_real;
	struct vouch_journal *journal;

	vouch__recovery_journal(&it->config, VOUCH_RECOVERY_FAILS, "a", NULL);
	assert_int_equal(access(fixture_path(it, "journal"), F_OK), -1);
	assert_int_equal(vouch__shared_history_add(&it->config, &before, NULL),
			 VOUCH_OK);
	broken.pwrite = failing_pwrite;
	vouch__syscalls = &broken;
	countdown = 1;
	vouch__recovery_journal(&it->config, VOUCH_RECOVERY_FAILS, "b",
				log_keep);
	assert_non_null(strstr(logged, "could not write"));
	countdown = 0;
	vouch__recovery_journal(&it->config, VOUCH_RECOVERY_MOVES,
				"WAL writes are blocked (P6-F3)", NULL);
	assert_int_equal(vouch__journal_open(&it->config, 0, &journal, NULL),
			 VOUCH_OK);
	assert_int_equal(
		vouch__happenings_recall(journal, "n1", &all, &list, NULL),
		VOUCH_OK);
	vouch__happenings_settle(&list);
	assert_int_equal(list.count, 2);
	assert_int_equal(list.items[1].after, 5);
	says(&list.items[1], "failover requested by n1",
	     "WAL writes are blocked");
	vouch__happenings_release(&list);
	vouch__journal_close(journal);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(one_promotion_is_reported_once),
		cmocka_unit_test(no_pause_is_reported_for_a_new_history),
		cmocka_unit_test(clocks_do_not_order_promotions),
		cmocka_unit_test(the_later_end_counts),
		cmocka_unit_test(no_data_loss_needs_every_fact),
		cmocka_unit_test(the_line_names_each_exception),
		cmocka_unit_test(a_switchover_reports_emptied_tables),
		fixture_test(what_is_heard_is_kept_once),
		fixture_test(a_step_is_journalled_with_its_trigger),
		fixture_test(notes_stay_within_their_size),
		fixture_test(a_refusal_is_reported_afterwards),
		cmocka_unit_test(a_pause_is_known_or_left_out),
		cmocka_unit_test(the_permit_says_why),
		cmocka_unit_test(the_last_primary_may_be_the_next),
		cmocka_unit_test(old_records_are_read),
		cmocka_unit_test(an_unproven_past_is_called_so),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
