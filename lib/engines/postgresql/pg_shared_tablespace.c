/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "engines/postgresql/pg_shared_tablespace.h"

#include <dirent.h>
#include <string.h>

#include "engines/postgresql/pg_tool.h"

static int has_entries(const char *path)
{
	DIR *directory = opendir(path);
	int entries = 0;

	while (directory && readdir(directory))
		entries++;
	if (directory)
		(void)closedir(directory);
	return entries > 2;
}

enum vouch_error_code
vouch__pg_tablespaces_stage(struct vouch_pg_places *places,
			    struct vouch_error *error)
{
	static const char suffix[] = "/" VOUCH_PG_STAGING;

	for (uint32_t i = 0; i < places->count; i++) {
		char *here = places->spaces[i].here;
		const size_t length = strlen(here);

		if (places->spaces[i].there[0] == '\0' || !has_entries(here))
			continue;
		if (length + sizeof(suffix) > VOUCH_PATH_SIZE)
			return vouch__error_set(error, VOUCH_E_LIMIT,
						"the path %.200s is too long",
						here);
		memcpy(here + length, suffix, sizeof(suffix));
	}
	return VOUCH_OK;
}

int vouch__pg_staging_strip(char *path)
{
	char *last = strrchr(path, '/');

	if (!last || strcmp(last + 1, VOUCH_PG_STAGING) != 0)
		return 0;
	*last = '\0';
	return 1;
}

enum vouch_error_code vouch__pg_tablespaces_unstage(
	const struct vouch_config *config, struct vouch_pg_places *places,
	struct vouch_deadline deadline, struct vouch_error *error)
{
	/* $1 the tablespace, $2 the data directory, $3 the tablespace's OID. */
	static const char script[] =
		"cd \"$1\"; mv " VOUCH_PG_STAGING
		"/PG_* .; rmdir " VOUCH_PG_STAGING
		"; ln -sfT \"$1\" \"$2/pg_tblspc/$3\"; sync . \"$2/pg_tblspc\"";
	enum vouch_error_code code = VOUCH_OK;

	for (uint32_t i = 0; code == VOUCH_OK && i < places->count; i++) {
		struct vouch_pg_space *space = &places->spaces[i];
		const char *const argv[] = { "/bin/sh",	  "-ec",
					     script,	  "sh",
					     space->here, config->pgdata,
					     space->oid,  NULL };

		if (vouch__pg_staging_strip(space->here))
			code = vouch__pg_tool_run(config, argv, deadline, NULL,
						  error);
	}
	return code;
}
