/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* What a request asks for, and the rules that read nothing else. */
#ifndef VOUCH_KERNEL_FACTS_CLAIM_H
#define VOUCH_KERNEL_FACTS_CLAIM_H

#include "kernel/facts/facts.h"

enum vouch_claim_kind {
	/* A document that states no claim. Rules 100 to 600 decide it, and
	 * lib/authority claims no epoch with it. */
	VOUCH_KIND_UNSTATED = 0,
	VOUCH_KIND_PROMOTION = 1,
	VOUCH_KIND_ADOPTION = 2,
	VOUCH_KIND_REPETITION = 3, /* of a grant that the CIB has lost */
	VOUCH_KIND_ACCEPTED_LOSS = 4,
	VOUCH_KIND_RESTORE = 5,
	VOUCH_KIND_UPGRADE = 6,
	VOUCH_KIND_UPGRADE_BACK = 7,
	VOUCH_KIND_SITE_JOIN = 8,
	VOUCH_KIND_SITE_CEDE = 9,
	VOUCH_KIND_SITE_YIELD = 10,
	VOUCH_KIND_SITE_TAKE = 11,
	VOUCH_KIND_SITE_LOSS = 12,
	/* The steps of a policy (policy.h). They grant no epoch. */
	VOUCH_KIND_LOWER = 13,
	VOUCH_KIND_RAISE = 14,
	VOUCH_KIND_REJOIN = 15,
	VOUCH_KIND_AMEND = 16, /* a live contract change (amendment.h) */
	/* A policy changes the members of the contract (policy.h). */
	VOUCH_KIND_REVOKE = 17,
	VOUCH_KIND_RETURN = 18,
};

struct vouch_claim {
	enum vouch_claim_kind kind;
	uint64_t epoch; /* of the grant that a repetition records again */
	/* The nodes whose server must have the server module, and has not shown
	 * that the module is active. A promotion examines only its candidate.
	 */
	uint32_t degraded_count;
	uint8_t degraded[VOUCH_NODES_MAX];
	/* The nodes that have not shown a complete data directory. The
	 * collector lists the candidate unless its check has passed. */
	uint32_t incomplete_count;
	uint8_t incomplete[VOUCH_NODES_MAX];
	/* YES: the candidate is listed because its check did not finish. */
	enum vouch_answer unchecked;
};

#define VOUCH_CLAIM_RULES(X)                                                   \
	X(690, REPETITION, REQUIRED, "claim.repetition", "P6-A1",              \
	  "a grant that is restored to the CIB is this node's newest grant, "  \
	  "and the CIB has no later grant")                                    \
	X(695, MODULE, REQUIRED, "claim.module", "P6-S3",                      \
	  "the candidate runs with the server module, if that is required")    \
	X(697, DATA, REQUIRED, "claim.data", "P6-S3",                          \
	  "the candidate's data directory is complete")

#define VOUCH_CLAIM_REASONS(X)                                                 \
	X(REPEATED, "the journal of @n has the grant of epoch @a", "")         \
	X(REPEAT_UNKNOWN,                                                      \
	  "the journal of @n has no completed grant of epoch @a",              \
	  "request a promotion")                                               \
	X(REPEAT_OUTDATED,                                                     \
	  "the CIB has a grant of epoch @b, which is not "                     \
	  "older than epoch @a",                                               \
	  "request a promotion")                                               \
	X(MODULE_LOADED, "the server on @n runs with the server module", "")   \
	X(MODULE_MISSING,                                                      \
	  "the server on @n runs without the server module, so it could "      \
	  "confirm a commit that no standby has",                              \
	  "restart @n with the server module, or set server_module=off")       \
	X(DATA_COMPLETE, "the data directory of @n is complete", "")           \
	X(DATA_MISSING, "files are missing from the data directory of @n",     \
	  "mount the missing disk on @n and restart its server, or promote "   \
	  "another node and run 'vouch rejoin' on @n")                         \
	X(DATA_UNCHECKED, "the data directory of @n could not be checked",     \
	  "request the promotion again")

#endif
