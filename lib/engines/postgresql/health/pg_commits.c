/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file queries what a primary's commits wait for. Only a superuser sees
 * that, so the other members call the function pg_vouch.commits().
 */
#include "engines/postgresql/admin/reload.h"
#include "engines/postgresql/client/client.h"
#include "engines/postgresql/health/health.h"
#include "engines/postgresql/replication/replay.h"
#include "engines/postgresql/replication/replication.h"

/* clang-format off */
#define COMMITS \
	"SELECT (f - '0/0')::text, (CASE WHEN k IS NULL THEN f ELSE coalesce(" \
	" (SELECT array_agg(flush_lsn ORDER BY flush_lsn DESC NULLS LAST)" \
	"  FROM pg_stat_get_wal_senders() WHERE sync_state IN ('sync', 'quorum'))[k::int]," \
	" '0/0') END - '0/0')::text, EXISTS (SELECT" VOUCH_PG_FROM_LOG_WAITERS("0") ")" \
	" FROM pg_current_wal_flush_lsn() f," \
	" substring(current_setting('synchronous_standby_names'), '^[A-Z]+ ([0-9]+) ') k" \
	" WHERE NOT pg_is_in_recovery()"
#define IS_USABLE(role) "has_function_privilege(" role "::name, " \
	VOUCH_PG_OWN_FUNCTION("commits") ", 'EXECUTE')"

static const char offer_sql[] =
	"SELECT $f$SET LOCAL synchronous_commit = local;"
	" DROP ROUTINE IF EXISTS pg_vouch.commits();"
	" CREATE FUNCTION pg_vouch.commits(OUT flushed text, OUT acknowledged text,"
	"  OUT waits_for_wal boolean) LANGUAGE sql SECURITY DEFINER"
	" SET search_path = pg_catalog, pg_temp AS $$" COMMITS "$$;"
	" REVOKE ALL ON FUNCTION pg_vouch.commits() FROM PUBLIC;"
	" GRANT EXECUTE ON FUNCTION pg_vouch.commits() TO $f$ || quote_ident($1::text)"
	" WHERE NOT pg_is_in_recovery() AND " IS_USABLE("$1") " IS NOT TRUE AND EXISTS"
	" (SELECT FROM pg_namespace WHERE nspname = 'pg_vouch' AND nspowner = 10)";
static const char usable_sql[] = "SELECT " IS_USABLE("current_user") " IS TRUE";

#define LINK \
	"SELECT pg_is_in_recovery() AND NOT EXISTS (TABLE pg_stat_wal_receiver)," \
	" (SELECT count(DISTINCT application_name) FROM pg_stat_get_activity(NULL) a" \
	"  WHERE starts_with(application_name, '" VOUCH_PG_VISITOR "') AND " VOUCH_PG_HOLDER_IS_MEMBER ")"
/* A member's connection takes no parameters, and its name needs no quoting. */
#define VISIT LINK ", set_config('application_name', '" VOUCH_PG_VISITOR "%s', false)"
/* clang-format on */

void vouch__pg_commits_offer(const struct vouch_config *config,
			     PGconn *connection, struct vouch_deadline deadline)
{
	(void)vouch__pg_function_offer(config, connection, offer_sql, deadline);
	/* The members need this function for a failover, too. */
	vouch__pg_wal_end_offer(config, connection, deadline);
}

static int function_call(const struct vouch_config *config,
			 const struct vouch_member *member,
			 struct vouch_deadline deadline, PGresult **result)
{
	VOUCH_PG_POOLED(connection, config, member);

	return vouch__pg_ask_member(config, member, deadline, &connection,
				    VOUCH_IGNORED) == VOUCH_OK &&
	       vouch__pg_select_answer(connection, usable_sql, deadline,
				       VOUCH_IGNORED) == VOUCH_YES &&
	       vouch__pg_select(connection, "SELECT * FROM pg_vouch.commits()",
				deadline, result, VOUCH_IGNORED) == VOUCH_OK;
}

int vouch__pg_commits_observe(const struct vouch_config *config,
			      const struct vouch_member *member,
			      struct vouch_deadline deadline,
			      struct vouch_commits *commits)
{
	VOUCH_PG_RESULT(result);

	deadline = vouch__deadline_within(deadline, config->probe_timeout_ms);
	if (member ? !function_call(config, member, deadline, &result)
		   : vouch__pg_ask(config, NULL, COMMITS, deadline, &result,
				   VOUCH_IGNORED) != VOUCH_OK)
		return 0;
	if (PQntuples(result) != 1)
		return 0;
	commits->waits_for_wal =
		vouch__pg_value_answer(result, 0, 2) == VOUCH_YES;
	return vouch__pg_value_u64(result, 0, 0, &commits->flushed) &&
	       vouch__pg_value_u64(result, 0, 1, &commits->acknowledged);
}

struct vouch_link vouch__pg_link_observe(const struct vouch_config *config,
					 const struct vouch_member *member,
					 int visits,
					 struct vouch_deadline deadline)
{
	const struct vouch_member *upstream =
		vouch__config_upstream(config, member->name);
	char visit[sizeof(VISIT) + VOUCH_NAME_SIZE];
	VOUCH_PG_POOLED(connection, config, member);
	VOUCH_PG_RESULT(result);
	struct vouch_link link = { 0 };

	deadline = vouch__deadline_within(deadline, config->probe_timeout_ms);
	if (vouch__pg_ask_member(config, member, deadline, &connection,
				 VOUCH_IGNORED) == VOUCH_OK &&
	    VOUCH_FITS(visit, VISIT, config->node) &&
	    vouch__pg_select(connection, visits ? visit : LINK, deadline,
			     &result, VOUCH_IGNORED) == VOUCH_OK &&
	    vouch__pg_value_u32(result, 0, 1, &link.visitors))
		link.is_cut_off =
			vouch__pg_value_answer(result, 0, 0) == VOUCH_YES ||
			(upstream &&
			 vouch__pg_relays(config, upstream, member->name,
					  deadline,
					  VOUCH_IGNORED) == VOUCH_YES);
	return link;
}
