/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* The findings about the policies. */
#include "diagnosis/findings/detection.h"
#include "records/authority/cluster_records.h"
#include "records/events/cluster_history.h"

int is_lowered(const struct look *snapshot)
{
	const struct vouch_cluster_grant *last =
		vouch__granted_last(snapshot->grants, snapshot->recorded_count,
				    VOUCH_GRANTED_STANDING);

	if (last && last->amendment.number != 0)
		return last->k < last->amendment.full_k;
	return last && vouch__starts_with(last->request_id, VOUCH_LOWERED);
}

int detect_lowered_contract(struct detection *it)
{
	if (!is_lowered(it->snapshot))
		return NOT_FOUND;
	say(it,
	    "the policy has lowered the contract, so a failover may be vetoed");
	fix(it, "Start the missing standbys. vouch raises the contract when "
		"they have caught up.");
	return FOUND;
}

static int unprovable(struct detection *it, enum vouch_claim_kind kind,
		      const char *policy)
{
	const struct look *snapshot = it->snapshot;
	struct vouch_error error = { 0 };

	if (!snapshot->is_evidence_known)
		return NOT_FOUND;
	if (vouch__policy_check(&snapshot->evidence, kind, &error) ==
		    VOUCH_OK &&
	    (kind != VOUCH_KIND_LOWER ||
	     vouch__policy_restart_check(&snapshot->recovery, &error) ==
		     VOUCH_OK)) {
		say(it, "the policy %s applies to this cluster", policy);
		return NOT_FOUND;
	}
	say(it, "the policy %s is refused: %s", policy, error.text);
	fix(it, "Meet that requirement, or remove %s from the resource.",
	    policy);
	return FOUND;
}

int detect_unprovable_lowering(struct detection *it)
{
	return it->snapshot->setup.continues_alone &&
	       unprovable(it, VOUCH_KIND_LOWER, "without_standby=continue");
}

int detect_unprovable_rejoin(struct detection *it)
{
	return it->snapshot->setup.rejoins_itself &&
	       unprovable(it, VOUCH_KIND_REJOIN, "rejoin=automatic");
}

int detect_unprovable_revocation(struct detection *it)
{
	const struct look *snapshot = it->snapshot;

	if (!snapshot->setup.revokes_absent)
		return NOT_FOUND;
	if (snapshot->config->loads_module &&
	    snapshot->config->member_count > 2)
		return unprovable(it, VOUCH_KIND_REVOKE,
				  "absent_standby=revoke");
	say(it, "the policy absent_standby=revoke is refused: it needs "
		"server_module=on, and at least three members");
	fix(it, "Meet that requirement, or remove absent_standby=revoke from "
		"the resource.");
	return FOUND;
}

int detect_revoked_standby(struct detection *it)
{
	const struct look *snapshot = it->snapshot;
	const struct vouch_cluster_grant *last =
		vouch__granted_last(snapshot->grants, snapshot->recorded_count,
				    VOUCH_GRANTED_STANDING);
	char text[DOCTOR_TEXT_SIZE];

	if (!last || last->amendment.revoked[0] == '\0' ||
	    vouch__amendment_is_pending(last))
		return NOT_FOUND;
	VOUCH_PRINT(text,
		    "the policy has removed %s from the synchronous set. A "
		    "standby returns when it has caught up.",
		    last->amendment.revoked);
	remark(it, text);
	return FOUND;
}

int detect_refused_policy(struct detection *it)
{
	const char *refusal = it->snapshot->policy.refusal;
	char text[DOCTOR_TEXT_SIZE];

	if (refusal[0] == '\0')
		return NOT_FOUND;
	VOUCH_PRINT(text, "the policy on %s cannot act: %.800s",
		    it->snapshot->config->node, refusal);
	say(it, "%s", text);
	fix(it, "To see how to take the step manually, run: vouch status");
	remark(it, text);
	return FOUND;
}
