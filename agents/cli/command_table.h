/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The tables of the commands, and of the options with the commands that take
 * them. --help, the parser, the shell completion and the man pages' lists come
 * from these two tables; contrib/man/generate reads command_table.c as it is
 * written.
 */
#ifndef VOUCH_AGENTS_CLI_COMMAND_TABLE_H
#define VOUCH_AGENTS_CLI_COMMAND_TABLE_H

#include "agents/cli/cli.h"

struct cli_command {
	const char *name;
	/* Its heading in --help and vouch(8). A group's rows are adjacent.
	 * NULL: the command is not listed. */
	const char *group;
	cli_run *run;
	const char *arguments; /* NULL: it takes none */
	const char *help;      /* one line */
	/* For its own --help. An empty line separates paragraphs, and a line
	 * that begins with "- " is a list item. */
	const char *more;
	const char *example;
	const char *yes; /* the meaning of exit code 0 */
	const char *no;	 /* ... and 1; NULL: it never ends so */
	int only_looks;	 /* it changes nothing, so an error leaves nothing */
};

struct cli_option;

/* Checks an option's value, and stores it in the option's field, if there is
 * one. CLI_USAGE means that a message was written. */
typedef enum cli_status
cli_take(struct cli *cli, const struct cli_option *option, const char *value);

cli_take take_flag, take_text, take_cluster, take_call, take_output_as,
	take_discard;

struct cli_option {
	const char *name;
	char letter;	   /* -q is --quiet */
	const char *value; /* NULL: it takes none; "[...]": may be left out */
	/* The commands that take it, with blanks between; or "every". The name
	 * vouch-promote puts the row into that program's man page. Where an
	 * option has several rows, a command's is the first that has it. */
	const char *commands;
	const char *help; /* one line */
	const char *more; /* further sentences; NULL: that is all */
	cli_take *take;
	size_t field;
};

/* Both end with a row without a name. */
extern const struct cli_command cli_commands[];
extern const struct cli_option cli_table[];

const struct cli_command *cli_command_find(const char *name);
/* The option's row for this command; NULL: the command does not take it. */
const struct cli_option *cli_option_find(const char *name, const char *command);

/* --help of vouch, and of one command. */
void cli_help(FILE *out);
void cli_help_command(const struct cli_command *command, FILE *out);

#endif
