/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file records in an epoch's row what a promotion can lose. The row is
 * replicated, so those facts outlive the primary. */
#include "common/log_line.h"
#include "engines/postgresql/client/client.h"
#include "engines/postgresql/datadir/unlogged.h"
#include "engines/postgresql/health/health.h"
#include "engines/postgresql/module/module.h"
#include "engines/postgresql/promotion/promotion.h"

/* A promotion reads so many directory entries at most, which takes a few
 * milliseconds. A background job reads a larger data directory. */
enum { FILES_AT_PROMOTION = 10000 };

static const char *sql_of(enum vouch_answer answer)
{
	return answer == VOUCH_YES  ? "true"
	       : answer == VOUCH_NO ? "false"
				    : "NULL";
}

/* Earlier releases ignore additional columns. Adding them locks the table on
 * the standbys too, so that is done only once. */
static enum vouch_error_code update_begin(PGconn *connection,
					  struct vouch_deadline deadline,
					  struct vouch_error *error)
{
	static const char has_columns[] =
		"SELECT EXISTS (SELECT FROM pg_attribute WHERE attname ="
		" 'emptied_unlogged' AND attrelid = ' "
		"pg_vouch.epoch'::regclass)";
	static const char columns_add[] =
		"SET LOCAL client_min_messages = warning;"
		" ALTER TABLE pg_vouch.epoch ADD IF NOT EXISTS server_module "
		"text,"
		" ADD guarded boolean, ADD asynchronous_commits boolean,"
		" ADD emptied_unlogged boolean";

	VOUCH_TRY(vouch__pg_command(
		connection, "BEGIN; SET LOCAL synchronous_commit = local",
		deadline, error));
	VOUCH_TRY(vouch__pg_tables_check(connection, deadline, error));
	return vouch__pg_select_answer(connection, has_columns, deadline,
				       error) == VOUCH_NO
		       ? vouch__pg_ddl(connection, columns_add, deadline, NULL,
				       error)
		       : VOUCH_OK;
}

/* The row is locked before the module learns of it, so the module's own update
 * comes last. An earlier module ignores the request, and lacks the field. */
static enum vouch_error_code facts_write(PGconn *connection, uint64_t epoch,
					 enum vouch_answer emptied,
					 struct vouch_deadline deadline,
					 struct vouch_error *error)
{
	VOUCH_LOCAL(struct vouch_pg_module, module);
	const struct vouch_module_state *state = &module->state;
	char sql[4 * VOUCH_TEXT_SIZE];

	VOUCH_TRY(vouch__pg_module_query(connection, deadline, module, error));
	VOUCH_TRY(update_begin(connection, deadline, error));
	VOUCH_TRY(VOUCH_BUILD(
		sql, error,
		"UPDATE pg_vouch.epoch SET server_module = nullif('%s', ''),"
		" guarded = current_setting('" VOUCH_PG_GUARD "', true)"
		" IS NOT NULL, emptied_unlogged = %s WHERE epoch = %" PRIu64,
		state->status == VOUCH_MODULE_OFF      ? ""
		: state->status != VOUCH_MODULE_ACTIVE ? VOUCH_PG_EPOCH_DEGRADED
		: state->forces_synchronous_commit     ? VOUCH_PG_EPOCH_FORCING
						       : VOUCH_PG_EPOCH_ACTIVE,
		sql_of(emptied), epoch));
	if (state->status == VOUCH_MODULE_ACTIVE)
		vouch__append(sql, sizeof(sql), ";",
			      "SET vouch.epoch = '%" PRIu64 "';"
			      "UPDATE pg_vouch.epoch SET asynchronous_commits ="
			      " (current_setting('vouch.state')::json"
			      "->>'has_asynchronous_commits')::boolean"
			      " WHERE epoch = %" PRIu64,
			      epoch, epoch);
	vouch__append(sql, sizeof(sql), ";", "COMMIT");
	return vouch__pg_command(connection, sql, deadline, error);
}

static void failure_log(uint64_t epoch, const struct vouch_error *error)
{
	vouch__log(LOG_WARNING,
		   "could not record the state of the server module and of "
		   "unlogged tables in epoch %" PRIu64 ": %s",
		   epoch, error->text);
}

void vouch__pg_loss_facts_record(const struct vouch_config *config,
				 PGconn *connection,
				 const struct vouch_epoch *epoch,
				 enum vouch_epoch_why why,
				 struct vouch_deadline deadline)
{
	/* Without a cluster manager, no background job follows. */
	const size_t files = strcmp(config->manager, "none") == 0
				     ? SIZE_MAX
				     : FILES_AT_PROMOTION;
	enum vouch_answer emptied = VOUCH_UNKNOWN;
	struct vouch_error error = { 0 };

	if (why == VOUCH_EPOCH_PROMOTED)
		emptied = vouch__pg_unlogged_were_kept(config, epoch->timeline)
				  ? VOUCH_NO
				  : vouch__pg_unlogged_exist(
					    config, files,
					    vouch__deadline_within(deadline,
								   1000));
	if (facts_write(connection, epoch->epoch, emptied, deadline, &error) !=
	    VOUCH_OK)
		failure_log(epoch->epoch, &error);
}

static enum vouch_error_code emptied_write(const struct vouch_config *config,
					   uint64_t epoch,
					   enum vouch_answer emptied,
					   struct vouch_deadline deadline,
					   struct vouch_error *error)
{
	VOUCH_PG_POOLED(connection, config, NULL);
	char sql[VOUCH_TEXT_SIZE];

	VOUCH_TRY(vouch__pg_ask_local(config, deadline, &connection, NULL,
				      error));
	VOUCH_TRY(update_begin(connection, deadline, error));
	VOUCH_TRY(VOUCH_BUILD(sql, error,
			      "UPDATE pg_vouch.epoch SET emptied_unlogged = %s"
			      " WHERE epoch = %" PRIu64 "; COMMIT",
			      sql_of(emptied), epoch));
	return vouch__pg_command(connection, sql, deadline, error);
}

enum vouch_error_code
vouch__pg_loss_facts_complete(const struct vouch_config *config, uint64_t epoch,
			      struct vouch_deadline deadline,
			      struct vouch_loss_facts *facts,
			      struct vouch_error *error)
{
	struct vouch_promoted newest;
	uint32_t count = 1;

	*facts = (struct vouch_loss_facts){ 0 };
	VOUCH_TRY(vouch__pg_promotions_observe(config, deadline, &newest,
					       &count, error));
	if (count == 0 || newest.epoch != epoch)
		return VOUCH_OK;
	*facts = newest.promotion;
	if (facts->empties_unlogged != VOUCH_UNKNOWN)
		return VOUCH_OK;
	facts->empties_unlogged =
		vouch__pg_unlogged_exist(config, SIZE_MAX, deadline);
	return emptied_write(config, epoch, facts->empties_unlogged, deadline,
			     error);
}
