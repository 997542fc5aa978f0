/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file collects what this node has itself: its journal, its mark, its WAL,
 * the contract of its server, and its record of the two sites.
 */
#include "common/config.h"
#include "evidence/collection.h"
#include "records/authority/cluster_records.h"
#include "records/authority/incarnation.h"
#include "records/authority/marker.h"
#include "records/peers/file_report.h"
#include "records/sites/sites.h"

enum vouch_error_code
vouch__collect_journal(struct vouch_collection *collection)
{
	VOUCH_LOCAL_ARRAY(struct vouch_cluster_grant, grants,
			  VOUCH_GRANTS_PER_SOURCE);
	uint32_t count = VOUCH_GRANTS_PER_SOURCE;
	struct vouch_own_record *own = &collection->evidence->own;
	struct vouch_crashed_primary ended;
	struct vouch_mark mark;
	enum vouch_error_code code;

	VOUCH_TRY(vouch__records_grants(collection->context->journal, grants,
					&count, collection->error));
	count = vouch__collection_sift(collection, VOUCH_SOURCE_JOURNAL,
				       collection->config->node, grants, count);
	VOUCH_EACH (grant, grants, count)
		VOUCH_TRY(vouch__collection_grant(collection,
						  VOUCH_SOURCE_JOURNAL, grant));
	vouch__collection_last(collection, grants, count);
	own->adopted = count > 0 ? VOUCH_YES : VOUCH_NO;
	vouch__crashed_primary_read(collection->config, &ended);
	own->ended_epoch = ended.epoch;
	own->ended_leader = ended.ring_leader;
	own->ended_ring = ended.ring_seq;
	if (ended.ring_seq != 0 && ended.epoch == 0)
		collection->evidence->witnesses.ended_by_operator = VOUCH_YES;
	code = vouch__mark_read(collection->config, &mark, collection->error);
	if (code == VOUCH_OK) {
		own->condition = VOUCH_PRESENT;
		own->mark_timeline = mark.timeline;
		own->mark_lsn = mark.lsn;
	} else if (code != VOUCH_E_NOT_FOUND) {
		own->condition = VOUCH_MALFORMED;
	}
	return VOUCH_OK;
}

static enum vouch_error_code epoch_add(struct vouch_collection *collection,
				       const struct vouch_grant *row)
{
	struct vouch_evidence *evidence = collection->evidence;

	if (evidence->grant_count >= VOUCH_GRANTS_MAX)
		return vouch__collection_too_many(collection, "grants");
	evidence->grants[evidence->grant_count] = *row;
	evidence->grants[evidence->grant_count++].source = VOUCH_SOURCE_LOG;
	return VOUCH_OK;
}

/* The rows of this node's WAL show who may hold authority, as far as it knows.
 * They name members by their place in the configuration, which is also their
 * place among the evidence's nodes. */
enum vouch_error_code vouch__collect_log(struct vouch_collection *collection)
{
	VOUCH_LOCAL(struct vouch_log_record, record);
	struct vouch_context *context = collection->context;

	if (collection->has_void_rows)
		return VOUCH_OK;
	/* Without its rows the candidate proves no contract, which the kernel
	 * will find. */
	if (context->engine->records_observe(collection->config,
					     collection->deadline, record,
					     collection->error) != VOUCH_OK) {
		/* The newest rows may be those of the other site's nodes. */
		if (!vouch__sites_are_known(collection->config))
			vouch__collection_say(collection,
					      collection->error->text);
		return VOUCH_OK;
	}
	VOUCH_EACH (row, record->epochs, record->epoch_count)
		if (row->epoch > collection->logged_epoch)
			collection->logged_epoch = row->epoch;
	for (uint32_t i = 0; i < record->epoch_count; i++) {
		if (record->epochs[i].epoch < collection->logged_epoch)
			continue;
		VOUCH_TRY(epoch_add(collection, &record->epochs[i]));
	}
	return VOUCH_OK;
}

/*
 * The rows that a proof rests on. They are read after the evidence of
 * exclusion: as long as the old holder could write, it could also announce
 * another contract, and a row that was read earlier would describe writes of
 * the past (P6-S1). They are read after the candidate's own position, too: the
 * server shows only rows that it has replayed, and each row of the WAL that is
 * judged must be among them.
 */
enum vouch_error_code vouch__collect_rows(struct vouch_collection *collection)
{
	VOUCH_LOCAL(struct vouch_log_record, record);
	struct vouch_evidence *evidence = collection->evidence;

	evidence->rows.order = ++collection->order;
	if (collection->context->engine->records_observe(
		    collection->config, collection->deadline, record,
		    collection->error) != VOUCH_OK)
		return VOUCH_OK;
	for (uint32_t i = 0; i < record->epoch_count; i++) {
		if (record->epochs[i].epoch <= collection->logged_epoch ||
		    collection->has_void_rows)
			continue;
		VOUCH_TRY(epoch_add(collection, &record->epochs[i]));
	}
	evidence->rows.condition = VOUCH_PRESENT;
	memcpy(evidence->contracts, record->contracts,
	       record->contract_count * sizeof(record->contracts[0]));
	evidence->contract_count = record->contract_count;
	memcpy(evidence->admissions, record->admissions,
	       record->admission_count * sizeof(record->admissions[0]));
	evidence->admission_count = record->admission_count;
	return VOUCH_OK;
}

/* Returns true if any source knows of a complete record after the candidate's
 * last one, or cannot be read. The candidate may then have lost WAL. */
static int may_lack_record(const struct vouch_evidence *evidence)
{
	const struct vouch_node *own =
		&evidence->nodes[evidence->request.candidate];
	const uint32_t timeline = own->probe.timeline;
	const uint64_t end = evidence->tail.end_lsn;

	if (evidence->own.condition == VOUCH_MALFORMED ||
	    own->noted.condition == VOUCH_MALFORMED ||
	    (evidence->own.mark_timeline >= timeline &&
	     evidence->own.mark_lsn > end) ||
	    (own->noted.timeline >= timeline && own->noted.lsn > end))
		return 1;
	VOUCH_EACH (node, evidence->nodes, evidence->node_count)
		if ((node->probe.timeline >= timeline &&
		     node->probe.replayed_lsn > end) ||
		    (node->stopped.timeline >= timeline &&
		     node->stopped.end_lsn > end))
			return 1;
	return 0;
}

/*
 * A primary that crashes within a long record has sent the first pages of that
 * record. Its standbys report those pages as received. After the restart, the
 * crashed server reports only its last complete record, and would seem to be
 * behind. So the same pages count for the candidate, if its WAL has them
 * (P6-F3). They contain no commit (P6-S1).
 */
void vouch__collect_partial_record(struct vouch_collection *collection)
{
	const struct vouch_engine *engine = collection->context->engine;
	struct vouch_evidence *evidence = collection->evidence;
	struct vouch_probe *own = OWN_PROBE(evidence);
	const uint64_t end = evidence->tail.end_lsn;

	if (!engine->has_part || evidence->tail.condition != VOUCH_PRESENT ||
	    own->log_exhausted != VOUCH_YES || own->replayed_lsn != end ||
	    may_lack_record(evidence))
		return;
	VOUCH_EACH (node, evidence->nodes, evidence->node_count) {
		const struct vouch_probe *other = &node->probe;

		if (other->condition == VOUCH_PRESENT &&
		    other->timeline == own->timeline &&
		    other->received_lsn > end &&
		    other->received_lsn > own->received_lsn &&
		    engine->has_part(collection->config, own->timeline, end,
				     other->received_lsn) == VOUCH_YES)
			own->received_lsn = other->received_lsn;
	}
}

/* The tail is read after the evidence of exclusion, like the positions, and
 * counts as old as the beginning of its reading. A server never replays a
 * record of which it received only a part; only the WAL itself distinguishes
 * such a part from what the server has still to replay (P6-S3). */
void vouch__collect_tail(struct vouch_collection *collection)
{
	struct vouch_evidence *evidence = collection->evidence;
	struct vouch_context *context = collection->context;
	const struct vouch_probe *own = OWN_PROBE(evidence);
	const uint64_t order = ++collection->order;

	if (own->condition != VOUCH_PRESENT || own->in_recovery != VOUCH_YES ||
	    own->replayed_lsn == 0)
		return;
	if (context->engine->tail_observe(collection->config, own->timeline,
					  own->replayed_lsn, &evidence->tail,
					  collection->error) != VOUCH_OK) {
		vouch__collection_missed(collection, "last WAL record");
		memset(&evidence->tail, 0, sizeof(evidence->tail));
	}
	evidence->tail.order = order;
	/* A damaged record is not one that was received in part. */
	if (evidence->tail.condition == VOUCH_PRESENT &&
	    own->received_lsn > evidence->tail.end_lsn &&
	    context->engine->breaks_off(collection->config, own->timeline,
					evidence->tail.end_lsn,
					own->received_lsn) != VOUCH_YES)
		memset(&evidence->tail, 0, sizeof(evidence->tail));
}

void vouch__collect_sealed_record(struct vouch_collection *collection)
{
	struct vouch_evidence *evidence = collection->evidence;
	const struct vouch_seal *seal = &evidence->seal;
	const struct vouch_probe *own = OWN_PROBE(evidence);
	struct vouch_tail record;

	if (evidence->tail.condition != VOUCH_PRESENT ||
	    own->received_lsn > own->replayed_lsn ||
	    seal->condition != VOUCH_PRESENT || seal->epoch != own->epoch ||
	    seal->timeline >= own->timeline ||
	    collection->context->engine->record_observe(
		    collection->config, seal->timeline, seal->record_lsn,
		    &record, VOUCH_IGNORED) != VOUCH_OK ||
	    record.condition != VOUCH_PRESENT)
		return;
	record.order = evidence->tail.order;
	evidence->tail = record;
}

enum vouch_error_code
vouch__collect_other_rows(struct vouch_collection *collection,
			  const struct vouch_notes_told *reports)
{
	const struct vouch_engine *engine = collection->context->engine;
	const struct vouch_config *config = collection->config;
	struct vouch_evidence *evidence = collection->evidence;
	const uint8_t self = evidence->request.candidate;
	const struct vouch_grant *own = NULL;
	struct vouch_error why = { 0 };
	struct vouch_epoch row;

	VOUCH_EACH (grant, evidence->grants, evidence->grant_count)
		if (grant->source == VOUCH_SOURCE_LOG &&
		    grant->epoch == evidence->nodes[self].probe.epoch)
			own = grant;
	for (uint32_t i = 0;
	     own && engine->epoch_observe && i < config->member_count; i++) {
		struct vouch_probe *probe = &evidence->nodes[i].probe;
		struct vouch_grant theirs = *own;
		struct vouch_file_report report;

		if (i == self || probe->condition != VOUCH_PRESENT ||
		    probe->epoch != own->epoch)
			continue;
		if (collection->context->reported_lsn[i] != 0) {
			vouch__file_report_find(
				reports, config->members[i].name, &report);
			if (strcmp(report.epoch_incarnation,
				   own->incarnation) == 0)
				continue;
			VOUCH_COPY(theirs.incarnation,
				   report.epoch_incarnation);
			return epoch_add(collection, &theirs);
		}
		if (engine->epoch_observe(config, &config->members[i],
					  collection->deadline, &row,
					  &why) != VOUCH_OK) {
			vouch__collection_say(collection, why.text);
			probe->condition = VOUCH_MALFORMED;
			continue;
		}
		theirs.epoch = row.epoch;
		theirs.holder = vouch__collection_node(evidence, row.holder);
		memcpy(theirs.incarnation, row.incarnation, VOUCH_NAME_SIZE);
		if (theirs.holder == VOUCH_NO_NODE)
			return vouch__collection_too_many(collection, "nodes");
		if (theirs.holder != own->holder ||
		    strcmp(theirs.incarnation, own->incarnation) != 0)
			return epoch_add(collection, &theirs);
	}
	return VOUCH_OK;
}

/* --- the offer ------------------------------------------------------------ */

/*
 * The offer is the contract of the grant that a permit would lead to, and
 * whether this node's server already enforces it.
 */

void vouch__collect_offer(struct vouch_collection *collection)
{
	struct vouch_local local = { 0 };
	const struct vouch_config *config = collection->config;
	struct vouch_offer *offer = &collection->evidence->offer;
	struct vouch_terms terms;

	vouch__terms_of_config(config, &terms);
	offer->contract.method = terms.method;
	offer->contract.k = terms.k > 0 ? (uint32_t)terms.k : 0;
	/* In ascending order, which the kernel asks of a contract. */
	for (uint8_t i = 0; i < config->member_count; i++) {
		if (vouch__terms_has(&terms, config->members[i].name))
			offer->contract
				.members[offer->contract.member_count++] = i;
	}
	if (vouch__local_pins(collection->context->engine, config,
			      collection->deadline, &local,
			      collection->error) != VOUCH_OK)
		return;
	/* A standby that rejects connections shows only its command line. */
	collection->lacks_module =
		local.awaits_hot_standby
			? local.module.status == VOUCH_MODULE_OFF
			: local.module.status != VOUCH_MODULE_ACTIVE &&
				  (local.state == VOUCH_RUN_STANDBY ||
				   local.state == VOUCH_RUN_WRITABLE);
	if (local.state == VOUCH_RUN_STANDBY) {
		collection->run = local.start_generation;
		collection->awaits_hot_standby = local.awaits_hot_standby;
		offer->pinned = local.contract_pinned == VOUCH_YES
					? local.pinned
					: VOUCH_NO;
	}
}

/* --- the two sites -------------------------------------------------------- */

/*
 * No node of the other site is queried, so that a failover never waits for one.
 */

enum vouch_error_code vouch__collect_site(struct vouch_collection *collection)
{
	VOUCH_OWNED(struct vouch_site_standing, standing) = NULL;

	if (!vouch__sites_may_be(collection->config))
		return VOUCH_OK;
	standing = malloc(sizeof(*standing));
	if (!standing)
		return VOUCH_NO_MEMORY(collection->error);
	if (vouch__site_standing(collection->context, collection->deadline,
				 standing, collection->error) != VOUCH_OK)
		vouch__collection_missed(collection, "state of this site");
	vouch__site_facts_read(collection->config, standing,
			       &collection->evidence->site);
	return VOUCH_OK;
}
