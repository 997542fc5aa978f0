/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The commands that decide are vouch check, promote and decide. vouch rules lists
 * the rules that they apply. */
#include "agents/cli/decision/decision.h"
#include "api/database.h"
#include "common/json.h"
#include "diagnosis/reports.h"
#include "kernel/rules.h"

static enum cli_status no_arguments(const char *command, int argc, char **argv)
{
	if (argc == 0)
		return CLI_DONE;
	return cli_misuse("vouch: %s takes no arguments, but got '%s'\n",
			  command, VOUCH_HARMLESS(argv[0]));
}

/* Prints why no attempt was begun. */
static enum cli_status refusal_write(const struct cli *cli, const char *document,
				     const struct vouch_error *error)
{
	VOUCH_OWNED_TEXT(explanation) = vouch_field(document, "explanation");

	if (!explanation)
		return error->code == VOUCH_E_ARGUMENT
			       ? cli_usage(cli, error->text, "")
			       : cli_fail(cli, error);
	(void)fputs(explanation, stderr);
	return CLI_USAGE;
}

static enum cli_status already_write(const struct cli *cli, const char *document)
{
	VOUCH_OWNED_TEXT(explanation) = vouch_field(document, "explanation");
	VOUCH_OWNED_TEXT(report) = vouch_field(document, "report");

	if (!explanation || !report)
		return CLI_FAILED;
	(void)fputs(explanation, cli->json ? stderr : stdout);
	if (cli->json)
		(void)fputs(report, stdout);
	return CLI_DONE;
}

static enum cli_status attempt_write(struct cli *cli,
				     const struct vouch_attempt_result *result,
				     enum cli_status status)
{
	const int dry_run = cli->call.dry_run;
	/* vouch status does not know the assertions on this command line. */
	const int needs_advice = dry_run && status == CLI_REFUSED &&
				 cli->call.assert_down_count == 0;
	struct vouch_summary advice;
	char now[VOUCH_CLOCK_SIZE];

	if (needs_advice)
		vouch__advice_observe(&cli->call, result->evidence, &advice);
	vouch__clock_utc(now);
	/* A promotion has happened even if nobody reads of it. A check has not. */
	if (result->verdict &&
	    !decision_tell(cli, result->verdict, result->evidence,
			   dry_run ? NULL : now, needs_advice ? &advice : NULL) &&
	    dry_run && status == CLI_DONE)
		return CLI_FAILED;
	if (status != CLI_DONE || dry_run)
		return status;
	if (!cli->json)
		(void)printf("\nrecorded: epoch %llu, timeline %u\n",
			     (unsigned long long)result->epoch, result->timeline);
	if (!cli->quiet && strcmp(cli->call.config.manager, "none") == 0)
		(void)fputs("vouch: each standby connects to the new primary at "
			    "its next 'vouch monitor'. Commits block until "
			    "enough standbys are connected.\n",
			    stderr);
	return status;
}

enum cli_status decision_request(struct cli *cli,
				 struct vouch_attempt_result *result)
{
	struct vouch_database database = vouch__database_of_call(&cli->call);
	struct vouch_error error = { 0 };
	VOUCH_OWNED_TEXT(document) = NULL;
	const enum vouch_error_code code =
		(cli->call.dry_run ? vouch_check : vouch_promote)(
			&database, NULL, &document, &error);
	enum cli_status status =
		cli_status_of(vouch__result_read(document, result));
	const int is_attempt = result->request_id[0] != '\0';

	if (code != VOUCH_OK && is_attempt)
		(void)cli_fail(cli, &error);
	else if (code != VOUCH_OK)
		status = refusal_write(cli, document, &error);
	else if (status == CLI_DONE && !is_attempt)
		status = already_write(cli, document);
	return status;
}

static enum cli_status attempt(struct cli *cli)
{
	struct vouch_attempt_result result;
	enum cli_status status;

	CLI_TRY(cli_configure(cli));
	status = decision_request(cli, &result);
	if (result.request_id[0] != '\0')
		status = attempt_write(cli, &result, status);
	vouch__attempt_release(&result);
	return status;
}

enum cli_status cmd_check(struct cli *cli, int argc, char **argv)
{
	CLI_TRY(no_arguments("check", argc, argv));
	cli->call.dry_run = 1;
	return attempt(cli);
}

/* A promotion behind Pacemaker's back would be undone by its next monitor, so
 * where it manages the database it is the one to ask. */
static enum cli_status managed_refuse(struct cli *cli)
{
	struct vouch_error error = { 0 };
	enum vouch_answer managed;

	if (strcmp(cli->call.config.manager, "none") == 0)
		return CLI_DONE;
	managed = vouch__call_is_managed(&cli->call, cli->call.config.manager, &error);
	if (managed == VOUCH_NO)
		return CLI_DONE;
	if (managed == VOUCH_UNKNOWN) {
		(void)fprintf(stderr,
			      "Could not determine whether Pacemaker manages "
			      "%s. Nothing was changed.\n%s\n",
			      cli->call.config.name, error.text);
		return CLI_FAILED;
	}
	return cli_misuse(
		"Pacemaker manages %s, so only Pacemaker may promote a "
		"node. Nothing was changed.\nIf there is a primary, "
		"run:\n    vouch switchover %s\nIf there is no "
		"primary, and the promotion of %s was vetoed, run:\n"
		"    crm_resource --cleanup --resource %s --node %s\n",
		cli->call.config.name, cli->call.config.node,
		cli->call.config.node, cli->call.config.name,
		cli->call.config.node);
}

enum cli_status cmd_promote(struct cli *cli, int argc, char **argv)
{
	CLI_TRY(no_arguments("promote", argc, argv));
	if (!cli->call.dry_run) {
		CLI_TRY(site_holder_configure(cli, NULL));
		CLI_TRY(managed_refuse(cli));
	}
	return attempt(cli);
}

enum cli_status cmd_decide(struct cli *cli, int argc, char **argv)
{
	struct vouch_error error = { 0 };
	enum cli_status decision;
	VOUCH_OWNED_TEXT(evidence) = NULL;
	VOUCH_OWNED_TEXT(verdict) = NULL;
	size_t length;

	if (argc != 1)
		return cli_misuse("vouch: decide takes one evidence file, or "
				  "- for standard input\n");
	evidence = cli_read(cli, argv[0], &length);
	if (!evidence)
		return CLI_FAILED;
	decision = cli_status_of(vouch_decide(evidence, length, &verdict, &error));
	if (!verdict)
		(void)cli_fail(cli, &error);
	else if (!decision_show(cli, verdict, evidence, NULL))
		decision = CLI_FAILED;
	return decision;
}

static enum cli_status rules_json(void)
{
	VOUCH_OWNED_JSON(rules) = json_object_new_array();

	for (uint32_t i = 0; rules && i < vouch__rule_count; i++) {
		const struct vouch_rule *rule = &vouch__rules[i];
		struct json_object *row = json_object_new_object();

		field_json(row, "rule", json_object_new_int(rule->id));
		field_text(row, "name", rule->name);
		field_text(row, "invariant", rule->invariant);
		field_flag(row, "route", rule->kind == VOUCH_RULE_ROUTE);
		field_text(row, "requires", rule->requires);
		(void)json_object_array_add(rules, row);
	}
	(void)printf("%s\n", vouch__json_line(rules));
	return CLI_DONE;
}

enum cli_status cmd_rules(struct cli *cli, int argc, char **argv)
{
	VOUCH_OWNED_TEXT(text) = NULL;

	CLI_TRY(no_arguments("rules", argc, argv));
	if (cli->json)
		return rules_json();
	text = vouch_rules_text();
	if (!text)
		return CLI_FAILED;
	(void)fputs(text, stdout);
	return CLI_DONE;
}
