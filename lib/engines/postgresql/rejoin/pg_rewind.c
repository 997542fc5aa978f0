/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file rewinds a diverged data directory with pg_rewind, and checks
 * beforehand whether that can work. The caller has made sure that the
 * diverged WAL is not needed, and that nobody starts a server on the
 * directory.
 */
#include "engines/postgresql/client/client.h"
#include "engines/postgresql/datadir/datadir.h"
#include "engines/postgresql/files/draft.h"
#include "engines/postgresql/rejoin/rejoin.h"
#include "engines/postgresql/replication/replication.h"
#include "engines/postgresql/server/process.h"
#include "engines/postgresql/server/server.h"
#include "engines/postgresql/server/settings.h"
#include "engines/postgresql/wal/reader.h"
#include "engines/postgresql/wal/wal.h"

enum { PATH_ROOM = VOUCH_PATH_SIZE + 64, PAUSE_MS = 200 };

enum vouch_error_code vouch__pg_source_make(const struct vouch_config *config,
					    const struct vouch_member *member,
					    char text[VOUCH_PG_SOURCE_ROOM],
					    struct vouch_error *error)
{
	char passfile[2 * sizeof(config->passfile)], *to = passfile;
	const int has_passfile = config->passfile[0] != '\0';

	for (const char *at = config->passfile; *at != '\0'; at++) {
		if (*at == '\'' || *at == '\\')
			*to++ = '\\';
		*to++ = *at;
	}
	*to = '\0';
	VOUCH_TRY(vouch__build(
		text, VOUCH_PG_SOURCE_ROOM - VOUCH_PG_TLS_ROOM, error,
		"host='%s' port='%u' user='%s' dbname='%s' "
		"application_name='vouch-rejoin' "
		"connect_timeout='10'%s%s%s%s%s",
		member->host, member->port, config->repl_user, config->database,
		member->address[0] ? " hostaddr=" : "", member->address,
		has_passfile ? " passfile='" : "", passfile,
		has_passfile ? "'" : ""));
	vouch__pg_tls_append(config, text, VOUCH_PG_SOURCE_ROOM);
	return VOUCH_OK;
}

enum vouch_answer vouch__pg_vacant(const struct vouch_config *config,
				   struct vouch_error *error)
{
	struct vouch_pg_processes processes;

	if (vouch__pg_processes_observe(config, &processes, error) != VOUCH_OK)
		return VOUCH_UNKNOWN;
	return processes.count == 0 ? VOUCH_YES : VOUCH_NO;
}

enum vouch_error_code vouch__pg_vacancy_check(const struct vouch_config *config,
					      struct vouch_error *error)
{
	struct vouch_pg_processes processes;

	VOUCH_TRY(vouch__pg_processes_observe(config, &processes, error));
	if (processes.count > 0)
		return vouch__error_set(error, VOUCH_E_STATE,
					"P6-A1: PostgreSQL is running in data "
					"directory %s",
					config->pgdata);
	return VOUCH_OK;
}

/* pg_rewind takes a standby's minimum recovery point for the end of its WAL,
 * and does nothing unless that point is after the divergence. A delayed standby
 * may not have replayed that far. A server that was stopped during crash
 * recovery has no such point. Up to version 15, pg_rewind also takes the
 * timeline from the last checkpoint, which may precede a promotion. */
static int is_recovered(const struct vouch_pg_control *control,
			uint64_t fork_lsn)
{
	return control->state == VOUCH_PG_SHUT_DOWN ||
	       (control->state == VOUCH_PG_SHUT_DOWN_IN_RECOVERY &&
		control->min_recovery_point > fork_lsn &&
		control->min_recovery_timeline <= control->checkpoint_timeline);
}

/* pg_rewind needs a clean shutdown. So a crashed server is recovered in
 * single-user mode, which refuses standby.signal. Nobody can connect to it,
 * and what it writes is discarded right afterwards. Its checkpoints must not
 * remove the WAL that pg_rewind reads. */
static enum vouch_error_code recover_alone(const struct vouch_config *config,
					   uint64_t fork_lsn,
					   struct vouch_deadline deadline,
					   struct vouch_error *error)
{
	struct vouch_pg_control control;
	char program[PATH_ROOM], file[PATH_ROOM], data[PATH_ROOM];
	const char *argv[] = { program,
			       "--single",
			       "-F",
			       "-D",
			       config->pgdata,
			       "-c",
			       "archive_mode=off",
			       "-c",
			       "synchronous_standby_names=",
			       "-c",
			       "wal_keep_size=2000000",
			       "-c",
			       file,
			       "-c",
			       data,
			       "template1",
			       NULL };

	VOUCH_TRY(vouch__pg_control_read(config, &control, error));
	if (is_recovered(&control, fork_lsn))
		return VOUCH_OK;
	VOUCH_PG_JOIN(program, config->bindir, "/postgres");
	VOUCH_PG_JOIN(data, "data_directory=", config->pgdata);
	VOUCH_PG_JOIN(file, "config_file=", config->config_file);
	if (config->config_file[0] == '\0')
		VOUCH_PG_JOIN3(file, "config_file=", config->pgdata,
			       "/postgresql.conf");
	VOUCH_TRY(vouch__pg_file_remove(config, "standby.signal", error));
	VOUCH_TRY(vouch__pg_file_remove(config, "recovery.signal", error));
	VOUCH_TRY(vouch__pg_file_remove(config, "postmaster.pid", error));
	return vouch__pg_tool_run(config, argv, deadline, NULL, error);
}

static const char checkpoint_sql[] =
	"SELECT timeline_id = ('x' || substr(pg_walfile_name("
	"pg_current_wal_insert_lsn()), 1, 8))::bit(32)::bigint"
	" FROM pg_control_checkpoint()";

/* pg_rewind takes the primary's timeline from its last checkpoint, up to
 * version 15. Before the first one after a promotion that is the former
 * timeline, and the rewound server would not start. That checkpoint is spread
 * over minutes. The members' role can hasten it only by requesting a base
 * backup, which ends when its connection is closed. */
static enum vouch_error_code checkpoint_await(const struct vouch_config *config,
					      const struct vouch_member *member,
					      struct vouch_deadline deadline,
					      vouch_tell *report,
					      struct vouch_error *error)
{
	VOUCH_PG_CONNECTION(connection);
	VOUCH_PG_CONNECTION(backup);

	VOUCH_TRY(vouch__pg_connect_member(config, member, deadline,
					   &connection, error));
	for (;;) {
		VOUCH_PG_RESULT(result);

		VOUCH_TRY(vouch__pg_select(connection, checkpoint_sql, deadline,
					   &result, error));
		if (vouch__pg_value_answer(result, 0, 0) != VOUCH_NO)
			return VOUCH_OK;
		if (!backup) {
			if (report)
				report("waiting for the primary's first "
				       "checkpoint since its promotion");
			VOUCH_TRY(vouch__pg_connect_member(
				config, member, deadline, &backup, error));
			/* After a failure, the checkpoint only takes longer. */
			(void)PQsendQuery(
				backup,
				vouch__pg_major_is_at_least(config, 15)
					? "BASE_BACKUP (CHECKPOINT 'fast')"
					: "BASE_BACKUP FAST");
		}
		(void)vouch__wait(deadline, PAUSE_MS);
	}
}

/* What the primary no longer has, restore_command may bring. */
static int archive_ask(const struct vouch_config *config,
		       struct vouch_deadline deadline)
{
	char command[VOUCH_PATH_SIZE];
	const enum vouch_error_code code = vouch__pg_configured_ask(
		config, "restore_command", deadline, command, NULL);

	/* A command that is too long to be read is still a command. */
	return code == VOUCH_E_LIMIT ||
	       (code == VOUCH_OK && command[0] != '\0');
}

/* Returns true if pg_wal has every record from `start` into the primary's
 * timeline. */
static int has_wal_from(const struct vouch_config *config, uint64_t start)
{
	VOUCH_PG_WAL(wal);
	struct vouch_error ignored = { 0 };
	struct vouch_pg_control control;
	struct vouch_pg_record last;

	return vouch__pg_control_read(config, &control, &ignored) == VOUCH_OK &&
	       vouch__pg_wal_open(config, &control,
				  control.min_recovery_timeline, &wal,
				  &ignored) == VOUCH_OK &&
	       vouch__pg_wal_last(&wal, start, &last, &ignored) == VOUCH_OK &&
	       last.timeline == control.min_recovery_timeline;
}

/* pg_rewind also succeeds if it has done nothing, or if the server cannot
 * start. Replay starts at the redo point of the last common checkpoint, and
 * pg_rewind removes the WAL after that point unless the primary has it. */
static enum vouch_error_code result_check(const struct vouch_config *config,
					  struct vouch_deadline deadline,
					  struct vouch_error *error)
{
	char label[VOUCH_PATH_SIZE], start[24];
	uint64_t lsn;

	if (vouch__pg_text_read(config, "backup_label", label, sizeof(label),
				VOUCH_IGNORED) != VOUCH_OK ||
	    sscanf(label, "START WAL LOCATION: %23s", start) != 1 ||
	    !vouch__pg_lsn_parse(start, &lsn))
		return vouch__error_set(error, VOUCH_E_ENGINE,
					"pg_rewind did not rewind data "
					"directory %s",
					config->pgdata);
	if (has_wal_from(config, lsn) || archive_ask(config, deadline))
		return VOUCH_OK;
	return vouch__error_set(error, VOUCH_E_STATE,
				"the rewound server needs the WAL since %s, "
				"and the primary no longer has all of it",
				start);
}

static enum vouch_error_code program_run(const struct vouch_config *config,
					 const struct vouch_member *member,
					 struct vouch_deadline deadline,
					 vouch_tell *report,
					 struct vouch_error *error)
{
	static const char no_triggers[] = " options='-c event_triggers=off'";
	char program[PATH_ROOM],
		source[VOUCH_PG_SOURCE_ROOM + sizeof(VOUCH_PG_KEEPALIVES) +
		       sizeof(no_triggers)];
	const char *argv[] = { program,
			       "--progress",
			       "--no-ensure-shutdown",
			       "--no-sync", /* the draft is synced as a whole */
			       "-D",
			       config->pgdata,
			       "--source-server",
			       source,
			       NULL };
	uint64_t flushed;

	VOUCH_PG_JOIN(program, config->bindir, "/pg_rewind");
	VOUCH_TRY(vouch__pg_source_make(config, member, source, error));
	strcat(source, VOUCH_PG_KEEPALIVES);
	/* A login trigger would run as the role that may read every file. */
	if (vouch__pg_major_is_at_least(config, 17))
		strcat(source, no_triggers);
	VOUCH_TRY(vouch__pg_flushed_query(config, member, &flushed, error));
	VOUCH_TRY(vouch__pg_tool_run(config, argv, deadline, report, error));
	VOUCH_TRY(result_check(config, deadline, error));
	return vouch__pg_rewind_wal_fetch(config, member, flushed, deadline,
					  error);
}

enum vouch_error_code
vouch__pg_rewind_prepare(const struct vouch_config *config,
			 const struct vouch_member *member,
			 struct vouch_deadline deadline, vouch_tell *report,
			 struct vouch_error *error)
{
	VOUCH_TRY(vouch__pg_vacancy_check(config, error));
	VOUCH_TRY(vouch__pg_slot_reserve(config, member, deadline, report,
					 error));
	return checkpoint_await(config, member, deadline, report, error);
}

enum vouch_error_code
vouch__pg_rewind_draft(const struct vouch_config *config,
		       const struct vouch_member *member,
		       const struct vouch_pg_places *places, int in_place,
		       uint64_t fork_lsn, struct vouch_deadline deadline,
		       vouch_tell *report, struct vouch_error *error)
{
	const struct vouch_files files = { config, deadline, error };
	VOUCH_LOCAL(struct vouch_config, draft);

	VOUCH_TRY(vouch__pg_draft_config(config, draft, error));
	VOUCH_TRY(vouch__pg_rewind_prepare(config, member, deadline, report,
					   error));
	VOUCH_TRY(vouch__pg_draft_begin(&files, places));
	VOUCH_TRY(vouch__pg_draft_fill(&files, places, in_place));
	VOUCH_TRY(recover_alone(draft, fork_lsn, deadline, error));
	/* Replaying CREATE TABLESPACE points the link at the old files. */
	VOUCH_TRY(vouch__pg_draft_check(&files, places));
	VOUCH_TRY(program_run(draft, member, deadline, report, error));
	VOUCH_TRY(vouch__pg_file_ensure(draft, "standby.signal", error));
	return vouch__pg_draft_finish(&files, places);
}

/* --- Whether a rewind is possible --- */

/*
 * pg_rewind does not check that the primary has kept its WAL since the fork.
 * The rewound server needs that WAL to start.
 */

static const char privileges_sql[] =
	"SELECT current_setting('data_checksums') = 'on'"
	" OR current_setting('wal_log_hints') = 'on'," VOUCH_PG_MAY_REWIND(
		"current_user");

/* Finds the primary's segment of a later timeline that contains the fork. A
 * position at the beginning of a segment is named after the previous one. A
 * replication connection takes no parameters. */
#define KEPT_SQL                                                               \
	"SELECT EXISTS (SELECT FROM pg_ls_dir('pg_wal', true, false) AS"       \
	" f(name) WHERE length(name) = 24 AND substr(name, 1, 8) > '%08X' AND" \
	" substr(name, 9) = substr(pg_walfile_name('%s'::pg_lsn + 1), 9))"

static enum vouch_answer privileges_query(const struct vouch_config *config,
					  PGconn *connection,
					  struct vouch_deadline deadline,
					  struct vouch_error *why)
{
	enum vouch_answer hints = VOUCH_UNKNOWN, allowed = VOUCH_UNKNOWN;
	VOUCH_PG_RESULT(result);

	if (vouch__pg_select(connection, privileges_sql, deadline, &result,
			     why) == VOUCH_OK) {
		hints = vouch__pg_value_answer(result, 0, 0);
		allowed = vouch__pg_value_answer(result, 0, 1);
	}
	if (hints == VOUCH_YES && allowed == VOUCH_YES)
		return VOUCH_YES;
	if (hints == VOUCH_NO)
		(void)vouch__error_set(
			why, VOUCH_E_STATE,
			"neither data checksums nor wal_log_hints are enabled");
	else if (allowed == VOUCH_NO)
		(void)vouch__error_set(why, VOUCH_E_STATE,
				       "role %s lacks the privileges to read "
				       "the primary's files (see vouch(8))",
				       config->repl_user);
	return VOUCH_NO;
}

/* --- The WAL since the fork --- */

static enum vouch_answer log_ask(const struct vouch_config *config,
				 PGconn *connection, uint32_t fork_timeline,
				 uint64_t fork_lsn,
				 struct vouch_deadline deadline,
				 struct vouch_error *why)
{
	char lsn[24], sql[sizeof(KEPT_SQL) + 32];
	enum vouch_answer kept;

	VOUCH_PRINT(lsn, "%X/%X", VOUCH_LSN(fork_lsn));
	if (VOUCH_BUILD(sql, why, KEPT_SQL, fork_timeline, lsn) != VOUCH_OK)
		return VOUCH_NO;
	kept = vouch__pg_select_answer(connection, sql, deadline, why);
	if (kept == VOUCH_YES ||
	    (kept == VOUCH_NO && archive_ask(config, deadline)))
		return VOUCH_YES;
	if (kept == VOUCH_NO)
		(void)vouch__error_set(why, VOUCH_E_STATE,
				       "the primary no longer has the WAL "
				       "since %s, where the timelines diverged",
				       lsn);
	return VOUCH_NO;
}

enum vouch_answer vouch__pg_rewind_possible(const struct vouch_config *config,
					    const struct vouch_member *member,
					    uint32_t fork_timeline,
					    uint64_t fork_lsn,
					    struct vouch_deadline deadline,
					    struct vouch_error *why)
{
	enum vouch_answer answer;
	PGconn *connection;

	if (vouch__pg_connect_member(config, member, deadline, &connection,
				     why) != VOUCH_OK)
		return VOUCH_NO;
	answer = privileges_query(config, connection, deadline, why);
	if (answer == VOUCH_YES)
		answer = log_ask(config, connection, fork_timeline, fork_lsn,
				 deadline, why);
	PQfinish(connection);
	return answer == VOUCH_YES ? vouch__pg_places_are_here(config, member,
							       deadline, why)
				   : answer;
}
