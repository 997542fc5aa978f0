/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file keeps connections open between queries, because a new connection
 * costs the server several times as much as a query. */
#include <poll.h>
#include <pthread.h>

#include "engines/postgresql/client/client.h"
#include "engines/postgresql/client/credentials.h"
#include "engines/postgresql/unprivileged/child.h"

enum { KEPT_MAX = VOUCH_NODES_MAX + 1 };

/* Where a connection leads, and as whom it is logged in. */
struct place {
	int is_local, lacks_database;
	uint16_t port;
	char host[VOUCH_PATH_SIZE]; /* or the directory of the socket */
	char role[VOUCH_NAME_SIZE];
};

struct vouch_pool {
	pthread_mutex_t lock;
	pid_t process; /* that owns the connections */
	PGconn *connections[KEPT_MAX];
	struct place places[KEPT_MAX];
	/* A process that can regain root keeps children instead. */
	_Atomic(struct vouch_child *) children[KEPT_MAX];
};

/* Each thread has its own pool, unless it joined that of its creator. So two
 * threads that check two databases share nothing. */
static _Thread_local struct vouch_pool *pool;
static _Thread_local int scopes;

/* A child process has its parent's descriptors. Closing such a connection would
 * end the parent's session. */
static void parents_forget(void)
{
	if (pool->process == getpid())
		return;
	memset(pool->connections, 0, sizeof(pool->connections));
	pool->process = getpid();
}

/* Without memory there is no pool, and each query gets a new connection. */
void vouch__pg_questions_begin(void)
{
	if (scopes++ > 0)
		return;
	pool = calloc(1, sizeof(*pool));
	if (pool)
		pool->lock = (pthread_mutex_t)PTHREAD_MUTEX_INITIALIZER;
}

void vouch__pg_questions_end(void)
{
	if (scopes == 0 || --scopes > 0 || !pool)
		return;
	parents_forget();
	for (size_t i = 0; i < KEPT_MAX; i++)
		(void)vouch__child_dismiss(pool->children[i]);
	for (size_t i = 0; i < KEPT_MAX; i++) {
		vouch__pg_close(&pool->connections[i]);
		vouch__child_end(pool->children[i]);
	}
	free(pool);
	pool = NULL;
}

struct vouch_pool *vouch__questions_pool(void)
{
	return pool;
}

_Atomic(struct vouch_child *) *vouch__pool_child(size_t index)
{
	return pool ? &pool->children[index] : NULL;
}

/* The thread never ends this scope, so only its creator frees the pool.
 * With NULL, each query has a connection of its own. */
void vouch__questions_join(struct vouch_pool *shared)
{
	if (scopes > 0)
		return;
	pool = shared;
	scopes = 1;
}

/* A server sends nothing by itself, except when it closes the session. */
static int is_open(PGconn *connection)
{
	struct pollfd watched = { .fd = PQsocket(connection),
				  .events = POLLIN };

	return watched.fd >= 0 && poll(&watched, 1, 0) == 0;
}

/* The padding is zeroed too, because places are compared as bytes. */
static void place_of(const struct vouch_config *config,
		     const struct vouch_member *member, struct place *place)
{
	const struct vouch_member *server =
		member ? member : vouch__config_member(config, config->node);

	memset(place, 0, sizeof(*place));
	place->is_local = !member;
	place->port = server ? server->port : 0;
	if (member) {
		place->lacks_database = member->locked_run != 0;
		VOUCH_COPY(place->host, member->host);
		VOUCH_COPY(place->role, config->repl_user);
	} else {
		VOUCH_COPY(place->host, config->socket_dir);
		VOUCH_COPY(place->role, config->system_user);
	}
}

/* Returns KEPT_MAX if no connection to that place is kept. */
static size_t index_of(const struct place *place)
{
	size_t i = 0;

	while (i < KEPT_MAX &&
	       (!pool->connections[i] ||
		memcmp(&pool->places[i], place, sizeof(*place)) != 0))
		i++;
	return i;
}

/* The thread that takes a connection has it alone. */
static PGconn *take(const struct vouch_config *config,
		    const struct vouch_member *member)
{
	struct place place;
	PGconn *found = NULL;
	size_t at;

	if (!pool)
		return NULL;
	place_of(config, member, &place);
	(void)pthread_mutex_lock(&pool->lock);
	parents_forget();
	at = index_of(&place);
	if (at < KEPT_MAX) {
		found = pool->connections[at];
		pool->connections[at] = NULL;
	}
	(void)pthread_mutex_unlock(&pool->lock);
	if (!found || is_open(found))
		return found;
	PQfinish(found);
	return NULL;
}

/* One connection to each server is enough. */
static int put(const struct place *place, PGconn *connection)
{
	size_t room = 0;

	parents_forget();
	while (room < KEPT_MAX && pool->connections[room])
		room++;
	if (room == KEPT_MAX || index_of(place) < KEPT_MAX)
		return 0;
	pool->connections[room] = connection;
	memcpy(&pool->places[room], place, sizeof(*place));
	return 1;
}

void vouch__pg_asked(const struct vouch_config *config,
		     const struct vouch_member *member, PGconn *connection)
{
	struct place place;
	int is_kept = 0;

	if (pool && PQtransactionStatus(connection) == PQTRANS_IDLE) {
		place_of(config, member, &place);
		(void)pthread_mutex_lock(&pool->lock);
		is_kept = put(&place, connection);
		(void)pthread_mutex_unlock(&pool->lock);
	}
	if (!is_kept)
		PQfinish(connection);
}

/* The server counts such sessions, so they stay open between queries. */
static int is_visitor(const PGconn *connection)
{
	const char *name = PQparameterStatus(connection, "application_name");

	return name && vouch__starts_with(name, VOUCH_PG_VISITOR);
}

void vouch__pg_kept_close(const char *host)
{
	if (!pool)
		return;
	(void)pthread_mutex_lock(&pool->lock);
	parents_forget();
	for (size_t i = 0; i < KEPT_MAX; i++) {
		const struct place *place = &pool->places[i];

		if (!pool->connections[i] ||
		    (host ? !place->is_local && strcmp(place->host, host) != 0
			  : is_visitor(pool->connections[i])))
			continue;
		vouch__pg_close(&pool->connections[i]);
		pool->connections[i] = NULL;
	}
	(void)pthread_mutex_unlock(&pool->lock);
}

void vouch__pg_loan_end(const struct vouch_pg_loan *loan)
{
	if (*loan->connection)
		vouch__pg_asked(loan->config, loan->member, *loan->connection);
}

enum vouch_error_code
vouch__pg_ask_local(const struct vouch_config *config,
		    struct vouch_deadline deadline, PGconn **connection,
		    char refused_with[VOUCH_PG_STATE_SIZE],
		    struct vouch_error *error)
{
	*connection = take(config, NULL);
	if (!*connection)
		return vouch__pg_connect_local(config, deadline, connection,
					       refused_with, error);
	if (refused_with)
		refused_with[0] = '\0';
	return VOUCH_OK;
}

/* As vouch__pg_connect_patiently() does it, or one that was kept. */
static enum vouch_error_code
reach_member(const struct vouch_config *config,
	     const struct vouch_member *member,
	     const struct vouch_pg_patience *patience, PGconn **connection,
	     int *is_taken, struct vouch_error *error)
{
	*is_taken = 1;
	*connection = take(config, member);
	return *connection ? VOUCH_OK
			   : vouch__pg_connect_patiently(config, member,
							 patience, connection,
							 is_taken, error);
}

enum vouch_error_code vouch__pg_ask_member(const struct vouch_config *config,
					   const struct vouch_member *member,
					   struct vouch_deadline deadline,
					   PGconn **connection,
					   struct vouch_error *error)
{
	const struct vouch_pg_patience patience = { deadline, deadline };
	int is_taken;

	if (!member)
		return vouch__pg_ask_local(config, deadline, connection, NULL,
					   error);
	return reach_member(config, member, &patience, connection, &is_taken,
			    error);
}

enum vouch_error_code vouch__pg_ask(const struct vouch_config *config,
				    const struct vouch_member *member,
				    const char *sql,
				    struct vouch_deadline deadline,
				    PGresult **result,
				    struct vouch_error *error)
{
	VOUCH_PG_POOLED(connection, config, member);

	*result = NULL;
	VOUCH_TRY(vouch__pg_ask_member(config, member, deadline, &connection,
				       error));
	return vouch__pg_select(connection, sql, deadline, result, error);
}

enum vouch_error_code
vouch__pg_ask_with(const struct vouch_config *config, const char *sql,
		   const char *const *parameters, int count,
		   struct vouch_deadline deadline, PGresult **result,
		   struct vouch_error *error)
{
	VOUCH_PG_POOLED(connection, config, NULL);

	*result = NULL;
	VOUCH_TRY(vouch__pg_ask_local(config, deadline, &connection, NULL,
				      error));
	return vouch__pg_query(connection, sql, parameters, count, deadline,
			       result, NULL, error);
}

enum vouch_error_code
vouch__pg_run_once(const struct vouch_config *config, const char *sql,
		   const char *const *parameters, int count,
		   struct vouch_deadline deadline, PGresult **result,
		   struct vouch_error *error)
{
	VOUCH_PG_CONNECTION(connection);

	*result = NULL;
	VOUCH_TRY(vouch__pg_connect_local(config, deadline, &connection, NULL,
					  error));
	return vouch__pg_query(connection, sql, parameters, count, deadline,
			       result, NULL, error);
}

/* Returns false if nothing accepts connections at a member's address. The
 * connection is kept for the queries that follow, since each new one costs
 * the server a process. */

int vouch__pg_listens(const struct vouch_config *config,
		      const struct vouch_member *member,
		      struct vouch_deadline taken,
		      struct vouch_deadline answered)
{
	const struct vouch_pg_patience patience = { taken, answered };
	PGconn *connection;
	int is_taken;

	if (reach_member(config, member, &patience, &connection, &is_taken,
			 VOUCH_IGNORED) == VOUCH_OK)
		vouch__pg_asked(config, member, connection);
	/* The query itself reports any other failure in more detail. */
	return is_taken;
}
