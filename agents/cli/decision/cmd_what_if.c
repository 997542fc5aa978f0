/* SPDX-License-Identifier: GPL-2.0-or-later */
/* vouch what-if: decides again on evidence with facts changed, and tells both
 * verdicts. It reads, and nothing else; what it says is never a permit
 * (P6-A3). */
#include "agents/cli/decision/decision.h"
#include "common/json.h"
#include "evidence/evidence_json.h"
#include "explain/remedy.h"
#include "summary/report.h"

#define WARNING                                                                \
	"This is a simulation, not a permit. Nothing was changed or recorded."

struct supposing {
	struct vouch_evidence evidence;
	struct vouch_evidence changed;
	struct vouch_what_if what_if;
	char *document; /* as it was */
	char *supposed; /* as it would be */
	struct json_object *before; /* verdicts */
	char *after;
};

/* The evidence that is in a text: a document of evidence, or the record of a
 * decision, as 'vouch replay' takes it. */
static char *document_of(char *text, size_t length)
{
	VOUCH_OWNED_JSON(record) = NULL;
	struct json_object *evidence;

	if (text && vouch__json_parse(text, length, &record, NULL) == VOUCH_OK &&
	    json_object_object_get_ex(record, "evidence", &evidence) &&
	    json_object_is_type(evidence, json_type_string)) {
		free(text);
		text = strdup(json_object_get_string(evidence));
	}
	return text;
}

static enum cli_status from_record(struct cli *cli, const char *id,
				       char **document)
{
	VOUCH_OWNED_JSON(record) = NULL;

	CLI_TRY(record_of_decision(cli, id, &record));
	*document = strdup(vouch__json_text(record, "evidence"));
	return *document ? CLI_DONE : CLI_FAILED;
}

static enum cli_status collected(struct cli *cli, char **document)
{
	struct vouch_attempt_result result = { 0 };
	enum cli_status decision;

	CLI_TRY(cli_configure(cli));
	cli->call.dry_run = 1;
	decision = decision_request(cli, &result);
	if (result.evidence)
		*document = strdup(result.evidence);
	vouch__attempt_release(&result);
	if (*document)
		return CLI_DONE;
	return decision == CLI_DONE ? CLI_FAILED : decision;
}

static enum cli_status document_get(struct cli *cli, const char *source,
					char **document)
{
	size_t length;
	char *text;

	if (!source)
		return collected(cli, document);
	if (strcmp(source, "-") != 0 && !strchr(source, '/') &&
	    !strchr(source, '.'))
		return from_record(cli, source, document);
	text = cli_read(cli, source, &length);
	*document = document_of(text, text ? length : 0);
	return *document ? CLI_DONE : CLI_FAILED;
}

/* CLI_DONE: it can be supposed of; its verdict is in it->before. */
static enum cli_status before_decide(struct cli *cli, struct supposing *it)
{
	struct vouch_error error = { 0 };
	size_t length = strlen(it->document);
	VOUCH_OWNED_TEXT(verdict) = NULL;
	struct json_object *first;

	if (vouch__evidence_decode(it->document, length, &it->evidence,
				   &error) != VOUCH_OK ||
	    vouch_decide(it->document, length, &verdict, &error) ==
		    VOUCH_UNDECIDED ||
	    vouch__json_parse(verdict, strlen(verdict), &it->before, &error) !=
		    VOUCH_OK)
		return cli_fail(cli, &error);
	first = vouch__json_at(vouch__json_array(it->before, "findings"), 0);
	if (strcmp(vouch__json_text(first, "outcome"), "holds") == 0)
		return CLI_DONE;
	(void)fprintf(stderr, "vouch: cannot simulate changes: the evidence "
			      "is malformed (rule 100, P6-F1)\n");
	return CLI_FAILED;
}

static enum cli_status after_decide(struct cli *cli, struct supposing *it)
{
	struct vouch_error error = { 0 };
	enum cli_status decision;
	size_t length;

	vouch__what_if_apply(&it->what_if, &it->evidence, &it->changed);
	if (vouch__evidence_encode(&it->changed, &it->supposed, &length, &error) !=
	    VOUCH_OK)
		return cli_fail(cli, &error);
	decision = cli_status_of(vouch_decide(it->supposed, length, &it->after, &error));
	return it->after ? decision : cli_fail(cli, &error);
}

static enum cli_status changes_read(struct supposing *it, int count,
					char **changes)
{
	struct vouch_error error = { 0 };

	for (int i = 0; i < count; i++) {
		if (vouch__what_if_add(&it->what_if, &it->evidence, changes[i],
				       &error) == VOUCH_OK)
			continue;
		(void)fprintf(stderr, "vouch: %s. The possible changes are "
				      "listed below.\n",
			      error.text);
		vouch__what_if_list(&it->evidence, stderr);
		return CLI_USAGE;
	}
	if (count > 0)
		return CLI_DONE;
	(void)fprintf(stderr, "vouch: what-if needs at least one change. The "
			      "possible changes are listed below.\n");
	vouch__what_if_list(&it->evidence, stderr);
	return CLI_USAGE;
}

/* --- what differs -------------------------------------------------------------- */

/* Those of `mine` that `other` does not have, each said to be `of` it. */
static void differences_add(struct json_object *differences,
			    struct json_object *mine, struct json_object *other,
			    const char *of)
{
	VOUCH_EACH_ELEMENT (finding, vouch__json_array(mine, "findings")) {
		struct json_object *item;

		if (decision_has_finding(other, finding,
					 VOUCH_LIST("name", "outcome", "text")))
			continue;
		item = json_object_new_object();
		field_text(item, "in", of);
		field_json(item, "finding", json_object_get(finding));
		(void)json_object_array_add(differences, item);
	}
}

/* --- telling ------------------------------------------------------------------- */

static struct json_object *supposition(const struct supposing *it, int count,
				       char **changes,
				       struct json_object *after)
{
	struct json_object *json = json_object_new_object();
	struct json_object *supposed = json_object_new_array();
	struct json_object *differences = json_object_new_array();
	char text[VOUCH_WHAT_IF_TEXT];

	differences_add(differences, it->before, after, "before");
	differences_add(differences, after, it->before, "after");
	for (int i = 0; i < count; i++) {
		struct json_object *item = json_object_new_object();

		vouch__what_if_phrase(&it->evidence, changes[i], text);
		field_text(item, "change", changes[i]);
		field_text(item, "supposes", text);
		(void)json_object_array_add(supposed, item);
	}
	field_flag(json, "hypothetical", 1);
	field_text(json, "warning", WARNING);
	field_json(json, "supposed", supposed);
	field_json(json, "differences", differences);
	field_json(json, "before", json_object_get(it->before));
	field_json(json, "after", json_object_get(after));
	return json;
}

static void verdict_line(const char *when, struct json_object *verdict)
{
	int permit =
		strcmp(vouch__json_text(verdict, "decision"), "permit") == 0;

	(void)printf("%s  %s for ", when, permit ? "permit" : "veto");
	vouch__text_write(stdout, vouch__json_text(verdict, "candidate"));
	(void)fputs(": ", stdout);
	vouch__text_write(stdout, permit ? "every rule holds"
					 : vouch__json_text(verdict, "why"));
	(void)putchar('\n');
}

static void difference_line(struct json_object *difference)
{
	struct json_object *finding;
	int after = strcmp(vouch__json_text(difference, "in"), "after") == 0;

	if (!json_object_object_get_ex(difference, "finding", &finding))
		return;
	(void)printf("  %c %-8s  %s: ", after ? '+' : '-',
		     vouch__story_mark(finding),
		     vouch__json_text(finding, "name"));
	vouch__text_show(stdout, "", vouch__json_text(finding, "text"), "\n");
}

static void text_show(struct json_object *json)
{
	struct json_object *differences =
		vouch__json_array(json, "differences");

	(void)puts(WARNING "\n");
	(void)puts("Assumed changes, after which the evidence is collected "
		   "again:");
	VOUCH_EACH_ELEMENT (one, vouch__json_array(json, "supposed"))
		vouch__report_line(stdout, one, "  {change}: {supposes}\n");
	(void)putchar('\n');
	verdict_line("actual:   ", json_object_object_get(json, "before"));
	verdict_line("simulated:", json_object_object_get(json, "after"));
	(void)puts(vouch__json_length(differences) > 0 ?
			   "\nDifferences (-: actual, +: simulated):" :
			   "\nNo difference: no rule depends on these "
			   "changes.");
	VOUCH_EACH_ELEMENT (difference, differences)
		difference_line(difference);
}

static enum cli_status show(struct cli *cli, const struct supposing *it,
				int count, char **changes)
{
	VOUCH_OWNED_JSON(after) = NULL;
	VOUCH_OWNED_JSON(json) = NULL;
	struct vouch_error error = { 0 };

	if (vouch__json_parse(it->after, strlen(it->after), &after, &error) !=
	    VOUCH_OK)
		return cli_fail(cli, &error);
	json = supposition(it, count, changes, after);
	if (cli->format == CLI_TEXT)
		text_show(json);
	else if (cli->format == CLI_JSON)
		(void)printf("%s\n", vouch__json_line_unescaped(json));
	else if (!decision_show(cli, it->after, it->supposed, json))
		return CLI_FAILED;
	return CLI_DONE;
}

static enum cli_status suppose(struct cli *cli, struct supposing *it, int argc,
			       char **argv)
{
	const char *source = argc > 0 && !strchr(argv[0], '=') ? argv[0] : NULL;
	enum cli_status would_be;

	/* What was collected already takes in no more words. */
	if (source &&
	    (cli->call.assert_down_count != 0 || cli->call.reason[0] != '\0'))
		return cli_misuse(
			"vouch: what-if: --assert-down and --reason "
			"apply only to live evidence. With ID or FILE, "
			"use the change NODE=asserted-down.\n");
	if (source) {
		argc--;
		argv++;
	}
	CLI_TRY(document_get(cli, source, &it->document));
	CLI_TRY(before_decide(cli, it));
	CLI_TRY(changes_read(it, argc, argv));
	would_be = after_decide(cli, it);
	if (it->after)
		CLI_TRY(show(cli, it, argc, argv));
	return would_be;
}

enum cli_status cmd_what_if(struct cli *cli, int argc, char **argv)
{
	VOUCH_LOCAL(struct supposing, it);
	const enum cli_status status = suppose(cli, it, argc, argv);

	free(it->document);
	free(it->supposed);
	json_object_put(it->before);
	vouch_text_free(it->after);
	return status;
}
