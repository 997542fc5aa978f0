/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Checks that read this machine themselves: another program that manages the
 * server, and a limit for slots that waits for a restart. */
#include <string.h>

#include "agents/cli/doctor/say.h"
#include "engines/postgresql/inventory/managers.h"
#include "engines/postgresql/pg_arguments.h"
#include "engines/postgresql/pg_own_settings.h"
#include "engines/postgresql/pg_process.h"

static void limit_examine(struct doctor_examination *it)
{
	const struct vouch_config *config = it->facts->config;
	char own[VOUCH_NAME_SIZE], pinned[VOUCH_NAME_SIZE],
		in_mb[2 * sizeof(own)];

	if (config->has_slot_keep ||
	    !vouch__pg_own_value(config, VOUCH_PG_SLOT_LIMIT, own) ||
	    !vouch__pg_setting_read(vouch__pg_pid_written(config),
				    VOUCH_PG_SLOT_LIMIT, pinned,
				    sizeof(pinned)))
		return;
	(void)snprintf(in_mb, sizeof(in_mb), "%s%s", pinned,
		       pinned[strspn(pinned, "0123456789")] ? "" : "MB");
	if (strcmp(own, pinned) != 0 && strcmp(own, in_mb) != 0)
		doctor_mend(
			doctor_say(it, "slot-limit", "P6-S1", DOCTOR_BAD,
				   VOUCH_PG_SLOT_LIMIT
				   " is %s in the configuration of %s, but "
				   "the server uses %s until it is restarted",
				   own, config->node, in_mb),
			"vouch restart");
}

void doctor_machine_examine(const struct look *facts,
			    struct doctor_findings *findings)
{
	struct doctor_examination it = { facts, findings };
	struct vouch_inventory found = { 0 };

	vouch__managers_find(facts->config, &found);
	VOUCH_EACH_ITEM (manager, &found, VOUCH_ITEM_MANAGER)
		doctor_mend(doctor_say(&it, "other-manager", "P6-A1",
				       DOCTOR_BAD,
				       "%s (%s) also manages the server of %s, "
				       "which can cause split brain",
				       manager->name, manager->detail,
				       facts->config->node),
			    "%s", vouch__manager_fix(manager));
	vouch__inventory_free(&found);
	limit_examine(&it);
}
