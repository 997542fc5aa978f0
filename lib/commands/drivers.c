/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "commands/drivers.h"

#include <arpa/inet.h>

#define UNRESERVED VOUCH_ALPHANUMERIC "-._~"

enum syntax { KEYWORDS, URL, DOTNET };

struct writer {
	const struct vouch_client_target *to;
	FILE *out;
	enum syntax syntax;
	char separator; /* precedes the next option */
};

static void encoded_write(const char *value, const char *kept, FILE *out)
{
	for (; *value != '\0'; value++)
		(void)fprintf(out, strchr(kept, *value) ? "%c" : "%%%02X",
			      (unsigned char)*value);
}

static void quoted_write(const char *value, char quote, char escape, FILE *out)
{
	(void)fputc(quote, out);
	for (; *value != '\0'; value++) {
		if (*value == quote || *value == escape)
			(void)fputc(escape, out);
		(void)fputc(*value, out);
	}
	(void)fputc(quote, out);
}

/* Writes nothing if the value is NULL. */
static void option_write(struct writer *it, const char *key, const char *value)
{
	if (!value)
		return;
	(void)fprintf(it->out, "%c%s=", it->separator, key);
	if (it->syntax == URL) {
		encoded_write(value, UNRESERVED, it->out);
		it->separator = '&';
	} else if (vouch__consists_of(value, UNRESERVED)) {
		(void)fputs(value, it->out);
	} else if (it->syntax == KEYWORDS) {
		quoted_write(value, '\'', '\\', it->out);
	} else {
		quoted_write(value, '"', '"', it->out);
	}
}

static void number_write(struct writer *it, const char *key, uint32_t value)
{
	char text[sizeof("4294967295")];

	VOUCH_PRINT(text, "%u", value);
	option_write(it, key, text);
}

void vouch__endpoint_write(const struct vouch_member *host, FILE *out)
{
	(void)fprintf(out, strchr(host->host, ':') ? "[%s]:%u" : "%s:%u",
		      host->host, host->port);
}

/* With verify-full, JDBC compares the host with the certificate as text, and
 * Java prints an IPv6 address with all eight groups. */
static void java_endpoint_write(const struct vouch_member *host, FILE *out)
{
	uint16_t groups[8];

	if (inet_pton(AF_INET6, host->host, groups) != 1) {
		vouch__endpoint_write(host, out);
		return;
	}
	for (size_t i = 0; i < VOUCH_COUNT(groups); i++)
		(void)fprintf(out, "%c%x", i > 0 ? ':' : '[', ntohs(groups[i]));
	(void)fprintf(out, "]:%u", host->port);
}

static void host_write(const struct vouch_member *host, FILE *out)
{
	(void)fputs(host->host, out);
}

static void port_write(const struct vouch_member *host, FILE *out)
{
	(void)fprintf(out, "%u", host->port);
}

static void list_write(const struct writer *it, const char *prefix,
		       void (*item_write)(const struct vouch_member *, FILE *))
{
	for (uint32_t i = 0; i < it->to->count; i++) {
		(void)fputs(i > 0 ? "," : prefix, it->out);
		item_write(&it->to->hosts[i], it->out);
	}
}

static int has_one_port(const struct vouch_client_target *to)
{
	VOUCH_EACH (host, to->hosts, to->count)
		if (host->port != to->hosts[0].port)
			return 0;
	return 1;
}

static int has_sslmode(const struct vouch_client_target *to, const char *mode)
{
	return to->sslmode && strcmp(to->sslmode, mode) == 0;
}

static void path_write(const struct writer *it, const char *kept)
{
	(void)fputc('/', it->out);
	encoded_write(it->to->database, kept, it->out);
}

static void location_write(struct writer *it)
{
	if (it->syntax == URL) {
		list_write(it, "postgresql://", vouch__endpoint_write);
		path_write(it, UNRESERVED);
		return;
	}
	list_write(it, "host=", host_write);
	if (has_one_port(it->to))
		number_write(it, "port", it->to->hosts[0].port);
	else
		list_write(it, " port=", port_write);
	option_write(it, "dbname", it->to->database);
}

static void role_write(struct writer *it)
{
	option_write(it, "target_session_attrs",
		     it->to->is_reader ? "prefer-standby" : "read-write");
}

static void login_write(struct writer *it)
{
	option_write(it, "sslmode", it->to->sslmode);
	option_write(it, "user", it->to->user);
}

/* A client must give up a dead primary before the next one is promoted. Linux
 * sends no keepalive while data is unacknowledged, so both timeouts are set. */
static void libpq_write(struct writer *it)
{
	location_write(it);
	role_write(it);
	number_write(it, "connect_timeout", 2);
	if (!it->to->allows_blocked_writes)
		number_write(it, "tcp_user_timeout", 4000);
	number_write(it, "keepalives_idle", 1);
	number_write(it, "keepalives_interval", 1);
	number_write(it, "keepalives_count", 3);
	login_write(it);
}

/* From 42.7.11 on, a silent host uses up the timeout of all later hosts, which
 * then count as failed too. In a random order, a later attempt reaches the
 * primary first. A writer then skips the silent host for a day. */
static void jdbc_write(struct writer *it)
{
	list_write(it, "jdbc:postgresql://", java_endpoint_write);
	path_write(it, UNRESERVED);
	option_write(it, "targetServerType",
		     it->to->is_reader ? "preferSecondary" : "primary");
	if (it->to->is_reader || it->to->count > 1)
		option_write(it, "loadBalanceHosts", "true");
	if (!it->to->is_reader && it->to->count > 1)
		number_write(it, "hostRecheckSeconds", 86400);
	number_write(it, "connectTimeout", 1);
	if (it->to->socket_timeout_s > 0)
		number_write(it, "socketTimeout", it->to->socket_timeout_s);
	option_write(it, "tcpKeepAlive", "true");
	login_write(it);
}

/* pgx sends an unknown option to the server, which rejects it. In pgx 4.15, all
 * hosts share the timeout, so it exceeds the 3 seconds in which ARP fails. */
static void pgx_write(struct writer *it)
{
	location_write(it);
	role_write(it);
	number_write(it, "connect_timeout", 4);
	login_write(it);
}

/* Without a role, the string of a virtual IP also suits asyncpg before 0.28. */
static void asyncpg_write(struct writer *it)
{
	location_write(it);
	if (it->to->count > 1)
		role_write(it);
	login_write(it);
}

static void node_write(struct writer *it)
{
	const struct vouch_client_target *to = it->to;

	list_write(it, "postgresql://", vouch__endpoint_write);
	/* The driver does not decode these characters in a path. */
	path_write(it, UNRESERVED ";/:@&=+$,");
	/* Older versions take the brackets for a part of the host's name. */
	if (strchr(to->hosts[0].host, ':'))
		option_write(it, "host", to->hosts[0].host);
	if (to->socket_timeout_s > 0)
		number_write(it, "query_timeout", to->socket_timeout_s * 1000);
	/* The driver takes require and verify-ca for verify-full. */
	if (has_sslmode(to, "verify-ca"))
		option_write(it, "uselibpqcompat", "true");
	option_write(it, "sslmode",
		     has_sslmode(to, "require") ? "no-verify" : to->sslmode);
	option_write(it, "user", to->user);
}

static void npgsql_write(struct writer *it)
{
	const struct vouch_client_target *to = it->to;

	if (has_one_port(to)) {
		list_write(it, "Host=", host_write);
		number_write(it, "Port", to->hosts[0].port);
	} else {
		list_write(it, "Host=", vouch__endpoint_write);
	}
	option_write(it, "Database", to->database);
	/* Npgsql rejects a role for a single host. By default, it would take
	 * the new primary for a standby for another 10 seconds. */
	if (to->count > 1) {
		option_write(it, "Target Session Attributes",
			     to->is_reader ? "prefer-standby" : "primary");
		number_write(it, "Host Recheck Seconds", 1);
	}
	number_write(it, "Timeout", 4);
	/* The default would fail a statement after 30 seconds. */
	number_write(it, "Command Timeout", to->socket_timeout_s);
	number_write(it, "TCP Keepalive Time", 1);
	number_write(it, "TCP Keepalive Interval", 1);
	if (to->sslmode)
		option_write(it, "SSL Mode",
			     has_sslmode(to, "require")	    ? "Require"
			     : has_sslmode(to, "verify-ca") ? "VerifyCA"
							    : "VerifyFull");
	option_write(it, "Username", to->user);
}

#define SENT_HANGS                                                             \
	"a statement that is sent just after the primary loses power can "     \
	"hang for 15 minutes"

static const struct driver {
	const char *name, *title;
	enum syntax syntax;
	void (*write)(struct writer *it);
	const char *usage; /* what the string cannot express */
	const char *hang;  /* what happens without a limit on statements */
	/* With a limit: the text before and after its seconds. */
	const char *limit[2];
} drivers[VOUCH_DRIVERS] = {
	[VOUCH_DRIVER_LIBPQ] = { .name = "libpq",
				 .syntax = KEYWORDS,
				 .write = libpq_write },
	[VOUCH_DRIVER_URI] = { .name = "uri",
			       .syntax = URL,
			       .write = libpq_write },
	[VOUCH_DRIVER_JDBC] = {
		.name = "jdbc",
		.title = "JDBC",
		.syntax = URL,
		.write = jdbc_write,
		.usage = "with a list of hosts, repeat a connection attempt "
			 "that fails, as a pool does",
		.hang = "a statement can hang for over two hours when the "
			"primary loses power",
		.limit = { "socketTimeout ends a wait after ", " s" },
	},
	[VOUCH_DRIVER_PGX] = {
		.name = "pgx",
		.title = "pgx",
		.syntax = KEYWORDS,
		.write = pgx_write,
		.usage = "a list of hosts needs version 5.4.3. Older versions "
			 "can stop at a dead host, or ignore prefer-standby",
		.hang = "a statement can hang for 15 minutes or more when the "
			"primary loses power",
		.limit = { "the string cannot hold the limit, so run each "
			   "statement with context.WithTimeout(ctx, ",
			   "*time.Second)" },
	},
	[VOUCH_DRIVER_ASYNCPG] = {
		.name = "asyncpg",
		.title = "asyncpg",
		.syntax = URL,
		.write = asyncpg_write,
		.usage = "pass timeout=5 to connect(). Prefer a virtual IP: a "
			 "list of hosts needs version 0.28, and stops at a "
			 "host that is silent or rejects connections",
		.hang = "a statement can hang forever when the primary loses "
			"power",
		.limit = { "the string cannot hold the limit, so pass "
			   "command_timeout=",
			   " to connect(), and call terminate() after a "
			   "timeout" },
	},
	[VOUCH_DRIVER_NODE] = {
		.name = "node-postgres",
		.title = "node-postgres",
		.syntax = URL,
		.write = node_write,
		.usage = "use new Pool({connectionString, keepAlive: true, "
			 "keepAliveInitialDelayMillis: 1000, "
			 "connectionTimeoutMillis: 5000})",
		.hang = "a statement can hang until the virtual IP has moved "
			"when the primary loses power, or forever without "
			"keepAlive",
		.limit = { "query_timeout ends a wait after ", " s" },
	},
	[VOUCH_DRIVER_NPGSQL] = {
		.name = "npgsql",
		.title = "Npgsql",
		.syntax = DOTNET,
		.write = npgsql_write,
		.usage = "vouch's tests do not run this driver",
		.hang = SENT_HANGS,
		.limit = { "Command Timeout ends a wait after ", " s" },
	},
};

const char *vouch__driver_name(enum vouch_driver driver)
{
	return drivers[driver].name;
}

const char *vouch__driver_obstacle(enum vouch_driver driver,
				   const struct vouch_client_target *to)
{
	if (driver != VOUCH_DRIVER_NODE)
		return NULL;
	/* Its URL parser also resolves the path segments "." and "..". */
	if (strpbrk(to->database, "?#") ||
	    vouch__list_has(to->database, "/", ".") ||
	    vouch__list_has(to->database, "/", ".."))
		return "node-postgres cannot read this database name from a "
		       "URL. Pass host, port and database as separate options";
	if (to->count == 1)
		return NULL;
	return to->is_reader
		       ? "node-postgres accepts only one host. Use a load "
			 "balancer, or a virtual IP: vouch setup "
			 "--reader-address=IP"
		       : "node-postgres accepts only one host. Use a load "
			 "balancer, or a virtual IP: vouch setup --address=IP";
}

char *vouch__driver_string(enum vouch_driver driver,
			   const struct vouch_client_target *to)
{
	static const char separators[] = {
		[KEYWORDS] = ' ', [URL] = '?', [DOTNET] = ';'
	};
	const enum syntax syntax = drivers[driver].syntax;
	char *text = NULL;
	size_t size;
	struct writer it = { to, open_memstream(&text, &size), syntax,
			     separators[syntax] };

	if (!it.out)
		return NULL;
	drivers[driver].write(&it);
	return vouch__stream_finish(it.out, &text);
}

void vouch__client_note_add(struct json_object *notes, const char *format, ...)
{
	char text[512];
	va_list arguments;

	va_start(arguments, format);
	(void)vsnprintf(text, sizeof(text), format, arguments);
	va_end(arguments);
	if (notes)
		(void)json_object_array_add(notes,
					    json_object_new_string(text));
}

void vouch__driver_notes_add(enum vouch_driver driver,
			     const struct vouch_client_target *to,
			     struct json_object *notes)
{
	const struct driver *row = &drivers[driver];

	if (row->usage)
		vouch__client_note_add(notes, "%s: %s.", row->title,
				       row->usage);
	if (driver == VOUCH_DRIVER_NODE && has_sslmode(to, "verify-full"))
		vouch__client_note_add(
			notes, "node-postgres: versions before 8.23.1 cannot "
			       "verify an IP address. Give them a DNS name "
			       "that the certificates have.");
	if (row->write == libpq_write)
		vouch__client_note_add(
			notes, "libpq: %s.",
			to->allows_blocked_writes
				? "without tcp_user_timeout, " SENT_HANGS
				: "slow queries are not limited, but a COPY "
				  "FROM fails if the server reads nothing for "
				  "4 seconds. For such jobs, use "
				  "--socket-timeout=0");
	else if (to->socket_timeout_s > 0)
		vouch__client_note_add(notes,
				       "%s: %s%u%s. A slower statement fails, "
				       "but may still commit.",
				       row->title, row->limit[0],
				       to->socket_timeout_s, row->limit[1]);
	else
		vouch__client_note_add(notes,
				       "%s: %s. To limit every statement, use "
				       "--socket-timeout=SECONDS.",
				       row->title, row->hang);
}
