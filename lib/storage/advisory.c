/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * The advisory record has one checksummed line for each entry:
 *
 *   vouch1 NAME CRC32C LENGTH {"at":SECONDS,"content":{...}}
 *
 * A failover waits for its writes. So the record has its own lock, is never
 * synced, and is overwritten in place: ext4 flushes a file that replaces
 * another. A damaged line counts as missing, and the next write drops it.
 *
 * Earlier releases have a file for each entry. A write removes that file, so a
 * file that exists is newer than the entry, also after a downgrade.
 */
#include "storage/advisory.h"

#include <fcntl.h>

#include "storage/record_line.h"
#include "storage/state_directory.h"
#include "storage/syscalls.h"

#define RECORD_NAME vouch__state_files[VOUCH_FILE_ADVISORY].name

enum { RECORD_MAX = 64 * 1024, READER_WAIT_MS = 50, WRITER_WAIT_MS = 1000 };

/* Returns the file's first RECORD_MAX bytes, and their number in st_size. The
 * caller frees them. Returns NULL after an error. */
static char *text_read(int fd, struct stat *status)
{
	char *text;

	if (vouch__syscalls->fstat(fd, status) != 0)
		return NULL;
	if (status->st_size > RECORD_MAX)
		status->st_size = RECORD_MAX;
	text = malloc((size_t)status->st_size + 1);
	if (text &&
	    vouch__syscalls_read(fd, text, (size_t)status->st_size, 0) == 0)
		return text;
	free(text);
	return NULL;
}

/* Returns the next intact line or NULL, and moves *next past that line. */
static const char *line_next(const char **next, const char *end,
			     struct vouch_line *line)
{
	const char *newline;

	while ((newline = memchr(*next, '\n', (size_t)(end - *next)))) {
		const char *start = *next;

		*next = newline + 1;
		if (!vouch__line_check(start, (size_t)(newline - start), line))
			return start;
	}
	return NULL;
}

/* Returns the JSON of the file's line with that label, or NULL. */
static struct json_object *line_find(int fd, const char *label,
				     struct stat *status)
{
	VOUCH_OWNED_TEXT(text) = text_read(fd, status);
	const char *next = text;
	struct json_object *json;
	struct vouch_line line;

	while (text && line_next(&next, text + status->st_size, &line))
		if (strcmp(line.label, label) == 0 &&
		    vouch__json_parse(line.json, line.json_length, &json,
				      VOUCH_IGNORED) == VOUCH_OK)
			return json;
	return NULL;
}

static struct json_object *earlier_file_read(const struct vouch_config *config,
					     int directory, const char *name,
					     time_t *written)
{
	struct json_object *content;
	struct stat status;
	VOUCH_OWNED_FD(fd) = -1;

	if (vouch__state_file_open(config, directory, name, O_RDONLY, &fd,
				   VOUCH_IGNORED) != VOUCH_OK)
		return NULL;
	content = line_find(fd, name, &status);
	if (content)
		*written = status.st_mtime;
	return content;
}

static struct json_object *entry_read(const struct vouch_config *config,
				      int directory, const char *name,
				      time_t *written)
{
	VOUCH_OWNED_JSON(json) = NULL;
	struct stat status;
	VOUCH_OWNED_LOCK(fd) = -1;

	if (vouch__state_file_open(config, directory, RECORD_NAME, O_RDONLY,
				   &fd, VOUCH_IGNORED) != VOUCH_OK)
		return NULL;
	/* A writer that hangs must not hold up the monitor. Without the lock,
	 * the checksums still reject a half-written line. */
	(void)vouch__syscalls_lock(fd, READER_WAIT_MS);
	json = line_find(fd, name, &status);
	*written = (time_t)json_object_get_int64(
		json_object_object_get(json, "at"));
	return json_object_get(json_object_object_get(json, "content"));
}

struct json_object *vouch__advisory_read(const struct vouch_config *config,
					 int directory,
					 enum vouch_state_file entry,
					 time_t *written)
{
	const char *name = vouch__state_files[entry].name;
	struct json_object *content =
		earlier_file_read(config, directory, name, written);

	if (!content)
		content = entry_read(config, directory, name, written);
	if (json_object_is_type(content, json_type_object) &&
	    vouch__format_check(content, name, VOUCH_IGNORED) == VOUCH_OK)
		return content;
	json_object_put(content);
	*written = 0;
	return NULL;
}

/* Drops the line with that label and appends `added`, in a single write that a
 * kill cannot separate from a truncation. Newlines fill the rest of the file.
 * The new line comes last, so that a full disk cuts off no other. Returns 0, or
 * -1 with errno. */
static int line_replace(int fd, const char *label, const char *added,
			size_t length)
{
	struct stat status;
	VOUCH_OWNED_TEXT(before) = text_read(fd, &status);
	const size_t size = before ? (size_t)status.st_size : 0;
	VOUCH_OWNED_TEXT(after) = malloc(size + length + 1);
	const char *next = before, *start;
	struct vouch_line line;
	size_t used = 0;

	if (!before || !after)
		return -1;
	memset(after, '\n', size);
	while ((start = line_next(&next, before + size, &line))) {
		if (strcmp(line.label, label) == 0)
			continue;
		memcpy(after + used, start, (size_t)(next - start));
		used += (size_t)(next - start);
	}
	memcpy(after + used, added, length);
	used += length;
	if (used > RECORD_MAX) {
		errno = EFBIG;
		return -1;
	}
	return vouch__syscalls_write(fd, after, used > size ? used : size, 0);
}

static enum vouch_error_code entry_write(const struct vouch_config *config,
					 int fd, const char *name,
					 struct json_object *content,
					 time_t written,
					 struct vouch_error *error)
{
	VOUCH_OWNED_JSON(json) = NULL;
	VOUCH_OWNED_TEXT(line) = NULL;
	size_t length = 0;

	if (content) {
		json = json_object_new_object();
		if (vouch__json_put(json, "at",
				    json_object_new_int64(written)) !=
			    VOUCH_OK ||
		    vouch__json_put(json, "content",
				    json_object_get(content)) != VOUCH_OK)
			return VOUCH_NO_MEMORY(error);
		VOUCH_TRY(
			vouch__line_encode(name, json, &line, &length, error));
	}
	if (line_replace(fd, name, line ? line : "", length) != 0)
		return vouch__state_failed(config, RECORD_NAME,
					   "could not write", error);
	return VOUCH_OK;
}

/* Release 0.2.0 has one file for each bit of enum vouch_degraded_cause. */
static const char *const cause_files[] = { "shown", "closed", "shown-down",
					   "parameters", "shown-amiss" };

int vouch__advisory_is_cause_file(const char *name)
{
	for (size_t i = 0; i < VOUCH_COUNT(cause_files); i++)
		if (strcmp(cause_files[i], name) == 0)
			return 1;
	return 0;
}

static void cause_files_take_over(const struct vouch_config *config,
				  int directory, int fd)
{
	const char *name = vouch__state_files[VOUCH_FILE_DEGRADED].name;
	struct stat status;
	VOUCH_OWNED_JSON(before) = line_find(fd, name, &status);
	VOUCH_OWNED_JSON(content) = json_object_new_object();
	int causes = json_object_get_int(json_object_object_get(
		json_object_object_get(before, "content"), "causes"));

	for (size_t i = 0; i < VOUCH_COUNT(cause_files); i++)
		if (vouch__syscalls->unlink(directory, cause_files[i]) == 0)
			causes |= 1 << i;
	/* After an error, an operator has to clean up the degraded result. */
	if (causes != 0 &&
	    vouch__json_put(content, "causes", json_object_new_int(causes)) ==
		    VOUCH_OK)
		(void)entry_write(config, fd, name, content, time(NULL),
				  VOUCH_IGNORED);
}

/* Errors are ignored, because a file that stays is still read. */
static void earlier_files_take_over(const struct vouch_config *config,
				    int directory, int fd)
{
	for (enum vouch_state_file entry = 0; vouch__state_is_advisory(entry);
	     entry++) {
		const char *name = vouch__state_files[entry].name;
		time_t written = 0;
		VOUCH_OWNED_JSON(content) =
			earlier_file_read(config, directory, name, &written);

		if (!content || entry_write(config, fd, name, content, written,
					    VOUCH_IGNORED) == VOUCH_OK)
			(void)vouch__syscalls->unlink(directory, name);
	}
	cause_files_take_over(config, directory, fd);
}

/* A record with the wrong owner, mode or type is replaced by an empty one. */
static enum vouch_error_code record_open(const struct vouch_config *config,
					 int directory, int *fd,
					 struct vouch_error *error)
{
	const enum vouch_error_code code =
		vouch__state_file_open(config, directory, RECORD_NAME,
				       O_RDWR | O_CREAT, fd, VOUCH_IGNORED);

	if (code == VOUCH_OK)
		return code;
	/* If the removal fails, the second attempt reports the cause. */
	if (code == VOUCH_E_PERMISSION || errno == EACCES)
		(void)vouch__syscalls->unlink(directory, RECORD_NAME);
	return vouch__state_file_open(config, directory, RECORD_NAME,
				      O_RDWR | O_CREAT, fd, error);
}

enum vouch_error_code vouch__advisory_write(const struct vouch_config *config,
					    int directory,
					    enum vouch_state_file entry,
					    struct json_object *content,
					    struct vouch_error *error)
{
	const char *name = vouch__state_files[entry].name;
	VOUCH_OWNED_LOCK(fd) = -1;

	VOUCH_TRY(record_open(config, directory, &fd, error));
	if (vouch__syscalls_lock(fd, WRITER_WAIT_MS) != 0)
		return vouch__state_failed(config, RECORD_NAME,
					   "could not lock", error);
	VOUCH_TRY(entry_write(config, fd, name, content, time(NULL), error));
	/* One file of an earlier release suggests that there are more. */
	if (vouch__syscalls->unlink(directory, name) == 0)
		earlier_files_take_over(config, directory, fd);
	else if (errno != ENOENT)
		return vouch__state_failed(config, name, "could not remove",
					   error);
	return VOUCH_OK;
}
