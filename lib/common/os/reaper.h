/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * Another program may start processes in other groups and sessions. So it runs
 * under a reaper: a fork that adopts the program's orphans, terminates all of
 * them, and then exits with the program's status.
 */
#ifndef VOUCH_COMMON_OS_REAPER_H
#define VOUCH_COMMON_OS_REAPER_H

#include <sys/types.h>

/* What may still run when a program has ended. */
enum vouch_remains {
	VOUCH_LEAVES_NOTHING, /* a PostgreSQL server gets a fast shutdown */
	VOUCH_LEAVES_SERVERS,
	/* Everything if the program exits by itself, and else the servers. */
	VOUCH_LEAVES_DAEMONS,
	/* These have no reaper. Only the second may outlive its caller. */
	VOUCH_NEVER_FORKS,
	VOUCH_STAYS,
};

/* The reaper itself gets this, with errno, if its child could not start. */
enum { VOUCH_FORK_REFUSED = -2 };

/* Works like fork(), but the caller gets the id of the reaper, which stands for
 * the child. If the caller exits, or the reaper gets SIGINT, SIGTERM or SIGHUP,
 * the child's processes get `first_signal`, and a second later SIGKILL. SIGINT
 * marks the child as a server, which gets time to shut down. */
pid_t vouch__fork_reaped(enum vouch_remains remains, int first_signal,
			 int has_session);

/* Kills any child, with all that it has started. Does not wait. */
void vouch__program_kill(pid_t child);

/* Returns a reaper that is still terminating the processes of a command that
 * has exited, or 0. */
pid_t vouch__reaper_find_abandoned(void);

#endif
