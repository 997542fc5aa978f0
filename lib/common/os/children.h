/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * Every child process begins here. Each function returns what fork() returns,
 * and changes no state of the calling process. reaper.h is for a child that
 * executes another program.
 */
#ifndef VOUCH_COMMON_OS_CHILDREN_H
#define VOUCH_COMMON_OS_CHILDREN_H

#include <sys/types.h>

/* The child dies with the calling process. */
pid_t vouch__fork(void);
/* The child gets that signal when the calling thread exits. */
pid_t vouch__fork_signaled(int number);
/* The child may outlive the caller. */
pid_t vouch__fork_lasting(void);

/* Returns the command, action or job with which this process dies. */
pid_t vouch__fork_origin(void);
/* This must follow each change of a process's identity. */
void vouch__fork_rebind(void);

/* No signal is ignored, blocked or caught any more. */
void vouch__signals_reset(void);

#endif
