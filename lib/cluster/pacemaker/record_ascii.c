/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "cluster/pacemaker/record_ascii.h"

#include <libxml/xmlstring.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/json.h"

static void ascii_write(const char *json, char *text)
{
	while (*json != '\0') {
		int length = (int)strnlen(json, 4);
		int code = xmlGetUTF8Char((const xmlChar *)json, &length);

		json += code < 0 ? 1 : length;
		if (code > 0xffff) {
			text += sprintf(text, "\\u%04x",
					0xd800 + ((code - 0x10000) >> 10));
			code = 0xdc00 + (code & 0x3ff);
		}
		if (code > 0x7f)
			text += sprintf(text, "\\u%04x", code);
		else
			*text++ = (char)(code < 0 ? '?' : code);
	}
	*text = '\0';
}

char *vouch__record_escape(const char *json)
{
	/* An escape is at most three times as long as its character. */
	char *text = malloc(3 * strlen(json) + 1);

	if (text)
		ascii_write(json, text);
	return text;
}

void vouch__record_unescape(char *text)
{
	struct json_object *json;
	const char *plain;
	char *again;

	if (!strstr(text, "\\u") ||
	    vouch__json_parse(text, strlen(text), &json, NULL) != VOUCH_OK)
		return;
	plain = json_object_to_json_string_ext(json, JSON_C_TO_STRING_PLAIN);
	again = plain ? vouch__record_escape(plain) : NULL;
	if (again && strcmp(again, text) == 0)
		(void)snprintf(text, strlen(again) + 1, "%s", plain);
	free(again);
	json_object_put(json);
}
