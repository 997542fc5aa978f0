/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * A primary whose disk holds a write to the log answers every query, has all
 * its standbys, and acknowledges nothing. Only its own node can see what its
 * sessions wait for (P6-O2).
 */
#include <time.h>

#include "engines/postgresql/pg_kept.h"
#include "engines/postgresql/pg_stuck.h"
#include "engines/postgresql/postgresql.h"

enum { LOOKS = 3 };

/* How far the log is on the disk; no row unless an old statement waits for it.
 */
static const char question[] =
	"SELECT pg_wal_lsn_diff(pg_current_wal_flush_lsn(), "
	"'0/0')" VOUCH_PG_FROM_LOG_WAITERS " LIMIT 1";

/* 0: nobody waits, or the server does not say. */
static uint64_t waited_at(PGconn *connection, struct vouch_deadline deadline)
{
	struct vouch_error ignored = { 0 };
	uint64_t position = 0;
	PGresult *result;

	if (vouch__pg_query(connection, question, NULL, 0, deadline, &result,
			    NULL, &ignored) == VOUCH_OK &&
	    PQntuples(result) > 0)
		(void)vouch__pg_value_u64(result, 0, 0, &position);
	PQclear(result);
	return position;
}

/* A long statement waits for the log now and then, but the log moves. */
int vouch__pg_log_is_stuck(const struct vouch_config *config,
			   struct vouch_deadline deadline)
{
	const struct timespec pause = { .tv_sec = 1 };
	struct vouch_error ignored = { 0 };
	PGconn *connection;
	uint64_t first;
	int is_stuck;

	if (vouch__pg_ask_local(config, deadline, &connection, NULL,
				&ignored) != VOUCH_OK)
		return 0;
	first = waited_at(connection, deadline);
	is_stuck = first != 0;
	for (int i = 1; i < LOOKS && is_stuck; i++) {
		(void)nanosleep(&pause, NULL);
		is_stuck = waited_at(connection, deadline) == first;
	}
	vouch__pg_asked(NULL, connection);
	return is_stuck;
}
