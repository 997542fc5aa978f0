/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "evidence/judged_records.h"

#include "kernel/proof/proof_void.h"

int vouch__rows_judge(struct vouch_evidence *evidence)
{
	int is_own_void = 0;

	for (uint32_t i = 0; i < evidence->node_count; i++) {
		struct vouch_probe *probe = &evidence->nodes[i].probe;
		const int is_own = i == evidence->request.candidate;

		if (!vouch__row_is_void(&evidence->history.present, probe))
			continue;
		evidence->read_epochs[i] = probe->epoch;
		evidence->read_epoch_timelines[i] = probe->epoch_timeline;
		/* Rule 550 vetoes beside a standby that names no epoch, so
		 * another node stands at the adoption's. */
		probe->epoch = probe->epoch_timeline = !is_own;
		is_own_void |= is_own;
	}
	return is_own_void;
}

void vouch__claims_judge(struct vouch_evidence *evidence)
{
	struct vouch_grant judged[VOUCH_GRANTS_MAX];
	const uint32_t count = evidence->grant_count;
	uint32_t kept = 0;

	for (uint32_t i = 0; i < count; i++) {
		const struct vouch_claim_standing standing =
			vouch__claim_standing(evidence, i);
		struct vouch_grant *grant = &judged[kept];

		memcpy(grant, &evidence->grants[i], sizeof(*grant));
		grant->outcome = standing.outcome;
		grant->follows = standing.follows;
		if (standing.has_missed_rival)
			memset(grant->incarnation, 0, VOUCH_NAME_SIZE);
		kept += !standing.is_omitted;
	}
	if (kept == count &&
	    memcmp(judged, evidence->grants, count * sizeof(*judged)) == 0)
		return;
	memcpy(evidence->read_grants, evidence->grants,
	       count * sizeof(*judged));
	evidence->read_grant_count = count;
	memcpy(evidence->grants, judged, kept * sizeof(*judged));
	evidence->grant_count = kept;
}

void vouch__claims_restore(struct vouch_evidence *evidence)
{
	if (evidence->read_grant_count == 0)
		return;
	memcpy(evidence->grants, evidence->read_grants,
	       evidence->read_grant_count * sizeof(*evidence->grants));
	evidence->grant_count = evidence->read_grant_count;
	evidence->read_grant_count = 0;
}

void vouch__records_judge(struct vouch_evidence *evidence)
{
	evidence->as_read = VOUCH_UNKNOWN;
	(void)vouch__rows_judge(evidence);
	vouch__claims_judge(evidence);
}

static void records_restore(struct vouch_evidence *evidence)
{
	evidence->as_read = VOUCH_YES;
	vouch__claims_restore(evidence);
	for (uint32_t i = 0; i < evidence->node_count; i++) {
		struct vouch_probe *probe = &evidence->nodes[i].probe;

		if (evidence->read_epochs[i] == 0)
			continue;
		probe->epoch = evidence->read_epochs[i];
		probe->epoch_timeline = evidence->read_epoch_timelines[i];
		evidence->read_epochs[i] = 0;
	}
}

static int is_changed(const struct vouch_evidence *evidence)
{
	for (uint32_t i = 0; i < evidence->node_count; i++)
		if (evidence->read_epochs[i] != 0)
			return 1;
	return evidence->read_grant_count != 0;
}

enum vouch_error_code
vouch__records_as_read(const struct vouch_evidence *evidence,
		       struct vouch_evidence **as_read,
		       struct vouch_error *error)
{
	struct vouch_evidence *copy;

	*as_read = NULL;
	if (!is_changed(evidence))
		return VOUCH_OK;
	copy = malloc(sizeof(*copy));
	if (!copy)
		return VOUCH_NO_MEMORY(error);
	memcpy(copy, evidence, sizeof(*copy));
	records_restore(copy);
	vouch__records_judge(copy);
	if (memcmp(copy, evidence, sizeof(*copy)) != 0) {
		free(copy);
		return VOUCH_OK;
	}
	records_restore(copy);
	*as_read = copy;
	return VOUCH_OK;
}
