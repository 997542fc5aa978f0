/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * A standby cannot change the members' role, and no promotion can be proven
 * without logins. So this file admits a client certificate for a while. That
 * login is the superuser's, because the members' role may be missing.
 */
#include <signal.h>

#include "common/file_system.h"
#include "engines/postgresql/datadir/datadir.h"
#include "engines/postgresql/client/client.h"
#include "engines/postgresql/client/logins.h"

/* Ends each line that is added to one of the administrator's files. */
#define MARK " # temporary, by vouch password\n"

/* These files are in the state directory. */
#define SETTINGS "password.conf"
#define AUTHORITIES "password.ca"
#define SERVER_KEY "password.key"

/* clang-format off */
static const char role_sql[] =
	"SELECT pg_is_in_recovery(), rolcanlogin AND (rolreplication OR rolsuper)"
	" AND rolconnlimit < 0 AND (rolvaliduntil < 'infinity') IS NOT TRUE,"
	" has_database_privilege(r.oid, current_database(), 'CONNECT')"
	" AND NOT EXISTS (SELECT FROM pg_class c, pg_namespace n"
	"  WHERE " VOUCH_PG_IS_OWN_TABLE " AND c.relname = 'epoch'"
	"  AND NOT (has_schema_privilege(r.oid, n.oid, 'USAGE')"
	"   AND has_table_privilege(r.oid, c.oid, 'SELECT'))), rolpassword"
	" FROM (SELECT) one LEFT JOIN pg_authid r ON rolname = $1";

enum { HBA_FILE, CONFIG_FILE, HAS_TLS, CA_FILE, IS_OVERRULED };
static const char files_sql[] =
	"SELECT current_setting('hba_file'), current_setting('config_file'),"
	" current_setting('ssl')::bool, current_setting('ssl_ca_file'),"
	" EXISTS (SELECT FROM pg_settings WHERE (source = 'command line'"
	"  OR sourcefile ~ '/postgresql[.]auto[.]conf$') AND (name = 'ssl_ca_file'"
	"  OR name ~ '^ssl(_(cert|key)_file)?$' AND NOT current_setting('ssl')::bool))";
/* clang-format on */

enum vouch_error_code vouch__pg_role_observe(const struct vouch_config *config,
					     struct vouch_deadline deadline,
					     struct vouch_pg_role_state *role,
					     struct vouch_error *error)
{
	VOUCH_PG_RESULT(result);

	memset(role, 0, sizeof(*role));
	VOUCH_TRY(vouch__pg_run_once(config, role_sql,
				     VOUCH_LIST(config->repl_user), 1, deadline,
				     &result, error));
	role->is_standby = vouch__pg_value_answer(result, 0, 0) != VOUCH_NO;
	role->has_attributes =
		vouch__pg_value_answer(result, 0, 1) == VOUCH_YES;
	role->has_privileges =
		vouch__pg_value_answer(result, 0, 2) == VOUCH_YES;
	(void)vouch__pg_value_text(result, 0, 3, role->verifier,
				   sizeof(role->verifier));
	return VOUCH_OK;
}

enum vouch_error_code vouch__pg_role_repair(const struct vouch_config *config,
					    const char *password,
					    struct vouch_deadline deadline,
					    struct vouch_error *error)
{
	char sql[2 * VOUCH_TEXT_SIZE];
	VOUCH_PG_CONNECTION(connection);

	VOUCH_TRY(vouch__pg_role_make(config, password, deadline, error));
	VOUCH_TRY(vouch__pg_connect_local(config, deadline, &connection, NULL,
					  error));
	VOUCH_TRY(VOUCH_BUILD(sql, error,
			      "SET LOCAL synchronous_commit = local;"
			      "ALTER ROLE \"%s\" CONNECTION LIMIT -1"
			      " VALID UNTIL 'infinity'",
			      config->repl_user));
	VOUCH_TRY(vouch__pg_ddl(connection, sql, deadline, NULL, error));
	if (PQserverVersion(connection) < 170000)
		return VOUCH_OK;
	/* The role skips login triggers (pg_connect.c). */
	VOUCH_TRY(VOUCH_BUILD(sql, error,
			      "SET LOCAL synchronous_commit = local;"
			      "GRANT SET ON PARAMETER event_triggers TO \"%s\"",
			      config->repl_user));
	return vouch__pg_ddl(connection, sql, deadline, NULL, error);
}

/* An empty path makes every later use fail. */
static void path_make(const struct vouch_config *config, const char *name,
		      char path[PATH_MAX])
{
	if (vouch__build(path, PATH_MAX, VOUCH_IGNORED, "%s/%s",
			 config->state_dir, name) != VOUCH_OK)
		path[0] = '\0';
}

static char *file_take(const struct vouch_config *config, const char *name)
{
	char path[PATH_MAX], *text;

	path_make(config, name, path);
	text = vouch__whole_read(path);
	(void)unlink(path);
	return text;
}

enum vouch_error_code vouch__pg_pem_make(const struct vouch_config *config,
					 const char *name,
					 char pem[VOUCH_PG_PEM_SIZE],
					 struct vouch_error *error)
{
	VOUCH_LOCAL(struct vouch_config, named);
	VOUCH_OWNED_TEXT(key) = NULL;
	VOUCH_OWNED_TEXT(certificate) = NULL;
	char beside[PATH_MAX];

	*named = *config;
	VOUCH_PRINT(named->node, "%s", name);
	path_make(config, SETTINGS, beside);
	VOUCH_TRY(vouch__pg_certificate_make(named, beside, error));
	key = file_take(config, VOUCH_PG_KEY);
	certificate = file_take(config, VOUCH_PG_CERTIFICATE);
	return key && certificate ? vouch__build(pem, VOUCH_PG_PEM_SIZE, error,
						 "%s%s", key, certificate)
				  : VOUCH_NO_MEMORY(error);
}

int vouch__pg_certificate_is_admitted(const struct vouch_config *config)
{
	char path[PATH_MAX];

	path_make(config, AUTHORITIES, path);
	return access(path, F_OK) == 0;
}

/* Replaces the marked lines of a file with `first` and `last`. */
static enum vouch_error_code lines_replace(const char *path, const char *first,
					   const char *last,
					   struct vouch_error *error)
{
	VOUCH_OWNED_TEXT(before) = vouch__whole_read(path);
	VOUCH_OWNED_TEXT(text) = NULL;
	char *mark;

	if (!before)
		return vouch__error_set(error, VOUCH_E_IO,
					"could not read file %s: %m", path);
	while ((mark = strstr(before, MARK))) {
		const char *rest = mark + strlen(MARK);

		while (mark > before && mark[-1] != '\n')
			mark--;
		memmove(mark, rest, strlen(rest) + 1);
	}
	if (asprintf(&text, "%s%s%s%s", first, before,
		     last[0] && before[0] && strchr(before, 0)[-1] != '\n'
			     ? "\n"
			     : "",
		     last) < 0)
		text = NULL;
	return vouch__whole_write(
		&(struct vouch_whole_file){ .path = path, .text = text },
		error);
}

/* The rules accept the same addresses as those for the members' role. */
static char *rules_make(const struct vouch_config *config, char *lines)
{
	char address[VOUCH_NAME_SIZE];
	VOUCH_TEXT_STREAM(out, text);

	for (const char *line; (line = strsep(&lines, "\n"));)
		if (sscanf(line, "host%*[^\"]%*s %*s %63s", address) == 1)
			(void)fprintf(out,
				      "hostssl \"%s\",template1,replication "
				      "\"%s\" %s cert" MARK,
				      config->database, config->system_user,
				      address);
	return vouch__stream_finish(out, &text);
}

VOUCH_MUST_CHECK
__attribute__((format(printf, 4, 5))) static enum vouch_error_code
file_write(const struct vouch_config *config, const char *file,
	   struct vouch_error *error, const char *format, ...)
{
	VOUCH_OWNED_TEXT(text) = NULL;
	char path[PATH_MAX];
	va_list values;

	path_make(config, file, path);
	va_start(values, format);
	if (vasprintf(&text, format, values) < 0)
		text = NULL;
	va_end(values);
	return vouch__whole_write(&(struct vouch_whole_file){ .path = path,
							      .text = text,
							      .mode = 0600 },
				  error);
}

/* The server also keeps its own CAs. Without TLS, it gets a key of its own. */
static enum vouch_error_code settings_write(const struct vouch_config *config,
					    const PGresult *files,
					    const char *certificate,
					    struct vouch_error *error)
{
	const char *own = PQgetvalue(files, 0, CA_FILE);
	char ca[PATH_MAX], key[PATH_MAX], pem[VOUCH_PG_PEM_SIZE];
	VOUCH_OWNED_TEXT(trusted) =
		own[0] && vouch__path_resolve(config->pgdata, own, ca)
			? vouch__whole_read(ca)
			: NULL;

	if (trusted && strstr(trusted, certificate))
		return VOUCH_OK;
	if (vouch__pg_value_answer(files, 0, IS_OVERRULED) != VOUCH_NO)
		return vouch__error_set(
			error, VOUCH_E_STATE,
			"ALTER SYSTEM has set ssl or ssl_ca_file, so vouch "
			"cannot add a certificate. Move the settings for TLS "
			"to postgresql.conf, and reload PostgreSQL");
	path_make(config, AUTHORITIES, ca);
	path_make(config, SERVER_KEY, key);
	VOUCH_TRY(file_write(config, AUTHORITIES, error, "%s\n%s",
			     trusted ? trusted : "", certificate));
	if (vouch__pg_value_answer(files, 0, HAS_TLS) == VOUCH_YES &&
	    access(key, F_OK) != 0)
		return file_write(config, SETTINGS, error,
				  "ssl_ca_file = '%s'\n", ca);
	VOUCH_TRY(vouch__pg_pem_make(config, config->node, pem, error));
	VOUCH_TRY(file_write(config, SERVER_KEY, error, "%s", pem));
	return file_write(config, SETTINGS, error,
			  "ssl = on\nssl_ca_file = '%s'\n"
			  "ssl_cert_file = '%s'\nssl_key_file = '%s'\n",
			  ca, key, key);
}

/* A copy of postgresql.conf on another node finds nothing to include. */
static enum vouch_error_code access_open(const struct vouch_config *config,
					 const PGresult *files,
					 const char *certificate,
					 struct vouch_error *error)
{
	VOUCH_OWNED_TEXT(lines) = vouch__pg_access_lines(config, error);
	VOUCH_OWNED_TEXT(rules) = lines ? rules_make(config, lines) : NULL;
	char path[PATH_MAX], include[PATH_MAX + 64];

	if (!rules)
		return lines ? VOUCH_NO_MEMORY(error) : error->code;
	path_make(config, SETTINGS, path);
	VOUCH_TRY(VOUCH_BUILD(include, error, "include_if_exists = '%s'" MARK,
			      path));
	VOUCH_TRY(settings_write(config, files, certificate, error));
	VOUCH_TRY(lines_replace(PQgetvalue(files, 0, CONFIG_FILE), "", include,
				error));
	return lines_replace(PQgetvalue(files, 0, HBA_FILE), rules, "", error);
}

enum vouch_error_code
vouch__pg_certificate_admit(const struct vouch_config *config, const char *pem,
			    struct vouch_deadline deadline,
			    struct vouch_error *error)
{
	const char *certificate = strstr(pem, VOUCH_PG_PEM_CERTIFICATE);
	VOUCH_PG_RESULT(files);

	VOUCH_TRY(vouch__pg_run_once(config, files_sql, NULL, 0, deadline,
				     &files, error));
	if (certificate) {
		VOUCH_TRY(access_open(config, files, certificate, error));
		return vouch__pg_plain_reload(config, deadline, error);
	}
	VOUCH_TRY(lines_replace(PQgetvalue(files, 0, HBA_FILE), "", "", error));
	VOUCH_TRY(lines_replace(PQgetvalue(files, 0, CONFIG_FILE), "", "",
				error));
	VOUCH_TRY(vouch__pg_plain_reload(config, deadline, error));
	/* The last file shows that something is left. */
	free(file_take(config, SERVER_KEY));
	free(file_take(config, SETTINGS));
	free(file_take(config, AUTHORITIES));
	return VOUCH_OK;
}

enum vouch_error_code
vouch__pg_receiver_restart(const struct vouch_config *config,
			   struct vouch_deadline deadline,
			   struct vouch_error *error)
{
	VOUCH_PG_RESULT(result);
	uint32_t receiver;

	VOUCH_TRY(vouch__pg_run_once(config,
				     "SELECT pid FROM pg_stat_wal_receiver",
				     NULL, 0, deadline, &result, error));
	if (PQntuples(result) == 1 &&
	    vouch__pg_value_u32(result, 0, 0, &receiver) && (pid_t)receiver > 1)
		(void)kill((pid_t)receiver, SIGTERM);
	return VOUCH_OK;
}
