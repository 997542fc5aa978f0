/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * This file joins the nodes, elects the DC, and carries out its transitions.
 * An aborted transition still waits for the actions that have begun, and sends
 * the notification that follows them.
 */
#include "pacemaker/daemons.h"

enum {
	JOIN_MS = 1000,
	ELECTION_MS = 500,
	DEADTIME_MS = 5000, /* a new node waits so long for an existing DC */
	SCHEDULER_MS = 60,
	FENCING_ATTEMPTS = 10,
};

enum phase { BEFORE, ACT, AFTER, AWAIT_FENCING, RECUR };

/* clang-format off */
static const struct step {
	enum phase phase;
	enum action action;
} steps[] = {
	{ ACT, MONITOR },
	{ BEFORE, DEMOTE }, { ACT, DEMOTE }, { AFTER, DEMOTE },
	{ BEFORE, STOP }, { ACT, STOP }, { AFTER, STOP },
	{ ACT, RELOAD },
	{ AWAIT_FENCING, NO_ACTION },
	{ BEFORE, START }, { ACT, START }, { AFTER, START },
	{ BEFORE, PROMOTE }, { ACT, PROMOTE }, { AFTER, PROMOTE },
	{ RECUR, MONITOR },
};
/* clang-format on */

static int is_enabled;

/* --- membership ----------------------------------------------------------- */

static unsigned joined_nodes(const struct ring *ring)
{
	unsigned joined = 0;

	EACH_NODE (node, ring->members)
		if (daemons[node].ring == ring && daemons[node].has_joined)
			joined |= NODE(node);
	return joined;
}

void pacemaker_start(int node)
{
	if (sim_is_standalone)
		return;
	corosync_start(node);
	if (daemons[node].started_ms)
		return;
	daemons[node].started_ms = sim_now();
	cib_load(node);
	controllers_run_in(JOIN_MS);
}

void pacemaker_exit(int node)
{
	struct daemons *it = &daemons[node];

	*it = (struct daemons){ .ring = it->ring,
				.ever_seen = it->ever_seen,
				.awaits_ring = it->awaits_ring };
	executor_reset(node);
	sim_wake(&it->cib);
	cib_deliver();
}

static void node_join(int node)
{
	struct daemons *it = &daemons[node];
	struct ring *ring = it->ring;

	if (!joined_nodes(ring))
		ring->cib = it->cib;
	cib_merge(&ring->cib, &it->cib);
	if (ring->cib.dc == node)
		ring->cib.dc = SIM_NO_NODE;
	it->has_joined = 1;
	cib_publish(node, 1);
}

static void election_run(int node)
{
	struct ring *ring = daemons[node].ring;

	if (ring->is_broken || (ring->cib.dc != SIM_NO_NODE &&
				(joined_nodes(ring) & NODE(ring->cib.dc))))
		return;
	if (!ring->election_ends) {
		const int ms = ring->cib.nodes[node].written_ms
				       ? 1 + sim_random(ELECTION_MS)
				       : DEADTIME_MS;

		ring->election_ends = sim_now() + ms;
		ring->cib.dc = SIM_NO_NODE;
		controllers_run_in(ms);
	} else if (sim_now() >= ring->election_ends) {
		ring->election_ends = 0;
		ring->cib.dc = set_draw(joined_nodes(ring));
		ring->transition = (struct transition){ .is_outdated = 1 };
		sim_detail(ring->cib.dc, "is elected as the DC");
		cib_deliver();
	}
}

/* Returns true if the state has changed. */
static int node_state_write(struct ring *ring, int node)
{
	struct node_state *state = &ring->cib.nodes[node];
	const int is_in_ring = !!(ring->members & NODE(node));
	const int is_online = !!(joined_nodes(ring) & NODE(node));

	if (state->is_in_ring == is_in_ring && state->is_online == is_online)
		return 0;
	state->written_ms = sim_now();
	state->is_in_ring = is_in_ring;
	state->is_online = is_online;
	state->attributes = (struct attributes){ 0 };
	if (is_online) {
		state->expected = EXPECTS_MEMBER;
		state->history = daemons[node].history;
		state->attributes = daemons[node].attributes;
	}
	return 1;
}

static void membership_write(int dc)
{
	struct ring *ring = daemons[dc].ring;
	int has_changed = ring->cib.has_quorum != corosync_has_quorum(dc);

	ring->cib.has_quorum = corosync_has_quorum(dc);
	EACH_NODE (node, ALL_NODES)
		has_changed |= node_state_write(ring, node);
	if (has_changed) {
		ring->transition.is_outdated = 1;
		cib_deliver();
	}
	fencer_review(dc);
}

/* --- transitions ---------------------------------------------------------- */

static unsigned step_nodes(const struct step *step, const struct plan *plan)
{
	if (step->phase == RECUR)
		return plan->monitored;
	if (step->phase == ACT)
		return plan->on[step->action] & ~plan->fenced;
	return plan->on[step->action] ? plan->active : 0;
}

static void request_send(const struct transition *it, int node)
{
	const struct step *step = &steps[it->step];
	struct request request = { .action = step->action, .plan = it->plan };

	if (step->phase == RECUR) {
		request.interval_ms = it->plan.primaries & NODE(node)
					      ? PROMOTED_INTERVAL_MS
					      : UNPROMOTED_INTERVAL_MS;
	} else if (step->phase != ACT) {
		request.action = NOTIFY;
		request.notified = step->action;
		request.is_post = step->phase == AFTER;
	}
	if (request.action == NOTIFY &&
	    (cluster_faults.unnotified & NODE(node)))
		sim_detail(node, "misses a notification");
	else if (!executor_request(node, request))
		cib_publish(node, 1);
}

/* Sends the step's requests, and returns true once all have their result. */
static int step_pursue(struct ring *ring)
{
	struct transition *it = &ring->transition;
	const struct step *step = &steps[it->step];
	const unsigned fencing = fencer_targets(&ring->cib) & it->plan.fenced;

	EACH_NODE (node, it->awaited) {
		if (!ring->cib.nodes[node].is_online)
			it->awaited &= ~NODE(node);
		if (!(it->awaited & NODE(node)) || daemons[node].ring != ring ||
		    !cib_is_current(node))
			continue;
		if (it->unsent & NODE(node))
			request_send(it, node);
		it->unsent &= ~NODE(node);
		if (!executor_is_busy(node))
			it->awaited &= ~NODE(node);
	}
	if (step->phase == AWAIT_FENCING)
		return !fencing;
	return !it->awaited &&
	       !(step->phase == ACT && (fencing & it->plan.on[step->action]));
}

static void step_enter(struct transition *it, int step)
{
	it->step = step;
	if (steps[step].phase == AFTER && steps[step].action == STOP)
		it->plan.active &= ~it->plan.on[STOP];
	if (steps[step].phase == AFTER && steps[step].action == START)
		it->plan.active |= it->plan.on[START];
	it->unsent = it->awaited = step_nodes(&steps[step], &it->plan);
}

static void nodes_release(struct ring *ring)
{
	EACH_NODE (node, ring->transition.plan.leaving & joined_nodes(ring)) {
		sim_trace(node, "Pacemaker has shut down");
		ring->cib.nodes[node].expected = EXPECTS_DOWN;
		pacemaker_exit(node);
	}
}

static void transition_pursue(struct ring *ring)
{
	struct transition *it = &ring->transition;

	while (it->is_running && step_pursue(ring)) {
		const int next = it->step + 1;

		if (next < (int)VOUCH_COUNT(steps) &&
		    (!it->is_outdated || steps[next].phase == AFTER)) {
			step_enter(it, next);
			continue;
		}
		it->is_running = 0;
		if (!it->is_outdated)
			nodes_release(ring);
	}
}

static int has_pending_action(const struct ring *ring)
{
	EACH_NODE (node, ALL_NODES)
		if (ring->cib.nodes[node].is_online &&
		    ring->cib.nodes[node].history.last.is_pending)
			return 1;
	return (fencer_targets(&ring->cib) & ring->transition.plan.fenced) != 0;
}

static void transition_begin(int dc)
{
	struct ring *ring = daemons[dc].ring;
	struct transition *it = &ring->transition;

	it->not_before = 0;
	it->is_outdated = 0;
	it->plan = scheduler_run(&ring->cib);
	if (it->plan.fenced && it->fencing_failures >= FENCING_ATTEMPTS)
		return;
	it->is_running = 1;
	EACH_NODE (node, it->plan.fenced & ~fencer_targets(&ring->cib))
		fencer_request(dc, node);
	EACH_NODE (node, it->plan.cancelled & joined_nodes(ring))
		executor_monitor_cancel(node);
	step_enter(it, 0);
	controllers_run_in(1);
}

static void dc_run(int dc)
{
	struct ring *ring = daemons[dc].ring;
	struct transition *it = &ring->transition;

	/* Until the next ring, the DC does not know which member is lost. */
	if (!ring->is_broken)
		membership_write(dc);
	transition_pursue(ring);
	if (!is_enabled || it->is_running || !it->is_outdated ||
	    has_pending_action(ring))
		return;
	if (!it->not_before) {
		it->not_before = sim_now() + 1 + sim_random(SCHEDULER_MS);
		controllers_run_in(it->not_before - sim_now());
	} else if (sim_now() >= it->not_before) {
		transition_begin(dc);
	}
}

static void controllers_run(int no_node, intptr_t unused)
{
	(void)no_node;
	(void)unused;
	EACH_NODE (node, ALL_NODES) {
		const struct daemons *it = &daemons[node];

		if (!it->started_ms || !corosync_delivers(node) ||
		    sim_now() < it->started_ms + JOIN_MS)
			continue;
		if (!it->has_joined && !it->ring->is_broken)
			node_join(node);
		election_run(node);
		if (it->has_joined && it->ring->cib.dc == node)
			dc_run(node);
	}
}

void controllers_run_in(int64_t ms)
{
	sim_timer(SIM_NO_NODE, ms, controllers_run, 0);
}

void sim_resource_enable(void)
{
	is_enabled = 1;
	controllers_run_in(1);
}

int sim_pacemaker_runs(int node)
{
	return daemons[node].started_ms != 0;
}

int sim_pacemaker_is_idle(void)
{
	if (sim_is_standalone)
		return 1;
	EACH_NODE (node, ALL_NODES) {
		const struct ring *ring = daemons[node].ring;

		if (!sim_node_runs(node) || (ring && !sim_pacemaker_runs(node)))
			continue;
		if (!ring || ring->is_broken || !cib_is_current(node) ||
		    ring->cib.dc == SIM_NO_NODE ||
		    !ring->cib.nodes[node].is_online ||
		    ring->transition.is_running || executor_is_busy(node) ||
		    (is_enabled && ring->transition.is_outdated) ||
		    fencer_targets(&ring->cib))
			return 0;
	}
	return 1;
}
