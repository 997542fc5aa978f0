/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file shortens the outage after the primary has crashed (P6-F3).
 * Pacemaker usually restarts that server and promotes it again, in one plan.
 * The node keeps its promotion score, because a change would abort that plan,
 * and the standbys prepare while the server starts. If the replay would be
 * long, a standby takes over instead. Only time depends on this file: every
 * promotion needs the same proof (P6-S1).
 */
#include "records/authority/veto_records.h"
#include "resource/crash.h"
#include "authority/pause.h"
#include "authority/policy.h"
#include "common/privilege.h"
#include "records/authority/incarnation.h"
#include "records/authority/cluster_records.h"
#include "records/peers/peer_positions.h"
#include "records/peers/server_states.h"
#include "resource/machine/run.h"
#include "resource/worker/jobs.h"
#include "storage/state_file.h"

/* This is known of a crashed primary's WAL without reading it. */
struct crashed_log {
	struct vouch_mark mark;
	int is_long;
};

/* Returns false if this node has no crashed primary. */
static int log_read(const struct agent *agent, struct crashed_log *log)
{
	const uint64_t begins = agent->engine->replay_begins(&agent->config);

	if (begins == 0 || vouch__mark_read(&agent->config, &log->mark,
					    VOUCH_IGNORED) != VOUCH_OK)
		return 0;
	log->is_long = log->mark.lsn > begins &&
		       (log->mark.lsn - begins) >> 20 > VOUCH_LONG_REPLAY_MB;
	return 1;
}

/* Returns false if the outcome of the newest promotion is open or unknown. */
static int last_promotion(const struct agent *agent,
			  struct vouch_context *context,
			  struct vouch_cluster_grant *grant)
{
	VOUCH_LOCAL(struct vouch_granted, granted);
	const struct vouch_cluster_grant *last;

	if (!context->cluster ||
	    vouch__granted_read(context, agent->deadline, granted,
				VOUCH_IGNORED) != VOUCH_OK ||
	    granted->cluster != VOUCH_OK)
		return 0;
	last = VOUCH_LAST_GRANT(granted, STANDING);
	if (!last || last->outcome != VOUCH_GRANT_DONE)
		return 0;
	*grant = *last;
	return 1;
}

static int is_standby_of(const struct vouch_probe *probe, uint64_t epoch)
{
	return vouch__probe_is_standby(probe) && probe->epoch == epoch &&
	       probe->incarnation[0] != '\0';
}

static int is_barred(const struct vouch_resource_state *resource,
		     const char *node)
{
	for (uint32_t i = 0; i < resource->count; i++) {
		if (strcmp(resource->nodes[i].name, node) == 0)
			return resource->nodes[i].obstacle.kind !=
			       VOUCH_OBSTACLE_NONE;
	}
	return 1;
}

/* Returns true if Pacemaker could promote another node. */
static int is_another_offered(const struct agent *agent,
			      struct vouch_context *context)
{
	struct vouch_cluster_node nodes[VOUCH_NODES_MAX] = { 0 };
	VOUCH_LOCAL(struct vouch_resource_state, resource);
	const struct vouch_cluster_ops *ops = context->cluster_ops;
	const uint32_t count =
		vouch__peer_states(context, agent->deadline, nodes, NULL);

	if (count == 0 ||
	    ops->resource_observe(context->cluster, agent->deadline, resource,
				  VOUCH_IGNORED) != VOUCH_OK)
		return 0;
	VOUCH_EACH (node, nodes, count)
		if (strcmp(node->name, agent->config.node) != 0 &&
		    node->online == VOUCH_YES && node->score > 0 &&
		    !is_barred(resource, node->name))
			return 1;
	return 0;
}

/* PostgreSQL discards its own count of checksum failures too. A record that
 * stays only vetoes. */
void agent_crash_observe(struct agent_run *run)
{
	struct crashed_log log;

	AGENT_WARN(vouch__state_forget(run->config, VOUCH_FILE_CHECKSUMS,
				       &warning));
	if (run->agent->guards || !run->context->cluster ||
	    !log_read(run->agent, &log) || !agent_has_no_marker(run->agent))
		return;
	vouch__context_prefetch(run->context, run->agent->deadline);
	run->was_last_primary =
		last_promotion(run->agent, run->context, &run->last_grant) &&
		strcmp(run->last_grant.holder, run->config->node) == 0;
}

/* The last primary has nobody to follow. Its start only sets its score, and the
 * notification after its promotion does the rest. The policy's restart takes
 * the same short path. */
void agent_start_plan(struct agent_run *run)
{
	if (run->was_last_primary ||
	    (run->state == AGENT_STOPPED && run->has_kept_score &&
	     vouch__policy_is_lowering(run->config)))
		run->agent->comes_back = 1;
	run->start_began_ms = vouch__clock_steady_ms();
}

/* A node gives way once for each epoch. If no standby took over, it replays its
 * WAL after all. */
int fact_should_give_way(const struct agent_run *run)
{
	VOUCH_LOCAL_ARRAY(struct vouch_probe, probes, VOUCH_NODES_MAX);
	const struct vouch_cluster_grant *own = &run->last_grant;
	struct crashed_log log;
	uint32_t standbys = 0;
	char epoch[24];

	VOUCH_PRINT(epoch, "%" PRIu64, own->epoch);
	if (!log_read(run->agent, &log) || !log.is_long ||
	    vouch__state_names(run->config, VOUCH_FILE_GAVE_WAY, LONG_MAX,
			       "epoch", epoch))
		return 0;
	agent_others_ask(run->agent, run->agent->deadline, probes);
	VOUCH_EACH (probe, probes, run->config->member_count)
		standbys += (uint32_t)is_standby_of(probe, own->epoch);
	return agent_are_enough(standbys, own->k, own->member_count) &&
	       is_another_offered(run->agent, run->context);
}

void step_way_give(struct agent_run *run)
{
	char epoch[24];

	VOUCH_PRINT(epoch, "%" PRIu64, run->last_grant.epoch);
	run->is_void =
		!AGENT_WARN(vouch__state_note(run->config, VOUCH_FILE_GAVE_WAY,
					      "epoch", epoch, &warning)) ||
		!agent_down_give_way(run->agent, run->context);
}

enum vouch_error_code agent_end_observe(const struct agent *agent,
					struct vouch_directory *directory,
					struct vouch_error *error)
{
	struct crashed_log log;

	return log_read(agent, &log)
		       ? agent->engine->directory_glance(
				 &agent->config, log.mark.lsn, directory, error)
		       : agent->engine->directory_observe(&agent->config,
							  directory, error);
}

enum vouch_error_code agent_start_scan(const struct agent *agent,
				       struct vouch_context *context,
				       struct vouch_directory *directory,
				       struct vouch_error *error)
{
	struct crashed_log log;
	struct vouch_cluster_grant last;

	if (!log_read(agent, &log) || !log.is_long ||
	    !last_promotion(agent, context, &last) ||
	    strcmp(last.holder, agent->config.node) == 0)
		return agent->engine->directory_observe(&agent->config,
							directory, error);
	agent_log("this former primary has too much WAL to read before replay. "
		  "It is not eligible for promotion until the primary has "
		  "registered it (P6-S1)");
	if (vouch__incarnation_end(&agent->config, error) != VOUCH_OK)
		return error->code;
	return agent->engine->directory_glance(&agent->config, log.mark.lsn,
					       directory, error);
}

/* A restart that takes longer gains nothing from this preparation. */
enum { RETURN_MS = 5000, PAUSE_MS = 15, PREPARED_S = 5 };
/* Repeating the preparation would take about as long. */
enum { PREPARING_MS = 300, POLL_MS = 4 };

void agent_pause_record(struct agent_run *run)
{
	struct vouch_context context = { .config = run->config,
					 .engine = run->agent->engine,
					 .progress = agent_log };

	if (!AGENT_WARN(vouch__privilege_lower(run->config, &warning)) ||
	    !AGENT_WARN(vouch__journal_open(run->config, 0, &context.journal,
					    &warning)))
		return;
	vouch__pause_notice(&context);
	vouch__journal_close(context.journal);
}

static int prepared_note(const struct agent *agent, const char *candidate)
{
	return AGENT_WARN(vouch__state_note(&agent->config, VOUCH_FILE_COMPARED,
					    "returns", candidate, &warning));
}

int agent_return_is_prepared(const struct agent *agent,
			     const struct vouch_member *candidate)
{
	const struct vouch_config *config = &agent->config;

	return (candidate || agent_is_planned(agent, "promote")) &&
	       vouch__state_names(config, VOUCH_FILE_COMPARED, PREPARED_S,
				  "returns",
				  candidate ? candidate->name : config->node);
}

int agent_return_await(const struct agent *agent,
		       const struct vouch_member *candidate)
{
	const struct vouch_deadline deadline = vouch__deadline_in(PREPARING_MS);

	while (!agent_return_is_prepared(agent, candidate))
		if (!vouch__wait(deadline, POLL_MS))
			return 0;
	return 1;
}

static int standby_await(const struct agent *agent,
			 const struct vouch_member *member,
			 struct vouch_probe *probe)
{
	const struct vouch_deadline deadline = vouch__deadline_in(RETURN_MS);

	while (agent->engine->probe(&agent->config, member, deadline, probe,
				    VOUCH_IGNORED) != VOUCH_OK ||
	       probe->in_recovery != VOUCH_YES) {
		if (!vouch__wait(deadline, PAUSE_MS))
			return 0;
	}
	return 1;
}

static int is_last_primary(const struct agent *agent,
			   struct vouch_context *context,
			   const struct vouch_member *member,
			   const struct vouch_probe *probe)
{
	struct vouch_cluster_grant last;

	return last_promotion(agent, context, &last) &&
	       strcmp(last.holder, member->name) == 0 &&
	       last.epoch == probe->epoch &&
	       strcmp(last.incarnation, probe->incarnation) == 0;
}

/* The last primary needs no other node's WAL, but this node's record of it may
 * still cause a veto (P6-S1). */
int agent_return_prepare(struct agent *agent, const struct vouch_member *member)
{
	VOUCH_LOCAL_ARRAY(struct vouch_probe, probes, VOUCH_NODES_MAX);
	struct vouch_probe *probe = &probes[member - agent->config.members];
	VOUCH_OWNED_CONTEXT(context) = { .progress = agent_log };
	struct vouch_cluster_grant last;

	if (!AGENT_WARN(agent_contract_open(agent, &context, &warning)))
		return 0;
	vouch__pause_notice(&context);
	/* This connects to the cluster while there is time for it. */
	vouch__context_snapshot(&context, agent->deadline);
	if (!last_promotion(agent, &context, &last) ||
	    !standby_await(agent, member, probe))
		return 0;
	vouch__context_snapshot(&context, agent->deadline);
	if (!is_last_primary(agent, &context, member, probe) ||
	    agent_attempt_is_open(&context, agent))
		return 0;
	vouch__holder_settle(&context, agent->deadline);
	vouch__follow_watchdog(&context, agent->deadline);
	vouch__peer_positions_tell_objections(&context, probes, member,
					      agent->deadline);
	vouch__candidate_foresee(&context, member, agent->deadline);
	return prepared_note(agent, member->name);
}

static int is_return_planned(const struct agent *agent)
{
	return !agent->guards && agent_is_planned(agent, "start") &&
	       agent_is_planned(agent, "promote");
}

/* Pacemaker 2.1.5 moves a healthy standby's instance to a node that runs none
 * and has a better score, unless its stickiness is more than the difference. */
static int do_standbys_stay(const struct agent *agent,
			    struct vouch_context *context)
{
	int stickiness = 0;

	return context->cluster && context->cluster_ops->stickiness_observe &&
	       VOUCH_MANAGER(context, stickiness_observe, agent->deadline,
			     &stickiness, VOUCH_IGNORED) == VOUCH_OK &&
	       stickiness >= VOUCH_STICKINESS;
}

int agent_kept_score_take(const struct agent *agent)
{
	if (vouch__state_is_there(&agent->config, VOUCH_FILE_KEPT_SCORE) ==
	    VOUCH_NO)
		return 0;
	AGENT_WARN(vouch__state_forget(&agent->config, VOUCH_FILE_KEPT_SCORE,
				       &warning));
	return 1;
}

/* With the primary's score, a later start of this node could have a healthy
 * primary demoted. A more recent record belongs to another crash. */
enum ocf_exitcode agent_kept_score_expire(struct agent *agent)
{
	VOUCH_OWNED_CONTEXT(context) = { .progress = agent_log };

	if (vouch__state_written_s(&agent->config, VOUCH_FILE_KEPT_SCORE) ==
		    0 ||
	    vouch__state_names(&agent->config, VOUCH_FILE_KEPT_SCORE,
			       AGENT_KEPT_SCORE_S - 2, "node",
			       agent->config.node))
		return PCMK_OCF_OK;
	if (AGENT_WARN(agent_context_open(agent, &context, &warning)) &&
	    agent_kept_score_take(agent))
		vouch__score_withdraw(&context, agent->deadline);
	return PCMK_OCF_OK;
}

void agent_return_keep(struct agent_run *run)
{
	const struct agent *agent = run->agent;

	if (is_return_planned(agent) &&
	    (!agent->ended_clean || vouch__policy_is_lowering(run->config)) &&
	    agent_has_no_marker(agent) && do_standbys_stay(agent, run->context))
		AGENT_WARN(vouch__state_note(run->config, VOUCH_FILE_KEPT_SCORE,
					     "node", run->config->node,
					     &warning));
}

int agent_is_stopped_for_return(const struct agent *agent)
{
	return is_return_planned(agent) &&
	       vouch__state_names(&agent->config, VOUCH_FILE_KEPT_SCORE,
				  AGENT_KEPT_SCORE_S, "node",
				  agent->config.node) &&
	       agent->engine->runs(&agent->config) == VOUCH_NO &&
	       agent_has_no_marker(agent);
}

void step_score_expiry_request(struct agent_run *run)
{
	(void)run;
	agent_job_request(AGENT_JOB_SCORE_EXPIRE);
}

/* The last primary compares no WAL positions, because it needs only its own
 * WAL. */
void agent_return_offer(struct agent_run *run)
{
	const struct agent *agent = run->agent;
	struct vouch_refusal refusal;

	if (vouch__refusal_read(run->config, &refusal, VOUCH_IGNORED) !=
	    VOUCH_E_NOT_FOUND)
		vouch__score_offer(run->context, agent->deadline);
	else if ((run->has_kept_score && agent_is_planned(agent, "promote")) ||
		 vouch__score_resign(run->context, agent->deadline))
		(void)prepared_note(agent, run->config->node);
}
