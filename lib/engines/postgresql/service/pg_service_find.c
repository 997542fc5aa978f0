/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file finds the service of a data directory. It reads only files, so that
 * it works without a running systemd. */
#include <envz.h>
#include <glob.h>

#include "common/file_system.h"
#include "engines/postgresql/service/service.h"

#define ENABLED "/etc/systemd/system/multi-user.target.wants/"

enum { TEXT_ROOM = 65536, PATH_ROOM = 2 * VOUCH_PATH_SIZE };

/* A path in quotes or not, at the beginning of the text. */
static int is_path(const char *text, const char *path)
{
	size_t length = strlen(path);

	while (length > 1 && path[length - 1] == '/')
		length--;
	text += strspn(text, " \t=\"'");
	if (strncmp(text, path, length) != 0)
		return 0;
	text += length + strspn(text + length, "/");
	return *text == '\0' || strchr(" \t\r\n\"'#", *text) != NULL;
}

/* What the link leads to; 0: the service is not enabled. */
static int is_enabled(const char *root, const char *service,
		      char target[VOUCH_PATH_SIZE])
{
	char path[PATH_ROOM];
	ssize_t length;

	if (!VOUCH_FITS(path, "%s" ENABLED "%s.service", root, service))
		return 0;
	length = readlink(path, target, VOUCH_PATH_SIZE - 1);
	target[length > 0 ? length : 0] = '\0';
	return length > 0;
}

/* --- Debian ------------------------------------------------------------------
 */

/* One service starts all clusters that are to be started, and each has one of
 * its own. */
static int is_auto(const char *directory)
{
	char path[PATH_ROOM], text[TEXT_ROOM];
	const char *line = text;

	if (!VOUCH_FITS(path, "%s/start.conf", directory) ||
	    vouch__short_read(path, text, sizeof(text)) == 0)
		return 1;
	while (*line == '#' || *line == '\n')
		line += strcspn(line, "\n") + (line[strcspn(line, "\n")] != 0);
	return vouch__starts_with(line, "auto");
}

static int has_data(const char *configuration, const char *pgdata)
{
	static const char key[] = "\ndata_directory";
	char text[TEXT_ROOM];
	const char *at;

	(void)vouch__short_read(configuration, text, sizeof(text));
	at = strstr(text, key);
	return at != NULL && is_path(at + strlen(key), pgdata);
}

/* `path` is ROOT/etc/postgresql/MAJOR/NAME/postgresql.conf. */
static void debian_cluster_check(const char *root, char *path,
				 const char *pgdata,
				 char service[VOUCH_NAME_SIZE])
{
	char own[VOUCH_NAME_SIZE], target[VOUCH_PATH_SIZE];
	char *name, *major;

	if (!has_data(path, pgdata))
		return;
	*strrchr(path, '/') = '\0';
	name = strrchr(path, '/') + 1;
	for (major = name - 2; major > path && major[-1] != '/';)
		major--;
	if (VOUCH_FITS(own, "postgresql@%.*s-%s", (int)strcspn(major, "/"),
		       major, name) &&
	    is_enabled(root, own, target))
		(void)snprintf(service, VOUCH_NAME_SIZE, "%s", own);
	else if (is_enabled(root, "postgresql", target) && is_auto(path))
		(void)snprintf(service, VOUCH_NAME_SIZE, "postgresql");
}

/* The name goes into a unit file, so it must need no quoting. */
int vouch__pg_debian_cluster(const struct vouch_config *config,
			     char cluster[VOUCH_NAME_SIZE])
{
	char major[4], name[VOUCH_NAME_SIZE], slash[2];

	return sscanf(config->config_file,
		      "/etc/postgresql/%3[0-9]/%63[-._a-zA-Z0-9]%1[/]", major,
		      name, slash) == 3 &&
	       vouch__build(cluster, VOUCH_NAME_SIZE, NULL, "%s-%s", major,
			    name) == VOUCH_OK;
}

/* --- RPMs --------------------------------------------------------------------
 */

/* SUSE's default is ~postgres/data. The directory need not exist. */
static int is_expanded(const char *value, const char *pgdata)
{
	char home[VOUCH_PATH_SIZE], path[PATH_ROOM];
	const size_t length = strcspn(value, "/");
	glob_t found;
	int is;

	if (value[0] != '~' || !VOUCH_FITS(home, "%.*s", (int)length, value) ||
	    glob(home, GLOB_TILDE | GLOB_NOCHECK, NULL, &found) != 0)
		return is_path(value, pgdata);
	is = VOUCH_FITS(path, "%s%s", found.gl_pathv[0], value + length) &&
	     is_path(path, pgdata);
	globfree(&found);
	return is;
}

/* Like says_data(), for the file that EnvironmentFile= names. */
static int file_says_data(const char *root, const char *name,
			  const char *pgdata)
{
	struct vouch_environment file = { 0 };
	char path[PATH_ROOM];
	const char *value;
	int says;

	if (!VOUCH_FITS(path, "%s%s", root, name + strspn(name, "= -")) ||
	    !vouch__environment_file_add(&file, path))
		return -1;
	value = envz_get(file.text, file.size, "POSTGRES_DATADIR");
	if (!value)
		value = envz_get(file.text, file.size, "PGDATA");
	says = value ? is_expanded(value[0] ? value : "~postgres/data", pgdata)
		     : -1;
	free(file.text);
	return says;
}

/* Returns -1 if the unit file or drop-in names no data directory. */
static int says_data(const char *root, const char *path, const char *pgdata)
{
	static const char file_key[] = "EnvironmentFile";
	char *text = vouch__whole_read(path), *rest = text;
	int says = -1;

	while (rest) {
		const char *line = vouch__saved_trim(strsep(&rest, "\n")), *at;
		int here = -1;

		if (line[0] == '#' || line[0] == ';')
			continue;
		if (vouch__starts_with(line, file_key))
			here = file_says_data(root, line + strlen(file_key),
					      pgdata);
		else if ((at = strstr(line, "PGDATA=")) != NULL)
			here = is_path(strchr(at, '='), pgdata);
		else if ((at = strstr(line, " -D /")) != NULL)
			here = is_path(strchr(at, '/'), pgdata);
		says = here < 0 ? says : here;
	}
	free(text);
	return says;
}

/* The service's drop-in files take precedence over the package's unit file. */
static int is_about(const char *root, const char *service, const char *target,
		    const char *pgdata)
{
	char path[PATH_ROOM];
	glob_t found;
	int says = -1;

	if (VOUCH_FITS(path, "%s/etc/systemd/system/%s.service.d/*.conf", root,
		       service) &&
	    glob(path, 0, NULL, &found) == 0) {
		for (size_t i = found.gl_pathc; i > 0 && says < 0; i--)
			says = says_data(root, found.gl_pathv[i - 1], pgdata);
		globfree(&found);
	}
	if (says < 0 && VOUCH_FITS(path, "%s%s", root, target))
		says = says_data(root, path, pgdata);
	return says > 0;
}

static void package_inspect(const char *root, const char *path,
			    const char *pgdata, char service[VOUCH_NAME_SIZE])
{
	const char *file = strrchr(path, '/') + 1;
	char name[VOUCH_NAME_SIZE], target[VOUCH_PATH_SIZE];

	if (VOUCH_FITS(name, "%.*s", (int)(strlen(file) - strlen(".service")),
		       file) &&
	    is_enabled(root, name, target) &&
	    is_about(root, name, target, pgdata))
		(void)snprintf(service, VOUCH_NAME_SIZE, "%s", name);
}

void vouch__pg_boot_service(const char *root, const char *pgdata,
			    char service[VOUCH_NAME_SIZE])
{
	char pattern[PATH_ROOM];
	glob_t found;

	service[0] = '\0';
	if (VOUCH_FITS(pattern, "%s/etc/postgresql/*/*/postgresql.conf",
		       root) &&
	    glob(pattern, 0, NULL, &found) == 0) {
		for (size_t i = 0; i < found.gl_pathc && !service[0]; i++)
			debian_cluster_check(root, found.gl_pathv[i], pgdata,
					     service);
		globfree(&found);
	}
	if (!service[0] &&
	    VOUCH_FITS(pattern, "%s" ENABLED "postgresql*.service", root) &&
	    glob(pattern, 0, NULL, &found) == 0) {
		for (size_t i = 0; i < found.gl_pathc && !service[0]; i++)
			package_inspect(root, found.gl_pathv[i], pgdata,
					service);
		globfree(&found);
	}
}

/* A file in /etc hides the package's. An instance uses its template. */
static int runs_data(const char *root, const char *service, const char *pgdata)
{
	static const char *const places[] = { "/etc", "/usr/lib", "/lib" };
	const int length = (int)strcspn(service, "@") + 1;
	char path[PATH_ROOM];

	for (size_t i = 0; i < VOUCH_COUNT(places); i++)
		if (VOUCH_FITS(path, "%s%s/systemd/system/%.*s.service", root,
			       places[i], length, service) &&
		    access(path, F_OK) == 0)
			return is_about(root, service, path + strlen(root),
					pgdata);
	return 0;
}

int vouch__pg_service_find(const char *root, const struct vouch_config *config,
			   char service[VOUCH_NAME_SIZE])
{
	char name[VOUCH_NAME_SIZE], pattern[PATH_ROOM];
	int is_found = 0;
	glob_t found;

	if (vouch__pg_debian_cluster(config, name))
		return vouch__build(service, VOUCH_NAME_SIZE, NULL,
				    "postgresql@%s", name) == VOUCH_OK;
	/* The services of two of PGDG's versions may name the same directory.
	 */
	if (sscanf(config->bindir, "/usr/pgsql-%3[0-9]", name) == 1 &&
	    vouch__build(service, VOUCH_NAME_SIZE, NULL, "postgresql-%s",
			 name) == VOUCH_OK &&
	    runs_data(root, service, config->pgdata))
		return 1;
	if (!VOUCH_FITS(pattern,
			"%s{/etc,/usr/lib,/lib}/systemd/system/"
			"postgres*[!@].service{,.d}",
			root) ||
	    glob(pattern, GLOB_BRACE, NULL, &found) != 0)
		return 0;
	for (size_t i = 0; i < found.gl_pathc && !is_found; i++) {
		const char *file = strrchr(found.gl_pathv[i], '/') + 1;

		is_found = vouch__build(service, VOUCH_NAME_SIZE, NULL, "%.*s",
					(int)(strstr(file, ".service") - file),
					file) == VOUCH_OK &&
			   runs_data(root, service, config->pgdata);
	}
	globfree(&found);
	return is_found;
}
