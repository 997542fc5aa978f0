/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "records/history/histories.h"

#include "kernel/parts.h"

/* A child replaces its parent only once its first grant has taken place. */
static int is_named(const struct vouch_cluster_grant *grant)
{
	return grant->history.id != 0 &&
	       (grant->epoch == 1 ||
		grant->epoch != grant->history.first_epoch ||
		vouch__cluster_grant_happened(grant));
}

/* The history of the nearest grant at or below the epoch that has one, or else
 * above it. NULL: no grant has one. */
static const struct vouch_history *nearest(const struct vouch_grant_list *list,
					   uint64_t epoch)
{
	const struct vouch_cluster_grant *below = NULL, *above = NULL;

	VOUCH_EACH (grant, list->grants, list->count) {
		if (!is_named(grant))
			continue;
		if (grant->epoch <= epoch &&
		    (!below || grant->epoch > below->epoch))
			below = grant;
		if (grant->epoch > epoch &&
		    (!above || grant->epoch < above->epoch))
			above = grant;
	}
	return below ? &below->history : above ? &above->history : NULL;
}

static int abandons(const struct vouch_history *history, uint64_t id)
{
	for (uint32_t i = 0; id != 0 && i < VOUCH_ABANDONED_MAX; i++)
		if (history->abandoned[i] == id)
			return 1;
	return 0;
}

struct overlap {
	int shares;	 /* a grant is in both lists */
	int contradicts; /* two different grants of one epoch took place */
	int is_ahead;	 /* the first list has the higher epoch */
};

static struct overlap overlap_of(const struct vouch_grant_list *first,
				 const struct vouch_grant_list *second)
{
	struct overlap overlap = { 0, 0, 0 };

	VOUCH_EACH (a, first->grants, first->count) {
		int is_above = 1;

		VOUCH_EACH (b, second->grants, second->count) {
			is_above &= a->epoch > b->epoch;
			if (a->epoch != b->epoch)
				continue;
			if (strcmp(a->incarnation, b->incarnation) == 0 &&
			    strcmp(a->request_id, b->request_id) == 0)
				overlap.shares = 1;
			else if (vouch__cluster_grant_happened(a) &&
				 vouch__cluster_grant_happened(b))
				overlap.contradicts = 1;
		}
		overlap.is_ahead |= is_above;
	}
	return overlap;
}

/* Grants without an id may be an earlier release's copy of the named history.
 * The CIB keeps five grants, so such a copy that is ahead also shares one. */
static uint64_t unnamed_id(const struct vouch_grant_list *list,
			   const struct vouch_grant_list *named)
{
	struct overlap overlap;

	if (nearest(list, 0) || !nearest(named, 0))
		return 0;
	overlap = overlap_of(list, named);
	return overlap.contradicts || (overlap.is_ahead && !overlap.shares)
		       ? VOUCH_HISTORY_UNNAMED
		       : 0;
}

void vouch__history_find(struct vouch_grant_list *journal,
			 struct vouch_grant_list *cib,
			 struct vouch_history *present)
{
	const struct vouch_history *own = nearest(journal, UINT64_MAX);
	const struct vouch_history *shared = nearest(cib, UINT64_MAX);

	journal->unnamed = unnamed_id(journal, cib);
	cib->unnamed = unnamed_id(cib, journal);
	*present =
		own ? *own : (struct vouch_history){ .id = journal->unnamed };
	if (shared && (present->id == 0 || abandons(shared, present->id)))
		*present = *shared;
}

void vouch__history_hear(const struct vouch_grant_list *journal,
			 const struct vouch_grant_list *testimony,
			 struct vouch_history *present)
{
	const struct vouch_history *reported = nearest(testimony, UINT64_MAX);

	if (!reported)
		return;
	if (present->id != 0 ? abandons(reported, present->id)
			     : journal->count == 0 ||
				       (reported->first_epoch > 1 &&
					reported->abandoned[0] == 0) ||
				       overlap_of(journal, testimony).shares)
		*present = *reported;
}

int vouch__history_is_of_former_setup(const struct vouch_grant_list *journal,
				      const struct vouch_grant_list *testimony)
{
	const struct vouch_history *oldest = nearest(journal, 0);

	return oldest && oldest->first_epoch == 1 &&
	       unnamed_id(testimony, journal) != 0;
}

uint64_t vouch__history_id(const struct vouch_history *present,
			   const struct vouch_grant_list *list, uint32_t at)
{
	const struct vouch_cluster_grant *grant = &list->grants[at];
	const struct vouch_history *history = nearest(list, grant->epoch);
	const struct vouch_history *newest = nearest(list, UINT64_MAX);

	if (grant->history.id != 0 && grant->history.id == present->id)
		return present->id;
	/* Until a child has begun, its claim is a grant of its parent. A node
	 * that has missed the parent must store that claim too. */
	if (!is_named(grant) && grant->history.abandoned[0] != 0 &&
	    grant->epoch >= present->first_epoch)
		return abandons(&grant->history, present->id)
			       ? present->id
			       : grant->history.abandoned[0];
	/* An ancestor may be too old for the list of abandoned ones. */
	if (grant->epoch < present->first_epoch && newest &&
	    (newest->id == present->id || abandons(present, newest->id)))
		return 0;
	return history ? history->id : list->unnamed;
}

uint64_t vouch__history_newest(const struct vouch_grant_list *list)
{
	const struct vouch_history *history = nearest(list, UINT64_MAX);

	return history ? history->id : list->unnamed;
}

enum vouch_history_standing
vouch__history_standing(const struct vouch_history *present, uint64_t id,
			uint64_t epoch)
{
	if (id == 0 || id == present->id)
		return VOUCH_HISTORY_COUNTS;
	if (!abandons(present, id))
		return VOUCH_HISTORY_FOREIGN;
	if (epoch < present->first_epoch)
		return VOUCH_HISTORY_COUNTS;
	/* Nobody confirmed the loss of what the parent did afterwards. */
	for (uint32_t i = present->first_epoch > 1; i < VOUCH_ABANDONED_MAX;
	     i++)
		if (present->abandoned[i] == id)
			return VOUCH_HISTORY_VOID;
	return VOUCH_HISTORY_FOREIGN;
}

int vouch__history_has(const struct vouch_history *present,
		       const struct vouch_grant_list *list,
		       enum vouch_history_standing standing)
{
	for (uint32_t i = 0; i < list->count; i++)
		if (vouch__history_standing(present,
					    vouch__history_id(present, list, i),
					    list->grants[i].epoch) == standing)
			return 1;
	return 0;
}

static void record_add(struct vouch_history_facts *facts,
		       const struct vouch_history_record *record)
{
	VOUCH_EACH (known, facts->records, facts->record_count) {
		if (known->history != record->history ||
		    known->source != record->source ||
		    known->used != record->used)
			continue;
		if (record->epoch > known->epoch)
			*known = *record;
		return;
	}
	if (facts->record_count < VOUCH_HISTORY_RECORDS_MAX)
		facts->records[facts->record_count++] = *record;
	else
		facts->records[0].used = VOUCH_UNKNOWN;
}

uint32_t vouch__history_sift(const struct vouch_history *present,
			     const struct vouch_grant_list *list,
			     struct vouch_cluster_grant *kept,
			     struct vouch_history_facts *facts,
			     enum vouch_grant_source source, uint8_t node)
{
	uint8_t counts[VOUCH_GRANTS_MAX];
	uint32_t count = 0, length = 0;

	/* All are judged before one is moved: neighbours name each other. */
	for (; length < list->count && length < VOUCH_GRANTS_MAX; length++) {
		struct vouch_history_record record = {
			vouch__history_id(present, list, length),
			list->grants[length].epoch, source, node, VOUCH_NO
		};

		counts[length] = vouch__history_standing(
					 present, record.history,
					 record.epoch) == VOUCH_HISTORY_COUNTS;
		record.used = counts[length] ? VOUCH_YES : VOUCH_NO;
		if (facts)
			record_add(facts, &record);
	}
	for (uint32_t i = 0; i < length; i++) {
		if (counts[i] && &kept[count] != &list->grants[i])
			kept[count] = list->grants[i];
		count += counts[i];
	}
	return count;
}

int vouch__history_fills_gap(const struct vouch_grant *grants, uint32_t count,
			     uint64_t epoch)
{
	int is_followed = 0;

	VOUCH_EACH (known, grants, count) {
		if (known->epoch < epoch)
			continue;
		if (known->epoch == epoch || vouch__grant_happened(known) ||
		    (known->follows != 0 && known->follows < epoch))
			return 0;
		is_followed = 1;
	}
	return is_followed;
}

uint64_t vouch__history_oldest_epoch(const struct vouch_evidence *evidence)
{
	const struct vouch_history *present = &evidence->history.present;
	int has_begun = 0;

	VOUCH_EACH (grant, evidence->grants, evidence->grant_count) {
		if (grant->source == VOUCH_SOURCE_LOG)
			return 0;
		has_begun |= grant->epoch >= present->first_epoch &&
			     vouch__grant_happened(grant);
	}
	return has_begun && present->id != 0 ? present->first_epoch : 0;
}

uint64_t vouch__history_other(const struct vouch_history_facts *facts)
{
	for (uint32_t i = 0; i < facts->record_count; i++)
		if (vouch__history_standing(
			    &facts->present, facts->records[i].history,
			    facts->records[i].epoch) == VOUCH_HISTORY_FOREIGN)
			return facts->records[i].history;
	return 0;
}

void vouch__history_abandon(const struct vouch_history_facts *facts,
			    struct vouch_history *child)
{
	uint32_t count = 0;

	memset(child->abandoned, 0, sizeof(child->abandoned));
	child->abandoned[count++] = facts->present.id;
	if (facts->given_up != 0)
		child->abandoned[count++] = facts->given_up;
	for (uint32_t i = 0;
	     i < VOUCH_ABANDONED_MAX && count < VOUCH_ABANDONED_MAX; i++)
		if (facts->present.abandoned[i] != 0)
			child->abandoned[count++] = facts->present.abandoned[i];
}

/* The claim of a child that never began is void, but does not make the journal
 * one of an abandoned history. Rule 722 permits a promotion beside that claim.
 */
static int is_abandoned(const struct vouch_history *present,
			const struct vouch_grant_list *journal)
{
	for (uint32_t i = 0; i < journal->count; i++) {
		const struct vouch_cluster_grant *grant = &journal->grants[i];

		if ((grant->history.id == 0 || is_named(grant)) &&
		    vouch__history_standing(
			    present, vouch__history_id(present, journal, i),
			    grant->epoch) == VOUCH_HISTORY_VOID)
			return 1;
	}
	return 0;
}

enum vouch_history_step
vouch__history_step(const struct vouch_history *present,
		    const struct vouch_grant_list *journal,
		    const struct vouch_grant_list *cib,
		    const struct vouch_history_sight *sight)
{
	const int is_in_conflict =
		vouch__history_has(present, journal, VOUCH_HISTORY_FOREIGN) ||
		vouch__history_has(present, cib, VOUCH_HISTORY_FOREIGN);

	if (is_abandoned(present, journal))
		return VOUCH_HISTORY_SET_ASIDE;
	if (is_in_conflict && !sight->journal_holder_writes) {
		/* An adopted primary is not pinned, and is never seen writing.
		 */
		if (sight->cib_holder_writes ||
		    (sight->cib_is_whole && cib->count == 1 &&
		     cib->grants[0].epoch == 1))
			return VOUCH_HISTORY_SET_ASIDE;
		if (sight->cib_is_whole)
			return VOUCH_HISTORY_WAIT;
	}
	if (sight->is_journal_holder && sight->journal_holder_writes &&
	    !sight->cib_holder_writes &&
	    (vouch__history_has(present, cib, VOUCH_HISTORY_VOID) ||
	     vouch__history_has(present, cib, VOUCH_HISTORY_FOREIGN)))
		return VOUCH_HISTORY_CLEAR_CIB;
	return VOUCH_HISTORY_STAY;
}

int vouch__predecessor_correct(struct vouch_cluster_grant *known,
			       const struct vouch_cluster_grant *cib,
			       uint32_t count)
{
	const uint64_t before = known->follows;
	uint64_t follows = before;

	if (known->outcome != VOUCH_GRANT_VOID || before == 0)
		return 0;
	VOUCH_EACH (grant, cib, count) {
		if (grant->epoch == known->epoch)
			return 0;
		if (vouch__cluster_grant_happened(grant) &&
		    follows < grant->epoch && grant->epoch < known->epoch)
			follows = grant->epoch;
	}
	known->follows = follows;
	return follows != before;
}

int vouch__beginning_is_void(const struct vouch_history *own, uint64_t joined,
			     uint64_t epoch, uint64_t system_id)
{
	return epoch < own->first_epoch || epoch < joined ||
	       (epoch == own->first_epoch && system_id != own->system_id);
}

int vouch__history_is_left_over(const struct vouch_grant_list *journal,
				const struct vouch_grant_list *cib)
{
	const struct vouch_history *own = nearest(journal, UINT64_MAX);
	const struct vouch_history *shared = nearest(cib, UINT64_MAX);
	const struct overlap overlap = overlap_of(journal, cib);

	if (own && shared)
		return own->id != shared->id && !abandons(own, shared->id) &&
		       !abandons(shared, own->id);
	return journal->count > 0 && (overlap.contradicts || !overlap.shares);
}

enum vouch_directory_use
vouch__directory_judge(const struct vouch_directory_choice *choice)
{
	const int is_same_system =
		choice->system_id == choice->incarnation_system_id;

	if (choice->wanted_system_id != 0 &&
	    choice->system_id != choice->wanted_system_id)
		return VOUCH_DIRECTORY_ABANDONED;
	if (!choice->is_elsewhere ||
	    (is_same_system ? choice->reaches_mark
			    : choice->wanted_system_id != 0))
		return VOUCH_DIRECTORY_START;
	return VOUCH_DIRECTORY_SUPERSEDED;
}
