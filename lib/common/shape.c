/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "common/shape.h"

#include "common/json.h"
#include "kernel/facts/facts.h"

enum { KEY_SIZE = 2 * VOUCH_NAME_SIZE };

_Static_assert(VOUCH_PRESENT == 1, "VOUCH_FIELD_PRESENT sets a condition");

static const uint32_t no_members;
static const struct vouch_codec plain = { .member_count = &no_members };

/* --- what reading and writing share --------------------------------------- */

static const char *member_name(const struct vouch_codec *codec, uint32_t i)
{
	return (const char *)codec->members + i * codec->member_size;
}

/* Returns the row of one element of a list, or of one member of a map. */
static struct vouch_field element_of(const struct vouch_field *field,
				     uint32_t i)
{
	struct vouch_field element = *field;

	element.type = field->type == VOUCH_FIELD_NAMES	  ? VOUCH_FIELD_NAME
		       : field->type == VOUCH_FIELD_NODES ? VOUCH_FIELD_NODE
		       : field->type == VOUCH_FIELD_U32S  ? VOUCH_FIELD_U32
							  : VOUCH_FIELD_OBJECT;
	if (field->type == VOUCH_FIELD_MAP)
		element.size = field->shape->size;
	element.offset += i * element.size;
	return element;
}

/* Returns NULL if the key does not fit. */
static const char *key_of(const char *prefix, const char *name,
			  char key[KEY_SIZE])
{
	if (!prefix || prefix[0] == '\0')
		return name;
	return vouch__build(key, KEY_SIZE, NULL, "%s%s", prefix, name) ==
			       VOUCH_OK
		       ? key
		       : NULL;
}

/* --- writing -------------------------------------------------------------- */

static enum vouch_error_code rows_put(const struct vouch_codec *codec,
				      const struct vouch_shape *shape,
				      const char *prefix, const char *base,
				      struct json_object *json);

static uint32_t length_of(const struct vouch_field *field, const char *base)
{
	return *(const uint32_t *)(const void *)(base + field->count_offset);
}

static int is_zero(const struct vouch_codec *codec,
		   const struct vouch_field *field, const char *base)
{
	const void *at = base + field->offset;

	switch (field->type) {
	case VOUCH_FIELD_U32:
		return *(const uint32_t *)at == 0;
	case VOUCH_FIELD_NAME:
		return *(const char *)at == '\0';
	case VOUCH_FIELD_U64 ... VOUCH_FIELD_LSN:
		return *(const uint64_t *)at == 0;
	case VOUCH_FIELD_NUMBER:
		return !((const struct vouch_number *)at)->is_known;
	case VOUCH_FIELD_NODE:
		return *(const uint8_t *)at >= *codec->member_count;
	case VOUCH_FIELD_TEXT:
		return !*(const char *const *)at;
	case VOUCH_FIELD_JSON:
	case VOUCH_FIELD_TEXTS:
		return !*(struct json_object *const *)at;
	case VOUCH_FIELD_OBJECT:
	case VOUCH_FIELD_INLINE:
		return !codec->is_evidence &&
		       is_zero(codec, field->shape->fields, at);
	case VOUCH_FIELD_MAP:
		return 0; /* row_put() leaves an empty map out */
	case VOUCH_FIELD_ARRAY ... VOUCH_FIELD_U32S:
		return length_of(field, base) == 0;
	default:
		return *(const uint32_t *)at == 0;
	}
}

static enum vouch_error_code row_put(const struct vouch_codec *codec,
				     const struct vouch_field *field,
				     const char *key, const char *base,
				     struct json_object *json);

static struct json_object *map_value(const struct vouch_codec *codec,
				     const struct vouch_field *field,
				     const char *base)
{
	VOUCH_OWNED_JSON(map) = json_object_new_object();

	for (uint32_t i = 0; i < *codec->member_count; i++) {
		struct vouch_field member = element_of(field, i);

		member.may = field->may & VOUCH_MAY_SKIP ? VOUCH_MAY_LACK : 0;
		if (row_put(codec, &member, member_name(codec, i), base, map) !=
		    VOUCH_OK)
			return NULL;
	}
	return json_object_get(map);
}

/* Returns NULL without memory. */
static struct json_object *value_of(const struct vouch_codec *codec,
				    const struct vouch_field *field,
				    const char *base)
{
	const void *at = base + field->offset;
	VOUCH_OWNED_JSON(json) = NULL;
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
	case VOUCH_FIELD_MARK:
		return json_object_new_int(*(const int *)at != 0);
	case VOUCH_FIELD_COUNT:
		return json_object_new_int(*(const int *)at);
	case VOUCH_FIELD_BOOL:
		return json_object_new_boolean(*(const int *)at != 0);
	case VOUCH_FIELD_NUMBER:
		return json_object_new_uint64(
			((const struct vouch_number *)at)->value);
	case VOUCH_FIELD_NODE:
		return json_object_new_string(
			is_zero(codec, field, base)
				? ""
				: member_name(codec, *(const uint8_t *)at));
	case VOUCH_FIELD_TEXT:
		return json_object_new_string(*(const char *const *)at);
	case VOUCH_FIELD_JSON:
	case VOUCH_FIELD_TEXTS:
		return json_object_get(*(struct json_object *const *)at);
	case VOUCH_FIELD_OBJECT:
		json = json_object_new_object();
		return rows_put(codec, field->shape, NULL, at, json) == VOUCH_OK
			       ? json_object_get(json)
			       : NULL;
	case VOUCH_FIELD_MAP:
		return map_value(codec, field, base);
	default:
		json = json_object_new_array();
		for (uint32_t i = 0; i < length_of(field, base); i++) {
			const struct vouch_field one = element_of(field, i);

			if (vouch__json_add(json, value_of(codec, &one,
							   base)) != VOUCH_OK)
				return NULL;
		}
		return json_object_get(json);
	}
}

static enum vouch_error_code row_put(const struct vouch_codec *codec,
				     const struct vouch_field *field,
				     const char *key, const char *base,
				     struct json_object *json)
{
	const int may_lack = codec->is_evidence || field->may & VOUCH_MAY_LACK;
	struct json_object *value;

	if (field->type >= VOUCH_FIELD_PRESENT ||
	    (may_lack && is_zero(codec, field, base)))
		return VOUCH_OK;
	if (field->type == VOUCH_FIELD_INLINE)
		return rows_put(codec, field->shape, key, base + field->offset,
				json);
	value = value_of(codec, field, base);
	if (!may_lack || !field->shape ||
	    !json_object_is_type(value, json_type_object) ||
	    json_object_object_length(value) > 0)
		return vouch__json_put(json, key, value);
	json_object_put(value);
	return VOUCH_OK;
}

static enum vouch_error_code rows_put(const struct vouch_codec *codec,
				      const struct vouch_shape *shape,
				      const char *prefix, const char *base,
				      struct json_object *json)
{
	char room[KEY_SIZE];

	VOUCH_EACH (field, shape->fields, shape->count) {
		const char *key = key_of(prefix, field->name, room);

		if (!key)
			return VOUCH_E_LIMIT;
		VOUCH_TRY(row_put(codec, field, key, base, json));
	}
	return json ? VOUCH_OK : VOUCH_E_MEMORY;
}

enum vouch_error_code vouch__codec_put(const struct vouch_codec *codec,
				       const struct vouch_shape *shape,
				       const void *record,
				       struct json_object *json)
{
	return rows_put(codec, shape, NULL, record, json);
}

enum vouch_error_code vouch__shape_put_of(const char *member,
					  const struct vouch_shape *shape,
					  const void *record,
					  struct json_object *json)
{
	return rows_put(&plain, shape, member, record, json);
}

enum vouch_error_code vouch__shape_put(const struct vouch_shape *shape,
				       const void *record,
				       struct json_object *json)
{
	return rows_put(&plain, shape, NULL, record, json);
}

struct json_object *vouch__shape_json(const struct vouch_shape *shape,
				      const void *record)
{
	return value_of(&plain,
			&(struct vouch_field){ .type = VOUCH_FIELD_OBJECT,
					       .shape = shape },
			record);
}

/* --- reading one value. Each function returns false if it is invalid. ----- */

static int number_get(struct json_object *json, uint64_t max, uint64_t *value)
{
	/* The signed value shows whether the number is negative. */
	if (!json_object_is_type(json, json_type_int) ||
	    json_object_get_int64(json) < 0 ||
	    json_object_get_uint64(json) > max)
		return 0;
	*value = json_object_get_uint64(json);
	return 1;
}

static int small_get(struct json_object *json, uint32_t max, uint32_t *value)
{
	uint64_t number = 0;
	const int fits = number_get(json, max, &number);

	*value = (uint32_t)number;
	return fits;
}

/* Returns NULL unless the value is a string without a NUL inside. */
static const char *text_of(const struct vouch_codec *codec,
			   struct json_object *json)
{
	const char *text;

	if (!json_object_is_type(json, json_type_string))
		return NULL;
	text = json_object_get_string(json);
	if (strlen(text) != (size_t)json_object_get_string_len(json))
		return NULL;
	return codec->is_evidence && vouch__text_has_control(text) ? NULL
								   : text;
}

static int lsn_get(const char *text, uint64_t *value)
{
	static const char digits[] = "0123456789ABCDEF";
	const size_t high = strspn(text, digits);
	const char *rest = text[high] == '/' ? text + high + 1 : "";
	const size_t low = strspn(rest, digits);

	if (high == 0 || high > 8 || low == 0 || low > 8 || rest[low] != '\0')
		return 0;
	*value = strtoull(text, NULL, 16) << 32 | strtoull(rest, NULL, 16);
	return 1;
}

static int node_get(const struct vouch_codec *codec, const char *name,
		    uint8_t *value)
{
	for (uint8_t i = 0; i < *codec->member_count; i++)
		if (strcmp(member_name(codec, i), name) == 0) {
			*value = i;
			return 1;
		}
	return 0;
}

static int are_texts(struct json_object *list)
{
	VOUCH_EACH_ELEMENT (text, list)
		if (!json_object_is_type(text, json_type_string))
			return 0;
	return json_object_is_type(list, json_type_array);
}

static int scalar_get(const struct vouch_codec *codec,
		      const struct vouch_field *field, struct json_object *json,
		      void *at)
{
	const char *text = text_of(codec, json);
	struct vouch_number *number = at;

	switch (field->type) {
	case VOUCH_FIELD_U32:
		return small_get(json, UINT32_MAX, at);
	case VOUCH_FIELD_FLAG:
		return small_get(json, 1, at);
	case VOUCH_FIELD_COUNT:
		return small_get(json, VOUCH_NODES_MAX, at);
	/* json-c turns a number that does not fit into the largest one. */
	case VOUCH_FIELD_U64:
		return number_get(
			json, codec->is_evidence ? INT64_MAX - 1 : INT64_MAX,
			at);
	case VOUCH_FIELD_WIDE:
		return number_get(json, UINT64_MAX - 1, at);
	case VOUCH_FIELD_NUMBER:
		return number->is_known =
			       number_get(json, UINT64_MAX - 1, &number->value);
	case VOUCH_FIELD_ID:
		return text && strlen(text) < 24 &&
		       vouch__text_number(text, UINT64_MAX, at);
	case VOUCH_FIELD_LSN:
		return text && lsn_get(text, at);
	case VOUCH_FIELD_NAME:
		return text && strlen(text) < field->size &&
		       (!(field->may & VOUCH_IS_PLAIN) ||
			vouch__is_plain(text)) &&
		       memcpy(at, text, strlen(text) + 1);
	case VOUCH_FIELD_ENUM:
		return text && vouch__name_parse(field->names, text, at);
	case VOUCH_FIELD_NODE:
		return text && node_get(codec, text, at);
	case VOUCH_FIELD_BOOL:
		*(int *)at = json_object_get_boolean(json);
		return json_object_is_type(json, json_type_boolean);
	case VOUCH_FIELD_MARK:
		return *(int *)at = 1;
	case VOUCH_FIELD_TEXT:
		return (*(const char **)at = text) != NULL;
	default:
		*(struct json_object **)at = json;
		return field->type == VOUCH_FIELD_TEXTS ? are_texts(json)
							: json != NULL;
	}
}

/* --- reading a record ----------------------------------------------------- */

static enum vouch_error_code rows_get(const struct vouch_codec *codec,
				      const struct vouch_shape *shape,
				      const char *prefix,
				      struct json_object *json, char *base,
				      struct vouch_error *error);
static enum vouch_error_code row_get(const struct vouch_codec *codec,
				     const struct vouch_field *field,
				     const char *key, struct json_object *json,
				     char *base, struct vouch_error *error);

/* People edit evidence by hand, so its errors say what is expected. */
static const char *const expected[VOUCH_FIELD_PRESENT] = {
	[VOUCH_FIELD_U32] = "must be a number below 2^32",
	[VOUCH_FIELD_U64] = "must be a number below 2^63 - 1",
	[VOUCH_FIELD_ID] = "must be a number in a string",
	[VOUCH_FIELD_LSN] = "must be an LSN such as \"0/5000000\"",
	[VOUCH_FIELD_NAME] = "must be a short text without control characters",
	[VOUCH_FIELD_NODE] = "must name one of the nodes",
	[VOUCH_FIELD_OBJECT] = "must be an object",
	[VOUCH_FIELD_ARRAY] = "must be an array",
	[VOUCH_FIELD_NODES] = "must contain node names",
	[VOUCH_FIELD_U32S] = "must contain numbers",
};

static enum vouch_error_code invalid(const struct vouch_codec *codec,
				     enum vouch_field_type type,
				     const char *key, struct vouch_error *error)
{
	if (codec->is_evidence)
		return vouch__error_set(error, VOUCH_E_MALFORMED,
					"evidence: %s: %s", key,
					expected[type]);
	return vouch__error_set(error, VOUCH_E_MALFORMED,
				"field \"%s\" has an invalid value", key);
}

/* Names the value, if it can be shown, and the values that are allowed. */
static enum vouch_error_code enum_invalid(const struct vouch_field *field,
					  const char *text,
					  struct vouch_error *error)
{
	const int is_shown = text && strlen(text) < VOUCH_NAME_SIZE;
	const char *quote = is_shown ? "'" : "";
	char allowed[VOUCH_TEXT_SIZE] = "";

	VOUCH_EACH (name, field->names->names, field->names->count)
		vouch__append(allowed, sizeof(allowed), ", ", "%s", *name);
	return vouch__error_set(
		error, VOUCH_E_MALFORMED,
		"evidence: %s: %s%s%s is not one of the allowed values: %s",
		field->name, quote, is_shown ? text : "the value", quote,
		allowed);
}

static const char *unknown_find(const struct vouch_shape *shape,
				struct json_object *json)
{
	json_object_object_foreach(json, key, value)
	{
		uint32_t i = 0;

		(void)value;
		while (i < shape->count &&
		       strcmp(shape->fields[i].name, key) != 0)
			i++;
		if (i == shape->count)
			return key;
	}
	return NULL;
}

static enum vouch_error_code object_get(const struct vouch_codec *codec,
					const struct vouch_shape *shape,
					const char *key,
					struct json_object *json, char *base,
					struct vouch_error *error)
{
	const char *unknown;

	if (!json_object_is_type(json, json_type_object))
		return invalid(codec, VOUCH_FIELD_OBJECT, key, error);
	if (codec->is_evidence && (unknown = unknown_find(shape, json)))
		return vouch__error_set(
			error, VOUCH_E_MALFORMED,
			"evidence: %s: unknown field '%s'; if a newer release "
			"wrote it, " VOUCH_FORMAT_UPGRADE,
			key, unknown);
	return rows_get(codec, shape, NULL, json, base, error);
}

static enum vouch_error_code list_get(const struct vouch_codec *codec,
				      const struct vouch_field *field,
				      const char *key, struct json_object *json,
				      char *base, struct vouch_error *error)
{
	const size_t length = vouch__json_length(json);

	if (length > field->max && codec->is_evidence)
		return vouch__error_set(
			error, VOUCH_E_LIMIT,
			"evidence: %s: has %zu elements, but the limit is %u",
			key, length, field->max);
	if (length > field->max || !json_object_is_type(json, json_type_array))
		return invalid(codec, VOUCH_FIELD_ARRAY, key, error);
	for (uint32_t i = 0; i < length; i++) {
		const struct vouch_field one = element_of(field, i);
		struct json_object *value = json_object_array_get_idx(json, i);
		char *at = base + one.offset;

		if (one.shape)
			VOUCH_TRY(object_get(codec, one.shape, key, value, at,
					     error));
		else if (!scalar_get(codec, &one, value, at) ||
			 (one.type == VOUCH_FIELD_NAME && at[0] == '\0'))
			return invalid(codec, field->type, key, error);
	}
	*(uint32_t *)(void *)(base + field->count_offset) = (uint32_t)length;
	return VOUCH_OK;
}

/* Other keys are the names of former members. */
static enum vouch_error_code map_get(const struct vouch_codec *codec,
				     const struct vouch_field *field,
				     const char *key, struct json_object *json,
				     char *base, struct vouch_error *error)
{
	if (!json_object_is_type(json, json_type_object))
		return invalid(codec, VOUCH_FIELD_OBJECT, key, error);
	for (uint32_t i = 0; i < *codec->member_count; i++) {
		struct vouch_field member = element_of(field, i);

		member.may |= VOUCH_MAY_LACK;
		VOUCH_TRY(row_get(codec, &member, member_name(codec, i), json,
				  base, error));
	}
	return VOUCH_OK;
}

static enum vouch_error_code field_get(const struct vouch_codec *codec,
				       const struct vouch_field *field,
				       const char *key,
				       struct json_object *json, char *base,
				       struct vouch_error *error)
{
	/* row_get() clears a field that may fail, also if it is missing. */
	const int may_lack = codec->is_evidence ||
			     (field->may & (VOUCH_MAY_LACK | VOUCH_MAY_FAIL)) ==
				     VOUCH_MAY_LACK;
	void *at = base + field->offset;
	struct json_object *value;

	if (field->type == VOUCH_FIELD_FORMAT)
		return vouch__format_check(json, field->name, error);
	if (field->type == VOUCH_FIELD_INLINE)
		return rows_get(codec, field->shape, key, json, at, error);
	if (field->type == VOUCH_FIELD_PRESENT) {
		*(int *)at = 1;
		return VOUCH_OK;
	}
	if (!json_object_object_get_ex(json, key, &value))
		return may_lack ? VOUCH_OK
				: vouch__error_set(error, VOUCH_E_MALFORMED,
						   "field \"%s\" is missing",
						   key);
	if (field->type == VOUCH_FIELD_OBJECT)
		return object_get(codec, field->shape, key, value, at, error);
	if (field->type == VOUCH_FIELD_MAP)
		return map_get(codec, field, key, value, base, error);
	if (field->type >= VOUCH_FIELD_ARRAY)
		return list_get(codec, field, key, value, base, error);
	if (scalar_get(codec, field, value, at))
		return VOUCH_OK;
	return codec->is_evidence && field->type == VOUCH_FIELD_ENUM
		       ? enum_invalid(field, text_of(codec, value), error)
		       : invalid(codec, field->type, key, error);
}

static enum vouch_error_code row_get(const struct vouch_codec *codec,
				     const struct vouch_field *field,
				     const char *key, struct json_object *json,
				     char *base, struct vouch_error *error)
{
	void *at = base + field->offset;

	if ((field->may & VOUCH_MAY_FAIL) == 0)
		return field_get(codec, field, key, json, base, error);
	if (field_get(codec, field, key, json, base, NULL) == VOUCH_OK)
		return VOUCH_OK;
	memset(at, 0, field->size);
	if (field->type == VOUCH_FIELD_TEXT)
		*(const char **)at = "";
	return VOUCH_OK;
}

static enum vouch_error_code rows_get(const struct vouch_codec *codec,
				      const struct vouch_shape *shape,
				      const char *prefix,
				      struct json_object *json, char *base,
				      struct vouch_error *error)
{
	char room[KEY_SIZE];

	VOUCH_EACH (field, shape->fields, shape->count) {
		const char *key = key_of(prefix, field->name, room);

		if (!key)
			return invalid(&plain, field->type, field->name, error);
		VOUCH_TRY(row_get(codec, field, key, json, base, error));
	}
	return VOUCH_OK;
}

enum vouch_error_code vouch__codec_get(const struct vouch_codec *codec,
				       const struct vouch_shape *shape,
				       struct json_object *json, void *record,
				       struct vouch_error *error)
{
	return codec->is_evidence
		       ? object_get(codec, shape, "document", json, record,
				    error)
		       : rows_get(codec, shape, NULL, json, record, error);
}

enum vouch_error_code vouch__shape_get_of(const char *member,
					  const struct vouch_shape *shape,
					  struct json_object *json,
					  void *record,
					  struct vouch_error *error)
{
	enum vouch_error_code code;

	memset(record, 0, shape->size);
	code = rows_get(&plain, shape, member, json, record, error);
	if (code != VOUCH_OK)
		memset(record, 0, shape->size);
	return code;
}

enum vouch_error_code vouch__shape_get(const struct vouch_shape *shape,
				       struct json_object *json, void *record,
				       struct vouch_error *error)
{
	return vouch__shape_get_of(NULL, shape, json, record, error);
}

/* --- as text -------------------------------------------------------------- */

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

enum vouch_error_code vouch__shape_parse(const struct vouch_shape *shape,
					 const char *text, void *record,
					 struct vouch_error *error)
{
	VOUCH_OWNED_JSON(json) = NULL;

	memset(record, 0, shape->size);
	VOUCH_TRY(vouch__json_parse(text, strlen(text), &json, error));
	return vouch__shape_get(shape, json, record, error);
}

enum vouch_error_code vouch__shape_find(const struct vouch_shape *shape,
					const char *text, const char *key,
					void *record)
{
	VOUCH_OWNED_JSON(json) = NULL;
	struct json_object *part = vouch__json_find(text, key, &json);

	memset(record, 0, shape->size);
	return part ? vouch__shape_get(shape, part, record, NULL)
		    : VOUCH_E_NOT_FOUND;
}

int vouch__shape_is_exact(const struct vouch_shape *shape, const char *text,
			  struct json_object *json, const void *record)
{
	VOUCH_OWNED_JSON(again) = vouch__shape_json(shape, record);
	const char *written = again ? vouch__json_line(again) : NULL;
	const char *line = vouch__json_line(json), *key;

	if (!written || !line || strcmp(line, text) != 0)
		return 0;
	/* One at a time, because an object must not change during a walk. */
	while ((key = unknown_find(shape, json)))
		json_object_object_del(json, key);
	line = vouch__json_line(json);
	return line && strcmp(line, written) == 0;
}
