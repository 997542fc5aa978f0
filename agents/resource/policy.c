/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The background job "policy" takes the steps that the administrator has
 * left to vouch. */
#include "commands/policies.h"
#include "resource/parameters.h"
#include "resource/policy_start.h"

void agent_policy(struct agent *agent)
{
	VOUCH_LOCAL(struct vouch_call, call);

	call->config = agent->config;
	call->reason = "";
	call->yes = 1;
	call->progress = call->warn = agent_log;
	if (agent_notify_is("pre", "stop"))
		vouch__contract_lower_early(call, agent->deadline);
	else if (agent_is_to_rejoin(agent))
		vouch__rejoin_by_policy(call);
	else if (agent_has_marker(agent))
		vouch__contract_by_policy(call);
	/* A change of the members locks the configuration file. */
	if (!agent_notify_is("pre", "stop") && agent_has_marker(agent) &&
	    agent_config_path(call->config.name, call->config_used, NULL) ==
		    VOUCH_OK)
		vouch__additions_complete(call);
}
