/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* Prepares each commit for its wait, and handles asynchronous writers. */
#include "module.h"

#include "replication/logicalworker.h"
#if PG_VERSION_NUM >= 160000
#include "utils/guc_hooks.h"
#endif

static bool is_raised, is_asynchronous;
static int requested_level;

/* SET LOCAL would cost thousands of instructions in each commit. */
static void level_set(int level)
{
	assign_synchronous_commit(level, NULL);
	synchronous_commit = level;
}

bool finishes_prepared_transaction(const Node *statement)
{
	const TransactionStmt *control = (const TransactionStmt *)statement;

	return IsA(statement, TransactionStmt) &&
	       (control->kind == TRANS_STMT_COMMIT_PREPARED ||
		control->kind == TRANS_STMT_ROLLBACK_PREPARED);
}

static pg_noinline void asynchronous_commit_begin(bool has_written)
{
	/* An exiting session only drops its temporary tables. */
	if (session_is_exempt() || proc_exit_inprogress)
		return;
	if (forces_synchronous_commit) {
		requested_level = synchronous_commit;
		is_raised = true;
		level_set(SYNCHRONOUS_COMMIT_ON);
	} else if (has_written) {
		is_asynchronous = shared->is_synchronous;
		epoch_announce();
	}
}

static bool is_subscription_worker(void)
{
	return !MyProcPort && IsLogicalWorker();
}

/*
 * A worker confirms each local commit to its publisher, which never resends it.
 * So its commits wait, whatever the subscription's synchronous_commit is.
 *
 * The worker assigns that option again after each change of the catalog, even
 * directly before COMMIT PREPARED, which calls no hook. A session's own setting
 * takes precedence, so the option then changes only the value for RESET.
 */
static pg_noinline void subscription_level_pin(void)
{
	static const char name[] = "synchronous_commit";
	const char *option = GetConfigOptionResetString(name);

	SetConfigOption(name, strcmp(option, "remote_apply") ? "on" : option,
			PGC_USERSET, PGC_S_SESSION);
}

/* A transaction that has not written may still write in a later callback. */
void commit_begin(bool has_written)
{
	wait_protect();
	if (is_subscription_worker())
		subscription_level_pin();
	if (synchronous_commit < SYNCHRONOUS_COMMIT_ON)
		asynchronous_commit_begin(has_written);
	if (has_written && !shared->is_synchronous)
		contract_fast_path_restore();
}

static void commit_end(bool has_committed)
{
	if (is_asynchronous && has_committed)
		pg_atomic_fetch_add_u64(&shared->asynchronous_commits, 1);
	is_asynchronous = false;
	catalogs_title_restore();
	if (OidIsValid(MyProc->tempNamespaceId) && has_committed)
		session_cleanup_precede();
	/* A subscription worker commits prepared transactions without calling
	 * any hook, so it stays ready for a wait. */
	if (is_subscription_worker())
		return;
	wait_unprotect();
	if (is_raised)
		level_set(requested_level);
	is_raised = false;
}

/* A shutdown does not interrupt the SQL of a WAL sender. A background worker
 * can read without a statement, and confirm the recovered commits to another
 * server. Its first transaction is the one that connects to its database. */
static bool is_held_at_commit(void)
{
	return am_walsender ? shared->primary_reads == READS_SHUT_DOWN
			    : MyBackendType == B_BG_WORKER && MyDatabaseId;
}

void commit_on_event(XactEvent event, void *unused)
{
	if (event == XACT_EVENT_PRE_COMMIT || event == XACT_EVENT_PRE_PREPARE) {
		if (shared->primary_reads != READS_RELEASED &&
		    is_held_at_commit())
			reads_await(NULL, InvalidOid);
		if (MyXactFlags & XACT_FLAGS_ACQUIREDACCESSEXCLUSIVELOCK)
			catalogs_precommit();
#if PG_VERSION_NUM >= 170000
		/* Only a login reads this. Its trigger could be held. */
		if (session_kind == SESSION_OPERATOR && reads_are_held())
			MyDatabaseHasLoginEventTriggers = false;
#endif
		commit_begin(XactLastRecEnd != 0 &&
			     TransactionIdIsValid(GetTopTransactionIdIfAny()));
	} else {
		commit_end(event == XACT_EVENT_COMMIT);
	}
}
