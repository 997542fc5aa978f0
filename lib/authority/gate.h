/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * The only way to claim an epoch (P6-A1, P6-A3). The kernel decides from the
 * same bytes that are journalled, and only its permit opens the CIB. Nothing
 * outside lib/authority may include this file.
 */
#ifndef VOUCH_AUTHORITY_GATE_H
#define VOUCH_AUTHORITY_GATE_H

#include "authority/receipts.h"
#include "evidence/collect.h"
#include "explain/story.h"
#include "kernel/facts/evidence.h"
#include "kernel/verdict.h"
#include "records/context.h"

struct vouch_permit {
	enum vouch_claim_kind kind; /* VOUCH_KIND_UNSTATED: no permit */
	uint64_t epoch;
	uint64_t follows; /* as in a grant */
	struct vouch_history present;
	struct vouch_history
		history;       /* of the grant: `present`, or a new one */
	int is_cib_of_another; /* void grants occupy epoch numbers there */
	uint64_t exempt; /* members whose receipt is not needed (receipts.h) */
	struct vouch_majority_facts majority;
};

/* Encodes the evidence and decides from that document. Writes nothing. The
 * caller frees both documents and the proof. Each is NULL if it was not made.
 */
VOUCH_MUST_CHECK enum vouch_decision
vouch__gate_judge(const struct vouch_evidence *evidence, char **document,
		  char **verdict, struct vouch_proof **proof,
		  struct vouch_permit *permit, struct vouch_error *error);

/* The same, and journals the decision. A veto is VOUCH_E_STATE, and the error
 * names the rule, its invariant and what would lead to a permit. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__gate_pass(struct vouch_context *context,
		 const struct vouch_evidence *evidence,
		 struct vouch_permit *permit, struct vouch_error *error);

/* The same without the journal, for a plan or a dry run. Gives no permit. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__gate_ask(const struct vouch_evidence *evidence,
		struct vouch_error *error);

/* Describes the deciding rule of a veto as that error. */
enum vouch_error_code vouch__gate_veto(const struct vouch_evidence *evidence,
				       const struct vouch_verdict *verdict,
				       struct vouch_error *error);

/* Claims the permit's epoch in the CIB, if there is one, and then journals the
 * grant. A grant of another epoch is an error. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__gate_claim(struct vouch_context *context,
		  const struct vouch_permit *permit,
		  const struct vouch_cluster_grant *grant,
		  struct vouch_deadline deadline, struct vouch_error *error);

/* The same for the grants of a site that takes over or confirms a loss, all or
 * none. The last grant has the permit's epoch. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__gate_create(struct vouch_context *context,
		   const struct vouch_permit *permit,
		   const struct vouch_takeover *takeover,
		   struct vouch_deadline deadline, struct vouch_error *error);

/* Writes a grant of this node's journal into a CIB that has lost it, if the
 * kernel permits that (rule 690). */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__gate_repeat(struct vouch_context *context,
		   const struct vouch_cluster_grant *grant,
		   struct vouch_deadline deadline, struct vouch_error *error);

/* --- the check after the decision ----------------------------------------- */

/*
 * These functions check that the facts behind a decision still hold, before the
 * claim and after it. The claim is ordered with all other changes of the CIB,
 * so the second check sees every earlier change. A difference is no second
 * verdict: it ends the attempt, and the next request gets a new verdict.
 */

struct vouch_decided {
	struct vouch_view view; /* after the evidence */
	/* The newest epoch that the evidence shows as disowned, or that is
	 * followed by a later epoch's row in the candidate's WAL; 0: none. This
	 * epoch and older ones need no further check (P6-S1, rule 565). */
	uint64_t disowned;
	/* A seal that was not broken; epoch 0: there was none. A broken one
	 * goes to the cluster before its epoch is disowned (P6-A1). */
	uint64_t seal_epoch;
	uint64_t seal_lsn;
	/* The final position of each stopped member; 0: there was none. */
	uint64_t stopped_lsn[VOUCH_NODES_MAX];
	uint64_t reported_lsn[VOUCH_NODES_MAX]; /* as in the context */
};

void vouch__decided_note(const struct vouch_evidence *evidence,
			 struct vouch_decided *decided);

/* Call this before the claim, which must not follow a network partition. With
 * `two_node` both halves could claim, and raise the CIB's version equally. An
 * unused grant might then replace the other half's grant when they rejoin
 * (P6-A1). Returns VOUCH_E_CLUSTER as below, but only for the membership. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__precheck(struct vouch_context *context,
		const struct vouch_decided *decided,
		struct vouch_deadline deadline, struct vouch_error *error);
/* Call this after the claim. VOUCH_E_CLUSTER: the membership changed, quorum is
 * lost (P6-A1), an epoch was disowned since (P6-S1), or the query failed.
 * Without a cluster manager, the result is VOUCH_OK. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__recheck(struct vouch_context *context,
	       const struct vouch_decided *decided,
	       struct vouch_deadline deadline, struct vouch_error *error);

#endif
