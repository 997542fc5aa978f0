/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "common/folder.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <unistd.h>

static int each_entry(const char *path,
		      int (*work)(int folder, const char *name))
{
	const int fd =
		open(path, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
	DIR *folder = fd >= 0 ? fdopendir(fd) : NULL;
	int failure = folder ? 0 : errno;

	while (folder && failure == 0) {
		const struct dirent *entry;

		errno = 0;
		entry = readdir(folder);
		failure = entry ? work(fd, entry->d_name) : errno;
		if (!entry)
			break;
	}
	if (folder)
		(void)closedir(folder);
	else if (fd >= 0)
		(void)close(fd);
	return failure;
}

static int entry_remove(int folder, const char *name)
{
	return unlinkat(folder, name, 0) == 0 || errno == EISDIR ||
			       errno == ENOENT
		       ? 0
		       : errno;
}

int vouch__folder_remove(const char *path)
{
	int failure = each_entry(path, entry_remove);

	/* EBUSY: a file system is mounted there. */
	if (failure == 0 && rmdir(path) != 0 && errno != ENOTEMPTY &&
	    errno != EBUSY)
		failure = errno;
	return failure == ENOENT ? 0 : failure;
}

/* "." and ".." are among the entries, so the folder's own name is synced too.
 */
static int entry_sync(int folder, const char *name)
{
	const int fd = openat(folder, name,
			      O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
	const int failure = fd >= 0 && fsync(fd) == 0 ? 0 : errno;

	if (fd >= 0)
		(void)close(fd);
	return failure;
}

int vouch__folder_sync(const char *path)
{
	return each_entry(path, entry_sync);
}
