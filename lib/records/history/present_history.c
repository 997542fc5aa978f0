/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file records the beginning of a new history, and removes the records of
 * other histories from this node and from the CIB.
 */
#include "records/history/present_history.h"

#include "common/log_line.h"
#include "common/os/processes.h"
#include "records/authority/cluster_records.h"
#include "records/authority/fencing_snapshot.h"
#include "records/authority/incarnation.h"
#include "records/peers/server_states.h"
#include "storage/state_file.h"

/* --- a new history -------------------------------------------------------- */

static VOUCH_TABLE(history_shape, vouch_new_history,
	VOUCH_FIELD(vouch_new_history, epoch, "epoch", U64),
	VOUCH_FIELD(vouch_new_history, holder, "holder", NAME),
	VOUCH_FIELD(vouch_new_history, system_id, "system_id", WIDE),
	VOUCH_FIELD(vouch_new_history, timeline, "timeline", U32),
	VOUCH_FIELD(vouch_new_history, from_timeline, "from_timeline", U32),
	VOUCH_FIELD(vouch_new_history, from_lsn, "from_lsn", WIDE),
	VOUCH_FIELD(vouch_new_history, discards, "discards", FLAG),
	VOUCH_FIELD_LIST(vouch_new_history, copiers, "copiers", copier_count),
);

/* An earlier release wrote no confirmation. */
#define CONFIRMED(f, key, kind)                                                \
	VOUCH_OPTIONAL(vouch_new_history_progress, confirmation.f,             \
		       "confirmed_" key, kind)

static VOUCH_TABLE(progress_shape, vouch_new_history_progress,
	VOUCH_FIELD(vouch_new_history_progress, step, "step", COUNT),
	VOUCH_FIELD(vouch_new_history_progress, command, "command", NAME),
	VOUCH_FIELD(vouch_new_history_progress, request_id, "request", NAME),
	VOUCH_FIELD(vouch_new_history_progress, incarnation, "incarnation",
		    NAME),
	VOUCH_FIELD(vouch_new_history_progress, follows, "follows", U64),
	VOUCH_FIELD(vouch_new_history_progress, old_timeline, "old_timeline",
		    U32),
	VOUCH_FIELD(vouch_new_history_progress, was_standby, "was_standby",
		    FLAG),
	CONFIRMED(kind, "kind", U32),
	CONFIRMED(operator_name, "operator_name", NAME),
	CONFIRMED(history, "history", WIDE),
	CONFIRMED(other_history, "other_history", WIDE),
	CONFIRMED(epoch, "epoch", U64),
	CONFIRMED(directory.system_id, "system_id", WIDE),
	CONFIRMED(directory.timeline, "timeline", U32),
	CONFIRMED(directory.end_lsn, "end_lsn", WIDE),
	CONFIRMED(directory.incarnation, "incarnation", NAME),
	CONFIRMED(before_upgrade, "before_upgrade", U32),
	VOUCH_NESTED(vouch_new_history_progress, history, "", INLINE,
		     history_shape, 0),
	VOUCH_NESTED(vouch_new_history_progress, loss, "loss", OBJECT,
		     vouch__loss_shape, VOUCH_MAY_LACK),
);

enum vouch_error_code vouch__new_history_read(struct vouch_context *context,
					      struct vouch_new_history *history,
					      struct vouch_error *error)
{
	return vouch__named_load(context, VOUCH_NAMED_NEW_HISTORY,
				 &history_shape, history, error);
}

enum vouch_error_code
vouch__new_history_write(struct vouch_context *context,
			 const struct vouch_new_history *history,
			 struct vouch_error *error)
{
	return vouch__named_store(context, VOUCH_NAMED_NEW_HISTORY,
				  &history_shape, history, error);
}

int vouch__new_history_leaves(const struct vouch_new_history *history,
			      const struct vouch_directory *directory)
{
	return history->epoch != 0 &&
	       (directory->system_id != history->system_id ||
		directory->timeline < history->timeline);
}

int vouch__new_history_continues(const struct vouch_new_history *history,
				 const struct vouch_directory *directory)
{
	return !history->discards &&
	       directory->system_id == history->system_id &&
	       directory->timeline == history->from_timeline &&
	       directory->log_end != 0 &&
	       directory->log_end <= history->from_lsn;
}

int vouch__new_history_orders_copy(const struct vouch_new_history *history,
				   const char *node, int has_database)
{
	return vouch__names_have(history->copiers, history->copier_count,
				 node) &&
	       (history->discards || !has_database);
}

const char *vouch__new_history_progress_command(
	const struct vouch_new_history_progress *progress)
{
	if (!vouch__stored_command_is_known(progress->command))
		return "vouch doctor";
	if (strcmp(progress->command, VOUCH_NEW_HISTORY_STORED_COMMAND) != 0)
		return progress->command;
	return progress->history.discards ? "vouch bootstrap"
					  : "vouch accept-loss";
}

const char *
vouch__new_history_resumption(const struct vouch_config *config,
			      const struct vouch_new_history_progress *progress)
{
	VOUCH_LOCAL(struct vouch_directory, directory);

	if (progress->was_standby &&
	    vouch__engine_of(config)->directory_observe(
		    config, directory, VOUCH_IGNORED) == VOUCH_OK &&
	    vouch__incarnation_goes_on(config, directory) == VOUCH_NO)
		return "vouch bootstrap";
	return vouch__new_history_progress_command(progress);
}

enum vouch_error_code
vouch__new_history_progress_read(const struct vouch_config *config,
				 struct vouch_new_history_progress *progress,
				 struct vouch_error *error)
{
	const enum vouch_error_code code =
		vouch__state_load(config, VOUCH_FILE_NEW_HISTORY,
				  &progress_shape, progress, error);

	return code == VOUCH_E_NOT_FOUND ? VOUCH_OK : code;
}

enum vouch_error_code vouch__new_history_progress_write(
	const struct vouch_config *config,
	const struct vouch_new_history_progress *progress,
	struct vouch_error *error)
{
	return vouch__state_store(config, VOUCH_FILE_NEW_HISTORY,
				  &progress_shape, progress, error);
}

enum vouch_new_history_claim vouch__new_history_claim_check(
	struct vouch_context *context,
	const struct vouch_new_history_progress *progress,
	struct vouch_deadline deadline, struct vouch_error *error)
{
	VOUCH_LOCAL(struct vouch_granted, granted);
	const struct vouch_cluster_grant *last;

	if (vouch__granted_read(context, deadline, granted, error) !=
		    VOUCH_OK ||
	    granted->cluster != VOUCH_OK)
		return VOUCH_CLAIM_UNKNOWN;
	last = vouch__granted_last(granted->grants, granted->count,
				   VOUCH_GRANTED_AT_ALL);
	if (!last || last->epoch < progress->history.epoch)
		return VOUCH_CLAIM_NOT_MADE;
	if (strcmp(last->request_id, progress->request_id) != 0 ||
	    last->outcome == VOUCH_GRANT_VOID)
		return VOUCH_CLAIM_OVER;
	return vouch__cluster_grant_happened(last) ? VOUCH_CLAIM_CLOSED
						   : VOUCH_CLAIM_OPEN;
}

/* --- records of other histories ------------------------------------------- */

/* Ids are JSON numbers, which many readers keep exactly up to 53 bits. */
enum { ID_BITS = 52 };

enum vouch_error_code vouch__history_draw(uint64_t *id,
					  struct vouch_error *error)
{
	if (!vouch__random_fill(id, sizeof(*id)))
		return vouch__error_set(error, VOUCH_E_IO,
					"could not generate a random history "
					"id: %m");
	*id = *id >> (64 - ID_BITS) | UINT64_C(1) << ID_BITS;
	return VOUCH_OK;
}

static void report(const struct vouch_context *context, const char *text)
{
	if (context->progress)
		context->progress(text);
	else
		vouch__log(LOG_NOTICE, "%s", text);
}

/* These describe the data directory, a command under way or what Pacemaker
 * shows. None of them names an epoch. */
static int outlasts_history(enum vouch_state_file file)
{
	return file == VOUCH_FILE_REJOIN || file == VOUCH_FILE_REJOIN_AWAY ||
	       file == VOUCH_FILE_JOINING || file == VOUCH_FILE_DOWN ||
	       file == VOUCH_FILE_LOSSES || file == VOUCH_FILE_GUARDED ||
	       file == VOUCH_FILE_DEGRADED;
}

enum vouch_error_code vouch__history_set_aside(struct vouch_context *context,
					       struct vouch_error *error)
{
	enum vouch_error_code code = VOUCH_OK;

	report(context, "this node's records belong to another history, and "
			"are void. Its journal is kept as journal.before-* "
			"(P6-A1)");
	for (enum vouch_state_file file = 0;
	     code == VOUCH_OK && file < VOUCH_FILE_JOURNAL; file++)
		if (!outlasts_history(file))
			code = vouch__state_forget(context->config, file,
						   error);
	return code == VOUCH_OK ? vouch__journal_retire(context->journal, error)
				: code;
}

static enum vouch_error_code record_remove(struct vouch_context *context,
					   const char *name,
					   struct vouch_deadline deadline,
					   struct vouch_error *error)
{
	return context->cluster_ops->named_set(context->cluster, deadline, name,
					       NULL, error);
}

/* They go before the grants, which are what shows that they are void. */
static enum vouch_error_code
companions_remove(struct vouch_context *context,
		  const struct vouch_history *present,
		  struct vouch_deadline deadline, struct vouch_error *error)
{
	struct vouch_new_history begun;
	struct vouch_cluster_seal seal;
	enum vouch_error_code code;

	VOUCH_TRY(vouch__new_history_read(context, &begun, error));
	if (begun.epoch != 0 && begun.epoch != present->first_epoch) {
		VOUCH_TRY(record_remove(context, "upgrade", deadline, error));
		VOUCH_TRY(record_remove(context, VOUCH_NAMED_NEW_HISTORY,
					deadline, error));
	}
	code = context->cluster_ops->seal_observe(context->cluster, deadline,
						  &seal, error);
	if (code == VOUCH_OK && seal.history != present->id)
		return record_remove(context, "seal", deadline, error);
	return code == VOUCH_E_NOT_FOUND ? VOUCH_OK : code;
}

static enum vouch_error_code cib_clear(struct vouch_context *context,
				       const struct vouch_history *present,
				       const struct vouch_grant_list *cib,
				       struct vouch_deadline deadline,
				       struct vouch_error *error)
{
	enum vouch_error_code code =
		companions_remove(context, present, deadline, error);

	report(context, "the CIB has grants of another history. These grants "
			"are void, and are being removed (P6-A1)");
	/* The grants with an id go last, because they identify those without
	 * one. */
	for (int named = 0; named <= 1; named++) {
		for (uint32_t i = 0; code == VOUCH_OK && i < cib->count; i++) {
			const struct vouch_cluster_grant *grant =
				&cib->grants[i];
			char name[VOUCH_NAME_SIZE];

			if ((grant->history.id != 0) != named ||
			    vouch__history_standing(
				    present, vouch__history_id(present, cib, i),
				    grant->epoch) == VOUCH_HISTORY_COUNTS)
				continue;
			VOUCH_PRINT(name, "grant-%" PRIu64, grant->epoch);
			code = record_remove(context, name, deadline, error);
		}
	}
	vouch__context_look_end(context);
	return code;
}

/* Returns NULL after an error. The caller frees the result. */
static struct vouch_granted *granted_read(struct vouch_context *context,
					  struct vouch_deadline deadline,
					  struct vouch_error *error)
{
	struct vouch_granted *granted = malloc(sizeof(*granted));

	if (!granted)
		(void)VOUCH_NO_MEMORY(error);
	else if (vouch__granted_read_all(context, deadline, granted, error) ==
			 VOUCH_OK &&
		 granted->cluster == VOUCH_OK)
		return granted;
	free(granted);
	return NULL;
}

enum vouch_error_code vouch__history_clear_cib(
	struct vouch_context *context, const struct vouch_history *present,
	struct vouch_deadline deadline, struct vouch_error *error)
{
	VOUCH_OWNED(struct vouch_granted, granted) =
		granted_read(context, deadline, error);

	if (!granted)
		return error->code;
	return cib_clear(context, present, &granted->cib, deadline, error);
}

int vouch__cib_is_whole(const struct vouch_context *context)
{
	struct vouch_generation generation;

	if (!context->cluster || !context->cluster_ops->generation_seen)
		return 0;
	context->cluster_ops->generation_seen(context->cluster, &generation);
	return generation.now != 0 && !generation.absent &&
	       generation.doubted == 0;
}

static enum vouch_history_step step_choose(struct vouch_context *context,
					   const struct vouch_granted *granted,
					   struct vouch_deadline deadline)
{
	const struct vouch_cluster_grant *own = vouch__granted_last(
		granted->journal.grants, granted->journal.count,
		VOUCH_GRANTED_STANDING);
	const struct vouch_cluster_grant *shared =
		vouch__granted_last(granted->cib.grants, granted->cib.count,
				    VOUCH_GRANTED_STANDING);
	struct vouch_history_sight sight;

	if (!granted->has_others)
		return VOUCH_HISTORY_STAY;
	if (own && shared && own->epoch == shared->epoch &&
	    strcmp(own->incarnation, shared->incarnation) == 0)
		shared = NULL;
	sight = (struct vouch_history_sight){
		.journal_holder_writes =
			own && vouch__holder_position(context, own, deadline),
		.cib_holder_writes =
			shared &&
			vouch__holder_position(context, shared, deadline),
		.is_journal_holder =
			own && strcmp(own->holder, context->config->node) == 0,
		.cib_is_whole = vouch__cib_is_whole(context),
	};
	return vouch__history_step(&granted->present, &granted->journal,
				   &granted->cib, &sight);
}

enum vouch_history_step vouch__history_settle(struct vouch_context *context,
					      struct vouch_deadline deadline)
{
	struct vouch_error error = { 0 };
	/* The caller reads the grants next, and reports if that fails. */
	struct vouch_granted *granted = granted_read(context, deadline, &error);
	const enum vouch_history_step step =
		granted ? step_choose(context, granted, deadline)
			: VOUCH_HISTORY_STAY;
	enum vouch_error_code code = VOUCH_OK;

	if (step == VOUCH_HISTORY_SET_ASIDE)
		code = vouch__history_set_aside(context, &error);
	else if (step == VOUCH_HISTORY_CLEAR_CIB)
		code = cib_clear(context, &granted->present, &granted->cib,
				 deadline, &error);
	if (code != VOUCH_OK)
		report(context, error.text);
	free(granted);
	return step;
}

void vouch__history_own(struct vouch_context *context,
			struct vouch_history *history)
{
	struct vouch_cluster_grant grants[VOUCH_GRANTS_MAX];
	struct vouch_grant_list journal = { grants, VOUCH_GRANTS_MAX, 0 };
	struct vouch_grant_list none = { NULL, 0, 0 };

	if (!context->journal ||
	    vouch__records_grants(context->journal, grants, &journal.count,
				  VOUCH_IGNORED) != VOUCH_OK)
		journal.count = 0;
	vouch__history_find(&journal, &none, history);
}
