/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The arguments and the output of vouch contract and vouch member. */
#include "agents/cli/cli.h"
#include "commands/commands.h"
#include "diagnosis/reports.h"

static enum cli_status finish(struct cli *cli, enum vouch_error_code code,
			      const struct vouch_contract_result *result,
			      const struct vouch_error *error)
{
	char text[VOUCH_TERMS_TEXT_SIZE];

	if (code != VOUCH_OK) {
		const enum cli_status status = cli_fail(cli, error);

		return result->has_failed && (code == VOUCH_E_STATE ||
					      code == VOUCH_E_BUSY)
			       ? CLI_REFUSED
			       : status;
	}
	(void)cli_steps_finish(cli, code, error);
	if (result->is_reported && !cli->json) {
		vouch__terms_text(&result->terms, text);
		(void)printf("\ncontract %sin force: %s\n",
			     result->is_aborted	    ? "still "
			     : result->is_unchanged ? "already "
						    : "",
			     text);
	}
	return CLI_DONE;
}

/* --- vouch contract ------------------------------------------------------- */

static enum cli_status contract_show(struct cli *cli)
{
	struct vouch_error error = { 0 };

	if (vouch__contract_show(&cli->call, cli->json ? NULL : stdout,
				 cli_is_terminal(), &error) != VOUCH_OK) {
		(void)cli_fail(cli, &error);
		return CLI_FAILED;
	}
	return cli->json ? cli_finish(cli, VOUCH_OK, &error) : CLI_DONE;
}

static enum cli_status contract_set(struct cli *cli)
{
	const struct vouch_contract_options options = { .k = cli->k,
							.method = cli->method,
							.members = cli->members,
							.abort = cli->abort };
	struct vouch_contract_result result;
	struct vouch_error error = { 0 };
	const enum vouch_error_code code =
		vouch__contract_set(&cli->call, &options, &result, &error);

	return finish(cli, code, &result, &error);
}

static enum cli_status wrong(const char *what)
{
	return cli_misuse("vouch: contract: %s; see 'vouch contract --help'\n",
			  what);
}

static int has_terms(const struct cli *cli)
{
	return cli->k || cli->method || cli->members;
}

enum cli_status cmd_contract(struct cli *cli, int argc, char **argv)
{
	const char *verb = argc == 1 ? argv[0] : "";
	const int set = strcmp(verb, "set") == 0;

	if (!set && strcmp(verb, "show") != 0)
		return wrong("specify 'show' or 'set'");
	if (!set && (has_terms(cli) || cli->abort || cli->call.yes ||
		     cli->call.dry_run || cli->call.reason[0] != '\0'))
		return wrong("'show' changes nothing, and does not take these "
			     "options");
	if (set && cli->abort && has_terms(cli))
		return wrong("--abort cancels a change, and cannot be combined "
			     "with --k, --method or --members");
	if (set && !cli->abort && !cli->k)
		return wrong("'set' needs --k=NUMBER, or --abort");
	CLI_TRY(site_holder_configure(cli, NULL));
	return set ? contract_set(cli) : contract_show(cli);
}

/* --- vouch member --------------------------------------------------------- */

static enum cli_status member_usage(void)
{
	return cli_misuse("usage: vouch member add NODE[=ADDRESS]\n"
			  "       vouch member remove NODE\n"
			  "       vouch member move NODE=NEW_ADDRESS\n");
}

enum cli_status cmd_member(struct cli *cli, int argc, char **argv)
{
	struct vouch_member_options options = { .k = cli->k };
	struct vouch_contract_result result;
	struct vouch_error error = { 0 };
	char text[VOUCH_NAME_SIZE + VOUCH_HOST_SIZE + 16];
	const char *verb = argc == 2 ? argv[0] : "";
	enum vouch_error_code code;
	const int has_address = argc == 2 && strchr(argv[1], '=');

	if (strcmp(verb, "add") == 0)
		options.verb = cli->invite || !has_address ? VOUCH_MEMBER_INVITE
							   : VOUCH_MEMBER_ADD;
	else if (strcmp(verb, "remove") == 0 && !has_address && !cli->invite)
		options.verb = VOUCH_MEMBER_REMOVE;
	else if (strcmp(verb, "move") == 0 && has_address && !cli->invite)
		options.verb = VOUCH_MEMBER_MOVE;
	else
		return member_usage();
	if (!VOUCH_FITS(text, "%s%s", argv[1], has_address ? "" : "=none"))
		return member_usage();
	if (vouch__config_member_parse(&options.member, text, &error) !=
	    VOUCH_OK)
		return cli_fail(cli, &error);
	if (!has_address)
		options.member.host[0] = '\0';
	CLI_TRY(site_holder_configure(cli, NULL));
	code = vouch__member_change(&cli->call, &options, &result, &error);
	/* The other verbs were released with the exit code of a failure. */
	if (options.verb == VOUCH_MEMBER_INVITE && !cli->call.has_changed)
		result.has_failed = 1;
	return finish(cli, code, &result, &error);
}
