/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The system calls on open files. */
#include <fcntl.h>
#include <poll.h>
#include <sys/file.h>
#include <sys/uio.h>

#include "common/descriptor.h"
#include "machine/internal.h"

static int descriptor_add(struct open_file *file)
{
	for (int fd = STDERR_FILENO + 1; fd < DESCRIPTORS_MAX; fd++) {
		if (self->files[fd])
			continue;
		self->files[fd] = file;
		file->references++;
		return fd;
	}
	sim_fail("descriptor leak", "%s has too many open files", self->action);
}

int descriptor_open(struct inode *inode, int flags)
{
	struct open_file *file = malloc(sizeof(*file));

	*file = (struct open_file){ .inode = inode, .flags = flags };
	return descriptor_add(file);
}

struct open_file *descriptor_find(int fd)
{
	if (self && fd >= 0 && fd < DESCRIPTORS_MAX && self->files[fd])
		return self->files[fd];
	errno = EBADF;
	return NULL;
}

static void lock_set(struct open_file *file, int lock)
{
	const int before = file->lock;

	file->inode->shared_locks += (lock == LOCK_SH) - (before == LOCK_SH);
	file->inode->exclusive_locks += (lock == LOCK_EX) - (before == LOCK_EX);
	file->lock = lock;
	if (before)
		sim_wake(file->inode);
}

static void file_release(struct open_file **slot)
{
	struct open_file *file = *slot;

	*slot = NULL;
	if (!file || --file->references > 0)
		return;
	if (file->lock)
		lock_set(file, 0);
	if (file->is_listener)
		file->inode->listeners--;
	free(file);
}

void descriptors_close(struct process *process)
{
	VOUCH_EACH (slot, process->files, DESCRIPTORS_MAX)
		file_release(slot);
}

SIM_REPLACE(int, close)(int fd)
{
	if (!self)
		return __real_close(fd);
	if (!descriptor_find(fd))
		return -1;
	file_release(&self->files[fd]);
	return 0;
}

SIM_REPLACE(int, dup)(int fd)
{
	return descriptor_find(fd) ? descriptor_add(self->files[fd]) : -1;
}

SIM_REPLACE(void, vouch__descriptor_sign)(int fd)
{
	struct open_file *file = descriptor_find(fd);

	if (file)
		file->inode->signer = self->pid;
}

SIM_REPLACE(pid_t, vouch__descriptor_signer)(int fd)
{
	const struct open_file *file = descriptor_find(fd);

	return file && sim_process_exists(file->inode->signer)
		       ? file->inode->signer
		       : 0;
}

SIM_REPLACE(int, flock)(int fd, int operation)
{
	struct open_file *file = descriptor_find(fd);
	const int lock = operation & (LOCK_SH | LOCK_EX);

	if (!file)
		return -1;
	boundary_cached("disk.flock");
	lock_set(file, 0);
	while (lock && (file->inode->exclusive_locks > 0 ||
			(lock == LOCK_EX && file->inode->shared_locks > 0))) {
		if (operation & LOCK_NB)
			return failure(EWOULDBLOCK);
		(void)sim_await(file->inode, vouch__deadline_in(60000));
	}
	lock_set(file, lock);
	return 0;
}

/* --- reading and writing -------------------------------------------------- */

SIM_REPLACE(ssize_t, pread)(int fd, void *data, size_t size, off_t offset)
{
	const struct open_file *file = descriptor_find(fd);
	const struct bytes *bytes;

	if (!file || (file->flags & O_ACCMODE) == O_WRONLY)
		return failure(EBADF);
	if (S_ISDIR(file->inode->mode))
		return failure(EISDIR);
	boundary_cached("disk.read");
	if (!file->inode->is_volatile && sim_call_fails(SIM_READ))
		return failure(EIO);
	bytes = &file->inode->cached;
	if ((size_t)offset >= bytes->size)
		return 0;
	if (size > bytes->size - (size_t)offset)
		size = bytes->size - (size_t)offset;
	memcpy(data, bytes->data + offset, size);
	return (ssize_t)size;
}

SIM_REPLACE(ssize_t, read)(int fd, void *data, size_t size)
{
	struct open_file *file = descriptor_find(fd);
	const ssize_t count =
		file ? __wrap_pread(fd, data, size, (off_t)file->offset) : -1;

	if (count > 0)
		file->offset += (size_t)count;
	return count;
}

SIM_REPLACE(off_t, lseek)(int fd, off_t offset, int whence)
{
	struct open_file *file = descriptor_find(fd);
	struct stat seen;

	if (!file || fstat(fd, &seen) != 0)
		return -1;
	if (whence != SEEK_SET)
		offset +=
			whence == SEEK_END ? seen.st_size : (off_t)file->offset;
	file->offset = (size_t)offset;
	return offset;
}

SIM_REPLACE(int, dprintf)(int fd, const char *format, ...)
{
	VOUCH_OWNED_TEXT(text) = NULL;
	va_list arguments;
	int length;

	va_start(arguments, format);
	length = vasprintf(&text, format, arguments);
	va_end(arguments);
	return length < 0 ? -1 : (int)write(fd, text, (size_t)length);
}

int inode_change_error(const struct inode *inode, int needs_space)
{
	const int error = inode->is_volatile ? 0 : sim_disk_error(sim_here());

	return error == EROFS || (error == ENOSPC && needs_space) ? error : 0;
}

SIM_REPLACE(ssize_t, pwrite)
(int fd, const void *data, size_t size, off_t offset)
{
	const struct open_file *file = descriptor_find(fd);
	size_t at, end;
	int error;

	if (!file || (file->flags & O_ACCMODE) == O_RDONLY)
		return failure(EBADF);
	boundary_cached("disk.write");
	if (!file->inode->is_volatile && sim_call_fails(SIM_WRITE))
		return durable_failure(EIO);
	at = file->flags & O_APPEND ? file->inode->cached.size : (size_t)offset;
	/* A full disk still takes what fits into the file's last block. */
	end = (file->inode->cached.size + 4095) / 4096 * 4096;
	error = inode_change_error(file->inode, at + size > end);
	if (error == ENOSPC && at < end)
		size = end - at;
	else if (error)
		return durable_failure(error);
	inode_write(file->inode, at, data, size);
	durable_contents_change(file->inode);
	return (ssize_t)size;
}

SIM_REPLACE(ssize_t, write)(int fd, const void *data, size_t size)
{
	struct open_file *file = descriptor_find(fd);
	const ssize_t count =
		file ? __wrap_pwrite(fd, data, size, (off_t)file->offset) : -1;

	if (count > 0)
		file->offset += (size_t)count;
	return count;
}

SIM_REPLACE(ssize_t, writev)(int fd, const struct iovec *parts, int count)
{
	VOUCH_OWNED_TEXT(all) = NULL;
	size_t size = 0;

	VOUCH_EACH (part, parts, count) {
		all = realloc(all, size + part->iov_len + 1);
		memcpy(all + size, part->iov_base, part->iov_len);
		size += part->iov_len;
	}
	return __wrap_write(fd, all, size);
}

SIM_REPLACE(int, ftruncate)(int fd, off_t size)
{
	const struct open_file *file = descriptor_find(fd);

	if (!file)
		return -1;
	boundary_cached("disk.truncate");
	if (inode_change_error(file->inode, 0))
		return durable_failure(EROFS);
	inode_truncate(file->inode, (size_t)size);
	return 0;
}

/* After a failed flush Linux takes the pages for clean. They stay readable, and
 * no later flush writes them. */
SIM_REPLACE(int, fsync)(int fd)
{
	const struct open_file *file = descriptor_find(fd);

	if (!file)
		return -1;
	if (file->inode->is_volatile || durable_sync_is_dropped(file->inode))
		return 0;
	sim_boundary("disk.fsync");
	if (sim_disk_error(sim_here()) == EIO) {
		file->inode->dirty_to = 0;
		return durable_failure(EIO);
	}
	durable_sync(file->inode);
	boundary_cached("disk.fsync done");
	return 0;
}

SIM_REPLACE(int, fdatasync)(int fd)
{
	return __wrap_fsync(fd);
}

/* --- attributes ----------------------------------------------------------- */

void inode_stat(const struct inode *inode, struct stat *status)
{
	const struct timespec modified = {
		inode->modified_ms / 1000, inode->modified_ms % 1000 * 1000000
	};

	*status = (struct stat){ .st_dev = 1,
				 .st_ino = inode->number,
				 .st_mode = inode->mode,
				 .st_nlink = inode->links,
				 .st_uid = inode->owner,
				 .st_gid = inode->owner,
				 .st_size = (off_t)inode->cached.size,
				 .st_mtim = modified,
				 .st_ctim = modified };
}

SIM_REPLACE(int, fstat)(int fd, struct stat *status)
{
	if (!descriptor_find(fd))
		return -1;
	inode_stat(self->files[fd]->inode, status);
	return 0;
}

SIM_REPLACE(int, fchown)(int fd, uid_t owner, gid_t group)
{
	(void)group;
	if (!descriptor_find(fd))
		return -1;
	if (self->user != 0 && self->user != owner)
		return failure(EPERM);
	self->files[fd]->inode->owner = owner;
	return 0;
}

SIM_REPLACE(int, fchmod)(int fd, mode_t mode)
{
	const struct open_file *file = descriptor_find(fd);

	if (!file)
		return -1;
	file->inode->mode = (file->inode->mode & S_IFMT) | mode;
	return 0;
}

SIM_REPLACE(int, futimens)(int fd, const struct timespec times[2])
{
	const struct open_file *file = descriptor_find(fd);

	if (!file)
		return -1;
	if (!times || times[1].tv_nsec == UTIME_NOW)
		file->inode->modified_ms = sim_wall_clock(sim_here());
	else if (times[1].tv_nsec != UTIME_OMIT)
		file->inode->modified_ms =
			times[1].tv_sec * 1000 + times[1].tv_nsec / 1000000;
	return 0;
}

SIM_REPLACE(int, isatty)(int fd)
{
	(void)fd;
	return 0;
}

/* --- waiting -------------------------------------------------------------- */

int sim_descriptor_watch(const unsigned *value)
{
	const int fd = descriptor_open(NULL, O_WRONLY);

	self->files[fd]->watched = value;
	self->files[fd]->seen = *value;
	return fd;
}

SIM_REPLACE(int, poll)(struct pollfd *fds, nfds_t count, int ms)
{
	const struct vouch_deadline deadline =
		vouch__deadline_in(ms < 0 ? INT_MAX : ms);
	const void *channels[2] = { NULL, NULL };
	int ready = 0;

	if (count > VOUCH_COUNT(channels))
		sim_fail("simulator", "poll() has too many descriptors");
	do {
		for (nfds_t i = 0; i < count; i++) {
			const struct open_file *file =
				descriptor_find(fds[i].fd);

			channels[i] = file ? file->watched : NULL;
			fds[i].revents = 0;
			if (channels[i] && *file->watched != file->seen) {
				fds[i].revents = POLLIN;
				ready++;
			}
		}
	} while (!ready && process_await(channels[0], channels[1], deadline));
	return ready;
}
