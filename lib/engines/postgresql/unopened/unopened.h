/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * A standby can be consistent, and still reject all connections. PostgreSQL
 * opens a standby only when it has a complete list of the running transactions.
 * The WAL has no such list while a transaction has more than 64
 * subtransactions, and only a primary can write the next one. A promotion needs
 * no such list. A standby also keeps each ACCESS EXCLUSIVE lock until it
 * replays the end of the transaction, or is promoted. On a catalog, such a lock
 * blocks logins or queries. So these functions read from the standby's files
 * and processes what vouch would otherwise query (P6-F3).
 */
#ifndef VOUCH_ENGINES_POSTGRESQL_UNOPENED_UNOPENED_H
#define VOUCH_ENGINES_POSTGRESQL_UNOPENED_UNOPENED_H

#include "engines/engine.h"

/* Returns true if postmaster.pid shows a server that has not opened yet. That
 * server may also be replaying WAL. This check reads only one small file. */
int vouch__pg_is_starting(const struct vouch_config *config);
/* Returns true if the server has opened, and is still in recovery. */
int vouch__pg_is_hot_standby(const struct vouch_config *config);

VOUCH_PG_IMPLEMENTS(lock_check) vouch__pg_lock_check;
/* Records that a lock has just blocked a login or a query. Returns false unless
 * the server is a standby. */
int vouch__pg_lock_note(const struct vouch_config *config);
/* Returns the result of the last check, and sends no query. */
int vouch__pg_is_locked(const struct vouch_config *config);
VOUCH_PG_IMPLEMENTS(rejects_queries) vouch__pg_rejects_queries;

/* Records that a standby's server module is about to get another contract.
 * Returns false after an error. */
int vouch__pg_request_note(const struct vouch_config *config);
/* Returns true if the standby rejects queries, and has had no such request. */
int vouch__pg_keeps_first_contract(const struct vouch_config *config);

/* Creates the directory of the server's temporary files. Each start removes
 * those, and no backup includes them. Returns the mode for a file, or 0. */
#define VOUCH_PG_TEMPORARY "base/pgsql_tmp"
mode_t vouch__pg_temporary_prepare(const struct vouch_config *config);

/* Fails unless this node's server is such a standby, and all facts could be
 * read. The error then has the reason. */
VOUCH_MUST_CHECK enum vouch_error_code vouch__pg_unopened_observe(
	const struct vouch_config *config, struct vouch_deadline deadline,
	struct vouch_pg_unopened *facts, struct vouch_error *error);

/* Reads the WAL position and the records in the same way on a standby that
 * accepts connections, however far its replay is. */
VOUCH_MUST_CHECK enum vouch_error_code vouch__pg_files_observe(
	const struct vouch_config *config, struct vouch_deadline deadline,
	struct vouch_pg_unopened *facts, struct vouch_error *error);

/* If the first function fails, these return false and change nothing. */
int vouch__pg_is_unopened(const struct vouch_config *config,
			  struct vouch_deadline deadline);
int vouch__pg_unopened_probe(const struct vouch_config *config,
			     struct vouch_deadline deadline,
			     struct vouch_probe *probe);
int vouch__pg_local_from_files(const struct vouch_config *config,
			       struct vouch_deadline deadline,
			       struct vouch_local *local);
int vouch__pg_records_from_files(const struct vouch_config *config,
				 struct vouch_deadline deadline,
				 struct vouch_log_record *records);

/* Measures whether the WAL replay of a starting server advances. If it does
 * not, the result is false, and `why` has the cause. */
int vouch__pg_replay_advances(const struct vouch_config *config,
			      struct vouch_error *why);

#endif
