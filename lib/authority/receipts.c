/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "authority/receipts.h"

#include <sys/param.h>

#include "common/log_line.h"
#include "evidence/collect_receipts.h"
#include "kernel/proof/proof_receipt.h"
#include "records/authority/cluster_records.h"
#include "records/peers/announcement.h"
#include "records/peers/member_lists.h"
#include "records/peers/testimony.h"

enum {
	FIRST_QUERY_MS = 1000, /* each further query gets this much longer */
	PAUSE_MS = 100,
	READ_MS = 30000,
	PROBES_MS = 90000,
};

struct waiting {
	struct vouch_context *context;
	struct vouch_error *error;
	struct vouch_receipt_reading seen;
	struct vouch_announcement announcement; /* has the newest epoch */
	uint64_t probed; /* the members that were asked for a probe */
	int awaits_fencing;
	struct vouch_notes_told attributes;
	struct vouch_member_lists lists;
	int is_amended; /* an earlier announcement may still be needed */
};

/* Declares `it` as a new wait. */
#define WAITING_BEGIN(it)                                                      \
	VOUCH_LOCAL(struct waiting, it);                                       \
	it->context = context;                                                 \
	it->error = error

static const char *name_of(const struct waiting *it, uint32_t member)
{
	return it->context->config->members[member].name;
}

static enum vouch_error_code nodes_read(struct waiting *it,
					struct vouch_deadline deadline)
{
	return vouch__collect_receipt_nodes(it->context, deadline, &it->seen,
					    it->error);
}

/* --- receipts from the members' CIBs -------------------------------------- */

/* Only a command waits for an unclean member. Pacemaker fences no node until a
 * waiting action has ended. */
static enum vouch_error_code member_await(struct waiting *it, uint32_t member,
					  struct vouch_deadline patience)
{
	const struct vouch_receipt *receipt = &it->seen.facts.nodes[member];
	int query_ms = 0;

	while (!vouch__is_received(receipt) &&
	       (receipt->unclean != VOUCH_YES || it->awaits_fencing)) {
		if (receipt->unclean != VOUCH_YES) {
			query_ms += FIRST_QUERY_MS;
			vouch__collect_receipt_cib(
				it->context, member,
				vouch__deadline_within(patience, query_ms),
				&it->seen.facts);
		}
		if (vouch__is_received(receipt) ||
		    !vouch__wait(patience, PAUSE_MS) ||
		    nodes_read(it, patience) != VOUCH_OK)
			break;
	}
	if (vouch__is_received(receipt))
		return VOUCH_OK;
	return vouch__error_set(
		it->error, VOUCH_E_BUSY,
		"%s has not confirmed the latest CIB. Check its network and "
		"Pacemaker, or fence it. Otherwise %s could be promoted "
		"without the next commits (P6-S1)",
		name_of(it, member), name_of(it, member));
}

static enum vouch_error_code receipts_await(struct waiting *it, uint64_t exempt,
					    struct vouch_deadline deadline)
{
	const struct vouch_deadline patience = vouch__deadline_within(
		deadline, vouch__deadline_left_ms(deadline) / 2);

	for (uint32_t i = 0; i < it->context->config->member_count; i++) {
		if (exempt >> i & 1)
			continue;
		/* An ordinary failover does not even read the nodes. */
		if (it->seen.facts.count == 0)
			VOUCH_TRY(nodes_read(it, deadline));
		VOUCH_TRY(member_await(it, i, patience));
	}
	return VOUCH_OK;
}

enum vouch_error_code vouch__receipts_await(struct vouch_context *context,
					    uint64_t exempt,
					    struct vouch_deadline deadline,
					    struct vouch_error *error)
{
	WAITING_BEGIN(it);

	if (!context->cluster)
		return VOUCH_OK;
	return receipts_await(it, exempt, deadline);
}

/* --- receipts from the members' disks ------------------------------------- */

static enum vouch_error_code facts_read(struct waiting *it)
{
	VOUCH_LOCAL(struct vouch_granted, granted);
	const struct vouch_deadline deadline = vouch__deadline_in(READ_MS);
	const struct vouch_cluster_grant *last;
	uint64_t testified;

	vouch__context_look_end(it->context);
	VOUCH_TRY(nodes_read(it, deadline));
	if (vouch__meets_every_majority(&it->seen.facts))
		return VOUCH_OK;
	VOUCH_TRY(
		vouch__granted_read(it->context, deadline, granted, it->error));
	VOUCH_TRY(granted->cluster);
	last = VOUCH_LAST_GRANT(granted, HAPPENED);
	it->is_amended = last && last->amendment.number != 0;
	testified = vouch__testified_epoch(it->context, deadline, granted);
	it->announcement.epoch = MAX(testified, it->announcement.epoch);
	return vouch__collect_receipt_assertions(
		it->context, it->announcement.epoch, deadline, &it->seen.facts,
		it->error);
}

/* Returns a member that lacks the announcement, a running one if possible. */
static const char *lacking_find(const struct waiting *it,
				const struct vouch_receipts *receipts,
				const char *otherwise)
{
	const char *name = NULL;

	for (uint32_t i = 0; i < receipts->count; i++)
		if (!vouch__is_retained(&receipts->nodes[i]) &&
		    (!name || receipts->nodes[i].runs_pacemaker == VOUCH_YES))
			name = name_of(it, i);
	return name ? name : otherwise;
}

/* A node that the configuration lacks gives no receipt. */
static int list_is_met(const struct waiting *it,
		       const struct vouch_receipts *all, const char *list)
{
	const struct vouch_member_set set =
		vouch__member_set(it->context->config, list);
	struct vouch_receipts part = { .count = set.unlisted };

	for (uint32_t i = 0; i < all->count; i++)
		if (set.members >> i & 1)
			part.nodes[part.count++] = all->nodes[i];
	return part.count == 0 || vouch__meets_every_majority(&part);
}

/* Asks the kernel as if each running member had given its receipt. */
static enum vouch_error_code online_check(struct waiting *it)
{
	struct vouch_receipts supposed;
	const char *offline;

	VOUCH_TRY(facts_read(it));
	VOUCH_TRY(vouch__member_lists_read(it->context, NULL,
					   vouch__deadline_in(READ_MS),
					   &it->lists, NULL, it->error));
	supposed = it->seen.facts;
	for (uint32_t i = 0; i < supposed.count; i++)
		if (supposed.nodes[i].runs_pacemaker == VOUCH_YES)
			supposed.nodes[i].on_disk = VOUCH_YES;
	if (vouch__meets_every_majority(&supposed) &&
	    list_is_met(it, &supposed, it->lists.members) &&
	    list_is_met(it, &supposed, it->lists.former))
		return VOUCH_OK;
	offline = lacking_find(it, &supposed, NULL);
	if (!offline)
		return vouch__error_set(
			it->error, VOUCH_E_STATE,
			"more than half of the last grant's members were "
			"removed from the parameter 'members' (P6-S1). Put "
			"them back, and then remove each one with: vouch "
			"member "
			"remove NODE");
	return vouch__error_set(
		it->error, VOUCH_E_STATE,
		"more than half of the %smembers are offline. They could start "
		"together, and promote a node without the next commits "
		"(P6-S1). Start Pacemaker on %s. If %s is powered off, and "
		"will start only while this node is online, run: vouch "
		"assert-down %s --reason=TEXT",
		vouch__meets_every_majority(&supposed) ? "earlier " : "",
		offline, offline, offline);
}

enum vouch_error_code vouch__announcement_check(struct vouch_context *context,
						uint64_t epoch,
						struct vouch_error *error)
{
	WAITING_BEGIN(it);

	it->announcement.epoch = epoch;
	return context->cluster ? online_check(it) : VOUCH_OK;
}

enum vouch_error_code vouch__receipts_check(struct vouch_context *context,
					    struct vouch_error *error)
{
	const struct vouch_deadline deadline = vouch__deadline_in(READ_MS);
	WAITING_BEGIN(it);

	if (!context->cluster)
		return VOUCH_OK;
	it->awaits_fencing = 1;
	vouch__context_look_end(context);
	VOUCH_TRY(receipts_await(it, VOUCH_NO_MEMBERS, deadline));
	VOUCH_TRY(vouch__member_lists_read(context, NULL, deadline, &it->lists,
					   NULL, error));
	/* The next grant may change the list. */
	return it->lists.former[0] == '\0' &&
			       vouch__list_is_configured(context->config,
							 it->lists.members)
		       ? VOUCH_OK
		       : online_check(it);
}

/* A pending probe has no operation yet. */
static int has_result(const struct vouch_operations *operations)
{
	return operations->condition == VOUCH_PRESENT &&
	       operations->last != VOUCH_OP_NONE &&
	       operations->last != VOUCH_OP_BLANK &&
	       operations->in_flight != VOUCH_YES;
}

static enum vouch_error_code probes_request(struct waiting *it)
{
	struct vouch_context *context = it->context;

	for (uint32_t i = 0; i < it->seen.facts.count; i++) {
		const struct vouch_receipt *receipt = &it->seen.facts.nodes[i];

		if (receipt->runs_pacemaker != VOUCH_YES ||
		    receipt->on_disk == VOUCH_YES)
			continue;
		VOUCH_TRY(VOUCH_MANAGER(context, probe_request,
					vouch__deadline_in(READ_MS),
					name_of(it, i), it->error));
		/* Pacemaker may never probe a member that has not joined. */
		if (has_result(&it->seen.operations[i]) ||
		    receipt->reports_disk == VOUCH_YES)
			it->probed |= UINT64_C(1) << i;
	}
	return VOUCH_OK;
}

/* The next decision needs the result of each probe, to prove exclusion. */
static int is_probing(const struct waiting *it)
{
	for (uint32_t i = 0; i < it->seen.facts.count; i++)
		if ((it->probed >> i & 1) &&
		    it->seen.facts.nodes[i].runs_pacemaker == VOUCH_YES &&
		    !has_result(&it->seen.operations[i]))
			return 1;
	return 0;
}

static enum vouch_error_code disks_read(struct waiting *it)
{
	const struct vouch_deadline deadline = vouch__deadline_in(READ_MS);

	VOUCH_TRY(nodes_read(it, deadline));
	return vouch__collect_receipt_disks(it->context, &it->announcement,
					    deadline, &it->seen.facts,
					    it->error);
}

static enum vouch_error_code disks_await(struct waiting *it)
{
	const struct vouch_deadline patience = vouch__deadline_in(PROBES_MS);
	const char *lacking;

	VOUCH_TRY(disks_read(it));
	VOUCH_TRY(probes_request(it));
	/* After these responses, the CIB has no result of an earlier probe. */
	VOUCH_TRY(receipts_await(it, VOUCH_NO_MEMBERS,
				 vouch__deadline_in(READ_MS)));
	do
		VOUCH_TRY(disks_read(it));
	while ((is_probing(it) ||
		!vouch__meets_every_majority(&it->seen.facts)) &&
	       vouch__wait(patience, PAUSE_MS));
	if (vouch__meets_every_majority(&it->seen.facts))
		return VOUCH_OK;
	lacking = lacking_find(it, &it->seen.facts, "another member");
	return vouch__error_set(
		it->error, VOUCH_E_BUSY,
		"%s has not confirmed that it has the change on disk, and "
		"could lose it in a power failure (P6-S1). To see why, run on "
		"%s: vouch doctor",
		lacking, lacking);
}

static void unconfirmed_report(const struct waiting *it, vouch_tell *report)
{
	char text[VOUCH_TEXT_SIZE];

	for (uint32_t i = 0; i < it->seen.facts.count; i++) {
		const struct vouch_receipt *receipt = &it->seen.facts.nodes[i];

		if (receipt->in_cib != VOUCH_YES ||
		    receipt->on_disk == VOUCH_YES)
			continue;
		VOUCH_PRINT(text,
			    "%s has the latest CIB, but its write to disk is "
			    "unconfirmed. An earlier release of vouch cannot "
			    "confirm that write",
			    name_of(it, i));
		vouch__log(LOG_NOTICE, "%s", text);
		if (report)
			report(text);
	}
}

/* Returns true if each running member will store the grant of the change. */
static int all_store_grants(struct waiting *it)
{
	VOUCH_LOCAL(struct vouch_testimony, testimony);
	struct vouch_context *context = it->context;

	if (!vouch__notes_read(context, vouch__deadline_in(READ_MS),
			       &it->attributes))
		return 0;
	for (uint32_t i = 0; i < it->seen.facts.count; i++) {
		vouch__testimony_of(&it->attributes, name_of(it, i), testimony);
		if (it->seen.facts.nodes[i].runs_pacemaker != VOUCH_NO &&
		    !testimony->stores_grants)
			return 0;
	}
	return 1;
}

static enum vouch_error_code announce(struct vouch_context *context,
				      int has_grant, uint32_t amendment,
				      vouch_tell *report,
				      struct vouch_error *error)
{
	WAITING_BEGIN(it);
	enum vouch_error_code code;

	if (!context->cluster)
		return VOUCH_OK;
	it->awaits_fencing = 1;
	VOUCH_TRY(online_check(it));
	/* No member can be promoted before the first grant. */
	if (vouch__meets_every_majority(&it->seen.facts) ||
	    it->announcement.epoch == 0 || (has_grant && all_store_grants(it)))
		return VOUCH_OK;
	it->announcement.amendment = amendment;
	VOUCH_COPY(it->announcement.node, context->config->node);
	VOUCH_TRY(vouch__announcement_write(context, &it->announcement, error));
	code = disks_await(it);
	if (code == VOUCH_OK)
		unconfirmed_report(it, report);
	else if (!it->is_amended) /* One that stays ends with the epoch. */
		(void)!vouch__announcement_write(context, NULL, VOUCH_IGNORED);
	return code;
}

enum vouch_error_code vouch__amendment_announce(struct vouch_context *context,
						uint32_t amendment,
						vouch_tell *report,
						struct vouch_error *error)
{
	return announce(context, 1, amendment, report, error);
}

enum vouch_error_code vouch__record_announce(struct vouch_context *context,
					     vouch_tell *report,
					     struct vouch_error *error)
{
	return announce(context, 0, 0, report, error);
}

enum vouch_error_code vouch__change_announce(struct vouch_context *context,
					     vouch_tell *report,
					     struct vouch_error *error)
{
	return announce(context, 1, 0, report, error);
}
