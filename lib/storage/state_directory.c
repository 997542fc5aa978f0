/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file creates and opens the state directory, and checks the owner and the
 * permissions of its files.
 */
#include <dirent.h>
#include <fcntl.h>
#include <sys/file.h>

#include "common/file_system.h"
#include "storage/state_directory.h"
#include "storage/syscalls.h"

enum vouch_error_code vouch__state_failed(const struct vouch_config *config,
					  const char *name, const char *what,
					  struct vouch_error *error)
{
	int number = errno;

	(void)vouch__error_set(error, VOUCH_E_IO, "%s/%s: %s: %s",
			       config->state_dir, name, what, strerror(number));
	errno = number;
	return VOUCH_E_IO;
}

static const char open_to_others[] = "it has group or world access";

static enum vouch_error_code refused(const struct vouch_config *config,
				     const char *name, const char *why,
				     struct vouch_error *error)
{
	const int is_open = why == open_to_others;

	return vouch__error_set(
		error, VOUCH_E_PERMISSION, "could not use %s%s%s: %s%s%s",
		config->state_dir, name[0] == '\0' ? "" : "/", name, why,
		is_open ? "; run: chmod -R go= " : "",
		is_open ? config->state_dir : "");
}

/* NULL, or why the state is not to be trusted. */
static const char *distrust(const struct vouch_config *config,
			    const struct stat *status)
{
	if (status->st_uid != config->uid)
		return "it is not owned by the database user";
	if ((status->st_mode & 077) != 0)
		return open_to_others;
	return NULL;
}

static enum vouch_error_code directory_check(const struct vouch_config *config,
					     int fd, struct vouch_error *error)
{
	struct stat status;
	const char *why;

	if (vouch__syscalls->fstat(fd, &status) != 0)
		return vouch__state_failed(config, ".", "could not stat",
					   error);
	why = distrust(config, &status);
	return why ? refused(config, "", why, error) : VOUCH_OK;
}

/* The path without its last component; 0 when there is none before it. */
static int parent_of(const char *path, char parent[VOUCH_PATH_SIZE])
{
	size_t length = strlen(path);

	while (length > 1 && path[length - 1] == '/')
		length--;
	while (length > 0 && path[length - 1] != '/')
		length--;
	while (length > 1 && path[length - 1] == '/')
		length--;
	if (length == 0 || length >= VOUCH_PATH_SIZE)
		return 0;
	memcpy(parent, path, length);
	parent[length] = '\0';
	return 1;
}

/* The database user needs other advice than to become that user. */
static enum vouch_error_code entry_denied(const struct vouch_config *config,
					  struct vouch_error *error)
{
	char parent[VOUCH_PATH_SIZE];

	if (!parent_of(config->state_dir, parent) ||
	    faccessat(AT_FDCWD, parent, X_OK, AT_EACCESS) == 0)
		return refused(config, "",
			       "the database user has no "
			       "permission to read it",
			       error);
	return vouch__error_set(error, VOUCH_E_PERMISSION,
				"user %s has no search permission on %s; run: "
				"chmod o+x %s",
				config->system_user, parent, parent);
}

static enum vouch_error_code open_failed(const struct vouch_config *config,
					 struct vouch_error *error)
{
	if (errno == ELOOP || errno == ENOTDIR)
		return refused(config, "",
			       "it is a symbolic link, or is not a "
			       "directory",
			       error);
	if (errno == ENOENT)
		return vouch__error_set(error, VOUCH_E_NOT_FOUND,
					"the state directory %s does not "
					"exist. 'vouch setup', 'vouch join', "
					"'vouch adopt' or the resource agent "
					"creates it",
					config->state_dir);
	if (errno == EACCES && geteuid() == config->uid)
		return entry_denied(config, error);
	if (errno == EACCES)
		return vouch__error_set(error, VOUCH_E_PERMISSION,
					"%s is readable only by root and %s. "
					"Run this command as one of these "
					"users",
					config->state_dir, config->system_user);
	return vouch__state_failed(config, ".", "could not open", error);
}

static int open_raw(const char *path)
{
	return vouch__syscalls->openat(
		AT_FDCWD, path, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC,
		0);
}

enum vouch_error_code
vouch__state_directory_open(const struct vouch_config *config, int *fd,
			    struct vouch_error *error)
{
	enum vouch_error_code code;

	*fd = open_raw(config->state_dir);
	if (*fd < 0)
		return open_failed(config, error);
	code = directory_check(config, *fd, error);
	if (code != VOUCH_OK) {
		(void)close(*fd);
		*fd = -1;
	}
	return code;
}

/* A new name is durable only once the directory it stands in is. */
static int sync_parent(const char *path)
{
	char parent[VOUCH_PATH_SIZE];
	VOUCH_OWNED_FD(fd) = -1;

	if (!parent_of(path, parent))
		return -1;
	fd = vouch__syscalls->openat(AT_FDCWD, parent,
				     O_RDONLY | O_DIRECTORY | O_CLOEXEC, 0);
	if (fd < 0)
		return -1;
	return vouch__syscalls->fsync(fd);
}

static int make(const char *path, mode_t mode)
{
	if (vouch__syscalls->mkdir(path, mode) != 0)
		return errno == EEXIST ? 0 : -1;
	return sync_parent(path);
}

/* /var/lib/vouch may be missing as well; further up nothing is made. */
static int make_with_parent(const char *path)
{
	char parent[VOUCH_PATH_SIZE];

	if (make(path, 0700) == 0)
		return 0;
	if (errno != ENOENT || !parent_of(path, parent) ||
	    make(parent, 0755) != 0)
		return -1;
	return make(path, 0700);
}

static int is_empty(int fd)
{
	VOUCH_OWNED_DIRECTORY(directory) = vouch__directory_of(dup(fd));

	return directory && !vouch__directory_next(directory);
}

/* What root has just made is handed to the database's user. Nothing else is: a
 * mistyped state_dir must not give another directory of root's away, nor a
 * second name put here another file. */
static int is_just_made(int fd, const struct stat *status)
{
	if (status->st_uid != 0 || (status->st_mode & 077) != 0)
		return 0;
	if (S_ISDIR(status->st_mode))
		return is_empty(fd);
	return S_ISREG(status->st_mode) && status->st_size == 0 &&
	       status->st_nlink == 1;
}

static enum vouch_error_code hand_over(const struct vouch_config *config,
				       int fd, struct vouch_error *error)
{
	struct stat status;

	if (geteuid() != 0 || config->uid == 0)
		return VOUCH_OK;
	if (vouch__syscalls->fstat(fd, &status) != 0)
		return vouch__state_failed(config, ".", "could not stat",
					   error);
	if (!is_just_made(fd, &status))
		return VOUCH_OK; /* the next check rejects the file */
	if (vouch__syscalls->fchown(fd, config->uid, config->gid) != 0)
		return vouch__state_failed(config, ".",
					   "could not change the owner to the "
					   "database user",
					   error);
	return VOUCH_OK;
}

enum vouch_error_code
vouch__state_mount_check(const struct vouch_config *config,
			 struct vouch_error *error)
{
	char where[VOUCH_PATH_SIZE];

	if (!vouch__mount_missing(config->state_dir, "/etc/fstab",
				  "/proc/self/mounts", where))
		return VOUCH_OK;
	return vouch__error_set(error, VOUCH_E_IO,
				"P6-S1: the state directory is on %s, which is "
				"not mounted. Mount that file system",
				where);
}

enum vouch_error_code vouch__state_prepare(const struct vouch_config *config,
					   struct vouch_error *error)
{
	VOUCH_OWNED_FD(fd) = open_raw(config->state_dir);

	if (fd < 0 && errno == ENOENT) {
		VOUCH_TRY(vouch__state_mount_check(config, error));
		if (make_with_parent(config->state_dir) != 0)
			return vouch__state_failed(config, ".",
						   "could not create the "
						   "directory (create it for "
						   "the database user, or run "
						   "this command once as root)",
						   error);
		fd = open_raw(config->state_dir);
	}
	if (fd < 0)
		return open_failed(config, error);
	VOUCH_TRY(hand_over(config, fd, error));
	return directory_check(config, fd, error);
}

static enum vouch_error_code file_check(const struct vouch_config *config,
					const char *name, int fd,
					struct vouch_error *error)
{
	struct stat status;
	const char *why;

	if (vouch__syscalls->fstat(fd, &status) != 0)
		return vouch__state_failed(config, name, "could not stat",
					   error);
	if (!S_ISREG(status.st_mode))
		return refused(config, name, "it is not a regular file", error);
	if (status.st_nlink > 1)
		return refused(config, name, "it has more than one hard link",
			       error);
	why = distrust(config, &status);
	return why ? refused(config, name, why, error) : VOUCH_OK;
}

enum vouch_error_code vouch__state_file_open(const struct vouch_config *config,
					     int directory, const char *name,
					     int flags, int *fd,
					     struct vouch_error *error)
{
	enum vouch_error_code code;

	/* O_NONBLOCK: a fifo put there must not make us wait. */
	*fd = vouch__syscalls->openat(
		directory, name, flags | O_NOFOLLOW | O_CLOEXEC | O_NONBLOCK,
		0600);
	if (*fd < 0 && errno == ENOENT && (flags & O_CREAT) == 0)
		return vouch__error_set(error, VOUCH_E_NOT_FOUND,
					"%s/%s does not exist",
					config->state_dir, name);
	if (*fd < 0 && errno == ELOOP)
		return refused(config, name, "it is a symbolic link", error);
	if (*fd < 0)
		return vouch__state_failed(config, name, "could not open",
					   error);
	code = (flags & O_CREAT) != 0 ? hand_over(config, *fd, error)
				      : VOUCH_OK;
	if (code == VOUCH_OK)
		code = file_check(config, name, *fd, error);
	if (code != VOUCH_OK) {
		(void)close(*fd);
		*fd = -1;
	}
	return code;
}

/* A process that another thread has just forked has the file open, too. */
void vouch__lock_release(int fd)
{
	if (fd < 0)
		return;
	(void)flock(fd, LOCK_UN);
	(void)close(fd);
}
