/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * The entries of the advisory record, with the columns of state_files.h.
 *
 * An entry may vanish at any time, and a power failure may bring back an older
 * value. That may cost a repeated step, a delay or a figure in a report. State
 * that a verdict or an interrupted command depends on needs its own file.
 */
#ifndef VOUCH_STORAGE_ADVISORY_ENTRIES_H
#define VOUCH_STORAGE_ADVISORY_ENTRIES_H

#define VOUCH_ADVISORY_ENTRIES(X)                                              \
	X(CRASHES, "crashes", 1, "the agent, after a crash of the primary",    \
	  "vouch status, doctor and metrics",                                  \
	  "the primary's crash count, and the last statement that crashed it", \
	  "never; the next crash replaces it")                                 \
	X(GAVE_WAY, "gave-way", 1, "a start after a crash", "the next start",  \
	  "a standby may take over first, because crash recovery here is "     \
	  "long",                                                              \
	  "never; the next such crash replaces it")                            \
	X(KEPT_SCORE, "kept-score", 1, "the demotion of a crashed primary",    \
	  "the stop and the start after it",                                   \
	  "this node still has the primary's promotion score",                 \
	  "at the next start, or after five seconds")                          \
	X(BLOCKED, "blocked", 1, "the job commits",                            \
	  "the agent and vouch status",                                        \
	  "since when commits have been blocked, and why",                     \
	  "when commits make progress")                                        \
	X(STUCK, "stuck", 1, "the job give-way", "a stop",                     \
	  "this primary gives way, because its WAL writes are blocked",        \
	  "at the next start")                                                 \
	X(FAILED, "failed", 1, "the monitor", "the monitor",                   \
	  "which failure of this server is already in the journal",            \
	  "at the next start")                                                 \
	X(INSTEAD, "instead", 1, "the monitor, after a veto on another node",  \
	  "the monitor",                                                       \
	  "Pacemaker is to try this node before the other "                    \
	  "nodes",                                                             \
	  "never; it expires at the next promotion")                           \
	X(LEFT, "left", 1, "a standby's monitor",                              \
	  "the monitor and vouch status",                                      \
	  "since when this standby has had no primary",                        \
	  "when the standby "                                                  \
	  "follows a primary")                                                 \
	X(STREAMED, "streamed", 1, "a standby's monitor", "vouch health",      \
	  "when this standby last streamed from a primary", "never")           \
	X(HAS_PRIMARY, "has-primary", 1, "a standby's monitor",                \
	  "vouch health", "whether Pacemaker may have a primary",              \
	  "when the standby follows a primary")                                \
	X(LOST, "lost", 1, "the agent, when the primary is lost",              \
	  "a promotion", "when the loss of the primary was detected",          \
	  "never; the next loss replaces it")                                  \
	X(COMPARED, "compared", 1,                                             \
	  "the agent, after the primary has stopped "                          \
	  "or failed",                                                         \
	  "the agent, before the promotion",                                   \
	  "the WAL positions of the standbys were already compared",           \
	  "after the promotion")                                               \
	X(PUBLISHED, "published", 1, "the monitor", "the monitor",             \
	  "the checksum of the WAL positions that this node has published",    \
	  "never; the next publication replaces it")                           \
	X(FEEDBACK, "feedback", 1, "the monitor", "the monitor",               \
	  "the checksum of the unused slots that hold VACUUM back",            \
	  "never; it expires after ten minutes")                               \
	X(ALONE, "alone", 1, "the monitor", "the monitor",                     \
	  "since when no primary has responded to this diverged standby",      \
	  "when a primary responds")                                           \
	X(POLICY, "policy", 1, "a policy", "a policy, vouch status, metrics",  \
	  "how many steps the policies took, and why the last was refused",    \
	  "never")                                                             \
	X(STOPPING, "standby-stopping", 1,                                     \
	  "the primary's agent, before the standby is stopped", "a policy",    \
	  "which replication connection is about to end",                      \
	  "never; it expires after 20 seconds")                                \
	X(ADMITTED, "admitted", 1, "the primary's monitor",                    \
	  "the primary's monitor",                                             \
	  "which standbys are eligible for "                                   \
	  "promotion",                                                         \
	  "never")                                                             \
	X(ASKED, "asked", 1, "the monitor", "the monitor",                     \
	  "when the fencing history was last checked", "never")                \
	X(DEGRADED, "degraded", 1, "the monitor", "the monitor",               \
	  "why Pacemaker shows the server as degraded",                        \
	  "when the causes are gone, and the agent cleans up")

/* The entry "degraded" stores a set of these bits under the key "causes". */
enum vouch_degraded_cause {
	VOUCH_DEGRADED_COMMITS_BLOCK = 1 << 0,
	VOUCH_DEGRADED_DIVERGED = 1 << 1,
	VOUCH_DEGRADED_DOWN = 1 << 2,
	VOUCH_DEGRADED_PARAMETER = 1 << 3,
	VOUCH_DEGRADED_OTHER = 1 << 4,
};

#endif
