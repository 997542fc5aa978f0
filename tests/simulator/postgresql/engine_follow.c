/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The entries that set and read whom this node's standby follows. */
#include "invariants/invariants.h"
#include "postgresql/server.h"

enum { PATIENCE_MS = 1500 };

enum vouch_error_code pg_report_check(const struct pg_server *server,
				      struct vouch_error *error)
{
	if (!sim_file_read(server->node, SIM_PGDATA "/" VOUCH_PG_REPORT))
		return VOUCH_OK;
	return vouch__error_set(error, VOUCH_E_BUSY,
				"the agent has yet to withdraw its report");
}

enum vouch_error_code pg_service_write(struct pg_server *server, int upstream,
				       unsigned name, struct vouch_error *error)
{
	sim_boundary("engine.service_write");
	VOUCH_TRY(pg_writable_check(server, error));
	if (upstream != SIM_NO_NODE) {
		VOUCH_TRY(pg_report_check(server, error));
		invariants_upstream(upstream, name);
	}
	server->data.has_service = 1;
	server->data.upstream = upstream;
	server->data.name = name;
	pg_changed();
	return VOUCH_OK;
}

/* The WAL receiver flushes what it has written before it exits. The signal
 * stays pending if the caller gives up. */
static enum vouch_error_code receiver_end(struct pg_server *server,
					  struct vouch_deadline deadline,
					  struct vouch_error *error)
{
	struct pg_run *run = &server->run;
	struct pg_session session;
	const enum vouch_error_code code = pg_connect(
		"engine.receiver_end", NULL, deadline, &session, error);

	if (run->phase != PG_STARTING || run->stop_at || run->hang)
		VOUCH_TRY(code);
	session.deadline = vouch__deadline_within(deadline, PATIENCE_MS);
	run->receiver_must_exit = run->receiver.session != 0;
	while (run->phase != PG_PRIMARY && run->received &&
	       server->data.written != server->data.flushed)
		VOUCH_TRY(pg_await(&session, error));
	run->receiver.session = run->receiver_must_exit = 0;
	run->connect_at = sim_now();
	pg_changed();
	return VOUCH_OK;
}

int pg_is_held(const struct pg_server *server)
{
	return server->run.phase != PG_PRIMARY && !server->run.is_starved &&
	       (server->run.is_replay_paused ||
		(server->data.delay_ms && !server->data.is_delay_suspended));
}

const struct pg_row *pg_epoch_shown(const struct pg_server *server)
{
	const struct pg_record *last = server->data.replayed;
	const struct pg_record *published = server->run.published;

	if (published && published->timeline == last->timeline &&
	    published->end > last->end)
		last = published;
	return pg_row_find(last, PG_EPOCHS, SIM_NO_NODE);
}

void pg_replay_finish(struct pg_server *server, struct vouch_deadline deadline)
{
	const struct pg_directory *data = &server->data;

	deadline = vouch__deadline_in(vouch__deadline_left_ms(deadline) / 3);
	while (server->run.phase == PG_STANDBY && !server->run.is_starved &&
	       !pg_is_held(server) &&
	       (data->replayed != data->flushed || !server->run.received))
		if (!sim_await(pg_servers, deadline))
			return;
}

static enum vouch_error_code disconnect(const struct vouch_config *config,
					int runs,
					struct vouch_deadline deadline,
					struct vouch_error *error)
{
	struct pg_server *server = pg_enter(NULL, config);

	VOUCH_TRY(pg_service_write(server, SIM_NO_NODE, PG_UNNAMED, error));
	return pg_leave("engine.disconnect done",
			runs ? receiver_end(server, deadline, error)
			     : VOUCH_OK);
}

static enum vouch_error_code member_follow(const struct vouch_config *config,
					   const struct vouch_member *member,
					   int relays,
					   struct vouch_deadline deadline,
					   struct vouch_error *error)
{
	struct pg_server *server = pg_enter(NULL, config);
	struct pg_session session;

	VOUCH_TRY(
		pg_connect("engine.follow", member, deadline, &session, error));
	VOUCH_TRY(pg_service_write(
		server, session.server->node,
		relays ? PG_RELAYED
		       : pg_standby_name(session.server, server->node),
		error));
	return pg_leave("engine.follow done",
			receiver_end(server, deadline, error));
}

static enum vouch_error_code follow(const struct vouch_config *config,
				    const char *holder,
				    struct vouch_deadline deadline,
				    vouch_tell *progress,
				    struct vouch_error *error)
{
	const struct vouch_member *member =
		holder ? vouch__config_member(config, holder) : NULL;
	struct pg_server *server = pg_enter(NULL, config);

	(void)progress;
	if (member)
		return member_follow(config, member, 0, deadline, error);
	VOUCH_TRY(disconnect(config, 1, deadline, error));
	server->data.reserved = 0;
	if (server->run.phase == PG_STANDBY && pg_is_held(server))
		server->run.published = server->data.flushed;
	pg_replay_finish(server,
			 vouch__deadline_within(deadline, 3 * PATIENCE_MS));
	return VOUCH_OK;
}

static enum vouch_error_code relay_follow(const struct vouch_config *config,
					  const struct vouch_member *member,
					  const struct vouch_member *former,
					  struct vouch_deadline deadline,
					  struct vouch_error *error)
{
	(void)former;
	return member_follow(config, member, 1, deadline, error);
}

static enum vouch_error_code follow_soon(const struct vouch_config *config,
					 const struct vouch_member *member,
					 struct vouch_deadline deadline,
					 struct vouch_error *error)
{
	struct pg_session session;

	VOUCH_TRY(pg_connect("engine.follow_soon", member, deadline, &session,
			     error));
	while (session.server->run.phase != PG_PRIMARY)
		VOUCH_TRY(pg_await(&session, error));
	pg_enter("engine.follow_soon wake", config)->run.connect_at = sim_now();
	pg_changed();
	return VOUCH_OK;
}

static enum vouch_answer follows(const struct vouch_config *config,
				 const char *holder)
{
	const struct pg_server *server = pg_enter("engine.follows", config);

	if (!pg_has_data(server) || !server->data.has_service)
		return VOUCH_UNKNOWN;
	return PG_ANSWER(vouch__config_member(config, holder) &&
			 server->data.upstream == sim_node_find(holder));
}

static int is_relayed(const struct vouch_config *config,
		      const struct vouch_member *member)
{
	const struct pg_server *server = pg_enter("engine.is_relayed", config);

	return pg_has_data(server) && server->data.name == PG_RELAYED &&
	       (!member ||
		server->data.upstream == sim_node_find(member->host));
}

static enum vouch_answer may_relay(const struct vouch_config *config)
{
	return pg_has_data(pg_enter("engine.may_relay", config))
		       ? VOUCH_YES
		       : VOUCH_UNKNOWN;
}

static enum vouch_answer heard(const struct vouch_config *config,
			       const struct vouch_member *member,
			       struct vouch_deadline deadline,
			       struct vouch_error *error)
{
	const struct pg_run *run = &pg_enter(NULL, config)->run;
	struct pg_session session, own;
	unsigned name;

	if (pg_connect("engine.heard", member, deadline, &session, error) !=
	    VOUCH_OK)
		return VOUCH_UNKNOWN;
	name = pg_standby_name(session.server, sim_here());
	if (pg_connect("engine.heard locally", NULL, deadline, &own, error) !=
		    VOUCH_OK &&
	    run->phase != PG_STARTING)
		return VOUCH_UNKNOWN;
	return PG_ANSWER(run->receiver.session &&
			 run->receiver.peer == session.server->node &&
			 run->receiver.name == name);
}

static enum vouch_answer hears(const struct vouch_config *config,
			       const struct vouch_member *primary,
			       const char *member,
			       struct vouch_deadline deadline,
			       struct vouch_error *error)
{
	const int node = sim_node_find(member);
	struct pg_session session;

	if (pg_connect(
		    "engine.hears", primary,
		    vouch__deadline_within(deadline, config->probe_timeout_ms),
		    &session, error) != VOUCH_OK)
		return VOUCH_UNKNOWN;
	return PG_ANSWER(node != SIM_NO_NODE &&
			 session.server->run.senders[node].session &&
			 session.server->run.senders[node].name ==
				 pg_standby_name(session.server, node));
}

static enum vouch_answer receives(const struct vouch_config *config,
				  const struct vouch_member *member,
				  struct vouch_deadline deadline,
				  struct vouch_error *error)
{
	struct pg_session session;

	(void)config;
	if (pg_connect("engine.receives", member, deadline, &session, error) !=
	    VOUCH_OK)
		return VOUCH_UNKNOWN;
	return PG_ANSWER(session.server->run.receiver.session);
}

static void replay_release(const struct vouch_config *config,
			   struct vouch_deadline deadline, vouch_tell *progress)
{
	struct pg_server *server = pg_enter("engine.replay_release", config);

	(void)progress;
	server->run.is_replay_paused = 0;
	server->data.is_delay_suspended = server->data.delay_ms != 0;
	pg_changed();
	pg_replay_finish(server, deadline);
}

static int is_delayed(const struct vouch_config *config,
		      struct vouch_deadline deadline)
{
	const struct pg_server *server = pg_enter(NULL, config);
	struct pg_session session;

	return (pg_connect("engine.is_delayed", NULL, deadline, &session,
			   NULL) == VOUCH_OK &&
		server->run.phase == PG_STANDBY && server->data.delay_ms) ||
	       server->data.is_delay_suspended;
}

static enum vouch_error_code delay_return(const struct vouch_config *config,
					  struct vouch_deadline deadline,
					  struct vouch_error *error)
{
	struct pg_server *server = pg_enter("engine.delay_return", config);
	struct pg_session session;

	if (!server->data.is_delay_suspended)
		return VOUCH_OK;
	VOUCH_TRY(pg_connect("engine.delay_return reload", NULL, deadline,
			     &session, error));
	server->data.is_delay_suspended = 0;
	return VOUCH_OK;
}

static enum vouch_error_code turn_take(const struct vouch_config *config,
				       const struct vouch_member *primary,
				       struct vouch_deadline deadline,
				       void **turn, struct vouch_error *error)
{
	struct pg_session session;

	(void)config;
	*turn = NULL;
	VOUCH_TRY(pg_connect("engine.turn_take", primary, deadline, &session,
			     error));
	while (session.server->run.turn &&
	       sim_process_exists(session.server->run.turn)) {
		const enum vouch_error_code code = pg_await(&session, error);

		if (code == VOUCH_E_TIMEOUT)
			return vouch__error_set(
				error, VOUCH_E_BUSY,
				"another standby is restarting");
		VOUCH_TRY(code);
	}
	session.server->run.turn = sim_self();
	*turn = &session.server->run.turn;
	return pg_leave("engine.turn_take done", VOUCH_OK);
}

void pg_follow_entries(struct vouch_engine *engine)
{
	engine->follow = follow;
	engine->relay_follow = relay_follow;
	engine->follow_soon = follow_soon;
	engine->disconnect = disconnect;
	engine->follows = follows;
	engine->is_relayed = is_relayed;
	engine->may_relay = may_relay;
	engine->heard = heard;
	engine->hears = hears;
	engine->receives = receives;
	engine->replay_release = replay_release;
	engine->is_delayed = is_delayed;
	engine->delay_return = delay_return;
	engine->turn_take = turn_take;
	engine->turn_release = pg_lock_release;
}
