/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The way back after the primary's server has crashed (P6-F3). Only time
 * depends on it: whoever is promoted has to prove the same as ever.
 */
#ifndef VOUCH_AGENTS_RESOURCE_AFTER_CRASH_H
#define VOUCH_AGENTS_RESOURCE_AFTER_CRASH_H

#include "agents/resource/agent.h"

enum agent_way_back {
	AGENT_AS_ANY_STANDBY,
	/* It is the last primary, so there is none to follow. The start only
	 * offers its score: the notification after its promotion does the rest.
	 */
	AGENT_AT_ONCE,
	/* Its replay would be long, and a standby can take over. */
	AGENT_GIVES_WAY,
};

/* For the start of a server that has crashed. */
enum agent_way_back agent_way_back_choose(struct agent *agent,
					  struct vouch_context *context);

/* NULL: how the newest promotion ended is open, or nobody can tell. */
const struct vouch_cluster_grant *
agent_last_promotion(const struct agent *agent, struct vouch_context *context);

/* Where the log of a server ends that does not run, for the mark. It reads only
 * what a crashed primary wrote since its last monitor. */
VOUCH_MUST_CHECK enum vouch_error_code
agent_end_observe(const struct agent *agent, struct vouch_directory *directory,
		  struct vouch_error *error);
/* The same for a start, which reads all that the server will replay (P6-S1).
 * But a long log of a primary that was replaced is not read: its life ends
 * instead, so that it counts for nothing until it is admitted again. */
VOUCH_MUST_CHECK enum vouch_error_code
agent_start_observe(const struct agent *agent, struct vouch_context *context,
		    struct vouch_directory *directory,
		    struct vouch_error *error);

#endif
