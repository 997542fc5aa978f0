/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* The facts, rules and reasons that show that the records belong to the present
 * history, and those of an adoption, which begins the first history. */
#ifndef VOUCH_KERNEL_FACTS_HISTORY_H
#define VOUCH_KERNEL_FACTS_HISTORY_H

#include "kernel/facts/facts.h"

enum {
	VOUCH_ABANDONED_MAX = 4,
	VOUCH_HISTORY_RECORDS_MAX = 16,
	/* The id of a history whose records have none, once they are known to
	 * be of another history than the records beside them. */
	VOUCH_HISTORY_UNNAMED = 1,
};

/* Epoch numbers order the grants of one history, and nothing else. An adoption
 * begins a history. An accepted loss, a restore, an upgrade and its way back
 * each begin a child, whose epochs go on from its parent's. */
struct vouch_history {
	uint64_t id; /* random; 0: an earlier release wrote the records */
	uint64_t first_epoch;
	/* The database, and the WAL position at which the history began. */
	uint64_t system_id;
	uint32_t timeline;
	uint64_t lsn;
	/* The parent, then other histories that this one replaces; 0: none. */
	uint64_t abandoned[VOUCH_ABANDONED_MAX];
};

/* The grants of one history in one place, by their highest epoch. */
struct vouch_history_record {
	uint64_t history;
	uint64_t epoch;
	enum vouch_grant_source source;
	uint8_t node; /* whose journal has them; the candidate for the CIB */
	enum vouch_answer used; /* NO: they are left out of the evidence */
};

struct vouch_history_member {
	uint64_t history; /* of the newest grant in its journal; 0: unknown */
};

struct vouch_adoption_facts {
	enum vouch_answer
		writable; /* the candidate's own server is a primary */
	/* The incarnation that its data directory continues; empty: none. */
	char incarnation[VOUCH_NAME_SIZE];
	uint64_t epoch;		      /* of its newest row; 0: it has none */
	enum vouch_answer has_marker; /* an adoption writes it last */
};

struct vouch_history_facts {
	struct vouch_history present;
	uint32_t record_count;
	struct vouch_history_record records[VOUCH_HISTORY_RECORDS_MAX];
	uint32_t member_count; /* in the order of the nodes */
	struct vouch_history_member members[VOUCH_NODES_MAX];
	/* The CIB is as vouch left it, and was not replaced by another. */
	enum vouch_answer cib_is_whole;
	/* An unrelated history whose loss an operator has confirmed. */
	uint64_t given_up;
	struct vouch_adoption_facts adoption;
};

/* Rules 720 to 739, as the rows of rules.h. */
#define VOUCH_HISTORY_RULES(X)                                                 \
	X(720, HISTORY_FORM, REQUIRED, "history.form", "P6-F1",                \
	  "the evidence about histories is well-formed")                       \
	X(722, HISTORY_KNOWN, REQUIRED, "history.known", "P6-S2",              \
	  "every grant belongs to the current history or to an abandoned "     \
	  "history")                                                           \
	X(724, HISTORY_VOID, REQUIRED, "history.void", "P6-A1",                \
	  "the grants of abandoned histories are omitted, and no other "       \
	  "grants")                                                            \
	X(726, HISTORY_WAL, REQUIRED, "history.wal", "P6-S2",                  \
	  "the candidate's WAL has reached the current history")               \
	X(730, ADOPTION_PRIMARY, REQUIRED, "adoption.primary", "P6-A3",        \
	  "the server to be adopted runs as a primary")                        \
	X(732, ADOPTION_ALONE, REQUIRED, "adoption.alone", "P6-A1",            \
	  "every other server that responds is a standby")                     \
	X(734, ADOPTION_FIRST, REQUIRED, "adoption.first", "P6-A3",            \
	  "neither the database nor the CIB has an earlier grant")

/* As the rows of verdict.h. */
#define VOUCH_HISTORY_REASONS(X)                                               \
	X(HISTORY_FORM_OK, "the evidence about histories is well-formed", "")  \
	X(HISTORY_FORM_BAD, "the evidence about histories is malformed",       \
	  "collect the evidence again")                                        \
	X(HISTORY_KNOWN, "no grant belongs to an unknown history", "")         \
	X(HISTORY_OTHER_NODE,                                                  \
	  "the journal of @n has grants of history @a, which is unrelated "    \
	  "to history @b",                                                     \
	  "stop Pacemaker on the node that missed 'vouch leave'; once there "  \
	  "is a primary, run on that node: vouch join")                        \
	X(HISTORY_OTHER_CIB,                                                   \
	  "the CIB has grants of history @a, which is unrelated to history "   \
	  "@b of @n",                                                          \
	  "restore the CIB of the current setup, or start all nodes")          \
	X(HISTORY_SIFTED, "only grants of the current history are used", "")   \
	X(HISTORY_MISPLACED,                                                   \
	  "the grant of epoch @b in history @a is wrongly included or "        \
	  "omitted",                                                           \
	  "collect the evidence again")                                        \
	X(HISTORY_REACHED, "the WAL of @n has reached the current history",    \
	  "")                                                                  \
	X(HISTORY_BEHIND,                                                      \
	  "the WAL of @n ends in epoch @a, but the current history began "     \
	  "with epoch @b",                                                     \
	  "promote a node of the current history; then, on @n, run: vouch "    \
	  "rejoin")                                                            \
	X(ADOPTION_WRITABLE, "the server on @n runs as a primary", "")         \
	X(ADOPTION_NO_PRIMARY, "the server on @n is not a running primary",    \
	  "run this command on the primary. If Pacemaker has started all "     \
	  "servers as standbys, disable the resource. On the former "          \
	  "primary, remove standby.signal and start the server with pg_ctl. "  \
	  "Then adopt it, and enable the resource")                            \
	X(ADOPTION_ALONE, "no other server responds as a primary", "")         \
	X(ADOPTION_RIVAL, "@n also responds as a primary",                     \
	  "stop the wrong primary, then adopt the remaining primary")          \
	X(ADOPTION_FIRST, "no earlier grant is recorded", "")                  \
	X(ADOPTION_REPEATED,                                                   \
	  "this database is already adopted: epoch @a was granted to @n",      \
	  "to see the current primary, run: vouch status")                     \
	X(ADOPTION_LEFT_OVER,                                                  \
	  "the CIB has a grant of epoch @a from another setup",                \
	  "on the primary of that setup, run: vouch leave")

#endif
