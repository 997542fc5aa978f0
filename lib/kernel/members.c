/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file decides which members count for a majority, which of them may have
 * been the last primary, and which can show that no later grant exists (P6-S1).
 */
#include "kernel/contracts/members.h"
#include "kernel/proof/proof_interruption.h"

int vouch__is_superseded(const struct vouch_evidence *evidence, uint64_t epoch)
{
	/*@
	  loop invariant 0 <= i <= evidence->grant_count;
	  loop invariant \forall integer g; 0 <= g < i &&
	    evidence->grants[g].epoch > epoch ==>
	    !Happened(&evidence->grants[g]);
	  loop assigns i;
	  loop variant evidence->grant_count - i;
	*/
	for (uint32_t i = 0; i < evidence->grant_count; i++) {
		if (evidence->grants[i].epoch > epoch &&
		    vouch__grant_happened(&evidence->grants[i]))
			return 1;
	}
	return 0;
}

static int has_ended_as(const struct vouch_evidence *evidence, uint64_t epoch,
			enum vouch_grant_outcome outcome)
{
	/*@
	  loop invariant 0 <= i <= evidence->grant_count;
	  loop invariant \forall integer g; 0 <= g < i &&
	    evidence->grants[g].epoch == epoch ==>
	    evidence->grants[g].outcome != outcome;
	  loop assigns i;
	  loop variant evidence->grant_count - i;
	*/
	for (uint32_t i = 0; i < evidence->grant_count; i++) {
		if (evidence->grants[i].epoch == epoch &&
		    evidence->grants[i].outcome == outcome)
			return 1;
	}
	return 0;
}

int vouch__may_be_last(const struct vouch_evidence *evidence, uint32_t grant)
{
	const uint64_t epoch = evidence->grants[grant].epoch;

	return !vouch__is_superseded(evidence, epoch) &&
	       (vouch__grant_happened(&evidence->grants[grant]) ||
		!has_ended_as(evidence, epoch, VOUCH_GRANT_VOID));
}

int vouch__is_disowned(const struct vouch_evidence *evidence, uint32_t grant)
{
	return has_ended_as(evidence, evidence->grants[grant].epoch,
			    VOUCH_GRANT_DISOWNED);
}

int vouch__takes_part(const struct vouch_evidence *evidence, uint32_t grant,
		      uint8_t node)
{
	const struct vouch_contract *contract =
		&evidence->grants[grant].contract;

	/*@
	  loop invariant 0 <= i <= contract->member_count;
	  loop invariant \forall integer m; 0 <= m < i ==>
	    contract->members[m] != node;
	  loop assigns i;
	  loop variant contract->member_count - i;
	*/
	for (uint32_t i = 0; i < contract->member_count; i++) {
		if (contract->members[i] == node)
			return 1;
	}
	return evidence->grants[grant].holder == node;
}

int vouch__may_be_last_holder(const struct vouch_evidence *evidence,
			      uint8_t node)
{
	/*@
	  loop invariant 0 <= i <= evidence->grant_count;
	  loop invariant \forall integer g; 0 <= g < i &&
	    evidence->grants[g].holder == node ==> !MayBeLast(evidence, g);
	  loop assigns i;
	  loop variant evidence->grant_count - i;
	*/
	for (uint32_t i = 0; i < evidence->grant_count; i++) {
		if (evidence->grants[i].holder == node &&
		    vouch__may_be_last(evidence, i))
			return 1;
	}
	return 0;
}

/* The nodes after the members are former members that an older grant names. */
int vouch__is_among(const struct vouch_evidence *evidence,
		    enum vouch_members members, uint8_t node)
{
	const struct vouch_witness_facts *facts = &evidence->witnesses;

	return (facts->count == 0 || node < facts->count) &&
	       (members == VOUCH_CONFIGURED ||
		facts->nodes[node].removed != VOUCH_YES);
}

uint32_t vouch__members_count(const struct vouch_evidence *evidence,
			      enum vouch_members members)
{
	uint32_t count = 0;

	/*@
	  loop invariant 0 <= count <= i <= evidence->node_count;
	  loop invariant count == CountAmong(evidence, members, i);
	  loop assigns i, count;
	  loop variant evidence->node_count - i;
	*/
	for (uint8_t i = 0; i < evidence->node_count; i++) {
		if (vouch__is_among(evidence, members, i))
			count++;
	}
	return count;
}

/* Rows that could not be read may have an admission. */
int vouch__is_unjoined(const struct vouch_evidence *evidence, uint8_t node)
{
	/*@
	  loop invariant 0 <= i <= evidence->admission_count;
	  loop invariant \forall integer a; 0 <= a < i ==>
	    evidence->admissions[a].node != node;
	  loop assigns i;
	  loop variant evidence->admission_count - i;
	*/
	for (uint32_t i = 0; i < evidence->admission_count; i++) {
		if (evidence->admissions[i].node == node)
			return 0;
	}
	return evidence->rows.condition == VOUCH_PRESENT &&
	       node != evidence->request.candidate;
}

int vouch__concurs(const struct vouch_evidence *evidence, uint8_t node)
{
	const struct vouch_node_witness *fact =
		&evidence->witnesses.nodes[node];

	if (evidence->nodes[node].online != VOUCH_YES ||
	    !vouch__is_seen(evidence, node) ||
	    fact->epoch > vouch__newest_epoch(evidence))
		return 0;
	/*@
	  loop invariant 0 <= i <= evidence->grant_count;
	  loop invariant \forall integer g; 0 <= g < i &&
	    evidence->grants[g].epoch == fact->epoch ==>
	    evidence->grants[g].holder == fact->holder;
	  loop assigns i;
	  loop variant evidence->grant_count - i;
	*/
	for (uint32_t i = 0; i < evidence->grant_count; i++) {
		if (evidence->grants[i].epoch == fact->epoch &&
		    evidence->grants[i].holder != fact->holder)
			return 0;
	}
	return 1;
}

int vouch__cib_is_intact(const struct vouch_evidence *evidence, uint8_t node)
{
	const struct vouch_witness_facts *facts = &evidence->witnesses;

	return facts->condition == VOUCH_PRESENT &&
	       facts->doubted <= facts->nodes[node].generation;
}

/* A node publishes its journal at each start. A promotion there since then is
 * in its CIB, unless that was replaced. */
int vouch__testifies(const struct vouch_evidence *evidence, uint8_t node)
{
	const struct vouch_probe *probe = &evidence->nodes[node].probe;

	return vouch__journal_is_intact(evidence, node) &&
	       vouch__concurs(evidence, node) &&
	       (node == evidence->request.candidate ||
		vouch__cib_is_intact(evidence, node) ||
		(probe->condition == VOUCH_PRESENT &&
		 probe->in_recovery == VOUCH_YES));
}

int vouch__has_ended_in_ring(const struct vouch_evidence *evidence)
{
	const struct vouch_own_record *own = &evidence->own;

	return own->ended_ring != 0 &&
	       own->ended_ring == evidence->after.ring_seq &&
	       own->ended_leader == evidence->after.ring_leader;
}

/* A fence device that only cuts a node off leaves its Pacemaker running, and
 * that node then misses claims. */
int vouch__saw_every_claim(const struct vouch_evidence *evidence, uint8_t node)
{
	return evidence->witnesses.nodes[node].uninterrupted == VOUCH_YES &&
	       vouch__testifies(evidence, node) &&
	       vouch__cib_is_intact(evidence, node) &&
	       (evidence->fencing.timer != VOUCH_UNKNOWN ||
		vouch__has_ended_in_ring(evidence));
}

/* A majority has stored the grant of each successor. */
int vouch__may_have_successor(uint8_t members, uint8_t published,
			      uint8_t witnesses,
			      enum vouch_answer uninterrupted)
{
	return members > 2 && uninterrupted != VOUCH_YES &&
	       published < members && 2 * witnesses < members;
}
