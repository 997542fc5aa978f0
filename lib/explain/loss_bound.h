/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * How much a standby may lack of what a lost primary acknowledged (P6-S1).
 * Pure: times are data. contrib/doc/data-loss.md gives the argument.
 *
 * The missing commits lie between two moments. The standby is complete until
 * the first, and the primary could write no more from the second on. Each doubt
 * moves the first one back or the second one on.
 */
#ifndef VOUCH_EXPLAIN_LOSS_BOUND_H
#define VOUCH_EXPLAIN_LOSS_BOUND_H

#include "common/operator_decisions.h"
#include "kernel/verdict.h"
#include "records/peers/observations.h"

/* What the evidence does not have. */
struct vouch_loss_times {
	uint8_t here; /* the node whose clock and sightings these are */
	uint64_t now_ms, origin_ms; /* after the evidence was collected */
	/* The newest commit that the candidate has replayed, by the clock of
	 * the primary that wrote it; 0: its server does not report it. */
	uint64_t committed_ms;
	struct vouch_sightings seen;
};

/* Fills in the case of the evidence's candidate, without a bound. Returns 0 and
 * zeros where there is none: the candidate is proven
 * to have every acknowledged commit. */
int vouch__loss_case(const struct vouch_evidence *evidence,
		     const struct vouch_verdict *verdict,
		     struct vouch_loss *loss);
/* Adds the bound to a case that was found in the same evidence. */
void vouch__loss_bound(const struct vouch_evidence *evidence,
		       const struct vouch_verdict *verdict,
		       const struct vouch_loss_times *times,
		       struct vouch_loss *loss);
/* Sets seen->ended where the verdict is the first to prove that the last
 * primary writes no more. Returns 1 if it did. */
int vouch__loss_end_note(const struct vouch_evidence *evidence,
			 const struct vouch_verdict *verdict, uint64_t now_ms,
			 struct vouch_sightings *seen);

#endif
