/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file gives the primary's archiver what earlier primaries have left. */
#include <sys/param.h>
#include <time.h>

#include "common/file_system.h"
#include "common/log_line.h"
#include "common/os/paths.h"
#include "engines/postgresql/archive/backlog.h"
#include "engines/postgresql/wal/numbering.h"

enum {
	/* The former primary may be down, and its record only saves work. */
	RECORD_MS = 1000,
	QUEUED_MAX = 64, /* no segment is fetched while so many are waiting */
	FREE_SEGMENTS = 16,
};

/* A linked file was waiting at the last start, so its status is still true. */
static int has_own_status(const struct archiving *it,
			  const struct wal_file *file)
{
	return vouch__wal_is_linked(it, file) &&
	       (vouch__wal_exists(it, file, WAL_READY) ||
		vouch__wal_exists(it, file, WAL_DONE));
}

/* Files are archived in order, so *checks ends at the first that the archive
 * lacks. */
static enum vouch_error_code
file_queue(struct archiving *it, const struct wal_file *file, int *checks)
{
	if (!has_own_status(it, file)) {
		if (!vouch__wal_provide(it, file))
			return VOUCH_OK;
		*checks = *checks && vouch__archive_confirm(it, file);
		VOUCH_TRY(vouch__wal_mark(it, file,
					  *checks ? WAL_DONE : WAL_READY));
		/* A checkpoint may just have removed the file. */
		if (!*checks && !vouch__wal_exists(it, file, WAL_PLAIN))
			return VOUCH_OK;
	}
	if (file->is_segment)
		vouch__backlog_set(&it->backlog, file->segment,
				   file->segment + 1, SEGMENT_QUEUED);
	return VOUCH_OK;
}

/* The record may call a segment queued only after its status is durable. */
static enum vouch_error_code queue_store(const struct archiving *it)
{
	VOUCH_TRY(vouch__wal_sync(&it->files, WAL_PATH(it, NULL, WAL_READY)));
	return vouch__backlog_store(&it->files, &it->backlog);
}

static enum vouch_error_code local_queue(struct archiving *it,
					 enum segment_state state)
{
	const struct backlog old = it->backlog;
	int checks = 1;

	EACH_SEGMENT (segment, old, state) {
		const struct wal_file file = vouch__wal_segment(it, segment);

		VOUCH_TRY(file_queue(it, &file, &checks));
	}
	return VOUCH_OK;
}

/* --- The first round on a timeline --- */

/* The former primary may have archived WAL after the switch point. The segments
 * of the new timeline have other names. */
static enum vouch_error_code record_rebase(struct archiving *it,
					   uint32_t timeline)
{
	struct backlog *backlog = &it->backlog;
	const struct backlog old = *backlog;
	uint64_t fork, begin = 0, end, from;

	vouch__timelines_release(&it->history);
	VOUCH_TRY(vouch__pg_history_read(it->config, timeline, &it->history,
					 it->files.error));
	(void)vouch__pg_history_span(&it->history, timeline, &begin, &end);
	fork = vouch__backlog_fork(it, old.timeline);
	from = MIN(old.next, fork);
	backlog->next = MAX(from, begin / it->control.segment_size);
	backlog->timeline = timeline;
	backlog->history = MIN(old.history, timeline - 1);
	backlog->is_history_refused = 0;
	backlog->backup = MIN(old.backup, fork);
	backlog->count = 0;
	VOUCH_EACH (range, old.ranges, old.count)
		vouch__backlog_set(backlog, range->from, range->to,
				   range->state == SEGMENT_MISSING
					   ? SEGMENT_MISSING
					   : SEGMENT_ELSEWHERE);
	if (fork != 0)
		vouch__backlog_set(backlog, from, backlog->next,
				   SEGMENT_ELSEWHERE);
	return VOUCH_OK;
}

/* This node may have run without archive_mode. Another member then knows where
 * the archive ends. */
static void record_adopt(struct archiving *it)
{
	VOUCH_EACH (member, it->config->members, it->config->member_count) {
		ARCHIVE_PEER(peer);

		if (it->backlog.is_assumed &&
		    vouch__archive_peer_open(it, member, RECORD_MS, &peer) &&
		    peer.backlog.timeline != 0 &&
		    peer.backlog.timeline <= it->backlog.timeline &&
		    !peer.backlog.is_assumed &&
		    vouch__backlog_fork(it, peer.backlog.timeline) != 0)
			it->backlog = peer.backlog;
	}
	it->backlog.is_assumed = 0;
}

static enum vouch_error_code backlog_inherit(struct archiving *it,
					     uint32_t timeline)
{
	struct backlog *backlog = &it->backlog;

	record_adopt(it);
	VOUCH_TRY(record_rebase(it, timeline));
	VOUCH_EACH (member, it->config->members, it->config->member_count) {
		ARCHIVE_PEER(peer);

		if ((backlog->count > 0 || backlog->history + 1 < timeline) &&
		    vouch__archive_peer_open(it, member, RECORD_MS, &peer))
			vouch__backlog_learn(it, &peer.backlog);
	}
	vouch__archived_wal_mark(it);
	VOUCH_TRY(vouch__pg_histories_rebuild(it->config, backlog->history,
					      timeline, it->files.error));
	for (uint32_t i = backlog->history + 1; i < timeline; i++) {
		const struct wal_file file = vouch__wal_history(i);

		if (!vouch__wal_is_skipped(it, i))
			VOUCH_TRY(file_queue(it, &file, &(int){ 1 }));
	}
	VOUCH_TRY(local_queue(it, SEGMENT_ELSEWHERE));
	VOUCH_TRY(local_queue(it, SEGMENT_MISSING));
	VOUCH_COPY(backlog->primary, it->config->node);
	return queue_store(it);
}

/* --- Segments that this node lacks --- */

static int has_room(const struct archiving *it)
{
	return vouch__backlog_count(&it->backlog, SEGMENT_QUEUED) <
		       QUEUED_MAX &&
	       vouch__path_room(WAL_PATH(it, NULL, WAL_PLAIN)) /
			       it->control.segment_size >
		       FREE_SEGMENTS;
}

static enum vouch_error_code member_search(struct archiving *it,
					   const struct vouch_member *member)
{
	VOUCH_PG_RESULT(names);
	struct wal_file file;
	ARCHIVE_PEER(peer);
	int checks = 1;

	if (!vouch__archive_peer_open(it, member, it->config->probe_timeout_ms,
				      &peer) ||
	    !peer.has_functions)
		return VOUCH_OK;
	vouch__backlog_learn(it, &peer.backlog);
	VOUCH_TRY(vouch__archive_peer_list(it, &peer, &names));
	for (int row = 0; row < PQntuples(names); row++) {
		if (!vouch__wal_parse(it, PQgetvalue(names, row, 0), WAL_PLAIN,
				      &file) ||
		    !vouch__wal_is_needed(it, &file) ||
		    vouch__backlog_state(&it->backlog, file.segment) !=
			    SEGMENT_MISSING)
			continue;
		if (!has_room(it)) {
			vouch__backlog_set(&it->backlog, file.segment,
					   file.segment + 1, SEGMENT_ELSEWHERE);
			continue;
		}
		VOUCH_TRY(vouch__archive_peer_fetch(it, &peer, &file));
		vouch__log(LOG_NOTICE, "fetched %s from %s for the WAL archive",
			   file.name, member->name);
		VOUCH_TRY(file_queue(it, &file, &checks));
	}
	return VOUCH_OK;
}

/* The former primary may have archived more than it could report, or an
 * administrator may have closed the gap. */
static void archive_search(struct archiving *it)
{
	const struct backlog old = it->backlog;

	EACH_SEGMENT (segment, old, SEGMENT_MISSING) {
		const struct wal_file file = vouch__wal_segment(it, segment);

		if (range->to <= old.backup ||
		    !vouch__archive_confirm(it, &file))
			break;
		vouch__backlog_set(&it->backlog, segment, segment + 1,
				   SEGMENT_ARCHIVED);
	}
}

static enum vouch_error_code missing_search(struct archiving *it)
{
	const struct backlog old = it->backlog;
	uint64_t missing;

	VOUCH_EACH (range, old.ranges, old.count)
		if (range->state == SEGMENT_ELSEWHERE)
			vouch__backlog_set(&it->backlog, range->from, range->to,
					   SEGMENT_MISSING);
	if (vouch__backlog_count(&it->backlog, SEGMENT_MISSING) == 0)
		return VOUCH_OK;
	VOUCH_TRY(local_queue(it, SEGMENT_MISSING));
	VOUCH_EACH (member, it->config->members, it->config->member_count)
		if (member_search(it, member) != VOUCH_OK)
			vouch__log(LOG_WARNING,
				   "could not fetch unarchived WAL from %s: %s",
				   member->name, it->files.error->text);
	archive_search(it);
	missing = vouch__backlog_count(&it->backlog, SEGMENT_MISSING);
	if (missing > vouch__backlog_count(&old, SEGMENT_MISSING))
		vouch__log(
			LOG_WARNING,
			"the WAL archive lacks %" PRIu64
			" segments that no running node has. Run: vouch doctor",
			missing);
	return queue_store(it);
}

/* --- Base backups --- */

/* A primary writes a history file at the end of each base backup. Refused files
 * before that backup are given up, but a missing one is still archived if a
 * member returns with it. */
static void backup_record(struct archiving *it)
{
	struct backlog *backlog = &it->backlog;
	const struct backlog old = *backlog;
	const struct wal_file history = vouch__wal_history(old.history + 1);
	char text[VOUCH_PATH_SIZE];
	struct wal_file file;
	uint64_t begin, end;

	VOUCH_EACH_ENTRY (entry, WAL_PATH(it, NULL, WAL_PLAIN))
		if (vouch__ends_with(entry->d_name, ".backup") &&
		    vouch__wal_parse(it, entry->d_name, WAL_PLAIN, &file) &&
		    vouch__wal_exists(it, &file, WAL_DONE) &&
		    vouch__pg_history_span(&it->history, file.timeline, &begin,
					   &end) &&
		    file.segment < end / it->control.segment_size &&
		    vouch__short_read(WAL_PATH(it, &file, WAL_PLAIN), text,
				      sizeof(text)) > 0 &&
		    !strstr(text, "\nLABEL: " VOUCH_PG_CLONE_LABEL "\n"))
			backlog->backup = MAX(backlog->backup, file.segment);
	if ((uint64_t)time(NULL) < old.quiet_until)
		return;
	VOUCH_EACH (range, old.ranges, old.count)
		if (range->state == SEGMENT_REFUSED &&
		    range->to <= backlog->backup)
			vouch__backlog_set(backlog, range->from, range->to,
					   SEGMENT_ARCHIVED);
	if (old.is_history_refused &&
	    vouch__wal_segment(it, backlog->backup).timeline > history.timeline)
		(void)unlink(WAL_PATH(it, &history, WAL_KEPT));
}

/* The status files are true only while the same server still runs. */
static enum vouch_error_code progress_store(struct archiving *it)
{
	vouch__backlog_advance(it);
	VOUCH_TRY(vouch__pg_command(it->local, "SELECT 1", it->files.deadline,
				    it->files.error));
	VOUCH_TRY(vouch__backlog_store(&it->files, &it->backlog));
	return vouch__kept_wal_release(it, 1);
}

enum vouch_error_code vouch__backlog_archive(struct archiving *it,
					     uint32_t timeline)
{
	struct backlog *backlog = &it->backlog;

	VOUCH_TRY(vouch__archive_reader_find(it));
	if (backlog->timeline != timeline ||
	    strcmp(backlog->primary, it->config->node) != 0)
		VOUCH_TRY(backlog_inherit(it, timeline));
	backlog->is_assumed = 0;
	backup_record(it);
	VOUCH_TRY(progress_store(it));
	VOUCH_TRY(vouch__archive_slot_set(it, 0));
	VOUCH_TRY(vouch__archive_functions_create(it));
	VOUCH_TRY(missing_search(it));
	VOUCH_TRY(vouch__archiver_supervise(it));
	return progress_store(it);
}
