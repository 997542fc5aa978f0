/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * Crash recovery continues the last WAL segment, but a new timeline needs a
 * copy of it, and may begin the next segment. So a file reserves that space
 * until the disk is nearly full (P6-F3). PostgreSQL treats the file as
 * temporary.
 */
#include <fcntl.h>
#include <sys/stat.h>
#include <sys/statvfs.h>

#include "engines/postgresql/datadir/datadir.h"
#include "engines/postgresql/wal/reserve.h"

enum { RESERVED_SEGMENTS = 2, PLENTY_SEGMENTS = 8 };

/* Without the reserve only a nearly full disk fails, so no error is reported.
 */
void vouch__pg_reserve_adjust(const struct vouch_config *config)
{
	char path[VOUCH_PATH_SIZE + sizeof(VOUCH_PG_RESERVE)];
	struct vouch_pg_control control;
	struct statvfs disk;
	uint64_t free_segments;
	struct stat wal;
	VOUCH_OWNED_FD(fd) = -1;

	VOUCH_PG_JOIN(path, config->pgdata, "/pg_wal");
	if (vouch__pg_control_read(config, &control, NULL) != VOUCH_OK ||
	    stat(path, &wal) != 0 || statvfs(path, &disk) != 0)
		return;
	free_segments = disk.f_bavail * disk.f_frsize / control.segment_size;
	VOUCH_PG_JOIN(path, config->pgdata, "/" VOUCH_PG_RESERVE);
	if (free_segments <= RESERVED_SEGMENTS)
		(void)unlink(path);
	if (free_segments < PLENTY_SEGMENTS)
		return;
	fd = open(path, O_WRONLY | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0600);
	if (fd < 0)
		return;
	if (fchmod(fd, wal.st_mode & 0640) != 0 ||
	    fallocate(fd, FALLOC_FL_KEEP_SIZE, 0,
		      (off_t)RESERVED_SEGMENTS * control.segment_size) != 0)
		(void)unlink(path);
}
