/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * This file has the faults of the cluster stack, and what administrators do to
 * Pacemaker. It also starts and stops the daemons with their machines.
 */
#include "exceptions.h"
#include "pacemaker/client.h"

enum { BOOT_MS = 2000 };

static struct cluster_disk snapshots[SIM_NODES_MAX];
/* The file that an administrator has saved at each site, if it has parameters.
 */
static struct configuration saved[2];
#define SAVED(node) saved[sim_site_of(node) == sim_second_site]

/* --- lasting faults ------------------------------------------------------- */

static int fault_begin(unsigned *fault, unsigned nodes)
{
	const unsigned before = *fault;

	*fault |= nodes;
	return *fault != before;
}

static void fault_end(unsigned *fault, unsigned nodes)
{
	*fault &= ~nodes;
	EACH_NODE (node, ALL_NODES) {
		struct ring *ring = daemons[node].ring;

		/* The DC would try again after cluster-recheck-interval. */
		if (ring && ring->transition.fencing_failures) {
			ring->transition.fencing_failures = 0;
			ring->transition.is_outdated = 1;
		}
	}
	cib_deliver();
}

/* A fault strikes one node, all other nodes, or all nodes. */
static unsigned struck_nodes(struct sim_target target)
{
	const unsigned sets[] = { NODE(target.node),
				  ALL_NODES & ~NODE(target.node), ALL_NODES };

	return sets[target.value % 3];
}

#define LASTING_FAULT(name)                                                    \
	static int name##_begin(struct sim_target target)                      \
	{                                                                      \
		return fault_begin(&cluster_faults.name,                       \
				   struck_nodes(target));                      \
	}                                                                      \
	static void name##_end(struct sim_target target)                       \
	{                                                                      \
		fault_end(&cluster_faults.name, struck_nodes(target));         \
	}

LASTING_FAULT(lagging)
LASTING_FAULT(unwritten)
LASTING_FAULT(unresponsive)
LASTING_FAULT(unnotified)
LASTING_FAULT(without_attrd)
LASTING_FAULT(unfenceable)
LASTING_FAULT(fenced_late)
LASTING_FAULT(only_paused)
LASTING_FAULT(left_off)

/* After one failed write, the CIB manager writes nothing until its restart. */
static int cib_write_fail(struct sim_target target)
{
	unsigned nodes = 0;

	EACH_NODE (node, struck_nodes(target) & ~cluster_faults.unwritten)
		if (sim_pacemaker_runs(node))
			nodes |= NODE(node);
	cluster_faults.write_failed |= nodes;
	return fault_begin(&cluster_faults.unwritten, nodes);
}

/* A power failure now loses each ring number that is not yet written back. */
static int ring_unsynced_begin(struct sim_target target)
{
	EACH_NODE (node, struck_nodes(target))
		corosync_write_back(node);
	return fault_begin(&cluster_faults.ring_unsynced, struck_nodes(target));
}

static void ring_number_lose(int node)
{
	struct cluster_disk *disk = &cluster_disks[node];

	if (!(cluster_faults.ring_unsynced & NODE(node)))
		disk->durable_ring_sequence = disk->ring_sequence;
	if (disk->ring_sequence != disk->durable_ring_sequence)
		sim_trace(node,
			  "the ring number falls from %" PRIu64 " to %" PRIu64,
			  disk->ring_sequence, disk->durable_ring_sequence);
	disk->ring_sequence = disk->durable_ring_sequence;
}

/* --- the daemons ---------------------------------------------------------- */

static int pacemaker_kill(struct sim_target target)
{
	if (!sim_node_runs(target.node) || !sim_pacemaker_runs(target.node))
		return 0;
	pacemaker_exit(target.node);
	return 1;
}

static int corosync_kill(struct sim_target target)
{
	if (!sim_node_runs(target.node) || !daemons[target.node].ring)
		return 0;
	pacemaker_exit(target.node);
	corosync_stop(target.node);
	return 1;
}

/* Corosync keeps running, so the node still votes. */
static int pacemaker_stop(struct sim_target target)
{
	if (!cib_is_current(target.node))
		return 0;
	daemons[target.node].attributes.shuts_down = 1;
	cib_publish(target.node, 1);
	return 1;
}

static void daemons_start(int node, intptr_t unused)
{
	if (daemons[node].attributes.shuts_down)
		sim_timer(node, BOOT_MS, daemons_start, unused);
	else
		pacemaker_start(node);
}

static void daemons_restart(struct sim_target target)
{
	if (sim_nodes[target.node].is_on)
		sim_timer(target.node, 1, daemons_start, 0);
}

/* The administrator grants quorum only while all other nodes are off. */
static int votes_lower(struct sim_target target)
{
	struct ring *ring = daemons[target.node].ring;

	if (!cib_is_current(target.node) || corosync_has_quorum(target.node))
		return 0;
	EACH_NODE (node, ALL_NODES & ~ring->members)
		if (sim_nodes[node].is_on)
			return 0;
	ring->has_lowered_votes = ring->transition.is_outdated = 1;
	cib_deliver();
	return 1;
}

/* --- actions that no scheduler would request ------------------------------ */

static int action_request(struct sim_target target, struct request request)
{
	const struct cib *cib = &daemons[target.node].cib;

	if (!cib_is_current(target.node) ||
	    !cib->nodes[target.node].is_online ||
	    !cib->configuration.parameters ||
	    !executor_request(target.node, request))
		return 0;
	cib_publish(target.node, 1);
	return 1;
}

static int any_action(struct sim_target target)
{
	struct request request = { .action = PROMOTE +
					     (unsigned)target.value % MONITOR };

	sim_trace(target.node, "Pacemaker requests %s",
		  action_names[request.action]);
	request.plan.on[request.action] = NODE(target.node);
	return action_request(target, request);
}

static int any_promotion(struct sim_target target)
{
	target.value = 0;
	return any_action(target);
}

static int any_notification(struct sim_target target)
{
	struct request request = { NOTIFY,
				   PROMOTE + (unsigned)target.value % STOP,
				   .is_post = target.value / STOP % 2 };

	for (enum action action = PROMOTE; action <= STOP; action++)
		if (action == request.notified || sim_chance(50))
			request.plan.on[action] = NODE(set_draw(ALL_NODES));
	return action_request(target, request);
}

/* --- the operation history and the fencing history ------------------------ */

static int resource_cleanup(struct sim_target target)
{
	EACH_NODE (node, ALL_NODES)
		if (cib_is_current(node) &&
		    daemons[node].ring == daemons[target.node].ring)
			executor_cleanup(node, NO_ACTION, 0);
	return cib_is_current(target.node);
}

static int resource_refresh(struct sim_target target)
{
	if (!cib_is_current(target.node))
		return 0;
	executor_refresh(target.node);
	return 1;
}

static int node_fence(struct sim_target target)
{
	if (!cib_is_current(target.other) ||
	    sim_site_of(target.other) != sim_site_of(target.node))
		return 0;
	fencer_request(target.other, target.node);
	return 1;
}

/* The administrator confirms only what is true. */
static int fencing_confirm(struct sim_target target)
{
	EACH_NODE (node, cib_is_current(target.node) ? ALL_NODES : 0) {
		if (!sim_nodes[node].is_on &&
		    cib_is_unclean(&daemons[target.node].cib, node)) {
			fencer_confirm(target.node, node);
			return 1;
		}
	}
	return 0;
}

static int fencing_history_clean(struct sim_target target)
{
	int has_cleaned = 0;

	if (!cib_is_current(target.node))
		return 0;
	VOUCH_EACH (state, daemons[target.node].ring->cib.fencings,
		    FENCINGS_MAX) {
		if (*state > PENDING) {
			*state = UNHEARD;
			has_cleaned = 1;
		}
	}
	cib_deliver();
	return has_cleaned;
}

/* --- the configuration ---------------------------------------------------- */

/* Returns that node, or another one on which an administrator can work.
 * Pacemaker accepts changes without quorum, too. */
static int editor_find(int preferred)
{
	for (int i = 0; i < sim_node_count; i++) {
		const int node = (preferred + i) % sim_node_count;

		if (cib_is_current(node) &&
		    sim_site_of(node) == sim_site_of(preferred) &&
		    daemons[node].cib.configuration.parameters)
			return node;
	}
	return SIM_NO_NODE;
}

#define EDIT(name, change)                                                     \
	static int name(struct sim_target target)                              \
	{                                                                      \
		const int editor = editor_find(target.node);                   \
                                                                               \
		if (editor == SIM_NO_NODE)                                     \
			return 0;                                              \
		cib_edit(editor)->change;                                      \
		cib_deliver();                                                 \
		return 1;                                                      \
	}
#define SETTING(name, on, off)                                                 \
	EDIT(name##_begin, on)                                                 \
	EDIT(name##_clear, off)                                                \
	static void name##_end(struct sim_target target)                       \
	{                                                                      \
		(void)name##_clear(target);                                    \
	}

SETTING(standby, in_standby |= NODE(target.node),
	in_standby &= ~NODE(target.node))
SETTING(node_maintenance, in_maintenance |= NODE(target.node),
	in_maintenance &= ~NODE(target.node))
SETTING(role_ban, unpromotable |= NODE(target.node),
	unpromotable &= ~NODE(target.node))
SETTING(maintenance, is_in_maintenance = 1, is_in_maintenance = 0)
SETTING(disabled, is_stopped = 1, is_stopped = 0)
SETTING(unfenced, is_without_fencing = 1, is_without_fencing = 0)
SETTING(device, device = DEVICE_UNKNOWN + (unsigned)target.value % DEVICE_SBD,
	device = DEVICE_POWER)

/* Other resources are edited, and sometimes admin_epoch is raised by hand. */
static int version_raise(struct sim_target target)
{
	if (editor_find(target.node) != target.node)
		return 0;
	for (int i = 0; i <= target.value % 20; i++)
		(void)cib_edit(target.node);
	if (target.value >= 700) {
		/* vouch cannot tell this from a pushed CIB. */
		outage_cause_add(CAUSE_PUSH_BEFORE_REJOIN);
		daemons[target.node].ring->cib.admin_epoch +=
			1 + (unsigned)target.value % 3;
	}
	cib_deliver();
	return 1;
}

/* The controller erases the attributes of a node that has left, and the erasure
 * may arrive after that node has returned. An even value erases only the score.
 */
static int attributes_erase(struct sim_target target)
{
	struct attributes *own = &daemons[target.node].attributes;

	if (!cib_is_current(target.node))
		return 0;
	own->has_score = own->score = 0;
	if (target.value % 2)
		*own = (struct attributes){ .shuts_down = own->shuts_down };
	cib_publish(target.node, 1);
	return 1;
}

static int configuration_save(struct sim_target target)
{
	if (editor_find(target.node) != target.node)
		return 0;
	SAVED(target.node) = daemons[target.node].cib.configuration;
	return 1;
}

/* The file replaces vouch's records, but not the CIB's version. */
static void configuration_push(struct sim_target target)
{
	const int editor = editor_find(target.node);

	if (editor == SIM_NO_NODE || !SAVED(editor).parameters)
		return;
	sim_trace(editor, "the saved CIB is pushed");
	outage_cause_add(CAUSE_PUSH_BEFORE_REJOIN);
	*cib_edit(editor) = SAVED(editor);
	cib_deliver();
}

static const struct sim_event events[] = {
	{ "cib-lag", 12, lagging_begin, lagging_end, 0 },
	{ "cib-unwritten", 6, unwritten_begin, unwritten_end, 0 },
	{ "cib-write-error", 5, cib_write_fail, NULL, 0 },
	{ "ring-unsynced", 5, ring_unsynced_begin, NULL, 0 },
	{ "cib-unresponsive", 3, unresponsive_begin, unresponsive_end, 0 },
	{ "attrd-fails", 0, without_attrd_begin, without_attrd_end, 0 },
	{ "attributes-erased", 0, attributes_erase, NULL, 0 },
	{ "cib-save-and-push", 6, configuration_save, configuration_push, 0 },
	{ "cib-edit", 4, version_raise, NULL, 1 },
	{ "notifications-lost", 8, unnotified_begin, unnotified_end, 0 },
	{ "fencing-fails", 5, unfenceable_begin, unfenceable_end, 0 },
	{ "fencing-late", 4, fenced_late_begin, fenced_late_end, 0 },
	{ "fencing-pauses", 8, only_paused_begin, only_paused_end, 0 },
	{ "fencing-leaves-off", 4, left_off_begin, left_off_end, 0 },
	{ "fencing-history-clean", 4, fencing_history_clean, NULL, 0 },
	{ "fencing-confirm", 3, fencing_confirm, NULL, 1 },
	{ "fencing-disabled", 2, unfenced_begin, unfenced_end, 1 },
	{ "votes-lowered", 5, votes_lower, NULL, 1 },
	{ "fence-device", 2, device_begin, device_end, 1 },
	{ "fence", 5, node_fence, NULL, 0 },
	{ "pacemaker-kill", 4, pacemaker_kill, daemons_restart, 0 },
	{ "corosync-kill", 4, corosync_kill, daemons_restart, 0 },
	{ "pacemaker-stop", 6, pacemaker_stop, daemons_restart, 1 },
	{ "request-promote", 10, any_promotion, NULL, 0 },
	{ "request-action", 10, any_action, NULL, 0 },
	{ "request-notify", 4, any_notification, NULL, 0 },
	{ "cleanup", 6, resource_cleanup, NULL, 1 },
	{ "refresh", 6, resource_refresh, NULL, 1 },
	{ "node-standby", 6, standby_begin, standby_end, 1 },
	{ "node-maintenance", 3, node_maintenance_begin, node_maintenance_end,
	  1 },
	{ "promotion-banned", 0, role_ban_begin, role_ban_end, 1 },
	{ "maintenance", 3, maintenance_begin, maintenance_end, 1 },
	{ "resource-disable", 3, disabled_begin, disabled_end, 1 },
	{ 0 },
};

/* --- the machines --------------------------------------------------------- */

static void init(void)
{
	sim_program_install("crm_resource", crm_resource_main);
}

static void power(int node, int is_on)
{
	if (is_on) {
		sim_timer(node, BOOT_MS + sim_random(BOOT_MS), daemons_start,
			  0);
	} else {
		ring_number_lose(node);
		executor_reset(node);
		corosync_stop(node);
	}
}

static void pause_notice(int node, int is_paused)
{
	if (!is_paused)
		fencer_resume_delay(node);
	corosync_review();
}

static void reinstall(int node)
{
	cluster_disks[node] = (struct cluster_disk){ 0 };
}

static void snapshot(int node)
{
	snapshots[node] = cluster_disks[node];
}

static void rollback(int node)
{
	cluster_disks[node] = snapshots[node];
}

static void settings_clear(int node)
{
	struct configuration it = daemons[node].cib.configuration;

	if (!it.is_stopped && !it.is_without_fencing && !it.is_in_maintenance &&
	    !it.in_standby && !it.in_maintenance && it.device == DEVICE_POWER)
		return;
	it.is_stopped = it.is_without_fencing = it.is_in_maintenance = 0;
	it.in_standby = it.in_maintenance = 0;
	it.device = DEVICE_POWER;
	*cib_edit(node) = it;
	cib_deliver();
}

static void heal(void)
{
	cluster_faults = (struct cluster_faults){ 0 };
	fault_end(&cluster_faults.unfenceable, ALL_NODES);
	EACH_NODE (node, ALL_NODES) {
		const struct instance instance =
			history_instance(&daemons[node].history);

		daemons_restart((struct sim_target){ .node = node });
		if (!cib_is_current(node))
			continue;
		settings_clear(node);
		/* Pacemaker must recover from other failures without help. */
		if (instance.is_blocked || instance.is_banned)
			executor_cleanup(node, NO_ACTION, 0);
	}
}

const struct sim_model sim_pacemaker = {
	.events = events,
	.init = init,
	.power = power,
	.pause = pause_notice,
	.network_changed = corosync_review,
	.reinstall = reinstall,
	.snapshot = snapshot,
	.rollback = rollback,
	.heal = heal,
};

void sim_resource_define(unsigned site, const char *name, const char *value)
{
	static const struct pair *lists[2];
	const struct pair *parameters;

	pair_set(&lists[site == sim_second_site], name, value);
	parameters = lists[site == sim_second_site];
	EACH_NODE (node, site) {
		cluster_disks[node].configuration.parameters = parameters;
		cluster_disks[node].epoch++;
		if (daemons[node].has_joined)
			cib_edit(node)->parameters = parameters;
		else
			cib_load(node);
	}
	cib_deliver();
}

const char *sim_resource_parameter(int node, const char *name)
{
	return pair_find(sim_pacemaker_runs(node)
				 ? daemons[node].cib.configuration.parameters
				 : cluster_disks[node].configuration.parameters,
			 name);
}
