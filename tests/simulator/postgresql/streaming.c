/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Streaming replication. A primary knows no members: it counts connections
 * under the names that it lists, and compares the numbers that they report. So
 * a diverged standby with a listed name acknowledges commits that it lacks. */
#include "invariants/invariants.h"
#include "postgresql/server.h"

/* The values that vouch pins. */
enum { RETRY_MS = 2000, RECEIVER_TIMEOUT_MS = 5000, SENDER_TIMEOUT_MS = 10000 };

static int responds(const struct pg_server *server, int peer)
{
	return sim_link_connects(SIM_NETWORK_DATABASE, server->node, peer) &&
	       !pg_servers[peer].run.hang;
}

/* Closes this end if the other end is known to be closed, or stays silent. */
static int close_step(struct pg_server *server, struct pg_stream *end,
		      const struct pg_stream *other, int timeout_ms)
{
	const int upstream =
		end == &server->run.receiver ? end->peer : server->node;

	if (responds(server, end->peer) &&
	    !pg_servers[upstream].faults.has_firewall) {
		end->timeout_at = 0;
		if (other->session == end->session)
			return 0;
	} else {
		if (!end->timeout_at)
			end->timeout_at = sim_now() + timeout_ms;
		if (!pg_time_reach(server, end->timeout_at))
			return 0;
	}
	end->session = 0;
	return 1;
}

/* --- the sending server --------------------------------------------------- */

unsigned pg_standby_name(const struct pg_server *server, int standby)
{
	return MAX(server->run.names[standby], PG_PLAIN);
}

int pg_sender_is_heard(const struct pg_server *server, int standby)
{
	const struct pg_stream *sender = &server->run.senders[standby];

	return sender->session && sender->name >= PG_PLAIN &&
	       (server->run.names[standby] <= PG_PLAIN ||
		sender->name == server->run.names[standby]);
}

static int is_replicated(const struct pg_run *run, uint64_t lsn)
{
	int count = 0;

	if (pg_has_module(run))
		return pg_is_released(run, lsn);
	VOUCH_EACH (member, run->contract.members, run->contract.count) {
		const struct pg_stream *sender = &run->senders[*member];

		if (!sender->session || sender->name != run->names[*member])
			continue;
		if (sender->reported >= lsn)
			count++;
		else if (run->contract.method == VOUCH_METHOD_FIRST)
			break;
	}
	return count >= run->contract.k;
}

/* A shutdown terminates the sessions that wait. */
static int acknowledgement_step(struct pg_server *server)
{
	struct pg_run *run = &server->run;
	const struct pg_record *before = run->acknowledged;
	const struct pg_record *last = server->data.flushed;

	if (run->phase != PG_PRIMARY || run->stop_at)
		return 0;
	while (last != before && !is_replicated(run, last->end))
		last = last->previous;
	for (run->acknowledged = last; last != before; last = last->previous)
		if (last->commit)
			sim_oracle_acknowledged(server->node, last->commit,
						pg_copies_required(run));
	return run->acknowledged != before;
}

int pg_senders_step(struct pg_server *server)
{
	int has_changed = pg_module_step(server);

	has_changed |= acknowledgement_step(server);
	pg_clients_read(server);
	VOUCH_EACH (sender, server->run.senders, sim_node_count)
		if (sender->session)
			has_changed |= close_step(
				server, sender,
				&pg_servers[sender->peer].run.receiver,
				SENDER_TIMEOUT_MS);
	return has_changed;
}

/* --- the receiving server ------------------------------------------------- */

/* The standby's slot serves one connection at a time. */
static int accepts(const struct pg_server *upstream,
		   const struct pg_server *standby, unsigned name)
{
	const struct pg_record *own = standby->data.written;
	const struct pg_run *run = &upstream->run;

	return run->phase >= (name == PG_RELAYED ? PG_STANDBY : PG_PRIMARY) &&
	       responds(standby, upstream->node) && !run->stop_at &&
	       !run->refuses_reads && !upstream->faults.rejects_members &&
	       !upstream->faults.has_firewall &&
	       !standby->faults.has_bad_passfile &&
	       !run->senders[standby->node].session &&
	       upstream->data.system_id == standby->data.system_id &&
	       upstream->data.removed <= own->end &&
	       pg_timeline_find(upstream->data.flushed, own->timeline->number);
}

/* Without the agent's command line, a standby takes any primary. */
static struct pg_server *upstream_find(const struct pg_server *server,
				       unsigned name)
{
	VOUCH_EACH (other, pg_servers, sim_node_count)
		if (other != server &&
		    (!server->run.incarnation[0] ||
		     other->node == server->data.upstream) &&
		    accepts(other, server, name))
			return other;
	return NULL;
}

/* The startup process requests WAL only when it has nothing left to replay. */
static int connect_step(struct pg_server *server)
{
	struct pg_run *run = &server->run;
	const unsigned name =
		run->incarnation[0] ? server->data.name : PG_UNNAMED;
	struct pg_server *upstream = upstream_find(server, name);
	struct pg_stream stream = { .name = name, .peer = server->node };

	if (!upstream || server->data.replayed != server->data.written) {
		run->connect_at = 0;
		return 0;
	}
	if (!run->connect_at)
		run->connect_at = sim_now() + sim_random(RETRY_MS);
	if (!pg_time_reach(server, run->connect_at))
		return 0;
	run->connect_at = sim_now() + RETRY_MS;
	stream.session = pg_unique();
	stream.reported = server->data.replayed->end;
	upstream->run.senders[server->node] = stream;
	stream.peer = upstream->node;
	run->receiver = stream;
	invariants_connection(server->node);
	run->received = MAX(run->received, stream.reported);
	sim_detail(server->node, "PostgreSQL streams from %s",
		   sim_nodes[stream.peer].name);
	return 1;
}

/* Returns what is sent next. A new timeline waits for the old one's replay. */
static const struct pg_record *batch_end(const struct pg_directory *data,
					 const struct pg_record *last)
{
	for (const struct pg_record *it = last; it != data->written;
	     it = it->previous)
		if (it->timeline != it->previous->timeline &&
		    it->previous != data->replayed)
			last = it->previous;
	return last;
}

static int transfer_step(struct pg_server *server, const struct pg_record *last,
			 struct pg_stream *sender)
{
	struct pg_directory *data = &server->data;

	if (sender->reported < server->run.received && !data->part_end) {
		sender->reported = server->run.received;
		return 1;
	}
	if (server->faults.lags || data->written != data->flushed ||
	    pg_wal_contains(data->written, last))
		return 0;
	if (!pg_wal_contains(last, data->written)) {
		/* Foreign WAL is flushed and reported before replay rejects it.
		 */
		if (last->timeline->number == data->written->timeline->number)
			sender->reported = MAX(sender->reported, last->end);
		server->run.receiver.session = 0;
		return 1;
	}
	last = batch_end(data, last);
	if (last == data->written)
		return 0;
	server->run.received = data->flushed->end;
	data->written = last;
	data->written_ms = sim_wall_clock(server->node);
	data->part_end = 0;
	return 1;
}

int pg_receiver_step(struct pg_server *server)
{
	struct pg_stream *receiver = &server->run.receiver;
	struct pg_server *upstream = &pg_servers[receiver->peer];
	struct pg_stream *sender = &upstream->run.senders[server->node];

	if (server->run.phase == PG_PRIMARY || !server->run.received)
		return 0;
	if (server->run.receiver_must_exit) {
		if (server->data.written != server->data.flushed)
			return 0;
		receiver->session = server->run.receiver_must_exit = 0;
		return 1;
	}
	if (!receiver->session)
		return connect_step(server);
	if (close_step(server, receiver, sender, RECEIVER_TIMEOUT_MS))
		return 1;
	return !receiver->timeout_at &&
	       transfer_step(server, upstream->data.flushed, sender);
}
