/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * The CIB has the last result of each hook event, so that every node reports a
 * failed hook (P6-O2). A hook's output may contain secrets, and is left out.
 */
#ifndef VOUCH_RECORDS_EVENTS_HOOK_RESULTS_H
#define VOUCH_RECORDS_EVENTS_HOOK_RESULTS_H

#include "common/hooks.h"
#include "records/context.h"

enum vouch_hook_moment {
	VOUCH_BEFORE_STOP,
	VOUCH_AFTER_STOP,
	VOUCH_AFTER_PROMOTE,
	VOUCH_HOOK_MOMENTS
};

extern const char *const vouch__hook_events[VOUCH_HOOK_MOMENTS];

/* All zero means that the event has no record. */
struct vouch_hook_result {
	char node[VOUCH_NAME_SIZE];
	uint64_t epoch; /* in which that node is or was the primary */
	uint64_t at_s;
	int is_pending;
	uint32_t count, reason_count;
	char failed[VOUCH_HOOKS_MAX][VOUCH_NAME_SIZE];
	char reasons[VOUCH_HOOKS_MAX][VOUCH_NAME_SIZE];
	/* Only after-promote has the rest: the epoch of the record before this
	 * one, and the hooks that failed at first, but fail no more. */
	uint64_t previous_epoch;
	uint32_t fixed_count;
	char fixed[VOUCH_HOOKS_MAX][VOUCH_NAME_SIZE];
};

struct vouch_hook_results {
	struct vouch_hook_result of[VOUCH_HOOK_MOMENTS];
};

/* Enters the hooks that have failed. Returns true if other hooks had failed
 * before. */
int vouch__hook_result_set(struct vouch_hook_result *result,
			   const struct vouch_hooks *failed);
VOUCH_MUST_CHECK enum vouch_error_code vouch__hook_result_store(
	struct vouch_context *context, enum vouch_hook_moment moment,
	struct vouch_hook_result *result, struct vouch_error *error);
VOUCH_MUST_CHECK enum vouch_error_code
vouch__hook_results_load(struct vouch_context *context,
			 struct vouch_hook_results *results,
			 struct vouch_error *error);

/* Removes the failures that are over. `epoch` is the newest promotion. */
void vouch__hook_results_prune(struct vouch_hook_results *results,
			       uint64_t epoch, uint64_t now_s);

enum { VOUCH_HOOK_TEXT_SIZE = 384 };
void vouch__hook_failure_text(const struct vouch_hook_results *results,
			      enum vouch_hook_moment moment, uint32_t i,
			      char text[VOUCH_HOOK_TEXT_SIZE]);
/* Returns an array, or NULL if no hook has failed. */
struct json_object *
vouch__hook_failures_json(const struct vouch_hook_results *results);

#endif
