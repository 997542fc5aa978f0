/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The entries that start, stop and promote a server. Each only makes a request
 * and waits, so the server goes on when the caller is killed. */
#include "exceptions.h"
#include "invariants/invariants.h"
#include "postgresql/server.h"

static void command_line_set(struct pg_run *run,
			     const struct vouch_config *config,
			     const struct vouch_start *how)
{
	struct vouch_terms terms;

	vouch__terms_of_config(config, &terms);
	run->contract = pg_contract_of(&terms);
	for (int i = 0; i < run->contract.count && terms.k > 0; i++)
		run->names[run->contract.members[i]] = pg_unique();
	VOUCH_COPY(run->incarnation, how->incarnation);
	VOUCH_COPY(run->seal, how->seal);
	run->refuses_reads = how->refuses_reads;
	run->refuses_clients = how->refuses_clients;
}

static enum vouch_error_code upstream_set(struct pg_server *server,
					  const struct vouch_config *config,
					  const struct vouch_start *how,
					  struct vouch_deadline deadline,
					  struct vouch_error *error)
{
	const struct vouch_member *member =
		how->abroad.name[0]
			? &how->abroad
			: vouch__config_member(config, how->primary);
	struct pg_session session;

	if (!member || pg_connect("engine.start upstream", member, deadline,
				  &session, NULL) != VOUCH_OK)
		return pg_service_write(server, SIM_NO_NODE, PG_UNNAMED, error);
	return pg_service_write(
		server, session.server->node,
		how->abroad.name[0]
			? PG_RELAYED
			: pg_standby_name(session.server, server->node),
		error);
}

static enum vouch_error_code start(const struct vouch_config *config,
				   const struct vouch_start *how,
				   struct vouch_deadline deadline,
				   struct vouch_error *error)
{
	struct pg_server *server = pg_enter("engine.start", config);
	struct pg_session session = { .server = server, .deadline = deadline };

	if (!how->incarnation[0])
		return vouch__error_set(error, VOUCH_E_CONFIG,
					"the incarnation is empty");
	if (server->run.id)
		return vouch__error_set(error, VOUCH_E_STATE,
					"PostgreSQL is already running");
	VOUCH_TRY(upstream_set(server, config, how, deadline, error));
	server->data.reserved = 0;
	sim_boundary("engine.start prepared");
	if (!pg_can_start(server))
		return vouch__error_set(error, VOUCH_E_ENGINE,
					"PostgreSQL failed to start");
	pg_launch(server);
	command_line_set(&server->run, config, how);
	pg_module_load(server, config, how);
	invariants_start();
	sim_file_write(server->node, SIM_PGDATA "/postmaster.opts",
		       "postgres -c cluster_name=vouch:" SIM_RESOURCE ":\n");
	session.run = server->run.id;
	sim_boundary("engine.start launched");
	while (server->run.id != session.run ||
	       (server->run.phase == PG_STARTING &&
		!pg_awaits_hot_standby(server)))
		VOUCH_TRY(pg_await(&session, error));
	/* The first connection and its query take this long. */
	sim_sleep(10);
	return pg_leave("engine.start done", VOUCH_OK);
}

static enum vouch_error_code stop(const struct vouch_config *config,
				  struct vouch_deadline deadline,
				  struct vouch_clean_end *end,
				  struct vouch_error *error)
{
	struct pg_server *server = pg_enter("engine.stop", config);
	const struct pg_directory *data = &server->data;
	struct pg_run *run = &server->run;

	(void)error;
	sim_oracle_stopping(sim_here());
	memset(end, 0, sizeof(*end));
	deadline.at_ms -= MIN(vouch__deadline_left_ms(deadline) / 4, 8000);
	if (run->id && !run->stop_at)
		run->stop_at = sim_now() + 10 + sim_random(100) +
			       server->faults.shutdown_ms;
	if (run->hang == PG_SUSPENDED)
		run->hang = PG_RESPONSIVE;
	end->is_replicated = PG_ANSWER(pg_shows_all(server));
	pg_changed();
	sim_boundary("engine.stop requested");
	while (run->id)
		if (!sim_await(pg_servers, deadline))
			pg_exit(server, "was stopped immediately");
	if (pg_has_data(server)) {
		end->system_id = data->system_id;
		end->clean = PG_ANSWER(data->control == PG_SHUT_DOWN);
	}
	if (end->clean == VOUCH_YES) {
		end->timeline = data->written->timeline->number;
		end->record_lsn = data->written->lsn;
		end->record_crc = data->written->crc;
	}
	return pg_leave("engine.stop done", VOUCH_OK);
}

static enum vouch_error_code stop_prepare(const struct vouch_config *config,
					  struct vouch_deadline deadline,
					  struct vouch_error *error)
{
	struct pg_record *record;
	struct pg_session session;

	(void)config;
	VOUCH_TRY(pg_connect("engine.checkpoint", NULL, deadline, &session,
			     error));
	if (session.server->run.phase != PG_PRIMARY)
		return VOUCH_OK;
	record = pg_write(session.server, 120);
	record->checkpoint = record->lsn;
	return pg_commit_await(&session, record, 0, error);
}

static enum vouch_error_code claim(const struct vouch_config *config,
				   struct vouch_deadline deadline,
				   vouch_tell *progress, void **lock,
				   struct vouch_error *error)
{
	struct pg_server *server = pg_enter("engine.claim", config);
	struct pg_session session;

	(void)progress;
	*lock = NULL;
	budget_attempt_begin(server->node);
	invariants_attempt_begin();
	VOUCH_TRY(pg_report_check(server, error));
	if (!pg_awaits_hot_standby(server)) {
		VOUCH_TRY(pg_connect("engine.claim lock", NULL,
				     vouch__deadline_within(deadline, 5000),
				     &session, error));
		if (session.server->run.claim)
			return vouch__error_set(
				error, VOUCH_E_BUSY,
				"another attempt holds the promotion lock");
		session.server->run.claim = sim_self();
		*lock = &session.server->run.claim;
	}
	pg_replay_finish(server, deadline);
	return pg_leave("engine.claim done", VOUCH_OK);
}

static enum vouch_error_code timeline_reserve(const struct vouch_config *config,
					      uint32_t own, uint32_t used,
					      struct vouch_deadline deadline,
					      uint32_t *next,
					      struct vouch_error *error)
{
	struct pg_server *server = pg_enter("engine.timeline_reserve", config);

	(void)deadline;
	if (used > MAX(own, server->data.reserved)) {
		VOUCH_TRY(pg_writable_check(server, error));
		server->data.reserved = used;
	}
	*next = MAX(own, server->data.reserved) + 1;
	return pg_leave("engine.timeline_reserve done", VOUCH_OK);
}

static enum vouch_error_code promote(const struct vouch_config *config,
				     uint32_t from_timeline,
				     struct vouch_deadline deadline,
				     uint32_t *timeline, uint64_t *start_lsn,
				     struct vouch_error *error)
{
	struct pg_session session;
	const enum vouch_error_code code =
		pg_connect("engine.promote", NULL, deadline, &session, error);
	struct pg_server *server = session.server;
	const struct pg_timeline *begun;

	(void)config;
	*start_lsn = *timeline = 0;
	if (server->run.phase != PG_STARTING)
		VOUCH_TRY(code);
	if (server->run.phase == PG_PRIMARY)
		return vouch__error_set(error, VOUCH_E_STATE,
					"the server is already a primary");
	if (server->data.lacks_files)
		sim_fail("P6-S3", "a server with missing files is promoted");
	/* A manual request that is still pending now has a permit. */
	server->run.is_manual = !server->run.incarnation[0];
	invariants_promotion_request();
	server->run.promote_at =
		sim_now() + 5 + sim_random(100) + server->faults.promotion_ms;
	pg_changed();
	sim_boundary("engine.promote requested");
	while (server->run.id != session.run || server->run.phase != PG_PRIMARY)
		VOUCH_TRY(pg_await(&session, error));
	begun = server->data.written->timeline;
	*timeline = begun->number;
	if (begun->parent->number != from_timeline)
		return vouch__error_set(error, VOUCH_E_CONFLICT,
					"the new timeline has another parent");
	*start_lsn = begun->begin;
	return pg_leave("engine.promote done",
			pg_writable_check(server, error));
}

static enum vouch_error_code wal_bound(const struct vouch_config *config,
				       uint32_t timeline, int has_no_clients,
				       struct vouch_deadline deadline,
				       struct vouch_error *error)
{
	(void)timeline;
	VOUCH_TRY(
		pg_readable_check(pg_enter("engine.wal_bound", config), error));
	return has_no_clients ? stop_prepare(config, deadline, error)
			      : VOUCH_OK;
}

static enum vouch_error_code refusal_set(const struct vouch_config *config,
					 int refuses,
					 struct vouch_deadline deadline,
					 struct vouch_error *error)
{
	struct pg_session session;

	(void)config;
	VOUCH_TRY(pg_connect("engine.refusal_set", NULL, deadline, &session,
			     error));
	session.server->run.refuses_clients = refuses;
	return pg_leave("engine.refusal_set done", VOUCH_OK);
}

static enum vouch_error_code clients_refuse(const struct vouch_config *config,
					    struct vouch_deadline deadline,
					    struct vouch_error *error)
{
	return refusal_set(config, 1, deadline, error);
}

static enum vouch_error_code clients_admit(const struct vouch_config *config,
					   struct vouch_deadline deadline,
					   struct vouch_error *error)
{
	return refusal_set(config, 0, deadline, error);
}

void pg_control_entries(struct vouch_engine *engine)
{
	engine->start = start;
	engine->stop = stop;
	engine->stop_prepare = stop_prepare;
	engine->claim = claim;
	engine->claim_release = pg_lock_release;
	engine->timeline_reserve = timeline_reserve;
	engine->promote = promote;
	engine->wal_bound = wal_bound;
	engine->clients_refuse = clients_refuse;
	engine->clients_admit = clients_admit;
}
