/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What an agent does after `vouch begin-anew` (records/new_history.h). */
#ifndef VOUCH_AGENTS_RESOURCE_OLD_HISTORY_H
#define VOUCH_AGENTS_RESOURCE_OLD_HISTORY_H

#include "agents/resource/agent.h"
#include "records/prevented_start.h"

/* Before a start: is the server to stay down? `down` then says why. Begins the
 * copy of the new database where this node was told to. */
int agent_history_objects(struct agent *agent, struct vouch_context *context,
			  struct vouch_down *down);

/* Keeps the server down for that reason, as start_prevented.c does for others.
 * 0: it may start. Else *code is what the start answers. */
int agent_down_for_history(struct agent *agent, struct vouch_context *context,
			   enum ocf_exitcode *code);

#endif
