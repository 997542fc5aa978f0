/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* What only the primary has, and so stays behind when another node is promoted.
 */
#ifndef VOUCH_PG_INVENTORY_LEFT_BEHIND_H
#define VOUCH_PG_INVENTORY_LEFT_BEHIND_H

#include "engines/postgresql/inventory/inventory.h"

struct vouch_handover {
	const struct vouch_config *config; /* has both members */
	const struct vouch_member *from;
	const struct vouch_member *to;	     /* NULL: not known yet */
	const struct vouch_inventory *local; /* of this node, in any role */
	struct vouch_deadline deadline;
};

/*
 * Adds these items to `left`, and sets is_listed for each kind that is
 * complete:
 *
 * - UNLOGGED: a relation that is not known to be empty; "has data" or "";
 *   "table", "sequence", or "column sequence" if an unlogged table owns it.
 * - DATABASE: one with such tables that `local` lacks; "has data" or "".
 * - SLOT: an administrator's slot that `to` lacks; "physical" or "logical".
 */
void vouch__left_behind_list(const struct vouch_handover *handover,
			     struct vouch_inventory *left);

#endif
