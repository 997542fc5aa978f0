/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file copies the grants and amendments of the CIB to the journal. */
#include "records/authority/cluster_records.h"
#include "storage/state_file.h"

/* A promotion that took place stays on record, whatever the CIB has later.
 * If the CIB names another primary, the decision must see both (P6-A1). The
 * only later change is that the epoch of this very grant was disowned
 * (P6-S1). Two nodes that did not see each other's claim may have used the same
 * number. A void grant then gives way to the CIB's. An open grant may have a
 * majority, and so gives way only to a completed promotion. A CIB that has
 * missed the outcome of a void grant does not reopen that grant. */
static int is_known(const struct vouch_cluster_grant *known,
		    const struct vouch_cluster_grant *grant)
{
	int same;

	if (known->epoch != grant->epoch)
		return 0;
	same = strcmp(known->holder, grant->holder) == 0 &&
	       strcmp(known->request_id, grant->request_id) == 0;
	if (known->outcome == VOUCH_GRANT_OPEN && !same)
		return !vouch__cluster_grant_happened(grant);
	/* The CIB gets the claimant's run in a second update. */
	if (known->outcome == VOUCH_GRANT_OPEN && known->run == 0 &&
	    grant->run != 0)
		return 0;
	if (known->outcome == VOUCH_GRANT_DONE)
		return !same || grant->outcome != VOUCH_GRANT_DISOWNED;
	return known->outcome == VOUCH_GRANT_DISOWNED ||
	       (same && (known->outcome == grant->outcome ||
			 grant->outcome == VOUCH_GRANT_OPEN));
}

/* Returns true if a later grant in the CIB shows that this one came to
 * nothing. The CIB may no longer have the grant's own record. Another node's
 * claim may have skipped a rival with that number, unless it had a majority. */
static int is_passed_over(const struct vouch_cluster_grant *known,
			  const struct vouch_cluster_grant *grants,
			  uint32_t count)
{
	int passed = 0;

	VOUCH_EACH (grant, grants, count) {
		if (grant->epoch == known->epoch)
			return 0;
		passed |= grant->follows != 0 &&
			  grant->follows < known->epoch &&
			  known->epoch < grant->epoch &&
			  (vouch__cluster_grant_happened(grant) ||
			   strcmp(grant->incarnation, known->incarnation) == 0);
	}
	return passed && known->outcome == VOUCH_GRANT_OPEN;
}

/* Journals each known grant of which the list has a later amendment. */
static enum vouch_error_code
amendments_take(struct vouch_journal *journal,
		struct vouch_cluster_grant *known, uint32_t known_count,
		const struct vouch_cluster_grant *grants, uint32_t count,
		struct vouch_error *error)
{
	for (uint32_t i = 0; i < known_count; i++)
		VOUCH_EACH (grant, grants, count)
			if (vouch__grant_amend(&known[i], grant))
				VOUCH_TRY(vouch__record_grant(
					journal, &known[i], error));
	return VOUCH_OK;
}

enum vouch_error_code
vouch__amendments_follow(struct vouch_journal *journal,
			 const struct vouch_cluster_grant *grants,
			 uint32_t count, struct vouch_error *error)
{
	struct vouch_cluster_grant known[VOUCH_GRANTS_MAX];
	uint32_t known_count = VOUCH_GRANTS_MAX;
	int is_any_amended = 0;

	VOUCH_EACH (grant, grants, count)
		is_any_amended |= grant->amendment.number != 0;
	if (!is_any_amended)
		return VOUCH_OK;
	VOUCH_TRY(vouch__records_grants(journal, known, &known_count, error));
	return amendments_take(journal, known, known_count, grants, count,
			       error);
}

/* A new outcome from an older CIB must not take an amendment back. */
static enum vouch_error_code
outcome_take(struct vouch_journal *journal,
	     const struct vouch_cluster_grant *known, uint32_t known_count,
	     const struct vouch_cluster_grant *grant, struct vouch_error *error)
{
	struct vouch_cluster_grant merged = *grant;

	VOUCH_EACH (own, known, known_count)
		(void)vouch__grant_amend(&merged, own);
	return vouch__record_grant(journal, &merged, error);
}

enum vouch_error_code
vouch__records_follow(struct vouch_journal *journal,
		      const struct vouch_cluster_grant *grants, uint32_t count,
		      struct vouch_error *error)
{
	struct vouch_cluster_grant known[VOUCH_GRANTS_MAX];
	uint32_t known_count = VOUCH_GRANTS_MAX;

	VOUCH_TRY(vouch__records_grants(journal, known, &known_count, error));
	VOUCH_TRY(amendments_take(journal, known, known_count, grants, count,
				  error));
	for (uint32_t i = 0; i < count; i++) {
		uint32_t j = 0;

		while (j < known_count && !is_known(&known[j], &grants[i]))
			j++;
		if (j == known_count)
			VOUCH_TRY(outcome_take(journal, known, known_count,
					       &grants[i], error));
	}
	for (uint32_t i = 0; i < known_count; i++) {
		if (is_passed_over(&known[i], grants, count))
			known[i].outcome = VOUCH_GRANT_VOID;
		else if (!vouch__predecessor_correct(&known[i], grants, count))
			continue;
		VOUCH_TRY(vouch__record_grant(journal, &known[i], error));
	}
	return VOUCH_OK;
}

/* Until a start has found the outcome of this node's interrupted promotion, its
 * open grant may be the only record of commits. So the journal takes no grant
 * that reuses or skips that epoch, because a promotion beside an earlier
 * release may have had no majority (P6-S1). */
enum vouch_error_code
vouch__grants_take(struct vouch_context *context,
		   const struct vouch_cluster_grant *grants, uint32_t count,
		   struct vouch_error *error)
{
	VOUCH_LOCAL_ARRAY(struct vouch_cluster_grant, taken, VOUCH_GRANTS_MAX);
	uint32_t kept = VOUCH_GRANTS_MAX;
	const char *self = context->config->node;
	uint64_t open = 0;

	if (vouch__state_is_there(context->config, VOUCH_FILE_MARKER) ==
	    VOUCH_NO)
		return vouch__records_follow(context->journal, grants, count,
					     error);
	VOUCH_TRY(vouch__records_grants(context->journal, taken, &kept, error));
	VOUCH_EACH (own, taken, kept) {
		if (strcmp(own->holder, self) != 0)
			continue;
		open = own->outcome == VOUCH_GRANT_OPEN ? own->epoch : 0;
		break;
	}
	kept = 0;
	VOUCH_EACH (grant, grants, count) {
		const uint64_t first =
			grant->follows ? grant->follows + 1 : grant->epoch;

		if (open < first || open > grant->epoch ||
		    strcmp(grant->holder, self) == 0)
			taken[kept++] = *grant;
	}
	return vouch__records_follow(context->journal, taken, kept, error);
}

enum vouch_error_code vouch__grants_store(struct vouch_context *context,
					  struct vouch_deadline deadline,
					  struct vouch_granted *granted,
					  struct vouch_error *error)
{
	VOUCH_LOCAL_ARRAY(struct vouch_cluster_grant, others, VOUCH_GRANTS_MAX);
	uint32_t count = 0;

	VOUCH_TRY(vouch__granted_read(context, deadline, granted, error));
	VOUCH_TRY(granted->cluster);
	VOUCH_EACH (grant, granted->cib.grants, granted->cib.count)
		if (strcmp(grant->holder, context->config->node) != 0)
			others[count++] = *grant;
	return vouch__grants_take(context, others, count, error);
}
