/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file removes vouch's files, settings, schema, roles and slots from
 * PostgreSQL, and lists what depends on them. */
#include "common/config.h"
#include "common/file_system.h"
#include "engines/postgresql/admin/reload.h"
#include "engines/postgresql/admin/setup.h"
#include "engines/postgresql/archive/archive.h"
#include "engines/postgresql/client/client.h"
#include "engines/postgresql/complete/complete.h"
#include "engines/postgresql/datadir/datadir.h"
#include "engines/postgresql/datadir/unlogged.h"
#include "engines/postgresql/inventory/collectors.h"
#include "engines/postgresql/promotion/schema.h"
#include "engines/postgresql/rejoin/rejoin.h"
#include "engines/postgresql/replication/replication.h"
#include "engines/postgresql/server/process.h"
#include "engines/postgresql/server/settings.h"
#include "engines/postgresql/wal/reserve.h"
#include "engines/postgresql/wal/wal.h"

enum { PATH_ROOM = VOUCH_PATH_SIZE + 32, STANDBYS_MS = 15000, PAUSE_MS = 200 };

static const char *settings_path(const struct vouch_config *config,
				 char (*path)[PATH_ROOM])
{
	if (config->config_file[0] != '\0')
		VOUCH_COPY(*path, config->config_file);
	else
		VOUCH_PG_JOIN(*path, config->pgdata, "/postgresql.conf");
	return *path;
}

static int has_directory(char *list, const char *directory)
{
	char *one;

	while ((one = strsep(&list, ",\"")) != NULL)
		if (vouch__path_is_same(vouch__saved_trim(one), directory))
			return 1;
	return 0;
}

static enum vouch_error_code setting_lacks(const struct vouch_config *config,
					   const char *name, const char *value,
					   struct vouch_error *error)
{
	char path[PATH_ROOM];

	return vouch__error_set(error, VOUCH_E_STATE,
				"without vouch, PostgreSQL would start with a "
				"different %s. First add %s = '%s' to %s",
				name, name, value,
				settings_path(config, &path));
}

enum vouch_error_code vouch__pg_leave_check(const struct vouch_config *config,
					    struct vouch_deadline deadline,
					    struct vouch_error *error)
{
	char configured[VOUCH_PATH_SIZE], port[8];

	VOUCH_PRINT(port, "%u",
		    vouch__config_member(config, config->node)->port);
	VOUCH_TRY(vouch__pg_configured_ask(config, "port", deadline, configured,
					   error));
	if (strcmp(configured, port) != 0)
		return setting_lacks(config, "port", port, error);
	VOUCH_TRY(vouch__pg_configured_ask(config, "data_directory", deadline,
					   configured, error));
	if (!vouch__path_is_same(configured, config->pgdata))
		return setting_lacks(config, "data_directory", config->pgdata,
				     error);
	VOUCH_TRY(vouch__pg_configured_ask(config, "unix_socket_directories",
					   deadline, configured, error));
	if (!has_directory(configured, config->socket_dir))
		return setting_lacks(config, "unix_socket_directories",
				     config->socket_dir, error);
	return VOUCH_OK;
}

enum vouch_error_code
vouch__pg_leave_directory(const struct vouch_config *config,
			  struct vouch_error *error)
{
	static const char *const names[] = { "vouch.conf",
					     VOUCH_PG_SERVICE_FILE,
					     VOUCH_PG_RESTORE_SCRIPT,
					     VOUCH_PG_REPORT,
					     VOUCH_PG_RESERVE,
					     "vouch.delay",
					     VOUCH_PG_VERIFIED,
					     VOUCH_PG_BIRTHS,
					     VOUCH_PG_PREPARED,
					     VOUCH_PG_CHECKSUMS };

	/* A node may never have got its copy. */
	if (access(config->pgdata, F_OK) != 0)
		return VOUCH_OK;
	if (vouch__pg_runs(config) == VOUCH_NO)
		VOUCH_TRY(vouch__pg_unlogged_put_back(config, error));
	vouch__pg_fetched_remove(config);
	VOUCH_TRY(vouch__pg_backlog_remove(config, error));
	for (size_t i = 0; i < VOUCH_COUNT(names); i++)
		VOUCH_TRY(vouch__pg_file_remove(config, names[i], error));
	return VOUCH_OK;
}

enum vouch_error_code vouch__pg_leave_standby(const struct vouch_config *config,
					      struct vouch_error *error)
{
	return vouch__pg_file_remove(config, "standby.signal", error);
}

enum vouch_error_code
vouch__pg_leave_settings(const struct vouch_config *config, int starts,
			 struct vouch_deadline deadline,
			 struct vouch_error *error)
{
	char path[PATH_ROOM], start[PATH_ROOM + 16],
		configured[VOUCH_PATH_SIZE];

	VOUCH_TRY(vouch__block_remove(settings_path(config, &path), "", error));
	*strrchr(path, '/') = '\0';
	VOUCH_PG_JOIN(start, path, "/start.conf");
	VOUCH_TRY(vouch__block_remove(start, starts ? "manual" : "", error));
	VOUCH_TRY(vouch__pg_upstream_remove(config, error));
	if (vouch__pg_configured_ask(config, "hba_file", deadline, configured,
				     error) == VOUCH_OK)
		return vouch__pg_access_remove(configured, error);
	return VOUCH_OK;
}

/* --- in the database ----------------------------------------------------- */

static const char *const statements[] = {
	"SELECT pg_reload_conf()",
	"SET synchronous_commit = local",
	"SET lock_timeout = 0",
};

/* DROP OWNED revokes a role's privileges. It would drop its tables too, so
 * whatever the role owns gets another owner first. */
static const char roles_sql[] =
	"DO $$DECLARE one name; BEGIN FOR one IN SELECT rolname FROM pg_roles"
	" WHERE shobj_description(oid, 'pg_authid') = '" VOUCH_PG_ROLE_MARK "'"
	" LOOP EXECUTE format('REASSIGN OWNED BY %1$I TO CURRENT_USER;"
	" DROP OWNED BY %1$I; DROP ROLE %1$I', one); END LOOP; END$$";

/* The members' role may be the administrator's, and then stays. */
#define REVOKE_SQL                                                             \
	"DO $$BEGIN REVOKE EXECUTE ON FUNCTION " VOUCH_PG_REWIND_FUNCTIONS     \
	" FROM \"%s\"; EXCEPTION WHEN undefined_object THEN END$$"

static const char waits_sql[] =
	"SELECT s <> '' AND (SELECT count(*) FROM pg_stat_replication WHERE "
	"sync_priority > 0) <"
	" coalesce(substring(lower(s), "
	"'^\\s*(?:any|first)?\\s*(\\d+)\\s*\\(')::int, 1)"
	" FROM current_setting('synchronous_standby_names') s";

static enum vouch_error_code waiting_ask(PGconn *connection,
					 struct vouch_deadline deadline,
					 int *waits, struct vouch_error *error)
{
	VOUCH_PG_RESULT(result);
	const enum vouch_error_code code = vouch__pg_select(
		connection, waits_sql, deadline, &result, error);

	*waits = code == VOUCH_OK &&
		 vouch__pg_value_answer(result, 0, 0) == VOUCH_YES;
	return code;
}

/* A setting from the time before vouch applies again. Without its standbys
 * every commit would block. */
static enum vouch_error_code waiting_end(PGconn *connection, int patience_ms,
					 struct vouch_deadline deadline,
					 vouch_tell *report,
					 struct vouch_error *error)
{
	const struct vouch_deadline patience =
		vouch__deadline_within(deadline, patience_ms);
	enum vouch_error_code code;
	int waits;

	do
		code = waiting_ask(connection, deadline, &waits, error);
	while (waits && vouch__wait(patience, PAUSE_MS));
	if (!waits)
		return code;
	report("too few standbys are connected, so vouch clears "
	       "synchronous_standby_names with ALTER SYSTEM");
	return vouch__pg_command(
		connection, "ALTER SYSTEM SET synchronous_standby_names = ''",
		deadline, error);
}

/* Without Pacemaker, a standby still runs and may have reconnected to its slot.
 * A slot that stayed would retain WAL until the disk is full. */
static enum vouch_error_code slot_drop(const struct vouch_config *config,
				       PGconn *connection, const char *member,
				       int may_disconnect,
				       struct vouch_deadline deadline,
				       vouch_tell *report,
				       struct vouch_error *error)
{
	static const char sql[] =
		"SELECT CASE WHEN $2 THEN pg_terminate_backend(active_pid) END"
		" FROM pg_replication_slots"
		" WHERE slot_type = 'physical' AND slot_name = $1";
	const struct vouch_deadline patience = vouch__deadline_within(
		deadline, may_disconnect ? STANDBYS_MS : 0);
	char slot[VOUCH_NAME_SIZE], text[VOUCH_TEXT_SIZE];
	const char *const values[] = { slot, may_disconnect ? "t" : "f" };

	vouch__pg_slot_name(config, member, slot);
	do {
		VOUCH_PG_RESULT(result);

		VOUCH_TRY(
			vouch__pg_slot_forget(config, member, deadline, error));
		VOUCH_TRY(vouch__pg_query(connection, sql, values, 2, deadline,
					  &result, NULL, error));
		if (PQntuples(result) == 0)
			return VOUCH_OK;
	} while (vouch__wait(patience, PAUSE_MS));
	VOUCH_PRINT(text,
		    "a replication slot is in use, and retains WAL. After "
		    "%.63s has left, run: SELECT "
		    "pg_drop_replication_slot('%.63s')",
		    member, slot);
	report(text);
	return VOUCH_OK;
}

static enum vouch_error_code roles_drop(PGconn *connection,
					struct vouch_deadline deadline,
					vouch_tell *report,
					struct vouch_error *error)
{
	char state[VOUCH_PG_STATE_SIZE] = "";
	enum vouch_error_code code =
		vouch__pg_ddl(connection, roles_sql, deadline, state, error);

	/* The role has privileges in another database. */
	if (strcmp(state, "2BP01") != 0)
		return code;
	(void)vouch__error_prefix(error, "vouch's roles were not dropped");
	report(error->text);
	return VOUCH_OK;
}

/* CASCADE must not take an object that the plan did not name. */
static enum vouch_error_code
schema_drop(const struct vouch_config *config, PGconn *connection,
	    const struct vouch_inventory *confirmed,
	    struct vouch_deadline deadline, vouch_tell *report,
	    struct vouch_error *error)
{
	VOUCH_INVENTORY(found);
	enum vouch_error_code code =
		vouch__pg_leave_find(config, deadline, &found, error);

	VOUCH_EACH_ITEM (item, &found, VOUCH_ITEM_DEPENDENT)
		if (code == VOUCH_OK &&
		    !vouch__inventory_find(confirmed, item->kind, item->name))
			code = vouch__error_set(error, VOUCH_E_STATE,
						"%.300s depends on them, and "
						"was not listed in the plan",
						item->name);
	if (code != VOUCH_OK) {
		(void)vouch__error_prefix(error,
					  "vouch's schema and roles were not "
					  "dropped");
		report(error->text);
		return VOUCH_OK;
	}
	VOUCH_TRY(vouch__pg_ddl(
		connection,
		"DROP SCHEMA IF EXISTS pg_vouch CASCADE;" VOUCH_PG_SPARE_REMOVE,
		deadline, NULL, error));
	return roles_drop(connection, deadline, report, error);
}

enum vouch_error_code
vouch__pg_leave_database(const struct vouch_config *config,
			 const struct vouch_pg_cleaning *cleaning,
			 struct vouch_deadline deadline, vouch_tell *report,
			 struct vouch_error *error)
{
	char revoke[sizeof(REVOKE_SQL) + VOUCH_NAME_SIZE];
	VOUCH_PG_CONNECTION(connection);

	VOUCH_TRY(vouch__pg_connect_local(config, deadline, &connection, NULL,
					  error));
	/* A standby without its slot no longer acknowledges commits, so this
	 * precedes the count of the standbys. */
	for (uint32_t i = 0; i < config->member_count; i++)
		VOUCH_TRY(slot_drop(config, connection, config->members[i].name,
				    cleaning->is_alone, deadline, report,
				    error));
	if (cleaning->is_alone)
		VOUCH_TRY(waiting_end(
			connection, cleaning->awaits_standbys ? STANDBYS_MS : 0,
			deadline, report, error));
	for (size_t i = 0; i < VOUCH_COUNT(statements); i++)
		VOUCH_TRY(vouch__pg_ddl(connection, statements[i], deadline,
					NULL, error));
	VOUCH_TRY(VOUCH_BUILD(revoke, error, REVOKE_SQL, config->repl_user));
	VOUCH_TRY(vouch__pg_ddl(connection, revoke, deadline, NULL, error));
	return schema_drop(config, connection, &cleaning->confirmed, deadline,
			   report, error);
}

/* --- What depends on vouch --- */

/* Finds what of the administrator's is tied to vouch's schema, roles and slots.
 */

/* clang-format off */
#define ROLES \
	"roles AS (SELECT oid, rolname FROM pg_roles" \
	" WHERE shobj_description(oid, 'pg_authid') = '" VOUCH_PG_ROLE_MARK "')"
#define THIS_DATABASE \
	"(SELECT oid FROM pg_database WHERE datname = current_database())"

/*
 * `doomed` follows pg_depend as DROP ... CASCADE does: an object goes with what
 * it depends on, and takes along the object that it is an internal part of.
 * Parts of an object that is listed, or of one of vouch's tables, are left out.
 * DROP OWNED also drops each policy that is for vouch's roles alone.
 */
static const char dependents_sql[] =
	"WITH RECURSIVE " ROLES ","
	" home AS (SELECT oid FROM pg_namespace WHERE nspname = 'pg_vouch'),"
	" own(class, id) AS (SELECT 'pg_namespace'::regclass::oid, oid FROM home"
	"  UNION SELECT tableoid, oid FROM pg_class WHERE relnamespace IN"
	"   (TABLE home) AND relname IN ('epoch', 'contract', 'admission')"
	"  UNION SELECT tableoid, oid FROM pg_proc WHERE pronamespace IN"
	"   (TABLE home) AND proname IN " VOUCH_PG_FUNCTION_NAMES "),"
	" edges AS (SELECT refclassid AS from_class, refobjid AS from_id, classid,"
	"   objid, objsubid FROM pg_depend WHERE objid >= 16384"
	"  UNION ALL SELECT classid, objid, refclassid, refobjid, refobjsubid"
	"   FROM pg_depend WHERE objid >= 16384 AND objsubid = 0"
	"   AND deptype IN ('i', 'e')),"
	" doomed(class, id, part) AS (SELECT class, id, 0 FROM own"
	"  UNION SELECT classid, objid, objsubid FROM doomed JOIN edges"
	"   ON (from_class, from_id, 0) = (class, id, part))"
	" SELECT pg_describe_object(class, id, part) FROM doomed"
	" WHERE (class, id) NOT IN (TABLE own) AND NOT EXISTS (SELECT FROM pg_depend"
	"  JOIN doomed whole ON (whole.class, whole.id, whole.part) ="
	"   (refclassid, refobjid, 0)"
	"  WHERE (classid, objid, objsubid) = (doomed.class, doomed.id, doomed.part)"
	"  AND (deptype IN ('i', 'e') OR deptype = 'a' AND classid IN"
	"   ('pg_class'::regclass, 'pg_constraint'::regclass,"
	"    'pg_attrdef'::regclass)))"
	" UNION SELECT pg_describe_object(tableoid, oid, 0) FROM pg_policy"
	"  WHERE polroles <@ ARRAY(SELECT oid FROM roles) ORDER BY 1";

/* Privileges on the system's objects and on vouch's own are vouch's. */
static const char ties_sql[] =
	"WITH " ROLES ", ties AS (SELECT rolname, d.*, dbid IN (0, " THIS_DATABASE
	"  ) AS is_here FROM pg_shdepend d JOIN roles ON roles.oid = refobjid"
	"  WHERE refclassid = 'pg_authid'::regclass)"
	" SELECT pg_describe_object(classid, objid, objsubid), CASE deptype"
	"  WHEN 'o' THEN 'owned' ELSE 'granted' END, rolname FROM ties"
	"  WHERE is_here AND (deptype = 'o' OR dbid <> 0 AND objid >= 16384"
	"  AND (pg_identify_object(classid, objid, 0)).identity !~ '^(pg_)?vouch([.]|$)')"
	" UNION SELECT datname::text, 'elsewhere', rolname FROM ties"
	"  JOIN pg_database ON oid = dbid WHERE NOT is_here"
	" UNION SELECT pg_get_userbyid(member)::text, 'member', rolname"
	"  FROM pg_auth_members JOIN roles ON roles.oid = roleid ORDER BY 2, 1";
/* clang-format on */

static const char slots_sql[] =
	"SELECT slot_name, slot_type FROM pg_replication_slots WHERE NOT "
	"temporary ORDER BY 1";

static const char receivers_sql[] =
	"SELECT application_name, coalesce(slot_name, '') FROM "
	"pg_stat_replication"
	" LEFT JOIN pg_replication_slots ON active_pid = pid WHERE state <> "
	"'startup'";

enum vouch_error_code vouch__pg_leave_find(const struct vouch_config *config,
					   struct vouch_deadline deadline,
					   struct vouch_inventory *found,
					   struct vouch_error *error)
{
	struct vouch_collection it = { config, NULL, deadline, found, error };
	VOUCH_PG_CONNECTION(connection);

	VOUCH_TRY(vouch__pg_connect_local(config, deadline, &connection, NULL,
					  error));
	it.connection = connection;
	VOUCH_TRY(vouch__list_rows(&it, VOUCH_ITEM_DEPENDENT, dependents_sql));
	VOUCH_TRY(vouch__list_rows(&it, VOUCH_ITEM_REPLICATION_ROLE, ties_sql));
	VOUCH_TRY(vouch__list_rows(&it, VOUCH_ITEM_SLOT, slots_sql));
	VOUCH_TRY(vouch__list_rows(&it, VOUCH_ITEM_SYNC_CLIENT, receivers_sql));
	return found->is_out_of_memory ? VOUCH_NO_MEMORY(error) : VOUCH_OK;
}
