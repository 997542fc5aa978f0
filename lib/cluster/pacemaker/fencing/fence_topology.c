/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file finds out what the cluster's fence devices prove (P6-A1). The
 * fencer's history reports a fencing that cut the power like one that did not,
 * and does not name the device. So each way to fence a node is checked, and has
 * to cut the power. A node that only lost its storage or its network keeps its
 * server, with the clients that still reach it.
 */
#include <regex.h>

#include "cluster/pacemaker/cib/cib_read.h"
#include "cluster/pacemaker/cib/cib_xml.h"
#include "cluster/pacemaker/fencing/fencer.h"

/* --- the levels ----------------------------------------------------------- */

static int is_matched(const char *pattern, const char *name)
{
	regex_t compiled;
	int matched;

	if (regcomp(&compiled, pattern, REG_EXTENDED | REG_NOSUB) != 0)
		return 0;
	matched = regexec(&compiled, name, 0, NULL, 0) == 0;
	regfree(&compiled);
	return matched;
}

/* A level selects a node by name, by pattern, or by a permanent attribute. */
static int is_for(const xmlNode *cib, const xmlNode *level, const xmlNode *node)
{
	const char *target = vouch__xml_text(level, "target");
	const char *pattern = vouch__xml_text(level, "target-pattern");
	const char *attribute = vouch__xml_text(level, "target-attribute");
	const char *name = vouch__xml_text(node, "uname");

	if (!name)
		return 0;
	if (target)
		return strcasecmp(target, name) == 0;
	if (pattern)
		return is_matched(pattern, name);
	return attribute &&
	       vouch__setting_any(cib, node, "instance_attributes", attribute,
				  vouch__text_equals,
				  vouch__xml_text(level, "target-value")) !=
		       NULL;
}

static const xmlNode *level_from(const xmlNode *cib, const xmlNode *level,
				 const xmlNode *node)
{
	while (level && !is_for(cib, level, node))
		level = vouch__xml_next(level, "fencing-level");
	return level;
}

const xmlNode *vouch__level_first(const xmlNode *cib, const xmlNode *node)
{
	return level_from(cib,
			  vouch__xml_descend(cib, "configuration",
					     "fencing-topology",
					     "fencing-level", NULL),
			  node);
}

const xmlNode *vouch__level_next(const xmlNode *cib, const xmlNode *level,
				 const xmlNode *node)
{
	return level_from(cib, vouch__xml_next(level, "fencing-level"), node);
}

/* Two elements may name the devices of one level together. */
static int level_is_same(const xmlNode *a, const xmlNode *b)
{
	static const char *const names[] = { "index", "target",
					     "target-pattern",
					     "target-attribute",
					     "target-value" };

	for (size_t i = 0; i < VOUCH_COUNT(names); i++) {
		const char *of_a = vouch__xml_text(a, names[i]);
		const char *of_b = vouch__xml_text(b, names[i]);

		if ((of_a == NULL) != (of_b == NULL) ||
		    (of_a && strcmp(of_a, of_b) != 0))
			return 0;
	}
	return 1;
}

int vouch__level_device(const char **list, char *id, size_t size)
{
	const char *from = *list ? *list + strspn(*list, " ,\t\n") : "";
	size_t length = strcspn(from, " ,\t\n");

	/* An id that is too long becomes empty, which is an unknown device. */
	(void)!vouch__build(id, size, NULL, "%.*s", (int)length, from);
	*list = from + length;
	return length > 0;
}

/* --- the devices of all nodes --------------------------------------------- */

/* Of the devices of one level, which all have to succeed, the best one counts.
 */
static int is_better(enum vouch_fence_class a, enum vouch_fence_class b)
{
	static const int worth[] = {
		[VOUCH_FENCE_CLASS_RUNNING] = 0,
		[VOUCH_FENCE_CLASS_UNKNOWN] = 1,
		[VOUCH_FENCE_CLASS_TIMER] = 2,
		[VOUCH_FENCE_CLASS_POWER] = 3,
	};

	return worth[a] > worth[b];
}

static void doubt_fill(const struct vouch_fence_device *device,
		       struct vouch_fence_doubt *doubt)
{
	memset(doubt, 0, sizeof(*doubt));
	memcpy(doubt->device, device->id, VOUCH_NAME_SIZE);
	vouch__plain_copy(doubt->agent, device->agent, "");
	vouch__plain_copy(doubt->parameter, device->parameter, "");
	if (device->parameter)
		doubt->kind = VOUCH_FENCE_DOUBT_PARAMETER;
	else if (device->class == VOUCH_FENCE_CLASS_UNKNOWN)
		doubt->kind = VOUCH_FENCE_DOUBT_AGENT;
	doubt->habit = device->habit;
}

/* Each node may have the same one. */
static int is_noted(const struct vouch_fence_devices *devices,
		    const struct vouch_fence_doubt *doubt)
{
	VOUCH_EACH (noted, devices->doubts, devices->doubt_count) {
		if (noted->kind == doubt->kind &&
		    strcmp(noted->device, doubt->device) == 0 &&
		    strcmp(noted->agent, doubt->agent) == 0)
			return 1;
	}
	return 0;
}

static void device_note(const struct vouch_fence_device *device,
			struct vouch_fence_devices *devices)
{
	struct vouch_fence_doubt doubt;

	if (device->class == VOUCH_FENCE_CLASS_POWER)
		return;
	if (device->class == VOUCH_FENCE_CLASS_TIMER) {
		devices->timer = VOUCH_YES;
		return;
	}
	doubt_fill(device, &doubt);
	if (is_noted(devices, &doubt))
		return;
	if (devices->doubt_count < VOUCH_FENCE_DOUBTS_MAX)
		devices->doubts[devices->doubt_count++] = doubt;
	else
		devices->more = 1;
}

/* The best device of a level, and how many it has. */
static uint32_t level_best(const xmlNode *cib, const xmlNode *node,
			   const xmlNode *level, int alone,
			   struct vouch_fence_device *best)
{
	uint32_t count = 0;

	for (const xmlNode *part = vouch__level_first(cib, node); part;
	     part = vouch__level_next(cib, part, node)) {
		const char *list = vouch__xml_text(part, "devices");
		char id[VOUCH_TEXT_SIZE];

		while (level_is_same(part, level) &&
		       vouch__level_device(&list, id, sizeof(id))) {
			struct vouch_fence_device device;

			vouch__fence_device_find(cib, id, &device);
			if (!alone && device.by_reset)
				device.class = VOUCH_FENCE_CLASS_POWER;
			device.needs_node_power |= best->needs_node_power;
			best->needs_node_power = device.needs_node_power;
			if (count++ == 0 ||
			    is_better(device.class, best->class))
				*best = device;
		}
	}
	return count;
}

/* The fencer does not use a device that is to be stopped, nor its own for
 * watchdogs where the property does not turn those on. */
static int is_disabled(const xmlNode *cib,
		       const struct vouch_fence_device *device)
{
	const char *role =
		vouch__resource_setting(cib, device->element, "target-role")
			.text;

	return (role && strcasecmp(role, "Stopped") == 0) ||
	       (device->agent && strcmp(device->agent, "fence_watchdog") == 0 &&
		vouch__cib_watchdog_read(cib) == VOUCH_NO);
}

/* The functions return when the node can be fenced: while POWERED or ALWAYS. */
enum { POWERED = 1, ALWAYS = 2 };

static int level_inspect(const xmlNode *cib, const xmlNode *node,
			 const xmlNode *level,
			 struct vouch_fence_devices *devices)
{
	struct vouch_fence_device best = { 0 };
	uint32_t count = level_best(cib, node, level, 1, &best);

	if (count > 1)
		(void)level_best(cib, node, level, 0, &best);
	if (count > 0)
		device_note(&best, devices);
	if (best.element ? is_disabled(cib, &best)
			 : vouch__cib_watchdog_read(cib) != VOUCH_YES)
		return 0;
	return best.needs_node_power ? POWERED : ALWAYS;
}

/* Any one of them may be used. So may the watchdog, without a resource. */
static int resources_inspect(const xmlNode *cib, const char *name,
			     struct vouch_fence_devices *devices)
{
	int ways = ALWAYS * (vouch__cib_watchdog_read(cib) == VOUCH_YES &&
			     !vouch__resource_find(cib, "watchdog"));
	struct vouch_fence_device device;

	VOUCH_EACH_RESOURCE (element, cib) {
		if (!vouch__fence_device_read(cib, element, &device) ||
		    is_disabled(cib, &device) ||
		    (name && !vouch__fence_device_reaches(cib, &device, name)))
			continue;
		device_note(&device, devices);
		ways |= device.needs_node_power ? POWERED : ALWAYS;
	}
	return ways;
}

static void node_inspect(const xmlNode *cib, const xmlNode *node,
			 struct vouch_fence_devices *devices)
{
	const xmlNode *level = vouch__level_first(cib, node);
	const char *name = vouch__xml_text(node, "uname");
	int ways = level ? 0 : resources_inspect(cib, name, devices);

	for (; level; level = vouch__level_next(cib, level, node))
		ways |= level_inspect(cib, node, level, devices);
	if (ways == POWERED && name)
		vouch__append(devices->unpowered, sizeof(devices->unpowered),
			      ", ", "%s", VOUCH_HARMLESS(name));
}

void vouch__cib_devices_read(const xmlNode *cib,
			     struct vouch_fence_devices *devices)
{
	const xmlNode *nodes = VOUCH_CIB_SECTION(cib, "nodes");

	memset(devices, 0, sizeof(*devices));
	devices->timer = VOUCH_NO;
	if (!vouch__xml_first(nodes, "node"))
		(void)resources_inspect(cib, NULL, devices);
	/* No database runs on a remote node: other devices may be for those. */
	VOUCH_EACH_CHILD (node, nodes, "node")
		if (!vouch__xml_has(node, "type", "remote"))
			node_inspect(cib, node, devices);
}

enum vouch_answer
vouch__cib_timer_read(const xmlNode *cib,
		      const struct vouch_fence_devices *devices)
{
	if (devices->more)
		return VOUCH_UNKNOWN;
	VOUCH_EACH (doubt, devices->doubts, devices->doubt_count)
		if (doubt->kind != VOUCH_FENCE_DOUBT_AGENT ||
		    doubt->agent[0] == '\0')
			return VOUCH_UNKNOWN;
	return devices->timer == VOUCH_YES ? VOUCH_YES
					   : vouch__cib_watchdog_read(cib);
}
