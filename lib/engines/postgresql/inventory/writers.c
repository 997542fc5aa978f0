/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * Asynchronous writers: objects whose own synchronous_commit overrides the
 * server's, so that their commits do not wait for a standby's disk (P6-S1).
 * An item's detail is one line of SQL that fixes the writer. A comment at its
 * end names the database, if the statement has to run in a particular one.
 */
#include "engines/postgresql/inventory/collectors.h"

/* clang-format off */
#define IS_WEAK(value) \
	"lower(" value ") NOT IN ('on', 'remote_apply', 'true', 'yes', '1')"
/* For an element of setconfig or proconfig. */
#define SETS_WEAK \
	"lower(split_part(entry, '=', 1)) = 'synchronous_commit'" \
	" AND " IS_WEAK("split_part(entry, '=', 2)")
/* A line break in a name must not end the SQL comment that has the name. */
#define ONE_LINE(text) "regexp_replace(" text ", '[[:cntrl:]]', '?', 'g')"
#define IN_DATABASE(name) "' in database ' || " ONE_LINE("quote_ident(" name ")")

static const char shared[] =
	"SELECT CASE WHEN setrole <> 0"
	"  THEN 'role ' || quote_ident(rolname)"
	"   || coalesce(" IN_DATABASE("datname") ", '')"
	"  ELSE coalesce('database ' || quote_ident(datname), 'every role') END,"
	" '', 'ALTER ' || CASE WHEN setrole <> 0"
	"  THEN 'ROLE ' || quote_ident(rolname)"
	"   || coalesce(' IN DATABASE ' || quote_ident(datname), '')"
	"  ELSE coalesce('DATABASE ' || quote_ident(datname), 'ROLE ALL') END"
	"  || ' RESET synchronous_commit;'"
	" FROM pg_db_role_setting CROSS JOIN unnest(setconfig) entry"
	" LEFT JOIN pg_database d ON d.oid = setdatabase"
	" LEFT JOIN pg_roles r ON r.oid = setrole WHERE " SETS_WEAK
	" UNION ALL SELECT"
	" 'subscription ' || quote_ident(subname) || " IN_DATABASE("datname") ","
	" '', format('ALTER SUBSCRIPTION %I SET (synchronous_commit = on); --',"
	"  subname) || " IN_DATABASE("datname")
	" FROM pg_subscription JOIN pg_database d ON d.oid = subdbid"
	" WHERE " IS_WEAK("subsynccommit") " ORDER BY 1";

/* Matches SET and set_config() with a literal value, also within a string. */
#define BODY_SETS_WEAK \
	"strpos(lower(prosrc), 'synchronous_commit') > 0 AND prosrc ~*" \
	" $$(\\mset\\s+((local|session)\\s+)?\"?synchronous_commit\"?\\s*(=|to)" \
	"|\\mset_config\\s*\\(\\s*'+synchronous_commit'+\\s*,)" \
	"\\s*['\"]*(off|local|remote_write|false|no|0)\\M$$"

/* No statement fixes a body, so that detail is only a comment. A function in a
 * temporary schema is a session's own choice, and ends with the session. */
static const char functions[] =
	"SELECT CASE prokind WHEN 'p' THEN 'procedure ' ELSE 'function ' END"
	"  || signature || place, '',"
	" concat_ws(' ', CASE WHEN by_clause THEN"
	"  format('ALTER ROUTINE %s RESET synchronous_commit;', signature) END,"
	"  '--' || CASE WHEN by_body THEN ' Remove the change of"
	" synchronous_commit from the body of ' || " ONE_LINE("signature")
	"  ELSE '' END || place)"
	" FROM (SELECT prokind, oid::regprocedure::text AS signature,"
	"  " IN_DATABASE("current_database()") " AS place,"
	"  EXISTS (SELECT FROM unnest(proconfig) entry WHERE " SETS_WEAK ")"
	"  AS by_clause, " BODY_SETS_WEAK " AS by_body FROM pg_proc"
	"  WHERE oid >= 16384 AND NOT pg_is_other_temp_schema(pronamespace)) p"
	" WHERE by_clause OR by_body ORDER BY 1";
/* clang-format on */

enum vouch_error_code vouch__list_writers(struct vouch_collection *collection)
{
	enum vouch_error_code code = VOUCH_OK;

	/* The first database lists what all databases share. */
	if (!collection->inventory->is_listed[VOUCH_ITEM_ASYNC_WRITER])
		code = vouch__list_rows(collection, VOUCH_ITEM_ASYNC_WRITER,
					shared);
	if (code == VOUCH_OK)
		code = vouch__list_rows(collection, VOUCH_ITEM_ASYNC_WRITER,
					functions);
	return code;
}
