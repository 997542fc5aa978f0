/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * Pacemaker does not monitor a node whose promotion it has blocked. So these
 * jobs wait until that failure is on record, and then take the rows that follow
 * a veto (P6-F3).
 */
#include "authority/members.h"
#include "records/authority/veto_records.h"
#include "resource/machine/run.h"
#include "resource/veto_checks.h"
#include "resource/worker/jobs.h"

enum { ROUND_MS = 20000, PAUSE_MS = 200, PATIENCE_MS = 600000 };
enum { RECHECK_MS = 5000, POLICY_RECHECK_MS = 1000 };

static void request_pass_on(struct agent_run *run)
{
	struct vouch_refusal refusal;

	while (vouch__refusal_read(run->config, &refusal, VOUCH_IGNORED) ==
		       VOUCH_OK &&
	       refusal.next[0] != '\0' &&
	       vouch__deadline_left_ms(run->agent->deadline) > 0) {
		if (veto_promote_failed(run->context, run->agent,
					run->config->node)) {
			VOUCH_COPY(run->veto.next, refusal.next);
			run->state = AGENT_PASSED_ON;
			agent_rows_take(run, run->action);
			return;
		}
		(void)vouch__wait(run->agent->deadline, PAUSE_MS);
	}
}

/* Runs as long as this veto stands, and Pacemaker has its failure on record. */
static void permit_await(struct agent_run *run)
{
	const int pause_ms =
		run->config->continues_alone ? POLICY_RECHECK_MS : RECHECK_MS;
	struct vouch_deadline patience = vouch__deadline_in(PATIENCE_MS);
	struct vouch_refusal first, now;

	if (!agent_contract_load(run) ||
	    !AGENT_WARN(vouch__refusal_read(run->config, &first, &warning)))
		return;
	while (vouch__wait(patience, pause_ms) &&
	       vouch__refusal_read(run->config, &now, VOUCH_IGNORED) ==
		       VOUCH_OK &&
	       strcmp(now.request_id, first.request_id) == 0) {
		run->agent->deadline = vouch__deadline_in(ROUND_MS);
		if (!veto_promote_failed(run->context, run->agent,
					 run->config->node))
			continue;
		patience = vouch__deadline_in(PATIENCE_MS);
		/* The missing member may return with another address. */
		agent_readiness_renew(run);
		vouch__members_locate(run->config);
		run->state = AGENT_VETOED;
		agent_rows_take(run, run->action);
	}
}

static enum ocf_exitcode job_run(struct agent *agent, enum agent_action action,
				 agent_step *work)
{
	VOUCH_LOCAL(struct agent_run, run);
	VOUCH_OWNED_CONTEXT(context) = { .progress = agent_log };

	run->agent = agent;
	run->config = &agent->config;
	run->context = &context;
	run->action = action;
	if (agent_records_open(run))
		work(run);
	return run->has_records == VOUCH_YES ? PCMK_OCF_OK
					     : agent_code(&run->context_error);
}

enum ocf_exitcode agent_pass_on(struct agent *agent)
{
	agent->deadline = vouch__deadline_in(ROUND_MS);
	return job_run(agent, AGENT_PASS_ON, request_pass_on);
}

enum ocf_exitcode agent_await_permit(struct agent *agent)
{
	return job_run(agent, AGENT_RECHECK, permit_await);
}
