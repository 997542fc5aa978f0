/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * The steps by which a primary changes its contract without a restart (P6-S1).
 * servers.md explains their order. The caller holds the lock of promotions.
 */
#ifndef VOUCH_AUTHORITY_LIVE_CHANGE_H
#define VOUCH_AUTHORITY_LIVE_CHANGE_H

#include "authority/policy.h"
#include "authority/receipts.h"

struct vouch_live_change {
	struct vouch_context *context;
	struct vouch_error *error;
	struct vouch_deadline deadline;
	struct vouch_terms wanted;
	struct vouch_module_state module; /* as observed before the change */
	struct vouch_policy_step *policy; /* NULL: an operator's change */
	const char *reason;
	int keeps_full_k; /* a policy may still restore k or a member */
	/* The steps fill these. */
	struct vouch_cluster_grant before, pending, settled;
	struct vouch_view view; /* of the permit */
	struct vouch_majority_facts majority;
};

/* Reads the newest grant, and derives both amendments. It writes nothing. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__live_change_plan(struct vouch_live_change *it);
/* Lets the kernel decide. After a permit, it records the pending amendment. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__live_change_begin(struct vouch_live_change *it);
/* Waits until no running member can act without that amendment, and a majority
 * has it on disk. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__live_change_confirm(struct vouch_live_change *it);
/* Waits until k of those members have all that this server has flushed. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__live_change_replicate(struct vouch_live_change *it,
			     const struct vouch_terms *terms,
			     struct vouch_deadline deadline);
/* Records the settled amendment, once the barrier is replicated. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__live_change_settle(struct vouch_live_change *it);

#endif
