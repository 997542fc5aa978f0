/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The arguments of vouch site. */
#include "agents/cli/cli.h"
#include "commands/site/site.h"

enum cli_status site_holder_configure(struct cli *cli, const char *instead)
{
	struct vouch_error error = { 0 };

	CLI_TRY(cli_configure(cli));
	if (vouch__primary_site_check(&cli->call, instead, &error) == VOUCH_OK)
		return CLI_DONE;
	return cli_finish(cli, error.code, &error);
}

enum cli_status cmd_site(struct cli *cli, int argc, char **argv)
{
	const int tends =
		argc == 1 && strcmp(argv[0], "tend") == 0 && !cli->call.dry_run;
	struct vouch_error error = { 0 };
	enum vouch_error_code code;
	enum cli_status status;

	if (argc >= 2 && strcmp(argv[0], "add") == 0)
		return site_add(cli, argc - 1, argv + 1);
	if (!tends && (argc != 2 || !vouch__site_has_verb(argv[0])))
		return cli_usage(
			cli,
			"site takes: add SITE NODE=ADDRESS ..., move SITE, "
			"seal FILE, take FILE, lost SITE, remove SITE or "
			"forget SITE",
			"");
	CLI_TRY(cli_configure(cli));
	code = vouch__site(&cli->call, argv[0], argv[1], &error);
	if (tends && code == VOUCH_OK)
		return CLI_DONE;
	status = cli_steps_finish(cli, code, &error);
	return code == VOUCH_E_BUSY || code == VOUCH_E_CONFLICT ? CLI_REFUSED
								: status;
}
