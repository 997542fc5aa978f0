/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file walks the XML of the CIB, and rebuilds a document from the elements
 * that an XPath query returned.
 */
#include "cluster/pacemaker/cib/cib_xml.h"

int vouch__xml_is(const xmlNode *element, const char *name)
{
	return element && element->type == XML_ELEMENT_NODE &&
	       (!name || vouch__text_equals((const char *)element->name, name));
}

const char *vouch__xml_text(const xmlNode *element, const char *name)
{
	if (!vouch__xml_is(element, NULL))
		return NULL;
	for (const xmlAttr *attribute = element->properties; attribute;
	     attribute = attribute->next) {
		const xmlNode *value = attribute->children;

		if (!vouch__text_equals((const char *)attribute->name, name))
			continue;
		if (!value)
			return "";
		/* An entity reference would come as a second node. */
		if (value->next || value->type != XML_TEXT_NODE)
			return NULL;
		return (const char *)value->content;
	}
	return NULL;
}

int vouch__xml_has(const xmlNode *element, const char *name, const char *value)
{
	return vouch__text_equals(vouch__xml_text(element, name), value);
}

static const xmlNode *element_from(const xmlNode *node, const char *name)
{
	while (node && !vouch__xml_is(node, name))
		node = node->next;
	return node;
}

const xmlNode *vouch__xml_first(const xmlNode *parent, const char *name)
{
	return parent ? element_from(parent->children, name) : NULL;
}

const xmlNode *vouch__xml_next(const xmlNode *sibling, const char *name)
{
	return sibling ? element_from(sibling->next, name) : NULL;
}

const xmlNode *vouch__xml_descend(const xmlNode *root, const char *first, ...)
{
	const char *name = first;
	va_list names;

	va_start(names, first);
	while (root && name) {
		root = vouch__xml_first(root, name);
		name = va_arg(names, const char *);
	}
	va_end(names);
	return root;
}

const xmlNode *vouch__xml_walk(const xmlNode *root, const xmlNode *from)
{
	const xmlNode *next = from ? vouch__xml_first(from, NULL) : root;

	for (; from && !next && from != root; from = from->parent)
		next = vouch__xml_next(from, NULL);
	return next;
}

const xmlNode *vouch__xml_by_id(const xmlNode *root, const char *name,
				const char *id)
{
	const xmlNode *element = id ? root : NULL;

	while (element && !(vouch__xml_is(element, name) &&
			    vouch__xml_has(element, "id", id)))
		element = vouch__xml_walk(root, element);
	return element;
}

/* --- vouch's records alone ------------------------------------------------ */

static int attributes_copy(const xmlNode *from, xmlNode *to)
{
	for (const xmlAttr *attribute = from->properties; attribute;
	     attribute = attribute->next) {
		const char *name = (const char *)attribute->name;
		const char *value = vouch__xml_text(from, name);

		if (!value ||
		    !xmlNewProp(to, attribute->name, (const xmlChar *)value))
			return 0;
	}
	return 1;
}

static xmlNode *element_add(xmlNode *parent, const xmlNode *from)
{
	xmlNode *copy =
		parent ? xmlNewChild(parent, NULL, from->name, NULL) : NULL;

	return copy && attributes_copy(from, copy) ? copy : NULL;
}

/* In the document's order: what is in a set follows it. */
static int all_add(const xmlNode *found, xmlNode *cib)
{
	xmlNode *config =
		xmlNewChild(cib, NULL, (const xmlChar *)"configuration", NULL);
	xmlNode *set = NULL;
	int roots = 0;

	config = config ? xmlNewChild(config, NULL,
				      (const xmlChar *)"crm_config", NULL)
			: NULL;
	for (const xmlNode *part = found; config && part;
	     part = vouch__xml_next(part, NULL)) {
		if (vouch__xml_is(part, "cib")) {
			roots += attributes_copy(part, cib);
		} else if (vouch__xml_is(part, "cluster_property_set")) {
			set = element_add(config, part);
			if (!set)
				return 0;
		} else if (!element_add(set, part)) {
			return 0;
		}
	}
	return roots == 1;
}

xmlNode *vouch__cib_records_build(const xmlNode *found)
{
	xmlDoc *document = found ? xmlNewDoc((const xmlChar *)"1.0") : NULL;
	xmlNode *cib = document ? xmlNewDocNode(document, NULL,
						(const xmlChar *)"cib", NULL)
				: NULL;

	if (cib)
		(void)xmlDocSetRootElement(document, cib);
	/* One element alone comes without the one around several. */
	if (cib &&
	    all_add(vouch__xml_is(found, "cib") ? found
						: vouch__xml_first(found, NULL),
		    cib))
		return cib;
	xmlFreeDoc(document);
	return NULL;
}

xmlNode *vouch__cib_attributes_build(const char *node, xmlNode *found)
{
	xmlDoc *document = xmlParseDoc(
		BAD_CAST "<cib><status><node_state/></status></cib>");
	xmlNode *cib = xmlDocGetRootElement(document);
	xmlNode *state = cib ? cib->children->children : NULL;

	if (state && xmlNewProp(state, BAD_CAST "uname", BAD_CAST node) &&
	    xmlAddChild(state, xmlDocCopyNode(found, document, 1)))
		return cib;
	xmlFreeDoc(document);
	return NULL;
}

/* --- values --------------------------------------------------------------- */

/*
 * This part parses the values in the CIB: numbers, booleans, scores and node
 * names.
 */

enum { INFINITE = 1000000 };

int vouch__text_integer(const char *text, int *value)
{
	uint64_t number;
	int negative;

	if (!text)
		return 0;
	negative = *text == '-';
	if (!vouch__text_number(text + negative, 1000000000, &number))
		return 0;
	*value = negative ? -(int)number : (int)number;
	return 1;
}

enum vouch_answer vouch__text_since(const char *text)
{
	uint64_t number;

	if (vouch__text_number(text, INT64_MAX, &number))
		return number > 0 ? VOUCH_YES : VOUCH_NO;
	return vouch__text_answer(text);
}

int vouch__text_name(const char *text, char name[VOUCH_NAME_SIZE])
{
	size_t length = text ? strspn(text, VOUCH_ALPHANUMERIC "._-") : 0;

	name[0] = '\0';
	if (length == 0 || length >= VOUCH_NAME_SIZE || text[length] != '\0')
		return 0;
	memcpy(name, text, length + 1);
	return 1;
}

const char *vouch__text_behind(const char *text, const char *beginning)
{
	const size_t length = strlen(beginning);

	return text && strncmp(text, beginning, length) == 0 ? text + length
							     : NULL;
}

int vouch__text_equals(const char *a, const char *b)
{
	return a && b && strcmp(a, b) == 0;
}

/* --- one spelling for each setting ---------------------------------------- */

void vouch__word_copy(char to[VOUCH_NAME_SIZE], const char *text)
{
	to[0] = '\0';
	if (text && !vouch__text_name(text, to))
		memcpy(to, "unclear", sizeof("unclear"));
}

void vouch__value_lowercase(char to[VOUCH_NAME_SIZE], const char *text)
{
	vouch__word_copy(to, text);
	for (; *to; to++) {
		if (*to >= 'A' && *to <= 'Z')
			*to = (char)(*to - 'A' + 'a');
	}
}

void vouch__value_boolean(char to[VOUCH_NAME_SIZE], const char *text)
{
	enum vouch_answer answer = vouch__text_answer(text);

	vouch__word_copy(to, answer == VOUCH_YES  ? "true"
			     : answer == VOUCH_NO ? "false"
						  : text);
}

int vouch__cib_has_old_roles(const xmlNode *cib)
{
	const char *schema = vouch__xml_text(cib, "validate-with");

	return schema && vouch__starts_with(schema, "pacemaker-") &&
	       strverscmp(schema, "pacemaker-3.7") < 0;
}

int vouch__value_is_promoted(const char *text)
{
	return text && (strcasecmp(text, "Promoted") == 0 ||
			strcasecmp(text, "Master") == 0);
}

int vouch__value_score(const char *text, int *score)
{
	int negative = text && *text == '-';
	int number;

	if (!text)
		return 0;
	text += negative || *text == '+';
	if (strcasecmp(text, "INFINITY") == 0)
		number = INFINITE;
	else if (*text == '-' || !vouch__text_integer(text, &number))
		return 0;
	if (number > INFINITE)
		number = INFINITE;
	*score = negative ? -number : number;
	return 1;
}

void vouch__value_number(char to[VOUCH_NAME_SIZE], const char *text)
{
	int number;

	if (!vouch__value_score(text, &number))
		vouch__word_copy(to, text);
	else if (number == INFINITE || number == -INFINITE)
		vouch__word_copy(to, number > 0 ? "INFINITY" : "-INFINITY");
	else
		(void)snprintf(to, VOUCH_NAME_SIZE, "%d", number);
}

/* --- node names ----------------------------------------------------------- */

/* These names are process-wide, because only a worker uses them: a process with
 * one thread, for one database. */
static struct {
	uint32_t count;
	char names[VOUCH_NODES_MAX][VOUCH_NAME_SIZE];
} known;

void vouch__cib_members_are(const char members[][VOUCH_NAME_SIZE],
			    uint32_t count)
{
	known.count = count < VOUCH_NODES_MAX ? count : VOUCH_NODES_MAX;
	memcpy(known.names, members, known.count * sizeof(known.names[0]));
}

const char *vouch__cib_name(const char *name)
{
	/* No two members differ in capitals alone. */
	for (uint32_t i = 0; name && i < known.count; i++) {
		if (strcasecmp(known.names[i], name) == 0)
			return known.names[i];
	}
	return name;
}

static void all_settle(const xmlNode *parent, const char *element)
{
	xmlNode *node = parent ? parent->children : NULL;

	for (; node; node = node->next) {
		const char *own = vouch__xml_is(node, element)
					  ? vouch__xml_text(node, "uname")
					  : NULL;
		const char *name = vouch__cib_name(own);

		if (own && strcmp(name, own) != 0)
			(void)xmlSetProp(node, (const xmlChar *)"uname",
					 (const xmlChar *)name);
	}
}

void vouch__cib_names_settle(xmlNode *cib)
{
	all_settle(VOUCH_CIB_SECTION(cib, "nodes"), "node");
	all_settle(vouch__xml_first(cib, "status"), "node_state");
}
