/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * The policy without_standby=continue lowers and raises the contract in the
 * same way as vouch contract set (P6-S1). With the server module the change is
 * live, and a lowering completes the blocked commits. Otherwise the primary is
 * restarted, which terminates their sessions, and the grant alone announces the
 * change. The policy absent_standby=revoke makes only live changes.
 */
#include "authority/receipts.h"
#include "commands/contract/contract_setting.h"
#include "commands/policies.h"
#include "common/os/ping.h"
#include "engines/engine_admin.h"
#include "records/events/cluster_history.h"
#include "standby/commit_block.h"
#include "storage/state_file.h"

enum {
	/* A standby whose node is in the cluster may only be restarting. */
	GRACE_MS = 10000,
	SILENT_MS = 5000,      /* a restart would have closed its connection */
	AFTER_GRACE_MS = 3000, /* then a monitor starts the policy again */
	REPLAY_MS = 2000,
	FLUSH_MS = 1000,
	STEP_MS = 120000,
	PAUSE_MS = 200,
	RETRY_MS = 1000,
	EARLY_MS = 3000,
	STOPPING_S =
		20, /* Pacemaker may abandon a stop that it has announced */
};

/* Ends a change that is complete, or that was interrupted. The file goes last,
 * because it makes the next monitor start the policy again. */
static enum vouch_error_code change_end(struct contract_setting *it)
{
	contract_restart_forget(it);
	if (!vouch__policy_is_changing(it->config))
		return VOUCH_OK; /* an operator has begun a change since */
	return vouch__state_remove(it->config, VOUCH_FILE_CONTRACT_CHANGE,
				   &it->error);
}

/* An operator's change comes first. */
static enum vouch_error_code operator_check(struct contract_setting *it,
					    uint64_t epoch)
{
	struct vouch_contract_change change;

	it->facts.log = it->snapshot.contract;
	if (it->facts.log.epoch != epoch || it->facts.log.is_announced ||
	    (vouch__contract_change_read(it->config, &change) == VOUCH_OK &&
	     change.epoch == epoch && !change.is_by_policy))
		return VOUCH_FAIL(
			it, BUSY,
			"another contract change is in progress. For details, "
			"run: vouch contract show");
	return VOUCH_OK;
}

static enum vouch_error_code change_write(struct contract_setting *it,
					  uint32_t k, uint64_t epoch)
{
	struct vouch_contract_change change = { .epoch = epoch,
						.terms = it->facts.log.in_force,
						.is_by_policy = 1 };

	VOUCH_TRY(snapshot_local_read(&it->context, it->deadline, &it->snapshot,
				      &it->error));
	VOUCH_TRY(operator_check(it, epoch));
	change.terms.k = (int)k;
	VOUCH_COPY(change.incarnation, it->snapshot.local.incarnation);
	return vouch__contract_change_write(it->config, &change, &it->error);
}

static enum vouch_error_code managed_check(struct contract_setting *it)
{
	VOUCH_TRY(VOUCH_CLUSTER(it, managed_observe, it->deadline,
				&it->facts.managed));
	if (it->facts.managed != VOUCH_YES)
		return VOUCH_FAIL(it, STATE, "Pacemaker is not managing %s now",
				  it->config->name);
	return VOUCH_OK;
}

/* Two nodes cannot know whose network has failed. A lowering on a primary that
 * no client reaches would only prevent the failover. */
static enum vouch_error_code network_check(struct contract_setting *it,
					   enum vouch_claim_kind kind)
{
	const char *addresses = it->config->ping_addresses;

	if (kind != VOUCH_KIND_LOWER || addresses[0] == '\0' ||
	    vouch__ping(addresses, &it->error) == VOUCH_OK)
		return VOUCH_OK;
	return vouch__error_prefix(&it->error,
				   "%s reaches none of its ping_addresses, so "
				   "the contract is kept for a failover",
				   it->config->node);
}

static enum vouch_error_code restart_check(struct contract_setting *it)
{
	VOUCH_TRY(managed_check(it));
	VOUCH_TRY(VOUCH_CLUSTER(it, recovery_observe, it->deadline,
				&it->recovery));
	VOUCH_TRY(vouch__policy_restart_check(&it->recovery, &it->error));
	return it->context.engine->start_check(it->config, it->deadline, NULL,
					       &it->error);
}

/* A standby follows the restarted primary only after it has replayed its WAL.
 * Commits would block until then, and the contract would be lowered again. */
static enum vouch_error_code replay_await(struct contract_setting *it,
					  const struct vouch_member *standby)
{
	const struct vouch_deadline patience = vouch__deadline_in(REPLAY_MS);
	struct vouch_probe probe = { 0 };
	uint64_t received = 0;

	do {
		VOUCH_TRY(it->context.engine->probe(
			it->config, standby, vouch__deadline_in(REPLAY_MS),
			&probe, &it->error));
		if (received == 0)
			received = probe.received_lsn;
		if (probe.replayed_lsn >= received)
			return VOUCH_OK;
	} while (vouch__wait(patience, PAUSE_MS));
	return VOUCH_FAIL(it, STATE,
			  "WAL replay on %s lags by more than %d seconds",
			  standby->name, REPLAY_MS / 1000);
}

static enum vouch_error_code
restart_step_take(struct contract_setting *it, enum vouch_claim_kind kind,
		  const struct vouch_contract *wanted)
{
	struct vouch_policy_step step = { .kind = kind, .wanted = *wanted };
	enum vouch_error_code code;
	int lock;

	VOUCH_TRY(network_check(it, kind));
	if (kind == VOUCH_KIND_RAISE)
		VOUCH_TRY(replay_await(
			it, &it->config->members[wanted->members[0]]));
	vouch__context_snapshot(&it->context, it->deadline);
	code = restart_check(it);
	vouch__context_look_end(&it->context);
	VOUCH_TRY(code);
	VOUCH_TRY(vouch__receipts_check(&it->context, &it->error));
	VOUCH_TRY(vouch__successor_rule_out(&it->context, it->config->node,
					    &it->error));
	VOUCH_TRY(operator_check(it, it->snapshot.contract.epoch));
	VOUCH_TRY(vouch__policy_request(&it->context, &step, 0, &it->error));
	VOUCH_TRY(
		vouch__lock_take(it->config, step.request, &lock, &it->error));
	code = change_write(it, wanted->k, step.primary_epoch);
	vouch__lock_release(lock);
	VOUCH_TRY(code);
	if (kind == VOUCH_KIND_LOWER)
		VOUCH_TRY(VOUCH_ADMIN(it, member_senders_end, it->deadline));
	vouch__recovery_journal(
		it->config, VOUCH_RECOVERY_FAILS,
		kind == VOUCH_KIND_LOWER
			? "too few standbys acknowledge commits, and the "
			  "resource has without_standby=continue"
			: "enough standbys have caught up, so the policy "
			  "raises the contract",
		it->context.progress);
	VOUCH_TRY(contract_apply(it));
	vouch__policy_step_count(it->config, kind);
	return VOUCH_OK;
}

static enum vouch_error_code live_step_take(struct contract_setting *it,
					    enum vouch_claim_kind kind,
					    const struct vouch_contract *wanted)
{
	VOUCH_TRY(managed_check(it));
	VOUCH_TRY(network_check(it, kind));
	VOUCH_TRY(contract_live_by_policy(it, kind, wanted));
	vouch__policy_step_count(it->config, kind);
	return VOUCH_OK;
}

static int is_amending(const struct contract_setting *it)
{
	return it->snapshot.local.module.status == VOUCH_MODULE_ACTIVE &&
	       vouch__policy_is_amending(it->config);
}

static int is_primary(struct contract_setting *it)
{
	return vouch__contract_load(it->config, &it->error) == VOUCH_OK &&
	       snapshot_local_read(&it->context, it->deadline, &it->snapshot,
				   &it->error) == VOUCH_OK &&
	       it->snapshot.local.state == VOUCH_RUN_WRITABLE &&
	       (it->snapshot.local.contract_pinned == VOUCH_YES ||
		is_amending(it)) &&
	       vouch__holds_authority(it->config, &it->snapshot.local);
}

/* The members of the contract. Each k is the highest that they could serve. */
struct standbys {
	struct vouch_contract present, streaming;
	int is_busy; /* Pacemaker is starting or stopping one of them */
	int is_unfenced;
	int is_connected;
};

static void standby_add(struct vouch_contract *contract, uint8_t member,
			int full_k)
{
	contract->members[contract->member_count++] = member;
	contract->k += (int)contract->k < full_k;
}

/* A standby that has been restarted has another session. */
static int is_stopping(const struct contract_setting *it, const char *name)
{
	const struct vouch_local *local = &it->snapshot.local;
	const struct vouch_stream stream = vouch__stream_of(local, name);

	return local->module.status == VOUCH_MODULE_ACTIVE && stream.name[0] &&
	       vouch__state_names(it->config, VOUCH_FILE_STOPPING, STOPPING_S,
				  "session", stream.session);
}

/* The connection of a lost standby seems to stream for a while. */
static int acknowledges(struct contract_setting *it, const char *name)
{
	VOUCH_LOCAL(struct vouch_local, local);
	const struct vouch_deadline patience = vouch__deadline_in(FLUSH_MS);
	const uint64_t before =
		vouch__stream_of(&it->snapshot.local, name).flushed_lsn;

	if (before >= it->snapshot.local.position)
		return 1;
	do {
		if (it->context.engine->local_observe(it->config, it->deadline,
						      local, VOUCH_IGNORED) ==
			    VOUCH_OK &&
		    vouch__stream_of(local, name).flushed_lsn > before)
			return 1;
	} while (vouch__wait(patience, PAUSE_MS));
	return 0;
}

static void standbys_count(struct contract_setting *it, struct standbys *found)
{
	const struct vouch_terms *terms = &it->snapshot.contract.in_force;
	const int full_k = vouch__policy_full_k(it->config);

	*found = (struct standbys){ .present.method = terms->method,
				    .streaming.method = terms->method };
	for (uint8_t i = 0; i < it->config->member_count; i++) {
		const char *name = it->config->members[i].name;
		struct vouch_cluster_node node;

		if (!vouch__terms_has(terms, name))
			continue;
		node = vouch__peer_state(&it->context, name, it->deadline,
					 NULL);
		if (node.unclean == VOUCH_NO &&
		    (node.online == VOUCH_NO || is_stopping(it, name)))
			continue;
		standby_add(&found->present, i, full_k);
		found->is_unfenced |= node.unclean == VOUCH_YES;
		found->is_connected |= contract_receives(&it->snapshot, name);
		found->is_busy |= node.operations.in_flight == VOUCH_YES;
		if (node.online == VOUCH_YES &&
		    contract_receives(&it->snapshot, name) &&
		    acknowledges(it, name))
			standby_add(&found->streaming, i, full_k);
	}
}

/* Commits may have been blocked since before this job began. */
static int is_overdue(const struct contract_setting *it,
		      const struct standbys *standbys,
		      struct vouch_deadline grace)
{
	return vouch__deadline_left_ms(grace) == 0 ||
	       vouch__blocked_ms(it->config, VOUCH_BLOCK_UNACKNOWLEDGED) >
		       (standbys->is_connected ? SILENT_MS : GRACE_MS);
}

static enum vouch_error_code set_step_take(struct contract_setting *it,
					   enum vouch_claim_kind kind,
					   const struct vouch_contract *wanted)
{
	if (contract_restart_cause(it))
		return VOUCH_FAIL(it, STATE,
				  "a change of the synchronous set would "
				  "need a restart, because %s",
				  it->restart_cause);
	return live_step_take(it, kind, wanted);
}

/* A round of absent_standby=revoke. `last` is the previous round's plan. */
static int set_round_run(struct contract_setting *it,
			 struct vouch_contract *last,
			 struct vouch_deadline *grace)
{
	struct vouch_contract wanted;
	const enum vouch_claim_kind kind = vouch__policy_set_plan(
		it->config, &it->snapshot.local,
		&it->snapshot.contract.in_force, &wanted);

	if (wanted.member_count != last->member_count ||
	    memcmp(wanted.members, last->members, wanted.member_count) != 0)
		*grace = vouch__deadline_in(GRACE_MS);
	*last = wanted;
	if (kind == VOUCH_KIND_UNSTATED &&
	    !vouch__policy_has_revoked(it->config, NULL))
		return 0;
	if ((kind == VOUCH_KIND_RETURN ||
	     (kind == VOUCH_KIND_REVOKE &&
	      vouch__deadline_left_ms(*grace) == 0)) &&
	    set_step_take(it, kind, &wanted) != VOUCH_OK)
		vouch__policy_refusal_note(it->config, it->error.text);
	return vouch__wait(it->deadline, RETRY_MS);
}

/* Takes the step that is due. Returns true if one may become due soon. */
static int round_run(struct contract_setting *it, struct vouch_contract *last,
		     struct vouch_deadline *grace)
{
	const struct vouch_config *config = it->config;
	const struct vouch_cluster_node own = vouch__peer_state(
		&it->context, config->node, it->deadline, NULL);
	/* After an interrupted live change, the server may have either k. */
	const int is_unfinished = is_amending(it);
	const uint32_t k =
		(uint32_t)(is_unfinished ? vouch__policy_full_k(config)
					 : config->k);
	struct standbys standbys;
	const struct vouch_contract *wanted = &standbys.streaming;

	if (!vouch__operations_show_primary(&own.operations))
		return 1;
	if (vouch__policy_is_changing(config))
		return change_end(it) == VOUCH_OK;
	if (vouch__policy_revokes(config))
		return set_round_run(it, last, grace);
	standbys_count(it, &standbys);
	/* The notification after the fencing starts the policy without delay.
	 */
	if (standbys.is_unfenced)
		return 0;
	if (wanted->k == k && !is_unfinished)
		return standbys.present.k > k;
	if (wanted->k < k && !config->continues_alone)
		return 0;
	if (standbys.present.k < k)
		wanted = &standbys.present;
	else if (wanted->k >= k ? standbys.is_busy
				: !is_overdue(it, &standbys, *grace))
		return 1;
	if ((contract_restart_cause(it) ? restart_step_take : live_step_take)(
		    it, wanted->k < k ? VOUCH_KIND_LOWER : VOUCH_KIND_RAISE,
		    wanted) == VOUCH_OK) {
		*grace = vouch__deadline_in(GRACE_MS);
		return 1;
	}
	vouch__policy_refusal_note(config, it->error.text);
	return vouch__wait(it->deadline, RETRY_MS);
}

/* Returns true if the cluster responds. The caller closes the context. */
static int setting_open(struct contract_setting *it, struct vouch_call *call,
			struct vouch_deadline deadline)
{
	it->call = call;
	it->config = &call->config;
	it->lock = -1;
	it->deadline = deadline;
	if (vouch__call_context_open(call, &it->context, 1, it->deadline,
				     &it->error) == VOUCH_OK)
		return it->context.cluster != NULL;
	vouch__policy_refusal_note(it->config, it->error.text);
	return 0;
}

void vouch__contract_by_policy(struct vouch_call *call)
{
	VOUCH_LOCAL(struct contract_setting, it);
	struct vouch_deadline grace = vouch__deadline_in(GRACE_MS);
	struct vouch_contract last = { 0 };

	if (setting_open(it, call, vouch__deadline_in(STEP_MS)))
		while (is_primary(it) && round_run(it, &last, &grace) &&
		       vouch__wait(
			       (struct vouch_deadline){
				       .at_ms = grace.at_ms + AFTER_GRACE_MS },
			       PAUSE_MS))
			it->deadline = vouch__deadline_in(STEP_MS);
	vouch__context_close(&it->context);
}

/* Returns true if the attempt has failed. */
static int early_round_run(struct contract_setting *it)
{
	struct standbys standbys;

	standbys_count(it, &standbys);
	if (standbys.is_unfenced ||
	    ((int)standbys.present.k >= it->config->k && !is_amending(it)) ||
	    contract_restart_cause(it) ||
	    live_step_take(it, VOUCH_KIND_LOWER, &standbys.present) == VOUCH_OK)
		return 0;
	vouch__policy_refusal_note(it->config, it->error.text);
	return 1;
}

/* Any change of the CIB voids the evidence, so a refusal is retried briefly. */
void vouch__contract_lower_early(struct vouch_call *call,
				 struct vouch_deadline deadline)
{
	VOUCH_LOCAL(struct contract_setting, it);
	const struct vouch_deadline patience =
		vouch__deadline_within(deadline, EARLY_MS);

	if (setting_open(it, call, deadline))
		while (is_primary(it) && early_round_run(it) &&
		       vouch__wait(patience, RETRY_MS))
			;
	vouch__context_close(&it->context);
}
