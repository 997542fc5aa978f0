/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "common/log_line.h"
#include "engines/postgresql/client/client.h"
#include "engines/postgresql/replication/replication.h"

enum {
	FIRST_VERSION = 170000, /* the first that copies slots */
	LIST_SIZE = 4096,
	PAUSE_MS = 100,
};

/* A slot that can be gone on from. */
#define USABLE                                                                 \
	"slot_type = 'logical' AND failover AND NOT temporary"                 \
	" AND invalidation_reason IS NULL"

/* As an array, which a name's letters cannot break. */
#define NAMES "SELECT coalesce(array_agg(slot_name ORDER BY slot_name), '{}')"

static int has_copies(const PGconn *connection)
{
	return PQserverVersion(connection) >= FIRST_VERSION;
}

/* Returns 0 if there are no names, or if they do not fit. */
static int names_ask(PGconn *connection, const char *sql,
		     const char *const *values, int count,
		     struct vouch_deadline deadline, char names[LIST_SIZE])
{
	VOUCH_PG_RESULT(result);

	return vouch__pg_query(connection, sql, values, count, deadline,
			       &result, NULL, VOUCH_IGNORED) == VOUCH_OK &&
	       vouch__pg_value_text(result, 0, 0, names, LIST_SIZE) &&
	       strcmp(names, "{}") != 0;
}

/* --- a former primary
 * --------------------------------------------------------- */

/* On a standby PostgreSQL makes no such slot but as a copy: it is left from a
 * primary. */
#define LEFT                                                                   \
	"pg_is_in_recovery() AND slot_type = 'logical' AND failover"           \
	" AND NOT synced AND NOT temporary AND NOT active"                     \
	" AND current_setting('sync_replication_slots')::boolean"

static int left_ask(const struct vouch_config *config,
		    struct vouch_deadline deadline, char names[LIST_SIZE])
{
	VOUCH_PG_POOLED(own, config, NULL);

	return vouch__pg_ask_local(config, deadline, &own, NULL,
				   VOUCH_IGNORED) == VOUCH_OK &&
	       has_copies(own) &&
	       names_ask(own, NAMES " FROM pg_replication_slots WHERE " LEFT,
			 NULL, 0, deadline, names);
}

static int primary_ask(const struct vouch_config *config,
		       const struct vouch_member *primary,
		       struct vouch_deadline deadline, char names[LIST_SIZE])
{
	VOUCH_PG_POOLED(connection, config, primary);

	return vouch__pg_ask_member(config, primary, deadline, &connection,
				    VOUCH_IGNORED) == VOUCH_OK &&
	       has_copies(connection) &&
	       names_ask(connection,
			 NAMES " FROM pg_replication_slots WHERE " USABLE
			       " AND NOT pg_is_in_recovery()",
			 NULL, 0, deadline, names);
}

/* A synchronized slot is only kept if the server still has the WAL and catalog
 * rows that it needs. Temporary copies of the old slots retain those. */
static const char hold_sql[] =
	"SELECT pg_copy_logical_replication_slot(slot_name,"
	" 'vouchhold' || row_number() OVER (), true) FROM pg_replication_slots"
	" WHERE " USABLE " AND slot_name = ANY ($1::name[])";

static const char drop_sql[] =
	"SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots"
	" WHERE " LEFT " AND slot_name = ANY ($1::name[])";

static const char missing_sql[] = NAMES
	" FROM unnest($1::name[]) AS w(slot_name) WHERE NOT EXISTS (SELECT"
	" FROM pg_replication_slots s WHERE s.slot_name = w.slot_name"
	" AND NOT s.temporary)";

/* The server's own process does it as well, but begins some seconds later. */
static void copies_await(PGconn *own, const char *const *names,
			 struct vouch_deadline deadline)
{
	char missing[LIST_SIZE];
	struct vouch_error error = { 0 };

	while (names_ask(own, missing_sql, names, 1, deadline, missing)) {
		if (vouch__deadline_left_ms(deadline) <= PAUSE_MS) {
			vouch__log(
				LOG_NOTICE,
				"the logical replication slots %s are not yet "
				"synchronized from the primary: %s",
				missing, error.text);
			return;
		}
		if (vouch__pg_command(own, "SELECT pg_sync_replication_slots()",
				      deadline, &error) != VOUCH_OK)
			(void)vouch__wait(deadline, PAUSE_MS);
	}
}

/* The temporary slots must end with this session, so the function uses no
 * pooled connection. */
static void slots_replace(const struct vouch_config *config, const char *names,
			  struct vouch_deadline deadline)
{
	const char *const values[] = { names };
	char limit[64];
	struct vouch_error error = { 0 };
	VOUCH_PG_CONNECTION(own);
	enum vouch_error_code code =
		vouch__pg_connect_local(config, deadline, &own, NULL, &error);

	/* Past the deadline nobody waits, and the server would go on. */
	VOUCH_PRINT(limit, "SET statement_timeout = %d",
		    vouch__deadline_left_ms(deadline) + 1);
	if (code == VOUCH_OK)
		code = vouch__pg_command(own, limit, deadline, &error);
	if (code == VOUCH_OK)
		/* Without room for these slots, a copy is kept once its
		 * subscriber has advanced. */
		(void)!vouch__pg_execute(own, hold_sql, values, 1, deadline,
					 &error);
	if (code == VOUCH_OK)
		code = vouch__pg_execute(own, drop_sql, values, 1, deadline,
					 &error);
	if (code == VOUCH_OK)
		copies_await(own, values, deadline);
	else
		vouch__log(
			LOG_NOTICE,
			"could not drop the logical replication slots %s. They "
			"date from when this node was the primary, and block "
			"slot synchronization from the new primary: %s",
			names, error.text);
}

void vouch__pg_failover_slots_renew(const struct vouch_config *config,
				    const struct vouch_member *primary,
				    struct vouch_deadline deadline)
{
	char left[LIST_SIZE], there[LIST_SIZE], both[LIST_SIZE];
	const char *const values[] = { left, there };
	PGconn *own;
	int is_any;

	if (!left_ask(config, deadline, left) ||
	    !primary_ask(config, primary, deadline, there) ||
	    vouch__pg_ask_local(config, deadline, &own, NULL, VOUCH_IGNORED) !=
		    VOUCH_OK)
		return;
	is_any = names_ask(own,
			   NAMES " FROM unnest($1::name[]) AS w(slot_name)"
				 " WHERE slot_name = ANY ($2::name[])",
			   values, 2, deadline, both);
	vouch__pg_asked(config, NULL, own);
	if (is_any)
		slots_replace(config, both, deadline);
}

/* --- before a switchover
 * -------------------------------------------------------- */

static enum vouch_error_code
list_ask(const struct vouch_config *config, const struct vouch_member *member,
	 const char *sql, struct vouch_deadline deadline, char names[LIST_SIZE],
	 struct vouch_error *error)
{
	VOUCH_PG_POOLED(connection, config, member);
	VOUCH_PG_RESULT(result);

	names[0] = '\0';
	VOUCH_TRY(vouch__pg_ask_member(config, member, deadline, &connection,
				       error));
	if (has_copies(connection)) {
		VOUCH_TRY(vouch__pg_select(connection, sql, deadline, &result,
					   error));
		if (!vouch__pg_value_text(result, 0, 0, names, LIST_SIZE))
			return vouch__error_set(
				error, VOUCH_E_MALFORMED,
				"the list of replication slots on %s is too "
				"long",
				member->name);
	}
	return VOUCH_OK;
}

/* Both lists have a comma on each side of a name, and no name has one. */
static void difference_make(const char *there, const char *here,
			    char names[VOUCH_TEXT_SIZE])
{
	char name[VOUCH_NAME_SIZE + 2];

	names[0] = '\0';
	for (const char *at = there; at[0] != '\0' && at[1] != '\0';) {
		const int length = (int)strcspn(at + 1, ",");

		VOUCH_PRINT(name, ",%.*s,", length, at + 1);
		at += length + 1;
		if (strstr(here, name) == NULL)
			vouch__append(names, VOUCH_TEXT_SIZE, ", ", "%.*s",
				      length, name + 1);
	}
}

static const char switched_off_sql[] =
	"SELECT nullif(concat_ws(' and ',"
	" CASE current_setting('sync_replication_slots')"
	"  WHEN 'off' THEN 'sync_replication_slots' END,"
	" CASE current_setting('hot_standby_feedback')"
	"  WHEN 'off' THEN 'hot_standby_feedback' END), '')";

enum vouch_error_code vouch__pg_failover_slots_missing(
	const struct vouch_config *config, const struct vouch_member *primary,
	const struct vouch_member *standby, struct vouch_deadline deadline,
	char names[VOUCH_TEXT_SIZE], struct vouch_error *error)
{
	static const char sql[] =
		"SELECT ',' || string_agg(slot_name, ',' ORDER "
		"BY slot_name) || ',' FROM pg_replication_slots "
		"WHERE " USABLE;
	char there[LIST_SIZE], here[LIST_SIZE] = "", off[LIST_SIZE] = "";

	names[0] = '\0';
	VOUCH_TRY(list_ask(config, primary, sql, deadline, there, error));
	if (there[0] != '\0')
		VOUCH_TRY(
			list_ask(config, standby, sql, deadline, here, error));
	difference_make(there, here, names);
	if (names[0] != '\0')
		VOUCH_TRY(list_ask(config, standby, switched_off_sql, deadline,
				   off, error));
	if (off[0] == '\0')
		return VOUCH_OK;
	return vouch__error_set(error, VOUCH_E_STATE,
				"%s does not synchronize replication slots "
				"until you turn on %s on that node",
				standby->name, off);
}
