/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A lasting fault ends an action at its first call, so the error handling of
 * the later calls never runs. Here a single call fails, and all others succeed.
 */
#include "invariants/invariants.h"
#include "machine/internal.h"

static struct {
	int is_due;
	enum sim_call kind;
	int spared; /* so many calls of that kind still succeed */
} failures[SIM_NODES_MAX];

void sim_call_fail(int node, enum sim_call kind, int spared)
{
	failures[node].is_due = 1;
	failures[node].kind = kind;
	failures[node].spared = spared;
}

void sim_call_spare(int node)
{
	failures[node].is_due = 0;
}

int sim_call_fails(enum sim_call kind)
{
	static const char *const names[SIM_CALLS] = { "read", "write",
						      "cluster request",
						      "connection" };
	const int node = sim_here();

	if (!self || !failures[node].is_due || failures[node].kind != kind ||
	    failures[node].spared-- > 0)
		return 0;
	sim_call_spare(node);
	sim_trace(node, "a %s of %s fails", names[kind], self->action);
	invariants_call_failure();
	return 1;
}
