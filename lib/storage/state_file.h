/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This node's small durable files in the state directory. Each file is
 * one checksummed line of JSON. It is replaced by a temporary file, fsync,
 * rename and an fsync of the directory, so a reader sees the old or the new
 * content (P6-F2).
 */
#ifndef VOUCH_STORAGE_STATE_FILE_H
#define VOUCH_STORAGE_STATE_FILE_H

#include <json-c/json.h>

#include "common/config.h"
#include "common/shape.h"
#include "storage/record_line.h"
#include "storage/state_directory.h"
#include "storage/state_files.h"

/*
 * These functions also take the rows of advisory_entries.h. Such an entry is
 * not durable, and a damaged entry counts as missing.
 */

/* The file of that row. VOUCH_E_NOT_FOUND: there is none.
 * VOUCH_E_CORRUPT: unreadable, or its checksum is wrong, or it was deleted and
 * its absence would lift a veto (P6-S1). *content is the caller's. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__state_read(const struct vouch_config *config, enum vouch_state_file file,
		  struct json_object **content, struct vouch_error *error);
VOUCH_MUST_CHECK enum vouch_error_code
vouch__state_write(const struct vouch_config *config,
		   enum vouch_state_file file, struct json_object *content,
		   struct vouch_error *error);
/* Does the same, and releases `content`. `made` is VOUCH_OK, or the error from
 * building `content`. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__state_keep(const struct vouch_config *config, enum vouch_state_file file,
		  struct json_object *content, enum vouch_error_code made,
		  struct vouch_error *error);
/* The same of a record by its table. It is all zero after an error. A map
 * has the members of the configuration. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__state_load(const struct vouch_config *config, enum vouch_state_file file,
		  const struct vouch_shape *shape, void *record,
		  struct vouch_error *error);
VOUCH_MUST_CHECK enum vouch_error_code
vouch__state_store(const struct vouch_config *config,
		   enum vouch_state_file file, const struct vouch_shape *shape,
		   const void *record, struct vouch_error *error);
VOUCH_MUST_CHECK enum vouch_error_code
vouch__state_remove(const struct vouch_config *config,
		    enum vouch_state_file file, struct vouch_error *error);
/* Removes a file of any format that was written more than `seconds` ago. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__state_expire(const struct vouch_config *config,
		    enum vouch_state_file file, int seconds,
		    struct vouch_error *error);
/* Removes a file that seldom exists. An absent file causes no write. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__state_forget(const struct vouch_config *config,
		    enum vouch_state_file file, struct vouch_error *error);
/* For files whose existence is their content. YES: it is readable. UNKNOWN:
 * it is not. */
enum vouch_answer vouch__state_is_there(const struct vouch_config *config,
					enum vouch_state_file file);
static inline int vouch__state_is_damaged(const struct vouch_config *config,
					  enum vouch_state_file file)
{
	return vouch__state_is_there(config, file) == VOUCH_UNKNOWN;
}
/* Writes {"KEY": text}; and {"since": now}. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__state_note(const struct vouch_config *config, enum vouch_state_file file,
		  const char *key, const char *text, struct vouch_error *error);
VOUCH_MUST_CHECK enum vouch_error_code
vouch__state_note_since(const struct vouch_config *config,
			enum vouch_state_file file, struct vouch_error *error);

/* With the directory at hand, for whoever reads and then writes: hold its lock
 * over both. Opens the state directory and locks it against other writers, for
 * at most VOUCH_STATE_LOCK_MS; VOUCH_E_BUSY. Closing *fd unlocks. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__state_lock(const struct vouch_config *config, int *fd,
		  struct vouch_error *error);
VOUCH_MUST_CHECK enum vouch_error_code
vouch__state_read_at(const struct vouch_config *config, int directory,
		     enum vouch_state_file file, struct json_object **content,
		     struct vouch_error *error);
/* The directory must be locked. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__state_write_at(const struct vouch_config *config, int directory,
		      enum vouch_state_file file, struct json_object *content,
		      struct vouch_error *error);
VOUCH_MUST_CHECK enum vouch_error_code
vouch__state_store_at(const struct vouch_config *config, int directory,
		      enum vouch_state_file file,
		      const struct vouch_shape *shape, const void *record,
		      struct vouch_error *error);
/* Returns true if the file was not modified for so long, or if that time is
 * unknown. This only schedules checks, and no decision uses it. */
int vouch__state_is_older(const struct vouch_config *config,
			  enum vouch_state_file file, long seconds);
/* When it was written last, in seconds since 1970; 0: it is not there, or that
 * lies in the future. For people. */
uint64_t vouch__state_written_s(const struct vouch_config *config,
				enum vouch_state_file file);
/* Is the file younger than that, and has it the node's name under `key`? For
 * short notes of what was done for a node a moment ago. */
int vouch__state_names(const struct vouch_config *config,
		       enum vouch_state_file file, long seconds,
		       const char *key, const char *node);

#endif
