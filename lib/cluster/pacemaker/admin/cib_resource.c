/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file reads how the resource is configured, and what state it is in:
 * maintenance, standby mode, roles, and the newest failure on each node. It
 * reports what is set, and does not judge it. No decision uses it.
 */
#include <crm/common/iso8601.h>
#include <crm/common/util.h>

#include "cluster/pacemaker/admin/pacemaker_admin.h"
#include "cluster/pacemaker/cib/cib_read.h"
#include "cluster/pacemaker/cib/cib_xml.h"
#include "cluster/pacemaker/fencing/fencer.h"
#include "cluster/pacemaker/placement/placement.h"

/* --- the configuration ---------------------------------------------------- */

static void agent_copy(const xmlNode *cib, const xmlNode *primitive, char *text,
		       size_t size)
{
	static const char *const names[] = { "class", "provider", "type" };
	char part[3][VOUCH_NAME_SIZE];

	for (int i = 0; i < 3; i++)
		vouch__word_copy(part[i], vouch__resource_attribute(
						  cib, primitive, names[i]));
	(void)snprintf(text, size, "%s:%s%s%s", part[0], part[1],
		       part[1][0] ? ":" : "", part[2]);
}

/* A monitor belongs to the role that it names; without one it is for started
 * instances, which a promotable clone's unpromoted ones are. */
static int action_of(const xmlNode *operation)
{
	static const char *const names[VOUCH_SETUP_ACTIONS] = {
		"start", "stop", "promote", "demote", "notify", NULL, NULL
	};

	for (int i = 0; i < VOUCH_SETUP_ACTIONS; i++)
		if (vouch__xml_has(operation, "name", names[i]))
			return i;
	if (!vouch__xml_has(operation, "name", "monitor"))
		return VOUCH_SETUP_ACTIONS;
	return vouch__value_is_promoted(vouch__xml_text(operation, "role"))
		       ? VOUCH_SETUP_MONITOR_PROMOTED
		       : VOUCH_SETUP_MONITOR_UNPROMOTED;
}

/* What op_defaults gives to every operation; NULL also where a rule decides. */
static const char *default_text(const xmlNode *cib, const char *name)
{
	struct vouch_setting setting = { 0 };

	vouch__setting_read(cib, VOUCH_CIB_SECTION(cib, "op_defaults"),
			    "meta_attributes", name, &setting);
	return setting.conditional ? NULL : setting.text;
}

static uint64_t milliseconds_of(const char *text)
{
	long long milliseconds = text ? crm_get_msec(text) : -1;

	return milliseconds > 0 ? (uint64_t)milliseconds : 0;
}

/* An interval may be a duration of ISO 8601 as well: "PT10S". */
static uint64_t interval_of(const xmlNode *operation)
{
	const char *text = vouch__xml_text(operation, "interval");
	crm_time_t *duration;
	long long seconds;

	if (!text || text[0] != 'P')
		return milliseconds_of(text);
	duration = crm_time_parse_duration(text);
	seconds = duration ? crm_time_get_seconds(duration) : 0;
	crm_time_free(duration);
	return seconds > 0 ? (uint64_t)seconds * 1000 : 0;
}

static int is_monitor(int action)
{
	return action == VOUCH_SETUP_MONITOR_PROMOTED ||
	       action == VOUCH_SETUP_MONITOR_UNPROMOTED;
}

/* Pacemaker knows an operation by its name and its interval alone. */
static enum vouch_monitor_state monitor_state(const xmlNode *operation)
{
	if (vouch__text_answer(vouch__xml_text(operation, "enabled")) ==
	    VOUCH_NO)
		return VOUCH_MONITOR_DISABLED;
	if (interval_of(operation) == 0)
		return VOUCH_MONITOR_ONCE;
	VOUCH_EACH_CHILD (other, operation->parent, "op") {
		if (other != operation && is_monitor(action_of(other)) &&
		    interval_of(other) == interval_of(operation))
			return VOUCH_MONITOR_TWIN;
	}
	return VOUCH_MONITOR_RECURS;
}

/* Of several for one role, one that runs is enough. 0: this is not the one. */
static int monitor_read(const xmlNode *cib, const xmlNode *operation,
			struct vouch_monitor *monitor)
{
	const char *on_fail = vouch__operation_text(cib, operation, "on-fail");
	const enum vouch_monitor_state state = monitor_state(operation);

	if (monitor->id[0] && monitor->state == VOUCH_MONITOR_RECURS &&
	    state != VOUCH_MONITOR_RECURS)
		return 0;
	vouch__word_copy(monitor->id, vouch__xml_text(operation, "id"));
	monitor->state = state;
	monitor->interval_ms = interval_of(operation);
	vouch__value_lowercase(monitor->on_fail,
			       on_fail ? on_fail
				       : default_text(cib, "on-fail"));
	return 1;
}

/* Only a monitor has to stand there for Pacemaker to run it. */
static void operations_read(const xmlNode *cib, const xmlNode *primitive,
			    struct vouch_setup *setup)
{
	const char *otherwise = default_text(cib, "timeout");
	const xmlNode *operation = NULL;

	for (int i = 0; otherwise && i < VOUCH_SETUP_ACTIONS; i++) {
		setup->configured[i] = !is_monitor(i);
		setup->timeout_ms[i] =
			is_monitor(i) ? 0 : milliseconds_of(otherwise);
	}
	while ((operation = vouch__operation_next(cib, primitive, operation)) !=
	       NULL) {
		const char *text =
			vouch__operation_text(cib, operation, "timeout");
		int action = action_of(operation);

		if (action == VOUCH_SETUP_ACTIONS)
			continue;
		if (is_monitor(action) &&
		    !monitor_read(cib, operation,
				  action == VOUCH_SETUP_MONITOR_PROMOTED
					  ? &setup->promoted_monitor
					  : &setup->unpromoted_monitor))
			continue;
		setup->configured[action] = 1;
		setup->timeout_ms[action] =
			milliseconds_of(text ? text : otherwise);
	}
}

/* A device that lists no node asks its machine, or believes to reach all. */
static void fence_device_read(const xmlNode *cib, const xmlNode *device,
			      struct vouch_setup *setup)
{
	static const char *const lists[] = { "pcmk_host_list",
					     "pcmk_host_map" };
	uint32_t *count = &setup->fence_host_count;
	char name[VOUCH_NAME_SIZE];
	int is_set = 0;

	for (int i = 0; i < 2; i++) {
		const char *text = vouch__setting_text(
			cib, device, "instance_attributes", lists[i]);

		is_set |= text != NULL;
		while (*count < VOUCH_NODES_MAX &&
		       vouch__fence_host_next(&text, name)) {
			if (vouch__text_name(vouch__cib_name(name),
					     setup->fence_hosts[*count]))
				(*count)++;
		}
	}
	setup->fence_devices++;
	if (!is_set)
		setup->fence_hosts_told = VOUCH_NO;
}

/* The alert agent is known by its file name and its recipient, wherever it is
 * installed. */
static int is_our_alert(const xmlNode *alert, const char *resource)
{
	const char *path = vouch__xml_text(alert, "path");
	const char *name = path ? strrchr(path, '/') : NULL;

	if (!name || strcmp(name, "/vouch-alert") != 0)
		return 0;
	VOUCH_EACH_CHILD (to, alert, "recipient")
		if (vouch__xml_has(to, "value", resource))
			return 1;
	return 0;
}

static uint8_t alert_find(const xmlNode *cib, const char *resource)
{
	VOUCH_EACH_CHILD (alert, VOUCH_CIB_SECTION(cib, "alerts"), "alert")
		if (is_our_alert(alert, resource))
			return 1;
	return 0;
}

int vouch__cib_is_own_limit(const xmlNode *element)
{
	return vouch__text_equals(
		vouch__text_behind(vouch__xml_text(element, "id"),
				   VOUCH_ACTION_LIMIT_ID),
		vouch__xml_text(element, "value"));
}

int vouch__cib_other_databases(const xmlNode *cib, const char *resource)
{
	char agent[VOUCH_TEXT_SIZE];
	int count = 0;

	VOUCH_EACH_RESOURCE (at, cib) {
		agent_copy(cib, at, agent, sizeof(agent));
		count += vouch__list_has("ocf:vouch:postgresql,ocf:vouch:guard",
					 ",", agent) &&
			 !vouch__xml_has(at, "id", resource);
	}
	return count;
}

/* Each database needs one action. The DC halves the limit for a node with some
 * load, and for a node that has not reported its load to this DC. */
static void action_limit_read(const xmlNode *cib, const char *resource,
			      struct vouch_action_limit *limit)
{
	const struct vouch_setting setting =
		vouch__property(cib, "node-action-limit");
	const int others = vouch__cib_other_databases(cib, resource);
	const xmlNode *at = NULL;
	int own = 0;

	while (setting.found && (at = vouch__xml_walk(setting.place, at)))
		own += vouch__cib_is_own_limit(at);
	limit->is_chosen = setting.found > own;
	limit->needed = others > 0 ? 2 * (others + 1) : 0;
	if (!setting.text || !vouch__value_score(setting.text, &limit->now) ||
	    limit->now <= 0)
		limit->now = 2 * (int)sysconf(_SC_NPROCESSORS_ONLN);
}

static uint8_t has_parameter(const xmlNode *cib, const xmlNode *primitive,
			     const char *name, const char *value)
{
	const char *text = vouch__cib_parameter(cib, primitive, name);

	return text && (!value || strcmp(text, value) == 0);
}

void vouch__cib_setup_read(const xmlNode *cib, const char *resource,
			   void *answer)
{
	struct vouch_setup *setup = answer;
	const xmlNode *primitive = vouch__resource_find(cib, resource);
	const char *text;

	memset(setup, 0, sizeof(*setup));
	setup->fence_hosts_told = VOUCH_YES;
	VOUCH_EACH_RESOURCE (other, cib)
		if (vouch__is_fence_device(cib, other))
			fence_device_read(cib, other, setup);
	vouch__cib_devices_read(cib, &setup->devices);
	setup->watchdog = vouch__cib_watchdog_read(cib);
	vouch__word_copy(setup->fencing_enabled_name,
			 vouch__cib_fencing_enabled_name(cib));
	vouch__word_copy(setup->watchdog_name, vouch__cib_watchdog_name(cib));
	setup->startup_fencing = vouch__setting_answer(
		vouch__property(cib, "startup-fencing"), VOUCH_YES);
	setup->alert = alert_find(cib, resource);
	action_limit_read(cib, resource, &setup->action_limit);
	vouch__value_lowercase(setup->no_quorum_policy,
			       vouch__property(cib, "no-quorum-policy").text);
	if (!primitive)
		return;
	setup->condition = VOUCH_PRESENT;
	agent_copy(cib, primitive, setup->agent, sizeof(setup->agent));
	vouch__word_copy(
		setup->clone,
		vouch__xml_text(vouch__resource_whole(primitive), "id"));
	vouch__value_boolean(
		setup->promotable,
		vouch__xml_is(vouch__resource_whole(primitive), "master")
			? "true"
			: vouch__resource_setting(cib, primitive, "promotable")
				  .text);
	vouch__value_boolean(
		setup->notify,
		vouch__resource_setting(cib, primitive, "notify").text);
	text = vouch__resource_setting(cib, primitive, "promoted-max").text;
	vouch__value_number(
		setup->promoted_max,
		text ? text
		     : vouch__resource_setting(cib, primitive, "master-max")
				.text);
	setup->continues_alone =
		has_parameter(cib, primitive, "without_standby", "continue");
	setup->revokes_absent =
		has_parameter(cib, primitive, "absent_standby", "revoke");
	setup->rejoins_itself =
		has_parameter(cib, primitive, "rejoin", "automatic");
	operations_read(cib, primitive, setup);
}

void vouch__cib_recovery_read(const xmlNode *cib, const char *resource,
			      void *answer)
{
	struct vouch_recovery *recovery = answer;
	const xmlNode *defaults = VOUCH_CIB_SECTION(cib, "op_defaults");
	const xmlNode *primitive = vouch__resource_find(cib, resource);
	const xmlNode *operation = NULL;

	memset(recovery, 0, sizeof(*recovery));
	if (!primitive)
		return;
	recovery->condition = VOUCH_PRESENT;
	vouch__value_number(
		recovery->migration_threshold,
		vouch__resource_setting(cib, primitive, "migration-threshold")
			.text);
	while ((operation = vouch__operation_next(cib, primitive, operation)) !=
	       NULL) {
		if (action_of(operation) == VOUCH_SETUP_PROMOTE)
			vouch__value_lowercase(
				recovery->promote_on_fail,
				vouch__operation_text(cib, operation,
						      "on-fail"));
	}
	vouch__value_lowercase(recovery->default_on_fail,
			       vouch__setting_text(cib, defaults,
						   "meta_attributes",
						   "on-fail"));
}

/* --- the state ------------------------------------------------------------ */

/* Returns the resource's setting, and the element that has it. A template or
 * the defaults are not reported, since changing them would change other
 * resources. */
static const char *setting_locate(const xmlNode *cib, const xmlNode *resource,
				  const char *name, char at[VOUCH_NAME_SIZE])
{
	const struct vouch_setting setting =
		vouch__resource_setting(cib, resource, name);

	if (!setting.found || vouch__xml_is(setting.place, "template") ||
	    vouch__xml_is(setting.place, "rsc_defaults"))
		return NULL;
	vouch__word_copy(at, vouch__xml_text(setting.place, "id"));
	return setting.text;
}

static void role_read(const xmlNode *cib, const xmlNode *primitive,
		      struct vouch_resource_state *state)
{
	vouch__value_lowercase(
		state->role,
		setting_locate(cib, primitive, "target-role", state->role_at));
	if (strcmp(state->role, "slave") == 0)
		vouch__word_copy(state->role, "unpromoted");
	if (strcmp(state->role, "stopped") != 0 &&
	    strcmp(state->role, "unpromoted") != 0) {
		state->role[0] = '\0';
		state->role_at[0] = '\0';
	}
}

/* A transient attribute takes precedence over a permanent one. */
static enum vouch_answer attribute_read(const xmlNode *cib, const xmlNode *node,
					const xmlNode *node_state,
					const char *name, uint8_t *ends)
{
	const char *text = vouch__node_told(cib, node_state, name, "").text;

	*ends = text != NULL;
	if (!text)
		text = vouch__setting_text(cib, node, "instance_attributes",
					   name);
	return text ? vouch__text_answer(text) : VOUCH_NO;
}

static const xmlNode *device_of(const xmlNode *cib, const char *node)
{
	VOUCH_EACH_RESOURCE (element, cib)
		if (vouch__is_fence_device(cib, element) &&
		    (vouch__setting_any(cib, element, "instance_attributes",
					"pcmk_host_list",
					vouch__fence_hosts_have, node) ||
		     vouch__setting_any(cib, element, "instance_attributes",
					"pcmk_host_map",
					vouch__fence_hosts_have, node)))
			return element;
	return NULL;
}

static void node_read(const xmlNode *cib, const xmlNode *element,
		      const char *resource, struct vouch_node_state *node,
		      struct vouch_resource_state *state)
{
	const xmlNode *node_state = vouch__node_state(cib, node->name);
	uint8_t ignored;

	node->standby = attribute_read(cib, element, node_state, "standby",
				       &node->standby_ends);
	node->maintenance = attribute_read(cib, element, node_state,
					   "maintenance", &ignored);
	vouch__word_copy(node->fence_device,
			 vouch__xml_text(device_of(cib, node->name), "id"));
	node->only_votes = (uint8_t)vouch__cib_only_votes(node_state);
	vouch__cib_history_read(node_state, resource, node, state);
}

const xmlNode *vouch__cib_setup_mark(const xmlNode *cib, const char *resource,
				     const char *node)
{
	const xmlNode *marks = VOUCH_CIB_SECTION(cib, "constraints");
	char id[VOUCH_RESOURCE_ID_SIZE];
	const enum vouch_error_code code =
		node ? VOUCH_BUILD(id, NULL, VOUCH_UNJOINED_ID, resource, node)
		     : VOUCH_BUILD(id, NULL, VOUCH_WAITING_ID, resource);

	/* vouch setup cannot have written an id that is too long. */
	return code == VOUCH_OK ? vouch__xml_by_id(marks, "rsc_location", id)
				: NULL;
}

static void joins_read(const xmlNode *cib, const char *resource,
		       struct vouch_resource_state *state)
{
	state->is_waiting = vouch__cib_setup_mark(cib, resource, NULL) != NULL;
	VOUCH_EACH (node, state->nodes, state->count)
		node->is_unjoined = vouch__cib_setup_mark(cib, resource,
							  node->name) != NULL;
}

/* An entry is NAME or NAME=ADDRESS. */
static int has_member(const char *list, const char *name)
{
	for (const char *at = list; (at = strcasestr(at, name)) != NULL; at++)
		if ((at == list || strchr(" \t\n,", at[-1])) &&
		    strchr(" \t\n,=", at[strlen(name)]))
			return 1;
	return 0;
}

void vouch__cib_resource_read(const xmlNode *cib, const char *resource,
			      void *answer)
{
	struct vouch_resource_state *state = answer;
	const xmlNode *element =
		vouch__xml_descend(cib, "configuration", "nodes", "node", NULL);
	const xmlNode *primitive = vouch__resource_find(cib, resource);
	const char *managed, *members;

	memset(state, 0, sizeof(*state));
	state->maintenance = vouch__setting_answer(
		vouch__property(cib, "maintenance-mode"), VOUCH_NO);
	state->all_stopped = vouch__setting_answer(
		vouch__property(cib, "stop-all-resources"), VOUCH_NO);
	for (; element && state->count < VOUCH_NODES_MAX;
	     element = vouch__xml_next(element, "node")) {
		struct vouch_node_state *node = &state->nodes[state->count];
		const char *name = vouch__xml_text(element, "uname");

		if (!name ||
		    !vouch__text_name(vouch__cib_name(name), node->name))
			continue;
		node_read(cib, element, resource, node, state);
		if (primitive) {
			vouch__obstacle_on_node(cib, primitive, element,
						&node->obstacle);
			node->gives_way = (uint8_t)vouch__node_gives_way(
				cib, primitive, element);
		}
		vouch__obstacle_to_fencing(cib, element, &node->unfenced);
		state->count++;
	}
	if (!primitive)
		return;
	state->condition = VOUCH_PRESENT;
	state->loads_module =
		!has_parameter(cib, primitive, "server_module", "off");
	state->needs_authorization =
		has_parameter(cib, primitive, "authorization", NULL) &&
		!has_parameter(cib, primitive, "authorization", "pacemaker");
	state->accepts_text_order =
		has_parameter(cib, primitive, "text_order", "accept");
	members = vouch__cib_parameter(cib, primitive, "members");
	VOUCH_EACH (node, state->nodes, members ? state->count : 0)
		node->is_unlisted = !has_member(members, node->name);
	joins_read(cib, resource, state);
	role_read(cib, primitive, state);
	vouch__obstacle_of_resource(cib, primitive, &state->obstacle);
	managed = setting_locate(cib, primitive, "is-managed",
				 state->unmanaged_at);
	if (vouch__text_answer(managed) != VOUCH_NO)
		state->unmanaged_at[0] = '\0';
}
