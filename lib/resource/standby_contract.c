/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * A standby runs with the contract that it would enforce after a promotion
 * (rule 580). With the server module, it applies a new contract without a
 * restart. Pacemaker sends no notification of a live change, so the monitor and
 * the promotion also check for one (P6-S1).
 */
#include "resource/machine/run.h"
#include "evidence/collect.h"
#include "records/authority/module_requirement.h"
#include "storage/state_file.h"

enum { QUERY_MS = 2000 };

/* A live change may have come just before the parameter was turned off. */
int agent_loads_module(const struct agent_run *run)
{
	return (run->config->loads_module ||
		run->local.module.status >= VOUCH_MODULE_DEGRADED) &&
	       agent_is_notified(run->agent);
}

int fact_has_active_module(const struct agent_run *run)
{
	struct vouch_module_state module = { 0 };

	return agent_loads_module(run) &&
	       run->agent->engine->module_observe(
		       run->config, NULL, agent_within(run->agent, QUERY_MS),
		       &module, VOUCH_IGNORED) == VOUCH_OK &&
	       module.status == VOUCH_MODULE_ACTIVE;
}

/* A request that was not confirmed may still arrive, even after a promotion.
 * Only a later request or a restart voids it. */
static int is_half_applied(const struct agent_run *run)
{
	struct vouch_live_contract live;

	return vouch__live_contract_read(run->config, &live, VOUCH_IGNORED) ==
		       VOUCH_OK &&
	       live.is_pending;
}

static enum vouch_error_code pending_record(const struct vouch_config *config,
					    int is_pending,
					    struct vouch_error *error)
{
	struct vouch_live_contract live;

	VOUCH_TRY(vouch__live_contract_read(config, &live, error));
	live.is_pending = is_pending;
	return vouch__live_contract_write(config, &live, error);
}

/* Compares the contract in the WAL with the one that this server runs with. */
static int wal_has_other_contract(const struct agent_run *run)
{
	VOUCH_LOCAL(struct vouch_log_record, record);
	VOUCH_LOCAL(struct vouch_config, primary);
	struct vouch_contract_state state;
	struct vouch_terms own, inherited;

	if (run->agent->engine->records_observe(
		    run->config, agent_within(run->agent, QUERY_MS), record,
		    VOUCH_IGNORED) != VOUCH_OK)
		return 0;
	vouch__contract_state_of(run->config, record, &state);
	if (!state.in_force_known ||
	    !vouch__terms_add(&state.in_force, state.holder))
		return 0;
	*primary = *run->config;
	vouch__terms_apply(primary, &state.in_force);
	vouch__terms_of_config(primary, &inherited);
	vouch__terms_of_config(run->config, &own);
	return !vouch__terms_equal(&own, &inherited);
}

/* A monitor avoids the cluster's libraries, and makes this query only once a
 * minute. A removed member cannot wait, because its address may be reused. */
void agent_contract_follow(struct agent_run *run)
{
	if (run->state == AGENT_STANDBY && agent_loads_module(run) &&
	    run->local.receiving == VOUCH_YES &&
	    (is_half_applied(run) ||
	     ((run->config->kept_count > 0 || agent_positions_are_due(run)) &&
	      wal_has_other_contract(run))) &&
	    agent_contract_load(run))
		step_grants_follow(run);
}

/* Without the grants, the recorded contract stays. */
static int has_other_contract(const struct agent_run *run,
			      struct vouch_terms *current)
{
	struct vouch_terms own;

	vouch__terms_of_config(run->config, &own);
	if (vouch__contract_select(run->context, run->agent->deadline, current,
				   VOUCH_IGNORED) != VOUCH_OK)
		*current = own;
	return !vouch__terms_equal(&own, current) || is_half_applied(run);
}

int fact_contract_is_outdated(const struct agent_run *run,
			      struct vouch_terms *current)
{
	return has_other_contract(run, current);
}

/* The module was installed or turned on after the start of this server. */
static int could_load_module(const struct agent_run *run)
{
	const struct vouch_engine *engine = run->agent->engine;
	struct vouch_module_state module;

	return !run->agent->guards && vouch__module_is_required(run->config) &&
	       engine->module_observe(run->config, NULL,
				      agent_within(run->agent, QUERY_MS),
				      &module, VOUCH_IGNORED) == VOUCH_OK &&
	       module.status != VOUCH_MODULE_ACTIVE &&
	       engine->module_check(run->config, agent_share(run->agent, 1, 6),
				    VOUCH_IGNORED) == VOUCH_OK;
}

/* A locked standby shows only the contract with which it was started. */
static int hides_contract(const struct agent_run *run)
{
	const struct vouch_engine *engine = run->agent->engine;
	struct vouch_live_contract live;

	return engine->lock_check &&
	       vouch__live_contract_read(run->config, &live, VOUCH_IGNORED) ==
		       VOUCH_OK &&
	       live.serial != 0 &&
	       engine->lock_check(run->config,
				  agent_within(run->agent, QUERY_MS)) &&
	       engine->contract_given(run->config, VOUCH_IGNORED) != VOUCH_YES;
}

/* The missing files were dropped since the start, or their loss was accepted.
 */
static int is_needlessly_tolerant(const struct agent_run *run)
{
	struct vouch_missing missing;

	return vouch__missing_find(run->context, VOUCH_DATA_RECORDED,
				   run->agent->deadline, &missing,
				   VOUCH_IGNORED) == VOUCH_OK &&
	       missing.is_tolerant && missing.place[0] == '\0';
}

int fact_needs_restart(const struct agent_run *run)
{
	struct vouch_terms current;

	return (agent_loads_module(run) &&
		(has_other_contract(run, &current) || hides_contract(run))) ||
	       could_load_module(run) || is_needlessly_tolerant(run);
}

/* The standby was just restarted, or its module had the contract already. */
int fact_contract_is_settled(const struct agent_run *run)
{
	return run->has_restarted ||
	       ((run->state & AGENT_STANDBYS) && agent_loads_module(run) &&
		!run->has_adopted);
}

void step_grants_follow(struct agent_run *run)
{
	run->has_followed = AGENT_WARN(vouch__follow_grants(
		run->context, run->agent->deadline, &warning));
}

/* A server that has received a promotion request may leave recovery at any
 * moment, and must then enforce the contract of its grant. */
static enum vouch_error_code standby_apply(struct agent_run *run,
					   struct vouch_deadline deadline,
					   struct vouch_error *error)
{
	struct vouch_local local = { 0 };

	VOUCH_TRY(run->agent->engine->local_observe(run->config, deadline,
						    &local, error));
	if (local.state != VOUCH_RUN_STANDBY ||
	    !agent_has_no_marker(run->agent) ||
	    agent_attempt_is_open(run->context, run->agent))
		return vouch__error_set(error, VOUCH_E_STATE,
					"this server keeps its contract, "
					"because it may have been promoted");
	VOUCH_TRY(pending_record(run->config, 1, error));
	VOUCH_TRY(vouch__contract_enforce(run->context, run->config,
					  &run->details.contract_is_outdated,
					  deadline, error));
	return pending_record(run->config, 0, error);
}

/* After an error, the recorded contract stays outdated, and a later action
 * retries. A promotion keeps most of its time for a restart. */
void step_contract_adopt(struct agent_run *run)
{
	int lock;

	run->has_adopted = 1;
	vouch__collect_ahead_end(run->context);
	if (!AGENT_WARN(vouch__lock_take(run->config, "contract-change", &lock,
					 &warning)))
		return;
	AGENT_WARN(standby_apply(run, agent_share(run->agent, 1, 6), &warning));
	vouch__lock_release(lock);
	vouch__context_look_end(run->context);
}
