/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* The page's first lines. Nothing is derived here: every word stands in the
 * summary. */
#include "explain/page_part.h"

static void sentences_write(FILE *out, struct json_object *list,
			    const char *before, int has_title)
{
	size_t i, count = list ? json_object_array_length(list) : 0;

	for (i = 0; i < count; i++) {
		struct json_object *sentence =
			json_object_array_get_idx(list, i);
		int first = i == 0 && has_title;

		vouch__page_element(out, first ? "<h1>" : "<p>", before, "");
		vouch__page_element(out, "",
				    vouch__story_text(sentence, "text"),
				    first ? "</h1>\n" : "</p>\n");
	}
}

static void part_write(FILE *out, struct json_object *part, int has_title)
{
	const char *command = vouch__story_text(part, "type");

	sentences_write(out, vouch__story_array(part, "sentences"), "",
			has_title);
	if (command[0] != '\0')
		vouch__page_element(out, "<pre class=\"type\"><code>", command,
				    "</code></pre>\n");
}

void vouch__page_summary(FILE *out, struct json_object *summary)
{
	struct json_object *loss;

	part_write(out, summary, 1);
	sentences_write(out, vouch__story_array(summary, "also"), "Also: ", 0);
	if (json_object_object_get_ex(summary, "loss", &loss))
		part_write(out, loss, 0);
}
