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
#include "tcop/pquery.h"
#include "utils/inval.h"
#include "utils/memutils.h"
#include "utils/timestamp.h"

enum { POLL_MS = 100, STALL_MS = 1000, KEEPALIVE_SIZE = 18 };

static PQcommMethods next;
static XLogRecPtr safe_lsn; /* an acknowledged end of a WAL record */
static TimestampTz held_since;
static char *held_message;
static size_t held_length;
static bool is_call_expected;

static bool is_logical(void)
{
	return MyReplicationSlot && SlotIsLogical(MyReplicationSlot);
}

static bool is_acknowledged(XLogRecPtr lsn)
{
	XLogRecPtr reached;

	if (RecoveryInProgress())
		return !shared->holds_standby_reads;
	if (lsn <= safe_lsn || !shared->is_synchronous)
		return true;
	reached = acknowledged_lsn();
	reached = Min(lsn, reached);
	/* A flush ends with a record, except at the boundary of a page. */
	if (reached > safe_lsn && reached % XLOG_BLCKSZ > SizeOfXLogLongPHD) {
		safe_lsn = reached;
		held_since = 0;
	}
	return reached == lsn;
}

/* PostgreSQL publishes only where the current record begins. That record ends
 * no later than the flushed WAL, or than any record after it. */
static bool record_is_acknowledged(void)
{
	static XLogRecPtr start, bound;

	if (RecoveryInProgress())
		return !shared->holds_standby_reads;
	if (MyWalSnd->sentPtr != start) {
		start = MyWalSnd->sentPtr;
		bound = start < safe_lsn ? safe_lsn : flushed_lsn();
	}
	return is_acknowledged(bound) || start < safe_lsn;
}

/* A shutdown waits until the consumer has confirmed all WAL. So the sender
 * exits if the standbys have stopped acknowledging. */
static void acknowledgement_await(int timeout_ms)
{
	const TimestampTz now = GetCurrentTimestamp();

	held_since = held_since ?: now;
	if (TimestampDifferenceExceeds(held_since, now, STALL_MS) &&
	    server_is_stopping())
		ereport(FATAL, errcode(ERRCODE_ADMIN_SHUTDOWN),
			errmsg("the database system is shutting down"));
	(void)WaitLatch(MyLatch,
			WL_LATCH_SET | WL_TIMEOUT | WL_EXIT_ON_PM_DEATH,
			timeout_ms, PG_WAIT_EXTENSION);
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
		position = pg_hton64(safe_lsn);
		memcpy(message + 1, &position, sizeof(position));
		acknowledgement_await(POLL_MS);
	}
	next.putmessage_noblock('d', message, sizeof(message));
}

static void held_discard(void)
{
	if (held_message)
		pfree(held_message);
	held_message = NULL;
}

/*
 * The end of the stream discards a held message, so no data may follow it.
 *
 * Only the kind 'w' has decoded data. PostgreSQL 19 also answers a status
 * request, even while data is held. The subscriber retains dead rows until it
 * has applied the position in that answer, so a lower position would be unsafe.
 */
static void on_stream_message(char type, const char *data, size_t length)
{
	static bool has_ended;

	if (type != 'd' || !is_logical()) {
		has_ended |= is_logical();
		held_discard();
		next.putmessage_noblock(type, data, length);
	} else if (has_ended) {
		return;
	} else if (length == KEEPALIVE_SIZE && data[0] == 'k') {
		keepalive_put(data);
	} else if (data[0] != 'w') {
		next.putmessage_noblock(type, data, length);
	} else if (held_message) {
		elog(FATAL, "the WAL sender has ignored its pending output");
	} else {
		held_message = MemoryContextAlloc(TopMemoryContext, length);
		held_length = length;
		memcpy(held_message, data, length);
	}
}

/* PostgreSQL flushes after each message. It would not sleep, because the socket
 * is writable. */
static int on_flush_if_writable(void)
{
	if (held_message && record_is_acknowledged()) {
		next.putmessage_noblock('d', held_message, held_length);
		held_discard();
	} else if (held_message) {
		acknowledgement_await(POLL_MS);
	}
	return next.flush_if_writable();
}

static bool on_output_check(void)
{
	return held_message || next.is_send_pending();
}

/* Nothing wakes a process that does not stream, so its first pauses are short.
 */
static void position_await(XLogRecPtr lsn)
{
	for (int ms = 1; !is_acknowledged(lsn); ms = Min(ms + 1, POLL_MS)) {
		acknowledgement_await(ms);
		ResetLatch(MyLatch);
		if (MyProcPort && !pq_check_connection())
			InterruptPending = ClientConnectionLost = true;
		CHECK_FOR_INTERRUPTS();
	}
}

/* A new slot's snapshot, which an initial copy uses, comes from the WAL and
 * shows waiting commits. An error must drop the slot, as it does while
 * PostgreSQL itself waits, so the slot is ephemeral meanwhile. */
static void new_slot_await(ReplicationSlot *slot)
{
	const bool is_persistent = slot->data.persistency == RS_PERSISTENT;

	if (is_acknowledged(slot->data.confirmed_flush))
		return;
	if (is_persistent) {
		SpinLockAcquire(&slot->mutex);
		slot->data.persistency = RS_EPHEMERAL;
		SpinLockRelease(&slot->mutex);
	}
	position_await(slot->data.confirmed_flush);
	if (is_persistent)
		ReplicationSlotPersist();
}

/* Outside SQL, only the creation of a slot returns a row while it has a logical
 * slot. ReadyForQuery follows a stream that an error has ended. */
static int on_message(char type, const char *data, size_t length)
{
	if (type == 'T' && is_logical() && !ActivePortal)
		new_slot_await(MyReplicationSlot);
	if (type == 'Z')
		held_discard();
	return next.putmessage(type, data, length);
}

void consumer_attach(PQcommMethods *methods)
{
	next = *methods;
	methods->putmessage = on_message;
	methods->putmessage_noblock = on_stream_message;
	methods->flush_if_writable = on_flush_if_writable;
	methods->is_send_pending = on_output_check;
}

/*
 * An SQL function decodes up to the flush position at its start. It resets the
 * caches once it has chosen that position and acquired the slot, and again
 * after it has released the slot. An error in the first reset consumes nothing,
 * but causes a further reset, which must not wait.
 */
static void on_cache_reset(Datum unused, Oid relation)
{
	if (OidIsValid(relation) || (am_walsender && !ActivePortal))
		return;
	if (!is_logical()) {
		is_call_expected = true;
	} else if (is_call_expected && !RecoveryInProgress()) {
		is_call_expected = false;
		position_await(flushed_lsn());
	}
}

void consumer_call_expect(void)
{
	static bool is_registered;

	if (!holds_consumers || session_is_exempt())
		return;
	if (!is_registered)
		CacheRegisterRelcacheCallback(on_cache_reset, 0);
	is_registered = is_call_expected = true;
}
