/* SPDX-License-Identifier: GPL-2.0-or-later */
/* vouch explain and vouch replay read the decisions in the journal. */
#include "agents/cli/decision/decision.h"
#include "common/json.h"
#include "common/privilege.h"
#include "diagnosis/reports.h"
#include "standby/divergence.h"
#include "summary/loss_text.h"

/* --- accounts of a crash recovery and of a divergence --- */

static enum vouch_error_code record_find(struct vouch_journal *journal,
					 const char *type, const char *id,
					 struct json_object **record,
					 struct vouch_error *error)
{
	return id ? vouch__journal_find(journal, type, "request", id, record,
					error)
		  : vouch__journal_find_standing(journal, type, record, error);
}

/* Was something decided in the attempt of this outcome? Then the decision is
 * what is to be explained, and the recovery stands with its attempt. */
static int was_decided(struct vouch_journal *journal, const char *id,
		       struct json_object *outcome)
{
	VOUCH_OWNED_JSON(decision) = NULL;

	if (record_find(journal, VOUCH_RECORD_DECISION, id, &decision,
			VOUCH_IGNORED) != VOUCH_OK)
		return 0;
	return strcmp(vouch__json_text(decision, "request"),
		      vouch__json_text(outcome, "request")) == 0;
}

/* Returns the recovery that ended the attempt `id`, or NULL. Without an `id` it
 * takes the last attempt, if a crash interrupted it before any decision. */
static struct json_object *account_of_recovery(struct vouch_journal *journal,
					       const char *id)
{
	VOUCH_OWNED_JSON(outcome) = NULL;
	struct json_object *found;

	if (record_find(journal, VOUCH_RECORD_OUTCOME, id, &outcome,
			VOUCH_IGNORED) != VOUCH_OK)
		return NULL;
	found = json_object_object_get(outcome, "recovery");
	if (!json_object_is_type(found, json_type_object) ||
	    was_decided(journal, id, outcome))
		return NULL;
	return json_object_get(found);
}

/* Returns why this node's server refuses connections, or NULL. */
static struct json_object *account_of_reads(const struct cli *cli)
{
	struct vouch_divergence parted;

	return vouch__divergence_read(&cli->call.config, &parted,
				      VOUCH_IGNORED) == VOUCH_OK
		       ? vouch__divergence_account(&cli->call.config, &parted)
		       : NULL;
}

/* Prints the account, and releases it. Returns false if there is none. */
static int account_show(const struct cli *cli, struct json_object *account)
{
	if (!account)
		return 0;
	if (cli->format == CLI_JSON)
		(void)printf("%s\n", vouch__json_line_unescaped(account));
	else
		vouch__account_write(stdout, account);
	json_object_put(account);
	return 1;
}

/* --- an accepted data loss --- */

static enum cli_status loss_explain(const struct cli *cli,
			     const struct vouch_loss *loss)
{
	VOUCH_OWNED_JSON(json) = vouch__shape_json(&vouch__loss_shape, loss);
	struct vouch_error error = { 0 };
	struct vouch_summary summary;
	struct json_object *words;

	vouch__loss_signed_tell(loss, &summary);
	words = vouch__summary_json(&summary);
	if (vouch__json_put(json, "summary", words) != VOUCH_OK)
		(void)VOUCH_NO_MEMORY(&error);
	else if (cli->format == CLI_HTML)
		vouch__page_of_loss(stdout, loss->id, words);
	else if (cli->format == CLI_JSON)
		(void)puts(vouch__json_line(json));
	else
		vouch__summary_write(&summary, cli_is_terminal(), stdout);
	return error.code == VOUCH_OK ? CLI_DONE : cli_fail(cli, &error);
}

static enum cli_status loss_explain_newest(struct cli *cli)
{
	const struct history_filter filter = { .limit = 1, .outcome = "loss" };
	struct vouch_happenings list = { 0 };
	struct vouch_error error = { 0 };
	enum cli_status decision;
	enum vouch_error_code code =
		cli->format == CLI_XML
			? vouch__error_set(&error, VOUCH_E_ARGUMENT,
					   "a data loss can be shown only as "
					   "text, json or html")
			: vouch__history_gather(&cli->call, &filter, &list,
						&error);

	if (code == VOUCH_OK && list.count == 0)
		(void)vouch__error_set(&error, VOUCH_E_NOT_FOUND,
				       "no accepted data loss is recorded");
	decision = list.count > 0 ? loss_explain(cli, list.items[0].loss)
				  : cli_fail(cli, &error);
	vouch__happenings_release(&list);
	return decision;
}

/* --- the commands --- */

/* Reading needs the database user's identity, no more. */
enum cli_status record_journal_open(struct cli *cli,
					struct vouch_journal **journal)
{
	struct vouch_error error = { 0 };

	/* Once: the file may be root's. */
	if (cli->call.config_used[0] == '\0')
		CLI_TRY(cli_configure(cli));
	if (vouch__privilege_drop(&cli->call.config, &error) != VOUCH_OK ||
	    vouch__journal_open(&cli->call.config, 0, journal, &error) != VOUCH_OK)
		return cli_fail(cli, &error);
	return CLI_DONE;
}

static enum cli_status decision_find(struct cli *cli,
					 struct vouch_journal *journal,
					 const char *id,
					 struct json_object **record)
{
	struct vouch_error error = { 0 };
	/* The newest one is never far; a certain one may be. */
	enum vouch_error_code code =
		record_find(journal, VOUCH_RECORD_DECISION, id, record, &error);

	if (code == VOUCH_E_NOT_FOUND && id)
		code = vouch__journal_find(journal, VOUCH_RECORD_CLAIM, "request",
					   id, record, &error);
	if (code == VOUCH_E_NOT_FOUND) {
		(void)fprintf(stderr,
			      id ? "vouch: this node's journal has no "
				   "decision for request '%s'. To list the "
				   "requests, run: vouch history --long\n" :
				   "vouch: no promotion has been requested "
				   "on this node. To see the promotions of "
				   "all nodes, run: vouch history\n",
			      id ? VOUCH_HARMLESS(id) : "");
		return CLI_FAILED;
	}
	return code == VOUCH_OK ? CLI_DONE : cli_fail(cli, &error);
}

/* The decision record of a request, or the newest one. */
enum cli_status record_of_decision(struct cli *cli, const char *id,
				       struct json_object **record)
{
	VOUCH_OWNED_JOURNAL(journal) = NULL;

	CLI_TRY(record_journal_open(cli, &journal));
	return decision_find(cli, journal, id, record);
}

static enum cli_status journal_explain(struct cli *cli, const char *id,
				       const struct vouch_summary *advice)
{
	VOUCH_OWNED_JOURNAL(journal) = NULL;
	VOUCH_OWNED_JSON(record) = NULL;

	CLI_TRY(record_journal_open(cli, &journal));
	if (id && strcmp(id, "reads") == 0) {
		if (account_show(cli, account_of_reads(cli)))
			return CLI_DONE;
		(void)fprintf(
			stderr,
			"vouch: no reason is recorded for the server on %s "
			"to refuse connections\n",
			cli->call.config.node);
		return CLI_FAILED;
	}
	/* What holds now goes first. */
	if (!id && cli->format == CLI_TEXT &&
	    account_show(cli, account_of_reads(cli)))
		(void)putchar('\n');
	/* An attempt that crashed before any decision has only its recovery
	 * (P6-O2). A program that names no request expects a decision. */
	if ((cli->format == CLI_TEXT || (id && cli->format == CLI_JSON)) &&
	    account_show(cli, account_of_recovery(journal, id)))
		return CLI_DONE;
	CLI_TRY(decision_find(cli, journal, id, &record));
	if (!decision_tell(cli, vouch__json_text(record, "verdict"),
			   vouch__json_text(record, "evidence"),
			   vouch__json_text(record, "time"), advice))
		return CLI_FAILED;
	return CLI_DONE;
}

/* The newest thing goes first, also where another node decided it (P6-O2). A
 * program gets this node's last decision, whatever came after it. */
static enum cli_status last_explain(struct cli *cli)
{
	struct vouch_summary advice = { .count = 0 };
	struct vouch_happening last;

	history_last_find(cli, &last);
	if (last.loss && (cli->format == CLI_TEXT || cli->format == CLI_HTML))
		return loss_explain(cli, last.loss);
	history_steps_write(cli, last.request, 1);
	if (last.end != VOUCH_END_SUCCEEDED)
		vouch__advice_observe(&cli->call, NULL, &advice);
	if (cli->format == CLI_TEXT && history_last_write(cli, &last)) {
		vouch__summary_write(&advice, 0, stdout);
		advice.offer.count = 0; /* once is enough */
		(void)putchar('\n');
	}
	return journal_explain(cli, NULL, &advice);
}

enum cli_status cmd_explain(struct cli *cli, int argc, char **argv)
{
	if (argc > 1)
		return cli_misuse("vouch: explain takes one request id, or "
				  "'reads' or 'loss'\n");
	CLI_TRY(cli_configure(cli));
	if (argc == 0)
		return last_explain(cli);
	history_steps_write(cli, argv[0], 0);
	return strcmp(argv[0], "loss") == 0 ? loss_explain_newest(cli) :
					      journal_explain(cli, argv[0], NULL);
}

static enum cli_status compare(struct cli *cli, const char *evidence,
				   const char *expected)
{
	struct vouch_error error = { 0 };
	VOUCH_OWNED_TEXT(verdict) = NULL;

	if (vouch_decide(evidence, strlen(evidence), &verdict, &error) ==
	    VOUCH_UNDECIDED)
		return cli_fail(cli, &error);
	return decision_compare(expected, verdict, stdout) ? CLI_DONE : CLI_REFUSED;
}

/* A file holds what 'vouch --output-as=json replay ID' printed: the journal's record
 * of the decision, an object with the members evidence and verdict. Where only a
 * verdict was printed, there is nothing to decide again from. */
static enum cli_status record_of_file(struct cli *cli, const char *path,
					  struct json_object **record)
{
	size_t length;
	VOUCH_OWNED_TEXT(text) = cli_read(cli, path, &length);

	if (!text)
		return CLI_FAILED;
	*record = json_tokener_parse(text);
	if (*record && vouch__json_text(*record, "evidence")[0] != '\0')
		return CLI_DONE;
	json_object_put(*record);
	*record = NULL;
	(void)fprintf(stderr, "vouch: %s is not a decision record. To export "
			      "a record, run: vouch --output-as=json replay "
			      "ID >FILE\n",
		      VOUCH_HARMLESS(path));
	return CLI_FAILED;
}

static enum cli_status stored_print(struct cli *cli, const char *verdict,
				    const char *note)
{
	struct vouch_error error = { 0 };
	VOUCH_OWNED_TEXT(proof) = NULL;

	if (vouch_explain(verdict, strlen(verdict), &proof, &error) != VOUCH_OK)
		return cli_fail(cli, &error);
	(void)printf("%s\n\n%s", note, proof);
	return CLI_DONE;
}

enum cli_status cmd_replay(struct cli *cli, int argc, char **argv)
{
	VOUCH_OWNED_JSON(record) = NULL;
	char note[VOUCH_TEXT_SIZE];
	const char *verdict;

	if (argc != 1)
		return cli_misuse("vouch: replay takes a request id or a "
				  "file\n");
	if (strchr(argv[0], '/') || strchr(argv[0], '.'))
		CLI_TRY(record_of_file(cli, argv[0], &record));
	else
		CLI_TRY(record_of_decision(cli, argv[0], &record));
	verdict = vouch__json_text(record, "verdict");
	if (decision_is_of_other_set(verdict, note)) {
		if (!cli->json)
			return stored_print(cli, verdict, note);
		if (vouch__json_put(record, "note",
				    json_object_new_string(note)) != VOUCH_OK)
			return CLI_FAILED;
	} else if (!cli->json) {
		return compare(cli, vouch__json_text(record, "evidence"), verdict);
	}
	(void)printf("%s\n", vouch__json_line_unescaped(record));
	return CLI_DONE;
}
