/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include <dirent.h>
#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>

#include "common/file_system.h"
#include "common/log_line.h"
#include "engines/postgresql/datadir/datadir.h"

char *vouch__pg_join(char *to, size_t size, const char *first,
		     const char *second, const char *third)
{
	/* Only an array without a terminating zero can be too long here. */
	if (vouch__build(to, size, NULL, "%s%s%s", first, second, third) !=
	    VOUCH_OK)
		abort();
	return to;
}

static enum vouch_error_code failed(const struct vouch_config *config,
				    const char *what, const char *name,
				    struct vouch_error *error)
{
	int saved = errno;

	return vouch__error_set(error,
				saved == ENOENT	  ? VOUCH_E_NOT_FOUND
				: saved == EACCES ? VOUCH_E_PERMISSION
						  : VOUCH_E_IO,
				"could not %s %s/%s: %s", what, config->pgdata,
				name, strerror(saved));
}

enum vouch_error_code vouch__pg_directory_open(const struct vouch_config *config,
					       int *fd, struct vouch_error *error)
{
	*fd = open(config->pgdata, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	if (*fd < 0)
		return failed(config, "open", "", error);
	return VOUCH_OK;
}

enum vouch_error_code
vouch__pg_directory_lock(const struct vouch_config *config, const char *name,
			 struct vouch_deadline deadline, int *lock,
			 struct vouch_error *error)
{
	enum { PAUSE_MS = 5 };
	char path[2 * VOUCH_PATH_SIZE];
	int number;

	VOUCH_TRY(VOUCH_BUILD(path, error, "%s/%s", config->pgdata, name));
	*lock = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	if (*lock < 0)
		return failed(config, "open", name, error);
	do {
		if (flock(*lock, LOCK_EX | LOCK_NB) == 0)
			return VOUCH_OK;
		number = errno;
	} while (number == EWOULDBLOCK && vouch__wait(deadline, PAUSE_MS));
	close(*lock);
	*lock = -1;
	return vouch__error_set(error, VOUCH_E_BUSY, "could not lock %s: %s",
				path, strerror(number));
}

static ssize_t read_fully(int fd, char *buffer, size_t room)
{
	size_t have = 0;

	while (have < room) {
		ssize_t got = read(fd, buffer + have, room - have);

		if (got < 0 && errno == EINTR)
			continue;
		if (got < 0)
			return -1;
		if (got == 0)
			break;
		have += (size_t)got;
	}
	return (ssize_t)have;
}

enum vouch_error_code vouch__pg_file_read(const struct vouch_config *config,
					  const char *name, void *buffer,
					  size_t room, size_t *length,
					  struct vouch_error *error)
{
	VOUCH_OWNED_FD(directory) = -1;
	VOUCH_OWNED_FD(fd) = -1;
	ssize_t got;

	*length = 0;
	VOUCH_TRY(vouch__pg_directory_open(config, &directory, error));
	fd = openat(directory, name, O_RDONLY | O_NOFOLLOW | O_CLOEXEC);
	if (fd < 0)
		return failed(config, "open", name, error);
	got = read_fully(fd, buffer, room);
	if (got < 0)
		return failed(config, "read", name, error);
	*length = (size_t)got;
	return VOUCH_OK;
}

enum vouch_error_code vouch__pg_text_read(const struct vouch_config *config,
					  const char *name, char *text,
					  size_t size,
					  struct vouch_error *error)
{
	size_t length;
	const enum vouch_error_code code = vouch__pg_file_read(
		config, name, text, size - 1, &length, error);

	text[length] = '\0';
	return code;
}

int vouch__pg_file_is(const struct vouch_config *config, const char *name,
		      const char *wanted)
{
	char text[VOUCH_TEXT_SIZE];

	return vouch__pg_text_read(config, name, text, sizeof(text), NULL) ==
		       VOUCH_OK &&
	       strcmp(text, wanted) == 0;
}

int vouch__pg_file_exists(const struct vouch_config *config, const char *name)
{
	char path[2 * VOUCH_PATH_SIZE];

	return VOUCH_FITS(path, "%s/%s", config->pgdata, name) &&
	       access(path, F_OK) == 0;
}

int vouch__pg_file_is_missing(const struct vouch_config *config,
			      const char *name)
{
	char none[1];

	return vouch__pg_text_read(config, name, none, sizeof(none), NULL) ==
	       VOUCH_E_NOT_FOUND;
}

int vouch__pg_directory_is_empty(const char *path)
{
	VOUCH_OWNED_DIRECTORY(directory) = opendir(path);

	if (!directory)
		return errno == ENOENT;
	return !vouch__directory_next(directory) && errno == 0;
}

static int write_fully(int fd, const char *content)
{
	size_t left = strlen(content);

	while (left > 0) {
		ssize_t put = write(fd, content, left);

		if (put < 0 && errno == EINTR)
			continue;
		if (put <= 0)
			return -1;
		content += put;
		left -= (size_t)put;
	}
	return 0;
}

/* Opens a file for writing. As with PostgreSQL's own files, the group may read it
 * if it may read the directory: a backup program in that group needs every file. */
static int file_create(int directory, const char *name, int flags)
{
	const int fd = openat(directory, name,
			      O_WRONLY | O_CREAT | O_NOFOLLOW | O_CLOEXEC | flags,
			      0600);
	struct stat seen;

	if (fd >= 0 && fstat(directory, &seen) == 0 && (seen.st_mode & S_IRGRP))
		(void)fchmod(fd, 0640);
	return fd;
}

static int write_new(int directory, const char *name, const char *content)
{
	int saved, fd = file_create(directory, name, O_TRUNC);

	if (fd < 0)
		return -1;
	if (write_fully(fd, content) == 0 && fsync(fd) == 0)
		return close(fd);
	saved = errno;
	close(fd);
	errno = saved;
	return -1;
}

enum vouch_error_code vouch__pg_file_replace(const struct vouch_config *config,
					     const char *name,
					     const char *content,
					     struct vouch_error *error)
{
	char temporary[VOUCH_NAME_SIZE];
	VOUCH_OWNED_FD(directory) = -1;

	VOUCH_TRY(vouch__pg_directory_open(config, &directory, error));
	if (snprintf(temporary, sizeof(temporary), "%s.new", name) >=
	    (int)sizeof(temporary))
		return vouch__error_set(error, VOUCH_E_ARGUMENT,
					"a file name is too long");
	if (write_new(directory, temporary, content) != 0)
		return failed(config, "write", temporary, error);
	if (renameat(directory, temporary, directory, name) != 0)
		return failed(config, "replace", name, error);
	if (fsync(directory) != 0)
		return failed(config, "fsync", name, error);
	return VOUCH_OK;
}

/* One that root made does as well: the server only looks whether it is there. */
static int is_of_another_user(int directory, const char *name)
{
	const int saved = errno;
	struct stat seen;
	const int is_there =
		saved == EACCES &&
		fstatat(directory, name, &seen, AT_SYMLINK_NOFOLLOW) == 0 &&
		S_ISREG(seen.st_mode);

	errno = saved;
	return is_there;
}

enum vouch_error_code vouch__pg_file_ensure(const struct vouch_config *config,
					    const char *name,
					    struct vouch_error *error)
{
	VOUCH_OWNED_FD(directory) = -1;
	VOUCH_OWNED_FD(fd) = -1;

	VOUCH_TRY(vouch__pg_directory_open(config, &directory, error));
	fd = file_create(directory, name, 0);
	if (fd < 0 && !is_of_another_user(directory, name))
		return failed(config, "create", name, error);
	if ((fd >= 0 && fsync(fd) != 0) || fsync(directory) != 0)
		return failed(config, "fsync", name, error);
	return VOUCH_OK;
}

void vouch__pg_standby_signal_try(const struct vouch_config *config)
{
	struct vouch_error error;

	if (vouch__pg_file_ensure(config, "standby.signal", &error) != VOUCH_OK)
		vouch__log(LOG_WARNING, "%s", error.text);
}

enum vouch_error_code vouch__pg_file_remove(const struct vouch_config *config,
					    const char *name,
					    struct vouch_error *error)
{
	VOUCH_OWNED_FD(directory) = -1;

	VOUCH_TRY(vouch__pg_directory_open(config, &directory, error));
	if (unlinkat(directory, name, 0) != 0 && errno != ENOENT)
		return failed(config, "remove", name, error);
	if (fsync(directory) != 0)
		return failed(config, "fsync the removal of", name, error);
	return VOUCH_OK;
}
