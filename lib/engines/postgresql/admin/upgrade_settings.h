/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This header declares how an upgrade finds out which settings and limits the
 * new version accepts. The new programs answer, while the old server runs. */
#ifndef VOUCH_ENGINES_POSTGRESQL_ADMIN_UPGRADE_SETTINGS_H
#define VOUCH_ENGINES_POSTGRESQL_ADMIN_UPGRADE_SETTINGS_H

#include "engines/postgresql/admin/upgrade.h"

enum { VOUCH_PG_UNKNOWN_MAX = 32, VOUCH_PG_LIMITS_MAX = 3 };

/* The settings in this node's files that the new version does not have. */
struct vouch_pg_unknown_settings {
	size_t count;
	char names[VOUCH_PG_UNKNOWN_MAX][VOUCH_NAME_SIZE];
};

/* The list may be incomplete. vouch__pg_upgrade_trial_run() then fails. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_unknown_settings_find(const struct vouch_upgrade_job *job,
				struct vouch_pg_unknown_settings *unknown,
				struct vouch_error *error);
int vouch__pg_setting_is_unknown(
	const struct vouch_pg_unknown_settings *unknown, const char *name);

/* New limits whose default is lower than the old setting that they restrict. */
struct vouch_pg_new_limits {
	size_t count;
	struct vouch_pg_new_limit {
		const char *name, *source;
		uint64_t value;
	} list[VOUCH_PG_LIMITS_MAX];
};

VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_new_limits_find(const struct vouch_upgrade_job *job,
			  struct vouch_pg_new_limits *limits,
			  struct vouch_error *error);
/* Adds those limits to postgresql.auto.conf in the new data directory. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_new_limits_write(const struct vouch_upgrade_job *job,
			   const struct vouch_config *new,
			   struct vouch_error *error);

/* Starts the empty cluster `draft` with this node's configuration. On the
 * primary it also tries what the old catalogs need. VOUCH_E_STATE names what
 * the new version rejects. The draft is of no further use. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_upgrade_trial_run(const struct vouch_upgrade_job *job,
			    const struct vouch_config *draft, int is_primary,
			    struct vouch_error *error);
/* The same with a draft that exists only during the call. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_upgrade_try(const struct vouch_upgrade_job *job, int is_primary,
		      struct vouch_error *error);
/* Runs all the checks of a standby. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_upgrade_standby_check(const struct vouch_upgrade_job *job,
				struct vouch_error *error);

#endif
