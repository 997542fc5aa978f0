/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file builds the draft of a data directory, and swaps it in. */
#include "engines/postgresql/files/draft.h"

#include <fnmatch.h>

#include "common/file_system.h"
#include "common/os/processes.h"
#include "engines/postgresql/inventory/inventory.h"

#define CONTROL "global/pg_control"

int vouch__pg_is_draft_name(const char *name)
{
	return fnmatch("@(" VOUCH_PG_DRAFTS ")", name, FNM_EXTMATCH) == 0;
}

int vouch__pg_draft_exists(const struct vouch_config *config)
{
	VOUCH_EACH_ENTRY (entry, config->pgdata)
		if (vouch__pg_is_draft_name(entry->d_name))
			return 1;
	return 0;
}

/* Declares `path` as the draft's directory in the data directory. */
#define DRAFT_PATH(path, files, places)                                        \
	char path[PATH_MAX];                                                   \
	VOUCH_TRY(VOUCH_BUILD(path, (files)->error, "%s/" VOUCH_PG_DRAFT "%s", \
			      (files)->config->pgdata, (places)->attempt))

static int matches(const char *pattern, const char *path)
{
	return fnmatch(pattern, path, FNM_EXTMATCH | FNM_LEADING_DIR) == 0;
}

static int is_of_postgresql(const char *path)
{
	return matches("@(" VOUCH_PG_SUBDIRECTORIES ")", path);
}

/* clang-format off */
#define RELATION "?(t+([0-9])_)+([0-9])?(_fsm|_vm|_init)?(.+([0-9]))"
#define BASE "@(base|pg_tblspc/+([0-9])/PG_+([0-9_]))"
#define STORE "@(pg_xact|pg_commit_ts|pg_notify|pg_serial|pg_subtrans|pg_twophase|pg_multixact/@(members|offsets))"

static const struct contents {
	const char *directory, *entries;
} contents[] = {
	{ "pg_wal",
	  "@(" VOUCH_PG_HEX8 "@(.history|" VOUCH_PG_HEX8 VOUCH_PG_HEX8
	  "?(.partial|." VOUCH_PG_HEX8 ".backup))?(.unarchived|.new|.tmp)|"
	  "archive_status|summaries|xlogtemp.*|RECOVERYXLOG*|RECOVERYHISTORY*|"
	  "vouch-asked.*|vouch-fetched|" VOUCH_PG_DRAFTS ")" },
	{ "pg_wal/archive_status", "*.@(ready|done|hidden)?(.new)" },
	{ "pg_wal/summaries", "*.summary" },
	{ BASE, "@(+([0-9])|pgsql_tmp*)" },
	{ "@(global|" BASE "/+([0-9]))",
	  "@(" RELATION "|PG_VERSION|pg_control?(.new)|pg_filenode.map?(.tmp)|"
	  "pg_internal.init?(.+([0-9]))|pgsql_tmp*)" },
	{ STORE, "+([0-9A-F])" },
	{ "pg_multixact", "@(members|offsets)" },
	{ "pg_logical", "@(mappings|snapshots|replorigin_checkpoint*)" },
	{ "pg_replslot", "+([a-z0-9_])?(.tmp)" },
	{ "pg_stat", "*.@(stat|tmp)" },
	{ "pg_tblspc", "+([0-9])" },
	{ "pg_tblspc/+([0-9])", "*" }, /* a re-clone leaves others in place */
};
/* clang-format on */

static const char *entries_of(const char *directory)
{
	VOUCH_EACH (one, contents, VOUCH_COUNT(contents))
		if (fnmatch(one->directory, directory, FNM_EXTMATCH) == 0)
			return one->entries;
	return NULL;
}

int vouch__pg_knows_entries(const char *directory)
{
	return entries_of(directory) != NULL;
}

int vouch__pg_is_foreign(const char *path)
{
	char directory[PATH_MAX], name[PATH_MAX];

	for (const char *at = path; (at = strchr(at, '/')) != NULL; at++) {
		const char *entries;

		VOUCH_PRINT(directory, "%.*s", (int)(at - path), path);
		VOUCH_PRINT(name, "%.*s", (int)strcspn(at + 1, "/"), at + 1);
		entries = entries_of(directory);
		if (!entries || strcmp(name, "lost+found") == 0)
			return 0;
		if (fnmatch(entries, name, FNM_EXTMATCH) != 0)
			return 1;
	}
	return 0;
}

static enum vouch_error_code presence_check(const struct vouch_files *files,
					    const char *directory,
					    const char *name)
{
	VOUCH_TREE_PATH(path, files, directory, name);
	mode_t mode;

	VOUCH_TRY(vouch__tree_mode(files, path, VOUCH_FOLLOW_NONE, &mode));
	if (mode != 0)
		return VOUCH_OK;
	return vouch__error_set(files->error, VOUCH_E_STATE,
				"the new data directory lacks %.300s. Check "
				"that all file systems are mounted",
				path);
}

/* --- the WAL directory and the tablespaces -------------------------------- */

struct part {
	const struct vouch_files *files;
	const char *draft, *attempt;
	const char *place;
	const char *pattern; /* the database's entries; all others stay */
	char staging[PATH_MAX];
	char link[PATH_MAX]; /* in the draft */
};

typedef enum vouch_error_code part_work(const struct part *part);

static enum vouch_error_code part_run(struct part *part, const char *link,
				      const char *oid, part_work *work)
{
	const struct vouch_files *files = part->files;

	VOUCH_TRY(VOUCH_BUILD(part->staging, files->error,
			      "%s/" VOUCH_PG_STAGING "%s", part->place,
			      part->attempt));
	VOUCH_TRY(VOUCH_BUILD(part->link, files->error, "%s/%s%s", part->draft,
			      link, oid));
	return work(part);
}

static enum vouch_error_code each_part(const struct vouch_files *files,
				       const struct vouch_pg_places *places,
				       part_work *work)
{
	DRAFT_PATH(draft, files, places);
	struct part part = { .files = files,
			     .draft = draft,
			     .attempt = places->attempt,
			     .place = places->log,
			     .pattern = "@(" VOUCH_PG_WAL_ENTRIES ")" };
	char version[32];

	if (places->log[0] != '\0')
		VOUCH_TRY(part_run(&part, "pg_wal", "", work));
	VOUCH_PRINT(version, "PG_%d_*", places->major);
	part.pattern = version;
	VOUCH_EACH (space, places->spaces, places->count) {
		part.place = space->here;
		VOUCH_TRY(part_run(&part, "pg_tblspc/", space->oid, work));
	}
	return VOUCH_OK;
}

static enum vouch_error_code part_sync(const struct part *part)
{
	return vouch__tree_sync(part->files, part->place);
}

static enum vouch_error_code all_sync(const struct vouch_files *files,
				      const struct vouch_pg_places *places)
{
	VOUCH_TRY(each_part(files, places, part_sync));
	return vouch__tree_sync(files, files->config->pgdata);
}

/* --- creating and removing a draft ---------------------------------------- */

static enum vouch_error_code staging_remove(const struct part *part)
{
	return vouch__tree_remove_matching(part->files, part->place,
					   "@(" VOUCH_PG_DRAFTS ")");
}

/* The part in the data directory goes last, since it shows that others exist.
 */
enum vouch_error_code
vouch__pg_draft_remove(const struct vouch_files *files,
		       const struct vouch_pg_places *places)
{
	VOUCH_TRY(each_part(files, places, staging_remove));
	return vouch__tree_remove_matching(files, files->config->pgdata,
					   "@(" VOUCH_PG_DRAFTS ")");
}

enum vouch_error_code vouch__pg_draft_tidy(const struct vouch_files *files)
{
	VOUCH_LOCAL(struct vouch_pg_places, places);

	if (!vouch__pg_draft_exists(files->config))
		return VOUCH_OK;
	VOUCH_TRY(vouch__pg_places_read(files->config, places, files->error));
	return vouch__pg_draft_remove(files, places);
}

static enum vouch_error_code staging_make(const struct part *part)
{
	VOUCH_TRY(vouch__tree_make(part->files, part->place, 0700));
	return vouch__tree_make(part->files, part->staging, 0700);
}

static enum vouch_error_code attempt_name(const struct vouch_config *config,
					  struct vouch_pg_places *places,
					  struct vouch_config *draft,
					  struct vouch_error *error)
{
	uint32_t number;

	if (!vouch__random_fill(&number, sizeof(number)))
		return vouch__error_set(error, VOUCH_E_IO,
					"could not generate a random name: %m");
	VOUCH_PRINT(places->attempt, ".%08" PRIX32, number);
	*draft = *config;
	if (config->config_file[0] == '\0')
		VOUCH_TRY(VOUCH_BUILD(draft->config_file, error,
				      "%s/postgresql.conf", config->pgdata));
	return VOUCH_BUILD(draft->pgdata, error, "%s/" VOUCH_PG_DRAFT "%s",
			   config->pgdata, places->attempt);
}

/* PostgreSQL's programs take group access from the directory's mode. */
enum vouch_error_code vouch__pg_draft_begin(const struct vouch_files *files,
					    struct vouch_pg_places *places,
					    struct vouch_config *draft)
{
	const char *pgdata = files->config->pgdata;
	mode_t mode;

	VOUCH_TRY(attempt_name(files->config, places, draft, files->error));
	VOUCH_TRY(vouch__pg_draft_remove(files, places));
	VOUCH_TRY(vouch__tree_make(files, pgdata, 0700));
	VOUCH_TRY(vouch__tree_mode(files, pgdata, VOUCH_FOLLOW_TOP, &mode));
	VOUCH_TRY(vouch__tree_make(files, draft->pgdata, 0700));
	VOUCH_TRY(vouch__tree_chmod(files, draft->pgdata, mode & 02750));
	return each_part(files, places, staging_make);
}

/* pg_basebackup would resolve ".." without regard to links. */
enum vouch_error_code
vouch__pg_staging_find(const struct vouch_files *files,
		       const struct vouch_pg_places *places, const char *place,
		       char real[PATH_MAX])
{
	char path[PATH_MAX];

	VOUCH_TRY(VOUCH_BUILD(path, files->error, "%s/" VOUCH_PG_STAGING "%s",
			      place, places->attempt));
	return realpath(path, real) ? VOUCH_OK
				    : vouch__tree_fail(files, "access", path);
}

/* --- the copy that pg_rewind works on ------------------------------------- */

/* Crash recovery may need an extension's files, but no server log. */
static int is_needed(const struct vouch_found *entry)
{
	if (vouch__pg_is_draft_name(entry->name) ||
	    matches("@(log|pg_log|postmaster.pid)", entry->inner))
		return 0;
	if (S_ISLNK(entry->status.stx_mode) &&
	    matches("@(pg_wal|pg_tblspc/*)", entry->inner))
		return 0;
	if (is_of_postgresql(entry->inner) ||
	    strcmp(entry->inner, "postgresql.auto.conf") == 0)
		return 1;
	return (S_ISREG(entry->status.stx_mode) ||
		(S_ISDIR(entry->status.stx_mode) && !entry->is_mount)) &&
	       faccessat(AT_FDCWD, entry->path, R_OK, AT_EACCESS) == 0;
}

struct filling {
	const char *to;
	const char *pattern; /* the database's entries */
	int in_place;
};

/* A link, or a file of another user, would not be writable in the draft. */
static enum vouch_error_code entry_bring(const struct vouch_found *entry,
					 const char *to)
{
	const struct filling *filling = entry->data;

	if (filling->in_place && matches(filling->pattern, entry->inner) &&
	    !S_ISLNK(entry->status.stx_mode) &&
	    entry->status.stx_uid == geteuid())
		return vouch__tree_move(entry->files, entry->path, to);
	return vouch__tree_copy(entry->files, entry->path, to,
				VOUCH_FOLLOW_ALL);
}

/* pg_rewind fails on a read-only file, and writes through a link. */
static enum vouch_error_code data_entry_bring(struct vouch_found *entry)
{
	const struct vouch_files *files = entry->files;
	const struct filling *filling = entry->data;
	VOUCH_TREE_PATH(to, files, filling->to, entry->inner);
	mode_t mode;

	entry->is_skipped = entry->depth > 0 && !is_needed(entry);
	if (entry->depth == 0 || entry->is_skipped)
		return VOUCH_OK;
	VOUCH_TRY(
		vouch__tree_mode(files, entry->path, VOUCH_FOLLOW_TOP, &mode));
	if (mode == 0)
		return VOUCH_OK;
	if (S_ISDIR(entry->status.stx_mode))
		VOUCH_TRY(vouch__tree_make(files, to, 0700));
	else
		VOUCH_TRY(entry_bring(entry, to));
	return vouch__tree_chmod(files, to, mode | S_IWUSR);
}

static enum vouch_error_code part_entry_bring(struct vouch_found *entry)
{
	const struct filling *filling = entry->data;
	VOUCH_TREE_PATH(to, entry->files, filling->to, entry->inner);

	entry->is_skipped = entry->depth > 0;
	return matches(filling->pattern, entry->inner) ? entry_bring(entry, to)
						       : VOUCH_OK;
}

static enum vouch_error_code part_fill(const struct part *part, int in_place)
{
	const struct filling filling = { part->staging, part->pattern,
					 in_place };
	const struct vouch_walk walk = { VOUCH_FOLLOW_TOP, part_entry_bring,
					 NULL, &filling };

	VOUCH_TRY(vouch__tree_walk(part->files, part->place, &walk));
	return vouch__tree_link(part->files, part->staging, part->link);
}

static enum vouch_error_code part_copy(const struct part *part)
{
	return part_fill(part, 0);
}

static enum vouch_error_code part_move(const struct part *part)
{
	return part_fill(part, 1);
}

/* pg_control is durably gone before any other file is. */
static enum vouch_error_code control_move(const struct vouch_files *files,
					  const char *draft)
{
	VOUCH_TREE_PATH(from, files, files->config->pgdata, CONTROL);
	VOUCH_TREE_PATH(global, files, draft, "global");
	VOUCH_TREE_PATH(to, files, draft, CONTROL);

	VOUCH_TRY(vouch__tree_make(files, global, 0700));
	VOUCH_TRY(vouch__tree_move(files, from, to));
	return vouch__tree_sync(files, draft);
}

enum vouch_error_code vouch__pg_draft_fill(const struct vouch_files *files,
					   const struct vouch_pg_places *places,
					   int in_place)
{
	DRAFT_PATH(draft, files, places);
	const struct filling filling = { draft,
					 "@(" VOUCH_PG_SUBDIRECTORIES ")",
					 in_place };
	const struct vouch_walk walk = { VOUCH_FOLLOW_TOP, data_entry_bring,
					 NULL, &filling };

	if (in_place)
		VOUCH_TRY(control_move(files, draft));
	VOUCH_TRY(vouch__tree_walk(files, files->config->pgdata, &walk));
	return each_part(files, places, in_place ? part_move : part_copy);
}

/* --- finishing a draft ---------------------------------------------------- */

/* A tablespace that the primary has dropped has no link. */
static enum vouch_error_code link_check(const struct part *part)
{
	mode_t mode;

	VOUCH_TRY(vouch__tree_mode(part->files, part->link, VOUCH_FOLLOW_NONE,
				   &mode));
	if (mode == 0 || vouch__path_is_same(part->link, part->staging))
		return VOUCH_OK;
	return vouch__error_set(part->files->error, VOUCH_E_STATE,
				"%.200s is not a symbolic link to %.200s",
				part->link, part->staging);
}

enum vouch_error_code
vouch__pg_draft_check(const struct vouch_files *files,
		      const struct vouch_pg_places *places)
{
	DRAFT_PATH(draft, files, places);

	VOUCH_TRY(presence_check(files, draft, CONTROL));
	return each_part(files, places, link_check);
}

/* A part that lies inside the data directory may have been copied twice. */
static enum vouch_error_code duplicate_remove(const struct part *part)
{
	const char *pgdata = part->files->config->pgdata;
	const char *inner = vouch__path_below(part->place, pgdata);
	char path[PATH_MAX];

	if (!inner || strstr(inner, ".."))
		return VOUCH_OK;
	VOUCH_TRY(VOUCH_BUILD(path, part->files->error, "%s/%s", part->draft,
			      inner));
	return vouch__tree_remove_matching(part->files, path, part->pattern);
}

static enum vouch_error_code part_finish(const struct part *part)
{
	VOUCH_TREE_PATH(finished, part->files, part->place, VOUCH_PG_STAGING);
	mode_t mode;

	VOUCH_TRY(duplicate_remove(part));
	/* A dropped tablespace may share its location with a new one. */
	VOUCH_TRY(vouch__tree_mode(part->files, finished, VOUCH_FOLLOW_NONE,
				   &mode));
	if (mode == 0 || access(part->staging, F_OK) == 0)
		VOUCH_TRY(vouch__tree_rename(part->files, part->staging,
					     finished));
	VOUCH_TRY(vouch__tree_mode(part->files, part->link, VOUCH_FOLLOW_NONE,
				   &mode));
	return mode == 0
		       ? VOUCH_OK
		       : vouch__tree_link(part->files, part->place, part->link);
}

enum vouch_error_code vouch__pg_draft_finish(const struct vouch_files *files,
					     struct vouch_pg_places *places)
{
	VOUCH_TREE_PATH(finished, files, files->config->pgdata, VOUCH_PG_DRAFT);
	DRAFT_PATH(draft, files, places);

	VOUCH_TRY(vouch__pg_draft_check(files, places));
	VOUCH_TRY(each_part(files, places, part_finish));
	VOUCH_TRY(vouch__tree_rename(files, draft, finished));
	places->attempt[0] = '\0';
	return all_sync(files, places);
}

/* --- removing the old files ----------------------------------------------- */

static int is_mounted_directory(const struct vouch_found *entry)
{
	return entry->is_mount && S_ISDIR(entry->status.stx_mode);
}

/* Only a file system that has PostgreSQL's files is emptied. */
static enum vouch_error_code old_entry_choose(struct vouch_found *entry)
{
	entry->is_skipped =
		entry->depth > 0 && (vouch__pg_is_draft_name(entry->name) ||
				     (is_mounted_directory(entry) &&
				      !is_of_postgresql(entry->inner)));
	return VOUCH_OK;
}

static enum vouch_error_code old_entry_remove(struct vouch_found *entry)
{
	if (entry->depth == 0)
		return VOUCH_OK;
	return entry->is_mount ? vouch__tree_sync(entry->files, entry->path)
			       : vouch__entry_remove(entry);
}

static enum vouch_error_code old_part_remove(const struct part *part)
{
	return vouch__tree_remove_matching(part->files, part->place,
					   part->pattern);
}

enum vouch_error_code vouch__pg_old_remove(const struct vouch_files *files,
					   const struct vouch_pg_places *places)
{
	static const struct vouch_walk walk = { VOUCH_FOLLOW_TOP,
						old_entry_choose,
						old_entry_remove, NULL };
	VOUCH_TREE_PATH(control, files, files->config->pgdata, CONTROL);

	VOUCH_TRY(vouch__tree_remove(files, control));
	VOUCH_TRY(each_part(files, places, old_part_remove));
	return vouch__tree_walk(files, files->config->pgdata, &walk);
}

/* Returns why the entry cannot be removed, or NULL. */
static const char *obstacle_of(const struct vouch_found *entry,
			       const char *parent)
{
	struct stat seen;

	if (faccessat(AT_FDCWD, parent, W_OK | X_OK, AT_EACCESS) != 0)
		return strerror(errno);
	if (entry->status.stx_attributes &
	    (STATX_ATTR_IMMUTABLE | STATX_ATTR_APPEND))
		return "it is immutable or append-only";
	if (entry->status.stx_uid != geteuid() && stat(parent, &seen) == 0 &&
	    (seen.st_mode & S_ISVTX) && seen.st_uid != geteuid())
		return "its directory has the sticky bit";
	return entry->is_mount ? "it is a mount point" : NULL;
}

/* A directory that the user cannot read ends the walk with an error. */
static enum vouch_error_code old_entry_check(struct vouch_found *entry)
{
	char parent[PATH_MAX];
	const char *obstacle;

	if (entry->depth == 0 || is_mounted_directory(entry))
		return VOUCH_OK;
	VOUCH_PRINT(parent, "%.*s",
		    (int)(strlen(entry->path) - strlen(entry->name) - 1),
		    entry->path);
	obstacle = obstacle_of(entry, parent);
	if (!obstacle)
		return VOUCH_OK;
	return vouch__error_set(
		entry->files->error, VOUCH_E_STATE,
		"the user %s cannot remove %.60s in %.200s: %s. Let that user "
		"remove the file, or move the file away",
		entry->files->config->system_user, entry->name, parent,
		obstacle);
}

static enum vouch_error_code part_entry_choose(struct vouch_found *entry)
{
	entry->is_skipped =
		entry->depth > 0 &&
		(entry->is_mount || !matches(entry->data, entry->inner));
	return VOUCH_OK;
}

static enum vouch_error_code old_part_check(const struct part *part)
{
	const struct vouch_walk walk = { VOUCH_FOLLOW_TOP, part_entry_choose,
					 old_entry_check, part->pattern };

	return vouch__tree_walk(part->files, part->place, &walk);
}

enum vouch_error_code vouch__pg_old_check(const struct vouch_files *files,
					  const struct vouch_pg_places *places)
{
	static const struct vouch_walk walk = { VOUCH_FOLLOW_TOP,
						old_entry_choose,
						old_entry_check, NULL };

	VOUCH_TRY(each_part(files, places, old_part_check));
	return vouch__tree_walk(files, files->config->pgdata, &walk);
}

/* --- the swap ------------------------------------------------------------- */

struct move {
	const char *to, *pattern;
};

/* The primary may have had an abandoned draft, which was copied too. */
static enum vouch_error_code entry_move_up(struct vouch_found *entry)
{
	const struct move *move = entry->data;
	VOUCH_TREE_PATH(to, entry->files, move->to, entry->inner);

	entry->is_skipped = entry->depth > 0;
	if (entry->depth == 0 || vouch__pg_is_draft_name(entry->name) ||
	    !matches(move->pattern, entry->name))
		return VOUCH_OK;
	return vouch__tree_move(entry->files, entry->path, to);
}

static enum vouch_error_code move_up(const struct vouch_files *files,
				     const char *from, const char *to,
				     const char *pattern)
{
	const struct move move = { to, pattern };
	const struct vouch_walk walk = { VOUCH_FOLLOW_NONE, entry_move_up, NULL,
					 &move };

	return vouch__tree_walk(files, from, &walk);
}

static enum vouch_error_code part_move_up(const struct part *part)
{
	return move_up(part->files, part->staging, part->place, part->pattern);
}

static enum vouch_error_code part_link(const struct part *part)
{
	return vouch__pg_directory_is_empty(part->staging)
		       ? VOUCH_OK
		       : vouch__tree_link(part->files, part->staging,
					  part->link);
}

/* With tablespace_map, the server would link to the primary's locations. */
enum vouch_error_code vouch__pg_draft_link(const struct vouch_files *files,
					   const struct vouch_pg_places *places)
{
	DRAFT_PATH(draft, files, places);

	VOUCH_TRY(vouch__tree_remove_matching(files, draft, "tablespace_map"));
	return each_part(files, places, part_link);
}

static enum vouch_error_code part_gather(const struct part *part)
{
	VOUCH_TREE_PATH(target, part->files, part->link, ".");

	VOUCH_TRY(staging_make(part));
	if (access(target, F_OK) != 0)
		return VOUCH_OK;
	VOUCH_TRY(move_up(part->files, target, part->staging, part->pattern));
	return vouch__tree_link(part->files, part->staging, part->link);
}

enum vouch_error_code
vouch__pg_draft_gather(const struct vouch_files *files,
		       const struct vouch_pg_places *places)
{
	return each_part(files, places, part_gather);
}

static enum vouch_error_code staging_check(const struct part *part)
{
	return presence_check(part->files, part->place, VOUCH_PG_STAGING);
}

/* The draft's name shows whether the files around it are old or new. */
enum vouch_error_code vouch__pg_draft_swap(const struct vouch_files *files,
					   const struct vouch_pg_places *places)
{
	const char *pgdata = files->config->pgdata;
	VOUCH_TREE_PATH(draft, files, pgdata, VOUCH_PG_DRAFT);
	VOUCH_TREE_PATH(incoming, files, pgdata, VOUCH_PG_INCOMING);
	mode_t renamed;

	VOUCH_TRY(each_part(files, places, staging_check));
	VOUCH_TRY(
		vouch__tree_mode(files, incoming, VOUCH_FOLLOW_NONE, &renamed));
	if (renamed == 0) {
		VOUCH_TRY(presence_check(files, draft, CONTROL));
		VOUCH_TRY(vouch__pg_old_remove(files, places));
		VOUCH_TRY(all_sync(files, places));
		VOUCH_TRY(vouch__tree_rename(files, draft, incoming));
	}
	VOUCH_TRY(vouch__tree_sync(files, pgdata));
	VOUCH_TRY(each_part(files, places, part_move_up));
	VOUCH_TRY(move_up(files, incoming, pgdata, "!(global)"));
	VOUCH_TRY(move_up(files, incoming, pgdata, "global"));
	VOUCH_TRY(presence_check(files, pgdata, CONTROL));
	return all_sync(files, places);
}
