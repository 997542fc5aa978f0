/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * Everything that a node remembers, one row a file. The code names a file by
 * its row, so that none is written that does not stand here. `vouch files` and
 * vouch(8), FILES, describe them from this table.
 *
 * A row has its name in the code, its name in the state directory, the version
 * of its format (0: it has none), who writes it, who reads it, what it is for,
 * and when it goes. Those before the journal are one checksummed line of JSON
 * each (storage/state_file.h). The others are of other kinds, and some have a
 * pattern for a name.
 */
#ifndef VOUCH_STORAGE_STATE_FILES_H
#define VOUCH_STORAGE_STATE_FILES_H

#include "storage/advisory_entries.h"

#define VOUCH_STATE_FILES(X)                                                   \
	X(MARKER, "marker", 1, "a promotion or vouch adopt",                   \
	  "every start, stop and monitor",                                     \
	  "this node was granted a promotion to primary",                      \
	  "when the server is demoted or stopped")                             \
	X(INCARNATION, "incarnation", 1, "a start", "every decision",          \
	  "the incarnation id of the data directory",                          \
	  "before the contents of the data directory are replaced")            \
	X(MARK, "mark", 1, "a start, a stop or the monitor",                   \
	  "every start and decision",                                          \
	  "the highest WAL position that this node has reached", "never")      \
	X(PREVIOUS_DIRECTORY, "previous-directory", 1,                         \
	  "a start or rejoin with another data directory",                     \
	  "vouch upgrade-postgresql back",                                     \
	  "the incarnation, WAL position and seal of the previous directory",  \
	  "never; the next change of directory replaces it")                   \
	X(UPGRADE, "upgrade", 1, "the first start after a major upgrade",      \
	  "every start and vouch upgrade-postgresql",                          \
	  "the upgrade record, in case an older CIB lacks it",                 \
	  "when the upgrade is accepted")                                      \
	X(ENDED, "ended", 1, "the agent, vouch accept-loss, vouch bootstrap",  \
	  "every decision",                                                    \
	  "the cluster membership at a primary's last end or a new history",   \
	  "never; the next record replaces it")                                \
	X(NO_CLIENTS, "no-clients", 1, "a start or a promotion after a crash", \
	  "the promotion and the monitor",                                     \
	  "the server refuses clients until it is promoted again",             \
	  "when the server accepts clients again")                             \
	X(HELD_READS, "held-reads", 1, "a promotion or a stop",                \
	  "every start, promotion and monitor",                                \
	  "the WAL may have commits that the server module must hide",         \
	  "when another primary has replicated this node's WAL")               \
	X(MODULE_REQUIRED, "module-required", 1,                               \
	  "the first start, or the agent after an upgrade", "every decision",  \
	  "a server without the server module is not promoted", "never")       \
	X(CONTRACT, "contract", 1, "a start or a live change",                 \
	  "the agent and every command",                                       \
	  "the synchronous replication contract that the server runs with",    \
	  "never")                                                             \
	X(CONTRACT_CHANGE, "contract-change", 1, "vouch contract set",         \
	  "the next start",                                                    \
	  "the synchronous replication contract for the "                      \
	  "next start",                                                        \
	  "after a later promotion, or with --abort")                          \
	X(AUTHORIZATION, "word-authorize", 1,                                  \
	  "vouch authorize without a cluster manager", "every decision",       \
	  "an operator's authorization to promote this node once",             \
	  "at the next promotion, or with --revoke")                           \
	X(REFUSAL, "refusal", 1, "a vetoed promotion", "the monitor",          \
	  "this node's promotion was vetoed, and its promotion score is "      \
	  "withheld",                                                          \
	  "when the verdict would change, or after a cleanup")                 \
	X(FORESEEN, "foreseen", 1,                                             \
	  "the agent, before another node's promotion",                        \
	  "the agent, after that promotion",                                   \
	  "the fencing events of the candidate that precede its promotion",    \
	  "when there is a new candidate")                                     \
	X(SEEN, "seen", 1, "the monitor", "every decision",                    \
	  "which version of the CIB is known to be complete", "never")         \
	X(ANNOUNCEMENT, "announcement", 1, "a probe",                          \
	  "every decision, also on other nodes",                               \
	  "which node has announced a change that needs receipts",             \
	  "after the next promotion")                                          \
	X(NOTED, "noted", 1, "the monitor",                                    \
	  "every decision, also on other nodes",                               \
	  "the last observed WAL positions of the other members", "never")     \
	X(TEXT_ORDER, "text-order", 1, "the monitor", "every decision",        \
	  "the collation versions of the members", "never")                    \
	X(CHECKSUMS, "checksum-failure", 1, "a standby's monitor",             \
	  "a decision while the server rejects queries",                       \
	  "the server has counted a checksum failure",                         \
	  "when the server counts none, or after a crash")                     \
	X(WRITERS, "writers", 1,                                               \
	  "the monitor, and commands that list "                               \
	  "asynchronous writers",                                              \
	  "vouch status, doctor, explain and history",                         \
	  "which writers committed asynchronously, and when", "never")         \
	X(STOPPED, "stopped", 1, "the stop of a standby",                      \
	  "decisions on other nodes",                                          \
	  "the final WAL position of the stopped standby",                     \
	  "at the next start")                                                 \
	X(DOWN, "down", 1, "a start that could not proceed",                   \
	  "the monitor and vouch status",                                      \
	  "why the server is down, and the command that fixes it",             \
	  "at the next start")                                                 \
	X(AWAITED, "awaited", 1, "a start that returned during WAL replay",    \
	  "the monitor", "the server is still replaying WAL",                  \
	  "when the server accepts "                                           \
	  "connections")                                                       \
	X(DISCONNECTED, "disconnected", 1,                                     \
	  "the agent, when the primary is lost",                               \
	  "the agent, and promotions on every node",                           \
	  "the lost primary, which this standby must not follow again",        \
	  "when that primary returns before any other is promoted")            \
	X(SIGHTINGS, "sightings", 1, "the agent, once a minute",               \
	  "vouch status, accept-loss and bootstrap",                           \
	  "recent WAL positions of the primary, to estimate data loss",        \
	  "never")                                                             \
	X(LOSSES, "losses", 1,                                                 \
	  "vouch accept-loss, vouch bootstrap or the "                         \
	  "agent",                                                             \
	  "vouch history, explain and metrics",                                \
	  "each accepted data loss: operator, time, upper bound and reason",   \
	  "never")                                                             \
	X(DIVERGED, "parted", 1,                                               \
	  "the agent, when it compares WAL with the "                          \
	  "primary",                                                           \
	  "every start and monitor",                                           \
	  "this node has diverged, and its server accepts no connections",     \
	  "after a rejoin, or when no primary is left")                        \
	X(REJOIN, "rejoin", 1, "vouch rejoin", "every start and vouch rejoin", \
	  "a rejoin is incomplete, so the server must not start",              \
	  "when the rejoin is complete")                                       \
	X(JOINING, "joining", 1, "vouch join", "vouch join",                   \
	  "vouch join has yet to check whether to revoke the join token",      \
	  "when the join is complete")                                         \
	X(REJOIN_AWAY, "rejoin-away", 1, "vouch rejoin", "vouch rejoin",       \
	  "Pacemaker keeps this node's server stopped for a rejoin",           \
	  "when Pacemaker is allowed to start the server")                     \
	X(REJOIN_KEPT, "rejoin-kept", 1, "vouch rejoin", "vouch rejoin",       \
	  "the copy for --keep is complete, and need not be repeated",         \
	  "when the rejoin is complete")                                       \
	X(SUSPENDED, "suspended", 1, "the clock watcher", "every decision",    \
	  "this machine was suspended, and must not continue alone",           \
	  "when the other node responds in the same epoch")                    \
	X(CLOCK_LOCK, "clock-lock", 0, "the monitor", "the clock watcher",     \
	  "locked while a process watches for a suspension of this machine",   \
	  "when the cluster no longer has two members")                        \
	X(NEW_HISTORY, "anew", 1, "vouch accept-loss or bootstrap",            \
	  "every start, vouch accept-loss and bootstrap",                      \
	  "the progress of the switch to a new history",                       \
	  "when the switch is complete")                                       \
	X(HISTORY_JOINED, "anew-joined", 1, "a start", "every start",          \
	  "this node has the data of the latest new history", "never")         \
	X(MEMBERS, "members", 1, "the agent", "the agent and every command",   \
	  "the members according to Pacemaker, and former members", "never")   \
	X(ADDRESSES, "addresses", 1, "the agent",                              \
	  "the agent and every command",                                       \
	  "the IP addresses of the host names in 'members'", "never")          \
	X(SITES, "sites", 1, "vouch site or the agent",                        \
	  "the agent and every command",                                       \
	  "the names of both sites, and the nodes of the other site",          \
	  "with vouch site remove")                                            \
	X(SITE_REMOVED, "site-removed", 1, "vouch site or the agent",          \
	  "the agent, vouch site and vouch status",                            \
	  "the other site was removed, and whether it can still take over",    \
	  "with vouch site add")                                               \
	X(SITE_SURE, "site-sure", 1, "vouch site", "every decision",           \
	  "this site was not replaced while it was powered off",               \
	  "never; it expires when Corosync stops")                             \
	X(SITE_HEARD, "site-heard", 1, "vouch site", "every decision",         \
	  "the newest known epoch and branch of the other site", "never")      \
	X(SITE_SEEN, "site-seen", 1, "vouch site",                             \
	  "vouch site and vouch status",                                       \
	  "the last observed WAL position of the other site's primary",        \
	  "never")                                                             \
	X(SITE_LEAVING, "site-leaving", 1, "vouch site", "the demotion",       \
	  "this primary is being demoted for a move to the other site",        \
	  "at the demotion, or after five minutes")                            \
	X(LEAVE, "leave", 1, "vouch leave", "vouch leave",                     \
	  "this node was the primary when vouch leave began",                  \
	  "with all other files, when vouch leave is complete")                \
	X(GUARDED, "guarded", 1, "the guard's start", "the guard's stop",      \
	  "the name of the agent that the guard wraps", "never")               \
	X(READINESS, "readiness", 1, "the agent, once a minute", "nobody",     \
	  "this node's readiness report, which tests the state directory",     \
	  "never")                                                             \
	X(JOURNAL, "journal", 1, "every program",                              \
	  "every decision, vouch history and explain",                         \
	  "each attempt, decision, grant and seal, in order",                  \
	  "never; vouch removes old records automatically")                    \
	X(FORMER_JOURNAL, "journal.before-*", 0,                               \
	  "vouch join, vouch adopt or the agent", "people",                    \
	  "the journal of an earlier set-up, whose records are void",          \
	  "when you remove it, or with vouch leave")                           \
	X(ADVISORY, "advisory", 1, "the agent", "the agent and vouch status",  \
	  "the advisory entries, on which no verdict depends", "never")        \
	X(LOCK, "lock", 0, "a promotion", "a second promotion",                \
	  "prevents concurrent promotions, and has the last request id",       \
	  "never")                                                             \
	X(WATCHER, "watcher", 0, "the primary's monitor", "the crash watcher", \
	  "a crash of the primary is to be reported to Pacemaker immediately", \
	  "when the server is demoted or stopped")                             \
	X(GRANT_LOCK, "grant-lock", 0, "a start or the monitor", "the worker", \
	  "locked while a process copies each new grant to the journal",       \
	  "never")                                                             \
	X(POLICY_LOCK, "policy-lock", 0, "a policy", "a policy",               \
	  "locked while a policy takes a step", "never")                       \
	X(INVITATION, "invitation", 0, "vouch setup",                          \
	  "the server, for vouch join",                                        \
	  "the settings for joining nodes, encrypted with the join token",     \
	  "when the last node has joined, or after one hour")                  \
	X(INVITATION_FILES, "invitation-files", 0, "vouch setup",              \
	  "the server, for vouch join",                                        \
	  "PostgreSQL's configuration files, encrypted with the join token",   \
	  "when the last node has joined, or after one hour")                  \
	X(LAYOUT, "layout", 0, "vouch join and rejoin",                        \
	  "vouch join and rejoin",                                             \
	  "the links and file modes to restore in a new data directory",       \
	  "never; the next join or rejoin replaces it")                        \
	X(OWN_FILES, "own-files", 0, "vouch join and rejoin",                  \
	  "vouch join and rejoin",                                             \
	  "this node's local files, saved while its data directory is "        \
	  "replaced",                                                          \
	  "when the data directory is complete")                               \
	X(UNARCHIVED, "unarchived-wal", 0, "vouch rejoin", "the worker",       \
	  "WAL that the archive lacks, saved while the data directory is "     \
	  "replaced",                                                          \
	  "when the node is a standby again")                                  \
	X(PASSWORD, "password", 0, "vouch password and the worker",            \
	  "the worker, and the other site",                                    \
	  "the last request of vouch password, which is encrypted", "never")   \
	X(PASSWORD_LOCK, "password-lock", 0, "vouch password and the worker",  \
	  "the worker", "prevents concurrent changes of the logins", "never")  \
	X(LOGINS, "password.*", 0, "vouch password and the worker",            \
	  "every connection to a member, and the server",                      \
	  "other passwords, and a temporary certificate",                      \
	  "when every server accepts the password of the passfile")            \
	X(SITE_NOTICE, "site-notice", 0, "vouch site",                         \
	  "the server, for the nodes of both sites",                           \
	  "which site is the primary site, and its seal, with a signature",    \
	  "never; each monitor operation refreshes it")                        \
	X(SITE_ASKING, "site-asking", 0, "vouch site lost", "vouch site",      \
	  "locked while an operator is prompted to confirm a site loss",       \
	  "never")                                                             \
	X(SITE_LOCK, "site-lock", 0, "vouch site", "vouch site",               \
	  "prevents concurrent site operations", "never")                      \
	X(EVENTS, "events.jsonl*", 0, "every program", "monitoring tools",     \
	  "the event log, with one JSON object per line",                      \
	  "after a year, by logrotate")                                        \
	X(BLACKBOX, "blackbox.*", 0, "a program that failed", "qb-blackbox",   \
	  "the last log messages of the failed program",                       \
	  "never; the next failure replaces it")                               \
	X(DISCARDED, "discarded-*", 0, "vouch rejoin", "people",               \
	  "data that only this node had: a report, the rows and the WAL",      \
	  "when you remove it")                                                \
	X(SPARE, ".spare-*", 0, "the agent", "nobody",                         \
	  "disk space for a state file, in case the file system is full",      \
	  "never")                                                             \
	X(NEW, ".*.new", 0, "every program", "nobody",                         \
	  "a temporary file that an interrupted program left behind",          \
	  "when the file is written again")                                    \
	X(STARTED, "../NAME.started", 0, "the agent", "every program",         \
	  "a copy of the resource's parameters that are in effect", "never")   \
	X(QUEUE, "/run/vouch/NAME/*", 0, "the agent", "the background worker", \
	  "the jobs that were requested from the worker",                      \
	  "when the job is complete, or at a reboot")                          \
	X(ALERTS, "/var/lib/vouch-alerts/NAME/*", 0, "vouch-alert",            \
	  "the monitor", "Pacemaker's alerts about fencing and membership",    \
	  "when the alert is in the journal")

/* An advisory entry is named like a file, and comes before the files. */
#define VOUCH_STATE_ROWS(X) VOUCH_ADVISORY_ENTRIES(X) VOUCH_STATE_FILES(X)

enum vouch_state_file {
#define VOUCH_STATE_FILE_ROW(row, ...) VOUCH_FILE_##row,
	VOUCH_STATE_ROWS(VOUCH_STATE_FILE_ROW)
#undef VOUCH_STATE_FILE_ROW
		VOUCH_FILE_COUNT
};

/* The lifetime of a join token, and of its two files. */
enum { VOUCH_INVITATION_LASTS_S = 3600 };

static inline int vouch__state_is_advisory(enum vouch_state_file file)
{
	return file < VOUCH_FILE_MARKER;
}

struct vouch_state_row {
	const char *name;
	int format;
	const char *purpose;
};
extern const struct vouch_state_row vouch__state_files[VOUCH_FILE_COUNT];

/* Whose name it is; VOUCH_FILE_COUNT: no row's. */
enum vouch_state_file vouch__state_file_of(const char *name);

#endif
