/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Why a node was not promoted, as the user reads it. Each reason that the
 * kernel can have has a row of messages (P6-O2). Over all golden cases the
 * sentences are short, none has a term of the proof, no advice is dangerous,
 * and crm_mon cuts nothing off.
 *
 * usage: test_refused_words [--rewrite]
 *
 * tests/cases/refused.txt has the messages for one case of each reason, to be
 * read from top to bottom. --rewrite makes it again: only commit it if you read
 * it.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "evidence/evidence_json.h"
#include "explain/phrase.h"
#include "kernel/decide.h"
#include "summary/decision.h"
#include "summary/refused_part.h"
#include "tests/unit/case_files.h"

enum { WORDS_MAX = 20, PATH_SIZE = 4096 };

static struct vouch_evidence evidence, changed;
static struct vouch_verdict verdict, tried;
static struct vouch_remedies remedies;
static int failed;

static void wrong(const char *where, const char *what, const char *text)
{
	(void)printf("not ok refused words: %s: %s: %s\n", where, what, text);
	failed = 1;
}

static const char *top(void)
{
	const char *directory = getenv("TOP_SRCDIR");

	return directory ? directory : ".";
}

/* --- what is true of every sentence --- */

static void sentence_check(const char *where, const char *text)
{
	static const char *const proof[] = {
		"holder",   "epoch",	   "grant",    "veto", "exclusion",
		"coverage", "incarnation", "contract", "k =",  NULL
	};
	int words = 1;
	size_t i;

	for (i = 0; proof[i]; i++) {
		if (strcasestr(text, proof[i]))
			wrong(where, "a word of the proof", text);
	}
	for (i = 0; text[i] != '\0'; i++) {
		if (text[i] != ' ')
			continue;
		words = strchr(".:", text[i - 1]) && text[i - 1] == '.'
				? 1
				: words + 1;
		if (words > WORDS_MAX) {
			wrong(where, "a long sentence", text);
			return;
		}
	}
}

static void rows_check(void)
{
	static const struct {
		const char *name, *unblock;
	} reasons[] = {
#define ROW(name, text, unblock) { #name, unblock },
		VOUCH_REASONS(ROW)
#undef ROW
	};
	uint32_t i;

	for (i = 0; i < VOUCH_REASON_COUNT; i++) {
		const struct vouch_refused_reason *row =
			vouch__refused_row((uint16_t)i);

		/* Only what holds asks for nothing. */
		if (i != VOUCH_R_NONE &&
		    row == vouch__refused_row(VOUCH_R_NONE)) {
			if (reasons[i].unblock[0] != '\0')
				wrong(reasons[i].name, "there is no row", "");
			continue;
		}
		sentence_check(reasons[i].name, row->cause);
		sentence_check(reasons[i].name, row->brief);
		if (row->fix)
			sentence_check(reasons[i].name, row->fix);
	}
}

/* --- the golden cases --- */

/* Decides the case. Returns 1 for a veto that can be described. */
static int case_decide(const char *name)
{
	struct vouch_error error;
	size_t length;
	char *text = case_text(name, &length);
	int is_read = vouch__evidence_decode(text, length, &evidence, &error) ==
		      VOUCH_OK;

	free(text);
	if (!is_read) {
		wrong(name, "not read", error.text);
		return 0;
	}
	vouch__decide(&evidence, &verdict);
	if (verdict.permitted == 1 ||
	    verdict.findings[0].outcome != VOUCH_HOLDS)
		return 0;
	vouch__remedies_find(&evidence, &changed, &tried, &remedies);
	return 1;
}

/* A command that an operator runs half asleep must not take a healthy node
 * down, nor decide where a majority may have decided otherwise (P6-A1). */
static void command_check(const char *name, const struct vouch_summary *summary)
{
	const char *command = summary->command.text;
	int quorate = evidence.manager == VOUCH_MANAGER_NONE ||
		      evidence.after.quorate == VOUCH_YES;
	int off =
		strstr(command, "assert-down") || strstr(command, "--confirm");
	uint32_t i;

	if (!quorate && (off || strstr(command, "stonith_admin") ||
			 strstr(command, "--restart")))
		wrong(name, "dangerous without quorum", command);
	for (i = 0; i < evidence.node_count; i++) {
		const struct vouch_node *node = &evidence.nodes[i];
		char said[VOUCH_NAME_SIZE + 32];

		(void)snprintf(said, sizeof(said), "assert-down%c%s",
			       evidence.manager == VOUCH_MANAGER_NONE ? '='
								      : ' ',
			       node->name);
		if (strstr(command, said) &&
		    (node->probe.condition != VOUCH_ABSENT ||
		     (evidence.manager != VOUCH_MANAGER_NONE &&
		      node->online == VOUCH_YES)))
			wrong(name, "said to be off, and is there", command);
	}
	for (i = 0; i < evidence.fencing.count; i++) {
		const struct vouch_fencing *entry =
			&evidence.fencing.entries[i];
		char said[VOUCH_NAME_SIZE + 32];

		(void)snprintf(said, sizeof(said), "--fence %s ",
			       evidence.nodes[entry->node].name);
		if (entry->state == VOUCH_FENCING_FAILED &&
		    entry->in_snapshot != VOUCH_YES && strstr(command, said))
			wrong(name, "failed, and is advised again", command);
	}
}

static int ends_with(const char *text, const char *end)
{
	size_t length = strlen(text), least = strlen(end);

	return length >= least && strcmp(text + length - least, end) == 0;
}

/* Whole also with the longest names that there can be. */
static void reason_check(const char *name)
{
	char text[VOUCH_REASON_SIZE];
	uint32_t i;

	for (i = 0; i < evidence.node_count; i++) {
		memset(evidence.nodes[i].name, 'a' + (int)i % 26,
		       VOUCH_NAME_SIZE - 1);
		evidence.nodes[i].name[VOUCH_NAME_SIZE - 1] = '\0';
	}
	memset(evidence.cluster, 'z', VOUCH_NAME_SIZE - 1);
	vouch__refused_reason(&evidence, &verdict, &remedies, text);
	if (!ends_with(text, "vouch explain") &&
	    !ends_with(text, "vouch doctor") &&
	    !ends_with(text, "--reason=TEXT"))
		wrong(name, "cut off", text);
}

static void case_check(const char *name, const struct vouch_summary *summary)
{
	uint32_t i;

	if (summary->count < 2)
		wrong(name, "no advice", summary->sentences[0].text);
	for (i = 0; i < summary->count; i++)
		sentence_check(name, summary->sentences[i].text);
	for (i = 0; i < summary->also_count; i++)
		sentence_check(name, summary->also[i].text);
	if (summary->count > 0 &&
	    (summary->sentences[summary->count - 1]
		     .text[strlen(summary->sentences[summary->count - 1].text) -
			   1] == ':') != (summary->command.text[0] != '\0'))
		wrong(name, "a command that nothing leads to, or none",
		      summary->sentences[summary->count - 1].text);
	command_check(name, summary);
}

/* --- one case of each reason, to be read --- */

static char *described[VOUCH_REASON_COUNT];
static uint32_t open_count[VOUCH_REASON_COUNT];

static uint32_t reason_of(const struct vouch_summary *summary)
{
	const char *code = strrchr(summary->sentences[0].from, ' ');
	uint32_t i = 0;

	while (code && i + 1 < VOUCH_REASON_COUNT &&
	       strcmp(vouch__phrase_code((uint16_t)i), code + 1) != 0)
		i++;
	return i;
}

/* The simplest one is kept. */
static void case_keep(const char *name, const struct vouch_summary *summary)
{
	uint32_t reason = reason_of(summary), open = 0;
	char brief[VOUCH_REASON_SIZE];
	char *text = NULL;
	size_t size;
	FILE *out;
	int i;

	for (i = 0; i < verdict.finding_count; i++)
		open += verdict.findings[i].outcome == VOUCH_UNPROVEN;
	if (described[reason] && open_count[reason] <= open)
		return;
	out = open_memstream(&text, &size);
	if (!out)
		return;
	vouch__refused_reason(&evidence, &verdict, &remedies, brief);
	(void)fprintf(out, "--- %.*s\n\n%s was not promoted.\n",
		      (int)strcspn(name, "."), name,
		      evidence.nodes[evidence.request.candidate].name);
	vouch__summary_write(summary, 0, out);
	(void)fprintf(out, "\ncrm_mon: %s\n\n", brief);
	(void)fclose(out);
	free(described[reason]);
	described[reason] = text;
	open_count[reason] = open;
}

static void file_write(FILE *out)
{
	uint32_t i;

	(void)fputs(
		"Why a node was not promoted: the words for one golden case of "
		"each reason.\nWritten by tests/unit/test_refused_words "
		"--rewrite.\n\n",
		out);
	for (i = 0; i < VOUCH_REASON_COUNT; i++)
		(void)fputs(described[i] ? described[i] : "", out);
}

static void file_check(int rewrite)
{
	static char was[1 << 20];
	char path[PATH_SIZE], *now = NULL;
	size_t size, length;
	FILE *out = open_memstream(&now, &size), *file;

	(void)snprintf(path, sizeof(path), "%s/tests/cases/refused.txt", top());
	file = fopen(path, rewrite ? "w" : "r");
	if (!out || !file) {
		wrong(path, "cannot be opened", "");
		return;
	}
	file_write(out);
	(void)fclose(out);
	if (rewrite) {
		(void)fputs(now, file);
	} else {
		length = fread(was, 1, sizeof(was) - 1, file);
		was[length] = '\0';
		if (strcmp(was, now) != 0)
			wrong(path, "the words are others now",
			      "read them, and run this with --rewrite");
	}
	if (fclose(file) != 0)
		wrong(path, "cannot be written", "");
	free(now);
}

/* The advice to assert that a node is down needs its warning (P6-A1a). */
static void assertion_check(const char *name)
{
	static struct vouch_summary summary;
	struct vouch_refused refused = { .evidence = &evidence,
					 .verdict = &verdict,
					 .remedies = &remedies,
					 .summary = &summary };

	if (case_decide(name))
		VOUCH_EACH (set, remedies.sets, remedies.count)
			if (set->count == 1 &&
			    set->changes[0].kind == VOUCH_CHANGE_CONFIRM)
				vouch__refused_steps(&refused, set);
	if (!strstr(summary.sentences[0].text, "sure that n1 is powered off") ||
	    !strstr(summary.command.text, "assert-down n1"))
		wrong(name, "no warning", summary.command.text);
}

int main(int argc, char **argv)
{
	static char *names[CASES_MAX];
	uint32_t count = case_names(names), vetoes = 0, i;

	rows_check();
	for (i = 0; i < count; i++) {
		struct vouch_summary summary = { .count = 0 };

		if (case_decide(names[i])) {
			vouch__refused_summarize(&evidence, &verdict, &remedies,
						 &summary);
			case_check(names[i], &summary);
			case_keep(names[i], &summary);
			reason_check(names[i]);
			vetoes++;
		}
		free(names[i]);
	}
	if (vetoes == 0)
		wrong("cases", "there is no veto", "");
	assertion_check("device-or-a-timer");
	file_check(argc > 1 && strcmp(argv[1], "--rewrite") == 0);
	for (i = 0; i < VOUCH_REASON_COUNT; i++)
		free(described[i]);
	if (!failed)
		(void)printf("ok refused words: %u refusals\n", vetoes);
	return failed;
}
