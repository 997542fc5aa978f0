/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * These are the facts and the steps with which monitors, notifications and
 * jobs follow up on a vetoed promotion (P6-F3).
 */
#include "records/authority/veto_records.h"
#include "resource/machine/run.h"
#include "resource/veto_look.h"
#include "resource/worker/jobs.h"

/* --- the verdict --- */

/* This is a step, because the standby may first fetch WAL from another one. */
void step_verdict_reassess(struct agent_run *run)
{
	run->veto.is_reassessed = 1;
	run->veto.would_be_permitted =
		veto_reassess(&run->context, run->agent, run->veto.next);
}

int fact_is_reassessed(struct agent_run *run)
{
	return run->veto.is_reassessed;
}

int fact_would_be_permitted(struct agent_run *run)
{
	return run->veto.would_be_permitted;
}

int fact_has_next_candidate(struct agent_run *run)
{
	return run->veto.next[0] != '\0';
}

/* --- probes --- */

int fact_may_have_veto(struct agent_run *run)
{
	struct vouch_refusal refusal;

	return vouch__refusal_read(run->config, &refusal, VOUCH_IGNORED) !=
	       VOUCH_E_NOT_FOUND;
}

int fact_has_agent_settings(struct agent_run *run)
{
	return run->local.pinned == VOUCH_YES &&
	       run->local.incarnation[0] != '\0';
}

int fact_other_is_tried_first(struct agent_run *run)
{
	return vouch__is_refused(&run->context, run->agent->deadline) &&
	       vouch__is_another_first(&run->context, run->agent->deadline);
}

void step_score_restore(struct agent_run *run)
{
	vouch__offer_again(&run->context, run->agent->deadline);
}

void step_veto_forget(struct agent_run *run)
{
	int ended;

	agent_run_warn(
		run, vouch__refusal_clean(run->config, &ended, &run->warning));
}

/* --- this node's veto --- */

int fact_was_vetoed(struct agent_run *run)
{
	struct vouch_refusal refusal;

	return vouch__refusal_read(run->config, &refusal, VOUCH_IGNORED) ==
	       VOUCH_OK;
}

/* Another node was granted a newer epoch, or was the primary all along while an
 * administrator ran the agent. */
int fact_veto_is_answered(struct agent_run *run)
{
	return !vouch__is_refused(&run->context, run->agent->deadline) ||
	       veto_is_unasked(&run->context, run->agent, &run->local);
}

int fact_veto_stands(struct agent_run *run)
{
	return veto_stands(&run->context, run->agent, &run->local);
}

void step_veto_remove(struct agent_run *run)
{
	run->veto.is_updated = agent_run_warn(
		run, vouch__refusal_remove(run->config, &run->warning));
}

int fact_has_updated_veto(struct agent_run *run)
{
	return run->veto.is_updated;
}

int fact_veto_may_end(struct agent_run *run)
{
	struct vouch_refusal refusal;

	return vouch__refusal_read(run->config, &refusal, VOUCH_IGNORED) ==
		       VOUCH_OK &&
	       (run->config->retry_after_veto || refusal.in_passing);
}

/* This node gets its turn back, because a candidate that cannot record its own
 * failure keeps its score. */
void step_retry_offer(struct agent_run *run)
{
	struct vouch_refusal refusal;

	agent_run_recover(run, VOUCH_RECOVERY_RETRIES,
			  veto_again_text(run->agent));
	if (vouch__refusal_read(run->config, &refusal, VOUCH_IGNORED) ==
		    VOUCH_OK &&
	    vouch__next_candidate_read(run->config, refusal.epoch) ==
		    VOUCH_CANDIDATE_SPENT)
		agent_run_warn(run,
			       vouch__next_candidate_write(
				       run->config, refusal.epoch,
				       VOUCH_CANDIDATE_FIRST, &run->warning));
	step_score_restore(run);
}

void step_next_candidate_record(struct agent_run *run)
{
	struct vouch_refusal refusal;

	if (!agent_run_warn(run, vouch__refusal_read(run->config, &refusal,
						     &run->warning)))
		return;
	VOUCH_COPY(refusal.next, run->veto.next);
	run->veto.is_updated =
		agent_run_warn(run, vouch__refusal_write(run->config, &refusal,
							 &run->warning));
}

/* --- another node's veto --- */

int fact_other_was_not_promoted(struct agent_run *run)
{
	const struct vouch_member *candidate =
		agent_other_candidate(run->agent);

	return candidate && agent_notify_is("post", "promote") &&
	       !vouch__is_refused(&run->context, run->agent->deadline) &&
	       !veto_was_promoted(&run->context, run->agent, candidate->name);
}

void step_replacement_assess(struct agent_run *run)
{
	run->veto.would_be_permitted =
		veto_could_replace(&run->context, run->agent);
}

/* Pacemaker would otherwise prefer the vetoed node again. If several nodes
 * offer themselves, it tries the last primary first. */
void step_instead_offer(struct agent_run *run)
{
	run->veto.is_offered_instead =
		vouch__offer_instead(&run->context, run->agent->deadline);
}

int fact_is_offered_instead(struct agent_run *run)
{
	return run->veto.is_offered_instead;
}

/* The last primary's absence was a temporary cause. Another failure also must
 * not block the node whose turn it is. */
int fact_may_replace_candidate(struct agent_run *run)
{
	return run->config->retry_after_veto ||
	       vouch__next_candidate_read(run->config, run->local.epoch) ==
		       VOUCH_CANDIDATE_FIRST ||
	       vouch__is_last_holder(&run->context, run->agent->deadline,
				     &run->local);
}

void step_lost_score_restore(struct agent_run *run)
{
	agent_score_keep(&run->context, run->agent);
}

/* --- the failures in Pacemaker's history --- */

static int has_failed_on(struct agent_run *run, const char *node)
{
	return veto_promote_failed(&run->context, run->agent, node,
				   run->veto.failed);
}

int fact_promotion_has_failed(struct agent_run *run)
{
	return has_failed_on(run, run->config->node);
}

int fact_candidate_has_failed(struct agent_run *run)
{
	return has_failed_on(run, agent_other_candidate(run->agent)->name);
}

/* Pacemaker may have started a spare instance on the vetoed node since. It
 * plans no promotion after that start, until something changes. */
int fact_other_has_failed(struct agent_run *run)
{
	struct vouch_cluster_node nodes[VOUCH_NODES_MAX] = { 0 };
	const uint32_t count = vouch__peer_states(
		&run->context, run->agent->deadline, nodes, agent_log);
	const struct vouch_cluster_node *failed = NULL;
	int is_idle = 1;

	VOUCH_EACH (node, nodes, count) {
		if (node->online != VOUCH_YES)
			continue;
		if (veto_is_newest(node)) {
			VOUCH_COPY(run->veto.failed, node->name);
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
	VOUCH_COPY(run->veto.failed, failed->name);
	return 1;
}

int fact_is_blocked(struct agent_run *run)
{
	return fact_promotion_has_failed(run) ||
	       veto_failure_stands(&run->context, run->agent,
				   run->config->node);
}

int fact_next_is_blocked(struct agent_run *run)
{
	return has_failed_on(run, run->veto.next) ||
	       veto_failure_stands(&run->context, run->agent, run->veto.next);
}

static void failure_clean(struct agent_run *run, const char *node)
{
	char text[VOUCH_TEXT_SIZE];

	VOUCH_PRINT(text,
		    "the agent cleans up the promote action of %s (P6-F3)",
		    node);
	agent_log(text);
	veto_failure_forget(&run->context, run->agent, node);
}

void step_failure_clean(struct agent_run *run)
{
	failure_clean(run, run->veto.failed);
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
