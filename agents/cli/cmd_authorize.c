/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The arguments and the output of vouch authorize and vouch assert-down. */
#include "agents/cli/cli.h"
#include "commands/commands.h"

static enum cli_status reason_ask(const struct cli *cli, const char *what,
				  int argc, char **argv)
{
	(void)fprintf(stderr,
		      "Nothing was changed.\n"
		      "This command needs a reason, which is recorded. Replace "
		      "TEXT, and run:\n"
		      "    vouch %s",
		      what);
	for (int i = 0; i < argc; i++)
		(void)fprintf(stderr, " %s", VOUCH_HARMLESS(argv[i]));
	return cli_misuse("%s --reason=TEXT\n", cli->fenced ? " --fenced" : "");
}

static enum cli_status arguments_check(const struct cli *cli, const char *what,
				       int argc, char **argv)
{
	if (argc < 1 || argc > (cli->fenced ? VOUCH_NODES_MAX : 1))
		return cli_misuse("usage: vouch %s NODE --reason=TEXT, or "
				  "vouch %s --revoke NODE\n",
				  what, what);
	if (cli->call.reason[0] == '\0')
		return cli->revoke ? CLI_DONE
				   : reason_ask(cli, what, argc, argv);
	if (!vouch__word_reason_is_valid(cli->call.reason))
		return cli_misuse(
			"Nothing was changed.\nThe reason must be "
			"readable text, without control characters.\n");
	return CLI_DONE;
}

static enum cli_status run(struct cli *cli, enum vouch_word_kind kind, int argc,
			   char **argv)
{
	const struct vouch_config *config = &cli->call.config;
	struct vouch_override_options options = { .kind = kind,
						  .revoke = cli->revoke };
	struct vouch_error error = { 0 };
	enum cli_status status;

	CLI_TRY(arguments_check(cli, vouch__override_name(kind), argc, argv));
	CLI_TRY(cli_configure(cli));
	options.node = vouch__call_node(&cli->call, argv[0]);
	if (vouch__override(&cli->call, &options, &error) != VOUCH_OK)
		return cli_fail(cli, &error);
	if (cli->quiet)
		return CLI_DONE;
	status = cli_finish(cli, VOUCH_OK, &error);
	if (cli->revoke)
		return status;
	(void)printf("\nTo revoke this, run: vouch %s --revoke %s\n",
		     vouch__override_name(kind), options.node);
	if (kind == VOUCH_WORD_AUTHORIZE &&
	    config->authorization != VOUCH_AUTHORIZATION_OPERATOR)
		(void)printf("%s does not need authorizations, because it is "
			     "configured with authorization=pacemaker.\n",
			     config->name);
	return status;
}

enum cli_status cmd_authorize(struct cli *cli, int argc, char **argv)
{
	return run(cli, VOUCH_WORD_AUTHORIZE, argc, argv);
}

enum cli_status cmd_assert_down(struct cli *cli, int argc, char **argv)
{
	const char *nodes[VOUCH_NODES_MAX];
	struct vouch_error error = { 0 };

	if (cli->fenced && cli->revoke)
		return cli_usage(cli, "--fenced cannot be revoked", "");
	if (!cli->fenced && (cli->call.dry_run || cli->call.yes))
		return cli_usage(cli,
				 "assert-down takes --dry-run and --yes only "
				 "with --fenced",
				 "");
	if (!cli->fenced)
		return run(cli, VOUCH_WORD_ASSERT_DOWN, argc, argv);
	CLI_TRY(arguments_check(cli, "assert-down", argc, argv));
	CLI_TRY(cli_configure(cli));
	for (int i = 0; i < argc; i++)
		nodes[i] = vouch__call_node(&cli->call, argv[i]);
	return cli_steps_finish(
		cli,
		vouch__declare_down(&cli->call, nodes, (size_t)argc, &error),
		&error);
}
