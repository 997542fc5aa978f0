/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include <sys/random.h>

#include "common/crc32c.h"
#include "engines/postgresql/replication/replication.h"

enum { STEM_MAX = VOUCH_PG_NAME_SIZE - 1 - VOUCH_PG_DRAWN - 1, CUT = 41 };

void vouch__pg_name_stem(const char *member, char stem[VOUCH_PG_NAME_SIZE])
{
	size_t length = strlen(member);

	if (length <= STEM_MAX)
		(void)snprintf(stem, VOUCH_PG_NAME_SIZE, "%s", member);
	else
		(void)snprintf(stem, VOUCH_PG_NAME_SIZE, "%.*s~%08x", CUT, member,
			       vouch__crc32c(0, member, length));
}

enum vouch_error_code vouch__pg_name_draw(const char *member,
					  char name[VOUCH_PG_NAME_SIZE],
					  struct vouch_error *error)
{
	unsigned char bytes[VOUCH_PG_DRAWN / 2];
	size_t used;

	vouch__pg_name_stem(member, name);
	if (getrandom(bytes, sizeof(bytes), 0) != (ssize_t)sizeof(bytes))
		return vouch__error_set(error, VOUCH_E_IO,
					"could not generate random bytes for a "
					"standby name: %m");
	used = strlen(name);
	name[used++] = '/';
	for (size_t i = 0; i < sizeof(bytes); i++, used += 2)
		(void)snprintf(name + used, VOUCH_PG_NAME_SIZE - used, "%02x",
			       bytes[i]);
	return VOUCH_OK;
}

/* How much of the text is what was drawn, with its slash: all of it, or nothing. */
static size_t drawn_length(const char *text)
{
	if (text[0] != '/' ||
	    strspn(text + 1, "0123456789abcdef") != VOUCH_PG_DRAWN)
		return 0;
	return 1 + VOUCH_PG_DRAWN;
}

void vouch__pg_name_find(const char *list, const char *suffix,
			 const char *member, char name[VOUCH_PG_NAME_SIZE])
{
	char stem[VOUCH_PG_NAME_SIZE], quoted[VOUCH_PG_NAME_SIZE + 2];
	size_t length;

	vouch__pg_name_stem(member, stem);
	VOUCH_PRINT(quoted, "\"%s", stem);
	length = strlen(quoted);
	for (const char *at = list; (at = strstr(at, quoted)) != NULL; at++) {
		size_t drawn = drawn_length(at + length);

		if (drawn > 0 && at[length + drawn] == '"') {
			(void)snprintf(name, VOUCH_PG_NAME_SIZE, "%.*s",
				       (int)(length - 1 + drawn), at + 1);
			return;
		}
	}
	VOUCH_PRINT(quoted, "\"%s\"", member);
	if (drawn_length(suffix) > 0 && strstr(list, quoted) == NULL)
		(void)snprintf(name, VOUCH_PG_NAME_SIZE, "%.*s%.*s", STEM_MAX,
			       stem, 1 + VOUCH_PG_DRAWN, suffix);
	else
		(void)snprintf(name, VOUCH_PG_NAME_SIZE, "%s", member);
}

/* As vouch writes a list: METHOD k ("name", "name"). Any other is taken for a plain one. */
int vouch__pg_names_are_drawn(const char *list)
{
	const char *at = strchr(list, '(');

	while (at != NULL && at[1] == '"') {
		const char *end = strchr(at + 2, '"');

		if (end == NULL || end - at <= 2 + VOUCH_PG_DRAWN ||
		    drawn_length(end - VOUCH_PG_DRAWN - 1) == 0)
			return 0;
		if (strcmp(end, "\")") == 0)
			return 1;
		at = strncmp(end, "\", ", 3) == 0 ? end + 2 : NULL;
	}
	return 0;
}

int vouch__pg_names_match(const char *drawn, const char *plain)
{
	for (; *drawn != '\0'; drawn++, plain++) {
		size_t length = drawn_length(drawn);

		if (length > 0 && drawn[length] == '"')
			drawn += length;
		if (*drawn != *plain)
			return 0;
	}
	return *plain == '\0';
}
