/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "commands/connecting.h"

#include "commands/drivers.h"
#include "common/json.h"
#include "common/privilege.h"
#include "records/sites/sites.h"

enum { SOCKET_TIMEOUT_MAX_S = 86400 };

static const struct clients {
	const char *key, *address_key, *title;
} clients[VOUCH_CLIENT_KINDS] = {
	{ "writers", "address", "Writers" },
	{ "readers", "reader_address", "Readers" },
};

struct listing {
	enum vouch_driver first, last;
	struct vouch_client_target common; /* has the list of all nodes */
	struct vouch_member virtual[VOUCH_CLIENT_KINDS]; /* empty host: none */
	int has_two_sites;
};

static enum vouch_error_code nodes_list(const struct vouch_config *config,
					struct vouch_config *all,
					struct vouch_error *error)
{
	VOUCH_LOCAL(struct vouch_config, own);
	struct vouch_sites sites;

	*own = *config;
	own->member_count -= own->kept_count;
	*all = *own;
	if (!vouch__sites_are_known(config))
		return VOUCH_OK;
	VOUCH_TRY(vouch__sites_read(config, &sites, error));
	return sites.other[0] ? vouch__sites_both(own, &sites, all, error)
			      : VOUCH_OK;
}

/* The listing points into `all` afterwards. */
static enum vouch_error_code
listing_fill(struct listing *it, const struct vouch_config *config,
	     const struct vouch_site_address *addresses,
	     struct vouch_config *all, struct vouch_error *error)
{
	if (nodes_list(config, all, error) != VOUCH_OK)
		return vouch__error_set(error, VOUCH_E_IO,
					"could not read the nodes of the other "
					"site. To see why, run: vouch doctor");
	it->common.hosts = all->members;
	it->common.count = all->member_count;
	it->has_two_sites =
		all->member_count > config->member_count - config->kept_count;
	if (!it->common.database)
		it->common.database = config->database;
	if (vouch__starts_with(config->sslmode, "verify") ||
	    strcmp(config->sslmode, "require") == 0)
		it->common.sslmode = config->sslmode;
	for (int i = 0; addresses && i < VOUCH_CLIENT_KINDS; i++) {
		it->virtual[i] = config->members[0];
		VOUCH_COPY(it->virtual[i].host, addresses[i].ip);
	}
	return VOUCH_OK;
}

static struct vouch_client_target target_of(const struct listing *it, int kind,
					    int prefers_virtual)
{
	struct vouch_client_target to = it->common;

	to.is_reader = kind == VOUCH_READERS;
	if (prefers_virtual && it->virtual[kind].host[0] != '\0') {
		to.hosts = &it->virtual[kind];
		to.count = 1;
	}
	return to;
}

static struct json_object *forms_make(const struct listing *it, int kind,
				      int is_virtual)
{
	const struct vouch_client_target to = target_of(it, kind, is_virtual);
	struct json_object *json = json_object_new_object();

	for (enum vouch_driver one = it->first; one <= it->last; one++) {
		VOUCH_OWNED_TEXT(text) = vouch__driver_string(one, &to);

		if (text && !vouch__driver_obstacle(one, &to))
			field_text(json, vouch__driver_name(one), text);
	}
	return json;
}

static struct json_object *notes_make(const struct listing *it, int kind)
{
	const struct vouch_client_target to = target_of(it, kind, 1);
	const char *sslmode = to.sslmode ? to.sslmode : "";
	struct json_object *notes = json_object_new_array();

	for (enum vouch_driver one = it->first; one <= it->last; one++) {
		const char *obstacle = vouch__driver_obstacle(one, &to);

		if (obstacle)
			vouch__client_note_add(notes, "%s", obstacle);
		else if (one != VOUCH_DRIVER_URI || one == it->first)
			vouch__driver_notes_add(one, &to, notes);
	}
	if (vouch__starts_with(sslmode, "verify"))
		vouch__client_note_add(
			notes, "TLS: add sslrootcert (in Npgsql, Root "
			       "Certificate) with the client's copy of the CA "
			       "certificate.");
	VOUCH_EACH (address, it->virtual, VOUCH_CLIENT_KINDS) {
		if (address->host[0] && strcmp(sslmode, "verify-full") == 0)
			vouch__client_note_add(
				notes,
				"TLS: for the virtual IP, the subjectAltName "
				"of every node's certificate must have IP:%s.",
				address->host);
		if (address->host[0] && it->has_two_sites)
			vouch__client_note_add(
				notes,
				"The virtual IP %s does not move to the other "
				"site.",
				address->host);
	}
	return notes;
}

static struct json_object *listing_json(const struct listing *it, int kind)
{
	struct json_object *json = json_object_new_object();

	for (int i = 0; i < VOUCH_CLIENT_KINDS; i++) {
		field_json(json, clients[i].key, forms_make(it, i, 0));
		if (it->virtual[i].host[0] != '\0')
			field_json(json, clients[i].address_key,
				   forms_make(it, i, 1));
	}
	field_json(json, "notes", notes_make(it, kind));
	return json;
}

struct json_object *
vouch__connection_strings(const struct vouch_config *config,
			  const struct vouch_site_address *addresses)
{
	VOUCH_LOCAL(struct vouch_config, all);
	struct listing it = { .last = VOUCH_DRIVER_JDBC };
	struct json_object *json;

	if (listing_fill(&it, config, addresses, all, VOUCH_IGNORED) !=
	    VOUCH_OK)
		return NULL;
	json = listing_json(&it, VOUCH_WRITERS);
	vouch__client_note_add(json_object_object_get(json, "notes"),
			       "For --socket-timeout and for other drivers, "
			       "run: vouch connection-string");
	return json;
}

static void forms_write(struct json_object *json, const char *title,
			const char *way, FILE *out)
{
	if (!json)
		return;
	(void)fprintf(out, "%s connect%s with:\n", title, way);
	for (enum vouch_driver one = 0; one < VOUCH_DRIVERS; one++) {
		const char *text = json_object_get_string(
			json_object_object_get(json, vouch__driver_name(one)));

		if (!text)
			continue;
		(void)fprintf(out, "  %-13s", vouch__driver_name(one));
		vouch__text_show(out, " ", text, "\n");
	}
}

void vouch__connection_notes_write(struct json_object *strings, FILE *out)
{
	VOUCH_EACH_ELEMENT (note, json_object_object_get(strings, "notes"))
		(void)fprintf(out, "%s\n", json_object_get_string(note));
}

void vouch__connection_strings_write(struct json_object *strings, FILE *out)
{
	VOUCH_EACH (kind, clients, VOUCH_CLIENT_KINDS) {
		forms_write(json_object_object_get(strings, kind->key),
			    kind->title, "", out);
		forms_write(json_object_object_get(strings, kind->address_key),
			    kind->title, " to their virtual IP", out);
	}
	(void)fputc('\n', out);
	vouch__connection_notes_write(strings, out);
}

static int is_name(const char *name)
{
	return !name || (name[0] != '\0' && strlen(name) < VOUCH_NAME_SIZE &&
			 vouch__text_is_utf8(name) &&
			 strcmp(name, VOUCH_HARMLESS(name)) == 0);
}

static enum vouch_error_code
options_read(const struct vouch_connection_options *options, struct listing *it,
	     struct vouch_error *error)
{
	uint64_t seconds = 0;

	if (!is_name(options->database) || !is_name(options->user))
		return vouch__error_set(
			error, VOUCH_E_ARGUMENT,
			"the name of a database or a user must have 1 to 63 "
			"bytes of UTF-8, without control characters");
	if (options->socket_timeout &&
	    !vouch__text_number(options->socket_timeout, SOCKET_TIMEOUT_MAX_S,
				&seconds))
		return vouch__error_set(error, VOUCH_E_ARGUMENT,
					"--socket-timeout must be a whole "
					"number of seconds from 0 to %d",
					SOCKET_TIMEOUT_MAX_S);
	if (options->is_reader && !options->driver)
		return vouch__error_set(error, VOUCH_E_ARGUMENT,
					"--readers needs --driver");
	it->common = (struct vouch_client_target){
		.database = options->database,
		.user = options->user,
		.socket_timeout_s = (uint32_t)seconds,
		.allows_blocked_writes =
			options->socket_timeout && seconds == 0,
	};
	if (!options->driver)
		return VOUCH_OK;
	for (enum vouch_driver one = 0; one < VOUCH_DRIVERS; one++) {
		if (strcasecmp(options->driver, vouch__driver_name(one)) == 0) {
			it->first = it->last = one;
			return VOUCH_OK;
		}
	}
	return vouch__error_set(error, VOUCH_E_ARGUMENT,
				"--driver must be libpq, uri, jdbc, pgx, "
				"asyncpg, node-postgres or npgsql");
}

/* Only a list of hosts follows the primary to the other site. */
static enum vouch_error_code string_choose(const struct listing *it, int kind,
					   struct json_object *json,
					   struct vouch_error *error)
{
	const struct vouch_client_target to = target_of(
		it, kind, !it->has_two_sites || it->first == VOUCH_DRIVER_NODE);
	const char *obstacle = vouch__driver_obstacle(it->first, &to);
	VOUCH_OWNED_TEXT(text) = vouch__driver_string(it->first, &to);

	if (obstacle)
		return vouch__error_set(error, VOUCH_E_STATE, "%s", obstacle);
	if (!text || !json)
		return VOUCH_NO_MEMORY(error);
	field_text(json, "string", text);
	return VOUCH_OK;
}

enum vouch_error_code
vouch__connection_string(struct vouch_call *call,
			 const struct vouch_connection_options *options,
			 struct vouch_error *error)
{
	VOUCH_LOCAL(struct vouch_site, site);
	VOUCH_LOCAL(struct vouch_config, all);
	const struct vouch_deadline deadline =
		vouch__deadline_in(call->timeout_ms);
	const int kind = options->is_reader ? VOUCH_READERS : VOUCH_WRITERS;
	struct vouch_context context = { .progress = NULL };
	struct listing it = { .last = VOUCH_DRIVERS - 1 };
	int is_read;

	VOUCH_TRY(options_read(options, &it, error));
	VOUCH_TRY(vouch__context_open(&context, &call->config, 0, deadline,
				      error));
	is_read = context.cluster &&
		  context.cluster_ops->site_observe(context.cluster, deadline,
						    site, error) == VOUCH_OK;
	if (context.cluster_ops && !is_read)
		vouch__call_warn(call, "could not query Pacemaker, so virtual "
				       "IPs are not listed");
	vouch__context_close(&context);
	VOUCH_TRY(listing_fill(&it, &call->config,
			       is_read ? site->addresses : NULL, all, error));
	call->result = listing_json(&it, kind);
	return options->driver ? string_choose(&it, kind, call->result, error)
			       : VOUCH_OK;
}

/* clang-format off */
static const char haproxy_head[] =
	"# Written by vouch setup --print=haproxy, for HAProxy 2.4 or later.\n"
	"# On each node, run: systemctl enable --now vouch-health.socket\n"
	"defaults\n"
	"    mode tcp\n"
	"    option tcpka\n"
	"    option redispatch 1\n"
	"    timeout connect 1s\n"
	"    timeout check 5s\n"
	"    # These limit idle connections and slow queries. HAProxy allows 24 days.\n"
	"    timeout client 24d\n"
	"    timeout server 24d\n"
	"    # After a reload, the old process keeps its connections but stops its checks, so TCP\n"
	"    # must detect a dead server. tcp-ut also ends a write that the server leaves unread.\n"
	"    srvtcpka-idle 5s\n"
	"    srvtcpka-intvl 5s\n"
	"    # If the nodes have several databases, set the health port of this one.\n"
	"    default-server port 8008 inter 1s fastinter 500ms downinter 500ms"
	" fall 3 rise 1 on-marked-down shutdown-sessions\n";
/* clang-format on */

/* HAProxy evaluates a rule with WAIT_END again when the delay ends. The delay
 * covers the first check of a dead node. */
static void haproxy_rules_write(const char *name,
				const struct vouch_config *all, int kind,
				FILE *out)
{
	(void)fputs("    # After a start or reload, all servers are up until "
		    "checked. New clients wait for that.\n"
		    "    tcp-request inspect-delay 1500ms\n",
		    out);
	if (kind == VOUCH_WRITERS) {
		(void)fprintf(out,
			      "    tcp-request content reject if { "
			      "nbsrv(%s-writers) gt 1 } WAIT_END\n",
			      name);
		return;
	}
	VOUCH_EACH (node, all->members, all->member_count)
		(void)fprintf(out,
			      "    tcp-request content accept if { "
			      "srv_is_up(%s-writers/%s) } { "
			      "srv_is_up(%s-readers/%s) } WAIT_END\n",
			      name, node->name, name, node->name);
	(void)fprintf(out,
		      "    balance leastconn\n"
		      "    use_backend %s-writers if { nbsrv(%s-readers) eq 0 "
		      "}\n",
		      name, name);
}

enum vouch_error_code vouch__haproxy_write(const struct vouch_config *config,
					   FILE *out, struct vouch_error *error)
{
	VOUCH_LOCAL(struct vouch_config, all);
	const char *name = config->name;

	VOUCH_TRY(vouch__privilege_lower(config, error));
	VOUCH_TRY(nodes_list(config, all, error));
	(void)fputs(haproxy_head, out);
	for (int i = 0; i < VOUCH_CLIENT_KINDS; i++) {
		(void)fprintf(out, "\nlisten %s-%s\n", name, clients[i].key);
		(void)fprintf(out,
			      strchr(config->members[0].host, ':')
				      ? "    bind :::%d v4v6\n"
				      : "    bind :%d\n",
			      5000 + i);
		(void)fprintf(out, "    option httpchk GET /%s\n",
			      i == VOUCH_WRITERS ? "primary" : "replica");
		haproxy_rules_write(name, all, i, out);
		VOUCH_EACH (node, all->members, all->member_count) {
			(void)fprintf(out, "    server %s ", node->name);
			vouch__endpoint_write(node, out);
			/* HAProxy 2.6 ignores tcp-ut in default-server. */
			(void)fputs(" check tcp-ut 30s\n", out);
		}
	}
	return VOUCH_OK;
}
