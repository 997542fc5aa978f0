/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* The contracts of the static functions of receipt.c. */
#ifndef VOUCH_KERNEL_CONTRACTS_RECEIPT_H
#define VOUCH_KERNEL_CONTRACTS_RECEIPT_H

#include "kernel/proof/proof_receipt.h"

/*@
  requires \valid_read(evidence) && Complete(evidence);
  assigns \nothing;
  ensures \result != 0 <==> EndedAs(evidence, epoch, outcome);
*/
static int has_ended_as(const struct vouch_evidence *evidence, uint64_t epoch,
			enum vouch_grant_outcome outcome);

/*@
  OF_GRANT(evidence, grant);
  ensures \result != 0 ==> KeepsContract(evidence, grant);
*/
static int keeps_contract(const struct vouch_evidence *evidence, uint32_t grant);

/*@
  OF_GRANT(evidence, grant);
  ensures \result != 0 ==> Foreseeable(evidence, grant, node);
*/
static int is_foreseeable(const struct vouch_evidence *evidence, uint32_t grant,
			  uint8_t node);

#endif
