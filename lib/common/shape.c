/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "common/shape.h"

#include "common/json.h"
#include "kernel/facts/facts.h"

enum { KEY_SIZE = 2 * VOUCH_NAME_SIZE };

/* --- writing ------------------------------------------------------------- */

int vouch__field_is_zero(const struct vouch_field *field, const void *record)
{
	const void *at = (const char *)record + field->offset;

	switch (field->type) {
	case VOUCH_FIELD_NAME:
		return *(const char *)at == '\0';
	case VOUCH_FIELD_U64:
	case VOUCH_FIELD_WIDE:
	case VOUCH_FIELD_ID:
	case VOUCH_FIELD_LSN:
		return *(const uint64_t *)at == 0;
	case VOUCH_FIELD_NUMBER:
		return !((const struct vouch_number *)at)->is_known;
	case VOUCH_FIELD_TEXT:
		return !*(const char *const *)at;
	case VOUCH_FIELD_JSON:
	case VOUCH_FIELD_TEXTS:
		return !*(struct json_object *const *)at;
	default:
		return *(const uint32_t *)at == 0;
	}
}

static struct json_object *names_value(const struct vouch_field *field,
				       const void *record)
{
	const char *base = record;
	const char(*names)[VOUCH_NAME_SIZE] =
		(const void *)(base + field->offset);
	uint32_t count =
		*(const uint32_t *)(const void *)(base + field->count_offset);
	struct json_object *list = json_object_new_array();

	for (uint32_t i = 0; list && i < count; i++) {
		if (vouch__json_add_text(list, names[i]) != VOUCH_OK) {
			json_object_put(list);
			return NULL;
		}
	}
	return list;
}

struct json_object *vouch__field_value(const struct vouch_field *field,
				       const void *record)
{
	const void *at = (const char *)record + field->offset;
	char text[40];

	switch (field->type) {
	case VOUCH_FIELD_U32:
		return json_object_new_int64(*(const uint32_t *)at);
	case VOUCH_FIELD_U64:
	case VOUCH_FIELD_WIDE:
		return json_object_new_uint64(*(const uint64_t *)at);
	case VOUCH_FIELD_ID:
		VOUCH_PRINT(text, "%" PRIu64, *(const uint64_t *)at);
		return json_object_new_string(text);
	case VOUCH_FIELD_LSN:
		VOUCH_PRINT(text, "%X/%X", VOUCH_LSN(*(const uint64_t *)at));
		return json_object_new_string(text);
	case VOUCH_FIELD_NAME:
		return json_object_new_string(at);
	case VOUCH_FIELD_ENUM:
		return json_object_new_string(
			vouch__name_of(field->names, *(const uint32_t *)at));
	case VOUCH_FIELD_FLAG:
		return json_object_new_int(*(const int *)at != 0);
	case VOUCH_FIELD_COUNT:
		return json_object_new_int(*(const int *)at);
	case VOUCH_FIELD_NAMES:
		return names_value(field, record);
	case VOUCH_FIELD_BOOL:
		return json_object_new_boolean(*(const int *)at != 0);
	case VOUCH_FIELD_NUMBER:
		return json_object_new_uint64(
			((const struct vouch_number *)at)->value);
	case VOUCH_FIELD_TEXT:
		return json_object_new_string(*(const char *const *)at);
	case VOUCH_FIELD_JSON:
	case VOUCH_FIELD_TEXTS:
		return json_object_get(*(struct json_object *const *)at);
	default:
		return NULL;
	}
}

enum vouch_error_code vouch__shape_put_of(const char *member,
					  const struct vouch_shape *shape,
					  const void *record,
					  struct json_object *json)
{
	if (!json)
		return VOUCH_E_MEMORY;
	for (uint32_t i = 0; i < shape->count; i++) {
		const struct vouch_field *field = &shape->fields[i];
		char key[KEY_SIZE];

		if (member[0] != '\0')
			VOUCH_TRY(VOUCH_BUILD(key, NULL, "%s%s", member,
					      field->name));
		if ((field->may & VOUCH_MAY_LACK) == 0 ||
		    !vouch__field_is_zero(field, record))
			VOUCH_TRY(vouch__json_put(
				json, member[0] != '\0' ? key : field->name,
				vouch__field_value(field, record)));
	}
	return VOUCH_OK;
}

enum vouch_error_code vouch__shape_put(const struct vouch_shape *shape,
				       const void *record,
				       struct json_object *json)
{
	return vouch__shape_put_of("", shape, record, json);
}

struct json_object *vouch__shape_json(const struct vouch_shape *shape,
				      const void *record)
{
	struct json_object *json = json_object_new_object();

	if (vouch__shape_put(shape, record, json) == VOUCH_OK)
		return json;
	json_object_put(json);
	return NULL;
}

/* --- reading ------------------------------------------------------------- */

static enum vouch_error_code senseless(const struct vouch_field *field,
				       struct vouch_error *error)
{
	return vouch__error_set(error, VOUCH_E_MALFORMED,
				"field \"%s\" has an invalid value",
				field->name);
}

static enum vouch_error_code enum_get(const struct vouch_field *field,
				      struct json_object *json, uint32_t *value,
				      struct vouch_error *error)
{
	char word[VOUCH_NAME_SIZE];

	VOUCH_TRY(vouch__json_get_text(json, field->name, word, sizeof(word),
				       error));
	return !vouch__name_parse(field->names, word, value)
		       ? senseless(field, error)
		       : VOUCH_OK;
}

static enum vouch_error_code names_get(const struct vouch_field *field,
				       struct json_object *json, char *base,
				       struct vouch_error *error)
{
	char(*names)[VOUCH_NAME_SIZE] = (void *)(base + field->offset);
	struct json_object *list = NULL;
	size_t length;

	if (!json_object_object_get_ex(json, field->name, &list) ||
	    !json_object_is_type(list, json_type_array) ||
	    json_object_array_length(list) > field->max)
		return senseless(field, error);
	length = json_object_array_length(list);
	for (size_t i = 0; i < length; i++) {
		struct json_object *name = json_object_array_get_idx(list, i);

		if (!json_object_is_type(name, json_type_string) ||
		    json_object_get_string_len(name) == 0 ||
		    json_object_get_string_len(name) >= VOUCH_NAME_SIZE)
			return senseless(field, error);
		(void)snprintf(names[i], VOUCH_NAME_SIZE, "%s",
			       json_object_get_string(name));
	}
	*(uint32_t *)(void *)(base + field->count_offset) = (uint32_t)length;
	return VOUCH_OK;
}

static int are_texts(struct json_object *list)
{
	int are = json_object_is_type(list, json_type_array);

	for (size_t i = 0; are && i < json_object_array_length(list); i++)
		are = json_object_is_type(json_object_array_get_idx(list, i),
					  json_type_string);
	return are;
}

/* Takes a value as it stands in the JSON. Returns 0 when it has another type.
 */
static int value_take(enum vouch_field_type type, struct json_object *value,
		      void *at)
{
	int fits = 0;

	if (type == VOUCH_FIELD_BOOL) {
		fits = json_object_is_type(value, json_type_boolean);
		*(int *)at = fits && json_object_get_boolean(value);
	} else if (type == VOUCH_FIELD_TEXT) {
		fits = json_object_is_type(value, json_type_string) &&
		       strlen(json_object_get_string(value)) ==
			       (size_t)json_object_get_string_len(value);
		*(const char **)at = fits ? json_object_get_string(value) : "";
	} else if (type == VOUCH_FIELD_JSON || type == VOUCH_FIELD_TEXTS) {
		fits = type == VOUCH_FIELD_JSON ? value != NULL
						: are_texts(value);
		*(struct json_object **)at = fits ? value : NULL;
	}
	return fits;
}

static enum vouch_error_code field_get(const struct vouch_field *field,
				       struct json_object *json, void *record,
				       struct vouch_error *error)
{
	void *at = (char *)record + field->offset;

	switch (field->type) {
	case VOUCH_FIELD_U32:
		return vouch__json_get_u32(json, field->name, at, error);
	case VOUCH_FIELD_U64:
		return vouch__json_get_u64(json, field->name, INT64_MAX, at,
					   error);
	case VOUCH_FIELD_WIDE:
		return vouch__json_get_u64(json, field->name, UINT64_MAX, at,
					   error);
	case VOUCH_FIELD_NAME:
		return vouch__json_get_text(json, field->name, at, field->size,
					    error);
	case VOUCH_FIELD_ENUM:
		return enum_get(field, json, at, error);
	case VOUCH_FIELD_FLAG:
		return vouch__json_get_int(json, field->name, 0, 1, at, error);
	case VOUCH_FIELD_COUNT:
		return vouch__json_get_int(json, field->name, 0,
					   VOUCH_NODES_MAX, at, error);
	case VOUCH_FIELD_NAMES:
		return names_get(field, json, record, error);
	case VOUCH_FIELD_NUMBER: {
		struct vouch_number *number = at;
		enum vouch_error_code code = vouch__json_get_u64(
			json, field->name, UINT64_MAX, &number->value, error);

		number->is_known = code == VOUCH_OK;
		return code;
	}
	default:
		return value_take(field->type,
				  json_object_object_get(json, field->name), at)
			       ? VOUCH_OK
			       : senseless(field, error);
	}
}

enum vouch_error_code vouch__shape_get_of(const char *member,
					  const struct vouch_shape *shape,
					  struct json_object *json,
					  void *record,
					  struct vouch_error *error)
{
	enum vouch_error_code code = VOUCH_OK;

	memset(record, 0, shape->size);
	for (uint32_t i = 0; code == VOUCH_OK && i < shape->count; i++) {
		struct vouch_field field = shape->fields[i];
		char key[KEY_SIZE];

		if (member[0] != '\0') {
			code = VOUCH_BUILD(key, error, "%s%s", member,
					   field.name);
			if (code != VOUCH_OK)
				break;
			field.name = key;
		}
		if (field.may & VOUCH_MAY_FAIL)
			/* Such a field reads as zero if it is invalid. */
			(void)!field_get(&field, json, record, NULL);
		else if ((field.may & VOUCH_MAY_LACK) == 0 ||
			 json_object_object_get_ex(json, field.name, NULL))
			code = field_get(&field, json, record, error);
	}
	if (code != VOUCH_OK)
		memset(record, 0, shape->size);
	return code;
}

enum vouch_error_code vouch__shape_get(const struct vouch_shape *shape,
				       struct json_object *json, void *record,
				       struct vouch_error *error)
{
	return vouch__shape_get_of("", shape, json, record, error);
}

/* --- as text ------------------------------------------------------------- */

enum vouch_error_code vouch__shape_write(const struct vouch_shape *shape,
					 const void *record, char *text,
					 size_t size, struct vouch_error *error)
{
	VOUCH_OWNED_JSON(json) = vouch__shape_json(shape, record);
	const char *written = json ? vouch__json_line(json) : NULL;

	if (!written)
		return VOUCH_NO_MEMORY(error);
	if (strlen(written) >= size)
		return vouch__error_set(error, VOUCH_E_LIMIT,
					"the record is too long");
	memcpy(text, written, strlen(written) + 1);
	return VOUCH_OK;
}

/* One at a time: what is walked through must not change. */
static const char *unknown_find(const struct vouch_shape *shape,
				struct json_object *json)
{
	uint32_t i;

	json_object_object_foreach(json, key, value)
	{
		(void)value;
		for (i = 0; i < shape->count; i++) {
			if (strcmp(shape->fields[i].name, key) == 0)
				break;
		}
		if (i == shape->count)
			return key;
	}
	return NULL;
}

int vouch__shape_is_exact(const struct vouch_shape *shape, const char *text,
			  struct json_object *json, const char *expected)
{
	const char *plain = vouch__json_line(json);
	const char *key;

	if (!plain || strcmp(plain, text) != 0)
		return 0;
	while ((key = unknown_find(shape, json)))
		json_object_object_del(json, key);
	plain = vouch__json_line(json);
	return plain && strcmp(plain, expected) == 0;
}
