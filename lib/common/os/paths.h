/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* Single operations on paths, for code that must not call the operating system
 * itself. A result of type int is 0 or an errno. */
#ifndef VOUCH_COMMON_OS_PATHS_H
#define VOUCH_COMMON_OS_PATHS_H

#include "common/base.h"

#include <sys/stat.h>

/* Succeeds if the path exists. */
int vouch__path_find(const char *path);
/* Succeeds if the effective user has that access, such as R_OK. */
int vouch__path_access(const char *path, int wanted);
/* Returns the type and permissions, or 0 after any error. It does not follow a
 * symbolic link. */
mode_t vouch__link_mode(const char *path);
int vouch__path_real(const char *path, char real[PATH_MAX]);

/* Both return bytes, or 0 after any error: the size of all files below the
 * path, and the space that is available there. */
uint64_t vouch__path_size(const char *path);
uint64_t vouch__path_room(const char *path);

/* None of these makes the new name durable. */
int vouch__folder_make(const char *path, mode_t mode);
int vouch__path_rename(const char *from, const char *to);
/* The file has its old or its new content, even after a power failure. */
int vouch__text_replace(const char *path, const char *text, mode_t mode);

#endif
