/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The invariants of the changes that no majority confirms: the beginning of a
 * history, and an announced change. */
#include "invariants/truth.h"

/* A new history gives up what its parent did later, and only an operator may
 * decide that (P6-S1). */
void invariants_history(const struct vouch_cluster_grant *claim)
{
	INVARIANT("history",
		  claim->history.first_epoch != claim->epoch ||
			  strcmp(self->action, "promote") != 0,
		  "the promotion of epoch %" PRIu64 " begins a history",
		  claim->epoch);
}

/* The announcing node relies on each member's receipt, also if the member's
 * copy is damaged later (P6-S1). */
void invariants_announcement(const char *testimony)
{
	const int node = sim_here();
	VOUCH_OWNED_JSON(json) = text_parse(testimony);
	struct json_object *reported = json_object_object_get(
		json_object_object_get(json, "granted"), "announcement");

	INVARIANT("announcement",
		  !reported || number_of(reported, "epoch") != 0 ||
			  !state_text(node, VOUCH_FILE_ANNOUNCEMENT) ||
			  !is_unchanged(node, VOUCH_FILE_ANNOUNCEMENT,
					self->began_ms),
		  "%s has stored an announcement, but reports none",
		  NAME(node));
}
