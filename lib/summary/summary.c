/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file builds a summary, and writes it as text or as JSON. */
#include "summary/summary.h"

#include "common/json.h"
#include "common/shape.h"

static void sentence_fill(struct vouch_sentence *sentences, uint32_t *count,
			  uint32_t room, const char *from, const char *format,
			  va_list values)
{
	struct vouch_sentence *sentence = &sentences[*count];
	int length;

	if (*count >= room)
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

static VOUCH_TABLE(sentence_shape, vouch_sentence,
	VOUCH_FIELD(vouch_sentence, text, "text", NAME),
	VOUCH_FIELD(vouch_sentence, from, "from", NAME),
);
#define SENTENCES(s, f, counted)                                               \
	VOUCH_COUNTED(s, f, #f, ARRAY, counted, .shape = &sentence_shape)

static VOUCH_TABLE(offer_shape, vouch_loss_offer,
	VOUCH_NESTED(vouch_loss_offer, loss, "", INLINE, vouch__loss_shape, 0),
	SENTENCES(vouch_loss_offer, sentences, count),
	VOUCH_FIELD(vouch_loss_offer, command.text, "type", NAME),
	VOUCH_FIELD(vouch_loss_offer, command.node, "on", NAME),
);

static VOUCH_TABLE(summary_shape, vouch_summary,
	VOUCH_FIELD(vouch_summary, situation, "situation", NAME),
	SENTENCES(vouch_summary, sentences, count),
	VOUCH_OPTIONAL(vouch_summary, command.text, "type", NAME),
	VOUCH_OPTIONAL(vouch_summary, command.node, "on", NAME),
	SENTENCES(vouch_summary, also, also_count),
);

struct json_object *vouch__summary_json(const struct vouch_summary *summary)
{
	VOUCH_OWNED_JSON(json) = vouch__shape_json(&summary_shape, summary);

	if (summary->offer.count > 0 &&
	    vouch__json_put(json, "loss",
			    vouch__shape_json(&offer_shape, &summary->offer)) !=
		    VOUCH_OK)
		return NULL;
	return json_object_get(json);
}
