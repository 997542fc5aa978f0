/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * A logical WAL sender decodes all WAL that is flushed on this server. This
 * file holds its messages until the contract has acknowledged that WAL.
 *
 * A held message counts as pending output. So PostgreSQL decodes no further,
 * but still processes the consumer's replies, and sends keepalives.
 */
#include "module.h"

#include "access/xlog_internal.h"
#include "port/pg_bswap.h"
#include "replication/slot.h"
#include "utils/memutils.h"
#include "utils/timestamp.h"

enum { POLL_MS = 100, STALL_MS = 1000, KEEPALIVE_SIZE = 18 };

/* An acknowledged end of a WAL record. */
static XLogRecPtr safe_lsn;
static TimestampTz held_since;
static char *held_message;
static size_t held_length;
static bool has_ended;

bool consumer_is_protected(void)
{
	return holds_consumers && MyReplicationSlot &&
	       SlotIsLogical(MyReplicationSlot);
}

static bool is_acknowledged(XLogRecPtr lsn)
{
	XLogRecPtr reached;

	/* A standby knows nothing about the other standbys. */
	if (RecoveryInProgress())
		return !shared->holds_standby_reads;
	if (lsn <= safe_lsn || !shared->is_synchronous)
		return true;
	LWLockAcquire(SyncRepLock, LW_SHARED);
	reached = Min(lsn, WalSndCtl->lsn[SYNC_REP_WAIT_FLUSH]);
	LWLockRelease(SyncRepLock);
	/* A flush ends with a record, except at the boundary of a page. */
	if (reached > safe_lsn && reached % XLOG_BLCKSZ > SizeOfXLogLongPHD) {
		safe_lsn = reached;
		held_since = 0;
	}
	return reached == lsn;
}

/* PostgreSQL publishes only where the current record begins. That record ends
 * no later than the flushed WAL, and no later than any other record after it.
 */
static bool record_is_acknowledged(void)
{
	static XLogRecPtr start, bound;

	if (MyWalSnd->sentPtr < safe_lsn)
		return true;
	if (RecoveryInProgress())
		return !shared->holds_standby_reads;
	if (MyWalSnd->sentPtr != start) {
		start = MyWalSnd->sentPtr;
		bound = flushed_lsn();
	}
	return is_acknowledged(bound) || start < safe_lsn;
}

/* A shutdown waits until the consumer has confirmed all WAL. So a sender exits
 * if the standbys have stopped acknowledging. */
static bool is_stalled(void)
{
	const TimestampTz now = GetCurrentTimestamp();

	held_since = held_since ?: now;
	if (!TimestampDifferenceExceeds(held_since, now, STALL_MS))
		return false;
	if (server_is_stopping())
		ereport(FATAL, errcode(ERRCODE_ADMIN_SHUTDOWN),
			errmsg("the database system is shutting down"));
	return true;
}

/* The caller's loop resets the latch. */
static void acknowledgement_await(void)
{
	(void)WaitLatch(MyLatch,
			WL_LATCH_SET | WL_TIMEOUT | WL_EXIT_ON_PM_DEATH,
			POLL_MS, PG_WAIT_EXTENSION);
}

/* A consumer resumes from a keepalive's position, and would skip the commits
 * that the next primary writes before that position. */
static void keepalive_put(const char *original)
{
	char message[KEEPALIVE_SIZE];
	uint64 position;

	memcpy(message, original, sizeof(message));
	memcpy(&position, message + 1, sizeof(position));
	if (!is_acknowledged(pg_ntoh64(position))) {
		position = pg_hton64(Min(safe_lsn, pg_ntoh64(position)));
		memcpy(message + 1, &position, sizeof(position));
		/* Otherwise each reply would cause the next keepalive. */
		if (is_stalled())
			acknowledgement_await();
	}
	next_methods->putmessage_noblock('d', message, sizeof(message));
}

/* The end of the stream discards a held message, so nothing may follow it. */
void consumer_put(char type, const char *data, size_t length)
{
	if (type != 'd') {
		consumer_reset();
		has_ended = true;
		next_methods->putmessage_noblock(type, data, length);
	} else if (has_ended) {
		return;
	} else if (length == KEEPALIVE_SIZE && data[0] == 'k') {
		keepalive_put(data);
	} else if (held_message) {
		elog(FATAL, "the WAL sender has ignored its pending output");
	} else if (record_is_acknowledged()) {
		next_methods->putmessage_noblock(type, data, length);
	} else {
		held_message = MemoryContextAlloc(TopMemoryContext, length);
		held_length = length;
		memcpy(held_message, data, length);
	}
}

bool consumer_is_held(void)
{
	return held_message != NULL;
}

/* PostgreSQL would not sleep, because the socket is writable. */
void consumer_continue(void)
{
	if (record_is_acknowledged()) {
		next_methods->putmessage_noblock('d', held_message,
						 held_length);
		consumer_reset();
	} else {
		(void)is_stalled(); /* only a shutdown matters here */
		acknowledgement_await();
	}
}

void consumer_reset(void)
{
	if (held_message)
		pfree(held_message);
	held_message = NULL;
	has_ended = false;
}

/* The snapshot of a new slot comes from the WAL, so it shows waiting commits.
 * A subscription's initial copy uses that snapshot. */
void consumer_snapshot_await(void)
{
	while (!is_acknowledged(MyReplicationSlot->data.confirmed_flush)) {
		acknowledgement_await();
		ResetLatch(MyLatch);
		if (!pq_check_connection())
			InterruptPending = ClientConnectionLost = true;
		CHECK_FOR_INTERRUPTS();
	}
}
