/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "common/json.h"
#include "engines/postgresql/checks/checks.h"
#include "engines/postgresql/client/client.h"
#include "engines/postgresql/health/health.h"
#include "engines/postgresql/health/readers.h"

/* clang-format off */
#define IS_WEAK(value) \
	"lower(" value ") NOT IN ('on', 'remote_apply', 'true', 'yes', '1')"
/* For an element of setconfig or proconfig. */
#define SETS_WEAK \
	"lower(split_part(entry, '=', 1)) = 'synchronous_commit'" \
	" AND " IS_WEAK("split_part(entry, '=', 2)")
/* A line break in a name must not end the SQL comment that has the name. */
#define ONE_LINE(text) "regexp_replace(" text ", '[[:cntrl:]]', '?', 'g')"
#define IN_DATABASE(name) "' in database ' || " ONE_LINE("quote_ident(" name ")")

const char vouch__pg_shared_writers[] =
	"SELECT CASE WHEN setrole <> 0"
	"  THEN 'role ' || quote_ident(rolname)"
	"   || coalesce(" IN_DATABASE("datname") ", '')"
	"  ELSE coalesce('database ' || quote_ident(datname), 'every role') END,"
	" '', 'ALTER ' || CASE WHEN setrole <> 0"
	"  THEN 'ROLE ' || quote_ident(rolname)"
	"   || coalesce(' IN DATABASE ' || quote_ident(datname), '')"
	"  ELSE coalesce('DATABASE ' || quote_ident(datname), 'ROLE ALL') END"
	"  || ' RESET synchronous_commit;'"
	" FROM pg_db_role_setting CROSS JOIN unnest(setconfig) entry"
	" LEFT JOIN pg_database d ON d.oid = setdatabase"
	" LEFT JOIN pg_roles r ON r.oid = setrole WHERE " SETS_WEAK
	" UNION ALL SELECT"
	" 'subscription ' || quote_ident(subname) || " IN_DATABASE("datname") ","
	" '', format('ALTER SUBSCRIPTION %I SET (synchronous_commit = on); --',"
	"  subname) || " IN_DATABASE("datname")
	" FROM pg_subscription JOIN pg_database d ON d.oid = subdbid"
	" WHERE " IS_WEAK("subsynccommit") " ORDER BY 1";

/* Matches SET and set_config() with a literal value, also within a string. */
#define BODY_SETS_WEAK \
	"strpos(lower(prosrc), 'synchronous_commit') > 0 AND prosrc ~*" \
	" $$(\\mset\\s+((local|session)\\s+)?\"?synchronous_commit\"?\\s*(=|to)" \
	"|\\mset_config\\s*\\(\\s*'+synchronous_commit'+\\s*,)" \
	"\\s*['\"]*(off|local|remote_write|false|no|0)\\M$$"

/* No statement fixes a body, so that detail is only a comment. A function in a
 * temporary schema is a session's own choice, and ends with the session. */
const char vouch__pg_database_writers[] =
	"SELECT CASE prokind WHEN 'p' THEN 'procedure ' ELSE 'function ' END"
	"  || signature || place, '',"
	" concat_ws(' ', CASE WHEN by_clause THEN"
	"  format('ALTER ROUTINE %s RESET synchronous_commit;', signature) END,"
	"  '--' || CASE WHEN by_body THEN ' Remove the change of"
	" synchronous_commit from the body of ' || " ONE_LINE("signature")
	"  ELSE '' END || place)"
	" FROM (SELECT prokind, oid::regprocedure::text AS signature,"
	"  " IN_DATABASE("current_database()") " AS place,"
	"  EXISTS (SELECT FROM unnest(proconfig) entry WHERE " SETS_WEAK ")"
	"  AS by_clause, " BODY_SETS_WEAK " AS by_body FROM pg_proc"
	"  WHERE oid >= 16384 AND NOT pg_is_other_temp_schema(pronamespace)) p"
	" WHERE by_clause OR by_body ORDER BY 1";
/* clang-format on */

/* A connection limit of -2 marks a database whose DROP was interrupted. */
static const char other_databases[] =
	"SELECT datname FROM pg_database WHERE datallowconn"
	" AND datconnlimit <> -2 AND datname <> current_database() ORDER BY 1";

enum { NAME, VALUE, FIX };

static enum vouch_error_code rows_add(PGconn *connection, const char *sql,
				      int holds_subscriptions,
				      struct vouch_deadline deadline,
				      struct json_object *fixes,
				      struct vouch_error *error)
{
	VOUCH_PG_RESULT(result);

	VOUCH_TRY(vouch__pg_select(connection, sql, deadline, &result, error));
	for (int row = 0; row < PQntuples(result); row++) {
		const char *name = PQgetvalue(result, row, NAME);

		if (holds_subscriptions &&
		    vouch__starts_with(name, "subscription "))
			continue;
		if (vouch__json_put_text(fixes, name,
					 PQgetvalue(result, row, FIX)) !=
		    VOUCH_OK)
			return VOUCH_NO_MEMORY(error);
	}
	return VOUCH_OK;
}

/* A database that fails does not hide the writers of the remaining ones. */
static enum vouch_error_code databases_add(const struct vouch_config *config,
					   const PGresult *names,
					   struct vouch_deadline deadline,
					   struct json_object *fixes,
					   struct vouch_error *error)
{
	enum vouch_error_code code = VOUCH_OK;

	for (int row = 0; row < PQntuples(names); row++) {
		const char *name = PQgetvalue(names, row, 0);
		struct vouch_error why = { 0 };
		VOUCH_PG_CONNECTION(connection);

		if (vouch__pg_connect_database(config, name, deadline,
					       &connection, &why) != VOUCH_OK ||
		    rows_add(connection, vouch__pg_database_writers, 0,
			     deadline, fixes, &why) != VOUCH_OK)
			code = vouch__error_set(error, why.code,
						"database %s: %s", name,
						why.text);
		if (why.code == VOUCH_E_TIMEOUT)
			return vouch__error_set(
				error, VOUCH_E_TIMEOUT,
				"timed out before the functions of %d "
				"databases were checked",
				PQntuples(names) - row);
	}
	return code;
}

static enum vouch_error_code configured_add(const struct vouch_config *config,
					    int holds_subscriptions,
					    struct vouch_deadline deadline,
					    struct json_object *fixes,
					    struct vouch_error *error)
{
	VOUCH_PG_RESULT(names);
	PGconn *connection;
	enum vouch_error_code code = vouch__pg_connect_local(
		config, deadline, &connection, NULL, error);

	if (code == VOUCH_OK)
		code = rows_add(connection, vouch__pg_shared_writers,
				holds_subscriptions, deadline, fixes, error);
	if (code != VOUCH_OK) {
		PQfinish(connection);
		return vouch__error_set(
			error, code == VOUCH_E_TIMEOUT ? code : VOUCH_E_STATE,
			"could not query PostgreSQL on %s: %s", config->node,
			error ? error->text : "");
	}
	code = rows_add(connection, vouch__pg_database_writers, 0, deadline,
			fixes, error);
	if (code == VOUCH_OK)
		code = vouch__pg_select(connection, other_databases, deadline,
					&names, error);
	PQfinish(connection);
	VOUCH_TRY(code);
	return databases_add(config, names, deadline, fixes, error);
}

/* Replaces this server's state with the primary's, if a primary responds. */
static enum vouch_error_code primary_query(const struct vouch_config *config,
					   struct vouch_deadline deadline,
					   struct vouch_module_state *module,
					   struct vouch_error *error)
{
	const struct vouch_engine *engine = vouch__engine_of(config);
	VOUCH_LOCAL(struct vouch_probe, probe);
	const struct vouch_member *holder;
	struct vouch_module_state answer;
	struct vouch_promoted newest;
	uint32_t count = 1;

	VOUCH_TRY(vouch__pg_promotions_observe(config, deadline, &newest,
					       &count, error));
	holder = count > 0 ? vouch__config_member(config, newest.holder) : NULL;
	/* A standby site has no primary among its members. */
	if (!holder)
		return VOUCH_OK;
	if (vouch__pg_probe_role(config, holder, deadline, probe,
				 VOUCH_IGNORED) != VOUCH_OK ||
	    probe->in_recovery == VOUCH_YES ||
	    engine->module_observe(config, holder, deadline, &answer,
				   VOUCH_IGNORED) != VOUCH_OK)
		return vouch__error_set(
			error, VOUCH_E_STATE,
			"the query for the primary failed on %s", holder->name);
	*module = answer;
	return VOUCH_OK;
}

/* The check stays incomplete during a failover. So the record keeps the lost
 * primary's writers until after the promotion, whose explanation names them. */
enum vouch_error_code
vouch__pg_writers_observe(const struct vouch_config *config,
			  struct vouch_deadline deadline,
			  struct json_object *fixes, struct vouch_error *error)
{
	const struct vouch_deadline half = vouch__deadline_within(
		vouch__deadline_in(vouch__deadline_left_ms(deadline) / 2),
		config->probe_timeout_ms);
	struct vouch_module_state module;
	struct vouch_error why = { 0 };
	enum vouch_error_code code;

	if (vouch__engine_of(config)->module_observe(
		    config, NULL, half, &module, VOUCH_IGNORED) != VOUCH_OK ||
	    module.status == VOUCH_MODULE_OFF)
		return configured_add(config, 0, deadline, fixes, error);
	code = primary_query(config, half, &module, &why);
	if (!module.forces_synchronous_commit) {
		if (module.asynchronous_commits > 0 &&
		    vouch__json_put_text(
			    fixes, VOUCH_PG_COUNTED_WRITER,
			    "-- Keep synchronous_commit on, or set vouch's "
			    "parameter asynchronous_writers=wait") != VOUCH_OK)
			return VOUCH_NO_MEMORY(error);
		VOUCH_TRY(configured_add(config, module.holds_subscriptions,
					 deadline, fixes, error));
	}
	return code == VOUCH_OK
		       ? code
		       : vouch__error_set(error, VOUCH_E_STATE, "%s", why.text);
}
