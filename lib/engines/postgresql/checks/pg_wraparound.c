/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file queries a primary for its oldest IDs, and for their users. */
#include "engines/postgresql/checks/wraparound.h"

#include "engines/postgresql/client/client.h"
#include "engines/postgresql/replication/replication.h"
#include "engines/postgresql/wal/wal.h"

/* PostgreSQL stops three million IDs before the wraparound. */
enum { STOP_AGE = INT32_MAX - 3000000 };
enum column { KIND, AGE, ID, PREPARED_S, NAME, DATABASE };

/* clang-format off */
/* A name from a database with another encoding may be no valid text here. */
#define BYTES(text) \
	"encode(replace(" text "::text, '\\', '\\\\')::bytea, 'hex')"
#define IS_MEMBERS \
	"(active AND slot_type = 'physical'" \
	" AND slot_name ~ '^" VOUCH_PG_SLOT_PREFIX "')"

/* The first column is an enum vouch_pg_oldest_kind. VACUUM ignores a database
 * whose DROP was interrupted, and the snapshot of another VACUUM. */
static const char question[] =
	"WITH d AS (SELECT * FROM pg_database WHERE datconnlimit <> -2),"
	" l AS (SELECT * FROM pg_lock_status() WHERE pid IS NULL),"
	" s AS (SELECT * FROM pg_replication_slots),"
	" p AS (SELECT age(transaction), transaction::text::bigint AS id,"
	"  extract(epoch FROM now() - prepared)::bigint, gid, database"
	"  FROM pg_prepared_xacts),"
	" a AS (SELECT a.*, datname FROM pg_stat_get_activity(NULL) a"
	"  LEFT JOIN d ON d.oid = datid WHERE pid <> pg_backend_pid() AND pid"
	"  NOT IN (SELECT pid FROM pg_stat_get_progress_info('VACUUM')))"
	" SELECT DISTINCT ON (kind) kind, age, id, seconds, "
	BYTES("name") ", " BYTES("database") " FROM ("
	"SELECT 0, age(datfrozenxid), 0, 0, '', datname FROM d"
	" UNION ALL SELECT 1, mxid_age(datminmxid), 0, 0, '', datname FROM d"
	" UNION ALL SELECT 2, * FROM p"
	" UNION ALL SELECT 3, age(backend_xid), pid, 0, '', datname FROM a"
	" UNION ALL SELECT 4, greatest(age(xmin), age(catalog_xmin)), 0, 0,"
	"  slot_name::text, database FROM s WHERE NOT " IS_MEMBERS
	" UNION ALL SELECT CASE WHEN datid IS NULL THEN 8 ELSE 5 END,"
	"  age(backend_xmin), pid, 0, application_name, datname FROM a"
	" UNION ALL SELECT 6, age(xmin), 0, 0, slot_name::text, ''"
	"  FROM s WHERE " IS_MEMBERS
	" UNION ALL SELECT 7, age(catalog_xmin), 0, 0, slot_name::text, ''"
	"  FROM s WHERE " IS_MEMBERS
	" UNION ALL SELECT 9, * FROM p WHERE id IN"
	"  (SELECT x.transactionid::text::bigint FROM l x"
	"  JOIN l r USING (virtualtransaction) WHERE r.locktype = 'relation'"
	"  AND r.mode !~ '^(AccessShare|Row)')"
	") o(kind, age, id, seconds, name, database) WHERE age >= 0"
	" ORDER BY kind, age DESC, 6, 5";
/* clang-format on */

static int bytes_read(const PGresult *result, int row, int column, char *text,
		      size_t size)
{
	const char *hex = PQgetvalue(result, row, column);
	const size_t length = strlen(hex) / 2;

	if (length >= size)
		return 0;
	text[length] = '\0';
	return vouch__pg_bytes_parse(hex, (uint8_t *)text, length);
}

static void row_read(const PGresult *result, int row,
		     struct vouch_pg_oldest *oldest)
{
	oldest->exists = vouch__pg_value_u32(result, row, AGE, &oldest->age) &&
			 vouch__pg_value_u32(result, row, ID, &oldest->id) &&
			 bytes_read(result, row, NAME, oldest->name,
				    sizeof(oldest->name)) &&
			 bytes_read(result, row, DATABASE, oldest->database,
				    sizeof(oldest->database));
	/* It stays 0 if the clock was set back. */
	(void)vouch__pg_value_u32(result, row, PREPARED_S, &oldest->prepared_s);
}

/* Replaces the name of a slot with the name of its member. A node of the other
 * site is no member here. */
static void member_name(const struct vouch_config *config,
			struct vouch_pg_oldest *oldest)
{
	char slot[VOUCH_NAME_SIZE];

	VOUCH_EACH (member, config->members, config->member_count) {
		vouch__pg_slot_name(config, member->name, slot);
		if (strcmp(slot, oldest->name) == 0) {
			VOUCH_COPY(oldest->name, member->name);
			return;
		}
	}
}

void vouch__pg_wraparound_observe(const struct vouch_config *config,
				  const struct vouch_member *primary,
				  struct vouch_deadline deadline,
				  struct vouch_pg_wraparound *wraparound)
{
	VOUCH_PG_RESULT(result);
	uint32_t kind;

	memset(wraparound, 0, sizeof(*wraparound));
	deadline = vouch__deadline_within(deadline, config->probe_timeout_ms);
	if (vouch__pg_ask(config, primary, question, deadline, &result,
			  VOUCH_IGNORED) != VOUCH_OK)
		return;
	for (int row = 0; row < PQntuples(result); row++)
		if (vouch__pg_value_u32(result, row, KIND, &kind) &&
		    kind < VOUCH_PG_OLDEST_KINDS)
			row_read(result, row, &wraparound->oldest[kind]);
	member_name(config, &wraparound->oldest[VOUCH_PG_MEMBER_QUERY]);
	member_name(config, &wraparound->oldest[VOUCH_PG_MEMBER_SLOT]);
}

int64_t vouch__pg_ids_left(const struct vouch_pg_wraparound *wraparound,
			   enum vouch_pg_oldest_kind kind)
{
	const uint32_t age = wraparound->oldest[kind].age;

	if (!wraparound->primary)
		return -1;
	return age < STOP_AGE ? STOP_AGE - age : 0;
}
