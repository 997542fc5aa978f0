/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * These are the actions of ocf:vouch:guard. Each has a part of the library and
 * a part of the wrapped agent. It returns the wrapped agent's exit code, unless
 * the library refuses.
 */
#include "agents/guard/guard.h"
#include "commands/policies.h"
#include "common/privilege.h"
#include "common/program.h"
#include "log/log.h"
#include "resource/parameters.h"
#include "resource/worker/worker.h"
#include "standby/standby.h"

enum { CHECK_MS = 4000, SHARE_MS = 3000 };

/* A guard process runs one action, in one thread. These are process-wide
 * because the actions' and the cluster's functions take no pointer to them. */
static struct wrapped wrapped;
static struct vouch_cluster_ops operations;
static char config_path[VOUCH_PATH_SIZE];

/* Returns the wrapped agent's own exit code. */
static enum ocf_exitcode pass(struct agent *agent, const char *action)
{
	struct vouch_error error = { 0 };

	if (wrapped_act(&wrapped, action, -1, agent->deadline, &error) !=
	    VOUCH_OK)
		return agent_fail(&error);
	return (enum ocf_exitcode)wrapped.code;
}

/* The library has done its part; the wrapped agent answers for its own. */
static enum ocf_exitcode both(struct agent *agent, enum ocf_exitcode ours,
			      const char *action)
{
	if (ours != PCMK_OCF_OK)
		return wrapped.code > PCMK_OCF_OK
			       ? (enum ocf_exitcode)wrapped.code
			       : ours;
	if (wrapped.code == GUARD_NEVER_RAN)
		return pass(agent, action);
	return (enum ocf_exitcode)wrapped.code;
}

static enum vouch_error_code file_keep(void *config, struct vouch_error *error)
{
	(void)error;
	if (config_path[0] != '\0')
		agent_started_keep(config, config_path);
	return VOUCH_OK;
}

static enum ocf_exitcode guard_start(struct agent *agent)
{
	enum ocf_exitcode ours = agent_start(agent);

	if (ours == PCMK_OCF_OK)
		AGENT_WARN(vouch__privilege_borrow(&agent->config, file_keep,
						   &agent->config, &warning));
	guard_agent_note(&agent->config, &wrapped);
	return both(agent, ours, "start");
}

static enum ocf_exitcode guard_demote(struct agent *agent)
{
	return both(agent, agent_demote(agent), "demote");
}

static enum ocf_exitcode guard_promote(struct agent *agent)
{
	enum ocf_exitcode code;

	vouch__log_blackbox(&agent->config);
	code = both(agent, agent_promote(agent), "promote");
	if (code != PCMK_OCF_OK)
		vouch__log_blackbox_write();
	/* The reason is repeated, because Pacemaker shows only the last one. */
	if (wrapped.late_ms > 0 && wrapped.code != PCMK_OCF_OK)
		agent_reason("%s", wrapped.reason);
	return code;
}

/* The library stops the server, seals its WAL, and verifies that no process is
 * left. Other nodes conclude from a successful stop that nobody writes here
 * (P6-A1, E3). The wrapped agent then cleans up its own state, and a failure of
 * that is not worth a fencing. */
static enum ocf_exitcode guard_stop(struct agent *agent)
{
	const struct vouch_deadline whole = agent->deadline;
	char text[VOUCH_TEXT_SIZE];
	enum ocf_exitcode ours, theirs;

	agent->deadline = vouch__deadline_within(
		whole, vouch__deadline_left_ms(whole) - SHARE_MS);
	ours = agent_stop(agent);
	agent->deadline = whole;
	theirs = both(agent, ours, "stop");
	if (ours != PCMK_OCF_OK || theirs == PCMK_OCF_OK)
		return theirs;
	VOUCH_PRINT(text,
		    "the server is stopped, but the remaining steps of "
		    "%.60s:%.60s failed with exit code %d",
		    wrapped.provider, wrapped.type, (int)theirs);
	agent_log(text);
	return PCMK_OCF_OK;
}

/* The wrapped agent judges the server's health. The library judges whether a
 * healthy primary may be one (P6-A3). */
static enum ocf_exitcode guard_monitor(struct agent *agent)
{
	enum ocf_exitcode code = pass(agent, "monitor");

	if (code == PCMK_OCF_OK || code == PCMK_OCF_RUNNING_PROMOTED)
		code = agent_monitor(agent);
	agent_degraded_note(code);
	return code;
}

static enum ocf_exitcode guard_validate(struct agent *agent)
{
	enum ocf_exitcode theirs = pass(agent, "validate-all");

	if (!wrapped.options_parameter)
		agent_reason("no node can be promoted: the guard does not know "
			     "how to pass server settings to %s:%s (P6-F1)",
			     wrapped.provider, wrapped.type);
	return theirs == PCMK_OCF_OK ? agent_validate(agent) : theirs;
}

/* Before a crashed instance is demoted or stopped, pgsqlms starts it. Without
 * its flag file that would be a primary, which nobody permitted (P6-A3). */
static enum vouch_error_code notified_start_prepare(struct agent *agent,
						    struct vouch_error *error)
{
	VOUCH_OWNED_CONTEXT(context) = { .progress = agent_log };
	struct vouch_local local = { 0 };
	struct vouch_start start = { 0 };

	VOUCH_TRY(agent_context_open(agent, &context, error));
	VOUCH_TRY(agent->engine->local_observe(
		&agent->config, agent_within(agent, CHECK_MS), &local, error));
	if (local.state != VOUCH_RUN_STOPPED &&
	    local.state != VOUCH_RUN_CRASHED)
		return VOUCH_OK;
	VOUCH_TRY(agent_start_prepare(&context, agent, &start, error));
	return guard_start_prepare(&agent->config, &start, agent->deadline,
				   error);
}

static int may_start_crashed(const struct agent *agent)
{
	return (agent_notify_is("pre", "demote") &&
		agent_is_planned(agent, "demote")) ||
	       (agent_notify_is("pre", "stop") &&
		agent_is_planned(agent, "stop"));
}

/* Before a change the library runs first, so that its records exist when the
 * wrapped agent votes. After a change it runs last. */
static enum ocf_exitcode guard_notify(struct agent *agent)
{
	struct vouch_error error = { 0 };
	enum ocf_exitcode theirs;

	if (may_start_crashed(agent) &&
	    notified_start_prepare(agent, &error) != VOUCH_OK) {
		agent_reason("%s:%s was not notified of the planned %s, "
			     "because it might start this server: %s",
			     wrapped.provider, wrapped.type,
			     getenv("OCF_RESKEY_CRM_meta_notify_operation"),
			     error.text);
		return PCMK_OCF_UNKNOWN_ERROR;
	}
	if (agent_notify_is("pre", NULL)) {
		(void)agent_notify(agent);
		return pass(agent, "notify");
	}
	theirs = pass(agent, "notify");
	(void)agent_notify(agent);
	return theirs;
}

static enum ocf_exitcode guard_reload(struct agent *agent)
{
	return pass(agent, "reload");
}

static enum ocf_exitcode guard_reload_agent(struct agent *agent)
{
	return pass(agent, "reload-agent");
}

static const struct {
	const char *name;
	enum ocf_exitcode (*run)(struct agent *);
} actions[] = {
	{ "start", guard_start },
	{ "stop", guard_stop },
	{ "monitor", guard_monitor },
	{ "promote", guard_promote },
	{ "demote", guard_demote },
	{ "notify", guard_notify },
	{ "reload", guard_reload },
	{ "reload-agent", guard_reload_agent },
	{ "validate-all", guard_validate },
};

/* The wrapped agent sets the scores, and two writers would undo each other's
 * work. The guard only maintains the last primary's score, which that agent
 * sets too seldom. */
static enum vouch_error_code score_leave(struct vouch_cluster *cluster,
					 struct vouch_deadline deadline,
					 int score, int remove,
					 struct vouch_error *error)
{
	(void)cluster;
	(void)error;
	if (!remove && score > VOUCH_SCORE_FIRST &&
	    guard_election_is_held(&wrapped))
		guard_election_prefer(
			vouch__deadline_within(deadline, SHARE_MS));
	return VOUCH_OK;
}

static void cluster_adapt(struct vouch_context *context)
{
	if (!context->cluster_ops)
		return;
	operations = *context->cluster_ops;
	operations.score_set = score_leave;
	context->cluster_ops = &operations;
}

/* Both agents must mean the same data directory, or the verdict would be
 * worthless (P6-F1). */
static enum vouch_error_code same_directory(const struct vouch_config *config,
					    const char *path,
					    struct vouch_error *error)
{
	const char *data = getenv("OCF_RESKEY_datadir");
	const char *name = data && data[0] ? "datadir" : "pgdata";

	if (!data || data[0] == '\0')
		data = getenv("OCF_RESKEY_pgdata");
	if (!data || data[0] == '\0')
		return vouch__error_set(
			error, VOUCH_E_CONFIG,
			"the resource has no parameter 'pgdata'. Its value "
			"must match %s on %s. Run: crm_resource --resource %s "
			"--set-parameter pgdata --parameter-value %s",
			path, config->node, config->name,
			VOUCH_QUOTED(config->pgdata));
	if (strcmp(data, config->pgdata) != 0)
		return vouch__error_set(
			error, VOUCH_E_CONFIG,
			"%s on %s has pgdata=%.100s, but the resource has "
			"%s=%.100s. Correct either the file or the resource "
			"parameter. Then run: crm_resource --cleanup "
			"--resource %s",
			path, config->node, config->pgdata, name, data,
			config->name);
	return VOUCH_OK;
}

/* This node's own file. */
static enum vouch_error_code file_load(struct agent *agent, const char *path,
				       const char *action,
				       struct vouch_error *error)
{
	enum vouch_error_code code = vouch__config_from_file(
		&agent->config, path, getenv("OCF_RESKEY_CRM_meta_on_node"),
		error);

	/* The library advises vouch setup, but this resource already exists. */
	if (code != VOUCH_OK && access(path, F_OK) != 0 && errno == ENOENT)
		(void)vouch__error_set(error, code,
				       "could not open file %s: %s", path,
				       strerror(ENOENT));
	return code == VOUCH_OK ||
			       agent_removed_member_add(&agent->config, action)
		       ? VOUCH_OK
		       : code;
}

/* Sets *only_here if the error concerns only this node. */
static enum vouch_error_code config_load(struct agent *agent,
					 const char *action, int *only_here,
					 struct vouch_error *error)
{
	const char *path = getenv(GUARD_PARAMETER_CONFIG);
	char name[VOUCH_NAME_SIZE], usual[VOUCH_PATH_SIZE];

	if (!agent_resource_name(name, sizeof(name)))
		return vouch__error_set(error, VOUCH_E_CONFIG,
					"OCF_RESOURCE_INSTANCE is not set: "
					"this program must be run by "
					"Pacemaker");
	if (agent_config_path(name, usual, error) != VOUCH_OK)
		return VOUCH_E_CONFIG;
	if (!path || path[0] == '\0')
		path = usual;
	if (path[0] != '/')
		return vouch__error_set(error, VOUCH_E_CONFIG,
					"parameter 'vouch_config' must be an "
					"absolute path");
	*only_here = 1;
	if (file_load(agent, path, action, error) != VOUCH_OK)
		return agent_started_recall(&agent->config, name, action, error)
			       ? VOUCH_OK
			       : VOUCH_E_CONFIG;
	if (strcmp(agent->config.name, name) != 0)
		return vouch__error_set(
			error, VOUCH_E_CONFIG,
			"%s is for the resource %s, but this resource is %s. "
			"Set name=%s in that file",
			path, agent->config.name, name, name);
	*only_here = 0;
	if (same_directory(&agent->config, path, error) != VOUCH_OK)
		return agent_started_recall(&agent->config, name, action, error)
			       ? VOUCH_OK
			       : VOUCH_E_CONFIG;
	/* A stop must not fail for a long path. Only the parameters of a start
	 * are not stored then. */
	if (VOUCH_BUILD(config_path, error, "%s", path) != VOUCH_OK)
		agent_log(error->text);
	agent_started_prefer(&agent->config, action);
	return VOUCH_OK;
}

/* The wrapped agent gets the same server, even if its own parameter names
 * another one by now. */
static void directory_give(const struct vouch_config *config,
			   const char *action)
{
	const char *data = getenv("OCF_RESKEY_datadir");

	if (agent_only_stops_or_checks(action))
		(void)setenv(data && data[0] ? "OCF_RESKEY_datadir"
					     : "OCF_RESKEY_pgdata",
			     config->pgdata, 1);
}

static enum vouch_error_code agent_load(struct agent *agent, const char *action,
					int *only_here,
					struct vouch_error *error)
{
	char noted[GUARD_AGENT_SIZE];
	enum vouch_error_code code;

	agent->engine = guard_engine(vouch__engine_find("postgresql"), &wrapped,
				     action);
	VOUCH_TRY(config_load(agent, action, only_here, error));
	code = wrapped_find(&wrapped,
			    guard_agent_name(&agent->config, action, noted),
			    error);
	*only_here = wrapped.is_named;
	return code;
}

static void agent_complete(struct agent *agent, const char *action)
{
	directory_give(&agent->config, action);
	agent->guards = 1;
	agent->give_way = vouch__give_way;
	agent->cluster_adapt = cluster_adapt;
	agent->deadline = agent_deadline();
}

static int job_load(struct agent *agent, const char *job)
{
	int only_here;

	if (!AGENT_WARN(agent_load(agent, job, &only_here, &warning)))
		return 0;
	agent_complete(agent, job);
	return 1;
}

static void job_main(const char *job);
static const struct agent_program program = { job_load, job_main };

static void job_main(const char *job)
{
	agent_job_run(&program, job);
}

static enum ocf_exitcode action_run(const char *action)
{
	VOUCH_LOCAL(struct agent, agent);
	struct vouch_error error = { 0 };
	int only_here = 0;

	VOUCH_EACH (row, actions, VOUCH_COUNT(actions)) {
		if (strcmp(row->name, action) != 0)
			continue;
		if (agent_load(agent, action, &only_here, &error) != VOUCH_OK)
			return agent_parameters_refuse(only_here, action,
						       &error);
		agent_complete(agent, action);
		return row->run(agent);
	}
	(void)fprintf(stderr, "guard: unknown action '%.40s'\n", action);
	return PCMK_OCF_UNIMPLEMENT_FEATURE;
}

static enum ocf_exitcode metadata_run(void)
{
	const char *name = getenv(GUARD_PARAMETER_AGENT);
	struct vouch_error error = { 0 };

	if (!name || name[0] == '\0')
		return guard_metadata(NULL);
	if (wrapped_find(&wrapped, name, &error) != VOUCH_OK)
		return agent_fail(&error);
	return guard_metadata(&wrapped);
}

int main(int argc, char **argv)
{
	const char *action = argc > 1 ? argv[1] : "";
	struct agent_caller caller = { .pacemaker = stderr };

	agent_caller_set(&caller);
	vouch__log_open("vouch-guard");
	vouch__environment_tidy();
	if (strcmp(action, "worker") == 0)
		return (int)agent_worker_run(&program);
	if (strcmp(action, "meta-data") == 0)
		return (int)metadata_run();
	if (strcmp(action, "usage") == 0 || strcmp(action, "--help") == 0) {
		(void)printf(
			"usage: guard start|stop|monitor|promote|demote|"
			"notify|reload|reload-agent|validate-all|meta-data\n"
			"The resource agent ocf:vouch:guard; run by "
			"Pacemaker, see ocf_vouch_guard(7).\n");
		return 0;
	}
	return (int)action_run(action);
}
