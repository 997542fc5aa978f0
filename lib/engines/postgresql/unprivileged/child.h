/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* The wrappers of unprivileged.h describe each call with these types. */
#ifndef VOUCH_ENGINES_POSTGRESQL_UNPRIVILEGED_CHILD_H
#define VOUCH_ENGINES_POSTGRESQL_UNPRIVILEGED_CHILD_H

#include "common/os/parent_link.h"

/* These arguments have fixed places. The others follow in their order. */
enum {
	VOUCH_CALL_VALUE,
	VOUCH_CALL_CONFIG,
	VOUCH_CALL_MEMBER,
	VOUCH_CALL_REPORT, /* two callbacks */
	VOUCH_CALL_OTHERS = VOUCH_CALL_REPORT + 2,
	VOUCH_CALL_ARGUMENTS = VOUCH_CALL_OTHERS + 7,
};

struct vouch_child_call {
	void (*run)(void *const *arguments, FILE *stream);
	struct vouch_child_argument {
		void *pointer;
		size_t size;
		int is_output;
	} arguments[VOUCH_CALL_ARGUMENTS];
	struct vouch_deadline deadline;
	int repeats;	      /* how often a lost call may be repeated */
	const char *required; /* a message, if no result can stand for a loss */
	int is_local; /* the member is reached through the local socket */
	/* An argument has pointers, which only a fork can pass on. */
	int needs_fork;
	/* The child writes an output with allocated memory to a stream. The
	 * caller reads and closes that stream, unless it is NULL. */
	int has_stream;
	FILE *stream;
	/* The call opens, uses or closes a session that outlasts one call. */
	int has_session;
};

/* Runs the call in a child if this process can regain root. Returns false, and
 * outputs of zeros, if the child did not start or was terminated. The loss of a
 * required call aborts this process instead (P6-F1). */
int vouch__child_run(struct vouch_child_call *call);
/* Is the engine's questions_prepare. */
void vouch__child_prepare(const struct vouch_config *config,
			  const struct vouch_member *member);
/* Counts the sessions that this thread has opened, or closed. */
void vouch__child_sessions_add(int count);

struct vouch_child;
/* Makes the child exit, and does not wait. Returns false if none is running. */
int vouch__child_dismiss(const struct vouch_child *child);
/* Accepts NULL. */
void vouch__child_end(struct vouch_child *child);
/* Returns the place of an idle child in this thread's pool, or NULL. */
_Atomic(struct vouch_child *) *vouch__pool_child(size_t index);

/* Carries out a child's request, and sets the reply. free() its bytes. */
void vouch__request_serve(const struct vouch_child_call *call,
			  const struct vouch_child_request *request,
			  struct iovec *reply);

#endif
