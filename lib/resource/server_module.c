/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * These are the facts and the steps for a server whose module holds reads, or
 * could not be loaded.
 */
#include "authority/held_reads.h"
#include "resource/machine/run.h"
#include "resource/monitor_result.h"

/* A standby connects to its new primary within this time. */
enum { CONNECT_MS = 1500 };

int fact_may_hold_reads(struct agent_run *run)
{
	return run->local.module.holds_reads ||
	       vouch__may_hold_reads(run->config);
}

/* A recurring monitor does not wait, because it would delay a failover. */
void step_reads_review(struct agent_run *run)
{
	struct vouch_context context = { .config = run->config,
					 .engine = run->agent->engine };
	const int patience_ms =
		run->seen.action == AGENT_MONITOR ? 0 : CONNECT_MS;

	vouch__questions_begin(context.engine);
	agent_run_warn(run,
		       vouch__held_reads_review(&context, patience_ms,
						agent_share(run->agent, 1, 2),
						&run->warning));
	vouch__questions_end(context.engine);
}

int fact_has_hidden_nothing(struct agent_run *run)
{
	return run->end.is_replicated == VOUCH_YES;
}

/* Without the record, the next start only holds reads needlessly. */
void step_reads_exempt(struct agent_run *run)
{
	agent_run_warn(run, vouch__held_reads_exempt(
				    run->config, run->agent->ended_timeline,
				    run->agent->ended_lsn, &run->warning));
}

/* An operator who turns the parameter off accepts the server as it is. */
int fact_lacks_module(struct agent_run *run)
{
	return run->config->loads_module &&
	       run->local.module.status == VOUCH_MODULE_DEGRADED;
}

void step_module_report(struct agent_run *run)
{
	agent_reason("this server runs without the server module. Run: vouch "
		     "status (%s)",
		     run->local.module.problem);
	run->result = agent_goes_on(run->agent, run->result);
}
