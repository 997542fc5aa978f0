/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file observes the local server with one query. A second, small query
 * reads the newest epoch, but only once the tables are known to exist.
 * Naming them in the first query would put an error into the server log at
 * every monitor before the adoption. The tables are in a database of the
 * users, so any change to them is reported as damage, and not as a failure
 * of the server.
 */
#include <fcntl.h>

#include "engines/postgresql/client/client.h"
#include "engines/postgresql/datadir/datadir.h"
#include "engines/postgresql/datadir/unlogged.h"
#include "engines/postgresql/health/health.h"
#include "engines/postgresql/module/module.h"
#include "engines/postgresql/promotion/promotion.h"
#include "engines/postgresql/server/process.h"
#include "engines/postgresql/server/server.h"
#include "engines/postgresql/server/settings.h"
#include "engines/postgresql/unopened/unopened.h"
#include "engines/postgresql/wal/wal.h"

enum column {
	IN_RECOVERY,
	SYSTEM_ID,
	TIMELINE,
	POSITION,
	STARTED,
	CLUSTER_NAME,
	NAME_PINNED,
	UNPINNED,
	HIDDEN,
	MODULE_REPORT,
	MODULE_LOAD_ERROR,
	WEAKENED,
	ATTEMPTED,
	RECEIVING,
	WAITING,
	WAITING_SINCE,
	WAITS_FOR_LOG,
	PAUSED,
	OWN_TABLES,
	OTHERS_READ,
	STREAMS,
};

/* clang-format off */
/* A commit that waits for a standby, longer than one that is only slow. */
#define WAITS                                                                  \
	"wait_event = 'SyncRep' AND state_change < clock_timestamp() -"        \
	" interval '10 s'"

/* What makes a commit wait for the standbys' disks, or for more (P6-S1). */
#define WAITS_ENOUGH "('on', 'remote_apply', 'true', 'yes', '1')"
/* Where the server's own value comes from; any other source is a role's, a
 * database's or a session's, and hides the server's from this session alone. */
#define FROM_SERVER                                                            \
	"('default', 'environment variable', 'configuration file')"

/* What a role lacks to read the records as another node's probe does. */
#define MAY_READ                                                               \
	"has_database_privilege(r.oid, current_database(), 'CONNECT')"          \
	" AND has_schema_privilege(r.oid, n.oid, 'USAGE')"                      \
	" AND has_table_privilege(r.oid, c.oid, 'SELECT')"
#define OF_OWN_TABLES                                                          \
	" WHERE " VOUCH_PG_IS_OWN_TABLE                                         \
	" AND c.relname IN ('epoch', 'contract', 'admission')"

/* $1 names, $2 values (null: any) of the pinned settings, $3 member names, $4 what
 * their names as standbys begin with, $5 the role that probes.
 * CASE keeps functions from being called in the wrong state of the server. The
 * functions behind the views are asked: a view joins what is not needed here, and
 * clients wait for a promotion that asks this. Listing the settings is the most
 * expensive part, so it is done once. */
static const char pins_question[] =
	"WITH settings AS MATERIALIZED"
	" (SELECT name, setting, source FROM pg_show_all_settings()) "
	"SELECT pg_is_in_recovery(), "
	"(SELECT system_identifier FROM pg_control_system()), "
	"CASE WHEN pg_is_in_recovery() THEN greatest("
	" (SELECT received_tli FROM pg_stat_get_wal_receiver()),"
	" (SELECT min_recovery_end_timeline FROM pg_control_recovery()),"
	" (SELECT timeline_id FROM pg_control_checkpoint()))::bigint "
	"ELSE ('x' || substr(pg_walfile_name(pg_current_wal_flush_lsn()), 1, 8))"
	"::bit(32)::bigint END, "
	"pg_wal_lsn_diff(CASE WHEN pg_is_in_recovery() THEN"
	" greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn())"
	" ELSE pg_current_wal_flush_lsn() END, '0/0'), "
	"(extract(epoch FROM pg_postmaster_start_time()) * 1000000)::bigint, "
	"current_setting('cluster_name'), "
	"(SELECT source = 'command line' FROM settings WHERE name = 'cluster_name'), "
	"(SELECT string_agg(w.name, ', ' ORDER BY w.name)"
	" FROM unnest($1::text[], $2::text[]) AS w(name, value)"
	" LEFT JOIN settings s ON s.name = w.name"
	" WHERE CASE WHEN s.source IS NULL OR s.source IN " FROM_SERVER
	"  THEN true"
	" WHEN s.source <> 'command line' OR w.value IS NULL THEN false"
	" WHEN w.name = 'synchronous_commit'"
	"  THEN s.setting NOT IN " WAITS_ENOUGH
	" ELSE " VOUCH_PG_UNDRAWN("s.setting") " <> w.value END"
	/* This setting means nothing on a primary, and pg_lower.c leaves it
	 * off. */
	" AND (w.name <> 'hot_standby' OR pg_is_in_recovery())), "
	"(SELECT string_agg(w.name || '=' || w.value, E'\n')"
	" FROM unnest($1::text[], $2::text[]) AS w(name, value)"
	" JOIN settings s ON s.name = w.name"
	" WHERE s.source <> 'command line' AND s.source NOT IN " FROM_SERVER "), "
	VOUCH_PG_MODULE_COLUMNS;
/* These columns follow, from WEAKENED on. They take most of the time. */
static const char health_columns[] =
	", "
	/* Whose own setting goes before the command line. */
	"(SELECT string_agg(left(concat_ws(' in ', CASE d.setrole WHEN 0"
	"  THEN 'every role' ELSE 'role ' || pg_get_userbyid(d.setrole) END,"
	"  'database ' || b.datname) || ' (' || substr(c.one, 20), 120) || ')',"
	"  ', ')"
	" FROM pg_db_role_setting d LEFT JOIN pg_database b ON b.oid = d.setdatabase,"
	" unnest(d.setconfig) AS c(one)"
	" WHERE c.one LIKE 'synchronous\\_commit=%'"
	" AND lower(substr(c.one, 20)) NOT IN " WAITS_ENOUGH "), "
	/* What stands in a file and would be weaker, were it not for the command
	 * line. */
	"(SELECT string_agg(left(format('%s = %L in %s', f.name, f.setting,"
	"  f.sourcefile), 200), ', ')"
	" FROM pg_show_all_file_settings() f, unnest($1::text[], $2::text[]) AS w(name, value)"
	" WHERE f.name = w.name AND f.sourcefile !~ '/vouch\\.conf$' AND"
	" CASE WHEN f.name = 'synchronous_standby_names'"
	"  THEN translate(f.setting, '\" ', '') <> translate(w.value, '\" ', '')"
	" WHEN f.name = 'synchronous_commit'"
	"  THEN lower(f.setting) NOT IN " WAITS_ENOUGH
	" WHEN f.name IN ('fsync', 'full_page_writes')"
	"  THEN lower(f.setting) IN ('off', 'false', 'no', '0')"
	" WHEN f.name = 'data_sync_retry'"
	"  THEN lower(f.setting) IN ('on', 'true', 'yes', '1')"
	" ELSE false END), "
	"EXISTS (SELECT FROM pg_stat_get_wal_receiver() WHERE status = 'streaming'), "
	"(SELECT count(*) FROM pg_stat_get_activity(NULL) WHERE " WAITS "), "
	"(SELECT to_char(min(state_change) AT TIME ZONE 'UTC',"
	" 'YYYY-MM-DD\"T\"HH24:MI:SS\"Z\"') FROM pg_stat_get_activity(NULL) WHERE " WAITS
	"), "
	"EXISTS (SELECT" VOUCH_PG_FROM_LOG_WAITERS("2 s") "), "
	"CASE WHEN pg_is_in_recovery()"
	" THEN pg_get_wal_replay_pause_state() = 'paused' ELSE false END, "
	"(SELECT count(*) FROM pg_class c, pg_namespace n" OF_OWN_TABLES "), "
	"NOT EXISTS (SELECT FROM pg_class c, pg_namespace n, pg_authid r"
	OF_OWN_TABLES " AND r.rolname = $5 AND NOT (" MAY_READ ")), "
	VOUCH_PG_STREAMS;
/* clang-format on */

static enum vouch_error_code
ask(const struct vouch_config *config, PGconn *connection, int with_health,
    struct vouch_deadline deadline, PGresult **result,
    char state[VOUCH_PG_STATE_SIZE], struct vouch_error *error)
{
	char question[sizeof(pins_question) + sizeof(health_columns)];
	const char *names[VOUCH_PG_SETTINGS_MAX],
		*values[VOUCH_PG_SETTINGS_MAX];
	VOUCH_OWNED_TEXT(name_array) = NULL;
	VOUCH_OWNED_TEXT(value_array) = NULL;
	VOUCH_OWNED_TEXT(members) = NULL;
	VOUCH_OWNED_TEXT(stems) = NULL;
	VOUCH_PG_SETTINGS(settings);

	*result = NULL;
	state[0] = '\0';
	strcpy(stpcpy(question, pins_question),
	       with_health ? health_columns : "");
	VOUCH_TRY(vouch__pg_settings_make(config, NULL, &settings, error));
	for (size_t i = 0; i < settings.count; i++) {
		names[i] = settings.list[i].name;
		/* Those that may be anything are null. */
		values[i] = settings.list[i].any_value ? NULL
						       : settings.list[i].value;
	}
	name_array = vouch__pg_array(names, settings.count);
	value_array = vouch__pg_array(values, settings.count);
	members = vouch__pg_member_names(config);
	stems = vouch__pg_member_stems(config);
	if (!name_array || !value_array || !members || !stems)
		return VOUCH_NO_MEMORY(error);
	return vouch__pg_query(connection, question,
			       VOUCH_LIST(name_array, value_array, members,
					  stems, config->repl_user),
			       with_health ? 5 : 2, deadline, result, state,
			       error);
}

/* Roles and files may have any name. None may pass for a line of its own. */
static void add(char text[], size_t size, const char *label, const char *names)
{
	vouch__append(text, size, "; ", "%s%s", label, names);
	for (; *text != '\0'; text++)
		if ((unsigned char)*text < 0x20 || *text == 0x7f)
			*text = ' ';
}

/* A setting of a role or a database hides the server's own value from this
 * session, so this checks the server's command line against the "NAME=VALUE"
 * lines. NO: the command line has a weaker value for the setting `name`. */
static enum vouch_answer hidden_are_pinned(const struct vouch_config *config,
					   char *lines, const char **name)
{
	struct vouch_pg_processes processes;
	enum vouch_answer all = VOUCH_YES;
	char *rest = NULL, *line = strtok_r(lines, "\n", &rest);

	if (line == NULL)
		return VOUCH_YES;
	if (vouch__pg_processes_observe(config, &processes, VOUCH_IGNORED) !=
	    VOUCH_OK)
		return VOUCH_UNKNOWN;
	for (; line != NULL && all == VOUCH_YES;
	     line = strtok_r(NULL, "\n", &rest)) {
		char *value = strchr(line, '=');

		if (value == NULL)
			return VOUCH_UNKNOWN;
		*value = '\0';
		*name = line;
		all = vouch__pg_setting_given(processes.postmaster, line,
					      value + 1);
	}
	return all;
}

/* If the command line cannot be read, the result is UNKNOWN: the setting is
 * not proven, and no reason to stop the server either. */
static void hidden_judge(const struct vouch_config *config, const char *hidden,
			 struct vouch_local *local)
{
	VOUCH_OWNED_TEXT(lines) = strdup(hidden);
	const char *name = "";
	enum vouch_answer stands =
		lines != NULL ? hidden_are_pinned(config, lines, &name)
			      : VOUCH_UNKNOWN;

	if (stands != VOUCH_YES) {
		add(local->unpinned, sizeof(local->unpinned), "", name);
		if (local->pinned == VOUCH_YES)
			local->pinned = stands;
		/* Only one that the contract is made of can be set so. */
		if (local->contract_pinned == VOUCH_YES)
			local->contract_pinned = stands;
	}
}

static void pins_judge(const struct vouch_config *config,
		       const PGresult *result, struct vouch_local *local)
{
	struct vouch_pg_cluster_name name;
	enum vouch_error_code decoded = vouch__pg_cluster_name_decode(
		PQgetvalue(result, 0, CLUSTER_NAME), &name, NULL);
	int stands = PQgetisnull(result, 0, UNPINNED);

	/* A null reads as no text: then none of them is named. */
	local->contract_pinned =
		strstr(PQgetvalue(result, 0, UNPINNED), "synchronous_") == NULL
			? VOUCH_YES
			: VOUCH_NO;
	if (!stands)
		VOUCH_PRINT(local->unpinned, "%.200s",
			    PQgetvalue(result, 0, UNPINNED));
	if (decoded != VOUCH_OK ||
	    !vouch__pg_cluster_name_is(&name, config->name, config->node)) {
		stands = 0;
		add(local->unpinned, sizeof(local->unpinned),
		    "cluster_name does not identify this node", "");
	} else if (vouch__pg_value_answer(result, 0, NAME_PINNED) ==
		   VOUCH_YES) {
		strcpy(local->incarnation, name.incarnation);
	}
	local->pinned = stands ? VOUCH_YES : VOUCH_NO;
	hidden_judge(config, PQgetvalue(result, 0, HIDDEN), local);
}

/* A session adopts a live contract before its statement, so the module's report
 * may already have the next one. */
static void module_read(const struct vouch_config *config,
			const PGresult *result, struct vouch_local *local)
{
	VOUCH_LOCAL(struct vouch_pg_module, module);
	VOUCH_OWNED_TEXT(names) = NULL;

	vouch__pg_module_parse(PQgetvalue(result, 0, MODULE_REPORT),
			       PQgetvalue(result, 0, MODULE_LOAD_ERROR),
			       module);
	local->module = module->state;
	if (module->state.contract_serial == 0)
		return;
	names = vouch__pg_sync_names(config);
	if (!names || module->state.stale_processes > 0 ||
	    vouch__pg_names_match(module->standby_names, names) !=
		    (local->contract_pinned == VOUCH_YES))
		local->contract_pinned = VOUCH_UNKNOWN;
}

static int health_read(const PGresult *result, struct vouch_local *local)
{
	local->receiving = vouch__pg_value_answer(result, 0, RECEIVING);
	local->waits_for_log =
		vouch__pg_value_answer(result, 0, WAITS_FOR_LOG) == VOUCH_YES;
	/* These two remarks only inform the operator. */
	if (!PQgetisnull(result, 0, ATTEMPTED))
		add(local->remarks, sizeof(local->remarks),
		    "ignored, because the server's command line takes "
		    "precedence: ",
		    PQgetvalue(result, 0, ATTEMPTED));
	if (!PQgetisnull(result, 0, WEAKENED))
		add(local->remarks, sizeof(local->remarks),
		    "commits can be lost in a failover because of a weaker "
		    "synchronous_commit: ",
		    PQgetvalue(result, 0, WEAKENED));
	return vouch__pg_value_u32(result, 0, WAITING, &local->waiting) &&
	       vouch__pg_value_text(result, 0, WAITING_SINCE,
				    local->waiting_since,
				    sizeof(local->waiting_since)) &&
	       /* A null reads as no text. */
	       vouch__pg_streams_parse(PQgetvalue(result, 0, STREAMS), local);
}

static enum vouch_error_code answer_read(const struct vouch_config *config,
					 const PGresult *result,
					 int with_health,
					 struct vouch_local *local,
					 struct vouch_error *error)
{
	enum vouch_answer recovery =
		vouch__pg_value_answer(result, 0, IN_RECOVERY);

	if (recovery == VOUCH_UNKNOWN ||
	    !vouch__pg_value_u64(result, 0, SYSTEM_ID, &local->system_id) ||
	    !vouch__pg_value_u32(result, 0, TIMELINE, &local->timeline) ||
	    !vouch__pg_value_u64(result, 0, POSITION, &local->position) ||
	    !vouch__pg_value_u64(result, 0, STARTED,
				 &local->start_generation) ||
	    (with_health && !health_read(result, local)))
		return vouch__error_set(error, VOUCH_E_MALFORMED,
					"the local server returned an invalid "
					"result");
	pins_judge(config, result, local);
	module_read(config, result, local);
	local->state =
		recovery == VOUCH_YES ? VOUCH_RUN_STANDBY : VOUCH_RUN_WRITABLE;
	return VOUCH_OK;
}

/* Parses the admitted standbys, each given as "NODE=INCARNATION,". */
static void admissions_read(const char *list, struct vouch_local *local)
{
	VOUCH_EACH (stream, local->streams, local->stream_count) {
		size_t length = strlen(stream->name);
		const char *at = list;

		while (*at != '\0' && (strncmp(at, stream->name, length) != 0 ||
				       at[length] != '='))
			at += strcspn(at, ",") + 1;
		if (*at == '\0')
			continue;
		at += length + 1;
		length = strcspn(at, ",");
		if (length < sizeof(stream->admitted))
			memcpy(stream->admitted, at, length);
	}
}

/* Reads the newest epoch, whether its contract and its primary's admission
 * are recorded with it, and who else is admitted. */
/* clang-format off */
#define EPOCH_SQL(epoch, contract, admission) \
	"SELECT e.epoch, e.timeline, e.holder," \
	" EXISTS (SELECT FROM " contract " c" \
	"  WHERE c.epoch = e.epoch AND c.phase = 'in-force')" \
	" AND (SELECT a.incarnation = e.incarnation FROM " admission " a" \
	"  WHERE a.node = e.holder ORDER BY a.serial DESC LIMIT 1)," \
	" (SELECT string_agg(a.node || '=' || a.incarnation || ',', '') FROM" \
	"  (SELECT DISTINCT ON (node) node, incarnation FROM " admission " t" \
	"   ORDER BY node, serial DESC) a), e.incarnation" \
	" FROM " epoch " e ORDER BY e.epoch DESC LIMIT 1"
static const char epoch_sql[] =
	EPOCH_SQL("pg_vouch.epoch", "pg_vouch.contract", "pg_vouch.admission");
static const char spare_sql[] =
	EPOCH_SQL(VOUCH_PG_SPARE_EPOCH, VOUCH_PG_SPARE_CONTRACT, VOUCH_PG_SPARE_ADMISSION);
/* clang-format on */

/* Only a server that does not answer in time is an error. */
static enum vouch_error_code epoch_read(PGconn *connection,
					struct vouch_deadline deadline,
					struct vouch_local *local,
					struct vouch_error *error)
{
	char state[VOUCH_PG_STATE_SIZE];
	VOUCH_PG_RESULT(result);
	enum vouch_error_code code = vouch__pg_query(
		connection, local->lacks_database ? spare_sql : epoch_sql, NULL,
		0, deadline, &result, state, error);

	if (code != VOUCH_OK && state[0] == '\0')
		return code;
	if (strcmp(state, "55P03") == 0)
		VOUCH_COPY(local->damage,
			   "another session has locked the tables");
	else if (code != VOUCH_OK)
		VOUCH_COPY(local->damage, "the table definitions have changed");
	else if (PQntuples(result) == 0)
		VOUCH_COPY(local->damage, "the table epoch is empty");
	else if (!vouch__pg_value_u64(result, 0, 0, &local->epoch) ||
		 !vouch__pg_value_u32(result, 0, 1, &local->epoch_timeline) ||
		 !vouch__pg_value_text(result, 0, 2, local->epoch_holder,
				       sizeof(local->epoch_holder)) ||
		 !vouch__pg_value_text(result, 0, 5, local->epoch_incarnation,
				       sizeof(local->epoch_incarnation)))
		VOUCH_COPY(local->damage, "the newest epoch record is invalid");
	else if (vouch__pg_value_answer(result, 0, 3) != VOUCH_YES)
		VOUCH_COPY(local->damage,
			   "the newest epoch record is incomplete");
	if (code == VOUCH_OK && PQntuples(result) > 0)
		admissions_read(PQgetvalue(result, 0, 4), local);
	return VOUCH_OK;
}

enum { OWN_TABLE_COUNT = 3 };

/* A restore may have dropped the database. The spare copy then suffices. */
static enum vouch_error_code
records_query(const struct vouch_config *config, PGconn *connection,
	      const PGresult *answer, struct vouch_deadline deadline,
	      struct vouch_local *local, struct vouch_error *error)
{
	uint32_t tables = 0;

	(void)vouch__pg_value_u32(answer, 0, OWN_TABLES, &tables);
	local->lacks_database = strcmp(PQdb(connection), config->database) != 0;
	if (local->lacks_database)
		return epoch_read(connection, deadline, local, error);
	if (tables != OWN_TABLE_COUNT)
		VOUCH_COPY(local->damage, "tables are missing");
	else
		VOUCH_TRY(epoch_read(connection, deadline, local, error));
	if (local->damage[0] == '\0' &&
	    vouch__pg_value_answer(answer, 0, OTHERS_READ) != VOUCH_YES)
		VOUCH_COPY(local->damage, "the other nodes lack the privileges "
					  "to read the tables");
	return VOUCH_OK;
}

/* A standby pauses its replay if the primary has raised a setting such as
 * max_connections. Only a restart of the standby applies the higher value. */
static void starved_find(const struct vouch_config *config, PGconn *connection,
			 struct vouch_deadline deadline,
			 struct vouch_local *local)
{
	struct vouch_pg_control control;

	if (vouch__pg_control_read(config, &control, VOUCH_IGNORED) != VOUCH_OK)
		return;
	for (size_t i = 0; i < VOUCH_PG_REQUIRED; i++) {
		const char *const names[] = { vouch__pg_required[i] };
		VOUCH_PG_RESULT(result);
		uint32_t has;

		if (vouch__pg_query(connection, "SELECT current_setting($1)",
				    names, 1, deadline, &result, NULL,
				    VOUCH_IGNORED) != VOUCH_OK)
			return;
		if (vouch__pg_value_u32(result, 0, 0, &has) &&
		    has < control.required[i])
			VOUCH_PRINT(local->starved, "%s", names[0]);
	}
}

/* Finds out whether a server that does not run was shut down cleanly.
 * Without a data directory it counts as stopped, and its next start reports
 * that. */
static enum vouch_error_code ending_inspect(const struct vouch_config *config,
					    struct vouch_local *local,
					    struct vouch_error *error)
{
	struct vouch_pg_control control;
	enum vouch_error_code code =
		vouch__pg_control_read(config, &control, error);

	if (code == VOUCH_E_NOT_FOUND) {
		local->state = VOUCH_RUN_STOPPED;
		return VOUCH_OK;
	}
	VOUCH_TRY(code);
	local->system_id = control.system_id;
	local->state = vouch__pg_is_shut_down(control.state)
			       ? VOUCH_RUN_STOPPED
			       : VOUCH_RUN_CRASHED;
	return VOUCH_OK;
}

/* A disk that fails, a damaged catalog, no memory: such a server may serve
 * nobody. */
static int is_broken(const char *refused_with)
{
	return vouch__starts_with_any(
		refused_with, VOUCH_LIST("531", "532", "58", "F0", "XX"));
}

/* A read-only disk and wrong file permissions have the same SQLSTATE as a
 * missing privilege. No checkpoint can complete without this file. */
static int is_denied_its_files(const struct vouch_config *config,
			       const char *refused_with)
{
	char path[VOUCH_PATH_SIZE + 32];

	VOUCH_PG_JOIN(path, config->pgdata, "/global/pg_control");
	return strcmp(refused_with, "42501") == 0 &&
	       faccessat(AT_FDCWD, path, R_OK | W_OK, AT_EACCESS) != 0 &&
	       (errno == EACCES || errno == EPERM || errno == EROFS ||
		errno == EIO);
}

/* A server that refuses a connection or a query is alive. Its files and its
 * command line then show what it is. */
static void unasked_read(const struct vouch_config *config,
			 const struct vouch_pg_processes *own,
			 struct vouch_local *local)
{
	char said[VOUCH_PG_CLUSTER_NAME_SIZE];
	struct vouch_pg_cluster_name name;
	struct vouch_pg_control control;

	memset(local, 0, sizeof(*local));
	if (vouch__pg_control_read(config, &control, VOUCH_IGNORED) ==
	    VOUCH_OK) {
		local->system_id = control.system_id;
		local->timeline = vouch__pg_control_timeline(&control);
		local->state = control.state == VOUCH_PG_IN_PRODUCTION
				       ? VOUCH_RUN_WRITABLE
			       : control.state == VOUCH_PG_IN_ARCHIVE_RECOVERY
				       ? VOUCH_RUN_STANDBY
				       : VOUCH_RUN_UNKNOWN;
	}
	if (vouch__pg_setting_read(own->postmaster, "cluster_name", said,
				   sizeof(said)) &&
	    vouch__pg_cluster_name_decode(said, &name, VOUCH_IGNORED) ==
		    VOUCH_OK &&
	    vouch__pg_cluster_name_is(&name, config->name, config->node))
		strcpy(local->incarnation, name.incarnation);
}

/* A failed connection alone proves nothing. */
static enum vouch_error_code silence_read(const struct vouch_config *config,
					  const char *refused_with,
					  struct vouch_local *local,
					  enum vouch_error_code code,
					  struct vouch_error *error)
{
	struct vouch_pg_processes processes;
	struct vouch_error other;

	if (strcmp(refused_with, "57P03") == 0) {
		local->state = vouch__pg_is_closed(config) == VOUCH_YES
				       ? VOUCH_RUN_CLOSED
				       : VOUCH_RUN_STARTING;
		return VOUCH_OK;
	}
	if (vouch__pg_processes_observe(config, &processes, &other) !=
	    VOUCH_OK) {
		if (error != NULL)
			*error = other;
		return other.code;
	}
	if (processes.count > 0 && refused_with[0] != '\0' &&
	    !vouch__starts_with(refused_with, "57P")) {
		unasked_read(config, &processes, local);
		if (!is_broken(refused_with) &&
		    !is_denied_its_files(config, refused_with))
			code = VOUCH_E_BUSY;
		if (error != NULL)
			error->code = code;
		return code;
	}
	if (processes.count > 0)
		return code; /* it runs but is silent: unknown */
	return ending_inspect(config, local, error);
}

static enum vouch_error_code
server_query(const struct vouch_config *config, int with_health,
	     struct vouch_deadline deadline, struct vouch_local *local,
	     int *has_connected, char refused_with[VOUCH_PG_STATE_SIZE],
	     struct vouch_error *error)
{
	PGconn *connection;
	PGresult *result;
	enum vouch_error_code code;

	VOUCH_TRY(vouch__pg_ask_local(config, deadline, &connection,
				      refused_with, error));
	*has_connected = 1;
	code = ask(config, connection, with_health, deadline, &result,
		   refused_with, error);
	if (code == VOUCH_OK)
		code = answer_read(config, result, with_health, local, error);
	if (code == VOUCH_OK && with_health &&
	    vouch__pg_value_answer(result, 0, PAUSED) == VOUCH_YES)
		starved_find(config, connection, deadline, local);
	if (code == VOUCH_OK && with_health)
		code = records_query(config, connection, result, deadline,
				     local, error);
	PQclear(result);
	vouch__pg_asked(config, NULL, connection);
	/* A standby shows its new timeline before recovery_end_command has
	 * restored the held files. */
	if (code == VOUCH_OK)
		vouch__pg_unlogged_expire(config,
					  local->state == VOUCH_RUN_WRITABLE
						  ? local->timeline
						  : 0,
					  local->position);
	else
		memset(local, 0, sizeof(*local));
	return code;
}

static enum vouch_error_code observe(const struct vouch_config *config,
				     int with_health,
				     struct vouch_deadline deadline,
				     struct vouch_local *local,
				     struct vouch_error *error)
{
	char refused_with[VOUCH_PG_STATE_SIZE] = "";
	enum vouch_error_code code;
	int has_connected = 0;

	memset(local, 0, sizeof(*local));
	if (vouch__pg_is_locked(config) &&
	    vouch__pg_lock_check(config, deadline) &&
	    vouch__pg_local_from_files(config, deadline, local))
		return VOUCH_OK;
	code = server_query(config, with_health, deadline, local,
			    &has_connected, refused_with, error);
	if (code == VOUCH_OK || (has_connected && refused_with[0] == '\0'))
		return code;
	if ((strcmp(refused_with, "55P03") == 0
		     ? vouch__pg_lock_note(config)
		     : vouch__pg_is_starting(config)) &&
	    vouch__pg_local_from_files(config, deadline, local))
		return VOUCH_OK;
	return silence_read(config, refused_with, local, code, error);
}

enum vouch_error_code vouch__pg_local_observe(const struct vouch_config *config,
					      struct vouch_deadline deadline,
					      struct vouch_local *local,
					      struct vouch_error *error)
{
	return observe(config, 1, deadline, local, error);
}

enum vouch_error_code vouch__pg_pins_observe(const struct vouch_config *config,
					     struct vouch_deadline deadline,
					     struct vouch_local *local,
					     struct vouch_error *error)
{
	return observe(config, 0, deadline, local, error);
}

/* --- The streaming members --- */

static int stream_parse(char *line, struct vouch_stream *stream)
{
	char *rest = NULL;
	const char *name = strtok_r(line, " ", &rest);
	const char *session = strtok_r(NULL, " ", &rest);
	const char *flushed = strtok_r(NULL, " ", &rest);
	const char *streaming = strtok_r(NULL, " ", &rest);

	if (streaming == NULL || strlen(name) >= sizeof(stream->name) ||
	    strlen(session) >= sizeof(stream->session) ||
	    !vouch__pg_number_parse(flushed, &stream->flushed_lsn))
		return 0;
	strcpy(stream->name, name);
	strcpy(stream->session, session);
	stream->streaming =
		strcmp(streaming, "true") == 0 ? VOUCH_YES : VOUCH_NO;
	return 1;
}

int vouch__pg_streams_parse(const char *text, struct vouch_local *local)
{
	VOUCH_OWNED_TEXT(copy) = strdup(text);
	char *rest = NULL;

	local->stream_count = 0;
	if (!copy)
		return 0;
	for (char *line = strtok_r(copy, "\n", &rest);
	     line != NULL && local->stream_count < VOUCH_NODES_MAX;
	     line = strtok_r(NULL, "\n", &rest))
		if (!stream_parse(line, &local->streams[local->stream_count++]))
			return 0;
	return 1;
}
