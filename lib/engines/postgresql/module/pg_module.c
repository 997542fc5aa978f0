/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file reads the state of a running server's module, and sends requests
 * to it. */
#include "common/json.h"
#include "common/shape.h"
#include "engines/postgresql/client/client.h"
#include "engines/postgresql/module/module.h"
#include "engines/postgresql/server/process.h"
#include "engines/postgresql/server/settings.h"
#include "engines/postgresql/unopened/unopened.h"

#define STATE(f, key, kind) VOUCH_FIELD(vouch_pg_module, state.f, key, kind)
static VOUCH_TABLE(active_shape, vouch_pg_module,
	STATE(run, "run", U64),
	STATE(contract_serial, "serial", U64),
	STATE(asynchronous_commits, "asynchronous_commits", U64),
	STATE(stale_processes, "stale_processes", U32),
	STATE(waiting_commits, "waiting_commits", U32),
	STATE(forces_synchronous_commit, "forces_synchronous_commit", BOOL),
	STATE(holds_reads, "holds_reads", BOOL),
	VOUCH_OPTIONAL(vouch_pg_module, state.holds_consumers, "holds_consumers", BOOL),
	VOUCH_OPTIONAL(vouch_pg_module, state.holds_subscriptions, "holds_subscriptions", BOOL),
	VOUCH_FIELD(vouch_pg_module, standby_names, "standby_names", NAME),
);

void vouch__pg_module_parse(const char *report, const char *load_error,
			    struct vouch_pg_module *module)
{
	struct vouch_module_state *state = &module->state;
	VOUCH_OWNED_JSON(json) = NULL;
	struct json_object *active = vouch__json_find(report, "active", &json);

	memset(module, 0, sizeof(*module));
	if (report[0] == '\0') {
		state->status = load_error[0] != '\0' ? VOUCH_MODULE_DEGRADED
						      : VOUCH_MODULE_OFF;
		VOUCH_PRINT(state->problem, "%s", load_error);
		return;
	}
	if (!json_object_is_type(active, json_type_boolean))
		return;
	if (!json_object_get_boolean(active)) {
		state->status = VOUCH_MODULE_DEGRADED;
		VOUCH_PRINT(state->problem, "%s",
			    vouch__json_text(json, "problem"));
	} else if (vouch__shape_get(&active_shape, json, module, NULL) ==
		   VOUCH_OK) {
		state->status = VOUCH_MODULE_ACTIVE;
	}
}

enum vouch_error_code vouch__pg_module_query(PGconn *connection,
					     struct vouch_deadline deadline,
					     struct vouch_pg_module *module,
					     struct vouch_error *error)
{
	VOUCH_PG_RESULT(result);

	VOUCH_TRY(vouch__pg_select(connection,
				   "SELECT " VOUCH_PG_MODULE_COLUMNS, deadline,
				   &result, error));
	if (PQntuples(result) == 1 && PQnfields(result) == 2) {
		vouch__pg_module_parse(PQgetvalue(result, 0, 0),
				       PQgetvalue(result, 0, 1), module);
		if (module->state.status != VOUCH_MODULE_UNKNOWN)
			return VOUCH_OK;
	}
	return vouch__error_set(error, VOUCH_E_MALFORMED,
				"the server module reported an invalid state");
}

enum vouch_error_code vouch__pg_module_read(const struct vouch_config *config,
					    const struct vouch_member *member,
					    struct vouch_deadline deadline,
					    struct vouch_pg_module *module,
					    struct vouch_error *error)
{
	VOUCH_PG_POOLED(connection, config, member);

	if (member)
		deadline = vouch__deadline_within(deadline,
						  config->probe_timeout_ms);
	VOUCH_TRY(vouch__pg_ask_member(config, member, deadline, &connection,
				       error));
	return vouch__pg_module_query(connection, deadline, module, error);
}

enum vouch_error_code vouch__pg_module_observe(
	const struct vouch_config *config, const struct vouch_member *member,
	struct vouch_deadline deadline, struct vouch_module_state *state,
	struct vouch_error *error)
{
	VOUCH_LOCAL(struct vouch_pg_module, module);
	const enum vouch_error_code code =
		vouch__pg_module_read(config, member, deadline, module, error);

	*state = module->state;
	return code;
}

/* Without the module, PostgreSQL would accept a request and ignore it. */
static enum vouch_error_code active_connect(const struct vouch_config *config,
					    struct vouch_deadline deadline,
					    PGconn **connection,
					    struct vouch_pg_module *module,
					    struct vouch_error *error)
{
	VOUCH_TRY(
		vouch__pg_ask_local(config, deadline, connection, NULL, error));
	VOUCH_TRY(vouch__pg_module_query(*connection, deadline, module, error));
	if (module->state.status == VOUCH_MODULE_ACTIVE)
		return VOUCH_OK;
	return vouch__error_set(error, VOUCH_E_STATE,
				"the server module is not active on this node");
}

/* No standby name has a single quote or a backslash (config.h). */
enum vouch_error_code
vouch__pg_contract_apply(const struct vouch_config *config, uint64_t run,
			 uint64_t serial, struct vouch_deadline deadline,
			 struct vouch_error *error)
{
	char suffix[VOUCH_NAME_SIZE], state[VOUCH_PG_STATE_SIZE];
	char sql[VOUCH_PG_NAMES_SIZE + VOUCH_TEXT_SIZE];
	VOUCH_LOCAL(struct vouch_pg_module, module);
	VOUCH_PG_POOLED(connection, config, NULL);
	VOUCH_OWNED_TEXT(names) = NULL;
	VOUCH_PG_RESULT(result);
	enum vouch_error_code code;

	VOUCH_TRY(active_connect(config, deadline, &connection, module, error));
	if (!vouch__pg_setting_read(vouch__pg_pid_written(config),
				    VOUCH_PG_NAME_SUFFIX, suffix,
				    sizeof(suffix)))
		return vouch__error_set(error, VOUCH_E_STATE,
					"the server module was not loaded by "
					"the agent");
	names = vouch__pg_sync_names_keep(config, module->standby_names,
					  suffix);
	if (!names)
		return VOUCH_NO_MEMORY(error);
	VOUCH_TRY(VOUCH_BUILD(
		sql, error, "SET vouch.contract = '%" PRIu64 " %" PRIu64 " %s'",
		run, serial, names));
	if (!vouch__pg_request_note(config))
		return vouch__error_set(error, VOUCH_E_IO,
					"could not create a file in "
					"%s/" VOUCH_PG_TEMPORARY ": %m",
					config->pgdata);
	code = vouch__pg_query(connection, sql, NULL, 0, deadline, &result,
			       state, error);
	if (strcmp(state, "55000") != 0)
		return code;
	return vouch__error_set(error, VOUCH_E_CONFLICT,
				"the server was restarted, or already has a "
				"later contract");
}

enum vouch_error_code vouch__pg_reads_release(const struct vouch_config *config,
					      struct vouch_deadline deadline,
					      struct vouch_error *error)
{
	VOUCH_LOCAL(struct vouch_pg_module, module);
	VOUCH_PG_POOLED(connection, config, NULL);

	VOUCH_TRY(active_connect(config, deadline, &connection, module, error));
	return vouch__pg_command(connection, "SET vouch.reads = 'release'",
				 deadline, error);
}

/* A commit that waits for a standby still counts as running. */
uint64_t vouch__pg_visible_xid(const struct vouch_config *config,
			       struct vouch_deadline deadline)
{
	static const char sql[] = "SELECT pg_snapshot_xmin("
				  "pg_current_snapshot())"
				  " WHERE NOT pg_is_in_recovery()";
	VOUCH_LOCAL(struct vouch_pg_module, module);
	VOUCH_PG_POOLED(connection, config, NULL);
	VOUCH_PG_RESULT(result);
	uint64_t xid;

	if (vouch__pg_ask_local(config, deadline, &connection, NULL,
				VOUCH_IGNORED) != VOUCH_OK ||
	    vouch__pg_select(connection, sql, deadline, &result,
			     VOUCH_IGNORED) != VOUCH_OK ||
	    !vouch__pg_value_u64(result, 0, 0, &xid) ||
	    vouch__pg_module_query(connection, deadline, module,
				   VOUCH_IGNORED) != VOUCH_OK ||
	    module->state.status != VOUCH_MODULE_ACTIVE ||
	    module->state.holds_reads)
		return 0;
	return xid;
}
