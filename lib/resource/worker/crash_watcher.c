/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file reports the crash of a primary to Pacemaker at once (P6-F3). It
 * decides nothing, and without it the next monitor reports the same.
 *
 * The report is made under the lock of a state file, and only while that file
 * has its name. A stop removes the file first, and waits for the lock last. So
 * no report of one server's crash hits the next server.
 */
#include "common/descriptor.h"
#include "common/host.h"
#include "resource/machine/run.h"
#include "resource/monitor_result.h"
#include "resource/worker/jobs.h"
#include "resource/worker/watches.h"
#include "storage/lock_file.h"

enum {
	REPORT_MS = 3000,
	LOCK_MS = 2,
	RECOVERY_MS = 60000,
	RECOVERY_PAUSE_MS = 3000, /* a promotion needs the CPU meanwhile */
	RECOVERY_POLL_MS = 500,
};

/* Pacemaker answers a report with a restart, so another on-fail setting rules
 * out the watcher. Behind a guard the wrapped agent stops the server. */
void agent_crash_watch_keep(struct agent_run *run)
{
	const char *on_fail = agent_variable("OCF_RESKEY_CRM_meta_on_fail");

	if (!agent_is_notified(run->agent) ||
	    (on_fail && strcasecmp(on_fail, "restart") != 0))
		vouch__descriptor_close(
			vouch__lock_file_open(run->config, VOUCH_FILE_WATCHER,
					      VOUCH_LOCK_FILE_REMOVE));
	else if (!vouch__lock_file_is_held(run->config, VOUCH_FILE_WATCHER) &&
		 vouch__lock_file_create(run->config, VOUCH_FILE_WATCHER))
		agent_job_request(AGENT_JOB_CRASH_WATCH);
}

enum vouch_error_code agent_server_stop(const struct agent *agent,
					struct vouch_deadline deadline,
					struct vouch_clean_end *end,
					struct vouch_error *error)
{
	const int fd = vouch__lock_file_open(&agent->config, VOUCH_FILE_WATCHER,
					     VOUCH_LOCK_FILE_REMOVE);
	const enum vouch_error_code code = agent->engine->stop(
		&agent->config, agent_stop_deadline(agent, deadline), end,
		error);

	deadline = vouch__deadline_within(deadline, REPORT_MS);
	while (code == VOUCH_OK && fd >= 0 && !vouch__descriptor_lock(fd) &&
	       vouch__wait(deadline, LOCK_MS))
		;
	vouch__descriptor_close(fd);
	return code;
}

/* Returns this node's newest operations, or zeros if the cluster does not
 * respond. */
static struct vouch_operations operations_read(struct vouch_context *context,
					       struct vouch_deadline deadline)
{
	return vouch__peer_state(context, context->config->node, deadline, NULL)
		.operations;
}

/* Returns true if Pacemaker manages this instance, and believes that it is the
 * primary. */
static int is_news(struct vouch_context *context,
		   struct vouch_deadline deadline)
{
	const struct vouch_operations operations =
		operations_read(context, deadline);
	enum vouch_answer managed = VOUCH_UNKNOWN;

	return vouch__operations_show_primary(&operations) &&
	       VOUCH_MANAGER(context, managed_observe, deadline, &managed,
			     VOUCH_IGNORED) == VOUCH_OK &&
	       managed == VOUCH_YES;
}

/* Pacemaker may have promoted another server here since the worker saw the
 * exit. */
static int has_exited(const struct agent *agent)
{
	const int server = agent->engine->end_watch(&agent->config);
	const int is_gone = server < 0 || vouch__wakeup_await(-1, server, 0);

	vouch__descriptor_close(server);
	return is_gone;
}

static void crash_report(struct vouch_context *context, struct agent *agent,
			 int fd)
{
	const struct vouch_deadline deadline = vouch__deadline_in(REPORT_MS);

	if (agent->engine->has_crashed(&agent->config) != VOUCH_YES ||
	    !is_news(context, deadline) || !vouch__descriptor_is_named(fd))
		return;
	agent_log("PostgreSQL has crashed on the primary. The agent reports "
		  "the crash immediately, and Pacemaker shows it as a "
		  "simulated failure (P6-F3)");
	AGENT_WARN(VOUCH_MANAGER(context, restart, deadline, agent->config.node,
				 &warning));
}

enum ocf_exitcode agent_crash_report(struct agent *agent)
{
	struct vouch_context context = { .config = &agent->config,
					 .engine = agent->engine };
	struct vouch_error error = { 0 };
	int fd;

	if (!agent_warn(agent_cluster_open(agent, &context, &error), &error))
		return agent_code(&error);
	fd = vouch__lock_file_take(&agent->config, VOUCH_FILE_WATCHER);
	if (fd >= 0 && has_exited(agent))
		crash_report(&context, agent, fd);
	vouch__descriptor_close(fd);
	context.cluster_ops->close(context.cluster);
	return PCMK_OCF_OK;
}

static int is_stopped(const struct agent *agent)
{
	return agent->engine->runs(&agent->config) == VOUCH_NO &&
	       !vouch__lock_file_exists(&agent->config, VOUCH_FILE_WATCHER);
}

/* A failure that this job or a command reports during a cleanup gets a higher
 * number than all later operations, and Pacemaker would recover from it
 * forever. So after each stop, this job withdraws a report that is newer than
 * the stop.
 */
enum ocf_exitcode agent_report_withdraw(struct agent *agent)
{
	struct vouch_context context = { .config = &agent->config };
	enum vouch_operation last;

	vouch__pause(RECOVERY_PAUSE_MS);
	agent->deadline = vouch__deadline_in(RECOVERY_MS);
	if (agent_cluster_open(agent, &context, VOUCH_IGNORED) != VOUCH_OK)
		return PCMK_OCF_OK;
	do {
		const int was_stopped = is_stopped(agent);

		last = operations_read(&context, agent->deadline).last;
		if (last == VOUCH_OP_OTHER && was_stopped &&
		    is_stopped(agent) &&
		    AGENT_WARN(context.cluster_ops->restart_forget(
			    context.cluster, agent->deadline,
			    agent->config.node, &warning)))
			break;
	} while ((last == VOUCH_OP_NONE || last == VOUCH_OP_OTHER) &&
		 vouch__pacemaker_runs() &&
		 vouch__wait(agent->deadline, RECOVERY_POLL_MS));
	context.cluster_ops->close(context.cluster);
	return PCMK_OCF_OK;
}
