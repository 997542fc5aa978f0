/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * The facts, rules and reasons about a node that was reported as fenced, but
 * was only suspended, and resumes.
 */
#ifndef VOUCH_KERNEL_FACTS_RESUME_H
#define VOUCH_KERNEL_FACTS_RESUME_H

#include "kernel/facts/facts.h"

/* What a member's agent reports of its standby. */
struct vouch_disconnection {
	/* NO: another agent controls that standby, as under the guard. */
	enum vouch_answer supported;
	/* It acknowledges no further commit of this epoch; 0: of none. */
	uint64_t epoch;
};

struct vouch_resume_facts {
	/* When the reports were read. It is 0 in the evidence of a check,
	 * before which no standby disconnects. */
	uint64_t order;
	/* In the order of the evidence's nodes, and zero from `count` on. */
	uint32_t count;
	struct vouch_disconnection nodes[VOUCH_NODES_MAX];
	/* The candidate was suspended, and has not reached its peer since. Only
	 * a node with without_standby=continue watches for that. */
	enum vouch_answer suspended;
	/* That policy has restarted the candidate to lower the contract. */
	enum vouch_answer lowering;
};

/* Rules 850 to 859, as the rows of rules.h. */
#define VOUCH_RESUME_RULES(X)                                                  \
	X(850, DISCONNECTED, REQUIRED, "resume.disconnected", "P6-S1",         \
	  "a former primary that resumes has too few standbys to acknowledge " \
	  "a commit")                                                          \
	X(855, SUSPENDED, REQUIRED, "resume.suspended", "P6-S1",               \
	  "a node that was suspended does not continue without its peer")

/* As the rows of verdict.h. */
#define VOUCH_RESUME_REASONS(X)                                                \
	X(STILL_CONNECTED,                                                     \
	  "@n has not confirmed that it has disconnected from the primary of " \
	  "epoch @a",                                                          \
	  "let Pacemaker manage the server on @n, or assert that the former "  \
	  "primary is down")                                                   \
	X(DISCONNECTED,                                                        \
	  "enough standbys have disconnected from @n, which can acknowledge "  \
	  "no further commit",                                                 \
	  "")                                                                  \
	X(DISCONNECT_UNSUPPORTED,                                              \
	  "only the fencing excludes @n, because another agent controls a "    \
	  "standby",                                                           \
	  "")                                                                  \
	X(DISCONNECT_NEEDLESS,                                                 \
	  "the exclusion of the last primary does not rest on a fence device", \
	  "")                                                                  \
	X(SUSPENDED_HARMLESS,                                                  \
	  "@n was suspended, but does not begin to continue without its peer", \
	  "")                                                                  \
	X(SUSPENDED_ALONE,                                                     \
	  "this node was suspended, and @n may have acknowledged commits "     \
	  "alone in the meantime",                                             \
	  "start @n, and let Pacemaker start its server")

#endif
