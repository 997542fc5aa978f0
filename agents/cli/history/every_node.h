/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The cluster's history as every node tells it: gathered from all that this
 * node can ask (records/cluster_history.h), and written a line each. */
#ifndef VOUCH_AGENTS_CLI_HISTORY_EVERY_NODE_H
#define VOUCH_AGENTS_CLI_HISTORY_EVERY_NODE_H

#include "agents/cli/cli.h"
#include "agents/cli/history/filter.h"
#include "records/cluster_history.h"

/* The newest that the filter lets through, oldest first; `list` is the caller's
 * in any case. A cluster or a server that does not answer is none of the
 * sources then. */
VOUCH_MUST_CHECK enum vouch_error_code
history_gather(struct cli *cli, const struct history_filter *filter,
	       struct vouch_happenings *list, struct vouch_error *error);
/* "01:35:37  n2 became the primary   n1 was ...", in local time. `alerts`:
 * records, the newest first, or NULL. */
void history_lines_write(const struct cli *cli,
			 const struct vouch_happenings *list,
			 struct json_object *alerts);
/* Each as an element of type "event". */
void history_events_add(const struct cli *cli,
			const struct vouch_happenings *list,
			struct json_object *all);

/* What happened last; VOUCH_END_UNKNOWN: nothing is on record. */
void history_last_find(struct cli *cli, struct vouch_happening *last);
/* That in one sentence, and where `vouch explain` tells all of
 * it, unless that is here. 0: nothing is on record, or it was decided here. */
int history_last_write(const struct cli *cli, struct vouch_happening *last);

#endif
