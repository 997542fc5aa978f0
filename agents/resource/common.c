/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What the resource agents have in common: how they speak, how long they may
 * take, and whose instance they are. */
#include <errno.h>
#include <fcntl.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/types.h>
#include <syslog.h>
#include <unistd.h>

#include <crm/common/agents.h>
#include <crm/services.h>

#include "agents/resource/agent.h"
#include "agents/resource/parameters_file.h"
#include "agents/resource/reason_fit.h"
#include "authority/members.h"
#include "common/log_line.h"

enum { DEFAULT_TIMEOUT_MS = 20000, MARGIN_MS = 2000 };

void agent_reason_show(const char *shown, const char *text)
{
	struct vouch_error harmless = { 0 };

	(void)vouch__error_set(&harmless, VOUCH_OK, "%s", shown);
	/* Without Pacemaker there is room for all of it. */
	if (!getenv(AGENT_FILE))
		(void)fprintf(stderr, PCMK_OCF_REASON_PREFIX "%s\n",
			      harmless.text);
	(void)vouch__error_set(&harmless, VOUCH_OK, "%s", text);
	if (getenv(AGENT_FILE) || strcmp(shown, text) != 0)
		(void)fprintf(stderr, "vouch: %s\n", harmless.text);
	vouch__log(LOG_NOTICE, "%s", harmless.text);
}

void agent_reason(const char *format, ...)
{
	char text[1024], shown[VOUCH_REASON_SIZE];
	va_list arguments;

	va_start(arguments, format);
	(void)vsnprintf(text, sizeof(text), format, arguments);
	va_end(arguments);
	reason_fit(text, shown);
	agent_reason_show(shown, text);
}

void agent_log(const char *text)
{
	struct vouch_error harmless = { 0 };

	(void)vouch__error_set(&harmless, VOUCH_OK, "%s", text);
	vouch__log(LOG_INFO, "%s", harmless.text);
}

enum ocf_exitcode agent_code(const struct vouch_error *error)
{
	switch (error->code) {
	case VOUCH_OK:
		return PCMK_OCF_OK;
	/* "Not configured" would have the servers of all nodes stopped. */
	case VOUCH_E_CONFIG:
	case VOUCH_E_ARGUMENT:
		return PCMK_OCF_INVALID_PARAM;
	case VOUCH_E_PERMISSION:
		return PCMK_OCF_INSUFFICIENT_PRIV;
	default:
		return PCMK_OCF_UNKNOWN_ERROR;
	}
}

enum ocf_exitcode agent_code_here(int only_here, const char *action)
{
	return only_here && strcmp(action, "validate-all") != 0
		       ? PCMK_OCF_NOT_INSTALLED
		       : PCMK_OCF_NOT_CONFIGURED;
}

int agent_is_still_ours(struct vouch_config *config, const char *action)
{
	return config->is_unlisted && strcmp(action, "start") != 0 &&
	       strcmp(action, "promote") != 0 &&
	       strcmp(action, "reload-agent") != 0 &&
	       strcmp(action, "validate-all") != 0 &&
	       vouch__members_add_self(config);
}

/* The operation's own timeout, less a margin to say what happened. */
struct vouch_deadline agent_deadline(void)
{
	const char *text = getenv("OCF_RESKEY_CRM_meta_timeout");
	long timeout = text ? strtol(text, NULL, 10) : 0;

	if (timeout <= 0 || timeout > 24L * 3600 * 1000)
		timeout = DEFAULT_TIMEOUT_MS;
	timeout = timeout > 2 * MARGIN_MS ? timeout - MARGIN_MS : timeout / 2;
	return vouch__deadline_in(timeout);
}

int agent_is_probe(void)
{
	const char *interval = getenv("OCF_RESKEY_CRM_meta_interval");

	return !interval || strcmp(interval, "0") == 0;
}

/* "pgsql" of "pgsql:1": clone instances share one database. */
int agent_resource_name(char *name, size_t size)
{
	const char *instance = getenv("OCF_RESOURCE_INSTANCE");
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
	const char *names;

	(void)snprintf(variable, sizeof(variable),
		       "OCF_RESKEY_CRM_meta_notify_%s_uname", operation);
	names = getenv(variable);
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

int agent_is_planned(const struct agent *agent, const char *operation)
{
	return agent_is_planned_on(agent->config.node, operation);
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

int agent_are_enough(uint32_t standbys, int k, uint32_t listed)
{
	return k > 0 && standbys + (uint32_t)k > listed;
}

enum vouch_error_code agent_context_open(struct agent *agent,
					 struct vouch_context *context,
					 struct vouch_error *error)
{
	enum vouch_error_code code = vouch__context_open(
		context, &agent->config, 1, agent->deadline, error);

	if (code != VOUCH_OK)
		return code;
	vouch__members_settle(&agent->config);
	context->engine = agent->engine;
	if (agent->cluster_adapt)
		agent->cluster_adapt(context);
	return code;
}
