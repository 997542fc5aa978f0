/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file collects the facts of kernel/facts/resume.h. */
#include "evidence/collection.h"
#include "records/peers/disconnection.h"
#include "storage/state_file.h"

/* A report counts unless that node has been downgraded since. Returns true if
 * any member has disconnected from the last primary. */
static int reports_collect(const struct vouch_collection *collection,
			   struct vouch_resume_facts *facts)
{
	VOUCH_LOCAL(struct vouch_disconnection_list, list);
	const struct vouch_context *context = collection->context;
	const struct vouch_config *config = collection->config;
	const struct vouch_evidence *evidence = collection->evidence;
	int is_any = 0;

	if (!context->cluster || config->member_count <= 2 ||
	    VOUCH_MANAGER(context, disconnections_observe,
			  vouch__deadline_within(collection->deadline,
						 config->probe_timeout_ms),
			  list, VOUCH_IGNORED) != VOUCH_OK)
		return 0;
	VOUCH_EACH (report, list->by, list->count) {
		const struct vouch_member *member =
			vouch__config_member(config, report->node);
		struct vouch_disconnection *node =
			member ? &facts->nodes[member - config->members] : NULL;

		if (!node || node->supported == VOUCH_NO)
			continue;
		VOUCH_EACH (grant, evidence->grants, evidence->grant_count)
			if (vouch__disconnection_names(report->text,
						       grant->epoch,
						       grant->incarnation))
				node->epoch = grant->epoch;
		is_any |= node->epoch >= collection->last.epoch;
	}
	return is_any;
}

/* Returns true if the last primary is offline, and no notification is going to
 * disconnect a standby. Those before this node's veto have already run, and a
 * node in maintenance mode gets none. */
static int expects_no_notification(const struct vouch_collection *collection)
{
	VOUCH_LOCAL(struct vouch_resource_state, state);
	const struct vouch_context *context = collection->context;
	const struct vouch_config *config = collection->config;
	const struct vouch_member *last =
		vouch__config_member(config, collection->last.holder);

	if (!context->cluster || !last ||
	    collection->evidence->nodes[last - config->members].online !=
		    VOUCH_NO)
		return 0;
	if (vouch__state_is_there(config, VOUCH_FILE_REFUSAL) != VOUCH_NO)
		return 1;
	if (VOUCH_MANAGER(context, resource_observe, collection->deadline,
			  state, VOUCH_IGNORED) != VOUCH_OK)
		return 0;
	VOUCH_EACH (node, state->nodes, state->count)
		if (node->maintenance == VOUCH_YES)
			return 1;
	return 0;
}

/* No standby disconnects for a check, so a check has these facts only once a
 * failover has begun. A promotion reads the reports only if the candidate
 * itself has disconnected. */
void vouch__collect_disconnections(struct vouch_collection *collection,
				   const struct vouch_notes_told *published)
{
	const struct vouch_context *context = collection->context;
	const struct vouch_disconnection own =
		vouch__disconnection_own(context);
	struct vouch_evidence *evidence = collection->evidence;
	struct vouch_resume_facts facts = evidence->resume;

	/* vouch cannot disconnect the standbys of another agent. */
	if (!context->cluster_ops || own.supported == VOUCH_NO ||
	    (!context->is_promoting && !expects_no_notification(collection)))
		return;
	facts.count = collection->config->member_count;
	for (uint32_t i = 0; i < facts.count; i++)
		facts.nodes[i].supported = vouch__reports_disconnection(
			published, evidence->nodes[i].name);
	if (!context->is_promoting && !reports_collect(collection, &facts))
		return;
	if (context->is_promoting && own.epoch != 0 &&
	    own.epoch >= collection->last.epoch)
		(void)reports_collect(collection, &facts);
	facts.nodes[evidence->request.candidate] = own;
	facts.order = ++collection->order;
	evidence->resume = facts;
}

void vouch__collect_suspension(struct vouch_collection *collection)
{
	if (vouch__state_is_there(collection->config, VOUCH_FILE_SUSPENDED) !=
	    VOUCH_NO)
		collection->evidence->resume.suspended = VOUCH_YES;
}
