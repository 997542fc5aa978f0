/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Some situations need ten events in the right order. An opening lists them.
 * Random events come in between, and continue the history afterwards. */
#include "tests/model/sites/world.h"

enum { A1, A2, A3, B1, B2, B3 };
enum { ONE_IN = 8, RANDOM_ONE_IN = 6 };

/* The choice 1 streams all WAL, or lets a command finish. */
#define DO(kind, node)                                                         \
	{                                                                      \
		kind, node, WHOLE, 1                                           \
	}
#define KILLED(kind, node, steps)                                              \
	{                                                                      \
		kind, node, steps, 1                                           \
	}
#define END                                                                    \
	{                                                                      \
		EVENTS, 0, 0, 0                                                \
	}

/* The CIB has the only record of a hand-over, and is then replaced. */
static const struct step unjournalled[] = {
	DO(CIB_SAVE, A1), KILLED(SEAL, A1, 2), DO(STREAM, B1),	 DO(SEAL, A1),
	DO(TAKE, B1),	  DO(PROMOTE, B1),     DO(CIB_PUSH, A1), END
};

/* One node misses a take-over, and another node forgets it. */
static const struct step forgotten[] = { DO(NODE_OFF, B3), DO(SITE_OFF, A1),
					 DO(LOST, B1),	   DO(PROMOTE, B1),
					 DO(COMMIT, B1),   DO(REINSTALL, B2),
					 DO(SITE_ON, A1),  DO(ROUNDS, B3),
					 DO(ROUNDS, A1),   END };

static const struct opening {
	const struct step *steps;
	uint32_t with, without; /* the kinds of random events */
} openings[] = {
	{ NULL, 0, 0 },
	{ unjournalled, 1u << CIB_SAVE | 1u << CIB_PUSH, 1u << REINSTALL },
	{ forgotten, 1u << REINSTALL, 1u << CIB_PUSH },
};

void opening_choose(struct world *w, uint64_t *seed)
{
	const uint32_t count = sizeof(openings) / sizeof(openings[0]);

	if (driver_random(seed, ONE_IN) == 0)
		w->opening = (uint8_t)(1 + driver_random(seed, count - 1));
	w->enabled |= openings[w->opening].with;
	w->enabled &= ~openings[w->opening].without;
}

/* Returns false if the next event is a random one. */
int opening_draw(const struct world *w, uint64_t *seed, struct step *step)
{
	const struct step *steps = openings[w->opening].steps;

	if (!steps || steps[w->opened].kind == EVENTS ||
	    driver_random(seed, RANDOM_ONE_IN) == 0)
		return 0;
	*step = steps[w->opened];
	step->c |= OF_OPENING;
	return 1;
}
