/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Kernels with a seeded bug decide beside the real kernel, and their verdicts
 * have no effect. So one run searches for all of their bugs at once.
 */
#include <dlfcn.h>
#include <sys/mman.h>

#include "judge/judge.h"
#include "kernel/rules.h"
#include "schedule.h"

enum { KERNELS_MAX = 256, PATTERNS = 1 << 20, TRIALS_PER_PATTERN = 12 };
enum { WALKS = 20, CHANGES_PER_WALK = 150 };

int seeded_kernels_vary;

static struct kernel {
	const char *path;
	__typeof__(vouch__decide) *decide;
	_Atomic int is_found;
} * kernels;
static int kernel_count;
static uint8_t *trials;
/* These are too large for the memory that each schedule restores. */
static struct {
	struct variation varied;
	struct vouch_verdict correct, seeded;
} * work;

int seeded_kernel_load(const char *path)
{
	void *object = dlopen(path, RTLD_NOW);
	void *decide = object ? dlsym(object, "vouch__decide") : NULL;

	if (!decide || kernel_count == KERNELS_MAX) {
		(void)fprintf(stderr, "%s\n",
			      decide ? "too many kernels" : dlerror());
		return 0;
	}
	if (!kernels) {
		kernels = shared_memory(KERNELS_MAX * sizeof(*kernels));
		trials = shared_memory(PATTERNS);
		work = mmap(NULL, sizeof(*work), PROT_READ | PROT_WRITE,
			    MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
		if (work == MAP_FAILED)
			sim_fail("simulator", "could not map memory: %m");
	}
	kernels[kernel_count].path = path;
	memcpy(&kernels[kernel_count++].decide, &decide, sizeof(decide));
	return 1;
}

/* Verdicts with the same findings have the same pattern. */
static uint32_t pattern_of(const struct vouch_verdict *verdict)
{
	uint32_t pattern = 0;

	VOUCH_EACH (finding, verdict->findings, verdict->finding_count)
		pattern =
			(pattern * 1009 + finding->reason) * 31 + finding->node;
	return pattern % PATTERNS;
}

/* A bug counts as found only where the judge accepts the correct verdict. */
static void kernels_try(const struct vouch_evidence *evidence,
			const struct vouch_verdict *correct)
{
	if (judge_objection(evidence, correct))
		return;
	VOUCH_EACH (kernel, kernels, kernel_count) {
		const char *objection;

		if (kernel->is_found)
			continue;
		kernel->decide(evidence, &work->seeded);
		objection = judge_objection(evidence, &work->seeded);
		if (objection && kernel->is_found++ == 0)
			(void)fprintf(sim_output, "FOUND %s: %s\n",
				      kernel->path, objection);
	}
}

/* The rules are checked in the order of their numbers. */
static unsigned progress_of(const struct vouch_verdict *verdict)
{
	return verdict->permitted == 1 ? UINT_MAX : verdict->deciding_rule;
}

__typeof__(vouch__decide) __real_vouch__decide;

/* A change stays unless an earlier rule then vetoes. So the evidence loses its
 * redundant proofs, until a single rule decides. */
static void variations_walk(const struct vouch_evidence *evidence,
			    const struct vouch_verdict *verdict)
{
	unsigned progress = progress_of(verdict);
	uint32_t pattern = pattern_of(verdict);

	work->varied.evidence = *evidence;
	for (int i = 0; i < CHANGES_PER_WALK; i++) {
		variation_apply(&work->varied);
		__real_vouch__decide(&work->varied.evidence, &work->correct);
		if (progress_of(&work->correct) > VOUCH_RULE_GRANTS_AGREE &&
		    pattern_of(&work->correct) != pattern)
			kernels_try(&work->varied.evidence, &work->correct);
		if (progress_of(&work->correct) < progress) {
			variation_undo(&work->varied);
			continue;
		}
		progress = progress_of(&work->correct);
		pattern = pattern_of(&work->correct);
	}
}

/* This includes the evidence that vouch supposes in its search for advice. */
SIM_REPLACE(void, vouch__decide)
(const struct vouch_evidence *evidence, struct vouch_verdict *correct)
{
	__real_vouch__decide(evidence, correct);
	if (!kernels || trials[pattern_of(correct)] >= TRIALS_PER_PATTERN)
		return;
	kernels_try(evidence, correct);
	if (trials[pattern_of(correct)]++ > 0 || !seeded_kernels_vary ||
	    progress_of(correct) < VOUCH_RULE_COVERAGE)
		return;
	work->varied.seed = (unsigned)sim_now();
	for (int i = 0; i < WALKS; i++)
		variations_walk(evidence, correct);
}
