/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * After a claim, this node waits until a majority of the members has synced the
 * grant (P6-S1). Their workers do that (resource/worker/grant_watch.c), and
 * kernel/majority.c judges their reports.
 */
#ifndef VOUCH_AUTHORITY_MAJORITY_H
#define VOUCH_AUTHORITY_MAJORITY_H

#include "kernel/facts/evidence.h"
#include "kernel/facts/majority.h"
#include "records/context.h"

/* What the evidence of a permit has shown. */
struct vouch_majority_facts {
	struct vouch_claim_basis basis;
	struct vouch_storage storage;
};

void vouch__majority_facts_note(const struct vouch_evidence *evidence,
				struct vouch_majority_facts *facts);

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
