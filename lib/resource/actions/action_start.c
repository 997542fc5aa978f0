/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * These are the facts and the steps of the start action, and those that restart
 * a running standby.
 */
#include "records/events/alert_intake.h"
#include "records/peers/journal_report.h"
#include "records/peers/peer_positions.h"
#include "records/sites/sites.h"
#include "resource/crash.h"
#include "resource/machine/run.h"
#include "standby/upstream.h"
#include "storage/state_file.h"

void agent_history_observe(struct agent_run *run)
{
	run->has_old_history = agent_down_for_history(run->agent, run->context,
						      &run->old_history_result);
	run->start_began_ms = vouch__clock_steady_ms();
}

void agent_start_begin(struct agent_run *run)
{
	if (!agent_records_require(run))
		return;
	if (run->context->cluster && run->config->member_count > 2 &&
	    vouch__state_is_there(run->config, VOUCH_FILE_SEEN) != VOUCH_YES &&
	    vouch__no_journal_withdraw(run->context, &run->error) != VOUCH_OK) {
		run->code = vouch__error_prefix(
			&run->error, "P6-S1: could not report that this node "
				     "has a journal. Check that crm_mon works");
		return;
	}
	run->has_kept_score = agent_kept_score_take(run->agent);
	agent_grant_watch_keep(run);
	agent_history_observe(run);
	if (run->has_old_history && run->has_kept_score)
		vouch__score_withdraw(run->context, run->agent->deadline);
}

void step_old_history_report(struct agent_run *run)
{
	run->result = run->old_history_result;
	if (run->result != PCMK_OCF_OK)
		run->state = AGENT_FAILED;
}

/* All that the node publishes from here on is about a running server. The hold
 * of an earlier start no longer counts. */
void agent_start_observe(struct agent_run *run)
{
	run->code = vouch__stopped_end(run->context, run->agent->deadline,
				       &run->error);
	if (run->code == VOUCH_OK)
		run->state = agent_state_observe(run);
	if (run->state == AGENT_HELD)
		run->state = agent_state_of(run->local.state, 0, 0, 0);
}

/* --- no server runs --- */

void step_start_refuse(struct agent_run *run)
{
	run->code = vouch__error_set(
		&run->error, VOUCH_E_STATE,
		"the promotion of this node failed, and Pacemaker tries "
		"another node. Fix the cause that 'vouch history' shows, then "
		"run: crm_resource --cleanup --resource %s --node %s",
		run->config->name, run->config->node);
}

/* --- a server runs already --- */

/* Returns true for this node's own primary, which Pacemaker took for stopped:
 * the parameters were wrong, or an administrator ran it while the resource was
 * disabled. The stop records an epoch that ran unpinned, and the kernel judges
 * the next promotion. */
int fact_is_own_primary(const struct agent_run *run)
{
	const struct agent *agent = run->agent;
	const struct vouch_local *local = &run->local;
	struct vouch_marker marker;

	if (vouch__marker_read(&agent->config, &marker, VOUCH_IGNORED) ==
		    VOUCH_OK &&
	    marker.system_id == local->system_id &&
	    marker.timeline == local->timeline)
		return 1;
	/* Another database's server may have taken the port. */
	return strcmp(local->epoch_holder, agent->config.node) == 0 &&
	       agent->engine->runs(&agent->config) == VOUCH_YES;
}

/* The guard only reports a standby that the wrapped agent runs without its
 * settings. */
int fact_is_foreign_standby(const struct agent_run *run)
{
	return !(run->agent->guards && run->local.incarnation[0] == '\0') &&
	       !agent_incarnation_is_own(run->agent, &run->local);
}

/* A server reports the timeline of its last checkpoint, and may have received a
 * newer one since. Only WAL on the reported timeline counts. */
void step_passed_seal_revoke(struct agent_run *run)
{
	uint32_t timeline;
	uint64_t end, epoch;

	if (!agent_records_open(run) ||
	    run->agent->engine->whole_observe(run->config, run->local.timeline,
					      run->local.position, &timeline,
					      &end, VOUCH_IGNORED) != VOUCH_OK)
		return;
	epoch = agent_passed_seal(run->agent, run->context, timeline, end);
	if (epoch != 0)
		agent_seal_revoke(run->agent, run->context, epoch);
}

int fact_is_still_starting(const struct agent_run *run)
{
	return run->state == AGENT_REPLAYING &&
	       vouch__is_replaying_long(run->config);
}

/* A package may have started a server of its own at installation. Whoever
 * started this server may have let it write. */
void step_running_refuse(struct agent_run *run)
{
	agent_unenforced_disown(run->agent, run->context);
	if (run->agent->engine->runs(run->config) != VOUCH_NO)
		run->code = vouch__error_set(
			&run->error, VOUCH_E_STATE,
			"a server is already running, and is not a standby "
			"(P6-A3). Stop that server first");
	else
		run->code = vouch__error_set(
			&run->error, VOUCH_E_STATE,
			"another server uses this port. Stop that server, then "
			"run: crm_resource --cleanup --resource %s",
			run->config->name);
}

/* --- after the start --- */

/* The start may have failed because the state directory is unusable. */
static void shared_seal_revoke(struct agent_run *run)
{
	if (run->context->cluster ||
	    vouch__context_open_cluster(run->context, run->agent->deadline) ==
		    VOUCH_OK)
		agent_shared_seal_revoke(run->agent, run->context, "");
}

/* Pacemaker no longer notifies this node, whose recorded positions may be all
 * that shows a rolled-back candidate (P6-S1). */
void step_failed_start_publish(struct agent_run *run)
{
	shared_seal_revoke(run);
	vouch__peer_positions_tell(run->context, run->agent->deadline);
	if (run->has_kept_score)
		vouch__score_withdraw(run->context, run->agent->deadline);
}

/* A held node sets no promotion score, and follows nobody. */
void agent_start_publish(struct agent_run *run)
{
	const struct agent *agent = run->agent;
	int is_held;

	if (agent_is_down(agent))
		shared_seal_revoke(run);
	agent_site_await(agent);
	is_held = agent_is_down(agent);
	if (!is_held && agent->comes_back) {
		agent_return_offer(run);
		return;
	}
	if (run->has_kept_score) {
		vouch__score_withdraw(run->context, agent->deadline);
		is_held = agent_is_down(agent);
	}
	if (!is_held)
		run->code = vouch__follow(run->context, agent->deadline,
					  &run->error);
}

void agent_start_finish(struct agent_run *run)
{
	if (!run->agent->comes_back) {
		agent_reads_review(run);
		agent_readiness_request(run);
	}
	if (run->context->cluster)
		vouch__alerts_expect(run->config, agent_log);
}

/* --- the restart of a standby --- */

void step_standby_restart(struct agent_run *run)
{
	AGENT_ASSERT(run->agent, "P6-F3",
		     run->local.state == VOUCH_RUN_STANDBY);
	run->code = agent_start_again(run->context, run->agent, &run->error);
}

/* After an error, the next monitor finds the server's state. */
static void restart_try(struct agent_run *run)
{
	if (!AGENT_WARN(agent_start_again(run->context, run->agent, &warning)))
		run->state = AGENT_ANY;
}

/* Standbys restart one after the other, so that readers always find one. A node
 * that hangs in its turn must not block the others forever. */
static enum vouch_error_code turn_wait(struct agent *agent, const char *holder,
				       void **turn, struct vouch_error *error)
{
	const struct vouch_member *member =
		vouch__config_member(&agent->config, holder);
	struct vouch_deadline deadline = agent_share(agent, 1, 2);

	*turn = NULL;
	if (!member)
		return vouch__error_set(error, VOUCH_E_STATE,
					"no node is known to be the primary");
	return agent->engine->turn_take(&agent->config, member, deadline, turn,
					error);
}

/* Returns true for a standby with another contract, or one that its agent did
 * not start. A standby with the server module needs no restart for a contract,
 * even if this action could not apply that contract. */
static int is_to_renew(struct agent *agent, int lags)
{
	struct vouch_local local = { 0 };

	if (!AGENT_WARN(vouch__local_pins(agent->engine, &agent->config,
					  agent->deadline, &local, &warning)))
		return 0;
	if (agent->config.loads_module && !agent->guards &&
	    local.module.status == VOUCH_MODULE_ACTIVE)
		lags = 0;
	return local.state == VOUCH_RUN_STANDBY &&
	       (lags || !agent_incarnation_is_own(agent, &local));
}

int fact_has_old_settings(const struct agent_run *run)
{
	char holder[VOUCH_NAME_SIZE];

	return is_to_renew(run->agent,
			   vouch__contract_lags(run->context, holder) ==
				   VOUCH_YES);
}

/* Settings on the command line need a restart: for a new contract, and for a
 * standby that ran before its adoption. No client writes through a standby. */
void step_settings_restart(struct agent_run *run)
{
	char holder[VOUCH_NAME_SIZE];
	const int lags =
		vouch__contract_lags(run->context, holder) == VOUCH_YES;
	struct vouch_error error = { 0 };
	void *turn;
	const enum vouch_error_code code =
		turn_wait(run->agent, holder, &turn, &error);

	/* Until the primary is back, a standby that no agent has started keeps
	 * serving its readers. The wait for the turn takes time, so the role is
	 * checked again. */
	if ((agent_warn(code, &error) || lags || code == VOUCH_E_BUSY) &&
	    is_to_renew(run->agent, lags)) {
		agent_run_recover(
			run, VOUCH_RECOVERY_RESTARTS,
			lags ? "the contract has changed, so this standby will "
			       "be restarted with the new contract"
			     : "this standby was not started by its agent, and "
			       "will be restarted with the required settings");
		restart_try(run);
	}
	run->agent->engine->turn_release(turn);
}

/* A promotion that is still running holds the lock. */
int fact_attempt_was_interrupted(const struct agent_run *run)
{
	struct vouch_local local = { 0 };

	return agent_attempt_is_open(run->context, run->agent) &&
	       run->agent->engine->local_observe(run->config,
						 run->agent->deadline, &local,
						 VOUCH_IGNORED) == VOUCH_OK &&
	       local.state == VOUCH_RUN_STANDBY &&
	       vouch__grant_is_open(run->context, local.incarnation,
				    run->agent->deadline) == VOUCH_YES &&
	       AGENT_WARN(agent_lock_try(run->agent, "settling", &warning));
}

void step_attempt_settle(struct agent_run *run)
{
	vouch__context_look_end(run->context);
	restart_try(run);
}
