/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * This file checks the agent's state machine (lib/resource/machine). After each
 * step, the simulated server must have reached the state that the row names.
 *
 * After the event "fact-orders", all facts are also observed in a random order
 * and in its reverse, while the world stands still.
 */
#include "judge/judge.h"
#include "machine/internal.h"
#include "postgresql/server.h"
#include "resource/machine/run.h"

enum { ACTIONS_MAX = 256, ROWS_MAX = 256 };

/* A fault may undo a step at once. So a state counts if the server had it at
 * any moment since the action last started, stopped or promoted the server. */
static struct action {
	pid_t pid;
	const struct pg_server *server;
	unsigned reached, changes;
	unsigned run; /* of the server, at the first step */
} actions[ACTIONS_MAX];

static pid_t observer; /* that compares the orders */
static int compares_orders, was_disturbed;

static unsigned states_of(const struct pg_server *server)
{
	if (server->run.phase == PG_PRIMARY)
		return AGENT_WRITABLE;
	if (server->run.id)
		return server->run.refuses_reads
			       ? AGENT_DIVERGED
			       : AGENT_STANDBYS | AGENT_REPLAYING;
	return sim_file_read(sim_here(),
			     VOUCH_STATEDIR "/" SIM_RESOURCE "/down")
		       ? AGENT_NO_SERVER
		       : AGENT_DOWN;
}

static void state_note(const char *call)
{
	struct action *action = &actions[sim_self() % ACTIONS_MAX];

	if (!sim_self() || action->pid != sim_self())
		return;
	if (strcmp(call, "engine.start launched") == 0 ||
	    strcmp(call, "engine.stop done") == 0 ||
	    strcmp(call, "engine.promote requested") == 0) {
		action->reached = 0;
		action->changes++;
	}
	action->reached |= states_of(action->server);
}

/* --- the order of the facts ------------------------------------------------
 */

static int is_observer(void)
{
	return observer && observer == sim_self();
}

/* Returns true if no time may pass in this call. */
static int stands_still(const char *call)
{
	was_disturbed |= !is_observer();
	if (is_observer() && (strstr(call, " done") || strstr(call, "link") ||
			      strstr(call, "rename")))
		sim_fail("assertion", "a fact has the effect %s", call);
	return is_observer();
}

SIM_REPLACE(void, sim_boundary)(const char *call)
{
	state_note(call);
	if (!stands_still(call))
		__real_sim_boundary(call);
}

SIM_REPLACE(void, boundary_cached)(const char *call)
{
	if (!stands_still(call))
		__real_boundary_cached(call);
}

SIM_REPLACE(void, sim_sleep)(int64_t ms)
{
	if (!is_observer())
		__real_sim_sleep(ms);
}

SIM_REPLACE(int, sim_await)(const void *channel, struct vouch_deadline deadline)
{
	return !is_observer() && __real_sim_await(channel, deadline);
}

SIM_REPLACE(int, vouch__wait)(struct vouch_deadline deadline, int ms)
{
	return !is_observer() && __real_vouch__wait(deadline, ms);
}

#define FACT_NAME(name, ...) #name,
static const char *const fact_names[] = { "", AGENT_FACTS(FACT_NAME, FACT_NAME,
							  FACT_NAME) };

struct memory {
	struct agent_run run;
	struct agent agent;
	struct vouch_context context;
};

static void memory_copy(const struct agent_run *run, struct memory *copy)
{
	memcpy(&copy->run, run, sizeof(*run));
	memcpy(&copy->agent, run->agent, sizeof(*run->agent));
	memcpy(&copy->context, run->context, sizeof(*run->context));
}

static int fact_observe(const struct agent_run *run, enum agent_fact fact)
{
	static struct memory before, after;
	static struct agent_details details;
	int value;

	memory_copy(run, &before);
	value = agent_fact_observe(run, fact, &details);
	memory_copy(run, &after);
	if (memcmp(&before, &after, sizeof(before)) != 0)
		sim_fail("assertion", "the fact %s changes its action",
			 fact_names[fact]);
	return value;
}

static void orders_compare(struct agent_run *run)
{
	static struct agent_details kept;
	const int64_t began = sim_now();
	int order[AGENT_FACT_COUNT] = { 0 }, first[AGENT_FACT_COUNT],
	    second[AGENT_FACT_COUNT];

	for (int i = 1; i < AGENT_FACT_COUNT; i++) {
		const int other = 1 + sim_random(i);

		order[i] = order[other];
		order[other] = i;
	}
	observer = sim_self();
	was_disturbed = 0;
	for (int i = 1; i < AGENT_FACT_COUNT; i++)
		first[order[i]] = fact_observe(run, order[i]);
	/* No fact may read what another one has found. */
	kept = run->details;
	memset(&run->details, 1, sizeof(run->details));
	for (int i = AGENT_FACT_COUNT - 1; i > 0; i--)
		second[order[i]] = fact_observe(run, order[i]);
	run->details = kept;
	observer = 0;
	/* Other processes may run while a fact waits for its threads. */
	if (was_disturbed || sim_now() != began)
		return;
	for (int fact = 1; fact < AGENT_FACT_COUNT; fact++) {
		char text[80];

		if (first[fact] != second[fact])
			sim_fail("assertion",
				 "the fact %s depends on the order",
				 fact_names[fact]);
		VOUCH_PRINT(text, "fact %s: %s", first[fact] ? "true" : "false",
			    fact_names[fact]);
		sim_count(text);
	}
}

/* Each row is sampled once on each node. Many facts need the open records. */
static void orders_sample(struct agent_run *run, const struct agent_row *row)
{
	static uint8_t is_sampled[SIM_NODES_MAX][ROWS_MAX];

	if (!row->actions || run->root_error.code != VOUCH_OK ||
	    is_sampled[sim_here()][row - agent_rows]++ ||
	    !agent_records_open(run) || !run->context->cluster)
		return;
	sim_sleep(0); /* what is due at this moment comes first */
	if (!observer)
		orders_compare(run);
}

/* --- the state after a step ------------------------------------------------
 */

static int has_failed(const struct agent_run *run)
{
	return run->code != VOUCH_OK || run->result == PCMK_OCF_UNKNOWN_ERROR ||
	       run->result == PCMK_OCF_FAILED_PROMOTED || run->has_run_action;
}

/* Returns what is wrong after the step, or NULL. */
static const char *violation_of(const struct agent_run *run,
				const struct agent_row *row, unsigned from,
				const struct action *action, int has_changed)
{
	if (has_changed && !row->to && !row->recovery)
		return "starts, stops or promotes a server, and names no state";
	if (row->number == 0 || run->state == from || run->state == AGENT_ANY)
		return NULL;
	if (run->state & ~(row->to | AGENT_FAILED))
		return "has led to a state that it does not name";
	if (from >= AGENT_UNCHECKED) /* the table of a veto */
		return NULL;
	if (run->state == AGENT_FAILED)
		return has_failed(run) ? NULL : "has not failed its action";
	if (run->old_history_result != PCMK_OCF_OK) /* it is not on record */
		return NULL;
	if (run->state & AGENT_NO_SERVER && action->server->run.id &&
	    action->server->run.is_manual &&
	    action->run != action->server->run.id)
		return NULL; /* the server was started during this action */
	sim_count("states asserted");
	return action->reached & run->state ? NULL
					    : "has not reached its state";
}

SIM_REPLACE(int, agent_step_take)
(struct agent_run *run, const struct agent_row *row, agent_step *step)
{
	struct action *action = &actions[sim_self() % ACTIONS_MAX];
	const unsigned from = run->state;
	const char *violation;
	unsigned changes;
	int is_last;

	if (compares_orders)
		orders_sample(run, row);
	if (action->pid != sim_self())
		*action = (struct action){
			.pid = sim_self(),
			.run = pg_enter(NULL, run->config)->run.id
		};
	action->server = pg_enter(NULL, run->config);
	changes = action->changes;
	state_note("");
	is_last = __real_agent_step_take(run, row, step);
	state_note("");
	violation = action->pid == sim_self()
			    ? violation_of(run, row, from, action,
					   action->changes != changes)
			    : NULL;
	if (violation)
		sim_fail("assertion", "row %d %s", row->number, violation);
	return is_last;
}

int fact_orders_begin(struct sim_target target)
{
	(void)target;
	return compares_orders = 1;
}
