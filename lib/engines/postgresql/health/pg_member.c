/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file has the single queries that complement a probe: about a server's
 * current run, its epochs, and its seal. */
#include <sys/stat.h>

#include "engines/postgresql/client/client.h"
#include "engines/postgresql/datadir/datadir.h"
#include "engines/postgresql/health/health.h"
#include "engines/postgresql/module/module.h"
#include "engines/postgresql/promotion/promotion.h"
#include "engines/postgresql/replication/replay.h"
#include "engines/postgresql/server/settings.h"
#include "engines/postgresql/wal/wal.h"

/* --- The past, for people; no decision uses it (P6-O2) --- */

/* Returns the first value of a query, or 0 if the server reports none. */
static uint64_t number_ask(const struct vouch_config *config,
			   const struct vouch_member *member, const char *sql,
			   struct vouch_deadline deadline)
{
	VOUCH_PG_RESULT(result);
	uint64_t number = 0;

	if (vouch__pg_ask(config, member, sql, deadline, &result,
			  VOUCH_IGNORED) == VOUCH_OK)
		(void)vouch__pg_value_u64(result, 0, 0, &number);
	return number;
}

enum { MODULE = 4, GUARDED, ASYNCHRONOUS, EMPTIED, IS_CURRENT };

/* A null module means "off" only in a row that has the other facts. */
static struct vouch_loss_facts primary_facts(const PGresult *result, int row)
{
	const char *module = PQgetvalue(result, row, MODULE);
	struct vouch_loss_facts facts = {
		.is_guarded = vouch__pg_value_answer(result, row, GUARDED),
		.has_asynchronous_commits =
			vouch__pg_value_answer(result, row, ASYNCHRONOUS),
	};

	if (vouch__starts_with(module, VOUCH_PG_EPOCH_ACTIVE))
		facts.module = VOUCH_MODULE_ACTIVE;
	else if (strcmp(module, VOUCH_PG_EPOCH_DEGRADED) == 0)
		facts.module = VOUCH_MODULE_DEGRADED;
	else if (module[0] == '\0' && facts.is_guarded != VOUCH_UNKNOWN)
		facts.module = VOUCH_MODULE_OFF;
	if (strcmp(module, VOUCH_PG_EPOCH_FORCING) == 0) {
		facts.has_asynchronous_commits = VOUCH_NO;
		facts.knows_all_writers = VOUCH_YES;
	}
	return facts;
}

/* Only the row of the very last epoch counts. An epoch whose row is missing may
 * have run without the module. */
static struct vouch_loss_facts promotion_facts(const PGresult *result, int row)
{
	struct vouch_loss_facts facts = { 0 };
	uint64_t epoch, before;

	if (row + 1 < PQntuples(result) &&
	    vouch__pg_value_u64(result, row, 0, &epoch) &&
	    vouch__pg_value_u64(result, row + 1, 0, &before) &&
	    before + 1 == epoch) {
		facts = primary_facts(result, row + 1);
		if (strcmp(PQgetvalue(result, row, 1),
			   PQgetvalue(result, row + 1, 1)) == 0)
			facts.knows_all_writers = VOUCH_YES;
	}
	facts.empties_unlogged = vouch__pg_value_answer(result, row, EMPTIED);
	return facts;
}

static int row_read(const PGresult *result, int row,
		    struct vouch_promoted *promoted)
{
	promoted->promotion = promotion_facts(result, row);
	/* A delayed or paused standby has the row of an earlier time. */
	promoted->succession =
		vouch__pg_value_answer(result, row, IS_CURRENT) == VOUCH_YES
			? primary_facts(result, row)
			: (struct vouch_loss_facts){ 0 };
	return vouch__pg_value_u64(result, row, 0, &promoted->epoch) &&
	       vouch__pg_value_text(result, row, 1, promoted->holder,
				    sizeof(promoted->holder)) &&
	       vouch__pg_value_text(result, row, 2, promoted->request_id,
				    sizeof(promoted->request_id)) &&
	       vouch__pg_value_text(result, row, 3, promoted->at,
				    sizeof(promoted->at));
}

enum vouch_error_code
vouch__pg_promotions_observe(const struct vouch_config *config,
			     struct vouch_deadline deadline,
			     struct vouch_promoted *promoted, uint32_t *count,
			     struct vouch_error *error)
{
	static const char is_own_sql[] =
		"SELECT count(*) = 1 FROM pg_class c, pg_namespace n"
		" WHERE " VOUCH_PG_IS_OWN_TABLE " AND c.relname = 'epoch'";
	const uint32_t room = *count;
	VOUCH_PG_POOLED(connection, config, NULL);
	VOUCH_PG_RESULT(result);

	*count = 0;
	VOUCH_TRY(vouch__pg_ask_local(config, deadline, &connection, NULL,
				      error));
	/* Nobody else's table of that name is read. */
	if (vouch__pg_select_answer(connection, is_own_sql, deadline, error) !=
	    VOUCH_YES)
		return vouch__error_set(error, VOUCH_E_NOT_FOUND,
					"could not read the promotions");
	VOUCH_TRY(vouch__pg_select(
		connection,
		"SELECT epoch, holder, request_id,"
		" to_char(at AT TIME ZONE 'UTC',"
		" 'YYYY-MM-DD\"T\"HH24:MI:SS\"Z\"'),"
		/* An earlier release's table lacks these columns. */
		" j->>'server_module', (j->>'guarded')::boolean,"
		" (j->>'asynchronous_commits')::boolean,"
		" (j->>'emptied_unlogged')::boolean,"
		" CASE WHEN pg_is_in_recovery()"
		" THEN current_setting('recovery_min_apply_delay') = '0'"
		" AND NOT pg_is_wal_replay_paused() ELSE true END"
		" FROM pg_vouch.epoch e, to_json(e) j"
		" ORDER BY epoch DESC LIMIT 33",
		deadline, &result, error));
	for (int row = 0; row < PQntuples(result) && *count < room; row++)
		*count += row_read(result, row, &promoted[*count]) != 0;
	return VOUCH_OK;
}

/* A standby writes what it receives at once, so that the file's time is that of
 * the last message from its primary; by this node's clock. */
static enum vouch_error_code file_time(const struct vouch_config *config,
				       uint32_t timeline, uint64_t lsn,
				       int64_t *at_ms,
				       struct vouch_error *error)
{
	struct vouch_pg_control control;
	struct stat status;
	char name[VOUCH_PG_SEGMENT_NAME_SIZE], path[64];
	VOUCH_OWNED_FD(directory) = -1;

	VOUCH_TRY(vouch__pg_control_read(config, &control, error));
	VOUCH_TRY(vouch__pg_directory_open(config, &directory, error));
	/* The last byte that was written. */
	vouch__pg_segment_name(timeline,
			       (lsn > 0 ? lsn - 1 : 0) / control.segment_size,
			       control.segment_size, name);
	VOUCH_PG_JOIN(path, "pg_wal/", name);
	if (fstatat(directory, path, &status, 0) != 0)
		return vouch__error_set(error, VOUCH_E_NOT_FOUND,
					"file %s/%s does not exist",
					config->pgdata, path);
	*at_ms = (int64_t)status.st_mtim.tv_sec * 1000 +
		 status.st_mtim.tv_nsec / 1000000;
	return VOUCH_OK;
}

enum vouch_error_code vouch__pg_log_written(const struct vouch_config *config,
					    uint32_t timeline, uint64_t lsn,
					    struct vouch_deadline deadline,
					    struct vouch_wal_times *times,
					    struct vouch_error *error)
{
	static const char sql[] =
		"SELECT (extract(epoch FROM pg_last_xact_replay_timestamp()) * "
		"1000)::bigint";

	/* The time of the last replayed commit by the primary's clock, or 0. In
	 * a clean shutdown a server writes WAL after its clients are gone. */
	times->committed_ms = (int64_t)number_ask(config, NULL, sql, deadline);
	return file_time(config, timeline, lsn, &times->written_ms, error);
}

#define MS(time) "floor(extract(epoch FROM " time ") * 1000)::bigint"

enum vouch_error_code vouch__pg_times_observe(const struct vouch_config *config,
					      const struct vouch_member *member,
					      struct vouch_deadline deadline,
					      struct vouch_server_times *times,
					      struct vouch_error *error)
{
	static const char question[] =
		"SELECT " MS("clock_timestamp()") ", coalesce(" MS(
			"pg_last_xact_replay_timestamp()") ", 0)";
	VOUCH_PG_RESULT(result);

	VOUCH_TRY(vouch__pg_ask(config, member, question, deadline, &result,
				error));
	if (!vouch__pg_value_u64(result, 0, 0, &times->now_ms) ||
	    !vouch__pg_value_u64(result, 0, 1, &times->committed_ms))
		return vouch__error_set(error, VOUCH_E_MALFORMED,
					"%s reported an invalid time",
					member->name);
	return VOUCH_OK;
}

/* --- A member's current run and its newest epoch --- */

/* Only the agent starts a server with more of these than is configured. */
static const char run_sql[] =
	"SELECT (extract(epoch FROM pg_postmaster_start_time())"
	" * 1000000)::bigint, "
	"EXISTS (SELECT FROM pg_catalog.pg_show_all_settings()"
	" WHERE source = 'command line' AND name IN ('max_connections',"
	" 'max_worker_processes', 'max_wal_senders',"
	" 'max_prepared_transactions', 'max_locks_per_transaction'))";

enum vouch_error_code vouch__pg_run_observe(const struct vouch_config *config,
					    const struct vouch_member *member,
					    struct vouch_deadline deadline,
					    struct vouch_run *run,
					    struct vouch_error *error)
{
	VOUCH_PG_RESULT(result);

	*run = (struct vouch_run){ .began = 0 };
	VOUCH_TRY(vouch__pg_ask(
		config, member, run_sql,
		vouch__deadline_within(deadline, config->probe_timeout_ms),
		&result, error));
	if (!vouch__pg_value_u64(result, 0, 0, &run->began))
		return vouch__error_set(
			error, VOUCH_E_MALFORMED,
			"%s did not report its postmaster start time",
			member->name);
	run->given_more = vouch__pg_value_answer(result, 0, 1);
	return VOUCH_OK;
}

static enum vouch_error_code epoch_query(const struct vouch_config *config,
					 const struct vouch_member *member,
					 const char *sql,
					 struct vouch_deadline deadline,
					 struct vouch_epoch *epoch,
					 struct vouch_error *error)
{
	VOUCH_PG_RESULT(result);

	VOUCH_TRY(vouch__pg_ask(
		config, member, sql,
		vouch__deadline_within(deadline, config->probe_timeout_ms),
		&result, error));
	if (PQntuples(result) != 1 ||
	    !vouch__pg_value_u64(result, 0, 0, &epoch->epoch) ||
	    !vouch__pg_value_text(result, 0, 1, epoch->holder,
				  sizeof(epoch->holder)) ||
	    !vouch__pg_value_text(result, 0, 2, epoch->incarnation,
				  sizeof(epoch->incarnation)))
		return vouch__error_set(error, VOUCH_E_MALFORMED,
					"%s did not report its newest epoch",
					member->name);
	return VOUCH_OK;
}

/* Users may have dropped, emptied or locked the table. */
enum vouch_error_code vouch__pg_epoch_observe(const struct vouch_config *config,
					      const struct vouch_member *member,
					      struct vouch_deadline deadline,
					      struct vouch_epoch *epoch,
					      struct vouch_error *error)
{
	static const char sql[] = "SELECT epoch, holder, incarnation FROM"
				  " pg_vouch.epoch ORDER BY epoch DESC LIMIT 1";

	if (epoch_query(config, member, sql, deadline, epoch, error) !=
	    VOUCH_OK)
		VOUCH_TRY(epoch_query(config, member,
				      "SELECT epoch, holder, incarnation "
				      "FROM " VOUCH_PG_SPARE_EPOCH " e",
				      deadline, epoch, error));
	if (member)
		vouch__pg_wal_epoch_ask(
			config, member,
			vouch__deadline_within(deadline,
					       config->probe_timeout_ms),
			epoch);
	return VOUCH_OK;
}

/* --- The seal --- */

/*
 * A former primary publishes its seal for members that have no cluster
 * manager. The seal is on the command line of the standby that its agent
 * started afterwards, in a setting that PostgreSQL keeps but does not use.
 */

enum vouch_error_code vouch__pg_sealed(const struct vouch_config *config,
				       const struct vouch_member *member,
				       struct vouch_deadline deadline,
				       char *text, struct vouch_error *error)
{
	VOUCH_PG_CONNECTION(connection);
	VOUCH_PG_RESULT(result);

	text[0] = '\0';
	deadline = vouch__deadline_within(deadline, config->probe_timeout_ms);
	VOUCH_TRY(vouch__pg_connect_member(config, member, deadline,
					   &connection, error));
	VOUCH_TRY(vouch__pg_select(
		connection,
		"SELECT coalesce(current_setting('" VOUCH_PG_SEAL
		"', true), '') WHERE pg_is_in_recovery()",
		deadline, &result, error));
	if (PQntuples(result) == 1 &&
	    !vouch__pg_value_text(result, 0, 0, text, VOUCH_SEAL_TEXT_SIZE))
		text[0] = '\0';
	return VOUCH_OK;
}

/* --- The length of a crash recovery --- */

/* After a crash, a primary replays all WAL since the start of its last
 * checkpoint. */

uint64_t vouch__pg_replay_begins(const struct vouch_config *config)
{
	struct vouch_pg_control control;

	return vouch__pg_control_read(config, &control, VOUCH_IGNORED) ==
				       VOUCH_OK &&
			       control.state == VOUCH_PG_IN_PRODUCTION
		       ? control.redo
		       : 0;
}

uint64_t vouch__pg_replay_due(const struct vouch_config *config,
			      const struct vouch_member *member,
			      struct vouch_deadline deadline)
{
	static const char sql[] = "SELECT pg_current_wal_flush_lsn() - "
				  "redo_lsn FROM pg_control_checkpoint()";

	return number_ask(
		config, member, sql,
		vouch__deadline_within(deadline, config->probe_timeout_ms));
}
