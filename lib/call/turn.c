/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * A turn is a lock on a range of the state directory. The offsets are the
 * milliseconds of the monotonic clock, so a turn expires by itself. A read lock
 * needs no write to the disk.
 */
#include "call/turn.h"

#include <fcntl.h>

#include "common/descriptor.h"

enum { QUEUE_MS = 300000, PAUSE_MS = 20, SPREAD_MS = 60 };

static int range_control(int fd, int command, struct flock *range, short type)
{
	range->l_type = type;
	range->l_pid = 0;
	return fcntl(fd, command, range) == 0;
}

static void ranges_unlock(int fd)
{
	(void)range_control(fd, F_OFD_SETLK, &(struct flock){ 0 }, F_UNLCK);
}

/* Read locks do not exclude each other, so the test follows the lock. Two calls
 * that lock at the same time both withdraw. */
static int is_contended(int fd)
{
	struct flock range = { .l_start = (off_t)vouch__clock_steady_ms(),
			       .l_len = VOUCH_TURN_MS };

	if (!range_control(fd, F_OFD_SETLK, &range, F_RDLCK) ||
	    !range_control(fd, F_OFD_GETLK, &range, F_WRLCK) ||
	    range.l_type == F_UNLCK)
		return 0;
	ranges_unlock(fd);
	return 1;
}

/* If the directory cannot be locked, the inspection runs and reports why. */
enum vouch_error_code vouch__turn_take(struct vouch_call *call, int *turn,
				       struct vouch_error *error)
{
	const struct vouch_deadline deadline =
		vouch__call_deadline(call, QUEUE_MS);

	call->config.is_inspection = 1;
	*turn = open(call->config.state_dir,
		     O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	while (is_contended(*turn))
		if (!vouch__wait(deadline, PAUSE_MS + getpid() % SPREAD_MS))
			return vouch__error_set(
				error, VOUCH_E_BUSY,
				"too many other vouch commands are inspecting "
				"the cluster from this node. Repeat the "
				"command on another node");
	return VOUCH_OK;
}

/* A child process may still have the descriptor. */
void vouch__turn_end(int *turn)
{
	if (*turn >= 0)
		ranges_unlock(*turn);
	vouch__descriptor_close(*turn);
	*turn = -1;
}
