/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* These checks only refuse a command. The kernel still decides the promotion.
 */
#include "authority/contract.h"
#include "commands/members.h"
#include "evidence/collect_receipts.h"
#include "records/peers/testimony.h"

enum { READ_MS = 30000 };

struct counts {
	int members, k, online;
	int witnesses; /* the online members that have their records */
	int silent;    /* the members of the contract that are no witnesses */
	int has_majority; /* Corosync's quorum needs a majority of the members
			   */
};

/* An offline member may have been promoted unnoticed (rule 700). */
static int may_miss_failover(struct counts n)
{
	return n.silent > n.k &&
	       ((n.witnesses < n.online && 2 * n.witnesses < n.members) ||
		(2 * n.online <= n.members && !n.has_majority));
}

/* The quorum depends on a member that would miss the grant (rule 710). */
static int needs_voter(struct counts n)
{
	return n.has_majority && 2 * n.online < n.members && n.online <= n.k;
}

/* No promotion would follow the stop of the primary. */
static enum vouch_error_code releases_check(struct vouch_context *context,
					    struct vouch_error *error)
{
	VOUCH_LOCAL(struct vouch_notes_told, attributes);

	if (!context->cluster ||
	    !vouch__notes_read(context, vouch__deadline_in(READ_MS),
			       attributes))
		return VOUCH_OK;
	return vouch__releases_check(context->config, attributes, error);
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
	struct vouch_terms terms;
	const char *offline = NULL;

	VOUCH_TRY(releases_check(context, error));
	*config = *context->config;
	/* If the record is damaged, the parameter stands in for it. */
	(void)!vouch__contract_load(config, VOUCH_IGNORED);
	VOUCH_TRY(vouch__collect_receipt_nodes(context, deadline, seen, error));
	vouch__terms_of_config(config, &terms);
	n.k = terms.k;
	for (int i = 0; i < n.members; i++)
		if (seen->facts.nodes[i].runs_pacemaker != VOUCH_YES)
			offline = config->members[i].name;
	if (!offline || n.members <= 2 || n.k == 0)
		return VOUCH_OK;
	VOUCH_TRY(VOUCH_MANAGER(context, notes_observe, deadline, attributes,
				error));
	VOUCH_TRY(VOUCH_MANAGER(context, view_observe, deadline, &view, error));
	n.has_majority =
		view.by_majority == VOUCH_YES && (int)view.voters >= n.members;
	for (int i = 0; i < n.members; i++) {
		const char *name = context->config->members[i].name;
		const int is_online =
			seen->facts.nodes[i].runs_pacemaker == VOUCH_YES;

		vouch__testimony_of(attributes, name, testimony);
		n.online += is_online;
		if (is_online && testimony->journal == VOUCH_YES)
			n.witnesses++;
		else
			n.silent += vouch__terms_has(&terms, name) ||
				    strcmp(name, config->node) == 0;
	}
	if (!may_miss_failover(n) && !needs_voter(n))
		return VOUCH_OK;
	return vouch__error_set(
		error, VOUCH_E_STATE,
		"too few members are online with their records (%d of %d), so "
		"no node could be promoted after the primary has stopped "
		"(P6-S1). Start Pacemaker on %s first",
		n.witnesses, n.members, offline);
}

enum vouch_error_code vouch__successor_rule_out(struct vouch_context *context,
						const char *primary,
						struct vouch_error *error)
{
	VOUCH_LOCAL(struct vouch_notes_told, attributes);

	VOUCH_TRY(releases_check(context, error));
	if (!context->cluster || context->config->member_count <= 2)
		return VOUCH_OK;
	VOUCH_TRY(VOUCH_MANAGER(context, notes_observe,
				vouch__deadline_in(READ_MS), attributes,
				error));
	if (!vouch__holder_may_be_replaced(context->config, attributes,
					   primary))
		return VOUCH_OK;
	return vouch__error_set(
		error, VOUCH_E_STATE,
		"a member that reports nothing may have replaced %s while "
		"Pacemaker was down there, and too few members have records to "
		"rule that out (P6-S1). Run vouch status, and start Pacemaker "
		"on each offline member first",
		primary);
}
