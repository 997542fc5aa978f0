/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file encodes and decodes the text of a record. What is decoded is
 * encoded again and compared, so repeated keys, odd spellings and rounded
 * numbers need no checks of their own. Keys of a newer release are skipped, as
 * common/json.h describes.
 */
#include <json-c/json.h>
#include <libxml/xmlstring.h>

#include "cluster/pacemaker/cib/cib_xml.h"
#include "cluster/pacemaker/records/cib_records.h"
#include "common/json.h"
#include "common/shape.h"

static int is_name(const char *text)
{
	char name[VOUCH_NAME_SIZE];

	return vouch__text_name(text, name);
}

static int grant_is_valid(const struct vouch_cluster_grant *grant)
{
	if (grant->epoch == 0 || grant->epoch > INT64_MAX ||
	    grant->follows >= grant->epoch || !is_name(grant->holder) ||
	    !vouch__text_is_plain(grant->incarnation) ||
	    !vouch__text_is_plain(grant->request_id) ||
	    grant->outcome < VOUCH_GRANT_OPEN ||
	    grant->outcome > VOUCH_GRANT_DISOWNED ||
	    grant->method < VOUCH_METHOD_ANY ||
	    grant->method > VOUCH_METHOD_FIRST ||
	    grant->member_count > VOUCH_NODES_MAX || grant->k < 0 ||
	    (uint32_t)grant->k > grant->member_count)
		return 0;
	for (uint32_t i = 0; i < grant->member_count; i++) {
		if (!is_name(grant->members[i]))
			return 0;
	}
	return 1;
}

enum vouch_error_code
vouch__grant_encode(const struct vouch_cluster_grant *grant, char *text,
		    struct vouch_error *error)
{
	VOUCH_OWNED_JSON(json) = NULL;
	const char *line;

	if (!grant_is_valid(grant))
		return vouch__error_set(error, VOUCH_E_ARGUMENT,
					"the grant is incomplete or out of "
					"range; nothing was recorded");
	json = vouch__grant_write(grant);
	line = json ? vouch__json_line(json) : NULL;
	return line ? vouch__build(text, VOUCH_RECORD_SIZE, error, "%s", line)
		    : VOUCH_NO_MEMORY(error);
}

static int seal_is_valid(const struct vouch_cluster_seal *seal)
{
	return seal->epoch > 0 && seal->epoch <= INT64_MAX &&
	       is_name(seal->node) && vouch__text_is_plain(seal->incarnation) &&
	       seal->timeline > 0 && seal->record_lsn > 0 &&
	       seal->record_lsn <= INT64_MAX && seal->unbroken <= VOUCH_NO;
}

enum vouch_error_code vouch__seal_encode(const struct vouch_cluster_seal *seal,
					 char *text, struct vouch_error *error)
{
	if (!seal_is_valid(seal))
		return vouch__error_set(error, VOUCH_E_ARGUMENT,
					"the seal is incomplete or out of "
					"range; nothing was recorded");
	return vouch__shape_write(&vouch__seal_shape, seal, text,
				  VOUCH_RECORD_SIZE, error);
}

/* --- reading -------------------------------------------------------------- */

static enum vouch_error_code not_a(struct vouch_error *error, const char *what)
{
	return vouch__error_set(error, VOUCH_E_MALFORMED,
				"the record is not a valid %s", what);
}

/* An outcome that this release does not know must never pass for a known one.
 */
static enum vouch_error_code outcome_check(struct json_object *json,
					   struct vouch_error *error)
{
	char word[VOUCH_NAME_SIZE];
	uint32_t value;

	if (vouch__json_get_text(json, "outcome", word, sizeof(word), NULL) !=
		    VOUCH_OK ||
	    vouch__name_parse(&vouch__names_outcome, word, &value))
		return VOUCH_OK;
	return vouch__error_set(error, VOUCH_E_MALFORMED,
				"the grant has the unknown outcome '%s'; if a "
				"newer release wrote it, " VOUCH_FORMAT_UPGRADE,
				word);
}

/* The true outcome of an amended grant is no field of the shape. */
static int grant_is_exact(const char *text, struct json_object *json,
			  const struct vouch_cluster_grant *grant)
{
	struct vouch_cluster_grant stored = *grant;

	if (grant->amendment.number != 0)
		stored.outcome = VOUCH_GRANT_DISOWNED;
	return vouch__shape_is_exact(&vouch__grant_shape, text, json, &stored);
}

enum vouch_error_code vouch__grant_decode(const char *text,
					  struct vouch_cluster_grant *grant,
					  struct vouch_error *error)
{
	VOUCH_OWNED_JSON(json) = NULL;

	memset(grant, 0, sizeof(*grant));
	if (vouch__json_parse(text, strlen(text), &json, error) != VOUCH_OK)
		return not_a(error, "grant");
	VOUCH_TRY(vouch__format_check(json, "it", error));
	VOUCH_TRY(outcome_check(json, error));
	if (vouch__grant_read(json, grant, error) != VOUCH_OK ||
	    !grant_is_valid(grant) || !grant_is_exact(text, json, grant))
		return not_a(error, "grant");
	return VOUCH_OK;
}

enum vouch_error_code vouch__seal_decode(const char *text,
					 struct vouch_cluster_seal *seal,
					 struct vouch_error *error)
{
	const struct vouch_shape *shape = &vouch__seal_shape;
	VOUCH_OWNED_JSON(json) = NULL;

	memset(seal, 0, sizeof(*seal));
	if (vouch__json_parse(text, strlen(text), &json, error) != VOUCH_OK)
		return not_a(error, "seal");
	VOUCH_TRY(vouch__format_check(json, "it", error));
	if (vouch__shape_get(shape, json, seal, error) != VOUCH_OK ||
	    !seal_is_valid(seal) ||
	    !vouch__shape_is_exact(shape, text, json, seal))
		return not_a(error, "seal");
	return VOUCH_OK;
}

/* --- escapes -------------------------------------------------------------- */

char *vouch__record_escape(const char *json)
{
	/* An escape is at most three times as long as its character. */
	char *escaped = malloc(3 * strlen(json) + 1), *text = escaped;

	if (!escaped)
		return NULL;
	while (*json != '\0') {
		int length = (int)strnlen(json, 4);
		int code = xmlGetUTF8Char((const xmlChar *)json, &length);

		json += code < 0 ? 1 : length;
		if (code > 0xffff) {
			text += sprintf(text, "\\u%04x",
					0xd800 + ((code - 0x10000) >> 10));
			code = 0xdc00 + (code & 0x3ff);
		}
		if (code > 0x7f)
			text += sprintf(text, "\\u%04x", code);
		else
			*text++ = (char)(code < 0 ? '?' : code);
	}
	*text = '\0';
	return escaped;
}

void vouch__record_unescape(char *text)
{
	VOUCH_OWNED_JSON(json) = NULL;
	const char *plain;
	VOUCH_OWNED_TEXT(again) = NULL;

	if (!strstr(text, "\\u") ||
	    vouch__json_parse(text, strlen(text), &json, NULL) != VOUCH_OK)
		return;
	plain = vouch__json_line(json);
	again = plain ? vouch__record_escape(plain) : NULL;
	if (again && strcmp(again, text) == 0)
		(void)snprintf(text, strlen(again) + 1, "%s", plain);
}
