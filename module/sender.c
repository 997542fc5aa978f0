/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * Each WAL sender acknowledges commits by its own copy of the contract. A
 * reload would update that copy only if all configuration files are valid, and
 * would also apply the user's pending edits. So the module uses the sender's
 * protocol methods: it flushes before it streams, and checks for pending output
 * before each sleep.
 */
#include "module.h"

static PQcommMethods next, methods;
static bool is_updating;

bool sender_is_streaming(void)
{
	return MyWalSnd && MyWalSnd->state >= WALSNDSTATE_CATCHUP;
}

/* A message to the client can cause a flush anywhere, even under a lock. */
static bool can_update(void)
{
	return sender_is_streaming() && !is_updating &&
	       INTERRUPTS_CAN_BE_PROCESSED();
}

static void sender_publish(uint64 serial, bool may_acknowledge)
{
	LWLockAcquire(shared->lock, LW_EXCLUSIVE);
	shared->senders[MyWalSnd - WalSndCtl->walsnds] = (struct sender){
		.pid = MyProcPid,
		.latch = MyLatch,
		.serial = serial,
		.may_acknowledge = may_acknowledge,
	};
	LWLockRelease(shared->lock);
}

static void sender_update(void)
{
	const bool exited_on_error = ExitOnAnyError;

	/* A sender must not survive with half of a contract. */
	is_updating = ExitOnAnyError = true;
	/* The contract that is read next may name this sender, and be replaced
	 * at once. A sender that acknowledges nothing enforces no older one. */
	sender_publish(MyWalSnd->state == WALSNDSTATE_CATCHUP ||
				       MyWalSnd->sync_standby_priority == 0
			       ? pg_atomic_read_u64(&shared->serial)
			       : adopted_serial,
		       true);
	contract_adopt();
	SyncRepInitConfig();
	/* An idle standby sends no reply that would complete the commits. */
	SyncRepReleaseWaiters();
	sender_publish(adopted_serial, MyWalSnd->sync_standby_priority > 0 ||
					       am_cascading_walsender);
	ExitOnAnyError = exited_on_error;
	is_updating = false;
}

static int on_flush(void)
{
	if (can_update() && MyWalSnd->state == WALSNDSTATE_CATCHUP)
		sender_update();
	return next.flush();
}

static bool on_output_check(void)
{
	static XLogRecPtr announced;

	if (!can_update())
		return next.is_send_pending();
	if (pg_atomic_read_u64(&shared->serial) != adopted_serial)
		sender_update();
	/* On PostgreSQL 14, only the first RecoveryInProgress() after a
	 * promotion sets the timeline. A cascading sender has to be that first
	 * caller. */
	if (shared->primary_reads == READS_HELD && !am_cascading_walsender) {
		/* PostgreSQL ignores a reply that arrives during catch-up. */
		SyncRepReleaseWaiters();
		reads_update();
		/* A release cancels this sender's wait for the next flush. */
		if (shared->primary_reads != READS_HELD)
			SetLatch(MyLatch);
	}
	/* The sender that advances this position needs no lock to read it. */
	if (holds_consumers && MyWalSnd->sync_standby_priority > 0 &&
	    announced != WalSndCtl->lsn[SYNC_REP_WAIT_FLUSH]) {
		announced = WalSndCtl->lsn[SYNC_REP_WAIT_FLUSH];
		senders_wake(true);
	}
	return next.is_send_pending();
}

void sender_attach(void)
{
	next = *PqCommMethods;
	if (holds_consumers)
		consumer_attach(&next);
	methods = next;
	methods.flush = on_flush;
	methods.is_send_pending = on_output_check;
	PqCommMethods = &methods;
}

/* The latch of a sender that has exited is still valid. */
void senders_wake(bool only_asynchronous)
{
	LWLockAcquire(shared->lock, LW_SHARED);
	for (int i = 0; i < max_wal_senders; i++)
		if (shared->senders[i].latch &&
		    !(only_asynchronous && shared->senders[i].may_acknowledge))
			SetLatch(shared->senders[i].latch);
	LWLockRelease(shared->lock);
}

static bool is_stale(int index, uint64 serial)
{
	const struct sender *published = &shared->senders[index];
	WalSnd *slot = &WalSndCtl->walsnds[index];
	WalSnd sender;

	SpinLockAcquire(&slot->mutex);
	sender = *slot;
	SpinLockRelease(&slot->mutex);
	if (sender.pid == 0 || sender.state < WALSNDSTATE_CATCHUP)
		return false;
	if (published->pid != sender.pid)
		return sender.sync_standby_priority > 0 && serial > 0;
	return published->serial != serial &&
	       (published->may_acknowledge || sender.sync_standby_priority > 0);
}

/* The caller has the module's lock. */
int senders_count_stale(void)
{
	int count = 0;

	for (int i = 0; i < max_wal_senders; i++)
		count += is_stale(i, pg_atomic_read_u64(&shared->serial));
	return count;
}
