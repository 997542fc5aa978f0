/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * The facts, rules and reasons that show that the other site has no claim.
 *
 * A hand-over by seal continues a branch, and epochs order the two sites within
 * it. A confirmed loss begins a new branch. Two branches are ordered only by
 * what a confirmation names, never by their epochs (P6-S1).
 */
#ifndef VOUCH_KERNEL_FACTS_SITE_H
#define VOUCH_KERNEL_FACTS_SITE_H

#include "kernel/facts/facts.h"
#include "kernel/facts/policy.h"
#include "kernel/facts/resume.h"

enum vouch_site_role {
	VOUCH_SITE_UNKNOWN = 0,
	VOUCH_SITE_HOLDS = 1,
	VOUCH_SITE_FOLLOWS = 2,
	/* Only in a notice: the site follows, and an operator is about to
	 * confirm a loss. */
	VOUCH_SITE_TAKES = 3,
};

/* Why a site follows. */
enum vouch_site_cession {
	VOUCH_CESSION_UNKNOWN = 0,
	VOUCH_CESSION_JOINED = 1,   /* it never had a primary */
	VOUCH_CESSION_SEALED = 2,   /* it handed its branch over */
	VOUCH_CESSION_REPLACED = 3, /* a confirmation ended its branch */
};

/* The branch on which a site last had the authority. */
struct vouch_site_branch {
	uint64_t id;	      /* of its confirmation; 0: the first branch */
	uint64_t parent;      /* the confirming site's branch until then */
	uint64_t named;	      /* the lost site's branch, as far as known */
	uint64_t named_epoch; /* the lost site's newest known epoch */
	uint64_t since;	      /* the grant by which this site got the branch */
};

/* What one site has on record. */
struct vouch_site_state {
	enum vouch_site_role role;
	enum vouch_site_cession cession;
	uint64_t epoch; /* the highest that it has used */
	uint64_t held;	/* the newest that one of its nodes held */
	/* Unknown: nothing was heard, or the stored state predates branches. */
	enum vouch_answer has_branch;
	struct vouch_site_branch branch;
};

enum vouch_site_reach {
	VOUCH_REACH_UNKNOWN = 0,
	VOUCH_REACH_SILENT = 1,	 /* nothing accepts a connection */
	VOUCH_REACH_REFUSES = 2, /* a server runs, and answers no query */
	VOUCH_REACH_ANSWERS = 3,
};

/* One node of the other site. */
struct vouch_site_peer {
	enum vouch_site_reach reach;
	enum vouch_answer writable;
	/* Its notice was written since its own server started. */
	enum vouch_answer current;
	/* Its notice was written after it had reached this node's running
	 * server. For a loss: after it had seen that an operator is asked here.
	 */
	enum vouch_answer fresh;
	enum vouch_answer sure;
	enum vouch_answer confirming; /* an operator is being asked there */
	enum vouch_site_role role;    /* unknown: it has no notice */
	uint64_t epoch;
	uint64_t wal_epoch; /* the newest in its WAL */
};

/* One record of the WAL. */
struct vouch_site_record {
	enum vouch_condition condition;
	uint64_t system_id;
	uint32_t timeline;
	uint64_t lsn;
	uint32_t crc;
};

/* The members of this site that cannot have forgotten one of its grants
 * (witness.h). */
struct vouch_site_witnesses {
	uint32_t members; /* 0: unknown, and rule 763 vetoes */
	uint32_t online, count;
	enum vouch_answer uninterrupted; /* at least one of them */
	/* The members that have announced a change, and are no witnesses. */
	uint32_t announcers;
};

struct vouch_sites_facts {
	enum vouch_condition condition; /* absent: there is no second site */
	struct vouch_site_state own;
	/* The state with the highest epoch that this node has ever heard. */
	struct vouch_site_state other;
	/* This node has been up since it last learned that nobody had confirmed
	 * the loss of its site. A truthful confirmation needs the site off. */
	enum vouch_answer sure;
	/* This node is the primary, or a running node of its site is sure. */
	enum vouch_answer sure_nearby;
	enum vouch_answer writable; /* a server of this site answered so */
	uint64_t wal_epoch;	    /* the newest in this node's WAL */
	uint8_t holder;		    /* of own.held */
	uint8_t ahead;		    /* a node of this site with more WAL */
	uint8_t newer;		    /* ... or with a later grant on record */
	uint32_t peer_count;	    /* 0: the other site was not asked */
	struct vouch_site_peer peers[VOUCH_NODES_MAX];

	/* To take over: the state in which the other site sealed, the sealed
	 * record, and what this node's WAL has at that position. */
	struct vouch_site_state sealer;
	struct vouch_site_record sealed, found;

	/* A loss: the branch that the operator's confirmation begins. */
	struct vouch_site_branch confirmed;

	struct vouch_site_witnesses witnesses;
};

/* Rules 760 to 799, as the rows of rules.h. The later rules are appended here,
 * because a change of rules.h outdates the proof of every file. */
#define VOUCH_SITE_RULES(X)                                                    \
	X(760, SITE_FORM, REQUIRED, "site.form", "P6-F1",                      \
	  "the records of the two sites can be read")                          \
	X(762, SITE_CURRENT, REQUIRED, "site.current", "P6-A1",                \
	  "no running node of this site has recorded a later grant")           \
	X(763, SITE_WITNESSED, REQUIRED, "site.witnessed", "P6-S1",            \
	  "witnesses show that this site has forgotten no grant")              \
	X(765, SITE_AUTHORITY, REQUIRED, "site.authority", "P6-A1",            \
	  "this site is the primary site, and was not replaced while it was "  \
	  "down")                                                              \
	X(770, SITE_FOLLOWS, REQUIRED, "site.follows", "P6-A1",                \
	  "a site that is recorded as the standby site has no primary role "   \
	  "to give up")                                                        \
	X(775, SITE_SEALED, REQUIRED, "site.sealed", "P6-S1",                  \
	  "the last primary of a site that hands over has sealed its WAL")     \
	X(780, SITE_REPLACED, REQUIRED, "site.replaced", "P6-S1",              \
	  "a site steps down only after an operator has confirmed the loss "   \
	  "of its history")                                                    \
	X(785, SITE_OFFERED, REQUIRED, "site.offered", "P6-A1",                \
	  "the other site's seal is unused, and that site has not continued "  \
	  "after the seal")                                                    \
	X(787, SITE_COVERED, REQUIRED, "site.covered", "P6-S1",                \
	  "this node's WAL contains the other site's sealed record")           \
	X(790, SITE_IDLE, REQUIRED, "site.idle", "P6-A1a",                     \
	  "each node of the lost site is unreachable, or cannot be promoted")  \
	X(795, SITE_CONFIRMED, REQUIRED, "site.confirmed", "P6-S1",            \
	  "an operator accepts the loss of the other site's newest known "     \
	  "history")                                                           \
	VOUCH_POLICY_RULES(X)                                                  \
	VOUCH_RESUME_RULES(X)                                                  \
	VOUCH_AMENDMENT_RULES(X)

/* As the rows of verdict.h. */
#define VOUCH_SITE_REASONS(X)                                                  \
	X(SITE_FORM_OK, "the records of the two sites can be read", "")        \
	X(SITE_UNREADABLE,                                                     \
	  "the records of the two sites cannot be read, or an older CIB may "  \
	  "have replaced them",                                                \
	  "start all nodes of this site, and make sure that @n can read its "  \
	  "state file 'sites'")                                                \
	X(SITE_IS_CURRENT, "no running node of this site has a later grant",   \
	  "")                                                                  \
	X(SITE_OUTDATED, "@n has recorded a grant that the CIB has lost",      \
	  "wait until @n restores the grant, or run the command on @n")        \
	X(SITE_REMEMBERS, "witnesses show that this site has all its grants",  \
	  "")                                                                  \
	X(SITE_FORGETFUL,                                                      \
	  "this site may have forgotten a promotion; only @a of its @b "       \
	  "members are witnesses",                                             \
	  "start Pacemaker on all nodes of this site")                         \
	X(SITE_HAS_AUTHORITY,                                                  \
	  "this site is the primary site, and was not replaced", "")           \
	X(SITE_CEDED,                                                          \
	  "this site has handed the primary role over to the other site",      \
	  "run 'vouch site move' with the name of this site")                  \
	X(SITE_UNSURE,                                                         \
	  "@n was down, and the other site may have taken over meanwhile",     \
	  "the other site responds, or an operator confirms its loss with "    \
	  "'vouch site lost'")                                                 \
	X(SITE_DISPUTED,                                                       \
	  "the sites may have diverged, and no operator has confirmed which "  \
	  "site to keep",                                                      \
	  "at the site whose commits you keep, run: vouch site lost")          \
	X(SITE_WAS_REPLACED,                                                   \
	  "an operator at the other site confirmed the loss of this site",     \
	  "rejoin this site; then move the primary role back with 'vouch "     \
	  "site move'")                                                        \
	X(SITE_GIVES_NOTHING, "this site has no primary role to give up", "")  \
	X(SITE_HAS_OWN, "this cluster has its own database, at epoch @a",      \
	  "use a cluster that has no database of this name")                   \
	X(SITE_IS_SEALED,                                                      \
	  "@n has sealed epoch @a, the last epoch of this site", "")           \
	X(SITE_UNSEALED,                                                       \
	  "the last primary of this site was not shut down cleanly",           \
	  "wait until this site has a primary, then request the move again")   \
	X(SITE_WRITABLE, "a server of this site still accepts writes",         \
	  "Pacemaker demotes that server")                                     \
	X(SITE_UNAWARE,                                                        \
	  "the other site has not reported its history, and has not yet "      \
	  "become the standby site",                                           \
	  "the other site runs, and becomes the standby site")                 \
	X(SITE_GIVES_WAY, "the other site has replaced this site", "")         \
	X(SITE_NOT_REPLACED,                                                   \
	  "no operator has confirmed the loss of this site's history",         \
	  "at the other site, run: vouch site lost")                           \
	X(SITE_SEAL_VALID, "the other site has handed over after epoch @a",    \
	  "")                                                                  \
	X(SITE_NO_SEAL, "this seal does not hand over the primary role",       \
	  "at the other site, run: vouch site seal FILE")                      \
	X(SITE_SEAL_USED,                                                      \
	  "the seal belongs to an earlier move or to another history, and "    \
	  "is valid only once",                                                \
	  "use a new seal; for advice, run: vouch status")                     \
	X(SITE_WENT_ON, "the other site continued after this seal",            \
	  "use a new seal; for advice, run: vouch status")                     \
	X(SITE_HAS_RECORD, "the WAL of @n contains the sealed record", "")     \
	X(SITE_FOREIGN, "the seal belongs to another database",                \
	  "use a seal of this database")                                       \
	X(SITE_RECORD_MISSING, "the WAL of @n does not reach the seal",        \
	  "@n receives the missing WAL from the other site or the archive. "   \
	  "If @n has diverged, shut this site down. Then, at the other "       \
	  "site, run: vouch site lost")                                        \
	X(SITE_DIVERGED, "the WAL of @n has diverged from the sealed WAL",     \
	  "shut this site down; then, at the other site, run: vouch site "     \
	  "lost")                                                              \
	X(SITE_IS_IDLE, "no reachable node of the other site can write", "")   \
	X(SITE_REFUSES,                                                        \
	  "a server of the other site is running, but does not report its "    \
	  "state",                                                             \
	  "that server accepts vouch's login, or its machine is powered off")  \
	X(SITE_ACTIVE,                                                         \
	  "a server of the other site responds, and may be promoted",          \
	  "use 'vouch site move', or power the other site off")                \
	X(SITE_LOSS_NAMED,                                                     \
	  "an operator accepts the loss of the other site, last known at "     \
	  "epoch @a",                                                          \
	  "")                                                                  \
	X(SITE_LOSS_UNNAMED,                                                   \
	  "no confirmation matches the last known state of the other site",    \
	  "to confirm again, run: vouch site lost")                            \
	X(SITE_BEHIND, "@n has more WAL than this node",                       \
	  "on @n, run: vouch site lost")                                       \
	VOUCH_POLICY_REASONS(X)                                                \
	VOUCH_RESUME_REASONS(X)                                                \
	VOUCH_AMENDMENT_REASONS(X)

#endif
