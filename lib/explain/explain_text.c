/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* A verdict as text for people. Nothing is decided or derived here: every word
 * stands in the document. */
#include "common/json.h"
#include "explain/phrase.h"
#include "kernel/rules.h"

static const char *mark_of(const char *outcome)
{
	if (strcmp(outcome, "holds") == 0)
		return "holds";
	return strcmp(outcome, "not-open") == 0 ? "-" : "OPEN";
}

static void facts_write(FILE *out, struct json_object *finding)
{
	VOUCH_EACH_ELEMENT (fact, vouch__json_array(finding, "facts")) {
		(void)fputs("              ", out);
		if (vouch__json_text(fact, "node")[0] != '\0')
			vouch__text_show(out, "",
					 vouch__json_text(fact, "node"), " ");
		vouch__text_write(out, vouch__phrase_label(
					       vouch__json_text(fact, "fact")));
		vouch__text_show(out, ": ", vouch__json_text(fact, "value"),
				 "  [");
		vouch__text_write(out, vouch__phrase_label(vouch__json_text(
					       fact, "source")));
		(void)fputs("]\n", out);
	}
}

static void finding_write(FILE *out, struct json_object *finding)
{
	struct json_object *rule = json_object_object_get(finding, "rule");

	(void)fprintf(out, "  %3d %-6s ", json_object_get_int(rule),
		      mark_of(vouch__json_text(finding, "outcome")));
	vouch__text_write(out, vouch__json_text(finding, "invariant"));
	vouch__text_show(out, " ", vouch__json_text(finding, "name"), ": ");
	vouch__text_show(out, "", vouch__json_text(finding, "text"), "\n");
	facts_write(out, finding);
}

static void remedy_write(FILE *out, struct json_object *remedy, size_t nth)
{
	(void)fputs(nth == 0 ? "  - " : "  - or: ", out);
	for (size_t i = 0; i < json_object_array_length(remedy); i++)
		vouch__text_show(out, i ? "; and " : "",
				 vouch__json_text_at(remedy, i), "");
	(void)fputs("\n", out);
}

/* What each open finding asks for: all that there is to say where no small set
 * of changes helps. */
static void unblock_write(FILE *out, struct json_object *findings)
{
	VOUCH_EACH_ELEMENT (finding, findings) {
		if (strcmp(vouch__json_text(finding, "outcome"), "unproven") !=
			    0 ||
		    vouch__json_text(finding, "unblock")[0] == '\0')
			continue;
		vouch__text_show(out, "  - ",
				 vouch__json_text(finding, "unblock"), "\n");
	}
}

static void remedies_write(FILE *out, struct json_object *json,
			   struct json_object *findings)
{
	struct json_object *remedies = vouch__json_array(json, "remedies");
	size_t count = vouch__json_length(remedies);

	(void)fputs("\nWhat a permit requires:\n", out);
	for (size_t i = 0; i < count; i++) {
		struct json_object *remedy = vouch__json_at(remedies, i);

		if (json_object_is_type(remedy, json_type_array))
			remedy_write(out, remedy, i);
	}
	if (count > 0)
		return;
	if (vouch__json_text(json, "remedies_note")[0] != '\0') {
		vouch__text_show(out, "  ",
				 vouch__json_text(json, "remedies_note"),
				 ". Each unproven rule requires:\n");
	}
	unblock_write(out, findings);
}

static void verdict_write(FILE *out, struct json_object *json)
{
	struct json_object *findings = vouch__json_array(json, "findings");
	struct json_object *epoch = NULL;
	int permit = strcmp(vouch__json_text(json, "decision"), "permit") == 0;

	vouch__text_show(out, permit ? "permit: " : "veto: ",
			 vouch__json_text(json, "why"), "\n\nRequest ");
	vouch__text_write(out, vouch__json_text(json, "request"));
	if (vouch__json_text(json, "claim")[0] != '\0') {
		vouch__text_show(out, " is of kind ",
				 vouch__json_text(json, "claim"), ", for ");
	} else {
		(void)fputs(" asked to promote ", out);
	}
	vouch__text_write(out, vouch__json_text(json, "candidate"));
	(void)fputs(" in cluster ", out);
	vouch__text_write(out, vouch__json_text(json, "cluster"));
	if (vouch__json_text(json, "reason")[0] != '\0')
		vouch__text_show(out, " (", vouch__json_text(json, "reason"),
				 ")");
	(void)fputs(".\n", out);
	if (json_object_object_get_ex(json, "epoch", &epoch))
		(void)fprintf(out, "The permit is for epoch %lld.\n",
			      (long long)json_object_get_int64(epoch));
	(void)fputs("\nThe proof, rule by rule (\"OPEN\": not proven; \"-\": "
		    "not applicable or not needed):\n",
		    out);
	VOUCH_EACH_ELEMENT (finding, findings)
		finding_write(out, finding);
	if (!permit)
		remedies_write(out, json, findings);
	vouch__text_show(out, "\nNot covered by the guarantee: ",
			 vouch__json_text(json, "outside_the_promise"), ".\n");
}

enum vouch_error_code vouch_explain(const char *verdict, size_t length,
				    char **text, struct vouch_error *error)
{
	VOUCH_OWNED_JSON(json) = NULL;
	size_t size;
	FILE *out;

	*text = NULL;
	VOUCH_TRY(vouch__document_parse(verdict, length, "verdict", &json,
					error));
	if (vouch__json_text(json, "decision")[0] == '\0' ||
	    !vouch__json_array(json, "findings"))
		return vouch__error_set(error, VOUCH_E_MALFORMED,
					"the input is not a verdict document");
	out = open_memstream(text, &size);
	if (!out)
		return VOUCH_NO_MEMORY(error);
	verdict_write(out, json);
	/* glibc closes it well without memory for the text, too. */
	*text = vouch__stream_finish(out, text);
	return *text ? VOUCH_OK : VOUCH_NO_MEMORY(error);
}

char *vouch_rules_text(void)
{
	VOUCH_TEXT_STREAM(out, text);

	VOUCH_EACH (rule, vouch__rules, vouch__rule_count) {
		(void)fprintf(out, "%3d  %-6s  %-8s  %-22s  %s\n", rule->id,
			      rule->invariant,
			      rule->kind == VOUCH_RULE_ROUTE ? "route" :
							       "required",
			      rule->name, rule->requires);
	}
	return vouch__stream_finish(out, &text);
}
