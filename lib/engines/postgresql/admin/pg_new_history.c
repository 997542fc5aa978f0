/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * Opens a data directory for a new history. The server has no network
 * meanwhile, and its socket is in the state directory: no client writes to it
 * (P6-A1). It terminates with the command.
 */
#include <sys/wait.h>

#include "common/file_system.h"
#include "engines/postgresql/client/client.h"
#include "engines/postgresql/datadir/unlogged.h"
#include "engines/postgresql/unprivileged/child.h"
#define VOUCH_KEEPS_NAMES
#include "engines/postgresql/unprivileged.h"

enum { PAUSE_MS = 50, STOP_MS = 600000 };

static const char *const always[] = {
	"--listen_addresses=",
	"--synchronous_standby_names=",
	"--hot_standby=off",
	"--fsync=on",
	"--restart_after_crash=off",
	"--recovery_min_apply_delay=0",
	"--recovery_target_action=promote",
	/* A subscription would confirm to its publisher what no standby has. */
	"--max_logical_replication_workers=0",
	/* The workers of preloaded libraries, such as pg_cron, write too. */
	"--max_worker_processes=0",
	"--autovacuum=off",
	NULL,
};

static int server_spawn(const struct vouch_config *config,
			const char *const *settings,
			enum vouch_pg_archiving archiving, int log,
			pid_t *child)
{
	struct vouch_pg_arguments all = { .count = 0 };

	vouch__pg_argument_add(&all, "%s/postgres", config->bindir);
	vouch__pg_argument_add(&all, "-D");
	vouch__pg_argument_add(&all, "%s", config->pgdata);
	vouch__pg_argument_add(&all, "--data_directory=%s", config->pgdata);
	vouch__pg_argument_add(&all, "--unix_socket_directories=\"%s\"",
			       config->state_dir);
	vouch__pg_argument_add(
		&all, "--port=%u",
		vouch__config_member(config, config->node)->port);
	/* Its checkpoints leave the WAL that a standby needs to follow. */
	vouch__pg_argument_add(&all, "--wal_keep_size=%d",
			       config->slot_keep_mb);
	if (config->config_file[0] != '\0')
		vouch__pg_argument_add(&all, "--config_file=%s",
				       config->config_file);
	if (archiving == VOUCH_WAL_WAITS)
		vouch__pg_argument_add(&all, "--archive_command=");
	if (archiving == VOUCH_WAL_WAITS &&
	    vouch__pg_major_is_at_least(config, 15))
		vouch__pg_argument_add(&all, "--archive_library=");
	for (size_t i = 0; always[i]; i++)
		vouch__pg_argument_add(&all, "%s", always[i]);
	for (size_t i = 0; settings[i]; i++)
		vouch__pg_argument_add(&all, "%s", settings[i]);
	return vouch__pg_spawn_attached(config, &all, log, child);
}

/* Returns when the server has left recovery. */
enum vouch_error_code vouch__pg_isolated_open(const struct vouch_config *config,
					      const char *const *settings,
					      enum vouch_pg_archiving archiving,
					      struct vouch_deadline deadline,
					      struct vouch_error *error)
{
	VOUCH_OWNED_FD(log) =
		vouch__pg_log_open(VOUCH_PG_SYSTEM_LOGS, config, error);
	int failure;
	pid_t child = -1;
	off_t from;

	if (log < 0)
		return VOUCH_E_IO;
	from = lseek(log, 0, SEEK_END);
	VOUCH_TRY(vouch__pg_file_remove(config, "postmaster.pid", error));
	VOUCH_TRY(vouch__pg_file_remove(config, "standby.signal", error));
	if ((failure = server_spawn(config, settings, archiving, log,
				    &child)) != 0)
		return vouch__error_set(error, VOUCH_E_ENGINE,
					"could not execute %s/postgres: %s",
					config->bindir, strerror(failure));
	while (vouch__pg_status_read(config) != VOUCH_PG_STATUS_READY) {
		if (waitpid(child, NULL, WNOHANG) != 0)
			return vouch__pg_start_failed(config, log, from, error);
		if (!vouch__wait(deadline, PAUSE_MS))
			return vouch__error_set(
				error, VOUCH_E_TIMEOUT,
				"PostgreSQL did not finish WAL replay in time");
	}
	return VOUCH_OK;
}

/* Whatever came of it, the next start is that of a standby (P6-A3). */
enum vouch_error_code
vouch__pg_isolated_close(const struct vouch_config *config,
			 enum vouch_error_code code,
			 struct vouch_clean_end *end, struct vouch_error *error)
{
	struct vouch_error later = { 0 };
	enum vouch_error_code closed = vouch__pg_stop(
		config, vouch__deadline_in(STOP_MS), end, &later);

	if (closed == VOUCH_OK)
		closed =
			vouch__pg_file_ensure(config, "standby.signal", &later);
	if (code != VOUCH_OK || closed == VOUCH_OK)
		return code;
	*error = later;
	return later.code;
}

enum vouch_error_code vouch__pg_isolated_run(
	const struct vouch_config *config, const char *const *settings,
	enum vouch_pg_archiving archiving, struct vouch_deadline deadline,
	vouch_pg_isolated_work *work, void *data, struct vouch_error *error)
{
	struct vouch_config isolated = *config;
	struct vouch_clean_end end;
	enum vouch_error_code code;

	VOUCH_TRY(vouch__unprivileged_vacancy_check(config, error));
	VOUCH_TRY(vouch__unprivileged_unlogged_put_back(config, error));
	memcpy(isolated.socket_dir, config->state_dir,
	       sizeof(isolated.socket_dir));
	/* The server terminates with the child that has started it. */
	vouch__child_sessions_add(1);
	code = vouch__unprivileged_isolated_open(&isolated, settings, archiving,
						 deadline, error);
	if (code == VOUCH_OK)
		code = work(&isolated, data, error);
	code = vouch__unprivileged_isolated_close(&isolated, code, &end, error);
	vouch__child_sessions_add(-1);
	if (code == VOUCH_OK && end.clean != VOUCH_YES)
		code = vouch__error_set(error, VOUCH_E_ENGINE,
					"PostgreSQL did not shut down cleanly");
	return code;
}

/* PostgreSQL takes a gap, or a failure of restore_command, for the end of the
 * WAL. The new history file has the reason why the recovery has ended. */
static enum vouch_error_code recovery_check(const struct vouch_config *config,
					    const struct vouch_stretch *wanted,
					    struct vouch_error *error)
{
	char path[PATH_MAX];
	VOUCH_LOCAL(struct vouch_directory, directory);
	VOUCH_OWNED_TEXT(text) = NULL;

	VOUCH_TRY(vouch__pg_directory_observe(config, directory, error));
	VOUCH_EACH (ancestor, directory->history, directory->history_count)
		if (ancestor->timeline == wanted->timeline &&
		    ancestor->end_lsn >= wanted->end)
			return VOUCH_OK;
	VOUCH_TRY(VOUCH_BUILD(path, error, "%s/pg_wal/%08X.history",
			      config->pgdata, directory->timeline));
	text = vouch__whole_read(path);
	if (wanted->end == 0 ||
	    (text && !vouch__ends_with(text, "no recovery target specified\n")))
		return VOUCH_OK;
	return vouch__error_set(
		error, VOUCH_E_STATE,
		"the recovery has not reached the end of the nodes' WAL. "
		"Earlier WAL is not archived, or the recovery took another "
		"timeline. Restore the files again, and see \"Add the "
		"unarchived WAL\" in restore-from-backup.md. To give up the "
		"later commits instead, repeat the command");
}

enum vouch_error_code
vouch__pg_backup_recover(const struct vouch_config *config,
			 const struct vouch_stretch *wanted,
			 struct vouch_deadline deadline, vouch_tell *report,
			 struct vouch_error *error)
{
	static const char *const as_configured[] = { NULL };
	struct vouch_clean_end end;
	enum vouch_error_code code;

	VOUCH_TRY(vouch__pg_vacancy_check(config, error));
	/* The record is as old as the backup. */
	if (vouch__pg_file_exists(config, "backup_label") ||
	    vouch__pg_file_exists(config, "recovery.signal"))
		VOUCH_TRY(
			vouch__pg_file_remove(config, VOUCH_PG_BACKLOG, error));
	if (vouch__pg_file_is_missing(config, "recovery.signal"))
		return VOUCH_OK;
	if (report)
		report("recovering the backup with its recovery settings");
	/* The agent's file came with the backup, and would undo the target. */
	code = vouch__pg_file_replace(config, "vouch.conf", "", error);
	if (code == VOUCH_OK)
		code = vouch__pg_isolated_open(config, as_configured,
					       VOUCH_WAL_WAITS, deadline,
					       error);
	VOUCH_TRY(vouch__pg_isolated_close(config, code, &end, error));
	return recovery_check(config, wanted, error);
}

#define RESERVED                                                               \
	"# This number may belong to the history before 'vouch begin-anew'.\n"

/* PostgreSQL takes the first number that has no history file. The files stay: a
 * standby asks for each number between its timeline and the primary's. */
static enum vouch_error_code numbers_reserve(const struct vouch_config *log,
					     uint32_t own, uint32_t last,
					     struct vouch_error *error)
{
	char name[32];

	for (; last > own; last--) {
		VOUCH_PRINT(name, "%08X.history", last);
		if (vouch__pg_file_is_missing(log, name))
			VOUCH_TRY(vouch__pg_file_replace(log, name, RESERVED,
							 error));
	}
	return VOUCH_OK;
}

/* A placeholder is archived, and the file of a reserved number is not. */
enum vouch_error_code
vouch__pg_timelines_bridge(const struct vouch_config *config, uint32_t skipped,
			   struct vouch_error *error)
{
	struct vouch_directory directory;
	uint32_t own = 1;
	char name[32];

	VOUCH_TRY(vouch__pg_directory_observe(config, &directory, error));
	/* The timeline that an earlier upgrade has skipped must stay missing.
	 */
	VOUCH_EACH (ancestor, directory.history, directory.history_count)
		if (ancestor->timeline <= skipped)
			own = ancestor->timeline;
	while (++own < directory.timeline) {
		VOUCH_PRINT(name, "pg_wal/%08X.history", own);
		if (vouch__pg_file_is(config, name, RESERVED))
			VOUCH_TRY(vouch__pg_placeholder_write(config, own,
							      error));
	}
	return VOUCH_OK;
}

/* A standby would take the last of them for the newest timeline. */
static void numbers_release(const struct vouch_config *log, uint32_t own,
			    uint32_t last)
{
	char name[32];

	while (own++ < last) {
		VOUCH_PRINT(name, "%08X.history", own);
		if (vouch__pg_file_is(log, name, RESERVED))
			/* The caller reports the failure that came first. */
			(void)!vouch__pg_file_remove(log, name, VOUCH_IGNORED);
	}
}

/* Returns the setting that keeps the unlogged relations of a clean shutdown
 * over the recovery. free() it. NULL: out of memory. */
static char *end_command_make(const struct vouch_config *config,
			      struct vouch_deadline deadline)
{
	VOUCH_OWNED_TEXT(command) = NULL;
	char *setting = NULL;

	if (!vouch__pg_unlogged_hold(config))
		return strdup("--recovery_end_command=");
	vouch__pg_unlogged_prepare_stopped(config, deadline);
	command = vouch__pg_unlogged_command(config, deadline);
	if (command &&
	    asprintf(&setting, "--recovery_end_command=%s", command) < 0)
		setting = NULL;
	return setting;
}

/* Replays all that the directory has, and nothing from an archive: that would
 * be the old history. A run that was cut off may have begun the timeline
 * already. */
static enum vouch_error_code timeline_begin(const struct vouch_config *config,
					    uint32_t own, uint32_t old_timeline,
					    struct vouch_deadline deadline,
					    struct vouch_error *error)
{
	VOUCH_LOCAL(struct vouch_config, log);
	char target[48], *end_command;
	const char *settings[] = {
		NULL, /* recovery_end_command */
		"--restore_command=false",
		"--archive_cleanup_command=",
		"--recovery_target=",
		"--recovery_target_lsn=",
		"--recovery_target_name=",
		"--recovery_target_time=",
		"--recovery_target_xid=",
		target,
		NULL,
	};
	enum vouch_error_code code;

	*log = *config;
	if (!VOUCH_FITS(log->pgdata, "%s/pg_wal/.", config->pgdata))
		return vouch__error_set(error, VOUCH_E_CONFIG,
					"the parameter 'pgdata' is too long");
	VOUCH_PRINT(target, "--recovery_target_timeline=%u", own);
	settings[0] = end_command = end_command_make(config, deadline);
	if (!end_command)
		return VOUCH_NO_MEMORY(error);
	code = numbers_reserve(log, own, old_timeline, error);
	if (code == VOUCH_OK)
		code = vouch__pg_file_ensure(config, "recovery.signal", error);
	if (code == VOUCH_OK)
		code = vouch__pg_isolated_open(
			config, settings, VOUCH_WAL_WAITS, deadline, error);
	free(end_command);
	if (code == VOUCH_OK)
		return code;
	numbers_release(log, own, old_timeline);
	/* Each start of a standby removes this file as well. */
	(void)!vouch__pg_file_remove(config, "recovery.signal", VOUCH_IGNORED);
	return code;
}

/* The rows of earlier epochs stay. Those that a run wrote which was cut off are
 * of another timeline, and go. */
static enum vouch_error_code row_write(const struct vouch_config *config,
				       const struct vouch_epoch *epoch,
				       struct vouch_deadline deadline,
				       struct vouch_error *error)
{
	static const char sql[] =
		"WITH gone AS (DELETE FROM pg_vouch.epoch WHERE "
		"request_id = $1 RETURNING epoch)"
		" DELETE FROM pg_vouch.contract WHERE epoch IN "
		"(SELECT epoch FROM gone)";
	VOUCH_LOCAL(struct vouch_config, hidden);
	const char *const values[] = { epoch->request_id };
	PGconn *connection;
	enum vouch_error_code code;

	*hidden = *config;
	VOUCH_COPY(hidden->socket_dir, config->state_dir);
	code = vouch__pg_epoch_write(hidden, epoch, VOUCH_EPOCH_PROMOTED,
				     deadline, error);
	if (code != VOUCH_E_CONFLICT)
		return code;
	VOUCH_TRY(vouch__pg_connect_local(hidden, deadline, &connection, NULL,
					  error));
	if (vouch__pg_tables_check(connection, deadline, VOUCH_IGNORED) ==
	    VOUCH_OK)
		/* Rows that stay are put aside with their schema below. */
		(void)!vouch__pg_execute(connection, sql, values, 1, deadline,
					 VOUCH_IGNORED);
	PQfinish(connection);
	code = vouch__pg_epoch_write(hidden, epoch, VOUCH_EPOCH_PROMOTED,
				     deadline, error);
	/* A backup of another cluster may have higher epochs: they are put
	 * aside. */
	return code == VOUCH_E_CONFLICT
		       ? vouch__pg_epoch_write(hidden, epoch, VOUCH_EPOCH_AGAIN,
					       deadline, error)
		       : code;
}

enum vouch_error_code vouch__pg_history_begin(const struct vouch_config *config,
					      uint32_t old_timeline,
					      struct vouch_epoch *epoch,
					      struct vouch_deadline deadline,
					      struct vouch_clean_end *end,
					      struct vouch_error *error)
{
	struct vouch_directory directory;
	enum vouch_error_code code;

	VOUCH_TRY(vouch__pg_vacancy_check(config, error));
	VOUCH_TRY(vouch__pg_directory_observe(config, &directory, error));
	code = timeline_begin(config, directory.timeline, old_timeline,
			      deadline, error);
	if (code == VOUCH_OK)
		code = vouch__pg_file_ensure(config, "standby.signal", error);
	if (code == VOUCH_OK)
		code = vouch__pg_directory_observe(config, &directory, error);
	if (code == VOUCH_OK && (directory.timeline <= old_timeline ||
				 directory.history_count == 0))
		code = vouch__error_set(
			error, VOUCH_E_ENGINE,
			"PostgreSQL did not switch to a timeline higher than "
			"%u (P6-S2)",
			old_timeline);
	if (code == VOUCH_OK) {
		epoch->timeline = directory.timeline;
		epoch->start_lsn =
			directory.history[directory.history_count - 1].end_lsn;
		code = row_write(config, epoch, deadline, error);
	}
	code = vouch__pg_isolated_close(config, code, end, error);
	if (code == VOUCH_OK && end->clean != VOUCH_YES)
		code = vouch__error_set(error, VOUCH_E_ENGINE,
					"PostgreSQL did not shut down cleanly");
	return code;
}
