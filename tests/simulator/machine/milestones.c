/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A milestone is the moment after a node has written, synced, published,
 * reported or acknowledged something. Only a breakpoint whose call begins with
 * "first." stops there. A repetition does not count, so that a rare write is
 * hit as often as a periodic one.
 */
#include "machine/internal.h"
#include "model.h"

enum { PASSED_MAX = 256 };

static struct sim_breakpoint awaited;
static char passed[PASSED_MAX][80];
static size_t passed_count;

void milestone_await(const struct sim_breakpoint *breakpoint)
{
	awaited = *breakpoint;
	passed_count = 0;
	if (!vouch__starts_with(awaited.call, "first."))
		awaited.count = 0;
}

static int is_first(int node, const char *name, const char *subject)
{
	if (passed_count == PASSED_MAX)
		return 0;
	VOUCH_PRINT(passed[passed_count], "%d %s %s", node, name, subject);
	for (size_t i = 0; i < passed_count; i++)
		if (strcmp(passed[i], passed[passed_count]) == 0)
			return 0;
	passed_count++;
	return 1;
}

/* Returns true if the schedule stops here. */
static int stop_at(int node, const char *action, const char *name,
		   const char *subject)
{
	static char stopped_action[sizeof(awaited.action)], call[80];

	if (awaited.count == 0 || !vouch__starts_with(name, awaited.call) ||
	    (strcmp(awaited.action, "any") != 0 &&
	     strcmp(awaited.action, action) != 0) ||
	    !is_first(node, name, subject) || --awaited.count > 0)
		return 0;
	VOUCH_PRINT(stopped_action, "%s", action);
	VOUCH_PRINT(call, "%s (%s)", name, subject);
	sim_stop = (struct sim_stop){ node, self ? self->pid : SIM_NO_PROCESS,
				      stopped_action, call };
	return 1;
}

void milestone_pass(const char *name, const char *subject)
{
	if (stop_at(sim_here(), self->action, name, subject))
		sim_sleep(0);
}

void milestone_result(const struct process *process)
{
	const int node = process->program.node;
	const int is_primary_monitor =
		strcmp(process->action, "monitor") == 0 &&
		sim_server_is_primary(node);

	(void)stop_at(node, process->action,
		      is_primary_monitor ? "first.monitor" : "first.result",
		      process->action);
}

void sim_milestone_acknowledged(int node, unsigned run, int k)
{
	static char known[SIM_NODES_MAX][32];
	char terms[sizeof(*known)];

	VOUCH_PRINT(terms, "run %u, k=%d", run, k);
	if (strcmp(known[node], terms) == 0)
		return;
	VOUCH_COPY(known[node], terms);
	(void)stop_at(node, "server", "first.acknowledgement", terms);
}

void effect_pass(const char *call)
{
	const char *last = strrchr(call, ' ');

	if (!last || strcmp(last, " done") != 0)
		return;
	durability_check(call);
	milestone_pass("first.effect", call);
}
