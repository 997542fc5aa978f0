/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * A request consists of its time on the monotonic clock, and of the environment
 * variables, each with its terminating zero.
 */
#include <fcntl.h>
#include <sys/stat.h>

#include "common/descriptor.h"
#include "common/file_system.h"
#include "storage/job_queue.h"
#include "storage/syscalls.h"

#define TAKEN ".taken"
#define PATH(queue, job, suffix)                                               \
	path_of((char[VOUCH_PATH_SIZE]){ 0 }, queue, job, suffix)

enum { OPEN_FLAGS = O_CLOEXEC | O_NOFOLLOW, LOCK_MS = 1000 };

static const char *path_of(char *path, const struct vouch_queue *queue,
			   const char *job, const char *suffix)
{
	/* Without a queue, or if the path does not fit, it stays empty, and its
	 * use fails. */
	if (queue->directory[0])
		(void)!vouch__build(path, VOUCH_PATH_SIZE, NULL, "%s/%s%s",
				    queue->directory, job, suffix);
	return path;
}

static enum vouch_error_code failed(const char *path, struct vouch_error *error)
{
	return vouch__error_set(error, VOUCH_E_IO, "could not write to %s: %s",
				path, strerror(errno));
}

static enum vouch_error_code directory_make(const char *path,
					    struct vouch_error *error)
{
	struct stat status;

	if ((mkdir(path, 0700) != 0 && errno != EEXIST) ||
	    lstat(path, &status) != 0)
		return failed(path, error);
	if (!S_ISDIR(status.st_mode) || status.st_uid != 0 ||
	    (status.st_mode & 022) != 0)
		return vouch__error_set(
			error, VOUCH_E_PERMISSION,
			"%s must be a directory that only root can modify",
			path);
	return VOUCH_OK;
}

enum vouch_error_code vouch__queue_open(const char *resource,
					struct vouch_queue *queue,
					struct vouch_error *error)
{
	if (resource[0] == '.' || strchr(resource, '/'))
		return vouch__error_set(error, VOUCH_E_ARGUMENT,
					"invalid resource name");
	VOUCH_TRY(VOUCH_BUILD(queue->directory, error, VOUCH_RUNDIR "/%s",
			      resource));
	VOUCH_TRY(VOUCH_BUILD(queue->wakeup, error, "%s/.wakeup",
			      queue->directory));
	VOUCH_TRY(directory_make(VOUCH_RUNDIR, error));
	return directory_make(queue->directory, error);
}

static int request_write(int fd, const char *argument)
{
	const uint64_t now = vouch__clock_steady_ms();
	size_t size =
		sizeof(now) + sizeof(VOUCH_JOB_ARGUMENT "=") + strlen(argument);
	VOUCH_OWNED_TEXT(text) = NULL;
	char *end;

	for (char **variable = environ; *variable; variable++)
		size += strlen(*variable) + 1;
	text = malloc(size);
	if (!text)
		return 0;
	end = mempcpy(text, &now, sizeof(now));
	for (char **variable = environ; *variable; variable++)
		end = stpcpy(end, *variable) + 1;
	(void)stpcpy(stpcpy(end, VOUCH_JOB_ARGUMENT "="), argument);
	return vouch__syscalls_write(fd, text, size, 0) == 0;
}

enum vouch_error_code vouch__queue_put(const struct vouch_queue *queue,
				       const char *job, const char *argument,
				       struct vouch_error *error)
{
	enum vouch_error_code code = VOUCH_OK;
	char draft[VOUCH_PATH_SIZE];
	int fd;

	VOUCH_TRY(VOUCH_BUILD(draft, error, "%s/.%d", queue->directory,
			      (int)getpid()));
	fd = open(draft, O_WRONLY | O_CREAT | O_TRUNC | OPEN_FLAGS, 0600);
	if (fd < 0 || !request_write(fd, argument ? argument : "") ||
	    rename(draft, PATH(queue, job, "")) != 0) {
		code = failed(queue->directory, error);
		(void)unlink(draft);
	}
	vouch__descriptor_close(fd);
	return code;
}

static void file_observe(const char *path, int is_taken,
			 struct vouch_job_files *files)
{
	const int fd = open(path, O_RDONLY | OPEN_FLAGS);
	const int is_locked = is_taken && !vouch__descriptor_lock(fd);
	uint64_t made_ms = 0;
	int is_empty;

	if (fd < 0)
		return;
	is_empty = vouch__syscalls_read(fd, &made_ms, sizeof(made_ms), 0) != 0;
	(void)close(fd);
	if (!is_taken) {
		files->is_requested = 1;
		files->age_ms = (int64_t)(vouch__clock_steady_ms() - made_ms);
	} else if (is_empty) {
		files->taken = VOUCH_JOB_FINISHED;
	} else {
		files->taken =
			is_locked ? VOUCH_JOB_RUNNING : VOUCH_JOB_INTERRUPTED;
	}
}

void vouch__queue_observe(const struct vouch_queue *queue,
			  const char *const jobs[], size_t count,
			  struct vouch_job_files files[])
{
	memset(files, 0, count * sizeof(*files));
	VOUCH_EACH_ENTRY (entry, queue->directory) {
		const char *name = entry->d_name;
		const size_t length = strcspn(name, ".");
		const int is_taken = strcmp(name + length, TAKEN) == 0;

		for (size_t i = 0; i < count && (is_taken || !name[length]);
		     i++)
			if (strncmp(jobs[i], name, length) == 0 &&
			    jobs[i][length] == '\0')
				file_observe(PATH(queue, name, ""), is_taken,
					     &files[i]);
	}
}

int vouch__queue_take(const struct vouch_queue *queue, const char *job)
{
	return rename(PATH(queue, job, ""), PATH(queue, job, TAKEN)) == 0;
}

void vouch__queue_put_back(const struct vouch_queue *queue, const char *job)
{
	if (renameat2(AT_FDCWD, PATH(queue, job, TAKEN), AT_FDCWD,
		      PATH(queue, job, ""), RENAME_NOREPLACE) != 0)
		vouch__queue_clear(queue, job);
}

void vouch__queue_drop(const struct vouch_queue *queue, const char *job)
{
	(void)unlink(PATH(queue, job, ""));
}

void vouch__queue_clear(const struct vouch_queue *queue, const char *job)
{
	(void)unlink(PATH(queue, job, TAKEN));
}

/* The worker holds the lock for a moment when it observes the file. */
int vouch__job_open(const struct vouch_queue *queue, const char *job)
{
	const int fd = open(PATH(queue, job, TAKEN), O_RDWR | OPEN_FLAGS);

	if (fd < 0 || vouch__syscalls_lock(fd, LOCK_MS) == 0)
		return fd;
	(void)close(fd);
	return -1;
}

pid_t vouch__job_process(const struct vouch_queue *queue, const char *job)
{
	VOUCH_OWNED_FD(fd) =
		open(PATH(queue, job, TAKEN), O_RDONLY | OPEN_FLAGS);

	return fd < 0 ? 0 : vouch__descriptor_signer(fd);
}

int vouch__job_environment_load(int fd)
{
	VOUCH_OWNED_TEXT(text) = NULL;
	struct stat status;
	size_t size;

	if (fstat(fd, &status) != 0 || status.st_size == 0)
		return 0;
	size = (size_t)status.st_size;
	text = calloc(size + 1, 1);
	if (!text || vouch__syscalls_read(fd, text, size, 0) != 0 ||
	    clearenv() != 0)
		return 0;
	for (size_t at = sizeof(uint64_t); at < size;) {
		char *value = text + at;
		const char *name;

		at += strlen(value) + 1;
		name = strsep(&value, "=");
		if (value && name[0] && setenv(name, value, 1) != 0)
			return 0;
	}
	return 1;
}

void vouch__job_finish(int fd)
{
	/* After an error the worker resumes the job, which does no harm. */
	(void)!ftruncate(fd, 0);
	(void)close(fd);
}
