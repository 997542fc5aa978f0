/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file makes the WAL of a stopped server durable (P6-S1).
 *
 * After a failed write-back, Linux keeps the pages in its cache, marks them as
 * clean, and reports the error only once. A later fdatasync() succeeds without
 * storing them. So the same bytes are written again, flushed, and read back
 * from the disk. PostgreSQL flushes a segment before it writes the next one,
 * and exits if that fails, so only the last segment is in doubt.
 */
#include <fcntl.h>
#include <sys/param.h>
#include <sys/stat.h>

#include "engines/postgresql/wal/reader.h"
#include "engines/postgresql/wal/wal.h"

/* Linux drops only whole units of its cache, which can be this large. */
enum { CACHE_UNIT = 2 << 20 };

/* Returns 0 or an errno value. */
static int range_rewrite(int fd, off_t at, off_t end)
{
	uint8_t page[VOUCH_PG_PAGE_SIZE];

	while (at < end) {
		const off_t wanted = MIN(end - at, (off_t)sizeof(page));
		ssize_t done = pread(fd, page, (size_t)wanted, at);

		if (done > 0)
			done = pwrite(fd, page, (size_t)done, at);
		if (done > 0)
			at += done;
		else if (done == 0)
			break; /* the file ends after a switch record */
		else if (errno != EINTR)
			return errno;
	}
	return 0;
}

/* The modification time shows when a standby last received WAL, so it stays. */
static int file_rewrite(int fd, off_t from, off_t end)
{
	struct stat before;
	int failure;

	if (fstat(fd, &before) != 0)
		return errno;
	failure = range_rewrite(fd, from, end);
	/* No decision depends on that time. */
	(void)futimens(fd,
		       (struct timespec[]){ before.st_atim, before.st_mtim });
	return failure;
}

/* A full copy-on-write file system, or a read-only file from an archive, must
 * not prevent a start. Reading back still shows what the disk has. */
static int is_only_unwritable(int failure)
{
	return failure == ENOSPC || failure == EDQUOT || failure == EACCES;
}

/* Stores that range of the reader's open segment, and drops it from the cache.
 */
static enum vouch_error_code segment_flush(const struct vouch_pg_wal *wal,
					   off_t from, off_t end,
					   struct vouch_error *error)
{
	const off_t cached = from - from % CACHE_UNIT;
	char name[VOUCH_PG_SEGMENT_NAME_SIZE];
	VOUCH_OWNED_FD(fd) = -1;
	int failure;

	vouch__pg_segment_name(wal->file_timeline, wal->segment,
			       wal->segment_size, name);
	fd = openat(wal->directory, name, O_RDWR | O_CLOEXEC | O_NOFOLLOW);
	failure = fd >= 0 ? file_rewrite(fd, from, end) : errno;
	if (failure == 0 || is_only_unwritable(failure))
		failure = fdatasync(fd >= 0 ? fd : wal->fd) == 0 ? 0 : errno;
	if (failure == 0)
		failure = posix_fadvise(wal->fd, cached,
					roundup(end - cached, CACHE_UNIT),
					POSIX_FADV_DONTNEED);
	if (failure == 0)
		return VOUCH_OK;
	return vouch__error_set(error, VOUCH_E_IO,
				"could not flush WAL segment %s to disk: %s",
				name, strerror(failure));
}

static enum vouch_error_code read_back(const struct vouch_config *config,
				       const struct vouch_directory *directory,
				       struct vouch_pg_wal *wal, uint64_t from,
				       struct vouch_error *error)
{
	struct vouch_directory stored;
	struct vouch_pg_record before;

	/* Without that record, the WAL is read from the checkpoint on. */
	if (vouch__pg_wal_before(wal, from, &before, VOUCH_IGNORED) != VOUCH_OK)
		before.end = 0;
	VOUCH_TRY(
		vouch__pg_directory_glance(config, before.end, &stored, error));
	if (stored.timeline == directory->timeline &&
	    stored.log_end >= directory->log_end)
		return VOUCH_OK;
	return vouch__error_set(error, VOUCH_E_IO,
				"could not flush WAL up to %X/%X: on disk, the "
				"WAL ends at %X/%X",
				VOUCH_LSN(directory->log_end),
				VOUCH_LSN(stored.log_end));
}

enum vouch_error_code
vouch__pg_wal_flush(const struct vouch_config *config,
		    const struct vouch_directory *directory, uint64_t durable,
		    struct vouch_error *error)
{
	VOUCH_PG_WAL(wal);
	struct vouch_pg_control control;
	struct vouch_pg_record last;
	uint64_t begin, from;

	if (directory->log_end <= durable)
		return VOUCH_OK;
	VOUCH_TRY(vouch__pg_control_read(config, &control, error));
	VOUCH_TRY(vouch__pg_wal_open(config, &control, directory->timeline,
				     &wal, error));
	VOUCH_TRY(vouch__pg_wal_before(&wal, directory->log_end, &last, error));
	/* A server flushes a checkpoint record before pg_control names it. That
	 * proves nothing of a directory that may be a copy. */
	if (durable != 0 && last.lsn == control.checkpoint &&
	    last.end == directory->log_end)
		return VOUCH_OK;
	/* This opens the segment in which that record ends. */
	VOUCH_TRY(vouch__pg_wal_record(&wal, last.lsn, 0, &last, error));
	begin = wal.segment * wal.segment_size;
	from = MIN(MAX(begin, durable), last.end);
	VOUCH_TRY(segment_flush(&wal, (off_t)(from - begin),
				(off_t)(last.end - begin), error));
	return read_back(config, directory, &wal, from, error);
}
