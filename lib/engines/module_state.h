/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* What a running server reports about vouch's server module. */
#ifndef VOUCH_ENGINES_MODULE_STATE_H
#define VOUCH_ENGINES_MODULE_STATE_H

#include "common/config.h"

enum vouch_module_status {
	VOUCH_MODULE_UNKNOWN = 0,
	VOUCH_MODULE_OFF = 1,	   /* the start did not request the module */
	VOUCH_MODULE_DEGRADED = 2, /* it is missing or incompatible */
	VOUCH_MODULE_ACTIVE = 3,
};

/* The fields after `problem` are valid only for an active module. */
struct vouch_module_state {
	enum vouch_module_status status;
	char problem[VOUCH_TEXT_SIZE]; /* why the server is degraded */
	/* The server's run identifies its shared memory. */
	uint64_t run;
	/* This is 0 while the contract of the command line applies. */
	uint64_t contract_serial;
	/* These processes may still enforce an earlier contract. */
	uint32_t stale_processes;
	uint32_t waiting_commits;
	uint64_t asynchronous_commits; /* since the start of the server */
	int forces_synchronous_commit; /* asynchronous writers wait too */
	int holds_consumers;	 /* logical WAL senders wait for the standbys */
	int holds_subscriptions; /* so do the commits of subscriptions */
	int holds_reads; /* clients must not see the recovered commits yet */
};

#endif
