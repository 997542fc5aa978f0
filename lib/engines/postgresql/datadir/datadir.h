/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This header declares the access to the files of a data directory. None of
 * these functions needs a running server. */
#ifndef VOUCH_ENGINES_POSTGRESQL_DATADIR_DATADIR_H
#define VOUCH_ENGINES_POSTGRESQL_DATADIR_DATADIR_H

#include "common/config.h"
#include "engines/engine.h"

/* Files of the data directory: short reads, durable writes, durable removal.
 * Names are relative to the directory; symbolic links are not followed. */

/* Joins arrays of char and string literals, and returns `to`. This compiles
 * only if every text fits, so the result is never truncated. */
#define VOUCH_PG_JOIN(to, first, second) VOUCH_PG_JOIN3(to, first, second, "")
#define VOUCH_PG_JOIN3(to, first, second, third)                               \
	vouch__pg_join(to,                                                     \
		       VOUCH_PG_FITS(to, VOUCH_SIZE(first) +                   \
						 VOUCH_SIZE(second) +          \
						 VOUCH_SIZE(third) - 2),       \
		       first, second, third)
#define VOUCH_PG_FITS(to, size)                                                \
	(VOUCH_SIZE(to) + 0 * sizeof(char[VOUCH_SIZE(to) >= (size) ? 1 : -1]))
char *vouch__pg_join(char *to, size_t size, const char *first,
		     const char *second, const char *third);

/* Opens the data directory; *fd is the caller's to close. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_directory_open(const struct vouch_config *config, int *fd,
			 struct vouch_error *error);
/* Locks the data directory ("."), or one of its subdirectories. After a
 * success, closing *lock releases the lock. A failure leaves none to close. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_directory_lock(const struct vouch_config *config, const char *name,
			 struct vouch_deadline deadline, int *lock,
			 struct vouch_error *error);
/* Up to `room` bytes from the beginning of the file. VOUCH_E_NOT_FOUND. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_file_read(const struct vouch_config *config, const char *name,
		    void *buffer, size_t room, size_t *length,
		    struct vouch_error *error);
/* The same for a text, which gets a terminating zero. It is empty after an
 * error. */
VOUCH_MUST_CHECK VOUCH_PG_IMPLEMENTS(text_read) vouch__pg_text_read;
/* Returns true if the file contains exactly this short text. */
int vouch__pg_file_is(const struct vouch_config *config, const char *name,
		      const char *wanted);
/* Both return false if an error hides whether the file is there. */
int vouch__pg_file_exists(const struct vouch_config *config, const char *name);
int vouch__pg_file_is_missing(const struct vouch_config *config,
			      const char *name);
/* Returns true if the directory is empty or missing. One that cannot be read is
 * not empty. */
int vouch__pg_directory_is_empty(const char *path);
/* The server sets a directory's permissions, which only the owner can do. */
int vouch__pg_is_own_directory(const struct vouch_config *config,
			       const char *place);
/* Old content or new content, never a third; durable when it returns. */
VOUCH_MUST_CHECK VOUCH_PG_IMPLEMENTS(file_replace) vouch__pg_file_replace;
/* Present (empty when it was not) and durable. */
VOUCH_MUST_CHECK VOUCH_PG_IMPLEMENTS(file_ensure) vouch__pg_file_ensure;
/* Creates standby.signal where the caller has another outcome to report. A
 * failure is only logged: each start by vouch creates the file first (P6-A3).
 */
void vouch__pg_standby_signal_try(const struct vouch_config *config);
/* Gone, durably; success when it was not there. */
VOUCH_MUST_CHECK VOUCH_PG_IMPLEMENTS(file_remove) vouch__pg_file_remove;

/*
 * One table has everything that differs between the major versions of
 * PostgreSQL. A new version needs a row there, and an entry in
 * tests/unit/test_pg_majors, which checks the row against a real server. A
 * version without a row is refused.
 */

/* Room for the control file of every major; the file itself is longer. */
enum { VOUCH_PG_CONTROL_SIZE = 312 };

struct vouch_pg_major {
	int number;
	/* global/pg_control: its format, and where the fields are that move. */
	uint32_t control_version;
	uint16_t min_recovery_at;
	uint16_t required_at; /* max_connections, and its sisters behind it */
	uint16_t block_size_at;
	uint16_t segment_size_at;
	uint16_t data_checksums_at;
	uint16_t checksum_at;
	/* WAL pages. */
	uint16_t page_magic;
	uint16_t page_overwrites; /* flag: an abandoned record was written over
				   */
	uint16_t page_flags;	  /* all that are defined */
};

/* NULL when vouch does not know that major. */
const struct vouch_pg_major *vouch__pg_major_find(int number);
/* Reads the major version of the data directory. VOUCH_E_NOT_FOUND means
 * that there is no database. VOUCH_E_MALFORMED means that the version is not
 * supported, and the error names those that are. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_major_read(const struct vouch_config *config,
		     const struct vouch_pg_major **major,
		     struct vouch_error *error);
/* Checks that vouch supports the database here, with the errors of
 * vouch__pg_major_read(). */
VOUCH_MUST_CHECK VOUCH_PG_IMPLEMENTS(version_check) vouch__pg_version_check;
/* Returns true if the data directory has this major version or a later one. */
int vouch__pg_major_is_at_least(const struct vouch_config *config, int number);
/* Returns true if that major version has the setting. A server does not
 * start with an unknown one. */
int vouch__pg_major_has_setting(const struct vouch_pg_major *major,
				const char *name);

/*
 * global/pg_control is read without the server. Its layout is that of the
 * directory's major version on a 64-bit little-endian machine. Any other
 * version, size or byte order is refused.
 */

/* The state of the cluster, as pg_control records it. */
enum vouch_pg_state {
	VOUCH_PG_STARTING_UP = 0,
	VOUCH_PG_SHUT_DOWN = 1,
	VOUCH_PG_SHUT_DOWN_IN_RECOVERY = 2,
	VOUCH_PG_SHUTTING_DOWN = 3,
	VOUCH_PG_IN_CRASH_RECOVERY = 4,
	VOUCH_PG_IN_ARCHIVE_RECOVERY = 5,
	VOUCH_PG_IN_PRODUCTION = 6,
};

/* No standby may have these settings lower than the primary that wrote its
 * WAL. They are in the order of pg_control, and vouch__pg_required has their
 * names. */
enum { VOUCH_PG_REQUIRED = 5 };
extern const char *const vouch__pg_required[VOUCH_PG_REQUIRED];

struct vouch_pg_control {
	const struct vouch_pg_major *major;
	uint64_t system_id;
	enum vouch_pg_state state;
	uint64_t checkpoint; /* where its record starts */
	uint64_t redo;	     /* where a replay from it begins */
	uint32_t checkpoint_timeline;
	uint64_t next_xid; /* at the checkpoint, with its epoch; 0: unknown */
	uint64_t min_recovery_point; /* the end of a record, or 0 */
	uint32_t min_recovery_timeline;
	uint64_t backup_start; /* not 0 until a base backup is consistent */
	uint32_t segment_size;
	uint32_t required[VOUCH_PG_REQUIRED];
	uint32_t data_checksums; /* 0: off; 1: on; others: being changed */
	int logs_hints;	    /* wal_log_hints of the server that wrote the WAL */
	int tracks_commits; /* and its track_commit_timestamp */
};

/* Pure. VOUCH_E_MALFORMED: another layout or impossible values;
 * VOUCH_E_CORRUPT: the checksum is wrong. */
VOUCH_MUST_CHECK enum vouch_error_code vouch__pg_control_decode(
	const uint8_t *bytes, size_t length, const struct vouch_pg_major *major,
	struct vouch_pg_control *control, struct vouch_error *error);
/* Returns the highest timeline that pg_control names. After a promotion its
 * checkpoint is still on the former timeline for a while. */
uint32_t vouch__pg_control_timeline(const struct vouch_pg_control *control);
/* Removes the two-phase state files that are newer than the checkpoint. Call
 * this only while no server runs. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_future_states_remove(const struct vouch_config *config,
			       struct vouch_error *error);
/* pg_checksums leaves no trace, so this file has a WAL position since which
 * the server has always run with data checksums. */
#define VOUCH_PG_CHECKSUMS "vouch.checksums"
/* Call this before each start. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_checksums_note(const struct vouch_config *config,
			 const struct vouch_pg_control *control,
			 struct vouch_error *error);
/* Returns that position, or UINT64_MAX. */
uint64_t vouch__pg_checksums_since(const struct vouch_config *config);
/* Returns true after a clean shutdown, as a primary or as a standby. */
int vouch__pg_is_shut_down(enum vouch_pg_state state);
/* VOUCH_E_NOT_FOUND when there is no data directory. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_control_read(const struct vouch_config *config,
		       struct vouch_pg_control *control,
		       struct vouch_error *error);

/* Returns true if this node's stopped server is known to lack a directory.
 * Call it as the database's user. *lack is the previous result, or empty.
 * With `ahead`, it also reads the WAL that is still to be replayed, to find
 * new tablespaces. */
int vouch__pg_lacks(const struct vouch_config *config,
		    struct vouch_deadline deadline, int ahead,
		    struct vouch_lack *lack);

/* --- configuration files -------------------------------------------------- */

/* Parses PostgreSQL's configuration files with the files that they include. A
 * line with a syntax error is skipped: the server reports it. */

struct vouch_conf_reader {
	/* Called for each file and include_dir, whether it exists or not.
	 * `named_by` is the directive. Returns false to skip a file. If it is
	 * NULL, every file is read. */
	int (*file_found)(void *data, const char *path, const char *named_by);
	/* Called for each setting in order, with its name in lower case. */
	void (*setting_found)(void *data, const char *name, const char *value);
	void *data;
	int is_incomplete; /* a path or a name was too long */
	int keeps_case;	   /* of the settings' names */
};

void vouch__conf_settings_read(struct vouch_conf_reader *reader,
			       const char *path, const char *named_by);
/* For pg_hba.conf and pg_ident.conf. An @file list is named by "@file". */
void vouch__conf_rules_read(struct vouch_conf_reader *reader, const char *path,
			    const char *named_by);
/* For pg_hosts.conf. Each field that names a file or a command is reported as
 * the setting that it replaces, such as ssl_cert_file. */
void vouch__conf_hosts_read(struct vouch_conf_reader *reader, const char *path);

/* Makes `name` absolute, and removes "." and "..", as PostgreSQL does. Returns
 * false if the result is too long. */
int vouch__path_resolve(const char *directory, const char *name,
			char path[PATH_MAX]);

/* --- parts in other directories ------------------------------------------- */

/*
 * A data directory may have parts elsewhere: its WAL if pg_wal is a link,
 * and its tablespaces. A base backup replaces the files there too, so
 * each is checked before anything is removed (P6-S1).
 */

enum { VOUCH_PG_SPACES_MAX = 256 };

struct vouch_pg_space {
	char oid[16];
	char name[VOUCH_NAME_SIZE]; /* on the primary */
	char here[VOUCH_PATH_SIZE];
	char there[VOUCH_PATH_SIZE]; /* on the primary; "": it has none */
	int is_own; /* this directory has it already, and not only the primary's
		     */
};

struct vouch_pg_places {
	int major;		       /* of the primary's PostgreSQL */
	char log[VOUCH_PATH_SIZE];     /* "": in the data directory */
	char mounted[VOUCH_NAME_SIZE]; /* a file system in it; "": none */
	char attempt[16]; /* ends the names of an unfinished draft */
	uint32_t count;
	struct vouch_pg_space spaces[VOUCH_PG_SPACES_MAX];
};

/* Adds the targets of the links in the data directory. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_places_read(const struct vouch_config *config,
		      struct vouch_pg_places *places,
		      struct vouch_error *error);
/* Adds the primary's tablespaces. One that has no link here gets the same
 * path as on the primary. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_places_ask(const struct vouch_config *config,
		     const struct vouch_member *primary,
		     struct vouch_deadline deadline,
		     struct vouch_pg_places *places, struct vouch_error *error);
/* Returns YES if this node has a directory for each of the primary's
 * tablespaces, since pg_rewind creates none. With NO, the error names the
 * missing one. */
enum vouch_answer vouch__pg_places_are_here(const struct vouch_config *config,
					    const struct vouch_member *primary,
					    struct vouch_deadline deadline,
					    struct vouch_error *why);
/* VOUCH_E_STATE, with what to do, where one cannot be emptied and filled again.
 */
VOUCH_MUST_CHECK enum vouch_error_code vouch__pg_places_check(
	const struct vouch_config *config, const struct vouch_pg_places *places,
	struct vouch_deadline deadline, struct vouch_error *error);

/* Returns the places as JSON, or NULL without memory. An interrupted base
 * backup needs this record, because the links are gone by then. */
struct json_object *
vouch__pg_places_encode(const struct vouch_pg_places *places);
/* `json` may be NULL if nothing is known. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_places_decode(struct json_object *json,
			struct vouch_pg_places *places,
			struct vouch_error *error);

/* The subdirectory of such a place that has its part of a draft. */
#define VOUCH_PG_STAGING "vouch-base-backup"
/* The pattern for `attempt`, which may be empty. */
#define VOUCH_PG_ATTEMPT "?(." VOUCH_PG_HEX8 ")"

/* What PostgreSQL and vouch create in pg_wal, as alternatives of a pattern. */
#define VOUCH_PG_HEX4 "[0-9A-F][0-9A-F][0-9A-F][0-9A-F]"
#define VOUCH_PG_HEX8 VOUCH_PG_HEX4 VOUCH_PG_HEX4
#define VOUCH_PG_WAL_ENTRIES                                                   \
	VOUCH_PG_HEX8 VOUCH_PG_HEX8 VOUCH_PG_HEX8                              \
		"?([!0-9A-F]*)|" VOUCH_PG_HEX8                                 \
		".history|archive_status|summaries|xlogtemp.*|RECOVERYXLOG|"   \
		"RECOVERYHISTORY|vouch-asked.*|vouch-fetched"

#endif
