/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "agents/cli/command_table.h"
#include "common/program.h"
#include "log/log.h"

enum { EARLIER_MS = 120000, PAUSE_MS = 50 };

/* The other commands may be urgent, and must not wait. */
static int runs_tools(const char *command)
{
	return vouch__is_one_of(command,
				VOUCH_LIST("setup", "join", "rejoin", "leave",
					   "upgrade-postgresql", "accept-loss",
					   "bootstrap"));
}

/* The locks of a killed command are free before its programs have exited. */
static enum cli_status earlier_command_await(struct cli *cli)
{
	const struct vouch_deadline deadline = vouch__deadline_in(EARLIER_MS);
	struct vouch_error error = { 0 };
	pid_t reaper;

	while ((reaper = vouch__reaper_find_abandoned()) != 0)
		if (!vouch__wait(deadline, PAUSE_MS)) {
			(void)vouch__error_set(
				&error, VOUCH_E_BUSY,
				"process %d is still terminating the programs "
				"of an interrupted command. Run this command "
				"again when that process has exited",
				(int)reaper);
			return cli_fail(cli, &error);
		}
	return CLI_DONE;
}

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
	if (runs_tools(command->name))
		decision = earlier_command_await(&cli);
	if (decision == CLI_DONE)
		decision =
			command->run(&cli, argc - first - 1, argv + first + 1);
	/* An answer that nobody could read was not given. */
	if ((fflush(stdout) != 0 || ferror(stdout)) &&
	    decision == CLI_DONE)
		decision = CLI_FAILED;
	return (int)decision;
}
