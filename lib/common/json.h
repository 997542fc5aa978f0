/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * Strict reading and writing of JSON. A field is present, has its type and is
 * in its range; otherwise the error names the field. Nothing is converted, and
 * nothing has a default.
 */
#ifndef VOUCH_COMMON_JSON_H
#define VOUCH_COMMON_JSON_H

#include <json-c/json.h>

#include "common/base.h"

enum { VOUCH_JSON_MAX = 16 * 1024 * 1024 }; /* bytes, of a text or a string */

/* One whole object, nothing before or after it but white space, read as by
 * vouch__document_parse(), up to VOUCH_JSON_MAX. *object is the caller's.
 * VOUCH_E_MALFORMED otherwise, VOUCH_E_LIMIT or VOUCH_E_MEMORY. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__json_parse(const char *text, size_t length, struct json_object **object,
		  struct vouch_error *error);

/* A field of such a text; NULL: there is none. *object is the caller's. */
struct json_object *vouch__json_find(const char *text, const char *key,
				     struct json_object **object);

/* VOUCH_E_MALFORMED when the field is missing, of another type, too large for
 * `size` (with the NUL), holds a NUL or lies outside 0..max. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__json_get_text(struct json_object *object, const char *key, char *text,
		     size_t size, struct vouch_error *error);
/* UINT64_MAX itself is out of range, as in every text that an older reader
 * took. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__json_get_u64(struct json_object *object, const char *key, uint64_t max,
		    uint64_t *value, struct vouch_error *error);

/* Put a field in; VOUCH_E_MEMORY when that failed, also for an object or value
 * that could not be made (NULL). `value` is taken over in any case. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__json_put(struct json_object *object, const char *key,
		struct json_object *value);
VOUCH_MUST_CHECK enum vouch_error_code
vouch__json_put_text(struct json_object *object, const char *key,
		     const char *text);
/* These add to an array in the same way. json-c itself takes the NULL of a
 * value that could not be made, and keeps it as null. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__json_add(struct json_object *array, struct json_object *value);
VOUCH_MUST_CHECK enum vouch_error_code
vouch__json_add_text(struct json_object *array, const char *text);
VOUCH_MUST_CHECK enum vouch_error_code
vouch__json_put_u64(struct json_object *object, const char *key,
		    uint64_t value);

/* --- documents (document.c) ----------------------------------------------- */

/* Documents, read whole or not at all, and written so that they can be read. */

enum {
	VOUCH_DOCUMENT_MAX = 4 * 1024 * 1024, /* bytes */
	VOUCH_DOCUMENT_DEPTH = 12,
	VOUCH_DOCUMENT_KEYS = 64,     /* fields of one object */
	VOUCH_DOCUMENT_STRING = 8192, /* bytes of one string, as read */
	/* Each takes a hundred times the memory that its bytes take, so they
	 * are counted while they are read. The largest evidence, with 64 nodes
	 * and 512 timelines of each, has 34000 objects and lists, and 110000
	 * values. */
	VOUCH_DOCUMENT_ELEMENTS = 1024, /* of one list */
	VOUCH_DOCUMENT_OBJECTS = 40000, /* and lists, in all */
	VOUCH_DOCUMENT_VALUES = 130000, /* in all, with those */
};

/*
 * One JSON object with nothing but white space around it, as a tree of json-c.
 * Some editors put a byte order mark before it, which is passed over.
 *
 * json-c's own reader is not used: of a field that stands twice it takes the
 * last, it lets UTF-8 through that is none, and 0.16 drops a value, or dies,
 * when it has no memory for it: a fencing that failed, perhaps. This one is
 * strict, knows whole numbers only, and notices every failed allocation.
 *
 * what: "evidence" or "verdict", for the error. *json is the caller's. Returns
 * VOUCH_E_MALFORMED, VOUCH_E_LIMIT or VOUCH_E_MEMORY with *json NULL.
 */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__document_parse(const char *text, size_t length, const char *what,
		      struct json_object **json, struct vouch_error *error);

/* Records of this node hold whole documents as strings, and positions of 64
 * bits; only that is wider than in a document. */
struct vouch_document_limits {
	size_t bytes;
	size_t string;
	int unsigned_numbers; /* up to 2^64 - 1 */
};
VOUCH_MUST_CHECK enum vouch_error_code
vouch__document_parse_within(const char *text, size_t length, const char *what,
			     const struct vouch_document_limits *limits,
			     struct json_object **json,
			     struct vouch_error *error);

/*
 * The tree as text, ended by one newline and a NUL. It is read back and
 * compared, because json-c leaves out what it has no memory for. `json` is
 * taken over, also on failure; NULL is a tree for which there was no memory.
 * *text is the caller's to free(). Returns VOUCH_E_MEMORY, or VOUCH_E_LIMIT for
 * a document that could not be read again, with *text NULL.
 */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__document_write(struct json_object *json, const char *what, char **text,
		      size_t *length, struct vouch_error *error);

/* Adds a field that the object does not have yet. 0 without memory, and then
 * the value is still the caller's; json-c alone would lose the name. */
int vouch__document_add(struct json_object *object, const char *key,
			struct json_object *value);

/* 1 when every byte belongs to a character. */
int vouch__text_is_utf8(const char *text);
/* Also finds U+0080 to U+009F, because a terminal obeys these as well. */
int vouch__text_has_control(const char *text);

/* --- format versions ------------------------------------------------------ */

/*
 * What a release does with records that a newer one wrote; vouch(8), RECORDS
 * AND THEIR FORMATS, documents it. Each JSON object on record may have
 *
 *   "format": N        the major number of its format; 1 where it is missing
 *   "must": ["KEY"]    keys that change the record's meaning: whoever does not
 * know one of them must not use the record (P6-F1)
 *
 * Every other key that a reader does not know is passed over.
 */

enum { VOUCH_RECORD_FORMAT = 1 };

/* This advice ends each message about a record of a newer release. */
#define VOUCH_FORMAT_UPGRADE "upgrade vouch on this node"

/* VOUCH_E_MALFORMED for a newer format, and for keys that must be understood
 * and are not. `what` names the record: "the grant of epoch 5". */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__format_check(struct json_object *json, const char *what,
		    struct vouch_error *error);

/* --- reports -------------------------------------------------------------- */

/*
 * These functions add one field to a report. Without memory the field is
 * missing or null, which a reader treats as unknown (P6-F1).
 */

/* NULL is written as null. */
static inline void field_text(struct json_object *json, const char *key,
			      const char *text)
{
	(void)json_object_object_add(
		json, key, text ? json_object_new_string(text) : NULL);
}

static inline void field_number(struct json_object *json, const char *key,
				int64_t number)
{
	(void)json_object_object_add(json, key, json_object_new_int64(number));
}

static inline void field_flag(struct json_object *json, const char *key,
			      int flag)
{
	(void)json_object_object_add(json, key, json_object_new_boolean(flag));
}

/* Takes `value` over, and returns it so that the caller can fill it. */
static inline struct json_object *
field_json(struct json_object *json, const char *key, struct json_object *value)
{
	(void)json_object_object_add(json, key, value);
	return value;
}

/* These functions read a report. A field that is missing, or has another type,
 * reads as "" or NULL. Whatever is not an array has the length 0. */
const char *vouch__json_text(struct json_object *json, const char *key);
struct json_object *vouch__json_array(struct json_object *json,
				      const char *key);
size_t vouch__json_length(const struct json_object *array);
struct json_object *vouch__json_at(const struct json_object *array, size_t at);
/* An element of another type than a string reads as its JSON. */
const char *vouch__json_text_at(const struct json_object *array, size_t at);

/* Sets `item` to each element of an array. The outer loop runs once, and only
 * declares the index. */
#define VOUCH_EACH_ELEMENT(item, array)                                        \
	for (size_t item##_at = 0; item##_at != SIZE_MAX;                      \
	     item##_at = SIZE_MAX)                                             \
		for (struct json_object * item;                                \
		     item##_at < vouch__json_length(array) &&                  \
		     (item = json_object_array_get_idx(array, item##_at), 1);  \
		     item##_at++)

/* The JSON on one line, which lasts as long as `json`. The second function
 * writes "/" instead of "\/". */
const char *vouch__json_line(struct json_object *json);
const char *vouch__json_line_unescaped(struct json_object *json);

/* Declares a reference that is released at the end of the block. */
#define VOUCH_OWNED_JSON(name)                                                 \
	struct json_object *name __attribute__((cleanup(vouch__json_release)))
void vouch__json_release(struct json_object **json);

#endif
