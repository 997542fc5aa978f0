/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file extends a command's wait while Pacemaker makes progress. */
#include "commands/progress_wait.h"

enum {
	CHECKS_PER_LIMIT = 4,
	LIMITS_MAX = 10,
	QUERY_MS = 30000,
	SETTLE_MS = 120000,
	BETWEEN_ACTIONS_S = 10,
};

struct vouch_progress_wait
vouch__progress_wait_begin(const struct vouch_call *call,
			   const struct vouch_context *context,
			   int64_t limit_ms)
{
	const struct vouch_deadline first =
		vouch__call_deadline(call, limit_ms);

	return (struct vouch_progress_wait){
		.deadline = first,
		.latest = call->timeout_given
				  ? first
				  : vouch__deadline_in(LIMITS_MAX * limit_ms),
		.next_check = vouch__deadline_in(limit_ms / CHECKS_PER_LIMIT),
		.context = context,
		.limit_ms = limit_ms,
	};
}

static int resource_read(const struct vouch_context *context,
			 struct vouch_resource_state *state)
{
	return context->cluster && context->cluster_ops->resource_observe &&
	       VOUCH_MANAGER(context, resource_observe,
			     vouch__deadline_in(QUERY_MS), state,
			     VOUCH_IGNORED) == VOUCH_OK;
}

/* A failed query is no progress. The caller reports what it has waited for. */
static int has_progressed(struct vouch_progress_wait *wait)
{
	VOUCH_LOCAL(struct vouch_resource_state, state);
	int has_completed;

	if (!resource_read(wait->context, state))
		return 0;
	has_completed = wait->has_checked && state->done_s != wait->done_s;
	wait->done_s = state->done_s;
	wait->has_checked = 1;
	return has_completed || state->is_pending;
}

int vouch__progress_wait(struct vouch_progress_wait *wait, int pause_ms)
{
	const int is_due = vouch__deadline_left_ms(wait->next_check) == 0 ||
			   vouch__deadline_left_ms(wait->deadline) <= pause_ms;

	if (is_due && wait->deadline.at_ms < wait->latest.at_ms) {
		if (has_progressed(wait))
			wait->deadline = vouch__deadline_within(wait->latest,
								wait->limit_ms);
		wait->next_check =
			vouch__deadline_in(wait->limit_ms / CHECKS_PER_LIMIT);
	}
	return vouch__wait(wait->deadline, pause_ms);
}

int vouch__pacemaker_is_busy(const struct vouch_context *context)
{
	VOUCH_LOCAL(struct vouch_resource_state, state);

	return resource_read(context, state) &&
	       (state->is_pending ||
		llabs((int64_t)state->done_s - vouch__clock_ms() / 1000) <
			BETWEEN_ACTIONS_S);
}

/* A promotion is complete once the row of its epoch is in the WAL. */
uint32_t vouch__primary_settle(const struct vouch_call *call,
			       struct vouch_context *context,
			       struct vouch_probe probes[VOUCH_NODES_MAX])
{
	const struct vouch_deadline patience =
		vouch__call_deadline(call, SETTLE_MS);

	for (int round = 0;; round++) {
		uint32_t primary;

		members_ask(context, vouch__deadline_in(QUERY_MS), probes);
		primary = members_primary(context->config, probes);
		if ((primary < context->config->member_count &&
		     probes[primary].epoch_timeline ==
			     probes[primary].timeline) ||
		    !vouch__pacemaker_is_busy(context) ||
		    !vouch__wait(patience, VOUCH_POLL_MS))
			return primary;
		if (round == 0)
			vouch__call_progress(
				call,
				"waiting for Pacemaker to promote a node");
	}
}
