/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include <fcntl.h>
#include <glob.h>

#include "common/config.h"

#define PATH_ROOM 2048

/* What comes before and after the major's number. */
static const struct {
	const char *before;
	const char *after;
} layouts[] = {
	{ "/usr/lib/postgresql/", "/bin" }, /* Debian */
	{ "/usr/pgsql-", "/bin" },	    /* the PGDG's RPM packages */
	{ "/usr/lib/postgresql", "/bin" },  /* SUSE */
};

enum { LAYOUTS = sizeof(layouts) / sizeof(layouts[0]) };

/* Where one version is installed for all, the file that initdb makes a database from
 * begins with its number. */
static const char single[] = "/usr/bin";
static const char *const catalogs[] = {
	"/usr/share/postgresql/postgres.bki",
	"/usr/share/pgsql/postgres.bki",
};
static const char catalog_begin[] = "# PostgreSQL ";

/* The number that the file begins with, after `begin`; 0 when there is none. The file
 * may be anybody's, and is only read. */
static long number_read(const char *path, const char *begin)
{
	char text[32] = "", *end;
	size_t skip = strlen(begin);
	VOUCH_OWNED_FD(fd) =
		open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOCTTY);
	ssize_t got = fd >= 0 ? read(fd, text, sizeof(text) - 1) : -1;
	long number;

	if (got <= 0 || strncmp(text, begin, skip) != 0 ||
	    text[skip] < '1' || text[skip] > '9')
		return 0;
	number = strtol(text + skip, &end, 10);
	return *end == '\n' && number < 1000 ? number : 0;
}

static int has_server(const char *bindir)
{
	char path[PATH_ROOM];

	return bindir[0] != '\0' && VOUCH_FITS(path, "%s/postgres", bindir) &&
	       access(path, X_OK) == 0;
}

static long single_major(const char *root)
{
	char path[PATH_ROOM];
	long major = 0;

	if (!VOUCH_FITS(path, "%s%s", root, single) || !has_server(path))
		return 0;
	for (size_t i = 0; i < 2 && major == 0; i++) {
		if (VOUCH_FITS(path, "%s%s", root, catalogs[i]))
			major = number_read(path, catalog_begin);
	}
	return major;
}

static void layout_put(const char *root, size_t layout, long major, char *bindir,
		       size_t size)
{
	/* A path that is too long becomes "", which means "not found". */
	(void)!vouch__build(bindir, size, NULL, "%s%s%ld%s", root,
			    layouts[layout].before, major,
			    layouts[layout].after);
}

void vouch__bindir_of_major(const char *root, long major, char *bindir,
			    size_t size)
{
	for (size_t i = 0; i < LAYOUTS; i++) {
		layout_put(root, i, major, bindir, size);
		if (has_server(bindir))
			return;
	}
	if (single_major(root) != major ||
	    vouch__build(bindir, size, NULL, "%s%s", root, single) != VOUCH_OK)
		layout_put(root, 0, major, bindir, size);
}

/* glob() sorts as text, in which 9 comes after 17. */
static long newest_in(const char *root, size_t layout)
{
	char pattern[PATH_ROOM];
	size_t skip = strlen(root) + strlen(layouts[layout].before);
	glob_t found;
	long newest = 0;

	if (!VOUCH_FITS(pattern, "%s%s*%s/postgres", root,
			layouts[layout].before, layouts[layout].after) ||
	    glob(pattern, 0, NULL, &found) != 0)
		return 0;
	for (size_t i = 0; i < found.gl_pathc; i++) {
		long major = strtol(found.gl_pathv[i] + skip, NULL, 10);

		if (major > newest)
			newest = major;
	}
	globfree(&found);
	return newest;
}

static void newest(const char *root, char *bindir, size_t size)
{
	long best = 0;

	for (size_t i = 0; i < LAYOUTS; i++) {
		long major = newest_in(root, i);

		if (major <= best)
			continue;
		best = major;
		layout_put(root, i, major, bindir, size);
	}
	if (best == 0 && (best = single_major(root)) > 0)
		vouch__bindir_of_major(root, best, bindir, size);
}

void vouch__bindir_find(const char *root, const char *pgdata, char *bindir,
			size_t size)
{
	char path[PATH_ROOM];
	long major;

	bindir[0] = '\0';
	if (!VOUCH_FITS(path, "%s/PG_VERSION", pgdata))
		return;
	major = number_read(path, "");
	if (major > 0)
		vouch__bindir_of_major(root, major, bindir, size);
	else
		newest(root, bindir, size);
}
