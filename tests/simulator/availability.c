/* SPDX-License-Identifier: GPL-2.0-or-later */
/* With the module, a change stops no server, and each read hold ends. */
#include "pacemaker/daemons.h"
#include "postgresql/server.h"
#include "schedule.h"

enum { SLICE_MS = 1000, HOLD_MS = 90000 };

/* None of these events is a reason to stop a server. */
static const char harmless[] =
	"contract-set,contract-narrow,contract-any,contract-abort,member-add,"
	"member-remove,checkpointer-late,sender-late,apply-late,commit-cancel,"
	"module-missing,stream-lag,check,checks,report,expect-commits,"
	"expect-copies,expect-reads,expect-recovery";
/* These are a reason only for their own node, while the primary has quorum. */
static const char departures[] =
	"power-off,power-on,server-crash,node-standby,pacemaker-stop";

static unsigned disturbed;

static int is_change(const char *command)
{
	return vouch__starts_with(command, "contract") ||
	       vouch__starts_with(command, "member") ||
	       vouch__starts_with(command, "policy");
}

static int is_harmless(const struct step *step, int node)
{
	if (!step->event)
		return is_change(step->command);
	if (vouch__list_has("kill,stall", ",", step->event->name))
		return sim_process_exists(sim_stop.pid) &&
		       sim_stop.node == node && is_change(sim_stop.action);
	return vouch__list_has(harmless, ",", step->event->name);
}

void disturbance_add(const struct step *step, int node)
{
	if (is_harmless(step, node))
		return;
	if (step->event && node != sim_primary() &&
	    (disturbed & ~NODE(node)) == 0 &&
	    vouch__list_has(departures, ",", step->event->name))
		disturbed |= NODE(node);
	else
		disturbed = ALL_NODES;
}

/* A member that is being removed has a ban. */
void sim_oracle_stopping(int node)
{
	if (outcome && pg_has_module(&pg_servers[node].run) &&
	    !sim_is_standalone &&
	    !((disturbed | daemons[node].cib.configuration.banned) &
	      NODE(node)))
		sim_fail("needless stop", "no fault has affected %s",
			 sim_nodes[node].name);
}

/* Until hot standby begins, clients are rejected with or without a hold. */
static int holds_needlessly(const struct pg_server *server)
{
	return server->run.phase >= PG_STANDBY &&
	       pg_holds_reads(&server->run) && server->run.receiver.session &&
	       clients_are_served(sim_now() - QUIET_MS);
}

void holds_await(void)
{
	const int64_t end = sim_now() + HOLD_MS;

	VOUCH_EACH (server, pg_servers, sim_node_count) {
		while (holds_needlessly(server) && sim_now() < end)
			(void)sim_run(SLICE_MS);
		if (holds_needlessly(server))
			sim_fail("reads block", "%s streams, but holds reads",
				 sim_nodes[server->node].name);
	}
}

int reads_expect(struct sim_target target)
{
	const struct pg_run *run = &pg_servers[target.node].run;

	if (run->phase < PG_STANDBY || pg_holds_reads(run))
		sim_fail("reads block", "%s serves no reads",
			 sim_nodes[target.node].name);
	return 1;
}
