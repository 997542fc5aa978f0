/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file queries servers for problems that would only show at a restart
 * or a failover: settings, WAL archiving, replication slots, extensions and
 * logins.
 */
#include <sys/sysinfo.h>

#include "engines/postgresql/checks/backup_tools.h"
#include "engines/postgresql/checks/checks.h"
#include "engines/postgresql/client/client.h"
#include "engines/postgresql/health/health.h"
#include "engines/postgresql/rejoin/rejoin.h"
#include "engines/postgresql/replication/replication.h"

/*
 * The first queries go to any member, and need no privileges: settings that
 * differ between machines, the archiver, slots, and the available
 * extensions.
 */

enum { FAILOVER_SINCE = 170000, SQL_SIZE = 4096 };

/* The number of WAL segments between the current one and the last archived
 * one. History and backup files have other names. */
#define FILES_BEHIND                                                           \
	"(SELECT greatest(0, max(n) - min(n) - 1) FROM (SELECT"                \
	" ('x' || substr(name, 9, 8))::bit(32)::bigint * (4294967296 /"        \
	"  pg_size_bytes(current_setting('wal_segment_size')))"                \
	" + ('x' || substr(name, 17, 8))::bit(32)::bigint"                     \
	" FROM (VALUES (CASE WHEN NOT pg_is_in_recovery()"                     \
	"  THEN pg_walfile_name(pg_current_wal_lsn()) END),"                   \
	"  (a.last_archived_wal)) f(name)"                                     \
	" WHERE name ~ '^[0-9A-F]{24}$') g(n) HAVING count(*) = 2)"

/* The members' role sees the address of its own senders, but not their state.
 */
#define SENDS_CLEAR_TEXT                                                       \
	" EXISTS (SELECT FROM pg_stat_replication JOIN pg_stat_ssl"            \
	" USING (pid) JOIN pg_stat_gssapi USING (pid)"                         \
	" WHERE application_name <> 'vouch-probe'"                             \
	" AND client_addr IS NOT NULL AND NOT ssl AND NOT encrypted)"

static const char question[] =
	"SELECT current_setting('archive_mode'), current_setting('wal_level'),"
	" current_setting('ssl'), CASE WHEN a.last_failed_time >"
	" coalesce(a.last_archived_time, '-infinity') THEN a.last_failed_wal"
	" END, CASE WHEN current_setting('archive_mode') <> 'off'"
	" THEN " FILES_BEHIND " END,"
	" current_setting('max_prepared_transactions') <> '0',"
	" current_setting('summarize_wal', true) = 'on'," VOUCH_PG_MAY_REWIND(
		"current_user") "," SENDS_CLEAR_TEXT
				" FROM pg_stat_get_archiver() a";

/* The first three columns list logical slots, failover slots and physical
 * slots. On a standby, the failover slots are the synchronized copies. The last
 * column is the limit for these slots. */
#define SLOTS_OF_OTHERS                                                        \
	", CASE WHEN bool_or(slot_name <> 'pg_conflict_detection') THEN"       \
	" nullif(current_setting('max_slot_wal_keep_size'), '-1') END"         \
	" FROM pg_replication_slots WHERE NOT temporary"                       \
	" AND NOT " VOUCH_PG_IS_OWN_SLOT

/* A former primary keeps the slots that it had. A physical one may be read
 * again soon, and is named only when it keeps more than the server would by
 * itself. */
#define IDLE                                                                   \
	"NOT active AND restart_lsn IS NOT NULL AND (slot_type = 'logical' OR" \
	" pg_last_wal_replay_lsn() - restart_lsn >"                            \
	" pg_size_bytes(current_setting('max_wal_size')))"

static const char slots_question[] =
	"SELECT string_agg(slot_name, ', ') FILTER (WHERE slot_type ="
	" 'logical'), '', string_agg(slot_name, ', ') FILTER (WHERE slot_type ="
	" 'physical'), min(slot_name::text) FILTER (WHERE " IDLE
	"), ''" SLOTS_OF_OTHERS;
static const char failover_question[] =
	"SELECT string_agg(slot_name, ', ') FILTER (WHERE slot_type ="
	" 'logical' AND NOT failover), string_agg(slot_name, ', ')"
	" FILTER (WHERE failover), string_agg(slot_name, ', ') FILTER"
	" (WHERE slot_type = 'physical'), min(slot_name::text) FILTER"
	" (WHERE NOT failover AND " IDLE "), (SELECT string_agg(m[1], ', ')"
	" FROM regexp_matches(current_setting('synchronized_standby_slots'),"
	" '[[:alnum:]_]+', 'g') m LEFT JOIN pg_replication_slots s"
	" ON s.slot_name = lower(m[1]) WHERE s.active IS NOT TRUE"
	")" SLOTS_OF_OTHERS;

/* A null reads as no text. */
static void list_read(const PGresult *result, int column,
		      char list[VOUCH_LIST_SIZE])
{
	(void)snprintf(list, VOUCH_LIST_SIZE, "%s",
		       PQgetvalue(result, 0, column));
}

static int settings_ask(PGconn *connection, struct vouch_deadline deadline,
			struct vouch_server *server)
{
	VOUCH_PG_RESULT(result);
	int known;

	if (vouch__pg_select(connection, question, deadline, &result,
			     VOUCH_IGNORED) != VOUCH_OK)
		return 0;
	known = vouch__pg_value_text(result, 0, 0, server->archive_mode,
				     VOUCH_NAME_SIZE) &&
		vouch__pg_value_text(result, 0, 1, server->wal_level,
				     VOUCH_NAME_SIZE) &&
		vouch__pg_value_text(result, 0, 2, server->ssl,
				     VOUCH_NAME_SIZE) &&
		vouch__pg_value_text(result, 0, 3, server->archive_failed,
				     VOUCH_NAME_SIZE);
	/* Null where nothing was archived yet. */
	(void)vouch__pg_value_u64(result, 0, 4, &server->archive_behind);
	server->release.major = PQserverVersion(connection) / 10000;
	server->release.minor = PQserverVersion(connection) % 10000;
	if (vouch__pg_value_answer(result, 0, 5) == VOUCH_YES)
		server->release.uses |= VOUCH_PG_USES_TWO_PHASE;
	if (vouch__pg_value_answer(result, 0, 6) == VOUCH_YES)
		server->release.uses |= VOUCH_PG_USES_SUMMARIES;
	server->lacks_rewind = vouch__pg_value_answer(result, 0, 7) == VOUCH_NO;
	server->sends_clear_text =
		vouch__pg_value_answer(result, 0, 8) == VOUCH_YES;
	return known;
}

static void slots_ask(PGconn *connection, struct vouch_deadline deadline,
		      struct vouch_server *server)
{
	VOUCH_PG_RESULT(result);

	if (vouch__pg_select(connection,
			     PQserverVersion(connection) < FAILOVER_SINCE
				     ? slots_question
				     : failover_question,
			     deadline, &result, VOUCH_IGNORED) != VOUCH_OK)
		return;
	list_read(result, 0, server->logical_slots);
	list_read(result, 1, server->failover_slots);
	list_read(result, 2, server->physical_slots);
	list_read(result, 4, server->stalling_slots);
	(void)vouch__pg_value_text(result, 0, 3, server->idle_slot,
				   VOUCH_NAME_SIZE);
	(void)vouch__pg_value_text(result, 0, 5, server->slot_limit,
				   VOUCH_NAME_SIZE);
}

static void inactive_slots_ask(const struct vouch_config *config,
			       PGconn *connection,
			       struct vouch_deadline deadline,
			       struct vouch_server *server)
{
	static const char format[] =
		"SELECT string_agg(slot_name, ', '),"
		" string_agg(slot_name, ', ')"
		" FILTER (WHERE " VOUCH_PG_IS_FORMER_SLOT ")" SLOTS_OF_OTHERS
		" AND slot_type = 'physical' AND NOT active";
	char former[VOUCH_PG_PATTERN_SIZE],
		sql[sizeof(format) + sizeof(former)];
	VOUCH_PG_RESULT(result);

	vouch__pg_former_slots_pattern(config, former);
	if (!VOUCH_FITS(sql, format, former) ||
	    vouch__pg_select(connection, sql, deadline, &result,
			     VOUCH_IGNORED) != VOUCH_OK)
		return;
	list_read(result, 0, server->inactive_slots);
	list_read(result, 1, server->former_slots);
}

static const char extensions_question[] =
	"SELECT string_agg(e.name, ', ') FROM regexp_split_to_table(%s, ', ')"
	" e(name) WHERE e.name <> '' AND NOT EXISTS"
	" (SELECT FROM pg_available_extensions() a WHERE a.name = e.name)";

/* Lists those of the extensions that have no control file on that server. */
static void extensions_ask(PGconn *connection, const char *extensions,
			   struct vouch_deadline deadline,
			   struct vouch_server *server)
{
	char *names =
		PQescapeLiteral(connection, extensions, strlen(extensions));
	char sql[SQL_SIZE];
	VOUCH_PG_RESULT(result);
	int length;

	if (!names)
		return;
	length = snprintf(sql, sizeof(sql), extensions_question, names);
	PQfreemem(names);
	if (length < 0 || (size_t)length >= sizeof(sql) ||
	    vouch__pg_select(connection, sql, deadline, &result,
			     VOUCH_IGNORED) != VOUCH_OK)
		return;
	list_read(result, 0, server->extensions);
}

void vouch__pg_server_observe(const struct vouch_config *config,
			      const struct vouch_member *member,
			      const char *extensions,
			      struct vouch_deadline deadline,
			      struct vouch_server *server)
{
	PGconn *connection;

	memset(server, 0, sizeof(*server));
	if (vouch__pg_ask_member(
		    config, member,
		    vouch__deadline_within(deadline, config->probe_timeout_ms),
		    &connection, VOUCH_IGNORED) != VOUCH_OK)
		return;
	if (settings_ask(connection, deadline, server)) {
		server->condition = VOUCH_PRESENT;
		server->lacks_database =
			strcmp(PQdb(connection), config->database) != 0;
		slots_ask(connection, deadline, server);
		if (server->physical_slots[0] != '\0')
			inactive_slots_ask(config, connection, deadline,
					   server);
		extensions_ask(connection, extensions, deadline, server);
		server->backup_tools =
			vouch__pg_backup_tools_query(connection, deadline);
	}
	vouch__pg_asked(config, member, connection);
	if (vouch__pg_text_order_observe(config, member, deadline,
					 &server->text_order,
					 VOUCH_IGNORED) != VOUCH_OK)
		memset(&server->text_order, 0, sizeof(server->text_order));
}

/* --- The next start --- */

enum column { MINIMAL, READ_ONLY, ALONE, HUGE_PAGES, BUFFERS };

/* clang-format off */
/* The last line that names a setting counts; without one its default does. */
#define WITH_FILES \
	"WITH f AS MATERIALIZED (SELECT DISTINCT ON (lower(name))" \
	" lower(name) AS name, setting FROM pg_show_all_file_settings()" \
	" ORDER BY lower(name), seqno DESC) "
#define NEXT(name, otherwise) \
	"coalesce((SELECT setting FROM f WHERE name = '" name "'), '" otherwise "')"
#define IS_ON(name) "(" NEXT(name, "off") " ~* '^(on|t|y|1)')"

static const char settings_question[] =
	WITH_FILES "SELECT lower(" NEXT("wal_level", "") ") = 'minimal', "
	IS_ON("default_transaction_read_only") ", "
	NEXT("listen_addresses", "localhost")
	" ~* '^([\\s,\"]|localhost|127\\.[0-9.]+|::1)*$', "
	NEXT("huge_pages", "try") " ~* '^(on|true|yes|1)$'"
	" AND " NEXT("huge_page_size", "0") " = '0', "
	/* A number without a unit counts pages. */
	"(SELECT CASE WHEN b ~ '^[0-9]{1,10}$' THEN b::bigint *"
	" current_setting('block_size')::int WHEN b ~ '^[0-9]{1,6} *[kMGT]B$'"
	" THEN pg_size_bytes(b) END / 1048576"
	" FROM (SELECT " NEXT("shared_buffers", "128MB") ") s(b))";

/* The server checks the files itself, as its user and from its data
 * directory. With ssl_sni, hosts_file can name other files in their place. */
static const char tls_question[] =
	WITH_FILES "SELECT file FROM (VALUES ("
	NEXT("ssl_cert_file", "server.crt") "), ("
	NEXT("ssl_key_file", "server.key") ")) v(file)"
	" WHERE CASE WHEN " IS_ON("ssl") " AND NOT " IS_ON("ssl_sni")
	" THEN (pg_stat_file(file, true)).size IS NULL END";

/* A rule that only cannot match has an error too, and keeps its type. */
static const char rules_question[] =
	"SELECT format('line %s of %s: %s', line_number, "
	"coalesce(to_json(r)->>'file_name', current_setting('hba_file')), "
	"coalesce(error, 'see the server log for the reason')) FROM "
	"pg_hba_file_rules() r WHERE type IS NULL";
/* clang-format on */

/* Those that the machine has set aside, in use or not. */
static int huge_pages_read(uint64_t *mb)
{
	FILE *file = fopen("/proc/meminfo", "re");
	uint64_t count = 0, more = 0, size_kb = 0;
	char line[128];

	if (!file)
		return 0;
	while (fgets(line, sizeof(line), file)) {
		(void)sscanf(line, "HugePages_Total: %" SCNu64, &count);
		(void)sscanf(line, "Hugepagesize: %" SCNu64, &size_kb);
	}
	(void)fclose(file);
	file = fopen("/proc/sys/vm/nr_overcommit_hugepages", "re");
	if (file) {
		if (fscanf(file, "%" SCNu64, &more) != 1)
			more = 0;
		(void)fclose(file);
	}
	*mb = (count + more) * size_kb / 1024;
	return 1;
}

static void settings_read(const PGresult *result, struct vouch_next_start *next)
{
	struct sysinfo system;

	next->log_is_minimal = vouch__pg_value_answer(result, 0, MINIMAL);
	next->read_only = vouch__pg_value_answer(result, 0, READ_ONLY);
	next->listens_alone = vouch__pg_value_answer(result, 0, ALONE);
	(void)vouch__pg_value_u64(result, 0, BUFFERS, &next->buffers_mb);
	if (huge_pages_read(&next->huge_pages_mb))
		next->needs_huge_pages =
			vouch__pg_value_answer(result, 0, HUGE_PAGES);
	if (sysinfo(&system) == 0)
		next->memory_mb =
			((uint64_t)system.totalram + system.totalswap) *
				system.mem_unit >>
			20;
}

static void first_ask(PGconn *connection, const char *sql,
		      struct vouch_deadline deadline, char *text, size_t size)
{
	VOUCH_PG_RESULT(result);

	if (vouch__pg_select(connection, sql, deadline, &result,
			     VOUCH_IGNORED) == VOUCH_OK &&
	    PQntuples(result) > 0)
		(void)snprintf(text, size, "%s", PQgetvalue(result, 0, 0));
}

void vouch__pg_next_start_observe(const struct vouch_config *config,
				  struct vouch_deadline deadline,
				  struct vouch_next_start *next)
{
	VOUCH_PG_POOLED(connection, config, NULL);
	VOUCH_PG_RESULT(result);

	deadline = vouch__deadline_within(deadline, config->probe_timeout_ms);
	if (vouch__pg_ask_local(config, deadline, &connection, NULL,
				VOUCH_IGNORED) != VOUCH_OK)
		return;
	if (vouch__pg_select(connection, settings_question, deadline, &result,
			     VOUCH_IGNORED) == VOUCH_OK)
		settings_read(result, next);
	first_ask(connection, tls_question, deadline, next->tls_file,
		  sizeof(next->tls_file));
	first_ask(connection, rules_question, deadline, next->bad_rule,
		  sizeof(next->bad_rule));
}

/* --- Logins --- */

enum { TAKEN_MS = 500 };
enum role_column { LOGIN, REPLICATION, ENDS, DAYS };

/* Only a password expires. */
static const char role_question[] =
	"SELECT rolcanlogin, rolreplication OR rolsuper,"
	" rolpassword IS NOT NULL AND"
	" coalesce(rolvaliduntil < 'infinity', false),"
	" floor(greatest(-1, least(99999, (extract(epoch FROM rolvaliduntil)"
	" - extract(epoch FROM now())) / 86400)))"
	" FROM pg_authid WHERE rolname = $1";

static void role_read(const PGresult *result, struct vouch_entry *entry)
{
	entry->role_exists = PQntuples(result) > 0 ? VOUCH_YES : VOUCH_NO;
	if (entry->role_exists == VOUCH_NO)
		return;
	entry->may_login = vouch__pg_value_answer(result, 0, LOGIN);
	entry->may_replicate = vouch__pg_value_answer(result, 0, REPLICATION);
	entry->password_ends = vouch__pg_value_answer(result, 0, ENDS);
	entry->password_days =
		(int)strtol(PQgetvalue(result, 0, DAYS), NULL, 10);
}

void vouch__pg_entry_observe(const struct vouch_config *config,
			     struct vouch_deadline deadline,
			     struct vouch_entry *entry)
{
	const char *const role[] = { config->repl_user };
	char state[VOUCH_PG_STATE_SIZE];
	struct vouch_error why = { 0 };
	VOUCH_PG_POOLED(connection, config, NULL);
	VOUCH_PG_RESULT(result);

	deadline = vouch__deadline_within(deadline, config->probe_timeout_ms);
	if (vouch__pg_ask_local(config, deadline, &connection, state, &why) !=
	    VOUCH_OK) {
		const char *words = strstr(why.text, "failed: ");

		if (vouch__starts_with(state, "28"))
			VOUCH_PRINT(entry->own_refusal, "%.200s",
				    words ? words + strlen("failed: ")
					  : why.text);
		return;
	}
	if (vouch__pg_query(connection, role_question, role, 1, deadline,
			    &result, NULL, &why) == VOUCH_OK)
		role_read(result, entry);
}

void vouch__pg_streams_try(const struct vouch_config *config,
			   struct vouch_deadline deadline,
			   struct vouch_entry *entry)
{
	VOUCH_EACH (member, config->members, config->member_count) {
		const struct vouch_pg_patience patience = {
			vouch__deadline_within(deadline, TAKEN_MS),
			vouch__deadline_within(deadline,
					       config->probe_timeout_ms)
		};
		struct vouch_error why = { 0 };
		const char *advice;

		if (strcmp(member->name, config->node) == 0 ||
		    !vouch__pg_stream_is_refused(config, member, &patience,
						 &why))
			continue;
		advice = strstr(why.text, "; ");
		VOUCH_PRINT(entry->stream_refusal, "%.200s",
			    advice ? advice + 2 : why.text);
		return;
	}
}
