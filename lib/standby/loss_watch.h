/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* Gathers the times that bound a loss (explain/loss_bound.h). Neither the
 * monitor nor a promotion waits for any of it. */
#ifndef VOUCH_STANDBY_LOSS_WATCH_H
#define VOUCH_STANDBY_LOSS_WATCH_H

#include "explain/loss_bound.h"
#include "records/context.h"

/* Notes how far the primary is, and what the members' clocks show. Returns 0
 * where no primary answered. */
int vouch__primary_sight(struct vouch_context *context,
			 struct vouch_deadline deadline);
/* Notes the time, if that evidence is the first to prove that the last primary
 * writes no more. */
void vouch__primary_end_note(struct vouch_context *context,
			     const struct vouch_evidence *evidence);
/* Adds the bound to a case, from evidence that was collected just now. */
void vouch__loss_measure(struct vouch_context *context,
			 const struct vouch_evidence *evidence,
			 const struct vouch_verdict *verdict,
			 struct vouch_loss *loss);

#endif
