/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * Notifications keep this node's records and its promotion score current.
 * Pacemaker ignores their result, so safety never depends on them.
 */
#include "authority/held_reads.h"
#include "authority/pause.h"
#include "records/authority/fencing_snapshot.h"
#include "records/sites/sites.h"
#include "resource/crash.h"
#include "resource/machine/run.h"
#include "resource/worker/jobs.h"
#include "standby/disconnect.h"
#include "standby/own_report.h"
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

/* --- before a demotion or a promotion --- */

/* The candidate needs the report of a standby that rejects queries. Such a
 * standby may also have no score yet. */
static void report_publish(struct agent_run *run)
{
	if (run->agent->guards || agent_is_planned(run->agent, "promote") ||
	    !vouch__report_may_be_due(run->config) || !agent_contract_load(run))
		return;
	if (run->config->member_count > 2)
		(void)vouch__disconnection_review(run->context,
						  VOUCH_DISCONNECT_AT_START,
						  run->agent->deadline);
	if (vouch__report_review(run->context, run->agent->deadline))
		vouch__score_offer(run->context, run->agent->deadline);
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

static int candidate_is_recorded(const struct agent_run *run)
{
	const struct vouch_member *candidate =
		agent_other_candidate(run->agent);

	return !candidate ||
	       vouch__candidate_fencings_are_noted(run->config, candidate);
}

static void candidate_record(struct agent_run *run)
{
	const struct vouch_member *candidate =
		agent_other_candidate(run->agent);

	if (candidate)
		vouch__candidate_foresee(run->context, candidate,
					 run->agent->deadline);
}

/* For a lost primary, this runs during the fencing. The next primary's commits
 * block until a synchronous standby connects, and this one may be the first.
 * Comparing the WAL takes as long as all the rest, so the worker does it. */
static void early_comparison(struct agent_run *run)
{
	if (!vouch__compare_early(run->context, agent_other_demoted(run->agent),
				  run->agent->deadline) ||
	    agent_other_candidate(run->agent))
		agent_job_request(AGENT_JOB_PREPARE);
	/* A new slot takes eleven fsyncs. The promotion creates the rest. */
	if (agent_is_planned(run->agent, "promote"))
		run->agent->engine->slots_prepare(
			run->config, agent_within(run->agent, SLOTS_MS));
}

/* The primary writes out now what its shutdown would write while clients wait.
 */
static void checkpoint(struct agent_run *run)
{
	const struct agent *agent = run->agent;

	if (!agent->guards && agent_is_planned(agent, "demote") &&
	    agent_state_observe(run) == AGENT_PRIMARY &&
	    agent_is_healthy_primary(run))
		AGENT_WARN(agent->engine->stop_prepare(
			run->config, agent->deadline, &warning));
}

/* The demoted node will be promoted again. */
void agent_return_expect(struct agent_run *run)
{
	report_publish(run);
	agent_pause_record(run);
	if (run->agent->engine->runs(run->config) != VOUCH_NO)
		checkpoint(run);
}

/* The candidate can be queried while the primary still writes, or is being
 * fenced. After an interrupted promotion, row 842 comes before the comparison.
 */
void agent_demotion_expect(struct agent_run *run)
{
	struct agent *agent = run->agent;

	report_publish(run);
	if (agent_is_any_planned("promote") && agent_contract_load(run)) {
		vouch__pause_notice(run->context);
		vouch__context_snapshot(run->context, agent->deadline);
		records_settle(run->context, agent);
		candidate_record(run);
		if (!agent->guards && agent_other_demoted(agent) &&
		    !agent_attempt_is_open(run->context, agent))
			early_comparison(run);
	}
	checkpoint(run);
}

void agent_promotion_expect(struct agent_run *run)
{
	report_publish(run);
	run->site_is_barred =
		!run->agent->guards && vouch__sites_are_known(run->config) &&
		agent_records_open(run) &&
		vouch__site_bars(run->context, run->agent->deadline);
}

/* This aborts Pacemaker's plan. */
void step_score_bar(struct agent_run *run)
{
	vouch__score_bar(run->context, run->agent->deadline);
}

/* The comparison may have run during the fencing of a lost primary, or the
 * start of a crashed one. Each plan with a demotion notifies of that first, and
 * any change of the CIB makes a new plan. */
static int is_compared(const struct agent *agent)
{
	const struct vouch_member *candidate = agent_other_candidate(agent);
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

/* This needs neither the journal nor the cluster. */
int fact_is_prepared(const struct agent_run *run)
{
	const struct vouch_member *candidate =
		agent_other_candidate(run->agent);

	if (candidate && candidate == agent_other_demoted(run->agent) &&
	    !run->agent->guards && agent_return_await(run->agent, candidate))
		return 1;
	return candidate_is_recorded(run) && is_compared(run->agent);
}

/* The cluster is read while the members answer. */
static void positions_query(struct agent_run *run)
{
	const uint32_t count = run->config->member_count;
	uint32_t primary;

	run->positions =
		vouch__local_new(VOUCH_NODES_MAX * sizeof(*run->positions));
	vouch__context_snapshot(run->context, run->agent->deadline);
	if (!run->agent->guards) /* the wrapped agent sets the scores */
		vouch__positions_ask(run->context, run->agent->deadline,
				     run->positions);
	/* Pacemaker may not have probed a healthy primary yet. Its commits must
	 * not block for a promotion that rule 300 vetoes. */
	if (vouch__primaries_find(run->positions, count, count, &primary) == 0)
		(void)vouch__disconnection_review(run->context,
						  VOUCH_DISCONNECT_IF_LOST,
						  run->agent->deadline);
}

void agent_comparison_begin(struct agent_run *run)
{
	const struct agent *agent = run->agent;

	agent_grant_watch_keep(run);
	run->is_comparing = agent_contract_load(run) && !is_compared(agent);
	/* After a clean handover no node is ahead of this one. The seal has
	 * made Pacemaker compute a new plan without a demotion. */
	if (run->is_comparing &&
	    (agent->guards || agent_is_any_planned("demote") ||
	     !vouch__is_handed_over(run->context, agent->deadline)))
		positions_query(run);
}

void agent_comparison_finish(struct agent_run *run)
{
	struct agent *agent = run->agent;

	if (run->is_comparing && !agent->guards && agent_other_candidate(agent))
		agent_job_request(AGENT_JOB_PREPARE);
	if (run->positions)
		records_settle(run->context, agent);
	if (run->positions && !agent->guards)
		vouch__score_by_position(run->context, run->positions,
					 agent->deadline);
	if (run->has_contract != VOUCH_YES || candidate_is_recorded(run))
		return;
	if (!run->positions) {
		vouch__context_snapshot(run->context, agent->deadline);
		records_settle(run->context, agent);
	}
	candidate_record(run);
}

/* --- after a start or a promotion --- */

void agent_change_follow(struct agent_run *run)
{
	if (agent_contract_load(run))
		run->has_followed = AGENT_WARN(vouch__follow(
			run->context, run->agent->deadline, &warning));
}

void agent_change_finish(struct agent_run *run)
{
	int may_hold_reads, is_standby;

	vouch__comparison_forget(run->config);
	may_hold_reads = vouch__may_hold_reads(run->config);
	is_standby = agent_has_no_marker(run->agent);
	if (may_hold_reads && is_standby) {
		agent_held_reads_review(run);
		is_standby = agent_has_no_marker(run->agent);
	}
	if (!is_standby)
		agent_admit_soon(run->agent);
	agent_site_request(run->agent);
	if (agent_module_is_pending(run->agent))
		agent_readiness_request(run);
}
