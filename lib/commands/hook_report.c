/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * The agents run the hooks in the background. A command that has caused a
 * promotion waits for their results, and warns of each failure.
 */
#include "commands/steps.h"

#include "records/authority/cluster_records.h"
#include "records/events/hook_results.h"

enum { QUERY_MS = 5000, RESULTS_MS = 2 * VOUCH_HOOK_S * 1000, PAUSE_MS = 250 };

/* Connects only to the cluster, and leaves the command's identity as it is.
 * Returns the newest grant, or zeros. */
static struct vouch_cluster_grant grant_read(struct vouch_context *context)
{
	VOUCH_LOCAL_ARRAY(struct vouch_cluster_grant, grants, VOUCH_GRANTS_MAX);
	const struct vouch_deadline deadline = vouch__deadline_in(QUERY_MS);
	const struct vouch_cluster_ops *ops =
		vouch__cluster_find(context->config->manager, VOUCH_IGNORED);
	const struct vouch_cluster_grant *last = NULL;
	uint32_t count = VOUCH_GRANTS_MAX;

	context->cluster_ops = ops;
	if (!ops || ops->open(context->config, deadline, &context->cluster,
			      VOUCH_IGNORED) != VOUCH_OK)
		context->cluster = NULL;
	else if (ops->grants_observe(context->cluster, deadline, grants, &count,
				     VOUCH_IGNORED) == VOUCH_OK)
		last = vouch__granted_last(grants, count,
					   VOUCH_GRANTED_STANDING);
	return last ? *last : (struct vouch_cluster_grant){ 0 };
}

uint64_t hook_report_begin(const struct vouch_call *call)
{
	VOUCH_OWNED_CONTEXT(context) = { .config = &call->config };

	return grant_read(&context).epoch;
}

/* Returns a node whose result is still expected, or NULL. If this node or the
 * former primary has hooks, the new primary should have them too. */
static const char *awaited_node(const struct vouch_hook_results *results,
				const struct vouch_cluster_grant *grant,
				uint64_t first_epoch, int has_hooks)
{
	const struct vouch_hook_result *stop = &results->of[VOUCH_AFTER_STOP];
	const int has_stopped = stop->epoch != 0 && stop->epoch >= first_epoch;

	if (grant->epoch <= first_epoch || vouch__grant_is_ceded(grant))
		return NULL;
	if ((has_hooks || has_stopped) &&
	    results->of[VOUCH_AFTER_PROMOTE].epoch < grant->epoch)
		return grant->holder;
	return has_stopped && stop->is_pending ? stop->node : NULL;
}

static void failures_warn(struct vouch_call *call,
			  struct vouch_hook_results *results,
			  uint64_t first_epoch)
{
	char text[VOUCH_HOOK_TEXT_SIZE];

	for (enum vouch_hook_moment moment = 0; moment < VOUCH_HOOK_MOMENTS;
	     moment++) {
		struct vouch_hook_result *result = &results->of[moment];

		if (result->epoch <
		    first_epoch + (moment == VOUCH_AFTER_PROMOTE))
			result->count = 0;
		for (uint32_t i = 0; i < result->count; i++) {
			vouch__hook_failure_text(results, moment, i, text);
			vouch__call_warn(call, "%s", text);
		}
	}
	if (!call->failed_hooks)
		call->failed_hooks = vouch__hook_failures_json(results);
}

void hook_report_end(struct vouch_call *call, uint64_t first_epoch)
{
	VOUCH_LOCAL(struct vouch_hook_results, results);
	VOUCH_LOCAL(struct vouch_hooks, hooks);
	struct vouch_context context = { .config = &call->config };
	const struct vouch_cluster_grant grant = grant_read(&context);
	const struct vouch_deadline patience = vouch__deadline_in(RESULTS_MS);
	const int has_hooks = vouch__hooks_find(&call->config, hooks) > 0;
	const char *node = NULL;

	for (int round = 0; grant.epoch != 0; round++) {
		/* A result that cannot be read counts as missing. */
		(void)!vouch__hook_results_load(&context, results,
						VOUCH_IGNORED);
		node = awaited_node(results, &grant, first_epoch, has_hooks);
		if (!node || !vouch__wait(patience, PAUSE_MS))
			break;
		if (round == 0)
			vouch__call_progress(call, "waiting for the hooks");
	}
	vouch__context_close(&context);
	failures_warn(call, results, first_epoch);
	if (node)
		vouch__call_warn(call,
				 "%s has reported no result of its hooks. "
				 "Check that %s has the same hooks, and the "
				 "same release of vouch.",
				 node, node);
}
