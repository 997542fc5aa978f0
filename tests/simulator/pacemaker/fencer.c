/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * This file fences nodes, and keeps the fencing history. The device acts first,
 * and its result reaches the other fencers afterwards, or never.
 */
#include "common/shape.h"
#include "invariants/invariants.h"
#include "pacemaker/daemons.h"

enum {
	DEVICE_MS = 2000,
	LATE_MS = 30000,
	REPORT_MS = 100,
	VISIBLE_MS = 2001,
	REBOOT_MS = 10000,
	SETTLED_MS = 40000, /* VOUCH_FENCER_SETTLED_S */
};

/* Each CIB has the states of these actions, at the same index. */
static struct fencing {
	int origin, target, is_manual;
	int64_t origin_started_ms, completed_ms;
	unsigned target_boot;
	enum fencing_state result;
} fencings[FENCINGS_MAX];
static int fencing_count;

static int has_fencer(const struct fencing *it)
{
	return daemons[it->origin].started_ms == it->origin_started_ms;
}

static void success_record(struct ring *ring, int target)
{
	struct node_state *state = &ring->cib.nodes[target];

	ring->transition.fencing_failures = 0;
	if (state->is_online || !(ring->transition.plan.fenced & NODE(target)))
		ring->transition.is_outdated = 1;
	*state = (struct node_state){ .written_ms = sim_now(),
				      .expected = EXPECTS_DOWN };
	/* Pacemaker exits when it is notified of its own fencing. */
	if (daemons[target].ring == ring && cib_is_current(target))
		pacemaker_exit(target);
}

static void result_report(int origin, intptr_t index)
{
	struct fencing *it = &fencings[index];
	struct ring *ring = daemons[origin].ring;

	if (!has_fencer(it))
		return;
	if (!cib_is_current(origin)) {
		sim_timer(origin, REPORT_MS, result_report, index);
		return;
	}
	/* A result that was held up for a whole reboot has timed out. */
	if (sim_nodes[it->target].boot != it->target_boot)
		it->result = FAILED;
	sim_trace(origin, "fencing of %s %s", sim_nodes[it->target].name,
		  it->result == SUCCEEDED ? "has succeeded" : "has failed");
	it->completed_ms = sim_wall_clock(origin);
	ring->cib.fencings[index] = (uint8_t)it->result;
	if (it->result == SUCCEEDED) {
		invariants_fencing(it->target);
		success_record(ring, it->target);
	} else {
		ring->transition.fencing_failures++;
		ring->transition.is_outdated = 1;
	}
	cib_deliver();
}

static void target_return(int no_node, intptr_t index)
{
	const int target = fencings[index].target;

	(void)no_node;
	if (sim_nodes[target].boot != fencings[index].target_boot)
		return;
	if (sim_nodes[target].is_on)
		sim_node_pause(target, 0);
	else if (!(cluster_faults.left_off & NODE(target)))
		sim_node_power(target, 1);
}

/* With two nodes, vouch assumes that a clock shows the suspension of a fenced
 * machine. So no other event may resume that machine sooner. */
static int64_t suspended_until[SIM_NODES_MAX];

static void suspension_end(int no_node, intptr_t target)
{
	(void)no_node;
	sim_node_pause((int)target, 0);
}

void fencer_resume_delay(int node)
{
	if (sim_now() >= suspended_until[node] || !sim_node_runs(node))
		return;
	sim_node_pause(node, 1);
	sim_timer(SIM_NO_NODE, suspended_until[node] - sim_now(),
		  suspension_end, node);
}

static void device_act(int origin, intptr_t index)
{
	struct fencing *it = &fencings[index];
	const unsigned target = NODE(it->target);

	if (!has_fencer(it))
		return;
	it->target_boot = sim_nodes[it->target].boot;
	it->result = cluster_faults.unfenceable & target ? FAILED : SUCCEEDED;
	sim_timer(origin, 1 + sim_random(REPORT_MS), result_report, index);
	if (it->result == SUCCEEDED)
		invariants_fencing(it->target);
	if (it->result == FAILED || !sim_nodes[it->target].is_on)
		return;
	sim_count("fenced nodes");
	if (cluster_faults.only_paused & target) {
		sim_oracle_falsely_fenced(it->target);
		sim_node_pause(it->target, 1);
		if (__builtin_popcount(sim_site_of(it->target)) == 2)
			suspended_until[it->target] = sim_now() + VISIBLE_MS;
	} else {
		sim_node_power(it->target, 0);
	}
	/* Some fence agents resume a suspended machine with their reboot. */
	sim_timer(SIM_NO_NODE,
		  sim_nodes[it->target].is_on && sim_chance(50)
			  ? REPORT_MS + sim_random(DEVICE_MS)
			  : REBOOT_MS + sim_random(REBOOT_MS),
		  target_return, index);
}

static int fencing_add(int origin, int target)
{
	if (fencing_count == FENCINGS_MAX)
		sim_fail("fencing-loop", "Pacemaker has fenced %d times",
			 FENCINGS_MAX);
	fencings[fencing_count] = (struct fencing){
		origin, target, .origin_started_ms = daemons[origin].started_ms,
		.target_boot = sim_nodes[target].boot
	};
	daemons[origin].ring->cib.fencings[fencing_count] = PENDING;
	return fencing_count++;
}

void fencer_request(int origin, int target)
{
	const int ms =
		cluster_faults.fenced_late & NODE(target) ? LATE_MS : DEVICE_MS;

	/* A node fences itself only if no other node can. */
	EACH_NODE (node, ALL_NODES)
		if (origin == target && cib_is_current(node) &&
		    daemons[node].ring == daemons[target].ring)
			origin = node;
	sim_timer(origin, ms / 10 + sim_random(ms), device_act,
		  fencing_add(origin, target));
	cib_deliver();
}

void fencer_confirm(int origin, int target)
{
	const int index = fencing_add(origin, target);

	fencings[index].is_manual = 1;
	fencings[index].result = SUCCEEDED;
	daemons[origin].ring->transition.is_outdated = 1;
	result_report(origin, index);
}

unsigned fencer_targets(const struct cib *cib)
{
	unsigned targets = 0;

	for (int i = 0; i < fencing_count; i++)
		if (cib->fencings[i] == PENDING)
			targets |= NODE(fencings[i].target);
	return targets;
}

void fencer_review(int dc)
{
	struct ring *ring = daemons[dc].ring;

	for (int i = 0; i < fencing_count; i++) {
		const struct fencing *it = &fencings[i];

		if (ring->cib.fencings[i] != PENDING ||
		    (has_fencer(it) && !it->completed_ms &&
		     (ring->members & NODE(it->origin))))
			continue;
		ring->cib.fencings[i] = ABANDONED;
		ring->transition.is_outdated = 1;
		cib_deliver();
	}
}

/* --- what lib/cluster/pacemaker/fencing reads ----------------------------- */

void fencer_devices_read(const struct cib *cib,
			 struct vouch_fence_devices *devices)
{
	static const struct vouch_fence_doubt doubts[] = {
		[DEVICE_UNKNOWN] = { VOUCH_FENCE_DOUBT_AGENT, .device = "fence",
				     .agent = "fence_custom" },
		[DEVICE_STORAGE] = { VOUCH_FENCE_DOUBT_RUNNING,
				     .device = "fence", .agent = "fence_scsi" },
	};
	const enum fence_device device = cib->configuration.device;

	memset(devices, 0, sizeof(*devices));
	devices->timer = device == DEVICE_SBD ? VOUCH_YES : VOUCH_NO;
	if (device == DEVICE_UNKNOWN || device == DEVICE_STORAGE)
		devices->doubts[devices->doubt_count++] = doubts[device];
}

static int64_t sort_key(const struct cib *cib, int index)
{
	return cib->fencings[index] == PENDING ? INT64_MAX
					       : fencings[index].completed_ms;
}

/* `order` has this entry, followed by all older entries. */
static void entry_add(const struct daemons *node, const int *order, int count,
		      struct vouch_fencing_list *list)
{
	const struct fencing *it = &fencings[order[0]];
	const enum fencing_state state = node->cib.fencings[order[0]];
	struct vouch_fencing fact = { VOUCH_NO_NODE, VOUCH_FENCE_REBOOT,
				      .state = VOUCH_FENCING_PENDING };
	const char *delegate = "nobody";
	int ordinal = 0;

	for (int i = 0; i < count; i++)
		ordinal += node->cib.fencings[order[i]] == state &&
			   fencings[order[i]].target == it->target &&
			   fencings[order[i]].is_manual == it->is_manual;
	if (state != PENDING) {
		fact.state = state == SUCCEEDED ? VOUCH_FENCING_SUCCEEDED
						: VOUCH_FENCING_FAILED;
		fact.executor = it->is_manual ? VOUCH_EXECUTOR_HUMAN
					      : VOUCH_EXECUTOR_NODE;
		delegate = it->is_manual ? "human" : "node";
		/* An entry keeps its time only while the fencer runs. */
		fact.completed_s = (uint64_t)(it->completed_ms / 1000);
		fact.completed_ns =
			(uint64_t)(it->completed_ms % 1000 * 1000000 +
				   node->started_ms % 1000000);
	}
	if (it->is_manual)
		fact.action = VOUCH_FENCE_OFF;
	VOUCH_COPY(fact.origin, sim_nodes[it->origin].name);
	VOUCH_COPY(list->targets[list->count], sim_nodes[it->target].name);
	VOUCH_PRINT(list->ids[list->count].text, "%s %s %s %s #%d",
		    sim_nodes[it->target].name,
		    vouch__name_of(&vouch__names_action, fact.action),
		    vouch__name_of(&vouch__names_state, fact.state), delegate,
		    ordinal);
	VOUCH_PRINT(list->ids[list->count].client, "controller.%" PRId64,
		    it->origin_started_ms);
	list->entries[list->count++] = fact;
}

void fencer_history_read(const struct daemons *node, int64_t at_ms,
			 struct vouch_fencing_list *list)
{
	const struct cib *cib = &node->cib;
	int order[FENCINGS_MAX], count = 0;

	list->condition = VOUCH_PRESENT;
	fencer_devices_read(cib, &list->devices);
	list->watchdog = cib->configuration.device == DEVICE_STORAGE
				 ? VOUCH_UNKNOWN
				 : list->devices.timer;
	VOUCH_PRINT(list->life, "fencer %" PRId64, node->started_ms);
	if (at_ms >= node->started_ms + SETTLED_MS)
		VOUCH_COPY(list->fencer, list->life);
	for (int i = 0; i < fencing_count; i++) {
		int at = count;

		if (cib->fencings[i] == UNHEARD ||
		    cib->fencings[i] == ABANDONED)
			continue;
		for (count++;
		     at > 0 && sort_key(cib, order[at - 1]) < sort_key(cib, i);
		     at--)
			order[at] = order[at - 1];
		order[at] = i;
	}
	for (int i = 0; i < count; i++)
		entry_add(node, order + i, count - i, list);
}
