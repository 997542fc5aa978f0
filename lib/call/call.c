/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* The options and the channels of a call. */
#include "call/call.h"

#include "common/config.h"
#include "common/json.h"

void vouch__call_unchanged(struct vouch_call *call, const char *format, ...)
{
	char what[VOUCH_TEXT_SIZE];
	va_list values;

	if (call->has_changed)
		return;
	va_start(values, format);
	(void)vsnprintf(what, sizeof(what), format, values);
	va_end(values);
	VOUCH_PRINT(call->now, "Nothing was changed%s%s", what[0] ? ": " : ".",
		    what);
}

void vouch__call_changed(struct vouch_call *call, const char *format, ...)
{
	va_list values;

	va_start(values, format);
	(void)vsnprintf(call->now, sizeof(call->now), format, values);
	va_end(values);
	call->has_changed = 1;
}

void vouch__channel_write(vouch_tell *channel, const char *format, ...)
{
	char text[2 * VOUCH_PATH_SIZE];
	va_list values;

	if (!channel)
		return;
	va_start(values, format);
	(void)vsnprintf(text, sizeof(text), format, values);
	va_end(values);
	channel(text);
}

void vouch__call_complete(struct vouch_call *call)
{
	struct json_object *steps;

	if (call->dry_run && call->summary.count == 0)
		vouch__summary_say(&call->summary, "",
				   "Nothing was changed: this was a dry run.");
	if (!call->result)
		call->result = json_object_new_object();
	if (!call->result)
		return;
	steps = json_object_new_array();
	for (size_t i = 0; steps && i < call->step_count; i++)
		(void)json_object_array_add(
			steps, json_object_new_string(call->steps[i]));
	field_json(call->result, "steps", steps);
	field_json(call->result, "summary",
		   vouch__summary_json(&call->summary));
}

enum vouch_error_code vouch__call_ask(const struct vouch_call *call,
				      const char *prompt, const char *word,
				      struct vouch_error *error)
{
	char answer[VOUCH_TEXT_SIZE];

	if (!call->ask)
		return vouch__error_set(
			error, VOUCH_E_ARGUMENT,
			"could not ask for confirmation, because standard "
			"input is not a terminal. To confirm in a script, add "
			"--yes");
	if (!call->ask(prompt, answer, sizeof(answer)) ||
	    strcmp(answer, word) != 0)
		return vouch__error_set(error, VOUCH_E_STATE,
					"the command was cancelled, because "
					"you did not enter '%s'",
					word);
	return VOUCH_OK;
}

enum vouch_error_code vouch__call_confirm(const struct vouch_call *call,
					  const char *word,
					  struct vouch_error *error)
{
	char prompt[VOUCH_TEXT_SIZE];

	VOUCH_PRINT(prompt, "Type '%s' to continue: ", word);
	return call->yes ? VOUCH_OK
			 : vouch__call_ask(call, prompt, word, error);
}

struct vouch_deadline vouch__call_deadline(const struct vouch_call *call,
					   int64_t default_ms)
{
	return vouch__deadline_in(call->timeout_given ? call->timeout_ms
						      : default_ms);
}

const char *vouch__call_node(const struct vouch_call *call, const char *typed)
{
	const struct vouch_member *others[2];
	const struct vouch_member *meant = vouch__member_meant(
		&call->config, typed, VOUCH_NAME_OF_HOST, others);

	return meant ? meant->name : typed;
}

/* --- options --- */

enum { TIMEOUT_MAX_S = 3600 };

static enum vouch_error_code option_refuse(struct vouch_error *error,
					   const char *what, const char *value)
{
	return vouch__error_set(error, VOUCH_E_ARGUMENT, "%s%s%s", what,
				value[0] ? ": " : "", value);
}

static enum vouch_error_code reason_take(struct vouch_call *call,
					 const char *value,
					 struct vouch_error *error)
{
	if (strlen(value) >= VOUCH_TEXT_SIZE)
		return option_refuse(error, "--reason is too long", "");
	if (strcmp(value, VOUCH_HARMLESS(value)) != 0)
		return option_refuse(
			error,
			"--reason contains control characters or invalid text",
			value);
	call->reason = value;
	return VOUCH_OK;
}

static enum vouch_error_code timeout_take(struct vouch_call *call,
					  const char *value,
					  struct vouch_error *error)
{
	char *end;
	long seconds;

	errno = 0;
	seconds = strtol(value, &end, 10);
	if (errno != 0 || end == value || seconds <= 0 ||
	    seconds > TIMEOUT_MAX_S ||
	    (strcmp(end, "") != 0 && strcmp(end, "s") != 0))
		return option_refuse(
			error,
			"--timeout must be between 1 and 3600 seconds, but is",
			value);
	call->timeout_ms = seconds * 1000;
	call->timeout_given = 1;
	return VOUCH_OK;
}

enum vouch_error_code vouch__call_option(struct vouch_call *call,
					 const char *name, const char *value,
					 struct vouch_error *error)
{
	if (strcmp(name, "reason") == 0)
		return reason_take(call, value, error);
	if (strcmp(name, "timeout") == 0)
		return timeout_take(call, value, error);
	if (strcmp(name, "assert-down") != 0)
		return option_refuse(error, "unknown option", name);
	if (call->assert_down_count == VOUCH_ASSERTIONS_MAX)
		return option_refuse(
			error, "--assert-down was given too many times", "");
	call->assert_down[call->assert_down_count++] = value;
	return VOUCH_OK;
}

enum vouch_error_code vouch__manager_check(const char *manager,
					   struct vouch_error *error)
{
	if (strcmp(manager, "none") == 0 || strcmp(manager, "pacemaker") == 0)
		return VOUCH_OK;
	return option_refuse(
		error, "--cluster must be pacemaker or none, but is", manager);
}
