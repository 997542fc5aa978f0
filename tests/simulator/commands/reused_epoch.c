/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The administrator follows vetoed-promotion.md, "Two promotions have the same
 * epoch". The ordinary repairs then end standby mode, and rejoin the nodes.
 */
#include "commands/administration.h"
#include "pacemaker/daemons.h"
#include "schedule.h"

enum { CLEANUPS = 2, SETTLE_MS = 60000 };

/* Records are numbered in the order in which the simulator has created them. */
static uint32_t promotion_order(const struct pg_record *wal)
{
	while (wal->previous && wal->previous->timeline == wal->timeline)
		wal = wal->previous;
	return wal->crc;
}

static const struct pg_record *last_primary_wal(void)
{
	const struct pg_record *last = NULL;

	VOUCH_EACH (server, pg_servers, sim_node_count) {
		const struct pg_record *wal = server->data.written;

		if (wal && (!last || pg_wal_contains(wal, last) ||
			    promotion_order(wal) > promotion_order(last)))
			last = wal;
	}
	return last;
}

/* Returns true if the WAL ends on another timeline with the same number. */
static int is_twin(const struct pg_record *wal, const struct pg_record *kept)
{
	return wal && wal->timeline != kept->timeline &&
	       wal->timeline->number == kept->timeline->number;
}

/* Returns true if the CIB had another node's grant for the epoch of that row.
 */
static int other_grant_delete(const struct pg_row *row)
{
	const struct configuration *it = &daemons[row->node].cib.configuration;
	const struct vouch_cluster_grant *last;

	if (!cib_is_current(row->node) || it->grant_count == 0)
		return 0;
	last = it->grants[it->grant_count - 1];
	if (last->epoch != row->epoch || last->outcome == VOUCH_GRANT_VOID ||
	    sim_node_find(last->holder) == row->node)
		return 0;
	sim_count("repair: the other grant of a reused epoch is deleted");
	sim_trace(row->node, "the grant of %s is deleted", last->holder);
	cib_edit(row->node)->grant_count--;
	cib_deliver();
	return 1;
}

static void event_apply(const char *name, unsigned nodes)
{
	EACH_NODE (node, nodes)
		if (event_find(name)->apply(
			    (struct sim_target){ .node = node }))
			sim_trace(node, "the runbook: %s", name);
	(void)cluster_settle(QUIET_MS, SETTLE_MS);
}

void reused_epoch_repair(void)
{
	const struct pg_record *kept = last_primary_wal();
	const struct pg_row *row =
		kept ? pg_row_find(kept, PG_EPOCHS, SIM_NO_NODE) : NULL;
	unsigned twins = 0;

	if (sim_is_standalone || !row)
		return;
	EACH_NODE (node, ALL_NODES)
		if (is_twin(pg_servers[node].data.written, kept))
			twins |= NODE(node);
	if (twins) {
		sim_count(
			"repair: the other side of a reused epoch is stopped");
		event_apply("node-standby", twins);
	}
	if (!other_grant_delete(row) && !twins)
		return;
	for (int i = 0; i < CLEANUPS && sim_primary() == SIM_NO_NODE; i++)
		event_apply("cleanup", ALL_NODES);
}
