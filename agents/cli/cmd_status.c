/* SPDX-License-Identifier: GPL-2.0-or-later */
/* This file prints `vouch status`, also with --watch, and `vouch doctor`. */
#include <sys/wait.h>

#include "agents/cli/cli.h"
#include "common/json.h"
#include "common/program.h"
#include "diagnosis/reports.h"

enum { SCREEN_SIZE = 1 << 16 };

static void json_print(struct json_object *json)
{
	(void)puts(vouch__json_line(json));
	json_object_put(json);
}

static void status_print(const struct cli *cli, const struct look *snapshot)
{
	VOUCH_EACH (trouble, snapshot->troubles,
		    VOUCH_COUNT(snapshot->troubles)) {
		if ((cli->json || cli->proof) && (*trouble)[0] != '\0')
			(void)fprintf(stderr, "vouch: %s\n", *trouble);
	}
	if (cli->json)
		json_print(vouch__status_document(snapshot));
	else
		vouch__status_write(snapshot, cli->proof, cli_is_terminal(),
				    stdout);
}

static enum cli_status status_once(struct cli *cli)
{
	VOUCH_LOCAL(struct look, snapshot);
	struct vouch_error error = { 0 };
	enum vouch_error_code code;

	CLI_TRY(cli_configure(cli));
	code = vouch__status_take(&cli->call, snapshot, &error);
	if (code == VOUCH_OK && cli->lost_majority) {
		code = vouch__lost_majority_write(snapshot, stdout, &error);
		vouch__cluster_snapshot_release(snapshot);
		return code == VOUCH_OK ? CLI_DONE
					: cli_finish(cli, code, &error);
	}
	if (code == VOUCH_OK || snapshot->summary.count > 0)
		status_print(cli, snapshot);
	vouch__cluster_snapshot_release(snapshot);
	if (code == VOUCH_OK)
		return CLI_DONE;
	/* The summary has already explained the error to the user. */
	return snapshot->summary.count > 0 && !cli->json
		       ? CLI_FAILED
		       : cli_fail(cli, &error);
}

/* Each redraw has a process of its own, because a status drops privileges. */
static enum cli_status status_redraw(struct cli *cli)
{
	VOUCH_LOCAL_ARRAY(char, screen, SCREEN_SIZE);
	int status;
	pid_t child = vouch__fork();

	if (child == 0) {
		/* The screen is written at once, because half of a screen
		 * misleads. */
		(void)setvbuf(stdout, screen, _IOFBF, SCREEN_SIZE);
		(void)fputs("\033[H\033[2J", stdout);
		status = (int)status_once(cli);
		(void)fflush(stdout);
		_exit(status);
	}
	status = child < 0 ? -1 : vouch__program_await(child);
	if (!WIFEXITED(status)) {
		(void)fprintf(stderr, "vouch: status was interrupted\n");
		return CLI_FAILED;
	}
	return (enum cli_status)WEXITSTATUS(status);
}

static enum cli_status status_watch(struct cli *cli)
{
	uint64_t seconds = 2;

	if (cli->watch[0] != '\0' &&
	    (strlen(cli->watch) > 4 ||
	     !vouch__text_number(cli->watch, 9999, &seconds) || seconds == 0))
		return cli_misuse("vouch: --watch requires a number of seconds "
				  "from 1 to 9999\n");
	if (cli->json || !isatty(STDOUT_FILENO))
		return cli_misuse("vouch: --watch requires a terminal "
				  "and text output. In a script, call "
				  "vouch status --output-as=json "
				  "repeatedly.\n");
	/* A node that fails now may respond later, but a usage error stays. */
	while (status_redraw(cli) != CLI_USAGE)
		vouch__pause((int)seconds * 1000);
	return CLI_USAGE;
}

enum cli_status cmd_status(struct cli *cli, int argc, char **argv)
{
	(void)argv;
	if (argc != 0)
		return cli_misuse("vouch: status takes no arguments\n");
	if (cli->lost_majority && (cli->json || cli->proof || cli->watch))
		return cli_usage(cli,
				 "--lost-majority cannot be combined with "
				 "--proof, --watch or JSON output",
				 "");
	return cli->watch ? status_watch(cli) : status_once(cli);
}

enum cli_status cmd_doctor(struct cli *cli, int argc, char **argv)
{
	VOUCH_LOCAL(struct look, snapshot);
	VOUCH_LOCAL(struct doctor_findings, findings);
	struct vouch_error error = { 0 };

	(void)argv;
	if (argc != 0)
		return cli_misuse("vouch: doctor takes no arguments\n");
	CLI_TRY(cli_configure(cli));
	if (vouch__doctor(&cli->call, snapshot, findings, &error) != VOUCH_OK) {
		if (findings->count == 0)
			return cli_fail(cli, &error);
		/* Programs find the error where every command prints it. */
		if (cli->json)
			(void)cli_fail(cli, &error);
	}
	if (cli->json)
		json_print(vouch__doctor_json(findings));
	else
		vouch__doctor_write(snapshot, findings, cli->proof,
				    cli_is_terminal(), stdout);
	if (vouch__doctor_count(findings, DOCTOR_UNKNOWN) > 0)
		return CLI_FAILED;
	return vouch__doctor_count(findings, DOCTOR_BAD) > 0 ? CLI_REFUSED
							     : CLI_DONE;
}
