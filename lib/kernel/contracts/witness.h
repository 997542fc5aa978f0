/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* The contracts of the static functions of witness.c. */
#ifndef VOUCH_KERNEL_CONTRACTS_WITNESS_H
#define VOUCH_KERNEL_CONTRACTS_WITNESS_H

#include "kernel/proof/proof_witness.h"

/*@
  requires \valid_read(evidence) && Complete(evidence);
  requires node < evidence->node_count;
  assigns \nothing;
  ensures \result != 0 ==> Concurs(evidence, node);
*/
static int concurs(const struct vouch_evidence *evidence, uint8_t node);

/*@
  requires \valid_read(evidence) && Complete(evidence);
  requires node < evidence->node_count;
  assigns \nothing;
  ensures \result != 0 ==> CibIntact(evidence, node);
*/
static int cib_is_intact(const struct vouch_evidence *evidence, uint8_t node);

/*@
  requires \valid_read(evidence) && Complete(evidence);
  requires node < evidence->node_count;
  assigns \nothing;
  ensures \result != 0 ==> WalWitness(evidence, node);
*/
static int is_wal_witness(const struct vouch_evidence *evidence, uint8_t node);

/*@
  requires \valid_read(evidence) && Complete(evidence);
  requires node < evidence->node_count;
  assigns \nothing;
  ensures \result != 0 ==> Testifies(evidence, node);
*/
static int testifies(const struct vouch_evidence *evidence, uint8_t node);

/*@
  requires \valid_read(evidence) && Complete(evidence);
  requires node < evidence->node_count;
  assigns \nothing;
  ensures \result != 0 ==> SawEveryClaim(evidence, node);
*/
static int saw_every_claim(const struct vouch_evidence *evidence, uint8_t node);

/*@
  requires \valid_read(evidence) && Complete(evidence);
  assigns \nothing;
  ensures \result != 0 ==> NotLater(evidence, epoch, timeline);
*/
static int is_not_later(const struct vouch_evidence *evidence, uint64_t epoch, uint32_t timeline);

/*@
  predicate EndedInRing{L}(struct vouch_evidence *e) =
    e->own.ended_ring != 0 && e->own.ended_ring == e->after.ring_seq &&
    e->own.ended_leader == e->after.ring_leader;

  // This member gives quorum, but may have forgotten a fencing and a grant.
  predicate ErasedVoter{L}(struct vouch_evidence *e, integer i) =
    e->nodes[i].online == VOUCH_YES &&
    !JournalIntact(e, i);

  predicate AreErased{L}(struct vouch_evidence *e, subset a, integer n) =
    \forall integer j; 0 <= j < n && In(a, j) ==> ErasedVoter(e, j);
*/

/*@
  requires \valid_read(evidence);
  assigns \nothing;
  ensures \result != 0 ==> EndedInRing(evidence);
*/
static int has_ended_in_ring(const struct vouch_evidence *evidence);

/*@
  requires \valid_read(evidence) && Complete(evidence);
  assigns \nothing;
  ensures \forall subset a; AreErased(evidence, a, evidence->node_count) ==>
    Size(a, evidence->node_count) <= \result;
  ensures \result <= evidence->node_count;
*/
static uint32_t erased_count(const struct vouch_evidence *evidence);

/*@
  requires \valid_read(evidence) && Complete(evidence);
  assigns \nothing;
  ensures \result != 0 ==> NoneCutOff(evidence);
*/
static int is_none_cut_off(const struct vouch_evidence *evidence);

/*@
  requires \valid_read(evidence) && Complete(evidence);
  assigns \nothing;
  ensures \result != 0 ==> NoSuccessor(evidence);
*/
static int has_no_successor(const struct vouch_evidence *evidence);

/*@
  requires \valid_read(evidence) && Complete(evidence);
  assigns \nothing;
  ensures \result != 0 ==> SoleMember(evidence);
*/
static int is_sole_member(const struct vouch_evidence *evidence);

/*@
  requires \valid_read(evidence) && Complete(evidence);
  assigns \nothing;
  ensures \result != VOUCH_NO_NODE ==>
    \result < evidence->node_count && SawEveryClaim(evidence, \result);
*/
static uint8_t first_uninterrupted(const struct vouch_evidence *evidence);

/*@
  requires \valid_read(evidence) && Complete(evidence);
  assigns \nothing;
  ensures \result == VOUCH_NO_NODE ==> OthersTestify(evidence, except);
  ensures \result == VOUCH_NO_NODE && except == VOUCH_NO_NODE ==>
    AllTestify(evidence);
*/
static uint8_t first_without_testimony(const struct vouch_evidence *evidence,
				       uint8_t except);

/*@
  requires \valid_read(evidence) && Complete(evidence);
  requires node < evidence->node_count;
  assigns \nothing;
  ensures \result != 0 ==> LacksLaterWal(evidence, node);
*/
static int lacks_later_wal(const struct vouch_evidence *evidence, uint8_t node);

/*@
  requires \valid_read(evidence) && Complete(evidence);
  assigns \nothing;
  ensures \forall integer g; AtMostSilent(evidence, g, \result);
*/
static uint32_t all_silent_count(const struct vouch_evidence *evidence);

/*@
  OF_GRANT(evidence, grant);
  ensures AtMostSilent(evidence, grant, \result);
*/
static uint32_t silent_count(const struct vouch_evidence *evidence,
			     uint32_t grant);

/*@
  requires \valid_read(evidence) && Complete(evidence);
  assigns \nothing;
  ensures \result != 0 ==> NoNewFencing(evidence, node);
*/
static int is_unfenced(const struct vouch_evidence *evidence, uint8_t node);

/*@
  requires AtMostSilent(evidence, grant, all_silent);
  OF_GRANT(evidence, grant);
  ensures \result != 0 ==> NoMissedSuccessor(evidence, grant);
*/
static int has_no_missed_successor(const struct vouch_evidence *evidence,
				   uint32_t grant, uint32_t all_silent);

/*@
  requires \valid_read(evidence) && Complete(evidence);
  assigns \nothing;
  ensures \result != 0 ==> NoMissedFailover(evidence);
*/
static int misses_no_failover(const struct vouch_evidence *evidence);

/*@
  requires \valid_read(evidence) && Complete(evidence);
  assigns \nothing;
  ensures \result != 0 ==> AnnouncersTestify(evidence);
*/
static int announcers_testify(const struct vouch_evidence *evidence);

/*@
  requires \valid_read(evidence) && Complete(evidence);
  assigns \nothing;
*/
static uint8_t first_absent(const struct vouch_evidence *evidence);

/*@
  requires \valid_read(evidence) && Complete(evidence);
  assigns \nothing;
  ensures \result <= evidence->node_count;
  ensures \forall subset a;
    (\forall integer j; 0 <= j < evidence->node_count && In(a, j) ==>
      !(Testifies(evidence, j) && CibIntact(evidence, j))) ==>
    Size(a, evidence->node_count) + \result <= evidence->node_count;
*/
static uint32_t witness_count(const struct vouch_evidence *evidence);

/*@
  requires \valid_read(evidence) && Complete(evidence);
  assigns \nothing;
  ensures \result != 0 ==> MeetsRemainingHalf(evidence);
*/
static int has_remaining_majority(const struct vouch_evidence *evidence);

/*@
  requires \valid_read(evidence) && Complete(evidence);
  assigns \nothing;
  ensures \result <= evidence->node_count;
  ensures \forall subset a;
    (\forall integer j; 0 <= j < evidence->node_count && In(a, j) ==>
      !WalWitness(evidence, j)) ==>
    Size(a, evidence->node_count) + \result <= evidence->node_count;
*/
static uint32_t wal_witness_count(const struct vouch_evidence *evidence);

/*@
  requires \valid_read(evidence) && Complete(evidence);
  assigns \nothing;
  ensures \result <= VOUCH_NODES_MAX && AsksAtLeast(evidence, \result);
*/
static uint32_t least_k(const struct vouch_evidence *evidence);

/*@
  requires \valid_read(evidence) && Complete(evidence);
  assigns \nothing;
  ensures \result != 0 ==> \exists integer k;
    AsksAtLeast(evidence, k) && MeetsEveryCommit(evidence, k);
*/
static int meets_every_commit(const struct vouch_evidence *evidence);

/*@
  requires \valid_read(evidence) && Complete(evidence);
  assigns \nothing;
  ensures \result.holds != 0 ==> NoLaterCommit(evidence);
*/
static struct vouch_judgement without(const struct vouch_evidence *evidence, uint8_t lacking);

/*@
  requires \valid_read(evidence) && Complete(evidence);
  assigns \nothing;
  ensures \result.holds != 0 ==> NoLaterCommit(evidence);
*/
static struct vouch_judgement latest(const struct vouch_evidence *evidence);

/*@
  requires \valid_read(evidence) && Complete(evidence);
  assigns \nothing;
  ensures \result != 0 <==> ChangesBranch(evidence);
*/
static int changes_branch(const struct vouch_evidence *evidence);

/*@
  requires \valid_read(evidence) && Complete(evidence);
  assigns \nothing;
  ensures Unforeseen(evidence) ==> \result != 0;
*/
static int is_unforeseen(const struct vouch_evidence *evidence);

/*@
  requires \valid_read(evidence) && Complete(evidence);
  requires node < evidence->node_count;
  assigns \nothing;
  ensures evidence->nodes[node].online == VOUCH_UNKNOWN ==> \result != 0;
*/
static int only_votes(const struct vouch_evidence *evidence, uint8_t node);

/*@
  requires \valid_read(evidence) && Complete(evidence);
  assigns \nothing;
  ensures \result.holds != 0 ==> Informs(evidence);
*/
static struct vouch_judgement informed(const struct vouch_evidence *evidence);

/*@
  requires \valid_read(evidence) && Complete(evidence);
  assigns \nothing;
  ensures \result == OnlineOf(evidence, evidence->node_count);
  ensures \result <= evidence->node_count;
*/
static uint32_t online_count(const struct vouch_evidence *evidence);

/*@
  requires \valid_read(evidence) && Complete(evidence);
  assigns \nothing;
  ensures \result == 0 ==> KnowsFencing(evidence);
  ensures \result == 0 && evidence->node_count > 2 &&
    (evidence->own.ended_epoch != 0 || !EndedInRing(evidence)) &&
    OnlineOf(evidence, evidence->node_count) < evidence->node_count ==>
    \forall subset a; AreErased(evidence, a, evidence->node_count) &&
      Size(a, evidence->node_count) > 0 ==>
      2 * (OnlineOf(evidence, evidence->node_count) -
           Size(a, evidence->node_count)) >= evidence->node_count;
*/
static int may_miss_fencing(const struct vouch_evidence *evidence);

/*@
  requires \valid_read(evidence) && Bounds(evidence);
  requires \valid_read(contract) && ContractForm(contract, evidence->node_count);
  assigns \nothing;
  ensures \result != 0 ==> AllOnline(evidence, contract);
*/
static int is_all_online(const struct vouch_evidence *evidence,
			 const struct vouch_contract *contract);

/*@
  requires \valid_read(evidence) && Complete(evidence);
  assigns \nothing;
  ensures \result != 0 ==> WholeSet(evidence);
*/
static int has_whole_set(const struct vouch_evidence *evidence);

/*@
  requires \valid_read(evidence) && Complete(evidence);
  assigns \nothing;
  ensures NeedsEveryVoter(evidence) ==> \result != 0;
*/
static int needs_every_voter(const struct vouch_evidence *evidence);

/*@
  requires \valid_read(evidence) && Complete(evidence);
  assigns \nothing;
  ensures \result != 0 ==> \exists integer g; 0 <= g < evidence->grant_count &&
    evidence->grants[g].outcome != VOUCH_GRANT_VOID &&
    evidence->grants[g].holder == evidence->request.candidate;
*/
static int has_own_grant(const struct vouch_evidence *evidence);

/*@
  requires \valid_read(evidence) && Complete(evidence);
  assigns \nothing;
  ensures \result.holds != 0 ==> Expected(evidence);
  ensures \result.holds != 0 && evidence->rows.condition != VOUCH_PRESENT ==>
    \exists integer g; 0 <= g < evidence->grant_count &&
    evidence->grants[g].outcome != VOUCH_GRANT_VOID &&
    evidence->grants[g].holder == evidence->request.candidate;
*/
static struct vouch_judgement expected(const struct vouch_evidence *evidence);

/*@
  requires \valid_read(evidence) && Complete(evidence);
  assigns \nothing;
  ensures \result == 0 ==> \forall integer g;
    0 <= g < evidence->grant_count ==> !LaterGrant(evidence, g);
*/
static int lacks_a_grant(const struct vouch_evidence *evidence);

/*@
  requires \valid_read(evidence) && Complete(evidence);
  assigns \nothing;
  ensures \result.holds != 0 ==> Attributed(evidence);
*/
static struct vouch_judgement attributed(const struct vouch_evidence *evidence);

/*@
  RULES_OF(evidence, verdict);
  ensures \result != 0 ==> WitnessedPromotion(evidence);
*/
static int promotion_rules(const struct vouch_evidence *evidence,
			   struct vouch_verdict *verdict);

/*@
  RULES_OF(evidence, verdict);
  ensures \result != 0 ==> NoLaterCommit(evidence) && Informs(evidence);
*/
static int upgrade_rules(const struct vouch_evidence *evidence,
			 struct vouch_verdict *verdict);

#endif
