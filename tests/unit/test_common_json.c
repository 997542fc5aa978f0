/* SPDX-License-Identifier: GPL-2.0-or-later */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <cmocka.h>

#include "common/json.h"
#include "common/shape.h"
#include "kernel/facts/facts.h"

static enum vouch_error_code parse(const char *text, struct json_object **json)
{
	struct vouch_error error;

	return vouch__json_parse(text, strlen(text), json, &error);
}

static void only_one_whole_object_is_taken(void **state)
{
	static const char *const bad[] = {
		"", " ", "null", "[]", "1", "\"x\"", "{", "{\"a\":1", "{\"a\":1,}",
		"{a:1}", "{}{}", "{} x", "{\"a\":1}//",
		"{\"a\":\"\xff\"}", "{\"a\":01}", "{\"a\":NaN}",
		"{\"a\":Infinity}", "{'a':1}", "{\"a\":'b'}", "{\"a\":1.0}",
		"{\"a\":1e3}", "{\"a\":18446744073709551616}",
		"{\"a\":-9223372036854775808}", "{\"a\":1,\"a\":1}",
		"{\"a\":1}/**/", "{\"a\":nul}", "{\"a\":-0}",
	};
	struct json_object *json;
	size_t i;

	(void)state;
	for (i = 0; i < sizeof(bad) / sizeof(bad[0]); i++) {
		if (parse(bad[i], &json) != VOUCH_E_MALFORMED)
			fail_msg("accepted: %s", bad[i]);
		assert_null(json);
	}
	assert_int_equal(parse(" {\"a\":1} \n", &json), VOUCH_OK);
	json_object_put(json);
	assert_int_equal(vouch__json_parse("{}\0", 3, &json, NULL),
			 VOUCH_E_MALFORMED);
}

static void depth_is_limited(void **state)
{
	char text[2048] = "";
	struct json_object *json;
	int i;

	(void)state;
	for (i = 0; i < 200; i++)
		(void)strcat(text, "{\"a\":");
	assert_int_equal(parse(text, &json), VOUCH_E_LIMIT);
	assert_null(json);
}

/* A decision's record holds whole documents as strings. */
static void a_long_string_comes_back_whole(void **state)
{
	enum { LENGTH = 3 * 1000 * 1000 };
	char *text = malloc(LENGTH + 32);
	struct json_object *json, *value;

	(void)state;
	assert_non_null(text);
	(void)strcpy(text, "{\"a\":\"");
	memset(text + 6, 'x', LENGTH);
	(void)strcpy(text + 6 + LENGTH, "\"}");
	assert_int_equal(parse(text, &json), VOUCH_OK);
	assert_true(json_object_object_get_ex(json, "a", &value));
	assert_int_equal(json_object_get_string_len(value), LENGTH);
	json_object_put(json);
	free(text);
}

static void texts_are_strict(void **state)
{
	struct json_object *json;
	struct vouch_error error;
	char text[4];

	(void)state;
	assert_int_equal(parse("{\"a\":\"abc\",\"b\":\"abcd\",\"c\":1,"
			       "\"d\":\"a\\u0000b\",\"e\":null}",
			       &json),
			 VOUCH_OK);
	assert_int_equal(vouch__json_get_text(json, "a", text, 4, &error), 0);
	assert_string_equal(text, "abc");
	assert_int_equal(vouch__json_get_text(json, "b", text, 4, &error),
			 VOUCH_E_MALFORMED);
	assert_string_equal(text, "");
	assert_non_null(strstr(error.text, "\"b\""));
	assert_int_equal(vouch__json_get_text(json, "c", text, 4, &error),
			 VOUCH_E_MALFORMED);
	assert_int_equal(vouch__json_get_text(json, "d", text, 4, &error),
			 VOUCH_E_MALFORMED);
	assert_int_equal(vouch__json_get_text(json, "e", text, 4, &error),
			 VOUCH_E_MALFORMED);
	assert_int_equal(vouch__json_get_text(json, "f", text, 4, &error),
			 VOUCH_E_MALFORMED);
	assert_int_equal(vouch__json_get_text(NULL, "a", text, 4, &error),
			 VOUCH_E_MALFORMED);
	json_object_put(json);
}

static void numbers_are_strict(void **state)
{
	struct json_object *json;
	uint64_t wide;

	(void)state;
	assert_int_equal(parse("{\"max\":18446744073709551614,\"top\":18446744073709551615,\"neg\":-1,"
			       "\"text\":\"1\",\"true\":true,"
			       "\"over\":4294967296,\"one\":1}",
			       &json),
			 VOUCH_OK);
	assert_int_equal(vouch__json_get_u64(json, "max", UINT64_MAX, &wide, NULL),
			 VOUCH_OK);
	assert_true(wide == UINT64_MAX - 1);
	assert_int_equal(vouch__json_get_u64(json, "top", UINT64_MAX, &wide, NULL),
			 VOUCH_E_MALFORMED);
	assert_int_equal(vouch__json_get_u64(json, "max", INT64_MAX, &wide, NULL),
			 VOUCH_E_MALFORMED);
	assert_true(wide == 0);
	assert_int_equal(vouch__json_get_u64(json, "neg", UINT64_MAX, &wide, NULL),
			 VOUCH_E_MALFORMED);
	assert_int_equal(vouch__json_get_u64(json, "text", 9, &wide, NULL),
			 VOUCH_E_MALFORMED);
	assert_int_equal(vouch__json_get_u64(json, "true", 9, &wide, NULL),
			 VOUCH_E_MALFORMED);
	assert_int_equal(vouch__json_get_u64(json, "over", UINT32_MAX, &wide, NULL),
			 VOUCH_E_MALFORMED);
	assert_int_equal(vouch__json_get_u64(json, "one", 1, &wide, NULL), VOUCH_OK);
	json_object_put(json);
}

static void putting_nothing_is_an_error(void **state)
{
	struct json_object *json = json_object_new_object();

	(void)state;
	assert_int_equal(vouch__json_put(json, "a", NULL), VOUCH_E_MEMORY);
	assert_int_equal(vouch__json_put_text(NULL, "a", "x"), VOUCH_E_MEMORY);
	assert_int_equal(vouch__json_put_u64(json, "a", UINT64_MAX), VOUCH_OK);
	assert_string_equal(json_object_to_json_string_ext(json, 0),
			    "{\"a\":18446744073709551615}");
	json_object_put(json);
}

/* --- a record by its table ------------------------------------------------ */

struct thing {
	char name[8];
	uint32_t timeline;
	uint64_t epoch, lsn;
	enum vouch_method method;
	int is_new, k;
	uint32_t count;
	char members[2][VOUCH_NAME_SIZE];
	char boot[8]; /* a later release added it */
	uint64_t rest; /* what makes no sense is zero */
};

static const struct vouch_field fields[] = {
	VOUCH_FIELD(thing, name, "name", NAME),
	VOUCH_FIELD(thing, timeline, "timeline", U32),
	VOUCH_FIELD(thing, epoch, "epoch", U64),
	VOUCH_FIELD(thing, lsn, "lsn", WIDE),
	VOUCH_FIELD_WORD(thing, method, "method", method),
	VOUCH_FIELD(thing, is_new, "new", FLAG),
	VOUCH_FIELD(thing, k, "k", COUNT),
	VOUCH_FIELD_LIST(thing, members, "members", count),
	VOUCH_FIELD_MAY(thing, boot, "boot", NAME, VOUCH_MAY_LACK),
	VOUCH_FIELD_MAY(thing, rest, "rest", U64, VOUCH_MAY_FAIL),
};
static const struct vouch_shape shape = VOUCH_SHAPE(thing, fields);

#define WHOLE                                                                  \
	"{\"name\":\"n1\",\"timeline\":4294967295,\"epoch\":7,"                  \
	"\"lsn\":18446744073709551614,\"method\":\"first\",\"new\":1,"           \
	"\"k\":1,\"members\":[\"n2\",\"n3\"],"

static enum vouch_error_code thing_read(const char *text, struct thing *thing)
{
	struct json_object *json;
	enum vouch_error_code code;

	assert_int_equal(parse(text, &json), VOUCH_OK);
	code = vouch__shape_get(&shape, json, thing, NULL);
	json_object_put(json);
	return code;
}

static void a_record_comes_back_as_it_was_written(void **state)
{
	struct thing thing;
	char text[512];

	(void)state;
	assert_int_equal(thing_read(WHOLE "\"boot\":\"b\",\"rest\":5}", &thing),
			 VOUCH_OK);
	assert_int_equal(thing.method, VOUCH_METHOD_FIRST);
	assert_int_equal(thing.count, 2);
	assert_string_equal(thing.members[1], "n3");
	assert_int_equal(vouch__shape_write(&shape, &thing, text, sizeof(text),
					    NULL),
			 VOUCH_OK);
	assert_string_equal(text, WHOLE "\"boot\":\"b\",\"rest\":5}");
	assert_int_equal(vouch__shape_write(&shape, &thing, text, strlen(text),
					    NULL),
			 VOUCH_E_LIMIT);
	/* Of an earlier release, and of a later one. */
	assert_int_equal(thing_read(WHOLE "\"rest\":-1,\"more\":1}", &thing),
			 VOUCH_OK);
	assert_int_equal(thing.rest, 0);
	assert_int_equal(vouch__shape_write(&shape, &thing, text, sizeof(text),
					    NULL),
			 VOUCH_OK);
	assert_string_equal(text, WHOLE "\"rest\":0}");
}

/* P6-F1: half a record is none. */
static void one_field_without_sense_leaves_nothing(void **state)
{
	static const char *const bad[][2] = {
		{ "\"n1\"", "\"too long\"" }, { "\"n1\"", "1" },
		{ "4294967295", "4294967296" }, { ":7", ":-7" },
		{ ":7", ":9223372036854775808" }, { "551614", "551615" },
		{ "first", "second" },		  { "new\":1", "new\":2" },
		{ "k\":1", "k\":65" },		  { "k\":1", "c\":1" },
		{ "\"n3\"", "\"\"" },		  { "\"n3\"", "3" },
		{ "\"n3\"", "\"n3\",\"n4\"" },  { "timeline", "time" },
		{ "\"b\"", "\"too long\"" },
	};
	static const struct thing none;
	const char *whole = WHOLE "\"boot\":\"b\"}";
	struct thing thing;
	char text[512];

	(void)state;
	for (size_t i = 0; i < sizeof(bad) / sizeof(bad[0]); i++) {
		const char *at = strstr(whole, bad[i][0]);

		assert_non_null(at);
		(void)snprintf(text, sizeof(text), "%.*s%s%s",
			       (int)(at - whole), whole, bad[i][1],
			       at + strlen(bad[i][0]));
		if (thing_read(text, &thing) != VOUCH_E_MALFORMED)
			fail_msg("accepted: %s", text);
		assert_memory_equal(&thing, &none, sizeof(thing));
	}
}

/* --- nested records ------------------------------------------------------- */

struct part {
	int is_present;
	uint64_t lsn;
};
struct whole {
	struct part inner, flat, spare, by_member[3], hints[3], list[2];
	uint32_t count;
	uint8_t node;
	int mark;
};

static VOUCH_TABLE(part_shape, part,
	VOUCH_FIELD(part, is_present, "", PRESENT),
	VOUCH_FIELD(part, lsn, "lsn", U64),
);
static VOUCH_TABLE(whole_shape, whole,
	VOUCH_FORMAT("the record"),
	VOUCH_NESTED(whole, inner, "inner", OBJECT, part_shape, 0),
	VOUCH_NESTED(whole, flat, "flat_", INLINE, part_shape, 0),
	VOUCH_NESTED(whole, spare, "spare", OBJECT, part_shape, VOUCH_MAY_LACK),
	VOUCH_NESTED(whole, by_member, "nodes", MAP, part_shape, VOUCH_MAY_SKIP),
	VOUCH_NESTED(whole, hints, "hints", MAP, part_shape,
		     VOUCH_MAY_SKIP | VOUCH_MAY_LACK | VOUCH_MAY_FAIL),
	VOUCH_COUNTED(whole, list, "list", ARRAY, count, .shape = &part_shape),
	VOUCH_FIELD(whole, node, "node", NODE),
	VOUCH_OPTIONAL(whole, mark, "mark", MARK),
);

#define NESTED                                                                 \
	"{\"inner\":{\"lsn\":1},\"flat_lsn\":2,\"spare\":{\"lsn\":0},"            \
	"\"nodes\":{\"n2\":{\"lsn\":4}},"                                        \
	"\"hints\":{\"n1\":{\"lsn\":5},\"n3\":{\"lsn\":6}},"                      \
	"\"list\":[{\"lsn\":7},{\"lsn\":8}],\"node\":\"n3\",\"mark\":1}"

static const char members[3][4] = { "n1", "n2", "n3" };
static const uint32_t member_count = 3;
static const struct vouch_codec codec = { VOUCH_MEMBERS(members, member_count) };

/* Reads NESTED, with `with` in the place of `part`. */
static enum vouch_error_code whole_read(const char *part, const char *with,
					struct whole *whole)
{
	const char *nested = NESTED, *at = strstr(nested, part);
	VOUCH_OWNED_JSON(json) = NULL;
	char text[512];

	assert_non_null(at);
	(void)snprintf(text, sizeof(text), "%.*s%s%s", (int)(at - nested),
		       nested, with, at + strlen(part));
	assert_int_equal(parse(text, &json), VOUCH_OK);
	memset(whole, 0, sizeof(*whole));
	return vouch__codec_get(&codec, &whole_shape, json, whole, NULL);
}

static void is_written_as(const struct whole *whole, const char *text)
{
	VOUCH_OWNED_JSON(json) = json_object_new_object();

	assert_int_equal(vouch__codec_put(&codec, &whole_shape, whole, json),
			 VOUCH_OK);
	assert_string_equal(vouch__json_line(json), text);
}

static void a_nested_record_comes_back_as_it_was_written(void **state)
{
	struct whole whole;

	(void)state;
	/* A former member's entry is passed over. */
	assert_int_equal(whole_read("\"n2\":", "\"n9\":null,\"n2\":", &whole),
			 VOUCH_OK);
	assert_int_equal(whole.flat.lsn, 2);
	assert_true(whole.spare.is_present && !whole.by_member[0].is_present);
	assert_int_equal(whole.by_member[1].lsn, 4);
	assert_int_equal(whole.list[1].lsn, 8);
	assert_int_equal(whole.node, 2);
	is_written_as(&whole, NESTED);
	is_written_as(&(struct whole){ .count = 0 },
		      "{\"inner\":{\"lsn\":0},\"flat_lsn\":0,\"nodes\":{},"
		      "\"list\":[],\"node\":\"n1\"}");
}

/* P6-F1: a damaged part must not pass for an absent one. */
static void an_invalid_part_is_an_error(void **state)
{
	static const char *const bad[][2] = {
		{ "inner", "outer" },
		{ "{\"lsn\":1}", "null" },
		{ "{\"lsn\":1}", "{}" },
		{ "flat_lsn", "lsn" },
		{ "{\"lsn\":0}", "null" },
		{ "nodes", "others" },
		{ "{\"n2\":{\"lsn\":4}}", "[]" },
		{ "{\"lsn\":4}", "null" },
		{ ":4", ":-4" },
		{ "[{\"lsn\":7},{\"lsn\":8}]", "{}" },
		{ "{\"lsn\":8}", "8" },
		{ "{\"lsn\":8}", "{\"lsn\":8},{\"lsn\":9}" },
		{ "\"node\":\"n3\"", "\"node\":\"n9\"" },
		{ "\"mark\":1", "\"format\":2" },
	};
	struct whole whole;

	(void)state;
	for (size_t i = 0; i < VOUCH_COUNT(bad); i++)
		if (whole_read(bad[i][0], bad[i][1], &whole) != VOUCH_E_MALFORMED)
			fail_msg("accepted %s for %s", bad[i][1], bad[i][0]);
}

static void a_member_that_may_fail_fails_alone(void **state)
{
	struct whole whole;

	(void)state;
	assert_int_equal(whole_read(":5", ":true", &whole), VOUCH_OK);
	assert_false(whole.hints[0].is_present);
	assert_int_equal(whole.hints[2].lsn, 6);
}

static void a_missing_part_differs_from_an_invalid_one(void **state)
{
	const char *text = "{\"a\":{\"lsn\":3},\"b\":{}}";
	struct part part;

	(void)state;
	assert_int_equal(vouch__shape_find(&part_shape, text, "a", &part),
			 VOUCH_OK);
	assert_int_equal(part.lsn, 3);
	assert_int_equal(vouch__shape_find(&part_shape, text, "b", &part),
			 VOUCH_E_MALFORMED);
	assert_false(part.is_present);
	assert_int_equal(vouch__shape_find(&part_shape, text, "c", &part),
			 VOUCH_E_NOT_FOUND);
	assert_int_equal(vouch__shape_parse(&part_shape, "{", &part, NULL),
			 VOUCH_E_MALFORMED);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(only_one_whole_object_is_taken),
		cmocka_unit_test(depth_is_limited),
		cmocka_unit_test(a_long_string_comes_back_whole),
		cmocka_unit_test(texts_are_strict),
		cmocka_unit_test(numbers_are_strict),
		cmocka_unit_test(putting_nothing_is_an_error),
		cmocka_unit_test(a_record_comes_back_as_it_was_written),
		cmocka_unit_test(one_field_without_sense_leaves_nothing),
		cmocka_unit_test(a_nested_record_comes_back_as_it_was_written),
		cmocka_unit_test(an_invalid_part_is_an_error),
		cmocka_unit_test(a_member_that_may_fail_fails_alone),
		cmocka_unit_test(a_missing_part_differs_from_an_invalid_one),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
