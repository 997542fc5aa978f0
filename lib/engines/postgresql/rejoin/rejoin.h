/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This header declares how a diverged data directory is examined, saved,
 * rewound or re-cloned. */
#ifndef VOUCH_ENGINES_POSTGRESQL_REJOIN_REJOIN_H
#define VOUCH_ENGINES_POSTGRESQL_REJOIN_REJOIN_H

#include "common/config.h"
#include "engines/engine.h"
#include "engines/postgresql/client/credentials.h"

struct vouch_inventory;
struct vouch_pg_places;
struct vouch_pg_search;

/* What rewinding and copying share. */

enum { VOUCH_PG_SOURCE_ROOM = 3 * (VOUCH_PATH_SIZE + 64) + VOUCH_PG_TLS_ROOM };

/* The member's server in libpq's key='value' form, for the database's tools.
 * Members' hosts were checked to be plain. */
VOUCH_MUST_CHECK enum vouch_error_code vouch__pg_source_make(
	const struct vouch_config *config, const struct vouch_member *member,
	char text[VOUCH_PG_SOURCE_ROOM], struct vouch_error *error);

/* With these, a program notices within 30 seconds that its source is gone. */
#define VOUCH_PG_KEEPALIVES                                                    \
	" keepalives_idle=10 keepalives_interval=5 keepalives_count=4 "        \
	"tcp_user_timeout=30000"

/* pg_rewind calls these functions on the primary. */
#define VOUCH_PG_REWIND_FUNCTIONS                                              \
	"pg_ls_dir(text, boolean, boolean), pg_stat_file(text, boolean), "     \
	"pg_read_binary_file(text), "                                          \
	"pg_read_binary_file(text, bigint, bigint, boolean)"
/* The SQL for whether a role may call them all. NULL: the role is missing. */
#define VOUCH_PG_MAY_REWIND(role)                                              \
	"(SELECT bool_and(has_function_privilege(r.oid, f, 'EXECUTE'))"        \
	" FROM pg_roles r, regexp_split_to_table('" VOUCH_PG_REWIND_FUNCTIONS  \
	"', ', (?=pg_)') f WHERE rolname = " role ")"

/* Never under a running server, whatever was seen a moment ago (P6-A1). */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_vacancy_check(const struct vouch_config *config,
			struct vouch_error *error);

/* Returns YES if this data directory, which diverged at that point, can be
 * rewound to that member. With NO, `why` has the reason. */
enum vouch_answer vouch__pg_rewind_possible(const struct vouch_config *config,
					    const struct vouch_member *member,
					    uint32_t fork_timeline,
					    uint64_t fork_lsn,
					    struct vouch_deadline deadline,
					    struct vouch_error *why);

/* Waits until the member can be the source of a rewind. It changes no file. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_rewind_prepare(const struct vouch_config *config,
			 const struct vouch_member *member,
			 struct vouch_deadline deadline, vouch_tell *report,
			 struct vouch_error *error);
/* Builds a complete draft (files/draft.h) by rewinding a copy of the data
 * directory, or with `in_place` the directory's own files. It fails if
 * pg_rewind has done nothing, or if the server would lack WAL and has no
 * restore_command. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_rewind_draft(const struct vouch_config *config,
		       const struct vouch_member *member,
		       const struct vouch_pg_places *places, int in_place,
		       uint64_t fork_lsn, struct vouch_deadline deadline,
		       vouch_tell *report, struct vouch_error *error);

/* Queries the position up to which the primary has flushed its WAL. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_flushed_query(const struct vouch_config *config,
			const struct vouch_member *primary, uint64_t *lsn,
			struct vouch_error *error);
/* Copies the primary's WAL into a rewound directory, from `from` to the point
 * where that directory becomes consistent. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_rewind_wal_fetch(const struct vouch_config *config,
			   const struct vouch_member *primary, uint64_t from,
			   struct vouch_deadline deadline,
			   struct vouch_error *error);

/* Returns the size of the member's databases, as far as vouch's role may query
 * it, or 0. */
uint64_t vouch__pg_databases_size(const struct vouch_config *config,
				  const struct vouch_member *member,
				  struct vouch_deadline deadline);

/* Adds this node's and the member's places, and checks that a base backup can
 * fill them. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_copy_check(const struct vouch_config *config,
		     const struct vouch_member *member,
		     struct vouch_deadline deadline,
		     struct vouch_pg_places *places, struct vouch_error *error);

/* The sources of a new data directory. Each is tried if the one before fails.
 */
struct vouch_pg_clone {
	int restores;			    /* with clone_command */
	const struct vouch_member *standby; /* may be NULL */
	const struct vouch_member *primary;
	int in_place; /* the old files go first */
	vouch_tell *report, *warn;
};

/* Returns true if clone_command reuses the files in its target directory. */
static inline int vouch__pg_restores_delta(const struct vouch_config *config)
{
	return strstr(config->clone_command, "--delta") != NULL;
}

/* Builds a complete draft from these sources. Updates the places first. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_copy_draft(const struct vouch_files *files,
		     const struct vouch_pg_clone *clone,
		     struct vouch_pg_places *places);
/* Does so with clone_command. The replay creates a new tablespace in its
 * location, so tablespaces need `in_place`. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_restore_draft(const struct vouch_files *files,
			const struct vouch_pg_clone *clone,
			struct vouch_pg_places *places);

/* Returns the LSN at which backup_label makes the replay start, or 0. */
uint64_t vouch__pg_label_start(const struct vouch_config *config);
/* Verifies the draft that `files` describes, and removes its manifest. A backup
 * that was restored need not have a manifest, nor its WAL. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_manifest_verify(const struct vouch_files *files, int is_restored);

/* Fails unless the draft has the file of every permanent relation, or its WAL
 * will create or remove that file. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_relations_verify(const struct vouch_files *files);
/* The same after a replay. `before` has the gaps from before that replay. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_replay_verify(const struct vouch_files *files,
			struct vouch_pg_search *before);

/* Writes the name that a copy to `path` has until it is complete. */
enum vouch_error_code vouch__pg_keep_draft(const char *path, char *draft,
					   size_t size,
					   struct vouch_error *error);

/* Copies the data directory to the new directory `path`. Until the copy is
 * complete and on disk, its name ends in VOUCH_PG_KEEP_DRAFT. The next call
 * removes such a draft. */
enum vouch_error_code vouch__pg_keep(const struct vouch_config *config,
				     const char *path,
				     struct vouch_deadline deadline,
				     vouch_tell *report,
				     struct vouch_error *error);

/* Counts the unlogged tables that have rows here, or may have had them. */
size_t vouch__pg_unlogged_count(const struct vouch_config *config,
				int has_diverged);
/* Fails if the primary lacks the directory of that mount point. pg_rewind would
 * try to remove the directory, and fail halfway. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_mount_check(const struct vouch_config *config,
		      const struct vouch_member *primary, const char *name,
		      struct vouch_deadline deadline,
		      struct vouch_error *error);
/* Lists the administrator's slots on this node. An item's detail explains why
 * the slot is no loss, or is empty. Without a divergence, fork_lsn is
 * UINT64_MAX. */
VOUCH_MUST_CHECK enum vouch_error_code vouch__pg_dropped_slots_list(
	const struct vouch_config *config, const struct vouch_member *primary,
	uint64_t fork_lsn, struct vouch_deadline deadline,
	struct vouch_inventory *slots, struct vouch_error *error);
/* Adds the administrator's physical slots. An item's value is the format of the
 * slot's file. */
void vouch__pg_kept_slots_list(const struct vouch_config *config,
			       struct vouch_inventory *slots);
/* Creates such a slot without a position, while no server can start. The caller
 * syncs the data directory. A format of another major version is skipped. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_slot_restore(const struct vouch_config *config, const char *name,
		       const char *format, struct vouch_error *error);

/* --- the diverged commits ------------------------------------------------- */

/*
 * The commits that only one node has: those in its WAL after the point where it
 * diverged from the primary (P6-S2). They are only reported; no decision uses
 * them.
 */

enum vouch_row_change {
	VOUCH_ROW_INSERTED,
	VOUCH_ROW_UPDATED,
	VOUCH_ROW_DELETED,
	VOUCH_ROW_CHANGES
};

/* Commit times in UTC, "2031-01-31T23:59:59.123456Z". Empty: no commit. */
enum { VOUCH_COMMIT_TIME_SIZE = 40 };
struct vouch_commit_times {
	char first[VOUCH_COMMIT_TIME_SIZE];
	char last[VOUCH_COMMIT_TIME_SIZE];
};

/* With so many new rows, all blocks from the first to the last one are read. */
enum { VOUCH_PG_TIDS_MAX = 1 << 20 };

struct vouch_branch_table {
	/* A name that cannot be read is a number: "file 16402". */
	char database[VOUCH_NAME_SIZE];
	char schema[VOUCH_NAME_SIZE];
	char name[VOUCH_NAME_SIZE];
	int is_internal; /* a catalog, or the long values of another table */
	uint64_t rows[VOUCH_ROW_CHANGES];
	struct vouch_commit_times times;
	/* After `keep`: the file with the new rows, or why there is none. */
	char rows_file[VOUCH_NAME_SIZE];
	uint64_t rows_kept;
	int has_all_rows; /* the file has the unchanged rows too, and no ctid */
	char not_kept[VOUCH_TEXT_SIZE];
	/* For the engine: where the table is, and its new rows. */
	uint32_t space_id, database_id, file_id;
	uint32_t first_block, last_block;
	struct vouch_pg_tid {
		uint32_t block, item;
	} * tids;
	size_t tid_count; /* it stops growing at VOUCH_PG_TIDS_MAX */
};

struct vouch_branch_log;

struct vouch_diverged {
	uint64_t commits;
	struct vouch_commit_times times;
	/* 0: the node has not kept all of the WAL that these commits wrote. The
	 * numbers may be too low then. */
	int is_whole;
	int changes_definitions; /* tables were created, altered or dropped */
	/* These identify the WAL that was read. */
	uint32_t timeline;
	uint64_t fork_lsn, log_end;
	size_t table_count;
	struct vouch_branch_table *tables; /* ordered by name */
	struct vouch_branch_log *log;	   /* the engine's own */
};

/* Reads files only, so a server that receives nothing may be running.
 * Call `release` in any case. */
enum vouch_error_code
vouch__pg_branch_read(const struct vouch_config *config,
		      const struct vouch_directory *directory,
		      uint64_t fork_lsn, struct vouch_diverged *branch,
		      struct vouch_error *error);
/* Writes the WAL, the list of changes and the rows into `folder`, which is
 * empty and has no links in its path. No server may be running. A file that
 * cannot be written is an error. Rows that cannot be read are none: their
 * table's entry has the cause. */
enum vouch_error_code vouch__pg_branch_keep(const struct vouch_config *config,
					    struct vouch_diverged *branch,
					    const char *folder,
					    struct vouch_deadline deadline,
					    struct vouch_error *error);
/* Allocates an empty `log`. Returns false without memory. */
int vouch__pg_branch_log_make(struct vouch_diverged *branch);
void vouch__pg_branch_release(struct vouch_diverged *branch);

#endif
