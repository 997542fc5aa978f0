/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * These are the monitor's facts and steps for a server that accepts writes. It
 * may do so only if its node has the marker (P6-A1, P6-A3).
 */
#include "authority/primary_report.h"
#include "records/authority/incarnation.h"
#include "resource/machine/run.h"
#include "resource/monitor_result.h"
#include "resource/parameters.h"
#include "standby/disconnect.h"
#include "storage/state_file.h"

enum { CHECK_MS = 4000 };

/* Pacemaker has no score for a server that no agent started, and would demote
 * it for that. */
static void primary_keep(struct agent_run *run)
{
	if (run->action != AGENT_MONITOR && agent_records_open(run))
		(void)vouch__score_resign(run->context, run->agent->deadline);
	run->result = agent_goes_on(run->agent, PCMK_OCF_RUNNING_PROMOTED);
}

/* --- without a matching marker --- */

/* Returns true if another member has an epoch, so this server was initialized
 * again or restored to before the adoption. Applications must not reach it
 * while the primary is lost. */
static int is_stranger(struct agent *agent)
{
	VOUCH_LOCAL_ARRAY(struct vouch_probe, probes, VOUCH_NODES_MAX);

	if (agent->guards)
		return 0;
	agent_others_ask(agent, agent->deadline, probes);
	VOUCH_EACH (probe, probes, agent->config.member_count)
		if (probe->condition == VOUCH_PRESENT && probe->epoch != 0)
			return 1;
	return 0;
}

/* Nobody was ever promoted in this database, so no second primary is known. */
int fact_is_unadopted(const struct agent_run *run)
{
	return run->local.epoch == 0 && !agent_was_adopted(run->agent) &&
	       !is_stranger(run->agent);
}

void step_unadopted_report(struct agent_run *run)
{
	agent_reason("this database has not been adopted, so vouch promotes no "
		     "node. On this node, run: vouch adopt (P6-A3)");
	run->result = PCMK_OCF_RUNNING_PROMOTED;
}

void step_unadopted_keep(struct agent_run *run)
{
	step_unadopted_report(run);
	primary_keep(run);
}

/* Returns true if the WAL shows a promotion since the agent started this
 * server. The agent starts only standbys, and this timeline belongs to this
 * node's epoch. */
static int is_promoted_by_log(const struct agent *agent,
			      const struct vouch_local *local)
{
	return local->incarnation[0] != '\0' && local->epoch != 0 &&
	       local->epoch_timeline == local->timeline &&
	       strcmp(local->epoch_holder, agent->config.node) == 0;
}

/* Returns true for an unreadable disk or a deleted state directory. A demotion
 * removes only the marker, and leaves the incarnation's record. */
static int are_records_lost(const struct agent *agent,
			    const struct vouch_error *unread)
{
	char incarnation[VOUCH_NAME_SIZE];

	return unread->code != VOUCH_E_CONFLICT &&
	       (unread->code != VOUCH_E_NOT_FOUND ||
		vouch__incarnation_read(&agent->config, incarnation,
					VOUCH_IGNORED) != VOUCH_OK);
}

int fact_has_lost_records(const struct agent_run *run)
{
	return are_records_lost(run->agent, &run->marker_error) &&
	       is_promoted_by_log(run->agent, &run->local);
}

static const char *other_member(const struct vouch_config *config)
{
	VOUCH_EACH (member, config->members, config->member_count)
		if (strcmp(member->name, config->node) != 0)
			return member->name;
	return config->node;
}

void step_lost_records_report(struct agent_run *run)
{
	agent_reason("could not read this node's records: %s. Fix that, then "
		     "run: vouch switchover %s (until then this node cannot be "
		     "promoted again, P6-F2)",
		     run->marker_error.text, other_member(run->config));
	run->result = agent_goes_on(run->agent, PCMK_OCF_RUNNING_PROMOTED);
}

void step_elsewhere_fail(struct agent_run *run)
{
	const struct vouch_marker *marker = &run->marker;
	const struct vouch_local *local = &run->local;

	if (marker->system_id != local->system_id)
		agent_reason("this server accepts writes, but is not the "
			     "database system that vouch promoted. %s (P6-A1)",
			     agent_what_follows(run));
	else if (!agent_marker_fits(marker, local))
		agent_reason("this server accepts writes, but not on the "
			     "timeline of its promotion. %s (%u instead of %u, "
			     "P6-A1)",
			     agent_what_follows(run), local->timeline,
			     marker->timeline);
	else
		agent_reason("this server accepts writes, but was started "
			     "outside the resource agent. %s (P6-A1)",
			     agent_what_follows(run));
	run->result = agent_ends(AGENT_END_ELSEWHERE);
}

static void unpromoted_report(struct agent_run *run)
{
	const struct vouch_error *error = &run->marker_error;

	if (error->code == VOUCH_OK) {
		step_elsewhere_fail(run);
		return;
	}
	if (error->code == VOUCH_E_NOT_FOUND)
		agent_reason("this server accepts writes, but vouch did not "
			     "promote it. %s (P6-A3)",
			     agent_what_follows(run));
	else
		agent_reason("this server accepts writes, but no record shows "
			     "that vouch promoted it. %s (%s, P6-A3)",
			     agent_what_follows(run), error->text);
	run->result = agent_ends(AGENT_END_UNPROMOTED);
}

void step_unpromoted_fail(struct agent_run *run)
{
	if (agent_records_open(run))
		agent_unpromoted_disown(run->agent, run->context, &run->local);
	else
		agent_reason("%s", run->context_error.text);
	unpromoted_report(run);
}

/* --- with the marker --- */

/* Pacemaker may keep a resumed primary, which no standby follows, and fence or
 * demote its successor. Only two members watch their clocks. */
int fact_was_replaced(const struct agent_run *run)
{
	return ((int)run->local.stream_count < run->config->k ||
		vouch__state_is_there(run->config, VOUCH_FILE_SUSPENDED) !=
			VOUCH_NO) &&
	       vouch__is_replaced(run->config, run->marker.epoch);
}

void step_replaced_fail(struct agent_run *run)
{
	agent_reason("another node was promoted while this primary was "
		     "suspended. %s (P6-A1)",
		     agent_what_follows(run));
	run->result = agent_ends(AGENT_END_REPLACED);
}

/* Such a promotion has no epoch row on which the other nodes could rely. One
 * that is still running holds the lock. */
int fact_is_unverified(const struct agent_run *run)
{
	return run->marker.timeline == 0 &&
	       agent_lock_try(run->agent, "monitor", VOUCH_IGNORED) == VOUCH_OK;
}

void step_unverified_fail(struct agent_run *run)
{
	agent_reason("the promotion of this server was interrupted before it "
		     "was verified. %s (epoch %" PRIu64 ", P6-F2)",
		     agent_what_follows(run), run->marker.epoch);
	run->result = agent_ends(AGENT_END_CUT_OFF);
}

int fact_lacks_contract(const struct agent_run *run)
{
	return agent_lacks_contract(run->agent, &run->local);
}

void step_contract_disown(struct agent_run *run)
{
	agent_contract_disown(run->agent, &run->local, run->marker.epoch);
}

int fact_could_restart(const struct agent_run *run, struct vouch_error *error)
{
	char remark[VOUCH_TEXT_SIZE] = "";

	return run->agent->guards ||
	       (agent_parameters_are_good(run->agent, error) &&
		agent_parameters_are_answered(run->agent, error) &&
		run->agent->engine->start_check(
			run->config, agent_within(run->agent, CHECK_MS), remark,
			error) != VOUCH_E_CONFIG);
}

void step_unpinned_fail(struct agent_run *run)
{
	run->result = agent_ends(AGENT_END_UNPINNED);
}

void step_unpinned_report(struct agent_run *run)
{
	agent_reason("%s. Until this server can be restarted, replication may "
		     "be asynchronous. (P6-S1)",
		     run->details.could_restart.text);
	primary_keep(run);
}

int fact_has_other_incarnation(const struct agent_run *run)
{
	return strcmp(run->marker.incarnation, run->local.incarnation) != 0;
}

/* --- a healthy primary --- */

void agent_primary_maintain(struct agent_run *run)
{
	const struct vouch_config *config = run->config;

	AGENT_ASSERT(run->agent, "P6-S1",
		     run->marker_error.code == VOUCH_OK &&
			     strcmp(run->marker.incarnation,
				    run->local.incarnation) == 0);
	agent_server_review(run);
	(void)agent_admit(run->agent, &run->local);
	(void)run->agent->engine->placeholders_archive(
		config, NULL, agent_share(run->agent, 1, 3));
	if (run->action != AGENT_PROBE)
		agent_backlog_request(run);
	if (run->action != AGENT_MONITOR)
		return;
	/* The policy's restart would wait while a lost standby is queried. */
	if (!config->continues_alone || config->k <= 0 ||
	    run->local.stream_count > 0)
		agent_positions_record(run);
	agent_renewal_request(run);
	agent_crash_watch_keep(run);
}

/* Without a cluster manager, the reason for blocked commits is only printed. */
void step_unmanaged_report(struct agent_run *run)
{
	char text[VOUCH_TEXT_SIZE];

	run->result = PCMK_OCF_RUNNING_PROMOTED;
	if (vouch__waiting_text(run->config, &run->local, text))
		agent_reason("%s", text);
	step_mark_raise(run);
}

/* A primary is degraded while synchronous replication blocks its commits. */
void step_primary_report(struct agent_run *run)
{
	char text[VOUCH_TEXT_SIZE];

	if (vouch__waiting_text(run->config, &run->local, text)) {
		agent_reason("%s", text);
		agent_shown_keep(run->agent, VOUCH_DEGRADED_COMMITS_BLOCK);
		run->result = PCMK_OCF_DEGRADED_PROMOTED;
	} else {
		run->absent_causes |= VOUCH_DEGRADED_COMMITS_BLOCK;
		run->result = PCMK_OCF_RUNNING_PROMOTED;
	}
	step_mark_raise(run);
}
