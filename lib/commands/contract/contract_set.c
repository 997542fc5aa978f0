/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * vouch contract set runs on the primary (P6-S1). It commits a record of the
 * new contract, which is replicated under the old one. It then applies the new
 * contract, and confirms it with a commit that is acknowledged under it.
 *
 * contract_live.c does that through the server module. Otherwise the contract
 * is on the server's command line, so the server must restart: it is shut down
 * cleanly and sealed, started as a standby with the new setting, and promoted
 * with a grant. That grant announces the contract to nodes that never receive
 * the record. If the command is killed, the old contract applies, or both do,
 * or the new one does.
 */
#include "authority/receipts.h"
#include "authority/members.h"
#include "commands/contract/contract_setting.h"
#include "commands/progress_wait.h"
#include "common/descriptor.h"
#include "common/json.h"
#include "engines/engine_admin.h"
#include "records/authority/amendment.h"
#include "storage/state_file.h"

enum { WAIT_MS = 120000, SETTLE_MS = 20000, INFORM_MS = 20000, PAUSE_MS = 200 };

struct step_record {
	const char *step, *contract;
	uint64_t epoch;
	const char *why;
};
static VOUCH_TABLE(shape, step_record,
	VOUCH_FIELD(step_record, step, "step", TEXT),
	VOUCH_FIELD(step_record, contract, "contract", TEXT),
	VOUCH_FIELD(step_record, epoch, "epoch", WIDE),
	VOUCH_FIELD(step_record, why, "why", TEXT),
);

/* The journal shows people who changed the contract. Decisions read the WAL. */
enum vouch_error_code contract_journal(struct contract_setting *it,
				       const char *step,
				       const struct vouch_terms *terms)
{
	char text[VOUCH_TERMS_TEXT_SIZE];
	const struct step_record record = { step, text,
					    it->snapshot.contract.epoch,
					    it->call->reason };

	vouch__terms_text(terms, text);
	return vouch__journal_store(it->context.journal, VOUCH_RECORD_CONTRACT,
				    &shape, &record, &it->error);
}

/* The promotion that applies the contract takes the same lock. */
static void unlock(struct contract_setting *it)
{
	vouch__lock_release(it->lock);
	it->lock = -1;
}

/* --- the restart ---------------------------------------------------------- */

/* After a cleanup, Pacemaker has no record of the instance until its next
 * probe. A failure that is reported meanwhile gets a number above all later
 * ones, and Pacemaker would recover from it for ever. */
static enum vouch_error_code record_await(struct contract_setting *it)
{
	return vouch__promoted_await(&it->context, it->config->node,
				     it->deadline, &it->error);
}

static const char *state_text(enum vouch_run_state state)
{
	if (state == VOUCH_RUN_STANDBY)
		return "PostgreSQL is running with the new setting; waiting "
		       "for its promotion";
	return state == VOUCH_RUN_STOPPED ? "PostgreSQL is stopped" : NULL;
}

/* Pacemaker would one day recover again from a reported failure that stays.
 * This has its own deadline, since the command's deadline has often passed. */
void contract_restart_forget(struct contract_setting *it)
{
	struct vouch_error why = { 0 };

	if (it->context.cluster_ops->restart_forget(
		    it->context.cluster, vouch__deadline_in(SETTLE_MS),
		    it->config->node, &why) != VOUCH_OK)
		vouch__call_progress(it->call, "%s", why.text);
}

/* Without --timeout, the command's deadline follows Pacemaker's progress. */
static void pause_for_pacemaker(struct contract_setting *it,
				struct vouch_progress_wait *wait)
{
	(void)vouch__progress_wait(wait, PAUSE_MS);
	if (!it->call->timeout_given)
		it->deadline = wait->deadline;
}

/* Waits for an epoch after the one that announced the contract. After half
 * of the time, the failure is cleared. A cleanup may have given it a number
 * above all later ones, so that Pacemaker restarts the server again and
 * again (P6-F3). Those restarts extend the wait, so the clearing is repeated.
 */
static enum vouch_error_code next_epoch_await(struct contract_setting *it)
{
	struct vouch_progress_wait wait =
		vouch__progress_wait_begin(it->call, &it->context, WAIT_MS);
	struct vouch_deadline clearing = vouch__deadline_within(
		it->deadline, vouch__deadline_left_ms(it->deadline) / 2);
	uint32_t reported_count = 0;

	while (vouch__deadline_left_ms(it->deadline) > 0) {
		struct vouch_local *local = &it->snapshot.local;

		if (it->context.engine->local_observe(it->config, it->deadline,
						      local,
						      &it->error) == VOUCH_OK) {
			if (local->epoch > it->facts.log.epoch)
				return VOUCH_OK;
			if ((reported_count & 1u << local->state) == 0 &&
			    state_text(local->state))
				vouch__call_progress(it->call, "%s",
						     state_text(local->state));
			reported_count |= 1u << local->state;
		}
		if (vouch__deadline_left_ms(clearing) == 0) {
			contract_restart_forget(it);
			clearing = vouch__deadline_in(WAIT_MS / 2);
		}
		pause_for_pacemaker(it, &wait);
	}
	return VOUCH_FAIL(
		it, TIMEOUT,
		"timed out waiting for Pacemaker to restart PostgreSQL on %s. "
		"To complete the change, repeat this command. To cancel the "
		"change, run on %s: vouch contract set --abort",
		it->config->node, it->config->node);
}

/* The new epoch is in the WAL before the agent has completed the promotion. */
static enum vouch_error_code authority_await(struct contract_setting *it)
{
	struct vouch_progress_wait wait =
		vouch__progress_wait_begin(it->call, &it->context, WAIT_MS);

	while (vouch__deadline_left_ms(it->deadline) > 0) {
		if (it->context.engine->local_observe(it->config, it->deadline,
						      &it->snapshot.local,
						      &it->error) == VOUCH_OK &&
		    it->snapshot.local.state == VOUCH_RUN_WRITABLE &&
		    vouch__holds_authority(it->config, &it->snapshot.local))
			return VOUCH_OK;
		pause_for_pacemaker(it, &wait);
	}
	return VOUCH_FAIL(
		it, TIMEOUT,
		"PostgreSQL on %s was restarted, but is not the primary yet. "
		"To see why, run: vouch status",
		it->config->node);
}

/* --- the steps ------------------------------------------------------------ */

static enum vouch_error_code announce(struct contract_setting *it)
{
	struct vouch_contract_change change;

	/* A member may have left during the prompt. */
	VOUCH_TRY(vouch__majority_check(&it->context, VOUCH_NEEDS_WITNESSES,
					&it->error));
	vouch__call_changed(it->call,
			    "The change of the contract is announced, but "
			    "not complete.");
	if (vouch__change_is_alone(&it->facts)) {
		/* A row that no standby receives would inform no other node. */
		vouch__call_progress(
			it->call, "too few standbys are connected; the other "
				  "nodes learn of the change through "
				  "Pacemaker");
	} else if (it->step == VOUCH_CHANGE_ANNOUNCE) {
		vouch__call_progress(it->call,
				     "committing a record of the new contract, "
				     "and waiting until it is replicated");
		VOUCH_TRY(VOUCH_ADMIN(it, contract_write, it->facts.log.epoch,
				      VOUCH_PHASE_ANNOUNCED, &it->facts.wanted,
				      it->deadline));
	} else {
		/* The earlier run may not have seen the acknowledgement. */
		vouch__call_progress(it->call,
				     "waiting until the record of the new "
				     "contract is replicated");
		VOUCH_TRY(VOUCH_ADMIN(it, contract_await, it->facts.log.epoch,
				      it->deadline));
	}
	VOUCH_TRY(contract_journal(it,
				   vouch__change_is_alone(&it->facts)
					   ? "announced by the grant alone"
					   : "announced",
				   &it->facts.wanted));
	memset(&change, 0, sizeof(change));
	change.epoch = it->facts.log.epoch;
	memcpy(change.incarnation, it->snapshot.local.incarnation,
	       VOUCH_NAME_SIZE);
	change.terms = it->facts.wanted;
	return vouch__contract_change_write(it->config, &change, &it->error);
}

enum vouch_error_code contract_apply(struct contract_setting *it)
{
	const char *holder = it->snapshot.local.epoch_holder;
	enum vouch_error_code code;

	unlock(it);
	/* Pacemaker's record may have changed during the confirmation. */
	code = record_await(it);
	if (code == VOUCH_OK)
		code = VOUCH_CLUSTER(it, restart, it->deadline,
				     it->config->node);
	if (code == VOUCH_OK)
		code = next_epoch_await(it);
	if (code == VOUCH_OK && strcmp(holder, it->config->node) != 0)
		code = VOUCH_FAIL(it, STATE,
				  "%s became the primary in the "
				  "meantime, which cancelled the change. "
				  "Repeat this command on that node",
				  holder);
	if (code == VOUCH_OK)
		code = authority_await(it);
	if (code != VOUCH_OK)
		contract_restart_forget(it);
	return code;
}

/* The epoch's row was the barrier. This commit is acknowledged under the new
 * contract, and shows that enough standbys are connected. */
static enum vouch_error_code commit_test(struct contract_setting *it)
{
	enum vouch_error_code code;

	code = vouch__contract_load(it->config, &it->error);
	if (code == VOUCH_OK)
		code = snapshot_local_read(&it->context, it->deadline,
					   &it->snapshot, &it->error);
	if (code == VOUCH_OK &&
	    (it->snapshot.local.contract_pinned != VOUCH_YES ||
	     !vouch__terms_equal(&it->snapshot.contract.in_force,
				 &it->facts.wanted)))
		code = VOUCH_FAIL(it, STATE,
				  "PostgreSQL was started with a "
				  "different contract. To see that "
				  "contract, run: vouch contract show");
	if (code == VOUCH_OK)
		code = VOUCH_ADMIN(
			it, contract_write, it->snapshot.contract.epoch,
			VOUCH_PHASE_IN_FORCE, &it->facts.wanted, it->deadline);
	if (code == VOUCH_E_TIMEOUT)
		(void)vouch__error_prefix(&it->error,
					  "the contract was changed, but too "
					  "few standbys are connected");
	return code;
}

/* The server never ran under the announced contract. The file is removed
 * first, so that no later start applies that contract. */
static enum vouch_error_code take_back(struct contract_setting *it)
{
	VOUCH_TRY(vouch__state_remove(it->config, VOUCH_FILE_CONTRACT_CHANGE,
				      &it->error));
	return VOUCH_ADMIN(it, contract_write, it->facts.log.epoch,
			   VOUCH_PHASE_IN_FORCE, &it->facts.log.in_force,
			   it->deadline);
}

static const struct vouch_terms *final_terms(const struct contract_setting *it)
{
	return it->facts.abort ? &it->facts.log.in_force : &it->facts.wanted;
}

static enum vouch_error_code finish(struct contract_setting *it)
{
	unlock(it);
	VOUCH_TRY(contract_journal(it,
				   it->facts.abort ? "taken back" : "confirmed",
				   final_terms(it)));
	/* The file names an earlier epoch, so it has no effect if it stays. */
	(void)!vouch__state_remove(it->config, VOUCH_FILE_CONTRACT_CHANGE,
				   VOUCH_IGNORED);
	if (it->step != VOUCH_CHANGE_TAKE_BACK) {
		contract_restart_forget(it);
		if (record_await(it) != VOUCH_OK)
			vouch__call_progress(it->call, "%s", it->error.text);
	}
	members_stopped_inform(&it->context, vouch__deadline_in(INFORM_MS));
	vouch__call_changed(it->call, "%s", "The contract was changed.");
	return VOUCH_OK;
}

static enum vouch_error_code live_prepare(struct contract_setting *it)
{
	VOUCH_TRY(vouch__receipts_check(&it->context, &it->error));
	VOUCH_TRY(vouch__successor_rule_out(&it->context, it->config->node,
					    &it->error));
	return vouch__majority_check(&it->context, VOUCH_NEEDS_WITNESSES,
				     &it->error);
}

static enum vouch_error_code prepare(struct contract_setting *it)
{
	int left_ms;

	/* The restart ends in a promotion of this node. */
	VOUCH_TRY(authorized_check(&it->context, it->snapshot.probes,
				   it->deadline, it->config->node, &it->error));
	if (!it->facts.is_live)
		VOUCH_TRY(module_check(&it->context, it->deadline,
				       it->config->node, 1, &it->error));
	VOUCH_TRY(live_prepare(it));
	VOUCH_TRY(record_await(it));
	/* The restart is in place, so it destroys nothing. The inventory has a
	 * deadline of its own. */
	left_ms = vouch__deadline_left_ms(it->deadline);
	impact_begin_running(&it->impact, it->config);
	it->deadline = vouch__deadline_in(left_ms);
	return VOUCH_OK;
}

/* The operator may never answer. Meanwhile the policy needs the lock, and so
 * does the promotion after a crash (P6-F3). */
static enum vouch_error_code confirm(struct contract_setting *it)
{
	if (!it->call->yes)
		unlock(it);
	return vouch__call_confirm(
		it->call, it->facts.wanted.k == 0 ? "asynchronous" : "yes",
		&it->error);
}

/* Returns true if this node has begun a change with a restart, and has not
 * recorded its end. */
static int was_interrupted(const struct contract_setting *it)
{
	VOUCH_OWNED_JSON(record) = NULL;

	return !it->call->dry_run &&
	       vouch__journal_find(it->context.journal, VOUCH_RECORD_CONTRACT,
				   NULL, NULL, &record,
				   VOUCH_IGNORED) == VOUCH_OK &&
	       vouch__starts_with(vouch__json_text(record, "step"),
				  "announced");
}

/* The promotion that an interrupted command has requested keeps the lock for a
 * while after the server accepts writes. */
static enum vouch_error_code facts_lock(struct contract_setting *it)
{
	enum vouch_error_code code;

	do
		code = vouch__lock_take(it->config, "contract-change",
					&it->lock, &it->error);
	while (code == VOUCH_E_BUSY && was_interrupted(it) &&
	       vouch__pacemaker_is_busy(&it->context) &&
	       vouch__wait(it->deadline, PAUSE_MS));
	VOUCH_TRY(code);
	/* The previous owner of the lock may have made a live change. */
	VOUCH_TRY(vouch__contract_load(it->config, &it->error));
	return contract_facts_read(it);
}

static enum vouch_error_code recheck(struct contract_setting *it)
{
	const uint64_t epoch = it->facts.log.epoch;
	const enum vouch_change_step step = it->step;
	const int was_live = it->facts.is_live;
	const int was_alone = vouch__change_is_alone(&it->facts);

	it->deadline = vouch__call_deadline(it->call, WAIT_MS);
	VOUCH_TRY(facts_lock(it));
	if (it->facts.log.epoch != epoch || it->step != step ||
	    it->facts.is_live != was_live ||
	    vouch__change_is_alone(&it->facts) != was_alone)
		return VOUCH_FAIL(
			it, STATE,
			"the cluster has changed since the plan was shown. Run "
			"the same command again");
	return VOUCH_OK;
}

static enum vouch_error_code verify(struct contract_setting *it)
{
	return impact_verify_running(it->call, &it->impact, it->config,
				     &it->error);
}

static const struct vouch_step change_steps[] = {
	VOUCH_FIXED_STEP("announce", announce, "announcing the new contract",
			 "Announce the new contract to the standbys."),
	VOUCH_FIXED_STEP("apply", contract_apply,
			 "Pacemaker is restarting PostgreSQL",
			 "Restart the primary with the new contract."),
	VOUCH_FIXED_STEP("test", commit_test,
			 "testing the new contract with a commit",
			 "Test the new contract with a commit."),
	VOUCH_FIXED_STEP("finish", finish, "recording the change",
			 "Record the change."),
	{ 0 },
};

static const struct vouch_procedure change = {
	.command = "vouch contract set",
	.steps = change_steps,
	.runs_hooks = 1,
	.prepare = prepare,
	.introduce = contract_introduce,
	.confirm = confirm,
	.recheck = recheck,
	.verify = verify,
};

static const struct vouch_procedure live_change = {
	.command = "vouch contract set",
	.steps = contract_live_steps,
	.prepare = live_prepare,
	.introduce = contract_introduce,
	.confirm = confirm,
	.recheck = recheck,
};

static const struct vouch_step abort_steps[] = {
	VOUCH_FIXED_STEP("cancel", take_back, "cancelling the announced change",
			 "Cancel the announced change."),
	VOUCH_FIXED_STEP("finish", finish, "recording the cancellation",
			 "Record the cancellation."),
	{ 0 },
};

static const struct vouch_procedure cancellation = { .steps = abort_steps };

/* --- the command ---------------------------------------------------------- */

/* Each primary leaves itself out of its contract. A contract that a policy has
 * changed is not the operator's. */
static int is_granted(const struct contract_setting *it,
		      const struct vouch_cluster_grant *grant)
{
	struct vouch_terms granted;

	vouch__grant_terms(grant, &granted);
	VOUCH_EACH (name, granted.members, granted.member_count)
		if (strcmp(*name, it->config->node) == 0)
			VOUCH_COPY(*name, grant->holder);
	return !it->facts.abort && grant->amendment.full_k == 0 &&
	       grant->amendment.revoked[0] == '\0' &&
	       vouch__terms_equal(&granted, &it->facts.wanted);
}

static enum vouch_error_code run(struct contract_setting *it,
				 struct vouch_contract_result *result)
{
	VOUCH_LOCAL(struct vouch_cluster_grant, grant);

	VOUCH_TRY(vouch__contract_load(it->config, &it->error));
	if (!it->facts.abort)
		VOUCH_TRY(contract_wanted_parse(it));
	VOUCH_TRY(contract_other_primary_find(it->call, &it->context, grant,
					      &it->error));
	if (grant->epoch != 0) {
		/* A command on the new primary would leave this failure. */
		if (was_interrupted(it))
			contract_restart_forget(it);
		VOUCH_TRY(contract_elsewhere_end(grant, is_granted(it, grant),
						 result, &it->error));
		return was_interrupted(it) ? contract_journal(it, "confirmed",
							      &result->terms)
					   : VOUCH_OK;
	}
	it->deadline = vouch__call_deadline(it->call, WAIT_MS);
	VOUCH_TRY(facts_lock(it));
	if (it->step == VOUCH_CHANGE_NOTHING)
		return was_interrupted(it) && record_await(it) == VOUCH_OK
			       ? finish(it)
			       : VOUCH_OK;
	it->steps.is_confirmed = it->facts.abort;
	if (it->facts.is_live)
		return vouch__steps_run(&it->steps, &live_change, it);
	if (it->step != VOUCH_CHANGE_TAKE_BACK)
		return vouch__steps_run(&it->steps, &change, it);
	return vouch__steps_run(&it->steps, &cancellation, it);
}

enum vouch_error_code contract_set(struct vouch_call *call,
				   const struct vouch_contract_options *options,
				   int is_part,
				   struct vouch_contract_result *result,
				   struct vouch_error *error)
{
	VOUCH_LOCAL(struct contract_setting, it);
	enum vouch_error_code code;

	it->call = call;
	it->config = &call->config;
	it->options = options;
	it->steps = (struct vouch_steps){ .call = call,
					  .impact = &it->impact,
					  .error = &it->error,
					  .is_part = is_part };
	it->lock = -1;
	it->facts.abort = options->abort;
	it->deadline = vouch__call_deadline(call, WAIT_MS);
	vouch__call_unchanged(call, "%s", "");
	code = vouch__call_context_open(call, &it->context, 1, it->deadline,
					&it->error);
	if (code == VOUCH_OK)
		code = run(it, result);
	unlock(it);
	vouch__context_close(&it->context);
	impact_free(&it->impact);
	if (result->primary[0] == '\0')
		*result = (struct vouch_contract_result){
			.terms = *final_terms(it),
			.is_unchanged = it->step == VOUCH_CHANGE_NOTHING,
			.is_aborted = options->abort,
			.has_failed = code != VOUCH_OK
		};
	*error = it->error;
	return code;
}

/* The lock of promotions cannot do this, because the restart needs that lock.
 */
enum vouch_error_code contract_commands_lock(struct vouch_call *call,
					     int changes_members, int waits,
					     int *lock,
					     struct vouch_error *error)
{
	const struct vouch_deadline patience =
		vouch__deadline_in(waits ? VOUCH_STATE_LOCK_MS : 0);

	*lock = call->dry_run ? -1 : vouch__descriptor_open(call->config_used);
	while (*lock >= 0 &&
	       !(changes_members ? vouch__descriptor_lock(*lock)
				 : vouch__descriptor_lock_shared(*lock)))
		if (!vouch__wait(patience, VOUCH_POLL_MS)) {
			vouch__lock_release(*lock);
			return vouch__error_set(
				error, VOUCH_E_BUSY,
				"another command on this node is changing the "
				"members, the contract or the history. Wait "
				"until it has finished");
		}
	/* The command that held the lock may have changed the list. */
	vouch__members_take(&call->config);
	return VOUCH_OK;
}

enum vouch_error_code vouch__contract_set(
	struct vouch_call *call, const struct vouch_contract_options *options,
	struct vouch_contract_result *result, struct vouch_error *error)
{
	enum vouch_error_code code;
	int lock;

	memset(result, 0, sizeof(*result));
	VOUCH_TRY(contract_commands_lock(call, 0, 1, &lock, error));
	code = contract_set(call, options, 0, result, error);
	vouch__lock_release(lock);
	VOUCH_TRY(code);
	if (!call->dry_run)
		contract_result_say(call, result);
	return VOUCH_OK;
}
