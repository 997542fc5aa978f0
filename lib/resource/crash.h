/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * What the actions do when a primary crashes (P6-F3). Only the length of the
 * outage depends on it: every promotion needs the same proof.
 */
#ifndef VOUCH_RESOURCE_CRASH_H
#define VOUCH_RESOURCE_CRASH_H

#include "resource/agent.h"

/* --- crash_loop.c --- */

/* Records a crash of this node's primary. Call it while the marker exists. */
void agent_crash_count(const struct agent *agent);
/* Pacemaker runs no stop after a promotion that a client has crashed, so the
 * next start records that crash. Returns true if there was one. */
int agent_crashed_promotion_count(const struct agent *agent);
/* Before a start. In a crash loop the server will write no core files. */
void agent_crash_loop_start(const struct agent *agent, int was_cut_off,
			    struct vouch_start *start);
/* Before a promotion: refuses clients if the start has not done so. */
void agent_crash_loop_promote(const struct agent *agent);
/* Returns true if a client's statement crashed the server in this promotion. */
int agent_client_has_crashed_it(const struct agent *agent);
/* After a promotion to `timeline`, or with 0 after one that did not happen. */
void agent_crash_loop_promoted(const struct agent *agent, uint32_t timeline);

/* --- after_crash.c --- */

/* Finds the end of a stopped server's WAL, for the mark. Of a crashed primary
 * it reads only the WAL since the last monitor. */
VOUCH_MUST_CHECK enum vouch_error_code
agent_end_observe(const struct agent *agent, struct vouch_directory *directory,
		  struct vouch_error *error);
/* Does the same for a start, and reads all WAL that the server will replay
 * (P6-S1). If a replaced primary has too much WAL, its incarnation ends
 * instead. It is then no evidence until it is admitted again. */
VOUCH_MUST_CHECK enum vouch_error_code
agent_start_scan(const struct agent *agent, struct vouch_context *context,
		 struct vouch_directory *directory, struct vouch_error *error);
/* Returns true if a stop has kept the promotion score. The caller uses that
 * score, or withdraws it. */
int agent_kept_score_take(const struct agent *agent);
/* The stop after the demotion of a crashed primary has nothing left to do. */
int agent_is_stopped_for_return(const struct agent *agent);
/* On a standby: waits until the member responds as a standby, with the
 * incarnation that was the primary. Returns true once all records for its
 * promotion are written. */
int agent_return_prepare(struct agent *agent,
			 const struct vouch_member *member);
/* Returns true if the return of the candidate was just prepared. NULL means
 * this node. */
int agent_return_is_prepared(const struct agent *agent,
			     const struct vouch_member *candidate);
/* The same after a brief wait, because a standby may still be preparing. */
int agent_return_await(const struct agent *agent,
		       const struct vouch_member *candidate);
#endif
