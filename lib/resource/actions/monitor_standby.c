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
#include "standby/unopened.h"
#include "standby/upstream.h"
#include "storage/state_file.h"

enum { OWN_MS = 2000 };

int fact_loss_is_recorded(struct agent_run *run)
{
	return vouch__state_is_there(run->config, VOUCH_FILE_LEFT) != VOUCH_NO;
}

/* Without the record, this monitor searches for the primary itself. */
void step_loss_record(struct agent_run *run)
{
	run->has_just_lost =
		vouch__state_keep(run->config, VOUCH_FILE_LEFT,
				  json_object_new_object(), VOUCH_OK,
				  VOUCH_IGNORED) == VOUCH_OK;
}

void step_loss_forget(struct agent_run *run)
{
	agent_run_warn(run, vouch__state_remove(run->config, VOUCH_FILE_LEFT,
						&run->warning));
}

int fact_has_just_lost(struct agent_run *run)
{
	return run->has_just_lost;
}

/* Nobody has checked the data directory of such a standby (P6-S1). Before the
 * agent's first start there is no record, and the standby runs until its turn
 * for a restart. */
int fact_was_started_by_hand(struct agent_run *run)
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

int fact_is_starved(struct agent_run *run)
{
	return run->local.starved[0] != '\0';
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
	step_records_open(run);
	if (run->code == VOUCH_OK)
		run->code = agent_lock_try(run->agent, "monitor", &run->error);
	if (run->code == VOUCH_OK)
		step_standby_restart(run);
}

/* --- the mark --- */

/* The server may reject queries after its next start (P6-S3). */
static void checksums_note(const struct agent *agent,
			   const struct vouch_probe *own)
{
	struct vouch_error error = { 0 };

	if (!agent->engine->is_starting(&agent->config) &&
	    (own->checksums_clean == VOUCH_NO ? vouch__state_note_since
					      : vouch__state_forget)(
		    &agent->config, VOUCH_FILE_CHECKSUMS, &error) != VOUCH_OK)
		agent_log(error.text);
}

void step_wal_query(struct agent_run *run)
{
	if (agent_self_probe(run->agent, OWN_MS, &run->own, &run->warning)) {
		checksums_note(run->agent, &run->own);
	} else {
		agent_log(run->warning.text);
		memset(&run->own, 0, sizeof(run->own));
	}
}

/* The mark moves to another timeline only if the server's history contains the
 * former mark. */
static enum vouch_error_code mark_switch(struct agent_run *run,
					 struct vouch_mark mark,
					 struct vouch_error *error)
{
	step_wal_query(run);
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
		&mark.timeline, &mark.lsn, &run->warning);

	/* An earlier response must not be compared with the new mark. */
	run->own.condition = VOUCH_ABSENT;
	/* The next monitor finds WAL that is missing now, as during a timeline
	 * switch. */
	if (code == VOUCH_E_NOT_FOUND || !agent_run_warn(run, code))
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

int fact_has_lost_wal(struct agent_run *run)
{
	struct vouch_mark mark;

	return run->own.condition == VOUCH_PRESENT &&
	       vouch__mark_is_left(run->config, &run->own, &mark) == VOUCH_YES;
}

void step_incarnation_end(struct agent_run *run)
{
	const uint64_t end = vouch__probe_end(&run->own);
	struct vouch_mark mark = { 0, 0 };

	agent_run_warn(run,
		       vouch__mark_read(run->config, &mark, &run->warning));
	agent_reason("this standby has lost WAL, and is not eligible for "
		     "promotion. %s If it then does not stream from a primary, "
		     "stop it. Then run: vouch rejoin (it is at %X/%X of "
		     "timeline %u, and was at %X/%X of timeline %u, P6-S1)",
		     fact_is_managed(run) ? "It will be restarted."
					  : "Run: vouch stop && vouch start",
		     VOUCH_LSN(end), run->own.timeline, VOUCH_LSN(mark.lsn),
		     mark.timeline);
	/* After an error the mark stays, and the next start detects the loss.
	 */
	agent_run_warn(run, vouch__incarnation_end(run->config, &run->warning));
	run->result = agent_ends(AGENT_END_LEFT);
}

/* --- the primary --- */

/* After an error the next monitor tries again. */
void step_start_finish(struct agent_run *run)
{
	if (fact_has_records(run) &&
	    agent_run_warn(run,
			   vouch__follow(&run->context, run->agent->deadline,
					 &run->warning)))
		agent_run_warn(run, vouch__long_replay_remove(run->config,
							      &run->warning));
}

void step_delay_restore(struct agent_run *run)
{
	agent_run_warn(
		run, run->agent->engine->delay_return(
			     run->config, run->agent->deadline, &run->warning));
}

int fact_upstream_is_due(struct agent_run *run)
{
	return !fact_is_streaming(run) ||
	       vouch__peer_positions_is_due(run->config);
}

/* A standby without a primary may have missed a notification, or its lost
 * primary may be back. */
void step_disconnection_review(struct agent_run *run)
{
	const struct vouch_deadline deadline = agent_share(run->agent, 1, 4);

	vouch__context_look(&run->context, deadline);
	(void)vouch__disconnection_review(&run->context,
					  VOUCH_DISCONNECT_IF_FENCED, deadline);
	vouch__context_look_end(&run->context);
	if (vouch__report_review(&run->context, run->agent->deadline))
		vouch__score_offer(&run->context, run->agent->deadline);
}

/* The standby searches for the primary itself, without the cluster. An obstacle
 * is reported, because a standby that follows nobody protects nothing (P6-S3).
 */
void step_primary_follow(struct agent_run *run)
{
	struct vouch_context context = { .config = run->config,
					 .engine = run->agent->engine,
					 .progress = agent_log };

	if ((fact_is_streaming(run) ? vouch__primary_keep
				    : vouch__primary_check)(
		    &context, run->agent->deadline, &run->warning) != VOUCH_OK)
		agent_reason("%s", run->warning.text);
}

void step_standby_report(struct agent_run *run)
{
	run->absent_causes |= VOUCH_DEGRADED_DIVERGED | VOUCH_DEGRADED_DOWN;
}
