/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * A replication slot for each member on whatever server it follows. A slot serves one
 * connection at a time: as long as an old one of the same member is not ended, the new
 * one waits, and no member acknowledges twice (P6-S1). It also keeps the log for a
 * standby that is away, up to max_slot_wal_keep_size.
 */
#ifndef VOUCH_PG_SLOTS_H
#define VOUCH_PG_SLOTS_H

#include "engines/engine.h"
#include "engines/postgresql/pg_connect.h"

#define VOUCH_PG_SLOT_PREFIX "vouch_"

/* The name of that member's slot, which no other one has: what PostgreSQL takes for a
 * name has no capitals, dots or hyphens. */
void vouch__pg_slot_name(const struct vouch_config *config, const char *member,
			 char name[VOUCH_NAME_SIZE]);
/* Returns true if that is the name of a member's slot. */
int vouch__pg_slot_is_members(const struct vouch_config *config, const char *slot);
/* For whose turn it is to be away (pg_turn.c). No member's slot is called so. */
#define VOUCH_PG_TURN_SLOT "vouchturn"
/* Makes this node's slot on the server behind the connection, unless it is there; one
 * that was given up, as it kept too much, is made anew. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_slot_ensure(const struct vouch_config *config, PGconn *connection,
		      struct vouch_deadline deadline, struct vouch_error *error);
/* Before this node's directory is made a standby of that member's: from now on the member
 * keeps its log for it, though the server may be started much later. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_slot_reserve(const struct vouch_config *config,
		       const struct vouch_member *member,
		       struct vouch_deadline deadline, vouch_tell *tell,
		       struct vouch_error *error);
/* Drops the slot of a node that is no member any more, if nothing uses it. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_slot_forget(const struct vouch_config *config, const char *member,
		      struct vouch_deadline deadline, struct vouch_error *error);
/* Before this node is promoted: a slot for each other member, which keeps the log from
 * the last restart point on. So the former primary finds the end of its own log here
 * when it comes back. Best effort, over a local connection. */
void vouch__pg_slots_expect(const struct vouch_config *config, PGconn *connection,
			    struct vouch_deadline deadline);
/* This node follows another one, so that no member follows this node: its members'
 * slots would only keep the log. Best effort, over a local connection. */
void vouch__pg_slots_leave(const struct vouch_config *config, PGconn *connection,
			   struct vouch_deadline deadline);

#endif
