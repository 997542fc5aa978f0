/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This header declares the backup tools that need options because of vouch. */
#ifndef VOUCH_ENGINES_POSTGRESQL_CHECKS_BACKUP_TOOLS_H
#define VOUCH_ENGINES_POSTGRESQL_CHECKS_BACKUP_TOOLS_H

#include "engines/engine.h"
#include "engines/postgresql/client/handles.h"

enum { VOUCH_PG_BARMAN = 1, VOUCH_PG_PGBACKREST = 2 };

/* vouch setup and vouch doctor print the same sentences. */
#define VOUCH_PG_BARMAN_EFFECT                                                 \
	"Barman backs up this database. Under vouch, each start of a primary " \
	"begins a timeline, so barman recover can omit all later commits "     \
	"and still report success"
#define VOUCH_PG_BARMAN_ADVICE                                                 \
	"Always give barman recover the options --target-tli latest "          \
	"--get-wal. Outside the cluster, also remove standby.signal from the " \
	"restored directory. List every member in Barman's conninfo, with "    \
	"target_session_attrs=primary. See restore-from-backup.md in the "     \
	"manual."
#define VOUCH_PG_PGBACKREST_ADVICE                                             \
	"pgBackRest backs up this database. Any member can become the "        \
	"primary, so the repository host needs pg1-host, pg2-host and so on "  \
	"for all members. See restore-from-backup.md in the manual"

/* Returns the tools that this server shows signs of; none after an error. */
unsigned int vouch__pg_backup_tools_query(PGconn *connection,
					  struct vouch_deadline deadline);

/* Does the same for this node's server. */
unsigned int vouch__pg_backup_tools_observe(const struct vouch_config *config);

#endif
