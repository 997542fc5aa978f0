/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * The files that a server's configuration names. The configuration files are
 * parsed, because the server may be stopped, and because its views leave
 * out includes that have no setting, and @file lists.
 *
 * The detail of a FILE item is the name of the setting or directive that names
 * the file. VOUCH_NOT_IN_USE follows if another setting turns the feature off.
 */
#ifndef VOUCH_PG_INVENTORY_NAMED_H
#define VOUCH_PG_INVENTORY_NAMED_H

#include <limits.h>

#include "engines/postgresql/inventory/inventory.h"
#include "engines/postgresql/pg_conf_files.h"

#define VOUCH_NOT_IN_USE ", not in use"
#define VOUCH_MISSING "missing"

enum { VOUCH_OWNERSHIP_SIZE = 2 * VOUCH_NAME_SIZE + 16 };

/* Lists FILE, DIRECTORY, LINK and MOUNT without a connection to the server. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__inventory_take_files(const struct vouch_config *config,
			    struct vouch_inventory *inventory,
			    struct vouch_error *error);

/* Writes "OWNER:GROUP MODE" or VOUCH_MISSING. Links are followed. */
void vouch__ownership_read(const char *path, char text[VOUCH_OWNERSHIP_SIZE]);
/* Returns the rest of `path` below `directory`, or NULL if it is elsewhere. */
const char *vouch__path_below(const char *path, const char *directory);
/* Adds DIRECTORY, LINK and MOUNT. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__layout_list(const struct vouch_config *config,
		   struct vouch_inventory *inventory,
		   struct vouch_error *error);

#endif
