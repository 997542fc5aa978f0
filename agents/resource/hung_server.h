/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Servers that hang, and are told from busy ones by more than a timeout
 * (P6-F3). Either function that returns 1 has said the reason.
 */
#ifndef VOUCH_AGENTS_RESOURCE_HUNG_SERVER_H
#define VOUCH_AGENTS_RESOURCE_HUNG_SERVER_H

#include "agents/resource/agent.h"

/* The kernel says for some seconds that it can take no connection. */
int agent_stays_halted(const struct agent *agent);
/* Names that as the reason, of a server that halted while it was asked. */
void agent_halt_tell(const struct agent *agent);
/* This primary's disk has taken nothing of the log for a minute, while commits
 * wait for it, and a standby could take over. */
int agent_log_stays_stuck(const struct agent *agent,
			  const struct vouch_local *local);
/* Did a monitor end it for that, and no start follow? */
int agent_is_ended_as_stuck(const struct agent *agent);

/* For a question before a stop: so many milliseconds, or next to none where no
 * answer can come. */
struct vouch_deadline agent_look_deadline(const struct agent *agent, int ms);
/* For the stop itself. No shutdown ends on a disk that takes nothing: the stop
 * fails soon, and Pacemaker has the machine fenced. */
struct vouch_deadline agent_stop_deadline(const struct agent *agent,
					  struct vouch_deadline deadline);

#endif
