/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * An advisory lock of an open session: allowed on a standby, seen by every role
 * that may connect, kept through a promotion, and gone with its process.
 *
 * Every role that may connect can take that lock as well. So only a superuser's
 * session claims a server (P6-A1): probes pass over any other (client.h), and
 * the agent ends the one that stands in its own way.
 *
 * With the claim the server is made ready to be looked at: readers that hold up
 * its replay are ended as well (pg_replay.c), and so is a delay that somebody
 * set (pg_replay.c).
 */
#include "engines/postgresql/client/client.h"
#include "engines/postgresql/promotion/promotion.h"
#include "engines/postgresql/replication/replication.h"
#include "engines/postgresql/unopened/unopened.h"

enum { CLAIM_MS = 5000 };

static _Thread_local PGconn *claimant;

/* How long the agent waits in the lock's queue before it looks again at who is in
 * there: sessions that are being ended are gone by then. */
#define QUEUE_WAIT "500ms"
#define LOCK_NOT_AVAILABLE "55P03"

/* Also stands in the queue, which a stranger that comes back at once cannot pass.
 * VOUCH_E_BUSY: another session has it. */
static enum vouch_error_code lock_take(PGconn *connection,
				       struct vouch_deadline deadline,
				       struct vouch_error *error)
{
	char state[VOUCH_PG_STATE_SIZE];
	VOUCH_PG_RESULT(result);
	enum vouch_error_code code = vouch__pg_query(
		connection,
		"SELECT pg_advisory_lock(" VOUCH_PG_CLAIM_CLASS
		", " VOUCH_PG_CLAIM_OBJECT ")",
		NULL, 0, deadline, &result, state, error);

	if (code != VOUCH_OK && strcmp(state, LOCK_NOT_AVAILABLE) == 0)
		return VOUCH_E_BUSY;
	return code;
}

/* Ends each session that has the lock, or waits for it, without being a superuser's.
 * `who` names them, and is empty where there is none. */
static enum vouch_error_code
strangers_end(PGconn *connection, struct vouch_deadline deadline,
	      char who[VOUCH_PG_HOLDER_NAMES_SIZE], struct vouch_error *error)
{
	/* clang-format off */
	static const char sql[] =
		"SELECT " VOUCH_PG_HOLDER_NAMES
		", bool_or(pg_terminate_backend(a.pid))"
		VOUCH_PG_HOLDERS(VOUCH_PG_CLAIM_OBJECT)
		" AND NOT " VOUCH_PG_HOLDER_IS_SUPERUSER;
	/* clang-format on */
	VOUCH_PG_RESULT(result);

	who[0] = '\0';
	VOUCH_TRY(vouch__pg_select(connection, sql, deadline, &result, error));
	if (!vouch__pg_value_text(result, 0, 0, who,
				  VOUCH_PG_HOLDER_NAMES_SIZE))
		return vouch__error_set(error, VOUCH_E_MALFORMED,
					"could not list the sessions that hold "
					"the promotion lock");
	return VOUCH_OK;
}

static void strangers_tell(vouch_tell *tell, const char *who)
{
	char text[VOUCH_PG_HOLDER_NAMES_SIZE + VOUCH_TEXT_SIZE];

	VOUCH_PRINT(text,
		    "P6-A1: the agent terminated the session of %s. The "
		    "session held or awaited the advisory lock that marks a "
		    "promotion of this server. Only a superuser's session "
		    "may take this lock",
		    who);
	if (tell)
		tell(text);
}

static enum vouch_error_code claim_take(PGconn *connection,
					struct vouch_deadline deadline,
					vouch_tell *tell,
					struct vouch_error *error)
{
	char who[VOUCH_PG_HOLDER_NAMES_SIZE] = "";

	VOUCH_TRY(vouch__pg_command(connection,
				    "SET lock_timeout = '" QUEUE_WAIT "'",
				    deadline, error));
	for (;;) {
		const enum vouch_error_code code =
			lock_take(connection, deadline, error);

		if (code == VOUCH_E_TIMEOUT && who[0] != '\0')
			return vouch__error_set(error, VOUCH_E_BUSY,
						"%s keeps taking the promotion "
						"lock of this server. Stop "
						"that application", who);
		if (code != VOUCH_E_BUSY)
			return code;
		VOUCH_TRY(strangers_end(connection, deadline, who, error));
		if (who[0] == '\0')
			return vouch__error_set(error, VOUCH_E_BUSY,
						"another promotion attempt "
						"holds the promotion lock of "
						"this server");
		strangers_tell(tell, who);
	}
}

enum vouch_error_code vouch__pg_claim(const struct vouch_config *config,
				      struct vouch_deadline deadline,
				      vouch_tell *tell, void **claim,
				      struct vouch_error *error)
{
	struct vouch_deadline soon = vouch__deadline_within(deadline, CLAIM_MS);
	PGconn *connection;
	enum vouch_error_code code;
	int is_locked;

	*claim = NULL;
	VOUCH_TRY(vouch__pg_report_check(config, error));
	if (vouch__pg_is_starting(config) &&
	    vouch__pg_is_unopened(config, deadline))
		return VOUCH_OK;
	is_locked = vouch__pg_lock_check(config, soon);
	/* Without a cluster manager, a member that can query this standby must
	 * see the claim. A lock that blocks the claim blocks that query too. */
	if (is_locked && strcmp(config->manager, "none") != 0)
		return VOUCH_OK;
	code = vouch__pg_connect_local(config, soon, &connection, NULL, error);
	if (code == VOUCH_OK)
		code = claim_take(connection, soon, tell, error);
	if (code == VOUCH_OK && !is_locked)
		code = vouch__pg_replay_conflict_end(connection, deadline, tell, error);
	if (code != VOUCH_OK)
		PQfinish(connection);
	else
		*claim = claimant = connection;
	return is_locked && code == VOUCH_E_ENGINE && error &&
			       strstr(error->text, VOUCH_LOCK_TIMEOUT)
		       ? VOUCH_OK
		       : code;
}

PGconn *vouch__pg_claimant(void)
{
	return claimant;
}

void vouch__pg_claim_release(void *claim)
{
	if (claim == claimant)
		claimant = NULL;
	if (claim != NULL)
		PQfinish(claim);
}
