/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * Demotes, recovers, monitors and stops this node's server where Pacemaker does
 * not. The calling thread runs the same actions as the resource agent.
 */
#include <signal.h>

#include "api/database.h"
#include "common/json.h"
#include "records/authority/marker.h"
#include "resource/agent.h"
#include "storage/state_file.h"

/* A server that replays its WAL takes the time that it needs. */
enum { START_MS = 3600000 };

/* The state of one running call of the public interface. */
struct work {
	const struct vouch_call *call;
	struct agent_caller caller;
	const char *role;
	struct vouch_error *error;
};

/* Other nodes take Pacemaker's record of this server for evidence (P6-A1). An
 * action behind Pacemaker's back would make that record false. */
static enum vouch_error_code manager_check(const struct vouch_call *call,
					   struct vouch_error *error)
{
	if (strcmp(call->configured_manager, "none") == 0)
		return VOUCH_OK;
	return vouch__error_set(
		error, VOUCH_E_STATE,
		"Pacemaker manages the servers of %s, and recovers them "
		"itself. This "
		"function requires the line manager=none in %s. To demote the "
		"primary, use 'vouch switchover'",
		call->config.name, call->config_used);
}

/* The kernel would discard the exit codes of PostgreSQL's programs. */
static enum vouch_error_code sigchld_check(struct vouch_error *error)
{
	struct sigaction action;

	if (sigaction(SIGCHLD, NULL, &action) == 0 &&
	    action.sa_handler != SIG_IGN && !(action.sa_flags & SA_NOCLDWAIT))
		return VOUCH_OK;
	return vouch__error_set(error, VOUCH_E_STATE,
				"this process ignores SIGCHLD, so it cannot "
				"wait for PostgreSQL's programs. Nothing was "
				"changed");
}

static enum ocf_exitcode action_call(struct agent *agent, const char *action)
{
	if (strcmp(action, "start") == 0)
		return agent_start(agent);
	if (strcmp(action, "stop") == 0)
		return agent_stop(agent);
	return strcmp(action, "demote") == 0 ? agent_demote(agent)
					     : agent_monitor(agent);
}

static enum vouch_error_code action_run(struct work *work, const char *action)
{
	const struct vouch_call *call = work->call;
	VOUCH_LOCAL(struct agent, agent);
	enum ocf_exitcode result;

	/* No option can override the file's manager. */
	if (manager_check(call, work->error) != VOUCH_OK)
		return VOUCH_E_STATE;
	agent->config = call->config;
	VOUCH_COPY(agent->config.manager, "none");
	agent->engine = vouch__engine_find("postgresql");
	agent->deadline = agent_deadline_of(
		call->timeout_given || strcmp(action, "start") != 0
			? call->timeout_ms
			: START_MS);
	VOUCH_COPY(work->caller.last.text, "the action failed");
	agent_caller_set(&work->caller);
	result = action_call(agent, action);
	agent_caller_set(NULL);
	if (result == PCMK_OCF_RUNNING_PROMOTED)
		work->role = "primary";
	else if (result == PCMK_OCF_NOT_RUNNING)
		work->role = "stopped";
	else if (result == PCMK_OCF_OK)
		work->role =
			strcmp(action, "stop") == 0 ? "stopped" : "standby";
	else
		return vouch__error_set(work->error, VOUCH_E_ENGINE, "%s",
					work->caller.last.text);
	return VOUCH_OK;
}

static struct json_object *result_make(const struct work *work)
{
	struct json_object *json = json_object_new_object();

	if (vouch__json_put_text(json, "node", work->call->config.node) ==
		    VOUCH_OK &&
	    vouch__json_put_text(json, "role", work->role) == VOUCH_OK)
		return json;
	json_object_put(json);
	return NULL;
}

enum vouch_error_code vouch__server_act(struct vouch_call *call,
					const char *action, const char **role,
					struct vouch_error *error)
{
	struct work work = { .call = call,
			     .caller.reason = call->warn,
			     .error = error };
	const enum vouch_error_code code = action_run(&work, action);

	*role = work.role;
	if (code == VOUCH_OK)
		call->result = result_make(&work);
	return code;
}

/* --- recovery --- */

/* Records the end of an attempt that was interrupted beside a running standby.
 * Only a start can determine the outcome of an open grant (P6-D2). The lock
 * shows that no attempt is still in progress (P6-A2). */
static enum vouch_error_code attempt_settle(struct work *work, int *needs_start)
{
	const struct vouch_deadline deadline =
		vouch__deadline_in(work->call->timeout_ms);
	VOUCH_LOCAL(struct vouch_config, config);
	VOUCH_OWNED_CONTEXT(context) = { .progress = work->call->progress };
	VOUCH_OWNED_LOCK(lock) = -1;
	enum vouch_answer is_open;

	*config = work->call->config;
	VOUCH_COPY(config->manager, "none");
	VOUCH_TRY(vouch__context_open(&context, config, 1, deadline,
				      work->error));
	VOUCH_TRY(vouch__lock_take(config, "recovery", &lock, work->error));
	is_open = vouch__grant_is_open(&context, NULL, deadline);
	if (is_open == VOUCH_NO)
		return vouch__recover_attempt(&context, work->error);
	/* A start would fail, and the standby would stay down. */
	if (is_open != VOUCH_YES)
		return vouch__error_set(
			work->error, VOUCH_E_STATE,
			"could not read this node's grants, so the "
			"standby was left running. Run: vouch doctor");
	*needs_start = 1;
	return VOUCH_OK;
}

static int is_unverified(const struct vouch_config *config)
{
	struct vouch_marker marker;

	return vouch__marker_read(config, &marker, VOUCH_IGNORED) == VOUCH_OK &&
	       marker.timeline == 0;
}

/* Finds a promotion that has ended before it was verified (P6-F2). The marker
 * is read again under the lock, because the attempt may just have finished. */
static enum vouch_error_code unverified_find(struct work *work, int *needs_stop)
{
	const struct vouch_config *config = &work->call->config;
	VOUCH_OWNED_LOCK(lock) = -1;

	VOUCH_TRY(vouch__privilege_lower(config, work->error));
	if (!is_unverified(config))
		return VOUCH_OK;
	VOUCH_TRY(vouch__lock_take(config, "recovery", &lock, work->error));
	*needs_stop = is_unverified(config);
	return VOUCH_OK;
}

/* The monitor fails for a server that has crashed, for a standby that has lost
 * WAL, and for an unverified primary. The start deals with the first two. It
 * refuses a server that accepts writes, so the unverified one is stopped first.
 * Any other primary is left running, because it may only be slow. */
static enum vouch_error_code failure_recover(struct work *work)
{
	int needs_stop = 0;

	VOUCH_TRY(unverified_find(work, &needs_stop));
	if (needs_stop)
		VOUCH_TRY(action_run(work, "stop"));
	return action_run(work, "start");
}

static enum vouch_error_code recover(struct work *work)
{
	enum vouch_error_code code = action_run(work, "monitor");
	int needs_start = 0;

	if (code == VOUCH_E_ENGINE)
		return failure_recover(work);
	if (code == VOUCH_OK && strcmp(work->role, "stopped") == 0)
		return action_run(work, "start");
	if (code != VOUCH_OK || strcmp(work->role, "primary") == 0)
		return code;
	VOUCH_TRY(attempt_settle(work, &needs_start));
	if (!needs_start)
		return VOUCH_OK;
	VOUCH_TRY(action_run(work, "stop"));
	return action_run(work, "start");
}

/* --- the public functions --- */

static enum vouch_error_code serve(struct vouch_database *database,
				   const char *const *options,
				   const char *action, char **result,
				   struct vouch_error *error)
{
	struct vouch_error found = { 0 };
	struct work work = { .error = &found };
	enum vouch_error_code code;

	*result = NULL;
	VOUCH_TRY(vouch__database_enter(database, options, 0, error));
	work.call = database->call;
	work.caller.reason = work.caller.log = work.call->progress;
	code = sigchld_check(&found);
	if (code == VOUCH_OK)
		code = strcmp(action, "recover") == 0
			       ? recover(&work)
			       : action_run(&work, action);
	code = vouch__database_leave(database, code, &found);
	if (code != VOUCH_OK)
		return vouch__error_set(error, code, "%s", found.text);
	*result = vouch__document_finish(result_make(&work));
	return *result ? VOUCH_OK : VOUCH_NO_MEMORY(error);
}

enum vouch_error_code vouch_demote(struct vouch_database *database,
				   const char *const *options, char **result,
				   struct vouch_error *error)
{
	return serve(database, options, "demote", result, error);
}

enum vouch_error_code vouch_recover(struct vouch_database *database,
				    const char *const *options, char **result,
				    struct vouch_error *error)
{
	return serve(database, options, "recover", result, error);
}

enum vouch_error_code vouch_monitor(struct vouch_database *database,
				    const char *const *options, char **result,
				    struct vouch_error *error)
{
	return serve(database, options, "monitor", result, error);
}

enum vouch_error_code vouch_stop(struct vouch_database *database,
				 const char *const *options, char **result,
				 struct vouch_error *error)
{
	return serve(database, options, "stop", result, error);
}
