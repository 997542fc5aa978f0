/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * Rules 850 to 859: a fenced node may only have been suspended (P6-S1).
 *
 * Both rules examine the last grant. The claim of that grant has met the same
 * rules for the grant before it.
 */
#include "kernel/contracts/resume.h"

static int is_void(const struct vouch_evidence *evidence, uint64_t epoch)
{
	const struct vouch_grant_view view = vouch__grant_of(evidence, epoch);

	return view.outcome == VOUCH_GRANT_VOID;
}

/* Returns the newest grant that is not void, or the number of grants. */
static uint32_t last_grant(const struct vouch_evidence *evidence)
{
	const uint32_t count = evidence->grant_count;
	uint32_t last = count;

	/*@
	  loop invariant 0 <= i <= count && 0 <= last <= count;
	  loop invariant last < count ==>
	    !Void(evidence, evidence->grants[last].epoch);
	  loop invariant \forall integer h; 0 <= h < i &&
	    !Void(evidence, evidence->grants[h].epoch) ==> last < count &&
	    evidence->grants[h].epoch <= evidence->grants[last].epoch;
	  loop assigns i, last;
	  loop variant count - i;
	*/
	for (uint32_t i = 0; i < count; i++) {
		if (!is_void(evidence, evidence->grants[i].epoch) &&
		    (last == count ||
		     evidence->grants[i].epoch > evidence->grants[last].epoch))
			last = i;
	}
	return last;
}

static int is_kept_down(const struct vouch_evidence *evidence, uint8_t node)
{
	return evidence->nodes[node].probe.condition == VOUCH_ABSENT &&
	       vouch__is_seen(evidence, node) &&
	       vouch__is_said_stopped(&evidence->nodes[node]);
}

static int has_ended(const struct vouch_evidence *evidence, uint8_t node,
		     uint64_t epoch)
{
	const struct vouch_seal *seal = &evidence->seal;

	return evidence->nodes[node].probe.in_recovery == VOUCH_YES ||
	       is_kept_down(evidence, node) ||
	       (seal->condition == VOUCH_PRESENT && seal->epoch == epoch &&
		seal->unbroken == VOUCH_YES) ||
	       vouch__is_asserted(evidence, node, epoch);
}

static int is_detached(const struct vouch_evidence *evidence, uint8_t node,
		       uint64_t epoch, int lenient)
{
	const struct vouch_resume_facts *facts = &evidence->resume;

	return is_kept_down(evidence, node) ||
	       (facts->order < evidence->nodes[node].probe.order &&
		(facts->nodes[node].epoch == epoch ||
		 (lenient && facts->nodes[node].supported == VOUCH_NO)));
}

/* A veto names a member that has responded, because that member can act. */
static struct vouch_judgement starved(const struct vouch_evidence *evidence,
				      uint32_t g, int lenient)
{
	const struct vouch_grant *grant = &evidence->grants[g];
	uint8_t named = evidence->request.candidate;
	uint32_t connected = 0;

	/*@
	  loop invariant 0 <= connected <= i <= grant->contract.member_count;
	  loop invariant \forall subset a;
	    (\forall integer j; 0 <= j < i && In(a, j) ==>
	      !Detached(evidence, grant->contract.members[j], grant->epoch,
			lenient)) ==> Size(a, i) <= connected;
	  loop assigns i, connected, named;
	  loop variant grant->contract.member_count - i;
	*/
	for (uint32_t i = 0; i < grant->contract.member_count; i++) {
		const uint8_t node = grant->contract.members[i];

		if (is_detached(evidence, node, grant->epoch, lenient))
			continue;
		connected++;
		if (evidence->nodes[node].probe.condition == VOUCH_PRESENT)
			named = node;
	}
	if (connected >= grant->contract.k)
		return vouch__fails(VOUCH_R_STILL_CONNECTED, named,
				    grant->epoch, 0);
	return vouch__holds(lenient ? VOUCH_R_DISCONNECT_UNSUPPORTED
				    : VOUCH_R_DISCONNECTED,
			    grant->holder, 0, 0);
}

/* Rule 850. */
static struct vouch_judgement
disconnected(const struct vouch_evidence *evidence, uint32_t g)
{
	const struct vouch_grant *grant = &evidence->grants[g];
	struct vouch_judgement proven;

	if (has_ended(evidence, grant->holder, grant->epoch))
		return vouch__holds(VOUCH_R_DISCONNECT_NEEDLESS, grant->holder,
				    0, 0);
	proven = starved(evidence, g, 0);
	return proven.holds ? proven : starved(evidence, g, 1);
}

/* Rule 855. Only a switchover can follow a grant with k=0, so its holder may
 * return alone after a crash. A peer that is merely online proves nothing,
 * because this node's CIB may have replaced the peer's CIB. */
static struct vouch_judgement accompanied(const struct vouch_evidence *evidence,
					  uint32_t g)
{
	const uint8_t self = evidence->request.candidate;

	if (evidence->claim.kind == VOUCH_KIND_PROMOTION &&
	    evidence->grants[g].contract.k == 0 &&
	    evidence->own.ended_epoch == evidence->grants[g].epoch &&
	    evidence->grants[g].holder == self)
		return vouch__holds(VOUCH_R_SUSPENDED_HARMLESS, self, 0, 0);
	/*@
	  loop invariant 0 <= i <= evidence->node_count;
	  loop invariant \forall integer n; 0 <= n < i ==>
	    ShowsJournal(evidence, n);
	  loop assigns i;
	  loop variant evidence->node_count - i;
	*/
	for (uint8_t i = 0; i < evidence->node_count; i++) {
		if (evidence->nodes[i].online != VOUCH_YES ||
		    !vouch__journal_is_intact(evidence, i))
			return vouch__fails(VOUCH_R_SUSPENDED_ALONE, i, 0, 0);
	}
	return vouch__holds(VOUCH_R_SUSPENDED_HARMLESS, self, 0, 0);
}

int vouch__resume_rules(const struct vouch_evidence *evidence,
			struct vouch_verdict *verdict)
{
	const int promotes = evidence->claim.kind == VOUCH_KIND_PROMOTION;
	const uint32_t g = last_grant(evidence);

	if (g == evidence->grant_count)
		return 1;
	if (promotes && evidence->resume.order != 0 &&
	    !vouch__rule_apply(verdict, VOUCH_RULE_DISCONNECTED,
			       disconnected(evidence, g)))
		return 0;
	if (evidence->resume.suspended != VOUCH_YES ||
	    (!promotes && evidence->claim.kind != VOUCH_KIND_LOWER &&
	     evidence->claim.kind != VOUCH_KIND_AMEND))
		return 1;
	return vouch__rule_apply(verdict, VOUCH_RULE_SUSPENDED,
				 accompanied(evidence, g));
}
