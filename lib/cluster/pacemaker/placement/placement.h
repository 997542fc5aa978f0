/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * These functions read from the CIB what keeps the database or its primary on a
 * node, or off a node.
 */
#ifndef VOUCH_CLUSTER_PACEMAKER_PLACEMENT_PLACEMENT_H
#define VOUCH_CLUSTER_PACEMAKER_PLACEMENT_PLACEMENT_H

#include <libxml/tree.h>

#include "cluster/cluster.h"

/* --- cib_obstacles.c ------------------------------------------------------ */

/* Each leaves `found` as it is where nothing is in the way. `node` is an
 * element of <nodes>. */

/* Of the resource as a whole. */
void vouch__obstacle_of_resource(const xmlNode *cib, const xmlNode *primitive,
				 struct vouch_obstacle *found);
/* Of the resource on that node. */
void vouch__obstacle_on_node(const xmlNode *cib, const xmlNode *primitive,
			     const xmlNode *node, struct vouch_obstacle *found);
/* The id of vouch's own ban of a blocked primary begins with this text. */
#define VOUCH_GIVES_WAY "vouch-gives-way-"
int vouch__node_gives_way(const xmlNode *cib, const xmlNode *primitive,
			  const xmlNode *node);
/* Devices are configured for that node, and the fencer can use none. */
void vouch__obstacle_to_fencing(const xmlNode *cib, const xmlNode *node,
				struct vouch_obstacle *found);

/*
 * An address that follows the primary with an infinite stickiness holds the
 * primary where it is. No constraint for another node outweighs that, so the
 * promoted role has to be banned from its node as well (P6-A2).
 */

/* The node where the primary is held so, as a text of `cib`. NULL: nothing
 * holds it, there is none, or it is on the node `wanted`. */
const char *vouch__cib_sticky_primary(const xmlNode *cib, const char *resource,
				      const char *wanted);
/* The resource's own stickiness; 0 where none is set, or a rule decides. */
int vouch__cib_stickiness_read(const xmlNode *cib, const char *resource);

/* --- cib_simulate.c ------------------------------------------------------- */

/* VOUCH_E_STATE: the scheduler would not promote the resource there, or would
 * leave another one stopped for it; the error names the cause and what to run.
 * Any other error: the scheduler did not answer. The simulated constraint stays
 * in `cib`, which is the caller's. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__cib_primary_simulate(xmlNode *cib, const char *resource,
			    const char *node, struct vouch_error *error);

#endif
