/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * These are the monitor's facts and steps for a standby, and the mark of any
 * running server.
 */
#include "kernel/parts.h"
#include "records/authority/incarnation.h"
#include "records/peers/peer_positions.h"
#include "resource/machine/run.h"
#include "resource/monitor_result.h"
#include "standby/disconnect.h"
#include "standby/own_report.h"
#include "standby/upstream.h"
#include "storage/state_file.h"

enum { OWN_MS = 2000 };

/* The notifications before the next promotion wait for the monitor that finds
 * the primary lost. So only the next monitor searches for a primary, unless the
 * loss cannot be recorded. A warm standby cannot wait, because Pacemaker may
 * plan no promotion without its score. */
void agent_standby_review(struct agent_run *run)
{
	const struct vouch_config *config = run->config;

	agent_server_review(run);
	if (run->local.receiving == VOUCH_YES &&
	    !run->agent->engine->is_relayed(config, NULL)) {
		AGENT_WARN(vouch__state_note_since(config, VOUCH_FILE_STREAMED,
						   &warning));
		AGENT_WARN(vouch__state_forget(config, VOUCH_FILE_HAS_PRIMARY,
					       &warning));
	}
	if (run->action != AGENT_MONITOR || !agent_is_notified(run->agent))
		return;
	if (run->local.receiving == VOUCH_YES) {
		if (vouch__state_is_there(config, VOUCH_FILE_LEFT) != VOUCH_NO)
			AGENT_WARN(vouch__state_remove(config, VOUCH_FILE_LEFT,
						       &warning));
	} else if (run->state == AGENT_STANDBY &&
		   vouch__state_is_there(config, VOUCH_FILE_LEFT) == VOUCH_NO) {
		run->has_just_lost =
			vouch__state_keep(config, VOUCH_FILE_LEFT,
					  json_object_new_object(), VOUCH_OK,
					  VOUCH_IGNORED) == VOUCH_OK;
	}
}

/* Nobody has checked the data directory of such a standby (P6-S1). Before the
 * agent's first start there is no record, and the standby runs until its turn
 * for a restart. */
int fact_was_started_by_hand(const struct agent_run *run)
{
	char own[VOUCH_NAME_SIZE];

	if (run->local.incarnation[0] == '\0' &&
	    (run->agent->guards ||
	     vouch__incarnation_read(run->config, own, VOUCH_IGNORED) ==
		     VOUCH_E_NOT_FOUND))
		return 0;
	return !agent_incarnation_is_own(run->agent, &run->local);
}

void step_by_hand_fail(struct agent_run *run)
{
	agent_reason("this standby was not started by its agent, and is not "
		     "eligible for promotion. It will be restarted. (P6-S1)");
	run->result = agent_ends(AGENT_END_BY_HAND);
}

static void starved_report(const struct agent_run *run)
{
	agent_reason("WAL replay has stopped: %s is too low. This standby will "
		     "be restarted with a higher value.",
		     run->local.starved);
}

void step_starved_fail(struct agent_run *run)
{
	starved_report(run);
	run->result = agent_ends(AGENT_END_STARVED);
}

/* Without a cluster manager, nobody else would restart the standby. */
void step_starved_restart(struct agent_run *run)
{
	starved_report(run);
	if (agent_records_require(run))
		run->code = agent_lock_try(run->agent, "monitor", &run->error);
	if (run->code == VOUCH_OK)
		step_standby_restart(run);
}

/* --- the mark --- */

/* The server may reject queries after its next start (P6-S3). */
static void checksums_note(const struct agent *agent,
			   const struct vouch_probe *own)
{
	if (!agent->engine->rejects_queries(&agent->config))
		AGENT_WARN((own->checksums_clean == VOUCH_NO
				    ? vouch__state_note_since
				    : vouch__state_forget)(
			&agent->config, VOUCH_FILE_CHECKSUMS, &warning));
}

static void wal_query(struct agent_run *run)
{
	struct vouch_error error = { 0 };

	if (agent_self_probe(run->agent, OWN_MS, &run->own, &error)) {
		checksums_note(run->agent, &run->own);
	} else {
		agent_log(error.text);
		memset(&run->own, 0, sizeof(run->own));
	}
}

/* A streaming standby continues the WAL that it had when it connected. */
void agent_wal_observe(struct agent_run *run)
{
	run->upstream_is_due = run->local.receiving != VOUCH_YES ||
			       vouch__peer_positions_is_due(run->config);
	if (run->upstream_is_due)
		wal_query(run);
}

/* The mark moves to another timeline only if the server's history contains the
 * former mark. */
static enum vouch_error_code mark_switch(struct agent_run *run,
					 struct vouch_mark mark,
					 struct vouch_error *error)
{
	wal_query(run);
	if (run->own.condition != VOUCH_PRESENT ||
	    !vouch__position_is_reached(&run->own, mark.timeline, mark.lsn))
		return VOUCH_E_CONFLICT;
	return vouch__mark_raise(run->config, mark, run->own.history,
				 run->own.history_count, error);
}

/* The mark reveals a node that has lost WAL. If the mark cannot be written, no
 * restart would help, so the server is only degraded. The mark covers only
 * complete records. An incomplete record is gone after a crash, and the node
 * would seem to have lost WAL (P6-S1). */
void step_mark_raise(struct agent_run *run)
{
	struct vouch_mark mark = { 0, 0 };
	struct vouch_error error = { 0 };
	enum vouch_error_code code = run->agent->engine->whole_observe(
		run->config, run->local.timeline, run->local.position,
		&mark.timeline, &mark.lsn, &error);

	/* An earlier response must not be compared with the new mark. */
	run->own.condition = VOUCH_ABSENT;
	/* The next monitor finds WAL that is missing now, as during a timeline
	 * switch. */
	if (code == VOUCH_E_NOT_FOUND || !agent_warn(code, &error))
		return;
	code = vouch__mark_raise(run->config, mark, NULL, 0, &error);
	if (code == VOUCH_E_CONFLICT)
		code = mark_switch(run, mark, &error);
	if (code == VOUCH_E_CONFLICT) {
		agent_log(error.text);
		return;
	}
	run->own.condition = VOUCH_ABSENT;
	if (code != VOUCH_OK) {
		agent_reason("%s. Until that is fixed, this node cannot record "
			     "its WAL position. (P6-S1)",
			     error.text);
		run->result = agent_goes_on(run->agent, run->result);
	}
}

int fact_has_lost_wal(const struct agent_run *run)
{
	struct vouch_mark mark;

	return run->own.condition == VOUCH_PRESENT &&
	       vouch__mark_is_left(run->config, &run->own, &mark) == VOUCH_YES;
}

void step_incarnation_end(struct agent_run *run)
{
	const uint64_t end = vouch__probe_end(&run->own);
	struct vouch_mark mark = { 0, 0 };

	AGENT_WARN(vouch__mark_read(run->config, &mark, &warning));
	agent_reason("this standby has lost WAL, and is not eligible for "
		     "promotion. %s If it then does not stream from a primary, "
		     "stop it. Then run: vouch rejoin (it is at %X/%X of "
		     "timeline %u, and was at %X/%X of timeline %u, P6-S1)",
		     agent_what_follows(run), VOUCH_LSN(end), run->own.timeline,
		     VOUCH_LSN(mark.lsn), mark.timeline);
	/* After an error the mark stays, and the next start detects the loss.
	 */
	AGENT_WARN(vouch__incarnation_end(run->config, &warning));
	run->result = agent_ends(AGENT_END_LEFT);
}

/* --- the primary --- */

/* After an error the next monitor tries again. */
void step_replay_finish(struct agent_run *run)
{
	if (agent_records_open(run) &&
	    AGENT_WARN(vouch__follow(run->context, run->agent->deadline,
				     &warning)))
		AGENT_WARN(vouch__state_forget(run->config, VOUCH_FILE_AWAITED,
					       &warning));
}

void step_delay_restore(struct agent_run *run)
{
	AGENT_WARN(run->agent->engine->delay_return(
		run->config, run->agent->deadline, &warning));
}

/* A standby without a primary may have missed a notification, or its lost
 * primary may be back. */
static void disconnection_review(struct agent_run *run)
{
	const struct vouch_deadline deadline = agent_share(run->agent, 1, 4);

	vouch__context_snapshot(run->context, deadline);
	(void)vouch__disconnection_review(run->context,
					  VOUCH_DISCONNECT_IF_FENCED, deadline);
	vouch__primary_note(run->context, deadline);
	vouch__context_look_end(run->context);
	if (vouch__report_review(run->context, run->agent->deadline))
		vouch__score_offer(run->context, run->agent->deadline);
}

void agent_standby_maintain(struct agent_run *run)
{
	const int is_alone =
		!run->has_just_lost && run->local.receiving != VOUCH_YES;

	agent_contract_follow(run);
	agent_positions_record(run);
	agent_renewal_request(run);
	if ((is_alone || run->state == AGENT_WARM) &&
	    agent_is_notified(run->agent) && agent_records_open(run))
		disconnection_review(run);
}

/* The standby searches for the primary itself, without the cluster. An obstacle
 * is reported, because a standby that follows nobody protects nothing (P6-S3).
 */
void agent_primary_follow(struct agent_run *run)
{
	struct vouch_context context = { .config = run->config,
					 .engine = run->agent->engine,
					 .progress = agent_log };
	struct vouch_error error = { 0 };

	if (run->action == AGENT_MONITOR &&
	    (run->has_just_lost || !run->upstream_is_due))
		return;
	if ((run->local.receiving == VOUCH_YES ? vouch__primary_keep
					       : vouch__primary_check)(
		    &context, run->agent->deadline, &error) != VOUCH_OK)
		agent_reason("%s", error.text);
}

void agent_standby_report(struct agent_run *run)
{
	if (run->state == AGENT_STANDBY)
		agent_reads_review(run);
	if (run->state == AGENT_STANDBY && !run->has_just_lost)
		agent_backlog_request(run);
	if (run->action == AGENT_MONITOR)
		run->absent_causes |=
			VOUCH_DEGRADED_DIVERGED | VOUCH_DEGRADED_DOWN;
}
