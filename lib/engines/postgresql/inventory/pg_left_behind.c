/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * A standby has the catalogs of unlogged tables, but not their files. It asks
 * the primary for the size of each table. vouch's role can learn that in the
 * configured database, and in others only if it has the privileges of
 * pg_rewind.
 */
#include "engines/postgresql/inventory/collectors.h"
#include "engines/postgresql/replication/replication.h"

struct listing {
	const struct vouch_handover *handover;
	PGconn *primary; /* NULL: it does not answer */
	struct vouch_inventory *left;
};

/* clang-format off */
static const char relations_sql[] =
	"SELECT current_database() || '/' || format('%I.%I', nspname, relname),"
	" CASE WHEN relkind = 'r' THEN 'table' WHEN EXISTS (SELECT FROM pg_depend"
	"  JOIN pg_class t ON t.oid = refobjid WHERE objid = c.oid"
	"  AND classid = 'pg_class'::regclass AND refclassid = classid"
	"  AND t.relpersistence = 'u') THEN 'column sequence' ELSE 'sequence' END,"
	" pg_relation_filepath(c.oid), c.oid"
	" FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace"
	" WHERE " VOUCH_IS_UNLOGGED " ORDER BY 1";

/* Only the init fork of a table is empty. */
static const char databases_sql[] =
	"WITH places AS (SELECT 'base' AS place UNION ALL"
	"  SELECT concat_ws('/', 'pg_tblspc', s, v)"
	"  FROM pg_ls_dir('pg_tblspc', true, false) s,"
	"   pg_ls_dir('pg_tblspc/' || s, true, false) v WHERE starts_with(v,"
	"   'PG_' || current_setting('server_version_num')::int / 10000 || '_')),"
	" inits AS MATERIALIZED (SELECT datname, concat_ws('/', place, oid, f) AS f"
	"  FROM pg_database, places, pg_ls_dir(place || '/' || oid, true, false) f"
	"  WHERE f ~ '^[0-9]+_init$')"
	" SELECT DISTINCT datname, CASE WHEN NOT pg_is_in_recovery()"
	"  THEN 'has data' END FROM inits WHERE (pg_stat_file(f, true)).size = 0"
	" AND (pg_is_in_recovery() OR (pg_stat_file(left(f, -5), true)).size > 0)"
	" ORDER BY 1";

/* A copy of a failover slot is of use once it is no longer temporary. Before
 * version 16, a standby's logical slot is dropped. */
enum { NAME, TYPE, IS_FORMER, DECODES, CONFIRMED };
static const char slots_sql[] =
	"SELECT slot_name, slot_type, " VOUCH_PG_IS_FORMER_SLOT ","
	" concat_ws(' ', datoid, plugin), confirmed_flush_lsn - '0/0'"
	" FROM pg_replication_slots WHERE NOT temporary"
	" AND wal_status IS DISTINCT FROM 'lost'"
	" AND NOT " VOUCH_PG_IS_OWN_SLOT
	" AND (slot_type = 'physical' OR NOT pg_is_in_recovery()"
	"  OR current_setting('server_version_num')::int >= 160000"
	"  OR " VOUCH_PG_SYNCHRONIZES_BY_EXTENSION ")"
	" AND slot_name <> 'pg_conflict_detection' ORDER BY 1";
/* clang-format on */

/* Returns NULL after any failure. */
static PGresult *ask(const struct listing *it, PGconn *connection,
		     const char *sql)
{
	PGresult *result = NULL;

	return connection && vouch__pg_select(connection, sql,
					      it->handover->deadline, &result,
					      VOUCH_IGNORED) == VOUCH_OK
		       ? result
		       : NULL;
}

/* An unreachable primary must leave time to read this node's catalogs. */
static PGconn *member_connect(const struct listing *it,
			      const struct vouch_member *member)
{
	const struct vouch_deadline deadline = vouch__deadline_in(
		vouch__deadline_left_ms(it->handover->deadline) / 5);
	PGconn *connection = NULL;

	return member && vouch__pg_connect_member(it->handover->config, member,
						  deadline, &connection,
						  VOUCH_IGNORED) == VOUCH_OK
		       ? connection
		       : NULL;
}

/* Returns "has data", "empty", or "" if the primary does not report it. */
static const char *table_state(const struct listing *it, const char *database,
			       const char *path, const char *oid)
{
	char sql[256];
	enum vouch_answer has_data = VOUCH_UNKNOWN;
	VOUCH_PG_RESULT(result);
	const int length =
		strcmp(database, it->handover->config->database) == 0
			? snprintf(sql, sizeof(sql),
				   "SELECT CASE WHEN "
				   "set_config('lock_timeout', '500', true) <> "
				   "'' THEN pg_relation_size(%s) > 0 END",
				   oid)
			: snprintf(sql, sizeof(sql),
				   "SELECT (pg_stat_file('%s', true)).size > 0",
				   path);

	if (!strpbrk(path, "'\\") && length < (int)sizeof(sql))
		result = ask(it, it->primary, sql);
	if (result)
		has_data = vouch__pg_value_answer(result, 0, 0);
	return has_data == VOUCH_YES  ? "has data"
	       : has_data == VOUCH_NO ? "empty"
				      : "";
}

static int has_unlogged(const struct vouch_inventory *inventory,
			const char *database)
{
	const size_t length = strlen(database);

	VOUCH_EACH_ITEM (item, inventory, VOUCH_ITEM_UNLOGGED)
		if (strncmp(item->name, database, length) == 0 &&
		    item->name[length] == '/')
			return 1;
	return 0;
}

/* Returns false if the database cannot be read. */
static int relations_list(const struct listing *it, const char *database)
{
	const struct vouch_handover *handover = it->handover;
	VOUCH_PG_CONNECTION(connection);
	VOUCH_PG_RESULT(result);

	if (vouch__pg_connect_database(handover->config, database,
				       handover->deadline, &connection,
				       VOUCH_IGNORED) == VOUCH_OK)
		result = ask(it, connection, relations_sql);
	for (int row = 0; result && row < PQntuples(result); row++) {
		const char *name = PQgetvalue(result, row, 0);
		const char *kind = PQgetvalue(result, row, 1);
		const struct vouch_item *item = vouch__inventory_find(
			handover->local, VOUCH_ITEM_UNLOGGED, name);
		const char *state = item ? item->value : "";

		if (state[0] == '\0' && strcmp(kind, "table") == 0)
			state = table_state(it, database,
					    PQgetvalue(result, row, 2),
					    PQgetvalue(result, row, 3));
		if (strcmp(state, "empty") != 0)
			vouch__inventory_add(it->left, VOUCH_ITEM_UNLOGGED,
					     name, state, kind);
	}
	return result != NULL;
}

/* Any node has the init forks, and the local superuser may list them. */
static PGresult *databases_ask(const struct listing *it)
{
	PGconn *local = NULL;
	PGresult *result = NULL;

	if (vouch__pg_connect_local(it->handover->config,
				    it->handover->deadline, &local, NULL,
				    VOUCH_IGNORED) == VOUCH_OK)
		result = ask(it, local, databases_sql);
	PQfinish(local);
	return result ? result : ask(it, it->primary, databases_sql);
}

static void unlogged_list(const struct listing *it)
{
	const struct vouch_inventory *local = it->handover->local;
	VOUCH_INVENTORY(read);
	VOUCH_PG_RESULT(result);
	int is_complete = local->is_listed[VOUCH_ITEM_UNLOGGED];

	VOUCH_EACH_ITEM (item, local, VOUCH_ITEM_DATABASE) {
		if (local->is_listed[VOUCH_ITEM_UNLOGGED] &&
		    !vouch__inventory_find(local, VOUCH_ITEM_UNREAD,
					   item->name) &&
		    (!has_unlogged(local, item->name) ||
		     relations_list(it, item->name)))
			vouch__inventory_add(&read, VOUCH_ITEM_DATABASE,
					     item->name, NULL, NULL);
		else
			is_complete = 0;
	}
	if (!is_complete)
		result = databases_ask(it);
	for (int row = 0; result && row < PQntuples(result); row++)
		if (!vouch__inventory_find(&read, VOUCH_ITEM_DATABASE,
					   PQgetvalue(result, row, 0)))
			vouch__inventory_add(it->left, VOUCH_ITEM_DATABASE,
					     PQgetvalue(result, row, 0),
					     PQgetvalue(result, row, 1), NULL);
	it->left->is_listed[VOUCH_ITEM_UNLOGGED] = is_complete || result;
}

/* A logical slot of the same name replaces the primary's only if it decodes the
 * same changes, and skips none of them. */
static int has_slot(const PGresult *slots, const PGresult *primary, int at)
{
	uint64_t needed = 0, confirmed = 0;

	(void)vouch__pg_value_u64(primary, at, CONFIRMED, &needed);
	for (int row = 0; slots && row < PQntuples(slots); row++) {
		if (strcmp(PQgetvalue(slots, row, NAME),
			   PQgetvalue(primary, at, NAME)) != 0)
			continue;
		(void)vouch__pg_value_u64(slots, row, CONFIRMED, &confirmed);
		return confirmed <= needed &&
		       strcmp(PQgetvalue(slots, row, DECODES),
			      PQgetvalue(primary, at, DECODES)) == 0;
	}
	return 0;
}

static void slots_list(const struct listing *it)
{
	char former[VOUCH_PG_PATTERN_SIZE],
		sql[sizeof(slots_sql) + sizeof(former)];
	VOUCH_PG_CONNECTION(target);
	VOUCH_PG_RESULT(here);
	VOUCH_PG_RESULT(there);

	vouch__pg_former_slots_pattern(it->handover->config, former);
	if (!VOUCH_FITS(sql, slots_sql, former))
		return;
	target = member_connect(it, it->handover->to);
	/* In this order, a synchronized slot is never ahead. */
	there = ask(it, target, sql);
	here = ask(it, it->primary, sql);
	for (int row = 0; here && row < PQntuples(here); row++)
		if (vouch__pg_value_answer(here, row, IS_FORMER) == VOUCH_NO &&
		    !has_slot(there, here, row))
			vouch__inventory_add(it->left, VOUCH_ITEM_SLOT,
					     PQgetvalue(here, row, NAME),
					     PQgetvalue(here, row, TYPE), NULL);
	it->left->is_listed[VOUCH_ITEM_SLOT] = here != NULL;
}

void vouch__left_behind_list(const struct vouch_handover *handover,
			     struct vouch_inventory *left)
{
	struct listing it = { .handover = handover, .left = left };

	it.primary = member_connect(&it, handover->from);
	slots_list(&it);
	unlogged_list(&it);
	PQfinish(it.primary);
}
