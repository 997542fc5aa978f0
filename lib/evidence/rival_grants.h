/* SPDX-License-Identifier: LGPL-2.1-or-later */
#ifndef VOUCH_EVIDENCE_RIVAL_GRANTS_H
#define VOUCH_EVIDENCE_RIVAL_GRANTS_H

#include "common/base.h"
#include "kernel/facts/evidence.h"

/* Finds two grants of one epoch with different holders. In such evidence, a
 * responding witness names the last promotion in its WAL, and not the one in
 * its journal. */
static inline int
vouch__rival_grants_find(const struct vouch_evidence *evidence,
			 const struct vouch_grant *rivals[2])
{
	VOUCH_EACH (one, evidence->grants, evidence->grant_count) {
		VOUCH_EACH (other, evidence->grants, evidence->grant_count) {
			if (one->epoch != other->epoch ||
			    one->holder == other->holder)
				continue;
			rivals[0] = one;
			rivals[1] = other;
			return 1;
		}
	}
	return 0;
}

#endif
