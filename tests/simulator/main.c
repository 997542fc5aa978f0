/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The program `simulate`: its options, its jobs and its summary. */
#include <getopt.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/wait.h>

#include "judge/judge.h"
#include "predictions.h"
#include "schedule.h"

static const char usage[] =
	"usage: simulate --schedules N [--seed FIRST] [--jobs N] "
	"[--keep-going]\n"
	"       simulate --seed N | --script FILE [--shrink] [--verbose]...\n"
	"       simulate --batch FILE...\n"
	"       simulate --events\n\n"
	"  --schedules N  run N seeds, and shrink the first failure\n"
	"  --keep-going   list all failures instead\n"
	"  --no-shrink    only name the first failure\n"
	"  --seeds A,B    skip all other seeds\n"
	"  --only A,B     draw only these events\n"
	"  --theme NAME   skip the seeds of other themes\n"
	"  --seed N       print the trace of one seed\n"
	"  --script FILE  run a written schedule, and print its verdicts\n"
	"                 (with --schedules: run it with N seeds)\n"
	"  --batch        run each script on the cluster of the first one\n"
	"  --sweep        run the script with each count of its breakpoint\n"
	"  --checks       begin each schedule with the event 'checks'\n"
	"  --ordinary     draw single faults, whose outcome is known\n"
	"  --thorough     add failing calls, compare all evidence, and end in "
	"health\n"
	"  --sites        draw clusters with two sites\n"
	"  --advice       recover only by the advice of vouch status\n"
	"  --strict       fail if the operator needs the manual's fallback\n"
	"  --predict      end with the primary's loss, as vouch status "
	"predicts it\n"
	"  --kernel FILE  also judge this kernel, which has a seeded bug\n"
	"  --vary         also give those kernels changed evidence\n"
	"  --drop-sync K  omit the syncs of that kind of write\n"
	"  --mutation N   switch on that mutation of the script 'mutate'\n"
	"  --list-mutations  print the mutations that each seed reaches\n"
	"  --no-judge     report only what the clients see\n"
	"  --shrink       shrink the schedule if it fails\n"
	"  -v, --verbose  add the trace, then the logs, then each boundary "
	"call\n"
	"  --trace-setup  also trace the setup of the cluster\n"
	"  --events       list the events\n"
	"  --themes       list the theme of each of the N seeds, and run "
	"nothing\n";

static struct {
	uint64_t seed, schedules, jobs;
	const char *script, *kinds, *theme, *seeds;
	int keeps_going, shrinks, verbosity, traces_setup, lists_events,
		lists_themes;
	int checks, has_sites, sweeps, is_batch, omits_shrinking;
} options = { .jobs = 1 };

static struct {
	_Atomic uint64_t clean, failed, skipped;
} * progress;

static struct schedule script;

static int kinds_exist(const char *kinds)
{
	VOUCH_OWNED_TEXT(copy) = strdup(kinds);

	for (char *rest = copy; rest;)
		if (!event_find(strsep(&rest, ",")))
			return 0;
	return 1;
}

static int option_take(int letter)
{
	switch (letter) {
	case 's':
		return vouch__text_number(optarg, INT64_MAX, &options.seed);
	case 'n':
		return vouch__text_number(optarg, INT_MAX,
					  &options.schedules) &&
		       options.schedules > 0;
	case 'j':
		return vouch__text_number(optarg, 256, &options.jobs) &&
		       options.jobs > 0;
	case 'f':
		options.script = optarg;
		return 1;
	case 'o':
		options.kinds = optarg;
		return kinds_exist(optarg);
	case 't':
		options.theme = optarg;
		return 1;
	case 'S':
		options.seeds = optarg;
		return 1;
	case 'm':
		return vouch__text_number(optarg, MUTATIONS_MAX,
					  &mutation_chosen);
	case 'd':
		dropped_sync = optarg;
		return sim_sync_kind_exists(optarg);
	case 'k':
		return seeded_kernel_load(optarg);
	case 'v':
		options.verbosity++;
		return 1;
	default:
		return letter == 0;
	}
}

static int options_read(int argc, char **argv)
{
	static const struct option table[] = {
		{ "seed", required_argument, NULL, 's' },
		{ "schedules", required_argument, NULL, 'n' },
		{ "jobs", required_argument, NULL, 'j' },
		{ "script", required_argument, NULL, 'f' },
		{ "only", required_argument, NULL, 'o' },
		{ "theme", required_argument, NULL, 't' },
		{ "drop-sync", required_argument, NULL, 'd' },
		{ "kernel", required_argument, NULL, 'k' },
		{ "seeds", required_argument, NULL, 'S' },
		{ "mutation", required_argument, NULL, 'm' },
		{ "list-mutations", no_argument, &mutations_are_listed, 1 },
		{ "no-shrink", no_argument, &options.omits_shrinking, 1 },
		{ "checks", no_argument, &options.checks, 1 },
		{ "ordinary", no_argument, &is_ordinary, 1 },
		{ "thorough", no_argument, &is_thorough, 1 },
		{ "sites", no_argument, &options.has_sites, 1 },
		{ "advice", no_argument, &follows_advice, 1 },
		{ "strict", no_argument, &advice_is_strict, 1 },
		{ "predict", no_argument, &tests_predictions, 1 },
		{ "sweep", no_argument, &options.sweeps, 1 },
		{ "batch", no_argument, &options.is_batch, 1 },
		{ "vary", no_argument, &seeded_kernels_vary, 1 },
		{ "no-judge", no_argument, &judge_is_off, 1 },
		{ "verbose", no_argument, NULL, 'v' },
		{ "keep-going", no_argument, &options.keeps_going, 1 },
		{ "shrink", no_argument, &options.shrinks, 1 },
		{ "trace-setup", no_argument, &options.traces_setup, 1 },
		{ "themes", no_argument, &options.lists_themes, 1 },
		{ "events", no_argument, &options.lists_events, 1 },
		{ 0 },
	};
	int letter;

	while ((letter = getopt_long(argc, argv, "v", table, NULL)) != -1)
		if (!option_take(letter))
			return 0;
	sim_durability_is_unchecked = judge_is_off;
	return argc > 1 && (optind < argc) == options.is_batch;
}

static const char *theme_of(uint64_t seed)
{
	if (options.has_sites)
		return "sites";
	if (is_ordinary)
		return "ordinary";
	if (schedule_aim_of(seed))
		return schedule_aim_of(seed);
	return seed < MODULE_SEEDS ? schedule_theme(seed)
				   : module_schedule_theme(seed);
}

static void schedule_choose(struct schedule *schedule, uint64_t seed)
{
	if (options.has_sites && !options.script) {
		site_schedule_generate(schedule, seed);
		return;
	}
	if (options.script)
		*schedule = script;
	else if (seed >= MODULE_SEEDS)
		module_schedule_generate(schedule, seed, options.kinds);
	else
		schedule_generate(schedule, seed, options.kinds);
	schedule->seed = seed;
	if (!options.script && is_ordinary)
		schedule_make_ordinary(schedule);
	else if (!options.script && !options.kinds && schedule_aim_of(seed))
		schedule_aim(schedule);
	if (!options.script && is_thorough)
		schedule_calls_fail(schedule);
	if (!options.checks)
		return;
	memmove(schedule->steps + 1, schedule->steps,
		(STEPS_MAX - 1) * sizeof(*schedule->steps));
	schedule->steps[0] = (struct step){ .event = event_find("checks") };
	schedule->step_count += schedule->step_count < STEPS_MAX;
}

static void failure_print(struct schedule *schedule, struct outcome failure,
			  int shrinks)
{
	(void)fprintf(sim_output, "FAILED seed %" PRIu64 ": %s: %s\n",
		      schedule->seed, failure.kind, failure.text);
	if (!shrinks)
		return;
	schedule_shrink(schedule, failure);
	(void)fputs("\n# The shrunk schedule, for --script\n", sim_output);
	script_write(schedule, sim_output);
	(void)fputs("\n# Its trace\n", sim_output);
	(void)schedule_run(schedule, 1 + options.verbosity);
}

static int one_run(void)
{
	const int level = options.verbosity + !options.script;
	struct schedule schedule;
	struct outcome result;

	schedule_choose(&schedule, options.seed ? options.seed : script.seed);
	prints_verdicts = !options.shrinks;
	sim_trace_level = options.traces_setup ? level : 0;
	sim_confine();
	cluster_set_up(&schedule);
	result = schedule_run(&schedule, options.shrinks ? 0 : level);
	if (result.kind[0])
		failure_print(&schedule, result, options.shrinks);
	return result.kind[0] != '\0';
}

/* The seed stays, so each schedule stops one call later in the same run. */
static int sweep_run(void)
{
	struct sim_breakpoint *swept = NULL;
	struct outcome result = { 0 };
	int count = 0;
	/* Only the stack outlasts a schedule. */
	struct schedule schedule = script;

	VOUCH_EACH (step, schedule.steps, schedule.step_count) {
		if (step->when == WHEN_AT) {
			swept = &step->breakpoint;
			count++;
		}
	}
	if (count != 1) {
		(void)fputs("--sweep needs a script with one 'at'\n", stderr);
		return 2;
	}
	schedule.seed = options.seed ? options.seed : script.seed;
	sim_confine();
	cluster_set_up(&schedule);
	for (count = -1; !result.missed_breakpoints; count++, swept->count++) {
		result = schedule_run(&schedule, 0);
		if (result.kind[0]) {
			failure_print(&schedule, result, 1);
			return 1;
		}
	}
	(void)fprintf(sim_output, "%d calls swept\n", count);
	return count == 0;
}

/* The setup of a cluster takes longer than most scripts. */
static int batch_run(char **paths, size_t count)
{
	struct schedule *scripts = shared_memory(count * sizeof(*scripts));
	int has_failed = 0;

	for (size_t i = 0; i < count; i++)
		if (!script_read(&scripts[i], paths[i]))
			return 2;
	prints_verdicts = 1;
	sim_confine();
	cluster_set_up(scripts);
	for (size_t i = 0; i < count; i++) {
		struct outcome result;

		(void)fprintf(sim_output, "script %s\n", paths[i]);
		result = schedule_run(&scripts[i], 0);
		if (result.kind[0])
			failure_print(&scripts[i], result, 0);
		has_failed |= result.kind[0] != '\0';
	}
	return has_failed;
}

/* --- many schedules ------------------------------------------------------- */

static int is_wanted(uint64_t seed)
{
	return seed < options.seed + options.schedules &&
	       (options.keeps_going || progress->failed == 0);
}

static int is_skipped(uint64_t seed)
{
	char text[24];

	VOUCH_PRINT(text, "%" PRIu64, seed);
	return (options.theme && strcmp(theme_of(seed), options.theme) != 0) ||
	       (options.seeds && !vouch__list_has(options.seeds, ",", text));
}

static _Noreturn void cluster_run(uint64_t seed)
{
	struct schedule schedule;

	(void)prctl(PR_SET_PDEATHSIG, (long)SIGKILL);
	schedule_choose(&schedule, seed);
	sim_confine();
	cluster_set_up(&schedule);
	do {
		struct outcome result;

		if (is_skipped(seed)) {
			progress->skipped++;
			continue;
		}
		if (mutations_are_listed)
			(void)fprintf(sim_output, "SEED %" PRIu64 "\n", seed);
		schedule_choose(&schedule, seed);
		result = schedule_run(&schedule, 0);
		if (!result.kind[0])
			progress->clean++;
		else if (progress->failed++ == 0 || options.keeps_going)
			failure_print(&schedule, result,
				      !options.keeps_going &&
					      !options.omits_shrinking);
	} while (++seed % SEEDS_PER_CLUSTER != 0 && is_wanted(seed));
	sim_exit(0);
}

static struct job {
	pid_t pid;
	uint64_t seed;
} jobs[256];

/* Returns the job that has ended, or NULL if none was running. */
static struct job *job_await(void)
{
	int status;
	const pid_t pid = waitpid(-1, &status, 0);

	VOUCH_EACH (job, jobs, options.jobs) {
		if (job->pid != pid)
			continue;
		if (status != 0) {
			progress->failed++;
			(void)printf("FAILED seed %" PRIu64 ": setup\n",
				     job->seed);
		}
		return job;
	}
	/* A shell's process substitution is a child, too. */
	return pid > 0 ? job_await() : NULL;
}

static int many_run(void)
{
	uint64_t started = 0;
	struct rusage used;

	progress = shared_memory(sizeof(*progress));
	counts_open();
	for (uint64_t seed = options.seed; is_wanted(seed);
	     seed += SEEDS_PER_CLUSTER - seed % SEEDS_PER_CLUSTER) {
		struct job *job =
			started < options.jobs ? &jobs[started++] : job_await();

		(void)fflush(sim_output);
		if (!job || !is_wanted(seed))
			break;
		*job = (struct job){ fork(), seed };
		if (job->pid < 0)
			sim_fail("simulator", "could not fork: %m");
		if (job->pid == 0)
			cluster_run(seed);
	}
	while (job_await())
		;
	if (options.keeps_going || progress->failed == 0)
		counts_print();
	(void)getrusage(RUSAGE_CHILDREN, &used);
	(void)printf("%" PRIu64 " schedules clean, %" PRIu64
		     " failed, in %.1f s of CPU time\n",
		     progress->clean, progress->failed,
		     (double)(used.ru_utime.tv_sec + used.ru_stime.tv_sec) +
			     (double)(used.ru_utime.tv_usec +
				      used.ru_stime.tv_usec) /
				     1e6);
	return progress->clean + progress->skipped != options.schedules;
}

int main(int argc, char **argv)
{
	static char buffer[1 << 16];

	sim_output = stdout;
	(void)setvbuf(stdout, buffer, _IOFBF, sizeof(buffer));
	if (!options_read(argc, argv)) {
		(void)fputs(usage, stderr);
		return 2;
	}
	if (options.lists_themes) {
		for (uint64_t i = options.seed;
		     i < options.seed + options.schedules; i++)
			(void)puts(theme_of(i));
		return 0;
	}
	if (options.script && !script_read(&script, options.script))
		return 2;
	if (options.is_batch)
		sim_exit(batch_run(argv + optind, (size_t)(argc - optind)));
	if (options.sweeps)
		sim_exit(sweep_run());
	if (!options.lists_events)
		sim_exit(options.schedules ? many_run() : one_run());
	for (int i = 0; event_at(i); i++)
		(void)puts(event_at(i)->name);
	return 0;
}
