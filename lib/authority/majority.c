/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * After a claim, this node waits until a majority of the members has synced the
 * grant (P6-S1). Their workers do that (resource/worker/grant_watch.c), and
 * kernel/majority.c judges their reports.
 */
#include <sys/param.h>

#include "authority/gate.h"
#include "authority/receipts.h"
#include "common/log_line.h"
#include "evidence/collect_receipts.h"
#include "kernel/intact.h"
#include "kernel/proof/proof_majority.h"
#include "records/peers/journal_report.h"
#include "records/peers/member_lists.h"
#include "records/peers/peer_positions.h"
#include "records/peers/testimony.h"

enum {
	/* Pacemaker fences no node while a promotion waits. */
	PATIENCE_MS = 10000,
	/* An ordinary failover has its majority by then, and reads no node. */
	QUICK_MS = 200,
	QUICK_PAUSE_MS = 2,
	PAUSE_MS = 100,
};

struct waiting {
	struct vouch_context *context;
	struct vouch_error *error;
	struct vouch_deadline deadline;
	struct vouch_majority_facts facts;
	struct vouch_grant_id claim;
	const struct vouch_member_lists *lists; /* of the claim */
	struct vouch_receipt_reading nodes; /* has no member until it is read */
	struct vouch_notes_told attributes;
	int has_read;		   /* a query of the reports has succeeded */
	struct vouch_error unread; /* or else why it has failed */
};

static void id_note(const struct vouch_grant *grant, struct vouch_grant_id *id)
{
	id->epoch = grant->epoch;
	VOUCH_COPY(id->incarnation, grant->incarnation);
}

void vouch__majority_facts_note(const struct vouch_evidence *evidence,
				struct vouch_majority_facts *facts)
{
	const enum vouch_claim_kind kind = evidence->claim.kind;
	const uint64_t newest = vouch__newest_epoch(evidence);
	const struct vouch_grant *previous =
		vouch__grant_of(evidence,
				vouch__last_epoch(evidence, newest + 1))
			.grant;
	/* The decision has also known the claims that the kernel omits. */
	const struct vouch_grant *read = evidence->read_grant_count
						 ? evidence->read_grants
						 : evidence->grants;
	const uint32_t read_count = evidence->read_grant_count
					    ? evidence->read_grant_count
					    : evidence->grant_count;
	struct vouch_claim_basis *basis = &facts->basis;

	memset(facts, 0, sizeof(*facts));
	basis->settled = vouch__settled_epoch(evidence);
	VOUCH_EACH (grant, read, read_count) {
		id_note(grant, &basis->known.ids[basis->known.count++]);
		if (kind == VOUCH_KIND_PROMOTION && previous &&
		    grant->epoch == previous->epoch &&
		    grant->holder == previous->holder)
			id_note(grant, &basis->previous);
	}
	if (kind == VOUCH_KIND_PROMOTION && previous) {
		const uint8_t self = evidence->request.candidate;

		facts->storage.members[self].has_previous = VOUCH_YES;
		facts->storage.members[previous->holder].has_previous =
			VOUCH_YES;
	}
	if (vouch__is_foreseen(evidence))
		facts->storage.is_unforeseen = VOUCH_NO;
	for (uint8_t i = 0; i < evidence->node_count; i++) {
		struct vouch_member_storage *it = &facts->storage.members[i];

		it->is_witness = vouch__node_judge(evidence, i).journal;
		it->online = evidence->nodes[i].online;
		if (vouch__is_asserted(evidence, i, newest))
			it->asserted = VOUCH_YES;
	}
}

static int is_named(const struct vouch_cluster_grant *grant, const char *name)
{
	return vouch__names_have(grant->members, grant->member_count, name) ||
	       strcmp(grant->holder, name) == 0;
}

static int is_half_online(const struct vouch_config *config,
			  const struct vouch_storage *storage, const char *list)
{
	const struct vouch_member_set set = vouch__member_set(config, list);
	uint32_t online = 0;

	for (uint32_t i = 0; i < config->member_count; i++)
		online += (set.members >> i & 1) &&
			  (storage->members[i].online == VOUCH_YES ||
			   storage->members[i].asserted == VOUCH_YES);
	return 2 * online >= set.count + set.unlisted;
}

/* The first release rejects a grant with a list. It has no testimony, which
 * tells whether a member is a witness. */
static int all_read_lists(const struct vouch_config *config,
			  const struct vouch_storage *storage)
{
	VOUCH_EACH (member, storage->members, config->member_count)
		if (member->is_witness == VOUCH_UNKNOWN)
			return 0;
	return 1;
}

/* A change of the list needs half of both lists. So a claim with fewer members
 * online keeps the list, unless it gives a new member a part. An unfinished
 * change can only be completed or reversed. */
enum vouch_error_code vouch__member_lists_choose(
	struct vouch_context *context, const struct vouch_permit *permit,
	struct vouch_cluster_grant *grant, struct vouch_error *error)
{
	const struct vouch_config *config = context->config;
	const struct vouch_storage *storage = &permit->majority.storage;
	struct vouch_member_lists *lists = &grant->lists;
	char wanted[VOUCH_MEMBER_IDS_SIZE] = "";
	struct vouch_member_set before;
	struct vouch_leaver removal;
	int names_new = 0;

	if (!context->cluster)
		return VOUCH_OK;
	if (context->list_source == VOUCH_LIST_UNREAD)
		return vouch__error_set(
			error, VOUCH_E_STATE,
			"could not read the last grant's list "
			"of members (P6-S1). Run: vouch doctor");
	VOUCH_TRY(vouch__named_load(context, VOUCH_NAMED_REMOVAL,
				    &vouch__removal_shape, &removal, error));
	if (context->list_source == VOUCH_LIST_CONFIGURED &&
	    permit->history.id == 0 && removal.node[0] == '\0' &&
	    !all_read_lists(config, storage))
		return VOUCH_OK;
	*lists = context->lists;
	before = vouch__member_set(config, lists->members);
	for (uint32_t i = 0; i < config->member_count; i++) {
		const char *name = config->members[i].name;

		if (!(before.members >> i & 1))
			names_new |= is_named(grant, name);
		if (is_named(grant, name) ||
		    (vouch__listed_member(config, name) &&
		     strcmp(name, removal.node) != 0))
			vouch__list_add(wanted, name);
	}
	if (strcmp(wanted, lists->members) != 0 &&
	    (lists->former[0] == '\0' || strcmp(wanted, lists->former) == 0) &&
	    (names_new || (is_half_online(config, storage, lists->members) &&
			   is_half_online(config, storage, wanted)))) {
		VOUCH_COPY(lists->former, lists->members);
		VOUCH_COPY(lists->members, wanted);
	}
	return VOUCH_OK;
}

/* A node that the configuration lacks cannot confirm the grant. Two members
 * need no majority only because one of them has the grant. */
static enum vouch_durability list_judge(const struct waiting *it,
					const struct vouch_storage *all,
					const char *list)
{
	const struct vouch_member_set set =
		vouch__member_set(it->context->config, list);
	struct vouch_storage part = { .is_unforeseen = all->is_unforeseen,
				      .is_overdue = all->is_overdue };
	int is_known = set.count + set.unlisted > 2;

	for (uint32_t i = 0; i < all->count; i++) {
		const struct vouch_member_storage *member = &all->members[i];

		if (!(set.members >> i & 1))
			continue;
		part.members[part.count++] = *member;
		is_known |= member->journal == VOUCH_JOURNAL_CONFIRMS ||
			    member->asserted == VOUCH_YES;
	}
	while (part.count < set.count + set.unlisted)
		part.members[part.count++].online = VOUCH_NO;
	if (list == it->lists->former)
		part.is_unforeseen = VOUCH_YES;
	return is_known ? vouch__durability_judge(&part) : VOUCH_NOT_DURABLE;
}

/* A grant must be durable among the configured members, and among those of each
 * of its lists. */
static enum vouch_durability durability_of(const struct waiting *it,
					   const struct vouch_storage *all)
{
	const char *members = it->lists->members, *former = it->lists->former;

	if ((members[0] != '\0' && !list_judge(it, all, members)) ||
	    (former[0] != '\0' && !list_judge(it, all, former)))
		return VOUCH_NOT_DURABLE;
	return vouch__durability_judge(all);
}

static const char *name_of(const struct waiting *it, uint32_t member)
{
	return it->context->config->members[member].name;
}

static void report_add(struct waiting *it, struct vouch_member_storage *member,
		       const struct vouch_grant_ids *report)
{
	const struct vouch_claim_basis *basis = &it->facts.basis;

	member->journal = vouch__journal_judge(basis, &it->claim, report);
	if (member->has_previous != VOUCH_YES && basis->previous.epoch != 0 &&
	    report->count > 0)
		member->has_previous =
			vouch__lists_grant(report, &basis->previous) ? VOUCH_YES
								     : VOUCH_NO;
}

/* A node journals its own claim before it waits, and its decision has read that
 * journal. A report stays true, so a later query cannot take a sync back. */
static void reports_read(struct waiting *it, struct vouch_deadline patience)
{
	VOUCH_LOCAL(struct vouch_grant_ids, report);
	struct vouch_context *context = it->context;

	if (VOUCH_MANAGER(context, reports_observe, patience,
			  VOUCH_JOURNAL_REPORT, &it->attributes,
			  &it->unread) != VOUCH_OK)
		return;
	it->has_read = 1;
	for (uint32_t i = 0; i < it->facts.storage.count; i++) {
		struct vouch_member_storage *member =
			&it->facts.storage.members[i];
		const char *text =
			vouch__published_by(&it->attributes, name_of(it, i));

		if (member->journal == VOUCH_JOURNAL_CONFIRMS ||
		    member->stores_grants == VOUCH_NO)
			continue;
		if (member->has_reported != VOUCH_YES)
			member->has_reported =
				text[0] && strcmp(text, VOUCH_NO_JOURNAL) != 0
					? VOUCH_YES
					: VOUCH_NO;
		vouch__journal_report_read(text, report);
		report_add(it, member, report);
	}
}

/* The testimony of an earlier release takes the place of its report. */
static void testimony_add(struct waiting *it,
			  struct vouch_member_storage *member,
			  const struct vouch_testimony *testimony)
{
	VOUCH_LOCAL(struct vouch_grant_ids, report);
	const struct vouch_grant_list grants = { testimony->grants,
						 testimony->count, 0 };

	vouch__journal_list(&grants, report);
	report_add(it, member, report);
}

/* A member that was online for the decision stays so here, because the decision
 * has relied on that (rule 710). */
static enum vouch_error_code members_read(struct waiting *it)
{
	struct vouch_context *context = it->context;
	const uint64_t before = it->claim.epoch - (it->claim.amendment == 0);
	uint64_t silent;

	vouch__context_look_end(context);
	VOUCH_TRY(vouch__collect_receipt_nodes(context, it->deadline,
					       &it->nodes, it->error));
	VOUCH_TRY(vouch__collect_receipt_assertions(
		context, before, it->deadline, &it->nodes.facts, it->error));
	it->attributes.count = 0;
	if (context->cluster_ops->notes_observe)
		VOUCH_TRY(VOUCH_MANAGER(context, notes_observe, it->deadline,
					&it->attributes, it->error));
	silent = vouch__silent_members(context, &it->attributes, it->deadline);
	for (uint32_t i = 0; i < it->facts.storage.count; i++) {
		VOUCH_LOCAL(struct vouch_testimony, testimony);
		const struct vouch_receipt *node = &it->nodes.facts.nodes[i];
		struct vouch_member_storage *member =
			&it->facts.storage.members[i];

		vouch__testimony_of(&it->attributes, name_of(it, i), testimony);
		if (member->is_witness == VOUCH_UNKNOWN)
			member->is_witness = testimony->journal;
		if (member->online != VOUCH_YES)
			member->online = node->runs_pacemaker;
		if (member->asserted != VOUCH_YES)
			member->asserted = node->asserted;
		member->runs_pacemaker = node->runs_pacemaker;
		member->may_be_witness = silent >> i & 1 ? VOUCH_YES : VOUCH_NO;
		if (testimony->count > 0)
			member->stores_grants =
				testimony->stores_grants ? VOUCH_YES : VOUCH_NO;
		if (vouch__testimony_is_withheld(&it->attributes,
						 name_of(it, i)))
			member->stores_grants = VOUCH_YES;
		if (member->stores_grants == VOUCH_NO &&
		    member->journal != VOUCH_JOURNAL_CONFIRMS)
			testimony_add(it, member, testimony);
	}
	return VOUCH_OK;
}

/* Returns true if the claim would be durable once all members that have yet to
 * report have confirmed it. */
static int is_possible(const struct waiting *it)
{
	struct vouch_storage supposed = it->facts.storage;

	supposed.is_overdue = VOUCH_YES;
	VOUCH_EACH (member, supposed.members, supposed.count)
		if (member->journal == VOUCH_JOURNAL_LACKS &&
		    member->online != VOUCH_NO && !vouch__cannot_store(member))
			member->journal = VOUCH_JOURNAL_CONFIRMS;
	return durability_of(it, &supposed) != VOUCH_NOT_DURABLE;
}

/* Pacemaker may run no monitor on a member. A probe restarts that member's job,
 * and publishes the journal of a stopped member for the next decision. */
static void probes_request(struct waiting *it)
{
	struct vouch_context *context = it->context;

	for (uint32_t i = 0; i < it->nodes.facts.count; i++)
		if (it->facts.storage.members[i].journal !=
			    VOUCH_JOURNAL_CONFIRMS &&
		    it->nodes.facts.nodes[i].runs_pacemaker == VOUCH_YES)
			/* After an error, the next attempt requests it. */
			(void)!VOUCH_MANAGER(context, probe_request,
					     it->deadline, name_of(it, i),
					     VOUCH_IGNORED);
}

static enum vouch_error_code failure_report(const struct waiting *it)
{
	const char *silent = NULL;

	if (!it->has_read)
		return vouch__error_set(
			it->error, VOUCH_E_BUSY,
			"could not read which members have the grant on disk "
			"(P6-S1): %.300s. On this node, run: vouch doctor",
			it->unread.text);
	for (uint32_t i = 0; i < it->facts.storage.count; i++) {
		const struct vouch_member_storage *member =
			&it->facts.storage.members[i];

		if (member->journal == VOUCH_JOURNAL_OBJECTS)
			return vouch__error_set(
				it->error, VOUCH_E_BUSY,
				"the journal of %s has a grant that this "
				"decision did not know (P6-S1). The next "
				"attempt reads that journal. If the error "
				"remains, run: vouch status",
				name_of(it, i));
		if (member->journal == VOUCH_JOURNAL_LACKS &&
		    member->online != VOUCH_NO &&
		    (!vouch__cannot_store(member) ||
		     member->may_be_witness == VOUCH_YES ||
		     member->has_previous == VOUCH_NO))
			silent = name_of(it, i);
	}
	if (silent)
		return vouch__error_set(
			it->error, VOUCH_E_BUSY,
			"%s has not confirmed that the grant is on its disk, "
			"and a majority must (P6-S1). Start any member that is "
			"offline, or on %s, run: vouch doctor",
			silent, silent);
	return vouch__error_set(
		it->error, VOUCH_E_BUSY,
		"more than half of the members are offline, and could start "
		"without this grant (P6-S1). Start Pacemaker on those members");
}

static enum vouch_error_code reports_await(struct waiting *it,
					   enum vouch_durability *durability)
{
	const struct vouch_deadline patience = vouch__deadline_within(
		it->deadline,
		MIN(vouch__deadline_left_ms(it->deadline) / 2, PATIENCE_MS));
	const struct vouch_deadline quick =
		vouch__deadline_within(patience, QUICK_MS);
	struct vouch_storage *storage = &it->facts.storage;

	do {
		reports_read(it, patience);
		*durability = durability_of(it, storage);
	} while (!*durability && vouch__wait(quick, QUICK_PAUSE_MS));
	if (*durability)
		return VOUCH_OK;
	VOUCH_TRY(members_read(it));
	while (!durability_of(it, storage) && is_possible(it) &&
	       vouch__wait(patience, PAUSE_MS))
		reports_read(it, patience);
	storage->is_overdue = VOUCH_YES;
	*durability = durability_of(it, storage);
	return VOUCH_OK;
}

enum vouch_error_code
vouch__majority_await(struct vouch_context *context,
		      const struct vouch_majority_facts *decided,
		      const struct vouch_cluster_grant *grant,
		      struct vouch_deadline deadline, struct vouch_error *error)
{
	VOUCH_LOCAL(struct waiting, it);
	struct vouch_storage *storage = &it->facts.storage;
	enum vouch_durability durability;

	if (!context->cluster_ops)
		return VOUCH_OK;
	it->context = context;
	it->error = error;
	it->deadline = deadline;
	it->lists = &grant->lists;
	if (decided)
		it->facts = *decided;
	else
		it->facts.basis.settled = grant->epoch - 1;
	vouch__grant_identify(grant, &it->claim);
	storage->count = context->config->member_count;
	for (uint32_t i = 0; i < storage->count; i++)
		if (strcmp(name_of(it, i), context->config->node) == 0)
			storage->members[i].journal = VOUCH_JOURNAL_CONFIRMS;
	if (durability_of(it, storage) == VOUCH_DURABLE_TWO_MEMBERS)
		return VOUCH_OK;
	VOUCH_TRY(reports_await(it, &durability));
	if (durability == VOUCH_NOT_DURABLE) {
		probes_request(it);
		return failure_report(it);
	}
	if (durability != VOUCH_DURABLE_MAJORITY)
		vouch__log(LOG_NOTICE,
			   "no majority of witnesses can store the grant of "
			   "epoch %" PRIu64 ", so that grant relies on %s",
			   grant->epoch,
			   durability == VOUCH_DURABLE_ASSERTED
				   ? "an operator's assertion"
				   : "the members that are online");
	return VOUCH_OK;
}
