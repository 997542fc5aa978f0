/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * Re-clones this node from another member, with its WAL and its tablespaces
 * wherever they are, and can keep the old data. The caller has made sure that
 * nothing in the data directory is needed, and that nobody starts a server on
 * it.
 */
#include <sys/stat.h>

#include "engines/postgresql/archive/archive.h"
#include "engines/postgresql/client/client.h"
#include "engines/postgresql/datadir/datadir.h"
#include "engines/postgresql/files/draft.h"
#include "engines/postgresql/health/health.h"
#include "engines/postgresql/rejoin/rejoin.h"
#include "engines/postgresql/replication/replication.h"
#include "engines/postgresql/server/server.h"

#define PATH_ROOM (VOUCH_PATH_SIZE + 64)
#define MAPPING_ROOM (2 * (VOUCH_PATH_SIZE + PATH_MAX))

enum { LINK_NAME_SIZE = 32, LINK_ROOM = 2 * VOUCH_PATH_SIZE };

/* PostgreSQL's programs truncate a path at 1024 bytes. */
static enum vouch_error_code length_check(const struct vouch_config *config,
					  struct vouch_error *error)
{
	char longest[VOUCH_PATH_SIZE];

	if (VOUCH_BUILD(longest, error,
			"%s/" VOUCH_PG_DRAFT
			".01234567/pg_wal/archive_status/%024d.done",
			config->pgdata, 0) == VOUCH_OK)
		return VOUCH_OK;
	return vouch__error_set(error, VOUCH_E_LIMIT,
				"the parameter 'pgdata' is too long");
}

uint64_t vouch__pg_databases_size(const struct vouch_config *config,
				  const struct vouch_member *member,
				  struct vouch_deadline deadline)
{
	static const char sql[] =
		"SELECT sum(pg_database_size(oid)) FROM pg_database"
		" WHERE has_database_privilege(oid, 'CONNECT')";
	VOUCH_PG_CONNECTION(connection);
	VOUCH_PG_RESULT(result);
	uint64_t bytes;

	if (vouch__pg_connect_member(config, member, deadline, &connection,
				     VOUCH_IGNORED) != VOUCH_OK ||
	    vouch__pg_select(connection, sql, deadline, &result,
			     VOUCH_IGNORED) != VOUCH_OK)
		return 0;
	return vouch__pg_value_u64(result, 0, 0, &bytes) ? bytes : 0;
}

enum vouch_error_code vouch__pg_copy_check(const struct vouch_config *config,
					   const struct vouch_member *member,
					   struct vouch_deadline deadline,
					   struct vouch_pg_places *places,
					   struct vouch_error *error)
{
	VOUCH_TRY(length_check(config, error));
	VOUCH_TRY(vouch__pg_places_read(config, places, error));
	VOUCH_TRY(
		vouch__pg_places_ask(config, member, deadline, places, error));
	return vouch__pg_places_check(config, places, deadline, error);
}

/* pg_basebackup's THERE=HERE, where an equals sign in a path is escaped. */
static void mapping_make(const char *there, const char *here,
			 char text[MAPPING_ROOM])
{
	const char *const paths[] = { there, "=", here };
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
directory_fetch(const struct vouch_files *files,
		const struct vouch_pg_clone *clone,
		const struct vouch_member *member,
		const struct vouch_pg_places *places, const char *draft)
{
	const struct vouch_config *config = files->config;
	VOUCH_LOCAL(char[VOUCH_PG_SPACES_MAX][MAPPING_ROOM], mappings);
	char program[PATH_ROOM], slot[VOUCH_NAME_SIZE];
	char wal[PATH_MAX], here[PATH_MAX], rate[32];
	char source[VOUCH_PG_SOURCE_ROOM + sizeof(VOUCH_PG_KEEPALIVES)];
	const char *argv[2 * VOUCH_PG_SPACES_MAX + 20] = {
		program,
		"--progress",
		"--checkpoint=fast",
		"--wal-method=stream",
		"--label",
		VOUCH_PG_CLONE_LABEL,
		"-D",
		draft,
		"-d",
		source,
	};
	size_t count = 10;

	VOUCH_PG_JOIN(program, config->bindir, "/pg_basebackup");
	VOUCH_TRY(vouch__pg_source_make(config, member, source, files->error));
	strcat(source, VOUCH_PG_KEEPALIVES);
	vouch__pg_slot_name(config, config->node, slot);
	/* On a standby, pg_basebackup creates a temporary slot. */
	if (member == clone->primary) {
		argv[count++] = "--slot";
		argv[count++] = slot;
	}
	VOUCH_PRINT(rate, "--max-rate=%dM", config->clone_rate_mb);
	if (config->clone_rate_mb > 0)
		argv[count++] = rate;
	if (places->log[0] != '\0') {
		VOUCH_TRY(vouch__pg_staging_find(files, places, places->log,
						 wal));
		argv[count++] = "--waldir";
		argv[count++] = wal;
	}
	for (uint32_t i = 0; i < places->count; i++) {
		const struct vouch_pg_space *space = &places->spaces[i];

		if (space->there[0] == '\0')
			continue;
		VOUCH_TRY(vouch__pg_staging_find(files, places, space->here,
						 here));
		mapping_make(space->there, here, (*mappings)[i]);
		argv[count++] = "--tablespace-mapping";
		argv[count++] = (*mappings)[i];
	}
	return vouch__pg_tool_run(config, argv, files->deadline, clone->report,
				  files->error);
}

static enum vouch_error_code backup_draft(const struct vouch_files *files,
					  const struct vouch_pg_clone *clone,
					  const struct vouch_member *member,
					  struct vouch_pg_places *places)
{
	VOUCH_LOCAL(struct vouch_config, draft);
	const struct vouch_files copy = { draft, files->deadline,
					  files->error };

	VOUCH_TRY(vouch__pg_places_ask(files->config, member, files->deadline,
				       places, files->error));
	if (clone->in_place)
		VOUCH_TRY(vouch__pg_old_remove(files, places));
	VOUCH_TRY(vouch__pg_draft_begin(files, places, draft));
	VOUCH_TRY(directory_fetch(files, clone, member, places, draft->pgdata));
	VOUCH_TRY(vouch__pg_manifest_verify(&copy, 0));
	VOUCH_TRY(vouch__pg_relations_verify(&copy));
	VOUCH_TRY(vouch__pg_file_ensure(draft, "standby.signal", files->error));
	return vouch__pg_draft_finish(files, places);
}

/* Returns false, after a warning, if the next source is to be tried. */
static int is_final(enum vouch_error_code code, const struct vouch_files *files,
		    const struct vouch_pg_clone *clone, const char *source)
{
	if (code == VOUCH_OK || vouch__deadline_left_ms(files->deadline) == 0)
		return 1;
	(void)vouch__error_prefix(files->error,
				  "could not clone from %s, so vouch tries the "
				  "next source",
				  source);
	if (clone->warn)
		clone->warn(files->error->text);
	return 0;
}

static enum vouch_error_code sources_try(const struct vouch_files *files,
					 const struct vouch_pg_clone *clone,
					 struct vouch_pg_places *places)
{
	const struct vouch_config *config = files->config;
	enum vouch_error_code code;

	if (clone->restores) {
		code = vouch__pg_restore_draft(files, clone, places);
		if (is_final(code, files, clone, "the backup"))
			return code;
	}
	if (clone->standby) {
		/* The primary may have removed the WAL that this one needs. */
		code = vouch__pg_hears(config, clone->primary,
				       clone->standby->name, files->deadline,
				       VOUCH_IGNORED) == VOUCH_YES
			       ? backup_draft(files, clone, clone->standby,
					      places)
			       : vouch__error_set(files->error, VOUCH_E_STATE,
						  "it is not streaming from "
						  "the primary");
		if (is_final(code, files, clone, clone->standby->name))
			return code;
	}
	return backup_draft(files, clone, clone->primary, places);
}

/* Before the handover to Pacemaker, no monitor would limit the slot. */
static void slot_abandon(const struct vouch_config *config,
			 const struct vouch_member *primary)
{
	enum { ABANDON_MS = 5000 };
	char slot[VOUCH_NAME_SIZE], command[2 * VOUCH_NAME_SIZE];
	VOUCH_PG_RESULT(result);

	vouch__pg_slot_name(config, config->node, slot);
	VOUCH_PG_JOIN3(command, "DROP_REPLICATION_SLOT ", slot, " WAIT");
	/* The caller reports why the base backup has failed. */
	(void)!vouch__pg_ask(config, primary, command,
			     vouch__deadline_in(ABANDON_MS), &result,
			     VOUCH_IGNORED);
}

enum vouch_error_code vouch__pg_copy_draft(const struct vouch_files *files,
					   const struct vouch_pg_clone *clone,
					   struct vouch_pg_places *places)
{
	const struct vouch_config *config = files->config;
	enum vouch_error_code code;

	VOUCH_TRY(vouch__pg_vacancy_check(config, files->error));
	VOUCH_TRY(vouch__pg_copy_check(config, clone->primary, files->deadline,
				       places, files->error));
	VOUCH_TRY(vouch__pg_slot_reserve(config, clone->primary,
					 files->deadline, clone->report,
					 files->error));
	code = sources_try(files, clone, places);
	if (code != VOUCH_OK && vouch__pg_file_is_missing(config, "PG_VERSION"))
		slot_abandon(config, clone->primary);
	return code;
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

/* The links would lead to files that are replaced soon, so the copy gets their
 * targets instead. */
static enum vouch_error_code kept_fill(const struct vouch_files *files,
				       const char *kept,
				       const struct vouch_pg_places *places)
{
	VOUCH_TREE_PATH(wal, files, kept, "pg_wal");
	VOUCH_TREE_PATH(links, files, kept, "pg_tblspc");

	VOUCH_TRY(vouch__tree_copy(files, files->config->pgdata, kept,
				   VOUCH_FOLLOW_TOP));
	if (places->log[0] != '\0')
		VOUCH_TRY(vouch__tree_copy(files, places->log, wal,
					   VOUCH_FOLLOW_TOP));
	VOUCH_EACH (space, places->spaces, places->count) {
		VOUCH_TREE_PATH(link, files, links, space->oid);

		VOUCH_TRY(vouch__tree_copy(files, space->here, link,
					   VOUCH_FOLLOW_TOP));
	}
	return vouch__tree_sync(files, kept);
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
				     vouch_tell *report,
				     struct vouch_error *error)
{
	VOUCH_LOCAL(struct vouch_pg_places, places);
	const struct vouch_files files = { config, deadline, error };
	char draft[LINK_ROOM];

	VOUCH_TRY(vouch__pg_places_read(config, places, error));
	VOUCH_TRY(keep_check(config, path, places, error));
	VOUCH_TRY(vouch__pg_vacancy_check(config, error));
	VOUCH_TRY(vouch__pg_keep_draft(path, draft, sizeof(draft), error));
	VOUCH_TRY(vouch__tree_remove(&files, draft));
	if (report)
		report("copying the data directory, its WAL and its "
		       "tablespaces");
	if (kept_fill(&files, draft, places) != VOUCH_OK) {
		/* An incomplete copy is useless, and may have filled the disk.
		 */
		(void)!vouch__tree_remove(
			VOUCH_FILES(config, deadline, VOUCH_IGNORED), draft);
		return error->code;
	}
	VOUCH_TRY(vouch__tree_rename(&files, draft, path));
	return vouch__tree_sync(&files, path);
}
