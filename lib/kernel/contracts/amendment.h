/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* The contracts of the static functions of amendment.c. */
#ifndef VOUCH_KERNEL_CONTRACTS_AMENDMENT_H
#define VOUCH_KERNEL_CONTRACTS_AMENDMENT_H

#include "kernel/proof/proof_amendment.h"

#define READS_CONTRACT(c) \
	requires \valid_read(c) && c->member_count <= VOUCH_NODES_MAX

/*@
  requires \valid_read(evidence) && Bounds(evidence);
  assigns \nothing;
  ensures \result.holds != 0 ==> Amendable(evidence);
*/
static struct vouch_judgement amendable(const struct vouch_evidence *evidence);

/*@
  READS_CONTRACT(wide);
  READS_CONTRACT(contract);
  assigns \nothing;
  ensures \result != 0 ==> Covers(wide, contract);
*/
static int covers(const struct vouch_contract *wide,
		  const struct vouch_contract *contract);

/*@
  READS_CONTRACT(wide);
  READS_CONTRACT(before);
  READS_CONTRACT(after);
  assigns \nothing;
  ensures \result != 0 ==> CoversMixtures(wide, before, after);
*/
static int covers_mixtures(const struct vouch_contract *wide,
			   const struct vouch_contract *before,
			   const struct vouch_contract *after);

/*@
  requires \valid_read(evidence) && Complete(evidence);
  READS_CONTRACT(wide);
  assigns \nothing;
  ensures \result != 0 ==> CoversGrants(evidence, wide, evidence->grant_count);
  ensures \result != 0 ==> CoversRows(evidence, wide, evidence->contract_count);
*/
static int covers_records(const struct vouch_evidence *evidence,
			  const struct vouch_contract *wide);

/*@
  requires \valid_read(row);
  assigns \nothing;
  ensures \result != 0 <==> PendingRow(row);
*/
static int is_pending(const struct vouch_contract_row *row);

/*@
  requires \valid_read(evidence);
  requires 0 < evidence->contract_count <= VOUCH_CONTRACTS_MAX;
  assigns \nothing;
  ensures LastRow(evidence, \result);
*/
static uint32_t last_row(const struct vouch_evidence *evidence);

/*@
  requires \valid_read(evidence) && Complete(evidence);
  assigns \nothing;
  ensures \result.holds != 0 ==> Transitional(evidence);
*/
static struct vouch_judgement
transitional(const struct vouch_evidence *evidence);

/*@
  requires \valid_read(evidence) && Complete(evidence) && \valid_read(barrier);
  assigns \nothing;
  ensures \result.holds != 0 ==> KeepsBarrier(evidence, barrier);
  ensures \result.reason == VOUCH_R_NONE ==> \result.holds != 0;
*/
static struct vouch_judgement
barrier_kept(const struct vouch_evidence *evidence,
	     const struct vouch_contract_row *barrier);

#endif
