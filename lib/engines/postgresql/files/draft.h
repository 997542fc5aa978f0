/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This header declares how a data directory is replaced, so that the old one
 * stays until the new one is complete (P6-S1, P6-F2).
 *
 * The new one is built as a draft. The data directory, a separate WAL directory
 * and each tablespace hold their part of the draft in a subdirectory. So each
 * of them can be a mount point or a link, in a parent that is not writable.
 *
 * Until it is finished, a draft has names that no other attempt uses. An
 * abandoned draft is removed, and never renamed or reused. So a program that
 * still has its path, or a descriptor in it, cannot reach a later draft.
 *
 *   1. vouch__pg_draft_begin()
 *   2. pg_basebackup, or vouch__pg_draft_fill() and pg_rewind
 *   3. vouch__pg_draft_finish(); the old directory is still unchanged, unless
 *      the draft was filled in place
 *   4. The caller records durably that the swap is due, with the places.
 *   5. vouch__pg_draft_swap(), repeated until it succeeds
 *   6. The caller removes its record.
 *   7. vouch__pg_draft_remove(), which also undoes steps 1 to 3
 */
#ifndef VOUCH_ENGINES_POSTGRESQL_FILES_DRAFT_H
#define VOUCH_ENGINES_POSTGRESQL_FILES_DRAFT_H

#include "engines/postgresql/datadir/datadir.h"
#include "engines/postgresql/files/tree.h"

/* The draft in the data directory, and its name once the old files are gone.
 * The parts in other places have the name VOUCH_PG_STAGING. */
#define VOUCH_PG_DRAFT "vouch.draft"
#define VOUCH_PG_INCOMING "vouch.incoming"
/* All names of drafts and their parts, as alternatives of a pattern. */
#define VOUCH_PG_DRAFTS                                                        \
	VOUCH_PG_DRAFT VOUCH_PG_ATTEMPT "|" VOUCH_PG_INCOMING                  \
					"|" VOUCH_PG_STAGING VOUCH_PG_ATTEMPT

/* The directories that PostgreSQL creates, as alternatives of a pattern. */
#define VOUCH_PG_SUBDIRECTORIES                                                \
	"base|global|pg_commit_ts|pg_dynshmem|pg_logical|pg_multixact|"        \
	"pg_notify|pg_replslot|pg_serial|pg_snapshots|pg_stat|pg_stat_tmp|"    \
	"pg_subtrans|pg_tblspc|pg_twophase|pg_wal|pg_xact"

/* Both take a path within the data directory. Returns true if PostgreSQL's
 * entries in that directory can be told from others by their names. */
int vouch__pg_knows_entries(const char *directory);
/* Returns true if the path lies in such a directory, and neither PostgreSQL
 * nor vouch has created it. */
int vouch__pg_is_foreign(const char *path);

int vouch__pg_is_draft_name(const char *name);
/* Returns true if the data directory has a draft, complete or not. */
int vouch__pg_draft_exists(const struct vouch_config *config);

typedef enum vouch_error_code
vouch_draft_step(const struct vouch_files *files,
		 const struct vouch_pg_places *places);

/* Removes earlier drafts, and creates an empty one. `draft` describes it as a
 * data directory with the old one's settings. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_draft_begin(const struct vouch_files *files,
		      struct vouch_pg_places *places,
		      struct vouch_config *draft);
/* Finds the draft's part in a WAL directory or a tablespace, without links. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_staging_find(const struct vouch_files *files,
		       const struct vouch_pg_places *places, const char *place,
		       char real[PATH_MAX]);
/* Copies the old database into the draft. No link leads out of that copy. With
 * `in_place`, PostgreSQL's files are moved instead. That needs no space, and
 * leaves the data directory without pg_control, so that no server can start. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_draft_fill(const struct vouch_files *files,
		     const struct vouch_pg_places *places, int in_place);
/* Links a restored backup to the tablespaces in the draft's parts. */
VOUCH_MUST_CHECK vouch_draft_step vouch__pg_draft_link;
/* Moves the WAL and the tablespaces of a restored backup to the draft's parts.
 */
VOUCH_MUST_CHECK vouch_draft_step vouch__pg_draft_gather;
/* Fails if a link of the draft leads to the old WAL or an old tablespace. */
VOUCH_MUST_CHECK vouch_draft_step vouch__pg_draft_check;
/* Gives the draft its final names and link targets, and makes it durable. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_draft_finish(const struct vouch_files *files,
		       struct vouch_pg_places *places);
/* Removes the old files, and moves the draft's files into their place. There is
 * no pg_control in between, so that no server can start. */
VOUCH_MUST_CHECK vouch_draft_step vouch__pg_draft_swap;
VOUCH_MUST_CHECK vouch_draft_step vouch__pg_draft_remove;
/* Removes the old files without a replacement, to make room for the draft. */
VOUCH_MUST_CHECK vouch_draft_step vouch__pg_old_remove;
/* Fails if the database's user may not remove one of the old files. */
VOUCH_MUST_CHECK vouch_draft_step vouch__pg_old_check;

/* Removes a draft that was abandoned, and finds its places itself. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_draft_tidy(const struct vouch_files *files);

/* --- free space ----------------------------------------------------------- */

struct vouch_draft_needs {
	uint64_t primary_bytes; /* of the primary's databases; 0: unknown */
	int has_old_wal;	/* the draft begins as a copy */
	const char *keep;	/* another copy is made there first; or NULL */
};

/* Estimates whether the draft fits beside the old directory. `lack` is empty if
 * it does, and otherwise names a file system that is too full. Fails if
 * vouch__pg_old_check() does, or if the draft cannot fit at all. */
VOUCH_MUST_CHECK enum vouch_error_code vouch__pg_draft_room(
	const struct vouch_files *files, const struct vouch_pg_places *places,
	const struct vouch_draft_needs *needs, char lack[VOUCH_TEXT_SIZE]);

#endif
