/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "agents/cli/doctor/show.h"

#include <json-c/json.h>
#include <stdio.h>
#include <string.h>

#include "common/safe_text.h"

static const char *outcome_name(enum doctor_outcome outcome)
{
	return outcome == DOCTOR_WELL  ? "ok"
	       : outcome == DOCTOR_BAD ? "bad"
				       : "unknown";
}

static struct json_object *finding_json(const struct doctor_finding *finding)
{
	struct json_object *json = json_object_new_object();

	(void)json_object_object_add(json, "check",
				     json_object_new_string(finding->id));
	(void)json_object_object_add(
		json, "outcome",
		json_object_new_string(outcome_name(finding->outcome)));
	(void)json_object_object_add(
		json, "invariant", json_object_new_string(finding->invariant));
	(void)json_object_object_add(json, "text",
				     json_object_new_string(finding->text));
	if (finding->mend[0])
		(void)json_object_object_add(
			json, "mend", json_object_new_string(finding->mend));
	return json;
}

static void show_json(const struct doctor_findings *findings)
{
	struct json_object *list = json_object_new_array();
	uint32_t i;

	for (i = 0; i < findings->count; i++)
		(void)json_object_array_add(list,
					    finding_json(&findings->list[i]));
	(void)printf("%s\n", json_object_to_json_string_ext(
				     list, JSON_C_TO_STRING_PLAIN));
	json_object_put(list);
}

/* Each with its name and invariant, the good ones, too. */
static void proof_write(const struct doctor_finding *finding)
{
	(void)printf("%-7s ", outcome_name(finding->outcome));
	vouch__text_write(stdout, finding->text);
	if (finding->outcome != DOCTOR_WELL)
		(void)printf(" (%s, %s)", finding->id, finding->invariant);
	(void)putchar('\n');
	if (finding->mend[0]) {
		(void)fputs("        -> ", stdout);
		vouch__text_write(stdout, finding->mend);
		(void)putchar('\n');
	}
}

static void trouble_write(const struct doctor_finding *finding)
{
	(void)fputs("- ", stdout);
	vouch__text_write(stdout, finding->text);
	(void)putchar('\n');
	if (finding->mend[0]) {
		(void)fputs("    ", stdout);
		vouch__text_write(stdout, finding->mend);
		(void)putchar('\n');
	}
}

/* Whoever was sent to this command is not sent to it once more. The last
 * sentence leads to the command, and goes with it. */
static void summary_write(const struct cli *cli, struct vouch_summary summary)
{
	struct vouch_command *command = &summary.command;

	if (summary.count > 0 && strcmp(command->text, "vouch doctor") == 0 &&
	    strcmp(command->node, cli->config.node) == 0) {
		char *last = summary.sentences[summary.count - 1].text;
		char *lead = strstr(last, "To see ");

		if (lead) {
			(void)snprintf(lead,
				       VOUCH_SENTENCE_SIZE -
					       (size_t)(lead - last),
				       "See below.");
			command->text[0] = '\0';
		}
	}
	vouch__summary_write(&summary, cli_is_terminal(), stdout);
}

static void show_text(const struct cli *cli,
		      const struct vouch_summary *summary,
		      const struct doctor_findings *findings, uint32_t trouble)
{
	uint32_t i;

	summary_write(cli, *summary);
	if (trouble == 0)
		(void)printf(
			"\nNothing else needs you: %u things were looked at.\n",
			findings->count);
	else
		(void)printf(
			"\n%u of %u things that were looked at need%s you:\n",
			trouble, findings->count, trouble == 1 ? "s" : "");
	for (i = 0; i < findings->count; i++) {
		if (cli->proof)
			proof_write(&findings->list[i]);
		else if (findings->list[i].outcome != DOCTOR_WELL)
			trouble_write(&findings->list[i]);
	}
	if (!cli->proof)
		(void)printf("\nAll of them: vouch doctor --proof\n");
}

enum vouch_decision doctor_show(const struct cli *cli,
				const struct vouch_summary *summary,
				const struct doctor_findings *findings)
{
	uint32_t trouble = 0, unknown = 0, i;

	for (i = 0; i < findings->count; i++) {
		trouble += findings->list[i].outcome != DOCTOR_WELL;
		unknown += findings->list[i].outcome == DOCTOR_UNKNOWN;
	}
	if (cli->json)
		show_json(findings);
	else
		show_text(cli, summary, findings, trouble);
	if (unknown)
		return VOUCH_UNDECIDED;
	return trouble ? VOUCH_VETOED : VOUCH_PERMITTED;
}
