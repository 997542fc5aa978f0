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

static int decision_is_same(const char *journalled, const char *now)
{
	FILE *out = fmemopen(printed, sizeof(printed), "w");
	const int is_same = decision_compare(journalled, now, out);

	assert_int_equal(fclose(out), 0);
	return is_same;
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
		     HOLDS("100") "," SILENT "," HOLDS("370")),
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

static void only_a_verdict_has_a_rule_set(void **state)
{
	char note[VOUCH_TEXT_SIZE];

	(void)state;
	assert_true(decision_is_of_other_set(then, note));
	assert_non_null(strstr(note, "stored verdict of rule set 1."));
	assert_true(decision_is_of_other_set(
		"{\"rule_set\":99,\"findings\":[]}", note));
	assert_non_null(strstr(note, "stored verdict of rule set 99."));
	assert_false(decision_is_of_other_set("", note));
	assert_false(decision_is_of_other_set("{}", note));
}

/* The evidence of every release is read, and so is its verdict. */
static int has_failed_replay(const char *line)
{
	VOUCH_OWNED_JSON(record) = json_tokener_parse(line);
	VOUCH_OWNED_TEXT(verdict) = NULL;
	VOUCH_OWNED_TEXT(proof) = NULL;
	const char *evidence = vouch__json_text(record, "evidence");
	const char *journalled = vouch__json_text(record, "verdict");
	struct vouch_error error = { 0 };
	char note[VOUCH_TEXT_SIZE];

	printed[0] = '\0';
	if (vouch_decide(evidence, strlen(evidence), &verdict, &error) !=
		    VOUCH_UNDECIDED &&
	    !decision_is_of_other_set(verdict, note) &&
	    vouch_explain(journalled, strlen(journalled), &proof, &error) ==
		    VOUCH_OK &&
	    (decision_is_of_other_set(journalled, note) ||
	     decision_is_same(journalled, verdict)))
		return 0;
	print_error("%s: %s%s\n", vouch__json_text(record, "case"), error.text,
		    printed);
	return 1;
}

/* After a change of a rule, raise the number in lib/explain/rule_set.h. */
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
		cmocka_unit_test(only_a_verdict_has_a_rule_set),
		cmocka_unit_test(the_decisions_of_each_release_replay),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
