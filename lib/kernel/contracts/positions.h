/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * The evidence has only one of the members' records of each node's WAL position
 * (P6-S1). The collector uses these functions to keep the strongest objection.
 */
#ifndef VOUCH_KERNEL_CONTRACTS_POSITIONS_H
#define VOUCH_KERNEL_CONTRACTS_POSITIONS_H

#include "kernel/rules.h"

/* The record exists, but its content is unknown. */
#define VOUCH_IS_DAMAGED(record)                                               \
	((record).condition != VOUCH_ABSENT &&                                 \
	 (record).condition != VOUCH_PRESENT)

/* clang-format off */
/*@
  // The block has only definitions. It keeps them out of unrelated goals.
  axiomatic Positions {
    predicate IsDamaged{L}(struct vouch_noted *r) =
      r->condition != VOUCH_ABSENT && r->condition != VOUCH_PRESENT;

    predicate Exceeds{L}(struct vouch_noted *a, struct vouch_noted *b) =
      a->timeline > b->timeline ||
      (a->timeline == b->timeline && a->lsn > b->lsn);

    // The record does not object to the server's response.
    predicate Accepts{L}(struct vouch_probe *p, struct vouch_noted *r) =
      r->condition == VOUCH_ABSENT ||
      (r->condition == VOUCH_PRESENT &&
       ((Equal(&r->incarnation[0], &p->incarnation[0]) &&
         Reached(p, r->timeline, r->lsn)) ||
        (!Equal(&r->incarnation[0], &p->incarnation[0]) &&
         !Equal(&r->before[0], &p->incarnation[0]) &&
         (r->timeline < p->timeline ||
          (r->timeline == p->timeline && r->lsn <= End(p))))));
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
  ensures \result == VOUCH_OBJECTION_DAMAGED <==> IsDamaged(record);
  ensures \result < VOUCH_OBJECTION_LOST_WAL ==> Accepts(probe, record);
*/
enum vouch_objection vouch__objection(const struct vouch_noted *record,
				      const struct vouch_probe *probe);

/* Returns true if `record` replaces `other` in the evidence. No readable record
 * hides a damaged one. */
/*@
  requires \valid_read(record) && \valid_read(other) && \valid_read(probe);
  requires probe->history_count <= VOUCH_HISTORY_MAX;
  assigns \nothing;
  ensures \result == 0 && IsDamaged(record) ==> IsDamaged(other);
  ensures \result != 0 && IsDamaged(other) ==> IsDamaged(record);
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

#endif
