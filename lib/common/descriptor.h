/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * Locks on open files. A lock ends with its process. Each function accepts -1,
 * and none waits.
 */
#ifndef VOUCH_COMMON_DESCRIPTOR_H
#define VOUCH_COMMON_DESCRIPTOR_H

#include "common/base.h"

/* Opens a file or a directory for locking. Returns -1 after an error. */
int vouch__descriptor_open(const char *path);
/* Both return true if the caller now holds the lock. */
int vouch__descriptor_lock(int fd);
int vouch__descriptor_lock_shared(int fd);
void vouch__descriptor_unlock(int fd);
/* The second returns the process that has called the first for that file, and
 * still has it open, or 0. */
void vouch__descriptor_sign(int fd);
pid_t vouch__descriptor_signer(int fd);
/* Returns false once the file was removed or replaced. */
int vouch__descriptor_is_named(int fd);
void vouch__descriptor_close(int fd);

#endif
