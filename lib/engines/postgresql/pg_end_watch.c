/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* When this node's server ends, and how. The kernel tells the first, and the
 * control file the second. */
#include <sys/syscall.h>
#include <unistd.h>

#include "engines/postgresql/pg_control.h"
#include "engines/postgresql/pg_process.h"
#include "engines/postgresql/postgresql.h"

static pid_t postmaster_find(const struct vouch_config *config)
{
	struct vouch_pg_processes processes;
	struct vouch_error ignored = { 0 };

	return vouch__pg_processes_observe(config, &processes, &ignored) ==
			       VOUCH_OK
		       ? processes.postmaster
		       : 0;
}

int vouch__pg_end_watch(const struct vouch_config *config)
{
	const pid_t postmaster = postmaster_find(config);
	const int fd = postmaster > 0
			       ? (int)syscall(SYS_pidfd_open, postmaster, 0)
			       : -1;

	/* The number may have become another process's meanwhile. */
	if (fd < 0 || postmaster_find(config) == postmaster)
		return fd;
	(void)close(fd);
	return -1;
}

enum vouch_answer vouch__pg_has_crashed(const struct vouch_config *config)
{
	struct vouch_pg_control control;
	struct vouch_error ignored = { 0 };

	if (vouch__pg_control_read(config, &control, &ignored) != VOUCH_OK)
		return VOUCH_UNKNOWN;
	return control.state == VOUCH_PG_SHUT_DOWN ? VOUCH_NO : VOUCH_YES;
}
