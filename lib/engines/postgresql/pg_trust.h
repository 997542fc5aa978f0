/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * Keeps the code of database users out of vouch's sessions. CONTRIBUTING.md has
 * the rule, and says which statement needs which of these functions.
 */
#ifndef VOUCH_PG_TRUST_H
#define VOUCH_PG_TRUST_H

#include "engines/postgresql/pg_connect.h"

/* Succeeds if vouch.epoch, vouch.contract and vouch.admission are the tables
 * that vouch created. The owner of the database can create views with these
 * names whenever the schema is absent. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_tables_check(PGconn *connection, struct vouch_deadline deadline,
		       struct vouch_error *error);

/* In a query: the OID of the function vouch.NAME(), or NULL unless superusers
 * own both the function and the schema. */
#define VOUCH_PG_OWN_FUNCTION(name)                                            \
	"(SELECT p.oid FROM pg_proc p, pg_namespace n, pg_roles r"             \
	" WHERE n.oid = p.pronamespace AND r.oid = p.proowner"                 \
	" AND n.nspname = 'vouch' AND n.nspowner = 10 AND r.rolsuper"          \
	" AND p.pronargs = 0 AND p.proname = '" name "')"

/*
 * Runs `sql` in a superuser's session without firing event triggers. Other
 * sessions never see a trigger disabled, since everything is one transaction.
 * sqlstate may be NULL.
 */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_ddl(PGconn *connection, const char *sql,
	      struct vouch_deadline deadline,
	      char sqlstate[VOUCH_PG_STATE_SIZE], struct vouch_error *error);

#endif
