/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * The kernel compares positions, and assumes that one timeline has one WAL
 * (P6-S2). A backup or a standby that was started manually as a primary breaks
 * that: it writes other WAL on the same timeline. So the WAL of two standbys is
 * compared if one of them may have written, streamed or restored such WAL.
 */
#include <sys/param.h>

#include "evidence/collection.h"
#include "kernel/parts.h"
#include "records/peers/file_report.h"
#include "records/peers/peer_positions.h"
#include "records/peers/server_states.h"

enum { COMPARE_MS = 5000 };

static int ends_with_seal(const struct vouch_evidence *evidence)
{
	return evidence->seal.condition == VOUCH_PRESENT &&
	       evidence->tail.condition == VOUCH_PRESENT &&
	       evidence->tail.record_lsn == evidence->seal.record_lsn &&
	       evidence->tail.record_crc == evidence->seal.record_crc;
}

/* Returns true if the candidate held its last epoch, with that outcome. */
static int has_held(const struct vouch_evidence *evidence,
		    enum vouch_grant_outcome outcome)
{
	const uint8_t self = evidence->request.candidate;

	VOUCH_EACH (grant, evidence->grants, evidence->grant_count)
		if (grant->outcome == outcome && grant->holder == self &&
		    grant->epoch == evidence->nodes[self].probe.epoch)
			return 1;
	return 0;
}

/* No record shows the manual run of a standby. Two standbys that have streamed
 * up to the same byte are taken to have had the same primary. */
static int may_have_manual_wal(const struct vouch_evidence *evidence,
			       uint32_t node)
{
	const struct vouch_probe *own = OWN_PROBE(evidence);

	return has_held(evidence, VOUCH_GRANT_DISOWNED) ||
	       (!has_held(evidence, VOUCH_GRANT_DONE) &&
		(own->received_lsn < own->replayed_lsn ||
		 own->received_lsn !=
			 evidence->nodes[node].probe.received_lsn));
}

static int is_admitted(const struct vouch_evidence *evidence, uint32_t node)
{
	return vouch__is_admitted(evidence, (uint8_t)node,
				  evidence->nodes[node].probe.incarnation);
}

/* A standby that rejects queries sends no WAL, so it reports a checksum. */
static enum vouch_answer
report_compare(const struct vouch_collection *collection,
	       const struct vouch_notes_told *attributes, uint32_t node,
	       const struct vouch_stretch *stretch)
{
	struct vouch_file_report report;
	uint32_t checksum;

	vouch__file_report_find(
		attributes, collection->config->members[node].name, &report);
	if (report.end_lsn != stretch->end ||
	    collection->context->engine->wal_checksum(
		    collection->config, stretch, &report.wal_from, &checksum,
		    VOUCH_IGNORED) != VOUCH_OK)
		return VOUCH_UNKNOWN;
	return checksum == report.wal_crc ? VOUCH_YES : VOUCH_NO;
}

/* Returns that timeline's part of the node's WAL. Its end is 0 if the node's
 * history lacks the timeline. */
static struct vouch_stretch stretch_of(const struct vouch_probe *probe,
				       uint32_t timeline)
{
	struct vouch_stretch stretch = { timeline, 0, 0 };

	VOUCH_EACH (ancestor, probe->history, probe->history_count) {
		if (ancestor->timeline < timeline)
			stretch.begin = ancestor->end_lsn;
		else if (ancestor->timeline == timeline)
			stretch.end = ancestor->end_lsn;
	}
	if (probe->timeline == timeline)
		stretch.end = vouch__probe_end(probe);
	return stretch;
}

/* Compares the last timeline that the member shares with the candidate, as far
 * as both have it, and at most up to `end`. */
static enum vouch_answer compare(struct vouch_collection *collection,
				 const struct vouch_notes_told *attributes,
				 uint32_t node, uint64_t end)
{
	const struct vouch_evidence *evidence = collection->evidence;
	const struct vouch_probe *own = OWN_PROBE(evidence);
	const struct vouch_probe *it = &evidence->nodes[node].probe;
	struct vouch_stretch stretch = stretch_of(it, it->timeline);

	for (uint32_t i = it->history_count;
	     i > 0 && stretch_of(own, stretch.timeline).end == 0; i--)
		stretch = stretch_of(it, it->history[i - 1].timeline);
	end = MIN(end, stretch_of(own, stretch.timeline).end);
	stretch.end = MIN(stretch.end, end);
	if (stretch.end <= stretch.begin)
		return VOUCH_YES;
	if (collection->context->reported_lsn[node] != 0)
		return report_compare(collection, attributes, node, &stretch);
	return collection->context->engine->same_log(
		collection->config, &collection->config->members[node],
		&stretch,
		vouch__deadline_within(collection->deadline, COMPARE_MS),
		VOUCH_IGNORED);
}

enum vouch_answer
vouch__collection_same_wal(struct vouch_collection *collection,
			   const struct vouch_notes_told *attributes,
			   uint8_t node)
{
	const struct vouch_evidence *evidence = collection->evidence;
	const struct vouch_probe *own = OWN_PROBE(evidence);
	const struct vouch_probe *other = &evidence->nodes[node].probe;
	const uint64_t end = MIN(vouch__probe_end(other), own->replayed_lsn);

	if (!collection->context->engine->same_log ||
	    !vouch__position_is_reached(own, other->timeline, end))
		return VOUCH_UNKNOWN;
	return compare(collection, attributes, node, end);
}

/* The node that is ahead is the one that may have written other WAL. */
static int may_have_diverged(struct vouch_collection *collection,
			     const struct vouch_notes_told *attributes,
			     uint32_t node)
{
	const struct vouch_evidence *evidence = collection->evidence;
	const uint8_t self = evidence->request.candidate;
	const int restores = collection->context->engine->is_configured(
		collection->config, "restore_command");
	const uint64_t own_end = evidence->nodes[self].probe.replayed_lsn;
	const uint64_t end = vouch__probe_end(&evidence->nodes[node].probe);

	/* The candidate is vetoed anyway, but must not advise that member. */
	if (end > vouch__probe_end(&evidence->nodes[self].probe))
		return (restores || !is_admitted(evidence, node)) &&
		       compare(collection, attributes, node, own_end) ==
			       VOUCH_NO;
	/* The stop of a manual primary also writes a seal. */
	if (ends_with_seal(evidence) &&
	    !has_held(evidence, VOUCH_GRANT_DISOWNED))
		return 0;
	if (!is_admitted(evidence, self))
		return compare(collection, attributes, node,
			       MIN(end, own_end)) != VOUCH_YES;
	/* After a long manual run, the holder no longer has the WAL to compare.
	 * Its incarnation then shows that it had that WAL. */
	return (restores || may_have_manual_wal(evidence, node)) &&
	       compare(collection, attributes, node, MIN(end, own_end)) ==
		       VOUCH_NO;
}

/* Returns true if the candidate's timeline has no epoch row, and may be that of
 * another node's grant. */
static int may_be_follower(const struct vouch_evidence *evidence)
{
	const uint8_t self = evidence->request.candidate;
	const struct vouch_probe *own = &evidence->nodes[self].probe;
	const uint64_t last =
		vouch__last_epoch(evidence, vouch__newest_epoch(evidence) + 1);

	return own->timeline != own->epoch_timeline && last > own->epoch &&
	       vouch__grant_of(evidence, last).holder != self;
}

/* Without an epoch row, only the bytes show that two timelines with one number
 * are the same. */
static int differs_from_follower(struct vouch_collection *collection,
				 const struct vouch_notes_told *attributes,
				 uint32_t node)
{
	const struct vouch_evidence *evidence = collection->evidence;
	const struct vouch_probe *own = OWN_PROBE(evidence);
	const struct vouch_probe *other = &evidence->nodes[node].probe;
	const uint64_t end = MIN(vouch__probe_end(other), own->replayed_lsn);

	/* Rule 420 vetoes for a member that has left the candidate's history.
	 */
	if (!vouch__position_is_reached(own, other->timeline, end))
		return 0;
	if (other->timeline == other->epoch_timeline)
		return compare(collection, attributes, node, end) == VOUCH_NO;
	return compare(collection, attributes, node, end) != VOUCH_YES;
}

/* A manual promotion must not hide other WAL before its switch point. Beyond a
 * promotion by vouch, the other node's WAL no longer matters. */
static int differs_before_fork(struct vouch_collection *collection,
			       const struct vouch_notes_told *attributes,
			       uint32_t node)
{
	const struct vouch_evidence *evidence = collection->evidence;
	const struct vouch_probe *own = OWN_PROBE(evidence);
	const struct vouch_probe *other = &evidence->nodes[node].probe;
	enum vouch_answer is_same;

	if ((own->timeline == own->epoch_timeline &&
	     other->timeline == other->epoch_timeline) ||
	    stretch_of(other, own->epoch_timeline).end == 0)
		return 0;
	is_same = compare(collection, attributes, node, own->replayed_lsn);
	return is_admitted(evidence, evidence->request.candidate)
		       ? is_same == VOUCH_NO
		       : is_same != VOUCH_YES;
}

void vouch__collect_divergence(struct vouch_collection *collection,
			       const struct vouch_notes_told *attributes)
{
	struct vouch_evidence *evidence = collection->evidence;
	const struct vouch_probe *own = OWN_PROBE(evidence);

	if (!collection->context->engine->same_log ||
	    own->in_recovery != VOUCH_YES)
		return;
	for (uint32_t i = 0; i < collection->config->member_count; i++) {
		const struct vouch_probe *other = &evidence->nodes[i].probe;

		if (other == own || other->condition != VOUCH_PRESENT ||
		    other->in_recovery != VOUCH_YES ||
		    other->system_id != own->system_id)
			continue;
		if (may_be_follower(evidence)
			    ? differs_from_follower(collection, attributes, i)
		    : other->timeline == own->timeline
			    ? may_have_diverged(collection, attributes, i)
			    : differs_before_fork(collection, attributes, i))
			evidence->tail.condition = VOUCH_CONTRADICTORY;
	}
}

void vouch__collect_stopped_wal(struct vouch_collection *collection,
				const struct vouch_notes_told *attributes)
{
	struct vouch_evidence *evidence = collection->evidence;
	const uint8_t self = evidence->request.candidate;
	const struct vouch_probe *own = &evidence->nodes[self].probe;

	VOUCH_EACH (node, evidence->nodes, evidence->node_count) {
		const struct vouch_stretch wal = { node->stopped.timeline, 0,
						   node->stopped.end_lsn };
		struct vouch_stop_record record;
		enum vouch_error_code code;
		uint32_t checksum;

		if (node->stopped.condition != VOUCH_PRESENT ||
		    wal.timeline < own->epoch_timeline ||
		    wal.end > own->replayed_lsn ||
		    !vouch__position_is_reached(own, wal.timeline, wal.end))
			continue;
		vouch__stop_record_parse(
			vouch__published_by(attributes, node->name), &record);
		if (record.wal_from == 0)
			continue;
		code = collection->context->engine->wal_checksum(
			collection->config, &wal, &record.wal_from, &checksum,
			VOUCH_IGNORED);
		/* As beside a running standby, the incarnation shows that the
		 * candidate had the WAL that it has removed. */
		if (code == VOUCH_OK ? checksum != record.wal_crc
				     : code != VOUCH_E_NOT_FOUND ||
					       !is_admitted(evidence, self))
			node->stopped.condition = VOUCH_CONTRADICTORY;
	}
}
