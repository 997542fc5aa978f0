/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file observes the node's state, and the facts that several actions need.
 */
#include "authority/policy.h"
#include "common/privilege.h"
#include "resource/machine/run.h"
#include "resource/monitor_result.h"

/* A hung server does not respond, and is stopped in any case. */
enum { STOP_QUERY_MS = 1000, DEMOTE_QUERY_MS = 4000, NOTIFY_QUERY_MS = 2000 };

int agent_run_open(struct agent_run *run)
{
	if (!run->is_opened)
		run->context_error.code = agent_context_open(
			run->agent, &run->context, &run->context_error);
	run->is_opened = 1;
	return run->context_error.code == VOUCH_OK;
}

void agent_run_close(struct agent_run *run)
{
	vouch__context_look_end(&run->context);
	vouch__context_close(&run->context);
	run->is_opened = 0;
}

/* --- the state --- */

/* Compares the server's settings with the recorded contract. That is loaded
 * into a copy, because the next start settles its own contract. */
static enum vouch_error_code primary_observe(struct agent *agent, int ms,
					     struct vouch_local *local,
					     struct vouch_error *error)
{
	VOUCH_LOCAL(struct vouch_config, recorded);

	*recorded = agent->config;
	/* Without the record, the configured contract is compared. */
	(void)!vouch__contract_load(recorded, VOUCH_IGNORED);
	return agent->engine->local_observe(
		recorded, agent_query_deadline(agent, ms), local, error);
}

static enum vouch_error_code server_query(struct agent_run *run,
					  struct vouch_error *error)
{
	struct agent *agent = run->agent;
	struct vouch_deadline deadline = agent->deadline;

	switch (run->seen.action) {
	case AGENT_START:
		break;
	case AGENT_STOP:
		if (!run->context.cluster) /* nothing will be published */
			return VOUCH_OK;
		deadline = agent_query_deadline(agent, STOP_QUERY_MS);
		break;
	case AGENT_DEMOTE:
		return primary_observe(agent, DEMOTE_QUERY_MS, &run->local,
				       error);
	case AGENT_BEFORE_RETURN:
	case AGENT_BEFORE_DEMOTION:
	case AGENT_BEFORE_STOP:
		VOUCH_TRY(vouch__privilege_lower(run->config, error));
		return primary_observe(agent, NOTIFY_QUERY_MS, &run->local,
				       error);
	case AGENT_PROMOTE:
		/* Clients wait, and the evidence has the server's real role. */
		if (!agent_has_no_marker(agent) ||
		    agent->engine->runs(run->config) != VOUCH_YES)
			break;
		run->local.state = VOUCH_RUN_STANDBY;
		return VOUCH_OK;
	default: /* A monitor leaves time for a second query. */
		deadline = agent_share(agent, 3, 4);
	}
	return agent->engine->local_observe(run->config, deadline, &run->local,
					    error);
}

/* A held server may be waiting for exactly the files that cannot be read.
 * `vouch rejoin` runs PostgreSQL without a socket, which is no failure either.
 */
static int is_held(const struct agent_run *run)
{
	if (run->local_error.code == VOUCH_OK)
		return (run->local.state == VOUCH_RUN_STOPPED ||
			run->local.state == VOUCH_RUN_CRASHED) &&
		       agent_is_down(run->agent);
	return run->seen.action == AGENT_MONITOR && agent_is_down(run->agent) &&
	       (agent_lock_try(run->agent, "down", VOUCH_IGNORED) ==
			VOUCH_E_BUSY ||
		run->agent->engine->runs(run->config) == VOUCH_NO);
}

void agent_marker_observe(struct agent_run *run)
{
	run->marker_error.code = vouch__marker_read(run->config, &run->marker,
						    &run->marker_error);
}

enum agent_state agent_state_observe(struct agent_run *run)
{
	enum vouch_run_state server = VOUCH_RUN_UNKNOWN;

	memset(&run->local, 0, sizeof(run->local));
	run->local_error.code = server_query(run, &run->local_error);
	if (run->local_error.code == VOUCH_OK)
		server = run->local.state;
	run->marker_error.code = VOUCH_E_NOT_FOUND;
	if (server == VOUCH_RUN_WRITABLE)
		agent_marker_observe(run);
	return agent_state_of(
		server, run->local.is_unopened, is_held(run),
		fact_has_marker(run) &&
			agent_marker_fits(&run->marker, &run->local));
}

/* --- the action --- */

int fact_has_failed(struct agent_run *run)
{
	return run->seen.has_failed;
}

int fact_is_nested(struct agent_run *run)
{
	return run->is_nested;
}

int fact_has_run_action(struct agent_run *run)
{
	return run->has_run_action;
}

int fact_is_guarded(struct agent_run *run)
{
	return run->agent->guards;
}

int fact_is_managed(struct agent_run *run)
{
	return !agent_is_unmanaged(run->agent);
}

/* Behind a guard, servers also come and go without a notification. */
int fact_is_notified(struct agent_run *run)
{
	return fact_is_managed(run) && !run->agent->guards;
}

int fact_reports_healthy(struct agent_run *run)
{
	return run->result == PCMK_OCF_OK ||
	       run->result == PCMK_OCF_RUNNING_PROMOTED;
}

int fact_reports_running(struct agent_run *run)
{
	return fact_reports_healthy(run) || run->result == PCMK_OCF_DEGRADED ||
	       run->result == PCMK_OCF_DEGRADED_PROMOTED;
}

int fact_reports_stopped(struct agent_run *run)
{
	return run->result == PCMK_OCF_NOT_RUNNING;
}

/* --- the records --- */

int fact_has_records(struct agent_run *run)
{
	if (agent_run_open(run))
		return 1;
	agent_log(run->context_error.text);
	return 0;
}

/* The configuration has the recorded contract afterwards. */
int fact_has_contract(struct agent_run *run)
{
	return fact_has_records(run) &&
	       agent_run_warn(run,
			      vouch__contract_load(run->config, &run->warning));
}

int fact_has_cluster(struct agent_run *run)
{
	return run->context.cluster != NULL;
}

int fact_has_marker(struct agent_run *run)
{
	return run->marker_error.code == VOUCH_OK;
}

int fact_is_held(struct agent_run *run)
{
	return agent_is_down(run->agent);
}

int fact_has_diverged(struct agent_run *run)
{
	return agent_has_diverged(run->agent);
}

int fact_replay_is_awaited(struct agent_run *run)
{
	return vouch__is_replaying_long(run->config);
}

int fact_is_lowering(struct agent_run *run)
{
	return vouch__policy_is_lowering(run->config);
}

/* --- the server --- */

int fact_query_has_failed(struct agent_run *run)
{
	return run->local_error.code != VOUCH_OK;
}

int fact_was_stopped(struct agent_run *run)
{
	return run->local.state == VOUCH_RUN_STOPPED;
}

int fact_has_crashed(struct agent_run *run)
{
	return run->local.state == VOUCH_RUN_CRASHED;
}

int fact_is_streaming(struct agent_run *run)
{
	return run->local.receiving == VOUCH_YES;
}

int fact_holds_authority(struct agent_run *run)
{
	return run->local.state == VOUCH_RUN_WRITABLE &&
	       vouch__holds_authority(run->config, &run->local);
}

int fact_may_run(struct agent_run *run)
{
	return run->agent->engine->runs(run->config) != VOUCH_NO;
}

void agent_run_recover(struct agent_run *run, const char *recovery,
		       const char *trigger)
{
	run->recovery = recovery;
	run->trigger = trigger;
	if (trigger)
		agent_log(trigger);
}
