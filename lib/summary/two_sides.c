/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * After a lost grant, two nodes may have been promoted with one epoch. The node
 * with the most WAL may then lack acknowledged commits, so no advice may treat
 * that node as the best one (P6-S1).
 */
#include "summary/refused_part.h"

#include "common/base.h"
#include "evidence/rival_grants.h"
#include "kernel/rules.h"

/* Two nodes that the records name for one epoch. */
struct dispute {
	uint64_t epoch; /* 0: there is none */
	uint16_t nodes[2];
	int is_from_wal; /* the members' testimony describes their WAL */
};

/* Rule 150 sees only some of the members' journals. Rule 700 does not count a
 * member whose journal names another node. */
static struct dispute dispute_find(const struct vouch_evidence *evidence,
				   const struct vouch_verdict *verdict)
{
	const struct vouch_grant *rivals[2];

	if (vouch__rival_grants_find(evidence, rivals)) {
		/* A void grant may stand for a forgotten epoch. It then names
		 * no side. */
		if (rivals[0]->outcome == VOUCH_GRANT_VOID ||
		    rivals[1]->outcome == VOUCH_GRANT_VOID)
			return (struct dispute){ .epoch = rivals[0]->epoch };
		return (struct dispute){ rivals[0]->epoch,
					 { rivals[0]->holder,
					   rivals[1]->holder },
					 1 };
	}
	VOUCH_EACH (finding, verdict->findings, verdict->finding_count)
		if (finding->reason == VOUCH_R_GRANTS_DISAGREE)
			return (struct dispute){ (uint64_t)finding->value[0],
						 { finding->node,
						   finding->node_b },
						 0 };
	VOUCH_EACH (witness, evidence->witnesses.nodes,
		    evidence->witnesses.count)
		VOUCH_EACH (grant, evidence->grants, evidence->grant_count)
			if (grant->epoch == witness->epoch &&
			    grant->holder != witness->holder)
				return (struct dispute){ grant->epoch,
							 { grant->holder,
							   witness->holder },
							 0 };
	return (struct dispute){ 0 };
}

static int lacks_row(const struct vouch_probe *probe)
{
	return probe->condition == VOUCH_PRESENT &&
	       probe->timeline != probe->epoch_timeline;
}

/* A standby without the row of its timeline may have commits of a promotion
 * that only a missing witness knows. After a divergence, no witness is read. */
static int may_hide_promotion(const struct vouch_evidence *evidence,
			      const struct vouch_verdict *verdict)
{
	int lacks_witness = 0;

	VOUCH_EACH (finding, verdict->findings, verdict->finding_count)
		lacks_witness |= (finding->rule == VOUCH_RULE_WITNESSED ||
				  finding->reason == VOUCH_R_LINEAGE_NUMBER) &&
				 finding->outcome == VOUCH_UNPROVEN;
	VOUCH_EACH (node, evidence->nodes, evidence->node_count)
		VOUCH_EACH (other, evidence->nodes, evidence->node_count)
			if (lacks_witness && lacks_row(&node->probe) &&
			    other->probe.epoch > node->probe.epoch)
				return 1;
	return 0;
}

/* Returns true if a member's WAL is known to be of that node's promotion. A
 * journal may only repeat a CIB, unless it names its own node. */
static int has_wal_of(const struct vouch_evidence *evidence,
		      const struct dispute *dispute, uint8_t member,
		      uint8_t node)
{
	const struct vouch_node_witness *witness =
		&evidence->witnesses.nodes[member];

	return witness->holder == node && witness->epoch >= dispute->epoch &&
	       (dispute->is_from_wal || member == node);
}

/* Returns true if that member may have WAL that `node` wrote as the primary. */
static int may_follow(const struct vouch_evidence *evidence,
		      const struct dispute *dispute, uint8_t member,
		      uint8_t node, uint8_t other)
{
	const struct vouch_probe *primary = &evidence->nodes[node].probe;
	const struct vouch_probe *probe = &evidence->nodes[member].probe;

	if (probe->condition != VOUCH_PRESENT || probe->epoch == 0 ||
	    probe->log_exhausted != VOUCH_YES)
		return 1;
	/* A primary has all WAL that it has sent. */
	if (probe->timeline <= primary->timeline &&
	    !vouch__position_is_reached(primary, probe->timeline,
					probe->replayed_lsn))
		return 0;
	return (lacks_row(probe) || probe->epoch >= dispute->epoch) &&
	       !has_wal_of(evidence, dispute, member, other);
}

/* A promotion without a standby has acknowledged nothing, however much WAL it
 * has, unless its node has announced k=0. */
static int had_no_standby(const struct vouch_evidence *evidence,
			  const struct dispute *dispute, uint8_t node,
			  uint8_t other)
{
	const struct vouch_probe *probe = &evidence->nodes[node].probe;
	int has_other_standby = 0;

	if (probe->condition != VOUCH_PRESENT ||
	    probe->log_exhausted != VOUCH_YES ||
	    !vouch__history_is_valid(probe) ||
	    evidence->witnesses.nodes[node].announced != 0)
		return 0;
	for (uint8_t i = 0; i < evidence->node_count; i++) {
		if (i == node || i == other)
			continue;
		if (may_follow(evidence, dispute, i, node, other))
			return 0;
		has_other_standby |= has_wal_of(evidence, dispute, i, other);
	}
	/* A promotion with a standby is the later one (rule 700), so its node
	 * need not respond. */
	return (has_other_standby &&
		evidence->nodes[other].probe.condition == VOUCH_ABSENT) ||
	       !may_follow(evidence, dispute, other, node, other);
}

struct vouch_two_sides
vouch__two_sides_find(const struct vouch_evidence *evidence,
		      const struct vouch_verdict *verdict)
{
	const struct dispute dispute = dispute_find(evidence, verdict);
	const struct vouch_two_sides unknown = {
		dispute.epoch != 0 || may_hide_promotion(evidence, verdict),
		VOUCH_NO_NODE, VOUCH_NO_NODE
	};

	if (dispute.nodes[0] == dispute.nodes[1] ||
	    dispute.nodes[0] >= evidence->node_count ||
	    dispute.nodes[1] >= evidence->node_count ||
	    !vouch__managed(evidence) || evidence->node_count <= 2 ||
	    evidence->offer.contract.k == 0)
		return unknown;
	for (int i = 0; i < 2; i++) {
		const uint8_t node = (uint8_t)dispute.nodes[i];
		const uint8_t other = (uint8_t)dispute.nodes[1 - i];

		if (had_no_standby(evidence, &dispute, node, other))
			return (struct vouch_two_sides){ 1, node, other };
	}
	return unknown;
}
