/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* Finds and reads the configuration of a call, and notes which operator made
 * the call. */
#include <glob.h>
#include <pwd.h>

#include "authority/members.h"
#include "call/call.h"
#include "common/file_system.h"
#include "common/json.h"
#include "resource/parameters.h"

/* The times to query the cluster for this node's name, and the parameters. */
enum { NAME_TIMEOUT_MS = 5000, PARAMETERS_MS = 2000 };

/* --- finding the file --- */

/* Earlier releases read this directory, regardless of --sysconfdir. A file that
 * is only there is still found. */
#define FORMER_SYSCONFDIR "/etc/vouch"

static int configs_list(glob_t *found)
{
	int result = glob(VOUCH_SYSCONFDIR "/*.conf", 0, NULL, found);

	return result == GLOB_NOMATCH
		       ? glob(FORMER_SYSCONFDIR "/*.conf", 0, NULL, found)
		       : result;
}

/* The systemd units name their file in the configured directory. */
static void former_take(struct vouch_call *call)
{
	const size_t length = strlen(VOUCH_SYSCONFDIR "/");
	const char *path = call->config_used;
	char former[PATH_MAX];

	if (strncmp(path, VOUCH_SYSCONFDIR "/", length) == 0 &&
	    access(path, F_OK) != 0 &&
	    VOUCH_FITS(former, FORMER_SYSCONFDIR "/%s", path + length) &&
	    access(former, F_OK) == 0)
		VOUCH_COPY(call->config_used, former);
}

int vouch__call_is_configured(const struct vouch_call *call)
{
	glob_t found = { 0 };
	int result;

	if (call->config_path)
		return access(call->config_path, F_OK) == 0 || errno != ENOENT;
	result = configs_list(&found);
	globfree(&found);
	return result != GLOB_NOMATCH;
}

static enum vouch_error_code config_find(struct vouch_call *call,
					 struct vouch_error *error)
{
	glob_t found = { 0 };
	enum vouch_error_code code;

	if (call->config_path) {
		code = VOUCH_BUILD(call->config_used, NULL, "%s",
				   call->config_path);
		return code == VOUCH_OK
			       ? code
			       : vouch__error_set(error, VOUCH_E_ARGUMENT,
						  "--config is too long");
	}
	if (configs_list(&found) == 0 && found.gl_pathc == 1)
		code = VOUCH_BUILD(call->config_used, error, "%s",
				   found.gl_pathv[0]);
	else if (found.gl_pathc > 1)
		code = vouch__error_set(error, VOUCH_E_CONFLICT,
					"there are several configuration files "
					"in " VOUCH_SYSCONFDIR
					"; choose one with --config=FILE");
	else
		code = vouch__error_set(
			error, VOUCH_E_NOT_FOUND,
			"this node is not set up: no configuration file found "
			"in " VOUCH_SYSCONFDIR);
	globfree(&found);
	return code;
}

/* --- the operator --- */

/* The kernel's record of the user who logged in ranks before sudo's, and the
 * real user comes last. */
static uint64_t operator_uid(void)
{
	const char *typed = getenv("SUDO_UID");
	char login[16];

	if (vouch__short_of_process(0, "loginuid", login, sizeof(login)) > 0 &&
	    strtoull(login, NULL, 10) < UINT32_MAX)
		return strtoull(login, NULL, 10);
	if (typed && typed[0] != '\0' && strlen(typed) < 10 &&
	    vouch__consists_of(typed, "0123456789"))
		return strtoul(typed, NULL, 10);
	return getuid();
}

/* A name that no record can hold must not stop a promotion, so it is cut. */
static void operator_note(struct vouch_config *config)
{
	const char *name = getenv("SUDO_USER");
	struct passwd entry, *user = NULL;
	char room[4096];

	config->operator_uid = operator_uid();
	if (!name || name[0] == '\0')
		name = getlogin_r(room, sizeof(room)) == 0 ? room : "";
	if (name[0] == '\0' &&
	    getpwuid_r((uid_t)config->operator_uid, &entry, room, sizeof(room),
		       &user) == 0 &&
	    user)
		name = user->pw_name;
	(void)snprintf(config->operator_name, VOUCH_NAME_SIZE, "%.63s",
		       VOUCH_HARMLESS(name[0] ? name : "unknown"));
	if (!vouch__text_is_utf8(config->operator_name))
		VOUCH_COPY(config->operator_name, "(not valid UTF-8)");
}

/* --- reading the file --- */

/* Reads the resource's parameters, or else this node's name in the cluster. */
static enum vouch_error_code cluster_query(const struct vouch_config *config,
					   struct vouch_parameter_list *list,
					   char *name)
{
	const struct vouch_deadline deadline =
		vouch__deadline_in(list ? PARAMETERS_MS : NAME_TIMEOUT_MS);
	const struct vouch_cluster_ops *ops =
		vouch__cluster_find(config->manager, VOUCH_IGNORED);
	struct vouch_cluster *cluster;
	enum vouch_error_code code;

	if (!ops || (list && !ops->parameters_observe) ||
	    ops->open(config, deadline, &cluster, VOUCH_IGNORED) != VOUCH_OK)
		return VOUCH_E_CLUSTER;
	code = list ? ops->parameters_observe(cluster, deadline, list,
					      VOUCH_IGNORED)
		    : ops->name_observe(cluster, deadline, name, VOUCH_IGNORED);
	ops->close(cluster);
	return code;
}

/* The host name may differ from the node's name in the cluster. */
static int name_ask(struct vouch_config *config, char name[VOUCH_NAME_SIZE])
{
	if (!config->is_unlisted || !config->member_count)
		return 0;
	VOUCH_COPY(config->node, config->members[0].name);
	return cluster_query(config, NULL, name) == VOUCH_OK;
}

static enum vouch_error_code config_read(struct vouch_call *call,
					 const char *node,
					 struct vouch_error *error)
{
	const char *path = call->config_used;
	enum vouch_error_code code =
		vouch__config_from_file(&call->config, path, node, error);
	char name[VOUCH_NAME_SIZE];

	return code != VOUCH_OK && !node && name_ask(&call->config, name)
		       ? vouch__config_from_file(&call->config, path, name,
						 error)
		       : code;
}

/* The agent's copy applies if the CIB cannot be read. It also applies while its
 * server runs, if the agent has rejected one of the resource's values. Only the
 * file has report_program. */
static void resource_take(struct vouch_call *call, int may_query)
{
	VOUCH_LOCAL(struct vouch_config, copied);
	VOUCH_LOCAL(struct vouch_config, config);
	VOUCH_LOCAL(struct vouch_parameter_list, list);
	VOUCH_OWNED_TEXT(copy) = NULL;
	enum vouch_error_code code = VOUCH_E_CLUSTER;
	char path[VOUCH_PATH_SIZE];
	const char *problem;
	int has_copy;

	if (VOUCH_FITS(path, VOUCH_STATEDIR "/%s.started", call->config.name))
		copy = vouch__saved_text_read(path, VOUCH_IGNORED);
	has_copy = copy && strstr(copy, VOUCH_COPY_MARK) &&
		   vouch__config_from_file(copied, path, call->config.node,
					   VOUCH_IGNORED) == VOUCH_OK;
	problem = has_copy ? strstr(copy, "\n" VOUCH_COPY_PROBLEM) : NULL;
	if (problem && agent_started_has_server(copied))
		(void)vouch__error_set(&call->rejected, VOUCH_E_CONFIG, "%s",
				       problem + 1 +
					       strlen(VOUCH_COPY_PROBLEM));
	else if (may_query)
		code = cluster_query(&call->config, list, NULL);
	if (code == VOUCH_OK)
		code = vouch__parameters_config(list, call->config.node, config,
						VOUCH_IGNORED);
	if (code != VOUCH_OK && (code == VOUCH_E_NOT_FOUND || !has_copy))
		return;
	if (code != VOUCH_OK)
		*config = *copied;
	VOUCH_COPY(config->report_program, call->config.report_program);
	vouch__config_unused(config, call->config_used, call->unused);
	call->config = *config;
}

enum vouch_error_code vouch__call_configure(struct vouch_call *call,
					    const char *node,
					    const char *manager,
					    struct vouch_error *error)
{
	enum vouch_error_code code;

	VOUCH_TRY(config_find(call, error));
	former_take(call);
	code = config_read(call, node, error);
	if (code != VOUCH_OK) {
		call->config_used[0] = '\0';
		return code;
	}
	if (strcmp(call->config.manager, "none") != 0 &&
	    vouch__starts_with_any(
		    call->config_used,
		    VOUCH_LIST(VOUCH_SYSCONFDIR "/", FORMER_SYSCONFDIR "/")))
		resource_take(call, !call->stays_local && getuid() == 0);
	operator_note(&call->config);
	VOUCH_COPY(call->configured_manager, call->config.manager);
	if (manager)
		code = VOUCH_BUILD(call->config.manager, error, "%s", manager);
	if (code == VOUCH_OK)
		vouch__members_take(&call->config);
	return code;
}

enum vouch_answer vouch__call_is_managed(const struct vouch_call *call,
					 const char *manager,
					 struct vouch_error *error)
{
	VOUCH_LOCAL(struct vouch_config, config);
	const struct vouch_deadline deadline =
		vouch__deadline_in(call->timeout_ms);
	VOUCH_OWNED_CONTEXT(context) = { 0 };
	enum vouch_answer managed = VOUCH_UNKNOWN;

	*config = call->config;
	if (VOUCH_BUILD(config->manager, error, "%s", manager) != VOUCH_OK)
		return VOUCH_UNKNOWN;
	if (vouch__context_open(&context, config, 0, deadline, error) ==
		    VOUCH_OK &&
	    context.cluster &&
	    context.cluster_ops->managed_observe(context.cluster, deadline,
						 &managed, error) != VOUCH_OK)
		managed = VOUCH_UNKNOWN;
	return managed;
}
