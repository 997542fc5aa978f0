/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file writes the epoch's row, its contract and its primary's admission
 * in one transaction. The commit is local: nobody could acknowledge it
 * before standbys follow the new primary, and whoever has the row has all
 * WAL before it.
 */
#include "common/json.h"
#include "common/log_line.h"
#include "engines/postgresql/admin/reload.h"
#include "engines/postgresql/checks/drift.h"
#include "engines/postgresql/client/client.h"
#include "engines/postgresql/datadir/datadir.h"
#include "engines/postgresql/module/module.h"
#include "engines/postgresql/promotion/schema.h"
#include "engines/postgresql/server/restart.h"
#include "engines/postgresql/server/settings.h"

enum { DELETE_EVERY = 32, DELETE_MS = 1000 };

/* The replication role skips login triggers (pg_connect.c). */
static enum vouch_error_code triggers_pass(const struct vouch_config *config,
					   PGconn *connection,
					   struct vouch_deadline deadline,
					   struct vouch_error *error)
{
	VOUCH_OWNED_TEXT(role) = PQescapeIdentifier(
		connection, config->repl_user, strlen(config->repl_user));
	char sql[256];

	if (role == NULL)
		return VOUCH_NO_MEMORY(error);
	VOUCH_TRY(VOUCH_BUILD(sql, error,
			      "GRANT SET ON PARAMETER event_triggers TO %s",
			      role));
	return vouch__pg_command(connection, sql, deadline, error);
}

/* Runs after the epoch is committed, so that no failure here can prevent it.
 * Without these privileges the other members cannot query this server, and
 * report that. */
static void others_let_in(const struct vouch_config *config, PGconn *connection,
			  int to_records, struct vouch_deadline deadline)
{
	const int have_triggers = PQserverVersion(connection) >= 170000;
	struct vouch_error error = { 0 };
	enum vouch_error_code code;

	if (!to_records && !have_triggers)
		return;
	code = vouch__pg_write_begin(connection, deadline, &error);
	if (code == VOUCH_OK && to_records)
		code = vouch__pg_tables_grant(config, connection, deadline,
					      &error);
	if (code == VOUCH_OK && have_triggers)
		code = triggers_pass(config, connection, deadline, &error);
	if (code == VOUCH_OK)
		code = vouch__pg_command(connection, "COMMIT", deadline,
					 &error);
	if (code != VOUCH_OK)
		vouch__log(LOG_WARNING,
			   "could not grant role %s access to "
			   "vouch's tables: %s",
			   config->repl_user, error.text);
	else if (to_records)
		(void)vouch__pg_reload_offer(config, connection, deadline);
	if (code == VOUCH_OK && to_records)
		vouch__pg_commits_offer(config, connection, deadline);
}

/* How much of the schema is there: nothing, all of it ours, or else. */
enum schema { SCHEMA_NONE, SCHEMA_OURS, SCHEMA_OTHER };

static enum vouch_error_code schema_check(PGconn *connection,
					  struct vouch_deadline deadline,
					  enum schema *is,
					  struct vouch_error *error)
{
	VOUCH_PG_RESULT(result);
	uint64_t schemas = 0, tables = 0, format = 0;
	enum vouch_error_code code = vouch__pg_select(
		connection,
		"SELECT (SELECT count(*) FROM pg_namespace"
		" WHERE nspname = 'pg_vouch'),"
		" (SELECT count(*) FROM pg_class c, pg_namespace n"
		" WHERE " VOUCH_PG_IS_OWN_TABLE
		" AND c.relname IN ('epoch', 'contract', 'admission')),"
		" (SELECT substring(obj_description(oid, 'pg_namespace')"
		" FROM '^format ([0-9]{1,9})') FROM pg_namespace"
		" WHERE nspname = 'pg_vouch')",
		deadline, &result, error);

	*is = SCHEMA_OTHER;
	if (code == VOUCH_OK && vouch__pg_value_u64(result, 0, 0, &schemas) &&
	    vouch__pg_value_u64(result, 0, 1, &tables))
		*is = schemas == 0  ? SCHEMA_NONE
		      : tables == 3 ? SCHEMA_OURS
				    : SCHEMA_OTHER;
	/* Nobody damaged it: a newer release made it (pg_records.c). */
	if (code == VOUCH_OK && vouch__pg_value_u64(result, 0, 2, &format) &&
	    format > VOUCH_RECORD_FORMAT)
		code = vouch__error_set(error, VOUCH_E_MALFORMED,
					"the schema pg_vouch was created by a "
					"newer release; " VOUCH_FORMAT_UPGRADE);
	return code;
}

/* *is_new: nobody may read the tables yet. After damage, the records begin with
 * this epoch. */
static enum vouch_error_code
schema_ensure(const struct vouch_config *config, PGconn *connection,
	      enum vouch_epoch_why why, struct vouch_deadline deadline,
	      int *is_new, struct vouch_error *error)
{
	enum schema is;

	VOUCH_TRY(schema_check(connection, deadline, &is, error));
	if (why == VOUCH_EPOCH_ADOPTED && is == SCHEMA_OTHER)
		return vouch__error_set(error, VOUCH_E_CONFLICT,
					"a schema \"pg_vouch\" already exists, "
					"and vouch did not create it. Rename "
					"or drop the schema");
	if (is == SCHEMA_OURS && why != VOUCH_EPOCH_AGAIN)
		return vouch__pg_tables_open(config, connection, deadline,
					     is_new, error);
	if (is == SCHEMA_NONE && why == VOUCH_EPOCH_PROMOTED &&
	    vouch__pg_tables_open(config, connection, deadline, is_new,
				  VOUCH_IGNORED) == VOUCH_OK)
		return VOUCH_OK;
	*is_new = 1;
	return vouch__pg_tables_replace(connection, deadline, error);
}

/* *same: exactly this epoch was written before, by this request. */
static enum vouch_error_code precedence_check(PGconn *connection,
					      const char *const *values,
					      struct vouch_deadline deadline,
					      int *same,
					      struct vouch_error *error)
{
	VOUCH_PG_RESULT(result);
	enum vouch_answer newer, identical;

	*same = 0;
	VOUCH_TRY(vouch__pg_query(
		connection,
		"SELECT EXISTS (SELECT FROM pg_vouch.epoch WHERE epoch >= "
		"$1::bigint),"
		" EXISTS (SELECT FROM pg_vouch.epoch WHERE epoch = $1::bigint"
		" AND holder = $2 AND incarnation = $3"
		" AND timeline = $4::bigint AND start_lsn = $5::pg_lsn"
		" AND request_id = $6)"
		" AND NOT EXISTS (SELECT FROM pg_vouch.epoch"
		" WHERE epoch > $1::bigint)",
		values, 6, deadline, &result, NULL, error));
	newer = vouch__pg_value_answer(result, 0, 0);
	identical = vouch__pg_value_answer(result, 0, 1);
	*same = identical == VOUCH_YES;
	if (!*same && newer != VOUCH_NO)
		return vouch__error_set(error, VOUCH_E_CONFLICT,
					"epoch %s or a later epoch is already "
					"recorded",
					values[0]);
	return VOUCH_OK;
}

/* Executes the statement. With a `script`, it is only appended there. */
static enum vouch_error_code row_insert(PGconn *connection, FILE *script,
					const char *sql,
					const char *const *values, int count,
					struct vouch_deadline deadline,
					struct vouch_error *error)
{
	VOUCH_OWNED_TEXT(execute) = NULL;

	if (!script)
		return vouch__pg_execute(connection, sql, values, count,
					 deadline, error);
	execute = vouch__pg_execute_text(connection, values, count);
	if (!execute)
		return VOUCH_NO_MEMORY(error);
	fprintf(script, "PREPARE one AS %s; %s; DEALLOCATE one; ", sql,
		execute);
	return VOUCH_OK;
}

static enum vouch_error_code epoch_insert(PGconn *connection, FILE *script,
					  const struct vouch_epoch *epoch,
					  const char *members,
					  struct vouch_deadline deadline,
					  struct vouch_error *error)
{
	char number[24], timeline[16], lsn[24], k[16];
	const char *values[] = { number,   epoch->holder, epoch->incarnation,
				 timeline, lsn,		  epoch->request_id };
	const char *contract[] = {
		number,
		epoch->pinned == VOUCH_YES  ? "t"
		: epoch->pinned == VOUCH_NO ? "f"
					    : NULL,
		epoch->method == VOUCH_METHOD_FIRST ? "FIRST" : "ANY",
		k,
		members,
	};
	int same;

	VOUCH_PRINT(number, "%llu", (unsigned long long)epoch->epoch);
	VOUCH_PRINT(timeline, "%u", epoch->timeline);
	VOUCH_PRINT(lsn, "%X/%X", VOUCH_LSN(epoch->start_lsn));
	VOUCH_PRINT(k, "%d", epoch->k);
	VOUCH_TRY(precedence_check(connection, values, deadline, &same, error));
	if (same)
		return VOUCH_OK;
	VOUCH_TRY(row_insert(
		connection, script,
		"INSERT INTO pg_vouch.epoch"
		" (epoch, holder, incarnation, timeline, start_lsn, request_id)"
		" VALUES ($1::bigint, $2, $3, $4::bigint, $5::pg_lsn, $6)",
		values, 6, deadline, error));
	VOUCH_TRY(row_insert(connection, script,
			     "INSERT INTO pg_vouch.contract"
			     " (epoch, phase, pinned, method, k, members)"
			     " VALUES ($1::bigint, 'in-force', $2::boolean, $3,"
			     " $4::int, $5::text[])",
			     contract, 5, deadline, error));
	return row_insert(connection, script,
			  "INSERT INTO pg_vouch.admission"
			  " (epoch, node, incarnation, barrier)"
			  " VALUES ($1::bigint, $2, $3, pg_current_wal_lsn())",
			  values, 3, deadline, error);
}

/* VOUCH_E_LIMIT means that no transaction ID is left. */
static enum vouch_error_code xid_assign(PGconn *connection,
					struct vouch_deadline deadline,
					struct vouch_error *error)
{
	char state[VOUCH_PG_STATE_SIZE];
	VOUCH_PG_RESULT(result);
	const enum vouch_error_code code =
		vouch__pg_query(connection, "SELECT pg_current_xact_id()", NULL,
				0, deadline, &result, state, error);

	return code != VOUCH_OK && strcmp(state, "54000") == 0 ? VOUCH_E_LIMIT
							       : code;
}

static enum vouch_error_code
rows_write(const struct vouch_config *config, PGconn *connection,
	   const struct vouch_epoch *epoch, const char *members,
	   enum vouch_epoch_why why, struct vouch_deadline deadline,
	   int *is_new, struct vouch_error *error)
{
	VOUCH_TRY(vouch__pg_write_begin(connection, deadline, error));
	VOUCH_TRY(xid_assign(connection, deadline, error));
	VOUCH_TRY(schema_ensure(config, connection, why, deadline, is_new,
				error));
	VOUCH_TRY(vouch__pg_command(connection,
				    "LOCK TABLE pg_vouch.epoch IN SHARE ROW "
				    "EXCLUSIVE MODE",
				    deadline, error));
	VOUCH_TRY(epoch_insert(connection, NULL, epoch, members, deadline,
			       error));
	if (why == VOUCH_EPOCH_ADOPTED)
		VOUCH_TRY(vouch__pg_tables_grant(config, connection, deadline,
						 error));
	VOUCH_TRY(vouch__pg_tables_close(config, connection, deadline, error));
	return vouch__pg_command(connection, "COMMIT", deadline, error);
}

/* Returns true if the epoch's rows are complete, so that only privileges can be
 * missing. Rows that cannot be read count as incomplete. */
static int stands_whole(PGconn *connection, const struct vouch_epoch *epoch,
			struct vouch_deadline deadline)
{
	char number[24], timeline[16];
	const char *const values[] = { number, epoch->holder,
				       epoch->incarnation, timeline };
	VOUCH_PG_RESULT(result);

	VOUCH_PRINT(number, "%llu", (unsigned long long)epoch->epoch);
	VOUCH_PRINT(timeline, "%u", epoch->timeline);
	if (vouch__pg_query(
		    connection,
		    "SELECT (SELECT epoch = $1::bigint AND holder = $2"
		    "  AND incarnation = $3 AND timeline = $4::bigint"
		    "  FROM pg_vouch.epoch ORDER BY epoch DESC LIMIT 1)"
		    " AND EXISTS (SELECT FROM pg_vouch.contract"
		    "  WHERE epoch = $1::bigint AND phase = 'in-force')"
		    " AND (SELECT incarnation = $3 FROM pg_vouch.admission"
		    "  WHERE node = $2 ORDER BY serial DESC LIMIT 1)",
		    values, 4, deadline, &result, NULL,
		    VOUCH_IGNORED) != VOUCH_OK)
		return 0;
	return vouch__pg_value_answer(result, 0, 0) == VOUCH_YES;
}

/* Returns true if the spare copy has made the epoch's rows complete, or if they
 * were. */
static int is_restored(const struct vouch_config *config, PGconn *connection,
		       const struct vouch_epoch *epoch,
		       struct vouch_deadline deadline, int *is_new)
{
	struct vouch_error error = { 0 };
	const int is_whole =
		vouch__pg_write_begin(connection, deadline, &error) ==
			VOUCH_OK &&
		vouch__pg_tables_open(config, connection, deadline, is_new,
				      &error) == VOUCH_OK &&
		stands_whole(connection, epoch, deadline) &&
		vouch__pg_tables_close(config, connection, deadline, &error) ==
			VOUCH_OK;

	return vouch__pg_command(connection, is_whole ? "COMMIT" : "ROLLBACK",
				 deadline, &error) == VOUCH_OK &&
	       is_whole;
}

/* A dump includes the schema vouch. As in release 0.4.0, a repair leaves one
 * minute in which a failed restore can be repeated. */
static enum vouch_error_code repair_check(PGconn *connection,
					  struct vouch_deadline deadline,
					  struct vouch_error *error)
{
	static const char sql[] =
		"SELECT EXISTS (SELECT FROM pg_namespace, generate_series(0, "
		"60) ago"
		" WHERE nspowner = 10 AND starts_with(nspname, to_char(now() "
		"AT TIME ZONE 'UTC'"
		" - ago * interval '1 s', "
		"'\"vouch_until_\"YYYYMMDD_HH24MISS')))";
	int is_former;

	VOUCH_TRY(vouch__pg_is_former(connection, deadline, &is_former, error));
	if (is_former && vouch__pg_select_answer(connection, sql, deadline,
						 error) == VOUCH_YES)
		return vouch__error_set(error, VOUCH_E_BUSY,
					"vouch replaces the schema vouch at "
					"most once a minute");
	return VOUCH_OK;
}

/* Returns true if the tables exist but accept no row, or have a later epoch
 * than this WAL has. The transaction is then rolled back. */
static int is_in_the_way(const struct vouch_config *config, PGconn *connection,
			 const struct vouch_epoch *epoch,
			 enum vouch_error_code code,
			 struct vouch_deadline deadline)
{
	int takes_none = code == VOUCH_E_ENGINE &&
			 PQtransactionStatus(connection) == PQTRANS_INERROR;

	return (takes_none || code == VOUCH_E_CONFLICT) &&
	       vouch__pg_command(connection, "ROLLBACK", deadline,
				 VOUCH_IGNORED) == VOUCH_OK &&
	       (takes_none ||
		vouch__pg_spare_objects(config, connection, epoch->timeline,
					deadline));
}

/* Readers use the newest 32 epochs, and each node's newest admission. A failure
 * leaves the rows to a later promotion. Autovacuum cannot be relied on: each
 * crash resets the statistics that start it. */
static void old_rows_delete(PGconn *connection, struct vouch_deadline deadline)
{
	static const char *const list[] = {
		"BEGIN",
		"SET LOCAL synchronous_commit = local",
		"WITH old AS (SELECT epoch FROM pg_vouch.epoch"
		"  ORDER BY epoch DESC OFFSET 64 LIMIT 1),"
		" e AS (DELETE FROM pg_vouch.epoch WHERE epoch <= (TABLE old)),"
		" c AS (DELETE FROM pg_vouch.contract WHERE epoch <= (TABLE "
		"old))"
		" DELETE FROM pg_vouch.admission WHERE epoch <= (TABLE old)"
		" AND serial NOT IN"
		" (SELECT max(serial) FROM pg_vouch.admission GROUP BY node)",
		"COMMIT",
		"VACUUM (SKIP_LOCKED, TRUNCATE false)"
		" pg_vouch.epoch, pg_vouch.contract, pg_vouch.admission",
		NULL,
	};
	struct vouch_error error = { 0 };

	deadline = vouch__deadline_within(deadline, DELETE_MS);
	if (vouch__pg_tables_check(connection, deadline, &error) != VOUCH_OK ||
	    vouch__pg_commands(connection, list, deadline, &error) != VOUCH_OK)
		vouch__log(
			LOG_WARNING,
			"could not delete old rows in the schema pg_vouch: %s",
			error.text);
}

/*
 * Near wraparound, PostgreSQL assigns transaction IDs only in single-user mode.
 * The repair needs a primary, and no commit may precede the epoch's row
 * (P6-S1). So the promotion writes that row in single-user mode (P6-F3).
 */
static enum vouch_error_code
single_user_write(const struct vouch_config *config, PGconn *connection,
		  const struct vouch_epoch *epoch, const char *members,
		  struct vouch_deadline deadline, struct vouch_error *error)
{
	VOUCH_OWNED_TEXT(sql) = NULL;
	enum vouch_error_code code;
	char *text = NULL;
	FILE *script;
	size_t size;
	int is_former;

	VOUCH_TRY(vouch__pg_command(connection, "ROLLBACK", deadline, error));
	VOUCH_TRY(vouch__pg_is_former(connection, deadline, &is_former, error));
	VOUCH_TRY(vouch__pg_tables_check(connection, deadline, error));
	script = open_memstream(&text, &size);
	if (!script)
		return VOUCH_NO_MEMORY(error);
	code = epoch_insert(connection, script, epoch, members, deadline,
			    error);
	if (vouch__pg_select_answer(
		    connection, "SELECT " VOUCH_PG_SPARE_TEXT " IS NOT NULL",
		    deadline, VOUCH_IGNORED) == VOUCH_YES)
		fprintf(script,
			"SELECT set_config('" VOUCH_PG_SPARE_NAME
			"', (%s), true); ALTER DATABASE %s "
			"SET " VOUCH_PG_SPARE_NAME " FROM CURRENT",
			vouch__pg_spare_sql, VOUCH_PG_SPARE_HOME(is_former));
	sql = vouch__stream_finish(script, &text);
	VOUCH_TRY(code);
	if (!sql)
		return VOUCH_NO_MEMORY(error);
	if (is_former)
		vouch__pg_former_names(sql);
	vouch__log(LOG_WARNING,
		   "P6-F3: PostgreSQL assigns no more transaction IDs, so "
		   "vouch records the promotion in single-user mode. For the "
		   "repair, run: vouch status");
	return vouch__pg_single_user_run(config, sql, deadline, error);
}

/* clang-format off */
/* The statements that grant what is lacking, or null. They wait for no standby,
 * since none may be able to follow without them. */
static const char question[] =
	"SELECT 'SET LOCAL synchronous_commit = local; ' ||"
	" string_agg(format('GRANT %s TO %I', l.what, r.rolname), '; ')"
	" FROM pg_authid r, LATERAL ("
	"SELECT 'SELECT ON ' || t FROM unnest('{pg_class,pg_namespace,"
	"pg_database,pg_db_role_setting,pg_roles,pg_locks,pg_stat_activity,"
	"pg_replication_slots,pg_settings,pg_tablespace,pg_collation,"
	"pg_index,pg_partitioned_table,pg_proc}'::text[]) t"
	" WHERE NOT has_table_privilege(r.oid, t, 'SELECT')"
	" UNION ALL SELECT 'EXECUTE ON FUNCTION ' || f"
	" FROM unnest('{pg_show_all_settings(),pg_lock_status(),"
	"pg_control_system(),pg_get_replication_slots(),"
	"pg_stat_get_activity(int4)}'::text[]) f"
	" WHERE NOT has_function_privilege(r.oid, f, 'EXECUTE')) l(what)"
	" WHERE r.rolname = $1";
/* clang-format on */

/* Outside of a transaction. Where nothing is lacking, nothing is written. */
static void catalogs_grant(const struct vouch_config *config,
			   PGconn *connection, struct vouch_deadline deadline)
{
	const char *const role[] = { config->repl_user };
	struct vouch_error error = { 0 };
	VOUCH_PG_RESULT(result);
	enum vouch_error_code code = vouch__pg_query(
		connection, question, role, 1, deadline, &result, NULL, &error);

	if (code == VOUCH_OK && !PQgetisnull(result, 0, 0)) {
		vouch__log(
			LOG_WARNING,
			"P6-S1: privileges that the other nodes need to query "
			"this node were revoked. vouch grants them again: %s",
			PQgetvalue(result, 0, 0));
		code = vouch__pg_ddl(connection, PQgetvalue(result, 0, 0),
				     deadline, NULL, &error);
	}
	if (code != VOUCH_OK)
		vouch__log(LOG_WARNING,
			   "role %s may lack privileges on the system "
			   "catalogs: %s",
			   config->repl_user, error.text);
}

static enum vouch_error_code epoch_check(const struct vouch_epoch *epoch,
					 struct vouch_error *error)
{
	if (epoch->epoch == 0 || epoch->epoch > INT64_MAX ||
	    epoch->holder[0] == '\0' || epoch->incarnation[0] == '\0' ||
	    epoch->request_id[0] == '\0' || epoch->timeline == 0 ||
	    epoch->method == VOUCH_METHOD_UNKNOWN || epoch->k < 0 ||
	    epoch->member_count > VOUCH_NODES_MAX ||
	    (uint32_t)epoch->k > epoch->member_count)
		return vouch__error_set(error, VOUCH_E_ARGUMENT,
					"the epoch record to be written is "
					"incomplete or invalid");
	return VOUCH_OK;
}

enum vouch_error_code vouch__pg_epoch_write(const struct vouch_config *config,
					    const struct vouch_epoch *epoch,
					    enum vouch_epoch_why why,
					    struct vouch_deadline deadline,
					    struct vouch_error *error)
{
	const char *names[VOUCH_NODES_MAX];
	/* The end of the block rolls an open transaction back. */
	VOUCH_PG_POOLED(connection, config, NULL);
	VOUCH_OWNED_TEXT(members) = NULL;
	int is_new = 0;
	enum vouch_error_code code;

	VOUCH_TRY(epoch_check(epoch, error));
	for (uint32_t i = 0; i < epoch->member_count; i++)
		names[i] = epoch->members[i];
	members = vouch__pg_array(names, epoch->member_count);
	if (members == NULL)
		return VOUCH_NO_MEMORY(error);
	VOUCH_TRY(vouch__pg_ask_local(config, deadline, &connection, NULL,
				      error));
	if (why == VOUCH_EPOCH_AGAIN &&
	    is_restored(config, connection, epoch, deadline, &is_new)) {
		code = VOUCH_OK;
	} else {
		if (why == VOUCH_EPOCH_AGAIN)
			VOUCH_TRY(repair_check(connection, deadline, error));
		code = rows_write(config, connection, epoch, members, why,
				  deadline, &is_new, error);
	}
	if (code == VOUCH_E_LIMIT && why == VOUCH_EPOCH_PROMOTED)
		return single_user_write(config, connection, epoch, members,
					 deadline, error);
	if (code != VOUCH_OK && why == VOUCH_EPOCH_PROMOTED && !is_new &&
	    is_in_the_way(config, connection, epoch, code, deadline)) {
		vouch__log(LOG_WARNING, "%s", error->text);
		code = rows_write(config, connection, epoch, members,
				  VOUCH_EPOCH_AGAIN, deadline, &is_new, error);
	}
	VOUCH_TRY(code);
	if (vouch__pg_is_substitute(config, connection))
		return VOUCH_OK;
	others_let_in(config, connection, is_new || why == VOUCH_EPOCH_AGAIN,
		      deadline);
	if (why == VOUCH_EPOCH_PROMOTED && epoch->timeline % DELETE_EVERY == 0)
		old_rows_delete(connection, deadline);
	catalogs_grant(config, connection, deadline);
	if (is_new || why != VOUCH_EPOCH_AGAIN)
		vouch__pg_loss_facts_record(config, connection, epoch, why,
					    deadline);
	return VOUCH_OK;
}

void vouch__pg_rights_renew(const struct vouch_config *config,
			    struct vouch_deadline deadline)
{
	VOUCH_PG_POOLED(connection, config, NULL);
	VOUCH_PG_RESULT(lacking);
	struct vouch_error error = { 0 };

	if (vouch__pg_ask_local(config, deadline, &connection, NULL,
				VOUCH_IGNORED) != VOUCH_OK ||
	    vouch__pg_is_substitute(config, connection))
		return;
	if (vouch__pg_query(connection,
			    "SELECT FROM pg_namespace WHERE nspname = "
			    "'pg_vouch' AND nspowner = 10"
			    " AND NOT has_schema_privilege($1, oid, 'USAGE')",
			    VOUCH_LIST(config->repl_user), 1, deadline,
			    &lacking, NULL, VOUCH_IGNORED) == VOUCH_OK &&
	    PQntuples(lacking) > 0)
		others_let_in(config, connection, 1, deadline);
	catalogs_grant(config, connection, deadline);
	vouch__pg_commits_offer(config, connection, deadline);
	/* An earlier release's pg_vouch.reload() does not know the module. */
	if (config->loads_module)
		(void)vouch__pg_reload_offer(config, connection, deadline);
	else
		vouch__pg_drift_offer(config, connection, deadline);
	if (vouch__pg_schema_place(config, connection, NULL, deadline,
				   &error) != VOUCH_OK)
		vouch__log(LOG_WARNING, "%s", error.text);
}
