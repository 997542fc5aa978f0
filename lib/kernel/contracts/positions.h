/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * What the members' records of each other's WAL positions show (P6-S1). Rules
 * 700 and 855 use these functions. So does the collector, because the evidence
 * has only one such record for each node.
 */
#ifndef VOUCH_KERNEL_CONTRACTS_POSITIONS_H
#define VOUCH_KERNEL_CONTRACTS_POSITIONS_H

#include "kernel/contracts/stop_record.h"

/* The record exists, but its content is unknown. */
#define VOUCH_IS_DAMAGED(record)                                               \
	((record).condition != VOUCH_ABSENT &&                                 \
	 (record).condition != VOUCH_PRESENT)

/* clang-format off */
/*@
  // The block has only definitions. It keeps them out of unrelated goals.
  axiomatic Positions {
    predicate Damaged{L}(struct vouch_noted *r) =
      r->condition != VOUCH_ABSENT && r->condition != VOUCH_PRESENT;

    predicate Exceeds{L}(struct vouch_noted *a, struct vouch_noted *b) =
      a->timeline > b->timeline ||
      (a->timeline == b->timeline && a->lsn > b->lsn);

    // The record does not object to the server's response.
    predicate Satisfies{L}(struct vouch_probe *p, struct vouch_noted *r) =
      r->condition == VOUCH_ABSENT ||
      (r->condition == VOUCH_PRESENT &&
       (!Equal(&r->incarnation[0], &p->incarnation[0]) ||
        Reached(p, r->timeline, r->lsn)) &&
       !LaterLife(r, &p->incarnation[0], p->timeline, End(p)));

    predicate NamesIncarnation{L}(struct vouch_node *n) =
      n->probe.condition == VOUCH_PRESENT && n->probe.incarnation[0] != 0;

    predicate NamesStopped{L}(struct vouch_node *n) =
      n->probe.condition == VOUCH_ABSENT &&
      n->stopped.condition == VOUCH_PRESENT && n->stopped.incarnation[0] != 0;

    predicate RecordNames{L}(struct vouch_noted *r, char *incarnation) =
      Equal(&r->incarnation[0], incarnation) ||
      Equal(&r->before[0], incarnation);

    // The record shows a rollback, or some content of it could.
    predicate MayBeRolledBack{L}(struct vouch_node *n) =
      (NamesIncarnation(n) &&
       (Damaged(&n->noted) ||
        (!KeptNoted(n) && RecordNames(&n->noted, &n->probe.incarnation[0])))) ||
      (NamesStopped(n) &&
       (Damaged(&n->noted) ||
        (!EndsAsNoted(n) &&
         RecordNames(&n->noted, &n->stopped.incarnation[0]))));
  }
*/
/* clang-format on */

/* Compares the timelines first. */
/*@
  requires \valid_read(a) && \valid_read(b);
  assigns \nothing;
  ensures \result != 0 <==> Exceeds(a, b);
*/
int vouch__position_exceeds(const struct vouch_noted *a,
			    const struct vouch_noted *b);

enum vouch_objection {
	VOUCH_OBJECTION_NO_RECORD = 0,
	VOUCH_OBJECTION_EARLIER_INCARNATION,
	VOUCH_OBJECTION_REACHED,
	VOUCH_OBJECTION_LOST_WAL, /* this and the next one can veto */
	VOUCH_OBJECTION_DAMAGED,
};

/*@
  requires \valid_read(record) && \valid_read(probe);
  requires probe->history_count <= VOUCH_HISTORY_MAX;
  assigns \nothing;
  ensures \result <= VOUCH_OBJECTION_DAMAGED;
  ensures \result == VOUCH_OBJECTION_DAMAGED <==> Damaged(record);
  ensures \result < VOUCH_OBJECTION_LOST_WAL ==> Satisfies(probe, record);
*/
enum vouch_objection vouch__objection(const struct vouch_noted *record,
				      const struct vouch_probe *probe);

/* Returns true if `record` replaces `other` in the evidence. No readable record
 * hides a damaged one. */
/*@
  requires \valid_read(record) && \valid_read(other) && \valid_read(probe);
  requires probe->history_count <= VOUCH_HISTORY_MAX;
  assigns \nothing;
  ensures \result == 0 && Damaged(record) ==> Damaged(other);
  ensures \result != 0 && Damaged(other) ==> Damaged(record);
*/
int vouch__record_prevails(const struct vouch_noted *record,
			   const struct vouch_noted *other,
			   const struct vouch_probe *probe);

/* Only a monitor replaces a periodic publication. So its position may be of an
 * incarnation that the member has left or overtaken since. */
/*@
  requires \valid_read(record) && \valid_read(probe);
  assigns \nothing;
  ensures \result != 0 ==> record->condition == VOUCH_PRESENT &&
    !Equal(&record->incarnation[0], &probe->incarnation[0]);
*/
int vouch__publication_is_outdated(const struct vouch_noted *record,
				   const struct vouch_probe *probe);

/* A node that has lost only WAL starts with a new incarnation. With an old one,
 * its state directory was rolled back too, and may have lost a grant. */
/*@
  requires \valid_read(node) && node->probe.history_count <= VOUCH_HISTORY_MAX;
  assigns \nothing;
  ensures \result == 0 ==> !MayBeRolledBack(node);
  ensures \result != 0 ==> (NamesIncarnation(node) || NamesStopped(node)) &&
    node->noted.condition != VOUCH_ABSENT;
*/
int vouch__may_be_rolled_back(const struct vouch_node *node);

/* The same for a node with a new incarnation. `own` is the highest position of
 * its former incarnations according to its own records, and `seen` according to
 * the other members. `own` is zero if the node has no such record. */
/*@
  requires \valid_read(evidence) && \valid_read(own) && \valid_read(seen);
  requires evidence->admission_count <= VOUCH_ADMISSIONS_MAX;
  requires node < VOUCH_NODES_MAX;
  assigns \nothing;
  ensures \let n = &evidence->nodes[node];
    \result == 0 ==>
      evidence->witnesses.nodes[node].uninterrupted == VOUCH_YES ||
      n->probe.incarnation[0] == 0 ||
      Admitted(evidence, node, &n->probe.incarnation[0]) ||
      (own->lsn == 0 && !Damaged(own)) ||
      (!Damaged(&n->noted) && !Exceeds(seen, own));
*/
int vouch__may_have_older_journal(const struct vouch_evidence *evidence,
				  uint8_t node, const struct vouch_noted *own,
				  const struct vouch_noted *seen);

#endif
