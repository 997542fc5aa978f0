/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* The facts that show that a live contract change may end (P6-S1). */
#ifndef VOUCH_KERNEL_FACTS_BARRIER_H
#define VOUCH_KERNEL_FACTS_BARRIER_H

#include "kernel/facts/facts.h"

/* The contract that a server was given, and what the server reports since. */
struct vouch_application {
	uint64_t run, serial;
	uint64_t reported_run, reported_serial;
	uint32_t stale_processes;
};

/* How far the members of a contract have flushed the WAL; 0: unknown. */
struct vouch_replication {
	uint64_t lsn; /* the primary's position after the commit of a row */
	uint32_t k, count;
	uint64_t flushed[VOUCH_NODES_MAX];
};

#endif
