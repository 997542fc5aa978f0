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
		return vouch__name_equal(record->before, probe->incarnation) ||
				       record->timeline > probe->timeline ||
				       (record->timeline == probe->timeline &&
					record->lsn > vouch__probe_end(probe))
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
