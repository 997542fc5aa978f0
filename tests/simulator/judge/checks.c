/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Pacemaker requests few promotions, and mostly at safe moments. During the
 * event "checks", each standby also asks for a verdict soon after any change,
 * as `vouch check` does. The search for advice is left out, because it is slow.
 */
#include "authority/contract.h"
#include "commands/members.h"
#include "evidence/collect.h"
#include "judge/judge.h"
#include "pacemaker/daemons.h"
#include "postgresql/server.h"
#include "schedule.h"

enum { PAUSE_MS = 600, TIMEOUT_MS = 20000, CHECKS_MAX = 150 };

static int checks_left;
static uint64_t checked_states[SIM_NODES_MAX];

int check_collect(struct vouch_evidence *evidence)
{
	VOUCH_LOCAL(struct vouch_call, call);
	const struct vouch_deadline deadline = vouch__deadline_in(TIMEOUT_MS);
	const struct vouch_request request = { .id = "check",
					       .reason = "check",
					       .origin = VOUCH_ORIGIN_OPERATOR,
					       .authorized = VOUCH_YES };
	struct vouch_context context = { 0 };
	struct vouch_error error = { 0 };
	const int has_collected =
		vouch__call_configure(call, NULL, NULL, &error) == VOUCH_OK &&
		vouch__context_open(&context, &call->config, 0, deadline,
				    &error) == VOUCH_OK &&
		vouch__contract_load(&call->config, &error) == VOUCH_OK &&
		vouch__collect(&context, &request, NULL, 0, deadline, evidence,
			       &error) == VOUCH_OK;

	vouch__context_close(&context);
	return has_collected;
}

static int check_main(int argc, char **argv)
{
	VOUCH_LOCAL(struct vouch_evidence, evidence);

	(void)argc;
	(void)argv;
	if (check_collect(evidence))
		judge_evidence(evidence);
	return 0;
}

/* Returns a number that changes with most of what the node could observe. */
static uint64_t state_digest(int node)
{
	uint64_t digest = daemons[node].cib.epoch;

	EACH_NODE (other, ALL_NODES) {
		const struct node_state *state =
			&daemons[node].cib.nodes[other];
		const int facts[] = {
			(int)pg_servers[other].run.phase,
			sim_link_connects(SIM_NETWORK_DATABASE, node, other),
			state->is_in_ring,
			state->is_online,
			(int)state->expected,
			state->history.last.is_pending,
		};

		VOUCH_EACH (fact, facts, VOUCH_COUNT(facts))
			digest = digest * 31 + (uint64_t)*fact;
	}
	return digest;
}

/* Beside a primary that responds, several rules veto at once. */
static int is_due(int node)
{
	const int primary = sim_primary();

	if (!sim_node_runs(node) || pg_servers[node].run.phase != PG_STANDBY)
		return 0;
	if (primary != SIM_NO_NODE && !sim_server_is_manual(primary) &&
	    sim_link_connects(SIM_NETWORK_DATABASE, node, primary))
		return 0;
	return checked_states[node] != state_digest(node) || sim_chance(2);
}

static void checks_start(int no_node, intptr_t unused)
{
	if (checks_left <= 0)
		return;
	EACH_NODE (node, ALL_NODES) {
		if (!is_due(node))
			continue;
		checks_left--;
		checked_states[node] = state_digest(node);
		(void)sim_process_start(&(struct sim_program){
			.node = node, .name = "check", .main = check_main });
	}
	sim_timer(no_node, 1 + sim_random(PAUSE_MS), checks_start, unused);
}

static int checks_begin(struct sim_target target)
{
	(void)target;
	if (checks_left > 0)
		return 0;
	checks_left = CHECKS_MAX;
	checks_start(SIM_NO_NODE, 0);
	return 1;
}

static const struct sim_event events[] = {
	{ "checks", 15, checks_begin, NULL, 1 },
	{ "expect-standby", 0, standby_expect, NULL, 1 },
	{ "expect-copies", 0, copies_expect, NULL, 1 },
	{ "fact-orders", 0, fact_orders_begin, NULL, 1 },
	{ 0 },
};

const struct sim_model sim_checks = { .events = events };
