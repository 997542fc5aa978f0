/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * This is the resource agent ocf:vouch:postgresql. It reads the parameters, and
 * runs one action.
 */
#include "authority/members.h"
#include "commands/password/password.h"
#include "commands/policies.h"
#include "common/libraries/libraries.h"
#include "common/privilege.h"
#include "common/program.h"
#include "engines/postgresql/unprivileged.h"
#include "log/log.h"
#include "resource/agent.h"
#include "resource/parameters.h"
#include "resource/policy_start.h"
#include "resource/worker/worker.h"

/* A package upgrade may have removed libpq for a moment. */
enum { LIBPQ_MS = 5000 };

static const struct {
	const char *name;
	enum ocf_exitcode (*run)(struct agent *);
} actions[] = {
	{ "start", agent_start },
	{ "stop", agent_stop },
	{ "monitor", agent_monitor },
	{ "promote", agent_promote },
	{ "demote", agent_demote },
	{ "notify", agent_notify },
	{ "validate-all", agent_validate },
	{ "reload-agent", agent_reload },
};

/* Returns true if this node was removed from `members`, and nobody would miss
 * its server. A primary's name may only be mistyped. */
static int is_left_out(const struct agent *agent, const char *action)
{
	return agent->config.is_unlisted &&
	       (strcmp(action, "reload-agent") != 0 ||
		!agent_has_marker(agent));
}

/* This is checked before the first start, and never by a recurring monitor. */
static int is_to_leave_alone(const struct agent *agent, const char *action,
			     struct vouch_error *error)
{
	return (vouch__is_one_of(action, VOUCH_LIST("start", "stop", "demote",
						    "notify")) ||
		(strcmp(action, "monitor") == 0 && agent_is_probe())) &&
	       agent_is_left_alone(agent, error);
}

static enum vouch_error_code parameters_note(void *data,
					     struct vouch_error *error)
{
	const struct agent *agent = data;

	(void)error;
	agent_started_note(&agent->config, agent_parameters_amiss(agent));
	return VOUCH_OK;
}

/* Parameters are stored only with a start, because a server must be stopped
 * with those of its start. */
static int is_begun_anew(const struct agent *agent, const char *action)
{
	return (strcmp(action, "start") == 0 ||
		(agent->parameters_are_of_start &&
		 agent_started_has_server(&agent->config)));
}

/* A promotion or a demotion that fails writes its blackbox. */
static enum ocf_exitcode
action_watched(struct agent *agent, const char *name,
	       enum ocf_exitcode (*run)(struct agent *))
{
	enum ocf_exitcode code;

	if (strcmp(name, "promote") == 0 || strcmp(name, "demote") == 0)
		vouch__log_blackbox(&agent->config);
	code = run(agent);
	agent_degraded_note(code);
	if (code == PCMK_OCF_OK && is_begun_anew(agent, name))
		AGENT_WARN(vouch__privilege_borrow(
			&agent->config, parameters_note, agent, &warning));
	if (code != PCMK_OCF_OK)
		vouch__log_blackbox_write();
	return code;
}

/* Clients wait for these actions, which often query no server. They load libpq
 * on its first use. */
static int may_do_without_libpq(const char *action)
{
	if (strcmp(action, "stop") == 0)
		return agent_is_any_planned("demote") &&
		       agent_is_any_planned("start");
	return strcmp(action, "notify") == 0 && agent_notify_is("pre", NULL);
}

static int libpq_refuse(const char *action, const struct vouch_error *error,
			enum ocf_exitcode *code)
{
	*code = PCMK_OCF_NOT_INSTALLED;
	if (strcmp(action, "validate-all") == 0)
		agent_reason("%s", error->text);
	else
		*code = agent_parameters_refuse(1, action, error);
	return 0;
}

/* Returns false, and the action's result, if the agent cannot be used. */
static int agent_load(struct agent *agent, const char *action,
		      enum ocf_exitcode *code)
{
	const int is_monitor = strcmp(action, "monitor") == 0;
	const struct vouch_deadline libpq = vouch__deadline_in(LIBPQ_MS);
	struct vouch_error error = { 0 };
	char name[VOUCH_NAME_SIZE];

	if (!agent_resource_name(name, sizeof(name))) {
		agent_reason("OCF_RESOURCE_INSTANCE is not set: this program "
			     "must be run by Pacemaker");
		*code = PCMK_OCF_NOT_CONFIGURED;
		return 0;
	}
	agent->engine = vouch__engine_find("postgresql");
	agent->policy = agent_policy;
	agent->password_serve = vouch__password_serve;
	agent->give_way = vouch__give_way;
	if (!is_monitor && !may_do_without_libpq(action) &&
	    vouch__libpq_await(libpq, &error) != VOUCH_OK)
		return libpq_refuse(action, &error, code);
	agent->deadline = agent_deadline();
	if (agent_parameters_read(agent, name, action, &error) != VOUCH_OK) {
		*code = agent_parameters_refuse(is_left_out(agent, action),
						action, &error);
		return 0;
	}
	/* A failed monitor or stop would stop a server, or fence its node. */
	agent->config.may_drop_root = agent_only_stops_or_checks(action);
	vouch__environment_fit(&agent->config);
	vouch__members_locate(&agent->config);
	/* A fork without libpq is cheaper, so only the child loads it. That one
	 * child serves all of the monitor's calls. */
	if (is_monitor)
		vouch__questions_begin(agent->engine);
	if (is_monitor && vouch__pg_library_await(&agent->config, libpq,
						  &error) == VOUCH_E_CONFIG)
		return libpq_refuse(action, &error, code);
	if (!is_to_leave_alone(agent, action, &error))
		return 1;
	*code = agent_parameters_refuse(0, action, &error);
	if (is_monitor && agent_is_probe())
		agent_absence_report(agent);
	return 0;
}

/* A notification may request a job before it has prepared its environment. */
static int job_load(struct agent *agent, const char *job)
{
	enum ocf_exitcode code;

	vouch__environment_tidy();
	vouch__environment_bound_lookups();
	return agent_load(agent, job, &code);
}

static void job_main(const char *job);
static const struct agent_program program = { job_load, job_main };

static void job_main(const char *job)
{
	agent_job_run(&program, job);
}

static enum ocf_exitcode action_run(const char *action)
{
	struct agent agent = { 0 };
	enum ocf_exitcode code;

	VOUCH_EACH (row, actions, VOUCH_COUNT(actions))
		if (strcmp(row->name, action) == 0)
			return agent_load(&agent, action, &code)
				       ? action_watched(&agent, action, row->run)
				       : code;
	(void)fprintf(stderr,
		      "usage: postgresql start|stop|monitor|promote|demote|"
		      "notify|reload-agent|validate-all|meta-data\n");
	return PCMK_OCF_UNIMPLEMENT_FEATURE;
}

static const char metadata[] =
#include "postgresql_metadata.h"
	;

static enum ocf_exitcode agent_metadata(void)
{
	return fputs(metadata, stdout) >= 0 && fflush(stdout) == 0 ?
		       PCMK_OCF_OK :
		       PCMK_OCF_UNKNOWN_ERROR;
}

/* The exit handlers of some thirty libraries would take longer than the
 * monitor's query. */
static void leave_at_once(enum ocf_exitcode code)
{
	vouch__questions_end(vouch__engine_find("postgresql"));
	(void)fflush(NULL);
	_exit((int)code);
}

int main(int argc, char **argv)
{
	const char *action = argc > 1 ? argv[1] : "";
	struct agent_caller caller = { .pacemaker = stderr };
	enum ocf_exitcode code;

	agent_caller_set(&caller);
	if (strcmp(action, "notify") == 0)
		agent_policy_notice();
	if (strcmp(action, "notify") == 0 &&
	    (agent_notify_is_idle() || agent_notify_delegate()))
		return PCMK_OCF_OK;
	vouch__log_open("vouch-postgresql");
	vouch__environment_tidy();
	vouch__environment_bound_lookups();
	if (strcmp(action, "worker") == 0)
		return (int)agent_worker_run(&program);
	if (strcmp(action, "meta-data") == 0)
		return (int)agent_metadata();
	if (strcmp(action, "usage") == 0 || strcmp(action, "--help") == 0) {
		(void)printf("usage: postgresql start|stop|monitor|promote|"
			     "demote|notify|reload-agent|validate-all|"
			     "meta-data\n"
			     "The resource agent ocf:vouch:postgresql; run by "
			     "Pacemaker, see vouch(8).\n");
		return 0;
	}
	code = action_run(action);
	if (strcmp(action, "monitor") == 0)
		leave_at_once(code);
	return (int)code;
}
