/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file makes the report of `vouch doctor`: the first lines of the status,
 * the checks that need attention, and the warnings.
 */
#include "diagnosis/reports.h"

#include "common/json.h"
#include "summary/report.h"

enum vouch_error_code vouch__doctor(struct vouch_call *call,
				    struct look *snapshot,
				    struct doctor_findings *findings,
				    struct vouch_error *error)
{
	const enum vouch_error_code code =
		snapshot_take(call,
			      SNAPSHOT_CONTRACT | SNAPSHOT_SITUATION |
				      SNAPSHOT_FITNESS | SNAPSHOT_WRITERS,
			      snapshot, error);

	findings->count = 0;
	if (code == VOUCH_OK || snapshot->refusal.code != VOUCH_OK)
		vouch__doctor_examine(snapshot, findings);
	vouch__cluster_snapshot_release(snapshot);
	return code;
}

static const char *outcome_name(enum doctor_outcome outcome)
{
	return outcome == DOCTOR_WELL  ? "ok"
	       : outcome == DOCTOR_BAD ? "bad"
				       : "unknown";
}

static struct json_object *finding_json(const struct doctor_finding *finding)
{
	struct json_object *json = json_object_new_object();

	field_text(json, "check", finding->id);
	field_text(json, "outcome", outcome_name(finding->outcome));
	if (finding->is_warning)
		field_flag(json, "warning", 1);
	field_text(json, "invariant", finding->invariant);
	field_text(json, "text", finding->text);
	if (finding->mend[0])
		field_text(json, "mend", finding->mend);
	return json;
}

struct json_object *vouch__doctor_json(const struct doctor_findings *findings)
{
	struct json_object *list = json_object_new_array();

	for (uint32_t i = 0; list && i < findings->count; i++)
		(void)json_object_array_add(list,
					    finding_json(&findings->list[i]));
	return list;
}

static void finding_write(const struct doctor_finding *finding, int with_proof,
			  FILE *out)
{
	VOUCH_OWNED_JSON(json) = finding_json(finding);

	vouch__report_line(
		out, json,
		!with_proof ? "- {text}\n"
		: finding->is_warning
			? "warning {text} ({check}, {invariant})\n"
		: finding->outcome == DOCTOR_WELL
			? "ok      {text}\n"
			: "{outcome:-7} {text} ({check}, {invariant})\n");
	vouch__report_line(out, json,
			   with_proof ? "        -> {mend}\n" : "    {mend}\n");
}

static void warnings_write(const struct doctor_findings *findings, FILE *out)
{
	const char *heading = "\nWarnings:\n";

	VOUCH_EACH (finding, findings->list, findings->count) {
		if (!finding->is_warning)
			continue;
		(void)fputs(heading, out);
		heading = "";
		finding_write(finding, 0, out);
	}
}

/* Removes the last sentence of the text. Returns false if none is left. */
static int last_sentence_drop(char *text)
{
	char *end = text;

	for (char *at = text; (at = strstr(at, ". ")) != NULL; at++)
		end = at + 1;
	*end = '\0';
	return end != text;
}

/* Removes the advice to run vouch doctor on this node, which the reader has
 * just done. Returns true if that advice was the summary's command. */
static int self_advice_drop(const char *node, struct vouch_summary *summary)
{
	struct vouch_command *command = &summary->command;

	for (uint32_t i = 0; i < summary->also_count; i++) {
		char *text = summary->also[i].text;

		if (strstr(text, ". ") && strstr(text, "run: vouch doctor"))
			(void)last_sentence_drop(text);
	}
	if (summary->count == 0 || strcmp(command->text, "vouch doctor") != 0 ||
	    (command->node[0] != '\0' && strcmp(command->node, node) != 0))
		return 0;
	command->text[0] = '\0';
	/* The last sentence introduces the command. */
	if (!last_sentence_drop(summary->sentences[summary->count - 1].text))
		summary->count--;
	return 1;
}

uint32_t vouch__doctor_count(const struct doctor_findings *findings,
			     enum doctor_outcome outcome)
{
	uint32_t count = 0;

	for (uint32_t i = 0; i < findings->count; i++)
		count += findings->list[i].outcome == outcome;
	return count;
}

void vouch__doctor_write(const struct look *snapshot,
			 const struct doctor_findings *findings, int with_proof,
			 int on_terminal, FILE *out)
{
	const uint32_t trouble =
		findings->count - vouch__doctor_count(findings, DOCTOR_WELL);
	struct vouch_summary shown = snapshot->summary;
	const int needs_cause =
		self_advice_drop(snapshot->config->node, &shown);

	vouch__summary_write(&shown, on_terminal, out);
	if (trouble > 0)
		(void)fprintf(out, "\n%u of %u checks need%s attention:\n",
			      trouble, findings->count,
			      trouble == 1 ? "s" : "");
	else if (needs_cause)
		(void)fprintf(out,
			      "\nNone of the %u checks found the cause. For "
			      "details, run: vouch status --proof\n",
			      findings->count);
	else
		(void)fprintf(out, "\nAll %u checks passed.\n",
			      findings->count);
	for (uint32_t i = 0; i < findings->count; i++) {
		if (with_proof || findings->list[i].outcome != DOCTOR_WELL)
			finding_write(&findings->list[i], with_proof, out);
	}
	if (with_proof)
		return;
	warnings_write(findings, out);
	(void)fputs("\nTo list all checks, run: vouch doctor --proof\n", out);
}
