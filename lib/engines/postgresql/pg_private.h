/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * A server on this node's directory that only its caller can ask. It is a
 * standby that follows nobody, so it writes no log (P6-A1). It has no address
 * and its socket is in a folder of its own, so no client reads there (P6-S3).
 * It ends with its caller.
 */
#ifndef VOUCH_PG_PRIVATE_H
#define VOUCH_PG_PRIVATE_H

#include "engines/postgresql/pg_connect.h"

struct vouch_pg_private {
	struct vouch_config
		config; /* vouch__pg_connect_local() reaches it by this */
	pid_t postmaster;
};

/* Returns when the server has replayed the record at `lsn` of that timeline.
 * What it says goes to the descriptor `log`. Stop it in any case. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_private_start(const struct vouch_config *config, uint32_t timeline,
			uint64_t lsn, int log, struct vouch_deadline deadline,
			struct vouch_pg_private *server,
			struct vouch_error *error);
void vouch__pg_private_stop(struct vouch_pg_private *server,
			    struct vouch_deadline deadline);

#endif
