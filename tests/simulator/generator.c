/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Draws a schedule from a seed. */
#include "schedule.h"

#define ONE_OF(...)                                                            \
	((const int[]){ __VA_ARGS__ })[sim_random(                             \
		(int)VOUCH_COUNT(((const int[]){ __VA_ARGS__ })))]

enum { EVENTS_MAX = 160 };

/* Where faults are aimed. The count is about the number of such calls in one
 * action. A call that ends with "done" has just had an effect. */
static const struct sim_breakpoint aims[] = {
	{ "promote", "any", 300 },	 { "promote", "done", 30 },
	{ "promote", "cluster.", 40 },	 { "promote", "engine.", 40 },
	{ "promote", "grant_claim", 2 }, { "promote", "engine.promote", 2 },
	{ "promote", "epoch_write", 2 }, { "promote", "grant_close", 2 },
	{ "start", "any", 150 },	 { "start", "done", 12 },
	{ "demote", "done", 12 },	 { "stop", "done", 8 },
	{ "notify", "done", 12 },	 { "monitor", "any", 100 },
	{ "any", "done", 60 },		 { "any", "cluster.", 60 },
	{ "any", "cluster.", 4 },
};

/* After the start of a command, its own calls come first. */
static const struct sim_breakpoint command_aims[] = {
	{ "any", "done", 12 },
	{ "any", "done", 80 },
	{ "any", "any", 1000 },
	{ "demote", "any", 150 },
};

/* Independent faults rarely defeat a redundant design. So half of the seeds
 * draw incidents that strain one assumption: conditions that nobody notices,
 * a cause that hits the primary, and blows while the cluster reacts. */
static const struct theme {
	const char *name, *conditions, *causes, *blows;
	/* Most blows come at this call. Without one, they come at once. */
	struct sim_breakpoint aim;
	/* With k=0, no standby's WAL makes up for a missing record. */
	int asynchronous_percent;
} themes[] = {
	/* clang-format off */
	/* Membership does not mean delivery. */
	{ "delivery", "stream-lag,cib-unwritten,cib-lag",
	  "switchover,contract-set,node-standby", "isolate,partition",
	  { "promote", "cluster.grant_c", 3 }, 60 },
	/* A node can forget what it knew. */
	{ "amnesia", "stream-lag,cib-unwritten,cib-write-error,ring-unsynced,cut,"
	  "pacemaker-stop",
	  "power-off,blackout", "reinstall,rollback,power-on,backup-restored",
	  { "", "", 0 }, 10 },
	/* A CIB can be replaced. */
	{ "old-cib", "cib-save-and-push,cut",
	  "power-off,switchover,node-standby", "power-off,isolate,cib-edit",
	  { "promote", "grant_close", 2 }, 50 },
	/* Readable data is not durable. */
	{ "page-cache", "stream-lag,cut",
	  "server-crash-unflushed,wal-flush-error,server-crash-in-record",
	  "power-off,blackout,disk-error", { "start", "done", 12 }, 20 },
	/* A server can reject queries for a long time after its start. */
	{ "recovery", "subtransactions,bulk-load,replay-delay,stream-lag",
	  "blackout,replay-long,server-crash-loop",
	  "power-off,server-crash,cleanup", { "notify", "done", 12 }, 10 },
	/* A fenced machine can resume. */
	{ "resume", "fencing-pauses", "pause,isolate,fence",
	  "cut,resume,contract-set,notifications-lost", { "", "", 0 }, 0 },
	/* A standby can have less WAL, or other WAL. */
	{ "lag", "stream-lag,cut,node-standby", "power-off,isolate,server-crash",
	  "request-action,request-promote,rollback,power-off", { "", "", 0 }, 0 },
	/* A promotion can end at any step. */
	{ "interruption", "stream-lag,cut,notifications-lost",
	  "switchover,server-crash,contract-set",
	  "kill,power-off,server-crash,request-action,backup-restored",
	  { "promote", "engine.promote", 2 }, 50 },
	/* Pacemaker can lose its history at any time. */
	{ "cleanup", "refresh,cleanup", "server-crash,restart,contract-set",
	  "refresh,cleanup,request-action", { "any", "cluster.restart", 2 }, 20 },
	/* A new history can be interrupted at any step. */
	{ "new-history", "stream-lag,cib-save-and-push,cib-unwritten,pacemaker-stop",
	  "accept-loss,bootstrap", "kill,power-off,blackout,power-on,check",
	  { "any", "done", 80 }, 20 },
	/* The workload can be in the way of a recovery. */
	{ "workload", "subtransactions,tables-dropped,bulk-load,connections-raised,replay-delay",
	  "power-off,blackout,server-crash", "power-off,server-crash",
	  { "start", "done", 12 }, 10 },
	/* clang-format on */
};

/* Begins the random numbers of that seed's cluster. Returns NULL for none. */
static const struct theme *theme_draw(uint64_t seed)
{
	sim_random_seed(seed / SEEDS_PER_CLUSTER);
	return sim_chance(50) ? &themes[sim_random(VOUCH_COUNT(themes))] : NULL;
}

const char *schedule_theme(uint64_t seed)
{
	const struct theme *theme = theme_draw(seed);

	return theme ? theme->name : "none";
}

/* These events run the command of their name, and its effects come late. */
static const char long_commands[] = "accept-loss,bootstrap,rejoin";

static void parameter_add(struct schedule *schedule, const char *name,
			  const char *value)
{
	struct parameter *added =
		&schedule->parameters[schedule->parameter_count++];

	VOUCH_PRINT(added->name, "%s", name);
	VOUCH_PRINT(added->value, "%s", value);
}

static void cluster_generate(struct schedule *schedule,
			     const struct theme *theme)
{
	const int count = ONE_OF(2, 2, 2, 3, 3, 3, 3, 3, 4, 5);
	const int usual = sim_chance(75) ? count / 2 : sim_random(count);
	const int k =
		theme && sim_chance(theme->asynchronous_percent) ? 0 : usual;

	schedule->node_count = count;
	parameter_add(schedule, "k", (char[]){ (char)('0' + k), '\0' });
	if (count == 2 && k == 1 && sim_chance(50))
		parameter_add(schedule, "without_standby", "continue");
	if (sim_chance(30))
		parameter_add(schedule, "rejoin", "automatic");
	if (sim_chance(30))
		parameter_add(schedule, "after_veto",
			      sim_chance(50) ? "retry" : "wait");
	if (count > 2 && k < count - 1 && sim_chance(12))
		parameter_add(schedule, "cascade", "n3:n2");
	else if (schedule->parameter_count == 1 && sim_chance(10)) {
		parameter_add(schedule, "manager", "none");
		parameter_add(schedule, "report_program", "/usr/bin/remote");
	}
}

/* A seed uses only some kinds of events, so that rare combinations of them
 * become likely. Returns the sum of the weights. */
static int weights_draw(int weights[EVENTS_MAX], const char *kinds)
{
	const int percent = ONE_OF(5, 10, 20, 50);
	const struct sim_event *event;
	int sum = 0;

	for (int i = 0; i < EVENTS_MAX && (event = event_at(i)); i++) {
		if (kinds)
			weights[i] = vouch__list_has(kinds, ",", event->name) *
				     (event->weight + 1);
		else if (event->weight && sim_chance(percent + event->weight))
			weights[i] = event->weight;
		sum += weights[i];
	}
	return sum > 0 ? sum : weights_draw(weights, NULL);
}

static const struct sim_event *event_draw(const int *weights, int sum)
{
	int number = 0;

	for (int left = sim_random(sum); left >= weights[number]; number++)
		left -= weights[number];
	return event_at(number);
}

static void moment_draw(struct step *step, const struct step *previous)
{
	if (!previous) {
		step->after_ms = sim_random(5000);
	} else if (vouch__list_has(long_commands, ",", previous->event->name) &&
		   sim_chance(70)) {
		step->when = WHEN_AT;
		step->breakpoint =
			(struct sim_breakpoint){ "", "done",
						 1 + sim_random(40) };
		VOUCH_PRINT(step->breakpoint.action, "%s",
			    previous->event->name);
	} else if (sim_chance(50)) {
		step->when = WHEN_AT;
		step->breakpoint =
			previous->event->is_operation && sim_chance(50)
				? command_aims[sim_random(
					  VOUCH_COUNT(command_aims))]
				: aims[sim_random(VOUCH_COUNT(aims))];
		step->breakpoint.count = 1 + sim_random(step->breakpoint.count);
	} else if (sim_chance(25)) {
		step->when = WHEN_SETTLED;
	} else {
		step->after_ms = sim_random(
			ONE_OF(1, 1, 100, 2000, 10000, 40000, 150000));
	}
}

static void target_draw(struct step *step, int node_count)
{
	const int any = sim_random(node_count);

	step->target.node = step->when == WHEN_AT && sim_chance(60)
				    ? NODE_HERE
				    : ONE_OF(NODE_PRIMARY, NODE_PRIMARY, any,
					     any, NODE_STANDBY);
	step->target.other = sim_random(node_count);
	step->target.value = sim_random(1000);
	if (step->event->undo && sim_chance(70))
		step->lasts_ms = 1 + sim_random(ONE_OF(2000, 15000, 60000));
}

/* --- incidents ------------------------------------------------------------ */

struct step *schedule_step_add(struct schedule *schedule, const char *kinds)
{
	struct step *step = &schedule->steps[schedule->step_count++];
	int count = 0;

	for (int i = 0; event_at(i); i++)
		if (vouch__list_has(kinds, ",", event_at(i)->name) &&
		    sim_random(++count) == 0)
			step->event = event_at(i);
	return step;
}

/* Nodes share their storage, their hypervisor and their administrator. */
static void step_spread(struct schedule *schedule, struct step *step)
{
	step->target.node = 0;
	for (int i = 1; i < schedule->node_count; i++)
		schedule->steps[schedule->step_count++] =
			(struct step){ .event = step->event,
				       .target = { i, step->target.other,
						   step->target.value },
				       .lasts_ms = step->lasts_ms };
}

static void blow_add(struct schedule *schedule, const struct theme *theme)
{
	struct step *step = schedule_step_add(schedule, theme->blows);

	if (sim_chance(25)) {
		moment_draw(step, step - 1);
	} else if (theme->aim.count && step[-1].when != WHEN_AT) {
		step->when = WHEN_AT;
		step->breakpoint = theme->aim;
		step->breakpoint.count = 1 + sim_random(theme->aim.count);
	}
	target_draw(step, schedule->node_count);
	if (sim_chance(50))
		step->target.value = 0;
}

static void incident_add(struct schedule *schedule, const struct theme *theme)
{
	const int first = schedule->step_count;
	struct step *step;

	for (int left = ONE_OF(0, 1, 1, 2); left > 0; left--) {
		step = schedule_step_add(schedule, theme->conditions);
		target_draw(step, schedule->node_count);
		step->lasts_ms = step->lasts_ms ? 5000 + sim_random(60000) : 0;
		if (sim_chance(50))
			step->target.node = NODE_STANDBY;
	}
	step = schedule_step_add(schedule, theme->causes);
	target_draw(step, schedule->node_count);
	step->after_ms = sim_random(ONE_OF(100, 5000, 5000, 70000));
	if (sim_chance(85))
		step->target.node = NODE_PRIMARY;
	if (!step->event->is_operation && sim_chance(12))
		step_spread(schedule, step);
	for (int left = ONE_OF(0, 1, 1, 1, 2); left > 0; left--)
		blow_add(schedule, theme);
	if (first > 0)
		schedule->steps[first].when = WHEN_SETTLED;
}

static void incidents_add(struct schedule *schedule, const struct theme *theme)
{
	int faults = 0;

	for (int left = ONE_OF(1, 2, 2, 3); left > 0; left--)
		incident_add(schedule, theme);
	VOUCH_EACH (step, schedule->steps, schedule->step_count)
		faults += !step->event->is_operation;
	schedule->faults_wanted = faults > FAULTS_MIN ? faults : FAULTS_MIN;
}

void schedule_generate(struct schedule *schedule, uint64_t seed,
		       const char *kinds)
{
	const struct theme *theme = theme_draw(seed);
	int weights[EVENTS_MAX] = { 0 }, sum;

	*schedule = (struct schedule){ .seed = seed, .recovers = 1 };
	cluster_generate(schedule, theme);
	sim_random_seed(seed);
	schedule->faults_wanted = FAULTS_MIN + ONE_OF(0, 0, 0, 1, 1, 2, 3, 5);
	if (!kinds && theme)
		incidents_add(schedule, theme);
	sum = weights_draw(weights, kinds);
	for (int i = schedule->step_count; i < STEPS_MAX; i++) {
		struct step *step = &schedule->steps[schedule->step_count++];

		/* The chosen events may all be without effect in this cluster.
		 */
		if (i == 2 * schedule->faults_wanted + 4)
			sum = weights_draw(weights, "power-off,power-on,cut");
		step->event = event_draw(weights, sum);
		moment_draw(step, i > 0 ? step - 1 : NULL);
		target_draw(step, schedule->node_count);
	}
}

void schedule_calls_fail(struct schedule *schedule)
{
	VOUCH_EACH (step, schedule->steps, schedule->step_count) {
		if (step->when != WHEN_AT || step->event->is_operation ||
		    !sim_chance(30))
			continue;
		step->event = event_find("call-fails");
		step->target.node = NODE_HERE;
		step->target.value = sim_random(1000);
		step->lasts_ms = 0;
	}
}
