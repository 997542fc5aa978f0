/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * A slot keeps the last hot_standby_feedback of its standby, and so holds
 * VACUUM back for as long as that standby is away. No SQL function resets the
 * feedback, and a new slot would lose the WAL that the standby needs. So this
 * file connects to the slot, and sends an empty feedback. It reports no WAL
 * position, and therefore acknowledges no commit (P6-S1).
 */
#include "common/crc32c.h"
#include "common/log_line.h"
#include "engines/postgresql/client/client.h"
#include "engines/postgresql/replication/replication.h"

/* PostgreSQL ignores the feedback of an invalidated slot. */
#define FROM_UNUSED                                                            \
	" FROM pg_get_replication_slots() WHERE " VOUCH_PG_IS_OWN_SLOT         \
	" AND NOT active AND wal_status IS DISTINCT FROM 'lost'"               \
	" AND coalesce(xmin, catalog_xmin) IS NOT NULL"

int vouch__pg_feedback_find(const struct vouch_config *config,
			    struct vouch_deadline deadline, uint32_t *checksum)
{
	static const char sql[] = "SELECT concat_ws(' ', slot_name, xmin, "
				  "catalog_xmin, restart_lsn)" FROM_UNUSED;
	VOUCH_PG_RESULT(result);

	*checksum = 0;
	/* The monitor reports a server that does not answer. */
	if (vouch__pg_ask(config, NULL, sql, deadline, &result,
			  VOUCH_IGNORED) != VOUCH_OK)
		return 0;
	for (int row = 0; row < PQntuples(result); row++) {
		const char *state = PQgetvalue(result, row, 0);

		*checksum = vouch__crc32c(*checksum, state, strlen(state));
	}
	return PQntuples(result) > 0;
}

static enum vouch_error_code slot_clear(const struct vouch_config *config,
					const char *command,
					struct vouch_deadline deadline,
					struct vouch_error *error)
{
	/* The type is followed by a time, and two IDs with their epochs. */
	static const char empty_feedback[1 + 8 + 4 * 4] = { 'h' };
	VOUCH_PG_CONNECTION(connection);

	VOUCH_TRY(vouch__pg_connect_member(
		config, vouch__config_member(config, config->node), deadline,
		&connection, error));
	/* A standby of PostgreSQL 14 refuses to stream without this. */
	VOUCH_TRY(vouch__pg_command(connection, "IDENTIFY_SYSTEM", deadline,
				    error));
	VOUCH_TRY(vouch__pg_copy_begin(connection, command, deadline, NULL,
				       error));
	if (PQputCopyData(connection, empty_feedback, sizeof(empty_feedback)) !=
	    1)
		return vouch__pg_failure_read(connection, NULL, error);
	vouch__pg_copy_end(connection, deadline);
	return VOUCH_OK;
}

enum vouch_error_code
vouch__pg_feedback_clear(const struct vouch_config *config,
			 struct vouch_deadline deadline,
			 struct vouch_error *error)
{
	static const char sql[] =
		"SELECT slot_name, format('START_REPLICATION SLOT %s %s',"
		" slot_name, CASE WHEN pg_is_in_recovery()"
		" THEN pg_last_wal_replay_lsn()"
		" ELSE pg_current_wal_flush_lsn() END)" FROM_UNUSED;
	VOUCH_PG_RESULT(result);

	VOUCH_TRY(vouch__pg_ask(config, NULL, sql, deadline, &result, error));
	for (int row = 0; row < PQntuples(result); row++) {
		vouch__log(
			LOG_NOTICE,
			"the replication slot %s is unused, and holds VACUUM "
			"back. vouch resets its xmin and catalog_xmin",
			PQgetvalue(result, row, 0));
		VOUCH_TRY(slot_clear(config, PQgetvalue(result, row, 1),
				     deadline, error));
	}
	return VOUCH_OK;
}
