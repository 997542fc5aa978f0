/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Compares each verdict on a promotion with provable.c (P6-F1). If the two
 * differ, either one may be wrong. */
#include "judge/judge.h"

#include "authority/gate.h"
#include "evidence/evidence_json.h"
#include "exceptions.h"
#include "invariants/invariants.h"
#include "judge/provable.h"
#include "kernel/contracts/positions.h"
#include "kernel/proof/proof_void.h"
#include "kernel/rules.h"
#include "machine/control.h"

int judge_is_off;

/* provable.c knows one history and one site, and assumes a valid request. */
static int is_restated(unsigned rule)
{
	return (rule >= VOUCH_RULE_GRANTS_AGREE &&
		rule <= VOUCH_RULE_ATTRIBUTED) ||
	       rule == VOUCH_RULE_RAISE_KEPT;
}

static int is_fenced_by_device(const struct vouch_evidence *evidence, int node)
{
	const struct vouch_fencing_history *history = &evidence->fencing;
	const int accepts_timer =
		evidence->request.watchdog_accepted == VOUCH_YES;
	const int has_timer = history->timer != VOUCH_NO ||
			      history->snapshot_timer != VOUCH_NO;

	VOUCH_EACH (entry, history->entries, history->count)
		if (entry->node == node &&
		    (entry->executor == VOUCH_EXECUTOR_MACHINE ||
		     (entry->executor == VOUCH_EXECUTOR_WATCHDOG &&
		      accepts_timer) ||
		     (entry->executor == VOUCH_EXECUTOR_NODE &&
		      (accepts_timer || !has_timer))))
			return 1;
	return 0;
}

static int is_granted(const struct vouch_evidence *evidence, uint64_t epoch)
{
	VOUCH_EACH (grant, evidence->grants, evidence->grant_count)
		if (grant->epoch == epoch)
			return 1;
	return 0;
}

/* These conditions of a policy's step are necessary, but not sufficient. */
static const char *policy_objection(const struct vouch_evidence *evidence)
{
	const struct vouch_claim *claim = &evidence->claim;
	int has_successor = 0;

	VOUCH_EACH (node, evidence->nodes, evidence->node_count) {
		const struct vouch_probe *probe = &node->probe;

		if (claim->kind == VOUCH_KIND_LOWER &&
		    node->unclean != VOUCH_NO)
			return "lowering beside an unclean node";
		has_successor |= probe->in_recovery == VOUCH_NO &&
				 probe->timeline == probe->epoch_timeline &&
				 probe->epoch > claim->epoch &&
				 is_granted(evidence, probe->epoch);
	}
	VOUCH_EACH (row, evidence->contracts, evidence->contract_count)
		if (claim->kind >= VOUCH_KIND_REVOKE &&
		    evidence->offer.contract.k < row->contract.k)
			return "synchronous set with a lower k";
	if (claim->kind == VOUCH_KIND_REJOIN &&
	    !(has_successor && is_granted(evidence, claim->epoch)))
		return "unproven rejoin";
	return NULL;
}

static const char *change_objection(const struct vouch_evidence *evidence,
				    const struct vouch_verdict *verdict)
{
	if (!amendable(evidence))
		return verdict->permitted == 1 ? "unproven permit" : NULL;
	return verdict->deciding_rule == VOUCH_RULE_TRANSITIONAL &&
			       verdict->permitted != 1
		       ? "needless veto"
		       : NULL;
}

const char *judge_objection(const struct vouch_evidence *evidence,
			    const struct vouch_verdict *verdict)
{
	uint16_t missing;

	/* An operator's confirmation is never shown as fencing (P6-A1a). */
	VOUCH_EACH (finding, verdict->findings, verdict->finding_count)
		if (finding->rule == VOUCH_RULE_E2_FENCED &&
		    finding->outcome == VOUCH_HOLDS &&
		    !is_fenced_by_device(evidence, finding->node))
			return "misnamed fencing";
	if (evidence->claim.kind == VOUCH_KIND_AMEND)
		return change_objection(evidence, verdict);
	if (evidence->claim.kind != VOUCH_KIND_PROMOTION)
		return verdict->permitted == 1 ? policy_objection(evidence)
					       : NULL;
	if (verdict->permitted == 1)
		return provable(evidence, &missing) ? NULL : "unproven permit";
	if (is_restated(verdict->deciding_rule) && provable(evidence, &missing))
		return "needless veto";
	return NULL;
}

void judge_evidence(const struct vouch_evidence *evidence)
{
	static struct vouch_verdict verdict;
	const char *objection;
	uint16_t missing;
	size_t length;
	char *text;

	if (judge_is_off)
		return;
	sim_count("judged verdicts");
	vouch__decide(evidence, &verdict);
	invariants_evidence(evidence, verdict.permitted == 1);
	objection = judge_objection(evidence, &verdict);
	if (!objection)
		return;
	if (sim_trace_level >= 2 &&
	    vouch__evidence_encode(evidence, &text, &length, VOUCH_IGNORED) ==
		    VOUCH_OK)
		(void)fputs(text, sim_output);
	(void)provable(evidence, &missing);
	sim_fail(objection, "the kernel names rule %u, and provable.c step %u",
		 verdict.deciding_rule, missing);
}

SIM_REPLACE(struct vouch_claim_standing, vouch__claim_standing)
(const struct vouch_evidence *evidence, uint32_t g)
{
	const struct vouch_claim_standing standing =
		__real_vouch__claim_standing(evidence, g);

	if (standing.is_omitted)
		sim_count("void claims beside a rival");
	if (!judge_is_off && !standing_is_right(evidence, g, &standing))
		sim_fail("misjudged claim",
			 "the kernel and provable.c differ on epoch %" PRIu64,
			 evidence->grants[g].epoch);
	return standing;
}

/* Each promotion and each `vouch check` passes here. */
SIM_REPLACE(enum vouch_decision, vouch__gate_judge)
(const struct vouch_evidence *evidence, char **document, char **verdict,
 struct vouch_proof **proof, struct vouch_permit *permit,
 struct vouch_error *error)
{
	judge_evidence(evidence);
	liveness_evidence_add(evidence);
	return __real_vouch__gate_judge(evidence, document, verdict, proof,
					permit, error);
}
