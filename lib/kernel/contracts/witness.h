/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* The contracts of the static functions of witness.c. */
#ifndef VOUCH_KERNEL_CONTRACTS_WITNESS_H
#define VOUCH_KERNEL_CONTRACTS_WITNESS_H

#include "kernel/proof/proof_witness.h"

/*@
  OF_MEMBER(evidence, node);
  ensures \result != 0 ==> New(evidence, node);
*/
static int is_new(const struct vouch_evidence *evidence, uint8_t node);

/*@
  OF_MEMBER(evidence, node);
  ensures \result != 0 ==> IsWitness(evidence, node);
*/
static int is_witness(const struct vouch_evidence *evidence, uint8_t node);

/*@
  OF_EVIDENCE(evidence);
  ensures \result <= evidence->node_count;
  ensures AtMostMissing(evidence, members, \result);
*/
static uint32_t missing_count(const struct vouch_evidence *evidence,
			      enum vouch_members members);

/*@
  OF_EVIDENCE(evidence);
  ensures \result != VOUCH_NO_NODE ==> AnyUninterrupted(evidence);
*/
static uint8_t first_uninterrupted(const struct vouch_evidence *evidence);

/*@
  OF_EVIDENCE(evidence);
  ensures \result == VOUCH_NO_NODE ==> EveryMemberOnline(evidence);
*/
static uint8_t first_offline(const struct vouch_evidence *evidence);

/*@
  OF_EVIDENCE(evidence);
  ensures \result < evidence->node_count;
*/
static uint8_t first_without_testimony(const struct vouch_evidence *evidence);

/*@
  OF_EVIDENCE(evidence);
  ensures \result <= VOUCH_NODES_MAX && AsksAtLeast(evidence, \result);
*/
static uint32_t least_k(const struct vouch_evidence *evidence);

/*@
  OF_EVIDENCE(evidence);
  ensures \result != 0 ==> EveryMember(evidence);
*/
static int has_every_member(const struct vouch_evidence *evidence);

/*@
  requires uninterrupted != VOUCH_NO_NODE ==> AnyUninterrupted(evidence);
  OF_EVIDENCE(evidence);
  ensures \result != 0 ==> Enough(evidence, members);
*/
static int has_enough(const struct vouch_evidence *evidence,
		      enum vouch_members members, uint8_t uninterrupted);

/*@
  OF_EVIDENCE(evidence);
  ensures \result != 0 ==> AnnouncersTestify(evidence);
*/
static int announcers_testify(const struct vouch_evidence *evidence);

/*@
  OF_EVIDENCE(evidence);
  ensures \result != 0 ==> Asynchronous(evidence);
*/
static int is_asynchronous(const struct vouch_evidence *evidence);

/*@
  OF_EVIDENCE(evidence);
  ensures \result != 0 ==> LastHolderStayed(evidence);
*/
static int has_last_holder(const struct vouch_evidence *evidence);

/*@
  OF_EVIDENCE(evidence);
  ensures \result == 0 ==> EarlierReleasesTestify(evidence);
*/
static int lacks_earlier_release(const struct vouch_evidence *evidence);

/*@
  requires uninterrupted != VOUCH_NO_NODE ==> AnyUninterrupted(evidence);
  OF_EVIDENCE(evidence);
  ensures \result != 0 ==> MeetsEveryMinority(evidence);
*/
static int meets_every_minority(const struct vouch_evidence *evidence,
				uint8_t uninterrupted);

/*@
  OF_EVIDENCE(evidence);
  ensures \result != 0 ==> HolderSuffices(evidence);
*/
static int holder_suffices(const struct vouch_evidence *evidence);

/*@
  OF_EVIDENCE(evidence);
  ensures \result.holds != 0 ==> NoLaterCommit(evidence);
*/
static struct vouch_judgement latest(const struct vouch_evidence *evidence);

/*@
  OF_MEMBER(evidence, node);
  ensures \result != 0 ==> CanConfirm(evidence, node);
*/
static int can_confirm(const struct vouch_evidence *evidence, uint8_t node);

/*@
  OF_EVIDENCE(evidence);
  ensures \result == VOUCH_NO_NODE ==> CanStore(evidence, members, newest);
  ensures \result == VOUCH_NO_NODE || \result < evidence->node_count;
*/
static uint8_t needed_member(const struct vouch_evidence *evidence,
			     enum vouch_members members, uint64_t newest);

/*@
  OF_EVIDENCE(evidence);
  ensures \result.holds != 0 ==> Informs(evidence);
*/
static struct vouch_judgement informed(const struct vouch_evidence *evidence);

/*@
  OF_EVIDENCE(evidence);
  ensures \result != 0 <==> ChangesBranch(evidence);
*/
static int changes_branch(const struct vouch_evidence *evidence);

/*@
  RULES_OF(evidence, verdict);
  ensures \result != 0 ==> NoLaterCommit(evidence) && Informs(evidence);
*/
static int both_rules(const struct vouch_evidence *evidence,
		      struct vouch_verdict *verdict);

/*@
  OF_EVIDENCE(evidence);
  ensures \result == 0 ==> \forall integer g;
    0 <= g < evidence->grant_count ==> !LaterGrant(evidence, g);
*/
static int lacks_a_grant(const struct vouch_evidence *evidence);

/*@
  OF_EVIDENCE(evidence);
  ensures \result.holds != 0 ==> Attributed(evidence);
*/
static struct vouch_judgement attributed(const struct vouch_evidence *evidence);

/*@
  RULES_OF(evidence, verdict);
  ensures \result != 0 ==> WitnessedPromotion(evidence);
*/
static int promotion_rules(const struct vouch_evidence *evidence,
			   struct vouch_verdict *verdict);

#endif
