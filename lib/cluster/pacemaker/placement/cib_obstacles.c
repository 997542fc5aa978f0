/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file finds the settings that keep Pacemaker from doing its part of a
 * failover or a switchover (P6-O2). It reports only what is set
 * unconditionally. Where a rule decides, cib_simulate.c asks the scheduler.
 */
#include <crm/common/iso8601.h>
#include <time.h>

#include "cluster/pacemaker/cib/cib_read.h"
#include "cluster/pacemaker/cib/cib_xml.h"
#include "cluster/pacemaker/fencing/fencer.h"
#include "cluster/pacemaker/placement/placement.h"

enum { INFINITE = 1000000 };

static int is_word(const char *text, const char *word)
{
	return text && word && strcasecmp(text, word) == 0;
}

static const char *id_of(const xmlNode *element)
{
	return vouch__xml_text(element, "id");
}

/* Both texts end up in a command that is copied into a shell. */
static void plain_copy(char *to, size_t size, const char *text)
{
	if (!text)
		text = "";
	if (!vouch__consists_of(text, VOUCH_ALPHANUMERIC "._-#") ||
	    strlen(text) >= size)
		text = "unclear";
	(void)snprintf(to, size, "%s", text);
}

static int note(struct vouch_obstacle *found, enum vouch_obstacle_kind kind,
		const char *name, const char *place)
{
	memset(found, 0, sizeof(*found));
	found->kind = kind;
	plain_copy(found->name, sizeof(found->name), name);
	plain_copy(found->place, sizeof(found->place), place);
	return 1;
}

/* A template's setting is not reported, since Pacemaker's tools cannot change
 * it. */
static int is_plain(struct vouch_setting setting)
{
	return setting.found && !setting.conditional &&
	       !vouch__xml_is(setting.place, "template");
}

/* --- the resource as a whole ---------------------------------------------- */

void vouch__obstacle_of_resource(const xmlNode *cib, const xmlNode *primitive,
				 struct vouch_obstacle *found)
{
	const struct vouch_setting maintenance =
		vouch__resource_setting(cib, primitive, "maintenance");
	const struct vouch_setting managed =
		vouch__resource_setting(cib, primitive, "is-managed");
	const struct vouch_setting role =
		vouch__resource_setting(cib, primitive, "target-role");

	if (is_plain(maintenance) && maintenance.answer == VOUCH_YES)
		(void)note(found, VOUCH_OBSTACLE_MAINTENANCE, NULL,
			   id_of(maintenance.place));
	else if (is_plain(managed) && managed.answer == VOUCH_NO)
		(void)note(found, VOUCH_OBSTACLE_UNMANAGED, NULL,
			   id_of(managed.place));
	else if (is_plain(role) && is_word(role.text, "Stopped"))
		(void)note(found, VOUCH_OBSTACLE_STOPPED, NULL,
			   id_of(role.place));
}

/* --- bans ----------------------------------------------------------------- */

static int is_never(const xmlNode *element)
{
	int score;

	return vouch__value_score(vouch__xml_text(element, "score"), &score) &&
	       score == -INFINITE;
}

static int names(const xmlNode *cib, const char *name, const xmlNode *node)
{
	return name && vouch__node_find(cib, name) == node;
}

static int has_not_ended(const xmlNode *date)
{
	const char *text = vouch__xml_text(date, "end");
	crm_time_t *end =
		text && is_word(vouch__xml_text(date, "operation"), "lt")
			? crm_time_new(text)
			: NULL;
	int lasts = end && crm_time_get_seconds_since_epoch(end) > time(NULL);

	crm_time_free(end);
	return lasts;
}

/* As `crm_resource --ban --lifetime` writes it: one node, until some time. */
static int rule_bans(const xmlNode *cib, const xmlNode *rule,
		     const xmlNode *node)
{
	int named = 0;

	if (!is_never(rule) ||
	    is_word(vouch__xml_text(rule, "boolean-op"), "or"))
		return 0;
	VOUCH_EACH_CHILD (part, rule, NULL) {
		if (is_word(vouch__xml_text(part, "attribute"), "#uname") &&
		    is_word(vouch__xml_text(part, "operation"), "eq") &&
		    names(cib, vouch__xml_text(part, "value"), node))
			named = 1;
		else if (!vouch__xml_is(part, "date_expression") ||
			 !has_not_ended(part))
			return 0;
	}
	return named;
}

static int is_about(const xmlNode *constraint, const xmlNode *resource)
{
	const char *id = vouch__xml_text(constraint, "rsc");

	for (; id && id_of(resource); resource = resource->parent) {
		if (strcmp(id, id_of(resource)) == 0)
			return 1;
	}
	return 0;
}

/* Returns the constraint that bans the resource from the node, or only its
 * promoted role. vouch's own constraints are reported elsewhere. */
static const char *ban_find(const xmlNode *cib, const xmlNode *resource,
			    const xmlNode *node, int of_promotion)
{
	VOUCH_EACH_CHILD (ban, VOUCH_CIB_SECTION(cib, "constraints"),
			  "rsc_location") {
		const xmlNode *rule = vouch__xml_first(ban, "rule");
		const char *role = vouch__xml_text(rule, "role");

		if (!role)
			role = vouch__xml_text(ban, "role");
		if (!is_about(ban, resource) ||
		    vouch__text_behind(id_of(ban), "vouch-") ||
		    vouch__value_is_promoted(role) != of_promotion)
			continue;
		if (rule ? rule_bans(cib, rule, node)
			 : is_never(ban) &&
				    names(cib, vouch__xml_text(ban, "node"),
					  node))
			return id_of(ban);
	}
	return NULL;
}

/* --- the resource on one node --------------------------------------------- */

static const xmlNode *state_of(const xmlNode *cib, const xmlNode *node)
{
	return vouch__node_state(cib, vouch__xml_text(node, "uname"));
}

static const xmlNode *transient_first(const xmlNode *cib, const xmlNode *node)
{
	return vouch__xml_descend(state_of(cib, node), "transient_attributes",
				  "instance_attributes", "nvpair", NULL);
}

static int maintenance_find(const xmlNode *cib, const xmlNode *node,
			    struct vouch_obstacle *found)
{
	struct vouch_setting setting =
		vouch__node_told(cib, state_of(cib, node), "maintenance", "");
	const int ends = setting.found;

	if (!ends)
		vouch__setting_read(cib, node, "instance_attributes",
				    "maintenance", &setting);
	return vouch__setting_answer(setting, VOUCH_NO) == VOUCH_YES &&
	       note(found, VOUCH_OBSTACLE_NODE_MAINTENANCE, NULL,
		    ends ? "reboot" : "forever");
}

static int health_find(const xmlNode *cib, const xmlNode *primitive,
		       const xmlNode *node, struct vouch_obstacle *found)
{
	const char *strategy =
		vouch__property(cib, "node-health-strategy").text;
	const int only_green = is_word(strategy, "only-green");
	const xmlNode *pair = transient_first(cib, node);

	if ((!only_green && !is_word(strategy, "migrate-on-red")) ||
	    vouch__resource_setting(cib, primitive, "allow-unhealthy-nodes")
			    .answer == VOUCH_YES)
		return 0;
	for (; pair; pair = vouch__xml_next(pair, "nvpair")) {
		const char *name = vouch__xml_text(pair, "name");
		const char *value = vouch__xml_text(pair, "value");

		if (vouch__text_behind(name, "#health") &&
		    (is_word(value, "red") ||
		     (only_green && is_word(value, "yellow"))))
			return note(found, VOUCH_OBSTACLE_UNHEALTHY, name,
				    value);
	}
	return 0;
}

/* A failed start counts as infinitely many, and has its agent's reason. */
static int failures_find(const xmlNode *cib, const xmlNode *primitive,
			 const xmlNode *node, struct vouch_obstacle *found)
{
	const struct vouch_setting setting =
		vouch__resource_setting(cib, primitive, "migration-threshold");
	const xmlNode *pair = transient_first(cib, node);
	char start[2 * VOUCH_NAME_SIZE];
	int threshold, count, sum = 0;

	if (setting.conditional ||
	    !vouch__value_score(setting.text, &threshold) || threshold <= 0)
		return 0;
	if (!VOUCH_FITS(start, "fail-count-%s#", id_of(primitive)))
		return 0;
	for (; pair && sum < INFINITE; pair = vouch__xml_next(pair, "nvpair")) {
		if (vouch__text_behind(vouch__xml_text(pair, "name"), start) &&
		    vouch__value_score(vouch__xml_text(pair, "value"),
				       &count) &&
		    count > 0)
			sum += count;
	}
	return sum >= threshold && sum < INFINITE &&
	       note(found, VOUCH_OBSTACLE_FAILURES, NULL, id_of(primitive));
}

static int runs_there(const xmlNode *cib, const xmlNode *primitive,
		      const xmlNode *node)
{
	struct vouch_operations newest;

	vouch__cib_operations_read(cib, state_of(cib, node), id_of(primitive),
				   &newest);
	return newest.condition == VOUCH_PRESENT &&
	       newest.last != VOUCH_OP_BLANK && newest.last != VOUCH_OP_STOP &&
	       newest.last_result != VOUCH_RESULT_NOT_RUNNING;
}

/* The other nodes have all the instances that there are. */
static int instances_find(const xmlNode *cib, const xmlNode *primitive,
			  const xmlNode *node, struct vouch_obstacle *found)
{
	const struct vouch_setting setting =
		vouch__resource_setting(cib, primitive, "clone-max");
	int left;

	if (!is_plain(setting) || !vouch__value_score(setting.text, &left) ||
	    runs_there(cib, primitive, node))
		return 0;
	VOUCH_EACH_CHILD (other, VOUCH_CIB_SECTION(cib, "nodes"), "node")
		left -= runs_there(cib, primitive, other);
	return left <= 0 && note(found, VOUCH_OBSTACLE_INSTANCES, setting.text,
				 id_of(setting.place));
}

void vouch__obstacle_on_node(const xmlNode *cib, const xmlNode *primitive,
			     const xmlNode *node, struct vouch_obstacle *found)
{
	const char *ban = ban_find(cib, primitive, node, 0);

	if (maintenance_find(cib, node, found) ||
	    (ban && note(found, VOUCH_OBSTACLE_BAN, ban, NULL)) ||
	    health_find(cib, primitive, node, found) ||
	    failures_find(cib, primitive, node, found) ||
	    instances_find(cib, primitive, node, found))
		return;
	ban = ban_find(cib, primitive, node, 1);
	if (ban)
		(void)note(found, VOUCH_OBSTACLE_PROMOTION_BAN, ban, NULL);
}

int vouch__node_gives_way(const xmlNode *cib, const xmlNode *primitive,
			  const xmlNode *node)
{
	VOUCH_EACH_CHILD (ban, VOUCH_CIB_SECTION(cib, "constraints"),
			  "rsc_location")
		if (vouch__text_behind(id_of(ban), VOUCH_GIVES_WAY) &&
		    is_about(ban, primitive))
			return rule_bans(cib, vouch__xml_first(ban, "rule"),
					 node);
	return 0;
}

/* --- fencing -------------------------------------------------------------- */

/* The fencer uses no device that is to be stopped, and none from a node that it
 * is banned from. A lost node cannot use its own. */
static int device_is_barred(const xmlNode *cib, const xmlNode *device,
			    const xmlNode *node, struct vouch_obstacle *found)
{
	const struct vouch_setting role =
		vouch__resource_setting(cib, device, "target-role");
	const char *ban = NULL;

	if (is_plain(role) && is_word(role.text, "Stopped"))
		return note(found, VOUCH_OBSTACLE_DEVICE_STOPPED, id_of(device),
			    id_of(role.place));
	VOUCH_EACH_CHILD (other, VOUCH_CIB_SECTION(cib, "nodes"), "node")
		if (other != node && !(ban = ban_find(cib, device, other, 0)))
			return 0;
	return ban &&
	       note(found, VOUCH_OBSTACLE_DEVICE_BANNED, ban, id_of(device));
}

/* Each of its devices has to succeed. */
static int level_is_barred(const xmlNode *cib, const xmlNode *level,
			   const xmlNode *node, struct vouch_obstacle *found)
{
	const char *list = vouch__xml_text(level, "devices");
	struct vouch_fence_device device;
	char id[VOUCH_TEXT_SIZE];

	while (vouch__level_device(&list, id, sizeof(id))) {
		vouch__fence_device_find(cib, id, &device);
		if (!device.element ||
		    !vouch__fence_device_reaches(
			    cib, &device, vouch__xml_text(node, "uname")))
			return note(found, VOUCH_OBSTACLE_LEVEL, id_of(level),
				    id);
		if (device_is_barred(cib, device.element, node, found))
			return 1;
	}
	return 0;
}

void vouch__obstacle_to_fencing(const xmlNode *cib, const xmlNode *node,
				struct vouch_obstacle *found)
{
	const xmlNode *level = vouch__level_first(cib, node), *element = NULL;
	const int by_levels = level != NULL;
	struct vouch_obstacle last = { 0 };
	struct vouch_fence_device device;

	if (vouch__cib_watchdog_read(cib) != VOUCH_NO)
		return;
	for (; level; level = vouch__level_next(cib, level, node)) {
		if (!level_is_barred(cib, level, node, &last))
			return;
	}
	while (!by_levels && (element = vouch__resource_next(cib, element))) {
		if (vouch__fence_device_read(cib, element, &device) &&
		    vouch__fence_device_reaches(
			    cib, &device, vouch__xml_text(node, "uname")) &&
		    !device_is_barred(cib, element, node, &last))
			return;
	}
	if (last.kind != VOUCH_OBSTACLE_NONE)
		*found = last;
}

/* --- stickiness ----------------------------------------------------------- */

/* Sets count too, and so does any partner, since it may follow the primary. */
static int is_colocated(const xmlNode *cib, const xmlNode *resource)
{
	const char *id = vouch__xml_text(resource, "id");

	VOUCH_EACH_CHILD (constraint, VOUCH_CIB_SECTION(cib, "constraints"),
			  "rsc_colocation")
		if (vouch__xml_has(constraint, "rsc", id) ||
		    vouch__xml_by_id(constraint, "resource_ref", id))
			return 1;
	return 0;
}

static int is_stuck(const xmlNode *cib, const xmlNode *resource)
{
	char number[VOUCH_NAME_SIZE];

	vouch__value_number(
		number,
		vouch__resource_setting(cib, resource, "resource-stickiness")
			.text);
	return strcmp(number, "INFINITY") == 0 &&
	       (is_colocated(cib, resource) ||
		is_colocated(cib, vouch__resource_whole(resource)));
}

static int is_held(const xmlNode *cib, const char *resource)
{
	VOUCH_EACH_RESOURCE (other, cib)
		if (!vouch__xml_has(other, "id", resource) &&
		    is_stuck(cib, other))
			return 1;
	return 0;
}

static int is_promoted(const xmlNode *cib, const xmlNode *state,
		       const char *resource)
{
	struct vouch_operations newest;

	vouch__cib_operations_read(cib, state, resource, &newest);
	return newest.condition == VOUCH_PRESENT &&
	       (newest.last_result == VOUCH_RESULT_PROMOTED ||
		(newest.last == VOUCH_OP_PROMOTE &&
		 newest.last_result == VOUCH_RESULT_OK));
}

const char *vouch__cib_sticky_primary(const xmlNode *cib, const char *resource,
				      const char *wanted)
{
	if (!is_held(cib, resource))
		return NULL;
	VOUCH_EACH_CHILD (state, vouch__xml_first(cib, "status"),
			  "node_state") {
		const char *name = vouch__xml_text(state, "uname");

		if (name && strcasecmp(name, wanted) != 0 &&
		    is_promoted(cib, state, resource))
			return name;
	}
	return NULL;
}

int vouch__cib_stickiness_read(const xmlNode *cib, const char *resource)
{
	const xmlNode *primitive = vouch__resource_find(cib, resource);
	struct vouch_setting setting;
	int stickiness;

	if (!primitive)
		return 0;
	setting =
		vouch__resource_setting(cib, primitive, "resource-stickiness");
	return setting.found == 1 && !setting.conditional &&
			       vouch__value_score(setting.text, &stickiness)
		       ? stickiness
		       : 0;
}
