/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * After its start, a standby reports the end of its WAL only when replay has
 * reached that end. No other node could be promoted meanwhile (P6-F3). So the
 * agent of a delayed standby reads the position from pg_wal, and the members
 * get it from the function vouch.wal_end().
 *
 * The position holds until the server first starts a WAL receiver, and then
 * reports a position itself. So it is stored with the server's start time, among
 * the temporary files, which each start removes (P6-S1).
 */
#include "engines/postgresql/admin/reload.h"
#include "engines/postgresql/client/client.h"
#include "engines/postgresql/datadir/datadir.h"
#include "engines/postgresql/replication/replay.h"

/* clang-format off */
#define FILE_NAME "base/pgsql_tmp/pgsql_tmp.vouch-wal-end"
#define STARTED "extract(epoch FROM pg_postmaster_start_time())::text"
#define WAL_END \
	"SELECT w[2], w[3] FROM string_to_array(pg_read_file('" FILE_NAME "', 0, 99, true), ' ') w" \
	" WHERE w[1] = " STARTED " AND pg_last_wal_receive_lsn() IS NULL"
#define IS_USABLE(role) "has_function_privilege(" role "::name, " \
	VOUCH_PG_OWN_FUNCTION("wal_end") ", 'EXECUTE')"

static const char offer_sql[] =
	"SELECT $f$SET LOCAL synchronous_commit = local;"
	" DROP ROUTINE IF EXISTS vouch.wal_end();"
	" CREATE FUNCTION vouch.wal_end(OUT timeline text, OUT lsn text) LANGUAGE sql"
	" SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$" WAL_END "$$;"
	" REVOKE ALL ON FUNCTION vouch.wal_end() FROM PUBLIC;"
	" GRANT EXECUTE ON FUNCTION vouch.wal_end() TO $f$ || quote_ident($1::text)"
	" WHERE NOT pg_is_in_recovery() AND " IS_USABLE("$1") " IS NOT TRUE AND EXISTS"
	" (SELECT FROM pg_namespace WHERE nspname = 'vouch' AND nspowner = 10)";
static const char usable_sql[] = "SELECT " IS_USABLE("current_user") " IS TRUE";
static const char due_sql[] =
	"SELECT " STARTED " WHERE pg_last_wal_receive_lsn() IS NULL AND NOT EXISTS (" WAL_END ")";
/* clang-format on */

void vouch__pg_wal_end_offer(const struct vouch_config *config,
			     PGconn *connection, struct vouch_deadline deadline)
{
	(void)vouch__pg_function_offer(config, connection, offer_sql, deadline);
}

void vouch__pg_wal_end_publish(const struct vouch_config *config,
			       PGconn *connection,
			       struct vouch_deadline deadline)
{
	VOUCH_LOCAL(struct vouch_pg_unopened, files);
	VOUCH_PG_RESULT(result);
	char text[VOUCH_TEXT_SIZE];

	if (vouch__pg_select(connection, due_sql, deadline, &result,
			     VOUCH_IGNORED) != VOUCH_OK ||
	    PQntuples(result) != 1 ||
	    !vouch__pg_held_observe(config, deadline, files))
		return;
	/* After an error the position stays unknown, and the agent retries. */
	if (VOUCH_FITS(text, "%s %" PRIu32 " %" PRIu64,
		       PQgetvalue(result, 0, 0), files->probe.timeline,
		       files->probe.received_lsn))
		(void)!vouch__pg_file_replace(config, FILE_NAME, text,
					      VOUCH_IGNORED);
}

void vouch__pg_wal_end_ask(PGconn *connection, struct vouch_deadline deadline,
			   struct vouch_probe *probe)
{
	VOUCH_PG_RESULT(result);
	uint32_t timeline;
	uint64_t lsn;

	if (probe->log_exhausted != VOUCH_NO ||
	    vouch__pg_select_answer(connection, usable_sql, deadline,
				    VOUCH_IGNORED) != VOUCH_YES ||
	    vouch__pg_select(connection, "SELECT * FROM vouch.wal_end()",
			     deadline, &result, VOUCH_IGNORED) != VOUCH_OK ||
	    !vouch__pg_value_u32(result, 0, 0, &timeline) ||
	    !vouch__pg_value_u64(result, 0, 1, &lsn) ||
	    timeline != probe->timeline)
		return;
	probe->received_lsn = lsn;
	probe->log_exhausted = VOUCH_YES;
}
