/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This header declares what the files share that examine the commits of a
 * diverged node. */
#ifndef VOUCH_ENGINES_POSTGRESQL_REJOIN_BRANCH_PARTS_H
#define VOUCH_ENGINES_POSTGRESQL_REJOIN_BRANCH_PARTS_H

#include "engines/postgresql/client/handles.h"
#include "engines/postgresql/datadir/datadir.h"
#include "engines/postgresql/rejoin/rejoin.h"
#include "engines/postgresql/wal/reader.h"

/* A transaction that committed behind the fork, or one of its subtransactions.
 */
struct vouch_pg_commit {
	uint32_t xid;
	uint32_t top_xid;
	int64_t at_us; /* since 2000 */
};

struct vouch_branch_log {
	struct vouch_pg_control control;
	struct vouch_pg_wal wal;
	uint64_t first; /* the commits wrote nothing before this record */
	struct vouch_pg_record last;
	size_t count;
	struct vouch_pg_commit *commits; /* ordered by xid */
};

/* Fills in `commits` and `first` of the branch's WAL, and the branch's
 * summary of commits. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_branch_commits(struct vouch_diverged *branch, uint64_t fork_lsn,
			 struct vouch_error *error);
const struct vouch_pg_commit *
vouch__pg_commit_find(const struct vouch_branch_log *log, uint32_t xid);
void vouch__pg_commit_time(int64_t at_us, char text[VOUCH_COMMIT_TIME_SIZE]);
void vouch__pg_times_widen(struct vouch_commit_times *times, const char *time);

/* Names the tables, as far as the catalogs can be read. */
void vouch__pg_branch_names(const struct vouch_config *config,
			    struct vouch_diverged *branch);

/* Writes a file of rows for each table. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_branch_rows(const struct vouch_config *config,
		      struct vouch_diverged *branch, const char *folder,
		      struct vouch_deadline deadline,
		      struct vouch_error *error);

/*
 * A private server runs on this node's data directory, and only its caller
 * can query it. It is a standby that follows nobody, so it writes no WAL
 * (P6-A1). It has no address, and its socket is in a private directory, so
 * no client reads there (P6-S3). It terminates with its caller.
 */

struct vouch_pg_private {
	struct vouch_config
		config; /* vouch__pg_connect_local() reaches it by this */
	pid_t postmaster;
};

/* Returns when the server has replayed the record at `lsn` of that timeline.
 * Its messages go to the descriptor `log`. Stop it in any case. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_private_start(const struct vouch_config *config, uint32_t timeline,
			uint64_t lsn, int log, struct vouch_deadline deadline,
			struct vouch_pg_private *server,
			struct vouch_error *error);
void vouch__pg_private_stop(struct vouch_pg_private *server,
			    struct vouch_deadline deadline);

#endif
