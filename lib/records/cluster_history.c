/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* One happening: as JSON, and what several sources say of it together. */
#include "records/cluster_history.h"

#include <stdio.h>
#include <string.h>

#include "common/json.h"

static const char *const ends[VOUCH_END_COUNT] = {
	"unknown",  "succeeded",	"denied", "failed",
	"rejected", "aborted_on_crash", "loss"
};

const char *vouch__end_name(enum vouch_happening_end end)
{
	return ends[end < VOUCH_END_COUNT ? end : VOUCH_END_UNKNOWN];
}

static enum vouch_happening_end end_parse(const char *name)
{
	enum vouch_happening_end end;

	/* A loss is known from its own record alone. */
	for (end = VOUCH_END_SUCCEEDED; end < VOUCH_END_LOSS; end++) {
		if (strcmp(ends[end], name) == 0)
			return end;
	}
	return VOUCH_END_UNKNOWN;
}

void vouch__happening_begin(struct vouch_happening *happening)
{
	memset(happening, 0, sizeof(*happening));
	happening->pause_ms = VOUCH_PAUSE_UNKNOWN;
}

/* --- reading -------------------------------------------------------------- */

/* Empty where it is missing; a text that is too long is cut between two
 * characters. */
static void text_read(struct json_object *json, const char *key, char *text,
		      size_t size)
{
	struct json_object *value;
	const char *found = "";
	size_t length;

	if (json_object_object_get_ex(json, key, &value) &&
	    json_object_is_type(value, json_type_string))
		found = json_object_get_string(value);
	length = strnlen(found, size - 1);
	while (found[length] != '\0' && length > 0 &&
	       ((unsigned char)found[length] & 0xc0) == 0x80)
		length--;
	memcpy(text, found, length);
	text[length] = '\0';
}

static uint64_t number_read(struct json_object *json, const char *key)
{
	uint64_t number;

	return vouch__json_get_u64(json, key, INT64_MAX, &number, NULL) ==
			       VOUCH_OK
		       ? number
		       : 0;
}

static int flag_read(struct json_object *json, const char *key)
{
	struct json_object *value;

	return json_object_object_get_ex(json, key, &value) &&
	       json_object_get_boolean(value);
}

/* "2031-01-31T23:59:59Z", which is compared as it stands. */
static int is_time(const char *text)
{
	static const char form[] = "0000-00-00T00:00:00Z";
	size_t i;

	for (i = 0; form[i] != '\0'; i++) {
		if (form[i] == '0' ? text[i] < '0' || text[i] > '9'
				   : text[i] != form[i])
			return 0;
	}
	return text[i] == '\0';
}

/* An earlier release recorded the rule's words alone: "rule 540 coverage
 * (P6-S1):
 * ...". */
static void cause_recall(struct json_object *json,
			 struct vouch_happening *happening)
{
	char why[2 * VOUCH_TEXT_SIZE];
	const char *words;

	if (happening->end == VOUCH_END_SUCCEEDED ||
	    happening->cause[0] != '\0')
		return;
	text_read(json, "why", why, sizeof(why));
	words = strncmp(why, "rule ", 5) == 0 ? strstr(why, "): ") : NULL;
	(void)snprintf(happening->cause, sizeof(happening->cause), "%.*s",
		       (int)sizeof(happening->cause) - 1,
		       words ? words + 3 : why);
}

int vouch__happening_read(struct json_object *json, const char *node,
			  struct vouch_happening *happening)
{
	char end[VOUCH_NAME_SIZE];

	vouch__happening_begin(happening);
	text_read(json, "outcome", end, sizeof(end));
	happening->end = end_parse(end);
	text_read(json, "node", happening->node, VOUCH_NAME_SIZE);
	if (happening->node[0] == '\0')
		(void)snprintf(happening->node, VOUCH_NAME_SIZE, "%s", node);
	text_read(json, "at", happening->at, sizeof(happening->at));
	if (happening->at[0] == '\0')
		text_read(json, "time", happening->at, sizeof(happening->at));
	if (!is_time(happening->at))
		happening->at[0] = '\0';
	happening->is_heard = flag_read(json, "heard");
	text_read(json, "request", happening->request, VOUCH_NAME_SIZE);
	happening->epoch = number_read(json, "epoch");
	happening->after = number_read(json, "after");
	text_read(json, "last_primary", happening->last_primary,
		  VOUCH_NAME_SIZE);
	text_read(json, "cause", happening->cause, sizeof(happening->cause));
	text_read(json, "cause_from", happening->cause_from, VOUCH_NAME_SIZE);
	text_read(json, "operator", happening->asked_by, VOUCH_NAME_SIZE);
	happening->is_switchover = flag_read(json, "switchover");
	if (json_object_object_get_ex(json, "without_writes_ms", NULL))
		happening->pause_ms =
			(int64_t)number_read(json, "without_writes_ms");
	if (flag_read(json, "nothing_missing"))
		happening->is_whole = VOUCH_YES;
	happening->rule = (uint32_t)number_read(json, "rule");
	cause_recall(json, happening);
	return happening->end != VOUCH_END_UNKNOWN &&
	       happening->node[0] != '\0' &&
	       (happening->end != VOUCH_END_SUCCEEDED || happening->epoch != 0);
}

/* --- writing -------------------------------------------------------------- */

static enum vouch_error_code put_text(struct json_object *json, const char *key,
				      const char *text,
				      enum vouch_error_code code)
{
	return code == VOUCH_OK && text[0] != '\0'
		       ? vouch__json_put_text(json, key, text)
		       : code;
}

static enum vouch_error_code put_number(struct json_object *json,
					const char *key, uint64_t number,
					enum vouch_error_code code)
{
	return code == VOUCH_OK && number != 0
		       ? vouch__json_put_u64(json, key, number)
		       : code;
}

static enum vouch_error_code put_flag(struct json_object *json, const char *key,
				      int flag, enum vouch_error_code code)
{
	return code == VOUCH_OK && flag
		       ? vouch__json_put(json, key, json_object_new_boolean(1))
		       : code;
}

enum vouch_error_code
vouch__happening_put_more(struct json_object *json,
			  const struct vouch_happening *happening)
{
	enum vouch_error_code code = VOUCH_OK;

	code = put_number(json, "after", happening->after, code);
	code = put_text(json, "last_primary", happening->last_primary, code);
	code = put_text(json, "cause", happening->cause, code);
	code = put_text(json, "cause_from", happening->cause_from, code);
	if (code == VOUCH_OK && happening->pause_ms >= 0)
		code = vouch__json_put_u64(json, "without_writes_ms",
					   (uint64_t)happening->pause_ms);
	return put_flag(json, "nothing_missing",
			happening->is_whole == VOUCH_YES, code);
}

struct json_object *
vouch__happening_write(const struct vouch_happening *happening)
{
	struct json_object *json = json_object_new_object();
	enum vouch_error_code code = json ? VOUCH_OK : VOUCH_E_MEMORY;

	code = put_text(json, "at", happening->at, code);
	code = put_flag(json, "heard", happening->is_heard, code);
	code = put_text(json, "node", happening->node, code);
	code = put_text(json, "outcome", vouch__end_name(happening->end), code);
	code = put_text(json, "request", happening->request, code);
	code = put_number(json, "epoch", happening->epoch, code);
	code = put_number(json, "rule", happening->rule, code);
	code = put_text(json, "operator", happening->asked_by, code);
	code = put_flag(json, "switchover", happening->is_switchover, code);
	if (code == VOUCH_OK)
		code = vouch__happening_put_more(json, happening);
	if (code == VOUCH_OK && happening->loss)
		code = vouch__json_put(
			json, "loss",
			vouch__shape_json(&vouch__loss_shape, happening->loss));
	if (code == VOUCH_OK)
		return json;
	json_object_put(json);
	return NULL;
}

/* --- several sources ------------------------------------------------------ */

int vouch__happening_is_beginning(const struct vouch_happening *happening)
{
	return strncmp(happening->request, "anew-", 5) == 0;
}

int vouch__happening_is_same(const struct vouch_happening *a,
			     const struct vouch_happening *b)
{
	if (a->epoch != 0 && b->epoch != 0)
		return a->epoch == b->epoch;
	return a->request[0] != '\0' && strcmp(a->request, b->request) == 0;
}

static int text_learn(char *into, const char *from, size_t size)
{
	if (into[0] != '\0' || from[0] == '\0')
		return 0;
	(void)snprintf(into, size, "%s", from);
	return 1;
}

/* An attempt that failed, and then turns out to have moved authority, has two
 * ends on record: this is the later one. */
static int end_learn(struct vouch_happening *into,
		     const struct vouch_happening *from)
{
	if (from->end != VOUCH_END_SUCCEEDED ||
	    into->end == VOUCH_END_SUCCEEDED)
		return 0;
	into->end = from->end;
	into->epoch = from->epoch;
	memcpy(into->cause, from->cause, sizeof(into->cause));
	memcpy(into->cause_from, from->cause_from, sizeof(into->cause_from));
	return 1;
}

static int time_learn(struct vouch_happening *into,
		      const struct vouch_happening *from)
{
	if (from->at[0] == '\0' || from->is_heard ||
	    (into->at[0] != '\0' && !into->is_heard))
		return 0;
	memcpy(into->at, from->at, sizeof(into->at));
	into->is_heard = 0;
	return 1;
}

int vouch__happening_learn(struct vouch_happening *into,
			   const struct vouch_happening *from)
{
	int learned = end_learn(into, from) | time_learn(into, from);

	if (from->end != into->end)
		return learned;
	learned |= text_learn(into->request, from->request, VOUCH_NAME_SIZE);
	learned |= text_learn(into->last_primary, from->last_primary,
			      VOUCH_NAME_SIZE);
	if (text_learn(into->cause, from->cause, sizeof(into->cause))) {
		learned = 1;
		memcpy(into->cause_from, from->cause_from, VOUCH_NAME_SIZE);
	}
	learned |= text_learn(into->asked_by, from->asked_by, VOUCH_NAME_SIZE);
	if (into->after == 0 && from->after != 0) {
		learned = 1;
		into->after = from->after;
	}
	/* The longer one goes on to the first commit that was acknowledged. */
	if (from->pause_ms > into->pause_ms) {
		learned = 1;
		into->pause_ms = from->pause_ms;
	}
	if (from->is_switchover > into->is_switchover ||
	    from->is_disowned > into->is_disowned ||
	    (from->is_whole == VOUCH_YES && into->is_whole != VOUCH_YES)) {
		learned = 1;
		into->is_switchover |= from->is_switchover;
		into->is_disowned |= from->is_disowned;
		if (from->is_whole == VOUCH_YES)
			into->is_whole = VOUCH_YES;
	}
	return learned;
}
