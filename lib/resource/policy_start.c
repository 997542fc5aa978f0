/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "resource/policy_start.h"

#include "authority/policy.h"
#include "common/descriptor.h"
#include "common/privilege.h"
#include "resource/machine/run.h"
#include "resource/worker/jobs.h"
#include "standby/rejoin.h"
#include "storage/lock_file.h"
#include "storage/state_file.h"

enum { TURN_MS = 2000, PAUSE_MS = 50, ADDITION_S = 600 };

int agent_is_to_rejoin(const struct agent *agent)
{
	return agent->config.rejoins_itself &&
	       (agent_has_diverged(agent) ||
		vouch__rejoin_is_by_policy(&agent->config));
}

static int is_change_due(const struct vouch_config *config,
			 const struct vouch_local *local)
{
	struct vouch_terms terms;
	struct vouch_contract wanted;
	int streaming = 0;

	if (local->state != VOUCH_RUN_WRITABLE)
		return 0;
	vouch__terms_of_config(config, &terms);
	if (vouch__policy_revokes(config) &&
	    vouch__policy_set_plan(config, local, &terms, &wanted) !=
		    VOUCH_KIND_UNSTATED)
		return 1;
	VOUCH_EACH (stream, local->streams, local->stream_count)
		streaming += stream->streaming == VOUCH_YES &&
			     vouch__terms_has(&terms, stream->name);
	return vouch__policy_is_changing(config) ||
	       (local->module.status == VOUCH_MODULE_ACTIVE &&
		vouch__policy_is_amending(config)) ||
	       (streaming < config->k && config->continues_alone) ||
	       (streaming > config->k && vouch__policy_has_lowered(config));
}

/* vouch member add may have left a change of the contract to the job. Only the
 * CIB knows that, so a standby that is left out on purpose must not cost a job
 * at each monitor. The new member connects again when its join ends. */
static int may_complete_addition(const struct agent_run *run)
{
	VOUCH_EACH (stream, run->local.streams, run->local.stream_count)
		if (run->local.state == VOUCH_RUN_WRITABLE &&
		    stream->streaming == VOUCH_YES &&
		    vouch__policy_omits(run->config, stream->name))
			return !vouch__state_is_older(
				run->config, VOUCH_FILE_ADMITTED, ADDITION_S);
	return 0;
}

/* A probe that finds the server stopped is followed by its start. */
void agent_policy_keep(struct agent_run *run)
{
	if (!agent_has_policies(run->agent))
		return;
	agent_clock_watch_keep(run);
	if (is_change_due(run->config, &run->local) ||
	    (agent_is_to_rejoin(run->agent) &&
	     (run->local.state == VOUCH_RUN_CLOSED ||
	      vouch__rejoin_is_by_policy(run->config))))
		agent_job_request(AGENT_JOB_POLICY);
	else
		vouch__policy_refusal_note(run->config, "");
	if (may_complete_addition(run))
		agent_job_request(AGENT_JOB_POLICY);
}

void agent_stop_expect(struct agent_run *run)
{
	if (agent_has_policies(run->agent))
		run->state = agent_state_observe(run);
}

static const struct vouch_stream *stopping_find(const struct agent_run *run)
{
	VOUCH_EACH (stream, run->local.streams, run->local.stream_count)
		if (agent_is_planned_on(stream->name, "stop"))
			return stream;
	return NULL;
}

/* Pacemaker omits the demotion before a primary's first monitor. */
int fact_stops_streaming_standby(const struct agent_run *run)
{
	return !agent_stops_next(run->agent) && stopping_find(run) != NULL;
}

/* The entry also keeps the background job from raising the contract before the
 * stop. After an error, that job lowers the contract when the standby is gone.
 */
void step_early_lowering(struct agent_run *run)
{
	const struct vouch_stream *stream = stopping_find(run);

	if (stream &&
	    AGENT_WARN(vouch__state_note(run->config, VOUCH_FILE_STOPPING,
					 "session", stream->session, &warning)))
		(void)agent_policy_run(run->agent);
}

void agent_policy_notice(void)
{
	const char *policy = agent_variable("OCF_RESKEY_without_standby");
	const char *absent = agent_variable("OCF_RESKEY_absent_standby");

	if (((policy && strcmp(policy, "continue") == 0) ||
	     (absent && strcmp(absent, "revoke") == 0)) &&
	    (agent_notify_is("post", "promote") ||
	     (agent_notify_is("post", NULL) &&
	      !agent_is_any_planned("promote") &&
	      !agent_is_any_planned("demote"))))
		agent_job_request(AGENT_JOB_POLICY);
}

/* The queue does not know a job that began while /run was full. Such a job
 * may be about to end without having seen the news. If it lasts,
 * the next monitor requests this job again. */
enum ocf_exitcode agent_policy_run(struct agent *agent)
{
	const struct vouch_deadline patience = vouch__deadline_in(TURN_MS);
	struct vouch_error error = { 0 };
	int lock, is_locked;

	if (vouch__privilege_lower(&agent->config, &error) != VOUCH_OK)
		return agent_fail(&error);
	lock = vouch__lock_file_open(&agent->config, VOUCH_FILE_POLICY_LOCK,
				     VOUCH_LOCK_FILE_CREATE);
	if (lock < 0) {
		agent_log("the policy cannot act: could not open the state "
			  "file policy-lock");
		return PCMK_OCF_UNKNOWN_ERROR;
	}
	while (!(is_locked = vouch__descriptor_lock(lock)) &&
	       vouch__wait(patience, PAUSE_MS))
		;
	if (is_locked && agent->policy)
		agent->policy(agent);
	vouch__descriptor_close(lock);
	/* Nothing watches the commits while the contract is lowered. */
	if (agent->config.continues_alone && agent_has_marker(agent))
		agent_job_request(AGENT_JOB_COMMITS);
	return PCMK_OCF_OK;
}
