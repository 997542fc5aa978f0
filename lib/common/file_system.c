/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file reads and replaces files outside the state directory, and examines
 * directories and mount points.
 */
#include "common/file_system.h"

#include <fcntl.h>
#include <fnmatch.h>
#include <libgen.h>
#include <mntent.h>
#include <sys/stat.h>
#include <sys/xattr.h>

#include "common/descriptor.h"
#include "common/os/parent_link.h"
#include "common/privilege.h"

/* --- short files ---------------------------------------------------------- */

size_t vouch__short_read(const char *path, char *text, size_t size)
{
	VOUCH_OWNED_FD(fd) =
		open(path, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
	ssize_t length = fd < 0 ? 0 : read(fd, text, size - 1);

	text[length > 0 ? length : 0] = '\0';
	return length > 0 ? (size_t)length : 0;
}

size_t vouch__short_line(const char *path, char *line, size_t size)
{
	(void)vouch__short_read(path, line, size);
	line[strcspn(line, "\n")] = '\0';
	return strlen(line);
}

size_t vouch__short_of_process(pid_t process, const char *name, char *text,
			       size_t size)
{
	char path[64];

	if (process == 0)
		process = getpid();
	text[0] = '\0';
	if (!VOUCH_FITS(path, "/proc/%ld/%s", (long)process, name))
		return 0;
	return vouch__short_read(path, text, size);
}

/* --- configuration files -------------------------------------------------- */

#define BEGIN "# BEGIN vouch setup\n"
#define END "# END vouch setup\n"

enum { TEXT_MAX = 16 << 20 };

static enum vouch_error_code failed(const char *what, const char *path,
				    struct vouch_error *error)
{
	return vouch__error_set(error, VOUCH_E_IO, "could not %s %s: %s", what,
				path, strerror(errno));
}

char *vouch__whole_read(const char *path)
{
	int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOCTTY);
	struct stat seen;
	char *text = NULL;

	if (fd < 0)
		return NULL;
	if (fstat(fd, &seen) == 0 && S_ISREG(seen.st_mode) &&
	    seen.st_size < TEXT_MAX)
		text = calloc(1, (size_t)seen.st_size + 2);
	/* A part of the file must never be written back as all of it. */
	if (text && (read(fd, text, (size_t)seen.st_size + 1) != seen.st_size ||
		     strlen(text) != (size_t)seen.st_size)) {
		free(text);
		text = NULL;
	}
	(void)close(fd);
	errno = EINVAL;
	return text;
}

int vouch__whole_is(const char *path, const char *text)
{
	VOUCH_OWNED_TEXT(there) = vouch__whole_read(path);

	return there && text && strcmp(there, text) == 0;
}

/* This function and the next return false if the path is too long. */
static int parent_of(const char *path, char parent[PATH_MAX])
{
	char copy[PATH_MAX];

	return VOUCH_FITS(copy, "%s", path) &&
	       vouch__build(parent, PATH_MAX, NULL, "%s", dirname(copy)) ==
		       VOUCH_OK;
}

static int resolve(const char *path, char real[PATH_MAX])
{
	return realpath(path, real) ||
	       vouch__build(real, PATH_MAX, NULL, "%s", path) == VOUCH_OK;
}

static enum vouch_error_code too_long(const char *path,
				      struct vouch_error *error)
{
	return vouch__error_set(error, VOUCH_E_LIMIT,
				"the path %.60s... is too long", path);
}

int vouch__path_is_replaceable(const char *path)
{
	char above[PATH_MAX];

	if (!resolve(path, above))
		return 0;
	do {
		if (!parent_of(above, above))
			return 0;
		if (faccessat(AT_FDCWD, above, W_OK | X_OK, AT_EACCESS) == 0)
			return 1;
	} while (errno == ENOENT && strlen(above) > 1);
	return 0;
}

enum vouch_error_code vouch__path_make(const char *path, mode_t mode,
				       struct vouch_error *error)
{
	char parent[PATH_MAX];
	struct stat seen;

	if (stat(path, &seen) == 0 || strlen(path) <= 1)
		return VOUCH_OK;
	if (!parent_of(path, parent))
		return too_long(path, error);
	VOUCH_TRY(vouch__path_make(parent, 0755, error));
	if (mkdir(path, mode) != 0)
		return failed("make", path, error);
	return VOUCH_OK;
}

void vouch__path_aside(const char *path, char aside[VOUCH_ASIDE_SIZE])
{
	char real[PATH_MAX];
	struct stat seen;

	/* No file can be renamed to "". A resolved path always fits. */
	aside[0] = '\0';
	if (!resolve(path, real))
		return;
	(void)snprintf(aside, VOUCH_ASIDE_SIZE, "%s" VOUCH_BEFORE, real);
	for (int number = 2; lstat(aside, &seen) == 0; number++)
		(void)snprintf(aside, VOUCH_ASIDE_SIZE, "%s" VOUCH_BEFORE ".%d",
			       real, number);
}

enum vouch_error_code vouch__path_move(const char *from, const char *to,
				       struct vouch_error *error)
{
	char parent[PATH_MAX];
	VOUCH_OWNED_FD(fd) = -1;

	if (!parent_of(to, parent))
		return too_long(to, error);
	if (rename(from, to) != 0)
		return failed("rename", from, error);
	fd = open(parent, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	if (fd < 0 || fsync(fd) != 0)
		return failed("sync", parent, error);
	return VOUCH_OK;
}

int vouch__path_is_same(const char *one, const char *other)
{
	char real[2][PATH_MAX];

	return resolve(one, real[0]) && resolve(other, real[1]) &&
	       strcmp(real[0], real[1]) == 0;
}

/* Finds the file that `path` leads to, its directory, and its next version. */
static int paths_find(const char *path, char real[PATH_MAX],
		      char parent[PATH_MAX], char new[2 * PATH_MAX])
{
	return resolve(path, real) && parent_of(real, parent) &&
	       vouch__build(new, 2 * PATH_MAX, NULL, "%s/.%s.new", parent,
			    strrchr(real, '/') + 1) == VOUCH_OK;
}

static enum vouch_error_code owner_set(void *data, struct vouch_error *error)
{
	const int *ids = data;

	return fchown(ids[0], (uid_t)ids[1], (gid_t)ids[2]) == 0
		       ? VOUCH_OK
		       : failed("change", "the owner", error);
}

void vouch__whole_owner_keep(uid_t writer, const char *path)
{
	char real[PATH_MAX], parent[PATH_MAX], new[2 * PATH_MAX];
	struct stat old, made;
	VOUCH_OWNED_FD(fd) = -1;

	if (paths_find(path, real, parent, new) && lstat(real, &old) == 0 &&
	    (fd = open(new, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC)) >=
		    0 &&
	    fstat(fd, &made) == 0 && S_ISREG(made.st_mode) &&
	    made.st_uid == writer && made.st_nlink == 1)
		/* Without root, the file keeps its writer as its owner. */
		(void)!vouch__privilege_as_root(
			owner_set,
			(int[]){ fd, (int)old.st_uid, (int)old.st_gid },
			VOUCH_IGNORED);
}

/* Gives the new file the owner, group and ACL of the one that it replaces, as
 * far as the caller may. A command that root runs may always. */
static void owner_keep(int fd, const char *path)
{
	static const char acl_name[] = "system.posix_acl_access";
	char acl[4096];
	const ssize_t length = getxattr(path, acl_name, acl, sizeof(acl));
	struct stat old;

	if (length > 0)
		(void)fsetxattr(fd, acl_name, acl, (size_t)length, 0);
	if (stat(path, &old) == 0 && fchown(fd, old.st_uid, old.st_gid) != 0 &&
	    !vouch__parent_request(VOUCH_CHILD_OWNER, 0, path, NULL))
		vouch__whole_owner_keep(geteuid(), path);
}

static enum vouch_error_code new_write(const struct vouch_whole_file *file,
				       const char *path,
				       struct vouch_error *error)
{
	enum vouch_error_code code = VOUCH_OK;
	size_t length = strlen(file->text);
	mode_t mode = file->mode;
	struct stat seen;
	VOUCH_OWNED_FD(fd) = -1;

	if (mode == 0)
		mode = stat(file->path, &seen) == 0 ? seen.st_mode & 0777
						    : 0640;
	(void)unlink(path);
	fd = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
	if (fd < 0)
		return failed("write", file->path, error);
	errno = ENOSPC; /* a short write sets none */
	if (write(fd, file->text, length) != (ssize_t)length ||
	    fchmod(fd, mode) != 0 ||
	    (file->owner &&
	     fchown(fd, file->owner->uid, file->owner->gid) != 0) ||
	    fsync(fd) != 0) {
		code = failed("write", file->path, error);
		(void)unlink(path);
	}
	if (code == VOUCH_OK && file->mode == 0 && !file->owner)
		owner_keep(fd, file->path);
	return code;
}

enum vouch_error_code vouch__whole_write(const struct vouch_whole_file *file,
					 struct vouch_error *error)
{
	char real[PATH_MAX], parent[PATH_MAX], new[2 * PATH_MAX],
		aside[VOUCH_ASIDE_SIZE];

	if (!file->text)
		return VOUCH_NO_MEMORY(error);
	if (file->path[0] != '/')
		return vouch__error_set(error, VOUCH_E_ARGUMENT,
					"'%s' is not an absolute path",
					file->path);
	if (vouch__whole_is(file->path, file->text))
		return VOUCH_OK;
	if (!paths_find(file->path, real, parent, new))
		return too_long(file->path, error);
	vouch__path_aside(real, aside);
	VOUCH_TRY(vouch__path_make(parent, 0755, error));
	VOUCH_TRY(new_write(file, new, error));
	/* Only a file's owner may give it a second name. */
	if (file->keeps && link(real, aside) != 0 && errno != ENOENT)
		VOUCH_TRY(vouch__path_move(real, aside, error));
	return vouch__path_move(new, real, error);
}

char *vouch__block_read(const char *path)
{
	VOUCH_OWNED_TEXT(text) = vouch__whole_read(path);
	const char *begin = text ? strstr(text, BEGIN) : NULL;
	const char *end = begin ? strstr(begin, END) : NULL;

	return end ? strndup(begin + strlen(BEGIN),
			     (size_t)(end - begin) - strlen(BEGIN))
		   : NULL;
}

int vouch__block_is_there(const char *path)
{
	VOUCH_OWNED_TEXT(lines) = vouch__block_read(path);

	return lines != NULL;
}

/* Includes the newline. */
static size_t line_length(const char *line)
{
	const size_t length = strcspn(line, "\n");

	return length + (line[length] != '\0');
}

#define EACH_LINE(line, text)                                                  \
	for (const char *line = text; *line; line += line_length(line))

static int has_line(const char *text, const char *wanted)
{
	EACH_LINE(line, text)
	if (strncmp(line, wanted, line_length(wanted)) == 0)
		return 1;
	return 0;
}

static int is_own(const struct vouch_block *block, const char *line)
{
	VOUCH_OWNED_TEXT(text) = strndup(line, strcspn(line, "\n"));

	return text && text[0] && fnmatch(block->own, text, FNM_EXTMATCH) == 0;
}

/* Writes the first line of `rest` that `old` lacks, and returns what follows.
 */
static const char *new_line_put(const char *rest, const char *old, FILE *out)
{
	while (*rest && has_line(old, rest))
		rest += line_length(rest);
	(void)fwrite(rest, 1, line_length(rest), out);
	return rest + line_length(rest);
}

static char *lines_merge(const struct vouch_block *block, const char *old)
{
	const char *rest = block->lines, *tail = old + strlen(old);
	VOUCH_TEXT_STREAM(out, text);

	EACH_LINE(line, old)
	if (is_own(block, line) || has_line(block->lines, line))
		tail = line + line_length(line);
	for (const char *line = old; line < tail; line += line_length(line))
		if (is_own(block, line) && !has_line(block->lines, line))
			rest = new_line_put(rest, old, out);
		else
			(void)fwrite(line, 1, line_length(line), out);
	while (*rest)
		rest = new_line_put(rest, old, out);
	(void)fputs(tail, out);
	return vouch__stream_finish(out, &text);
}

int vouch__block_is_current(const struct vouch_block *block)
{
	VOUCH_OWNED_TEXT(old) = vouch__block_read(block->path);
	VOUCH_OWNED_TEXT(new) = old ? lines_merge(block, old) : NULL;

	return new &&strcmp(old, new) == 0;
}

/* A command and the agent may write the same lines at the same time. */
static int turn_await(const char *path)
{
	const struct vouch_deadline patience = vouch__deadline_in(5000);
	const int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOCTTY);

	while (fd >= 0 && !vouch__descriptor_lock(fd) &&
	       vouch__wait(patience, 50))
		;
	return fd;
}

static enum vouch_error_code block_edit(const struct vouch_block *block,
					int stays, struct vouch_error *error)
{
	VOUCH_OWNED_FD(lock) = turn_await(block->path);
	VOUCH_OWNED_TEXT(text) = vouch__whole_read(block->path);
	VOUCH_OWNED_TEXT(lines) = NULL;
	VOUCH_OWNED_TEXT(new) = NULL;
	const char *old = text ? text : "";
	const char *begin = strstr(old, BEGIN), *after;
	char *end = begin ? strstr(begin, END) : NULL;

	if (!text && errno != ENOENT)
		return failed("read", block->path, error);
	if (!end && !stays)
		return VOUCH_OK;
	if (begin && !end)
		return vouch__error_set(
			error, VOUCH_E_STATE,
			"%s has the line '# BEGIN vouch setup' without a "
			"following '# END vouch setup'. Add the END line, or "
			"remove the BEGIN line",
			block->path);
	if (end) {
		*end = '\0';
		after = end + strlen(END);
	} else {
		begin = after = block->at_top ? old : old + strlen(old);
	}
	lines = lines_merge(block, end ? begin + strlen(BEGIN) : "");
	if (!lines ||
	    asprintf(&new, "%.*s%s%s%s%s%s", (int)(begin - old), old,
		     begin > old && begin[-1] != '\n' ? "\n" : "",
		     stays ? BEGIN : "", lines, stays ? END : "", after) < 0)
		new = NULL;
	return vouch__whole_write(
		&(struct vouch_whole_file){ .path = block->path, .text = new },
		error);
}

enum vouch_error_code vouch__block_write(const struct vouch_block *block,
					 struct vouch_error *error)
{
	return block_edit(block, 1, error);
}

enum vouch_error_code vouch__block_remove(const char *path, const char *own,
					  struct vouch_error *error)
{
	return block_edit(&(struct vouch_block){ path, "", own, 0 }, 0, error);
}

/* --- directories ---------------------------------------------------------- */

DIR *vouch__directory_open(const char *path)
{
	return opendir(path);
}

const struct dirent *vouch__directory_next(DIR *directory)
{
	const struct dirent *entry;

	errno = 0;
	do
		entry = readdir(directory);
	while (entry && vouch__is_one_of(entry->d_name, VOUCH_LIST(".", "..")));
	return entry;
}

void vouch__directory_close(DIR **directory)
{
	if (*directory)
		(void)closedir(*directory);
	*directory = NULL;
}

DIR *vouch__directory_of(int fd)
{
	DIR *directory = fd >= 0 ? fdopendir(fd) : NULL;

	if (!directory && fd >= 0)
		(void)close(fd);
	return directory;
}

static int each_entry(const char *path,
		      int (*work)(int folder, const char *name))
{
	const int fd =
		open(path, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
	VOUCH_OWNED_DIRECTORY(folder) = vouch__directory_of(fd);
	const struct dirent *entry;

	if (!folder)
		return errno;
	for (errno = 0; (entry = readdir(folder)) != NULL; errno = 0) {
		const int failure = work(fd, entry->d_name);

		if (failure != 0)
			return failure;
	}
	return errno;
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
	VOUCH_OWNED_FD(fd) = openat(
		folder, name, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);

	return fd >= 0 && fsync(fd) == 0 ? 0 : errno;
}

int vouch__folder_sync(const char *path)
{
	return each_entry(path, entry_sync);
}

/* --- mount points --------------------------------------------------------- */

static int is_within(const char *path, const char *directory)
{
	size_t length = strlen(directory);

	return length > 1 && strncmp(path, directory, length) == 0 &&
	       (path[length] == '\0' || path[length] == '/');
}

/* The innermost of the table's file systems that has `path` in it. */
static void innermost(const char *table, const char *path,
		      char where[VOUCH_PATH_SIZE])
{
	FILE *file = setmntent(table, "re");
	struct mntent entry;
	char line[4096];

	where[0] = '\0';
	while (file && getmntent_r(file, &entry, line, sizeof(line))) {
		for (size_t i = strlen(entry.mnt_dir);
		     i > 1 && entry.mnt_dir[i - 1] == '/'; i--)
			entry.mnt_dir[i - 1] = '\0';
		if (is_within(path, entry.mnt_dir) &&
		    strlen(entry.mnt_dir) > strlen(where) &&
		    strlen(entry.mnt_dir) < VOUCH_PATH_SIZE)
			(void)snprintf(where, VOUCH_PATH_SIZE, "%s",
				       entry.mnt_dir);
	}
	if (file)
		(void)endmntent(file);
}

int vouch__mount_missing(const char *path, const char *known,
			 const char *mounted, char where[VOUCH_PATH_SIZE])
{
	char there[VOUCH_PATH_SIZE];

	innermost(known, path, where);
	innermost(mounted, path, there);
	return strlen(where) > strlen(there);
}
