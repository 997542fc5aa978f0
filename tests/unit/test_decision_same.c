/* SPDX-License-Identifier: GPL-2.0-or-later */
/* P6-D1: what makes a journalled decision another one, and what does not. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "agents/cli/decision/decision.h"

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

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(wording_makes_no_other_decision),
		cmocka_unit_test(what_differs_is_reported),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
