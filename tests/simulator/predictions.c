/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Records what `vouch status` predicts on each node, destroys the primary, and
 * compares. A promotion after which all commits block counts for both a
 * promised failover and a predicted veto.
 */
#include "predictions.h"

#include "commands/administration.h"
#include "commands/operator.h"
#include "pacemaker/daemons.h"
#include "postgresql/server.h"
#include "schedule.h"
#include "standby/readiness.h"

enum { SLICE_MS = 1000, IDLE_MS = 70000, PATIENCE_MS = 150000 };
/* The reports from before the last fault have expired by then. */
enum { REPORT_MS = (VOUCH_READINESS_FRESH_S + 2) * 1000 };

enum prediction { NOTHING, FAILOVER, VETO, PREDICTIONS };
static const char *const names[] = { "nothing", "a failover", "a veto" };

/* test_predictions finds each of these texts in the manual. */
#define EXCUSE(text) text

int tests_predictions;

static enum prediction prediction_of(const char *text)
{
	const char *promise = strstr(text, "can take over");
	const char *doubt = strstr(text, "unknown whether");

	if (strstr(text, "no failover is possible"))
		return VETO;
	return promise && (!doubt || promise < doubt) ? FAILOVER : NOTHING;
}

/* Returns the nodes that run Pacemaker in that node's partition. */
static unsigned partition_of(int node)
{
	unsigned nodes = 0;

	EACH_NODE (other, ALL_NODES)
		if (sim_pacemaker_runs(other) && sim_node_runs(other) &&
		    daemons[other].ring == daemons[node].ring)
			nodes |= NODE(other);
	return nodes;
}

/* These two return what no node could observe before the primary's loss, or
 * NULL. */
static const char *promise_excuse(int lost, unsigned online)
{
	if (cluster_faults.unfenceable & NODE(lost))
		return EXCUSE("a fence device that fails only when used");
	EACH_NODE (node, ALL_NODES & ~NODE(lost)) {
		if (pg_servers[node].faults.crashes_in_promotion ||
		    pg_servers[node].faults.crashes_with_clients)
			return EXCUSE("a crash of the new primary");
		if (!(online & NODE(node)) && partition_of(node) & online &&
		    online & ~NODE(lost) & ~partition_of(node))
			return EXCUSE("an offline node with partial links");
	}
	return NULL;
}

static const char *veto_excuse(unsigned online)
{
	return partition_of(sim_primary()) & ~online
		       ? EXCUSE("an offline node that returns")
		       : NULL;
}

/* Returns what has happened, or NOTHING if that fits both predictions. */
static enum prediction outcome_await(int awaits_commit)
{
	const int64_t lost_at = sim_now();
	int is_promoted = 0, idle_ms = 0;

	while (sim_now() < lost_at + PATIENCE_MS) {
		(void)sim_run(SLICE_MS);
		idle_ms = sim_pacemaker_is_idle() ? idle_ms + SLICE_MS : 0;
		if (awaits_commit && idle_ms > IDLE_MS)
			break;
		if (sim_primary() == SIM_NO_NODE ||
		    sim_server_is_manual(sim_primary()))
			continue;
		if (clients_are_served(lost_at + 1))
			return FAILOVER;
		is_promoted |= sim_pacemaker_is_idle();
		if (is_promoted && !awaits_commit)
			break;
	}
	return is_promoted ? NOTHING : VETO;
}

static void predictions_compare(int primary)
{
	const unsigned run = pg_servers[primary].run.id;
	char said[PREDICTIONS][400] = { "" };
	const struct step loss = { .event = event_find("destroy") };
	const unsigned online = partition_of(primary);
	enum prediction happened, wrong;
	const char *excuse;

	EACH_NODE (node, ALL_NODES) {
		const char *text = sim_node_runs(node)
					   ? terminal_status(node)->advice.text
					   : "";

		VOUCH_PRINT(said[prediction_of(text)], "%.10s: %.380s",
			    sim_nodes[node].name, text);
	}
	if (sim_primary() != primary || pg_servers[primary].run.id != run) {
		sim_count("not predicted: the primary changed meanwhile");
		return;
	}
	for (enum prediction one = FAILOVER; one < PREDICTIONS; one++)
		if (said[one][0]) {
			sim_trace(SIM_NO_NODE, "vouch status predicts %s",
				  names[one]);
			count_of("predicted: %s", names[one]);
		}
	if (!said[FAILOVER][0] && !said[VETO][0]) {
		sim_trace(SIM_NO_NODE, "vouch status predicts nothing");
		sim_count("predicted: nothing");
		return;
	}
	if (said[FAILOVER][0] && said[VETO][0])
		sim_fail("contradiction", "%.240s | %.240s", said[FAILOVER],
			 said[VETO]);
	runbook_abandon();
	disturbance_add(&loss, primary);
	(void)loss.event->apply((struct sim_target){ .node = primary });
	happened = outcome_await(said[VETO][0]);
	wrong = happened == VETO ? FAILOVER : VETO;
	if (happened == NOTHING || !said[wrong][0])
		return;
	excuse = wrong == VETO ? veto_excuse(online)
			       : promise_excuse(primary, online);
	if (!excuse)
		sim_fail(wrong == VETO ? "false veto" : "false promise", "%s",
			 said[wrong]);
	sim_trace(SIM_NO_NODE, "excused: %s", excuse);
	count_of("prediction excused: %s", excuse);
}

int prediction_expect(struct sim_target target)
{
	(void)target;
	if (sim_primary() == SIM_NO_NODE)
		return 0;
	predictions_compare(sim_primary());
	return 1;
}

/* Without a primary there is nothing to predict. The machines and links of such
 * a cluster are repaired first, and its other faults stay. */
void predictions_test(void)
{
	if (sim_is_standalone) {
		sim_count("not predicted: no cluster manager fails over");
		return;
	}
	if (sim_primary() == SIM_NO_NODE) {
		sim_count("machines repaired before the prediction");
		sim_machines.heal();
	}
	(void)sim_run(REPORT_MS);
	if (!prediction_expect((struct sim_target){ 0 }))
		sim_count("not predicted: there is no primary");
}
