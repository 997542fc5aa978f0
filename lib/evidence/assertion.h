/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* Which grants an operator's assertion covers, in real and supposed evidence.
 */
#ifndef VOUCH_EVIDENCE_ASSERTION_H
#define VOUCH_EVIDENCE_ASSERTION_H

#include "common/base.h"
#include "kernel/proof/proof_members.h"
#include "kernel/scratch.h"

/* A node that was lost while it was being promoted again may hold several
 * epochs, and is down for each of them (P6-A1a). This repeats the last
 * assertion for those epochs. One that has no room permits nothing. */
static inline void vouch__assertion_extend(struct vouch_evidence *evidence)
{
	struct vouch_assertion copy =
		evidence->assertions[evidence->assertion_count - 1];

	for (uint32_t i = 0; i < evidence->grant_count; i++) {
		copy.epoch = evidence->grants[i].epoch;
		if (evidence->grants[i].holder == copy.node &&
		    vouch__may_be_last(evidence, i) &&
		    !vouch__is_asserted(evidence, copy.node, copy.epoch) &&
		    evidence->assertion_count < VOUCH_ASSERTIONS_MAX)
			evidence->assertions[evidence->assertion_count++] =
				copy;
	}
}

#endif
