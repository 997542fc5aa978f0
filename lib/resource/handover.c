/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * In a switchover each node prepares for the promotion while the former primary
 * restarts. The notification before the promotion then has nothing left to do,
 * and otherwise does the same work itself. No proof depends on this.
 */
#include "common/privilege.h"
#include "records/authority/fencing_snapshot.h"
#include "resource/crash.h"
#include "resource/machine/run.h"
#include "resource/worker/jobs.h"
#include "standby/upstream.h"

/* This outlasts the 30 s for which an early comparison is valid
 * (lib/standby/before_promotion.c). */
enum { AWAIT_MS = 40000 };
enum { STOP_MS = 15000, SEAL_MS = 1000, PAUSE_MS = 25 };

static int is_receiving(const struct agent *agent)
{
	return agent->engine->receives(&agent->config, NULL, agent->deadline,
				       VOUCH_IGNORED) == VOUCH_YES;
}

/* Returns true once this standby has replayed all WAL of a stopped primary. */
static int wal_end_await(const struct agent *agent)
{
	struct vouch_deadline deadline = agent_within(agent, STOP_MS);
	struct vouch_probe own;

	/* This opens the connection while clients can still write. */
	if (!agent_self_probe(agent, SEAL_MS, &own, VOUCH_IGNORED))
		return 0;
	while (is_receiving(agent))
		if (!vouch__wait(deadline, PAUSE_MS))
			return 0;
	deadline = vouch__deadline_within(deadline, SEAL_MS);
	while (vouch__wait(deadline, PAUSE_MS) &&
	       agent_self_probe(agent, SEAL_MS, &own, VOUCH_IGNORED))
		if (own.log_exhausted == VOUCH_YES)
			return 1;
	return 0;
}

static int seal_await(const struct agent *agent, struct vouch_context *context)
{
	const struct vouch_deadline patience = agent_within(agent, SEAL_MS);

	while (!vouch__is_handed_over(context, agent->deadline))
		if (!vouch__wait(patience, PAUSE_MS))
			return 0;
	return 1;
}

static int standby_prepare(struct agent *agent, struct vouch_context *context)
{
	const struct vouch_config *config = &agent->config;
	const struct vouch_member *from = agent_planned_member(agent, "demote");
	const struct vouch_member *to = agent_planned_member(agent, "promote");
	const int is_candidate = agent_is_planned(agent, "promote");
	struct vouch_probe probe;

	/* A primary that is down already has crashed, and leaves no seal. */
	if (!from || !to || !is_receiving(agent) ||
	    agent_attempt_is_open(context, agent) ||
	    (!is_candidate &&
	     agent->engine->probe(config, to, agent->deadline, &probe,
				  VOUCH_IGNORED) != VOUCH_OK))
		return 0;
	/* A newer plan may have another candidate. */
	return wal_end_await(agent) && seal_await(agent, context) &&
	       (is_candidate ||
		vouch__candidate_fencings_are_noted(config, to)) &&
	       vouch__comparison_note(context, from);
}

static int handover_prepare(struct agent *agent)
{
	VOUCH_OWNED_CONTEXT(context) = { .progress = agent_log };

	return agent_contract_open(agent, &context, VOUCH_IGNORED) ==
		       VOUCH_OK &&
	       standby_prepare(agent, &context);
}

static void candidate_follow(struct agent *agent)
{
	const struct vouch_member *candidate = agent_other_candidate(agent);
	struct vouch_context context = { .config = &agent->config,
					 .engine = agent->engine,
					 .progress = agent_log };

	if (!candidate ||
	    !AGENT_WARN(vouch__privilege_drop(&agent->config, &warning)))
		return;
	vouch__primary_expect(&context, candidate->name, agent->deadline);
	if (agent->engine->follows(&agent->config, candidate->name) ==
	    VOUCH_YES)
		AGENT_WARN(agent->engine->follow_soon(
			&agent->config, candidate, vouch__deadline_in(AWAIT_MS),
			&warning));
}

/* Before a demotion, the standby first waits for the return of a crashed
 * primary, or for the seal of a running one. */
enum ocf_exitcode agent_promotion_prepare(struct agent *agent)
{
	const struct vouch_member *demoted = agent_other_demoted(agent);
	int is_prepared = 1;

	vouch__questions_begin(agent->engine);
	if (agent_is_before_return())
		is_prepared = demoted && agent_return_prepare(agent, demoted);
	else if (agent_notify_is("pre", "demote") &&
		 !vouch__is_compared(&agent->config, demoted))
		is_prepared = handover_prepare(agent);
	if (is_prepared)
		candidate_follow(agent);
	vouch__questions_end(agent->engine);
	return PCMK_OCF_OK;
}

/* Returns true if the next primary's commits will wait for this node. */
static int is_needed(const struct agent *agent,
		     const struct vouch_local *before)
{
	int streaming = 0;

	VOUCH_EACH (stream, before->streams, before->stream_count)
		streaming += stream->streaming == VOUCH_YES &&
			     vouch__config_member(&agent->config, stream->name);
	return streaming <= agent->config.k;
}

/* No node is ahead of a primary that was shut down cleanly. Unless it is
 * needed, it follows after the promotion, and leaves the candidate alone. */
void agent_handover_finish(struct agent_run *run)
{
	const struct agent *agent = run->agent;

	if (!agent->guards && agent->ended_clean && agent_is_succeeded(agent) &&
	    vouch__comparison_note(
		    run->context,
		    vouch__config_member(&agent->config, agent->config.node)) &&
	    is_needed(agent, &run->local))
		agent_job_request(AGENT_JOB_PREPARE);
}
