/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file saves the rows that the commits of a diverged node inserted or
 * updated, as CSV files. Only PostgreSQL can print every type, so a private
 * server writes the rows.
 */
#include <fcntl.h>

#include "engines/postgresql/client/client.h"
#include "engines/postgresql/rejoin/branch_parts.h"
#include "engines/postgresql/rejoin/rejoin.h"

/* table_write() writes the rows of one table to `path`, and fills
 * in the table's names. Nothing is written for a table that turns out to be
 * internal. */
struct vouch_pg_rows {
	const struct vouch_config *server; /* a private one */
	struct vouch_branch_table *table;
	const char *xids; /* "{731,732}" */
	const char *path;
	struct vouch_deadline deadline;
	char sqlstate[VOUCH_PG_STATE_SIZE]; /* of a COPY that failed */
};

/*
 * Writes the changed rows of one table to a CSV file.
 *
 * To plan any SELECT, PostgreSQL simplifies the expressions of the table's
 * indexes and statistics objects, and that calls the functions in them. SET
 * ROLE would not contain such a function, which can reset the role. So the
 * superuser selects only from a table without such code. For any other table
 * the owner logs in and selects. If that fails, the superuser copies the whole
 * table, which involves no planner but cannot filter rows.
 */

enum { OWNER_MS = 300000 };
enum column { SCHEMA, NAME, IS_TOAST, CHANGED, WHOLE, HAS_CODE, OWNER };

/* clang-format off */
/* The server makes the statements, and so quotes the names. Functions in C are
 * trusted. A superuser's other functions are trusted unless they could call a
 * function of an ordinary role. A cast to a domain brings in its constraints. */
static const char table_sql[] =
	"SELECT n.nspname, c.relname, c.relkind = 't',"
	" format('COPY (SELECT ctid, * FROM ONLY %I.%I"
	" WHERE %s AND xmin IN (SELECT unnest(%L::xid[])) ORDER BY 1)"
	" TO STDOUT (FORMAT csv, HEADER)', n.nspname, c.relname,"
	"  $4::text, $5::text),"
	" format('COPY %I.%I TO STDOUT (FORMAT csv, HEADER)',"
	"  n.nspname, c.relname),"
	" EXISTS (SELECT FROM ("
	"  SELECT concat(indexprs, indpred) FROM pg_index WHERE indrelid = c.oid"
	"  UNION ALL SELECT stxexprs::text FROM pg_statistic_ext"
	"   WHERE stxrelid = c.oid) e(tree)"
	"  WHERE strpos(tree, '{COERCETODOMAIN') > 0 OR EXISTS ("
	"   SELECT FROM regexp_matches(tree, ':(?:op)?funcid ([0-9]+)', 'g') m(id)"
	"   JOIN pg_proc p ON p.oid = m.id[1]::oid"
	"   JOIN pg_language l ON l.oid = p.prolang"
	"   WHERE p.oid >= 16384 AND l.lanname NOT IN ('c', 'internal'))"
	"  AND EXISTS (SELECT FROM pg_proc p JOIN pg_roles r ON r.oid = p.proowner"
	"   WHERE NOT r.rolsuper)),"
	" (SELECT rolname FROM pg_roles WHERE oid = c.relowner AND NOT rolsuper"
	"  AND rolcanlogin)"
	" FROM pg_class c, pg_namespace n, pg_database d"
	" WHERE c.oid = pg_filenode_relation($1, $3)"
	" AND n.oid = c.relnamespace"
	" AND d.oid = $2 AND d.datname = current_database()";

/* Constraint exclusion would simplify CHECK constraints and partition keys too.
 * A policy that hides rows from the owner is to be an error. */
static const char settings_sql[] =
	"SET constraint_exclusion = off; SET row_security = off;"
	"SET enable_seqscan = off; SET jit = off";
/* clang-format on */

/* Returns the condition for the places of the new rows; free() it. */
static char *places_text(const struct vouch_branch_table *table)
{
	VOUCH_TEXT_STREAM(out, text);

	if (table->tid_count == VOUCH_PG_TIDS_MAX) {
		(void)fprintf(out, "ctid BETWEEN '(%u,0)' AND '(%u,65535)'",
			      table->first_block, table->last_block);
	} else {
		/* No row has the item number 0. */
		(void)fputs("ctid = ANY ('{\"(0,0)\"", out);
		VOUCH_EACH (tid, table->tids, table->tid_count)
			(void)fprintf(out, ",\"(%u,%u)\"", tid->block,
				      tid->item);
		(void)fputs("}')", out);
	}
	return vouch__stream_finish(out, &text);
}

static enum vouch_error_code table_find(const struct vouch_pg_rows *job,
					PGconn *connection, PGresult **result,
					struct vouch_error *error)
{
	struct vouch_branch_table *table = job->table;
	const uint32_t numbers[] = { table->space_id, table->database_id,
				     table->file_id };
	VOUCH_OWNED_TEXT(places) = places_text(table);
	char texts[3][16];
	const char *const values[] = { texts[0], texts[1], texts[2], places,
				       job->xids };

	if (!places)
		return VOUCH_NO_MEMORY(error);
	for (size_t i = 0; i < 3; i++)
		VOUCH_PRINT(texts[i], "%u", numbers[i]);
	VOUCH_TRY(vouch__pg_query(connection, table_sql, values, 5,
				  job->deadline, result, NULL, error));
	if (PQntuples(*result) != 1)
		return vouch__error_set(error, VOUCH_E_NOT_FOUND,
					"the table was later dropped, "
					"truncated or rewritten");
	VOUCH_PRINT(table->schema, "%s", PQgetvalue(*result, 0, SCHEMA));
	VOUCH_PRINT(table->name, "%s", PQgetvalue(*result, 0, NAME));
	table->is_internal =
		vouch__pg_value_answer(*result, 0, IS_TOAST) == VOUCH_YES;
	return VOUCH_OK;
}

/* The server sends one message for the header, and one for each row. */
static enum vouch_error_code rows_receive(struct vouch_pg_rows *job,
					  PGconn *connection, FILE *out,
					  struct vouch_deadline deadline,
					  struct vouch_error *error)
{
	enum vouch_error_code code = VOUCH_OK;
	struct vouch_error why = { 0 };

	for (uint64_t rows = 0; code == VOUCH_OK && !ferror(out); rows++) {
		char *line;
		int length;

		code = vouch__pg_copy_next(connection, deadline, &line, &length,
					   job->sqlstate, &why);
		if (code != VOUCH_OK)
			break;
		(void)fwrite(line, 1, (size_t)length, out);
		PQfreemem(line);
		job->table->rows_kept = rows;
	}
	if (code == VOUCH_OK || code == VOUCH_E_NOT_FOUND)
		return VOUCH_OK;
	return vouch__error_set(error, code, "%s", why.text);
}

static enum vouch_error_code rows_copy(struct vouch_pg_rows *job,
				       PGconn *connection, const char *sql,
				       struct vouch_deadline deadline,
				       struct vouch_error *error)
{
	FILE *out;
	int has_failed;
	enum vouch_error_code code =
		vouch__pg_command(connection, settings_sql, deadline, error);

	job->sqlstate[0] = '\0';
	if (code == VOUCH_OK)
		code = vouch__pg_copy_begin(connection, sql, deadline,
					    job->sqlstate, error);
	VOUCH_TRY(code);
	out = fopen(job->path, "we");
	if (out) {
		code = rows_receive(job, connection, out, deadline, error);
		has_failed = ferror(out);
		if (fclose(out) == 0 && !has_failed)
			return code;
	}
	return vouch__error_set(error, VOUCH_E_IO, "%s: %m", job->path);
}

static int owner_copies(struct vouch_pg_rows *job, const PGresult *found)
{
	const struct vouch_deadline deadline =
		vouch__deadline_within(job->deadline, OWNER_MS);
	VOUCH_PG_CONNECTION(connection);

	return !PQgetisnull(found, 0, OWNER) &&
	       vouch__pg_connect_role(job->server, job->table->database,
				      PQgetvalue(found, 0, OWNER), deadline,
				      &connection, VOUCH_IGNORED) == VOUCH_OK &&
	       rows_copy(job, connection, PQgetvalue(found, 0, CHANGED),
			 deadline, VOUCH_IGNORED) == VOUCH_OK;
}

static enum vouch_error_code table_copy(struct vouch_pg_rows *job,
					PGconn *connection,
					const PGresult *found,
					struct vouch_error *error)
{
	const int has_code =
		vouch__pg_value_answer(found, 0, HAS_CODE) != VOUCH_NO;

	if (has_code && owner_copies(job, found))
		return VOUCH_OK;
	job->table->has_all_rows = has_code;
	return rows_copy(job, connection,
			 PQgetvalue(found, 0, has_code ? WHOLE : CHANGED),
			 job->deadline, error);
}

static enum vouch_error_code table_write(struct vouch_pg_rows *job,
					 struct vouch_error *error)
{
	VOUCH_PG_RESULT(found);
	VOUCH_PG_CONNECTION(connection);

	VOUCH_TRY(vouch__pg_connect_database(job->server, job->table->database,
					     job->deadline, &connection,
					     error));
	VOUCH_TRY(table_find(job, connection, &found, error));
	if (!job->table->is_internal)
		return table_copy(job, connection, found, error);
	return VOUCH_OK;
}

/* --- All tables --- */

enum { REPLAY_MS = 600000, PATH_ROOM = VOUCH_PATH_SIZE + 2 * VOUCH_NAME_SIZE };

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

/* Fails only where the file cannot be written, or time is up. */
static enum vouch_error_code table_keep(struct reading *it,
					struct vouch_branch_table *table,
					struct vouch_error *error)
{
	char name[VOUCH_NAME_SIZE], path[PATH_ROOM];
	struct vouch_pg_rows job = { .server = &it->server.config,
				     .table = table,
				     .xids = it->xids,
				     .path = path,
				     .deadline = it->deadline };
	enum vouch_error_code code;

	VOUCH_PRINT(name, "rows-%u.csv", it->files + 1);
	VOUCH_TRY(VOUCH_BUILD(path, error, "%s/%s", it->folder, name));
	code = table_write(&job, error);
	if (code != VOUCH_OK) {
		(void)unlink(path);
		VOUCH_PRINT(table->not_kept, "%.200s", error->text);
	} else if (!table->is_internal) {
		it->files++;
		memcpy(table->rows_file, name, sizeof(name));
	}
	/* PostgreSQL's classes for a full disk, and for input and output. */
	return code == VOUCH_E_TIMEOUT || code == VOUCH_E_IO ||
			       vouch__starts_with(job.sqlstate, "53") ||
			       vouch__starts_with(job.sqlstate, "58")
		       ? code
		       : VOUCH_OK;
}

static enum vouch_error_code tables_keep(struct reading *it,
					 const struct vouch_config *config,
					 struct vouch_diverged *branch, int log,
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
			VOUCH_PRINT(table->not_kept, "%.200s; see server.log",
				    why.text);
	}
	vouch__pg_private_stop(&it->server, vouch__deadline_in(REPLAY_MS));
	return code;
}

enum vouch_error_code vouch__pg_branch_rows(const struct vouch_config *config,
					    struct vouch_diverged *branch,
					    const char *folder,
					    struct vouch_deadline deadline,
					    struct vouch_error *error)
{
	VOUCH_LOCAL(struct reading, it);
	char path[PATH_ROOM];
	VOUCH_OWNED_TEXT(xids) = NULL;
	VOUCH_OWNED_FD(log) = -1;
	int is_needed = 0;

	for (size_t i = 0; i < branch->table_count; i++)
		is_needed |= has_new_rows(&branch->tables[i]);
	if (!is_needed)
		return VOUCH_OK;
	VOUCH_TRY(VOUCH_BUILD(path, error, "%s/server.log", folder));
	log = open(path, O_WRONLY | O_CREAT | O_EXCL | O_APPEND | O_CLOEXEC,
		   0600);
	if (log < 0)
		return vouch__error_set(error, VOUCH_E_IO,
					"could not create "
					"server.log: %m");
	it->folder = folder;
	it->deadline = deadline;
	it->xids = xids = xids_text(branch->log);
	return xids ? tables_keep(it, config, branch, log, error)
		    : VOUCH_NO_MEMORY(error);
}
