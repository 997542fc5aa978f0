/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* Leaving recovery, and proof that it was left as meant. */
#include <signal.h>

#include "engines/postgresql/client/client.h"
#include "engines/postgresql/datadir/datadir.h"
#include "engines/postgresql/datadir/unlogged.h"
#include "engines/postgresql/promotion/promotion.h"
#include "engines/postgresql/replication/replication.h"
#include "engines/postgresql/server/process.h"
#include "engines/postgresql/server/server.h"
#include "engines/postgresql/server/summarizer.h"
#include "engines/postgresql/server/settings.h"
#include "engines/postgresql/unopened/unopened.h"
#include "engines/postgresql/wal/numbering.h"
#include "engines/postgresql/wal/reserve.h"
#include "engines/postgresql/wal/wal.h"

enum { PAUSE_MS = 5, GRACE_MS = 1000 };

static enum vouch_error_code answer_ask(PGconn *connection, const char *sql,
					struct vouch_deadline deadline,
					enum vouch_answer *answer,
					struct vouch_error *error)
{
	VOUCH_PG_RESULT(result);

	*answer = VOUCH_UNKNOWN;
	VOUCH_TRY(vouch__pg_select(connection, sql, deadline, &result, error));
	*answer = vouch__pg_value_answer(result, 0, 0);
	if (*answer == VOUCH_UNKNOWN)
		return vouch__error_set(error, VOUCH_E_MALFORMED,
					"the local server returned an invalid "
					"result");
	return VOUCH_OK;
}

static enum vouch_error_code recovery_ask(PGconn *connection,
					  struct vouch_deadline deadline,
					  enum vouch_answer *recovery,
					  struct vouch_error *error)
{
	return answer_ask(connection, "SELECT pg_is_in_recovery()", deadline,
			  recovery, error);
}

/* A promotion cannot be cancelled. Without a cluster manager, only the claim
 * shows it to the other members. So the claim's session waits for it, and keeps
 * the lock even if this process times out or is killed (P6-A1). */
static enum vouch_error_code request_send(const struct vouch_config *config,
					  PGconn *connection,
					  struct vouch_deadline deadline,
					  enum vouch_answer *sent,
					  struct vouch_error *error)
{
	PGconn *claimant = vouch__pg_claimant();

	if (!claimant || strcmp(config->manager, "none") != 0)
		return answer_ask(connection, "SELECT pg_promote(false)",
				  deadline, sent, error);
	VOUCH_TRY(vouch__pg_command(claimant,
				    "SET client_connection_check_interval = 0",
				    deadline, error));
	/* That function returns up to 100 ms late, so nobody awaits its result. */
	*sent = VOUCH_UNKNOWN;
	if (PQsendQuery(claimant, "SELECT pg_promote(true, 200000000)") &&
	    PQflush(claimant) == 0)
		*sent = VOUCH_YES;
	return VOUCH_OK;
}

static enum vouch_error_code recovery_leave(const struct vouch_config *config,
					    PGconn *connection,
					    struct vouch_deadline deadline,
					    struct vouch_error *error)
{
	enum vouch_answer recovery, sent;

	VOUCH_TRY(recovery_ask(connection, deadline, &recovery, error));
	if (recovery == VOUCH_NO)
		return vouch__error_set(error, VOUCH_E_STATE,
					"the server is already a primary");
	VOUCH_TRY(request_send(config, connection, deadline, &sent, error));
	if (sent != VOUCH_YES)
		return vouch__error_set(error, VOUCH_E_ENGINE,
					"PostgreSQL did not accept the "
					"promotion request");
	for (;;) {
		VOUCH_TRY(recovery_ask(connection, deadline, &recovery, error));
		if (recovery == VOUCH_NO)
			return VOUCH_OK;
		(void)vouch__wait(deadline, PAUSE_MS);
	}
}

/* Does this run of the server listen to drawn names alone? What is not known, or may
 * change while it runs, is none. */
static int is_sure_of_members(PGconn *connection, struct vouch_deadline deadline)
{
	char list[VOUCH_NODES_MAX * (VOUCH_PG_NAME_SIZE + 4) + 32];
	VOUCH_PG_RESULT(result);

	return vouch__pg_select(connection,
				"SELECT setting FROM pg_show_all_settings() "
				"WHERE name = 'synchronous_standby_names' "
				"AND source = 'command line'",
				deadline, &result, VOUCH_IGNORED) == VOUCH_OK &&
	       PQntuples(result) == 1 &&
	       vouch__pg_value_text(result, 0, 0, list, sizeof(list)) &&
	       vouch__pg_names_are_drawn(list);
}

/*
 * P6-S1: a member whose log runs beyond the switch point may still connect. It
 * asks for the old timeline from the beginning of the segment that its log ends
 * in, and reports that end as flushed; a server that knows its members by plain
 * names takes this for an acknowledgement of what now lies at the same position
 * on the new timeline. It is refused once that segment begins after the switch
 * point, so that nothing may be committed in the segment that the switch point
 * is in.
 *
 * Where all names are drawn such a member is not heard (replication.h). Clients
 * then need not wait until each standby has the rest of the segment, which is
 * empty.
 */
static enum vouch_error_code segment_leave(PGconn *connection,
					   struct vouch_deadline deadline,
					   struct vouch_error *error)
{
	if (is_sure_of_members(connection, deadline))
		return VOUCH_OK;
	return vouch__pg_command(connection, "SELECT pg_switch_wal()", deadline,
				 error);
}

static enum vouch_error_code timeline_ask(PGconn *connection,
					  struct vouch_deadline deadline,
					  uint32_t *timeline,
					  struct vouch_error *error)
{
	VOUCH_PG_RESULT(result);

	VOUCH_TRY(vouch__pg_select(
		connection,
		"SELECT ('x' || substr(pg_walfile_name("
		"pg_current_wal_insert_lsn()), 1, 8))::bit(32)::bigint",
		deadline, &result, error));
	if (!vouch__pg_value_u32(result, 0, 0, timeline))
		return vouch__error_set(error, VOUCH_E_MALFORMED,
					"the local server did not report its "
					"timeline");
	return VOUCH_OK;
}

/* The new timeline begins where its history says that its parent ended. */
static enum vouch_error_code result_verify(const struct vouch_config *config,
					   PGconn *connection,
					   uint32_t from_timeline,
					   struct vouch_deadline deadline,
					   uint32_t *timeline,
					   uint64_t *start_lsn,
					   struct vouch_error *error)
{
	struct vouch_timelines history;
	struct vouch_switch parent = { 0 };

	VOUCH_TRY(timeline_ask(connection, deadline, timeline, error));
	VOUCH_TRY(vouch__pg_history_read(config, *timeline, &history, error));
	if (history.count > 0)
		parent = history.ancestors[history.count - 1];
	vouch__timelines_release(&history);
	if (*timeline <= from_timeline || parent.timeline == 0 ||
	    parent.timeline != from_timeline)
		return vouch__error_set(error, VOUCH_E_CONFLICT,
					"the server switched from timeline %u "
					"to timeline %u, whose parent is "
					"timeline %u", from_timeline,
					*timeline, parent.timeline);
	*start_lsn = parent.end_lsn;
	return VOUCH_OK;
}

/* From the moment on that recovery was left, whoever asked for it. */
static enum vouch_error_code finish(const struct vouch_config *config,
				    PGconn *connection, uint32_t from_timeline,
				    struct vouch_deadline deadline,
				    uint32_t *timeline, uint64_t *start_lsn,
				    struct vouch_error *error)
{
	struct vouch_error flag_error;
	enum vouch_error_code flag, code;

	code = segment_leave(connection, deadline, error);
	/* Whatever came of it: nobody's restart may be a primary. */
	flag = vouch__pg_file_ensure(config, "standby.signal", &flag_error);
	/* Not every promotion can query the server beforehand. */
	if (code == VOUCH_OK)
		code = vouch__pg_stale_slots_drop(config, connection, deadline,
						  error);
	if (code == VOUCH_OK)
		code = result_verify(config, connection, from_timeline, deadline,
				     timeline, start_lsn, error);
	if (code == VOUCH_OK && flag != VOUCH_OK) {
		if (error != NULL)
			*error = flag_error;
		return flag;
	}
	return code;
}

/* A server that cannot begin its new timeline, for lack of space perhaps, ends
 * and takes the connection along: it says why in its log. */
static enum vouch_error_code ended_explain(const struct vouch_config *config,
					   int log, off_t log_from,
					   struct vouch_error *error)
{
	char line[420];

	vouch__pg_end_reason(config, log, log_from, line, sizeof(line));
	return vouch__error_set(error, VOUCH_E_ENGINE,
				"PostgreSQL failed during the promotion: %s",
				line);
}

/* A server that leaves recovery removes this file, and ends if somebody else has.
 * Mostly it is there, and the promotion waits for no disk. */
static void flag_restore(const struct vouch_config *config)
{
	if (vouch__pg_file_is_missing(config, "standby.signal"))
		vouch__pg_standby_signal_try(config);
}

/* A server that vouch did not start lacks the command that restores the files,
 * and must reset its unlogged relations itself. */
static enum vouch_error_code unlogged_prepare(const struct vouch_config *config,
					      PGconn *connection,
					      struct vouch_deadline deadline,
					      struct vouch_error *error)
{
	static const char sql[] =
		"SELECT pg_wal_lsn_diff(pg_last_wal_replay_lsn(), '0/0')"
		" WHERE pg_is_in_recovery() AND strpos(current_setting("
		"'recovery_end_command'), '" VOUCH_PG_HOLDING "') > 0";
	const struct vouch_deadline half = vouch__deadline_within(
		deadline, vouch__deadline_left_ms(deadline) / 2);
	uint64_t replayed;
	VOUCH_PG_RESULT(result);

	if (!vouch__pg_unlogged_is_held(config))
		return VOUCH_OK;
	VOUCH_TRY(vouch__pg_select(connection, sql, deadline, &result, error));
	if (PQntuples(result) == 1 &&
	    vouch__pg_value_u64(result, 0, 0, &replayed))
		vouch__pg_unlogged_prepare(config, replayed, half);
	else
		vouch__pg_unlogged_cancel(config);
	return VOUCH_OK;
}

/* Requests the promotion as pg_ctl does, and waits for it. */
static enum vouch_error_code signal_promote(const struct vouch_config *config,
					    int log,
					    struct vouch_deadline deadline,
					    struct vouch_error *error)
{
	const off_t log_from = lseek(log, 0, SEEK_END);
	const struct vouch_deadline grace = vouch__deadline_in(GRACE_MS);
	struct vouch_pg_recovery recovery;

	VOUCH_TRY(vouch__pg_recovery_find(config, &recovery, error));
	VOUCH_TRY(vouch__pg_file_ensure(config, "promote", error));
	(void)kill(recovery.postmaster, SIGUSR1);
	while (vouch__pg_is_starting(config) ||
	       vouch__pg_is_child(recovery.postmaster, recovery.startup)) {
		if (!vouch__wait(deadline, PAUSE_MS))
			return vouch__error_set(error, VOUCH_E_TIMEOUT,
						"PostgreSQL did not leave "
						"recovery in time");
		if (vouch__deadline_left_ms(grace) == 0)
			vouch__pg_conflicts_end(&recovery);
	}
	return vouch__pg_status_read(config) == VOUCH_PG_STATUS_READY
		       ? VOUCH_OK
		       : ended_explain(config, log, log_from, error);
}

/* Promotes a standby that rejects queries. Only a query can show that its
 * unlogged tables may be kept. */
static enum vouch_error_code
unopened_promote(const struct vouch_config *config, int log,
		 uint32_t from_timeline, struct vouch_deadline deadline,
		 uint32_t *timeline, uint64_t *start_lsn,
		 struct vouch_error *error)
{
	VOUCH_PG_POOLED(connection, config, NULL);
	enum vouch_error_code code;

	vouch__pg_unlogged_cancel(config);
	vouch__pg_last_segment_keep(config, NULL, from_timeline, deadline);
	vouch__pg_summarizer_bypass(config, NULL, deadline);
	flag_restore(config);
	code = signal_promote(config, log, deadline, error);
	vouch__pg_standby_signal_try(config);
	VOUCH_TRY(code);
	VOUCH_TRY(vouch__pg_ask_local(config, deadline, &connection, NULL,
				      error));
	vouch__pg_slots_expect(config, connection, deadline);
	return finish(config, connection, from_timeline, deadline, timeline,
		      start_lsn, error);
}

static enum vouch_error_code promote(const struct vouch_config *config, int log,
				     uint32_t from_timeline,
				     struct vouch_deadline deadline,
				     uint32_t *timeline, uint64_t *start_lsn,
				     struct vouch_error *error)
{
	enum vouch_error_code code = VOUCH_OK;
	VOUCH_PG_POOLED(connection, config, NULL);
	off_t log_from = lseek(log, 0, SEEK_END);
	int lowered = 0;

	VOUCH_TRY(vouch__pg_ask_local(config, deadline, &connection, NULL,
				      error));
	VOUCH_TRY(vouch__pg_stale_slots_drop(config, connection, deadline,
					     error));
	vouch__pg_slots_expect(config, connection, deadline);
	vouch__pg_last_segment_keep(config, connection, from_timeline, deadline);
	vouch__pg_summarizer_bypass(config, connection, deadline);
	VOUCH_TRY(unlogged_prepare(config, connection, deadline, error));
	/* A starting server would take a placeholder for its target timeline. */
	if (!vouch__pg_timeline_is_taken(config, from_timeline + 1) &&
	    vouch__pg_lower_is_due(config, connection, deadline)) {
		PQfinish(connection);
		lowered = vouch__pg_lower(config, deadline);
		VOUCH_TRY(vouch__pg_connect_local(config, deadline, &connection,
					       NULL, error));
	}
	if (!lowered) {
		flag_restore(config);
		code = recovery_leave(config, connection, deadline, error);
	}
	if (code == VOUCH_OK)
		code = finish(config, connection, from_timeline, deadline,
			      timeline, start_lsn, error);
	else /* It may still leave recovery: no restart may be a primary. */
		vouch__pg_standby_signal_try(config);
	if (code == VOUCH_E_ENGINE && PQstatus(connection) == CONNECTION_BAD)
		code = ended_explain(config, log, log_from, error);
	return code;
}

enum vouch_error_code vouch__pg_promote(const struct vouch_config *config,
					uint32_t from_timeline,
					struct vouch_deadline deadline,
					uint32_t *timeline, uint64_t *start_lsn,
					struct vouch_error *error)
{
	/* A log that cannot be read only leaves a reason out. */
	VOUCH_OWNED_FD(log) =
		vouch__pg_log_open(VOUCH_PG_SYSTEM_LOGS, config, VOUCH_IGNORED);

	*timeline = 0;
	*start_lsn = 0;
	vouch__pg_reserve_adjust(config);
	vouch__pg_restore_pause(config, 1);
	/* A hanging archive_cleanup_command would block all checkpoints. */
	if (vouch__pg_is_configured(config, "archive_cleanup_command"))
		(void)vouch__pg_commands_tell(vouch__pg_pid_written(config),
					      VOUCH_PG_CLEANS_UP, SIGTERM);
	return (vouch__pg_rejects_queries(config) ? unopened_promote : promote)(
		config, log, from_timeline, deadline, timeline, start_lsn,
		error);
}

enum vouch_error_code
vouch__pg_promote_finish(const struct vouch_config *config,
			 uint32_t from_timeline, struct vouch_deadline deadline,
			 uint32_t *timeline, uint64_t *start_lsn,
			 struct vouch_error *error)
{
	enum vouch_answer recovery;
	VOUCH_PG_CONNECTION(connection);

	*timeline = 0;
	*start_lsn = 0;
	VOUCH_TRY(vouch__pg_connect_local(config, deadline, &connection, NULL,
					  error));
	VOUCH_TRY(recovery_ask(connection, deadline, &recovery, error));
	if (recovery != VOUCH_NO)
		return vouch__error_set(error, VOUCH_E_STATE,
					"the server is still in recovery");
	return finish(config, connection, from_timeline, deadline, timeline,
		      start_lsn, error);
}
