/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Reads the command line by the table of options, and checks each value. */
#include <getopt.h>

#include "agents/cli/command_table.h"
#include "build_commit.h"
#include "engines/postgresql/inventory/inventory.h"

/* --- the values --- */

static const char *const formats[] = { [CLI_TEXT] = "text",
				       [CLI_JSON] = "json",
				       [CLI_XML] = "xml",
				       [CLI_HTML] = "html" };

enum cli_status take_flag(struct cli *cli, const struct cli_option *option,
			  const char *value)
{
	(void)value;
	*(int *)((char *)cli + option->field) = 1;
	return CLI_DONE;
}

/* A value that may be left out is then "". */
enum cli_status take_text(struct cli *cli, const struct cli_option *option,
			  const char *value)
{
	*(const char **)((char *)cli + option->field) = value ? value : "";
	return CLI_DONE;
}

enum cli_status take_cluster(struct cli *cli, const struct cli_option *option,
			     const char *value)
{
	struct vouch_error error = { 0 };

	(void)option;
	if (vouch__manager_check(value, &error) != VOUCH_OK)
		return cli_usage(cli, error.text, "");
	cli->manager = value;
	return CLI_DONE;
}

/* The library checks the options that its public functions take as well. */
enum cli_status take_call(struct cli *cli, const struct cli_option *option,
			  const char *value)
{
	struct vouch_error error = { 0 };

	return vouch__call_option(&cli->call, option->name, value, &error) ==
			       VOUCH_OK
		       ? CLI_DONE
		       : cli_usage(cli, error.text, "");
}

enum cli_status take_output_as(struct cli *cli, const struct cli_option *option,
			       const char *value)
{
	(void)option;
	for (size_t i = 0; i < VOUCH_COUNT(formats); i++) {
		if (strcmp(value, formats[i]) != 0)
			continue;
		cli->format = (enum cli_format)i;
		cli->json = cli->format == CLI_JSON;
		return CLI_DONE;
	}
	return cli_usage(cli,
			 "--output-as must be text, json, xml or html, but is",
			 value);
}

static int is_item_kind(const char *word, size_t length)
{
#define KIND(code, name, noun) name,
	static const char *const kinds[] = { VOUCH_ITEM_KINDS(KIND) };
#undef KIND

	for (size_t i = 0; i < sizeof(kinds) / sizeof(kinds[0]); i++)
		if (strlen(kinds[i]) == length &&
		    strncmp(kinds[i], word, length) == 0)
			return 1;
	return 0;
}

enum cli_status take_discard(struct cli *cli, const struct cli_option *option,
			     const char *value)
{
	const char *word = value;

	(void)option;
	if (cli->call.discard)
		return cli_usage(cli,
				 "--discard may be given only once; separate "
				 "the kinds with commas",
				 "");
	do {
		const size_t length = strcspn(word, ",");

		if (!is_item_kind(word, length))
			return cli_usage(
				cli,
				"--discard must list kinds of data that the "
				"plan names, such as unlogged-tables, but is",
				value);
		word += length;
	} while (*word++ == ',');
	cli->call.discard = value;
	return CLI_DONE;
}

/* --- the command line --- */

enum { OPTIONS_MAX = CLI_ROWS_MAX, FIRST_VALUE = 256 };

/* What getopt wants; an option's value is the number of its first row. */
struct readable {
	struct option options[OPTIONS_MAX + 1];
	char letters[2 * OPTIONS_MAX + 2];
};

static int argument_of(const struct cli_option *option)
{
	if (!option->value)
		return no_argument;
	return option->value[0] == '[' ? optional_argument : required_argument;
}

static int first_row(const char *name)
{
	int row = 0;

	while (strcmp(cli_table[row].name, name) != 0)
		row++;
	return row;
}

static void readable_fill(struct readable *readable)
{
	size_t count = 0, letters = 0;

	readable->letters[letters++] = ':';
	for (int row = 0; cli_table[row].name && count < OPTIONS_MAX; row++) {
		const struct cli_option *option = &cli_table[row];

		if (first_row(option->name) != row)
			continue;
		readable->options[count++] =
			(struct option){ option->name, argument_of(option),
					 NULL, FIRST_VALUE + row };
		if (option->letter)
			readable->letters[letters++] = option->letter;
	}
}

static int row_of(int read)
{
	for (int row = 0; read < FIRST_VALUE && cli_table[row].name; row++) {
		if (cli_table[row].letter == read)
			return row;
	}
	return read - FIRST_VALUE;
}

/* Replaces getopt's error message, which would print the argument unescaped. */
static enum cli_status refuse(const struct cli *cli, int read,
			      const char *typed)
{
	char letter[] = { '-', (char)optopt, '\0' };
	int is_short = optopt > 0 && optopt < FIRST_VALUE;

	return cli_misuse("%s: '%s' %s; see '%s --help'\n", cli->program,
			  VOUCH_HARMLESS(is_short ? letter : typed),
			  read == ':' ? "requires a value"
				      : "is not a valid option",
			  cli->program);
}

/* --help is about the command beside it, on whichever side. */
static void help_print(int argc, char **argv, const struct readable *readable)
{
	const struct cli_command *command = NULL;

	while (getopt_long(argc, argv, readable->letters, readable->options,
			   NULL) != -1)
		;
	if (optind < argc)
		command = cli_command_find(argv[optind]);
	if (command)
		cli_help_command(command, stdout);
	else
		cli_help(stdout);
}

/* 'vouch leave --node' has no name behind it. No node's name begins with a
 * hyphen, so an option that getopt took for one is given back. */
static int bare_node_take(struct cli *cli, int read, char **argv)
{
	const int node = FIRST_VALUE + first_row("node");

	if (read == node && optarg == argv[optind - 1] && optarg[0] == '-')
		optind--;
	else if (read != ':' || optopt != node)
		return 0;
	cli->has_bare_node = 1;
	return 1;
}

enum cli_status cli_options(struct cli *cli, int argc, char **argv, int *first,
			    int *done)
{
	struct readable readable = { 0 };
	enum cli_status decision = CLI_DONE;
	int read;

	*done = 0;
	cli->call.reason = "";
	cli->call.timeout_ms = VOUCH_CALL_TIMEOUT_MS;
	opterr = 0;
	readable_fill(&readable);
	while (decision == CLI_DONE &&
	       (read = getopt_long(argc, argv, readable.letters,
				   readable.options, NULL)) != -1) {
		const struct cli_option *option;

		if (bare_node_take(cli, read, argv))
			continue;
		if (read == '?' || read == ':')
			return refuse(cli, read, argv[optind - 1]);
		option = &cli_table[row_of(read)];
		*done = !option->take;
		if (*done && option->letter == 'h')
			help_print(argc, argv, &readable);
		else if (*done)
			(void)printf("%s %s%s\n", cli->program, vouch_version(),
				     VOUCH_COMMIT_SUFFIX);
		if (*done)
			return CLI_DONE;
		cli->given[row_of(read)] = 1;
		decision = option->take(cli, option, optarg);
	}
	*first = optind;
	return decision;
}

static void refusal_print(const struct cli *cli, const char *name)
{
	const struct cli_command *taker;
	const char *before = "It is an option of:";

	(void)fprintf(stderr, "%s: this command has no option --%s. ",
		      cli->program, name);
	for (taker = cli_commands; taker->name; taker++) {
		if (!taker->group || !cli_option_find(name, taker->name))
			continue;
		(void)fprintf(stderr, "%s %s", before, taker->name);
		before = ",";
	}
	(void)fputc('\n', stderr);
}

/* A program that asks for a format reads it, and text would mislead it. */
static int format_fits(const struct cli *cli, const char *command)
{
	const char *format = formats[cli->format];
	const char *values = cli_option_find("output-as", command)->value;

	if (cli->format == CLI_TEXT || strstr(values, format))
		return 1;
	if (strcmp(values, "text") == 0)
		(void)fprintf(
			stderr,
			"%s: this command prints only text; omit --output-as\n",
			cli->program);
	else
		(void)fprintf(stderr,
			      "%s: this command prints only text or json. "
			      "--output-as=%s is available for check, explain, "
			      "decide and what-if\n",
			      cli->program, format);
	return 0;
}

/* An option that a command does not take must not be lost on it in silence. */
int cli_options_fit(const struct cli *cli, const char *command)
{
	if (cli->has_bare_node && strcmp(command, "leave") != 0) {
		(void)cli_usage(cli, "'--node' requires a value", "");
		return 0;
	}
	for (int row = 0; cli_table[row].name; row++) {
		const char *name = cli_table[row].name;

		if (!cli->given[row] || cli_option_find(name, command))
			continue;
		/* An empty reason is none. */
		if (strcmp(name, "reason") == 0 && cli->call.reason[0] == '\0')
			continue;
		refusal_print(cli, name);
		return 0;
	}
	return format_fits(cli, command);
}
