/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file finds where this node's WAL ends, and what it contains after a
 * given position. It only reads files. */
#include <fcntl.h>
#include <sys/param.h>
#include <sys/stat.h>

#include "engines/postgresql/rejoin/branch_parts.h"
#include "engines/postgresql/wal/reader.h"
#include "engines/postgresql/wal/wal.h"

/* --- The data directory, without a server --- */

/*
 * The identity consists of the inode and birth time of entries that a server
 * creates only once, but that every copy, restore or swap of the directory
 * creates again. Device numbers change with a reboot, so they are used only
 * if the file system has no birth time. A backup label shows that foreign
 * pages came in, by a base backup or a rewind. The server renames the label
 * after using it, which changes neither value.
 */
static int identity_add(int directory, const char *path, char *text,
			size_t size)
{
	struct statx seen;
	size_t used = strlen(text);
	int put;

	if (statx(directory, path, AT_SYMLINK_NOFOLLOW | AT_EMPTY_PATH,
		  STATX_INO | STATX_BTIME, &seen) != 0)
		return 0;
	put = seen.stx_mask & STATX_BTIME
		      ? snprintf(text + used, size - used, "%s%llu@%lld.%09u",
				 used > 0 ? "," : "",
				 (unsigned long long)seen.stx_ino,
				 (long long)seen.stx_btime.tv_sec,
				 seen.stx_btime.tv_nsec)
		      : snprintf(text + used, size - used, "%s%llu@%u:%u",
				 used > 0 ? "," : "",
				 (unsigned long long)seen.stx_ino,
				 seen.stx_dev_major, seen.stx_dev_minor);
	return put > 0 && (size_t)put < size - used;
}

/* A label on a failing disk must not pass for a missing one. */
static int label_add(int directory, char *text, size_t size)
{
	static const char *const names[] = { "backup_label",
					     "backup_label.old" };

	for (size_t i = 0; i < VOUCH_COUNT(names); i++) {
		if (faccessat(directory, names[i], F_OK, 0) == 0)
			return identity_add(directory, names[i], text, size);
		if (errno != ENOENT)
			return 0;
	}
	return 1;
}

static enum vouch_error_code identity_make(const struct vouch_config *config,
					   char *text, size_t size,
					   struct vouch_error *error)
{
	VOUCH_OWNED_FD(directory) = -1;

	text[0] = '\0';
	VOUCH_TRY(vouch__pg_directory_open(config, &directory, error));
	if (identity_add(directory, "", text, size) &&
	    identity_add(directory, "global", text, size) &&
	    identity_add(directory, "PG_VERSION", text, size) &&
	    label_add(directory, text, size))
		return VOUCH_OK;
	return vouch__error_set(error, VOUCH_E_IO,
				"could not identify data directory %s: %m",
				config->pgdata);
}

struct end {
	uint32_t timeline;
	uint64_t lsn;
	struct vouch_timelines history;
};

/*
 * All WAL up to the minimum recovery point was once read, written and
 * applied. So it is skipped if the WAL has the record that ends there, and
 * otherwise the walk begins at the checkpoint. It never begins at the point
 * itself: a recycled segment may have an old record there, which only its
 * prev-link gives away. With `from`, all WAL up to that LSN is skipped too.
 */
static enum vouch_error_code walk(struct vouch_pg_wal *wal,
				  const struct vouch_pg_control *control,
				  uint64_t from, struct vouch_pg_record *last,
				  struct vouch_error *error)
{
	const uint64_t reached = MAX(from, control->min_recovery_point);
	enum vouch_error_code code = VOUCH_E_NOT_FOUND;

	if (reached > control->checkpoint)
		code = vouch__pg_wal_before(wal, reached, last, error);
	if (code == VOUCH_OK)
		code = last->end == reached
			       ? vouch__pg_wal_last(wal, last->lsn, last, error)
			       : VOUCH_E_NOT_FOUND;
	if (code == VOUCH_E_NOT_FOUND)
		code = vouch__pg_wal_last(wal, control->checkpoint, last,
					  error);
	return code;
}

/* After pg_resetwal the WAL continues nothing, so its checkpoint has no
 * prev-link. Such WAL has no end that could be compared. */
static enum vouch_error_code
beginning_check(struct vouch_pg_wal *wal,
		const struct vouch_pg_control *control,
		struct vouch_error *error)
{
	struct vouch_pg_record first;

	VOUCH_TRY(vouch__pg_wal_record(wal, control->checkpoint, 0, &first,
				       error));
	return first.previous == 0 ? VOUCH_E_NOT_FOUND : VOUCH_OK;
}

/* Finds the end of the WAL along one history. The LSN is 0 if there is no
 * valid record. */
static enum vouch_error_code end_find(const struct vouch_config *config,
				      const struct vouch_pg_control *control,
				      uint64_t from, struct end *end,
				      struct vouch_error *error)
{
	VOUCH_PG_WAL(wal);
	struct vouch_pg_record last;
	enum vouch_error_code code = vouch__pg_wal_open(
		config, control, end->history.timeline, &wal, error);

	end->lsn = 0;
	end->timeline = control->checkpoint_timeline;
	if (code == VOUCH_OK)
		code = beginning_check(&wal, control, error);
	if (code == VOUCH_OK)
		code = walk(&wal, control, from, &last, error);
	if (code == VOUCH_OK) {
		end->lsn = last.end;
		end->timeline = last.timeline;
	}
	return code == VOUCH_E_NOT_FOUND ? VOUCH_OK : code;
}

/* Returns true if this history contains the positions in pg_control. */
static int history_fits(const struct vouch_timelines *history,
			const struct vouch_pg_control *control)
{
	uint64_t begin, end;

	if (!vouch__pg_history_span(history, control->checkpoint_timeline,
				    &begin, &end) ||
	    control->checkpoint >= end)
		return 0;
	if (control->min_recovery_point == 0)
		return 1;
	return vouch__pg_history_span(history, control->min_recovery_timeline,
				      &begin, &end) &&
	       control->min_recovery_point <= end;
}

/* Replaces *best if the WAL goes further along the history of that timeline. */
static enum vouch_error_code history_try(const struct vouch_config *config,
					 const struct vouch_pg_control *control,
					 uint64_t from, uint32_t timeline,
					 struct end *best,
					 struct vouch_error *error)
{
	struct end end;
	enum vouch_error_code code =
		vouch__pg_history_read(config, timeline, &end.history, error);

	/* After a read error the WAL would seem to end too early (P6-S1). */
	if (code == VOUCH_E_IO || code == VOUCH_E_MEMORY)
		return code;
	/* Its own history must be there; another's may be damaged. */
	if (code != VOUCH_OK)
		return timeline == vouch__pg_control_timeline(control)
			       ? code
			       : VOUCH_OK;
	if (history_fits(&end.history, control)) {
		code = end_find(config, control, from, &end, error);
		if (code == VOUCH_OK &&
		    (end.timeline > best->timeline ||
		     (end.timeline == best->timeline && end.lsn > best->lsn))) {
			vouch__timelines_release(&best->history);
			*best = end;
			return VOUCH_OK;
		}
	}
	vouch__timelines_release(&end.history);
	return code;
}

/* The furthest end over all histories that fit: by timeline, then position. The
 * newest is tried first, since no history leads beyond its own timeline. */
static enum vouch_error_code
log_end_find(const struct vouch_config *config,
	     const struct vouch_pg_control *control, uint64_t from,
	     struct end *best, struct vouch_error *error)
{
	const uint32_t own = vouch__pg_control_timeline(control);
	struct vouch_pg_history_files files;
	enum vouch_error_code code =
		vouch__pg_history_files_list(config, &files, error);

	if (code == VOUCH_OK)
		code = history_try(config, control, from, own, best, error);
	for (size_t i = files.count; code == VOUCH_OK && i-- > 0 &&
				     files.timelines[i] > own &&
				     files.timelines[i] >= best->timeline;)
		code = history_try(config, control, from, files.timelines[i],
				   best, error);
	free(files.timelines);
	if (code == VOUCH_OK && best->timeline == 0)
		return vouch__error_set(error, VOUCH_E_CORRUPT,
					"no timeline history in pg_wal matches "
					"the timeline and WAL position in "
					"pg_control");
	return code;
}

enum vouch_error_code
vouch__pg_directory_glance(const struct vouch_config *config, uint64_t from,
			   struct vouch_directory *directory,
			   struct vouch_error *error)
{
	struct vouch_pg_control control;
	struct end end = { 0 };
	enum vouch_error_code code;

	memset(directory, 0, sizeof(*directory));
	VOUCH_TRY(vouch__pg_control_read(config, &control, error));
	code = identity_make(config, directory->identity,
			     sizeof(directory->identity), error);
	if (code == VOUCH_OK)
		code = log_end_find(config, &control, from, &end, error);
	if (code == VOUCH_OK) {
		directory->system_id = control.system_id;
		directory->timeline = end.timeline;
		directory->log_end = end.lsn;
		if (control.min_recovery_timeline == end.timeline)
			directory->min_recovery_point =
				control.min_recovery_point;
		directory->history_count = vouch__timelines_list(
			&end.history, end.timeline, directory->history);
	} else {
		memset(directory, 0, sizeof(*directory));
	}
	vouch__timelines_release(&end.history);
	return code;
}

enum vouch_error_code
vouch__pg_directory_observe(const struct vouch_config *config,
			    struct vouch_directory *directory,
			    struct vouch_error *error)
{
	return vouch__pg_directory_glance(config, 0, directory, error);
}

/* --- The end of the WAL while the server runs --- */

/*
 * WAL is received and flushed page by page, so it may end in the middle of a
 * record. An incomplete record is never replayed, and does not survive a
 * crash.
 */

enum {
	/* If more WAL follows than this, its end is not searched. */
	AHEAD_MAX = 64 * 1024 * 1024,
};

static enum vouch_error_code argument_check(uint32_t timeline, uint64_t lsn,
					    struct vouch_error *error)
{
	if (timeline != 0 && lsn != 0)
		return VOUCH_OK;
	return vouch__error_set(error, VOUCH_E_ARGUMENT,
				"invalid WAL location: timeline %u, position "
				"%llu",
				timeline, (unsigned long long)lsn);
}

/* Goes on from a record that was replayed: each that follows must link back to
 * the one before, which old content of a recycled segment never does. */
static enum vouch_error_code last_find(struct vouch_pg_wal *wal,
				       uint64_t replayed,
				       struct vouch_pg_record *last,
				       struct vouch_error *error)
{
	VOUCH_TRY(vouch__pg_wal_before(wal, replayed, last, error));
	if (last->end != replayed)
		return vouch__error_set(error, VOUCH_E_NOT_FOUND,
					"no WAL record ends at the replay "
					"position");
	return vouch__pg_wal_follow(wal, replayed + AHEAD_MAX, last, error);
}

static void tail_fill(struct vouch_tail *tail,
		      const struct vouch_pg_record *record)
{
	tail->condition = VOUCH_PRESENT;
	tail->timeline = record->timeline;
	tail->record_lsn = record->lsn;
	tail->end_lsn = record->end;
	tail->record_crc = record->crc;
}

enum vouch_error_code vouch__pg_tail_observe(const struct vouch_config *config,
					     uint32_t timeline,
					     uint64_t replayed,
					     struct vouch_tail *tail,
					     struct vouch_error *error)
{
	struct vouch_pg_record last;
	VOUCH_PG_WAL(wal);
	enum vouch_error_code code;

	memset(tail, 0, sizeof(*tail));
	VOUCH_TRY(argument_check(timeline, replayed, error));
	code = vouch__pg_wal_begin(config, timeline, &wal, error);
	if (code == VOUCH_OK)
		code = last_find(&wal, replayed, &last, error);
	if (code == VOUCH_E_NOT_FOUND)
		return VOUCH_OK; /* no record was found: absent */
	VOUCH_TRY(code);
	tail_fill(tail, &last);
	return VOUCH_OK;
}

enum vouch_error_code
vouch__pg_record_observe(const struct vouch_config *config, uint32_t timeline,
			 uint64_t lsn, struct vouch_tail *found,
			 struct vouch_error *error)
{
	struct vouch_pg_record record;
	VOUCH_PG_WAL(wal);
	enum vouch_error_code code;

	memset(found, 0, sizeof(*found));
	VOUCH_TRY(argument_check(timeline, lsn, error));
	code = vouch__pg_wal_begin(config, timeline, &wal, error);
	if (code == VOUCH_OK)
		code = vouch__pg_wal_record(&wal, lsn, 0, &record, error);
	if (code == VOUCH_E_NOT_FOUND)
		return VOUCH_OK; /* there is none: absent */
	VOUCH_TRY(code);
	if (record.lsn != lsn || record.timeline != timeline)
		return VOUCH_OK;
	tail_fill(found, &record);
	return VOUCH_OK;
}

enum vouch_answer vouch__pg_breaks_off(const struct vouch_config *config,
				       uint32_t timeline, uint64_t end,
				       uint64_t received)
{
	struct vouch_pg_record last;
	VOUCH_PG_WAL(wal);

	if (argument_check(timeline, end, VOUCH_IGNORED) != VOUCH_OK ||
	    vouch__pg_wal_begin(config, timeline, &wal, VOUCH_IGNORED) !=
		    VOUCH_OK ||
	    vouch__pg_wal_before(&wal, end, &last, VOUCH_IGNORED) != VOUCH_OK ||
	    last.end != end)
		return VOUCH_UNKNOWN;
	return vouch__pg_wal_is_part(&wal, &last, received) ? VOUCH_YES
							    : VOUCH_NO;
}

/* This node may lack the page of `lsn`, and the record may end in that page. So
 * the record must fill the whole page here. */
enum vouch_answer vouch__pg_has_part(const struct vouch_config *config,
				     uint32_t timeline, uint64_t end,
				     uint64_t lsn)
{
	const uint64_t rest = -lsn % VOUCH_PG_PAGE_SIZE;

	if (lsn <= end || lsn > UINT64_MAX - rest)
		return VOUCH_NO;
	return vouch__pg_breaks_off(config, timeline, end, lsn + rest);
}

enum vouch_error_code vouch__pg_whole_observe(const struct vouch_config *config,
					      uint32_t timeline, uint64_t lsn,
					      uint32_t *whole_timeline,
					      uint64_t *whole_lsn,
					      struct vouch_error *error)
{
	struct vouch_pg_record last;
	VOUCH_PG_WAL(wal);

	*whole_timeline = 0;
	*whole_lsn = 0;
	VOUCH_TRY(argument_check(timeline, lsn, error));
	VOUCH_TRY(vouch__pg_wal_begin(config, timeline, &wal, error));
	VOUCH_TRY(vouch__pg_wal_before(&wal, lsn, &last, error));
	*whole_timeline = last.timeline;
	*whole_lsn = last.end;
	return VOUCH_OK;
}

void vouch__pg_last_commit(const struct vouch_config *config, uint32_t timeline,
			   uint64_t lsn, char *time)
{
	VOUCH_PG_WAL(wal);
	struct vouch_pg_decoded decoded = { 0 };
	struct vouch_pg_record at = { 0 };
	int is_read =
		vouch__pg_wal_begin(config, timeline, &wal, VOUCH_IGNORED) ==
			VOUCH_OK &&
		vouch__pg_wal_before(&wal, lsn, &at, VOUCH_IGNORED) == VOUCH_OK;

	while (is_read && !vouch__pg_record_is_commit(&at))
		is_read = at.previous < at.lsn &&
			  vouch__pg_wal_record(&wal, at.previous, 0, &at,
					       VOUCH_IGNORED) == VOUCH_OK;
	memcpy(time, "unknown", sizeof("unknown"));
	if (is_read &&
	    vouch__pg_decode(&wal, &at, &decoded, VOUCH_IGNORED) == VOUCH_OK &&
	    decoded.main.left >= sizeof(int64_t))
		vouch__pg_commit_time((int64_t)vouch__pg_u64(decoded.main.at),
				      time);
	free(decoded.content);
}

/* --- The WAL after a fork --- */

/* What would be discarded with a branch: its records, counted by reading them.
 */

enum vouch_error_code
vouch__pg_fork_count(const struct vouch_config *config,
		     const struct vouch_directory *directory, uint64_t lsn,
		     struct vouch_fork_count *count, struct vouch_error *error)
{
	VOUCH_PG_WAL(wal);
	struct vouch_error end_of_log = { .code = VOUCH_OK };
	struct vouch_pg_record record;
	uint64_t previous = 0;

	memset(count, 0, sizeof(*count));
	VOUCH_TRY(
		vouch__pg_wal_begin(config, directory->timeline, &wal, error));
	/* A complete record after the end of the WAL may be an old one. Its
	 * prev-link shows that, if the record before it still exists. */
	if (vouch__pg_wal_before(&wal, lsn, &record, &end_of_log) == VOUCH_OK &&
	    record.end == lsn)
		previous = record.lsn;
	for (;;) {
		enum vouch_error_code code = vouch__pg_wal_record(
			&wal, lsn, previous, &record, &end_of_log);

		if (code == VOUCH_E_NOT_FOUND)
			return VOUCH_OK;
		if (code != VOUCH_OK) {
			if (error != NULL)
				*error = end_of_log;
			return code;
		}
		count->complete = 1;
		count->records++;
		count->commits += (uint64_t)vouch__pg_record_is_commit(&record);
		previous = record.lsn;
		lsn = record.end;
	}
}
