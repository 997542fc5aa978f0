/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * Each database has one worker on each node. It runs the jobs for which
 * Pacemaker must not wait, and exits when it has none.
 *
 * An action starts a job with agent_job_request(), which also starts the
 * worker. The job gets that action's environment. The worker forks a child for
 * each job, so no job waits for another kind, and it stops a job by killing
 * that child. It resumes a killed job from the beginning, so every job must be
 * safe to repeat. The two watches never block, and run in the worker itself.
 */
#ifndef VOUCH_RESOURCE_WORKER_JOBS_H
#define VOUCH_RESOURCE_WORKER_JOBS_H

#include "resource/agent.h"
#include "storage/job_queue.h"

/* If the queue is unusable, as on a full /run, each request starts a worker of
 * its own. This variable names its job. */
#define AGENT_SINGLE_JOB "VOUCH_SINGLE_JOB"

/* What a request does while the same job runs. */
enum agent_overlap { AGENT_WAITS, AGENT_REPLACES, AGENT_IS_DROPPED };

/* The score of a crashed primary is kept for so long (crash.h). */
enum { AGENT_KEPT_SCORE_S = 5 };

/* A row is X(job, name, function, overlap, delay, expiry). A job begins `delay`
 * seconds after its newest request. It is neither begun nor resumed later than
 * `expiry` seconds after the request, unless that is 0. */
// clang-format off
#define AGENT_JOBS(X) \
	X(CRASH_REPORT, "crash", agent_crash_report, REPLACES, 0, 10) \
	X(WITHDRAW, "withdraw", agent_report_withdraw, IS_DROPPED, 0, 10) \
	X(PREPARE, "prepare", agent_promotion_prepare, REPLACES, 0, 10) \
	X(GRANTS, "grants", agent_grants_watch, REPLACES, 0, 0) \
	X(POLICY, "policy", agent_policy_run, WAITS, 0, 5) \
	X(COMMITS, "commits", agent_commits_watch, REPLACES, 0, 10) \
	X(GIVE_WAY, "give-way", agent_give_way, IS_DROPPED, 0, 5) \
	X(PASS_ON, "pass-on", agent_pass_on, REPLACES, 0, 0) \
	X(RECHECK, "recheck", agent_await_permit, REPLACES, 0, 0) \
	X(PUBLISH, "publish", agent_outcome_publish, REPLACES, 0, 0) \
	X(STEP_PUBLISH, "publish-step", agent_step_publish, REPLACES, 0, 0) \
	X(RENEW, "renew", agent_renew, WAITS, 0, 60) \
	X(READINESS, "readiness", agent_readiness_publish, WAITS, 1, 60) \
	X(AFTER_STOP, "stopped", agent_after_stop, WAITS, 0, 0) \
	X(AFTER_PROMOTE, "promoted", agent_after_promote, REPLACES, 0, 0) \
	X(SCORE_EXPIRE, "score", agent_kept_score_expire, WAITS, AGENT_KEPT_SCORE_S, 0) \
	X(CLEANUP, "cleanup", agent_degraded_clean, WAITS, 2, 0) \
	X(DEGRADED, "degraded", agent_degraded_watch, REPLACES, 0, 0) \
	X(PEER_CONFIRM, "resumed", agent_peer_confirm, IS_DROPPED, 0, 10) \
	X(ARCHIVE, "archive", agent_backlog_process, WAITS, 0, 60) \
	X(PASSWORD, "password", agent_password_serve, WAITS, 0, 0) \
	X(SITE, "site", agent_site_tend, IS_DROPPED, 0, 10) \
	X(RECLONE, "re-clone", agent_reclone, IS_DROPPED, 0, 10)
// clang-format on

enum agent_job {
	AGENT_JOB_CRASH_WATCH,
	AGENT_JOB_CLOCK_WATCH,
#define AGENT_JOB_NAME(job, ...) AGENT_JOB_##job,
	AGENT_JOBS(AGENT_JOB_NAME)
#undef AGENT_JOB_NAME
		AGENT_JOB_COUNT
};

#define AGENT_JOB_FUNCTION(job, name, function, ...)                           \
	enum ocf_exitcode function(struct agent *agent);
AGENT_JOBS(AGENT_JOB_FUNCTION)
#undef AGENT_JOB_FUNCTION

extern const char *const agent_job_names[AGENT_JOB_COUNT];

/* Both log a failure, and do nothing in a program that is no resource agent.
 * The job finds the argument in VOUCH_JOB_ARGUMENT. */
void agent_job_request(enum agent_job job);
void agent_job_request_with(enum agent_job job, const char *argument);
/* Opens the queue of this program and database. */
VOUCH_MUST_CHECK enum vouch_error_code
agent_queue_open(struct vouch_queue *queue, struct vouch_error *error);
/* Starts the program at `path` as the worker. It exits if another one runs. */
void agent_worker_start(const char *path);

#endif
