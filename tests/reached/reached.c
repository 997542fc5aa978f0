/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Marks each basic block that runs in a shared file; see reached.py. gcov
 * writes only at exit(), and many processes of a test are killed, or have
 * changed their user by then.
 */
#include <fcntl.h>
#include <stdint.h>
#include <stdio.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

#ifndef MAPS
#define MAPS "."
#endif

#pragma GCC visibility push(hidden)
extern const unsigned char __ehdr_start[];
static unsigned char *map = MAP_FAILED;

/* Calls the kernel directly, because some tests replace open(). */
__attribute__((constructor(101))) static void map_open(void)
{
	char path[sizeof(MAPS) + 32];
	uint64_t name = 0;

	for (int at = 0; at < 1024; at++)
		name = name * 257 + __ehdr_start[at];
	snprintf(path, sizeof(path), "%s/%ju", MAPS, (uintmax_t)name);
	const int file = syscall(SYS_openat, AT_FDCWD, path, O_RDWR);

	if (file < 0)
		return;
	map = mmap(NULL, syscall(SYS_lseek, file, 0L, SEEK_END), PROT_WRITE,
		   MAP_SHARED, file, 0);
	syscall(SYS_close, file);
}

void __sanitizer_cov_trace_pc(void)
{
	const uintptr_t caller = (uintptr_t)__builtin_return_address(0);

	if (map != MAP_FAILED)
		map[caller - (uintptr_t)__ehdr_start] = 1;
}
