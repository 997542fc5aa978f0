/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file relates the record to the files in pg_wal, and to their status. */
#include <sys/param.h>

#include "common/file_system.h"
#include "common/log_line.h"
#include "engines/postgresql/archive/backlog.h"
#include "engines/postgresql/wal/reader.h"

static const char *const suffixes[] = { "", KEPT_SUFFIX, ".ready", ".done",
					".hidden" };

/* A segment in which a timeline begins has the name of that timeline. */
struct wal_file vouch__wal_segment(const struct archiving *it, uint64_t segment)
{
	const uint64_t size = it->control.segment_size;
	struct wal_file file = { .segment = segment, .is_segment = 1 };

	file.timeline =
		vouch__pg_history_at(&it->history, (segment + 1) * size - 1);
	vouch__pg_segment_name(file.timeline, segment, size, file.name);
	return file;
}

struct wal_file vouch__wal_history(uint32_t timeline)
{
	struct wal_file file = { .timeline = timeline };

	VOUCH_PRINT(file.name, "%08X.history", timeline);
	return file;
}

int vouch__wal_parse(const struct archiving *it, const char *entry,
		     enum wal_form form, struct wal_file *file)
{
	const size_t digits = strspn(entry, "0123456789ABCDEF");
	uint32_t high = 0, low = 0;

	if ((digits != 8 && digits != 24) ||
	    !vouch__ends_with(entry, suffixes[form]) ||
	    !VOUCH_FITS(file->name, "%.*s",
			(int)(strlen(entry) - strlen(suffixes[form])), entry) ||
	    sscanf(entry, "%8X%8X%8X", &file->timeline, &high, &low) < 1)
		return 0;
	file->segment = ((uint64_t)high << 32) / it->control.segment_size + low;
	file->is_segment = digits == 24 && file->name[digits] == '\0';
	return digits == 24 || strcmp(file->name + digits, ".history") == 0;
}

int vouch__wal_is_needed(const struct archiving *it,
			 const struct wal_file *file)
{
	return file->is_segment &&
	       vouch__wal_segment(it, file->segment).timeline == file->timeline;
}

struct wal_path vouch__wal_path(const struct archiving *it,
				const struct wal_file *file, enum wal_form form)
{
	struct wal_path path;

	/* The array has room for every name. */
	(void)!VOUCH_FITS(path.text, "%s/pg_wal/%s%s%s", it->config->pgdata,
			  form >= WAL_READY ? "archive_status/" : "",
			  file ? file->name : "", file ? suffixes[form] : "");
	return path;
}

int vouch__wal_exists(const struct archiving *it, const struct wal_file *file,
		      enum wal_form form)
{
	return access(WAL_PATH(it, file, form), F_OK) == 0;
}

int vouch__wal_is_linked(const struct archiving *it,
			 const struct wal_file *file)
{
	struct stat kept;

	return lstat(WAL_PATH(it, file, WAL_KEPT), &kept) == 0 &&
	       kept.st_nlink > 1;
}

enum vouch_answer vouch__wal_matches(const struct archiving *it,
				     const struct wal_file *file, int fd)
{
	const uint32_t size = it->control.segment_size;
	uint8_t header[SYSTEM_ID_AT + sizeof(uint64_t)];

	if (lseek(fd, 0, SEEK_END) != (off_t)size ||
	    pread(fd, header, sizeof(header), 0) != (ssize_t)sizeof(header))
		return VOUCH_UNKNOWN;
	return vouch__pg_u64(header + PAGE_ADDRESS_AT) ==
				       file->segment * size &&
			       vouch__pg_u64(header + SYSTEM_ID_AT) ==
				       it->control.system_id
		       ? VOUCH_YES
		       : VOUCH_NO;
}

int vouch__wal_is_skipped(const struct archiving *it, uint32_t timeline)
{
	const struct wal_file file = vouch__wal_history(timeline);
	char first[2];

	return vouch__short_read(WAL_PATH(it, &file, WAL_PLAIN), first,
				 sizeof(first)) > 0 &&
	       first[0] == '#';
}

enum vouch_error_code vouch__wal_mark(const struct archiving *it,
				      const struct wal_file *file,
				      enum wal_form status)
{
	const struct wal_path to = vouch__wal_path(it, file, status);
	mode_t mode;

	if (rename(WAL_PATH(it, file,
			    status == WAL_DONE ? WAL_READY : WAL_DONE),
		   to.text) == 0)
		return VOUCH_OK;
	if (errno != ENOENT)
		return vouch__tree_fail(&it->files, "create", to.text);
	VOUCH_TRY(vouch__tree_mode(&it->files, it->config->pgdata,
				   VOUCH_FOLLOW_TOP, &mode));
	return vouch__tree_touch(&it->files, to.text, mode & 0640);
}

/* A partial segment of an earlier timeline is part of the archived one. */
void vouch__archived_wal_mark(const struct archiving *it)
{
	struct wal_file file;

	VOUCH_EACH_ENTRY (entry, WAL_PATH(it, NULL, WAL_READY)) {
		if (!vouch__wal_parse(it, entry->d_name, WAL_READY, &file) ||
		    file.timeline > it->backlog.timeline ||
		    vouch__ends_with(file.name, ".backup"))
			continue;
		if (file.segment == 0
			    ? file.timeline <= it->backlog.history &&
				      !vouch__wal_is_skipped(it, file.timeline)
			    : vouch__backlog_state(&it->backlog,
						   file.segment) ==
				      SEGMENT_ARCHIVED)
			(void)rename(WAL_PATH(it, &file, WAL_READY),
				     WAL_PATH(it, &file, WAL_DONE));
	}
}

enum vouch_error_code vouch__wal_sync(const struct vouch_files *files,
				      const char *path)
{
	VOUCH_OWNED_FD(fd) = open(path, O_RDONLY | O_CLOEXEC);

	return fd >= 0 && fsync(fd) == 0
		       ? VOUCH_OK
		       : vouch__tree_fail(files, "sync", path);
}

/* --- The record --- */

enum vouch_error_code vouch__archiving_open(struct archiving *it,
					    const struct vouch_files *files)
{
	char text[BACKLOG_TEXT_SIZE];
	enum vouch_error_code code;

	it->files = *files;
	it->config = files->config;
	VOUCH_TRY(
		vouch__pg_control_read(it->config, &it->control, files->error));
	code = vouch__pg_text_read(it->config, VOUCH_PG_BACKLOG, text,
				   sizeof(text), files->error);
	if (vouch__backlog_parse(text, &it->backlog) &&
	    it->backlog.system_id == it->control.system_id)
		code = vouch__pg_history_read(it->config, it->backlog.timeline,
					      &it->history, files->error);
	if (code != VOUCH_OK || it->history.timeline == 0)
		it->backlog = (struct backlog){ 0 };
	if (code != VOUCH_OK && code != VOUCH_E_NOT_FOUND)
		return code;
	*files->error = (struct vouch_error){ 0 };
	return VOUCH_OK;
}

void vouch__archiving_close(struct archiving *it)
{
	vouch__timelines_release(&it->history);
	vouch__pg_close(&it->local);
}

enum vouch_error_code vouch__backlog_begin(struct archiving *it)
{
	struct backlog *backlog = &it->backlog;
	struct wal_file file;

	if (backlog->timeline == 0 &&
	    vouch__pg_file_exists(it->config, VOUCH_PG_BACKLOG))
		vouch__log(LOG_WARNING,
			   "the file " VOUCH_PG_BACKLOG
			   " is invalid, and is replaced. An earlier gap in "
			   "the WAL archive may go unreported");
	*backlog = (struct backlog){
		.system_id = it->control.system_id,
		.timeline = vouch__pg_control_timeline(&it->control),
		.is_assumed = 1,
		.next = it->control.redo / it->control.segment_size,
	};
	backlog->history = backlog->timeline;
	VOUCH_COPY(backlog->primary, it->config->node);
	vouch__timelines_release(&it->history);
	VOUCH_TRY(vouch__pg_history_read(it->config, backlog->timeline,
					 &it->history, it->files.error));
	VOUCH_EACH_ENTRY (entry, WAL_PATH(it, NULL, WAL_READY)) {
		if (!vouch__wal_parse(it, entry->d_name, WAL_READY, &file))
			continue;
		if (file.segment == 0)
			backlog->history =
				MIN(backlog->history, file.timeline - 1);
		else if (vouch__wal_is_needed(it, &file))
			backlog->next = MIN(backlog->next, file.segment);
	}
	return VOUCH_OK;
}

uint64_t vouch__backlog_fork(const struct archiving *it, uint32_t timeline)
{
	struct vouch_timelines other;
	uint64_t begin, end, fork = 0;

	if (vouch__pg_history_span(&it->history, timeline, &begin, &end))
		return end / it->control.segment_size;
	if (vouch__pg_history_read(it->config, timeline, &other,
				   VOUCH_IGNORED) != VOUCH_OK)
		return 0;
	VOUCH_EACH (ancestor, other.ancestors, other.count)
		if (vouch__pg_history_span(&it->history, ancestor->timeline,
					   &begin, &end))
			fork = MIN(end, ancestor->end_lsn);
	vouch__timelines_release(&other);
	return fork / it->control.segment_size;
}

void vouch__backlog_learn(struct archiving *it, const struct backlog *other)
{
	struct backlog *backlog = &it->backlog;
	const uint64_t fork =
		other->timeline == 0 || other->is_assumed
			? 0
			: vouch__backlog_fork(it, other->timeline);

	if (fork == 0)
		return;
	vouch__backlog_merge(backlog, other, fork);
	if (other->backup < fork)
		backlog->backup = MAX(backlog->backup, other->backup);
	if (other->history > backlog->history &&
	    other->timeline <= backlog->timeline) {
		backlog->history = other->history;
		backlog->is_history_refused = other->is_history_refused;
	}
}

/* A primary removes only archived segments. */
static enum segment_state own_state(const struct archiving *it,
				    uint64_t segment)
{
	const struct wal_file file = vouch__wal_segment(it, segment);

	if (vouch__wal_exists(it, &file, WAL_DONE))
		return SEGMENT_ARCHIVED;
	if (segment >= it->control.redo / it->control.segment_size ||
	    vouch__wal_exists(it, &file, WAL_PLAIN) || errno != ENOENT)
		return SEGMENT_QUEUED;
	/* An administrator may have deleted a waiting file. */
	return vouch__wal_exists(it, &file, WAL_READY) ? SEGMENT_ELSEWHERE
						       : SEGMENT_ARCHIVED;
}

void vouch__backlog_advance(struct archiving *it)
{
	struct backlog *backlog = &it->backlog;
	const struct backlog old = *backlog;
	enum segment_state state;

	EACH_SEGMENT (segment, old, SEGMENT_QUEUED)
		vouch__backlog_set(backlog, segment, segment + 1,
				   own_state(it, segment));
	while ((state = own_state(it, backlog->next)) != SEGMENT_QUEUED) {
		backlog->next++;
		vouch__backlog_set(backlog, backlog->next - 1, backlog->next,
				   state);
	}
	/* A refused history file has a KEPT copy. */
	for (; backlog->history < backlog->timeline; backlog->history++) {
		const struct wal_file file =
			vouch__wal_history(backlog->history + 1);

		backlog->is_history_refused =
			vouch__wal_exists(it, &file, WAL_KEPT) &&
			!vouch__wal_is_linked(it, &file);
		if (backlog->is_history_refused ||
		    (vouch__wal_exists(it, &file, WAL_PLAIN) &&
		     !vouch__wal_exists(it, &file, WAL_DONE) &&
		     !vouch__wal_is_skipped(it, file.timeline)))
			break;
	}
}
