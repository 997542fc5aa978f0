/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Decides every golden case in one process and compares the whole explanation,
 * word for word, with that of the kernel as it is.
 * What differs here differs in the sums of
 * tests/unit/test_kernel_variations, which begin with each case's own verdict.
 *
 * usage: decide_cases EVIDENCE EXPECTED --write     writes what is said of each case
 *        decide_cases EVIDENCE EXPECTED             looks whether the same is said
 *
 * EVIDENCE is the directory that tests/cases/make_evidence.py prints, EXPECTED one
 * that the first form fills. The second form exits with 0 when all agree; otherwise
 * it names the case.
 */
#include <dirent.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "vouch.h"

enum {
	TEXT_MAX = 1 << 20,
	NAME_SIZE = 256,
	CASES_MIN = 50,
	CASES_MAX = 4096,
};

struct golden {
	char name[NAME_SIZE];
	char *evidence;
	char *expected;
};

static struct golden cases[CASES_MAX];
static int case_count;

static char *file_read(const char *directory, const char *name,
		       const char *suffix)
{
	static char text[TEXT_MAX];
	char path[4096];
	size_t length;
	FILE *file;

	(void)snprintf(path, sizeof(path), "%s/%s.%s", directory, name, suffix);
	file = fopen(path, "r");
	if (!file)
		return NULL;
	length = fread(text, 1, TEXT_MAX - 1, file);
	(void)fclose(file);
	text[length] = '\0';
	return strdup(text);
}

static int case_read(const char *directory, const char *file)
{
	struct golden *golden = &cases[case_count];
	const char *dot = strrchr(file, '.');

	if (!dot || strcmp(dot, ".json") != 0)
		return 1;
	if (case_count == CASES_MAX)
		return 0;
	(void)snprintf(golden->name, sizeof(golden->name), "%.*s",
		       (int)(dot - file), file);
	golden->evidence = file_read(directory, golden->name, "json");
	case_count++;
	return golden->evidence != NULL;
}

static int cases_read(const char *directory)
{
	DIR *open = opendir(directory);
	struct dirent *found;
	int ok = 1;

	if (!open)
		return 0;
	while (ok && (found = readdir(open)))
		ok = case_read(directory, found->d_name);
	(void)closedir(open);
	return ok && case_count >= CASES_MIN;
}

static int expected_read(const char *directory)
{
	int i;

	for (i = 0; i < case_count; i++) {
		cases[i].expected = file_read(directory, cases[i].name, "txt");
		if (!cases[i].expected)
			return 0;
	}
	return 1;
}

/* What is said of the case, for vouch_text_free(), or NULL. */
static char *explanation(const struct golden *golden)
{
	char *verdict = NULL, *text = NULL;
	struct vouch_error error;
	enum vouch_decision decision;

	decision = vouch_decide(golden->evidence, strlen(golden->evidence),
				&verdict, &error);
	if (verdict &&
	    vouch_explain(verdict, strlen(verdict), &text, &error) == VOUCH_OK &&
	    (decision == VOUCH_PERMITTED) !=
		    (strncmp(text, "permit", 6) == 0)) {
		vouch_text_free(text);
		text = NULL;
	}
	vouch_text_free(verdict);
	return text;
}

static int expected_write(const char *directory)
{
	char path[4096];
	int i, ok = 1;

	for (i = 0; i < case_count && ok; i++) {
		char *text = explanation(&cases[i]);
		FILE *file;

		(void)snprintf(path, sizeof(path), "%s/%s.txt", directory,
			       cases[i].name);
		file = fopen(path, "w");
		ok = text && file && fputs(text, file) >= 0;
		if (file && fclose(file) != 0)
			ok = 0;
		vouch_text_free(text);
	}
	return ok;
}

static int is_as_expected(const struct golden *golden)
{
	char *text = explanation(golden);
	int ok = text && strcmp(text, golden->expected) == 0;

	vouch_text_free(text);
	return ok;
}

/* Index of the first case that differs, or -1. */
static int first_difference(void)
{
	int i;

	for (i = 0; i < case_count; i++) {
		if (!is_as_expected(&cases[i]))
			return i;
	}
	return -1;
}

int main(int argc, char **argv)
{
	int different;
	int writes = argc == 4 && strcmp(argv[3], "--write") == 0;

	if (argc != 3 && !writes) {
		(void)fprintf(stderr, "usage: decide_cases EVIDENCE EXPECTED "
				      "[--write]\n");
		return 2;
	}
	if (!cases_read(argv[1]) ||
	    !(writes ? expected_write(argv[2]) : expected_read(argv[2]))) {
		(void)fprintf(stderr, "decide_cases: the cases in %s cannot be "
				      "read, or what is said of them in %s\n",
			      argv[1], argv[2]);
		return 2;
	}
	if (writes)
		return 0;
	different = first_difference();
	if (different >= 0)
		(void)printf("%s\n", cases[different].name);
	return different >= 0;
}
