/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "cluster/pacemaker/cib_digest.h"

#include <string.h>

#include "cluster/pacemaker/cib_records.h"
#include "cluster/pacemaker/cib_xml.h"

/* FNV-1a. Whoever could choose a collision may write the configuration. */
static uint64_t bytes_add(uint64_t digest, const void *bytes, size_t size)
{
	for (size_t i = 0; i < size; i++)
		digest = (digest ^ ((const unsigned char *)bytes)[i]) *
			 UINT64_C(0x100000001b3);
	return digest;
}

static uint64_t text_add(uint64_t digest, const char *text)
{
	return bytes_add(digest, text, strlen(text) + 1);
}

static const char *behind(const char *text, const char *beginning)
{
	const size_t length = strlen(beginning);

	return text && strncmp(text, beginning, length) == 0 ? text + length
							     : NULL;
}

/* "grant-7", "seal" or "run": what a promotion or a demotion writes. */
static int is_kind_of_promotion(const char *kind)
{
	const char *epoch = behind(kind, "grant-");

	return strcmp(kind, "seal") == 0 || strcmp(kind, "run") == 0 ||
	       (epoch && *epoch && epoch[strspn(epoch, "0123456789")] == '\0');
}

/* The id is "vouch-OTHER-KIND". Where the name of another database begins with
 * this one's, its ids could pass for records of this one, which all count. */
static int is_id_of_neighbour(const char *id, const char *name)
{
	static const char *const own_kinds[] = { "grant-", "word-", "loss-",
						 "upgrade-on-" };
	const char *rest = behind(id, "vouch-");
	const char *own = behind(behind(rest, name), "-");

	if (own && is_kind_of_promotion(own))
		return 0;
	for (size_t i = 0; i < sizeof(own_kinds) / sizeof(own_kinds[0]); i++) {
		if (behind(own, own_kinds[i]))
			return 0;
	}
	while (rest && (rest = strchr(rest, '-')) != NULL) {
		if (is_kind_of_promotion(++rest))
			return 1;
	}
	return 0;
}

/* Anything else in such a set could be a property of the cluster. */
static int has_its_record_alone(const xmlNode *set, const char *id)
{
	const xmlNode *pair = vouch__xml_first(set, NULL);
	const char *name = pair ? vouch__xml_text(pair, "name") : NULL;

	return name && strcmp(name, id) == 0 && !vouch__xml_next(pair, NULL);
}

static int is_left_out(const xmlNode *element, const char *name)
{
	const char *id = vouch__xml_is(element, "cluster_property_set")
				 ? vouch__xml_text(element, "id")
				 : NULL;

	return id &&
	       (strcmp(id, "vouch-generation") == 0 ||
		is_id_of_neighbour(id, name)) &&
	       has_its_record_alone(element, id);
}

static uint64_t element_add(uint64_t digest, const xmlNode *element,
			    const char *name)
{
	digest = text_add(digest, (const char *)element->name);
	for (const xmlAttr *at = element->properties; at; at = at->next) {
		digest = text_add(digest, (const char *)at->name);
		for (const xmlNode *part = at->children; part;
		     part = part->next)
			digest = text_add(digest,
					  part->content
						  ? (const char *)part->content
						  : (const char *)part->name);
	}
	for (const xmlNode *child = vouch__xml_first(element, NULL); child;
	     child = vouch__xml_next(child, NULL)) {
		if (!is_left_out(child, name))
			digest =
				element_add(text_add(digest, "<"), child, name);
	}
	return text_add(digest, ">");
}

uint64_t vouch__cib_digest(const xmlNode *cib, const char *name)
{
	static struct vouch_generation generation;
	const xmlNode *configuration = vouch__xml_first(cib, "configuration");
	uint64_t digest = UINT64_C(0xcbf29ce484222325);

	/* Of the record that all databases share: is one of this one's in
	 * doubt? */
	vouch__cib_generation_read(cib, name, &generation);
	digest = bytes_add(digest, &generation.doubted,
			   sizeof(generation.doubted));
	digest = text_add(digest, generation.absent ? "absent" : "");
	if (configuration)
		digest = element_add(digest, configuration, name);
	return digest ? digest : 1;
}
