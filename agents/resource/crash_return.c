/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "agents/resource/crash_return.h"

#include <poll.h>
#include <string.h>

#include "agents/resource/after_crash.h"
#include "authority/contract.h"
#include "authority/pause.h"
#include "common/privilege.h"
#include "records/peer_positions.h"
#include "records/refusal.h"
#include "standby/candidate_fencings_note.h"
#include "standby/follow.h"
#include "storage/state_file.h"

/* A return that takes longer gains nothing by this. */
enum { RETURN_MS = 5000, PAUSE_MS = 30, PREPARED_S = 5 };
/* To do it all once more would take about as long. */
enum { PREPARING_MS = 300, LOOK_MS = 4 };

void agent_loss_notice(struct agent *agent)
{
	struct vouch_context context = { .config = &agent->config,
					 .progress = agent_log };
	struct vouch_error error = { 0 };

	if (vouch__privilege_drop(&agent->config, &error) != VOUCH_OK ||
	    vouch__journal_open(&agent->config, 0, &context.journal, &error) !=
		    VOUCH_OK) {
		agent_log(error.text);
		return;
	}
	vouch__pause_notice(&context);
	vouch__journal_close(context.journal);
}

static int prepared_note(const struct agent *agent, const char *candidate)
{
	struct vouch_error error = { 0 };

	if (vouch__state_note(&agent->config, VOUCH_FILE_COMPARED, "returns",
			      candidate, &error) == VOUCH_OK)
		return 1;
	agent_log(error.text);
	return 0;
}

int agent_return_is_prepared(const struct agent *agent,
			     const struct vouch_member *candidate)
{
	const struct vouch_config *config = &agent->config;

	return (candidate || agent_is_planned(agent, "promote")) &&
	       vouch__state_names(config, VOUCH_FILE_COMPARED, PREPARED_S,
				  "returns",
				  candidate ? candidate->name : config->node);
}

void agent_return_await(const struct agent *agent,
			const struct vouch_member *candidate)
{
	const struct vouch_deadline deadline = vouch__deadline_in(PREPARING_MS);

	while (!agent_return_is_prepared(agent, candidate) &&
	       vouch__deadline_left_ms(deadline) > 0)
		(void)poll(NULL, 0, LOOK_MS);
}

void agent_return_offer(struct agent *agent, struct vouch_context *context,
			int has_score)
{
	struct vouch_refusal refusal;
	struct vouch_error ignored = { 0 };

	if (vouch__refusal_read(&agent->config, &refusal, &ignored) !=
	    VOUCH_E_NOT_FOUND)
		vouch__score_offer(context, agent->deadline);
	else if ((has_score && agent_is_planned(agent, "promote")) ||
		 vouch__score_resign(context, agent->deadline))
		(void)prepared_note(agent, agent->config.node);
}

static int standby_await(const struct agent *agent,
			 const struct vouch_member *member,
			 struct vouch_probe *probe)
{
	const struct vouch_deadline deadline = vouch__deadline_in(RETURN_MS);
	struct vouch_error ignored = { 0 };

	while (agent->engine->probe(&agent->config, member, deadline, probe,
				    &ignored) != VOUCH_OK ||
	       probe->in_recovery != VOUCH_YES) {
		if (vouch__deadline_left_ms(deadline) == 0)
			return 0;
		(void)poll(NULL, 0, PAUSE_MS);
	}
	return 1;
}

static int is_last_primary(const struct agent *agent,
			   struct vouch_context *context,
			   const struct vouch_member *member,
			   const struct vouch_probe *probe)
{
	const struct vouch_cluster_grant *last =
		agent_last_promotion(agent, context);

	return last && strcmp(last->holder, member->name) == 0 &&
	       last->epoch == probe->epoch &&
	       strcmp(last->incarnation, probe->incarnation) == 0;
}

/* The last primary needs no other's log. What this node noted of it may object
 * all the same (P6-S1). */
static int records_prepare(struct agent *agent, struct vouch_context *context,
			   const struct vouch_member *member)
{
	static struct vouch_probe probes[VOUCH_NODES_MAX];
	struct vouch_probe *probe = &probes[member - agent->config.members];

	vouch__pause_notice(context);
	/* Connects to the cluster while there is time for that. */
	if (!agent_last_promotion(agent, context) ||
	    !standby_await(agent, member, probe))
		return 0;
	vouch__context_look(context, agent->deadline);
	if (!is_last_primary(agent, context, member, probe) ||
	    agent_attempt_is_open(context, agent))
		return 0;
	vouch__holder_settle(context, agent->deadline);
	vouch__follow_watchdog(context, agent->deadline);
	vouch__peer_positions_tell_objection(context, probes, member,
					     agent->deadline);
	vouch__candidate_foresee(context, member, agent->deadline);
	return prepared_note(agent, member->name);
}

int agent_return_prepare(struct agent *agent, const struct vouch_member *member)
{
	struct vouch_context context = { .progress = agent_log };
	struct vouch_error error = { 0 };
	int is_prepared = 0;

	if (agent_context_open(agent, &context, &error) != VOUCH_OK ||
	    vouch__contract_load(&agent->config, &error) != VOUCH_OK)
		agent_log(error.text);
	else
		is_prepared = records_prepare(agent, &context, member);
	vouch__context_close(&context);
	return is_prepared;
}
