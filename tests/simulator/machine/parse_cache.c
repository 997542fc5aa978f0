/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Nearly every action parses the same journal records and node attributes. This
 * cache lends the tree of an equal text to one caller at a time, and decodes
 * each of its objects only once. A tree that its caller changes leaves the
 * cache, so no caller can tell a lent tree from a new one.
 */
#include "cluster/cluster.h"
#include "common/crc32c.h"
#include "common/json.h"
#include "common/shape.h"
#include "machine/machine.h"
#include "storage/record_line.h"

static struct entry {
	char *text;
	size_t length;
	const struct vouch_document_limits *limits;
	struct json_object *tree;
	unsigned int serial; /* advances when the tree leaves */
	int references;	     /* to any object or array of the tree */
} cache[2048];

/* The user data of each object and array in a cached tree. */
struct mark {
	struct entry *entry;
	unsigned int serial;
	const void *shape; /* of `record`, if the object has been decoded */
	void *record;
	int has_known_format;
};

static int is_container(struct json_object *json)
{
	const enum json_type type = json_object_get_type(json);

	return type == json_type_object || type == json_type_array;
}

/* Returns NULL unless `json` is a container of a tree in the cache. */
static struct mark *mark_of(struct json_object *json)
{
	struct mark *mark = json_object_get_userdata(json);

	return mark && is_container(json) && mark->serial == mark->entry->serial
		       ? mark
		       : NULL;
}

static void mark_free(struct json_object *json, void *mark)
{
	(void)json;
	free(((struct mark *)mark)->record);
	free(mark);
}

static void tree_mark(struct json_object *json, struct entry *entry)
{
	struct mark *mark;

	if (!is_container(json))
		return;
	mark = malloc(sizeof(*mark));
	*mark = (struct mark){ .entry = entry, .serial = entry->serial };
	json_object_set_userdata(json, mark, mark_free);
	for (size_t i = 0; i < vouch__json_length(json); i++)
		tree_mark(json_object_array_get_idx(json, i), entry);
	if (json_object_is_type(json, json_type_object)) {
		json_object_object_foreach(json, key, value)
		{
			(void)key;
			tree_mark(value, entry);
		}
	}
}

SIM_REPLACE(struct json_object *, json_object_get)(struct json_object *json)
{
	const struct mark *mark = mark_of(json);

	if (mark)
		mark->entry->references++;
	return __real_json_object_get(json);
}

/* json-c's own calls bypass this function. So a tree that another tree has
 * adopted stays lent. */
SIM_REPLACE(int, json_object_put)(struct json_object *json)
{
	const struct mark *mark = mark_of(json);

	if (mark)
		mark->entry->references--;
	return __real_json_object_put(json);
}

static void entry_clear(struct entry *entry)
{
	__real_json_object_put(entry->tree);
	free(entry->text);
	*entry = (struct entry){ .serial = entry->serial + 1 };
}

SIM_REPLACE(enum vouch_error_code, vouch__document_parse_within)
(const char *text, size_t length, const char *what,
 const struct vouch_document_limits *limits, struct json_object **json,
 struct vouch_error *error)
{
	struct entry *entry =
		&cache[vouch__crc32c(0, text, length) % VOUCH_COUNT(cache)];

	if (entry->limits != limits || entry->length != length ||
	    entry->references != 0 || memcmp(entry->text, text, length) != 0) {
		VOUCH_TRY(__real_vouch__document_parse_within(
			text, length, what, limits, json, error));
		entry_clear(entry);
		entry->text = memcpy(malloc(length), text, length);
		entry->length = length;
		entry->limits = limits;
		entry->tree = *json;
		tree_mark(*json, entry);
	}
	entry->references++;
	*json = __real_json_object_get(entry->tree);
	return VOUCH_OK;
}

/* --- changes. Makemodule.am forbids json-c's other ways to make one. ------ */

static struct json_object *changed(struct json_object *json)
{
	const struct mark *mark = mark_of(json);

	if (mark)
		entry_clear(mark->entry);
	return json;
}

SIM_REPLACE(int, json_object_object_add)
(struct json_object *json, const char *key, struct json_object *value)
{
	return __real_json_object_object_add(changed(json), key, value);
}

SIM_REPLACE(int, json_object_object_add_ex)
(struct json_object *json, const char *const key,
 struct json_object *const value, const unsigned int options)
{
	return __real_json_object_object_add_ex(changed(json), key, value,
						options);
}

SIM_REPLACE(void, json_object_object_del)
(struct json_object *json, const char *key)
{
	__real_json_object_object_del(changed(json), key);
}

SIM_REPLACE(int, json_object_array_add)
(struct json_object *json, struct json_object *value)
{
	return __real_json_object_array_add(changed(json), value);
}

SIM_REPLACE(int, json_object_array_del_idx)
(struct json_object *json, size_t index, size_t count)
{
	return __real_json_object_array_del_idx(changed(json), index, count);
}

/* json-c rejects user data unless the result is 2. */
static int unmarked_copy(struct json_object *json, struct json_object *parent,
			 const char *key, size_t index,
			 struct json_object **copy)
{
	const int result =
		json_c_shallow_copy_default(json, parent, key, index, copy);

	return result == 1 && is_container(json) ? 2 : result;
}

SIM_REPLACE(int, json_object_deep_copy)
(struct json_object *json, struct json_object **copy,
 json_c_shallow_copy_fn *shallow)
{
	return __real_json_object_deep_copy(json, copy,
					    shallow ? shallow : unmarked_copy);
}

/* --- decoded objects ------------------------------------------------------ */

static int record_recall(struct json_object *json, const void *shape,
			 void *record, size_t size)
{
	const struct mark *mark = mark_of(json);

	return mark && mark->shape == shape &&
	       memcpy(record, mark->record, size);
}

static void record_keep(struct json_object *json, const void *shape,
			const void *record, size_t size)
{
	struct mark *mark = mark_of(json);

	/* A large record is mostly zeros, and its copy would be slower. */
	if (!mark || size > 8192)
		return;
	mark->shape = shape;
	mark->record = memcpy(realloc(mark->record, size), record, size);
}

SIM_REPLACE(enum vouch_error_code, vouch__shape_get)
(const struct vouch_shape *shape, struct json_object *json, void *record,
 struct vouch_error *error)
{
	if (record_recall(json, shape, record, shape->size))
		return VOUCH_OK;
	VOUCH_TRY(__real_vouch__shape_get(shape, json, record, error));
	record_keep(json, shape, record, shape->size);
	return VOUCH_OK;
}

SIM_REPLACE(enum vouch_error_code, vouch__grant_read)
(struct json_object *json, struct vouch_cluster_grant *grant,
 struct vouch_error *error)
{
	static const char shape;

	if (record_recall(json, &shape, grant, sizeof(*grant)))
		return VOUCH_OK;
	VOUCH_TRY(__real_vouch__grant_read(json, grant, error));
	record_keep(json, &shape, grant, sizeof(*grant));
	return VOUCH_OK;
}

SIM_REPLACE(enum vouch_error_code, vouch__format_check)
(struct json_object *json, const char *what, struct vouch_error *error)
{
	struct mark *mark = mark_of(json);

	if (!mark || !mark->has_known_format)
		VOUCH_TRY(__real_vouch__format_check(json, what, error));
	if (mark)
		mark->has_known_format = 1;
	return VOUCH_OK;
}

/* --- checked lines -------------------------------------------------------- */

/* A line that equals a valid one is valid. Its head has its checksum. */
SIM_REPLACE(const char *, vouch__line_check)
(const char *text, size_t length, struct vouch_line *line)
{
	enum { HEAD = 32 };
	static struct valid {
		char *text;
		size_t length;
		struct vouch_line line;
	} lines[2048];
	struct valid *valid;
	const char *why;

	if (length < HEAD)
		return __real_vouch__line_check(text, length, line);
	valid = &lines[vouch__crc32c(0, text, HEAD) % VOUCH_COUNT(lines)];
	if (valid->length == length && memcmp(valid->text, text, length) == 0) {
		*line = valid->line;
		line->json = text + length - line->json_length;
		return NULL;
	}
	why = __real_vouch__line_check(text, length, line);
	if (!why)
		*valid = (struct valid){ memcpy(realloc(valid->text, length),
						text, length),
					 length, *line };
	return why;
}
