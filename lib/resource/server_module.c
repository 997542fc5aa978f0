/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file releases the reads that the server module holds.
 */
#include "authority/held_reads.h"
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
