/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * The facts that show that a grant is on the disks of a majority (P6-S1).
 *
 * The CIB orders the claims, but Pacemaker writes it to disk later or never.
 * So each member syncs a new grant to its journal, and then reports that
 * journal. Of two grants, the later one finds the earlier one in a report.
 */
#ifndef VOUCH_KERNEL_FACTS_MAJORITY_H
#define VOUCH_KERNEL_FACTS_MAJORITY_H

#include "kernel/facts/facts.h"

/* An epoch identifies no grant, because a lost grant's epoch is reused. */
struct vouch_grant_id {
	uint64_t epoch;
	uint32_t amendment;
	char incarnation[VOUCH_NAME_SIZE];
	char request[VOUCH_NAME_SIZE];
};

struct vouch_grant_ids {
	uint32_t count;
	struct vouch_grant_id ids[VOUCH_GRANTS_MAX];
};

/* What a decision has allowed for. */
struct vouch_claim_basis {
	/* Every grant up to this epoch, whether the decision knew it or not. */
	uint64_t settled;
	/* The later grants. Only their epochs and incarnations are set. */
	struct vouch_grant_ids known;
};

/* What a member's synced journal shows of one claim. */
enum vouch_journal_state {
	VOUCH_JOURNAL_LACKS = 0,
	VOUCH_JOURNAL_OBJECTS, /* it has a grant that the decision missed */
	VOUCH_JOURNAL_CONFIRMS,
};

struct vouch_member_storage {
	enum vouch_journal_state journal;
	enum vouch_answer is_intact; /* its journal, as intact.h judges it */
	/* It need not know the earlier grants: it is on no list of this grant,
	 * or an operator has given up every unknown grant. */
	enum vouch_answer only_stores;
	/* It runs Pacemaker, and has not joined or has reported that it has no
	 * records. It becomes a witness only by seeing the primary. */
	enum vouch_answer has_no_records;
	enum vouch_answer asserted; /* an operator has declared it down */
};

/* The members are in the order of the configuration. */
struct vouch_storage {
	enum vouch_answer is_overdue; /* only assertions can still help */
	uint32_t count;
	struct vouch_member_storage members[VOUCH_NODES_MAX];
};

/* Why commits may be acknowledged under a grant. */
enum vouch_durability {
	VOUCH_NOT_DURABLE = 0,
	VOUCH_DURABLE_MAJORITY,
	VOUCH_DURABLE_EVERY_MEMBER,
	/* These are the exceptions that limits.md names. */
	VOUCH_DURABLE_TWO_MEMBERS,
	VOUCH_DURABLE_ASSERTED,
};

#endif
