/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The entries that read and write the rows of the schema vouch. */
#include "invariants/invariants.h"
#include "postgresql/server.h"

struct pg_contract pg_contract_of(const struct vouch_terms *terms)
{
	struct pg_contract contract = { .method = terms->method,
					.k = terms->k };

	for (uint32_t i = 0; i < terms->member_count; i++) {
		const int node = sim_node_find(terms->members[i]);

		if (node == SIM_NO_NODE)
			sim_fail("model",
				 "the contract lists the unknown node %s",
				 terms->members[i]);
		contract.members[contract.count++] = node;
	}
	return contract;
}

/* --- reading -------------------------------------------------------------- */

static uint8_t member_index(const struct vouch_config *config, int node)
{
	const struct vouch_member *member =
		vouch__config_member(config, sim_nodes[node].name);

	return member ? (uint8_t)(member - config->members) : VOUCH_NO_NODE;
}

/* These three return false if the row names a node that is no member. */
static int contract_read(const struct vouch_config *config,
			 const struct pg_contract *from,
			 struct vouch_contract *to)
{
	*to = (struct vouch_contract){ .method = from->method,
				       .k = (uint32_t)from->k };
	for (uint8_t i = 0; i < config->member_count; i++)
		VOUCH_EACH (node, from->members, from->count)
			if (member_index(config, *node) == i)
				to->members[to->member_count++] = i;
	return to->member_count == (uint32_t)from->count;
}

/* The rows are visited from the newest one on, and listed in ascending order.
 */
#define PREPEND(list, count, item)                                             \
	do {                                                                   \
		if ((count) < VOUCH_COUNT(list)) {                             \
			memmove((list) + 1, list, (count)++ * sizeof(item));   \
			(list)[0] = item;                                      \
		}                                                              \
	} while (0)

static int is_in_force(const struct pg_row *row, uint64_t epoch)
{
	return row->table == PG_CONTRACTS && row->epoch == epoch &&
	       row->phase == VOUCH_PHASE_IN_FORCE;
}

static int is_replaced(const struct pg_record *last, const struct pg_row *row)
{
	for (const struct pg_row *it = last->rows; it != row; it = it->previous)
		if (is_in_force(it, row->epoch))
			return 1;
	return 0;
}

static int epoch_list(const struct vouch_config *config,
		      const struct pg_record *last, const struct pg_row *row,
		      struct vouch_log_record *rows)
{
	const struct pg_row *first = row;
	struct vouch_grant grant = {
		.source = VOUCH_SOURCE_LOG,
		.epoch = row->epoch,
		.holder = member_index(config, row->node),
		.outcome = VOUCH_GRANT_DONE,
	};

	VOUCH_COPY(grant.incarnation, row->incarnation);
	/* A live change may have removed a member of the first contract. */
	for (const struct pg_row *it = last->rows; it != row; it = it->previous)
		if (is_in_force(it, row->epoch) &&
		    contract_read(config, &it->contract, &grant.contract))
			first = it;
	if (grant.holder == VOUCH_NO_NODE ||
	    !contract_read(config, &first->contract, &grant.contract))
		return 0;
	PREPEND(rows->epochs, rows->epoch_count, grant);
	return 1;
}

static int contract_list(const struct vouch_config *config,
			 const struct pg_record *last, const struct pg_row *row,
			 struct vouch_log_record *rows)
{
	struct vouch_contract_row it = {
		.epoch = row->epoch,
		.serial = row->serial,
		.phase = row->phase,
		.pinned = row->pinned,
	};

	if (!contract_read(config, &row->contract, &it.contract))
		return is_replaced(last, row);
	PREPEND(rows->contracts, rows->contract_count, it);
	return 1;
}

static void admission_list(const struct vouch_config *config,
			   const struct pg_row *row,
			   struct vouch_log_record *rows)
{
	struct vouch_admission it = {
		.serial = row->serial,
		.node = member_index(config, row->node),
	};

	VOUCH_COPY(it.incarnation, row->incarnation);
	if (it.node != VOUCH_NO_NODE)
		PREPEND(rows->admissions, rows->admission_count, it);
}

static enum vouch_error_code tables_missing(struct vouch_error *error)
{
	return vouch__error_set(error, VOUCH_E_NOT_FOUND,
				"vouch's tables are missing");
}

enum vouch_error_code pg_rows_read(const struct vouch_config *config,
				   const struct pg_record *last, int is_spare,
				   struct vouch_log_record *rows,
				   struct vouch_error *error)
{
	const struct pg_row *newest = pg_row_find(last, PG_EPOCHS, SIM_NO_NODE);

	if (!newest)
		return tables_missing(error);
	for (const struct pg_row *row = last->rows; row; row = row->previous) {
		const int is_newest = row->epoch == newest->epoch;

		if (row->table == PG_ADMISSIONS) {
			if (row == pg_row_find(last, PG_ADMISSIONS, row->node))
				admission_list(config, row, rows);
		} else if ((is_newest || !is_spare) &&
			   !(row->table == PG_EPOCHS ? epoch_list
						     : contract_list)(
				   config, last, row, rows) &&
			   is_newest) {
			memset(rows, 0, sizeof(*rows));
			return vouch__error_set(error, VOUCH_E_MALFORMED,
						"the newest epoch names a node "
						"that is not in 'members'");
		}
	}
	return VOUCH_OK;
}

static enum vouch_error_code records_observe(const struct vouch_config *config,
					     struct vouch_deadline deadline,
					     struct vouch_log_record *rows,
					     struct vouch_error *error)
{
	struct pg_session session;
	const enum vouch_error_code code = pg_connect(
		"engine.records_observe", NULL, deadline, &session, error);
	const struct pg_directory *data = &session.server->data;
	const struct pg_run *run = &session.server->run;
	const struct pg_record *waiting = run->module.waiting_row;
	const struct pg_record *last =
		waiting && waiting->end > run->acknowledged->end
			? waiting->previous
			: data->replayed;

	memset(rows, 0, sizeof(*rows));
	if (pg_awaits_hot_standby(session.server))
		return pg_rows_read(config, data->written, 1, rows, error);
	VOUCH_TRY(code);
	return pg_rows_read(config, last, last->lacks_tables, rows, error);
}

static enum vouch_error_code epoch_observe(const struct vouch_config *config,
					   const struct vouch_member *member,
					   struct vouch_deadline deadline,
					   struct vouch_epoch *epoch,
					   struct vouch_error *error)
{
	const struct pg_row *row;
	struct pg_session session;

	VOUCH_TRY(pg_connect(
		"engine.epoch_observe", member,
		vouch__deadline_within(deadline, config->probe_timeout_ms),
		&session, error));
	row = pg_epoch_shown(session.server);
	if (!row)
		return vouch__error_set(error, VOUCH_E_ENGINE,
					"relation vouch.epoch does not exist");
	epoch->epoch = row->epoch;
	VOUCH_COPY(epoch->holder, sim_nodes[row->node].name);
	VOUCH_COPY(epoch->incarnation, row->incarnation);
	return VOUCH_OK;
}

/* --- writing -------------------------------------------------------------- */

/* `newest` is the newest epoch in the tables, or NULL without tables. */
static enum vouch_error_code writer_connect(const char *call,
					    struct vouch_deadline deadline,
					    struct pg_session *session,
					    const struct pg_row **newest,
					    struct vouch_error *error)
{
	const struct pg_record *last;

	VOUCH_TRY(pg_connect(call, NULL, deadline, session, error));
	last = session->server->data.written;
	*newest = last->lacks_tables
			  ? NULL
			  : pg_row_find(last, PG_EPOCHS, SIM_NO_NODE);
	if (session->server->run.phase == PG_PRIMARY)
		return VOUCH_OK;
	return vouch__error_set(error, VOUCH_E_ENGINE,
				"cannot write during recovery");
}

void pg_epoch_add(struct pg_record *record, const struct vouch_epoch *epoch)
{
	struct vouch_terms terms = {
		.method = epoch->method,
		.k = epoch->k,
		.member_count = epoch->member_count,
	};
	struct pg_row row = {
		.epoch = epoch->epoch,
		.node = sim_node_find(epoch->holder),
		.timeline = epoch->timeline,
		.phase = VOUCH_PHASE_IN_FORCE,
		.pinned = epoch->pinned,
	};

	memcpy(terms.members, epoch->members, sizeof(terms.members));
	row.contract = pg_contract_of(&terms);
	VOUCH_COPY(row.incarnation, epoch->incarnation);
	VOUCH_COPY(row.request_id, epoch->request_id);
	if (record->lacks_tables)
		record->rows = NULL;
	record->lacks_tables = 0;
	for (row.table = PG_EPOCHS; row.table <= PG_ADMISSIONS; row.table++)
		pg_row_add(record, row);
}

static enum vouch_error_code epoch_write(const struct vouch_config *config,
					 const struct vouch_epoch *epoch,
					 enum vouch_epoch_why why,
					 struct vouch_deadline deadline,
					 struct vouch_error *error)
{
	const struct pg_row *newest;
	struct pg_record *record;
	struct pg_session session;

	(void)config;
	if (!epoch->epoch || !epoch->timeline || !epoch->incarnation[0] ||
	    !epoch->request_id[0] || !epoch->method ||
	    (uint32_t)epoch->k > epoch->member_count)
		return vouch__error_set(error, VOUCH_E_ARGUMENT,
					"the epoch record is invalid");
	VOUCH_TRY(writer_connect("engine.epoch_write", deadline, &session,
				 &newest, error));
	if (newest && newest->epoch == epoch->epoch &&
	    newest->timeline == epoch->timeline &&
	    strcmp(newest->incarnation, epoch->incarnation) == 0 &&
	    (why == VOUCH_EPOCH_AGAIN ||
	     strcmp(newest->request_id, epoch->request_id) == 0))
		return VOUCH_OK;
	if (newest && newest->epoch >= epoch->epoch && why != VOUCH_EPOCH_AGAIN)
		return vouch__error_set(
			error, VOUCH_E_CONFLICT,
			"this epoch or a later epoch is already recorded");
	invariants_epoch_write(epoch);
	record = pg_write_commit(session.server);
	record->lacks_tables |= why == VOUCH_EPOCH_AGAIN;
	pg_epoch_add(record, epoch);
	return pg_leave("engine.epoch_write done",
			pg_commit_await(&session, record, 0, error));
}

enum vouch_error_code pg_contract_write(const struct vouch_config *config,
					struct pg_row row,
					const struct vouch_terms *terms,
					struct vouch_deadline deadline,
					struct vouch_error *error)
{
	const struct pg_row *newest;
	struct pg_record *record;
	struct pg_session session;
	enum vouch_error_code code;

	VOUCH_TRY(vouch__terms_check(config, terms, error));
	VOUCH_TRY(writer_connect("engine.contract_write", deadline, &session,
				 &newest, error));
	if (!newest)
		return tables_missing(error);
	if (newest->epoch != row.epoch)
		return vouch__error_set(
			error, VOUCH_E_CONFLICT,
			"the epoch is no longer the newest epoch");
	row.table = PG_CONTRACTS;
	row.contract = pg_contract_of(terms);
	record = pg_write_commit(session.server);
	pg_row_add(record, row);
	if (pg_has_module(&session.server->run) && row.pinned == VOUCH_YES) {
		session.server->run.module.waiting_row = record;
		sim_boundary("engine.contract_write requested");
	}
	code = pg_commit_await(&session, record, row.pinned == VOUCH_YES,
			       error);
	session.server->run.module.waiting_row = NULL;
	return pg_leave("engine.contract_write done", code);
}

static enum vouch_error_code contract_disown(const struct vouch_config *config,
					     uint64_t epoch,
					     const struct vouch_terms *terms,
					     struct vouch_deadline deadline,
					     struct vouch_error *error)
{
	const struct pg_row row = {
		.epoch = epoch,
		.phase = VOUCH_PHASE_IN_FORCE,
		.pinned = VOUCH_NO,
	};

	return pg_contract_write(config, row, terms, deadline, error);
}

/* Waits until the stream's own session has flushed all present WAL. */
static enum vouch_error_code barrier_await(const struct pg_session *session,
					   const struct vouch_stream *stream,
					   struct vouch_error *error)
{
	const int node = sim_node_find(stream->name);
	const struct pg_stream *sender = &session->server->run.senders[node];
	const uint64_t barrier = session->server->data.flushed->end;

	while (sender->session == strtoul(stream->session, NULL, 10) &&
	       sender->session == pg_servers[node].run.receiver.session) {
		if (sender->reported >= barrier)
			return VOUCH_OK;
		if (pg_await(session, error) != VOUCH_OK)
			break;
	}
	return vouch__error_set(error, VOUCH_E_STATE,
				"%s lags behind, or has reconnected",
				stream->name);
}

static enum vouch_error_code admit(const struct vouch_config *config,
				   const struct vouch_stream *stream,
				   struct vouch_deadline deadline,
				   char incarnation[VOUCH_NAME_SIZE],
				   struct vouch_error *error)
{
	struct pg_row row = { .table = PG_ADMISSIONS,
			      .node = sim_node_find(stream->name) };
	struct pg_session session, standby;
	const struct pg_row *newest;

	incarnation[0] = '\0';
	deadline = vouch__deadline_within(deadline, 5000);
	VOUCH_TRY(pg_connect("engine.admit",
			     vouch__config_member(config, stream->name),
			     deadline, &standby, error));
	VOUCH_COPY(row.incarnation, standby.server->run.incarnation);
	VOUCH_TRY(writer_connect("engine.admit probed", deadline, &session,
				 &newest, error));
	if (!newest)
		return tables_missing(error);
	row.epoch = newest->epoch;
	newest = pg_row_find(session.server->data.written, PG_ADMISSIONS,
			     row.node);
	if (!newest || strcmp(newest->incarnation, row.incarnation) != 0) {
		const struct pg_record *barrier = session.server->data.flushed;

		VOUCH_TRY(barrier_await(&session, stream, error));
		invariants_admission(row.node, barrier);
		pg_row_add(pg_write_commit(session.server), row);
		VOUCH_TRY(pg_commit_await(
			&session, session.server->data.written, 0, error));
	}
	strcpy(incarnation, row.incarnation);
	return pg_leave("engine.admit done", VOUCH_OK);
}

void pg_rows_entries(struct vouch_engine *engine)
{
	engine->records_observe = records_observe;
	engine->epoch_observe = epoch_observe;
	engine->epoch_write = epoch_write;
	engine->contract_disown = contract_disown;
	engine->admit = admit;
}
