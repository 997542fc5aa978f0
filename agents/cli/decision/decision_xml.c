/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A decision as Pacemaker's tools write XML. Nothing is decided or derived here:
 * every word stands in the story. */
#include <libxml/tree.h>

#include "agents/cli/decision/decision.h"
#include "common/json.h"

/* Collects the first failure of a long row of additions. */
struct xml {
	xmlDoc *document;
	int ok;
};

static xmlNode *child_add(struct xml *xml, xmlNode *parent, const char *name)
{
	xmlNode *node = parent ? xmlNewChild(parent, NULL, BAD_CAST name, NULL) :
				 NULL;

	if (!node)
		xml->ok = 0;
	return node;
}

static void text_add(struct xml *xml, xmlNode *node, const char *name,
		     const char *text)
{
	VOUCH_OWNED_TEXT(safe) = NULL;

	if (text[0] == '\0')
		return;
	safe = vouch__text_safe(text);
	if (!node || !safe || !xmlNewProp(node, BAD_CAST name, BAD_CAST safe))
		xml->ok = 0;
}

static void number_add(struct xml *xml, xmlNode *node, const char *name,
		       uint64_t number)
{
	char text[24];

	VOUCH_PRINT(text, "%" PRIu64, number);
	text_add(xml, node, name, text);
}

/* The verdict's own words for them are the attributes' names. */
static void fields_add(struct xml *xml, xmlNode *node, struct json_object *json,
		       const char *const *keys)
{
	for (; *keys; keys++) {
		struct json_object *value = json_object_object_get(json, *keys);

		if (json_object_is_type(value, json_type_int))
			number_add(xml, node, *keys,
				   (uint64_t)json_object_get_int64(value));
		else
			text_add(xml, node, *keys,
				 vouch__json_text(json, *keys));
	}
}

static void finding_add(struct xml *xml, xmlNode *parent,
			struct json_object *finding)
{
	xmlNode *node = child_add(xml, parent, "finding");

	fields_add(xml, node, finding,
		   VOUCH_LIST("rule", "name", "invariant", "outcome", "reason",
			      "node", "text", "unblock"));
	VOUCH_EACH_ELEMENT (fact, vouch__json_array(finding, "facts"))
		fields_add(xml, child_add(xml, node, "fact"), fact,
			   VOUCH_LIST("fact", "node", "value", "source"));
}

static void findings_add(struct xml *xml, xmlNode *parent,
			 const struct vouch_story *story)
{
	struct json_object *findings =
		vouch__json_array(story->verdict, "findings");
	const char *obligation = NULL;
	xmlNode *node = NULL;

	VOUCH_EACH_ELEMENT (finding, findings) {
		const char *next = vouch__story_obligation(finding);

		if (next != obligation) {
			node = child_add(xml, parent, "obligation");
			text_add(xml, node, "text", next);
			obligation = next;
		}
		finding_add(xml, node, finding);
	}
}

static void remedies_add(struct xml *xml, xmlNode *parent,
			 const struct vouch_story *story)
{
	VOUCH_EACH_ELEMENT (set,
			    vouch__json_array(story->verdict, "remedies")) {
		xmlNode *node = child_add(xml, parent, "remedy");

		VOUCH_EACH_ELEMENT (change, set) {
			const char *text = json_object_get_string(change);

			text_add(xml, child_add(xml, node, "change"), "text",
				 text ? text : "");
		}
	}
}

static void evidence_add(struct xml *xml, xmlNode *parent,
			 const struct vouch_story *story)
{
	for (uint32_t i = 0; i < story->member_count; i++) {
		xmlNode *node = child_add(xml, parent, "member");

		text_add(xml, node, "name", story->members[i].name);
		text_add(xml, node, "role", story->members[i].role);
		text_add(xml, node, "position", story->members[i].position);
	}
	for (uint32_t i = 0; i < story->step_count; i++) {
		xmlNode *node = child_add(xml, parent, "observation");

		number_add(xml, node, "order", story->steps[i].order);
		text_add(xml, node, "text", story->steps[i].text);
	}
	for (uint32_t i = 0; i < story->epoch_count; i++) {
		xmlNode *node = child_add(xml, parent, "grant");

		number_add(xml, node, "epoch", story->epochs[i].epoch);
		text_add(xml, node, "holder", story->epochs[i].holder);
		text_add(xml, node, "outcome", story->epochs[i].outcome);
		text_add(xml, node, "source", story->epochs[i].source);
		number_add(xml, node, "k", story->epochs[i].k);
		number_add(xml, node, "members", story->epochs[i].member_count);
	}
}

static void attempt_steps_add(struct xml *xml, xmlNode *parent,
			      const struct vouch_story *story)
{
	xmlNode *attempt = story->fact_count > 0
				   ? child_add(xml, parent, "attempt")
				   : NULL;

	VOUCH_EACH (fact, story->facts, story->fact_count)
		text_add(xml, attempt, fact->key, fact->value);
	for (uint32_t i = 0; i < story->moment_count; i++) {
		xmlNode *node = child_add(xml, parent, "step");

		text_add(xml, node, "time", story->moments[i].time);
		text_add(xml, node, "elapsed", story->moments[i].elapsed);
		text_add(xml, node, "text", story->moments[i].text);
	}
}

/* It stands in an element of its own name: who looks for a decision must not find
 * one (P6-A3). */
static void supposed_add(struct xml *xml, xmlNode *parent,
			 const struct vouch_story *story)
{
	struct json_object *json = story->supposed, *inner;
	xmlNode *node = child_add(xml, parent, "supposed");

	text_add(xml, node, "warning", vouch__json_text(json, "warning"));
	VOUCH_EACH_ELEMENT (change, vouch__json_array(json, "supposed"))
		fields_add(xml, child_add(xml, node, "change"), change,
			   VOUCH_LIST("change", "supposes"));
	if (json_object_object_get_ex(json, "before", &inner))
		fields_add(xml, child_add(xml, node, "before"), inner,
			   VOUCH_LIST("decision", "why"));
	VOUCH_EACH_ELEMENT (difference,
			    vouch__json_array(json, "differences")) {
		xmlNode *child = child_add(xml, node, "difference");

		text_add(xml, child, "in", vouch__json_text(difference, "in"));
		if (json_object_object_get_ex(difference, "finding", &inner))
			fields_add(xml, child, inner,
				   VOUCH_LIST("name", "outcome", "text"));
	}
}

/* What a person reads first. */
static void summary_add(struct xml *xml, xmlNode *parent,
			struct json_object *summary)
{
	static const char *const lists[] = { "sentences", "also" };
	static const char *const names[] = { "sentence", "also" };
	xmlNode *node = summary ? child_add(xml, parent, "summary") : NULL;

	if (!summary)
		return;
	fields_add(xml, node, summary, VOUCH_LIST("situation", "type", "on"));
	for (size_t i = 0; i < 2; i++) {
		struct json_object *list = vouch__json_array(summary, lists[i]);

		VOUCH_EACH_ELEMENT (sentence, list)
			fields_add(xml, child_add(xml, node, names[i]),
				   sentence, VOUCH_LIST("text", "from"));
	}
}

static void decision_add(struct xml *xml, xmlNode *root,
			 const struct vouch_story *story)
{
	xmlNode *decision = child_add(xml, root, story->supposed ?
							 "supposition" :
							 "decision");

	fields_add(xml, decision, story->verdict,
		   VOUCH_LIST("decision", "cluster", "request", "candidate",
			      "reason", "epoch", "rule", "invariant", "why",
			      "remedies_note", "outside_the_promise"));
	summary_add(xml, decision, story->summary);
	if (story->supposed)
		supposed_add(xml, decision, story);
	findings_add(xml, decision, story);
	remedies_add(xml, decision, story);
	evidence_add(xml, decision, story);
	attempt_steps_add(xml, decision, story);
}

/* The status is that of the command, 0 where the decision could be told;
 * permit or veto is the decision's own attribute. */
static void status_add(struct xml *xml, xmlNode *root)
{
	xmlNode *status = child_add(xml, root, "status");

	text_add(xml, status, "code", "0");
	text_add(xml, status, "message", "OK");
}

static char *document_write(struct xml *xml)
{
	xmlChar *bytes = NULL;
	char *text = NULL;
	int length = 0;

	if (xml->ok)
		xmlDocDumpFormatMemoryEnc(xml->document, &bytes, &length,
					  "UTF-8", 1);
	if (bytes)
		text = strndup((const char *)bytes, (size_t)length);
	xmlFree(bytes);
	return text;
}

enum vouch_error_code decision_xml(const struct cli *cli,
				   const struct vouch_story *story, char **text,
				   struct vouch_error *error)
{
	struct xml xml = { xmlNewDoc(BAD_CAST "1.0"), 1 };
	xmlNode *root = xml.document ? xmlNewNode(NULL, BAD_CAST
						  "pacemaker-result") :
				       NULL;

	*text = NULL;
	if (root) {
		(void)xmlDocSetRootElement(xml.document, root);
		text_add(&xml, root, "api-version", "2.25");
		text_add(&xml, root, "request", cli->program);
		decision_add(&xml, root, story);
		status_add(&xml, root);
		*text = document_write(&xml);
	}
	xmlFreeDoc(xml.document);
	return *text ? VOUCH_OK : VOUCH_NO_MEMORY(error);
}
