/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file locks open files.
 */
#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>

#include "common/descriptor.h"

int vouch__descriptor_open(const char *path)
{
	return open(path, O_RDONLY | O_CLOEXEC);
}

int vouch__descriptor_lock(int fd)
{
	return fd >= 0 && flock(fd, LOCK_EX | LOCK_NB) == 0;
}

int vouch__descriptor_lock_shared(int fd)
{
	return fd >= 0 && flock(fd, LOCK_SH | LOCK_NB) == 0;
}

void vouch__descriptor_unlock(int fd)
{
	if (fd >= 0)
		(void)flock(fd, LOCK_UN);
}

/* Unlike flock(), a record lock tells who has it. */
void vouch__descriptor_sign(int fd)
{
	(void)fcntl(fd, F_SETLK, &(struct flock){ .l_type = F_RDLCK });
}

pid_t vouch__descriptor_signer(int fd)
{
	struct flock lock = { .l_type = F_WRLCK };

	return fcntl(fd, F_GETLK, &lock) == 0 && lock.l_type != F_UNLCK
		       ? lock.l_pid
		       : 0;
}

int vouch__descriptor_is_named(int fd)
{
	struct stat status;

	return fd >= 0 && fstat(fd, &status) == 0 && status.st_nlink > 0;
}

void vouch__descriptor_close(int fd)
{
	if (fd >= 0)
		(void)close(fd);
}
