/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file manages vouch's replication slots: one for each member, and a
 * temporary one that lets only one member restart at a time. */
#include <ctype.h>

#include "common/crc32c.h"
#include "common/file_system.h"
#include "engines/postgresql/client/client.h"
#include "engines/postgresql/datadir/datadir.h"
#include "engines/postgresql/replication/replication.h"
#include "engines/postgresql/server/settings.h"

enum { READABLE = 40, PAUSE_MS = 200 };

/* Ignores other members, so names can collide, as for n-2 and n_2_5b8f1c66. */
static void name_make(const char *member, char name[VOUCH_NAME_SIZE])
{
	size_t length = strlen(member), used = strlen(VOUCH_PG_SLOT_PREFIX);
	int changed = length > READABLE;

	memcpy(name, VOUCH_PG_SLOT_PREFIX, used);
	for (size_t i = 0; i < length && i < READABLE; i++) {
		char letter = (char)tolower((unsigned char)member[i]);

		/* No two members have names that differ only in case. */
		if (strchr(".-", letter) != NULL) {
			letter = '_';
			changed = 1;
		}
		name[used++] = letter;
	}
	name[used] = '\0';
	if (changed)
		(void)snprintf(name + used, VOUCH_NAME_SIZE - used, "_%08x",
			       vouch__crc32c(0, member, length));
}

/* How many other members have that name and go before this one. */
static unsigned int namesakes_count(const struct vouch_config *config,
				    const char *member, const char *name)
{
	char other[VOUCH_NAME_SIZE];
	unsigned int count = 0;

	for (uint32_t i = 0; i < config->member_count; i++) {
		if (strcmp(config->members[i].name, member) >= 0)
			continue;
		name_make(config->members[i].name, other);
		count += strcmp(other, name) == 0;
	}
	return count;
}

void vouch__pg_slot_name(const struct vouch_config *config, const char *member,
			 char name[VOUCH_NAME_SIZE])
{
	char plain[VOUCH_NAME_SIZE];
	unsigned int before;

	name_make(member, plain);
	before = namesakes_count(config, member, plain);
	if (before == 0)
		memcpy(name, plain, VOUCH_NAME_SIZE);
	else /* No other name has a digit there. */
		(void)snprintf(name, VOUCH_NAME_SIZE, "vouch%u%.50s",
			       before % 100, strchr(plain, '_'));
}

int vouch__pg_slot_is_members(const struct vouch_config *config,
			      const char *slot)
{
	char name[VOUCH_NAME_SIZE];

	for (uint32_t i = 0; i < config->member_count; i++) {
		vouch__pg_slot_name(config, config->members[i].name, name);
		if (strcmp(name, slot) == 0)
			return 1;
	}
	return 0;
}

/* Patroni names a slot after its member, which is usually the host, with or
 * without the domain. */
void vouch__pg_former_slots_pattern(const struct vouch_config *config,
				    char pattern[VOUCH_PG_PATTERN_SIZE])
{
	char *end = stpcpy(pattern, "^((repmgr_slot|pgautofailover_standby|"
				    "stolon)_.*|(patroni|postgresql)_?[0-9]+");

	VOUCH_EACH (member, config->members, config->member_count) {
		const char *domain = strchr(member->name, '.');

		*end++ = '|';
		for (const char *at = member->name; *at != '\0'; at++) {
			const int letter = tolower((unsigned char)*at);

			if (at == domain)
				*end++ = '(';
			*end++ = (char)(isalnum(letter) ? letter : '_');
		}
		end = stpcpy(end, domain ? ")?" : "");
	}
	strcpy(end, ")$");
}

static enum vouch_error_code slot_command(PGconn *connection,
					  const char *format, const char *slot,
					  struct vouch_deadline deadline,
					  char *state,
					  struct vouch_error *error)
{
	VOUCH_PG_RESULT(result);
	char command[VOUCH_NAME_SIZE + 64];

	VOUCH_TRY(VOUCH_BUILD(command, error, format, slot));
	return vouch__pg_query(connection, command, NULL, 0, deadline, &result,
			       state, error);
}

/* 53400: all slots are in use; 55000: the server was started without any. */
enum vouch_error_code vouch__pg_slot_create(const struct vouch_config *config,
					    PGconn *connection,
					    struct vouch_deadline deadline,
					    struct vouch_error *error)
{
	char slot[VOUCH_NAME_SIZE], state[VOUCH_PG_STATE_SIZE];
	enum vouch_error_code code;

	vouch__pg_slot_name(config, config->node, slot);
	code = slot_command(connection,
			    "CREATE_REPLICATION_SLOT %s PHYSICAL RESERVE_WAL",
			    slot, deadline, state, error);
	/* A candidate may just have created the slot itself. */
	if (code == VOUCH_E_ENGINE && strcmp(state, "42710") == 0)
		return VOUCH_OK;
	if (code == VOUCH_E_ENGINE &&
	    (strcmp(state, "53400") == 0 || strcmp(state, "55000") == 0))
		return vouch__error_prefix(
			error, "each member needs a replication slot. Raise "
			       "max_replication_slots in postgresql.conf");
	return code;
}

enum vouch_error_code vouch__pg_slot_ensure(const struct vouch_config *config,
					    PGconn *connection,
					    struct vouch_deadline deadline,
					    struct vouch_error *error)
{
	char slot[VOUCH_NAME_SIZE], question[VOUCH_NAME_SIZE + 128];
	int is_there, is_lost;
	VOUCH_PG_RESULT(result);

	vouch__pg_slot_name(config, config->node, slot);
	VOUCH_PG_JOIN3(question,
		       "SELECT wal_status IS NOT DISTINCT FROM 'lost' FROM "
		       "pg_get_replication_slots() WHERE slot_name = '",
		       slot, "'");
	VOUCH_TRY(vouch__pg_select(connection, question, deadline, &result,
				   error));
	is_there = PQntuples(result) > 0;
	is_lost = is_there && vouch__pg_value_answer(result, 0, 0) == VOUCH_YES;
	if (is_lost)
		VOUCH_TRY(slot_command(connection, "DROP_REPLICATION_SLOT %s",
				       slot, deadline, NULL, error));
	if (is_there && !is_lost)
		return VOUCH_OK;
	return vouch__pg_slot_create(config, connection, deadline, error);
}

/* A slot serves one connection, and the primary may still hold one of a base
 * backup that was cut off, up to its wal_sender_timeout. */
static enum vouch_error_code slot_await(const struct vouch_config *config,
					PGconn *connection,
					struct vouch_deadline deadline,
					vouch_tell *report,
					struct vouch_error *error)
{
	char slot[VOUCH_NAME_SIZE], sql[VOUCH_NAME_SIZE + 80];

	vouch__pg_slot_name(config, config->node, slot);
	VOUCH_PG_JOIN3(
		sql,
		"SELECT active FROM pg_replication_slots WHERE slot_name = '",
		slot, "'");
	for (int is_reported = 0;; is_reported = 1) {
		VOUCH_PG_RESULT(result);

		VOUCH_TRY(vouch__pg_select(connection, sql, deadline, &result,
					   error));
		if (vouch__pg_value_answer(result, 0, 0) != VOUCH_YES)
			return VOUCH_OK;
		if (!is_reported && report != NULL)
			report("waiting for the primary to close this node's "
			       "previous replication connection");
		(void)vouch__wait(deadline, PAUSE_MS);
	}
}

enum vouch_error_code vouch__pg_slot_reserve(const struct vouch_config *config,
					     const struct vouch_member *member,
					     struct vouch_deadline deadline,
					     vouch_tell *report,
					     struct vouch_error *error)
{
	VOUCH_PG_CONNECTION(connection);

	VOUCH_TRY(vouch__pg_connect_member(config, member, deadline,
					   &connection, error));
	VOUCH_TRY(slot_await(config, connection, deadline, report, error));
	return vouch__pg_slot_ensure(config, connection, deadline, error);
}

/* One statement about the slots of all other members, $1. */
static void slots_change(const struct vouch_config *config, PGconn *connection,
			 const char *sql, struct vouch_deadline deadline)
{
	char names[VOUCH_NODES_MAX][VOUCH_NAME_SIZE];
	const char *texts[VOUCH_NODES_MAX];
	uint32_t count = 0;
	VOUCH_OWNED_TEXT(array) = NULL;

	VOUCH_EACH (member, config->members, config->member_count) {
		const struct vouch_member *from =
			vouch__config_upstream(config, member->name);

		/* A standby of this node's standby needs its slot. */
		if (strcmp(member->name, config->node) == 0 ||
		    (from && strcmp(from->name, config->node) == 0))
			continue;
		vouch__pg_slot_name(config, member->name, names[count]);
		texts[count] = names[count];
		count++;
	}
	array = vouch__pg_array(texts, count);
	if (array != NULL)
		/* Each member creates its own slot if it is missing, and a slot
		 * that stays only retains WAL. */
		(void)!vouch__pg_execute(connection, sql, VOUCH_LIST(array), 1,
					 deadline, VOUCH_IGNORED);
}

void vouch__pg_slots_expect(const struct vouch_config *config,
			    PGconn *connection, struct vouch_deadline deadline)
{
	slots_change(
		config, connection,
		"SELECT pg_create_physical_replication_slot(w.name, true) "
		"FROM unnest($1::name[]) AS w(name) WHERE NOT EXISTS (SELECT "
		"FROM pg_replication_slots s WHERE s.slot_name = w.name)",
		deadline);
}

void vouch__pg_slots_prepare(const struct vouch_config *config,
			     struct vouch_deadline deadline)
{
	VOUCH_PG_POOLED(connection, config, NULL);

	if (vouch__pg_ask_local(config, deadline, &connection, NULL,
				VOUCH_IGNORED) != VOUCH_OK)
		return;
	/* The promotion repeats this, but behind a guard only afterwards. */
	(void)!vouch__pg_stale_slots_drop(config, connection, deadline,
					  VOUCH_IGNORED);
	vouch__pg_slots_expect(config, connection, deadline);
}

void vouch__pg_slots_leave(const struct vouch_config *config,
			   PGconn *connection, struct vouch_deadline deadline)
{
	slots_change(config, connection,
		     "SELECT pg_drop_replication_slot(slot_name) FROM "
		     "pg_replication_slots WHERE NOT active AND slot_type = "
		     "'physical' AND slot_name = ANY ($1::name[])",
		     deadline);
}

enum vouch_error_code vouch__pg_slot_forget(const struct vouch_config *config,
					    const char *member,
					    struct vouch_deadline deadline,
					    struct vouch_error *error)
{
	static const char sql[] =
		"SELECT pg_drop_replication_slot(slot_name) FROM "
		"pg_replication_slots WHERE NOT active AND slot_type = "
		"'physical' AND slot_name = $1";
	char slot[VOUCH_NAME_SIZE];
	const char *const values[] = { slot };
	VOUCH_PG_RESULT(result);

	vouch__pg_slot_name(config, member, slot);
	return vouch__pg_run_once(config, sql, values, 1, deadline, &result,
				  error);
}

uint64_t vouch__pg_wal_retained(const struct vouch_config *config,
				const struct vouch_member *member,
				struct vouch_deadline deadline)
{
	static const char sql[] =
		"SELECT size * div(greatest(0, least(redo_lsn - '0/0',"
		" pg_last_wal_receive_lsn() - '0/0' -"
		" pg_size_bytes(current_setting('wal_keep_size')))), size)"
		" FROM pg_control_checkpoint(),"
		" pg_size_bytes(current_setting('wal_segment_size')) size";
	VOUCH_PG_RESULT(result);
	uint64_t from;

	deadline = vouch__deadline_within(deadline, config->probe_timeout_ms);
	return vouch__pg_ask(config, member, sql, deadline, &result,
			     VOUCH_IGNORED) == VOUCH_OK &&
			       vouch__pg_value_u64(result, 0, 0, &from)
		       ? from
		       : UINT64_MAX;
}

/* --- Hiding the slots from a start --- */

#define HIDDEN "pg_replslot.vouch"

enum vouch_error_code vouch__pg_slots_hide(const struct vouch_config *config,
					   struct vouch_error *error)
{
	char slots[VOUCH_PATH_SIZE + sizeof(HIDDEN)], hidden[sizeof(slots)];

	VOUCH_PG_JOIN(slots, config->pgdata, "/pg_replslot");
	VOUCH_PG_JOIN(hidden, config->pgdata, "/" HIDDEN);
	VOUCH_TRY(vouch__path_move(slots, hidden, error));
	return vouch__path_make(slots, 0700, error);
}

enum vouch_error_code vouch__pg_slots_return(const struct vouch_config *config,
					     struct vouch_error *error)
{
	char slots[VOUCH_PATH_SIZE + sizeof(HIDDEN)], hidden[sizeof(slots)];

	if (!vouch__pg_file_exists(config, HIDDEN))
		return VOUCH_OK;
	return vouch__path_move(
		VOUCH_PG_JOIN(hidden, config->pgdata, "/" HIDDEN),
		VOUCH_PG_JOIN(slots, config->pgdata, "/pg_replslot"), error);
}

/* --- The turn to restart --- */

/*
 * The primary keeps the turn for one member's session, and the turn ends
 * with that session. It consists of a temporary replication slot and an
 * advisory lock. The slot retains no WAL, and only a replication role can
 * create it. Members of all releases take the lock. Every role that may
 * connect can take the lock too, so an application's lock does not count.
 */

#define DUPLICATE_OBJECT "42710"

static enum vouch_error_code busy(struct vouch_error *error)
{
	return vouch__error_set(error, VOUCH_E_BUSY,
				"PostgreSQL is being restarted on another "
				"member");
}

/* *taken stays 0 where the primary has no slot to give: the lock alone decides
 * then. */
static enum vouch_error_code slot_take(PGconn *connection,
				       struct vouch_deadline deadline,
				       int *taken, struct vouch_error *error)
{
	char state[VOUCH_PG_STATE_SIZE];
	VOUCH_PG_RESULT(result);
	enum vouch_error_code code;

	if (*taken)
		return VOUCH_OK;
	code = vouch__pg_query(connection,
			       "CREATE_REPLICATION_SLOT " VOUCH_PG_TURN_SLOT
			       " TEMPORARY PHYSICAL",
			       NULL, 0, deadline, &result, state, error);
	*taken = code == VOUCH_OK;
	if (code != VOUCH_OK && strcmp(state, DUPLICATE_OBJECT) == 0)
		return busy(error);
	return state[0] != '\0' ? VOUCH_OK : code;
}

/* With the slot only another member's lock is in the way, without it any. */
static enum vouch_error_code lock_take(PGconn *connection,
				       struct vouch_deadline deadline,
				       int has_slot, struct vouch_error *error)
{
	/* clang-format off */
	static const char sql[] =
		"SELECT pg_try_advisory_lock(" VOUCH_PG_CLAIM_CLASS ", "
		VOUCH_PG_TURN_OBJECT "), EXISTS (SELECT"
		VOUCH_PG_HOLDERS(VOUCH_PG_TURN_OBJECT)
		" AND l.granted AND " VOUCH_PG_HOLDER_IS_MEMBER ")";
	/* clang-format on */
	VOUCH_PG_RESULT(result);
	enum vouch_answer taken;

	VOUCH_TRY(vouch__pg_select(connection, sql, deadline, &result, error));
	taken = vouch__pg_value_answer(result, 0, 0);
	if (taken == VOUCH_YES)
		return VOUCH_OK;
	if (taken == VOUCH_UNKNOWN)
		return vouch__error_set(error, VOUCH_E_ENGINE,
					"PostgreSQL returned an invalid result "
					"for the restart lock");
	if (has_slot && vouch__pg_value_answer(result, 0, 1) == VOUCH_NO)
		return VOUCH_OK;
	return busy(error);
}

enum vouch_error_code vouch__pg_turn_take(const struct vouch_config *config,
					  const struct vouch_member *primary,
					  struct vouch_deadline deadline,
					  void **turn,
					  struct vouch_error *error)
{
	PGconn *connection;
	enum vouch_error_code code;
	int has_slot = 0, waited = 0;

	*turn = NULL;
	VOUCH_TRY(vouch__pg_connect_member(config, primary, deadline,
					   &connection, error));
	for (;;) {
		code = slot_take(connection, deadline, &has_slot, error);
		if (code == VOUCH_OK)
			code = lock_take(connection, deadline, has_slot, error);
		if (code != VOUCH_E_BUSY || !vouch__wait(deadline, PAUSE_MS))
			break;
		waited = 1;
	}
	/* The primary answered before, so the time ran out during a
	 * repetition. */
	if (code == VOUCH_E_TIMEOUT && waited)
		code = busy(error);
	if (code != VOUCH_OK)
		PQfinish(connection);
	else
		*turn = connection;
	return code;
}

void vouch__pg_turn_release(void *turn)
{
	if (turn != NULL)
		PQfinish(turn);
}
