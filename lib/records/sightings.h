/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* What this node saw of the primary's log and of the members' clocks, and when.
 * The bound of a loss is made from it (explain/loss_bound.h); no decision is.
 */
#ifndef VOUCH_RECORDS_SIGHTINGS_H
#define VOUCH_RECORDS_SIGHTINGS_H

#include "common/config.h"
#include "kernel/facts.h"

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

#endif
