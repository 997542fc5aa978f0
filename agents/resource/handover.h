/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A planned change of the primary: what can be done before clients have to
 * wait. */
#ifndef VOUCH_AGENTS_RESOURCE_HANDOVER_H
#define VOUCH_AGENTS_RESOURCE_HANDOVER_H

#include "agents/resource/agent.h"

/* Before this node's server is demoted: has it write out now what its end would
 * have to write while clients wait. A server without authority, or without its
 * contract, is stopped as soon as can be. */
void agent_demotion_prepare(struct agent *agent);
/* The same of a server that was seen as `local`, for at most so long. The
 * demotion does it once more: the notification's time may have been too short.
 */
void agent_stop_prepare(const struct agent *agent,
			const struct vouch_local *local, int ms);
/* A stop never waits long for an archive (P6-S1), and says what that archive
 * lacks. */
void agent_archive_tell(const struct vouch_clean_end *end);

#endif
