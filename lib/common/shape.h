/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * The JSON form of a record, as a table of fields. One table writes and reads
 * the record, so it looks the same in the journal, in a state file and in the
 * CIB.
 */
#ifndef VOUCH_COMMON_SHAPE_H
#define VOUCH_COMMON_SHAPE_H

#include <json-c/json.h>

#include "common/base.h"

/* --- names of enumeration values ------------------------------------------ */

/* The names that documents use for the values of enumerations. */

struct vouch_names {
	uint32_t count;
	const char *const *names; /* index is the value; 0 is never written */
};

extern const struct vouch_names vouch__names_answer;
extern const struct vouch_names vouch__names_condition;
extern const struct vouch_names vouch__names_manager;
extern const struct vouch_names vouch__names_origin;
extern const struct vouch_names vouch__names_authorization;
extern const struct vouch_names vouch__names_class;
extern const struct vouch_names vouch__names_operation;
extern const struct vouch_names vouch__names_result;
extern const struct vouch_names vouch__names_method;
extern const struct vouch_names vouch__names_phase;
extern const struct vouch_names vouch__names_outcome;
extern const struct vouch_names vouch__names_source;
extern const struct vouch_names vouch__names_action;
extern const struct vouch_names vouch__names_state;
extern const struct vouch_names vouch__names_executor;
extern const struct vouch_names vouch__names_claim;
extern const struct vouch_names vouch__names_word; /* enum vouch_word_kind */
extern const struct vouch_names vouch__names_site_role;
extern const struct vouch_names vouch__names_site_cession;
extern const struct vouch_names vouch__names_site_reach;

/* Returns the name of a value, or "?" if the table does not have the value. */
const char *vouch__name_of(const struct vouch_names *names, uint64_t value);
/* Returns true and sets the value if the table has that name. */
int vouch__name_parse(const struct vouch_names *names, const char *name,
		      uint32_t *value);

/* --- tables of fields ----------------------------------------------------- */

enum vouch_field_type {
	VOUCH_FIELD_U32,
	VOUCH_FIELD_U64,    /* JSON number, 0 .. 2^63 - 1 */
	VOUCH_FIELD_WIDE,   /* u64 as a JSON number, 0 .. 2^64 - 2 */
	VOUCH_FIELD_ID,	    /* u64 as a decimal string */
	VOUCH_FIELD_LSN,    /* u64 as "HIGH/LOW" in hexadecimal */
	VOUCH_FIELD_NAME,   /* string, `size` bytes with its end */
	VOUCH_FIELD_ENUM,   /* one of `names` */
	VOUCH_FIELD_FLAG,   /* int, as 0 or 1 */
	VOUCH_FIELD_COUNT,  /* int, as 0 .. VOUCH_NODES_MAX */
	VOUCH_FIELD_BOOL,   /* int, as true or false */
	VOUCH_FIELD_MARK,   /* int, as 1; the key alone sets it */
	VOUCH_FIELD_NUMBER, /* struct vouch_number */
	VOUCH_FIELD_NODE,   /* u8 index, as the member's name */
	/* These point into the JSON that was read, and go with it. */
	VOUCH_FIELD_TEXT,  /* const char *; "" where it fails */
	VOUCH_FIELD_JSON,  /* struct json_object *, which its owner describes */
	VOUCH_FIELD_TEXTS, /* struct json_object *, an array of strings */
	/* These contain structs of `shape`. Such a struct counts as zero if its
	 * first field is zero. */
	VOUCH_FIELD_OBJECT,
	VOUCH_FIELD_INLINE, /* in the same object; `name` precedes each key */
	VOUCH_FIELD_MAP,    /* one struct for each member, under its name */
	/* These are lists, whose elements have `size` bytes. */
	VOUCH_FIELD_ARRAY, /* structs of `shape` */
	VOUCH_FIELD_NAMES, /* names that are not empty */
	VOUCH_FIELD_NODES, /* u8 indices, as names */
	VOUCH_FIELD_U32S,  /* u32 numbers */
	/* These are never written. */
	VOUCH_FIELD_PRESENT, /* int or enum vouch_condition; reading sets 1 */
	VOUCH_FIELD_FORMAT,  /* vouch__format_check(), with `name` for `what` */
};

/* A number for which 0 and absence mean different things. */
struct vouch_number {
	int is_known;
	uint64_t value;
};

/* What a record's field may do. A map may always lack a member. With
 * VOUCH_MAY_FAIL, an invalid member does not affect the other members. */
enum {
	VOUCH_MAY_LACK = 1, /* be missing: it is not written where it is zero */
	VOUCH_MAY_FAIL = 2, /* be invalid, which reads as zero */
	VOUCH_MAY_SKIP = 4, /* a map: leave out members whose struct is zero */
	VOUCH_IS_PLAIN = 8, /* a name for commands: it must need no quotes */
};

struct vouch_field {
	const char *name;
	enum vouch_field_type type;
	size_t offset;
	size_t size;	     /* of the field, or of one element */
	size_t count_offset; /* arrays: where the u32 count is */
	uint32_t max;	     /* arrays: most elements */
	const struct vouch_names *names;
	const struct vouch_shape *shape;
	unsigned int may;
};

struct vouch_shape {
	uint32_t count;
	const struct vouch_field *fields;
	size_t size; /* of the struct */
};

/* The rows of a record's table: of the struct `s`, its member `f`, which is
 * called `key` in JSON. */
/* clang-format off */
#define VOUCH_ROW(s, f, key, kind)                                             \
	.name = key, .type = VOUCH_FIELD_##kind, .offset = offsetof(struct s, f)
#define VOUCH_SIZE_OF(s, f) sizeof(((struct s *)0)->f)
#define VOUCH_FIELD_MAY(s, f, key, kind, what)                                 \
	{ VOUCH_ROW(s, f, key, kind), .size = VOUCH_SIZE_OF(s, f), .may = what }
#define VOUCH_FIELD(s, f, key, kind) VOUCH_FIELD_MAY(s, f, key, kind, 0)
#define VOUCH_OPTIONAL(s, f, key, kind)                                        \
	VOUCH_FIELD_MAY(s, f, key, kind, VOUCH_MAY_LACK)
#define VOUCH_FIELD_WORD(s, f, key, table)                                     \
	{ VOUCH_ROW(s, f, key, ENUM), .names = &vouch__names_##table }
#define VOUCH_NESTED(s, f, key, kind, of, what)                                \
	{ VOUCH_ROW(s, f, key, kind), .size = VOUCH_SIZE_OF(s, f),             \
	  .shape = &(of), .may = what }
/* The member `counted` has the length of the list. */
#define VOUCH_COUNTED(s, f, key, kind, counted, ...)                           \
	{ VOUCH_ROW(s, f, key, kind), .size = VOUCH_SIZE_OF(s, f[0]),          \
	  .max = VOUCH_COUNT(((struct s *)0)->f),                              \
	  .count_offset = offsetof(struct s, counted), __VA_ARGS__ }
#define VOUCH_FIELD_LIST(s, f, key, counted)                                   \
	VOUCH_COUNTED(s, f, key, NAMES, counted, .may = 0)
#define VOUCH_FORMAT(what) { .name = what, .type = VOUCH_FIELD_FORMAT }

/* The first macro makes a shape of an array of rows, which another shape may
 * share. The second defines the shape `name` together with its rows. */
#define VOUCH_SHAPE(s, fields) { VOUCH_COUNT(fields), fields, sizeof(struct s) }
#define VOUCH_TABLE(name, s, ...)                                              \
	const struct vouch_shape name =                                        \
		VOUCH_SHAPE(s, ((const struct vouch_field[]){ __VA_ARGS__ }))
/* clang-format on */

/* Puts the record's fields into an object, or into a new one: NULL without
 * memory. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__shape_put(const struct vouch_shape *shape, const void *record,
		 struct json_object *json);
struct json_object *vouch__shape_json(const struct vouch_shape *shape,
				      const void *record);
/* VOUCH_E_MALFORMED names the field that is missing or invalid, and the
 * record is then all zero. Keys that no row has are ignored. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__shape_get(const struct vouch_shape *shape, struct json_object *json,
		 void *record, struct vouch_error *error);

/* Writes and reads one member's record in an object that has those of all
 * members. Each key is the member's name, followed by the field's. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__shape_put_of(const char *member, const struct vouch_shape *shape,
		    const void *record, struct json_object *json);
VOUCH_MUST_CHECK enum vouch_error_code
vouch__shape_get_of(const char *member, const struct vouch_shape *shape,
		    struct json_object *json, void *record,
		    struct vouch_error *error);

/* --- records that name members, and evidence ------------------------------ */

struct vouch_codec {
	/* The members of a map or a node field. Each begins with its name. */
	const void *members;
	size_t member_size;
	const uint32_t *member_count;
	/* A decision rests on each field of the evidence. So an unknown key or
	 * a control character is an error there. A field that is zero is left
	 * out, because absence is unproven too. */
	int is_evidence;
};
#define VOUCH_MEMBERS(array, count)                                            \
	.members = (array), .member_size = sizeof((array)[0]),                 \
	.member_count = &(count)
#define VOUCH_CODEC_OF(config)                                                 \
	(&(struct vouch_codec){                                                \
		VOUCH_MEMBERS((config)->members, (config)->member_count) })

VOUCH_MUST_CHECK enum vouch_error_code
vouch__codec_put(const struct vouch_codec *codec,
		 const struct vouch_shape *shape, const void *record,
		 struct json_object *json);
/* The caller clears the record first, and discards it after an error. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__codec_get(const struct vouch_codec *codec,
		 const struct vouch_shape *shape, struct json_object *json,
		 void *record, struct vouch_error *error);

/* --- records as text ------------------------------------------------------ */

/* VOUCH_E_LIMIT: the text takes more than `size` bytes. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__shape_write(const struct vouch_shape *shape, const void *record,
		   char *text, size_t size, struct vouch_error *error);
/* The record is all zero after an error. It cannot point into the JSON. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__shape_parse(const struct vouch_shape *shape, const char *text,
		   void *record, struct vouch_error *error);
/* The same for the part `key` of a node attribute. VOUCH_E_NOT_FOUND: the text
 * has no such part, or is no JSON. */
enum vouch_error_code vouch__shape_find(const struct vouch_shape *shape,
					const char *text, const char *key,
					void *record);
/* Returns true if `text`, read as `json`, is exactly the record's text, but for
 * keys that no row has. Such keys are taken out of `json`. Repeated keys, odd
 * spellings and rounded numbers need no checks of their own then. */
int vouch__shape_is_exact(const struct vouch_shape *shape, const char *text,
			  struct json_object *json, const void *record);

#endif
