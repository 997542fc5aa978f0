/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file connects an action to Pacemaker. It reads the timeout and the plan
 * from the environment, and maps errors to OCF exit codes.
 */
#include <crm/common/agents.h>
#include <crm/services.h>

#include "resource/agent.h"
#include "authority/members.h"
#include "common/privilege.h"

enum { DEFAULT_TIMEOUT_MS = 20000, MARGIN_MS = 2000 };

enum ocf_exitcode agent_code(const struct vouch_error *error)
{
	switch (error->code) {
	case VOUCH_OK:
		return PCMK_OCF_OK;
	/* "Not configured" would stop the servers on all nodes. */
	case VOUCH_E_CONFIG:
	case VOUCH_E_ARGUMENT:
		return PCMK_OCF_INVALID_PARAM;
	case VOUCH_E_PERMISSION:
		return PCMK_OCF_INSUFFICIENT_PRIV;
	default:
		return PCMK_OCF_UNKNOWN_ERROR;
	}
}

int agent_removed_member_add(struct vouch_config *config, const char *action)
{
	return config->is_unlisted &&
	       !vouch__is_one_of(action,
				 VOUCH_LIST("start", "promote", "reload-agent",
					    "validate-all")) &&
	       vouch__members_add_self(config);
}

struct vouch_deadline agent_deadline(void)
{
	const char *text = agent_variable("OCF_RESKEY_CRM_meta_timeout");

	return agent_deadline_of(text ? strtol(text, NULL, 10) : 0);
}

struct vouch_deadline agent_deadline_of(long timeout)
{
	if (timeout <= 0 || timeout > 24L * 3600 * 1000)
		timeout = DEFAULT_TIMEOUT_MS;
	timeout = timeout > 2 * MARGIN_MS ? timeout - MARGIN_MS : timeout / 2;
	return vouch__deadline_in(timeout);
}

int agent_is_probe(void)
{
	const char *interval = agent_variable("OCF_RESKEY_CRM_meta_interval");

	return !interval || strcmp(interval, "0") == 0;
}

/* The instances of a clone share one database. */
int agent_resource_name(char *name, size_t size)
{
	const char *instance = agent_variable("OCF_RESOURCE_INSTANCE");
	size_t length = instance ? strcspn(instance, ":") : 0;

	if (length == 0 || length >= size)
		return 0;
	memcpy(name, instance, length);
	name[length] = '\0';
	return 1;
}

static const char *planned_names(const char *operation)
{
	char variable[64];
	const char *names = NULL;

	if (VOUCH_FITS(variable, "OCF_RESKEY_CRM_meta_notify_%s_uname",
		       operation))
		names = agent_variable(variable);
	return names ? names + strspn(names, " ") : "";
}

int agent_is_any_planned(const char *operation)
{
	return planned_names(operation)[0] != '\0';
}

int agent_is_succeeded(const struct agent *agent)
{
	return agent_is_planned(agent, "demote") &&
	       agent_is_any_planned("promote") &&
	       !agent_is_planned(agent, "promote");
}

/* That happens to a node in standby mode. If the plan changes, the next
 * promotion or monitor has the server started. */
int agent_stops_next(const struct agent *agent)
{
	return !agent->guards && agent_is_planned(agent, "stop");
}

int agent_is_planned(const struct agent *agent, const char *operation)
{
	return agent_is_planned_on(agent->config.node, operation);
}

const struct vouch_member *agent_planned_member(const struct agent *agent,
						const char *operation)
{
	const struct vouch_config *config = &agent->config;

	for (uint32_t i = 0; i < config->member_count; i++)
		if (agent_is_planned_on(config->members[i].name, operation))
			return &config->members[i];
	return NULL;
}

int agent_is_planned_on(const char *node, const char *operation)
{
	const size_t length = strlen(node);
	const char *names;

	for (names = planned_names(operation); *names != '\0';
	     names += strcspn(names, " ")) {
		names += strspn(names, " ");
		if (strcspn(names, " ") == length &&
		    strncasecmp(names, node, length) == 0)
			return 1;
	}
	return 0;
}

enum vouch_error_code agent_context_open(struct agent *agent,
					 struct vouch_context *context,
					 struct vouch_error *error)
{
	VOUCH_TRY(vouch__context_open(context, &agent->config, 1,
				      agent->deadline, error));
	vouch__members_settle(&agent->config);
	context->engine = agent->engine;
	if (agent->cluster_adapt)
		agent->cluster_adapt(context);
	return VOUCH_OK;
}

int agent_only_stops_or_checks(const char *action)
{
	return vouch__is_one_of(
		action, VOUCH_LIST("monitor", "notify", "demote", "stop"));
}

static int has_value(const char *variable, const char *wanted)
{
	const char *value = agent_variable(variable);

	return value && strcmp(value, wanted) == 0;
}

int agent_notify_is(const char *type, const char *operation)
{
	return has_value("OCF_RESKEY_CRM_meta_notify_type", type) &&
	       (!operation ||
		has_value("OCF_RESKEY_CRM_meta_notify_operation", operation));
}

enum ocf_exitcode agent_fail(const struct vouch_error *error)
{
	agent_reason("%s", error->text);
	return agent_code(error);
}

int agent_warn(enum vouch_error_code code, const struct vouch_error *error)
{
	if (code != VOUCH_OK)
		agent_log(error->text);
	return code == VOUCH_OK;
}

enum vouch_error_code agent_cluster_open(struct agent *agent,
					 struct vouch_context *context,
					 struct vouch_error *error)
{
	VOUCH_TRY(vouch__privilege_lower(&agent->config, error));
	context->cluster_ops =
		vouch__cluster_find(agent->config.manager, error);
	if (!context->cluster_ops)
		return error->code;
	/* This waits for nothing, and a job outlives its action's timeout. */
	return context->cluster_ops->open(&agent->config,
					  vouch__deadline_in(INT_MAX),
					  &context->cluster, error);
}

/* Returns the first node in that variable, or NULL if it is this node or no
 * member. */
static const struct vouch_member *named_find(const struct agent *agent,
					     const char *variable)
{
	const struct vouch_member *member, *others[2];
	const char *names = agent_variable(variable);
	char name[VOUCH_NAME_SIZE];

	if (!names)
		return NULL;
	names += strspn(names, " ");
	if (!VOUCH_FITS(name, "%.*s", (int)strcspn(names, " "), names))
		return NULL;
	member = vouch__member_meant(&agent->config, name, VOUCH_NAME_OF_NODE,
				     others);
	return member && strcmp(member->name, agent->config.node) != 0 ? member
								       : NULL;
}

const struct vouch_member *agent_other_candidate(const struct agent *agent)
{
	return named_find(agent, "OCF_RESKEY_CRM_meta_notify_promote_uname");
}

const struct vouch_member *agent_other_demoted(const struct agent *agent)
{
	return named_find(agent, "OCF_RESKEY_CRM_meta_notify_demote_uname");
}

/* Pacemaker is about to stop the primary, and plans to promote it again. */
int agent_is_before_return(void)
{
	const char *demoted =
		agent_variable("OCF_RESKEY_CRM_meta_notify_demote_uname");
	const char *next =
		agent_variable("OCF_RESKEY_CRM_meta_notify_promote_uname");

	return agent_notify_is("pre", "demote") &&
	       agent_is_any_planned("promote") && demoted && next &&
	       strcmp(demoted, next) == 0;
}

/* Pacemaker passes no expected exit code, but it passes the role of this
 * monitor. */
enum ocf_exitcode agent_goes_on_unseen(void)
{
	const char *role = agent_variable("OCF_RESKEY_CRM_meta_role");

	return role && (strcasecmp(role, "Promoted") == 0 ||
			strcasecmp(role, "Master") == 0)
		       ? PCMK_OCF_DEGRADED_PROMOTED
		       : PCMK_OCF_DEGRADED;
}

/* A node that has just returned has no score yet, but may be the candidate of
 * the next plan. The other nodes must not rely on a comparison from before its
 * start, because it may have been rolled back (P6-S1). */
static int is_start_for_promotion(void)
{
	return agent_is_any_planned("promote") &&
	       (agent_is_any_planned("demote") ||
		strcmp(planned_names("start"), planned_names("promote")) == 0);
}

/* A restart, a switchover and the shutdown of all servers keep the contract. */
static int is_before_lowering(void)
{
	return agent_notify_is("pre", "stop") &&
	       !has_value("OCF_RESKEY_server_module", "off") &&
	       has_value("OCF_RESKEY_without_standby", "continue") &&
	       !agent_is_any_planned("start") &&
	       !agent_is_any_planned("demote") &&
	       !agent_is_any_planned("promote");
}

/* Between a fencing and the promotion Pacemaker sends three such notifications
 * in a row, and clients wait for each. What a start has changed is recorded
 * before the planned promotion, and again after it. */
int agent_notify_is_idle(void)
{
	return !is_before_lowering() && !agent_notify_is("pre", "demote") &&
	       !agent_notify_is("pre", "promote") &&
	       !agent_notify_is("post", "promote") &&
	       (!agent_notify_is("post", "start") || is_start_for_promotion());
}
