/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * A base backup and pg_rewind replace the whole data directory with the
 * primary's. The layout lists what is put back afterwards. It is an inventory
 * whose names are relative to the data directory:
 *
 *   DIRECTORY  the data directory's owner and mode
 *   LINK       a symbolic link
 *   SLOT       a physical replication slot, by its name
 *   FILE       a file or directory; the detail is one of the three below
 *
 * The layout and the saved files are in the state directory, so that a command
 * that was interrupted still finds them.
 */
#ifndef VOUCH_COMMANDS_LAYOUT_H
#define VOUCH_COMMANDS_LAYOUT_H

#include "engines/postgresql/files/tree.h"
#include "engines/postgresql/inventory/inventory.h"

#define LAYOUT_OWN "own"     /* replaces the primary's file */
#define LAYOUT_EXTRA "extra" /* kept aside if the primary has such a file */
#define LAYOUT_OWNERSHIP                                                       \
	"ownership" /* the primary's file gets owner and mode */

/* Appends [kind, name, value, detail] to a JSON array. */
void item_encode(struct json_object *list, const struct vouch_item *item);
void items_decode(struct json_object *list, struct vouch_inventory *inventory);
/* Returns true if PostgreSQL itself manages that path of the data directory. */
int layout_is_data(const char *name);

/* Copies the node's own files out of the data directory, and records the
 * layout, which is pending from then on. */
VOUCH_MUST_CHECK enum vouch_error_code
layout_save(const struct vouch_config *config,
	    const struct vouch_inventory *layout, struct vouch_error *error);
VOUCH_MUST_CHECK enum vouch_error_code
layout_record(const struct vouch_config *config,
	      const struct vouch_inventory *layout, struct vouch_error *error);
/* Adds the items of the last layout, pending or not, if there is one. */
void layout_read(const struct vouch_config *config,
		 struct vouch_inventory *layout);
int layout_is_pending(const struct vouch_config *config);
/* Applies the pending layout, if there is one. It can be repeated. */
VOUCH_MUST_CHECK enum vouch_error_code
layout_restore(const struct vouch_config *config, struct vouch_error *error);
/* Removes the saved files, once the data directory is complete. */
VOUCH_MUST_CHECK enum vouch_error_code
layout_finish(const struct vouch_config *config, struct vouch_error *error);

enum { LAYOUT_WORK_MS = 24 * 3600 * 1000 };

#define LAYOUT_FILES(config, error)                                            \
	VOUCH_FILES(config, vouch__deadline_in(LAYOUT_WORK_MS), error)

#endif
