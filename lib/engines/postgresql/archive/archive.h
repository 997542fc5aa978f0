/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * A standby marks each WAL file as archived, and removes old files whatever
 * their mark. So PostgreSQL forgets the archiver's backlog at each promotion.
 * This folder records that backlog on every node, retains its files, and hands
 * them to the next primary's archiver. No verdict depends on any of this.
 */
#ifndef VOUCH_ENGINES_POSTGRESQL_ARCHIVE_ARCHIVE_H
#define VOUCH_ENGINES_POSTGRESQL_ARCHIVE_ARCHIVE_H

#include "engines/engine_types.h"

#define VOUCH_PG_BACKLOG "vouch.archive"
#define VOUCH_PG_ARCHIVE_SLOT "vouch__archive"
/* The base backup for a standby has this label, and ends no report of a gap. */
#define VOUCH_PG_CLONE_LABEL "vouch clone"
/* This spelling distinguishes vouch's value of wal_recycle from the
 * administrator's, also after ALTER SYSTEM has rewritten the file. */
#define VOUCH_PG_NO_RECYCLING "'oFF'"

/* Protects the unarchived files from restartpoints. Call this before a start.
 */
void vouch__pg_backlog_protect(const struct vouch_config *config);
/* Reads only files, and returns false on a node without an archive. */
int vouch__pg_backlog_is_due(const struct vouch_config *config);
/* Does one round of work. The members may include those of the other site. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_backlog_process(const struct vouch_config *config,
			  struct vouch_deadline deadline,
			  struct vouch_error *error);
/* Removes the record, the slot and the links. Only copies of WAL stay. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_backlog_remove(const struct vouch_config *config,
			 struct vouch_error *error);

/* The files that the archive lacks after the newest base backup. */
struct vouch_archive_gap {
	uint64_t files;
	char first[VOUCH_NAME_SIZE];
	int is_refused;	 /* the primary has `first`, but cannot archive it */
	int is_withheld; /* `first` is a placeholder that may replace a file */
	/* The segments that a node has, but that wait for no archiver. */
	uint64_t set_aside;
};

/* Uses this node's record if `primary` is NULL, or does not respond. */
void vouch__pg_gap_observe(const struct vouch_config *config,
			   const struct vouch_member *primary,
			   struct vouch_deadline deadline,
			   struct vouch_archive_gap *gap);

/* Sums up this node's segments before `end_lsn` that neither the archive nor
 * the primary is known to have. `primary` may be NULL. With `saves`, it also
 * copies them to the state directory, from where the next round takes them. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_last_copies(const struct vouch_files *files,
		      const struct vouch_member *primary, uint64_t end_lsn,
		      int saves, uint64_t *bytes);

#endif
