/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * This file runs the real resource agent, one action at a time on each node,
 * and records the results in the node's operation history.
 */
#include "exceptions.h"
#include "pacemaker/daemons.h"

#define META "OCF_RESKEY_CRM_meta_"

enum { QUEUE_MAX = 8, VARIABLES_MAX = 64 };
/* Pacemaker gives this number to a failure of a resource without history. */
enum { UNKNOWN_CALL = 999999999 };

const int action_timeouts_ms[ACTIONS] = {
	[START] = 60000,  [STOP] = 60000,   [PROMOTE] = 30000,
	[DEMOTE] = 90000, [NOTIFY] = 60000, [MONITOR] = 20000,
	[RELOAD] = 20000,
};

static struct executor {
	struct request queue[QUEUE_MAX], running;
	int queued, call, is_repetition, awaits_refresh;
	pid_t pid;
	/* The recurring monitor, with its last result. */
	struct operation monitor;
	int monitor_is_due;
} executors[SIM_NODES_MAX];

static int calls;

/* --- the agent's environment ---------------------------------------------- */

struct environment {
	const char *variables[VARIABLES_MAX];
	char text[4096];
	size_t count, used;
};

/* Adds the concatenation of the parts. */
static void variable_add(struct environment *it, const char *const *parts)
{
	it->variables[it->count++] = it->text + it->used;
	for (; *parts; parts++) {
		if (it->count == VARIABLES_MAX ||
		    it->used + strlen(*parts) >= sizeof(it->text))
			sim_fail("model",
				 "the agent's environment is too large");
		it->used = (size_t)(stpcpy(it->text + it->used, *parts) -
				    it->text);
	}
	it->used++;
}

#define ADD(...) variable_add(it, VOUCH_LIST(__VA_ARGS__))

static void request_describe(struct environment *it,
			     const struct request *request)
{
	char number[16];

	VOUCH_PRINT(number, "%d", action_timeouts_ms[request->action]);
	ADD(META "timeout=", number);
	VOUCH_PRINT(number, "%d", request->interval_ms);
	ADD(META "interval=", number);
	if (request->interval_ms)
		ADD(META "role=", request->interval_ms == PROMOTED_INTERVAL_MS
					  ? "Promoted"
					  : "Unpromoted");
	if (request->action == PROMOTE)
		ADD(META "on_fail=block");
	if (request->action == NOTIFY) {
		ADD(META "notify_type=", request->is_post ? "post" : "pre");
		ADD(META "notify_operation=", action_names[request->notified]);
	}
	if (request->action == MONITOR || request->action == RELOAD)
		return;
	for (enum action action = PROMOTE; action <= STOP; action++)
		ADD(META "notify_", action_names[action],
		    "_uname=", set_text(request->plan.on[action]));
	ADD(META "notify_active_uname=", set_text(request->plan.active));
}

static void resource_describe(struct environment *it, int node,
			      const struct pair *parameters)
{
	ADD("OCF_ROOT=/usr/lib/ocf");
	ADD("OCF_RESOURCE_INSTANCE=" SIM_RESOURCE);
	ADD(META "on_node=", sim_nodes[node].name);
	ADD(META "notify=true");
	ADD(META "promoted_max=1");
	for (const struct pair *pair = parameters; pair; pair = pair->next)
		if (pair->value &&
		    pair->value == pair_find(parameters, pair->name))
			ADD("OCF_RESKEY_", pair->name, "=", pair->value);
}

/* --- results -------------------------------------------------------------- */

static void result_record(int node, struct operation result)
{
	struct history *history = &daemons[node].history;
	const int is_expected = operation_is_expected(&result);

	result.changed_ms = sim_now();
	result.reason = copy_of(result.reason, strlen(result.reason) + 1);
	if (!is_expected)
		history->failure = result;
	if (result.interval_ms && is_expected)
		history->monitor = result;
	if (!result.interval_ms && (result.action != RELOAD || !is_expected))
		history->last = result;
	history->has_failed_start |= result.action == START && !is_expected;
	if (result.action != MONITOR || operation_has_failed(&result) ||
	    operation_is_degraded(&result))
		sim_trace(node, "%s returns %d%s%s",
			  action_names[result.action], result.rc,
			  result.reason[0] ? ": " : "", result.reason);
	cib_publish(node, !is_expected);
}

static void next_run(int node);

static void monitor_repeat(int node, intptr_t call)
{
	if (executors[node].monitor.call != call)
		return;
	executors[node].monitor_is_due = 1;
	next_run(node);
}

/* Only a result that differs from the previous one is recorded. */
static void monitor_end(int node, struct operation result)
{
	struct operation *monitor = &executors[node].monitor;

	if (monitor->call != result.call)
		return;
	if (monitor->is_pending || monitor->rc != result.rc)
		result_record(node, result);
	*monitor = result;
	sim_timer(node, result.interval_ms, monitor_repeat, result.call);
}

static int examines_server(enum action action)
{
	return action >= DEMOTE && action <= MONITOR;
}

static void action_end(int node, intptr_t call, int status, const char *reason)
{
	struct executor *it = &executors[node];
	const struct operation result = {
		.action = it->running.action,
		.interval_ms = it->running.interval_ms,
		.call = it->call,
		.rc = status == SIM_KILLED ? RC_ERROR : status,
		.reason =
			status == SIM_KILLED ? "the agent was killed" : reason,
	};

	if (it->call != call)
		return;
	it->pid = 0;
	if (status != SIM_KILLED && examines_server(result.action))
		manual_action_end(node);
	if (result.interval_ms)
		monitor_end(node, result);
	else if (result.action != NOTIFY)
		result_record(node, result);
	if (it->awaits_refresh)
		executor_refresh(node);
	if (!it->is_repetition)
		controllers_run_in(1 + sim_random(10));
	next_run(node);
}

/* --- running -------------------------------------------------------------- */

static void action_time_out(int node, intptr_t pid)
{
	if (executors[node].pid != pid)
		return;
	sim_trace(node, "%s times out",
		  action_names[executors[node].running.action]);
	sim_process_kill((pid_t)pid);
}

static void agent_run(int node)
{
	struct executor *it = &executors[node];
	const enum action action = it->running.action;
	const struct pair **started = &daemons[node].history.parameters;
	const struct pair *now = daemons[node].cib.configuration.parameters;
	struct environment environment = { 0 };

	if (!*started || action == START || action == RELOAD)
		*started = now;
	resource_describe(&environment, node,
			  action == STOP || action == MONITOR ? *started : now);
	request_describe(&environment, &it->running);
	if (examines_server(action))
		manual_action_begin(node, action == START);
	it->pid = sim_process_start(&(struct sim_program){
		.node = node,
		.name = action_names[action],
		.main = sim_agent_main,
		.argv = VOUCH_LIST("postgresql", action_names[action]),
		.environment = environment.variables,
		.ended = action_end,
		.data = it->call,
	});
	sim_timer(node, action_timeouts_ms[action], action_time_out, it->pid);
}

static void pending_record(int node)
{
	struct executor *it = &executors[node];
	const struct operation pending = { it->running.action,
					   it->running.interval_ms, it->call,
					   .is_pending = 1 };

	if (pending.action == NOTIFY) {
		sim_detail(node, "is notified: %s-%s",
			   it->running.is_post ? "post" : "pre",
			   action_names[it->running.notified]);
		return;
	}
	executor_monitor_cancel(node);
	if (pending.interval_ms)
		daemons[node].history.monitor = it->monitor = pending;
	else if (pending.action != RELOAD)
		daemons[node].history.last = pending;
	cib_publish(node, 0);
}

static void next_run(int node)
{
	struct executor *it = &executors[node];

	if (it->pid || (!it->queued && !it->monitor_is_due))
		return;
	it->is_repetition = !it->queued;
	if (it->is_repetition) {
		it->monitor_is_due = 0;
		it->call = it->monitor.call;
		it->running = (struct request){
			MONITOR, .interval_ms = it->monitor.interval_ms
		};
	} else {
		it->running = it->queue[0];
		memmove(it->queue, it->queue + 1,
			(size_t)--it->queued * sizeof(*it->queue));
		it->call = ++calls;
		pending_record(node);
	}
	agent_run(node);
}

int executor_request(int node, struct request request)
{
	struct executor *it = &executors[node];

	if (it->queued == QUEUE_MAX)
		return 0;
	it->queue[it->queued++] = request;
	next_run(node);
	return 1;
}

int executor_is_busy(int node)
{
	const struct executor *it = &executors[node];

	return it->queued || (it->pid && !it->is_repetition);
}

void executor_monitor_cancel(int node)
{
	struct executor *it = &executors[node];

	if (!it->monitor.action)
		return;
	daemons[node].history.monitor = it->monitor = (struct operation){ 0 };
	it->monitor_is_due = 0;
	/* Pacemaker's transition waits for the cancellation. Here the next
	 * transition may have begun before a lagging node's result arrives. */
	cib_publish(node, !cib_is_current(node));
}

void executor_reset(int node)
{
	const pid_t pid = executors[node].pid;

	executors[node] = (struct executor){ 0 };
	if (pid)
		sim_process_kill(pid);
}

/* --- crm_resource --------------------------------------------------------- */

/* The history is deleted only after the action that is running. */
void executor_refresh(int node)
{
	struct executor *it = &executors[node];

	it->awaits_refresh = it->pid && it->running.action != NOTIFY &&
			     !it->running.interval_ms;
	if (it->awaits_refresh)
		return;
	sim_trace(node, "the operation history is cleaned up");
	executor_monitor_cancel(node);
	daemons[node].history = (struct history){ 0 };
	cib_publish(node, 1);
}

void executor_cleanup(int node, enum action action, int interval_ms)
{
	const struct history *history = &daemons[node].history;
	const struct operation *failure = &history->failure;

	if ((operation_has_failed(failure) || operation_is_degraded(failure) ||
	     history->has_failed_start) &&
	    (!action || failure->action == action) &&
	    (!interval_ms || failure->interval_ms == interval_ms))
		executor_refresh(node);
}

void executor_fail(int node)
{
	const struct operation *last = &daemons[node].history.last;
	const int is_known =
		last->action && !(last->action == MONITOR && last->is_pending);

	result_record(node, (struct operation){
				    .action = REPORTED_FAILURE,
				    .call = is_known ? ++calls : UNKNOWN_CALL,
				    .rc = RC_ERROR,
				    .reason = "Simulated failure" });
}
