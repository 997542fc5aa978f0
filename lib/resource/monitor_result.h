/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * These are all the reasons for which a monitor reports a failure, so that
 * Pacemaker stops the server. Each prevents the harm in its row, and the
 * following start fixes it. Any other problem is reported, and the server keeps
 * running.
 *
 * A row is X(reason, exit code, what the monitor sees, what that prevents). A
 * test compares the rows with contrib/doc/when-vouch-stops-a-server.md.
 */
#ifndef VOUCH_RESOURCE_MONITOR_RESULT_H
#define VOUCH_RESOURCE_MONITOR_RESULT_H

#include "resource/agent.h"

#define AGENT_ENDS(X)                                                          \
	X(AGENT_END_UNPROMOTED, PCMK_OCF_FAILED_PROMOTED,                      \
	  "a primary that the agent did not promote", "two primaries")         \
	X(AGENT_END_ELSEWHERE, PCMK_OCF_FAILED_PROMOTED,                       \
	  "a primary whose WAL is not the WAL that it was promoted "           \
	  "with, or that was restarted without the agent",                     \
	  "two primaries")                                                     \
	X(AGENT_END_REPLACED, PCMK_OCF_FAILED_PROMOTED,                        \
	  "a primary that was replaced while its machine was suspended",       \
	  "two primaries")                                                     \
	X(AGENT_END_CUT_OFF, PCMK_OCF_FAILED_PROMOTED,                         \
	  "a primary whose promotion was interrupted before it was "           \
	  "verified",                                                          \
	  "lost commits")                                                      \
	X(AGENT_END_UNPINNED, PCMK_OCF_FAILED_PROMOTED,                        \
	  "a primary that was started without the recorded contract",          \
	  "lost commits")                                                      \
	X(AGENT_END_UNBIDDEN, PCMK_OCF_UNKNOWN_ERROR,                          \
	  "a server that accepts no queries, and that the agent did not "      \
	  "start",                                                             \
	  "two primaries")                                                     \
	X(AGENT_END_HUNG, PCMK_OCF_UNKNOWN_ERROR,                              \
	  "a server that responds neither to the agent nor to the other "      \
	  "members",                                                           \
	  "an indefinite outage")                                              \
	X(AGENT_END_BY_HAND, PCMK_OCF_UNKNOWN_ERROR,                           \
	  "a standby that the agent did not start", "lost commits")            \
	X(AGENT_END_LEFT, PCMK_OCF_UNKNOWN_ERROR,                              \
	  "a standby that has lost WAL that it had before", "lost commits")    \
	X(AGENT_END_STARVED, PCMK_OCF_UNKNOWN_ERROR,                           \
	  "a standby whose replay has stopped because a setting is "           \
	  "lower than on the primary",                                         \
	  "unlimited replication lag")                                         \
	X(AGENT_END_READ, PCMK_OCF_UNKNOWN_ERROR,                              \
	  "a standby that has diverged, or that rejects connections for "      \
	  "no known reason",                                                   \
	  "reads of unacknowledged commits")

enum agent_end {
#define AGENT_END_NAME(reason, code, sees, prevents) reason,
	AGENT_ENDS(AGENT_END_NAME)
#undef AGENT_END_NAME
};

/* Returns the exit code for that reason. A monitor has no other way to fail. */
enum ocf_exitcode agent_ends(enum agent_end reason);
/* Says who restarts the failed server: Pacemaker or the operator. */
struct agent_run;
const char *agent_what_follows(const struct agent_run *run);
/* Returns the degraded code for `found`, so that Pacemaker shows the reason
 * until the problem is gone. Without a cluster manager it returns `found`. */
enum ocf_exitcode agent_goes_on(const struct agent *agent,
				enum ocf_exitcode found);
/* Returns the degraded code for the same role. */
enum ocf_exitcode agent_degraded(enum ocf_exitcode found);

/* Pacemaker shows a degraded result until it is cleaned up. Its causes are on
 * record, because reading the CIB would cost more than a whole monitor. */
int agent_is_shown(const struct agent *agent, unsigned int causes);
void agent_shown_keep(const struct agent *agent,
		      enum vouch_degraded_cause cause);

/* --- hung servers --- */

/* Returns true if this primary gives way for its blocked WAL writes. */
int agent_is_ended_as_stuck(const struct agent *agent);
/* Returns the deadline of a query before a stop: `ms`, or almost none if no
 * answer can come. */
struct vouch_deadline agent_query_deadline(const struct agent *agent, int ms);
/* Returns the deadline of the stop. No shutdown completes on a blocked disk, so
 * the stop fails early, and Pacemaker fences the node. */
struct vouch_deadline agent_stop_deadline(const struct agent *agent,
					  struct vouch_deadline deadline);

#endif
