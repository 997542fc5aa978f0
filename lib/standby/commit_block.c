/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "standby/commit_block.h"

#include "storage/state_file.h"

/* Commits may have succeeded during a longer gap between two samples. */
enum { GAP_MS = 8000 };

struct block {
	uint64_t cause, position, since_ms, seen_ms;
};
static VOUCH_TABLE(shape, block,
	VOUCH_FIELD(block, cause, "cause", U64),
	VOUCH_FIELD(block, position, "position", WIDE),
	VOUCH_FIELD(block, since_ms, "since", U64),
	VOUCH_FIELD(block, seen_ms, "seen", U64),
);

enum vouch_block_cause vouch__block_between(const struct vouch_commits *before,
					    const struct vouch_commits *now)
{
	if (before->waits_for_wal && now->waits_for_wal &&
	    now->flushed == before->flushed)
		return VOUCH_BLOCK_WAL;
	if (before->acknowledged < before->flushed &&
	    now->acknowledged <= before->acknowledged)
		return VOUCH_BLOCK_UNACKNOWLEDGED;
	return VOUCH_BLOCK_NONE;
}

int vouch__is_unreached(const struct vouch_config *config, int k,
			const struct vouch_link *links)
{
	int cut_off = 0;

	VOUCH_EACH (link, links, config->member_count)
		cut_off += link->is_cut_off;
	return k > 0 && cut_off > 0 &&
	       (int)config->member_count - 1 - cut_off < k;
}

static int block_read(const struct vouch_config *config,
		      enum vouch_block_cause cause, struct block *block)
{
	return vouch__state_load(config, VOUCH_FILE_BLOCKED, &shape, block,
				 VOUCH_IGNORED) == VOUCH_OK &&
	       block->cause == cause &&
	       vouch__clock_steady_ms() - block->seen_ms < GAP_MS;
}

/* After an error the record expires, and nothing is moved. */
void vouch__block_record(const struct vouch_config *config,
			 enum vouch_block_cause cause, uint64_t position,
			 uint64_t from_ms)
{
	struct block now = { cause, position, from_ms,
			     vouch__clock_steady_ms() };
	struct block before;

	if (cause == VOUCH_BLOCK_NONE || now.seen_ms - from_ms >= GAP_MS) {
		/* A record that stays expires. */
		(void)!vouch__state_forget(config, VOUCH_FILE_BLOCKED,
					   VOUCH_IGNORED);
		return;
	}
	if (block_read(config, cause, &before) && position <= before.position)
		now.since_ms = before.since_ms;
	/* The next sample is recorded again. */
	(void)!vouch__state_store(config, VOUCH_FILE_BLOCKED, &shape, &now,
				  VOUCH_IGNORED);
}

uint64_t vouch__blocked_ms(const struct vouch_config *config,
			   enum vouch_block_cause cause)
{
	struct block block;

	return block_read(config, cause, &block)
		       ? block.seen_ms - block.since_ms
		       : 0;
}

int vouch__block_is_overdue(const struct vouch_config *config,
			    enum vouch_block_cause cause)
{
	return config->commit_timeout_s > 0 &&
	       (cause == VOUCH_BLOCK_WAL ||
		(cause == VOUCH_BLOCK_UNREACHED &&
		 config->yields_when_unreachable)) &&
	       vouch__blocked_ms(config, cause) >
		       (uint64_t)config->commit_timeout_s * 1000;
}
