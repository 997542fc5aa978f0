/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This header declares how a primary is shut down cleanly while its processes
 * wait for a lost standby. The postmaster requests the shutdown checkpoint when
 * all backends have exited, but some never exit:
 * - A backend that drops its temporary tables at exit ignores both SIGTERM and
 *   SIGINT while it waits for that commit.
 * - A background worker's own handler of SIGTERM does not end the wait.
 *
 * PostgreSQL's way out is to empty synchronous_standby_names, which would
 * report success for unreplicated commits (P6-S1). So vouch suspends the
 * postmaster, kills the waiters, and sends the postmaster's remaining signals.
 * A waiter's commit is complete on this node, and a process that sleeps between
 * two actions has left no page half changed. If it has a page locked after
 * all, the checkpoint blocks, and the stop ends as an immediate shutdown.
 */
#ifndef VOUCH_ENGINES_POSTGRESQL_SERVER_WAITERS_H
#define VOUCH_ENGINES_POSTGRESQL_SERVER_WAITERS_H

#include "engines/postgresql/datadir/datadir.h"

/* This begins as zeros. */
struct vouch_pg_waiters {
	uint64_t activity;	/* changes when a backend works or exits */
	uint64_t idle_since_ms; /* when it last changed */
	int are_killed;		/* and the postmaster is suspended */
};

/* Call this before the shutdown is requested. It suspends the extensions'
 * workers that are stuck in a commit, and returns their number. A worker with
 * the default handler of SIGTERM would try to abort that commit, and panic. */
int vouch__pg_waiters_suspend(pid_t postmaster, struct vouch_deadline deadline);

/* Describes a commit that is stuck on this node's primary, without a login. It
 * prefers one that has locked a catalog. Returns false if there is none. */
int vouch__pg_waiter_find(const struct vouch_config *config,
			  char text[VOUCH_TEXT_SIZE]);

/* Call this repeatedly during the shutdown. Afterwards the postmaster may need
 * SIGCONT to handle another signal. */
void vouch__pg_waiters_bypass(pid_t postmaster,
			      const struct vouch_pg_control *control,
			      struct vouch_pg_waiters *waiters);

#endif
