/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "engines/postgresql/pg_prewarm.h"

#include <errno.h>
#include <search.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>

#include "engines/postgresql/pg_files.h"
#include "engines/postgresql/pg_holding.h"

/* After the header, each line is DATABASE,TABLESPACE,FILENODE,FORK,BLOCK. */
#define BLOCKS "autoprewarm.blocks"
#define HEADER "<<%010u>>\n"

/* The keys of the set are file node numbers, stored in place of pointers. */
static int number_compare(const void *one, const void *other)
{
	return ((uintptr_t)one > (uintptr_t)other) -
	       ((uintptr_t)one < (uintptr_t)other);
}

static void number_free(void *number)
{
	(void)number;
}

static int number_add(void *set, const char *name)
{
	const uintptr_t number = strtoul(name, NULL, 10);

	return tsearch((void *)number, set, number_compare) ? 0 : ENOMEM;
}

/* A relation with the same number in another database is only not prewarmed. */
static int blocks_copy(FILE *in, FILE *out, void *const *held)
{
	unsigned int count = 0, number;
	char line[128];
	long end;

	(void)fprintf(out, HEADER, count);
	while (fgets(line, sizeof(line), in)) {
		if (sscanf(line, "%*u,%*u,%u,", &number) != 1 ||
		    tfind((void *)(uintptr_t)number, held, number_compare))
			continue;
		(void)fputs(line, out);
		count++;
	}
	end = ftell(out);
	rewind(out);
	(void)fprintf(out, HEADER, count);
	return ferror(in) || fseek(out, end, SEEK_SET) != 0 ? EIO : 0;
}

int vouch__pg_prewarm_prune(const struct vouch_config *config)
{
	char path[VOUCH_PATH_SIZE + sizeof(BLOCKS)], *text = NULL;
	struct vouch_error ignored;
	void *held = NULL;
	FILE *in, *out;
	size_t size;
	int failure;

	(void)snprintf(path, sizeof(path), "%s/" BLOCKS, config->pgdata);
	in = fopen(path, "re");
	if (!in)
		return errno == ENOENT ? 0 : errno;
	out = open_memstream(&text, &size);
	failure = out ? vouch__pg_holding_each(config, number_add, &held)
		      : ENOMEM;
	if (failure == 0)
		failure = blocks_copy(in, out, &held);
	if (out && fclose(out) != 0)
		failure = ENOMEM;
	if (failure == 0 &&
	    vouch__pg_file_replace(config, BLOCKS, text, &ignored) != VOUCH_OK)
		failure = EIO;
	(void)fclose(in);
	tdestroy(held, number_free);
	free(text);
	return failure;
}
