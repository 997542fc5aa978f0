/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The system calls on paths. The disks have no symbolic links and no ACLs.
 * Outside of processes, the calls that gcov makes reach the real disk. */
#include <fcntl.h>
#include <sys/statvfs.h>
#include <sys/xattr.h>

#include "machine/internal.h"

static int resolve(int directory, const char *path, struct place *place)
{
	const struct open_file *from =
		directory == AT_FDCWD ? NULL : descriptor_find(directory);
	int error;

	if (!self)
		sim_fail("simulator", "%s is used outside of a process", path);
	if (directory != AT_FDCWD && !from)
		return -1;
	error = place_find(sim_here(), from ? from->inode : NULL, path, place);
	return error ? failure(error) : 0;
}

static int resolve_existing(int directory, const char *path,
			    struct place *place)
{
	if (resolve(directory, path, place) != 0)
		return -1;
	return place->inode ? 0 : failure(ENOENT);
}

static int is_permitted(const struct inode *inode, int wanted)
{
	const mode_t granted =
		inode->mode >> (inode->owner == self->user ? 6 : 0);

	return self->user == 0 || ((int)granted & wanted) == wanted;
}

static int change_check(const struct inode *inode)
{
	if (inode_change_error(inode, 0))
		return durable_failure(EROFS);
	return is_permitted(inode, W_OK) ? 0 : failure(EACCES);
}

static int create(struct place *place, mode_t mode)
{
	if (place->inode)
		return failure(EEXIST);
	if (change_check(place->directory) != 0)
		return -1;
	place_create(sim_here(), place, mode & ~(mode_t)022, self->user);
	durable_name_change(place);
	return 0;
}

static int path_open(int directory, const char *path, int flags, mode_t mode)
{
	struct place place;

	if (self)
		boundary_cached("disk.open");
	if (resolve(directory, path, &place) != 0)
		return -1;
	if ((flags & O_CREAT) && (!place.inode || (flags & O_EXCL)) &&
	    create(&place, S_IFREG | mode) != 0)
		return -1;
	if (!place.inode)
		return failure(ENOENT);
	if ((flags & O_DIRECTORY) && !S_ISDIR(place.inode->mode))
		return failure(ENOTDIR);
	if (!is_permitted(place.inode, R_OK))
		return failure(EACCES);
	if ((flags & O_ACCMODE) != O_RDONLY && change_check(place.inode) != 0)
		return -1;
	if (flags & O_TRUNC)
		inode_truncate(place.inode, 0);
	if ((flags & O_ACCMODE) != O_RDONLY)
		durable_file_open(&place);
	return descriptor_open(place.inode, flags);
}

SIM_REPLACE(int, openat)(int directory, const char *path, int flags, ...)
{
	va_list rest;
	mode_t mode;

	va_start(rest, flags);
	mode = flags & O_CREAT ? va_arg(rest, mode_t) : 0;
	va_end(rest);
	return path_open(directory, path, flags, mode);
}

SIM_REPLACE(int, open)(const char *path, int flags, ...)
{
	va_list rest;
	mode_t mode;

	va_start(rest, flags);
	mode = flags & O_CREAT ? va_arg(rest, mode_t) : 0;
	va_end(rest);
	return self ? path_open(AT_FDCWD, path, flags, mode)
		    : __real_open(path, flags, mode);
}

/* --- changing names ------------------------------------------------------- */

SIM_REPLACE(int, mkdirat)(int directory, const char *path, mode_t mode)
{
	struct place place;

	boundary_cached("disk.mkdir");
	if (resolve(directory, path, &place) != 0)
		return -1;
	return create(&place, S_IFDIR | mode);
}

SIM_REPLACE(int, mkdir)(const char *path, mode_t mode)
{
	return self ? __wrap_mkdirat(AT_FDCWD, path, mode)
		    : __real_mkdir(path, mode);
}

static int has_entries(const struct inode *inode)
{
	for (struct entry *entry = inode->entries; entry; entry = entry->next)
		if (entry->inode)
			return 1;
	return 0;
}

SIM_REPLACE(int, unlinkat)(int directory, const char *path, int flags)
{
	struct place place;

	boundary_cached("disk.unlink");
	if (resolve_existing(directory, path, &place) != 0 ||
	    change_check(place.directory) != 0)
		return -1;
	if (S_ISDIR(place.inode->mode) != (flags == AT_REMOVEDIR))
		return failure(flags ? ENOTDIR : EISDIR);
	if (has_entries(place.inode))
		return failure(ENOTEMPTY);
	place_link(&place, NULL);
	durable_name_change(&place);
	return 0;
}

SIM_REPLACE(int, unlink)(const char *path)
{
	return __wrap_unlinkat(AT_FDCWD, path, 0);
}

SIM_REPLACE(int, rmdir)(const char *path)
{
	return __wrap_unlinkat(AT_FDCWD, path, AT_REMOVEDIR);
}

SIM_REPLACE(int, renameat2)
(int old_directory, const char *old, int new_directory, const char *new,
 unsigned flags)
{
	struct place from, to;
	struct inode *inode;

	boundary_cached("disk.rename");
	if (resolve_existing(old_directory, old, &from) != 0 ||
	    resolve(new_directory, new, &to) != 0 ||
	    change_check(from.directory) != 0 ||
	    change_check(to.directory) != 0)
		return -1;
	if (to.inode && flags)
		return failure(flags == RENAME_NOREPLACE ? EEXIST : EINVAL);
	if (to.inode && has_entries(to.inode))
		return failure(ENOTEMPTY);
	inode = from.inode;
	durable_replace(&to, inode);
	place_link(&from, NULL);
	place_link(&to, inode);
	durable_name_change(&to);
	return 0;
}

SIM_REPLACE(int, renameat)
(int old_directory, const char *old, int new_directory, const char *new)
{
	return __wrap_renameat2(old_directory, old, new_directory, new, 0);
}

SIM_REPLACE(int, rename)(const char *old, const char *new)
{
	return __wrap_renameat(AT_FDCWD, old, AT_FDCWD, new);
}

SIM_REPLACE(int, link)(const char *old, const char *new)
{
	struct place from, to;

	boundary_cached("disk.link");
	if (resolve_existing(AT_FDCWD, old, &from) != 0 ||
	    resolve(AT_FDCWD, new, &to) != 0 || change_check(to.directory) != 0)
		return -1;
	if (to.inode)
		return failure(EEXIST);
	place_link(&to, from.inode);
	return 0;
}

/* --- attributes ----------------------------------------------------------- */

SIM_REPLACE(int, fstatat)
(int directory, const char *path, struct stat *status, int flags)
{
	struct place place;

	(void)flags;
	boundary_cached("disk.stat");
	if (resolve_existing(directory, path, &place) != 0)
		return -1;
	inode_stat(place.inode, status);
	return 0;
}

SIM_REPLACE(int, stat)(const char *path, struct stat *status)
{
	return __wrap_fstatat(AT_FDCWD, path, status, 0);
}

SIM_REPLACE(int, lstat)(const char *path, struct stat *status)
{
	return __wrap_stat(path, status);
}

SIM_REPLACE(int, faccessat)
(int directory, const char *path, int mode, int flags)
{
	struct place place;

	(void)flags;
	boundary_cached("disk.access");
	if (resolve_existing(directory, path, &place) != 0)
		return -1;
	if (!is_permitted(place.inode, mode))
		return failure(EACCES);
	return mode & W_OK ? change_check(place.inode) : 0;
}

SIM_REPLACE(int, access)(const char *path, int mode)
{
	return self ? __wrap_faccessat(AT_FDCWD, path, mode, 0)
		    : __real_access(path, mode);
}

SIM_REPLACE(int, eaccess)(const char *path, int mode)
{
	return __wrap_access(path, mode);
}

SIM_REPLACE(int, utimensat)
(int directory, const char *path, const struct timespec times[2], int flags)
{
	const int fd = path_open(directory, path, O_WRONLY, 0);

	(void)flags;
	return fd < 0 || futimens(fd, times) != 0 ? -1 : close(fd);
}

SIM_REPLACE(char *, realpath)(const char *path, char *real)
{
	if (__wrap_access(path, F_OK) != 0)
		return NULL;
	return real ? strcpy(real, path) : strdup(path);
}

SIM_REPLACE(ssize_t, readlink)(const char *path, char *target, size_t size)
{
	(void)target;
	(void)size;
	return __wrap_access(path, F_OK) != 0 ? -1 : failure(EINVAL);
}

SIM_REPLACE(ssize_t, getxattr)
(const char *path, const char *name, void *value, size_t size)
{
	(void)name;
	(void)value;
	(void)size;
	return __wrap_access(path, F_OK) != 0 ? -1 : failure(ENODATA);
}

SIM_REPLACE(int, statvfs)(const char *path, struct statvfs *space)
{
	const fsblkcnt_t left =
		sim_disk_error(sim_here()) == ENOSPC ? 0 : 1 << 24;

	*space = (struct statvfs){ .f_bsize = 4096,
				   .f_frsize = 4096,
				   .f_blocks = 1 << 25,
				   .f_bfree = left,
				   .f_bavail = left };
	return __wrap_access(path, F_OK);
}

/* Only the reserve calls this, and tests/unit/test_reserve has the real one. */
SIM_REPLACE(int, fstatvfs)(int fd, struct statvfs *space)
{
	(void)fd;
	*space = (struct statvfs){ 0 };
	return 0;
}
