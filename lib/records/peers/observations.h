/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * What this node remembers of the members, for the time when they can no
 * longer be queried.
 */
#ifndef VOUCH_RECORDS_PEERS_OBSERVATIONS_H
#define VOUCH_RECORDS_PEERS_OBSERVATIONS_H

#include <json-c/json.h>

#include "common/config.h"
#include "engines/engine.h"
#include "kernel/facts/facts.h"

/* --- WAL positions and clocks --------------------------------------------- */

/* What this node saw of the primary's WAL and of the members' clocks, and when.
 * The bound of a loss is made from it (explain/loss_bound.h); no decision
 * is. */

/* A member's clock showed `shown_ms` at some moment between this node's
 * `asked_ms` and `answered_ms`. All zero: the two were not compared. */
struct vouch_clock_reading {
	uint64_t asked_ms, answered_ms, shown_ms;
	/* This node's clock minus its steady clock: it changes when the clock
	 * is set. */
	uint64_t origin_ms;
};

/* The server that held `epoch`, at `at_ms` of this node's clock. */
struct vouch_sighting {
	uint64_t epoch; /* 0: there is no such sighting */
	char incarnation[VOUCH_NAME_SIZE];
	uint32_t timeline;
	uint64_t at_ms;
	uint64_t lsn; /* it had flushed no more than this by then */
	struct vouch_clock_reading clock;
};

struct vouch_sightings {
	struct vouch_sighting last; /* the newest of a writable primary */
	/* An earlier one, whose position this node's standby has reached. */
	struct vouch_sighting reached;
	/* When it was first proven here that the primary writes no more. */
	struct vouch_sighting ended;
	struct vouch_clock_reading clocks[VOUCH_NODES_MAX]; /* by member */
};

/* This node's `origin_ms` now. */
uint64_t vouch__clock_origin_ms(void);
/* What cannot be read is zero, which makes a bound wider or leaves none. */
void vouch__sightings_read(const struct vouch_config *config,
			   struct vouch_sightings *sightings);
VOUCH_MUST_CHECK enum vouch_error_code
vouch__sightings_write(const struct vouch_config *config,
		       const struct vouch_sightings *sightings,
		       struct vouch_error *error);

/* --- collation versions --------------------------------------------------- */

/*
 * The members' collation versions, as this node last saw them (P6-S3). A lost
 * primary can no longer be queried, and its indexes may be invalid on a standby
 * with another collation version.
 *
 * The state file "text-order" has "libc", "icu" and "run" of struct
 * vouch_text_order under each member's name. It is written only after a change,
 * which follows an upgrade of a system or the start of a server.
 */

VOUCH_MUST_CHECK enum vouch_error_code
vouch__text_order_note(const struct vouch_config *config, const char *member,
		       const struct vouch_text_order *order,
		       struct vouch_error *error);
/* 0: nothing is on record of that member, or it cannot be read. */
int vouch__text_order_noted(const struct vouch_config *config,
			    const char *member, struct vouch_text_order *order);

/* --- asynchronous writers ------------------------------------------------- */

/*
 * Asynchronous writers, whose commits a failover can lose (P6-S1), and since
 * when each has existed. An administrator fixes a writer right after a
 * failover, and the explanation of that failover must still name it. So each
 * node keeps what its checks found. No decision uses this.
 */

/* A structure of zero bytes means that nobody checked. */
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
/* Returns true if that array lacks no writer, as far as checks can detect. */
int vouch__writers_are_complete(const struct vouch_writers *writers,
				const char *utc);

#endif
