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

static enum vouch_error_code facts_encode(struct json_object *json,
					  const struct vouch_account *account)
{
	struct json_object *list = json_object_new_array();

	VOUCH_TRY(vouch__json_put(json, "read", list));
	VOUCH_EACH (one, account->facts, account->fact_count) {
		struct json_object *fact = json_object_new_object();

		VOUCH_TRY(vouch__json_add(list, fact));
		VOUCH_TRY(vouch__json_put_text(fact, "source", one->source));
		VOUCH_TRY(vouch__json_put_text(fact, "says", one->says));
	}
	return VOUCH_OK;
}

struct json_object *vouch__account_encode(const struct vouch_account *account)
{
	VOUCH_OWNED_JSON(json) = json_object_new_object();

	if (vouch__json_put_text(json, "about", account->about) != VOUCH_OK ||
	    vouch__json_put_text(json, "invariant", account->invariant) !=
		    VOUCH_OK ||
	    vouch__json_put_text(json, "began", account->began) != VOUCH_OK ||
	    facts_encode(json, account) != VOUCH_OK ||
	    vouch__json_put_text(json, "concluded", account->concluded) !=
		    VOUCH_OK ||
	    (account->next[0] != '\0' &&
	     vouch__json_put_text(json, "next", account->next) != VOUCH_OK))
		return NULL;
	return json_object_get(json);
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

static enum vouch_error_code steps_encode(struct json_object *attempt,
					  const struct vouch_story *story)
{
	struct json_object *steps = json_object_new_array();

	VOUCH_TRY(vouch__json_put(attempt, "steps", steps));
	VOUCH_EACH (moment, story->moments, story->moment_count) {
		struct json_object *step = json_object_new_object();

		VOUCH_TRY(vouch__json_add(steps, step));
		if (moment->time[0] != '\0')
			VOUCH_TRY(vouch__json_put_text(step, "time",
						       moment->time));
		if (moment->elapsed[0] != '\0')
			VOUCH_TRY(vouch__json_put_u64(step, "elapsed_ms",
						      moment->elapsed_ms));
		VOUCH_TRY(vouch__json_put_text(step, "text", moment->text));
	}
	return VOUCH_OK;
}

static enum vouch_error_code attempt_put(const struct vouch_story *story)
{
	VOUCH_OWNED_JSON(attempt) = json_object_new_object();

	VOUCH_EACH (fact, story->facts, story->fact_count)
		VOUCH_TRY(fact_encode(attempt, fact));
	VOUCH_TRY(steps_encode(attempt, story));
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
