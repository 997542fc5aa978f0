/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file runs the rounds that keep the WAL archive free of gaps. They wait
 * for the archive and for other nodes, so they belong to the worker. */
#include "common/privilege.h"
#include "records/sites/sites.h"
#include "resource/machine/run.h"
#include "resource/worker/jobs.h"

enum { ROUND_MS = 120000 };

/* The primary, or the only copy of a segment, may be at the other site. */
static enum ocf_exitcode round_run(struct agent *agent,
				   struct vouch_deadline deadline)
{
	VOUCH_LOCAL(struct vouch_config, both);
	struct vouch_error error = { 0 };
	struct vouch_sites sites;

	if (!vouch__sites_are_known(&agent->config) ||
	    vouch__sites_read(&agent->config, &sites, &error) != VOUCH_OK ||
	    vouch__sites_both(&agent->config, &sites, both, &error) != VOUCH_OK)
		*both = agent->config;
	if (agent->engine->backlog_process(both, deadline, &error) == VOUCH_OK)
		return PCMK_OCF_OK;
	(void)vouch__error_prefix(&error, "could not check for unarchived WAL");
	agent_log(error.text);
	return PCMK_OCF_UNKNOWN_ERROR;
}

enum ocf_exitcode agent_backlog_process(struct agent *agent)
{
	if (!AGENT_WARN(vouch__privilege_lower(&agent->config, &warning)))
		return PCMK_OCF_UNKNOWN_ERROR;
	return round_run(agent, vouch__deadline_in(ROUND_MS));
}

/* Without a worker, only a monitor may wait for the archive. */
void agent_backlog_request(struct agent_run *run)
{
	const struct vouch_engine *engine = run->agent->engine;

	if (run->agent->guards || !engine->backlog_is_due ||
	    !engine->backlog_is_due(run->config))
		return;
	if (!agent_is_embedded())
		agent_job_request(AGENT_JOB_ARCHIVE);
	else if (run->action != AGENT_PROMOTE)
		(void)round_run(run->agent, agent_share(run->agent, 1, 2));
}
