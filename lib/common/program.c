/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file starts other programs and waits for them. It also removes the
 * variables of PostgreSQL's clients from this program's environment.
 */
#include "common/program.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include "common/privilege.h"

enum {
	REPORT = 3, /* the descriptor behind the standard streams */
	HIGH = 10,  /* copies from here on cannot collide with 0 to 3 */
	PAUSE_MS = 5,
	KILLED_MS = 5000,     /* a process may be blocked in the kernel */
	DESCRIPTORS_MAX = 32, /* of a process that forks without an exec */
};

/* --- in the child, up to exec --- */

void vouch__cores_forbid(void)
{
	struct rlimit cores;

	if (getrlimit(RLIMIT_CORE, &cores) != 0)
		return;
	cores.rlim_cur = 0;
	(void)setrlimit(RLIMIT_CORE, &cores);
}

/* Returns only in a grandchild of the caller, which has reported its id. */
static void parent_leave(int report)
{
	int own;

	if (vouch__fork_lasting() != 0)
		_exit(0);
	own = (int)getpid();
	if (write(report, &own, sizeof(own)) < 0)
		_exit(126);
}

static int identity_take(const struct vouch_program *program)
{
	if (program->writes_no_core)
		vouch__cores_forbid();
	if (program->owner) {
		(void)umask(077);
		/* That user may not enter the caller's directory, as /root,
		 * and find(1) fails over that. */
		return chdir("/") == 0 &&
		       vouch__privilege_drop(program->owner, NULL) == VOUCH_OK;
	}
	return !program->as_root || vouch__privilege_raise(NULL) == VOUCH_OK;
}

/* If the caller has no standard streams, other descriptors may be 0 to 2. */
static int streams_take(const struct vouch_program *program)
{
	const int streams[] = { program->input, program->output,
				program->errors };
	int nothing = open("/dev/null", O_RDWR | O_CLOEXEC);
	int high[3];

	for (int i = 0; i < 3; i++)
		high[i] = fcntl(streams[i] > 0 ? streams[i] : nothing,
				F_DUPFD_CLOEXEC, HIGH);
	for (int i = 0; i < 3; i++) {
		if (streams[i] != VOUCH_STREAM_KEPT && dup2(high[i], i) != i)
			return 0;
	}
	return 1;
}

static const char *const *environment_take(const struct vouch_program *program)
{
	static const char *const plain[] = {
		"PATH=/usr/sbin:/usr/bin:/sbin:/bin", "LC_ALL=C", NULL
	};

	if (!program->changes)
		return program->environment ? program->environment : plain;
	for (size_t i = 0; program->changes[i]; i++) {
		if (putenv((char *)(uintptr_t)program->changes[i]) != 0)
			return NULL;
	}
	return (const char *const *)environ;
}

/* The preparation may wait. If the caller was killed meanwhile, a stop may have
 * reported that no server runs (P6-A1). Only the caller reads `report`. */
static int is_awaited(int report)
{
	return poll(&(struct pollfd){ .fd = report }, 1, 0) == 0;
}

/* The database's user must not type into root's terminal. */
static int needs_session(const struct vouch_program *program)
{
	return program->has_session || program->owner;
}

static _Noreturn void failure_report(int report, int status)
{
	const int failure = errno;

	_exit(write(report, &failure, sizeof(failure)) < 0 ? 126 : status);
}

/* The child reports only an errno to the caller. If the kernel cannot close
 * all other descriptors at once, exec closes those that vouch has opened. */
_Noreturn static void become(const struct vouch_program *program, int report)
{
	const char *path = program->path ? program->path : program->argv[0];
	const char *const *environment = environment_take(program);

	report = fcntl(report, F_DUPFD_CLOEXEC, HIGH);
	if (environment && program->prepare)
		environment = program->prepare(program->owner, environment);
	errno = EPERM;
	if (environment && (!needs_session(program) || setsid() >= 0) &&
	    identity_take(program) && streams_take(program) &&
	    dup3(report, REPORT, O_CLOEXEC) == REPORT &&
	    (close_range(REPORT + 1, ~0u, 0) == 0 || errno == ENOSYS)) {
		report = REPORT;
		if (needs_session(program))
			vouch__signals_reset();
		if (!program->prepare || is_awaited(report))
			(void)execve(path,
				     (char *const *)(uintptr_t)program->argv,
				     (char *const *)(uintptr_t)environment);
	}
	failure_report(report,
		       program->exit_unable ? program->exit_unable : 127);
}

/* --- in the caller --- */

/* End of file: exec closed its end of the pipe, the program runs. */
static int report_read(int fd, int unreadable)
{
	int failure = 0;
	const ssize_t got =
		TEMP_FAILURE_RETRY(read(fd, &failure, sizeof(failure)));
	if (got == 0)
		return 0;
	return got == (ssize_t)sizeof(failure) && failure != 0 ? failure
							       : unreadable;
}

static pid_t child_make(const struct vouch_program *program)
{
	if (program->remains == VOUCH_STAYS)
		return vouch__fork_lasting();
	if (program->remains == VOUCH_NEVER_FORKS)
		return vouch__fork_signaled(SIGKILL);
	return vouch__fork_reaped(program->remains,
				  program->dies_by ? program->dies_by : SIGKILL,
				  needs_session(program));
}

int vouch__program_start(const struct vouch_program *program, pid_t *child)
{
	int ends[2], failure;

	*child = -1;
	if (pipe2(ends, O_CLOEXEC) != 0)
		return errno;
	*child = child_make(program);
	if (*child == VOUCH_FORK_REFUSED)
		failure_report(ends[1], 126);
	if (*child == 0) {
		(void)close(ends[0]);
		if (program->is_orphan)
			parent_leave(ends[1]);
		become(program, ends[1]);
	}
	failure = *child < 0 ? errno : 0;
	(void)close(ends[1]);
	if (*child > 0 && program->is_orphan) {
		(void)vouch__program_await(*child);
		*child = report_read(ends[0], 0);
		failure = EAGAIN;
	}
	if (*child > 0)
		failure = report_read(ends[0], EIO);
	(void)close(ends[0]);
	if (*child > 0 && failure != 0 && program->exit_unable == 0) {
		(void)vouch__program_await(*child);
		*child = -1;
	}
	return *child > 0 ? 0 : failure;
}

/* The child must not prolong the caller's locks. The socket of the system log
 * stays, because the C library still uses its number. */
static void files_close(void)
{
	struct stat status;

	for (int fd = STDERR_FILENO + 1; fd < DESCRIPTORS_MAX; fd++)
		if (fstat(fd, &status) == 0 && !S_ISSOCK(status.st_mode))
			(void)close(fd);
}

int vouch__program_fork(void (*run)(const char *), const char *argument,
			pid_t *child)
{
	char name[16];

	*child = vouch__fork_lasting();
	if (*child != 0)
		return *child > 0 ? 0 : errno;
	files_close();
	(void)setsid();
	VOUCH_PRINT(name, "vouch:%.9s", argument);
	(void)prctl(PR_SET_NAME, name);
	run(argument);
	exit(0);
}

void vouch__programs_reap(void)
{
	while (waitpid(-1, NULL, WNOHANG) > 0)
		;
}

/* Returns what waitpid() returned last. */
static pid_t end_await(pid_t child, struct vouch_deadline deadline, int *status)
{
	struct pollfd end = { .fd = (int)syscall(SYS_pidfd_open, child, 0),
			      .events = POLLIN };
	int left;
	pid_t ended;

	/* If the kernel has no pidfd, poll() only pauses. */
	while ((ended = waitpid(child, status, WNOHANG)) == 0 &&
	       (left = vouch__deadline_left_ms(deadline)) > 0)
		(void)poll(&end, 1,
			   end.fd < 0 && left > PAUSE_MS ? PAUSE_MS : left);
	if (end.fd >= 0)
		(void)close(end.fd);
	return ended;
}

int vouch__program_end(pid_t child, struct vouch_deadline deadline)
{
	int status = -1;

	if (end_await(child, deadline, &status) == 0) {
		vouch__program_kill(child);
		(void)end_await(child, vouch__deadline_in(KILLED_MS), &status);
	}
	return status;
}

int vouch__program_has_ended(pid_t child)
{
	const pid_t ended = waitpid(child, NULL, WNOHANG);
	VOUCH_OWNED_FD(fd) = -1;

	if (ended >= 0 || errno != ECHILD)
		return ended == child;
	/* kill() still finds an orphan that nobody has reaped. */
	fd = (int)syscall(SYS_pidfd_open, child, 0);
	if (fd < 0)
		return kill(child, 0) != 0;
	return poll(&(struct pollfd){ .fd = fd, .events = POLLIN }, 1, 0) > 0;
}

int vouch__program_await(pid_t child)
{
	int status = -1;

	(void)TEMP_FAILURE_RETRY(waitpid(child, &status, 0));
	return status;
}

enum vouch_answer
vouch__program_check(int (*passes)(const void *data, struct vouch_error *error),
		     const void *data, struct vouch_deadline deadline,
		     struct vouch_error *error)
{
	struct vouch_error why = { 0 };
	int ends[2], status = -1;
	ssize_t length;
	pid_t child;

	if (pipe2(ends, O_CLOEXEC | O_NONBLOCK) != 0)
		return VOUCH_UNKNOWN;
	child = vouch__fork();
	if (child == 0) {
		if (passes(data, &why))
			_exit(0);
		_exit(write(ends[1], why.text, strlen(why.text)) < 0 ? 2 : 1);
	}
	(void)close(ends[1]);
	if (child > 0)
		status = vouch__program_end(child, deadline);
	length = read(ends[0], why.text, sizeof(why.text) - 1);
	(void)close(ends[0]);
	if (!WIFEXITED(status))
		return VOUCH_UNKNOWN;
	if (status == 0)
		return VOUCH_YES;
	why.text[length > 0 ? length : 0] = '\0';
	(void)vouch__error_set(error, VOUCH_E_CONFIG, "%s", why.text);
	return VOUCH_NO;
}

/* --- this program's environment ------------------------------------------- */

static int is_kept(const char *variable)
{
	return !vouch__starts_with(variable, "PG") ||
	       vouch__starts_with_any(
		       variable,
		       VOUCH_LIST("PGPASSWORD=", "PGPASSFILE=",
				  "PGSSLROOTCERT=", "PGSSLCERT=", "PGSSLKEY=",
				  "PGSSLCRL=", "PGSSLCRLDIR="));
}

void vouch__environment_tidy(void)
{
	char **to = environ;

	if (!environ)
		return;
	for (char **from = environ; *from; from++)
		if (is_kept(*from))
			*to++ = *from;
	*to = NULL;
}

void vouch__environment_fit(const struct vouch_config *config)
{
	if (config->passfile[0] != '\0')
		(void)unsetenv("PGPASSWORD");
}

void vouch__environment_bound_lookups(void)
{
	(void)setenv("RES_OPTIONS", "timeout:1 attempts:2", 0);
}
