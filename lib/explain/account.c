/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* Reports what vouch concluded outside of a decision, and the attempt that a
 * decision was part of. Nothing is decided or derived here (P6-O2). */
#include <assert.h>

#include "common/json.h"
#include "explain/story.h"

void vouch__account_add(struct vouch_account *account, const char *source,
			const char *format, ...)
{
	struct vouch_account_fact *fact = &account->facts[account->fact_count];
	va_list values;

	assert(account->fact_count < VOUCH_ACCOUNT_FACTS);
	account->fact_count++;
	fact->source = source;
	va_start(values, format);
	(void)vsnprintf(fact->says, sizeof(fact->says), format, values);
	va_end(values);
}

static VOUCH_TABLE(fact_shape, vouch_account_fact,
	VOUCH_FIELD(vouch_account_fact, source, "source", TEXT),
	VOUCH_FIELD(vouch_account_fact, says, "says", NAME),
);

static VOUCH_TABLE(account_shape, vouch_account,
	VOUCH_FIELD(vouch_account, about, "about", NAME),
	VOUCH_FIELD(vouch_account, invariant, "invariant", TEXT),
	VOUCH_FIELD(vouch_account, began, "began", NAME),
	VOUCH_COUNTED(vouch_account, facts, "read", ARRAY, fact_count,
		      .shape = &fact_shape),
	VOUCH_FIELD(vouch_account, concluded, "concluded", NAME),
	VOUCH_OPTIONAL(vouch_account, next, "next", NAME),
);

struct json_object *vouch__account_encode(const struct vouch_account *account)
{
	return vouch__shape_json(&account_shape, account);
}

static void line_write(FILE *out, const char *label, struct json_object *json,
		       const char *key)
{
	const char *text = vouch__json_text(json, key);

	if (text[0] == '\0')
		return;
	(void)fprintf(out, "  %-11s ", label);
	vouch__text_show(out, "", text, "\n");
}

static void facts_write(FILE *out, struct json_object *account)
{
	struct json_object *list = vouch__json_array(account, "read");

	for (size_t i = 0; i < vouch__json_length(list); i++) {
		struct json_object *fact = json_object_array_get_idx(list, i);

		(void)fprintf(out, "  %-11s ", i == 0 ? "read:" : "");
		vouch__text_write(out, vouch__json_text(fact, "source"));
		vouch__text_show(out, ": ", vouch__json_text(fact, "says"),
				 "\n");
	}
}

void vouch__account_write(FILE *out, struct json_object *account)
{
	vouch__text_write(out, vouch__json_text(account, "about"));
	vouch__text_show(out, " (", vouch__json_text(account, "invariant"),
			 "):\n");
	line_write(out, "began:", account, "began");
	facts_write(out, account);
	line_write(out, "concluded:", account, "concluded");
	line_write(out, "run:", account, "next");
}

/* The attempt that a decision was part of, for people and for programs (P6-O2).
 * Nothing is decided or derived here: all content comes from the story. */

static enum vouch_error_code fact_encode(struct json_object *attempt,
					 const struct vouch_story_fact *fact)
{
	if (!fact->is_number)
		return vouch__json_put_text(attempt, fact->key, fact->value);
	return vouch__json_put_u64(attempt, fact->key,
				   strtoull(fact->value, NULL, 10));
}

static VOUCH_TABLE(moment_shape, vouch_story_moment,
	VOUCH_OPTIONAL(vouch_story_moment, time, "time", NAME),
	VOUCH_OPTIONAL(vouch_story_moment, elapsed_ms, "elapsed_ms", NUMBER),
	VOUCH_FIELD(vouch_story_moment, text, "text", NAME),
);

static VOUCH_TABLE(steps_shape, vouch_story,
	VOUCH_COUNTED(vouch_story, moments, "steps", ARRAY, moment_count,
		      .shape = &moment_shape),
);

static enum vouch_error_code attempt_put(const struct vouch_story *story)
{
	VOUCH_OWNED_JSON(attempt) = json_object_new_object();

	VOUCH_EACH (fact, story->facts, story->fact_count)
		VOUCH_TRY(fact_encode(attempt, fact));
	VOUCH_TRY(vouch__shape_put(&steps_shape, story, attempt));
	if (story->recovery)
		VOUCH_TRY(vouch__json_put(attempt, "recovery",
					  json_object_get(story->recovery)));
	return vouch__json_put(story->verdict, "attempt",
			       json_object_get(attempt));
}

enum vouch_error_code vouch__story_json(const struct vouch_story *story,
					char **text, struct vouch_error *error)
{
	size_t length;

	*text = NULL;
	if (story->moment_count > 0 &&
	    !json_object_object_get_ex(story->verdict, "attempt", NULL) &&
	    attempt_put(story) != VOUCH_OK)
		return VOUCH_NO_MEMORY(error);
	return vouch__document_write(json_object_get(story->verdict), "verdict",
				     text, &length, error);
}

static void row_write(FILE *out, const char *key, const char *value)
{
	(void)fprintf(out, "  %-14s ", key);
	vouch__text_show(out, "", value, "\n");
}

static void moment_write(FILE *out, const struct vouch_story_moment *moment)
{
	vouch__text_show(out, "  ",
			 moment->time[0] ? moment->time : "unknown time", "");
	(void)fprintf(out, "%10s  ", moment->elapsed);
	vouch__text_show(out, "", moment->text, "\n");
}

enum vouch_error_code vouch__story_attempt_text(const struct vouch_story *story,
						char **text,
						struct vouch_error *error)
{
	size_t size;
	FILE *out = open_memstream(text, &size);

	if (!out) {
		*text = NULL;
		return VOUCH_NO_MEMORY(error);
	}
	if (story->moment_count > 0) {
		(void)fputs("\nThe attempt, as recorded in the journal:\n",
			    out);
		VOUCH_EACH (fact, story->facts, story->fact_count)
			row_write(out, fact->key, fact->value);
		for (uint32_t i = 0; i < story->moment_count; i++)
			moment_write(out, &story->moments[i]);
		if (story->recovery) {
			(void)fputc('\n', out);
			vouch__account_write(out, story->recovery);
		}
	}
	*text = vouch__stream_finish(out, text);
	return *text ? VOUCH_OK : VOUCH_NO_MEMORY(error);
}
