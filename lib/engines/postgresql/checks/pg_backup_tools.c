/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "engines/postgresql/checks/backup_tools.h"
#include "engines/postgresql/client/client.h"

/* The query needs no privileges. It does not return archive_command, which may
 * contain a password. The barman-cloud programs have no barman recover. */
static const char sql[] =
	"SELECT bool_or(sign ~* 'barman' AND sign !~ 'barman-cloud-'),"
	" bool_or(sign ~* 'pgbackrest')"
	" FROM (SELECT current_setting('archive_command')"
	" UNION ALL SELECT slot_name::text FROM pg_replication_slots"
	"  WHERE slot_type = 'physical' AND slot_name !~ '^vouch_'"
	" UNION ALL SELECT concat_ws(' ', usename, application_name)"
	"  FROM pg_stat_replication) s(sign)";

unsigned int vouch__pg_backup_tools_query(PGconn *connection,
					  struct vouch_deadline deadline)
{
	VOUCH_PG_RESULT(result);
	unsigned int tools = 0;

	if (vouch__pg_select(connection, sql, deadline, &result,
			     VOUCH_IGNORED) != VOUCH_OK)
		return 0;
	if (vouch__pg_value_answer(result, 0, 0) == VOUCH_YES)
		tools |= VOUCH_PG_BARMAN;
	if (vouch__pg_value_answer(result, 0, 1) == VOUCH_YES)
		tools |= VOUCH_PG_PGBACKREST;
	return tools;
}

unsigned int vouch__pg_backup_tools_observe(const struct vouch_config *config)
{
	const struct vouch_deadline deadline =
		vouch__deadline_in(config->probe_timeout_ms);
	VOUCH_PG_CONNECTION(connection);

	if (vouch__pg_connect_local(config, deadline, &connection, NULL,
				    VOUCH_IGNORED) != VOUCH_OK)
		return 0;
	return vouch__pg_backup_tools_query(connection, deadline);
}
