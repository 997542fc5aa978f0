/* SPDX-License-Identifier: GPL-2.0-or-later */
/* vouch start, stop, demote, monitor and report do the resource agent's work
 * where no cluster manager runs that agent. */
#include <signal.h>

#include "agents/cli/cli.h"
#include "api/database.h"
#include "common/privilege.h"
#include "engines/postgresql/server/process.h"
#include "log/log.h"
#include "records/peers/file_report.h"

enum { REPORT_MS = 8000 };

static enum cli_status failure_write(const struct cli *cli, const char *action,
				     const struct vouch_error *error)
{
	const char *name = cli->call.config.name;

	vouch__log_blackbox_write();
	if (cli->json) {
		(void)cli_fail(cli, error);
		return error->code == VOUCH_E_STATE ? CLI_USAGE : CLI_FAILED;
	}
	if (error->code != VOUCH_E_STATE) {
		(void)fprintf(stderr,
			      "vouch: 'vouch %s' failed. If no reason is "
			      "printed above, run: journalctl -t "
			      "vouch-postgresql\n",
			      action);
		return CLI_FAILED;
	}
	return cli_misuse(
		"vouch: Pacemaker manages the servers of %s, so 'vouch "
		"%s' is not available. See switchover-and-maintenance.md "
		"in the manual.\n"
		"The command requires the line manager=none "
		"in " VOUCH_SYSCONFDIR "/%s.conf.\n",
		name, action, name);
}

/* This is the main process of vouch-server@.service. */
static enum cli_status crash_await(struct cli *cli)
{
	struct vouch_error error = { 0 };

	CLI_TRY(cli_configure(cli));
	if (vouch__privilege_drop(&cli->call.config, &error) != VOUCH_OK)
		return cli_fail(cli, &error);
	vouch__pg_crash_await(&cli->call.config);
	(void)printf("%s: PostgreSQL has crashed\n", cli->call.config.node);
	return CLI_REFUSED;
}

enum cli_status cmd_server(struct cli *cli, int argc, char **argv)
{
	const char *action = cli->command;
	const int has_text = !cli->quiet && !cli->json;
	struct vouch_error error = { 0 };
	const char *role;

	(void)argv;
	if (argc != 0)
		return cli_misuse("usage: vouch %s\n", action);
	if (cli->until_crash) /* only vouch monitor has that option */
		return crash_await(cli);
	vouch__log_open("vouch-postgresql");
	(void)signal(SIGCHLD, SIG_DFL);
	CLI_TRY(cli_configure(cli));
	if (strcmp(action, "demote") == 0 &&
	    strcmp(cli->call.configured_manager, "none") == 0)
		vouch__log_blackbox(&cli->call.config);
	if (vouch__server_act(&cli->call, action, &role, &error) != VOUCH_OK)
		return failure_write(cli, action, &error);
	if (cli->json)
		(void)cli_finish(cli, VOUCH_OK, &error);
	json_object_put(cli->call.result);
	if (has_text)
		(void)printf("%s: %s\n", cli->call.config.node, role);
	if (has_text && strcmp(action, "start") == 0)
		(void)printf("A server always starts as a standby. To promote "
			     "the last primary again, run on that node: vouch "
			     "promote\n");
	return strcmp(action, "monitor") == 0 && strcmp(role, "stopped") == 0
		       ? CLI_REFUSED
		       : CLI_DONE;
}

enum cli_status cmd_report(struct cli *cli, int argc, char **argv)
{
	const struct vouch_config *config = &cli->call.config;
	struct vouch_error error = { 0 };

	(void)argv;
	if (argc != 0)
		return cli_misuse("usage: vouch report\n");
	CLI_TRY(cli_configure(cli));
	if (vouch__privilege_drop(config, &error) != VOUCH_OK ||
	    vouch__file_report_print(config, vouch__deadline_in(REPORT_MS), stdout, &error) != VOUCH_OK)
		return cli_fail(cli, &error);
	return CLI_DONE;
}
