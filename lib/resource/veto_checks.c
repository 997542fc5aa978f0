/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file answers the questions after a veto (P6-F3): which node the evidence
 * would permit, and which failures Pacemaker has on record.
 */
#include "resource/veto_checks.h"

#include "authority/promotion.h"
#include "explain/remedy.h"
#include "kernel/decide.h"
#include "summary/veto_catalogue.h"

enum { PROBE_MS = 2000 };

/* --- who would be permitted --- */

/* Returns the other node, if the remedy consists only of that node's promotion.
 * This node's own request is over by then. */
static uint8_t only_promotes(const struct vouch_evidence *evidence,
			     const struct vouch_remedy *set)
{
	uint8_t other = VOUCH_NO_NODE;

	VOUCH_EACH (change, set->changes, set->count) {
		if (change->kind == VOUCH_CHANGE_PROMOTE)
			other = change->node;
		else if ((change->kind != VOUCH_CHANGE_ATTEMPT &&
			  change->kind != VOUCH_CHANGE_OPERATION) ||
			 change->node != evidence->request.candidate)
			return VOUCH_NO_NODE;
	}
	return other;
}

void veto_better_find(const struct vouch_proof *proof,
		      char name[VOUCH_NAME_SIZE])
{
	name[0] = '\0';
	for (uint32_t i = 0;
	     proof && i < proof->remedies.count && name[0] == '\0'; i++) {
		uint8_t other = only_promotes(&proof->evidence,
					      &proof->remedies.sets[i]);

		if (other != VOUCH_NO_NODE)
			memcpy(name, proof->evidence.nodes[other].name,
			       VOUCH_NAME_SIZE);
	}
}

static uint8_t last_holder(const struct vouch_evidence *evidence)
{
	uint8_t holder = VOUCH_NO_NODE;
	uint64_t newest = 0;

	for (uint32_t i = 0; i < evidence->grant_count; i++) {
		if (evidence->grants[i].epoch <= newest)
			continue;
		newest = evidence->grants[i].epoch;
		holder = evidence->grants[i].holder;
	}
	return holder;
}

/* The last primary is missing in every failover, and offers itself when it is
 * back. It is awaited only if Pacemaker is about to restart it, or if its node
 * is joining or leaving the cluster. */
int veto_awaits_member(const struct vouch_evidence *evidence)
{
	const uint8_t holder = last_holder(evidence);

	for (uint32_t i = 0; i < evidence->node_count; i++) {
		const struct vouch_node *node = &evidence->nodes[i];

		if (i == evidence->request.candidate ||
		    node->probe.condition != VOUCH_ABSENT)
			continue;
		if (i != holder ||
		    (node->online != VOUCH_NO && node->unclean == VOUCH_NO &&
		     node->stopped.condition == VOUCH_ABSENT))
			return 1;
	}
	return 0;
}

/* --- what the cluster shows --- */

int veto_promote_failed(struct vouch_context *context, struct agent *agent,
			const char *which)
{
	struct vouch_cluster_node nodes[VOUCH_NODES_MAX] = { 0 };
	const uint32_t count =
		vouch__peer_states(context, agent->deadline, nodes, agent_log);

	VOUCH_EACH (node, nodes, count)
		if ((!which || strcmp(node->name, which) == 0) &&
		    veto_is_newest(node))
			return 1;
	return 0;
}

int veto_is_newest(const struct vouch_cluster_node *node)
{
	const struct vouch_operations *operations = &node->operations;

	return node->online == VOUCH_YES &&
	       operations->condition == VOUCH_PRESENT &&
	       operations->in_flight == VOUCH_NO &&
	       operations->last == VOUCH_OP_PROMOTE &&
	       operations->last_result == VOUCH_RESULT_FAILED;
}

/* Pacemaker may start a spare instance of the clone on a node whose promotion
 * it blocked. The failure is then not the newest operation, and blocks still.
 */
int veto_failure_stands(struct vouch_context *context, struct agent *agent,
			const char *node)
{
	const struct vouch_cluster_node state =
		vouch__peer_state(context, node, agent->deadline, agent_log);

	return state.promotion_failed && state.operations.in_flight == VOUCH_NO;
}

int veto_was_promoted(struct vouch_context *context, struct agent *agent,
		      const char *node)
{
	const struct vouch_operations newest =
		vouch__peer_state(context, node, agent->deadline, agent_log)
			.operations;

	return newest.condition == VOUCH_PRESENT &&
	       (newest.last_result == VOUCH_RESULT_PROMOTED ||
		(newest.last == VOUCH_OP_PROMOTE &&
		 newest.last_result == VOUCH_RESULT_OK));
}

void veto_failure_forget(struct vouch_context *context, struct agent *agent,
			 const char *node)
{
	AGENT_WARN(VOUCH_MANAGER(context, refusal_forget, agent->deadline, node,
				 &warning));
}

static int is_writable(const struct agent *agent, const char *node)
{
	struct vouch_probe probe = { 0 };
	const struct vouch_member *member =
		vouch__config_member(&agent->config, node);

	return member &&
	       agent->engine->probe(&agent->config, member,
				    agent_within(agent, PROBE_MS), &probe,
				    VOUCH_IGNORED) == VOUCH_OK &&
	       probe.in_recovery == VOUCH_NO;
}

int veto_is_unasked(struct vouch_context *context, struct agent *agent,
		    const struct vouch_local *local)
{
	struct vouch_cluster_node own;

	if (agent->guards || local->receiving != VOUCH_YES)
		return 0;
	own = vouch__peer_state(context, agent->config.node, agent->deadline,
				agent_log);
	return !own.promotion_failed &&
	       own.operations.condition == VOUCH_PRESENT &&
	       own.operations.in_flight == VOUCH_NO &&
	       is_writable(agent, local->epoch_holder);
}

/* Returns true if the failed promotion is obsolete. Its node has a score again,
 * or became the primary before the action failed. A vetoed node has no score
 * (P6-F3). */
static int is_over(const struct agent *agent,
		   const struct vouch_cluster_node *node)
{
	const struct vouch_operations *newest = &node->operations;

	if (!node->promotion_failed || node->online != VOUCH_YES ||
	    newest->condition != VOUCH_PRESENT || newest->in_flight != VOUCH_NO)
		return 0;
	return newest->last == VOUCH_OP_PROMOTE &&
			       newest->last_result == VOUCH_RESULT_FAILED
		       ? is_writable(agent, node->name)
		       : node->score > 0;
}

int veto_past_forget(struct vouch_context *context, struct agent *agent)
{
	struct vouch_cluster_node nodes[VOUCH_NODES_MAX] = { 0 };
	char text[VOUCH_TEXT_SIZE];
	uint32_t count = agent->guards
				 ? 0
				 : vouch__peer_states(context, agent->deadline,
						      nodes, agent_log);
	int lacks_score = 0;

	for (uint32_t i = 0; i < count; i++) {
		lacks_score |= nodes[i].score <= 0 &&
			       strcmp(nodes[i].name, agent->config.node) == 0;
		if (!is_over(agent, &nodes[i]))
			continue;
		VOUCH_PRINT(
			text,
			"an earlier failed promotion of %.64s is resolved. The "
			"agent cleans up the failure, because Pacemaker would "
			"otherwise keep that node blocked (P6-F3)",
			nodes[i].name);
		agent_log(text);
		veto_failure_forget(context, agent, nodes[i].name);
	}
	return lacks_score;
}

static enum vouch_decision promotion_check(struct vouch_context *context,
					   struct agent *agent,
					   struct vouch_attempt_result *result)
{
	const struct vouch_attempt attempt = {
		.origin = VOUCH_ORIGIN_PACEMAKER,
		.reason = "check by the agent whether this standby can now be "
			  "promoted, after a vetoed or failed promotion",
		.authorized = VOUCH_NO
	};

	return vouch__check(context, &attempt, agent->deadline, result,
			    VOUCH_IGNORED);
}

void veto_end_record(struct vouch_context *context, struct agent *agent)
{
	struct vouch_attempt_result result = { 0 };

	if (promotion_check(context, agent, &result) == VOUCH_VETOED)
		vouch__primary_end_note(context, &result.proof->evidence);
	vouch__attempt_release(&result);
}

/* A collection leaves results in its context, and a fact must leave none. */
int veto_stands(struct vouch_context *context, struct agent *agent,
		const struct vouch_local *local)
{
	struct vouch_context copy = *context;
	struct vouch_attempt_result result = { 0 };
	enum vouch_leads leads = VOUCH_LEADS_ELSEWHERE;

	copy.ahead = NULL;
	if (promotion_check(&copy, agent, &result) == VOUCH_VETOED)
		leads = vouch__verdict_leads(&result.proof->verdict,
					     VOUCH_NEXT_YIELD);
	vouch__attempt_release(&result);
	/* This node may not even be able to follow that primary. */
	return leads == VOUCH_LEADS_FURTHER ||
	       (leads == VOUCH_LEADS_THERE && local->receiving != VOUCH_YES);
}

/* The standby that is ahead may be one that Pacemaker never promotes. */
static enum vouch_decision caught_up_check(struct vouch_context *context,
					   struct agent *agent,
					   struct vouch_attempt_result *result)
{
	const enum vouch_decision decision =
		promotion_check(context, agent, result);

	if (decision != VOUCH_VETOED ||
	    !vouch__catch_up(context, result->proof, agent->deadline))
		return decision;
	vouch__attempt_release(result);
	return promotion_check(context, agent, result);
}

int veto_reassess(struct vouch_context *context, struct agent *agent,
		  char better[VOUCH_NAME_SIZE])
{
	struct vouch_attempt_result result = { 0 };
	enum vouch_decision decision = caught_up_check(context, agent, &result);

	better[0] = '\0';
	if (decision == VOUCH_VETOED)
		veto_better_find(result.proof, better);
	vouch__attempt_release(&result);
	return decision == VOUCH_PERMITTED;
}

/* Pacemaker neither monitors nor stops a server after its failed promotion. If
 * that server does not respond either, only the probe after a cleanup can show
 * that it accepts no writes. The promotion uses that probe's real result. */
static int is_permitted_after_probe(struct vouch_evidence *evidence)
{
	VOUCH_LOCAL(struct vouch_verdict, verdict);

	VOUCH_EACH (node, evidence->nodes, evidence->node_count) {
		if (node->probe.condition != VOUCH_ABSENT ||
		    node->operations.last != VOUCH_OP_PROMOTE ||
		    node->operations.last_result != VOUCH_RESULT_FAILED)
			continue;
		node->operations.last = VOUCH_OP_MONITOR;
		node->operations.last_result = VOUCH_RESULT_NOT_RUNNING;
	}
	vouch__decide(evidence, verdict);
	return verdict->permitted == 1;
}

int veto_could_replace(struct vouch_context *context, struct agent *agent)
{
	struct vouch_attempt_result result = { 0 };
	enum vouch_decision decision = caught_up_check(context, agent, &result);
	const int could = decision == VOUCH_PERMITTED ||
			  (decision == VOUCH_VETOED &&
			   is_permitted_after_probe(&result.proof->evidence));

	vouch__attempt_release(&result);
	return could;
}

const char *veto_again_text(const struct agent *agent)
{
	return agent->config.retry_after_veto
		       ? "the promotion of this standby was vetoed, but would "
			 "now be permitted. The agent lets Pacemaker retry, "
			 "because the resource has after_veto=retry (P6-F3)"
		       : "the promotion of this standby was vetoed, but would "
			 "now be permitted. The agent lets Pacemaker retry, "
			 "because the cause of the veto was temporary "
			 "(P6-F3)";
}
