/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "authority/receipts.h"

#include "evidence/collect_receipts.h"
#include "kernel/proof/proof_receipt.h"
#include "records/authority/cluster_records.h"
#include "records/peers/announcement.h"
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

enum vouch_error_code vouch__receipts_check(struct vouch_context *context,
					    struct vouch_error *error)
{
	WAITING_BEGIN(it);

	if (!context->cluster)
		return VOUCH_OK;
	it->awaits_fencing = 1;
	vouch__context_look_end(context);
	return receipts_await(it, VOUCH_NO_MEMBERS,
			      vouch__deadline_in(READ_MS));
}

/* --- receipts from the members' disks ------------------------------------- */

static enum vouch_error_code facts_read(struct waiting *it)
{
	VOUCH_LOCAL(struct vouch_granted, granted);
	const struct vouch_deadline deadline = vouch__deadline_in(READ_MS);

	vouch__context_look_end(it->context);
	VOUCH_TRY(nodes_read(it, deadline));
	if (vouch__meets_every_majority(&it->seen.facts))
		return VOUCH_OK;
	VOUCH_TRY(
		vouch__granted_read(it->context, deadline, granted, it->error));
	VOUCH_TRY(granted->cluster);
	it->announcement.epoch =
		vouch__testified_epoch(it->context, deadline, granted);
	return vouch__collect_receipt_assertions(
		it->context, it->announcement.epoch, deadline, &it->seen.facts,
		it->error);
}

/* Returns a member that lacks the announcement, a running one if possible. */
static const char *lacking_find(const struct waiting *it)
{
	const struct vouch_receipts *receipts = &it->seen.facts;
	const char *name = NULL;

	for (uint32_t i = 0; i < receipts->count; i++)
		if (!vouch__is_retained(&receipts->nodes[i]) &&
		    (!name || receipts->nodes[i].runs_pacemaker == VOUCH_YES))
			name = name_of(it, i);
	return name ? name : "another member";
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
	lacking = lacking_find(it);
	return vouch__error_set(
		it->error, VOUCH_E_BUSY,
		"%s has not confirmed that it has the change on disk, and "
		"could lose it in a power failure (P6-S1). To see why, run on "
		"%s: vouch doctor",
		lacking, lacking);
}

enum vouch_error_code vouch__record_announce(struct vouch_context *context,
					     struct vouch_error *error)
{
	WAITING_BEGIN(it);
	enum vouch_error_code code;

	if (!context->cluster)
		return VOUCH_OK;
	it->awaits_fencing = 1;
	VOUCH_TRY(vouch__majority_check(context, VOUCH_NEEDS_ANY_MAJORITY,
					error));
	VOUCH_TRY(facts_read(it));
	/* No member can be promoted before the first grant. */
	if (vouch__meets_every_majority(&it->seen.facts) ||
	    it->announcement.epoch == 0)
		return VOUCH_OK;
	VOUCH_COPY(it->announcement.node, context->config->node);
	VOUCH_TRY(vouch__announcement_write(context, &it->announcement, error));
	code = disks_await(it);
	if (code != VOUCH_OK) /* One that stays ends with the epoch. */
		(void)!vouch__announcement_write(context, NULL, VOUCH_IGNORED);
	return code;
}
