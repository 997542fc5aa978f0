/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file rewinds a diverged data directory with pg_rewind, and checks
 * beforehand whether that can work. The caller has made sure that the
 * diverged WAL is not needed, and that nobody starts a server on the
 * directory.
 */
#include "engines/postgresql/client/client.h"
#include "engines/postgresql/client/logins.h"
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

#define CHECKSUMS_DIFFER                                                       \
	"this node and the primary have different settings for data checksums"

enum vouch_error_code vouch__pg_source_make(const struct vouch_config *own,
					    const struct vouch_member *member,
					    char text[VOUCH_PG_SOURCE_ROOM],
					    struct vouch_error *error)
{
	VOUCH_PG_LOGIN(config, own, member);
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
	"SELECT (current_setting('server_version_num')::int >= 160000 OR"
	" timeline_id = ('x' || substr(pg_walfile_name("
	"pg_current_wal_insert_lsn()), 1, 8))::bit(32)::bigint) AND"
	" (full_page_writes OR current_setting('full_page_writes') = 'off')"
	" FROM pg_control_checkpoint()";

/* pg_rewind takes the primary's timeline from its last checkpoint, up to
 * version 15. Before the first one after a promotion that is the former
 * timeline, and the rewound server would not start. In any version, a page that
 * is copied while it is written needs an image since that checkpoint.
 *
 * The next checkpoint is spread over minutes. The members' role can hasten it
 * only by requesting a base backup, which ends when its connection is closed.
 */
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
	const uint64_t lsn = vouch__pg_label_start(config);

	if (lsn == 0)
		return vouch__error_set(error, VOUCH_E_ENGINE,
					"pg_rewind did not rewind data "
					"directory %s",
					config->pgdata);
	if (has_wal_from(config, lsn) || archive_ask(config, deadline))
		return VOUCH_OK;
	return vouch__error_set(error, VOUCH_E_STATE,
				"the rewound server needs the WAL since %X/%X, "
				"and the primary no longer has all of it",
				VOUCH_LSN(lsn));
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

/* pg_rewind installs the primary's pg_control, whichever pages it has kept. */
static enum vouch_error_code
checksums_check(const struct vouch_config *draft,
		const struct vouch_pg_control *before,
		struct vouch_error *error)
{
	struct vouch_pg_control after;

	VOUCH_TRY(vouch__pg_control_read(draft, &after, error));
	if (after.data_checksums == before->data_checksums)
		return VOUCH_OK;
	return vouch__error_set(error, VOUCH_E_STATE, CHECKSUMS_DIFFER);
}

enum vouch_error_code
vouch__pg_rewind_draft(const struct vouch_config *config,
		       const struct vouch_member *member,
		       const struct vouch_pg_places *known, int in_place,
		       uint64_t fork_lsn, struct vouch_deadline deadline,
		       vouch_tell *report, struct vouch_error *error)
{
	const struct vouch_files files = { config, deadline, error };
	VOUCH_LOCAL(struct vouch_config, draft);
	VOUCH_LOCAL(struct vouch_pg_places, places);
	struct vouch_pg_control before;

	*places = *known;
	VOUCH_TRY(vouch__pg_control_read(config, &before, error));
	VOUCH_TRY(vouch__pg_rewind_prepare(config, member, deadline, report,
					   error));
	VOUCH_TRY(vouch__pg_draft_begin(&files, places, draft));
	VOUCH_TRY(vouch__pg_draft_fill(&files, places, in_place));
	VOUCH_TRY(recover_alone(draft, fork_lsn, deadline, error));
	/* Replaying CREATE TABLESPACE points the link at the old files. */
	VOUCH_TRY(vouch__pg_draft_check(&files, places));
	VOUCH_TRY(program_run(draft, member, deadline, report, error));
	VOUCH_TRY(checksums_check(draft, &before, error));
	VOUCH_TRY(vouch__pg_relations_verify(
		VOUCH_FILES(draft, deadline, error)));
	VOUCH_TRY(vouch__pg_file_ensure(draft, "standby.signal", error));
	return vouch__pg_draft_finish(&files, places);
}

/* --- Whether a rewind is possible --- */

enum { XLOG_CHECKPOINT = 0x10, XLOG_PARAMETERS = 0x60, HINTS_AT = 24 };

static const char source_sql[] =
	"SELECT current_setting('data_checksums'),"
	" current_setting('full_page_writes') = 'on'," VOUCH_PG_MAY_REWIND(
		"current_user");

/* Finds the primary's segment of a later timeline that contains the fork. A
 * position at the beginning of a segment is named after the previous one. A
 * replication connection takes no parameters. */
#define KEPT_SQL                                                               \
	"SELECT EXISTS (SELECT FROM pg_ls_dir('pg_wal', true, false) AS"       \
	" f(name) WHERE length(name) = 24 AND substr(name, 1, 8) > '%08X' AND" \
	" substr(name, 9) = substr(pg_walfile_name('%s'::pg_lsn + 1), 9))"

static enum vouch_error_code
source_check(const struct vouch_files *files,
	     const struct vouch_pg_control *control, PGconn *connection)
{
	VOUCH_PG_RESULT(result);
	char checksums[32];

	VOUCH_TRY(vouch__pg_select(connection, source_sql, files->deadline,
				   &result, files->error));
	if (!vouch__pg_value_text(result, 0, 0, checksums, sizeof(checksums)) ||
	    control->data_checksums > 1 ||
	    strcmp(checksums, control->data_checksums ? "on" : "off") != 0)
		return vouch__error_set(files->error, VOUCH_E_STATE,
					CHECKSUMS_DIFFER);
	if (vouch__pg_value_answer(result, 0, 1) != VOUCH_YES)
		return vouch__error_set(
			files->error, VOUCH_E_STATE,
			"full_page_writes is off on the primary");
	if (vouch__pg_value_answer(result, 0, 2) != VOUCH_YES)
		return vouch__error_set(files->error, VOUCH_E_STATE,
					"role %s lacks the privileges to read "
					"the primary's files (see vouch(8))",
					files->config->repl_user);
	return VOUCH_OK;
}

/* pg_rewind does not check that the primary has kept its WAL since the fork.
 * The rewound server needs that WAL to start. */
static enum vouch_error_code source_wal_check(const struct vouch_files *files,
					      PGconn *connection,
					      uint32_t fork_timeline,
					      uint64_t fork_lsn)
{
	char lsn[24], sql[sizeof(KEPT_SQL) + 32];
	enum vouch_answer kept;

	VOUCH_PRINT(lsn, "%X/%X", VOUCH_LSN(fork_lsn));
	VOUCH_TRY(VOUCH_BUILD(sql, files->error, KEPT_SQL, fork_timeline, lsn));
	kept = vouch__pg_select_answer(connection, sql, files->deadline,
				       files->error);
	if (kept == VOUCH_UNKNOWN)
		return VOUCH_E_ENGINE;
	if (kept == VOUCH_YES || archive_ask(files->config, files->deadline))
		return VOUCH_OK;
	return vouch__error_set(files->error, VOUCH_E_STATE,
				"the primary no longer has the WAL "
				"since %s, where the timelines diverged",
				lsn);
}

struct hints {
	int are_logged;	 /* as far as is known */
	int has_ended;	 /* a transaction */
	int is_recorded; /* the setting, by a record */
};

/* A record of changed parameters has the new wal_log_hints, but not the old
 * one. Only a transaction that ends after the fork can cause a wrong hint. */
static enum vouch_error_code hints_visit(void *data,
					 const struct vouch_pg_record *record,
					 const struct vouch_pg_decoded *decoded,
					 struct vouch_error *error)
{
	struct hints *hints = data;

	(void)error;
	if (record->manager == VOUCH_PG_RMGR_TRANSACTION)
		hints->has_ended = 1;
	if (record->manager != VOUCH_PG_RMGR_XLOG ||
	    record->info != XLOG_PARAMETERS)
		return VOUCH_OK;
	if ((hints->has_ended && !hints->is_recorded) ||
	    !vouch__pg_number_at(decoded->main, HINTS_AT, 1))
		hints->are_logged = 0;
	hints->is_recorded = 1;
	return VOUCH_OK;
}

/* pg_rewind reads this node's WAL from the last checkpoint before the fork. */
static enum vouch_error_code
target_wal_read(const struct vouch_files *files,
		const struct vouch_pg_control *control, uint64_t fork_lsn,
		struct hints *hints)
{
	struct vouch_error *error = files->error;
	struct vouch_directory directory;
	struct vouch_pg_record record;
	VOUCH_PG_WAL(wal);

	VOUCH_TRY(
		vouch__pg_directory_observe(files->config, &directory, error));
	VOUCH_TRY(vouch__pg_wal_open(files->config, control, directory.timeline,
				     &wal, error));
	VOUCH_TRY(vouch__pg_wal_before(&wal, fork_lsn, &record, error));
	VOUCH_TRY(vouch__pg_decode_each(&wal, record.end, directory.log_end,
					hints_visit, hints, error));
	/* The end of the WAL was found by reading on from that checkpoint. */
	if (control->checkpoint < fork_lsn)
		return VOUCH_OK;
	while (record.manager != VOUCH_PG_RMGR_XLOG ||
	       record.info > XLOG_CHECKPOINT)
		VOUCH_TRY(vouch__pg_wal_record(&wal, record.previous, 0,
					       &record, error));
	return VOUCH_OK;
}

/* pg_rewind finds a changed page only in this node's WAL, so hint bits must
 * have been logged ever since the fork. A standby sets them by its own
 * wal_log_hints, and its pg_control has that of its primary. */
static enum vouch_error_code
target_check(const struct vouch_files *files,
	     const struct vouch_pg_control *control, uint64_t fork_lsn)
{
	struct hints hints = { .are_logged = control->logs_hints };
	char setting[VOUCH_PATH_SIZE];

	if (control->backup_start != 0 ||
	    !vouch__pg_file_is_missing(files->config, "backup_label"))
		return vouch__error_set(
			files->error, VOUCH_E_STATE,
			"this node has not finished the recovery of a backup");
	if (target_wal_read(files, control, fork_lsn, &hints) != VOUCH_OK)
		return vouch__error_prefix(files->error,
					   "could not read this node's WAL "
					   "since the last common checkpoint");
	if ((control->data_checksums != 0 &&
	     (!hints.has_ended ||
	      vouch__pg_checksums_since(files->config) <= fork_lsn)) ||
	    (hints.are_logged &&
	     vouch__pg_configured_ask(files->config, "wal_log_hints",
				      files->deadline, setting,
				      NULL) == VOUCH_OK &&
	     strcmp(setting, "on") == 0))
		return VOUCH_OK;
	return vouch__error_set(
		files->error, VOUCH_E_STATE,
		"neither data checksums nor wal_log_hints were enabled on this "
		"node ever since the divergence");
}

enum vouch_answer vouch__pg_rewind_possible(const struct vouch_config *config,
					    const struct vouch_member *member,
					    uint32_t fork_timeline,
					    uint64_t fork_lsn,
					    struct vouch_deadline deadline,
					    struct vouch_error *why)
{
	const struct vouch_files files = { config, deadline, why };
	struct vouch_pg_control control;
	VOUCH_PG_CONNECTION(connection);

	if (vouch__pg_control_read(config, &control, why) != VOUCH_OK ||
	    vouch__pg_connect_member(config, member, deadline, &connection,
				     why) != VOUCH_OK ||
	    source_check(&files, &control, connection) != VOUCH_OK ||
	    source_wal_check(&files, connection, fork_timeline, fork_lsn) !=
		    VOUCH_OK ||
	    vouch__pg_places_are_here(config, member, deadline, why) !=
		    VOUCH_YES)
		return VOUCH_NO;
	return target_check(&files, &control, fork_lsn) == VOUCH_OK ? VOUCH_YES
								    : VOUCH_NO;
}
