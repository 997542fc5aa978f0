/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * A new primary measures for how long no commit could be acknowledged (P6-O2).
 * The outage began after the last commit. It began before the loss was noticed,
 * or before a clean shutdown wrote its last WAL. An idle database cannot be
 * distinguished from a loss that was noticed late, so both bounds are kept. No
 * decision uses them.
 */
#ifndef VOUCH_AUTHORITY_PAUSE_H
#define VOUCH_AUTHORITY_PAUSE_H

#include "records/context.h"
#include "records/events/cluster_history.h"

/* The times are in milliseconds since 1970, or 0 if they are unknown. */
struct vouch_pause {
	struct vouch_wal_times wal;
	int64_t noticed_ms;
};

/* The cluster is about to demote the primary, or fences it: notes the time,
 * once for each primary. */
void vouch__pause_notice(struct vouch_context *context);
/* Returns when the loss of that epoch's primary was noticed, or 0. */
int64_t vouch__pause_noticed_ms(const struct vouch_config *config,
				uint64_t epoch);
/* Before this node, whose server answered as `own`, is promoted after that
 * epoch. */
void vouch__pause_observe(struct vouch_context *context, uint64_t epoch,
			  const struct vouch_probe *own,
			  struct vouch_deadline deadline,
			  struct vouch_pause *pause);
/* Where commits wait for standbys it goes on until enough of them follow this
 * new primary: waits for them, and journals how long it was in all. */
void vouch__pause_finish(struct vouch_context *context,
			 struct vouch_deadline deadline);

/* Returns the earliest time at which the outage may have begun, or 0.
 * `is_sealed`: the former primary was shut down cleanly. */
int64_t vouch__pause_earliest_ms(const struct vouch_pause *pause,
				 int is_sealed);
/* Returns the lower bound up to `now_ms`, or VOUCH_PAUSE_UNKNOWN. */
int64_t vouch__pause_least_ms(const struct vouch_pause *pause, int is_sealed,
			      int64_t now_ms);
/* Adds the upper bound to an event that has at most the lower bound. */
void vouch__pause_close(struct vouch_happening *event, int64_t earliest_ms,
			int64_t ended_ms);

#endif
