/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "cluster/pacemaker/cib/cib_read.h"

#include "cluster/pacemaker/cib/cib_xml.h"

const struct vouch_property_names vouch__fencing_enabled = {
	"fencing-enabled", "stonith-enabled"
};
const struct vouch_property_names vouch__fencing_watchdog = {
	"fencing-watchdog-timeout", "stonith-watchdog-timeout"
};

static const xmlNode *referred(const xmlNode *cib, const xmlNode *element)
{
	const char *id = vouch__xml_text(element, "id-ref");

	return id ? vouch__xml_by_id(cib, (const char *)element->name, id)
		  : element;
}

static void answer_add(struct vouch_setting *setting, const char *text)
{
	enum vouch_answer answer = vouch__text_answer(text);

	if (setting->found && setting->answer != answer)
		answer = VOUCH_UNKNOWN;
	setting->answer = answer;
	setting->found++;
}

static void set_read(const xmlNode *cib, const xmlNode *set, const char *name,
		     struct vouch_setting *setting)
{
	VOUCH_EACH_CHILD (pair, set, "nvpair") {
		const xmlNode *target = referred(cib, pair);
		/* A reference may rename what it refers to. */
		const char *own = vouch__xml_text(pair, "name");

		if (!own)
			own = vouch__xml_text(target, "name");
		if (!own || strcmp(own, name) != 0)
			continue;
		answer_add(setting, vouch__xml_text(target, "value"));
		if (!setting->text)
			setting->text = vouch__xml_text(target, "value");
		if (vouch__xml_first(set, "rule"))
			setting->conditional = 1;
	}
}

void vouch__setting_read(const xmlNode *cib, const xmlNode *parent,
			 const char *set, const char *name,
			 struct vouch_setting *setting)
{
	VOUCH_EACH_CHILD (element, parent, set)
		set_read(cib, referred(cib, element), name, setting);
	if (setting->found && !setting->place)
		setting->place = parent;
}

enum vouch_answer vouch__setting_answer(struct vouch_setting setting,
					enum vouch_answer otherwise)
{
	if (!setting.found)
		return otherwise;
	return setting.conditional ? VOUCH_UNKNOWN : setting.answer;
}

const char *vouch__setting_text(const xmlNode *cib, const xmlNode *parent,
				const char *set, const char *name)
{
	struct vouch_setting setting = { 0 };

	vouch__setting_read(cib, parent, set, name, &setting);
	return setting.text;
}

static int is_same_name(const char *a, const char *b)
{
	for (; *a && *b; a++, b++) {
		if ((*a == '-' ? '_' : *a) != (*b == '-' ? '_' : *b))
			return 0;
	}
	return *a == *b;
}

const char *vouch__setting_any(const xmlNode *cib, const xmlNode *parent,
			       const char *set, const char *name,
			       int (*matches)(const char *text,
					      const char *value),
			       const char *value)
{
	VOUCH_EACH_CHILD (element, parent, set) {
		VOUCH_EACH_CHILD (pair, referred(cib, element), "nvpair") {
			const xmlNode *target = referred(cib, pair);
			const char *own = vouch__xml_text(pair, "name");
			const char *text = vouch__xml_text(target, "value");

			if (!own)
				own = vouch__xml_text(target, "name");
			if (own && is_same_name(own, name) && text &&
			    matches(text, value))
				return own;
		}
	}
	return NULL;
}

/* --- resources ------------------------------------------------------------ */

static const xmlNode *template_of(const xmlNode *cib, const xmlNode *resource)
{
	const char *id = vouch__xml_text(resource, "template");

	return id ? vouch__xml_by_id(VOUCH_CIB_SECTION(cib, "resources"),
				     "template", id)
		  : NULL;
}

const xmlNode *vouch__resource_find(const xmlNode *cib, const char *id)
{
	return vouch__xml_by_id(VOUCH_CIB_SECTION(cib, "resources"),
				"primitive", id);
}

const xmlNode *vouch__resource_next(const xmlNode *cib, const xmlNode *from)
{
	const xmlNode *resources = VOUCH_CIB_SECTION(cib, "resources");

	do {
		from = vouch__xml_walk(resources, from);
	} while (from && !vouch__xml_is(from, "primitive"));
	return from;
}

const xmlNode *vouch__resource_whole(const xmlNode *resource)
{
	while (resource && !vouch__xml_is(resource->parent, "resources"))
		resource = resource->parent;
	return resource;
}

const char *vouch__resource_attribute(const xmlNode *cib,
				      const xmlNode *resource, const char *name)
{
	const char *own = vouch__xml_text(resource, name);

	return own ? own : vouch__xml_text(template_of(cib, resource), name);
}

const xmlNode *vouch__resource_place(const xmlNode *cib,
				     const xmlNode *resource,
				     const xmlNode *from)
{
	const xmlNode *defaults = VOUCH_CIB_SECTION(cib, "rsc_defaults");
	const xmlNode *template = template_of(cib, resource);

	if (!from)
		return resource;
	if (from == defaults)
		return NULL;
	if (from == resource && template)
		return template;
	from = from == template ? resource->parent : from->parent;
	return from && !vouch__xml_is(from, "resources") &&
			       vouch__xml_is(from, NULL)
		       ? from
		       : defaults;
}

const char *vouch__cib_parameter(const xmlNode *cib, const xmlNode *resource,
				 const char *name)
{
	const xmlNode *at = NULL;
	const char *text = NULL;

	while (!text && (at = vouch__resource_place(cib, resource, at)))
		text = vouch__setting_text(cib, at, "instance_attributes",
					   name);
	return text;
}

struct vouch_setting vouch__resource_setting(const xmlNode *cib,
					     const xmlNode *resource,
					     const char *name)
{
	struct vouch_setting setting = { 0 };
	const xmlNode *place = NULL;

	while (!setting.found &&
	       (place = vouch__resource_place(cib, resource, place)) != NULL)
		vouch__setting_read(cib, place, "meta_attributes", name,
				    &setting);
	return setting;
}

static const xmlNode *operation_first(const xmlNode *cib, const xmlNode *parent)
{
	return vouch__xml_first(
		referred(cib, vouch__xml_first(parent, "operations")), "op");
}

const xmlNode *vouch__operation_next(const xmlNode *cib,
				     const xmlNode *resource,
				     const xmlNode *from)
{
	const xmlNode *next =
		from ? vouch__xml_next(from, "op")
		     : operation_first(cib, template_of(cib, resource));
	const xmlNode *own = operation_first(cib, resource);

	if (next || (from && own && from->parent == own->parent))
		return next;
	return own;
}

const char *vouch__operation_text(const xmlNode *cib, const xmlNode *operation,
				  const char *name)
{
	const char *text = vouch__xml_text(operation, name);

	return text ? text
		    : vouch__setting_text(cib, operation, "meta_attributes",
					  name);
}

/* --- the cluster and its nodes -------------------------------------------- */

struct vouch_setting vouch__property(const xmlNode *cib, const char *name)
{
	struct vouch_setting setting = { 0 };

	vouch__setting_read(cib, VOUCH_CIB_SECTION(cib, "crm_config"),
			    "cluster_property_set", name, &setting);
	return setting;
}

static const xmlNode *named(const xmlNode *parent, const char *element,
			    const char *name)
{
	VOUCH_EACH_CHILD (child, parent, element)
		if (vouch__text_equals(
			    vouch__cib_name(vouch__xml_text(child, "uname")),
			    vouch__cib_name(name)))
			return child;
	return NULL;
}

const xmlNode *vouch__node_find(const xmlNode *cib, const char *name)
{
	return named(VOUCH_CIB_SECTION(cib, "nodes"), "node", name);
}

const xmlNode *vouch__node_state(const xmlNode *cib, const char *name)
{
	return named(vouch__xml_first(cib, "status"), "node_state", name);
}

struct vouch_setting vouch__node_told(const xmlNode *cib,
				      const xmlNode *node_state,
				      const char *name, const char *more)
{
	struct vouch_setting setting = { 0 };
	char whole[2 * VOUCH_NAME_SIZE];

	/* An attribute that cannot be read must not pass for a missing one. */
	if (!VOUCH_FITS(whole, "%s%s", name, more))
		return (struct vouch_setting){ .found = 1, .conditional = 1 };
	vouch__setting_read(
		cib, vouch__xml_first(node_state, "transient_attributes"),
		"instance_attributes", whole, &setting);
	return setting;
}

/* "3.0.2-ab12cd" is the first that knows the new names. */
static int is_since_renamed(const char *version)
{
	static const long renamed[] = { 3, 0, 2 };

	for (size_t i = 0; version && i < VOUCH_COUNT(renamed); i++) {
		char *end;
		long part = strtol(version, &end, 10);

		if (end == version || part != renamed[i])
			return end != version && part > renamed[i];
		version = *end == '.' ? end + 1 : end;
	}
	return version != NULL;
}

const char *vouch__property_spelling(const xmlNode *cib,
				     const struct vouch_property_names *names)
{
	if (vouch__property(cib, names->name).found)
		return names->name;
	if (vouch__property(cib, names->former).found)
		return names->former;
	return is_since_renamed(vouch__property(cib, "dc-version").text)
		       ? names->name
		       : names->former;
}
