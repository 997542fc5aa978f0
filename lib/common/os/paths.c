/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file has the system calls behind the single operations on paths. */
#include "common/os/paths.h"

#include <fcntl.h>
#include <ftw.h>
#include <sys/statvfs.h>

int vouch__path_find(const char *path)
{
	return access(path, F_OK) == 0 ? 0 : errno;
}

int vouch__path_access(const char *path, int wanted)
{
	return faccessat(AT_FDCWD, path, wanted, AT_EACCESS) == 0 ? 0 : errno;
}

mode_t vouch__link_mode(const char *path)
{
	struct stat status;

	return lstat(path, &status) == 0 ? status.st_mode : 0;
}

int vouch__path_real(const char *path, char real[PATH_MAX])
{
	return realpath(path, real) ? 0 : errno;
}

/* ftw() passes no pointer of the caller to its function. */
static _Thread_local uint64_t counted_bytes;

static int file_count(const char *path, const struct stat *status, int kind)
{
	(void)path;
	if (kind == FTW_F)
		counted_bytes += (uint64_t)status->st_size;
	return 0;
}

uint64_t vouch__path_size(const char *path)
{
	counted_bytes = 0;
	return ftw(path, file_count, 16) == 0 ? counted_bytes : 0;
}

uint64_t vouch__path_room(const char *path)
{
	struct statvfs disk;

	return statvfs(path, &disk) == 0
		       ? (uint64_t)disk.f_bavail * disk.f_frsize
		       : 0;
}

int vouch__folder_make(const char *path, mode_t mode)
{
	return mkdir(path, mode) == 0 ? 0 : errno;
}

int vouch__path_rename(const char *from, const char *to)
{
	return rename(from, to) == 0 ? 0 : errno;
}

int vouch__text_replace(const char *path, const char *text, mode_t mode)
{
	const size_t length = strlen(text);
	char new[PATH_MAX];
	int fd, failure = 0;

	if (!VOUCH_FITS(new, "%s.new", path))
		return ENAMETOOLONG;
	(void)unlink(new);
	fd = open(new, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, mode);
	if (fd < 0)
		return errno;
	errno = ENOSPC; /* a short write sets none */
	if ((mode != 0666 && fchmod(fd, mode) != 0) || /* despite the umask */
	    write(fd, text, length) != (ssize_t)length || fsync(fd) != 0)
		failure = errno;
	if (close(fd) != 0 && failure == 0)
		failure = errno;
	return failure == 0 ? vouch__path_rename(new, path) : failure;
}
