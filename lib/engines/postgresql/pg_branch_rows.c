/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* The rows that the commits behind a fork inserted or updated, as they were in
 * the end. Only PostgreSQL can spell every type, so a private server writes
 * them. */
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "engines/postgresql/pg_branch.h"
#include "engines/postgresql/pg_private.h"

enum { REPLAY_MS = 600000, PATH_ROOM = VOUCH_PATH_SIZE + 2 * VOUCH_NAME_SIZE };

/* The server makes the statement, and so quotes the names. */
static const char statement_sql[] =
	"SELECT format('COPY (SELECT ctid, * FROM ONLY %I.%I"
	" WHERE ctid BETWEEN ''(%s,0)'' AND ''(%s,65535)''"
	" AND xmin IN (SELECT unnest(%L::xid[])) ORDER BY 1)"
	" TO %L (FORMAT csv, HEADER)', n.nspname, c.relname,"
	" $4::bigint, $5::bigint, $6::text, $7::text),"
	" n.nspname, c.relname, c.relkind = 't'"
	" FROM pg_class c, pg_namespace n, pg_database d"
	" WHERE c.oid = pg_filenode_relation($1, $3)"
	" AND n.oid = c.relnamespace"
	" AND d.oid = $2 AND d.datname = current_database()";

struct reading {
	struct vouch_pg_private server;
	const char *folder;
	char *xids; /* "{731,732}" */
	unsigned int files;
	struct vouch_deadline deadline;
};

static int has_new_rows(const struct vouch_branch_table *table)
{
	return !table->is_internal && table->first_block <= table->last_block;
}

static char *xids_text(const struct vouch_branch_log *log)
{
	const size_t size = log->count * sizeof("4294967295") + sizeof("{}");
	char *text = malloc(size);
	size_t used = 0;

	for (size_t i = 0; text && i < log->count; i++)
		used += (size_t)snprintf(
			text + used, size - used, "%c%u%s", i == 0 ? '{' : ',',
			log->commits[i].xid, i + 1 == log->count ? "}" : "");
	return text;
}

static enum vouch_error_code statement_ask(const struct reading *it,
					   PGconn *connection,
					   struct vouch_branch_table *table,
					   const char *path, PGresult **result,
					   struct vouch_error *error)
{
	const uint32_t numbers[] = { table->space_id, table->database_id,
				     table->file_id, table->first_block,
				     table->last_block };
	char texts[5][16];
	const char *const values[] = { texts[0], texts[1], texts[2], texts[3],
				       texts[4], it->xids, path };
	enum vouch_error_code code;

	for (size_t i = 0; i < 5; i++)
		(void)snprintf(texts[i], sizeof(texts[i]), "%u", numbers[i]);
	code = vouch__pg_query(connection, statement_sql, values, 7,
			       it->deadline, result, NULL, error);
	if (code != VOUCH_OK)
		return code;
	if (PQntuples(*result) != 1)
		return vouch__error_set(error, VOUCH_E_NOT_FOUND,
					"the table was dropped, emptied or "
					"rewritten afterwards");
	(void)snprintf(table->schema, sizeof(table->schema), "%s",
		       PQgetvalue(*result, 0, 1));
	(void)snprintf(table->name, sizeof(table->name), "%s",
		       PQgetvalue(*result, 0, 2));
	table->is_internal = vouch__pg_value_answer(*result, 0, 3) == VOUCH_YES;
	return VOUCH_OK;
}

/* Fails only where the file cannot be written, or time is up. */
static enum vouch_error_code table_keep(struct reading *it,
					struct vouch_branch_table *table,
					struct vouch_error *error)
{
	char name[VOUCH_NAME_SIZE], path[PATH_ROOM],
		state[VOUCH_PG_STATE_SIZE] = "";
	PGresult *statement = NULL, *copied = NULL;
	PGconn *connection;
	enum vouch_error_code code;

	(void)snprintf(name, sizeof(name), "rows-%u.csv", it->files + 1);
	(void)snprintf(path, sizeof(path), "%s/%s", it->folder, name);
	memcpy(it->server.config.database, table->database, VOUCH_NAME_SIZE);
	code = vouch__pg_connect_local(&it->server.config, it->deadline,
				       &connection, NULL, error);
	if (code == VOUCH_OK)
		code = statement_ask(it, connection, table, path, &statement,
				     error);
	if (code == VOUCH_OK && !table->is_internal)
		code = vouch__pg_query(connection, PQgetvalue(statement, 0, 0),
				       NULL, 0, it->deadline, &copied, state,
				       error);
	if (code != VOUCH_OK) {
		(void)unlink(path);
		(void)snprintf(table->not_kept, sizeof(table->not_kept),
			       "%.200s", error->text);
	} else if (copied) {
		it->files++;
		memcpy(table->rows_file, name, sizeof(name));
		table->rows_kept = strtoull(PQcmdTuples(copied), NULL, 10);
	}
	PQclear(statement);
	PQclear(copied);
	PQfinish(connection);
	/* PostgreSQL's classes for a full disk, and for input and output. */
	return code == VOUCH_E_TIMEOUT || strncmp(state, "53", 2) == 0 ||
			       strncmp(state, "58", 2) == 0
		       ? code
		       : VOUCH_OK;
}

static enum vouch_error_code tables_keep(struct reading *it,
					 const struct vouch_config *config,
					 struct vouch_branch *branch, int log,
					 struct vouch_error *error)
{
	struct vouch_error why = { 0 };
	const int runs =
		vouch__pg_private_start(
			config, branch->log->wal.history.timeline,
			branch->log->last.lsn, log,
			vouch__deadline_within(it->deadline, REPLAY_MS),
			&it->server, &why) == VOUCH_OK;
	enum vouch_error_code code = VOUCH_OK;

	for (size_t i = 0; i < branch->table_count && code == VOUCH_OK; i++) {
		struct vouch_branch_table *table = &branch->tables[i];

		if (has_new_rows(table) && runs)
			code = table_keep(it, table, error);
		else if (has_new_rows(table))
			(void)snprintf(table->not_kept, sizeof(table->not_kept),
				       "%.200s; see server.log", why.text);
	}
	vouch__pg_private_stop(&it->server, vouch__deadline_in(REPLAY_MS));
	return code;
}

enum vouch_error_code vouch__pg_branch_rows(const struct vouch_config *config,
					    struct vouch_branch *branch,
					    const char *folder,
					    struct vouch_deadline deadline,
					    struct vouch_error *error)
{
	static struct reading it;
	char path[PATH_ROOM];
	enum vouch_error_code code;
	int log, is_needed = 0;

	for (size_t i = 0; i < branch->table_count; i++)
		is_needed |= has_new_rows(&branch->tables[i]);
	if (!is_needed)
		return VOUCH_OK;
	(void)snprintf(path, sizeof(path), "%s/server.log", folder);
	log = open(path, O_WRONLY | O_CREAT | O_EXCL | O_APPEND | O_CLOEXEC,
		   0600);
	if (log < 0)
		return vouch__error_set(error, VOUCH_E_IO, "server.log: %s",
					strerror(errno));
	it.folder = folder;
	it.deadline = deadline;
	it.files = 0;
	it.xids = xids_text(branch->log);
	code = it.xids ? tables_keep(&it, config, branch, log, error)
		       : vouch__error_set(error, VOUCH_E_MEMORY,
					  "out of memory");
	free(it.xids);
	(void)close(log);
	return code;
}
