/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "common/log_line.h"
#include "engines/postgresql/client/client.h"
#include "engines/postgresql/promotion/promotion.h"
#include "engines/postgresql/server/process.h"
#include "engines/postgresql/server/restart.h"
#include "engines/postgresql/server/settings.h"

/* The time for two starts. The second one follows only if the first fails. */
enum { LEAST_MS = 12000 };

/* Its log ends where a primary was shut down, or very near. */
static int is_short(PGconn *connection, struct vouch_deadline deadline)
{
	static const char sql[] =
		"SELECT checkpoint_lsn = redo_lsn AND "
		"pg_wal_lsn_diff(pg_last_wal_replay_lsn(), checkpoint_lsn) < "
		"1024 FROM pg_control_checkpoint()";

	return vouch__pg_select_answer(connection, sql, deadline, NULL) ==
	       VOUCH_YES;
}

int vouch__pg_lower_is_due(const struct vouch_config *config,
			   PGconn *connection, struct vouch_deadline deadline)
{
	const pid_t postmaster = vouch__pg_pid_written(config);
	struct vouch_pg_shortage list[VOUCH_PG_SHORTAGES];
	char value[VOUCH_NAME_SIZE];
	int raised = 0;

	/* The claim on this server ends with it; there a grant stands for it.
	 */
	if (strcmp(config->manager, "none") == 0)
		return 0;
	for (size_t i = 0; i < VOUCH_PG_REQUIRED; i++)
		raised |= vouch__pg_setting_read(postmaster,
						 vouch__pg_required[i], value,
						 sizeof(value));
	return raised && vouch__deadline_left_ms(deadline) > LEAST_MS &&
	       is_short(connection, deadline) &&
	       vouch__pg_shortages_find(config, deadline, list) > 0;
}

/* The last value of a setting counts. The server fetches no WAL, so its WAL
 * ends where the kernel saw it end. */
static void settings_lower(const struct vouch_config *config,
			   struct vouch_pg_arguments *arguments,
			   struct vouch_deadline deadline)
{
	struct vouch_pg_shortage list[VOUCH_PG_SHORTAGES];
	size_t count = vouch__pg_shortages_find(config, deadline, list);

	vouch__pg_argument_add(arguments, "--hot_standby=off");
	vouch__pg_argument_add(arguments, "--restore_command=false");
	for (size_t i = 0; i < count; i++) {
		if (strcmp(list[i].name, "max_replication_slots") == 0)
			continue;
		vouch__pg_argument_add(arguments, "--%s=%u", list[i].name,
				       list[i].configured);
		vouch__log(LOG_NOTICE, "lowering %s from %u to %u",
			   list[i].name, list[i].required, list[i].configured);
	}
}

int vouch__pg_lower(const struct vouch_config *config,
		    struct vouch_deadline deadline)
{
	const struct vouch_deadline half = vouch__deadline_within(
		deadline, vouch__deadline_left_ms(deadline) / 2);
	VOUCH_PG_ARGUMENTS(before);
	VOUCH_PG_ARGUMENTS(lower);
	struct vouch_error error = { 0 };
	int lowered = 0;

	if (vouch__pg_arguments_read(config, deadline, &before, &error) == VOUCH_OK &&
	    vouch__pg_arguments_read(config, deadline, &lower, &error) == VOUCH_OK) {
		settings_lower(config, &lower, deadline);
		lowered = vouch__pg_restart(config, &lower,
					    VOUCH_PG_INTO_PRIMARY, half,
					    &error) == VOUCH_OK;
		if (!lowered)
			/* The caller finds out whether the standby runs. */
			(void)!vouch__pg_restart(config, &before,
						 VOUCH_PG_AS_STANDBY, deadline,
						 VOUCH_IGNORED);
	}
	if (!lowered)
		vouch__log(LOG_NOTICE, "could not lower the settings: %s",
			   error.text);
	return lowered;
}
