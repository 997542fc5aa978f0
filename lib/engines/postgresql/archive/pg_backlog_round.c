/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file decides when a round is due, runs a standby's round, and reports a
 * gap. */
#include <sys/param.h>
#include <time.h>

#include "engines/postgresql/archive/backlog.h"
#include "engines/postgresql/wal/numbering.h"

enum { IDLE_S = 60 };

/* --- A standby --- */

static void primary_follow(struct archiving *it,
			   const struct archive_peer *primary)
{
	const struct backlog old = it->backlog;
	struct vouch_timelines history;

	if (!primary->is_current ||
	    vouch__pg_history_read(it->config, primary->backlog.timeline,
				   &history, VOUCH_IGNORED) != VOUCH_OK)
		return;
	vouch__timelines_release(&it->history);
	it->history = history;
	it->backlog = primary->backlog;
	vouch__backlog_learn(it, &old);
}

/* Returns false if the primary does not archive. */
static int records_collect(struct archiving *it)
{
	const struct vouch_config *config = it->config;
	const struct vouch_member *last =
		vouch__config_member(config, it->backlog.primary);
	const size_t first = last ? (size_t)(last - config->members) : 0;

	for (size_t i = 0; i < config->member_count; i++) {
		ARCHIVE_PEER(peer);

		if (!vouch__archive_peer_open(
			    it,
			    &config->members[(first + i) %
					     config->member_count],
			    config->probe_timeout_ms, &peer))
			continue;
		if (peer.is_primary) {
			primary_follow(it, &peer);
			return peer.has_archive;
		}
		vouch__backlog_learn(it, &peer.backlog);
	}
	return 1;
}

static uint64_t oldest_unarchived(const struct archiving *it)
{
	VOUCH_EACH (range, it->backlog.ranges, it->backlog.count) {
		if (range->state == SEGMENT_QUEUED ||
		    range->state == SEGMENT_ELSEWHERE)
			return range->from;
		/* A standby's WAL is contiguous up to its end. */
		if (range->state == SEGMENT_MISSING) {
			const struct wal_file last =
				vouch__wal_segment(it, range->to - 1);

			if (vouch__wal_exists(it, &last, WAL_PLAIN))
				return range->from;
		}
	}
	return it->backlog.next;
}

static enum vouch_error_code standby_process(struct archiving *it,
					     int has_archiver)
{
	const int is_archived = records_collect(it);

	if (strcmp(it->backlog.primary, it->config->node) == 0)
		it->backlog.primary[0] = '\0';
	/* The archive has not begun yet, so it lacks nothing. */
	if (!is_archived && it->backlog.is_assumed)
		VOUCH_TRY(vouch__backlog_begin(it));
	VOUCH_TRY(vouch__backlog_store(&it->files, &it->backlog));
	VOUCH_TRY(vouch__archive_slot_set(it,
					  is_archived || it->backlog.is_assumed
						  ? oldest_unarchived(it)
						  : 0));
	if (!has_archiver)
		vouch__archived_wal_mark(it);
	else if (vouch__archive_reader_find(it) == VOUCH_OK)
		(void)vouch__pg_placeholders_archive(
			it->config, it->restore_command, it->files.deadline);
	return vouch__kept_wal_release(it, 0);
}

/* --- A round --- */

static int is_finished(const struct archiving *it)
{
	const struct backlog *backlog = &it->backlog;
	const struct wal_file next = vouch__wal_segment(it, backlog->next);

	return backlog->primary[0] != '\0' &&
	       backlog->history >= backlog->timeline &&
	       (backlog->count == 0 ||
		backlog->ranges[backlog->count - 1].to <= backlog->backup) &&
	       !vouch__wal_exists(it, &next, WAL_DONE) &&
	       !vouch__pg_timeline_is_taken(it->config, backlog->timeline + 1);
}

static enum vouch_error_code round_run(const struct vouch_files *files,
				       int *is_idle)
{
	static const char sql[] =
		"SELECT current_setting('archive_mode'), CASE WHEN NOT "
		"pg_is_in_recovery() THEN "
		"pg_walfile_name(pg_current_wal_insert_lsn()) END";
	char mode[VOUCH_NAME_SIZE] = "";
	struct wal_file written;
	VOUCH_PG_RESULT(result);
	ARCHIVING(it);

	VOUCH_TRY(vouch__archiving_open(&it, files));
	VOUCH_TRY(vouch__pg_connect_local(it.config, files->deadline, &it.local,
					  NULL, files->error));
	VOUCH_TRY(vouch__pg_select(it.local, sql, files->deadline, &result,
				   files->error));
	if (!vouch__pg_value_text(result, 0, 0, mode, sizeof(mode)))
		return vouch__error_set(
			files->error, VOUCH_E_MALFORMED,
			"the local server returned an invalid result");
	if (strcmp(mode, "off") == 0)
		return vouch__pg_backlog_remove(it.config, files->error);
	if (it.backlog.timeline == 0)
		VOUCH_TRY(vouch__backlog_begin(&it));
	VOUCH_TRY(vouch__saved_wal_return(&it));
	if (vouch__wal_parse(&it, PQgetvalue(result, 0, 1), WAL_PLAIN,
			     &written))
		VOUCH_TRY(vouch__backlog_archive(&it, written.timeline));
	else
		VOUCH_TRY(standby_process(&it, strcmp(mode, "always") == 0));
	*is_idle = is_finished(&it);
	return VOUCH_OK;
}

/* A round that leaves no work gives the record the time of its beginning, in
 * whole seconds. Every other write, as at a start, makes the next round due. */
enum vouch_error_code
vouch__pg_backlog_process(const struct vouch_config *config,
			  struct vouch_deadline deadline,
			  struct vouch_error *error)
{
	const struct vouch_files files = { config, deadline, error };
	VOUCH_TREE_PATH(record, &files, config->pgdata, VOUCH_PG_BACKLOG);
	struct timespec began = { .tv_sec = time(NULL) };
	enum vouch_error_code code;
	int lock, is_idle = 0;

	VOUCH_TRY(vouch__pg_directory_lock(config, "pg_wal/archive_status",
					   deadline, &lock, error));
	code = round_run(&files, &is_idle);
	if (!is_idle)
		began.tv_sec -= IDLE_S;
	(void)utimensat(AT_FDCWD, record, (struct timespec[]){ began, began },
			AT_SYMLINK_NOFOLLOW);
	(void)close(lock);
	return code;
}

int vouch__pg_backlog_is_due(const struct vouch_config *config)
{
	char path[VOUCH_PATH_SIZE + 32];
	struct stat record, status;

	if (stat(VOUCH_PG_JOIN(path, config->pgdata, "/" VOUCH_PG_BACKLOG),
		 &record) != 0)
		return vouch__pg_has_archive(config);
	return record.st_mtim.tv_nsec != 0 ||
	       (uint64_t)(time(NULL) - record.st_mtime) >= IDLE_S ||
	       stat(VOUCH_PG_JOIN(path, config->pgdata,
				  "/pg_wal/archive_status"),
		    &status) != 0 ||
	       status.st_mtime >= record.st_mtime;
}

/* --- The report --- */

static void gap_add(struct vouch_archive_gap *gap, struct wal_file first,
		    uint64_t files, int is_refused)
{
	if (gap->files == 0) {
		VOUCH_COPY(gap->first, first.name);
		gap->is_refused = is_refused;
	}
	gap->files += files;
}

void vouch__pg_gap_observe(const struct vouch_config *config,
			   const struct vouch_member *primary,
			   struct vouch_deadline deadline,
			   struct vouch_archive_gap *gap)
{
	const struct vouch_files files = { config, deadline, VOUCH_IGNORED };
	ARCHIVE_PEER(peer);
	ARCHIVING(it);
	const struct backlog *backlog = &it.backlog;
	int reports_refusals;

	*gap = (struct vouch_archive_gap){ 0 };
	if (!vouch__pg_file_exists(config, VOUCH_PG_BACKLOG) ||
	    vouch__archiving_open(&it, &files) != VOUCH_OK)
		return;
	if (primary &&
	    vouch__archive_peer_open(&it, primary, config->probe_timeout_ms,
				     &peer) &&
	    peer.is_current) {
		primary_follow(&it, &peer);
		backlog = &peer.backlog;
	}
	reports_refusals = (uint64_t)time(NULL) >= backlog->quiet_until;
	VOUCH_EACH (range, backlog->ranges, backlog->count)
		if (range->to > backlog->backup &&
		    (range->state == SEGMENT_MISSING ||
		     (range->state == SEGMENT_REFUSED && reports_refusals)))
			gap_add(gap, vouch__wal_segment(&it, range->from),
				range->to - range->from,
				range->state == SEGMENT_REFUSED);
	gap->set_aside = vouch__backlog_count(backlog, SEGMENT_REFUSED) +
			 vouch__backlog_count(backlog, SEGMENT_ELSEWHERE);
	if (backlog->is_history_refused && reports_refusals)
		gap_add(gap, vouch__wal_history(backlog->history + 1), 1, 1);
	gap->is_withheld = gap->files == 0 &&
			   vouch__wal_segment(&it, backlog->backup).timeline <
				   backlog->withheld;
	if (gap->is_withheld)
		gap_add(gap, vouch__wal_history(backlog->withheld), 1, 0);
}
