/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * What the commands check on the members before they move the primary, and what
 * they wait for afterwards. None of it decides a promotion: it only saves
 * stopping a primary for a promotion that the kernel would then veto.
 */
#ifndef VOUCH_COMMANDS_MEMBERS_H
#define VOUCH_COMMANDS_MEMBERS_H

#include "call/call.h"
#include "diagnosis/member_state.h"

enum {
	VOUCH_POLL_MS = 250, /* the pause between two queries */
	/* The pause while nothing can be over yet. Each query takes a part of
	 * the servers' time, and clients may be waiting for those servers. */
	VOUCH_SLOW_POLL_MS = 2000,
};

/* Opens the context for a command, with the call's progress channel. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__call_context_open(const struct vouch_call *call,
			 struct vouch_context *context, int writable,
			 struct vouch_deadline deadline,
			 struct vouch_error *error);

/* Builds an ID of the prefix and 16 random hexadecimal digits. */
VOUCH_MUST_CHECK enum vouch_error_code
random_id_make(const char *prefix, char *id, size_t size,
	       struct vouch_error *error);

/* Waits until a member accepts writes in an epoch after `epoch`, and returns
 * its index. Returns the number of members at the deadline. `probes` has the
 * last answers in both cases. */
uint32_t vouch__primary_await(struct vouch_context *context,
			      struct vouch_deadline deadline, uint64_t epoch,
			      struct vouch_probe probes[VOUCH_NODES_MAX]);

/* Waits until one member's server passes the test. Returns false at the
 * deadline. No other server is queried. */
int vouch__server_await(struct vouch_context *context,
			struct vouch_deadline deadline, const char *name,
			int (*is_ready)(const struct vouch_probe *));

/*
 * Waits until Pacemaker's view of a node passes the test, but no longer than
 * `patience`. Each query has until `deadline`. A node that Pacemaker does not
 * know has an empty name. VOUCH_NO: the time is over, and the caller writes the
 * error. VOUCH_UNKNOWN: a query has failed, and `error` has the cause.
 */
struct vouch_node_wait {
	const char *name;
	int (*is_ready)(const struct vouch_cluster_node *);
	struct vouch_deadline deadline, patience;
	int pause_ms;			/* 0: VOUCH_POLL_MS */
	struct vouch_cluster_node node; /* the result of the last query */
};
VOUCH_MUST_CHECK enum vouch_answer
vouch__node_await(struct vouch_context *context, struct vouch_node_wait *wait,
		  struct vouch_error *error);

/* Waits until Pacemaker shows that primary as promoted. After a change of a
 * parameter, Pacemaker takes a primary for a standby until it has repeated the
 * promote action. Meanwhile it would promote another node without a demotion.
 */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__promoted_await(struct vouch_context *context, const char *node,
		      struct vouch_deadline deadline,
		      struct vouch_error *error);

/* Succeeds if the node's server accepts vouch's connections, and if the node
 * has all its files, and an authorization where one is required (P6-A3).
 * Otherwise the result is VOUCH_E_STATE, with the fix in the error. */
VOUCH_MUST_CHECK enum vouch_error_code
authorized_check(struct vouch_context *context,
		 const struct vouch_probe *probes,
		 struct vouch_deadline deadline, const char *node,
		 struct vouch_error *error);
/* Fails if rule 695 would veto that member, now or after a restart of its
 * server. Only this node's files show what a restart would load. */
VOUCH_MUST_CHECK enum vouch_error_code
module_check(struct vouch_context *context, struct vouch_deadline deadline,
	     const char *node, int is_restarted, struct vouch_error *error);
/* Fails if rule 855 would veto this node after a restart of its server. */
VOUCH_MUST_CHECK enum vouch_error_code
suspension_check(struct vouch_context *context, struct vouch_deadline deadline,
		 struct vouch_error *error);

/* Returns VOUCH_E_STATE if the promotion of `to` would be vetoed for its
 * collation version (P6-S3). A server that does not answer is no objection. */
VOUCH_MUST_CHECK enum vouch_error_code
text_order_check(struct vouch_context *context, struct vouch_deadline deadline,
		 const char *from, const char *to, struct vouch_error *error);

/* --- witness_checks.c ----------------------------------------------------- */

/* Checks that rules 700 and 710 would not veto for lack of online members. A
 * command calls this before it stops a healthy primary. A change of the
 * contract has its own checks, and rule 700 accepts its record. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__witnesses_check(struct vouch_context *context,
		       struct vouch_error *error);

/* Refuses a primary that may have survived a false fencing. A command calls
 * this before it lets that primary acknowledge commits again, by a re-clone or
 * by another contract. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__successor_rule_out(struct vouch_context *context, const char *primary,
			  struct vouch_error *error);

#endif
