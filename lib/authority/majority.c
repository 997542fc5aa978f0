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
#include "kernel/proof/proof_witness.h"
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
	READ_MS = 30000,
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
	uint64_t reported; /* a bit for each member that has a journal */
	int has_read;	   /* a query of the reports has succeeded */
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
	const uint64_t newest = vouch__newest_epoch(evidence);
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
	VOUCH_EACH (grant, read, read_count)
		id_note(grant, &basis->known.ids[basis->known.count++]);
	for (uint8_t i = 0; i < evidence->node_count; i++) {
		struct vouch_member_storage *it = &facts->storage.members[i];

		if (vouch__journal_is_intact(evidence, i))
			it->is_intact = VOUCH_YES;
		if (vouch__is_operators_claim(evidence))
			it->only_stores = VOUCH_YES;
		if (vouch__is_asserted(evidence, i, newest))
			it->asserted = VOUCH_YES;
		if (evidence->nodes[i].online == VOUCH_YES)
			facts->online |= UINT64_C(1) << i;
	}
}

/* --- the lists of members ------------------------------------------------- */

/* A node that the configuration lacks cannot confirm the grant. Two members
 * need no majority only because one of them has the grant. */
static int is_durable_in(const struct vouch_config *config,
			 const struct vouch_storage *all, const char *list)
{
	const struct vouch_member_set set = vouch__member_set(config, list);
	struct vouch_storage part = { .is_overdue = all->is_overdue };
	int is_known = 0;

	for (uint32_t i = 0; i < config->member_count; i++) {
		const struct vouch_member_storage *member = &all->members[i];

		if (!(set.members >> i & 1))
			continue;
		part.members[part.count++] = *member;
		is_known |= member->journal == VOUCH_JOURNAL_CONFIRMS ||
			    member->asserted == VOUCH_YES;
	}
	part.count += set.unlisted;
	return list[0] == '\0' || (is_known && vouch__durability_judge(&part));
}

/* A grant must be durable among the configured members, and among those of each
 * of its lists. */
static enum vouch_durability
durability_of(const struct vouch_config *config,
	      const struct vouch_member_lists *lists, struct vouch_storage *all)
{
	const uint64_t listed =
		vouch__member_set(config, lists->members).members |
		vouch__member_set(config, lists->former).members;

	all->count = config->member_count;
	for (uint32_t i = 0; i < all->count; i++)
		if (listed != 0 && !(listed >> i & 1))
			all->members[i].only_stores = VOUCH_YES;
	return is_durable_in(config, all, lists->members) &&
			       is_durable_in(config, all, lists->former)
		       ? vouch__durability_judge(all)
		       : VOUCH_NOT_DURABLE;
}

/* Returns an offline member that nobody has declared down, or NULL. Such a
 * member may start at any time, so no assertion replaces a majority beside it.
 */
static const char *startable_find(const struct vouch_config *config,
				  const struct vouch_majority_facts *facts)
{
	for (uint32_t i = 0; i < config->member_count; i++)
		if (!(facts->online >> i & 1) &&
		    facts->storage.members[i].asserted != VOUCH_YES)
			return config->members[i].name;
	return NULL;
}

/* Returns true if a grant with these lists would be durable once each online
 * member has confirmed it. */
static int is_possible(const struct vouch_config *config,
		       const struct vouch_member_lists *lists,
		       const struct vouch_majority_facts *facts)
{
	struct vouch_storage supposed = facts->storage;

	if (!startable_find(config, facts))
		supposed.is_overdue = VOUCH_YES;
	for (uint32_t i = 0; i < config->member_count; i++)
		if ((facts->online >> i & 1) &&
		    supposed.members[i].journal == VOUCH_JOURNAL_LACKS)
			supposed.members[i].journal = VOUCH_JOURNAL_CONFIRMS;
	return durability_of(config, lists, &supposed) != VOUCH_NOT_DURABLE;
}

static int is_named(const struct vouch_cluster_grant *grant, const char *name)
{
	return vouch__names_have(grant->members, grant->member_count, name) ||
	       strcmp(grant->holder, name) == 0;
}

/* A change of the list needs a majority of both lists. So a claim with fewer
 * members online keeps the list, unless it gives a new member a part. An
 * unfinished change can only be completed or reversed. A node without records
 * stays off the list, where it would count against a failover. */
enum vouch_error_code vouch__member_lists_choose(
	struct vouch_context *context, const struct vouch_permit *permit,
	struct vouch_cluster_grant *grant, struct vouch_error *error)
{
	const struct vouch_config *config = context->config;
	const struct vouch_storage *storage = &permit->majority.storage;
	struct vouch_member_lists *lists = &grant->lists;
	struct vouch_member_lists wanted = { "", "" };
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
	*lists = context->lists;
	before = vouch__member_set(config, lists->members);
	for (uint32_t i = 0; i < config->member_count; i++) {
		const char *name = config->members[i].name;
		const int was_listed = before.members >> i & 1;

		if (!was_listed)
			names_new |= is_named(grant, name);
		if (is_named(grant, name) ||
		    (vouch__listed_member(config, name) &&
		     strcmp(name, removal.node) != 0 &&
		     (was_listed ||
		      storage->members[i].is_intact == VOUCH_YES)))
			vouch__list_add(wanted.members, name);
	}
	VOUCH_COPY(wanted.former, lists->members);
	if (strcmp(wanted.members, lists->members) != 0 &&
	    (lists->former[0] == '\0' ||
	     strcmp(wanted.members, lists->former) == 0) &&
	    (names_new || is_possible(config, &wanted, &permit->majority)))
		*lists = wanted;
	return VOUCH_OK;
}

/* --- the wait after a claim ----------------------------------------------- */

static const char *name_of(const struct waiting *it, uint32_t member)
{
	return it->context->config->members[member].name;
}

static enum vouch_durability judge(struct waiting *it)
{
	return durability_of(it->context->config, it->lists,
			     &it->facts.storage);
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

		if (member->journal == VOUCH_JOURNAL_CONFIRMS)
			continue;
		if (text[0] && strcmp(text, VOUCH_NO_JOURNAL) != 0) {
			it->reported |= UINT64_C(1) << i;
			member->has_no_records = VOUCH_NO;
		}
		vouch__journal_report_read(text, report);
		member->journal = vouch__journal_judge(&it->facts.basis,
						       &it->claim, report);
	}
}

/* Reads which members are online, and which are declared down in that epoch. */
static enum vouch_error_code nodes_read(struct waiting *it, uint64_t epoch)
{
	struct vouch_context *context = it->context;

	vouch__context_look_end(context);
	VOUCH_TRY(vouch__collect_receipt_nodes(context, it->deadline,
					       &it->nodes, it->error));
	VOUCH_TRY(vouch__collect_receipt_assertions(
		context, epoch, it->deadline, &it->nodes.facts, it->error));
	it->facts.online = 0;
	for (uint32_t i = 0; i < it->nodes.facts.count; i++) {
		const struct vouch_receipt *node = &it->nodes.facts.nodes[i];

		if (node->asserted == VOUCH_YES)
			it->facts.storage.members[i].asserted = VOUCH_YES;
		if (node->runs_pacemaker == VOUCH_YES)
			it->facts.online |= UINT64_C(1) << i;
	}
	it->attributes.count = 0;
	return context->cluster_ops->notes_observe
		       ? VOUCH_MANAGER(context, notes_observe, it->deadline,
				       &it->attributes, it->error)
		       : VOUCH_OK;
}

/* A member that has joined, and publishes nothing or cannot open its journal,
 * may be a witness again later, without this grant. */
static void blank_members_find(struct waiting *it)
{
	VOUCH_LOCAL(struct vouch_testimony, testimony);
	const uint64_t blank =
		it->facts.online & ~it->reported &
		~vouch__silent_members(it->context, &it->attributes,
				       it->deadline);

	for (uint32_t i = 0; it->has_read && i < it->nodes.facts.count; i++) {
		struct vouch_member_storage *member =
			&it->facts.storage.members[i];

		vouch__testimony_of(&it->attributes, name_of(it, i), testimony);
		if ((blank >> i & 1) && member->is_intact != VOUCH_YES &&
		    testimony->count == 0 &&
		    !vouch__testimony_is_withheld(&it->attributes,
						  name_of(it, i)))
			member->has_no_records = VOUCH_YES;
	}
}

/* Returns an online member that has yet to confirm the claim, or NULL. */
static const char *awaited_find(const struct waiting *it)
{
	for (uint32_t i = 0; i < it->facts.storage.count; i++) {
		const struct vouch_member_storage *member =
			&it->facts.storage.members[i];

		if ((it->facts.online >> i & 1) &&
		    member->journal == VOUCH_JOURNAL_LACKS &&
		    member->has_no_records != VOUCH_YES)
			return name_of(it, i);
	}
	return NULL;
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

static enum vouch_error_code minority_report(const struct waiting *it,
					     enum vouch_error_code code,
					     enum vouch_majority_need need)
{
	char assertion[VOUCH_TEXT_SIZE] = "";
	const char *offline = startable_find(it->context->config, &it->facts);

	if (!offline)
		return vouch__error_set(
			it->error, code,
			"too many of the last grant's members were removed "
			"from the parameter 'members' (P6-S1). Put them back, "
			"and then remove each one with: vouch member remove "
			"NODE");
	if (need != VOUCH_NEEDS_RUNNING_WITNESSES)
		VOUCH_PRINT(assertion,
			    ". If %s is powered off, and will start only while "
			    "this node is online, run: vouch assert-down %s "
			    "--reason=TEXT",
			    offline, offline);
	return vouch__error_set(it->error, code,
				"no majority of the members is online with its "
				"records (P6-S1). Start Pacemaker on %s%s",
				offline, assertion);
}

static enum vouch_error_code failure_report(const struct waiting *it)
{
	const char *silent = awaited_find(it);

	if (!it->has_read)
		return vouch__error_set(
			it->error, VOUCH_E_BUSY,
			"could not read which members have the grant on disk "
			"(P6-S1): %.300s. On this node, run: vouch doctor",
			it->unread.text);
	for (uint32_t i = 0; i < it->facts.storage.count; i++)
		if (it->facts.storage.members[i].journal ==
		    VOUCH_JOURNAL_OBJECTS)
			return vouch__error_set(
				it->error, VOUCH_E_BUSY,
				"the journal of %s has a grant that this "
				"decision did not know (P6-S1). The next "
				"attempt reads that journal. If the error "
				"remains, run: vouch status",
				name_of(it, i));
	if (silent)
		return vouch__error_set(
			it->error, VOUCH_E_BUSY,
			"%s has not confirmed that the grant is on its disk, "
			"and a majority must (P6-S1). Start any member that is "
			"offline, or on %s, run: vouch doctor",
			silent, silent);
	return minority_report(it, VOUCH_E_BUSY, VOUCH_NEEDS_WITNESSES);
}

static enum vouch_error_code reports_await(struct waiting *it)
{
	const struct vouch_deadline patience = vouch__deadline_within(
		it->deadline,
		MIN(vouch__deadline_left_ms(it->deadline) / 2, PATIENCE_MS));
	const struct vouch_deadline quick =
		vouch__deadline_within(patience, QUICK_MS);

	do
		reports_read(it, patience);
	while (!judge(it) && vouch__wait(quick, QUICK_PAUSE_MS));
	if (judge(it))
		return VOUCH_OK;
	VOUCH_TRY(nodes_read(it, it->claim.epoch - (it->claim.amendment == 0)));
	blank_members_find(it);
	while (!judge(it) && awaited_find(it) &&
	       is_possible(it->context->config, it->lists, &it->facts) &&
	       vouch__wait(patience, PAUSE_MS))
		reports_read(it, patience);
	if (!startable_find(it->context->config, &it->facts))
		it->facts.storage.is_overdue = VOUCH_YES;
	return VOUCH_OK;
}

enum vouch_error_code
vouch__majority_await(struct vouch_context *context,
		      const struct vouch_majority_facts *decided,
		      const struct vouch_cluster_grant *grant,
		      struct vouch_deadline deadline, struct vouch_error *error)
{
	VOUCH_LOCAL(struct waiting, it);

	if (!context->cluster_ops)
		return VOUCH_OK;
	it->context = context;
	it->error = error;
	it->deadline = deadline;
	it->lists = &grant->lists;
	it->facts = *decided;
	vouch__grant_identify(grant, &it->claim);
	for (uint32_t i = 0; i < context->config->member_count; i++)
		if (strcmp(name_of(it, i), context->config->node) == 0)
			it->facts.storage.members[i].journal =
				VOUCH_JOURNAL_CONFIRMS;
	if (judge(it) == VOUCH_DURABLE_TWO_MEMBERS)
		return VOUCH_OK;
	VOUCH_TRY(reports_await(it));
	if (judge(it) == VOUCH_NOT_DURABLE) {
		probes_request(it);
		return failure_report(it);
	}
	if (judge(it) == VOUCH_DURABLE_ASSERTED)
		vouch__log(LOG_NOTICE,
			   "no majority can store the grant of epoch %" PRIu64
			   ", so that grant relies on an operator's assertion",
			   grant->epoch);
	return VOUCH_OK;
}

/* --- the check before a command changes anything -------------------------- */

/* The members' own reports only predict the majority, and permit nothing. */
static void journals_suppose(struct waiting *it)
{
	VOUCH_LOCAL(struct vouch_testimony, testimony);

	for (uint32_t i = 0; i < it->nodes.facts.count; i++) {
		vouch__testimony_of(&it->attributes, name_of(it, i), testimony);
		it->facts.storage.members[i].is_intact = testimony->journal;
	}
}

enum vouch_error_code vouch__majority_check(struct vouch_context *context,
					    enum vouch_majority_need need,
					    struct vouch_error *error)
{
	VOUCH_LOCAL(struct waiting, it);
	VOUCH_LOCAL(struct vouch_granted, granted);
	struct vouch_member_lists lists;

	if (!context->cluster)
		return VOUCH_OK;
	it->context = context;
	it->error = error;
	it->deadline = vouch__deadline_in(READ_MS);
	vouch__context_look_end(context);
	VOUCH_TRY(vouch__granted_read(context, it->deadline, granted, error));
	VOUCH_TRY(granted->cluster);
	VOUCH_TRY(nodes_read(
		it, vouch__testified_epoch(context, it->deadline, granted)));
	VOUCH_TRY(vouch__member_lists_read(context, &it->attributes,
					   it->deadline, &lists, NULL, error));
	journals_suppose(it);
	VOUCH_EACH (member, it->facts.storage.members, it->nodes.facts.count) {
		if (need == VOUCH_NEEDS_ANY_MAJORITY)
			member->is_intact = VOUCH_YES;
		if (need == VOUCH_NEEDS_RUNNING_WITNESSES)
			member->asserted = VOUCH_NO;
	}
	return is_possible(context->config, &lists, &it->facts)
		       ? VOUCH_OK
		       : minority_report(it, VOUCH_E_STATE, need);
}
