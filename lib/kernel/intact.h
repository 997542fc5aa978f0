/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * The one judgement of whether a node still has all that it has confirmed
 * (P6-S1). The routes, the sites and the majority use only its result.
 */
#ifndef VOUCH_KERNEL_INTACT_H
#define VOUCH_KERNEL_INTACT_H

#include "kernel/parts.h"

/* VOUCH_NO: something was lost. VOUCH_UNKNOWN: a loss cannot be ruled out. */
struct vouch_integrity {
	enum vouch_answer wal;
	enum vouch_answer journal;
	enum vouch_reason why; /* the WAL is not known to be intact */
};

/* The result is about the data directory that has responded, or whose server
 * was stopped. The caller checks that it is the incarnation that it needs. */
/*@
  requires \valid_read(evidence) && Form(evidence);
  requires node < evidence->node_count;
  assigns \nothing;
  ensures \result.wal == VOUCH_YES ==> WalIntact(evidence, node);
  ensures \result.journal == VOUCH_YES ==> JournalIntact(evidence, node);
  ensures \result.wal != VOUCH_YES ==>
    \result.why == VOUCH_R_HOLDER_NO_RECORD ||
    \result.why == VOUCH_R_INTERSECT_AMNESIA ||
    \result.why == VOUCH_R_INTERSECT_SET_BACK ||
    \result.why == VOUCH_R_INTERSECT_NOTE_UNREAD ||
    \result.why == VOUCH_R_UNVERIFIED;
*/
struct vouch_integrity vouch__node_judge(const struct vouch_evidence *evidence,
					 uint8_t node);

/*@
  requires \valid_read(evidence) && Form(evidence);
  requires node < evidence->node_count;
  assigns \nothing;
  ensures \result != 0 ==> WalIntact(evidence, node);
*/
int vouch__wal_is_intact(const struct vouch_evidence *evidence, uint8_t node);

/*@
  requires \valid_read(evidence) && Form(evidence);
  requires node < evidence->node_count;
  assigns \nothing;
  ensures \result != 0 ==> JournalIntact(evidence, node);
*/
int vouch__journal_is_intact(const struct vouch_evidence *evidence,
			     uint8_t node);

/* Returns true if a member's record shows more WAL of the sealing node than the
 * seal names. */
/*@
  requires \valid_read(evidence);
  assigns \nothing;
  ensures \result != 0 ==> evidence->seal.node < VOUCH_NODES_MAX;
  ensures \result == 0 ==> SealIntact(evidence);
*/
int vouch__seal_is_contradicted(const struct vouch_evidence *evidence);

#endif
