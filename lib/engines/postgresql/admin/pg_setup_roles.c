/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* The two roles, their lines in pg_hba.conf, and their passwords (P6-O2). */
#include <fnmatch.h>
#include <time.h>

#include "common/file_system.h"
#include "common/os/ping.h"
#include "engines/postgresql/admin/reload.h"
#include "engines/postgresql/admin/setup.h"
#include "engines/postgresql/client/client.h"
#include "engines/postgresql/client/credentials.h"
#include "engines/postgresql/rejoin/rejoin.h"

#define LOOPBACK "# If a node's own name is a loopback address:"
#define BLANKS "+([[:blank:]])"
#define OWN_RULE                                                               \
	"host?(ssl)" BLANKS "\"+([!\"])\",template1,replication" BLANKS        \
	"\"+([!\"])\"," VOUCH_PG_JOIN_ROLE BLANKS                              \
	"+([0-9a-f.:])/@(32|128)" BLANKS "scram-sha-256*([[:space:]])"
#define OWN_LINES "@(" OWN_RULE "|" LOOPBACK ")"

static void lines_write(const struct vouch_config *config, char *list,
			FILE *out)
{
	const char *kind =
		strcmp(config->sslmode, "require") == 0 ||
				vouch__starts_with(config->sslmode, "verify")
			? "hostssl"
			: "host";

	for (const char *ip; (ip = strsep(&list, ",")) && ip[0] != '\0';)
		(void)fprintf(out,
			      "%s \"%s\",template1,replication "
			      "\"%s\"," VOUCH_PG_JOIN_ROLE
			      " %s/%d scram-sha-256\n",
			      kind, config->database, config->repl_user, ip,
			      strchr(ip, ':') ? 128 : 32);
}

char *vouch__pg_access_lines(const struct vouch_config *config,
			     struct vouch_error *error)
{
	char *text = NULL, own[VOUCH_IPS_SIZE] = "127.0.0.1,::1";
	size_t size;
	uint32_t at = 0, names = 0;
	FILE *out = open_memstream(&text, &size);

	for (; out && at < config->member_count; at++) {
		const char *host = config->members[at].host;
		char list[VOUCH_IPS_SIZE] = "";

		if (vouch__addresses_add(host, 0, list) == VOUCH_UNKNOWN)
			break;
		names += strcmp(list, host) != 0;
		lines_write(config, list, out);
		(void)vouch__addresses_add(host, 1, own);
	}
	/* The joining nodes copy these lines, and may resolve names otherwise.
	 */
	if (names > 0) {
		(void)fputs(LOOPBACK "\n", out);
		lines_write(config, own, out);
	}
	if (!out || fclose(out) != 0)
		(void)VOUCH_NO_MEMORY(error);
	else if (at < config->member_count)
		(void)vouch__error_set(
			error, VOUCH_E_CONFIG,
			"parameter 'members': could not resolve host name %s",
			config->members[at].host);
	else
		return text;
	free(text);
	return NULL;
}

/* Returns the address of a rule for vouch's roles, or else "". */
static const char *address_of(const char *line, char address[VOUCH_NAME_SIZE])
{
	const char *roles = strstr(line, "," VOUCH_PG_JOIN_ROLE);

	if (!roles || line[strspn(line, " \t")] == '#' ||
	    sscanf(roles, "%*s %63s", address) != 1)
		address[0] = '\0';
	return address;
}

/* Writes `wanted`, or what the block has for that address if vouch's line would
 * accept more. Once all rules require TLS, a new member's rule does too. */
static void rule_put(const struct vouch_config *config, const char *wanted,
		     const char *block, FILE *out)
{
	VOUCH_OWNED_TEXT(copy) = strdup(block);
	const int may_need_tls = strcmp(config->sslmode, "disable") != 0;
	char address[VOUCH_NAME_SIZE], other[VOUCH_NAME_SIZE], *rest = copy;
	int rules = 0, with_tls = 0, had_tls = 0;

	(void)address_of(wanted, address);
	for (const char *line; address[0] && (line = strsep(&rest, "\n"));) {
		const int is_tls = vouch__starts_with(line, "hostssl");
		const int is_same = !strcmp(address_of(line, other), address);

		if (is_same && fnmatch(OWN_RULE, line, FNM_EXTMATCH) != 0) {
			(void)fprintf(out, "%s\n", line);
			return;
		}
		rules += other[0] != '\0';
		with_tls += other[0] != '\0' && is_tls;
		had_tls |= is_same && is_tls;
	}
	if (may_need_tls && (had_tls || (rules > 0 && with_tls == rules)))
		(void)fprintf(out, "hostssl%s\n", strchr(wanted, ' '));
	else
		(void)fprintf(out, "%s\n", wanted);
}

static char *rules_adapt(const struct vouch_config *config,
			 const char *hba_file, const char *lines)
{
	VOUCH_OWNED_TEXT(block) = vouch__block_read(hba_file);
	VOUCH_OWNED_TEXT(copy) = strdup(lines);
	char *rest = copy;

	if (!copy)
		return NULL;
	VOUCH_TEXT_STREAM(out, text);

	for (const char *line; (line = strsep(&rest, "\n")) && line[0];)
		rule_put(config, line, block ? block : "", out);
	return vouch__stream_finish(out, &text);
}

int vouch__pg_access_is_written(const struct vouch_config *config,
				const char *hba_file, const char *lines)
{
	VOUCH_OWNED_TEXT(rules) = rules_adapt(config, hba_file, lines);

	return rules && vouch__block_is_current(&(struct vouch_block){
				hba_file, rules, OWN_LINES, 1 });
}

enum vouch_error_code vouch__pg_access_write(const struct vouch_config *config,
					     const char *hba_file,
					     const char *lines,
					     struct vouch_error *error)
{
	VOUCH_OWNED_TEXT(rules) = rules_adapt(config, hba_file, lines);
	const struct vouch_block block = { hba_file, rules, OWN_LINES, 1 };

	return rules ? vouch__block_write(&block, error)
		     : VOUCH_NO_MEMORY(error);
}

enum vouch_error_code vouch__pg_access_remove(const char *hba_file,
					      struct vouch_error *error)
{
	return vouch__block_remove(hba_file, OWN_LINES, error);
}

static int locks_out(const struct vouch_config *config,
		     struct vouch_deadline deadline, struct vouch_error *error)
{
	return vouch__pg_lockout_check(
		       config, vouch__config_member(config, config->node),
		       deadline, error) == VOUCH_E_CONFIG;
}

enum vouch_error_code vouch__pg_access_renew(const struct vouch_config *config,
					     struct vouch_deadline deadline,
					     struct vouch_error *error)
{
	VOUCH_LOCAL(struct vouch_pg_seen, seen);
	VOUCH_OWNED_TEXT(lines) = vouch__pg_access_lines(config, error);

	if (!lines)
		return error->code;
	vouch__pg_setup_inspect(config, deadline, seen);
	if (!seen->answers)
		return vouch__error_set(error, VOUCH_E_ENGINE,
					"could not locate pg_hba.conf: %s",
					seen->silence.text);
	/* The lines would lock out members without a password. */
	if (config->passfile[0] == '\0' || !seen->has_scram ||
	    (!vouch__block_is_there(seen->hba_file) &&
	     !locks_out(config, deadline, error)))
		return VOUCH_OK;
	VOUCH_TRY(vouch__pg_access_write(config, seen->hba_file, lines, error));
	/* A reload would also apply an administrator's unfinished edit. */
	if (locks_out(config, deadline, error))
		return vouch__error_prefix(error,
					   "the new member list is not in "
					   "force, because a reload would lock "
					   "the members out");
	return vouch__pg_plain_reload(config, deadline, error);
}

char *vouch__pg_password_add(const char *before, const char *role,
			     const char *password)
{
	const size_t length = strlen(before);
	VOUCH_TEXT_STREAM(out, text);

	(void)fprintf(out, "%s%s*:*:*:%s:", before,
		      length > 0 && before[length - 1] != '\n' ? "\n" : "",
		      role);
	for (; *password != '\0'; password++)
		(void)fprintf(out, "%s%c", strchr(":\\", *password) ? "\\" : "",
			      *password);
	(void)fputc('\n', out);
	return fclose(out) == 0 ? text : NULL;
}

int vouch__pg_password_of(const char *text, const char *role,
			  char password[VOUCH_PG_PASSWORD_SIZE])
{
	char begin[VOUCH_NAME_SIZE + 8];
	size_t length, used = 0;

	if (!VOUCH_FITS(begin, "*:*:*:%s:", role))
		return 0;
	length = strlen(begin);
	while (text && strncmp(text, begin, length) != 0) {
		text = strchr(text, '\n');
		text = text ? text + 1 : NULL;
	}
	if (!text)
		return 0;
	for (text += length;
	     !strchr(":\r\n", *text) && used + 1 < VOUCH_PG_PASSWORD_SIZE;
	     text++) {
		if (*text == '\\' && !strchr("\r\n", text[1]))
			text++;
		password[used++] = *text;
	}
	password[used] = '\0';
	return used > 0;
}

/* clang-format off */
/* Not even the hash is to stand in the server's log or statistics. */
static const char unlogged[] =
	"SET log_statement = none; SET log_min_error_statement = panic;"
	"SET log_min_messages = panic; SET log_min_duration_statement = -1;"
	"SET log_min_duration_sample = -1; SET log_transaction_sample_rate = 0;"
	"SET track_activities = off; SET pg_stat_statements.track = none;"
	"SET synchronous_commit = local; SET lock_timeout = 0";

/* One transaction: the name three times, the hash, and more. */
#define ROLE_SQL \
	"DO $$BEGIN CREATE ROLE \"%s\";" \
	" COMMENT ON ROLE \"%s\" IS '" VOUCH_PG_ROLE_MARK "';" \
	" EXCEPTION WHEN duplicate_object THEN END$$;" \
	"ALTER ROLE \"%s\" LOGIN PASSWORD '%s' %s"

/* A database that was adopted by hand has vouch's tables already. */
#define MEMBER_SQL \
	"REPLICATION; GRANT CONNECT ON DATABASE \"%s\" TO \"%s\";" \
	"DO $$BEGIN GRANT USAGE ON SCHEMA pg_vouch TO \"%s\";" \
	" GRANT SELECT ON ALL TABLES IN SCHEMA pg_vouch TO \"%s\";" \
	" EXCEPTION WHEN invalid_schema_name THEN END$$"

/*
 * The files stay out of the WAL that standbys and backups keep. The functions
 * have no argument, so their callers can read or remove no other file.
 * 1: the end, 2 and 3: the files, 4: the body of invitation_end(),
 * 5: the database, 6: the members' role.
 */
#define DEFINER " SECURITY DEFINER SET search_path = pg_catalog, pg_temp"
#define OFFER_SQL \
	"VALID UNTIL '%1$s';" \
	"DROP ROUTINE IF EXISTS pg_vouch.invitation(), pg_vouch.invitation_files()," \
	" pg_vouch.invitation_end();" \
	"CREATE FUNCTION pg_vouch.invitation() RETURNS text" \
	" LANGUAGE sql" DEFINER " RETURN CASE WHEN clock_timestamp() < '%1$s'" \
	" THEN pg_read_file(%2$s) END;" \
	"CREATE FUNCTION pg_vouch.invitation_files() RETURNS text" \
	" LANGUAGE sql" DEFINER " RETURN CASE WHEN clock_timestamp() < '%1$s'" \
	" THEN pg_read_file(%3$s) END;" \
	"CREATE FUNCTION pg_vouch.invitation_end() RETURNS void" \
	" LANGUAGE plpgsql" DEFINER " AS %4$s;" \
	"REVOKE ALL ON FUNCTION pg_vouch.invitation(), pg_vouch.invitation_files()," \
	" pg_vouch.invitation_end() FROM PUBLIC;" \
	"GRANT EXECUTE ON FUNCTION pg_vouch.invitation() TO " VOUCH_PG_JOIN_ROLE ";" \
	"GRANT EXECUTE ON FUNCTION pg_vouch.invitation_files()," \
	" pg_vouch.invitation_end() TO \"%6$s\";" \
	"GRANT USAGE ON SCHEMA pg_vouch TO " VOUCH_PG_JOIN_ROLE ";" \
	"GRANT CONNECT ON DATABASE \"%5$s\" TO " VOUCH_PG_JOIN_ROLE

/* SQL removes a file only through a program. The lock makes a second caller
 * wait, where it would fail with "tuple concurrently updated". No event trigger
 * fires, and no other session sees one disabled. */
#define END_SQL \
	"DECLARE enable text; one record; BEGIN SET LOCAL lock_timeout = 0;" \
	" PERFORM FROM pg_authid WHERE rolname = '" VOUCH_PG_JOIN_ROLE "' FOR UPDATE;" \
	" IF FOUND THEN" \
	"  ALTER ROLE " VOUCH_PG_JOIN_ROLE " NOLOGIN PASSWORD NULL; END IF;" \
	" FOR one IN SELECT evtname, evtenabled FROM pg_event_trigger" \
	"  WHERE evtenabled <> 'D' AND evtevent <> 'login' LOOP" \
	"  EXECUTE format('ALTER EVENT TRIGGER %%I DISABLE', one.evtname);" \
	"  enable := format('%%sALTER EVENT TRIGGER %%I ENABLE %%s;', enable," \
	"   one.evtname, CASE one.evtenabled WHEN 'A' THEN 'ALWAYS'" \
	"   WHEN 'R' THEN 'REPLICA' END); END LOOP;" \
	" DROP FUNCTION IF EXISTS pg_vouch.invitation(), pg_vouch.invitation_files()," \
	"  pg_vouch.invitation_end();" \
	" IF enable IS NOT NULL THEN EXECUTE enable; END IF;" \
	" EXECUTE format('COPY (SELECT WHERE false) TO PROGRAM %%L'," \
	"  (SELECT '/bin/rm -f' || string_agg(' ''' ||" \
	"   replace(path, '''', '''\"''\"''') || '''', '')" \
	"   FROM (VALUES (%s), (%s)) f(path))); END"
/* clang-format on */

/* The configuration has no name that needs more than its quotes. */
static enum vouch_error_code role_write(PGconn *connection, const char *role,
					const char *password, const char *more,
					struct vouch_deadline deadline,
					struct vouch_error *error)
{
	char *hash = PQencryptPasswordConn(connection, password, role,
					   "scram-sha-256"),
	     *sql;
	enum vouch_error_code code;

	if (!hash ||
	    asprintf(&sql, ROLE_SQL, role, role, role, hash, more) < 0) {
		PQfreemem(hash);
		return VOUCH_NO_MEMORY(error);
	}
	code = vouch__pg_command(connection, unlogged, deadline, error);
	if (code == VOUCH_OK)
		code = vouch__pg_ddl(connection, sql, deadline, NULL, error);
	PQfreemem(hash);
	free(sql);
	return code;
}

enum vouch_error_code vouch__pg_role_make(const struct vouch_config *config,
					  const char *password,
					  struct vouch_deadline deadline,
					  struct vouch_error *error)
{
	char more[sizeof(MEMBER_SQL) + 4 * VOUCH_NAME_SIZE];
	VOUCH_PG_CONNECTION(connection);

	VOUCH_TRY(vouch__pg_connect_local(config, deadline, &connection, NULL,
					  error));
	VOUCH_TRY(VOUCH_BUILD(more, error, MEMBER_SQL, config->database,
			      config->repl_user, config->repl_user,
			      config->repl_user));
	return role_write(connection, config->repl_user, password, more,
			  deadline, error);
}

enum vouch_error_code vouch__pg_rewind_allow(const struct vouch_config *config,
					     struct vouch_deadline deadline,
					     struct vouch_error *error)
{
	char sql[2 * VOUCH_TEXT_SIZE];
	VOUCH_PG_CONNECTION(connection);

	VOUCH_TRY(vouch__pg_connect_local(config, deadline, &connection, NULL,
					  error));
	VOUCH_TRY(VOUCH_BUILD(
		sql, error,
		"SET LOCAL synchronous_commit = local;"
		"GRANT EXECUTE ON FUNCTION " VOUCH_PG_REWIND_FUNCTIONS
		" TO \"%s\"",
		config->repl_user));
	return vouch__pg_ddl(connection, sql, deadline, NULL, error);
}

/* Returns the rest of the statements for role_write(), or NULL. */
static char *offer_sql(const struct vouch_config *config,
		       const struct vouch_pg_offer *offer, PGconn *connection)
{
	const time_t end = (time_t)offer->until_s;
	char *path =
		PQescapeLiteral(connection, offer->path, strlen(offer->path));
	char *files = PQescapeLiteral(connection, offer->files_path,
				      strlen(offer->files_path));
	char until[32], *body = NULL, *quoted = NULL, *sql = NULL;
	struct tm parts;

	(void)strftime(until, sizeof(until), "%F %T+00",
		       gmtime_r(&end, &parts));
	if (path && files && asprintf(&body, END_SQL, path, files) >= 0) {
		quoted = PQescapeLiteral(connection, body, strlen(body));
		free(body);
	}
	if (quoted && asprintf(&sql, OFFER_SQL, until, path, files, quoted,
			       config->database, config->repl_user) < 0)
		sql = NULL;
	PQfreemem(path);
	PQfreemem(files);
	PQfreemem(quoted);
	return sql;
}

enum vouch_error_code vouch__pg_offer(const struct vouch_config *config,
				      const struct vouch_pg_offer *offer,
				      struct vouch_deadline deadline,
				      struct vouch_error *error)
{
	VOUCH_PG_CONNECTION(connection);
	VOUCH_OWNED_TEXT(more) = NULL;

	VOUCH_TRY(vouch__pg_connect_local(config, deadline, &connection, NULL,
					  error));
	more = offer_sql(config, offer, connection);
	return more ? role_write(connection, VOUCH_PG_JOIN_ROLE,
				 offer->password, more, deadline, error)
		    : VOUCH_NO_MEMORY(error);
}

enum vouch_error_code vouch__pg_offer_end(const struct vouch_config *config,
					  const struct vouch_member *primary,
					  struct vouch_deadline deadline,
					  struct vouch_error *error)
{
	char state[VOUCH_PG_STATE_SIZE] = "";
	VOUCH_PG_CONNECTION(connection);
	VOUCH_PG_RESULT(result);
	enum vouch_error_code code = vouch__pg_connect_member(
		config, primary, deadline, &connection, error);

	if (code == VOUCH_OK)
		code = vouch__pg_query(connection,
				       "SET TRANSACTION READ WRITE; SELECT"
				       " pg_vouch.invitation_end()",
				       NULL, 0, deadline, &result, state,
				       error);
	return strcmp(state, "42883") == 0 ? VOUCH_OK /* no such function */
					   : code;
}

#define SESSION "-c search_path=pg_catalog -c statement_timeout=0 -c role=none"

/* Runs a query that returns one text, and closes the connection. */
static enum vouch_error_code text_fetch(PGconn *connection, const char *sql,
					struct vouch_deadline deadline,
					char **text, struct vouch_error *error)
{
	VOUCH_PG_RESULT(result);
	enum vouch_error_code code;

	*text = NULL;
	if (PQstatus(connection) == CONNECTION_OK) {
		code = vouch__pg_select(connection, sql, deadline, &result,
					error);
	} else {
		const char *said = PQerrorMessage(connection);

		code = vouch__error_set(error,
					PQconnectionUsedPassword(connection)
						? VOUCH_E_PERMISSION
						: VOUCH_E_ENGINE,
					"%.*s", (int)strcspn(said, "\n"), said);
	}
	if (code == VOUCH_OK && PQntuples(result) == 1 &&
	    PQnfields(result) == 1)
		*text = strdup(PQgetvalue(result, 0, 0));
	if (code == VOUCH_OK && !*text)
		code = vouch__error_set(error, VOUCH_E_MALFORMED,
					"the server returned an invalid "
					"result");
	PQfinish(connection);
	return code;
}

enum vouch_error_code
vouch__pg_offer_fetch(const struct vouch_member *member, const char *database,
		      const char *password, struct vouch_deadline deadline,
		      char **text, struct vouch_error *error)
{
	/* The token authenticates the reply. The files in root's home must not
	 * prevent TLS, which pg_hba.conf may require. */
	static const char none[] = "/nonexistent/vouch";
	char port[8];
	const char *const keys[] = { "sslmode",
				     "host",
				     "port",
				     "user",
				     "password",
				     "dbname",
				     "connect_timeout",
				     "gssencmode",
				     "sslrootcert",
				     "sslcert",
				     NULL };
	const char *values[] = { "require", member->host,
				 port,	    VOUCH_PG_JOIN_ROLE,
				 password,  database,
				 "20",	    "disable",
				 none,	    geteuid() == 0 ? NULL : none,
				 NULL };
	PGconn *connection;

	VOUCH_PRINT(port, "%u", member->port);
	connection = PQconnectdbParams(keys, values, 0);
	/* sslmode=prefer would also try again after a wrong password, and hide
	 * that cause. */
	if (PQstatus(connection) != CONNECTION_OK &&
	    !PQconnectionUsedPassword(connection) &&
	    !strstr(PQerrorMessage(connection), "timeout expired")) {
		PQfinish(connection);
		values[0] = "disable";
		connection = PQconnectdbParams(keys, values, 0);
	}
	return text_fetch(connection, "SELECT pg_vouch.invitation()", deadline,
			  text, error);
}

enum vouch_error_code
vouch__pg_member_ask(const struct vouch_config *config,
		     const struct vouch_pg_question *question,
		     struct vouch_deadline deadline, char **text,
		     struct vouch_error *error)
{
	enum { FIXED = 8, ALL = FIXED + VOUCH_PG_TLS_PAIRS + 1 };
	char port[8];
	const char *keys[ALL] = { "host",	"port",	  "user",
				  "password",	"dbname", "connect_timeout",
				  "gssencmode", "options" };
	const char *values[ALL] = { question->member->host,
				    port,
				    config->repl_user,
				    question->password,
				    config->database,
				    "20",
				    "disable",
				    question->has_login_triggers ? SESSION
					    " -c event_triggers=off"
								 : SESSION };
	struct vouch_pg_tls tls;

	VOUCH_PRINT(port, "%u", question->member->port);
	vouch__pg_tls_own(config, &tls);
	for (int i = 0; i < tls.count; i++) {
		keys[FIXED + i] = tls.keys[i];
		values[FIXED + i] = tls.values[i];
	}
	return text_fetch(PQconnectdbParams(keys, values, 0), question->sql,
			  deadline, text, error);
}
