/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file reads from /proc what a running server is doing: which shell
 * commands it runs, whether it is suspended, and which WAL segment it
 * replays.
 */
#include <ctype.h>
#include <dirent.h>
#include <signal.h>
#include <sys/stat.h>
#include <time.h>

#include "common/file_system.h"
#include "engines/postgresql/datadir/datadir.h"
#include "engines/postgresql/server/process.h"

struct process {
	char name[32]; /* "postgres" */
	long parent, session;
	unsigned long long began; /* in ticks since the machine's start */
};

/* Returns false for a zombie too. */
static int process_read(long pid, struct process *process)
{
	char text[512], state;
	const char *name, *rest;
	size_t length;

	(void)vouch__short_of_process((pid_t)pid, "stat", text, sizeof(text));
	name = strchr(text, '(');
	rest = strrchr(text, ')'); /* the name itself may hold anything */
	if (name == NULL || rest == NULL || rest < name)
		return 0;
	length = (size_t)(rest - name) - 1;
	if (length >= sizeof(process->name))
		return 0;
	memcpy(process->name, name + 1, length);
	process->name[length] = '\0';
	/* Between the two are fifteen other numbers. */
	return sscanf(rest,
		      ") %c %ld %*s %ld %*s %*s %*s %*s %*s %*s %*s %*s %*s "
		      "%*s "
		      "%*s %*s %*s %*s %*s %llu",
		      &state, &process->parent, &process->session,
		      &process->began) == 4 &&
	       state != 'Z' && state != 'X';
}

int vouch__pg_is_child(pid_t postmaster, pid_t process)
{
	struct process it;

	return process > 0 && process_read(process, &it) &&
	       it.parent == postmaster;
}

/* By what a server process calls itself: "postgres: NAME: archiver last was
 * ...". */
static unsigned int kind_of(long process)
{
	char text[512];

	(void)vouch__short_of_process((pid_t)process, "cmdline", text,
				      sizeof(text));
	if (strstr(text, ": archiver") != NULL)
		return VOUCH_PG_ARCHIVES;
	return strstr(text, ": startup") != NULL ? VOUCH_PG_RESTORES
						 : VOUCH_PG_CLEANS_UP;
}

/* Each process of a server leads a session, in which the commands are that it
 * runs. */
static int is_command(pid_t postmaster, long pid, unsigned int kinds,
		      struct process *command)
{
	struct process server;

	return pid > 0 && process_read(pid, command) &&
	       command->session != pid && command->parent != postmaster &&
	       process_read(command->session, &server) &&
	       server.parent == postmaster &&
	       strcmp(command->name, server.name) != 0 &&
	       (kind_of(command->session) & kinds) != 0;
}

static uint64_t age_ms(const struct process *process)
{
	const long ticks = sysconf(_SC_CLK_TCK);
	struct timespec now;
	uint64_t began, now_ms;

	if (ticks <= 0 || clock_gettime(CLOCK_BOOTTIME, &now) != 0)
		return 0;
	began = process->began * 1000 / (uint64_t)ticks;
	now_ms = (uint64_t)now.tv_sec * 1000 + (uint64_t)now.tv_nsec / 1000000;
	return now_ms > began ? now_ms - began : 0;
}

static int commands_visit(pid_t postmaster, unsigned int kinds, int number,
			  uint64_t *oldest_ms)
{
	struct process command;
	int count = 0;

	*oldest_ms = 0;
	VOUCH_EACH_ENTRY (entry, "/proc") {
		long pid = isdigit((unsigned char)entry->d_name[0])
				   ? atol(entry->d_name)
				   : 0;

		if (!is_command(postmaster, pid, kinds, &command))
			continue;
		count++;
		if (age_ms(&command) > *oldest_ms)
			*oldest_ms = age_ms(&command);
		if (number != 0)
			(void)kill((pid_t)pid, number);
	}
	return count;
}

int vouch__pg_commands_tell(pid_t postmaster, unsigned int kinds, int number)
{
	uint64_t ignored;

	return commands_visit(postmaster, kinds, number, &ignored);
}

uint64_t vouch__pg_commands_age_ms(pid_t postmaster, unsigned int kinds)
{
	uint64_t oldest_ms;

	(void)commands_visit(postmaster, kinds, 0, &oldest_ms);
	return oldest_ms;
}

/* --- A postmaster that can accept no connection --- */

/*
 * The kernel shows if a postmaster was suspended by a signal, or can open no
 * more files. That needs no timeout, and a server that is only busy never
 * appears so.
 */

/* A process that a debugger has stopped has another letter, and is left
 * alone. */
static int is_stopped(pid_t process)
{
	char line[512];
	const char *name_end;

	(void)vouch__short_of_process(process, "stat", line, sizeof(line));
	name_end = strrchr(line, ')');
	return name_end && vouch__starts_with(name_end, ") T");
}

/* Returns -1 if there is no limit, or it cannot be read. */
static long file_limit(pid_t process)
{
	static const char sign[] = "Max open files";
	char text[2048], *end;
	const char *at;
	long limit;

	(void)vouch__short_of_process(process, "limits", text, sizeof(text));
	at = strstr(text, sign);
	if (!at)
		return -1;
	at += strlen(sign);
	limit = strtol(at, &end, 10);
	return end == at ? -1 : limit;
}

/* The kernel gives out the lowest number that is free. */
static int is_highest_taken(pid_t process, long limit)
{
	char path[64];
	struct stat seen;

	VOUCH_PRINT(path, "/proc/%ld/fd/%ld", (long)process, limit - 1);
	return limit == 0 || lstat(path, &seen) == 0;
}

/* The limit is one of numbers: each below it is taken. */
static int has_no_file_left(pid_t process)
{
	const long limit = file_limit(process);
	const struct dirent *entry;
	char path[64];
	long taken = 0;
	VOUCH_OWNED_DIRECTORY(files) = NULL;

	if (limit < 0)
		return 0;
	VOUCH_PRINT(path, "/proc/%ld/fd", (long)process);
	files = is_highest_taken(process, limit) ? opendir(path) : NULL;
	if (!files)
		return 0;
	while ((entry = readdir(files)) != NULL)
		taken += entry->d_name[0] != '.' &&
			 strtol(entry->d_name, NULL, 10) < limit;
	return taken == limit;
}

static const char *halt_of(pid_t process)
{
	if (is_stopped(process))
		return "the postmaster was suspended by a signal";
	if (has_no_file_left(process))
		return "the postmaster has run out of file descriptors";
	return NULL;
}

/* Each monitor calls this. So the PID in postmaster.pid is checked first,
 * and only then whether it belongs to this server. */
int vouch__pg_is_halted(const struct vouch_config *config,
			char why[VOUCH_TEXT_SIZE])
{
	const pid_t written = vouch__pg_pid_written(config);
	const char *halt = written > 0 ? halt_of(written) : NULL;
	struct vouch_pg_processes processes;

	if (!halt ||
	    vouch__pg_processes_observe(config, &processes, VOUCH_IGNORED) !=
		    VOUCH_OK ||
	    processes.postmaster != written)
		return 0;
	(void)snprintf(why, VOUCH_TEXT_SIZE, "%s", halt);
	return 1;
}

/* --- The progress of crash recovery --- */

/* During crash recovery a server answers no query until it is consistent.
 * The title of its startup process shows the WAL position. */

/* "postgres: vouch:pgsql:n1:1f: startup recovering 000000010000000000000005":
 * the segment that it reads now. */
static int segment_find(const char *title, uint32_t segment_size, uint64_t *lsn)
{
	static const char sign[] = ": startup";
	const char *at = strstr(title, sign);
	unsigned int timeline, high, low;

	at = at != NULL ? strstr(at, "recovering ") : NULL;
	if (at == NULL ||
	    sscanf(at, "recovering %8X%8X%8X", &timeline, &high, &low) != 3)
		return 0;
	*lsn = ((uint64_t)high << 32) + (uint64_t)low * segment_size;
	return 1;
}

/* Of the server's processes one replays. */
static int child_find(pid_t postmaster, uint32_t segment_size, uint64_t *lsn,
		      uint64_t *for_s)
{
	char path[64], title[512];
	struct process startup;
	long process;
	int found = 0;
	FILE *list;

	VOUCH_PRINT(path, "/proc/%ld/task/%ld/children", (long)postmaster,
		    (long)postmaster);
	list = fopen(path, "re");
	while (list != NULL && !found && fscanf(list, "%ld", &process) == 1) {
		(void)vouch__short_of_process((pid_t)process, "cmdline", title,
					      sizeof(title));
		found = segment_find(title, segment_size, lsn);
		if (found)
			*for_s = process_read(process, &startup)
					 ? age_ms(&startup) / 1000
					 : 0;
	}
	if (list != NULL)
		(void)fclose(list);
	return found;
}

enum vouch_error_code
vouch__pg_replay_observe(const struct vouch_config *config,
			 struct vouch_replay *replay, struct vouch_error *error)
{
	struct vouch_pg_processes processes;
	struct vouch_pg_control control;
	uint64_t for_s = 0;

	memset(replay, 0, sizeof(*replay));
	VOUCH_TRY(vouch__pg_control_read(config, &control, error));
	VOUCH_TRY(vouch__pg_processes_observe(config, &processes, error));
	if (processes.postmaster <= 0 ||
	    !child_find(processes.postmaster, control.segment_size,
			&replay->lsn, &for_s))
		return vouch__error_set(error, VOUCH_E_NOT_FOUND,
					"no server process reports which WAL "
					"segment is being replayed");
	/* It began at the last checkpoint. */
	if (for_s > 0 && replay->lsn > control.checkpoint)
		replay->bytes_per_s =
			(replay->lsn - control.checkpoint) / for_s;
	return VOUCH_OK;
}

/* --- The processes of a standby that answers no query --- */

enum { CONNECTS_MS = 3000 };

struct child {
	pid_t pid;
	uint64_t age_ms;
	char text[512];
	const char *title; /* behind cluster_name, without trailing blanks */
};

/* A child that was just forked still has the postmaster's command line, and so
 * no title. If it becomes a WAL receiver, it has yet to read the service file.
 */
static int child_read(pid_t postmaster, long pid, struct child *child)
{
	struct process process;
	char *at;

	if (pid <= 0 || postmaster <= 0 || !process_read(pid, &process) ||
	    process.parent != postmaster)
		return 0;
	child->pid = (pid_t)pid;
	child->age_ms = age_ms(&process);
	(void)vouch__short_of_process(child->pid, "cmdline", child->text,
				      sizeof(child->text));
	for (at = strchr(child->text, '\0'); at > child->text && at[-1] == ' ';)
		*--at = '\0';
	at = strstr(child->text, ": ");
	if (at && strstr(at + 1, ": "))
		at = strstr(at + 1, ": ");
	child->title = at ? at + 2 : "";
	return 1;
}

static void child_identify(const struct child *child,
			   struct vouch_pg_recovery *recovery)
{
	if (vouch__starts_with(child->title, "startup"))
		recovery->startup = child->pid;
	if (!vouch__starts_with(child->title, "walreceiver"))
		return;
	recovery->receiver = child->pid;
	recovery->has_long_streamed = child->age_ms > CONNECTS_MS;
	recovery->is_streaming = recovery->has_long_streamed ||
				 strstr(child->title, " streaming");
}

enum vouch_error_code
vouch__pg_recovery_find(const struct vouch_config *config,
			struct vouch_pg_recovery *recovery,
			struct vouch_error *error)
{
	struct vouch_pg_processes processes;
	struct child child;

	memset(recovery, 0, sizeof(*recovery));
	VOUCH_TRY(vouch__pg_processes_observe(config, &processes, error));
	recovery->postmaster = processes.postmaster;
	VOUCH_EACH_ENTRY (entry, "/proc")
		if (child_read(processes.postmaster, atol(entry->d_name),
			       &child))
			child_identify(&child, recovery);
	return recovery->startup > 0
		       ? VOUCH_OK
		       : vouch__error_set(error, VOUCH_E_NOT_FOUND,
					  "the server has no startup process");
}

/* With update_process_title=off a title ends with the client's address. Such a
 * process may be idle, but one that waits for the disk or for a lightweight
 * lock does not poll. */
static enum vouch_answer login_is_blocked(const struct child *child)
{
	char place[64];

	if (vouch__ends_with(child->title, " startup waiting") ||
	    vouch__ends_with(child->title, " authentication waiting"))
		return VOUCH_YES;
	if (!vouch__ends_with(child->title, "]") &&
	    !vouch__ends_with(child->title, ")"))
		return VOUCH_NO;
	(void)vouch__short_of_process(child->pid, "wchan", place,
				      sizeof(place));
	return strstr(place, "poll") ? VOUCH_UNKNOWN : VOUCH_NO;
}

/* The title of a WAL sender that streams has no database. */
static int is_abandoned(const struct vouch_config *config,
			const struct child *child, enum vouch_answer is_blocked)
{
	char start[3 * VOUCH_NAME_SIZE];
	const char *sender = vouch__starts_with(child->title, "walsender ")
				     ? strchr(child->title, ' ') + 1
				     : NULL;

	VOUCH_PRINT(start, "%s %s", config->repl_user,
		    is_blocked == VOUCH_YES ? "" : config->database);
	return child->age_ms > (uint64_t)config->probe_timeout_ms &&
	       (sender || is_blocked == VOUCH_YES) &&
	       vouch__starts_with(sender ? sender : child->title, start);
}

int vouch__pg_blocked_logins_end(const struct vouch_config *config,
				 uint64_t began_ms)
{
	enum { TICK_MS = 20, FORK_MS = 250 };
	const pid_t postmaster = vouch__pg_postmaster_find(config);
	struct child child, own = { 0 };
	char user[2 * VOUCH_NAME_SIZE];
	int64_t nearest = INT64_MAX;
	int has_waiter = 0;

	VOUCH_PRINT(user, "%s ", config->system_user);
	VOUCH_EACH_ENTRY (entry, "/proc") {
		enum vouch_answer is_blocked;
		int64_t later;

		if (!child_read(postmaster, atol(entry->d_name), &child) ||
		    (is_blocked = login_is_blocked(&child)) == VOUCH_NO)
			continue;
		has_waiter |= is_blocked == VOUCH_YES;
		later = (int64_t)(vouch__clock_steady_ms() - began_ms) -
			(int64_t)child.age_ms;
		if (is_abandoned(config, &child, is_blocked)) {
			(void)kill(child.pid, SIGTERM);
		} else if (vouch__starts_with(child.title, user) &&
			   strstr(child.title, " [local]") &&
			   later >= -TICK_MS && later < nearest &&
			   (is_blocked == VOUCH_YES || later < FORK_MS)) {
			nearest = later;
			own = child;
		}
	}
	return began_ms == 0 ? has_waiter
			     : own.pid > 0 && kill(own.pid, SIGTERM) == 0;
}

/* Without a query, the sessions that cause the conflict are not known. */
void vouch__pg_conflicts_end(const struct vouch_pg_recovery *recovery)
{
	struct child child;

	if (!child_read(recovery->postmaster, recovery->startup, &child) ||
	    !vouch__ends_with(child.title, " waiting"))
		return;
	VOUCH_EACH_ENTRY (entry, "/proc")
		if (child_read(recovery->postmaster, atol(entry->d_name),
			       &child) &&
		    strpbrk(child.title, "[(") &&
		    !vouch__starts_with(child.title, "walsender "))
			(void)kill(child.pid, SIGTERM);
}

/* Returns the letter of the state, and copies the counts of context switches.
 */
static char schedule_read(pid_t process, char switches[VOUCH_TEXT_SIZE])
{
	char text[8192];
	const char *state, *counts;

	(void)vouch__short_of_process(process, "status", text, sizeof(text));
	state = strstr(text, "\nState:\t");
	counts = strstr(text, "\nvoluntary_ctxt_switches:");
	(void)snprintf(switches, VOUCH_TEXT_SIZE, "%s", counts ? counts : "");
	return state && counts ? state[strlen("\nState:\t")] : 'R';
}

enum vouch_pg_activity vouch__pg_activity_measure(pid_t process, int ms)
{
	char before[VOUCH_TEXT_SIZE], after[VOUCH_TEXT_SIZE], name[64], list[8];
	const char state = schedule_read(process, before);

	vouch__pause(ms);
	VOUCH_PRINT(name, "task/%ld/children", (long)process);
	(void)vouch__short_of_process(process, name, list, sizeof(list));
	if (state == 'R' || schedule_read(process, after) != state ||
	    strcmp(before, after) != 0)
		return VOUCH_PG_ACTIVE;
	if (state == 'S')
		return list[0] ? VOUCH_PG_IN_COMMAND : VOUCH_PG_ASLEEP;
	return state == 'D' ? VOUCH_PG_IN_IO : VOUCH_PG_SUSPENDED;
}
