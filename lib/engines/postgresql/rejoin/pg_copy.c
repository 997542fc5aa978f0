/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * Copying another member's directory in the place of this one, with its log and
 * its tablespaces wherever they lie; and keeping what there was. The caller has
 * made sure that nothing in it is needed, and that nobody starts a server on
 * it.
 */
#include <json-c/json.h>
#include <sys/stat.h>

#include "engines/postgresql/datadir/datadir.h"
#include "engines/postgresql/rejoin/rejoin.h"
#include "engines/postgresql/replication/replication.h"
#include "engines/postgresql/server/server.h"

#define PATH_ROOM (VOUCH_PATH_SIZE + 64)
#define MAPPING_ROOM (4 * VOUCH_PATH_SIZE)

enum { LINK_NAME_SIZE = 32, LINK_ROOM = 2 * VOUCH_PATH_SIZE };

/* PostgreSQL's programs truncate a path at 1024 bytes. pg_basebackup would fail
 * only after the data directory was emptied. */
static enum vouch_error_code length_check(const struct vouch_config *config,
					  struct vouch_error *error)
{
	char longest[VOUCH_PATH_SIZE];

	if (VOUCH_BUILD(longest, error, "%s/pg_wal/archive_status/%024d.done",
			config->pgdata, 0) == VOUCH_OK)
		return VOUCH_OK;
	return vouch__error_set(error, VOUCH_E_LIMIT,
				"the parameter 'pgdata' is too long");
}

enum vouch_error_code vouch__pg_copy_possible(const struct vouch_config *config,
					      const struct vouch_member *member,
					      struct vouch_deadline deadline,
					      struct json_object *known,
					      struct json_object **places,
					      struct vouch_error *error)
{
	VOUCH_LOCAL(struct vouch_pg_places, found);

	*places = NULL;
	VOUCH_TRY(vouch__pg_places_decode(known, found, error));
	VOUCH_TRY(length_check(config, error));
	VOUCH_TRY(vouch__pg_places_read(config, found, error));
	VOUCH_TRY(vouch__pg_places_ask(config, member, deadline, found, error));
	VOUCH_TRY(vouch__pg_places_check(config, found, deadline, error));
	*places = vouch__pg_places_encode(found);
	if (!*places)
		return VOUCH_NO_MEMORY(error);
	return VOUCH_OK;
}

/* The directory itself comes last: a tablespace may lie in it. In place: each
 * may be a disk of its own, or the only one. */
static enum vouch_error_code places_empty(const struct vouch_config *config,
					  const struct vouch_pg_places *places,
					  struct vouch_deadline deadline,
					  struct vouch_error *error)
{
	const char *argv[VOUCH_PG_SPACES_MAX + 24] = { "/usr/bin/find", "-H" };
	char own[32];
	struct stat seen;
	size_t count = 2;

	if (places->log[0] != '\0' && stat(places->log, &seen) == 0)
		argv[count++] = places->log;
	for (uint32_t i = 0; i < places->count; i++)
		if (stat(places->spaces[i].here, &seen) == 0)
			argv[count++] = places->spaces[i].here;
	argv[count++] = config->pgdata;
	argv[count++] = "-mindepth";
	argv[count++] = "1";
	argv[count++] = "-xdev";
	/* Another major version's part of a tablespace stays. */
	VOUCH_PRINT(own, "*/PG_%d_*", places->major);
	argv[count++] = "(";
	argv[count++] = "-path";
	argv[count++] = own;
	argv[count++] = "-o";
	argv[count++] = "!";
	argv[count++] = "-path";
	argv[count++] = "*/PG_[0-9][0-9]_[0-9]*";
	argv[count++] = ")";
	argv[count++] = "-delete";
	return vouch__pg_tool_run(config, argv, deadline, NULL, error);
}

/* pg_basebackup's THERE=HERE, where an equals sign in a path is escaped. */
static void mapping_make(const struct vouch_pg_space *space,
			 char text[MAPPING_ROOM])
{
	const char *const paths[] = { space->there, "=", space->here };
	size_t used = 0;

	for (size_t i = 0; i < 3; i++)
		for (const char *at = paths[i]; *at != '\0'; at++) {
			if (*at == '=' && i != 1)
				text[used++] = '\\';
			text[used++] = *at;
		}
	text[used] = '\0';
}

static enum vouch_error_code
directory_fetch(const struct vouch_config *config, const char *source,
		const struct vouch_pg_places *places,
		struct vouch_deadline deadline, vouch_tell *tell,
		struct vouch_error *error)
{
	VOUCH_LOCAL(char[VOUCH_PG_SPACES_MAX][MAPPING_ROOM], mappings);
	char program[PATH_ROOM], slot[VOUCH_NAME_SIZE];
	const char *argv[2 * VOUCH_PG_SPACES_MAX + 16] = {
		program,
		"--progress",
		"--checkpoint=fast",
		"--wal-method=stream",
		"--slot",
		slot,
		"-D",
		config->pgdata,
		"-d",
		source,
	};
	size_t count = 10;

	VOUCH_PG_JOIN(program, config->bindir, "/pg_basebackup");
	vouch__pg_slot_name(config, config->node, slot);
	if (places->log[0] != '\0') {
		argv[count++] = "--waldir";
		argv[count++] = places->log;
	}
	for (uint32_t i = 0; i < places->count; i++) {
		const struct vouch_pg_space *space = &places->spaces[i];

		if (space->there[0] == '\0' ||
		    strcmp(space->there, space->here) == 0)
			continue;
		mapping_make(space, (*mappings)[i]);
		argv[count++] = "--tablespace-mapping";
		argv[count++] = (*mappings)[i];
	}
	return vouch__pg_tool_run(config, argv, deadline, tell, error);
}

enum vouch_error_code vouch__pg_copy(const struct vouch_config *config,
				     const struct vouch_member *member,
				     struct json_object *known,
				     struct vouch_deadline deadline,
				     vouch_tell *tell,
				     struct vouch_error *error)
{
	VOUCH_LOCAL(struct vouch_pg_places, places);
	char source[VOUCH_PG_SOURCE_ROOM];

	VOUCH_TRY(vouch__pg_vacancy_check(config, error));
	VOUCH_TRY(length_check(config, error));
	VOUCH_TRY(vouch__pg_source_make(config, member, source, error));

	VOUCH_TRY(vouch__pg_places_decode(known, places, error));
	VOUCH_TRY(
		vouch__pg_places_ask(config, member, deadline, places, error));
	VOUCH_TRY(vouch__pg_places_check(config, places, deadline, error));
	VOUCH_TRY(
		vouch__pg_slot_reserve(config, member, deadline, tell, error));
	VOUCH_TRY(places_empty(config, places, deadline, error));
	VOUCH_TRY(vouch__pg_tablespaces_stage(places, error));
	VOUCH_TRY(
		directory_fetch(config, source, places, deadline, tell, error));
	VOUCH_TRY(
		vouch__pg_tablespaces_unstage(config, places, deadline, error));
	return vouch__pg_file_ensure(config, "standby.signal", error);
}

/* --- what there was ---------------------------------------------------- */

static int lies_in(const char *path, const char *directory)
{
	size_t length = strlen(directory);

	return length > 0 && strncmp(path, directory, length) == 0 &&
	       (path[length] == '/' || path[length] == '\0');
}

static enum vouch_error_code keep_check(const struct vouch_config *config,
					const char *path,
					const struct vouch_pg_places *places,
					struct vouch_error *error)
{
	int is_within =
		lies_in(path, config->pgdata) || lies_in(path, places->log);
	struct stat seen;

	if (path[0] != '/' || strstr(path, "/..") != NULL)
		return vouch__error_set(error, VOUCH_E_ARGUMENT,
					"--keep requires an absolute path "
					"without '..'");
	if (strlen(path) + sizeof(VOUCH_PG_KEEP_DRAFT) + LINK_NAME_SIZE >
	    LINK_ROOM)
		return vouch__error_set(error, VOUCH_E_LIMIT,
					"the path %.200s is too long", path);
	for (uint32_t i = 0; i < places->count; i++)
		is_within |= lies_in(path, places->spaces[i].here);
	if (is_within)
		return vouch__error_set(error, VOUCH_E_ARGUMENT,
					"the --keep directory must be outside "
					"the data directory, the WAL directory "
					"and all tablespaces");
	if (lstat(path, &seen) == 0)
		return vouch__error_set(error, VOUCH_E_ARGUMENT,
					"%s already exists. --keep requires "
					"the name of a new directory",
					path);
	return VOUCH_OK;
}

static enum vouch_error_code tree_copy(const struct vouch_config *config,
				       const char *from, const char *to,
				       struct vouch_deadline deadline,
				       vouch_tell *tell,
				       struct vouch_error *error)
{
	/* -H: where `from` itself is a link, what it leads to is copied. */
	const char *argv[] = { "/bin/cp",
			       "--archive",
			       "-H",
			       "--reflink=auto",
			       "--no-target-directory",
			       from,
			       to,
			       NULL };

	return vouch__pg_tool_run(config, argv, deadline, tell, error);
}

/* The link would lead to what is replaced soon: its place takes what it leads
 * to. */
static enum vouch_error_code
link_keep(const struct vouch_config *config, const char *path, const char *name,
	  const char *from, struct vouch_deadline deadline, vouch_tell *tell,
	  struct vouch_error *error)
{
	char link[LINK_ROOM];
	const char *argv[] = { "/bin/rm", link, NULL };

	VOUCH_TRY(VOUCH_BUILD(link, error, "%s/%s", path, name));
	VOUCH_TRY(vouch__pg_tool_run(config, argv, deadline, NULL, error));
	return tree_copy(config, from, link, deadline, tell, error);
}

static enum vouch_error_code
draft_fill(const struct vouch_config *config, const char *draft,
	   const struct vouch_pg_places *places, struct vouch_deadline deadline,
	   vouch_tell *tell, struct vouch_error *error)
{
	char name[LINK_NAME_SIZE];

	VOUCH_TRY(tree_copy(config, config->pgdata, draft, deadline, tell,
			    error));
	if (places->log[0] != '\0')
		VOUCH_TRY(link_keep(config, draft, "pg_wal", places->log,
				    deadline, tell, error));
	for (uint32_t i = 0; i < places->count; i++) {
		VOUCH_PG_JOIN(name, "pg_tblspc/", places->spaces[i].oid);
		VOUCH_TRY(link_keep(config, draft, name, places->spaces[i].here,
				    deadline, tell, error));
	}
	return vouch__pg_tool_run(config, VOUCH_LIST("/bin/sync", "-f", draft),
				  deadline, NULL, error);
}

static enum vouch_error_code draft_remove(const struct vouch_config *config,
					  const char *draft,
					  struct vouch_deadline deadline,
					  struct vouch_error *error)
{
	return vouch__pg_tool_run(
		config,
		VOUCH_LIST("/bin/rm", "-rf", "--one-file-system", draft),
		deadline, NULL, error);
}

enum vouch_error_code vouch__pg_keep_draft(const char *path, char *draft,
					   size_t size,
					   struct vouch_error *error)
{
	size_t length = strlen(path);

	while (length > 1 && path[length - 1] == '/')
		length--;
	return vouch__build(draft, size, error, "%.*s" VOUCH_PG_KEEP_DRAFT,
			    (int)length, path);
}

enum vouch_error_code vouch__pg_keep(const struct vouch_config *config,
				     const char *path,
				     struct vouch_deadline deadline,
				     vouch_tell *tell,
				     struct vouch_error *error)
{
	VOUCH_LOCAL(struct vouch_pg_places, places);
	char draft[LINK_ROOM];

	VOUCH_TRY(vouch__pg_places_read(config, places, error));
	VOUCH_TRY(keep_check(config, path, places, error));
	VOUCH_TRY(vouch__pg_vacancy_check(config, error));
	VOUCH_TRY(vouch__pg_keep_draft(path, draft, sizeof(draft), error));
	VOUCH_TRY(draft_remove(config, draft, deadline, error));
	if (draft_fill(config, draft, places, deadline, tell, error) !=
	    VOUCH_OK) {
		/* An incomplete copy is useless, and may have filled the disk.
		 */
		(void)!draft_remove(config, draft, deadline, VOUCH_IGNORED);
		return error->code;
	}
	VOUCH_TRY(vouch__pg_tool_run(
		config,
		VOUCH_LIST("/bin/mv", "--no-target-directory", draft, path),
		deadline, NULL, error));
	return vouch__pg_tool_run(config, VOUCH_LIST("/bin/sync", "-f", path),
				  deadline, NULL, error);
}
