/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * Rules 860 to 879: the primary changes its contract within its epoch (P6-S1).
 *
 * The contract on record must cover every commit that was acknowledged so far.
 * Rule 865 permits a wider contract, which covers all that a change can
 * acknowledge. The record may be narrowed once the new contract is applied, and
 * a later position is replicated under that contract.
 */
#include "kernel/contracts/amendment.h"

/* Rule 860. */
static struct vouch_judgement amendable(const struct vouch_evidence *evidence)
{
	const uint8_t self = evidence->request.candidate;

	if (evidence->manager != VOUCH_MANAGER_PACEMAKER ||
	    evidence->offer.pinned != VOUCH_YES)
		return vouch__fails(VOUCH_R_AMENDABLE_NOT, self, 0, 0);
	/*@
	  loop invariant 0 <= i <= evidence->node_count;
	  loop invariant \forall integer j; 0 <= j < i ==> InStep(evidence, j);
	  loop assigns i;
	  loop variant evidence->node_count - i;
	*/
	for (uint8_t i = 0; i < evidence->node_count; i++) {
		if (evidence->nodes[i].unclean != VOUCH_NO)
			return vouch__fails(VOUCH_R_POLICY_ASTRAY, i, 0, 0);
		/* Only the WAL may show a resumed primary its successor. */
		if (evidence->nodes[i].probe.epoch >
		    evidence->nodes[self].probe.epoch)
			return vouch__fails(VOUCH_R_POLICY_UNLED, self, 0, 0);
	}
	return vouch__holds(VOUCH_R_AMENDABLE, self, 0, 0);
}

int vouch__has_member(const struct vouch_contract *contract, uint8_t node)
{
	/*@
	  loop invariant 0 <= i <= contract->member_count;
	  loop assigns i;
	  loop variant contract->member_count - i;
	*/
	for (uint32_t i = 0; i < contract->member_count; i++) {
		if (contract->members[i] == node)
			return 1;
	}
	return 0;
}

static int covers(const struct vouch_contract *wide,
		  const struct vouch_contract *contract)
{
	/*@
	  loop invariant 0 <= i <= contract->member_count;
	  loop invariant \forall integer m; 0 <= m < i ==>
	    HasMember(wide, contract->members[m]);
	  loop assigns i;
	  loop variant contract->member_count - i;
	*/
	for (uint32_t i = 0; i < contract->member_count; i++) {
		if (!vouch__has_member(wide, contract->members[i]))
			return 0;
	}
	return wide->k <= contract->k;
}

static int covers_mixtures(const struct vouch_contract *wide,
			   const struct vouch_contract *before,
			   const struct vouch_contract *after)
{
	return covers(wide, before) && covers(wide, after);
}

/* The evidence of this claim has no record from before the last barrier. */
static int covers_records(const struct vouch_evidence *evidence,
			  const struct vouch_contract *wide)
{
	const struct vouch_contract *after = &evidence->offer.contract;

	/*@
	  loop invariant 0 <= i <= evidence->grant_count;
	  loop invariant CoversGrants(evidence, wide, i);
	  loop assigns i;
	  loop variant evidence->grant_count - i;
	*/
	for (uint32_t i = 0; i < evidence->grant_count; i++) {
		if (!covers_mixtures(wide, &evidence->grants[i].contract,
				     after))
			return 0;
	}
	/*@
	  loop invariant 0 <= i <= evidence->contract_count;
	  loop invariant CoversRows(evidence, wide, i);
	  loop assigns i;
	  loop variant evidence->contract_count - i;
	*/
	for (uint32_t i = 0; i < evidence->contract_count; i++) {
		if (evidence->contracts[i].pinned != VOUCH_YES ||
		    !covers_mixtures(wide, &evidence->contracts[i].contract,
				     after))
			return 0;
	}
	return 1;
}

static int is_pending(const struct vouch_contract_row *row)
{
	return row->serial > VOUCH_AMENDMENT_SERIALS && row->serial % 2 == 1;
}

static uint32_t last_row(const struct vouch_evidence *evidence)
{
	uint32_t last = 0;

	/*@
	  loop invariant 0 <= last < i <= evidence->contract_count;
	  loop invariant \forall integer r; 0 <= r < i ==>
	    evidence->contracts[r].serial <= evidence->contracts[last].serial;
	  loop assigns i, last;
	  loop variant evidence->contract_count - i;
	*/
	for (uint32_t i = 1; i < evidence->contract_count; i++) {
		if (evidence->contracts[i].serial >
		    evidence->contracts[last].serial)
			last = i;
	}
	return last;
}

/* Rule 865. */
static struct vouch_judgement
transitional(const struct vouch_evidence *evidence)
{
	const uint8_t self = evidence->request.candidate;
	const struct vouch_contract_row *row;

	if (evidence->contract_count == 0)
		return vouch__fails(VOUCH_R_CONTRACT_UNKNOWN, self, 0, 0);
	row = &evidence->contracts[last_row(evidence)];
	if (!is_pending(row) || !covers_records(evidence, &row->contract))
		return vouch__fails(VOUCH_R_TRANSITION_SHORT, self, row->epoch,
				    0);
	return vouch__holds(VOUCH_R_TRANSITION_COVERS, self, row->contract.k,
			    row->contract.member_count);
}

int vouch__amendment_rules(const struct vouch_evidence *evidence,
			   struct vouch_verdict *verdict)
{
	return vouch__rule_apply(verdict, VOUCH_RULE_AMENDABLE,
				 amendable(evidence)) &&
	       vouch__rule_apply(verdict, VOUCH_RULE_TRANSITIONAL,
				 transitional(evidence));
}

/* Rule 870. After a cold start, rule 700 assumes that no unknown epoch has a
 * lower k than the last barrier. The rule applies only to a grant that does not
 * have the barrier's k, and otherwise gives no reason. */
static struct vouch_judgement
barrier_kept(const struct vouch_evidence *evidence,
	     const struct vouch_contract_row *barrier)
{
	const uint8_t self = evidence->request.candidate;
	const uint32_t k = barrier->contract.k;
	const uint32_t offered = evidence->offer.contract.k;

	if (vouch__is_superseded(evidence, barrier->epoch))
		return vouch__holds(VOUCH_R_NONE, self, 0, 0);
	/*@
	  loop invariant 0 <= i <= evidence->grant_count;
	  loop invariant \forall integer g; 0 <= g < i &&
	    evidence->grants[g].epoch == barrier->epoch ==>
	    k <= evidence->grants[g].contract.k;
	  loop assigns i;
	  loop variant evidence->grant_count - i;
	*/
	for (uint32_t i = 0; i < evidence->grant_count; i++) {
		const struct vouch_grant *grant = &evidence->grants[i];

		if (grant->epoch != barrier->epoch || k <= grant->contract.k)
			continue;
		if (offered < k)
			return vouch__fails(VOUCH_R_RAISE_LOST, grant->holder,
					    k, offered);
		return vouch__holds(VOUCH_R_RAISE_KEPT, self, k, 0);
	}
	return vouch__holds(VOUCH_R_NONE, self, 0, 0);
}

int vouch__raise_rule(const struct vouch_evidence *evidence,
		      struct vouch_verdict *verdict)
{
	const struct vouch_contract_row *barrier = vouch__contract_in_force(
		evidence,
		evidence->nodes[evidence->request.candidate].probe.epoch);
	struct vouch_judgement kept;

	if (!barrier)
		return 1;
	kept = barrier_kept(evidence, barrier);
	/*@ assert kept.holds != 0 ==> KeepsRaise(evidence); */
	return kept.reason == VOUCH_R_NONE ||
	       vouch__rule_apply(verdict, VOUCH_RULE_RAISE_KEPT, kept);
}

int vouch__is_applied(const struct vouch_application *facts)
{
	return facts->serial != 0 && facts->reported_run == facts->run &&
	       facts->reported_serial == facts->serial &&
	       facts->stale_processes == 0;
}

int vouch__is_replicated(const struct vouch_replication *facts)
{
	uint32_t count = 0;

	/*@
	  loop invariant 0 <= count <= i <= facts->count;
	  loop invariant \forall subset a;
	    (\forall integer j; 0 <= j < i && In(a, j) ==>
	      facts->flushed[j] < facts->lsn) ==> Size(a, i) + count <= i;
	  loop assigns i, count;
	  loop variant facts->count - i;
	*/
	for (uint32_t i = 0; i < facts->count; i++) {
		if (facts->flushed[i] >= facts->lsn)
			count++;
	}
	return facts->lsn != 0 && count >= facts->k;
}
