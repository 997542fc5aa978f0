/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "explain/loss_bound.h"

#include "kernel/rules.h"

enum {
	/* NTP slews each of two clocks by 1 part in 2000 at most. */
	DRIFT_PARTS = 1000,
	ROUNDING_MS = 2, /* each reading is cut to whole milliseconds */
	SHOWN_MS = 100,	 /* people read tenths of a second */
};

static const struct vouch_probe *copy_of(const struct vouch_evidence *evidence)
{
	return &evidence->nodes[evidence->request.candidate].probe;
}

static const struct vouch_grant *grant_of(const struct vouch_evidence *evidence,
					  uint64_t epoch)
{
	struct vouch_grant_view view = vouch__grant_of(evidence, epoch);

	return view.known && view.holder < evidence->node_count ? view.grant
								: NULL;
}

static const struct vouch_grant *
last_grant(const struct vouch_evidence *evidence)
{
	return grant_of(
		evidence,
		vouch__last_epoch(evidence, vouch__newest_epoch(evidence) + 1));
}

/* Were the rules from `first` to `last` examined, and is none of them open? */
static int rules_hold(const struct vouch_verdict *verdict, uint16_t first,
		      uint16_t last)
{
	int examined = 0;

	VOUCH_EACH (finding, verdict->findings, verdict->finding_count) {
		if (finding->rule < first || finding->rule > last)
			continue;
		if (finding->outcome == VOUCH_UNPROVEN)
			return 0;
		examined = 1;
	}
	return examined;
}

/* Returns true if a grant may exist that the evidence lacks. Then nothing is
 * known of who wrote last, and until when. */
static int may_lack_grants(const struct vouch_verdict *verdict)
{
	VOUCH_EACH (finding, verdict->findings, verdict->finding_count)
		if (finding->outcome == VOUCH_UNPROVEN &&
		    (finding->rule == VOUCH_RULE_GRANTS_AGREE ||
		     finding->rule == VOUCH_RULE_SUSPENDED ||
		     finding->rule == VOUCH_RULE_RAISE_KEPT ||
		     (finding->rule > VOUCH_RULE_READY &&
		      finding->rule < VOUCH_RULE_BRANCH_STANDBY)))
			return 1;
	return 0;
}

static int findings_with(const struct vouch_verdict *verdict, uint16_t reason)
{
	int count = 0;

	for (int i = 0; i < verdict->finding_count; i++)
		count += verdict->findings[i].reason == reason;
	return count;
}

static int is_excluded(const struct vouch_verdict *verdict)
{
	return rules_hold(verdict, VOUCH_RULE_VIEW_SEEN,
			  VOUCH_RULE_VIEW_SEEN) &&
	       rules_hold(verdict, VOUCH_RULE_QUORATE, VOUCH_RULE_QUORATE) &&
	       rules_hold(verdict, VOUCH_RULE_NONE_WRITABLE,
			  VOUCH_RULE_NONE_WRITABLE) &&
	       rules_hold(verdict, VOUCH_RULE_EXCLUSION, VOUCH_RULE_EXCLUSION);
}

/* --- the case --- */

/* Under a veto of rule 150, 700 or 855, what may be lost is not the last known
 * primary's. */
static void missing_witness_name(const struct vouch_evidence *evidence,
				 const struct vouch_verdict *verdict,
				 struct vouch_loss *loss)
{
	VOUCH_EACH (finding, verdict->findings, verdict->finding_count) {
		const uint16_t other =
			finding->node == evidence->request.candidate
				? finding->node_b
				: finding->node;

		if (finding->reason == VOUCH_R_GRANTS_DISAGREE)
			VOUCH_COPY(loss->lost, evidence->nodes[other].name);
		if ((finding->rule == VOUCH_RULE_WITNESSED ||
		     finding->rule == VOUCH_RULE_SUSPENDED) &&
		    finding->outcome == VOUCH_UNPROVEN)
			memcpy(loss->lost, evidence->nodes[finding->node].name,
			       VOUCH_NAME_SIZE);
	}
}

static void further_raise(struct vouch_loss *loss, uint32_t timeline,
			  uint64_t lsn)
{
	if (timeline != 0 && timeline == loss->timeline && lsn > loss->lsn &&
	    lsn - loss->lsn > loss->further_bytes)
		loss->further_bytes = lsn - loss->lsn;
}

/* The primary had all the WAL of its timeline that any member has or had. */
static void others_compare(const struct vouch_evidence *evidence,
			   struct vouch_loss *loss)
{
	const struct vouch_probe *best = copy_of(evidence);

	VOUCH_EACH (node, evidence->nodes, evidence->node_count) {
		const struct vouch_probe *probe = &node->probe;

		if (node->noted.condition == VOUCH_PRESENT)
			further_raise(loss, node->noted.timeline,
				      node->noted.lsn);
		if (probe->condition != VOUCH_PRESENT ||
		    probe->system_id != loss->system_id)
			continue;
		further_raise(loss, probe->timeline, vouch__probe_end(probe));
		if (probe->epoch > best->epoch ||
		    (probe->timeline == best->timeline &&
		     vouch__probe_end(probe) > vouch__probe_end(best))) {
			best = probe;
			memcpy(loss->ahead, node->name, VOUCH_NAME_SIZE);
		}
	}
}

int vouch__loss_case(const struct vouch_evidence *evidence,
		     const struct vouch_verdict *verdict,
		     struct vouch_loss *loss)
{
	const struct vouch_grant *last = last_grant(evidence);
	const struct vouch_probe *copy = copy_of(evidence);
	const struct vouch_seal *seal = &evidence->seal;

	memset(loss, 0, sizeof(*loss));
	if (!last ||
	    (copy->condition == VOUCH_PRESENT &&
	     rules_hold(verdict, VOUCH_RULE_SYSTEM, VOUCH_RULE_UNSEEN) &&
	     !may_lack_grants(verdict)))
		return 0;
	memcpy(loss->lost, evidence->nodes[last->holder].name, VOUCH_NAME_SIZE);
	memcpy(loss->node, evidence->nodes[evidence->request.candidate].name,
	       VOUCH_NAME_SIZE);
	loss->epoch = last->epoch;
	loss->next_epoch = vouch__newest_epoch(evidence) + 1;
	missing_witness_name(evidence, verdict, loss);
	if (copy->condition != VOUCH_PRESENT)
		return 1;
	memcpy(loss->incarnation, copy->incarnation, VOUCH_NAME_SIZE);
	loss->system_id = copy->system_id;
	loss->timeline = copy->timeline;
	loss->lsn = vouch__probe_end(copy);
	others_compare(evidence, loss);
	if (findings_with(verdict, VOUCH_R_SEALED) > 0 &&
	    !may_lack_grants(verdict) && seal->epoch == last->epoch &&
	    seal->timeline == copy->timeline) {
		further_raise(loss, seal->timeline, seal->record_lsn);
		loss->is_sealed = 1;
	}
	return 1;
}

/* --- until when the copy is complete --- */

static int is_of(const struct vouch_sighting *sighting,
		 const struct vouch_grant *grant, uint32_t timeline)
{
	return sighting->epoch == grant->epoch &&
	       sighting->timeline == timeline &&
	       strcmp(sighting->incarnation, grant->incarnation) == 0;
}

static int64_t drift(int64_t since_ms)
{
	return (since_ms < 0 ? -since_ms : since_ms) / DRIFT_PARTS +
	       ROUNDING_MS;
}

/* By how much this node's clock was set back since that reading. */
static int64_t set_back(const struct vouch_loss_times *times,
			const struct vouch_clock_reading *clock)
{
	return clock->origin_ms > times->origin_ms
		       ? (int64_t)(clock->origin_ms - times->origin_ms)
		       : 0;
}

/* A commit gets its timestamp before it enters the WAL, and is acknowledged
 * after that. So all that follows it in the WAL was acknowledged later. Returns
 * the earliest that this can have been on this node's clock; 0: not known. */
static int64_t by_commit(const struct vouch_loss_times *times,
			 const struct vouch_grant *writer, uint32_t timeline)
{
	const struct vouch_sightings *seen = &times->seen;
	const struct vouch_clock_reading *clocks[] = {
		&seen->clocks[writer->holder],
		is_of(&seen->last, writer, timeline) ? &seen->last.clock : NULL,
		is_of(&seen->reached, writer, timeline) ? &seen->reached.clock
							: NULL,
	};
	int64_t earliest = 0;

	for (size_t i = 0; times->committed_ms != 0 && i < 3; i++) {
		int64_t since, at;

		if (!clocks[i] || clocks[i]->shown_ms == 0)
			continue;
		since = (int64_t)times->committed_ms -
			(int64_t)clocks[i]->shown_ms;
		at = (int64_t)clocks[i]->asked_ms + since - drift(since) -
		     set_back(times, clocks[i]);
		if (earliest == 0 || at < earliest)
			earliest = at;
	}
	return earliest;
}

/* The copy has replayed all that the primary had flushed when it was seen. */
static int64_t by_sighting(const struct vouch_loss_times *times,
			   const struct vouch_sighting *sighting,
			   const struct vouch_grant *writer,
			   const struct vouch_probe *copy)
{
	if (!is_of(sighting, writer, copy->timeline) ||
	    copy->replayed_lsn < sighting->lsn)
		return 0;
	return (int64_t)sighting->at_ms - set_back(times, &sighting->clock);
}

static int64_t later(int64_t a, int64_t b)
{
	return a > b ? a : b;
}

/* --- from when on the primary wrote no more --- */

/* A fencer may have the time from another node, whose clock may be behind. */
static int64_t latest_of(const struct vouch_loss_times *times, int64_t at_ms,
			 uint8_t fenced)
{
	int64_t behind = 0;

	for (uint32_t i = 0; i < VOUCH_NODES_MAX; i++) {
		const struct vouch_clock_reading *clock =
			&times->seen.clocks[i];

		if (i != times->here && i != fenced && clock->shown_ms != 0)
			behind = later(behind,
				       (int64_t)clock->answered_ms -
					       (int64_t)clock->shown_ms +
					       drift(at_ms -
						     (int64_t)clock->shown_ms));
	}
	return at_ms + behind;
}

/* The newest fencing counts, since an old one can look new. 0: none does. */
static int64_t fenced_at(const struct vouch_evidence *evidence,
			 const struct vouch_verdict *verdict,
			 const struct vouch_loss_times *times, uint8_t node)
{
	int fenced = findings_with(verdict, VOUCH_R_FENCED) +
		     findings_with(verdict, VOUCH_R_FENCED_BACK) +
		     findings_with(verdict, VOUCH_R_FENCED_WATCHDOG) +
		     findings_with(verdict, VOUCH_R_FENCED_PRESENT);
	int64_t newest = 0;

	if (fenced == 0 || findings_with(verdict, VOUCH_R_EXCLUDED) != 1)
		return 0;
	VOUCH_EACH (entry, evidence->fencing.entries, evidence->fencing.count) {
		uint64_t part = entry->completed_ns != 0
					? entry->completed_ns / 1000000 + 1
					: 1000;

		if (entry->node != node ||
		    entry->state != VOUCH_FENCING_SUCCEEDED)
			continue;
		if (entry->completed_s == 0)
			return 0;
		newest = later(newest,
			       (int64_t)(entry->completed_s * 1000 + part));
	}
	return newest != 0 ? latest_of(times, newest, node) : 0;
}

/* Exclusion holds now. Is it known to have held earlier? */
static int64_t ended_at(const struct vouch_evidence *evidence,
			const struct vouch_verdict *verdict,
			const struct vouch_loss_times *times)
{
	const struct vouch_grant *last = last_grant(evidence);
	const struct vouch_sightings *seen = &times->seen;
	const int64_t proofs[] = {
		fenced_at(evidence, verdict, times, last->holder),
		is_of(&seen->ended, last, copy_of(evidence)->timeline)
			? (int64_t)seen->ended.at_ms
			: 0,
	};
	int64_t earliest = (int64_t)times->now_ms;

	/* A server that ran without its agent may have been restarted. */
	if (!is_excluded(verdict) ||
	    vouch__grant_of(evidence, last->epoch).outcome ==
		    VOUCH_GRANT_DISOWNED)
		return earliest;
	VOUCH_EACH (proof, proofs, 2) {
		if (*proof > (int64_t)seen->last.at_ms && *proof < earliest)
			earliest = *proof;
	}
	return earliest;
}

int vouch__loss_end_note(const struct vouch_evidence *evidence,
			 const struct vouch_verdict *verdict, uint64_t now_ms,
			 struct vouch_sightings *seen)
{
	const struct vouch_grant *last;

	/* An operator override can be revoked (P6-A1a). */
	if (!is_excluded(verdict) ||
	    findings_with(verdict, VOUCH_R_ASSERTED) > 0 ||
	    findings_with(verdict, VOUCH_R_ASSERTED_CONFIRMED) > 0)
		return 0;
	last = last_grant(evidence);
	if (!last || is_of(&seen->ended, last, copy_of(evidence)->timeline))
		return 0;
	seen->ended = (struct vouch_sighting){
		.epoch = last->epoch,
		.timeline = copy_of(evidence)->timeline,
		.at_ms = now_ms,
	};
	memcpy(seen->ended.incarnation, last->incarnation, VOUCH_NAME_SIZE);
	return 1;
}

/* --- both --- */

/* Returns the grant under which the end of the candidate's WAL was written, or
 * NULL if that WAL is not known to be a primary's. */
static const struct vouch_grant *
writer_of(const struct vouch_evidence *evidence,
	  const struct vouch_verdict *verdict)
{
	const struct vouch_probe *copy = copy_of(evidence);

	if (copy->condition != VOUCH_PRESENT ||
	    copy->in_recovery != VOUCH_YES ||
	    copy->timeline != copy->epoch_timeline ||
	    !rules_hold(verdict, VOUCH_RULE_SYSTEM, VOUCH_RULE_AUTHORISED_FORK))
		return NULL;
	return grant_of(evidence, copy->epoch);
}

static void complete_set(struct vouch_loss *loss, uint64_t at_ms,
			 const struct vouch_node *by)
{
	loss->complete_ms = at_ms - at_ms % SHOWN_MS;
	memcpy(loss->clock, by->name, VOUCH_NAME_SIZE);
}

void vouch__loss_bound(const struct vouch_evidence *evidence,
		       const struct vouch_verdict *verdict,
		       const struct vouch_loss_times *times,
		       struct vouch_loss *loss)
{
	const struct vouch_grant *writer = writer_of(evidence, verdict);
	const struct vouch_probe *copy = copy_of(evidence);
	const struct vouch_sightings *seen = &times->seen;
	int64_t complete, committed, ended;

	if (!writer || may_lack_grants(verdict))
		return;
	if (is_of(&seen->last, writer, copy->timeline))
		further_raise(loss, copy->timeline, seen->last.lsn);
	ended = ended_at(evidence, verdict, times) + ROUNDING_MS;
	complete = later(by_sighting(times, &seen->last, writer, copy),
			 by_sighting(times, &seen->reached, writer, copy));
	committed = by_commit(times, writer, copy->timeline);
	/* A commit after the end: a clock jumped, or that was not the end. */
	if (committed >= ended)
		ended = (int64_t)times->now_ms + ROUNDING_MS;
	else
		complete = later(complete, committed);
	if (complete > 0 && complete < ended) {
		complete_set(loss, (uint64_t)complete,
			     &evidence->nodes[times->here]);
		loss->bound = VOUCH_BOUND_PROVEN;
	} else if (times->committed_ms != 0) {
		complete_set(loss, times->committed_ms,
			     &evidence->nodes[writer->holder]);
		loss->bound = VOUCH_BOUND_CLOCKS;
	}
	if (!is_excluded(verdict))
		loss->bound = VOUCH_BOUND_MAY_WRITE;
	if (loss->bound == VOUCH_BOUND_PROVEN)
		loss->at_most_ms = (uint64_t)ended - loss->complete_ms;
}
