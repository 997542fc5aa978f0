/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* The checks before an upgrade (engines/upgrade.h). */
#ifndef VOUCH_PG_UPGRADE_H
#define VOUCH_PG_UPGRADE_H

#include "engines/upgrade.h"

/* In a directory of configuration files that an upgrade made. */
#define VOUCH_PG_UPGRADE_MARK ".made-by-vouch"
/* At the end of the new data directory's name, until it is complete. */
#define VOUCH_PG_UPGRADE_DRAFT ".vouch-upgrade"

enum vouch_error_code vouch__pg_upgrade_plan(struct vouch_upgrade_job *job,
					     struct vouch_error *error);
enum vouch_error_code
vouch__pg_upgrade_node_check(const struct vouch_upgrade_job *job,
			     struct vouch_error *error);

/* Where a directory's successor lies: /var/lib/postgresql/17/main for
 * /var/lib/postgresql/15/main, /srv/db-17 for /srv/db and /srv/db-15. 0: too
 * long. */
int vouch__pg_upgrade_path(const char *path, uint32_t from, uint32_t to,
			   char made[VOUCH_PATH_SIZE]);
/* The directory of the configuration. 0: it is in the data directory. */
int vouch__pg_upgrade_settings(const struct vouch_config *config,
			       char path[VOUCH_PATH_SIZE]);
/* Where the new log is to lie; "": in the data directory, as the old one. */
enum vouch_error_code vouch__pg_upgrade_log(const struct vouch_upgrade_job *job,
					    char path[VOUCH_PATH_SIZE],
					    struct vouch_error *error);
/* Is there a file DIRECTORY/NAME? */
int vouch__pg_upgrade_has(const char *directory, const char *name);

#endif
