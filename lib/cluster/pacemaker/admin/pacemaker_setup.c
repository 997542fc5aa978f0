/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file writes the resource, its alert, and the constraints of
 * cluster/administration.h, for vouch setup and vouch join. All of it runs in a
 * worker, whose end frees the XML.
 */
#include "cluster/pacemaker/admin/pacemaker_admin.h"
#include "cluster/pacemaker/cib/cib_read.h"
#include "cluster/pacemaker/cib/cib_xml.h"
#include "cluster/pacemaker/ipc/cluster_job.h"
#include "cluster/pacemaker/pacemaker_ops.h"
#include "common/file_system.h"

#define PAUSED_ID "vouch-%s-paused"

struct edit {
	const struct vouch_cluster *cluster;
	const struct vouch_site_change *change;
	const char *name;
	const xmlNode *cib, *resource; /* NULL: there is no resource yet */
	int is_foreign;
	char clone[VOUCH_RESOURCE_ID_SIZE];
};

static const struct operation {
	const char *name, *interval, *timeout, *on_fail;
	const char *role, *role_before_3_7; /* of Pacemaker's schema */
} operations[] = {
	{ "start", "0s", "60s", NULL, NULL, NULL },
	{ "stop", "0s", "60s", NULL, NULL, NULL },
	{ "promote", "0s", "30s", "block", NULL, NULL }, /* P6-F3 */
	{ "demote", "0s", "90s", NULL, NULL, NULL },
	{ "notify", "0s", "60s", NULL, NULL, NULL },
	{ "monitor", "10s", "20s", NULL, "Promoted", "Master" },
	{ "monitor", "11s", "20s", NULL, "Unpromoted", "Slave" },
};

static void set(xmlNode *element, const char *name, const char *value)
{
	if (value)
		(void)xmlSetProp(element, (const xmlChar *)name,
				 (const xmlChar *)value);
}

static xmlNode *section(xmlNode *parent, const char *name)
{
	xmlNode *made = xmlNewNode(NULL, (const xmlChar *)name);

	return parent ? xmlAddChild(parent, made) : made;
}

__attribute__((format(printf, 3, 4))) static xmlNode *
element(xmlNode *parent, const char *name, const char *id_format, ...)
{
	xmlNode *made = section(parent, name);
	va_list values;
	char *id;

	va_start(values, id_format);
	/* Without its id, the element would match any other in a deletion. The
	 * end of the worker is an error to its caller. */
	if (vasprintf(&id, id_format, values) < 0)
		abort();
	va_end(values);
	set(made, "id", id);
	free(id);
	return made;
}

static void pair_add(xmlNode *parent, const char *name, const char *value)
{
	xmlNode *pair = element(parent, "nvpair", "%s-%s",
				vouch__xml_text(parent, "id"), name);

	set(pair, "name", name);
	set(pair, "value", value);
}

static const char *text_of(const xmlNode *xml)
{
	xmlBuffer *buffer = xmlBufferCreate();

	return buffer && xmlNodeDump(buffer, xml->doc, (xmlNode *)xml, 0, 1) > 0
		       ? (const char *)xmlBufferContent(buffer)
		       : NULL;
}

static enum vouch_error_code cib_change(const char *how, const char *scope,
					const xmlNode *xml,
					struct vouch_error *error)
{
	return vouch__cluster_tool_run(
		VOUCH_LIST(VOUCH_CIBADMIN, how, "--scope", scope, "--xml-text",
			   text_of(xml)),
		"Pacemaker did not accept the change", error);
}

static xmlNode *primitive_add(const struct edit *it, xmlNode *parent)
{
	const struct vouch_parameter_list *parameters = it->change->parameters;
	xmlNode *primitive = element(parent, "primitive", "%s", it->name);
	xmlNode *values = element(primitive, "instance_attributes",
				  "%s-instance_attributes", it->name);
	xmlNode *list = section(primitive, "operations");

	set(primitive, "class", "ocf");
	set(primitive, "provider", "vouch");
	set(primitive, "type", "postgresql");
	VOUCH_EACH (parameter, parameters->list, parameters->count)
		if (strcmp(parameter->key, "name") != 0)
			pair_add(values, parameter->key, parameter->value);
	VOUCH_EACH (row, operations, VOUCH_COUNT(operations)) {
		xmlNode *op = element(list, "op", "%s-%s-interval-%s", it->name,
				      row->name, row->interval);

		set(op, "name", row->name);
		set(op, "interval", row->interval);
		set(op, "timeout", row->timeout);
		set(op, "on-fail", row->on_fail);
		set(op, "role",
		    vouch__cib_has_old_roles(it->cib) ? row->role_before_3_7
						      : row->role);
	}
	return primitive;
}

static void clone_add(const struct edit *it, xmlNode *resources)
{
	xmlNode *clone = element(resources, "clone", "%s", it->clone), *meta;

	(void)primitive_add(it, clone);
	meta = element(clone, "meta_attributes", "%s-meta_attributes",
		       it->clone);
	pair_add(meta, "promotable", "true");
	pair_add(meta, "promoted-max", "1");
	pair_add(meta, "notify", "true");
	pair_add(meta, "interleave", "true");
	pair_add(meta, "resource-stickiness", "5000"); /* VOUCH_STICKINESS */
	/* The first restart counts as a failure. A default of the cluster's
	 * must not keep the primary down for it. */
	pair_add(meta, "migration-threshold", "INFINITY");
}

/* Gives a location constraint its rule, and returns the rule's expression. */
static xmlNode *rule_add(xmlNode *location, const char *score,
			 const char *attribute, const char *operation)
{
	const char *id = vouch__xml_text(location, "id");
	xmlNode *rule = element(location, "rule", "%s-rule", id);
	xmlNode *expression = element(rule, "expression", "%s-nodes", id);

	set(rule, "score", score);
	set(expression, "attribute", attribute);
	set(expression, "operation", operation);
	return expression;
}

/* node NULL: everywhere. Under a foreign agent it is a mark without effect. */
static void keep_away(const struct edit *it, xmlNode *location,
		      const char *node)
{
	set(location, "rsc", it->clone);
	if (it->is_foreign) {
		set(location, "node", node ? node : it->cluster->node);
		set(location, "score", "0");
		return;
	}
	set(location, "resource-discovery", "never");
	if (node) {
		set(location, "node", node);
		set(location, "score", "-INFINITY");
		return;
	}
	(void)rule_add(location, "-INFINITY", "#uname", "defined");
}

static xmlNode *unjoined(const struct edit *it, xmlNode *parent,
			 const char *node)
{
	return element(parent, "rsc_location", VOUCH_UNJOINED_ID, it->name,
		       node);
}

/* An asymmetric cluster runs a resource only where a constraint allows it. */
static void node_allow(const struct edit *it, xmlNode *constraints,
		       const char *node)
{
	xmlNode *may;

	if (vouch__property(it->cib, "symmetric-cluster").answer != VOUCH_NO)
		return;
	may = element(constraints, "rsc_location", "vouch-%s-on-%s", it->name,
		      node);
	set(may, "rsc", it->clone);
	set(may, "node", node);
	set(may, "score", "0");
}

/* The ban has the id that `vouch member add` clears. */
static void node_place(const struct edit *it, xmlNode *constraints,
		       const char *node)
{
	VOUCH_EACH (member, it->cluster->members, it->cluster->member_count)
		if (strcasecmp(*member, node) == 0) {
			node_allow(it, constraints, node);
			return;
		}
	keep_away(it,
		  element(constraints, "rsc_location", "cli-ban-%s-on-%s",
			  it->clone, node),
		  node);
}

static void alert_add(const struct edit *it, xmlNode *alerts)
{
	xmlNode *alert = element(alerts, "alert", "vouch-%s-alert", it->name);
	xmlNode *events = section(alert, "select");

	set(alert, "path", VOUCH_PKGLIBEXECDIR "/vouch-alert");
	(void)section(events, "select_fencing");
	(void)section(events, "select_nodes");
	set(element(alert, "recipient", "vouch-%s-alert-to", it->name), "value",
	    it->name);
}

static enum vouch_error_code prepare(const struct edit *it,
				     struct vouch_error *error)
{
	struct vouch_setup setup;
	xmlNode *all = section(NULL, "configuration");
	xmlNode *constraints = section(all, "constraints");

	if (!it->resource)
		clone_add(it, section(all, "resources"));
	VOUCH_EACH_CHILD (node, VOUCH_CIB_SECTION(it->cib, "nodes"), "node")
		if (!it->resource && vouch__xml_text(node, "uname"))
			node_place(it, constraints,
				   vouch__xml_text(node, "uname"));
	keep_away(it,
		  element(constraints, "rsc_location", VOUCH_WAITING_ID,
			  it->name),
		  NULL);
	VOUCH_EACH (member, it->cluster->members, it->cluster->member_count)
		keep_away(it, unjoined(it, constraints, *member), *member);
	vouch__cib_setup_read(it->cib, it->name, &setup);
	if (!setup.alert)
		alert_add(it, section(all, "alerts"));
	return cib_change("--modify", "configuration", all, error);
}

static const char *address_add(const struct edit *it, xmlNode *resources,
			       int kind)
{
	const char *ip = it->change->addresses[kind];
	xmlNode *primitive = element(resources, "primitive", "%s-%s", it->name,
				     VOUCH_ADDRESS_OPTION(kind));
	const char *id = vouch__xml_text(primitive, "id");
	xmlNode *values = element(primitive, "instance_attributes",
				  "%s-instance_attributes", id);
	xmlNode *meta =
		element(primitive, "meta_attributes", "%s-meta_attributes", id);
	xmlNode *monitor = element(section(primitive, "operations"), "op",
				   "%s-monitor-interval-10s", id);

	set(primitive, "class", "ocf");
	set(primitive, "provider", "heartbeat");
	set(primitive, "type", "IPaddr2");
	pair_add(values, "ip", ip);
	/* Otherwise the node would connect from this address, which the other
	 * members' pg_hba.conf does not accept. */
	if (strchr(ip, ':'))
		pair_add(values, "preferred_lft", "0");
	/* An address that fails is retried, and never stops the primary. */
	pair_add(meta, "critical", "false");
	pair_add(meta, "failure-timeout", "60s");
	pair_add(meta, "resource-stickiness",
		 kind == VOUCH_WRITERS ? "0" : "100");
	set(monitor, "name", "monitor");
	set(monitor, "interval", "10s");
	set(monitor, "timeout", "20s");
	return id;
}

/* The address stops after the demotion, so that clients see their connections
 * close. */
static void writers_place(const struct edit *it, xmlNode *constraints,
			  const char *id)
{
	static const char *const orders[][3] = {
		{ "promote", "start", "Mandatory" },
		{ "demote", "stop", "Optional" },
	};
	xmlNode *with =
		element(constraints, "rsc_colocation", "vouch-%s-placed", id);

	set(with, "rsc", id);
	set(with, "with-rsc", it->clone);
	set(with, "with-rsc-role",
	    vouch__cib_has_old_roles(it->cib) ? "Master" : "Promoted");
	set(with, "score", "INFINITY");
	for (size_t i = 0; i < VOUCH_COUNT(orders); i++) {
		xmlNode *order = element(constraints, "rsc_order",
					 "vouch-%s-%s", id, orders[i][1]);

		set(order, "first", it->clone);
		set(order, "first-action", orders[i][0]);
		set(order, "then", id);
		set(order, "then-action", orders[i][1]);
		set(order, "kind", orders[i][2]);
		set(order, "symmetrical", "false");
	}
}

static xmlNode *location_add(xmlNode *constraints, const char *id,
			     const char *purpose)
{
	xmlNode *location = element(constraints, "rsc_location", "vouch-%s-%s",
				    id, purpose);

	set(location, "rsc", id);
	return location;
}

/* A colocation would accept a diverged standby, which runs but refuses readers.
 * Such a server has no promotion score. One that is down or lacks files has a
 * score of its own. */
static void readers_place(const struct edit *it, xmlNode *constraints,
			  const char *id)
{
	char score[VOUCH_NAME_SIZE + 8];
	xmlNode *rule, *unfit, *standby;

	VOUCH_PRINT(score, "master-%s", it->name);
	unfit = rule_add(location_add(constraints, id, "placed"), "-INFINITY",
			 score, "not_defined");
	rule = unfit ? unfit->parent : NULL;
	set(rule, "boolean-op", "or");
	unfit = element(rule, "expression", "vouch-%s-placed-unfit", id);
	set(unfit, "attribute", score);
	set(unfit, "operation", "eq");
	set(unfit, "value", VOUCH_SCORE_NO_READERS_TEXT);
	standby = rule_add(location_add(constraints, id, "standby"), "1000",
			   score, "ne");
	set(standby, "value", "2000"); /* SCORE_PRIMARY */
}

static enum vouch_error_code addresses_add(const struct edit *it,
					   struct vouch_error *error)
{
	xmlNode *all = section(NULL, "configuration");
	xmlNode *resources = section(all, "resources");
	xmlNode *constraints = section(all, "constraints");

	for (int kind = 0; kind < VOUCH_CLIENT_KINDS; kind++) {
		const char *id;

		if (!it->change->addresses[kind])
			continue;
		id = address_add(it, resources, kind);
		if (!id) {
			xmlFreeNode(all);
			return VOUCH_NO_MEMORY(error);
		}
		if (kind == VOUCH_WRITERS)
			writers_place(it, constraints, id);
		else
			readers_place(it, constraints, id);
		if (vouch__property(it->cib, "symmetric-cluster").answer ==
		    VOUCH_NO)
			(void)rule_add(location_add(constraints, id, "allowed"),
				       "0", "#uname", "defined");
	}
	return cib_change("--modify", "configuration", all, error);
}

static enum vouch_error_code hold(const struct edit *it,
				  struct vouch_error *error)
{
	xmlNode *constraints = section(NULL, "constraints");

	keep_away(it, unjoined(it, constraints, it->change->node),
		  it->change->node);
	node_allow(it, constraints, it->change->node);
	VOUCH_TRY(cib_change("--modify", "constraints", constraints, error));
	/* A pending stop would terminate the server that the join starts. A
	 * cluster that is busy for other reasons is no error. */
	(void)!vouch__cluster_tool_run(
		VOUCH_LIST(VOUCH_CRM_RESOURCE, "--wait", "--timeout=45s"),
		"Pacemaker has not finished its transition", error);
	return VOUCH_OK;
}

static enum vouch_error_code enlist(const struct edit *it,
				    struct vouch_error *error)
{
	const char *limit =
		vouch__resource_setting(it->cib, it->resource, "clone-max")
			.text;
	char value[32];
	int count;

	VOUCH_TRY(hold(it, error));
	if (!limit || !vouch__value_score(limit, &count) ||
	    count >= (int)it->change->member_count)
		return VOUCH_OK;
	VOUCH_PRINT(value, "--parameter-value=%u", it->change->member_count);
	return vouch__cluster_tool_run(
		VOUCH_LIST(VOUCH_CRM_RESOURCE, "--resource", it->clone,
			   "--meta", "--set-parameter=clone-max", value),
		"could not raise clone-max", error);
}

/* The clone stays, so that constraints and addresses do. The same change pauses
 * the resource: Pacemaker would otherwise call the former agent with the new
 * parameters, and fence a node where that fails to stop. */
static enum vouch_error_code agent_replace(const struct edit *it,
					   struct vouch_error *error)
{
	xmlNode *primitive = primitive_add(it, NULL);
	xmlNode *paused =
		element(primitive, "meta_attributes", PAUSED_ID, it->name);
	xmlNode *own = element(primitive, "meta_attributes",
			       "vouch-%s-restarts", it->name);

	set(paused, "score", "INFINITY");
	pair_add(paused, "maintenance", "true");
	set(own, "score", "INFINITY");
	pair_add(own, "migration-threshold", "INFINITY");
	VOUCH_EACH_CHILD (part, it->resource, NULL)
		if (vouch__xml_is(part, "meta_attributes") ||
		    vouch__xml_is(part, "utilization"))
			(void)xmlAddChild(primitive,
					  xmlCopyNode((xmlNode *)part, 1));
	return cib_change("--replace", "resources", primitive, error);
}

/* PAF's promotion scores last for ever. They would offer a node that vouch's
 * agent has withdrawn (P6-F3). */
static enum vouch_error_code scores_remove(const struct edit *it,
					   struct vouch_error *error)
{
	char score[VOUCH_NAME_SIZE + 8];

	VOUCH_TRY(VOUCH_BUILD(score, error, "master-%s", it->name));
	for (uint32_t i = 0; i < it->cluster->member_count; i++) {
		const char *name = it->cluster->members[i];
		const xmlNode *node = vouch__node_find(it->cib, name);

		if (node && vouch__setting_text(it->cib, node,
						"instance_attributes", score))
			VOUCH_TRY(vouch__cluster_tool_run(
				VOUCH_LIST(VOUCH_CRM_ATTRIBUTE, "--delete",
					   "--lifetime=forever", "--name",
					   score, "--node", name),
				"could not remove the promotion score of the "
				"former agent",
				error));
	}
	return VOUCH_OK;
}

/* Pacemaker forgets the former agent, and vouch's finds the servers running. */
static enum vouch_error_code
resume(const struct edit *it, const xmlNode *paused, struct vouch_error *error)
{
	VOUCH_TRY(vouch__cluster_tool_run(
		VOUCH_LIST(VOUCH_CRM_RESOURCE, "--refresh", "--resource",
			   it->clone),
		"could not make Pacemaker probe the servers again", error));
	VOUCH_TRY(scores_remove(it, error));
	return cib_change("--delete", "resources", paused, error);
}

static enum vouch_error_code hand_over(const struct edit *it,
				       struct vouch_error *error)
{
	const xmlNode *paused =
		element(NULL, "meta_attributes", PAUSED_ID, it->name);

	if (it->is_foreign)
		VOUCH_TRY(agent_replace(it, error));
	if (it->is_foreign ||
	    vouch__xml_by_id(it->resource, NULL, vouch__xml_text(paused, "id")))
		VOUCH_TRY(resume(it, paused, error));
	return cib_change(
		"--delete", "constraints",
		element(NULL, "rsc_location", VOUCH_WAITING_ID, it->name),
		error);
}

/* crm_attribute keeps the id of an existing nvpair, so that one goes first. */
static enum vouch_error_code limit_raise(const struct edit *it,
					 struct vouch_error *error)
{
	static const char failure[] = "could not set node-action-limit";
	char change[32] = "--delete", id[VOUCH_NAME_SIZE];
	const char *argv[] = { VOUCH_CRM_ATTRIBUTE, "--name=node-action-limit",
			       change, NULL, NULL };
	struct vouch_setup setup;
	const struct vouch_action_limit *limit = &setup.action_limit;

	vouch__cib_setup_read(it->cib, it->name, &setup);
	if (limit->is_chosen || limit->now >= limit->needed)
		return VOUCH_OK;
	if (vouch__property(it->cib, "node-action-limit").found)
		VOUCH_TRY(vouch__cluster_tool_run(argv, failure, error));
	VOUCH_TRY(VOUCH_BUILD(change, error, "--update=%d", limit->needed));
	VOUCH_TRY(VOUCH_BUILD(id, error, "--id=" VOUCH_ACTION_LIMIT_ID "%d",
			      limit->needed));
	argv[3] = id;
	return vouch__cluster_tool_run(argv, failure, error);
}

static enum vouch_error_code clean_up(const struct edit *it,
				      struct vouch_error *error)
{
	return vouch__cluster_tool_run(
		VOUCH_LIST(VOUCH_CRM_RESOURCE, "--cleanup", "--resource",
			   it->name, "--node", it->change->node),
		"could not clean up the failure", error);
}

static enum vouch_error_code resource_inspect(struct edit *it,
					      struct vouch_error *error)
{
	const char *provider;

	it->resource = vouch__resource_find(it->cib, it->name);
	if (!it->resource) {
		VOUCH_TRY(VOUCH_BUILD(it->clone, error, "%s-clone", it->name));
		if (it->change->verb == VOUCH_SITE_PREPARE &&
		    !vouch__xml_by_id(it->cib, NULL, it->clone))
			return VOUCH_OK;
		return vouch__error_set(
			error, VOUCH_E_STATE,
			"Pacemaker has no resource %s in a clone %s. To list "
			"the resources, run: crm_mon -1r",
			it->name, it->clone);
	}
	VOUCH_TRY(VOUCH_BUILD(
		it->clone, error, "%s",
		vouch__xml_text(vouch__resource_whole(it->resource), "id")));
	provider = vouch__resource_attribute(it->cib, it->resource, "provider");
	it->is_foreign = !provider || strcmp(provider, "vouch") != 0;
	if (!it->is_foreign)
		return VOUCH_OK;
	return vouch__whole_write(
		&(struct vouch_whole_file){ .path = it->change->former_path,
					    .text = text_of(it->resource),
					    .mode = 0600 },
		error);
}

static enum vouch_error_code change_make(const xmlNode *cib, const void *about,
					 void *answer,
					 struct vouch_error *error)
{
	struct edit it = *(const struct edit *)about;

	(void)answer;
	it.cib = cib;
	VOUCH_TRY(resource_inspect(&it, error));
	switch (it.change->verb) {
	case VOUCH_SITE_PREPARE:
		return prepare(&it, error);
	case VOUCH_SITE_RAISE_LIMIT:
		return limit_raise(&it, error);
	case VOUCH_SITE_HOLD:
		return hold(&it, error);
	case VOUCH_SITE_ENLIST:
		return enlist(&it, error);
	case VOUCH_SITE_ADMIT:
		return cib_change("--delete", "constraints",
				  unjoined(&it, NULL, it.change->node), error);
	case VOUCH_SITE_HAND_OVER:
		return hand_over(&it, error);
	case VOUCH_SITE_ADDRESSES:
		return addresses_add(&it, error);
	case VOUCH_SITE_CLEAN_UP:
		return clean_up(&it, error);
	}
	return vouch__error_set(error, VOUCH_E_ARGUMENT,
				"unknown kind of change");
}

enum vouch_error_code vouch__pacemaker_site_change(
	struct vouch_cluster *cluster, struct vouch_deadline deadline,
	const struct vouch_site_change *change, struct vouch_error *error)
{
	static const struct vouch_job job = { "changing the CIB",
					      .read = change_make };
	const struct edit it = { .cluster = cluster,
				 .change = change,
				 .name = cluster->name };

	return vouch__job_run(cluster, &job, &it, NULL, deadline, error);
}
