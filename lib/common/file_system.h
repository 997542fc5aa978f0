/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * Files and directories outside the state directory.
 */
#ifndef VOUCH_COMMON_FILE_SYSTEM_H
#define VOUCH_COMMON_FILE_SYSTEM_H

#include <dirent.h>

#include "common/config.h"

/* --- short files ---------------------------------------------------------- */

/* Short texts that are read in one piece: the files of /proc, and those that
 * a server writes about itself. */

/* The beginning of the file, with a zero byte behind it; returns how many bytes
 * it has. 0: it is empty, or cannot be read. Whoever owns the directory can
 * neither keep the reader waiting nor lead it elsewhere by a link. */
size_t vouch__short_read(const char *path, char *text, size_t size);
/* Its first line, without the end. */
size_t vouch__short_line(const char *path, char *line, size_t size);
/* The same of a process: "cmdline", for instance. 0 is this very one. */
size_t vouch__short_of_process(pid_t process, const char *name, char *text,
			       size_t size);

/* --- configuration files -------------------------------------------------- */

/* Configuration files of other programs and of people, read and replaced as a
 * whole: a reader sees the old text or the new one (P6-F2). Links are followed,
 * so root calls these only for directories of its own. */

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

/* The caller frees the result. Returns NULL and sets errno on failure. */
char *vouch__whole_read(const char *path);
int vouch__whole_is(const char *path, const char *text);
/* Is root's part of vouch__whole_write(). It gives the next version of a file
 * the file's owner, if that version belongs to `writer`. */
void vouch__whole_owner_keep(uid_t writer, const char *path);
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

/*
 * The lines that vouch adds to such a file stand between two comments. The
 * administrator may have added lines to that block, and they always stay. `own`
 * is a pattern of fnmatch(3), with FNM_EXTMATCH, for the lines that vouch may
 * remove.
 */
struct vouch_block {
	const char *path, *lines, *own;
	int at_top; /* of the file, if it has no block yet; else at the end */
};
int vouch__block_is_there(const char *path);
/* Returns the lines of the block, or NULL; free() them. */
char *vouch__block_read(const char *path);
/* Returns true if vouch__block_write() would change nothing. */
int vouch__block_is_current(const struct vouch_block *block);
/* No line changes its place. A new line takes the place of an obsolete one, or
 * else follows vouch's last line. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__block_write(const struct vouch_block *block, struct vouch_error *error);
/* Removes the two comments and vouch's lines. Succeeds if there is no block. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__block_remove(const char *path, const char *own,
		    struct vouch_error *error);

/* --- directories ---------------------------------------------------------- */

/* Points `entry` at each entry of a directory but "." and "..". A directory
 * that cannot be read has none, so an empty loop proves nothing. The outer loop
 * runs once, and closes the directory however the inner one ends. */
#define VOUCH_EACH_ENTRY(entry, path)                                          \
	for (DIR * entry##_of                                                  \
		     __attribute__((cleanup(vouch__directory_close))) =        \
		     vouch__directory_open(path);                              \
	     entry##_of; vouch__directory_close(&entry##_of))                  \
		for (const struct dirent *entry;                               \
		     (entry = vouch__directory_next(entry##_of)) != NULL;)
DIR *vouch__directory_open(const char *path);
/* Skips "." and "..". After NULL, errno is 0 unless the read failed. */
const struct dirent *vouch__directory_next(DIR *directory);
void vouch__directory_close(DIR **directory);
/* Declares a directory stream that is closed at the end of the block. */
#define VOUCH_OWNED_DIRECTORY(name)                                            \
	DIR *name __attribute__((cleanup(vouch__directory_close)))
/* Takes over a descriptor, or -1. Returns NULL and leaves errno on failure. */
DIR *vouch__directory_of(int fd);

/* Folders that hold plain files. No link in them is followed, nor one in their
 * place. Both functions return 0 or an errno. */

/* Removes the files in it, and then the folder itself unless it has folders.
 * One that is not there is success. */
int vouch__folder_remove(const char *path);
/* Makes its files and their names durable. */
int vouch__folder_sync(const char *path);

/* --- mount points --------------------------------------------------------- */

/* Which file system would have `path` in it, by the table of those that this
 * machine knows, and is not mounted? 0: there is none. Both tables as fstab(5)
 * has them. */
int vouch__mount_missing(const char *path, const char *known,
			 const char *mounted, char where[VOUCH_PATH_SIZE]);

#endif
