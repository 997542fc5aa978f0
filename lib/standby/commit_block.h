/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * Whether a primary's commits are blocked, and why (P6-F3). The agent, `vouch
 * status`, the metrics and `vouch switchover` all use these functions. No
 * verdict depends on them.
 */
#ifndef VOUCH_STANDBY_COMMIT_BLOCK_H
#define VOUCH_STANDBY_COMMIT_BLOCK_H

#include "engines/engine.h"

enum vouch_block_cause {
	VOUCH_BLOCK_NONE = 0,
	VOUCH_BLOCK_WAL,	    /* a WAL write does not complete */
	VOUCH_BLOCK_UNACKNOWLEDGED, /* fewer than k standbys acknowledge WAL */
	VOUCH_BLOCK_UNREACHED,	    /* ... because running standbys get none */
};

/* After this time without an acknowledgement, a standby counts as silent. */
enum { VOUCH_SILENT_MS = 4000 };

/* Pure. Returns what has made no progress between two samples of a primary. An
 * idle primary has nothing to wait for, and a busy one makes progress. */
enum vouch_block_cause vouch__block_between(const struct vouch_commits *before,
					    const struct vouch_commits *now);

/* Pure. Returns true if so many standbys are known to be cut off that fewer
 * than k can acknowledge a commit. links[i] is about the i-th member. */
int vouch__is_unreached(const struct vouch_config *config, int k,
			const struct vouch_link *links);

/* Records that a block was seen from `from_ms` on the steady clock until now.
 * It continues the recorded block unless the position has advanced. */
void vouch__block_record(const struct vouch_config *config,
			 enum vouch_block_cause cause, uint64_t position,
			 uint64_t from_ms);
/* Returns for how long this node's agent has seen that cause, or 0. */
uint64_t vouch__blocked_ms(const struct vouch_config *config,
			   enum vouch_block_cause cause);
/* Returns true if that cause has lasted for commit_timeout (0: off), and is one
 * for which the primary gives way. */
int vouch__block_is_overdue(const struct vouch_config *config,
			    enum vouch_block_cause cause);

#endif
