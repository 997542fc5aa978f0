/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "common/log_line.h"
#include "common/file_system.h"
#include "engines/postgresql/client/client.h"
#include "engines/postgresql/datadir/datadir.h"
#include "engines/postgresql/server/server.h"
#include "engines/postgresql/server/settings.h"
#include "engines/postgresql/unopened/unopened.h"
#include "engines/postgresql/wal/wal.h"

#define AUTO_CONF "postgresql.auto.conf"
/* No such library exists, and the client's error names it. vouch's sessions
 * override the setting (pg_connect.c). */
#define REFUSAL                                                                \
	"local_preload_libraries = "                                           \
	"'vouch is restarting the primary after a crash'\n"

enum {
	CROWD = 16,	 /* timelines that may share as many WAL segments */
	UNCHECKED = 8,	 /* timelines that may pass without a checkpoint */
	UNARCHIVED = 16, /* files that may wait for the archiver */
	ARCHIVE_MS = 10000,
	PAUSE_MS = 100,
};

enum vouch_error_code vouch__pg_auto_line_set(const struct vouch_config *config,
					      const char *line, int is_wanted,
					      struct vouch_error *error)
{
	char path[VOUCH_PATH_SIZE + sizeof(AUTO_CONF)], *at;
	VOUCH_OWNED_TEXT(changed) = NULL;
	size_t length;
	VOUCH_OWNED_TEXT(text) = vouch__whole_read(
		VOUCH_PG_JOIN(path, config->pgdata, "/" AUTO_CONF));

	if (!text) /* PostgreSQL reports a file that cannot be read */
		return VOUCH_OK;
	at = strstr(text, line);
	length = strlen(text);
	if (at && !is_wanted) {
		memmove(at, at + strlen(line), strlen(at + strlen(line)) + 1);
		return vouch__pg_file_replace(config, AUTO_CONF, text, error);
	}
	if (at || !is_wanted)
		return VOUCH_OK;
	if (asprintf(&changed, "%s%s%s", text,
		     length > 0 && text[length - 1] != '\n' ? "\n" : "",
		     line) < 0)
		changed = NULL;
	return changed ? vouch__pg_file_replace(config, AUTO_CONF, changed,
						error)
		       : VOUCH_NO_MEMORY(error);
}

enum vouch_error_code vouch__pg_refusal_set(const struct vouch_config *config,
					    int refuses,
					    struct vouch_error *error)
{
	return vouch__pg_auto_line_set(config, REFUSAL, refuses, error);
}

/* The sleep lets the postmaster read the setting, and lets the sessions that it
 * has just started appear in pg_stat_activity. */
enum vouch_error_code
vouch__pg_clients_refuse(const struct vouch_config *config,
			 struct vouch_deadline deadline,
			 struct vouch_error *error)
{
	static const char *const list[] = {
		"SELECT pg_reload_conf(), pg_sleep(0.2)",
		"SELECT pg_terminate_backend(pid) FROM pg_stat_activity"
		" WHERE backend_type = 'client backend'"
		" AND application_name <> 'vouch'",
		NULL,
	};
	VOUCH_PG_POOLED(connection, config, NULL);

	VOUCH_TRY(vouch__pg_ask_local(config, deadline, &connection, NULL,
				      error));
	VOUCH_TRY(vouch__pg_refusal_set(config, 1, error));
	return vouch__pg_commands(connection, list, deadline, error);
}

enum vouch_error_code vouch__pg_clients_admit(const struct vouch_config *config,
					      struct vouch_deadline deadline,
					      struct vouch_error *error)
{
	VOUCH_PG_RESULT(result);

	VOUCH_TRY(vouch__pg_refusal_set(config, 0, error));
	return vouch__pg_ask(config, NULL, "SELECT pg_reload_conf()", deadline,
			     &result, error);
}

/* Returns true if the last CROWD timelines began within fewer segments. */
static int is_crowded(const struct vouch_timelines *history, uint32_t size)
{
	const uint32_t count = history->count;

	return count > CROWD &&
	       history->ancestors[count - 1].end_lsn / size <
		       history->ancestors[count - 1 - CROWD].end_lsn / size +
			       CROWD;
}

/* Returns the end of the standby's WAL if archive_mode is on, and otherwise 0.
 */
static uint64_t archived_end(const struct vouch_config *config,
			     PGconn *connection, struct vouch_deadline deadline)
{
	static const char sql[] =
		"SELECT pg_wal_lsn_diff(pg_last_wal_replay_lsn(), '0/0')"
		" WHERE current_setting('archive_mode') = 'on'";
	VOUCH_LOCAL(struct vouch_probe, own);
	VOUCH_PG_RESULT(result);
	char mode[VOUCH_NAME_SIZE];

	if (connection && vouch__pg_select(connection, sql, deadline, &result,
					   VOUCH_IGNORED) == VOUCH_OK)
		(void)vouch__pg_value_u64(result, 0, 0, &own->replayed_lsn);
	if (!connection &&
	    vouch__pg_configured_text(config, "archive_mode", deadline, mode,
				      sizeof(mode)) &&
	    strcmp(mode, "on") == 0)
		(void)vouch__pg_unopened_probe(config, deadline, own);
	return own->replayed_lsn;
}

/*
 * With archiving on, a promotion renames the old timeline's last segment to
 * *.partial, unless that segment is marked as archived. If the old timeline
 * also began in this segment, a standby that is one timeline further behind
 * needs the file under its own name. In a crash loop the copies would only fill
 * the archive. The new timeline's first segment has the same WAL, and is
 * archived as usual.
 */
void vouch__pg_last_segment_keep(const struct vouch_config *config,
				 PGconn *connection, uint32_t timeline,
				 struct vouch_deadline deadline)
{
	const uint64_t end = archived_end(config, connection, deadline);
	struct vouch_timelines history = { 0 };
	struct vouch_pg_control control;
	struct vouch_error error = { 0 };
	uint64_t size;
	char segment[VOUCH_PG_SEGMENT_NAME_SIZE], name[64];

	if (end != 0 &&
	    vouch__pg_control_read(config, &control, &error) == VOUCH_OK &&
	    vouch__pg_history_read(config, timeline, &history, &error) ==
		    VOUCH_OK) {
		size = control.segment_size;
		vouch__pg_segment_name(timeline, end / size, size, segment);
		VOUCH_PG_JOIN3(name, "pg_wal/archive_status/", segment,
			       ".done");
		/* A segment that is complete must still reach the archive. */
		if (end % size != 0 && history.count > 0 &&
		    (history.ancestors[history.count - 1].end_lsn / size ==
			     end / size ||
		     is_crowded(&history, control.segment_size)) &&
		    vouch__pg_file_ensure(config, name, &error) != VOUCH_OK)
			vouch__log(LOG_WARNING, "%s", error.text);
	}
	vouch__timelines_release(&history);
}

/* The next crash would terminate the archiver before it has copied a file. */
static enum vouch_error_code archiver_await(PGconn *connection,
					    struct vouch_deadline deadline,
					    struct vouch_error *error)
{
	static const char sql[] =
		"SELECT count(*) FROM pg_ls_archive_statusdir()"
		" WHERE name LIKE '%.ready'"
		" AND current_setting('archive_mode') <> 'off'";
	const struct vouch_deadline patience =
		vouch__deadline_within(deadline, ARCHIVE_MS);

	for (;;) {
		VOUCH_PG_RESULT(result);
		uint64_t waiting;

		VOUCH_TRY(vouch__pg_select(connection, sql, deadline, &result,
					   error));
		if (!vouch__pg_value_u64(result, 0, 0, &waiting) ||
		    waiting <= UNARCHIVED ||
		    vouch__deadline_left_ms(patience) <= PAUSE_MS)
			return VOUCH_OK;
		(void)vouch__wait(patience, PAUSE_MS);
	}
}

/*
 * PostgreSQL's limits count segment numbers, not files. A switch after each
 * promotion leaves two files for each number, where there could be hundreds.
 */
enum vouch_error_code vouch__pg_wal_bound(const struct vouch_config *config,
					  uint32_t timeline, int has_no_clients,
					  struct vouch_deadline deadline,
					  struct vouch_error *error)
{
	struct vouch_timelines history;
	struct vouch_pg_control control;
	VOUCH_PG_POOLED(connection, config, NULL);
	int switches, checkpoints;

	VOUCH_TRY(vouch__pg_control_read(config, &control, error));
	VOUCH_TRY(vouch__pg_history_read(config, timeline, &history, error));
	switches = is_crowded(&history, control.segment_size);
	checkpoints = history.count -
			      vouch__timelines_index(
				      &history, control.checkpoint_timeline) >=
		      UNCHECKED;
	vouch__timelines_release(&history);
	vouch__pg_history_files_prune(config);
	if (!switches && !checkpoints && !has_no_clients)
		return VOUCH_OK;
	VOUCH_TRY(vouch__pg_ask_local(config, deadline, &connection, NULL,
				      error));
	if (switches)
		VOUCH_TRY(vouch__pg_command(
			connection, "SELECT pg_switch_wal()", deadline, error));
	if (has_no_clients)
		VOUCH_TRY(archiver_await(connection, deadline, error));
	if (checkpoints)
		return vouch__pg_command(connection, "CHECKPOINT", deadline,
					 error);
	return VOUCH_OK;
}
