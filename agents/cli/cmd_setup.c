/* SPDX-License-Identifier: GPL-2.0-or-later */
/* This file checks the arguments, and prints the results, of the commands that
 * put a database under vouch and that remove vouch again: setup, join, site
 * add, connection-string, adopt, password and leave. */
#include "agents/cli/cli.h"

#include <sys/stat.h>

#include "authority/begin_history.h"
#include "commands/commands.h"
#include "commands/connecting.h"
#include "commands/password/password.h"
#include "commands/setup/setup.h"
#include "common/config.h"
#include "common/json.h"

typedef __typeof__(vouch__setup) setup_command;

enum vouch_error_code secret_read(const char *path, const char *prompt,
				  char *text, size_t size,
				  struct vouch_error *error)
{
	FILE *in = strcmp(path, "-") == 0 ? stdin : fopen(path, "re");
	size_t length;

	/* The name is not repeated: it may be the secret itself. */
	if (!in)
		return vouch__error_set(
			error, VOUCH_E_ARGUMENT,
			"could not read the token or password file: %m");
	if (isatty(fileno(in))) {
		const char *typed = getpass(prompt);

		length = (size_t)snprintf(text, size, "%s", typed ? typed : "");
	} else {
		length = fread(text, 1, size, in);
	}
	if (in != stdin)
		(void)fclose(in);
	if (length >= size)
		return vouch__error_set(error, VOUCH_E_ARGUMENT,
					"the token or password is longer than "
					"%zu bytes",
					size - 2);
	length -= length > 0 && text[length - 1] == '\n';
	length -= length > 0 && text[length - 1] == '\r';
	text[length] = '\0';
	if (strcspn(text, "\r\n") != length)
		return vouch__error_set(
			error, VOUCH_E_ARGUMENT,
			"the token or password must be a single line. A "
			"PostgreSQL passfile cannot contain a line break or a "
			"zero byte");
	return VOUCH_OK;
}

static enum cli_status setup_call(struct cli *cli, setup_command *command,
				  int argc, char **argv)
{
	const struct vouch_setup_options options = {
		.argument_count = argc,
		.arguments = argv,
		.name = cli->name,
		.pgdata = cli->pgdata,
		.members = cli->members,
		.k = cli->k,
		.password_file = cli->password_file,
		.token_file = cli->token_file,
		.this_site = cli->this_site,
		.addresses = { cli->address, cli->reader_address },
		.without_fencing = cli->without_fencing,
		.without_rewind = cli->without_rewind,
		.invite = cli->invite,
		.secret_read = secret_read,
	};
	VOUCH_OWNED_JSON(strings) = NULL;
	struct vouch_error error = { 0 };
	enum vouch_error_code code;
	enum cli_status status;

	(void)umask(022);
	/* libpq would take it before the passfile, which the agents use. */
	(void)unsetenv("PGPASSWORD");
	vouch__call_unchanged(&cli->call, "%s", "");
	if (cli->node ||
	    (cli->manager && strcmp(cli->manager, "pacemaker") != 0))
		code = vouch__error_set(
			&error, VOUCH_E_ARGUMENT,
			"this command requires Pacemaker, which provides the "
			"name of this node. Omit --node and --cluster");
	else
		code = command(&cli->call, &options, &error);
	strings = json_object_get(
		json_object_object_get(cli->call.result, "connection_strings"));
	status = cli_finish(cli, code, &error);
	if (strings && !cli->json) {
		(void)putchar('\n');
		vouch__connection_strings_write(strings, stdout);
	}
	if (code != VOUCH_OK && cli->call.has_changed)
		return CLI_FAILED;
	return code == VOUCH_E_BUSY ? CLI_REFUSED : status;
}

enum cli_status cmd_connection_string(struct cli *cli, int argc, char **argv)
{
	const struct vouch_connection_options options = {
		.database = argc > 0 ? argv[0] : NULL,
		.user = argc > 1 ? argv[1] : NULL,
		.driver = cli->driver,
		.socket_timeout = cli->socket_timeout,
		.is_reader = cli->readers,
	};
	struct vouch_error error = { 0 };
	enum vouch_error_code code;

	if (argc > 2)
		return cli_usage(
			cli,
			"connection-string takes at most a database and a user",
			"");
	CLI_TRY(cli_configure(cli));
	code = vouch__connection_string(&cli->call, &options, &error);
	if (code != VOUCH_OK || cli->json)
		return cli_finish(cli, code, &error);
	if (cli->driver) {
		/* A script captures only the string. */
		(void)puts(json_object_get_string(
			json_object_object_get(cli->call.result, "string")));
		vouch__connection_notes_write(cli->call.result, stderr);
	} else {
		vouch__connection_strings_write(cli->call.result, stdout);
	}
	return cli_finish(cli, code, &error);
}

static enum cli_status haproxy_print(struct cli *cli, int argc)
{
	struct vouch_error error = { 0 };

	if (strcmp(cli->print, "haproxy") != 0)
		return cli_usage(cli, "--print supports only haproxy",
				 cli->print);
	if (argc > 0 || cli->json || cli->name || cli->pgdata || cli->members ||
	    cli->k || cli->password_file || cli->invite || cli->address ||
	    cli->reader_address)
		return cli_usage(
			cli,
			"--print cannot be combined with other options of "
			"setup. To choose a database, use --config=FILE",
			"");
	CLI_TRY(cli_configure(cli));
	if (vouch__haproxy_write(&cli->call.config, stdout, &error) != VOUCH_OK)
		return cli_fail(cli, &error);
	return CLI_DONE;
}

enum cli_status cmd_setup(struct cli *cli, int argc, char **argv)
{
	if (cli->print)
		return haproxy_print(cli, argc);
	for (int i = 0; i < argc; i++)
		if (!strchr(argv[i], '='))
			return cli_usage(
				cli,
				"setup takes only arguments of the form "
				"PARAMETER=VALUE, not a node name",
				"");
	return setup_call(cli, vouch__setup, argc, argv);
}

enum cli_status cmd_join(struct cli *cli, int argc, char **argv)
{
	if (argc != 1)
		return cli_usage(cli,
				 "join takes one argument, the name of the "
				 "primary: vouch join NODE",
				 "");
	return setup_call(cli, vouch__join, argc, argv);
}

enum cli_status site_add(struct cli *cli, int argc, char **argv)
{
	return setup_call(cli, vouch__site_add, argc, argv);
}

enum cli_status cmd_adopt(struct cli *cli, int argc, char **argv)
{
	char contract[VOUCH_TERMS_TEXT_SIZE];
	struct vouch_error error = { 0 };
	struct vouch_terms terms;
	uint32_t timeline;

	(void)argv;
	if (argc != 0)
		return cli_misuse("vouch: adopt takes no argument. On the "
				  "running primary, run: vouch adopt\n");
	CLI_TRY(site_holder_configure(cli, NULL));
	if (vouch__adopt_primary(&cli->call, &timeline, &error) != VOUCH_OK) {
		(void)cli_fail(cli, &error);
		return CLI_FAILED;
	}
	vouch__terms_of_config(&cli->call.config, &terms);
	vouch__terms_text(&terms, contract);
	(void)cli_finish(cli, VOUCH_OK, &error);
	if (timeline != 0)
		(void)printf("\nRecorded: epoch %d, timeline %u, contract %s\n",
			     VOUCH_FIRST_EPOCH, timeline, contract);
	return CLI_DONE;
}

enum cli_status cmd_password(struct cli *cli, int argc, char **argv)
{
	char password[VOUCH_PG_PASSWORD_SIZE];
	struct vouch_error error = { 0 };

	(void)argv;
	/* The argument is not repeated: it may be the password. */
	if (argc != 0)
		return cli_usage(cli,
				 "password takes no argument. To choose the "
				 "password, use --password-file=FILE",
				 "");
	if (cli->password_file &&
	    secret_read(cli->password_file, "New password: ", password,
			sizeof(password), &error) != VOUCH_OK)
		return cli_finish(cli, error.code, &error);
	if (cli->password_file && password[0] == '\0')
		return cli_usage(cli,
				 "the password is empty. To have vouch "
				 "generate one, omit --password-file",
				 "");
	CLI_TRY(site_holder_configure(cli, NULL));
	return cli_steps_finish(
		cli,
		vouch__password(&cli->call,
				cli->password_file ? password : NULL,
				cli->without_rewind, &error),
		&error);
}

enum cli_status cmd_leave(struct cli *cli, int argc, char **argv)
{
	const struct vouch_leave_options options = {
		.has_bare_node = cli->has_bare_node,
		.has_named_node = cli->node != NULL,
	};
	struct vouch_error error = { 0 };

	if (argc != 0)
		return cli_usage(cli,
				 "leave takes no node name (run 'vouch leave "
				 "--node' on the node that is leaving)",
				 argv[0]);
	if (!vouch__call_is_configured(&cli->call)) {
		vouch__leave_unconfigured(&cli->call);
		return cli_finish(cli, VOUCH_OK, &error);
	}
	CLI_TRY(cli_configure(cli));
	/* The JSON of a dry run replaces the plan. */
	if (cli->call.dry_run && cli->json)
		cli->call.plan = NULL;
	return cli_finish(cli, vouch__leave(&cli->call, &options, &error),
			  &error);
}
