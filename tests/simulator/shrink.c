/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Shrinks a failing schedule: first fewer steps, then plainer ones. */
#include "schedule.h"

static int step_remove(struct schedule *schedule, struct step *step)
{
	for (schedule->step_count--;
	     step < schedule->steps + schedule->step_count; step++)
		step[0] = step[1];
	return 1;
}

static int clear(int *field)
{
	const int was_set = *field != 0;

	*field = 0;
	return was_set;
}

static int moment_simplify(struct step *step)
{
	const int was_timed = step->when != WHEN_SETTLED;

	step->when = WHEN_SETTLED;
	return was_timed;
}

enum change { REMOVE, MOMENT, DURATION, VALUE, OTHER_NODE, CHANGES };

/* Returns false if the step is already that simple. */
static int change_apply(struct schedule *schedule, int index,
			enum change change)
{
	struct step *step = &schedule->steps[index];

	switch (change) {
	case REMOVE:
		return step_remove(schedule, step);
	case MOMENT:
		return moment_simplify(step);
	case DURATION:
		return clear(&step->lasts_ms);
	case VALUE:
		return clear(&step->target.value);
	default:
		return clear(&step->target.other);
	}
}

/* Returns true if some step became simpler. */
static int change_try(struct schedule *schedule, enum change change,
		      const char *kind)
{
	int has_shrunk = 0;

	for (int i = schedule->step_count - 1; i >= 0; i--) {
		struct schedule simpler = *schedule;

		if (change_apply(&simpler, i, change) &&
		    strcmp(schedule_run(&simpler, 0).kind, kind) == 0) {
			*schedule = simpler;
			has_shrunk = 1;
		}
	}
	return has_shrunk;
}

void schedule_shrink(struct schedule *schedule, struct outcome failure)
{
	int has_shrunk = 1;

	/* The failure may have happened during the wait for the next step. */
	if ((failure.faults < schedule->faults_wanted ||
	     failure.steps_taken < schedule->steps_wanted) &&
	    failure.steps_taken < STEPS_MAX)
		schedule->step_count = failure.steps_taken + 1;
	else if (schedule->faults_wanted)
		schedule->step_count = failure.steps_taken;
	schedule->faults_wanted = schedule->steps_wanted = 0;
	while (has_shrunk) {
		has_shrunk = 0;
		for (enum change change = REMOVE; change < CHANGES; change++)
			has_shrunk |=
				change_try(schedule, change, failure.kind);
	}
}
