/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * Asynchronous writers, whose commits a failover can lose (P6-S1), and since
 * when each has existed. An administrator fixes a writer right after a
 * failover, and the explanation of that failover must still name it. So each
 * node keeps what its checks found. No decision uses this.
 */
#ifndef VOUCH_RECORDS_WRITERS_H
#define VOUCH_RECORDS_WRITERS_H

#include <json-c/json.h>

#include "common/clock.h"
#include "engines/engine.h"

/* A structure of zero bytes says that nobody checked. */
struct vouch_writers {
	/* The check that was just made: each writer's name, with its fix. */
	struct json_object *found;
	/* VOUCH_OK: `found` is complete. VOUCH_E_STATE: no server answered. */
	struct vouch_error error;
	/* Each writer that any check found: "fix"; "after", the last complete
	 * check without it; "before", the complete check that found it gone. */
	struct json_object *known;
	char complete_at[VOUCH_CLOCK_SIZE]; /* the last such check, or "" */
};

/* How long a check may delay a command whose answer is wanted at once. */
enum { VOUCH_WRITERS_BRIEF_MS = 2000 };

enum vouch_writers_storing {
	VOUCH_WRITERS_STORE_CHANGES, /* only if a writer came or went */
	VOUCH_WRITERS_STORE_ALWAYS,
};

/* Checks this node's server for at most `limit_ms`, and updates this node's
 * record. A record that cannot be read or written is no error. */
void vouch__writers_check(const struct vouch_config *config,
			  const struct vouch_engine *engine, int limit_ms,
			  enum vouch_writers_storing storing,
			  struct vouch_writers *writers);
void vouch__writers_release(struct vouch_writers *writers);

/* Returns the writers that may have existed at that time, or now if `utc` is
 * NULL, as an array of {"name", "fix"}. The array is the caller's. */
struct json_object *vouch__writers_at(const struct vouch_writers *writers,
				      const char *utc);
/* Returns true if that array lacks no writer, as far as checks can tell. */
int vouch__writers_are_complete(const struct vouch_writers *writers,
				const char *utc);

#endif
