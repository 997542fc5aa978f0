/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file forwards the functions of libpq that vouch uses. If libpq is not
 * installed, no connection can be made, and each function fails as it would for
 * a NULL connection or result.
 */
#include <libpq-events.h>

#include "common/libraries/libraries.h"
#include "common/log_line.h"

static void *find(const char *name)
{
	struct vouch_error error = { 0 };
	void *function = vouch__library_function(VOUCH_LIBPQ, name, &error);

	if (!function)
		vouch__log(LOG_ERR, "%s", error.text);
	return function;
}

#define FORWARD(...) VOUCH_FORWARD(find, __VA_ARGS__)
#define FORWARD_VOID(...) VOUCH_FORWARD_VOID(find, __VA_ARGS__)

#define MISSING (char *)"could not load libpq.so.5; reinstall its package\n"

/* clang-format off */
FORWARD_VOID(PQfreemem, (void *memory), (memory))
FORWARD(PQconninfoOption *, PQconninfoParse, (const char *text, char **why),
	(text, why), (why ? *why = NULL : NULL, NULL))
FORWARD_VOID(PQconninfoFree, (PQconninfoOption *options), (options))

FORWARD(PGPing, PQpingParams, (const char *const *keys,
	const char *const *values, int expand), (keys, values, expand),
	PQPING_NO_ATTEMPT)
FORWARD(PGconn *, PQconnectdbParams, (const char *const *keys,
	const char *const *values, int expand), (keys, values, expand), NULL)
FORWARD(PGconn *, PQconnectStartParams, (const char *const *keys,
	const char *const *values, int expand), (keys, values, expand), NULL)
FORWARD(PostgresPollingStatusType, PQconnectPoll, (PGconn *c), (c),
	PGRES_POLLING_FAILED)
FORWARD_VOID(PQfinish, (PGconn *c), (c))
FORWARD(ConnStatusType, PQstatus, (const PGconn *c), (c), CONNECTION_BAD)
FORWARD(PGTransactionStatusType, PQtransactionStatus, (const PGconn *c), (c),
	PQTRANS_UNKNOWN)
FORWARD(char *, PQerrorMessage, (const PGconn *c), (c), MISSING)
FORWARD(char *, PQdb, (const PGconn *c), (c), NULL)
FORWARD(char *, PQoptions, (const PGconn *c), (c), NULL)
FORWARD(char *, PQpass, (const PGconn *c), (c), NULL)
FORWARD(int, PQsocket, (const PGconn *c), (c), -1)
FORWARD(int, PQserverVersion, (const PGconn *c), (c), 0)
FORWARD(const char *, PQparameterStatus, (const PGconn *c, const char *name),
	(c, name), NULL)
FORWARD(char *, PQhostaddr, (const PGconn *c), (c), (char *)"")
FORWARD(int, PQconnectionNeedsPassword, (const PGconn *c), (c), 0)
FORWARD(int, PQconnectionUsedPassword, (const PGconn *c), (c), 0)
FORWARD(int, PQsslInUse, (PGconn *c), (c), 0)
FORWARD(void *, PQsslStruct, (PGconn *c, const char *name), (c, name), NULL)
FORWARD(int, PQsetnonblocking, (PGconn *c, int on), (c, on), -1)
FORWARD(PGVerbosity, PQsetErrorVerbosity, (PGconn *c, PGVerbosity verbosity),
	(c, verbosity), PQERRORS_DEFAULT)
FORWARD(int, PQregisterEventProc, (PGconn *c, PGEventProc key, const char *name,
	void *data), (c, key, name, data), 0)
FORWARD(int, PQsetInstanceData, (PGconn *c, PGEventProc key, void *data),
	(c, key, data), 0)
FORWARD(void *, PQinstanceData, (const PGconn *c, PGEventProc key), (c, key),
	NULL)

FORWARD(char *, PQescapeIdentifier, (PGconn *c, const char *text,
	size_t length), (c, text, length), NULL)
FORWARD(char *, PQescapeLiteral, (PGconn *c, const char *text, size_t length),
	(c, text, length), NULL)
FORWARD(char *, PQencryptPasswordConn, (PGconn *c, const char *password,
	const char *user, const char *algorithm), (c, password, user,
	algorithm), NULL)
FORWARD(int, PQsendQuery, (PGconn *c, const char *sql), (c, sql), 0)
FORWARD(int, PQsendQueryParams, (PGconn *c, const char *sql, int count,
	const Oid *types, const char *const *values, const int *lengths,
	const int *formats, int format), (c, sql, count, types, values, lengths,
	formats, format), 0)
FORWARD(int, PQflush, (PGconn *c), (c), -1)
FORWARD(int, PQconsumeInput, (PGconn *c), (c), 0)
FORWARD(int, PQisBusy, (PGconn *c), (c), 0)
FORWARD(int, PQgetCopyData, (PGconn *c, char **data, int async), (c, data,
	async), -2)
FORWARD(int, PQputCopyData, (PGconn *c, const char *b, int n), (c, b, n), -1)
FORWARD(int, PQputCopyEnd, (PGconn *c, const char *why), (c, why), -1)
FORWARD(PGresult *, PQgetResult, (PGconn *c), (c), NULL)

FORWARD(ExecStatusType, PQresultStatus, (const PGresult *r), (r),
	PGRES_FATAL_ERROR)
FORWARD(char *, PQresultErrorField, (const PGresult *r, int field), (r, field),
	NULL)
FORWARD(char *, PQcmdTuples, (PGresult *r), (r), (char *)"")
FORWARD(int, PQntuples, (const PGresult *r), (r), 0)
FORWARD(int, PQnfields, (const PGresult *r), (r), 0)
FORWARD(char *, PQgetvalue, (const PGresult *r, int row, int column), (r, row,
	column), NULL)
FORWARD(int, PQgetlength, (const PGresult *r, int row, int column), (r, row,
	column), 0)
FORWARD(int, PQgetisnull, (const PGresult *r, int row, int column), (r, row,
	column), 1)
FORWARD_VOID(PQclear, (PGresult *r), (r))
/* clang-format on */
