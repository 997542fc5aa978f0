/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* Which rules each kind of claim needs, and which epoch a permit grants. */
#include "kernel/contracts/gate.h"

static int cluster_rules(const struct vouch_evidence *evidence,
			 struct vouch_verdict *verdict)
{
	const enum vouch_claim_kind kind = evidence->claim.kind;

	if (kind == VOUCH_KIND_ADOPTION || kind == VOUCH_KIND_REPETITION ||
	    kind == VOUCH_KIND_SITE_JOIN || kind == VOUCH_KIND_SITE_YIELD)
		return vouch__form_holds(evidence, verdict);
	if (kind == VOUCH_KIND_SITE_CEDE || kind == VOUCH_KIND_SITE_TAKE ||
	    kind == VOUCH_KIND_SITE_LOSS || kind == VOUCH_KIND_REJOIN)
		return vouch__view_holds(evidence, verdict);
	if (kind == VOUCH_KIND_ACCEPTED_LOSS || kind == VOUCH_KIND_RESTORE ||
	    kind == VOUCH_KIND_UPGRADE || kind == VOUCH_KIND_UPGRADE_BACK ||
	    kind == VOUCH_KIND_LOWER || kind == VOUCH_KIND_RAISE ||
	    kind == VOUCH_KIND_AMEND || kind == VOUCH_KIND_REVOKE ||
	    kind == VOUCH_KIND_RETURN)
		return vouch__exclusion_holds(evidence, verdict);
	return vouch__promotion_holds(evidence, verdict);
}

/* Rule 690. */
static struct vouch_judgement repetition(const struct vouch_evidence *evidence)
{
	const uint64_t epoch = evidence->claim.epoch;
	const uint8_t self = evidence->request.candidate;
	int is_own = 0;

	/*@
	  loop invariant 0 <= i <= evidence->grant_count;
	  loop invariant is_own != 0 ==> \exists integer g; 0 <= g < i &&
	    evidence->grants[g].source == VOUCH_SOURCE_JOURNAL &&
	    evidence->grants[g].epoch == epoch &&
	    evidence->grants[g].holder == self &&
	    Happened(&evidence->grants[g]);
	  loop invariant \forall integer g; 0 <= g < i &&
	    evidence->grants[g].source == VOUCH_SOURCE_CLUSTER ==>
	    evidence->grants[g].epoch < epoch;
	  loop assigns i, is_own;
	  loop variant evidence->grant_count - i;
	*/
	for (uint32_t i = 0; i < evidence->grant_count; i++) {
		const struct vouch_grant *grant = &evidence->grants[i];

		if (grant->source == VOUCH_SOURCE_CLUSTER &&
		    grant->epoch >= epoch)
			return vouch__fails(VOUCH_R_REPEAT_OUTDATED, self,
					    epoch, grant->epoch);
		if (grant->source == VOUCH_SOURCE_JOURNAL &&
		    grant->epoch == epoch && grant->holder == self &&
		    vouch__grant_happened(grant))
			is_own = 1;
	}
	return is_own ? vouch__holds(VOUCH_R_REPEATED, self, epoch, 0)
		      : vouch__fails(VOUCH_R_REPEAT_UNKNOWN, self, epoch, 0);
}

/* Rule 695. Without the module, a query timeout makes the new primary confirm a
 * commit that the next failover can lose. */
static int module_rule(const struct vouch_evidence *evidence,
		       struct vouch_verdict *verdict)
{
	const struct vouch_claim *claim = &evidence->claim;
	const uint8_t self = evidence->request.candidate;

	/*@
	  loop invariant 0 <= i <= VOUCH_NODES_MAX;
	  loop invariant \forall integer n; 0 <= n < i ==>
	    evidence->claim.degraded[n] != self;
	  loop assigns i;
	  loop variant VOUCH_NODES_MAX - i;
	*/
	for (uint32_t i = 0; i < claim->degraded_count && i < VOUCH_NODES_MAX;
	     i++) {
		if (claim->degraded[i] == self)
			return vouch__rule_apply(
				verdict, VOUCH_RULE_MODULE,
				vouch__fails(VOUCH_R_MODULE_MISSING, self, 0,
					     0));
	}
	if (claim->degraded_count == 0)
		return 1;
	return vouch__rule_apply(
		verdict, VOUCH_RULE_MODULE,
		vouch__holds(VOUCH_R_MODULE_LOADED, self, 0, 0));
}

/* Rule 697. The WAL cannot bring back a file that is older than the last
 * restartpoint. An accepted loss names only WAL, so it excuses no such file. */
static int data_rule(const struct vouch_evidence *evidence,
		     struct vouch_verdict *verdict)
{
	const struct vouch_claim *claim = &evidence->claim;
	const uint8_t self = evidence->request.candidate;
	const enum vouch_reason reason = claim->unchecked == VOUCH_YES
						 ? VOUCH_R_DATA_UNCHECKED
						 : VOUCH_R_DATA_MISSING;

	if (claim->incomplete_count == 0 ||
	    (claim->kind != VOUCH_KIND_PROMOTION &&
	     claim->kind != VOUCH_KIND_ACCEPTED_LOSS &&
	     claim->kind != VOUCH_KIND_RESTORE))
		return 1;
	/*@
	  loop invariant 0 <= i <= VOUCH_NODES_MAX;
	  loop invariant \forall integer n; 0 <= n < i ==>
	    evidence->claim.incomplete[n] != self;
	  loop assigns i;
	  loop variant VOUCH_NODES_MAX - i;
	*/
	for (uint32_t i = 0; i < claim->incomplete_count && i < VOUCH_NODES_MAX;
	     i++) {
		if (claim->incomplete[i] == self)
			return vouch__rule_apply(
				verdict, VOUCH_RULE_DATA,
				vouch__fails(reason, self, 0, 0));
	}
	return vouch__rule_apply(
		verdict, VOUCH_RULE_DATA,
		vouch__holds(VOUCH_R_DATA_COMPLETE, self, 0, 0));
}

/* Every part is examined, so that a veto names all that is missing. */
static int grant_rules(const struct vouch_evidence *evidence,
		       struct vouch_verdict *verdict)
{
	const int repeats = evidence->claim.kind != VOUCH_KIND_REPETITION ||
			    vouch__rule_apply(verdict, VOUCH_RULE_REPETITION,
					      repetition(evidence));
	const int has_data = data_rule(evidence, verdict);
	const int witnessed = vouch__witness_rules(evidence, verdict);
	const int of_one_history = vouch__history_rules(evidence, verdict);
	const int may_branch = vouch__new_branch_rules(evidence, verdict);
	const int sites_agree = vouch__site_rules(evidence, verdict);

	return repeats && has_data && witnessed && of_one_history &&
	       may_branch && sites_agree;
}

static int gate_rules(const struct vouch_evidence *evidence,
		      struct vouch_verdict *verdict)
{
	if (evidence->claim.kind == VOUCH_KIND_AMEND)
		return vouch__history_rules(evidence, verdict) &&
		       vouch__site_rules(evidence, verdict) &&
		       vouch__primary_rule(evidence, verdict) &&
		       vouch__resume_rules(evidence, verdict) &&
		       vouch__amendment_rules(evidence, verdict);
	if (evidence->claim.kind < VOUCH_KIND_LOWER ||
	    evidence->claim.kind > VOUCH_KIND_RETURN)
		return (evidence->claim.kind != VOUCH_KIND_PROMOTION ||
			module_rule(evidence, verdict)) &&
		       grant_rules(evidence, verdict) &&
		       vouch__resume_rules(evidence, verdict) &&
		       (evidence->claim.kind != VOUCH_KIND_PROMOTION ||
			vouch__raise_rule(evidence, verdict));
	return vouch__history_rules(evidence, verdict) &&
	       vouch__policy_rules(evidence, verdict) &&
	       vouch__resume_rules(evidence, verdict);
}

/* A live change and the step of a policy stay in the newest epoch. */
static uint64_t granted_epoch(const struct vouch_evidence *evidence)
{
	if (evidence->claim.kind == VOUCH_KIND_REPETITION)
		return evidence->claim.epoch;
	if (evidence->claim.kind >= VOUCH_KIND_LOWER)
		return vouch__newest_epoch(evidence);
	if (evidence->claim.kind >= VOUCH_KIND_SITE_JOIN)
		return vouch__site_epoch(evidence);
	if (evidence->claim.kind == VOUCH_KIND_ADOPTION)
		return 1;
	return vouch__newest_epoch(evidence) + 1;
}

/* A plan shows every rule of its claim, also after a veto. A promotion's
 * verdict ends with the rules of the cluster if one of them fails. */
static int all_hold(const struct vouch_evidence *evidence,
		    struct vouch_verdict *verdict)
{
	int holds;

	if (evidence->claim.kind == VOUCH_KIND_UNSTATED)
		return cluster_rules(evidence, verdict);
	if (evidence->claim.kind == VOUCH_KIND_PROMOTION)
		return cluster_rules(evidence, verdict) &&
		       gate_rules(evidence, verdict);
	if (!vouch__form_holds(evidence, verdict))
		return 0;
	holds = cluster_rules(evidence, verdict);
	return gate_rules(evidence, verdict) && holds;
}

void vouch__decide(const struct vouch_evidence *evidence,
		   struct vouch_verdict *verdict)
{
	const int permitted = all_hold(evidence, verdict) != 0;

	verdict->epoch = permitted ? (int64_t)granted_epoch(evidence) : 0;
	verdict->permitted = permitted;
}
