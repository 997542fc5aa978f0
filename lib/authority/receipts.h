/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * These functions wait until no member can act without a record (P6-S1).
 *
 * With three or more members, a majority syncs each grant (majority.c). A
 * member that a decision may rely on alone needs the record in its own CIB,
 * which its receipt shows (kernel/receipt.c). Without a cluster manager there
 * is no CIB, and each function succeeds.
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
 * stops a healthy primary, because the next promotion may need them. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__receipts_check(struct vouch_context *context, struct vouch_error *error);

/* `vouch leave`, a site's takeover and a site's loss take effect at once, and
 * cannot be declared void for lack of a majority. So half of the members first
 * store an announcement (records/peers/announcement.h). Pacemaker runs a probe
 * on them for that, so an action of the agent must not call this function. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__record_announce(struct vouch_context *context,
		       struct vouch_error *error);

/* --- majority.c ----------------------------------------------------------- */

/* What the evidence of a permit has shown. */
struct vouch_majority_facts {
	struct vouch_claim_basis basis;
	struct vouch_storage storage;
	uint64_t online; /* a set of members */
};

void vouch__majority_facts_note(const struct vouch_evidence *evidence,
				struct vouch_majority_facts *facts);

struct vouch_permit;

/* Sets the member lists of a grant before its claim, or of an amendment. */
VOUCH_MUST_CHECK enum vouch_error_code vouch__member_lists_choose(
	struct vouch_context *context, const struct vouch_permit *permit,
	struct vouch_cluster_grant *grant, struct vouch_error *error);

/* Returns VOUCH_E_BUSY if the grant or its amendment is not durable in time.
 * It leaves half of the time to the caller. Without a cluster manager, it
 * succeeds. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__majority_await(struct vouch_context *context,
		      const struct vouch_majority_facts *decided,
		      const struct vouch_cluster_grant *grant,
		      struct vouch_deadline deadline,
		      struct vouch_error *error);

enum vouch_majority_need {
	VOUCH_NEEDS_WITNESSES,	       /* for a grant or an amendment */
	VOUCH_NEEDS_RUNNING_WITNESSES, /* rule 700 accepts no assertion */
	VOUCH_NEEDS_ANY_MAJORITY,      /* an announcement needs no records */
};

/* Checks that enough members are online or declared down. A command calls this
 * before it changes anything. The claim still has to get its majority. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__majority_check(struct vouch_context *context,
		      enum vouch_majority_need need, struct vouch_error *error);

#endif
