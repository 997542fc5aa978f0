/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file reads and writes the fields of JSON objects, and rejects a record
 * whose format is newer than this release.
 */
#include "common/json.h"

static enum vouch_error_code malformed(struct vouch_error *error,
				       const char *key, const char *what)
{
	return vouch__error_set(error, VOUCH_E_MALFORMED, "field \"%s\" %s",
				key, what);
}

enum vouch_error_code vouch__json_parse(const char *text, size_t length,
					struct json_object **object,
					struct vouch_error *error)
{
	/* A decision's record holds evidence and verdict as strings. */
	static const struct vouch_document_limits limits = {
		.bytes = VOUCH_JSON_MAX,
		.string = VOUCH_JSON_MAX,
		.unsigned_numbers = 1,
	};

	return vouch__document_parse_within(text, length, "the record", &limits,
					    object, error);
}

static enum vouch_error_code get(struct json_object *object, const char *key,
				 enum json_type type,
				 struct json_object **value,
				 struct vouch_error *error)
{
	if (!object || !json_object_object_get_ex(object, key, value))
		return malformed(error, key, "is missing");
	if (!json_object_is_type(*value, type))
		return malformed(error, key, "has the wrong type");
	return VOUCH_OK;
}

enum vouch_error_code vouch__json_get_text(struct json_object *object,
					   const char *key, char *text,
					   size_t size,
					   struct vouch_error *error)
{
	struct json_object *value;
	size_t length;

	text[0] = '\0';
	VOUCH_TRY(get(object, key, json_type_string, &value, error));
	length = (size_t)json_object_get_string_len(value);
	if (length >= size)
		return malformed(error, key, "is too long");
	if (strlen(json_object_get_string(value)) != length)
		return malformed(error, key, "contains a NUL character");
	memcpy(text, json_object_get_string(value), length + 1);
	return VOUCH_OK;
}

enum vouch_error_code vouch__json_get_u64(struct json_object *object,
					  const char *key, uint64_t max,
					  uint64_t *number,
					  struct vouch_error *error)
{
	struct json_object *value;

	*number = 0;
	VOUCH_TRY(get(object, key, json_type_int, &value, error));
	/* The signed value shows whether the number is negative. */
	if (json_object_get_int64(value) < 0 ||
	    json_object_get_uint64(value) == UINT64_MAX ||
	    json_object_get_uint64(value) > max)
		return malformed(error, key, "is out of range");
	*number = json_object_get_uint64(value);
	return VOUCH_OK;
}

enum vouch_error_code vouch__json_put(struct json_object *object,
				      const char *key,
				      struct json_object *value)
{
	/* json-c alone would lose the name where it has no memory for it. */
	if (!object || !value ||
	    (json_object_object_get_ex(object, key, NULL)
		     ? json_object_object_add(object, key, value) != 0
		     : !vouch__document_add(object, key, value))) {
		json_object_put(value);
		return VOUCH_E_MEMORY;
	}
	return VOUCH_OK;
}

struct json_object *vouch__json_find(const char *text, const char *key,
				     struct json_object **object)
{
	struct json_object *field = NULL;

	*object = NULL;
	if (vouch__json_parse(text, strlen(text), object, VOUCH_IGNORED) ==
	    VOUCH_OK)
		(void)json_object_object_get_ex(*object, key, &field);
	return field;
}

enum vouch_error_code vouch__json_put_text(struct json_object *object,
					   const char *key, const char *text)
{
	return vouch__json_put(object, key, json_object_new_string(text));
}

enum vouch_error_code vouch__json_add(struct json_object *array,
				      struct json_object *value)
{
	if (array && value && json_object_array_add(array, value) == 0)
		return VOUCH_OK;
	json_object_put(value);
	return VOUCH_E_MEMORY;
}

enum vouch_error_code vouch__json_add_text(struct json_object *array,
					   const char *text)
{
	return vouch__json_add(array, json_object_new_string(text));
}

enum vouch_error_code vouch__json_put_u64(struct json_object *object,
					  const char *key, uint64_t value)
{
	return vouch__json_put(object, key, json_object_new_uint64(value));
}

/* --- format versions ------------------------------------------------------ */

static enum vouch_error_code must_check(struct json_object *json,
					const char *what,
					struct vouch_error *error)
{
	struct json_object *must, *first;

	if (!json_object_object_get_ex(json, "must", &must))
		return VOUCH_OK;
	if (!json_object_is_type(must, json_type_array))
		return vouch__error_set(error, VOUCH_E_MALFORMED,
					"%s: field \"must\" is not an array",
					what);
	if (json_object_array_length(must) == 0)
		return VOUCH_OK;
	/* This release knows none: all keys of format 1 are as old as it is. */
	first = json_object_array_get_idx(must, 0);
	return vouch__error_set(error, VOUCH_E_MALFORMED,
				"%s contains \"%.40s\", which a newer release "
				"wrote and this release does not "
				"support; " VOUCH_FORMAT_UPGRADE,
				what,
				json_object_is_type(first, json_type_string)
					? json_object_get_string(first)
					: "?");
}

enum vouch_error_code vouch__format_check(struct json_object *json,
					  const char *what,
					  struct vouch_error *error)
{
	struct json_object *format;
	int64_t number;

	if (json_object_object_get_ex(json, "format", &format)) {
		number = json_object_is_type(format, json_type_int)
				 ? json_object_get_int64(format)
				 : 0;
		if (number < 1)
			return vouch__error_set(error, VOUCH_E_MALFORMED,
						"%s: field \"format\" is not a "
						"valid format number",
						what);
		if (number > VOUCH_RECORD_FORMAT)
			return vouch__error_set(
				error, VOUCH_E_MALFORMED,
				"%s has format %lld, but this release reads "
				"format %d; " VOUCH_FORMAT_UPGRADE,
				what, (long long)number, VOUCH_RECORD_FORMAT);
	}
	return must_check(json, what, error);
}

/* --- reports -------------------------------------------------------------- */

const char *vouch__json_text(struct json_object *json, const char *key)
{
	struct json_object *value = json_object_object_get(json, key);

	return json_object_is_type(value, json_type_string)
		       ? json_object_get_string(value)
		       : "";
}

struct json_object *vouch__json_array(struct json_object *json, const char *key)
{
	struct json_object *value = json_object_object_get(json, key);

	return json_object_is_type(value, json_type_array) ? value : NULL;
}

size_t vouch__json_length(const struct json_object *array)
{
	return json_object_is_type(array, json_type_array)
		       ? json_object_array_length(array)
		       : 0;
}

struct json_object *vouch__json_at(const struct json_object *array, size_t at)
{
	return at < vouch__json_length(array)
		       ? json_object_array_get_idx(array, at)
		       : NULL;
}

const char *vouch__json_text_at(const struct json_object *array, size_t at)
{
	const char *text = json_object_get_string(vouch__json_at(array, at));

	return text ? text : "";
}

const char *vouch__json_line(struct json_object *json)
{
	return json_object_to_json_string_ext(json, JSON_C_TO_STRING_PLAIN);
}

const char *vouch__json_line_unescaped(struct json_object *json)
{
	return json_object_to_json_string_ext(json,
					      JSON_C_TO_STRING_NOSLASHESCAPE);
}

void vouch__json_release(struct json_object **json)
{
	json_object_put(*json);
}
