/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* The state directory, and the lock of an attempt. */
#ifndef VOUCH_STORAGE_STATE_DIRECTORY_H
#define VOUCH_STORAGE_STATE_DIRECTORY_H

#include "common/config.h"

/* The state directory and the files in it: opened without following links, and
 * refused when anybody else could have written them. */

enum { VOUCH_STATE_LOCK_MS = 5000 };

/* Creates the state directory (0700, the database user's) when it is missing
 * and refuses one that is a link, another user's or open to others. Called
 * with root or with the database user's identity. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__state_prepare(const struct vouch_config *config,
		     struct vouch_error *error);
/* *fd is a directory descriptor, closed by the caller. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__state_directory_open(const struct vouch_config *config, int *fd,
			    struct vouch_error *error);

/* A regular file of the database user's own, readable by nobody else, with no
 * second name. flags as for open(2). VOUCH_E_NOT_FOUND without O_CREAT. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__state_file_open(const struct vouch_config *config, int directory,
		       const char *name, int flags, int *fd,
		       struct vouch_error *error);

/* "DIR/NAME: what: reason of errno", as VOUCH_E_IO. errno is kept. */
enum vouch_error_code vouch__state_failed(const struct vouch_config *config,
					  const char *name, const char *what,
					  struct vouch_error *error);

static inline int vouch__disk_is_full(int failure)
{
	return failure == ENOSPC || failure == EDQUOT;
}

/* --- the lock of an attempt ----------------------------------------------- */

/* One attempt at a time on this node (P6-A2): an flock(2) on STATE_DIR/lock,
 * which the kernel gives up with the process, so that it outlives neither a
 * crash nor a reboot. The file holds the attempt's request id as text. */

/* VOUCH_E_BUSY with the other attempt's id in the text, at once. *fd is closed
 * to give the lock up. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__lock_take(const struct vouch_config *config, const char *request_id,
		 int *fd, struct vouch_error *error);
void vouch__lock_release(int fd);
/* Declares a lock, or -1, that is released at the end of the block. */
#define VOUCH_OWNED_LOCK(name)                                                 \
	int name __attribute__((cleanup(vouch__lock_end)))
static inline void vouch__lock_end(const int *fd)
{
	vouch__lock_release(*fd);
}
/* Fails if /etc/fstab has an unmounted file system for the directory. Its files
 * may return, so this node must not pass for a reinstalled one. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__state_mount_check(const struct vouch_config *config,
			 struct vouch_error *error);

#endif
