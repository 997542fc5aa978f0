/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file reloads a member. The replication role may not read the
 * configuration files, so the function returns only names and errors. */
#include "common/log_line.h"
#include "common/os/ping.h"
#include "engines/postgresql/admin/reload.h"
#include "engines/postgresql/checks/drift.h"
#include "engines/postgresql/client/client.h"
#include "engines/postgresql/module/module.h"

/* clang-format off */
#define IS_USABLE(role) "has_function_privilege(" role "::name, " \
	VOUCH_PG_OWN_FUNCTION("reload") ", 'EXECUTE')"

/*
 * Reading pg_file_settings sets pending_restart in this session. That view also
 * shows an error for a valid value that needs a restart. No restart changes
 * what vouch pins on the command line, except the limits that it has raised.
 * The views on the other files differ between versions.
 */
static const char offer_sql[] =
	"SELECT format($f$SET LOCAL synchronous_commit = local;"
	" DROP ROUTINE IF EXISTS pg_vouch.reload();"
	" CREATE FUNCTION pg_vouch.reload(OUT pending text, OUT errors text)"
	" LANGUAGE sql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$"
	"  SELECT pg_reload_conf(); SELECT count(*) FROM pg_file_settings;"
	"  SELECT (SELECT string_agg(name, ', ' ORDER BY name) FROM pg_settings"
	"   WHERE pending_restart AND (name ~ '^max_' OR source <> 'command line'"
	"    AND name <> 'data_directory')"
	"    OR " VOUCH_PG_LISTS_MODULE " AND " VOUCH_PG_LIBRARIES_ARE_PENDING "),"
	"  string_agg(concat_ws(': ', file || ' line ' || line, what, error), '; ')"
	"  FROM (SELECT sourcefile, sourceline, name, error FROM pg_file_settings f"
	"   WHERE error !~ 'without restarting' AND NOT EXISTS (SELECT"
	"    FROM pg_settings WHERE pending_restart AND name = lower(f.name))"
	"   UNION ALL SELECT %s, line_number, NULL, error FROM pg_hba_file_rules"
	"   WHERE error IS NOT NULL OR type IS NULL %s) e(file, line, what, error)$$;"
	" REVOKE ALL ON FUNCTION pg_vouch.reload() FROM PUBLIC;"
	" GRANT EXECUTE ON FUNCTION pg_vouch.reload() TO %I$f$,"
	" CASE WHEN major < 16 THEN 'current_setting(''hba_file'')' ELSE 'file_name' END,"
	" CASE WHEN major > 14 THEN 'UNION ALL SELECT ' || CASE WHEN major < 16"
	"  THEN 'current_setting(''ident_file'')' ELSE 'file_name' END || ',"
	"  line_number, NULL, error FROM pg_ident_file_mappings"
	"  WHERE error IS NOT NULL' END, $1::text)"
	" FROM div(current_setting('server_version_num')::int, 10000) major"
	" WHERE NOT pg_is_in_recovery() AND (" IS_USABLE("$1") " AND strpos("
	"pg_get_functiondef(" VOUCH_PG_OWN_FUNCTION("reload") "), 'vouch[.]so') > 0)"
	" IS NOT TRUE AND EXISTS"
	" (SELECT FROM pg_namespace WHERE nspname = 'pg_vouch' AND nspowner = 10)";
static const char usable_sql[] = "SELECT " IS_USABLE("current_user") " IS TRUE";
static const char can_check_sql[] = "SELECT strpos(pg_get_functiondef("
	VOUCH_PG_OWN_FUNCTION("configuration") "), 'logins') > 0 IS TRUE";
static const char lockout_sql[] =
#include "lockout_sql.h"
	;
/* clang-format on */

int vouch__pg_function_offer(const struct vouch_config *config,
			     PGconn *connection, const char *sql,
			     struct vouch_deadline deadline)
{
	const char *const role[] = { config->repl_user };
	struct vouch_error error = { 0 };
	VOUCH_PG_RESULT(result);
	enum vouch_error_code code = vouch__pg_query(
		connection, sql, role, 1, deadline, &result, NULL, &error);

	if (code == VOUCH_OK && PQntuples(result) == 0)
		return 0;
	if (code == VOUCH_OK)
		code = vouch__pg_ddl(connection, PQgetvalue(result, 0, 0),
				     deadline, NULL, &error);
	if (code != VOUCH_OK)
		vouch__log(LOG_WARNING,
			   "could not create a function in schema pg_vouch: %s",
			   error.text);
	return code == VOUCH_OK;
}

int vouch__pg_reload_offer(const struct vouch_config *config,
			   PGconn *connection, struct vouch_deadline deadline)
{
	vouch__pg_drift_offer(config, connection, deadline);
	return vouch__pg_function_offer(config, connection, offer_sql,
					deadline);
}

enum vouch_error_code vouch__pg_member_reload(const struct vouch_config *config,
					      const struct vouch_member *member,
					      struct vouch_deadline deadline,
					      struct vouch_reloaded *reloaded,
					      struct vouch_error *error)
{
	VOUCH_PG_RESULT(result);
	VOUCH_PG_CONNECTION(connection);
	enum vouch_answer is_usable;

	/* The local socket also works after a mistake in the members' access.
	 */
	VOUCH_TRY(member == vouch__config_member(config, config->node)
			  ? vouch__pg_connect_local(config, deadline,
						    &connection, NULL, error)
			  : vouch__pg_connect_member(config, member, deadline,
						     &connection, error));
	is_usable = vouch__pg_select_answer(connection, usable_sql, deadline,
					    error);
	if (is_usable == VOUCH_NO)
		return vouch__error_set(
			error, VOUCH_E_NOT_FOUND,
			"the function pg_vouch.reload() is missing there. "
			"To create it, run 'vouch reload' on the primary");
	if (is_usable != VOUCH_YES)
		return VOUCH_E_ENGINE;
	VOUCH_TRY(vouch__pg_select(connection,
				   "SELECT * FROM pg_vouch.reload()", deadline,
				   &result, error));
	VOUCH_PRINT(reloaded->pending, "%s", PQgetvalue(result, 0, 0));
	VOUCH_PRINT(reloaded->errors, "%s", PQgetvalue(result, 0, 1));
	return VOUCH_OK;
}

int vouch__pg_reload_prepare(const struct vouch_config *config,
			     struct vouch_deadline deadline)
{
	VOUCH_PG_CONNECTION(connection);

	/* The reload of this node reports a failure to connect. */
	return vouch__pg_connect_local(config, deadline, &connection, NULL,
				       VOUCH_IGNORED) == VOUCH_OK &&
	       vouch__pg_reload_offer(config, connection, deadline);
}

/* A node may resolve its own name to a loopback address. */
static void source_add(const struct vouch_member *one,
		       const struct vouch_member *server, char *text)
{
	const char *host = one->address[0] ? one->address : one->host;
	char list[VOUCH_IPS_SIZE] = "";
	const enum vouch_answer loops = vouch__addresses_add(host, 0, list);

	if (loops == VOUCH_YES || (one == server && !strstr(list, one->host)))
		vouch__append(list, sizeof(list), ",", "127.0.0.1,::1");
	if (loops == VOUCH_YES && one != server)
		(void)vouch__addresses_add(server->host, 1, list);
	vouch__append(text, VOUCH_VALUE_SIZE, " ", "%s=%s", one->name, list);
}

static int has_password(PGconn *connection)
{
	return !connection || (PQpass(connection) && PQpass(connection)[0]);
}

enum vouch_error_code vouch__pg_lockout_check(const struct vouch_config *config,
					      const struct vouch_member *member,
					      struct vouch_deadline deadline,
					      struct vouch_error *error)
{
	char sources[VOUCH_VALUE_SIZE] = "", state[VOUCH_PG_STATE_SIZE] = "";
	VOUCH_LOCAL_ARRAY(char, sql, 2 * sizeof(sources));
	VOUCH_PG_CONNECTION(local);
	VOUCH_PG_CONNECTION(remote);
	VOUCH_PG_RESULT(result);
	enum vouch_error_code code;

	VOUCH_TRY(vouch__pg_connect_member(config, member, deadline, &remote,
					   error));
	if (vouch__pg_select_answer(remote, can_check_sql, deadline, error) !=
	    VOUCH_YES)
		return vouch__error_set(error, VOUCH_E_NOT_FOUND,
					"no current pg_vouch.configuration()");
	/* If this succeeds, it shows whether the agents have a password. */
	(void)!vouch__pg_connect_local(config, deadline, &local, NULL,
				       VOUCH_IGNORED);
	VOUCH_EACH (one, config->members, config->member_count)
		source_add(one, member, sources);
	VOUCH_TRY(vouch__build(sql, 2 * sizeof(sources), error, lockout_sql,
			       sources, member->name, config->database,
			       config->sslmode, 2 * (config->member_count - 1),
			       has_password(local), has_password(remote),
			       config->sslcert[0] != '\0'));
	code = vouch__pg_query(remote, sql, NULL, 0, deadline, &result, state,
			       error);
	/* The server itself reports a file that it cannot read. */
	if (code != VOUCH_OK &&
	    vouch__starts_with_any(state, VOUCH_LIST("F0", "58", "42501")))
		return VOUCH_E_CONFIG;
	if (code != VOUCH_OK || PQgetisnull(result, 0, 0))
		return code;
	return vouch__error_set(error, VOUCH_E_CONFIG, "%s",
				PQgetvalue(result, 0, 0));
}
