/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file removes a monitor's degraded result from Pacemaker's history.
 * Pacemaker would otherwise show the result after the problem is gone.
 *
 * The scheduler also takes that result for a monitor that still runs. So it
 * never restarts such a monitor after cancelling it, as it does for maintenance
 * mode or for a promotion that is then abandoned. Nothing would notice a
 * failure of that server any more (P6-F3). So a background job follows
 * each degraded result, and cleans it up if the monitor was cancelled.
 */
#include "common/host.h"
#include "common/program.h"
#include "resource/agent.h"
#include "resource/worker/jobs.h"
#include "standby/standby.h"

#ifndef VOUCH_CRM_RESOURCE
#define VOUCH_CRM_RESOURCE "/usr/sbin/crm_resource"
#endif

enum {
	SILENCE_MS = 15000, /* between two checks */
	QUERY_MS = 10000,
	/* One check may fall between two actions of a transition. */
	CANCELLED_CHECKS = 2,
	/* The history is missing for a moment when a new DC is elected. */
	ABSENT_CHECKS = 3,
};

static enum ocf_exitcode result_clean(const struct agent *agent,
				      const char *interval_ms)
{
	char resource[VOUCH_NAME_SIZE + 16], node[VOUCH_NAME_SIZE + 16],
		every[64];
	const char *const argv[] = {
		VOUCH_CRM_RESOURCE,    "--cleanup", resource, node,
		"--operation=monitor", every,	    NULL
	};
	const struct vouch_program program = { .argv = argv, .as_root = 1 };
	pid_t child;

	if (!VOUCH_FITS(resource, "--resource=%s", agent->config.name) ||
	    !VOUCH_FITS(node, "--node=%s", agent->config.node) ||
	    !VOUCH_FITS(every, "--interval=%sms", interval_ms))
		return PCMK_OCF_UNKNOWN_ERROR;
	return vouch__program_start(&program, &child) == 0 &&
			       vouch__program_await(child) == 0
		       ? PCMK_OCF_OK
		       : PCMK_OCF_UNKNOWN_ERROR;
}

/* The job's delay lets Pacemaker record the monitor's good result first. */
enum ocf_exitcode agent_degraded_clean(struct agent *agent)
{
	const char *interval = agent_variable("OCF_RESKEY_CRM_meta_interval");

	return result_clean(agent, interval ? interval : "0");
}

/* --- a cancelled monitor --- */

/* Each degraded result replaces the job, so it acts only when the monitor
 * has fallen silent. */
void agent_degraded_note(enum ocf_exitcode found)
{
	if ((found == PCMK_OCF_DEGRADED ||
	     found == PCMK_OCF_DEGRADED_PROMOTED) &&
	    !agent_is_probe())
		agent_job_request(AGENT_JOB_DEGRADED);
}

/* After a cleanup Pacemaker takes the server for stopped, until its probe. That
 * would disturb an action or a fencing on any node. An unknown state is no
 * reason to wait, because a remote node has that state permanently. */
static int is_busy(const struct vouch_cluster_node *node)
{
	if (node->online != VOUCH_YES)
		return node->unclean == VOUCH_YES;
	/* A node that may not run the resource has no history of it. */
	return node->operations.condition != VOUCH_ABSENT &&
	       (node->operations.in_flight != VOUCH_NO ||
		node->operations.last == VOUCH_OP_NONE);
}

/* Returns false if a running Pacemaker has not responded. `may_be_cancelled`
 * stays set only if a cleanup would do no harm now. The probe after a cleanup
 * would have a server started in the middle of its rejoin. */
static int degraded_observe(struct vouch_context *context,
			    const struct agent *agent,
			    struct vouch_degraded *degraded)
{
	const struct vouch_deadline deadline = vouch__deadline_in(QUERY_MS);
	struct vouch_cluster_node nodes[VOUCH_NODES_MAX] = { 0 };
	const uint32_t count =
		vouch__peer_states(context, deadline, nodes, NULL);
	enum vouch_answer managed = VOUCH_UNKNOWN;
	int is_idle = 1;

	for (uint32_t i = 0; i < count; i++) {
		if (strcmp(nodes[i].name, agent->config.node) == 0)
			*degraded = nodes[i].degraded;
		if (is_busy(&nodes[i]))
			is_idle = 0;
	}
	degraded->may_be_cancelled =
		degraded->may_be_cancelled && is_idle &&
		VOUCH_MANAGER(context, managed_observe, deadline, &managed,
			      VOUCH_IGNORED) == VOUCH_OK &&
		managed == VOUCH_YES &&
		!(agent_is_down(agent) && agent_is_rejoining(agent));
	return count > 0 || !vouch__pacemaker_runs();
}

static void monitor_restart(const struct agent *agent, int interval_ms)
{
	char interval[16];

	agent_log("Pacemaker has not restarted the monitor of this server, "
		  "because its last result was degraded. The agent cleans up "
		  "that result (P6-F3)");
	VOUCH_PRINT(interval, "%d", interval_ms);
	if (result_clean(agent, interval) != PCMK_OCF_OK)
		agent_log("could not clean up the degraded result. The agent "
			  "will try again");
}

/* Returns once the degraded result is gone. A monitor that runs reports within
 * its interval and its timeout. */
static void monitor_watch(struct vouch_context *context,
			  const struct agent *agent)
{
	const int timeout_ms = vouch__deadline_left_ms(agent->deadline);
	int64_t silent_ms = 0;
	int cancelled = 0, absent = 0;

	for (; !agent_job_is_withdrawn(); vouch__pause(SILENCE_MS)) {
		struct vouch_degraded degraded = { 0 };

		silent_ms += SILENCE_MS;
		if (!degraded_observe(context, agent, &degraded))
			continue;
		absent = degraded.interval_ms == 0 ? absent + 1 : 0;
		if (absent >= ABSENT_CHECKS)
			return;
		cancelled = degraded.may_be_cancelled ? cancelled + 1 : 0;
		if (cancelled >= CANCELLED_CHECKS &&
		    silent_ms - timeout_ms > degraded.interval_ms) {
			monitor_restart(agent, degraded.interval_ms);
			silent_ms = cancelled = 0;
		}
	}
}

enum ocf_exitcode agent_degraded_watch(struct agent *agent)
{
	struct vouch_context context = { .config = &agent->config,
					 .engine = agent->engine };
	struct vouch_error error = { 0 };

	/* A request that waited in the queue would depend on the worker, and no
	 * later monitor may come to restart that (P6-F3). */
	vouch__pause(SILENCE_MS);
	if (!agent_warn(agent_cluster_open(agent, &context, &error), &error))
		return agent_code(&error);
	monitor_watch(&context, agent);
	context.cluster_ops->close(context.cluster);
	return PCMK_OCF_OK;
}
