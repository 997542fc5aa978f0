/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file drops the replication slots that must not stay. One kind retains
 * too much WAL for a member: max_slot_wal_keep_size would limit the slots of
 * all other clients too. The other kind was left on a former primary.
 *
 * Each monitor comes here. So the slots' files are read first, and the server
 * is queried only if they show a candidate.
 */
#include <sys/statvfs.h>

#include "common/file_system.h"
#include "common/log_line.h"
#include "engines/postgresql/client/client.h"
#include "engines/postgresql/datadir/datadir.h"
#include "engines/postgresql/datadir/slot_state.h"
#include "engines/postgresql/replication/replication.h"

/* From version 16 on, replay invalidates a slot that loses catalog rows. */
enum { INVALIDATES_SINCE = 160000, LIMIT_MIN_MB = 32, PAUSE_MS = 5 };

/* clang-format off */
/*
 * $1: this node. The slot has yet to decode WAL that another primary wrote, and
 * that primary did not keep catalog rows for it. A promotion may have failed
 * before its row in pg_vouch.epoch. Its timeline is another node's if the history
 * file arrived after standby.signal, which this node's own promotion recreates.
 */
static const char stale_sql[] =
	"SELECT slot_name FROM pg_replication_slots"
	" WHERE slot_type = 'logical' AND NOT " VOUCH_PG_SYNCHRONIZES_BY_EXTENSION
	" AND (EXISTS (SELECT FROM pg_vouch.epoch"
	"  WHERE holder <> $1 AND start_lsn >= restart_lsn)"
	" OR pg_is_in_recovery() AND EXISTS (SELECT FROM greatest("
	"   (SELECT received_tli FROM pg_stat_wal_receiver),"
	"   (SELECT min_recovery_end_timeline FROM pg_control_recovery())) t"
	"  WHERE t > (SELECT timeline FROM pg_vouch.epoch ORDER BY epoch DESC LIMIT 1)"
	"  AND (pg_stat_file('pg_wal/' || lpad(upper(to_hex(t)), 8, '0')"
	"    || '.history', true)).modification"
	"   > (pg_stat_file('standby.signal', true)).modification))";

/* $1: slot_keep; $2: the limit if the parameter is not set, or else 0. Both
 * count bytes. WAL that a standby has not replayed is not the slot's doing. */
#define WITH_BEHIND \
	"WITH l AS (SELECT CASE $2::bigint WHEN 0 THEN $1::bigint ELSE least($2," \
	"  greatest($1, pg_size_bytes(current_setting('max_slot_wal_keep_size'))))" \
	"  END AS most, CASE WHEN pg_is_in_recovery()" \
	"  THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_lsn() END AS here)," \
	" behind AS (SELECT s.*, here - restart_lsn AS bytes" \
	"  FROM pg_replication_slots s, l WHERE here - restart_lsn > most" \
	"  AND NOT temporary AND wal_status <> 'lost')"
/* The checkpoint and wal_keep_size do not retain the slot's oldest WAL. */
#define COSTS_SPACE \
	"(restart_lsn < redo_lsn" \
	" AND bytes > pg_size_bytes(current_setting('wal_keep_size')))"

/* A slot at the checkpoint was just created, and awaits its standby. A slot in
 * use stays while dropping it would free nothing. */
static const char own_sql[] = WITH_BEHIND
	" SELECT slot_name, pg_size_pretty(bytes), " COSTS_SPACE
	"  AND NOT EXISTS (SELECT FROM pg_replication_slots o"
	"   WHERE o.restart_lsn <= b.restart_lsn AND o.wal_status <> 'lost'"
	"   AND NOT " VOUCH_PG_IS_OWN_SLOT ")"
	" FROM behind b, pg_control_checkpoint() WHERE " VOUCH_PG_IS_OWN_SLOT
	" AND CASE WHEN active THEN " COSTS_SPACE
	"  ELSE restart_lsn <> redo_lsn END";

/* $3: this node. Nobody has read the slot since this node was the primary, and
 * another node has been promoted. */
static const char stranded_sql[] = WITH_BEHIND
	" SELECT slot_name, pg_size_pretty(bytes), slot_type = 'physical'"
	" FROM behind b, coalesce(confirmed_flush_lsn, restart_lsn) lsn"
	" WHERE pg_is_in_recovery() AND NOT active AND NOT " VOUCH_PG_IS_OWN_SLOT
	" AND to_jsonb(b)->>'synced' IS DISTINCT FROM 'true'"
	" AND slot_name <> 'pg_conflict_detection'"
	" AND $3 <> (SELECT holder FROM pg_vouch.epoch ORDER BY epoch DESC LIMIT 1)"
	" AND $3 = (SELECT holder FROM pg_vouch.epoch"
	"  ORDER BY start_lsn < lsn DESC, abs(start_lsn - lsn) LIMIT 1)";
/* clang-format on */

/* What the files show. The positions are the oldest of each kind. */
struct survey {
	uint64_t own, foreign;
	int has_logical;
};

static struct survey files_survey(const struct vouch_config *config)
{
	struct survey found = { UINT64_MAX, UINT64_MAX, 0 };
	char path[VOUCH_PATH_SIZE + 16];
	union slot_file file;

	VOUCH_PG_JOIN(path, config->pgdata, "/pg_replslot");
	VOUCH_EACH_ENTRY (entry, path) {
		uint64_t *oldest = vouch__pg_slot_is_own(entry->d_name)
					   ? &found.own
					   : &found.foreign;

		if (strchr(entry->d_name, '.'))
			continue;
		/* The server knows better than an unreadable file. */
		if (!vouch__pg_slot_read(config, entry->d_name, &file))
			return (struct survey){ 0, 0, 1 };
		found.has_logical |= file.state.database != 0;
		if (!file.state.invalidated && file.state.restart_lsn != 0 &&
		    file.state.restart_lsn < *oldest)
			*oldest = file.state.restart_lsn;
	}
	return found;
}

/* The slot's client may reconnect at once. A WAL sender whose client has
 * stalled needs a second signal, since it blocks on its last message. */
static enum vouch_error_code slot_drop(PGconn *connection, const char *slot,
				       struct vouch_deadline deadline,
				       struct vouch_error *error)
{
	static const char sql[] =
		"SELECT CASE WHEN active THEN pg_terminate_backend(active_pid)"
		"::text ELSE pg_drop_replication_slot(slot_name)::text END, "
		"active FROM pg_replication_slots WHERE slot_name = $1";

	do {
		char state[VOUCH_PG_STATE_SIZE];
		VOUCH_PG_RESULT(result);
		const enum vouch_error_code code =
			vouch__pg_query(connection, sql, VOUCH_LIST(slot), 1,
					deadline, &result, state, error);

		/* 55006: the slot has just been acquired. */
		if (code != VOUCH_OK
			    ? strcmp(state, "55006") != 0
			    : vouch__pg_value_answer(result, 0, 1) != VOUCH_YES)
			return code;
	} while (vouch__wait(deadline, PAUSE_MS));
	return vouch__error_set(error, VOUCH_E_TIMEOUT,
				"the process that uses the replication slot %s "
				"did not terminate",
				slot);
}

/* The server removes WAL only at a checkpoint. A standby that is too slow must
 * not find its WAL again before that, or the WAL would never be removed. The
 * checkpoint continues without its session. */
static void checkpoint_request(const struct vouch_config *config,
			       struct vouch_deadline deadline)
{
	VOUCH_PG_CONNECTION(connection);

	if (vouch__pg_connect_local(config, deadline, &connection, NULL,
				    VOUCH_IGNORED) == VOUCH_OK &&
	    PQsendQuery(connection, "CHECKPOINT"))
		(void)PQflush(connection);
}

static enum vouch_error_code own_drop(const struct vouch_config *config,
				      PGconn *connection,
				      const char *const *limits,
				      struct vouch_deadline deadline,
				      struct vouch_error *error)
{
	VOUCH_PG_RESULT(slots);
	int frees_wal = 0;

	VOUCH_TRY(vouch__pg_query(connection, own_sql, limits, 2, deadline,
				  &slots, NULL, error));
	for (int row = 0; row < PQntuples(slots); row++) {
		VOUCH_TRY(slot_drop(connection, PQgetvalue(slots, row, 0),
				    deadline, error));
		vouch__log(LOG_WARNING,
			   "vouch has dropped its replication slot %s, which "
			   "retained %s of WAL. That is more than slot_keep or "
			   "the free space allows",
			   PQgetvalue(slots, row, 0),
			   PQgetvalue(slots, row, 1));
		frees_wal |= vouch__pg_value_answer(slots, row, 2) == VOUCH_YES;
	}
	if (frees_wal)
		checkpoint_request(config, deadline);
	return VOUCH_OK;
}

/* The client of a physical slot needs only its name when the primary returns.
 */
static enum vouch_error_code stranded_drop(PGconn *connection,
					   const char *const *values,
					   struct vouch_deadline deadline,
					   struct vouch_error *error)
{
	static const char sql[] =
		"SELECT pg_drop_replication_slot($1), CASE WHEN $2"
		" THEN pg_create_physical_replication_slot($1) END";
	VOUCH_PG_RESULT(slots);

	VOUCH_TRY(vouch__pg_tables_check(connection, deadline, error));
	VOUCH_TRY(vouch__pg_query(connection, stranded_sql, values, 3, deadline,
				  &slots, NULL, error));
	for (int row = 0; row < PQntuples(slots); row++) {
		VOUCH_TRY(
			vouch__pg_execute(connection, sql,
					  VOUCH_LIST(PQgetvalue(slots, row, 0),
						     PQgetvalue(slots, row, 2)),
					  2, deadline, error));
		vouch__log(LOG_WARNING,
			   "vouch has released the replication slot %s, which "
			   "retained %s of WAL. No client has read the slot "
			   "since this node was the primary",
			   PQgetvalue(slots, row, 0),
			   PQgetvalue(slots, row, 1));
	}
	return VOUCH_OK;
}

enum vouch_error_code
vouch__pg_stale_slots_drop(const struct vouch_config *config,
			   PGconn *connection, struct vouch_deadline deadline,
			   struct vouch_error *error)
{
	VOUCH_PG_RESULT(slots);
	enum vouch_error_code code;

	if (PQserverVersion(connection) >= INVALIDATES_SINCE ||
	    !files_survey(config).has_logical)
		return VOUCH_OK;
	/* Before the adoption there are no tables, and no other primary. */
	code = vouch__pg_tables_check(connection, deadline, error);
	if (code != VOUCH_OK)
		return code == VOUCH_E_ENGINE ? VOUCH_OK : code;
	VOUCH_TRY(vouch__pg_query(connection, stale_sql,
				  VOUCH_LIST(config->node), 1, deadline, &slots,
				  NULL, error));
	for (int row = 0; row < PQntuples(slots); row++) {
		VOUCH_TRY(slot_drop(connection, PQgetvalue(slots, row, 0),
				    deadline, error));
		vouch__log(LOG_WARNING,
			   "vouch has dropped the logical replication slot %s, "
			   "because another primary has not kept the catalog "
			   "rows that the slot needs. Resynchronize its "
			   "consumer",
			   PQgetvalue(slots, row, 0));
	}
	return VOUCH_OK;
}

uint64_t vouch__pg_wal_room_mb(const struct vouch_config *config)
{
	char path[PATH_MAX];
	struct statvfs disk;

	VOUCH_PG_JOIN(path, config->pgdata, "/pg_wal");
	return statvfs(path, &disk) == 0 && disk.f_blocks > 0
		       ? (uint64_t)disk.f_bavail * disk.f_frsize >> 20
		       : UINT64_MAX;
}

/* Without the parameter, a slot may retain as much as is still free. That is
 * half of the space that it found. Returns 0 with the parameter. */
static uint64_t default_limit(const struct vouch_config *config)
{
	const uint64_t most_mb = INT64_MAX >> 20;
	uint64_t mb;

	if (config->has_slot_keep)
		return 0;
	mb = vouch__pg_wal_room_mb(config);
	mb = mb < LIMIT_MIN_MB ? LIMIT_MIN_MB : mb;
	return (mb < most_mb ? mb : most_mb) << 20;
}

enum vouch_error_code vouch__pg_slots_release(const struct vouch_config *config,
					      int is_standby, uint64_t position,
					      struct vouch_deadline deadline,
					      struct vouch_error *error)
{
	const struct survey found = files_survey(config);
	const uint64_t keep = (uint64_t)config->slot_keep_mb << 20;
	const uint64_t room = default_limit(config);
	const uint64_t limit = room != 0 && room < keep ? room : keep;
	const uint64_t oldest = position > limit ? position - limit : 0;
	const int is_stranded = is_standby && found.foreign < oldest;
	const int is_stale =
		is_standby && found.has_logical &&
		!vouch__pg_major_is_at_least(config, INVALIDATES_SINCE / 10000);
	char keep_text[24], room_text[24];
	const char *const values[] = { keep_text, room_text, config->node };
	VOUCH_PG_POOLED(connection, config, NULL);

	if (found.own >= oldest && !is_stranded && !is_stale)
		return VOUCH_OK;
	VOUCH_PRINT(keep_text, "%" PRIu64, keep);
	VOUCH_PRINT(room_text, "%" PRIu64, room);
	VOUCH_TRY(vouch__pg_ask_local(config, deadline, &connection, NULL,
				      error));
	if (found.own < oldest)
		VOUCH_TRY(
			own_drop(config, connection, values, deadline, error));
	if (is_stale)
		VOUCH_TRY(vouch__pg_stale_slots_drop(config, connection,
						     deadline, error));
	return is_stranded ? stranded_drop(connection, values, deadline, error)
			   : VOUCH_OK;
}
