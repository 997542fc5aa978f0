/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* Recovery and a shutdown make commits visible that no standby may have. This
 * file keeps the clients from reading them. */
#include "module.h"

#include <poll.h>

#include "access/parallel.h"
#include "access/transam.h"
#include "catalog/pg_authid.h"
#include "catalog/pg_proc.h"
#include "utils/fmgroids.h"
#include "utils/lsyscache.h"

enum { POLL_MS = 100 };

/* Health checks use these functions and views, which show no table's rows. */
static const char health_names[] =
	" pg_is_in_recovery pg_is_wal_replay_paused pg_current_wal_lsn"
	" pg_last_wal_receive_lsn pg_last_wal_replay_lsn"
	" pg_last_xact_replay_timestamp pg_postmaster_start_time now"
	" clock_timestamp extract date_part version current_setting set_config"
	" current_database current_schema pg_backend_pid inet_server_addr"
	" inet_server_port pg_advisory_unlock_all pg_stat_get_activity"
	" pg_stat_get_wal_senders pg_stat_get_wal_receiver pg_stat_replication"
	" pg_stat_wal_receiver ";

bool reads_are_held(void)
{
	if (RecoveryInProgress())
		return shared->holds_standby_reads;
	return shared->primary_reads == READS_SHUT_DOWN ||
	       (shared->primary_reads == READS_HELD && shared->is_synchronous);
}

XLogRecPtr flushed_lsn(void)
{
#if PG_VERSION_NUM >= 150000
	return GetFlushRecPtr(NULL);
#else
	return GetFlushRecPtr();
#endif
}

/* Releases the reads of a primary whose recovered WAL has been acknowledged. */
void reads_update(void)
{
	bool is_replicated;

	if (shared->primary_reads != READS_HELD || RecoveryInProgress())
		return;
	LWLockAcquire(shared->lock, LW_EXCLUSIVE);
	if (shared->recovered_lsn == InvalidXLogRecPtr)
		shared->recovered_lsn = flushed_lsn();
	is_replicated = acknowledged_lsn() >= shared->recovered_lsn;
	LWLockRelease(shared->lock);
	if (is_replicated)
		reads_release();
}

void reads_hold(void)
{
	if (!RecoveryInProgress())
		ereport(ERROR,
			errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
			errmsg("only a standby can begin to hold reads"));
	LWLockAcquire(shared->lock, LW_EXCLUSIVE);
	shared->holds_standby_reads = true;
	LWLockRelease(shared->lock);
}

void reads_release(void)
{
	const bool is_standby = RecoveryInProgress();

	LWLockAcquire(shared->lock, LW_EXCLUSIVE);
	if (is_standby)
		shared->holds_standby_reads = false;
	else if (shared->primary_reads == READS_HELD)
		shared->primary_reads = READS_RELEASED;
	LWLockRelease(shared->lock);
	ConditionVariableBroadcast(&shared->reads_changed);
}

/* Forbids all further reads, or returns false while a client is connected. */
bool reads_shut_down(void)
{
	LWLockAcquire(shared->lock, LW_EXCLUSIVE);
	if (shared->clients == 0)
		shared->primary_reads = READS_SHUT_DOWN;
	LWLockRelease(shared->lock);
	return shared->primary_reads == READS_SHUT_DOWN;
}

/* Drivers and poolers send these statements to prepare or reset a session. */
static bool is_session_control(const Node *statement)
{
	return IsA(statement, VariableSetStmt) ||
	       IsA(statement, VariableShowStmt) ||
	       IsA(statement, DiscardStmt) || IsA(statement, UnlistenStmt) ||
	       IsA(statement, ClosePortalStmt) ||
	       IsA(statement, DeallocateStmt) ||
	       (IsA(statement, TransactionStmt) &&
		!finishes_prepared_transaction(statement));
}

static bool is_administration(const PlannedStmt *plan)
{
	if (plan->utilityStmt)
		return IsA(plan->utilityStmt, CheckPointStmt) ||
		       IsA(plan->utilityStmt, AlterSystemStmt);
	for (int i = 0; i < list_length(plan->relationOids); i++)
		if (list_nth_oid(plan->relationOids, i) >= FirstNormalObjectId)
			return false;
	return true;
}

static bool is_for_health(const char *name)
{
	return name && strstr(health_names, psprintf(" %s ", name));
}

/* A driver that searches for the primary must not hang on a former primary. The
 * functions of a query are checked one by one. Casts and operators are
 * immutable, and pg_stat_replication joins pg_authid. */
static bool shows_no_row(const PlannedStmt *plan, Oid function)
{
	if (!plan)
		return OidIsValid(function) && function < FirstGenbkiObjectId &&
		       (func_volatile(function) == PROVOLATILE_IMMUTABLE ||
			is_for_health(get_func_name(function)));
	if (plan->utilityStmt)
		return is_session_control(plan->utilityStmt);
	for (int i = 0; i < list_length(plan->relationOids); i++) {
		const Oid relation = list_nth_oid(plan->relationOids, i);

		if (relation >= FirstNormalObjectId ||
		    ((i == 0 || relation != AuthIdRelationId) &&
		     !is_for_health(get_rel_name(relation))))
			return false;
	}
	return true;
}

static bool is_exempt(const PlannedStmt *plan, Oid function)
{
	if (session_is_exempt() || IsParallelWorker() ||
	    sender_is_streaming() || proc_exit_inprogress)
		return true;
	if (shows_no_row(plan, function))
		return true;
	return session_kind == SESSION_OPERATOR && function != F_TXID_STATUS &&
	       function != F_PG_XACT_STATUS &&
	       shared->primary_reads != READS_SHUT_DOWN &&
	       (!plan || is_administration(plan));
}

static bool client_has_left(void)
{
	struct pollfd client = { .fd = MyProcPort->sock, .events = POLLRDHUP };

	return poll(&client, 1, 0) > 0;
}

/* A background worker may handle SIGTERM only between its statements. */
static void needless_wait_end(void)
{
	if (shared->primary_reads == READS_SHUT_DOWN ||
	    (MyBackendType != B_BACKEND && server_is_stopping()))
		ereport(FATAL, errcode(ERRCODE_ADMIN_SHUTDOWN),
			errmsg("the database system is shutting down"));
	if (MyProcPort && client_has_left())
		InterruptPending = ClientConnectionLost = true;
	CHECK_FOR_INTERRUPTS();
}

static void wait_describe(void *unused)
{
	errcontext("waiting until the recovered commits are replicated; run "
		   "\"vouch status\"");
}

/* The plan is NULL for a function call. Exempt sessions update the hold too,
 * so with k=0 the agent's first query after a promotion wakes the clients. */
void reads_await(const PlannedStmt *plan, Oid function)
{
	ErrorContextCallback context = { .previous = error_context_stack,
					 .callback = wait_describe };

	reads_update();
	if (!reads_are_held() || is_exempt(plan, function))
		return;
	error_context_stack = &context;
	while (reads_are_held()) {
		needless_wait_end();
		(void)ConditionVariableTimedSleep(&shared->reads_changed,
						  POLL_MS, PG_WAIT_EXTENSION);
		reads_update();
	}
	ConditionVariableCancelSleep();
	error_context_stack = context.previous;
}
