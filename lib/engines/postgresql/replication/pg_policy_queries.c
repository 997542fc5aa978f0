/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "engines/postgresql/replication/policy_queries.h"

#include "engines/postgresql/client/client.h"
#include "engines/postgresql/replication/replication.h"
#include "engines/postgresql/server/settings.h"

enum vouch_error_code
vouch__pg_member_senders_end(const struct vouch_config *config,
			     struct vouch_deadline deadline,
			     struct vouch_error *error)
{
	/* clang-format off */
	static const char sql[] =
		"SELECT pg_terminate_backend(pid) FROM pg_stat_get_activity(NULL)"
		" WHERE backend_type = 'walsender' AND "
		VOUCH_PG_STEM_OF("application_name") " = ANY ($1::text[])";
	/* clang-format on */
	VOUCH_OWNED_TEXT(members) = vouch__pg_member_stems(config);
	const char *const values[] = { members };
	VOUCH_PG_RESULT(result);

	if (!members)
		return VOUCH_NO_MEMORY(error);
	return vouch__pg_ask_with(config, sql, values, 1, deadline, &result,
				  error);
}

enum vouch_error_code
vouch__pg_timeline_epoch(const struct vouch_config *config,
			 const struct vouch_member *member, uint32_t timeline,
			 struct vouch_deadline deadline, uint64_t *epoch,
			 struct vouch_error *error)
{
	VOUCH_PG_CONNECTION(connection);
	VOUCH_PG_RESULT(result);
	char sql[96];

	VOUCH_TRY(VOUCH_BUILD(
		sql, error,
		"SELECT min(epoch) FROM pg_vouch.epoch WHERE timeline = %u",
		timeline));
	VOUCH_TRY(vouch__pg_connect_member(config, member, deadline,
					   &connection, error));
	VOUCH_TRY(vouch__pg_tables_check(connection, deadline, error));
	VOUCH_TRY(vouch__pg_select(connection, sql, deadline, &result, error));
	if (!vouch__pg_value_u64(result, 0, 0, epoch))
		*epoch = 0;
	return VOUCH_OK;
}
