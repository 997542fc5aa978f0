/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * The rules and reasons for the steps that a policy takes without an operator.
 * They use these facts in a sense of their own:
 *
 *   request.authorized  the administrator has chosen the policy
 *   offer.contract      the new k, and the standbys that stream; for a
 *                       revocation or a return: the new contract
 *   branch.directory    for a rejoin: the data directory that is given up
 *   claim.epoch         ... and the epoch that wrote all of its diverged WAL
 */
#ifndef VOUCH_KERNEL_FACTS_POLICY_H
#define VOUCH_KERNEL_FACTS_POLICY_H

/* A standby has caught up if it lacks at most so many bytes of WAL. */
enum { VOUCH_CAUGHT_UP_BYTES = 16777216 };

/* Rules 800 to 839, as the rows of rules.h. */
#define VOUCH_POLICY_RULES(X)                                                  \
	X(800, POLICY_CHOSEN, REQUIRED, "policy.chosen", "P6-A3",              \
	  "the administrator has chosen the policy, and it applies to this "   \
	  "cluster")                                                           \
	X(805, POLICY_PAIR, REQUIRED, "policy.pair", "P6-S1",                  \
	  "a missing standby cannot continue or start without the primary")    \
	X(810, POLICY_PRIMARY, REQUIRED, "policy.primary", "P6-A1",            \
	  "the only server that accepts writes has the newest grant")          \
	X(815, POLICY_MISSING, REQUIRED, "policy.missing", "P6-S1",            \
	  "each standby learns of the lowered contract before it can be "      \
	  "promoted")                                                          \
	X(820, POLICY_CAUGHT_UP, REQUIRED, "policy.caught-up", "P6-S1",        \
	  "enough standbys are admitted, and have caught up")                  \
	X(825, POLICY_MEMBERS, REQUIRED, "policy.members", "P6-S1",            \
	  "the new synchronous set keeps k, and its new members have caught "  \
	  "up")                                                                \
	X(830, POLICY_DISCARD, REQUIRED, "policy.discard", "P6-S1",            \
	  "the diverged WAL has no acknowledged commit")

/* As the rows of verdict.h. */
#define VOUCH_POLICY_REASONS(X)                                                \
	X(POLICY_ON, "the administrator has chosen the policy", "")            \
	X(POLICY_OFF,                                                          \
	  "the policy is not chosen, or Pacemaker does not manage the "        \
	  "database",                                                          \
	  "set the resource parameter, or take the step manually")             \
	X(POLICY_SITES, "the database has a second site",                      \
	  "take the step manually")                                            \
	X(POLICY_OPERATOR,                                                     \
	  "each promotion needs an operator, and a change of the contract "    \
	  "ends in a promotion",                                               \
	  "set authorization=pacemaker")                                       \
	X(POLICY_MINORITY,                                                     \
	  "the database has @a members, so a majority without the primary "    \
	  "could lose the new grant in a power failure",                       \
	  "two members; otherwise use vouch contract set")                     \
	X(POLICY_PAIRED,                                                       \
	  "a missing standby cannot continue or start without the primary",    \
	  "")                                                                  \
	X(POLICY_BOOTS_ALONE,                                                  \
	  "Corosync has neither wait_for_all nor a third vote",                \
	  "set two_node and wait_for_all in corosync.conf, or add a quorum "   \
	  "device")                                                            \
	X(POLICY_FENCING, "a fenced node is not proven to be powered off",     \
	  "use only fence devices that vouch accepts as proof")                \
	X(POLICY_LED,                                                          \
	  "@n is the only primary, and has the newest grant, of epoch @a", "") \
	X(POLICY_UNLED,                                                        \
	  "the step needs exactly one primary, which has the newest grant",    \
	  "wait until the promotion is complete")                              \
	X(POLICY_GONE,                                                         \
	  "@a of @b members receive the new grant, and the others cannot be "  \
	  "promoted without their records",                                    \
	  "")                                                                  \
	X(POLICY_TOLD, "all members are online, and receive the new grant",    \
	  "")                                                                  \
	X(POLICY_ASTRAY, "@n may be running outside this partition",           \
	  "fence @n")                                                          \
	X(POLICY_NO_WITNESS,                                                   \
	  "@n is no witness, and could not be promoted again alone",           \
	  "start the standby")                                                 \
	X(POLICY_NEAR,                                                         \
	  "enough standbys for k = @a are admitted, and have caught up", "")   \
	X(POLICY_FAR,                                                          \
	  "too few standbys for k = @a are admitted and have caught up",       \
	  "wait until the standbys stream")                                    \
	X(POLICY_UNACKNOWLEDGED,                                               \
	  "the diverged WAL of @n is from epoch @a, and the primary has "      \
	  "every commit that this epoch acknowledged",                         \
	  "")                                                                  \
	X(POLICY_UNATTRIBUTED,                                                 \
	  "no single earlier grant accounts for the diverged WAL of @n",       \
	  "on @n, run: vouch rejoin")                                          \
	X(POLICY_LOSS,                                                         \
	  "a new history began after epoch @a, so @n may have acknowledged "   \
	  "commits",                                                           \
	  "on @n, run: vouch rejoin")                                          \
	X(POLICY_ASYNCHRONOUS,                                                 \
	  "replication was not synchronous in epoch @a, so @n may have "       \
	  "acknowledged commits",                                              \
	  "on @n, run: vouch rejoin")

#endif
