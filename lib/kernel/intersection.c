/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * The arithmetic of acknowledgements (P6-S1). A write counts as acknowledged
 * once k of the n members have it. If the set S of members that answered and
 * still remember has |S| + k > n, then every k of the n meet S, so somebody in
 * S has each acknowledged write; whoever is at least as far as all of S has
 * them all. FIRST k gets no discount: which k acknowledged depended on who was
 * connected.
 */
#include "kernel/rules.h"
#include "kernel/contracts/intersection.h"

/* Does member i count towards S? The reason when it does not. */
static enum vouch_reason member_reason(const struct vouch_scratch *scratch,
				       uint8_t i)
{
	const struct vouch_evidence *evidence = scratch->evidence;
	const struct vouch_probe *probe = &evidence->nodes[i].probe;
	struct vouch_integrity integrity;

	if (probe->condition != VOUCH_PRESENT ||
	    probe->in_recovery != VOUCH_YES || probe->system_id == 0 ||
	    probe->system_id != scratch->candidate->system_id ||
	    scratch->branches[i].relation == VOUCH_RELATION_UNKNOWN ||
	    scratch->branches[i].relation == VOUCH_RELATION_UNRELATED)
		return VOUCH_R_INTERSECT_SHORT;
	/*@ assert Branch(scratch, i); */
	if (probe->order < vouch__since(scratch))
		return VOUCH_R_ORDER_EARLY;
	if (!vouch__is_admitted(evidence, i, probe->incarnation))
		return VOUCH_R_INTERSECT_AMNESIA;
	if (probe->log_exhausted != VOUCH_YES || vouch__probe_end(probe) == 0)
		return VOUCH_R_INTERSECT_UNREAD;
	integrity = vouch__node_judge(evidence, i);
	return integrity.wal == VOUCH_YES ? VOUCH_R_NONE : integrity.why;
}

int vouch__remembers(const struct vouch_scratch *scratch, uint8_t i)
{
	return member_reason(scratch, i) == VOUCH_R_NONE;
}

/* Its agent stopped it in order, after exclusion held or before, and says where its
 * log ends: that is worth an answer. */
static int is_stopped(const struct vouch_scratch *scratch, uint8_t i)
{
	const struct vouch_evidence *evidence = scratch->evidence;
	const struct vouch_node *node = &evidence->nodes[i];

	return i != scratch->candidate_node && vouch__managed(evidence) &&
	       node->probe.condition == VOUCH_ABSENT &&
	       vouch__is_seen(evidence, i) && vouch__is_said_stopped(node) &&
	       node->stopped.condition == VOUCH_PRESENT &&
	       node->stopped.order >= vouch__since(scratch) &&
	       node->stopped.order < evidence->after.order &&
	       vouch__is_admitted(evidence, i, node->stopped.incarnation) &&
	       vouch__wal_is_intact(evidence, i);
}

/* Has the candidate all of that log? */
static int ends_within(const struct vouch_stopped *stopped,
		       const struct vouch_probe *candidate)
{
	return stopped->epoch == candidate->epoch &&
	       stopped->timeline == candidate->epoch_timeline &&
	       candidate->timeline == candidate->epoch_timeline &&
	       stopped->end_lsn != 0 &&
	       stopped->end_lsn <= vouch__probe_end(candidate);
}

/* A server that was stopped before the candidate's epoch began acknowledged nothing of
 * it, and the node that was granted it had all that was acknowledged before. */
static int ends_before(const struct vouch_stopped *stopped,
		       const struct vouch_probe *candidate)
{
	return stopped->epoch != 0 && stopped->epoch < candidate->epoch &&
	       stopped->timeline != 0 &&
	       stopped->timeline < candidate->epoch_timeline;
}

/* Has the candidate every write that the stopped server may have acknowledged? */
static int is_stopped_within(const struct vouch_scratch *scratch, uint8_t i)
{
	const struct vouch_stopped *stopped =
		&scratch->evidence->nodes[i].stopped;
	const struct vouch_probe *candidate = scratch->candidate;

	return candidate->epoch != 0 &&
	       (ends_within(stopped, candidate) ||
		ends_before(stopped, candidate)) &&
	       is_stopped(scratch, i);
}

/* What is known once one more member was looked at. */
static struct vouch_intersection counted_in(const struct vouch_scratch *scratch,
					    uint8_t node,
					    struct vouch_intersection found)
{
	enum vouch_reason reason = member_reason(scratch, node);

	if (reason != VOUCH_R_NONE && is_stopped_within(scratch, node)) {
		found.counted++;
		found.stopped = node;
		return found;
	}
	if (scratch->evidence->nodes[node].stopped.condition == VOUCH_PRESENT &&
	    reason == VOUCH_R_INTERSECT_SHORT &&
	    vouch__node_judge(scratch->evidence, node).wal == VOUCH_UNKNOWN)
		reason = VOUCH_R_UNVERIFIED;
	if (reason != VOUCH_R_NONE) {
		/* Amnesia is the reason that people would not guess. */
		if (found.missing == VOUCH_NO_NODE ||
		    reason == VOUCH_R_INTERSECT_AMNESIA ||
		    reason == VOUCH_R_INTERSECT_SET_BACK) {
			found.missing = node;
			found.why = reason;
		}
		return found;
	}
	found.counted++;
	if (scratch->branches[node].end > vouch__probe_end(scratch->candidate))
		found.ahead = node;
	return found;
}

struct vouch_intersection
vouch__intersect(const struct vouch_scratch *scratch,
		 const struct vouch_contract *contract)
{
	struct vouch_intersection result = { 0 };
	uint32_t i;

	result.members = (int)contract->member_count;
	result.required = (int)contract->k;
	result.missing = VOUCH_NO_NODE;
	result.ahead = VOUCH_NO_NODE;
	result.stopped = VOUCH_NO_NODE;
	result.why = VOUCH_R_NONE;
	/*@
	  loop invariant 0 <= i <= contract->member_count;
	  loop invariant result.members == contract->member_count &&
	    result.required == contract->k && result.proven == 0;
	  loop invariant 0 <= result.counted <= i;
	  loop invariant result.missing == VOUCH_NO_NODE ==> result.counted == i;
	  loop invariant result.missing == VOUCH_NO_NODE ||
	    0 <= result.missing < scratch->evidence->node_count;
	  loop invariant result.ahead == VOUCH_NO_NODE ||
	    0 <= result.ahead < scratch->evidence->node_count;
	  loop invariant result.stopped == VOUCH_NO_NODE ||
	    0 <= result.stopped < scratch->evidence->node_count;
	  // Whoever chooses none of those that count chooses from the rest.
	  loop invariant result.ahead == VOUCH_NO_NODE ==>
	    \forall subset a; (\forall integer j; 0 <= j < i && In(a, j) ==>
	      !Within(scratch->evidence, contract->members[j],
	              Since(scratch))) ==>
	    Size(a, i) + result.counted <= i;
	  loop assigns i, result;
	  loop variant contract->member_count - i;
	*/
	for (i = 0; i < contract->member_count; i++)
		result = counted_in(scratch, contract->members[i], result);
	result.proven = result.required >= 1 &&
			result.counted + result.required > result.members;
	return result;
}

struct vouch_intersection
vouch__intersect_others(const struct vouch_scratch *scratch, uint8_t node,
			uint32_t k)
{
	struct vouch_intersection result = { 0 };
	int place = 0;
	uint8_t i;

	result.required = (int)k;
	result.missing = VOUCH_NO_NODE;
	result.ahead = VOUCH_NO_NODE;
	result.stopped = VOUCH_NO_NODE;
	result.why = VOUCH_R_NONE;
	/*@
	  loop invariant 0 <= i <= scratch->evidence->node_count;
	  loop invariant place == (i <= node ? i : i - 1);
	  loop invariant result.required == k && result.proven == 0;
	  loop invariant 0 <= result.counted <= place;
	  loop invariant result.ahead == VOUCH_NO_NODE ==>
	    \forall subset a; (\forall integer j; 0 <= j < place &&
	      In(a, j) ==> !Within(scratch->evidence, Other(node, j),
	                           Since(scratch))) ==>
	    Size(a, place) + result.counted <= place;
	  loop assigns i, place, result;
	  loop variant scratch->evidence->node_count - i;
	*/
	for (i = 0; i < scratch->evidence->node_count; i++) {
		if (i == node)
			continue;
		/*@ assert Other(node, place) == i; */
		result = counted_in(scratch, i, result);
		place++;
	}
	/*@ assert place == scratch->evidence->node_count - 1; */
	/*@ assert result.ahead == VOUCH_NO_NODE ==>
	    \forall subset a; (\forall integer j;
	      0 <= j < scratch->evidence->node_count - 1 && In(a, j) ==>
	      !Within(scratch->evidence, Other(node, j), Since(scratch))) ==>
	    Size(a, scratch->evidence->node_count - 1) + result.counted <=
	      scratch->evidence->node_count - 1; */
	result.members = place;
	result.proven = result.required >= 1 &&
			result.counted + result.required > result.members;
	/*@ assert result.proven != 0 ==> 1 <= k &&
	    scratch->evidence->node_count - 1 < k + result.counted; */
	return result;
}

/* A holder with less WAL of its epoch than the candidate was rolled back. */
static int lacks_own_wal(const struct vouch_scratch *scratch, uint8_t holder)
{
	const struct vouch_node *node = &scratch->evidence->nodes[holder];
	const struct vouch_probe *own = scratch->candidate;

	if (node->probe.condition != VOUCH_PRESENT)
		return node->stopped.epoch != own->epoch ||
		       node->stopped.end_lsn < own->replayed_lsn;
	if (node->probe.epoch != own->epoch)
		return 1;
	return node->probe.timeline == own->epoch_timeline &&
	       vouch__probe_end(&node->probe) <
		       (own->timeline == own->epoch_timeline ?
				own->replayed_lsn :
				scratch->branches[holder].parted);
}

/* A primary flushes each commit before it sends it, so the holder's WAL replaces
 * the responses of its standbys (P6-S1). Rules 700 and 855 rely on it that no
 * failover follows an epoch with k = 0. */
int vouch__holder_within(const struct vouch_scratch *scratch)
{
	const struct vouch_evidence *evidence = scratch->evidence;
	const struct vouch_grant_view own =
		vouch__grant_of(evidence, scratch->candidate->epoch);
	struct vouch_intersection found = { .ahead = VOUCH_NO_NODE };
	uint8_t holder;

	if (!vouch__managed(evidence) || vouch__later_grants(evidence) == 0 ||
	    !own.known || own.grant->contract.k == 0)
		return VOUCH_NO_NODE;
	holder = own.grant->holder;
	if (!vouch__is_admitted(evidence, holder, own.grant->incarnation) ||
	    lacks_own_wal(scratch, holder))
		return VOUCH_NO_NODE;
	found = counted_in(scratch, holder, found);
	if (found.counted != 1 || found.ahead != VOUCH_NO_NODE)
		return VOUCH_NO_NODE;
	return holder;
}
