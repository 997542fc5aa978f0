/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Which commits of a manual primary vouch must keep (limits.md, "A server that
 * was started manually"). That depends on whether the agent had its chance to
 * detect the server, and never on what the agent has recorded.
 */
#include "exceptions.h"
#include "pacemaker/daemons.h"
#include "postgresql/server.h"
#include "schedule.h"

/* Until Pacemaker has written the CIB, a power failure can take the record. */
enum { DURABLE_MS = 1000, WATCH_MS = 20 };

static struct manual_run {
	unsigned id;
	int node, follows_seal, is_covered, is_stopped;
	uint64_t epoch;
	const struct pg_record *first;
	/* These describe the action that can detect the run. */
	const struct ring *ring;
	int is_start;
	int64_t ended_at;
} runs[STEPS_MAX];
static int run_count;

/* A backup from before the seal is detected only while its server runs. */
static int has_sealed_record(const struct pg_record *wal,
			     const struct vouch_cluster_seal *seal)
{
	while (wal && wal->lsn > seal->record_lsn)
		wal = wal->previous;
	return wal && wal->lsn == seal->record_lsn &&
	       wal->crc == seal->record_crc;
}

void manual_primary_begin(int node)
{
	const struct pg_server *server = &pg_servers[node];
	const struct pg_row *row =
		pg_row_find(server->data.written, PG_EPOCHS, SIM_NO_NODE);
	const struct vouch_cluster_seal *seal =
		daemons[node].cib.configuration.seal;

	if (!row || row->node != node)
		return;
	runs[run_count++] = (struct manual_run){
		.id = server->run.id,
		.node = node,
		.epoch = row->epoch,
		.first = server->data.written,
		.follows_seal = seal && seal->epoch == row->epoch &&
				has_sealed_record(server->data.written, seal),
	};
}

/* The agent cannot query a server that the administrator is shutting down. */
void manual_primary_stop(int node)
{
	VOUCH_EACH (run, runs, run_count)
		run->is_stopped |=
			run->node == node && run->id == pg_servers[node].run.id;
}

static int is_last_primary(const struct manual_run *run)
{
	const struct configuration *it = &daemons[run->node].cib.configuration;

	/* That CIB may have lost the grant of a successor. */
	return oracle_was_promoted_last(run->node) && it->grant_count > 0 &&
	       it->grants[it->grant_count - 1]->epoch == run->epoch;
}

/* With two_node, each half of a split has only its own records. */
static int reaches_majority(int node)
{
	int count = 0;

	EACH_NODE (other, ALL_NODES & ~cluster_faults.unwritten)
		count += daemons[other].ring == daemons[node].ring &&
			 cib_is_current(other);
	return 2 * count > sim_node_count && cib_is_current(node) &&
	       !(cluster_faults.unresponsive & NODE(node));
}

static int is_detectable(const struct manual_run *run)
{
	const struct pg_server *server = &pg_servers[run->node];

	return (server->run.id == run->id && !run->is_stopped) ||
	       (run->is_start && run->follows_seal && pg_has_data(server) &&
		pg_wal_contains(server->data.written, run->first));
}

static void action_watch(int no_node, intptr_t index)
{
	struct manual_run *run = &runs[index];

	if (!run->ring)
		return;
	if (run->ring != daemons[run->node].ring ||
	    !reaches_majority(run->node)) {
		run->ring = NULL;
		run->is_covered = 0;
	} else if (!run->is_covered || sim_now() < run->ended_at + DURABLE_MS) {
		sim_timer(no_node, WATCH_MS, action_watch, index);
	}
}

void manual_action_begin(int node, int is_start)
{
	VOUCH_EACH (run, runs, run_count) {
		if (run->node != node || run->is_covered)
			continue;
		run->is_start = is_start;
		run->ring = is_detectable(run) ? daemons[node].ring : NULL;
		action_watch(SIM_NO_NODE, run - runs);
	}
}

void manual_action_end(int node)
{
	VOUCH_EACH (run, runs, run_count) {
		if (run->node != node || run->is_covered || !run->ring)
			continue;
		/* A server that has crashed meanwhile may have gone unseen. */
		run->is_covered = is_last_primary(run) &&
				  reaches_majority(node) &&
				  (is_detectable(run) ||
				   (!run->is_start && !run->is_stopped &&
				    pg_servers[node].data.written &&
				    pg_servers[node].data.written->checkpoint >
					    run->first->lsn));
		run->ended_at = sim_now();
		if (run->is_covered) {
			sim_trace(node, "the manual primary must be known now");
			sim_count("manual primaries that vouch must detect");
		} else {
			run->ring = NULL;
		}
	}
}

int manual_run_is_covered(unsigned id)
{
	VOUCH_EACH (run, runs, run_count)
		if (run->id == id)
			return run->is_covered;
	return 0;
}
