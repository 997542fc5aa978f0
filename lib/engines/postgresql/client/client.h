/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This header declares the connections to PostgreSQL, and the queries on
 * them. It is the only header that includes libpq's. */
#ifndef VOUCH_ENGINES_POSTGRESQL_CLIENT_CLIENT_H
#define VOUCH_ENGINES_POSTGRESQL_CLIENT_CLIENT_H

#include <libpq-fe.h>

#include "common/config.h"
#include "engines/postgresql/client/handles.h"

/*
 * Connections and queries return by their deadline, even if the server is
 * suspended. Only libpq's lookup of a host name has no deadline, so members
 * should have addresses.
 */

/* Connects to this node's server through its socket as the superuser, and
 * only if the server runs as that user. If the configured database is
 * missing or closed, template1 is the substitute, which PQdb() shows.
 * `refused_with` may be NULL. It receives the SQLSTATE if the server
 * refused, and is empty otherwise. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_connect_local(const struct vouch_config *config,
			struct vouch_deadline deadline, PGconn **connection,
			char refused_with[VOUCH_PG_STATE_SIZE],
			struct vouch_error *error);
/* The same, to exactly this database. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_connect_database(const struct vouch_config *config,
			   const char *database, struct vouch_deadline deadline,
			   PGconn **connection, struct vouch_error *error);
/* The same, but with the substitute if this database is gone or closed. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_connect_preferably(const struct vouch_config *config,
			     const char *database,
			     struct vouch_deadline deadline,
			     PGconn **connection, struct vouch_error *error);
/* The same as an ordinary role, which only a private server accepts. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_connect_role(const struct vouch_config *config, const char *database,
		       const char *role, struct vouch_deadline deadline,
		       PGconn **connection, struct vouch_error *error);
/* To any member over the network: SQL and replication commands on one
 * connection, simple queries only. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_connect_member(const struct vouch_config *config,
			 const struct vouch_member *member,
			 struct vouch_deadline deadline, PGconn **connection,
			 struct vouch_error *error);
/* The same for a machine that may be without power: the kernel of one that has
 * power takes the connection at once, however busy its server is. `is_taken` is
 * 0 when that did not happen until `taken`. */
struct vouch_pg_patience {
	struct vouch_deadline taken;
	struct vouch_deadline answered;
};
VOUCH_MUST_CHECK enum vouch_error_code vouch__pg_connect_patiently(
	const struct vouch_config *config, const struct vouch_member *member,
	const struct vouch_pg_patience *patience, PGconn **connection,
	int *is_taken, struct vouch_error *error);
/* To any member, without a WAL sender. VOUCH_E_BUSY means that the member has
 * no free connection. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_connect_ordinary(const struct vouch_config *config,
			   const struct vouch_member *member,
			   struct vouch_deadline deadline, PGconn **connection,
			   struct vouch_error *error);
/* To a node of either site. `is_silent`: nothing there accepted the connection.
 * A server that refuses the login, or hangs, is not silent (P6-A1). */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_connect_site(const struct vouch_config *config,
		       const struct vouch_member *member,
		       struct vouch_deadline deadline, PGconn **connection,
		       int *is_silent, struct vouch_error *error);
/* Returns true if a member accepts this node's queries, but refuses its
 * replication connection. pg_hba.conf has other lines for that. */
int vouch__pg_stream_is_refused(const struct vouch_config *config,
				const struct vouch_member *member,
				const struct vouch_pg_patience *patience,
				struct vouch_error *why);
/* The options of a local connection begin with this if it uses a WAL sender. */
#define VOUCH_PG_IN_SENDER "-c vouch.in_sender=on "
/* Returns "EXECUTE one(...)" with these values, or NULL. free() it. */
VOUCH_MUST_CHECK char *vouch__pg_execute_text(PGconn *connection,
					      const char *const *values,
					      int count);
/* Runs one statement, with the simple protocol if `parameters` is NULL.
 * After a success the caller owns *result. `sqlstate` may be NULL, and is
 * filled if the server reported an error. After a timeout the connection is
 * unusable. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_query(PGconn *connection, const char *sql,
		const char *const *parameters, int count,
		struct vouch_deadline deadline, PGresult **result,
		char sqlstate[VOUCH_PG_STATE_SIZE], struct vouch_error *error);
/* The same for a statement whose result does not matter. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_execute(PGconn *connection, const char *sql,
		  const char *const *parameters, int count,
		  struct vouch_deadline deadline, struct vouch_error *error);

/* The same two for a statement without parameters. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_select(PGconn *connection, const char *sql,
		 struct vouch_deadline deadline, PGresult **result,
		 struct vouch_error *error);
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_command(PGconn *connection, const char *sql,
		  struct vouch_deadline deadline, struct vouch_error *error);
/* Runs the statements of a list that ends with NULL, until one fails. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_commands(PGconn *connection, const char *const *list,
		   struct vouch_deadline deadline, struct vouch_error *error);
/* Returns the first value of a query. It is UNKNOWN after an error too. */
enum vouch_answer vouch__pg_select_answer(PGconn *connection, const char *sql,
					  struct vouch_deadline deadline,
					  struct vouch_error *error);

/* Declares a result that is cleared at the end of the block. */
#define VOUCH_PG_RESULT(name)                                                  \
	PGresult *name __attribute__((cleanup(vouch__pg_result_clear))) = NULL
void vouch__pg_result_clear(PGresult **result);

/* Declares a connection that is closed at the end of the block. */
#define VOUCH_PG_CONNECTION(name)                                              \
	PGconn *name __attribute__((cleanup(vouch__pg_close))) = NULL
void vouch__pg_close(PGconn **connection);

/* Waits until the connection's socket is ready for `events` of poll(). */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_socket_wait(PGconn *connection, short events,
		      struct vouch_deadline deadline,
		      struct vouch_error *error);
/* Turns libpq's last message into an error that has no password in it. `state`
 * receives the SQLSTATE, and may be NULL. */
enum vouch_error_code vouch__pg_failure_read(PGconn *connection, char *state,
					     struct vouch_error *error);

/* These functions start a COPY or a replication stream, read its messages,
 * and end it cleanly. Free each message with PQfreemem(). VOUCH_E_NOT_FOUND
 * means that there are no more. `sqlstate` may be NULL, and is filled if the
 * server reported an error. */
VOUCH_MUST_CHECK enum vouch_error_code vouch__pg_copy_begin(
	PGconn *connection, const char *command, struct vouch_deadline deadline,
	char sqlstate[VOUCH_PG_STATE_SIZE], struct vouch_error *error);
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_copy_next(PGconn *connection, struct vouch_deadline deadline,
		    char **message, int *length,
		    char sqlstate[VOUCH_PG_STATE_SIZE],
		    struct vouch_error *error);
void vouch__pg_copy_end(PGconn *connection, struct vouch_deadline deadline);

/* Values of a result: 0 when NULL or not of that form. */
int vouch__pg_value_u64(const PGresult *result, int row, int column,
			uint64_t *value);
int vouch__pg_value_u32(const PGresult *result, int row, int column,
			uint32_t *value);
/* Copies a text that fits; NULL counts as empty. */
int vouch__pg_value_text(const PGresult *result, int row, int column,
			 char *text, size_t size);
/* t, f, anything else */
enum vouch_answer vouch__pg_value_answer(const PGresult *result, int row,
					 int column);

/*
 * A new connection costs the server several times as much as a query. So the
 * queries of one action or decision share one connection to each server. A
 * thread that joined the pool may use it next, but another process never
 * does. No answer is cached. A restarted server has closed its connections,
 * and the next query notices that.
 */

/* Between the two, which may be nested, connections are kept. */
void vouch__pg_questions_begin(void);
void vouch__pg_questions_end(void);
/* Closes the unused connections to this node, and to `host` (NULL: to any). */
void vouch__pg_kept_close(const char *host);

/* As vouch__pg_connect_local() and vouch__pg_connect_member() do it, or one
 * that was kept. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_ask_local(const struct vouch_config *config,
		    struct vouch_deadline deadline, PGconn **connection,
		    char refused_with[VOUCH_PG_STATE_SIZE],
		    struct vouch_error *error);
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_ask_member(const struct vouch_config *config,
		     const struct vouch_member *member,
		     struct vouch_deadline deadline, PGconn **connection,
		     struct vouch_error *error);
/* Gives a connection back. It must be as it was after the login, without a
 * transaction, a setting or a session lock. It is closed if it is in a
 * transaction, or if no connections are kept. `member` NULL is the local
 * server. */
void vouch__pg_asked(const struct vouch_config *config,
		     const struct vouch_member *member, PGconn *connection);

/* Declares a connection that is given back at the end of the block. */
#define VOUCH_PG_POOLED(name, config, member)                                  \
	PGconn *name = NULL;                                                   \
	const struct vouch_pg_loan name##_loan                                 \
		__attribute__((cleanup(vouch__pg_loan_end),                    \
			       unused)) = { config, member, &name }
struct vouch_pg_loan {
	const struct vouch_config *config;
	const struct vouch_member *member;
	PGconn **connection;
};
void vouch__pg_loan_end(const struct vouch_pg_loan *loan);

/* Runs one query on a kept or a new connection, and gives the connection back.
 * `member` NULL is the local server. *result is NULL after an error. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_ask(const struct vouch_config *config,
	      const struct vouch_member *member, const char *sql,
	      struct vouch_deadline deadline, PGresult **result,
	      struct vouch_error *error);
/* The same for the local server, with parameters. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_ask_with(const struct vouch_config *config, const char *sql,
		   const char *const *parameters, int count,
		   struct vouch_deadline deadline, PGresult **result,
		   struct vouch_error *error);
/* Runs one statement on a new local connection, and closes that connection. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_run_once(const struct vouch_config *config, const char *sql,
		   const char *const *parameters, int count,
		   struct vouch_deadline deadline, PGresult **result,
		   struct vouch_error *error);

/*
 * Keeps the code of database users out of vouch's sessions. CONTRIBUTING.md has
 * the rule, and explains which statement needs which of these functions.
 */

/*
 * Release 0.4.0 has the schema pg_vouch under the name vouch. While the records
 * are there, vouch__pg_query() substitutes that name. It finds the name after
 * SCHEMA, after "nspname =", and between a space and a period.
 */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_is_former(PGconn *connection, struct vouch_deadline deadline,
		    int *is_former, struct vouch_error *error);
/* Makes that substitution. */
void vouch__pg_former_names(char *sql);

/* Succeeds if pg_vouch.epoch, pg_vouch.contract and pg_vouch.admission are the
 * tables that vouch created. The owner of the database can create views with
 * these names whenever the schema is absent. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_tables_check(PGconn *connection, struct vouch_deadline deadline,
		       struct vouch_error *error);

/* In a query: the OID of the function vouch.NAME(), or NULL unless superusers
 * own both the function and the schema. */
#define VOUCH_PG_OWN_FUNCTION(name)                                            \
	"(SELECT p.oid FROM pg_proc p, pg_namespace n, pg_roles r"             \
	" WHERE n.oid = p.pronamespace AND r.oid = p.proowner"                 \
	" AND n.nspname = 'pg_vouch' AND n.nspowner = 10 AND r.rolsuper"       \
	" AND p.pronargs = 0 AND p.proname = '" name "')"

/*
 * Runs `sql` in a superuser's session without firing event triggers. Other
 * sessions never see a trigger disabled, since everything is one transaction.
 * sqlstate may be NULL.
 */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_ddl(PGconn *connection, const char *sql,
	      struct vouch_deadline deadline,
	      char sqlstate[VOUCH_PG_STATE_SIZE], struct vouch_error *error);

/* --- SQL fragments -------------------------------------------------------- */

/* This part has the SQL fragments that several queries share. */

/* clang-format off */
/* The key of the advisory lock that marks an attempt, as SQL arguments: the
 * first four letters of vouch, and one. */
#define VOUCH_PG_CLAIM_CLASS "1987016035"
#define VOUCH_PG_CLAIM_OBJECT "1"
/* On the primary: the member that may start its server again, and two. */
#define VOUCH_PG_TURN_OBJECT "2"

/* A condition on pg_class c and pg_namespace n: c is a table in the schema
 * vouch that only the bootstrap superuser (10) can have created. A role that
 * may create schemas must not be able to forge the records of authority. */
#define VOUCH_PG_IS_OWN_TABLE                                                  \
	"n.oid = c.relnamespace AND n.nspname = 'pg_vouch' AND n.nspowner = 10 "   \
	"AND c.relowner = 10 AND c.relkind IN ('r', 'p') AND c.relpersistence = 'p'"
/* clang-format on */

/*
 * These fragments find the sessions behind vouch's advisory locks. Every
 * role that may connect can take such a lock, and every role sees which role
 * a session logged in with. So that role distinguishes a claim from an
 * application's lock. A prepared transaction has no session, so its lock is
 * no claim either.
 */

/* clang-format off */
/* FROM and WHERE of a query: the lock l, held or waited for, and its session a. */
#define VOUCH_PG_HOLDERS(object)                                               \
	" FROM pg_locks l, pg_stat_get_activity(l.pid) a"                      \
	" WHERE l.locktype = 'advisory'"                                       \
	" AND l.classid = " VOUCH_PG_CLAIM_CLASS " AND l.objid = " object      \
	" AND l.objsubid = 2 AND l.database = (SELECT d.oid FROM pg_database d" \
	" WHERE d.datname = current_database())"                               \
	" AND a.pid = l.pid AND a.pid <> pg_backend_pid()"

/* This cheaper query shows whether there is such a lock at all, in any
 * database. */
#define VOUCH_PG_IS_HELD(object)                                               \
	"EXISTS (SELECT FROM pg_lock_status() l"                                \
	" WHERE l.locktype = 'advisory'"                                       \
	" AND l.classid = " VOUCH_PG_CLAIM_CLASS " AND l.objid = " object      \
	" AND l.objsubid = 2)"

#define VOUCH_PG_HOLDER_IS(attribute)                                          \
	"EXISTS (SELECT FROM pg_roles r WHERE r.oid = a.usesysid AND ("        \
	attribute "))"
#define VOUCH_PG_HOLDER_IS_SUPERUSER VOUCH_PG_HOLDER_IS("r.rolsuper")
/* As members connect to each other. */
#define VOUCH_PG_HOLDER_IS_MEMBER                                              \
	VOUCH_PG_HOLDER_IS("r.rolsuper OR r.rolreplication")

/* For people: all of them in one short text, null where there is none. */
#define VOUCH_PG_HOLDER_NAMES                                                  \
	"left(string_agg(regexp_replace(format("                               \
	"'role %s (process %s, application \"%s\")',"                          \
	" pg_get_userbyid(a.usesysid), a.pid, a.application_name),"            \
	" '[[:cntrl:]]', '.', 'g'), ', '), 100)"
/* clang-format on */

enum { VOUCH_PG_HOLDER_NAMES_SIZE = 4 * 100 + 1 };

/* The statements that are older than `age`, and wait for a WAL write.
 * PostgreSQL 17 changed the capitals of these names. */
#define VOUCH_PG_FROM_LOG_WAITERS(age)                                         \
	" FROM pg_stat_get_activity(NULL) WHERE lower(wait_event) IN"          \
	" ('walwrite', 'walsync', 'walinitwrite', 'walinitsync')"              \
	" AND state_change < clock_timestamp() - interval '" age "'"

/* Creates pg_vouch.commits() if this is a primary that lacks it. */
void vouch__pg_commits_offer(const struct vouch_config *config,
			     PGconn *connection,
			     struct vouch_deadline deadline);

/* The application_name of a standby's session, before the node's name. */
#define VOUCH_PG_VISITOR "vouch-probe from "

#endif
