/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * These functions detect findings about the Pacemaker resource: its
 * operations, its alert, and the settings that keep Pacemaker from noticing a
 * failure or from acting on it.
 */
#include "diagnosis/findings/detection.h"

#include "summary/obstacle_text.h"

/* The guard goes in front of another agent, which is kept. But heartbeat's
 * pgsql starts no server whose command line names standbys. */
int detect_foreign_resource(struct detection *it)
{
	static const char agent[] = POSTGRESQL_AGENT;
	const struct vouch_setup *setup = &it->snapshot->setup;
	const char *name = it->snapshot->config->name;

	omit_from_status(it, !vouch__facts_lacks_resource(it->facts));
	if (setup->condition == VOUCH_PRESENT &&
	    !vouch__facts_lacks_resource(it->facts))
		say(it, "the resource %s uses the agent %s", name,
		    setup->agent);
	else
		say(it, "the CIB has no resource %s", name);
	if (strcmp(setup->agent, "ocf:heartbeat:pgsql") == 0)
		fix(it,
		    "Replace the agent with %s. See "
		    "contrib/doc/migrate-from-heartbeat.md.",
		    agent);
	else if (vouch__starts_with(setup->agent, "ocf:heartbeat:"))
		fix(it,
		    "Put " GUARD_AGENT " in front of %s, and keep that agent. "
		    "See contrib/doc/migrate-from-paf.md.",
		    it->snapshot->setup.agent);
	else
		fix(it,
		    "Create the resource by hand (pcs resource create %s %s "
		    "...). Or, on the primary, run: vouch setup",
		    name, agent);
	return !is_own_resource(it->snapshot);
}

/* The doctor's JSON has no summary, so this check carries its advice. */
static void status_advice_repeat(struct detection *it)
{
	const struct vouch_summary *status = &it->snapshot->summary;
	char text[2 * DOCTOR_TEXT_SIZE] = "";

	if (strcmp(status->command.text, "vouch doctor") == 0)
		return;
	VOUCH_EACH (sentence, status->sentences + 1, status->count - 1)
		vouch__append(text, sizeof(text), " ", "%s", sentence->text);
	fix(it, "%s%s%s", text, status->command.text[0] ? " " : "",
	    status->command.text);
}

/* With on-fail=block, one failed promotion prevents every other promotion. */
int detect_failed_promotion(struct detection *it)
{
	const char *resource = it->snapshot->config->name;

	VOUCH_EACH (node, it->snapshot->nodes, it->snapshot->node_count) {
		if (node->operations.condition != VOUCH_PRESENT ||
		    node->operations.last != VOUCH_OP_PROMOTE ||
		    node->operations.last_result != VOUCH_RESULT_FAILED)
			continue;
		say(it,
		    "the promotion of %s failed, and Pacemaker requests no "
		    "other promotion until that failure is cleaned up",
		    node->name);
		fix(it,
		    "vouch explain on %s shows the cause. Fix the cause. Then "
		    "run: crm_resource --cleanup --resource %s --node %s",
		    node->name, resource, node->name);
		if (it->snapshot->summary.count > 0 &&
		    vouch__facts_primary(it->facts) == VOUCH_NO_NODE)
			status_advice_repeat(it);
	}
	return reported(it);
}

int detect_unpromotable(struct detection *it)
{
	const struct vouch_setup *setup = &it->snapshot->setup;
	const int promotable = strcmp(setup->promotable, "true") == 0;
	const char *most = setup->promoted_max[0] ? setup->promoted_max : "1";

	say(it, "the resource is%s promotable, and promoted-max is %s",
	    promotable ? "" : " not", most);
	/* pcs refuses to make an existing clone promotable. */
	if (promotable || strcmp(setup->clone, it->snapshot->config->name) != 0)
		fix(it,
		    "crm_resource --resource %s --meta --set-parameter %s "
		    "--parameter-value %s",
		    setup->clone, promotable ? "promoted-max" : "promotable",
		    promotable ? "1" : "true");
	else
		fix(it, "pcs resource promotable %s promoted-max=1 notify=true",
		    it->snapshot->config->name);
	return !promotable || strcmp(most, "1") != 0;
}

int detect_no_notifications(struct detection *it)
{
	const struct vouch_setup *setup = &it->snapshot->setup;

	say(it, strcmp(setup->notify, "true") == 0
			? "clone notifications are enabled"
			: "clone notifications are disabled, so promotion "
			  "scores do not follow WAL positions, and Pacemaker "
			  "may try to promote the wrong node first. A failover "
			  "is also vetoed for about a minute after each "
			  "promotion");
	fix(it,
	    "crm_resource --resource %s --meta --set-parameter notify "
	    "--parameter-value true",
	    setup->clone);
	return strcmp(setup->notify, "true") != 0;
}

/* `vouch status` has a row of its own for the resource's is-managed. */
int detect_left_alone(struct detection *it)
{
	const struct vouch_resource_state *resource = &it->snapshot->resource;

	if (!vouch__obstacle_suspends(&resource->obstacle))
		return NOT_FOUND;
	omit_from_status(it, resource->unmanaged_at[0] != '\0');
	return obstacle_report(it,
			       "Pacemaker will not replace a failed primary",
			       &resource->obstacle, "");
}

int detect_maintenance(struct detection *it)
{
	const struct look *snapshot = it->snapshot;
	const int in_maintenance = snapshot->resource.maintenance == VOUCH_YES;
	const enum vouch_answer managed =
		in_maintenance ? VOUCH_NO : snapshot->managed;

	/* Other rows report the settings of the resource and of single nodes.
	 */
	if (is_manager_idle(snapshot) && !in_maintenance)
		return NOT_FOUND;
	omit_from_status(it, !in_maintenance);
	say(it, managed == VOUCH_YES
			? "Pacemaker manages the resource"
			: "Pacemaker does not manage the resource, so no node "
			  "is promoted automatically");
	fix(it,
	    "crm_attribute --type crm_config --name maintenance-mode --delete");
	return found_unless(managed);
}

/* Pacemaker moves no primary off a node that is in maintenance. For a standby,
 * `vouch status` reports this with detect_barred(). */
int detect_node_maintenance(struct detection *it)
{
	const struct look *snapshot = it->snapshot;
	const struct vouch_obstacle *obstacle =
		&node_state(snapshot, it->name)->obstacle;

	if (obstacle->kind != VOUCH_OBSTACLE_NODE_MAINTENANCE)
		return NOT_FOUND;
	omit_from_status(
		it,
		it->node != vouch__facts_last_primary(it->facts) ||
			it->facts->is_no_member[it->node] ||
			snapshot->resource.unmanaged_at[0] != '\0' ||
			vouch__obstacle_suspends(&snapshot->resource.obstacle));
	return obstacle_report(
		it, "Pacemaker neither monitors nor moves PostgreSQL on ",
		obstacle, it->name);
}

/* If the scheduler has named a cause, detect_unplaceable() reports that. */
int detect_promotion_ban(struct detection *it)
{
	const struct look *snapshot = it->snapshot;
	const struct vouch_obstacle *obstacle =
		&node_state(snapshot, it->name)->obstacle;

	if (obstacle->kind != VOUCH_OBSTACLE_PROMOTION_BAN ||
	    snapshot->kept_away[it->node].code != VOUCH_OK)
		return NOT_FOUND;
	return obstacle_report(it, "Pacemaker will not promote ", obstacle,
			       it->name);
}

/* Only an unfenceable primary prevents a failover. */
int detect_unfenceable(struct detection *it)
{
	const struct vouch_obstacle *obstacle =
		&node_state(it->snapshot, it->name)->unfenced;

	if (obstacle->kind == VOUCH_OBSTACLE_NONE)
		return NOT_FOUND;
	omit_from_status(it, it->node != vouch__facts_primary(it->facts));
	return obstacle_report(it, "Pacemaker would be unable to fence ",
			       obstacle, it->name);
}

static const char modify[] = "cibadmin --modify --xml-text";

/* In the scope EACH_MONITOR, 0 is the standbys' monitor and 1 the primary's. */
static const struct vouch_monitor *monitor_of(const struct detection *it,
					      uint32_t which)
{
	return which ? &it->snapshot->setup.promoted_monitor
		     : &it->snapshot->setup.unpromoted_monitor;
}

int detect_idle_monitor(struct detection *it)
{
	const struct vouch_monitor *monitor = monitor_of(it, it->node);
	const char *whose = it->node ? "the primary" : "standbys";
	int interval_s = it->node ? 10 : 11;

	/* The advised interval must differ from that of the other monitor. */
	if (monitor_of(it, !it->node)->interval_ms ==
	    (uint64_t)interval_s * 1000)
		interval_s = it->node ? 9 : 12;
	if (monitor->state == VOUCH_MONITOR_DISABLED) {
		say(it,
		    "the monitor operation for %s has enabled=false, so "
		    "Pacemaker does not detect a crash of PostgreSQL",
		    whose);
		fix(it, "%s '<op id=\"%s\" enabled=\"true\"/>'", modify,
		    monitor->id);
	} else if (monitor->state != VOUCH_MONITOR_RECURS) {
		say(it,
		    "the monitor operation for %s has %s, so Pacemaker does "
		    "not run it, and does not detect a crash of PostgreSQL",
		    whose,
		    monitor->state == VOUCH_MONITOR_TWIN
			    ? "the same interval as another monitor"
			    : "no interval");
		fix(it, "%s '<op id=\"%s\" interval=\"%ds\"/>'", modify,
		    monitor->id, interval_s);
	}
	return reported(it);
}

int detect_ignored_monitor(struct detection *it)
{
	const struct vouch_monitor *monitor = monitor_of(it, it->node);
	const char *whose = it->node ? "the primary" : "standbys";
	const char *on_fail = monitor->on_fail;

	if (strcmp(on_fail, "ignore") != 0 && strcmp(on_fail, "block") != 0 &&
	    strcmp(on_fail, "stop") != 0)
		return NOT_FOUND;
	say(it,
	    "the monitor operation for %s has on-fail=%s, so Pacemaker does "
	    "not restart PostgreSQL after a crash",
	    whose, on_fail);
	fix(it, "%s '<op id=\"%s\" on-fail=\"restart\"/>'", modify,
	    monitor->id);
	return FOUND;
}

/* With on-fail=block a standby keeps running after a veto. Otherwise Pacemaker
 * recovers the standby, and only its score prevents another request. */
int detect_restart_after_veto(struct detection *it)
{
	const struct vouch_recovery *recovery = &it->snapshot->recovery;
	const char *name = it->snapshot->config->name;
	const char *on_fail = recovery->promote_on_fail[0]
				      ? recovery->promote_on_fail
				      : recovery->default_on_fail;
	const int blocks = strcmp(on_fail, "block") == 0;

	say(it,
	    blocks ? "promote has on-fail=block, so a standby keeps running "
		     "after a veto"
		   : "promote has on-fail=%s, so Pacemaker restarts the "
		     "standby after a veto",
	    on_fail[0] ? on_fail : "restart");
	fix(it, "pcs resource update %s op promote timeout=30s on-fail=block",
	    name);
	return !blocks;
}

int detect_ban_after_failure(struct detection *it)
{
	const struct vouch_recovery *recovery = &it->snapshot->recovery;
	const char *name = it->snapshot->config->name;

	say(it,
	    strcmp(recovery->migration_threshold, "1") != 0
		    ? "a single failure does not ban a node"
		    : "migration-threshold is 1, so a single failure bans a "
		      "node, and vouch contract set cannot restart PostgreSQL");
	fix(it,
	    "crm_resource --resource %s --meta --set-parameter "
	    "migration-threshold --parameter-value INFINITY",
	    name);
	return recovery->condition != VOUCH_PRESENT ||
	       strcmp(recovery->migration_threshold, "1") == 0;
}

/* The agent keeps its deadlines below the operation's timeout, and needs at
 * least the times of its meta-data. The row's check names the operation. */
int detect_short_timeout(struct detection *it)
{
	static const struct {
		const char *id, *what, *pcs;
		uint64_t seconds;
	} wanted[VOUCH_SETUP_ACTIONS] = {
		[VOUCH_SETUP_START] = { "op-start", "start", "start", 60 },
		[VOUCH_SETUP_STOP] = { "op-stop", "stop", "stop", 60 },
		[VOUCH_SETUP_PROMOTE] = { "op-promote", "promote", "promote",
					  30 },
		[VOUCH_SETUP_DEMOTE] = { "op-demote", "demote", "demote", 90 },
		[VOUCH_SETUP_NOTIFY] = { "op-notify", "notify", "notify", 60 },
		[VOUCH_SETUP_MONITOR_PROMOTED] = { "op-monitor-promoted",
						   "monitor of the promoted "
						   "role",
						   "monitor interval=10s "
						   "role=Promoted",
						   20 },
		[VOUCH_SETUP_MONITOR_UNPROMOTED] = { "op-monitor-unpromoted",
						     "monitor of the "
						     "unpromoted role",
						     "monitor interval=11s "
						     "role=Unpromoted",
						     20 },
	};
	const struct vouch_setup *setup = &it->snapshot->setup;
	char text[64] = "the cluster's default";
	uint64_t has, seconds;
	size_t i = 0;

	while (i + 1 < VOUCH_SETUP_ACTIONS &&
	       strcmp(wanted[i].id, it->row->check) != 0)
		i++;
	has = setup->timeout_ms[i] / 1000;
	seconds = wanted[i].seconds;
	/* The guard's demote includes the other agent's stop and start. */
	if (i == VOUCH_SETUP_DEMOTE && strcmp(setup->agent, GUARD_AGENT) == 0)
		seconds = 120;
	if (setup->timeout_ms[i])
		VOUCH_PRINT(text, "%" PRIu64 " s", has);
	say(it,
	    setup->configured[i] ? "%s has a timeout of %s"
				 : "%s is not configured",
	    wanted[i].what, text);
	fix(it, "pcs resource update %s op %s timeout=%" PRIu64 "s%s",
	    it->snapshot->config->name, wanted[i].pcs, seconds,
	    i == VOUCH_SETUP_PROMOTE ? " on-fail=block" : "");
	return !setup->configured[i] || has < seconds;
}

int detect_low_action_limit(struct detection *it)
{
	const struct vouch_action_limit *limit =
		&it->snapshot->setup.action_limit;

	if (limit->needed == 0)
		return NOT_FOUND;
	say(it,
	    "node-action-limit is %d, and the databases need %d to fail over "
	    "at once. After a change, restart Pacemaker on one node at a time",
	    limit->now, limit->needed);
	fix(it, "crm_attribute --name node-action-limit --update %d",
	    limit->needed);
	return limit->now < limit->needed;
}

/* Without the alert, the order of events is only in the system logs. */
int detect_no_alert(struct detection *it)
{
	const char *name = it->snapshot->config->name;

	say(it, it->snapshot->setup.alert
			? "an alert records fencing and membership events"
			: "no alert is configured, so vouch history --alerts "
			  "cannot show fencing and membership events");
	fix(it,
	    "cibadmin --modify --allow-create --scope alerts --xml-text "
	    "'<alerts><alert id=\"vouch-%s\" path=\"" VOUCH_PKGLIBEXECDIR
	    "/vouch-alert\"><select><select_fencing/><select_nodes/></"
	    "select><recipient id=\"vouch-%s-to\" "
	    "value=\"%s\"/></alert></alerts>'",
	    name, name, name);
	return !it->snapshot->setup.alert;
}
