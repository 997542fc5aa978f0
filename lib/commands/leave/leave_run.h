/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This header has the state of vouch leave. Only the files of this folder
 * include it. */
#ifndef VOUCH_COMMANDS_LEAVE_LEAVE_RUN_H
#define VOUCH_COMMANDS_LEAVE_LEAVE_RUN_H

#include "cluster/administration.h"
#include "commands/steps.h"
#include "common/operator_decisions.h"
#include "engines/postgresql/admin/setup.h"
#include "engines/postgresql/inventory/inventory.h"

#define LEAVE_LOSSES "losses.txt"

enum { LEAVE_CHECK_MS = 60000 };

struct leave {
	struct vouch_call *call;
	const struct vouch_config *config;
	struct vouch_context context;
	struct vouch_deadline deadline; /* of the current step */
	struct vouch_error error;
	int is_alone; /* --node: the other nodes stay under vouch */
	/* leave_inspect() has observed these. */
	struct vouch_removal cluster;
	struct vouch_cluster_grant grant; /* the last one; epoch 0: none */
	struct vouch_local local;
	struct vouch_probe probes[VOUCH_NODES_MAX];
	/* leave_plan() has concluded these. */
	int is_primary; /* this node ends with a server that accepts writes */
	int restarts;	/* ... and has to restart the server for that */
	struct vouch_losses losses;
	struct impact impact;
	struct vouch_pg_cleaning cleaning;
};

/* --- leave_checks.c: VOUCH_E_STATE is a refusal --- */

enum vouch_error_code leave_inspect(struct leave *it);
enum vouch_error_code leave_plan(struct leave *it);
enum vouch_error_code
leave_nodes_read(struct leave *it,
		 struct vouch_cluster_node nodes[VOUCH_NODES_MAX],
		 uint32_t *count);
/* Returns true if Pacemaker runs the servers with vouch's agent. */
int leave_is_run_by_cluster(const struct leave *it);
/* Succeeds if this node is still the only one that may accept writes. */
enum vouch_error_code leave_primary_check(struct leave *it);
/* Records that this node was running as the primary under its grant. */
enum vouch_error_code leave_primary_note(struct leave *it);
/* Returns true if this run or an interrupted one has written that record. */
int leave_has_stopped_standbys(const struct leave *it);

/* --- leave_impact.c --- */

/* Takes the inventory, and fills in `impact` and `cleaning`. */
enum vouch_error_code leave_impact_name(struct leave *it);

/* --- leave_steps.c --- */

extern const struct vouch_step leave_steps[];
/* Returns true if the system will start the server at boot. */
int leave_has_service(const struct leave *it);

#endif
