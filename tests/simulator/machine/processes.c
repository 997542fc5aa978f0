/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Processes and their threads: how they start, wait, interleave and end. */
#include <pthread.h>
#include <signal.h>
#include <sys/wait.h>

#include "invariants/invariants.h"
#include "machine/internal.h"

enum { FIRST_PID = 1000, PIDS_MAX = 65536 };

struct thread {
	struct process *process; /* NULL: this slot is free */
	struct coroutine *coroutine;
	void *(*run)(void *data);
	void *data;
	const void *channels[2];
	intptr_t ticket; /* only the timer with this number resumes it */
	int has_ended;
};

struct process *self;
struct sim_stop sim_stop;

static struct thread threads[THREADS_MAX], *current;
static size_t thread_count;
static pid_t last_pid = FIRST_PID;
static int16_t statuses[PIDS_MAX];
static int is_exiting;
static struct sim_breakpoint breakpoint;

pid_t sim_self(void)
{
	return self ? self->pid : 0;
}

int sim_here(void)
{
	return self ? self->program.node : SIM_NO_NODE;
}

struct process *process_find(pid_t pid)
{
	VOUCH_EACH (thread, threads, thread_count)
		if (thread->process && thread->process->pid == pid)
			return thread->process;
	return NULL;
}

int sim_process_exists(pid_t pid)
{
	return process_find(pid) != NULL;
}

pid_t sim_process_pick(int node, int number)
{
	pid_t pids[THREADS_MAX];
	int count = 0;

	VOUCH_EACH (thread, threads, thread_count)
		if (thread->process && thread->process->program.node == node)
			pids[count++] = thread->process->pid;
	return count > 0 ? pids[number % count] : 0;
}

/* --- the end of a process ------------------------------------------------- */

int process_status(pid_t pid)
{
	return statuses[pid] == SIM_KILLED ? SIGKILL
					   : W_EXITCODE(statuses[pid], 0);
}

static void thread_release(struct thread *thread)
{
	if (thread->coroutine)
		coroutine_destroy(thread->coroutine);
	*thread = (struct thread){ 0 };
}

static void end_report(int node, intptr_t data)
{
	struct process *process = (struct process *)data;

	if (process->program.ended)
		process->program.ended(node, process->program.data,
				       statuses[process->pid], process->reason);
	milestone_result(process);
	free(process->argv);
	free(process->variables);
	free(process);
}

static void process_end(struct process *process, int status)
{
	statuses[process->pid] = (int16_t)status;
	VOUCH_EACH (thread, threads, thread_count)
		if (thread->process == process)
			thread_release(thread);
	VOUCH_EACH (thread, threads, thread_count) {
		struct process *child = thread->process;

		if (child && child->parent == process->pid &&
		    (child->dies_with_parent ||
		     (status == SIM_KILLED && !child->has_session)))
			process_end(child, SIM_KILLED);
	}
	descriptors_close(process);
	sim_on_process_end(process->program.node, process->pid);
	sim_wake(process);
	sim_timer(process->program.node, 0, end_report, (intptr_t)process);
}

SIM_REPLACE(_Noreturn void, _exit)(int status)
{
	if (!self)
		__real__exit(status);
	if (status != SIM_KILLED) {
		durability_check("its end");
		invariants_exit(status);
	}
	statuses[self->pid] = (int16_t)status;
	is_exiting = 1;
	coroutine_yield();
	abort();
}

void sim_process_kill(pid_t pid)
{
	struct process *process = process_find(pid);

	if (!process)
		return;
	sim_detail(process->program.node, "%s[%d] is killed", process->action,
		   pid);
	if (process == self)
		_exit(SIM_KILLED);
	process_end(process, SIM_KILLED);
}

void processes_lose_power(int node)
{
	VOUCH_EACH (thread, threads, thread_count)
		if (thread->process && thread->process->program.node == node)
			process_end(thread->process, SIM_KILLED);
}

/* --- scheduling ----------------------------------------------------------- */

static void thread_main(void)
{
	current->data = current->run(current->data);
	durability_check("the end of a thread");
	current->has_ended = 1;
	sim_wake(current);
}

static void thread_resume(int node, intptr_t ticket)
{
	struct thread *thread = &threads[ticket % THREADS_MAX];
	struct process *process = thread->process;
	char **const outside = environ;

	if (thread->ticket != ticket)
		return;
	if (process->stalled_until > sim_now()) {
		sim_timer(node, process->stalled_until - sim_now(),
			  thread_resume, ticket);
		return;
	}
	if (!thread->coroutine)
		thread->coroutine = coroutine_create(thread_main);
	thread->channels[0] = thread->channels[1] = NULL;
	current = thread;
	self = process;
	environ = process->variables;
	coroutine_resume(thread->coroutine);
	environ = outside;
	self = NULL;
	if (is_exiting)
		process_end(process, statuses[process->pid]);
	is_exiting = 0;
}

static void thread_schedule(struct thread *thread, int64_t ms)
{
	static intptr_t tickets;

	thread->ticket = ++tickets * THREADS_MAX + (thread - threads);
	sim_timer(thread->process->program.node, ms, thread_resume,
		  thread->ticket);
}

static void thread_yield(int64_t ms)
{
	if (!self)
		sim_fail("simulator", "only a process can wait");
	thread_schedule(current, ms);
	coroutine_yield();
}

/* The node's clock may have stood still during a pause. */
void sim_sleep(int64_t ms)
{
	const int64_t end = node_steady_ms(sim_here()) + ms;

	do
		thread_yield(ms);
	while ((ms = end - node_steady_ms(sim_here())) > 0);
}

int process_await(const void *one, const void *other,
		  struct vouch_deadline deadline)
{
	const int left = vouch__deadline_left_ms(deadline);

	if (left == 0)
		return 0;
	current->channels[0] = one;
	current->channels[1] = other;
	thread_yield(left);
	return 1;
}

int sim_await(const void *channel, struct vouch_deadline deadline)
{
	return process_await(channel, NULL, deadline);
}

void sim_wake(const void *channel)
{
	VOUCH_EACH (thread, threads, thread_count) {
		if (thread->channels[0] != channel &&
		    thread->channels[1] != channel)
			continue;
		thread->channels[0] = thread->channels[1] = NULL;
		thread_schedule(thread, 0);
	}
}

/* --- the boundary --------------------------------------------------------- */

void sim_breakpoint_set(const struct sim_breakpoint *wanted)
{
	breakpoint = wanted ? *wanted : (struct sim_breakpoint){ 0 };
	milestone_await(&breakpoint);
}

static int breakpoint_matches(const char *call)
{
	return breakpoint.count > 0 &&
	       (strcmp(breakpoint.action, self->action) == 0 ||
		strcmp(breakpoint.action, "any") == 0) &&
	       (strstr(call, breakpoint.call) ||
		strcmp(breakpoint.call, "any") == 0);
}

static void breakpoint_pass(const char *call)
{
	if (sim_trace_level >= 3)
		sim_print(sim_here(), "%s[%d] %s", self->action, self->pid,
			  call);
	if (!breakpoint_matches(call) || --breakpoint.count > 0)
		return;
	sim_stop =
		(struct sim_stop){ sim_here(), self->pid, self->action, call };
	thread_yield(0);
}

void boundary_cached(const char *call)
{
	breakpoint_pass(call);
	if (sim_chance(5))
		thread_yield(sim_random(3));
}

void sim_boundary(const char *call)
{
	if (!self)
		return;
	breakpoint_pass(call);
	thread_yield(sim_random(sim_chance(2) ? 100 : 4));
	effect_pass(call);
}

void sim_process_stall(pid_t pid, int64_t ms)
{
	process_find(pid)->stalled_until = sim_now() + ms;
}

/* --- starting ------------------------------------------------------------- */

static struct thread *thread_start(struct process *process,
				   void *(*run)(void *), void *data)
{
	struct thread *thread = threads;

	while (thread->process)
		thread++;
	if (thread == threads + thread_count && ++thread_count == THREADS_MAX)
		sim_fail("simulator", "too many threads");
	*thread =
		(struct thread){ .process = process, .run = run, .data = data };
	thread_schedule(thread, 0);
	return thread;
}

SIM_REPLACE(int, pthread_create)
(pthread_t *id, const pthread_attr_t *attributes, void *(*run)(void *),
 void *data)
{
	(void)attributes;
	*id = (pthread_t)(thread_start(self, run, data) - threads);
	return 0;
}

SIM_REPLACE(int, pthread_join)(pthread_t id, void **result)
{
	while (!threads[id].has_ended)
		(void)sim_await(&threads[id], vouch__deadline_in(10000));
	if (result)
		*result = threads[id].data;
	thread_release(&threads[id]);
	return 0;
}

/* Returns one allocation, with room for VARIABLES_MAX texts. */
static char **list_copy(const char *const *list)
{
	size_t count = 0, size = VARIABLES_MAX * sizeof(char *);
	char **copy, *text;

	while (list && list[count])
		size += strlen(list[count++]) + 1;
	if (count >= VARIABLES_MAX)
		sim_fail("simulator", "too many variables");
	copy = malloc(size);
	text = (char *)(copy + VARIABLES_MAX);
	for (size_t i = 0; i < count; i++) {
		copy[i] = text;
		text = stpcpy(text, list[i]) + 1;
	}
	copy[count] = NULL;
	return copy;
}

static void *process_main(void *data)
{
	int count = 0;

	(void)data;
	while (self->argv[count])
		count++;
	if (self->forked)
		self->forked(self->argv[1]);
	_exit(self->forked ? 0 : self->program.main(count, self->argv));
}

pid_t sim_process_start(const struct sim_program *program)
{
	struct process *process = calloc(1, sizeof(*process));

	if (++last_pid == PIDS_MAX)
		sim_fail("busy loop", "too many processes were started");
	process->pid = last_pid;
	process->began_ms = sim_now();
	process->program = *program;
	process->argv = list_copy(program->argv);
	process->variables = list_copy(program->environment);
	process->action = process->argv[0] && process->argv[1]
				  ? process->argv[1]
				  : program->name;
	(void)thread_start(process, process_main, NULL);
	return process->pid;
}
