/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "agents/cli/command_table.h"
#include "common/program.h"
#include "log/log.h"

int main(int argc, char **argv)
{
	struct cli cli = { .program = "vouch" };
	const struct cli_command *command;
	enum cli_status decision;
	int first, done;

	vouch__log_open("vouch");
	vouch__environment_tidy();
	vouch__environment_bound_lookups();
	decision = cli_options(&cli, argc, argv, &first, &done);
	if (decision != CLI_DONE || done)
		return (int)decision;
	if (first >= argc) {
		cli_help(stderr);
		return CLI_USAGE;
	}
	command = cli_command_find(argv[first]);
	if (!command || !command->run)
		return cli_misuse(
			"vouch: unknown command '%s'; see 'vouch --help'\n",
			VOUCH_HARMLESS(argv[first]));
	if (!cli_options_fit(&cli, command->name))
		return CLI_USAGE;
	cli.command = command->name;
	cli.only_looks = command->only_looks;
	cli_channels_open(&cli);
	decision = command->run(&cli, argc - first - 1, argv + first + 1);
	/* An answer that nobody could read was not given. */
	if ((fflush(stdout) != 0 || ferror(stdout)) &&
	    decision == CLI_DONE)
		decision = CLI_FAILED;
	return (int)decision;
}
