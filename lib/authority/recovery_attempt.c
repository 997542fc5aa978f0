/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file records the outcome of a request that a crash interrupted, with an
 * explanation of what recovery read. The request ended as its grant did
 * (P6-F2).
 */
#include "authority/own_epoch.h"

#include "authority/promotion.h"
#include "common/json.h"
#include "common/shape.h"
#include "explain/story.h"
#include "kernel/facts/transitions.h"
#include "log/log.h"
#include "records/authority/cluster_records.h"
#include "records/events/attempts.h"

/* How the request ended that a crash cut off: as its grant did (P6-F2). */
struct vouch_ending {
	struct json_object *request; /* its record */
	char id[VOUCH_NAME_SIZE];
	char state[VOUCH_NAME_SIZE]; /* the last one on record, before Steady */
	int is_steady;		     /* ... and it is over */
	char outcome[VOUCH_NAME_SIZE];
	uint64_t granted;		 /* 0: it had come to no grant */
	enum vouch_grant_outcome became; /* ... which ended so */
	uint64_t epoch;			 /* 0: authority did not move */
	uint32_t timeline;		 /* that began with it; 0: not known */
	uint64_t start_lsn;
	struct json_object *account; /* how that was concluded (P6-O2) */
};

/* --- the explanation (P6-O2) ---------------------------------------------- */

static void marker_describe(const struct vouch_durable *durable, int has_moved,
			    struct vouch_account *account)
{
	const struct vouch_marker *marker = durable->marker;

	if (marker)
		vouch__account_add(account, "the marker",
				   "records epoch %" PRIu64 ", for a promotion "
				   "from timeline %u",
				   marker->epoch, marker->from_timeline);
	else if (has_moved)
		vouch__account_add(account, "the marker", "no longer exists");
	else
		vouch__account_add(
			account, "the marker",
			"does not exist, so no promotion of the server was "
			"requested");
}

static void wal_describe(const struct vouch_durable *durable,
			 struct vouch_account *account)
{
	const struct vouch_directory *directory = durable->directory;
	uint64_t began;

	if (directory->history_count == 0) {
		vouch__account_add(account, "the WAL",
				   "on timeline %u, the first timeline",
				   directory->timeline);
		return;
	}
	began = directory->history[directory->history_count - 1].end_lsn;
	vouch__account_add(account, "the WAL",
			   "on timeline %u, which began at %X/%X",
			   directory->timeline, VOUCH_LSN(began));
}

static void cluster_describe(const struct vouch_durable *durable,
			     uint64_t epoch, struct vouch_account *account)
{
	const struct vouch_grants_seen *seen = durable->seen;
	uint32_t i = 0;

	while (i < seen->count && seen->grants[i].epoch != epoch)
		i++;
	if (i < seen->count)
		vouch__account_add(account, "the cluster",
				   "records epoch %" PRIu64 " of %s as %s",
				   epoch, seen->grants[i].holder,
				   vouch__name_of(&vouch__names_outcome,
						  seen->grants[i].outcome));
	else
		vouch__account_add(account, "the cluster",
				   seen->unread
					   ? "could not read its records"
					   : "has no record of such a grant");
}

static void conclusion_describe(const struct vouch_ending *ending,
				struct vouch_account *account)
{
	char *text = account->concluded;
	size_t size = sizeof(account->concluded);

	if (ending->epoch)
		(void)snprintf(text, size,
			       "the promotion to epoch %" PRIu64
			       " took effect, and "
			       "its grant is done",
			       ending->epoch);
	else if (ending->granted && ending->became == VOUCH_GRANT_OPEN)
		(void)snprintf(text, size,
			       "the grant of epoch %" PRIu64
			       " is still open; the "
			       "next start of the server reads the WAL, and "
			       "determines the outcome",
			       ending->granted);
	else if (ending->granted)
		(void)snprintf(text, size,
			       "the promotion to epoch %" PRIu64
			       " did not take "
			       "effect, and its grant is void",
			       ending->granted);
	else
		(void)snprintf(text, size,
			       "no promotion took place: nothing was granted");
}

static void ending_account(const struct vouch_config *config,
			   const struct vouch_durable *durable,
			   struct vouch_ending *ending)
{
	struct vouch_account account = { .invariant = "P6-F2" };

	VOUCH_PRINT(account.about, "The recovery on %s after a crash",
		    config->node);
	VOUCH_PRINT(account.began,
		    "with request %s, which has no recorded outcome; its "
		    "last state was %s",
		    ending->id,
		    ending->state[0] ? ending->state : "not written yet");
	if (ending->granted)
		vouch__account_add(&account, "the journal",
				   "that request was granted epoch %" PRIu64,
				   ending->granted);
	else
		vouch__account_add(&account, "the journal",
				   "that request received no grant");
	if (durable->directory) {
		marker_describe(durable, ending->epoch != 0, &account);
		wal_describe(durable, &account);
	}
	if (durable->seen && durable->seen->asked && ending->granted)
		cluster_describe(durable, ending->granted, &account);
	conclusion_describe(ending, &account);
	ending->account = vouch__account_encode(&account);
}

/* --- the outcome ---------------------------------------------------------- */

static enum vouch_error_code ending_record(struct vouch_context *context,
					   const struct vouch_ending *ending,
					   const char *why,
					   struct vouch_error *error)
{
	const struct vouch_attempt_record asked =
		vouch__attempt_record_read(ending->request);
	const struct vouch_attempt_record record = {
		.request = ending->id,
		.outcome = ending->epoch ? "succeeded" : "aborted_on_crash",
		.why = why,
		.epoch = ending->epoch,
		.timeline = { ending->timeline != 0, ending->timeline },
		.start_lsn = { ending->timeline != 0, ending->start_lsn },
		/* The operator who asked, not the one whose command recovers.
		 */
		.operator_name =
			asked.operator_name[0] ? asked.operator_name : NULL,
		.uid = asked.uid,
		.recovery = ending->account,
	};

	if (!ending->account)
		return VOUCH_NO_MEMORY(error);
	return vouch__journal_store(context->journal, VOUCH_RECORD_OUTCOME,
				    &vouch__attempt_record_shape, &record,
				    error);
}

enum vouch_error_code vouch__recover_state(struct vouch_context *context,
					   const char *request_id,
					   const char *state,
					   struct vouch_error *error)
{
	const struct vouch_attempt_record record = {
		.request = request_id,
		.recovered_from = state,
		.to = vouch__state_name(VOUCH_STATE_STEADY),
	};

	return vouch__journal_store(context->journal, VOUCH_RECORD_TRANSITION,
				    &vouch__attempt_record_shape, &record,
				    error);
}

/* The newest state and outcome of the request; "" where none is on record. */
static int ending_visit(void *context, uint64_t sequence,
			struct json_object *json)
{
	const struct vouch_attempt_record record =
		vouch__attempt_record_read(json);
	const char *left =
		record.recovered_from[0] ? record.recovered_from : record.from;
	struct vouch_ending *ending = context;

	(void)sequence;
	if (strcmp(record.request, ending->id) != 0)
		return 0;
	if (ending->state[0] == '\0' && record.to[0] != '\0') {
		ending->is_steady =
			strcmp(record.to,
			       vouch__state_name(VOUCH_STATE_STEADY)) == 0;
		VOUCH_PRINT(ending->state, "%s",
			    ending->is_steady ? left : record.to);
	}
	if (ending->outcome[0] == '\0')
		VOUCH_PRINT(ending->outcome, "%s", record.outcome);
	return ending->state[0] != '\0' && ending->outcome[0] != '\0';
}

/* The epoch that the request was granted, and whether that promotion happened.
 */
static enum vouch_error_code epoch_find(struct vouch_context *context,
					struct vouch_ending *ending,
					struct vouch_error *error)
{
	VOUCH_LOCAL_ARRAY(struct vouch_cluster_grant, grants, VOUCH_GRANTS_MAX);
	uint32_t count = VOUCH_GRANTS_MAX;

	VOUCH_TRY(
		vouch__records_grants(context->journal, grants, &count, error));
	for (uint32_t i = 0; i < count; i++) {
		if (strcmp(grants[i].request_id, ending->id) != 0)
			continue;
		ending->granted = grants[i].epoch;
		ending->became = grants[i].outcome;
		if (vouch__cluster_grant_happened(&grants[i]))
			ending->epoch = grants[i].epoch;
	}
	return VOUCH_OK;
}

static enum vouch_error_code ending_report(struct vouch_context *context,
					   const struct vouch_ending *ending,
					   struct vouch_error *error)
{
	const char *node = context->config->node;
	char why[VOUCH_TEXT_SIZE];

	if (ending->epoch)
		VOUCH_PRINT(why,
			    "the attempt was interrupted after the "
			    "promotion took effect: the grant of epoch "
			    "%" PRIu64 " is done (P6-F2)",
			    ending->epoch);
	else
		VOUCH_PRINT(why, "the attempt was interrupted%s%s (P6-F2)",
			    ending->state[0] ? " in state " : "",
			    ending->state);
	vouch__event_emit(context->config,
			  &(struct vouch_event){
				  .name = ending->epoch ? "transition_completed"
							: "aborted_on_crash",
				  .request_id = ending->id,
				  .candidate = node,
				  .new_primary = ending->epoch ? node : "",
				  .last_state = ending->state,
				  .reason = why,
				  .epoch = ending->epoch });
	return ending_record(context, ending, why, error);
}

/* Returns true if the outcome has yet to be recorded. An error after the server
 * was asked to promote does not show what the server then did. */
static int is_unreported(const struct vouch_ending *ending)
{
	return ending->outcome[0] == '\0' ||
	       (strcmp(ending->outcome, "failed") == 0 && ending->epoch);
}

/* No server ran since the promotion, so the promotion made this timeline. */
static void result_read(struct vouch_ending *ending,
			const struct vouch_durable *durable)
{
	const struct vouch_directory *directory = durable->directory;
	const struct vouch_marker *marker = durable->marker;

	if (!ending->epoch || !marker || marker->epoch != ending->epoch ||
	    directory->history_count == 0)
		return;
	ending->timeline = directory->timeline;
	ending->start_lsn =
		directory->history[directory->history_count - 1].end_lsn;
}

/* The last request was interrupted if it has no outcome. Without a marker, its
 * timeline is not reported. */
enum vouch_error_code
vouch__attempt_recover(struct vouch_context *context,
		       const struct vouch_durable *durable,
		       struct vouch_error *error)
{
	struct vouch_ending ending = { .epoch = 0 };
	enum vouch_error_code code = vouch__journal_find_standing(
		context->journal, VOUCH_RECORD_REQUEST, &ending.request, error);

	if (code == VOUCH_E_NOT_FOUND)
		return VOUCH_OK;
	VOUCH_TRY(code);
	code = vouch__json_get_text(ending.request, "request", ending.id,
				    sizeof(ending.id), error);
	if (code == VOUCH_OK)
		code = vouch__journal_visit_types(
			context->journal,
			VOUCH_LIST(VOUCH_RECORD_TRANSITION,
				   VOUCH_RECORD_OUTCOME),
			1, ending_visit, &ending, error);
	if (code == VOUCH_OK && strcmp(ending.outcome, "succeeded") != 0)
		code = epoch_find(context, &ending, error);
	result_read(&ending, durable);
	if (code == VOUCH_OK && is_unreported(&ending)) {
		ending_account(context->config, durable, &ending);
		code = ending_report(context, &ending, error);
	}
	json_object_put(ending.account);
	json_object_put(ending.request);
	if (code != VOUCH_OK || ending.is_steady || ending.state[0] == '\0')
		return code;
	return vouch__recover_state(context, ending.id, ending.state, error);
}

enum vouch_error_code vouch__recover_attempt(struct vouch_context *context,
					     struct vouch_error *error)
{
	static const struct vouch_durable nothing;

	return vouch__attempt_recover(context, &nothing, error);
}
