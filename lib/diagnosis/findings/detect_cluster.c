/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * These functions detect findings about quorum, fencing and the members, as
 * Pacemaker reports them.
 */
#include "diagnosis/findings/detection.h"

#include "summary/obstacle_text.h"

int detect_no_manager(struct detection *it)
{
	if (!is_alone(it->snapshot))
		return NOT_FOUND;
	say(it,
	    "there is no cluster manager, so there is no quorum and no "
	    "fencing. A promotion requires that the former primary was shut "
	    "down cleanly, responds as a standby, or is asserted down");
	return FOUND;
}

int detect_silent_manager(struct detection *it)
{
	const struct look *snapshot = it->snapshot;

	if (is_alone(snapshot) || !snapshot->cluster_error[0])
		return NOT_FOUND;
	say(it, "could not query Pacemaker: %.200s", snapshot->cluster_error);
	fix(it,
	    "As root, on a node where Pacemaker is running, run: crm_mon -1");
	return UNDETERMINED;
}

int detect_no_quorum(struct detection *it)
{
	const struct look *snapshot = it->snapshot;
	const enum vouch_answer quorate = cluster_view(snapshot)->quorate;

	unreached_nodes(it);
	omit_from_status(it, is_alone(snapshot) || it->about->count == 0);
	say(it, quorate == VOUCH_YES ? "this partition has quorum"
				     : "this partition has no quorum, so none "
				       "of its nodes can be promoted");
	fix(it, "Start the offline nodes. If they are running, this node is "
		"partitioned from them: fix the network. Do not fence any node "
		"from here. If they are permanently lost, run: vouch status "
		"--lost-majority");
	return found_unless(quorate);
}

int detect_fencing_off(struct detection *it)
{
	const struct look *snapshot = it->snapshot;
	const struct vouch_view *view = cluster_view(snapshot);

	omit_from_status(it, is_alone(snapshot) ||
				     view->condition != VOUCH_PRESENT ||
				     view->fencing_enabled != VOUCH_NO);
	say(it, view->fencing_enabled == VOUCH_YES
			? "fencing is enabled"
			: "fencing is disabled, so vouch cannot prove that a "
			  "failed primary is down, and vetoes every failover");
	fix(it, "crm_attribute --type crm_config --name %s --update true",
	    snapshot->setup.fencing_enabled_name);
	return found_unless(view->fencing_enabled);
}

int detect_no_fence_device(struct detection *it)
{
	const struct look *snapshot = it->snapshot;

	say(it, "%u fence device%s configured", snapshot->setup.fence_devices,
	    snapshot->setup.fence_devices == 1 ? " is" : "s are");
	fix(it,
	    "pcs stonith create fence-%s fence_ipmilan pcmk_host_list=%s "
	    "ip=... username=... password_script=...",
	    snapshot->config->node, snapshot->config->node);
	return snapshot->setup.fence_devices == 0 &&
	       snapshot->setup.watchdog != VOUCH_YES;
}

/* The failure of a member that no device can fence is never proven. */
int detect_unlisted_member(struct detection *it)
{
	const struct look *snapshot = it->snapshot;
	const char *name = it->name;

	if (snapshot->setup.fence_devices == 0 ||
	    !vouch__lacks_fence_device(snapshot->config, &snapshot->setup,
				       name))
		return NOT_FOUND;
	say(it,
	    "no fence device lists %s, so vouch could not prove that this "
	    "member is down after a failure",
	    name);
	fix(it,
	    "pcs stonith create fence-%s fence_ipmilan pcmk_host_list=%s "
	    "ip=... username=... password_script=...",
	    name, name);
	return FOUND;
}

/* The fencer does not report which device it used. So one device that may leave
 * a node running is enough. */
int detect_doubtful_device(struct detection *it)
{
	const struct look *snapshot = it->snapshot;
	const struct vouch_fence_devices *devices = &snapshot->setup.devices;
	const struct vouch_fence_doubt *doubt;
	char text[2 * VOUCH_TEXT_SIZE];
	uint32_t at = 0;

	while ((doubt = vouch__fence_doubt_next(snapshot->config, devices,
						&at))) {
		vouch__fence_doubt_say(doubt, text, sizeof(text));
		say(it,
		    "%s, so vouch accepts no fencing in this cluster as proof",
		    text);
		vouch__fence_doubt_fix(snapshot->config, &snapshot->setup,
				       doubt, text, sizeof(text));
		fix(it, "%s", text);
	}
	if (reported(it))
		return FOUND;
	say(it, devices->timer == VOUCH_YES
			? "every fence device cuts the power, or is a watchdog "
			  "timer"
			: "every fence device cuts the power");
	return NOT_FOUND;
}

/* A device that is a timer, such as SBD's, needs watchdog=accept as well. */
int detect_timer_device(struct detection *it)
{
	const int accepted =
		it->snapshot->config->watchdog_accepted == VOUCH_YES;

	if (it->snapshot->setup.devices.timer != VOUCH_YES)
		return NOT_FOUND;
	say(it, accepted ? "a fence device is a watchdog timer, which "
			   "watchdog=accept allows as proof of fencing"
			 : "a fence device only waits for a watchdog timer, so "
			   "vouch accepts no fencing as proof (P6-F1)");
	fix(it,
	    "Use only fence devices that cut the power. Or, to accept the "
	    "watchdog as proof of fencing, run: crm_resource --resource %s "
	    "--set-parameter watchdog --parameter-value accept",
	    it->snapshot->config->name);
	return !accepted;
}

/* The fencer does not report whether a device or the watchdog fenced a node. So
 * every success counts as a watchdog timeout. */
int detect_watchdog(struct detection *it)
{
	const struct look *snapshot = it->snapshot;
	const int accepted = snapshot->config->watchdog_accepted == VOUCH_YES;
	const char *name = snapshot->setup.watchdog_name;

	if (snapshot->setup.watchdog == VOUCH_NO)
		return NOT_FOUND;
	say(it,
	    accepted ? "watchdog=accept allows a watchdog timer as proof of "
		       "fencing%s"
		     : "%s is set, so any fencing may have been only a "
		       "watchdog timeout, and vouch accepts no fencing as "
		       "proof (P6-F1). Deleting the property does not make an "
		       "earlier fencing a proof",
	    accepted ? "" : name);
	fix(it,
	    "If every node has a fence device, run: crm_attribute --type "
	    "crm_config --name %s --delete. Fencing is then accepted as proof "
	    "after one minute. Or, to accept the watchdog as proof of fencing, "
	    "run: crm_resource --resource %s --set-parameter watchdog "
	    "--parameter-value accept",
	    name, snapshot->config->name);
	return snapshot->setup.watchdog == VOUCH_UNKNOWN ? UNDETERMINED
							 : !accepted;
}

int detect_unpowered_device(struct detection *it)
{
	if (it->snapshot->setup.devices.unpowered[0] == '\0')
		return NOT_FOUND;
	say(it, "the " VOUCH_UNPOWERED, it->snapshot->setup.devices.unpowered);
	fix(it, VOUCH_UNPOWERED_FIX);
	return FOUND;
}

int detect_no_hardware_clock(struct detection *it)
{
	if (it->snapshot->config->member_count != 2 || it->snapshot->clocks[2])
		return NOT_FOUND;
	say(it, VOUCH_NO_CLOCK, it->snapshot->config->node);
	fix(it, VOUCH_NO_CLOCK_FIX);
	return FOUND;
}

int detect_no_startup_fencing(struct detection *it)
{
	const struct look *snapshot = it->snapshot;

	if (snapshot->setup.startup_fencing == VOUCH_YES)
		return NOT_FOUND;
	say(it, "startup-fencing is not true, so a node that was not seen "
		"since the cluster started may still be running");
	fix(it,
	    "crm_attribute --type crm_config --name startup-fencing --delete");
	return found_unless(snapshot->setup.startup_fencing);
}

int detect_ignored_quorum(struct detection *it)
{
	const char *policy = it->snapshot->setup.no_quorum_policy;

	say(it, "no-quorum-policy is %s", policy[0] ? policy : "the default");
	fix(it, "crm_attribute --type crm_config --name no-quorum-policy "
		"--update stop");
	return strcmp(policy, "ignore") == 0;
}

int detect_two_node(struct detection *it)
{
	const struct vouch_view *view = cluster_view(it->snapshot);

	if (view->two_node == VOUCH_NO)
		return NOT_FOUND;
	say(it, view->wait_for_all == VOUCH_YES
			? "two_node is set together with wait_for_all"
			: "two_node is set without wait_for_all, so each node "
			  "has quorum alone after a cold start. Its promotion "
			  "is vetoed until it has seen the other node");
	fix(it, "On both nodes, set wait_for_all: 1 in the quorum section of "
		"/etc/corosync/corosync.conf. Then restart Corosync on one "
		"node at a time. A reload is not enough.");
	return found_unless(view->wait_for_all);
}

int detect_unknown_member(struct detection *it)
{
	const char *name = it->name;

	if (cluster_node(it->snapshot, name))
		return NOT_FOUND;
	say(it,
	    "the parameter members lists %s, but Pacemaker has no node of that "
	    "name",
	    name);
	fix(it, "Correct the parameter members, or rename the node. To list "
		"Pacemaker's nodes, run: crm_node --list");
	return FOUND;
}

static const char *class_name(enum vouch_node_class node_class)
{
	switch (node_class) {
	case VOUCH_CLASS_REMOTE:
		return "a remote node, which has no quorum vote";
	case VOUCH_CLASS_GUEST:
		return "a guest node, which Pacemaker stops as a resource "
		       "instead of fencing it";
	case VOUCH_CLASS_BUNDLE:
		return "a bundle replica, which Pacemaker stops as a container "
		       "instead of fencing it";
	case VOUCH_CLASS_MEMBER:
		return "a full cluster node";
	case VOUCH_CLASS_UNKNOWN:
	default:
		return "a node of an unknown kind";
	}
}

int detect_partial_member(struct detection *it)
{
	const char *name = it->name;
	const struct vouch_cluster_node *node =
		cluster_node(it->snapshot, name);

	if (!node || node->node_class == VOUCH_CLASS_MEMBER)
		return NOT_FOUND;
	say(it, "%s is %s. Every promotion is vetoed", name,
	    class_name(node->node_class));
	fix(it,
	    "Run the database only on full cluster nodes, which run Corosync.");
	return FOUND;
}

/* The operation history proves a stop only if it would show a pending start. */
int detect_unrecorded_pending(struct detection *it)
{
	const struct vouch_cluster_node *node =
		cluster_node(it->snapshot, it->name);

	if (node->operations.condition != VOUCH_PRESENT ||
	    node->operations.in_flight != VOUCH_UNKNOWN)
		return NOT_FOUND;
	say(it,
	    "Pacemaker does not record pending operations on %s "
	    "(record-pending), so the operation history cannot prove that "
	    "PostgreSQL is stopped",
	    node->name);
	fix(it,
	    "Remove record-pending=false from the operations of %s. Then run: "
	    "crm_attribute --type op_defaults --name record-pending --update "
	    "true",
	    it->snapshot->config->name);
	return FOUND;
}

/* A node without quorum cannot judge the other nodes, and fences none (P6-A1).
 */
int detect_offline(struct detection *it)
{
	const struct look *snapshot = it->snapshot;
	const struct vouch_cluster_node *node =
		cluster_node(snapshot, it->name);
	enum vouch_answer online = node ? node->online : VOUCH_UNKNOWN;
	enum vouch_answer unclean = node ? node->unclean : VOUCH_UNKNOWN;

	if (snapshot->is_evidence_known) {
		online = snapshot->evidence.nodes[it->node].online;
		unclean = snapshot->evidence.nodes[it->node].unclean;
	}
	if (node_state(snapshot, it->name)->only_votes &&
	    (vouch__facts_is_writable(it->facts, it->node) ||
	     detect_primary(it)))
		online = VOUCH_NO; /* Pacemaker does not run there */
	omit_from_status(it, is_alone(snapshot) || online != VOUCH_NO);
	say(it, "%s is %s%s", it->name,
	    online == VOUCH_YES ? "online" : "offline",
	    unclean == VOUCH_NO ? "" : " and unclean");
	if (cluster_view(snapshot)->quorate != VOUCH_YES)
		fix(it, "If %s is up, run on that node: vouch status",
		    it->name);
	else if (unclean != VOUCH_NO)
		fix(it,
		    "Pacemaker fences %s automatically. If fencing fails, "
		    "power that node off by hand.",
		    it->name);
	return online != VOUCH_YES || unclean != VOUCH_NO;
}

static int standby_mode_report(struct detection *it, int ends_at_reboot)
{
	const char *name = it->name;
	const struct vouch_node_state *state = node_state(it->snapshot, name);

	if (state->standby != VOUCH_YES ||
	    state->standby_ends != ends_at_reboot)
		return NOT_FOUND;
	say(it,
	    "%s is in Pacemaker's standby mode, so it acknowledges no commits "
	    "and cannot take over",
	    name);
	return FOUND;
}

int detect_standby_mode(struct detection *it)
{
	return standby_mode_report(it, 0);
}

int detect_standby_mode_until_reboot(struct detection *it)
{
	return standby_mode_report(it, 1);
}

/* The next fencing would probably fail too, and a failed primary would then not
 * be replaced. */
int detect_failed_fencing(struct detection *it)
{
	const char *name = it->name;
	const struct vouch_fencing_list *history = &it->snapshot->fencing;
	const char *device = node_state(it->snapshot, name)->fence_device;
	uint64_t succeeded = 0;
	uint32_t failed = 0;

	for (uint32_t i = 0; i < history->count; i++) {
		if (strcmp(history->targets[i], name) == 0 &&
		    history->entries[i].state == VOUCH_FENCING_SUCCEEDED &&
		    history->entries[i].completed_s > succeeded)
			succeeded = history->entries[i].completed_s;
	}
	for (uint32_t i = 0; i < history->count; i++)
		failed += strcmp(history->targets[i], name) == 0 &&
			  history->entries[i].state == VOUCH_FENCING_FAILED &&
			  history->entries[i].completed_s > succeeded;
	if (failed == 0)
		return NOT_FOUND;
	say(it, "the last %u attempts to fence %s failed", failed, name);
	fix(it,
	    "Check the address, credentials and network of the fence device. "
	    "Then, to clear the failures, run: %s%s%sstonith_admin --cleanup "
	    "--history=%s",
	    device[0] ? "crm_resource --cleanup --resource " : "", device,
	    device[0] ? " && " : "", name);
	return FOUND;
}

/* SIGPIPE enables the writes again, but only a change of the CIB causes one. */
int detect_unwritten_cib(struct detection *it)
{
	if (!it->snapshot->has_unwritten_cib[it->node])
		return NOT_FOUND;
	say(it,
	    "Pacemaker on %s has not written the current CIB to disk, so that "
	    "node would start with an older CIB after a power failure",
	    it->name);
	fix(it,
	    "Pacemaker stops writing the CIB after one failed write. Look for "
	    "an error of pacemaker-based in Pacemaker's log on %s, and fix its "
	    "cause. Then, on %s, run: kill -s PIPE $(pidof pacemaker-based) && "
	    "crm_attribute --name last-lrm-refresh --update $(date +%%s)",
	    it->name, it->name);
	return FOUND;
}
