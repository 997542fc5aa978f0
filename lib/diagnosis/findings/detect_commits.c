/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* These functions detect a primary that cannot commit, and who can replace it.
 */
#include "diagnosis/findings/detection.h"

int detect_blocked_commits(struct detection *it)
{
	return it->facts->block != VOUCH_BLOCK_NONE;
}

int detect_locked_out(struct detection *it)
{
	if (it->facts->locker[0] != '\0')
		say(it,
		    "commits are blocked, and a lock blocks vouch's queries");
	return it->facts->locker[0] != '\0';
}

int detect_stuck_wal(struct detection *it)
{
	const struct vouch_config *config = it->snapshot->config;
	const uint32_t primary = members_primary(config, it->snapshot->probes);
	const char *node = primary < config->member_count
				   ? config->members[primary].name
				   : config->node;

	if (it->facts->block != VOUCH_BLOCK_WAL)
		return NOT_FOUND;
	say(it,
	    "commits are blocked, because a WAL write on %s does not complete",
	    node);
	fix(it, "To see the kernel's messages, run on %s: dmesg | tail", node);
	return FOUND;
}

static int has_successor(struct detection *it, enum vouch_block_cause cause)
{
	if (it->facts->block != cause)
		return NOT_FOUND;
	vouch__facts_promised(it->facts, it->about);
	return it->about->count > 0 && vouch__facts_is_managed(it->facts);
}

int detect_stuck_replaceable(struct detection *it)
{
	return it->snapshot->config->commit_timeout_s > 0 &&
	       has_successor(it, VOUCH_BLOCK_WAL);
}

int detect_unreached_replaceable(struct detection *it)
{
	return has_successor(it, VOUCH_BLOCK_UNREACHED);
}

int detect_hidden_blocked(struct detection *it)
{
	return it->facts->block == VOUCH_BLOCK_UNREACHED &&
	       detect_unreachable(it);
}

int detect_hidden_replaceable(struct detection *it)
{
	return detect_hidden_blocked(it) && detect_unreached_replaceable(it);
}
