/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file collects the facts of kernel/facts/receipt.h. */
#include "evidence/collect_receipts.h"

#include "records/authority/operator_records.h"
#include "records/peers/journal_report.h"
#include "records/peers/testimony.h"

static enum vouch_answer answer_of(int is_true)
{
	return is_true ? VOUCH_YES : VOUCH_NO;
}

static int is_self(const struct vouch_config *config, uint32_t member)
{
	return strcmp(config->members[member].name, config->node) == 0;
}

enum vouch_error_code vouch__collect_receipt_nodes(
	struct vouch_context *context, struct vouch_deadline deadline,
	struct vouch_receipt_reading *reading, struct vouch_error *error)
{
	VOUCH_LOCAL_ARRAY(struct vouch_cluster_node, nodes, VOUCH_NODES_MAX);
	const struct vouch_config *config = context->config;
	uint32_t count = VOUCH_NODES_MAX;

	VOUCH_TRY(VOUCH_MANAGER(context, nodes_observe, deadline, nodes, &count,
				error));
	reading->facts.count = config->member_count;
	for (uint32_t i = 0; i < config->member_count; i++) {
		struct vouch_receipt *receipt = &reading->facts.nodes[i];

		/* The CIB does not list a node that has left the cluster. */
		receipt->runs_pacemaker = receipt->unclean = VOUCH_NO;
		VOUCH_EACH (node, nodes, count) {
			if (strcmp(node->name, config->members[i].name) != 0)
				continue;
			receipt->runs_pacemaker = node->runs_pacemaker;
			receipt->unclean = node->unclean;
			reading->operations[i] = node->operations;
		}
		/* A node journals its own claim before it uses the claim. */
		if (is_self(config, i))
			receipt->in_cib = receipt->on_disk = VOUCH_YES;
	}
	return VOUCH_OK;
}

void vouch__collect_receipt_cib(struct vouch_context *context, uint32_t member,
				struct vouch_deadline deadline,
				struct vouch_receipts *receipts)
{
	if (VOUCH_MANAGER(context, copy_confirm, deadline,
			  context->config->members[member].name,
			  VOUCH_IGNORED) == VOUCH_OK)
		receipts->nodes[member].in_cib = VOUCH_YES;
}

enum vouch_error_code
vouch__collect_receipt_disks(struct vouch_context *context,
			     const struct vouch_announcement *announcement,
			     struct vouch_deadline deadline,
			     struct vouch_receipts *receipts,
			     struct vouch_error *error)
{
	VOUCH_LOCAL(struct vouch_notes_told, attributes);
	VOUCH_LOCAL(struct vouch_testimony, testimony);
	const struct vouch_config *config = context->config;
	uint64_t silent;

	VOUCH_TRY(VOUCH_MANAGER(context, notes_observe, deadline, attributes,
				error));
	silent = vouch__silent_members(context, attributes, deadline);
	for (uint32_t i = 0; i < config->member_count; i++) {
		if (is_self(config, i))
			continue;
		vouch__testimony_of(attributes, config->members[i].name,
				    testimony);
		receipts->nodes[i].reports_disk = answer_of(
			testimony->stores_announcements || (silent >> i & 1) ||
			vouch__testimony_is_withheld(attributes,
						     config->members[i].name));
		receipts->nodes[i].on_disk =
			answer_of(vouch__announcement_includes(
				&testimony->announcement, announcement));
	}
	return VOUCH_OK;
}

enum vouch_error_code
vouch__collect_receipt_assertions(struct vouch_context *context, uint64_t epoch,
				  struct vouch_deadline deadline,
				  struct vouch_receipts *receipts,
				  struct vouch_error *error)
{
	VOUCH_LOCAL(struct vouch_word_list, overrides);
	const struct vouch_config *config = context->config;
	struct vouch_view view = { 0 };

	VOUCH_TRY(VOUCH_MANAGER(context, view_observe, deadline, &view, error));
	VOUCH_TRY(vouch__words_observe(context, deadline, overrides, error));
	VOUCH_EACH (override, overrides->words, overrides->count) {
		const struct vouch_member *member =
			vouch__config_member(config, override->node);

		if (member &&
		    vouch__word_asserts(override, config->name, epoch, &view))
			receipts->nodes[member - config->members].asserted =
				VOUCH_YES;
	}
	return VOUCH_OK;
}
