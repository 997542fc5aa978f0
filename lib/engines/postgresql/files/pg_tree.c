/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file walks, copies, moves and removes directory trees. */
#include "engines/postgresql/files/tree.h"

#include <fnmatch.h>
#include <libgen.h>
#include <sys/sendfile.h>
#include <sys/xattr.h>

#include "common/file_system.h"
#include "common/privilege.h"

/* The deadline is checked after each chunk of a file. */
enum { CHUNK_BYTES = 64 << 20, DEPTH_MAX = 128, ATTRIBUTE_SIZE = 4096 };

enum vouch_error_code vouch__tree_fail(const struct vouch_files *files,
				       const char *verb, const char *path)
{
	return vouch__error_set(files->error, VOUCH_E_IO,
				"could not %s %.300s: %m", verb, path);
}

static enum vouch_error_code time_check(const struct vouch_files *files,
					const char *path)
{
	if (vouch__deadline_left_ms(files->deadline) > 0)
		return VOUCH_OK;
	return vouch__error_set(files->error, VOUCH_E_TIMEOUT,
				"timed out while processing %.300s", path);
}

/* --- the database's user -------------------------------------------------- */

struct caller {
	struct vouch_identity identity;
	int is_saved;
};

static enum vouch_error_code owner_become(const struct vouch_files *files,
					  struct caller *caller)
{
	if (geteuid() != 0)
		return VOUCH_OK;
	VOUCH_TRY(vouch__identity_save(&caller->identity, files->error));
	caller->is_saved = 1;
	return vouch__privilege_lower(files->config, files->error);
}

static void caller_restore(struct caller *caller)
{
	/* After a failure the thread has fewer privileges, which is safe. */
	if (caller->is_saved)
		(void)!vouch__identity_restore(&caller->identity,
					       VOUCH_IGNORED);
}

/* The rest of the block runs as the database's user. */
#define AS_OWNER(files)                                                        \
	struct caller caller                                                   \
		__attribute__((cleanup(caller_restore))) = { .is_saved = 0 };  \
	VOUCH_TRY(owner_become(files, &caller))

/* --- walking -------------------------------------------------------------- */

static enum vouch_error_code entry_walk(struct vouch_found *entry,
					const struct vouch_found *parent,
					const struct vouch_walk *walk);

static int is_listed(const struct dirent *entry)
{
	return !vouch__is_one_of(entry->d_name,
				 VOUCH_LIST(".", "..", "lost+found"));
}

static enum vouch_error_code child_walk(const struct vouch_found *parent,
					const char *name,
					const struct vouch_walk *walk)
{
	VOUCH_TREE_PATH(path, parent->files, parent->path, name);
	struct vouch_found child = {
		.files = parent->files,
		.path = path,
		.inner = path + (parent->inner - parent->path) +
			 (parent->depth == 0),
		.name = name,
		.depth = parent->depth + 1,
	};

	errno = ELOOP;
	if (child.depth > DEPTH_MAX)
		return vouch__tree_fail(parent->files, "read", path);
	return entry_walk(&child, parent, walk);
}

/* The names are read first, because a visitor may change the directory. */
static enum vouch_error_code children_walk(const struct vouch_found *parent,
					   const struct vouch_walk *walk)
{
	enum vouch_error_code code = VOUCH_OK;
	struct dirent **names;
	const int count = scandir(parent->path, &names, is_listed, alphasort);

	if (count < 0)
		return errno == ENOENT ? VOUCH_OK
				       : vouch__tree_fail(parent->files, "read",
							  parent->path);
	for (int i = 0; i < count; i++) {
		if (code == VOUCH_OK)
			code = child_walk(parent, names[i]->d_name, walk);
		free(names[i]);
	}
	free(names);
	return code;
}

static int is_mount(const struct statx *status,
		    const struct vouch_found *parent)
{
	return (status->stx_attributes & STATX_ATTR_MOUNT_ROOT) ||
	       (parent && S_ISDIR(status->stx_mode) &&
		(status->stx_dev_major != parent->status.stx_dev_major ||
		 status->stx_dev_minor != parent->status.stx_dev_minor));
}

static enum vouch_error_code entry_walk(struct vouch_found *entry,
					const struct vouch_found *parent,
					const struct vouch_walk *walk)
{
	const int follows = walk->follow == VOUCH_FOLLOW_ALL ||
			    (walk->follow == VOUCH_FOLLOW_TOP && !parent);

	VOUCH_TRY(time_check(entry->files, entry->path));
	if (statx(AT_FDCWD, entry->path, follows ? 0 : AT_SYMLINK_NOFOLLOW,
		  STATX_BASIC_STATS, &entry->status) != 0)
		return errno == ENOENT || errno == ENOTDIR
			       ? VOUCH_OK
			       : vouch__tree_fail(entry->files, "access",
						  entry->path);
	entry->data = walk->data;
	entry->is_mount = is_mount(&entry->status, parent);
	if (walk->before)
		VOUCH_TRY(walk->before(entry));
	if (entry->is_skipped)
		return VOUCH_OK;
	if (S_ISDIR(entry->status.stx_mode))
		VOUCH_TRY(children_walk(entry, walk));
	return walk->after ? walk->after(entry) : VOUCH_OK;
}

enum vouch_error_code vouch__tree_walk(const struct vouch_files *files,
				       const char *path,
				       const struct vouch_walk *walk)
{
	struct vouch_found top = { .files = files,
				   .path = path,
				   .inner = path + strlen(path),
				   .name = "" };
	AS_OWNER(files);

	return entry_walk(&top, NULL, walk);
}

static enum vouch_error_code mode_take(struct vouch_found *entry)
{
	**(mode_t *const *)entry->data = entry->status.stx_mode;
	entry->is_skipped = 1;
	return VOUCH_OK;
}

enum vouch_error_code vouch__tree_mode(const struct vouch_files *files,
				       const char *path,
				       enum vouch_follow follow, mode_t *mode)
{
	const struct vouch_walk walk = { follow, mode_take, NULL, &mode };

	*mode = 0;
	return vouch__tree_walk(files, path, &walk);
}

/* What the database's user cannot read is never copied. */
static enum vouch_error_code size_add(struct vouch_found *entry)
{
	**(uint64_t *const *)entry->data += entry->status.stx_size;
	entry->is_skipped =
		S_ISDIR(entry->status.stx_mode) &&
		faccessat(AT_FDCWD, entry->path, R_OK | X_OK, AT_EACCESS) != 0;
	return VOUCH_OK;
}

enum vouch_error_code vouch__tree_size(const struct vouch_files *files,
				       const char *path, uint64_t *bytes)
{
	const struct vouch_walk walk = { VOUCH_FOLLOW_TOP, size_add, NULL,
					 &bytes };

	return vouch__tree_walk(files, path, &walk);
}

/* --- single entries ------------------------------------------------------- */

enum vouch_error_code vouch__tree_make(const struct vouch_files *files,
				       const char *path, mode_t mode)
{
	VOUCH_TREE_PATH(parent, files, path, "");
	mode_t present;
	AS_OWNER(files);

	VOUCH_TRY(vouch__tree_mode(files, path, VOUCH_FOLLOW_TOP, &present));
	if (S_ISDIR(present))
		return VOUCH_OK;
	if (strchr(path, '/'))
		VOUCH_TRY(vouch__tree_make(files, dirname(parent), 0755));
	if (mkdir(path, mode) != 0)
		return vouch__tree_fail(files, "create", path);
	/* The umask does not apply, and an inherited setgid bit stays. */
	VOUCH_TRY(vouch__tree_mode(files, path, VOUCH_FOLLOW_TOP, &present));
	return vouch__tree_chmod(files, path, mode | (present & S_ISGID));
}

enum vouch_error_code vouch__tree_touch(const struct vouch_files *files,
					const char *path, mode_t mode)
{
	AS_OWNER(files);
	const VOUCH_OWNED_FD(fd) =
		open(path, O_WRONLY | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0600);

	return fd < 0 ? vouch__tree_fail(files, "create", path)
		      : vouch__tree_chmod(files, path, mode);
}

enum vouch_error_code vouch__tree_chmod(const struct vouch_files *files,
					const char *path, mode_t mode)
{
	AS_OWNER(files);

	return chmod(path, mode & 07777) == 0
		       ? VOUCH_OK
		       : vouch__tree_fail(files, "set the mode of", path);
}

enum vouch_error_code vouch__tree_rename(const struct vouch_files *files,
					 const char *from, const char *to)
{
	AS_OWNER(files);

	return rename(from, to) == 0 ? VOUCH_OK
				     : vouch__tree_fail(files, "rename", from);
}

enum vouch_error_code vouch__tree_link(const struct vouch_files *files,
				       const char *target, const char *path)
{
	char new[PATH_MAX];
	mode_t mode;
	AS_OWNER(files);

	VOUCH_TRY(VOUCH_BUILD(new, files->error, "%s.vouch-link", path));
	VOUCH_TRY(vouch__tree_mode(files, path, VOUCH_FOLLOW_NONE, &mode));
	if (S_ISDIR(mode))
		VOUCH_TRY(vouch__tree_remove(files, path));
	if ((unlink(new) != 0 && errno != ENOENT) || symlink(target, new) != 0)
		return vouch__tree_fail(files, "create symbolic link", path);
	return vouch__tree_rename(files, new, path);
}

enum vouch_error_code vouch__tree_sync(const struct vouch_files *files,
				       const char *path)
{
	AS_OWNER(files);
	const VOUCH_OWNED_FD(fd) =
		open(path, O_RDONLY | O_NONBLOCK | O_CLOEXEC);

	return fd >= 0 && syncfs(fd) == 0
		       ? VOUCH_OK
		       : vouch__tree_fail(files, "sync", path);
}

/* --- copying -------------------------------------------------------------- */

/* copy_file_range() shares the blocks where the file system can do that. */
static ssize_t chunk_copy(int from, int to)
{
	const ssize_t count =
		copy_file_range(from, NULL, to, NULL, CHUNK_BYTES, 0);

	if (count < 0 && (errno == EXDEV || errno == EINVAL || errno == EPERM ||
			  errno == ENOSYS || errno == EOPNOTSUPP))
		return sendfile(to, from, NULL, CHUNK_BYTES);
	return count;
}

static enum vouch_error_code file_copy(const struct vouch_found *entry,
				       const char *path)
{
	const VOUCH_OWNED_FD(from) = open(entry->path, O_RDONLY | O_CLOEXEC);
	VOUCH_OWNED_FD(to) = -1;
	ssize_t count;

	if (from < 0)
		return vouch__tree_fail(entry->files, "read", entry->path);
	to = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
	if (to < 0)
		return vouch__tree_fail(entry->files, "create", path);
	while ((count = chunk_copy(from, to)) != 0) {
		if (count < 0 && errno != EINTR)
			return vouch__tree_fail(entry->files, "copy to", path);
		VOUCH_TRY(time_check(entry->files, path));
	}
	return VOUCH_OK;
}

static enum vouch_error_code link_copy(const struct vouch_found *entry,
				       const char *to)
{
	char target[PATH_MAX] = "";

	if (readlink(entry->path, target, sizeof(target) - 1) < 0 ||
	    symlink(target, to) != 0)
		return vouch__tree_fail(entry->files, "copy", entry->path);
	return VOUCH_OK;
}

static enum vouch_error_code entry_copy(struct vouch_found *entry)
{
	const struct vouch_files *files = entry->files;
	const mode_t mode = entry->status.stx_mode;
	VOUCH_TREE_PATH(to, files, (const char *)entry->data, entry->inner);
	mode_t present;

	VOUCH_TRY(vouch__tree_mode(files, to, VOUCH_FOLLOW_NONE, &present));
	if (S_ISDIR(mode) && S_ISDIR(present))
		return VOUCH_OK;
	if (present != 0 && unlink(to) != 0)
		return vouch__tree_fail(files, "replace", to);
	if (S_ISREG(mode))
		return file_copy(entry, to);
	if (S_ISLNK(mode))
		return link_copy(entry, to);
	if ((S_ISDIR(mode) ? mkdir(to, 0700) : mknod(to, mode, 0)) != 0)
		return vouch__tree_fail(files, "create", to);
	return VOUCH_OK;
}

/* These include ACLs and SELinux labels. Not every file system has them. */
static void extended_attributes_copy(const char *from, const char *to)
{
	char names[ATTRIBUTE_SIZE], value[ATTRIBUTE_SIZE];
	const ssize_t length = listxattr(from, names, sizeof(names));

	for (ssize_t at = 0; at < length;
	     at += (ssize_t)strlen(names + at) + 1) {
		const ssize_t size =
			getxattr(from, names + at, value, sizeof(value));

		if (size >= 0)
			(void)setxattr(to, names + at, value, (size_t)size, 0);
	}
}

/* EPERM: the user is not in the group, or does not own a mount point. */
static enum vouch_error_code attributes_copy(struct vouch_found *entry)
{
	const struct statx *status = &entry->status;
	const struct timespec times[] = {
		{ status->stx_atime.tv_sec, status->stx_atime.tv_nsec },
		{ status->stx_mtime.tv_sec, status->stx_mtime.tv_nsec },
	};
	const mode_t mode =
		status->stx_mode & (S_ISDIR(status->stx_mode) ? 07777 : 0777);
	VOUCH_TREE_PATH(to, entry->files, (const char *)entry->data,
			entry->inner);

	if (S_ISLNK(status->stx_mode))
		return VOUCH_OK;
	extended_attributes_copy(entry->path, to);
	if ((chown(to, (uid_t)-1, status->stx_gid) != 0 && errno != EPERM &&
	     errno != EINVAL) ||
	    (chmod(to, mode) != 0 && errno != EPERM) ||
	    (utimensat(AT_FDCWD, to, times, 0) != 0 && errno != EPERM))
		return vouch__tree_fail(entry->files, "set the attributes of",
					to);
	return VOUCH_OK;
}

enum vouch_error_code vouch__tree_copy(const struct vouch_files *files,
				       const char *from, const char *to,
				       enum vouch_follow follow)
{
	const struct vouch_walk walk = { follow, entry_copy, attributes_copy,
					 to };
	mode_t mode;

	VOUCH_TRY(vouch__tree_mode(files, from, follow, &mode));
	errno = ENOENT;
	return mode == 0 ? vouch__tree_fail(files, "copy", from)
			 : vouch__tree_walk(files, from, &walk);
}

/* --- moving --------------------------------------------------------------- */

/* A copy on another file system is durable before its source is removed. */
static enum vouch_error_code move_across(const struct vouch_found *entry,
					 char *to)
{
	VOUCH_TRY(vouch__tree_copy(entry->files, entry->path, to,
				   VOUCH_FOLLOW_NONE));
	strrchr(to, '/')[1] = '\0';
	VOUCH_TRY(vouch__tree_sync(entry->files, to));
	return vouch__tree_remove(entry->files, entry->path);
}

static enum vouch_error_code entry_move(struct vouch_found *entry)
{
	VOUCH_TREE_PATH(to, entry->files, (const char *)entry->data,
			entry->inner);

	entry->is_skipped = 1;
	if (rename(entry->path, to) == 0)
		return VOUCH_OK;
	if (errno == EXDEV)
		return move_across(entry, to);
	if (!S_ISDIR(entry->status.stx_mode) ||
	    (errno != ENOTEMPTY && errno != EEXIST && errno != EBUSY))
		return vouch__tree_fail(entry->files, "rename", entry->path);
	entry->is_skipped = 0;
	return VOUCH_OK;
}

enum vouch_error_code vouch__tree_move(const struct vouch_files *files,
				       const char *from, const char *to)
{
	const struct vouch_walk walk = { VOUCH_FOLLOW_NONE, entry_move,
					 vouch__entry_remove, to };

	return vouch__tree_walk(files, from, &walk);
}

/* --- removing ------------------------------------------------------------- */

/* A base backup has an empty lost+found if the primary has a readable one. */
static int directory_remove(const struct vouch_found *entry)
{
	char lost[PATH_MAX];

	if (entry->is_mount || rmdir(entry->path) == 0)
		return 0;
	if (errno != ENOTEMPTY ||
	    !VOUCH_FITS(lost, "%s/lost+found", entry->path))
		return -1;
	if (rmdir(lost) != 0 && errno != ENOENT && errno != ENOTEMPTY)
		return -1;
	return rmdir(entry->path) == 0 || errno == ENOTEMPTY ? 0 : -1;
}

enum vouch_error_code vouch__entry_remove(struct vouch_found *entry)
{
	const int result = S_ISDIR(entry->status.stx_mode)
				   ? directory_remove(entry)
				   : unlink(entry->path);

	return result == 0 || errno == ENOENT
		       ? VOUCH_OK
		       : vouch__tree_fail(entry->files, "remove", entry->path);
}

static enum vouch_error_code mount_skip(struct vouch_found *entry)
{
	entry->is_skipped = entry->depth > 0 && entry->is_mount;
	return VOUCH_OK;
}

enum vouch_error_code vouch__tree_remove(const struct vouch_files *files,
					 const char *path)
{
	static const struct vouch_walk walk = { VOUCH_FOLLOW_NONE, mount_skip,
						vouch__entry_remove, NULL };

	return vouch__tree_walk(files, path, &walk);
}

static enum vouch_error_code match_remove(struct vouch_found *entry)
{
	entry->is_skipped = entry->depth > 0;
	if (entry->depth == 0 ||
	    fnmatch(entry->data, entry->name, FNM_EXTMATCH) != 0)
		return VOUCH_OK;
	return vouch__tree_remove(entry->files, entry->path);
}

enum vouch_error_code
vouch__tree_remove_matching(const struct vouch_files *files,
			    const char *directory, const char *pattern)
{
	const struct vouch_walk walk = { VOUCH_FOLLOW_TOP, match_remove, NULL,
					 pattern };

	return vouch__tree_walk(files, directory, &walk);
}
