/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The last message of a command that changes something (P6-O2): the present
 * state, what happened, and the next command, on a line that can be pasted. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "agents/cli/cli.h"
#include "summary/phrases.h"

static struct cli cli;

static void fresh(void)
{
	memset(&cli, 0, sizeof(cli));
	cli.program = "vouch";
	cli.call.config.member_count = 2;
	(void)strcpy(cli.call.config.name, "pgsql");
	(void)strcpy(cli.call.config.members[0].name, "n1");
	(void)strcpy(cli.call.config.members[1].name, "alpha");
}

/* The text of the answer after that error. */
static const char *after(enum vouch_error_code code, const char *message)
{
	static char text[4096];
	struct vouch_error error = { 0 };
	struct vouch_summary summary;
	FILE *out = fmemopen(text, sizeof(text), "w");

	assert_non_null(out);
	(void)vouch__error_set(&error, code, "%s", message);
	vouch__call_failed(&cli.call, &error, &summary);
	vouch__summary_write(&summary, 0, out);
	assert_int_equal(fclose(out), 0);
	return text;
}

static void what_is_so_comes_first_and_the_command_last(void **state)
{
	(void)state;
	fresh();
	vouch__call_unchanged(&cli.call, "%s is the primary.", "n1");
	assert_string_equal(after(VOUCH_E_STATE,
				  "the database on n2 does not answer. To "
				  "see why, run on n2: vouch status"),
			    "Nothing was changed: n1 is the primary.\n"
			    "The database on n2 does not answer.\n"
			    "To see why, run on n2:\n"
			    "    vouch status\n");
	vouch__call_changed(&cli.call, "%s has no primary yet.", "pgsql");
	/* A nested command can no longer change that. */
	vouch__call_unchanged(&cli.call, "%s", "");
	assert_string_equal(after(VOUCH_E_TIMEOUT, "it took too long"),
			    "pgsql has no primary yet.\nIt took too long.\n");
}

static void a_library_s_messages_become_sentences(void **state)
{
	(void)state;
	fresh();
	vouch__call_unchanged(&cli.call, "%s", "");
	assert_string_equal(
		after(VOUCH_E_STATE,
		      "Pacemaker would not make n2 the primary: vip failed "
		      "there; nothing was changed; run: crm_resource "
		      "--cleanup "
		      "--resource vip --node n2"),
		"Nothing was changed.\n"
		"Pacemaker would not make n2 the primary: vip failed there.\n"
		"Run:\n"
		"    crm_resource --cleanup --resource vip --node n2\n");
	assert_string_equal(after(VOUCH_E_STATE, "alpha is off"),
			    "Nothing was changed.\nalpha is off.\n");
}

static void each_form_of_advice_yields_its_command_and_node(void **state)
{
	static const char *const cases[][3] = {
		{ "n1 is off. On n2, run: vouch rejoin", "vouch rejoin", "n2" },
		{ "To resume, on n2, run: vouch rejoin", "vouch rejoin", "n2" },
		{ "To resume, run on n2: vouch rejoin", "vouch rejoin", "n2" },
		{ "To resume, run on this node: vouch join", "vouch join", "" },
		{ "On the primary, run: vouch adopt", "vouch adopt", "" },
		{ "If it is down on n1, run: vouch check", "vouch check", "" },
		{ "Pacemaker does not run on n2: it is off", "", "" },
		{ "Run on n2. The cause is: a full disk", "", "" },
	};
	struct vouch_error error = { 0 };
	struct vouch_summary summary;

	(void)state;
	fresh();
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		(void)vouch__error_set(&error, VOUCH_E_STATE, "%s",
				       cases[i][0]);
		vouch__call_failed(&cli.call, &error, &summary);
		assert_string_equal(summary.command.text, cases[i][1]);
		assert_string_equal(summary.command.node, cases[i][2]);
	}
}

/* It is for whoever reads the proof, and in the JSON. */
static void an_invariant_is_no_part_of_the_sentence(void **state)
{
	struct vouch_error error = { 0 };
	struct vouch_summary summary;

	(void)state;
	fresh();
	vouch__call_unchanged(&cli.call, "%s", "");
	assert_string_equal(after(VOUCH_E_STATE, "n1 may be writing (P6-A1). "
						 "Switch it off"),
			    "Nothing was changed.\nn1 may be writing.\nSwitch "
			    "it off.\n");
	(void)vouch__error_set(&error, VOUCH_E_STATE,
			       "P6-S1: it lacks a commit");
	vouch__call_failed(&cli.call, &error, &summary);
	assert_string_equal(summary.situation, "nothing-changed");
	assert_string_equal(summary.sentences[1].text, "It lacks a commit.");
	assert_string_equal(summary.sentences[1].from, "P6-S1");
}

/* Half a command is worse than none; half a reason is not. */
static void what_is_too_long_loses_its_command(void **state)
{
	char message[600];
	struct vouch_error error = { 0 };
	struct vouch_summary summary;

	(void)state;
	fresh();
	vouch__call_unchanged(&cli.call, "%s", "");
	memset(message, 'x', sizeof(message));
	memcpy(message, "It is so. To stop it, run: rm ", 30);
	message[sizeof(message) - 1] = '\0';
	(void)vouch__error_set(&error, VOUCH_E_STATE, "%s", message);
	vouch__call_failed(&cli.call, &error, &summary);
	assert_string_equal(summary.command.text, "");
	assert_string_equal(summary.sentences[1].text, "It is so.");
	assert_int_equal(summary.count, 2);
	for (size_t i = 5; i < sizeof(message) - 1; i += 6)
		message[i] = ' ';
	memcpy(message, "xxxxx xxx xxxx xxx xxxxx xxxxx", 30);
	(void)vouch__error_set(&error, VOUCH_E_STATE, "%s", message);
	vouch__call_failed(&cli.call, &error, &summary);
	assert_int_equal(summary.count, 3);
}

static void a_contract_is_described(void **state)
{
	struct vouch_terms terms = { .method = VOUCH_METHOD_ANY };
	char text[VOUCH_PHRASE_SIZE];

	(void)state;
	assert_true(vouch__terms_add(&terms, "n2"));
	vouch__terms_phrase(&terms, text);
	assert_string_equal(text, "no standby");
	terms.k = 1;
	vouch__terms_phrase(&terms, text);
	assert_string_equal(text, "one standby (n2)");
	assert_true(vouch__terms_add(&terms, "n3"));
	vouch__terms_phrase(&terms, text);
	assert_string_equal(text, "one standby (n2 or n3)");
	terms.k = 2;
	vouch__terms_phrase(&terms, text);
	assert_string_equal(text, "2 standbys (n2 and n3)");
	assert_true(vouch__terms_add(&terms, "n4"));
	vouch__terms_phrase(&terms, text);
	assert_string_equal(text, "2 standbys (of n2, n3 and n4)");
	while (terms.member_count < VOUCH_NODES_MAX)
		assert_true(
			vouch__terms_add(&terms, "a-node-with-a-long-name"));
	vouch__terms_phrase(&terms, text);
	assert_string_equal(text, "2 standbys (of 64 nodes)");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(what_is_so_comes_first_and_the_command_last),
		cmocka_unit_test(a_library_s_messages_become_sentences),
		cmocka_unit_test(
			each_form_of_advice_yields_its_command_and_node),
		cmocka_unit_test(an_invariant_is_no_part_of_the_sentence),
		cmocka_unit_test(what_is_too_long_loses_its_command),
		cmocka_unit_test(a_contract_is_described),
	};

	return cmocka_run_group_tests_name("answer", tests, NULL, NULL);
}
