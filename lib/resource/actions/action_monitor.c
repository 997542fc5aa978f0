/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * The monitor runs every few seconds on every node, for years. So it is one
 * process with one connection and one query, and it loads none of the cluster's
 * libraries. It works as the database's user. Only a child process becomes root
 * again, if a step has to contact the cluster.
 *
 * This file has the facts and the steps for a server that does not run or
 * respond, and those for every state.
 */
#include "authority/members.h"
#include "common/privilege.h"
#include "records/authority/incarnation.h"
#include "records/authority/veto_records.h"
#include "records/events/alert_intake.h"
#include "records/peers/announcement.h"
#include "records/peers/peer_positions.h"
#include "resource/machine/run.h"
#include "resource/monitor_result.h"
#include "resource/parameters.h"
#include "storage/state_file.h"

enum { HALTED_MS = 3000, PAUSE_MS = 50, ELSEWHERE_MS = 1500, SLOTS_MS = 2000 };

void agent_monitor_begin(struct agent_run *run)
{
	run->directory_error.code =
		vouch__state_prepare(run->config, &run->directory_error);
	if (run->directory_error.code == VOUCH_OK)
		vouch__alerts_take(run->config, agent_log);
	run->root_error.code =
		vouch__privilege_lower(run->config, &run->root_error);
}

/* The server is never queried as root. A running server keeps running. */
void step_root_report(struct agent_run *run)
{
	agent_reason("%s", run->root_error.text);
	run->result = run->agent->engine->runs(run->config) != VOUCH_NO
			      ? agent_goes_on_unseen()
			      : PCMK_OCF_NOT_RUNNING;
}

/* --- a server that does not respond --- */

/* The operating system shows for some seconds that the server cannot accept a
 * connection. */
int fact_stays_halted(const struct agent_run *run)
{
	const struct vouch_deadline patience = vouch__deadline_in(HALTED_MS);
	char why[VOUCH_TEXT_SIZE];

	while (run->agent->engine->is_halted(run->config, why)) {
		if (vouch__deadline_left_ms(patience) == 0)
			return 1;
		if (!vouch__wait(run->agent->deadline, PAUSE_MS))
			break;
	}
	return 0;
}

void step_hung_fail(struct agent_run *run)
{
	char why[VOUCH_TEXT_SIZE];

	if (run->agent->engine->is_halted(run->config, why))
		agent_reason("this server hangs: %s. (P6-F3)", why);
	run->result = agent_ends(AGENT_END_HUNG);
}

/* A lock on one database's catalog, as VACUUM FULL takes it, blocks new
 * sessions there. The server still works in all other databases. */
static enum vouch_run_state state_elsewhere(struct agent *agent)
{
	VOUCH_LOCAL(struct vouch_config, elsewhere);
	struct vouch_local local = { 0 };

	*elsewhere = agent->config;
	(void)strcpy(elsewhere->database, "template1");
	if (agent->engine->local_observe(elsewhere,
					 agent_within(agent, ELSEWHERE_MS),
					 &local, VOUCH_IGNORED) != VOUCH_OK ||
	    (local.state != VOUCH_RUN_WRITABLE &&
	     local.state != VOUCH_RUN_STANDBY))
		return VOUCH_RUN_STOPPED;
	return local.state;
}

/* Finds the server's role with the other members' query. If the server has a
 * reason to refuse that too, its files decide: no restart would change
 * pg_hba.conf, or free a connection slot. */
static void role_query(struct agent_run *run)
{
	const enum vouch_error_code code = run->local_error.code;

	agent_reason(
		"%s",
		code != VOUCH_OK
			? run->local_error.text
			: "could not determine whether the server is running");
	run->role = code == VOUCH_E_TIMEOUT ? state_elsewhere(run->agent)
					    : VOUCH_RUN_STOPPED;
	if (agent_self_probe(run->agent, run->config->probe_timeout_ms,
			     &run->own, VOUCH_IGNORED) &&
	    run->own.condition == VOUCH_PRESENT &&
	    run->own.in_recovery != VOUCH_UNKNOWN) {
		run->role = run->own.in_recovery == VOUCH_YES
				    ? VOUCH_RUN_STANDBY
				    : VOUCH_RUN_WRITABLE;
		return;
	}
	run->own.epoch = 0;
	if (run->role != VOUCH_RUN_STOPPED)
		agent_reason(
			"connections to %s hang. To find a catalog lock, run: "
			"runuser -u %s -- psql template1 -c 'TABLE pg_locks' "
			"(until then every failover is vetoed, P6-S1)",
			run->config->database, run->config->system_user);
	if (code == VOUCH_E_BUSY)
		run->role = run->local.state;
}

/* The server is healthy without the record of its contract, but that contract
 * cannot be compared. A probe that finds no working server ends a veto. */
void agent_monitor_observe(struct agent_run *run)
{
	struct vouch_error error = { 0 };
	int has_cleaned;

	vouch__members_settle(run->config);
	if (vouch__contract_load(run->config, &error) != VOUCH_OK)
		agent_reason("%s", error.text);
	run->state = agent_state_observe(run);
	if (run->state == AGENT_UNRESPONSIVE)
		role_query(run);
	if (run->state & (AGENT_WRITABLE | AGENT_STANDBYS))
		agent_clients_admit(run);
	if (run->action != AGENT_MONITOR &&
	    (run->role == VOUCH_RUN_STOPPED ||
	     (run->state &
	      (AGENT_NO_SERVER | AGENT_REPLAYING | AGENT_UNPROMOTED))))
		AGENT_WARN(vouch__refusal_clean(run->config, &has_cleaned,
						&warning));
}

/* Lost or unreadable records do not show that a primary was never promoted. */
int fact_writes_unpromoted(const struct agent_run *run)
{
	char incarnation[VOUCH_NAME_SIZE];

	return run->role == VOUCH_RUN_WRITABLE && !run->agent->guards &&
	       agent_has_no_marker(run->agent) &&
	       vouch__incarnation_read(run->config, incarnation,
				       VOUCH_IGNORED) == VOUCH_OK &&
	       (run->own.epoch != 0 || agent_was_adopted(run->agent));
}

/* The command line shows what the server does not report. */
int fact_writes_without_contract(const struct agent_run *run)
{
	return run->role == VOUCH_RUN_WRITABLE && !run->agent->guards &&
	       run->agent->engine->contract_given(run->config, VOUCH_IGNORED) ==
		       VOUCH_NO &&
	       vouch__state_is_there(run->config, VOUCH_FILE_INCARNATION) ==
		       VOUCH_YES;
}

void step_unresponsive_fail(struct agent_run *run)
{
	run->result = agent_ends(AGENT_END_UNPROMOTED);
}

void step_unresponsive_report(struct agent_run *run)
{
	if (run->role == VOUCH_RUN_WRITABLE)
		run->result =
			agent_goes_on(run->agent, PCMK_OCF_RUNNING_PROMOTED);
	else if (run->role == VOUCH_RUN_STANDBY)
		run->result = agent_goes_on(run->agent, PCMK_OCF_OK);
	else
		run->result = agent_goes_on_unseen();
}

/* An unmounted disk is no failure of the server. The start will fail for it. */
void step_stopped_report(struct agent_run *run)
{
	struct vouch_error error = { 0 };

	if (run->agent->engine->version_check(run->config, &error) ==
	    VOUCH_E_NOT_FOUND)
		agent_reason("%s", error.text);
	run->result = PCMK_OCF_NOT_RUNNING;
}

void step_replay_report(struct agent_run *run)
{
	char text[VOUCH_TEXT_SIZE];

	vouch__long_replay_text(run->config, text);
	agent_reason("%s", text);
}

void step_unbidden_fail(struct agent_run *run)
{
	agent_reason(
		"this server accepts no queries: it is in crash recovery, or "
		"is shutting down. For its progress, run: vouch status");
	run->result = agent_ends(AGENT_END_UNBIDDEN);
}

/* --- every state --- */

/* Differing settings are reported, but are no failure. */
static void settings_report(struct agent_run *run)
{
	const int is_managed = !agent_is_unmanaged(run->agent);

	if (run->local.pinned != VOUCH_YES)
		agent_reason("server settings differ from those that the agent "
			     "set. If this persists, run: %s%s (%s)",
			     is_managed ? "vouch restart "
					: "vouch stop && vouch start",
			     is_managed ? run->config->node : "",
			     run->local.unpinned);
	if (run->local.remarks[0] != '\0')
		agent_reason("settings: %s", run->local.remarks);
}

static void slots_release(const struct agent_run *run)
{
	const struct vouch_engine *engine = run->agent->engine;

	if (engine->slots_release && run->state != AGENT_WARM)
		AGENT_WARN(engine->slots_release(
			run->config, run->local.state != VOUCH_RUN_WRITABLE,
			run->local.position, agent_within(run->agent, SLOTS_MS),
			&warning));
}

/* This is the work that a primary and a standby have in common. Under
 * Pacemaker, the feedback expires when the positions are recorded. */
void agent_server_review(struct agent_run *run)
{
	if (run->action == AGENT_MONITOR && run->state != AGENT_WARM)
		agent_commit_watch_keep(run);
	settings_report(run);
	if (run->action != AGENT_PROBE)
		slots_release(run);
	if (run->action == AGENT_CHECK)
		agent_feedback_expire(run);
}

/* A probe opens the journal, which may create it, only for an announcement.
 * With two members, the announcing node's own disk is enough. */
static int is_announced(struct agent_run *run)
{
	VOUCH_OWNED_CONTEXT(context) = { .progress = agent_log };
	char text[VOUCH_NAMED_SIZE];

	return run->config->member_count > 2 &&
	       agent_cluster_open(run->agent, &context, VOUCH_IGNORED) ==
		       VOUCH_OK &&
	       context.cluster_ops->named_observe(
		       context.cluster, agent_share(run->agent, 1, 4),
		       VOUCH_NAMED_ANNOUNCEMENT, text,
		       VOUCH_IGNORED) == VOUCH_OK &&
	       text[0] != '\0';
}

/* See authority/receipts.h. */
static void receipt_give(struct agent_run *run)
{
	struct vouch_error error = { 0 };
	const enum vouch_error_code code =
		vouch__announcement_store(run->context, &error);

	if (code != VOUCH_E_NOT_FOUND && agent_warn(code, &error))
		vouch__peer_positions_tell(run->context, run->agent->deadline);
}

/* An unusable value is shown until it is corrected. */
static void parameters_report(struct agent_run *run)
{
	const char *problem = agent_parameters_amiss(run->agent);

	if (!problem) {
		run->absent_causes |= VOUCH_DEGRADED_PARAMETER;
		return;
	}
	agent_shown_keep(run->agent, VOUCH_DEGRADED_PARAMETER);
	agent_reason("%s. The servers keep the previous value.", problem);
	run->result = agent_degraded(run->result);
}

/* No restart would fix the state directory. An operator who turns the parameter
 * server_module off accepts the server as it is. */
static void faults_report(struct agent_run *run)
{
	if (agent_is_healthy(run->result) &&
	    run->directory_error.code != VOUCH_OK) {
		agent_reason("%s", run->directory_error.text);
		run->result = agent_goes_on(run->agent, run->result);
	}
	if (agent_is_healthy(run->result) && run->config->loads_module &&
	    run->local.module.status == VOUCH_MODULE_DEGRADED) {
		agent_reason("this server runs without the server module. Run: "
			     "vouch status (%s)",
			     run->local.module.problem);
		run->result = agent_goes_on(run->agent, run->result);
	}
	if (agent_is_healthy(run->result) && run->action == AGENT_MONITOR)
		run->absent_causes |= VOUCH_DEGRADED_OTHER;
	if (agent_is_notified(run->agent) &&
	    (agent_is_healthy(run->result) ||
	     run->result == agent_degraded(run->result)))
		parameters_report(run);
}

void agent_monitor_finish(struct agent_run *run)
{
	if (run->action == AGENT_PROBE && is_announced(run) &&
	    agent_records_open(run))
		receipt_give(run);
	if (run->action == AGENT_PROBE)
		agent_password_request(run->agent);
	agent_grant_watch_keep(run);
	agent_policy_keep(run);
	if (run->action == AGENT_MONITOR) {
		if (run->result != PCMK_OCF_NOT_RUNNING)
			agent_site_request(run->agent);
		if (run->directory_error.code != VOUCH_OK)
			agent_readiness_request(run);
		agent_readiness_renew(run);
	}
	/* After vouch setup or vouch join, a server runs without a start. */
	if (run->action == AGENT_PROBE &&
	    (agent_state_observe(run) & (AGENT_PRIMARY | AGENT_STANDBYS))) {
		vouch__alerts_expect(run->config, agent_log);
		agent_renewal_hasten(run);
		agent_readiness_request(run);
	}
	faults_report(run);
}

/* --- from OCF_CHECK_LEVEL 10 on --- */

/* Queries this server as the other members would. A server that they cannot
 * reach is no evidence for them (P6-S1). */
static int answers_others(struct agent *agent, const struct vouch_local *local)
{
	struct vouch_probe probe = { 0 };
	struct vouch_error error = { 0 };
	const struct vouch_member *self =
		vouch__config_member(&agent->config, agent->config.node);

	if (!agent_self_probe(agent, agent->config.probe_timeout_ms, &probe,
			      &error) ||
	    probe.condition != VOUCH_PRESENT) {
		agent_reason("other nodes cannot query this server: %s. Check "
			     "pg_hba.conf and the password of %s. (P6-S1)",
			     error.text, agent->config.repl_user);
		return 0;
	}
	if (probe.system_id == local->system_id &&
	    strcmp(probe.incarnation, local->incarnation) == 0)
		return 1;
	agent_reason("another server responds at this node's address. If the "
		     "address changed, run: vouch member move %s=ADDRESS "
		     "('members' has %s:%u, P6-S1)",
		     self->name, self->host, (unsigned int)self->port);
	return 0;
}

static int receives(const struct vouch_local *local)
{
	if (local->state != VOUCH_RUN_STANDBY || local->receiving == VOUCH_YES)
		return 1;
	agent_reason("this standby receives no WAL, and is falling behind. "
		     "Run: vouch status (P6-S1)");
	return 0;
}

/* This can only make the result degraded. */
void step_deep_check(struct agent_run *run)
{
	struct vouch_error error = { 0 };
	struct vouch_local local = { 0 };

	if (run->agent->engine->local_observe(run->config, run->agent->deadline,
					      &local, &error) != VOUCH_OK)
		agent_reason("%s", error.text);
	else if (answers_others(run->agent, &local) &&
		 agent_note_others(run->agent) && receives(&local))
		return;
	run->result = agent_degraded(run->result);
}
