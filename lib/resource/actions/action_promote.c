/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * These are the facts and the steps of the promote action. Only vouch_promote()
 * decides, and the later rows act on the document that it returns.
 */
#include "evidence/collect.h"
#include "records/authority/veto_records.h"
#include "resource/crash.h"
#include "resource/hook_events.h"
#include "resource/machine/run.h"
#include "resource/worker/jobs.h"
#include "standby/disconnect.h"
#include "standby/own_report.h"
#include "storage/state_file.h"

/* The cluster is read while the server answers. */
void agent_candidate_begin(struct agent_run *run)
{
	if (agent_records_open(run))
		vouch__context_prefetch(run->context, run->agent->deadline);
	run->state = agent_state_observe(run);
}

/* After a start, the server is observed again. */
void agent_candidate_observe(struct agent_run *run)
{
	if (agent_contract_load(run))
		run->state = agent_state_observe(run);
}

void step_request_reject(struct agent_run *run)
{
	run->result = agent_fail(&run->context_error);
	run->agent->promotion->reject(run->context, &run->context_error);
	/* A crashed primary may still have its score, and would then be
	 * preferred to every eligible standby (P6-F3). */
	vouch__score_withdraw(run->context, run->agent->deadline);
}

void agent_promotion_begin(struct agent_run *run)
{
	agent_clocks_await(run);
	run->result = PCMK_OCF_UNKNOWN_ERROR; /* until it is permitted */
	run->veto.deadline = run->agent->deadline;
	agent_site_share(run->agent, run->context);
	agent_crash_loop_promote(run->agent);
	agent_hooks_expect(run->agent, run->context);
	vouch__collect_ahead(run->context, run->agent->deadline);
	if (run->config->member_count == 2)
		vouch__candidate_disconnect(run->context, run->agent->deadline);
}

/* Two members need no announcement. A contract that still has a removed member
 * would keep every other standby from starting. */
int fact_contract_is_unfit(const struct agent_run *run)
{
	char holder[VOUCH_NAME_SIZE];

	if (run->config->kept_count > 0 &&
	    vouch__contract_lags(run->context, holder) == VOUCH_YES)
		return 1;
	return run->config->member_count > 2 &&
	       vouch__contract_is_weaker(run->context, run->agent->deadline);
}

/* An error here is a failed promotion, which the later rows record. */
void step_candidate_restart(struct agent_run *run)
{
	run->has_restarted = 1;
	if (run->error.code != VOUCH_OK)
		return;
	vouch__collect_ahead_end(run->context);
	vouch__context_look_end(run->context);
	run->error.code = agent_lock_try(run->agent, "start", &run->error);
	if (run->error.code == VOUCH_OK)
		run->error.code = agent_start_again(run->context, run->agent,
						    &run->error);
}

/* The promote action has not queried the server, to save time. */
int fact_needs_higher_setting(const struct agent_run *run)
{
	VOUCH_LOCAL(struct vouch_local, local);

	return run->agent->engine->local_observe(
		       run->config, agent_share(run->agent, 1, 4), local,
		       VOUCH_IGNORED) == VOUCH_OK &&
	       local->state == VOUCH_RUN_STANDBY && local->starved[0] != '\0';
}

void step_vetoed_restart(struct agent_run *run)
{
	vouch__context_look_end(run->context);
	if (AGENT_WARN(agent_lock_try(run->agent, "start", &warning)))
		AGENT_WARN(
			agent_start_again(run->context, run->agent, &warning));
}

void step_promotion_decide(struct agent_run *run)
{
	struct agent *agent = run->agent;

	AGENT_ASSERT(agent, "P6-A3",
		     run->action == AGENT_PROMOTE && !run->is_nested);
	AGENT_ASSERT(agent, "P6-A2", run->decision == VOUCH_UNDECIDED);
	AGENT_ASSERT(agent, "P6-S1", run->has_contract == VOUCH_YES);
	if (agent->has_failed_assertion)
		(void)vouch__error_set(
			&run->error, VOUCH_E_STATE,
			"an assertion of the agent has failed. The system log "
			"has the details (P6-F1)");
	if (run->error.code == VOUCH_OK)
		run->decision =
			agent->promotion->run(run->context, agent->deadline,
					      &run->attempt, &run->error);
	vouch__collect_ahead_end(run->context);
	if (run->decision != VOUCH_PERMITTED)
		run->state = AGENT_FAILED;
}

/* The veto of an earlier epoch would keep this node out after its next
 * demotion. */
void step_permit_finish(struct agent_run *run)
{
	AGENT_ASSERT(run->agent, "P6-S2", run->attempt.timeline != 0);
	run->result = PCMK_OCF_OK;
	AGENT_WARN(vouch__refusal_remove(run->config, &warning));
	AGENT_WARN(
		vouch__state_forget(run->config, VOUCH_FILE_AWAITED, &warning));
}

void step_early_failure_assess(struct agent_run *run)
{
	run->veto.steps = vouch__next_after_failure[VOUCH_FAILURE_EARLY];
}

void step_last_primary_prefer(struct agent_run *run)
{
	vouch__last_primary_prefer(run->context, run->agent->deadline);
}

void step_failure_report(struct agent_run *run)
{
	agent_reason("not promoted: %s", run->error.text);
}

void agent_promotion_finish(struct agent_run *run)
{
	if (run->state == AGENT_PRIMARY) {
		/* No notification raises the score then, and the former
		 * primary could win Pacemaker's next transition. */
		if (agent_notify_is_off())
			vouch__score_offer(run->context, run->agent->deadline);
		agent_backlog_request(run);
		agent_crash_loop_promoted(run->agent, run->attempt.timeline);
	} else {
		/* The next candidate needs the report that was withdrawn. */
		(void)vouch__report_review(run->context, run->agent->deadline);
		agent_crash_loop_promoted(run->agent, 0);
	}
	/* The guard publishes the outcome with its next notification. */
	if (run->context->cluster && !run->agent->guards)
		agent_job_request(AGENT_JOB_PUBLISH);
}
