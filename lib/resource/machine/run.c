/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * Every action runs this loop: observe, decide, act.
 */
#include "resource/machine/run.h"

#include "resource/crash.h"
#include "resource/parameters.h"
#include "resource/veto_checks.h"
#include "standby/rejoin.h"

#define ROW(number, actions, from, facts, step, ...) step_##step,
#define LOG ROW
#define RUN(actions, from, function) agent_##function,
static agent_step *const steps[] = {
#include "resource/machine/rows.h"
#include "resource/machine/veto_rows.h"
};

// clang-format off
#define IS(name, expression) case AGENT_FACT_##name: return (expression) != 0;
#define FACT(name) IS(name, fact_##name(run))
#define FIND(name, type) IS(name, fact_##name(run, &details->name))
// clang-format on

int agent_fact_observe(const struct agent_run *run, enum agent_fact fact,
		       struct agent_details *details)
{
	switch (fact) {
		AGENT_FACTS(IS, FACT, FIND)
	default:
		return 0;
	}
}

static int holds(void *data, enum agent_fact fact)
{
	struct agent_run *run = data;

	return agent_fact_observe(run, fact, &run->details);
}

void agent_rows_take(struct agent_run *run, enum agent_action action)
{
	const struct agent_row *row = agent_rows;

	while ((row = agent_row_find(row, action, run->state, holds, run)) &&
	       !agent_step_take(run, row, steps[row - agent_rows]))
		row++;
}

/* The table of a veto leaves the node's own state as it is. */
void agent_veto_handle(struct agent_run *run)
{
	const unsigned int state = run->state;

	run->state = AGENT_UNCHECKED;
	agent_rows_take(run, run->action);
	run->state = state;
}

static void result_assert(struct agent_run *run)
{
	const int is_monitor = (run->action & AGENT_MONITORS) != 0;

	/* Pacemaker concludes from these results that nobody writes here. */
	if (is_monitor && (run->found & AGENT_WRITABLE))
		AGENT_ASSERT(run->agent, "P6-A1",
			     run->result != PCMK_OCF_NOT_RUNNING &&
				     run->result != PCMK_OCF_OK &&
				     run->result != PCMK_OCF_DEGRADED);
	if (run->result == PCMK_OCF_RUNNING_PROMOTED &&
	    agent_is_notified(run->agent))
		AGENT_ASSERT(run->agent, "P6-A3",
			     is_monitor && run->found == AGENT_PRIMARY);
	if (run->action == AGENT_PROMOTE && run->result == PCMK_OCF_OK)
		AGENT_ASSERT(run->agent, "P6-A3",
			     run->decision == VOUCH_PERMITTED ||
				     run->found == AGENT_PRIMARY);
	if (run->action >= AGENT_BEFORE_DEMOTION)
		AGENT_ASSERT(run->agent, "P6-F3", run->result == PCMK_OCF_OK);
}

/* A nested action leaves its last state in `outer`. */
static enum ocf_exitcode action_run(struct agent *agent,
				    enum agent_action action, agent_step *begin,
				    struct agent_run *outer)
{
	VOUCH_LOCAL(struct agent_run, run);
	struct vouch_context context = { .progress = agent_log };

	run->agent = agent;
	run->config = &agent->config;
	run->context = &context;
	run->action = action;
	run->state = AGENT_ANY;
	run->is_nested = outer != NULL;
	run->decision = VOUCH_UNDECIDED;
	(void)agent_step_take(run, &(struct agent_row){ 0 }, begin);
	agent_rows_take(run, action);
	if ((action & AGENT_MONITORS) && run->code == VOUCH_OK &&
	    run->root_error.code == VOUCH_OK)
		agent_rows_take(run, AGENT_MONITOR_END);
	agent_run_close(run);
	vouch__attempt_release(&run->attempt);
	if (run->positions)
		vouch__local_free(&run->positions);
	if (run->code != VOUCH_OK) {
		run->error.code = run->code;
		run->result = agent_fail(&run->error);
	}
	result_assert(run);
	if (outer)
		outer->state = run->state;
	return run->result;
}

/* A step may be a whole action. */
static void action_nest(struct agent_run *run, enum agent_action action,
			agent_step *begin)
{
	AGENT_ASSERT(run->agent, "P6-F3", !run->is_nested);
	agent_run_close(run);
	run->result = action_run(run->agent, action, begin, run);
	run->has_run_action = 1;
	run->found = 0;
}

void step_action_start(struct agent_run *run)
{
	action_nest(run, AGENT_START, agent_start_begin);
	/* A held server is tried again every few seconds. */
	if (run->recovery && agent_is_down(run->agent))
		run->recovery = NULL;
}

void step_action_stop(struct agent_run *run)
{
	action_nest(run, AGENT_STOP, step_none);
}

void step_none(struct agent_run *run)
{
	(void)run;
}

enum ocf_exitcode agent_start(struct agent *agent)
{
	return action_run(agent, AGENT_START, agent_start_begin, NULL);
}

enum ocf_exitcode agent_stop(struct agent *agent)
{
	return action_run(agent, AGENT_STOP, step_none, NULL);
}

enum ocf_exitcode agent_demote(struct agent *agent)
{
	return action_run(agent, AGENT_DEMOTE, agent_demotion_begin, NULL);
}

enum ocf_exitcode agent_promote_with(struct agent *agent,
				     const struct agent_promotion *promotion)
{
	agent->promotion = promotion;
	return action_run(agent, AGENT_PROMOTE, agent_candidate_begin, NULL);
}

enum ocf_exitcode agent_monitor(struct agent *agent)
{
	const enum agent_action probe =
		agent_is_unmanaged(agent) ? AGENT_CHECK : AGENT_PROBE;

	return action_run(agent, agent_is_probe() ? probe : AGENT_MONITOR,
			  agent_monitor_begin, NULL);
}

enum ocf_exitcode agent_notify(struct agent *agent)
{
	if (agent_notify_is_idle())
		return PCMK_OCF_OK;
	if (agent_notify_is("pre", "demote"))
		return action_run(agent, AGENT_BEFORE_DEMOTION,
				  agent_is_before_return() && !agent->guards
					  ? agent_return_expect
					  : agent_demotion_expect,
				  NULL);
	if (agent_notify_is("pre", "promote"))
		return action_run(agent, AGENT_BEFORE_PROMOTION,
				  agent_promotion_expect, NULL);
	if (agent_notify_is("pre", "stop"))
		return action_run(agent, AGENT_BEFORE_STOP, agent_stop_expect,
				  NULL);
	return action_run(agent, AGENT_AFTER_CHANGE, agent_change_follow, NULL);
}
