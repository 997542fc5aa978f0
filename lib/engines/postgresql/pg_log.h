/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* The file that takes what the server says before (or without) its own logging.
 */
#ifndef VOUCH_PG_LOG_H
#define VOUCH_PG_LOG_H

#include "common/config.h"

/* Where Debian's administrators look, and where the system rotates what is
 * there. */
#define VOUCH_PG_SYSTEM_LOGS "/var/log/postgresql"
/* Otherwise in the data directory, where vouch keeps it short itself. */
#define VOUCH_PG_LOG "vouch.log"

enum { VOUCH_PG_LOG_KEEP_BYTES = 8 * 1024 * 1024 };

/* Opens the log for reading and appending, and makes it where it is missing: in
 * `system` where the database's user, as which this has to run, may write
 * there; else in the data directory. The descriptor is above 9 and closes at
 * exec. -1: neither. */
int vouch__pg_log_open(const char *system, const struct vouch_config *config,
		       struct vouch_error *error);
/* Where the server log of the next start will be. This creates nothing. */
void vouch__pg_log_path(const struct vouch_config *config, char *path,
			size_t size);

#endif
