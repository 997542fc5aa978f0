/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The entries that query any member, and their substitute for a standby that
 * rejects queries. */
#include "invariants/invariants.h"
#include "postgresql/server.h"
#include "common/privilege.h"
#include "common/program.h"
#include "records/peers/file_report.h"

/* The kernel accepts a connection also for a server that hangs. */
static int listens(const struct vouch_config *config,
		   const struct vouch_member *member,
		   struct vouch_deadline taken, struct vouch_deadline answered)
{
	const int node = sim_node_find(member->host);
	struct pg_session session;

	(void)pg_enter("engine.listens", config);
	while (node != sim_here() &&
	       (node == SIM_NO_NODE || pg_servers[node].faults.has_firewall ||
		!sim_link_connects(SIM_NETWORK_DATABASE, sim_here(), node)))
		if (!sim_await(pg_servers, taken))
			return 0;
	/* The probe reports a failed login. */
	(void)pg_connect("engine.listens login", member, answered, &session,
			 NULL);
	return 1;
}

static void probe_fill(const struct pg_server *server,
		       const struct pg_record *last, struct vouch_probe *it)
{
	const struct pg_row *epoch = pg_row_find(last, PG_EPOCHS, SIM_NO_NODE);
	const struct pg_run *run = &server->run;

	it->condition = VOUCH_PRESENT;
	it->in_recovery = PG_ANSWER(run->phase != PG_PRIMARY);
	it->system_id = server->data.system_id;
	VOUCH_COPY(it->incarnation, run->incarnation);
	it->timeline = last->timeline->number;
	it->history_count = pg_history_list(last->timeline, it->history);
	it->received_lsn = run->phase == PG_STANDBY ? run->received : last->end;
	if (it->received_lsn == 0 && run->published &&
	    server->data.flushed->timeline == last->timeline)
		it->received_lsn = server->data.flushed->end;
	it->replayed_lsn = last->end;
	it->log_exhausted = PG_ANSWER(it->received_lsn != 0);
	it->replay_paused = PG_ANSWER(run->is_replay_paused || run->is_starved);
	it->checksums_clean = PG_ANSWER(!run->has_checksum_failure);
	/* Without Pacemaker, the claim's session waits for the promotion. */
	it->promoting = PG_ANSWER(
		run->claim || (sim_is_standalone && run->promote_at &&
			       !run->is_manual && run->phase == PG_STANDBY));
	if (epoch && (!last->lacks_tables || epoch->timeline == it->timeline ||
		      run->phase != PG_PRIMARY)) {
		it->epoch = epoch->epoch;
		it->epoch_timeline = epoch->timeline;
	}
}

static enum vouch_error_code unopened_observe(const struct vouch_config *config,
					      struct vouch_deadline deadline,
					      struct vouch_pg_unopened *it,
					      struct vouch_error *error)
{
	const struct pg_server *server =
		pg_enter("engine.unopened_observe", config);

	memset(it, 0, sizeof(*it));
	while (pg_awaits_hot_standby(server) &&
	       server->data.flushed != server->data.written)
		if (!sim_await(pg_servers, deadline))
			return vouch__error_set(error, VOUCH_E_TIMEOUT,
						"could not flush the WAL");
	if (server->run.phase != PG_STARTING)
		return vouch__error_set(error, VOUCH_E_STATE,
					"the server is not starting");
	if (!pg_awaits_hot_standby(server))
		return vouch__error_set(error, VOUCH_E_BUSY,
					"the server is replaying WAL");
	it->postmaster = (pid_t)server->run.id;
	it->started = server->run.began_us - server->run.began_us % 1000000;
	it->is_receiving = server->run.receiver.session != 0;
	probe_fill(server, server->data.flushed, &it->probe);
	return pg_rows_read(config, server->data.flushed, 1, &it->records,
			    error);
}

static int held_observe(const struct vouch_config *config,
			struct vouch_deadline deadline,
			struct vouch_pg_unopened *it)
{
	const struct pg_server *server = pg_enter(NULL, config);

	(void)deadline;
	if (!pg_is_held(server) ||
	    (server->run.phase != PG_STANDBY && !pg_awaits_hot_standby(server)))
		return 0;
	memset(it, 0, sizeof(*it));
	probe_fill(server, server->data.flushed, &it->probe);
	it->probe.received_lsn = server->data.flushed->end;
	return pg_rows_read(config, server->data.flushed, 1, &it->records,
			    VOUCH_IGNORED) == VOUCH_OK;
}

static enum vouch_error_code probe(const struct vouch_config *config,
				   const struct vouch_member *member,
				   struct vouch_deadline deadline,
				   struct vouch_probe *it,
				   struct vouch_error *error)
{
	struct pg_session session;
	const enum vouch_error_code code = pg_connect(
		"engine.probe", member,
		vouch__deadline_within(deadline, config->probe_timeout_ms),
		&session, error);
	const struct pg_server *server = session.server;
	const struct pg_row *row;

	memset(it, 0, sizeof(*it));
	if (strcmp(member->name, config->node) == 0 &&
	    pg_awaits_hot_standby(server)) {
		probe_fill(server, server->data.flushed, it);
		return VOUCH_OK;
	}
	VOUCH_TRY(code);
	if (server->run.incarnation[0] &&
	    server->node != sim_node_find(member->name)) {
		it->condition = VOUCH_CONTRADICTORY;
		return vouch__error_set(error, VOUCH_E_CONFLICT,
					"%s identifies itself as another node",
					member->name);
	}
	if (server->data.flushed->timeline != server->data.replayed->timeline &&
	    server->run.received)
		return vouch__error_set(error, VOUCH_E_ENGINE,
					"%s is switching to a new timeline",
					member->name);
	probe_fill(server, server->data.replayed, it);
	invariants_primary_see(server->node);
	row = pg_epoch_shown(server);
	if (server->node != sim_here() && server->run.published &&
	    it->in_recovery == VOUCH_YES && row &&
	    row->timeline == it->timeline) {
		it->epoch = row->epoch;
		it->epoch_timeline = row->timeline;
	}
	return VOUCH_OK;
}

static enum vouch_server_refusal
refusal_observe(const struct vouch_config *config,
		const struct vouch_member *member,
		struct vouch_deadline deadline)
{
	struct pg_session session;

	(void)config;
	if (pg_connect("engine.refusal_observe", member, deadline, &session,
		       NULL) == VOUCH_OK ||
	    session.refusal == PG_NO_REFUSAL)
		return VOUCH_REFUSAL_NONE;
	return session.refusal == PG_LOGIN_REFUSED ? VOUCH_REFUSAL_ENTRY
						   : VOUCH_REFUSAL_STARTING;
}

static enum vouch_error_code sealed(const struct vouch_config *config,
				    const struct vouch_member *member,
				    struct vouch_deadline deadline,
				    char text[VOUCH_SEAL_TEXT_SIZE],
				    struct vouch_error *error)
{
	struct pg_session session;

	text[0] = '\0';
	VOUCH_TRY(pg_connect(
		"engine.sealed", member,
		vouch__deadline_within(deadline, config->probe_timeout_ms),
		&session, error));
	if (session.server->run.phase == PG_STANDBY)
		strcpy(text, session.server->run.seal);
	return VOUCH_OK;
}

static enum vouch_error_code run_observe(const struct vouch_config *config,
					 const struct vouch_member *member,
					 struct vouch_deadline deadline,
					 struct vouch_run *run,
					 struct vouch_error *error)
{
	struct pg_session session;

	memset(run, 0, sizeof(*run));
	VOUCH_TRY(pg_connect(
		"engine.run_observe", member,
		vouch__deadline_within(deadline, config->probe_timeout_ms),
		&session, error));
	run->began = session.server->run.began_us;
	run->given_more = PG_ANSWER(session.server->run.connections >
				    session.server->data.connections);
	return VOUCH_OK;
}

static enum vouch_error_code times_observe(const struct vouch_config *config,
					   const struct vouch_member *member,
					   struct vouch_deadline deadline,
					   struct vouch_server_times *times,
					   struct vouch_error *error)
{
	struct pg_session session;

	(void)config;
	VOUCH_TRY(pg_connect("engine.times_observe", member, deadline, &session,
			     error));
	times->now_ms = (uint64_t)sim_wall_clock(session.server->node);
	times->committed_ms =
		(uint64_t)session.server->data.replayed->committed_ms;
	return VOUCH_OK;
}

static enum vouch_error_code
text_order_observe(const struct vouch_config *config,
		   const struct vouch_member *member,
		   struct vouch_deadline deadline,
		   struct vouch_text_order *order, struct vouch_error *error)
{
	struct pg_session session;
	const enum vouch_error_code code = pg_connect(
		"engine.text_order_observe", member,
		vouch__deadline_within(deadline, config->probe_timeout_ms),
		&session, error);

	memset(order, 0, sizeof(*order));
	if (session.server->node != sim_here() ||
	    !pg_awaits_hot_standby(session.server))
		VOUCH_TRY(code);
	strcpy(order->libc,
	       session.server->faults.has_other_collation ? "2.41" : "2.36");
	order->run = session.server->run.began_us;
	return VOUCH_OK;
}

static enum vouch_error_code text_order_users(const struct vouch_config *config,
					      const struct vouch_text_order *a,
					      const struct vouch_text_order *b,
					      struct vouch_deadline deadline,
					      struct vouch_databases *found,
					      struct vouch_error *error)
{
	struct pg_session session;

	memset(found, 0, sizeof(*found));
	VOUCH_TRY(pg_connect("engine.text_order_users", NULL, deadline,
			     &session, error));
	found->count = (uint32_t)vouch__text_order_differs(a->libc, b->libc);
	VOUCH_COPY(found->names[0], config->database);
	return VOUCH_OK;
}

/* --- report_program ------------------------------------------------------- */

static struct {
	pid_t author;
	char *text;
} reports[SIM_NODES_MAX];

/* This is `vouch report`, which another member runs over ssh. */
static int report_main(int argc, char **argv)
{
	VOUCH_LOCAL(struct vouch_config, config);
	struct vouch_error error = { 0 };
	char *text = NULL;
	size_t size;
	FILE *out = open_memstream(&text, &size);

	if (!out ||
	    vouch__config_from_file(config,
				    VOUCH_SYSCONFDIR "/" SIM_RESOURCE ".conf",
				    argv[argc - 1], &error) != VOUCH_OK ||
	    vouch__privilege_drop(config, &error) != VOUCH_OK ||
	    vouch__file_report_print(config, vouch__deadline_in(5000), out,
				     &error) != VOUCH_OK)
		return 1;
	reports[sim_here()].author = sim_self();
	reports[sim_here()].text = vouch__stream_finish(out, &text);
	return 0;
}

static enum vouch_error_code tool_ask(const struct vouch_config *config,
				      const char *const *argv,
				      struct vouch_deadline deadline,
				      char line[VOUCH_PATH_SIZE],
				      struct vouch_error *error)
{
	const int node = sim_node_find(argv[1]);
	const struct sim_program program = {
		.node = node,
		.name = "report",
		.main = report_main,
		.argv = VOUCH_LIST("vouch", "report", argv[1]),
	};
	pid_t pid = 0;

	(void)pg_enter("engine.tool_ask", config);
	line[0] = '\0';
	if (node != SIM_NO_NODE &&
	    sim_link_connects(SIM_NETWORK_DATABASE, sim_here(), node))
		pid = sim_process_start(&program);
	if (!pid || vouch__program_end(pid, deadline) != 0 ||
	    reports[node].author != pid)
		return vouch__error_set(error, VOUCH_E_ENGINE, "%s failed",
					argv[0]);
	return vouch__build(line, VOUCH_PATH_SIZE, error, "%.*s",
			    (int)strcspn(reports[node].text, "\n"),
			    reports[node].text);
}

void pg_probe_entries(struct vouch_engine *engine)
{
	engine->tool_ask = tool_ask;
	engine->listens = listens;
	engine->probe = probe;
	engine->held_observe = held_observe;
	engine->unopened_observe = unopened_observe;
	engine->refusal_observe = refusal_observe;
	engine->sealed = sealed;
	engine->run_observe = run_observe;
	engine->times_observe = times_observe;
	engine->text_order_observe = text_order_observe;
	engine->text_order_users = text_order_users;
}
