/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include <signal.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <time.h>

#include "common/log_line.h"
#include "engines/postgresql/server/settings.h"

enum { ASK_MS = 5000, VALUE_SIZE = 1024, PATH_ROOM = 2 * VOUCH_PATH_SIZE };
enum { FILLED_S = 2 };

/* --- one of a list -----------------------------------------------------------
 */

/* Takes the next directory off a list as PostgreSQL reads it: separated by
 * commas, and in quotes where it has one itself. 0: there is none. */
static int directory_take(const char **list, char path[VOUCH_PATH_SIZE])
{
	const char *at = *list + strspn(*list, " \t\n");
	int is_quoted = *at == '"';
	size_t used = 0;

	if (*at == '\0')
		return 0;
	for (at += is_quoted; *at != '\0'; at++) {
		if (is_quoted && *at == '"' && *++at != '"')
			break;
		if (!is_quoted && *at == ',')
			break;
		if (used < VOUCH_PATH_SIZE)
			path[used++] = *at;
	}
	/* The beginning of a path that is too long would be another directory.
	 */
	if (used == VOUCH_PATH_SIZE)
		used = 0;
	while (!is_quoted && used > 0 && strchr(" \t\n", path[used - 1]))
		used--;
	path[used] = '\0';
	at += strcspn(at, ",");
	*list = at + (*at == ',');
	return 1;
}

/* In an abstract name space there are no files. */
static int is_abstract(const char *path)
{
	return path[0] == '@';
}

static int lock_path(const struct vouch_config *config, const char *directory,
		     char path[PATH_ROOM])
{
	const struct vouch_member *self =
		vouch__config_member(config, config->node);

	return vouch__build(path, PATH_ROOM, NULL, "%s/.s.PGSQL.%u.lock",
			    directory, self ? self->port : 0) == VOUCH_OK;
}

/* A lock file names the server's process and its data directory. */
static int lock_read(const struct vouch_config *config, const char *directory,
		     long *process, char data[VOUCH_PATH_SIZE + 2])
{
	char path[PATH_ROOM], line[32];
	FILE *file;
	int is_whole;

	file = lock_path(config, directory, path) ? fopen(path, "re") : NULL;
	if (!file)
		return 0;
	is_whole = fgets(line, sizeof(line), file) &&
		   fgets(data, VOUCH_PATH_SIZE + 2, file);
	(void)fclose(file);
	if (!is_whole)
		return 0;
	data[strcspn(data, "\n")] = '\0';
	*process = labs(strtol(line, NULL, 10));
	return 1;
}

/* --- for a start
 * -------------------------------------------------------------- */

static int is_of_another(const struct vouch_config *config,
			 const char *directory)
{
	char data[VOUCH_PATH_SIZE + 2];
	long process;

	return lock_read(config, directory, &process, data) &&
	       strcmp(data, config->pgdata) != 0 && process > 1 &&
	       (kill((pid_t)process, 0) == 0 || errno == EPERM);
}

/* Each of these would end the start. NULL: the server can use it. */
static const char *obstacle_find(const struct vouch_config *config,
				 const char *path)
{
	struct stat seen;

	if (is_abstract(path))
		return NULL;
	if (stat(path, &seen) != 0)
		return errno == ENOENT ? "the directory does not exist"
				       : strerror(errno);
	if (!S_ISDIR(seen.st_mode))
		return "the path is not a directory";
	if (eaccess(path, W_OK | X_OK) != 0)
		return "the PostgreSQL system user cannot write to the "
		       "directory";
	return is_of_another(config, path) ? "another server has a socket for "
					     "the same port in the directory"
					   : NULL;
}

/* /run and /var/run are mostly the same, and one server takes a socket once. */
static int is_same(const char *one, const char *other)
{
	struct stat first, second;

	if (strcmp(one, other) == 0)
		return 1;
	return !is_abstract(one) && !is_abstract(other) &&
	       stat(one, &first) == 0 && stat(other, &second) == 0 &&
	       first.st_dev == second.st_dev && first.st_ino == second.st_ino;
}

static int is_listed(const char *list, const char *path)
{
	char other[VOUCH_PATH_SIZE];

	while (directory_take(&list, other))
		if (is_same(path, other))
			return 1;
	return 0;
}

/* In quotes, where every character but the quote stands for itself. */
static void directory_add(char *value, size_t size, const char *path)
{
	size_t used = strlen(value);

	if (used + 2 * strlen(path) + sizeof(", \"\"") > size)
		return;
	used += (size_t)snprintf(value + used, size - used, ", \"");
	for (; *path != '\0'; path++) {
		if (*path == '"')
			value[used++] = '"';
		value[used++] = *path;
	}
	value[used++] = '"';
	value[used] = '\0';
}

char *vouch__pg_sockets_join(const struct vouch_config *config,
			     const char *configured)
{
	char value[VALUE_SIZE], path[VOUCH_PATH_SIZE];

	VOUCH_COPY(value, config->socket_dir);
	while (directory_take(&configured, path)) {
		const char *obstacle = obstacle_find(config, path);

		if (path[0] == '\0' || is_listed(value, path))
			continue;
		if (!obstacle)
			directory_add(value, sizeof(value), path);
		else
			vouch__log(
				LOG_WARNING,
				"PostgreSQL starts without a socket in %s, "
				"which unix_socket_directories lists: %s. Fix "
				"this, and restart the server",
				path, obstacle);
	}
	return strdup(value);
}

char *vouch__pg_sockets_make(const struct vouch_config *config)
{
	char configured[VOUCH_PATH_SIZE];

	/* Running the program takes a fifth of the server's start. If it fails,
	 * the server reports the same error. */
	if (!vouch__pg_own_value(config, "unix_socket_directories",
				 configured) &&
	    vouch__pg_configured_ask(config, "unix_socket_directories",
				     vouch__deadline_in(ASK_MS), configured,
				     NULL) != VOUCH_OK)
		configured[0] = '\0';
	return vouch__pg_sockets_join(config, configured);
}

/* Only a refused connection or a missing socket proves that no process
 * listens. */
static int may_listen(const char *lock)
{
	struct sockaddr_un address = { .sun_family = AF_UNIX };
	const size_t length = strlen(lock) - strlen(".lock");
	VOUCH_OWNED_FD(fd) = -1;

	if (length >= sizeof(address.sun_path))
		return 1;
	memcpy(address.sun_path, lock, length);
	fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	return fd < 0 ||
	       connect(fd, (struct sockaddr *)&address, sizeof(address)) == 0 ||
	       (errno != ECONNREFUSED && errno != ENOENT);
}

/* A crash or a full disk has left it empty, or full of zeros, and no server
 * starts beside such a one. A server that is starting fills its own at once. */
static int is_torn(const char *lock)
{
	struct stat seen;

	return lstat(lock, &seen) == 0 && S_ISREG(seen.st_mode) &&
	       labs((long)(time(NULL) - seen.st_mtime)) > FILLED_S &&
	       !may_listen(lock);
}

/* The server asks only whether a process of that number exists, which one that
 * waits to be collected still does. Another server's file is left for it to
 * complain about. */
void vouch__pg_sockets_clear(const struct vouch_config *config,
			     const char *directories)
{
	char directory[VOUCH_PATH_SIZE], data[VOUCH_PATH_SIZE + 2];
	char path[PATH_ROOM];
	long process;

	while (directory_take(&directories, directory)) {
		if (directory[0] == '\0' || is_abstract(directory) ||
		    !lock_path(config, directory, path))
			continue;
		/* If the removal fails, the server reports the lock file. */
		if (lock_read(config, directory, &process, data)
			    ? strcmp(data, config->pgdata) == 0
			    : is_torn(path))
			(void)unlink(path);
	}
}
