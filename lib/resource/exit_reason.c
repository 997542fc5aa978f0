/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file writes the agent's log lines and exit reasons. Pacemaker shows 127
 * bytes of an exit reason, so a longer text is cut at the end of a sentence.
 */
#include <syslog.h>

#include <crm/services.h>

#include "common/descriptor.h"
#include "common/host.h"
#include "resource/agent.h"
#include "common/log_line.h"

/* The library's channels take only a text, so they find their caller here. */
static _Thread_local struct agent_caller *current;

void agent_caller_set(struct agent_caller *caller)
{
	current = caller;
}

int agent_is_embedded(void)
{
	return current && !current->pacemaker && !current->job;
}

int agent_job_is_withdrawn(void)
{
	return current && current->job &&
	       !vouch__descriptor_is_named(current->request);
}

int agent_row_set(int row)
{
	const int before = current ? current->row : 0;

	if (current)
		current->row = row;
	return before;
}

const char *agent_variable(const char *name)
{
	return agent_is_embedded() ? NULL : getenv(name);
}

static const char more[] = "Run: vouch doctor";

/* Returns the length without a final " (..., P6-A1)", which is meant for the
 * system log. */
static size_t length_for_people(const char *text)
{
	size_t length = strlen(text);

	if (length == 0 || text[length - 1] != ')' || !strstr(text, "P6-"))
		return length;
	for (size_t at = length; at > 1; at--) {
		if (text[at - 1] == '(' && text[at - 2] == ' ')
			return strstr(text + at, "P6-") ? at - 2 : length;
	}
	return length;
}

static int is_command(const char *text)
{
	return vouch__starts_with_any(text, VOUCH_LIST("vouch ", "crm_",
						       "stonith_admin ", "pcs ",
						       "install "));
}

/* Returns true if a sentence or an independent clause ends there. The words
 * before a command are neither. */
static int is_end(const char *text, size_t at)
{
	int leads = text[at] == ':' &&
		    (is_command(text + at + 2) ||
		     (at > 2 && strncasecmp(text + at - 3, "run", 3) == 0));

	return text[at + 1] == ' ' && strchr(".;:", text[at]) && !leads;
}

/* If room is short, the server's reason for a refusal matters more than its
 * address. */
static void way_drop(char *text)
{
	static const char end[] = "FATAL:  ";
	char *from = strstr(text, "connection to server ");
	char *to = from ? strstr(from, end) : NULL;

	if (to)
		memmove(from, to + strlen(end), strlen(to + strlen(end)) + 1);
}

void reason_fit(const char *whole, char shown[VOUCH_REASON_SIZE])
{
	char text[1024];
	size_t length, at;

	VOUCH_PRINT(text, "%s", whole);
	if (length_for_people(text) >= VOUCH_REASON_SIZE)
		way_drop(text);
	length = length_for_people(text);

	if (length < VOUCH_REASON_SIZE) {
		(void)snprintf(shown, VOUCH_REASON_SIZE, "%.*s", (int)length,
			       text);
		return;
	}
	at = VOUCH_REASON_SIZE - sizeof(". ") - sizeof(more) + 1;
	while (at > 0 && !is_end(text, at))
		at--;
	if (at > 0)
		(void)snprintf(shown, VOUCH_REASON_SIZE, "%.*s. %s", (int)at,
			       text, more);
	else
		(void)snprintf(shown, VOUCH_REASON_SIZE,
			       "vouch found a problem on this node. %s", more);
}

void agent_reason_show(const char *shown, const char *text)
{
	FILE *out = current ? current->pacemaker : NULL;
	struct vouch_error harmless = { 0 };

	(void)vouch__error_set(&harmless, VOUCH_OK, "%s", shown);
	if (out)
		(void)fprintf(out, PCMK_OCF_REASON_PREFIX "%s\n",
			      harmless.text);
	(void)vouch__error_set(&harmless, VOUCH_OK, "%s", text);
	if (out && strcmp(shown, text) != 0)
		(void)fprintf(out, "vouch: %s\n", harmless.text);
	vouch__log(LOG_NOTICE, "%s", harmless.text);
	if (current)
		current->last = harmless;
	if (current && current->reason)
		current->reason(harmless.text);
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
	const char *harmless = VOUCH_HARMLESS(text);

	if (current && current->row)
		vouch__log(LOG_INFO, "%s [row %d]", harmless, current->row);
	else if (current && current->job)
		vouch__log(LOG_INFO, "%s [job %s]", harmless, current->job);
	else
		vouch__log(LOG_INFO, "%s", harmless);
	if (current && current->log)
		current->log(harmless);
}

void agent_assertion_fail(struct agent *agent, const char *invariant,
			  const char *condition, const char *function)
{
	char text[2 * VOUCH_TEXT_SIZE];

	VOUCH_PRINT(text,
		    "assertion failed in %s(): %s. This action promotes no "
		    "server. Please report this bug (%s)",
		    function, condition, invariant);
	agent->has_failed_assertion = 1;
	vouch__assertion_report(text);
}
