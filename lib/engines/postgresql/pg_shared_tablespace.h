/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * Until an upgrade is accepted, a tablespace has the directories of two major
 * versions. pg_basebackup wants an empty one. So it writes to a staging
 * directory inside the tablespace, whose contents then move up.
 */
#ifndef VOUCH_PG_SHARED_TABLESPACE_H
#define VOUCH_PG_SHARED_TABLESPACE_H

#include "engines/postgresql/pg_places.h"

#define VOUCH_PG_STAGING "vouch-base-backup"

/* Points `here` of each tablespace that is not empty to its staging directory.
 */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_tablespaces_stage(struct vouch_pg_places *places,
			    struct vouch_error *error);
/* Moves what was staged into place, and corrects the links. */
VOUCH_MUST_CHECK enum vouch_error_code vouch__pg_tablespaces_unstage(
	const struct vouch_config *config, struct vouch_pg_places *places,
	struct vouch_deadline deadline, struct vouch_error *error);
/* Cuts a staging directory off the path. Returns false if there is none. */
int vouch__pg_staging_strip(char *path);

#endif
