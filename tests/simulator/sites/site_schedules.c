/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * This file draws the schedules of --sites. In each incident the primary role
 * changes sites, or changes nodes within a site. Faults strike during that
 * change, and afterwards a node may forget the change.
 */
#include "schedule.h"

static const char conditions[] = "stream-lag,cib-unwritten,cib-save-and-push,"
				 "sites-cut,cut,power-off,pacemaker-stop";
static const char blows[] = "power-off,site-off,sites-cut,blackout,kill,stall,"
			    "server-crash,isolate,pause,request-promote";
static const char aftermaths[] =
	"site-off,sites-cut,blackout,power-off,request-promote";

static const struct sim_breakpoint aims[] = {
	{ "any", "done", 40 },	     { "demote", "done", 12 },
	{ "any", "grant_claim", 4 }, { "any", "grants_create", 2 },
	{ "promote", "done", 30 },   { "any", "seal_record", 4 },
};

static struct step *step_add(struct schedule *schedule, const char *kinds,
			     int node, int after_ms)
{
	struct step *step = schedule_step_add(schedule, kinds);

	step->after_ms = after_ms;
	step->target =
		(struct sim_target){ node, sim_random(schedule->node_count),
				     sim_random(1000) };
	if (step->event->undo)
		step->lasts_ms = 1000 + sim_random(90000);
	return step;
}

static void change_add(struct schedule *schedule)
{
	const int kind = sim_random(10);

	if (kind < 5) {
		(void)step_add(schedule, "site-move",
			       sim_random(schedule->node_count), 2000);
	} else if (kind < 8) {
		step_add(schedule, "site-lost", NODE_PRIMARY, 2000)->lasts_ms +=
			15000;
	} else if (kind < 9) {
		(void)step_add(schedule, "site-seal", NODE_PRIMARY, 2000);
		step_add(schedule, "site-take", NODE_SAME, 0)->when =
			WHEN_SETTLED;
	} else {
		(void)step_add(schedule, "power-off,server-crash", NODE_PRIMARY,
			       2000);
	}
}

static void blow_add(struct schedule *schedule)
{
	struct step *step = step_add(
		schedule, blows,
		sim_chance(60) ? NODE_HERE : sim_random(schedule->node_count),
		0);

	step->when = WHEN_AT;
	step->breakpoint = aims[sim_random(VOUCH_COUNT(aims))];
	step->breakpoint.count = 1 + sim_random(step->breakpoint.count);
}

static void incident_add(struct schedule *schedule)
{
	const int count = schedule->node_count, forgetful = sim_random(count);

	step_add(schedule, "snapshot", forgetful, 0)->when = WHEN_SETTLED;
	if (sim_chance(40))
		(void)step_add(schedule, conditions, sim_random(count), 2000);
	change_add(schedule);
	if (sim_chance(50))
		blow_add(schedule);
	if (sim_chance(40))
		return;
	(void)step_add(schedule, sim_chance(75) ? "rollback" : "reinstall",
		       forgetful, sim_random(60000));
	for (int left = sim_random(3); left > 0; left--)
		(void)step_add(schedule, aftermaths,
			       sim_chance(40) ? NODE_PRIMARY
					      : sim_random(count),
			       sim_random(sim_chance(50) ? 100 : 30000));
}

void site_schedule_generate(struct schedule *schedule, uint64_t seed)
{
	*schedule = (struct schedule){
		.seed = seed,
		.recovers = 1,
		.parameter_count = 2,
		.parameters = { { "k", "1" }, { "server_module", "off" } },
	};
	if (seed >= MODULE_SEEDS)
		VOUCH_PRINT(schedule->parameters[1].value, "on");
	sim_random_seed(seed / SEEDS_PER_CLUSTER);
	schedule->node_count = sim_chance(25) ? 4 : 5;
	schedule->second_site_count = 2 + sim_random(schedule->node_count - 3);
	sim_random_seed(seed);
	for (int left = 1 + sim_random(2); left > 0; left--)
		incident_add(schedule);
}
