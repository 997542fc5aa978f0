/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What happens to a server: faults, workloads and an administrator's acts. */
#include "exceptions.h"
#include "postgresql/server.h"

static struct pg_directory snapshots[SIM_NODES_MAX];

/* Returns the server if it runs, and if something can happen to it now. */
static struct pg_server *running(int node)
{
	return sim_node_runs(node) && pg_servers[node].run.id
		       ? &pg_servers[node]
		       : NULL;
}

static struct pg_server *in_phase(int node, enum pg_phase phase)
{
	struct pg_server *server = running(node);

	return server && server->run.phase == phase && !server->run.stop_at &&
			       !server->run.hang
		       ? server
		       : NULL;
}

/* Clients find a primary, beginning with the target. */
static struct pg_server *primary_find(struct sim_target target)
{
	struct pg_server *server = NULL;

	for (int i = 0; i < sim_node_count && !server; i++)
		server = in_phase((target.node + i) % sim_node_count,
				  PG_PRIMARY);
	return server;
}

/* Defines NAME_begin() and NAME_end() for a fault that is one field. */
#define LASTING(name, condition, field, value)                                 \
	static int name##_begin(struct sim_target target)                      \
	{                                                                      \
		if (!(condition) || pg_servers[target.node].field)             \
			return 0;                                              \
		pg_servers[target.node].field = value;                         \
		pg_changed();                                                  \
		return 1;                                                      \
	}                                                                      \
	static void name##_end(struct sim_target target)                       \
	{                                                                      \
		pg_servers[target.node].field = 0;                             \
		pg_changed();                                                  \
	}

/* clang-format off */
LASTING(hang, running(target.node), run.hang,
	target.value % 2 ? PG_DEADLOCKED : PG_SUSPENDED)
LASTING(full, running(target.node), run.is_full, 1)
LASTING(pause, in_phase(target.node, PG_STANDBY), run.is_replay_paused, 1)
LASTING(replay_lag, in_phase(target.node, PG_STANDBY), run.replay_at,
	sim_now() + 500 + 30 * target.value)
LASTING(delay, running(target.node), data.delay_ms, 3600000)
LASTING(archive, running(target.node), data.has_restore_command, 1)
LASTING(block, running(target.node), faults.blocks_wal, 1)
LASTING(lag, in_phase(target.node, PG_STANDBY), faults.lags, 1)
LASTING(reject, 1, faults.rejects_members, 1)
LASTING(firewall, 1, faults.has_firewall, 1)
LASTING(unreadable, 1, faults.has_unreadable_wal, 1)
LASTING(passfile, 1, faults.has_bad_passfile, 1)
LASTING(settings, 1, faults.has_bad_settings, 1)
LASTING(collation, 1, faults.has_other_collation, 1)
LASTING(unmount, 1, faults.is_unmounted, 1)
LASTING(tablespace, running(target.node), faults.lacks_tablespace, 1)
LASTING(promotion_crash, 1, faults.crashes_in_promotion, 1)
LASTING(crash_loop, 1, faults.crashes_with_clients, 1)
LASTING(slow_start, 1, faults.replay_ms, 2000 + 150 * target.value)
LASTING(slow_promotion, 1, faults.promotion_ms, 1000 + 100 * target.value)
LASTING(slow_stop, 1, faults.shutdown_ms, 1000 + 100 * target.value)
/* clang-format on */

/* --- crashes -------------------------------------------------------------- */

static int crash(struct sim_target target)
{
	if (!running(target.node))
		return 0;
	pg_exit(&pg_servers[target.node], "crashed");
	return 1;
}

static int is_caught_up(const struct pg_server *standby,
			const struct pg_server *primary)
{
	return standby->run.receiver.session &&
	       standby->run.receiver.session ==
		       primary->run.senders[standby->node].session &&
	       standby->data.flushed == primary->data.written &&
	       !standby->run.hang &&
	       sim_link_connects(SIM_NETWORK_DATABASE, standby->node,
				 primary->node);
}

/* A busy server nearly always has WAL that is only in the page cache. */
static int crash_unflushed(struct sim_target target)
{
	struct pg_server *server = &pg_servers[target.node];
	struct pg_server *primary = primary_find(target);

	if (primary == server) {
		(void)pg_write(server, 512);
	} else if (primary && is_caught_up(server, primary)) {
		server->data.written = pg_write(primary, 512);
		primary->data.flushed = primary->data.replayed =
			primary->data.written;
	}
	return crash(target);
}

static int flush_fail(struct sim_target target)
{
	struct pg_directory *data = &pg_servers[target.node].data;

	if (!crash_unflushed(target))
		return 0;
	if (!data->before_hole && data->flushed != data->written)
		pg_hole_begin(data);
	return 1;
}

/* The standbys have received different parts of a record that never ends. */
static int crash_in_record(struct sim_target target)
{
	struct pg_server *primary = primary_find(target);
	uint64_t page;

	if (!primary)
		return 0;
	page = primary->data.written->end / PG_PAGE;
	primary->data.part_end = (page + 2) * PG_PAGE;
	VOUCH_EACH (standby, pg_servers, sim_node_count)
		if (is_caught_up(standby, primary))
			standby->run.received = standby->data.part_end =
				(page + 1 +
				 (target.value >> standby->node & 1)) *
				PG_PAGE;
	pg_exit(primary, "crashed within a record");
	return 1;
}

static int unmount(struct sim_target target)
{
	if (sim_nodes[target.node].is_paused)
		return 0;
	(void)crash(target);
	return unmount_begin(target);
}

static int tablespace_lose(struct sim_target target)
{
	return tablespace_begin(target) && crash(target);
}

static int files_lose(struct sim_target target)
{
	if (!running(target.node) || !crash(target))
		return 0;
	pg_servers[target.node].data.lacks_files = 1;
	return 1;
}

static int long_replay(struct sim_target target)
{
	return running(target.node) && slow_start_begin(target) &&
	       crash(target);
}

static int checksum_fail(struct sim_target target)
{
	return running(target.node) &&
	       !pg_servers[target.node].run.has_checksum_failure++;
}

/* --- workloads ------------------------------------------------------------ */

/* Defines an event in which a client commits one change of the database. */
#define COMMITTED(name, change)                                                \
	static int name(struct sim_target target)                              \
	{                                                                      \
		struct pg_server *primary = primary_find(target);              \
                                                                               \
		if (primary)                                                   \
			pg_write_commit(primary)->change;                      \
		return primary != NULL;                                        \
	}

/* clang-format off */
COMMITTED(tables_drop, lacks_tables = 1)
COMMITTED(role_weaken, has_asynchronous_role ^= 1)
COMMITTED(bulk_load, end += PG_SEGMENT * (uint64_t)(1 + target.value))
COMMITTED(overflow_begin, is_overflowed = 1)
COMMITTED(overflow_commit, is_overflowed = 0)
/* clang-format on */

static void overflow_end(struct sim_target target)
{
	(void)overflow_commit(target);
}

/* The slots have reached their limit, and retain no WAL. */
static int wal_recycle(struct sim_target target)
{
	struct pg_server *primary = primary_find(target);

	if (!primary)
		return 0;
	primary->data.removed = primary->data.flushed->checkpoint;
	return 1;
}

/* --- an administrator's acts ---------------------------------------------- */

static int connections_raise(struct sim_target target)
{
	pg_servers[target.node].data.connections += 100;
	return 1;
}

static int manual_stop(struct sim_target target)
{
	struct pg_server *server = running(target.node);

	if (!server || server->run.stop_at)
		return 0;
	server->run.stop_at = sim_now() + 50;
	manual_primary_stop(target.node);
	pg_changed();
	return 1;
}

/* This is `pg_ctl restart -m immediate` without the agent's options. */
static int manual_launch(struct sim_target target,
			 void (*launch)(struct pg_server *))
{
	struct pg_server *server = &pg_servers[target.node];
	const int has_run = crash(target);

	if (!sim_node_runs(target.node) || !pg_can_start(server))
		return has_run;
	launch(server);
	server->data.hole_is_hidden = server->data.before_hole != NULL;
	server->run.is_manual = 1;
	return 1;
}

static int manual_start(struct sim_target target)
{
	return manual_launch(target, pg_launch);
}

static int manual_primary(struct sim_target target)
{
	const int has_effect = manual_launch(target, pg_launch_writable);

	if (sim_server_is_manual(target.node))
		outage_cause_add(CAUSE_MANUAL_START);
	return has_effect;
}

static int manual_promote(struct sim_target target)
{
	struct pg_server *server = in_phase(target.node, PG_STANDBY);

	if (!server || server->run.promote_at)
		return 0;
	server->run.is_manual = 1;
	server->run.promote_at = sim_now() + 20;
	outage_cause_add(CAUSE_MANUAL_PROMOTION);
	if (has_open_rival_claim(target.node))
		outage_cause_add(CAUSE_PROMOTION_BESIDE_CLAIM);
	pg_changed();
	return 1;
}

struct pg_directory pg_first_backup;

static int is_any_data_left(void)
{
	VOUCH_EACH (server, pg_servers, sim_node_count)
		if (pg_has_data(server))
			return 1;
	return 0;
}

/* The backup is some records older than the directory that it replaces. With a
 * negative value, a node without data gets a backup of the other node, or the
 * first backup if no node has data. */
static int backup_restore(struct sim_target target)
{
	struct pg_server *server = &pg_servers[target.node];
	const struct pg_server *source =
		target.value < 0 && !pg_has_data(server)
			? &pg_servers[target.other]
			: server;
	struct pg_directory backup = source->data;

	if (target.value < 0 && !is_any_data_left())
		backup = pg_first_backup;
	else if (!pg_has_data(source))
		return 0;
	if (!sim_node_runs(target.node))
		return 0;
	oracle_storage_lose(target.node, 0);
	(void)crash(target);
	for (int i = 0; i <= abs(target.value) % 16 && backup.flushed->previous;
	     i++)
		backup.flushed = backup.flushed->previous;
	pg_directory_install(server, &backup);
	outage_cause_add(CAUSE_BACKUP);
	return 1;
}

/* A running standby finds another server's timeline in the WAL archive. That
 * timeline begins before the end of the standby's WAL. */
static int timeline_stray(struct sim_target target)
{
	struct pg_server *server = in_phase(target.node, PG_STANDBY);
	const struct pg_record *fork = server ? server->data.replayed : NULL;

	if (!server)
		return 0;
	oracle_storage_lose(target.node, 0);
	for (int i = 0; i <= target.value % 16 && fork->previous; i++)
		fork = fork->previous;
	server->data.written = server->data.flushed = server->data.replayed =
		pg_timeline_begin(fork,
				  server->data.written->timeline->number + 1);
	server->data.part_end = 0;
	server->run.received = server->data.written->end;
	server->run.receiver.session = 0;
	outage_cause_add(CAUSE_BACKUP);
	pg_changed();
	return 1;
}

/* The files are overwritten, so the data directory keeps its identity. */
static int backup_overwrite(struct sim_target target)
{
	struct pg_directory *data = &pg_servers[target.node].data;
	const unsigned identity = data->identity;
	const int has_effect = backup_restore(target);

	data->identity = identity;
	return has_effect;
}

static const struct sim_event events[] = {
	{ "server-crash", 20, crash, NULL, 0 },
	{ "server-crash-unflushed", 10, crash_unflushed, NULL, 0 },
	{ "server-crash-in-record", 4, crash_in_record, NULL, 0 },
	{ "server-crash-loop", 2, crash_loop_begin, crash_loop_end, 0 },
	{ "server-hang", 5, hang_begin, hang_end, 0 },
	{ "server-full", 3, full_begin, full_end, 0 },
	{ "server-rejects-members", 3, reject_begin, reject_end, 0 },
	{ "server-firewall", 0, firewall_begin, firewall_end, 0 },
	{ "wal-unreadable", 0, unreadable_begin, unreadable_end, 0 },
	{ "wal-flush-error", 4, flush_fail, NULL, 0 },
	{ "wal-blocked", 8, block_begin, block_end, 0 },
	{ "wal-recycled", 1, wal_recycle, NULL, 1 },
	{ "wal-archive", 2, archive_begin, archive_end, 1 },
	{ "stream-lag", 15, lag_begin, lag_end, 0 },
	{ "replay-lag", 4, replay_lag_begin, replay_lag_end, 0 },
	{ "replay-pause", 2, pause_begin, pause_end, 0 },
	{ "replay-delay", 3, delay_begin, delay_end, 1 },
	{ "replay-long", 3, long_replay, slow_start_end, 0 },
	{ "promotion-crash", 3, promotion_crash_begin, promotion_crash_end, 0 },
	{ "promotion-slow", 3, slow_promotion_begin, slow_promotion_end, 0 },
	{ "shutdown-slow", 2, slow_stop_begin, slow_stop_end, 0 },
	{ "checksum-failure", 1, checksum_fail, NULL, 0 },
	{ "collation-change", 1, collation_begin, collation_end, 0 },
	{ "passfile-broken", 1, passfile_begin, passfile_end, 0 },
	{ "settings-broken", 2, settings_begin, settings_end, 0 },
	{ "data-unmounted", 2, unmount, unmount_end, 0 },
	{ "tablespace-missing", 1, tablespace_lose, tablespace_end, 0 },
	{ "tablespace-emptied", 0, files_lose, NULL, 0 },
	{ "backup-restored", 3, backup_restore, NULL, 0 },
	{ "backup-restored-in-place", 0, backup_overwrite, NULL, 0 },
	{ "foreign-timeline", 0, timeline_stray, NULL, 0 },
	{ "tables-dropped", 2, tables_drop, NULL, 0 },
	{ "subtransactions", 8, overflow_begin, overflow_end, 1 },
	{ "bulk-load", 3, bulk_load, NULL, 1 },
	{ "asynchronous-role", 1, role_weaken, NULL, 1 },
	{ "connections-raised", 2, connections_raise, NULL, 1 },
	{ "manual-stop", 3, manual_stop, NULL, 0 },
	{ "manual-start", 2, manual_start, NULL, 0 },
	{ "manual-primary", 2, manual_primary, NULL, 0 },
	{ "manual-promote", 2, manual_promote, NULL, 0 },
	{ 0 },
};

/* --- what happens to the machine ------------------------------------------ */

static void cache_drop(struct pg_directory *data)
{
	if (data->before_hole)
		data->flushed = data->before_hole;
	if (data->written != data->flushed) {
		data->part_end = 0;
		if (data->control == PG_SHUT_DOWN)
			data->control = PG_IN_PRODUCTION;
		data->replayed =
			pg_record_before(data->replayed, data->flushed->end);
	}
	data->written = data->flushed;
	data->before_hole = NULL;
}

static void power(int node, int is_on)
{
	struct pg_server *server = &pg_servers[node];

	if (!is_on) {
		/* The kernel may have written the cache back by itself. */
		if (sim_chance(20))
			server->data.flushed = server->data.written;
		cache_drop(&server->data);
		pg_exit(server, "lost its power");
		memset(server->step_at, 0, sizeof(server->step_at));
	}
	pg_changed();
}

static void pause_changed(int node, int is_paused)
{
	(void)node, (void)is_paused;
	pg_changed();
}

static void process_ended(int node, pid_t pid)
{
	if (pg_servers[node].run.claim == pid)
		pg_servers[node].run.claim = 0;
	VOUCH_EACH (server, pg_servers, sim_node_count)
		if (server->run.turn == pid)
			sim_wake(pg_servers);
}

static void reinstall(int node)
{
	pg_servers[node] = (struct pg_server){ .node = node };
}

static void init(void)
{
	for (int node = 0; node < sim_node_count; node++)
		reinstall(node);
}

static void snapshot(int node)
{
	snapshots[node] = pg_servers[node].data;
	cache_drop(&snapshots[node]);
}

static void rollback(int node)
{
	pg_servers[node].data = snapshots[node];
}

/* Delays, pauses and open transactions are no faults, so they stay. */
static void heal(void)
{
	VOUCH_EACH (server, pg_servers, sim_node_count) {
		server->faults = (struct pg_faults){ 0 };
		server->run.hang = PG_RESPONSIVE;
		server->run.is_full = server->run.has_checksum_failure = 0;
		server->run.replay_at = 0;
		/* Such a standby receives no WAL of the next timeline. */
		if (server->run.receiver.session &&
		    pg_servers[server->run.receiver.peer].data.written &&
		    server->data.replayed->timeline !=
			    pg_servers[server->run.receiver.peer]
				    .data.written->timeline)
			server->run.is_replay_paused = 0;
	}
	pg_changed();
}

const struct sim_model sim_postgresql = {
	.events = events,
	.init = init,
	.power = power,
	.pause = pause_changed,
	.network_changed = pg_changed,
	.process_ended = process_ended,
	.reinstall = reinstall,
	.snapshot = snapshot,
	.rollback = rollback,
	.heal = heal,
};
