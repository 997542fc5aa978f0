/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * test_root_boundary.py preloads this library into every program of a node. In
 * vouch's programs, it appends a line to LOG at each open and connect: the
 * real, effective and saved user ID, the action, job or command, the call, and
 * the path or the port. It misses the C library's own calls, as for
 * /etc/passwd.
 */
#include <arpa/inet.h>
#include <dirent.h>
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/un.h>
#include <unistd.h>

#define LOG "/run/identity.log"
#define REAL(name) ((__typeof__(name) *)dlsym(RTLD_NEXT, #name))

static char program[64];

__attribute__((constructor)) static void program_find(int argc, char **argv)
{
	const char *name = program_invocation_short_name;

	if (argc > 1 && (!strcmp(name, "vouch") || !strcmp(name, "postgresql")))
		(void)snprintf(program, sizeof(program), "%s:%s",
			       name[0] == 'v' ? "command" : "action", argv[1]);
}

static void note(const char *call, int directory, const char *path)
{
	char link[64], above[PATH_MAX] = "", title[16] = "";
	const int saved = errno;
	uid_t ids[3];
	int fd;

	if (program[0] == '\0')
		return;
	(void)snprintf(link, sizeof(link), "/proc/self/fd/%d", directory);
	if (path[0] != '/' && directory != AT_FDCWD &&
	    readlink(link, above, sizeof(above) - 2) > 0)
		strcat(above, "/");
	(void)prctl(PR_GET_NAME, title);
	(void)getresuid(&ids[0], &ids[1], &ids[2]);
	fd = (int)syscall(SYS_openat, AT_FDCWD, LOG, O_WRONLY | O_APPEND);
	(void)dprintf(fd, "%u\t%u\t%u\t%s%s\t%s\t%s%s\n", ids[0], ids[1],
		      ids[2], strncmp(title, "vouch:", 6) ? program : "job",
		      strncmp(title, "vouch:", 6) ? "" : title + 5, call, above,
		      path);
	(void)close(fd);
	errno = saved;
}

#define OPEN(name, directory, ...)                                             \
	int name(__VA_ARGS__, int flags, ...)                                  \
	{                                                                      \
		va_list rest;                                                  \
		int mode;                                                      \
                                                                               \
		va_start(rest, flags);                                         \
		mode = va_arg(rest, int);                                      \
		va_end(rest);                                                  \
		note("open", directory, path);                                 \
		return REAL(openat)(directory, path, flags, mode);             \
	}
OPEN(open, AT_FDCWD, const char *path)
OPEN(open64, AT_FDCWD, const char *path)
OPEN(__open_2, AT_FDCWD, const char *path)
OPEN(openat, directory, int directory, const char *path)
OPEN(openat64, directory, int directory, const char *path)
OPEN(__openat_2, directory, int directory, const char *path)

FILE *fopen(const char *path, const char *mode)
{
	note("open", AT_FDCWD, path);
	return REAL(fopen)(path, mode);
}

FILE *fopen64(const char *path, const char *mode)
{
	return fopen(path, mode);
}

DIR *opendir(const char *path)
{
	note("open", AT_FDCWD, path);
	return REAL(opendir)(path);
}

int connect(int fd, __CONST_SOCKADDR_ARG to, socklen_t size)
{
	char port[16];
	int type = 0;

	(void)snprintf(port, sizeof(port), "%d",
		       ntohs(to.__sockaddr_in__->sin_port));
	/* A datagram socket only finds the route to an address. */
	(void)getsockopt(fd, SOL_SOCKET, SO_TYPE, &type,
			 &(socklen_t){ sizeof(type) });
	note(type == SOCK_DGRAM ? "route" : "connect", AT_FDCWD,
	     to.__sockaddr__->sa_family == AF_UNIX
		     ? to.__sockaddr_un__->sun_path
		     : port);
	return REAL(connect)(fd, to, size);
}
