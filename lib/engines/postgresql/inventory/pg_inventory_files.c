/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file lists the files that the configuration names, and the links and
 * mount points in the data directory. */
#include <dirent.h>
#include <fcntl.h>
#include <grp.h>
#include <pwd.h>
#include <sys/stat.h>

#include "common/file_system.h"
#include "engines/postgresql/admin/setup.h"
#include "engines/postgresql/datadir/datadir.h"
#include "engines/postgresql/files/draft.h"
#include "engines/postgresql/inventory/collectors.h"
#include "engines/postgresql/inventory/inventory.h"
#include "engines/postgresql/module/module.h"

enum form { PATH, TREE, PLACE, PLACES, PARENT, LIBRARIES, COMMAND };

/* A relative path is relative to the data directory. A PLACE is a directory for
 * the server's output, which is listed only once it exists. */
static const struct path_setting {
	const char *name;
	enum form form;
	const char *needs;    /* the setting that turns the feature on */
	const char *standard; /* the default */
} path_settings[] = {
	{ "ssl_cert_file", PATH, "ssl", "server.crt" },
	{ "ssl_key_file", PATH, "ssl", "server.key" },
	{ "ssl_ca_file", PATH, "ssl", NULL },
	{ "ssl_crl_file", PATH, "ssl", NULL },
	{ "ssl_crl_dir", TREE, "ssl", NULL },
	{ "ssl_dh_params_file", PATH, "ssl", NULL },
	{ "krb_server_keyfile", PATH, NULL, NULL },
	{ "log_directory", PLACE, "logging_collector", "log" },
	{ "stats_temp_directory", PLACE, NULL, NULL },
	{ "unix_socket_directories", PLACES, NULL, NULL },
	{ "external_pid_file", PARENT, NULL, NULL },
	{ "shared_preload_libraries", LIBRARIES, NULL, NULL },
	{ "session_preload_libraries", LIBRARIES, NULL, NULL },
	{ "local_preload_libraries", LIBRARIES, NULL, NULL },
	{ "oauth_validator_libraries", LIBRARIES, NULL, NULL },
	{ "archive_library", LIBRARIES, "archive_mode", NULL },
	{ "archive_command", COMMAND, "archive_mode", NULL },
	{ "restore_command", COMMAND, NULL, NULL },
	{ "archive_cleanup_command", COMMAND, NULL, NULL },
	{ "recovery_end_command", COMMAND, NULL, NULL },
	{ "ssl_passphrase_command", COMMAND, "ssl", NULL },
};

/* vouch itself puts unix_socket_directories on the command line. */
static const char overrides[] =
	"SELECT name, setting FROM pg_settings WHERE name IN ('config_file',"
	" 'hba_file', 'ident_file', 'hosts_file') OR (source = 'command line'"
	" AND name <> 'unix_socket_directories' AND NOT " VOUCH_PG_LISTS_MODULE
	" AND NOT " VOUCH_PG_IS_AGENTS_COMMAND ")";

struct named {
	const struct vouch_config *config;
	struct vouch_inventory *inventory;
	struct vouch_inventory settings; /* the last item of a name counts */
	struct vouch_conf_reader reader;
};

static void setting_add(void *data, const char *name, const char *value)
{
	struct named *named = data;

	vouch__inventory_add(&named->settings, VOUCH_ITEM_SETTING, name, value,
			     NULL);
}

/* Adds a FILE item once. Returns false if it was there, or is vouch's own. */
static int file_add(void *data, const char *path, const char *named_by)
{
	struct named *named = data;
	const char *inner = vouch__path_below(path, named->config->pgdata);
	char ownership[VOUCH_OWNERSHIP_SIZE];

	if ((inner && strcmp(inner, "vouch.conf") == 0) ||
	    vouch__inventory_find(named->inventory, VOUCH_ITEM_FILE, path))
		return 0;
	vouch__ownership_read(path, ownership);
	vouch__inventory_add(named->inventory, VOUCH_ITEM_FILE, path, ownership,
			     named_by);
	return 1;
}

static const char *value_of(const struct named *named, const char *name,
			    const char *standard)
{
	VOUCH_EACH_ITEM (item, &named->settings, VOUCH_ITEM_SETTING)
		if (strcmp(item->name, name) == 0)
			standard = item->value;
	return standard;
}

/* PostgreSQL takes any unique prefix of off, false and no. */
static int is_on(const char *value)
{
	return !strchr("0fFnN", value[0]) && strncasecmp(value, "of", 2) != 0;
}

/* Returns false if the file is optional and does not exist. */
static int path_add(struct named *named, const char *directory,
		    const char *name, const char *named_by, int is_optional)
{
	char path[PATH_MAX];

	if (!vouch__path_resolve(directory, name, path))
		named->reader.is_incomplete = 1;
	else if (is_optional && access(path, F_OK) != 0)
		return 0;
	else
		file_add(named, path, named_by);
	return 1;
}

/* Finds $libdir in the layouts of Debian, the RPMs and a build from source. */
static int libdir_find(const struct vouch_config *config, char path[PATH_MAX])
{
	static const char *const places[] = { "../lib", "../lib/postgresql",
					      "../lib64/pgsql",
					      "../lib64/postgresql",
					      "../lib64" };
	char probe[PATH_MAX];

	for (size_t i = 0; i < VOUCH_COUNT(places); i++)
		if (vouch__path_resolve(config->bindir, places[i], path) &&
		    vouch__path_resolve(path, "plpgsql.so", probe) &&
		    access(probe, F_OK) == 0)
			return 1;
	return 0;
}

/* Looks for NAME and NAME.so in each directory of the search path. */
static void library_add(struct named *named, const char *name,
			const char *named_by)
{
	const char *search = value_of(named, "dynamic_library_path", "$libdir");
	char libdir[PATH_MAX], *list, *rest, *file;

	if (!libdir_find(named->config, libdir))
		return;
	if (vouch__starts_with(name, "$libdir/")) {
		name += 8;
		search = "$libdir";
	} else if (vouch__starts_with(named_by, "local_")) {
		search = "$libdir/plugins";
	} else if (strchr(name, '/')) {
		search = named->config->pgdata;
	}
	rest = list = strdup(search);
	named->settings.is_out_of_memory |= !list;
	for (const char *entry; (entry = strsep(&rest, ":")) != NULL;) {
		const char *inner = vouch__path_below(entry, "$libdir");
		char directory[PATH_MAX];

		if (!vouch__path_resolve(libdir, inner ? inner : entry,
					 directory) ||
		    path_add(named, directory, name, named_by, 1) ||
		    asprintf(&file, "%s%s", name,
			     strstr(name, ".so") ? "" : ".so") < 0)
			break;
		if (path_add(named, directory, file, named_by, rest != NULL))
			rest = NULL;
		free(file);
	}
	free(list);
}

/* Returns the next word without its quotes. *end is the character after it. */
static char *word_next(char **rest, const char *ends, const char *quotes,
		       char *end)
{
	char *word = *rest + strspn(*rest, " \t"), *to = word, *at, quote = 0;

	for (at = word; *at && (quote || !strchr(ends, *at)); at++) {
		if (quote ? *at == quote : strchr(quotes, *at) != NULL)
			quote = quote ? '\0' : *at;
		else
			*to++ = *at;
	}
	*end = *at;
	*rest = at + (*at != '\0');
	while (to > word && to[-1] == ' ')
		to--;
	*to = '\0';
	return word;
}

static void list_add(struct named *named, enum form form, char *rest,
		     const char *named_by)
{
	for (char end = ','; end != '\0';) {
		const char *name = word_next(&rest, ",", "\"", &end);

		if (form == LIBRARIES && name[0] != '\0')
			library_add(named, name, named_by);
		else if (name[0] != '\0' && name[0] != '@')
			path_add(named, named->config->pgdata, name, named_by,
				 1);
	}
}

/* Adds the programs that a shell command names by an absolute path: the first
 * word of each command, and any later word that is an executable file. */
static void programs_add(struct named *named, char *rest, const char *named_by)
{
	int is_first = 1, is_output = 0;

	for (char end = ' '; end != '\0';) {
		const char *word = word_next(&rest, " \t;&|()<>", "\"'", &end);
		char inside[PATH_MAX + 2];

		const int fits = VOUCH_FITS(inside, "%s/.", word);
		if (word[0] == '/' && !strpbrk(word, "%$*`") && !is_output &&
		    (is_first ||
		     (fits && !access(word, X_OK) && access(inside, F_OK))))
			path_add(named, "/", word, named_by, 0);
		if (word[0] != '\0' && !strchr(word, '='))
			is_first = is_output = 0;
		is_first |= end != '\0' && strchr(";&|(", end);
		is_output |= end == '>';
	}
}

/* Adds the directory of certificate revocation lists with its files. */
static void tree_add(struct named *named, const char *name,
		     const char *named_by)
{
	char path[PATH_MAX];

	path_add(named, named->config->pgdata, name, named_by, 0);
	if (!vouch__path_resolve(named->config->pgdata, name, path))
		return;
	VOUCH_EACH_ENTRY (entry, path)
		if (entry->d_type != DT_DIR && entry->d_name[0] != '.')
			path_add(named, path, entry->d_name, "ssl_crl_file", 1);
}

static void setting_follow(struct named *named,
			   const struct path_setting *setting)
{
	const int is_used =
		!setting->needs || is_on(value_of(named, setting->needs, "no"));
	const char *given = value_of(named, setting->name, setting->standard);
	const char *pgdata = named->config->pgdata;
	char named_by[VOUCH_NAME_SIZE], *value;

	if (!given || given[0] == '\0')
		return;
	if (vouch__starts_with(given, "FILE:")) /* a keytab */
		given += 5;
	VOUCH_PRINT(named_by, "%s%s", setting->name,
		    is_used ? "" : VOUCH_NOT_IN_USE);
	value = strdup(given);
	if (!value)
		named->settings.is_out_of_memory = 1;
	else if (setting->form == TREE && is_used)
		tree_add(named, value, named_by);
	else if (setting->form == COMMAND)
		programs_add(named, value, named_by);
	else if (setting->form == LIBRARIES || setting->form == PLACES)
		list_add(named, setting->form, value, named_by);
	else if (setting->form == PARENT && value[0] == '/')
		path_add(named, value, "..", named_by, 1);
	else if (setting->form != PARENT)
		path_add(named, pgdata, value, named_by,
			 setting->form == PLACE || !is_used);
	free(value);
}

static int rules_find(struct named *named, const char *directory,
		      const char *setting, const char *standard,
		      char path[PATH_MAX])
{
	const char *given = value_of(named, setting, NULL);
	const int fits =
		vouch__path_resolve(given ? named->config->pgdata : directory,
				    given ? given : standard, path);

	named->reader.is_incomplete |= !fits;
	return fits;
}

static void host_follow(void *data, const char *name, const char *value)
{
	struct named *named = data;
	const int is_used = is_on(value_of(named, "ssl", "no")) &&
			    is_on(value_of(named, "ssl_sni", "no"));
	VOUCH_OWNED_TEXT(command) = strdup(value);
	char named_by[VOUCH_NAME_SIZE];

	VOUCH_PRINT(named_by, "%s, from hosts_file%s", name,
		    is_used ? "" : VOUCH_NOT_IN_USE);
	if (!command)
		named->settings.is_out_of_memory = 1;
	else if (vouch__ends_with(name, "_command"))
		programs_add(named, command, named_by);
	else if (value[0] != '\0')
		path_add(named, named->config->pgdata, value, named_by,
			 !is_used);
}

/* PostgreSQL 19 and later read this file, but do not require it. */
static void hosts_follow(struct named *named, const char *directory)
{
	struct vouch_conf_reader reader = { .file_found = file_add,
					    .setting_found = host_follow,
					    .data = named };
	char path[PATH_MAX];

	if (rules_find(named, directory, "hosts_file", "pg_hosts.conf", path) &&
	    access(path, F_OK) == 0)
		vouch__conf_hosts_read(&reader, path);
	named->reader.is_incomplete |= reader.is_incomplete;
}

/* `running` has the settings of a running server that override its files. */
static void files_find(struct named *named,
		       const struct vouch_inventory *running)
{
	static const char *const debian[] = { "environment", "pg_ctl.conf",
					      "start.conf" };
	const struct vouch_config *config = named->config;
	const struct vouch_item *in_use = vouch__inventory_find(
		running, VOUCH_ITEM_SETTING, "config_file");
	char file[PATH_MAX], directory[PATH_MAX];

	if (!vouch__path_resolve(config->pgdata,
				 in_use			  ? in_use->value
				 : config->config_file[0] ? config->config_file
							  : "postgresql.conf",
				 file) ||
	    !vouch__path_resolve(file, "..", directory)) {
		named->reader.is_incomplete = 1;
		return;
	}
	vouch__conf_settings_read(&named->reader, file, "config_file");
	if (vouch__path_resolve(config->pgdata, "postgresql.auto.conf", file) &&
	    access(file, F_OK) == 0)
		vouch__conf_settings_read(&named->reader, file, "ALTER SYSTEM");
	VOUCH_EACH_ITEM (item, running, VOUCH_ITEM_SETTING)
		vouch__inventory_add(&named->settings, VOUCH_ITEM_SETTING,
				     item->name, item->value, NULL);
	if (rules_find(named, directory, "hba_file", "pg_hba.conf", file))
		vouch__conf_rules_read(&named->reader, file, "hba_file");
	if (rules_find(named, directory, "ident_file", "pg_ident.conf", file))
		vouch__conf_rules_read(&named->reader, file, "ident_file");
	for (size_t i = 0; i < VOUCH_COUNT(path_settings); i++)
		setting_follow(named, &path_settings[i]);
	hosts_follow(named, directory);
	VOUCH_EACH (name, debian, VOUCH_COUNT(debian))
		if (vouch__path_below(directory, VOUCH_PG_DEBIAN))
			path_add(named, directory, *name, "pg_ctlcluster", 1);
}

static enum vouch_error_code overrides_read(struct vouch_collection *server,
					    struct vouch_inventory *running)
{
	VOUCH_PG_RESULT(result);

	VOUCH_TRY(vouch__pg_select(server->connection, overrides,
				   server->deadline, &result, server->error));
	for (int row = 0; row < PQntuples(result); row++)
		vouch__inventory_add(running, VOUCH_ITEM_SETTING,
				     PQgetvalue(result, row, 0),
				     PQgetvalue(result, row, 1), NULL);
	return VOUCH_OK;
}

enum vouch_error_code vouch__list_files(struct vouch_collection *collection)
{
	struct named named = { .config = collection->config,
			       .inventory = collection->inventory,
			       .reader = { file_add, setting_add, &named, 0 } };
	VOUCH_INVENTORY(running);
	enum vouch_error_code code = VOUCH_OK;

	if (collection->connection)
		code = overrides_read(collection, &running);
	if (code == VOUCH_OK)
		files_find(&named, &running);
	named.inventory->is_out_of_memory |=
		named.settings.is_out_of_memory | running.is_out_of_memory;
	vouch__inventory_free(&named.settings);
	VOUCH_TRY(code);
	if (named.reader.is_incomplete)
		return vouch__error_set(collection->error, VOUCH_E_LIMIT,
					"the PostgreSQL configuration contains "
					"a path longer than %d bytes",
					PATH_MAX - 1);
	named.inventory->is_listed[VOUCH_ITEM_FILE] = 1;
	return vouch__layout_list(named.config, named.inventory,
				  collection->error);
}

enum vouch_error_code
vouch__inventory_take_files(const struct vouch_config *config,
			    struct vouch_inventory *inventory,
			    struct vouch_error *error)
{
	struct vouch_collection collection = { .config = config,
					       .inventory = inventory,
					       .error = error };

	vouch__inventory_free(inventory);
	VOUCH_TRY(vouch__list_files(&collection));
	return inventory->is_out_of_memory ? VOUCH_NO_MEMORY(error) : VOUCH_OK;
}

/* --- The layout of the data directory --- */

/* Owners and modes, and the links and mounts in the data directory. */

void vouch__ownership_read(const char *path, char text[VOUCH_OWNERSHIP_SIZE])
{
	char owner[VOUCH_NAME_SIZE], group[VOUCH_NAME_SIZE];
	char buffer[16384];
	struct passwd user_entry, *user = NULL;
	struct group group_entry, *users = NULL;
	struct stat seen;

	if (stat(path, &seen) != 0) {
		strcpy(text, VOUCH_MISSING);
		return;
	}
	(void)getpwuid_r(seen.st_uid, &user_entry, buffer, sizeof(buffer),
			 &user);
	if (!user || snprintf(owner, sizeof(owner), "%s", user->pw_name) >=
			     (int)sizeof(owner))
		VOUCH_PRINT(owner, "%u", seen.st_uid);
	(void)getgrgid_r(seen.st_gid, &group_entry, buffer, sizeof(buffer),
			 &users);
	if (!users || snprintf(group, sizeof(group), "%s", users->gr_name) >=
			      (int)sizeof(group))
		VOUCH_PRINT(group, "%u", seen.st_gid);
	(void)snprintf(text, VOUCH_OWNERSHIP_SIZE, "%s:%s %04o", owner, group,
		       seen.st_mode & 07777);
}

const char *vouch__path_below(const char *path, const char *directory)
{
	size_t length = strlen(directory);

	while (length > 0 && directory[length - 1] == '/')
		length--;
	if (strncmp(path, directory, length) != 0 ||
	    (path[length] != '/' && path[length] != '\0'))
		return NULL;
	return path + length + (path[length] == '/');
}

struct walk {
	struct vouch_inventory *inventory;
	char path[PATH_MAX];
	size_t root; /* the length of the data directory's path and its slash */
};

static int directory_walk(struct walk *walk, const struct statx *parent);

/* Entries come and go while the server runs. Returns false on an error. */
static int entry_visit(struct walk *walk, const struct statx *parent)
{
	const char *name = walk->path + walk->root;
	char target[PATH_MAX] = "";
	struct statx seen;

	if (statx(AT_FDCWD, walk->path, AT_SYMLINK_NOFOLLOW, STATX_TYPE, &seen))
		return errno == ENOENT || errno == EACCES;
	if (S_ISLNK(seen.stx_mode) &&
	    readlink(walk->path, target, sizeof(target) - 1) > 0)
		vouch__inventory_add(walk->inventory, VOUCH_ITEM_LINK, name,
				     target, NULL);
	if (!S_ISDIR(seen.stx_mode))
		return 1;
	if ((seen.stx_attributes & STATX_ATTR_MOUNT_ROOT) ||
	    seen.stx_dev_major != parent->stx_dev_major ||
	    seen.stx_dev_minor != parent->stx_dev_minor)
		vouch__inventory_add(walk->inventory, VOUCH_ITEM_MOUNT, name,
				     NULL, NULL);
	return directory_walk(walk, &seen);
}

/* Only root can read lost+found. */
static int directory_walk(struct walk *walk, const struct statx *parent)
{
	const size_t length = strlen(walk->path), room = PATH_MAX - length;
	VOUCH_OWNED_DIRECTORY(directory) = opendir(walk->path);
	const struct dirent *entry;
	int is_well = 1;

	if (!directory)
		return errno == ENOENT || errno == EACCES;
	while (is_well && (entry = vouch__directory_next(directory)) != NULL) {
		if (entry->d_type == DT_REG ||
		    vouch__pg_is_draft_name(entry->d_name))
			continue;
		errno = ENAMETOOLONG;
		is_well = (size_t)snprintf(walk->path + length, room, "/%s",
					   entry->d_name) < room &&
			  entry_visit(walk, parent);
	}
	return is_well && (errno == 0 || errno == ENOENT);
}

enum vouch_error_code vouch__layout_list(const struct vouch_config *config,
					 struct vouch_inventory *inventory,
					 struct vouch_error *error)
{
	struct walk walk = { .inventory = inventory,
			     .root = strlen(config->pgdata) + 1 };
	char ownership[VOUCH_OWNERSHIP_SIZE];
	struct statx seen;

	strcpy(walk.path, config->pgdata);
	if (statx(AT_FDCWD, walk.path, 0, STATX_TYPE, &seen) == 0) {
		vouch__ownership_read(walk.path, ownership);
		vouch__inventory_add(inventory, VOUCH_ITEM_DIRECTORY, ".",
				     ownership, NULL);
		if (!directory_walk(&walk, &seen))
			return vouch__error_set(error, VOUCH_E_IO,
						"could not read %s: %s",
						walk.path, strerror(errno));
	}
	inventory->is_listed[VOUCH_ITEM_DIRECTORY] = 1;
	inventory->is_listed[VOUCH_ITEM_LINK] = 1;
	inventory->is_listed[VOUCH_ITEM_MOUNT] = 1;
	return VOUCH_OK;
}
