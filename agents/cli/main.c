/* SPDX-License-Identifier: GPL-2.0-or-later */
#include <stdio.h>
#include <string.h>

#include "agents/cli/command_table.h"
#include "log/system_log.h"

/* What each is, and takes: command_table.c. */
struct command {
	const char *name;
	enum vouch_decision (*run)(struct cli *, int, char **);
};

static const struct command commands[] = {
	{ "check", cmd_check },	    { "promote", cmd_promote },
	{ "adopt", cmd_adopt },	    { "status", cmd_status },
	{ "explain", cmd_explain }, { "history", cmd_history },
	{ "replay", cmd_replay },   { "decide", cmd_decide },
	{ "rules", cmd_rules },	    { "contract", cmd_contract },
	{ "rejoin", cmd_rejoin },   { "doctor", cmd_doctor },
	{ "metrics", cmd_metrics }, { "switchover", cmd_switchover },
	{ "health", cmd_health },   { "start", cmd_start },
	{ "stop", cmd_stop },	    { "demote", cmd_demote },
	{ "monitor", cmd_monitor }, { "member", cmd_member },
	{ "what-if", cmd_what_if }, { "restart", cmd_restart },
	{ "authorize", cmd_authorize },
	{ "begin-anew", cmd_begin_anew },
	{ "assert-down", cmd_assert_down },
	{ "files", cmd_files },
};

static const struct command *command_find(const char *name)
{
	size_t i;

	for (i = 0; i < sizeof(commands) / sizeof(commands[0]); i++) {
		if (strcmp(commands[i].name, name) == 0)
			return &commands[i];
	}
	return NULL;
}

int main(int argc, char **argv)
{
	struct cli cli = { .program = "vouch" };
	const struct command *command;
	enum vouch_decision decision;
	int first, done;

	vouch__log_open("vouch");
	decision = cli_options(&cli, argc, argv, &first, &done);
	if (decision != VOUCH_PERMITTED || done)
		return (int)decision;
	if (first >= argc) {
		cli_help(stderr);
		return VOUCH_USAGE;
	}
	command = command_find(argv[first]);
	if (!command) {
		(void)fprintf(stderr, "vouch: there is no command '%s'; see "
				      "'vouch --help'\n",
			      cli_harmless(argv[first]));
		return VOUCH_USAGE;
	}
	if (!cli_options_fit(&cli, command->name))
		return VOUCH_USAGE;
	cli.only_looks = cli_command_find(command->name)->only_looks;
	decision = command->run(&cli, argc - first - 1, argv + first + 1);
	/* An answer that nobody could read was not given. */
	if ((fflush(stdout) != 0 || ferror(stdout)) &&
	    decision == VOUCH_PERMITTED)
		decision = VOUCH_UNDECIDED;
	return (int)decision;
}
