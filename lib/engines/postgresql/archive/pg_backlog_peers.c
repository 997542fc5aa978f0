/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file reads the record and the WAL segments of another member. */
#include <sys/param.h>

#include "common/file_system.h"
#include "engines/postgresql/archive/backlog.h"

/* Every WAL segment size is a multiple of a chunk. */
enum { CHUNK_BYTES = 1 << 20, CHUNK_MS = 20000 };

/* clang-format off */
#define FUNCTIONS "pg_vouch.archive_record(), pg_vouch.wal_files(), pg_vouch.wal_read(text, int, int)"
#define DEFINER " LANGUAGE sql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS "
#define IS_USABLE(role) "has_function_privilege(" role "," \
	VOUCH_PG_OWN_FUNCTION("archive_record") ", 'EXECUTE')"

/* The replication role can stream all WAL anyway. A WAL sender would not find a
 * KEPT file. */
static const char create_sql[] =
	"SELECT $f$SET LOCAL synchronous_commit = local;"
	" DROP ROUTINE IF EXISTS " FUNCTIONS ";"
	" CREATE FUNCTION pg_vouch.archive_record() RETURNS text" DEFINER
	" $$SELECT pg_read_file('" VOUCH_PG_BACKLOG "', 0, 4096, true)$$;"
	" CREATE FUNCTION pg_vouch.wal_files() RETURNS SETOF text" DEFINER
	" $$SELECT DISTINCT left(f, 24) FROM pg_ls_dir('pg_wal') f"
	"  WHERE f ~ '^[0-9A-F]{24}(" KEPT_SUFFIX ")?$'$$;"
	" CREATE FUNCTION pg_vouch.wal_read(text, int, int) RETURNS bytea" DEFINER
	" $$SELECT coalesce(pg_read_binary_file('pg_wal/' || $1 || '" KEPT_SUFFIX "', $2, $3, true),"
	"  pg_read_binary_file('pg_wal/' || $1, $2, $3)) WHERE $1 ~ '^[0-9A-F]{24}$'$$;"
	" REVOKE ALL ON FUNCTION " FUNCTIONS " FROM PUBLIC;"
	" GRANT EXECUTE ON FUNCTION " FUNCTIONS " TO $f$ || quote_ident($1::text)"
	" WHERE " IS_USABLE("$1::name") " IS NOT TRUE AND EXISTS"
	" (SELECT FROM pg_namespace WHERE nspname = 'pg_vouch' AND nspowner = 10)";

enum column { SYSTEM, WRITTEN, HAS_ARCHIVE, LAST_ARCHIVED, HAS_FUNCTIONS };
static const char state_sql[] =
	"SELECT system_identifier, CASE WHEN NOT pg_is_in_recovery()"
	" THEN pg_walfile_name(pg_current_wal_insert_lsn()) END,"
	" current_setting('archive_mode') <> 'off', last_archived_wal, "
	IS_USABLE("current_user") " FROM pg_control_system(), pg_stat_get_archiver()";

static const char list_sql[] =
	"SELECT f FROM pg_vouch.wal_files() f WHERE '0/0'::pg_lsn"
	" + ('x' || substr(f, 9, 8))::bit(32)::bigint * 4294967296.0"
	" + (('x' || right(f, 8))::bit(32)::bigint + 1)"
	" * pg_size_bytes(current_setting('wal_segment_size'))"
	" <= greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn())"
	" ORDER BY f COLLATE \"C\"";
/* clang-format on */

enum vouch_error_code
vouch__archive_functions_create(const struct archiving *it)
{
	VOUCH_PG_RESULT(result);

	VOUCH_TRY(vouch__pg_query(
		it->local, create_sql, VOUCH_LIST(it->config->repl_user), 1,
		it->files.deadline, &result, NULL, it->files.error));
	if (PQntuples(result) != 1)
		return VOUCH_OK;
	return vouch__pg_ddl(it->local, PQgetvalue(result, 0, 0),
			     it->files.deadline, NULL, it->files.error);
}

/* The archiver takes the segments of its own timeline in order, and its
 * statistics are newer than the record. */
static void progress_read(const struct archiving *it, const PGresult *state,
			  struct archive_peer *peer)
{
	struct wal_file written, last;

	peer->has_archive =
		vouch__pg_value_answer(state, 0, HAS_ARCHIVE) != VOUCH_NO;
	peer->is_primary = vouch__wal_parse(it, PQgetvalue(state, 0, WRITTEN),
					    WAL_PLAIN, &written);
	if (!peer->is_primary)
		return;
	peer->is_current = peer->backlog.timeline == written.timeline;
	if (!vouch__wal_parse(it, PQgetvalue(state, 0, LAST_ARCHIVED),
			      WAL_PLAIN, &last) ||
	    !last.is_segment || last.timeline != written.timeline)
		return;
	if (peer->is_current)
		peer->backlog.next = MAX(peer->backlog.next, last.segment + 1);
}

/* The connection takes no WAL sender, which a promotion may need. */
int vouch__archive_peer_open(const struct archiving *it,
			     const struct vouch_member *member, int timeout_ms,
			     struct archive_peer *peer)
{
	const struct vouch_deadline deadline =
		vouch__deadline_within(it->files.deadline, timeout_ms);
	VOUCH_PG_RESULT(state);
	VOUCH_PG_RESULT(record);
	uint64_t system_id;

	if (strcmp(member->name, it->config->node) == 0 ||
	    vouch__pg_connect_ordinary(it->config, member, deadline,
				       &peer->connection,
				       VOUCH_IGNORED) != VOUCH_OK ||
	    vouch__pg_select(peer->connection, state_sql, deadline, &state,
			     VOUCH_IGNORED) != VOUCH_OK ||
	    !vouch__pg_value_u64(state, 0, SYSTEM, &system_id) ||
	    system_id != it->control.system_id)
		return 0;
	peer->has_functions =
		vouch__pg_value_answer(state, 0, HAS_FUNCTIONS) == VOUCH_YES;
	if (peer->has_functions) {
		if (vouch__pg_select(peer->connection,
				     "SELECT pg_vouch.archive_record()",
				     deadline, &record,
				     VOUCH_IGNORED) != VOUCH_OK ||
		    PQntuples(record) != 1)
			return 0;
		if (vouch__backlog_parse(PQgetvalue(record, 0, 0),
					 &peer->backlog) &&
		    peer->backlog.system_id != system_id)
			peer->backlog = (struct backlog){ 0 };
	}
	progress_read(it, state, peer);
	return 1;
}

void vouch__archive_peer_close(struct archive_peer *peer)
{
	vouch__pg_close(&peer->connection);
}

enum vouch_error_code vouch__archive_peer_list(const struct archiving *it,
					       const struct archive_peer *peer,
					       PGresult **names)
{
	return vouch__pg_select(
		peer->connection, list_sql,
		vouch__deadline_within(it->files.deadline, CHUNK_MS), names,
		it->files.error);
}

static enum vouch_error_code chunk_fetch(const struct archiving *it,
					 const struct archive_peer *peer,
					 const struct wal_file *file,
					 uint32_t offset, int fd)
{
	VOUCH_LOCAL_ARRAY(uint8_t, chunk, CHUNK_BYTES);
	struct vouch_error *error = it->files.error;
	VOUCH_PG_RESULT(result);
	char sql[160];

	VOUCH_TRY(VOUCH_BUILD(
		sql, error,
		"SELECT encode( pg_vouch.wal_read('%s'::text, %u, %d), 'hex')",
		file->name, offset, CHUNK_BYTES));
	VOUCH_TRY(vouch__pg_select(
		peer->connection, sql,
		vouch__deadline_within(it->files.deadline, CHUNK_MS), &result,
		error));
	if (PQntuples(result) != 1 ||
	    !vouch__pg_bytes_parse(PQgetvalue(result, 0, 0), chunk,
				   CHUNK_BYTES))
		return vouch__error_set(error, VOUCH_E_MALFORMED,
					"the file %s is too short", file->name);
	errno = ENOSPC; /* a short write sets none */
	if (pwrite(fd, chunk, CHUNK_BYTES, offset) != CHUNK_BYTES)
		return vouch__tree_fail(&it->files, "write", file->name);
	return VOUCH_OK;
}

/* The first chunk comes last. Its header shows whether the file was recycled
 * meanwhile. */
enum vouch_error_code vouch__archive_peer_fetch(const struct archiving *it,
						const struct archive_peer *peer,
						const struct wal_file *file)
{
	VOUCH_TREE_PATH(draft, &it->files, it->config->pgdata,
			"pg_wal/xlogtemp.fetched");
	enum vouch_error_code code = VOUCH_OK;
	mode_t mode;
	int fd;

	VOUCH_TRY(vouch__tree_mode(&it->files, it->config->pgdata,
				   VOUCH_FOLLOW_TOP, &mode));
	VOUCH_TRY(vouch__tree_touch(&it->files, draft, mode & 0640));
	fd = open(draft, O_WRONLY | O_TRUNC | O_NOFOLLOW | O_CLOEXEC);
	if (fd < 0)
		return vouch__tree_fail(&it->files, "open", draft);
	for (uint32_t end = it->control.segment_size;
	     code == VOUCH_OK && end > 0; end -= CHUNK_BYTES)
		code = chunk_fetch(it, peer, file, end - CHUNK_BYTES, fd);
	if (code == VOUCH_OK && fsync(fd) != 0)
		code = vouch__tree_fail(&it->files, "sync", draft);
	(void)close(fd);
	if (code == VOUCH_OK)
		return vouch__path_move(draft, WAL_PATH(it, file, WAL_KEPT),
					it->files.error);
	(void)unlink(draft);
	return code;
}
