/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * test_rejoin_methods.py preloads this file into a command. KILL_AT="syncfs 3"
 * kills the command before its third syncfs(). The count includes the calls of
 * the command's children, which strace would count separately, but not those of
 * other programs.
 */
#include <dlfcn.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

static char wanted[16];
static _Atomic long *left;

/* A child that has dropped root cannot signal the command. So the command runs
 * in a new process, and the first process kills it. */
static _Noreturn void command_watch(pid_t command)
{
	int status = 0;

	while (waitpid(command, &status, WNOHANG) == 0) {
		if (*left <= 0)
			(void)kill(command, SIGKILL);
		(void)usleep(1000);
	}
	_exit(WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status));
}

__attribute__((constructor)) static void setting_read(void)
{
	const char *text = getenv("KILL_AT");
	pid_t command;

	if (!text)
		return;
	left = mmap(NULL, sizeof(*left), PROT_READ | PROT_WRITE,
		    MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	if (left == MAP_FAILED || sscanf(text, "%15s", wanted) != 1)
		abort();
	*left = strtol(text + strlen(wanted), NULL, 10);
	if (unsetenv("KILL_AT") != 0 || (command = fork()) < 0)
		abort();
	if (command > 0)
		command_watch(command);
}

static void *call_count(const char *name)
{
	if (strcmp(name, wanted) == 0 && --*left <= 0)
		for (;;)
			(void)pause();
	return dlsym(RTLD_NEXT, name);
}

int syncfs(int fd)
{
	int (*real)(int) = call_count("syncfs");

	return real(fd);
}

int rename(const char *from, const char *to)
{
	int (*real)(const char *, const char *) = call_count("rename");

	return real(from, to);
}
