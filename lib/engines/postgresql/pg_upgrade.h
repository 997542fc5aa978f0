/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* What the files of an upgrade (engines/upgrade.h) share. */
#ifndef VOUCH_PG_UPGRADE_H
#define VOUCH_PG_UPGRADE_H

#include "engines/upgrade.h"

/* In a directory of configuration files that an upgrade made. */
#define VOUCH_PG_UPGRADE_MARK ".made-by-vouch"
/* At the end of the new data directory's name, until it is complete. */
#define VOUCH_PG_UPGRADE_DRAFT ".vouch-upgrade"
/* In the old data directory: the inventory from before the upgrade, and a mark
 * that this node's files were copied to the cluster with that identifier. */
#define VOUCH_PG_UPGRADE_INVENTORY "vouch.inventory"
#define VOUCH_PG_UPGRADE_CARRIED "vouch.copied-to-"

#define WORDS(...) ((const char *const[]){ __VA_ARGS__, NULL })

/* --- pg_upgrade_check.c --- */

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
/* Reads the version that the new programs install by default. Returns false if
 * the extension's control file has none. */
int vouch__pg_upgrade_extension(const struct vouch_upgrade_job *job,
				const char *name,
				char version[VOUCH_NAME_SIZE]);

/* --- pg_upgrade.c --- */

/* The new cluster until it is installed. The next call overwrites it. */
const struct vouch_config *
vouch__pg_upgrade_draft(const struct vouch_upgrade_job *job);

/* --- pg_upgrade_files.c --- */

/* Returns true if that major version no longer has the setting. */
int vouch__pg_upgrade_lacks(uint32_t major, const char *setting);
/* Returns true if PostgreSQL or vouch creates that path in a data directory. */
int vouch__pg_upgrade_is_own(const char *path);
/* Copies the administrator's files from one directory to another. The copied
 * settings name `pgdata` as the data directory. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_upgrade_files_copy(const struct vouch_upgrade_job *job,
			     const char *from, const char *to,
			     const char *pgdata, struct vouch_error *error);
/* Makes the settings that name the draft name the new data directory. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_upgrade_draft_rename(const struct vouch_upgrade_job *job,
			       const char *draft, struct vouch_error *error);
/* Gives a directory the group and mode of another one. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_upgrade_access_copy(const struct vouch_upgrade_job *job,
			      const char *from, const char *to,
			      struct vouch_error *error);
/* Removes the new version's directory from each tablespace of `pgdata`. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_upgrade_tablespaces_remove(const struct vouch_upgrade_job *job,
				     const char *pgdata,
				     struct vouch_error *error);
/* The work of vouch_upgrade_ops.remove, without its checks. */
VOUCH_MUST_CHECK enum vouch_error_code vouch__pg_upgrade_cluster_remove(
	const struct vouch_config *config, uint32_t major, const char *original,
	struct vouch_deadline deadline, struct vouch_error *error);

/* --- pg_anew.c --- */

typedef enum vouch_error_code
vouch_pg_isolated_work(const struct vouch_config *isolated, void *data,
		       struct vouch_error *error);

/* Starts a stopped cluster so that only `work` can use it, and stops it again.
 * `settings` are further arguments of the server, with NULL at their end. */
VOUCH_MUST_CHECK enum vouch_error_code vouch__pg_isolated_run(
	const struct vouch_config *config, const char *const *settings,
	struct vouch_deadline deadline, vouch_pg_isolated_work *work,
	void *data, struct vouch_error *error);

#endif
