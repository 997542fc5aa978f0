/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file adds to a snapshot whether commits are blocked, on any node. */
#include "diagnosis/cluster_snapshot.h"

enum { STANDS_MS = 2000, PAUSE_MS = 50 };

/* Returns at the first progress, so a healthy primary delays no report. */
static enum vouch_block_cause standstill_find(const struct vouch_engine *engine,
					      uint32_t primary,
					      struct vouch_deadline deadline,
					      struct look *snapshot)
{
	const struct vouch_config *config = snapshot->config;
	const struct vouch_member *member =
		primary == snapshot->here ? NULL : &config->members[primary];
	struct vouch_commits first, now;
	enum vouch_block_cause cause;
	struct vouch_deadline end;

	if (!engine->commits_observe(config, member, deadline, &first))
		return VOUCH_BLOCK_NONE;
	cause = vouch__block_between(&first, &first);
	end = vouch__deadline_in(STANDS_MS);
	while (cause != VOUCH_BLOCK_NONE &&
	       (cause == VOUCH_BLOCK_WAL || first.acknowledged != 0) &&
	       vouch__blocked_ms(config, cause) < STANDS_MS &&
	       vouch__wait(end, PAUSE_MS))
		cause = engine->commits_observe(config, member, deadline, &now)
				? vouch__block_between(&first, &now)
				: VOUCH_BLOCK_NONE;
	if (cause == VOUCH_BLOCK_UNACKNOWLEDGED && first.acknowledged != 0)
		snapshot->scene.waits = 1;
	return cause;
}

/* Returns true if the last primary does not respond, but may be running. The
 * metrics do not query Pacemaker, so they miss a lowered contract. */
static int is_hidden(const struct look *snapshot)
{
	const struct vouch_config *config = snapshot->config;
	const struct vouch_member *last =
		vouch__config_member(config, snapshot->holder);
	const struct vouch_node *node;

	if (!last ||
	    snapshot->probes[last - config->members].condition != VOUCH_ABSENT)
		return 0;
	if (!snapshot->scene.evidence)
		return !config->continues_alone;
	node = &snapshot->evidence.nodes[last - config->members];
	return node->online == VOUCH_YES && node->unclean == VOUCH_NO &&
	       vouch__operations_show_primary(&node->operations);
}

void snapshot_commits_check(const struct vouch_engine *engine,
			    struct vouch_deadline deadline,
			    struct look *snapshot)
{
	const struct vouch_config *config = snapshot->config;
	const uint32_t primary = members_primary(config, snapshot->probes);
	struct vouch_facts *facts = &snapshot->scene;

	vouch__questions_begin(engine);
	if (primary < config->member_count)
		facts->block =
			standstill_find(engine, primary, deadline, snapshot);
	if (facts->block == VOUCH_BLOCK_UNACKNOWLEDGED ||
	    (primary == config->member_count && is_hidden(snapshot))) {
		for (uint32_t i = 0; i < config->member_count; i++)
			if (snapshot->probes[i].in_recovery == VOUCH_YES)
				facts->links[i] = engine->link_observe(
					config, &config->members[i], 0,
					deadline);
		if (vouch__is_unreached(config, snapshot->k, facts->links))
			facts->block = VOUCH_BLOCK_UNREACHED;
	}
	vouch__questions_end(engine);
}
