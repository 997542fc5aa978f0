/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file decodes and encodes the evidence document, by the tables in
 * evidence_shape.c.
 */
#include "evidence/evidence_json.h"

#include <json-c/json.h>

#include "evidence/judged_records.h"

_Static_assert(offsetof(struct vouch_node, name) == 0, "see vouch_codec");

/* --- decoding ------------------------------------------------------------- */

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
	uint64_t number;

	if (vouch__json_get_u64(json, "format", UINT32_MAX, &number, NULL) !=
		    VOUCH_OK ||
	    number <= VOUCH_EVIDENCE_FORMAT)
		return VOUCH_OK; /* an invalid format is reported below */
	return vouch__error_set(
		error, VOUCH_E_MALFORMED,
		"evidence has format %u, this library reads format "
		"%d; " VOUCH_FORMAT_UPGRADE,
		(uint32_t)number, VOUCH_EVIDENCE_FORMAT);
}

enum vouch_error_code vouch__evidence_decode(const char *text, size_t length,
					     struct vouch_evidence *evidence,
					     struct vouch_error *error)
{
	/* The nodes are read first, so a later field can name them. */
	const struct vouch_codec codec = {
		VOUCH_MEMBERS(evidence->nodes, evidence->node_count),
		.is_evidence = 1,
	};
	VOUCH_OWNED_JSON(json) = NULL;

	VOUCH_TRY(
		vouch__document_parse(text, length, "evidence", &json, error));
	vouch__evidence_clear(evidence);
	/* First, as a later format may have other fields. */
	VOUCH_TRY(format_check(json, error));
	VOUCH_TRY(vouch__codec_get(&codec, &vouch__evidence_shape, json,
				   evidence, error));
	if (evidence->as_read == VOUCH_YES)
		vouch__records_judge(evidence);
	if (evidence->format != VOUCH_EVIDENCE_FORMAT)
		return vouch__error_set(error, VOUCH_E_MALFORMED,
					"evidence has format %u, this library "
					"reads format %d",
					evidence->format,
					VOUCH_EVIDENCE_FORMAT);
	return VOUCH_OK;
}

/* --- encoding ------------------------------------------------------------- */

/* Returns NULL without memory. */
static struct json_object *tree_make(const struct vouch_evidence *evidence)
{
	const struct vouch_codec codec = {
		VOUCH_MEMBERS(evidence->nodes, evidence->node_count),
		.is_evidence = 1,
	};
	VOUCH_OWNED_JSON(json) = json_object_new_object();

	if (vouch__codec_put(&codec, &vouch__evidence_shape, evidence, json) !=
	    VOUCH_OK)
		return NULL;
	return json_object_get(json);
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
	VOUCH_OWNED(struct vouch_evidence, as_read) = NULL;
	struct json_object *json;

	*text = NULL;
	if (wrong)
		return vouch__error_set(error, VOUCH_E_LIMIT,
					"evidence: %s has a value that "
					"cannot be encoded",
					wrong);
	VOUCH_TRY(vouch__records_as_read(evidence, &as_read, error));
	json = tree_make(as_read ? as_read : evidence);
	return vouch__document_write(json, "evidence", text, length, error);
}
