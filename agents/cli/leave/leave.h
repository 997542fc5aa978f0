/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * vouch leave: what its parts share. cmd_leave.c has the order of the steps.
 *
 * Only one node's server may become an ordinary primary (P6-A1): that of the
 * last grant. This is checked before the servers are stopped, and again when
 * the resource is gone and nobody can be promoted any more. The grants are
 * removed last, so a command that was cut off finds its way by them. Without a
 * grant no server is ever made writable.
 */
#ifndef VOUCH_AGENTS_CLI_LEAVE_LEAVE_H
#define VOUCH_AGENTS_CLI_LEAVE_LEAVE_H

#include "agents/cli/answer.h"
#include "agents/cli/impact/running.h"
#include "cluster/removal.h"
#include "common/loss.h"
#include "engines/postgresql/pg_leave.h"

enum { LEAVE_LOOK_MS = 60000 };

struct leave {
	struct cli *cli;
	const struct vouch_config *config;
	struct vouch_context context;
	struct vouch_deadline deadline; /* of the step at hand */
	struct vouch_error error;
	int is_alone; /* --node: the others go on */
	/* What leave_look() saw. */
	struct vouch_removal cluster;
	struct vouch_cluster_grant grant; /* the last one; epoch 0: none */
	struct vouch_local local;
	struct vouch_probe probes[VOUCH_NODES_MAX];
	struct vouch_losses losses;
	/* What leave_plan() made of it. */
	int is_primary; /* this node ends with a server that takes writes */
	int restarts;	/* ... and has to start it anew for that */
	struct impact impact;
	struct vouch_pg_cleaning cleaning;
};

typedef enum vouch_error_code leave_step(struct leave *it);

/* plan.c. VOUCH_E_STATE: refused. */
leave_step leave_look;
leave_step leave_plan;
/* Does Pacemaker run the servers by vouch's agent? */
int leave_is_run_by_cluster(const struct leave *it);
/* Is this node still the only one that may take writes? */
leave_step leave_primary_check;
/* Notes that this node was seen as the primary under its grant. */
leave_step leave_primary_note;
/* Is there such a note, of this run or of one that was cut off? */
int leave_has_stopped_standbys(const struct leave *it);

/* impact.c: takes the inventory, and fills in `impact` and `cleaning`. */
void leave_impact_name(struct leave *it);

/* resource.c */
leave_step leave_stop_check;
leave_step leave_resource_stop;
leave_step leave_resource_remove;
leave_step leave_records_remove;

/* server.c */
int leave_has_units(const struct leave *it);
/* Will the system start the server at boot? */
int leave_has_service(const struct leave *it);
leave_step leave_units_disable;
leave_step leave_server_release;
leave_step leave_server_start;
leave_step leave_database_clean;
leave_step leave_service_enable;

/* losses.c */
#define LEAVE_LOSSES "losses.txt"
leave_step leave_losses_read;
leave_step leave_losses_keep;

/* files.c */
/* A file of this database in the configuration's directory. */
const char *leave_own_file(const struct leave *it, const char *ending,
			   char path[PATH_MAX]);
leave_step leave_files_remove;

#endif
