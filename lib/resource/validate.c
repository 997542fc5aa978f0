/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file checks the parameters beyond their syntax, for validate-all, for
 * reload-agent, and before a changed value is used. Changed values are tested
 * in a child process that becomes the database's user, because the agent may
 * have to continue as root with the former values.
 */
#include "resource/agent.h"
#include "resource/monitor_result.h"
#include "resource/parameters.h"
#include "resource/worker/jobs.h"
#include "authority/members.h"
#include "cluster/cluster.h"
#include "common/os/paths.h"
#include "common/os/processes.h"
#include "common/privilege.h"
#include "common/program.h"
#include "records/authority/incarnation.h"

enum { LEVEL_DEEPER = 10, LEVEL_MAX = 1000 };

/* Pacemaker passes an operation's attribute under either name. */
int agent_checks_deeper(void)
{
	const char *text = agent_variable("OCF_CHECK_LEVEL");
	char *end;
	long level;

	if (!text)
		text = agent_variable("OCF_RESKEY_OCF_CHECK_LEVEL");
	if (!text || text[0] < '0' || text[0] > '9')
		return 0;
	level = strtol(text, &end, 10);
	return *end == '\0' && level >= LEVEL_DEEPER && level <= LEVEL_MAX;
}

/* --- validate-all --------------------------------------------------------- */

/* Only a meta attribute that is set can be checked. */
static const char *meta(const char *name)
{
	const char *value = agent_variable(name);

	return value && value[0] != '\0' ? value : NULL;
}

int agent_notify_is_off(void)
{
	const char *notify = meta("OCF_RESKEY_CRM_meta_notify");

	return notify && vouch__text_answer(notify) != VOUCH_YES;
}

static int meta_is_well(void)
{
	const char *most = meta("OCF_RESKEY_CRM_meta_promoted_max");

	if (!most)
		most = meta("OCF_RESKEY_CRM_meta_master_max");
	if (agent_notify_is_off()) {
		agent_reason("meta attribute 'notify' must be true, or "
			     "Pacemaker may try the wrong standby first. Run: "
			     "crm_resource --resource CLONE --meta "
			     "--set-parameter notify --parameter-value true "
			     "(P6-S1)");
		return 0;
	}
	if (most && strcmp(most, "1") != 0) {
		agent_reason("meta attribute 'promoted-max' must be 1, because "
			     "only one primary is allowed. Run: crm_resource "
			     "--resource CLONE --meta --set-parameter "
			     "promoted-max --parameter-value 1 (P6-A1)");
		return 0;
	}
	return 1;
}

/* Once the resource exists, its promote operation is checked like a parameter.
 * A cluster that is missing or does not respond causes no error. */
static int veto_is_well(struct agent *agent)
{
	const struct vouch_cluster_ops *ops;
	struct vouch_recovery recovery = { 0 };
	struct vouch_cluster *cluster = NULL;
	const char *on_fail;

	if (!vouch__process_is_root() || agent_is_unmanaged(agent))
		return 1;
	ops = vouch__cluster_find(agent->config.manager, VOUCH_IGNORED);
	if (!ops || ops->open(&agent->config, agent->deadline, &cluster,
			      VOUCH_IGNORED) != VOUCH_OK)
		return 1;
	(void)ops->recovery_observe(cluster, agent->deadline, &recovery,
				    VOUCH_IGNORED);
	ops->close(cluster);
	on_fail = recovery.promote_on_fail[0] ? recovery.promote_on_fail
					      : recovery.default_on_fail;
	if (recovery.condition != VOUCH_PRESENT ||
	    strcmp(on_fail, "block") == 0)
		return 1;
	agent_reason("a veto would restart the standby: the promote operation "
		     "has on-fail=%s. Run: pcs resource update %s op promote "
		     "timeout=30s on-fail=block (P6-F3)",
		     on_fail[0] ? on_fail : "restart", agent->config.name);
	return 0;
}

static int server_is_well(const struct vouch_config *config,
			  struct vouch_error *error)
{
	char path[VOUCH_PATH_SIZE + 16];
	int failure;

	if (VOUCH_BUILD(path, error, "%s/postgres", config->bindir) != VOUCH_OK)
		return 0;
	failure = vouch__path_access(path, X_OK);
	if (failure == 0)
		return 1;
	(void)vouch__error_set(error, VOUCH_E_CONFIG,
			       "parameter 'bindir': %s: %s. Install the "
			       "PostgreSQL version of the data directory, or "
			       "set 'bindir' to the directory of its programs",
			       path, strerror(failure));
	return 0;
}

/* A missing or unreadable data directory causes no error here. */
static int version_is_well(struct agent *agent)
{
	struct vouch_error error = { 0 };

	if (agent->engine->version_check(&agent->config, &error) !=
	    VOUCH_E_MALFORMED)
		return 1;
	agent_reason("parameter 'pgdata': %s", error.text);
	return 0;
}

/* Every start would fail, so this is reported before any server is stopped. */
static int names_are_well(const struct agent *agent)
{
	struct vouch_error error = { 0 };

	if (agent->engine->cluster_names_check(&agent->config, &error) ==
	    VOUCH_OK)
		return 1;
	agent_reason("parameter 'members': %s (P6-F1)", error.text);
	return 0;
}

static int file_is_well(const struct vouch_config *config,
			struct vouch_error *error)
{
	const int failure =
		config->config_file[0]
			? vouch__path_access(config->config_file, R_OK)
			: 0;

	if (failure == 0)
		return 1;
	(void)vouch__error_set(error, VOUCH_E_CONFIG,
			       "parameter 'config_file': could not read %s as "
			       "user %s: %s",
			       config->config_file, config->system_user,
			       strerror(failure));
	return 0;
}

static int socket_is_well(const struct vouch_config *config,
			  struct vouch_error *error)
{
	const int failure = vouch__path_access(config->socket_dir, W_OK | X_OK);

	if (failure == 0)
		return 1;
	(void)vouch__error_set(error, VOUCH_E_CONFIG,
			       "parameter 'socket_dir': %s cannot write to %s: "
			       "%s",
			       config->system_user, config->socket_dir,
			       strerror(failure));
	return 0;
}

static int directory_is_well(const struct agent *agent,
			     struct vouch_error *error)
{
	struct vouch_directory directory = { 0 };
	struct vouch_error why = { 0 };

	if (agent->engine->directory_observe(&agent->config, &directory,
					     &why) == VOUCH_OK)
		return 1;
	(void)vouch__error_set(error, VOUCH_E_CONFIG,
			       "parameter 'pgdata': %s. It must be a "
			       "PostgreSQL data directory that is owned by %s",
			       why.text, agent->config.system_user);
	return 0;
}

/* This includes passwords, certificates and keys. */
static int is_startable(const struct agent *agent, struct vouch_error *error)
{
	const struct vouch_config *config = &agent->config;

	return server_is_well(config, error) &&
	       agent->engine->access_check(config, 0, error) == VOUCH_OK &&
	       file_is_well(config, error) && directory_is_well(agent, error) &&
	       socket_is_well(config, error);
}

/* Level 0 checks what is the same on every node: the values, and the database's
 * major version. Level 10 checks this machine, as the database's user. */
enum ocf_exitcode agent_validate(struct agent *agent)
{
	struct vouch_error error = { 0 };

	if (!meta_is_well() || !veto_is_well(agent) || !names_are_well(agent) ||
	    !version_is_well(agent))
		return PCMK_OCF_NOT_CONFIGURED;
	if (!agent_checks_deeper())
		return PCMK_OCF_OK;
	if (vouch__privilege_drop(&agent->config, &error) != VOUCH_OK)
		return agent_fail(&error);
	if (is_startable(agent, &error))
		return PCMK_OCF_OK;
	agent_reason("%s", error.text);
	return server_is_well(&agent->config, &error) ? PCMK_OCF_NOT_CONFIGURED
						      : PCMK_OCF_NOT_INSTALLED;
}

/* A member's address may have changed, and the standby must find its primary
 * there. */
static void address_renew(struct agent *agent)
{
	struct vouch_context context = { .progress = agent_log };
	struct vouch_error error = { 0 };

	if (agent_contract_open(agent, &context, &error) != VOUCH_OK ||
	    vouch__follow(&context, agent->deadline, &error) != VOUCH_OK)
		agent_log(error.text);
	vouch__context_close(&context);
}

/* Every action reads all parameters. So a reload only records the list of
 * members for the tools, and updates the standby's connection. An unusable
 * value is no reason to stop a server. */
enum ocf_exitcode agent_reload(struct agent *agent)
{
	if (meta_is_well())
		(void)veto_is_well(agent);
	if (vouch__members_port_changed(&agent->config)) {
		agent_reason("the port of this node has changed in 'members'. "
			     "The server will be restarted.");
		return PCMK_OCF_UNKNOWN_ERROR;
	}
	address_renew(agent);
	agent_job_request(AGENT_JOB_RENEW); /* for a new host name */
	/* No monitor follows a degraded one that the reload has cancelled, so
	 * nothing else would replace a killed worker (P6-F3). */
	if (agent_is_shown(agent, ~0U))
		agent_job_request(AGENT_JOB_DEGRADED);
	agent_log("the changed parameters take effect with the next action");
	return PCMK_OCF_OK;
}

typedef int question(const struct agent *agent, struct vouch_error *error);

struct check {
	const struct agent *agent;
	question *is_well;
	int keeps_root; /* a check that queries the cluster needs root */
};

static int check_run(const void *data, struct vouch_error *error)
{
	const struct check *check = data;
	const struct vouch_config *config = &check->agent->config;

	return (check->keeps_root
			? vouch__privilege_lower(config, error)
			: vouch__privilege_drop(config, error)) == VOUCH_OK &&
	       check->is_well(check->agent, error);
}

static int not_asked(int otherwise, struct vouch_error *error)
{
	if (!otherwise)
		(void)vouch__error_set(error, VOUCH_E_CONFIG,
				       "could not start a process to test the "
				       "parameters");
	return otherwise;
}

/* Returns `otherwise` if no child process can answer. */
static int ask_apart(const struct agent *agent, question *is_well,
		     int asks_cluster, int otherwise, struct vouch_error *error)
{
	const struct check check = { agent, is_well,
				     asks_cluster || agent_is_embedded() };
	/* The check reports its own timeout first. */
	const struct vouch_deadline last = { agent->deadline.at_ms + 1000 };
	enum vouch_answer passes;

	/* In a fork, libpq could wait forever for another thread's lock. */
	if (agent_is_embedded())
		return check_run(&check, error);
	passes = vouch__program_check(check_run, &check, last, error);
	return passes == VOUCH_UNKNOWN ? not_asked(otherwise, error)
				       : passes == VOUCH_YES;
}

int agent_parameters_are_good(const struct agent *agent,
			      struct vouch_error *error)
{
	return ask_apart(agent, is_startable, 0, 1, error);
}

/* Queries the server as the other members do. */
static int is_answered(const struct agent *agent, struct vouch_error *error)
{
	struct vouch_probe probe = { 0 };

	return agent_self_probe(agent, agent->config.probe_timeout_ms, &probe,
				error);
}

int agent_parameters_are_answered(const struct agent *agent,
				  struct vouch_error *error)
{
	return ask_apart(agent, is_answered, 0, 0, error);
}

static int is_renewed(const struct agent *agent, struct vouch_error *error)
{
	return agent->engine->service_renew(&agent->config, error) == VOUCH_OK;
}

void agent_connections_renew(const struct agent *agent)
{
	struct vouch_error error = { 0 };

	if (!ask_apart(agent, is_renewed, 0, 1, &error))
		agent_log(error.text);
}

/* Returns true if the CIB's newest grant gave that epoch to this node. The
 * journal is not used, because the doubtful parameters name it. */
static int is_newest(const struct agent *agent, const struct vouch_local *local)
{
	VOUCH_LOCAL_ARRAY(struct vouch_cluster_grant, grants, VOUCH_GRANTS_MAX);
	struct vouch_cluster *cluster = NULL;
	uint32_t count = VOUCH_GRANTS_MAX;
	const struct vouch_cluster_ops *ops =
		vouch__cluster_find(agent->config.manager, VOUCH_IGNORED);
	int newest = ops &&
		     ops->open(&agent->config, agent->deadline, &cluster,
			       VOUCH_IGNORED) == VOUCH_OK &&
		     ops->grants_observe(cluster, agent->deadline, grants,
					 &count, VOUCH_IGNORED) == VOUCH_OK &&
		     count > 0;

	for (uint32_t i = 0; newest && i < count; i++)
		newest = grants[i].epoch < local->epoch ||
			 (grants[i].epoch == local->epoch &&
			  strcmp(grants[i].holder, agent->config.node) == 0);
	if (cluster)
		ops->close(cluster);
	return newest;
}

static int is_known(const struct agent *agent, struct vouch_error *error)
{
	struct vouch_local local = { 0 };
	const struct vouch_config *config = &agent->config;
	char life[VOUCH_NAME_SIZE];

	if (agent->engine->version_check(config, error) == VOUCH_E_NOT_FOUND ||
	    agent->engine->local_observe(config, agent_share(agent, 1, 2),
					 &local, error) != VOUCH_OK)
		return 0;
	/* Another server has this socket. */
	if ((local.state == VOUCH_RUN_STANDBY ||
	     local.state == VOUCH_RUN_WRITABLE) &&
	    agent->engine->runs(config) == VOUCH_NO)
		(void)vouch__error_set(
			error, VOUCH_E_CONFIG,
			"parameter 'pgdata': no server runs in %s, but another "
			"server has its socket in %s",
			config->pgdata, config->socket_dir);
	else if (local.lacks_database)
		(void)vouch__error_set(error, VOUCH_E_CONFIG,
				       "parameter 'database': database %s does "
				       "not exist on this server",
				       config->database);
	else if (local.state == VOUCH_RUN_WRITABLE && local.epoch != 0 &&
		 vouch__incarnation_read(config, life, VOUCH_IGNORED) !=
			 VOUCH_OK &&
		 is_newest(agent, &local))
		(void)vouch__error_set(
			error, VOUCH_E_CONFIG,
			"parameter 'state_dir': %s has no record "
			"of this node's adoption",
			config->state_dir);
	else /* After a restart the server would follow nobody, and commits
		would block. */
		return (local.state != VOUCH_RUN_STANDBY &&
			local.state != VOUCH_RUN_WRITABLE) ||
		       is_answered(agent, error);
	return 0;
}

int agent_is_left_alone(const struct agent *agent, struct vouch_error *error)
{
	VOUCH_OWNED_TEXT(text) = agent_started_text(agent->config.name);
	int was_started = text != NULL || agent_started_last(&agent->config);

	return !was_started && !ask_apart(agent, is_known, 1, 1, error);
}
