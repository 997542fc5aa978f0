/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Draws the schedules that aim at what has just happened. A commit is lost only
 * if few nodes have it, and if the others do not know that. So an incident
 *
 *   1. weakens the copies: it cuts replication, or the writes of the CIB;
 *   2. changes something, with any event;
 *   3. lets a second event meet that change, at one of its milestones or
 *      before the next monitor operation;
 *   4. removes a node that knows, and leaves the others to decide.
 *
 * The events are grouped by their effect, and never by a bug that they show.
 * The incidents of the theme "rollback" aim at what a node has forgotten.
 */
#include "schedule.h"

#define ONE_OF(...)                                                            \
	((const int[]){ __VA_ARGS__ })[sim_random(                             \
		(int)VOUCH_COUNT(((const int[]){ __VA_ARGS__ })))]

/* No incident has more steps. The rest of a schedule is ordinary. */
enum { INCIDENT_STEPS_MAX = 17, AIMED_STEPS_MAX = STEPS_MAX - 10 };
/* After so long, a primary has noticed that its standbys are gone. */
enum { SENDER_TIMEOUT_MS = 12000 };

/* What an incident aims at. */
enum aim {
	WINDOW, /* the time until the next monitor operation */
	STEP,	/* one step of vouch's reaction */
	MEMORY, /* what the nodes know after a power failure */
	AIMS
};

/* A group has a weight as the change of each aim, and as a second event in a
 * WINDOW or at a STEP. A WINDOW opens with what vouch has not seen yet, and its
 * second event takes the place of the monitor operation. */
static const struct group {
	const char *events; /* NULL: all events of random schedules */
	int weights[AIMS + MEMORY];
} groups[] = {
	/* clang-format off */
	/* A node or a server fails. */
	{ "power-off,power-off,server-crash,server-crash-unflushed,isolate,pause,fence", { 3, 5, 6,  4, 4 } },
	/* Pacemaker stops or demotes a server. */
	{ "node-standby,node-standby,pacemaker-stop,switchover,restart,resource-disable,request-action", { 1, 4, 3,  7, 1 } },
	/* The contract changes. */
	{ "contract-set,contract-set,contract-set,contract-narrow,member-remove", { 2, 4, 7,  1, 1 } },
	/* An administrator bypasses vouch. */
	{ "manual-primary,manual-primary,manual-promote,manual-start,manual-stop", { 6, 1, 1,  1, 1 } },
	/* A node's data or records are replaced. */
	{ "rollback,reinstall,backup-restored,state-file-damaged,rejoin,accept-loss,bootstrap", { 2, 2, 2,  1, 2 } },
	/* Pacemaker forgets. */
	{ "cleanup,refresh,pacemaker-kill,fencing-history-clean,cib-save-and-push", { 1, 1, 0,  1, 1 } },
	/* A step of vouch fails or is late. */
	{ "kill,kill,stall,disk-error,disk-full,cib-lag,cib-unresponsive", { 0, 0, 0,  0, 7 } },
	{ NULL, { 2, 2, 1,  2, 2 } },
	/* clang-format on */
};

/* The count is about the number of such milestones in one change. */
static const struct sim_breakpoint milestones[] = {
	{ "any", "first.write", 20 },  { "any", "first.sync", 20 },
	{ "any", "first.effect", 24 }, { "any", "first.result", 10 },
	{ "any", "first.", 70 },       { "any", "first.acknowledgement", 1 },
};

static int is_rollback(uint64_t seed)
{
	return seed % 25 == 1 || seed % 25 == 11 || seed % 25 == 21;
}

const char *schedule_aim_of(uint64_t seed)
{
	if (is_rollback(seed))
		return "rollback";
	return seed % 5 == 0 || seed % 5 == 3 ? "aimed" : NULL;
}

/* --- steps ---------------------------------------------------------------- */

/* A name that the list repeats is drawn more often. */
static const struct sim_event *listed_draw(const char *names)
{
	const char *chosen = names;
	char name[40];
	int count = 1;

	while ((names = strchr(names, ',')) && names++)
		if (sim_random(++count) == 0)
			chosen = names;
	VOUCH_PRINT(name, "%.*s", (int)strcspn(chosen, ","), chosen);
	if (!event_find(name))
		sim_fail("simulator", "there is no event '%s'", name);
	return event_find(name);
}

static const struct sim_event *any_draw(void)
{
	const struct sim_event *chosen = NULL;
	int count = 0;

	for (int i = 0; event_at(i); i++)
		if (event_at(i)->weight && sim_random(++count) == 0)
			chosen = event_at(i);
	return chosen;
}

static const char *group_draw(int column)
{
	const struct group *chosen = NULL;
	int sum = 0;

	VOUCH_EACH (group, groups, VOUCH_COUNT(groups)) {
		sum += group->weights[column];
		if (sim_random(sum) < group->weights[column])
			chosen = group;
	}
	return chosen->events;
}

/* The step comes at once, and lasts until the incident ends. */
static struct step *step_add(struct schedule *schedule, const char *names,
			     int node)
{
	struct step *step = &schedule->steps[schedule->step_count++];

	*step = (struct step){ .event = names ? listed_draw(names)
					      : any_draw() };
	step->target.node = node;
	step->target.other = sim_random(schedule->node_count);
	step->target.value = sim_chance(50) ? 0 : sim_random(1000);
	return step;
}

static void milestone_aim(struct step *step)
{
	step->when = WHEN_AT;
	step->breakpoint = milestones[sim_random(VOUCH_COUNT(milestones))];
	step->breakpoint.count = 1 + sim_random(step->breakpoint.count);
}

/* Only replication is cut, so Pacemaker sees nothing. */
static struct step *replication_cut(struct schedule *schedule, int node)
{
	struct step *step = step_add(schedule, "isolate", node);

	step->target.value = 2;
	return step;
}

/* --- incidents ------------------------------------------------------------ */

/* Returns true if the primary has lost all of its standbys. */
static int copies_weaken(struct schedule *schedule, enum aim aim)
{
	static const int alone_percent[AIMS] = { 75, 30, 60 };
	const int is_alone = sim_chance(alone_percent[aim]);

	if (is_alone)
		(void)replication_cut(schedule, NODE_PRIMARY);
	else if (sim_chance(50))
		(void)step_add(schedule, "stream-lag", NODE_STANDBY);
	else if (sim_chance(50))
		(void)replication_cut(schedule, NODE_STANDBY);
	/* The value chooses the other nodes, or all nodes. */
	if (sim_chance(aim == MEMORY ? 90 : 10))
		step_add(schedule, "cib-unwritten", NODE_PRIMARY)
			->target.value = ONE_OF(1, 2, 2);
	if (sim_chance(30))
		step_add(schedule, "fencing-leaves-off", NODE_PRIMARY)
			->target.value = 2;
	if (sim_chance(25))
		(void)step_add(
			schedule,
			"cib-lag,notifications-lost,disk-error,snapshot,"
			"node-standby,pacemaker-stop,fencing-pauses",
			ONE_OF(NODE_STANDBY, NODE_STANDBY, NODE_PRIMARY));
	return is_alone;
}

static struct step *event_add(struct schedule *schedule, int column, int node)
{
	struct step *step = step_add(schedule, group_draw(column), node);

	if (step->event->undo && sim_chance(25))
		step->lasts_ms = 1 + sim_random(ONE_OF(2000, 20000));
	return step;
}

static void second_add(struct schedule *schedule, enum aim aim)
{
	struct step *step = event_add(schedule, AIMS + (int)aim, NODE_SAME);

	if (aim == STEP) {
		milestone_aim(step);
		step->target.node = ONE_OF(NODE_HERE, NODE_HERE, NODE_HERE,
					   NODE_SAME, NODE_STANDBY);
	} else {
		step->after_ms = 50 + sim_random(ONE_OF(300, 1000, 4000));
		if (sim_chance(10))
			step->target.node = NODE_STANDBY;
	}
}

/* Just before its end, a primary gets commits that no standby receives. */
static void power_cut(struct schedule *schedule)
{
	const int cuts_replication = sim_chance(50);
	struct step *step = cuts_replication
				    ? replication_cut(schedule, NODE_HERE)
				    : step_add(schedule, "report", NODE_HERE);

	if (sim_chance(65)) {
		step->when = WHEN_AT;
		step->breakpoint =
			(struct sim_breakpoint){ "any", "first.acknowledgement",
						 1 };
	} else {
		milestone_aim(step);
	}
	step = step_add(schedule,
			schedule->node_count > 3
				? "power-off,blackout,blackout,blackout-of-pair"
				: "power-off,blackout,blackout,blackout",
			sim_chance(60) ? NODE_SAME : NODE_PRIMARY);
	step->after_ms = ONE_OF(0, 20, 20, 500);
	if (step->event != event_find("power-off") || sim_chance(30))
		step->lasts_ms = 1 + sim_random(3000);
	/* After a blackout, the target mostly stays off. */
	step->target.value = sim_chance(85);
}

/* The remaining nodes decide, perhaps with a node that returns. */
static void decision_await(struct schedule *schedule)
{
	step_add(schedule, "report", NODE_PRIMARY)->after_ms = QUIET_MS;
	step_add(schedule, sim_chance(25) ? "power-on" : "report", NODE_STANDBY)
		->when = WHEN_SETTLED;
	step_add(schedule, "report", NODE_PRIMARY)->when = WHEN_SETTLED;
}

static void incident_add(struct schedule *schedule)
{
	static const int cut_percent[AIMS] = { 15, 60, 100 };
	const enum aim aim = (enum aim)sim_random(AIMS);
	const int is_alone = copies_weaken(schedule, aim);
	struct step *change =
		event_add(schedule, (int)aim,
			  sim_chance(85) ? NODE_PRIMARY : NODE_STANDBY);

	change->after_ms = sim_random(4000);
	if (sim_chance(is_alone ? 85 : 30))
		change->after_ms += SENDER_TIMEOUT_MS;
	/* The window is widest just after a monitor operation. */
	if (aim == WINDOW && sim_chance(85)) {
		change->when = WHEN_AT;
		change->breakpoint =
			(struct sim_breakpoint){ "any", "first.monitor", 1 };
	}
	for (int left = aim == MEMORY ? 0 : ONE_OF(1, 1, 2); left > 0; left--)
		second_add(schedule, aim);
	for (int left = sim_chance(cut_percent[aim]) * ONE_OF(1, 1, 1, 2);
	     left > 0; left--)
		power_cut(schedule);
	decision_await(schedule);
}

/* --- rollbacks and reinstallations ---------------------------------------- */

/* The step comes in the reaction to a change, or seconds or minutes later. */
static void moment_choose(struct step *step, int has_changed)
{
	if (has_changed && sim_chance(50))
		milestone_aim(step);
	else
		step->after_ms = sim_random(ONE_OF(3000, 30000, 30000, 100000));
}

/* Returns true if it has added a change, to which vouch reacts. */
static int change_add(struct schedule *schedule, int percent)
{
	struct step *step;

	if (!sim_chance(percent))
		return 0;
	if (sim_chance(20)) {
		step_add(schedule, "fencing-pauses", NODE_PRIMARY)
			->target.value = 0;
		step = step_add(schedule, "isolate,pause", NODE_PRIMARY);
	} else {
		step = step_add(schedule,
				"power-off,power-off,server-crash,switchover,"
				"switchover,contract-set,contract-set,rejoin,"
				"node-standby,member-remove",
				NODE_PRIMARY);
	}
	step->after_ms = sim_random(5000);
	if (step->event->undo && sim_chance(60))
		step->lasts_ms = 10000 + sim_random(60000);
	return 1;
}

/* The node that knows best goes away, or all nodes restart. */
static void absence_add(struct schedule *schedule, int after_ms)
{
	const int node = ONE_OF(NODE_PRIMARY, NODE_PRIMARY, NODE_STANDBY);
	struct step *step = step_add(schedule, "fencing-leaves-off", node);

	step->target.value = 0;
	step->after_ms = after_ms;
	step = step_add(schedule,
			"power-off,power-off,power-off,power-off,isolate,"
			"node-standby,blackout,server-crash",
			NODE_SAME);
	if (step->event == event_find("blackout"))
		step->lasts_ms = 1 + sim_random(3000);
}

static struct step *loss_add(struct schedule *schedule, int node)
{
	return step_add(schedule,
			"rollback,rollback,rollback,rollback,rollback,rollback,"
			"reinstall,reinstall,backup-restored",
			node);
}

/* A node gains commits or a grant after its snapshot, and then forgets them. */
static void rollback_incident_add(struct schedule *schedule)
{
	const int node = sim_chance(20) ? 0 : sim_random(schedule->node_count);
	const int is_absent_first = sim_chance(45);
	int has_changed = change_add(schedule, 25), first;

	moment_choose(step_add(schedule, "snapshot", node), has_changed);
	if (sim_chance(60))
		step_add(schedule, "stream-lag", NODE_STANDBY)->after_ms =
			sim_random(5000);
	has_changed = change_add(schedule, 45);
	first = schedule->step_count;
	/* The node then stays behind the positions that its peers have seen. */
	if (sim_chance(25))
		step_add(schedule, "cut", node)->target.value = 2;
	if (is_absent_first)
		absence_add(schedule, 0);
	(void)loss_add(schedule, node);
	moment_choose(&schedule->steps[first], has_changed);
	if (!is_absent_first && sim_chance(80))
		absence_add(schedule, sim_random(ONE_OF(100, 3000, 20000)));
	if (sim_chance(15))
		moment_choose(loss_add(schedule, NODE_STANDBY), 1);
	decision_await(schedule);
}

void schedule_aim(struct schedule *schedule)
{
	const struct schedule ordinary = *schedule;
	const struct step *next = ordinary.steps;
	void (*const add)(struct schedule *) = is_rollback(schedule->seed)
						       ? rollback_incident_add
						       : incident_add;

	sim_random_seed(schedule->seed);
	schedule->step_count = 0;
	add(schedule);
	while (schedule->step_count + INCIDENT_STEPS_MAX <= AIMED_STEPS_MAX &&
	       sim_chance(55)) {
		(void)step_add(schedule, "heal", NODE_PRIMARY);
		step_add(schedule, "report", NODE_PRIMARY)->when = WHEN_SETTLED;
		add(schedule);
	}
	schedule->steps_wanted = schedule->step_count;
	schedule->faults_wanted = FAULTS_MIN;
	while (schedule->step_count < STEPS_MAX - 2 * FAULTS_MIN)
		schedule->steps[schedule->step_count++] = *next++;
	/* The other events may all be without effect. */
	for (int i = 0; i < FAULTS_MIN; i++) {
		(void)step_add(schedule, "power-on", 0);
		step_add(schedule, "power-off", 0)->after_ms = 1000;
	}
}
