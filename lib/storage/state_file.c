/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file reads, replaces and removes the state files.
 */
#include "storage/state_file.h"

#include <fcntl.h>
#include <fnmatch.h>
#include <sys/stat.h>
#include <time.h>

#include "storage/advisory.h"
#include "storage/reserve.h"
#include "storage/syscalls.h"

const struct vouch_state_row vouch__state_files[VOUCH_FILE_COUNT] = {
#define VOUCH_STATE_FILE_ROW(row, name, format, writer, reader, purpose, goes) \
	{ name, format, purpose },
	VOUCH_STATE_ROWS(VOUCH_STATE_FILE_ROW)
#undef VOUCH_STATE_FILE_ROW
};

_Static_assert(offsetof(struct vouch_member, name) == 0, "see vouch_codec");

enum vouch_state_file vouch__state_file_of(const char *name)
{
	int file = 0;

	if (vouch__advisory_is_cause_file(name))
		return VOUCH_FILE_DEGRADED;
	while (file < VOUCH_FILE_COUNT &&
	       fnmatch(vouch__state_files[file].name, name, FNM_PERIOD) != 0)
		file++;
	return (enum vouch_state_file)file;
}

/* The list of the losses only grows. */
static size_t size_max(enum vouch_state_file file)
{
	return (size_t)(file == VOUCH_FILE_LOSSES ? 1024 : 64) * 1024;
}

static enum vouch_error_code corrupt(const struct vouch_config *config,
				     const char *name, const char *why,
				     struct vouch_error *error)
{
	return vouch__error_set(error, VOUCH_E_CORRUPT, "%s/%s is corrupt: %s",
				config->state_dir, name, why);
}

enum vouch_error_code vouch__state_lock(const struct vouch_config *config,
					int *fd, struct vouch_error *error)
{
	enum vouch_error_code code;

	VOUCH_TRY(vouch__state_directory_open(config, fd, error));
	if (vouch__syscalls_lock(*fd, VOUCH_STATE_LOCK_MS) == 0)
		return VOUCH_OK;
	if (errno == EWOULDBLOCK)
		code = vouch__error_set(error, VOUCH_E_BUSY,
					"%s: another program has held the lock "
					"for %d s",
					config->state_dir,
					VOUCH_STATE_LOCK_MS / 1000);
	else
		code = vouch__state_failed(config, ".", "could not lock",
					   error);
	(void)close(*fd);
	*fd = -1;
	return code;
}

static enum vouch_error_code decode(const struct vouch_config *config,
				    const char *name, const char *text,
				    size_t length, struct json_object **content,
				    struct vouch_error *error)
{
	struct vouch_line line;
	enum vouch_error_code code;
	const char *why;

	if (length == 0)
		return corrupt(config, name, "the file is empty", error);
	if (text[length - 1] != '\n')
		return corrupt(config, name, "the file is truncated", error);
	why = vouch__line_newer(text, length - 1);
	if (why)
		return vouch__error_set(error, VOUCH_E_CORRUPT, "%s/%s: %s",
					config->state_dir, name, why);
	why = vouch__line_check(text, length - 1, &line);
	if (why)
		return corrupt(config, name, why, error);
	if (strcmp(line.label, name) != 0)
		return corrupt(config, name,
			       "the content belongs to another "
			       "state file",
			       error);
	code = vouch__json_parse(line.json, line.json_length, content, error);
	if (code == VOUCH_E_MEMORY)
		return code;
	if (code != VOUCH_OK)
		return corrupt(config, name, "the content is not valid JSON",
			       error);
	code = vouch__format_check(*content, "its content", error);
	if (code == VOUCH_OK)
		return code;
	json_object_put(*content);
	*content = NULL;
	(void)vouch__error_prefix(error, "%s/%s", config->state_dir, name);
	if (error)
		error->code = VOUCH_E_CORRUPT;
	return VOUCH_E_CORRUPT;
}

static enum vouch_error_code advisory_read(const struct vouch_config *config,
					   int directory,
					   enum vouch_state_file entry,
					   struct json_object **content,
					   struct vouch_error *error)
{
	time_t written;

	*content = vouch__advisory_read(config, directory, entry, &written);
	if (*content)
		return VOUCH_OK;
	return vouch__error_set(
		error, VOUCH_E_NOT_FOUND, "%s has no advisory entry '%s'",
		config->state_dir, vouch__state_files[entry].name);
}

/* The directory's lock is not taken, because others hold it during an fsync. */
static enum vouch_error_code advisory_write(const struct vouch_config *config,
					    enum vouch_state_file entry,
					    struct json_object *content,
					    struct vouch_error *error)
{
	VOUCH_OWNED_FD(directory) = -1;

	VOUCH_TRY(vouch__state_directory_open(config, &directory, error));
	return vouch__advisory_write(config, directory, entry, content, error);
}

static enum vouch_error_code file_read(const struct vouch_config *config,
				       int directory,
				       enum vouch_state_file file,
				       struct json_object **content,
				       struct vouch_error *error)
{
	const char *name = vouch__state_files[file].name;
	VOUCH_OWNED_TEXT(text) = NULL;
	struct stat status;
	VOUCH_OWNED_FD(fd) = -1;

	*content = NULL;
	VOUCH_TRY(vouch__state_file_open(config, directory, name, O_RDONLY, &fd,
					 error));
	text = malloc(size_max(file));
	if (!text)
		return VOUCH_NO_MEMORY(error);
	if (vouch__syscalls->fstat(fd, &status) != 0)
		return vouch__state_failed(config, name, "could not stat",
					   error);
	if (status.st_size > (off_t)size_max(file))
		return corrupt(config, name, "the file is too large", error);
	if (vouch__syscalls_read(fd, text, (size_t)status.st_size, 0) != 0)
		return vouch__state_failed(config, name, "could not read",
					   error);
	return decode(config, name, text, (size_t)status.st_size, content,
		      error);
}

/* The file `seen` has a flag with the name of each such file that has existed.
 * While `seen` is damaged, only `noted` is sure to have existed. */
static int was_deleted(const struct vouch_config *config, int directory,
		       enum vouch_state_file file)
{
	VOUCH_OWNED_JSON(seen) = NULL;
	enum vouch_error_code code;

	if (file != VOUCH_FILE_NOTED && file != VOUCH_FILE_SITE_HEARD)
		return 0;
	code = vouch__state_read_at(config, directory, VOUCH_FILE_SEEN, &seen,
				    VOUCH_IGNORED);
	if (code != VOUCH_OK)
		return code == VOUCH_E_CORRUPT && file == VOUCH_FILE_NOTED;
	return json_object_get_boolean(
		json_object_object_get(seen, vouch__state_files[file].name));
}

/* On a full disk, the open file may have become a spare (storage/reserve.h). So
 * only a second reading shows that a file is corrupt. */
enum vouch_error_code vouch__state_read_at(const struct vouch_config *config,
					   int directory,
					   enum vouch_state_file file,
					   struct json_object **content,
					   struct vouch_error *error)
{
	struct vouch_error first = { 0 };
	enum vouch_error_code code;

	if (vouch__state_is_advisory(file))
		return advisory_read(config, directory, file, content, error);
	code = file_read(config, directory, file, content, &first);
	if (code == VOUCH_E_CORRUPT)
		return file_read(config, directory, file, content, error);
	if (code == VOUCH_E_NOT_FOUND && was_deleted(config, directory, file))
		return vouch__error_set(
			error, VOUCH_E_CORRUPT, "state file %s/%s was deleted",
			config->state_dir, vouch__state_files[file].name);
	if (code != VOUCH_OK && error)
		*error = first;
	return code;
}

static enum vouch_error_code temporary_write(const struct vouch_config *config,
					     int directory,
					     const char *temporary,
					     const char *text, size_t length,
					     struct vouch_error *error)
{
	VOUCH_OWNED_FD(fd) = -1;

	/* A crash may have left this file. The lock excludes other writers. */
	if (vouch__syscalls->unlink(directory, temporary) != 0 &&
	    errno != ENOENT)
		return vouch__state_failed(config, temporary,
					   "could not remove", error);
	VOUCH_TRY(vouch__state_file_open(config, directory, temporary,
					 O_WRONLY | O_CREAT | O_EXCL, &fd,
					 error));
	if (vouch__syscalls_write(fd, text, length, 0) != 0)
		return vouch__state_failed(config, temporary, "could not write",
					   error);
	if (vouch__syscalls->fsync(fd) != 0)
		return vouch__state_failed(config, temporary, "could not fsync",
					   error);
	return VOUCH_OK;
}

static enum vouch_error_code replace(const struct vouch_config *config,
				     int directory, const char *name,
				     const char *text, size_t length,
				     struct vouch_error *error)
{
	char temporary[VOUCH_LINE_LABEL_SIZE + 8];
	struct vouch_error why = { 0 };

	VOUCH_PRINT(temporary, ".%s.new", name);
	if (temporary_write(config, directory, temporary, text, length, &why) ==
	    VOUCH_OK) {
		if (vouch__syscalls->rename(directory, temporary, name) != 0)
			return vouch__state_failed(config, name,
						   "could not replace", error);
	} else if (why.code != VOUCH_E_IO || !vouch__disk_is_full(errno) ||
		   !vouch__reserve_replace(config, directory, name, text,
					   length)) {
		return vouch__error_set(error, why.code, "%s", why.text);
	}
	if (vouch__syscalls->fsync(directory) != 0)
		return vouch__state_failed(config, name, "could not fsync",
					   error);
	return VOUCH_OK;
}

enum vouch_error_code vouch__state_write_at(const struct vouch_config *config,
					    int directory,
					    enum vouch_state_file file,
					    struct json_object *content,
					    struct vouch_error *error)
{
	const char *name = vouch__state_files[file].name;
	size_t length;
	VOUCH_OWNED_TEXT(text) = NULL;

	if (vouch__state_is_advisory(file))
		return vouch__advisory_write(config, directory, file, content,
					     error);
	VOUCH_TRY(vouch__line_encode(name, content, &text, &length, error));
	if (length > size_max(file))
		return vouch__error_set(error, VOUCH_E_LIMIT,
					"%s/%s: %zu bytes exceed the size "
					"limit of this file",
					config->state_dir, name, length);
	return replace(config, directory, name, text, length, error);
}

/* What is more than one line would be lost. */
static enum vouch_error_code line_check(enum vouch_state_file file,
					struct vouch_error *error)
{
	if (file >= VOUCH_FILE_JOURNAL)
		return vouch__error_set(error, VOUCH_E_ARGUMENT,
					"'%s' is not a single-line state file",
					vouch__state_files[file].name);
	return VOUCH_OK;
}

enum vouch_error_code vouch__state_read(const struct vouch_config *config,
					enum vouch_state_file file,
					struct json_object **content,
					struct vouch_error *error)
{
	VOUCH_OWNED_FD(directory) = -1;

	*content = NULL;
	VOUCH_TRY(line_check(file, error));
	VOUCH_TRY(vouch__state_directory_open(config, &directory, error));
	return vouch__state_read_at(config, directory, file, content, error);
}

enum vouch_error_code vouch__state_write(const struct vouch_config *config,
					 enum vouch_state_file file,
					 struct json_object *content,
					 struct vouch_error *error)
{
	VOUCH_OWNED_FD(directory) = -1;

	VOUCH_TRY(line_check(file, error));
	if (!json_object_is_type(content, json_type_object))
		return vouch__error_set(error, VOUCH_E_ARGUMENT,
					"the content of state file %s is not a "
					"JSON object",
					vouch__state_files[file].name);
	if (vouch__state_is_advisory(file))
		return advisory_write(config, file, content, error);
	VOUCH_TRY(vouch__state_lock(config, &directory, error));
	return vouch__state_write_at(config, directory, file, content, error);
}

enum vouch_error_code vouch__state_keep(const struct vouch_config *config,
					enum vouch_state_file file,
					struct json_object *content,
					enum vouch_error_code made,
					struct vouch_error *error)
{
	enum vouch_error_code code =
		made == VOUCH_OK
			? vouch__state_write(config, file, content, error)
			: vouch__error_set(error, made, "out of memory");

	json_object_put(content);
	return code;
}

enum vouch_error_code vouch__state_load(const struct vouch_config *config,
					enum vouch_state_file file,
					const struct vouch_shape *shape,
					void *record, struct vouch_error *error)
{
	VOUCH_OWNED_JSON(json) = NULL;
	enum vouch_error_code code;

	memset(record, 0, shape->size);
	VOUCH_TRY(vouch__state_read(config, file, &json, error));
	code = vouch__codec_get(VOUCH_CODEC_OF(config), shape, json, record,
				error);
	if (code != VOUCH_OK)
		memset(record, 0, shape->size);
	return code;
}

enum vouch_error_code vouch__state_store(const struct vouch_config *config,
					 enum vouch_state_file file,
					 const struct vouch_shape *shape,
					 const void *record,
					 struct vouch_error *error)
{
	struct json_object *json = json_object_new_object();

	return vouch__state_keep(
		config, file, json,
		vouch__codec_put(VOUCH_CODEC_OF(config), shape, record, json),
		error);
}

enum vouch_error_code vouch__state_store_at(const struct vouch_config *config,
					    int directory,
					    enum vouch_state_file file,
					    const struct vouch_shape *shape,
					    const void *record,
					    struct vouch_error *error)
{
	VOUCH_OWNED_JSON(json) = json_object_new_object();

	if (vouch__codec_put(VOUCH_CODEC_OF(config), shape, record, json) !=
	    VOUCH_OK)
		return VOUCH_NO_MEMORY(error);
	return vouch__state_write_at(config, directory, file, json, error);
}

enum vouch_error_code vouch__state_remove(const struct vouch_config *config,
					  enum vouch_state_file file,
					  struct vouch_error *error)
{
	const char *name = vouch__state_files[file].name;
	VOUCH_OWNED_FD(directory) = -1;

	VOUCH_TRY(line_check(file, error));
	if (vouch__state_is_advisory(file))
		return advisory_write(config, file, NULL, error);
	VOUCH_TRY(vouch__state_lock(config, &directory, error));
	/* Sync even if the file was already gone: the process that removed it
	 * may have crashed before its own sync. */
	if (vouch__syscalls->unlink(directory, name) != 0 && errno != ENOENT)
		return vouch__state_failed(config, name, "could not remove",
					   error);
	if (vouch__syscalls->fsync(directory) != 0)
		return vouch__state_failed(config, name,
					   "could not fsync the directory "
					   "after the removal",
					   error);
	return VOUCH_OK;
}

enum vouch_answer vouch__state_is_there(const struct vouch_config *config,
					enum vouch_state_file file)
{
	VOUCH_OWNED_JSON(json) = NULL;
	enum vouch_error_code code =
		vouch__state_read(config, file, &json, VOUCH_IGNORED);

	if (code == VOUCH_OK)
		return VOUCH_YES;
	return code == VOUCH_E_NOT_FOUND ? VOUCH_NO : VOUCH_UNKNOWN;
}

enum vouch_error_code vouch__state_expire(const struct vouch_config *config,
					  enum vouch_state_file file,
					  int seconds,
					  struct vouch_error *error)
{
	const char *name = vouch__state_files[file].name;
	VOUCH_OWNED_FD(directory) = -1;

	if (vouch__state_written_s(config, file) == 0 ||
	    !vouch__state_is_older(config, file, seconds))
		return VOUCH_OK;
	VOUCH_TRY(vouch__state_directory_open(config, &directory, error));
	if (vouch__syscalls->unlink(directory, name) != 0 && errno != ENOENT)
		return vouch__state_failed(config, name, "could not remove",
					   error);
	return VOUCH_OK;
}

enum vouch_error_code vouch__state_forget(const struct vouch_config *config,
					  enum vouch_state_file file,
					  struct vouch_error *error)
{
	return vouch__state_is_there(config, file) == VOUCH_NO
		       ? VOUCH_OK
		       : vouch__state_remove(config, file, error);
}

enum vouch_error_code vouch__state_note(const struct vouch_config *config,
					enum vouch_state_file file,
					const char *key, const char *text,
					struct vouch_error *error)
{
	struct json_object *json = json_object_new_object();
	enum vouch_error_code code = vouch__json_put_text(json, key, text);

	return vouch__state_keep(config, file, json, code, error);
}

enum vouch_error_code vouch__state_note_since(const struct vouch_config *config,
					      enum vouch_state_file file,
					      struct vouch_error *error)
{
	char now[VOUCH_CLOCK_SIZE];

	vouch__clock_utc(now);
	return vouch__state_note(config, file, "since", now, error);
}

/* A time in the future is none. But time() advances only with the kernel's
 * tick, so a new file may already have the next second. */
uint64_t vouch__state_written_s(const struct vouch_config *config,
				enum vouch_state_file file)
{
	struct stat status;
	time_t written = 0, now;
	VOUCH_OWNED_FD(directory) = -1;

	if (vouch__state_directory_open(config, &directory, VOUCH_IGNORED) !=
	    VOUCH_OK)
		return 0;
	if (vouch__state_is_advisory(file))
		json_object_put(vouch__advisory_read(config, directory, file,
						     &written));
	else if (fstatat(directory, vouch__state_files[file].name, &status,
			 AT_SYMLINK_NOFOLLOW) == 0)
		written = status.st_mtime;
	now = time(NULL);
	if (written <= 0 || written > now + 1)
		return 0;
	return (uint64_t)(written < now ? written : now);
}

int vouch__state_is_older(const struct vouch_config *config,
			  enum vouch_state_file file, long seconds)
{
	uint64_t written = vouch__state_written_s(config, file);

	return written == 0 ||
	       (uint64_t)time(NULL) - written >= (uint64_t)seconds;
}

int vouch__state_names(const struct vouch_config *config,
		       enum vouch_state_file file, long seconds,
		       const char *key, const char *node)
{
	VOUCH_OWNED_JSON(json) = NULL;
	char name[VOUCH_NAME_SIZE];

	if (vouch__state_is_older(config, file, seconds) ||
	    vouch__state_read(config, file, &json, VOUCH_IGNORED) != VOUCH_OK)
		return 0;
	return vouch__json_get_text(json, key, name, sizeof(name),
				    VOUCH_IGNORED) == VOUCH_OK &&
	       strcmp(name, node) == 0;
}
