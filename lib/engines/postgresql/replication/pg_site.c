/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "engines/postgresql/client/client.h"
#include "engines/postgresql/rejoin/rejoin.h"
#include "engines/postgresql/replication/replication.h"
#include "engines/postgresql/server/settings.h"

/* clang-format off */
#define SLOT "'" VOUCH_PG_SITE_SLOT "'"
#define REPLAYED "CASE WHEN pg_is_in_recovery()" \
	" THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_flush_lsn() END"

static const char state_question[] =
	"SELECT NOT pg_is_in_recovery(),"
	" pg_wal_lsn_diff(greatest(pg_last_wal_receive_lsn(), " REPLAYED "), '0/0'),"
	" pg_wal_lsn_diff(" REPLAYED ", '0/0'),"
	" (extract(epoch FROM clock_timestamp()) * 1000)::bigint,"
	" (extract(epoch FROM pg_postmaster_start_time()) * 1000)::bigint";

/* The statements that are due, or null. They wait for no standby. */
static const char open_question[] =
	"SELECT format('SET LOCAL synchronous_commit = local;"
	" DROP ROUTINE IF EXISTS pg_vouch.site_notice();"
	" CREATE FUNCTION pg_vouch.site_notice() RETURNS text"
	" LANGUAGE sql SECURITY DEFINER SET search_path = pg_catalog"
	" RETURN pg_read_file(%L, 0, 16000, true);"
	" REVOKE ALL ON FUNCTION pg_vouch.site_notice() FROM PUBLIC;"
	" GRANT EXECUTE ON FUNCTION pg_vouch.site_notice(), "
	VOUCH_PG_REWIND_FUNCTIONS " TO %I',"
	" $2::text, $1::text)"
	" WHERE has_function_privilege($1::name,"
	VOUCH_PG_OWN_FUNCTION("site_notice") ", 'EXECUTE') IS NOT TRUE"
	" AND EXISTS (SELECT FROM pg_namespace WHERE nspname = 'pg_vouch'"
	"  AND nspowner <> 10) IS FALSE";
static const char notice_is_ours[] =
	"SELECT " VOUCH_PG_OWN_FUNCTION("site_notice") " IS NOT NULL";

static const char drop_sql[] =
	"SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots"
	" WHERE NOT active AND (slot_name = " SLOT " AND wal_status = 'lost'"
	" OR slot_name = ANY ($1::name[])"
	" AND (" REPLAYED " - restart_lsn < 268435456) IS NOT TRUE)";
static const char create_sql[] =
	"SELECT pg_create_physical_replication_slot(" SLOT ", true) WHERE NOT"
	" EXISTS (SELECT FROM pg_replication_slots WHERE slot_name = " SLOT ")";
/* The comparison of two nodes' WAL reads what precedes that position
 * (pg_wal_compare.c). */
static const char advance_sql[] =
	"SELECT pg_replication_slot_advance(slot_name, t.lsn)"
	" FROM pg_replication_slots, least('0/0'::pg_lsn +"
	" greatest($1::numeric - 33554432, 0), " REPLAYED ") t(lsn)"
	" WHERE slot_name = " SLOT " AND restart_lsn < t.lsn";
static const char forget_sql[] =
	"SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots"
	" WHERE NOT active AND slot_name = ANY ($1::name[] || " SLOT "::name)";
/* clang-format on */

static void notice_read(PGconn *connection, struct vouch_deadline deadline,
			struct vouch_pg_site_answer *answer)
{
	VOUCH_PG_RESULT(result);

	if (vouch__pg_select_answer(connection, notice_is_ours, deadline,
				    VOUCH_IGNORED) == VOUCH_YES &&
	    vouch__pg_select(connection, "SELECT pg_vouch.site_notice()",
			     deadline, &result, VOUCH_IGNORED) == VOUCH_OK)
		(void)vouch__pg_value_text(result, 0, 0, answer->notice,
					   sizeof(answer->notice));
}

enum vouch_error_code vouch__pg_site_ask(const struct vouch_config *config,
					 const struct vouch_member *member,
					 struct vouch_deadline deadline,
					 struct vouch_pg_site_answer *answer,
					 struct vouch_error *error)
{
	VOUCH_PG_POOLED(connection, config, member);
	VOUCH_PG_RESULT(result);

	memset(answer, 0, sizeof(*answer));
	VOUCH_TRY(vouch__pg_connect_site(config, member, deadline, &connection,
					 &answer->is_silent, error));
	/* Read the notice first: it must not be newer than the clock reading
	 * that gives its age. */
	notice_read(connection, deadline, answer);
	VOUCH_TRY(vouch__pg_select(connection, state_question, deadline,
				   &result, error));
	answer->is_writable = vouch__pg_value_answer(result, 0, 0) != VOUCH_NO;
	(void)vouch__pg_value_u64(result, 0, 1, &answer->position);
	(void)vouch__pg_value_u64(result, 0, 2, &answer->replayed);
	(void)vouch__pg_value_u64(result, 0, 3, &answer->now_ms);
	(void)vouch__pg_value_u64(result, 0, 4, &answer->started_ms);
	return VOUCH_OK;
}

enum vouch_error_code vouch__pg_site_open(const struct vouch_config *config,
					  const char *notice_path,
					  struct vouch_deadline deadline,
					  struct vouch_error *error)
{
	const char *const values[] = { config->repl_user, notice_path };
	VOUCH_PG_POOLED(connection, config, NULL);
	VOUCH_PG_RESULT(result);

	VOUCH_TRY(vouch__pg_ask_local(config, deadline, &connection, NULL,
				      error));
	VOUCH_TRY(vouch__pg_query(connection, open_question, values, 2,
				  deadline, &result, NULL, error));
	if (PQntuples(result) == 1)
		return vouch__pg_ddl(connection, PQgetvalue(result, 0, 0),
				     deadline, NULL, error);
	return VOUCH_OK;
}

/* One statement about the slots of these nodes, $1. */
static enum vouch_error_code
slots_change(const struct vouch_config *config, PGconn *connection,
	     const char *sql, const struct vouch_member *nodes, uint32_t count,
	     struct vouch_deadline deadline, struct vouch_error *error)
{
	char names[VOUCH_NODES_MAX][VOUCH_NAME_SIZE];
	const char *texts[VOUCH_NODES_MAX], *values[1];
	VOUCH_OWNED_TEXT(array) = NULL;

	for (uint32_t i = 0; i < count; i++) {
		vouch__pg_slot_name(config, nodes[i].name, names[i]);
		texts[i] = names[i];
	}
	values[0] = array = vouch__pg_array(texts, count);
	return array ? vouch__pg_execute(connection, sql, values, 1, deadline,
					 error)
		     : VOUCH_NO_MEMORY(error);
}

enum vouch_error_code
vouch__pg_site_keep(const struct vouch_config *config, uint64_t from,
		    const struct vouch_member *nodes, uint32_t count,
		    struct vouch_deadline deadline, struct vouch_error *error)
{
	char number[24];
	const char *const values[] = { number };
	VOUCH_PG_POOLED(connection, config, NULL);

	VOUCH_TRY(vouch__pg_ask_local(config, deadline, &connection, NULL,
				      error));
	VOUCH_PRINT(number, "%" PRIu64, from);
	VOUCH_TRY(slots_change(config, connection, drop_sql, nodes, count,
			       deadline, error));
	VOUCH_TRY(vouch__pg_command(connection, create_sql, deadline, error));
	return vouch__pg_execute(connection, advance_sql, values, 1, deadline,
				 error);
}

enum vouch_error_code vouch__pg_site_forget(const struct vouch_config *config,
					    const struct vouch_member *nodes,
					    uint32_t count,
					    struct vouch_deadline deadline,
					    struct vouch_error *error)
{
	VOUCH_PG_POOLED(connection, config, NULL);

	VOUCH_TRY(vouch__pg_ask_local(config, deadline, &connection, NULL,
				      error));
	return slots_change(config, connection, forget_sql, nodes, count,
			    deadline, error);
}
