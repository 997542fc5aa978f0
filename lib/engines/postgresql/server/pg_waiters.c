/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file completes a shutdown that waiting backends block. The server
 * answers no query by then, so its processes are known by their titles. */
#include "engines/postgresql/server/waiters.h"

#include <signal.h>

#include "common/file_system.h"
#include "common/log_line.h"
#include "engines/postgresql/server/process.h"

enum {
	WAITING_MS = 1500,  /* without activity, if a title shows the wait */
	UNTITLED_MS = 8000, /* otherwise, as with update_process_title=off */
	STUCK_MS = 500,	    /* a worker's commit that takes so long is stuck */
	PAUSE_MS = 10,
	TITLE_SIZE = 512,
	/* From this major on, SIGINT requests the shutdown checkpoint, and
	 * SIGUSR2 only the checkpointer's exit. */
	TWO_SIGNALS_SINCE = 18,
};

enum kind {
	UNREAD = 0,
	UNRELATED = 1, /* writes no WAL, and needs no signal */
	BACKEND = 2,   /* or background worker */
	CHECKPOINTER = 4,
	SHIPPER = 8, /* the archiver or a WAL sender */
};

struct child {
	pid_t pid;
	enum kind kind;
	char state;
	int is_waiting, is_extension;
	unsigned long long ticks; /* of CPU time */
	char title[TITLE_SIZE];
};

struct census {
	unsigned int kinds, backends;
	int is_incomplete, has_waiter, is_busy;
	uint64_t activity;
};

/* A session's title begins with its role, which may be called "archiver", and
 * has the client's address. A connection that is being refused has no title. */
static void title_parse(struct child *child)
{
	static const char prefix[] = "postgres: ";
	const char *name = child->title + strlen(prefix), *cluster_end;
	int has_client;

	child->kind = UNRELATED;
	if (!vouch__starts_with(child->title, prefix))
		return;
	cluster_end = strstr(name, ": ");
	if (cluster_end)
		name = cluster_end + 2;
	has_client = strpbrk(name, "[(") != NULL;
	child->is_waiting = strstr(name, " waiting for ") != NULL;
	child->is_extension =
		!has_client &&
		!vouch__starts_with_any(name, VOUCH_LIST("autovacuum ",
							 "logical replication ",
							 "startup "));
	if (vouch__starts_with(name, has_client ? "walsender " : "archiver "))
		child->kind = SHIPPER;
	else if (!has_client && vouch__starts_with(name, "checkpointer "))
		child->kind = CHECKPOINTER;
	else if (has_client || child->is_waiting ||
		 !vouch__starts_with_any(name,
					 VOUCH_LIST("logger ", "io worker ",
						    "stats collector ")))
		child->kind = BACKEND;
}

static void child_read(pid_t pid, struct child *child)
{
	unsigned long long user, system;
	const char *rest;
	char stat[512];

	*child = (struct child){ .pid = pid };
	(void)vouch__short_of_process(pid, "stat", stat, sizeof(stat));
	rest = strrchr(stat, ')');
	if (!rest ||
	    sscanf(rest,
		   ") %c %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %llu %llu",
		   &child->state, &user, &system) != 3)
		return;
	child->ticks = user + system;
	if (vouch__short_of_process(pid, "cmdline", child->title, TITLE_SIZE) >
		    0 ||
	    child->state == 'Z')
		title_parse(child);
}

static FILE *children_open(pid_t postmaster)
{
	char path[64];

	VOUCH_PRINT(path, "/proc/%ld/task/%ld/children", (long)postmaster,
		    (long)postmaster);
	return fopen(path, "re");
}

/* Closes the list after its last child. */
static int child_next(FILE *list, struct child *child)
{
	int pid;

	if (!list)
		return 0;
	if (fscanf(list, "%9d", &pid) != 1) {
		(void)fclose(list);
		return 0;
	}
	child_read(pid, child);
	return 1;
}

static struct census census_take(pid_t postmaster)
{
	FILE *list = children_open(postmaster);
	struct census census = { .is_incomplete = !list };
	struct child child;

	while (child_next(list, &child)) {
		census.kinds |= child.kind;
		census.is_incomplete |= child.kind == UNREAD;
		if (child.kind != BACKEND)
			continue;
		census.backends++;
		census.has_waiter |= child.is_waiting;
		census.is_busy |= child.state != 'S' && child.state != 'T';
		census.activity += ((uint64_t)child.pid << 32) + child.ticks;
	}
	return census;
}

static void children_signal(pid_t postmaster, unsigned int kinds, int number)
{
	FILE *list = children_open(postmaster);
	struct child child;

	while (child_next(list, &child))
		if (child.kind & kinds)
			(void)kill(child.pid, number);
}

/* The title has the LSN, so the worker's next commit has another title. */
static int keeps_waiting(const struct child *worker,
			 struct vouch_deadline patience)
{
	struct child now;

	do {
		child_read(worker->pid, &now);
		if (strcmp(now.title, worker->title) != 0)
			return 0;
	} while (vouch__wait(patience, PAUSE_MS));
	return now.state == 'S';
}

int vouch__pg_waiters_suspend(pid_t postmaster, struct vouch_deadline deadline)
{
	const struct vouch_deadline patience =
		vouch__deadline_within(deadline, STUCK_MS);
	FILE *list = children_open(postmaster);
	struct child child;
	int count = 0;

	while (child_next(list, &child))
		if (child.kind == BACKEND && child.is_extension &&
		    child.is_waiting && keeps_waiting(&child, patience))
			count += kill(child.pid, SIGSTOP) == 0;
	return count;
}

/* The server module adds the catalog to the title. A standby's startup process
 * is "waiting for" a WAL file. */
int vouch__pg_waiter_find(const struct vouch_config *config,
			  char text[VOUCH_TEXT_SIZE])
{
	FILE *list = children_open(vouch__pg_pid_written(config));
	struct child child, best = { 0 };
	const char *name;
	int best_rank = -1;

	while (child_next(list, &child)) {
		const char *rest = child.title + strlen("postgres:");
		const int rank = 2 * !!strstr(rest, " locking ") +
				 !!strstr(rest, config->database);

		if (child.is_waiting && rank > best_rank &&
		    !strstr(child.title, ": startup ")) {
			best = child;
			best_rank = rank;
		}
	}
	if (!best.pid || !keeps_waiting(&best, vouch__deadline_in(STUCK_MS)))
		return 0;
	*strstr(best.title, " waiting for ") = '\0';
	name = strstr(best.title + strlen("postgres:"), ": ");
	(void)snprintf(text, VOUCH_TEXT_SIZE, "process %d (%.150s)", best.pid,
		       name ? name + 2 : best.title);
	return 1;
}

/* A postmaster that saw a backend die would terminate the checkpointer. While
 * it is suspended, the list of its children is exact, and no PID is reused. */
static void waiters_kill(pid_t postmaster, int major,
			 struct vouch_pg_waiters *waiters)
{
	struct census census;

	if (kill(postmaster, SIGSTOP) != 0)
		return;
	census = census_take(postmaster);
	if (census.is_incomplete || census.is_busy ||
	    census.activity != waiters->activity) {
		(void)kill(postmaster, SIGCONT);
		return;
	}
	children_signal(postmaster, BACKEND, SIGKILL);
	children_signal(postmaster, CHECKPOINTER,
			major < TWO_SIGNALS_SINCE ? SIGUSR2 : SIGINT);
	waiters->are_killed = 1;
	vouch__log(LOG_NOTICE,
		   "killed %u waiting server process%s that blocked the "
		   "shutdown, and requested the shutdown checkpoint",
		   census.backends, census.backends == 1 ? "" : "es");
}

/* After the checkpoint, SIGUSR2 makes the archiver and the WAL senders ship the
 * remaining WAL and exit. The postmaster then only has to clean up. */
static void shutdown_finish(pid_t postmaster, int is_shut_down,
			    const struct census *census)
{
	if (is_shut_down)
		children_signal(postmaster, CHECKPOINTER | SHIPPER, SIGUSR2);
	if (census->is_incomplete || census->kinds & (CHECKPOINTER | SHIPPER))
		return;
	(void)kill(postmaster, SIGQUIT);
	(void)kill(postmaster, SIGCONT);
}

void vouch__pg_waiters_bypass(pid_t postmaster,
			      const struct vouch_pg_control *control,
			      struct vouch_pg_waiters *waiters)
{
	const struct census census = census_take(postmaster);
	const uint64_t now = vouch__clock_steady_ms();

	if (waiters->are_killed) {
		shutdown_finish(postmaster,
				control->state == VOUCH_PG_SHUT_DOWN, &census);
	} else if (census.is_busy || census.activity != waiters->activity) {
		waiters->activity = census.activity;
		waiters->idle_since_ms = now;
	} else if (control->state == VOUCH_PG_IN_PRODUCTION &&
		   census.backends > 0 && census.kinds & CHECKPOINTER &&
		   now - waiters->idle_since_ms >=
			   (census.has_waiter ? WAITING_MS : UNTITLED_MS)) {
		waiters_kill(postmaster, control->major->number, waiters);
	}
}
