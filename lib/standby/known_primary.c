/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * The health check has no access to Pacemaker. So the monitor of a standby that
 * receives no WAL records whether the cluster has a primary. No verdict depends
 * on this record.
 */
#include "records/sites/sites.h"
#include "standby/standby.h"
#include "storage/state_file.h"

/* An older record is from a monitor that no longer runs. */
enum { VALID_S = 60 };

#define KEY "primary"

/* A node without quorum cannot rule out a primary. */
static int may_have_primary(struct vouch_context *context,
			    struct vouch_deadline deadline)
{
	struct vouch_cluster_node nodes[VOUCH_NODES_MAX] = { 0 };
	const uint32_t count =
		vouch__peer_states(context, deadline, nodes, NULL);
	struct vouch_view view = { 0 };

	VOUCH_EACH (node, nodes, count)
		if (node->online == VOUCH_YES &&
		    vouch__operations_show_primary(&node->operations))
			return 1;
	return count == 0 ||
	       VOUCH_MANAGER(context, view_observe, deadline, &view,
			     VOUCH_IGNORED) != VOUCH_OK ||
	       view.quorate != VOUCH_YES;
}

/* The primary of a standby site is in another cluster. */
void vouch__primary_note(struct vouch_context *context,
			 struct vouch_deadline deadline)
{
	struct vouch_error error = { 0 };

	if (context->cluster && !vouch__site_bars(context, deadline) &&
	    vouch__state_note(context->config, VOUCH_FILE_HAS_PRIMARY, KEY,
			      may_have_primary(context, deadline) ? "possible"
								  : "none",
			      &error) != VOUCH_OK)
		vouch__standby_report(context, error.text);
}

static int is_noted(const struct vouch_config *config, const char *value)
{
	return vouch__state_names(config, VOUCH_FILE_HAS_PRIMARY, VALID_S, KEY,
				  value);
}

enum vouch_answer vouch__primary_known(const struct vouch_config *config)
{
	if (is_noted(config, "none"))
		return VOUCH_NO;
	return is_noted(config, "possible") ? VOUCH_YES : VOUCH_UNKNOWN;
}
