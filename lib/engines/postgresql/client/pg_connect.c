/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include <poll.h>

#include "engines/postgresql/client/client.h"
#include "engines/postgresql/client/credentials.h"
#include "engines/postgresql/client/logins.h"
#include "engines/postgresql/datadir/datadir.h"
#include "engines/postgresql/server/process.h"
#include "engines/postgresql/server/server.h"
#include "engines/postgresql/unopened/unopened.h"

/* Nothing that a role or a database has set, and nothing in a schema that
 * somebody put in the path, may change what a statement here means, or end it.
 * Each wait for a lock is short: whoever has a table of ours may keep it for an hour. */
#define SESSION                                                                \
	"-c search_path=pg_catalog -c default_transaction_read_only=off "       \
	"-c standard_conforming_strings=on -c client_min_messages=error "       \
	"-c idle_session_timeout=0 -c idle_in_transaction_session_timeout=0 "   \
	"-c statement_timeout=0 -c lock_timeout=500 -c client_encoding=UTF8 "   \
	"-c row_security=on -c role=none -c local_preload_libraries= "          \
	"-c array_nulls=on -c transform_null_equals=off -c exit_on_error=off "  \
	"-c quote_all_identifiers=off -c datestyle=ISO -c bytea_output=hex "    \
	"-c intervalstyle=postgres -c extra_float_digits=1 -c jit=off "         \
	"-c max_parallel_workers_per_gather=0 -c work_mem=4MB "                 \
	"-c vouch.state= -c default_transaction_isolation=read\\ committed"
/* What only a superuser's session may say. Event triggers are the users' code: those of
 * a login, since PostgreSQL 17, run in each session, and may wait for ever. What vouch
 * creates is of the kind that PostgreSQL makes by itself. */
#define SUPERUSER                                                              \
	" -c session_preload_libraries= -c session_replication_role=replica"    \
	" -c default_tablespace= -c default_table_access_method=heap"
#define SUPERUSER_17 " -c event_triggers=off -c transaction_timeout=0"
/* A member's session writes nothing. What a login's trigger writes there waits for no
 * standby. */
#define MEMBER " -c synchronous_commit=local"
#define NO_TRIGGERS " -c event_triggers=off"

enum { SLOW_LOGIN_MS = 300, HOST_PAIR = 0, PAIRS_MAX = 24 };

struct pairs {
	const char *keys[PAIRS_MAX];
	const char *values[PAIRS_MAX];
	int count;
	const struct vouch_config *own; /* for a local login of the superuser */
};

static void pair_add(struct pairs *pairs, const char *key, const char *value)
{
	pairs->keys[pairs->count] = key;
	pairs->values[pairs->count] = value;
	pairs->count++;
	pairs->keys[pairs->count] = NULL;
	pairs->values[pairs->count] = NULL;
}

/* libpq reads these where no explicit value can overrule them; they would lead
 * every connection somewhere else. */
static enum vouch_error_code environment_check(struct vouch_error *error)
{
	static const char *const names[] = { "PGHOSTADDR", "PGSERVICE" };

	for (size_t i = 0; i < VOUCH_COUNT(names); i++) {
		const char *value = getenv(names[i]);

		if (value != NULL && value[0] != '\0')
			return vouch__error_set(error, VOUCH_E_CONFIG,
						"the environment variable %s "
						"is set. Unset it", names[i]);
	}
	return VOUCH_OK;
}

/* A program that was held up itself must not take the other machine for silent. */
static int is_there_by_now(PGconn *connection)
{
	struct pollfd watched = { .fd = PQsocket(connection), .events = POLLOUT };

	return poll(&watched, 1, 0) > 0;
}

/* Until the machine there has taken the connection. */
static int is_on_its_way(const PGconn *connection)
{
	const ConnStatusType status = PQstatus(connection);

	return status == CONNECTION_NEEDED || status == CONNECTION_STARTED;
}

static enum vouch_error_code lock_report(struct vouch_pg_refusal *refusal,
					 struct vouch_error *error)
{
	strcpy(refusal->state, "55P03");
	return vouch__error_set(error, VOUCH_E_ENGINE,
				"a " VOUCH_LOCK_TIMEOUT " ended the login");
}

/* Applies lock_timeout to a login on a standby, which may never replay the end
 * of the lock. On a primary the login waits until the deadline. */
static enum vouch_error_code own_login_wait(const struct vouch_config *config,
					    PGconn *connection, uint64_t began,
					    struct vouch_deadline deadline,
					    struct vouch_pg_refusal *refusal,
					    struct vouch_error *error)
{
	enum { LOCK_MS = 500 };

	while (vouch__pg_socket_wait(connection, POLLIN,
				     vouch__deadline_within(deadline, LOCK_MS),
				     VOUCH_IGNORED) == VOUCH_E_TIMEOUT) {
		const int is_late = vouch__deadline_left_ms(deadline) == 0;
		const int is_standby = vouch__pg_is_hot_standby(config);
		const uint64_t waited = vouch__clock_steady_ms() - began;

		if ((is_standby || is_late) &&
		    vouch__pg_blocked_logins_end(config, began) && is_standby &&
		    waited >= LOCK_MS)
			return lock_report(refusal, error);
		if (is_late)
			break;
	}
	return VOUCH_OK;
}

static enum vouch_error_code
connect_poll(PGconn *connection, const struct pairs *pairs, uint64_t began,
	     const struct vouch_pg_patience *patience,
	     struct vouch_pg_refusal *refusal, struct vouch_error *error)
{
	PostgresPollingStatusType wants = PGRES_POLLING_WRITING;

	for (;;) {
		enum vouch_error_code code;

		/* The login may wait for DROP DATABASE, which in turn waits for
		 * this process's other sessions. */
		if (wants == PGRES_POLLING_READING &&
		    vouch__pg_socket_wait(
			    connection, POLLIN,
			    vouch__deadline_within(patience->answered,
						   SLOW_LOGIN_MS),
			    VOUCH_IGNORED) != VOUCH_OK)
			vouch__pg_kept_close(pairs->values[HOST_PAIR]);
		if (pairs->own && wants == PGRES_POLLING_READING)
			VOUCH_TRY(own_login_wait(pairs->own, connection, began,
						 patience->answered, refusal,
						 error));
		code = vouch__pg_socket_wait(
			connection,
			wants == PGRES_POLLING_READING ? POLLIN : POLLOUT,
			is_on_its_way(connection) ? patience->taken
						  : patience->answered,
			error);
		if (code == VOUCH_E_TIMEOUT && is_on_its_way(connection) &&
		    is_there_by_now(connection))
			code = VOUCH_OK;
		VOUCH_TRY(code);
		wants = PQconnectPoll(connection);
		if (wants == PGRES_POLLING_OK)
			return VOUCH_OK;
		if (wants == PGRES_POLLING_FAILED)
			return vouch__pg_failure_read(connection,
						      refusal->state, error);
		refusal->was_accepted |= !is_on_its_way(connection);
	}
}

static enum vouch_error_code connect_to(const struct pairs *pairs,
					const struct vouch_pg_patience *patience,
					PGconn **connection,
					struct vouch_pg_refusal *refusal,
					struct vouch_error *error)
{
	const uint64_t began = vouch__clock_steady_ms();
	enum vouch_error_code code;

	*connection = NULL;
	memset(refusal, 0, sizeof(*refusal));
	VOUCH_TRY(environment_check(error));
	*connection = PQconnectStartParams(pairs->keys, pairs->values, 0);
	if (*connection == NULL)
		return VOUCH_NO_MEMORY(error);
	PQsetErrorVerbosity(*connection, PQERRORS_VERBOSE);
	code = PQstatus(*connection) == CONNECTION_BAD
		       ? vouch__pg_failure_read(*connection, refusal->state,
						error)
		       : connect_poll(*connection, pairs, began, patience,
				      refusal, error);
	if (code == VOUCH_OK && PQsetnonblocking(*connection, 1) != 0)
		code = vouch__pg_failure_read(*connection, refusal->state,
					      error);
	if (code != VOUCH_OK) {
		refusal->not_taken = code == VOUCH_E_TIMEOUT &&
				     is_on_its_way(*connection);
		refusal->lacks_tls = strstr(PQerrorMessage(*connection),
					    "does not support SSL") != NULL;
		refusal->password_missing =
			PQconnectionNeedsPassword(*connection);
		PQfinish(*connection);
		*connection = NULL;
	}
	return code;
}

/* No database of the users' has to be there, or to let anybody in, for a server to be
 * looked at: this one always is. */
#define ANY_DATABASE "template1"

static int is_database_away(const char *state)
{
	return strcmp(state, "3D000") == 0 || strcmp(state, "55000") == 0;
}

/* All connections are taken, also those that are kept for superusers: each of the users'
 * that ends makes room. */
enum { FULL_MS = 1500, PAUSE_MS = 50 };

static int is_full(const char *state)
{
	return strcmp(state, "53300") == 0;
}

/* Returns true if the data directory is of a major version with login triggers. */
static int has_login_triggers(const struct vouch_config *config)
{
	return vouch__pg_major_is_at_least(config, 17);
}

#define OWN_OPTIONS(config, first)                                             \
	(has_login_triggers(config) ? first SESSION SUPERUSER SUPERUSER_17     \
				    : first SESSION SUPERUSER)

/* With the server module, nobody can free the connections of waiting commits.
 * A WAL sender needs none of max_connections, and runs SQL too. */
static enum vouch_error_code
sender_connect(const struct vouch_config *config, struct pairs pairs,
	       const struct vouch_pg_patience *patience, PGconn **connection)
{
	struct vouch_pg_refusal refusal;

	if (!vouch__pg_loads_module(vouch__pg_pid_written(config)))
		return VOUCH_E_ENGINE;
	/* The last value of a key counts. */
	pair_add(&pairs, "replication", "database");
	pair_add(&pairs, "options", OWN_OPTIONS(config, VOUCH_PG_IN_SENDER));
	return connect_to(&pairs, patience, connection, &refusal,
			  VOUCH_IGNORED);
}

/* If `role` is NULL, this connects as the superuser. */
static enum vouch_error_code
connect_local(const struct vouch_config *config, const char *database,
	      int may_substitute, const char *role,
	      struct vouch_deadline deadline, PGconn **connection,
	      char refused_with[VOUCH_PG_STATE_SIZE], struct vouch_error *error)
{
	const struct vouch_member *self =
		vouch__config_member(config, config->node);
	const struct vouch_pg_patience patience = { deadline, deadline };
	const struct vouch_deadline soon =
		vouch__deadline_within(deadline, FULL_MS);
	struct pairs pairs = { .own = role ? NULL : config };
	struct vouch_pg_refusal refusal;
	enum vouch_error_code code;
	char port[8];

	*connection = NULL;
	if (refused_with != NULL)
		refused_with[0] = '\0';
	if (self == NULL)
		return vouch__error_set(error, VOUCH_E_CONFIG,
					"this node (%s) is not a member",
					config->node);
	VOUCH_PRINT(port, "%u", self->port);
	pair_add(&pairs, "host", config->socket_dir[0] != '\0'
				 ? config->socket_dir : "/var/run/postgresql");
	pair_add(&pairs, "port", port);
	pair_add(&pairs, "user", role ? role : config->system_user);
	pair_add(&pairs, "requirepeer", config->system_user);
	pair_add(&pairs, "application_name", "vouch");
	pair_add(&pairs, "target_session_attrs", "any");
	pair_add(&pairs, "gssencmode", "disable");
	pair_add(&pairs, "options", role ? SESSION : OWN_OPTIONS(config, ""));
	pair_add(&pairs, "dbname", database);
	do {
		code = connect_to(&pairs, &patience, connection, &refusal,
				  error);
		/* A concurrent action may take this login for its own. */
		if (strcmp(refusal.state, "57P01") == 0)
			code = connect_to(&pairs, &patience, connection,
					  &refusal, error);
		/* The clients' blocked logins have taken all connections. */
		if (is_full(refusal.state) &&
		    vouch__pg_is_hot_standby(config) &&
		    vouch__pg_blocked_logins_end(config, 0))
			code = lock_report(&refusal, error);
		if (is_full(refusal.state) && !role &&
		    sender_connect(config, pairs, &patience, connection) ==
			    VOUCH_OK)
			return VOUCH_OK;
	} while (code != VOUCH_OK && is_full(refusal.state) &&
		 vouch__wait(soon, PAUSE_MS) &&
		 vouch__deadline_left_ms(soon) > 0);
	if (code != VOUCH_OK && may_substitute &&
	    is_database_away(refusal.state)) {
		pairs.values[pairs.count - 1] = ANY_DATABASE;
		code = connect_to(&pairs, &patience, connection, &refusal,
				  error);
	}
	/* It asked for a password, so it lives, and refuses as for a wrong one. */
	if (code != VOUCH_OK && refusal.password_missing &&
	    refusal.state[0] == '\0')
		strcpy(refusal.state, "28P01");
	if (refused_with != NULL)
		memcpy(refused_with, refusal.state, sizeof(refusal.state));
	return code;
}

enum vouch_error_code
vouch__pg_connect_local(const struct vouch_config *config,
			struct vouch_deadline deadline, PGconn **connection,
			char refused_with[VOUCH_PG_STATE_SIZE],
			struct vouch_error *error)
{
	return connect_local(config, config->database, 1, NULL, deadline,
			     connection, refused_with, error);
}

enum vouch_error_code
vouch__pg_connect_database(const struct vouch_config *config, const char *database,
			   struct vouch_deadline deadline, PGconn **connection,
			   struct vouch_error *error)
{
	return connect_local(config, database, 0, NULL, deadline, connection,
			     NULL, error);
}

enum vouch_error_code
vouch__pg_connect_preferably(const struct vouch_config *config,
			     const char *database,
			     struct vouch_deadline deadline,
			     PGconn **connection, struct vouch_error *error)
{
	return connect_local(config, database, 1, NULL, deadline, connection,
			     NULL, error);
}

enum vouch_error_code
vouch__pg_connect_role(const struct vouch_config *config, const char *database,
		       const char *role, struct vouch_deadline deadline,
		       PGconn **connection, struct vouch_error *error)
{
	return connect_local(config, database, 0, role, deadline, connection,
			     NULL, error);
}

/* A trigger at login that writes lets nobody in on a standby (25006), and any other may
 * fail as it likes. Refusals of these kinds come before one could run. */
static int is_of_trigger(const char *state)
{
	return state[0] != '\0' &&
	       !vouch__starts_with_any(state, VOUCH_LIST("08", "28", "3D", "53",
							 "55000", "57P0"));
}

enum { DATABASE_PAIR = 3 }; /* of those that login_try() adds */

/* A mistyped database, or one that was dropped, is no reason to lose sight of a
 * server: what vouch asks it stands in any database. */
static enum vouch_error_code
login_try(const char *replication, const struct vouch_config *config,
	  const struct vouch_member *member,
	  const struct vouch_pg_patience *patience, PGconn **connection,
	  struct vouch_pg_refusal *refusal, struct vouch_error *error)
{
	/* Login triggers are skipped. pg_epoch.c grants the privilege for that; before
	 * the grant, and during a major upgrade, the other options are tried too. */
	const char *const options[] = { SESSION MEMBER, SESSION MEMBER NO_TRIGGERS };
	const int skips = has_login_triggers(config);
	struct pairs pairs = { .count = 0 };
	struct vouch_pg_tls tls;
	char port[8];
	struct vouch_pg_refusal other;
	enum vouch_error_code code;

	VOUCH_PRINT(port, "%u", member->port);
	pair_add(&pairs, "host", member->host);
	pair_add(&pairs, "port", port);
	pair_add(&pairs, "user", config->repl_user);
	pair_add(&pairs, "dbname", config->database);
	pair_add(&pairs, "hostaddr", member->address);
	pair_add(&pairs, "replication",
		 member->locked_run ? "true" : replication);
	pair_add(&pairs, "application_name", "vouch-probe");
	pair_add(&pairs, "target_session_attrs", "any");
	pair_add(&pairs, "gssencmode", "disable");
	if (config->passfile[0] != '\0')
		pair_add(&pairs, "passfile", config->passfile);
	vouch__pg_tls_own(config, &tls);
	for (int i = 0; i < tls.count; i++)
		pair_add(&pairs, tls.keys[i], tls.values[i]);
	/* A check of the privilege for an option would read catalogs. */
	pair_add(&pairs, "options", options[skips && !member->locked_run]);
	code = connect_to(&pairs, patience, connection, refusal, error);
	if (code != VOUCH_OK && is_database_away(refusal->state)) {
		pairs.values[DATABASE_PAIR] = ANY_DATABASE;
		code = connect_to(&pairs, patience, connection, refusal, error);
	}
	if (code == VOUCH_OK || !is_of_trigger(refusal->state))
		return code;
	/* If the other options fail too, the first refusal is reported. */
	pairs.values[pairs.count - 1] = options[!skips];
	return connect_to(&pairs, patience, connection, &other,
			  VOUCH_IGNORED) == VOUCH_OK
		       ? VOUCH_OK
		       : code;
}

static int is_login_refused(const struct vouch_pg_refusal *refusal)
{
	return refusal->password_missing ||
	       vouch__starts_with_any(refusal->state,
				      VOUCH_LIST("28", "42501"));
}

/* Tries the further logins from `first` to `last` (logins.h). Returns the
 * configuration of the one that has succeeded, or NULL; free() it. The server
 * may get its new password between two attempts, so each password has two. */
static struct vouch_config *
others_try(const char *replication, const struct vouch_config *config,
	   const struct vouch_member *member, int first, int last,
	   struct vouch_deadline deadline, PGconn **connection)
{
	const struct vouch_pg_patience patience = { deadline, deadline };
	struct vouch_pg_refusal refusal;
	struct vouch_config *login;

	for (int passes = first < last ? 2 : 1; passes > 0; passes--)
		for (int i = first;
		     i <= last && (login = vouch__pg_login_get(config, i));
		     i++) {
			if (login_try(replication, login, member, &patience,
				      connection, &refusal,
				      VOUCH_IGNORED) == VOUCH_OK)
				return login;
			free(login);
		}
	return NULL;
}

/* The passfile's login decides the error. The certificate takes precedence,
 * because the members' role may log in and yet lack its privileges. */
static enum vouch_error_code
member_connect(const char *replication, const struct vouch_config *config,
	       const struct vouch_member *member,
	       const struct vouch_pg_patience *patience, PGconn **connection,
	       struct vouch_pg_refusal *refusal, struct vouch_error *error)
{
	struct vouch_error why = { 0 };
	const enum vouch_error_code code =
		login_try(replication, config, member, patience, connection,
			  refusal, &why);
	VOUCH_OWNED(struct vouch_config, login) = NULL;
	PGconn *other = NULL;

	if (code == VOUCH_OK || refusal->state[0] || refusal->password_missing)
		login = others_try(
			replication, config, member, VOUCH_PG_LOGIN_CERTIFICATE,
			VOUCH_PG_LOGIN_CERTIFICATE, patience->answered, &other);
	if (!login && code != VOUCH_OK && is_login_refused(refusal))
		login = others_try(replication, config, member, 1,
				   VOUCH_PG_LOGINS_MAX, patience->answered,
				   &other);
	if (login) {
		vouch__pg_close(connection);
		*connection = other;
	} else if (code != VOUCH_OK && error) {
		*error = why;
	}
	return login ? VOUCH_OK : code;
}

enum vouch_error_code vouch__pg_password_check(
	const struct vouch_config *config, const struct vouch_member *member,
	struct vouch_deadline deadline, struct vouch_error *error)
{
	const struct vouch_pg_patience patience = { deadline, deadline };
	struct vouch_pg_refusal refusal;
	VOUCH_OWNED(struct vouch_config, login) = NULL;
	VOUCH_PG_CONNECTION(connection);

	if (login_try("database", config, member, &patience, &connection,
		      &refusal, error) == VOUCH_OK)
		return VOUCH_OK;
	if (!is_login_refused(&refusal))
		return VOUCH_E_ENGINE;
	login = others_try("database", config, member, 1, VOUCH_PG_LOGINS_MAX,
			   deadline, &connection);
	return login ? VOUCH_E_STATE : VOUCH_E_PERMISSION;
}

struct vouch_config *vouch__pg_login_choose(const struct vouch_config *config,
					    const struct vouch_member *member)
{
	const struct vouch_deadline deadline =
		vouch__deadline_in(config->probe_timeout_ms);
	const struct vouch_pg_patience patience = { deadline, deadline };
	struct vouch_pg_refusal refusal;
	struct vouch_config *login;
	VOUCH_PG_CONNECTION(connection);

	if (!member || !vouch__pg_login_exists(config, 1) ||
	    login_try("true", config, member, &patience, &connection, &refusal,
		      VOUCH_IGNORED) == VOUCH_OK ||
	    !refusal.state[0])
		return NULL;
	login = others_try("true", config, member, 1, VOUCH_PG_LOGINS_MAX,
			   deadline, &connection);
	return login ? login
		     : others_try("true", config, member,
				  VOUCH_PG_LOGIN_CERTIFICATE,
				  VOUCH_PG_LOGIN_CERTIFICATE, deadline,
				  &connection);
}

enum vouch_error_code
vouch__pg_connect_ordinary(const struct vouch_config *config,
			   const struct vouch_member *member,
			   struct vouch_deadline deadline, PGconn **connection,
			   struct vouch_error *error)
{
	const struct vouch_pg_patience patience = { deadline, deadline };
	struct vouch_pg_refusal refusal;
	const enum vouch_error_code code = member_connect(
		"false", config, member, &patience, connection, &refusal, error);

	/* A server that rejects the login may be a running primary. */
	if (code != VOUCH_OK &&
	    (refusal.password_missing || refusal.lacks_tls ||
	     vouch__starts_with(refusal.state, "28")))
		return VOUCH_E_PERMISSION;
	return code != VOUCH_OK && is_full(refusal.state) ? VOUCH_E_BUSY : code;
}

int vouch__pg_stream_is_refused(const struct vouch_config *config,
				const struct vouch_member *member,
				const struct vouch_pg_patience *patience,
				struct vouch_error *why)
{
	struct vouch_pg_refusal refusal, other;
	PGconn *connection;
	int is_refused =
		member_connect("true", config, member, patience, &connection,
			       &refusal, why) != VOUCH_OK &&
		(refusal.password_missing ||
		 vouch__starts_with(refusal.state, "28")) &&
		member_connect("database", config, member, patience,
			       &connection, &other, VOUCH_IGNORED) == VOUCH_OK;

	PQfinish(connection);
	if (is_refused)
		vouch__pg_refusal_explain(config, member, &refusal,
					  patience->answered, why);
	return is_refused;
}

enum vouch_error_code
vouch__pg_connect_patiently(const struct vouch_config *config,
			    const struct vouch_member *member,
			    const struct vouch_pg_patience *patience,
			    PGconn **connection, int *is_taken,
			    struct vouch_error *error)
{
	struct vouch_pg_refusal refusal;
	enum vouch_error_code code =
		member_connect("database", config, member, patience,
			       connection, &refusal, error);

	*is_taken = !refusal.not_taken;
	if (code == VOUCH_OK)
		return code;
	if (error != NULL)
		vouch__pg_refusal_explain(config, member, &refusal,
					  patience->answered, error);
	return vouch__error_prefix(error, "%s", member->name);
}

enum vouch_error_code vouch__pg_connect_site(const struct vouch_config *config,
					     const struct vouch_member *member,
					     struct vouch_deadline deadline,
					     PGconn **connection, int *is_silent,
					     struct vouch_error *error)
{
	const struct vouch_pg_patience patience = { deadline, deadline };
	struct vouch_pg_refusal refusal = { .was_accepted = 0 };
	enum vouch_error_code code =
		member_connect("database", config, member, &patience,
			       connection, &refusal, error);

	*is_silent = (code == VOUCH_E_TIMEOUT || code == VOUCH_E_ENGINE) &&
		     !refusal.was_accepted && refusal.state[0] == '\0';
	if (code == VOUCH_OK)
		return code;
	vouch__pg_refusal_explain(config, member, &refusal, deadline, error);
	return vouch__error_prefix(error, "%s", member->name);
}

enum vouch_error_code
vouch__pg_connect_member(const struct vouch_config *config,
			 const struct vouch_member *member,
			 struct vouch_deadline deadline, PGconn **connection,
			 struct vouch_error *error)
{
	const struct vouch_pg_patience patience = { deadline, deadline };
	int is_taken;

	return vouch__pg_connect_patiently(config, member, &patience, connection,
					   &is_taken, error);
}

/* Here the client ends the talk, so that the server gives no code. It has asked
 * for a password, declined TLS, or shown a certificate: it runs. */
static int is_left_by_client(const struct vouch_config *config,
			     const struct vouch_member *member,
			     const struct vouch_pg_refusal *refusal,
			     const struct vouch_error *error,
			     struct vouch_deadline deadline)
{
	char why[VOUCH_TEXT_SIZE] = "";

	if (refusal->password_missing || refusal->lacks_tls)
		return 1;
	if (error->code == VOUCH_E_ENGINE && vouch__pg_tls_verifies(config))
		vouch__pg_certificate_explain(config, member, deadline, why,
					      sizeof(why));
	return why[0] != '\0';
}

enum vouch_server_refusal vouch__pg_refusal_observe(const struct vouch_config *config,
					     const struct vouch_member *member,
					     struct vouch_deadline deadline)
{
	static const char starting[] = "57P03"; /* cannot_connect_now */
	const struct vouch_pg_patience patience = { deadline, deadline };
	struct vouch_pg_refusal refusal = { .not_taken = 0 };
	struct vouch_error ignored = { 0 };
	VOUCH_PG_CONNECTION(connection);

	if (member_connect("database", config, member, &patience, &connection,
			   &refusal, &ignored) == VOUCH_OK)
		return VOUCH_REFUSAL_NONE;
	if (refusal.state[0] == '\0' &&
	    is_left_by_client(config, member, &refusal, &ignored, deadline))
		return VOUCH_REFUSAL_ENTRY;
	/* One that refuses reads for good has the code of one that starts. */
	if (refusal.state[0] == '\0' ||
	    vouch__pg_refuses_reads(refusal.state, ignored.text))
		return VOUCH_REFUSAL_NONE;
	if (strcmp(refusal.state, starting) == 0)
		return VOUCH_REFUSAL_STARTING;
	return vouch__starts_with(refusal.state, "57") ? VOUCH_REFUSAL_NONE
						       : VOUCH_REFUSAL_ENTRY;
}

/* A physical replication login needs no catalog but those of the roles, and
 * shows whether the server is still a standby. A lock on those catalogs leaves
 * only a server that accepts the connection, and admits nobody. */
int vouch__pg_seems_locked(const struct vouch_config *config,
			   const struct vouch_member *member,
			   struct vouch_deadline deadline)
{
	enum { LOGIN_MS = 1000 };
	const struct vouch_pg_patience patience = {
		deadline, vouch__deadline_within(deadline, LOGIN_MS)
	};
	struct vouch_member physical = *member;
	struct vouch_pg_refusal refusal;
	VOUCH_PG_CONNECTION(connection);
	enum vouch_error_code code;
	const char *standby;

	physical.locked_run = 1;
	code = member_connect("true", config, &physical, &patience, &connection,
			      &refusal, VOUCH_IGNORED);
	if (code != VOUCH_OK)
		return (code == VOUCH_E_TIMEOUT && refusal.was_accepted) ||
		       is_full(refusal.state) ||
		       strcmp(refusal.state, "55P03") == 0;
	standby = PQparameterStatus(connection, "in_hot_standby");
	return standby && strcmp(standby, "on") == 0;
}
