/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What a start says of an attempt that a crash cut off: it ended as its grant did
 * (P6-F2). It reads what is durable, and decides nothing (P6-D2). */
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
#include "tests/crash/disk.h"
#include "tests/crash/operations.h"
#include "tests/crash/trial_check.h"

static struct trial trial;

/* The journal ends before the attempt's outcome: the power went first. */
static int outcome_lose(void)
{
	static const char word[] = "\"type\":\"outcome\"";
	int file = disk_lookup(disk_now, "/var/lib/vouch/pgsql/journal");
	const char *bytes = disk_now->files[file].bytes;
	size_t length = disk_now->files[file].length, at = length;

	while (at > 0 && (length - at < sizeof(word) ||
			  memcmp(bytes + at, word, sizeof(word) - 1) != 0))
		at--;
	while (at > 0 && bytes[at - 1] != '\n')
		at--;
	disk_length_set(disk_now, file, at);
	return at > 0 ? 0 : -1;
}

static int begin(const char *operation)
{
	memset(&trial, 0, sizeof(trial));
	return trial_prepare(&trial, operation_named(operation)) ?
		       outcome_lose() :
		       -1;
}

static int begin_after(void **state)
{
	(void)state;
	return begin("recovery after the promotion");
}

static int begin_before(void **state)
{
	(void)state;
	return begin("recovery before the promotion");
}

/* The account that the outcome carries; the id of the request is another one
 * each time. */
static void explained(struct json_object *outcome, const char *expected)
{
	struct json_object *account;
	char id[VOUCH_NAME_SIZE], *text, *at;
	size_t size;
	FILE *out;

	assert_true(json_object_object_get_ex(outcome, "recovery", &account));
	assert_int_equal(
		vouch__json_get_text(outcome, "request", id, sizeof(id), NULL),
		VOUCH_OK);
	out = open_memstream(&text, &size);
	assert_non_null(out);
	vouch__account_write(out, account);
	assert_int_equal(fclose(out), 0);
	assert_non_null(text);
	at = strstr(text, id);
	assert_non_null(at);
	memset(at, '.', strlen(id));
	assert_string_equal(text, expected);
	free(text);
}

/* The server's next start, and what is on record then. */
static void recovered(const char *outcome, const char *event, const char *why,
		      const char *account)
{
	struct vouch_directory directory;
	struct vouch_context context;
	struct json_object *record = NULL;
	struct vouch_error error = { 0 };
	char text[VOUCH_TEXT_SIZE];

	world_directory(&directory);
	world_context(&context, &trial.config);
	assert_int_equal(vouch__journal_open(&trial.config, 1, &context.journal,
					     &error),
			 VOUCH_OK);
	assert_int_equal(vouch__recover(&context, &directory, world_incarnation,
					vouch__deadline_in(1000), &error),
			 VOUCH_OK);
	assert_int_equal(vouch__journal_find(context.journal,
					     VOUCH_RECORD_OUTCOME, NULL, NULL,
					     &record, &error),
			 VOUCH_OK);
	vouch__journal_close(context.journal);
	assert_int_equal(vouch__json_get_text(record, "outcome", text,
					      sizeof(text), &error),
			 VOUCH_OK);
	assert_string_equal(text, outcome);
	assert_int_equal(vouch__json_get_text(record, "why", text, sizeof(text),
					      &error),
			 VOUCH_OK);
	assert_non_null(strstr(text, why));
	explained(record, account);
	json_object_put(record);
	assert_string_equal(world_event, event);
}

static const char happened[] =
	"The recovery on n2 after a crash (P6-F2):\n"
	"  began:      with request ................, which has no recorded "
	"outcome; its last state was AuthorityTransitioning\n"
	"  read:       the journal: that request was granted epoch 2\n"
	"              the marker: records epoch 2, for a promotion from "
	"timeline 1\n"
	"              the WAL: on timeline 2, which began at 0/5000000\n"
	"              the cluster: records epoch 2 of n2 as open\n"
	"  concluded:  the promotion to epoch 2 took effect, and its grant "
	"is done\n";
static const char never_happened[] =
	"The recovery on n2 after a crash (P6-F2):\n"
	"  began:      with request ................, which has no recorded "
	"outcome; its last state was AuthorityTransitioning\n"
	"  read:       the journal: that request was granted epoch 2\n"
	"              the marker: records epoch 2, for a promotion from "
	"timeline 1\n"
	"              the WAL: on timeline 1, the first timeline\n"
	"              the cluster: records epoch 2 of n2 as open\n"
	"  concluded:  the promotion to epoch 2 did not take effect, and its "
	"grant is void\n";

static void a_promotion_that_happened_succeeded(void **state)
{
	(void)state;
	recovered("succeeded", "transition_completed", "epoch 2 is done",
		  happened);
}

static void one_that_did_not_was_cut_off_in_its_last_state(void **state)
{
	(void)state;
	recovered("aborted_on_crash", "aborted_on_crash", "in state ",
		  never_happened);
	assert_string_not_equal(world_event_state, "");
}

/* How often a word stands in the journal. */
static unsigned int journal_count(const char *word)
{
	int file = disk_lookup(disk_now, "/var/lib/vouch/pgsql/journal");
	const char *at = disk_now->files[file].bytes;
	const char *end = at + disk_now->files[file].length;
	unsigned int count = 0;

	while ((at = memmem(at, (size_t)(end - at), word, strlen(word)))) {
		at += strlen(word);
		count++;
	}
	return count;
}

static void it_reads_and_decides_nothing(void **state)
{
	unsigned int decisions = journal_count("\"type\":\"decision\"");
	unsigned int grants, outcomes;

	(void)state;
	assert_true(decisions > 0);
	recovered("aborted_on_crash", "aborted_on_crash", "in state ",
		  never_happened);
	/* The grant that was open is closed, as void. */
	grants = journal_count("\"type\":\"grant\"");
	outcomes = journal_count("\"type\":\"outcome\"");
	/* What was told once is not told again. */
	recovered("aborted_on_crash", "aborted_on_crash", "in state ",
		  never_happened);
	assert_int_equal(journal_count("\"type\":\"outcome\""), outcomes);
	assert_int_equal(journal_count("\"type\":\"decision\""), decisions);
	assert_int_equal(journal_count("\"type\":\"grant\""), grants);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup(a_promotion_that_happened_succeeded,
				       begin_after),
		cmocka_unit_test_setup(
			one_that_did_not_was_cut_off_in_its_last_state,
			begin_before),
		cmocka_unit_test_setup(it_reads_and_decides_nothing,
				       begin_before),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
