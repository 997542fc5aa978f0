/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Sets a cluster up as the manual setup does: configure, adopt, clone, enable.
 */
#include "authority/begin_history.h"
#include "commands/members.h"
#include "invariants/invariants.h"
#include "pacemaker/daemons.h"
#include "postgresql/server.h"
#include "schedule.h"

/* Members record each other's WAL positions once a minute. */
enum { WARM_UP_MS = 150000, SLICE_MS = 500, STEP_MS = 120000 };

/* vouch's configuration file at each site. */
static char configurations[2][4096];

static void parameter_define(unsigned site, const char *name, const char *value)
{
	sim_is_standalone |=
		strcmp(name, "manager") == 0 && strcmp(value, "none") == 0;
	sim_resource_define(site, name, value);
	vouch__append(configurations[site == sim_second_site],
		      sizeof(*configurations), "", "%s=\"%s\"\n", name, value);
}

static void parameters_define(const struct schedule *schedule, unsigned site)
{
	char members[256] = "";
	int names_module = 0;

	VOUCH_PRINT(configurations[site == sim_second_site],
		    "name=" SIM_RESOURCE "\n");
	EACH_NODE (node, site)
		vouch__append(members, sizeof(members), " ", "%s=%s",
			      sim_nodes[node].name, sim_nodes[node].address);
	parameter_define(site, "members", members);
	parameter_define(site, "pgdata", SIM_PGDATA);
	parameter_define(site, "bindir", SIM_BINDIR);
	VOUCH_EACH (parameter, schedule->parameters,
		    schedule->parameter_count) {
		parameter_define(site, parameter->name, parameter->value);
		names_module |= strcmp(parameter->name, "server_module") == 0;
	}
	/* A schedule has the server module only if it asks for it. */
	if (!names_module)
		parameter_define(site, "server_module", "off");
}

void node_install(int node)
{
	static unsigned installations;
	char id[40];

	VOUCH_PRINT(id, "%032x\n", ++installations);
	sim_file_write(node, "/etc/machine-id", id);
	sim_file_write(node, SIM_BINDIR "/postgres", "");
	sim_file_write(node, VOUCH_SYSCONFDIR "/" SIM_RESOURCE ".conf",
		       configurations[sim_second_site >> node & 1]);
}

static int adoption_main(int argc, char **argv)
{
	VOUCH_LOCAL(struct vouch_call, call);
	VOUCH_LOCAL(struct vouch_adopted, adopted);
	const struct vouch_deadline deadline = vouch__deadline_in(STEP_MS);
	struct vouch_context context = { 0 };
	struct vouch_error error = { 0 };

	(void)argc;
	(void)argv;
	if (vouch__call_configure(call, NULL, NULL, &error) != VOUCH_OK ||
	    vouch__call_context_open(call, &context, 1, deadline, &error) !=
		    VOUCH_OK ||
	    vouch__adoption_check(&context, deadline, &error) != VOUCH_OK ||
	    vouch__adopt(&context, deadline, adopted, &error) != VOUCH_OK)
		sim_fail("setup", "%s", error.text);
	vouch__context_close(&context);
	return 0;
}

void adoption_run(const struct sim_breakpoint *breakpoint)
{
	const pid_t adoption = sim_process_start(&(struct sim_program){
		.name = "adopt", .main = adoption_main });

	sim_breakpoint_set(breakpoint);
	while (sim_process_exists(adoption))
		if (!sim_run(SLICE_MS))
			sim_process_kill(adoption);
	sim_breakpoint_set(NULL);
}

static void database_create(void)
{
	static const struct sim_breakpoint interruptions[] = {
		{ "any", "epoch_write", 1 }, { "any", "epoch_write done", 1 }
	};

	sim_server_create(0);
	/* Without a CIB, only the journal knows of an interrupted adoption. */
	if (sim_is_standalone && sim_node_count == 2)
		adoption_run(&interruptions[1]);
	else if (sim_chance(30))
		adoption_run(&interruptions[sim_random(2)]);
	adoption_run(NULL);
	for (int node = 1; node < sim_node_count; node++)
		if (!sim_server_clone(node, 0))
			sim_fail("setup", "could not clone the primary");
}

int cluster_settle(int quiet_ms, int limit_ms)
{
	int idle_ms = 0;

	for (; idle_ms < quiet_ms && limit_ms > 0; limit_ms -= SLICE_MS) {
		if (!sim_run(SLICE_MS))
			return 0;
		idle_ms = sim_pacemaker_is_idle() && sim_commands_are_idle()
				  ? idle_ms + SLICE_MS
				  : 0;
	}
	return idle_ms >= quiet_ms;
}

void cluster_set_up(const struct schedule *schedule)
{
	sim_random_seed(~(schedule->seed / SEEDS_PER_CLUSTER));
	sim_nodes_create(schedule->node_count);
	sim_second_site =
		ALL_NODES & ~(ALL_NODES >> schedule->second_site_count);
	MODELS_CALL(init);
	for (int node = 0; node < sim_node_count; node++)
		sim_node_power(node, 1);
	parameters_define(schedule, sim_site_of(0));
	if (sim_second_site)
		parameters_define(schedule, sim_second_site);
	for (int node = 0; node < sim_node_count; node++)
		node_install(node);
	(void)sim_run(60000);
	database_create();
	if (sim_second_site)
		sites_set_up();
	if (sim_is_standalone)
		sim_standalone_enable();
	else
		sim_resource_enable();
	(void)cluster_settle(40000, STEP_MS);
	/* As in `vouch setup`, because the first restart counts as a failure.
	 */
	if (event_find("cleanup")->apply((struct sim_target){ 0 }))
		(void)cluster_settle(QUIET_MS, STEP_MS);
	for (int node = 0; node < sim_node_count; node++) {
		sim_disk_sync(node);
		MODELS_CALL(snapshot, node);
	}
	clients_start();
	(void)sim_run(WARM_UP_MS);
	if (sim_primary() != 0 || !clients_are_served(sim_now() - 10000))
		sim_fail("setup", "n1 does not acknowledge commits");
	invariants_settled();
	health_note();
	pg_first_backup = pg_servers[0].data;
}
