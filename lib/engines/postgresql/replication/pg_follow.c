/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file decides nothing, but carries out which server this node's
 * standby streams from (P6-S1). The standby finds that server in a service
 * file, which libpq reads at each attempt to connect. The file names one
 * member, whose WAL was found to contain this node's, and the standby name
 * that this member expects. Until that comparison it names no member. So a
 * standby that was not compared cannot find a primary, and its
 * acknowledgements to an earlier primary count nowhere else.
 */
#include <signal.h>

#include "engines/postgresql/client/client.h"
#include "engines/postgresql/client/logins.h"
#include "engines/postgresql/datadir/datadir.h"
#include "engines/postgresql/health/health.h"
#include "engines/postgresql/datadir/unlogged.h"
#include "engines/postgresql/module/module.h"
#include "engines/postgresql/replication/replication.h"
#include "engines/postgresql/server/process.h"
#include "engines/postgresql/server/settings.h"
#include "engines/postgresql/unopened/unopened.h"
#include "engines/postgresql/wal/numbering.h"
#include "engines/postgresql/wal/reserve.h"

enum {
	SERVICE_ROOM = 4096,
	LIST_ROOM = 16384,
	PAUSE_MS = 10,
	PUBLISH_MS = 500,
	PATIENCE_MS = 1500
};

/* A promotion may be waiting for this node. A standby that has more to
 * replay is left to a later monitor. */
enum { HELD_UP_MS = 3 * PATIENCE_MS };

int vouch__pg_is_reported(const struct vouch_config *config)
{
	return vouch__pg_file_exists(config, VOUCH_PG_REPORT);
}

enum vouch_error_code vouch__pg_report_check(const struct vouch_config *config,
					     struct vouch_error *error)
{
	char none[1];
	const enum vouch_error_code code = vouch__pg_text_read(
		config, VOUCH_PG_REPORT, none, sizeof(none), error);

	if (code != VOUCH_OK)
		return code == VOUCH_E_NOT_FOUND ? VOUCH_OK : code;
	return vouch__error_set(error, VOUCH_E_BUSY,
				"P6-S1: the agent has yet to withdraw its "
				"report of this standby's WAL position");
}

/* The lock orders this write and the disconnection before a report. */
static enum vouch_error_code service_write(const struct vouch_config *config,
					   const struct vouch_member *primary,
					   const char *name,
					   struct vouch_error *error)
{
	VOUCH_PG_LOGIN(login, config, primary);
	VOUCH_OWNED_TEXT(text) = vouch__pg_service_file(login, primary, name);
	VOUCH_OWNED_FD(lock) = -1;

	if (text == NULL)
		return VOUCH_NO_MEMORY(error);
	VOUCH_TRY(vouch__pg_directory_lock(config, "global",
					   vouch__deadline_in(HELD_UP_MS),
					   &lock, error));
	if (primary)
		VOUCH_TRY(vouch__pg_report_check(config, error));
	return vouch__pg_file_replace(config, VOUCH_PG_SERVICE_FILE, text,
				      error);
}

/* Finds the name under which that server expects the standby. */
static enum vouch_error_code name_ask(const struct vouch_member *server,
				      const char *standby, PGconn *connection,
				      struct vouch_deadline deadline,
				      char name[VOUCH_PG_NAME_SIZE],
				      struct vouch_error *error)
{
	static const char sql[] =
		"SELECT current_setting('synchronous_standby_names'),"
		" current_setting('" VOUCH_PG_NAME_SUFFIX "', true)";
	VOUCH_PG_RESULT(result);
	VOUCH_PG_RESULT(shown);
	char list[LIST_ROOM], suffix[VOUCH_PG_NAME_SIZE];

	if (server->locked_run)
		VOUCH_TRY(vouch__pg_select(connection,
					   "SHOW " VOUCH_PG_NAME_SUFFIX,
					   deadline, &shown, error));
	VOUCH_TRY(vouch__pg_select(
		connection, shown ? "SHOW synchronous_standby_names" : sql,
		deadline, &result, error));
	if (!vouch__pg_value_text(result, 0, 0, list, sizeof(list)) ||
	    !vouch__pg_value_text(shown ? shown : result, 0, shown ? 0 : 1,
				  suffix, sizeof(suffix)))
		return vouch__error_set(
			error, VOUCH_E_MALFORMED,
			"synchronous_standby_names on %s is too long",
			server->name);
	vouch__pg_name_find(list, suffix, standby, name);
	return VOUCH_OK;
}

/* Returns true if the server last reported that it is a standby. PostgreSQL
 * 13 reports neither. */
static int is_standby(const PGconn *connection)
{
	const char *reported = PQparameterStatus(connection, "in_hot_standby");

	return reported != NULL && strcmp(reported, "on") == 0;
}

/* Finds this node's standby name on that member, and creates its slot there.
 * The member gets the connection's address, because a WAL receiver that waits
 * for a name server delays a promotion. Only a monitor replaces that address.
 */
static enum vouch_error_code
place_make(const struct vouch_config *config, struct vouch_member *member,
	   struct vouch_deadline deadline, char name[VOUCH_PG_NAME_SIZE],
	   int *is_primary, struct vouch_error *error)
{
	VOUCH_PG_POOLED(connection, config, member);
	enum vouch_error_code code;

	VOUCH_TRY(vouch__pg_ask_member(config, member, deadline, &connection,
				       error));
	if (strcmp(config->manager, "none") != 0 &&
	    strcmp(PQhostaddr(connection), member->host) != 0)
		VOUCH_PRINT(member->address, "%s", PQhostaddr(connection));
	code = name_ask(member, config->node, connection, deadline, name,
			error);
	if (code == VOUCH_OK && member->locked_run)
		code = vouch__pg_slot_create(config, connection, deadline,
					     error);
	else if (code == VOUCH_OK)
		code = vouch__pg_slot_ensure(config, connection, deadline,
					     error);
	*is_primary = !is_standby(connection);
	return code == VOUCH_OK
		       ? code
		       : vouch__error_prefix(error, "%s", member->name);
}

/* A disconnection may have replaced the file while the login was chosen. */
static enum vouch_error_code access_write(const struct vouch_config *config,
					  const struct vouch_member *upstream,
					  char *rest, struct vouch_error *error)
{
	VOUCH_PG_LOGIN(login, config, upstream);
	char now[SERVICE_ROOM], *line;
	VOUCH_OWNED_TEXT(text) = NULL;
	VOUCH_OWNED_FD(lock) = -1;
	size_t size;
	FILE *out;

	VOUCH_TRY(vouch__pg_directory_lock(config, "global",
					   vouch__deadline_in(HELD_UP_MS),
					   &lock, error));
	VOUCH_TRY(vouch__pg_text_read(config, VOUCH_PG_SERVICE_FILE, now,
				      sizeof(now), error));
	if (strcmp(now, rest) != 0 && login != config)
		return VOUCH_OK;
	rest = now;
	out = open_memstream(&text, &size);
	if (out == NULL)
		return VOUCH_NO_MEMORY(error);
	while ((line = strsep(&rest, "\n")) != NULL)
		if (line[0] != '\0' && !vouch__pg_service_is_access(line))
			fprintf(out, "%s\n", line);
	vouch__pg_service_put_access(login, out);
	if (fclose(out) != 0)
		return VOUCH_NO_MEMORY(error);
	return vouch__pg_file_replace(config, VOUCH_PG_SERVICE_FILE, text,
				      error);
}

enum vouch_error_code vouch__pg_service_write(const struct vouch_config *config,
					      const struct vouch_start *start,
					      struct vouch_deadline deadline,
					      struct vouch_error *error)
{
	const struct vouch_member *member =
		vouch__config_member(config, start->primary);
	struct vouch_member reached =
		member ? *member : (struct vouch_member){ 0 };
	char name[VOUCH_PG_NAME_SIZE];
	int ignored;

	reached.locked_run = start->locked_run;
	/* The agent tries again later, when that member answers. */
	if (member != NULL && place_make(config, &reached, deadline, name,
					 &ignored, error) != VOUCH_OK)
		member = NULL;
	return service_write(config, member ? &reached : NULL, name, error);
}

static int names_member(const char *service, const struct vouch_member *member)
{
	char wanted[VOUCH_HOST_SIZE + 32];

	return VOUCH_FITS(wanted, "\nhost=%s\nport=%u\n", member->host,
			  member->port) &&
	       strstr(service, wanted) != NULL;
}

enum vouch_error_code vouch__pg_service_renew(const struct vouch_config *config,
					      struct vouch_error *error)
{
	const struct vouch_member *upstream = NULL;
	char before[SERVICE_ROOM];
	const enum vouch_error_code code = vouch__pg_text_read(
		config, VOUCH_PG_SERVICE_FILE, before, sizeof(before), error);

	if (code == VOUCH_E_NOT_FOUND) /* the next start writes it */
		return VOUCH_OK;
	VOUCH_TRY(code);
	VOUCH_EACH (member, config->members, config->member_count)
		if (names_member(before, member))
			upstream = member;
	return access_write(config, upstream, before, error);
}

enum vouch_answer vouch__pg_follows(const struct vouch_config *config,
				    const char *holder)
{
	const struct vouch_member *member =
		vouch__config_member(config, holder);
	char found[SERVICE_ROOM];
	const enum vouch_error_code code = vouch__pg_text_read(
		config, VOUCH_PG_SERVICE_FILE, found, sizeof(found), NULL);

	/* A start by its agent puts it there. */
	if (code == VOUCH_E_NOT_FOUND)
		return VOUCH_UNKNOWN;
	return code == VOUCH_OK && member && names_member(found, member)
		       ? VOUCH_YES
		       : VOUCH_NO;
}

/* The WAL receiver reports how it is connected. After a timeline switch, as
 * at each promotion, it reports only its configured string. That has no
 * name, so the result is null. */
static const char heard_sql[] =
	"SELECT CASE WHEN strpos(r.conninfo, ' application_name=') > 0 THEN "
	"strpos(r.conninfo || ' ', ' application_name=' || $3 || ' ') > 0 END "
	"FROM pg_catalog.pg_stat_wal_receiver r "
	"WHERE r.status = 'streaming' AND r.sender_host = $1 "
	"AND r.sender_port = $2::int";

/* *unnamed is true if the standby is connected to that member, but does not
 * report its name. */
static enum vouch_answer is_connected_as(const struct vouch_config *config,
					 const struct vouch_member *member,
					 const char *name, int *unnamed,
					 struct vouch_deadline deadline,
					 struct vouch_error *error)
{
	char port[8];
	const char *const values[] = { member->host, port, name };
	VOUCH_PG_RESULT(result);

	*unnamed = 0;
	if (vouch__pg_rejects_queries(config)) {
		*unnamed = vouch__pg_follows(config, member->name) == VOUCH_YES;
		return *unnamed ? VOUCH_UNKNOWN : VOUCH_NO;
	}
	VOUCH_PRINT(port, "%u", member->port);
	if (vouch__pg_ask_with(config, heard_sql, values, 3, deadline, &result,
			       error) != VOUCH_OK)
		return VOUCH_UNKNOWN;
	if (PQntuples(result) == 0)
		return VOUCH_NO;
	*unnamed = PQgetisnull(result, 0, 0);
	return vouch__pg_value_answer(result, 0, 0);
}

enum vouch_answer vouch__pg_hears(const struct vouch_config *config,
				  const struct vouch_member *primary,
				  const char *member,
				  struct vouch_deadline deadline,
				  struct vouch_error *error)
{
	char name[VOUCH_PG_NAME_SIZE];
	VOUCH_PG_POOLED(connection, config, primary);
	char seen[VOUCH_PG_NAME_SIZE];
	VOUCH_PG_RESULT(result);

	deadline = vouch__deadline_within(deadline, config->probe_timeout_ms);
	if (vouch__pg_ask_member(config, primary, deadline, &connection,
				 error) != VOUCH_OK ||
	    name_ask(primary, member, connection, deadline, name, error) !=
		    VOUCH_OK)
		return VOUCH_UNKNOWN;
	/* A role sees its own sessions' names; all members share the role. */
	if (vouch__pg_select(connection,
			     "SELECT application_name FROM pg_stat_get_activity"
			     "(NULL) WHERE backend_type = 'walsender'",
			     deadline, &result, error) != VOUCH_OK)
		return VOUCH_UNKNOWN;
	for (int i = 0; i < PQntuples(result); i++)
		if (vouch__pg_value_text(result, i, 0, seen, sizeof(seen)) &&
		    strcmp(seen, name) == 0)
			return VOUCH_YES;
	return VOUCH_NO;
}

enum vouch_answer vouch__pg_receives(const struct vouch_config *config,
				     const struct vouch_member *member,
				     struct vouch_deadline deadline,
				     struct vouch_error *error)
{
	VOUCH_PG_RESULT(result);

	if (vouch__pg_ask(
		    config, member,
		    "SELECT EXISTS (TABLE pg_catalog.pg_stat_wal_receiver)",
		    deadline, &result, error) != VOUCH_OK)
		return VOUCH_UNKNOWN;
	return vouch__pg_value_answer(result, 0, 0);
}

/* A former primary that found its successor at its start has not been
 * through vouch__pg_follow(). A delayed standby may have a new epoch. */
static void stream_review(const struct vouch_config *config,
			  struct vouch_deadline deadline)
{
	VOUCH_PG_POOLED(connection, config, NULL);

	if (vouch__pg_ask_local(config, deadline, &connection, NULL,
				VOUCH_IGNORED) != VOUCH_OK)
		return;
	vouch__pg_slots_leave(config, connection, deadline);
	vouch__pg_wal_end_publish(config, connection,
				  vouch__deadline_within(deadline, PUBLISH_MS));
}

enum vouch_answer vouch__pg_heard(const struct vouch_config *config,
				  const struct vouch_member *member,
				  struct vouch_deadline deadline,
				  struct vouch_error *error)
{
	char name[VOUCH_PG_NAME_SIZE];
	enum vouch_answer heard;
	PGconn *connection;
	int unnamed;
	enum vouch_error_code code;

	if (vouch__pg_ask_member(config, member, deadline, &connection,
				 error) != VOUCH_OK)
		return VOUCH_UNKNOWN;
	code = name_ask(member, config->node, connection, deadline, name,
			error);
	vouch__pg_asked(config, member, connection);
	if (code != VOUCH_OK)
		return VOUCH_UNKNOWN;
	heard = is_connected_as(config, member, name, &unnamed, deadline,
				error);
	if (heard != VOUCH_NO)
		vouch__pg_failover_slots_renew(config, member, deadline);
	if (heard == VOUCH_YES || unnamed)
		stream_review(config, deadline);
	return unnamed ? vouch__pg_hears(config, member, config->node, deadline,
					 error)
		       : heard;
}

/* The WAL receiver and the startup process. 0 means that there is none. */
struct receiving {
	uint32_t receiver;
	uint32_t startup;
};

static const char processes_sql[] =
	"SELECT (SELECT a.pid FROM pg_catalog.pg_stat_get_activity(NULL) a "
	"WHERE a.backend_type = 'walreceiver'), "
	"(SELECT a.pid FROM pg_catalog.pg_stat_get_activity(NULL) a "
	"WHERE a.backend_type = 'startup')";

/* The connection stays NULL if the standby rejects queries. */
static enum vouch_error_code own_connect(const struct vouch_config *config,
					 struct vouch_deadline deadline,
					 PGconn **own,
					 struct vouch_error *error)
{
	*own = NULL;
	return vouch__pg_is_starting(config) ||
			       vouch__pg_lock_check(config, deadline)
		       ? VOUCH_OK
		       : vouch__pg_ask_local(config, deadline, own, NULL,
					     error);
}

static enum vouch_error_code receiving_ask(const struct vouch_config *config,
					   PGconn *own,
					   struct vouch_deadline deadline,
					   struct receiving *found,
					   struct vouch_error *error)
{
	VOUCH_PG_RESULT(result);
	struct vouch_pg_recovery recovery;

	memset(found, 0, sizeof(*found));
	if (own == NULL) {
		VOUCH_TRY(vouch__pg_recovery_find(config, &recovery, error));
		found->receiver = (uint32_t)recovery.receiver;
		found->startup = (uint32_t)recovery.startup;
		return VOUCH_OK;
	}
	VOUCH_TRY(
		vouch__pg_select(own, processes_sql, deadline, &result, error));
	(void)vouch__pg_value_u32(result, 0, 0, &found->receiver);
	(void)vouch__pg_value_u32(result, 0, 1, &found->startup);
	return VOUCH_OK;
}

/* pg_terminate_backend() does not know WAL receivers, but sends the same
 * signal. The process still writes what it has received, so it must be gone
 * (P6-S1). */
static enum vouch_error_code receiver_end(uint32_t pid,
					  struct vouch_deadline deadline,
					  struct vouch_error *error)
{
	deadline = vouch__deadline_within(deadline, PATIENCE_MS);
	if (kill((pid_t)pid, SIGTERM) != 0 && errno == ESRCH)
		return VOUCH_OK;
	while (kill((pid_t)pid, 0) == 0)
		if (!vouch__wait(deadline, PAUSE_MS))
			return vouch__error_set(
				error, VOUCH_E_TIMEOUT,
				"the WAL receiver (process %u) for the former "
				"primary did not terminate",
				pid);
	/* It was waited for; it has yet to be missed. */
	vouch__pause(PAUSE_MS);
	return VOUCH_OK;
}

/* The startup process waits between two attempts unless it is woken, and
 * that wait could be most of a failover. While readers block its replay, it
 * starts no WAL receiver at all. Such a standby would acknowledge nothing
 * for as long as they like (P6-F3). */
static enum vouch_error_code receiver_renew(const struct vouch_config *config,
					    const struct vouch_member *primary,
					    int is_primary,
					    struct vouch_deadline deadline,
					    vouch_tell *report,
					    struct vouch_error *error)
{
	struct receiving found;
	VOUCH_PG_POOLED(connection, config, NULL);

	VOUCH_TRY(own_connect(config, deadline, &connection, error));
	VOUCH_TRY(receiving_ask(config, connection, deadline, &found, error));
	if (found.receiver > 1)
		VOUCH_TRY(receiver_end(found.receiver, deadline, error));
	/* Before that member's promotion an attempt would fail. */
	if (is_primary && found.startup > 1)
		(void)kill((pid_t)found.startup, SIGHUP);
	/* A failed promotion may have left placeholders. */
	if (primary == NULL)
		vouch__pg_placeholders_trim(config);
	if (connection == NULL)
		return VOUCH_OK;
	if (primary == NULL)
		vouch__pg_wal_end_publish(
			config, connection,
			vouch__deadline_within(deadline, HELD_UP_MS));
	if (primary == NULL)
		VOUCH_TRY(vouch__pg_replay_conflict_end(
			connection,
			vouch__deadline_within(deadline, HELD_UP_MS), report,
			error));
	/* In a following site other members stream from this one. */
	if (primary != NULL &&
	    vouch__config_member(config, primary->name) != NULL)
		vouch__pg_slots_leave(config, connection, deadline);
	return VOUCH_OK;
}

enum vouch_error_code vouch__pg_follow(const struct vouch_config *config,
				       const char *holder,
				       struct vouch_deadline deadline,
				       vouch_tell *report,
				       struct vouch_error *error)
{
	const struct vouch_member *member =
		holder ? vouch__config_member(config, holder) : NULL;
	struct vouch_member reached =
		member ? *member : (struct vouch_member){ 0 };
	char name[VOUCH_PG_NAME_SIZE] = "";
	int is_primary = 0;

	vouch__pg_reserve_adjust(config);
	if (member != NULL)
		VOUCH_TRY(place_make(config, &reached, deadline, name,
				     &is_primary, error));
	/* The WAL of a primary may drop relations whose files are hidden. */
	if (is_primary)
		vouch__pg_unlogged_cancel(config);
	VOUCH_TRY(service_write(config, member ? &reached : NULL, name, error));
	return receiver_renew(config, member, is_primary, deadline, report,
			      error);
}

enum vouch_error_code vouch__pg_disconnect(const struct vouch_config *config,
					   int runs,
					   struct vouch_deadline deadline,
					   struct vouch_error *error)
{
	struct receiving found;
	VOUCH_PG_POOLED(connection, config, NULL);

	VOUCH_TRY(service_write(config, NULL, "", error));
	if (!runs)
		return VOUCH_OK;
	VOUCH_TRY(own_connect(config, deadline, &connection, error));
	VOUCH_TRY(receiving_ask(config, connection, deadline, &found, error));
	if (found.receiver <= 1)
		return VOUCH_OK;
	/* A stopped process would hold up the failover. */
	if (kill((pid_t)found.receiver, SIGTERM) == 0)
		(void)kill((pid_t)found.receiver, SIGCONT);
	return receiver_end(found.receiver, deadline, error);
}

/* --- Waking the standby after a promotion --- */

/*
 * Commits on a new primary wait for a standby, and this node's may be the
 * first. So it is woken as soon as there is a primary.
 *
 * It could stream from the candidate before the promotion, and PostgreSQL
 * would keep the connection. But a promoted server forgets nothing that such
 * a receiver has reported. That includes an incomplete last record, whose
 * position on the new timeline belongs to other commits. Those would pass as
 * acknowledged (P6-S1).
 */

enum { CHECK_MS = 5, WAKE_MS = 100, WAKES = 3 };

static enum vouch_error_code primary_await(const struct vouch_member *member,
					   PGconn *candidate,
					   struct vouch_deadline deadline,
					   struct vouch_error *error)
{
	for (;;) {
		VOUCH_PG_RESULT(result);

		VOUCH_TRY(vouch__pg_select(candidate,
					   "SELECT pg_is_in_recovery()",
					   deadline, &result, error));
		if (vouch__pg_value_answer(result, 0, 0) == VOUCH_NO)
			return VOUCH_OK;
		if (vouch__deadline_left_ms(deadline) <= CHECK_MS)
			return vouch__error_set(error, VOUCH_E_TIMEOUT,
						"%s was not promoted",
						member->name);
		(void)vouch__wait(deadline, CHECK_MS);
	}
}

/* The startup process is looked up only now, since it may have changed.
 * PostgreSQL waits between two attempts, and an attempt that began too early
 * fails. */
static enum vouch_error_code standby_wake(const struct vouch_config *config,
					  PGconn *own,
					  struct vouch_deadline deadline,
					  struct vouch_error *error)
{
	struct receiving found;

	VOUCH_TRY(receiving_ask(config, own, deadline, &found, error));
	if (found.startup <= 1)
		return VOUCH_OK;
	for (int i = 0; i < WAKES && kill((pid_t)found.startup, SIGHUP) == 0;
	     i++)
		vouch__pause(WAKE_MS);
	return VOUCH_OK;
}

enum vouch_error_code vouch__pg_follow_soon(const struct vouch_config *config,
					    const struct vouch_member *member,
					    struct vouch_deadline deadline,
					    struct vouch_error *error)
{
	PGconn *own, *candidate;
	enum vouch_error_code code;

	VOUCH_TRY(own_connect(config, deadline, &own, error));
	code = vouch__pg_ask_member(config, member, deadline, &candidate,
				    error);
	if (code == VOUCH_OK) {
		code = primary_await(member, candidate, deadline, error);
		vouch__pg_asked(config, member, candidate);
	}
	if (code == VOUCH_OK)
		code = standby_wake(config, own, deadline, error);
	vouch__pg_asked(config, NULL, own);
	/* This may be the former primary's. */
	if (code == VOUCH_OK)
		vouch__pg_failover_slots_renew(config, member, deadline);
	return code;
}

/* --- Cascading standbys and other sites --- */

#define RELAYED VOUCH_PG_RELAYED

enum {
	OPTIONS_ROOM = 32768,
	FORMER_MS = 1000,
	NAME_SIZE = VOUCH_PG_NAME_SIZE + sizeof(RELAYED)
};

static void name_make(const char *member, char name[NAME_SIZE])
{
	vouch__pg_name_stem(member, name);
	strcat(name, RELAYED);
}

static void slot_leave(const struct vouch_config *config,
		       const struct vouch_member *former,
		       struct vouch_deadline deadline)
{
	char slot[VOUCH_NAME_SIZE], command[2 * VOUCH_NAME_SIZE];
	VOUCH_PG_RESULT(result);

	vouch__pg_slot_name(config, config->node, slot);
	VOUCH_PG_JOIN(command, "DROP_REPLICATION_SLOT ", slot);
	/* That server may be down. A slot that stays only retains WAL, up to
	 * its limit. */
	(void)!vouch__pg_ask(config, former, command, deadline, &result,
			     VOUCH_IGNORED);
}

static enum vouch_error_code lead(const struct vouch_config *config,
				  const struct vouch_member *member, int runs,
				  struct vouch_deadline deadline,
				  struct vouch_error *error)
{
	char name[NAME_SIZE];
	PGconn *connection;
	enum vouch_error_code code;

	VOUCH_TRY(vouch__pg_ask_member(config, member, deadline, &connection,
				       error));
	code = vouch__pg_slot_ensure(config, connection, deadline, error);
	vouch__pg_asked(config, member, connection);
	name_make(config->node, name);
	VOUCH_TRY(code);
	/* The standby connects under that name: at once if it `runs`, and
	 * otherwise from its start. */
	VOUCH_TRY(service_write(config, member, name, error));
	return runs ? receiver_renew(config, member, 1, deadline, NULL, error)
		    : VOUCH_OK;
}

void vouch__pg_relay_prepare(const struct vouch_config *config,
			     const struct vouch_member *member,
			     struct vouch_deadline deadline)
{
	/* After a failure the agent tries again later. */
	(void)lead(config, member, 0, deadline, VOUCH_IGNORED);
}

enum vouch_error_code vouch__pg_relay_follow(const struct vouch_config *config,
					     const struct vouch_member *member,
					     const struct vouch_member *former,
					     struct vouch_deadline deadline,
					     struct vouch_error *error)
{
	VOUCH_TRY(lead(config, member, 1, deadline, error));
	if (former)
		slot_leave(config, former,
			   vouch__deadline_within(deadline, FORMER_MS));
	return VOUCH_OK;
}

enum vouch_answer vouch__pg_may_relay(const struct vouch_config *config)
{
	VOUCH_LOCAL_ARRAY(char, options, OPTIONS_ROOM);

	if (vouch__pg_text_read(config, "postmaster.opts", options,
				OPTIONS_ROOM, NULL) != VOUCH_OK)
		return VOUCH_UNKNOWN;
	return strstr(options, VOUCH_PG_ONLY_PRIMARIES) ? VOUCH_NO : VOUCH_YES;
}

int vouch__pg_is_relayed(const struct vouch_config *config,
			 const struct vouch_member *member)
{
	char found[SERVICE_ROOM];

	return vouch__pg_text_read(config, VOUCH_PG_SERVICE_FILE, found,
				   sizeof(found), NULL) == VOUCH_OK &&
	       strstr(found, RELAYED "\n") &&
	       (!member || names_member(found, member));
}

/* A member's name needs no more than its quotes (config.h). */
enum vouch_answer vouch__pg_relays(const struct vouch_config *config,
				   const struct vouch_member *from,
				   const char *member,
				   struct vouch_deadline deadline,
				   struct vouch_error *error)
{
	char name[NAME_SIZE], sql[VOUCH_TEXT_SIZE];
	VOUCH_PG_RESULT(result);

	deadline = vouch__deadline_within(deadline, config->probe_timeout_ms);
	name_make(member, name);
	VOUCH_PG_JOIN3(sql,
		       "SELECT EXISTS (SELECT FROM pg_stat_get_activity(NULL) "
		       "WHERE application_name = '",
		       name, "')");
	if (vouch__pg_ask(config, from, sql, deadline, &result, error) !=
	    VOUCH_OK)
		return VOUCH_UNKNOWN;
	return vouch__pg_value_answer(result, 0, 0);
}
