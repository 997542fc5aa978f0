/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file takes the inventory. It has the catalog queries, runs the
 * collectors for the server and for each database, and keeps the list of
 * items.
 */
#include "engines/postgresql/admin/setup.h"
#include "engines/postgresql/archive/archive.h"
#include "engines/postgresql/checks/checks.h"
#include "engines/postgresql/inventory/collectors.h"
#include "engines/postgresql/inventory/inventory.h"
#include "engines/postgresql/module/module.h"
#include "engines/postgresql/promotion/promotion.h"
#include "engines/postgresql/server/process.h"

struct query {
	enum vouch_item_kind kind;
	const char *text;
};

/* clang-format off */
#define HERE "current_database() || '/' || "
#define IS_OURS(role) \
	"shobj_description(" role ", 'pg_authid') IS NOT DISTINCT FROM '" \
	VOUCH_PG_ROLE_MARK "'"

static const struct query shared[] = {
	/* The last three names are derived from the data directory's place. */
	{ VOUCH_ITEM_SETTING,
	  "SELECT name, " VOUCH_PG_WITHOUT_MODULE("current_setting(name)") ","
	  " coalesce(sourcefile, source) FROM pg_settings"
	  " WHERE " VOUCH_PG_WITHOUT_MODULE("setting") " IS DISTINCT FROM boot_val"
	  " AND source IN ('configuration file', 'command line',"
	  "  'environment variable') AND name NOT LIKE 'vouch.%'"
	  " AND NOT " VOUCH_PG_IS_AGENTS_COMMAND
	  " AND (name <> 'wal_recycle' OR EXISTS (SELECT FROM pg_file_settings"
	  "  f WHERE f.name = 'wal_recycle' AND f.setting <> " VOUCH_PG_NO_RECYCLING "))"
	  " AND name NOT IN ('max_stack_depth', 'config_file', 'data_directory',"
	  "  'external_pid_file') ORDER BY 1" },
	{ VOUCH_ITEM_FILE_SETTING,
	  "SELECT DISTINCT ON (1) lower(name), setting, sourcefile"
	  " FROM pg_file_settings WHERE name IS NOT NULL"
	  " AND (name, setting) <> ('wal_recycle', " VOUCH_PG_NO_RECYCLING ")"
	  " AND sourcefile <> current_setting('data_directory') || '/vouch.conf'"
	  " ORDER BY 1, seqno DESC" },
	{ VOUCH_ITEM_ROLE_SETTING,
	  "SELECT concat_ws('/', coalesce(datname, '*'), coalesce(rolname, '*'),"
	  "  split_part(entry, '=', 1)), translate(substr(entry,"
	  /* A dump and restore changes the spacing and quoting in a list of
	   * names. */
	  "  strpos(entry, '=') + 1), CASE WHEN entry ~"
	  "  '^(search_path|temp_tablespaces|[a-z]+_preload_libraries)='"
	  "  THEN ' \"' ELSE '' END, '')"
	  " FROM pg_db_role_setting CROSS JOIN unnest(setconfig) entry"
	  " LEFT JOIN pg_database d ON d.oid = setdatabase"
	  " LEFT JOIN pg_roles r ON r.oid = setrole"
	  " WHERE split_part(entry, '=', 1) <> '" VOUCH_PG_SPARE_NAME "'"
	  " AND NOT " IS_OURS("setrole") " ORDER BY 1" },
	/* The options are left out: they may have an LDAP password. */
	{ VOUCH_ITEM_AUTH_RULE,
	  "SELECT DISTINCT concat_ws(' ', type, array_to_string(database, ','),"
	  "  array_to_string(user_name, ','), address, netmask, auth_method)"
	  " FROM pg_hba_file_rules WHERE error IS NULL AND NOT user_name <@"
	  "  (ARRAY(SELECT rolname::text FROM pg_roles WHERE " IS_OURS("oid") ")"
	  "   || '" VOUCH_PG_JOIN_ROLE "'::text) ORDER BY 1" },
	{ VOUCH_ITEM_TABLESPACE,
	  "SELECT spcname, pg_tablespace_location(oid) FROM pg_tablespace"
	  " WHERE oid >= 16384 ORDER BY 1" },
	{ VOUCH_ITEM_DATABASE,
	  "SELECT datname, concat_ws(', ', 'owner ' || pg_get_userbyid(datdba),"
	  "  pg_encoding_to_char(encoding), datcollate, datctype,"
	  "  CASE WHEN NOT datallowconn THEN 'no connections' END)"
	  " FROM pg_database WHERE datconnlimit <> -2 ORDER BY 1" },
	{ VOUCH_ITEM_SLOT,
	  "SELECT slot_name, concat_ws(' ', slot_type, plugin, database,"
	  "  CASE WHEN wal_status = 'lost' THEN 'lost' END),"
	  " CASE WHEN active THEN 'active' ELSE 'inactive' END,"
	  " greatest(0, CASE WHEN pg_is_in_recovery()"
	  "  THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_lsn() END"
	  "  - restart_lsn)"
	  " FROM pg_replication_slots WHERE NOT temporary"
	  " AND NOT (slot_type = 'physical' AND starts_with(slot_name, 'vouch_'))"
	  " AND slot_name <> 'pg_conflict_detection' ORDER BY 1" },
	{ VOUCH_ITEM_ORIGIN,
	  "SELECT roname FROM pg_replication_origin"
	  " WHERE roname !~ '^pg_[0-9]+(_[0-9]+)?$' ORDER BY 1" },
	{ VOUCH_ITEM_PREPARED,
	  "SELECT gid, database FROM pg_prepared_xacts ORDER BY 1" },
	{ VOUCH_ITEM_REPLICATION_ROLE,
	  "SELECT rolname FROM pg_roles WHERE rolreplication"
	  " AND NOT " IS_OURS("oid") " ORDER BY 1" },
	{ VOUCH_ITEM_ASYNC_WRITER, vouch__pg_shared_writers },
};

/* Members are left out later: the contract takes care of them. */
static const char synchronous_clients[] =
	"SELECT DISTINCT application_name, CASE WHEN replay_lsn IS NOT NULL"
	" THEN host(client_addr) END FROM pg_stat_replication"
	" WHERE sync_state <> 'async' ORDER BY 1";

static const struct query of_database[] = {
	{ VOUCH_ITEM_EXTENSION,
	  "SELECT " HERE "extname, extversion FROM pg_extension ORDER BY 1" },
	{ VOUCH_ITEM_PUBLICATION,
	  "SELECT " HERE "pubname, concat_ws(', ', CASE WHEN puballtables"
	  "  THEN 'all tables' ELSE (SELECT count(*) FROM pg_publication_rel"
	  "   WHERE prpubid = p.oid) || ' tables' END,"
	  "  CASE WHEN pubinsert THEN 'insert' END,"
	  "  CASE WHEN pubupdate THEN 'update' END,"
	  "  CASE WHEN pubdelete THEN 'delete' END,"
	  "  CASE WHEN pubtruncate THEN 'truncate' END)"
	  " FROM pg_publication p ORDER BY 1" },
	{ VOUCH_ITEM_SUBSCRIPTION,
	  "SELECT " HERE "subname, format('%s, %s tables',"
	  "  CASE WHEN subenabled THEN 'enabled' ELSE 'disabled' END,"
	  "  (SELECT count(*) FROM pg_subscription_rel WHERE srsubid = s.oid)),"
	  " subslotname FROM pg_subscription s JOIN pg_database d"
	  " ON d.oid = subdbid WHERE datname = current_database() ORDER BY 1" },
	/* pg_relation_size() would wait for a lock; pg_stat_file() takes none. A
	 * sequence always has a page, and is at its start if it has no value. */
	{ VOUCH_ITEM_UNLOGGED,
	  "SELECT " HERE "format('%I.%I', nspname, relname),"
	  " CASE WHEN pg_is_in_recovery() THEN ''"
	  "  WHEN relkind = 'S' AND pg_sequence_last_value(c.oid) IS NULL"
	  "   THEN 'empty' WHEN size > 0 THEN 'has data' ELSE 'empty' END,"
	  " relfilenode, size"
	  " FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace,"
	  " pg_stat_file(pg_relation_filepath(c.oid), true)"
	  " WHERE " VOUCH_IS_UNLOGGED " ORDER BY 1" },
	{ VOUCH_ITEM_ASYNC_WRITER, vouch__pg_database_writers },
};
/* clang-format on */

static enum vouch_error_code queries_run(struct vouch_collection *collection,
					 const struct query *queries,
					 size_t count)
{
	VOUCH_EACH (query, queries, count)
		VOUCH_TRY(
			vouch__list_rows(collection, query->kind, query->text));
	return VOUCH_OK;
}

/* A member streams under its name, or under its name, a slash and a suffix. */
static int is_member(const struct vouch_config *config, const char *client)
{
	const size_t length = strcspn(client, "/");

	for (uint32_t i = 0; i < config->member_count; i++)
		if (strlen(config->members[i].name) == length &&
		    strncasecmp(config->members[i].name, client, length) == 0)
			return 1;
	return 0;
}

static enum vouch_error_code clients_collect(struct vouch_collection *it)
{
	VOUCH_PG_RESULT(result);

	VOUCH_TRY(vouch__pg_select(it->connection, synchronous_clients,
				   it->deadline, &result, it->error));
	for (int row = 0; row < PQntuples(result); row++)
		if (!is_member(it->config, PQgetvalue(result, row, 0)))
			vouch__inventory_add(it->inventory,
					     VOUCH_ITEM_SYNC_CLIENT,
					     PQgetvalue(result, row, 0), NULL,
					     PQgetvalue(result, row, 1));
	it->inventory->is_listed[VOUCH_ITEM_SYNC_CLIENT] = 1;
	return VOUCH_OK;
}

enum vouch_error_code
vouch__list_shared_catalogs(struct vouch_collection *collection)
{
	const char *standby =
		PQparameterStatus(collection->connection, "in_hot_standby");
	const enum vouch_error_code code =
		queries_run(collection, shared, VOUCH_COUNT(shared));

	collection->inventory->is_standby =
		!standby || strcmp(standby, "off") != 0;
	return code == VOUCH_OK ? clients_collect(collection) : code;
}

enum vouch_error_code
vouch__list_database_catalogs(struct vouch_collection *collection)
{
	return queries_run(collection, of_database, VOUCH_COUNT(of_database));
}

/* --- Running the collectors --- */

/* Runs the collectors: once for the server, and once for each database. */

enum { DATABASE_MS = 20000 };
enum { NAME, VALUE, DETAIL, BYTES };

static const char *column(const PGresult *result, int row, int number)
{
	return number < PQnfields(result) ? PQgetvalue(result, row, number)
					  : "";
}

enum vouch_error_code vouch__list_rows(struct vouch_collection *collection,
				       enum vouch_item_kind kind,
				       const char *query)
{
	VOUCH_PG_RESULT(result);

	if (vouch__pg_select(collection->connection, query,
			     collection->deadline, &result,
			     collection->error) != VOUCH_OK)
		return vouch__error_prefix(collection->error,
					   "could not list the %s of database "
					   "%s",
					   vouch__item_kind_name(kind),
					   PQdb(collection->connection));
	for (int row = 0; row < PQntuples(result); row++) {
		struct vouch_item *item = vouch__inventory_add(
			collection->inventory, kind, column(result, row, NAME),
			column(result, row, VALUE),
			column(result, row, DETAIL));

		if (item)
			item->bytes =
				strtoull(column(result, row, BYTES), NULL, 10);
	}
	collection->inventory->is_listed[kind] = 1;
	return VOUCH_OK;
}

static void database_collect(struct vouch_collection *server, const char *name)
{
	struct vouch_collection database = *server;
	struct vouch_error error = { 0 };
	enum vouch_error_code code;

	database.error = &error;
	database.deadline =
		vouch__deadline_within(server->deadline, DATABASE_MS);
	code = vouch__pg_connect_database(server->config, name,
					  database.deadline,
					  &database.connection, &error);
	if (code == VOUCH_OK)
		code = vouch__list_database_catalogs(&database);
	if (code != VOUCH_OK)
		vouch__inventory_add(server->inventory, VOUCH_ITEM_UNREAD, name,
				     NULL, error.text);
	PQfinish(database.connection);
}

enum vouch_error_code vouch__inventory_take(const struct vouch_config *config,
					    struct vouch_deadline deadline,
					    struct vouch_inventory *inventory,
					    struct vouch_error *error)
{
	struct vouch_collection server = { config, NULL, deadline, inventory,
					   error };
	VOUCH_PG_CONNECTION(connection);
	VOUCH_PG_RESULT(result);

	vouch__inventory_free(inventory);
	if (vouch__pg_runs(config) != VOUCH_NO) {
		VOUCH_TRY(vouch__pg_connect_local(config, deadline, &connection,
						  NULL, error));
		server.connection = connection;
		VOUCH_TRY(vouch__list_shared_catalogs(&server));
		/* A connection limit of -2 marks a database whose DROP was
		 * interrupted. */
		VOUCH_TRY(vouch__pg_select(
			server.connection,
			"SELECT datname FROM pg_database WHERE datallowconn"
			" AND datconnlimit <> -2 ORDER BY 1",
			server.deadline, &result, server.error));
		for (int row = 0; row < PQntuples(result); row++)
			database_collect(&server, PQgetvalue(result, row, 0));
	}
	VOUCH_TRY(vouch__list_files(&server));
	vouch__managers_find(config, inventory);
	return inventory->is_out_of_memory ? VOUCH_NO_MEMORY(error) : VOUCH_OK;
}

/* --- The list of items --- */

/* The list of items. */

static const struct {
	const char *word, *noun;
} kinds[] = {
#define KIND(code, word, noun) { word, noun },
	VOUCH_ITEM_KINDS(KIND)
#undef KIND
};

const char *vouch__item_kind_name(enum vouch_item_kind kind)
{
	return kinds[kind].word;
}

const char *vouch__item_kind_noun(enum vouch_item_kind kind)
{
	return kinds[kind].noun;
}

static void item_free(struct vouch_item *item)
{
	free(item->name);
	free(item->value);
	free(item->detail);
}

static int room_make(struct vouch_inventory *inventory)
{
	const size_t capacity = 2 * inventory->capacity + 64;
	struct vouch_item *items;

	if (inventory->count < inventory->capacity)
		return 1;
	items = reallocarray(inventory->items, capacity, sizeof(*items));
	if (!items)
		return 0;
	inventory->items = items;
	inventory->capacity = capacity;
	return 1;
}

struct vouch_item *vouch__inventory_add(struct vouch_inventory *inventory,
					enum vouch_item_kind kind,
					const char *name, const char *value,
					const char *detail)
{
	struct vouch_item item = { .kind = kind,
				   .name = strdup(name ? name : ""),
				   .value = strdup(value ? value : ""),
				   .detail = strdup(detail ? detail : "") };

	if (!item.name || !item.value || !item.detail ||
	    !room_make(inventory)) {
		item_free(&item);
		inventory->is_out_of_memory = 1;
		return NULL;
	}
	inventory->items[inventory->count] = item;
	return &inventory->items[inventory->count++];
}

const struct vouch_item *
vouch__inventory_next(const struct vouch_inventory *inventory,
		      enum vouch_item_kind kind, const struct vouch_item *after)
{
	for (size_t i = after ? (size_t)(after - inventory->items) + 1 : 0;
	     i < inventory->count; i++)
		if (inventory->items[i].kind == kind)
			return &inventory->items[i];
	return NULL;
}

const struct vouch_item *
vouch__inventory_find(const struct vouch_inventory *inventory,
		      enum vouch_item_kind kind, const char *name)
{
	VOUCH_EACH_ITEM (item, inventory, kind)
		if (strcmp(item->name, name) == 0)
			return item;
	return NULL;
}

void vouch__inventory_free(struct vouch_inventory *inventory)
{
	for (size_t i = 0; i < inventory->count; i++)
		item_free(&inventory->items[i]);
	free(inventory->items);
	memset(inventory, 0, sizeof(*inventory));
}

enum vouch_error_code vouch__inventory_query(
	const struct vouch_config *config, const struct vouch_member *member,
	const char *database, enum vouch_item_kind kind, const char *query,
	struct vouch_deadline deadline, struct vouch_inventory *inventory,
	struct vouch_error *error)
{
	struct vouch_collection rows = { config, NULL, deadline, inventory,
					 error };
	VOUCH_PG_CONNECTION(connection);

	if (strcmp(database, config->database) == 0)
		VOUCH_TRY(vouch__pg_ask_member(config, member, deadline,
					       &connection, error));
	else if (vouch__pg_connect_database(config, database, deadline,
					    &connection, error) != VOUCH_OK)
		return VOUCH_OK;
	rows.connection = connection;
	return vouch__list_rows(&rows, kind, query);
}
