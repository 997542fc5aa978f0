/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * Every action runs this loop: observe, decide, act.
 */
#include "resource/machine/run.h"

#include "resource/worker/jobs.h"
#include "storage/state_file.h"

#define FACT_FUNCTION(fact) fact_##fact,
static int (*const facts[])(struct agent_run *) = {
	NULL, AGENT_FACTS(FACT_FUNCTION, FACT_FUNCTION)
};

#define ROW(number, actions, states, facts, step, ...) step_##step,
#define LOG ROW
static void (*const steps[])(struct agent_run *) = {
#include "resource/machine/rows.h"
};

/* Each monitor repeats its failure while Pacemaker must leave the server alone.
 * Without a cluster manager, a failure requests nothing. */
static int failure_is_news(struct agent_run *run, int row)
{
	enum { REPEAT_S = 3600 };
	char number[16];

	VOUCH_PRINT(number, "%d", row);
	if (!fact_is_managed(run) ||
	    vouch__state_names(run->config, VOUCH_FILE_FAILED, REPEAT_S, "row",
			       number))
		return 0;
	agent_run_warn(run, vouch__state_note(run->config, VOUCH_FILE_FAILED,
					      "row", number, &run->warning));
	return 1;
}

/* Each line that the step logs names the row. */
static void step_take(struct agent_run *run, const struct agent_row *row)
{
	const int outer = agent_row_set(row->number);

	agent_run_recover(run, row->recovery, row->text);
	steps[row - agent_rows](run);
	if (run->recovery &&
	    (strcmp(run->recovery, VOUCH_RECOVERY_FAILS) != 0 ||
	     failure_is_news(run, row->number))) {
		vouch__recovery_journal(run->config, run->recovery,
					run->trigger, agent_log);
		agent_job_request(AGENT_JOB_STEP_PUBLISH);
	}
	(void)agent_row_set(outer);
	run->seen.has_failed = run->code != VOUCH_OK;
	agent_advance(&run->seen, row);
}

void agent_rows_take(struct agent_run *run, enum agent_action action)
{
	struct agent_decision decision;

	run->seen = (struct agent_observation){ .action = action };
	while ((decision = agent_decide(&run->seen)).next != AGENT_FINISH) {
		if (decision.next == AGENT_OBSERVE_STATE)
			run->seen.state = agent_state_observe(run);
		else if (decision.next == AGENT_OBSERVE_FACT)
			run->seen.facts[decision.fact] =
				facts[decision.fact](run) ? VOUCH_YES
							  : VOUCH_NO;
		else
			step_take(run, decision.row);
	}
}

static void result_assert(struct agent_run *run)
{
	const enum agent_action action = run->seen.action;
	const enum agent_state state = run->seen.state;
	const int is_monitor = action <= AGENT_CHECK;

	/* Pacemaker concludes from these results that nobody writes here. */
	if (is_monitor && (state == AGENT_PRIMARY || state == AGENT_UNPROMOTED))
		AGENT_ASSERT(run->agent, "P6-A1",
			     run->result != PCMK_OCF_NOT_RUNNING &&
				     run->result != PCMK_OCF_OK &&
				     run->result != PCMK_OCF_DEGRADED);
	if (run->result == PCMK_OCF_RUNNING_PROMOTED && fact_is_notified(run))
		AGENT_ASSERT(run->agent, "P6-A3",
			     is_monitor && state == AGENT_PRIMARY);
	if (action == AGENT_PROMOTE && run->result == PCMK_OCF_OK)
		AGENT_ASSERT(run->agent, "P6-A3",
			     run->decision == VOUCH_PERMITTED ||
				     state == AGENT_PRIMARY);
	if (action >= AGENT_BEFORE_RETURN)
		AGENT_ASSERT(run->agent, "P6-F3", run->result == PCMK_OCF_OK);
}

static enum ocf_exitcode action_run(struct agent *agent,
				    enum agent_action action, int is_nested)
{
	VOUCH_LOCAL(struct agent_run, run);

	run->agent = agent;
	run->config = &agent->config;
	run->is_nested = is_nested;
	run->decision = VOUCH_UNDECIDED;
	run->context.progress = agent_log;
	agent_rows_take(run, action);
	agent_run_close(run);
	vouch__attempt_release(&run->attempt);
	if (run->positions)
		vouch__local_free(&run->positions);
	if (run->code != VOUCH_OK) {
		run->error.code = run->code;
		run->result = agent_fail(&run->error);
	}
	result_assert(run);
	return run->result;
}

/* A step may be a whole action. The node is observed again afterwards. */
static void action_nest(struct agent_run *run, enum agent_action action)
{
	AGENT_ASSERT(run->agent, "P6-F3", !run->is_nested);
	agent_run_close(run);
	run->result = action_run(run->agent, action, 1);
	run->has_run_action = 1;
	run->seen = (struct agent_observation){ .action = run->seen.action };
}

void step_action_start(struct agent_run *run)
{
	action_nest(run, AGENT_START);
	/* A held server is tried again every few seconds. */
	if (run->recovery && agent_is_down(run->agent))
		run->recovery = NULL;
}

void step_action_stop(struct agent_run *run)
{
	action_nest(run, AGENT_STOP);
}

void step_none(struct agent_run *run)
{
	(void)run;
}

enum ocf_exitcode agent_start(struct agent *agent)
{
	return action_run(agent, AGENT_START, 0);
}

enum ocf_exitcode agent_stop(struct agent *agent)
{
	return action_run(agent, AGENT_STOP, 0);
}

enum ocf_exitcode agent_demote(struct agent *agent)
{
	return action_run(agent, AGENT_DEMOTE, 0);
}

enum ocf_exitcode agent_promote_with(struct agent *agent,
				     const struct agent_promotion *promotion)
{
	agent->promotion = promotion;
	return action_run(agent, AGENT_PROMOTE, 0);
}

enum ocf_exitcode agent_monitor(struct agent *agent)
{
	const enum agent_action probe =
		agent_is_unmanaged(agent) ? AGENT_CHECK : AGENT_PROBE;

	return action_run(agent, agent_is_probe() ? probe : AGENT_MONITOR, 0);
}

enum ocf_exitcode agent_notify(struct agent *agent)
{
	enum agent_action action = AGENT_AFTER_CHANGE;

	if (agent_notify_is_idle())
		return PCMK_OCF_OK;
	if (agent_is_before_return() && !agent->guards)
		action = AGENT_BEFORE_RETURN;
	else if (agent_notify_is("pre", "demote"))
		action = AGENT_BEFORE_DEMOTION;
	else if (agent_notify_is("pre", "promote"))
		action = AGENT_BEFORE_PROMOTION;
	else if (agent_notify_is("pre", "stop"))
		action = AGENT_BEFORE_STOP;
	return action_run(agent, action, 0);
}
