/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "common/os/reaper.h"

#include <inttypes.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/wait.h>

#include "common/file_system.h"
#include "common/os/children.h"
#include "common/privilege.h"

/* The id of the command follows. A pkill for vouch must not match this name. */
#define REAPER "reaper:"

enum {
	KILL_ORDER = SIGUSR1,
	ROUND_MS = 50,
	KILL_ROUNDS = 20,
	IDLE_MS = 5000,
	LINGER_MS = 200, /* a logger behind a pipe exits after its program */
	GRACE_MS = 1000,
	SHUTDOWN_MS = 600000,
	DEPTH_MAX = 256,
	EXITING = 0x4, /* PF_EXITING in the flags of /proc/PID/stat */
};

/* --- other processes --- */

struct process {
	char text[1024];
	const char *name, *fields;
	pid_t parent;
	unsigned int flags;
};

/* The name itself may contain any character. */
static int process_read(pid_t pid, struct process *it)
{
	char *end;

	if (pid <= 0 ||
	    !vouch__short_of_process(pid, "stat", it->text, sizeof(it->text)) ||
	    (end = strrchr(it->text, ')')) == NULL)
		return 0;
	*end = '\0';
	it->name = it->text + strcspn(it->text, "(") + 1;
	it->fields = end + 1;
	return sscanf(it->fields, " %*c %d %*d %*d %*d %*d %u", &it->parent,
		      &it->flags) == 2;
}

/* A backend in single-user mode has no shutdown to wait for. */
static int is_server(pid_t pid, const struct process *it)
{
	char line[VOUCH_PATH_SIZE] = "";

	if (!vouch__is_one_of(it->name, VOUCH_LIST("postgres", "postmaster")))
		return 0;
	(void)vouch__short_of_process(pid, "cmdline", line, sizeof(line) - 1);
	return !vouch__is_one_of(line + strlen(line) + 1,
				 VOUCH_LIST("--single", "--boot"));
}

void vouch__program_kill(pid_t child)
{
	struct process it;

	if (process_read(child, &it) && vouch__starts_with(it.name, REAPER)) {
		(void)kill(child, KILL_ORDER);
		(void)kill(child, SIGCONT);
	} else if (kill(-child, SIGKILL) != 0) {
		(void)kill(child, SIGKILL);
	}
}

/* A reaper in a container has a second id, and names another's process. */
static int is_abandoned(pid_t pid)
{
	char status[4096];
	const char *ids;
	struct process it;

	if (!process_read(pid, &it) || (it.flags & EXITING) ||
	    !vouch__starts_with(it.name, REAPER))
		return 0;
	(void)vouch__short_of_process(pid, "status", status, sizeof(status));
	ids = strstr(status, "\nNSpid:\t");
	if (ids && ids[8 + strcspn(ids + 8, "\t\n")] == '\t')
		return 0;
	pid = (pid_t)atol(it.name + strlen(REAPER));
	return process_read(pid, &it) ? (it.flags & EXITING) != 0
				      : kill(pid, 0) != 0 && errno == ESRCH;
}

pid_t vouch__reaper_find_abandoned(void)
{
	VOUCH_EACH_ENTRY (entry, "/proc")
		if (is_abandoned((pid_t)atol(entry->d_name)))
			return (pid_t)atol(entry->d_name);
	return 0;
}

/* --- the reaper --- */

struct reaper {
	enum vouch_remains remains;
	int first_signal;
	pid_t caller;
	pid_t program; /* 0 once it is reaped */
	int status;
	int is_hurried; /* the caller has ordered the kill */
};

/* Returns false if no child is left. */
static int children_reap(struct reaper *it)
{
	int status;
	pid_t ended;

	while ((ended = waitpid(-1, &status, WNOHANG)) > 0)
		if (ended == it->program) {
			it->program = 0;
			it->status = status;
		}
	return ended == 0;
}

/* Returns true if the program must be terminated. */
static int event_await(struct reaper *it, int ms)
{
	const struct timespec pause = { ms / 1000, ms % 1000 * 1000000L };
	sigset_t all;
	int number;

	(void)sigfillset(&all);
	number = sigtimedwait(&all, NULL, &pause);
	it->is_hurried |= number == KILL_ORDER;
	return it->is_hurried || number == SIGINT || number == SIGTERM ||
	       number == SIGHUP || getppid() != it->caller;
}

/* Returns the signal for a process, or 0 if it is no descendant. A server and
 * another reaper terminate their own descendants, and get SIGINT for that. */
static int signal_choose(const struct reaper *it, pid_t pid, int number)
{
	const pid_t self = getpid();
	struct process one;
	int chosen = number;

	for (int depth = 0; depth < DEPTH_MAX && process_read(pid, &one);
	     depth++) {
		if (pid == it->program
			    ? it->first_signal == SIGINT && !it->is_hurried
			    : vouch__starts_with(one.name, REAPER))
			chosen = depth == 0 ? SIGINT : 0;
		else if (pid != it->program && is_server(pid, &one))
			chosen = depth == 0 && it->remains ==
							 VOUCH_LEAVES_NOTHING
					 ? SIGINT
					 : 0;
		if ((pid = one.parent) == self)
			return chosen;
	}
	return 0;
}

enum { HAS_OTHERS = 1, HAS_SERVERS = 2 };

/* With SIGCONT, this only looks for the descendants, and shuts servers down. */
static int descendants_signal(const struct reaper *it, int number)
{
	int found = 0;

	VOUCH_EACH_ENTRY (entry, "/proc") {
		const pid_t pid = (pid_t)atol(entry->d_name);
		const int chosen = signal_choose(it, pid, number);

		if (chosen == 0)
			continue;
		(void)kill(pid, chosen);
		(void)kill(pid, SIGCONT);
		found |= chosen == SIGINT ? HAS_SERVERS : HAS_OTHERS;
	}
	return found;
}

/* A process that survives SIGKILL waits for a disk, or belongs to another user.
 * It must not block the caller and the next command for ever. */
static void descendants_end(struct reaper *it)
{
	const struct vouch_deadline grace = vouch__deadline_in(GRACE_MS),
				    end = vouch__deadline_in(2 * GRACE_MS),
				    shutdown = vouch__deadline_in(SHUTDOWN_MS);
	int number = it->first_signal == SIGINT ? SIGTERM : it->first_signal;
	int empty_rounds = 0, kill_rounds = 0;

	/* One scan can miss a process whose parent exits at that moment. Rounds
	 * are counted, because this process may get no CPU for a long time. */
	while (children_reap(it) && empty_rounds < 2 &&
	       (kill_rounds < KILL_ROUNDS ||
		vouch__deadline_left_ms(end) > 0)) {
		int found;

		if (it->is_hurried || vouch__deadline_left_ms(grace) == 0)
			number = SIGKILL;
		found = descendants_signal(it, number);
		number = number == SIGKILL ? SIGKILL : SIGCONT;
		empty_rounds = found ? 0 : empty_rounds + 1;
		if (found)
			(void)event_await(it, ROUND_MS);
		if (number == SIGKILL &&
		    (!(found & HAS_SERVERS) ||
		     vouch__deadline_left_ms(shutdown) == 0))
			kill_rounds++;
	}
}

/* `pkill -f` must not take the reaper for its caller. Fields 48 and 49 have the
 * addresses of the arguments. */
static void title_set(void)
{
	struct process self;
	uintptr_t from, to;
	const char *at = process_read(getpid(), &self) ? self.fields : NULL;

	for (int field = 3; at && field < 48; field++)
		at = strchr(at + 1, ' ');
	if (at && sscanf(at, "%" SCNuPTR " %" SCNuPTR, &from, &to) == 2 &&
	    from != 0 && to > from)
		(void)strncpy((char *)from, self.name, to - from - 1);
}

static _Noreturn void status_repeat(int status)
{
	sigset_t others;

	if (!WIFSIGNALED(status))
		_exit(WEXITSTATUS(status));
	(void)prctl(PR_SET_DUMPABLE, 0);
	(void)signal(WTERMSIG(status), SIG_DFL);
	(void)kill(getpid(), WTERMSIG(status));
	(void)sigfillset(&others);
	(void)sigdelset(&others, WTERMSIG(status));
	(void)sigprocmask(SIG_SETMASK, &others, NULL);
	_exit(1);
}

static _Noreturn void reaper_run(struct reaper *it)
{
	struct vouch_deadline linger;
	int has_children, must_end;

	(void)setsid();
	closefrom(0);
	title_set();
	/* If this fails, the reaper only keeps a file system busy. */
	(void)!chdir("/");
	/* Without root, the reaper still reaches its own user's processes. */
	(void)!vouch__privilege_raise(NULL);
	(void)prctl(PR_SET_PDEATHSIG, SIGCHLD);
	must_end = getppid() != it->caller;
	while ((has_children = children_reap(it)) && it->program && !must_end)
		must_end = event_await(it, IDLE_MS);
	if (!has_children || (!must_end && WIFEXITED(it->status) &&
			      it->remains == VOUCH_LEAVES_DAEMONS))
		status_repeat(it->status);
	linger = vouch__deadline_in(WIFEXITED(it->status) ? LINGER_MS : 0);
	while (!must_end && children_reap(it) &&
	       vouch__deadline_left_ms(linger) > 0)
		must_end = event_await(it, ROUND_MS);
	descendants_end(it);
	status_repeat(it->status);
}

/* A child without a session stays in the caller's process group, so a kill of
 * that group reaches it without delay. The reaper always leaves that group. */
pid_t vouch__fork_reaped(enum vouch_remains remains, int first_signal,
			 int has_session)
{
	struct reaper it = { remains, first_signal, getpid(),
			     .status = SIGKILL };
	sigset_t all, before;
	char name[16];
	pid_t child;

	(void)sigfillset(&all);
	(void)pthread_sigmask(SIG_SETMASK, &all, &before);
	VOUCH_PRINT(name, REAPER "%d", (int)vouch__fork_origin());
	if ((child = vouch__fork_lasting()) != 0) {
		(void)pthread_sigmask(SIG_SETMASK, &before, NULL);
		return child;
	}
	(void)prctl(PR_SET_NAME, name);
	(void)prctl(PR_SET_CHILD_SUBREAPER, 1);
	(void)signal(SIGCHLD, SIG_DFL);
	if (has_session)
		(void)setsid();
	if ((it.program = vouch__fork_signaled(first_signal)) > 0)
		reaper_run(&it);
	if (it.program < 0)
		return VOUCH_FORK_REFUSED;
	(void)pthread_sigmask(SIG_SETMASK, &before, NULL);
	return 0;
}
