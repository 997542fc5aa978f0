/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Connects a command to the standard streams: its channels while it works, and
 * its result or its error at the end. */
#include <termios.h>

#include "agents/cli/cli.h"
#include "common/json.h"
#include "common/program.h"

/* --- input --- */

enum cli_status cli_configure(struct cli *cli)
{
	struct vouch_call *call = &cli->call;
	struct vouch_error error = { 0 };
	const enum vouch_error_code code =
		vouch__call_configure(call, cli->node, cli->manager, &error);

	if (code == VOUCH_OK) {
		vouch__environment_fit(&call->config);
		return CLI_DONE;
	}
	if (code == VOUCH_E_ARGUMENT)
		return cli_usage(cli, error.text, "");
	if (call->config_path ||
	    (code != VOUCH_E_NOT_FOUND && code != VOUCH_E_CONFLICT))
		return cli_fail(cli, &error);
	(void)fprintf(stderr, "%s: %s\n", cli->program, error.text);
	if (code == VOUCH_E_NOT_FOUND)
		(void)fputs("To set up a new cluster, run on the node that has "
			    "the database: vouch setup\n"
			    "To add this node to a cluster, run here the "
			    "command that vouch setup has printed.\n",
			    stderr);
	return CLI_USAGE;
}

char *cli_read(const struct cli *cli, const char *path, size_t *length)
{
	FILE *in = strcmp(path, "-") == 0 ? stdin : fopen(path, "re");
	size_t room = VOUCH_DOCUMENT_MAX + 2;
	char *text = in ? malloc(room) : NULL;

	if (!text) {
		(void)fprintf(stderr, "%s: could not open file %s: %s\n",
			      cli->program, VOUCH_HARMLESS(path),
			      strerror(errno));
		if (in && in != stdin)
			(void)fclose(in);
		return NULL;
	}
	/* One byte more than allowed is enough to know that it is too much. */
	*length = fread(text, 1, room - 1, in);
	text[*length] = '\0';
	if (ferror(in)) {
		(void)fprintf(stderr, "%s: could not read file %s\n",
			      cli->program, VOUCH_HARMLESS(path));
		free(text);
		text = NULL;
	}
	if (in != stdin)
		(void)fclose(in);
	return text;
}

/* --- the channels --- */

int cli_is_terminal(void)
{
	const char *refused = getenv("NO_COLOR");
	const char *terminal = getenv("TERM");

	return isatty(STDOUT_FILENO) && !(refused && refused[0]) && terminal &&
	       strcmp(terminal, "dumb") != 0;
}

static int terminal_ask(const char *prompt, char *answer, size_t size)
{
	char *end;

	(void)fputs(prompt, stderr);
	end = fgets(answer, (int)size, stdin) ? strchr(answer, '\n') : NULL;
	if (end)
		*end = '\0';
	return end != NULL;
}

/* Discards the input from before the prompt, which cannot be an answer. */
static int terminal_ask_afresh(const char *prompt, char *answer, size_t size)
{
	ssize_t got = 0;

	(void)fflush(stdout);
	if (tcflush(STDIN_FILENO, TCIFLUSH) == 0) {
		(void)fputs(prompt, stderr);
		got = read(STDIN_FILENO, answer, size - 1);
	}
	answer[got > 0 && answer[got - 1] == '\n' ? got - 1 : 0] = '\0';
	return got > 0;
}

static void message_write(const char *text)
{
	vouch__text_show(stderr, "vouch: ", text, "\n");
}

void cli_channels_open(struct cli *cli)
{
	struct vouch_call *call = &cli->call;

	if (call->dry_run && !cli->json)
		call->plan = stdout;
	else
		call->plan = call->yes && cli->quiet ? NULL : stderr;
	call->refused_plan = cli->json ? NULL : stderr;
	call->progress = cli->quiet ? NULL : message_write;
	call->warn = message_write;
	call->reports_hooks = 1;
	call->ask = isatty(STDIN_FILENO) ? terminal_ask : NULL;
	call->ask_afresh = call->ask ? terminal_ask_afresh : NULL;
	call->terminal = stderr;
	call->summary = (struct vouch_summary){ .situation = "done" };
}

/* --- the end of a command --- */

enum cli_status cli_usage(const struct cli *cli, const char *what,
			  const char *value)
{
	return cli_misuse("%s: %s%s%s; see '%s --help'\n", cli->program, what,
			  value[0] ? ": " : "", VOUCH_HARMLESS(value),
			  cli->program);
}

enum cli_status cli_misuse(const char *format, ...)
{
	va_list values;

	va_start(values, format);
	(void)vfprintf(stderr, format, values);
	va_end(values);
	return CLI_USAGE;
}

static void failure_write(const struct cli *cli,
			  const struct vouch_error *error)
{
	struct vouch_summary summary;
	const char *from;

	vouch__call_failed(&cli->call, error, &summary);
	vouch__summary_write(
		&summary, isatty(STDERR_FILENO) && cli_is_terminal(), stderr);
	from = summary.sentences[summary.count - 1].from;
	if (from[0] != '\0')
		(void)fprintf(stderr,
			      "\n"
			      "For background, see %s in vouch-proof(7).\n",
			      from);
}

/* The document has "executed": "no" only if nothing can have been changed. */
static void failure_json_write(const struct cli *cli,
			       const struct vouch_error *error,
			       enum cli_status status)
{
	const struct vouch_call *call = &cli->call;
	const int is_unchanged = cli->only_looks || call->dry_run ||
				 status == CLI_USAGE ||
				 (call->now[0] != '\0' && !call->has_changed);
	VOUCH_OWNED_JSON(json) = vouch__error_json(error, !is_unchanged);
	struct vouch_summary summary;

	if (json && call->now[0] != '\0') {
		vouch__call_failed(call, error, &summary);
		field_json(json, "summary", vouch__summary_json(&summary));
	}
	(void)fprintf(stderr, "%s\n", vouch__json_line_unescaped(json));
}

enum cli_status cli_fail(const struct cli *cli, const struct vouch_error *error)
{
	enum cli_status status =
		error->code == VOUCH_E_ARGUMENT || error->code == VOUCH_E_CONFIG
			? CLI_USAGE
			: CLI_FAILED;

	if (cli->json)
		failure_json_write(cli, error, status);
	else if (cli->call.now[0] != '\0')
		failure_write(cli, error);
	else
		(void)fprintf(stderr, "%s: %s\n", cli->program, error->text);
	return status;
}

void cli_failed_hooks_add(struct vouch_call *call)
{
	if (call->failed_hooks && call->result)
		field_json(call->result, "failed_hooks", call->failed_hooks);
	else
		json_object_put(call->failed_hooks);
	call->failed_hooks = NULL;
}

enum cli_status cli_finish(struct cli *cli, enum vouch_error_code code,
			   const struct vouch_error *error)
{
	struct vouch_call *call = &cli->call;
	enum cli_status status = CLI_DONE;

	cli_failed_hooks_add(call);
	if (code != VOUCH_OK)
		status = cli_fail(cli, error);
	else if (cli->json && call->result)
		(void)puts(vouch__json_line(call->result));
	else
		vouch__summary_write(&call->summary, cli_is_terminal(), stdout);
	json_object_put(call->result);
	call->result = NULL;
	return code == VOUCH_E_STATE ? CLI_REFUSED : status;
}

enum cli_status cli_steps_finish(struct cli *cli, enum vouch_error_code code,
				 const struct vouch_error *error)
{
	if (code == VOUCH_OK)
		vouch__call_complete(&cli->call);
	return cli_finish(cli, code, error);
}
