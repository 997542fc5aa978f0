/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The arguments and the output of vouch accept-loss, vouch bootstrap and vouch
 * upgrade-postgresql, which all begin a new history. vouch rejoin
 * brings a node back into the present one. */
#include "agents/cli/cli.h"
#include "commands/commands.h"

typedef enum vouch_error_code
command_function(struct vouch_call *, const char *, struct vouch_error *);

/* A command that has changed something was not refused. */
static enum cli_status run(struct cli *cli, command_function *command,
			   const char *argument)
{
	struct vouch_error error = { 0 };
	enum cli_status status;
	enum vouch_error_code code;

	CLI_TRY(site_holder_configure(cli, NULL));
	code = command(&cli->call, argument, &error);
	status = cli_steps_finish(cli, code, &error);
	if (code != VOUCH_OK && cli->call.has_changed)
		return CLI_FAILED;
	return code == VOUCH_E_BUSY || code == VOUCH_E_CONFLICT ? CLI_REFUSED
								: status;
}

enum cli_status cmd_new_history(struct cli *cli, int argc, char **argv)
{
	(void)argv;
	if (argc != 0)
		return cli_misuse("vouch: this command takes no argument. Run "
				  "it on the node "
				  "whose data you want to keep\n");
	return run(cli, vouch__new_history_begin,
		   strcmp(cli->command, "bootstrap") == 0
			   ? "vouch bootstrap"
			   : "vouch accept-loss");
}

enum cli_status cmd_upgrade_postgresql(struct cli *cli, int argc, char **argv)
{
	const char *argument = argc == 1 ? argv[0] : "";
	const int is_version =
		strlen(argument) == 2 && strspn(argument, "0123456789") == 2;

	if (!is_version && strcmp(argument, "back") != 0 &&
	    strcmp(argument, "accept") != 0)
		return cli_misuse(
			"vouch: upgrade-postgresql takes a major version, "
			"'back' or 'accept'. For example: vouch "
			"upgrade-postgresql 17\n");
	return run(cli, vouch__upgrade_postgresql, argument);
}

/* --- vouch rejoin --- */

static void report_print(const struct cli *cli,
			 const struct vouch_rejoin_result *result)
{
	const size_t lacking = result->tables_without_rows;

	(void)printf(
		"\nThe commits that only %s had are listed in %s/report.txt\n",
		cli->call.config.node, VOUCH_HARMLESS(result->report));
	if (lacking > 0)
		(void)printf("The rows of %zu table%s are only in the saved "
			     "WAL files. The report gives the reason.\n",
			     lacking, lacking == 1 ? "" : "s");
}

enum cli_status cmd_rejoin(struct cli *cli, int argc, char **argv)
{
	const struct vouch_rejoin_options options = { .method = cli->method,
						      .keep = cli->keep,
						      .report = cli->report };
	struct vouch_rejoin_result result;
	struct vouch_error error = { 0 };
	enum vouch_error_code code;
	enum cli_status status = CLI_DONE;

	(void)argv;
	if (argc != 0)
		return cli_misuse(
			"vouch: rejoin takes no node name; run it on the "
			"node that needs to rejoin\n");
	CLI_TRY(cli_configure(cli));
	/* The JSON of a dry run contains the plan. */
	if (cli->json && cli->call.dry_run)
		cli->call.plan = NULL;
	code = vouch__rejoin(&cli->call, &options, &result, &error);
	if (cli->call.result) {
		status = cli_finish(cli, VOUCH_OK, &error);
		if (!cli->json && result.report[0] != '\0')
			report_print(cli, &result);
	}
	if (code != VOUCH_OK)
		status = cli_fail(cli, &error);
	return code == VOUCH_E_STATE || code == VOUCH_E_BUSY ? CLI_REFUSED
							     : status;
}
