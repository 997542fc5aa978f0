/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * These are the facts and the steps with which monitors, notifications and
 * jobs follow up on a vetoed promotion (P6-F3).
 */
#include "records/authority/cluster_records.h"
#include "records/authority/veto_records.h"
#include "resource/machine/run.h"
#include "resource/veto_checks.h"
#include "resource/worker/jobs.h"

/* --- the verdict --- */

/* A probe also respects a veto that it cannot read. */
void agent_veto_observe(struct agent_run *run)
{
	struct vouch_refusal refusal;
	const enum vouch_error_code code =
		vouch__refusal_read(run->config, &refusal, VOUCH_IGNORED);
	const int is_probe = run->action != AGENT_MONITOR;

	if (is_probe ? code == VOUCH_E_NOT_FOUND : code != VOUCH_OK)
		run->state = AGENT_NO_VETO;
	else if (is_probe ? agent_records_open(run) : agent_contract_load(run))
		run->state = AGENT_VETOED;
	else
		run->state = AGENT_FAILED;
}

/* This is a step, because the standby may first fetch WAL from another one. */
void step_verdict_reassess(struct agent_run *run)
{
	run->state = veto_reassess(run->context, run->agent, run->veto.next)
			     ? AGENT_ELIGIBLE
			     : AGENT_INELIGIBLE;
}

void step_veto_recheck(struct agent_run *run)
{
	run->veto.had_failed = veto_promote_failed(run->context, run->agent,
						   run->config->node);
	step_verdict_reassess(run);
}

/* --- probes --- */

int fact_has_agent_settings(const struct agent_run *run)
{
	return run->local.pinned == VOUCH_YES &&
	       run->local.incarnation[0] != '\0';
}

int fact_other_is_tried_first(const struct agent_run *run)
{
	return vouch__is_refused(run->context, run->agent->deadline) &&
	       vouch__is_another_first(run->context, run->agent->deadline);
}

void step_score_restore(struct agent_run *run)
{
	vouch__offer_again(run->context, run->agent->deadline);
}

void step_score_offer(struct agent_run *run)
{
	if (agent_records_open(run))
		vouch__score_offer(run->context, run->agent->deadline);
}

/* --- this node's veto --- */

/* Another node was granted a newer epoch, or was the primary all along while an
 * administrator ran the agent. */
int fact_veto_is_answered(const struct agent_run *run)
{
	return !vouch__is_refused(run->context, run->agent->deadline) ||
	       veto_is_unasked(run->context, run->agent, &run->local);
}

void step_veto_remove(struct agent_run *run)
{
	if (AGENT_WARN(vouch__refusal_remove(run->config, &warning)))
		step_score_offer(run);
	else
		run->state = AGENT_FAILED;
}

/* The job has just read the veto. */
int fact_veto_may_end(const struct agent_run *run)
{
	struct vouch_refusal refusal;

	return run->action == AGENT_RECHECK ||
	       (vouch__refusal_read(run->config, &refusal, VOUCH_IGNORED) ==
			VOUCH_OK &&
		(run->config->retry_after_veto || refusal.in_passing));
}

/* This node goes first, because a candidate that cannot record its own failure
 * keeps its score, and a node that was vetoed later may have kept its turn. */
void step_retry_offer(struct agent_run *run)
{
	struct vouch_refusal refusal;

	agent_run_recover(run, VOUCH_RECOVERY_RETRIES,
			  veto_again_text(run->agent));
	if (vouch__refusal_read(run->config, &refusal, VOUCH_IGNORED) ==
	    VOUCH_OK)
		AGENT_WARN(vouch__next_candidate_write(
			run->config, refusal.epoch, VOUCH_CANDIDATE_FIRST,
			&warning));
	step_score_restore(run);
}

void step_next_candidate_record(struct agent_run *run)
{
	struct vouch_refusal refusal;
	const int is_read = AGENT_WARN(
		vouch__refusal_read(run->config, &refusal, &warning));

	VOUCH_COPY(refusal.next, run->veto.next);
	run->is_void = !is_read || !AGENT_WARN(vouch__refusal_write(
					   run->config, &refusal, &warning));
}

/* --- another node's veto --- */

int fact_other_was_not_promoted(const struct agent_run *run)
{
	const struct vouch_member *candidate =
		agent_other_candidate(run->agent);

	return candidate && agent_notify_is("post", "promote") &&
	       !vouch__is_refused(run->context, run->agent->deadline) &&
	       !veto_was_promoted(run->context, run->agent, candidate->name);
}

void step_contract_load(struct agent_run *run)
{
	run->is_void = !agent_contract_load(run);
}

void step_replacement_assess(struct agent_run *run)
{
	run->is_void = !veto_could_replace(run->context, run->agent);
}

/* Pacemaker would otherwise prefer the vetoed node again. If several nodes
 * offer themselves, it tries the last primary first. */
void step_instead_offer(struct agent_run *run)
{
	run->state = vouch__offer_instead(run->context, run->agent->deadline)
			     ? AGENT_OFFERED
			     : AGENT_COULD_REPLACE;
}

/* That claim may be void by now, which only this node could know. */
static int has_last_claim(const struct agent_run *run)
{
	VOUCH_LOCAL(struct vouch_granted, granted);
	const struct vouch_cluster_grant *last;

	/* After an error the list still has the grants that could be read. */
	(void)!vouch__granted_read(run->context, run->agent->deadline, granted,
				   VOUCH_IGNORED);
	last = VOUCH_LAST_GRANT(granted, AT_ALL);
	return last && strcmp(last->holder, run->config->node) == 0;
}

/* The absence of the last primary or claimant was a temporary cause. Another
 * failure also must not block the node whose turn it is. */
int fact_may_replace_candidate(const struct agent_run *run)
{
	return run->config->retry_after_veto ||
	       vouch__next_candidate_read(run->config, run->local.epoch) ==
		       VOUCH_CANDIDATE_FIRST ||
	       vouch__is_last_holder(run->context, run->agent->deadline,
				     &run->local) ||
	       has_last_claim(run);
}

int fact_lacks_epoch_record(const struct agent_run *run)
{
	return run->local.timeline != run->local.epoch_timeline;
}

/* The check fetches what another standby has. Its verdict is not used. */
void step_missing_wal_fetch(struct agent_run *run)
{
	(void)veto_could_replace(run->context, run->agent);
}

void step_lost_score_restore(struct agent_run *run)
{
	agent_score_keep(run->context, run->agent);
}

/* --- the failures in Pacemaker's history --- */

int fact_candidate_has_failed(const struct agent_run *run)
{
	const struct vouch_member *candidate =
		agent_other_candidate(run->agent);

	return candidate &&
	       veto_promote_failed(run->context, run->agent, candidate->name);
}

/* Pacemaker may have started a spare instance on the vetoed node since. It
 * plans no promotion after that start, until something changes. */
int fact_other_has_failed(const struct agent_run *run,
			  struct vouch_cluster_node *found)
{
	struct vouch_cluster_node nodes[VOUCH_NODES_MAX] = { 0 };
	const uint32_t count = vouch__peer_states(
		run->context, run->agent->deadline, nodes, agent_log);
	const struct vouch_cluster_node *failed = NULL;
	int is_idle = 1;

	VOUCH_EACH (node, nodes, count) {
		if (node->online != VOUCH_YES)
			continue;
		if (veto_is_newest(node)) {
			*found = *node;
			return strcmp(node->name, run->config->node) != 0;
		}
		if (node->promotion_failed &&
		    strcmp(node->name, run->config->node) != 0)
			failed = node;
		is_idle &= node->operations.in_flight != VOUCH_YES &&
			   !vouch__operations_show_primary(&node->operations);
	}
	if (!failed || !is_idle)
		return 0;
	*found = *failed;
	return 1;
}

static int is_blocked(const struct agent_run *run, const char *node)
{
	return veto_promote_failed(run->context, run->agent, node) ||
	       veto_failure_stands(run->context, run->agent, node);
}

int fact_is_blocked(const struct agent_run *run)
{
	return is_blocked(run, run->config->node);
}

int fact_next_is_blocked(const struct agent_run *run)
{
	return is_blocked(run, run->veto.next);
}

static void failure_clean(struct agent_run *run, const char *node)
{
	char text[VOUCH_TEXT_SIZE];

	VOUCH_PRINT(text,
		    "the agent cleans up the promote action of %s (P6-F3)",
		    node);
	agent_log(text);
	veto_failure_forget(run->context, run->agent, node);
}

void step_other_failure_clean(struct agent_run *run)
{
	failure_clean(run, run->details.other_has_failed.name);
}

void step_candidate_failure_clean(struct agent_run *run)
{
	failure_clean(run, agent_other_candidate(run->agent)->name);
}

void step_own_failure_clean(struct agent_run *run)
{
	failure_clean(run, run->config->node);
}

void step_next_failure_clean(struct agent_run *run)
{
	failure_clean(run, run->veto.next);
}

void step_old_failures_clean(struct agent_run *run)
{
	(void)run;
	agent_job_request(AGENT_JOB_RENEW);
}
