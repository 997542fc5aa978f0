/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* The contracts of the static functions of history.c. */
#ifndef VOUCH_KERNEL_CONTRACTS_HISTORY_H
#define VOUCH_KERNEL_CONTRACTS_HISTORY_H

#include "kernel/proof/proof_history.h"

#define READS_HISTORY(e)                                                       \
	requires \valid_read(e) && Complete(e) && HistoryForm(e);              \
	assigns \nothing

/*@
  requires \valid_read(evidence);
  assigns \nothing;
  ensures \result.holds != 0 ==> HistoryForm(evidence);
*/
static struct vouch_judgement form(const struct vouch_evidence *evidence);

/*@
  requires \valid_read(evidence);
  assigns \nothing;
  ensures \result != 0 <==> Replaced(evidence, id, from);
*/
static int is_replaced(const struct vouch_evidence *evidence, uint64_t id,
		       uint32_t from);

/*@
  requires r < evidence->history.record_count;
  READS_HISTORY(evidence);
  ensures \result != 0 <==> OnBranch(evidence, r);
*/
static int is_on_branch(const struct vouch_evidence *evidence, uint32_t r);

/*@
  requires r < evidence->history.record_count;
  READS_HISTORY(evidence);
  ensures \result != 0 ==> Outvoted(evidence, r);
*/
static int is_outvoted(const struct vouch_evidence *evidence, uint32_t r);

/*@
  requires r < evidence->history.record_count;
  READS_HISTORY(evidence);
  ensures \result != 0 ==> Settled(evidence, r);
*/
static int is_settled(const struct vouch_evidence *evidence, uint32_t r);

/*@
  READS_HISTORY(evidence);
  ensures \result.holds != 0 ==> NoneUnknown(evidence);
*/
static struct vouch_judgement known(const struct vouch_evidence *evidence);

/*@
  READS_HISTORY(evidence);
  ensures \result.holds != 0 ==> Sifted(evidence);
*/
static struct vouch_judgement sifted(const struct vouch_evidence *evidence);

/*@
  READS_HISTORY(evidence);
  ensures \result.holds != 0 ==> WalInPresent(evidence);
*/
static struct vouch_judgement reached(const struct vouch_evidence *evidence);

/*@
  READS_HISTORY(evidence);
  ensures \result.holds != 0 ==>
    evidence->history.adoption.writable == VOUCH_YES;
*/
static struct vouch_judgement primary(const struct vouch_evidence *evidence);

/*@
  READS_HISTORY(evidence);
  ensures \result.holds != 0 ==> NoOtherPrimary(evidence);
*/
static struct vouch_judgement alone(const struct vouch_evidence *evidence);

/*@
  requires g < evidence->grant_count;
  READS_HISTORY(evidence);
  ensures \result != 0 ==> Interrupted(evidence, g);
*/
static int is_interrupted(const struct vouch_evidence *evidence, uint32_t g);

/*@
  READS_HISTORY(evidence);
  ensures \result.holds != 0 ==> NeverGranted(evidence);
*/
static struct vouch_judgement first(const struct vouch_evidence *evidence);

/*@
  requires \valid_read(evidence);
  assigns \nothing;
  ensures \result.holds != 0 ==> AdoptsInQuorum(evidence);
*/
static struct vouch_judgement quorate(const struct vouch_evidence *evidence);

#endif
