/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * Settings that PostgreSQL lets no standby have lower than its log asks for:
 * max_connections and four others; and it wants room for the slots that it has.
 * Every server is started as a standby, so a lower value in the configuration
 * would keep all of them down, the former primary too.
 */
#ifndef VOUCH_PG_REQUIRED_H
#define VOUCH_PG_REQUIRED_H

#include "common/config.h"
#include "common/deadline.h"
#include "engines/engine.h"
#include "engines/postgresql/pg_control.h"
#include "engines/postgresql/pg_settings.h"

/* Tells the value that is configured. The server's program reads the configuration as
 * the server would, and starts nothing. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_configured_ask(const struct vouch_config *config, const char *name,
			 struct vouch_deadline deadline, vouch_tell *tell,
			 struct vouch_error *error);

/* The same for a text, which has to fit as a whole. 0: it was not told. */
int vouch__pg_configured_text(const struct vouch_config *config, const char *name,
			      struct vouch_deadline deadline, char *text, size_t size);

enum { VOUCH_PG_SHORTAGES = VOUCH_PG_REQUIRED + 1 };

struct vouch_pg_shortage {
	const char *name;
	uint32_t configured;
	uint32_t required;
};

/* Those that are configured lower than this directory's log asks for, as far as
 * it was replayed, and max_replication_slots where it leaves none for a member;
 * and how many. One that cannot be told is left for PostgreSQL to complain
 * about. */
size_t
vouch__pg_shortages_find(const struct vouch_config *config,
			 struct vouch_deadline deadline,
			 struct vouch_pg_shortage list[VOUCH_PG_SHORTAGES]);
/* For a start: each of these is put on the command line with the value that is
 * needed, and the system log says so. How many were raised by this call. */
size_t vouch__pg_settings_raise(const struct vouch_config *config,
				struct vouch_deadline deadline,
				struct vouch_pg_settings *settings);

#endif
