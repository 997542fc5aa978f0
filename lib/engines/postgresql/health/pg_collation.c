/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * Collation versions. PostgreSQL takes collations from the system's libraries,
 * and an index keeps the order that they had when it was written. A standby has
 * the primary's indexes and its own machine's libraries. If these differ, a
 * search can miss rows, and a unique index can accept duplicates (P6-S3).
 *
 * The server reports a version for each collation, except for those that never
 * change (C, POSIX). The version is the library's, so one collation represents
 * all of that library.
 */
#include "engines/postgresql/client/client.h"
#include "engines/postgresql/health/health.h"

/* Until then a database's own collation has no version, and is always libc's.
 */
enum { LOCALE_PROVIDER_SINCE = 150000 };

#define LIBC                                                                   \
	"(SELECT v.version FROM pg_collation c,"                               \
	" LATERAL pg_collation_actual_version(c.oid) v(version)"               \
	" WHERE c.collprovider = 'c' AND v.version IS NOT NULL LIMIT 1)"
#define LIBC_OF_DATABASES                                                      \
	"(SELECT v.version FROM pg_database d,"                                \
	" LATERAL pg_database_collation_actual_version(d.oid) v(version)"      \
	" WHERE d.datlocprovider = 'c' AND v.version IS NOT NULL LIMIT 1)"
/* The root of all of ICU's rules. */
#define REST                                                                   \
	"(SELECT pg_collation_actual_version(c.oid) FROM pg_collation c"       \
	" WHERE c.collprovider = 'i' AND c.collname = 'und-x-icu'"             \
	" AND c.collnamespace = 'pg_catalog'::regnamespace), "                 \
	"(extract(epoch FROM pg_postmaster_start_time()) * 1000000)::bigint"

static const char question[] =
	"SELECT coalesce(" LIBC ", " LIBC_OF_DATABASES "), " REST;
static const char question_of_14[] = "SELECT " LIBC ", " REST;

/* Which libraries' rules is an index or a partition of this database made by?
 */
#define USED                                                                   \
	"(SELECT DISTINCT unnest(i.indcollation::oid[]) FROM pg_index i"       \
	" UNION SELECT unnest(p.partcollation::oid[])"                         \
	" FROM pg_partitioned_table p) AS u(oid)"                              \
	" JOIN pg_collation c ON c.oid = u.oid, pg_database d"                 \
	" WHERE d.datname = current_database()"
#define SUMMARY                                                                \
	"SELECT coalesce(bool_or(provider = 'c'), false),"                     \
	" coalesce(bool_or(provider = 'i'), false) FROM "

static const char use[] =
	SUMMARY "(SELECT CASE c.collprovider WHEN 'd' THEN d.datlocprovider"
		" ELSE c.collprovider END, CASE c.collprovider WHEN 'd'"
		" THEN pg_database_collation_actual_version(d.oid)"
		" ELSE pg_collation_actual_version(c.oid) END FROM " USED
		") AS s(provider, version) WHERE version IS NOT NULL";
static const char use_of_14[] = SUMMARY
	"(SELECT CASE c.collprovider WHEN 'd' THEN 'c'"
	" ELSE c.collprovider END, CASE c.collprovider WHEN 'd'"
	" THEN d.datcollate !~* '^(C|POSIX|C[.].*)$'"
	" ELSE pg_collation_actual_version(c.oid) IS NOT NULL END FROM " USED
	") AS s(provider, has_version) WHERE has_version";

enum vouch_error_code vouch__pg_text_order_observe(
	const struct vouch_config *config, const struct vouch_member *member,
	struct vouch_deadline deadline, struct vouch_text_order *order,
	struct vouch_error *error)
{
	const struct vouch_member *other =
		strcmp(member->name, config->node) == 0 ? NULL : member;
	VOUCH_PG_RESULT(result);
	VOUCH_PG_POOLED(connection, config, other);
	enum vouch_error_code code;

	memset(order, 0, sizeof(*order));
	VOUCH_TRY(vouch__pg_ask_member(config, other, deadline, &connection,
				       error));
	code = vouch__pg_select(connection,
				PQserverVersion(connection) <
						LOCALE_PROVIDER_SINCE
					? question_of_14
					: question,
				deadline, &result, error);
	if (code == VOUCH_OK &&
	    (!vouch__pg_value_text(result, 0, 0, order->libc,
				   sizeof(order->libc)) ||
	     !vouch__pg_value_text(result, 0, 1, order->icu,
				   sizeof(order->icu)) ||
	     !vouch__pg_value_u64(result, 0, 2, &order->run)))
		code = vouch__error_set(
			error, VOUCH_E_MALFORMED,
			"the server returned an invalid collation version");
	if (code != VOUCH_OK)
		memset(order, 0, sizeof(*order));
	return code;
}

/* Adds the database where it depends on a library whose rules differ. */
static enum vouch_error_code database_check(const struct vouch_config *config,
					    const char *name, int libc, int icu,
					    struct vouch_deadline deadline,
					    struct vouch_databases *found,
					    struct vouch_error *error)
{
	VOUCH_PG_CONNECTION(connection);
	VOUCH_PG_RESULT(result);

	VOUCH_TRY(vouch__pg_connect_preferably(config, name, deadline,
					       &connection, error));
	VOUCH_TRY(vouch__pg_select(
		connection,
		PQserverVersion(connection) < LOCALE_PROVIDER_SINCE ? use_of_14
								    : use,
		deadline, &result, error));
	if ((libc && vouch__pg_value_answer(result, 0, 0) == VOUCH_YES) ||
	    (icu && vouch__pg_value_answer(result, 0, 1) == VOUCH_YES)) {
		if (found->count < VOUCH_DATABASES_MAX)
			(void)snprintf(found->names[found->count],
				       VOUCH_NAME_SIZE, "%s", name);
		found->count++;
	}
	return VOUCH_OK;
}

enum vouch_error_code vouch__pg_text_order_users(
	const struct vouch_config *config, const struct vouch_text_order *a,
	const struct vouch_text_order *b, struct vouch_deadline deadline,
	struct vouch_databases *found, struct vouch_error *error)
{
	int libc = vouch__text_order_differs(a->libc, b->libc);
	int icu = vouch__text_order_differs(a->icu, b->icu);
	VOUCH_PG_RESULT(result);

	memset(found, 0, sizeof(*found));
	if (!libc && !icu)
		return VOUCH_OK;
	VOUCH_TRY(vouch__pg_ask(config, NULL,
				"SELECT datname FROM pg_database WHERE "
				"datallowconn ORDER BY datname",
				deadline, &result, error));
	for (int i = 0; i < PQntuples(result); i++)
		VOUCH_TRY(database_check(config, PQgetvalue(result, i, 0), libc,
					 icu, deadline, found, error));
	return VOUCH_OK;
}
