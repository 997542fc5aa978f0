/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* Where PostgreSQL's programs are, when no parameter says it. */
#ifndef VOUCH_COMMON_BINDIR_H
#define VOUCH_COMMON_BINDIR_H

#include <stddef.h>

/*
 * The programs of the major that the data directory is of, below `root` ("" outside of
 * tests). Where that major is not installed: the place where Debian has it, so that
 * what needs a program names the one that is missing, and all else goes on. Without a
 * data directory: the newest that is installed, or "" when there is none.
 */
void vouch__bindir_find(const char *root, const char *pgdata, char *bindir,
			size_t size);
/* Those of one major version; where it is not installed, Debian's place. */
void vouch__bindir_of_major(const char *root, long major, char *bindir,
			    size_t size);

#endif
