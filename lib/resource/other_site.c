/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file has the agent's part for a database with two sites
 * (records/sites/sites.h). `vouch site tend` does all other work in the
 * background, so that Pacemaker does not wait for the other site.
 */
#include "resource/machine/run.h"
#include "resource/parameters.h"
#include "authority/seal.h"
#include "authority/site_handover.h"
#include "common/program.h"
#include "resource/worker/jobs.h"
#include "storage/state_file.h"

int agent_site_hear(struct agent *agent, struct vouch_context *context)
{
	if (agent->guards || !context->cluster ||
	    vouch__sites_are_known(&agent->config))
		return 0;
	AGENT_WARN(vouch__sites_share(context, &warning));
	return vouch__sites_are_known(&agent->config);
}

void agent_site_share(const struct agent *agent, struct vouch_context *context)
{
	if (!agent->guards && context->cluster &&
	    vouch__sites_are_known(&agent->config))
		AGENT_WARN(vouch__sites_share_branch(context, agent->deadline,
						     &warning));
	agent_site_await(agent);
}

static pid_t tend_start(const struct agent *agent)
{
	char file[VOUCH_PATH_SIZE];
	const pid_t child = agent_command_start(
		agent,
		VOUCH_LIST(VOUCH_BINDIR "/vouch", "site", "tend", "--node",
			   agent->config.node, "--config", file),
		file);

	if (!child)
		agent_log("could not start 'vouch site tend'");
	return child;
}

enum ocf_exitcode agent_site_tend(struct agent *agent)
{
	const pid_t child = tend_start(agent);

	return child && vouch__program_await(child) == 0
		       ? PCMK_OCF_OK
		       : PCMK_OCF_UNKNOWN_ERROR;
}

void agent_site_request(const struct agent *agent)
{
	if (!agent->guards && (vouch__sites_are_known(&agent->config) ||
			       vouch__site_is_watched(&agent->config, NULL)))
		agent_job_request(AGENT_JOB_SITE);
}

void agent_site_await(const struct agent *agent)
{
	const int half_ms = vouch__deadline_left_ms(agent->deadline) / 2;
	pid_t child;

	if (agent->guards || !vouch__site_check_is_due(&agent->config))
		return;
	child = tend_start(agent);
	if (child &&
	    vouch__program_end(child, vouch__deadline_in(half_ms)) != 0)
		agent_log("could not check the removed site");
}

/* This must finish within the demotion, because Pacemaker would promote a
 * standby next. */
void agent_site_cede(struct agent_run *run)
{
	const struct agent *agent = run->agent;
	struct vouch_context *context = run->context;
	struct vouch_site_leaving leaving;
	struct vouch_error error = { 0 };

	if (!context->cluster ||
	    !vouch__site_is_leaving(&agent->config, &leaving))
		return;
	if (vouch__seal_await(context, &error) == VOUCH_OK &&
	    vouch__site_cede(context, NULL, leaving.request, agent->deadline,
			     &error) == VOUCH_OK)
		agent_log("P6-A1: this site has handed the primary role over "
			  "to the other site");
	else
		agent_log(error.text);
	AGENT_WARN(vouch__state_forget(&agent->config, VOUCH_FILE_SITE_LEAVING,
				       &warning));
}
