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
void commit_level_set(int level)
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
		commit_level_set(SYNCHRONOUS_COMMIT_ON);
	} else if (has_written) {
		is_asynchronous = shared->is_synchronous;
		epoch_announce();
	}
}

/* A transaction that has not written may still write in a later callback. */
void commit_begin(bool has_written)
{
	wait_protect();
	if (is_subscription_worker())
		subscription_commit_begin();
	else if (synchronous_commit < SYNCHRONOUS_COMMIT_ON)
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
	subscription_commit_end();
	/* A subscription worker commits prepared transactions without calling
	 * any hook, so it stays ready for a wait. */
	if (!MyProcPort && IsLogicalWorker())
		return;
	wait_unprotect();
	if (is_raised)
		commit_level_set(requested_level);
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
