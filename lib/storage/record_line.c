/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "storage/record_line.h"

#include "common/crc32c.h"

static const char magic[] = "vouch1 ";

static uint32_t checksum(const char *label, const char *json, size_t length)
{
	uint32_t crc = vouch__crc32c(0, label, strlen(label));

	crc = vouch__crc32c(crc, " ", 1);
	return vouch__crc32c(crc, json, length);
}

/* json-c leaves out what it has no memory for: what is written must be read
 * back as what was meant, or a fact would be lost in a record that checks out. */
static enum vouch_error_code text_check(struct json_object *json,
					const char *plain, size_t length,
					struct vouch_error *error)
{
	VOUCH_OWNED_JSON(again) = NULL;
	enum vouch_error_code code =
		vouch__json_parse(plain, length, &again, error);
	int same = code == VOUCH_OK && json_object_equal(json, again);

	if (same || code == VOUCH_E_LIMIT)
		return code;
	return vouch__error_set(error, VOUCH_E_MEMORY,
				"out of memory while writing a record");
}

enum vouch_error_code vouch__line_encode(const char *label,
					 struct json_object *json, char **text,
					 size_t *length,
					 struct vouch_error *error)
{
	size_t json_length;
	const char *plain = json_object_to_json_string_length(
		json, JSON_C_TO_STRING_PLAIN | JSON_C_TO_STRING_NOSLASHESCAPE,
		&json_length);
	int written;

	*text = NULL;
	if (!plain)
		return VOUCH_NO_MEMORY(error);
	if (json_length > VOUCH_LINE_JSON_MAX ||
	    strlen(label) >= VOUCH_LINE_LABEL_SIZE)
		return vouch__error_set(error, VOUCH_E_LIMIT,
					"a record of %zu bytes is too long",
					json_length);
	/* json-c escapes control characters; the format hangs on it. */
	if (memchr(plain, '\n', json_length))
		return vouch__error_set(error, VOUCH_E_MALFORMED,
					"a record contains a newline");
	VOUCH_TRY(text_check(json, plain, json_length, error));
	written = asprintf(text, "%s%s %08" PRIx32 " %zu %s\n", magic, label,
			   checksum(label, plain, json_length), json_length,
			   plain);
	if (written < 0) {
		*text = NULL;
		return VOUCH_NO_MEMORY(error);
	}
	*length = (size_t)written;
	return VOUCH_OK;
}

/* By hand, and not with the C library's functions for words and numbers: a look
 * through a long journal spends most of its time here. */

/* The word up to the next space; NULL when there is none of 1..size-1 bytes. */
static const char *word_take(const char *at, const char *end, char *word,
			     size_t size)
{
	size_t length = 0;

	for (; at + length < end && at[length] != ' '; length++) {
		if (length == size - 1)
			return NULL;
		word[length] = at[length];
	}
	if (length == 0 || at + length == end)
		return NULL;
	word[length] = '\0';
	return at + length + 1;
}

/* Decimal without a leading zero, as it was written, and a space. */
static const char *length_take(const char *at, const char *end, size_t *length)
{
	const char *begin = at;

	*length = 0;
	for (; at < end && *at >= '0' && *at <= '9'; at++) {
		*length = *length * 10 + (size_t)(*at - '0');
		if (*length > VOUCH_LINE_JSON_MAX)
			return NULL;
	}
	return at > begin && at < end && *at == ' ' && *begin != '0' ? at + 1 :
								       NULL;
}

/* Eight lower-case hex digits and a space. */
static const char *checksum_take(const char *at, const char *end, uint32_t *crc)
{
	if (end - at < 9)
		return NULL;
	*crc = 0;
	for (int i = 0; i < 8; i++, at++) {
		if (*at >= '0' && *at <= '9')
			*crc = *crc << 4 | (uint32_t)(*at - '0');
		else if (*at >= 'a' && *at <= 'f')
			*crc = *crc << 4 | (uint32_t)(*at - 'a' + 10);
		else
			return NULL;
	}
	return *at == ' ' ? at + 1 : NULL;
}

/* Everything before the JSON text. NULL when that is incomplete or wrong. */
static const char *head_take(const char *text, size_t length,
			     struct vouch_line *line, uint32_t *crc)
{
	const char *end = text + length;
	const char *at;

	if (length < sizeof(magic) - 1 ||
	    memcmp(text, magic, sizeof(magic) - 1) != 0)
		return NULL;
	at = word_take(text + sizeof(magic) - 1, end, line->label,
		       sizeof(line->label));
	if (at)
		at = checksum_take(at, end, crc);
	return at ? length_take(at, end, &line->json_length) : NULL;
}

const char *vouch__line_check(const char *text, size_t length,
			      struct vouch_line *line)
{
	uint32_t crc;

	line->json = head_take(text, length, line, &crc);
	if (!line->json)
		return "the record header is invalid";
	if (line->json_length != (size_t)(text + length - line->json))
		return "the record length does not match its header";
	if (checksum(line->label, line->json, line->json_length) != crc)
		return "the checksum does not match";
	return NULL;
}

const char *vouch__line_newer(const char *text, size_t length)
{
	static _Thread_local char why[160];
	static const char word[] = "vouch";
	size_t at = sizeof(word) - 1, digits = 0;

	if (length <= at || memcmp(text, word, at) != 0)
		return NULL;
	while (at + digits < length && text[at + digits] >= '0' &&
	       text[at + digits] <= '9')
		digits++;
	if (digits == 0 || digits > 4 || at + digits == length ||
	    text[at + digits] != ' ' || text[at] == '0' ||
	    (digits == 1 && text[at] == '1'))
		return NULL;
	VOUCH_PRINT(why,
		    "a newer release wrote it in format vouch%.*s, but this "
		    "release reads vouch1; " VOUCH_FORMAT_UPGRADE,
		    (int)digits, text + at);
	return why;
}

int vouch__line_is_torn(const char *text, size_t length)
{
	struct vouch_line line;
	uint32_t crc;
	size_t there;

	line.json = head_take(text, length, &line, &crc);
	if (!line.json)
		return 1;
	/* A file that grew before its data came has zeros there; nothing else
	 * can stand where the newline belongs. */
	there = (size_t)(text + length - line.json);
	for (size_t i = line.json_length; i < there; i++)
		if (line.json[i] != '\0')
			return 0;
	return 1;
}
