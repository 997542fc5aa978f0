/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A schedule is a cluster, and the events that happen to it. */
#ifndef VOUCH_SIMULATOR_SCHEDULE_H
#define VOUCH_SIMULATOR_SCHEDULE_H

#include "machine/control.h"
#include "model.h"

/* A cluster has settled when it has been idle for so long. */
enum { QUIET_MS = 6000 };
enum { STEPS_MAX = 64, PARAMETERS_MAX = 12, FAULTS_MIN = 3 };
/* So many consecutive seeds share one cluster, which is set up once. */
enum { SEEDS_PER_CLUSTER = 25 };
/* From this seed on, the servers load the module. */
enum { MODULE_SEEDS = 1000000000 };

/* A step names a node by its index, or by its role at that moment. */
enum { NODE_PRIMARY = SIM_NODES_MAX, NODE_STANDBY, NODE_HERE, NODE_SAME };

struct step {
	enum { WHEN_AFTER, WHEN_SETTLED, WHEN_AT } when;
	int after_ms;
	struct sim_breakpoint breakpoint;
	const struct sim_event *event; /* NULL: the step runs `command` */
	const char *command;
	struct sim_target target;
	int lasts_ms; /* 0: until the faults end */
};

struct schedule {
	uint64_t seed;
	int node_count;
	int second_site_count; /* so many of the last nodes are a second site */
	int parameter_count;
	struct parameter {
		char name[32], value[128];
	} parameters[PARAMETERS_MAX];
	/* The remaining steps are skipped once so many faults have taken
	 * effect. 0: all steps run. */
	int faults_wanted;
	int steps_wanted; /* so many steps run in any case */
	int recovers;	  /* the faults end, and a primary must return */
	int step_count;
	struct step steps[STEPS_MAX];
};

struct outcome {
	char kind[48]; /* empty if the schedule was clean */
	char text[512];
	int steps_taken, faults, missed_breakpoints;
};

/* --- models.c --- */

/* Returns the events of all models by their number, and then NULL. */
const struct sim_event *event_at(int number);
const struct sim_event *event_find(const char *name);

extern const struct sim_model *const models[17];

#define MODELS_CALL(function, ...)                                             \
	do {                                                                   \
		VOUCH_EACH (model, models, VOUCH_COUNT(models))                \
			if ((*model)->function)                                \
				(*model)->function(__VA_ARGS__);               \
	} while (0)

/* --- generator.c --- */

/* `kinds` is NULL, or lists the only events to use. */
void schedule_generate(struct schedule *schedule, uint64_t seed,
		       const char *kinds);

/* Returns the name of the theme of that seed's incidents, or "none". */
const char *schedule_theme(uint64_t seed);
/* Appends a step with one of those events. */
struct step *schedule_step_add(struct schedule *schedule, const char *kinds);

/* Replaces some faults that come at a breakpoint by a single failing call. */
void schedule_calls_fail(struct schedule *schedule);

/* --- module_schedules.c --- */

void module_schedule_generate(struct schedule *schedule, uint64_t seed,
			      const char *kinds);
const char *module_schedule_theme(uint64_t seed);

/* --- aimed_schedules.c --- */

/* Returns the theme "aimed" or "rollback", or NULL for any other seed. */
const char *schedule_aim_of(uint64_t seed);
/* Replaces the first steps of a generated schedule, and keeps its cluster. */
void schedule_aim(struct schedule *schedule);

/* --- ordinary_schedules.c --- */

/* Replaces the steps of a generated schedule, and keeps its cluster. */
void schedule_make_ordinary(struct schedule *schedule);

/* --- sites/ --- */

/* Makes the last nodes the standby site of the adopted primary. */
void sites_set_up(void);
/* Draws a cluster with two sites, and its incidents. */
void site_schedule_generate(struct schedule *schedule, uint64_t seed);

/* --- script.c --- */

/* Returns false after it has printed an error. */
int script_read(struct schedule *schedule, const char *path);
void script_write(const struct schedule *schedule, FILE *out);

/* --- setup.c --- */

/* Leaves a healthy cluster with n1 as its primary. */
void cluster_set_up(const struct schedule *schedule);
/* Adopts n1. The process is killed at the breakpoint, which may be NULL. */
void adoption_run(const struct sim_breakpoint *breakpoint);
/* Installs the system and vouch's configuration on an empty disk. */
void node_install(int node);
/* Runs until Pacemaker and the commands have been idle for `quiet_ms`. Returns
 * false after `limit_ms`, or at a breakpoint. */
int cluster_settle(int quiet_ms, int limit_ms);

/* --- run.c --- */

/* The kind of write whose sync each schedule omits, or an empty text. */
extern const char *dropped_sync;

/* When an event has last begun or ended. */
extern int64_t last_event_ms;

/* Runs the schedule on the cluster as it was set up. */
struct outcome schedule_run(const struct schedule *schedule, int trace_level);

/* --- shrink.c --- */

/* Simplifies a failing schedule as long as it fails in the same way. */
void schedule_shrink(struct schedule *schedule, struct outcome failure);

/* --- oracle.c --- */

void primary_report(void);
void clients_start(void);
/* Sends a commit to each server that accepts writes. */
void clients_commit(void);
/* Returns true if a commit that began at `since` or later was acknowledged. */
int clients_are_served(int64_t since);
/* Checks the present primaries once more. */
void oracle_finish(void);
/* Counts the acknowledged commits that a promotion of the node would lose. */
int oracle_missing_count(int node);

/* --- liveness.c --- */

/* Repairs all faults. It fails unless a primary returns, or none is provable.
 */
void cluster_recover(void);

/* --- unattended.c --- */

/* The options --ordinary and --thorough. */
extern int is_ordinary, is_thorough;
/* Call this when the cluster is healthy. */
void health_note(void);

/* --- commands/advice.c --- */

extern int follows_advice, advice_is_strict;
/* Does what `vouch status` prints, and fails unless a primary returns. */
void advice_follow(void);

/* --- availability.c --- */

/* Call this before each step. */
void disturbance_add(const struct step *step, int node);
/* Fails if a standby of a working primary keeps holding its reads. */
void holds_await(void);
int reads_expect(struct sim_target target);

/* --- results.c --- */

extern int prints_verdicts;
/* This is NULL while no schedule runs. */
extern struct outcome *outcome;

void *shared_memory(size_t size);
/* sim_count() has an effect only after this call. */
void counts_open(void);
void counts_print(void);
void count_of(const char *format, ...) SIM_PRINTF(1);

#endif
