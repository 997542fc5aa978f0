/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file releases the reads that the server module holds, and finds out
 * whether a promotion requires the module.
 */
#include "authority/held_reads.h"
#include "records/authority/module_requirement.h"
#include "resource/machine/run.h"

/* A standby connects to its new primary within this time. */
enum { CONNECT_MS = 1500 };

/* A recurring monitor does not wait, because it would delay a failover. */
void agent_held_reads_review(struct agent_run *run)
{
	struct vouch_context context = { .config = run->config,
					 .engine = run->agent->engine };
	const int patience_ms = run->action == AGENT_MONITOR ? 0 : CONNECT_MS;

	vouch__questions_begin(context.engine);
	AGENT_WARN(vouch__held_reads_review(&context, patience_ms,
					    agent_share(run->agent, 1, 2),
					    &warning));
	vouch__questions_end(context.engine);
}

void agent_reads_review(struct agent_run *run)
{
	if (run->local.module.holds_reads || vouch__may_hold_reads(run->config))
		agent_held_reads_review(run);
}

static int has_module(const struct agent *agent,
		      const struct vouch_member *member)
{
	struct vouch_module_state module;

	return agent->engine->module_observe(
		       &agent->config, member,
		       agent_within(agent, agent->config.probe_timeout_ms),
		       &module, VOUCH_IGNORED) == VOUCH_OK &&
	       module.status == VOUCH_MODULE_ACTIVE;
}

int agent_module_is_pending(const struct agent *agent)
{
	return agent->config.loads_module &&
	       !vouch__module_is_required(&agent->config);
}

void agent_module_require(const struct agent *agent)
{
	const struct vouch_config *config = &agent->config;

	if (!agent_module_is_pending(agent))
		return;
	VOUCH_EACH (member, config->members,
		    config->member_count - config->kept_count)
		if (!has_module(agent, member))
			return;
	if (AGENT_WARN(vouch__state_note_since(
		    config, VOUCH_FILE_MODULE_REQUIRED, &warning)))
		agent_log("every member has loaded the server module, so a "
			  "server without it is no longer promoted (P6-S3)");
}
