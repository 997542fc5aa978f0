/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* A server that is stopped writes out first what it has only in memory, and no
 * client can write meanwhile: seconds or minutes, depending on the memory and
 * the disk. Asked before, it does most of that while clients go on. */
#include "common/clock.h"
#include "engines/postgresql/pg_kept.h"
#include "engines/postgresql/postgresql.h"

enum { SHORT_MS = 1000 };

/* Clients change more while a checkpoint takes its time. So another one follows
 * a long one, for as long as they get shorter. */
static enum vouch_error_code checkpoints_make(PGconn *connection,
					      struct vouch_deadline deadline,
					      struct vouch_error *error)
{
	uint64_t took = UINT64_MAX, before;
	enum vouch_error_code code;

	do {
		const uint64_t began = vouch__clock_steady_ms();

		code = vouch__pg_execute(connection, "CHECKPOINT", NULL, 0,
					 deadline, error);
		before = took;
		took = vouch__clock_steady_ms() - began;
	} while (code == VOUCH_OK && took > SHORT_MS && took < before / 4 * 3);
	return code;
}

enum vouch_error_code vouch__pg_stop_prepare(const struct vouch_config *config,
					     struct vouch_deadline deadline,
					     struct vouch_error *error)
{
	PGconn *connection;
	enum vouch_error_code code =
		vouch__pg_ask_local(config, deadline, &connection, NULL, error);

	if (code != VOUCH_OK)
		return code;
	code = checkpoints_make(connection, deadline, error);
	vouch__pg_asked(NULL, connection);
	return code;
}
