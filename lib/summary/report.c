/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "summary/report.h"

#include "common/json.h"

static const char *field_at(struct json_object *document, const char *brace)
{
	char name[64];
	const char *value;

	VOUCH_PRINT(name, "%.*s", (int)strcspn(brace + 1, ":}"), brace + 1);
	value = json_object_get_string(json_object_object_get(document, name));
	return value ? value : "";
}

int vouch__report_line(FILE *out, struct json_object *document,
		       const char *form)
{
	const char *at;

	for (at = form; (at = strchr(at, '{')) != NULL; at++)
		if (field_at(document, at)[0] == '\0')
			return 0;
	while ((at = strchr(form, '{')) != NULL) {
		const char *value = field_at(document, at);
		const char *end = at + strcspn(at, ":}");

		(void)fprintf(out, "%.*s", (int)(at - form), form);
		if (*end == ':')
			(void)fprintf(out, "%*s",
				      (int)strtol(end + 1, NULL, 10),
				      VOUCH_HARMLESS(value));
		else
			vouch__text_write(out, value);
		form = end + strcspn(end, "}") + 1;
	}
	(void)fputs(form, out);
	return 1;
}

int vouch__report_is(struct json_object *document, const char *name,
		     const char *value)
{
	return strcmp(vouch__json_text(document, name), value) == 0;
}

int64_t vouch__report_number(struct json_object *document, const char *name)
{
	return json_object_get_int64(json_object_object_get(document, name));
}
