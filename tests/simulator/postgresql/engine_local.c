/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The entries that observe this node's server and its processes. */
#include "postgresql/server.h"

#include <json-c/json.h>
#include <time.h>

enum { LONG_WAIT_MS = 10000 };

/* With k=0, synchronous_standby_names is empty whoever the members are. */
static int has_contract(const struct pg_run *run,
			const struct vouch_config *config)
{
	struct pg_contract wanted;
	struct vouch_terms terms;

	vouch__terms_of_config(config, &terms);
	wanted = pg_contract_of(&terms);
	return run->incarnation[0] &&
	       (wanted.k == 0
			? run->contract.k == 0
			: memcmp(&wanted, &run->contract, sizeof(wanted)) == 0);
}

static void identity_read(const struct pg_server *server,
			  struct vouch_local *local)
{
	local->state = server->run.phase == PG_PRIMARY ? VOUCH_RUN_WRITABLE
						       : VOUCH_RUN_STANDBY;
	local->system_id = server->data.system_id;
	local->timeline = (server->run.received ? server->data.flushed
						: server->data.replayed)
				  ->timeline->number;
	VOUCH_COPY(local->incarnation, server->run.incarnation);
}

static void epoch_read(const struct pg_record *last, struct vouch_local *local)
{
	const struct pg_row *epoch = pg_row_find(last, PG_EPOCHS, SIM_NO_NODE);

	if (!epoch || (last->lacks_tables && !local->awaits_hot_standby)) {
		strcpy(local->damage, "tables are missing");
		return;
	}
	local->epoch = epoch->epoch;
	local->epoch_timeline = epoch->timeline;
	VOUCH_COPY(local->epoch_holder, sim_nodes[epoch->node].name);
	VOUCH_COPY(local->epoch_incarnation, epoch->incarnation);
}

static enum vouch_error_code silence_read(const struct pg_server *server,
					  const struct pg_session *session,
					  enum vouch_error_code code,
					  struct vouch_local *local,
					  struct vouch_error *error)
{
	if (session->refusal == PG_CANNOT_CONNECT_NOW) {
		local->state = VOUCH_RUN_STARTING;
	} else if (!pg_has_data(server)) {
		local->state = VOUCH_RUN_STOPPED;
	} else if (!server->run.id) {
		local->system_id = server->data.system_id;
		local->state = server->data.control < PG_IN_RECOVERY
				       ? VOUCH_RUN_STOPPED
				       : VOUCH_RUN_CRASHED;
	} else if (session->refusal == PG_LOGIN_REFUSED) {
		identity_read(server, local);
		return vouch__error_set(error, VOUCH_E_BUSY,
					"too many clients");
	} else if (code == VOUCH_E_TIMEOUT) {
		return code;
	} else {
		local->state = VOUCH_RUN_CLOSED;
	}
	return VOUCH_OK;
}

static enum vouch_error_code pins_observe(const struct vouch_config *config,
					  struct vouch_deadline deadline,
					  struct vouch_local *local,
					  struct vouch_error *error)
{
	struct pg_session session;
	const enum vouch_error_code code = pg_connect(
		"engine.local_observe", NULL, deadline, &session, error);
	const struct pg_server *server = session.server;
	const struct pg_run *run = &server->run;

	memset(local, 0, sizeof(*local));
	local->awaits_hot_standby = pg_awaits_hot_standby(server);
	if (code != VOUCH_OK && !local->awaits_hot_standby)
		return silence_read(pg_enter(NULL, config), &session, code,
				    local, error);
	identity_read(server, local);
	local->position = server->data.replayed->end;
	if (run->phase == PG_STANDBY && run->received > local->position)
		local->position = run->received;
	local->start_generation = run->began_us;
	local->pinned = local->contract_pinned =
		PG_ANSWER(has_contract(run, config));
	if (pg_stale_count(run) > 0)
		local->contract_pinned = VOUCH_UNKNOWN;
	if (!local->awaits_hot_standby)
		local->module = pg_module_state(server);
	else if (!pg_has_module(run))
		local->module.status = VOUCH_MODULE_OFF;
	if (local->pinned != VOUCH_YES)
		strcpy(local->unpinned, "synchronous_standby_names");
	if (local->awaits_hot_standby) {
		local->timeline = server->data.flushed->timeline->number;
		local->position = server->data.flushed->end;
		local->start_generation -= run->began_us % 1000000;
		local->receiving = PG_ANSWER(run->receiver.session);
		epoch_read(server->data.flushed, local);
	}
	return VOUCH_OK;
}

static void waiters_read(const struct pg_server *server,
			 struct vouch_local *local)
{
	const int64_t long_ago = sim_wall_clock(server->node) - LONG_WAIT_MS;

	for (const struct pg_record *it = server->data.written;
	     it != server->run.acknowledged; it = it->previous) {
		const time_t since = it->committed_ms / 1000;

		if (!it->commit || it->committed_ms > long_ago)
			continue;
		if (it->end > server->data.flushed->end) {
			local->waits_for_log = 1;
			continue;
		}
		local->waiting++;
		(void)strftime(local->waiting_since,
			       sizeof(local->waiting_since), "%FT%TZ",
			       gmtime_r(&since, &(struct tm){ 0 }));
	}
}

static void streams_read(const struct pg_server *server,
			 const struct vouch_config *config,
			 struct vouch_local *local)
{
	for (int i = 0; i < sim_node_count; i++) {
		const struct pg_row *admission =
			pg_row_find(server->data.replayed, PG_ADMISSIONS, i);
		struct vouch_stream *stream =
			&local->streams[local->stream_count];

		if (!pg_sender_is_heard(server, i) ||
		    !vouch__config_member(config, sim_nodes[i].name))
			continue;
		local->stream_count++;
		VOUCH_COPY(stream->name, sim_nodes[i].name);
		VOUCH_PRINT(stream->session, "%u",
			    server->run.senders[i].session);
		stream->flushed_lsn = server->run.senders[i].reported;
		stream->streaming = VOUCH_YES;
		if (admission && local->epoch)
			VOUCH_COPY(stream->admitted, admission->incarnation);
	}
}

static enum vouch_error_code local_observe(const struct vouch_config *config,
					   struct vouch_deadline deadline,
					   struct vouch_local *local,
					   struct vouch_error *error)
{
	const struct pg_server *server = &pg_servers[sim_here()];

	VOUCH_TRY(pins_observe(config, deadline, local, error));
	if (!local->position || local->awaits_hot_standby)
		return VOUCH_OK;
	local->receiving = PG_ANSWER(server->run.receiver.session);
	epoch_read(server->data.replayed, local);
	if (server->run.is_starved)
		strcpy(local->starved, "max_connections");
	if (server->data.replayed->has_asynchronous_role)
		strcpy(local->remarks, "role batch has synchronous_commit=off");
	if (local->state == VOUCH_RUN_WRITABLE) {
		waiters_read(server, local);
		streams_read(server, config, local);
	}
	return VOUCH_OK;
}

/* Returns the highest position that k standbys have reported. */
static uint64_t acknowledged_find(const struct pg_server *server)
{
	const struct pg_run *run = &server->run;
	uint64_t best = 0;

	VOUCH_EACH (sender, run->senders, sim_node_count) {
		int copies = 0;

		VOUCH_EACH (node, run->contract.members, run->contract.count)
			copies += pg_sender_is_heard(server, *node) &&
				  run->senders[*node].reported >=
					  sender->reported;
		if (copies >= run->contract.k && sender->reported > best)
			best = sender->reported;
	}
	return run->contract.k > 0 ? best : server->data.flushed->end;
}

static int commits_observe(const struct vouch_config *config,
			   const struct vouch_member *member,
			   struct vouch_deadline deadline,
			   struct vouch_commits *commits)
{
	struct pg_session session;
	const struct pg_directory *data;

	deadline = vouch__deadline_within(deadline, config->probe_timeout_ms);
	if (pg_connect("engine.commits_observe", member, deadline, &session,
		       NULL) != VOUCH_OK ||
	    session.server->run.phase != PG_PRIMARY)
		return 0;
	data = &session.server->data;
	*commits = (struct vouch_commits){ data->flushed->end,
					   acknowledged_find(session.server),
					   data->flushed != data->written };
	return 1;
}

static struct vouch_link link_observe(const struct vouch_config *config,
				      const struct vouch_member *member,
				      int visits,
				      struct vouch_deadline deadline)
{
	struct vouch_link link = { 0 };
	struct pg_session session;
	struct pg_run *run;

	deadline = vouch__deadline_within(deadline, config->probe_timeout_ms);
	if (pg_connect("engine.link_observe", member, deadline, &session,
		       NULL) != VOUCH_OK)
		return link;
	run = &session.server->run;
	if (visits)
		run->visitors[sim_here()] = sim_self();
	VOUCH_EACH (visitor, run->visitors, sim_node_count)
		link.visitors += *visitor && sim_process_exists(*visitor);
	link.is_cut_off = run->phase == PG_STANDBY &&
			  (!run->receiver.session ||
			   session.server->data.name == PG_RELAYED);
	return link;
}

static enum vouch_error_code writers_observe(const struct vouch_config *config,
					     struct vouch_deadline deadline,
					     struct json_object *fixes,
					     struct vouch_error *error)
{
	struct pg_session session;

	(void)config;
	if (pg_connect("engine.writers_observe", NULL, deadline, &session,
		       error) != VOUCH_OK)
		return VOUCH_E_STATE;
	if (session.server->data.replayed->has_asynchronous_role)
		json_object_object_add(
			fixes, "role batch",
			json_object_new_string("ALTER ROLE batch RESET ALL;"));
	return VOUCH_OK;
}

/* --- without a query ------------------------------------------------------ */

static enum vouch_answer runs(const struct vouch_config *config)
{
	return PG_ANSWER(pg_enter("engine.runs", config)->run.id);
}

static int rejects_queries(const struct vouch_config *config)
{
	const struct pg_server *server =
		pg_enter("engine.rejects_queries", config);

	return server->run.phase == PG_STARTING && !server->run.stop_at;
}

static enum vouch_answer has_crashed(const struct vouch_config *config)
{
	const struct pg_server *server = pg_enter("engine.has_crashed", config);

	return pg_has_data(server)
		       ? PG_ANSWER(server->data.control != PG_SHUT_DOWN)
		       : VOUCH_UNKNOWN;
}

static int is_halted(const struct vouch_config *config,
		     char why[VOUCH_TEXT_SIZE])
{
	if (pg_enter("engine.is_halted", config)->run.hang != PG_SUSPENDED)
		return 0;
	strcpy(why, "a signal has suspended the postmaster");
	return 1;
}

static int end_watch(const struct vouch_config *config)
{
	const struct pg_server *server = pg_enter("engine.end_watch", config);

	return server->run.id ? sim_descriptor_watch(&server->run.id) : -1;
}

static void crash_explain(const struct vouch_config *config,
			  char cause[VOUCH_TEXT_SIZE],
			  char statement[VOUCH_TEXT_SIZE])
{
	cause[0] = statement[0] = '\0';
	if (pg_enter("engine.crash_explain", config)
		    ->faults.crashes_with_clients) {
		strcpy(cause, "a backend was terminated by signal 11");
		strcpy(statement, "COMMIT");
	}
}

static enum vouch_answer contract_given(const struct vouch_config *config,
					struct vouch_error *error)
{
	const struct pg_server *server =
		pg_enter("engine.contract_given", config);

	if (server->run.id &&
	    !(config->contract_is_unknown && server->run.incarnation[0]) &&
	    (!pg_has_module(&server->run) || server->run.phase == PG_STARTING))
		return PG_ANSWER(has_contract(&server->run, config));
	(void)vouch__error_set(error, VOUCH_E_NOT_FOUND,
			       "could not read the postmaster's command line");
	return VOUCH_UNKNOWN;
}

static uint64_t replay_begins(const struct vouch_config *config)
{
	const struct pg_server *server =
		pg_enter("engine.replay_begins", config);

	return pg_has_data(server) && server->data.control == PG_IN_PRODUCTION
		       ? server->data.flushed->checkpoint
		       : 0;
}

static enum vouch_error_code replay_observe(const struct vouch_config *config,
					    struct vouch_replay *replay,
					    struct vouch_error *error)
{
	const struct pg_server *server =
		pg_enter("engine.replay_observe", config);

	memset(replay, 0, sizeof(*replay));
	if (server->run.phase != PG_STARTING)
		return vouch__error_set(error, VOUCH_E_NOT_FOUND,
					"no process replays WAL");
	replay->lsn = server->data.replayed->checkpoint;
	replay->bytes_per_s = PG_SEGMENT;
	return VOUCH_OK;
}

static int replay_advances(const struct vouch_config *config,
			   struct vouch_error *why)
{
	const struct pg_server *server =
		pg_enter("engine.replay_advances", config);

	if (server->run.phase == PG_STARTING && !server->run.hang &&
	    server->run.replay_at > sim_now())
		return 1;
	(void)vouch__error_set(why, VOUCH_E_STATE, "WAL replay is waiting");
	return 0;
}

void pg_local_entries(struct vouch_engine *engine)
{
	engine->local_observe = local_observe;
	engine->pins_observe = pins_observe;
	engine->commits_observe = commits_observe;
	engine->link_observe = link_observe;
	engine->runs = runs;
	engine->rejects_queries = rejects_queries;
	engine->has_crashed = has_crashed;
	engine->is_halted = is_halted;
	engine->end_watch = end_watch;
	engine->crash_explain = crash_explain;
	engine->contract_given = contract_given;
	engine->replay_begins = replay_begins;
	engine->replay_observe = replay_observe;
	engine->replay_advances = replay_advances;
	engine->writers_observe = writers_observe;
}
