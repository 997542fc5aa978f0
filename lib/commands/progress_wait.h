/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * A command's wait for something that Pacemaker does. No fixed limit suits
 * every machine, so the limit counts from Pacemaker's last progress: an
 * operation on the database's resource is running, or another has succeeded.
 * A limit that the user has set with --timeout is never extended.
 */
#ifndef VOUCH_COMMANDS_PROGRESS_WAIT_H
#define VOUCH_COMMANDS_PROGRESS_WAIT_H

#include "commands/members.h"

struct vouch_progress_wait {
	struct vouch_deadline deadline; /* moves with each progress */
	struct vouch_deadline latest;	/* a restart loop must end the wait */
	struct vouch_deadline next_check;
	const struct vouch_context *context;
	int64_t limit_ms;
	uint64_t done_s; /* as of the last check */
	int has_checked;
};

struct vouch_progress_wait
vouch__progress_wait_begin(const struct vouch_call *call,
			   const struct vouch_context *context,
			   int64_t limit_ms);

/* Like vouch__wait(): pauses, or returns false if the time is over. */
int vouch__progress_wait(struct vouch_progress_wait *wait, int pause_ms);

/* Returns true if an operation on the resource is running, or has just ended,
 * so that another one may follow. */
int vouch__pacemaker_is_busy(const struct vouch_context *context);
/* Queries the members, and returns the primary like members_primary(). While
 * there is none and Pacemaker is busy, it waits: an interrupted command may
 * have requested a switchover or a restart. */
uint32_t vouch__primary_settle(const struct vouch_call *call,
			       struct vouch_context *context,
			       struct vouch_probe probes[VOUCH_NODES_MAX]);

#endif
