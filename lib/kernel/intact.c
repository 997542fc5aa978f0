/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file judges whether a node still has its WAL and its journal (P6-S1).
 *
 * A record of a position can show a loss, but cannot rule one out: a VM may
 * have been reverted to a later moment than the last record. Every rollback
 * interrupts Pacemaker on that node, though. So an interrupted member does not
 * count until it has seen a primary again, unless the fault budget allows it.
 */
#define VOUCH_DEFINES_INTACT
#include "kernel/intact.h"
#include "kernel/contracts/positions.h"

/* --- losses that a record shows ------------------------------------------- */

/*@
  requires \valid_read(node);
  assigns \nothing;
  ensures \result != 0 <==> ByStopRecord(node);
*/
static int has_stop_record(const struct vouch_node *node)
{
	return node->probe.condition == VOUCH_ABSENT &&
	       node->stopped.condition == VOUCH_PRESENT;
}

/*@
  requires \valid_read(node);
  assigns \result \from node, *node;
  ensures \result == IncarnationOf(node);
  ensures \valid_read(\result + (0 .. VOUCH_NAME_SIZE - 1));
*/
static const char *incarnation_of(const struct vouch_node *node)
{
	return has_stop_record(node) ? node->stopped.incarnation
				     : node->probe.incarnation;
}

/*@
  assigns \nothing;
  ensures \result != 0 <==> NotAfter(timeline, lsn, end_timeline, end_lsn);
*/
static int is_not_after(uint32_t timeline, uint64_t lsn, uint32_t end_timeline,
			uint64_t end_lsn)
{
	return timeline < end_timeline ||
	       (timeline == end_timeline && lsn <= end_lsn);
}

/*@
  requires \valid_read(node);
  assigns \nothing;
  ensures \result != 0 <==> EndsAtOrAfter(node, timeline, lsn);
*/
static int ends_at_or_after(const struct vouch_node *node, uint32_t timeline,
			    uint64_t lsn)
{
	return has_stop_record(node)
		       ? is_not_after(timeline, lsn, node->stopped.timeline,
				      node->stopped.end_lsn)
		       : is_not_after(timeline, lsn, node->probe.timeline,
				      vouch__probe_end(&node->probe));
}

/* A stop record has no timeline history. */
/*@
  requires \valid_read(node) && node->probe.history_count <= VOUCH_HISTORY_MAX;
  assigns \nothing;
  ensures \result != 0 ==> HasPosition(node, timeline, lsn);
*/
static int has_position(const struct vouch_node *node, uint32_t timeline,
			uint64_t lsn)
{
	return has_stop_record(node) ? ends_at_or_after(node, timeline, lsn)
				     : vouch__position_is_reached(
					       &node->probe, timeline, lsn);
}

/* A record of another incarnation shows a rollback to before a re-clone if its
 * author saw this incarnation first, or if it has more WAL. */
/*@
  requires \valid_read(node) && node->probe.history_count <= VOUCH_HISTORY_MAX;
  assigns \nothing;
  ensures \result == VOUCH_R_NONE || \result == VOUCH_R_INTERSECT_SET_BACK ||
    \result == VOUCH_R_INTERSECT_NOTE_UNREAD;
  ensures \result == VOUCH_R_NONE ==> KeepsRecorded(node);
  ensures \result == VOUCH_R_INTERSECT_SET_BACK ==> Readable(&node->noted);
*/
static enum vouch_reason record_objection(const struct vouch_node *node)
{
	const struct vouch_noted *record = &node->noted;
	const char *incarnation = incarnation_of(node);
	int is_kept;

	if (record->condition == VOUCH_ABSENT)
		return VOUCH_R_NONE;
	if (record->condition != VOUCH_PRESENT || record->timeline == 0 ||
	    record->lsn == 0 || record->incarnation[0] == '\0')
		return VOUCH_R_INTERSECT_NOTE_UNREAD;
	if (vouch__name_equal(record->incarnation, incarnation))
		is_kept = has_position(node, record->timeline, record->lsn);
	else
		is_kept = !vouch__name_equal(record->before, incarnation) &&
			  ends_at_or_after(node, record->timeline, record->lsn);
	return is_kept ? VOUCH_R_NONE : VOUCH_R_INTERSECT_SET_BACK;
}

/* Only the candidate's own mark is in the evidence. If a mark is missing, the
 * agent begins a new incarnation. */
/*@
  requires \valid_read(evidence) && Form(evidence);
  requires node < evidence->node_count;
  assigns \nothing;
  ensures \result == VOUCH_R_NONE || \result == VOUCH_R_HOLDER_NO_RECORD ||
    \result == VOUCH_R_INTERSECT_AMNESIA;
  ensures \result == VOUCH_R_NONE ==> KeepsMark(evidence, node);
*/
static enum vouch_reason mark_objection(const struct vouch_evidence *evidence,
					uint8_t node)
{
	const struct vouch_own_record *own = &evidence->own;

	if (node != evidence->request.candidate ||
	    own->condition == VOUCH_ABSENT)
		return VOUCH_R_NONE;
	if (!vouch__has_mark(evidence))
		return VOUCH_R_HOLDER_NO_RECORD;
	return vouch__position_is_reached(&evidence->nodes[node].probe,
					  own->mark_timeline, own->mark_lsn)
		       ? VOUCH_R_NONE
		       : VOUCH_R_INTERSECT_AMNESIA;
}

/* A node that has lost only WAL starts with a new incarnation. With an old one,
 * its state directory was rolled back too, and may have lost a grant. */
/*@
  requires \valid_read(node) && node->probe.history_count <= VOUCH_HISTORY_MAX;
  assigns \nothing;
  ensures \result == 0 ==> !ShowsRollback(node);
*/
static int shows_rollback(const struct vouch_node *node)
{
	const char *incarnation = incarnation_of(node);
	const enum vouch_reason objection = record_objection(node);

	if ((!has_stop_record(node) &&
	     node->probe.condition != VOUCH_PRESENT) ||
	    incarnation[0] == '\0' || objection == VOUCH_R_NONE)
		return 0;
	return objection != VOUCH_R_INTERSECT_SET_BACK ||
	       vouch__name_equal(node->noted.incarnation, incarnation) ||
	       vouch__name_equal(node->noted.before, incarnation);
}

/* A new incarnation would hide a rollback. A node that has seen a primary since
 * its boot, or that a primary has admitted, has had every grant again. */
/*@
  requires \valid_read(evidence) && Form(evidence);
  requires node < evidence->node_count;
  assigns \nothing;
  ensures \result != 0 ==> KeepsFormer(evidence, node);
*/
static int keeps_former(const struct vouch_evidence *evidence, uint8_t node)
{
	const struct vouch_node *of = &evidence->nodes[node];
	const struct vouch_noted *own = &evidence->former[node].own;
	const struct vouch_noted *seen = &evidence->former[node].seen;

	return evidence->witnesses.nodes[node].uninterrupted == VOUCH_YES ||
	       of->probe.incarnation[0] == '\0' ||
	       (own->lsn == 0 && !VOUCH_IS_DAMAGED(*own)) ||
	       vouch__is_admitted(evidence, node, of->probe.incarnation) ||
	       (!VOUCH_IS_DAMAGED(of->noted) &&
		is_not_after(seen->timeline, seen->lsn, own->timeline,
			     own->lsn));
}

/* A server that still reads its WAL reports less than it has. A candidate that
 * was suspended must not give its peer that benefit of the doubt (rule 855). */
/*@
  requires \valid_read(evidence) && Form(evidence);
  requires node < evidence->node_count;
  assigns \nothing;
  ensures \result != 0 ==> JournalKept(evidence, node);
*/
static int keeps_journal(const struct vouch_evidence *evidence, uint8_t node)
{
	const struct vouch_node *of = &evidence->nodes[node];
	const int is_final = of->probe.log_exhausted == VOUCH_YES ||
			     of->probe.condition == VOUCH_ABSENT ||
			     evidence->resume.suspended == VOUCH_YES;

	return evidence->witnesses.nodes[node].journal == VOUCH_YES &&
	       keeps_former(evidence, node) &&
	       !(is_final && shows_rollback(of));
}

/* A primary that was rolled back and started manually seals less WAL than it
 * once had. A verification in a later epoch shows an interruption, and says
 * nothing about the seal (SEAL_BEFORE_RESTART in the model). */
int vouch__seal_is_contradicted(const struct vouch_evidence *evidence)
{
	const struct vouch_seal *seal = &evidence->seal;
	const struct vouch_noted *record;

	if (seal->node >= VOUCH_NODES_MAX)
		return 0;
	if (evidence->witnesses.nodes[seal->node].primary_epoch > seal->epoch)
		return 1;
	if (evidence->witnesses.nodes[seal->node].uninterrupted == VOUCH_YES)
		return 0;
	record = &evidence->nodes[seal->node].noted;
	if (record->condition != VOUCH_PRESENT)
		return record->condition != VOUCH_ABSENT;
	return record->timeline == seal->timeline &&
	       record->lsn > evidence->tail.end_lsn &&
	       vouch__name_equal(record->incarnation, seal->incarnation);
}

/* --- rollbacks that no record shows --------------------------------------- */

/*@
  requires \valid_read(evidence) && node < VOUCH_NODES_MAX;
  assigns \nothing;
  ensures \result != 0 <==> Uninterrupted(evidence, node);
*/
static int is_uninterrupted(const struct vouch_evidence *evidence, uint8_t node)
{
	return evidence->nodes[node].online == VOUCH_YES &&
	       evidence->witnesses.nodes[node].uninterrupted == VOUCH_YES;
}

/* Two promotions can begin the same timeline, so the epoch identifies the WAL.
 * The holder of a later epoch had every earlier commit. */
/*@
  requires \valid_read(evidence) && Form(evidence);
  assigns \nothing;
  ensures \result != 0 ==> CandidateHas(evidence, epoch, lsn);
*/
static int candidate_has(const struct vouch_evidence *evidence, uint64_t epoch,
			 uint64_t lsn)
{
	const struct vouch_probe *own =
		&evidence->nodes[evidence->request.candidate].probe;

	if (epoch == 0 || lsn == 0)
		return 0;
	return epoch < own->epoch ||
	       (epoch == own->epoch &&
		vouch__position_is_reached(own, own->epoch_timeline, lsn));
}

/* Rule 550 compares the candidate with each running server. A member that has
 * lost its records or its data has used up a part of the budget. */
/*@
  requires \valid_read(evidence) && Form(evidence);
  requires node < evidence->node_count;
  assigns \nothing;
  ensures \result != 0 ==> Accounted(evidence, node);
*/
static int is_accounted_for(const struct vouch_evidence *evidence, uint8_t node)
{
	const struct vouch_node *of = &evidence->nodes[node];
	const uint8_t self = evidence->request.candidate;

	if (of->probe.condition == VOUCH_PRESENT &&
	    of->probe.in_recovery == VOUCH_YES &&
	    of->probe.log_exhausted == VOUCH_YES)
		return 1;
	return of->online == VOUCH_YES &&
	       (evidence->witnesses.nodes[node].journal == VOUCH_NO ||
		evidence->witnesses.nodes[node].needs_rejoin == VOUCH_YES ||
		(has_stop_record(of) && vouch__is_said_stopped(of) &&
		 of->stopped.timeline <= evidence->nodes[self].probe.timeline &&
		 candidate_has(evidence, of->stopped.epoch,
			       of->stopped.end_lsn)));
}

/* A member with a server or a stop record must report its interruption. One
 * with neither may have been reinstalled, and then reports nothing. */
/*@
  requires \valid_read(evidence) && node < VOUCH_NODES_MAX;
  assigns \nothing;
  ensures \result != 0 ==> Interrupted(evidence, node);
*/
static int is_interrupted(const struct vouch_evidence *evidence, uint8_t node)
{
	const struct vouch_node *of = &evidence->nodes[node];
	const enum vouch_answer reported =
		evidence->witnesses.nodes[node].uninterrupted;

	return reported == VOUCH_NO ||
	       (reported != VOUCH_YES &&
		(of->online == VOUCH_NO ||
		 (of->probe.condition == VOUCH_ABSENT &&
		  of->stopped.condition == VOUCH_ABSENT)));
}

/* Returns the newest grant that took place, or the number of grants. */
/*@
  requires \valid_read(evidence) && Form(evidence);
  assigns \nothing;
  ensures \result == evidence->grant_count || LastPromotion(evidence, \result);
*/
static uint32_t last_promotion(const struct vouch_evidence *evidence)
{
	const uint32_t count = evidence->grant_count;
	uint32_t last = count;

	/*@
	  loop invariant 0 <= i <= count && 0 <= last <= count;
	  loop invariant last < count ==> Happened(&evidence->grants[last]);
	  loop invariant \forall integer h; 0 <= h < i &&
	    Happened(&evidence->grants[h]) ==> last < count &&
	    evidence->grants[h].epoch <= evidence->grants[last].epoch;
	  loop assigns i, last;
	  loop variant count - i;
	*/
	for (uint32_t i = 0; i < count; i++) {
		if (vouch__grant_happened(&evidence->grants[i]) &&
		    (last == count ||
		     evidence->grants[i].epoch > evidence->grants[last].epoch))
			last = i;
	}
	return last;
}

/*@
  requires \valid_read(evidence) && Form(evidence);
  assigns \nothing;
  ensures \result != 0 ==> OthersOnline(evidence, node);
*/
static int are_others_online(const struct vouch_evidence *evidence,
			     uint8_t node)
{
	/*@
	  loop invariant 0 <= i <= evidence->node_count;
	  loop invariant \forall integer j; 0 <= j < i && j != node &&
	    j < evidence->witnesses.count ==> evidence->nodes[j].online ==
	  VOUCH_YES; loop assigns i; loop variant evidence->node_count - i;
	*/
	for (uint8_t i = 0; i < evidence->node_count; i++) {
		if (i != node && i < evidence->witnesses.count &&
		    evidence->nodes[i].online != VOUCH_YES)
			return 0;
	}
	return 1;
}

/* A VM that is reverted to the moment of its claim finds no promotion, and
 * declares the grant void. Every journal then has that wrong outcome
 * (regression reverted-claimant-declares-void). If that node is offline, the
 * standby with its commits must not be offline too. */
/*@
  requires \valid_read(evidence) && Form(evidence);
  assigns \nothing;
  ensures \result == 0 ==> VoidsAreVerified(evidence, epoch);
*/
static int may_be_falsely_void(const struct vouch_evidence *evidence,
			       uint64_t epoch)
{
	/*@
	  loop invariant 0 <= i <= evidence->grant_count;
	  loop invariant \forall integer g; 0 <= g < i ==>
	    !DoubtfulVoid(evidence, g, epoch);
	  loop assigns i;
	  loop variant evidence->grant_count - i;
	*/
	for (uint32_t i = 0; i < evidence->grant_count; i++) {
		const struct vouch_grant *grant = &evidence->grants[i];

		if (grant->outcome == VOUCH_GRANT_VOID &&
		    grant->epoch > epoch &&
		    !is_uninterrupted(evidence, grant->holder) &&
		    (evidence->nodes[grant->holder].online != VOUCH_NO ||
		     !are_others_online(evidence, grant->holder)))
			return 1;
	}
	return 0;
}

/* Whether no rollback of a node can hide anything within the fault budget. */
struct verification {
	int of_wal, of_journal;
};

/* A commit is on k + 1 members, and the budget is k. So one copy is left if
 * every member responds. A restart of all nodes is the first exception to the
 * budget, unless a stop record shows more WAL, or the last primary lacks its
 * timeline (regressions reverted-beside-*). Without a cluster manager, nothing
 * shows an interruption. Evidence that states no claim leads to no grant. */
/* clang-format off */
/*@
  requires \valid_read(evidence) && Form(evidence);
  assigns \nothing;
  ensures \result.of_wal != 0 ==>
    AllAccounted(evidence) || WalExcepted(evidence);
  ensures \result.of_journal != 0 ==> AllPublish(evidence) || Excepted(evidence);
*/
/* clang-format on */
static struct verification of_all(const struct vouch_evidence *evidence,
				  int is_reverted)
{
	struct verification all = { 1, 1 };
	int is_restart = 1, is_stopped_ahead = 0;

	/* clang-format off */
	/*@
	  loop invariant 0 <= i <= evidence->node_count;
	  loop invariant all.of_wal != 0 ==>
	    \forall integer j; 0 <= j < i ==> Accounted(evidence, j);
	  loop invariant all.of_journal != 0 ==>
	    \forall integer j; 0 <= j < i ==> Publishes(evidence, j);
	  loop invariant is_restart != 0 ==>
	    \forall integer j; 0 <= j < i ==> Interrupted(evidence, j);
	  loop invariant is_stopped_ahead == 0 ==>
	    \forall integer j; 0 <= j < i ==> !StoppedAhead(evidence, j);
	  loop assigns i, all, is_restart, is_stopped_ahead;
	  loop variant evidence->node_count - i;
	*/
	/* clang-format on */
	for (uint8_t i = 0; i < evidence->node_count; i++) {
		const struct vouch_node *of = &evidence->nodes[i];

		if (!is_accounted_for(evidence, i)) {
			all.of_wal = 0;
			if (of->online != VOUCH_NO &&
			    of->stopped.condition != VOUCH_ABSENT)
				is_stopped_ahead = 1;
		}
		if (of->online != VOUCH_YES ||
		    (evidence->witnesses.nodes[i].journal == VOUCH_UNKNOWN &&
		     evidence->witnesses.nodes[i].needs_rejoin != VOUCH_YES))
			all.of_journal = 0;
		if (!is_interrupted(evidence, i))
			is_restart = 0;
	}
	if (evidence->manager == VOUCH_MANAGER_NONE ||
	    evidence->claim.kind == VOUCH_KIND_UNSTATED)
		return (struct verification){ 1, 1 };
	return (struct verification){
		all.of_wal || (is_restart && !is_stopped_ahead && !is_reverted),
		all.of_journal || is_restart
	};
}

/*@
  requires \valid_read(evidence) && Form(evidence);
  requires node < evidence->node_count;
  assigns \nothing;
  ensures \result.of_wal != 0 ==> WalVerified(evidence, node);
  ensures \result.of_journal != 0 ==> JournalVerified(evidence, node);
*/
static struct verification of_node(const struct vouch_evidence *evidence,
				   uint8_t node)
{
	const struct vouch_node_witness *seen =
		&evidence->witnesses.nodes[node];
	const uint32_t last = last_promotion(evidence);
	struct verification it = { 0, 0 }, all;
	int is_reverted = 0;

	if (last < evidence->grant_count) {
		const struct vouch_grant *grant = &evidence->grants[last];
		const struct vouch_probe *of =
			&evidence->nodes[grant->holder].probe;

		is_reverted = of->log_exhausted == VOUCH_YES &&
			      of->epoch < grant->epoch &&
			      of->timeline == of->epoch_timeline;
		/* With k = 0, the budget is empty. */
		if (grant->contract.k == 0)
			return (struct verification){ 1, 1 };
		/* The second exception: a primary whose node has kept running
		 * has a successor only after a false fencing. */
		it.of_journal = (is_uninterrupted(evidence, node) ||
				 is_uninterrupted(evidence, grant->holder)) &&
				!may_be_falsely_void(evidence, grant->epoch);
	}
	if (evidence->claim.kind == VOUCH_KIND_ACCEPTED_LOSS ||
	    evidence->claim.kind == VOUCH_KIND_RESTORE)
		it.of_journal = 1;
	/* A reverted standby sees the primary before it has the lost commits
	 * again (regression reverted-standby-sees-the-primary). */
	it.of_wal = is_uninterrupted(evidence, node) &&
		    ((seen->primary_epoch == 0 && seen->primary_lsn == 0) ||
		     candidate_has(evidence, seen->primary_epoch,
				   seen->primary_lsn));
	if (it.of_wal && it.of_journal)
		return it;
	all = of_all(evidence, is_reverted);
	return (struct verification){ it.of_wal || all.of_wal,
				      it.of_journal || all.of_journal };
}

/* --- the judgement -------------------------------------------------------- */

struct vouch_integrity vouch__node_judge(const struct vouch_evidence *evidence,
					 uint8_t node)
{
	const struct verification verified = of_node(evidence, node);
	struct vouch_integrity result = { VOUCH_NO, VOUCH_NO, VOUCH_R_NONE };

	result.why = mark_objection(evidence, node);
	if (result.why == VOUCH_R_NONE)
		result.why = record_objection(&evidence->nodes[node]);
	if (result.why == VOUCH_R_NONE && verified.of_wal) {
		result.wal = VOUCH_YES;
	} else if (result.why == VOUCH_R_NONE) {
		result.wal = VOUCH_UNKNOWN;
		result.why = VOUCH_R_UNVERIFIED;
	}
	if (keeps_journal(evidence, node))
		result.journal =
			verified.of_journal ? VOUCH_YES : VOUCH_UNKNOWN;
	else if (evidence->witnesses.nodes[node].journal == VOUCH_UNKNOWN)
		result.journal = VOUCH_UNKNOWN;
	return result;
}

int vouch__wal_is_intact(const struct vouch_evidence *evidence, uint8_t node)
{
	return vouch__node_judge(evidence, node).wal == VOUCH_YES;
}

int vouch__journal_is_intact(const struct vouch_evidence *evidence,
			     uint8_t node)
{
	return vouch__node_judge(evidence, node).journal == VOUCH_YES;
}
