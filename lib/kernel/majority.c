/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file decides whether commits may be acknowledged under a grant that has
 * been claimed (P6-S1).
 *
 * Any two majorities have a member in common, and that member has journalled
 * one of the two grants first. It confirms the second grant only if that
 * decision has allowed for the first. A member stores each claim that the CIB
 * has ordered, and chooses none.
 */
#include "kernel/contracts/majority.h"

static int has_same_holder(const struct vouch_grant_id *a,
			   const struct vouch_grant_id *b)
{
	return a->epoch == b->epoch &&
	       vouch__name_equal(a->incarnation, b->incarnation);
}

static int lists_grant(const struct vouch_grant_ids *list,
		       const struct vouch_grant_id *grant)
{
	/*@
	  loop invariant 0 <= i <= list->count;
	  loop assigns i;
	  loop variant list->count - i;
	*/
	for (uint32_t i = 0; i < list->count; i++) {
		if (has_same_holder(grant, &list->ids[i]))
			return 1;
	}
	return 0;
}

enum vouch_journal_state
vouch__journal_judge(const struct vouch_claim_basis *basis,
		     const struct vouch_grant_id *claim,
		     const struct vouch_grant_ids *journal)
{
	int has_claim = 0;

	/*@
	  loop invariant 0 <= i <= journal->count;
	  loop invariant has_claim != 0 ==> \exists integer g; 0 <= g < i &&
	    IsClaim(&journal->ids[g], claim) &&
	    claim->amendment <= journal->ids[g].amendment;
	  loop invariant \forall integer g; 0 <= g < i ==>
	    IsClaim(&journal->ids[g], claim) ||
	    AllowedFor(basis, &journal->ids[g]);
	  loop assigns i, has_claim;
	  loop variant journal->count - i;
	*/
	for (uint32_t i = 0; i < journal->count; i++) {
		const struct vouch_grant_id *grant = &journal->ids[i];

		if (has_same_holder(grant, claim) &&
		    vouch__name_equal(grant->request, claim->request))
			has_claim = claim->amendment <= grant->amendment;
		else if (grant->epoch > basis->settled &&
			 !lists_grant(&basis->known, grant))
			return VOUCH_JOURNAL_OBJECTS;
	}
	return has_claim ? VOUCH_JOURNAL_CONFIRMS : VOUCH_JOURNAL_LACKS;
}

static int has_answered(const struct vouch_member_storage *member)
{
	return member->journal == VOUCH_JOURNAL_CONFIRMS ||
	       member->has_no_records == VOUCH_YES;
}

/* A member that was reinstalled or rolled back may have forgotten the earlier
 * grant. No earlier grant has relied on a new member. */
static int is_on_majority(const struct vouch_storage *storage,
			  int with_asserted)
{
	uint32_t count = 0;

	/*@
	  loop invariant 0 <= count <= i <= storage->count;
	  loop invariant \forall subset a;
	    (\forall integer j; 0 <= j < i && In(a, j) ==>
	      !Counts(&storage->members[j]) &&
	      (with_asserted == 0 ||
	       storage->members[j].asserted != VOUCH_YES)) ==>
	    Size(a, i) + count <= i;
	  loop assigns i, count;
	  loop variant storage->count - i;
	*/
	for (uint32_t i = 0; i < storage->count; i++) {
		const struct vouch_member_storage *it = &storage->members[i];

		if ((it->journal == VOUCH_JOURNAL_CONFIRMS &&
		     it->is_intact == VOUCH_YES) ||
		    (it->only_stores == VOUCH_YES && has_answered(it)) ||
		    (with_asserted && it->asserted == VOUCH_YES))
			count++;
	}
	return 2 * count > storage->count;
}

static int has_objection(const struct vouch_storage *storage)
{
	/*@
	  loop invariant 0 <= i <= storage->count;
	  loop invariant NoneObjects(storage, i);
	  loop assigns i;
	  loop variant storage->count - i;
	*/
	for (uint32_t i = 0; i < storage->count; i++) {
		if (storage->members[i].journal == VOUCH_JOURNAL_OBJECTS)
			return 1;
	}
	return 0;
}

static int is_on_every_member(const struct vouch_storage *storage,
			      int with_asserted)
{
	/*@
	  loop invariant 0 <= i <= storage->count;
	  loop invariant OnEveryMember(storage, i, with_asserted);
	  loop assigns i;
	  loop variant storage->count - i;
	*/
	for (uint32_t i = 0; i < storage->count; i++) {
		const struct vouch_member_storage *it = &storage->members[i];

		if (!has_answered(it) &&
		    !(with_asserted && it->asserted == VOUCH_YES))
			return 0;
	}
	return 1;
}

/* An operator's assertion replaces a silent member, but none that objects. */
enum vouch_durability
vouch__durability_judge(const struct vouch_storage *storage)
{
	if (storage->count == 0)
		return VOUCH_NOT_DURABLE;
	if (storage->count <= 2)
		return VOUCH_DURABLE_TWO_MEMBERS;
	if (is_on_majority(storage, 0))
		return VOUCH_DURABLE_MAJORITY;
	if (has_objection(storage))
		return VOUCH_NOT_DURABLE;
	if (is_on_every_member(storage, 0))
		return VOUCH_DURABLE_EVERY_MEMBER;
	return storage->is_overdue == VOUCH_YES &&
			       (is_on_majority(storage, 1) ||
				is_on_every_member(storage, 1))
		       ? VOUCH_DURABLE_ASSERTED
		       : VOUCH_NOT_DURABLE;
}

/* A promotion allows for the grants before its own epoch row, and for an
 * adoption that was repeated in epoch 1. Any other claim ends all epochs. */
uint64_t vouch__settled_epoch(const struct vouch_evidence *evidence)
{
	const uint64_t own =
		evidence->nodes[evidence->request.candidate].probe.epoch;

	if (evidence->claim.kind != VOUCH_KIND_PROMOTION)
		return vouch__newest_epoch(evidence);
	return own > 2 ? own - 1 : 1;
}
