/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file opens and locks the files of the watches and the policy.
 */
#include <fcntl.h>
#include <sys/stat.h>

#include "common/descriptor.h"
#include "storage/lock_file.h"
#include "storage/state_file.h"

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
	enum vouch_error_code code;
	int directory, fd = -1;

	if (vouch__state_directory_open(config, &directory, VOUCH_IGNORED) !=
	    VOUCH_OK)
		return 1;
	code = vouch__state_file_open(config, directory,
				      vouch__state_files[file].name, O_RDONLY,
				      &fd, VOUCH_IGNORED);
	if (code == VOUCH_OK)
		(void)close(fd);
	(void)close(directory);
	return code != VOUCH_E_NOT_FOUND;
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
