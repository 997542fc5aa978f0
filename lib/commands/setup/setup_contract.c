/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file chooses the first k of a server that already has synchronous
 * replication. The default must not lower what the administrator wrote. */
#include "commands/setup/setup.h"

#include "engines/postgresql/unprivileged.h"

enum { QUERY_MS = 30000 };

/* The value in the files may still await a reload. A list without a number
 * waits for one standby, and the default k is never less. */
static const char awaited_sql[] =
	"SELECT coalesce(substring(lower(s) COLLATE \"C\","
	"  '^\\s*(?:any|first)?\\s*(\\d+)\\s*\\(')::numeric, 0), s"
	" FROM (SELECT current_setting('synchronous_standby_names') UNION"
	"  (SELECT setting FROM pg_file_settings"
	"   WHERE lower(name) = 'synchronous_standby_names'"
	"   ORDER BY seqno DESC LIMIT 1)) v(s) ORDER BY 1 DESC LIMIT 1";

enum vouch_error_code k_inherit(const struct vouch_config *config, int *k,
				struct vouch_error *error)
{
	VOUCH_INVENTORY(found);
	unsigned long awaited;

	VOUCH_TRY(vouch__inventory_query(
		config, NULL, config->database, VOUCH_ITEM_SETTING, awaited_sql,
		vouch__deadline_in(QUERY_MS), &found, error));
	if (found.count == 0)
		return VOUCH_NO_MEMORY(error);
	awaited = strtoul(found.items[0].name, NULL, 10);
	if (awaited >= config->member_count)
		return vouch__error_set(
			error, VOUCH_E_STATE,
			"synchronous_standby_names = '%.160s' makes each "
			"commit wait for %lu standbys, but there are only %u "
			"members. Add more members. Or, to wait for fewer "
			"standbys, add the parameter k=%u",
			found.items[0].value, awaited, config->member_count,
			config->member_count - 1);
	*k = (int)awaited > config->k ? (int)awaited : config->k;
	return VOUCH_OK;
}
