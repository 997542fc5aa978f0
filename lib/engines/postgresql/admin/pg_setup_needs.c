/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file checks the configured data directory and its server before vouch
 * setup, and finds what they need to become a member. */
#include "common/file_system.h"
#include "common/os/ping.h"
#include "engines/postgresql/admin/setup.h"
#include "engines/postgresql/client/client.h"
#include "engines/postgresql/datadir/datadir.h"
#include "engines/postgresql/rejoin/rejoin.h"
#include "engines/postgresql/replication/replication.h"
#include "engines/postgresql/server/process.h"
#include "engines/postgresql/server/settings.h"

enum { WAL_KEEP_MB = 1024, KEEP_MIN_MB = 32, PARAMETERS = 6 };

/* clang-format off */
/*
 * $1: the number of members; $2: the names and hosts of the other members;
 * $3: the members' slots; $4: wal_keep_size; $5: the database of vouch's
 * records; $6: the pattern of other tools' slots.
 */
#define WITH \
	"WITH p AS (SELECT $1::int AS members, $2::text[] AS peers," \
	"  $3::text[] AS own_slots, $4::text AS wal_keep, $5::name AS database)," \
	/* Physical standbys that are members, or will be. */ \
	" peer AS (SELECT pid FROM pg_stat_replication, p" \
	"  WHERE (host(client_addr) = ANY (peers)" \
	"   OR split_part(application_name, '/', 1) = ANY (peers))" \
	"  AND replay_lsn IS NOT NULL AND pid NOT IN (SELECT active_pid" \
	"   FROM pg_replication_slots WHERE active AND slot_type = 'logical'))," \
	/* Slots that are not vouch's. A former one served a member under \
	 * another tool, and nothing will advance it. */ \
	" slot AS (SELECT s.*, greatest(0, CASE WHEN pg_is_in_recovery()" \
	"   THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_lsn() END" \
	"   - restart_lsn) AS bytes, slot_type = 'physical' AND CASE WHEN active" \
	"   THEN active_pid IN (TABLE peer) ELSE slot_name ~ $6::text" \
	"    OR slot_name::text IN" \
	"    (SELECT translate(lower(unnest(peers)), '-.', '__')) END AS is_former" \
	"  FROM pg_replication_slots s, p WHERE NOT temporary" \
	"  AND NOT (slot_type = 'physical' AND slot_name::text = ANY (own_slots)))," \
	" need AS (SELECT (SELECT count(*) FROM slot) + members AS slots," \
	"  (SELECT count(*) FROM pg_stat_replication WHERE pid NOT IN (TABLE peer)" \
	"   AND application_name !~ '^vouch' AND state <> 'backup')" \
	"  + (SELECT count(*) FROM slot WHERE NOT active AND NOT is_former" \
	"   AND (slot_type = 'physical' OR NOT pg_is_in_recovery()))" \
	"  + 2 * (members - 1) AS senders FROM p)," \
	/* A setting that is only advisable keeps a value that somebody chose. */ \
	" lacking AS (SELECT name, value, is_urgent, source FROM p, need, LATERAL" \
	"  (VALUES ('listen_addresses', '*', false)," \
	"  ('wal_level', 'replica', true)," \
	"  ('max_wal_senders', (senders + 12)::text, true)," \
	"  ('max_replication_slots', (slots + 10)::text, true)," \
	"  ('wal_keep_size', wal_keep, false)," \
	"  ('wal_log_hints', 'on', false)) w(name, value, is_urgent)" \
	"  JOIN pg_settings USING (name) WHERE CASE name" \
	"  WHEN 'listen_addresses' THEN source = 'command line'" \
	"   OR setting !~ '(^|[ ,])([*]|0[.]0[.]0[.]0)'" \
	"  WHEN 'wal_level' THEN setting = 'minimal'" \
	"  WHEN 'max_wal_senders' THEN setting::int < senders" \
	"  WHEN 'max_replication_slots' THEN setting::int < slots" \
	"  WHEN 'wal_log_hints' THEN source = 'default'" \
	"   AND current_setting('data_checksums') = 'off'" \
	"  ELSE source = 'default' END)," \
	" file AS (SELECT DISTINCT ON (1) lower(name) AS name, setting," \
	"  sourcefile LIKE '%/postgresql.auto.conf' AS is_auto" \
	"  FROM pg_file_settings ORDER BY 1, seqno DESC)," \
	/* pg_settings lacks the arguments that this session overrides, and \
	 * postmaster.opts has short options such as -N without a name. */ \
	" argument AS (SELECT translate(lower(m[1]), '-', '_') AS name," \
	"   m[2] AS value, n FROM regexp_split_to_table(pg_read_file(" \
	"   'postmaster.opts', 0, 1000000, true), '\" \"|\"\\n$| \"(?=-)')" \
	"   WITH ORDINALITY a(word, n)," \
	"   regexp_match(word, '^(?:-c *|--)?([[:alpha:]_][-[:alnum:]_.]*)=(.*)$') m" \
	"   WHERE m IS NOT NULL" \
	"  UNION ALL SELECT lower(name), current_setting(name), 0 FROM pg_settings" \
	"   WHERE source = 'command line')," \
	/* Those that the next start would lose. None of a start by vouch's \
	 * agent is the administrator's. */ \
	" given AS (SELECT * FROM (SELECT DISTINCT ON (name) name, value" \
	"   FROM argument ORDER BY name, n DESC) a LEFT JOIN file USING (name)" \
	"  WHERE setting IS DISTINCT FROM value AND name NOT IN ('port'," \
	"   'hot_standby', 'listen_addresses', 'primary_conninfo'," \
	"   'primary_slot_name', 'config_file', 'data_directory')" \
	"  AND name !~ '^recovery_target'" \
	"  AND NOT EXISTS (SELECT FROM argument WHERE name = 'primary_conninfo'" \
	"   AND starts_with(value, 'service=''vouch''')))," \
	" carried AS (SELECT * FROM given WHERE is_auto IS NOT TRUE)"

static const char needs_question[] = WITH
	"SELECT (SELECT string_agg(format(E'%s = %L\\n', name, value), ''"
	"  ORDER BY name) FROM lacking),"
	" (SELECT string_agg(format(E'%s = ''%s''\\n', name, replace(replace(replace("
	"  value, '\\', '\\\\'), '''', ''''''), E'\\n', '\\n')), '' ORDER BY name)"
	"  FROM carried),"
	" (SELECT string_agg(name, ', ' ORDER BY name) FROM carried),"
	" (SELECT min(name) FROM lacking JOIN file USING (name) WHERE is_auto"
	"  AND setting = current_setting(name) AND setting <> value),"
	" EXISTS (SELECT FROM lacking WHERE is_urgent)";

/* Obstacles come first. */
static const char findings_question[] = WITH
	"SELECT 'closed-database', datname::text, '' FROM pg_database, p"
	"  WHERE datname = database AND NOT datallowconn"
	" UNION ALL SELECT 'slot-name', slot_name, '' FROM pg_replication_slots, p"
	"  WHERE slot_name::text = ANY (own_slots) AND (slot_type = 'logical'"
	"  OR active_pid IN (SELECT pid FROM pg_stat_replication"
	"   WHERE host(client_addr) = ANY (peers) IS NOT TRUE AND state = 'streaming'"
	"   AND pid NOT IN (TABLE peer) AND application_name !~ '^(vouch|pg_baseb)'"
	"   AND replay_lsn IS NULL))"
	" UNION ALL SELECT 'connections', current_setting('max_connections'), ''"
	"  WHERE NOT pg_is_in_recovery() AND (SELECT count(*) FROM pg_stat_activity"
	"   WHERE backend_type = 'client backend' AND application_name <> 'vouch')"
	"  >= (SELECT sum(setting::int * CASE name WHEN 'max_connections' THEN 1"
	"   ELSE -1 END) FROM pg_settings WHERE name IN ('max_connections',"
	"   'superuser_reserved_connections', 'reserved_connections'))"
	" UNION ALL SELECT 'next-start', name, wanted FROM (VALUES"
	"  ('max_prepared_transactions', '0', (SELECT count(*)::text"
	"   FROM pg_prepared_xacts)),"
	"  ('wal_level', 'replica', (SELECT min('logical'::text) FROM slot"
	"   WHERE slot_type = 'logical' AND current_setting('wal_level') = 'logical')),"
	"  ('max_replication_slots', '10', (SELECT count(*)::text FROM slot)))"
	"  v(name, boot, wanted) LEFT JOIN file f USING (name)"
	"  LEFT JOIN carried c USING (name), coalesce(c.value, f.setting, boot) next"
	"  WHERE name NOT IN (SELECT name FROM lacking) AND CASE WHEN name = 'wal_level'"
	"  THEN lower(next) <> wanted WHEN next ~ '^[0-9]{1,9}$'"
	"  THEN next::int < wanted::int END"
	" UNION ALL SELECT 'replaced', name, current_setting(name) FROM lacking"
	"  WHERE source <> 'default' AND current_setting(name) <> value"
	" UNION ALL SELECT 'overruled', name, '' FROM given WHERE is_auto"
	" UNION ALL SELECT 'former-slot', slot_name, pg_size_pretty(bytes) FROM slot"
	"  WHERE is_former"
	" UNION ALL SELECT 'physical-slot', slot_name, '' FROM slot"
	"  WHERE slot_type = 'physical' AND is_former IS NOT TRUE"
	"  AND NOT " VOUCH_PG_IS_OWN_SLOT
	" UNION ALL SELECT 'shared-database', database, '' FROM p"
	"  WHERE database = current_database() AND EXISTS (SELECT FROM pg_class"
	"   WHERE oid >= 16384 AND relkind = 'r' AND relpersistence = 'p')"
	"  AND NOT EXISTS (SELECT FROM pg_namespace WHERE nspname = 'pg_vouch')"
	" UNION ALL SELECT 'logical-slot', slot_name, CASE WHEN to_jsonb(s) ? 'failover'"
	"  THEN 'copyable' ELSE '' END FROM slot s WHERE slot_type = 'logical'"
	"  AND NOT pg_is_in_recovery() AND (to_jsonb(s)->>'failover' = 'true'"
	"  AND current_setting('sync_replication_slots', true) = 'on'"
	"  AND current_setting('hot_standby_feedback') = 'on') IS NOT TRUE"
	" UNION ALL SELECT 'stderr', '', '' WHERE current_setting('log_destination')"
	"  ~* 'stderr' AND current_setting('logging_collector') = 'off'";
/* clang-format on */

enum { LACKING, CARRIED, GIVEN, OVERRULED, URGENT };

/* WAL that vouch has the server keep must not fill a small disk. */
static int fitting_mb(int wanted_mb, uint64_t room_mb)
{
	while ((uint64_t)wanted_mb > room_mb && wanted_mb > KEEP_MIN_MB)
		wanted_mb /= 2;
	return wanted_mb;
}

static char *peers_make(const struct vouch_config *config)
{
	const char *texts[2 * VOUCH_NODES_MAX];
	size_t count = 0;

	for (uint32_t i = 0; i < config->member_count; i++) {
		if (strcmp(config->members[i].name, config->node) == 0)
			continue;
		texts[count++] = config->members[i].name;
		texts[count++] = config->members[i].host;
	}
	return vouch__pg_array(texts, count);
}

static char *slots_make(const struct vouch_config *config)
{
	char names[VOUCH_NODES_MAX][VOUCH_NAME_SIZE];
	const char *texts[VOUCH_NODES_MAX + 1] = { VOUCH_PG_TURN_SLOT };

	for (uint32_t i = 0; i < config->member_count; i++) {
		vouch__pg_slot_name(config, config->members[i].name, names[i]);
		texts[i + 1] = names[i];
	}
	return vouch__pg_array(texts, config->member_count + 1);
}

static enum vouch_error_code ask(const struct vouch_config *config,
				 PGconn *connection, const char *question,
				 struct vouch_deadline deadline,
				 PGresult **result, struct vouch_error *error)
{
	const uint64_t room_mb = vouch__pg_wal_room_mb(config);
	const int keep_mb = fitting_mb(WAL_KEEP_MB, room_mb / 4);
	char count[16], keep[16] = "1GB";
	char former[VOUCH_PG_PATTERN_SIZE];
	VOUCH_OWNED_TEXT(peers) = peers_make(config);
	VOUCH_OWNED_TEXT(slots) = slots_make(config);
	const char *const values[PARAMETERS] = {
		count, peers, slots, keep, config->database, former
	};

	vouch__pg_former_slots_pattern(config, former);
	VOUCH_PRINT(count, "%u", config->member_count);
	if (keep_mb < WAL_KEEP_MB)
		VOUCH_PRINT(keep, "%dMB", keep_mb);
	*result = NULL;
	return peers && slots ? vouch__pg_query(connection, question, values,
						PARAMETERS, deadline, result,
						NULL, error)
			      : VOUCH_NO_MEMORY(error);
}

#define TEXT(column, to) vouch__pg_value_text(result, 0, column, to, sizeof(to))

/* Fills in seen's lacking, carried, given, overruled and needs_restart. */
static enum vouch_error_code needs_query(const struct vouch_config *config,
					 PGconn *connection,
					 struct vouch_deadline deadline,
					 struct vouch_pg_seen *seen)
{
	VOUCH_PG_RESULT(result);

	VOUCH_TRY(ask(config, connection, needs_question, deadline, &result,
		      &seen->silence));
	seen->needs_restart =
		vouch__pg_value_answer(result, 0, URGENT) == VOUCH_YES;
	if (!TEXT(LACKING, seen->lacking) || !TEXT(CARRIED, seen->carried) ||
	    !TEXT(GIVEN, seen->given) || !TEXT(OVERRULED, seen->overruled))
		return vouch__error_set(
			&seen->silence, VOUCH_E_CONFIG,
			"the server's command line has too many settings. Move "
			"them into postgresql.conf");
	return VOUCH_OK;
}

/* clang-format off */
#define SET_BY(source) \
	"(SELECT min(name) FROM pg_settings WHERE (name = 'ssl'" \
	" OR name IN ('ssl_cert_file', 'ssl_key_file') AND $1::bool) AND " source ")"

static const char tls_files_question[] =
	"SELECT current_setting('ssl')::bool, current_setting('ssl_library'),"
	" current_setting('ssl_cert_file'), current_setting('ssl_key_file')";

/* $1: true if vouch's certificate replaces the configured one. */
static const char tls_question[] =
	"SELECT 'ssl = ''on''' || E'\\n' || coalesce((SELECT string_agg(format("
	"  E'%s = ''%s''\\n', name, replace(replace(CASE WHEN place <>"
	"   current_setting('data_directory') || '/' THEN place ELSE '' END || file,"
	"   '\\', '\\\\'), '''', '''''')), '' ORDER BY name)"
	"  FROM (VALUES ('ssl_cert_file', '" VOUCH_PG_CERTIFICATE "'),"
	"   ('ssl_key_file', '" VOUCH_PG_KEY "')) f(name, file),"
	"  regexp_replace(current_setting('config_file'), '[^/]*$', '') place"
	"  WHERE $1::bool), ''), "
	SET_BY("sourcefile LIKE '%/postgresql.auto.conf'") ", "
	SET_BY("source = 'command line'") " IS NOT NULL,"
	" (SELECT min(left(setting, 900) || ' (' || name || ')') FROM pg_settings"
	"  WHERE CASE WHEN name ~ '^ssl_(ca|crl|dh_params)_file$' AND setting <> ''"
	"  THEN (pg_stat_file(setting, true)).size IS NULL END)";
/* clang-format on */

enum { IS_ON, LIBRARY, CERTIFICATE, KEY };
enum { TLS_LINES, TLS_OVERRULED, TLS_URGENT, TLS_UNREADABLE };

/* Adds what the server needs for sslmode=require to the same fields. */
static enum vouch_error_code tls_needs_add(const struct vouch_config *config,
					   PGconn *connection,
					   struct vouch_deadline deadline,
					   struct vouch_pg_seen *seen)
{
	const size_t used = strlen(seen->lacking);
	const char *replaces;
	VOUCH_PG_RESULT(files);
	VOUCH_PG_RESULT(result);

	if (strcmp(config->sslmode, "require") != 0)
		return VOUCH_OK;
	VOUCH_TRY(vouch__pg_select(connection, tls_files_question, deadline,
				   &files, &seen->silence));
	if (vouch__pg_value_answer(files, 0, IS_ON) == VOUCH_YES)
		return VOUCH_OK;
	if (PQgetvalue(files, 0, LIBRARY)[0] == '\0')
		return vouch__error_set(&seen->silence, VOUCH_E_CONFIG,
					"PostgreSQL was built without TLS. To "
					"replicate in clear text, add "
					"sslmode=disable");
	replaces = vouch__pg_certificate_is_usable(
			   config, PQgetvalue(files, 0, CERTIFICATE),
			   PQgetvalue(files, 0, KEY))
			   ? "f"
			   : "t";
	VOUCH_TRY(vouch__pg_query(connection, tls_question, &replaces, 1,
				  deadline, &result, NULL, &seen->silence));
	seen->needs_restart |=
		vouch__pg_value_answer(result, 0, TLS_URGENT) == VOUCH_YES;
	/* Both texts fit, and a null reads as no text. */
	if (seen->overruled[0] == '\0')
		(void)TEXT(TLS_OVERRULED, seen->overruled);
	(void)TEXT(TLS_UNREADABLE, seen->unreadable);
	return vouch__build(seen->lacking + used, sizeof(seen->lacking) - used,
			    &seen->silence, "%s",
			    PQgetvalue(result, 0, TLS_LINES));
}

enum vouch_error_code vouch__pg_findings_list(const struct vouch_config *config,
					      struct vouch_deadline deadline,
					      struct vouch_inventory *found,
					      struct vouch_error *error)
{
	VOUCH_PG_CONNECTION(connection);
	VOUCH_PG_RESULT(result);

	VOUCH_TRY(vouch__pg_connect_local(config, deadline, &connection, NULL,
					  error));
	VOUCH_TRY(ask(config, connection, findings_question, deadline, &result,
		      error));
	for (int i = 0; i < PQntuples(result); i++)
		if (!vouch__inventory_add(
			    found, VOUCH_ITEM_SETTING, PQgetvalue(result, i, 1),
			    PQgetvalue(result, i, 2), PQgetvalue(result, i, 0)))
			return VOUCH_NO_MEMORY(error);
	return VOUCH_OK;
}

enum vouch_error_code vouch__pg_database_make(const struct vouch_config *config,
					      struct vouch_deadline deadline,
					      struct vouch_error *error)
{
	char sql[VOUCH_NAME_SIZE + 64];
	VOUCH_PG_CONNECTION(connection);

	VOUCH_TRY(vouch__pg_connect_local(config, deadline, &connection, NULL,
					  error));
	/* The configuration has no name that needs more than its quotes. */
	VOUCH_PG_JOIN3(sql, "CREATE DATABASE \"", config->database,
		       "\" TEMPLATE template0");
	VOUCH_TRY(vouch__pg_command(
		connection, "SET synchronous_commit = local", deadline, error));
	return vouch__pg_command(connection, sql, deadline, error);
}

/* --- The state of the data directory and its server --- */

/* What the configured directory and its server are, and what they lack. */

/* clang-format off */
#define ROLE(name) \
	"(SELECT shobj_description(oid, 'pg_authid') IS NOT DISTINCT FROM '" \
	VOUCH_PG_ROLE_MARK "' FROM pg_roles WHERE rolname = " name ")"

/* $1: the members' role; $2: the database of vouch's records. */
static const char question[] =
	"SELECT current_setting('data_directory'), pg_is_in_recovery(),"
	" EXISTS (SELECT FROM pg_stat_wal_receiver WHERE status = 'streaming'),"
	" EXISTS (SELECT FROM pg_database WHERE oid >= 16384)"
	"  OR EXISTS (SELECT FROM pg_class WHERE oid >= 16384), "
	ROLE("$1") ", " ROLE("'" VOUCH_PG_JOIN_ROLE "'") ","
	" current_setting('hba_file'), current_setting('config_file'),"
	" (SELECT min(left(place, 900)) FROM ("
	"  SELECT format('line %s of %s', line_number, current_setting('hba_file'))"
	/* While ssl is off, a valid hostssl line has an error too. */
	"  FROM pg_hba_file_rules WHERE error IS NOT NULL AND type IS NULL) e(place)),"
	" (SELECT slot_name FROM pg_stat_wal_receiver WHERE slot_name !~ '^vouch_'),"
	" EXISTS (SELECT FROM pg_authid WHERE rolname = $1"
	"  AND starts_with(rolpassword, 'SCRAM')),"
	" EXISTS (SELECT FROM pg_database WHERE datname = $2),"
	" current_database() = $2 AND " VOUCH_PG_MAY_REWIND("$1");
/* clang-format on */

enum {
	DIRECTORY,
	STANDBY,
	RECEIVES,
	HAS_DATA,
	MEMBER_ROLE,
	JOIN_ROLE,
	HBA_FILE,
	CONFIG_FILE,
	UNREADABLE,
	SLOT,
	HAS_SCRAM,
	HAS_DATABASE,
	MAY_REWIND
};

/* This node connects to its own name, and the others to its outside address. */
static int listens_to_members(const struct vouch_config *config)
{
	const struct vouch_member *self =
		vouch__config_member(config, config->node);
	char port[8], outside[VOUCH_IPS_SIZE] = "";
	const char *const keys[] = {
		"host",	      "port", "user", "dbname", "connect_timeout",
		"gssencmode", NULL
	};
	const char *values[] = {
		self->host, port, config->repl_user, config->database, "30",
		"disable",  NULL
	};

	VOUCH_PRINT(port, "%u", self->port);
	if (PQpingParams(keys, values, 0) == PQPING_NO_RESPONSE)
		return 0;
	if (vouch__addresses_add(self->host, 0, outside) == VOUCH_NO)
		return 1;
	VOUCH_EACH (other, config->members, config->member_count)
		(void)vouch__addresses_add(other->host, 1, outside);
	values[0] = outside[0] ? outside : self->host;
	return PQpingParams(keys, values, 0) != PQPING_NO_RESPONSE;
}

static enum vouch_pg_role role_of(const PGresult *result, int column)
{
	if (PQgetisnull(result, 0, column))
		return VOUCH_PG_ROLE_NONE;
	return vouch__pg_value_answer(result, 0, column) == VOUCH_YES
		       ? VOUCH_PG_ROLE_OURS
		       : VOUCH_PG_ROLE_OTHERS;
}

#define FLAG(column) (vouch__pg_value_answer(result, 0, column) == VOUCH_YES)

static void answer_take(const struct vouch_config *config,
			const PGresult *result, struct vouch_pg_seen *seen)
{
	if (!vouch__path_is_same(PQgetvalue(result, 0, DIRECTORY),
				 config->pgdata)) {
		(void)vouch__error_set(&seen->silence, VOUCH_E_STATE,
				       "the configured port is in use by the "
				       "server of data directory %s",
				       PQgetvalue(result, 0, DIRECTORY));
		return;
	}
	seen->answers = 1;
	seen->is_standby = FLAG(STANDBY);
	seen->receives = FLAG(RECEIVES);
	seen->has_data = FLAG(HAS_DATA);
	seen->role = role_of(result, MEMBER_ROLE);
	seen->has_scram = FLAG(HAS_SCRAM);
	seen->may_rewind = FLAG(MAY_REWIND);
	seen->join_role = role_of(result, JOIN_ROLE);
	seen->lacks_database = !FLAG(HAS_DATABASE);
	seen->needs_restart |= !listens_to_members(config);
	(void)TEXT(HBA_FILE, seen->hba_file);
	(void)TEXT(CONFIG_FILE, seen->config_file);
	if (seen->unreadable[0] == '\0')
		(void)TEXT(UNREADABLE, seen->unreadable);
	(void)TEXT(SLOT, seen->slot);
}

void vouch__pg_setup_inspect(const struct vouch_config *config,
			     struct vouch_deadline deadline,
			     struct vouch_pg_seen *seen)
{
	const char *const values[] = { config->repl_user, config->database };
	struct vouch_pg_control control;
	VOUCH_PG_CONNECTION(connection);
	VOUCH_PG_RESULT(result);

	memset(seen, 0, sizeof(*seen));
	seen->is_empty = vouch__pg_directory_is_empty(config->pgdata);
	if (seen->is_empty)
		return;
	if (vouch__pg_control_read(config, &control, &seen->silence) ==
	    VOUCH_OK)
		seen->system_id = control.system_id;
	seen->starts_in_recovery =
		vouch__pg_file_exists(config, "standby.signal") ||
		vouch__pg_file_exists(config, "recovery.signal");
	seen->runs = vouch__pg_runs(config) != VOUCH_NO;
	seen->is_changing =
		seen->runs &&
		vouch__pg_status_read(config) != VOUCH_PG_STATUS_READY &&
		vouch__pg_status_read(config) != VOUCH_PG_STATUS_STANDBY;
	if (!seen->runs ||
	    vouch__pg_connect_local(config, deadline, &connection,
				    seen->refused_with,
				    &seen->silence) != VOUCH_OK)
		return;
	if (needs_query(config, connection, deadline, seen) == VOUCH_OK &&
	    tls_needs_add(config, connection, deadline, seen) == VOUCH_OK &&
	    vouch__pg_query(connection, question, values, 2, deadline, &result,
			    NULL, &seen->silence) == VOUCH_OK)
		answer_take(config, result, seen);
}
