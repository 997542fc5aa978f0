/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file collects the last epochs of members that seem to be behind. If a
 * grant is lost with the only node that stored it, the others use its number
 * again. That node may return with the same or a higher epoch, although the
 * others have acknowledged commits since. Rule 150 must then see both grants
 * (P6-S1).
 */
#include "evidence/collection.h"
#include "evidence/rival_grants.h"
#include "kernel/rules.h"
#include "records/authority/cluster_records.h"
#include "records/peers/file_report.h"
#include "records/peers/peer_positions.h"
#include "records/peers/peer_snapshots.h"
#include "records/peers/server_states.h"
#include "records/peers/testimony.h"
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

/* The evidence has the grants from the candidate's epoch on. */
static const struct vouch_grant *
grant_find(const struct vouch_evidence *evidence, uint64_t epoch)
{
	VOUCH_EACH (grant, evidence->grants, evidence->grant_count)
		if (grant->epoch == epoch &&
		    grant->outcome != VOUCH_GRANT_VOID &&
		    grant->holder < evidence->node_count)
			return grant;
	return NULL;
}

/* Two records of one epoch. */
struct conflict {
	struct vouch_epoch own, theirs;
	int is_found;
};

/* Returns true if more than k members have the candidate's WAL after that
 * epoch. No promotion with a reused epoch can follow such WAL (rule 700). */
static int is_replicated(const struct vouch_evidence *evidence,
			 const struct vouch_log_record *rows, uint64_t epoch)
{
	const uint8_t self = evidence->request.candidate;
	uint32_t count = 0;

	for (uint8_t i = 0; i < evidence->node_count; i++) {
		int has_wal =
			row_epoch(evidence, i) == row_epoch(evidence, self);

		VOUCH_EACH (row, rows->epochs, rows->epoch_count)
			has_wal |= row->holder == i && row->epoch > epoch;
		count += (uint32_t)has_wal;
	}
	return count > evidence->offer.contract.k;
}

/* The candidate no longer has a record of that epoch. Returns true if all of
 * its later grants may have been lost, and another node may have used the
 * number. */
static int may_be_reused(const struct vouch_evidence *evidence,
			 const struct vouch_log_record *rows,
			 const struct vouch_epoch *theirs)
{
	const uint8_t self = evidence->request.candidate;
	const struct vouch_node *own = &evidence->nodes[self];

	return theirs->epoch < own->probe.epoch &&
	       theirs->epoch >= evidence->history.present.first_epoch &&
	       strcmp(theirs->incarnation, own->probe.incarnation) != 0 &&
	       evidence->witnesses.nodes[self].uninterrupted != VOUCH_YES &&
	       !is_replicated(evidence, rows, theirs->epoch);
}

/* Keeps the oldest promotion with that epoch, unless a later epoch precedes it.
 * The journal takes a forgotten epoch from the CIB again, whichever node the
 * CIB names. The visit begins with the newest record. */
static int old_grant_visit(void *context, uint64_t sequence,
			   struct json_object *record)
{
	struct vouch_epoch *own = context;
	struct vouch_cluster_grant grant;

	(void)sequence;
	if (!vouch__grant_parse(record, &grant))
		return 0;
	if (grant.epoch > own->epoch)
		own->holder[0] = own->incarnation[0] = '\0';
	if (grant.epoch == own->epoch &&
	    vouch__cluster_grant_happened(&grant)) {
		VOUCH_COPY(own->holder, grant.holder);
		VOUCH_COPY(own->incarnation, grant.incarnation);
	}
	return 0;
}

/* Finds what the candidate's WAL, or else its journal, has in the place of
 * `theirs`. The incarnation is empty for a skipped epoch, and for a forgotten
 * epoch that may be reused. Returns VOUCH_E_NOT_FOUND if there is nothing to
 * compare. */
static enum vouch_error_code own_find(struct vouch_collection *collection,
				      struct conflict *it,
				      struct vouch_error *error)
{
	VOUCH_LOCAL(struct vouch_log_record, rows);
	VOUCH_LOCAL_ARRAY(struct vouch_cluster_grant, grants, VOUCH_GRANTS_MAX);
	const struct vouch_context *context = collection->context;
	const struct vouch_evidence *evidence = collection->evidence;
	const struct vouch_grant *known =
		grant_find(evidence, it->theirs.epoch);
	struct vouch_epoch *own = &it->own;
	uint32_t count = VOUCH_GRANTS_MAX;

	*own = (struct vouch_epoch){ .epoch = it->theirs.epoch };
	if (known &&
	    own->epoch >=
		    evidence->nodes[evidence->request.candidate].probe.epoch) {
		VOUCH_COPY(own->holder, evidence->nodes[known->holder].name);
		VOUCH_COPY(own->incarnation, known->incarnation);
		return VOUCH_OK;
	}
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
	if (count == VOUCH_GRANTS_MAX &&
	    own->epoch + count <= grants[0].epoch) {
		VOUCH_TRY(vouch__journal_visit(context->journal,
					       VOUCH_RECORD_GRANT,
					       old_grant_visit, own, error));
		return own->holder[0] != '\0' || may_be_reused(evidence, rows,
							       &it->theirs)
			       ? VOUCH_OK
			       : VOUCH_E_NOT_FOUND;
	}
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

static int shows_row(const struct vouch_probe *probe)
{
	return probe->condition == VOUCH_PRESENT &&
	       probe->timeline == probe->epoch_timeline;
}

/* Returns true if commits of that epoch may have been acknowledged unseen. A
 * member with a later epoch has acknowledged none, because it has the
 * candidate's WAL. The writer needs no standby after it has announced k=0. */
static int may_have_commits(const struct vouch_evidence *evidence,
			    uint64_t epoch, uint8_t writer)
{
	if (evidence->witnesses.nodes[writer].announced != 0)
		return 1;
	for (uint8_t i = 0; i < evidence->node_count; i++) {
		const struct vouch_probe *probe = &evidence->nodes[i].probe;
		int is_known =
			i == writer || shows_row(probe) || probe->epoch > epoch;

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

/* A node of an earlier history stands at epoch 1. The epochs before a site's
 * takeover may be the other site's, and have no grants here. */
static int is_comparable(const struct vouch_evidence *evidence, uint64_t epoch)
{
	return epoch > 1 && epoch > evidence->site.own.branch.since;
}

static int is_older(const struct vouch_evidence *evidence, uint64_t epoch)
{
	return is_comparable(evidence, epoch) &&
	       epoch < evidence->nodes[evidence->request.candidate].probe.epoch;
}

/* Returns true if a standby has a row of the candidate's epoch, but has never
 * seen that primary. Its journal then only repeats the CIB. Rule 700 does not
 * count a member whose journal names another node, so standby mode ends that
 * member's objection. */
static int is_unconfirmed(const struct vouch_evidence *evidence,
			  const struct vouch_notes_told *reports, uint8_t node)
{
	const uint8_t self = evidence->request.candidate;
	const struct vouch_node *it = &evidence->nodes[node];
	const struct vouch_node_witness *witness =
		&evidence->witnesses.nodes[node];
	const struct vouch_grant *own =
		grant_find(evidence, row_epoch(evidence, node));
	struct vouch_snapshot seen;
	int has_seen;

	if (node == self || !own || !is_comparable(evidence, own->epoch) ||
	    own->epoch != evidence->nodes[self].probe.epoch ||
	    (it->probe.in_recovery != VOUCH_YES && !is_stopped(it)) ||
	    witness->uninterrupted == VOUCH_YES ||
	    (is_stopped(it) && witness->epoch == own->epoch &&
	     witness->holder != own->holder))
		return 0;
	vouch__peer_snapshot_read(vouch__published_by(reports, it->name),
				  &seen);
	has_seen = seen.epoch == own->epoch &&
		   strcmp(seen.holder, evidence->nodes[own->holder].name) == 0;
	vouch__snapshot_release(&seen);
	return !has_seen;
}

static enum vouch_error_code row_compare(struct vouch_collection *collection,
					 const struct vouch_notes_told *reports,
					 uint8_t node, struct conflict *it,
					 struct vouch_error *error)
{
	const struct vouch_evidence *evidence = collection->evidence;
	const struct vouch_node *of = &evidence->nodes[node];
	const char *incarnation = is_stopped(of) ? of->stopped.incarnation
						 : of->probe.incarnation;
	const uint64_t epoch = row_epoch(evidence, node);
	enum vouch_error_code code;

	if (!is_older(evidence, epoch) &&
	    !is_unconfirmed(evidence, reports, node))
		return VOUCH_OK;
	it->theirs = (struct vouch_epoch){ .epoch = epoch };
	VOUCH_TRY(row_read(collection, reports, node, &it->theirs, error));
	if (it->theirs.epoch != epoch)
		return VOUCH_OK;
	code = own_find(collection, it, error);
	if (code != VOUCH_OK)
		return code == VOUCH_E_NOT_FOUND ? VOUCH_OK : code;
	/* A row that only its own writer has was never acknowledged. */
	it->is_found =
		strcmp(it->theirs.incarnation, it->own.incarnation) != 0 &&
		(strcmp(it->theirs.incarnation, incarnation) != 0 ||
		 may_have_commits(evidence, it->own.epoch, node));
	return VOUCH_OK;
}

/* Compares `theirs`, which that member has published. Without an incarnation,
 * that promotion may have been void. */
static enum vouch_error_code record_compare(struct vouch_collection *collection,
					    uint8_t node, struct conflict *it,
					    struct vouch_error *error)
{
	const struct vouch_evidence *evidence = collection->evidence;
	const uint64_t epoch = it->theirs.epoch;
	enum vouch_error_code code;

	if (!is_comparable(evidence, epoch) ||
	    epoch < evidence->history.present.first_epoch ||
	    epoch <= evidence->nodes[node].probe.epoch)
		return VOUCH_OK;
	code = own_find(collection, it, error);
	if (code != VOUCH_OK)
		return code == VOUCH_E_NOT_FOUND ? VOUCH_OK : code;
	it->is_found =
		(it->own.incarnation[0]
			 ? strcmp(it->theirs.holder, it->own.holder) != 0
			 : it->theirs.incarnation[0] != '\0') &&
		(strcmp(it->theirs.holder, evidence->nodes[node].name) != 0 ||
		 may_have_commits(evidence, epoch, node));
	return VOUCH_OK;
}

/* A member's journal takes over the higher epoch from the CIB. Its testimony
 * still names its own last claim. */
static enum vouch_error_code
attribute_compare(struct vouch_collection *collection,
		  const struct vouch_notes_told *reports, uint8_t node,
		  struct conflict *it, struct vouch_error *error)
{
	VOUCH_LOCAL(struct vouch_testimony, testimony);
	const char *name = collection->evidence->nodes[node].name;
	const struct vouch_cluster_grant *last;

	vouch__testimony_of(reports, name, testimony);
	last = vouch__granted_last(testimony->grants, testimony->count,
				   VOUCH_GRANTED_HAPPENED);
	if (!last || collection->evidence->witnesses.nodes[node].epoch == 0)
		return VOUCH_OK;
	it->theirs = (struct vouch_epoch){ .epoch = testimony->claimed };
	VOUCH_COPY(it->theirs.holder, collection->evidence->nodes[node].name);
	VOUCH_COPY(it->theirs.incarnation, testimony->claimed_by);
	if (node != collection->evidence->request.candidate)
		VOUCH_TRY(record_compare(collection, node, it, error));
	if (it->is_found)
		return VOUCH_OK;
	it->theirs = (struct vouch_epoch){ .epoch = last->epoch };
	VOUCH_COPY(it->theirs.holder, last->holder);
	VOUCH_COPY(it->theirs.incarnation, last->incarnation);
	if (is_older(collection->evidence, last->epoch) ||
	    collection->evidence->nodes[node].probe.condition == VOUCH_PRESENT)
		VOUCH_TRY(record_compare(collection, node, it, error));
	return VOUCH_OK;
}

/* Compares the last primary that a member has seen, or whose announcement it
 * has stored. With k=0, that primary has commits although the member has no
 * WAL. */
static enum vouch_error_code
primary_compare(struct vouch_collection *collection,
		const struct vouch_notes_told *reports, uint8_t node,
		struct conflict *it, struct vouch_error *error)
{
	VOUCH_LOCAL(struct vouch_testimony, testimony);
	const char *name = collection->evidence->nodes[node].name;
	struct vouch_snapshot seen;

	vouch__testimony_of(reports, name, testimony);
	if (collection->evidence->witnesses.nodes[node].epoch == 0)
		return VOUCH_OK;
	it->theirs =
		(struct vouch_epoch){ .epoch = testimony->announcement.epoch };
	VOUCH_COPY(it->theirs.holder, testimony->announcement.node);
	if (it->theirs.holder[0] != '\0' &&
	    is_older(collection->evidence, it->theirs.epoch))
		VOUCH_TRY(record_compare(collection, node, it, error));
	if (it->is_found)
		return VOUCH_OK;
	vouch__peer_snapshot_read(vouch__published_by(reports, name), &seen);
	it->theirs = (struct vouch_epoch){ .epoch = seen.epoch };
	VOUCH_COPY(it->theirs.holder, seen.holder);
	vouch__snapshot_release(&seen);
	return is_older(collection->evidence, it->theirs.epoch)
		       ? record_compare(collection, node, it, error)
		       : VOUCH_OK;
}

static enum vouch_error_code
conflict_add(struct vouch_collection *collection,
	     const struct vouch_notes_told *reports)
{
	struct vouch_evidence *evidence = collection->evidence;
	const uint8_t self = evidence->request.candidate;

	for (uint8_t i = 0; i < collection->config->member_count; i++) {
		struct vouch_probe *probe = &evidence->nodes[i].probe;
		struct conflict it = { 0 };
		struct vouch_error why = { 0 };
		enum vouch_error_code code =
			row_compare(collection, reports, i, &it, &why);

		if (code == VOUCH_OK && !it.is_found && !shows_row(probe))
			code = attribute_compare(collection, reports, i, &it,
						 &why);
		if (code == VOUCH_OK && !it.is_found)
			code = primary_compare(collection, reports, i, &it,
					       &why);
		if (code != VOUCH_OK) {
			vouch__collection_say(collection, why.text);
			probe->condition = VOUCH_MALFORMED;
		} else if (it.is_found) {
			if (is_older(evidence, it.own.epoch) ||
			    !grant_find(evidence, it.own.epoch))
				VOUCH_TRY(row_add(collection, &it.own, self));
			return row_add(collection, &it.theirs, i);
		}
	}
	return VOUCH_OK;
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
vouch__collect_older_rows(struct vouch_collection *collection,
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
		VOUCH_TRY(conflict_add(collection, reports));
	/* Rule 150 then vetoes, and the advice needs each member's side. A
	 * journal does not show that, because it repeats the CIB that won. */
	if (!vouch__rival_grants_find(evidence, sides))
		return VOUCH_OK;
	for (uint8_t i = 0; i < evidence->witnesses.count; i++)
		if (evidence->nodes[i].probe.condition == VOUCH_PRESENT)
			witness_correct(collection, reports, sides, i);
	return VOUCH_OK;
}
