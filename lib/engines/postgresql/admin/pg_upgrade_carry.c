/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file does what pg_upgrade leaves to the administrator: it carries
 * over vouch's records and the state of logical replication, and checks the new
 * cluster. */
#include "engines/postgresql/admin/upgrade.h"
#include "engines/postgresql/inventory/collectors.h"
#include "engines/postgresql/promotion/schema.h"
#include "engines/postgresql/wal/wal.h"

enum { ARCHIVE_MS = 40000, ARCHIVE_GAP = 4 };

/* clang-format off */
#define SUBSCRIPTIONS_HERE \
	" pg_subscription s JOIN pg_database d" \
	" ON d.oid = subdbid AND datname = current_database()"
/* For format(), with the subscription's name. Its OID changes. */
#define NEW_SUBSCRIPTION \
	" FROM pg_subscription s WHERE subname = %L AND subdbid = (SELECT oid" \
	" FROM pg_database WHERE datname = current_database())"

/* Each row is a reason to refuse the upgrade. */
static const char obstacles[] =
	"SELECT format('the prepared transaction %L in database %I cannot be"
	" upgraded. Let its transaction manager finish it, or run in that"
	" database: COMMIT PREPARED %1$L or ROLLBACK PREPARED %1$L', gid, database)"
	" FROM pg_prepared_xacts WHERE database = current_database()"
	" UNION ALL SELECT format('subscription %I in database %I is still in"
	" the initial synchronization of table %s. Wait until srsubstate is"
	" ''r'' in pg_subscription_rel, and run the command again',"
	" subname, datname, srrelid::regclass)"
	" FROM" SUBSCRIPTIONS_HERE " JOIN pg_subscription_rel ON srsubid = s.oid"
	" WHERE srsubstate <> 'r' AND (subenabled OR srsubstate <> 'i') LIMIT 1";

/*
 * pg_upgrade keeps the OIDs of tables. From PostgreSQL 17 on it restores some
 * of this itself, so each statement may find its work done. The catalogs are
 * written directly: older versions have no function for that, and DDL would
 * fire the users' event triggers.
 */
static const char of_database[] =
	"SELECT datname, format('INSERT INTO pg_subscription_rel"
	" (srsubid, srrelid, srsubstate, srsublsn) SELECT s.oid, %s, %L, %L"
	NEW_SUBSCRIPTION " AND NOT EXISTS (SELECT FROM pg_subscription_rel"
	" WHERE srsubid = s.oid AND srrelid = %1$s)',"
	" srrelid, srsubstate, srsublsn, subname)"
	" FROM" SUBSCRIPTIONS_HERE " JOIN pg_subscription_rel ON srsubid = s.oid"

	" UNION ALL SELECT datname, format('SELECT pg_replication_origin_advance("
	"(SELECT ''pg_'' || s.oid" NEW_SUBSCRIPTION "), %L)', subname, remote_lsn)"
	" FROM" SUBSCRIPTIONS_HERE " JOIN pg_replication_origin_status"
	" ON external_id = 'pg_' || s.oid WHERE remote_lsn > '0/0'"

	" UNION ALL SELECT datname, format('UPDATE pg_subscription"
	" SET subenabled = true WHERE oid = (SELECT s.oid" NEW_SUBSCRIPTION ")',"
	" subname) FROM" SUBSCRIPTIONS_HERE " WHERE subenabled";

#define UNLESS_SLOT \
	" WHERE NOT EXISTS (SELECT FROM pg_replication_slots WHERE slot_name = %1$L)"

static const char of_cluster[] =
	"SELECT current_database(), format('SELECT pg_replication_origin_create(%L)"
	" WHERE pg_replication_origin_oid(%1$L) IS NULL', roname)"
	" || CASE WHEN remote_lsn > '0/0' THEN format("
	"'; SELECT pg_replication_origin_advance(%L, %L)', roname, remote_lsn)"
	" ELSE '' END FROM pg_replication_origin"
	" LEFT JOIN pg_replication_origin_status ON local_id = roident"
	" WHERE roname !~ '^pg_[0-9]+(_[0-9]+)?$'"

	" UNION ALL SELECT coalesce(database, current_database()),"
	" CASE slot_type WHEN 'logical' THEN format("
	"'SELECT pg_create_logical_replication_slot(%L, %L, false, %L)"
	UNLESS_SLOT "', slot_name, plugin, two_phase) ELSE format("
	"'SELECT pg_create_physical_replication_slot(%L, %L)"
	UNLESS_SLOT "', slot_name, restart_lsn IS NOT NULL) END"
	VOUCH_PG_FROM_CARRIED_SLOTS

	/* pg_dumpall omits the settings of ALTER ROLE ALL and of template0. */
	" UNION ALL SELECT current_database(), format('INSERT INTO"
	" pg_db_role_setting SELECT coalesce((SELECT oid FROM pg_database"
	" WHERE datname = %L), 0), coalesce((SELECT oid FROM pg_roles"
	" WHERE rolname = %L), 0), %L WHERE NOT EXISTS (SELECT"
	" FROM pg_db_role_setting s LEFT JOIN pg_database d ON d.oid = setdatabase"
	" LEFT JOIN pg_roles r ON r.oid = setrole WHERE (datname, rolname)"
	" IS NOT DISTINCT FROM (%1$L, %2$L))',"
	" datname, rolname, setconfig) FROM pg_db_role_setting"
	" LEFT JOIN pg_database d ON d.oid = setdatabase"
	" LEFT JOIN pg_roles r ON r.oid = setrole"
	" WHERE (setdatabase, setrole) = (0, 0) OR datname = 'template0'";

/*
 * The functions are temporary and the transaction is rolled back, so it does
 * not matter whether a database has the extension, or in which version. The
 * catalogs and their indexes use built-in functions only.
 */
static const char amcheck[] =
	"BEGIN; UPDATE pg_event_trigger SET evtenabled = 'D';"
	" CREATE FUNCTION pg_temp.heap(regclass, boolean, boolean, text, bigint,"
	"  bigint, OUT blkno bigint, OUT offnum integer, OUT attnum integer,"
	"  OUT msg text) RETURNS SETOF record"
	"  AS '$libdir/amcheck', 'verify_heapam' LANGUAGE C;"
	" CREATE FUNCTION pg_temp.btree(regclass, boolean) RETURNS void"
	"  AS '$libdir/amcheck', 'bt_index_check' LANGUAGE C STRICT";
static const char heaps[] =
	"SELECT format('%s, block %s: %s', c.oid::regclass, blkno, msg)"
	" FROM (SELECT oid FROM pg_class WHERE oid < 16384"
	"  AND relkind IN ('r', 't') OFFSET 0) c,"
	" pg_temp.heap(c.oid, true, true, 'none', NULL, NULL) LIMIT 1";
static const char indexes[] =
	"SELECT count(pg_temp.btree(c.oid, true)) FROM pg_class c"
	" JOIN pg_am a ON a.oid = relam"
	" WHERE c.oid < 16384 AND relkind = 'i' AND amname = 'btree'";
/* clang-format on */

struct visit {
	struct vouch_deadline deadline;
	struct vouch_error *error;
	struct vouch_inventory *carry;
	const char *each, *last; /* the queries that fill `carry` */
};

typedef enum vouch_error_code visitor(PGconn *, const struct visit *);

static enum vouch_error_code ask(PGconn *connection, const char *sql,
				 const struct visit *it, PGresult **result)
{
	return vouch__pg_select(connection, sql, it->deadline, result,
				it->error);
}

/* Calls `each` for every database, and then `last`, which may be NULL. */
static enum vouch_error_code databases_visit(const struct vouch_config *config,
					     visitor *each, visitor *last,
					     const struct visit *it)
{
	VOUCH_PG_CONNECTION(server);
	VOUCH_PG_RESULT(names);

	VOUCH_TRY(vouch__pg_connect_local(config, it->deadline, &server, NULL,
					  it->error));
	VOUCH_TRY(ask(server,
		      "SELECT datname FROM pg_database WHERE datallowconn"
		      " AND datconnlimit <> -2 ORDER BY 1",
		      it, &names));
	for (int i = 0; i < PQntuples(names); i++) {
		VOUCH_PG_CONNECTION(database);

		VOUCH_TRY(vouch__pg_connect_database(
			config, PQgetvalue(names, i, 0), it->deadline,
			&database, it->error));
		VOUCH_TRY(each(database, it));
	}
	return last ? last(server, it) : VOUCH_OK;
}

/* Fails with the text of the first row, if the query returns one. */
static enum vouch_error_code none_expect(PGconn *connection, const char *sql,
					 const struct visit *it)
{
	VOUCH_PG_RESULT(result);

	VOUCH_TRY(ask(connection, sql, it, &result));
	if (PQntuples(result) > 0)
		return vouch__error_set(it->error, VOUCH_E_STATE, "%s",
					PQgetvalue(result, 0, 0));
	return VOUCH_OK;
}

static enum vouch_error_code obstacles_find(PGconn *connection,
					    const struct visit *it)
{
	return none_expect(connection, obstacles, it);
}

enum vouch_error_code vouch__pg_carry_check(const struct vouch_config *config,
					    struct vouch_deadline deadline,
					    struct vouch_error *error)
{
	const struct visit it = { .deadline = deadline, .error = error };

	return databases_visit(config, obstacles_find, NULL, &it);
}

static enum vouch_error_code rows_add(PGconn *connection, const char *sql,
				      const struct visit *it)
{
	struct vouch_collection rows = { NULL, connection, it->deadline,
					 it->carry, it->error };

	VOUCH_TRY(vouch__list_rows(&rows, VOUCH_ITEM_SETTING, sql));
	return it->carry->is_out_of_memory ? VOUCH_NO_MEMORY(it->error)
					   : VOUCH_OK;
}

static enum vouch_error_code database_read(PGconn *connection,
					   const struct visit *it)
{
	return rows_add(connection, it->each, it);
}

static enum vouch_error_code cluster_read(PGconn *connection,
					  const struct visit *it)
{
	return rows_add(connection, it->last, it);
}

enum vouch_error_code vouch__pg_carry_read(const struct vouch_config *config,
					   struct vouch_deadline deadline,
					   struct vouch_inventory *carry,
					   struct vouch_error *error)
{
	VOUCH_PG_CONNECTION(connection);

	VOUCH_TRY(vouch__pg_carry_query(config, of_database, of_cluster,
					deadline, carry, error));
	VOUCH_TRY(vouch__pg_connect_local(config, deadline, &connection, NULL,
					  error));
	if (vouch__pg_tables_check(connection, deadline, VOUCH_IGNORED) !=
	    VOUCH_OK)
		return VOUCH_OK;
	return vouch__list_rows(&(struct vouch_collection){ NULL, connection,
							    deadline, carry,
							    error },
				VOUCH_ITEM_DATABASE, vouch__pg_export_sql);
}

enum vouch_error_code vouch__pg_carry_query(const struct vouch_config *config,
					    const char *each, const char *last,
					    struct vouch_deadline deadline,
					    struct vouch_inventory *carry,
					    struct vouch_error *error)
{
	const struct visit it = { deadline, error, carry, each, last };

	return databases_visit(config, database_read, cluster_read, &it);
}

enum vouch_error_code vouch__pg_carry_write(const struct vouch_config *config,
					    struct vouch_deadline deadline,
					    const struct vouch_inventory *carry,
					    struct vouch_error *error)
{
	VOUCH_PG_CONNECTION(connection);
	enum vouch_error_code code = VOUCH_OK;

	VOUCH_EACH (item, carry->items, carry->count) {
		if (!connection || strcmp(PQdb(connection), item->name) != 0) {
			PQfinish(connection);
			code = vouch__pg_connect_database(config, item->name,
							  deadline, &connection,
							  error);
		}
		if (code == VOUCH_OK && item->kind == VOUCH_ITEM_DATABASE) {
			if (vouch__pg_tables_import(connection, item->value,
						    deadline,
						    error) != VOUCH_OK)
				return vouch__error_prefix(
					error, "could not copy vouch's records "
					       "to the new cluster");
			vouch__pg_rights_renew(config, deadline);
		} else if (code != VOUCH_OK ||
			   vouch__pg_command(connection, item->value, deadline,
					     error) != VOUCH_OK) {
			return vouch__error_prefix(
				error, "could not restore subscriptions and "
				       "replication slots in the new cluster");
		}
	}
	return VOUCH_OK;
}

/* Closing the connection rolls the transaction back. */
static enum vouch_error_code database_amcheck(PGconn *connection,
					      const struct visit *it)
{
	if (vouch__pg_command(connection, amcheck, it->deadline, it->error) ==
		    VOUCH_OK &&
	    none_expect(connection, heaps, it) == VOUCH_OK &&
	    vouch__pg_command(connection, indexes, it->deadline, it->error) ==
		    VOUCH_OK)
		return VOUCH_OK;
	return vouch__error_prefix(
		it->error,
		"the check by amcheck failed in database %s of the new cluster",
		PQdb(connection));
}

enum vouch_error_code
vouch__pg_catalogs_amcheck(const struct vouch_config *config,
			   struct vouch_deadline deadline,
			   struct vouch_error *error)
{
	const struct visit it = { .deadline = deadline, .error = error };

	return databases_visit(config, database_amcheck, NULL, &it);
}

/* An archive may have gaps between its timelines. */
enum vouch_error_code
vouch__pg_archived_timeline(const struct vouch_config *config,
			    struct vouch_deadline deadline, uint32_t *timeline,
			    struct vouch_error *error)
{
	static const char sql[] =
		"SELECT ('x' || left(pg_walfile_name(pg_current_wal_lsn()), "
		"8))::bit(32)::bigint, " VOUCH_PG_NEXT_RESTORE_COMMAND
		", last_archived_wal FROM pg_stat_archiver";
	VOUCH_PG_RESULT(result);
	char file[32];

	VOUCH_TRY(vouch__pg_run_once(config, sql, NULL, 0, deadline, &result,
				     error));
	*timeline = (uint32_t)strtoul(PQgetvalue(result, 0, 0), NULL, 10);
	/* A command that reports every file as found must not loop for ever. */
	for (uint32_t next = *timeline + 1, last = next + 100;
	     PQgetlength(result, 0, 1) > 0 && next < last &&
	     next <= *timeline + ARCHIVE_GAP;
	     next++) {
		enum vouch_answer has;

		VOUCH_PRINT(file, "%08X.history", next);
		has = vouch__pg_archive_has(config, NULL, file, *timeline,
					    PQgetvalue(result, 0, 2),
					    vouch__deadline_in(ARCHIVE_MS));
		if (has == VOUCH_YES)
			*timeline = next;
		/* A server that has archived nothing may have no archive. */
		else if (has == VOUCH_UNKNOWN && !PQgetisnull(result, 0, 2))
			return vouch__error_set(
				error, VOUCH_E_STATE,
				"could not find an unused timeline, because "
				"restore_command cannot read the WAL archive");
	}
	++*timeline;
	return VOUCH_OK;
}

/* --- Unconfirmed changes in a logical slot --- */

/*
 * Finds out whether a logical slot has unconfirmed changes. The slot's position
 * does not show that: checkpoints and other databases move the end of WAL. So a
 * temporary copy of the slot decodes up to the first change. The copy uses
 * test_decoding, because the options of the slot's own plugin are unknown.
 */

enum { DATABASE, CONFIRMED, IS_AT_END };

static const char position[] =
	"SELECT database, greatest(confirmed_flush_lsn, $2::pg_lsn),"
	" greatest(confirmed_flush_lsn, $2::pg_lsn) >= pg_current_wal_lsn()"
	" FROM pg_replication_slots WHERE slot_name = $1";
static const char copy[] =
	"SELECT pg_replication_slot_advance(slot_name, greatest(lsn, "
	"$2::pg_lsn))"
	" FROM pg_copy_logical_replication_slot($1,"
	" 'upgrade_check_' || pg_backend_pid(), true, 'test_decoding')";
static const char peek[] = "SELECT FROM pg_logical_slot_peek_binary_changes("
			   "'upgrade_check_' || pg_backend_pid(), NULL, 1, "
			   "'skip-empty-xacts', '1')"
			   " LIMIT 1";
/* The end of the session would free the slot only a moment later. */
static const char drop[] =
	"SELECT pg_drop_replication_slot('upgrade_check_' || pg_backend_pid())";

static enum vouch_error_code changes_find(const struct vouch_config *config,
					  const char *database,
					  const char *const values[2],
					  struct vouch_deadline deadline,
					  struct vouch_error *error)
{
	VOUCH_PG_CONNECTION(connection);
	VOUCH_PG_RESULT(result);
	enum vouch_error_code code = vouch__pg_connect_database(
		config, database, deadline, &connection, error);

	if (code == VOUCH_OK)
		code = vouch__pg_execute(connection, copy, values, 2, deadline,
					 error);
	if (code == VOUCH_OK)
		code = vouch__pg_select(connection, peek, deadline, &result,
					error);
	if (code == VOUCH_OK)
		code = vouch__pg_command(connection, drop, deadline, error);
	if (code != VOUCH_OK)
		vouch__error_prefix(error,
				    "could not determine whether the consumer "
				    "of replication slot %s has read every "
				    "change",
				    values[0]);
	else if (PQntuples(result) > 0)
		code = vouch__error_set(
			error, VOUCH_E_CONFLICT,
			"replication slot %s has changes that its consumer has "
			"not confirmed",
			values[0]);
	return code;
}

enum vouch_error_code
vouch__pg_slot_is_consumed(const struct vouch_config *config, const char *slot,
			   const char *known, struct vouch_deadline deadline,
			   char confirmed[VOUCH_NAME_SIZE],
			   struct vouch_error *error)
{
	const char *values[] = { slot, known ? known : "0/0" };
	VOUCH_PG_RESULT(result);

	VOUCH_TRY(vouch__pg_run_once(config, position, values, 2, deadline,
				     &result, error));
	if (PQntuples(result) != 1 ||
	    !vouch__pg_value_text(result, 0, CONFIRMED, confirmed,
				  VOUCH_NAME_SIZE))
		return vouch__error_set(error, VOUCH_E_NOT_FOUND,
					"replication slot %s no longer exists",
					slot);
	values[1] = confirmed;
	if (vouch__pg_value_answer(result, 0, IS_AT_END) == VOUCH_YES)
		return VOUCH_OK;
	return changes_find(config, PQgetvalue(result, 0, DATABASE), values,
			    deadline, error);
}

enum vouch_error_code vouch__pg_slot_finish(const struct vouch_config *config,
					    const char *slot,
					    struct vouch_deadline deadline,
					    struct vouch_error *error)
{
	VOUCH_PG_CONNECTION(connection);
	VOUCH_PG_RESULT(result);

	VOUCH_TRY(vouch__pg_run_once(config, position, VOUCH_LIST(slot, "0/0"),
				     2, deadline, &result, error));
	if (PQntuples(result) != 1)
		return vouch__error_set(error, VOUCH_E_NOT_FOUND,
					"replication slot %s no longer exists",
					slot);
	VOUCH_TRY(vouch__pg_connect_database(config,
					     PQgetvalue(result, 0, DATABASE),
					     deadline, &connection, error));
	return vouch__pg_execute(
		connection,
		"SELECT pg_replication_slot_advance($1, pg_current_wal_lsn())",
		&slot, 1, deadline, error);
}
