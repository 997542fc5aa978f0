/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file collects the newest epoch row of each member that is not ahead of
 * the candidate, and the candidate's own record of that epoch. The two differ
 * only if an epoch was used twice, which needs a grant without a majority or a
 * rolled-back machine. Rule 150 then sees both grants (P6-S1).
 */
#include "evidence/collection.h"
#include "evidence/rival_grants.h"
#include "records/authority/cluster_records.h"
#include "records/peers/file_report.h"
#include "records/peers/peer_positions.h"
#include "records/peers/server_states.h"
#include "records/sites/sites.h"

static int is_stopped(const struct vouch_node *node)
{
	return node->probe.condition == VOUCH_ABSENT &&
	       node->stopped.condition == VOUCH_PRESENT;
}

/* Returns the epoch of a member's newest row, or 0 if there is none to compare.
 * A node of another setup or an abandoned history stays stopped, and must not
 * prevent a failover. */
static uint64_t row_epoch(const struct vouch_evidence *evidence, uint8_t node)
{
	const struct vouch_node *it = &evidence->nodes[node];

	if (it->probe.condition == VOUCH_PRESENT)
		return it->probe.epoch;
	if (!is_stopped(it) ||
	    !vouch__is_admitted(evidence, node, it->stopped.incarnation) ||
	    it->stopped.epoch < evidence->history.present.first_epoch)
		return 0;
	return it->stopped.epoch;
}

static enum vouch_error_code row_read(struct vouch_collection *collection,
				      const struct vouch_notes_told *reports,
				      uint8_t node, struct vouch_epoch *row,
				      struct vouch_error *error)
{
	const struct vouch_member *member = &collection->config->members[node];
	struct vouch_file_report report;
	struct vouch_stop_record stop;

	if (is_stopped(&collection->evidence->nodes[node])) {
		vouch__stop_record_parse(
			vouch__published_by(reports, member->name), &stop);
		VOUCH_COPY(row->holder, stop.epoch_holder);
		VOUCH_COPY(row->incarnation, stop.epoch_incarnation);
		/* An earlier release does not name the promotion. */
		if (row->incarnation[0] == '\0')
			row->epoch = 0;
		return VOUCH_OK;
	}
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

	VOUCH_EACH (known, evidence->grants, evidence->grant_count)
		if (known->epoch == row->epoch &&
		    vouch__grant_happened(known) &&
		    strcmp(known->incarnation, row->incarnation) == 0)
			return VOUCH_OK;
	if (evidence->grant_count >= VOUCH_GRANTS_MAX)
		return vouch__collection_too_many(collection, "grants");
	if (vouch__config_member(collection->config, row->holder))
		grant.holder = vouch__collection_node(evidence, row->holder);
	VOUCH_COPY(grant.incarnation, row->incarnation);
	evidence->grants[evidence->grant_count++] = grant;
	return VOUCH_OK;
}

/* Finds that epoch in the candidate's WAL, or else in its journal. The
 * incarnation stays empty if a later grant has skipped the epoch. Returns
 * VOUCH_E_NOT_FOUND if neither has a record of it. */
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

/* A node of an earlier history stands at epoch 1. The epochs before a site's
 * takeover may be the other site's, and have no grants here. An uninterrupted
 * witness with the candidate's epoch has seen that primary, so an ordinary
 * failover queries no row. */
static int is_of_interest(const struct vouch_evidence *evidence, uint8_t node)
{
	const uint8_t self = evidence->request.candidate;
	const uint64_t epoch = row_epoch(evidence, node);
	const uint64_t own = evidence->nodes[self].probe.epoch;

	return node != self && epoch > 1 &&
	       epoch > evidence->site.own.branch.since && epoch <= own &&
	       (epoch < own ||
		evidence->witnesses.nodes[node].uninterrupted != VOUCH_YES);
}

/* One pair of rows is enough for rule 150. */
static enum vouch_error_code rows_add(struct vouch_collection *collection,
				      const struct vouch_notes_told *reports)
{
	struct vouch_evidence *evidence = collection->evidence;

	for (uint8_t i = 0; i < collection->config->member_count; i++) {
		struct vouch_epoch theirs = { .epoch = row_epoch(evidence, i) };
		struct vouch_epoch own = theirs;
		struct vouch_error why = { 0 };
		enum vouch_error_code code;

		if (!is_of_interest(evidence, i))
			continue;
		code = row_read(collection, reports, i, &theirs, &why);
		if (code == VOUCH_OK && theirs.epoch == own.epoch)
			code = own_find(collection, &own, &why);
		if (code != VOUCH_OK && code != VOUCH_E_NOT_FOUND) {
			vouch__collection_say(collection, why.text);
			evidence->nodes[i].probe.condition = VOUCH_MALFORMED;
		} else if (code == VOUCH_OK && theirs.epoch == own.epoch &&
			   strcmp(theirs.incarnation, own.incarnation) != 0) {
			VOUCH_TRY(row_add(collection, &own,
					  evidence->request.candidate));
			return row_add(collection, &theirs, i);
		}
	}
	return VOUCH_OK;
}

static int shows_row(const struct vouch_probe *probe)
{
	return probe->condition == VOUCH_PRESENT &&
	       probe->timeline == probe->epoch_timeline;
}

/* Replaces the promotion in a member's testimony by the one in its WAL. Only
 * the bytes show which side has begun a timeline without a row. */
static void witness_correct(struct vouch_collection *collection,
			    const struct vouch_notes_told *reports,
			    const struct vouch_grant *sides[2], uint8_t node)
{
	struct vouch_evidence *evidence = collection->evidence;
	struct vouch_node_witness *witness = &evidence->witnesses.nodes[node];
	const struct vouch_probe *probe = &evidence->nodes[node].probe;
	const uint8_t self = evidence->request.candidate;
	const int own = sides[1]->holder == self;
	struct vouch_epoch row = { .epoch = probe->epoch };
	enum vouch_answer is_same = VOUCH_UNKNOWN;

	witness->epoch = witness->holder = 0;
	if (!shows_row(probe) && sides[own]->holder == self)
		is_same = node == self ? VOUCH_YES
				       : vouch__collection_same_wal(
						 collection, reports, node);
	if (is_same != VOUCH_UNKNOWN) {
		witness->epoch = sides[0]->epoch;
		witness->holder =
			sides[is_same == VOUCH_YES ? own : !own]->holder;
	} else if (row_read(collection, reports, node, &row, VOUCH_IGNORED) ==
			   VOUCH_OK &&
		   vouch__config_member(collection->config, row.holder)) {
		witness->epoch = row.epoch;
		witness->holder = vouch__collection_node(evidence, row.holder);
	}
}

enum vouch_error_code
vouch__collect_member_rows(struct vouch_collection *collection,
			   const struct vouch_notes_told *reports)
{
	const struct vouch_evidence *evidence = collection->evidence;
	const struct vouch_grant *sides[2];

	if (!collection->context->engine->epoch_observe)
		return VOUCH_OK;
	/* Until its first promotion, a site has the other site's rows. */
	if (!vouch__sites_are_known(collection->config) ||
	    (evidence->site.own.role == VOUCH_SITE_HOLDS &&
	     evidence->rows.condition == VOUCH_PRESENT))
		VOUCH_TRY(rows_add(collection, reports));
	/* Rule 150 then vetoes, and the advice needs each member's side. A
	 * journal does not show that, because it repeats the CIB that won. */
	if (!vouch__rival_grants_find(evidence, sides))
		return VOUCH_OK;
	for (uint8_t i = 0; i < evidence->witnesses.count; i++)
		if (evidence->nodes[i].probe.condition == VOUCH_PRESENT)
			witness_correct(collection, reports, sides, i);
	return VOUCH_OK;
}
