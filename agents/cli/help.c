/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Writes --help from the tables. */
#include <ctype.h>

#include "agents/cli/command_table.h"

enum { WIDTH = 80, INDENT = 22 };

/* Wraps one line of text at WIDTH, each further line behind so many blanks. The
 * output is at column `indent` already. Returns the end of that line. */
static const char *line_write(const char *text, size_t indent, FILE *out)
{
	size_t column = indent;

	while (*text && *text != '\n') {
		size_t length = strcspn(text, " \n");

		if (column > indent && column + 1 + length > WIDTH) {
			(void)fprintf(out, "\n%*s", (int)indent, "");
			column = indent;
		} else if (column > indent) {
			(void)fputc(' ', out);
			column++;
		}
		column += (size_t)fprintf(out, "%.*s", (int)length, text);
		text += length;
		if (*text == ' ')
			text++;
	}
	(void)fputc('\n', out);
	return text;
}

/* Writes paragraphs and lists. */
static void text_write(const char *text, FILE *out)
{
	static const char bullet[] = "  - ";

	do {
		if (vouch__starts_with(text, "- ")) {
			(void)fputs(bullet, out);
			text = line_write(text + 2, strlen(bullet), out);
		} else {
			text = line_write(text, 0, out);
		}
	} while (*text++ == '\n');
}

/* "  HEAD   TEXT", or TEXT below where HEAD is long. */
static void row_write(const char *head, const char *text, FILE *out)
{
	(void)fprintf(out, "  %-*s", INDENT - 2, head);
	if (strlen(head) > INDENT - 4)
		(void)fprintf(out, "\n%*s", INDENT, "");
	(void)line_write(text, INDENT, out);
}

static void option_write(const struct cli_option *option, int with_more,
			 FILE *out)
{
	const char *value = option->value ? option->value : "";
	char head[128], text[1024];
	int is_optional = value[0] == '[';

	VOUCH_PRINT(head, "%s%.1s%s--%s%s%s%s", option->letter ? "-" : "",
		    &option->letter, option->letter ? ", " : "", option->name,
		    is_optional ? "[=" : "",
		    value[0] && !is_optional ? "=" : "", value + is_optional);
	VOUCH_PRINT(text, "%s%s%s", option->help,
		    with_more && option->more ? ". " : "",
		    with_more && option->more ? option->more : "");
	row_write(head, text, out);
}

/* The command's line as a sentence. */
static void summary_write(const char *help, FILE *out)
{
	char text[256];

	VOUCH_PRINT(text, "%s.", help);
	text[0] = (char)toupper((unsigned char)text[0]);
	text_write(text, out);
}

static void commands_write(FILE *out)
{
	const struct cli_command *command;
	const char *group = "";

	for (command = cli_commands; command->name; command++) {
		char head[128];

		if (strcmp(command->group, group) != 0)
			(void)fprintf(out, "\n%s:\n", command->group);
		group = command->group;
		VOUCH_PRINT(head, "%s%s%s", command->name,
			    command->arguments ? " " : "",
			    command->arguments ? command->arguments : "");
		row_write(head, command->help, out);
	}
}

void cli_help(FILE *out)
{
	const struct cli_option *option;

	(void)fputs("usage: vouch [OPTIONS] COMMAND [ARGUMENT]\n\n", out);
	text_write(
		"vouch manages PostgreSQL failover under Pacemaker. It "
		"promotes a standby only if it can prove that no acknowledged "
		"commit is lost and that no other node accepts writes.",
		out);
	(void)fputs("\nTo see the state of the cluster and what to do next, "
		    "run:\n\n"
		    "    vouch status\n",
		    out);
	commands_write(out);
	(void)fputs("\nOptions for all commands:\n", out);
	for (option = cli_table; option->name; option++) {
		if (strcmp(option->commands, "every") == 0)
			option_write(option, 0, out);
	}
	(void)fputc('\n', out);
	text_write("'vouch COMMAND --help' describes a command, its options "
		   "and its exit codes.\n\n"
		   "Exit codes: 0 success, 1 vetoed or refused, 2 usage error, "
		   "3 could not decide or could not finish. Code 3 never "
		   "permits a promotion.",
		   out);
}

void cli_help_command(const struct cli_command *command, FILE *out)
{
	const struct cli_option *option;

	(void)fprintf(out, "usage: vouch %s%s%s [OPTIONS]\n\n", command->name,
		      command->arguments ? " " : "",
		      command->arguments ? command->arguments : "");
	summary_write(command->help, out);
	(void)fputc('\n', out);
	text_write(command->more, out);
	(void)fputs("\nOptions:\n\n", out);
	for (option = cli_table; option->name; option++) {
		if (cli_option_find(option->name, command->name) == option)
			option_write(option,
				     strcmp(option->commands, "every") != 0,
				     out);
	}
	(void)fprintf(out, "\nExample:\n\n    %s\n", command->example);
	(void)fprintf(out, "\nExit codes:\n\n    0  %s\n", command->yes);
	if (command->no)
		(void)fprintf(out, "    1  %s\n", command->no);
	(void)fputs("    2  usage error; nothing was changed\n"
		    "    3  could not decide or could not finish; never "
		    "permits a promotion\n",
		    out);
}
