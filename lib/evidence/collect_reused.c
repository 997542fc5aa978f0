/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file collects the epoch rows of members that seem to be behind. If a
 * grant is lost with the only node that stored it, the others use its number
 * again. That node may return with a higher epoch, although the others have
 * acknowledged commits since. Rule 150 must then see both grants (P6-S1).
 */
#include "evidence/collection.h"
#include "records/authority/cluster_records.h"
#include "records/peers/file_report.h"
#include "records/sites/sites.h"

/* Finds what the candidate's WAL, or else its journal, has in the place of that
 * epoch. The incarnation is empty for a skipped epoch. Returns
 * VOUCH_E_NOT_FOUND if the candidate knows nothing of the epoch. */
static enum vouch_error_code own_find(struct vouch_collection *collection,
				      struct vouch_epoch *own,
				      struct vouch_error *error)
{
	VOUCH_LOCAL(struct vouch_log_record, rows);
	VOUCH_LOCAL_ARRAY(struct vouch_cluster_grant, grants, VOUCH_GRANTS_MAX);
	const struct vouch_context *context = collection->context;
	uint32_t count = VOUCH_GRANTS_MAX;

	if (context->engine->records_observe(collection->config,
					     collection->deadline, rows,
					     error) != VOUCH_OK)
		return VOUCH_E_ENGINE;
	VOUCH_EACH (row, rows->epochs, rows->epoch_count) {
		if (row->epoch != own->epoch)
			continue;
		VOUCH_COPY(own->holder,
			   collection->config->members[row->holder].name);
		VOUCH_COPY(own->incarnation, row->incarnation);
		return VOUCH_OK;
	}
	VOUCH_TRY(
		vouch__records_grants(context->journal, grants, &count, error));
	VOUCH_EACH (grant, grants, count) {
		if (grant->outcome == VOUCH_GRANT_VOID)
			continue;
		VOUCH_COPY(own->holder, grant->holder);
		if (grant->epoch == own->epoch) {
			VOUCH_COPY(own->incarnation, grant->incarnation);
			return VOUCH_OK;
		}
		if (grant->follows != 0 && grant->follows < own->epoch &&
		    own->epoch < grant->epoch)
			return VOUCH_OK;
	}
	return VOUCH_E_NOT_FOUND;
}

/* Returns true if a silent member may have acknowledged commits of that epoch.
 * The holder of a later epoch has not, because it has the candidate's WAL. */
static int may_have_standby(const struct vouch_evidence *evidence,
			    uint64_t epoch)
{
	for (uint8_t i = 0; i < evidence->node_count; i++) {
		int is_known =
			evidence->nodes[i].probe.condition == VOUCH_PRESENT;

		VOUCH_EACH (grant, evidence->grants, evidence->grant_count)
			is_known |= grant->holder == i && grant->epoch > epoch;
		if (!is_known)
			return 1;
	}
	return 0;
}

static enum vouch_error_code row_read(struct vouch_collection *collection,
				      const struct vouch_notes_told *reports,
				      uint8_t node, struct vouch_epoch *row,
				      struct vouch_error *error)
{
	const struct vouch_member *member = &collection->config->members[node];
	struct vouch_file_report report;

	if (collection->context->reported_lsn[node] == 0)
		return collection->context->engine->epoch_observe(
			collection->config, member, collection->deadline, row,
			error);
	vouch__file_report_find(reports, member->name, &report);
	VOUCH_COPY(row->incarnation, report.epoch_incarnation);
	return VOUCH_OK;
}

/* `node` stands for a holder that is unknown, or is no longer a member. */
static enum vouch_error_code row_add(struct vouch_collection *collection,
				     const struct vouch_epoch *row,
				     uint8_t node)
{
	struct vouch_evidence *evidence = collection->evidence;
	struct vouch_grant grant = {
		.source = VOUCH_SOURCE_LOG,
		.epoch = row->epoch,
		.holder = node,
		.outcome = row->incarnation[0] ? VOUCH_GRANT_DONE
					       : VOUCH_GRANT_VOID,
		.contract = { .method = VOUCH_METHOD_ANY },
	};

	if (evidence->grant_count >= VOUCH_GRANTS_MAX)
		return vouch__collection_too_many(collection, "grants");
	if (vouch__config_member(collection->config, row->holder))
		grant.holder = vouch__collection_node(evidence, row->holder);
	VOUCH_COPY(grant.incarnation, row->incarnation);
	evidence->grants[evidence->grant_count++] = grant;
	return VOUCH_OK;
}

enum vouch_error_code
vouch__collect_older_rows(struct vouch_collection *collection,
			  const struct vouch_notes_told *reports)
{
	struct vouch_evidence *evidence = collection->evidence;
	const uint8_t self = evidence->request.candidate;

	for (uint8_t i = 0; i < collection->config->member_count; i++) {
		struct vouch_probe *probe = &evidence->nodes[i].probe;
		struct vouch_epoch own = { .epoch = probe->epoch },
				   theirs = own;
		struct vouch_error why = { 0 };
		enum vouch_error_code code;

		/* A node of an earlier history stands at epoch 1. The rules for
		 * two sites compare their own branches. */
		if (probe->condition != VOUCH_PRESENT || probe->epoch <= 1 ||
		    probe->epoch >= evidence->nodes[self].probe.epoch ||
		    !collection->context->engine->epoch_observe ||
		    vouch__sites_are_known(collection->config))
			continue;
		code = own_find(collection, &own, &why);
		if (code == VOUCH_E_NOT_FOUND)
			continue;
		if (code != VOUCH_OK || row_read(collection, reports, i,
						 &theirs, &why) != VOUCH_OK) {
			vouch__collection_say(collection, why.text);
			probe->condition = VOUCH_MALFORMED;
			continue;
		}
		if (theirs.epoch != own.epoch ||
		    strcmp(theirs.incarnation, own.incarnation) == 0)
			continue;
		/* A row that only its own writer has was never acknowledged. */
		if (strcmp(theirs.incarnation, probe->incarnation) == 0 &&
		    !may_have_standby(evidence, own.epoch))
			continue;
		VOUCH_TRY(row_add(collection, &own, self));
		return row_add(collection, &theirs, i);
	}
	return VOUCH_OK;
}
