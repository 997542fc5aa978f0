/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This header declares the checks of vouch doctor. They find what a node
 * would lack as the next primary. No decision uses them. */
#ifndef VOUCH_ENGINES_POSTGRESQL_CHECKS_CHECKS_H
#define VOUCH_ENGINES_POSTGRESQL_CHECKS_CHECKS_H

#include "common/config.h"
#include "engines/engine.h"
#include "engines/postgresql/checks/known_bugs.h"
#include "engines/postgresql/client/handles.h"

/* Fit to serve: what a node would lack as the next primary, and what the
 * present one has that goes with it. For people: no decision uses it. A list is
 * names with ", " between them; one that is too long is cut. */
enum { VOUCH_LIST_SIZE = 512, VOUCH_PLACES_MAX = 16 };

/* What the server of any member reports about itself. */
struct vouch_server {
	enum vouch_condition condition;
	char extensions[VOUCH_LIST_SIZE]; /* in use, and without files there */
	/* The replication slots that are not the members': logical slots
	 * that stay on this server, logical slots that survive a failover,
	 * and physical slots. */
	char logical_slots[VOUCH_LIST_SIZE];
	char failover_slots[VOUCH_LIST_SIZE];
	char physical_slots[VOUCH_LIST_SIZE];
	/* The physical slots without a client, and those of them that have the
	 * names of another failover manager. */
	char inactive_slots[VOUCH_LIST_SIZE];
	char former_slots[VOUCH_LIST_SIZE];
	/* The unused slots that synchronized_standby_slots names. */
	char stalling_slots[VOUCH_LIST_SIZE];
	char idle_slot[VOUCH_NAME_SIZE]; /* the first unused slot that retains
					    WAL */
	/* max_slot_wal_keep_size, unless it is -1 or there is no such slot. */
	char slot_limit[VOUCH_NAME_SIZE];
	char archive_mode[VOUCH_NAME_SIZE];
	char wal_level[VOUCH_NAME_SIZE];
	char ssl[VOUCH_NAME_SIZE];
	char archive_failed[VOUCH_NAME_SIZE]; /* the file; empty: the last one
						 went well */
	uint64_t archive_behind; /* WAL files since the last archived one */
	struct vouch_text_order text_order;
	struct vouch_pg_release release;
	int sends_clear_text;	   /* to a member, or to the other site */
	int lacks_rewind;	   /* the privileges that pg_rewind needs */
	int lacks_database;	   /* the configured one is missing or closed */
	unsigned int backup_tools; /* see backup_tools.h */
};

struct vouch_place {
	char path[VOUCH_PATH_SIZE];
	uint64_t free_mb;
};

/* Whether this node's agent may log in to its own server, and whether the
 * members' role may log in. */
struct vouch_entry {
	char own_refusal[VOUCH_TEXT_SIZE]; /* the server's error, or "" */
	enum vouch_answer role_exists, may_login, may_replicate;
	enum vouch_answer password_ends; /* in password_days; negative if it has
					    expired */
	int password_days;
	/* The advice for a member that answers queries, but refuses a
	 * replication connection from this node. */
	char stream_refusal[VOUCH_TEXT_SIZE];
};

/* What the files have for the next start of this node's server. */
struct vouch_next_start {
	enum vouch_answer log_is_minimal, read_only;
	enum vouch_answer
		listens_alone; /* on no address that another machine reaches */
	enum vouch_answer needs_huge_pages;
	uint64_t buffers_mb, huge_pages_mb,
		memory_mb;		/* memory_mb 0: not known */
	char tls_file[VOUCH_PATH_SIZE]; /* that it needs, and that is not there
					 */
	char bad_rule[VOUCH_TEXT_SIZE]; /* in pg_hba.conf: its line and its
					   error */
};

/* What the server here would need again, and not get; of each kind one. Empty
 * or zero: nothing was found. */
struct vouch_rights {
	char unreadable[VOUCH_PATH_SIZE]; /* a file that each start reads */
	char unwritable[VOUCH_PATH_SIZE]; /* where it writes its messages */
	char open_key[VOUCH_PATH_SIZE]; /* its private key, which others may use
					 */
	char stray[VOUCH_PATH_SIZE]; /* in its directory, and not for it to read
				      */
	char locale[VOUCH_NAME_SIZE]; /* a database's, and not on this machine
				       */
	int has_no_socket_directory;  /* that it may write to */
	int has_no_socket;	      /* although it runs */
};

/* The publications that include vouch's tables, or would include them. */
struct vouch_publications {
	char names[VOUCH_TEXT_SIZE]; /* empty if there is none */
	/* This SQL takes those tables out of the first one. It may be empty. */
	char fix[800];
};

/* This node's machine. */
struct vouch_machine {
	enum vouch_condition condition;
	char extensions[VOUCH_LIST_SIZE]; /* in use in any database */
	char libraries[VOUCH_LIST_SIZE]; /* that functions need, and no file has
					  */
	char preloaded[VOUCH_LIST_SIZE]; /* that settings name, likewise */
	char outdated[VOUCH_LIST_SIZE];	 /* databases whose indexes were made
					  * under  other rules than this system's
					  */
	struct vouch_rights rights;
	uint64_t log_mb; /* what the WAL may normally need */
	uint32_t place_count;
	struct vouch_place places[VOUCH_PLACES_MAX];
	enum vouch_answer is_in_scope;
	char service[VOUCH_NAME_SIZE]; /* of the system's: it starts a server
					* there, too; empty: none */
	char lacking[VOUCH_PATH_SIZE]; /* a tablespace's directory that is not
					* here, or that the server may not use
					*/
	struct vouch_entry entry;
	struct vouch_next_start next_start;
	struct vouch_publications publications;
};

void vouch__pg_server_observe(const struct vouch_config *config,
			      const struct vouch_member *member,
			      const char *extensions,
			      struct vouch_deadline deadline,
			      struct vouch_server *server);

/* Queries the database of vouch's records on this node. */
VOUCH_MUST_CHECK enum vouch_error_code vouch__pg_publications_observe(
	const struct vouch_config *config, struct vouch_deadline deadline,
	struct vouch_publications *found, struct vouch_error *error);

/* `primary` is NULL if there is none. This function and
 * vouch__pg_server_observe() fill in as much as they can. */
void vouch__pg_machine_observe(const struct vouch_config *config,
			       const struct vouch_member *primary,
			       struct vouch_deadline deadline,
			       struct vouch_machine *machine);

/*
 * What the configuration files have for the next start, as the running server
 * reads them. ALTER SYSTEM and a reload take each of these without a complaint.
 */

/* What the server does not report stays unknown. */
void vouch__pg_next_start_observe(const struct vouch_config *config,
				  struct vouch_deadline deadline,
				  struct vouch_next_start *next);

/*
 * Existing sessions continue, whatever is done to their role or to
 * pg_hba.conf. So a mistake there shows only at a failover.
 */

/* Queries this node's server. What it does not report stays unknown. */
void vouch__pg_entry_observe(const struct vouch_config *config,
			     struct vouch_deadline deadline,
			     struct vouch_entry *entry);
/* Connects to each other member as a standby would. */
void vouch__pg_streams_try(const struct vouch_config *config,
			   struct vouch_deadline deadline,
			   struct vouch_entry *entry);

/*
 * Asynchronous writers: objects whose own synchronous_commit overrides the
 * server's, so that their commits do not wait for a standby's disk (P6-S1).
 */

/*
 * Queries with the columns of an inventory item: the writer, "", and one line
 * of SQL that fixes the writer. A comment at the end of that line names the
 * database, if the statement has to run in a particular one. The first query
 * lists roles, databases and subscriptions of the whole server. The second
 * lists the functions and procedures of one database.
 */
extern const char vouch__pg_shared_writers[];
extern const char vouch__pg_database_writers[];

/* This writer stands for the commits that the primary's module has counted. */
#define VOUCH_PG_COUNTED_WRITER "at least one session"

/* Adds each asynchronous writer of this node's server to a JSON object: its
 * name, with the statement that fixes it. After an error the object has what
 * was found. VOUCH_E_STATE means that no server answers. A writer is left out
 * if the primary's module makes it wait. */
VOUCH_MUST_CHECK VOUCH_PG_IMPLEMENTS(writers_observe) vouch__pg_writers_observe;

#endif
