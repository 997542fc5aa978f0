/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Every command with every option: what the first release accepted stays
 * accepted, what it refused stays refused (P6-O2). options-of-efbc0c6 has its
 * parser's results. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <cmocka.h>
#include <getopt.h>

#include "agents/cli/command_table.h"

/* Commands that the first release had. */
static const char once[] = " check promote adopt status explain history replay "
			   "decide rules contract rejoin doctor metrics "
			   "what-if authorize assert-down ";

static int has_word(const char *words, const char *word)
{
	char wanted[64];

	(void)snprintf(wanted, sizeof(wanted), " %s ", word);
	return strstr(words, wanted) != NULL;
}

/* Hundreds of refusals are printed on standard error. */
static int is_taken(const char *command, const char *option)
{
	char words[3][256];
	char *arguments[] = { words[0], words[1], words[2], NULL };
	struct cli cli = { .program = "vouch" };
	int first, done, taken, errors = dup(STDERR_FILENO);

	(void)snprintf(words[0], sizeof(words[0]), "vouch");
	(void)snprintf(words[1], sizeof(words[1]), "%s", command);
	(void)snprintf(words[2], sizeof(words[2]), "%s", option);
	assert_non_null(freopen("/dev/null", "w", stderr));
	optind = 0;
	taken = cli_options(&cli, 3, arguments, &first, &done) == CLI_DONE &&
		cli_options_fit(&cli, command);
	(void)fflush(stderr);
	assert_true(dup2(errors, STDERR_FILENO) >= 0);
	(void)close(errors);
	return taken;
}

static unsigned int row_compare(char *row)
{
	const char *option = strtok(row, " \n");
	const char *takers = strtok(NULL, "\n");
	const struct cli_command *command;
	unsigned int pairs = 0;
	char list[512];

	assert_non_null(takers);
	(void)snprintf(list, sizeof(list), " %s ", takers);
	for (command = cli_commands; command->name; command++) {
		int before = has_word(list, "every") ||
			     has_word(list, command->name);

		if (!has_word(once, command->name))
			continue;
		pairs++;
		/* Every command with a plan has a dry run by now. */
		before |= strcmp(option, "--dry-run") == 0 &&
			  strcmp(command->name, "contract") == 0;
		/* The command itself refuses these without --fenced. */
		before |= has_word(" --dry-run --yes ", option) &&
			  strcmp(command->name, "assert-down") == 0;
		if (is_taken(command->name, option) != before)
			fail_msg("vouch %s %s was %s once", command->name,
				 option, before ? "accepted" : "refused");
	}
	return pairs;
}

static void each_pair_is_taken_as_before(void **state)
{
	const char *top = getenv("TOP_SRCDIR");
	unsigned int pairs = 0;
	char path[4096], row[512];
	FILE *stored;

	(void)state;
	(void)snprintf(path, sizeof(path), "%s/tests/unit/options-of-efbc0c6",
		       top ? top : ".");
	stored = fopen(path, "re");
	assert_non_null(stored);
	while (fgets(row, sizeof(row), stored)) {
		if (row[0] != '#')
			pairs += row_compare(row);
	}
	(void)fclose(stored);
	assert_int_equal(pairs, 28 * 16);
}

/* A misspelt command in the table would take an option from one. */
static void each_row_names_commands(void **state)
{
	const struct cli_option *option;
	char names[512];
	char *name;

	(void)state;
	for (option = cli_table; option->name; option++) {
		(void)snprintf(names, sizeof(names), "%s", option->commands);
		for (name = strtok(names, " "); name; name = strtok(NULL, " "))
			if (strcmp(name, "every") != 0 &&
			    strcmp(name, "vouch-promote") != 0 &&
			    !cli_command_find(name))
				fail_msg("--%s: there is no command '%s'",
					 option->name, name);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(each_pair_is_taken_as_before),
		cmocka_unit_test(each_row_names_commands),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
