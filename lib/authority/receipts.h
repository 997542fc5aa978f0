/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * These functions wait until no member can act without a record (P6-S1).
 *
 * A member whose Pacemaker keeps running needs the record in its own CIB. After
 * a restart it needs a majority of witnesses (rule 700), one of which has the
 * grant on disk (majority.c). A member of an earlier release stores no grant in
 * time, so half of the members must then have an announcement on disk.
 * kernel/receipt.c decides on both. Without a cluster manager there is no CIB,
 * and each function succeeds.
 */
#ifndef VOUCH_AUTHORITY_RECEIPTS_H
#define VOUCH_AUTHORITY_RECEIPTS_H

#include "kernel/facts/evidence.h"
#include "kernel/facts/majority.h"
#include "records/context.h"

/* A set of members has a bit for each, in the order of the configuration. */
#define VOUCH_NO_MEMBERS UINT64_C(0)

/* Waits until each running member has all that this node's CIB has now, except
 * the members in `exempt`. It leaves half of the time to the caller. A missing
 * receipt is VOUCH_E_BUSY. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__receipts_await(struct vouch_context *context, uint64_t exempt,
		      struct vouch_deadline deadline,
		      struct vouch_error *error);

/* Checks that the members give receipts now. A command calls this before it
 * stops a healthy primary, because the next promotion needs them. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__receipts_check(struct vouch_context *context, struct vouch_error *error);

/* Checks that enough members are online for vouch__change_announce(). `epoch`
 * is the newest one that the caller has found in the WAL, or 0. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__announcement_check(struct vouch_context *context, uint64_t epoch,
			  struct vouch_error *error);

/* Checks that enough members are online. If one of them stores no grants, this
 * function announces a change of this node (records/peers/announcement.h), and
 * waits for the receipts. Pacemaker runs a probe on the other members for that,
 * so an action of the agent must not call this function. `report` may be NULL.
 */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__change_announce(struct vouch_context *context, vouch_tell *report,
		       struct vouch_error *error);
/* The same for one amendment of this node's grant. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__amendment_announce(struct vouch_context *context, uint32_t amendment,
			  vouch_tell *report, struct vouch_error *error);
/* `vouch leave` and a site's takeover are always announced. Their records take
 * effect at once, and cannot be declared void for lack of a majority. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__record_announce(struct vouch_context *context, vouch_tell *report,
		       struct vouch_error *error);

/* --- majority.c ----------------------------------------------------------- */

/* What the evidence of a permit has shown. */
struct vouch_majority_facts {
	struct vouch_claim_basis basis;
	struct vouch_storage storage;
};

void vouch__majority_facts_note(const struct vouch_evidence *evidence,
				struct vouch_majority_facts *facts);

struct vouch_permit;

/* Sets the member lists of a grant before its claim, or of an amendment. */
VOUCH_MUST_CHECK enum vouch_error_code vouch__member_lists_choose(
	struct vouch_context *context, const struct vouch_permit *permit,
	struct vouch_cluster_grant *grant, struct vouch_error *error);

/* Returns VOUCH_E_BUSY if the grant or its amendment is not durable in time.
 * It leaves half of the time to the caller. `decided` is NULL for the grant of
 * a site, whose evidence has no members. Without a cluster manager, it
 * succeeds.
 */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__majority_await(struct vouch_context *context,
		      const struct vouch_majority_facts *decided,
		      const struct vouch_cluster_grant *grant,
		      struct vouch_deadline deadline,
		      struct vouch_error *error);

#endif
