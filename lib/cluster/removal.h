/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* Taking a database out of the cluster manager's configuration, for vouch
 * leave. Each actor succeeds where its work is done already. */
#ifndef VOUCH_CLUSTER_REMOVAL_H
#define VOUCH_CLUSTER_REMOVAL_H

#include "cluster/cluster.h"

/* What the configuration has of the database. */
struct vouch_removal {
	int has_resource; /* of vouch's */
	int is_waiting;	  /* ... which has run no server yet (vouch setup) */
	int is_entangled; /* ... which is the guard, or shares a group */
	int is_foreign;	  /* another agent runs the database; its resource stays
			   */
	int has_alert;
	int has_records;
	/* Resources that run where the primary does, with ", " between them. */
	char companions[VOUCH_TEXT_SIZE];
	/* The resource's parameter; empty where it cannot be told. */
	char members[VOUCH_NODES_MAX *
		     (VOUCH_NAME_SIZE + VOUCH_HOST_SIZE + 10)];
};

typedef enum vouch_error_code vouch_removal_step(struct vouch_cluster *,
						 struct vouch_deadline,
						 struct vouch_error *);

struct vouch_removal_ops {
	enum vouch_error_code (*observe)(struct vouch_cluster *,
					 struct vouch_deadline,
					 struct vouch_removal *,
					 struct vouch_error *);
	/* Ties the companions to this node. Then it removes the resource, what
	 * refers to it, its alert and its seal, all in one change. */
	vouch_removal_step *resource_remove;
	/* The grants and all other records, and the nodes' attributes. */
	vouch_removal_step *records_remove;
};

#endif
