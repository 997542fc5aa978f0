/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file checks what this machine would lack if its server were the
 * primary: extensions, libraries, tablespace directories, disk space and
 * file permissions.
 */
#include <fcntl.h>
#include <locale.h>
#include <sys/stat.h>
#include <sys/statvfs.h>

#include "common/file_system.h"
#include "engines/postgresql/checks/checks.h"
#include "engines/postgresql/client/client.h"
#include "engines/postgresql/datadir/datadir.h"
#include "engines/postgresql/server/process.h"
#include "engines/postgresql/service/service.h"

/* --- File permissions and locales --- */

/* What a running server has open or in its memory, and would not get again: it
 * shows at the next start, promotion or copy. Asked as the database's user. */

/* A path that does not fit is not reported, since its beginning would be
 * another path. */
static int path_make(const char *directory, const char *name,
		     char path[VOUCH_PATH_SIZE])
{
	const int is_whole = name[0] == '/';

	if (snprintf(path, VOUCH_PATH_SIZE, "%s%s%s", is_whole ? "" : directory,
		     is_whole ? "" : "/", name) < VOUCH_PATH_SIZE)
		return 1;
	path[0] = '\0';
	return 0;
}

static int is_denied(const char *path, int mode)
{
	return faccessat(AT_FDCWD, path, mode, AT_EACCESS) != 0 &&
	       errno == EACCES;
}

/* PostgreSQL accepts a group-readable key only if root owns the file. */
static int is_open_to_others(const char *path)
{
	struct stat seen;

	return stat(path, &seen) == 0 &&
	       (seen.st_mode & (seen.st_uid == 0 ? 037 : 077)) != 0;
}

/* Only at the top, where people edit. */
static void stray_find(const struct vouch_config *config,
		       char stray[VOUCH_PATH_SIZE])
{
	char path[VOUCH_PATH_SIZE];

	VOUCH_EACH_ENTRY (entry, config->pgdata)
		if (!stray[0] && entry->d_type != DT_LNK &&
		    entry->d_type != DT_DIR &&
		    path_make(config->pgdata, entry->d_name, path) &&
		    is_denied(path, R_OK))
			memcpy(stray, path, sizeof(path));
}

static void socket_inspect(const struct vouch_config *config,
			   struct vouch_rights *rights)
{
	const struct vouch_member *self =
		vouch__config_member(config, config->node);
	char name[32], path[VOUCH_PATH_SIZE];

	if (!self || config->socket_dir[0] != '/')
		return;
	rights->has_no_socket_directory =
		faccessat(AT_FDCWD, config->socket_dir, W_OK | X_OK,
			  AT_EACCESS) != 0;
	VOUCH_PRINT(name, ".s.PGSQL.%u", self->port);
	/* A server that starts or stops has none either. */
	rights->has_no_socket =
		path_make(config->socket_dir, name, path) &&
		access(path, F_OK) != 0 && errno == ENOENT &&
		vouch__pg_runs(config) == VOUCH_YES &&
		vouch__pg_status_read(config) == VOUCH_PG_STATUS_READY &&
		access(path, F_OK) != 0;
}

/* Each row has the access that the server needs, and a name. A server log
 * with the time in its name is a new file, and any other is reopened. */
static const char question[] =
	"SELECT 'read', current_setting('hba_file')"
	" UNION SELECT 'read', setting FROM pg_show_all_settings()"
	"  WHERE name IN ('ssl_cert_file', 'ssl_key_file', 'ssl_ca_file')"
	"  AND setting <> '' AND current_setting('ssl')::bool"
	" UNION SELECT 'read', current_setting('hosts_file', true)"
	"  WHERE current_setting('ssl_sni', true) = 'on'"
	" UNION SELECT 'key', current_setting('ssl_key_file')"
	"  WHERE current_setting('ssl')::bool"
	" UNION SELECT 'write', current_setting('log_directory') ||"
	"  CASE WHEN strpos(f, '%') = 0 THEN '/' || f ELSE '' END"
	"  FROM current_setting('log_filename') f"
	"  WHERE current_setting('logging_collector')::bool"
	" UNION SELECT 'locale', unnest(ARRAY[datcollate::text, "
	"datctype::text])"
	"  FROM pg_database WHERE datallowconn ORDER BY 1, 2";

static int is_locale(const char *name)
{
	const locale_t found =
		newlocale(LC_COLLATE_MASK | LC_CTYPE_MASK, name, (locale_t)0);

	if (found)
		freelocale(found);
	return found != (locale_t)0;
}

static void row_take(const struct vouch_config *config, const char *need,
		     const char *name, struct vouch_rights *rights)
{
	char path[VOUCH_PATH_SIZE];

	if (strcmp(need, "locale") == 0) {
		if (!is_locale(name))
			VOUCH_PRINT(rights->locale, "%s", name);
	} else if (!path_make(config->pgdata, name, path)) {
		return;
	} else if (strcmp(need, "read") == 0 && is_denied(path, R_OK)) {
		memcpy(rights->unreadable, path, sizeof(path));
	} else if (strcmp(need, "key") == 0 && is_open_to_others(path)) {
		memcpy(rights->open_key, path, sizeof(path));
	} else if (strcmp(need, "write") == 0 && is_denied(path, W_OK)) {
		memcpy(rights->unwritable, path, sizeof(path));
	}
}

/* The files that the server's settings name, and its databases' locales. */
static void privileges_query(const struct vouch_config *config,
			     PGconn *connection, struct vouch_deadline deadline,
			     struct vouch_rights *rights)
{
	VOUCH_PG_RESULT(result);

	if (vouch__pg_select(connection, question, deadline, &result,
			     VOUCH_IGNORED) != VOUCH_OK)
		return;
	for (int i = 0; i < PQntuples(result); i++)
		row_take(config, PQgetvalue(result, i, 0),
			 PQgetvalue(result, i, 1), rights);
}

/* --- The machine --- */

/*
 * The local server is queried, because it knows where it searches for files.
 * Each database is queried, because each has its own extensions.
 */

enum { DATABASES_ASKED = 64, LOCALE_PROVIDER_SINCE = 150000 };

#define LIST(what)                                                             \
	"coalesce(left(string_agg(DISTINCT " what ", ', '), 500), '')"

/* A library with a plain name is searched in one directory. If
 * dynamic_library_path was changed, nothing is reported. */
#define IS_MISSING(file)                                                       \
	"current_setting('dynamic_library_path') = '$libdir' AND"              \
	" (pg_stat_file((SELECT setting FROM pg_config()"                      \
	"  WHERE name = 'PKGLIBDIR') || '/' || " file                          \
	" || '.so', true)).size IS NULL"

/* Also what stands in the files and counts from the next start on. A comma
 * within quotes is a part of the name: ALTER SYSTEM makes one of 'a,b'. */
/* clang-format off */
static const char preload_question[] =
	"SELECT " LIST("CASE WHEN l.name ~ ',' THEN quote_ident(l.name) || ' "
		       "(read as a single name)' ELSE l.name END") ","
	" pg_size_bytes(current_setting('max_wal_size')) / 1048576"
	" FROM (SELECT btrim((regexp_matches(v.list,"
	" '\"[^\"]*\"|[^,\" ][^,]*', 'g'))[1], ' \"')"
	" FROM (SELECT setting FROM pg_show_all_settings() s"
	" WHERE s.name ~ '^(shared|session)_preload_libraries$'"
	" UNION SELECT setting FROM pg_show_all_file_settings() f"
	" WHERE f.name ~ '^(shared|session)_preload_libraries$') v(list)) l(name)"
	" WHERE l.name <> '' AND l.name !~ '/' AND "
	IS_MISSING("regexp_replace(l.name, '[.]so$', '')");
/* clang-format on */

#define LIBRARIES                                                              \
	"(SELECT " LIST(                                                       \
		"p.name") " FROM (SELECT DISTINCT "                            \
			  "regexp_replace(substr(probin, 9), '[.]so$', '')"    \
			  "  FROM pg_proc WHERE probin ~ "                     \
			  "'^[$]libdir/[^/]+$') p(name)"                       \
			  " WHERE " IS_MISSING("p.name") ")"

/* Of the collations that an index is made by. */
#define OUTDATED                                                               \
	"EXISTS (SELECT FROM pg_index i, unnest(i.indcollation::oid[]) "       \
	"u(oid),"                                                              \
	" pg_collation c WHERE c.oid = u.oid AND c.collprovider <> 'd' AND"    \
	" c.collversion <> pg_collation_actual_version(c.oid))"
#define DATABASE_OUTDATED                                                      \
	" OR (EXISTS (SELECT FROM pg_index i WHERE 100 = ANY "                 \
	"(i.indcollation::oid[]))"                                             \
	" AND EXISTS (SELECT FROM pg_database d WHERE d.datname = "            \
	"current_database()"                                                   \
	" AND d.datcollversion <> "                                            \
	"pg_database_collation_actual_version(d.oid)))"

static const char database_question[] = "SELECT (SELECT " LIST(
	"extname::text") " FROM pg_extension), " LIBRARIES
			 ", " OUTDATED DATABASE_OUTDATED;
static const char database_question_of_14[] = "SELECT (SELECT " LIST(
	"extname::text") " FROM pg_extension), " LIBRARIES ", " OUTDATED;

static int has(const char *list, const char *name)
{
	size_t length = strlen(name);
	const char *at;

	for (at = strstr(list, name); at; at = strstr(at + 1, name)) {
		if ((at == list || at[-1] == ' ') &&
		    (at[length] == '\0' || at[length] == ','))
			return 1;
	}
	return 0;
}

/* Names that the list does not have yet. */
static void merge(char list[VOUCH_LIST_SIZE], const char *more)
{
	char names[VOUCH_LIST_SIZE];
	char *rest = names, *name;

	VOUCH_PRINT(names, "%s", more);
	while ((name = strsep(&rest, ",")) != NULL) {
		size_t length = strlen(list);

		name += strspn(name, " ");
		if (name[0] != '\0' && !has(list, name) &&
		    length + strlen(name) + 3 <= VOUCH_LIST_SIZE)
			(void)snprintf(list + length, VOUCH_LIST_SIZE - length,
				       "%s%s", length > 0 ? ", " : "", name);
	}
}

static void database_ask(const struct vouch_config *config, const char *name,
			 struct vouch_deadline deadline,
			 struct vouch_machine *machine)
{
	VOUCH_PG_CONNECTION(connection);
	VOUCH_PG_RESULT(result);

	if (vouch__pg_connect_preferably(config, name, deadline, &connection,
					 VOUCH_IGNORED) != VOUCH_OK)
		return;
	if (vouch__pg_select(connection,
			     PQserverVersion(connection) < LOCALE_PROVIDER_SINCE
				     ? database_question_of_14
				     : database_question,
			     deadline, &result, VOUCH_IGNORED) == VOUCH_OK) {
		merge(machine->extensions, PQgetvalue(result, 0, 0));
		merge(machine->libraries, PQgetvalue(result, 0, 1));
		if (vouch__pg_value_answer(result, 0, 2) == VOUCH_YES)
			merge(machine->outdated, name);
	}
}

static int server_ask(const struct vouch_config *config,
		      struct vouch_deadline deadline,
		      struct vouch_machine *machine)
{
	VOUCH_PG_POOLED(connection, config, NULL);
	VOUCH_PG_RESULT(result);
	VOUCH_PG_RESULT(names);
	int answered;

	if (vouch__pg_ask_local(config, deadline, &connection, NULL,
				VOUCH_IGNORED) != VOUCH_OK)
		return 0;
	answered = vouch__pg_select(connection, preload_question, deadline,
				    &result, VOUCH_IGNORED) == VOUCH_OK;
	if (answered) {
		merge(machine->preloaded, PQgetvalue(result, 0, 0));
		(void)vouch__pg_value_u64(result, 0, 1, &machine->log_mb);
	}
	if (vouch__pg_select(
		    connection,
		    "SELECT datname FROM pg_database WHERE datallowconn"
		    " ORDER BY datname",
		    deadline, &names, VOUCH_IGNORED) == VOUCH_OK)
		for (int i = 0; i < PQntuples(names) && i < DATABASES_ASKED;
		     i++)
			database_ask(config, PQgetvalue(names, i, 0), deadline,
				     machine);
	privileges_query(config, connection, deadline, &machine->rights);
	return answered;
}

/* Records the free space of a directory. */
static void place_inspect(const char *path, struct vouch_machine *machine)
{
	struct vouch_place *place = &machine->places[machine->place_count];
	struct statvfs disk;
	uint64_t free_mb;

	if (machine->place_count == VOUCH_PLACES_MAX ||
	    statvfs(path, &disk) != 0)
		return;
	free_mb = (uint64_t)disk.f_bavail * disk.f_frsize >> 20;
	if (!VOUCH_FITS(place->path, "%s", path))
		return;
	place->free_mb = free_mb;
	machine->place_count++;
}

/* A tablespace that has no link here is expected at the primary's path. */
static void tablespaces_inspect(const struct vouch_config *config,
				const struct vouch_member *primary,
				struct vouch_deadline deadline,
				struct vouch_machine *machine)
{
	VOUCH_LOCAL(struct vouch_pg_places, places);

	if (vouch__pg_places_read(config, places, VOUCH_IGNORED) != VOUCH_OK)
		return;
	if (primary && strcmp(primary->name, config->node) != 0 &&
	    vouch__pg_places_ask(config, primary, deadline, places,
				 VOUCH_IGNORED) != VOUCH_OK)
		return;
	for (uint32_t i = 0; i < places->count; i++) {
		place_inspect(places->spaces[i].here, machine);
		if (!vouch__pg_is_own_directory(config, places->spaces[i].here))
			VOUCH_COPY(machine->lacking, places->spaces[i].here);
	}
}

void vouch__pg_machine_observe(const struct vouch_config *config,
			       const struct vouch_member *primary,
			       struct vouch_deadline deadline,
			       struct vouch_machine *machine)
{
	char log[VOUCH_PATH_SIZE + 8];

	memset(machine, 0, sizeof(*machine));
	if (server_ask(config, deadline, machine))
		machine->condition = VOUCH_PRESENT;
	VOUCH_PG_JOIN(log, config->pgdata, "/pg_wal");
	vouch__pg_boot_service("", config->pgdata, machine->service);
	machine->is_in_scope = vouch__pg_is_in_scope(config);
	place_inspect(config->pgdata, machine);
	place_inspect(log, machine);
	/* The sockets' directory, the socket, and files in the data directory.
	 */
	socket_inspect(config, &machine->rights);
	stray_find(config, machine->rights.stray);
	tablespaces_inspect(config, primary, deadline, machine);
	vouch__pg_next_start_observe(config, deadline, &machine->next_start);
	vouch__pg_entry_observe(config, deadline, &machine->entry);
	/* Another check reports a server that does not answer. */
	if (machine->condition == VOUCH_PRESENT)
		(void)!vouch__pg_publications_observe(
			config,
			vouch__deadline_within(deadline,
					       config->probe_timeout_ms),
			&machine->publications, VOUCH_IGNORED);
	if (primary)
		vouch__pg_streams_try(config, deadline, &machine->entry);
}
