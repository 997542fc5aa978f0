/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file collects the facts of kernel/facts/resume.h. */
#include "evidence/collection.h"
#include "records/authority/contract_file.h"
#include "records/peers/disconnection.h"
#include "storage/state_file.h"

/* No standby disconnects for a check, so a check normally has no reports. It
 * needs them once a failover has begun beside a node that gets no notification.
 */
static int is_due_for_check(const struct vouch_collection *collection,
			    const struct vouch_notes_told *told)
{
	VOUCH_LOCAL(struct vouch_resource_state, state);
	const struct vouch_context *context = collection->context;
	const uint64_t epoch = collection->last.epoch;
	int has_begun = 0;

	VOUCH_EACH (report, told->by, told->count)
		has_begun |=
			vouch__disconnection_of(told, report->node).epoch ==
			epoch;
	if (epoch == 0 || !has_begun ||
	    context->cluster_ops->resource_observe(context->cluster,
						   collection->deadline, state,
						   VOUCH_IGNORED) != VOUCH_OK)
		return 0;
	VOUCH_EACH (node, state->nodes, state->count)
		if (node->maintenance == VOUCH_YES)
			return 1;
	return 0;
}

void vouch__collect_disconnections(struct vouch_collection *collection,
				   const struct vouch_notes_told *told)
{
	const struct vouch_context *context = collection->context;
	struct vouch_evidence *evidence = collection->evidence;
	struct vouch_resume_facts *facts = &evidence->resume;

	/* vouch cannot disconnect the standbys of another agent. */
	if (!context->cluster_ops ||
	    vouch__disconnection_own(context).supported == VOUCH_NO ||
	    (!context->is_promoting && !is_due_for_check(collection, told)))
		return;
	facts->count = collection->config->member_count;
	for (uint32_t i = 0; i < facts->count; i++)
		facts->nodes[i] =
			vouch__disconnection_of(told, evidence->nodes[i].name);
	facts->nodes[evidence->request.candidate] =
		vouch__disconnection_own(context);
	facts->order = ++collection->order;
}

void vouch__collect_suspension(struct vouch_collection *collection)
{
	const struct vouch_config *config = collection->config;
	struct vouch_resume_facts *facts = &collection->evidence->resume;
	struct vouch_contract_change change;
	enum vouch_error_code code;

	if (vouch__state_is_there(config, VOUCH_FILE_SUSPENDED) == VOUCH_NO)
		return;
	facts->suspended = VOUCH_YES;
	code = vouch__contract_change_read(config, &change, VOUCH_IGNORED);
	if (code == VOUCH_OK && change.is_by_policy && change.terms.k == 0 &&
	    change.epoch >= collection->last.epoch)
		facts->lowering = VOUCH_YES;
	else if (code == VOUCH_OK || code == VOUCH_E_NOT_FOUND)
		facts->lowering = VOUCH_NO;
}
