/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * Hooks are the administrator's programs in the directory NAME.hooks, beside
 * the configuration files. They run as the database's user, and only root may
 * be able to change them. No decision depends on a hook.
 */
#ifndef VOUCH_COMMON_HOOKS_H
#define VOUCH_COMMON_HOOKS_H

#include "common/config.h"

enum { VOUCH_HOOKS_MAX = 16, VOUCH_HOOK_S = 10 };

struct vouch_hooks {
	char directory[VOUCH_PATH_SIZE];
	uint32_t count;
	char paths[VOUCH_HOOKS_MAX][VOUCH_PATH_SIZE];
	char reasons[VOUCH_HOOKS_MAX][VOUCH_NAME_SIZE]; /* of their failures */
	/* Why a file is not among them; VOUCH_OK if none was left out. */
	struct vouch_error ignored;
};

/* Lists this node's hooks, and returns their number. */
uint32_t vouch__hooks_find(const struct vouch_config *config,
			   struct vouch_hooks *hooks);

struct vouch_hook_event {
	const char *name;
	const struct vouch_member *primary; /* may be NULL */
	struct vouch_deadline deadline;
	int interrupt; /* a descriptor that ends the wait; 0 or less: none */
};

/* Runs all hooks at once, so that none waits for another, and kills them at the
 * deadline. Those that failed are logged, and stay in the list. */
void vouch__hooks_run(const struct vouch_config *config,
		      struct vouch_hooks *hooks,
		      const struct vouch_hook_event *event);

#endif
