/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * Every fact that a decision may use.
 *
 * Rules 100 to 600 are proven with VOUCH_CLUSTER_RULES_ONLY, which hides the
 * trailing members. That shows that these rules cannot read them, and keeps
 * the recorded proofs valid when such a member changes.
 */
#ifndef VOUCH_KERNEL_FACTS_EVIDENCE_H
#define VOUCH_KERNEL_FACTS_EVIDENCE_H

#include "kernel/facts/facts.h"

#ifndef VOUCH_CLUSTER_RULES_ONLY
#include "kernel/facts/amendment.h"
#include "kernel/facts/claim.h"
#include "kernel/facts/history.h"
#include "kernel/facts/new_branch.h"
#include "kernel/facts/resume.h"
#include "kernel/facts/site.h"
#include "kernel/facts/witness.h"
#endif

struct vouch_evidence {
	uint32_t format;
	char cluster[VOUCH_NAME_SIZE];
	enum vouch_manager manager;
	struct vouch_request request;
	struct vouch_view before;
	struct vouch_view after;
	struct vouch_own_record own;
	struct vouch_rows rows;
	struct vouch_offer offer;
	struct vouch_seal seal;
	struct vouch_tail tail;
	struct vouch_fencing_history fencing;
	uint32_t node_count;
	struct vouch_node nodes[VOUCH_NODES_MAX];
	uint32_t grant_count;
	struct vouch_grant grants[VOUCH_GRANTS_MAX];
	uint32_t contract_count;
	struct vouch_contract_row contracts[VOUCH_CONTRACTS_MAX];
	uint32_t admission_count;
	struct vouch_admission admissions[VOUCH_ADMISSIONS_MAX];
	uint32_t assertion_count;
	struct vouch_assertion assertions[VOUCH_ASSERTIONS_MAX];
#ifndef VOUCH_CLUSTER_RULES_ONLY
	struct vouch_claim claim;
	struct vouch_witness_facts witnesses;
	struct vouch_history_facts history;
	struct vouch_branch_facts branch;
	struct vouch_sites_facts site;
	struct vouch_resume_facts resume;
#endif
#ifdef VOUCH_HAS_INTEGRITY_FACTS
	/* The highest WAL position of each node's former incarnations, by its
	 * own records and by those of the others. Zero from the count on. */
	uint32_t former_count;
	struct vouch_former_positions {
		struct vouch_noted own, seen;
	} former[VOUCH_NODES_MAX];
#endif
#ifndef __FRAMAC__
	/* The records that claims.c has changed, as they were read. Only the
	 * document needs them, so the proofs hide them from every rule. */
	enum vouch_answer as_read; /* see evidence/judged_records.h */
	uint32_t read_grant_count; /* 0: no grant was changed */
	struct vouch_grant read_grants[VOUCH_GRANTS_MAX];
	uint64_t read_epochs[VOUCH_NODES_MAX]; /* 0: that row was not changed */
	uint32_t read_epoch_timelines[VOUCH_NODES_MAX];
#endif
};

#endif
