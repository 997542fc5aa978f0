/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Changes how PostgreSQL behaves in the self-test, as cluster_name selects. */
#include "postgres.h"

#include <pthread.h>
#include <signal.h>
#include <unistd.h>

#include "miscadmin.h"
#include "fmgr.h"
#include "replication/walsender.h"
#include "utils/guc.h"

PG_MODULE_MAGIC;

static void on_fork(void)
{
	if (!process_shared_preload_libraries_in_progress)
		return;
	if (strcmp(cluster_name, "skips") == 0)
		max_wal_senders = 0;
	if (strcmp(cluster_name, "dies") == 0)
		_exit(3);
	if (strcmp(cluster_name, "killed") == 0)
		raise(SIGKILL);
}

void _PG_init(void)
{
	pthread_atfork(NULL, NULL, on_fork);
}
