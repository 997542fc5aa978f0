/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* The state of one change of the contract. Only this folder includes it. */
#ifndef VOUCH_COMMANDS_CONTRACT_CONTRACT_SETTING_H
#define VOUCH_COMMANDS_CONTRACT_CONTRACT_SETTING_H

#include "authority/live_change.h"
#include "commands/commands.h"
#include "commands/members.h"
#include "commands/steps.h"
#include "diagnosis/reports.h"
#include "standby/standby.h"

struct contract_setting {
	struct vouch_call *call;
	struct vouch_config *config;
	const struct vouch_contract_options *options;
	struct vouch_steps steps;
	struct vouch_context context;
	struct vouch_deadline deadline;
	int lock;
	char aware_by[VOUCH_NAME_SIZE + 64];
	char missing[VOUCH_TEXT_SIZE];
	struct look snapshot;
	struct vouch_change_facts facts;
	struct vouch_recovery recovery;
	enum vouch_change_step step;
	struct vouch_live_change live;
	char restart_cause[VOUCH_TEXT_SIZE]; /* why the change is not live */
	struct impact impact;
	struct vouch_error error;
};

/* --- contract_set.c ------------------------------------------------------- */

/* A change of the members excludes all other changes on this node. Otherwise a
 * new contract could name the member that is being removed. Release the lock
 * with vouch__lock_release(). */
VOUCH_MUST_CHECK enum vouch_error_code
contract_commands_lock(struct vouch_call *call, int changes_members, int waits,
		       int *lock, struct vouch_error *error);

/* Changes the contract, also as a part of another command. Writes no summary.
 */
VOUCH_MUST_CHECK enum vouch_error_code
contract_set(struct vouch_call *call,
	     const struct vouch_contract_options *options, int is_part,
	     struct vouch_contract_result *result, struct vouch_error *error);

/* Has Pacemaker restart the primary with the pending change, and waits for its
 * promotion. */
VOUCH_MUST_CHECK enum vouch_error_code
contract_apply(struct contract_setting *it);
/* Clears the failure by which that restart was requested. */
void contract_restart_forget(struct contract_setting *it);

/* Adds a step of the change to the journal, for people. */
VOUCH_MUST_CHECK enum vouch_error_code
contract_journal(struct contract_setting *it, const char *step,
		 const struct vouch_terms *terms);

/* --- contract_live.c ------------------------------------------------------ */

/* Returns why a change needs a restart, or NULL. It needs
 * snapshot_local_read(). */
const char *contract_restart_cause(struct contract_setting *it);
/* Fills the facts about live changes. */
void contract_live_facts_read(struct contract_setting *it);
/* The steps of a live change to facts.wanted, with the lock held. */
extern const struct vouch_step contract_live_steps[];
/* Takes a policy's step as a live change. A lowering requests no action of
 * Pacemaker, and waits for no standby. */
VOUCH_MUST_CHECK enum vouch_error_code
contract_live_by_policy(struct contract_setting *it, enum vouch_claim_kind kind,
			const struct vouch_contract *wanted);

/* --- contract_plan.c ------------------------------------------------------ */

VOUCH_MUST_CHECK enum vouch_error_code
contract_k_parse(const char *text, int *k, struct vouch_error *error);
/* Reads the grant of another node that is the primary. Otherwise the epoch is
 * 0. A restart that an interrupted change has requested is awaited. */
VOUCH_MUST_CHECK enum vouch_error_code contract_other_primary_find(
	const struct vouch_call *call, struct vouch_context *context,
	struct vouch_cluster_grant *grant, struct vouch_error *error);
/* With `is_done`, reports the contract of that grant as the result. Otherwise
 * it refuses, and names the primary. */
VOUCH_MUST_CHECK enum vouch_error_code
contract_elsewhere_end(const struct vouch_cluster_grant *grant, int is_done,
		       struct vouch_contract_result *result,
		       struct vouch_error *error);
/* Fills facts.wanted from the options. */
VOUCH_MUST_CHECK enum vouch_error_code
contract_wanted_parse(struct contract_setting *it);
/* Fills the other facts, and sets `step` to the work that is left. */
VOUCH_MUST_CHECK enum vouch_error_code
contract_facts_read(struct contract_setting *it);
/* Returns true if that member streams from this primary. */
int contract_receives(const struct look *snapshot, const char *name);
/* Writes the plan's warnings and its first lines. */
void contract_introduce(struct contract_setting *it, FILE *plan);
/* Adds the sentences about the contract that is now in force. */
void contract_result_say(struct vouch_call *call,
			 struct vouch_contract_result *result);

#endif
