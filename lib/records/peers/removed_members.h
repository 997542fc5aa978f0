/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * The nodes that this node has seen leave the member list (P6-S1).
 *
 * After a power failure, an old CIB may list them again. Rule 700 must then not
 * count them, because later grants needed only a majority of the other members.
 * A node that was really added again leaves this record once a primary is seen.
 * The node of the latest removal also needs a grant that names it.
 */
#ifndef VOUCH_RECORDS_PEERS_REMOVED_MEMBERS_H
#define VOUCH_RECORDS_PEERS_REMOVED_MEMBERS_H

#include "common/shape.h"
#include "records/context.h"

/* The CIB has this record while `vouch member remove` lacks the members'
 * testimony. It has the shape below, and only `last`. */
#define VOUCH_NAMED_REMOVAL "removal"

struct vouch_removed {
	uint32_t count; /* the oldest comes first */
	char names[VOUCH_NODES_MAX][VOUCH_NAME_SIZE];
	char last[VOUCH_NAME_SIZE]; /* the latest removal, until it is undone */
};
extern const struct vouch_shape vouch__removed_shape;

/* Returns true for the grant's holder, and for its contract's members. */
int vouch__grant_names(const struct vouch_cluster_grant *grant,
		       const char *name);
int vouch__removed_has(const struct vouch_removed *removed, const char *name);

VOUCH_MUST_CHECK enum vouch_error_code
vouch__removal_record(const struct vouch_config *config, const char *name,
		      struct vouch_error *error);

/* Records the removal that the CIB names. VOUCH_E_NOT_FOUND: there is none. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__removal_store(struct vouch_context *context, struct vouch_error *error);

/* Lists the recorded nodes that are members again, unless the journal's newest
 * grant has them. That grant may be NULL. A damaged record could have named any
 * node, so it lists all members. */
void vouch__returned_load(const struct vouch_config *config,
			  const struct vouch_cluster_grant *newest,
			  struct vouch_removed *returned);

/* The caller has seen the primary of that grant, so the member list is current.
 * Returns true if the record has changed. */
int vouch__returned_confirm(const struct vouch_config *config,
			    const struct vouch_cluster_grant *newest);

#endif
