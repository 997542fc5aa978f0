/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * `vouch status`, `vouch doctor` and a command that refuses use these texts
 * for an obstacle (P6-O2), and for a fence device whose success proves nothing
 * (P6-A1).
 */
#ifndef VOUCH_SUMMARY_OBSTACLE_TEXT_H
#define VOUCH_SUMMARY_OBSTACLE_TEXT_H

#include "cluster/cluster.h"
#include "summary/summary.h"

#define VOUCH_UNPOWERED                                                        \
	"fence device of %s loses power with its node, so the failover after " \
	"a power failure waits for an operator"
#define VOUCH_UNPOWERED_FIX "Add a watchdog as the fallback: see fencing.md."
#define VOUCH_NO_CLOCK                                                         \
	"%s has no hardware clock (/sys/class/rtc/rtc0). With two members, a " \
	"paused virtual machine can need that clock to avoid split brain"
#define VOUCH_NO_CLOCK_FIX "Give a VM a hardware clock that follows its host."

struct vouch_obstacle_description {
	char what[VOUCH_SENTENCE_SIZE]; /* no capital first, no full stop */
	char type[VOUCH_COMMAND_SIZE];
};

/* `node`: whose obstacle it is; "" for that of the whole resource. */
struct vouch_obstacle_description
vouch__obstacle_describe(const struct vouch_obstacle *obstacle,
			 const char *node);

/* Does Pacemaker start no server for it? */
int vouch__obstacle_stops(const struct vouch_obstacle *obstacle);

/* Returns true if Pacemaker must leave the resource alone. */
int vouch__obstacle_suspends(const struct vouch_obstacle *obstacle);

/* Returns true if no device lists the node, and no accepted watchdog helps. */
int vouch__lacks_fence_device(const struct vouch_config *config,
			      const struct vouch_setup *setup,
			      const char *node);

/* Returns the first doubt at or after *at that the operator has not settled, or
 * NULL. Advances *at past it. */
const struct vouch_fence_doubt *
vouch__fence_doubt_next(const struct vouch_config *config,
			const struct vouch_fence_devices *devices,
			uint32_t *at);

/* "the fence device f2 (fence_scsi) leaves a fenced node running" */
void vouch__fence_doubt_say(const struct vouch_fence_doubt *doubt, char *text,
			    size_t size);

/* Writes the command after which this device's fencing is accepted as proof. */
void vouch__fence_doubt_fix(const struct vouch_config *config,
			    const struct vouch_setup *setup,
			    const struct vouch_fence_doubt *doubt, char *text,
			    size_t size);

#endif
