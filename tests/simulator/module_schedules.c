/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Draws the schedules of the seeds from MODULE_SEEDS on. Each begins as an
 * ordinary schedule. In most clusters, incidents around a live change or a read
 * hold then replace its first steps.
 */
#include "schedule.h"

#define CHANGES "contract-set,contract-any,member-remove"
#define CUTS "kill,power-off,blackout,server-crash,stall"

/* An incident has conditions, a cause, perhaps a blow at one of the calls that
 * follow, and then the loss of the primary with commits that few nodes have. */
static const struct plot {
	const char *name, *conditions, *causes, *blows;
	int fewest_nodes, most_nodes;
} plots[] = {
	/* clang-format off */
	/* The processes of a server do not reload together. */
	{ "reload", "checkpointer-late,sender-late", "contract-any", "kill", 3, 4 },
	/* A sender with the old k can count a new member. */
	{ "widening", "sender-late", "contract-any", "kill", 3, 3 },
	/* A change can end at any step, and another change can follow. */
	{ "change", "apply-late,checkpointer-late,sender-late,stream-lag,module-missing,module-switched,contract-any",
	  CHANGES ",contract-abort", CUTS ",disk-error,switchover,contract-any", 2, 5 },
	/* No standby gets the row of a change. */
	{ "lone", "cib-lag,cib-unwritten,cib-save-and-push,pacemaker-stop",
	  "contract-set", CUTS ",isolate,reinstall,cib-lag", 2, 4 },
	/* The only standby gets neither the row nor the amendment. */
	{ "unheard", "cib-lag", "contract-set", "cib-lag,isolate", 2, 2 },
	/* The policy changes the contract while nodes come and go. */
	{ "policy", "apply-late,checkpointer-late,cib-lag,cib-unwritten,fencing-pauses,module-missing",
	  "power-off,pacemaker-stop,node-standby,cut,server-crash", CUTS ",pause,contract-set", 2, 2 },
	/* A standby leaves the synchronous set, and returns, often alone. */
	{ "absent", "apply-late,checkpointer-late,sender-late,cib-lag,cib-unwritten,stream-lag,module-missing",
	  "power-off,pacemaker-stop,node-standby,isolate", CUTS ",isolate,switchover,contract-any", 3, 5 },
	/* Recovery shows commits that were never acknowledged. */
	{ "reads", "commit-cancel,module-missing,stream-lag,notifications-lost",
	  "server-crash,power-off,restart,switchover,request-action", CUTS, 2, 5 },
	/* clang-format on */
};

static const struct plot *plot_draw(uint64_t seed)
{
	sim_random_seed(seed / SEEDS_PER_CLUSTER);
	return sim_chance(70) ? &plots[sim_random(VOUCH_COUNT(plots))] : NULL;
}

const char *module_schedule_theme(uint64_t seed)
{
	const struct plot *plot = plot_draw(seed);

	return plot ? plot->name : "module";
}

static int is_named(const struct plot *plot, const char *names)
{
	return vouch__list_has(names, ",", plot->name);
}

static void setting_add(struct schedule *schedule, struct parameter parameter)
{
	schedule->parameters[schedule->parameter_count++] = parameter;
}

static void cluster_draw(struct schedule *schedule, const struct plot *plot)
{
	schedule->node_count =
		plot->fewest_nodes +
		sim_random(plot->most_nodes - plot->fewest_nodes + 1);
	schedule->parameter_count = 0;
	setting_add(schedule, schedule->node_count > 3 && sim_chance(60)
				      ? (struct parameter){ "k", "2" }
				      : (struct parameter){ "k", "1" });
	if (is_named(plot, "policy"))
		setting_add(schedule, (struct parameter){ "without_standby",
							  "continue" });
	if (is_named(plot, "absent") ||
	    (schedule->node_count > 2 && sim_chance(25)))
		setting_add(schedule,
			    (struct parameter){ "absent_standby", "revoke" });
	if (sim_chance(50))
		setting_add(schedule,
			    (struct parameter){ "rejoin", "automatic" });
}

static struct step *step_draw(struct schedule *schedule, const char *kinds,
			      int node, int after_ms)
{
	struct step *step = schedule_step_add(schedule, kinds);

	step->after_ms = after_ms;
	step->target = (struct sim_target){ .node = node };
	step->target.other = sim_random(schedule->node_count);
	step->target.value = sim_random(1000);
	/* The plainest variants strike one node, and set k=0. */
	if (vouch__list_has("cib-lag,contract-set", ",", step->event->name) &&
	    sim_chance(50))
		step->target.value = 0;
	if (step->event->undo)
		step->lasts_ms = 15000 + sim_random(60000);
	return step;
}

static void condition_add(struct schedule *schedule, const struct plot *plot)
{
	struct step *step =
		step_draw(schedule, plot->conditions, NODE_STANDBY, 0);

	if (vouch__list_has("checkpointer-late,apply-late,commit-cancel", ",",
			    step->event->name)
		    ? sim_chance(85)
		    : sim_chance(15))
		step->target.node = NODE_PRIMARY;
}

static void replication_cut(struct schedule *schedule, int after_ms)
{
	step_draw(schedule, "isolate", NODE_PRIMARY, after_ms)->target.value =
		2;
}

static void blow_add(struct schedule *schedule, const struct plot *plot)
{
	static const struct sim_breakpoint aims[] = {
		{ "", "any", 500 },
		{ "", "done", 30 },
		{ "", "cluster.", 40 },
		{ "any", "engine.contract_", 8 },
		{ "any", "contract_apply", 6 },
	};
	const char *cause =
		schedule->steps[schedule->step_count - 1].event->name;
	struct step *step =
		step_draw(schedule, plot->blows,
			  sim_chance(80) ? NODE_HERE : NODE_STANDBY, 0);
	struct sim_breakpoint *at = &step->breakpoint;

	step->when = WHEN_AT;
	*at = aims[sim_random(VOUCH_COUNT(aims))];
	at->count = 1 + sim_random(at->count);
	if (is_named(plot, "reads,policy,absent"))
		cause = is_named(plot, "reads") ? "promote" : "policy";
	if (!at->action[0])
		VOUCH_PRINT(at->action, "%.*s", (int)strcspn(cause, "-"),
			    cause);
}

static void loss_add(struct schedule *schedule)
{
	const int after_ms = sim_random(sim_chance(70) ? 6000 : 40000);

	if (sim_chance(50))
		replication_cut(schedule, after_ms);
	else
		(void)step_draw(schedule, "stream-lag", NODE_STANDBY, after_ms);
	if (sim_chance(50) && schedule->node_count > 2)
		(void)step_draw(schedule, "best-copy-hidden", NODE_PRIMARY, 50);
	(void)step_draw(schedule,
			sim_chance(70) ? "power-off" : "blackout,isolate,pause",
			NODE_PRIMARY, 50 + sim_random(1000));
}

/* The blow and the loss meet the revocation, or the return after 40 seconds. */
static void absence_add(struct schedule *schedule, const struct plot *plot)
{
	struct step *away = step_draw(schedule, plot->causes, NODE_STANDBY, 0);
	const int returns = sim_chance(70);

	away->when = WHEN_SETTLED;
	away->lasts_ms = 40000;
	away->target.value = 2; /* an isolation cuts only replication */
	if (returns) {
		struct step *other = step_draw(
			schedule, sim_chance(60) ? plot->causes : "report",
			NODE_STANDBY, 32000);

		other->target.value = 2;
	}
	for (int left = sim_random(3); left > 0; left--)
		condition_add(schedule, plot);
	(void)step_draw(schedule, "report", NODE_PRIMARY, 9000);
	if (sim_chance(60))
		blow_add(schedule, plot);
	else
		(void)step_draw(schedule, "report", NODE_PRIMARY, 15000);
	if (sim_chance(75))
		loss_add(schedule);
}

static void incident_add(struct schedule *schedule, const struct plot *plot)
{
	struct step *const first = &schedule->steps[schedule->step_count];
	struct step *step = first;

	if (is_named(plot, "widening"))
		step = step_draw(schedule, "contract-narrow", NODE_STANDBY, 0) +
		       1;
	else if (is_named(plot, "reload,change") && sim_chance(70))
		step = step_draw(schedule, "contract-any", NODE_STANDBY, 0) + 1;
	if (is_named(plot, "lone,unheard,reads")) {
		replication_cut(schedule, 0);
		/* The senders time out meanwhile. */
		(void)step_draw(schedule, "report", NODE_PRIMARY,
				is_named(plot, "reads") ? 100 : 11000);
	}
	for (int left = sim_random(3) + is_named(plot, "reload,widening");
	     left > 0; left--)
		condition_add(schedule, plot);
	(void)step_draw(schedule, plot->causes,
			is_named(plot, "policy") ? NODE_STANDBY : NODE_PRIMARY,
			sim_random(2000));
	first->when = step->when = WHEN_SETTLED;
	/* The blow then meets the return of the standby. */
	if (is_named(plot, "policy") && sim_chance(50))
		(void)step_draw(schedule, "heal", NODE_PRIMARY, 25000);
	if (sim_chance(60))
		blow_add(schedule, plot);
	if (is_named(plot, "change,lone") && sim_chance(30))
		(void)step_draw(schedule, CHANGES ",contract-abort",
				NODE_PRIMARY, sim_random(20000));
	if (sim_chance(75))
		loss_add(schedule);
	/* One ailing standby often has all of the faults. */
	if (sim_chance(60))
		for (step = first; step->event; step++)
			step->target.other = first->target.other;
}

void module_schedule_generate(struct schedule *schedule, uint64_t seed,
			      const char *kinds)
{
	struct schedule ordinary;
	const struct plot *plot;

	schedule_generate(&ordinary, seed, kinds);
	*schedule = ordinary;
	plot = kinds ? NULL : plot_draw(seed);
	if (plot)
		cluster_draw(schedule, plot);
	setting_add(schedule, (struct parameter){ "server_module", "on" });
	if (!plot)
		return;
	sim_random_seed(seed);
	memset(schedule->steps, 0, sizeof(schedule->steps));
	schedule->step_count = schedule->faults_wanted = 0;
	for (int left = 1 + sim_random(2); left > 0; left--)
		if (is_named(plot, "absent"))
			absence_add(schedule, plot);
		else
			incident_add(schedule, plot);
	VOUCH_EACH (step, schedule->steps, schedule->step_count)
		schedule->faults_wanted += !step->event->is_operation;
	if (schedule->faults_wanted < FAULTS_MIN)
		schedule->faults_wanted = FAULTS_MIN;
	ordinary.steps[0].when = WHEN_SETTLED;
	for (struct step *step = ordinary.steps;
	     schedule->step_count < STEPS_MAX; step++) {
		if (step->target.node < SIM_NODES_MAX)
			step->target.node %= schedule->node_count;
		step->target.other %= schedule->node_count;
		schedule->steps[schedule->step_count++] = *step;
	}
}
