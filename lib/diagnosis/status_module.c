/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file reports the server module's state in `vouch status`. */
#include "diagnosis/reports.h"

#include "common/json.h"
#include "summary/decision.h"

/* Without a running server, this node cannot read the contract's members. */
static int may_acknowledge(const struct look *snapshot, uint32_t member)
{
	if (vouch__terms_has(&snapshot->contract.in_force,
			     snapshot->config->members[member].name))
		return 1;
	return !snapshot->contract.in_force_known &&
	       !member_is_writable(&snapshot->probes[member]);
}

/* Finds the standbys that the commits wait for, and returns how many of them
 * must still acknowledge. If enough standbys seem to have caught up, the
 * commits are newer than their positions, and wait for any of them. */
static int awaited_find(const struct look *snapshot,
			struct vouch_node_set *awaited)
{
	struct vouch_node_set all = { .count = 0 };
	int missing = synchronous_standbys(snapshot);

	awaited->count = 0;
	if (primary_module(snapshot)->waiting_commits == 0)
		return 0;
	for (uint8_t i = 0; i < snapshot->config->member_count; i++) {
		if (!may_acknowledge(snapshot, i))
			continue;
		all.nodes[all.count++] = i;
		if (snapshot->scene.heard[i] == VOUCH_YES &&
		    snapshot->scene.relayed_by[i][0] == '\0' &&
		    snapshot_lag(snapshot, i).not_received == 0)
			missing--;
		else
			awaited->nodes[awaited->count++] = i;
	}
	if (missing > 0)
		return missing;
	*awaited = all;
	return synchronous_standbys(snapshot);
}

static struct json_object *member_json(const struct look *snapshot, uint32_t i)
{
	const struct vouch_module_state *module = &snapshot->modules[i];
	struct json_object *json = json_object_new_object();

	field_text(json, "name", snapshot->config->members[i].name);
	field_text(json, "state", vouch__module_status_name(module->status));
	if (module->status == VOUCH_MODULE_DEGRADED)
		field_text(json, "reason", module->problem);
	if (module->status == VOUCH_MODULE_ACTIVE)
		field_flag(json, "holds_reads", module->holds_reads);
	return json;
}

static void commits_put(const struct look *snapshot, struct json_object *json)
{
	const struct vouch_module_state *module = primary_module(snapshot);
	struct json_object *names = json_object_new_array();
	struct vouch_node_set awaited;
	const int missing = awaited_find(snapshot, &awaited);

	for (uint32_t i = 0; names && i < awaited.count; i++)
		(void)json_object_array_add(
			names, json_object_new_string(vouch__facts_name(
				       &snapshot->scene, awaited.nodes[i])));
	field_number(json, "waiting_commits", module->waiting_commits);
	field_json(json, "waiting_for", names);
	field_number(json, "missing_acknowledgements", missing);
	field_flag(json, "keeps_seen_commits",
		   synchronous_standbys(snapshot) > 0 &&
			   snapshot->disowned == 0);
	field_number(json, "asynchronous_commits",
		     (int64_t)module->asynchronous_commits);
	field_text(json, "asynchronous_writers",
		   module->forces_synchronous_commit ? "wait" : "allow");
}

struct json_object *status_module_json(const struct look *snapshot)
{
	const enum vouch_answer requested = module_is_requested(snapshot);
	struct json_object *json = json_object_new_object();
	struct json_object *members = json_object_new_array();

	if (requested != VOUCH_UNKNOWN)
		field_flag(json, "requested", requested == VOUCH_YES);
	if (primary_module(snapshot)->status == VOUCH_MODULE_ACTIVE)
		commits_put(snapshot, json);
	for (uint32_t i = 0; members && i < snapshot->config->member_count; i++)
		(void)json_object_array_add(members, member_json(snapshot, i));
	field_json(json, "members", members);
	return json;
}
