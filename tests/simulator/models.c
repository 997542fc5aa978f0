/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The list of the models, and of their events. */
#include "schedule.h"

extern const struct sim_model sim_hooks, sim_parameters, sim_standalone,
	sim_state_files, sim_checks, sim_module, sim_pairs, sim_advice,
	sim_releases, sim_budget, sim_invariants, sim_unattended, sim_sites;

const struct sim_model *const models[] = {
	&sim_machines, &sim_postgresql, &sim_pacemaker,	 &sim_commands,
	&sim_hooks,    &sim_parameters, &sim_standalone, &sim_state_files,
	&sim_checks,   &sim_module,	&sim_pairs,	 &sim_advice,
	&sim_releases, &sim_budget,	&sim_invariants, &sim_unattended,
	&sim_sites
};

const struct sim_event *event_at(int number)
{
	VOUCH_EACH (model, models, VOUCH_COUNT(models))
		for (const struct sim_event *event = (*model)->events;
		     event && event->name; event++)
			if (number-- == 0)
				return event;
	return NULL;
}

const struct sim_event *event_find(const char *name)
{
	int number = 0;

	while (event_at(number) && strcmp(event_at(number)->name, name) != 0)
		number++;
	return event_at(number);
}

void sim_on_power(int node, int is_on)
{
	MODELS_CALL(power, node, is_on);
}

void sim_on_pause(int node, int is_paused)
{
	MODELS_CALL(pause, node, is_paused);
}

void sim_on_process_end(int node, pid_t pid)
{
	MODELS_CALL(process_ended, node, pid);
}
