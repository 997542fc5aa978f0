/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * Tests what the module assumes about PostgreSQL's internals, which a minor
 * release may change. A child of the postmaster runs the real wait on private
 * memory, so even a crash only leaves the module passive.
 */
#include "module.h"

#include <fcntl.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include "postmaster/postmaster.h"
#include "tcop/tcopprot.h"
#include "utils/ps_status.h"
#if PG_VERSION_NUM >= 190000
#include "storage/subsystems.h"
#endif

/* PostgreSQL's own exit codes are below FIRST_CODE. */
enum { FIRST_CODE = 16, TIMEOUT_SECONDS = 10, COMMIT_LSN = 1000 };
enum { ROOM_PER_SENDER = 1024 }; /* far more than any release needs */

static bool was_completed;

static void contract_set(bool is_synchronous)
{
	standby_names_set(is_synchronous ? "standby" : "");
	acknowledgements_reset(is_synchronous);
}

/* Lowers the contract at the point where the module would continue a wait. */
static void on_log(ErrorData *message)
{
	message->output_to_server = false;
	if (!is_wait_warning(message) || waiting_commits_count() != 1 ||
	    MyProc->syncRepState != SYNC_REP_WAITING)
		return;
	contract_set(false);
	was_completed = MyProc->syncRepState == SYNC_REP_WAIT_COMPLETE;
}

static bool interrupted_wait_run(volatile sig_atomic_t *interrupt)
{
	was_completed = false;
	/* A backend's own setting may be outdated, and must not matter. */
	standby_names_set("");
	*interrupt = true;
	SyncRepWaitForLSN(COMMIT_LSN, true);
	*interrupt = false;
	return was_completed;
}

static bool layout_test(void)
{
	const Size size = max_wal_senders * sizeof(WalSnd);

#if PG_VERSION_NUM >= 190000
	/* No function returns the size, but each spinlock must be cleared. */
	memset(WalSndCtl->walsnds, 0xFF, size);
	WalSndShmemCallbacks.init_fn(NULL);
	for (int i = 0; i < max_wal_senders; i++)
		if (WalSndCtl->walsnds[i].mutex != 0)
			return false;
#else
	if (WalSndShmemSize() != offsetof(WalSndCtlData, walsnds) + size)
		return false;
#endif
	contract_set(true);
	return WalSndCtl->sync_standbys_status ==
	       (SYNC_STANDBY_INIT | SYNC_STANDBY_DEFINED);
}

static bool cancel_test(void)
{
	contract_set(true);
	return interrupted_wait_run(&QueryCancelPending);
}

static bool termination_test(void)
{
	contract_set(true);
	return interrupted_wait_run(&ProcDiePending);
}

static bool checkpointer_test(void)
{
	contract_set(false);
	standby_names_set("standby");
	SyncRepUpdateSyncStandbysDefined();
	return !interrupted_wait_run(&QueryCancelPending);
}

static int latch_poll(void)
{
	ResetLatch(MyLatch);
	return WaitLatch(MyLatch,
			 WL_LATCH_SET | WL_TIMEOUT | WL_POSTMASTER_DEATH, 0, 0);
}

static bool postmaster_death_test(void)
{
	close(postmaster_alive_fds[POSTMASTER_FD_OWN]);
	if (latch_poll() != WL_POSTMASTER_DEATH)
		return false;
	wait_protect();
	return latch_poll() == WL_TIMEOUT;
}

static const struct {
	bool (*run)(void);
	const char *subject;
} tests[] = {
	{ layout_test, "the shared state of WAL senders" },
	{ cancel_test, "a cancelled commit" },
	{ termination_test, "a terminated commit" },
	{ checkpointer_test, "a commit that is already acknowledged" },
	{ postmaster_death_test, "the postmaster's death" },
};

static void backend_imitate(void)
{
	if (pipe2(postmaster_alive_fds, O_NONBLOCK) != 0)
		elog(FATAL, "could not create a pipe: %m");
	InitPostmasterChild();
	HOLD_INTERRUPTS();
	MyProc = palloc0(sizeof(*MyProc));
	MainLWLockArray =
		palloc0(NUM_INDIVIDUAL_LWLOCKS * sizeof(*MainLWLockArray));
	LWLockInitialize(SyncRepLock, 0);
	WalSndCtl = palloc0((max_wal_senders + 1) * ROOM_PER_SENDER);
	for (int mode = 0; mode < NUM_SYNC_REP_WAIT_MODE; mode++)
#if PG_VERSION_NUM >= 160000
		dlist_init(&WalSndCtl->SyncRepQueue[mode]);
#else
		SHMQueueInit(&WalSndCtl->SyncRepQueue[mode]);
#endif
	SetConfigOption("synchronous_commit", "on", PGC_POSTMASTER,
			PGC_S_OVERRIDE);
	update_process_title = false;
	log_min_messages = WARNING;
	emit_log_hook = on_log;
}

/* Returns the child's exit code. */
static int tests_run(void)
{
	sigset_t signals;

	/* The postmaster's exit callbacks would remove its lock file. */
	on_exit_reset();
	backend_imitate();
	(void)signal(SIGALRM, SIG_DFL);
	sigemptyset(&signals);
	sigaddset(&signals, SIGALRM);
	sigprocmask(SIG_UNBLOCK, &signals, NULL);
	alarm(TIMEOUT_SECONDS);
	for (size_t i = 0; i < lengthof(tests); i++)
		if (!tests[i].run())
			return FIRST_CODE + (int)i;
	return FIRST_CODE + lengthof(tests);
}

const char *self_test_run(void)
{
	size_t passed;
	pid_t child;
	int status;

	if (max_wal_senders == 0)
		return "max_wal_senders is 0";
	if (strlen(SyncRepStandbyNames) >= NAMES_SIZE)
		return "synchronous_standby_names is too long";
	(void)fflush(NULL);
	child = fork();
	if (child == 0)
		_exit(tests_run());
	/* The postmaster still blocks its signals. */
	if (child < 0 || waitpid(child, &status, 0) != child)
		elog(FATAL, "could not run the self-test: %m");
	/* A lack of time or memory says nothing about this release. */
	if (WIFSIGNALED(status) &&
	    (WTERMSIG(status) == SIGKILL || WTERMSIG(status) == SIGALRM))
		elog(FATAL, "could not complete the self-test: %s",
		     wait_result_to_str(status));
	passed = WIFEXITED(status) ? (size_t)WEXITSTATUS(status) - FIRST_CODE
				   : SIZE_MAX;
	if (passed == lengthof(tests))
		return NULL;
	if (passed < lengthof(tests))
		return psprintf("this PostgreSQL release fails the self-test "
				"for %s",
				tests[passed].subject);
	return psprintf("the self-test failed: %s", wait_result_to_str(status));
}
