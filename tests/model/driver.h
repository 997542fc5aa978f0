/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What the small worlds of the explorer share: the command line, random
 * histories, the shortening of a history that went wrong, and seeded bugs. See
 * README.md. */
#ifndef VOUCH_TESTS_MODEL_DRIVER_H
#define VOUCH_TESTS_MODEL_DRIVER_H

#include <stddef.h>
#include <stdint.h>

enum { DRIVER_STEPS = 200 };

/* One event. Every choice is in it, so that a history can be run again without
 * some of its steps. */
struct step {
	uint8_t kind, a, b, c;
};

enum finding {
	FOUND_NOTHING,
	FOUND_LOSS,
	FOUND_TWO_WRITERS,
	FOUND_NEEDLESS_VETO,
	FOUND_UNPROVEN_PERMIT,
	FOUND_MISNAMED,
	FINDINGS
};

/* A world's state is `size` bytes without pointers: the driver copies it. */
struct model {
	const char *name;
	size_t size;
	uint32_t steps; /* the length of a history, at most DRIVER_STEPS */
	const char *const
		*bugs; /* the names for --bug, then NULL; at most 32 */
	/* Fills a state that is all zero. */
	void (*begin)(void *state, uint64_t *seed);
	struct step (*draw)(const void *state, uint64_t *seed);
	/* Returns 0, and changes and prints nothing, if the step is not
	 * possible now. */
	int (*apply)(void *state, struct step step);
	/* Optional. Judges the last state of a history, which it may change:
	 * this is the place to repair every fault and to expect a primary. */
	void (*end)(void *state);
};

/* True while a history is printed. */
extern int driver_shows;
/* True if the world shall draw its faults more often (--dense). */
extern int driver_is_dense;
/* Bit i is set if the bug `bugs[i]` is seeded. */
extern uint32_t driver_bugs;

#define SEEDED(bug) ((driver_bugs >> (bug)) & 1)
/* Prints one line of a history. The arguments are evaluated only then. */
#define SHOW(...) (driver_shows ? driver_show(__VA_ARGS__) : (void)0)

void driver_show(const char *format, ...) __attribute__((format(printf, 1, 2)));
/* Returns a random number below `limit`. */
uint32_t driver_random(uint64_t *seed, uint32_t limit);
/* Counts a decision. `rule` is the rule that vetoed, or 0 for a permit. */
void driver_decided(uint32_t rule);
void driver_promoted(void);
/* Reports an error, which ends the history. Only the first one counts. */
void driver_found(enum finding finding, const char *format, ...)
	__attribute__((format(printf, 2, 3)));
/* Ends the history without an error, for example when it has left the promise.
 */
void driver_stop(void);

/* Returns the exit code: 0 if nothing was wrong, 1 if something was, 2 for
 * usage. */
int driver_main(const struct model *model, int argc, char **argv);

#endif /* VOUCH_TESTS_MODEL_DRIVER_H */
