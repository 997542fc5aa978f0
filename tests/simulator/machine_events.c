/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The faults of machines, networks, disks and processes. */
#include "exceptions.h"
#include "postgresql/server.h"
#include "schedule.h"

static int lacks_database[SIM_NODES_MAX];

/* --- power and pauses ----------------------------------------------------- */

static int power_set(int node, int is_on)
{
	const int changes = sim_nodes[node].is_on != is_on;

	sim_node_power(node, is_on);
	return changes;
}

static int power_off(struct sim_target target)
{
	return power_set(target.node, 0);
}

static int power_on(struct sim_target target)
{
	return power_set(target.node, 1);
}

static void power_restore(struct sim_target target)
{
	sim_node_power(target.node, 1);
}

static int blackout(struct sim_target target)
{
	int count = 0;

	(void)target;
	for (int node = 0; node < sim_node_count; node++)
		count += power_set(node, 0);
	return count > 0;
}

/* With an odd value the target stays off. */
static void blackout_end(struct sim_target target)
{
	for (int node = 0; node < sim_node_count; node++)
		if (node != target.node || target.value % 2 == 0)
			sim_node_power(node, 1);
}

/* The target and the other node stay off. */
static void pair_blackout_end(struct sim_target target)
{
	for (int node = 0; node < sim_node_count; node++)
		if (node != target.node && node != target.other)
			sim_node_power(node, 1);
}

static int machine_pause(struct sim_target target)
{
	if (!sim_node_runs(target.node))
		return 0;
	sim_clocks_stop_in_pause(target.node, target.value % 2);
	sim_node_pause(target.node, 1);
	return 1;
}

static void pause_end(struct sim_target target)
{
	sim_node_pause(target.node, 0);
}

static int machine_resume(struct sim_target target)
{
	const int was_paused = sim_nodes[target.node].is_paused;

	pause_end(target);
	return was_paused;
}

static int clock_step(struct sim_target target)
{
	sim_clock_step(target.node,
		       (target.value + 1) * (target.value % 2 ? -500 : 500));
	return sim_nodes[target.node].is_on;
}

/* --- the network ---------------------------------------------------------- */

/* The value chooses both networks, the cluster's or the database's. From 800
 * on, only the packets that leave `side` are affected. */
static int links_set(unsigned side, unsigned others, int value, int is_cut)
{
	int changes = 0;

	for (int i = 0; i < sim_node_count * sim_node_count; i++) {
		const int from = i / sim_node_count, to = i % sim_node_count;

		if (!(side >> from & others >> to & 1) &&
		    !(value < 800 && (side >> to & others >> from & 1)))
			continue;
		if (value % 3 != 2)
			changes += sim_link_set(SIM_NETWORK_CLUSTER, from, to,
						is_cut);
		if (value % 3 != 1)
			changes += sim_link_set(SIM_NETWORK_DATABASE, from, to,
						is_cut);
	}
	if (changes > 0)
		MODELS_CALL(network_changed);
	return changes > 0;
}

static int isolate(struct sim_target target)
{
	return links_set(1U << target.node, ~0U, target.value, 1);
}

static int reconnect(struct sim_target target)
{
	return links_set(1U << target.node, ~0U, target.value, 0);
}

static void isolation_end(struct sim_target target)
{
	(void)reconnect(target);
}

static int cut(struct sim_target target)
{
	return links_set(1U << target.node, 1U << target.other, target.value,
			 1);
}

static void cut_end(struct sim_target target)
{
	(void)links_set(1U << target.node, 1U << target.other, target.value, 0);
}

static int partition(struct sim_target target)
{
	const unsigned pair = 1U << target.node | 1U << target.other;

	return links_set(pair, ~pair, target.value, 1);
}

static void partition_end(struct sim_target target)
{
	const unsigned pair = 1U << target.node | 1U << target.other;

	(void)links_set(pair, ~pair, target.value, 0);
}

/* --- processes ------------------------------------------------------------ */

static pid_t victim_of(struct sim_target target)
{
	if (!sim_node_runs(target.node))
		return 0;
	return sim_stop.node == target.node && sim_process_exists(sim_stop.pid)
		       ? sim_stop.pid
		       : sim_process_pick(target.node, target.value);
}

static int process_kill(struct sim_target target)
{
	const pid_t victim = victim_of(target);

	sim_process_kill(victim);
	return victim != 0;
}

static int process_stall(struct sim_target target)
{
	const pid_t victim = victim_of(target);

	if (victim)
		sim_process_stall(victim, 1000 + 30 * target.value);
	return victim != 0;
}

/* The value chooses the kind of call, and how many of them succeed first. */
static int call_fail(struct sim_target target)
{
	sim_call_fail(target.node, (enum sim_call)(target.value % SIM_CALLS),
		      target.value / SIM_CALLS % 8);
	return sim_node_runs(target.node);
}

/* --- disks ---------------------------------------------------------------- */

static int disk_break(int node, int error)
{
	if (!sim_nodes[node].is_on || sim_disk_error(node))
		return 0;
	sim_disk_fail(node, error);
	return 1;
}

static int disk_full(struct sim_target target)
{
	return disk_break(target.node, ENOSPC);
}

static int disk_error(struct sim_target target)
{
	return disk_break(target.node, target.value % 4 == 3 ? EROFS : EIO);
}

static void disk_repair(struct sim_target target)
{
	sim_disk_fail(target.node, 0);
}

static void database_restore(int node, int source)
{
	if (lacks_database[node] && source != SIM_NO_NODE &&
	    sim_server_clone(node, source)) {
		sim_trace(node, "is cloned from %s", sim_nodes[source].name);
		lacks_database[node] = 0;
	}
}

/* With an odd value the base backup comes from any node, however old its WAL.
 */
static int reinstall(struct sim_target target)
{
	oracle_storage_lose(target.node, 0);
	sim_node_power(target.node, 0);
	outage_cause_add(CAUSE_REINSTALL);
	sim_disk_erase(target.node);
	node_install(target.node);
	MODELS_CALL(reinstall, target.node);
	lacks_database[target.node] = 1;
	sim_node_power(target.node, 1);
	database_restore(target.node,
			 target.value % 2 ? target.other : sim_primary());
	return 1;
}

static int snapshot(struct sim_target target)
{
	MODELS_CALL(snapshot, target.node);
	return 1;
}

/* Without the event "snapshot", the node returns to the time of the setup. */
static int rollback(struct sim_target target)
{
	oracle_storage_lose(target.node, 1);
	sim_node_power(target.node, 0);
	outage_cause_add(CAUSE_ROLLBACK);
	MODELS_CALL(rollback, target.node);
	lacks_database[target.node] = !pg_servers[target.node].data.system_id;
	sim_node_power(target.node, 1);
	return 1;
}

/* The budget does not count this loss, so that the oracle's tests can fail. */
static int rollback_all(struct sim_target target)
{
	(void)blackout(target);
	for (int node = 0; node < sim_node_count; node++)
		MODELS_CALL(rollback, node);
	blackout_end(target);
	return 1;
}

/* --- the table ------------------------------------------------------------ */

static void machines_heal(void)
{
	(void)links_set(~0U, ~0U, 0, 0);
	for (int node = 0; node < sim_node_count; node++) {
		sim_disk_fail(node, 0);
		sim_call_spare(node);
		sim_node_pause(node, 0);
		sim_node_power(node, 1);
		database_restore(node, sim_primary());
	}
}

static int heal(struct sim_target target)
{
	(void)target;
	MODELS_CALL(heal);
	return 1;
}

static int report(struct sim_target target)
{
	(void)target;
	primary_report();
	return 1;
}

static int commits_expect(struct sim_target target)
{
	(void)target;
	cluster_expect_commits();
	return 1;
}

/* Only machines and links are repaired. The value is the expected k. */
static int recovery_expect(struct sim_target target)
{
	machines_heal();
	cluster_expect_streaming(target.value);
	return 1;
}

static const struct sim_event events[] = {
	{ "power-off", 60, power_off, power_restore, 0 },
	{ "blackout", 15, blackout, blackout_end, 0 },
	{ "blackout-of-pair", 0, blackout, pair_blackout_end, 0 },
	{ "pause", 20, machine_pause, pause_end, 0 },
	{ "clock-step", 4, clock_step, NULL, 0 },
	{ "isolate", 25, isolate, isolation_end, 0 },
	{ "cut", 20, cut, cut_end, 0 },
	{ "partition", 8, partition, partition_end, 0 },
	{ "kill", 25, process_kill, NULL, 0 },
	{ "stall", 10, process_stall, NULL, 0 },
	{ "call-fails", 0, call_fail, NULL, 0 },
	{ "disk-full", 8, disk_full, disk_repair, 0 },
	{ "disk-error", 10, disk_error, disk_repair, 0 },
	{ "reinstall", 8, reinstall, NULL, 0 },
	{ "rollback", 6, rollback, NULL, 0 },
	{ "rollback-all", 0, rollback_all, NULL, 0 },
	{ "snapshot", 3, snapshot, NULL, 1 },
	{ "power-on", 10, power_on, NULL, 1 },
	{ "heal", 5, heal, NULL, 1 },
	{ "resume", 0, machine_resume, NULL, 1 },
	{ "reconnect", 0, reconnect, NULL, 1 },
	{ "report", 0, report, NULL, 1 },
	{ "expect-commits", 0, commits_expect, NULL, 1 },
	{ "expect-recovery", 0, recovery_expect, NULL, 1 },
	{ 0 },
};

const struct sim_model sim_machines = { .events = events,
					.snapshot = sim_disk_snapshot,
					.rollback = sim_disk_rollback,
					.heal = machines_heal };
