/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A primary that Pacemaker starts again is mostly promoted again. The others
 * prepare for that while it starts, so that no client waits for it afterwards.
 * What is not prepared in time, the notification before the promotion does.
 */
#ifndef VOUCH_AGENTS_RESOURCE_CRASH_RETURN_H
#define VOUCH_AGENTS_RESOURCE_CRASH_RETURN_H

#include "agents/resource/agent.h"

/* Notes when the primary went, for the history. It gives up root. */
void agent_loss_notice(struct agent *agent);

/* On a standby: waits until that member answers as a standby, in the life in
 * which it was the primary. 1: it does, and all is on record that has to be
 * before its promotion. */
int agent_return_prepare(struct agent *agent,
			 const struct vouch_member *member);
/* On the last primary, once it answers: it offers itself. Its own log is all
 * that it needs, so it compares no positions. `has_score`: kept_score.h. */
void agent_return_offer(struct agent *agent, struct vouch_context *context,
			int has_score);
/* Was one of the two done for that candidate a moment ago? NULL is this node.
 */
int agent_return_is_prepared(const struct agent *agent,
			     const struct vouch_member *candidate);
/* Waits a moment for that: a standby may be at it still. */
void agent_return_await(const struct agent *agent,
			const struct vouch_member *candidate);

#endif
