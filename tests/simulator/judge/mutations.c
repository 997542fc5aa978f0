/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The script `mutate` builds a program in which each mutated place of the
 * product calls this file. At most one mutation is switched on. */
#include "judge/judge.h"
#include "machine/control.h"

uint64_t mutation_chosen;
int mutations_are_listed;

int sim_mutation(unsigned number, int original, int mutated)
{
	/* A schedule begins with what the setup of its cluster has listed. */
	static uint8_t listed[MUTATIONS_MAX + 1][2];
	const int differs = !original != !mutated;

	if (mutations_are_listed && !listed[number][differs]) {
		listed[number][differs] = 1;
		(void)fprintf(sim_output, "%s %u\n",
			      differs ? "CHANGED" : "REACHED", number);
	}
	return number == mutation_chosen ? mutated : original;
}
