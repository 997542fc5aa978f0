/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The summary of a decision: that the node became the primary and why it could,
 * or that it did not (P6-O2). The reasons of refusals are in
 * test_refused_words.c. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "summary/decision.h"
#include "tests/unit/case_files.h"
#include "vouch.h"

static struct vouch_summary summary;
static char *evidence, *verdict;

static struct vouch_story *story_of(const char *name)
{
	struct vouch_error error;
	struct vouch_story *story;
	size_t length;

	free(evidence);
	evidence = case_text(name, &length);
	assert_int_not_equal(vouch_decide(evidence, length, &verdict, &error),
			     VOUCH_UNDECIDED);
	assert_int_equal(vouch__story_read(verdict, strlen(verdict), evidence,
					   length, &story, &error),
			 VOUCH_OK);
	return story;
}

static void story_end(struct vouch_story *story)
{
	vouch__story_free(story);
	vouch_text_free(verdict);
}

static void says(uint32_t place, const char *text)
{
	assert_true(place < summary.count);
	assert_string_equal(summary.sentences[place].text, text);
}

static void a_permit_says_why_nobody_else_writes(void **state)
{
	static const struct {
		const char *name, *first, *why;
	} cases[] = {
		{ "fenced-in-sync", "n2 would be promoted now.",
		  "n1 was fenced." },
		{ "sealed-synchronous", "n2 would be promoted now.",
		  "n1 was shut down cleanly." },
		{ "attested-live", "n2 would be promoted now.",
		  "n1 is a standby." },
		{ "attested-stopped", "n2 would be promoted now.",
		  "PostgreSQL on n1 was stopped." },
		{ "asserted-without-cluster", "n2 would be promoted now.",
		  "An operator confirmed that n1 is down." },
		{ "same-holder", "n1 would be promoted now.",
		  "n1 was already the last primary." },
	};
	size_t i;

	(void)state;
	for (i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct vouch_story *story = story_of(cases[i].name);

		vouch__decision_summarize(story, 0, " now", &summary);
		assert_string_equal(summary.situation, "permitted");
		assert_int_equal(summary.count, 3);
		says(0, cases[i].first);
		says(1, cases[i].why);
		says(2, VOUCH_NONE_MISSING);
		assert_string_equal(summary.command.text, "");
		story_end(story);
	}
}

static void fact_set(struct vouch_story *story, const char *key,
		     const char *value)
{
	struct vouch_story_fact *fact = &story->facts[story->fact_count++];

	fact->key = key;
	(void)snprintf(fact->value, sizeof(fact->value), "%s", value);
}

/* P6-F2: authority that did not move is not reported as if it had. */
static void a_permit_is_no_promotion_yet(void **state)
{
	struct vouch_story *story = story_of("fenced-in-sync");

	(void)state;
	vouch__decision_summarize(story, 1, " at 01:36:14", &summary);
	says(0, "The promotion of n2 was permitted at 01:36:14, but its "
		"outcome is not "
		"recorded.");
	assert_int_equal(summary.count, 1);
	fact_set(story, "outcome", "failed");
	fact_set(story, "why", "no space left on device");
	vouch__decision_summarize(story, 1, " at 01:36:14", &summary);
	says(0, "The promotion of n2 was permitted at 01:36:14, but failed:");
	says(1, "no space left on device");
	story->fact_count = 0;
	fact_set(story, "outcome", "succeeded");
	vouch__decision_summarize(story, 1, " at 01:36:14", &summary);
	says(0, "n2 was promoted at 01:36:14.");
	says(1, "n1 was fenced.");
	story_end(story);
}

static void a_refusal_says_when_and_why(void **state)
{
	struct vouch_story *story = story_of("asynchronous");

	(void)state;
	vouch__decision_summarize(story, 1, " at 01:36:14", &summary);
	assert_string_equal(summary.situation, "refused");
	says(0, "n2 was not promoted at 01:36:14.");
	assert_memory_equal(summary.sentences[1].text,
			    "Replication was asynchronous, so only n1", 40);
	assert_string_equal(summary.command.node, "n1");
	story_end(story);
}

/* P6-D1: where another release decided for another reason, its own text counts.
 */
static void another_reason_is_left_to_the_proof(void **state)
{
	struct vouch_story *story = story_of("asynchronous");

	(void)state;
	assert_int_equal(json_object_object_add(story->verdict, "rule",
						json_object_new_int(360)),
			 0);
	vouch__decision_summarize(story, 1, "", &summary);
	says(0, "n2 was not promoted.");
	says(1, "To see the reason, run:");
	assert_string_equal(summary.command.text, "vouch explain --proof");
	story_end(story);
	story = story_of("form-zero-bytes-of-evidence");
	vouch__decision_summarize(story, 0, " now", &summary);
	says(0, "The node would not be promoted now.");
	says(1, "The cluster state that vouch collected is inconsistent.");
	story_end(story);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_permit_says_why_nobody_else_writes),
		cmocka_unit_test(a_permit_is_no_promotion_yet),
		cmocka_unit_test(a_refusal_says_when_and_why),
		cmocka_unit_test(another_reason_is_left_to_the_proof),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
