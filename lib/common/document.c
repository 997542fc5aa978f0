/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include <json-c/json.h>

#include "common/json.h"

/* The longest character and a NUL, rounded up. */
enum { CHARACTER_ROOM = 8 };

struct reader {
	const char *at;
	const char *end;
	const char *what; /* evidence or verdict */
	struct vouch_error *error;
	const struct vouch_document_limits *limits;
	unsigned int depth;
	unsigned int objects; /* and lists */
	unsigned int values;
	size_t length; /* of `string` */
	size_t room;
	char *string; /* `small`, or larger and allocated */
	char small[VOUCH_DOCUMENT_STRING + CHARACTER_ROOM];
};

/* Each of the readers below returns VOUCH_OK and takes what it read, or an error
 * that is written down already, and then *json is NULL. */
static enum vouch_error_code value_read(struct reader *reader,
					struct json_object **json);

static enum vouch_error_code refuse(const struct reader *reader, const char *why)
{
	return vouch__error_set(reader->error, VOUCH_E_MALFORMED,
				"%s is not valid JSON: %s", reader->what, why);
}

static enum vouch_error_code limit(const struct reader *reader, const char *why)
{
	return vouch__error_set(reader->error, VOUCH_E_LIMIT, "%s: %s",
				reader->what, why);
}

static enum vouch_error_code too_many(const struct reader *reader, unsigned int most,
				      const char *what)
{
	return vouch__error_set(reader->error, VOUCH_E_LIMIT,
				"%s has more than %u %s", reader->what, most,
				what);
}

static void blanks_skip(struct reader *reader)
{
	while (reader->at < reader->end &&
	       (*reader->at == ' ' || *reader->at == '\t' ||
		*reader->at == '\r' || *reader->at == '\n'))
		reader->at++;
}

/* The next byte that is not blank; 0 at the end, and for a NUL, which no
 * document has. */
static char next_byte(struct reader *reader)
{
	blanks_skip(reader);
	return reader->at < reader->end ? *reader->at : '\0';
}

/* Why the next byte cannot be what it should be. */
static enum vouch_error_code unexpected(const struct reader *reader)
{
	return refuse(reader, reader->at >= reader->end ?
				      "unexpected end of input" :
				      "unexpected character");
}

/* --- strings ---------------------------------------------------------------- */

int vouch__text_is_utf8(const char *text)
{
	const char *end = text + strlen(text);

	while (text < end) {
		size_t length = vouch__utf8_length(text, (size_t)(end - text));

		if (length == 0)
			return 0;
		text += length;
	}
	return 1;
}

/* Four hexadecimal digits; -1 when they are none. */
static int32_t hex_read(struct reader *reader)
{
	char digits[5] = "";

	if (reader->end - reader->at < 4)
		return -1;
	memcpy(digits, reader->at, 4);
	reader->at += 4;
	if (strspn(digits, "0123456789abcdefABCDEF") != 4)
		return -1;
	return (int32_t)strtol(digits, NULL, 16);
}

static void character_append(struct reader *reader, uint32_t character)
{
	static const uint32_t lead[] = { 0, 0xc0, 0xe0, 0xf0 };
	int rest = (character >= 0x80) + (character >= 0x800) +
		   (character >= 0x10000);
	char *to = reader->string + reader->length;

	reader->length += (size_t)rest + 1;
	*to++ = (char)(lead[rest] | character >> 6 * rest);
	while (rest-- > 0)
		*to++ = (char)(0x80 | (character >> 6 * rest & 0x3f));
}

/* What follows "\u": one character, or the two halves of one. */
static enum vouch_error_code unicode_read(struct reader *reader)
{
	int32_t high = hex_read(reader), low;

	if (high < 0 || (high >= 0xdc00 && high <= 0xdfff))
		return refuse(reader, "invalid Unicode escape");
	if (high < 0xd800 || high > 0xdfff) {
		character_append(reader, (uint32_t)high);
		return VOUCH_OK;
	}
	if (reader->end - reader->at < 2 || memcmp(reader->at, "\\u", 2) != 0)
		return refuse(reader, "incomplete Unicode surrogate pair");
	reader->at += 2;
	low = hex_read(reader);
	if (low < 0xdc00 || low > 0xdfff)
		return refuse(reader, "incomplete Unicode surrogate pair");
	character_append(reader, 0x10000u + ((uint32_t)(high - 0xd800) << 10) +
					 (uint32_t)(low - 0xdc00));
	return VOUCH_OK;
}

static enum vouch_error_code escape_read(struct reader *reader)
{
	static const char from[] = "\"\\/bfnrt", to[] = "\"\\/\b\f\n\r\t";
	const char *found;
	char c = reader->at < reader->end ? *reader->at : '\0';

	if (c == '\0')
		return unexpected(reader);
	reader->at++;
	if (c == 'u')
		return unicode_read(reader);
	found = strchr(from, c);
	if (!found)
		return refuse(reader, "invalid escape sequence");
	character_append(reader, (unsigned char)to[found - from]);
	return VOUCH_OK;
}

/* For one more character and the NUL. */
static enum vouch_error_code string_room(struct reader *reader)
{
	char *larger;

	if (reader->length > reader->limits->string)
		return limit(reader, "a string is too long");
	if (reader->length + CHARACTER_ROOM <= reader->room)
		return VOUCH_OK;
	larger = malloc(reader->room * 2);
	if (!larger)
		return VOUCH_NO_MEMORY(reader->error);
	memcpy(larger, reader->string, reader->length);
	if (reader->string != reader->small)
		free(reader->string);
	reader->string = larger;
	reader->room *= 2;
	return VOUCH_OK;
}

/* Copies ASCII characters that need no escape, as far as room and limit allow.
 * Returns false if there was none. */
static int ascii_copy(struct reader *reader)
{
	const unsigned char *from = (const unsigned char *)reader->at;
	char *to = reader->string + reader->length;
	size_t most = reader->room - CHARACTER_ROOM, count = 0;

	if (most > reader->limits->string)
		most = reader->limits->string;
	most -= reader->length;
	if (most > (size_t)(reader->end - reader->at))
		most = (size_t)(reader->end - reader->at);
	for (; count < most && from[count] >= 0x20 && from[count] < 0x80 &&
	       from[count] != '"' && from[count] != '\\';
	     count++)
		to[count] = (char)from[count];
	reader->at += count;
	reader->length += count;
	return count > 0;
}

/* Into reader->string, which it also ends. Plain: no escapes, so that each field
 * has one spelling. */
static enum vouch_error_code string_read(struct reader *reader, int plain)
{
	size_t bytes;

	reader->length = 0;
	reader->at++;
	while (reader->at < reader->end && *reader->at != '"') {
		VOUCH_TRY(string_room(reader));
		if (ascii_copy(reader))
			continue;
		if ((unsigned char)*reader->at < 0x20)
			return refuse(reader, "a string contains a control "
					      "character");
		if (*reader->at == '\\') {
			reader->at++;
			VOUCH_TRY(
				plain ? refuse(reader, "a field name contains "
						       "an escape sequence")
				      : escape_read(reader));
			continue;
		}
		bytes = vouch__utf8_length(reader->at,
					   (size_t)(reader->end - reader->at));
		if (bytes == 0)
			return refuse(reader, "invalid UTF-8");
		memcpy(reader->string + reader->length, reader->at, bytes);
		reader->length += bytes;
		reader->at += bytes;
	}
	if (reader->at >= reader->end)
		return unexpected(reader);
	reader->string[reader->length] = '\0';
	reader->at++;
	return VOUCH_OK;
}

/* --- values ------------------------------------------------------------------ */

static int is_word_byte(char c)
{
	return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') ||
	       (c >= 'A' && c <= 'Z') || c == '-' || c == '+' || c == '.';
}

/* A whole number that fits: nothing in our documents is a fraction, and what
 * does not fit must not be rounded to something that does. */
static int number_parse(const char *word, size_t length, int *negative,
			uint64_t *number)
{
	size_t i = word[0] == '-' ? 1 : 0;
	uint64_t value = 0;

	*negative = (int)i;
	if (length - i == 0 || (word[i] == '0' && (length - i > 1 || *negative)))
		return 0;
	for (; i < length; i++) {
		if (word[i] < '0' || word[i] > '9' ||
		    __builtin_mul_overflow(value, 10, &value) ||
		    __builtin_add_overflow(value, (uint64_t)(word[i] - '0'),
					   &value))
			return 0;
	}
	*number = value;
	return 1;
}

/* Leaves *json NULL without memory, or for a number that is none of ours. */
static enum vouch_error_code number_make(const struct reader *reader,
					 const char *word, size_t length,
					 struct json_object **json)
{
	uint64_t number;
	int negative;

	if (!number_parse(word, length, &negative, &number) ||
	    (number > INT64_MAX &&
	     (negative || !reader->limits->unsigned_numbers)))
		return refuse(reader, "a number is not an integer, or is too "
				      "large");
	if (number > INT64_MAX)
		*json = json_object_new_uint64(number);
	else
		*json = json_object_new_int64(negative ? -(int64_t)number :
							 (int64_t)number);
	return *json ? VOUCH_OK : VOUCH_NO_MEMORY(reader->error);
}

static enum vouch_error_code word_read(struct reader *reader,
				       struct json_object **json)
{
	const char *word = reader->at;
	size_t length;

	while (reader->at < reader->end && is_word_byte(*reader->at))
		reader->at++;
	length = (size_t)(reader->at - word);
	if (length == 0 || reader->at == reader->end)
		return unexpected(reader);
	if (length == 4 && memcmp(word, "null", 4) == 0)
		return VOUCH_OK; /* NULL is json-c's null */
	if (length == 4 && memcmp(word, "true", 4) == 0)
		*json = json_object_new_boolean(1);
	else if (length == 5 && memcmp(word, "false", 5) == 0)
		*json = json_object_new_boolean(0);
	else
		return number_make(reader, word, length, json);
	return *json ? VOUCH_OK : VOUCH_NO_MEMORY(reader->error);
}

/* With so many fields an object of json-c's grows before it takes another one. */
static int is_full(struct json_object *object)
{
	int count = json_object_object_length(object);

	return count == 11 || count == 22 || count == 43 || count == 85;
}

/* Where there is no memory to grow, json-c loses its copy of the field's name. So a
 * field without a copy makes the object grow first, and goes again. */
static int room_make(struct json_object *object)
{
	/* Longer than any field of ours. */
	static const char passing[] =
		"a field that is here for a moment only, so that the object grows";

	if (!is_full(object))
		return 1;
	if (json_object_object_add_ex(object, passing, NULL,
				      JSON_C_OBJECT_ADD_KEY_IS_NEW |
					      JSON_C_OBJECT_KEY_IS_CONSTANT) != 0)
		return 0;
	json_object_object_del(object, passing);
	return 1;
}

int vouch__document_add(struct json_object *object, const char *key,
			struct json_object *value)
{
	return room_make(object) &&
	       json_object_object_add_ex(object, key, value,
					 JSON_C_OBJECT_ADD_KEY_IS_NEW) == 0;
}

static enum vouch_error_code field_read(struct reader *reader,
					struct json_object *object)
{
	struct json_object *value = NULL;
	char key[64];

	if (next_byte(reader) != '"')
		return unexpected(reader);
	VOUCH_TRY(string_read(reader, 1));
	if (strlen(reader->string) >= sizeof(key))
		return limit(reader, "a field name is too long");
	memcpy(key, reader->string, strlen(reader->string) + 1);
	if (json_object_object_get_ex(object, key, NULL))
		return vouch__error_set(reader->error, VOUCH_E_MALFORMED,
					"%s: field '%s' appears twice in an "
					"object",
					reader->what, key);
	if (json_object_object_length(object) == VOUCH_DOCUMENT_KEYS)
		return limit(reader, "too many fields in one object");
	if (next_byte(reader) != ':')
		return unexpected(reader);
	reader->at++;
	VOUCH_TRY(value_read(reader, &value));
	if (!vouch__document_add(object, key, value)) {
		json_object_put(value);
		return VOUCH_NO_MEMORY(reader->error);
	}
	return VOUCH_OK;
}

static enum vouch_error_code element_read(struct reader *reader,
					  struct json_object *array)
{
	struct json_object *value = NULL;

	if (json_object_array_length(array) == VOUCH_DOCUMENT_ELEMENTS)
		return too_many(reader, VOUCH_DOCUMENT_ELEMENTS,
				"elements in one array");
	VOUCH_TRY(value_read(reader, &value));
	if (json_object_array_add(array, value) != 0) {
		json_object_put(value);
		return VOUCH_NO_MEMORY(reader->error);
	}
	return VOUCH_OK;
}

/* Fields or elements, with commas between them, up to the closing bracket. */
static enum vouch_error_code members_read(struct reader *reader,
					  struct json_object *json, char closing)
{
	int first = 1;

	while (next_byte(reader) != closing || !first) {
		VOUCH_TRY(closing == '}' ? field_read(reader, json)
					 : element_read(reader, json));
		first = 0;
		if (next_byte(reader) == closing)
			break;
		if (next_byte(reader) != ',')
			return unexpected(reader);
		reader->at++;
	}
	reader->at++;
	return VOUCH_OK;
}

static enum vouch_error_code container_read(struct reader *reader,
					    struct json_object **json)
{
	char closing = *reader->at++ == '{' ? '}' : ']';
	enum vouch_error_code code;

	if (reader->depth == VOUCH_DOCUMENT_DEPTH)
		return limit(reader, "the nesting is too deep");
	if (reader->objects++ == VOUCH_DOCUMENT_OBJECTS)
		return too_many(reader, VOUCH_DOCUMENT_OBJECTS,
				"objects and arrays");
	*json = closing == '}' ? json_object_new_object() :
				 json_object_new_array();
	if (!*json)
		return VOUCH_NO_MEMORY(reader->error);
	reader->depth++;
	code = members_read(reader, *json, closing);
	reader->depth--;
	if (code != VOUCH_OK) {
		json_object_put(*json);
		*json = NULL;
	}
	return code;
}

static enum vouch_error_code value_read(struct reader *reader,
					struct json_object **json)
{
	*json = NULL;
	if (reader->values++ == VOUCH_DOCUMENT_VALUES)
		return too_many(reader, VOUCH_DOCUMENT_VALUES, "values");
	switch (next_byte(reader)) {
	case '{':
	case '[':
		return container_read(reader, json);
	case '"':
		VOUCH_TRY(string_read(reader, 0));
		*json = json_object_new_string_len(reader->string,
						   (int)reader->length);
		return *json ? VOUCH_OK : VOUCH_NO_MEMORY(reader->error);
	default:
		return word_read(reader, json);
	}
}

static enum vouch_error_code whole_read(struct reader *reader,
					struct json_object **json)
{
	blanks_skip(reader);
	if (reader->at == reader->end)
		return vouch__error_set(reader->error, VOUCH_E_MALFORMED,
					"%s is empty", reader->what);
	if (*reader->at != '{')
		return refuse(reader, "the top-level value is not an object");
	VOUCH_TRY(value_read(reader, json));
	blanks_skip(reader);
	if (reader->at == reader->end)
		return VOUCH_OK;
	json_object_put(*json);
	*json = NULL;
	return refuse(reader, "unexpected text after the end of the document");
}

enum vouch_error_code
vouch__document_parse_within(const char *text, size_t length, const char *what,
			     const struct vouch_document_limits *limits,
			     struct json_object **json,
			     struct vouch_error *error)
{
	struct reader reader;
	enum vouch_error_code code;

	*json = NULL;
	reader.at = text;
	reader.end = text + length;
	reader.what = what;
	reader.error = error;
	reader.limits = limits;
	reader.depth = 0;
	reader.objects = 0;
	reader.values = 0;
	reader.length = 0;
	reader.string = reader.small;
	reader.room = sizeof(reader.small);
	if (length > limits->bytes)
		return vouch__error_set(error, VOUCH_E_LIMIT,
					"%s is larger than %zu MiB", what,
					limits->bytes / 1024 / 1024);
	code = whole_read(&reader, json);
	if (reader.string != reader.small)
		free(reader.string);
	return code;
}

/* As some editors save it: every other byte is a NUL then. */
static int is_utf16(const char *text, size_t length)
{
	return length >= 2 && (memcmp(text, "\xff\xfe", 2) == 0 ||
			       memcmp(text, "\xfe\xff", 2) == 0 ||
			       memcmp(text, "{\0", 2) == 0 ||
			       memcmp(text, "\0{", 2) == 0);
}

enum vouch_error_code vouch__document_parse(const char *text, size_t length,
					    const char *what,
					    struct json_object **json,
					    struct vouch_error *error)
{
	static const struct vouch_document_limits limits = {
		.bytes = VOUCH_DOCUMENT_MAX,
		.string = VOUCH_DOCUMENT_STRING,
	};
	static const char mark[] = "\xef\xbb\xbf";

	*json = NULL;
	if (is_utf16(text, length))
		return vouch__error_set(error, VOUCH_E_MALFORMED,
					"%s is UTF-16; save it as UTF-8", what);
	if (length >= strlen(mark) && memcmp(text, mark, strlen(mark)) == 0) {
		text += strlen(mark);
		length -= strlen(mark);
	}
	return vouch__document_parse_within(text, length, what, &limits, json,
					    error);
}

int vouch__text_has_control(const char *text)
{
	for (const unsigned char *at = (const unsigned char *)text; *at; at++)
		if (*at < ' ' || *at == 0x7f ||
		    (at[0] == 0xc2 && at[1] >= 0x80 && at[1] <= 0x9f))
			return 1;
	return 0;
}

/* --- writing ------------------------------------------------------------------ */

static enum vouch_error_code text_check(struct json_object *json,
					const char *text, size_t length,
					const char *what,
					struct vouch_error *error)
{
	VOUCH_OWNED_JSON(again) = NULL;
	enum vouch_error_code code =
		vouch__document_parse(text, length, what, &again, error);

	/* What is no document any more has lost something, too: all texts in it
	 * were looked at before. */
	if (code == VOUCH_E_MALFORMED ||
	    (code == VOUCH_OK && !json_object_equal(json, again)))
		code = VOUCH_E_MEMORY;
	if (code == VOUCH_E_MEMORY)
		(void)vouch__error_set(error, code, "out of memory");
	return code;
}

enum vouch_error_code vouch__document_write(struct json_object *json,
					    const char *what, char **text,
					    size_t *length,
					    struct vouch_error *error)
{
	enum vouch_error_code code = VOUCH_E_MEMORY;
	const char *plain = NULL;
	size_t size = 0;

	*text = NULL;
	if (json)
		plain = json_object_to_json_string_length(
			json,
			JSON_C_TO_STRING_PLAIN | JSON_C_TO_STRING_NOSLASHESCAPE,
			&size);
	if (plain)
		code = text_check(json, plain, size, what, error);
	if (code == VOUCH_OK)
		*text = malloc(size + 2);
	if (*text) {
		memcpy(*text, plain, size);
		memcpy(*text + size, "\n", 2);
		*length = size + 1;
	} else if (code == VOUCH_OK || !plain) {
		code = VOUCH_NO_MEMORY(error);
	}
	json_object_put(json);
	return code;
}
