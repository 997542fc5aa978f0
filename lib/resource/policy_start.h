/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* When the agent starts the background action "policy". */
#ifndef VOUCH_RESOURCE_POLICY_START_H
#define VOUCH_RESOURCE_POLICY_START_H

#include "resource/agent.h"

/* After a monitor or a probe, if a policy may have a step to take. */
void agent_policy_look(const struct agent *agent,
		       const struct vouch_local *local);
/* At a notification, so that no step waits for the next monitor. */
void agent_policy_notice(void);
/* Returns true if this node has diverged, and is to rejoin by policy. */
int agent_is_to_rejoin(const struct agent *agent);
/* The action itself, which only the resource agent has. */
enum ocf_exitcode agent_policy(struct agent *agent);
/* Starts or ends the process that notices a suspension of this machine. */
void agent_clock_watcher_keep(const struct agent *agent);
enum ocf_exitcode agent_watch_clocks(struct agent *agent);
/* The background action after a promotion has failed for a temporary cause. */
enum ocf_exitcode agent_await_permit(struct agent *agent);

#endif
