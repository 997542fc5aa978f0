/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* What `vouch setup` and `vouch join` do with PostgreSQL before an agent runs
 * it. Call all of it as the database's user. Only the program vouch has it. */
#ifndef VOUCH_ENGINES_POSTGRESQL_ADMIN_SETUP_H
#define VOUCH_ENGINES_POSTGRESQL_ADMIN_SETUP_H

#include "engines/engine.h"
#include "engines/postgresql/client/handles.h"
#include "engines/postgresql/inventory/inventory.h"

struct json_object;

/* A joining node logs in as this role while the join token is valid. */
#define VOUCH_PG_JOIN_ROLE "vouch_join"
/* The comment on the roles that vouch made. It changes no others. */
#define VOUCH_PG_ROLE_MARK "made by vouch setup"
#define VOUCH_PG_DEBIAN "/etc/postgresql/"

/* --- The servers of this machine --- */

enum { VOUCH_PG_SERVERS_MAX = 32 };

struct vouch_pg_server {
	char pgdata[VOUCH_PATH_SIZE], bindir[VOUCH_PATH_SIZE];
	char config_file[VOUCH_PATH_SIZE]; /* empty: in pgdata */
	char socket_dir[VOUCH_PATH_SIZE];  /* empty: not known */
	uint16_t port;
	int runs;
};

struct vouch_pg_servers {
	uint32_t count;
	struct vouch_pg_server list[VOUCH_PG_SERVERS_MAX];
};

/* Those that run as user->uid, then the stopped ones in the places of Debian
 * and the RPMs, and in user->pgdata. */
void vouch__pg_servers_find(const struct vouch_config *user,
			    struct vouch_pg_servers *servers);
/* Where this system's packages would put a new one, of user->bindir. */
void vouch__pg_server_propose(const struct vouch_config *user,
			      struct vouch_pg_server *server);

/* --- The packages of this machine --- */

/* Returns the major version of the server in `bindir`, or 0 if it is unknown.
 */
int vouch__pg_programs_major(const struct vouch_config *config,
			     const char *bindir);
/* Refuses programs of a version that vouch does not support. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_programs_check(const struct vouch_config *config,
			 struct vouch_error *error);
/* Returns the command that installs `major` from the source of `bindir`. For
 * Red Hat's packages, that command replaces the installed version. */
void vouch__pg_install_command(const char *bindir, int major,
			       char command[VOUCH_TEXT_SIZE]);
/* Fails if this node lacks a usable server module. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_module_require(const struct vouch_config *config,
			 struct vouch_error *error);

/* --- The configured server --- */

enum vouch_pg_role {
	VOUCH_PG_ROLE_NONE = 0,
	VOUCH_PG_ROLE_OURS,
	VOUCH_PG_ROLE_OTHERS
};

struct vouch_pg_seen {
	int is_empty;	    /* the directory is, or is missing */
	uint64_t system_id; /* 0: it has no database that can be read */
	int starts_in_recovery;
	int runs, answers;
	int is_changing;	    /* it starts or stops */
	struct vouch_error silence; /* why one that runs does not answer */
	char refused_with[6];	    /* the SQLSTATE, if it refused */
	/* Of one that answers: */
	int is_standby, receives;
	int has_data; /* a database or a table that initdb did not make */
	enum vouch_pg_role role, join_role;
	int has_scram;	/* the first has a password of that kind */
	int may_rewind; /* ... and the privileges that pg_rewind needs */
	char hba_file[VOUCH_PATH_SIZE], config_file[VOUCH_PATH_SIZE];
	char lacking[VOUCH_PATH_SIZE];	  /* lines for postgresql.conf */
	char overruled[VOUCH_NAME_SIZE];  /* one of them, by ALTER SYSTEM */
	int needs_restart;		  /* before a member can follow it */
	char unreadable[VOUCH_PATH_SIZE]; /* a line that would prevent a start
					   */
	/* Settings that only its command line has: the names, and the lines. */
	char given[VOUCH_PATH_SIZE], carried[8 * VOUCH_PATH_SIZE];
	int lacks_database;	    /* for vouch's records */
	char slot[VOUCH_NAME_SIZE]; /* its own on the primary */
};

void vouch__pg_setup_inspect(const struct vouch_config *config,
			     struct vouch_deadline deadline,
			     struct vouch_pg_seen *seen);

/* --- Creating and starting a server --- */

/* Makes an empty database. The tool goes on when the caller is killed, and
 * holds `lock` until it is done. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_create(const struct vouch_config *config, int lock,
		 struct vouch_error *error);
/* Starts the server with its own configuration, and nothing pinned. If
 * `primary` is not NULL, the server is a standby of that member. */
VOUCH_MUST_CHECK enum vouch_error_code vouch__pg_plain_start(
	const struct vouch_config *config, const struct vouch_member *primary,
	struct vouch_deadline deadline, struct vouch_error *error);
/* Makes the standby stream from that member, whoever starts it. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_upstream_write(const struct vouch_config *config,
			 const struct vouch_member *primary,
			 struct vouch_error *error);
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_plain_reload(const struct vouch_config *config,
		       struct vouch_deadline deadline,
		       struct vouch_error *error);

/* --- The server's certificate --- */

/*
 * With sslmode=require, SCRAM binds each login to the server's certificate, so
 * any certificate authenticates a member, and nobody checks its dates. A server
 * without one gets a self-signed certificate. The two files lie beside
 * postgresql.conf, so that a backup or an upgrade that carries the settings
 * also carries the files that they name.
 */
#define VOUCH_PG_CERTIFICATE "vouch-server.crt"
#define VOUCH_PG_KEY "vouch-server.key"
#define VOUCH_PG_SSL_ON "ssl = 'on'\n"

/* Returns true if PostgreSQL would start with these two files. */
int vouch__pg_certificate_is_usable(const struct vouch_config *config,
				    const char *certificate, const char *key);
/* Returns true if both files exist in the directory of the file `beside`. */
int vouch__pg_certificate_is_there(const char *beside);
/* Creates or replaces both files in that directory. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_certificate_make(const struct vouch_config *config,
			   const char *beside, struct vouch_error *error);
/* Returns true if that function has written the certificate at `path`. */
int vouch__pg_certificate_is_vouchs(const char *path);

/* --- Roles: no password reaches the server, only its hash --- */

enum { VOUCH_PG_PASSWORD_SIZE = 1000 };

/* Returns the lines for pg_hba.conf; free() them. Returns NULL with an
 * error. */
char *vouch__pg_access_lines(const struct vouch_config *config,
			     struct vouch_error *error);
/* A passfile's text: `before`, and a line for the role; free() it. */
char *vouch__pg_password_add(const char *before, const char *role,
			     const char *password);
/* Reads the password of such a line. Returns false if the text has none. */
int vouch__pg_password_of(const char *text, const char *role,
			  char password[VOUCH_PG_PASSWORD_SIZE]);
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_role_make(const struct vouch_config *config, const char *password,
		    struct vouch_deadline deadline, struct vouch_error *error);
/* Grants the members' role the privileges that pg_rewind needs. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_rewind_allow(const struct vouch_config *config,
		       struct vouch_deadline deadline,
		       struct vouch_error *error);

/* Until then the server gives the first file to whoever has the password, and
 * the second file to the members' role. */
struct vouch_pg_offer {
	const char *password, *path, *files_path;
	uint64_t until_s;
};
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_offer(const struct vouch_config *config,
		const struct vouch_pg_offer *offer,
		struct vouch_deadline deadline, struct vouch_error *error);
/* Ends the offer from another node. Succeeds if there is none. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_offer_end(const struct vouch_config *config,
		    const struct vouch_member *primary,
		    struct vouch_deadline deadline, struct vouch_error *error);
/* Runs a query for one text as the members' role, before this node has a
 * passfile; free() *text. */
struct vouch_pg_question {
	const struct vouch_member *member;
	const char *password, *sql;
	int has_login_triggers; /* the server can have some; they are skipped */
};
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_member_ask(const struct vouch_config *config,
		     const struct vouch_pg_question *question,
		     struct vouch_deadline deadline, char **text,
		     struct vouch_error *error);
/* Reads the first file; free() *text. VOUCH_E_PERMISSION: the password was
 * refused. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_offer_fetch(const struct vouch_member *member, const char *database,
		      const char *password, struct vouch_deadline deadline,
		      char **text, struct vouch_error *error);

/* What a running server needs before it can be a member, and what stands in the
 * way. Only the program vouch has this. */

/*
 * Adds an item of the kind SETTING for each finding. The findings are:
 *
 *   detail           name          value
 *   closed-database  the database
 *   schema           the database
 *   slot-name        the slot
 *   connections      max_connections
 *   next-start       a setting     the least value that the server needs
 *   replaced         a setting     the value that vouch setup replaces
 *   overruled        a setting     (ALTER SYSTEM hides the carried value)
 *   former-slot      the slot      the WAL that it retains
 *   physical-slot    the slot      (any other physical slot of a client)
 *   shared-database  the database  (it has tables of the users)
 *   logical-slot     the slot      "copyable" from PostgreSQL 17 on
 *   stderr           (the server log goes to its standard error)
 */
VOUCH_MUST_CHECK enum vouch_error_code vouch__pg_findings_list(
	const struct vouch_config *config, struct vouch_deadline deadline,
	struct vouch_inventory *found, struct vouch_error *error);

/* CREATE DATABASE for config->database. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_database_make(const struct vouch_config *config,
			struct vouch_deadline deadline,
			struct vouch_error *error);

/* --- removal -------------------------------------------------------------- */

/* What `vouch leave` does with PostgreSQL. Call all of it as the database's
 * user. Each actor succeeds where its work is done already. */

/* Checks that clients would still reach the server if it started with only its
 * own configuration files. The error names the settings to add. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_leave_check(const struct vouch_config *config,
		      struct vouch_deadline deadline,
		      struct vouch_error *error);
/* Removes vouch's files from the data directory, and puts held unlogged
 * relations back. standby.signal stays. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_leave_directory(const struct vouch_config *config,
			  struct vouch_error *error);
/* Removes that flag: from now on each start is a primary's. The caller has made
 * sure that no other node is one, or can become one (P6-A1). */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_leave_standby(const struct vouch_config *config,
			struct vouch_error *error);
/*
 * On the running primary. Adds these items to `found`:
 *
 * - DEPENDENT: an object that is dropped with vouch's schema or roles.
 * - REPLICATION_ROLE: an object, role or database that is tied to a role of
 *   vouch; "owned", "granted", "member" or "elsewhere"; that role.
 * - SLOT: each slot.
 * - SYNC_CLIENT: each WAL receiver, synchronous or not; its slot.
 */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_leave_find(const struct vouch_config *config,
		     struct vouch_deadline deadline,
		     struct vouch_inventory *found, struct vouch_error *error);

struct vouch_pg_cleaning {
	/* synchronous_standby_names is emptied if too few standbys are
	 * connected. */
	int is_alone;
	int awaits_standbys; /* for 15 seconds before that */
	/* With any other dependent object, the schema and the roles stay. */
	struct vouch_inventory confirmed;
};

/* On the running primary: drops vouch's schema, the members' slots, and the
 * roles that vouch setup made. Revokes the privileges for pg_rewind. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_leave_database(const struct vouch_config *config,
			 const struct vouch_pg_cleaning *cleaning,
			 struct vouch_deadline deadline, vouch_tell *report,
			 struct vouch_error *error);
/* Takes vouch setup's lines out of pg_hba.conf. Its settings stay, without
 * their marks: clients may rely on them. `starts`: re-enables Debian's
 * automatic start. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_leave_settings(const struct vouch_config *config, int starts,
			 struct vouch_deadline deadline,
			 struct vouch_error *error);

#endif
