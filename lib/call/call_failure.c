/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* Describes a call that failed: the state of the database, what happened, and
 * which command to run. People get sentences, and programs get JSON. */

#include "call/call.h"
#include "common/json.h"

enum { FROM_SIZE = 16 };

/* --- an error's text ----------------------------------------------------- */

/* Takes each `what` out of the text. */
static void cut(char *text, const char *what)
{
	char *at;

	while ((at = strstr(text, what)) != NULL)
		memmove(at, at + strlen(what), strlen(at + strlen(what)) + 1);
}

/* Returns the invariant that a message names, such as "P6-S1", or NULL. */
static const char *invariant_find(const char *text, int *length)
{
	const char *at = strstr(text, "P6-");

	*length = at ? 3 + (int)strspn(at + 3, "ADFOS0123456789a") : 0;
	return *length > 3 && *length < FROM_SIZE ? at : NULL;
}

/* Moves the invariant's id out of the sentence, and into `from`. */
static void invariant_take(char *text, char from[FROM_SIZE])
{
	char stands[FROM_SIZE + 4];
	int length;
	const char *at = invariant_find(text, &length);

	if (!at)
		return;
	(void)snprintf(from, FROM_SIZE, "%.*s", length, at);
	VOUCH_PRINT(stands, " (%s)", from);
	cut(text, stands);
	VOUCH_PRINT(stands, "%s: ", from);
	cut(text, stands);
}

/* In "does not run on n2: ...", the word "run" begins no advice. */
static int begins_clause(const char *text, const char *at)
{
	static const char *const words[] = { " and ", " or ", "then ",
					     "first " };

	if (at == text ||
	    (at - text >= 2 && at[-1] == ' ' && strchr(".,;:", at[-2])))
		return 1;
	for (size_t i = 0; i < VOUCH_COUNT(words); i++) {
		const size_t length = strlen(words[i]);

		if ((size_t)(at - text) >= length &&
		    strncasecmp(at - length, words[i], length) == 0)
			return 1;
	}
	return 0;
}

/* Returns the length of "run: ", "run on n2: ", "run in database app: " and the
 * like, or 0. */
static size_t asking_length(const char *text, const char *at)
{
	const char *verb_end, *colon;

	if (strncasecmp(at, "run", 3) != 0 || !begins_clause(text, at))
		return 0;
	verb_end = at + 3;
	colon = strstr(verb_end, ": ");
	if (!colon || memmem(verb_end, (size_t)(colon - verb_end), ". ", 2))
		return 0;
	if (!vouch__starts_with_any(verb_end,
				    VOUCH_LIST(":", " here:", " there:", " on ",
					       " in ", " as ")))
		return 0;
	return (size_t)(colon + 2 - at);
}

/* Finds the node in "run on n2:" or "On n2, run:". "on this node" names none.
 */
static void node_find(const char *asking, char node[VOUCH_NAME_SIZE])
{
	node[0] = '\0';
	for (const char *at = asking; *at != '\0'; at++) {
		size_t length;

		if ((at != asking && at[-1] != ' ') ||
		    strncasecmp(at, "on ", 3) != 0)
			continue;
		length = strcspn(at + 3, " ,:");
		if (length < VOUCH_NAME_SIZE &&
		    (strcmp(at + 3 + length, ":") == 0 ||
		     (at[0] == 'O' && at[3 + length] == ',') ||
		     (at - asking >= 2 && at[-2] == ',' &&
		      at[3 + length] == ',')))
			(void)snprintf(node, VOUCH_NAME_SIZE, "%.*s",
				       (int)length, at + 3);
	}
}

/* Where the command begins that the text ends with, or NULL. */
static char *command_find(char *text)
{
	char *found = NULL;

	for (char *at = text; *at != '\0'; at++) {
		const size_t length = asking_length(text, at);

		if (length > 0)
			found = at + length;
	}
	return found;
}

/* A sentence begins with a capital, a node's name does not. */
static int is_word(const struct vouch_call *call, const char *text)
{
	size_t length = strspn(text, "abcdefghijklmnopqrstuvwxyz");
	const struct vouch_config *config = &call->config;
	int is_name = strlen(config->name) == length &&
		      strncmp(text, config->name, length) == 0;

	for (uint32_t i = 0; i < config->member_count; i++)
		is_name |= strlen(config->members[i].name) == length &&
			   strncmp(text, config->members[i].name, length) == 0;
	return length > 0 && !is_name && strchr(" ',:", text[length]) != NULL;
}

static void sentence_add(const struct vouch_call *call, const char *from,
			 char *text, size_t length,
			 struct vouch_summary *summary)
{
	while (length > 0 && strchr(" ;", text[length - 1]))
		length--;
	if (length == 0)
		return;
	if (is_word(call, text))
		text[0] = (char)(text[0] - 'a' + 'A');
	vouch__summary_say(summary, from, "%.*s%s", (int)length, text,
			   strchr(".:?!", text[length - 1]) ? "" : ".");
}

/* The length of the first line that the text needs: a sentence, or all that is
 * left for the last one. */
static size_t line_length(const char *text, int is_last)
{
	const size_t room = VOUCH_SENTENCE_SIZE - 2;
	const char *end = is_last ? NULL : strstr(text, ". ");
	size_t length = end ? (size_t)(end - text) + 1 : strlen(text);

	if (length <= room)
		return length;
	for (length = room; length > 1 && text[length - 1] != ' ';)
		length--;
	return length;
}

static void sentences_add(const struct vouch_call *call, const char *from,
			  char *text, struct vouch_summary *summary)
{
	while (text[0] != '\0') {
		/* One sentence is reserved for the advice. */
		size_t length = line_length(
			text, summary->count + 2 >= VOUCH_SUMMARY_SENTENCES);

		sentence_add(call, from, text, length, summary);
		text += length;
		text += strspn(text, " ");
	}
}

/* The sentence that asks for the command gets a line of its own. */
static char *asking_begin(char *text, const char *command)
{
	char *begin = text;

	for (char *at = text; at < command; at++) {
		if (vouch__starts_with(at, ". ") ||
		    vouch__starts_with(at, "; "))
			begin = at + 2;
	}
	return begin;
}

static void message_add(const struct vouch_call *call,
			const struct vouch_error *error,
			struct vouch_summary *summary)
{
	char text[sizeof(error->text)], asking[sizeof(error->text)];
	char from[FROM_SIZE] = "", node[VOUCH_NAME_SIZE] = "";
	char *command, *begin;

	memcpy(text, error->text, sizeof(text));
	invariant_take(text, from);
	cut(text, "; nothing was changed");
	command = command_find(text);
	/* Half a command is worse than none. */
	if (command && strlen(error->text) + 1 == sizeof(error->text)) {
		*asking_begin(text, command) = '\0';
		command = NULL;
	}
	if (!command) {
		sentences_add(call, from, text, summary);
		return;
	}
	command[-1] = '\0';
	begin = asking_begin(text, command - 1);
	VOUCH_PRINT(asking, "%s", begin);
	node_find(asking, node);
	vouch__summary_type(summary, node, "%s", command);
	*begin = '\0';
	sentences_add(call, from, text, summary);
	sentence_add(call, from, asking, strlen(asking), summary);
}

/* --- the answer ---------------------------------------------------------- */

void vouch__call_failed(const struct vouch_call *call,
			const struct vouch_error *error,
			struct vouch_summary *summary)
{
	memset(summary, 0, sizeof(*summary));
	VOUCH_PRINT(summary->situation, "%s",
		    call->has_changed ? "not-done" : "nothing-changed");
	if (call->now[0] != '\0')
		vouch__summary_say(summary, "", "%s", call->now);
	message_add(call, error, summary);
}

static const char *code_name(enum vouch_error_code code)
{
	switch (code) {
#define VOUCH_ERROR_NAME(name, text)                                           \
	case name:                                                             \
		return #name;
		VOUCH_ERRORS(VOUCH_ERROR_NAME)
#undef VOUCH_ERROR_NAME
	}
	return "unknown";
}

struct json_object *vouch__error_json(const struct vouch_error *error,
				      int may_have_acted)
{
	struct json_object *json = json_object_new_object();
	struct json_object *what = json ? json_object_new_object() : NULL;
	int length;
	const char *invariant = invariant_find(error->text, &length);

	if (!what) {
		json_object_put(json);
		return NULL;
	}
	field_text(what, "code", code_name(error->code));
	field_json(what, "invariant",
		   invariant ? json_object_new_string_len(invariant, length)
			     : NULL);
	field_text(what, "message", error->text);
	field_text(what, "executed", may_have_acted ? "unknown" : "no");
	field_json(json, "error", what);
	return json;
}
