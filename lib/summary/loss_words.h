/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* The sentences about a loss (P6-S1). Times are shown in this machine's zone.
 * An upper bound is rounded up, and a lower one down. */
#ifndef VOUCH_SUMMARY_LOSS_WORDS_H
#define VOUCH_SUMMARY_LOSS_WORDS_H

#include "summary/summary.h"

/* Adds the bound, or that there is none: three sentences at most. */
void vouch__loss_bound_tell(const struct vouch_loss *loss,
			    struct vouch_summary *summary);
/* Writes the offer's sentences and command from offer->loss, with the bound if
 * offer->is_measured. */
void vouch__loss_offer_tell(struct vouch_loss_offer *offer);
/* All that is on record of a signed one. */
void vouch__loss_signed_tell(const struct vouch_loss *loss,
			     struct vouch_summary *summary);
/* The same for one line of a history. */
void vouch__loss_details(const struct vouch_loss *loss, char *text,
			 size_t size);

#endif
