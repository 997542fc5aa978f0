/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file has the system calls for processes, threads and random numbers. */
#include "common/os/processes.h"

#include <gnu/libc-version.h>
#include <sys/random.h>

#include "common/file_system.h"

pid_t vouch__process_own(void)
{
	return getpid();
}

int vouch__process_is_root(void)
{
	return geteuid() == 0;
}

int vouch__parent_is(const char *name)
{
	char found[32];

	(void)vouch__short_of_process(getppid(), "comm", found, sizeof(found));
	found[strcspn(found, "\n")] = '\0';
	return strcmp(found, name) == 0;
}

const char *vouch__libc_version(void)
{
	return gnu_get_libc_version();
}

int vouch__random_fill(void *bytes, size_t size)
{
	return getrandom(bytes, size, 0) == (ssize_t)size;
}

int vouch__thread_start(pthread_t *thread, void *(*run)(void *), void *argument)
{
	return pthread_create(thread, NULL, run, argument) == 0;
}

void vouch__thread_join(pthread_t thread)
{
	(void)pthread_join(thread, NULL);
}

/* Reads a process's command line, with blanks between the arguments. */
static size_t line_read(pid_t process, char *line, size_t size)
{
	size_t length = vouch__short_of_process(process, "cmdline", line, size);

	for (size_t i = 0; i < length; i++)
		if (line[i] == '\0')
			line[i] = ' ';
	return length;
}

/* A container's processes are visible from outside, but belong to another
 * cluster node. */
static int is_of_this_machine(pid_t process)
{
	static const char *const spaces[] = { "pid", "mnt" };
	char path[64], own[64], its[64];

	for (size_t i = 0; i < VOUCH_COUNT(spaces); i++) {
		ssize_t length, own_length;

		VOUCH_PRINT(path, "/proc/%d/ns/%s", (int)process, spaces[i]);
		length = readlink(path, its, sizeof(its));
		VOUCH_PRINT(path, "/proc/self/ns/%s", spaces[i]);
		own_length = readlink(path, own, sizeof(own));
		if (length <= 0 || length != own_length ||
		    memcmp(own, its, (size_t)length) != 0)
			return 0;
	}
	return 1;
}

pid_t vouch__process_find(int (*matches)(const char *line, const char *key),
			  const char *key)
{
	VOUCH_LOCAL_ARRAY(char, line, VOUCH_COMMAND_LINE_SIZE);

	VOUCH_EACH_ENTRY (entry, "/proc") {
		const pid_t process = (pid_t)atol(entry->d_name);

		if (process > 0 &&
		    line_read(process, line, VOUCH_COMMAND_LINE_SIZE) > 0 &&
		    matches(line, key) && is_of_this_machine(process))
			return process;
	}
	return 0;
}

int vouch__process_may_exist(pid_t process)
{
	return kill(process, 0) == 0 || errno != ESRCH;
}

void vouch__process_signal(pid_t process, int number)
{
	(void)kill(process, number);
}
