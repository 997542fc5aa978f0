/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The second implementation of the rules of a promotion. */
#ifndef VOUCH_SIMULATOR_PROVABLE_H
#define VOUCH_SIMULATOR_PROVABLE_H

#include "kernel/facts/evidence.h"

/* Returns true if well-formed evidence meets rules 150 to 715. Otherwise
 * `missing` is the number of the step in provable.c that failed. */
int provable(const struct vouch_evidence *evidence, uint16_t *missing);
/* Returns true if the evidence has what a live contract change needs. */
int amendable(const struct vouch_evidence *evidence);

struct vouch_claim_standing;
/* Returns true if that is what the rules may see of a record as it was read. */
int standing_is_right(const struct vouch_evidence *evidence, uint32_t place,
		      const struct vouch_claim_standing *standing);

#endif
