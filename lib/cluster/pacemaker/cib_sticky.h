/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * An address that follows the primary with an infinite stickiness holds the
 * primary where it is. No wish for another node outweighs that: the primary's
 * role has to be banned from its node as well (P6-A2).
 */
#ifndef VOUCH_CLUSTER_PACEMAKER_CIB_STICKY_H
#define VOUCH_CLUSTER_PACEMAKER_CIB_STICKY_H

#include <libxml/tree.h>

/* The node where the primary is held so, as a text of `cib`. NULL: nothing
 * holds it, there is none, or it is on the node `wanted`. */
const char *vouch__cib_sticky_primary(const xmlNode *cib, const char *resource,
				      const char *wanted);
/* The resource's own stickiness; 0 where none is set, or a rule decides. */
int vouch__cib_stickiness_read(const xmlNode *cib, const char *resource);

#endif
