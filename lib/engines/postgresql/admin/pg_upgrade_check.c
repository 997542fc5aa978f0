/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* What an upgrade needs, and whether this node has it. Nothing is changed here.
 */
#include <glob.h>
#include <sys/stat.h>
#include <sys/statvfs.h>

#include "common/config.h"
#include "common/file_system.h"
#include "engines/postgresql/client/client.h"
#define VOUCH_KEEPS_NAMES
#include "engines/postgresql/unprivileged.h"

enum { ROOM = 2 * VOUCH_PATH_SIZE, SPARE_MB = 256 };

#define BY_HAND "To upgrade manually, see major-upgrade.md in the manual"

int vouch__pg_upgrade_has(const char *directory, const char *name)
{
	char path[ROOM];

	return snprintf(path, sizeof(path), "%s/%s", directory, name) <
		       (int)sizeof(path) &&
	       access(path, F_OK) == 0;
}

int vouch__pg_upgrade_path(const char *path, uint32_t from, uint32_t to,
			   char made[VOUCH_PATH_SIZE])
{
	char number[16];
	const int digits = snprintf(number, sizeof(number), "%u", from);
	int length = (int)strlen(path);

	while (length > 1 && path[length - 1] == '/')
		length--;
	for (int at = length - digits; at > 0; at--)
		if (strchr("/-", path[at - 1]) &&
		    strncmp(path + at, number, (size_t)digits) == 0 &&
		    (at + digits == length || path[at + digits] == '/'))
			return snprintf(made, VOUCH_PATH_SIZE, "%.*s%u%.*s", at,
					path, to, length - at - digits,
					path + at + digits) < VOUCH_PATH_SIZE;
	return snprintf(made, VOUCH_PATH_SIZE, "%.*s-%u", length, path, to) <
	       VOUCH_PATH_SIZE;
}

static void parent_take(char *path)
{
	char *last = strrchr(path, '/');

	if (last)
		last[last == path] = '\0';
}

int vouch__pg_upgrade_settings(const struct vouch_config *config,
			       char path[VOUCH_PATH_SIZE])
{
	memcpy(path, config->config_file, VOUCH_PATH_SIZE);
	parent_take(path);
	return path[0] != '\0' && strcmp(path, config->pgdata) != 0;
}

/* pg_upgrade hands its options to a shell. */
static int is_plain(const char *path)
{
	return strlen(path) < VOUCH_PATH_SIZE / 2 && vouch__is_plain(path);
}

static enum vouch_error_code paths_make(struct vouch_upgrade_job *job,
					struct vouch_error *error)
{
	const struct vouch_config *from = &job->from;
	const uint32_t old = job->needs.from_major, new = job->needs.to_major;
	char settings[VOUCH_PATH_SIZE], made[VOUCH_PATH_SIZE];

	if (!is_plain(from->pgdata) || !is_plain(from->config_file) ||
	    !vouch__pg_upgrade_path(from->pgdata, old, new, job->to.pgdata))
		return vouch__error_set(
			error, VOUCH_E_STATE,
			"the path of the data directory or configuration file "
			"is too long, or has characters other than letters, "
			"digits and \"/._-\". " BY_HAND);
	(void)vouch__pg_upgrade_settings(from, settings);
	if (settings[0] != '\0' &&
	    (!vouch__pg_upgrade_path(settings, old, new, made) ||
	     !VOUCH_FITS(job->to.config_file, "%s%s", made,
			 strrchr(from->config_file, '/'))))
		return vouch__error_set(error, VOUCH_E_LIMIT,
					"the path %.200s is too long",
					from->config_file);
	if (!vouch__pg_upgrade_path(from->bindir, old, new, job->to.bindir) ||
	    !vouch__pg_upgrade_has(job->to.bindir, "postgres"))
		vouch__bindir_of_major("", new, job->to.bindir,
				       VOUCH_PATH_SIZE);
	return VOUCH_OK;
}

static enum vouch_error_code ask(const struct vouch_upgrade_job *job,
				 const char *database, const char *sql,
				 PGresult **result, struct vouch_error *error)
{
	VOUCH_PG_CONNECTION(connection);

	*result = NULL;
	VOUCH_TRY(vouch__pg_connect_preferably(
		&job->from, database, job->deadline, &connection, error));
	return vouch__pg_select(connection, sql, job->deadline, result, error);
}

static enum vouch_error_code extensions_add(const struct vouch_upgrade_job *job,
					    struct vouch_upgrade_needs *needs,
					    const char *database,
					    struct vouch_error *error)
{
	char *list = needs->extensions, word[VOUCH_NAME_SIZE + 2];
	VOUCH_PG_RESULT(result);

	VOUCH_TRY(ask(job, database,
		      "SELECT extname FROM pg_catalog.pg_extension", &result,
		      error));
	for (int i = 0; i < PQntuples(result); i++) {
		const size_t used = strlen(list),
			     room = sizeof(job->needs.extensions) - used;

		VOUCH_TRY(VOUCH_BUILD(word, error, " %s ",
				      PQgetvalue(result, i, 0)));
		if (!strstr(list, word) &&
		    (size_t)snprintf(list + used, room, "%s", word) >= room)
			return vouch__error_set(error, VOUCH_E_STATE,
						"this database has too many "
						"extensions. " BY_HAND);
	}
	return VOUCH_OK;
}

#define USERS_LIBRARIES                                                        \
	VOUCH_PG_WITHOUT_MODULE("current_setting('shared_preload_libraries')")

static enum vouch_error_code needs_ask(const struct vouch_upgrade_job *job,
				       struct vouch_upgrade_needs *needs,
				       struct vouch_error *error)
{
	static const char sql[] =
		"SELECT pg_get_userbyid(10), pg_encoding_to_char(encoding), "
		"datcollate, datctype,"
		" concat_ws(',', " USERS_LIBRARIES ","
		" current_setting('archive_library', true),"
		" (SELECT string_agg(DISTINCT split_part(entry, '=', 2), ',')"
		" FROM pg_db_role_setting, unnest(setconfig) entry"
		" WHERE starts_with(entry, 'session_preload_libraries=')),"
		" (SELECT string_agg(DISTINCT plugin, ',') FROM "
		"pg_replication_slots)), "
		"current_setting('data_checksums') = 'on',"
		" pg_size_bytes(current_setting('wal_segment_size')) / 1048576,"
		" (SELECT sum(pg_database_size(oid))::bigint / 1048576 FROM "
		"pg_database)"
		" FROM pg_database WHERE datname = 'template0'";
	VOUCH_PG_RESULT(result);

	VOUCH_TRY(ask(job, job->from.database, sql, &result, error));
	needs->checksums = vouch__pg_value_answer(result, 0, 5) == VOUCH_YES;
	if (!vouch__pg_value_text(result, 0, 0, needs->superuser,
				  VOUCH_NAME_SIZE) ||
	    !vouch__pg_value_text(result, 0, 1, needs->encoding,
				  VOUCH_NAME_SIZE) ||
	    !vouch__pg_value_text(result, 0, 2, needs->collate,
				  VOUCH_NAME_SIZE) ||
	    !vouch__pg_value_text(result, 0, 3, needs->ctype,
				  VOUCH_NAME_SIZE) ||
	    !vouch__pg_value_text(result, 0, 4, needs->libraries,
				  VOUCH_LIST_SIZE) ||
	    !vouch__pg_value_u32(result, 0, 6, &needs->segment_mb) ||
	    !vouch__pg_value_u64(result, 0, 7, &needs->size_mb))
		return vouch__error_set(
			error, VOUCH_E_MALFORMED,
			"could not read the encoding, locale and size of the "
			"database");
	return VOUCH_OK;
}

enum vouch_error_code
vouch__pg_upgrade_needs_ask(const struct vouch_upgrade_job *job,
			    struct vouch_upgrade_needs *needs,
			    struct vouch_error *error)
{
	VOUCH_PG_RESULT(names);

	VOUCH_TRY(needs_ask(job, needs, error));
	VOUCH_TRY(ask(job, job->from.database,
		      "SELECT datname FROM pg_database WHERE datallowconn",
		      &names, error));
	for (int i = 0; i < PQntuples(names); i++)
		VOUCH_TRY(extensions_add(job, needs, PQgetvalue(names, i, 0),
					 error));
	return VOUCH_OK;
}

/* Root writes the new paths into its files, so no child may choose them. */
enum vouch_error_code vouch__pg_upgrade_plan(struct vouch_upgrade_job *job,
					     struct vouch_error *error)
{
	const struct vouch_pg_major *major;
	const uint32_t wanted = job->needs.to_major;

	VOUCH_TRY(vouch__pg_major_read(&job->from, &major, error));
	job->needs.from_major = (uint32_t)major->number;
	if (wanted <= job->needs.from_major)
		return vouch__error_set(
			error, VOUCH_E_ARGUMENT,
			"%s runs on PostgreSQL %d. Specify a later major "
			"version",
			job->from.name, major->number);
	if (!vouch__pg_major_find((int)wanted))
		return vouch__error_set(
			error, VOUCH_E_ARGUMENT,
			"this release of vouch cannot read the WAL of "
			"PostgreSQL %u (P6-S1). Install a release that "
			"supports this version",
			wanted);
	VOUCH_TRY(paths_make(job, error));
	return vouch__unprivileged_upgrade_needs_ask(job, &job->needs, error);
}

static enum vouch_error_code program_refuse(const struct vouch_upgrade_job *job,
					    const char *program,
					    struct vouch_error *error)
{
	const uint32_t major = job->needs.to_major;
	char command[VOUCH_TEXT_SIZE];

	if (strcmp(job->from.bindir, "/usr/bin") == 0)
		return vouch__error_set(
			error, VOUCH_E_STATE,
			"%s lacks %s of PostgreSQL %u. Do not install the "
			"distribution's package, which replaces the running "
			"version. Install the PGDG's package: see "
			"red-hat-and-suse.md in the manual",
			job->to.node, program, major);
	vouch__pg_install_command(job->from.bindir, (int)major, command);
	return vouch__error_set(
		error, VOUCH_E_STATE,
		"%s lacks the program %s. Install PostgreSQL %u "
		"beside the running version. Run on %s: %s",
		job->to.node, program, major, job->to.node, command);
}

static enum vouch_error_code programs_check(const struct vouch_upgrade_job *job,
					    struct vouch_error *error)
{
	static const char *const programs[] = { "postgres", "initdb",
						"pg_upgrade", "pg_basebackup",
						"pg_config" };

	for (size_t i = 0; i < VOUCH_COUNT(programs); i++)
		if (!vouch__pg_upgrade_has(job->to.bindir, programs[i]))
			return program_refuse(job, programs[i], error);
	return VOUCH_OK;
}

struct kind {
	const char *name, *option, *before, *after;
};

/* A library that is named by its path is the administrator's own matter. */
static enum vouch_error_code files_check(const struct vouch_upgrade_job *job,
					 const struct kind *kind,
					 const char *list,
					 struct vouch_error *error)
{
	char program[ROOM], names[ROOM], file[ROOM], output[VOUCH_PATH_SIZE],
		*rest = names, *name;
	const char *const argv[] = { program, kind->option, NULL };

	VOUCH_PG_JOIN(program, job->to.bindir, "/pg_config");
	VOUCH_TRY(VOUCH_BUILD(names, error, "%s", list));
	VOUCH_TRY(vouch__pg_tool_ask(&job->to, argv, job->deadline, output,
				     error));
	while ((name = strsep(&rest, " ,\"")) != NULL) {
		if (vouch__starts_with(name, "$libdir/"))
			name += strlen("$libdir/");
		VOUCH_TRY(VOUCH_BUILD(file, error, "%s%s%s", kind->before, name,
				      strstr(name, kind->after) ? ""
								: kind->after));
		if (name[0] != '\0' && !strchr(name, '/') &&
		    !vouch__pg_upgrade_has(output, file))
			return vouch__error_set(
				error, VOUCH_E_STATE,
				"%s lacks the %s %s for PostgreSQL %u. Install "
				"it on that node",
				job->to.node, kind->name, name,
				job->needs.to_major);
	}
	return VOUCH_OK;
}

int vouch__pg_upgrade_extension(const struct vouch_upgrade_job *job,
				const char *name, char version[VOUCH_NAME_SIZE])
{
	static const char script[] =
		"sed -En \"s/^\\s*default_version[ \t=]+'?([^' "
		"\t\r#]+).*/\\1/p\" "
		"\"$(\"$1/pg_config\" --sharedir)/extension/$2.control\"";
	char output[VOUCH_PATH_SIZE];

	return vouch__pg_tool_ask(&job->to,
				  VOUCH_LIST("/bin/sh", "-c", script, "sh",
					     job->to.bindir, name),
				  job->deadline, output,
				  VOUCH_IGNORED) == VOUCH_OK &&
	       output[0] != '\0' &&
	       snprintf(version, VOUCH_NAME_SIZE, "%s", output) <
		       VOUCH_NAME_SIZE;
}

static enum vouch_error_code amcheck_check(const struct vouch_upgrade_job *job,
					   struct vouch_error *error)
{
	static const struct kind library = { "library", "--pkglibdir", "",
					     ".so" };
	const enum vouch_error_code code =
		files_check(job, &library, "amcheck", error);

	if (code != VOUCH_E_STATE)
		return code;
	return vouch__error_set(
		error, code,
		"%s lacks amcheck for PostgreSQL %u, which vouch needs to "
		"check the new cluster. On that node, install the package "
		"postgresql%u-contrib, or postgresql-%u on Debian",
		job->to.node, job->needs.to_major, job->needs.to_major,
		job->needs.to_major);
}

/* *free_mb: on the disk where it will be. */
static enum vouch_error_code place_check(const struct vouch_upgrade_job *job,
					 const char *path, uint64_t *free_mb,
					 struct vouch_error *error)
{
	char above[VOUCH_PATH_SIZE], parent[VOUCH_PATH_SIZE];
	struct stat own, outer;
	struct statvfs disk;

	if (!vouch__pg_directory_is_empty(path) &&
	    !vouch__starts_with(path, "/etc/postgresql/"))
		return vouch__error_set(error, VOUCH_E_STATE,
					"%s on %s is not empty. Move the "
					"directory elsewhere",
					path, job->to.node);
	if (!vouch__pg_directory_is_empty(path))
		return vouch__error_set(
			error, VOUCH_E_STATE,
			"%s on %s is not empty. Move the directory elsewhere. "
			"If the Debian package created this cluster and nobody "
			"uses it, run on %s: pg_dropcluster --stop %u %s",
			path, job->to.node, job->to.node, job->needs.to_major,
			VOUCH_QUOTED(strrchr(path, '/') + 1));
	VOUCH_TRY(VOUCH_BUILD(parent, error, "%s", path));
	parent_take(parent);
	memcpy(above, parent, sizeof(above));
	while (stat(above, &outer) != 0 && strlen(above) > 1)
		parent_take(above);
	if (eaccess(above, W_OK | X_OK) != 0 || statvfs(above, &disk) != 0)
		return vouch__error_set(error, VOUCH_E_STATE,
					"user %s cannot create %s on %s: %m. "
					"Check that user's access to %s",
					job->to.system_user, path, job->to.node,
					parent);
	if (lstat(path, &own) == 0 &&
	    (own.st_dev != outer.st_dev || !S_ISDIR(own.st_mode)))
		return vouch__error_set(error, VOUCH_E_STATE,
					"%s on %s is a symbolic link or a "
					"mount point. Mount its file system at "
					"%s instead",
					path, job->to.node, parent);
	*free_mb = (uint64_t)disk.f_bavail * disk.f_frsize >> 20;
	return VOUCH_OK;
}

enum vouch_error_code vouch__pg_upgrade_log(const struct vouch_upgrade_job *job,
					    char path[VOUCH_PATH_SIZE],
					    struct vouch_error *error)
{
	VOUCH_LOCAL(struct vouch_pg_places, places);

	path[0] = '\0';
	VOUCH_TRY(vouch__pg_places_read(&job->from, places, error));
	if (places->log[0] != '\0' &&
	    !vouch__pg_upgrade_path(places->log, job->needs.from_major,
				    job->needs.to_major, path))
		return vouch__error_set(error, VOUCH_E_STATE,
					"the path of the WAL directory on %s "
					"is too long. " BY_HAND,
					job->to.node);
	return VOUCH_OK;
}

/* Checks the space for WAL, unless a failed attempt has left its WAL there. */
static enum vouch_error_code log_check(const struct vouch_upgrade_job *job,
				       struct vouch_error *error)
{
	char log[VOUCH_PATH_SIZE], draft[ROOM];
	uint64_t free_mb = 0;

	VOUCH_TRY(vouch__pg_upgrade_log(job, log, error));
	VOUCH_PG_JOIN(draft, job->to.pgdata, VOUCH_PG_UPGRADE_DRAFT);
	if (log[0] == '\0' || vouch__pg_upgrade_has(draft, "pg_wal"))
		return VOUCH_OK;
	VOUCH_TRY(place_check(job, log, &free_mb, error));
	if (free_mb < SPARE_MB)
		return vouch__error_set(
			error, VOUCH_E_STATE,
			"%s has too little free space for WAL in %s. Free some "
			"disk space",
			job->to.node, log);
	return VOUCH_OK;
}

/* Adds the tablespace's size to *used_mb if it is on a disk of its own. */
static enum vouch_error_code
tablespace_check(const struct vouch_upgrade_job *job, const char *path,
		 uint64_t *used_mb, struct vouch_error *error)
{
	const size_t length = strlen(job->from.pgdata);
	char version[16];
	struct statvfs disk;
	struct stat own, data;
	uint64_t size_mb, bytes = 0;
	const struct vouch_files *files = VOUCH_PG_JOB_FILES(job, error);

	if (strncmp(path, job->from.pgdata, length) == 0 && path[length] == '/')
		return vouch__error_set(error, VOUCH_E_STATE,
					"the tablespace %s on %s is inside the "
					"data directory. " BY_HAND,
					path, job->to.node);
	VOUCH_PRINT(version, "PG_%u_", job->needs.from_major);
	VOUCH_EACH_ENTRY (entry, path) {
		VOUCH_TREE_PATH(inner, files, path, entry->d_name);

		if (vouch__starts_with(entry->d_name, version))
			VOUCH_TRY(vouch__tree_size(files, inner, &bytes));
	}
	size_mb = (bytes >> 20) + 1;
	/* On the data directory's disk the sizes add up. */
	if (stat(path, &own) == 0 && stat(job->from.pgdata, &data) == 0 &&
	    own.st_dev != data.st_dev)
		*used_mb += size_mb;
	if (statvfs(path, &disk) != 0)
		return vouch__error_set(error, VOUCH_E_STATE,
					"could not stat %s on %s: %m", path,
					job->to.node);
	if ((uint64_t)disk.f_bavail * disk.f_frsize >> 20 <
	    size_mb + size_mb / 10)
		return vouch__error_set(error, VOUCH_E_STATE,
					"%s needs %" PRIu64 " MB of free space "
					"in the tablespace %s. Free some disk "
					"space",
					job->to.node, size_mb + size_mb / 10,
					path);
	return VOUCH_OK;
}

/* The new version gets a directory of its own in each tablespace. Those of an
 * interrupted attempt are removed with its draft. */
static enum vouch_error_code
tablespaces_check(const struct vouch_upgrade_job *job, uint64_t *used_mb,
		  struct vouch_error *error)
{
	VOUCH_LOCAL(struct vouch_pg_places, places);
	char draft[ROOM], pattern[ROOM];
	const int has_draft = vouch__pg_upgrade_has(
		VOUCH_PG_JOIN(draft, job->to.pgdata, VOUCH_PG_UPGRADE_DRAFT),
		"pg_tblspc");
	glob_t found = { 0 };
	enum vouch_error_code code = VOUCH_OK;

	VOUCH_TRY(vouch__pg_places_read(&job->from, places, error));
	VOUCH_EACH (space, places->spaces, places->count)
		VOUCH_TRY(tablespace_check(job, space->here, used_mb, error));
	VOUCH_TRY(VOUCH_BUILD(pattern, error, "%s/pg_tblspc/*/PG_%u_*",
			      job->from.pgdata, job->needs.to_major));
	if (!has_draft && glob(pattern, 0, NULL, &found) == 0)
		code = vouch__error_set(error, VOUCH_E_STATE,
					"%s on %s belongs to another cluster. "
					"Move the directory elsewhere",
					found.gl_pathv[0], job->to.node);
	globfree(&found);
	return code;
}

/* A standby copies these files only after the old version has stopped. */
static enum vouch_error_code readable_check(const struct vouch_upgrade_job *job,
					    struct vouch_error *error)
{
	char settings[VOUCH_PATH_SIZE];
	const int is_apart = vouch__pg_upgrade_settings(&job->from, settings);
	char output[VOUCH_PATH_SIZE];
	const enum vouch_error_code code = vouch__pg_tool_ask(
		&job->to,
		VOUCH_LIST("/usr/bin/find", "-H", job->from.pgdata,
			   is_apart ? settings : job->from.pgdata, "-maxdepth",
			   "3", "-ignore_readdir_race", "(", "-name",
			   "lost+found", "-o", "-name", "base", "-o", "-name",
			   "pg_wal", ")", "-prune", "-o", "!", "-type", "l",
			   "!", "-user", job->to.system_user, "!", "-readable",
			   "-print", "-quit"),
		job->deadline, output, error);

	if (code == VOUCH_E_TIMEOUT || code == VOUCH_E_LIMIT)
		return code;
	if (output[0] != '/')
		return VOUCH_OK;
	return vouch__error_set(error, VOUCH_E_STATE,
				"user %s cannot read %s on %s, so vouch cannot "
				"copy it for the new version. Make the file "
				"readable, or move it elsewhere",
				job->to.system_user, output, job->to.node);
}

/* The new directory gets the old one's group, unless it inherits that group. */
static enum vouch_error_code group_check(const struct vouch_upgrade_job *job,
					 const char *inner,
					 struct vouch_error *error)
{
	char path[ROOM], parent[ROOM];
	struct stat seen, above;

	VOUCH_TRY(VOUCH_BUILD(path, error, "%s%s", job->from.pgdata, inner));
	VOUCH_TRY(VOUCH_BUILD(parent, error, "%s/..", path));
	if (stat(path, &seen) != 0 || seen.st_gid == getegid() ||
	    group_member(seen.st_gid) ||
	    (stat(parent, &above) == 0 && (above.st_mode & S_ISGID) &&
	     above.st_gid == seen.st_gid))
		return VOUCH_OK;
	return vouch__error_set(error, VOUCH_E_STATE,
				"user %s does not belong to the group of %s on "
				"%s. Give that directory the user's own group",
				job->to.system_user, path, job->to.node);
}

enum vouch_error_code
vouch__pg_upgrade_node_check(const struct vouch_upgrade_job *job,
			     struct vouch_error *error)
{
	static const struct kind extension = { "extension", "--sharedir",
					       "extension/", ".control" };
	static const struct kind library = { "library", "--pkglibdir", "",
					     ".so" };
	uint64_t needed_mb = job->needs.size_mb + job->needs.size_mb / 10;
	char settings[VOUCH_PATH_SIZE];
	uint64_t free_mb = 0, elsewhere_mb = 0;

	VOUCH_TRY(programs_check(job, error));
	if (job->to.loads_module)
		VOUCH_TRY(vouch__pg_module_require(&job->to, error));
	VOUCH_TRY(log_check(job, error));
	VOUCH_TRY(files_check(job, &extension, job->needs.extensions, error));
	VOUCH_TRY(files_check(job, &library, job->needs.libraries, error));
	VOUCH_TRY(amcheck_check(job, error));
	VOUCH_TRY(readable_check(job, error));
	VOUCH_TRY(group_check(job, "", error));
	VOUCH_TRY(group_check(job, "/pg_wal", error));
	VOUCH_TRY(tablespaces_check(job, &elsewhere_mb, error));
	needed_mb = SPARE_MB +
		    (needed_mb > elsewhere_mb ? needed_mb - elsewhere_mb : 0);
	if (vouch__pg_upgrade_settings(&job->to, settings) &&
	    !vouch__pg_upgrade_has(settings, VOUCH_PG_UPGRADE_MARK))
		VOUCH_TRY(place_check(job, settings, &free_mb, error));
	VOUCH_TRY(place_check(job, job->to.pgdata, &free_mb, error));
	if (free_mb < needed_mb)
		return vouch__error_set(error, VOUCH_E_STATE,
					"%s has %" PRIu64 " MB of free space "
					"for %s, but needs %" PRIu64 " MB. "
					"Free some disk space",
					job->to.node, free_mb, job->to.pgdata,
					needed_mb);
	return VOUCH_OK;
}
