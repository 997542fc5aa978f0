/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * The advisory record. Other folders reach its entries through the functions
 * of state_file.h. `directory` is the state directory, and needs no lock.
 */
#ifndef VOUCH_STORAGE_ADVISORY_H
#define VOUCH_STORAGE_ADVISORY_H

#include <time.h>

#include "common/config.h"
#include "storage/state_files.h"

/* Returns the entry's content, which the caller owns, and sets the time of its
 * last write. Returns NULL and sets 0 if the entry is missing or unreadable. */
struct json_object *vouch__advisory_read(const struct vouch_config *config,
					 int directory,
					 enum vouch_state_file entry,
					 time_t *written);

/* Replaces the entry, or removes it if `content` is NULL. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__advisory_write(const struct vouch_config *config, int directory,
		      enum vouch_state_file entry, struct json_object *content,
		      struct vouch_error *error);

/* Returns true for a file of release 0.2.0 that the entry "degraded" replaces.
 */
int vouch__advisory_is_cause_file(const char *name);

#endif
