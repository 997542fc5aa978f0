/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* The contract of the static function of members.c. */
#ifndef VOUCH_KERNEL_CONTRACTS_MEMBERS_H
#define VOUCH_KERNEL_CONTRACTS_MEMBERS_H

#include "kernel/proof/proof_members.h"

/*@
  OF_EVIDENCE(evidence);
  ensures \result != 0 <==> EndedAs(evidence, epoch, outcome);
*/
static int has_ended_as(const struct vouch_evidence *evidence, uint64_t epoch,
			enum vouch_grant_outcome outcome);

#endif
