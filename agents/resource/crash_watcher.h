/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A process beside the primary tells Pacemaker at once when the server crashes
 * (P6-F3). It decides nothing: Pacemaker recovers the instance as after a
 * monitor that failed, and the next promotion needs its proof. Where the
 * watcher is missing or in doubt, the next monitor tells the same.
 */
#ifndef VOUCH_AGENTS_RESOURCE_CRASH_WATCHER_H
#define VOUCH_AGENTS_RESOURCE_CRASH_WATCHER_H

#include "agents/resource/agent.h"

/* The primary's recurring monitor starts one, where there is none. */
void agent_watcher_keep(const struct agent *agent);
/* The watcher itself. */
enum ocf_exitcode agent_watch(struct agent *agent);
/* Stops the server as the engine does, and no watcher takes that for a crash.
 */
VOUCH_MUST_CHECK enum vouch_error_code
agent_server_stop(const struct agent *agent, struct vouch_deadline deadline,
		  struct vouch_clean_end *end, struct vouch_error *error);

#endif
