/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* Configuration files of other programs and of people, read and replaced as a
 * whole: a reader sees the old text or the new one (P6-F2). Links are followed,
 * so root calls these only for directories of its own. */
#ifndef VOUCH_COMMON_WHOLE_FILE_H
#define VOUCH_COMMON_WHOLE_FILE_H

#include "common/config.h"

/* What stood in the place of a file or directory gets this ending. */
#define VOUCH_BEFORE ".before-vouch"
enum { VOUCH_ASIDE_SIZE = 4200 };

struct vouch_whole_file {
	const char *path;
	const char *text;
	mode_t mode;			  /* 0: as it is, or 0640 */
	const struct vouch_config *owner; /* NULL: the caller */
	int keeps;			  /* another text is kept beside it */
};

/* free() it. NULL: errno says why. */
char *vouch__whole_read(const char *path);
int vouch__whole_is(const char *path, const char *text);
/* Makes missing directories, too. Writes nothing where the text is there. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__whole_write(const struct vouch_whole_file *file,
		   struct vouch_error *error);

/* Could the caller make or replace this file or directory? */
int vouch__path_is_replaceable(const char *path);
/* The directory, and those above it that are missing. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__path_make(const char *path, mode_t mode, struct vouch_error *error);
/* The first of PATH.before-vouch, PATH.before-vouch.2, ... that is free. */
void vouch__path_aside(const char *path, char aside[VOUCH_ASIDE_SIZE]);
/* rename(2), durably. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__path_move(const char *from, const char *to, struct vouch_error *error);
int vouch__path_is_same(const char *one, const char *other);

/* The lines that vouch adds to such a file stand between two comments.
 * lines NULL: has it any? */
int vouch__block_is_there(const char *path, const char *lines);
/* In the place of the block that is there; else at the top or at the end. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__block_write(const char *path, const char *lines, int at_top,
		   struct vouch_error *error);
/* Takes the block out, or only its two comments. Success where there is none.
 */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__block_remove(const char *path, int keeps_lines,
		    struct vouch_error *error);

#endif
