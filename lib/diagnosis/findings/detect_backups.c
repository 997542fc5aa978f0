/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* These functions detect backup tools. Their configuration is on another host,
 * so vouch cannot check whether the advice is followed. */
#include "diagnosis/findings/detection.h"
#include "engines/postgresql/checks/backup_tools.h"

/* After a failover, only the former primary may have the tool's slot. */
static int is_in_use(const struct detection *it, unsigned int tool)
{
	for (uint32_t i = 0; i < it->snapshot->config->member_count; i++)
		if (it->snapshot->servers[i].backup_tools & tool)
			return 1;
	return 0;
}

int detect_barman(struct detection *it)
{
	if (!is_in_use(it, VOUCH_PG_BARMAN))
		return NOT_FOUND;
	say(it, VOUCH_PG_BARMAN_EFFECT);
	fix(it, VOUCH_PG_BARMAN_ADVICE);
	return FOUND;
}

int detect_pgbackrest(struct detection *it)
{
	if (is_in_use(it, VOUCH_PG_PGBACKREST))
		say(it, VOUCH_PG_PGBACKREST_ADVICE);
	return reported(it);
}
