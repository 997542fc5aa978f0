/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * What a server does by itself: it flushes and replays WAL, opens, leaves
 * recovery and shuts down. It takes one step at a time, so a fault can come
 * between any two steps. An idle server has no timer.
 */
#include "postgresql/server.h"
#include "invariants/invariants.h"

#include <sys/param.h>

struct pg_server pg_servers[SIM_NODES_MAX];

int pg_has_data(const struct pg_server *server)
{
	return server->data.system_id != 0 && !server->faults.is_unmounted;
}

int pg_can_start(const struct pg_server *server)
{
	return pg_has_data(server) && !server->run.id &&
	       !server->faults.has_bad_settings &&
	       !server->faults.lacks_tablespace &&
	       !sim_disk_error(server->node);
}

int pg_awaits_hot_standby(const struct pg_server *server)
{
	const struct pg_run *run = &server->run;

	return run->phase == PG_STARTING &&
	       server->data.control == PG_IN_RECOVERY &&
	       server->data.replayed->is_overflowed &&
	       run->replay_at <= sim_now() && run->incarnation[0] &&
	       !run->refuses_reads && !run->promote_at && !run->stop_at &&
	       !run->hang;
}

void pg_launch(struct pg_server *server)
{
	const struct pg_directory *data = &server->data;

	server->run = (struct pg_run){
		.id = pg_unique(),
		.phase = PG_STARTING,
		.began_us = (uint64_t)sim_wall_clock(server->node) * 1000,
		.connections = MAX(data->connections,
				   MAX(data->written->connections,
				       data->replayed->connections)),
		.replay_at = sim_now() + 30 + sim_random(200) +
			     server->faults.replay_ms,
	};
	sim_file_write(server->node, SIM_PGDATA "/postmaster.opts",
		       "postgres\n");
	sim_file_write(server->node, SIM_PGDATA "/postmaster.pid",
		       "1\n" SIM_PGDATA "\n");
	pg_changed();
}

static void production_begin(struct pg_server *server, struct pg_record *first)
{
	struct pg_directory *data = &server->data;
	struct pg_run *run = &server->run;

	first->connections = run->connections;
	first->is_overflowed = 0;
	data->written = data->flushed = data->replayed = first;
	data->control = PG_IN_PRODUCTION;
	data->part_end = 0;
	run->acknowledged = first;
	run->phase = PG_PRIMARY;
	run->promote_at = 0;
	run->receiver.session = 0;
	run->is_replay_paused = 0;
	sim_trace(server->node,
		  "PostgreSQL accepts writes on timeline %u at %X/%X",
		  first->timeline->number, VOUCH_LSN(first->lsn));
	sim_oracle_promoted(server->node);
	invariants_promotion(server->node);
}

void pg_launch_writable(struct pg_server *server)
{
	pg_launch(server);
	server->run.is_manual = 1;
	production_begin(server, pg_record_new(server->data.written, 56));
}

void pg_exit(struct pg_server *server, const char *why)
{
	if (!server->run.id)
		return;
	sim_trace(server->node, "PostgreSQL %s; its WAL ends at %X/%X", why,
		  VOUCH_LSN(server->data.written->end));
	server->run = (struct pg_run){ .phase = PG_DOWN };
	sim_wake(&server->run.id);
	pg_changed();
}

struct pg_record *pg_write(struct pg_server *server, uint64_t size)
{
	struct pg_record *record = pg_record_new(server->data.written, size);

	server->data.written = record;
	server->data.written_ms = sim_wall_clock(server->node);
	pg_changed();
	return record;
}

struct pg_record *pg_write_commit(struct pg_server *server)
{
	struct pg_record *record = pg_write(server, 104);

	record->is_commit = 1;
	record->committed_ms = sim_wall_clock(server->node);
	return record;
}

/* --- steps ---------------------------------------------------------------- */

static int flush_step(struct pg_server *server)
{
	struct pg_directory *data = &server->data;

	if (data->flushed == data->written || server->faults.blocks_wal)
		return 0;
	if (sim_disk_error(server->node)) {
		if (!data->before_hole)
			pg_hole_begin(data);
		pg_exit(server, "could not flush its WAL");
		return 1;
	}
	data->flushed = data->written;
	if (server->run.phase == PG_PRIMARY)
		data->replayed = data->flushed;
	else if (server->run.received)
		server->run.received = data->flushed->end;
	return 1;
}

/* Returns the record up to which nothing holds replay back. */
static const struct pg_record *replay_target_find(struct pg_server *server)
{
	const struct pg_directory *data = &server->data;
	const struct pg_record *target = data->flushed;
	const int is_delayed = data->delay_ms && !data->is_delay_suspended &&
			       !server->run.promote_at;
	const int64_t delay =
		data->delay_ms + sim_now() - sim_wall_clock(server->node);

	for (const struct pg_record *it = target; it != data->replayed;
	     it = it->previous) {
		const int starves = it->connections > server->run.connections &&
				    !server->run.refuses_reads;

		if (starves ||
		    (is_delayed && it->is_commit &&
		     !pg_time_reach(server, it->committed_ms + delay))) {
			target = it->previous;
			server->run.is_starved = starves;
		}
	}
	return target;
}

static int replay_step(struct pg_server *server)
{
	struct pg_directory *data = &server->data;
	struct pg_run *run = &server->run;
	const struct pg_record *before = data->replayed;

	if (run->phase == PG_PRIMARY ||
	    (!run->received && data->flushed != data->written) ||
	    !pg_time_reach(server, run->replay_at))
		return 0;
	run->replay_at = 0;
	/* A former primary is consistent only at the end of its WAL. */
	if (data->control == PG_IN_PRODUCTION)
		data->replayed = data->flushed;
	if (data->control != PG_IN_RECOVERY) {
		data->control = PG_IN_RECOVERY;
		return 1;
	}
	if (run->phase == PG_STARTING &&
	    (run->refuses_reads || !before->is_overflowed)) {
		run->phase = PG_STANDBY;
		return 1;
	}
	if (run->is_replay_paused && !run->promote_at)
		return 0;
	data->replayed = replay_target_find(server);
	/* Only a server that accepts queries pauses for a setting. */
	if (run->is_starved && run->phase == PG_STARTING &&
	    data->replayed->is_overflowed) {
		pg_exit(server, "has insufficient parameter settings");
		return 1;
	}
	if (run->received || data->replayed != data->written)
		return data->replayed != before;
	/* Streaming is requested from the beginning of a segment. */
	run->received = data->written->end - data->written->end % PG_SEGMENT;
	run->connect_at = sim_now();
	return 1;
}

static int promotion_step(struct pg_server *server)
{
	const struct pg_directory *data = &server->data;
	const struct pg_run *run = &server->run;

	if (!run->promote_at || server->faults.blocks_wal ||
	    !pg_time_reach(server, run->promote_at))
		return 0;
	if (server->faults.crashes_in_promotion || run->is_starved ||
	    sim_disk_error(server->node))
		pg_exit(server, "failed in its promotion");
	else if (data->replayed == data->written)
		production_begin(
			server,
			pg_timeline_begin(data->written,
					  MAX(data->reserved,
					      data->written->timeline->number) +
						  1));
	else
		return 0;
	return 1;
}

/* A primary exits when each connected standby has its shutdown checkpoint. */
static int shutdown_step(struct pg_server *server)
{
	struct pg_directory *data = &server->data;

	if (server->faults.blocks_wal ||
	    !pg_time_reach(server, server->run.stop_at))
		return 0;
	if (sim_disk_error(server->node)) {
		pg_exit(server, "failed in its shutdown");
		return 1;
	}
	if (server->run.phase != PG_PRIMARY) {
		if (data->control == PG_IN_RECOVERY)
			data->control = PG_SHUT_DOWN_IN_RECOVERY;
	} else if (data->control == PG_IN_PRODUCTION) {
		struct pg_record *checkpoint = pg_write(server, 120);

		checkpoint->checkpoint = checkpoint->lsn;
		checkpoint->is_overflowed = 0;
		data->flushed = data->replayed = checkpoint;
		data->control = PG_SHUT_DOWN;
		return 1;
	} else {
		VOUCH_EACH (sender, server->run.senders, sim_node_count)
			if (sender->session &&
			    sender->reported < data->flushed->end)
				return 0;
	}
	sim_file_remove(server->node, SIM_PGDATA "/postmaster.pid");
	pg_exit(server, "was shut down");
	return 1;
}

static void step(int node, intptr_t at)
{
	struct pg_server *server = &pg_servers[node];

	VOUCH_EACH (due, server->step_at, 2)
		if (*due == at)
			*due = 0;
	if (!server->run.id || server->run.hang)
		return;
	if (flush_step(server) || pg_senders_step(server) ||
	    (server->run.stop_at
		     ? shutdown_step(server)
		     : replay_step(server) || promotion_step(server) ||
			       pg_receiver_step(server)))
		pg_changed();
}

int pg_time_reach(struct pg_server *server, int64_t at)
{
	int64_t *due = &server->step_at[at > sim_now() + 2];

	if (at <= sim_now())
		return 1;
	if (!*due || at < *due) {
		*due = at;
		sim_timer(server->node, at - sim_now(), step, (intptr_t)at);
	}
	return 0;
}

void pg_changed(void)
{
	VOUCH_EACH (server, pg_servers, sim_node_count)
		if (server->run.id)
			(void)pg_time_reach(server,
					    sim_now() + 1 + sim_random(2));
	sim_wake(pg_servers);
}

/* --- data directories and clients ----------------------------------------- */

void pg_directory_install(struct pg_server *server,
			  const struct pg_directory *data)
{
	server->data = (struct pg_directory){
		.system_id = data->system_id,
		.identity = pg_unique(),
		.control = PG_IN_PRODUCTION,
		.written = data->flushed,
		.flushed = data->flushed,
		.replayed = data->flushed,
		.written_ms = sim_wall_clock(server->node),
		.upstream = SIM_NO_NODE,
		.connections = data->connections,
		.lacks_files = data->lacks_files,
	};
	sim_file_remove(server->node, SIM_PGDATA);
	sim_file_write(server->node, SIM_PGDATA "/PG_VERSION", "17\n");
	sim_file_write(server->node, SIM_PGDATA "/global/pg_control", "");
	sim_file_write(server->node, SIM_PGDATA "/postgresql.conf", "");
}

void sim_server_create(int node)
{
	static const struct pg_timeline first = { .number = 1 };
	static const struct pg_record origin = {
		.timeline = &first,
		.lsn = PG_SEGMENT + 40,
		.end = PG_SEGMENT + 160,
		.checkpoint = PG_SEGMENT + 40,
	};
	const struct pg_directory data = {
		.system_id = UINT64_C(7400000000000000000) + pg_unique(),
		.flushed = &origin,
		.connections = 100,
	};

	pg_directory_install(&pg_servers[node], &data);
	pg_launch_writable(&pg_servers[node]);
}

int sim_server_clone(int node, int source)
{
	struct pg_server *server = &pg_servers[node];

	if (node == source || server->run.id || server->faults.is_unmounted ||
	    pg_servers[source].run.phase < PG_STANDBY ||
	    !sim_link_connects(SIM_NETWORK_DATABASE, node, source))
		return 0;
	pg_directory_install(server, &pg_servers[source].data);
	return 1;
}

int sim_server_is_primary(int node)
{
	return pg_servers[node].run.phase == PG_PRIMARY;
}

int sim_server_is_manual(int node)
{
	return pg_servers[node].run.is_manual;
}

int sim_server_commit(int node, int commit)
{
	struct pg_server *server = &pg_servers[node];
	const struct pg_run *run = &server->run;

	if (!sim_node_runs(node) || run->phase != PG_PRIMARY || run->stop_at ||
	    run->hang || run->refuses_clients || pg_holds_reads(run))
		return 0;
	pg_write_commit(server)->commit = commit;
	if (server->faults.crashes_with_clients)
		pg_exit(server, "crashed in a client's statement");
	return 1;
}

int sim_server_has_commit(int node, int commit)
{
	const struct pg_record *record = pg_servers[node].data.written;

	while (record && record->commit != commit)
		record = record->previous;
	return record != NULL;
}
