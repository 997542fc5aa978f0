/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The arguments and the output of vouch switchover, restart and reload. */
#include "agents/cli/cli.h"
#include "commands/commands.h"

/* Programs get the result on standard output after an error too. */
static void json_print(struct cli *cli, enum vouch_error_code code,
		       const struct vouch_error *error)
{
	struct vouch_call *call = &cli->call;

	if (code != VOUCH_OK)
		vouch__call_failed(call, error, &call->summary);
	vouch__call_complete(call);
	cli_failed_hooks_add(call);
	(void)puts(json_object_to_json_string_ext(call->result,
						  JSON_C_TO_STRING_PRETTY));
	json_object_put(call->result);
	call->result = NULL;
}

enum cli_status cmd_switchover(struct cli *cli, int argc, char **argv)
{
	struct vouch_error error = { 0 };
	enum vouch_error_code code;

	if (argc != 1)
		return cli_misuse(
			"usage: vouch switchover NODE (NODE is the standby "
			"to promote)\n");
	CLI_TRY(site_holder_configure(cli, NULL));
	code = vouch__switchover(&cli->call, argv[0], &error);
	if (cli->json)
		json_print(cli, code, &error);
	return cli->json && code == VOUCH_OK
		       ? CLI_DONE
		       : cli_steps_finish(cli, code, &error);
}

enum cli_status cmd_restart(struct cli *cli, int argc, char **argv)
{
	struct vouch_error error = { 0 };

	CLI_TRY(site_holder_configure(
		cli, "To restart the servers of this site, run: crm_resource "
		     "--restart --resource"));
	return cli_steps_finish(
		cli, vouch__restart(&cli->call, argv, (size_t)argc, &error),
		&error);
}

enum cli_status cmd_reload(struct cli *cli, int argc, char **argv)
{
	struct vouch_error error = { 0 };
	enum vouch_error_code code;

	(void)argv;
	if (argc != 0)
		return cli_misuse("usage: vouch reload\n");
	CLI_TRY(cli_configure(cli));
	code = vouch__reload(&cli->call, cli->json ? NULL : stdout, &error);
	if (cli->json)
		json_print(cli, code, &error);
	return cli->json && code == VOUCH_OK ? CLI_DONE
					     : cli_finish(cli, code, &error);
}
