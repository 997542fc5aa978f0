/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file changes the contract through the server module, without a restart
 * (P6-S1). Every run takes all steps, so a run also completes or cancels an
 * interrupted change. servers.md gives the reason for each step.
 */
#include "authority/receipts.h"
#include "commands/contract/contract_setting.h"
#include "engines/engine_admin.h"
#include "records/authority/amendment.h"
#include "records/events/cluster_history.h"
#include "records/peers/peer_positions.h"
#include "records/peers/testimony.h"
#include "storage/state_file.h"

enum {
	/* If a standby is lost meanwhile, a policy needs the lock. */
	PAIR_COMMIT_MS = 10000,
	APPLY_MS = 30000,
	RECEIPTS_MS = 20000,
};

/* --- the choice ----------------------------------------------------------- */

static enum vouch_error_code plan_make(struct contract_setting *it)
{
	it->live.context = &it->context;
	it->live.error = &it->error;
	it->live.deadline = it->deadline;
	it->live.wanted = it->facts.wanted;
	it->live.module = it->snapshot.local.module;
	it->live.reason = it->call->reason;
	it->live.keeps_full_k = it->live.policy || it->facts.abort;
	return vouch__live_change_plan(&it->live);
}

/* The file is written before the pending amendment, and after the settled one.
 */
static int is_amending(const struct contract_setting *it)
{
	struct vouch_live_contract live;

	return it->snapshot.local.module.status == VOUCH_MODULE_ACTIVE &&
	       vouch__live_contract_read(it->config, &live, VOUCH_IGNORED) ==
		       VOUCH_OK &&
	       live.is_pending;
}

static int awaits_restart(const struct contract_setting *it)
{
	struct vouch_contract_change change;

	return vouch__contract_change_read(it->config, &change) == VOUCH_OK &&
	       change.epoch == it->snapshot.contract.epoch;
}

/* An unfinished change has already amended the grant, so it stays live. */
static enum vouch_error_code releases_check(struct contract_setting *it)
{
	VOUCH_LOCAL(struct vouch_notes_told, attributes);
	const char *member;

	VOUCH_TRY(VOUCH_CLUSTER(it, notes_observe, it->deadline, attributes));
	member = vouch__unamendable_member(it->config, attributes);
	if (member && !is_amending(it))
		return VOUCH_FAIL(
			it, CONFLICT,
			"%s runs vouch 0.4.0 without the server module",
			member);
	return VOUCH_OK;
}

static enum vouch_error_code cluster_check(struct contract_setting *it)
{
	enum vouch_error_code code;

	vouch__context_snapshot(&it->context, it->deadline);
	code = releases_check(it);
	if (code == VOUCH_OK)
		code = plan_make(it);
	vouch__context_look_end(&it->context);
	return code;
}

/* The standbys watch for live changes only while the parameter is on. */
static int is_turned_off(const struct contract_setting *it)
{
	VOUCH_LOCAL(struct vouch_resource_state, resource);

	return it->context.cluster_ops->resource_observe(
		       it->context.cluster, it->deadline, resource,
		       VOUCH_IGNORED) == VOUCH_OK &&
	       resource->condition == VOUCH_PRESENT && !resource->loads_module;
}

/* A failed query is no reason for a restart. The first step repeats it. */
const char *contract_restart_cause(struct contract_setting *it)
{
	const char *cause = NULL;

	if (it->snapshot.local.module.status != VOUCH_MODULE_ACTIVE)
		cause = "the server module is not active";
	else if (it->snapshot.contract.pinned != VOUCH_YES)
		cause = "the server was started without its contract";
	else if (awaits_restart(it) ||
		 (it->snapshot.contract.is_announced && !is_amending(it)))
		cause = "the change was begun with a restart";
	else if (cluster_check(it) == VOUCH_E_CONFLICT)
		cause = it->error.text;
	else if (!is_amending(it) && is_turned_off(it))
		cause = "the parameter server_module is off";
	VOUCH_PRINT(it->restart_cause, "%.250s", cause ? cause : "");
	return cause ? it->restart_cause : NULL;
}

void contract_live_facts_read(struct contract_setting *it)
{
	struct vouch_change_facts *facts = &it->facts;
	const struct vouch_cluster_grant *grant = &it->live.before;
	struct vouch_terms terms;

	facts->is_live = contract_restart_cause(it) == NULL;
	facts->is_amending =
		is_amending(it) || vouch__amendment_is_pending(grant);
	if (facts->is_amending && facts->abort)
		facts->wanted = it->snapshot.contract.in_force;
	/* The server may enforce any k and any members of that change. */
	vouch__grant_terms(grant, &terms);
	facts->is_starved =
		facts->is_amending &&
		contract_streaming(&it->snapshot, &terms) < terms.member_count;
}

/* --- the steps ------------------------------------------------------------ */

static struct vouch_deadline commit_deadline(const struct contract_setting *it)
{
	return it->config->member_count == 2 || it->live.policy
		       ? vouch__deadline_within(it->deadline, PAIR_COMMIT_MS)
		       : it->deadline;
}

static enum vouch_error_code row_commit(struct contract_setting *it,
					enum vouch_phase phase,
					const struct vouch_terms *terms)
{
	return VOUCH_ADMIN(it, contract_write, it->live.pending.epoch, phase,
			   terms, commit_deadline(it));
}

/* The row of an interrupted run may still wait, and is invisible until then. */
static enum vouch_error_code transition_commit(struct contract_setting *it)
{
	const struct vouch_contract_state *wal = &it->snapshot.contract;
	struct vouch_terms before, transitional;

	vouch__grant_terms(&it->live.before, &before);
	vouch__grant_terms(&it->live.pending, &transitional);
	if (it->facts.is_amending) {
		VOUCH_TRY(VOUCH_ADMIN(it, contract_await, wal->epoch,
				      commit_deadline(it)));
		VOUCH_TRY(snapshot_local_read(&it->context, it->deadline,
					      &it->snapshot, &it->error));
		/* That run's row may not be replicated under the old contract.
		 */
		before.k = (int)before.member_count;
	}
	if (!vouch__terms_equal(wal->is_announced ? &wal->announced
						  : &wal->in_force,
				&transitional))
		VOUCH_TRY(row_commit(it, VOUCH_PHASE_ANNOUNCED, &transitional));
	return vouch__live_change_replicate(&it->live, &before,
					    commit_deadline(it));
}

/* Another process of this node may publish an earlier testimony meanwhile. */
static enum vouch_error_code receipts_gather(struct contract_setting *it)
{
	enum vouch_error_code code = VOUCH_E_CONFLICT;

	for (int round = 0; code == VOUCH_E_CONFLICT && round < 2; round++) {
		vouch__peer_positions_tell(
			&it->context,
			vouch__deadline_within(it->deadline, RECEIPTS_MS));
		code = vouch__live_change_confirm(&it->live);
	}
	return code;
}

static int changes_set(const struct vouch_policy_step *policy)
{
	return policy->kind == VOUCH_KIND_REVOKE ||
	       policy->kind == VOUCH_KIND_RETURN;
}

/* A policy's change of k needs no row, and no majority. Its raise
 * keeps the old contract as the transitional one. It lowers only with two
 * members (rule 805), and every majority then has this node's journal. */
static enum vouch_error_code transition_record(struct contract_setting *it)
{
	const int must_announce =
		!it->live.policy || changes_set(it->live.policy);
	const int is_alone = vouch__change_is_alone(&it->facts);
	enum vouch_error_code code;

	VOUCH_TRY(cluster_check(it));
	if (must_announce)
		VOUCH_TRY(vouch__majority_check(
			&it->context, VOUCH_NEEDS_WITNESSES, &it->error));
	code = vouch__live_change_begin(&it->live);
	if (is_amending(it))
		vouch__call_changed(
			it->call,
			"The change of the contract is not complete. Repeat "
			"this command, or run: vouch contract set --abort");
	VOUCH_TRY(code);
	VOUCH_TRY(receipts_gather(it));
	return must_announce && !is_alone ? transition_commit(it) : VOUCH_OK;
}

static enum vouch_error_code server_change(struct contract_setting *it)
{
	return vouch__contract_enforce(
		&it->context, it->config, &it->live.wanted,
		vouch__deadline_within(it->deadline, APPLY_MS), &it->error);
}

static enum vouch_error_code barrier_commit(struct contract_setting *it)
{
	VOUCH_TRY(row_commit(it, VOUCH_PHASE_IN_FORCE, &it->live.wanted));
	return vouch__live_change_replicate(&it->live, &it->live.wanted,
					    commit_deadline(it));
}

/* No promotion shows a live change in vouch history (P6-O2). */
static void event_record(const struct contract_setting *it)
{
	const struct vouch_policy_step *policy = it->live.policy;
	const char *origin = "set by an operator";
	char terms[VOUCH_TERMS_TEXT_SIZE];
	struct vouch_happening event;
	struct vouch_error error = { 0 };

	if (policy && changes_set(policy))
		origin = policy->kind == VOUCH_KIND_REVOKE
				 ? "narrowed by policy"
				 : "restored by policy";
	else if (policy)
		origin = policy->kind == VOUCH_KIND_LOWER ? "lowered by policy"
							  : "raised by policy";
	vouch__terms_text(&it->live.wanted, terms);
	vouch__happening_begin(&event);
	event.end = VOUCH_END_AMENDED;
	event.after = it->live.pending.epoch;
	vouch__clock_utc(event.at);
	VOUCH_COPY(event.node, it->config->node);
	VOUCH_PRINT(event.request, "amend-%" PRIu64 "-%u", event.after,
		    it->live.pending.amendment.number);
	VOUCH_PRINT(event.cause, "%s; %.150s", origin, terms);
	if (vouch__shared_history_add(it->config, &event, &error) != VOUCH_OK)
		vouch__call_warn(it->call, "%s", error.text);
}

static enum vouch_error_code change_settle(struct contract_setting *it)
{
	VOUCH_TRY(vouch__live_change_settle(&it->live));
	vouch__call_changed(it->call, "%s", "The contract was changed.");
	event_record(it);
	if (it->live.policy)
		return VOUCH_OK;
	return contract_journal(it,
				it->facts.abort ? "taken back" : "confirmed",
				&it->live.wanted);
}

const struct vouch_step contract_live_steps[] = {
	VOUCH_FIXED_STEP("announce", transition_record,
			 "announcing the new contract",
			 "Announce the new contract to the standbys."),
	VOUCH_FIXED_STEP("apply", server_change, "applying the new contract",
			 "Apply the new contract to the running primary."),
	VOUCH_FIXED_STEP("test", barrier_commit,
			 "testing the new contract with a commit",
			 "Test the new contract with a commit."),
	VOUCH_FIXED_STEP("finish", change_settle, "recording the change",
			 "Record the change."),
	{ 0 },
};

/* --- by a policy ---------------------------------------------------------- */

/* These facts show whether enough standbys can acknowledge the row. */
static void set_facts_read(struct contract_setting *it)
{
	const struct vouch_contract *set = &it->live.policy->wanted;
	struct vouch_change_facts *facts = &it->facts;

	facts->wanted.member_count = 0;
	VOUCH_EACH (member, set->members, set->member_count)
		(void)vouch__terms_add(&facts->wanted,
				       it->config->members[*member].name);
	contract_live_facts_read(it);
	facts->log = it->snapshot.contract;
	facts->keeping =
		contract_streaming(&it->snapshot, &facts->log.in_force);
}

/* An operator's change comes first, even if it has just been completed. */
static enum vouch_error_code policy_steps_run(struct contract_setting *it)
{
	const struct vouch_terms planned_for = it->snapshot.contract.in_force;
	const int k = it->config->k;

	VOUCH_TRY(vouch__contract_load(it->config, &it->error));
	VOUCH_TRY(snapshot_local_read(&it->context, it->deadline, &it->snapshot,
				      &it->error));
	if (it->config->k != k || awaits_restart(it) ||
	    (changes_set(it->live.policy) &&
	     !vouch__terms_equal(&planned_for,
				 &it->snapshot.contract.in_force)) ||
	    ((it->snapshot.contract.is_announced || is_amending(it)) &&
	     !vouch__policy_is_amending(it->config)))
		return VOUCH_FAIL(
			it, BUSY,
			"another contract change is in progress. For details, "
			"run: vouch contract show");
	vouch__terms_of_config(it->config, &it->facts.wanted);
	it->facts.wanted.k = (int)it->live.policy->wanted.k;
	if (changes_set(it->live.policy))
		set_facts_read(it);
	for (const struct vouch_step *step = contract_live_steps; step->name;
	     step++)
		VOUCH_TRY(step->run(it));
	return VOUCH_OK;
}

enum vouch_error_code
contract_live_by_policy(struct contract_setting *it, enum vouch_claim_kind kind,
			const struct vouch_contract *wanted)
{
	struct vouch_policy_step step = { .kind = kind, .wanted = *wanted };
	enum vouch_error_code code;
	VOUCH_OWNED_LOCK(lock) = -1;

	/* A lowering that stays pending would prevent a failover. */
	VOUCH_TRY(vouch__receipts_await(
		&it->context, VOUCH_NO_MEMBERS,
		vouch__deadline_within(it->deadline, RECEIPTS_MS), &it->error));
	VOUCH_TRY(vouch__lock_take(it->config, "contract-change", &lock,
				   &it->error));
	it->live.policy = &step;
	code = policy_steps_run(it);
	it->live.policy = NULL;
	return code;
}
