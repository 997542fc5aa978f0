/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file reads the newest records of authority from this node's database,
 * in ascending order and from one snapshot. Old epochs may name nodes that
 * are no longer members. They decide nothing, and are left out. In the
 * newest epoch such a row is an error, because a contract without one of its
 * members would be easier to satisfy. The exception is a row that a later
 * barrier has replaced, because a live change can remove a member.
 */
#include "common/json.h"
#include "common/log_line.h"
#include "engines/postgresql/client/client.h"
#include "engines/postgresql/promotion/schema.h"
#include "engines/postgresql/server/settings.h"
#include "engines/postgresql/unopened/unopened.h"
#include "engines/postgresql/wal/wal.h"

/* clang-format off */
/* Members as one text; null where a name could not be one of ours. */
#define MEMBERS                                                                \
	"CASE WHEN EXISTS (SELECT FROM unnest(c.members) AS m(one)"             \
	" WHERE m.one IS NULL OR m.one !~ '^[A-Za-z0-9._-]+$') THEN NULL"       \
	" ELSE array_to_string(c.members, ',') END"

#define EPOCHS(epoch, contract)                                                \
	"SELECT e.epoch, e.holder, e.incarnation, c.method, c.k, " MEMBERS      \
	" FROM (SELECT * FROM " epoch " t ORDER BY epoch DESC LIMIT 32) e"      \
	" LEFT JOIN LATERAL (SELECT * FROM " contract " i"                      \
	"  WHERE i.epoch = e.epoch ORDER BY (i.phase = 'in-force'"              \
	"  AND i.members <@ $1::text[]) IS NOT TRUE, i.serial LIMIT 1) c ON true" \
	" ORDER BY e.epoch"
#define CONTRACTS(contract)                                                    \
	"SELECT c.epoch, c.serial, c.phase, c.pinned, c.method, c.k, " MEMBERS  \
	" FROM (SELECT * FROM " contract " t ORDER BY serial DESC LIMIT 32) c"  \
	" ORDER BY c.serial"
#define ADMISSIONS(admission)                                                  \
	"SELECT a.serial, a.node, a.incarnation"                                \
	" FROM (SELECT DISTINCT ON (node) * FROM " admission " t"               \
	"  ORDER BY node, serial DESC) a"                                       \
	" WHERE a.node = ANY ($1::text[]) ORDER BY a.serial"
/* clang-format on */

/* The records come from the tables, or from the spare copy if users damaged
 * the tables. */
struct source {
	const char *epochs, *contracts, *admissions;
};
static const struct source tables = {
	EPOCHS(" pg_vouch.epoch", " pg_vouch.contract"),
	CONTRACTS(" pg_vouch.contract"), ADMISSIONS(" pg_vouch.admission")
};
static const struct source spare = {
	EPOCHS(VOUCH_PG_SPARE_EPOCH, VOUCH_PG_SPARE_CONTRACT),
	CONTRACTS(VOUCH_PG_SPARE_CONTRACT), ADMISSIONS(VOUCH_PG_SPARE_ADMISSION)
};

static uint8_t node_index(const struct vouch_config *config, const char *name)
{
	const struct vouch_member *member = vouch__config_member(config, name);

	return member ? (uint8_t)(member - config->members) : VOUCH_NO_NODE;
}

enum vouch_method vouch__pg_method_parse(const char *text)
{
	if (strcmp(text, "ANY") == 0)
		return VOUCH_METHOD_ANY;
	return strcmp(text, "FIRST") == 0 ? VOUCH_METHOD_FIRST
					  : VOUCH_METHOD_UNKNOWN;
}

enum vouch_phase vouch__pg_phase_parse(const char *text)
{
	if (strcmp(text, "in-force") == 0)
		return VOUCH_PHASE_IN_FORCE;
	return strcmp(text, "announced") == 0 ? VOUCH_PHASE_ANNOUNCED
					      : VOUCH_PHASE_UNKNOWN;
}

int vouch__pg_contract_add(const struct vouch_config *config, const char *name,
			   struct vouch_contract *contract)
{
	uint8_t index = node_index(config, name);
	uint32_t at = contract->member_count;

	if (index == VOUCH_NO_NODE || at == VOUCH_NODES_MAX)
		return 0;
	while (at > 0 && contract->members[at - 1] > index) {
		contract->members[at] = contract->members[at - 1];
		at--;
	}
	if (at > 0 && contract->members[at - 1] == index)
		return 0;
	contract->members[at] = index;
	contract->member_count++;
	return 1;
}

static int contract_parse(const struct vouch_config *config,
			  const PGresult *result, int row, int column,
			  struct vouch_contract *contract)
{
	VOUCH_OWNED_TEXT(names) = NULL;
	char *name, *rest = NULL;

	memset(contract, 0, sizeof(*contract));
	contract->method =
		vouch__pg_method_parse(PQgetvalue(result, row, column));
	if (contract->method == VOUCH_METHOD_UNKNOWN ||
	    !vouch__pg_value_u32(result, row, column + 1, &contract->k) ||
	    PQgetisnull(result, row, column + 2))
		return 0;
	names = strdup(PQgetvalue(result, row, column + 2));
	if (!names)
		return 0;
	for (name = strtok_r(names, ",", &rest); name != NULL;
	     name = strtok_r(NULL, ",", &rest))
		if (!vouch__pg_contract_add(config, name, contract))
			return 0;
	return contract->k <= contract->member_count;
}

/* The first of these names, with commas in between, that is no member. */
static int stranger_find(const struct vouch_config *config, const char *names,
			 char stranger[VOUCH_NAME_SIZE])
{
	for (; *names != '\0'; names += strspn(names, ",")) {
		size_t length = strcspn(names, ",");

		(void)snprintf(stranger, VOUCH_NAME_SIZE, "%.*s", (int)length,
			       names);
		if (node_index(config, stranger) == VOUCH_NO_NODE)
			return 1;
		names += length;
	}
	return 0;
}

/* Reports an invalid row, which may name that primary and those members. */
static enum vouch_error_code senseless(const struct vouch_config *config,
				       const char *what, const char *holder,
				       const char *members,
				       struct vouch_error *error)
{
	char stranger[VOUCH_NAME_SIZE];

	if (stranger_find(config, holder, stranger) ||
	    stranger_find(config, members, stranger))
		return vouch__error_set(
			error, VOUCH_E_MALFORMED,
			"the row of the newest epoch in "
			"pg_vouch.%s names node %s, which is not "
			"in 'members'. Add %s to 'members' "
			"again",
			what, stranger, stranger);
	return vouch__error_set(error, VOUCH_E_MALFORMED,
				"the row of the newest epoch in pg_vouch.%s is "
				"invalid",
				what);
}

static int epoch_parse(const struct vouch_config *config,
		       const PGresult *result, int row,
		       struct vouch_grant *grant)
{
	memset(grant, 0, sizeof(*grant));
	if (!vouch__pg_value_u64(result, row, 0, &grant->epoch) ||
	    !vouch__pg_value_text(result, row, 2, grant->incarnation,
				  sizeof(grant->incarnation)))
		return 0;
	grant->source = VOUCH_SOURCE_LOG;
	/* The primary wrote the row as its first act after the promotion. */
	grant->outcome = VOUCH_GRANT_DONE;
	grant->holder = node_index(config, PQgetvalue(result, row, 1));
	return grant->holder != VOUCH_NO_NODE &&
	       contract_parse(config, result, row, 3, &grant->contract);
}

/* Runs a query whose parameter is the array of the members' names. */
static enum vouch_error_code members_query(const struct vouch_config *config,
					   PGconn *connection, const char *sql,
					   struct vouch_deadline deadline,
					   PGresult **result,
					   struct vouch_error *error)
{
	VOUCH_OWNED_TEXT(members) = vouch__pg_member_names(config);

	if (members == NULL)
		return VOUCH_NO_MEMORY(error);
	return vouch__pg_query(connection, sql, (const char *[]){ members }, 1,
			       deadline, result, NULL, error);
}

static enum vouch_error_code
epochs_read(const struct vouch_config *config, PGconn *connection,
	    const struct source *from, struct vouch_deadline deadline,
	    struct vouch_log_record *record, uint64_t *newest,
	    struct vouch_error *error)
{
	VOUCH_PG_RESULT(result);
	int rows;

	*newest = 0;
	VOUCH_TRY(members_query(config, connection, from->epochs, deadline,
				&result, error));
	rows = PQntuples(result);
	if (rows > 0 && !vouch__pg_value_u64(result, rows - 1, 0, newest))
		return senseless(config, "epoch", "", "", error);
	for (int row = 0; row < rows; row++) {
		struct vouch_grant grant;

		if (epoch_parse(config, result, row, &grant) &&
		    record->epoch_count < VOUCH_GRANTS_MAX)
			record->epochs[record->epoch_count++] = grant;
		else if (row == rows - 1)
			return senseless(config, "epoch",
					 PQgetvalue(result, row, 1),
					 PQgetvalue(result, row, 5), error);
	}
	return VOUCH_OK;
}

static int contract_row_parse(const struct vouch_config *config,
			      const PGresult *result, int row,
			      struct vouch_contract_row *contract)
{
	memset(contract, 0, sizeof(*contract));
	contract->phase = vouch__pg_phase_parse(PQgetvalue(result, row, 2));
	contract->pinned = vouch__pg_value_answer(result, row, 3);
	return contract->phase != VOUCH_PHASE_UNKNOWN &&
	       vouch__pg_value_u64(result, row, 0, &contract->epoch) &&
	       vouch__pg_value_u64(result, row, 1, &contract->serial) &&
	       contract_parse(config, result, row, 4, &contract->contract);
}

/* Returns true if a later row of the same epoch is in force. */
static int is_replaced(const PGresult *result, int row)
{
	for (int later = row + 1; later < PQntuples(result); later++)
		if (strcmp(PQgetvalue(result, later, 0),
			   PQgetvalue(result, row, 0)) == 0 &&
		    vouch__pg_phase_parse(PQgetvalue(result, later, 2)) ==
			    VOUCH_PHASE_IN_FORCE)
			return 1;
	return 0;
}

static enum vouch_error_code
contracts_read(const struct vouch_config *config, PGconn *connection,
	       const struct source *from, struct vouch_deadline deadline,
	       uint64_t newest, struct vouch_log_record *record,
	       struct vouch_error *error)
{
	VOUCH_PG_RESULT(result);

	VOUCH_TRY(vouch__pg_select(connection, from->contracts, deadline,
				   &result, error));
	for (int row = 0; row < PQntuples(result); row++) {
		struct vouch_contract_row contract;
		uint64_t epoch;

		if (contract_row_parse(config, result, row, &contract) &&
		    record->contract_count < VOUCH_CONTRACTS_MAX)
			record->contracts[record->contract_count++] = contract;
		else if (!vouch__pg_value_u64(result, row, 0, &epoch) ||
			 (epoch >= newest && !is_replaced(result, row)))
			return senseless(config, "contract", "",
					 PQgetvalue(result, row, 6), error);
	}
	return VOUCH_OK;
}

static enum vouch_error_code
admissions_read(const struct vouch_config *config, PGconn *connection,
		const struct source *from, struct vouch_deadline deadline,
		struct vouch_log_record *record, struct vouch_error *error)
{
	VOUCH_PG_RESULT(result);

	VOUCH_TRY(members_query(config, connection, from->admissions, deadline,
				&result, error));
	for (int row = 0; row < PQntuples(result); row++) {
		struct vouch_admission *admission =
			&record->admissions[record->admission_count];

		if (record->admission_count == VOUCH_ADMISSIONS_MAX ||
		    !vouch__pg_value_u64(result, row, 0, &admission->serial) ||
		    !vouch__pg_value_text(result, row, 2,
					  admission->incarnation,
					  sizeof(admission->incarnation)))
			return senseless(config, "admission", "", "", error);
		admission->node =
			node_index(config, PQgetvalue(result, row, 1));
		record->admission_count++;
	}
	return VOUCH_OK;
}

/* A release that changes the meaning of a row runs COMMENT ON SCHEMA pg_vouch
 * IS 'format 2'. Without a comment the format is 1. Additional columns
 * change nothing. */
static enum vouch_error_code tables_check(PGconn *connection,
					  struct vouch_deadline deadline,
					  struct vouch_error *error)
{
	VOUCH_PG_RESULT(result);
	uint64_t count = 0, format = 0;

	VOUCH_TRY(vouch__pg_select(
		connection,
		"SELECT count(*), max(substring(obj_description(n.oid, "
		"'pg_namespace')"
		" FROM '^format ([0-9]{1,9})'))"
		" FROM pg_class c, pg_namespace n"
		" WHERE " VOUCH_PG_IS_OWN_TABLE
		" AND c.relname IN ('epoch', 'contract', 'admission')",
		deadline, &result, error));
	if (!vouch__pg_value_u64(result, 0, 0, &count) || count != 3)
		return vouch__error_set(error, VOUCH_E_NOT_FOUND,
					"vouch's tables are missing: the "
					"database was never adopted, or the "
					"schema pg_vouch was dropped");
	if (!PQgetisnull(result, 0, 1) &&
	    (!vouch__pg_value_u64(result, 0, 1, &format) ||
	     format > VOUCH_RECORD_FORMAT))
		return vouch__error_set(
			error, VOUCH_E_MALFORMED,
			"the schema pg_vouch has format %s, but "
			"this release reads format %d; " VOUCH_FORMAT_UPGRADE,
			PQgetvalue(result, 0, 1), VOUCH_RECORD_FORMAT);
	return VOUCH_OK;
}

static enum vouch_error_code
source_read(const struct vouch_config *config, PGconn *connection,
	    const struct source *from, struct vouch_deadline deadline,
	    struct vouch_log_record *record, uint64_t *newest,
	    struct vouch_error *error)
{
	memset(record, 0, sizeof(*record));
	*newest = 0;
	VOUCH_TRY(vouch__pg_command(connection,
				    "BEGIN ISOLATION LEVEL REPEATABLE READ, "
				    "READ ONLY",
				    deadline, error));
	if (from == &tables)
		VOUCH_TRY(tables_check(connection, deadline, error));
	VOUCH_TRY(epochs_read(config, connection, from, deadline, record,
			      newest, error));
	VOUCH_TRY(contracts_read(config, connection, from, deadline, *newest,
				 record, error));
	VOUCH_TRY(admissions_read(config, connection, from, deadline, record,
				  error));
	if (PQtransactionStatus(connection) == PQTRANS_INTRANS)
		return vouch__pg_command(connection, "COMMIT", deadline, error);
	return VOUCH_OK;
}

/* The epoch's contract and its primary's admission were written with it. */
static int is_whole(const struct vouch_log_record *record, uint64_t newest)
{
	const struct vouch_grant *epoch =
		record->epoch_count > 0
			? &record->epochs[record->epoch_count - 1]
			: NULL;
	int contract = 0, holder = 0;

	for (uint32_t i = 0; i < record->contract_count; i++)
		contract |= record->contracts[i].epoch == newest;
	for (uint32_t i = 0; i < record->admission_count && epoch != NULL; i++)
		holder |= record->admissions[i].node == epoch->holder;
	return contract && holder;
}

/* Where the tables are not as they were written, the spare records are; but an
 * earlier release writes the tables alone. */
static enum vouch_error_code
damaged_read(const struct vouch_config *config, PGconn *connection,
	     struct vouch_deadline deadline, struct vouch_log_record *record,
	     uint64_t newest, enum vouch_error_code code)
{
	VOUCH_LOCAL(struct vouch_log_record, other);
	uint64_t spare_newest;

	if (PQtransactionStatus(connection) != PQTRANS_IDLE &&
	    vouch__pg_command(connection, "ROLLBACK", deadline,
			      VOUCH_IGNORED) != VOUCH_OK)
		return code;
	if (source_read(config, connection, &spare, deadline, other,
			&spare_newest, VOUCH_IGNORED) != VOUCH_OK ||
	    spare_newest == 0 || (code == VOUCH_OK && spare_newest < newest))
		return code;
	*record = *other;
	return VOUCH_OK;
}

enum vouch_error_code vouch__pg_records_observe(
	const struct vouch_config *config, struct vouch_deadline deadline,
	struct vouch_log_record *record, struct vouch_error *error)
{
	VOUCH_PG_POOLED(connection, config, NULL);
	uint64_t newest = 0;
	enum vouch_error_code code;

	memset(record, 0, sizeof(*record));
	if (vouch__pg_records_from_files(config, deadline, record))
		return VOUCH_OK;
	VOUCH_TRY(vouch__pg_ask_local(config, deadline, &connection, NULL,
				      error));
	code = source_read(config, connection, &tables, deadline, record,
			   &newest, error);
	if (code == VOUCH_OK && newest != 0 &&
	    (vouch__pg_spare_objects(config, connection, 0, deadline) ||
	     vouch__pg_tables_are_behind(connection, deadline)))
		code = vouch__error_set(
			error, VOUCH_E_MALFORMED,
			"vouch's tables are outdated, or come from another "
			"database");
	/* Without a newest epoch it is the format that makes no sense: that is
	 * no damage. */
	if (code == VOUCH_OK ? !is_whole(record, newest)
			     : code != VOUCH_E_MALFORMED || newest != 0)
		code = damaged_read(config, connection, deadline, record,
				    newest, code);
	if (code != VOUCH_OK)
		memset(record, 0, sizeof(*record));
	return code;
}

/* --- The spare copy --- */

/* The copy has the epoch's first contract, and those from the last barrier on.
 */
const char vouch__pg_spare_sql[] =
	"SELECT concat(e.epoch, ' ', e.timeline, ' ', " VOUCH_PG_SPARE_SYSTEM
	", ' ', json_build_object('epoch', row_to_json(e), 'contract',"
	" (SELECT json_agg(c ORDER BY c.serial) FROM (SELECT serial, epoch, "
	"phase,"
	"  pinned, method, k, members FROM pg_vouch.contract) c"
	"  WHERE c.epoch = e.epoch AND c.serial <> ALL (ARRAY(SELECT serial"
	"  FROM pg_vouch.contract WHERE epoch = e.epoch AND serial < (SELECT"
	"  max(serial) FROM pg_vouch.contract WHERE epoch = e.epoch"
	"  AND phase = 'in-force') ORDER BY serial OFFSET 1))), 'admission',"
	" (SELECT json_agg(a) FROM (SELECT DISTINCT ON (node) serial, node,"
	"  incarnation FROM pg_vouch.admission ORDER BY node, serial DESC) a),"
	" 'origin', (SELECT row_to_json(o) FROM (SELECT start_lsn, request_id,"
	"  at FROM pg_vouch.epoch WHERE epoch = e.epoch) o)))"
	" FROM (SELECT epoch, holder, incarnation, timeline FROM pg_vouch.epoch"
	"  ORDER BY epoch DESC LIMIT 1) e";

static enum vouch_error_code setting_write(PGconn *connection, int is_former,
					   const char *rows,
					   struct vouch_deadline deadline,
					   struct vouch_error *error)
{
	VOUCH_OWNED_TEXT(value) =
		PQescapeLiteral(connection, rows, strlen(rows));
	VOUCH_OWNED_TEXT(sql) = NULL;

	if (value != NULL &&
	    asprintf(&sql, "ALTER DATABASE %s SET " VOUCH_PG_SPARE_NAME " = %s",
		     VOUCH_PG_SPARE_HOME(is_former), value) < 0)
		sql = NULL;
	if (sql == NULL)
		return VOUCH_NO_MEMORY(error);
	return vouch__pg_command(connection, sql, deadline, error);
}

int vouch__pg_spare_parse(const char *text, uint64_t *epoch, uint32_t *timeline,
			  uint64_t *system)
{
	return sscanf(text,
		      VOUCH_PG_SPARE_NAME "=%" SCNu64 " %" SCNu32 " %" SCNu64,
		      epoch, timeline, system) == 3;
}

/* Each epoch begins a timeline. An earlier release wrote only the tables.
 * Its epoch is then later than the spare one, and began a timeline that this
 * WAL went through. */
static int is_of_this_log(const struct vouch_config *config, uint32_t timeline,
			  uint32_t spare_timeline, uint32_t new_timeline)
{
	struct vouch_timelines history;
	enum vouch_error_code code;

	if (timeline <= spare_timeline ||
	    (new_timeline != 0 && timeline >= new_timeline))
		return 0;
	code = vouch__pg_history_read(config, timeline, &history,
				      VOUCH_IGNORED);
	vouch__timelines_release(&history);
	return code != VOUCH_E_NOT_FOUND;
}

int vouch__pg_spare_objects(const struct vouch_config *config,
			    PGconn *connection, uint32_t new_timeline,
			    struct vouch_deadline deadline)
{
	static const char sql[] =
		"SELECT e.epoch, e.timeline, s.one->>'epoch',"
		" s.one->>'timeline', row_to_json(e)::text = s.one::text"
		" FROM (SELECT epoch, holder, incarnation, timeline"
		"  FROM pg_vouch.epoch ORDER BY epoch DESC LIMIT 1) e,"
		" (SELECT " VOUCH_PG_SPARE "->'epoch') s(one)";
	uint64_t epoch = 0, spare_epoch = 0;
	uint32_t timeline = 0, spare_timeline = 0;
	VOUCH_PG_RESULT(result);
	int objects;

	if (vouch__pg_select(connection, sql, deadline, &result,
			     VOUCH_IGNORED) != VOUCH_OK)
		return 0;
	objects = PQntuples(result) == 1 &&
		  vouch__pg_value_answer(result, 0, 4) == VOUCH_NO &&
		  vouch__pg_value_u64(result, 0, 0, &epoch) &&
		  vouch__pg_value_u32(result, 0, 1, &timeline) &&
		  vouch__pg_value_u64(result, 0, 2, &spare_epoch) &&
		  vouch__pg_value_u32(result, 0, 3, &spare_timeline) &&
		  (epoch <= spare_epoch ||
		   !is_of_this_log(config, timeline, spare_timeline,
				   new_timeline));
	if (objects)
		vouch__log(LOG_WARNING,
			   "P6-S1: vouch's tables name epoch %" PRIu64 ", "
			   "which does not match this node's WAL. A dump of "
			   "another database, or an older dump, may have been "
			   "restored. vouch uses epoch %" PRIu64,
			   epoch, spare_epoch);
	return objects;
}

enum vouch_error_code vouch__pg_spare_write(PGconn *connection,
					    struct vouch_deadline deadline,
					    struct vouch_error *error)
{
	struct vouch_error why = { 0 };
	VOUCH_PG_RESULT(result);
	enum vouch_error_code code;
	int is_former;

	VOUCH_TRY(vouch__pg_is_former(connection, deadline, &is_former, error));
	VOUCH_TRY(vouch__pg_command(connection, "SAVEPOINT spare", deadline,
				    error));
	code = vouch__pg_select(connection, vouch__pg_spare_sql, deadline,
				&result, &why);
	if (code == VOUCH_OK && PQntuples(result) == 1)
		code = setting_write(connection, is_former,
				     PQgetvalue(result, 0, 0), deadline, &why);
	if (code == VOUCH_OK)
		return code;
	vouch__log(LOG_WARNING,
		   "could not write the spare copy of vouch's records: %s",
		   why.text);
	VOUCH_TRY(vouch__pg_command(connection, "ROLLBACK TO SAVEPOINT spare",
				    deadline, error));
	/* An outdated copy of the same epoch would pass for current (P6-S1). */
	if (vouch__pg_select_answer(
		    connection,
		    "SELECT EXISTS (SELECT FROM " VOUCH_PG_SPARE_EPOCH " s"
		    " WHERE s.epoch = (SELECT max(epoch) FROM pg_vouch.epoch))",
		    deadline, error) == VOUCH_NO)
		return VOUCH_OK;
	return vouch__error_set(
		error, VOUCH_E_BUSY,
		"could not update the spare copy of vouch's records: %s",
		why.text);
}

enum vouch_error_code vouch__pg_spare_move(PGconn *connection, int to_former,
					   struct vouch_deadline deadline,
					   struct vouch_error *error)
{
	VOUCH_OWNED_TEXT(sql) = strdup(vouch__pg_spare_sql);
	VOUCH_PG_RESULT(result);

	if (!sql)
		return VOUCH_NO_MEMORY(error);
	if (to_former)
		vouch__pg_former_names(sql);
	VOUCH_TRY(vouch__pg_select(connection, sql, deadline, &result, error));
	if (PQntuples(result) != 1)
		return vouch__error_set(error, VOUCH_E_NOT_FOUND,
					"the table epoch is empty");
	VOUCH_TRY(vouch__pg_command(connection, VOUCH_PG_SPARE_REMOVE, deadline,
				    error));
	return setting_write(connection, to_former, PQgetvalue(result, 0, 0),
			     deadline, error);
}
