/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * A permitted promotion may have to restart its server. The server keeps its
 * command line, so it keeps its incarnation, its contract and its standby
 * names.
 */
#ifndef VOUCH_ENGINES_POSTGRESQL_SERVER_RESTART_H
#define VOUCH_ENGINES_POSTGRESQL_SERVER_RESTART_H

#include "engines/postgresql/server/server.h"

/* Reads the command line of the running postmaster. Call
 * vouch__pg_arguments_release() in any case. */
VOUCH_MUST_CHECK enum vouch_error_code vouch__pg_arguments_read(
	const struct vouch_config *config, struct vouch_deadline deadline,
	struct vouch_pg_arguments *arguments, struct vouch_error *error);

enum vouch_pg_restart {
	VOUCH_PG_AS_STANDBY,
	/* The server replays its WAL, and begins a new timeline. */
	VOUCH_PG_INTO_PRIMARY,
	/* The server has just been promoted, and stays on that timeline. */
	VOUCH_PG_AS_PRIMARY,
};

/* Stops the server if it runs, starts it, and waits until it answers. Whatever
 * the outcome, standby.signal exists afterwards (P6-A3). */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_restart(const struct vouch_config *config,
		  const struct vouch_pg_arguments *arguments,
		  enum vouch_pg_restart how, struct vouch_deadline deadline,
		  struct vouch_error *error);

/* Stops the primary, and runs one line of SQL as one transaction in single-user
 * mode. A primary that the agent had started is then restarted. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_single_user_run(const struct vouch_config *config, const char *sql,
			  struct vouch_deadline deadline,
			  struct vouch_error *error);

#endif
