/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file predicts whether the kernel will permit a new branch. */
#include "explain/branch_veto.h"

#include "evidence/judged_records.h"
#include "explain/remedy.h"
#include "kernel/decide.h"
#include "kernel/proof/proof_members.h"

static const struct vouch_finding *unproven(const struct vouch_verdict *verdict,
					    int first, int last)
{
	VOUCH_EACH (finding, verdict->findings, verdict->finding_count)
		if (finding->outcome == VOUCH_UNPROVEN &&
		    finding->rule >= first && finding->rule <= last)
			return finding;
	return NULL;
}

/* Omits the former members, unless a grant still names one of them. */
static void former_members_omit(struct vouch_evidence *evidence,
				uint32_t members)
{
	struct vouch_fencing_history *fencing = &evidence->fencing;
	uint32_t kept = 0;

	for (uint32_t node = members; node < evidence->node_count; node++)
		for (uint32_t i = 0; i < evidence->grant_count; i++)
			if (vouch__takes_part(evidence, i, (uint8_t)node))
				return;
	VOUCH_EACH (entry, fencing->entries, fencing->count)
		if (entry->node < members)
			fencing->entries[kept++] = *entry;
	fencing->count = kept;
	evidence->node_count = members;
}

/* The evidence of a running candidate omits the grants before its epoch. After
 * the stop, such grants must not veto for a removed member or a reused epoch.
 * Rule 310 reads no grant before the last one that happened (P6-A1). */
void vouch__older_grants_omit(struct vouch_evidence *evidence, uint32_t members)
{
	VOUCH_LOCAL(struct vouch_verdict, verdict);
	uint64_t last = 0;
	uint32_t kept = 0;

	vouch__decide(evidence, verdict);
	if (!unproven(verdict, VOUCH_RULE_CLASS, VOUCH_RULE_GRANTS_AGREE))
		return;
	vouch__claims_restore(evidence);
	VOUCH_EACH (grant, evidence->grants, evidence->grant_count)
		if (vouch__grant_happened(grant) && grant->epoch > last)
			last = grant->epoch;
	VOUCH_EACH (grant, evidence->grants, evidence->grant_count)
		if (grant->epoch >= last)
			evidence->grants[kept++] = *grant;
	evidence->grant_count = kept;
	former_members_omit(evidence, members);
	vouch__claims_judge(evidence);
}

int vouch__may_lack_commits(const struct vouch_verdict *verdict)
{
	VOUCH_EACH (finding, verdict->findings, verdict->finding_count)
		if (finding->reason == VOUCH_R_GRANTS_DISAGREE ||
		    finding->reason == VOUCH_R_LINEAGE_NUMBER)
			return 1;
	return unproven(verdict, VOUCH_RULE_AUTHORISED_FORK,
			VOUCH_RULE_AUTHORISED_FORK) ||
	       unproven(verdict, VOUCH_RULE_COVERAGE,
			VOUCH_RULE_NONE_DISOWNED) ||
	       unproven(verdict, VOUCH_RULE_SUSPENDED, VOUCH_RULE_RAISE_KEPT) ||
	       unproven(verdict, VOUCH_RULE_READY + 1, VOUCH_RULE_HISTORY_WAL);
}

int vouch__branch_is_vetoed(const struct vouch_evidence *evidence,
			    uint32_t members, int first, int pending,
			    struct vouch_finding *veto)
{
	VOUCH_LOCAL(struct vouch_verdict, verdict);
	VOUCH_LOCAL(struct vouch_verdict, then);
	const struct vouch_finding *finding;

	vouch__decide(evidence, verdict);
	finding = unproven(verdict, VOUCH_RULE_FORM, VOUCH_RULE_FORM);
	if (!finding)
		finding = unproven(verdict, first, pending - 1);
	/* The stop of the database may end these vetoes. The claim is decided
	 * after the real stop (P6-A1). */
	if (finding &&
	    (evidence->claim.kind == VOUCH_KIND_ACCEPTED_LOSS ||
	     evidence->claim.kind == VOUCH_KIND_RESTORE) &&
	    (finding->rule == VOUCH_RULE_CLASS ||
	     finding->rule == VOUCH_RULE_GRANTS_AGREE ||
	     finding->rule == VOUCH_RULE_EXCLUSION)) {
		VOUCH_LOCAL(struct vouch_evidence, stopped);

		vouch__stop_suppose(evidence, stopped);
		if (members > 0)
			vouch__older_grants_omit(stopped, members);
		vouch__decide(stopped, then);
		finding = unproven(then, first, VOUCH_RULE_INFORMED);
	}
	if (!finding)
		finding =
			unproven(verdict, VOUCH_RULE_INFORMED + 1, pending - 1);
	if (!finding)
		finding = unproven(verdict, VOUCH_RULE_BRANCH_BEFORE + 1,
				   UINT16_MAX);
	if (finding)
		*veto = *finding;
	return finding != NULL;
}
