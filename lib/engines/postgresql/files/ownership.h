/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* Applies the text "OWNER:GROUP MODE" of an inventory to a file. */
#ifndef VOUCH_ENGINES_POSTGRESQL_FILES_OWNERSHIP_H
#define VOUCH_ENGINES_POSTGRESQL_FILES_OWNERSHIP_H

#include "engines/postgresql/files/tree.h"

/* Returns true if the owner is root or the calling database's user, and the
 * group is one of that user's. Root gives a file to nobody else. */
int vouch__pg_ownership_is_known(const char *ownership);
/* Returns 0 if the text has no mode. */
mode_t vouch__pg_ownership_mode(const char *ownership);
/* Changes only a file that belongs to the database's user. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_ownership_set(const struct vouch_config *config, const char *path,
			const char *ownership, struct vouch_error *error);
/* The same for the data directory, whose group access extends to all files. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_mode_restore(const struct vouch_files *files, const char *path,
		       const char *ownership);

#endif
