/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * The facts, rules and reasons that show that a new branch may begin: an
 * accepted loss, a restore, a major upgrade, or the way back from one.
 */
#ifndef VOUCH_KERNEL_FACTS_NEW_BRANCH_H
#define VOUCH_KERNEL_FACTS_NEW_BRANCH_H

#include "kernel/facts/claim.h"

/* A data directory of the candidate, as it was read from the disk. */
struct vouch_branch_directory {
	uint64_t system_id;
	uint32_t timeline;
	uint64_t end_lsn;
	char incarnation[VOUCH_NAME_SIZE]; /* empty: it continues none */
	enum vouch_answer runs;		   /* a server runs on it */
};

/* What an operator accepted to lose, and which data was to go on. */
struct vouch_confirmation {
	enum vouch_claim_kind kind;
	char operator_name[VOUCH_NAME_SIZE];
	uint64_t history;	/* the id of the one that is given up */
	uint64_t epoch;		/* its newest that was not void */
	uint64_t other_history; /* an unrelated one that is given up, too */
	struct vouch_branch_directory directory;
	/* Commits from before the upgrade may be lost as well. */
	enum vouch_answer before_upgrade;
};

/* What the CIB has recorded of a major upgrade. */
struct vouch_branch_upgrade {
	uint64_t epoch; /* of the old version's last primary */
	uint64_t old_system_id;
	uint64_t new_system_id;
	/* The end of that primary's WAL after pg_upgrade had read it. */
	uint64_t converted_lsn;
	/* Its shutdown checkpoint before that, which is the last record that a
	 * standby can have. Zero: unknown. */
	uint32_t sealed_timeline;
	uint64_t sealed_lsn;
	uint32_t sealed_crc;
};

struct vouch_branch_node {
	enum vouch_answer was_online;	/* when the operator confirmed */
	enum vouch_answer was_upgraded; /* pg_upgrade ran there */
	/* It still has the old version's data directory, which ends here. */
	enum vouch_answer keeps;
	uint32_t kept_timeline;
	uint64_t kept_lsn;
};

struct vouch_branch_facts {
	struct vouch_branch_directory directory; /* that goes on */
	uint32_t old_timeline; /* the new branch begins above it */
	struct vouch_confirmation confirmation;
	struct vouch_branch_upgrade upgrade;
	/* For an upgrade: the old version's data directory. */
	struct vouch_branch_directory source;
	/* For the way back: the record of `directory` at the sealed LSN. */
	struct vouch_tail sealed_record;
	uint32_t node_count;
	struct vouch_branch_node
		nodes[VOUCH_NODES_MAX]; /* as in the evidence */
};

/* Rules 740 to 759, as the rows of rules.h. Those below 750 can be examined
 * before the database is stopped and an operator is asked. */
#define VOUCH_BRANCH_RULES(X)                                                  \
	X(742, BRANCH_STANDBY, REQUIRED, "branch.standby", "P6-S3",            \
	  "a standby that is promoted with data loss is fit to be a primary")  \
	X(744, BRANCH_FURTHEST, REQUIRED, "branch.furthest", "P6-S1",          \
	  "no other node is known to have more WAL")                           \
	X(745, BRANCH_UPGRADED, REQUIRED, "branch.upgraded", "P6-S1",          \
	  "no other history has begun since the upgrade")                      \
	X(746, BRANCH_KEPT, REQUIRED, "branch.kept", "P6-S1",                  \
	  "no online node has more WAL in a data directory of the old "        \
	  "version")                                                           \
	X(750, BRANCH_STOPPED, REQUIRED, "branch.stopped", "P6-A1",            \
	  "no server runs on the candidate")                                   \
	X(751, BRANCH_SOURCE, REQUIRED, "branch.source", "P6-S1",              \
	  "the upgraded data directory belongs to the last primary, and is "   \
	  "complete")                                                          \
	X(752, BRANCH_LINEAGE, REQUIRED, "branch.lineage", "P6-S2",            \
	  "the new history has a known origin and its own timeline")           \
	X(754, BRANCH_CONVERTED, REQUIRED, "branch.converted", "P6-S1",        \
	  "the old data directory has not changed since pg_upgrade read it")   \
	X(756, BRANCH_CONFIRMED, REQUIRED, "branch.confirmed", "P6-S1",        \
	  "an operator accepted exactly this data loss")                       \
	X(758, BRANCH_BEFORE, REQUIRED, "branch.before", "P6-S1",              \
	  "no commit from before the upgrade is lost without a confirmation")

/* As the rows of verdict.h. */
#define VOUCH_BRANCH_REASONS(X)                                                \
	X(BRANCH_UNCLEAN, "Pacemaker is blocked until @n is fenced",           \
	  "If you know that @n is powered off, run: stonith_admin --confirm "  \
	  "@n")                                                                \
	X(BRANCH_FIT, "no standby server on @n reports a fault", "")           \
	X(BRANCH_FURTHEST, "no node is known to have more WAL than @n", "")    \
	X(BRANCH_BEHIND, "@m has more WAL than @n",                            \
	  "To lose less data, start PostgreSQL on @m if it is stopped. On "    \
	  "@m, run: vouch accept-loss")                                        \
	X(BRANCH_UPGRADED,                                                     \
	  "the old version has begun no history after epoch @a", "")           \
	X(BRANCH_OLD_RAN,                                                      \
	  "the old version may have run as the primary since the upgrade",     \
	  "To see which version runs, run: vouch status")                      \
	X(BRANCH_KEPT,                                                         \
	  "no online node has more WAL in its old data directory than @n", "") \
	X(BRANCH_KEPT_MORE,                                                    \
	  "the old data directory has WAL up to @B on @m, but only up to @A "  \
	  "on @n",                                                             \
	  "On @m, run: vouch upgrade-postgresql back")                         \
	X(BRANCH_KEPT_UNKNOWN,                                                 \
	  "the old data directory may have more WAL on @m than on @n",         \
	  "On @m, run: vouch upgrade-postgresql back")                         \
	X(BRANCH_STOPPED, "no server runs on @n", "")                          \
	X(BRANCH_RUNS, "PostgreSQL may be running on @n",                      \
	  "Stop PostgreSQL on @n, and run the command again")                  \
	X(BRANCH_SOURCE, "@n held the last epoch, @a, and has all its WAL",    \
	  "")                                                                  \
	X(BRANCH_PROMOTED, "there was a promotion after epoch @a",             \
	  "Run the upgrade again on the primary")                              \
	X(BRANCH_NOT_SOURCE,                                                   \
	  "the old data directory on @n is not in the state in which the "     \
	  "primary of epoch @a left it",                                       \
	  "Run the upgrade again when there is a primary")                     \
	X(BRANCH_ORIGIN,                                                       \
	  "the new history begins at @A, on a timeline above @b", "")          \
	X(BRANCH_UNREAD,                                                       \
	  "the data directory on @n is unreadable, or belongs to another "     \
	  "database",                                                          \
	  "Put the right data directory in place, and run the command again")  \
	X(BRANCH_TIMELINE, "a timeline above @a is in use",                    \
	  "Run the command again")                                             \
	X(BRANCH_CONVERTED, "the old data directory on @n still ends at @A",   \
	  "")                                                                  \
	X(BRANCH_CHANGED,                                                      \
	  "the old data directory on @n ends at @A, but was converted at @B",  \
	  "Run the upgrade again")                                             \
	X(BRANCH_CONFIRMED,                                                    \
	  "an operator accepted that @n continues from @B, and that the "      \
	  "rest of epoch @a is lost",                                          \
	  "")                                                                  \
	X(BRANCH_UNCONFIRMED, "no operator has accepted this data loss",       \
	  "Run the command again, and confirm the loss")                       \
	X(BRANCH_OTHER_EPOCH,                                                  \
	  "the confirmation is for epoch @a, but the epoch or the history "    \
	  "has changed since",                                                 \
	  "To see what has changed, run: vouch status")                        \
	X(BRANCH_OTHER_DATA,                                                   \
	  "the data directory on @n has changed since the confirmation",       \
	  "Run the command again, and confirm the loss")                       \
	X(BRANCH_RETURNED,                                                     \
	  "@n has come online since the confirmation, and may have more WAL",  \
	  "To see whether data loss can now be avoided, run: vouch status")    \
	X(BRANCH_HAS_OLD, "@n has every commit from before the upgrade", "")   \
	X(BRANCH_OLD_LOST,                                                     \
	  "an operator accepted the loss of commits from before the upgrade",  \
	  "")                                                                  \
	X(BRANCH_LACKS_OLD, "@n may lack commits from before the upgrade",     \
	  "Run the command again, and confirm that loss")

#endif
