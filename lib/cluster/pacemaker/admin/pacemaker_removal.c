/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file removes a database from the CIB, for vouch leave. Pure functions
 * choose the elements that go, and Pacemaker's own tools remove them.
 */
#include "cluster/pacemaker/admin/pacemaker_admin.h"
#include "cluster/pacemaker/cib/cib_read.h"
#include "cluster/pacemaker/cib/cib_xml.h"
#include "cluster/pacemaker/ipc/cluster_job.h"
#include "cluster/pacemaker/ipc/daemons.h"
#include "cluster/pacemaker/pacemaker_ops.h"
#include "cluster/pacemaker/records/record_store.h"

static const char *text_of(const xmlNode *element, const char *attribute)
{
	const char *text = vouch__xml_text(element, attribute);

	return text ? text : "";
}

static int has(const xmlNode *element, const char *attribute, const char *value)
{
	return strcmp(text_of(element, attribute), value) == 0;
}

/* --- the resource --------------------------------------------------------- */

static int is_vouchs(const xmlNode *cib, const xmlNode *resource)
{
	return resource &&
	       vouch__text_equals(
		       vouch__resource_attribute(cib, resource, "provider"),
		       "vouch");
}

/* Is that the id of the resource, or of its clone? */
static int is_resource(const xmlNode *cib, const char *id, const char *name)
{
	const xmlNode *resource = vouch__resource_find(cib, name);

	return is_vouchs(cib, resource) &&
	       (strcmp(id, name) == 0 ||
		has(vouch__resource_whole(resource), "id", id));
}

/* Has it such children, and do all of them go? */
static int is_emptied(const xmlNode *cib, const xmlNode *element,
		      const char *kind, const char *name)
{
	const xmlNode *first = vouch__xml_first(element, kind);

	for (const xmlNode *at = first; at; at = vouch__xml_next(at, kind))
		if (!vouch__cib_goes_with_resource(cib, at, name))
			return 0;
	return first != NULL;
}

/* The attribute names the resource, or a tag that has nothing else. */
static int refers(const xmlNode *cib, const xmlNode *element,
		  const char *attribute, const char *name)
{
	const char *id = vouch__xml_text(element, attribute);

	return id && (is_resource(cib, id, name) ||
		      is_emptied(cib, vouch__xml_by_id(cib, "tag", id),
				 "obj_ref", name));
}

static int is_alert(const xmlNode *element)
{
	const char *file = strrchr(text_of(element, "path"), '/');

	return vouch__xml_is(element, "alert") && file &&
	       strcmp(file, "/vouch-alert") == 0;
}

/* Of such an element's id "vouch-NAME-seal" that is "seal". Else NULL. */
static const char *id_rest(const xmlNode *element, const char *tag,
			   const char *name)
{
	if (!vouch__xml_is(element, tag))
		return NULL;
	return vouch__text_behind(
		vouch__text_behind(
			vouch__text_behind(text_of(element, "id"), "vouch-"),
			name),
		"-");
}

static const char *record_kind(const xmlNode *element, const char *name)
{
	return id_rest(element, "cluster_property_set", name);
}

/* Of a constraint that vouch setup made: "waiting", "unjoined-n3", or one
 * of the readers' address. Else NULL. */
static const char *setup_constraint(const xmlNode *element, const char *name)
{
	const char *kind = id_rest(element, "rsc_location", name);

	return vouch__text_behind(kind, "unjoined-") ||
			       vouch__text_equals(kind, "waiting") ||
			       vouch__text_equals(kind,
						  "reader-address-placed") ||
			       vouch__text_equals(kind,
						  "reader-address-standby")
		       ? kind
		       : NULL;
}

int vouch__cib_goes_with_resource(const xmlNode *cib, const xmlNode *element,
				  const char *name)
{
	static const char *const references[] = { "rsc", "with-rsc", "first",
						  "then", "reference" };
	const char *kind = record_kind(element, name);

	if (kind)
		return strcmp(kind, "seal") == 0;
	if (setup_constraint(element, name))
		return 1;
	if (vouch__cib_is_own_limit(element))
		return vouch__cib_other_databases(cib, name) == 0;
	if (vouch__xml_is(element, "recipient"))
		return is_alert(element->parent) && has(element, "value", name);
	if (is_alert(element))
		return !vouch__xml_first(element, "recipient") ||
		       is_emptied(cib, element, "recipient", name);
	if (vouch__xml_is(element->parent, "resources") ||
	    vouch__xml_is(element, "obj_ref"))
		return is_resource(cib, text_of(element, "id"), name);
	if (vouch__xml_is(element, "resource_ref"))
		return refers(cib, element, "id", name);
	for (size_t i = 0; i < VOUCH_COUNT(references); i++)
		if (refers(cib, element, references[i], name))
			return 1;
	return is_emptied(cib, element, "obj_ref", name) ||
	       is_emptied(cib, element, "resource_ref", name) ||
	       is_emptied(cib, element, "resource_set", name);
}

/* A colocation that draws resources together. */
static int attracts(const xmlNode *element)
{
	return vouch__xml_is(element, "rsc_colocation") &&
	       !strchr("-0", text_of(element, "score")[0]);
}

/* The attribute `id` names the resource, and `role` its primary. */
static int is_primary(const xmlNode *cib, const xmlNode *element,
		      const char *id, const char *role, const char *name)
{
	return (strcmp(role, "Promoted") == 0 || strcmp(role, "Master") == 0) &&
	       refers(cib, element, id, name);
}

/* The resource that this element keeps with the database, or NULL. */
static const char *cib_companion(const xmlNode *cib, const xmlNode *element,
				 const char *name)
{
	const xmlNode *constraint, *at = NULL;

	if (vouch__text_equals(setup_constraint(element, name),
			       "reader-address-placed"))
		return vouch__xml_text(element, "rsc");
	if (attracts(element) &&
	    is_primary(cib, element, "with-rsc",
		       text_of(element, "with-rsc-role"), name))
		return vouch__xml_text(element, "rsc");
	if (attracts(element) &&
	    is_primary(cib, element, "rsc", text_of(element, "rsc-role"), name))
		return vouch__xml_text(element, "with-rsc");
	if (!vouch__xml_is(element, "resource_ref") ||
	    refers(cib, element, "id", name))
		return NULL;
	constraint = element->parent->parent;
	while (attracts(constraint) && (at = vouch__xml_walk(constraint, at)))
		if (is_primary(cib, at, "id", text_of(at->parent, "role"),
			       name))
			return vouch__xml_text(element, "id");
	return NULL;
}

/* --- the records ---------------------------------------------------------- */

/* The records of "pgsql-2" begin as those of "pgsql" do. Each database that has
 * records has a grant, whose id shows its name. */
static int is_own_record(const xmlNode *element, const char *name)
{
	const char *kind = record_kind(element, name);

	if (!kind)
		return 0;
	VOUCH_EACH_CHILD (at, element->parent, NULL) {
		const char *other = record_kind(at, name);
		const char *end = other ? strstr(other, "-grant-") : NULL;

		if (end && strncmp(kind, other, (size_t)(end - other) + 1) == 0)
			return 0;
	}
	return 1;
}

static int is_shared_record(const xmlNode *element)
{
	return vouch__xml_is(element, "cluster_property_set") &&
	       (has(element, "id", "vouch-generation") ||
		has(element, "id", VOUCH_AMENDED_ID));
}

/* Without vouch-generation another database's records would be in doubt
 * (P6-A1). */
static int is_last_database(const xmlNode *cib, const xmlNode *generation,
			    const char *name)
{
	const xmlNode *at = NULL;

	while ((at = vouch__resource_next(cib, at)) != NULL) {
		if (is_vouchs(cib, at) && !has(at, "id", name))
			return 0;
	}
	VOUCH_EACH_CHILD (set, generation->parent, NULL)
		if (!is_shared_record(set) &&
		    vouch__starts_with(text_of(set, "id"), "vouch-") &&
		    !is_own_record(set, name))
			return 0;
	return 1;
}

int vouch__cib_goes_with_records(const xmlNode *cib, const xmlNode *element,
				 const char *name)
{
	if (is_shared_record(element))
		return is_last_database(cib, element, name);
	return is_own_record(element, name);
}

/* --- all of it ------------------------------------------------------------ */

/* A chosen element includes its descendants. A reference has the same id as its
 * target, so each XPath also names the parent. */
static void chosen_write(const xmlNode *cib, const xmlNode *parent,
			 const char *name, vouch_cib_choice *is_chosen,
			 FILE *out)
{
	VOUCH_EACH_CHILD (at, parent, NULL) {
		const char *above = vouch__xml_text(parent, "id");

		if (!is_chosen(cib, at, name)) {
			chosen_write(cib, at, name, is_chosen, out);
			continue;
		}
		(void)fprintf(out, "%s/cib/configuration//",
			      ftell(out) > 0 ? "|" : "");
		if (above)
			(void)fprintf(out, "*[@id='%s']/", above);
		(void)fprintf(out, "%s[@id='%s']", (const char *)at->name,
			      text_of(at, "id"));
	}
}

char *vouch__cib_chosen(const xmlNode *cib, const char *name,
			vouch_cib_choice *is_chosen)
{
	VOUCH_TEXT_STREAM(out, text);

	chosen_write(cib, vouch__xml_first(cib, "configuration"), name,
		     is_chosen, out);
	return vouch__stream_finish(out, &text);
}

static void resource_read(const xmlNode *cib, const xmlNode *resource,
			  struct vouch_removal *removal)
{
	const char *type = vouch__resource_attribute(cib, resource, "type");
	const char *members = vouch__cib_parameter(cib, resource, "members");

	removal->has_resource = 1;
	removal->is_entangled = !type || strcmp(type, "postgresql") != 0 ||
				vouch__xml_is(resource->parent, "group");
	if (members && strlen(members) < sizeof(removal->members))
		memcpy(removal->members, members, strlen(members) + 1);
}

void vouch__cib_removal_read(const xmlNode *cib, const char *name, void *answer)
{
	struct vouch_removal *removal = answer;
	const xmlNode *configuration = vouch__xml_first(cib, "configuration");
	const xmlNode *resource = vouch__resource_find(cib, name), *at = NULL;

	memset(removal, 0, sizeof(*removal));
	if (is_vouchs(cib, resource))
		resource_read(cib, resource, removal);
	removal->is_foreign = resource && !removal->has_resource;
	while ((at = vouch__xml_walk(configuration, at)) != NULL) {
		const char *companion = cib_companion(cib, at, name);

		removal->has_records |= is_own_record(at, name);
		if (vouch__text_behind(setup_constraint(at, name), "waiting"))
			removal->is_waiting =
				has(at, "resource-discovery", "never");
		if (vouch__cib_is_own_limit(at))
			removal->has_action_limit =
				vouch__cib_goes_with_resource(cib, at, name);
		if (is_alert(at) || vouch__xml_is(at, "recipient"))
			removal->has_alert |=
				vouch__cib_goes_with_resource(cib, at, name);
		if (companion)
			vouch__append(removal->companions,
				      sizeof(removal->companions), ", ", "%s",
				      companion);
	}
}

/* --- removing ------------------------------------------------------------- */

static enum vouch_error_code chosen_remove(const xmlNode *cib, const char *name,
					   vouch_cib_choice *is_chosen,
					   struct vouch_error *error)
{
	VOUCH_OWNED_TEXT(path) = vouch__cib_chosen(cib, name, is_chosen);
	const char *const argv[] = { VOUCH_CIBADMIN, "--delete-all", "--force",
				     "--xpath",	     path,	     NULL };

	if (!path)
		return VOUCH_NO_MEMORY(error);
	if (path[0] != '\0')
		return vouch__cluster_tool_run(argv, "could not change the CIB",
					       error);
	return VOUCH_OK;
}

/* Without its colocation an address would start on any node, and lead clients
 * away from the database. */
static enum vouch_error_code companion_tie(const char *companion,
					   const char *node,
					   struct vouch_error *error)
{
	char xml[8 * VOUCH_RESOURCE_ID_SIZE];
	const char *const argv[] = { VOUCH_CIBADMIN,
				     "--modify",
				     "--allow-create",
				     "--scope=constraints",
				     "--xml-text",
				     xml,
				     NULL };

	VOUCH_TRY(VOUCH_BUILD(
		xml, error,
		"<rsc_location id='%s-with-database' rsc='%s'>"
		"<rule id='%s-with-database-rule' score='-INFINITY'>"
		"<expression id='%s-with-database-node'"
		" attribute='#uname' operation='ne' value='%s'/>"
		"</rule></rsc_location>",
		companion, companion, companion, companion, node));
	return vouch__cluster_tool_run(
		argv,
		"could not constrain a resource to the node of the "
		"database",
		error);
}

static enum vouch_error_code resource_take(const xmlNode *cib,
					   const void *about, void *answer,
					   struct vouch_error *error)
{
	const struct vouch_cluster *cluster = about;
	const xmlNode *all = VOUCH_CIB_SECTION(cib, "constraints"), *at = NULL;

	(void)answer;
	while ((at = vouch__xml_walk(all, at)) != NULL) {
		const char *companion = cib_companion(cib, at, cluster->name);

		if (companion)
			VOUCH_TRY(
				companion_tie(companion, cluster->node, error));
	}
	return chosen_remove(cib, cluster->name, vouch__cib_goes_with_resource,
			     error);
}

static enum vouch_error_code
attribute_remove(const xmlNode *cib, const xmlNode *state, const char *prefix,
		 const char *name, struct vouch_error *error)
{
	char attribute[2 * VOUCH_NAME_SIZE];
	const char *node = vouch__xml_text(state, "uname");
	const char *const argv[] = { VOUCH_CRM_ATTRIBUTE,
				     "--delete",
				     "--lifetime=reboot",
				     "--name",
				     attribute,
				     "--node",
				     node,
				     NULL };

	if (!node || !vouch__node_told(cib, state, prefix, name).found)
		return VOUCH_OK;
	VOUCH_TRY(VOUCH_BUILD(attribute, error, "%s%s", prefix, name));
	return vouch__cluster_tool_run(
		argv, "could not remove a node attribute", error);
}

static enum vouch_error_code records_take(const xmlNode *cib, const void *about,
					  void *answer,
					  struct vouch_error *error)
{
	const struct vouch_cluster *cluster = about;

	(void)answer;
	VOUCH_EACH_CHILD (state, vouch__xml_first(cib, "status"),
			  "node_state") {
		VOUCH_TRY(attribute_remove(cib, state, VOUCH_NOTES_ATTRIBUTE,
					   cluster->name, error));
		VOUCH_TRY(attribute_remove(cib, state, "master-", cluster->name,
					   error));
	}
	return chosen_remove(cib, cluster->name, vouch__cib_goes_with_records,
			     error);
}

/* --- each in a worker ----------------------------------------------------- */

/* The primary goes on without vouch. After admin_epoch is raised, no node
 * trusts an older CIB that still has the resource (P6-S1). */
static enum vouch_error_code resource_work(const void *input, void *output,
					   struct vouch_deadline deadline,
					   struct vouch_error *error)
{
	const struct vouch_raise raise = { .check = NULL };
	VOUCH_CIB_LINK(link);

	VOUCH_TRY(vouch__cib_ask_once(resource_take, input, output, deadline,
				      error));
	VOUCH_TRY(vouch__cib_connect(1, deadline, &link, error));
	return vouch__generation_raise(link, &raise, error);
}

static enum vouch_error_code observe(struct vouch_cluster *cluster,
				     struct vouch_deadline deadline,
				     struct vouch_removal *removal,
				     struct vouch_error *error)
{
	static const struct vouch_job job = { "reading the CIB",
					      sizeof(*removal),
					      .describe =
						      vouch__cib_removal_read };

	return vouch__job_run(cluster, &job, cluster, removal, deadline, error);
}

static enum vouch_error_code resource_remove(struct vouch_cluster *cluster,
					     struct vouch_deadline deadline,
					     struct vouch_error *error)
{
	static const struct vouch_job job = { "removing the resource",
					      .work = resource_work };

	return vouch__job_run(cluster, &job, cluster, NULL, deadline, error);
}

static enum vouch_error_code records_remove(struct vouch_cluster *cluster,
					    struct vouch_deadline deadline,
					    struct vouch_error *error)
{
	static const struct vouch_job job = { "removing the records",
					      .read = records_take };

	return vouch__job_run(cluster, &job, cluster, NULL, deadline, error);
}

const struct vouch_removal_ops vouch__pacemaker_removal = {
	.observe = observe,
	.resource_remove = resource_remove,
	.records_remove = records_remove,
};
