/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The engine's table, and the sessions through which its entries query. */
#include "postgresql/server.h"

SIM_REPLACE(const struct vouch_engine *, vouch__engine_find)(const char *name)
{
	static struct vouch_engine engine;

	if (!engine.name) {
		engine.name = "postgresql";
		engine.refuses_reads = 1;
		pg_admin_entries(&engine);
		pg_control_entries(&engine);
		pg_files_entries(&engine);
		pg_follow_entries(&engine);
		pg_local_entries(&engine);
		pg_module_entries(&engine);
		pg_probe_entries(&engine);
		pg_rows_entries(&engine);
		pg_wal_entries(&engine);
	}
	return name && strcmp(name, engine.name) == 0 ? &engine : NULL;
}

struct pg_server *pg_enter(const char *call, const struct vouch_config *config)
{
	static struct pg_server elsewhere;

	if (call)
		sim_boundary(call);
	return strcmp(config->pgdata, SIM_PGDATA) == 0 ? &pg_servers[sim_here()]
						       : &elsewhere;
}

enum vouch_error_code pg_leave(const char *call, enum vouch_error_code code)
{
	sim_boundary(call);
	return code;
}

enum vouch_error_code pg_readable_check(const struct pg_server *server,
					struct vouch_error *error)
{
	if (pg_has_data(server))
		return VOUCH_OK;
	return vouch__error_set(error, VOUCH_E_NOT_FOUND,
				"the data directory contains no database");
}

enum vouch_error_code pg_writable_check(const struct pg_server *server,
					struct vouch_error *error)
{
	VOUCH_TRY(pg_readable_check(server, error));
	if (!sim_disk_error(server->node))
		return VOUCH_OK;
	return vouch__error_set(error, VOUCH_E_IO,
				"could not write to the data directory: %s",
				strerror(sim_disk_error(server->node)));
}

static enum vouch_error_code session_fail(const struct pg_session *session,
					  enum vouch_error_code code,
					  const char *text,
					  struct vouch_error *error)
{
	(void)vouch__error_set(error, code, "%s: %s",
			       sim_nodes[session->server->node].name, text);
	return code;
}

static enum vouch_error_code response_await(const struct pg_session *session,
					    struct vouch_error *error)
{
	const struct pg_server *server = session->server;

	while (vouch__deadline_left_ms(session->deadline) > 0) {
		if (!server->run.hang &&
		    (server->node == sim_here() ||
		     (!server->faults.has_firewall &&
		      sim_link_connects(SIM_NETWORK_DATABASE, sim_here(),
					server->node))))
			return VOUCH_OK;
		if (!sim_await(pg_servers, session->deadline))
			break;
	}
	return session_fail(session, VOUCH_E_TIMEOUT,
			    "the server did not respond in time", error);
}

/* Members connect as WAL senders, which need no free connection slot. */
enum vouch_error_code pg_connect(const char *call,
				 const struct vouch_member *member,
				 struct vouch_deadline deadline,
				 struct pg_session *session,
				 struct vouch_error *error)
{
	const int node = member ? sim_node_find(member->host) : sim_here();
	struct pg_server *server =
		&pg_servers[node == SIM_NO_NODE ? sim_here() : node];
	const struct pg_run *run = &server->run;

	sim_boundary(call);
	*session =
		(struct pg_session){ .server = server, .deadline = deadline };
	if (node == SIM_NO_NODE)
		return session_fail(session, VOUCH_E_ENGINE, "no route to host",
				    error);
	if (sim_call_fails(SIM_CONNECT))
		return session_fail(session, VOUCH_E_ENGINE, "connection reset",
				    error);
	VOUCH_TRY(response_await(session, error));
	session->run = run->id;
	if (!run->id)
		return session_fail(session, VOUCH_E_ENGINE,
				    "connection refused", error);
	if (run->phase == PG_STARTING || run->stop_at) {
		session->refusal = PG_CANNOT_CONNECT_NOW;
		return session_fail(
			session, VOUCH_E_ENGINE,
			"the server is starting up or shutting down", error);
	}
	if (run->refuses_reads && run->phase == PG_STANDBY)
		return session_fail(session, VOUCH_E_ENGINE,
				    "the server " VOUCH_SAYS_CLOSED, error);
	if (member ? server->faults.rejects_members ||
			     pg_servers[sim_here()].faults.has_bad_passfile
		   : run->is_full) {
		session->refusal = PG_LOGIN_REFUSED;
		return session_fail(session, VOUCH_E_ENGINE,
				    member ? "authentication failed"
					   : "too many clients",
				    error);
	}
	return VOUCH_OK;
}

enum vouch_error_code pg_await(const struct pg_session *session,
			       struct vouch_error *error)
{
	const struct pg_run *run = &session->server->run;

	if (run->id == session->run)
		(void)sim_await(pg_servers, session->deadline);
	VOUCH_TRY(response_await(session, error));
	if (run->id == session->run && !run->stop_at)
		return VOUCH_OK;
	return session_fail(session, VOUCH_E_ENGINE,
			    "the server closed the connection", error);
}

enum vouch_error_code pg_commit_await(const struct pg_session *session,
				      const struct pg_record *record,
				      int is_synchronous,
				      struct vouch_error *error)
{
	const struct pg_server *server = session->server;

	while (server->run.id != session->run ||
	       !pg_wal_contains(is_synchronous ? server->run.acknowledged
					       : server->data.flushed,
				record))
		VOUCH_TRY(pg_await(session, error));
	return VOUCH_OK;
}

void pg_lock_release(void *lock)
{
	pid_t *owner = lock;

	sim_boundary("engine.lock_release");
	if (owner && *owner == sim_self())
		*owner = 0;
	sim_wake(pg_servers);
}
