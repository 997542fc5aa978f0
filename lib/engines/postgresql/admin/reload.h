/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* Reloads the configuration of any member, through the function vouch.reload().
 */
#ifndef VOUCH_ENGINES_POSTGRESQL_ADMIN_RELOAD_H
#define VOUCH_ENGINES_POSTGRESQL_ADMIN_RELOAD_H

#include "common/config.h"
#include "engines/postgresql/client/handles.h"

struct vouch_reloaded {
	char pending[2048]; /* the settings that need a restart, or "" */
	char errors[2048];  /* in the configuration files, or "" */
};

/* `sql` takes the members' role, and returns the DDL if a function is missing.
 * `connection` is a superuser's. Returns true if the function was created. */
int vouch__pg_function_offer(const struct vouch_config *config,
			     PGconn *connection, const char *sql,
			     struct vouch_deadline deadline);
/* Does that for vouch.configuration(), and then for vouch.reload(). */
int vouch__pg_reload_offer(const struct vouch_config *config,
			   PGconn *connection, struct vouch_deadline deadline);
/* The same over a connection of its own. */
int vouch__pg_reload_prepare(const struct vouch_config *config,
			     struct vouch_deadline deadline);

/* VOUCH_E_CONFIG: that member's files would lock out a member or the agent. */
VOUCH_MUST_CHECK enum vouch_error_code vouch__pg_lockout_check(
	const struct vouch_config *config, const struct vouch_member *member,
	struct vouch_deadline deadline, struct vouch_error *error);
/* These take the lines of vouch__pg_access_lines(). A member's line that the
 * administrator has edited stands for vouch's line. */
int vouch__pg_access_is_written(const struct vouch_config *config,
				const char *hba_file, const char *lines);
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_access_write(const struct vouch_config *config, const char *hba_file,
		       const char *lines, struct vouch_error *error);
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_access_remove(const char *hba_file, struct vouch_error *error);
/* Removes the lines of vouch__pg_upstream_write(). */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_upstream_remove(const struct vouch_config *config,
			  struct vouch_error *error);
/* Writes vouch's lines for the members into this node's pg_hba.conf, and
 * reloads it. A file without such lines stays as it is if it admits them. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_access_renew(const struct vouch_config *config,
		       struct vouch_deadline deadline,
		       struct vouch_error *error);
/* VOUCH_E_NOT_FOUND means that the member lacks the function. */
VOUCH_MUST_CHECK enum vouch_error_code vouch__pg_member_reload(
	const struct vouch_config *config, const struct vouch_member *member,
	struct vouch_deadline deadline, struct vouch_reloaded *reloaded,
	struct vouch_error *error);

#endif
