/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Pacemaker recovers a crashed primary in one plan: demote, stop, start,
 * promote. Each change of its score ends that plan, and clients wait for the
 * next one. So the score stays as it is until the start knows better. It
 * proves nothing: the promotion is judged as any other (P6-S1).
 */
#ifndef VOUCH_AGENTS_RESOURCE_KEPT_SCORE_H
#define VOUCH_AGENTS_RESOURCE_KEPT_SCORE_H

#include "agents/resource/agent.h"

/* For a demotion that has stopped a crashed primary, and ended its authority.
 */
void agent_kept_score_note(const struct agent *agent,
			   struct vouch_context *context);
/* For the stop after it. 1: nothing is left to be done. */
int agent_is_stopped_for_return(const struct agent *agent);
/* For a start, or another stop. 1: a score was kept, which is the caller's to
 * withdraw now. */
int agent_kept_score_take(const struct agent *agent);

/* The action "unkeep" withdraws a score that no start has taken. It waits
 * before it loads anything. */
void agent_unkeep_await(void);
enum ocf_exitcode agent_unkeep(struct agent *agent);

#endif
