/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file lists Corosync's nodes, and Pacemaker's resources that run
 * PostgreSQL, for vouch setup and vouch join.
 */
#include <corosync/cmap.h>

#include "cluster/connections.h"
#include "cluster/pacemaker/admin/pacemaker_admin.h"
#include "cluster/pacemaker/cib/cib_read.h"
#include "cluster/pacemaker/cib/cib_xml.h"
#include "cluster/pacemaker/ipc/cluster_job.h"
#include "cluster/pacemaker/pacemaker_ops.h"

enum { LINKS_MAX = 8 };

/* Leaves `text` as it is if Corosync has no such key. */
static enum vouch_error_code text_read(cmap_handle_t map, uint32_t at,
				       const char *name, char *text,
				       size_t size, struct vouch_error *error)
{
	VOUCH_OWNED_TEXT(value) = NULL;
	char key[CMAP_KEYNAME_MAXLEN];

	VOUCH_TRY(VOUCH_BUILD(key, error, "nodelist.node.%u.%s", at, name));
	if (cmap_get_string(map, key, &value) != CS_OK)
		return VOUCH_OK;
	return vouch__build(text, size, error, "%s", value);
}

/* Pacemaker's name for the node is used, since Corosync need not have one. The
 * host stays empty behind the end of the nodelist. */
static enum vouch_error_code node_read(cmap_handle_t map, const xmlNode *cib,
				       uint32_t at,
				       struct vouch_site_node *node,
				       struct vouch_error *error)
{
	const xmlNode *nodes = VOUCH_CIB_SECTION(cib, "nodes"), *known;
	enum vouch_error_code code = VOUCH_OK;
	char key[CMAP_KEYNAME_MAXLEN];
	uint32_t id = 0;

	for (int link = 0; link < LINKS_MAX && node->host[0] == '\0'; link++) {
		VOUCH_PRINT(key, "ring%d_addr", link);
		VOUCH_TRY(text_read(map, at, key, node->host,
				    sizeof(node->host), error));
	}
	VOUCH_PRINT(key, "nodelist.node.%u.nodeid", at);
	(void)cmap_get_uint32(map, key, &id);
	VOUCH_PRINT(key, "%u", id);
	known = vouch__xml_by_id(nodes, "node", key);
	if (!vouch__text_name(vouch__xml_text(known, "uname"), node->name))
		code = text_read(map, at, "name", node->name,
				 sizeof(node->name), error);
	if (node->name[0] == '\0')
		(void)vouch__text_name(node->host, node->name);
	return code;
}

static enum vouch_error_code nodes_read(const xmlNode *cib,
					struct vouch_site *site,
					struct vouch_error *error)
{
	cmap_handle_t map;
	cs_error_t rc = cmap_initialize(&map);
	enum vouch_error_code code = VOUCH_OK;

	if (rc != CS_OK)
		return vouch__error_set(error, VOUCH_E_CLUSTER,
					"could not query Corosync: error %d",
					(int)rc);
	for (; site->node_count < VOUCH_NODES_MAX; site->node_count++) {
		struct vouch_site_node *node = &site->nodes[site->node_count];

		code = node_read(map, cib, site->node_count, node, error);
		if (code != VOUCH_OK || node->host[0] == '\0')
			break;
	}
	rc = cmap_get_uint32(map, "nodelist.local_node_pos", &site->self);
	(void)cmap_finalize(map);
	if (code == VOUCH_OK && (rc != CS_OK || site->self >= site->node_count))
		return vouch__error_set(
			error, VOUCH_E_CLUSTER,
			"this node is not in Corosync's nodelist");
	return code;
}

static const char *parameter(const xmlNode *cib, const xmlNode *resource,
			     const char *name, const char *otherwise)
{
	const char *text =
		vouch__setting_text(cib, resource, "instance_attributes", name);

	return text ? text : otherwise;
}

static void marks_read(const xmlNode *cib, const struct vouch_site *site,
		       struct vouch_site_database *database)
{
	const xmlNode *waiting =
		vouch__cib_setup_mark(cib, database->name, NULL);

	database->is_waiting = waiting != NULL;
	database->is_held_back =
		waiting && (database->is_foreign ||
			    vouch__xml_text(waiting, "resource-discovery"));
	for (uint32_t i = 0; i < site->node_count; i++)
		database->unjoined[i] =
			vouch__cib_setup_mark(cib, database->name,
					      site->nodes[i].name) != NULL;
}

static int database_read(const xmlNode *cib, const xmlNode *resource,
			 struct vouch_site_database *database)
{
	const char *provider =
		vouch__resource_attribute(cib, resource, "provider");
	const char *type = vouch__resource_attribute(cib, resource, "type");
	uint64_t port = 0;

	if (!provider || !type || strcmp(type, VOUCH_CONNECTIONS_AGENT) == 0)
		return 0;
	database->is_foreign = strcmp(provider, "vouch") != 0;
	if (database->is_foreign && strcmp(type, "pgsqlms") != 0 &&
	    strcmp(type, "pgsql") != 0)
		return 0;
	VOUCH_PRINT(database->agent, "ocf:%s:%s", provider, type);
	database->is_promotable =
		vouch__xml_is(resource->parent, "master") ||
		(vouch__xml_is(resource->parent, "clone") &&
		 vouch__resource_setting(cib, resource, "promotable").answer ==
			 VOUCH_YES);
	(void)vouch__text_number(parameter(cib, resource, "pgport", "5432"),
				 UINT16_MAX, &port);
	(void)vouch__text_name(parameter(cib, resource, "database", "postgres"),
			       database->database);
	database->port = (uint16_t)port;

	return vouch__text_name(vouch__xml_text(resource, "id"),
				database->name);
}

static enum vouch_error_code paths_read(const xmlNode *cib,
					const xmlNode *resource,
					struct vouch_site_database *database,
					struct vouch_error *error)
{
	/* Both foreign agents have this default. With a datadir, PAF's pgdata
	 * is where the configuration files are. */
	const char *pgdata =
		parameter(cib, resource, "pgdata",
			  database->is_foreign ? "/var/lib/pgsql/data" : "");

	VOUCH_TRY(VOUCH_BUILD(database->pgdata, error, "%s",
			      parameter(cib, resource, "datadir", pgdata)));
	return VOUCH_BUILD(database->members, error, "%s",
			   parameter(cib, resource, "members", ""));
}

static void service_read(const xmlNode *cib, const xmlNode *resource,
			 struct vouch_site *site)
{
	const char *type = vouch__resource_attribute(cib, resource, "type");
	struct vouch_site_service *it = &site->services[site->service_count];
	char *suffix;

	if (site->service_count == VOUCH_SITE_DATABASES_MAX || !type ||
	    vouch__resource_attribute(cib, resource, "provider") ||
	    !vouch__starts_with(type, "postgresql") ||
	    snprintf(it->service, sizeof(it->service), "%s", type) >=
		    (int)sizeof(it->service) ||
	    !vouch__text_name(vouch__xml_text(resource, "id"), it->name))
		return;
	suffix = strstr(it->service, ".service");
	if (suffix)
		*suffix = '\0';
	site->service_count++;
}

static void address_read(const xmlNode *cib, const char *name, int kind,
			 struct vouch_site_address *address)
{
	const xmlNode *all = vouch__xml_first(cib, "configuration"), *resource;
	char id[2 * VOUCH_NAME_SIZE], placed[VOUCH_RESOURCE_ID_SIZE];

	if (!VOUCH_FITS(id, "%s-%s", name, VOUCH_ADDRESS_OPTION(kind)) ||
	    !VOUCH_FITS(placed, "vouch-%s-placed", id))
		return;
	resource = vouch__xml_by_id(all, NULL, id);
	address->is_name_taken =
		resource && (!vouch__xml_by_id(all, NULL, placed) ||
			     !VOUCH_FITS(address->ip, "%s",
					 parameter(cib, resource, "ip", "")));
}

static enum vouch_error_code site_read(const xmlNode *cib, const void *about,
				       void *answer, struct vouch_error *error)
{
	struct vouch_site_database database = { 0 };
	const struct vouch_cluster *cluster = about;
	struct vouch_site *site = answer;
	const xmlNode *resource = NULL;

	VOUCH_TRY(nodes_read(cib, site, error));
	for (int kind = 0; kind < VOUCH_CLIENT_KINDS; kind++)
		address_read(cib, cluster->name, kind, &site->addresses[kind]);
	while ((resource = vouch__resource_next(cib, resource)) != NULL) {
		const char *ip = parameter(cib, resource, "ip", "");

		/* A fence device has the address of its target there. */
		if (ip[0] &&
		    vouch__resource_attribute(cib, resource, "provider"))
			vouch__append(site->virtual_ips,
				      sizeof(site->virtual_ips), " ", "%s", ip);
		service_read(cib, resource, site);
		if (!database_read(cib, resource, &database))
			continue;
		if (site->database_count == VOUCH_SITE_DATABASES_MAX)
			return vouch__error_set(
				error, VOUCH_E_LIMIT,
				"the cluster has more than %d databases",
				VOUCH_SITE_DATABASES_MAX);
		VOUCH_TRY(paths_read(cib, resource, &database, error));
		marks_read(cib, site, &database);
		site->databases[site->database_count++] = database;
	}
	return VOUCH_OK;
}

enum vouch_error_code vouch__pacemaker_site(struct vouch_cluster *cluster,
					    struct vouch_deadline deadline,
					    struct vouch_site *site,
					    struct vouch_error *error)
{
	static const struct vouch_job job = { "reading the nodes and resources",
					      sizeof(*site),
					      .read = site_read };

	return vouch__job_run(cluster, &job, cluster, site, deadline, error);
}
