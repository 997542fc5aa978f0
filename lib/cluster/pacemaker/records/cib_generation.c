/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * Is the configuration the one that vouch's records were made in (P6-A1)?
 *
 * A configuration that is pushed from a file takes the place of all records
 * since that file was saved, but not of admin_epoch, which stands outside of
 * it. So the set vouch-generation has the admin_epoch that vouch raised it to
 * last:
 *
 *   7               nothing is missing, for any database
 *   9:7:pgsql,web   as of admin_epoch 9; up to 7 records may have been lost,
 * and of the databases named here it is known that none were
 *
 * Any other number there than the configuration's own: up to now some may be
 * lost. It proves nothing by itself, since people and schema upgrades raise
 * admin_epoch, too.
 */
#include "cluster/pacemaker/cib/cib_xml.h"
#include "cluster/pacemaker/records/cib_records.h"

/* A number up to `end`, which is not among its digits. */
static int number_take(const char *text, char end, uint64_t *value)
{
	char digits[24];
	size_t length = strcspn(text, ":");

	if (length >= sizeof(digits) || text[length] != end)
		return 0;
	memcpy(digits, text, length);
	digits[length] = '\0';
	return vouch__text_number(digits, INT64_MAX, value);
}

int vouch__pair_parse(const char *text, uint64_t *first, uint64_t *second)
{
	return number_take(text, ':', first) &&
	       number_take(strchr(text, ':') + 1, '\0', second);
}

/* 1 when the text is of this very configuration. */
static int text_read(const char *text, struct vouch_generation *generation,
		     uint64_t *written)
{
	const char *at = text;

	if (number_take(text, '\0', written)) {
		generation->since = 0;
		return *written == generation->now;
	}
	if (!number_take(text, ':', written) || *written != generation->now)
		return 0;
	at += strcspn(at, ":") + 1;
	if (!number_take(at, ':', &generation->since) || generation->since == 0)
		return 0;
	at += strcspn(at, ":") + 1;
	if (strlen(at) >= sizeof(generation->settled))
		return 0;
	memcpy(generation->settled, at, strlen(at) + 1);
	return 1;
}

void vouch__cib_generation_read(const xmlNode *cib, const char *name,
				struct vouch_generation *generation)
{
	uint64_t written = 0;
	const char *text = NULL;
	int sets = vouch__cib_record_find(cib, "vouch-generation", &text);

	memset(generation, 0, sizeof(*generation));
	if (!vouch__text_number(vouch__xml_text(cib, "admin_epoch"), INT64_MAX,
				&generation->now))
		return;
	generation->absent = sets == 0;
	if (sets != 1 || !text || !text_read(text, generation, &written)) {
		generation->settled[0] = '\0';
		generation->since =
			written > generation->now ? written : generation->now;
	}
	generation->doubted = vouch__list_has(generation->settled, ",", name)
				      ? 0
				      : generation->since;
	if (!vouch__generation_write(generation, name, generation->now,
				     generation->repair))
		generation->repair[0] = '\0';
}

int vouch__generation_write(const struct vouch_generation *from,
			    const char *settles, uint64_t now,
			    char text[VOUCH_GENERATION_SIZE])
{
	int more = settles && !vouch__list_has(from->settled, ",", settles);
	int length =
		from->since == 0
			? snprintf(text, VOUCH_GENERATION_SIZE, "%" PRIu64, now)
			: snprintf(text, VOUCH_GENERATION_SIZE,
				   "%" PRIu64 ":%" PRIu64 ":%s%s%s", now,
				   from->since, from->settled,
				   more && from->settled[0] ? "," : "",
				   more ? settles : "");

	return length > 0 && length < VOUCH_GENERATION_SIZE;
}

/* --- the raises since the first live change ------------------------------- */

/*
 * The set vouch-amended has the text RAISED:OFFSET. RAISED repeats the number
 * in vouch-generation. If RAISED falls behind, release 0.4.0 reads every
 * amended grant as disowned.
 */

void vouch__cib_raise_history_read(const xmlNode *cib,
				   struct vouch_raise_history *history)
{
	const char *text = NULL;
	uint64_t raised = 0;

	memset(history, 0, sizeof(*history));
	if (vouch__cib_record_find(cib, VOUCH_AMENDED_ID, &text) == 0)
		return;
	history->exists = 1;
	if (text)
		(void)vouch__pair_parse(text, &raised, &history->offset);
}

int vouch__raise_history_add(xmlNode *update, uint64_t raised,
			     const struct vouch_raise_history *history)
{
	char text[48];

	VOUCH_PRINT(text, "%" PRIu64 ":%" PRIu64, raised, history->offset);
	return vouch__update_add(update, VOUCH_AMENDED_ID, text);
}

/* --- the digest ----------------------------------------------------------- */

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

/* "grant-7", "seal" or "run": what a promotion or a demotion writes. */
static int is_kind_of_promotion(const char *kind)
{
	const char *epoch = vouch__text_behind(kind, "grant-");

	return strcmp(kind, "seal") == 0 || strcmp(kind, "run") == 0 ||
	       (epoch && *epoch && vouch__consists_of(epoch, "0123456789"));
}

/* The id is "vouch-OTHER-KIND". Where the name of another database begins with
 * this one's, its ids could pass for records of this one, which all count. */
static int is_id_of_neighbour(const char *id, const char *name)
{
	const char *rest = vouch__text_behind(id, "vouch-");
	const char *own =
		vouch__text_behind(vouch__text_behind(rest, name), "-");

	if (own &&
	    (is_kind_of_promotion(own) ||
	     vouch__starts_with_any(own, VOUCH_LIST("grant-", "word-", "loss-",
						    "upgrade-on-"))))
		return 0;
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

	return vouch__xml_has(pair, "name", id) && !vouch__xml_next(pair, NULL);
}

static int is_left_out(const xmlNode *element, const char *name)
{
	const char *id = vouch__xml_is(element, "cluster_property_set")
				 ? vouch__xml_text(element, "id")
				 : NULL;

	return id &&
	       (strcmp(id, "vouch-generation") == 0 ||
		strcmp(id, VOUCH_AMENDED_ID) == 0 ||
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
	VOUCH_EACH_CHILD (child, element, NULL) {
		if (!name || !is_left_out(child, name))
			digest =
				element_add(text_add(digest, "<"), child, name);
	}
	return text_add(digest, ">");
}

uint64_t vouch__cib_digest(const xmlNode *cib, const char *name)
{
	struct vouch_generation generation;
	const xmlNode *configuration = vouch__xml_first(cib, "configuration");
	uint64_t digest = UINT64_C(0xcbf29ce484222325);

	/* All databases share the generation record. Only this database's part
	 * of that record enters the digest. */
	vouch__cib_generation_read(cib, name, &generation);
	digest = bytes_add(digest, &generation.doubted,
			   sizeof(generation.doubted));
	digest = text_add(digest, generation.absent ? "absent" : "");
	if (configuration)
		digest = element_add(digest, configuration, name);
	return digest ? digest : 1;
}

uint64_t vouch__cib_whole_digest(const xmlNode *cib)
{
	const xmlNode *configuration = vouch__xml_first(cib, "configuration");

	return configuration ? element_add(1, configuration, NULL) : 0;
}
