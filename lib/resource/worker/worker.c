/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file is the worker's loop (jobs.h). The worker stays root, because only
 * root can read its queue. It sends no query, and uses the state directory only
 * as the database's user.
 */
#include "common/descriptor.h"
#include "common/host.h"
#include "common/privilege.h"
#include "common/program.h"
#include "resource/worker/watches.h"
#include "resource/worker/worker.h"
#include "storage/job_queue.h"
#include "storage/lock_file.h"

enum {
	TICK_MS = 250,
	POLICY_TICK_MS = 50, /* commits may wait for a queued policy */
	QUIET_MS = 5000, /* the tick beside the server's or the grants' watch */
	WITNESS_MS = 60000,
	RESUMES_MAX = 3,
	WATCH_COUNT = AGENT_JOB_CLOCK_WATCH + 1,
};

#define JOB_ROW(job, name, function, overlap, delay, expiry)                   \
	[AGENT_JOB_##job] = { function, AGENT_##overlap, (delay)*1000,         \
			      (expiry)*1000 },
static const struct job {
	enum ocf_exitcode (*run)(struct agent *);
	enum agent_overlap overlap;
	int delay_ms, expiry_ms;
} jobs[AGENT_JOB_COUNT] = { AGENT_JOBS(JOB_ROW) };

struct watch {
	struct agent *agent; /* NULL while nothing is watched */
	int request, lock;
};

struct worker {
	const struct agent_program *program;
	struct vouch_queue queue;
	pid_t children[AGENT_JOB_COUNT];
	int resumes[AGENT_JOB_COUNT];
	struct watch watches[WATCH_COUNT];
	int server; /* is readable once the primary has exited */
	struct agent_clocks clocks;
	struct vouch_deadline witness_check;
	char successor[VOUCH_PATH_SIZE];
	int is_replaced;
	int is_single; /* it has no queue, and keeps its environment */
};

void agent_job_run(const struct agent_program *program, const char *job)
{
	VOUCH_LOCAL(struct agent, agent);
	struct agent_caller caller = { .job = job };
	struct vouch_queue queue;
	int request;

	agent_caller_set(&caller);
	request = agent_queue_open(&queue, VOUCH_IGNORED) == VOUCH_OK
			  ? vouch__job_open(&queue, job)
			  : -1;
	caller.request = request;
	if (request >= 0 && vouch__job_environment_load(request)) {
		vouch__descriptor_sign(request);
		for (int i = WATCH_COUNT; i < AGENT_JOB_COUNT; i++)
			if (strcmp(agent_job_names[i], job) == 0 &&
			    program->load(agent, job))
				(void)jobs[i].run(agent);
		vouch__job_finish(request);
	}
	agent_caller_set(NULL);
}

/* The job may be the child of an earlier worker. */
static void job_stop(struct worker *worker, enum agent_job job)
{
	const pid_t process =
		worker->children[job] > 0
			? worker->children[job]
			: vouch__job_process(&worker->queue,
					     agent_job_names[job]);

	if (process > 0)
		vouch__program_kill(process);
	worker->children[job] = 0;
	vouch__queue_clear(&worker->queue, agent_job_names[job]);
}

/* --- the watches --- */

static int root_leave(const struct watch *watch)
{
	return vouch__privilege_lower(&watch->agent->config, VOUCH_IGNORED) ==
	       VOUCH_OK;
}

static void root_regain(void)
{
	AGENT_WARN(vouch__privilege_raise(&warning));
}

/* The next worker resumes a watch whose request stays in the queue. */
static void watch_close(struct worker *worker, enum agent_job job)
{
	struct watch *watch = &worker->watches[job];

	if (!watch->agent)
		return;
	vouch__descriptor_close(watch->lock);
	vouch__descriptor_close(watch->request);
	vouch__local_free(&watch->agent);
	watch->agent = NULL;
	if (job == AGENT_JOB_CRASH_WATCH) {
		vouch__descriptor_close(worker->server);
		worker->server = -1;
	}
}

static void watch_end(struct worker *worker, enum agent_job job)
{
	watch_close(worker, job);
	vouch__queue_clear(&worker->queue, agent_job_names[job]);
}

/* With `has_gap`, an earlier watch may have missed a suspension (P6-S1). The
 * request then stays in the queue after an error, as the sign of that gap. */
static void watch_begin(struct worker *worker, enum agent_job job, int has_gap)
{
	struct watch *watch = &worker->watches[job];
	struct agent *agent = vouch__local_new(sizeof(*agent));
	const char *name = agent_job_names[job];

	*watch = (struct watch){
		agent,
		worker->is_single ? -1 : vouch__job_open(&worker->queue, name),
		-1
	};
	if (job == AGENT_JOB_CLOCK_WATCH) {
		worker->clocks = (struct agent_clocks){ .has_jumped = has_gap };
		agent_clocks_read(&worker->clocks);
	}
	if ((worker->is_single ||
	     vouch__job_environment_load(watch->request)) &&
	    worker->program->load(agent, name) && root_leave(watch))
		watch->lock = vouch__lock_file_take(
			&agent->config, job == AGENT_JOB_CRASH_WATCH
						? VOUCH_FILE_WATCHER
						: VOUCH_FILE_CLOCK_LOCK);
	if (watch->lock >= 0 && job == AGENT_JOB_CRASH_WATCH) {
		worker->server = agent->engine->end_watch(&agent->config);
		/* The report must not wait for the cluster's libraries. */
		(void)vouch__cluster_find(agent->config.manager, VOUCH_IGNORED);
	}
	root_regain();
	if (watch->lock < 0 && has_gap)
		watch_close(worker, job);
	else if (watch->lock < 0)
		watch_end(worker, job);
}

static void watch_request(const struct watch *watch, enum agent_job job)
{
	if (watch->request < 0 || vouch__job_environment_load(watch->request))
		agent_job_request(job);
}

/* A stop removes the lock file first. A watch that cannot see the server goes
 * on, so that not every monitor requests another one. */
static void server_check(struct worker *worker, int has_exited)
{
	const struct watch *watch = &worker->watches[AGENT_JOB_CRASH_WATCH];
	const int is_wanted = vouch__descriptor_is_named(watch->lock);

	if (is_wanted && has_exited)
		watch_request(watch, AGENT_JOB_CRASH_REPORT);
	if (!is_wanted || has_exited)
		watch_end(worker, AGENT_JOB_CRASH_WATCH);
}

/* A confirmation from before the suspension must not remove the new record
 * (P6-S1). After an error the next tick tries again. */
static void clocks_check(struct worker *worker)
{
	const struct watch *watch = &worker->watches[AGENT_JOB_CLOCK_WATCH];
	const int is_queried = vouch__lock_file_is_queried(watch->lock);
	int is_wanted = vouch__descriptor_is_named(watch->lock);

	agent_clocks_read(&worker->clocks);
	if (is_wanted && worker->clocks.has_jumped) {
		job_stop(worker, AGENT_JOB_PEER_CONFIRM);
		if (root_leave(watch) &&
		    agent_suspension_record(watch->agent)) {
			/* A slow write must not count as the next jump. */
			agent_clocks_read(&worker->clocks);
			worker->clocks.has_jumped = 0;
			watch_request(watch, AGENT_JOB_PEER_CONFIRM);
		}
		root_regain();
	} else if (is_wanted &&
		   vouch__deadline_left_ms(worker->witness_check) == 0) {
		worker->witness_check = vouch__deadline_in(WITNESS_MS);
		is_wanted =
			!root_leave(watch) || agent_is_witness(watch->agent);
		root_regain();
	}
	/* A promotion waits for this response (agent_clocks_await()). */
	if (is_queried && !worker->clocks.has_jumped)
		(void)vouch__lock_file_query_set(watch->lock, 0);
	if (!is_wanted)
		watch_end(worker, AGENT_JOB_CLOCK_WATCH);
}

static void watches_await(struct worker *worker, int wakeup, int ms)
{
	const int has_exited = vouch__wakeup_await(wakeup, worker->server, ms);

	if (worker->watches[AGENT_JOB_CRASH_WATCH].agent)
		server_check(worker, has_exited);
	if (worker->watches[AGENT_JOB_CLOCK_WATCH].agent)
		clocks_check(worker);
}

static enum ocf_exitcode single_run(struct worker *worker, const char *name)
{
	VOUCH_LOCAL(struct agent, agent);
	enum agent_job job = 0;

	while (strcmp(agent_job_names[job], name) != 0)
		if (++job == AGENT_JOB_COUNT)
			return PCMK_OCF_UNIMPLEMENT_FEATURE;
	if ((int)job >= WATCH_COUNT) {
		vouch__pause(jobs[job].delay_ms);
		return worker->program->load(agent, name)
			       ? jobs[job].run(agent)
			       : PCMK_OCF_UNKNOWN_ERROR;
	}
	worker->is_single = 1;
	/* Only the queue shows how the previous watch has ended. */
	watch_begin(worker, job, job == AGENT_JOB_CLOCK_WATCH);
	while (worker->watches[job].agent)
		watches_await(worker, -1, TICK_MS);
	return PCMK_OCF_OK;
}

/* --- the queue --- */

/* After a package upgrade, the new program runs the new requests. A crash is
 * still reported from here, because the installed release may have no worker.
 */
static void job_begin(struct worker *worker, enum agent_job job)
{
	const char *name = agent_job_names[job];

	if (job != AGENT_JOB_CRASH_REPORT && !worker->is_replaced)
		worker->is_replaced =
			vouch__program_is_replaced(worker->successor);
	if (worker->is_replaced || !vouch__queue_take(&worker->queue, name))
		return;
	if (!jobs[job].run)
		watch_begin(worker, job, 0);
	else if (vouch__program_fork(worker->program->job_main, name,
				     &worker->children[job]) != 0)
		agent_log("could not start a process for a background job");
}

static void job_resume(struct worker *worker, enum agent_job job)
{
	const int is_hopeless = ++worker->resumes[job] > RESUMES_MAX;
	char text[VOUCH_TEXT_SIZE];

	VOUCH_PRINT(text,
		    "the background job \"%s\" was interrupted, and is %s",
		    agent_job_names[job],
		    is_hopeless ? "not resumed again" : "queued again");
	agent_log(text);
	if (is_hopeless) {
		worker->resumes[job] = 0;
		vouch__queue_clear(&worker->queue, agent_job_names[job]);
	} else if (job == AGENT_JOB_CLOCK_WATCH) {
		watch_begin(worker, job, 1);
	} else {
		vouch__queue_put_back(&worker->queue, agent_job_names[job]);
	}
}

/* A new child has not locked its request yet. A running job without a child was
 * begun by an earlier worker. */
static void job_advance(struct worker *worker, enum agent_job job,
			const struct vouch_job_files *files)
{
	const struct job *row = &jobs[job];
	const int runs =
		worker->children[job] > 0 || files->taken == VOUCH_JOB_RUNNING;

	if (!runs && files->taken == VOUCH_JOB_INTERRUPTED) {
		job_resume(worker, job);
		if (job == AGENT_JOB_CLOCK_WATCH)
			return;
	}
	if (!runs && files->taken == VOUCH_JOB_FINISHED) {
		worker->resumes[job] = 0;
		vouch__queue_clear(&worker->queue, agent_job_names[job]);
	}
	if (!files->is_requested)
		return;
	if ((row->expiry_ms != 0 && files->age_ms > row->expiry_ms) ||
	    (runs && (!row->run || row->overlap == AGENT_IS_DROPPED))) {
		vouch__queue_drop(&worker->queue, agent_job_names[job]);
		return;
	}
	if (runs && row->overlap == AGENT_WAITS)
		return;
	if (runs)
		job_stop(worker, job);
	if (files->age_ms >= row->delay_ms)
		job_begin(worker, job);
}

/* Returns the time until the next round, or 0 if nothing is left to do. */
static int queue_serve(struct worker *worker)
{
	struct vouch_job_files files[AGENT_JOB_COUNT];
	int is_busy = 0, stores_grants = 0;

	vouch__programs_reap();
	VOUCH_EACH (child, worker->children, AGENT_JOB_COUNT)
		if (*child > 0 && vouch__program_has_ended(*child))
			*child = 0;
	vouch__queue_observe(&worker->queue, agent_job_names, AGENT_JOB_COUNT,
			     files);
	for (enum agent_job job = 0; job < AGENT_JOB_COUNT; job++) {
		job_advance(worker, job, &files[job]);
		if (job == AGENT_JOB_GRANTS && !files[job].is_requested &&
		    files[job].taken == VOUCH_JOB_RUNNING)
			stores_grants = 1;
		else if (job != AGENT_JOB_CRASH_WATCH || worker->server < 0)
			is_busy |= files[job].is_requested ||
				   files[job].taken != VOUCH_JOB_NONE;
	}
	/* A promotion must not wait for the first tick of a new watch. */
	if (files[AGENT_JOB_CLOCK_WATCH].is_requested &&
	    worker->watches[AGENT_JOB_CLOCK_WATCH].agent)
		clocks_check(worker);
	if (files[AGENT_JOB_POLICY].is_requested)
		return POLICY_TICK_MS;
	if (is_busy)
		return TICK_MS;
	return worker->server >= 0 || stores_grants ? QUIET_MS : 0;
}

/* The loop also ends when `vouch leave` removes the queue. */
static void worker_loop(struct worker *worker, int lock, int wakeup)
{
	int pause_ms;

	while (vouch__descriptor_is_named(lock) &&
	       (pause_ms = queue_serve(worker)) > 0 && !worker->is_replaced)
		watches_await(worker, wakeup, pause_ms);
	/* The new program takes over at once, so that is no interruption. */
	if (worker->watches[AGENT_JOB_CLOCK_WATCH].agent &&
	    !worker->clocks.has_jumped)
		vouch__queue_put_back(&worker->queue,
				      agent_job_names[AGENT_JOB_CLOCK_WATCH]);
	watch_close(worker, AGENT_JOB_CRASH_WATCH);
	watch_close(worker, AGENT_JOB_CLOCK_WATCH);
}

static int is_any_requested(const struct vouch_queue *queue)
{
	struct vouch_job_files files[AGENT_JOB_COUNT];

	vouch__queue_observe(queue, agent_job_names, AGENT_JOB_COUNT, files);
	VOUCH_EACH (job, files, AGENT_JOB_COUNT)
		if (job->is_requested)
			return 1;
	return 0;
}

/* A request may arrive while the worker exits. So the queue is read once more
 * after the lock is released. */
enum ocf_exitcode agent_worker_run(const struct agent_program *program)
{
	struct worker worker = {
		.program = program,
		.server = -1,
		.witness_check = vouch__deadline_in(WITNESS_MS),
	};
	const char *single = agent_variable(AGENT_SINGLE_JOB);
	int wakeup;

	if (single && single[0])
		return single_run(&worker, single);
	/* The action that started the worker has reported the same error. */
	if (agent_queue_open(&worker.queue, VOUCH_IGNORED) != VOUCH_OK)
		return PCMK_OCF_UNKNOWN_ERROR;
	do {
		const int lock = vouch__descriptor_open(worker.queue.directory);

		wakeup = vouch__descriptor_lock(lock)
				 ? vouch__wakeup_listen(worker.queue.wakeup)
				 : -1;
		if (wakeup >= 0)
			worker_loop(&worker, lock, wakeup);
		vouch__descriptor_close(wakeup);
		vouch__descriptor_unlock(
			lock); /* a new child still shares it */
		vouch__descriptor_close(lock);
	} while (wakeup >= 0 && !worker.is_replaced &&
		 is_any_requested(&worker.queue));
	if (worker.is_replaced)
		agent_worker_start(worker.successor);
	return PCMK_OCF_OK;
}
