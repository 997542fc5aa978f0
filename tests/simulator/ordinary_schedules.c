/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Draws the schedules of the theme "ordinary". Each incident meets a healthy
 * cluster, and has one cause. So its outcome is known, and the events of
 * unattended.c require that outcome.
 */
#include <sys/param.h>

#include "schedule.h"

enum { ABSENCE_MS = 60000 };

enum expectation {
	ABSENCE,      /* the other nodes continue */
	RESTART,      /* commits return without a repair */
	SUCCESS,      /* the command succeeds */
	CONTRACT,     /* it also sets k */
	INTERRUPTION, /* a node fails at a milestone, and the others continue */
	RETURN,	      /* health returns with the machines and links */
	STANDBY,      /* the same, but the cause hits a standby */
	REPAIR,	      /* it returns after the administrator's repairs */
	RECOVERY,     /* the schedule ends with the usual repairs */
};

static const struct incident {
	/* A condition begins before the cause, and ends after it. */
	const char *conditions, *causes;
	enum expectation expectation;
	int weight;
} incidents[] = {
	/* clang-format off */
	{ NULL, "power-off", ABSENCE, 3 },
	{ NULL, "isolate,pause,node-standby,pacemaker-stop,corosync-kill", ABSENCE, 3 },
	{ NULL, "server-crash,server-crash-unflushed", RESTART, 2 },
	{ NULL, "switchover,restart", SUCCESS, 2 },
	{ NULL, "contract-set", CONTRACT, 2 },
	{ NULL, "switchover,server-crash", INTERRUPTION, 4 },
	{ NULL, "blackout,fence,refresh,cleanup,maintenance,resource-disable,cut,rejoin,manual-stop,kill,server-crash-in-record", RETURN, 4 },
	{ NULL, "backup-restored,backup-restored-in-place,foreign-timeline,rollback,reinstall", STANDBY, 2 },
	{ NULL, "record-damaged,attributes-erased", STANDBY, 2 },
	{ "cib-save-and-push", "switchover,contract-set,server-crash,bootstrap", REPAIR, 3 },
	{ "settings-broken", "switchover", REPAIR, 1 },
	{ "replay-delay,subtransactions", "server-crash,restart,switchover", REPAIR, 1 },
	{ "collation-change,state-file-damaged,other-file-damaged", "server-crash,restart,switchover", RECOVERY, 2 },
	/* clang-format on */
};

static const struct incident *incident_draw(void)
{
	const struct incident *chosen = NULL;
	int sum = 0;

	VOUCH_EACH (incident, incidents, VOUCH_COUNT(incidents)) {
		sum += incident->weight;
		if (sim_random(sum) < incident->weight)
			chosen = incident;
	}
	return chosen;
}

static struct step *step_add(struct schedule *schedule, const char *kinds,
			     int node)
{
	struct step *step;

	schedule->steps[schedule->step_count] = (struct step){ 0 };
	step = schedule_step_add(schedule, kinds);
	step->target.node = node;
	return step;
}

static int has_cascade(const struct schedule *schedule)
{
	VOUCH_EACH (parameter, schedule->parameters, schedule->parameter_count)
		if (strcmp(parameter->name, "cascade") == 0)
			return 1;
	return 0;
}

/* A cascading standby acknowledges no commit. */
static int k_draw(const struct schedule *schedule)
{
	return sim_random(schedule->node_count - has_cascade(schedule));
}

static void expectation_add(struct schedule *schedule, const char *kind,
			    int value)
{
	step_add(schedule, kind, NODE_SAME)->target.value = value;
}

static void interruption_add(struct schedule *schedule)
{
	struct step *step = step_add(schedule, "power-off", NODE_HERE);

	step->when = WHEN_AT;
	step->breakpoint =
		(struct sim_breakpoint){ "any", "first.", 1 + sim_random(70) };
	step->lasts_ms = ABSENCE_MS;
	expectation_add(schedule, "expect-service", 2);
}

/* Returns true if the cluster must be healthy afterwards. */
static int incident_add(struct schedule *schedule)
{
	const struct incident *it = incident_draw();
	const int node = sim_chance(70) && it->expectation != STANDBY
				 ? NODE_PRIMARY
				 : NODE_STANDBY;
	struct step *step;
	int wait_ms = 0;

	if (it->conditions) {
		step = step_add(schedule, it->conditions, node);
		step->target.value = sim_random(1000);
		if (step->event->undo)
			wait_ms = step->lasts_ms = 20000 + sim_random(40000);
	}
	step = step_add(schedule, it->causes, node);
	step->after_ms = sim_random(10000);
	step->target.other = sim_random(schedule->node_count);
	if (step->event->undo)
		wait_ms = step->lasts_ms = it->expectation == ABSENCE
						   ? ABSENCE_MS
						   : 1 + sim_random(30000);
	if (it->expectation == ABSENCE || it->expectation == RESTART)
		expectation_add(schedule, "expect-service",
				it->expectation == RESTART);
	if (it->expectation == STANDBY)
		step->target.value = sim_random(1000);
	if (step->event == event_find("contract-set"))
		step->target.value = k_draw(schedule);
	if (it->expectation == SUCCESS || it->expectation == CONTRACT)
		expectation_add(schedule, "expect-success",
				it->expectation == CONTRACT
					? step->target.value + 1
					: 0);
	if (it->expectation == INTERRUPTION)
		interruption_add(schedule);
	if (it->expectation == RECOVERY)
		return 0;
	expectation_add(schedule, "expect-health", it->expectation == REPAIR);
	schedule->steps[schedule->step_count - 1].after_ms = wait_ms;
	return 1;
}

void schedule_make_ordinary(struct schedule *schedule)
{
	sim_random_seed(schedule->seed);
	schedule->step_count = schedule->faults_wanted = 0;
	schedule->steps_wanted = 0;
	/* Only a cluster manager acts without an operator. */
	for (int i = 1; i < schedule->parameter_count; i++)
		if (strcmp(schedule->parameters[i].name, "manager") == 0) {
			schedule->parameter_count -= 2;
			memmove(schedule->parameters + i,
				schedule->parameters + i + 2,
				(size_t)(schedule->parameter_count - i) *
					sizeof(*schedule->parameters));
		}
	for (int left = 3; left > 0; left--)
		if (!incident_add(schedule))
			break;
}
