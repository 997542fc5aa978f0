/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * A failover can lose an asynchronous commit, and nothing in the WAL identifies
 * one. So the first such commit of an epoch is announced in that epoch's row,
 * which the successor has. The session may be in any database, and so a
 * background worker writes the row.
 *
 * The session has asked not to depend on a standby. So it waits only briefly
 * for the announcement, which follows when the standbys return.
 */
#include "module.h"

#include <dlfcn.h>

#include "executor/spi.h"
#include "postmaster/bgworker.h"
#include "utils/snapmgr.h"
#include "utils/timestamp.h"

enum { PATIENCE_MS = 500, RETRY_MS = 100, POLL_MS = 1 };

PGDLLEXPORT void vouch_announce(Datum unused);

void epoch_begin(uint64 number)
{
	struct epoch *epoch = &shared->epoch;

	LWLockAcquire(shared->lock, LW_EXCLUSIVE);
	epoch->number = number;
	epoch->database = MyDatabaseId;
	epoch->announced_lsn = InvalidXLogRecPtr;
	epoch->began = 0;
	/* The agent reads the state next, and records an earlier commit. */
	epoch->is_settled = epoch->has_asynchronous_commits;
	LWLockRelease(shared->lock);
}

static void on_worker_exit(int code, Datum unused)
{
	shared->epoch.has_worker = false;
}

/* The database's owner may have changed these settings. */
static void settings_pin(void)
{
	static const char *const settings[][2] = {
		{ "search_path", "pg_catalog" },
		{ "session_replication_role", "replica" },
		{ "default_transaction_isolation", "read committed" },
		{ "default_transaction_read_only", "off" },
		{ "synchronous_commit", "local" },
		{ "lock_timeout", "0" },
		{ "role", "none" },
	};

	StartTransactionCommand();
	for (size_t i = 0; i < lengthof(settings); i++)
		SetConfigOption(settings[i][0], settings[i][1], PGC_SUSET,
				PGC_S_SESSION);
	CommitTransactionCommand();
}

void vouch_announce(Datum unused)
{
	/* The schema is vouch only while a member runs release 0.4.0. */
	static const char own_schema[] =
		"SELECT nspname FROM pg_class c, pg_namespace n"
		" WHERE n.oid = relnamespace AND nspname IN ('pg_vouch', "
		"'vouch')"
		" AND relname = 'epoch' AND relkind IN ('r', 'p')"
		" AND nspowner = 10 AND relowner = 10 ORDER BY 1 LIMIT 1";
	struct epoch *epoch = &shared->epoch;

	on_shmem_exit(on_worker_exit, 0);
	session_kind = SESSION_AGENT;
	BackgroundWorkerUnblockSignals();
	BackgroundWorkerInitializeConnectionByOid(epoch->database, InvalidOid,
						  0);
	settings_pin();
	StartTransactionCommand();
	(void)SPI_connect();
	PushActiveSnapshot(GetTransactionSnapshot());
	if (SPI_execute(own_schema, true, 0) == SPI_OK_SELECT &&
	    SPI_processed == 1)
		(void)SPI_execute(
			psprintf("UPDATE %s.epoch"
				 " SET asynchronous_commits = true"
				 " WHERE epoch = " UINT64_FORMAT,
				 SPI_getvalue(SPI_tuptable->vals[0],
					      SPI_tuptable->tupdesc, 1),
				 epoch->number),
			false, 0);
	PopActiveSnapshot();
	(void)SPI_finish();
	CommitTransactionCommand();
	LWLockAcquire(shared->lock, LW_EXCLUSIVE);
	epoch->announced_lsn = Max(XactLastCommitEnd, 1);
	LWLockRelease(shared->lock);
}

/* A worker that fails must not be started for each commit. */
static bool worker_is_due(const struct epoch *epoch, TimestampTz now)
{
	const bool is_late =
		TimestampDifferenceExceeds(epoch->began, now, PATIENCE_MS);

	return !epoch->has_worker &&
	       epoch->announced_lsn == InvalidXLogRecPtr &&
	       TimestampDifferenceExceeds(epoch->tried, now,
					  is_late ? 50 * RETRY_MS : RETRY_MS);
}

/* This fails while max_worker_processes is used up. */
static bool worker_start(void)
{
	BackgroundWorker worker = {
		.bgw_name = "vouch announcement",
		.bgw_function_name = "vouch_announce",
		.bgw_flags = BGWORKER_SHMEM_ACCESS |
			     BGWORKER_BACKEND_DATABASE_CONNECTION,
		.bgw_start_time = BgWorkerStart_RecoveryFinished,
		.bgw_restart_time = BGW_NEVER_RESTART,
	};
	const int size = sizeof(worker.bgw_library_name);
	Dl_info library;

	return dladdr(&shared, &library) &&
	       snprintf(worker.bgw_library_name, size, "%s",
			library.dli_fname) < size &&
	       RegisterDynamicBackgroundWorker(&worker, NULL);
}

/* Returns true while the commit should wait for the announcement. */
static bool announcement_is_awaited(void)
{
	struct epoch *epoch = &shared->epoch;
	const TimestampTz now = GetCurrentTimestamp();
	bool starts = false, waits = false;

	LWLockAcquire(shared->lock, LW_EXCLUSIVE);
	epoch->has_asynchronous_commits = true;
	if (epoch->number != 0) {
		epoch->began = epoch->began ?: now;
		starts = worker_is_due(epoch, now);
		waits = !TimestampDifferenceExceeds(epoch->began, now,
						    PATIENCE_MS);
	}
	if (starts) {
		epoch->has_worker = true;
		epoch->tried = now;
	}
	if (epoch->number == 0 ||
	    (epoch->announced_lsn != InvalidXLogRecPtr &&
	     (!waits || acknowledged_lsn() >= epoch->announced_lsn)))
		epoch->is_settled = true;
	LWLockRelease(shared->lock);
	if (starts && !worker_start())
		epoch->has_worker = false;
	return waits && !epoch->is_settled;
}

void epoch_announce(void)
{
	while (!shared->epoch.is_settled && announcement_is_awaited())
		pg_usleep(POLL_MS * 1000L);
}
