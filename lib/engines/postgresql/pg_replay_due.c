/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* How much of its log a primary has to replay after a crash: all since its last
 * checkpoint began. */
#include "engines/postgresql/pg_control.h"
#include "engines/postgresql/pg_kept.h"
#include "engines/postgresql/postgresql.h"

uint64_t vouch__pg_replay_begins(const struct vouch_config *config)
{
	struct vouch_pg_control control;
	struct vouch_error ignored = { 0 };

	return vouch__pg_control_read(config, &control, &ignored) == VOUCH_OK &&
			       control.state == VOUCH_PG_IN_PRODUCTION
		       ? control.redo
		       : 0;
}

uint64_t vouch__pg_replay_due(const struct vouch_config *config,
			      const struct vouch_member *member,
			      struct vouch_deadline deadline)
{
	struct vouch_error ignored = { 0 };
	PGconn *connection;
	PGresult *result;
	uint64_t bytes = 0;

	deadline = vouch__deadline_within(deadline, config->probe_timeout_ms);
	if (vouch__pg_ask_member(config, member, deadline, &connection,
				 &ignored) != VOUCH_OK)
		return 0;
	if (vouch__pg_query(connection,
			    "SELECT pg_current_wal_flush_lsn() - redo_lsn"
			    " FROM pg_control_checkpoint()",
			    NULL, 0, deadline, &result, NULL,
			    &ignored) != VOUCH_OK ||
	    !vouch__pg_value_u64(result, 0, 0, &bytes))
		bytes = 0;
	PQclear(result);
	vouch__pg_asked(member, connection);
	return bytes;
}
