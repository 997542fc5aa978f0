/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "commands/connecting.h"

#include "common/json.h"
#include "common/privilege.h"
#include "records/sites/sites.h"

#define UNRESERVED VOUCH_ALPHANUMERIC "-._~"

enum form { LIBPQ, URI, JDBC, FORMS };
static const char *const forms[FORMS] = { "libpq", "uri", "jdbc" };

/* A client must give up a dead primary before the next one is promoted. */
#define TIMEOUTS                                                               \
	" connect_timeout=2 tcp_user_timeout=4000 keepalives_idle=1 "          \
	"keepalives_interval=1 keepalives_count=3"
#define JDBC_TIMEOUTS " connectTimeout=1 socketTimeout=4 tcpKeepAlive=true"

static const struct clients {
	const char *key, *address_key, *title, *libpq, *jdbc;
} clients[VOUCH_CLIENT_KINDS] = {
	{ "writers", "address", "Writers",
	  "target_session_attrs=read-write" TIMEOUTS,
	  "targetServerType=primary" JDBC_TIMEOUTS },
	{ "readers", "reader_address", "Readers",
	  "target_session_attrs=prefer-standby" TIMEOUTS,
	  "targetServerType=preferSecondary "
	  "loadBalanceHosts=true" JDBC_TIMEOUTS },
};

struct target {
	const struct vouch_member *hosts;
	uint32_t count;
	const char *database, *user, *sslmode; /* the last two may be NULL */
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

static void endpoint_write(const struct vouch_member *host, FILE *out)
{
	(void)fprintf(out, strchr(host->host, ':') ? "[%s]:%u" : "%s:%u",
		      host->host, host->port);
}

static void hosts_write(const struct target *to, enum form form, FILE *out)
{
	uint32_t ports = 1;

	(void)fputs(form == LIBPQ ? "host="
		    : form == URI ? "postgresql://"
				  : "jdbc:postgresql://",
		    out);
	for (uint32_t i = 0; i < to->count; i++) {
		(void)fputs(i > 0 ? "," : "", out);
		if (form == LIBPQ)
			(void)fputs(to->hosts[i].host, out);
		else
			endpoint_write(&to->hosts[i], out);
		if (to->hosts[i].port != to->hosts[0].port)
			ports = to->count;
	}
	for (uint32_t i = 0; form == LIBPQ && i < ports; i++)
		(void)fprintf(out, "%s%u",
			      i > 0 ? "," : " port=", to->hosts[i].port);
}

static void value_write(const char *before, const char *value, enum form form,
			FILE *out)
{
	const char *quote =
		form == LIBPQ && !vouch__consists_of(value, UNRESERVED) ? "'"
									: "";

	(void)fprintf(out, "%s%s", before, quote);
	for (; *value != '\0'; value++) {
		if (form != LIBPQ && !strchr(UNRESERVED, *value))
			(void)fprintf(out, "%%%02X", (unsigned char)*value);
		else
			(void)fprintf(out, "%s%c",
				      strchr("'\\", *value) ? "\\" : "",
				      *value);
	}
	(void)fputs(quote, out);
}

static char *string_make(const struct target *to, const char *options,
			 enum form form)
{
	char *text = NULL;
	size_t size;
	FILE *out = open_memstream(&text, &size);

	if (!out)
		return NULL;
	hosts_write(to, form, out);
	value_write(form == LIBPQ ? " dbname=" : "/", to->database, form, out);
	(void)fputc(form == LIBPQ ? ' ' : '?', out);
	for (; *options != '\0'; options++)
		(void)fputc(*options == ' ' && form != LIBPQ ? '&' : *options,
			    out);
	if (to->sslmode)
		value_write(form == LIBPQ ? " sslmode=" : "&sslmode=",
			    to->sslmode, form, out);
	if (to->user)
		value_write(form == LIBPQ ? " user=" : "&user=", to->user, form,
			    out);
	return vouch__stream_finish(out, &text);
}

static struct json_object *forms_make(const struct target *to,
				      const struct clients *kind)
{
	struct json_object *json = json_object_new_object();

	for (enum form form = LIBPQ; form < FORMS; form++) {
		VOUCH_OWNED_TEXT(text) = string_make(
			to, form == JDBC ? kind->jdbc : kind->libpq, form);

		if (text)
			field_text(json, forms[form], text);
	}
	return json;
}

static struct json_object *notes_make(int verifies)
{
	const char *const notes[] = {
		"JDBC: socketTimeout also fails any statement that sends no "
		"result for 4 seconds.",
		"libpq: slow queries are not limited, but a COPY FROM fails if "
		"the server reads nothing for 4 seconds.",
		"To lift these limits, and for psycopg 3 before 3.1.13, see "
		"connect-applications.md in the manual.",
		verifies ? "TLS: add sslrootcert with the client's copy of the "
			   "CA certificate. With verify-full, each server's "
			   "certificate must also name any virtual IP."
			 : NULL,
	};
	struct json_object *json = json_object_new_array();

	for (size_t i = 0; json && i < VOUCH_COUNT(notes) && notes[i]; i++)
		(void)json_object_array_add(json,
					    json_object_new_string(notes[i]));
	return json;
}

struct json_object *
vouch__connection_strings(const struct vouch_config *config,
			  const struct vouch_site_address *addresses,
			  const char *database, const char *user)
{
	VOUCH_LOCAL(struct vouch_config, all);
	const int verifies = vouch__starts_with(config->sslmode, "verify");
	struct vouch_member virtual = config->members[0];
	struct target to = { .database = database ? database : config->database,
			     .user = user };
	struct json_object *json;

	if (nodes_list(config, all, VOUCH_IGNORED) != VOUCH_OK)
		return NULL;
	if (verifies || strcmp(config->sslmode, "require") == 0)
		to.sslmode = config->sslmode;
	json = json_object_new_object();
	for (int i = 0; i < VOUCH_CLIENT_KINDS; i++) {
		to.hosts = all->members;
		to.count = all->member_count;
		field_json(json, clients[i].key, forms_make(&to, &clients[i]));
		if (!addresses || addresses[i].ip[0] == '\0')
			continue;
		VOUCH_COPY(virtual.host, addresses[i].ip);
		to.hosts = &virtual;
		to.count = 1;
		field_json(json, clients[i].address_key,
			   forms_make(&to, &clients[i]));
	}
	field_json(json, "notes", notes_make(verifies));
	return json;
}

static void forms_write(struct json_object *json, const char *title,
			const char *way, FILE *out)
{
	if (!json)
		return;
	(void)fprintf(out, "%s connect%s with:\n", title, way);
	for (enum form form = LIBPQ; form < FORMS; form++) {
		const char *text = json_object_get_string(
			json_object_object_get(json, forms[form]));

		(void)fprintf(out, "  %-6s", forms[form]);
		vouch__text_show(out, " ", text ? text : "", "\n");
	}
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
	VOUCH_EACH_ELEMENT (note, json_object_object_get(strings, "notes"))
		(void)fprintf(out, "%s\n", json_object_get_string(note));
}

static int is_name(const char *name)
{
	return !name || (name[0] != '\0' && strlen(name) < VOUCH_NAME_SIZE &&
			 vouch__text_is_utf8(name) &&
			 strcmp(name, VOUCH_HARMLESS(name)) == 0);
}

enum vouch_error_code vouch__connection_string(struct vouch_call *call,
					       const char *database,
					       const char *user,
					       struct vouch_error *error)
{
	VOUCH_LOCAL(struct vouch_site, site);
	const struct vouch_deadline deadline =
		vouch__deadline_in(call->timeout_ms);
	struct vouch_context context = { .progress = NULL };
	int is_read;

	if (!is_name(database) || !is_name(user))
		return vouch__error_set(
			error, VOUCH_E_ARGUMENT,
			"the name of a database or a user must have 1 to 63 "
			"bytes of UTF-8, without control characters");
	VOUCH_TRY(vouch__context_open(&context, &call->config, 0, deadline,
				      error));
	is_read = context.cluster &&
		  context.cluster_ops->site_observe(context.cluster, deadline,
						    site, error) == VOUCH_OK;
	if (context.cluster_ops && !is_read)
		vouch__call_warn(call, "could not query Pacemaker, so virtual "
				       "IPs are not listed");
	vouch__context_close(&context);
	call->result = vouch__connection_strings(
		&call->config, is_read ? site->addresses : NULL, database,
		user);
	return call->result ? VOUCH_OK
			    : vouch__error_set(
				      error, VOUCH_E_IO,
				      "could not read the nodes of the other "
				      "site. To see why, run: vouch doctor");
}

/* clang-format off */
static const char haproxy_head[] =
	"# Written by vouch setup --print=haproxy.\n"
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
	"    # If the nodes have several databases, set the health port of this one.\n"
	"    default-server port 8008 inter 1s fastinter 500ms downinter 500ms"
	" fall 3 rise 1 on-marked-down shutdown-sessions\n";
/* clang-format on */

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
		if (i == VOUCH_READERS)
			(void)fprintf(out,
				      "    balance leastconn\n"
				      "    use_backend %s-writers if { "
				      "nbsrv(%s-readers) eq 0 }\n",
				      name, name);
		VOUCH_EACH (node, all->members, all->member_count) {
			(void)fprintf(out, "    server %s ", node->name);
			endpoint_write(node, out);
			(void)fputs(" check\n", out);
		}
	}
	return VOUCH_OK;
}
