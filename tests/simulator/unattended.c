/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The repairs at the end of a schedule hide a needless veto, a needless restart
 * and a standby that never returns. These events require what a healthy cluster
 * promises for one ordinary fault, and that it becomes healthy again.
 */
#include "commands/administration.h"
#include "commands/operator.h"
#include "invariants/truth.h"
#include "schedule.h"

enum {
	SLICE_MS = 1000,
	REPAIR_MS = 20000,
	HEALTH_MS = 400000,
	SERVICE_MS = 60000,
	COMMAND_MS = 300000,
};

int is_ordinary, is_thorough;

/* The cluster when it was last found healthy. */
static struct {
	int primary, k, continues_alone, has_cascade;
	unsigned members, standbys; /* the latter are in the contract */
	unsigned runs[SIM_NODES_MAX];
} healthy;

void health_note(void)
{
	const int primary = sim_primary();
	const struct pg_contract *contract = &pg_servers[primary].run.contract;
	const char *policy = sim_resource_parameter(primary, "without_standby");

	healthy.primary = primary;
	healthy.k = contract->k;
	healthy.continues_alone = policy && strcmp(policy, "continue") == 0;
	healthy.has_cascade = !!sim_resource_parameter(primary, "cascade");
	healthy.members = members_configured(primary);
	healthy.standbys = 0;
	VOUCH_EACH (member, contract->members, contract->count)
		healthy.standbys |= NODE(*member);
	EACH_NODE (node, ALL_NODES)
		healthy.runs[node] = pg_servers[node].run.id;
}

/* --- one fault ------------------------------------------------------------ */

static int is_expendable(int node)
{
	const int standbys = __builtin_popcount(healthy.standbys);

	if (healthy.members != ALL_NODES)
		return 0;
	if (node == healthy.primary && healthy.k == 0)
		return 0;
	return healthy.k < standbys || (healthy.continues_alone &&
					sim_node_count == 2 && healthy.k == 1);
}

static void bystanders_check(int node)
{
	EACH_NODE (other, healthy.members & ~NODE(node))
		if (pg_servers[other].run.id != healthy.runs[other] &&
		    !healthy.continues_alone)
			sim_fail("needless stop", "no fault has affected %s",
				 NAME(other));
}

/* The target has just failed. With the value 1, its server can start again.
 * With the value 2, it has failed during a planned change. */
static int service_expect(struct sim_target target)
{
	const int64_t began = sim_now();
	/* Commits may block until a cascading standby follows the primary. */
	const int limit_ms = healthy.has_cascade ? 3 * SERVICE_MS : SERVICE_MS;

	if ((target.value == 0 && !is_expendable(target.node)) ||
	    (target.value == 2 &&
	     (sim_node_count == 2 || !is_expendable(healthy.primary))))
		return 0;
	while (!clients_are_served(began + QUIET_MS) ||
	       !sim_pacemaker_is_idle()) {
		if (sim_now() > began + limit_ms)
			sim_fail("needless outage",
				 "no commit follows the fault of %s",
				 NAME(target.node));
		(void)sim_run(SLICE_MS);
	}
	if (target.value != 2)
		bystanders_check(target.node);
	return 1;
}

/* A value above 0 is the expected k, plus one. */
static int success_expect(struct sim_target target)
{
	const int64_t end = sim_now() + COMMAND_MS;

	if (!commands_run())
		return 0;
	while (commands_run() && sim_now() < end)
		(void)sim_run(SLICE_MS);
	if (!command_has_succeeded())
		sim_fail("needless refusal",
			 "a command has failed in a healthy cluster");
	if (target.value &&
	    pg_servers[sim_primary()].run.contract.k != target.value - 1)
		sim_fail("needless refusal", "the primary lacks the new k");
	return 1;
}

/* --- the return to health ------------------------------------------------- */

static void repairs_make(int permits_all)
{
	last_event_ms = sim_now();
	if (!permits_all) {
		sim_machines.heal();
		sim_commands.heal();
		return;
	}
	VOUCH_EACH (server, pg_servers, sim_node_count)
		server->data.delay_ms = server->run.is_replay_paused = 0;
	MODELS_CALL(heal);
	if (sim_primary() == SIM_NO_NODE)
		return;
	event_find("subtransactions")
		->undo((struct sim_target){ .node = sim_primary() });
	state_files_repair();
}

/* With the value 0, the administrator only repairs machines and links, and runs
 * the rejoin that vouch requests. Any other value permits all repairs. */
static int health_expect(struct sim_target target)
{
	const int64_t began = sim_now();
	int64_t repair_at = began;

	do {
		if (sim_now() >= repair_at && !commands_run()) {
			repair_at = sim_now() + REPAIR_MS;
			repairs_make(target.value);
		}
		if (!cluster_settle(QUIET_MS, REPAIR_MS) &&
		    sim_now() < began + HEALTH_MS)
			continue;
		if (!health_defect()) {
			health_note();
			return 1;
		}
	} while (sim_now() < began + HEALTH_MS);
	sim_fail("lasting defect", "%s", health_defect());
}

static const struct sim_event events[] = {
	{ "expect-service", 0, service_expect, NULL, 1 },
	{ "expect-success", 0, success_expect, NULL, 1 },
	{ "expect-health", 0, health_expect, NULL, 1 },
	{ 0 },
};

const struct sim_model sim_unattended = { .events = events };
