/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* What an attempt leaves behind: its records in the journal, and its events. */
#include "authority/promotion_run.h"
#include "common/log_line.h"
#include "log/log.h"
#include "records/authority/cluster_records.h"
#include "records/sites/sites.h"
#include "summary/decision.h"

void vouch__promotion_progress(struct vouch_promotion *run, const char *text)
{
	vouch__log(LOG_DEBUG, "%s: %s", run->result->request_id, text);
	vouch__standby_report(run->context, text);
}

/* With synchronous replication the outage lasts until vouch__pause_finish(). */
static void pause_put(const struct vouch_promotion *run,
		      struct vouch_attempt_record *record,
		      struct vouch_happening *happening)
{
	const int is_sealed = strstr(happening->cause_from, " SEAL") != NULL;
	const int64_t earliest_ms =
		vouch__pause_earliest_ms(&run->pause, is_sealed);

	record->last_commit_ms = (uint64_t)earliest_ms;
	happening->pause_ms =
		vouch__pause_least_ms(&run->pause, is_sealed, run->writes_ms);
	if (run->config->k == 0)
		vouch__pause_close(happening, earliest_ms, run->writes_ms);
}

/* The kernel took this site's record of the other one's WAL for a primary's. */
static void arrival_describe(const struct vouch_promotion *run,
			     struct vouch_happening *happening)
{
	VOUCH_LOCAL(struct vouch_granted, granted);
	const struct vouch_cluster_grant *before = NULL;
	struct vouch_sites sites;

	if (vouch__sites_read(run->config, &sites, VOUCH_IGNORED) != VOUCH_OK ||
	    vouch__granted_read(
		    run->context,
		    vouch__deadline_in(run->config->probe_timeout_ms), granted,
		    VOUCH_IGNORED) != VOUCH_OK)
		return;
	for (uint32_t i = 0; i < granted->count; i++)
		if (vouch__cluster_grant_happened(&granted->grants[i]) &&
		    granted->grants[i].epoch < run->result->epoch &&
		    (!before || granted->grants[i].epoch > before->epoch))
			before = &granted->grants[i];
	if (!before || !vouch__grant_is_taken(before))
		return;
	happening->is_whole = strstr(before->request_id, VOUCH_TAKEN_BY_SEAL)
				      ? VOUCH_YES
				      : VOUCH_UNKNOWN;
	(void)snprintf(happening->last_primary, VOUCH_NAME_SIZE,
		       VOUCH_SITE_HOLDER "%.32s", sites.other);
	VOUCH_PRINT(happening->cause,
		    happening->is_whole == VOUCH_YES
			    ? "the database moved here from site %s"
			    : "the loss of site %s was accepted",
		    sites.other);
}

/* Writes an outcome, with what every node reports about the attempt
 * (records/events/cluster_history.h).
 */
static enum vouch_error_code happening_put(const struct vouch_promotion *run,
					   struct vouch_attempt_record *record,
					   struct json_object *json)
{
	struct vouch_happening happening;

	vouch__happening_begin(&happening);
	VOUCH_COPY(happening.node, run->config->node);
	if (run->ended_in)
		VOUCH_PRINT(happening.cause, "%.*s",
			    (int)sizeof(happening.cause) - 1, record->why);
	else if (run->result->epoch != 0)
		vouch__happening_permitted(run->result->proof, &happening);
	else
		vouch__happening_refused(run->result->proof, &happening);
	if (run->newest_epoch != 0)
		happening.after = run->newest_epoch;
	if (run->writes_ms != 0)
		pause_put(run, record, &happening);
	if (!run->ended_in && run->result->epoch != 0)
		arrival_describe(run, &happening);
	VOUCH_TRY(vouch__shape_put(&vouch__attempt_record_shape, record, json));
	return vouch__happening_put_more(json, &happening);
}

enum vouch_error_code
vouch__promotion_record(struct vouch_promotion *run, const char *type,
			struct vouch_attempt_record record)
{
	struct json_object *json = json_object_new_object();
	enum vouch_error_code code;

	record.request = run->result->request_id;
	record.elapsed_ms = (struct vouch_number){ 1, vouch__clock_steady_ms() -
							      run->began_ms };
	record.rule = run->rule;
	record.ended_by = run->ended_in ? "error" : NULL;
	record.aside = run->aside;
	code = record.outcome ? happening_put(run, &record, json)
			      : vouch__shape_put(&vouch__attempt_record_shape,
						 &record, json);
	return vouch__journal_keep(run->context->journal, type, json, code,
				   run->error);
}

enum vouch_error_code vouch__promotion_outcome(struct vouch_promotion *run,
					       const char *outcome,
					       const char *why)
{
	const int has_moved = run->result->epoch != 0;
	const int was_typed = run->config->operator_name[0] != '\0';
	const struct vouch_attempt_record record = {
		.outcome = outcome,
		.why = why,
		.epoch = run->result->epoch,
		.timeline = { has_moved, run->result->timeline },
		.start_lsn = { has_moved, run->start_lsn },
		.took_writes_ms = (uint64_t)run->writes_ms,
		.operator_name = was_typed ? run->config->operator_name : NULL,
		.uid = { was_typed, run->config->operator_uid },
	};

	return vouch__promotion_record(run, VOUCH_RECORD_OUTCOME, record);
}

enum vouch_error_code vouch__promotion_step(struct vouch_promotion *run,
					    enum vouch_state to)
{
	const struct vouch_attempt_record step = {
		.from = vouch__state_name(run->state),
		.to = vouch__state_name(to),
	};
	enum vouch_error_code code;

	if (!vouch__transition_is_legal(run->state, to))
		return vouch__error_set(
			run->error, VOUCH_E_STATE,
			"invalid state transition from %s to %s (%s)",
			vouch__state_name(run->state), vouch__state_name(to),
			vouch__step_text(
				vouch__transition_check(run->state, to)));
	code = vouch__promotion_record(run, VOUCH_RECORD_TRANSITION, step);
	vouch__log(LOG_DEBUG, "%s: %s to %s after %" PRIu64 " ms: %s",
		   run->result->request_id, vouch__state_name(run->state),
		   vouch__state_name(to),
		   vouch__clock_steady_ms() - run->began_ms,
		   code == VOUCH_OK ? "journalled" : run->error->text);
	if (code == VOUCH_OK)
		run->state = to;
	return code;
}

void vouch__promotion_emit(struct vouch_promotion *run, const char *name,
			   const char *text)
{
	struct vouch_event event = {
		.name = name,
		.request_id = run->result->request_id,
		.candidate = run->config->node,
		.reason = text,
		.current_primary = run->holder,
		.new_primary = run->result->epoch ? run->config->node : "",
		.last_state = run->ended_in,
		.invariant = run->invariant,
		.rule = run->rule,
		.epoch = run->result->epoch,
	};

	vouch__event_emit(run->config, &event);
}
