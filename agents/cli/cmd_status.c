/* SPDX-License-Identifier: GPL-2.0-or-later */
/* This file prints `vouch status` and `vouch doctor`. */
#include <sys/wait.h>

#include "agents/cli/published_status.h"
#include "call/turn.h"
#include "common/json.h"
#include "common/program.h"

enum { SCREEN_SIZE = 1 << 16, WAIT_MS = 300000, WAIT_PAUSE_MS = 1000 };

/* The state of --wait. Only the last attempt prints a failover as missing. */
struct waiting {
	int64_t begun_ms; /* on the steady clock */
	int is_last;
};

static const struct waiting no_waiting = { .is_last = 1 };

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

/* Returns the exit status for a status that could be made. The levels of a
 * monitoring plugin replace those of vouch. */
static enum cli_status outcome_of(const struct cli *cli, enum vouch_level level,
				  enum vouch_answer failover)
{
	if (cli->plugin)
		return (enum cli_status)level;
	return cli->wait && failover != VOUCH_YES ? CLI_REFUSED : CLI_DONE;
}

/* A status from before --wait may miss the change that the caller has made. */
static enum cli_status published_print(const struct cli *cli,
				       const struct published_status *status,
				       const struct waiting *waiting)
{
	const int is_earlier =
		cli->wait &&
		published_now().steady_ms - status->age_ms < waiting->begun_ms;
	const enum cli_status outcome = outcome_of(
		cli, status->level, is_earlier ? VOUCH_NO : status->failover);

	if (outcome != CLI_DONE && !waiting->is_last)
		return outcome;
	(void)fputs(status->forms[cli->json    ? PUBLISHED_JSON
				  : cli->proof ? PUBLISHED_PROOF
					       : PUBLISHED_TEXT],
		    stdout);
	if (!cli->json)
		(void)printf("Root checked this status %d s ago.\n",
			     (int)(status->age_ms / 1000));
	return outcome;
}

static enum cli_status own_print(struct cli *cli, const struct waiting *waiting)
{
	VOUCH_LOCAL(struct look, snapshot);
	struct vouch_error error = { 0 };
	VOUCH_TURN(turn);
	enum vouch_error_code code =
		vouch__turn_take(&cli->call, &turn, &error);
	enum cli_status outcome = CLI_FAILED;

	if (code == VOUCH_OK)
		code = vouch__status_take(&cli->call, snapshot, &error);
	if (code == VOUCH_OK)
		outcome = outcome_of(cli, vouch__status_level(snapshot),
				     vouch__status_failover(snapshot));
	if (code == VOUCH_OK && cli->lost_majority) {
		code = vouch__lost_majority_write(snapshot, stdout, &error);
		vouch__cluster_snapshot_release(snapshot);
		return code == VOUCH_OK ? CLI_DONE
					: cli_finish(cli, code, &error);
	}
	if (code == VOUCH_OK && published_is_needed(cli))
		vouch__summary_also(&snapshot->summary, "published status",
				    "root has published no current status. To "
				    "publish it, run as root on this node: "
				    "systemctl enable --now "
				    "vouch-metrics@%s.timer",
				    cli->call.config.name);
	if (snapshot->summary.count > 0 &&
	    (outcome != CLI_REFUSED || waiting->is_last))
		status_print(cli, snapshot);
	vouch__cluster_snapshot_release(snapshot);
	/* The summary has already explained an error to the user. */
	if (code == VOUCH_OK || (snapshot->summary.count > 0 && !cli->json))
		return outcome;
	outcome = cli_fail(cli, &error);
	return cli->plugin ? CLI_FAILED : outcome;
}

static enum cli_status status_once(struct cli *cli,
				   const struct waiting *waiting)
{
	struct published_status published;
	enum cli_status status = cli_configure(cli);

	if (status != CLI_DONE)
		return cli->plugin ? CLI_FAILED : status;
	if (cli->lost_majority || !published_is_needed(cli) ||
	    !published_load(cli, 1, &published))
		return own_print(cli, waiting);
	status = published_print(cli, &published, waiting);
	free(published.text);
	return status;
}

/* Each repetition has a process of its own, because a status drops privileges.
 */
static enum cli_status status_repeat(struct cli *cli,
				     const struct waiting *waiting)
{
	VOUCH_LOCAL_ARRAY(char, screen, SCREEN_SIZE);
	int status;
	pid_t child = vouch__fork();

	if (child == 0) {
		/* The screen is written at once, because half of a screen
		 * misleads. */
		(void)setvbuf(stdout, screen, _IOFBF, SCREEN_SIZE);
		if (cli->watch)
			(void)fputs("\033[H\033[2J", stdout);
		status = (int)status_once(cli, waiting);
		_exit(fflush(stdout) == 0 ? status : CLI_FAILED);
	}
	status = child < 0 ? -1 : vouch__program_await(child);
	if (!WIFEXITED(status)) {
		(void)fprintf(stderr, "vouch: status was interrupted\n");
		return CLI_FAILED;
	}
	return (enum cli_status)WEXITSTATUS(status);
}

static enum cli_status status_wait(struct cli *cli)
{
	const struct vouch_deadline deadline =
		vouch__call_deadline(&cli->call, WAIT_MS);
	struct waiting waiting = { .begun_ms = published_now().steady_ms };
	enum cli_status status;

	/* A check that is cut short would report less than is known. */
	cli->call.timeout_ms = VOUCH_CALL_TIMEOUT_MS;
	while ((status = status_repeat(cli, &waiting)) == CLI_REFUSED &&
	       !waiting.is_last)
		waiting.is_last = !vouch__wait(deadline, WAIT_PAUSE_MS) ||
				  vouch__deadline_left_ms(deadline) == 0;
	return status;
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
	while (status_repeat(cli, &no_waiting) != CLI_USAGE)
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
	if (cli->plugin + cli->wait + cli->lost_majority + !!cli->watch > 1)
		return cli_usage(cli,
				 "use only one of --plugin, --wait, --watch "
				 "and --lost-majority",
				 "");
	if (cli->wait)
		return status_wait(cli);
	return cli->watch ? status_watch(cli) : status_once(cli, &no_waiting);
}

enum cli_status cmd_doctor(struct cli *cli, int argc, char **argv)
{
	VOUCH_LOCAL(struct look, snapshot);
	VOUCH_LOCAL(struct doctor_findings, findings);
	struct vouch_error error = { 0 };
	VOUCH_TURN(turn);

	(void)argv;
	if (argc != 0)
		return cli_misuse("vouch: doctor takes no arguments\n");
	CLI_TRY(cli_configure(cli));
	if (vouch__turn_take(&cli->call, &turn, &error) != VOUCH_OK)
		return cli_fail(cli, &error);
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
	if (vouch__doctor_outcome(findings) == DOCTOR_UNKNOWN)
		return CLI_FAILED;
	return vouch__doctor_outcome(findings) == DOCTOR_BAD ? CLI_REFUSED
							     : CLI_DONE;
}
