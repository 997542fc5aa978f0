/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The evidence of the golden cases: documents that tests/cases/make_evidence.py
 * makes below the build directory. A program that does not find them fails. */
#ifndef TESTS_UNIT_CASE_FILES_H
#define TESTS_UNIT_CASE_FILES_H

#include <dirent.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { CASES_MAX = 1024, CASE_TEXT_MAX = 1 << 20 };

static inline const char *case_directory(void)
{
	static char path[4096];
	const char *build = getenv("TOP_BUILDDIR");

	(void)snprintf(path, sizeof(path), "%s/tests/cases/evidence",
		       build ? build : "build/tree");
	return path;
}

static inline void case_missing(const char *name)
{
	(void)printf("not ok golden cases: there is no %s in %s; "
		     "tests/cases/make_evidence.py makes them\n",
		     name, case_directory());
	exit(1);
}

/* The evidence of a case, for free(). Its name may end in ".json". */
static inline char *case_text(const char *name, size_t *length)
{
	static char text[CASE_TEXT_MAX];
	char path[8192];
	FILE *file;

	(void)snprintf(path, sizeof(path), "%s/%s%s", case_directory(), name,
		       strstr(name, ".json") ? "" : ".json");
	file = fopen(path, "r");
	if (!file) {
		case_missing(name);
		return NULL;
	}
	*length = fread(text, 1, CASE_TEXT_MAX - 1, file);
	text[*length] = '\0';
	(void)fclose(file);
	return strdup(text);
}

static inline int case_by_name(const void *a, const void *b)
{
	return strcmp(*(char *const *)a, *(char *const *)b);
}

/* The names of all cases in their order, each for free(). */
static inline uint32_t case_names(char *names[CASES_MAX])
{
	DIR *directory = opendir(case_directory());
	struct dirent *found;
	uint32_t count = 0;

	while (directory && (found = readdir(directory))) {
		char *end = strstr(found->d_name, ".json");

		if (!end)
			continue;
		if (count == CASES_MAX)
			case_missing("room for so many cases");
		names[count++] =
			strndup(found->d_name, (size_t)(end - found->d_name));
	}
	if (directory)
		(void)closedir(directory);
	if (count == 0)
		case_missing("case");
	qsort(names, count, sizeof(names[0]), case_by_name);
	return count;
}

#endif
