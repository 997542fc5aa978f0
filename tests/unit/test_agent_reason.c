/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Pacemaker shows 127 bytes of a reason, and nothing of the rest. So each text
 * of the agents begins with a sentence that fits, also where all its names are
 * as long as they may be, and what is shown ends with that sentence or with the
 * command to run (P6-O2).
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <dirent.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "resource/agent.h"
#include "kernel/facts/facts.h"

enum { SOURCE_MAX = 1 << 18, TEXT_MAX = 8192 };

static const char tail[] = ". Run: vouch doctor";

static const char *top(void)
{
	const char *directory = getenv("TOP_SRCDIR");

	return directory ? directory : ".";
}

/* --- the texts, as they stand in the sources --- */

/* A conversion becomes a name of 63 bytes, or a number of ten digits. */
static const char *value_add(const char *at, char *text)
{
	char name[VOUCH_NAME_SIZE];

	at += strspn(at, "%.0123456789*l");
	memset(name, 'n', sizeof(name) - 1);
	name[sizeof(name) - 1] = '\0';
	(void)strcat(text, *at == 's' ? name : "4294967295");
	return at + 1;
}

/* The literals that stand side by side, up to the next argument. */
static void literals_read(const char *at, char *text)
{
	int inside = 0;

	text[0] = '\0';
	for (; *at != '\0' && (inside || !strchr(",)", *at)); at++) {
		size_t used = strlen(text);

		if (*at == '"') {
			inside = !inside;
		} else if (inside && at[0] == '%') {
			at = value_add(at, text) - 1;
			/* A macro of inttypes.h stands for the rest. */
			if (*at == '"')
				inside = 0;
		} else if (inside && used + 1 < TEXT_MAX) {
			at += *at == '\\';
			text[used] = *at;
			text[used + 1] = '\0';
		}
	}
}

static void fits(const char *text)
{
	char shown[VOUCH_REASON_SIZE];
	size_t length;

	reason_fit(text, shown);
	length = strlen(shown);
	assert_in_range(length, 1, 127);
	if (strstr(shown, "vouch found a problem on this node"))
		fail_msg("no sentence of this fits: %s", text);
	if (length >= sizeof(tail) - 1 &&
	    strcmp(shown + length - sizeof(tail) + 1, tail) == 0)
		length -= sizeof(tail) - 1;
	/* Word for word, up to the end of a sentence. */
	assert_memory_equal(shown, text, length);
	assert_non_null(strchr(".;: ", text[length]));
}

static uint32_t source_check(const char *path)
{
	static char source[SOURCE_MAX], text[TEXT_MAX];
	static const char call[] = "agent_reason(";
	FILE *file = fopen(path, "r");
	const char *at = source;
	uint32_t count = 0;

	assert_non_null(file);
	source[fread(source, 1, sizeof(source) - 1, file)] = '\0';
	(void)fclose(file);
	while ((at = strstr(at, call)) != NULL) {
		at += sizeof(call) - 1;
		literals_read(at, text);
		/* What is handed on has its text elsewhere. */
		if (strchr(text, ' ') && strncmp(text, "nnn", 3) != 0) {
			fits(text);
			count++;
		}
	}
	return count;
}

static void why_a_server_refuses_comes_before_how_it_was_reached(void **state)
{
	char shown[VOUCH_REASON_SIZE];

	(void)state;
	reason_fit("parameter 'repl_user': n1: connection to server at "
		   "\"fd00:10:86::11\", port 5432 failed: FATAL:  role "
		   "\"somebody_else\" does not exist",
		   shown);
	assert_string_equal(shown, "parameter 'repl_user': n1: role "
				   "\"somebody_else\" does not exist");
}

static uint32_t folder_check(const char *folder)
{
	char path[4096];
	uint32_t count = 0;
	struct dirent *found;
	DIR *directory;

	(void)snprintf(path, sizeof(path), "%s/%s", top(), folder);
	directory = opendir(path);
	assert_non_null(directory);
	while ((found = readdir(directory)) != NULL) {
		const char *end = strrchr(found->d_name, '.');

		if (!end || strcmp(end, ".c") != 0)
			continue;
		(void)snprintf(path, sizeof(path), "%s/%s/%s", top(), folder,
			       found->d_name);
		count += source_check(path);
	}
	(void)closedir(directory);
	return count;
}

static void every_text_begins_with_a_sentence_that_fits(void **state)
{
	(void)state;
	assert_true(folder_check("lib/resource") > 10);
	assert_true(folder_check("lib/resource/actions") > 20);
	assert_true(folder_check("agents/resource") > 0);
	assert_true(folder_check("agents/guard") > 0);
}

static void shown_as(const char *text, const char *expected)
{
	char shown[VOUCH_REASON_SIZE];

	reason_fit(text, shown);
	assert_string_equal(shown, expected);
}

#define LONG                                                                   \
	" and something that takes a good deal more room than there is in "    \
	"the line that Pacemaker shows of it to whoever looks"

static void what_does_not_fit_is_left_out_whole(void **state)
{
	(void)state;
	shown_as("no disk. Run: vouch status (P6-A1)",
		 "no disk. Run: vouch status");
	shown_as("no disk (sda)", "no disk (sda)");
	shown_as("no disk. It is full" LONG "." LONG,
		 "no disk. Run: vouch doctor");
	shown_as("no disk; fix that, then run: vouch start" LONG LONG,
		 "no disk. Run: vouch doctor");
	shown_as("no disk: error 5" LONG LONG, "no disk. Run: vouch doctor");
	shown_as("no" LONG LONG,
		 "vouch found a problem on this node. Run: vouch doctor");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(every_text_begins_with_a_sentence_that_fits),
		cmocka_unit_test(
			why_a_server_refuses_comes_before_how_it_was_reached),
		cmocka_unit_test(what_does_not_fit_is_left_out_whole),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
