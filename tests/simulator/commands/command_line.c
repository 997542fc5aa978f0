/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Runs the program `vouch`, and answers its questions. */
#include <stdarg.h>

#include "commands/administration.h"
#include "commands/data_loss.h"

int real_cli_main(int argc, char **argv);
#define main real_cli_main
#include "agents/cli/main.c"
#include "common/host.h"
#include "storage/lock_file.h"
#undef main

enum { ARGUMENTS_MAX = 16, COMMANDS_MAX = 32 };

int commands_have_chosen_members;

static pid_t commands[COMMANDS_MAX];
static const char *last_started, *last_succeeded; /* their argv[1] */
static char lost_primary[VOUCH_NAME_SIZE];

int sim_cli_main(int argc, char **argv)
{
	optind = 0;
	return real_cli_main(argc, argv);
}

static int answer_type(const char *prompt, char *answer, size_t size)
{
	(void)prompt;
	return vouch__build(answer, size, NULL, "%s", lost_primary) == VOUCH_OK;
}

/* The administrator has a terminal, and reads the name from the plan. */
SIM_REPLACE(enum vouch_error_code, loss_sign)
(const struct vouch_call *call, struct vouch_context *context,
 struct vouch_loss *loss, struct vouch_error *error)
{
	VOUCH_LOCAL(struct vouch_call, on_terminal);

	*on_terminal = *call;
	/* A repair gives no reason, and so can only resume a command. */
	on_terminal->ask_afresh = call->reason[0] ? answer_type : NULL;
	VOUCH_COPY(lost_primary, loss->lost);
	return __real_loss_sign(on_terminal, context, loss, error);
}

/* With --reason=answer-after-N, the administrator confirms after N seconds. */
SIM_REPLACE(enum vouch_error_code, vouch__call_confirm)
(const struct vouch_call *call, const char *answer, struct vouch_error *error)
{
	int seconds;

	if (call->yes ||
	    sscanf(call->reason, "answer-after-%5d", &seconds) != 1)
		return __real_vouch__call_confirm(call, answer, error);
	if (vouch__lock_file_is_held(&call->config, VOUCH_FILE_LOCK))
		vouch__assertion_report("a prompt blocks promotions");
	vouch__pause(seconds * 1000);
	return VOUCH_OK;
}

static void command_report(int node, intptr_t name, int status,
			   const char *reason)
{
	char figure[64];

	(void)reason;
	if (status == 0 && (const char *)name == last_started)
		last_succeeded = last_started;
	sim_verdict("command %s %d", sim_nodes[node].name, status);
	VOUCH_PRINT(figure, "command: %s %s", (const char *)name,
		    status == 0 ? "succeeded" : "did not succeed");
	sim_count(figure);
}

int sim_command_run(int node, const char *line)
{
	const char *argv[ARGUMENTS_MAX + 1] = { "vouch" };
	pid_t *slot = NULL;
	char *rest;

	VOUCH_EACH (command, commands, COMMANDS_MAX)
		if (!*command || !sim_process_exists(*command))
			slot = command;
	if (!slot || node == SIM_NO_NODE || !sim_node_runs(node))
		return 0;
	commands_have_chosen_members |= strstr(line, "member") != NULL;
	/* The disk is too small by chance, and the operator then overwrites the
	 * old data directory, as the command advises. */
	if (asprintf(&rest, "%s%s", line,
		     vouch__starts_with(line, "rejoin ")
			     ? " --discard=directories"
			     : "") < 0)
		rest = NULL;
	for (int i = 1; rest && i < ARGUMENTS_MAX; i++)
		argv[i] = strsep(&rest, " ");
	last_started = argv[1];
	*slot = sim_process_start(
		&(struct sim_program){ .node = node,
				       .name = "vouch",
				       .main = sim_cli_main,
				       .argv = argv,
				       .ended = command_report,
				       .data = (intptr_t)argv[1] });
	return 1;
}

int command_start(int node, const char *format, ...)
{
	char line[VOUCH_TEXT_SIZE];
	va_list arguments;

	va_start(arguments, format);
	(void)vsnprintf(line, sizeof(line), format, arguments);
	va_end(arguments);
	if (!sim_command_run(node, line))
		return 0;
	sim_trace(node, "vouch %s", line);
	return 1;
}

int command_has_succeeded(void)
{
	return last_started && last_succeeded == last_started;
}

int commands_run(void)
{
	VOUCH_EACH (command, commands, COMMANDS_MAX)
		if (*command && sim_process_exists(*command))
			return 1;
	return 0;
}
