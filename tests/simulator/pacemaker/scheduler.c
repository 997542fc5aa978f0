/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * This file computes a transition from a CIB, for the promotable clone that
 * `vouch setup` configures, with no-quorum-policy=stop.
 */
#include "pacemaker/daemons.h"

enum { SCORE_INFINITY = 1000000 };

struct placement {
	struct instance instances[SIM_NODES_MAX];
	unsigned managed, running; /* after the transition */
	int has_unmanaged_primary;
};

static int needs_fencing(const struct cib *cib, int node,
			 const struct instance *instance)
{
	if (cib_is_unclean(cib, node))
		return 1;
	return cib_manages(cib, node) &&
	       (instance->needs_fencing ||
		(!cib->nodes[node].is_online && instance->role > STOPPED));
}

static int may_run(const struct cib *cib, int node)
{
	const struct configuration *it = &cib->configuration;

	return cib->has_quorum && !it->is_stopped &&
	       !(it->gives_way & NODE(node) &&
		 sim_now() < it->gives_way_until) &&
	       !((it->in_standby | it->banned) & NODE(node)) &&
	       !cib->nodes[node].attributes.shuts_down;
}

/* Fencing implies the demotion and the stop, and the peers are notified. */
static void fencing_plan(int node, enum role role, struct plan *plan)
{
	plan->fenced |= NODE(node);
	if (role == PROMOTED)
		plan->on[DEMOTE] |= NODE(node);
	if (role > STOPPED)
		plan->on[STOP] |= NODE(node);
}

static void node_place(const struct cib *cib, int node,
		       struct placement *placement, struct plan *plan)
{
	const struct node_state *state = &cib->nodes[node];
	const struct instance instance = history_instance(&state->history);

	placement->instances[node] = instance;
	if (needs_fencing(cib, node, &instance)) {
		if (cib->has_quorum && !cib->configuration.is_in_maintenance &&
		    !cib->configuration.is_without_fencing)
			fencing_plan(node, instance.role, plan);
		return;
	}
	if (state->is_online && instance.role == UNPROBED)
		plan->on[MONITOR] |= NODE(node);
	if (state->is_online && state->attributes.shuts_down)
		plan->leaving |= NODE(node);
	if (!cib_manages(cib, node) || instance.is_blocked) {
		placement->has_unmanaged_primary |= instance.role == PROMOTED;
		if (state->is_online && state->history.monitor.action)
			plan->cancelled |= NODE(node);
	} else if (state->is_online) {
		placement->managed |= NODE(node);
		if (may_run(cib, node) && !instance.is_banned)
			placement->running |= NODE(node);
	}
}

static int promotion_score(const struct cib *cib, int node)
{
	const struct attributes *attributes = &cib->nodes[node].attributes;
	const int score = attributes->has_score ? attributes->score : -1;

	return score > -SCORE_INFINITY &&
			       (cib->configuration.preferred & NODE(node)) &&
			       sim_now() < cib->configuration.preferred_until
		       ? SCORE_INFINITY
		       : score;
}

/* Among equal scores, the higher present role wins. */
static unsigned primary_choose(const struct cib *cib,
			       const struct placement *placement)
{
	unsigned chosen = 0;
	int best = -1;

	EACH_NODE (node,
		   placement->running & ~cib->configuration.unpromotable) {
		const int rank = promotion_score(cib, node) * (PROMOTED + 1) +
				 (int)placement->instances[node].role;

		if (rank > best) {
			best = rank;
			chosen = NODE(node);
		}
	}
	return placement->has_unmanaged_primary ? 0 : chosen;
}

/* The agent's metadata does not mark these parameters as reloadable. */
static int needs_restart(const struct cib *cib, int node)
{
	static const char *const names[] = { "pgdata", "bindir", "config_file",
					     "socket_dir", "system_user" };
	const struct pair *started = cib->nodes[node].history.parameters;

	VOUCH_EACH (name, names, VOUCH_COUNT(names)) {
		const char *before = pair_find(started, *name);
		const char *now =
			pair_find(cib->configuration.parameters, *name);

		if (started &&
		    strcmp(before ? before : "", now ? now : "") != 0)
			return 1;
	}
	return 0;
}

static void actions_plan(const struct cib *cib, int node,
			 const struct placement *placement, struct plan *plan)
{
	const struct instance *it = &placement->instances[node];
	const unsigned self = NODE(node), runs = placement->running & self;
	const unsigned is_primary = plan->primaries & self;
	const int stays = it->role > STOPPED && runs && !it->has_failed &&
			  !needs_restart(cib, node);
	const int keeps_role = stays && (it->role == PROMOTED) == !!is_primary;
	const int interval_ms =
		is_primary ? PROMOTED_INTERVAL_MS : UNPROMOTED_INTERVAL_MS;

	if (it->role > STOPPED)
		plan->active |= self;
	if (it->role == PROMOTED && !keeps_role)
		plan->on[DEMOTE] |= self;
	if (!stays) {
		plan->on[STOP] |= plan->active & self;
		plan->on[START] |= runs;
	} else if (cib->nodes[node].history.parameters !=
		   cib->configuration.parameters) {
		plan->on[RELOAD] |= self;
	}
	if (!keeps_role)
		plan->on[PROMOTE] |= is_primary;
	if (stays && it->monitor_ms != interval_ms)
		plan->cancelled |= self;
	if (!keeps_role || it->monitor_ms != interval_ms ||
	    (plan->on[RELOAD] & self))
		plan->monitored |= runs;
}

/*
 * Instances are assigned in the order of their promotion scores, and one that
 * runs nowhere gets the best score of any node. So the instance of an absent
 * node can precede a blocked instance, and is started on that same node. The
 * start ends the block.
 */
static void spares_plan(const struct cib *cib,
			const struct placement *placement, struct plan *plan)
{
	unsigned blocked = 0;
	int best = 0, spares = 0;

	EACH_NODE (node, cib->site) {
		if (placement->instances[node].is_blocked)
			blocked |= NODE(node);
		else if (!(placement->running & NODE(node)))
			spares += placement->instances[node].role <= STOPPED;
		else if (promotion_score(cib, node) > best)
			best = promotion_score(cib, node);
	}
	EACH_NODE (node, best > 0 ? blocked & ~plan->fenced : 0) {
		if (cib->nodes[node].is_online && cib_manages(cib, node) &&
		    may_run(cib, node) &&
		    !placement->instances[node].is_banned &&
		    promotion_score(cib, node) < best && spares-- > 0) {
			plan->on[START] |= NODE(node);
			plan->monitored |= NODE(node);
		}
	}
}

struct plan scheduler_run(const struct cib *cib)
{
	struct placement placement = { 0 };
	struct plan plan = { 0 };

	/* Reinstalled nodes have an empty CIB until a peer joins them. */
	if (!cib->configuration.parameters)
		return plan;
	EACH_NODE (node, cib->site)
		node_place(cib, node, &placement, &plan);
	plan.primaries = primary_choose(cib, &placement);
	EACH_NODE (node, placement.managed)
		actions_plan(cib, node, &placement, &plan);
	spares_plan(cib, &placement, &plan);
	return plan;
}
