/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * Runs other programs, and prepares this program's environment. No shell is
 * used, and a child inherits only what it is given here. Every user of the
 * machine can read a child's arguments, so they must not contain a secret.
 */
#ifndef VOUCH_COMMON_PROGRAM_H
#define VOUCH_COMMON_PROGRAM_H

#include <signal.h>

#include "common/config.h"
#include "common/os/children.h"
#include "common/os/reaper.h"

/* A standard stream that stays the caller's. */
enum { VOUCH_STREAM_KEPT = -1 };

struct vouch_program {
	const char *path; /* NULL: argv[0] is one */
	const char *const *argv;
	/* All that it gets of an environment. NULL: where the system's programs
	 * are, and plain English. */
	const char *const *environment;
	/* Not NULL: it gets the caller's, and these: "NAME=value", or "NAME"
	 * for one that is taken away. */
	const char *const *changes;
	/* The program runs permanently as the database's user, never as root,
	 * and its files are private. With NULL it runs as the caller. */
	const struct vouch_config *owner;
	/* Runs first in the child, and returns the environment to use. */
	const char *const *(*prepare)(const struct vouch_config *owner,
				      const char *const *environment);
	int as_root;
	int input, output, errors; /* 0 selects /dev/null */
	int has_session;	   /* of its own, so that it has no terminal */
	/* It is no child of the caller, who never has to wait for it. This
	 * requires VOUCH_STAYS. */
	int is_orphan;
	int writes_no_core;
	enum vouch_remains remains;
	/* The first signal when the caller ends (reaper.h). 0 is SIGKILL. */
	int dies_by;
	/* How a process ends that could not become it. 0: that is an error of
	 * vouch__program_start(). */
	int exit_unable;
};

/* Returns 0 once the program is running, or else an errno value. If the program
 * has a reaper, `child` is that reaper. */
VOUCH_MUST_CHECK int vouch__program_start(const struct vouch_program *program,
					  pid_t *child);

/* Calls `run` in a child with a session of its own, which `ps -o comm` shows as
 * "vouch:ARGUMENT". The caller must have one thread. Returns 0 or an errno. */
VOUCH_MUST_CHECK int vouch__program_fork(void (*run)(const char *),
					 const char *argument, pid_t *child);
/* Collects all children that have ended. */
void vouch__programs_reap(void);

/* Waits until the child has ended, which may also be a fork of this program.
 * One that has not at the deadline is killed, with all that it has started. The
 * status is that of waitpid(): 0 is success; -1: the child is lost. */
int vouch__program_end(pid_t child, struct vouch_deadline deadline);
/* The same for one that takes the time that it takes. */
int vouch__program_await(pid_t child);
/* Does not wait, and also works for an orphan. */
int vouch__program_has_ended(pid_t child);

/* Runs a check in a fork of this process, where it may give up privileges. With
 * NO, the error is VOUCH_E_CONFIG and has the check's text. UNKNOWN means that
 * the fork did not start, was killed, or missed the deadline. */
enum vouch_answer
vouch__program_check(int (*passes)(const void *data, struct vouch_error *error),
		     const void *data, struct vouch_deadline deadline,
		     struct vouch_error *error);

/* This process and its later children write no core files. */
void vouch__cores_forbid(void);

/* --- this program's environment ------------------------------------------- */

/* The variables for PostgreSQL's clients that a shell or a service passes
 * down are meant for another database. With them, an agent could stop a
 * healthy server, and a tool could report another state than the agent
 * (P6-O2). Programs call these functions before their first connection. The
 * library leaves its caller's environment alone. */

/* Removes the PG* variables. Those stay that give a password or a file of TLS
 * where no parameter does. */
void vouch__environment_tidy(void);
/* No deadline ends libpq's wait for a name server. One that is silent would
 * take the time of a whole monitor, and a healthy server would be stopped for
 * it (P6-F3). A RES_OPTIONS of the administrator's stays. No server inherits
 * this from its agent. */
void vouch__environment_bound_lookups(void);
/* Removes PGPASSWORD where there is a passfile: libpq would take it first. */
void vouch__environment_fit(const struct vouch_config *config);

#endif
