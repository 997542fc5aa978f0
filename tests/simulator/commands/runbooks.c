/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Procedures of several steps, which chance alone would rarely complete. The
 * schedule's other faults go on meanwhile. */
#include "commands/administration.h"
#include "schedule.h"

enum { POLL_MS = 500, PATIENCE_MS = 8000 };

typedef void runbook_step(void);

/* The administrator follows one runbook at a time. */
static struct {
	runbook_step *const *next; /* NULL: there is none */
	struct sim_target target;
	int64_t stepped_at;
} current;

static void runbook_continue(int node, intptr_t unused)
{
	(void)unused;
	if (!current.next || !*current.next) {
		current.next = NULL;
		return;
	}
	if (!commands_run() && (sim_pacemaker_is_idle() ||
				sim_now() > current.stepped_at + PATIENCE_MS)) {
		current.stepped_at = sim_now();
		(*current.next++)();
	}
	sim_timer(node, POLL_MS, runbook_continue, 0);
}

static int runbook_begin(runbook_step *const *steps, struct sim_target target)
{
	if (current.next)
		return 0;
	current.next = steps;
	current.target = target;
	runbook_continue(SIM_NO_NODE, 0);
	return 1;
}

void runbook_abandon(void)
{
	current.next = NULL;
}

int sim_commands_are_idle(void)
{
	return !current.next && !commands_run();
}

static void event_apply(const char *name, int node)
{
	const struct sim_target target = { node, (node + 1) % sim_node_count,
					   0 };

	if (node != SIM_NO_NODE && event_find(name)->apply(target))
		sim_trace(node, "the runbook: %s", name);
}

static void contract_lower(void)
{
	event_apply("contract-set", sim_primary());
}

static void primary_destroy(void)
{
	const int node = sim_primary();

	event_apply("fencing-leaves-off", node);
	event_apply("power-off", node);
}

static void down_assert(void)
{
	event_apply("assert-down", current.target.node);
}

static void loss_accept(void)
{
	(void)command_start(current.target.node, "accept-loss --yes" REASON);
}

/* The step after this one repeats an interrupted command. */
static void success_end(void)
{
	if (command_has_succeeded())
		runbook_abandon();
}

int runbook_accept_loss(struct sim_target target)
{
	static runbook_step *const steps[] = {
		contract_lower, primary_destroy, down_assert, loss_accept,
		success_end,	loss_accept,	 NULL
	};

	target.node = standby_of(target);
	return runbook_begin(steps, target);
}

static void resource_disable(void)
{
	event_apply("resource-disable", current.target.node);
}

static void backup_restore(void)
{
	if (pg_servers[current.target.node].run.id)
		runbook_abandon();
	else
		event_apply("backup-restored", current.target.node);
}

static void bootstrap(void)
{
	(void)command_start(current.target.node, "bootstrap --yes" REASON);
}

int runbook_bootstrap(struct sim_target target)
{
	static runbook_step *const steps[] = { resource_disable, backup_restore,
					       bootstrap,	 success_end,
					       bootstrap,	 NULL };

	return runbook_begin(steps, target);
}
