/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * A waiting commit keeps its locks, and a lock on a system catalog can block
 * the logins that would complete the commit. So such a transaction first waits
 * for the standbys while it can still abort. If they fail after that, the
 * process title shows the lock to "vouch status", which cannot log in.
 */
#include "module.h"

#include "access/transam.h"
#include "utils/lsyscache.h"
#include "utils/ps_status.h"

enum { STANDSTILL_MS = 5000, POLL_MS = 2 };

static char former_title[NAMEDATALEN];
static bool is_titled, updated_title;

/* Returns the lowest OID, or FirstNormalObjectId without such a lock. */
static Oid locked_catalog(void)
{
	Oid lowest = FirstNormalObjectId;

	for (int i = 0; i < NUM_LOCK_PARTITIONS; i++) {
		const queue_link *head = (queue_link *)&MyProc->myProcLocks[i];

		LWLockAcquire(LockHashPartitionLockByIndex(i), LW_SHARED);
		for (queue_link *at = head->next; at != head; at = at->next) {
			const PROCLOCK *held =
				(PROCLOCK *)((char *)at -
					     offsetof(PROCLOCK, procLink));
			const LOCKTAG *tag = &held->tag.myLock->tag;

			if (tag->locktag_type == LOCKTAG_RELATION &&
			    held->holdMask & LOCKBIT_ON(AccessExclusiveLock))
				lowest = Min(lowest, tag->locktag_field2);
		}
		LWLockRelease(LockHashPartitionLockByIndex(i));
	}
	return lowest;
}

/* Returns false if the acknowledgements stop before this transaction's WAL. */
static bool replication_await(void)
{
	XLogRecPtr before = InvalidXLogRecPtr, now;

	XLogFlush(XactLastRecEnd);
	for (int idle_ms = 0; (now = acknowledged_lsn()) < XactLastRecEnd;
	     before = now) {
		idle_ms = now == before ? idle_ms + POLL_MS : 0;
		if (idle_ms > STANDSTILL_MS)
			return false;
		pg_usleep(POLL_MS * 1000L);
		CHECK_FOR_INTERRUPTS();
	}
	return true;
}

void catalogs_precommit(void)
{
	const Oid catalog = locked_catalog();
	const char *name, *title;
	int length;

	if (catalog == FirstNormalObjectId ||
	    (synchronous_commit <= SYNCHRONOUS_COMMIT_LOCAL_FLUSH &&
	     !forces_synchronous_commit))
		return;
	name = get_rel_name(catalog) ?: "pg_catalog";
	if (!session_is_exempt() && !replication_await())
		ereport(ERROR, errcode(ERRCODE_LOCK_NOT_AVAILABLE),
			errmsg("cannot commit with an exclusive lock on %s "
			       "while commits are blocked",
			       name),
			errhint("The transaction was rolled back. Run \"vouch "
				"status\"."));
	title = get_ps_display(&length);
	snprintf(former_title, sizeof(former_title), "%.*s", length, title);
	updated_title = update_process_title;
	is_titled = update_process_title = true;
	set_ps_display(psprintf("%s locking %s", former_title, name));
}

void catalogs_title_restore(void)
{
	if (!is_titled)
		return;
	set_ps_display(former_title);
	update_process_title = updated_title;
	is_titled = false;
}
