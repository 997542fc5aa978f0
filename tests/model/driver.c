/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Runs random histories of a small world, and shortens one that went wrong. */
#include "tests/model/driver.h"

#include <getopt.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

enum { RULES = 2000, TRIES_PER_STEP = 40, IDLE_HISTORIES = 10000 };

struct history {
	uint64_t number;
	uint32_t count;
	struct step steps[DRIVER_STEPS];
};

struct counts {
	uint64_t decisions, promotions, by_rule[RULES], found[FINDINGS];
};

static const char *const finding_names[FINDINGS] = {
	[FOUND_LOSS] = "LOST WRITE",
	[FOUND_TWO_WRITERS] = "TWO WRITERS",
	[FOUND_NEEDLESS_VETO] = "NEEDLESS VETO",
	[FOUND_UNPROVEN_PERMIT] = "UNPROVEN PERMIT",
	[FOUND_MISNAMED] = "MISNAMED",
};

static struct {
	uint64_t decisions, seed;
	const char *only;
	int replay, quiet, all, truth;
} asked = { .decisions = 1000000 };

static struct counts counts;
/* How the current history has ended. */
static struct {
	int stopped;
	enum finding finding;
	char text[512];
} outcome;

int driver_shows, driver_is_dense;
uint32_t driver_bugs;

void driver_show(const char *format, ...)
{
	va_list arguments;

	va_start(arguments, format);
	printf("  ");
	vprintf(format, arguments);
	printf("\n");
	va_end(arguments);
}

/* SplitMix64, which needs no care in the choice of a seed. */
uint32_t driver_random(uint64_t *seed, uint32_t limit)
{
	uint64_t mixed = *seed += 0x9e3779b97f4a7c15ull;

	mixed = (mixed ^ (mixed >> 30)) * 0xbf58476d1ce4e5b9ull;
	mixed = (mixed ^ (mixed >> 27)) * 0x94d049bb133111ebull;
	return (uint32_t)(((mixed >> 32) * limit) >> 32);
}

void driver_decided(uint32_t rule)
{
	counts.decisions++;
	counts.by_rule[rule < RULES ? rule : RULES - 1]++;
}

void driver_promoted(void)
{
	counts.promotions++;
}

void driver_stop(void)
{
	outcome.stopped = 1;
}

void driver_found(enum finding finding, const char *format, ...)
{
	va_list arguments;

	if (outcome.stopped || (asked.truth && finding > FOUND_TWO_WRITERS))
		return;
	outcome.stopped = 1;
	va_start(arguments, format);
	vsnprintf(outcome.text, sizeof(outcome.text), format, arguments);
	va_end(arguments);
	if (!asked.only || strstr(outcome.text, asked.only))
		outcome.finding = finding;
	driver_shows = 0;
}

/* Returns the seed for the steps of this history. */
static uint64_t begin(const struct model *model, void *state, uint64_t number)
{
	uint64_t seed = (number + 1) * 0xd1342543de82ef95ull;

	outcome.stopped = 0;
	outcome.finding = FOUND_NOTHING;
	memset(state, 0, model->size);
	model->begin(state, &seed);
	return seed;
}

static enum finding end(const struct model *model, void *state)
{
	if (!outcome.stopped && model->end)
		model->end(state);
	return outcome.finding;
}

static enum finding walk(const struct model *model, void *state,
			 struct history *history)
{
	uint64_t seed = begin(model, state, history->number);
	uint32_t tries = model->steps * TRIES_PER_STEP;

	history->count = 0;
	while (tries-- && history->count < model->steps && !outcome.stopped) {
		struct step step = model->draw(state, &seed);

		if (model->apply(state, step))
			history->steps[history->count++] = step;
	}
	return end(model, state);
}

/* Runs a history again. Steps that are impossible or not reached are taken out
 * of it. */
static enum finding rerun(const struct model *model, void *state,
			  struct history *history)
{
	uint32_t i, kept = 0;

	begin(model, state, history->number);
	for (i = 0; i < history->count && !outcome.stopped; i++) {
		if (model->apply(state, history->steps[i]))
			history->steps[kept++] = history->steps[i];
	}
	history->count = kept;
	return end(model, state);
}

static void leave_out(struct history *history, uint32_t at, uint32_t count)
{
	history->count -= count;
	memmove(&history->steps[at], &history->steps[at + count],
		(history->count - at) * sizeof(struct step));
}

/* The first and cheap pass: leaves out halves, then quarters, and so on. */
static void thin_out(const struct model *model, void *state,
		     struct history *history, enum finding finding)
{
	for (uint32_t size = history->count / 2; size > 0; size /= 2) {
		for (uint32_t at = 0; at + size <= history->count;) {
			struct history shorter = *history;

			leave_out(&shorter, at, size);
			if (rerun(model, state, &shorter) == finding)
				*history = shorter;
			else
				at += size;
		}
	}
}

/* Tries to leave out each run of steps, then each pair (a fault and its
 * repair). Returns true if the history got shorter and still has the finding.
 */
static int shorten(const struct model *model, void *state,
		   struct history *history, enum finding finding)
{
	uint32_t i, j;
	int pair;

	for (pair = 0; pair <= 1; pair++) {
		for (j = history->count; j > 0; j--) {
			for (i = 0; i + j + (uint32_t)pair <= history->count;
			     i++) {
				struct history shorter = *history;

				if (pair)
					leave_out(&shorter, i + j, 1);
				leave_out(&shorter, i, pair ? 1 : j);
				if (rerun(model, state, &shorter) == finding) {
					*history = shorter;
					return 1;
				}
			}
		}
	}
	return 0;
}

static void show(const struct model *model, void *state,
		 struct history *history)
{
	struct counts before = counts;
	enum finding finding = outcome.finding;

	if (!asked.quiet) {
		for (int more = finding != FOUND_NOTHING; more;) {
			thin_out(model, state, history, finding);
			more = shorten(model, state, history, finding);
		}
		driver_shows = 1;
		rerun(model, state, history);
		driver_shows = 0;
	}
	if (finding)
		printf("%s: %s\n\nhistory %" PRIu64 " (replay: --seed=%" PRIu64
		       " --replay)\n",
		       finding_names[finding], outcome.text, history->number,
		       history->number);
	counts = before;
}

static void report(double seconds)
{
	uint32_t rule;

	printf("%" PRIu64 " decisions: %" PRIu64 " permits, %" PRIu64
	       " promotions; vetoes by rule:",
	       counts.decisions, counts.by_rule[0], counts.promotions);
	for (rule = 1; rule < RULES; rule++) {
		if (counts.by_rule[rule])
			printf(" %u: %" PRIu64, rule, counts.by_rule[rule]);
	}
	printf("\n%.0f decisions per second, simulation included\n",
	       (double)counts.decisions / (seconds > 0.001 ? seconds : 0.001));
	printf("lost %" PRIu64 ", two writers %" PRIu64
	       ", false vetoes %" PRIu64 ", unproven permits %" PRIu64
	       ", misnamed %" PRIu64 "\n",
	       counts.found[FOUND_LOSS], counts.found[FOUND_TWO_WRITERS],
	       counts.found[FOUND_NEEDLESS_VETO],
	       counts.found[FOUND_UNPROVEN_PERMIT],
	       counts.found[FOUND_MISNAMED]);
}

static void usage(const struct model *model, FILE *to)
{
	fprintf(to,
		"usage: %s [OPTIONS]\n"
		"Looks for a lost commit, two writers and a needless veto in "
		"random histories.\n\n"
		"  --decisions=N   stop after N decisions (default 1000000)\n"
		"  --seed=N        number of the first history (default 0)\n"
		"  --replay        run only that history, and print it\n"
		"  --bug=NAME      seed this bug; may be repeated\n"
		"  --bugs          list the bugs that can be seeded\n"
		"  --only=TEXT     report only errors whose description "
		"contains TEXT\n"
		"  --all           go on after an error\n"
		"  --dense         more older CIBs and interrupted commands "
		"(explore_histories)\n"
		"  --quiet         do not print histories\n"
		"  --truth         look for lost commits and two writers "
		"only\n\n"
		"Exit code 0 when nothing was wrong, 1 when something was, 2 "
		"for usage.\n",
		model->name);
}

static int number_read(const char *text, uint64_t *value)
{
	char *rest;

	*value = strtoull(text, &rest, 10);
	return *text >= '0' && *text <= '9' && *rest == '\0' &&
	       *value <= UINT64_MAX / 2;
}

static int bug_read(const struct model *model, const char *name)
{
	uint32_t i;

	for (i = 0; model->bugs && model->bugs[i]; i++) {
		if (strcmp(model->bugs[i], name) == 0) {
			driver_bugs |= 1u << i;
			return 1;
		}
	}
	return 0;
}

static int options_read(const struct model *model, int argc, char **argv)
{
	static const struct option names[] = {
		{ "decisions", 1, 0, 'd' },
		{ "seed", 1, 0, 's' },
		{ "replay", 0, &asked.replay, 1 },
		{ "bug", 1, 0, 'b' },
		{ "bugs", 0, 0, 'B' },
		{ "only", 1, 0, 'o' },
		{ "all", 0, &asked.all, 1 },
		{ "dense", 0, &driver_is_dense, 1 },
		{ "quiet", 0, &asked.quiet, 1 },
		{ "truth", 0, &asked.truth, 1 },
		{ "help", 0, 0, 'h' },
		{ 0, 0, 0, 0 }
	};
	const char *const *bug;
	int name;

	while ((name = getopt_long(argc, argv, "h", names, 0)) != -1) {
		if (name == '?')
			return 0;
		if (name == 'o')
			asked.only = optarg;
		if (name == 'h')
			usage(model, stdout);
		for (bug = model->bugs; name == 'B' && bug && *bug; bug++)
			puts(*bug);
		if (name == 'h' || name == 'B')
			exit(0);
		if ((name == 'd' && !number_read(optarg, &asked.decisions)) ||
		    (name == 's' && !number_read(optarg, &asked.seed)) ||
		    (name == 'b' && !bug_read(model, optarg))) {
			fprintf(stderr,
				"%s: '%s' is no value for this option\n",
				model->name, optarg);
			return 0;
		}
	}
	return optind == argc;
}

static int explore(const struct model *model, void *state)
{
	struct history history = { .number = asked.seed };
	uint32_t idle = 0;
	int wrong = 0;

	do {
		uint64_t before = counts.decisions;
		enum finding finding = walk(model, state, &history);

		if (finding || asked.replay)
			show(model, state, &history);
		counts.found[finding]++;
		wrong |= finding != FOUND_NOTHING;
		history.number++;
		idle = counts.decisions == before ? idle + 1 : 0;
		if (idle == IDLE_HISTORIES) {
			printf("NO DECISIONS: the kernel was not asked in %u "
			       "histories\n",
			       idle);
			return 1;
		}
	} while (!asked.replay && counts.decisions < asked.decisions &&
		 (!wrong || asked.all));
	printf("histories %" PRIu64 " to %" PRIu64 "\n", asked.seed,
	       history.number - 1);
	return wrong;
}

int driver_main(const struct model *model, int argc, char **argv)
{
	void *state;
	int wrong;

	if (!options_read(model, argc, argv)) {
		usage(model, stderr);
		return 2;
	}
	state = model->steps <= DRIVER_STEPS ? malloc(model->size) : NULL;
	if (!state) {
		fprintf(stderr,
			"%s: the world or its histories are too large\n",
			model->name);
		return 2;
	}
	wrong = explore(model, state);
	free(state);
	report((double)clock() / CLOCKS_PER_SEC);
	return wrong;
}
