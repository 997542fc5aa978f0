/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* One search for the gaps of a data directory: the files and directories that
 * its catalogs need, and that are missing. */
#ifndef VOUCH_ENGINES_POSTGRESQL_COMPLETE_GAPS_H
#define VOUCH_ENGINES_POSTGRESQL_COMPLETE_GAPS_H

#include "engines/postgresql/datadir/datadir.h"

enum {
	VOUCH_PG_DEFAULT_SPACE = 1663,
	VOUCH_PG_FIRST_USER_OID = 16384,
	VOUCH_PG_GAP_SIZE = 80,
	/* No tablespace has these OIDs. A state file's number is its XID. */
	VOUCH_PG_TWO_PHASE_SPACE = 1,
	VOUCH_PG_COMMIT_TS_SPACE = 2,
};

/* A relation's file. Without `file` it is a database's directory, and without
 * `database` a tablespace. */
struct vouch_pg_locator {
	uint32_t space, database, file;
};

struct vouch_pg_gap {
	struct vouch_pg_locator of; /* all zero: another directory */
	int is_old;	      /* its file was created before the redo point */
	int may_be_truncated; /* a truncation of pg_xact would explain it */
	/* The first part of its path that is missing or empty. */
	char path[VOUCH_PG_GAP_SIZE];
};

struct vouch_pg_search {
	const struct vouch_config *config;
	struct vouch_deadline deadline;
	struct vouch_error *error;
	struct vouch_pg_control control;
	char version[32]; /* the name of this version's part of a tablespace */

	/* The databases and the user's tablespaces. */
	struct vouch_pg_locator *listed;
	size_t listed_count;
	int is_queried;	   /* they are from the server, and not from files */
	uint64_t replayed; /* by a standby that was queried, or else 0 */

	int is_of_clone;   /* each relation is checked, wherever it is */
	char births[4096]; /* the next text of VOUCH_PG_BIRTHS */
	/* The creation of the newest directory that has been lost or replaced
	 * since that file was written, in nanoseconds since 1970. */
	uint64_t replaced_ns;

	struct vouch_pg_gap *gaps;
	size_t gap_count;
};

/* --- pg_gaps.c --- */

/* Returns true if that path in the data directory is missing, or is an empty
 * directory. */
int vouch__pg_is_void(const struct vouch_config *config, const char *name);
/* Builds the path of a locator, followed by `suffix`. */
void vouch__pg_locator_path(const struct vouch_pg_search *it,
			    struct vouch_pg_locator of, const char *suffix,
			    char path[VOUCH_PG_GAP_SIZE]);
/* Adds a gap if that file is missing. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_file_expect(struct vouch_pg_search *it, struct vouch_pg_locator of,
		      const char *suffix);
/* Checks the directories that every data directory has. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_directories_expect(struct vouch_pg_search *it);
/* Checks pg_commit_ts, and the listed files in pg_twophase. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_transactions_expect(struct vouch_pg_search *it);
/* Adds a gap for each tablespace that an older directory has replaced. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_births_expect(struct vouch_pg_search *it);
/* Lists the databases and tablespaces, and checks each database's directory. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_databases_expect(struct vouch_pg_search *it, int may_query);
/* Checks each relation outside the default tablespace of its database. This
 * reads the file of pg_class in every database. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_relations_expect(struct vouch_pg_search *it);

/* --- pg_complete.c --- */

/* Searches the files of a clone, which are current up to `start`, or with 0 up
 * to the redo point. Release the search in any case. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_clone_search(const struct vouch_files *files, uint64_t start,
		       struct vouch_pg_search *search);
void vouch__pg_search_release(struct vouch_pg_search *search);
#define VOUCH_PG_SEARCH(name)                                                  \
	struct vouch_pg_search name                                            \
		__attribute__((cleanup(vouch__pg_search_release))) = { 0 }

/* --- pg_gaps_wal.c --- */

/* The catalogs' files are current only up to the redo point. This drops each
 * gap that the later WAL removes or will create, and adds the files that a
 * standby has created since then, and has lost. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_gaps_replay(struct vouch_pg_search *it);

#endif
