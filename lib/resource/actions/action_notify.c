/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * Notifications keep this node's records and its promotion score current.
 * Pacemaker ignores their result, so safety never depends on them.
 */
#include "authority/pause.h"
#include "records/authority/fencing_snapshot.h"
#include "resource/crash.h"
#include "resource/machine/run.h"
#include "resource/worker/jobs.h"
#include "standby/disconnect.h"
#include "standby/unopened.h"
#include "standby/upstream.h"

enum { SLOTS_MS = 1000 };

int agent_notify_delegate(void)
{
	const char *node = agent_variable("OCF_RESKEY_CRM_meta_on_node");

	if (!node || !agent_is_before_return() ||
	    agent_is_planned_on(node, "demote"))
		return 0;
	agent_job_request(AGENT_JOB_PREPARE);
	return 1;
}

/* --- Pacemaker's plan --- */

int fact_promotion_is_planned(struct agent_run *run)
{
	(void)run;
	return agent_is_any_planned("promote");
}

int fact_promotes_other(struct agent_run *run)
{
	return agent_other_candidate(run->agent) != NULL;
}

int fact_demotes_other(struct agent_run *run)
{
	return agent_other_demoted(run->agent) != NULL;
}

int fact_demotes_self(struct agent_run *run)
{
	return !run->agent->guards && agent_is_planned(run->agent, "demote");
}

/* --- before a demotion or a promotion --- */

int fact_report_may_be_due(struct agent_run *run)
{
	return !run->agent->guards &&
	       !agent_is_planned(run->agent, "promote") &&
	       vouch__report_may_be_due(run->config);
}

/* The candidate needs the report of an unopened standby. Such a standby may
 * also have no score yet. */
void step_report_publish(struct agent_run *run)
{
	if (run->config->member_count > 2)
		(void)vouch__disconnection_review(&run->context,
						  VOUCH_DISCONNECT_AT_START,
						  run->agent->deadline);
	if (vouch__report_review(&run->context, run->agent->deadline))
		vouch__score_offer(&run->context, run->agent->deadline);
}

/* These records must exist before any promotion. With k above 0, the standbys
 * have every acknowledged commit, and need no more WAL from the archive. */
static void records_settle(struct vouch_context *context, struct agent *agent)
{
	if (agent->engine->is_configured(&agent->config, "restore_command") &&
	    agent->engine->runs(&agent->config) == VOUCH_YES)
		agent->engine->restore_pause(&agent->config,
					     context->config->k > 0);
	vouch__holder_settle(context, agent->deadline);
	vouch__follow_watchdog(context, agent->deadline);
}

void step_records_settle(struct agent_run *run)
{
	vouch__context_look(&run->context, run->agent->deadline);
	records_settle(&run->context, run->agent);
}

int fact_candidate_is_recorded(struct agent_run *run)
{
	const struct vouch_member *candidate =
		agent_other_candidate(run->agent);

	return !candidate ||
	       vouch__candidate_fencings_are_noted(run->config, candidate);
}

void step_candidate_record(struct agent_run *run)
{
	vouch__candidate_foresee(&run->context,
				 agent_other_candidate(run->agent),
				 run->agent->deadline);
}

/* The candidate can be queried while the primary still writes, or is being
 * fenced. */
void step_demotion_expect(struct agent_run *run)
{
	vouch__pause_notice(&run->context);
	step_records_settle(run);
	if (fact_promotes_other(run))
		step_candidate_record(run);
}

int fact_attempt_is_open(struct agent_run *run)
{
	return agent_attempt_is_open(&run->context, run->agent);
}

/* The new primary's commits block until a synchronous standby connects, and
 * this one may be the first. Comparing the WAL takes as long as all the rest,
 * so the worker does it. */
void step_preparation_request(struct agent_run *run)
{
	(void)run;
	agent_job_request(AGENT_JOB_PREPARE);
}

/* For a lost primary, this runs during the fencing. Each new slot takes eleven
 * fsyncs, and the promotion creates what is missing. */
void step_early_comparison(struct agent_run *run)
{
	if (!vouch__compare_early(&run->context,
				  agent_other_demoted(run->agent),
				  run->agent->deadline) ||
	    fact_promotes_other(run))
		step_preparation_request(run);
	if (agent_is_planned(run->agent, "promote"))
		run->agent->engine->slots_prepare(
			run->config, agent_within(run->agent, SLOTS_MS));
}

/* Each plan with a demotion notifies of that first, and any change of the CIB
 * makes a new plan. */
static int is_compared(const struct agent *agent,
		       const struct vouch_member *candidate)
{
	const struct vouch_member *demoted = agent_other_demoted(agent);

	if (agent->guards)
		return 0;
	if (demoted && demoted == candidate)
		return agent_return_is_prepared(agent, candidate);
	if (demoted)
		return vouch__is_compared(&agent->config, demoted);
	/* Another database's promotion may have ended the first plan. The new
	 * one may have another candidate, which this standby has to expect. */
	return agent_return_is_prepared(agent, candidate) ||
	       (vouch__is_compared(&agent->config, NULL) &&
		(!candidate || vouch__candidate_fencings_are_noted(
				       &agent->config, candidate)));
}

/* The comparison may have run during the fencing of a lost primary, or the
 * start of a crashed one. */
int fact_is_compared(struct agent_run *run)
{
	return is_compared(run->agent, agent_other_candidate(run->agent));
}

/* This needs neither the journal nor the cluster. */
int fact_is_prepared(struct agent_run *run)
{
	const struct vouch_member *candidate =
		agent_other_candidate(run->agent);

	if (candidate && candidate == agent_other_demoted(run->agent) &&
	    !run->agent->guards && agent_return_await(run->agent, candidate))
		return 1;
	return fact_candidate_is_recorded(run) && fact_is_compared(run);
}

/* After a clean handover no node is ahead of this one. The seal has made
 * Pacemaker compute a new plan without a demotion. In any other plan nothing is
 * queried. */
int fact_is_handed_over(struct agent_run *run)
{
	return !run->agent->guards && !agent_is_any_planned("demote") &&
	       vouch__is_handed_over(&run->context, run->agent->deadline);
}

/* The cluster is read while the members answer. */
void step_positions_query(struct agent_run *run)
{
	const uint32_t count = run->config->member_count;
	uint32_t primary;

	run->positions =
		vouch__local_new(VOUCH_NODES_MAX * sizeof(*run->positions));
	vouch__context_look(&run->context, run->agent->deadline);
	if (!run->agent->guards) /* the wrapped agent sets the scores */
		vouch__positions_ask(&run->context, run->agent->deadline,
				     run->positions);
	/* Pacemaker may not have probed a healthy primary yet. Its commits must
	 * not block for a promotion that rule 300 vetoes. */
	if (vouch__primaries_find(run->positions, count, count, &primary) == 0)
		(void)vouch__disconnection_review(&run->context,
						  VOUCH_DISCONNECT_IF_LOST,
						  run->agent->deadline);
}

void step_positions_compare(struct agent_run *run)
{
	records_settle(&run->context, run->agent);
	if (!run->agent->guards)
		vouch__score_by_position(&run->context, run->positions,
					 run->agent->deadline);
}

/* --- after a start or a promotion --- */

void step_change_follow(struct agent_run *run)
{
	run->has_followed = agent_run_warn(
		run, vouch__follow(&run->context, run->agent->deadline,
				   &run->warning));
}

int fact_has_followed(struct agent_run *run)
{
	return run->has_followed;
}

void step_comparison_forget(struct agent_run *run)
{
	vouch__comparison_forget(run->config);
}

int fact_may_be_primary(struct agent_run *run)
{
	return !agent_has_no_marker(run->agent);
}

void step_standbys_await(struct agent_run *run)
{
	agent_admit_soon(run->agent);
}
