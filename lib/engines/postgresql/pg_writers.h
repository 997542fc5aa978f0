/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * Asynchronous writers: objects whose own synchronous_commit overrides the
 * server's, so that their commits do not wait for a standby's disk (P6-S1).
 */
#ifndef VOUCH_PG_WRITERS_H
#define VOUCH_PG_WRITERS_H

#include "engines/postgresql/pg_connect.h"

struct json_object;

/*
 * Queries with the columns of an inventory item: the writer, "", and one line
 * of SQL that fixes the writer. A comment at the end of that line names the
 * database, if the statement has to run in a particular one. The first query
 * lists roles, databases and subscriptions of the whole server. The second
 * lists the functions and procedures of one database.
 */
extern const char vouch__pg_shared_writers[];
extern const char vouch__pg_database_writers[];

/* The engine's writers_observe(). */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_writers_observe(const struct vouch_config *config,
			  struct vouch_deadline deadline,
			  struct json_object *fixes, struct vouch_error *error);

#endif
