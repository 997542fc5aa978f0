/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * The facts, rules and reasons that show that no later grant exists.
 *
 * Quorum does not show it. A node may vote without Pacemaker, may have been
 * reinstalled, or may have lost its power before the CIB was on its disk. A
 * witness is a member that could not have missed or forgotten such a grant.
 */
#ifndef VOUCH_KERNEL_FACTS_WITNESS_H
#define VOUCH_KERNEL_FACTS_WITNESS_H

#include "kernel/facts/facts.h"

/* Only the proof of intact.c sees the facts from which a node is judged. That
 * shows that no other rule reads them. */
#if !defined(__FRAMAC__) || defined(VOUCH_DEFINES_INTACT)
#define VOUCH_HAS_INTEGRITY_FACTS
#endif

/* What one node reports of its own records. */
struct vouch_node_witness {
	/* YES: it may run release 0.4.0, which needs no majority for a
	 * failover. */
	enum vouch_answer earlier_release;
	/* Pacemaker has run there without interruption since its state
	 * directory had every grant. */
	enum vouch_answer uninterrupted;
	/* The newest grant in its journal that took place; 0: none. */
	uint64_t epoch;
	uint8_t holder;
	/* The highest admin_epoch at which it saw that no grant was missing. */
	uint64_t generation;
	/* Any member reports this: the node has announced a change that follows
	 * this epoch; 0: none. */
	uint64_t announced;
	/* YES: the last grant does not list this node as a member, or that
	 * grant's list is unknown. The CIB may be outdated. */
	enum vouch_answer removed;
#ifdef VOUCH_HAS_INTEGRITY_FACTS
	/* Its state directory once had every grant, and has lost none since. */
	enum vouch_answer journal;
	/* The primary's flush position at that moment, which bounds all that
	 * this node acknowledged earlier. Zero: its own claim has proven that
	 * it had every commit, or it runs release 0.4.0. */
	uint64_t primary_epoch, primary_lsn;
	/* Its agent keeps the server down until the data directory is replaced.
	 */
	enum vouch_answer needs_rejoin;
#endif
};

struct vouch_witness_facts {
	enum vouch_condition condition;
	/* The CIB may have lost records up to this admin_epoch; 0: it has all.
	 */
	uint64_t doubted;
	/* YES: an operator's change of the contract or new history, and no
	 * crash, ended the candidate's epoch in own.ended_ring. */
	enum vouch_answer ended_by_operator;
#ifndef __FRAMAC__
	uint64_t sealed_epoch; /* only stored evidence has it */
#endif
	/* In the order of the evidence's nodes, and zero from `count` on. */
	uint32_t count;
	struct vouch_node_witness nodes[VOUCH_NODES_MAX];
};

/* Rules 700 to 719, as the rows of rules.h. */
#define VOUCH_WITNESS_RULES(X)                                                 \
	X(700, WITNESSED, REQUIRED, "witness.latest", "P6-S1",                 \
	  "witnesses show that no unknown epoch has acknowledged a commit")    \
	X(710, INFORMED, REQUIRED, "witness.informed", "P6-S1",                \
	  "a majority can store the new grant, and no member is unclean")      \
	X(715, ATTRIBUTED, REQUIRED, "witness.attributed", "P6-S1",            \
	  "no standby has WAL that may belong to a later grant")

/* As the rows of verdict.h. */
#define VOUCH_WITNESS_REASONS(X)                                               \
	X(WITNESS_UNINTERRUPTED,                                               \
	  "Pacemaker on @n has run without interruption, and has seen every "  \
	  "grant",                                                             \
	  "")                                                                  \
	X(WITNESS_ALL,                                                         \
	  "all @a members are online, and none has a later grant", "")         \
	X(WITNESS_MAJORITY,                                                    \
	  "@a of @b members have kept their records, and none has a later "    \
	  "grant",                                                             \
	  "")                                                                  \
	X(WITNESS_ABSENT,                                                      \
	  "@n is offline and may have been promoted later; only @a of @b "     \
	  "members are witnesses",                                             \
	  "start Pacemaker on @n; or, to accept data loss, run: vouch "        \
	  "accept-loss")                                                       \
	X(WITNESS_FORGETFUL,                                                   \
	  "@n may have lost its records of a later epoch; only @a of @b "      \
	  "members are witnesses",                                             \
	  "start the server on @n with its old data directory and state "      \
	  "directory; or, to accept data loss, run: vouch accept-loss")        \
	X(INFORMED, "enough members can store the grant", "")                  \
	X(INFORMED_UNCLEAN,                                                    \
	  "@n is unclean, and may keep running without receiving the grant",   \
	  "fence @n, or assert that it is down")                               \
	X(INFORMED_VOTER,                                                      \
	  "@n runs Corosync without Pacemaker, and no majority can store the " \
	  "grant without it",                                                  \
	  "start Pacemaker on @n")                                             \
	X(INFORMED_MINORITY,                                                   \
	  "@n is offline, and no majority can store the grant without it",     \
	  "start Pacemaker on @n, or assert that it is down")                  \
	X(ATTRIBUTED, "no standby has WAL that may belong to a later grant",   \
	  "")                                                                  \
	X(ATTRIBUTED_NOT,                                                      \
	  "@n is on timeline @a without an epoch record, and its WAL may "     \
	  "belong to a later grant",                                           \
	  "start the holder of the newest grant")

#endif
