/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Runs the steps of a schedule, ends its faults, and waits for a primary. */
#include <sys/time.h>

#include "predictions.h"
#include "schedule.h"

enum {
	/* A script waits out the agent's periodic work, as an operator
	 * would. */
	SCRIPT_QUIET_MS = 70000,
	SETTLE_MS = 40000,
	CPU_LIMIT_S = 20,
};

const char *dropped_sync = "";
int64_t last_event_ms;

static const struct schedule *running;
static struct sim_target targets[STEPS_MAX];
static int faults_have_ended, last_node;

static void settle(void)
{
	if (running->recovers)
		(void)cluster_settle(QUIET_MS, SETTLE_MS);
	else
		(void)cluster_settle(SCRIPT_QUIET_MS, 4 * SCRIPT_QUIET_MS);
}

/* If no process reaches the breakpoint, the step is taken all the same. */
static void moment_await(const struct step *step)
{
	if (step->when == WHEN_AFTER) {
		if (step->after_ms > 0)
			(void)sim_run(step->after_ms);
		return;
	}
	sim_breakpoint_set(step->when == WHEN_AT ? &step->breakpoint : NULL);
	/* An idle cluster still has its monitor operations. */
	if (step->when != WHEN_AT ||
	    strcmp(step->breakpoint.call, "first.monitor") != 0)
		settle();
	else
		(void)sim_run(2 * QUIET_MS);
	sim_breakpoint_set(NULL);
	outcome->missed_breakpoints += step->when == WHEN_AT && !sim_stop.pid;
}

static int node_resolve(int node, int variant)
{
	const int primary = sim_primary() != SIM_NO_NODE
				    ? sim_primary()
				    : variant % sim_node_count;

	if (node == NODE_HERE && sim_stop.pid)
		return sim_stop.node;
	if (node == NODE_SAME)
		return last_node;
	if (node == NODE_STANDBY)
		return (primary + 1 + variant % (sim_node_count - 1)) %
		       sim_node_count;
	return node < SIM_NODES_MAX ? node : primary;
}

static void step_undo(int node, intptr_t index)
{
	const struct sim_event *event = running->steps[index].event;

	(void)node;
	if (faults_have_ended)
		return;
	sim_trace(targets[index].node, "* end of %s", event->name);
	last_event_ms = sim_now();
	event->undo(targets[index]);
	clients_commit();
}

static void step_count(const struct sim_event *event, const char *action)
{
	count_of("%s: %s", event->is_operation ? "operation" : "fault",
		 event->name);
	outcome->faults += !event->is_operation;
	if (!event->is_operation && action[0])
		count_of("faults during: %s", action);
}

static void step_take(int index)
{
	const struct step *step = &running->steps[index];
	const struct sim_event *event = step->event;
	struct sim_target *target = &targets[index];
	char action[32] = "";

	target->value = step->target.value;
	target->node = node_resolve(step->target.node, step->target.other);
	target->other = node_resolve(step->target.other, 0);
	last_node = target->node;
	if (target->other == target->node)
		target->other = (target->node + 1) % sim_node_count;
	if (sim_stop.pid) {
		VOUCH_PRINT(action, "%s", sim_stop.action);
		sim_trace(sim_stop.node, "%s is at %s", action, sim_stop.call);
	}
	sim_trace(target->node, "* %s", event ? event->name : step->command);
	last_event_ms = sim_now();
	disturbance_add(step, target->node);
	if (!(event ? event->apply(*target)
		    : sim_command_run(target->node, step->command))) {
		sim_trace(target->node, "  (no effect)");
		return;
	}
	if (event)
		step_count(event, action);
	if (step->lasts_ms)
		sim_timer(SIM_NO_NODE, step->lasts_ms, step_undo, index);
	clients_commit();
}

static void steps_run(void)
{
	sim_random_seed(running->seed);
	for (int i = 0; i < running->step_count; i++) {
		moment_await(&running->steps[i]);
		outcome->steps_taken++;
		step_take(i);
		if (running->faults_wanted &&
		    outcome->faults >= running->faults_wanted &&
		    outcome->steps_taken >= running->steps_wanted)
			break;
	}
	if (running->faults_wanted && outcome->faults == 0)
		sim_fail("simulator", "no fault took effect");
	/* Few faults can hit a cluster whose machines stay off. */
	if (running->faults_wanted && outcome->faults < FAULTS_MIN)
		sim_count("fewer than three faults took effect");
	settle();
	faults_have_ended = 1;
	if (tests_predictions) {
		predictions_test();
	} else if (follows_advice) {
		advice_follow();
	} else if (running->recovers) {
		cluster_recover();
		holds_await();
		if (is_thorough && clients_are_served(sim_now() - QUIET_MS))
			(void)event_find("expect-health")
				->apply((struct sim_target){ .value = 1 });
	}
	oracle_finish();
	primary_report();
}

struct request {
	const struct schedule *schedule;
	int trace_level;
	struct outcome outcome;
};

static int request_run(void *data)
{
	const struct itimerval limit = { .it_value.tv_sec = CPU_LIMIT_S };
	struct request *request = data;

	(void)setitimer(ITIMER_PROF, &limit, NULL);
	running = request->schedule;
	outcome = &request->outcome;
	sim_trace_level = request->trace_level;
	sim_sync_drop(dropped_sync);
	steps_run();
	sim_exit(0);
}

struct outcome schedule_run(const struct schedule *schedule, int trace_level)
{
	struct request request = { .schedule = schedule,
				   .trace_level = trace_level };
	const int status = sim_branch(request_run, &request);

	if (status != 0 && !request.outcome.kind[0]) {
		VOUCH_PRINT(request.outcome.kind, "crash");
		VOUCH_PRINT(request.outcome.text, "the wait status is %d",
			    status);
	}
	return request.outcome;
}
