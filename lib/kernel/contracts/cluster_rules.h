/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * Rules 100 to 600: what one cluster can show of one history. Each function
 * begins a new verdict, and returns true if its rules hold. None permits.
 */
#ifndef VOUCH_KERNEL_CONTRACTS_CLUSTER_RULES_H
#define VOUCH_KERNEL_CONTRACTS_CLUSTER_RULES_H

#include "kernel/contracts/other_holders.h"
#include "kernel/contracts/wal_comparison.h"

/* Rule 100. */
/*@
  requires \valid_read(evidence) && \valid(verdict);
  requires \separated(evidence, verdict);
  assigns *verdict;
  ensures \result != 0 ==> Complete(evidence);
*/
int vouch__form_holds(const struct vouch_evidence *evidence,
		      struct vouch_verdict *verdict);

/* Rules 100, and 200 to 250. */
/*@
  requires \valid_read(evidence) && \valid(verdict);
  requires \separated(evidence, verdict);
  assigns *verdict;
  ensures \result != 0 ==> Complete(evidence) && OneView(evidence);
*/
int vouch__view_holds(const struct vouch_evidence *evidence,
		      struct vouch_verdict *verdict);

/* Rules 100 to 370, but for the candidate's own server. */
/*@
  requires \valid_read(evidence) && \valid(verdict);
  requires \separated(evidence, verdict);
  assigns *verdict;
  ensures \result != 0 ==> Complete(evidence) && AskedFor(evidence) &&
    OneView(evidence) && Silence(evidence) && NoAttempt(evidence) &&
    OtherHoldersExcluded(evidence) && OthersQuiet(evidence);
*/
int vouch__exclusion_holds(const struct vouch_evidence *evidence,
			   struct vouch_verdict *verdict);

/* Rules 100 to 600. */
/*@
  requires \valid_read(evidence) && \valid(verdict);
  requires \separated(evidence, verdict);
  assigns *verdict;
  ensures \result != 0 ==> Permit(evidence);
  ensures \result != 0 ==> WalAgrees(evidence);
*/
int vouch__promotion_holds(const struct vouch_evidence *evidence,
			   struct vouch_verdict *verdict);

#endif
