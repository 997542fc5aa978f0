/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * Pacemaker does not monitor a node whose promotion it has blocked. So these
 * jobs wait until that failure is on record, and then take the rows that follow
 * a veto (P6-F3).
 */
#include "authority/members.h"
#include "records/authority/veto_records.h"
#include "resource/machine/run.h"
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
		if (fact_promotion_has_failed(run)) {
			VOUCH_COPY(run->veto.next, refusal.next);
			agent_rows_take(run, AGENT_PASS_ON);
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

	if (!fact_has_contract(run) ||
	    !agent_run_warn(run, vouch__refusal_read(run->config, &first,
						     &run->warning)))
		return;
	while (vouch__wait(patience, pause_ms) &&
	       vouch__refusal_read(run->config, &now, VOUCH_IGNORED) ==
		       VOUCH_OK &&
	       strcmp(now.request_id, first.request_id) == 0) {
		run->agent->deadline = vouch__deadline_in(ROUND_MS);
		if (!fact_promotion_has_failed(run))
			continue;
		patience = vouch__deadline_in(PATIENCE_MS);
		/* The missing member may return with another address. */
		if (fact_readiness_is_due(run))
			step_readiness_request(run);
		vouch__members_locate(run->config);
		memset(&run->veto, 0, sizeof(run->veto));
		agent_rows_take(run, AGENT_RECHECK);
	}
}

static enum ocf_exitcode job_run(struct agent *agent,
				 void (*work)(struct agent_run *))
{
	VOUCH_LOCAL(struct agent_run, run);

	run->agent = agent;
	run->config = &agent->config;
	run->context.progress = agent_log;
	if (fact_has_records(run))
		work(run);
	vouch__context_close(&run->context);
	return agent_code(&run->context_error);
}

enum ocf_exitcode agent_pass_on(struct agent *agent)
{
	agent->deadline = vouch__deadline_in(ROUND_MS);
	return job_run(agent, request_pass_on);
}

enum ocf_exitcode agent_await_permit(struct agent *agent)
{
	return job_run(agent, permit_await);
}
