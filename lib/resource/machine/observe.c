/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file opens the node's records, and observes its state.
 */
#include "common/privilege.h"
#include "resource/machine/run.h"
#include "resource/monitor_result.h"

/* A hung server does not respond, and is stopped in any case. */
enum { STOP_QUERY_MS = 1000, DEMOTE_QUERY_MS = 4000, NOTIFY_QUERY_MS = 2000 };

static int records_try(struct agent_run *run)
{
	if (run->has_records == VOUCH_UNKNOWN) {
		run->context_error.code = agent_context_open(
			run->agent, run->context, &run->context_error);
		run->has_records = run->context_error.code == VOUCH_OK
					   ? VOUCH_YES
					   : VOUCH_NO;
	}
	return run->has_records == VOUCH_YES;
}

int agent_records_open(struct agent_run *run)
{
	if (run->has_records == VOUCH_UNKNOWN && !records_try(run))
		agent_log(run->context_error.text);
	return run->has_records == VOUCH_YES;
}

int agent_records_require(struct agent_run *run)
{
	if (records_try(run))
		return 1;
	run->error = run->context_error;
	run->code = run->error.code;
	return 0;
}

int agent_contract_load(struct agent_run *run)
{
	struct vouch_error *error = &run->context_error;

	if (run->has_contract != VOUCH_UNKNOWN)
		return run->has_contract == VOUCH_YES;
	run->has_contract = VOUCH_NO;
	if (agent_records_open(run) &&
	    agent_warn(vouch__contract_load(run->config, error), error))
		run->has_contract = VOUCH_YES;
	return run->has_contract == VOUCH_YES;
}

void agent_run_close(struct agent_run *run)
{
	vouch__context_look_end(run->context);
	vouch__context_close(run->context);
	run->has_records = run->has_contract = VOUCH_UNKNOWN;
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

	switch (run->action) {
	case AGENT_START:
		break;
	case AGENT_STOP:
		if (!run->context->cluster) /* nothing will be published */
			return VOUCH_OK;
		deadline = agent_query_deadline(agent, STOP_QUERY_MS);
		break;
	case AGENT_DEMOTE:
		return primary_observe(agent, DEMOTE_QUERY_MS, &run->local,
				       error);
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
	return run->action == AGENT_MONITOR && agent_is_down(run->agent) &&
	       (agent_lock_try(run->agent, "down", VOUCH_IGNORED) ==
			VOUCH_E_BUSY ||
		run->agent->engine->runs(run->config) == VOUCH_NO);
}

int agent_marker_observe(struct agent_run *run)
{
	run->marker_error.code = vouch__marker_read(run->config, &run->marker,
						    &run->marker_error);
	return run->marker_error.code == VOUCH_OK;
}

unsigned int agent_state_observe(struct agent_run *run)
{
	enum vouch_run_state server = VOUCH_RUN_UNKNOWN;
	int is_promoted;

	if (run->found)
		return run->found;
	memset(&run->local, 0, sizeof(run->local));
	run->local_error.code = server_query(run, &run->local_error);
	if (run->local_error.code == VOUCH_OK)
		server = run->local.state;
	run->marker_error.code = VOUCH_E_NOT_FOUND;
	is_promoted = server == VOUCH_RUN_WRITABLE &&
		      agent_marker_observe(run) &&
		      agent_marker_fits(&run->marker, &run->local);
	run->found = agent_state_of(server, run->local.awaits_hot_standby,
				    is_held(run), is_promoted);
	return run->found;
}

int agent_holds_authority(const struct agent_run *run)
{
	return run->local.state == VOUCH_RUN_WRITABLE &&
	       vouch__holds_authority(run->config, &run->local);
}

int agent_is_healthy_primary(const struct agent_run *run)
{
	return !run->agent->guards && run->local.contract_pinned == VOUCH_YES &&
	       agent_holds_authority(run) &&
	       !agent_is_ended_as_stuck(run->agent);
}
