/* SPDX-License-Identifier: GPL-2.0-or-later */
/* With these events a script requires more than every schedule can promise. */
#include "invariants/invariants.h"
#include "judge/judge.h"
#include "postgresql/server.h"
#include "schedule.h"

static int expects_copies;

int standby_expect(struct sim_target target)
{
	if (sim_server_is_primary(target.node))
		sim_fail("forbidden promotion", "%s is a primary",
			 sim_nodes[target.node].name);
	return 1;
}

/* From here on, the script must not remove WAL from any disk. */
int copies_expect(struct sim_target target)
{
	(void)target;
	expects_copies = 1;
	return 1;
}

SIM_REPLACE(void, sim_oracle_acknowledged)(int node, int commit, int k)
{
	int copies = 0;

	for (int other = 0; expects_copies && other < sim_node_count; other++)
		copies += other != node && sim_server_has_commit(other, commit);
	if (expects_copies && copies < k)
		sim_fail("false acknowledgement",
			 "%d of %d standbys have commit %d", copies, k, commit);
	__real_sim_oracle_acknowledged(node, commit, k);
	invariants_acknowledgement(node, commit, k);
	sim_milestone_acknowledged(node, pg_servers[node].run.id, k);
}
