/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * The entry points of the worker (jobs.h), for a resource agent's main().
 */
#ifndef VOUCH_RESOURCE_WORKER_WORKER_H
#define VOUCH_RESOURCE_WORKER_WORKER_H

#include "resource/worker/jobs.h"

struct agent_program {
	/* Fills a zeroed agent from the environment. It reports a failure. */
	int (*load)(struct agent *agent, const char *job);
	/* Runs in the worker's child, and calls agent_job_run(). */
	void (*job_main)(const char *job);
};

enum ocf_exitcode agent_worker_run(const struct agent_program *program);
void agent_job_run(const struct agent_program *program, const char *job);

/* Reports that this node has no records, if that is so. Otherwise a claim that
 * needs every member would wait for its confirmation (grant_watch.c). */
void agent_absence_report(struct agent *agent);

#endif
