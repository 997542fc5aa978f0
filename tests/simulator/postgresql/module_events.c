/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The events that only scripts and the module's schedules use. */
#include "commands/administration.h"
#include "schedule.h"

static int fault_set(int *fault, int value)
{
	const int changes = *fault != value;

	*fault = value;
	pg_changed();
	return changes;
}

#define LASTING(name, field)                                                   \
	static int name##_begin(struct sim_target target)                      \
	{                                                                      \
		return fault_set(&pg_servers[target.node].faults.field, 1);    \
	}                                                                      \
	static void name##_end(struct sim_target target)                       \
	{                                                                      \
		(void)fault_set(&pg_servers[target.node].faults.field, 0);     \
	}

LASTING(checkpointer, has_late_checkpointer)
LASTING(sender, has_late_sender)
LASTING(missing, lacks_module)
LASTING(cancel, cancels_commits)

/* Only the next request is late, so another one can overtake it. */
static int apply_delay(struct sim_target target)
{
	return fault_set(&pg_servers[target.node].faults.apply_ms,
			 1000 + target.value * (target.value % 2 ? 200 : 20));
}

/* The most advanced standby keeps streaming, but responds to no member. */
static int best_copy_hide(struct sim_target target)
{
	struct pg_server *best = NULL;

	(void)target;
	VOUCH_EACH (server, pg_servers, sim_node_count)
		if (server->run.phase == PG_STANDBY &&
		    (!best ||
		     server->data.flushed->end > best->data.flushed->end))
			best = server;
	if (best)
		best->faults.has_bad_passfile = 1;
	return best && fault_set(&best->faults.rejects_members, 1);
}

/* The value chooses the members, the method and k. */
static int contract_choose(struct sim_target target)
{
	const int omitted = target.value % 2 ? standby_of(target) : SIM_NO_NODE;
	char members[VOUCH_TEXT_SIZE] = "";
	int count = 0;

	for (int i = 0; i < sim_node_count; i++) {
		const int node = (target.other + i) % sim_node_count;

		if (node == sim_primary() ||
		    (node == omitted && sim_node_count > 2))
			continue;
		vouch__append(members, sizeof(members), ",", "%s",
			      sim_nodes[node].name);
		count++;
	}
	return command_start(
		sim_primary(),
		"contract set --yes --k=%d --members=%s --method=%s",
		target.value < 200 ? 0 : 1 + target.value / 2 % MAX(count, 1),
		members, target.value < 850 ? "any" : "first");
}

static const struct sim_event events[] = {
	{ "checkpointer-late", 0, checkpointer_begin, checkpointer_end, 0 },
	{ "sender-late", 0, sender_begin, sender_end, 0 },
	{ "apply-late", 0, apply_delay, NULL, 0 },
	{ "module-missing", 0, missing_begin, missing_end, 0 },
	{ "commit-cancel", 0, cancel_begin, cancel_end, 0 },
	{ "best-copy-hidden", 0, best_copy_hide, NULL, 0 },
	{ "contract-any", 0, contract_choose, NULL, 1 },
	{ "expect-reads", 0, reads_expect, NULL, 1 },
	{ 0 },
};

const struct sim_model sim_module = { .events = events };
