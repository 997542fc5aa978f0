/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "engines/postgresql/client/client.h"
#include "engines/postgresql/health/readers.h"
#include "engines/postgresql/promotion/promotion.h"
#include "engines/postgresql/replication/replay.h"
#include "engines/postgresql/replication/replication.h"
#include "engines/postgresql/server/settings.h"

/* clang-format off */
#define RECEIVER(contract) \
	"SELECT sender_host, sender_port, conninfo !~ '" VOUCH_PG_RELAYED "' AND" \
	" (SELECT k > 0 AND $1 = ANY (members) FROM " contract " c" \
	"  WHERE phase = 'in-force' ORDER BY serial DESC LIMIT 1)," \
	" conninfo ~ '" VOUCH_PG_RELAYED "'" \
	" FROM pg_stat_get_wal_receiver() WHERE status = 'streaming'"

static const char received_sql[] =
	"SELECT floor(extract(epoch FROM max(modification)))" VOUCH_PG_FROM_LAST_SEGMENT;

/* The first epoch is an adoption. Another standby may replay a new epoch before
 * this one has connected. */
#define ROLE(epoch) \
	"SELECT pg_is_in_recovery(), epoch," \
	" epoch > 1 AND abs(extract(epoch FROM now() - at)) < 15 OR EXISTS (SELECT" \
	VOUCH_PG_HOLDERS(VOUCH_PG_CLAIM_OBJECT) " AND " VOUCH_PG_HOLDER_IS_SUPERUSER \
	"), (SELECT pg_last_wal_receive_lsn() - '0/0' FROM pg_stat_wal_receiver)" \
	" FROM " epoch " ORDER BY epoch DESC LIMIT 1"
#define SPARE_EPOCH VOUCH_PG_SPARE_EPOCH " e, (SELECT coalesce((" VOUCH_PG_SPARE \
	"->'origin'->>'at')::timestamptz, 'epoch')) o(at)"
/* clang-format on */

/* The database may be missing during a restore. */
static int has_tables(PGconn *connection, struct vouch_deadline deadline)
{
	return vouch__pg_tables_check(connection, deadline, VOUCH_IGNORED) ==
	       VOUCH_OK;
}

static uint64_t received_ask(PGconn *connection, struct vouch_deadline deadline)
{
	VOUCH_PG_RESULT(result);
	uint64_t seconds = 0;

	if (vouch__pg_select(connection, received_sql, deadline, &result,
			     VOUCH_IGNORED) == VOUCH_OK)
		(void)vouch__pg_value_u64(result, 0, 0, &seconds);
	return seconds;
}

void vouch__pg_receiver_observe(const struct vouch_config *config,
				struct vouch_deadline deadline,
				struct vouch_receiver *receiver)
{
	VOUCH_PG_POOLED(connection, config, NULL);
	VOUCH_PG_RESULT(result);
	struct vouch_error error = { 0 };
	uint32_t port;

	if (vouch__pg_ask_local(config, deadline, &connection, NULL, &error) !=
		    VOUCH_OK ||
	    vouch__pg_query(connection,
			    has_tables(connection, deadline)
				    ? RECEIVER("pg_vouch.contract")
				    : RECEIVER(VOUCH_PG_SPARE_CONTRACT),
			    VOUCH_LIST(config->node), 1, deadline, &result,
			    NULL, &error) != VOUCH_OK)
		return;
	if (vouch__pg_value_answer(result, 0, 3) != VOUCH_NO)
		receiver->received_s = received_ask(connection, deadline);
	if (!vouch__pg_value_u32(result, 0, 1, &port))
		return;
	receiver->is_synchronous = vouch__pg_value_answer(result, 0, 2);
	receiver->follows_member = VOUCH_NO;
	VOUCH_EACH (member, config->members, config->member_count) {
		if (member->port != port ||
		    strcmp(member->host, PQgetvalue(result, 0, 0)) != 0)
			continue;
		receiver->follows_member = VOUCH_YES;
		if (vouch__pg_is_relayed(config, member))
			VOUCH_COPY(receiver->relayed_by, member->name);
	}
}

enum vouch_error_code vouch__pg_probe_role(const struct vouch_config *config,
					   const struct vouch_member *member,
					   struct vouch_deadline deadline,
					   struct vouch_probe *probe,
					   struct vouch_error *error)
{
	VOUCH_PG_CONNECTION(connection);
	VOUCH_PG_RESULT(result);
	enum vouch_error_code code = vouch__pg_connect_ordinary(
		config, member, deadline, &connection, error);

	memset(probe, 0, sizeof(*probe));
	if (code != VOUCH_OK && strstr(error->text, strerror(ECONNREFUSED))) {
		probe->in_recovery = VOUCH_YES;
		return VOUCH_OK;
	}
	if (code != VOUCH_OK && code != VOUCH_E_BUSY &&
	    code != VOUCH_E_PERMISSION)
		return code;
	if (code == VOUCH_OK)
		code = vouch__pg_select(connection,
					has_tables(connection, deadline)
						? ROLE("pg_vouch.epoch")
						: ROLE(SPARE_EPOCH),
					deadline, &result, error);
	if (code == VOUCH_E_TIMEOUT)
		return code;
	probe->condition = VOUCH_PRESENT;
	if (code == VOUCH_OK &&
	    vouch__pg_value_u64(result, 0, 1, &probe->epoch)) {
		probe->in_recovery = vouch__pg_value_answer(result, 0, 0);
		probe->promoting = vouch__pg_value_answer(result, 0, 2);
		(void)vouch__pg_value_u64(result, 0, 3, &probe->received_lsn);
	}
	return VOUCH_OK;
}
