/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * The contract is in shared memory, and each session copies it.
 *
 * At each reload, the checkpointer derives from its own setting whether commits
 * wait, and no hook runs in that process. So its setting is never empty, and it
 * can only turn waiting on. With k=0 that is harmless, because all WAL then
 * counts as acknowledged.
 */
#include "module.h"

#define NO_SERIAL PG_UINT64_MAX

uint64 adopted_serial = NO_SERIAL;

/* No file overrides this source, and no rollback reverts it. */
void standby_names_set(const char *names)
{
	adopted_serial = NO_SERIAL;
	SetConfigOption("synchronous_standby_names", names, PGC_SIGHUP,
			PGC_S_ARGV);
}

/* This process's setting must be empty exactly if `are_required` is false.
 * PostgreSQL then completes all waiting commits. */
void acknowledgements_reset(bool are_required)
{
	LWLockAcquire(SyncRepLock, LW_EXCLUSIVE);
	for (int mode = 0; mode < NUM_SYNC_REP_WAIT_MODE; mode++)
		WalSndCtl->lsn[mode] = are_required ? 0 : PG_UINT64_MAX;
	LWLockRelease(SyncRepLock);
	SyncRepUpdateSyncStandbysDefined();
}

void contract_initialize(void)
{
	snprintf(shared->names, NAMES_SIZE, "%s", SyncRepStandbyNames);
	pg_atomic_init_u32(&shared->unflushed_commits, 0);
	shared->is_synchronous = shared->names[0] != '\0';
	acknowledgements_reset(shared->is_synchronous);
	standby_names_set(shared->is_synchronous ? shared->names
						 : "vouch_no_standby");
}

void contract_adopt(void)
{
	LWLockAcquire(shared->lock, LW_SHARED);
	standby_names_set(shared->names);
	adopted_serial = pg_atomic_read_u64(&shared->serial);
	LWLockRelease(shared->lock);
}

void contract_replace(uint64 serial, const char *names)
{
	const bool is_synchronous = names[0] != '\0';
	uint64 current;

	if (strlen(names) >= NAMES_SIZE)
		ereport(ERROR, errcode(ERRCODE_INVALID_PARAMETER_VALUE),
			errmsg("the list of standby names is too long"));
	LWLockAcquire(shared->lock, LW_EXCLUSIVE);
	current = pg_atomic_read_u64(&shared->serial);
	if (serial < current ||
	    (serial == current && strcmp(names, shared->names) != 0))
		ereport(ERROR,
			errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
			errmsg("the server already has the contract with the "
			       "serial " UINT64_FORMAT,
			       current));
	/* This checks the syntax, and is the last step that can fail. */
	standby_names_set(names);
	snprintf(shared->names, NAMES_SIZE, "%s", names);
	pg_atomic_write_u64(&shared->serial, serial);
	if (is_synchronous != shared->is_synchronous)
		acknowledgements_reset(is_synchronous);
	shared->is_synchronous = is_synchronous;
	LWLockRelease(shared->lock);
}

/* With k=0, the checkpointer's flag would make each commit take SyncRepLock. */
void contract_fast_path_restore(void)
{
	if (!(WalSndCtl->sync_standbys_status & SYNC_STANDBY_DEFINED))
		return;
	LWLockAcquire(shared->lock, LW_SHARED);
	LWLockAcquire(SyncRepLock, LW_EXCLUSIVE);
	if (!shared->is_synchronous)
		WalSndCtl->sync_standbys_status &= ~SYNC_STANDBY_DEFINED;
	LWLockRelease(SyncRepLock);
	LWLockRelease(shared->lock);
}
