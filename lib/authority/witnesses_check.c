/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This check only refuses a command. The kernel still decides the promotion. */
#include "authority/contract.h"
#include "authority/receipts.h"
#include "evidence/collect_receipts.h"
#include "records/peers/testimony.h"

enum { READ_MS = 30000 };

struct counts {
	int members, k, online;
	int witnesses;	  /* the online members that have their records */
	int has_majority; /* Corosync's quorum needs a majority of the members
			   */
};

/* An offline member may have been promoted unnoticed (rule 700). */
static int may_miss_failover(struct counts n)
{
	return n.members - n.witnesses > n.k &&
	       ((n.witnesses < n.online && 2 * n.witnesses < n.members) ||
		(2 * n.online <= n.members && !n.has_majority));
}

/* The quorum depends on a member that would miss the grant (rule 710). */
static int needs_voter(struct counts n)
{
	return n.has_majority && 2 * n.online < n.members && n.online <= n.k;
}

enum vouch_error_code vouch__witnesses_check(struct vouch_context *context,
					     struct vouch_error *error)
{
	VOUCH_LOCAL(struct vouch_config, config);
	VOUCH_LOCAL(struct vouch_receipt_reading, seen);
	VOUCH_LOCAL(struct vouch_notes_told, attributes);
	VOUCH_LOCAL(struct vouch_testimony, testimony);
	const struct vouch_deadline deadline = vouch__deadline_in(READ_MS);
	struct counts n = { .members = (int)context->config->member_count };
	struct vouch_view view = { 0 };
	const char *offline = NULL;

	*config = *context->config;
	/* If the record is damaged, the parameter stands in for it. */
	(void)!vouch__contract_load(config, VOUCH_IGNORED);
	VOUCH_TRY(vouch__collect_receipt_nodes(context, deadline, seen, error));
	VOUCH_TRY(context->cluster_ops->notes_observe(
		context->cluster, deadline, attributes, error));
	VOUCH_TRY(context->cluster_ops->view_observe(context->cluster, deadline,
						     &view, error));
	n.k = config->k;
	n.has_majority =
		view.by_majority == VOUCH_YES && (int)view.voters >= n.members;
	for (int i = 0; i < n.members; i++) {
		const char *name = context->config->members[i].name;

		if (seen->facts.nodes[i].runs_pacemaker != VOUCH_YES) {
			offline = name;
			continue;
		}
		vouch__testimony_of(attributes, name, testimony);
		n.online++;
		n.witnesses += testimony->journal == VOUCH_YES;
	}
	if (!offline || n.members <= 2 || n.k == 0 ||
	    (!may_miss_failover(n) && !needs_voter(n)))
		return VOUCH_OK;
	return vouch__error_set(
		error, VOUCH_E_STATE,
		"too few members are online with their records (%d of %d), so "
		"no node could be promoted after the primary has stopped "
		"(P6-S1). Start Pacemaker on %s first",
		n.witnesses, n.members, offline);
}
