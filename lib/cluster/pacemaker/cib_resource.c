/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * What an administrator set, and what went wrong: maintenance, standby mode,
 * roles, and the newest failure on each node with its agent's words. Every
 * node's copy of the configuration has it, so that each node can tell what
 * happened on another.
 */
#include <stdio.h>
#include <string.h>

#include "cluster/pacemaker/cib_configuration.h"
#include "cluster/pacemaker/cib_names.h"
#include "cluster/pacemaker/cib_obstacles.h"
#include "cluster/pacemaker/cib_read.h"
#include "cluster/pacemaker/cib_words.h"
#include "cluster/pacemaker/cib_xml.h"
#include "cluster/pacemaker/fence_device.h"
#include "cluster/pacemaker/pacemaker_site.h"

/* What counts for the resource, and the element where it stands. A template or
 * the defaults are not told: to change them would change other resources. */
static const char *told_at(const xmlNode *cib, const xmlNode *resource,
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
	vouch__word_small(state->role, told_at(cib, primitive, "target-role",
					       state->role_at));
	if (strcmp(state->role, "slave") == 0)
		vouch__word_copy(state->role, "unpromoted");
	if (strcmp(state->role, "stopped") != 0 &&
	    strcmp(state->role, "unpromoted") != 0) {
		state->role[0] = '\0';
		state->role_at[0] = '\0';
	}
}

/* What lasts until the node starts again counts before what is permanent. */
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
	const xmlNode *element = NULL;

	while ((element = vouch__resource_next(cib, element)) != NULL) {
		if (vouch__is_fence_device(cib, element) &&
		    (vouch__setting_any(cib, element, "instance_attributes",
					"pcmk_host_list",
					vouch__fence_hosts_have, node) ||
		     vouch__setting_any(cib, element, "instance_attributes",
					"pcmk_host_map",
					vouch__fence_hosts_have, node)))
			break;
	}
	return element;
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

static void joins_read(const xmlNode *cib, const char *resource,
		       struct vouch_resource_state *state)
{
	const xmlNode *marks =
		vouch__xml_descend(cib, "configuration", "constraints", NULL);
	char id[VOUCH_RESOURCE_ID_SIZE];

	if (!marks)
		return;
	(void)snprintf(id, sizeof(id), VOUCH_WAITING_ID, resource);
	state->is_waiting = vouch__xml_by_id(marks, NULL, id) != NULL;
	for (uint32_t i = 0; i < state->count; i++) {
		(void)snprintf(id, sizeof(id), VOUCH_UNJOINED_ID, resource,
			       state->nodes[i].name);
		state->nodes[i].is_unjoined =
			vouch__xml_by_id(marks, NULL, id) != NULL;
	}
}

void vouch__cib_resource_read(const xmlNode *cib, const char *resource,
			      struct vouch_resource_state *state)
{
	const xmlNode *element =
		vouch__xml_descend(cib, "configuration", "nodes", "node", NULL);
	const xmlNode *primitive = vouch__resource_find(cib, resource);
	const char *managed;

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
		if (primitive)
			vouch__obstacle_on_node(cib, primitive, element,
						&node->obstacle);
		vouch__obstacle_to_fencing(cib, element, &node->unfenced);
		state->count++;
	}
	if (!primitive)
		return;
	state->condition = VOUCH_PRESENT;
	joins_read(cib, resource, state);
	role_read(cib, primitive, state);
	vouch__obstacle_of_resource(cib, primitive, &state->obstacle);
	managed = told_at(cib, primitive, "is-managed", state->unmanaged_at);
	if (vouch__text_answer(managed) != VOUCH_NO)
		state->unmanaged_at[0] = '\0';
}
