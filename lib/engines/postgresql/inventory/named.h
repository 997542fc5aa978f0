/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * The files that a server's configuration names. The configuration files are
 * parsed here, because the server may be stopped, and because its views leave
 * out includes that have no setting, and @file lists.
 *
 * The detail of a FILE item is the name of the setting or directive that names
 * the file. VOUCH_NOT_IN_USE follows if another setting turns the feature off.
 */
#ifndef VOUCH_PG_INVENTORY_NAMED_H
#define VOUCH_PG_INVENTORY_NAMED_H

#include <limits.h>

#include "engines/postgresql/inventory/inventory.h"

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
/* Makes `name` absolute, and removes "." and "..", as PostgreSQL does. Returns
 * false if the result is too long. */
int vouch__path_resolve(const char *directory, const char *name,
			char path[PATH_MAX]);

/* The rest is for the collector. */
struct vouch_named {
	const struct vouch_config *config;
	struct vouch_inventory *inventory;
	struct vouch_inventory
		settings;  /* SETTING items; the last one counts */
	int is_incomplete; /* a path was too long */
};

/* Adds a FILE item once. Returns false if it was there, or is vouch's own. */
int vouch__named_add(struct vouch_named *named, const char *path,
		     const char *named_by);
/* Adds postgresql.conf or the like with its includes, and reads its settings.
 */
void vouch__named_settings_read(struct vouch_named *named, const char *path,
				const char *named_by);
/* Adds pg_hba.conf or pg_ident.conf with its includes and @file lists. */
void vouch__named_rules_read(struct vouch_named *named, const char *path,
			     const char *named_by);
/* Adds DIRECTORY, LINK and MOUNT. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__layout_list(const struct vouch_config *config,
		   struct vouch_inventory *inventory,
		   struct vouch_error *error);

#endif
