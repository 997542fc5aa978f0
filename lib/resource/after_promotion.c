/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file has what follows a promote action. A promotion that was permitted
 * may still fail, as on a full disk (P6-F3). Pacemaker would retry the same
 * node forever, so the agent passes the request to another standby, which needs
 * a proof of its own. A server that crashed in its promotion stays down
 * meanwhile if it would block that proof.
 *
 * Every outcome is also published for the other nodes' histories (P6-O2). That
 * makes Pacemaker compute a new plan, so a background job does it once no
 * client waits any more.
 */
#include "authority/pause.h"
#include "explain/remedy.h"
#include "kernel/decide.h"
#include "records/authority/veto_records.h"
#include "records/events/attempts.h"
#include "records/events/cluster_history.h"
#include "records/peers/peer_positions.h"
#include "resource/crash.h"
#include "resource/machine/run.h"
#include "resource/worker/jobs.h"

enum { LEAST_MS = 1500, ENDING_MS = 4000, PAUSE_MS = 100 };

/* Returns the most advanced standby in this evidence, or VOUCH_NO_NODE. */
static uint8_t furthest_other(const struct vouch_evidence *evidence)
{
	uint8_t best = VOUCH_NO_NODE;

	for (uint32_t i = 0; i < evidence->node_count; i++) {
		const struct vouch_probe *probe = &evidence->nodes[i].probe;

		if (i != evidence->request.candidate &&
		    vouch__probe_is_standby(probe) &&
		    (best == VOUCH_NO_NODE ||
		     vouch__is_further(probe, &evidence->nodes[best].probe)))
			best = (uint8_t)i;
	}
	return best;
}

/* Asks the kernel, with the same evidence, whether `other` would be promoted
 * while this node responds as a standby. The proof may even need this node's
 * answer (rule 540). */
static int is_promoted_beside(const struct vouch_evidence *evidence,
			      uint8_t other)
{
	const struct vouch_what_if what_if = {
		.count = 1, .changes = { { VOUCH_CHANGE_PROMOTE, other } }
	};
	VOUCH_LOCAL(struct vouch_evidence, changed);
	VOUCH_LOCAL(struct vouch_verdict, verdict);

	vouch__what_if_apply(&what_if, evidence, changed);
	vouch__decide(changed, verdict);
	return verdict->permitted == 1;
}

struct earlier {
	const char *request_id; /* that failed now */
	int has_failed;
};

static int earlier_visit(void *context, uint64_t sequence,
			 struct json_object *json)
{
	const struct vouch_attempt_record record =
		vouch__attempt_record_read(json);
	struct earlier *earlier = context;

	(void)sequence;
	if (strcmp(record.request, earlier->request_id) == 0)
		return 0;
	earlier->has_failed = strcmp(record.outcome, "failed") == 0;
	return record.outcome[0] != '\0';
}

/* A cause that crashes a server twice in a row, such as a full disk, would do
 * so forever, and needs an operator (P6-F3). An unreadable journal counts as an
 * earlier failure. */
static int failed_before(struct vouch_context *context, const char *request_id)
{
	struct earlier earlier = { request_id, 0 };

	return vouch__journal_visit_types(
		       context->journal, VOUCH_LIST(VOUCH_RECORD_OUTCOME), 1,
		       earlier_visit, &earlier, VOUCH_IGNORED) != VOUCH_OK ||
	       earlier.has_failed;
}

/* A failing server needs a moment to exit. */
static enum vouch_run_state state_await(struct agent *agent,
					struct vouch_deadline deadline)
{
	enum vouch_run_state state = VOUCH_RUN_UNKNOWN;
	struct vouch_local local = { 0 };

	deadline = vouch__deadline_within(deadline, ENDING_MS);
	while (vouch__deadline_left_ms(deadline) > PAUSE_MS) {
		if (agent->engine->local_observe(&agent->config, deadline,
						 &local,
						 VOUCH_IGNORED) == VOUCH_OK) {
			state = local.state;
			if (state != VOUCH_RUN_STARTING)
				break;
		}
		(void)vouch__wait(deadline, PAUSE_MS);
	}
	return state;
}

static enum vouch_failure failure_of(struct vouch_context *context,
				     struct agent *agent,
				     struct vouch_deadline deadline,
				     const char *request_id, int in_the_way)
{
	enum vouch_run_state state = state_await(agent, deadline);

	if (state == VOUCH_RUN_WRITABLE)
		return VOUCH_FAILURE_PRIMARY;
	if (state != VOUCH_RUN_STOPPED && state != VOUCH_RUN_CRASHED)
		return VOUCH_FAILURE_STANDBY;
	/* Nothing is wrong with this node, and its next promotion refuses
	 * clients. */
	if (agent_client_has_crashed_it(agent))
		return VOUCH_FAILURE_ENDED;
	if (in_the_way)
		return VOUCH_FAILURE_IN_THE_WAY;
	return failed_before(context, request_id) ? VOUCH_FAILURE_AGAIN
						  : VOUCH_FAILURE_ENDED;
}

/* If the promotion failed before any evidence was collected, Pacemaker will try
 * the node with the highest score. */
static const char *other_find(const struct agent_run *run, int *in_the_way)
{
	const struct vouch_proof *proof = run->attempt.proof;
	uint8_t other;

	if (!proof) {
		VOUCH_EACH (member, run->config->members,
			    run->config->member_count)
			if (strcmp(member->name, run->config->node) != 0)
				return member->name;
		return NULL;
	}
	other = furthest_other(&proof->evidence);
	if (other == VOUCH_NO_NODE)
		return NULL;
	*in_the_way = !is_promoted_beside(&proof->evidence, other);
	return proof->evidence.nodes[other].name;
}

void step_failure_assess(struct agent_run *run)
{
	int in_the_way = 0; /* this node's server would block the other one */
	const char *other = other_find(run, &in_the_way);

	run->state = AGENT_NO_VETO;
	if (!other)
		return;
	VOUCH_PRINT(run->veto.next, "%.63s", other);
	/* The veto is recorded even if the promotion has used up all of the
	 * time. */
	if (vouch__deadline_left_ms(run->veto.deadline) < LEAST_MS)
		run->veto.deadline = vouch__deadline_in(LEAST_MS);
	run->veto.steps = vouch__next_after_failure[failure_of(
		run->context, run->agent, run->veto.deadline,
		run->attempt.request_id, in_the_way)];
	if (run->veto.steps & VOUCH_NEXT_HAND_ON)
		run->state = AGENT_INELIGIBLE;
}

enum { PAUSE_S = 2, PATIENCE_MS = 60000, PUBLISH_MS = 30000 };

/* Returns true if Pacemaker is running an operation of this database, or if
 * that is unknown. */
static int is_at_work(struct vouch_context *context)
{
	struct vouch_cluster_node nodes[VOUCH_NODES_MAX] = { 0 };
	uint32_t count = VOUCH_NODES_MAX;
	int busy = 0;

	if (VOUCH_MANAGER(context, nodes_observe,
			  vouch__deadline_in(PUBLISH_MS), nodes, &count,
			  VOUCH_IGNORED) != VOUCH_OK)
		return 1;
	for (uint32_t i = 0; i < count; i++)
		busy |= nodes[i].online == VOUCH_YES &&
			nodes[i].operations.in_flight == VOUCH_YES;
	return busy;
}

/* A veto is published only after some time (records/events/cluster_history.h).
 */
static void quiet_await(struct vouch_context *context)
{
	struct vouch_deadline patience = vouch__deadline_in(PATIENCE_MS);

	vouch__pause((VOUCH_SHARED_HISTORY_AFTER_S + 1) * 1000);
	while (is_at_work(context) && vouch__wait(patience, PAUSE_S * 1000))
		;
}

/* A primary that was fenced after it gave way cannot report that (P6-O2). */
static void ban_record(struct vouch_context *context, struct agent *agent)
{
	VOUCH_LOCAL(struct vouch_resource_state, resource);
	struct vouch_happening event;
	struct vouch_marker marker;
	struct vouch_error error = { 0 };

	if (vouch__marker_read(context->config, &marker, &error) != VOUCH_OK ||
	    VOUCH_MANAGER(context, resource_observe, agent->deadline, resource,
			  &error) != VOUCH_OK)
		return;
	vouch__happening_begin(&event);
	event.end = VOUCH_END_SUCCEEDED;
	event.epoch = marker.epoch;
	VOUCH_COPY(event.node, context->config->node);
	strcpy(event.step,
	       "commits were blocked, so vouch had the primary stopped");
	VOUCH_EACH (node, resource->nodes, resource->count)
		if (node->gives_way)
			AGENT_WARN(vouch__shared_history_add(context->config,
							     &event, &warning));
}

/* The epochs' rows need a running server, and are deleted in the end. */
static void facts_record(struct vouch_context *context, struct agent *agent)
{
	struct vouch_happening event;
	struct vouch_marker marker;

	if (!context->engine->loss_facts_complete ||
	    vouch__marker_read(context->config, &marker, VOUCH_IGNORED) !=
		    VOUCH_OK)
		return;
	vouch__happening_begin(&event);
	event.end = VOUCH_END_SUCCEEDED;
	event.epoch = marker.epoch;
	VOUCH_COPY(event.node, context->config->node);
	if (AGENT_WARN(context->engine->loss_facts_complete(
		    context->config, marker.epoch, agent->deadline,
		    &event.facts, &warning)))
		AGENT_WARN(vouch__shared_history_add(context->config, &event,
						     &warning));
}

static enum ocf_exitcode history_publish(struct agent *agent, int is_outcome)
{
	VOUCH_OWNED_CONTEXT(context) = { .progress = agent_log };

	agent->deadline = vouch__deadline_in(PATIENCE_MS);
	if (AGENT_WARN(agent_contract_open(agent, &context, &warning)) &&
	    context.cluster) {
		if (is_outcome) {
			facts_record(&context, agent);
			vouch__pause_finish(&context, agent->deadline);
			ban_record(&context, agent);
		}
		quiet_await(&context);
		vouch__peer_positions_tell(&context,
					   vouch__deadline_in(PUBLISH_MS));
	}
	return PCMK_OCF_OK;
}

enum ocf_exitcode agent_outcome_publish(struct agent *agent)
{
	return history_publish(agent, 1);
}

enum ocf_exitcode agent_step_publish(struct agent *agent)
{
	return history_publish(agent, 0);
}
