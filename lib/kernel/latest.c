/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file decides whether any node was granted a later epoch (P6-S1). Servers
 * that do not respond cannot be queried. But each claim changes the CIB in a
 * partition with quorum, and the change survives when partitions join. So the
 * CIB shows that there is no later grant in these cases:
 *
 * - The ring is the one in which the last primary's server terminated. Its
 *   nodes share the CIB. Any other node would have had to fence the last
 *   primary first, which would have ended the ring.
 * - The members are more than half of all nodes, and quorum always needs as
 *   many. One of them was then present at each claim.
 * - Every node is a member, so each claimant has brought its CIB along.
 */
#include "kernel/rules.h"
#include "kernel/contracts/latest.h"
#include "kernel/proof/proof_interruption.h"

/* A member of the ring may still be without the cluster manager's
 * configuration. */
static int is_joined(const struct vouch_evidence *evidence, uint8_t node)
{
	return evidence->nodes[node].cluster_id != 0 &&
	       evidence->nodes[node].online == VOUCH_YES &&
	       vouch__is_seen(evidence, node);
}

static uint32_t joined(const struct vouch_evidence *evidence)
{
	uint32_t count = 0;
	uint8_t i;

	/*@
	  loop invariant 0 <= i <= evidence->node_count;
	  loop invariant count <= i;
	  loop invariant JoinedOf(evidence, i, count);
	  loop assigns i, count;
	  loop variant evidence->node_count - i;
	*/
	for (i = 0; i < evidence->node_count; i++) {
		if (is_joined(evidence, i))
			count++;
	}
	return count;
}

static int is_a_majority(const struct vouch_evidence *evidence)
{
	const struct vouch_view *view = &evidence->after;
	uint32_t count = joined(evidence);

	if (view->by_majority == VOUCH_UNKNOWN)
		return 0;
	return count == evidence->node_count ||
	       (view->by_majority == VOUCH_YES &&
		view->voters >= evidence->node_count &&
		count > view->voters / 2);
}

/* Every node is in it with its configuration, or not in it at all. */
static int is_whole(const struct vouch_evidence *evidence)
{
	uint8_t i;

	/*@
	  loop invariant 0 <= i <= evidence->node_count;
	  loop invariant \forall integer j; 0 <= j < i ==>
	    Joined(evidence, j) || Away(evidence, j);
	  loop assigns i;
	  loop variant evidence->node_count - i;
	*/
	for (i = 0; i < evidence->node_count; i++) {
		if (!is_joined(evidence, i) &&
		    (evidence->nodes[i].cluster_id == 0 ||
		     vouch__is_present(evidence, i)))
			return 0;
	}
	return 1;
}

static int is_ring_of_end(const struct vouch_evidence *evidence, uint64_t epoch)
{
	const struct vouch_own_record *own = &evidence->own;

	return own->ended_epoch == epoch && own->ended_ring != 0 &&
	       own->ended_ring == evidence->after.ring_seq &&
	       own->ended_leader == evidence->after.ring_leader &&
	       is_whole(evidence);
}

/* A configuration that does not even have this epoch's grant shows nothing. */
static int is_on_record(const struct vouch_evidence *evidence, uint64_t epoch)
{
	uint32_t i;

	/*@
	  loop invariant 0 <= i <= evidence->grant_count;
	  loop assigns i;
	  loop variant evidence->grant_count - i;
	*/
	for (i = 0; i < evidence->grant_count; i++) {
		if (evidence->grants[i].source == VOUCH_SOURCE_CLUSTER &&
		    evidence->grants[i].epoch == epoch)
			return 1;
	}
	return 0;
}

int vouch__is_latest_on_record(const struct vouch_evidence *evidence,
			       uint64_t epoch)
{
	return vouch__managed(evidence) && is_on_record(evidence, epoch) &&
	       (is_ring_of_end(evidence, epoch) || is_a_majority(evidence));
}

/* A majority has stored the grant of each successor. */
int vouch__may_have_successor(uint8_t members, uint8_t published,
			      uint8_t witnesses,
			      enum vouch_answer uninterrupted)
{
	return members > 2 && uninterrupted != VOUCH_YES &&
	       published < members && 2 * witnesses < members;
}
