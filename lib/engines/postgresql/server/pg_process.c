/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file finds the processes of a data directory, and reads what the
 * postmaster wrote into postmaster.pid. */
#include <ctype.h>
#include <dirent.h>
#include <poll.h>
#include <signal.h>
#include <sys/stat.h>
#include <sys/syscall.h>

#include "common/file_system.h"
#include "engines/postgresql/datadir/datadir.h"
#include "engines/postgresql/server/process.h"
#define VOUCH_KEEPS_NAMES
#include "engines/postgresql/unprivileged.h"

enum { CHECKS = 10, CHECK_PAUSE_MS = 20, RETURN_POLL_MS = 500 };
enum { ROOT_SIZE = VOUCH_PATH_SIZE };

enum belongs { NOT_OURS, OURS, OURS_BY_NAME, UNDETERMINED };

struct search {
	const struct vouch_config *config;
	const struct stat *home; /* NULL: the directory is not there */
	int proc;
};

static int is_gone(int code)
{
	return code == ENOENT || code == ESRCH;
}

/* Judges a process by what every user may read: it must be a server program,
 * and no zombie, which writes nothing any more. Other processes of the same
 * user, such as an agent, may hide everything else. */
static enum belongs stat_inspect(long pid, long *parent)
{
	char text[512];
	const char *name, *state;

	errno = pid > 0 ? 0 : ESRCH;
	if (pid <= 0 ||
	    !vouch__short_of_process((pid_t)pid, "stat", text, sizeof(text)))
		return is_gone(errno) ? NOT_OURS : UNDETERMINED;
	name = strchr(text, '(');
	state = strrchr(text, ')'); /* the name itself may hold anything */
	if (name == NULL || state == NULL || state < name)
		return UNDETERMINED;
	if (!vouch__starts_with(name, "(postgres)") &&
	    !vouch__starts_with(name, "(postmaster)"))
		return NOT_OURS;
	*parent = strlen(state) > 4 ? strtol(state + 4, NULL, 10) : 0;
	return state[1] == ' ' && (state[2] == 'Z' || state[2] == 'X')
		       ? NOT_OURS
		       : OURS;
}

/* How deep in containers is it? The last line of its kind has a number for
 * each. */
static int is_in_container(long pid)
{
	char text[4096];
	const char *numbers;

	(void)vouch__short_of_process((pid_t)pid, "status", text, sizeof(text));
	numbers = strstr(text, "\nNSpid:\t");
	if (numbers == NULL)
		return 0;
	numbers += strlen("\nNSpid:\t");
	return numbers[strcspn(numbers, "\t\n")] == '\t';
}

/* Finds the device and the directory that are mounted as the process's "/". A
 * chroot may have no such mount. Every user may read this list. */
static int root_read(long pid, char root[ROOT_SIZE])
{
	char path[64], line[3 * VOUCH_PATH_SIZE];
	int from = 0, to = 0, is_read;
	FILE *in;

	VOUCH_PRINT(path, "/proc/%ld/mountinfo", pid);
	if ((in = fopen(path, "re")) == NULL)
		return 0;
	while (root[0] == '\0' && fgets(line, sizeof(line), in))
		if (sscanf(line, "%*d %*d %n%*s %*s%n %2s", &from, &to, path) ==
			    1 &&
		    strcmp(path, "/") == 0)
			(void)snprintf(root, ROOT_SIZE, "%.*s", to - from,
				       line + from);
	is_read = !ferror(in);
	return fclose(in) == 0 && is_read;
}

/* A container's processes are seen from outside, and may name the same paths,
 * which are others there. With another group, a process hides its root
 * directory. It may then still be the server that postmaster.pid names. */
static int names_our_paths(const struct search *search, long pid, long parent)
{
	char path[64], roots[2][ROOT_SIZE] = { "", "" };
	struct stat own, its;
	pid_t written;

	VOUCH_PRINT(path, "%ld/root", pid);
	if (is_in_container(pid))
		return 0;
	if (fstatat(search->proc, "self/root", &own, 0) == 0 &&
	    fstatat(search->proc, path, &its, 0) == 0)
		return own.st_dev == its.st_dev && own.st_ino == its.st_ino;
	written = vouch__pg_pid_written(search->config);
	return (written != 0 && (pid == written || parent == written)) ||
	       !root_read(getpid(), roots[0]) || !root_read(pid, roots[1]) ||
	       strcmp(roots[0], roots[1]) == 0;
}

/* Its directory by the name that it was started with. */
static enum belongs name_judge(const struct search *search,
			       const char *directory)
{
	const char *pgdata = search->config->pgdata;
	size_t length = strlen(pgdata);
	struct stat seen;

	if (strncmp(directory, pgdata, length) == 0 &&
	    directory[length + strspn(directory + length, "/")] == '\0')
		return OURS_BY_NAME;
	if (stat(directory, &seen) != 0)
		return UNDETERMINED; /* another name of ours, perhaps */
	return search->home != NULL && seen.st_dev == search->home->st_dev &&
			       seen.st_ino == search->home->st_ino
		       ? OURS_BY_NAME
		       : NOT_OURS;
}

/* Judges a process by its command line. Its working directory may be hidden
 * because it runs with another group, or may have been moved or unmounted. A
 * child belongs where its postmaster does. Without a postmaster it exits by
 * itself, and counts until then. */
static enum belongs cmdline_inspect(const struct search *search, long pid,
				    long parent)
{
	char directory[VOUCH_PATH_SIZE];
	long grandparent = 0;

	if (!names_our_paths(search, pid, parent))
		return NOT_OURS;
	switch (vouch__pg_cmdline_of((pid_t)pid, directory,
				     sizeof(directory))) {
	case VOUCH_PG_SAYS_DIRECTORY:
		return name_judge(search, directory);
	case VOUCH_PG_SAYS_CHILD:
		if (stat_inspect(parent, &grandparent) != OURS)
			return OURS;
		return vouch__pg_cmdline_of((pid_t)parent, directory,
					    sizeof(directory)) ==
				       VOUCH_PG_SAYS_DIRECTORY
			       ? name_judge(search, directory)
			       : UNDETERMINED;
	case VOUCH_PG_SAYS_QUESTION:
		return NOT_OURS;
	case VOUCH_PG_SAYS_NOTHING:
	default:
		return UNDETERMINED;
	}
}

/* Returns true if the path of the process's working directory still leads
 * there. */
static int is_there_still(const struct search *search, long pid,
			  const struct stat *stands)
{
	char path[64], text[VOUCH_PATH_SIZE];
	struct stat seen;
	ssize_t length;

	VOUCH_PRINT(path, "%ld/cwd", pid);
	length = readlinkat(search->proc, path, text, sizeof(text) - 1);
	if (length <= 0)
		return 0;
	text[length] = '\0';
	return stat(text, &seen) == 0 && seen.st_dev == stands->st_dev &&
	       seen.st_ino == stands->st_ino;
}

/* A shell that stands there is no server. A deleted program is one: it was
 * upgraded under its feet. */
static enum belongs program_inspect(const struct search *search, long pid)
{
	char path[64], program[VOUCH_PATH_SIZE];
	const char *base;
	ssize_t length;

	VOUCH_PRINT(path, "%ld/exe", pid);
	length = readlinkat(search->proc, path, program, sizeof(program) - 1);
	if (length < 0)
		return is_gone(errno) ? NOT_OURS : UNDETERMINED;
	program[length] = '\0';
	base = strrchr(program, '/');
	return base != NULL && (strcmp(base, "/postgres") == 0 ||
				strcmp(base, "/postgres (deleted)") == 0)
		       ? OURS
		       : NOT_OURS;
}

static enum belongs process_inspect(const struct search *search, long pid)
{
	char path[64];
	enum belongs belongs;
	struct stat seen;
	long parent = 0;

	VOUCH_PRINT(path, "%ld", pid);
	if (fstatat(search->proc, path, &seen, 0) != 0)
		return is_gone(errno) ? NOT_OURS : UNDETERMINED;
	if (seen.st_uid != search->config->uid)
		return NOT_OURS;
	belongs = stat_inspect(pid, &parent);
	if (belongs != OURS)
		return belongs;
	VOUCH_PRINT(path, "%ld/cwd", pid);
	if (fstatat(search->proc, path, &seen, 0) != 0)
		return is_gone(errno) ? NOT_OURS
				      : cmdline_inspect(search, pid, parent);
	if (search->home != NULL && seen.st_dev == search->home->st_dev &&
	    seen.st_ino == search->home->st_ino)
		return program_inspect(search, pid);
	belongs = cmdline_inspect(search, pid, parent);
	return belongs != OURS_BY_NAME && is_there_still(search, pid, &seen)
		       ? NOT_OURS
		       : belongs;
}

/* A process between two identities, or in the middle of an exec, hides for a
 * moment; only one that keeps hiding leaves the question open. */
static enum belongs process_inspect_again(const struct search *search, long pid)
{
	enum belongs belongs = process_inspect(search, pid);

	for (int i = 1; belongs == UNDETERMINED && i < CHECKS; i++) {
		vouch__pause(CHECK_PAUSE_MS);
		belongs = process_inspect(search, pid);
	}
	return belongs;
}

pid_t vouch__pg_pid_written(const struct vouch_config *config)
{
	char text[32], *end;
	long pid;

	if (vouch__pg_text_read(config, "postmaster.pid", text, sizeof(text),
				NULL) != VOUCH_OK)
		return 0;
	pid = strtol(text, &end, 10);
	return end != text && pid > 0 && pid <= INT32_MAX ? (pid_t)pid : 0;
}

/* Recognizes the postmaster without postmaster.pid, which may be gone with
 * the data directory. */
static int is_postmaster(long pid)
{
	char directory[VOUCH_PATH_SIZE];

	return vouch__pg_cmdline_of((pid_t)pid, directory, sizeof(directory)) ==
	       VOUCH_PG_SAYS_DIRECTORY;
}

static void process_add(long pid, enum belongs belongs, int number,
			pid_t written, struct vouch_pg_processes *processes)
{
	processes->count++;
	if (number != 0)
		(void)kill((pid_t)pid, number);
	if (pid == written ||
	    (written == 0 && belongs == OURS_BY_NAME && is_postmaster(pid)))
		processes->postmaster = (pid_t)pid;
}

static enum vouch_error_code scan(const struct search *search, DIR *proc,
				  int number,
				  struct vouch_pg_processes *processes,
				  struct vouch_error *error)
{
	pid_t postmaster = vouch__pg_pid_written(search->config);
	const struct dirent *entry;

	for (errno = 0; (entry = readdir(proc)) != NULL; errno = 0) {
		enum belongs belongs;

		if (!isdigit((unsigned char)entry->d_name[0]))
			continue;
		belongs = process_inspect_again(search, atol(entry->d_name));
		if (belongs == UNDETERMINED)
			return vouch__error_set(
				error, VOUCH_E_PERMISSION,
				"could not determine whether process %s is a "
				"PostgreSQL server for %s",
				entry->d_name, search->config->pgdata);
		if (belongs != NOT_OURS)
			process_add(atol(entry->d_name), belongs, number,
				    postmaster, processes);
	}
	if (errno != 0)
		return vouch__error_set(error, VOUCH_E_IO,
					"could not read /proc: %m");
	return VOUCH_OK;
}

enum vouch_error_code
vouch__pg_processes_signal(const struct vouch_config *config, int number,
			   struct vouch_pg_processes *processes,
			   struct vouch_error *error)
{
	struct stat home, self;
	struct search search = { .config = config, .home = &home };
	VOUCH_OWNED_DIRECTORY(proc) = NULL;
	enum vouch_error_code code;

	memset(processes, 0, sizeof(*processes));
	/* A server can outlive its directory, and the disk that it was on. */
	if (stat(config->pgdata, &home) != 0) {
		if (!is_gone(errno) && errno != ENOTDIR)
			return vouch__error_set(
				error, VOUCH_E_IO, "could not stat %s: %s",
				config->pgdata, strerror(errno));
		search.home = NULL;
	}
	proc = opendir("/proc");
	if (proc == NULL || fstatat(dirfd(proc), "self/cwd", &self, 0) != 0)
		return vouch__error_set(error, VOUCH_E_IO,
					"could not list the processes in "
					"/proc: %m");
	search.proc = dirfd(proc);
	code = scan(&search, proc, number, processes, error);
	if (code != VOUCH_OK)
		memset(processes, 0, sizeof(*processes));
	return code;
}

enum vouch_error_code
vouch__pg_processes_observe(const struct vouch_config *config,
			    struct vouch_pg_processes *processes,
			    struct vouch_error *error)
{
	return vouch__pg_processes_signal(config, 0, processes, error);
}

enum vouch_answer vouch__pg_runs(const struct vouch_config *config)
{
	struct vouch_pg_processes processes;

	if (vouch__pg_processes_observe(config, &processes, VOUCH_IGNORED) !=
	    VOUCH_OK)
		return VOUCH_UNKNOWN;
	return processes.postmaster > 0 ? VOUCH_YES : VOUCH_NO;
}

/* --- When and how the server terminates --- */

/* The kernel reports when the server terminates, and pg_control shows how. */

pid_t vouch__pg_postmaster_find(const struct vouch_config *config)
{
	struct vouch_pg_processes processes;

	return vouch__pg_processes_observe(config, &processes, VOUCH_IGNORED) ==
			       VOUCH_OK
		       ? processes.postmaster
		       : 0;
}

int vouch__pg_end_watch(const struct vouch_config *config)
{
	const pid_t postmaster = vouch__unprivileged_postmaster_find(config);
	const int fd = postmaster > 0
			       ? (int)syscall(SYS_pidfd_open, postmaster, 0)
			       : -1;

	/* The number may have become another process's meanwhile. */
	if (fd < 0 || vouch__unprivileged_postmaster_find(config) == postmaster)
		return fd;
	(void)close(fd);
	return -1;
}

enum vouch_answer vouch__pg_has_crashed(const struct vouch_config *config)
{
	struct vouch_pg_control control;

	if (vouch__pg_control_read(config, &control, VOUCH_IGNORED) != VOUCH_OK)
		return VOUCH_UNKNOWN;
	return control.state == VOUCH_PG_SHUT_DOWN ? VOUCH_NO : VOUCH_YES;
}

/* A rejoin changes pg_control too, so it counts only after a server has run. */
void vouch__pg_crash_await(const struct vouch_config *config)
{
	for (int has_run = 1;;) {
		struct pollfd server = { .fd = vouch__pg_end_watch(config),
					 .events = POLLIN };
		const int runs =
			server.fd >= 0 || vouch__pg_runs(config) != VOUCH_NO;
		struct vouch_pg_control control;

		if (has_run && !runs &&
		    (vouch__pg_control_read(config, &control, VOUCH_IGNORED) !=
			     VOUCH_OK ||
		     !vouch__pg_is_shut_down(control.state)))
			return;
		has_run = runs;
		(void)poll(&server, 1, server.fd >= 0 ? -1 : RETURN_POLL_MS);
		if (server.fd >= 0)
			(void)close(server.fd);
	}
}

/* --- The status in postmaster.pid --- */

enum { LOCK_ROOM = 4096, STATUS_LINE = 8 };

static enum vouch_pg_status status_of(const char *line)
{
	if (vouch__starts_with(line, "starting"))
		return VOUCH_PG_STATUS_STARTING;
	if (vouch__starts_with(line, "ready"))
		return VOUCH_PG_STATUS_READY;
	if (vouch__starts_with(line, "standby"))
		return VOUCH_PG_STATUS_STANDBY;
	return line[0] != '\0' ? VOUCH_PG_STATUS_OTHER
			       : VOUCH_PG_STATUS_UNKNOWN;
}

enum vouch_pg_status vouch__pg_status_read(const struct vouch_config *config)
{
	char text[LOCK_ROOM];
	const char *line = text;

	if (vouch__pg_text_read(config, "postmaster.pid", text, sizeof(text),
				NULL) != VOUCH_OK)
		return VOUCH_PG_STATUS_UNKNOWN;
	for (int i = 1; line != NULL && i < STATUS_LINE; i++) {
		line = strchr(line, '\n');
		line = line != NULL ? line + 1 : NULL;
	}
	return line != NULL ? status_of(line) : VOUCH_PG_STATUS_UNKNOWN;
}
