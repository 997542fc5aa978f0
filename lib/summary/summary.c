/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file builds a summary, and writes it as text or as JSON. */
#include "summary/summary.h"

#include "common/json.h"

static void sentence_fill(struct vouch_sentence *sentences, uint32_t *count,
			  uint32_t room, const char *from, const char *format,
			  va_list values)
{
	struct vouch_sentence *sentence = &sentences[*count];
	int length;

	if (*count == room)
		return;
	length = vsnprintf(sentence->text, sizeof(sentence->text), format,
			   values);
	VOUCH_PRINT(sentence->from, "%s", from);
	if (length > 0 && (size_t)length < sizeof(sentence->text))
		(*count)++;
}

void vouch__summary_say(struct vouch_summary *summary, const char *from,
			const char *format, ...)
{
	va_list values;

	va_start(values, format);
	sentence_fill(summary->sentences, &summary->count,
		      VOUCH_SUMMARY_SENTENCES, from, format, values);
	va_end(values);
}

void vouch__summary_also(struct vouch_summary *summary, const char *from,
			 const char *format, ...)
{
	va_list values;

	va_start(values, format);
	sentence_fill(summary->also, &summary->also_count, VOUCH_SUMMARY_ALSO,
		      from, format, values);
	va_end(values);
}

/* Half a command is worse than none. */
void vouch__summary_type(struct vouch_summary *summary, const char *node,
			 const char *format, ...)
{
	struct vouch_command *command = &summary->command;
	va_list values;
	int length;

	va_start(values, format);
	length =
		vsnprintf(command->text, sizeof(command->text), format, values);
	va_end(values);
	if (length < 0 || (size_t)length >= sizeof(command->text))
		command->text[0] = '\0';
	VOUCH_PRINT(command->node, "%s", node);
}

void vouch__summary_write(const struct vouch_summary *summary, int bold,
			  FILE *out)
{
	const struct vouch_loss_offer *offer = &summary->offer;
	const uint32_t last_of_first_line =
		summary->has_long_first_line && summary->count > 1;

	for (uint32_t i = 0; i < summary->count; i++)
		vouch__text_show(out, bold && i == 0 ? "\033[1m" : "",
				 summary->sentences[i].text,
				 i < last_of_first_line		   ? " "
				 : bold && i == last_of_first_line ? "\033[0m\n"
								   : "\n");
	if (summary->command.text[0] != '\0')
		vouch__text_show(out, "    ", summary->command.text, "\n");
	for (uint32_t i = 0; i < summary->also_count; i++)
		vouch__text_show(out, "Also: ", summary->also[i].text, "\n");
	/* The offer comes last, after an empty line. */
	for (uint32_t i = 0; i < offer->count; i++)
		vouch__text_show(out, i == 0 ? "\n" : "",
				 offer->sentences[i].text, "\n");
	if (offer->count > 0)
		vouch__text_show(out, "    ", offer->command.text, "\n");
}

static enum vouch_error_code
sentences_put(struct json_object *json, const char *key,
	      const struct vouch_sentence *sentences, uint32_t count)
{
	struct json_object *list = json_object_new_array();

	VOUCH_TRY(vouch__json_put(json, key, list));
	VOUCH_EACH (one, sentences, count) {
		struct json_object *item = json_object_new_object();

		VOUCH_TRY(vouch__json_add(list, item));
		VOUCH_TRY(vouch__json_put_text(item, "text", one->text));
		VOUCH_TRY(vouch__json_put_text(item, "from", one->from));
	}
	return VOUCH_OK;
}

static enum vouch_error_code offer_put(struct json_object *summary,
				       const struct vouch_loss_offer *offer)
{
	struct json_object *json =
		vouch__shape_json(&vouch__loss_shape, &offer->loss);

	VOUCH_TRY(vouch__json_put(summary, "loss", json));
	VOUCH_TRY(sentences_put(json, "sentences", offer->sentences,
				offer->count));
	VOUCH_TRY(vouch__json_put_text(json, "type", offer->command.text));
	return vouch__json_put_text(json, "on", offer->command.node);
}

struct json_object *vouch__summary_json(const struct vouch_summary *summary)
{
	VOUCH_OWNED_JSON(json) = json_object_new_object();
	enum vouch_error_code code;

	code = vouch__json_put_text(json, "situation", summary->situation);
	if (code == VOUCH_OK)
		code = sentences_put(json, "sentences", summary->sentences,
				     summary->count);
	if (code == VOUCH_OK && summary->command.text[0] != '\0')
		code = vouch__json_put_text(json, "type",
					    summary->command.text);
	if (code == VOUCH_OK && summary->command.node[0] != '\0')
		code = vouch__json_put_text(json, "on", summary->command.node);
	if (code == VOUCH_OK)
		code = sentences_put(json, "also", summary->also,
				     summary->also_count);
	if (code == VOUCH_OK && summary->offer.count > 0)
		code = offer_put(json, &summary->offer);
	return code == VOUCH_OK ? json_object_get(json) : NULL;
}
