/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This header declares the upgrade to another major version, and the start
 * of a new history. Call all of it as the database's user. */
#ifndef VOUCH_ENGINES_POSTGRESQL_ADMIN_UPGRADE_H
#define VOUCH_ENGINES_POSTGRESQL_ADMIN_UPGRADE_H

#include "engines/engine.h"
#include "engines/postgresql/checks/checks.h"
#include "engines/postgresql/client/handles.h"
#include "engines/postgresql/inventory/inventory.h"

/* In an upgrade, `from` and `to` differ in pgdata, bindir and config_file. */

/* What the new database must be made with, and what it needs on each node. */
struct vouch_upgrade_needs {
	uint32_t from_major;
	uint32_t to_major;
	uint64_t size_mb;
	char extensions[2 * VOUCH_PATH_SIZE]; /* each with a blank before and
						 after it */
	char libraries[VOUCH_LIST_SIZE]; /* that are preloaded, as the setting
					    has them */
	char superuser[VOUCH_NAME_SIZE];
	char encoding[VOUCH_NAME_SIZE];
	char collate[VOUCH_NAME_SIZE];
	char ctype[VOUCH_NAME_SIZE];
	uint32_t segment_mb;
	int checksums;
	uint32_t timeline; /* the new cluster begins above this one */
	/* " NAME=LSN" for each logical slot: what its consumer had confirmed
	 * before the stop. " NAME=discard" if the loss of changes is confirmed.
	 */
	char slots[3 * VOUCH_PATH_SIZE];
};

struct vouch_upgrade_job {
	struct vouch_config from;
	struct vouch_config to;
	struct vouch_upgrade_needs needs;
	struct vouch_deadline deadline;
	vouch_tell *report; /* may be NULL */
};

/* Asks the running primary. needs.to_major is given; the rest of
 * `needs` and the paths of `to` are filled in. */
enum vouch_error_code vouch__pg_upgrade_plan(struct vouch_upgrade_job *job,
					     struct vouch_error *error);
enum vouch_error_code
vouch__pg_upgrade_needs_ask(const struct vouch_upgrade_job *job,
			    struct vouch_upgrade_needs *needs,
			    struct vouch_error *error);
/* Has this node the programs, the extensions and the room? Changes
 * nothing. */
enum vouch_error_code
vouch__pg_upgrade_node_check(const struct vouch_upgrade_job *job,
			     struct vouch_error *error);
/* Makes the empty directory and the configuration that a base backup
 * needs. After the base backup it adds this node's own files. */
VOUCH_PG_IMPLEMENTS(upgrade_place_make) vouch__pg_upgrade_place_make;
/* Tries all that can be tried while the old server runs. */
enum vouch_error_code
vouch__pg_upgrade_rehearse(const struct vouch_upgrade_job *job,
			   struct vouch_error *error);
/* Makes the new database of the stopped one, beside its place. */
enum vouch_error_code
vouch__pg_upgrade_convert(const struct vouch_upgrade_job *job,
			  uint64_t *system_id, struct vouch_error *error);
/* Moves it into its place, in one step. */
enum vouch_error_code
vouch__pg_upgrade_install(const struct vouch_upgrade_job *job,
			  struct vouch_error *error);
/* Takes away what `rehearse` and `convert` made. */
enum vouch_error_code
vouch__pg_upgrade_tidy(const struct vouch_upgrade_job *job,
		       struct vouch_error *error);
/* Writes the configuration that the new cluster has until it is installed. */
enum vouch_error_code
vouch__pg_upgrade_draft_of(const struct vouch_upgrade_job *job,
			   struct vouch_config *draft,
			   struct vouch_error *error);
/* Removes the cluster, only if it has that identifier and no server
 * runs on it (P6-S1). Success also where no cluster is there. Other
 * files stay, unless the directory `original`, which may be NULL, has
 * the same file, or a configuration file of that name. */
VOUCH_PG_IMPLEMENTS(upgrade_remove) vouch__pg_upgrade_remove;

/* The following names are shared by the files of an upgrade. */

/* In a directory of configuration files that an upgrade made. */
#define VOUCH_PG_UPGRADE_MARK ".made-by-vouch"
/* At the end of the new data directory's name, until it is complete. */
#define VOUCH_PG_UPGRADE_DRAFT ".vouch-upgrade"
/* In the old data directory: the inventory from before the upgrade, and a mark
 * that this node's files were copied to the cluster with that identifier. */
#define VOUCH_PG_UPGRADE_INVENTORY "vouch.inventory"
#define VOUCH_PG_UPGRADE_CARRIED "vouch.copied-to-"

/* Writes the path of a directory's successor: /var/lib/postgresql/17/main
 * for /var/lib/postgresql/15/main, and /srv/db-17 for /srv/db and
 * /srv/db-15. Returns false if it is too long. */
int vouch__pg_upgrade_path(const char *path, uint32_t from, uint32_t to,
			   char made[VOUCH_PATH_SIZE]);
/* Writes the directory of the configuration. Returns false if that is the
 * data directory. */
int vouch__pg_upgrade_settings(const struct vouch_config *config,
			       char path[VOUCH_PATH_SIZE]);
/* Writes the path of the new WAL directory, or "" if it is in the data
 * directory like the old one. */
enum vouch_error_code vouch__pg_upgrade_log(const struct vouch_upgrade_job *job,
					    char path[VOUCH_PATH_SIZE],
					    struct vouch_error *error);
/* Returns true if the file DIRECTORY/NAME exists. */
int vouch__pg_upgrade_has(const char *directory, const char *name);
/* Reads the version that the new programs install by default. Returns false if
 * the extension's control file has none. */
int vouch__pg_upgrade_extension(const struct vouch_upgrade_job *job,
				const char *name,
				char version[VOUCH_NAME_SIZE]);

/* --- The administrator's files --- */

#define VOUCH_PG_JOB_FILES(job, error)                                         \
	VOUCH_FILES(&(job)->to, (job)->deadline, error)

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
vouch__pg_upgrade_tablespaces_remove(const struct vouch_files *files,
				     const char *pgdata, uint32_t major);
/* The work of vouch__pg_upgrade_remove(), without its checks. */
VOUCH_MUST_CHECK enum vouch_error_code vouch__pg_upgrade_cluster_remove(
	const struct vouch_config *config, uint32_t major, const char *original,
	struct vouch_deadline deadline, struct vouch_error *error);

/* --- A server that no client can reach (P6-A1) --- */

typedef enum vouch_error_code
vouch_pg_isolated_work(const struct vouch_config *isolated, void *data,
		       struct vouch_error *error);

/* The WAL of a history that may be abandoned waits until a primary archives it.
 * archive_mode=off would let checkpoints remove that WAL. */
enum vouch_pg_archiving { VOUCH_WAL_WAITS, VOUCH_WAL_IS_ARCHIVED };

/* Starts a stopped cluster so that only `work` can use it, and stops it again.
 * `settings` are further arguments of the server, with NULL at their end. */
VOUCH_MUST_CHECK enum vouch_error_code vouch__pg_isolated_run(
	const struct vouch_config *config, const char *const *settings,
	enum vouch_pg_archiving archiving, struct vouch_deadline deadline,
	vouch_pg_isolated_work *work, void *data, struct vouch_error *error);
/* These are its first and its last part. The second returns `code` if that is
 * an error. */
enum vouch_error_code vouch__pg_isolated_open(const struct vouch_config *config,
					      const char *const *settings,
					      enum vouch_pg_archiving archiving,
					      struct vouch_deadline deadline,
					      struct vouch_error *error);
enum vouch_error_code vouch__pg_isolated_close(
	const struct vouch_config *config, enum vouch_error_code code,
	struct vouch_clean_end *end, struct vouch_error *error);

/*
 * What pg_upgrade leaves to the administrator: the state of logical
 * replication, and a check of the new cluster. Each function queries the
 * running server of `config`.
 */

/* Fails with VOUCH_E_STATE, the name and the fix if there is a prepared
 * transaction, or a subscription's table is in its initial synchronization. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_carry_check(const struct vouch_config *config,
		      struct vouch_deadline deadline,
		      struct vouch_error *error);

/* A new slot in place of an invalidated one would hide the gap from its
 * consumer. The agents create the members' slots. */
/* clang-format off */
#define VOUCH_PG_FROM_CARRIED_SLOTS \
	" FROM pg_replication_slots WHERE NOT temporary" \
	" AND wal_status IS DISTINCT FROM 'lost'" \
	" AND NOT (slot_type = 'physical' AND slot_name ~ '^vouch([0-9]*_|turn$)')" \
	" AND slot_name <> 'pg_conflict_detection'"
/* clang-format on */

/* Lists the statements that restore subscriptions, replication origins and
 * slots. An item's name is the database, and its value is the statement. An
 * item of the kind VOUCH_ITEM_DATABASE has vouch's records instead. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_carry_read(const struct vouch_config *config,
		     struct vouch_deadline deadline,
		     struct vouch_inventory *carry, struct vouch_error *error);
/* Adds the rows of one query in each database, and then those of another. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_carry_query(const struct vouch_config *config, const char *each,
		      const char *last, struct vouch_deadline deadline,
		      struct vouch_inventory *carry, struct vouch_error *error);
VOUCH_MUST_CHECK enum vouch_error_code vouch__pg_carry_write(
	const struct vouch_config *config, struct vouch_deadline deadline,
	const struct vouch_inventory *carry, struct vouch_error *error);

/*
 * Succeeds if the consumer of a logical slot has confirmed every change of its
 * database. `known` is NULL, or a position that the consumer is known to have
 * confirmed. `confirmed` receives the position that was checked. The slot does
 * not move. VOUCH_E_CONFLICT means that there are unconfirmed changes.
 */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_slot_is_consumed(const struct vouch_config *config, const char *slot,
			   const char *known, struct vouch_deadline deadline,
			   char confirmed[VOUCH_NAME_SIZE],
			   struct vouch_error *error);
/* Moves a consumed slot of an isolated server to the end of WAL. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_slot_finish(const struct vouch_config *config, const char *slot,
		      struct vouch_deadline deadline,
		      struct vouch_error *error);

/* Runs amcheck on the system catalogs of every database, and fails at the
 * first finding. Nothing is left in a database. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_catalogs_amcheck(const struct vouch_config *config,
			   struct vouch_deadline deadline,
			   struct vouch_error *error);

/* --- The WAL archive --- */

/* Waits until the files that are ready now are archived. Fails with
 * VOUCH_E_STATE if the archiver fails repeatedly, or makes no progress. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_upgrade_archiver_await(const struct vouch_config *config,
				 struct vouch_deadline deadline,
				 struct vouch_error *error);
/* The same for the stopped old cluster, which it starts with `settings`. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_upgrade_archive_complete(const struct vouch_upgrade_job *job,
				   const char *const *settings,
				   struct vouch_error *error);

/* After a revert: lets the archive get a history file for `skipped` and for the
 * new version's timelines. An old backup then recovers past the revert. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_timelines_bridge(const struct vouch_config *config, uint32_t skipped,
			   struct vouch_error *error);

/* Finds the first timeline above the server's, and above those in the archive
 * of restore_command. The new cluster skips that timeline. The recovery of an
 * old backup stops at the missing number, and never finds the new cluster. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_archived_timeline(const struct vouch_config *config,
			    struct vouch_deadline deadline, uint32_t *timeline,
			    struct vouch_error *error);

/* Recovers a backup as its tool configured it. Any other directory is
 * left as it is. */
VOUCH_PG_IMPLEMENTS(backup_recover) vouch__pg_backup_recover;

/* Replays all WAL, begins a timeline above `old_timeline`, and writes the
 * epoch's row there. No server may be running. The call may be repeated. */
VOUCH_PG_IMPLEMENTS(history_begin) vouch__pg_history_begin;

#endif
