/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * Distinguishes a cluster's own files from the administrator's. An upgrade
 * copies the administrator's files to the new directory, and removes only the
 * cluster's.
 */
#include <fnmatch.h>
#include <sys/file.h>

#include "common/file_system.h"
#include "engines/postgresql/admin/upgrade_settings.h"
#include "engines/postgresql/files/draft.h"
#include "engines/postgresql/server/server.h"

enum { ROOM = 8 * VOUCH_PATH_SIZE, PAUSE_MS = 100 };

/* clang-format off */
/* What PostgreSQL and vouch create in a data directory, as a pattern. */
#define OWN \
	VOUCH_PG_SUBDIRECTORIES "|PG_VERSION|" \
	VOUCH_PG_DRAFTS "|" \
	"pg_upgrade_output.d|postmaster.pid|postmaster.opts|standby.signal|" \
	"recovery.signal|backup_label*|backup_manifest|tablespace_map*|" \
	"current_logfiles|autoprewarm.blocks|vouch.conf|vouch.service|" \
	"vouch.archive|vouch.delay|vouch.restore|vouch.report|" \
	"vouch.incomplete*|vouch.verified|vouch.prepared|" \
	"vouch.checksums|vouch.tablespaces|update_extensions.sql|" \
	VOUCH_PG_UPGRADE_INVENTORY "|" VOUCH_PG_UPGRADE_CARRIED "*"
/* clang-format on */

int vouch__pg_upgrade_is_own(const char *path)
{
	return fnmatch("@(" OWN ")", path, FNM_EXTMATCH | FNM_LEADING_DIR) == 0;
}

/* --- adapting the settings ------------------------------------------------ */

/* The paths have no character that sed takes for syntax, except the dot. A
 * path that only ends like `from`, or is on another host, stays. */
static enum vouch_error_code replacement_add(char script[ROOM],
					     const char *from, const char *to,
					     struct vouch_error *error)
{
	const size_t used = strlen(script);

	return vouch__build(
		script + used, ROOM - used, error,
		"s,(^|[^[:alnum:]._/:-])%s($|[^[:alnum:]._-]),\\1%s\\2,g\n",
		from, to);
}

static enum vouch_error_code
sed_script_make(const struct vouch_upgrade_job *job, const char *pgdata,
		char script[ROOM], struct vouch_error *error)
{
	char from[VOUCH_PATH_SIZE], to[VOUCH_PATH_SIZE];
	struct vouch_pg_unknown_settings unknown;
	size_t used;

	VOUCH_TRY(replacement_add(script, job->from.pgdata, pgdata, error));
	if (vouch__pg_upgrade_settings(&job->from, from) &&
	    vouch__pg_upgrade_settings(&job->to, to))
		VOUCH_TRY(replacement_add(script, from, to, error));
	used = strlen(script);
	VOUCH_TRY(vouch__build(script + used, ROOM - used, error,
			       "/^\\s*(external_pid_file|cluster_name)/"
			       "s,\\b%u\\b,%u,\n",
			       job->needs.from_major, job->needs.to_major));
	VOUCH_TRY(vouch__pg_unknown_settings_find(job, &unknown, error));
	VOUCH_EACH (name, unknown.names, unknown.count) {
		used = strlen(script);
		VOUCH_TRY(vouch__build(script + used, ROOM - used, error,
				       "s,^\\s*%s(\\s|[='+-]),#&,I\n", *name));
	}
	return VOUCH_OK;
}

static enum vouch_error_code settings_edit(const struct vouch_upgrade_job *job,
					   const char *directory,
					   const char *script,
					   struct vouch_error *error)
{
	return vouch__pg_tool_run(&job->to,
				  VOUCH_LIST("/usr/bin/find", "-H", directory,
					     "-type", "f", "-name", "*.conf",
					     "-exec", "/bin/sed", "-E", "-i",
					     script, "{}", "+"),
				  job->deadline, NULL, error);
}

/* --- copying the administrator's files ------------------------------------ */

struct carry {
	const char *to;
	const char *script; /* for sed */
};

/* Sets `line` to the number of a line that the script changes, or to "". */
static enum vouch_error_code change_find(const struct vouch_found *link,
					 const char *script,
					 char line[VOUCH_PATH_SIZE])
{
	const struct vouch_files *files = link->files;

	line[0] = '\0';
	if (!vouch__ends_with(link->path, ".conf") &&
	    !vouch__ends_with(link->path, ".d"))
		return VOUCH_OK;
	return vouch__pg_tool_ask(files->config,
				  VOUCH_LIST("/usr/bin/find", "-L", link->path,
					     "!", "-readable", "-prune", "-o",
					     "-type", "f", "-name", "*.conf",
					     "-exec", "/bin/sed", "-nE", "-e",
					     script, "-e", "T;=", "{}", "+"),
				  files->deadline, line, files->error);
}

/* A link stays a link, unless it leads to settings that must be adapted, which
 * the old version still reads. */
static enum vouch_error_code link_adapt(const struct vouch_found *link,
					const char *script, const char *copy)
{
	char real[PATH_MAX], line[VOUCH_PATH_SIZE], start[4] = "";

	if (!realpath(link->path, real))
		return VOUCH_OK;
	VOUCH_TRY(change_find(link, script, line));
	if (line[0] != '\0')
		return vouch__tree_copy(link->files, link->path, copy,
					VOUCH_FOLLOW_ALL);
	if (readlink(link->path, start, sizeof(start) - 1) < 0)
		return vouch__tree_fail(link->files, "read", link->path);
	if (strcmp(start, "../") != 0 || vouch__path_is_same(real, copy))
		return VOUCH_OK;
	return vouch__tree_link(link->files, real, copy);
}

/* PostgreSQL refuses a key that its own user owns and the group may read. */
static enum vouch_error_code copy_adapt(struct vouch_found *entry)
{
	const struct carry *carry = entry->data;
	const mode_t mode = entry->status.stx_mode;
	VOUCH_TREE_PATH(copy, entry->files, carry->to, entry->inner);

	if (S_ISLNK(mode))
		return link_adapt(entry, carry->script, copy);
	if (S_ISREG(mode) && entry->status.stx_uid != geteuid() &&
	    !(mode & S_IROTH))
		return vouch__tree_chmod(entry->files, copy,
					 mode & (S_IRWXU | S_IRWXO));
	return VOUCH_OK;
}

/* Server logs stay behind. */
static enum vouch_error_code entry_carry(struct vouch_found *entry)
{
	const struct vouch_files *files = entry->files;
	const struct carry *carry = entry->data;
	VOUCH_TREE_PATH(to, files, carry->to, entry->inner);
	const struct carry inner = { to, carry->script };
	const struct vouch_walk adapt = { VOUCH_FOLLOW_NONE, copy_adapt, NULL,
					  &inner };

	entry->is_skipped = entry->depth > 0;
	if (entry->depth == 0 || vouch__pg_upgrade_is_own(entry->name) ||
	    strcmp(entry->name, VOUCH_PG_UPGRADE_MARK) == 0)
		return VOUCH_OK;
	if (S_ISDIR(entry->status.stx_mode) &&
	    vouch__is_one_of(entry->name, VOUCH_LIST("log", "pg_log"))) {
		VOUCH_TRY(vouch__tree_make(files, to, 0700));
		return vouch__tree_chmod(files, to, entry->status.stx_mode);
	}
	VOUCH_TRY(vouch__tree_remove(files, to));
	VOUCH_TRY(vouch__tree_copy(files, entry->path, to, VOUCH_FOLLOW_NONE));
	return vouch__tree_walk(files, entry->path, &adapt);
}

enum vouch_error_code
vouch__pg_upgrade_files_copy(const struct vouch_upgrade_job *job,
			     const char *from, const char *to,
			     const char *pgdata, struct vouch_error *error)
{
	char script[ROOM] = "";
	const struct vouch_files *files = VOUCH_PG_JOB_FILES(job, error);
	const struct carry carry = { to, script };
	const struct vouch_walk walk = { VOUCH_FOLLOW_TOP, entry_carry, NULL,
					 &carry };
	enum vouch_error_code code =
		sed_script_make(job, pgdata, script, error);

	if (code == VOUCH_OK)
		code = access(from, F_OK) == 0
			       ? vouch__tree_walk(files, from, &walk)
			       : vouch__tree_fail(files, "access", from);
	if (code == VOUCH_OK)
		code = settings_edit(job, to, script, error);
	return code == VOUCH_OK
		       ? code
		       : vouch__error_prefix(
				 error, "could not copy the files of %s", from);
}

enum vouch_error_code
vouch__pg_upgrade_draft_rename(const struct vouch_upgrade_job *job,
			       const char *draft, struct vouch_error *error)
{
	char script[ROOM] = "", settings[VOUCH_PATH_SIZE];

	VOUCH_TRY(replacement_add(script, draft, job->to.pgdata, error));
	VOUCH_TRY(settings_edit(job, draft, script, error));
	if (vouch__pg_upgrade_settings(&job->to, settings))
		return settings_edit(job, settings, script, error);
	return VOUCH_OK;
}

struct access {
	struct stat from, to;
};

static enum vouch_error_code access_set(struct vouch_found *entry)
{
	const struct access *it = entry->data;
	const mode_t mode = entry->status.stx_mode;

	if (it->from.st_gid != it->to.st_gid && !S_ISLNK(mode) &&
	    chown(entry->path, (uid_t)-1, it->from.st_gid) != 0)
		return vouch__tree_fail(entry->files, "set the group of",
					entry->path);
	if (entry->depth == 0)
		return vouch__tree_chmod(entry->files, entry->path,
					 it->from.st_mode);
	if (S_ISDIR(mode) && (it->from.st_mode & S_ISGID))
		return vouch__tree_chmod(entry->files, entry->path,
					 mode | S_ISGID);
	return VOUCH_OK;
}

enum vouch_error_code
vouch__pg_upgrade_access_copy(const struct vouch_upgrade_job *job,
			      const char *from, const char *to,
			      struct vouch_error *error)
{
	const struct vouch_files *files = VOUCH_PG_JOB_FILES(job, error);
	struct access it;
	const struct vouch_walk walk = { VOUCH_FOLLOW_TOP, NULL, access_set,
					 &it };

	if (stat(from, &it.from) != 0)
		return vouch__tree_fail(files, "access", from);
	if (stat(to, &it.to) != 0)
		return vouch__tree_fail(files, "access", to);
	if (vouch__tree_walk(files, to, &walk) == VOUCH_OK)
		return VOUCH_OK;
	return vouch__error_prefix(
		error, "could not give %s the group and mode of %s", to, from);
}

/* --- removing a cluster --------------------------------------------------- */

static enum vouch_error_code version_remove(struct vouch_found *entry)
{
	entry->is_skipped = entry->depth > 0;
	return entry->depth == 0
		       ? VOUCH_OK
		       : vouch__tree_remove_matching(entry->files, entry->path,
						     entry->data);
}

enum vouch_error_code
vouch__pg_upgrade_tablespaces_remove(const struct vouch_files *files,
				     const char *pgdata, uint32_t major)
{
	VOUCH_TREE_PATH(links, files, pgdata, "pg_tblspc");
	char pattern[32];
	const struct vouch_walk walk = { VOUCH_FOLLOW_TOP, version_remove, NULL,
					 pattern };

	VOUCH_PRINT(pattern, "PG_%u_*", major);
	return vouch__tree_walk(files, links, &walk);
}

static enum vouch_error_code carried_choose(struct vouch_found *entry)
{
	entry->is_skipped =
		entry->depth > 0 && (vouch__pg_upgrade_is_own(entry->inner) ||
				     (entry->depth > 1 && entry->is_mount));
	return VOUCH_OK;
}

static int is_unchanged(const struct vouch_found *entry, const char *original)
{
	return vouch__pg_tool_run(
		       entry->files->config,
		       VOUCH_LIST("/usr/bin/cmp", "-s", entry->path, original),
		       entry->files->deadline, NULL, VOUCH_IGNORED) == VOUCH_OK;
}

/* Of the files that were copied from the original directory, only settings,
 * links and unchanged files are removed. */
static enum vouch_error_code carried_remove(struct vouch_found *entry)
{
	const mode_t mode = entry->status.stx_mode;
	VOUCH_TREE_PATH(original, entry->files, (const char *)entry->data,
			entry->inner);
	mode_t there;

	VOUCH_TRY(vouch__tree_mode(
		entry->files, original,
		S_ISLNK(mode) ? VOUCH_FOLLOW_NONE : VOUCH_FOLLOW_TOP, &there));
	if (entry->depth == 0 || (there & S_IFMT) != (mode & S_IFMT))
		return VOUCH_OK;
	if (S_ISLNK(mode) || S_ISDIR(mode) ||
	    (S_ISREG(mode) && (vouch__ends_with(entry->name, ".conf") ||
			       is_unchanged(entry, original))))
		return vouch__entry_remove(entry);
	return VOUCH_OK;
}

static enum vouch_error_code own_remove(struct vouch_found *entry)
{
	entry->is_skipped =
		entry->depth > 0 && !(S_ISDIR(entry->status.stx_mode) &&
				      vouch__pg_knows_entries(entry->inner));
	if (!entry->is_skipped || vouch__pg_is_foreign(entry->inner) ||
	    vouch__is_one_of(entry->inner,
			     VOUCH_LIST("global/pg_control", "PG_VERSION")) ||
	    (!vouch__pg_upgrade_is_own(entry->inner) &&
	     strcmp(entry->inner, "postgresql.auto.conf") != 0))
		return VOUCH_OK;
	return vouch__tree_remove(entry->files, entry->path);
}

static enum vouch_error_code emptied_remove(struct vouch_found *entry)
{
	return entry->depth > 0 ? vouch__entry_remove(entry) : VOUCH_OK;
}

/* The files that identify the cluster go last, so that an interrupted removal
 * can be repeated. */
static enum vouch_error_code cluster_remove(const struct vouch_files *files,
					    uint32_t major,
					    const char *original)
{
	static const struct vouch_walk own = { VOUCH_FOLLOW_TOP, own_remove,
					       emptied_remove, NULL };
	const struct vouch_walk carried = { VOUCH_FOLLOW_TOP, carried_choose,
					    carried_remove, original };
	const char *pgdata = files->config->pgdata;
	VOUCH_TREE_PATH(wal, files, pgdata, "pg_wal");
	VOUCH_TREE_PATH(global, files, pgdata, "global");

	VOUCH_TRY(vouch__pg_upgrade_tablespaces_remove(files, pgdata, major));
	VOUCH_TRY(vouch__tree_remove_matching(
		files, wal, "@(" VOUCH_PG_WAL_ENTRIES "|" VOUCH_PG_DRAFTS ")"));
	VOUCH_TRY(vouch__tree_walk(files, pgdata, &own));
	if (original && original[0] != '\0')
		VOUCH_TRY(vouch__tree_walk(files, pgdata, &carried));
	VOUCH_TRY(vouch__tree_remove_matching(files, global, "pg_control"));
	/* This removes global, unless it has the administrator's files. */
	VOUCH_TRY(vouch__tree_walk(files, pgdata, &own));
	return vouch__tree_remove_matching(files, pgdata, "PG_VERSION");
}

enum vouch_error_code vouch__pg_upgrade_cluster_remove(
	const struct vouch_config *config, uint32_t major, const char *original,
	struct vouch_deadline deadline, struct vouch_error *error)
{
	const struct vouch_files files = { config, deadline, error };
	VOUCH_OWNED_FD(fd) = -1;

	VOUCH_TRY(vouch__pg_directory_open(config, &fd, error));
	/* An agent may begin a second removal while the first one runs. */
	while (flock(fd, LOCK_EX | LOCK_NB) != 0)
		if (errno != EWOULDBLOCK ||
		    !vouch__wait(files.deadline, PAUSE_MS))
			return vouch__tree_fail(&files, "lock",
						files.config->pgdata);
	return cluster_remove(&files, major, original);
}
