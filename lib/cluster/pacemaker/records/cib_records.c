/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file builds the XML elements of vouch's records, and finds the records
 * in a CIB document.
 */
#include "cluster/pacemaker/records/cib_records.h"

#include "cluster/pacemaker/cib/cib_xml.h"

void vouch__grant_id(const char *name, uint64_t epoch,
		     char id[VOUCH_RECORD_ID_SIZE])
{
	(void)snprintf(id, VOUCH_RECORD_ID_SIZE,
		       "vouch-%.63s-" VOUCH_STEM_GRANT "%" PRIu64, name, epoch);
}

void vouch__word_id(const char *name, enum vouch_word_kind kind,
		    const char *node, char id[VOUCH_RECORD_ID_SIZE])
{
	(void)snprintf(id, VOUCH_RECORD_ID_SIZE,
		       "vouch-%.63s-" VOUCH_STEM_OVERRIDE "%s-%.63s", name,
		       vouch__override_name(kind), node);
}

static int attribute_set(xmlNode *element, const char *name, const char *value)
{
	return xmlNewProp(element, (const xmlChar *)name,
			  (const xmlChar *)value) != NULL;
}

static xmlNode *element_new(xmlNode *parent, const char *name)
{
	return xmlNewChild(parent, NULL, (const xmlChar *)name, NULL);
}

/* Returns the root of a new document, or NULL. */
static xmlNode *root_new(const char *name)
{
	xmlDoc *document = xmlNewDoc((const xmlChar *)"1.0");
	xmlNode *root =
		document ? xmlNewNode(NULL, (const xmlChar *)name) : NULL;

	if (root)
		(void)xmlDocSetRootElement(document, root);
	else
		xmlFreeDoc(document);
	return root;
}

static int value_add(xmlNode *set, const char *id, const char *value)
{
	char pair_id[VOUCH_RECORD_ID_SIZE + 8];
	xmlNode *pair = element_new(set, "nvpair");
	VOUCH_OWNED_TEXT(escaped) = vouch__record_escape(value);

	return VOUCH_FITS(pair_id, "%s-record", id) && pair && escaped &&
	       attribute_set(pair, "id", pair_id) &&
	       attribute_set(pair, "name", id) &&
	       attribute_set(pair, "value", escaped);
}

static int set_fill(xmlNode *set, const char *id, const char *value)
{
	return set && attribute_set(set, "id", id) &&
	       (!value || value_add(set, id, value));
}

xmlNode *vouch__record_element(const char *id, const char *value)
{
	xmlNode *set = root_new("cluster_property_set");

	if (!set || set_fill(set, id, value))
		return set;
	xmlFreeDoc(set->doc);
	return NULL;
}

static int number_set(xmlNode *element, const char *name, uint64_t value)
{
	char number[24];

	VOUCH_PRINT(number, "%" PRIu64, value);
	return attribute_set(element, name, number);
}

xmlNode *vouch__update_element(uint64_t admin_epoch, const uint64_t *epoch)
{
	xmlNode *cib = root_new("cib");

	if (!cib ||
	    (element_new(element_new(cib, "configuration"), "crm_config") &&
	     number_set(cib, "admin_epoch", admin_epoch) &&
	     (!epoch || number_set(cib, "epoch", *epoch))))
		return cib;
	xmlFreeDoc(cib->doc);
	return NULL;
}

int vouch__update_add(xmlNode *cib, const char *id, const char *value)
{
	xmlNode *config = cib->children->children;

	return set_fill(element_new(config, "cluster_property_set"), id, value);
}

xmlNode *vouch__generation_element(uint64_t admin_epoch, const char *text)
{
	xmlNode *cib = vouch__update_element(admin_epoch, NULL);

	if (!cib || vouch__update_add(cib, "vouch-generation", text))
		return cib;
	xmlFreeDoc(cib->doc);
	return NULL;
}

/* "a" and "a-grant" may both be databases: what follows a's prefix is then the
 * record of another database. Everything else under the prefix is a damaged
 * record of this one. */
static int is_of_another(const char *rest)
{
	size_t length = strlen(rest);

	if (vouch__ends_with(rest, "seal") || strstr(rest, "-word-") ||
	    strstr(rest, "loss-"))
		return 1;
	while (length > 0 && rest[length - 1] >= '0' && rest[length - 1] <= '9')
		length--;
	return rest[length] != '\0' && length >= 6 &&
	       vouch__starts_with(rest + length - 6, "grant-");
}

/* The one value that a record's property set has. */
static const char *record_text(const xmlNode *set, const char *id)
{
	const xmlNode *pair = vouch__xml_first(set, NULL);

	if (!vouch__xml_is(pair, "nvpair") || vouch__xml_next(pair, NULL) ||
	    !vouch__xml_has(pair, "name", id))
		return NULL;
	return vouch__xml_text(pair, "value");
}

static enum vouch_error_code damaged(struct vouch_error *error, const char *id,
				     const char *why)
{
	return vouch__error_set(
		error, VOUCH_E_MALFORMED,
		"the record '%.100s' in the CIB is damaged: %s. To see it, "
		"run: cibadmin --query --scope crm_config",
		id, why);
}

/* Why its value cannot be read: damage, or a newer release. */
static enum vouch_error_code unreadable(struct vouch_error *error,
					const char *id)
{
	return vouch__error_prefix(error,
				   "could not read the record '%.100s' in the "
				   "CIB (see cibadmin --query --scope "
				   "crm_config)",
				   id);
}

static enum vouch_error_code grant_read(const xmlNode *set, const char *id,
					const char *rest,
					struct vouch_cluster_grant *grant,
					struct vouch_error *error)
{
	const char *text = record_text(set, id);
	uint64_t epoch;

	if (!text || !vouch__text_number(rest, INT64_MAX, &epoch))
		return damaged(error, id, "it must have exactly one value");
	if (vouch__grant_decode(text, grant, error) != VOUCH_OK)
		return unreadable(error, id);
	if (grant->epoch != epoch)
		return damaged(error, id, "its value belongs to another epoch");
	return VOUCH_OK;
}

static void grant_insert(struct vouch_cluster_grant *grants, uint32_t count,
			 const struct vouch_cluster_grant *grant)
{
	uint32_t at = count;

	while (at > 0 && grants[at - 1].epoch > grant->epoch) {
		grants[at] = grants[at - 1];
		at--;
	}
	grants[at] = *grant;
}

static int has_epoch(const struct vouch_cluster_grant *grants, uint32_t count,
		     uint64_t epoch)
{
	VOUCH_EACH (grant, grants, count)
		if (grant->epoch == epoch)
			return 1;
	return 0;
}

/* The part of a site's request that says when it began. */
struct prompt {
	uint64_t generation, after;
};
static VOUCH_TABLE(prompt_shape, prompt,
	VOUCH_FIELD(prompt, generation, "generation", U64),
	VOUCH_FIELD(prompt, after, "after", U64),
);

void vouch__cib_revived_read(const xmlNode *cib, const char *name,
			     struct vouch_revived *revived)
{
	struct vouch_generation generation;
	struct vouch_cluster_grant grant;
	char id[VOUCH_RECORD_ID_SIZE];
	struct prompt prompt;
	const char *text;

	memset(revived, 0, sizeof(*revived));
	if (!VOUCH_FITS(id, "vouch-%s-" VOUCH_NAMED_SITE_REQUEST, name) ||
	    vouch__cib_record_find(cib, id, &text) != 1 || !text ||
	    vouch__shape_parse(&prompt_shape, text, &prompt, NULL) != VOUCH_OK)
		return;
	vouch__cib_generation_read(cib, name, &generation);
	if (prompt.generation == 0 || generation.since < prompt.generation)
		return;
	revived->has_prompt = 1;
	VOUCH_EACH_CHILD (set, VOUCH_CIB_SECTION(cib, "crm_config"),
			  "cluster_property_set") {
		if (revived->count == VOUCH_COUNT(revived->epochs))
			break;
		text = vouch__xml_text(vouch__xml_first(set, NULL), "value");
		if (!text || vouch__grant_decode(text, &grant, VOUCH_IGNORED) !=
				     VOUCH_OK)
			continue;
		vouch__grant_id(name, grant.epoch, id);
		if (record_text(set, id) && grant.epoch > prompt.after &&
		    vouch__starts_with(grant.request_id, "taken-loss"))
			revived->epochs[revived->count++] = grant.epoch;
	}
}

enum vouch_error_code vouch__cib_grants_read(const xmlNode *cib,
					     const char *name,
					     struct vouch_cluster_grant *grants,
					     uint32_t *count,
					     struct vouch_error *error)
{
	char prefix[VOUCH_RECORD_ID_SIZE];
	struct vouch_revived revived;
	uint32_t found = 0;
	size_t length;

	vouch__cib_revived_read(cib, name, &revived);
	VOUCH_TRY(
		VOUCH_BUILD(prefix, error, "vouch-%s-" VOUCH_STEM_GRANT, name));
	length = strlen(prefix);
	VOUCH_EACH_CHILD (set, VOUCH_CIB_SECTION(cib, "crm_config"),
			  "cluster_property_set") {
		const char *id = vouch__xml_text(set, "id");
		struct vouch_cluster_grant grant;

		if (!id || strncmp(id, prefix, length) != 0 ||
		    is_of_another(id + length))
			continue;
		VOUCH_TRY(grant_read(set, id, id + length, &grant, error));
		if (revived.count > 0 && (grant.epoch == revived.epochs[0] ||
					  grant.epoch == revived.epochs[1]))
			continue;
		if (has_epoch(grants, found, grant.epoch))
			return damaged(error, id, "its epoch appears twice");
		if (found >= *count)
			return vouch__error_set(
				error, VOUCH_E_LIMIT,
				"the CIB has more than %u grants for '%s'",
				*count, name);
		grant_insert(grants, found++, &grant);
	}
	*count = found;
	vouch__cib_run_read(cib, name, grants, found);
	return VOUCH_OK;
}

enum vouch_error_code vouch__cib_seal_read(const xmlNode *cib, const char *name,
					   struct vouch_cluster_seal *seal,
					   struct vouch_error *error)
{
	char id[VOUCH_RECORD_ID_SIZE];
	const char *text;
	int places;

	VOUCH_TRY(VOUCH_BUILD(id, error, "vouch-%s-" VOUCH_STEM_SEAL, name));
	places = vouch__cib_record_find(cib, id, &text);
	if (places > 1)
		return damaged(error, id, "it appears twice");
	if (places == 0)
		return vouch__error_set(error, VOUCH_E_NOT_FOUND,
					"the CIB has no seal for '%s'", name);
	if (!text)
		return damaged(error, id, "it must have exactly one value");
	if (vouch__seal_decode(text, seal, error) != VOUCH_OK)
		return unreadable(error, id);
	return VOUCH_OK;
}

int vouch__cib_record_find(const xmlNode *cib, const char *id,
			   const char **text)
{
	int places = 0;

	*text = NULL;
	VOUCH_EACH_CHILD (set, VOUCH_CIB_SECTION(cib, "crm_config"),
			  "cluster_property_set") {
		if (!vouch__xml_has(set, "id", id))
			continue;
		places++;
		*text = record_text(set, id);
	}
	return places;
}

enum vouch_error_code vouch__cib_override_text(const xmlNode *cib,
					       const char *id, char *text)
{
	const char *found;
	int places;

	text[0] = '\0';
	places = vouch__cib_record_find(cib, id, &found);
	if (places == 0)
		return VOUCH_E_NOT_FOUND;
	if (places > 1 || !found ||
	    strnlen(found, VOUCH_WORD_SIZE) >= VOUCH_WORD_SIZE)
		return VOUCH_E_MALFORMED;
	memcpy(text, found, strlen(found) + 1);
	vouch__record_unescape(text);
	return VOUCH_OK;
}

enum vouch_error_code
vouch__cib_words_read(const xmlNode *cib, const char *name,
		      const char (*members)[VOUCH_NAME_SIZE],
		      uint32_t member_count, struct vouch_word_list *list,
		      struct vouch_error *error)
{
	char id[VOUCH_RECORD_ID_SIZE], text[VOUCH_WORD_SIZE];

	list->count = 0;
	for (uint32_t i = 0; i < member_count * (VOUCH_WORD_KINDS - 1); i++) {
		const char *node = members[i / (VOUCH_WORD_KINDS - 1)];
		enum vouch_word_kind kind =
			(enum vouch_word_kind)(i % (VOUCH_WORD_KINDS - 1) + 1);
		enum vouch_error_code code;

		vouch__word_id(name, kind, node, id);
		code = vouch__cib_override_text(cib, id, text);
		if (code == VOUCH_E_NOT_FOUND)
			continue;
		if (list->count >= VOUCH_OVERRIDES_MAX)
			return vouch__error_set(error, VOUCH_E_LIMIT,
						"more than %d operator "
						"overrides and authorizations "
						"are recorded; revoke some of "
						"them",
						VOUCH_OVERRIDES_MAX);
		vouch__override_place(code == VOUCH_OK ? text : NULL, kind,
				      name, node, &list->words[list->count++]);
	}
	return VOUCH_OK;
}

/* --- the run of a claim --------------------------------------------------- */

/*
 * This record names the run of the server that claimed the newest epoch
 * (lib/records/authority/fencing_snapshot.h). It is no part of the grant, which
 * the first release compares byte for byte. It is written with the raise that
 * ends a claim, and so costs no update of its own.
 */

void vouch__run_record(const char *name,
		       const struct vouch_cluster_grant *grant,
		       struct vouch_record_beside *beside)
{
	(void)snprintf(beside->id, VOUCH_RECORD_ID_SIZE, "vouch-%.63s-run",
		       name);
	VOUCH_PRINT(beside->value, "%" PRIu64 ":%" PRIu64, grant->epoch,
		    grant->run);
}

void vouch__cib_run_read(const xmlNode *cib, const char *name,
			 struct vouch_cluster_grant *grants, uint32_t count)
{
	const struct vouch_cluster_grant none = { .epoch = 0 };
	struct vouch_record_beside beside;
	uint64_t epoch, run;
	const char *text;

	/* The record is "EPOCH:RUN". */
	vouch__run_record(name, &none, &beside);
	if (vouch__cib_record_find(cib, beside.id, &text) != 1 || !text ||
	    !vouch__pair_parse(text, &epoch, &run))
		return;
	VOUCH_EACH (grant, grants, count)
		if (grant->epoch == epoch)
			grant->run = run;
}
