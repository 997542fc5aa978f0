/* SPDX-License-Identifier: GPL-2.0-or-later */
/* P6-D1: what makes a journalled decision another one, and what does not. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <json-c/json.h>

#include "agents/cli/decision/decision.h"
#include "common/json.h"

#define FACT(value)                                                            \
	"{\"fact\":\"online\",\"node\":\"n1\",\"value\":\"" value "\"}"
#define FINDING(rule, outcome, reason, node, text, facts)                      \
	"{\"rule\":" rule ",\"outcome\":\"" outcome "\",\"reason\":\"" reason  \
	"\",\"node\":\"" node "\",\"text\":\"" text "\",\"facts\":[" facts     \
	"]}"
#define HOLDS(rule) FINDING(rule, "holds", "ok", "n2", "it holds", FACT("yes"))
#define SILENT                                                                 \
	FINDING("360", "unproven", "silent", "n1", "n1 is silent", FACT("yes"))
#define VETO(rule, words, findings)                                            \
	"{\"decision\":\"veto\",\"candidate\":\"n2\",\"rule\":" rule           \
	",\"why\":\"" words "\",\"findings\":[" findings                       \
	"],\"remedies\":[[\"" words "\"]]}"

static const char then[] = VETO("360", "it is lost", HOLDS("100") "," SILENT);
static char printed[1 << 20];

static enum decision_match compared(const char *journalled, const char *now)
{
	FILE *out = fmemopen(printed, sizeof(printed), "w");
	const enum decision_match match =
		decision_compare(journalled, now, out);

	assert_int_equal(fclose(out), 0);
	return match;
}

static int decision_is_same(const char *journalled, const char *now)
{
	return compared(journalled, now) == DECISION_SAME;
}

static void wording_makes_no_other_decision(void **state)
{
	(void)state;
	assert_true(decision_is_same(then, then));
	assert_true(decision_is_same(
		then,
		VETO("360", "its state is not known",
		     HOLDS("100") "," FINDING("360", "unproven", "silent", "n1",
					      "no answer", FACT("yes")))));
	/* A rule that came later, and a fact that it checks now. */
	assert_true(decision_is_same(
		then, VETO("360", "it is lost",
			   HOLDS("100") "," HOLDS("110") "," FINDING(
				   "360", "unproven", "silent", "n1", "",
				   FACT("yes") ",{\"fact\":\"new\"}"))));
	/* One fact, seen before and after. */
	assert_true(
		decision_is_same(VETO("1", "",
				      FINDING("1", "unproven", "a", "", "",
					      FACT("yes") "," FACT("no"))),
				 VETO("1", "else",
				      FINDING("1", "unproven", "a", "", "",
					      FACT("yes") "," FACT("no")))));
}

static void what_differs_is_reported(void **state)
{
	static const char *const others[] = {
		"",
		"{}",
		"[]",
		"{\"decision\":\"permit\",\"epoch\":2}",
		VETO("540", "it is lost", HOLDS("100") "," SILENT),
		VETO("360", "it is lost",
		     HOLDS("100") "," FINDING("360", "unproven", "unclean",
					      "n1", "", FACT("yes"))),
		VETO("360", "it is lost",
		     HOLDS("100") "," FINDING("360", "unproven", "silent", "n3",
					      "", FACT("yes"))),
		VETO("360", "it is lost",
		     HOLDS("100") "," FINDING("360", "unproven", "silent", "n1",
					      "", FACT("no"))),
		VETO("360", "it is lost",
		     FINDING("100", "unproven", "ok", "n2", "", "") "," SILENT),
	};
	size_t i;

	(void)state;
	for (i = 0; i < sizeof(others) / sizeof(others[0]); i++) {
		if (decision_is_same(then, others[i]) ||
		    decision_is_same(others[i], then))
			fail_msg("the same as %s", others[i]);
	}
	assert_false(decision_is_same("", ""));
	assert_false(decision_is_same("{\"decision\":\"permit\",\"epoch\":2}",
				      "{\"decision\":\"permit\",\"epoch\":3}"));
}

/* Rule 420 was corrected for the reason LINEAGE_ROGUE. */
#define ROGUE FINDING("420", "unproven", "LINEAGE_ROGUE", "n2", "", "")
#define UNPROVEN(rule) FINDING(rule, "unproven", "x", "n2", "", "")
#define PERMIT(epoch, findings)                                                \
	"{\"decision\":\"permit\",\"candidate\":\"n2\",\"epoch\":" epoch       \
	",\"findings\":[" findings "]}"
#define NO_ROW FINDING("520", "not-open", "CONTRACT_NO_ROW", "n2", "", "")

static void a_correction_excuses_nothing_else(void **state)
{
	static const char veto[] = VETO(
		"540", "", HOLDS("100") "," HOLDS("420") "," UNPROVEN("540"));
	static const char permit[] =
		PERMIT("2", HOLDS("100") "," HOLDS("420") "," HOLDS("520"));
	static const struct pair {
		const char *then, *now;
		enum decision_match match;
	} pairs[] = {
		{ VETO("420", "", HOLDS("100") "," ROGUE), veto,
		  DECISION_SAME },
		{ VETO("420", "", ROGUE), permit, DECISION_CORRECTED },
		{ PERMIT("2", NO_ROW), permit, DECISION_SAME },
		{ PERMIT("3", NO_ROW), permit, DECISION_DIFFERS },
		/* The decision or its rule contradicts the findings. */
		{ VETO("540", "", NO_ROW), permit, DECISION_DIFFERS },
		{ VETO("600", "", ROGUE), veto, DECISION_DIFFERS },
		{ PERMIT("2", ROGUE), veto, DECISION_DIFFERS },
		/* A rule before the corrected rule differs. */
		{ VETO("100", "", UNPROVEN("100") "," ROGUE), veto,
		  DECISION_DIFFERS },
		{ VETO("110", "", UNPROVEN("110") "," ROGUE), veto,
		  DECISION_DIFFERS },
		{ VETO("420", "",
		       FINDING("100", "holds", "x", "n2", "", "") "," ROGUE),
		  veto, DECISION_DIFFERS },
		/* The corrected rule has found the same. */
		{ VETO("420", "", ROGUE "," HOLDS("540")),
		  VETO("420", "", ROGUE "," UNPROVEN("540")),
		  DECISION_DIFFERS },
	};

	(void)state;
	VOUCH_EACH (pair, pairs, VOUCH_COUNT(pairs)) {
		if (compared(pair->then, pair->now) != pair->match)
			fail_msg("%s: %s", pair->then, printed);
		assert_int_equal(strstr(printed, "has corrected") != NULL,
				 pair->match != DECISION_DIFFERS);
	}
}

static int has_failed_replay(const char *line)
{
	VOUCH_OWNED_JSON(record) = json_tokener_parse(line);
	const char *evidence = vouch__json_text(record, "evidence");
	const char *journalled = vouch__json_text(record, "verdict");
	const enum vouch_decision before =
		strstr(journalled, "\"decision\":\"permit\"") ? VOUCH_PERMITTED
							      : VOUCH_VETOED;
	char *verdict;
	const enum vouch_decision now =
		vouch_decide(evidence, strlen(evidence), &verdict, NULL);
	int has_failed;

	assert_non_null(verdict);
	has_failed = compared(journalled, verdict) !=
		     (now == before ? DECISION_SAME : DECISION_CORRECTED);
	if (has_failed)
		print_error("%s: %s", vouch__json_text(record, "case"),
			    printed);
	vouch_text_free(verdict);
	return has_failed;
}

/* After a change of a rule, add a row to agents/cli/decision/corrections.h. */
static void the_decisions_of_each_release_replay(void **state)
{
	FILE *lines = popen("xz --decompress --stdout "
			    "\"${TOP_SRCDIR:-.}\"/tests/cases/released/*.xz",
			    "r");
	VOUCH_OWNED_TEXT(line) = NULL;
	unsigned int count = 0, failures = 0;
	size_t size = 0;

	(void)state;
	assert_non_null(lines);
	for (; getline(&line, &size, lines) > 0; count++)
		failures += (unsigned int)has_failed_replay(line);
	assert_int_equal(pclose(lines), 0);
	assert_true(count > 0);
	assert_int_equal(failures, 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(wording_makes_no_other_decision),
		cmocka_unit_test(what_differs_is_reported),
		cmocka_unit_test(a_correction_excuses_nothing_else),
		cmocka_unit_test(the_decisions_of_each_release_replay),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
