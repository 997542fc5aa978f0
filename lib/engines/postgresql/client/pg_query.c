/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file runs statements within a deadline, and reads their results. */
#include <ctype.h>
#include <libpq-events.h>
#include <poll.h>

#include "engines/engine.h"
#include "engines/postgresql/client/client.h"
#include "engines/postgresql/wal/wal.h"

enum { LONG_PASSWORD = 6 };

static enum vouch_error_code timeout_report(struct vouch_error *error)
{
	return vouch__error_set(error, VOUCH_E_TIMEOUT,
				"PostgreSQL did not answer in time");
}

enum vouch_error_code vouch__pg_socket_wait(PGconn *connection, short events,
					    struct vouch_deadline deadline,
					    struct vouch_error *error)
{
	struct pollfd watched = { .fd = PQsocket(connection),
				  .events = events };

	for (;;) {
		int left = vouch__deadline_left_ms(deadline);
		int ready;

		if (left == 0)
			return timeout_report(error);
		ready = poll(&watched, 1, left);
		if (ready > 0)
			return VOUCH_OK;
		if (ready < 0 && errno != EINTR)
			return vouch__error_set(error, VOUCH_E_IO,
						"could not wait for "
						"PostgreSQL: %m");
	}
}

/* With verbose errors the text contains the server's SQLSTATE. libpq reports
 * nowhere else why a connection was refused. */
static void refusal_find(const char *text, char state[VOUCH_PG_STATE_SIZE])
{
	static const char sign[] = ":  ";

	state[0] = '\0';
	for (const char *at = text; (at = strstr(at, sign)) != NULL;) {
		at += strlen(sign);
		if (strspn(at, "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ") == 5 &&
		    at[5] == ':') {
			memcpy(state, at, 5);
			state[5] = '\0';
		}
	}
}

/* It is for programs: people read what follows. */
static void refusal_hide(char *text, const char *state)
{
	char *at = state[0] != '\0' ? strstr(text, state) : NULL;

	if (at && vouch__starts_with(at + strlen(state), ": "))
		memmove(at, at + strlen(state) + 2,
			strlen(at + strlen(state) + 2) + 1);
}

/* A short password is also a part of other words: of those it is none. */
static int is_within_word(const char *text, const char *at, size_t length)
{
	return length < LONG_PASSWORD &&
	       ((at > text && isalnum((unsigned char)at[-1])) ||
		isalnum((unsigned char)at[length]));
}

/* A server may echo what it was sent, and its message is shown, logged and
 * stored. */
static void password_hide(PGconn *connection, char *text)
{
	const char *password = PQpass(connection);
	size_t length = password ? strlen(password) : 0;

	if (length == 0)
		return;
	for (char *at = text; (at = strstr(at, password)) != NULL; at++)
		if (!is_within_word(text, at, length))
			memset(at, '*', length);
}

enum vouch_error_code vouch__pg_failure_read(PGconn *connection, char *state,
					     struct vouch_error *error)
{
	char text[1024], found[VOUCH_PG_STATE_SIZE];
	const char *location;
	int length;

	VOUCH_PRINT(text, "%s", PQerrorMessage(connection));
	/* What the server answered does not depend on the password's letters.
	 */
	refusal_find(text, found);
	if (state != NULL)
		memcpy(state, found, sizeof(found));
	if (strcmp(found, "55P03") == 0)
		VOUCH_COPY(text, "a " VOUCH_LOCK_TIMEOUT " ended the login");
	refusal_hide(text, found);
	password_hide(connection, text);
	location = strstr(text, "\nLOCATION");
	length = location != NULL ? (int)(location - text)
				  : (int)strcspn(text, "\n");
	return vouch__error_set(error, VOUCH_E_ENGINE, "%.*s", length, text);
}

/* After a query has timed out, libpq only reports that it is in progress. */
static enum vouch_error_code send_failure_read(PGconn *connection,
					       struct vouch_error *error)
{
	return PQtransactionStatus(connection) == PQTRANS_ACTIVE
		       ? timeout_report(error)
		       : vouch__pg_failure_read(connection, NULL, error);
}

static enum vouch_error_code flush_all(PGconn *connection,
				       struct vouch_deadline deadline,
				       struct vouch_error *error)
{
	for (;;) {
		int more = PQflush(connection);

		if (more == 0)
			return VOUCH_OK;
		if (more < 0)
			return vouch__pg_failure_read(connection, NULL, error);
		VOUCH_TRY(vouch__pg_socket_wait(connection, POLLIN | POLLOUT,
						deadline, error));
		if (!PQconsumeInput(connection))
			return vouch__pg_failure_read(connection, NULL, error);
	}
}

static enum vouch_error_code answer_wait(PGconn *connection,
					 struct vouch_deadline deadline,
					 struct vouch_error *error)
{
	while (PQisBusy(connection)) {
		VOUCH_TRY(vouch__pg_socket_wait(connection, POLLIN, deadline,
						error));
		if (!PQconsumeInput(connection))
			return vouch__pg_failure_read(connection, NULL, error);
	}
	return VOUCH_OK;
}

static enum vouch_error_code result_check(const PGresult *result, char *state,
					  struct vouch_error *error)
{
	ExecStatusType status = PQresultStatus(result);
	const char *message, *reported;

	if (status == PGRES_TUPLES_OK || status == PGRES_COMMAND_OK)
		return VOUCH_OK;
	message = PQresultErrorField(result, PG_DIAG_MESSAGE_PRIMARY);
	reported = PQresultErrorField(result, PG_DIAG_SQLSTATE);
	if (state != NULL && reported != NULL &&
	    strlen(reported) < VOUCH_PG_STATE_SIZE)
		strcpy(state, reported);
	if (reported != NULL && strcmp(reported, "55P03") == 0)
		message = "canceling statement due to " VOUCH_LOCK_TIMEOUT;
	return vouch__error_set(
		error, VOUCH_E_ENGINE, "PostgreSQL reported: %s",
		message != NULL ? message : "an unexpected result");
}

/* Keeps the first result, and reads on to the end. Any failed result is an
 * error. */
static enum vouch_error_code results_collect(PGconn *connection,
					     struct vouch_deadline deadline,
					     PGresult **result, char *state,
					     struct vouch_error *error)
{
	enum vouch_error_code code = VOUCH_OK;

	for (;;) {
		PGresult *next;

		VOUCH_TRY(answer_wait(connection, deadline, error));
		next = PQgetResult(connection);
		if (next == NULL)
			break;
		if (code == VOUCH_OK)
			code = result_check(next, state, error);
		if (code == VOUCH_OK && *result == NULL)
			*result = next;
		else
			PQclear(next);
	}
	if (code == VOUCH_OK && *result == NULL)
		code = vouch__pg_failure_read(connection, NULL, error);
	return code;
}

char *vouch__pg_execute_text(PGconn *connection, const char *const *values,
			     int count)
{
	VOUCH_TEXT_STREAM(out, text);
	int failed = 0;

	fputs("EXECUTE one", out);
	for (int i = 0; i < count; i++) {
		char *literal = values[i]
					? PQescapeLiteral(connection, values[i],
							  strlen(values[i]))
					: NULL;

		failed |= values[i] && !literal;
		fprintf(out, "%c%s%s", i ? ',' : '(',
			literal ? literal : "NULL", i + 1 == count ? ")" : "");
		PQfreemem(literal);
	}
	text = vouch__stream_finish(out, &text);
	if (!failed)
		return text;
	free(text);
	return NULL;
}

/* A WAL sender accepts only the simple protocol. */
static enum vouch_error_code
sender_query(PGconn *connection, const char *sql, const char *const *parameters,
	     int count, struct vouch_deadline deadline, PGresult **result,
	     char *sqlstate, struct vouch_error *error)
{
	VOUCH_OWNED_TEXT(execute) =
		vouch__pg_execute_text(connection, parameters, count);
	VOUCH_OWNED_TEXT(prepare) = NULL;
	VOUCH_PG_RESULT(prepared);

	if (asprintf(&prepare, "DEALLOCATE ALL; PREPARE one AS %s", sql) < 0)
		prepare = NULL;
	if (!execute || !prepare)
		return VOUCH_NO_MEMORY(error);
	VOUCH_TRY(vouch__pg_query(connection, prepare, NULL, 0, deadline,
				  &prepared, sqlstate, error));
	return vouch__pg_query(connection, execute, NULL, 0, deadline, result,
			       sqlstate, error);
}

static const char *const before_schema[] = { "SCHEMA ", "SCHEMA IF EXISTS ",
					     "nspname = '" };

/* Returns the first "pg_vouch" in the statement that names the schema. */
static char *schema_find(const char *sql)
{
	for (char *at = strstr(sql, "pg_vouch"); at;
	     at = strstr(at + 1, "pg_vouch")) {
		if (at > sql && at[-1] == ' ' && at[strlen("pg_vouch")] == '.')
			return at;
		VOUCH_EACH (word, before_schema, VOUCH_COUNT(before_schema))
			if ((size_t)(at - sql) >= strlen(*word) &&
			    vouch__starts_with(at - strlen(*word), *word))
				return at;
	}
	return NULL;
}

void vouch__pg_former_names(char *sql)
{
	for (char *at; (at = schema_find(sql));)
		memmove(at, at + strlen("pg_"), strlen(at + strlen("pg_")) + 1);
}

/* libpq keeps a caller's data with a connection only under such a function. */
static int schema_key(PGEventId event, void *details, void *unused)
{
	(void)event, (void)details, (void)unused;
	return 1;
}

/* A connection that has seen pg_vouch does not look for it again, until an
 * error or its own DDL. If the records move meanwhile, readers use the spare
 * copy. */
static void schema_note(PGconn *connection, int is_seen)
{
	if (is_seen)
		(void)PQregisterEventProc(connection, schema_key, "vouch",
					  NULL);
	(void)PQsetInstanceData(connection, schema_key,
				is_seen ? connection : NULL);
}

/* A restored schema vouch has no spare copy with this system identifier, and no
 * admission of this data directory. Once the records have moved, the spare copy
 * in template0 outranks both (P6-S1). */
enum vouch_error_code vouch__pg_is_former(PGconn *connection,
					  struct vouch_deadline deadline,
					  int *is_former,
					  struct vouch_error *error)
{
	/* clang-format off */
	static const char *const questions[] = {
		"SELECT CASE WHEN to_regnamespace('pg_vouch') IS NOT NULL THEN false END",
		"SELECT CASE WHEN bool_or(datname = 'template0') THEN false"
		" WHEN bool_or(split_part(one, ' ', 3) ="
		"  (SELECT system_identifier::text FROM pg_control_system())) THEN true"
		" WHEN NOT EXISTS (SELECT FROM pg_class c JOIN pg_namespace n"
		"  ON n.oid = relnamespace WHERE nspname = 'vouch' AND nspowner = 10"
		"  AND relname = 'admission' AND relowner = 10 AND relkind = 'r'"
		"  AND has_schema_privilege(n.oid, 'USAGE')"
		"  AND has_table_privilege(c.oid, 'SELECT')) THEN false END"
		" FROM pg_db_role_setting JOIN pg_database d ON d.oid = setdatabase,"
		" unnest(setconfig) one WHERE setrole = 0"
		" AND datname IN ('template0', 'template1') AND one LIKE 'vouch.records=%'",
		"SELECT EXISTS (SELECT FROM vouch.admission"
		" WHERE strpos(current_setting('cluster_name'), incarnation) > 0)",
	};
	/* clang-format on */
	enum vouch_answer answer = VOUCH_UNKNOWN;

	*is_former = 0;
	for (size_t i = 0;
	     i < VOUCH_COUNT(questions) && answer == VOUCH_UNKNOWN; i++) {
		VOUCH_PG_RESULT(result);

		VOUCH_TRY(vouch__pg_select(connection, questions[i], deadline,
					   &result, error));
		answer = vouch__pg_value_answer(result, 0, 0);
		schema_note(connection, i == 0 && answer == VOUCH_NO);
	}
	*is_former = answer == VOUCH_YES;
	return VOUCH_OK;
}

enum vouch_error_code vouch__pg_query(PGconn *connection, const char *sql,
				      const char *const *parameters, int count,
				      struct vouch_deadline deadline,
				      PGresult **result,
				      char sqlstate[VOUCH_PG_STATE_SIZE],
				      struct vouch_error *error)
{
	VOUCH_OWNED_TEXT(former) = NULL;
	enum vouch_error_code code;
	int sent, is_former = 0;

	*result = NULL;
	if (sqlstate != NULL)
		sqlstate[0] = '\0';
	if (parameters && connection &&
	    vouch__starts_with(PQoptions(connection), VOUCH_PG_IN_SENDER))
		return sender_query(connection, sql, parameters, count,
				    deadline, result, sqlstate, error);
	if (schema_find(sql) && !PQinstanceData(connection, schema_key))
		VOUCH_TRY(vouch__pg_is_former(connection, deadline, &is_former,
					      error));
	if (is_former) {
		sql = former = strdup(sql);
		if (!former)
			return VOUCH_NO_MEMORY(error);
		vouch__pg_former_names(former);
	}
	sent = parameters == NULL
		       ? PQsendQuery(connection, sql)
		       : PQsendQueryParams(connection, sql, count, NULL,
					   parameters, NULL, NULL, 0);
	if (!sent)
		return send_failure_read(connection, error);
	code = flush_all(connection, deadline, error);
	if (code == VOUCH_OK)
		code = results_collect(connection, deadline, result, sqlstate,
				       error);
	if (code != VOUCH_OK) {
		PQclear(*result);
		*result = NULL;
		schema_note(connection, 0);
	}
	return code;
}

enum vouch_error_code vouch__pg_execute(PGconn *connection, const char *sql,
					const char *const *parameters,
					int count,
					struct vouch_deadline deadline,
					struct vouch_error *error)
{
	VOUCH_PG_RESULT(result);

	return vouch__pg_query(connection, sql, parameters, count, deadline,
			       &result, NULL, error);
}

enum vouch_error_code vouch__pg_select(PGconn *connection, const char *sql,
				       struct vouch_deadline deadline,
				       PGresult **result,
				       struct vouch_error *error)
{
	return vouch__pg_query(connection, sql, NULL, 0, deadline, result, NULL,
			       error);
}

enum vouch_error_code vouch__pg_command(PGconn *connection, const char *sql,
					struct vouch_deadline deadline,
					struct vouch_error *error)
{
	return vouch__pg_execute(connection, sql, NULL, 0, deadline, error);
}

enum vouch_error_code vouch__pg_commands(PGconn *connection,
					 const char *const *list,
					 struct vouch_deadline deadline,
					 struct vouch_error *error)
{
	for (; *list; list++)
		VOUCH_TRY(
			vouch__pg_command(connection, *list, deadline, error));
	return VOUCH_OK;
}

enum vouch_answer vouch__pg_select_answer(PGconn *connection, const char *sql,
					  struct vouch_deadline deadline,
					  struct vouch_error *error)
{
	VOUCH_PG_RESULT(result);

	if (vouch__pg_select(connection, sql, deadline, &result, error) !=
	    VOUCH_OK)
		return VOUCH_UNKNOWN;
	return vouch__pg_value_answer(result, 0, 0);
}

void vouch__pg_close(PGconn **connection)
{
	if (*connection)
		PQfinish(*connection);
}

void vouch__pg_result_clear(PGresult **result)
{
	/* Any call of libpq would load it. */
	if (*result)
		PQclear(*result);
}

/* A command after which the server streams. */
enum vouch_error_code vouch__pg_copy_begin(PGconn *connection,
					   const char *command,
					   struct vouch_deadline deadline,
					   char sqlstate[VOUCH_PG_STATE_SIZE],
					   struct vouch_error *error)
{
	VOUCH_PG_RESULT(result);

	if (!PQsendQuery(connection, command))
		return send_failure_read(connection, error);
	VOUCH_TRY(flush_all(connection, deadline, error));
	VOUCH_TRY(answer_wait(connection, deadline, error));
	result = PQgetResult(connection);
	if (PQresultStatus(result) != PGRES_COPY_BOTH &&
	    PQresultStatus(result) != PGRES_COPY_OUT) {
		VOUCH_TRY(result_check(result, sqlstate, error));
		/* A command that succeeded at once streams nothing either. */
		return vouch__error_set(error, VOUCH_E_NOT_FOUND,
					"the server has no WAL to "
					"stream");
	}
	return VOUCH_OK;
}

/* What a server sends in place of the next message arrives as the command's
 * result. */
static enum vouch_error_code copy_over(PGconn *connection,
				       struct vouch_deadline deadline,
				       char *state, struct vouch_error *error)
{
	VOUCH_PG_RESULT(result);

	VOUCH_TRY(answer_wait(connection, deadline, error));
	result = PQgetResult(connection);
	if (PQresultStatus(result) == PGRES_FATAL_ERROR)
		return result_check(result, state, error);
	return vouch__error_set(error, VOUCH_E_NOT_FOUND,
				"the server reached the end of its "
				"WAL");
}

enum vouch_error_code vouch__pg_copy_next(PGconn *connection,
					  struct vouch_deadline deadline,
					  char **message, int *length,
					  char sqlstate[VOUCH_PG_STATE_SIZE],
					  struct vouch_error *error)
{
	for (;;) {
		*length = PQgetCopyData(connection, message, 1);
		if (*length > 0)
			return VOUCH_OK;
		*message = NULL;
		if (*length < -1)
			return vouch__pg_failure_read(connection, NULL, error);
		if (*length < 0)
			return copy_over(connection, deadline, sqlstate, error);
		VOUCH_TRY(vouch__pg_socket_wait(connection, POLLIN, deadline,
						error));
		if (!PQconsumeInput(connection))
			return vouch__pg_failure_read(connection, NULL, error);
	}
}

/* Discards results until the command is over. */
static void results_drop(PGconn *connection, struct vouch_deadline deadline)
{
	while (answer_wait(connection, deadline, NULL) == VOUCH_OK) {
		PGresult *result = PQgetResult(connection);
		ExecStatusType status = PQresultStatus(result);

		PQclear(result);
		/* A connection that still streams returns that status again
		 * and again. */
		if (result == NULL || status == PGRES_COPY_BOTH ||
		    status == PGRES_COPY_OUT || status == PGRES_COPY_IN)
			return;
	}
}

/* This keeps the server from logging a lost connection, and lets it take
 * other commands. */
void vouch__pg_copy_end(PGconn *connection, struct vouch_deadline deadline)
{
	char *message;
	int length;

	if (PQputCopyEnd(connection, NULL) != 1 ||
	    flush_all(connection, deadline, NULL) != VOUCH_OK)
		return;
	while (vouch__pg_copy_next(connection, deadline, &message, &length,
				   NULL, NULL) == VOUCH_OK)
		PQfreemem(message);
	results_drop(connection, deadline);
}

static const char *value_get(const PGresult *result, int row, int column)
{
	if (row >= PQntuples(result) || column >= PQnfields(result) ||
	    PQgetisnull(result, row, column))
		return NULL;
	return PQgetvalue(result, row, column);
}

int vouch__pg_value_u64(const PGresult *result, int row, int column,
			uint64_t *value)
{
	return vouch__pg_number_parse(value_get(result, row, column), value);
}

int vouch__pg_value_u32(const PGresult *result, int row, int column,
			uint32_t *value)
{
	uint64_t wide;

	if (!vouch__pg_value_u64(result, row, column, &wide) ||
	    wide > UINT32_MAX)
		return 0;
	*value = (uint32_t)wide;
	return 1;
}

int vouch__pg_value_text(const PGresult *result, int row, int column,
			 char *text, size_t size)
{
	const char *value = value_get(result, row, column);

	if (value == NULL)
		value = "";
	if (strlen(value) >= size)
		return 0;
	strcpy(text, value);
	return 1;
}

enum vouch_answer vouch__pg_value_answer(const PGresult *result, int row,
					 int column)
{
	const char *value = value_get(result, row, column);

	if (value != NULL && strcmp(value, "t") == 0)
		return VOUCH_YES;
	if (value != NULL && strcmp(value, "f") == 0)
		return VOUCH_NO;
	return VOUCH_UNKNOWN;
}

/* --- Keeping the code of database users out of the session --- */

enum { EVENT_TRIGGERS_SETTING_SINCE = 170000 };

/* clang-format off */
static const char tables_sql[] =
	"SELECT count(*) = 3 FROM pg_class c, pg_namespace n"
	" WHERE " VOUCH_PG_IS_OWN_TABLE
	" AND c.relname IN ('epoch', 'contract', 'admission')";

/* The statements that disable, and enable again, the event triggers that fire
 * in spite of session_replication_role = replica. */
static const char triggers_sql[] =
	"SELECT string_agg(format('ALTER EVENT TRIGGER %I DISABLE;', evtname),"
	"  '' ORDER BY oid),"
	" string_agg(format(';ALTER EVENT TRIGGER %I ENABLE %s', evtname,"
	"  CASE evtenabled WHEN 'A' THEN 'ALWAYS' ELSE 'REPLICA' END), '')"
	" FROM pg_event_trigger WHERE evtenabled IN ('A', 'R')";
/* clang-format on */

enum vouch_error_code vouch__pg_tables_check(PGconn *connection,
					     struct vouch_deadline deadline,
					     struct vouch_error *error)
{
	VOUCH_PG_RESULT(result);

	VOUCH_TRY(vouch__pg_select(connection, tables_sql, deadline, &result,
				   error));
	if (vouch__pg_value_answer(result, 0, 0) != VOUCH_YES)
		return vouch__error_set(
			error, VOUCH_E_ENGINE,
			"the schema pg_vouch in database %s does "
			"not have the tables that vouch created",
			PQdb(connection));
	return VOUCH_OK;
}

enum vouch_error_code vouch__pg_ddl(PGconn *connection, const char *sql,
				    struct vouch_deadline deadline,
				    char sqlstate[VOUCH_PG_STATE_SIZE],
				    struct vouch_error *error)
{
	VOUCH_PG_RESULT(triggers);
	VOUCH_PG_RESULT(result);
	VOUCH_OWNED_TEXT(wrapped) = NULL;

	/* Later versions connect with event_triggers = off. */
	if (PQserverVersion(connection) < EVENT_TRIGGERS_SETTING_SINCE)
		VOUCH_TRY(vouch__pg_query(connection, triggers_sql, NULL, 0,
					  deadline, &triggers, sqlstate,
					  error));
	if (triggers && !PQgetisnull(triggers, 0, 0) &&
	    asprintf(&wrapped, "%s%s%s", PQgetvalue(triggers, 0, 0), sql,
		     PQgetvalue(triggers, 0, 1)) < 0) {
		wrapped = NULL;
		return VOUCH_NO_MEMORY(error);
	}
	VOUCH_TRY(vouch__pg_query(connection, wrapped ? wrapped : sql, NULL, 0,
				  deadline, &result, sqlstate, error));
	schema_note(connection, 0);
	return VOUCH_OK;
}
