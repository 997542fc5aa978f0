/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file opens and locks the files of an attempt, the watches and the
 * policy.
 */
#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>

#include "common/descriptor.h"
#include "storage/lock_file.h"
#include "storage/reserve.h"
#include "storage/state_file.h"
#include "storage/syscalls.h"

int vouch__lock_file_open(const struct vouch_config *config,
			  enum vouch_state_file file,
			  enum vouch_lock_file_mode mode)
{
	const char *name = vouch__state_files[file].name;
	const int flags =
		mode == VOUCH_LOCK_FILE_CREATE ? O_RDWR | O_CREAT : O_RDWR;
	int directory, fd;

	if (vouch__state_directory_open(config, &directory, VOUCH_IGNORED) !=
	    VOUCH_OK)
		return -1;
	if (vouch__state_file_open(config, directory, name, flags, &fd,
				   VOUCH_IGNORED) != VOUCH_OK)
		fd = -1;
	if (mode == VOUCH_LOCK_FILE_REMOVE)
		(void)unlinkat(directory, name, 0);
	(void)close(directory);
	return fd;
}

int vouch__lock_file_create(const struct vouch_config *config,
			    enum vouch_state_file file)
{
	const int fd =
		vouch__lock_file_open(config, file, VOUCH_LOCK_FILE_CREATE);

	vouch__descriptor_close(fd);
	return fd >= 0;
}

int vouch__lock_file_exists(const struct vouch_config *config,
			    enum vouch_state_file file)
{
	VOUCH_OWNED_FD(directory) = -1;
	VOUCH_OWNED_FD(fd) = -1;

	return vouch__state_directory_open(config, &directory, VOUCH_IGNORED) !=
		       VOUCH_OK ||
	       vouch__state_file_open(config, directory,
				      vouch__state_files[file].name, O_RDONLY,
				      &fd, VOUCH_IGNORED) != VOUCH_E_NOT_FOUND;
}

int vouch__lock_file_take(const struct vouch_config *config,
			  enum vouch_state_file file)
{
	const int fd =
		vouch__lock_file_open(config, file, VOUCH_LOCK_FILE_EXISTING);

	if (vouch__descriptor_lock(fd))
		return fd;
	vouch__descriptor_close(fd);
	return -1;
}

int vouch__lock_file_is_held(const struct vouch_config *config,
			     enum vouch_state_file file)
{
	const int fd =
		vouch__lock_file_open(config, file, VOUCH_LOCK_FILE_EXISTING);
	const int is_held = fd >= 0 && !vouch__descriptor_lock_shared(fd);

	vouch__descriptor_close(fd);
	return is_held;
}

int vouch__lock_file_query_set(int fd, int is_queried)
{
	return fd >= 0 && ftruncate(fd, is_queried ? 1 : 0) == 0;
}

int vouch__lock_file_is_queried(int fd)
{
	struct stat status;

	return fstat(fd, &status) != 0 || status.st_size != 0;
}

/* --- the lock of an attempt ----------------------------------------------- */

#define LOCK_NAME vouch__state_files[VOUCH_FILE_LOCK].name

/* Names the lock's owner in the message. No decision uses that name. */
static enum vouch_error_code busy(int fd, struct vouch_error *error)
{
	char id[VOUCH_NAME_SIZE];
	ssize_t got = vouch__syscalls->pread(fd, id, sizeof(id) - 1, 0);

	id[got > 0 ? got : 0] = '\0';
	id[strcspn(id, "\n")] = '\0';
	return vouch__error_set(error, VOUCH_E_BUSY,
				"request %s is in progress on this node; wait "
				"until it has finished",
				id[0] != '\0' ? id : "(unnamed)");
}

static enum vouch_error_code take(const struct vouch_config *config, int fd,
				  const char *request_id,
				  struct vouch_error *error)
{
	char line[VOUCH_NAME_SIZE + 1];

	VOUCH_PRINT(line, "%.*s\n", VOUCH_NAME_SIZE - 1, request_id);
	if (vouch__syscalls->flock(fd, LOCK_EX | LOCK_NB) != 0)
		return errno == EWOULDBLOCK
			       ? busy(fd, error)
			       : vouch__state_failed(config, LOCK_NAME,
						     "could not lock", error);
	/* Only a message uses the text. But an attempt that could not write its
	 * records must fail here, so that Pacemaker tries another node. */
	if ((vouch__syscalls->ftruncate(fd, 0) != 0 ||
	     vouch__syscalls_write(fd, line, strlen(line), 0) != 0) &&
	    (!vouch__disk_is_full(errno) ||
	     vouch__reserve_fill(config) == VOUCH_RESERVE_SPENT))
		return vouch__state_failed(config, LOCK_NAME, "could not write",
					   error);
	return VOUCH_OK;
}

enum vouch_error_code vouch__lock_take(const struct vouch_config *config,
				       const char *request_id, int *fd,
				       struct vouch_error *error)
{
	enum vouch_error_code code;
	int directory;

	*fd = -1;
	VOUCH_TRY(vouch__state_directory_open(config, &directory, error));
	code = vouch__state_file_open(config, directory, LOCK_NAME,
				      O_RDWR | O_CREAT, fd, error);
	(void)close(directory);
	if (code == VOUCH_OK)
		code = take(config, *fd, request_id, error);
	if (code != VOUCH_OK) {
		vouch__lock_release(*fd);
		*fd = -1;
	}
	return code;
}
