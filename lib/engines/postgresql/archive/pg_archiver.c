/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * The former primary may have archived a file after its last report, and many
 * archive commands refuse a second copy. The archiver would retry that file
 * forever. So this file checks the archive, and sets a refused file aside. A
 * refusal is no proof of a duplicate, so such a file stays in the record.
 */
#include <signal.h>
#include <sys/param.h>
#include <time.h>

#include "common/file_system.h"
#include "common/log_line.h"
#include "engines/postgresql/archive/backlog.h"
#include "engines/postgresql/wal/numbering.h"
#include "engines/postgresql/wal/reader.h"

enum {
	RESTORE_MS = 10000,
	ATTEMPT_MS = 20000,
	PAUSE_MS = 100,
	/* The archiver tries a file three times, with pauses of a second. */
	RETRIES_MS = 2500,
	/* Barman refuses a duplicate until its next run from cron. */
	QUIET_S = 150,
	/* An outage may begin after the archiver has passed its test. */
	REFUSALS_PER_TEST = 4,
};

/* --- Reading the archive --- */

/* clang-format off */
/* Without a restore_command, "test ! -f PATH && ... PATH" shows where the files
 * are. A file that cannot be compared may be incomplete, and proves nothing.
 * A plain call of cp or pgBackRest can be reversed too. */
static const char reader_sql[] =
	"SELECT coalesce(nullif(" VOUCH_PG_NEXT_RESTORE_COMMAND ", ''),"
	" (SELECT CASE WHEN m[2] ~ '\\mcp ' THEN 'cp ' || m[1] || ' %p'"
	"  WHEN m[2] ~ '\\mgzip ' THEN 'gunzip <' || m[1] || ' >%p' END"
	"  FROM regexp_match(c, '! -[ef] +(\\S*%f\\S*) (.*)') m WHERE strpos(m[2], m[1]) > 0),"
	" 'cp ' || substring(c, '^cp \"?%p\"? (\\S*%f\\S*)$') || ' %p',"
	" substring(c, '^([^;&|]* )archive-push \"?%p\"?$') || 'archive-get %f %p')"
	" FROM current_setting('archive_command') c";
/* clang-format on */

enum vouch_error_code vouch__archive_reader_find(struct archiving *it)
{
	VOUCH_PG_RESULT(result);

	VOUCH_TRY(vouch__pg_select(it->local, reader_sql, it->files.deadline,
				   &result, it->files.error));
	if (!vouch__pg_value_text(result, 0, 0, it->restore_command,
				  sizeof(it->restore_command)))
		it->restore_command[0] = '\0';
	return VOUCH_OK;
}

/* A step leaves time for the rest of the round. */
static struct vouch_deadline step_deadline(const struct archiving *it, int ms)
{
	const int half_ms = vouch__deadline_left_ms(it->files.deadline) / 2;

	return vouch__deadline_in(MIN(ms, half_ms));
}

int vouch__archive_confirm(struct archiving *it, const struct wal_file *file)
{
	enum vouch_archive_state state = VOUCH_ARCHIVE_NOTHING;

	if (it->restore_command[0] != '\0')
		state = vouch__pg_archive_ask(it->config, it->restore_command,
					      file->name,
					      step_deadline(it, RESTORE_MS));
	if (state == VOUCH_ARCHIVE_SILENT)
		it->restore_command[0] = '\0';
	it->has_met_other_content |= state == VOUCH_ARCHIVE_COLLISION;
	return state == VOUCH_ARCHIVE_STRAY;
}

/* --- Preparing a file --- */

/* A standby may be promoted before it has received the zeros after a switch
 * record. Its file then ends with recycled pages, unlike the primary's. */
static int padding_clear(int fd, uint64_t lsn, uint32_t size)
{
	static const uint8_t zeros[VOUCH_PG_PAGE_SIZE];
	uint8_t page[VOUCH_PG_PAGE_SIZE];

	for (uint32_t at = size - VOUCH_PG_PAGE_SIZE; at > 0;
	     at -= VOUCH_PG_PAGE_SIZE) {
		if (pread(fd, page, sizeof(page), at) != VOUCH_PG_PAGE_SIZE)
			return 0;
		if (vouch__pg_u64(page + PAGE_ADDRESS_AT) == lsn + at)
			break;
		if (memcmp(page, zeros, sizeof(page)) != 0 &&
		    pwrite(fd, zeros, sizeof(zeros), at) != VOUCH_PG_PAGE_SIZE)
			return 0;
	}
	return 1;
}

/* Returns false if the file is missing, or has another segment's content. */
static int segment_prepare(const struct archiving *it,
			   const struct wal_file *file, enum wal_form form)
{
	const uint32_t size = it->control.segment_size;
	const uint64_t lsn = file->segment * size;
	const int is_last = vouch__pg_history_at(&it->history, lsn + size) !=
			    file->timeline;
	VOUCH_OWNED_FD(fd) =
		open(WAL_PATH(it, file, form),
		     (is_last ? O_RDWR : O_RDONLY) | O_NOFOLLOW | O_CLOEXEC);

	return fd >= 0 && vouch__wal_matches(it, file, fd) == VOUCH_YES &&
	       (!is_last || padding_clear(fd, lsn, size));
}

/* The other name of a linked file is a future segment's if it was recycled. The
 * two segments must never be one file. The server overwrites the header first,
 * so a header that is intact after the copy proves the copy. */
static int link_separate(const struct archiving *it,
			 const struct wal_file *file)
{
	const struct wal_path kept = vouch__wal_path(it, file, WAL_KEPT);
	VOUCH_OWNED_FD(fd) = open(kept.text, O_RDONLY | O_NOFOLLOW | O_CLOEXEC);
	int is_separate;

	if (fd < 0)
		return 0;
	is_separate = vouch__wal_keep(it, file, kept.text) == VOUCH_OK;
	if (vouch__wal_matches(it, file, fd) == VOUCH_NO)
		(void)unlink(kept.text);
	return is_separate;
}

int vouch__wal_provide(const struct archiving *it, const struct wal_file *file)
{
	if (!file->is_segment)
		return vouch__wal_exists(it, file, WAL_PLAIN);
	if (segment_prepare(it, file, WAL_PLAIN))
		return 1;
	if (vouch__wal_is_linked(it, file) && !link_separate(it, file))
		return 0;
	if (!segment_prepare(it, file, WAL_KEPT))
		return 0;
	(void)unlink(WAL_PATH(it, file, WAL_DONE));
	return vouch__path_move(WAL_PATH(it, file, WAL_KEPT),
				WAL_PATH(it, file, WAL_PLAIN),
				VOUCH_IGNORED) == VOUCH_OK;
}

/* --- Watching the archiver --- */

struct archiver {
	uint32_t pid;
	uint64_t failures;
	char failed[VOUCH_NAME_SIZE]; /* empty after a success */
};

static enum vouch_error_code archiver_query(const struct archiving *it,
					    struct archiver *archiver)
{
	static const char sql[] =
		"SELECT (SELECT min(pid) FROM pg_stat_activity WHERE"
		" backend_type = 'archiver'), failed_count,"
		" CASE WHEN last_failed_time > greatest(last_archived_time,"
		" pg_postmaster_start_time()) THEN last_failed_wal END"
		" FROM pg_stat_archiver";
	VOUCH_PG_RESULT(result);

	*archiver = (struct archiver){ 0 };
	VOUCH_TRY(vouch__pg_select(it->local, sql, it->files.deadline, &result,
				   it->files.error));
	(void)vouch__pg_value_u32(result, 0, 0, &archiver->pid);
	(void)vouch__pg_value_u64(result, 0, 1, &archiver->failures);
	(void)vouch__pg_value_text(result, 0, 2, archiver->failed,
				   sizeof(archiver->failed));
	return VOUCH_OK;
}

/* The archiver would notice a new status file only after a minute. */
static void archiver_wake(const struct archiver *archiver)
{
	if (archiver->pid > 1)
		(void)kill((pid_t)archiver->pid, SIGUSR1);
}

/* Returns whether the archiver's next attempt at a waiting file succeeds. */
static enum vouch_answer attempt_await(const struct archiving *it,
				       const struct wal_file *file)
{
	const struct vouch_deadline deadline = step_deadline(it, ATTEMPT_MS);
	struct archiver before, now;

	if (archiver_query(it, &before) != VOUCH_OK)
		return VOUCH_UNKNOWN;
	archiver_wake(&before);
	do {
		if (!vouch__wal_exists(it, file, WAL_READY))
			return VOUCH_YES;
		if (archiver_query(it, &now) != VOUCH_OK)
			break;
		if (now.failures > before.failures &&
		    strcmp(now.failed, file->name) == 0)
			return VOUCH_NO;
	} while (vouch__wait(deadline, PAUSE_MS));
	return VOUCH_UNKNOWN;
}

/* Finds the file that the archiver takes next, from that timeline on. History
 * files come first. */
static int first_find(const struct archiving *it, uint32_t timeline,
		      struct wal_file *first)
{
	struct wal_file file;
	int is_found = 0;

	VOUCH_EACH_ENTRY (entry, WAL_PATH(it, NULL, WAL_READY)) {
		if (!vouch__wal_parse(it, entry->d_name, WAL_READY, &file) ||
		    file.timeline < timeline)
			continue;
		if (!is_found || ((file.segment == 0) != (first->segment == 0)
					  ? file.segment == 0
					  : strcmp(file.name, first->name) < 0))
			*first = file;
		is_found = 1;
	}
	return is_found;
}

static int is_inherited(const struct archiving *it, const struct wal_file *file)
{
	return file->timeline < it->backlog.timeline &&
	       (file->segment != 0 ||
		!vouch__wal_is_skipped(it, file->timeline));
}

/* Lets the archiver see only that file. A primary never removes a file without
 * a status. */
static void others_hide(const struct archiving *it, const struct wal_file *only)
{
	struct wal_file file;

	VOUCH_EACH_ENTRY (entry, WAL_PATH(it, NULL, WAL_READY))
		if (vouch__wal_parse(it, entry->d_name, WAL_READY, &file) &&
		    strcmp(file.name, only->name) != 0)
			(void)rename(WAL_PATH(it, &file, WAL_READY),
				     WAL_PATH(it, &file, WAL_HIDDEN));
}

static void hidden_show(const struct archiving *it)
{
	struct wal_file file;

	VOUCH_EACH_ENTRY (entry, WAL_PATH(it, NULL, WAL_HIDDEN)) {
		if (!vouch__wal_parse(it, entry->d_name, WAL_HIDDEN, &file))
			continue;
		if (vouch__wal_exists(it, &file, WAL_DONE))
			(void)unlink(WAL_PATH(it, &file, WAL_HIDDEN));
		else
			(void)rename(WAL_PATH(it, &file, WAL_HIDDEN),
				     WAL_PATH(it, &file, WAL_READY));
	}
}

/* Distinguishes a refusal from an outage. Returns true if the archiver succeeds
 * with a file of the current timeline, which cannot be a duplicate. */
static int archiver_test(const struct archiving *it)
{
	static const char sql[] =
		"SELECT pg_create_restore_point('vouch'), pg_switch_wal()";
	const uint32_t timeline = it->backlog.timeline;
	struct wal_file file;
	int works;

	if (!first_find(it, timeline, &file) &&
	    (vouch__pg_command(it->local, sql, it->files.deadline,
			       VOUCH_IGNORED) != VOUCH_OK ||
	     !first_find(it, timeline, &file)))
		return 0;
	others_hide(it, &file);
	works = attempt_await(it, &file) == VOUCH_YES;
	hidden_show(it);
	return works;
}

/* --- Refused files --- */

static enum vouch_error_code archived_record(struct archiving *it,
					     const struct wal_file *file)
{
	if (vouch__wal_is_needed(it, file))
		vouch__backlog_set(&it->backlog, file->segment,
				   file->segment + 1, SEGMENT_ARCHIVED);
	(void)unlink(WAL_PATH(it, file, WAL_KEPT));
	return vouch__wal_exists(it, file, WAL_PLAIN)
		       ? vouch__wal_mark(it, file, WAL_DONE)
		       : VOUCH_OK;
}

/* The copy and the record come first, because PostgreSQL may remove the file.
 */
static enum vouch_error_code refused_record(struct archiving *it,
					    const struct wal_file *file)
{
	const int is_needed = vouch__wal_is_needed(it, file);

	if ((is_needed || file->segment == 0) &&
	    !vouch__wal_exists(it, file, WAL_KEPT))
		VOUCH_TRY(vouch__wal_keep(it, file,
					  WAL_PATH(it, file, WAL_PLAIN)));
	if (is_needed)
		vouch__backlog_set(&it->backlog, file->segment,
				   file->segment + 1, SEGMENT_REFUSED);
	VOUCH_TRY(vouch__backlog_store(&it->files, &it->backlog));
	return vouch__wal_mark(it, file, WAL_DONE);
}

static enum vouch_error_code queue_unblock(struct archiving *it)
{
	struct archiver archiver;
	struct wal_file file;
	int works = 0;

	while (first_find(it, 0, &file) && is_inherited(it, &file) &&
	       vouch__deadline_left_ms(it->files.deadline) > RETRIES_MS) {
		const enum vouch_answer result = attempt_await(it, &file);

		if (result == VOUCH_UNKNOWN)
			break;
		if (result == VOUCH_YES) {
			works = 0;
		} else if (vouch__archive_confirm(it, &file)) {
			VOUCH_TRY(archived_record(it, &file));
		} else if (works) {
			vouch__log(LOG_WARNING,
				   "the WAL archive refuses %s, and may "
				   "already have that file. The archiver "
				   "continues with the next file",
				   file.name);
			it->backlog.quiet_until =
				it->has_met_other_content
					? 0
					: (uint64_t)time(NULL) + QUIET_S;
			VOUCH_TRY(refused_record(it, &file));
			works--;
		} else if (archiver_test(it)) {
			works = REFUSALS_PER_TEST;
		} else {
			break;
		}
	}
	VOUCH_TRY(archiver_query(it, &archiver));
	if (first_find(it, 0, &file))
		archiver_wake(&archiver);
	return VOUCH_OK;
}

/* After one failure, the other files are only checked in the archive. */
static enum vouch_error_code refused_retry(struct archiving *it,
					   const struct wal_file *file,
					   int *has_failed)
{
	if (!vouch__wal_provide(it, file))
		return vouch__archive_confirm(it, file)
			       ? archived_record(it, file)
			       : VOUCH_OK;
	it->has_met_other_content = 0;
	if (vouch__archive_confirm(it, file))
		return archived_record(it, file);
	if (!*has_failed && !it->has_met_other_content) {
		VOUCH_TRY(vouch__wal_mark(it, file, WAL_READY));
		if (attempt_await(it, file) == VOUCH_YES)
			return archived_record(it, file);
		*has_failed = 1;
	}
	return refused_record(it, file);
}

enum vouch_error_code vouch__archiver_supervise(struct archiving *it)
{
	const struct backlog old = it->backlog;
	const struct wal_file history = vouch__wal_history(old.history + 1);
	int has_failed = 0;

	hidden_show(it); /* the last round may have been killed */
	it->backlog.withheld = vouch__pg_placeholders_archive(
		it->config, it->restore_command, step_deadline(it, INT_MAX));
	VOUCH_TRY(queue_unblock(it));
	if (old.is_history_refused)
		VOUCH_TRY(refused_retry(it, &history, &has_failed));
	EACH_SEGMENT (segment, old, SEGMENT_REFUSED) {
		const struct wal_file file = vouch__wal_segment(it, segment);

		VOUCH_TRY(refused_retry(it, &file, &has_failed));
	}
	return VOUCH_OK;
}
