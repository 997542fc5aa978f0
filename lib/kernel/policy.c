/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * Rules 800 to 839: the steps of a policy.
 *
 * A contract takes effect with the grant of an ordinary promotion. A standby
 * that knows the grant must satisfy its contract (rules 540 and 560). A standby
 * that may have missed it needs a majority of witnesses (rule 700). Only the
 * primary is sure to have the grant on disk before the first commit. So rule
 * 805 requires that each majority includes the primary, and rule 815 that no
 * standby misses the grant while its Pacemaker keeps running.
 */
#include "kernel/contracts/policy.h"
#include "kernel/intact.h"

/* Half of the numbers that the loss of a site skips (site_order.h). */
enum { EPOCH_GAP_MAX = 500 };

/* Rule 800. A site can be declared lost without a new history. */
static struct vouch_judgement chosen(const struct vouch_evidence *evidence)
{
	const enum vouch_claim_kind kind = evidence->claim.kind;
	const uint8_t self = evidence->request.candidate;

	if (evidence->request.authorized != VOUCH_YES ||
	    evidence->manager != VOUCH_MANAGER_PACEMAKER)
		return vouch__fails(VOUCH_R_POLICY_OFF, self, 0, 0);
	if (kind != VOUCH_KIND_RAISE && kind != VOUCH_KIND_RETURN &&
	    evidence->site.condition != VOUCH_ABSENT)
		return vouch__fails(VOUCH_R_POLICY_SITES, self, 0, 0);
	if (kind < VOUCH_KIND_REJOIN &&
	    evidence->request.authorization != VOUCH_AUTHORIZATION_PACEMAKER)
		return vouch__fails(VOUCH_R_POLICY_OPERATOR, self, 0, 0);
	return vouch__holds(VOUCH_R_POLICY_ON, self, 0, 0);
}

/* Rule 805. A node that boots into a quorum of its own would fence the only
 * node that has every commit. */
static struct vouch_judgement paired(const struct vouch_evidence *evidence)
{
	const struct vouch_fencing_history *fencing = &evidence->fencing;

	if (evidence->node_count > 2)
		return vouch__fails(VOUCH_R_POLICY_MINORITY, VOUCH_NO_NODE,
				    evidence->node_count, 0);
	if (evidence->after.wait_for_all != VOUCH_YES &&
	    evidence->after.voters <= 2)
		return vouch__fails(VOUCH_R_POLICY_BOOTS_ALONE, VOUCH_NO_NODE,
				    0, 0);
	if (fencing->power != VOUCH_YES ||
	    (fencing->timer != VOUCH_NO &&
	     (fencing->timer != VOUCH_YES ||
	      evidence->request.watchdog_accepted != VOUCH_YES)))
		return vouch__fails(VOUCH_R_POLICY_FENCING, VOUCH_NO_NODE, 0,
				    0);
	return vouch__holds(VOUCH_R_POLICY_PAIRED, VOUCH_NO_NODE, 0, 0);
}

/* Returns the only node that accepts writes, or VOUCH_NO_NODE. */
static uint8_t only_writer(const struct vouch_evidence *evidence)
{
	uint8_t found = VOUCH_NO_NODE;

	/*@
	  loop invariant 0 <= i <= evidence->node_count;
	  loop invariant found == VOUCH_NO_NODE || found < i;
	  loop invariant \forall integer j; 0 <= j < i ==>
	    (evidence->nodes[j].probe.in_recovery == VOUCH_NO <==> j == found);
	  loop assigns i, found;
	  loop variant evidence->node_count - i;
	*/
	for (uint8_t i = 0; i < evidence->node_count; i++) {
		if (evidence->nodes[i].probe.in_recovery != VOUCH_NO)
			continue;
		if (found != VOUCH_NO_NODE)
			return VOUCH_NO_NODE;
		found = i;
	}
	return found;
}

static int has_newest_grant(const struct vouch_evidence *evidence, uint8_t node)
{
	const struct vouch_probe *probe = &evidence->nodes[node].probe;

	if (probe->condition != VOUCH_PRESENT ||
	    probe->timeline != probe->epoch_timeline ||
	    probe->epoch != vouch__newest_epoch(evidence))
		return 0;
	/*@
	  loop invariant 0 <= i <= evidence->grant_count;
	  loop assigns i;
	  loop variant evidence->grant_count - i;
	*/
	for (uint32_t i = 0; i < evidence->grant_count; i++) {
		const struct vouch_grant *grant = &evidence->grants[i];

		if (grant->epoch == probe->epoch && grant->holder == node &&
		    grant->outcome == VOUCH_GRANT_DONE &&
		    vouch__name_equal(grant->incarnation, probe->incarnation))
			return 1;
	}
	return 0;
}

/* Rule 810. The primary changes the contract, and any other node rejoins. */
static struct vouch_judgement led(const struct vouch_evidence *evidence,
				  uint8_t writer)
{
	const uint8_t self = evidence->request.candidate;

	if (writer >= evidence->node_count ||
	    (evidence->claim.kind == VOUCH_KIND_REJOIN ? writer == self
						       : writer != self) ||
	    !has_newest_grant(evidence, writer))
		return vouch__fails(VOUCH_R_POLICY_UNLED, self, 0, 0);
	return vouch__holds(VOUCH_R_POLICY_LED, writer,
			    evidence->nodes[writer].probe.epoch, 0);
}

/* No operator's assertion replaces the fencing. */
static int cannot_miss(const struct vouch_evidence *evidence, uint8_t peer)
{
	const struct vouch_node *node = &evidence->nodes[peer];

	return node->unclean == VOUCH_NO &&
	       (vouch__is_seen(evidence, peer) ||
		(node->online == VOUCH_NO &&
		 node->probe.condition == VOUCH_ABSENT));
}

static int is_witness(const struct vouch_evidence *evidence, uint8_t node)
{
	const struct vouch_node_witness *own = &evidence->witnesses.nodes[node];

	return evidence->witnesses.condition == VOUCH_PRESENT &&
	       vouch__journal_is_intact(evidence, node) &&
	       own->uninterrupted == VOUCH_YES &&
	       own->generation >= evidence->witnesses.doubted;
}

/* Rule 815. */
static struct vouch_judgement missing(const struct vouch_evidence *evidence,
				      uint8_t writer)
{
	const uint32_t members = evidence->node_count;
	uint32_t online = 0;

	if (!is_witness(evidence, writer))
		return vouch__fails(VOUCH_R_POLICY_NO_WITNESS, writer, 0, 0);
	/*@
	  loop invariant 0 <= online <= i <= members;
	  loop invariant \forall integer j; 0 <= j < i ==>
	    CannotMiss(evidence, j);
	  loop assigns i, online;
	  loop variant members - i;
	*/
	for (uint8_t i = 0; i < members; i++) {
		if (!cannot_miss(evidence, i))
			return vouch__fails(VOUCH_R_POLICY_ASTRAY, i, 0, 0);
		if (evidence->nodes[i].online == VOUCH_YES)
			online++;
	}
	return vouch__holds(online < members ? VOUCH_R_POLICY_GONE
					     : VOUCH_R_POLICY_TOLD,
			    writer, online, members);
}

static int is_near(const struct vouch_evidence *evidence, uint8_t peer)
{
	const struct vouch_probe *own =
		&evidence->nodes[evidence->request.candidate].probe;
	const struct vouch_probe *probe = &evidence->nodes[peer].probe;
	const uint64_t written = vouch__probe_end(own);
	const uint64_t received = vouch__probe_end(probe);

	return evidence->nodes[peer].online == VOUCH_YES &&
	       probe->condition == VOUCH_PRESENT &&
	       probe->in_recovery == VOUCH_YES &&
	       probe->timeline == own->timeline &&
	       (written <= received ||
		written - received <= VOUCH_CAUGHT_UP_BYTES);
}

static int is_eligible(const struct vouch_evidence *evidence, uint8_t peer)
{
	return is_near(evidence, peer) &&
	       vouch__is_admitted(evidence, peer,
				  evidence->nodes[peer].probe.incarnation);
}

/* Rule 820. */
static struct vouch_judgement caught_up(const struct vouch_evidence *evidence)
{
	const struct vouch_contract *wanted = &evidence->offer.contract;
	const uint32_t k = wanted->k;

	if (k == 0)
		return vouch__fails(VOUCH_R_POLICY_FAR, VOUCH_NO_NODE, k, 0);
	/*@
	  loop invariant 0 <= i <= k;
	  loop invariant \forall integer j; 0 <= j < i ==>
	    CaughtUp(evidence, wanted->members[j]);
	  loop assigns i;
	  loop variant k - i;
	*/
	for (uint32_t i = 0; i < k; i++) {
		if (!is_eligible(evidence, wanted->members[i]))
			return vouch__fails(VOUCH_R_POLICY_FAR,
					    wanted->members[i], k, 0);
	}
	return vouch__holds(VOUCH_R_POLICY_NEAR, VOUCH_NO_NODE, k, 0);
}

/* A new member needs no admission, because that commit may wait for it. */
static struct vouch_judgement replaces(const struct vouch_evidence *evidence,
				       const struct vouch_contract *before)
{
	const struct vouch_contract *wanted = &evidence->offer.contract;

	if (wanted->k < before->k)
		return vouch__fails(VOUCH_R_SET_LOWERS_K, VOUCH_NO_NODE,
				    wanted->k, before->k);
	/*@
	  loop invariant 0 <= i <= wanted->member_count;
	  loop invariant \forall integer m; 0 <= m < i ==>
	    StaysOrIsNear(evidence, before, wanted->members[m]);
	  loop assigns i;
	  loop variant wanted->member_count - i;
	*/
	for (uint32_t i = 0; i < wanted->member_count; i++) {
		const uint8_t member = wanted->members[i];

		if (!vouch__has_member(before, member) &&
		    !is_near(evidence, member))
			return vouch__fails(VOUCH_R_SET_MEMBER_FAR, member, 0,
					    0);
	}
	return vouch__holds(VOUCH_R_SET_KEEPS_K, VOUCH_NO_NODE, wanted->k,
			    wanted->member_count);
}

/* Rule 825. After a cold start, rule 700 relies on the k of the last barrier,
 * but not on its members. Rules 860 and 865 judge the change itself. */
static struct vouch_judgement regrouped(const struct vouch_evidence *evidence,
					uint8_t writer)
{
	const struct vouch_contract_row *barrier = vouch__contract_in_force(
		evidence, evidence->nodes[writer].probe.epoch);

	if (!barrier)
		return vouch__fails(VOUCH_R_CONTRACT_UNKNOWN, writer, 0, 0);
	return replaces(evidence, &barrier->contract);
}

/* Rule 830. Each later promotion of this history has proven that it had every
 * commit that the epoch acknowledged under its contract. */
static struct vouch_judgement discardable(const struct vouch_evidence *evidence,
					  uint8_t writer)
{
	const struct vouch_probe *primary = &evidence->nodes[writer].probe;
	const uint8_t self = evidence->request.candidate;
	const struct vouch_history *history = &evidence->history.present;
	const uint64_t epoch = evidence->claim.epoch;
	int is_granted = 0;

	/* Only the skipped numbers may be left of the loss of a site. */
	if (epoch == 0 || epoch >= primary->epoch ||
	    primary->epoch > epoch + EPOCH_GAP_MAX ||
	    evidence->branch.directory.system_id != primary->system_id)
		return vouch__fails(VOUCH_R_POLICY_UNATTRIBUTED, self, 0, 0);
	if (epoch < history->first_epoch ||
	    (history->first_epoch == 0 && history->id > VOUCH_HISTORY_UNNAMED))
		return vouch__fails(VOUCH_R_POLICY_LOSS, self, epoch, 0);
	/*@
	  loop invariant 0 <= i <= evidence->grant_count;
	  loop invariant is_granted != 0 ==> Granted(evidence, epoch);
	  loop invariant \forall integer g; 0 <= g < i ==>
	    KeptContract(&evidence->grants[g], epoch);
	  loop assigns i, is_granted;
	  loop variant evidence->grant_count - i;
	*/
	for (uint32_t i = 0; i < evidence->grant_count; i++) {
		const struct vouch_grant *grant = &evidence->grants[i];

		if ((grant->epoch == epoch && grant->contract.k == 0) ||
		    (grant->epoch >= epoch &&
		     grant->outcome == VOUCH_GRANT_DISOWNED))
			return vouch__fails(VOUCH_R_POLICY_ASYNCHRONOUS, self,
					    grant->epoch, 0);
		if (grant->epoch == epoch &&
		    grant->outcome != VOUCH_GRANT_UNKNOWN)
			is_granted = 1;
	}
	if (!is_granted)
		return vouch__fails(VOUCH_R_POLICY_UNATTRIBUTED, self, 0, 0);
	return vouch__holds(VOUCH_R_POLICY_UNACKNOWLEDGED, self, epoch, 0);
}

static int step_rule(const struct vouch_evidence *evidence,
		     struct vouch_verdict *verdict, uint8_t writer)
{
	if (evidence->claim.kind == VOUCH_KIND_LOWER)
		return vouch__rule_apply(verdict, VOUCH_RULE_POLICY_MISSING,
					 missing(evidence, writer));
	if (evidence->claim.kind == VOUCH_KIND_RAISE)
		return vouch__rule_apply(verdict, VOUCH_RULE_POLICY_CAUGHT_UP,
					 caught_up(evidence));
	if (evidence->claim.kind >= VOUCH_KIND_REVOKE)
		return vouch__rule_apply(verdict, VOUCH_RULE_POLICY_MEMBERS,
					 regrouped(evidence, writer));
	return vouch__rule_apply(verdict, VOUCH_RULE_POLICY_DISCARD,
				 discardable(evidence, writer));
}

int vouch__policy_applies(const struct vouch_evidence *evidence,
			  struct vouch_verdict *verdict)
{
	return vouch__rule_apply(verdict, VOUCH_RULE_POLICY_CHOSEN,
				 chosen(evidence)) &&
	       (evidence->claim.kind != VOUCH_KIND_LOWER ||
		vouch__rule_apply(verdict, VOUCH_RULE_POLICY_PAIR,
				  paired(evidence)));
}

int vouch__policy_rules(const struct vouch_evidence *evidence,
			struct vouch_verdict *verdict)
{
	const uint8_t writer = only_writer(evidence);

	return vouch__policy_applies(evidence, verdict) &&
	       vouch__rule_apply(verdict, VOUCH_RULE_POLICY_PRIMARY,
				 led(evidence, writer)) &&
	       step_rule(evidence, verdict, writer);
}

int vouch__primary_rule(const struct vouch_evidence *evidence,
			struct vouch_verdict *verdict)
{
	return vouch__rule_apply(verdict, VOUCH_RULE_POLICY_PRIMARY,
				 led(evidence, only_writer(evidence)));
}
