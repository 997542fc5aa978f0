/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * A commit becomes visible when its wait for the standbys ends. PostgreSQL ends
 * that wait early for a cancel, a termination and the postmaster's death.
 *
 * In the first two cases, it logs a warning while the process is still in the
 * queue, so the log hook continues the wait. Deferring the signals instead
 * would also make lock waits and other libraries' callbacks uninterruptible.
 *
 * The third case is silent. PostgreSQL confirms it by reading a pipe, so a
 * commit substitutes a pipe that never closes. The parent-death signal follows
 * at once, and turns this case into a termination.
 */
#include "module.h"

#include <fcntl.h>
#include <signal.h>
#include <sys/prctl.h>
#include <unistd.h>

#include "postmaster/postmaster.h"
#include "storage/pmsignal.h"

enum { IDLE_POLL_MS = 1000, SHUTDOWN_POLL_MS = 10, CRASH_EXIT_CODE = 2 };

static volatile sig_atomic_t is_protected, is_orphaned;
static int open_pipe[2], postmaster_pipe = -1;
static emit_log_hook_type next_log;
static bool is_hooked;
static int hidden_log_level;

bool wait_initialize(void)
{
	return pipe2(open_pipe, O_NONBLOCK | O_CLOEXEC) == 0;
}

static void termination_request(void)
{
	InterruptPending = ProcDiePending = true;
	SetLatch(MyLatch);
}

static void on_parent_death(int number)
{
	const int saved_errno = errno;

	postmaster_possibly_dead = true;
	if (getppid() != PostmasterPid)
		is_orphaned = true;
	if (is_orphaned && is_protected)
		termination_request();
	errno = saved_errno;
}

static pg_noinline void postmaster_watch(void)
{
	const struct sigaction action = { .sa_handler = on_parent_death,
					  .sa_flags = SA_RESTART };
	int number = 0;

	if (prctl(PR_GET_PDEATHSIG, &number) != 0 ||
	    sigaction(number, &action, NULL) != 0)
		elog(ERROR, "could not handle the parent-death signal: %m");
	postmaster_pipe = postmaster_alive_fds[POSTMASTER_FD_WATCH];
	on_parent_death(number);
}

/* Returns false if a shutdown ends the wait before the acknowledgement. */
static bool wait_continue(void)
{
	for (;;) {
		bool is_stopping = false;

		ResetLatch(MyLatch);
		if (MyProc->syncRepState == SYNC_REP_WAIT_COMPLETE)
			return true;
		/* An orderly exit would make the commit visible. */
		if (is_orphaned)
			_exit(CRASH_EXIT_CODE);
		if (ProcDiePending) {
			session_disconnect();
			is_stopping = server_is_stopping();
		}
		if (is_stopping && reads_shut_down())
			return false;
		(void)WaitLatch(MyLatch,
				WL_LATCH_SET | WL_TIMEOUT | WL_POSTMASTER_DEATH,
				is_stopping ? SHUTDOWN_POLL_MS : IDLE_POLL_MS,
				WAIT_EVENT_SYNC_REP);
	}
}

static void interruption_handle(ErrorData *warning)
{
	warning->output_to_client = false;
	/* The agent must be able to free its locks, but must not take the end
	 * of the wait for an acknowledgement. */
	if (session_kind == SESSION_AGENT) {
		termination_request();
		session_disconnect();
		return;
	}
	if (!proc_exit_inprogress)
		ereport(LOG_SERVER_ONLY,
			errmsg("vouch keeps an interrupted commit invisible "
			       "until it is replicated"),
			errhint("Run \"vouch status\"."), errhidestmt(true),
			errhidecontext(true));
	if (wait_continue())
		warning->output_to_server = false;
	/* A repeated cancel must not fail a statement that has committed. */
	QueryCancelPending = false;
}

bool is_wait_warning(const ErrorData *message)
{
	return message->elevel == WARNING && message->funcname &&
	       strcmp(message->funcname, "SyncRepWaitForLSN") == 0;
}

static void on_log(ErrorData *message)
{
	if (is_protected && is_wait_warning(message))
		interruption_handle(message);
	if (next_log && message->output_to_server)
		next_log(message);
}

void wait_protect(void)
{
	if (unlikely(postmaster_pipe < 0))
		postmaster_watch();
	is_protected = true;
	postmaster_alive_fds[POSTMASTER_FD_WATCH] = open_pipe[0];
	/* An exiting process ignores SIGTERM, and would block a shutdown. */
	if (unlikely(is_orphaned || proc_exit_inprogress))
		termination_request();
	/* The hook must run before that of any library that filters log
	 * messages. */
	if (!is_hooked) {
		next_log = emit_log_hook;
		emit_log_hook = on_log;
		is_hooked = true;
	}
	/* The hook receives only messages that go to the server log. */
	if (unlikely(log_min_messages > WARNING || log_min_messages == LOG)) {
		hidden_log_level = log_min_messages;
		log_min_messages = WARNING;
	}
}

void wait_unprotect(void)
{
	if (!is_protected)
		return;
	postmaster_alive_fds[POSTMASTER_FD_WATCH] = postmaster_pipe;
	is_protected = false;
	/* A library that was loaded during the commit keeps calling on_log. */
	if (emit_log_hook == on_log) {
		emit_log_hook = next_log;
		is_hooked = false;
	}
	if (unlikely(hidden_log_level != 0)) {
		log_min_messages = hidden_log_level;
		hidden_log_level = 0;
	}
}

XLogRecPtr acknowledged_lsn(void)
{
	XLogRecPtr lsn;

	LWLockAcquire(SyncRepLock, LW_SHARED);
	lsn = WalSndCtl->lsn[SYNC_REP_WAIT_FLUSH];
	LWLockRelease(SyncRepLock);
	return lsn;
}

int waiting_commits_count(void)
{
	int count = 0;

	LWLockAcquire(SyncRepLock, LW_SHARED);
	for (int mode = 0; mode < NUM_SYNC_REP_WAIT_MODE; mode++) {
		queue_link *head = (queue_link *)&WalSndCtl->SyncRepQueue[mode];

		for (queue_link *at = head->next; at != head; at = at->next)
			count++;
	}
	LWLockRelease(SyncRepLock);
	return count;
}
