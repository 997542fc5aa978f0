/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * The state files that a watch of the worker holds locked. The watch ends when
 * its file is removed. The watchers of earlier releases use the same files.
 */
#ifndef VOUCH_STORAGE_LOCK_FILE_H
#define VOUCH_STORAGE_LOCK_FILE_H

#include "common/config.h"
#include "storage/state_files.h"

enum vouch_lock_file_mode {
	VOUCH_LOCK_FILE_EXISTING,
	VOUCH_LOCK_FILE_CREATE,
	VOUCH_LOCK_FILE_REMOVE
};

/* Opens the file without locking it. Returns -1 if it is missing or unusable.
 */
int vouch__lock_file_open(const struct vouch_config *config,
			  enum vouch_state_file file,
			  enum vouch_lock_file_mode mode);
/* Returns true if the file exists afterwards. */
int vouch__lock_file_create(const struct vouch_config *config,
			    enum vouch_state_file file);
/* An error counts as an existing file. */
int vouch__lock_file_exists(const struct vouch_config *config,
			    enum vouch_state_file file);
/* Returns the locked file, or -1 if it is missing, unusable or already locked.
 */
int vouch__lock_file_take(const struct vouch_config *config,
			  enum vouch_state_file file);
int vouch__lock_file_is_held(const struct vouch_config *config,
			     enum vouch_state_file file);

/* A lock file that is not empty asks its watch for a response. The watch
 * responds by emptying the file. Neither step needs free space. Returns false
 * after an error. */
int vouch__lock_file_query_set(int fd, int is_queried);
/* An error counts as a query without a response. */
int vouch__lock_file_is_queried(int fd);

#endif
