/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "storage/reserve.h"

#include <fcntl.h>
#include <sys/statvfs.h>

#include "storage/state_directory.h"
#include "storage/state_files.h"
#include "storage/syscalls.h"

enum {
	SPARES = 32,
	SPARE_BYTES = 4096,
	ADVISORY_BYTES = 16 * 1024,
	JOURNAL_BYTES = 4 * 1024 * 1024,
	/* These bound what one failover needs on a node. */
	FAILOVER_SPARES = 8,
	FAILOVER_BYTES = 256 * 1024,
};

static int is_full(int fd)
{
	struct statvfs disk;

	return fstatvfs(fd, &disk) == 0 && disk.f_blocks > 0 &&
	       disk.f_bavail * disk.f_frsize < FAILOVER_BYTES;
}

static int spare_open(const struct vouch_config *config, int directory,
		      int number, int flags, char name[VOUCH_NAME_SIZE])
{
	int fd;

	(void)snprintf(name, VOUCH_NAME_SIZE, ".spare-%d", number);
	return vouch__state_file_open(config, directory, name, flags, &fd,
				      VOUCH_IGNORED) == VOUCH_OK
		       ? fd
		       : -1;
}

/* Allocates `bytes` beyond the end of the file, or else from its beginning, and
 * closes the file. Returns how many of them the file has. */
static off_t allocate(int fd, int is_appended, off_t bytes)
{
	struct stat status;
	off_t from;

	if (fd < 0)
		return 0;
	from = is_appended && fstat(fd, &status) == 0 ? status.st_size : 0;
	if (fallocate(fd, FALLOC_FL_KEEP_SIZE, from, bytes) != 0 &&
	    (vouch__disk_is_full(errno) || is_full(fd)))
		bytes = fstat(fd, &status) == 0 ? status.st_blocks * 512 - from
						: 0;
	(void)close(fd);
	return bytes;
}

/* A file that does not exist yet needs no reserve. */
static off_t file_allocate(const struct vouch_config *config, int directory,
			   enum vouch_state_file file, off_t bytes)
{
	int fd;

	return vouch__state_file_open(config, directory,
				      vouch__state_files[file].name, O_WRONLY,
				      &fd, VOUCH_IGNORED) == VOUCH_OK
		       ? allocate(fd, file == VOUCH_FILE_JOURNAL, bytes)
		       : bytes;
}

enum vouch_reserve vouch__reserve_fill(const struct vouch_config *config)
{
	VOUCH_OWNED_FD(directory) = -1;
	char name[VOUCH_NAME_SIZE];
	int spares = 0;
	off_t room;

	/* The next write reports why the directory is unusable. */
	if (vouch__state_directory_open(config, &directory, VOUCH_IGNORED) !=
	    VOUCH_OK)
		return VOUCH_RESERVE_WHOLE;
	for (int i = 0; i < SPARES; i++)
		spares += allocate(spare_open(config, directory, i,
					      O_WRONLY | O_CREAT, name),
				   0, SPARE_BYTES) > 0;
	(void)file_allocate(config, directory, VOUCH_FILE_ADVISORY,
			    ADVISORY_BYTES);
	room = file_allocate(config, directory, VOUCH_FILE_JOURNAL,
			     JOURNAL_BYTES);
	if (spares < FAILOVER_SPARES || room < FAILOVER_BYTES)
		return VOUCH_RESERVE_SPENT;
	return is_full(directory) ? VOUCH_RESERVE_IN_USE : VOUCH_RESERVE_WHOLE;
}

int vouch__reserve_discard(int fd, off_t from, off_t end)
{
	const size_t length = (size_t)(end - from);
	VOUCH_OWNED_TEXT(zeros) = is_full(fd) ? calloc(length, 1) : NULL;

	return zeros && vouch__syscalls_write(fd, zeros, length, from) == 0
		       ? 0
		       : vouch__syscalls->ftruncate(fd, from);
}

/*
 * The replaced file becomes the spare, so only a new name uses one up. A killed
 * writer may have left its exchange unsynced, and the spare would then be a
 * state file again after a power failure. So the directory is synced first.
 */
int vouch__reserve_replace(const struct vouch_config *config, int directory,
			   const char *name, const char *text, size_t length)
{
	char spare[VOUCH_NAME_SIZE];

	for (int i = 0; i < SPARES; i++) {
		const int fd =
			spare_open(config, directory, i, O_WRONLY, spare);
		const int is_written =
			fd >= 0 && vouch__syscalls->fsync(directory) == 0 &&
			vouch__syscalls_write(fd, text, length, 0) == 0 &&
			vouch__syscalls->ftruncate(fd, (off_t)length) == 0 &&
			vouch__syscalls->fsync(fd) == 0;

		if (fd >= 0)
			(void)close(fd);
		if (is_written)
			return renameat2(directory, spare, directory, name,
					 RENAME_EXCHANGE) == 0 ||
			       vouch__syscalls->rename(directory, spare,
						       name) == 0;
	}
	return 0;
}
