/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file hands a job to the worker, and starts the worker if none runs.
 */
#include "common/host.h"
#include "common/privilege.h"
#include "common/program.h"
#include "resource/worker/jobs.h"
#include "storage/job_queue.h"

#define JOB_NAME(job, name, ...) name,
const char *const agent_job_names[AGENT_JOB_COUNT] = { "server", "clocks",
						       AGENT_JOBS(JOB_NAME) };

static void worker_start(const char *path, const char *const *changes)
{
	const struct vouch_program program = {
		.path = path,
		.argv = VOUCH_LIST(program_invocation_short_name, "worker"),
		.changes = changes,
		.as_root = 1,
		.has_session = 1,
		.remains = VOUCH_STAYS,
		/* A long job would keep the zombie. */
		.is_orphan = 1,
	};
	pid_t child;

	if (vouch__program_start(&program, &child) != 0)
		agent_log("could not start the background worker");
}

void agent_worker_start(const char *path)
{
	worker_start(path, VOUCH_LIST(AGENT_SINGLE_JOB "="));
}

/* A resource may move between the guard and the agent, and neither can load the
 * other's parameters. */
enum vouch_error_code agent_queue_open(struct vouch_queue *queue,
				       struct vouch_error *error)
{
	char name[VOUCH_NAME_SIZE + sizeof(VOUCH_GUARD_QUEUE)];

	if (!agent_resource_name(name, VOUCH_NAME_SIZE))
		return vouch__error_set(error, VOUCH_E_CONFIG,
					"OCF_RESOURCE_INSTANCE is not set");
	if (strcmp(program_invocation_short_name, "guard") == 0)
		vouch__append(name, sizeof(name), "", VOUCH_GUARD_QUEUE);
	return vouch__queue_open(name, queue, error);
}

struct request {
	const char *job, *argument;
};

static enum vouch_error_code request_store(void *data,
					   struct vouch_error *error)
{
	const struct request *request = data;
	struct vouch_queue queue;

	VOUCH_TRY(agent_queue_open(&queue, error));
	VOUCH_TRY(vouch__queue_put(&queue, request->job, request->argument,
				   error));
	if (!vouch__wakeup_send(queue.wakeup))
		agent_worker_start("/proc/self/exe");
	return VOUCH_OK;
}

static void single_start(const struct request *request)
{
	char job[VOUCH_NAME_SIZE], argument[4 * VOUCH_PATH_SIZE];

	if (VOUCH_FITS(job, AGENT_SINGLE_JOB "=%s", request->job) &&
	    VOUCH_FITS(argument, VOUCH_JOB_ARGUMENT "=%s",
		       request->argument ? request->argument : ""))
		worker_start("/proc/self/exe", VOUCH_LIST(job, argument));
}

/* Actions repeat the requests that are left out here. Those jobs log the steps
 * that they take. */
static void request_log(enum agent_job job)
{
	char text[VOUCH_TEXT_SIZE];

	if (job == AGENT_JOB_RENEW || job == AGENT_JOB_SITE ||
	    job == AGENT_JOB_DEGRADED || job == AGENT_JOB_POLICY ||
	    job == AGENT_JOB_COMMITS || job == AGENT_JOB_GIVE_WAY ||
	    job == AGENT_JOB_PEER_CONFIRM || job == AGENT_JOB_ARCHIVE ||
	    job == AGENT_JOB_GRANTS || job == AGENT_JOB_READINESS ||
	    job == AGENT_JOB_WITHDRAW || job == AGENT_JOB_PASSWORD)
		return;
	VOUCH_PRINT(text, "the agent requests the background job \"%s\"",
		    agent_job_names[job]);
	agent_log(text);
}

void agent_job_request_with(enum agent_job job, const char *argument)
{
	struct request request = { agent_job_names[job], argument };
	struct vouch_error error = { 0 };

	if (agent_is_embedded())
		return;
	request_log(job);
	if (vouch__privilege_as_root(request_store, &request, &error) ==
	    VOUCH_OK)
		return;
	(void)vouch__error_prefix(&error,
				  "could not queue the background job \"%s\"",
				  request.job);
	agent_log(error.text);
	/* Each degraded monitor would add another process. */
	if (job != AGENT_JOB_DEGRADED)
		single_start(&request);
}

void agent_job_request(enum agent_job job)
{
	agent_job_request_with(job, NULL);
}
