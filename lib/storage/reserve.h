/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * The state directory has disk space allocated in advance, so that a full file
 * system prevents no failover (P6-F3). Space that was freed would go to another
 * writer at once. So the journal and the advisory record have blocks beyond
 * their ends, and a state file is written into a spare file.
 */
#ifndef VOUCH_STORAGE_RESERVE_H
#define VOUCH_STORAGE_RESERVE_H

#include "common/config.h"

enum vouch_reserve {
	VOUCH_RESERVE_WHOLE,  /* or none is needed yet */
	VOUCH_RESERVE_IN_USE, /* the file system is full */
	VOUCH_RESERVE_SPENT,  /* ... and the rest may not last for a failover */
};

/* Allocates what the reserve lacks. */
enum vouch_reserve vouch__reserve_fill(const struct vouch_config *config);

/* Discards the bytes from `from` to `end`, the end of the file, like
 * ftruncate(). That call would free the reserve beyond the end, so on a full
 * file system the bytes become zeros. */
int vouch__reserve_discard(int fd, off_t from, off_t end);

/* Replaces a state file without allocating a block. The caller has locked the
 * directory, and syncs it afterwards. Returns false if nothing was replaced. */
int vouch__reserve_replace(const struct vouch_config *config, int directory,
			   const char *name, const char *text, size_t length);

#endif
