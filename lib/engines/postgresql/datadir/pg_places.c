/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file finds the WAL directory and the tablespaces of a data directory,
 * and checks that a base backup can replace them. */
#include <dirent.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <sys/stat.h>

#include "common/file_system.h"
#include "common/json.h"
#include "engines/postgresql/client/client.h"
#include "engines/postgresql/datadir/datadir.h"
#include "engines/postgresql/server/server.h"

#define PATH_ROOM (VOUCH_PATH_SIZE + 64)

/* Called for each entry of a directory; 0 ends that, with an error. */
typedef int entry_visit(void *context, int directory, const char *name,
			struct vouch_error *error);

static enum vouch_error_code unreadable(const char *path,
					struct vouch_error *error)
{
	return vouch__error_set(error, VOUCH_E_IO, "could not read %s: %s",
				path, strerror(errno));
}

/* A directory that is not there has no entries. */
static enum vouch_error_code entries_visit(const char *path, entry_visit *visit,
					   void *context,
					   struct vouch_error *error)
{
	VOUCH_OWNED_DIRECTORY(directory) = opendir(path);
	const struct dirent *entry;

	if (!directory)
		return errno == ENOENT ? VOUCH_OK : unreadable(path, error);
	while ((entry = vouch__directory_next(directory)) != NULL)
		if (!visit(context, dirfd(directory), entry->d_name, error))
			return VOUCH_E_STATE;
	return errno == 0 ? VOUCH_OK : unreadable(path, error);
}

/* --- the links --------------------------------------------------------- */

static struct vouch_pg_space *space_find(struct vouch_pg_places *places,
					 const char *oid)
{
	for (uint32_t i = 0; i < places->count; i++)
		if (strcmp(places->spaces[i].oid, oid) == 0)
			return &places->spaces[i];
	return NULL;
}

/* NULL: there is no room for it. */
static struct vouch_pg_space *space_take(struct vouch_pg_places *places,
					 const char *oid,
					 struct vouch_error *error)
{
	struct vouch_pg_space *space = space_find(places, oid);

	if (space)
		return space;
	if (places->count == VOUCH_PG_SPACES_MAX ||
	    strlen(oid) >= sizeof(space->oid)) {
		vouch__error_set(error, VOUCH_E_LIMIT,
				 "vouch supports at most %d tablespaces. "
				 "Replace the data directory manually with "
				 "pg_basebackup",
				 VOUCH_PG_SPACES_MAX);
		return NULL;
	}
	space = &places->spaces[places->count++];
	memset(space, 0, sizeof(*space));
	memcpy(space->oid, oid, strlen(oid) + 1);
	return space;
}

/* PostgreSQL creates only absolute links, but an administrator may have created
 * a relative one. */
static int link_read(int directory, const char *path, const char *name,
		     char target[VOUCH_PATH_SIZE], struct vouch_error *error)
{
	char text[VOUCH_PATH_SIZE];
	ssize_t length = readlinkat(directory, name, text, sizeof(text));
	int size = 0;

	if (length > 0 && length < VOUCH_PATH_SIZE) {
		text[length] = '\0';
		size = text[0] == '/'
			       ? snprintf(target, VOUCH_PATH_SIZE, "%s", text)
			       : snprintf(target, VOUCH_PATH_SIZE, "%s/%s",
					  path, text);
	}
	if (size > 0 && size < VOUCH_PATH_SIZE)
		return 1;
	vouch__error_set(error, VOUCH_E_STATE,
			 "could not read symbolic link %s/%s", path, name);
	return 0;
}

struct reading {
	struct vouch_pg_places *places;
	const char *path; /* that is read */
	dev_t device;	  /* of the data directory */
};

/* An interrupted base backup of an earlier release has left its link in the
 * staging directory. A relative link is resolved, because its path leads
 * through pg_tblspc, which a swap removes. */
static void location_settle(const char *links, char path[VOUCH_PATH_SIZE])
{
	char real[PATH_MAX];

	if (vouch__ends_with(path, "/" VOUCH_PG_STAGING))
		*strrchr(path, '/') = '\0';
	if (vouch__starts_with(path, links) && realpath(path, real) &&
	    strlen(real) < VOUCH_PATH_SIZE)
		memcpy(path, real, strlen(real) + 1);
}

static int space_visit(void *context, int directory, const char *name,
		       struct vouch_error *error)
{
	struct reading *it = context;
	struct vouch_pg_space *space;
	struct stat seen;

	/* One that lies in the data directory itself is copied with it. */
	if (fstatat(directory, name, &seen, AT_SYMLINK_NOFOLLOW) != 0 ||
	    !S_ISLNK(seen.st_mode))
		return 1;
	space = space_take(it->places, name, error);
	if (!space || !link_read(directory, it->path, name, space->here, error))
		return 0;
	location_settle(it->path, space->here);
	space->is_own = 1;
	return 1;
}

static int top_visit(void *context, int directory, const char *name,
		     struct vouch_error *error)
{
	struct reading *it = context;
	struct stat seen;

	if (fstatat(directory, name, &seen, AT_SYMLINK_NOFOLLOW) != 0)
		return 1;
	if (S_ISLNK(seen.st_mode) && strcmp(name, "pg_wal") == 0)
		return link_read(directory, it->path, name, it->places->log,
				 error);
	if (S_ISDIR(seen.st_mode) && seen.st_dev != it->device)
		(void)snprintf(it->places->mounted, VOUCH_NAME_SIZE, "%s",
			       name);
	return 1;
}

enum vouch_error_code vouch__pg_places_read(const struct vouch_config *config,
					    struct vouch_pg_places *places,
					    struct vouch_error *error)
{
	struct reading it = { .places = places, .path = config->pgdata };
	char path[PATH_ROOM];
	struct stat seen;

	if (stat(config->pgdata, &seen) != 0)
		return errno == ENOENT ? VOUCH_OK
				       : unreadable(config->pgdata, error);
	it.device = seen.st_dev;
	VOUCH_TRY(entries_visit(config->pgdata, top_visit, &it, error));
	VOUCH_PG_JOIN(path, config->pgdata, "/pg_tblspc");
	it.path = path;
	return entries_visit(path, space_visit, &it, error);
}

/* --- the primary's ----------------------------------------------------- */

static const char spaces_sql[] =
	"SELECT oid, pg_tablespace_location(oid), spcname FROM pg_tablespace"
	" WHERE pg_tablespace_location(oid) LIKE '/%'";

static enum vouch_error_code rows_take(const PGresult *result,
				       struct vouch_pg_places *places,
				       struct vouch_error *error)
{
	char oid[16];

	for (int row = 0; row < PQntuples(result); row++) {
		struct vouch_pg_space *space;

		if (!vouch__pg_value_text(result, row, 0, oid, sizeof(oid)))
			return vouch__error_set(error, VOUCH_E_MALFORMED,
						"a tablespace has an invalid "
						"OID");
		space = space_take(places, oid, error);
		if (!space)
			return VOUCH_E_LIMIT;
		if (!vouch__pg_value_text(result, row, 1, space->there,
					  sizeof(space->there)))
			return vouch__error_set(error, VOUCH_E_LIMIT,
						"the path of tablespace %s is "
						"too long",
						oid);
		VOUCH_PRINT(space->name, "%s", PQgetvalue(result, row, 2));
		if (space->here[0] == '\0')
			memcpy(space->here, space->there, sizeof(space->here));
	}
	return VOUCH_OK;
}

enum vouch_error_code vouch__pg_places_ask(const struct vouch_config *config,
					   const struct vouch_member *primary,
					   struct vouch_deadline deadline,
					   struct vouch_pg_places *places,
					   struct vouch_error *error)
{
	VOUCH_PG_CONNECTION(connection);
	VOUCH_PG_RESULT(result);

	VOUCH_TRY(vouch__pg_connect_member(config, primary, deadline,
					   &connection, error));
	VOUCH_TRY(vouch__pg_select(connection, spaces_sql, deadline, &result,
				   error));
	places->major = PQserverVersion(connection) / 10000;
	return rows_take(result, places, error);
}

/* The primary may have created a tablespace in the place of a dropped one. */
static int is_own_location(const struct vouch_pg_places *places,
			   const char *path)
{
	VOUCH_EACH (space, places->spaces, places->count)
		if (space->is_own && vouch__path_is_same(space->here, path))
			return 1;
	return 0;
}

/* Returns true if pg_rewind cannot create a new tablespace in the location. It
 * would write through one link, and remove files through the other. */
static int is_occupied(const struct vouch_pg_places *places, const char *path)
{
	char version[16];

	if (is_own_location(places, path))
		return 1;
	VOUCH_PRINT(version, "PG_%d_", places->major);
	VOUCH_EACH_ENTRY (entry, path)
		if (vouch__starts_with(entry->d_name, version))
			return 1;
	return 0;
}

enum vouch_answer vouch__pg_places_are_here(const struct vouch_config *config,
					    const struct vouch_member *primary,
					    struct vouch_deadline deadline,
					    struct vouch_error *why)
{
	VOUCH_LOCAL(struct vouch_pg_places, places);
	struct stat seen;

	if (vouch__pg_places_read(config, places, why) != VOUCH_OK ||
	    vouch__pg_places_ask(config, primary, deadline, places, why) !=
		    VOUCH_OK)
		return VOUCH_UNKNOWN;
	VOUCH_EACH (space, places->spaces, places->count)
		if (stat(space->here, &seen) != 0 || !S_ISDIR(seen.st_mode)) {
			vouch__error_set(why, VOUCH_E_STATE,
					 "the primary has a tablespace in %s, "
					 "but that directory does not exist on "
					 "this node",
					 space->here);
			return VOUCH_NO;
		}
	VOUCH_EACH (space, places->spaces, places->count)
		if (!space->is_own && is_occupied(places, space->here)) {
			vouch__error_set(
				why, VOUCH_E_STATE,
				"the primary has a tablespace in %s, but that "
				"directory is in use on this node",
				space->here);
			return VOUCH_NO;
		}
	return VOUCH_YES;
}

/* --- can it be emptied and filled again? ------------------------------- */

struct content {
	const char *path;
	int is_log;
	char own[16]; /* how the name of a tablespace's directory begins; "":
			 none */
};

static int content_visit(void *context, int directory, const char *name,
			 struct vouch_error *error)
{
	struct content *it = context;

	(void)directory;
	if (fnmatch("@(" VOUCH_PG_STAGING VOUCH_PG_ATTEMPT "|lost+found)", name,
		    FNM_EXTMATCH) == 0 ||
	    (it->own[0] != '\0' &&
	     fnmatch("PG_[0-9][0-9]_[0-9]*", name, 0) == 0))
		return 1;
	if (it->is_log
		    ? fnmatch("@(" VOUCH_PG_WAL_ENTRIES ")", name,
			      FNM_EXTMATCH) == 0
		    : it->own[0] != '\0' && vouch__starts_with(name, it->own))
		return 1;
	vouch__error_set(error, VOUCH_E_STATE,
			 "%s must be emptied, but contains '%s', which does "
			 "not belong to this database. Move that entry "
			 "elsewhere, and repeat the command",
			 it->path, name);
	return 0;
}

/* The next directory above it that is there. */
static void existing_find(char *found)
{
	struct stat seen;

	while (strcmp(found, "/") != 0 && strchr(found, '/') &&
	       lstat(found, &seen) != 0) {
		char *last = strrchr(found, '/');

		last[last == found] = '\0';
	}
}

/* Asked as the database's user, which makes the copy. */
static enum vouch_error_code writable_check(const struct vouch_config *config,
					    const char *path,
					    struct vouch_deadline deadline,
					    struct vouch_error *error)
{
	char found[VOUCH_PATH_SIZE];

	VOUCH_TRY(VOUCH_BUILD(found, error, "%s", path));
	existing_find(found);
	if (vouch__pg_tool_run(config, VOUCH_LIST("/usr/bin/test", "-w", found),
			       deadline, NULL, VOUCH_IGNORED) == VOUCH_OK)
		return VOUCH_OK;
	return vouch__error_set(error, VOUCH_E_STATE,
				"user %s cannot write to %s, and the base "
				"backup needs %s. To fix this, run on this "
				"node: install -d -m 700 -o %s %s",
				config->system_user, found, path,
				config->system_user, VOUCH_QUOTED(path));
}

static enum vouch_error_code place_check(const struct vouch_config *config,
					 struct content *content,
					 struct vouch_deadline deadline,
					 struct vouch_error *error)
{
	VOUCH_TRY(writable_check(config, content->path, deadline, error));
	return entries_visit(content->path, content_visit, content, error);
}

static int has_room_to_stage(const char *path)
{
	return strlen(path) + sizeof("/" VOUCH_PG_STAGING ".01234567") <=
	       VOUCH_PATH_SIZE;
}

enum vouch_error_code vouch__pg_places_check(
	const struct vouch_config *config, const struct vouch_pg_places *places,
	struct vouch_deadline deadline, struct vouch_error *error)
{
	/* It can neither be removed nor made again. */
	if (places->mounted[0] != '\0')
		return vouch__error_set(
			error, VOUCH_E_STATE,
			"in the data directory, %s is a mount point, and a "
			"base backup cannot replace it. Mount the file system "
			"elsewhere, and make %s a symbolic link to a directory "
			"on that file system",
			places->mounted, places->mounted);
	if (places->log[0] != '\0')
		VOUCH_TRY(place_check(
			config,
			&(struct content){ .path = places->log, .is_log = 1 },
			deadline, error));
	VOUCH_EACH (space, places->spaces, places->count) {
		struct content content = { .path = space->here };

		if (!has_room_to_stage(content.path))
			return vouch__error_set(error, VOUCH_E_LIMIT,
						"the path %.200s is too long",
						content.path);
		/* Beside it may lie what an earlier major version left. */
		if (space->is_own || is_own_location(places, content.path))
			VOUCH_PRINT(content.own, "PG_%d_", places->major);
		VOUCH_TRY(place_check(config, &content, deadline, error));
	}
	return VOUCH_OK;
}

/* --- on record --------------------------------------------------------- */

/* An object of a record has only so many fields. The tablespaces after those
 * stand in "spaces_1", "spaces_2" and so on. */
static const char *part_name(uint32_t first, char name[VOUCH_NAME_SIZE])
{
	if (first == 0)
		return "spaces";
	(void)snprintf(name, VOUCH_NAME_SIZE, "spaces_%u",
		       first / VOUCH_DOCUMENT_KEYS);
	return name;
}

struct json_object *
vouch__pg_places_encode(const struct vouch_pg_places *places)
{
	struct json_object *json = json_object_new_object(), *part = NULL;
	enum vouch_error_code code =
		vouch__json_put_text(json, "log", places->log);
	char name[VOUCH_NAME_SIZE];

	for (uint32_t i = 0; code == VOUCH_OK && i < places->count; i++) {
		if (i % VOUCH_DOCUMENT_KEYS == 0) {
			part = json_object_new_object();
			code = vouch__json_put(json, part_name(i, name), part);
		}
		if (code == VOUCH_OK)
			code = vouch__json_put_text(part, places->spaces[i].oid,
						    places->spaces[i].here);
	}
	if (code == VOUCH_OK)
		return json;
	json_object_put(json);
	return NULL;
}

static enum vouch_error_code part_decode(struct json_object *part,
					 struct vouch_pg_places *places,
					 struct vouch_error *error)
{
	json_object_object_foreach(part, oid, value)
	{
		struct vouch_pg_space *space = space_take(places, oid, error);

		(void)value;
		if (!space)
			return VOUCH_E_LIMIT;
		VOUCH_TRY(vouch__json_get_text(part, oid, space->here,
					       sizeof(space->here), error));
		space->is_own = 1;
	}
	return VOUCH_OK;
}

enum vouch_error_code vouch__pg_places_decode(struct json_object *json,
					      struct vouch_pg_places *places,
					      struct vouch_error *error)
{
	struct json_object *part;
	char name[VOUCH_NAME_SIZE];

	memset(places, 0, sizeof(*places));
	if (!json)
		return VOUCH_OK;
	VOUCH_TRY(vouch__json_get_text(json, "log", places->log,
				       sizeof(places->log), error));
	for (uint32_t first = 0;
	     json_object_object_get_ex(json, part_name(first, name), &part) &&
	     json_object_is_type(part, json_type_object);
	     first += VOUCH_DOCUMENT_KEYS)
		VOUCH_TRY(part_decode(part, places, error));
	return VOUCH_OK;
}
