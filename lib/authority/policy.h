/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * The policies without_standby=continue, absent_standby=revoke and
 * rejoin=automatic: their requests to the kernel, and their records (P6-S1).
 */
#ifndef VOUCH_AUTHORITY_POLICY_H
#define VOUCH_AUTHORITY_POLICY_H

#include "kernel/facts/evidence.h"
#include "records/context.h"

struct vouch_policy_step {
	enum vouch_claim_kind kind;
	struct vouch_contract
		wanted; /* the new k, and the standbys that it counts on */
	uint64_t epoch, system_id; /* of the WAL that a rejoin discards */
	/* These describe the decision. */
	char request[VOUCH_NAME_SIZE];
	uint64_t primary_epoch;
};

/* Collects the evidence, and lets the kernel decide. A veto is VOUCH_E_STATE.
 * A permit is journalled unless `is_trial`, and a veto unless it is the
 * recorded refusal. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__policy_request(struct vouch_context *context,
		      struct vouch_policy_step *step, int is_trial,
		      struct vouch_error *error);
/* The same from the evidence of a live change, which needs no promotion. */
VOUCH_MUST_CHECK enum vouch_error_code vouch__policy_live_request(
	struct vouch_context *context, struct vouch_policy_step *step,
	const struct vouch_evidence *evidence, struct vouch_error *error);

/* Returns an error if the cluster's setup rules out every such step. `evidence`
 * is well-formed, and of any claim. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__policy_check(const struct vouch_evidence *evidence,
		    enum vouch_claim_kind kind, struct vouch_error *error);
/* The same if Pacemaker might not bring the primary back after a restart. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__policy_restart_check(const struct vouch_recovery *recovery,
			    struct vouch_error *error);

/* Writes the beginning of the request id for this node's next promotion, and
 * returns its end. It is empty, or VOUCH_LOWERED or VOUCH_RAISED with the
 * administrator's k. So the grant itself records that the policy chose its
 * contract, and no crash can separate the two. */
char *vouch__policy_prefix(struct vouch_context *context,
			   char id[VOUCH_NAME_SIZE]);
/* On the primary: returns the administrator's k, which the policy may have
 * lowered. */
int vouch__policy_full_k(const struct vouch_config *config);
static inline int vouch__policy_has_lowered(const struct vouch_config *config)
{
	return config->k < vouch__policy_full_k(config);
}
/* On the primary: returns true if the policy has revoked that standby's name,
 * or with NULL any name. That includes an unfinished revocation or return. */
int vouch__policy_has_revoked(const struct vouch_config *config,
			      const char *name);
/* On the primary: returns true if that listed standby is not in the contract,
 * and the policy has not revoked it. */
int vouch__policy_omits(const struct vouch_config *config, const char *name);
/* Returns true if absent_standby=revoke applies to this primary. */
int vouch__policy_revokes(const struct vouch_config *config);
/* Returns that standby's connection. It is all zero if there is none. */
struct vouch_stream vouch__stream_of(const struct vouch_local *local,
				     const char *name);
/* Finds the synchronous set that should replace `now`. Returns the kind of that
 * step, or VOUCH_KIND_UNSTATED. Only the kernel can permit the step. */
enum vouch_claim_kind vouch__policy_set_plan(const struct vouch_config *config,
					     const struct vouch_local *local,
					     const struct vouch_terms *now,
					     struct vouch_contract *wanted);
/* Returns true if a live change of the policy is unfinished. */
int vouch__policy_is_amending(const struct vouch_config *config);
/* Returns true if the policy has a change for the next start. */
int vouch__policy_is_changing(const struct vouch_config *config);
int vouch__policy_is_lowering(const struct vouch_config *config);

/* The state file "policy". No decision uses it. */
struct vouch_policy_state {
	uint64_t lowered, raised, rejoined, revoked, returned;
	char refusal[sizeof(((struct vouch_error *)0)->text)];
};
void vouch__policy_state_read(const struct vouch_config *config,
			      struct vouch_policy_state *state);
/* Records why a step is not taken. An empty text ends the refusal. */
void vouch__policy_refusal_note(const struct vouch_config *config,
				const char *text);
void vouch__policy_step_count(const struct vouch_config *config,
			      enum vouch_claim_kind kind);

#endif
