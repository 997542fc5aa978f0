/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file creates vouch's tables where no dump includes them, and no restore
 * meets them (P6-S1). pg_dump skips the schemas pg_vouch and
 * information_schema, and pg_dumpall skips the settings of template0.
 *
 * pg_upgrade fails on a table that pg_dump has skipped, unless that table is
 * partitioned or in information_schema. So each table of pg_vouch is
 * partitioned, and has its only partition there.
 *
 * A restore may drop the database, and create it again at any later time. So
 * vouch never creates it. Meanwhile each writer has the tables in template1,
 * for one transaction, and only their spare copy stays.
 */
#include "common/log_line.h"
#include "engines/postgresql/client/client.h"
#include "engines/postgresql/client/credentials.h"
#include "engines/postgresql/health/health.h"
#include "engines/postgresql/promotion/schema.h"
#include "engines/postgresql/server/settings.h"

enum { TAKEN_MS = 300 };

/* clang-format off */
/* The argument is the schema. The bootstrap superuser owns everything, whatever
 * superuser is connected. */
#define CREATE_SQL \
	"SET LOCAL allow_system_table_mods = on;" \
	"SELECT set_config('role', pg_get_userbyid(10), true);" \
	"DO $$DECLARE home text := '%s'; t record; part text; BEGIN" \
	" EXECUTE format('CREATE SCHEMA %%1$I; REVOKE ALL ON SCHEMA %%1$I FROM PUBLIC', home);" \
	" FOR t IN SELECT * FROM (VALUES ('epoch'," \
	"  'epoch bigint PRIMARY KEY CHECK (epoch > 0), holder text NOT NULL," \
	"  incarnation text NOT NULL, timeline bigint NOT NULL," \
	"  start_lsn pg_lsn NOT NULL, request_id text NOT NULL," \
	"  at timestamptz NOT NULL DEFAULT clock_timestamp(), server_module text," \
	"  guarded boolean, asynchronous_commits boolean, emptied_unlogged boolean')," \
	" ('contract', 'serial bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY," \
	"  epoch bigint NOT NULL, phase text NOT NULL" \
	"  CHECK (phase IN (''announced'', ''in-force'')), pinned boolean," \
	"  method text NOT NULL CHECK (method IN (''ANY'', ''FIRST''))," \
	"  k int NOT NULL CHECK (k >= 0), members text[] NOT NULL')," \
	" ('admission', 'serial bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY," \
	"  node text NOT NULL, incarnation text NOT NULL, epoch bigint NOT NULL," \
	"  barrier pg_lsn NOT NULL, at timestamptz NOT NULL DEFAULT clock_timestamp()')" \
	" ) v(name, columns) LOOP" \
	"  part := 'information_schema.vouch_' || t.name;" \
	"  WHILE to_regclass(part) IS NOT NULL LOOP part := part || '_'; END LOOP;" \
	"  EXECUTE format('CREATE TABLE %%1$I.%%2$I (%%3$s)' || CASE home WHEN 'vouch' THEN ''" \
	"   ELSE ' PARTITION BY RANGE (%%4$s); CREATE TABLE %%5$s PARTITION OF %%1$I.%%2$I" \
	"   DEFAULT; REVOKE ALL ON %%5$s FROM PUBLIC' END || '; REVOKE ALL ON %%1$I.%%2$I" \
	"   FROM PUBLIC', home, t.name, t.columns, split_part(t.columns, ' ', 1), part);" \
	" END LOOP; END$$; RESET ROLE"

#define SERIAL_RAISE(table) \
	"SELECT setval(pg_get_serial_sequence(' pg_vouch." table "', 'serial'), max(serial))" \
	" FROM pg_vouch." table ";"
/* An earlier release's copy has no origin. */
static const char fill_sql[] =
	"INSERT INTO pg_vouch.epoch (epoch, holder, incarnation, timeline, start_lsn,"
	" request_id, at) SELECT e.*, coalesce(start_lsn, '0/0'), coalesce(request_id, ''),"
	" coalesce(at, now()) FROM " VOUCH_PG_SPARE_EPOCH " e, json_to_record("
	VOUCH_PG_SPARE "->'origin') o(start_lsn pg_lsn, request_id text, at timestamptz)"
	" ON CONFLICT DO NOTHING;"
	"INSERT INTO pg_vouch.contract OVERRIDING SYSTEM VALUE " VOUCH_PG_SPARE_CONTRACT
	" ON CONFLICT DO NOTHING;"
	"INSERT INTO pg_vouch.admission OVERRIDING SYSTEM VALUE SELECT a.*, e.epoch, '0/0'"
	" FROM " VOUCH_PG_SPARE_ADMISSION " a, " VOUCH_PG_SPARE_EPOCH " e ON CONFLICT DO NOTHING;"
	SERIAL_RAISE("contract") SERIAL_RAISE("admission");

#define LACKS_ROWS(table) \
	"EXISTS (SELECT FROM json_to_recordset(copy->'" table "') r(serial bigint)" \
	" WHERE r.serial NOT IN (SELECT serial FROM pg_vouch." table "))"
static const char behind_sql[] =
	"SELECT to_regnamespace('pg_vouch') IS NOT NULL AND CASE WHEN spare = newest"
	" THEN " LACKS_ROWS("contract") " OR " LACKS_ROWS("admission")
	" ELSE spare > newest END FROM (SELECT " VOUCH_PG_SPARE " OFFSET 0) s(copy),"
	" CAST(copy->'epoch'->>'epoch' AS bigint) spare,"
	" (SELECT coalesce(max(epoch), 0) FROM pg_vouch.epoch) e(newest)";

#define EXPORT(table) "'" table "', (SELECT json_agg(t) FROM pg_vouch." table " t)"
const char vouch__pg_export_sql[] =
	"SELECT current_database(), CASE WHEN to_regnamespace('pg_vouch') IS NOT NULL"
	" THEN json_build_object(" EXPORT("epoch") ", " EXPORT("contract") ", "
	EXPORT("admission") ") END WHERE EXISTS (SELECT FROM pg_vouch.epoch)";
#define IMPORT(table) \
	"INSERT INTO pg_vouch." table " OVERRIDING SYSTEM VALUE SELECT *" \
	" FROM json_populate_recordset(NULL:: pg_vouch." table "," \
	" ($1::json->>'" table "')::json)"
static const char import_sql[] =
	"WITH e AS (" IMPORT("epoch") "), c AS (" IMPORT("contract") ") " IMPORT("admission");

/* The arguments are the previous schema and the next one. NOWAIT leaves the
 * tables to a running pg_dump. */
#define COPY_SQL \
	"DO $$DECLARE old text := '%s'; new text := '%s'; t text; f regprocedure; BEGIN" \
	" FOREACH t IN ARRAY ARRAY['epoch', 'contract', 'admission'] LOOP" \
	"  EXECUTE format('LOCK %%1$I.%%3$I NOWAIT; INSERT INTO %%2$I.%%3$I" \
	"   OVERRIDING SYSTEM VALUE SELECT r.* FROM %%1$I.%%3$I o," \
	"   json_populate_record(NULL::%%2$I.%%3$I, to_json(o)) r', old, new, t);" \
	"  CONTINUE WHEN t = 'epoch';" \
	"  EXECUTE format('SELECT setval(pg_get_serial_sequence(%%1$L, ''serial'')," \
	"   max(serial)) FROM %%1$s', new || '.' || t); END LOOP;" \
	" FOR f IN SELECT p.oid FROM pg_proc p JOIN pg_roles r ON r.oid = proowner" \
	"  WHERE pronamespace = old::regnamespace AND rolsuper" \
	"  AND proname IN " VOUCH_PG_FUNCTION_NAMES " LOOP" \
	"  EXECUTE format('ALTER FUNCTION %%s SET SCHEMA %%I', f, new); END LOOP;" \
	" BEGIN EXECUTE format('DROP TABLE %%1$I.epoch, %%1$I.contract, %%1$I.admission;" \
	"  DROP SCHEMA %%1$I', old);" \
	" EXCEPTION WHEN dependent_objects_still_exist THEN END; END$$"

/* Null means that vouch did not start the server. */
static const char knows_sql[] =
	"SELECT current_setting('" VOUCH_PG_KNOWS_SCHEMA "', true) IS NOT NULL"
	" WHERE " VOUCH_PG_NAME_IS_PINNED;
/* A subscriber would stop at the first row of a table that it lacks. */
static const char may_leave_sql[] =
	"SELECT NOT EXISTS (SELECT FROM pg_publication WHERE puballtables)"
	" AND obj_description(to_regnamespace('vouch'), 'pg_namespace')"
	" ~ '^format (?!1$)' IS NOT TRUE";
/* clang-format on */

enum vouch_error_code vouch__pg_write_begin(PGconn *connection,
					    struct vouch_deadline deadline,
					    struct vouch_error *error)
{
	return vouch__pg_command(connection,
				 "BEGIN ISOLATION LEVEL READ COMMITTED, READ "
				 "WRITE; SET LOCAL synchronous_commit = local",
				 deadline, error);
}

int vouch__pg_is_substitute(const struct vouch_config *config,
			    PGconn *connection)
{
	return strcmp(PQdb(connection), config->database) != 0;
}

static enum vouch_error_code create(PGconn *connection, const char *name,
				    struct vouch_deadline deadline,
				    struct vouch_error *error)
{
	char sql[sizeof(CREATE_SQL) + VOUCH_NAME_SIZE];

	VOUCH_TRY(VOUCH_BUILD(sql, error, CREATE_SQL, name));
	return vouch__pg_ddl(connection, sql, deadline, NULL, error);
}

/* Renaming waits for no lock on a table, and drops nothing of the users'. */
static enum vouch_error_code put_aside(PGconn *connection, const char *name,
				       struct vouch_deadline deadline,
				       struct vouch_error *error)
{
	VOUCH_PG_RESULT(result);

	VOUCH_TRY(vouch__pg_query(
		connection,
		"SELECT format('ALTER SCHEMA \"%s\" RENAME TO vouch_until_%s',"
		" nspname, to_char(clock_timestamp() AT TIME ZONE 'UTC',"
		" 'YYYYMMDD_HH24MISS_MS')) FROM pg_namespace WHERE nspname = "
		"$1",
		VOUCH_LIST(name), 1, deadline, &result, NULL, error));
	if (PQntuples(result) == 0)
		return VOUCH_OK;
	if (vouch__pg_ddl(connection, PQgetvalue(result, 0, 0), deadline, NULL,
			  error) != VOUCH_OK)
		return vouch__error_prefix(
			error, "could not rename the schema %s", name);
	vouch__log(LOG_WARNING,
		   "P6-S1: a schema in database %s was modified outside vouch. "
		   "You can drop it after this renaming: %s",
		   PQdb(connection), PQgetvalue(result, 0, 0));
	return VOUCH_OK;
}

static const char *name_of(int is_former)
{
	return is_former ? "vouch" : "pg_vouch";
}

enum vouch_error_code vouch__pg_tables_replace(PGconn *connection,
					       struct vouch_deadline deadline,
					       struct vouch_error *error)
{
	int is_former;

	VOUCH_TRY(vouch__pg_is_former(connection, deadline, &is_former, error));
	VOUCH_TRY(put_aside(connection, name_of(is_former), deadline, error));
	VOUCH_TRY(vouch__pg_is_former(connection, deadline, &is_former, error));
	return create(connection, name_of(is_former), deadline, error);
}

/* A restore can outdate the spare copy in template1. */
enum vouch_error_code vouch__pg_tables_open(const struct vouch_config *config,
					    PGconn *connection,
					    struct vouch_deadline deadline,
					    int *is_new,
					    struct vouch_error *error)
{
	int is_former;

	*is_new = 0;
	VOUCH_TRY(vouch__pg_is_former(connection, deadline, &is_former, error));
	if (is_former && !vouch__pg_is_substitute(config, connection))
		return vouch__pg_tables_check(connection, deadline, error);
	if (vouch__pg_tables_check(connection, deadline, error) != VOUCH_OK) {
		if (vouch__pg_select_answer(
			    connection,
			    "SELECT " VOUCH_PG_SPARE " IS NOT NULL AND NOT "
			    "EXISTS (SELECT FROM pg_namespace"
			    " WHERE nspname = 'pg_vouch')",
			    deadline, VOUCH_IGNORED) != VOUCH_YES)
			return VOUCH_E_ENGINE;
		VOUCH_TRY(create(connection, name_of(is_former), deadline,
				 error));
		*is_new = 1;
	} else if (!vouch__pg_tables_are_behind(connection, deadline)) {
		return VOUCH_OK;
	}
	return vouch__pg_command(connection, fill_sql, deadline, error);
}

int vouch__pg_tables_are_behind(PGconn *connection,
				struct vouch_deadline deadline)
{
	return vouch__pg_select_answer(connection, behind_sql, deadline,
				       VOUCH_IGNORED) == VOUCH_YES;
}

/* CREATE DATABASE would copy tables that stayed in template1. */
enum vouch_error_code vouch__pg_tables_close(const struct vouch_config *config,
					     PGconn *connection,
					     struct vouch_deadline deadline,
					     struct vouch_error *error)
{
	VOUCH_TRY(vouch__pg_spare_write(connection, deadline, error));
	if (!vouch__pg_is_substitute(config, connection))
		return VOUCH_OK;
	return vouch__pg_ddl(connection, "DROP SCHEMA pg_vouch CASCADE",
			     deadline, NULL, error);
}

/* Reading is granted to the role that probes, each time: it may be new. */
enum vouch_error_code vouch__pg_tables_grant(const struct vouch_config *config,
					     PGconn *connection,
					     struct vouch_deadline deadline,
					     struct vouch_error *error)
{
	VOUCH_PG_RESULT(result);

	VOUCH_TRY(vouch__pg_query(
		connection,
		"SELECT format('GRANT CONNECT ON DATABASE %2$I TO %1$I;"
		" GRANT USAGE ON SCHEMA pg_vouch TO %1$I; GRANT SELECT ON"
		" pg_vouch.epoch, pg_vouch.contract, pg_vouch.admission"
		" TO %1$I', $1::text, current_database())",
		VOUCH_LIST(config->repl_user), 1, deadline, &result, NULL,
		error));
	return vouch__pg_ddl(connection, PQgetvalue(result, 0, 0), deadline,
			     NULL, error);
}

/* The spare copy names the system identifier, which pg_upgrade has changed. */
enum vouch_error_code vouch__pg_tables_import(PGconn *connection,
					      const char *rows,
					      struct vouch_deadline deadline,
					      struct vouch_error *error)
{
	const int is_former = rows[0] == '\0';

	VOUCH_TRY(vouch__pg_write_begin(connection, deadline, error));
	if (!is_former) {
		VOUCH_TRY(create(connection, name_of(0), deadline, error));
		VOUCH_TRY(vouch__pg_execute(connection, import_sql, &rows, 1,
					    deadline, error));
		VOUCH_TRY(vouch__pg_command(connection,
					    SERIAL_RAISE("contract")
						    SERIAL_RAISE("admission"),
					    deadline, error));
	}
	VOUCH_TRY(vouch__pg_spare_move(connection, is_former, deadline, error));
	return vouch__pg_command(connection, "COMMIT", deadline, error);
}

/* --- Release 0.4.0 --- */

static enum vouch_error_code move(const struct vouch_config *config,
				  PGconn *connection, int to_former,
				  struct vouch_deadline deadline,
				  struct vouch_error *error)
{
	const char *from = name_of(!to_former), *to = name_of(to_former);
	char sql[sizeof(COPY_SQL) + VOUCH_NAME_SIZE];
	int is_new;

	VOUCH_TRY(vouch__pg_write_begin(connection, deadline, error));
	VOUCH_TRY(vouch__pg_tables_open(config, connection, deadline, &is_new,
					error));
	VOUCH_TRY(put_aside(connection, to, deadline, error));
	VOUCH_TRY(create(connection, to, deadline, error));
	VOUCH_TRY(VOUCH_BUILD(sql, error, COPY_SQL, from, to));
	VOUCH_TRY(vouch__pg_ddl(connection, sql, deadline, NULL, error));
	VOUCH_TRY(put_aside(connection, from, deadline, error));
	VOUCH_TRY(vouch__pg_spare_move(connection, to_former, deadline, error));
	VOUCH_TRY(vouch__pg_tables_grant(config, connection, deadline, error));
	VOUCH_TRY(vouch__pg_command(connection, "COMMIT", deadline, error));
	/* A kept connection remembers the schema. */
	vouch__pg_kept_close("");
	vouch__log(LOG_NOTICE,
		   "moved vouch's records to the schema %s, since %s", to,
		   to_former ? "a node runs release 0.4.0 or earlier"
			     : "no node runs release 0.4.0 or earlier");
	return VOUCH_OK;
}

static enum vouch_answer knows_schema(const struct vouch_config *config,
				      const struct vouch_member *member,
				      struct vouch_deadline deadline)
{
	VOUCH_PG_RESULT(result);

	if (strcmp(member->name, config->node) == 0)
		member = NULL;
	else if (!vouch__pg_listens(config, member,
				    vouch__deadline_within(deadline, TAKEN_MS),
				    deadline))
		return VOUCH_UNKNOWN;
	return vouch__pg_ask(config, member, knows_sql, deadline, &result,
			     VOUCH_IGNORED) == VOUCH_OK
		       ? vouch__pg_value_answer(result, 0, 0)
		       : VOUCH_UNKNOWN;
}

enum vouch_error_code vouch__pg_schema_place(const struct vouch_config *config,
					     PGconn *connection,
					     const struct vouch_member *one,
					     struct vouch_deadline deadline,
					     struct vouch_error *error)
{
	int is_former, all_know = 1, one_lacks = 0;

	VOUCH_TRY(vouch__pg_is_former(connection, deadline, &is_former, error));
	/* Without a cluster manager, no periodic call follows. */
	if (is_former && strcmp(config->manager, "none") == 0)
		one = NULL;
	if ((one && is_former) || vouch__pg_is_substitute(config, connection))
		return VOUCH_OK;
	VOUCH_EACH (member, one ?: config->members,
		    one ? 1 : config->member_count) {
		const enum vouch_answer knows =
			knows_schema(config, member, deadline);

		all_know &= knows == VOUCH_YES;
		one_lacks |= knows == VOUCH_NO;
	}
	if (is_former ? !all_know ||
				vouch__pg_select_answer(connection,
							may_leave_sql, deadline,
							error) != VOUCH_YES ||
				vouch__pg_spare_objects(config, connection, 0,
							deadline)
		      : !one_lacks)
		return VOUCH_OK;
	if (move(config, connection, !is_former, deadline, error) == VOUCH_OK)
		return VOUCH_OK;
	(void)vouch__error_prefix(
		error, "could not move vouch's records to the schema %s",
		name_of(!is_former));
	if (!is_former)
		return error->code;
	vouch__log(LOG_WARNING, "%s", error->text);
	return vouch__pg_command(connection, "ROLLBACK", deadline, error);
}
