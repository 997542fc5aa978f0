/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* Other programs that start, stop or promote this node's server. */
#ifndef VOUCH_PG_INVENTORY_MANAGERS_H
#define VOUCH_PG_INVENTORY_MANAGERS_H

#include "engines/postgresql/inventory/inventory.h"

/* Adds an item for each such program that runs on this machine. It needs no
 * connection. A program that manages another server is not listed. */
void vouch__managers_find(const struct vouch_config *config,
			  struct vouch_inventory *inventory);
/* Returns sentences that say how to stop the program of such an item. */
const char *vouch__manager_fix(const struct vouch_item *manager);
/* Fails with VOUCH_E_STATE, the name and the fix while such a program runs. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__managers_check(const struct vouch_config *config,
		      struct vouch_error *error);

#endif
