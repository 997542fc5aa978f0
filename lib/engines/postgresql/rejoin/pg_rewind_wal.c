/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * A rewound directory is consistent only with the WAL that the primary wrote
 * while pg_rewind ran, and pg_rewind does not copy all of that. This file
 * fetches it, so that the directory is usable if the primary is lost (P6-S1).
 */
#include "engines/postgresql/client/client.h"
#include "engines/postgresql/datadir/datadir.h"
#include "engines/postgresql/files/tree.h"
#include "engines/postgresql/rejoin/rejoin.h"
#include "engines/postgresql/wal/wal.h"

/* Every WAL segment size is a multiple of a chunk. */
enum { CHUNK_BYTES = 256 << 10, QUERY_MS = 60000, PAUSE_MS = 100 };

struct fetch {
	struct vouch_files files;
	PGconn *connection;
	struct vouch_pg_control control;
	mode_t mode; /* of a new file */
	uint8_t chunk[CHUNK_BYTES];
};

static enum vouch_error_code flushed_read(PGconn *connection, uint64_t *lsn,
					  struct vouch_error *error)
{
	VOUCH_PG_RESULT(result);

	VOUCH_TRY(vouch__pg_select(
		connection, "SELECT pg_current_wal_flush_lsn() - '0/0'",
		vouch__deadline_in(QUERY_MS), &result, error));
	if (vouch__pg_value_u64(result, 0, 0, lsn))
		return VOUCH_OK;
	return vouch__error_set(error, VOUCH_E_MALFORMED,
				"the primary reported no WAL position");
}

enum vouch_error_code
vouch__pg_flushed_query(const struct vouch_config *config,
			const struct vouch_member *primary, uint64_t *lsn,
			struct vouch_error *error)
{
	VOUCH_PG_CONNECTION(connection);

	VOUCH_TRY(vouch__pg_connect_member(config, primary,
					   vouch__deadline_in(QUERY_MS),
					   &connection, error));
	return flushed_read(connection, lsn, error);
}

/* An idle primary may never flush up to its insert position. The commit of an
 * empty transaction makes it do so, and waits for no standby. */
static enum vouch_error_code flush_await(struct fetch *it, uint64_t *flushed)
{
	const struct vouch_deadline deadline = vouch__deadline_in(QUERY_MS);
	struct vouch_error *error = it->files.error;

	do {
		VOUCH_PG_RESULT(result);

		VOUCH_TRY(flushed_read(it->connection, flushed, error));
		if (*flushed >= it->control.min_recovery_point)
			return VOUCH_OK;
		VOUCH_TRY(vouch__pg_select(
			it->connection,
			"SELECT set_config('synchronous_commit', 'local', "
			"true), pg_current_xact_id()",
			deadline, &result, error));
	} while (vouch__wait(deadline, PAUSE_MS));
	return vouch__error_set(error, VOUCH_E_TIMEOUT,
				"the primary did not flush its WAL in time");
}

static enum vouch_error_code chunk_read(struct fetch *it, const char *name,
					uint32_t offset)
{
	struct vouch_error *error = it->files.error;
	VOUCH_PG_RESULT(result);
	char sql[160];

	VOUCH_TRY(VOUCH_BUILD(sql, error,
			      "SELECT encode(pg_read_binary_file('%s', %u, %d, "
			      "false), 'hex')",
			      name, offset, CHUNK_BYTES));
	VOUCH_TRY(vouch__pg_select(it->connection, sql,
				   vouch__deadline_in(QUERY_MS), &result,
				   error));
	if (PQntuples(result) != 1 ||
	    !vouch__pg_bytes_parse(PQgetvalue(result, 0, 0), it->chunk,
				   sizeof(it->chunk)))
		return vouch__error_set(error, VOUCH_E_MALFORMED,
					"the primary's file %s is too short",
					name);
	return VOUCH_OK;
}

static enum vouch_error_code chunk_write(const struct fetch *it,
					 const char *name, uint32_t offset)
{
	VOUCH_TREE_PATH(path, &it->files, it->files.config->pgdata, name);
	VOUCH_OWNED_FD(fd) = -1;

	VOUCH_TRY(vouch__tree_touch(&it->files, path, it->mode));
	fd = open(path, O_WRONLY | O_NOFOLLOW | O_CLOEXEC);
	if (fd < 0)
		return vouch__tree_fail(&it->files, "open", path);
	errno = ENOSPC; /* a short write sets none */
	if (ftruncate(fd, it->control.segment_size) != 0 ||
	    pwrite(fd, it->chunk, CHUNK_BYTES, offset) != CHUNK_BYTES)
		return vouch__tree_fail(&it->files, "write", path);
	return VOUCH_OK;
}

static enum vouch_error_code chunk_fetch(struct fetch *it, uint64_t lsn)
{
	const uint32_t size = it->control.segment_size;
	char name[40];

	if (vouch__deadline_left_ms(it->files.deadline) == 0)
		return vouch__error_set(
			it->files.error, VOUCH_E_TIMEOUT,
			"timed out while copying the primary's WAL");
	VOUCH_PRINT(name, "pg_wal/%08X%08X%08X",
		    it->control.min_recovery_timeline, (uint32_t)(lsn >> 32),
		    (uint32_t)lsn / size);
	VOUCH_TRY(chunk_read(it, name, (uint32_t)lsn % size));
	return chunk_write(it, name, (uint32_t)lsn % size);
}

enum vouch_error_code
vouch__pg_rewind_wal_fetch(const struct vouch_config *config,
			   const struct vouch_member *primary, uint64_t from,
			   struct vouch_deadline deadline,
			   struct vouch_error *error)
{
	const struct vouch_files files = { config, deadline, error };
	VOUCH_TREE_PATH(wal, &files, config->pgdata, "pg_wal");
	VOUCH_LOCAL(struct fetch, it);
	VOUCH_PG_CONNECTION(connection);
	uint64_t end;

	VOUCH_TRY(vouch__pg_control_read(config, &it->control, error));
	if (from >= it->control.min_recovery_point)
		return VOUCH_OK;
	VOUCH_TRY(vouch__tree_mode(&files, config->pgdata, VOUCH_FOLLOW_TOP,
				   &it->mode));
	VOUCH_TRY(vouch__pg_connect_member(config, primary,
					   vouch__deadline_in(QUERY_MS),
					   &connection, error));
	it->files = files;
	it->connection = connection;
	it->mode &= 0640;
	VOUCH_TRY(flush_await(it, &end));
	for (uint64_t at = from - from % CHUNK_BYTES; at < end;
	     at += CHUNK_BYTES)
		VOUCH_TRY(chunk_fetch(it, at));
	return vouch__tree_sync(&files, wal);
}
