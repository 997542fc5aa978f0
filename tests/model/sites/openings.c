/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Some situations need ten events in the right order. An opening lists them.
 * Random events come in between, and continue the history afterwards. */
#include "tests/model/sites/world.h"

enum { A1, A2, A3, B1, B2, B3 };
enum { ONE_IN = 6, RANDOM_ONE_IN = 8, LATE_ONE_IN = 80 };
enum { IS_LATE = 2 * OF_OPENING };

/* clang-format off */
/* The choice 1 streams all WAL, stops a server cleanly, or lets a command
 * finish. */
#define DO(kind, node) { kind, node, WHOLE, 1 }
#define KILLED(kind, node, steps) { kind, node, steps, 1 }
#define POWER_FAILS(node) { SITE_OFF, node, WHOLE, 0 }
/* Many random events come first. */
#define LATE(kind, node, choice) { kind, node, WHOLE, (choice) | IS_LATE }
#define END { EVENTS, 0, 0, 0 }

/* The CIB has the only record of a hand-over, and is then replaced. */
static const struct step unjournalled[] = {
	DO(CIB_SAVE, A1), KILLED(SEAL, A1, 2), DO(STREAM, B1), DO(SEAL, A1),
	DO(TAKE, B1), DO(PROMOTE, B1), DO(CIB_PUSH, A1), END
};

/* One node misses a take-over, and another node forgets it. */
static const struct step forgotten[] = {
	DO(NODE_OFF, B3), DO(SITE_OFF, A1), DO(LOST, B1), DO(PROMOTE, B1),
	DO(COMMIT, B1), DO(REINSTALL, B2), DO(SITE_ON, A1), DO(ROUNDS, B3),
	DO(ROUNDS, A1), END
};

/* A CIB with an unfinished confirmation is replaced, and then pushed again. The
 * choice 0 stops at the prompt, or saves the replaced CIB. */
static const struct step revived[] = {
	DO(CIB_SAVE, B1), DO(SITE_OFF, A1), { LOST, B1, WHOLE, 0 },
	DO(LOST_NEXT, B1), DO(LOST_NEXT, B1), KILLED(LOST_NEXT, B1, 1),
	{ CIB_PUSH, B1, WHOLE, 0 }, DO(SITE_ON, A1), DO(ROUNDS, B1),
	DO(ROUNDS, B1), DO(ROUNDS, A1), DO(PROMOTE, A1), DO(CIB_PUSH, B1), END
};

/* A move is requested, and a3 misses the promotion after the seal. */
#define PROMOTED_AGAIN(absence) \
	DO(MOVE, B1), DO(ROUND, B1), DO(SERVER_STOP, A1), DO(STREAM, B1), \
	DO(SNAPSHOT, A2), DO(absence, A3), DO(NODE_ON, A1), DO(PROMOTE, A1), \
	DO(COMMIT, A1)

/* It resumes beside a reverted node. */
static const struct step resumed_with_seal[] = {
	PROMOTED_AGAIN(SUSPEND), DO(NODE_OFF, A1), DO(REVERT, A2),
	DO(NODE_ON, A3), DO(NODE_ON, A2), DO(ROUND, A3), DO(ROUND, A3),
	DO(ROUND, B1), END
};

/* After a power failure and a rollback, only one journal has that promotion. */
static const struct step outvoted_with_seal[] = {
	PROMOTED_AGAIN(NODE_OFF), POWER_FAILS(A1), DO(REVERT, A2),
	DO(SITE_ON, A1), DO(ROUND, A3), DO(ROUND, A3), DO(ROUND, B1), END
};

/* The same faults, around whatever happens at one site. */
#define RESUMED(one, two, three) { \
	LATE(SNAPSHOT, two, 1), DO(SUSPEND, three), LATE(NODE_OFF, one, 1), \
	DO(REVERT, two), DO(NODE_ON, three), DO(NODE_ON, two), END }
#define OUTVOTED(one, two, three) { \
	LATE(SNAPSHOT, two, 1), DO(NODE_OFF, three), LATE(SITE_OFF, one, 0), \
	DO(REVERT, two), DO(SITE_ON, one), END }
/* clang-format on */

static const struct step resumed_at_a[] = RESUMED(A1, A2, A3);
static const struct step resumed_at_b[] = RESUMED(B1, B2, B3);
static const struct step outvoted_at_a[] = OUTVOTED(A1, A2, A3);
static const struct step outvoted_at_b[] = OUTVOTED(B1, B2, B3);

static const struct opening {
	const struct step *steps;
	uint32_t with, without; /* the kinds of random events */
} openings[] = {
	{ NULL, 0, 0 },
	{ unjournalled, 1u << CIB_SAVE | 1u << CIB_PUSH, 1u << REINSTALL },
	{ revived, 1u << CIB_SAVE | 1u << CIB_PUSH, 1u << REINSTALL },
	{ forgotten, 1u << REINSTALL, 1u << CIB_PUSH },
	{ resumed_with_seal, ROLLBACKS, 0 },
	{ outvoted_with_seal, ROLLBACKS, 0 },
	{ resumed_at_a, ROLLBACKS | 1u << MOVE, 0 },
	{ resumed_at_b, ROLLBACKS | 1u << MOVE, 0 },
	{ outvoted_at_a, ROLLBACKS | 1u << MOVE, 0 },
	{ outvoted_at_b, ROLLBACKS | 1u << MOVE, 0 },
};

void opening_choose(struct world *w, uint64_t *seed)
{
	const uint32_t count = sizeof(openings) / sizeof(openings[0]);

	if (driver_random(seed, ONE_IN) != 0)
		return;
	w->opening = (uint8_t)(1 + driver_random(seed, count - 1));
	w->has_rollbacks = (openings[w->opening].with & ROLLBACKS) != 0;
	w->enabled |= openings[w->opening].with;
	w->enabled &= ~openings[w->opening].without;
}

/* Replaces a random step by the opening's next step, or keeps it. A long wait
 * leaves the power of that step's site alone. */
struct step opening_draw(const struct world *w, struct step random,
			 uint64_t *seed)
{
	const uint32_t power = ROLLBACKS | 1u << SITE_ON | 1u << NODE_ON |
			       1u << SITE_OFF | 1u << NODE_OFF;
	struct step next;

	if (!w->opening)
		return random;
	next = openings[w->opening].steps[w->opened];
	if (next.kind == EVENTS)
		return random;
	if ((next.c & IS_LATE) && driver_random(seed, LATE_ONE_IN) != 0) {
		if ((power >> random.kind & 1) &&
		    random.a / NODES == next.a / NODES)
			random.kind = ROUND;
		return random;
	}
	next.c |= OF_OPENING;
	return driver_random(seed, RANDOM_ONE_IN) != 0 ? next : random;
}
