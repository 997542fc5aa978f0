/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The bound of a loss (P6-S1) is true or is not stated, whatever the clocks
 * show. In the case "asynchronous" n1 is fenced, and n2 asks. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <time.h>

#include <cmocka.h>

#include "evidence/evidence_json.h"
#include "explain/loss_bound.h"
#include "kernel/decide.h"
#include "summary/loss_text.h"
#include "tests/unit/case_files.h"

#define FENCED INT64_C(1700000000000) /* 22:13:20 */
enum { N1, N2, N3, END = 0x5000000, HOUR = 3600000 };

static struct vouch_evidence evidence;
static struct vouch_verdict verdict;
static struct vouch_loss_times times;
static struct vouch_loss loss;

static void case_read(const char *name)
{
	size_t length;
	char *text = case_text(name, &length);

	assert_int_equal(vouch__evidence_decode(text, length, &evidence, NULL),
			 VOUCH_OK);
	free(text);
}

static struct vouch_clock_reading reading(int64_t at, int64_t ahead)
{
	return (struct vouch_clock_reading){ (uint64_t)at, (uint64_t)at + 2,
					     (uint64_t)(at + 1 + ahead),
					     9 * HOUR };
}

static struct vouch_sighting sighting(int64_t at, uint64_t lsn)
{
	return (struct vouch_sighting){ 1,   "i1",	    1, (uint64_t)at,
					lsn, reading(at, 0) };
}

static void fenced_set(int64_t at)
{
	evidence.fencing.entries[0].completed_s = (uint64_t)at / 1000;
	evidence.fencing.entries[0].completed_ns =
		(uint64_t)at % 1000 * 1000000 + 1;
}

static int setup(void **state)
{
	(void)state;
	case_read("asynchronous");
	fenced_set(FENCED);
	times = (struct vouch_loss_times){ .here = N2,
					   .now_ms = FENCED + HOUR,
					   .origin_ms = 9 * HOUR,
					   .committed_ms = FENCED - 2750 };
	times.seen.clocks[N1] = reading(FENCED - 20000, 0);
	return 0;
}

/* In whole seconds; 0: there is no bound. */
static uint64_t bound(void)
{
	vouch__decide(&evidence, &verdict);
	assert_true(vouch__loss_case(&evidence, &verdict, &loss));
	vouch__loss_bound(&evidence, &verdict, &times, &loss);
	assert_int_equal(loss.bound == VOUCH_BOUND_PROVEN,
			 loss.at_most_ms != 0);
	return (loss.at_most_ms + 999) / 1000;
}

static void says(uint32_t place, const char *text)
{
	struct vouch_summary words = { .count = 0 };

	vouch__loss_bound_describe(&loss, &words);
	assert_string_equal(words.sentences[place].text, text);
}

static void a_stalled_standby(void **state)
{
	(void)state;
	times.seen.last = sighting(FENCED - 2000, END + 900000);
	assert_int_equal(bound(), 3);
	says(0, "n2 has every commit up to 2023-11-14 22:13:17.2.");
	says(1, "n1 was last seen with 0.8 MB more WAL, and may have written "
		"more since.");
	says(2, "At most 3 seconds of commits may be missing.");
}

static void an_idle_primary_counts_from_its_sighting(void **state)
{
	(void)state;
	times.committed_ms = FENCED - HOUR;
	times.seen.reached = sighting(FENCED - 69500, END);
	times.seen.last = sighting(FENCED - 9500, END);
	assert_int_equal(bound(), 10);
	times.seen.last.lsn++;
	assert_int_equal(bound(), 70);
	/* What a delayed standby has not replayed may be unreadable. */
	evidence.nodes[N2].probe.replayed_lsn -= 8;
	assert_true(bound() > 3600);
}

static void a_restarted_standby_has_only_sightings(void **state)
{
	(void)state;
	times.committed_ms = 0;
	assert_int_equal(bound(), 0);
	says(0, "The extent of the data loss is unknown: no record shows how "
		"recent the data on n2 is.");
	times.seen.last = sighting(FENCED - 9500, END);
	assert_int_equal(bound(), 10);
	times.seen.last.epoch = 2;
	assert_int_equal(bound(), 0);
}

static void clocks_are_compared_or_there_is_no_bound(void **state)
{
	(void)state;
	times.committed_ms += HOUR / 2;
	assert_int_equal(bound(), 0);
	times.seen.clocks[N1] = reading(FENCED - 20000, HOUR / 2);
	assert_int_equal(bound(), 3);
	times.origin_ms -= 10000; /* this node's clock was set back */
	assert_int_equal(bound(), 13);
	memset(&times.seen, 0, sizeof(times.seen));
	assert_int_equal(bound(), 0);
	says(0, "n2 has every commit up to 2023-11-14 22:43:17.2, by the "
		"clock of n1.");
}

static void no_bound_while_the_primary_may_write(void **state)
{
	(void)state;
	evidence.fencing.entries[0].state = VOUCH_FENCING_FAILED;
	assert_int_equal(bound(), 0);
	says(1, "The extent of the data loss is unknown: n1 may still be "
		"writing.");
	assert_false(
		vouch__loss_end_note(&evidence, &verdict, FENCED, &times.seen));
	/* An operator override asserts that the node is off, but not since
	 * when. */
	evidence.assertions[0] =
		(struct vouch_assertion){ N1, 1, "root", "off" };
	evidence.assertion_count = 1;
	assert_int_equal(bound(), 3603);
	assert_false(
		vouch__loss_end_note(&evidence, &verdict, FENCED, &times.seen));
}

static void the_first_proof_of_the_end_stays(void **state)
{
	(void)state;
	assert_int_equal(bound(), 3);
	assert_true(vouch__loss_end_note(&evidence, &verdict, FENCED + 1000,
					 &times.seen));
	assert_false(vouch__loss_end_note(&evidence, &verdict, FENCED + 9000,
					  &times.seen));
	fenced_set(FENCED + HOUR / 2);
	assert_int_equal(bound(), 4);
}

static void a_further_standby_is_named(void **state)
{
	struct vouch_loss before;

	(void)state;
	(void)bound();
	before = loss;
	evidence.nodes[N3].probe.received_lsn += 4096;
	(void)bound();
	assert_string_equal(loss.ahead, "n3");
	assert_int_equal(loss.further_bytes, 4096);
	assert_true(vouch__loss_is_same_case(&before, &loss));
	evidence.nodes[N2].probe.received_lsn += 8;
	(void)bound();
	assert_false(vouch__loss_is_same_case(&before, &loss));
}

static int64_t dice(int64_t from, int64_t to)
{
	return from + random() % (to - from + 1);
}

/* n2's clock is right. n1's and n3's are off, n1's drifts, questions take their
 * time, and either n2 or n3 timed the fencing. */
static void it_holds_under_random_clocks(void **state)
{
	(void)state;
	srandom(1);
	for (int i = 0; i < 5000; i++) {
		const int64_t n1 = dice(-HOUR, HOUR), n3 = dice(-5000, 5000);
		const int64_t commit = FENCED - dice(1, 200000);
		const int64_t first_lost = dice(commit, FENCED);
		const int64_t seen = FENCED - dice(1000, 200000);

		times.seen.last =
			sighting(seen, seen < first_lost ? END : END + 8);
		times.seen.last.clock = reading(seen, n1);
		times.seen.last.clock.asked_ms -= (uint64_t)dice(0, 500);
		times.seen.last.clock.answered_ms += (uint64_t)dice(0, 500);
		times.seen.clocks[N1] = times.seen.last.clock;
		times.seen.clocks[N3] = reading(seen, n3);
		times.committed_ms =
			(uint64_t)(commit + n1 +
				   (commit - seen) * dice(-990, 990) / 1000000);
		fenced_set(FENCED + n3 * dice(0, 1));
		assert_in_range(bound(), 1, (FENCED - commit) / 1000 + 8);
		assert_true(loss.complete_ms <= (uint64_t)first_lost);
		assert_true(loss.complete_ms + loss.at_most_ms >= FENCED);
	}
}

/* P6-S1: where a promotion is permitted there is no data loss to accept. */
static void no_permit_has_a_loss(void **state)
{
	static char *names[CASES_MAX];
	uint32_t count = case_names(names), permits = 0;

	(void)state;
	for (uint32_t i = 0; i < count; i++) {
		case_read(names[i]);
		free(names[i]);
		vouch__decide(&evidence, &verdict);
		if (verdict.permitted != 1 ||
		    evidence.claim.kind > VOUCH_KIND_PROMOTION)
			continue;
		permits++;
		assert_false(vouch__loss_case(&evidence, &verdict, &loss));
	}
	assert_true(permits > 0);
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup(name, setup)
	const struct CMUnitTest tests[] = {
		TEST(a_stalled_standby),
		TEST(an_idle_primary_counts_from_its_sighting),
		TEST(a_restarted_standby_has_only_sightings),
		TEST(clocks_are_compared_or_there_is_no_bound),
		TEST(no_bound_while_the_primary_may_write),
		TEST(the_first_proof_of_the_end_stays),
		TEST(a_further_standby_is_named),
		TEST(it_holds_under_random_clocks),
		TEST(no_permit_has_a_loss),
	};

	(void)setenv("TZ", "UTC", 1);
	tzset();
	return cmocka_run_group_tests(tests, NULL, NULL);
}
