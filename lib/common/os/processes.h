/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This process, its threads and other processes, for code that must not call
 * the operating system itself. common/program.h starts processes. */
#ifndef VOUCH_COMMON_OS_PROCESSES_H
#define VOUCH_COMMON_OS_PROCESSES_H

#include <pthread.h>
#include <signal.h>

#include "common/base.h"

pid_t vouch__process_own(void);
/* Returns true if the effective user is root. */
int vouch__process_is_root(void);
/* Returns true if the parent process has that name. */
int vouch__parent_is(const char *name);
const char *vouch__libc_version(void);
/* Returns false if the kernel has no random bytes. */
VOUCH_MUST_CHECK int vouch__random_fill(void *bytes, size_t size);

/* Returns false if there is no new thread. Otherwise the caller must join it.
 */
VOUCH_MUST_CHECK int vouch__thread_start(pthread_t *thread,
					 void *(*run)(void *), void *argument);
void vouch__thread_join(pthread_t thread);

enum { VOUCH_COMMAND_LINE_SIZE = 65536 };

/* Returns a process of this machine whose command line matches, or 0. The line
 * has blanks between the arguments. */
pid_t vouch__process_find(int (*matches)(const char *line, const char *key),
			  const char *key);
/* Returns false only if the process is known not to exist. */
int vouch__process_may_exist(pid_t process);
void vouch__process_signal(pid_t process, int number);

#endif
