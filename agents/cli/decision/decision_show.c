/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Prints a decision in the format that was asked for: the proof alone, or a
 * summary with a table of the nodes and, with --proof, the proof behind it. */
#include <time.h>

#include "agents/cli/decision/decision.h"
#include "api/database.h"
#include "common/json.h"
#include "records/sites/sites.h"
#include "summary/decision.h"
#include "summary/loss_text.h"
#include "summary/report.h"

/* --- the proof --- */

/* The colour of a line of the explanation, by its mark. */
static const char *colour_of(const char *line)
{
	if (vouch__starts_with(line, "permit: "))
		return "\033[1;32m";
	if (vouch__starts_with(line, "veto: "))
		return "\033[1;31m";
	if (!vouch__starts_with(line, "  ") || strlen(line) < 7)
		return NULL;
	if (vouch__starts_with(line + 6, "OPEN "))
		return "\033[31m";
	return vouch__starts_with(line + 6, "holds ") ? "\033[32m" : NULL;
}

static void coloured_write(const char *text)
{
	while (*text != '\0') {
		int length = (int)strcspn(text, "\n");
		const char *colour = colour_of(text);

		(void)printf("%s%.*s%s", colour ? colour : "", length, text,
			     colour ? "\033[0m" : "");
		text += length;
		if (*text == '\n')
			(void)putchar(*text++);
	}
}

static void json_show(const struct cli *cli, const char *verdict,
		      const char *evidence)
{
	VOUCH_OWNED_TEXT(description) = vouch__attempt_describe(
		&cli->call, verdict, evidence, vouch__story_json);

	(void)fputs(description ? description : verdict, stdout);
}

static enum vouch_error_code decision_proof_write(const char *verdict,
						  struct vouch_error *error)
{
	VOUCH_OWNED_TEXT(text) = NULL;

	VOUCH_TRY(vouch_explain(verdict, strlen(verdict), &text, error));
	if (cli_is_terminal())
		coloured_write(text);
	else
		(void)fputs(text, stdout);
	return VOUCH_OK;
}

static enum vouch_error_code text_show(const struct cli *cli,
				       const char *verdict,
				       const char *evidence,
				       struct vouch_error *error)
{
	VOUCH_OWNED_TEXT(attempt) = NULL;

	VOUCH_TRY(decision_proof_write(verdict, error));
	attempt = vouch__attempt_describe(&cli->call, verdict, evidence,
					  vouch__story_attempt_text);
	(void)fputs(attempt ? attempt : "", stdout);
	return VOUCH_OK;
}

static enum vouch_error_code
decision_story_write(const struct cli *cli, const struct vouch_story *story,
		     struct vouch_error *error)
{
	VOUCH_OWNED_TEXT(text) = NULL;

	VOUCH_TRY(cli->format == CLI_XML
			  ? decision_xml(cli, story, &text, error)
			  : vouch__page_render(story, &text, error));
	(void)fputs(text, stdout);
	return VOUCH_OK;
}

static enum vouch_error_code
story_show(const struct cli *cli, const char *verdict, const char *evidence,
	   struct json_object *supposed, struct vouch_error *error)
{
	struct vouch_story *story;
	enum vouch_error_code code;
	struct vouch_summary summary;

	VOUCH_TRY(vouch__story_read(verdict, strlen(verdict), evidence,
				    evidence ? strlen(evidence) : 0, &story,
				    error));
	story->supposed = supposed;
	if (!supposed) { /* what was not decided was no attempt's */
		vouch__attempt_steps_add(&cli->call, story);
		/* The evidence alone, without a promotion attempt. */
		vouch__decision_summarize(story, 0, "", &summary);
		story->summary = vouch__summary_json(&summary);
	}
	code = decision_story_write(cli, story, error);
	vouch__story_free(story);
	return code;
}

int decision_show(const struct cli *cli, const char *verdict,
		  const char *evidence, struct json_object *supposed)
{
	struct vouch_error error = { 0 };
	enum vouch_error_code code = VOUCH_OK;

	if (cli->format == CLI_JSON)
		json_show(cli, verdict, evidence);
	else if (cli->format == CLI_TEXT)
		code = text_show(cli, verdict, evidence, &error);
	else
		code = story_show(cli, verdict, evidence, supposed, &error);
	if (code != VOUCH_OK)
		(void)fprintf(stderr, "%s: %s\n", cli->program, error.text);
	return code == VOUCH_OK;
}

/* --- the summary --- */

enum { WHEN_SIZE = 48 };

/* On this machine's clock, as crm_mon has it; the day only where it was another
 * one. */
static void when_text(const char *time_utc, char text[WHEN_SIZE])
{
	struct tm then = { 0 }, today;
	time_t now = time(NULL), when;
	int same;

	(void)snprintf(text, WHEN_SIZE, " now");
	if (!time_utc)
		return;
	text[0] = '\0';
	if (!strptime(time_utc, "%Y-%m-%dT%H:%M:%SZ", &then))
		return;
	when = timegm(&then);
	if (!localtime_r(&when, &then) || !localtime_r(&now, &today))
		return;
	same = then.tm_yday == today.tm_yday && then.tm_year == today.tm_year;
	if (strftime(text, WHEN_SIZE,
		     same ? " at %H:%M:%S" : " on %Y-%m-%d at %H:%M:%S",
		     &then) == 0)
		text[0] = '\0';
}

/* --- the table --- */

static const char *role_of(const struct vouch_probe *probe)
{
	if (probe->condition != VOUCH_PRESENT)
		return probe->condition == VOUCH_ABSENT ? "not responding"
							: "invalid response";
	if (probe->in_recovery == VOUCH_YES)
		return "standby";
	return probe->in_recovery == VOUCH_NO ? "primary" : "unknown";
}

/* The verdict's schema allows new fields only inside the summary. */
static void members_put(const struct vouch_story *story)
{
	struct json_object *table;
	char text[VOUCH_CELL_SIZE];

	if (!story->evidence)
		return;
	table = vouch__table_add(story->summary,
				 "State of the nodes before the decision");
	VOUCH_TABLE_ROW(table, VOUCH_TONE_PLAIN, "node", "role", "timeline",
			"WAL position");
	for (uint32_t i = 0; i < story->member_count; i++) {
		const struct vouch_probe *probe =
			&story->evidence->nodes[i].probe;
		int known = story->members[i].position[0] != '\0';

		if (!known && vouch__starts_with(story->members[i].name,
						 VOUCH_SITE_HOLDER))
			continue;
		VOUCH_PRINT(text, "%" PRIu32, probe->timeline);
		VOUCH_TABLE_ROW(table, VOUCH_TONE_PLAIN, story->members[i].name,
				role_of(probe), known ? text : "-",
				known ? story->members[i].position : "-");
	}
}

/* --- text --- */

static enum vouch_error_code proof_write(const char *verdict,
					 const struct vouch_story *story,
					 const char *time_utc,
					 struct vouch_error *error)
{
	VOUCH_OWNED_TEXT(attempt) = NULL;

	if (time_utc)
		(void)printf("\nDecided %s.\n", VOUCH_HARMLESS(time_utc));
	else
		(void)putchar('\n');
	VOUCH_TRY(decision_proof_write(verdict, error));
	if (story->moment_count == 0)
		return VOUCH_OK;
	VOUCH_TRY(vouch__story_attempt_text(story, &attempt, error));
	(void)fputs(attempt, stdout);
	return VOUCH_OK;
}

static enum vouch_error_code
text_write(const struct cli *cli, const char *verdict,
	   const struct vouch_story *story, const struct vouch_summary *summary,
	   const char *time_utc, struct vouch_error *error)
{
	vouch__summary_write(summary, cli_is_terminal(), stdout);
	vouch__tables_write(story->summary, cli_is_terminal(), stdout);
	vouch__writers_write(story->summary, time_utc != NULL, stdout);
	if (cli->proof)
		return proof_write(verdict, story, time_utc, error);
	(void)printf("\nTo see the full proof, run: vouch %s --proof%s%s\n",
		     time_utc ? "explain" : "check", time_utc ? " " : "",
		     time_utc ? VOUCH_HARMLESS(VOUCH_QUOTED(vouch__json_text(
					story->verdict, "request")))
			      : "");
	return VOUCH_OK;
}

/* --- all of it --- */

/* The verdict's own fields stay as they are. */
static enum vouch_error_code json_write(struct vouch_story *story,
					struct vouch_error *error)
{
	enum vouch_error_code code = vouch__json_put(
		story->verdict, "summary", json_object_get(story->summary));
	VOUCH_OWNED_TEXT(text) = NULL;

	if (code != VOUCH_OK)
		return vouch__error_set(error, code, "out of memory");
	code = vouch__story_json(story, &text, error);
	(void)fputs(text ? text : "", stdout);
	return code;
}

/* Evidence that cannot be read takes nothing else away. */
static enum vouch_error_code story_of(const struct cli *cli,
				      const char *verdict, const char *evidence,
				      struct vouch_story **story,
				      struct vouch_error *error)
{
	enum vouch_error_code code = vouch__story_read(
		verdict, strlen(verdict), evidence,
		evidence ? strlen(evidence) : 0, story, error);

	if (code != VOUCH_OK &&
	    (cli->format == CLI_TEXT || cli->format == CLI_JSON))
		code = vouch__story_read(verdict, strlen(verdict), NULL, 0,
					 story, error);
	return code;
}

/* Completes the summary's promise, and returns true if it has one. Leaves
 * `writers` empty unless they limit that promise. */
static int claim_make(struct cli *cli, const struct vouch_story *story,
		      struct vouch_summary *summary,
		      struct vouch_writers *writers,
		      struct vouch_loss_claim *claim)
{
	const struct vouch_config *config = &cli->call.config;
	uint64_t epoch;
	int has_promise;

	if (!story->permitted ||
	    vouch__json_get_u64(story->verdict, "epoch", INT64_MAX, &epoch,
				NULL) != VOUCH_OK)
		return 0;
	claim->facts = claim->utc
			       ? vouch__loss_facts_recall(&cli->call, epoch)
			       : vouch__loss_facts_predict(config, epoch - 1);
	claim->has_all_wal = vouch__story_has_all_wal(story);
	if (!claim->has_all_wal)
		vouch__writers_check(config, vouch__engine_find(config->engine),
				     VOUCH_WRITERS_BRIEF_MS,
				     VOUCH_WRITERS_STORE_CHANGES, writers);
	has_promise = vouch__loss_claim_make(claim, summary);
	if (!has_promise || vouch__loss_exceptions(claim) == 0)
		vouch__writers_release(writers);
	return has_promise;
}

/* The summary and the table are about promotions. Another claim has its proof.
 */
static enum vouch_error_code claim_write(const struct cli *cli,
					 const char *verdict,
					 const struct vouch_story *story,
					 const char *time_utc,
					 struct vouch_error *error)
{
	if (cli->format == CLI_TEXT)
		return proof_write(verdict, story, time_utc, error);
	if (cli->format != CLI_JSON)
		return vouch__error_set(error, VOUCH_E_ARGUMENT,
					"this output format is available only "
					"for a promotion. Use text or json");
	(void)fputs(verdict, stdout);
	return VOUCH_OK;
}

/* Today's rules, reasons and evidence fields may not fit another rule set. So
 * each word comes from the stored verdict, and from the attempt's records. */
static enum vouch_error_code stored_write(const struct cli *cli,
					  const char *verdict, const char *note,
					  const char *time_utc,
					  struct vouch_story *story,
					  struct vouch_error *error)
{
	struct vouch_summary summary = { .count = 0 };

	vouch__attempt_steps_add(&cli->call, story);
	VOUCH_PRINT(summary.situation, "%s",
		    story->permitted ? "permitted" : "refused");
	vouch__summary_say(&summary, "rule set", "%s", note);
	story->summary = vouch__summary_json(&summary);
	if (cli->format == CLI_JSON)
		return json_write(story, error);
	if (cli->format != CLI_TEXT)
		return decision_story_write(cli, story, error);
	(void)puts(note);
	return proof_write(verdict, story, time_utc, error);
}

/* The veto and its cause stay. No loss is offered once the outage is over. */
static void advice_replace(const struct vouch_summary *advice,
			   struct vouch_summary *summary)
{
	summary->offer = advice->offer;
	if (advice->count == 0 || summary->count <= 2)
		return;
	summary->count = 2;
	VOUCH_EACH (sentence, advice->sentences, advice->count)
		summary->sentences[summary->count++] = *sentence;
	summary->command = advice->command;
}

int decision_tell(struct cli *cli, const char *verdict, const char *evidence,
		  const char *time_utc, const struct vouch_summary *advice)
{
	struct vouch_error error = { 0 };
	struct vouch_writers writers = { 0 };
	struct vouch_loss_claim claim = { .writers = &writers,
					  .utc = time_utc };
	struct vouch_summary summary;
	struct vouch_story *story;
	char when[WHEN_SIZE], note[VOUCH_TEXT_SIZE];
	const int is_stored = decision_is_of_other_set(verdict, note);
	int has_promise;
	enum vouch_error_code code = story_of(
		cli, verdict, is_stored ? NULL : evidence, &story, &error);

	if (code == VOUCH_OK && is_stored) {
		code = stored_write(cli, verdict, note, time_utc, story,
				    &error);
		vouch__story_free(story);
	} else if (code == VOUCH_OK &&
		   vouch__json_text(story->verdict, "claim")[0] != '\0') {
		code = claim_write(cli, verdict, story, time_utc, &error);
		vouch__story_free(story);
	} else if (code == VOUCH_OK) {
		/* A decision that was only previewed has no steps in the
		 * journal. */
		if (time_utc)
			vouch__attempt_steps_add(&cli->call, story);
		when_text(time_utc, when);
		vouch__decision_summarize(story, time_utc != NULL, when,
					  &summary);
		if (advice && !story->permitted)
			advice_replace(advice, &summary);
		has_promise =
			claim_make(cli, story, &summary, &writers, &claim);
		story->summary = vouch__summary_json(&summary);
		if (story->summary && has_promise)
			vouch__loss_claim_put(&claim, story->summary);
		vouch__writers_also(&writers, time_utc, story->summary);
		if (story->summary && writers.found)
			vouch__writers_put(&writers, time_utc, story->summary);
		members_put(story);
		if (cli->format == CLI_TEXT)
			code = text_write(cli, verdict, story, &summary,
					  time_utc, &error);
		else if (cli->format == CLI_JSON)
			code = json_write(story, &error);
		else
			code = decision_story_write(cli, story, &error);
		vouch__story_free(story);
		vouch__writers_release(&writers);
	}
	if (code != VOUCH_OK)
		(void)fprintf(stderr, "%s: %s\n", cli->program, error.text);
	return code == VOUCH_OK;
}
