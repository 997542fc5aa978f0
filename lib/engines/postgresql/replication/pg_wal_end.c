/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * A standby reports its newest epoch only when it has replayed that record.
 * After its start, the same holds for the end of its WAL. Other nodes may need
 * both for their promotion (P6-F3). So the agent of a delayed standby reads
 * them from pg_wal, and the members get them from the function
 * pg_vouch.wal_end().
 *
 * The position holds until the server first starts a WAL receiver, and then
 * reports a position itself. So it is stored with the server's start time,
 * among the temporary files, which each start removes (P6-S1).
 */
#include "engines/postgresql/admin/reload.h"
#include "engines/postgresql/client/client.h"
#include "engines/postgresql/datadir/datadir.h"
#include "engines/postgresql/health/health.h"
#include "engines/postgresql/replication/replay.h"

enum column { TIMELINE, LSN, EPOCH, HOLDER, INCARNATION };

/* clang-format off */
#define FILE_NAME "base/pgsql_tmp/pgsql_tmp.vouch-wal-end"
#define STARTED "extract(epoch FROM pg_postmaster_start_time())::text"
#define WAL_END \
	"SELECT w[2], CASE WHEN pg_last_wal_receive_lsn() IS NULL THEN w[3] END, w[4], w[5], w[6]" \
	" FROM string_to_array(pg_read_file('" FILE_NAME "', 0, 999, true), ' ') w" \
	" WHERE w[1] = " STARTED " AND pg_is_in_recovery()"
#define IS_USABLE(role) "has_function_privilege(" role "::name, " \
	VOUCH_PG_OWN_FUNCTION("wal_end") ", 'EXECUTE')"

static const char offer_sql[] =
	"SELECT $f$SET LOCAL synchronous_commit = local;"
	" DROP ROUTINE IF EXISTS pg_vouch.wal_end();"
	" CREATE FUNCTION pg_vouch.wal_end(OUT timeline text, OUT lsn text, OUT epoch text,"
	"  OUT holder text, OUT incarnation text) LANGUAGE sql"
	" SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$" WAL_END "$$;"
	" REVOKE ALL ON FUNCTION pg_vouch.wal_end() FROM PUBLIC;"
	" GRANT EXECUTE ON FUNCTION pg_vouch.wal_end() TO $f$ || quote_ident($1::text)"
	" WHERE NOT pg_is_in_recovery() AND " IS_USABLE("$1") " IS NOT TRUE AND EXISTS"
	" (SELECT FROM pg_namespace WHERE nspname = 'pg_vouch' AND nspowner = 10)";
static const char usable_sql[] = "SELECT " IS_USABLE("current_user") " IS TRUE";
static const char held_sql[] =
	"SELECT " STARTED " WHERE pg_is_in_recovery() AND (" VOUCH_PG_IS_REPLAY_HELD ")";
/* clang-format on */

void vouch__pg_wal_end_offer(const struct vouch_config *config,
			     PGconn *connection, struct vouch_deadline deadline)
{
	(void)vouch__pg_function_offer(config, connection, offer_sql, deadline);
}

static int is_incomplete(const struct vouch_probe *probe)
{
	return probe->in_recovery == VOUCH_YES &&
	       (probe->log_exhausted != VOUCH_YES ||
		probe->timeline != probe->epoch_timeline);
}

void vouch__pg_wal_end_publish(const struct vouch_config *config,
			       PGconn *connection,
			       struct vouch_deadline deadline)
{
	VOUCH_LOCAL(struct vouch_pg_unopened, files);
	VOUCH_PG_RESULT(started);
	const struct vouch_member *self =
		vouch__config_member(config, config->node);
	const struct vouch_grant *row = &files->records.epochs[0];
	struct vouch_probe *own = &files->probe;
	struct vouch_error error = { 0 };
	char text[4 * VOUCH_NAME_SIZE];
	int has_row;

	if (!self ||
	    vouch__pg_select(connection, held_sql, deadline, &started,
			     &error) != VOUCH_OK ||
	    PQntuples(started) != 1 ||
	    vouch__pg_probe(config, self, deadline, own, &error) != VOUCH_OK ||
	    !is_incomplete(own) ||
	    !vouch__pg_held_observe(config, deadline, files))
		return;
	has_row = files->records.epoch_count > 0 && row->epoch == own->epoch &&
		  own->epoch_timeline == own->timeline;
	if (VOUCH_FITS(text, "%s %" PRIu32 " %" PRIu64 " %" PRIu64 " %s %s",
		       PQgetvalue(started, 0, 0), own->timeline,
		       own->received_lsn, has_row ? own->epoch : 0,
		       has_row ? config->members[row->holder].name : "",
		       row->incarnation))
		/* After an error the agent retries. */
		(void)!vouch__pg_file_replace(config, FILE_NAME, text, &error);
}

static int published_ask(PGconn *connection, struct vouch_deadline deadline,
			 PGresult **result)
{
	return vouch__pg_select_answer(connection, usable_sql, deadline,
				       VOUCH_IGNORED) == VOUCH_YES &&
	       vouch__pg_select(connection, "SELECT * FROM pg_vouch.wal_end()",
				deadline, result, VOUCH_IGNORED) == VOUCH_OK;
}

void vouch__pg_wal_epoch_ask(const struct vouch_config *config,
			     const struct vouch_member *member,
			     struct vouch_deadline deadline,
			     struct vouch_epoch *epoch)
{
	VOUCH_PG_POOLED(connection, config, member);
	VOUCH_PG_RESULT(result);
	struct vouch_epoch row = *epoch;

	if (vouch__pg_ask_member(config, member, deadline, &connection,
				 VOUCH_IGNORED) == VOUCH_OK &&
	    published_ask(connection, deadline, &result) &&
	    vouch__pg_value_u64(result, 0, EPOCH, &row.epoch) &&
	    row.epoch > epoch->epoch &&
	    vouch__pg_value_text(result, 0, HOLDER, row.holder,
				 sizeof(row.holder)) &&
	    vouch__pg_value_text(result, 0, INCARNATION, row.incarnation,
				 sizeof(row.incarnation)))
		*epoch = row;
}

void vouch__pg_wal_end_ask(PGconn *connection, int is_own,
			   struct vouch_deadline deadline,
			   struct vouch_probe *probe)
{
	VOUCH_PG_RESULT(result);
	uint32_t timeline;
	uint64_t lsn, epoch;

	if (!is_incomplete(probe) ||
	    !published_ask(connection, deadline, &result) ||
	    !vouch__pg_value_u32(result, 0, TIMELINE, &timeline) ||
	    timeline != probe->timeline)
		return;
	if (!is_own && vouch__pg_value_u64(result, 0, EPOCH, &epoch) &&
	    epoch > probe->epoch) {
		probe->epoch = epoch;
		probe->epoch_timeline = timeline;
	}
	if (!vouch__pg_value_u64(result, 0, LSN, &lsn))
		return;
	probe->received_lsn = lsn;
	probe->log_exhausted = VOUCH_YES;
}
