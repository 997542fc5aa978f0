/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file decodes and encodes the evidence document, by the tables in
 * evidence_shape.c.
 */
#include "evidence/evidence_json.h"

#include <json-c/json.h>

#include "evidence/judged_records.h"
#include "kernel/proof/proof_site_order.h"

/* Returns true if rule 763 applies to the claim. A document of such a claim
 * lacks site.witnesses.members only if an earlier release wrote it. */
static int needs_site_witnesses(const struct vouch_evidence *evidence)
{
	const enum vouch_claim_kind kind = evidence->claim.kind;

	return kind == VOUCH_KIND_SITE_CEDE || kind == VOUCH_KIND_SITE_YIELD ||
	       kind == VOUCH_KIND_SITE_TAKE;
}

/* --- decoding ------------------------------------------------------------- */

struct decoder {
	struct vouch_evidence *evidence;
	struct vouch_error *error;
	int nodes_known; /* references by name can be resolved */
};

static enum vouch_error_code object_decode(struct decoder *decoder,
					   const struct vouch_shape *shape,
					   struct json_object *json, char *base,
					   const char *where);

static enum vouch_error_code refuse(struct decoder *decoder, const char *where,
				    const char *what)
{
	return vouch__error_set(decoder->error, VOUCH_E_MALFORMED,
				"evidence: %s: %s", where, what);
}

static const char *string_parse(struct json_object *json, size_t size);

/* Names what stands there, where it can be shown, and what may. */
static enum vouch_error_code enum_refuse(struct decoder *decoder,
					 const struct vouch_field *field,
					 struct json_object *json)
{
	const char *text = string_parse(json, VOUCH_NAME_SIZE);
	char allowed[VOUCH_TEXT_SIZE] = "";
	size_t used = 0;

	for (uint32_t i = 0; i < field->names->count && used < sizeof(allowed);
	     i++)
		used += (size_t)snprintf(allowed + used, sizeof(allowed) - used,
					 "%s%s", i == 0 ? "" : ", ",
					 field->names->names[i]);
	return vouch__error_set(decoder->error, VOUCH_E_MALFORMED,
				"evidence: %s: %s%s%s is not one of the "
				"allowed values: %s",
				field->name, text ? "'" : "",
				text ? text : "the value", text ? "'" : "",
				allowed);
}

static int number_parse(struct json_object *json, uint64_t max, uint64_t *value)
{
	int64_t number;

	if (!json_object_is_type(json, json_type_int))
		return 0;
	/* json-c saturates; what does not fit comes out as a limit. */
	number = json_object_get_int64(json);
	if (number < 0 || number == INT64_MAX || (uint64_t)number > max)
		return 0;
	*value = (uint64_t)number;
	return 1;
}

/* NULL when it is no string, too long, or has bytes that have no business in a
 * name: control characters, and a NUL in the middle. */
static const char *string_parse(struct json_object *json, size_t size)
{
	const char *text;
	size_t length;

	if (!json_object_is_type(json, json_type_string))
		return NULL;
	text = json_object_get_string(json);
	length = (size_t)json_object_get_string_len(json);
	if (length >= size || strlen(text) != length)
		return NULL;
	for (size_t i = 0; i < length; i++) {
		if ((unsigned char)text[i] < 0x20 || text[i] == 0x7f)
			return NULL;
		/* U+0080 to U+009F: a terminal obeys these as well. */
		if ((unsigned char)text[i] == 0xc2 &&
		    (unsigned char)text[i + 1] < 0xa0)
			return NULL;
	}
	return text;
}

static int id_parse(struct json_object *json, uint64_t *value)
{
	const char *text = string_parse(json, 24);
	char *end;

	if (!text || text[0] < '0' || text[0] > '9')
		return 0;
	errno = 0;
	*value = strtoull(text, &end, 10);
	return errno == 0 && *end == '\0';
}

static int hex_parse(const char *text, size_t length, uint64_t *value)
{
	if (length == 0 || length > 8)
		return 0;
	*value = 0;
	for (size_t i = 0; i < length; i++) {
		char c = text[i];

		if (c >= '0' && c <= '9')
			*value = *value * 16 + (uint64_t)(c - '0');
		else if (c >= 'A' && c <= 'F')
			*value = *value * 16 + (uint64_t)(c - 'A' + 10);
		else
			return 0;
	}
	return 1;
}

static int lsn_parse(struct json_object *json, uint64_t *value)
{
	const char *text = string_parse(json, 18);
	const char *slash = text ? strchr(text, '/') : NULL;
	uint64_t high, low;

	if (!slash || !hex_parse(text, (size_t)(slash - text), &high) ||
	    !hex_parse(slash + 1, strlen(slash + 1), &low))
		return 0;
	*value = high << 32 | low;
	return 1;
}

static int node_parse(struct decoder *decoder, struct json_object *json,
		      uint8_t *value)
{
	const struct vouch_evidence *evidence = decoder->evidence;
	const char *name = string_parse(json, VOUCH_NAME_SIZE);

	if (!name || !decoder->nodes_known)
		return 0;
	for (uint8_t i = 0; i < evidence->node_count; i++) {
		if (strcmp(evidence->nodes[i].name, name) == 0) {
			*value = i;
			return 1;
		}
	}
	return 0;
}

static enum vouch_error_code array_decode(struct decoder *decoder,
					  const struct vouch_field *field,
					  struct json_object *json, char *base,
					  const char *where)
{
	uint32_t *count = (uint32_t *)(void *)(base + field->count_offset);
	size_t length;

	if (!json_object_is_type(json, json_type_array))
		return refuse(decoder, where, "must be an array");
	length = json_object_array_length(json);
	if (length > field->max)
		return vouch__error_set(decoder->error, VOUCH_E_LIMIT,
					"evidence: %s: has %zu elements, but "
					"the limit is %u",
					where, length, field->max);
	for (size_t i = 0; i < length; i++) {
		struct json_object *element =
			json_object_array_get_idx(json, i);
		char *at = base + field->offset + i * field->size;
		uint64_t number;

		if (field->type == VOUCH_FIELD_ARRAY) {
			VOUCH_TRY(object_decode(decoder, field->shape, element,
						at, where));
		} else if (field->type == VOUCH_FIELD_NODES) {
			if (!node_parse(decoder, element, (uint8_t *)at))
				return refuse(decoder, where,
					      "must contain node names");
		} else {
			if (!number_parse(element, UINT32_MAX, &number))
				return refuse(decoder, where,
					      "must contain numbers");
			*(uint32_t *)(void *)at = (uint32_t)number;
		}
	}
	*count = (uint32_t)length;
	return VOUCH_OK;
}

static enum vouch_error_code field_decode(struct decoder *decoder,
					  const struct vouch_field *field,
					  struct json_object *json, char *base)
{
	void *at = base + field->offset;
	const char *text;
	uint64_t number;

	switch (field->type) {
	case VOUCH_FIELD_U32:
		if (!number_parse(json, UINT32_MAX, &number))
			return refuse(decoder, field->name,
				      "must be a number below 2^32");
		*(uint32_t *)at = (uint32_t)number;
		return VOUCH_OK;
	case VOUCH_FIELD_U64:
		if (!number_parse(json, INT64_MAX, (uint64_t *)at))
			return refuse(decoder, field->name,
				      "must be a number below 2^63 - 1");
		return VOUCH_OK;
	case VOUCH_FIELD_ID:
		if (!id_parse(json, (uint64_t *)at))
			return refuse(decoder, field->name,
				      "must be a number in a string");
		return VOUCH_OK;
	case VOUCH_FIELD_LSN:
		if (!lsn_parse(json, (uint64_t *)at))
			return refuse(decoder, field->name,
				      "must be an LSN such as \"0/5000000\"");
		return VOUCH_OK;
	case VOUCH_FIELD_NAME:
		text = string_parse(json, field->size);
		if (!text)
			return refuse(decoder, field->name,
				      "must be a short text without control "
				      "characters");
		memcpy(at, text, strlen(text) + 1);
		return VOUCH_OK;
	case VOUCH_FIELD_ENUM:
		text = string_parse(json, VOUCH_NAME_SIZE);
		if (!text ||
		    !vouch__name_parse(field->names, text, (uint32_t *)at))
			return enum_refuse(decoder, field, json);
		return VOUCH_OK;
	case VOUCH_FIELD_NODE:
		if (!node_parse(decoder, json, (uint8_t *)at))
			return refuse(decoder, field->name,
				      "must name one of the nodes");
		return VOUCH_OK;
	case VOUCH_FIELD_OBJECT:
		return object_decode(decoder, field->shape, json, (char *)at,
				     field->name);
	case VOUCH_FIELD_ARRAY:
	case VOUCH_FIELD_NODES:
	case VOUCH_FIELD_U32S:
		return array_decode(decoder, field, json, base, field->name);
	default:
		return refuse(decoder, field->name, "has an unknown type");
	}
}

static const struct vouch_field *field_find(const struct vouch_shape *shape,
					    const char *name)
{
	for (uint32_t i = 0; i < shape->count; i++) {
		if (strcmp(shape->fields[i].name, name) == 0)
			return &shape->fields[i];
	}
	return NULL;
}

static enum vouch_error_code object_decode(struct decoder *decoder,
					   const struct vouch_shape *shape,
					   struct json_object *json, char *base,
					   const char *where)
{
	uint32_t i;

	if (!json_object_is_type(json, json_type_object))
		return refuse(decoder, where, "must be an object");
	json_object_object_foreach(json, key, unused)
	{
		(void)unused;
		if (!field_find(shape, key))
			return vouch__error_set(
				decoder->error, VOUCH_E_MALFORMED,
				"evidence: %s: unknown field '%s'; if a "
				"newer release wrote it, " VOUCH_FORMAT_UPGRADE,
				where, key);
	}
	for (i = 0; i < shape->count; i++) {
		const struct vouch_field *field = &shape->fields[i];
		struct json_object *value;
		enum vouch_error_code code;

		if (!json_object_object_get_ex(json, field->name, &value))
			continue;
		code = field_decode(decoder, field, value, base);
		if (code != VOUCH_OK)
			return code;
		if (shape == &vouch__evidence_shape &&
		    field->offset == offsetof(struct vouch_evidence, nodes))
			decoder->nodes_known = 1;
	}
	return VOUCH_OK;
}

void vouch__evidence_clear(struct vouch_evidence *evidence)
{
	memset(evidence, 0, sizeof(*evidence));
	evidence->request.candidate = VOUCH_NO_NODE;
	evidence->seal.node = VOUCH_NO_NODE;
	evidence->site.holder = evidence->site.ahead = VOUCH_NO_NODE;
	evidence->site.newer = VOUCH_NO_NODE;
	evidence->fencing.snapshot_holder = VOUCH_NO_NODE;
	for (int i = 0; i < VOUCH_GRANTS_MAX; i++)
		evidence->grants[i].holder = VOUCH_NO_NODE;
	for (int i = 0; i < VOUCH_ADMISSIONS_MAX; i++)
		evidence->admissions[i].node = VOUCH_NO_NODE;
	for (int i = 0; i < VOUCH_FENCINGS_MAX; i++)
		evidence->fencing.entries[i].node = VOUCH_NO_NODE;
	for (int i = 0; i < VOUCH_ASSERTIONS_MAX; i++)
		evidence->assertions[i].node = VOUCH_NO_NODE;
	for (int i = 0; i < VOUCH_NODES_MAX; i++)
		evidence->witnesses.nodes[i].holder = VOUCH_NO_NODE;
	for (int i = 0; i < VOUCH_HISTORY_RECORDS_MAX; i++)
		evidence->history.records[i].node = VOUCH_NO_NODE;
}

static enum vouch_error_code format_check(struct json_object *json,
					  struct vouch_error *error)
{
	struct json_object *format;
	uint64_t number;

	if (!json_object_object_get_ex(json, "format", &format) ||
	    !number_parse(format, UINT32_MAX, &number) ||
	    number <= VOUCH_EVIDENCE_FORMAT)
		return VOUCH_OK; /* an invalid format is reported below */
	return vouch__error_set(
		error, VOUCH_E_MALFORMED,
		"evidence has format %u, this library reads format "
		"%d; " VOUCH_FORMAT_UPGRADE,
		(uint32_t)number, VOUCH_EVIDENCE_FORMAT);
}

/* Sets the mark of a document that predates rule 763. No document can state the
 * mark itself. */
static enum vouch_error_code earlier_mark(struct decoder *decoder,
					  struct json_object *json)
{
	uint32_t *members = &decoder->evidence->site.witnesses.members;
	struct json_object *site, *witnesses;

	if (*members == VOUCH_SITE_PREDATES_WITNESSES)
		return refuse(decoder, "members", "is too large");
	if (needs_site_witnesses(decoder->evidence) &&
	    json_object_object_get_ex(json, "site", &site) &&
	    !(json_object_object_get_ex(site, "witnesses", &witnesses) &&
	      json_object_object_get_ex(witnesses, "members", NULL)))
		*members = VOUCH_SITE_PREDATES_WITNESSES;
	return VOUCH_OK;
}

enum vouch_error_code vouch__evidence_decode(const char *text, size_t length,
					     struct vouch_evidence *evidence,
					     struct vouch_error *error)
{
	struct decoder decoder = { evidence, error, 0 };
	struct json_object *json;
	enum vouch_error_code code;

	VOUCH_TRY(
		vouch__document_parse(text, length, "evidence", &json, error));
	vouch__evidence_clear(evidence);
	/* First, as a later format may have other fields. */
	code = format_check(json, error);
	if (code == VOUCH_OK)
		code = object_decode(&decoder, &vouch__evidence_shape, json,
				     (char *)evidence, "document");
	if (code == VOUCH_OK)
		code = earlier_mark(&decoder, json);
	json_object_put(json);
	if (code == VOUCH_OK && evidence->as_read == VOUCH_YES)
		vouch__records_judge(evidence);
	if (code == VOUCH_OK && evidence->format != VOUCH_EVIDENCE_FORMAT)
		return vouch__error_set(error, VOUCH_E_MALFORMED,
					"evidence has format %u, this library "
					"reads format %d",
					evidence->format,
					VOUCH_EVIDENCE_FORMAT);
	return code;
}

/* --- encoding ------------------------------------------------------------- */

/* NULL without memory; *skip when the value is zero and stays unwritten. */
static struct json_object *object_encode(const struct vouch_evidence *evidence,
					 const struct vouch_shape *shape,
					 const char *base, int *skip);

static struct json_object *node_encode(const struct vouch_evidence *evidence,
				       uint8_t node)
{
	return json_object_new_string(
		node < evidence->node_count ? evidence->nodes[node].name : "");
}

static struct json_object *array_encode(const struct vouch_evidence *evidence,
					const struct vouch_field *field,
					const char *base, int *skip)
{
	uint32_t count =
		*(const uint32_t *)(const void *)(base + field->count_offset);
	struct json_object *array;

	*skip = count == 0;
	if (*skip)
		return NULL;
	array = json_object_new_array();
	for (uint32_t i = 0; array && i < count; i++) {
		const char *at = base + field->offset + i * field->size;
		struct json_object *element;
		int empty = 0;

		if (field->type == VOUCH_FIELD_ARRAY)
			element = object_encode(evidence, field->shape, at,
						&empty);
		else if (field->type == VOUCH_FIELD_NODES)
			element = node_encode(evidence, *(const uint8_t *)at);
		else
			element = json_object_new_int64(
				*(const uint32_t *)(const void *)at);
		if (!element && empty)
			element = json_object_new_object();
		if (!element || json_object_array_add(array, element) != 0) {
			json_object_put(element);
			json_object_put(array);
			return NULL;
		}
	}
	return array;
}

static struct json_object *field_encode(const struct vouch_evidence *evidence,
					const struct vouch_field *field,
					const char *base, int *skip)
{
	const char *at = base + field->offset;
	const uint32_t *members = &evidence->site.witnesses.members;

	/* The reverse of earlier_mark(), so that a veto is replayed as one. */
	if (field->type == VOUCH_FIELD_U32 && at == (const char *)members) {
		*skip = *members == VOUCH_SITE_PREDATES_WITNESSES ||
			(*members == 0 && !needs_site_witnesses(evidence));
		return *skip ? NULL : vouch__field_value(field, base);
	}
	switch (field->type) {
	case VOUCH_FIELD_NODE:
		*skip = *(const uint8_t *)at >= evidence->node_count;
		return *skip ? NULL
			     : node_encode(evidence, *(const uint8_t *)at);
	case VOUCH_FIELD_OBJECT:
		return object_encode(evidence, field->shape, at, skip);
	case VOUCH_FIELD_ARRAY:
	case VOUCH_FIELD_NODES:
	case VOUCH_FIELD_U32S:
		return array_encode(evidence, field, base, skip);
	default:
		*skip = vouch__field_is_zero(field, base);
		return *skip ? NULL : vouch__field_value(field, base);
	}
}

static struct json_object *object_encode(const struct vouch_evidence *evidence,
					 const struct vouch_shape *shape,
					 const char *base, int *skip)
{
	struct json_object *json = json_object_new_object();

	for (uint32_t i = 0; json && i < shape->count; i++) {
		int empty = 0;
		struct json_object *value =
			field_encode(evidence, &shape->fields[i], base, &empty);

		if (!value && empty)
			continue;
		if (!value ||
		    !vouch__document_add(json, shape->fields[i].name, value)) {
			json_object_put(value);
			json_object_put(json);
			return NULL;
		}
	}
	*skip = json && json_object_object_length(json) == 0;
	if (*skip) {
		json_object_put(json);
		return NULL;
	}
	return json;
}

static const char *object_unreadable(const struct vouch_shape *shape,
				     const char *base);

static const char *array_unreadable(const struct vouch_field *field,
				    const char *base)
{
	uint32_t count =
		*(const uint32_t *)(const void *)(base + field->count_offset);

	if (count > field->max)
		return field->name;
	for (uint32_t i = 0; i < count && field->type == VOUCH_FIELD_ARRAY;
	     i++) {
		const char *name = object_unreadable(
			field->shape, base + field->offset + i * field->size);

		if (name)
			return name;
	}
	return NULL;
}

/* A field with a value that a document cannot express; NULL when every one
 * is fine. What cannot be read back must not be written: it would be other
 * evidence than what was collected. */
static const char *object_unreadable(const struct vouch_shape *shape,
				     const char *base)
{
	const char *found = NULL;

	for (uint32_t i = 0; !found && i < shape->count; i++) {
		const struct vouch_field *field = &shape->fields[i];
		const void *at = base + field->offset;

		if ((field->type == VOUCH_FIELD_U64 &&
		     *(const uint64_t *)at >= INT64_MAX) ||
		    (field->type == VOUCH_FIELD_NAME &&
		     (!memchr(at, '\0', field->size) ||
		      !vouch__text_is_utf8(at))) ||
		    (field->type == VOUCH_FIELD_ENUM &&
		     *(const uint32_t *)at >= field->names->count))
			found = field->name;
		else if (field->type == VOUCH_FIELD_OBJECT)
			found = object_unreadable(field->shape, at);
		else if (field->type == VOUCH_FIELD_ARRAY ||
			 field->type == VOUCH_FIELD_NODES ||
			 field->type == VOUCH_FIELD_U32S)
			found = array_unreadable(field, base);
	}
	return found;
}

enum vouch_error_code
vouch__evidence_encode(const struct vouch_evidence *evidence, char **text,
		       size_t *length, struct vouch_error *error)
{
	const char *wrong = object_unreadable(&vouch__evidence_shape,
					      (const char *)evidence);
	struct vouch_evidence *as_read;
	struct json_object *json;
	int skip;

	*text = NULL;
	if (wrong)
		return vouch__error_set(error, VOUCH_E_LIMIT,
					"evidence: %s has a value that "
					"cannot be encoded",
					wrong);
	VOUCH_TRY(vouch__records_as_read(evidence, &as_read, error));
	if (as_read)
		evidence = as_read;
	json = object_encode(evidence, &vouch__evidence_shape,
			     (const char *)evidence, &skip);
	free(as_read);
	return vouch__document_write(json, "evidence", text, length, error);
}
