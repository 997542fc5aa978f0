/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A cluster with manager=none. In place of Pacemaker, a script on each node
 * runs the monitor, restarts a server that has failed, and requests a promotion
 * while no primary responds. It declares down only nodes that are off, or whose
 * incomplete rejoin keeps their server from starting.
 */
#include "commands/administration.h"
#include "exceptions.h"

enum { INTERVAL_MS = 5000 };
enum command { MONITOR, START, STOP, DEMOTE, PROMOTE, REJOIN };

int sim_is_standalone;
static int is_enabled;
static enum command requested[SIM_NODES_MAX]; /* by the administrator */
static int64_t first_promotion_until;

static void command_run(int node, intptr_t command);

static int is_to_promote(int node)
{
	if (sim_now() < first_promotion_until)
		return node == 0 && !sim_server_is_primary(node);
	for (int other = 0; other < sim_node_count; other++)
		if (sim_server_is_primary(other) &&
		    (other == node ||
		     sim_link_connects(SIM_NETWORK_DATABASE, node, other)))
			return 0;
	return sim_chance(40);
}

static void command_end(int node, intptr_t command, int status,
			const char *reason)
{
	enum command next = MONITOR;

	(void)reason;
	if (command == STOP && requested[node] == REJOIN)
		next = REJOIN;
	else if (command == STOP || command == REJOIN)
		next = START;
	else if (command == MONITOR &&
		 (status != 0 || requested[node] == REJOIN))
		next = STOP;
	else if (command == MONITOR && requested[node] != MONITOR)
		next = requested[node];
	else if (command == MONITOR && is_to_promote(node))
		next = PROMOTE;
	if (next == requested[node])
		requested[node] = MONITOR;
	sim_timer(node, next == MONITOR ? INTERVAL_MS : 0, command_run, next);
}

static int is_down(int node)
{
	return !sim_nodes[node].is_on ||
	       sim_file_read(node, VOUCH_STATEDIR "/" SIM_RESOURCE "/rejoin");
}

/* Returns how many members have begun a rejoin so recently that the primary may
 * not have admitted them, including this one. */
static int rejoins_count(int node)
{
	enum { ADMISSION_MS = 30000 };
	static int64_t began[SIM_NODES_MAX];
	int count = 0;

	began[node] = sim_now();
	for (int other = 0; other < sim_node_count; other++)
		count += began[other] != 0 &&
			 sim_now() - began[other] < ADMISSION_MS;
	return count;
}

static void command_run(int node, intptr_t command)
{
	static const char *const names[] = { "monitor", "start",   "stop",
					     "demote",	"promote", "rejoin" };
	const char *argv[2 * SIM_NODES_MAX + 5] = { "vouch", names[command],
						    "--quiet" };
	const struct sim_program program = {
		.node = node,
		.name = "vouch",
		.main = sim_cli_main,
		.argv = argv,
		.ended = command_end,
		.data = command,
	};
	int count = 3;

	VOUCH_EACH (other, sim_nodes, sim_node_count) {
		if (command != PROMOTE || other == &sim_nodes[node] ||
		    !is_down((int)(other - sim_nodes)))
			continue;
		argv[count++] = "--assert-down";
		argv[count++] = other->name;
		argv[count] = "--reason=simulated";
	}
	if (command == REJOIN) {
		argv[count++] = "--yes";
		argv[count] = "--method=copy";
		if (sim_primary() != SIM_NO_NODE &&
		    rejoins_count(node) >
			    pg_servers[sim_primary()].run.contract.k)
			outage_cause_add(CAUSE_UNADMITTED_REJOINS);
	}
	if (command != MONITOR)
		sim_trace(node, "vouch %s", names[command]);
	(void)sim_process_start(&program);
}

void sim_standalone_enable(void)
{
	is_enabled = 1;
	first_promotion_until = sim_now() + 6 * INTERVAL_MS;
	for (int node = 0; node < sim_node_count; node++)
		command_run(node, STOP);
}

static void power(int node, int is_on)
{
	if (is_enabled && is_on)
		sim_timer(node, 2 * INTERVAL_MS, command_run, START);
}

static int demote(struct sim_target target)
{
	requested[target.node] = DEMOTE;
	return is_enabled;
}

static int needs_rejoin(int node)
{
	const struct pg_server *server = &pg_servers[node];

	return sim_primary() != SIM_NO_NODE &&
	       (!pg_has_data(server) || server->run.refuses_reads ||
		server->data.written->end <
			pg_servers[sim_primary()].data.removed);
}

/* `vouch monitor` leaves a standby running that vouch has not started. */
static void heal(void)
{
	for (int node = 0; node < sim_node_count; node++)
		if (sim_server_is_manual(node))
			requested[node] = STOP;
		else if (needs_rejoin(node))
			requested[node] = REJOIN;
}

static const struct sim_event events[] = {
	{ "demote-command", 10, demote, NULL, 1 },
	{ 0 },
};

const struct sim_model sim_standalone = { .events = events,
					  .power = power,
					  .heal = heal };
