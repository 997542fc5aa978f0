/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file presents the amendments of live changes as grants and contract
 * rows. Each record of a grant gets the contract of its newest amendment. Rule
 * 560 binds a candidate without the epoch's row to that contract. Any other
 * candidate is bound by rule 520, through an additional row (P6-S1).
 */
#include "evidence/collect.h"
#include "evidence/collection.h"
#include "kernel/proof/proof_amendment.h"

static struct vouch_cluster_grant *amended_find(struct vouch_amended *amended,
						uint64_t epoch,
						const char *holder,
						const char *incarnation)
{
	for (uint32_t i = 0; amended && i < amended->count; i++) {
		struct vouch_cluster_grant *grant = &amended->grants[i];

		if (grant->epoch == epoch &&
		    strcmp(grant->holder, holder) == 0 &&
		    strcmp(grant->incarnation, incarnation) == 0)
			return grant;
	}
	return NULL;
}

void vouch__collection_amendments(struct vouch_collection *collection,
				  const struct vouch_cluster_grant *grants,
				  uint32_t count)
{
	struct vouch_amended *amended = collection->amended;

	VOUCH_EACH (grant, grants, count) {
		struct vouch_cluster_grant *known;

		if (!amended || grant->amendment.number == 0 ||
		    grant->epoch < collection->logged_epoch)
			continue;
		known = amended_find(amended, grant->epoch, grant->holder,
				     grant->incarnation);
		if (known)
			(void)vouch__grant_amend(known, grant);
		else if (amended->count < VOUCH_COUNT(amended->grants))
			amended->grants[amended->count++] = *grant;
		else
			amended->is_incomplete = 1;
	}
}

const struct vouch_cluster_grant *
vouch__collection_amended(const struct vouch_collection *collection,
			  const struct vouch_grant *grant)
{
	return amended_find(collection->amended, grant->epoch,
			    collection->evidence->nodes[grant->holder].name,
			    grant->incarnation);
}

/* A row before the last barrier binds no candidate. But rule 700 would keep
 * its k, and hundreds of changes would leave no room for an amendment. */
static void superseded_rows_remove(struct vouch_evidence *evidence)
{
	const struct vouch_contract_row *barrier =
		vouch__contract_in_force(evidence, OWN_PROBE(evidence)->epoch);
	const uint64_t first = barrier ? barrier->serial : 0;
	uint32_t kept = 0;

	VOUCH_EACH (row, evidence->contracts, evidence->contract_count)
		if (row->serial >= first)
			evidence->contracts[kept++] = *row;
	evidence->contract_count = kept;
}

/* The row's place keeps the serials of two epochs apart. */
static enum vouch_error_code row_add(struct vouch_collection *collection,
				     const struct vouch_cluster_grant *amended)
{
	struct vouch_evidence *evidence = collection->evidence;
	struct vouch_contract_row *row;

	superseded_rows_remove(evidence);
	if (evidence->contract_count == VOUCH_CONTRACTS_MAX)
		return vouch__collection_too_many(collection, "contracts");
	row = &evidence->contracts[evidence->contract_count++];
	row->epoch = amended->epoch;
	row->serial = evidence->contract_count * VOUCH_AMENDMENT_SERIALS +
		      amended->amendment.number;
	row->phase = VOUCH_PHASE_ANNOUNCED;
	row->pinned = VOUCH_YES;
	return vouch__collection_contract(collection, &row->contract, amended);
}

/* Returns true if the candidate's last barrier has that contract already. */
static int is_in_wal(const struct vouch_evidence *evidence,
		     const struct vouch_grant *grant)
{
	const struct vouch_contract_row *barrier =
		vouch__contract_in_force(evidence, grant->epoch);
	const struct vouch_contract *contract = &grant->contract;

	return barrier && barrier->contract.k == contract->k &&
	       barrier->contract.member_count == contract->member_count &&
	       memcmp(barrier->contract.members, contract->members,
		      contract->member_count) == 0;
}

/* Rules 700 and 855 conclude from a grant with k=0 that no failover has
 * followed it. But a member may have missed a pending amendment. So only its
 * row has k=0, unless rule 560 or 830 needs the grant. */
static int is_bound_by_row(const struct vouch_evidence *evidence,
			   const struct vouch_cluster_grant *amended)
{
	const struct vouch_probe *own = OWN_PROBE(evidence);

	return vouch__amendment_is_pending(amended) && amended->k == 0 &&
	       amended->member_count > 0 &&
	       (own->condition != VOUCH_PRESENT ||
		own->epoch >= amended->epoch) &&
	       !vouch__is_superseded(evidence, amended->epoch);
}

static enum vouch_error_code
amendment_apply(struct vouch_collection *collection,
		const struct vouch_cluster_grant *amended)
{
	struct vouch_evidence *evidence = collection->evidence;
	int needs_row = 0;

	VOUCH_EACH (grant, evidence->grants, evidence->grant_count) {
		if (vouch__collection_amended(collection, grant) != amended)
			continue;
		VOUCH_TRY(vouch__collection_contract(
			collection, &grant->contract, amended));
		if (is_bound_by_row(evidence, amended))
			grant->contract.k = 1;
		superseded_rows_remove(evidence);
		needs_row = vouch__amendment_is_pending(amended) ||
			    !is_in_wal(evidence, grant);
	}
	/* Without the rows of the WAL, rule 520 proves nothing. */
	return needs_row && evidence->rows.condition == VOUCH_PRESENT
		       ? row_add(collection, amended)
		       : VOUCH_OK;
}

enum vouch_error_code
vouch__collect_amendments(struct vouch_collection *collection)
{
	const struct vouch_amended *amended = collection->amended;

	if (amended->is_incomplete)
		return vouch__collection_too_many(collection, "amended grants");
	VOUCH_EACH (grant, amended->grants, amended->count)
		VOUCH_TRY(amendment_apply(collection, grant));
	return VOUCH_OK;
}

enum vouch_error_code
vouch__collect_change(const struct vouch_cluster_grant *pending,
		      const struct vouch_cluster_grant *settled,
		      struct vouch_evidence *evidence,
		      struct vouch_error *error)
{
	struct vouch_collection collection = { .evidence = evidence,
					       .error = error };

	evidence->claim = (struct vouch_claim){ .kind = VOUCH_KIND_AMEND };
	VOUCH_TRY(vouch__collection_contract(
		&collection, &evidence->offer.contract, settled));
	return evidence->rows.condition == VOUCH_PRESENT
		       ? row_add(&collection, pending)
		       : VOUCH_OK;
}
