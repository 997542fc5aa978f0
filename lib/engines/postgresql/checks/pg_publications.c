/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file finds the publications that would send vouch's records to a
 * subscriber. It avoids the view pg_publication_tables, which opens the users'
 * tables. */
#include "engines/postgresql/checks/checks.h"
#include "engines/postgresql/client/client.h"

enum { SCHEMAS_SINCE = 150000 };

/* clang-format off */
#define HOME "(SELECT oid FROM pg_namespace WHERE nspname = 'pg_vouch')"
/*
 * `has_schema` is true if the publication p lists vouch's schema. `targets`
 * can replace ALL TABLES. From PostgreSQL 19 on, the tables that are listed for
 * ALL TABLES are its exceptions, and no fix is offered that would lose them.
 */
#define QUESTION(has_schema, targets) \
	"WITH schemas AS (SELECT oid, nspname FROM pg_namespace WHERE nspname !~" \
	"  '^(pg_|information_schema$|vouch_until_)' AND oid NOT IN " HOME ")" \
	" SELECT string_agg(pubname, ', ') OVER (), CASE" \
	" WHEN " has_schema " THEN" \
	"  format('ALTER PUBLICATION %I DROP TABLES IN SCHEMA pg_vouch;', pubname)" \
	" WHEN NOT puballtables THEN format('ALTER PUBLICATION %I DROP TABLE %s;'," \
	"  pubname, array_to_string(own, ', '))" \
	" WHEN listed = 0 AND NOT to_jsonb(p) @> '{\"puballsequences\": true}' THEN" \
	"  format('BEGIN; DROP PUBLICATION %1$I; CREATE PUBLICATION %1$I%s" \
	" WITH (publish = %L%s%s); COMMIT;', pubname, (" targets ")," \
	"  concat_ws(', ', CASE WHEN pubinsert THEN 'insert' END," \
	"   CASE WHEN pubupdate THEN 'update' END," \
	"   CASE WHEN pubdelete THEN 'delete' END," \
	"   CASE WHEN pubtruncate THEN 'truncate' END)," \
	"  CASE WHEN pubviaroot THEN ', publish_via_partition_root' END," \
	"  CASE WHEN to_jsonb(p)->>'pubgencols' = 's'" \
	"   THEN ', publish_generated_columns = stored' END) END" \
	" FROM pg_publication p, LATERAL (SELECT count(*) AS listed," \
	"  array_agg(prrelid::regclass)" \
	"   FILTER (WHERE relnamespace IN " HOME ") AS own" \
	"  FROM pg_publication_rel JOIN pg_class c ON c.oid = prrelid" \
	"  WHERE prpubid = p.oid) r" \
	" WHERE CASE WHEN puballtables THEN own[3] IS NULL" \
	"  ELSE own IS NOT NULL OR " has_schema " END ORDER BY pubname LIMIT 1"

static const char with_schemas[] = QUESTION(
	"EXISTS (SELECT FROM pg_publication_namespace WHERE pnpubid = p.oid"
	" AND pnnspid IN " HOME ")",
	"SELECT ' FOR TABLES IN SCHEMA ' ||"
	" string_agg(quote_ident(nspname), ', ' ORDER BY nspname) FROM schemas");
static const char with_tables[] = QUESTION(
	"false",
	"SELECT ' FOR TABLE ' || string_agg(c.oid::regclass::text, ', ')"
	" FROM pg_class c JOIN schemas n ON n.oid = relnamespace"
	" WHERE relkind IN ('r', 'p') AND relpersistence = 'p'"
	" AND NOT relispartition");
/* clang-format on */

enum vouch_error_code vouch__pg_publications_observe(
	const struct vouch_config *config, struct vouch_deadline deadline,
	struct vouch_publications *found, struct vouch_error *error)
{
	VOUCH_PG_POOLED(connection, config, NULL);
	VOUCH_PG_RESULT(result);

	memset(found, 0, sizeof(*found));
	VOUCH_TRY(vouch__pg_ask_local(config, deadline, &connection, NULL,
				      error));
	if (strcmp(PQdb(connection), config->database) != 0)
		return VOUCH_OK;
	VOUCH_TRY(vouch__pg_select(connection,
				   PQserverVersion(connection) < SCHEMAS_SINCE
					   ? with_tables
					   : with_schemas,
				   deadline, &result, error));
	if (PQntuples(result) == 0)
		return VOUCH_OK;
	VOUCH_PRINT(found->names, "%.130s",
		    VOUCH_HARMLESS(PQgetvalue(result, 0, 0)));
	if (!vouch__pg_value_text(result, 0, 1, found->fix, sizeof(found->fix)))
		found->fix[0] = '\0';
	return VOUCH_OK;
}
