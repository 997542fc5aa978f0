/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * A node announces a change that gets no majority: `vouch leave`, a site's
 * takeover, or a site's loss. The announcement is a record of the CIB. Each
 * member's agent copies it to the state directory at a probe, and publishes it
 * in its testimony.
 *
 * A power failure may erase the change from the members' CIBs. Rules 700 and
 * 763 then require the announcing node as a witness (P6-S1).
 */
#ifndef VOUCH_RECORDS_PEERS_ANNOUNCEMENT_H
#define VOUCH_RECORDS_PEERS_ANNOUNCEMENT_H

#include "kernel/facts/witness.h"
#include "records/context.h"

#define VOUCH_NAMED_ANNOUNCEMENT "announcement"

struct vouch_announcement {
	uint64_t epoch; /* the newest epoch before the change; 0: none */
	char node[VOUCH_NAME_SIZE]; /* empty: any member */
};
extern const struct vouch_shape vouch__announcement_shape;

/* Returns true if a stored copy is a receipt for that announcement. */
int vouch__announcement_includes(const struct vouch_announcement *copy,
				 const struct vouch_announcement *announcement);

/* Adds the announcement to the facts of each member that it covers. */
void vouch__announcement_add(const struct vouch_config *config,
			     const struct vouch_announcement *announcement,
			     struct vouch_node_witness *members);

/* Records the announcement in the CIB. NULL withdraws it. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__announcement_write(struct vouch_context *context,
			  const struct vouch_announcement *announcement,
			  struct vouch_error *error);

/* Copies the CIB's announcement to the state directory. Returns
 * VOUCH_E_NOT_FOUND if there is none, or if a promotion has followed it. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__announcement_store(struct vouch_context *context,
			  struct vouch_error *error);

/* Reads this node's copy. An unreadable copy covers every member and epoch. */
void vouch__announcement_load(const struct vouch_config *config,
			      struct vouch_announcement *announcement);

/* Removes a copy that is outdated or withdrawn. The primary of `epoch` must
 * have been seen to accept writes, which shows that the CIB is current. */
void vouch__announcement_expire(struct vouch_context *context, uint64_t epoch);

#endif
