/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "common/os/children.h"

#include <signal.h>
#include <sys/prctl.h>
#include <unistd.h>

/* Only a child sets these. */
static _Thread_local pid_t parent, command;
static _Thread_local int death_signal;

/* Linux also sends this signal when only the parent's thread has exited. */
static void parent_check(int number)
{
	if (getppid() != parent)
		_exit(number);
}

void vouch__fork_rebind(void)
{
	if (parent != 0 &&
	    (prctl(PR_SET_PDEATHSIG, death_signal) != 0 || getppid() != parent))
		_exit(1);
}

pid_t vouch__fork_signaled(int number)
{
	const pid_t caller = getpid();
	const pid_t child = fork();

	if (child != 0)
		return child;
	parent = caller;
	command = command ? command : caller;
	death_signal = number;
	if (number == SIGUSR2)
		(void)signal(SIGUSR2, parent_check);
	vouch__fork_rebind();
	return 0;
}

/* Only SIGKILL also ends a suspended child, so the children of the main thread
 * get that signal. */
pid_t vouch__fork(void)
{
	return vouch__fork_signaled(gettid() == getpid() ? SIGKILL : SIGUSR2);
}

pid_t vouch__fork_origin(void)
{
	return command ? command : getpid();
}

pid_t vouch__fork_lasting(void)
{
	const pid_t child = fork();

	if (child == 0)
		parent = command = 0;
	return child;
}

void vouch__signals_reset(void)
{
	sigset_t none;

	for (int number = 1; number < NSIG; number++)
		if (!parent || number != SIGUSR2 || death_signal != SIGUSR2)
			(void)signal(number, SIG_DFL);
	(void)sigemptyset(&none);
	(void)sigprocmask(SIG_SETMASK, &none, NULL);
}
