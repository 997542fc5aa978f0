/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "records/events/hook_results.h"

#include <time.h>

#include "common/json.h"

/* A demotion waits for the record of a failed before-stop. */
enum { STORE_MS = 3000, DAY_S = 24 * 3600 };

const char *const vouch__hook_events[] = { "before-stop", "after-stop",
					   "after-promote" };
static const char *const records[] = { "hooks-before-stop", "hooks-after-stop",
				       "hooks-after-promote" };

static VOUCH_TABLE(shape, vouch_hook_result,
	VOUCH_FIELD(vouch_hook_result, node, "node", NAME),
	VOUCH_FIELD(vouch_hook_result, epoch, "epoch", U64),
	VOUCH_FIELD(vouch_hook_result, at_s, "at", U64),
	VOUCH_FIELD(vouch_hook_result, is_pending, "pending", FLAG),
	VOUCH_FIELD_LIST(vouch_hook_result, failed, "failed", count),
	VOUCH_FIELD_LIST(vouch_hook_result, reasons, "reasons", reason_count),
	VOUCH_FIELD(vouch_hook_result, previous_epoch, "previous", U64),
	VOUCH_FIELD_LIST(vouch_hook_result, fixed, "fixed", fixed_count),
);

int vouch__hook_result_set(struct vouch_hook_result *result,
			   const struct vouch_hooks *failed)
{
	const struct vouch_hook_result before = *result;

	result->count = result->reason_count = failed->count;
	for (uint32_t i = 0; i < failed->count; i++) {
		VOUCH_PRINT(result->failed[i], "%s",
			    strrchr(failed->paths[i], '/') + 1);
		/* The CIB does not accept every byte of a file name. */
		for (char *at = result->failed[i]; *at; at++)
			if (*at < ' ' || *at > '~')
				*at = '?';
		VOUCH_COPY(result->reasons[i], failed->reasons[i]);
	}
	for (uint32_t i = 0; i < before.count; i++)
		if (result->fixed_count < VOUCH_HOOKS_MAX &&
		    !vouch__names_have(result->failed, result->count,
				       before.failed[i]))
			memcpy(result->fixed[result->fixed_count++],
			       before.failed[i], VOUCH_NAME_SIZE);
	return result->count != before.count;
}

enum vouch_error_code vouch__hook_result_store(struct vouch_context *context,
					       enum vouch_hook_moment moment,
					       struct vouch_hook_result *result,
					       struct vouch_error *error)
{
	VOUCH_LOCAL(struct vouch_view, view);
	const struct vouch_cluster_ops *ops = context->cluster_ops;
	const struct vouch_deadline deadline = vouch__deadline_in(STORE_MS);
	struct vouch_hook_result last;
	char text[VOUCH_NAMED_SIZE];

	/* A write would make a minority's CIB the newer one. */
	VOUCH_TRY(ops->view_observe(context->cluster, deadline, view, error));
	if (view->quorate != VOUCH_YES)
		return vouch__error_set(error, VOUCH_E_CLUSTER,
					"this node has no quorum");
	if (moment == VOUCH_AFTER_PROMOTE &&
	    vouch__named_load(context, records[moment], &shape, &last,
			      VOUCH_IGNORED) == VOUCH_OK)
		result->previous_epoch = last.epoch < result->epoch
						 ? last.epoch
						 : last.previous_epoch;
	VOUCH_COPY(result->node, context->config->node);
	result->at_s = (uint64_t)time(NULL);
	VOUCH_TRY(
		vouch__shape_write(&shape, result, text, sizeof(text), error));
	return ops->named_set(context->cluster, deadline, records[moment], text,
			      error);
}

enum vouch_error_code
vouch__hook_results_load(struct vouch_context *context,
			 struct vouch_hook_results *results,
			 struct vouch_error *error)
{
	for (size_t i = 0; i < VOUCH_HOOK_MOMENTS; i++)
		VOUCH_TRY(vouch__named_load(context, records[i], &shape,
					    &results->of[i], error));
	return VOUCH_OK;
}

/* The events of a stop are not repeated, so their failure must end otherwise.
 * It outlasts the promotion that follows at once, or nobody would see it. */
static void stop_prune(struct vouch_hook_results *results,
		       struct vouch_hook_result *stop, uint64_t now_s)
{
	struct vouch_hook_result *promote = &results->of[VOUCH_AFTER_PROMOTE];
	const uint32_t count = stop->count;

	stop->count = 0;
	if (stop->epoch < results->of[VOUCH_AFTER_STOP].epoch ||
	    stop->epoch < promote->previous_epoch || now_s > stop->at_s + DAY_S)
		return;
	for (uint32_t i = 0; i < count; i++) {
		if (promote->epoch > stop->epoch &&
		    vouch__names_have(promote->fixed, promote->fixed_count,
				      stop->failed[i]))
			continue;
		memmove(stop->failed[stop->count], stop->failed[i],
			VOUCH_NAME_SIZE);
		memmove(stop->reasons[stop->count++], stop->reasons[i],
			VOUCH_NAME_SIZE);
	}
}

void vouch__hook_results_prune(struct vouch_hook_results *results,
			       uint64_t epoch, uint64_t now_s)
{
	stop_prune(results, &results->of[VOUCH_BEFORE_STOP], now_s);
	stop_prune(results, &results->of[VOUCH_AFTER_STOP], now_s);
	if (results->of[VOUCH_AFTER_PROMOTE].epoch < epoch)
		results->of[VOUCH_AFTER_PROMOTE].count = 0;
}

void vouch__hook_failure_text(const struct vouch_hook_results *results,
			      enum vouch_hook_moment moment, uint32_t i,
			      char text[VOUCH_HOOK_TEXT_SIZE])
{
	const struct vouch_hook_result *result = &results->of[moment];

	(void)snprintf(text, VOUCH_HOOK_TEXT_SIZE,
		       "on %s, the hook \"%s %s\" %s. That node's system log "
		       "has the hook's output.%s",
		       result->node, result->failed[i],
		       vouch__hook_events[moment], result->reasons[i],
		       moment == VOUCH_AFTER_PROMOTE
			       ? " The primary repeats the hook until it "
				 "succeeds."
			       : "");
}

struct json_object *
vouch__hook_failures_json(const struct vouch_hook_results *results)
{
	struct json_object *list = NULL;

	for (size_t moment = 0; moment < VOUCH_HOOK_MOMENTS; moment++) {
		const struct vouch_hook_result *result = &results->of[moment];

		for (uint32_t i = 0; i < result->count; i++) {
			struct json_object *one = json_object_new_object();

			field_text(one, "hook", result->failed[i]);
			field_text(one, "event", vouch__hook_events[moment]);
			field_text(one, "node", result->node);
			field_text(one, "reason", result->reasons[i]);
			if (!list)
				list = json_object_new_array();
			if (!list || json_object_array_add(list, one) != 0)
				json_object_put(one);
		}
	}
	return list;
}
