/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "cluster/pacemaker/cib/cib_read.h"
#include "cluster/pacemaker/cib/cib_xml.h"
#include "cluster/pacemaker/fencing/fencer.h"

/* Names go into commands that are copied into a shell. Agents have a "/" as
 * well. */
void vouch__plain_copy(char to[VOUCH_NAME_SIZE], const char *text,
		       const char *otherwise)
{
	size_t length = text ? strlen(text) : 0;

	if (length == 0 || length >= VOUCH_NAME_SIZE || text[0] == '-' ||
	    strspn(text, VOUCH_ALPHANUMERIC "._-/") != length)
		text = otherwise;
	(void)snprintf(to, VOUCH_NAME_SIZE, "%s", text);
}

/* --- parameters ------------------------------------------------------------
 */

static const char parameters[] = "instance_attributes";

/* A score or a rule may let what is farther away win. */
static int is_plain(const xmlNode *place)
{
	const xmlNode *set = vouch__xml_first(place, parameters);

	while (set && !vouch__xml_text(set, "score"))
		set = vouch__xml_next(set, parameters);
	return set == NULL;
}

/* It stands here, and nothing farther away counts. */
static int is_settled(const xmlNode *cib,
		      const struct vouch_fence_device *device,
		      const xmlNode *place, const char *name)
{
	struct vouch_setting setting = { 0 };

	vouch__setting_read(cib, place, parameters, name, &setting);
	if (!setting.found || setting.conditional)
		return 0;
	while (place && is_plain(place))
		place = vouch__resource_place(cib, device->element, place);
	return place == NULL;
}

static int is_text(const char *text, const char *value)
{
	(void)value;
	return *text != '\0';
}

/* Agents take what stands between blanks and quotes. */
static int is_same_word(const char *text, const char *value)
{
	static const char around[] = " \t\r\n\"";
	size_t length = strlen(value);

	text += strspn(text, around);
	return strncasecmp(text, value, length) == 0 &&
	       text[length + strspn(text + length, around)] == '\0';
}

static int is_other_word(const char *text, const char *value)
{
	return !is_same_word(text, value);
}

static int is_reset(const char *text, const char *value)
{
	(void)value;
	return is_same_word(text, "reboot") || is_same_word(text, "reset") ||
	       is_same_word(text, "cycle");
}

/* The fencer says "off" or "reboot", and the device is told this word instead.
 */
static int is_harmless(const char *text, const char *value)
{
	static const char *const words[] = { "off", "reboot", "reset", "cycle",
					     "poweroff" };

	(void)value;
	for (size_t i = 0; i < VOUCH_COUNT(words); i++) {
		if (strcasecmp(text, words[i]) == 0)
			return 0;
	}
	return 1;
}

/* Its parameter of that name, as it is written there, where it may have such a
 * value. */
static const char *has(const xmlNode *cib,
		       const struct vouch_fence_device *device,
		       const char *parameter,
		       int (*matches)(const char *text, const char *value),
		       const char *value)
{
	const xmlNode *place = NULL;
	const char *found = NULL;

	while (!found && (place = vouch__resource_place(cib, device->element, place)) != NULL) {
		found = vouch__setting_any(cib, place, parameters, parameter,
					   matches, value);
		if (!found && is_settled(cib, device, place, parameter))
			break;
	}
	return found;
}

/* It has that value, whatever rules and scores say. */
static int is_surely(const xmlNode *cib,
		     const struct vouch_fence_device *device,
		     const char *parameter, const char *value)
{
	const xmlNode *place = NULL;

	if (has(cib, device, parameter, is_other_word, value))
		return 0;
	while ((place = vouch__resource_place(cib, device->element, place)) != NULL) {
		if (is_settled(cib, device, place, parameter))
			return 1;
	}
	return 0;
}

/* "4,5" of "n1:3;n2:4,5", for n2; its length, 0 where the map does not name the
 * node. */
static size_t plug_of(const char *map, const char *node, const char **plug)
{
	static const char between[] = " ;\t\n";

	for (map += strspn(map, between); *map; map += strspn(map, between)) {
		size_t length = strcspn(map, between);
		size_t name = strcspn(map, ":= ;\t\n");

		*plug = map + name + 1;
		if (name < length && name == strlen(node) &&
		    strncasecmp(map, node, name) == 0)
			return length - name - 1;
		map += length;
	}
	return 0;
}

/* Two nodes on one plug: at least one of them is switched in the other's place.
 */
static int is_plug_shared(const char *map, const xmlNode *first)
{
	for (const xmlNode *a = first; a; a = vouch__xml_next(a, "node")) {
		const char *name = vouch__xml_text(a, "uname");
		const char *plug = NULL;
		size_t length = name ? plug_of(map, name, &plug) : 0;

		for (const xmlNode *b = vouch__xml_next(a, "node");
		     b && length > 0; b = vouch__xml_next(b, "node")) {
			const char *other = vouch__xml_text(b, "uname");
			const char *its = NULL;

			if (other && plug_of(map, other, &its) == length &&
			    strncmp(its, plug, length) == 0)
				return 1;
		}
	}
	return 0;
}

/* Told to turn the machine off, also where a reboot was asked for, or by a
 * method that does so, an agent waits until it is. */
static int may_be_reset(const xmlNode *cib,
			const struct vouch_fence_device *device)
{
	return !is_surely(cib, device, "method", "onoff") &&
	       (!is_surely(cib, device, "pcmk_reboot_action", "off") ||
		has(cib, device, "pcmk_off_action", is_reset, NULL));
}

/* What the agent itself goes by. */
static const char *known_weakness(const xmlNode *cib,
				  const struct vouch_fence_device *device,
				  const struct vouch_fence_agent *known)
{
	const char *found = NULL;

	if (known->weak == VOUCH_FENCE_WEAK_RESET && !may_be_reset(cib, device))
		return NULL;
	for (size_t i = 0;
	     !found && i < VOUCH_FENCE_PARAMETERS_MAX && known->parameters[i];
	     i++)
		found = has(cib, device, known->parameters[i],
			    known->value ? is_same_word : is_text,
			    known->value);
	return found;
}

/* A parameter that takes the power out of what the agent does. */
static const char *weakened_by(const xmlNode *cib,
			       const struct vouch_fence_device *device)
{
	/* The last is an old name of what Pacemaker passes as "action". */
	static const char *const actions[] = { "pcmk_off_action",
					       "pcmk_reboot_action", "option" };
	const char *map =
		vouch__cib_parameter(cib, device->element, "pcmk_host_map");

	for (size_t i = 0; i < VOUCH_COUNT(actions); i++) {
		if (has(cib, device, actions[i], is_harmless, NULL))
			return actions[i];
	}
	if (map &&
	    is_plug_shared(map, vouch__xml_descend(cib, "configuration",
						   "nodes", "node", NULL)))
		return "pcmk_host_map";
	return NULL;
}

/* Pacemaker's name for the plugins of cluster-glue. */
static const char *agent_behind(const xmlNode *cib,
				const struct vouch_fence_device *device)
{
	if (!device->agent || strcmp(device->agent, "fence_legacy") != 0)
		return device->agent;
	return vouch__cib_parameter(cib, device->element, "plugin");
}

int vouch__is_fence_device(const xmlNode *cib, const xmlNode *resource)
{
	const char *class = vouch__resource_attribute(cib, resource, "class");

	return class && strcmp(class, "stonith") == 0;
}

/* What has to give back what it took fences by taking it: "unfencing". 0: the
 * element is no fence device. One without a class or a type is none that could
 * be known. */
int vouch__fence_device_read(const xmlNode *cib, const xmlNode *element,
			     struct vouch_fence_device *device)
{
	const struct vouch_fence_agent *known;
	const char *class, *provides;

	memset(device, 0, sizeof(*device));
	device->element = element;
	vouch__plain_copy(device->id, vouch__xml_text(element, "id"),
			  "unclear");
	class = vouch__resource_attribute(cib, element, "class");
	if (class && strcmp(class, "stonith") != 0)
		return 0;
	if (class)
		device->agent =
			vouch__resource_attribute(cib, element, "type");
	device->agent = agent_behind(cib, device);
	known = device->agent ? vouch__fence_agent_find(device->agent) : NULL;
	if (known) {
		device->class = known->class;
		device->habit = known->habit;
		device->needs_node_power = known->needs_node_power;
	}
	provides = vouch__resource_setting(cib, element, "provides").text;
	if (provides && strcmp(provides, "unfencing") == 0)
		device->class = VOUCH_FENCE_CLASS_RUNNING;
	if (device->class == VOUCH_FENCE_CLASS_RUNNING)
		return 1;
	device->parameter = weakened_by(cib, device);
	if (!device->parameter && known) {
		device->parameter = known_weakness(cib, device, known);
		device->by_reset =
			device->parameter &&
			known->weak == VOUCH_FENCE_WEAK_RESET &&
			!has(cib, device, "pcmk_off_action", is_reset, NULL);
	}
	if (device->parameter)
		device->class = VOUCH_FENCE_CLASS_RUNNING;
	return 1;
}

/* The fencer's own device for watchdogs is no resource. Of any other that is
 * none, such as one that was registered by hand, nothing is known. */
void vouch__fence_device_find(const xmlNode *cib, const char *id,
			      struct vouch_fence_device *device)
{
	const xmlNode *element = vouch__resource_find(cib, id);

	if (element && vouch__fence_device_read(cib, element, device))
		return;
	memset(device, 0, sizeof(*device));
	vouch__plain_copy(device->id, id, "unclear");
	if (strcmp(id, "watchdog") == 0)
		device->class = VOUCH_FENCE_CLASS_TIMER;
}

/* --- whom it fences ---------------------------------------------------------
 */

int vouch__fence_host_next(const char **text, char name[VOUCH_NAME_SIZE])
{
	static const char between[] = " ,;\t\n";
	size_t length;

	while (*text && **text) {
		const char *from = *text + strspn(*text, between);

		length = strcspn(from, " ,;\t\n:=");
		*text = from + length;
		if (**text == ':' || **text == '=') /* of a map: its plugs */
			*text += strcspn(*text, " ;\t\n");
		if (length == 0 || length >= VOUCH_NAME_SIZE)
			continue;
		(void)snprintf(name, VOUCH_NAME_SIZE, "%.*s", (int)length,
			       from);
		return 1;
	}
	return 0;
}

int vouch__fence_hosts_have(const char *text, const char *node)
{
	char name[VOUCH_NAME_SIZE];

	while (vouch__fence_host_next(&text, name)) {
		if (strcasecmp(name, node) == 0)
			return 1;
	}
	return 0;
}

/* A device that lists its nodes is used for no other; the rest find out. */
int vouch__fence_device_reaches(const xmlNode *cib,
				const struct vouch_fence_device *device,
				const char *node)
{
	static const char other[] = "static-list";
	int told = 0;

	if (has(cib, device, "pcmk_host_check", is_text, NULL) &&
	    !has(cib, device, "pcmk_host_check", is_same_word, other))
		return 1;
	for (size_t i = 0; i < 2; i++) {
		static const char *const lists[] = { "pcmk_host_list",
						     "pcmk_host_map" };

		if (has(cib, device, lists[i], vouch__fence_hosts_have, node))
			return 1;
		told |= has(cib, device, lists[i], is_text, NULL) != NULL;
	}
	return !told;
}
