/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * The nodes that this node has seen leave the member list (P6-S1).
 *
 * After a power failure, an old CIB may list them again. Rule 700 must then not
 * count them, because later grants needed only a majority of the other members.
 * A node that was really added again leaves this record once a primary is seen.
 */
#ifndef VOUCH_RECORDS_PEERS_REMOVED_MEMBERS_H
#define VOUCH_RECORDS_PEERS_REMOVED_MEMBERS_H

#include "cluster/cluster.h"
#include "common/config.h"
#include "common/shape.h"

struct vouch_removed {
	uint32_t count; /* the oldest comes first */
	char names[VOUCH_NODES_MAX][VOUCH_NAME_SIZE];
};
extern const struct vouch_shape vouch__removed_shape;

int vouch__removed_has(const struct vouch_removed *removed, const char *name);

VOUCH_MUST_CHECK enum vouch_error_code
vouch__removal_record(const struct vouch_config *config, const char *name,
		      struct vouch_error *error);

/* Lists the recorded nodes that are members again, unless the journal's newest
 * grant has them. That grant may be NULL. A damaged record could have named any
 * node, so it lists all members. */
void vouch__returned_load(const struct vouch_config *config,
			  const struct vouch_cluster_grant *newest,
			  struct vouch_removed *returned);

/* The caller has seen that the member list is current. Returns true if the
 * record has changed. */
int vouch__returned_confirm(const struct vouch_config *config);

#endif
