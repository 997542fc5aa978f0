/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The entries that load, observe and command the server module. */
#include "invariants/invariants.h"
#include "postgresql/server.h"

static const char missing[] = "the server module is not installed";

/* A standby gets its name before any contract lists it. */
void pg_module_load(struct pg_server *server, const struct vouch_config *config,
		    const struct vouch_start *how)
{
	struct pg_run *run = &server->run;

	if (!config->loads_module)
		return;
	run->module.status = VOUCH_MODULE_DEGRADED;
	if (server->faults.lacks_module)
		return;
	run->module = (struct pg_module){
		.status = VOUCH_MODULE_ACTIVE,
		.checkpointer.contract = run->contract,
		.hold = how->holds_reads ? PG_HOLD_ALWAYS : PG_HOLD_AS_PRIMARY,
	};
	VOUCH_EACH (name, run->names, sim_node_count)
		if (!*name)
			*name = pg_unique();
}

struct vouch_module_state pg_module_state(const struct pg_server *server)
{
	const struct pg_run *run = &server->run;
	struct vouch_module_state state = { .status = MAX(run->module.status,
							  VOUCH_MODULE_OFF) };

	if (state.status == VOUCH_MODULE_DEGRADED)
		strcpy(state.problem, missing);
	if (!pg_has_module(run))
		return state;
	state.run = run->began_us;
	state.contract_serial = run->module.serial;
	state.stale_processes = pg_stale_count(run);
	state.holds_reads = pg_holds_reads(run);
	for (const struct pg_record *it = server->data.written;
	     run->acknowledged && it != run->acknowledged; it = it->previous)
		state.waiting_commits += it->commit != 0;
	return state;
}

static enum vouch_error_code module_observe(const struct vouch_config *config,
					    const struct vouch_member *member,
					    struct vouch_deadline deadline,
					    struct vouch_module_state *state,
					    struct vouch_error *error)
{
	struct pg_session session;

	(void)config;
	memset(state, 0, sizeof(*state));
	VOUCH_TRY(pg_connect("engine.module_observe", member, deadline,
			     &session, error));
	*state = pg_module_state(session.server);
	return VOUCH_OK;
}

static enum vouch_error_code module_check(const struct vouch_config *config,
					  struct vouch_deadline deadline,
					  struct vouch_error *error)
{
	(void)deadline;
	if (pg_enter("engine.module_check", config)->faults.lacks_module)
		return vouch__error_set(error, VOUCH_E_NOT_FOUND, missing);
	return VOUCH_OK;
}

static enum vouch_error_code module_connect(const char *call,
					    struct vouch_deadline deadline,
					    struct pg_session *session,
					    struct vouch_error *error)
{
	VOUCH_TRY(pg_connect(call, NULL, deadline, session, error));
	if (pg_has_module(&session->server->run))
		return VOUCH_OK;
	return vouch__error_set(error, VOUCH_E_STATE,
				"the server module is not active");
}

/* The backend executes this even after its client has given up or was killed.
 */
struct request {
	uint64_t run, serial;
	struct pg_contract contract;
	enum vouch_answer is_accepted;
};

static void request_execute(int node, intptr_t data)
{
	struct request *request = (struct request *)data;
	struct pg_run *run = &pg_servers[node].run;

	if (run->began_us == request->run &&
	    run->module.serial < request->serial) {
		run->contract = request->contract;
		run->module.serial = request->serial;
		sim_trace(node, "PostgreSQL gets the contract k=%d of %d",
			  run->contract.k, run->contract.count);
		if (run->phase == PG_PRIMARY)
			sim_count("live changes of a primary's contract");
	}
	request->is_accepted =
		PG_ANSWER(run->began_us == request->run &&
			  run->module.serial == request->serial &&
			  memcmp(&run->contract, &request->contract,
				 sizeof(run->contract)) == 0);
	pg_changed();
}

static enum vouch_error_code contract_apply(const struct vouch_config *config,
					    uint64_t run, uint64_t serial,
					    struct vouch_deadline deadline,
					    struct vouch_error *error)
{
	struct request *request = vouch__local_new(sizeof(*request));
	struct pg_session session;
	struct vouch_terms terms;

	VOUCH_TRY(module_connect("engine.contract_apply", deadline, &session,
				 error));
	invariants_contract_request(serial);
	vouch__terms_of_config(config, &terms);
	*request = (struct request){ .run = run,
				     .serial = serial,
				     .contract = pg_contract_of(&terms) };
	sim_timer(sim_here(), 1 + session.server->faults.apply_ms,
		  request_execute, (intptr_t)request);
	session.server->faults.apply_ms = 0;
	sim_boundary("engine.contract_apply requested");
	while (request->is_accepted == VOUCH_UNKNOWN)
		VOUCH_TRY(pg_await(&session, error));
	if (request->is_accepted == VOUCH_NO)
		return vouch__error_set(
			error, VOUCH_E_CONFLICT,
			"the server has restarted, or has a later contract");
	return pg_leave("engine.contract_apply done", VOUCH_OK);
}

static enum vouch_error_code reads_release(const struct vouch_config *config,
					   struct vouch_deadline deadline,
					   struct vouch_error *error)
{
	struct pg_session session;
	struct pg_run *run = &pg_enter(NULL, config)->run;

	VOUCH_TRY(module_connect("engine.reads_release", deadline, &session,
				 error));
	sim_trace(sim_here(), "the agent releases the reads");
	run->module.hold =
		run->phase == PG_PRIMARY ? PG_HOLD_NONE : PG_HOLD_AS_PRIMARY;
	pg_changed();
	return pg_leave("engine.reads_release done", VOUCH_OK);
}

void pg_module_entries(struct vouch_engine *engine)
{
	engine->module_observe = module_observe;
	engine->module_check = module_check;
	engine->contract_apply = contract_apply;
	engine->reads_release = reads_release;
}
