/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The judge checks each verdict, also one that no client would notice. */
#ifndef VOUCH_SIMULATOR_JUDGE_H
#define VOUCH_SIMULATOR_JUDGE_H

#include "kernel/decide.h"
#include "model.h"

/* If this is set, only the clients' oracle can fail a schedule. */
extern int judge_is_off;

/* Asks the kernel, and fails the schedule if its verdict is wrong. */
void judge_evidence(const struct vouch_evidence *evidence);
/* Returns what is wrong with the verdict, or NULL. */
const char *judge_objection(const struct vouch_evidence *evidence,
			    const struct vouch_verdict *verdict);

/* Loads a shared object that has a kernel with a seeded bug. Its path is
 * printed once the judge objects to its verdict. Returns false after printing
 * an error. */
int seeded_kernel_load(const char *path);
/* If this is set, those kernels also decide on variations of the evidence. */
extern int seeded_kernels_vary;

/* --- checks.c --- */

/* Collects evidence in a simulated process. Returns false if that fails. */
int check_collect(struct vouch_evidence *evidence);

/* --- variations.c --- */

struct variation {
	struct vouch_evidence evidence;
	unsigned seed;
	/* These describe the last change. */
	void *changed;
	size_t size;
	char old[VOUCH_NAME_SIZE];
};

/* Changes or removes one random fact. The result may be malformed. */
void variation_apply(struct variation *it);
void variation_undo(struct variation *it);

/* --- expectations.c --- */

int standby_expect(struct sim_target target);
int copies_expect(struct sim_target target);

/* --- mutations.c --- */

enum { MUTATIONS_MAX = 1000 };
/* The mutations are numbered from 1. */
extern uint64_t mutation_chosen;
/* If this is set, each schedule prints the mutations that it reaches. */
extern int mutations_are_listed;
/* Returns the value of a condition, which is `mutated` for the chosen one. */
int sim_mutation(unsigned number, int original, int mutated);

/* --- transitions.c --- */

int fact_orders_begin(struct sim_target target);

#endif
