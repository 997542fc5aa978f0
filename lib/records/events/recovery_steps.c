/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file journals the steps that vouch takes by itself (P6-O2). */
#include <sys/param.h>

#include "records/events/cluster_history.h"

/* Returns the newest epoch in the journal, or 0. */
static uint64_t epoch_find(const struct vouch_config *config)
{
	static const struct vouch_recall newest = { .limit = 1, .standing = 1 };
	struct vouch_happenings list = { 0 };
	VOUCH_OWNED_JOURNAL(journal) = NULL;
	uint64_t epoch = 0;

	if (vouch__journal_open(config, 0, &journal, NULL) == VOUCH_OK &&
	    vouch__happenings_recall(journal, config->node, &newest, &list,
				     VOUCH_IGNORED) == VOUCH_OK)
		VOUCH_EACH (one, list.items, list.count)
			epoch = MAX(epoch, MAX(one->epoch, one->after));
	vouch__happenings_release(&list);
	return epoch;
}

/* A journal must not be created here, because its absence shows that the node
 * was reinstalled or has yet to join. */
void vouch__recovery_journal(const struct vouch_config *config,
			     const char *step, const char *trigger,
			     void (*log)(const char *))
{
	const char *invariant = strstr(trigger, " (P6-");
	struct vouch_happening event;
	struct vouch_error error = { 0 };

	vouch__happening_begin(&event);
	event.end = VOUCH_END_RECOVERY;
	vouch__clock_utc(event.at);
	VOUCH_COPY(event.node, config->node);
	VOUCH_PRINT(event.request, "step-%" PRId64 "-%.32s", vouch__clock_ms(),
		    config->node);
	VOUCH_PRINT(event.step, "%s", step);
	VOUCH_PRINT(event.cause, "%.*s",
		    invariant ? (int)(invariant - trigger)
			      : VOUCH_CAUSE_SIZE - 1,
		    trigger);
	event.after = epoch_find(config);
	if (event.after != 0 &&
	    vouch__shared_history_add(config, &event, &error) != VOUCH_OK &&
	    log)
		log(error.text);
}
