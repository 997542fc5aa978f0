/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What vouch setup, join and adopt name about a server that vouch's agent has
 * not started yet. Both functions read impact->before. */
#ifndef VOUCH_AGENTS_CLI_SETUP_OVERRIDES_H
#define VOUCH_AGENTS_CLI_SETUP_OVERRIDES_H

#include "agents/cli/impact/impact.h"

/* overrides.c: the settings that the agent pins, and what follows from them for
 * slots and synchronous clients. `appended` has the lines that the plan adds to
 * postgresql.conf. */
VOUCH_MUST_CHECK enum vouch_error_code
overrides_name(struct impact *impact, const struct vouch_config *config,
	       const char *appended, struct vouch_error *error);
/* leftovers.c: what another tool, a restore or the former start left behind. */
void leftovers_name(struct impact *impact, const struct vouch_config *config);

#endif
