/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file settles the node's records, and starts the server. A server always
 * starts as a standby (P6-A3).
 */
#include "authority/held_reads.h"
#include "resource/crash.h"
#include "resource/worker/jobs.h"
#include "resource/machine/run.h"
#include "authority/promotion.h"
#include "authority/seal.h"
#include "records/authority/incarnation.h"
#include "records/peers/peer_positions.h"
#include "records/history/present_history.h"
#include "standby/disconnect.h"
#include "standby/rejoin.h"
#include "standby/upstream.h"
#include "storage/state_file.h"

/* WAL that was there once must be there again, or a new incarnation begins
 * (P6-S1). The end of the WAL is recorded whenever no server runs, so that no
 * loss after the last monitor goes unseen. The caller has flushed that WAL. */
void agent_mark_keep(struct agent *agent,
		     const struct vouch_directory *directory)
{
	const struct vouch_mark mark = { directory->timeline,
					 directory->log_end };

	AGENT_WARN(vouch__mark_raise(&agent->config, mark, directory->history,
				     directory->history_count, &warning));
}

/* A killed rejoin leaves its draft, which takes space, and would become a part
 * of this node's backups. A rejoin that still runs holds the lock. Without
 * pg_control, the draft is this node's only copy. */
static enum vouch_error_code draft_remove(const struct agent *agent,
					  struct vouch_error *error)
{
	const struct vouch_config *config = &agent->config;
	VOUCH_OWNED_LOCK(lock) = -1;

	if (!agent->engine->draft_exists(config) ||
	    !agent->engine->file_exists(config, "global/pg_control"))
		return VOUCH_OK;
	VOUCH_TRY(vouch__lock_take(config, "start", &lock, error));
	if (vouch__rejoin_was_cut_off(config) == VOUCH_NO)
		AGENT_WARN(agent->engine->draft_tidy(VOUCH_FILES(
			config, agent_share(agent, 1, 2), &warning)));
	return VOUCH_OK;
}

/* A server with missing files starts too, because a failover may need its WAL.
 * Replay would hide the loss, so the check comes first (P6-S3). */
static enum vouch_error_code data_check(struct vouch_context *context,
					const struct agent *agent,
					struct vouch_error *error)
{
	char text[2 * VOUCH_TEXT_SIZE];
	struct vouch_missing missing;

	if (!agent->engine->data_check)
		return VOUCH_OK;
	VOUCH_TRY(agent->engine->data_check(&agent->config, VOUCH_DATA_AT_START,
					    agent_share(agent, 1, 2), &missing,
					    error));
	if (missing.place[0] == '\0')
		return VOUCH_OK;
	VOUCH_PRINT(text,
		    "files are missing in %s, so this node is not eligible for "
		    "promotion (P6-S3). To see the fix, run: vouch doctor",
		    missing.place);
	agent_log(text);
	if (!agent->guards)
		vouch__score_bar(context, agent->deadline);
	/* The other nodes learn the cause even if the start fails. */
	agent_job_request(AGENT_JOB_READINESS);
	return VOUCH_OK;
}

static enum vouch_error_code start_settle(struct vouch_context *context,
					  struct agent *agent,
					  struct vouch_start *start,
					  struct vouch_error *error)
{
	struct vouch_directory directory = { 0 };
	char why[VOUCH_TEXT_SIZE];
	uint64_t sealed_epoch;

	VOUCH_TRY(draft_remove(agent, error));
	if (vouch__rejoin_was_cut_off(&agent->config) != VOUCH_NO)
		return vouch__error_set(error, VOUCH_E_STATE,
					"P6-F2: a rejoin of this node is "
					"incomplete, so its data directory is "
					"inconsistent. Run: vouch rejoin");
	VOUCH_TRY(agent_backup_complete(agent, error));
	VOUCH_TRY(data_check(context, agent, error));
	VOUCH_TRY(agent_start_scan(agent, context, &directory, error));
	if (vouch__history_settle(context, agent->deadline) ==
	    VOUCH_HISTORY_WAIT)
		return vouch__error_set(error, VOUCH_E_NOT_FOUND,
					VOUCH_DOWN_OTHER_HISTORY);
	/* The server reports all that it replays as flushed, also to a primary
	 * whose commits wait for that (P6-S1). */
	VOUCH_TRY(vouch__directory_flush(agent->engine, &agent->config,
					 &directory, error));
	/* The incarnation comes first, because the grants of an earlier one do
	 * not apply. */
	VOUCH_TRY(vouch__incarnation_settle(&agent->config, &directory,
					    start->incarnation, why, error));
	agent_mark_keep(agent, &directory);
	VOUCH_TRY(vouch__recover(context, &directory, start->incarnation,
				 agent->deadline, error));
	if (why[0] != '\0') {
		agent_log("starting a new incarnation of the data directory");
		agent_log(why);
		agent->comes_back = 0;
	}
	agent_shared_seal_revoke(agent, context, start->incarnation);
	sealed_epoch = agent_passed_seal(agent, context, directory.timeline,
					 directory.log_end);
	if (sealed_epoch != 0)
		agent_seal_revoke(agent, context, sealed_epoch);
	VOUCH_TRY(vouch__contract_settle(context, &agent->config,
					 agent->deadline, why, error));
	(void)agent_site_hear(agent, context);
	/* A promotion may have counted this server as stopped (P6-S1). */
	(void)vouch__disconnection_review(context, VOUCH_DISCONNECT_AT_START,
					  agent->deadline);
	if (!agent_is_succeeded(agent) && !agent->comes_back &&
	    !vouch__primary_choose(context, &directory, agent->deadline,
				   start->primary))
		vouch__locked_primary_choose(context, &directory,
					     agent->deadline, start);
	vouch__abroad_choose(context, &directory, agent->deadline,
			     &start->abroad);
	start->refuses_reads = agent_has_diverged(agent);
	start->holds_reads = vouch__must_hold_reads(
		&agent->config, directory.timeline, directory.log_end);
	vouch__seal_tell(context, start->incarnation, start->seal);
	return VOUCH_OK;
}

/* Most steps query the cluster, so one snapshot serves them all. */
enum vouch_error_code agent_start_prepare(struct vouch_context *context,
					  struct agent *agent,
					  struct vouch_start *start,
					  struct vouch_error *error)
{
	enum vouch_error_code code;

	vouch__context_snapshot(context, agent->deadline);
	code = start_settle(context, agent, start, error);
	vouch__context_look_end(context);
	return code;
}

/* After a crash the replay may take longer than any operation. The start
 * succeeds, because Pacemaker would otherwise stop the server and begin
 * again. */
static enum vouch_error_code replay_leave(struct agent *agent,
					  struct vouch_error *error)
{
	struct vouch_local local = { 0 };
	char text[VOUCH_TEXT_SIZE];
	enum vouch_error_code code;

	if (agent->guards ||
	    agent->engine->local_observe(&agent->config, agent->deadline,
					 &local, VOUCH_IGNORED) != VOUCH_OK)
		return error->code;
	if (local.state == VOUCH_RUN_STANDBY && !local.awaits_hot_standby)
		return VOUCH_OK;
	if (local.state != VOUCH_RUN_STARTING && !local.awaits_hot_standby)
		return error->code;
	agent->comes_back = 0;
	code = vouch__state_note_since(&agent->config, VOUCH_FILE_AWAITED,
				       error);
	vouch__long_replay_text(&agent->config, text);
	agent_reason("%s", text);
	return code;
}

/* A part of the operation's time is left for the steps after the start. */
static enum vouch_error_code start_server(struct vouch_context *context,
					  struct agent *agent, int *is_prepared,
					  struct vouch_error *error)
{
	const int was_cut_off = agent_crashed_promotion_count(agent);
	struct vouch_start start = { .is_orphan = agent_is_embedded() };
	enum vouch_error_code code;

	code = vouch__state_forget(&agent->config, VOUCH_FILE_AWAITED, error);
	if (code == VOUCH_OK)
		code = vouch__state_forget(&agent->config, VOUCH_FILE_STUCK,
					   error);
	/* If the entry stays, one failure is missing from the history. */
	(void)!vouch__state_forget(&agent->config, VOUCH_FILE_FAILED,
				   VOUCH_IGNORED);
	/* That request concerned the previous server, and would block this
	 * one's promotion. */
	if (code == VOUCH_OK)
		code = vouch__state_forget(&agent->config,
					   VOUCH_FILE_SITE_LEAVING, error);
	/* A running server acknowledges commits, so its published final
	 * position is withdrawn first. */
	if (code == VOUCH_OK && !agent->guards)
		code = vouch__stopped_end(context, agent->deadline, error);
	if (code == VOUCH_OK)
		code = agent_start_prepare(context, agent, &start, error);
	*is_prepared = code == VOUCH_OK;
	if (code == VOUCH_OK) {
		AGENT_ASSERT(agent, "P6-S1", start.incarnation[0] != '\0');
		AGENT_ASSERT(agent, "P6-S1",
			     strcmp(start.primary, agent->config.node) != 0);
		agent_crash_loop_start(agent, was_cut_off, &start);
		code = agent->engine->start(&agent->config, &start,
					    agent_share(agent, 3, 4), error);
	}
	/* A monitor completes the start when the standby has opened. */
	if (code == VOUCH_OK && agent->engine->rejects_queries(&agent->config))
		return vouch__state_note_since(&agent->config,
					       VOUCH_FILE_AWAITED, error);
	return code == VOUCH_E_TIMEOUT ? replay_leave(agent, error) : code;
}

void step_server_start(struct agent_run *run)
{
	int is_prepared;

	run->code = start_server(run->context, run->agent, &is_prepared,
				 &run->error);
	if (run->code != VOUCH_OK)
		agent_start_failure_note(run);
	/* A wait for the CIB must not lengthen the pause before the retry. */
	if (run->code == VOUCH_E_TIMEOUT && !is_prepared)
		run->start_began_ms = run->start_failed_ms;
}

/* Stops the server, and starts it as a standby. */
enum vouch_error_code agent_start_again(struct vouch_context *context,
					struct agent *agent,
					struct vouch_error *error)
{
	struct vouch_clean_end end;
	enum ocf_exitcode held;

	VOUCH_TRY(agent->engine->stop(&agent->config, agent->deadline, &end,
				      error));
	if (agent_down_for_history(agent, context, &held))
		return VOUCH_OK;
	return start_server(context, agent, &(int){ 0 }, error);
}
