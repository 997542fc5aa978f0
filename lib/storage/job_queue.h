/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * The requests for a database's worker are files in /run/vouch/NAME. Only root
 * can use that directory, because a request has the environment of the action
 * that made it. The queue outlasts the worker, but not a reboot.
 *
 * The file JOB is the newest request that waits. The worker renames it to
 * JOB.taken. The job holds that file locked while it runs, and empties it when
 * it has finished.
 */
#ifndef VOUCH_STORAGE_JOB_QUEUE_H
#define VOUCH_STORAGE_JOB_QUEUE_H

#include "common/config.h"

#define VOUCH_RUNDIR "/run/vouch"
#define VOUCH_GUARD_QUEUE ":guard" /* after the name */
#define VOUCH_JOB_ARGUMENT "VOUCH_JOB_ARGUMENT"

struct vouch_queue {
	char directory[2 * VOUCH_NAME_SIZE];
	char wakeup[2 * VOUCH_NAME_SIZE];
};

enum vouch_job_state {
	VOUCH_JOB_NONE,
	VOUCH_JOB_RUNNING,
	VOUCH_JOB_FINISHED,
	VOUCH_JOB_INTERRUPTED,
};

struct vouch_job_files {
	int is_requested;
	int64_t age_ms; /* of the request that waits */
	enum vouch_job_state taken;
};

/* Creates the directory if it is missing. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__queue_open(const char *resource, struct vouch_queue *queue,
		  struct vouch_error *error);
/* Stores a request with the present environment. `argument` may be NULL. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__queue_put(const struct vouch_queue *queue, const char *job,
		 const char *argument, struct vouch_error *error);
/* Fills files[i] for each of the jobs. */
void vouch__queue_observe(const struct vouch_queue *queue,
			  const char *const jobs[], size_t count,
			  struct vouch_job_files files[]);

/* These take a waiting request, and put a taken one back unless another one
 * waits. */
int vouch__queue_take(const struct vouch_queue *queue, const char *job);
void vouch__queue_put_back(const struct vouch_queue *queue, const char *job);
/* These remove the waiting request, and the taken one. */
void vouch__queue_drop(const struct vouch_queue *queue, const char *job);
void vouch__queue_clear(const struct vouch_queue *queue, const char *job);

/* Returns the taken request, locked, or -1. */
int vouch__job_open(const struct vouch_queue *queue, const char *job);
/* Returns the process that has signed the taken request, or 0. */
pid_t vouch__job_process(const struct vouch_queue *queue, const char *job);
/* Replaces this process's environment with that of the request. */
int vouch__job_environment_load(int fd);
/* Marks the job as finished, and closes its file. This needs no root. */
void vouch__job_finish(int fd);

#endif
