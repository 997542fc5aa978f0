/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * A subscription's worker confirms each local commit to its publisher, which
 * never resends it. So its commits wait for the standbys, whatever the
 * subscription's synchronous_commit is.
 */
#include "module.h"

#include "replication/logicalworker.h"
#include "replication/origin.h"

#if PG_VERSION_NUM >= 190000
#define replorigin_session_origin replorigin_xact_state.origin
#endif

static bool is_unflushed;

/* The workers of extensions such as pglogical have a replication origin too. */
bool is_subscription_worker(void)
{
	return MyBackendType == B_BG_WORKER &&
	       (IsLogicalWorker() || replorigin_session_origin != 0);
}

/*
 * The worker assigns its option again after each change of the catalog, even
 * directly before COMMIT PREPARED, which calls no hook. A session's own setting
 * takes precedence, so the option then changes only the value for RESET.
 */
void subscription_commit_begin(void)
{
	static const char name[] = "synchronous_commit";
	const char *option = GetConfigOptionResetString(name);

	SetConfigOption(name, strcmp(option, "remote_apply") ? "on" : option,
			PGC_USERSET, PGC_S_SESSION);
	if (shared->is_synchronous || is_unflushed || strcmp(option, "off"))
		return;
	/* With k=0, a flush would only slow the worker down. The addition is a
	 * barrier, so a higher k is either seen here or finds this commit. */
	is_unflushed = true;
	pg_atomic_fetch_add_u32(&shared->unflushed_commits, 1);
	if (!shared->is_synchronous)
		commit_level_set(SYNCHRONOUS_COMMIT_OFF);
}

void subscription_commit_end(void)
{
	if (!is_unflushed)
		return;
	is_unflushed = false;
	commit_level_set(SYNCHRONOUS_COMMIT_ON);
	pg_atomic_fetch_sub_u32(&shared->unflushed_commits, 1);
}

/* These workers are still in a commit that began with k=0. */
int subscriptions_count_stale(void)
{
	return shared->is_synchronous
		       ? pg_atomic_read_u32(&shared->unflushed_commits)
		       : 0;
}
