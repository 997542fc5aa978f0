/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * The handle behind vouch.h. The resource agent and the command line have read
 * their configuration already, and make a handle from what they have. Such a
 * handle needs no vouch_close(), and leaves the thread as the database user.
 */
#ifndef VOUCH_API_DATABASE_H
#define VOUCH_API_DATABASE_H

#include "call/call.h"
#include "common/privilege.h"
#include "explain/story.h"

struct vouch_listener {
	vouch_callback *callback;
	void *data;
};

struct vouch_database {
	enum vouch_origin origin;
	struct vouch_call *call; /* NULL in the resource agent's handle */

	/* Only the resource agent's handle has these three. */
	struct vouch_context *context;
	struct vouch_deadline deadline;
	struct vouch_proof *proof; /* of its request; the agent frees it */

	/* Only a handle from vouch_open() has the rest. */
	char *path;
	char node[VOUCH_NAME_SIZE];
	char manager[VOUCH_NAME_SIZE]; /* empty: as configured */
	int is_dedicated;
	struct vouch_listener progress;
	struct vouch_listener events;
	struct vouch_identity identity; /* the caller's, during a call */
	char warning[2 * VOUCH_TEXT_SIZE];
};

/* For the command line. The call holds the options and the channels. */
struct vouch_database vouch__database_of_call(struct vouch_call *call);
/* For the promote action. The context is open, and has its contract loaded. It
 * may have a guard's engine, and may be reading the cluster's state already. */
struct vouch_database vouch__database_of_agent(struct vouch_context *context,
					       struct vouch_deadline deadline);

/* Begins a public function: reads the configuration and the options. Only a
 * request for a promotion takes more than --timeout. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__database_enter(struct vouch_database *database,
		      const char *const *options, int is_request,
		      struct vouch_error *error);
/* Ends a function that has entered. Returns `code`, or its own error. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__database_leave(struct vouch_database *database,
		      enum vouch_error_code code, struct vouch_error *error);

/* Runs "start", "stop", "demote" or "monitor" for the command line. *role is
 * "primary", "standby" or "stopped". VOUCH_E_STATE means that the configuration
 * file names a cluster manager, and that nothing was run. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__server_act(struct vouch_call *call, const char *action,
		  const char **role, struct vouch_error *error);

/* Frees the JSON, and returns it as a line of text; NULL without memory. */
char *vouch__document_finish(struct json_object *json);

/* --- Beside vouch_check() and vouch_promote() (request.c) --- */

/* The request that the resource agent's handle makes. */
extern const struct vouch_attempt vouch__agent_attempt;

/* Reads the result of either function, which may be NULL. What cannot be read
 * is undecided. Call vouch__attempt_release() in every case. */
VOUCH_MUST_CHECK enum vouch_decision
vouch__result_read(const char *document, struct vouch_attempt_result *result);

/* Adds the steps that this node's journal has of the story's attempt. Warns if
 * steps may be missing (P6-O2). */
void vouch__attempt_steps_add(const struct vouch_call *call,
			      struct vouch_story *story);

typedef enum vouch_error_code
vouch_story_writer(const struct vouch_story *story, char **text,
		   struct vouch_error *error);
/* Writes a verdict with the steps of its attempt. Returns NULL if the journal
 * has no steps; the caller frees the text. `evidence` may be NULL. */
char *vouch__attempt_describe(const struct vouch_call *call,
			      const char *verdict, const char *evidence,
			      vouch_story_writer *write);

#endif
