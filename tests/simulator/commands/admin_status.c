/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The queries that only `vouch status` makes. The model has no transaction IDs
 * and no sizes, so those figures are unknown. */
#include "commands/administration.h"
#include "engines/postgresql/admin/setup.h"
#include "engines/postgresql/archive/archive.h"
#include "engines/postgresql/checks/wraparound.h"
#include "engines/postgresql/client/client.h"
#include "engines/postgresql/health/health.h"
#include "engines/postgresql/replication/replication.h"
#include "engines/postgresql/server/waiters.h"

SIM_REPLACE(enum vouch_answer, vouch__pg_relays)
(const struct vouch_config *config, const struct vouch_member *from,
 const char *member, struct vouch_deadline deadline, struct vouch_error *error)
{
	struct pg_session session;

	(void)config;
	if (pg_connect("engine.relays", from, deadline, &session, error) !=
	    VOUCH_OK)
		return VOUCH_UNKNOWN;
	return PG_ANSWER(
		session.server->run.senders[sim_node_find(member)].session);
}

SIM_REPLACE(uint64_t, vouch__pg_wal_retained)
(const struct vouch_config *config, const struct vouch_member *member,
 struct vouch_deadline deadline)
{
	(void)config, (void)member, (void)deadline;
	return UINT64_MAX;
}

SIM_REPLACE(uint64_t, vouch__pg_replay_due)
(const struct vouch_config *config, const struct vouch_member *member,
 struct vouch_deadline deadline)
{
	(void)config, (void)member, (void)deadline;
	return 0;
}

SIM_REPLACE(void, vouch__pg_gap_observe)
(const struct vouch_config *config, const struct vouch_member *primary,
 struct vouch_deadline deadline, struct vouch_archive_gap *gap)
{
	(void)config, (void)primary, (void)deadline;
	memset(gap, 0, sizeof(*gap));
}

SIM_REPLACE(void, vouch__pg_wraparound_observe)
(const struct vouch_config *config, const struct vouch_member *primary,
 struct vouch_deadline deadline, struct vouch_pg_wraparound *wraparound)
{
	(void)config, (void)primary, (void)deadline;
	memset(wraparound, 0, sizeof(*wraparound));
}

/* The model has no locks on catalogs. */
SIM_REPLACE(int, vouch__pg_waiter_find)
(const struct vouch_config *config, char text[VOUCH_TEXT_SIZE])
{
	(void)config, (void)text;
	return 0;
}

SIM_REPLACE(void, vouch__pg_delay_observe)
(const struct vouch_config *config, const struct vouch_member *member,
 struct vouch_deadline deadline, struct vouch_delay *delay)
{
	const struct pg_server *server = &pg_servers[sim_node_find(
		member ? member->name : config->node)];

	(void)deadline;
	memset(delay, 0, sizeof(*delay));
	delay->is_paused = server->run.is_replay_paused;
	if (server->data.delay_ms)
		VOUCH_PRINT(delay->setting, "%dms", server->data.delay_ms);
}

/* An explanation names the module of a past epoch, which the model's rows omit.
 */
SIM_REPLACE(enum vouch_error_code, vouch__pg_promotions_observe)
(const struct vouch_config *config, struct vouch_deadline deadline,
 struct vouch_promoted *promoted, uint32_t *count, struct vouch_error *error)
{
	(void)config, (void)deadline, (void)promoted, (void)error;
	*count = 0;
	return VOUCH_OK;
}

/* A build for coverage has no filter of system calls to prevent these. */
#define FORBIDDEN(type, name)                                                  \
	SIM_REPLACE(type, name)                                                \
	(const char *const *keys, const char *const *values, int expands)      \
	{                                                                      \
		(void)keys, (void)values, (void)expands;                       \
		sim_fail("real machine", "a query has bypassed the engine");   \
	}

FORBIDDEN(PGconn *, PQconnectStartParams)
FORBIDDEN(PGconn *, PQconnectdbParams)
FORBIDDEN(PGPing, PQpingParams)
