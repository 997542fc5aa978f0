/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "kernel/contracts/positions.h"
#include "kernel/proof/proof_publications.h"

int vouch__position_exceeds(const struct vouch_noted *a,
			    const struct vouch_noted *b)
{
	return a->timeline != b->timeline ? a->timeline > b->timeline
					  : a->lsn > b->lsn;
}

enum vouch_objection vouch__objection(const struct vouch_noted *record,
				      const struct vouch_probe *probe)
{
	if (record->condition == VOUCH_ABSENT)
		return VOUCH_OBJECTION_NO_RECORD;
	if (record->condition != VOUCH_PRESENT)
		return VOUCH_OBJECTION_DAMAGED;
	if (!vouch__name_equal(record->incarnation, probe->incarnation))
		return vouch__noted_is_later(record, probe->incarnation,
					     probe->timeline,
					     vouch__probe_end(probe))
			       ? VOUCH_OBJECTION_LOST_WAL
			       : VOUCH_OBJECTION_EARLIER_INCARNATION;
	return vouch__position_is_reached(probe, record->timeline, record->lsn)
		       ? VOUCH_OBJECTION_REACHED
		       : VOUCH_OBJECTION_LOST_WAL;
}

int vouch__record_prevails(const struct vouch_noted *record,
			   const struct vouch_noted *other,
			   const struct vouch_probe *probe)
{
	const enum vouch_objection its = vouch__objection(record, probe);
	const enum vouch_objection others = vouch__objection(other, probe);

	return its != others ? its > others
			     : vouch__position_exceeds(record, other);
}

int vouch__publication_is_outdated(const struct vouch_noted *record,
				   const struct vouch_probe *probe)
{
	if (record->condition != VOUCH_PRESENT ||
	    vouch__name_equal(record->incarnation, probe->incarnation))
		return 0;
	return !vouch__name_equal(record->before, probe->incarnation) ||
	       probe->timeline > record->timeline ||
	       (probe->timeline == record->timeline &&
		probe->replayed_lsn > record->lsn);
}

int vouch__may_be_rolled_back(const struct vouch_node *node)
{
	const struct vouch_noted *record = &node->noted;
	const int is_stopped = node->probe.condition == VOUCH_ABSENT &&
			       node->stopped.condition == VOUCH_PRESENT;
	const char *incarnation = is_stopped ? node->stopped.incarnation
					     : node->probe.incarnation;

	if ((!is_stopped && node->probe.condition != VOUCH_PRESENT) ||
	    incarnation[0] == '\0' || record->condition == VOUCH_ABSENT)
		return 0;
	if (record->condition != VOUCH_PRESENT ||
	    record->incarnation[0] == '\0')
		return 1;
	return (vouch__name_equal(record->incarnation, incarnation) ||
		vouch__name_equal(record->before, incarnation)) &&
	       !(is_stopped ? vouch__ends_as_noted(node)
			    : vouch__keeps_noted(node));
}

/* A node that has seen a primary since its boot, or whose new incarnation a
 * primary has admitted, has had every grant again. */
int vouch__may_have_older_journal(const struct vouch_evidence *evidence,
				  uint8_t node, const struct vouch_noted *own,
				  const struct vouch_noted *seen)
{
	const struct vouch_node *of = &evidence->nodes[node];

	if (evidence->witnesses.nodes[node].uninterrupted == VOUCH_YES ||
	    of->probe.incarnation[0] == '\0' ||
	    vouch__is_admitted(evidence, node, of->probe.incarnation) ||
	    (own->lsn == 0 && !VOUCH_IS_DAMAGED(*own)))
		return 0;
	return VOUCH_IS_DAMAGED(of->noted) ||
	       vouch__position_exceeds(seen, own);
}

int vouch__needs_publications(const struct vouch_evidence *e)
{
	const uint8_t self = e->request.candidate;
	const uint64_t epoch = vouch__newest_epoch(e);
	const struct vouch_grant_view last = vouch__grant_of(e, epoch);
	int has_peer = 0;

	if (e->seal.unbroken == VOUCH_YES && e->seal.epoch >= epoch &&
	    e->seal.record_lsn == e->tail.record_lsn &&
	    e->seal.record_crc == e->tail.record_crc)
		return 0;
	if (e->witnesses.nodes[self].uninterrupted == VOUCH_YES &&
	    last.outcome == VOUCH_GRANT_DONE && last.holder == self)
		return 0;
	/*@
	  loop invariant 0 <= i <= e->node_count;
	  loop invariant has_peer == 0 ==> \forall integer j;
	    0 <= j < i && j != self ==> e->nodes[j].online != VOUCH_YES;
	  loop assigns i, has_peer;
	  loop variant e->node_count - i;
	*/
	for (uint32_t i = 0; i < e->node_count; i++) {
		if (e->nodes[i].probe.in_recovery == VOUCH_NO)
			return 0;
		if (i != self && e->nodes[i].online == VOUCH_YES)
			has_peer = 1;
	}
	return has_peer;
}

/* A primary that was rolled back and started again seals less WAL than it once
 * had. A rollback interrupts Pacemaker on that node. */
int vouch__seal_is_contradicted(const struct vouch_evidence *e)
{
	const struct vouch_seal *seal = &e->seal;
	const struct vouch_noted *record;

	if (seal->node >= VOUCH_NODES_MAX ||
	    e->witnesses.nodes[seal->node].uninterrupted == VOUCH_YES)
		return 0;
	record = &e->nodes[seal->node].noted;
	if (record->condition != VOUCH_PRESENT)
		return record->condition != VOUCH_ABSENT;
	return record->timeline == seal->timeline &&
	       record->lsn > e->tail.end_lsn &&
	       vouch__name_equal(record->incarnation, seal->incarnation);
}
